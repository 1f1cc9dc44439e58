# SPDX-License-Identifier: GPL-2.0
# Builds the daemons with ASan and UBSan into build/sanitized, for guests only: they
# report to the kernel's log. hbctl there is the usual one, because tests start it too often;
# tests/unit/hbctl and tests/fuzz run it with sanitizers.

O	:= $(CURDIR)/../../../build/sanitized
include ../../../hbctl/compiler.mk
# With two shared libraries, each sanitizer would have its own way to print.
LINK	= $(if $(findstring clang,$(HB_CC)),-static-libsan,-static-libasan -static-libubsan) $(O)/report.o

all: $(O)/faulty
	+@./make daemons LDFLAGS="$(LINK)"
	@cp -u ../../../build/hbctl/hbctl $(O)/

$(O)/report.o: report.c Makefile
	@mkdir -p $(O)
	@$(RM) $(O)/hb-*
	@$(HB_CC) -std=gnu23 -O1 -g -c -o $@ $<

$(O)/faulty: faulty.c $(O)/report.o
	@$(HB_CC) -std=gnu23 -g1 -fsanitize=address,undefined -fno-sanitize-recover=all $(LINK) -o $@ $<

.PHONY: all
