# SPDX-License-Identifier: GPL-2.0
# Adds a static hbctl to hbctl/Makefile. The tests start hbctl very often, and the debug kernel needs
# twice as long for a program with shared libraries. All other guests run the program that users get.

all: $(O)/static/hbctl

# The linker warns that dlopen() and getpwnam() need this glibc at run time. The guest has it.
$(O)/static/hbctl: $(O)/hbctl
	@mkdir -p $(@D)
	@said=$$($(CC) -static -o $@ $(call objects,cli) $(ARCHIVES) \
		$(shell $(PKG_CONFIG) --static --libs $(call packages,$(LIBS))) -lresolv -lm 2>&1) || \
		{ echo "$$said" >&2; exit 1; }
