# SPDX-License-Identifier: GPL-2.0
#
# The builds of the tests append this to their copy of kmod/Kbuild. gcc spends most of its time on
# the kernel's headers, so it reads the common ones only once. The code stays the same, but a
# file that lacks an #include still compiles.

hb-common := $(obj)/common.h
hb-headers := linux/kconfig.h linux/compiler_types.h compat.h linux/module.h \
	linux/rhashtable.h net/genetlink.h net/ip.h net/ipv6.h net/udp.h

# gcc takes a precompiled header only if it comes first, and was made with the same macros.
override basename_flags := -DKBUILD_BASENAME='"hb"'
$(addprefix $(obj)/,$(hb-y)): private NOSTDINC_FLAGS += -Winvalid-pch -include $(hb-common)
$(addprefix $(obj)/,$(hb-y)): $(hb-common).gch

# Kbuild includes compiler-version.h in each file, and that header refuses to be read twice.
quiet_cmd_hb_precompile = PCH     $@
      cmd_hb_precompile = { printf '$(pound)include <%s>\n' $(hb-headers); \
	echo '$(pound)undef __LINUX_COMPILER_VERSION_H'; } > $(hb-common); \
	$(CC) $(c_flags) -x c-header -o $@ $(hb-common)

$(hb-common).gch: private part-of-module := y
$(hb-common).gch: private modname := hb
$(hb-common).gch: FORCE
	$(call if_changed_dep,hb_precompile)

targets += common.h.gch
