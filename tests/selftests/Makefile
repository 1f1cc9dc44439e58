# SPDX-License-Identifier: GPL-2.0
# Builds the C helpers into O, ../../build/selftests by default; run_tests runs
# all tests, or those of TESTS="a.sh b.sh", on this machine.

O	?= $(CURDIR)/../../build/selftests

TEST_GEN_FILES := fakepeer flood genl mortal replay follow follow++ serve
TARGETS	:= $(TEST_GEN_FILES:%=$(O)/%)

HEADERS	:= $(CURDIR)/include/linux/build_bug.h \
	$(CURDIR)/../../kmod/wire/proto.h $(CURDIR)/../../include/uapi/linux/hb.h

CFLAGS	?= -O2 -g
HB_CPPFLAGS := -D_GNU_SOURCE -I$(CURDIR)/include \
	-I$(CURDIR)/../../include/uapi
HB_CFLAGS := -std=gnu11 -fno-strict-aliasing -Wall -Wextra \
	-Wno-missing-field-initializers

ifeq ($(V),1)
Q :=
else
Q := @
endif

all: $(TARGETS)

$(O)/genl: HB_CPPFLAGS += $(shell pkg-config --cflags libnl-genl-3.0)
$(O)/genl: LIBS := $(shell pkg-config --libs libnl-genl-3.0)

$(O)/%: $(CURDIR)/%.c $(HEADERS) $(CURDIR)/Makefile | $(O)
	@printf '  %-7s %s\n' CC $(@F)
	$(Q)$(CC) $(HB_CPPFLAGS) $(CPPFLAGS) $(HB_CFLAGS) $(CFLAGS) $(LDFLAGS) \
		-o $@ $< $(LIBS)

# The example of libhb as users build it, from the installed files
LIBHB	:= $(CURDIR)/../../hbctl/libhb
$(O)/libhb: $(wildcard $(LIBHB)/*) | $(O)
	$(Q)$(MAKE) -s --no-print-directory -C $(LIBHB)/.. install-lib DESTDIR=$@ PREFIX=/usr
	$(Q)touch $@

$(O)/follow $(O)/serve: COMPILE := $(CC)
$(O)/follow++: COMPILE := $(CXX) -x c++
$(O)/follow $(O)/follow++: $(LIBHB)/examples/follow.c
$(O)/serve: $(LIBHB)/examples/serve.c
$(O)/follow $(O)/follow++ $(O)/serve: $(O)/libhb
	@printf '  %-7s %s\n' CC $(@F)
	$(Q)$(COMPILE) -Wall -Wextra -o $@ $(filter %.c,$^) -x none \
		-Wl,-rpath,'$$ORIGIN/libhb/usr/lib' \
		$$(PKG_CONFIG_SYSROOT_DIR=$(O)/libhb PKG_CONFIG_LIBDIR=$(O)/libhb/usr/lib/pkgconfig \
			pkg-config --cflags --libs libhb)

$(O):
	$(Q)mkdir -p $@

run_tests: all
	$(Q)O=$(O) TESTS= $(CURDIR)/run.sh $(TESTS)

clean:
	$(Q)rm -f $(TARGETS)

.PHONY: all run_tests clean
