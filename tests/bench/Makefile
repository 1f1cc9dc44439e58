# SPDX-License-Identifier: GPL-2.0
# Builds the two helpers in C: a program for the guest, and a plugin for its emulator.

O	:= $(CURDIR)/../../build/bench-helpers
all: $(O)/mirror $(O)/count.so

include $(CURDIR)/../unit/kernel.mk

MIRROR	:= mirror.c ../../kmod/wire/auth.c ../../kmod/wire/packet.c

$(O)/mirror: $(MIRROR) $(wildcard ../../kmod/wire/*.h) Makefile | $(KERNEL_HEADERS)
	@$(CC) -O2 -std=gnu11 -Wall -Wno-pointer-sign -D_GNU_SOURCE $(KERNEL_FLAGS) -o $@ $(MIRROR) \
		$(KERNEL_LIBS)

$(O)/count.so: count.c Makefile | $(KERNEL_HEADERS)
	@$(CC) -O2 -std=gnu11 -Wall -shared -fPIC -o $@ $<
