# SPDX-License-Identifier: GPL-2.0
# Builds the emulator's plugin for counted.py.

O	:= $(CURDIR)/../../build/bench-helpers

$(O)/count.so: count.c Makefile
	@mkdir -p $(O)
	@$(CC) -O2 -std=gnu11 -Wall -shared -fPIC -o $@ $<
