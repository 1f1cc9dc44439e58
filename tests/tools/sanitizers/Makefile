# SPDX-License-Identifier: GPL-2.0
# Builds the daemons with ASan and UBSan into build/sanitized, for guests only: they
# report to the kernel's log. hbctl there is the usual one, because tests start it too often;
# tests/unit/hbctl and tests/fuzz run it with sanitizers.

O	:= $(CURDIR)/../../../build/sanitized
SANITIZE := -O1 -g1 -fsanitize=address,undefined -fno-sanitize-recover=all
# With two shared libraries, each sanitizer would have its own way to print.
LINK	:= -static-libasan -static-libubsan $(O)/report.o

# The sanitizers hide from gcc that a buffer is large enough.
all: $(O)/faulty
	@$(MAKE) -C ../../../hbctl daemons O=$(O) LDFLAGS="$(LINK)" \
		CFLAGS="$(SANITIZE) -Wno-format-overflow"
	@cp -u ../../../build/hbctl/hbctl $(O)/

$(O)/report.o: report.c Makefile
	@mkdir -p $(O)
	@$(RM) $(O)/hb-*
	@$(CC) -O1 -g -c -o $@ $<

$(O)/faulty: faulty.c $(O)/report.o
	@$(CC) $(SANITIZE) -O0 $(LINK) -o $@ $<

.PHONY: all
