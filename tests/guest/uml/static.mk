# SPDX-License-Identifier: GPL-2.0
# Adds to hbctl/Makefile an hbctl that contains its libraries. The tests start hbctl very often, and
# each shared library is slow on the debug kernel. All other guests run the program that users get.

all: $(O)/static/hbctl

# glibc stays shared, because a static one crashes in libsystemd and in the modules of NSS.
$(O)/static/hbctl: $(O)/hbctl ../tests/guest/uml/static.mk
	@mkdir -p $(@D)
	@$(HB_CC) -no-pie -o $@ $(call objects,cli) $(ARCHIVES) \
		-Wl,-Bstatic $(filter-out -lpthread -ldl -lm,$(call libs,$(call packages,$(LIBS)))) \
		-Wl,-Bdynamic,--as-needed -lresolv -lm -lrt -ldl -pthread
