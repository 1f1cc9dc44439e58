# SPDX-License-Identifier: GPL-2.0
# Builds the helpers in C: a program for the guest, and a plugin for its emulator. `subscribers` are
# those of precision.py and killed.py, and `observers` those of programs.py. O and LIBHB give them
# another folder and another libhb.a.

O	:= $(CURDIR)/../../build/bench-helpers
all: $(O)/mirror $(O)/count.so

include ../../hbctl/compiler.mk $(CURDIR)/../unit/kernel.mk

MIRROR	:= mirror.c $(addprefix ../../kmod/wire/,auth.c bfd-packet.c packet.c services.c)

$(O)/mirror: $(MIRROR) $(wildcard ../../kmod/wire/*.h) Makefile | $(KERNEL_HEADERS)
	@$(HB_CC) -O2 -std=gnu23 -Wall -Wno-pointer-sign -D_GNU_SOURCE $(KERNEL_FLAGS) -o $@ $(MIRROR) \
		$(KERNEL_LIBS)

$(O)/count.so: count.c Makefile | $(KERNEL_HEADERS)
	@$(HB_CC) -O2 -std=gnu23 -Wall -shared -fPIC -o $@ $<

subscribers: $(O)/cutter $(O)/duty $(O)/killed
observers: $(O)/killed $(O)/stopwatch

# make compares the names of targets as text, so this is the spelling of hbctl/Makefile.
PRESENT	:= $(abspath ../../hbctl)/../build/hbctl/libhb.a
LIBHB	:= $(PRESENT)

$(PRESENT): FORCE
	@$(MAKE) -C ../../hbctl $@

$(O)/killed $(O)/stopwatch: observer.c observer.h

$(O)/cutter $(O)/duty $(O)/killed $(O)/stopwatch: $(O)/%: %.c $(LIBHB) Makefile | $(KERNEL_HEADERS)
	@$(HB_CC) -O2 -std=gnu23 -Wall -D_GNU_SOURCE -I../../hbctl/libhb -I../../include/uapi -Wl,-z,now \
		-o $@ $(filter %.c,$^) $(LIBHB) $(shell pkg-config --cflags --libs libnl-genl-3.0) -pthread

.PHONY: all subscribers observers FORCE
