# SPDX-License-Identifier: GPL-2.0
# Builds hbctl and libhb into O, ../build/hbctl by default; V=1 shows the commands.

O	?= $(CURDIR)/../build/hbctl
PREFIX	?= /usr/local
SBINDIR	?= $(PREFIX)/sbin
BINDIR	?= $(PREFIX)/bin
LIBDIR	?= $(PREFIX)/lib
MANDIR	?= $(PREFIX)/share/man
# hbctl finds this folder by its own path.
DATADIR	:= $(dir $(SBINDIR:/=))share/hb
DOCDIR	?= $(PREFIX)/share/doc/hbctl
COMPDIR	?= $(PREFIX)/share/bash-completion/completions
UNITDIR	?= $(PREFIX)/lib/systemd/system
GENERATORDIR ?= $(UNITDIR)-generators
TMPFILESDIR ?= $(PREFIX)/lib/tmpfiles.d
VERSION	:= $(file < ../VERSION)
PKG_CONFIG ?= pkg-config

$(if $(word 2,$(O)),$(error make cannot build in '$(O)', because this path contains a space))

# The folders that programs share, from the top down; see README.md
FOR_DAEMONS := integrations/safety integrations/clients common/runtime
FOR_ALL	:= $(addprefix common/,plan forecast advice cluster state print base) libhb
SHARED	:= $(FOR_DAEMONS) $(FOR_ALL)
DAEMON_DIRS := $(patsubst %/main.c,%,$(wildcard daemons/*/main.c integrations/*/main.c))
ALL_DAEMONS := $(addprefix hb-,$(sort $(notdir $(DAEMON_DIRS))))
# $(call folder,DAEMON)
folder	= $(filter %/$(1:hb-%=%),$(DAEMON_DIRS))
ALL_UNITS := $(notdir $(wildcard $(addprefix systemd/*.,service target timer socket slice)))
include compiler.mk libraries.mk
DAEMONS	:= $(filter-out $(LEFT_OUT),$(ALL_DAEMONS))
PROGRAMS := hbctl $(DAEMONS)
UNITS	:= $(filter-out $(LEFT_OUT:=%),$(ALL_UNITS))
LIB	:= libhb.so.0

# $(call objects,FOLDER...)
objects	= $(patsubst %.c,$(O)/%.o,$(filter-out libhb/examples/% $(SKIPPED),\
	$(wildcard $(1:=/*.c) $(1:=/*/*.c))))
OBJS	:= $(call objects,cli $(DAEMON_DIRS) $(SHARED))
LIB_OBJS := $(call objects,libhb)
ARCHIVES := $(patsubst %,$(O)/%.a,$(wildcard $(SHARED)))

# $(call libs,NAME...): a name is a package of pkg-config, or an option of the linker.
libs	= $(shell $(PKG_CONFIG) --libs $(call packages,$(1))) $(filter -%,$(1))
# glibc has timers and dlopen() in libraries of their own before version 2.34.
LIB_LIBS := libnl-3.0 libnl-genl-3.0 -lrt -ldl
LIBS	:= $(LIB_LIBS) $(filter-out $(MISSING),ncursesw yaml-0.1)

CFLAGS	?= -O2 -g
# our linux/hb.h comes before any that is installed
# 32-bit machines know times after 2038 only if told so
HB_CPPFLAGS := -I. -Icommon -I../include/uapi -D_GNU_SOURCE \
	-D_FILE_OFFSET_BITS=64 -D_TIME_BITS=64 \
	-D__SANE_USERSPACE_TYPES__ -DHB_VERSION='"$(VERSION)"' \
	$(WITHOUT) $(shell $(PKG_CONFIG) --cflags $(filter-out -%,$(LIBS)))
HB_CFLAGS := -std=gnu23 -Wall -Wextra -Wshadow -Wstrict-prototypes \
	-Wmissing-prototypes -Wno-missing-field-initializers -MMD -MP

# Both compilers take these options for each processor, which is not true of -fhardened. The user's
# flags come later, and so win. A second _FORTIFY_SOURCE would cause a warning, as would one
# without optimisation.
GIVEN	:= $(CC) $(CPPFLAGS) $(CFLAGS) $(LDFLAGS)
OPTIMISED := $(filter-out -O0,$(lastword $(filter -O%,$(GIVEN))))
FORTIFY	:= $(if $(findstring _FORTIFY_SOURCE,$(GIVEN)),,-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=3)
HARDEN	:= $(if $(filter -fhardened,$(GIVEN)),,-fPIE -fstack-protector-strong $(if $(OPTIMISED),$(FORTIFY)))
PIE	:= $(if $(filter -static -static-pie -no-pie -fno-pie -fno-PIE,$(GIVEN)),,-pie)
LINK	= $(HB_CC) $(PIE) -Wl,-z,relro,-z,now $(CFLAGS) $(LDFLAGS)

ifeq ($(V),1)
Q :=
say :=
else
Q := @
say = $(if $(findstring s,$(firstword -$(MAKEFLAGS))),,@printf '  %-7s %s\n' $(1) $(2);)
endif

all: $(PROGRAMS:%=$(O)/%) $(O)/$(LIB) $(O)/man

# Messages name man pages. man finds them here if O is in PATH, so they need no installation.
$(O)/man:
	$(Q)mkdir -p $@ && ln -sfnr libhb $@/man3 && for n in 5 7 8; do ln -sfnr man $@/man$$n; done

hbctl: $(O)/hbctl
daemons: $(DAEMONS:%=$(O)/%)
witness: $(O)/hb-witness

.SECONDEXPANSION:

# What depends on the missing libraries is built again when one of them comes or goes.
STAMP	:= $(O)/.without$(subst $() ,,$(MISSING:%=-%))
$(ARCHIVES) $(O)/cli/main.o $(O)/common/plan/kubeconfig.o: $(STAMP)
$(STAMP):
	$(Q)mkdir -p $(O) && rm -f $(O)/.without* && touch $@

# A folder is newer than its archive if a file has been removed.
$(O)/%.a: $$(call objects,$$*) %/.
	$(call say,AR,$(@F))
	$(Q)rm -f $@ && $(AR) rcs $@ $(filter %.o,$^)

$(O)/hbctl: $(call objects,cli) $(FOR_ALL:%=$(O)/%.a)
	$(call say,LD,$(@F))
	$(Q)$(LINK) -o $@ $^ $(call libs,$(LIBS) -lresolv -lm)

# A daemon takes from the archives only the files that it needs.
$(filter-out %/hb-witness,$(DAEMONS:%=$(O)/%)): \
		$(O)/hb-%: $$(call objects,$$(call folder,$$*)) $(ARCHIVES) $$(call folder,$$*)/libraries
	$(call say,LD,$(@F))
	$(Q)$(LINK) -Wl,--as-needed -o $@ $(filter %.o %.a,$^) \
		$(call libs,$(LIB_LIBS) $(call needs,$*) -lm)

# hb-witness needs neither netlink nor systemd, so it can be static. It gets only the files
# that read hb.conf, and the linker drops those of their functions that would need more.
WITNESS_SHARES := $(call objects,common/cluster) $(O)/libhb/schema.o $(O)/libhb/watchdog.o \
	$(O)/common/print/fmt.o $(patsubst %,$(O)/common/base/%.o,address array duration endpoint \
		enum file guess message parse secret slice text typed)
$(WITNESS_SHARES): HB_CFLAGS += -ffunction-sections
$(O)/hb-witness: $(call objects,daemons/witness) $(WITNESS_SHARES) daemons/witness/libraries
	$(call say,LD,$(@F))
	$(Q)$(LINK) -Wl,--gc-sections,--as-needed -o $@ $(filter %.o,$^) \
		$(call libs,$(call needs,witness))

# The module's files follow the rules of the kernel, and its headers clash with those of cluster/.
include daemons/witness/module/kernel.mk
WITH_KERNEL := $(filter-out %/config.o,$(call objects,daemons/witness))
$(WITH_KERNEL): HB_CFLAGS += $(KERNEL_FLAGS) -fno-strict-aliasing -Wno-pointer-sign \
	-Wno-sign-compare -Wno-unused-parameter -Wno-shadow
$(WITH_KERNEL): | $(KERNEL_HEADERS)

$(O)/$(LIB): PIE :=
# The signal handler of hb_protect() must outlast a dlclose().
$(O)/$(LIB): $(LIB_OBJS) libhb/libhb.map
	$(call say,LD,$(@F))
	$(Q)$(LINK) -shared -Wl,-soname,$(LIB),--no-undefined,-z,nodelete \
		-Wl,--version-script,libhb/libhb.map,--no-undefined-version -o $@ $(LIB_OBJS) \
		$(call libs,$(LIB_LIBS))

# A library needs -fPIC, whatever the user wants for the programs.
$(LIB_OBJS): PIC := -fPIC -fno-semantic-interposition
$(O)/%.o: %.c Makefile $(wildcard ../VERSION)
	$(call say,CC,$<)
	$(Q)mkdir -p $(@D)
	$(Q)$(HB_CC) $(HARDEN) $(HB_CPPFLAGS) $(CPPFLAGS) $(HB_CFLAGS) $(CFLAGS) $(PIC) -MT $@ -c -o $@ $<

install-lib: $(O)/$(LIB)
	install -D -m 0644 -t $(DESTDIR)$(LIBDIR) $(O)/$(LIB)
	ln -sf $(LIB) $(DESTDIR)$(LIBDIR)/libhb.so
	install -D -m 0644 -t $(DESTDIR)$(PREFIX)/include libhb/libhb.h
	install -D -m 0644 -t $(DESTDIR)$(PREFIX)/include/linux ../include/uapi/linux/hb.h
	install -D -m 0644 -t $(DESTDIR)$(MANDIR)/man3 libhb/libhb.3
	install -d $(DESTDIR)$(LIBDIR)/pkgconfig
	sed 's|@PREFIX@|$(PREFIX)|; s|@LIBDIR@|$(LIBDIR)|; s|@VERSION@|$(VERSION)|' \
		libhb/libhb.pc.in > $(DESTDIR)$(LIBDIR)/pkgconfig/libhb.pc
	chmod 0644 $(DESTDIR)$(LIBDIR)/pkgconfig/libhb.pc

# Every user may read the state, but sbin is not in everybody's PATH.
install: all install-lib
	install -D -m 0755 -t $(DESTDIR)$(SBINDIR) $(PROGRAMS:%=$(O)/%)
	install -d $(DESTDIR)$(BINDIR)
	[ $(DESTDIR)$(BINDIR) -ef $(DESTDIR)$(SBINDIR) ] || \
		ln -sfr $(DESTDIR)$(SBINDIR)/hbctl $(DESTDIR)$(BINDIR)/hbctl
	install -D -m 0644 -t $(DESTDIR)$(MANDIR)/man8 $(wildcard man/*.8)
	cd $(DESTDIR)$(MANDIR)/man8 && sed -i 's|/usr/share/hb|$(DATADIR)|' hb-etcd.8 hb-kube.8
	install -D -m 0644 -t $(DESTDIR)$(MANDIR)/man5 $(wildcard man/*.5)
	install -D -m 0644 -t $(DESTDIR)$(MANDIR)/man7 $(wildcard man/*.7)
	install -D -m 0644 -t $(DESTDIR)$(UNITDIR) $(UNITS:%=systemd/%)
	cd $(DESTDIR)$(UNITDIR) && sed -i 's|/usr/sbin|$(SBINDIR)|; s|/usr/share/hb|$(DATADIR)|' $(UNITS)
	install -D -m 0644 -t $(DESTDIR)$(DATADIR) patroni/*
	install -D -m 0755 -t $(DESTDIR)$(DATADIR) systemd/systemd-jobs systemd/patroni-stopped \
		systemd/lift-guards
	install -D -m 0755 -t $(DESTDIR)$(GENERATORDIR) systemd/hb-generator systemd/hb-patroni-generator
	sed -i 's|/usr/share/hb|$(DATADIR)|' $(DESTDIR)$(GENERATORDIR)/hb-patroni-generator
	install -D -m 0644 -t $(DESTDIR)$(DATADIR)/kubernetes kubernetes/*.* kubernetes/kubeconfig
	chmod 0755 $(DESTDIR)$(DATADIR)/kubernetes/kubeconfig
	sed -i 's|/usr/sbin|$(SBINDIR)|' $(DESTDIR)$(DATADIR)/kubernetes/hb-kube.conf
	install -D -m 0644 systemd/hb.tmpfiles $(DESTDIR)$(TMPFILESDIR)/hb.conf
	install -D -m 0644 cli/hbctl.bash $(DESTDIR)$(COMPDIR)/hbctl

# The guides keep their folders, so that their links to each other and to the examples work.
# A release can drop a page, so the old pages go first.
install-doc:
	rm -rf $(DESTDIR)$(DOCDIR)/Documentation
	(cd .. && find README.md CHANGELOG.md SECURITY.md Documentation -name sphinx -prune -o \
		-type f ! -name conf.py ! -name '*.sed' -print) | \
	while read -r file; do \
		install -D -m 0644 ../$$file $(DESTDIR)$(DOCDIR)/$$file || exit; done
	find $(DESTDIR)$(DOCDIR) \( -name '*.rst' -o -name '*.md' \) \
		-exec sed -Ezi -f ../Documentation/installed.sed {} +
	install -D -m 0644 -t $(DESTDIR)$(DOCDIR)/examples examples/*
	install -D -m 0644 -t $(DESTDIR)$(DOCDIR)/hbctl/libhb/examples libhb/examples/*.*
	ln -sfn ../examples $(DESTDIR)$(DOCDIR)/hbctl/examples

# The links are those of 'systemctl enable'. If a package of hb stays, so do the guards.
uninstall:
	rm -f $(addprefix $(DESTDIR),$(addprefix $(SBINDIR)/,hbctl $(ALL_DAEMONS)) $(BINDIR)/hbctl \
		$(addprefix $(LIBDIR)/,$(LIB) libhb.so pkgconfig/libhb.pc) \
		$(addprefix $(PREFIX)/include/,libhb.h linux/hb.h) $(MANDIR)/man3/libhb.3 \
		$(foreach n,5 7 8,$(patsubst man/%,$(MANDIR)/man$(n)/%,$(wildcard man/*.$(n)))) \
		$(ALL_UNITS:%=$(UNITDIR)/%) $(TMPFILESDIR)/hb.conf $(COMPDIR)/hbctl)
	rm -f $(addprefix $(DESTDIR)$(GENERATORDIR)/,hb-generator hb-patroni-generator)
	[ -e $(DESTDIR)/usr/lib/systemd/system-generators/hb-generator ] || systemd/lift-guards $(DESTDIR)
	rm -rf $(addprefix $(DESTDIR),$(DATADIR) $(DOCDIR)/Documentation $(DOCDIR)/examples) \
		$(addprefix $(DESTDIR)$(DOCDIR)/,README.md CHANGELOG.md SECURITY.md hbctl)
	[ ! -d $(DESTDIR)$(DOCDIR) ] || rmdir --ignore-fail-on-non-empty $(DESTDIR)$(DOCDIR)
	[ ! -d $(DESTDIR)/etc/systemd/system ] || find $(DESTDIR)/etc/systemd/system \
		\( $(ALL_UNITS:%=-lname $(UNITDIR)/% -o) -false \) -delete

# For the tests
flags:
	$(info $(filter-out -M%,$(HB_CFLAGS)) $(subst ',,$(HB_CPPFLAGS)) $(CPPFLAGS))

# For tests/unit/hbctl and tests/fuzz: the files of hbctl
sources:
	@echo $(patsubst $(O)/%.o,%.c,$(call objects,cli $(FOR_ALL)))

clean:
	$(Q)rm -f $(OBJS:.o=.[od]) $(ARCHIVES) $(PROGRAMS:%=$(O)/%) $(O)/$(LIB)
	$(Q)rm -rf $(O)/man

-include $(OBJS:.o=.d)

$(OBJS):
.PHONY: all hbctl daemons witness flags sources install install-lib install-doc uninstall clean
