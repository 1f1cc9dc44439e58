# SPDX-License-Identifier: GPL-2.0
# Builds the KUnit suites for user space; run starts it. For the kernel, see Kbuild.

O	:= $(CURDIR)/../../build/unit
all: $(O)/kunit $(O)/bfd_captures

include $(CURDIR)/kernel.mk

OBJS	:= $(patsubst %.c,$(O)/%.o,core.c election.c floats.c kunit.c machines.c \
	rounds.c world.c $(wildcard *_kunit.c))
SANITIZE := -fsanitize=address,undefined -fno-sanitize-recover=all
# GCC replaces string functions, and AddressSanitizer does not see the result.
FLAGS	:= -g1 -O1 -std=gnu11 -fno-builtin -Wall -Wno-pointer-sign \
	-MMD -MP $(SANITIZE)

$(O)/kunit: $(OBJS)
$(O)/bfd_captures: $(O)/bfd_captures.o $(O)/core.o
$(O)/kunit $(O)/bfd_captures:
	@$(CC) $(SANITIZE) -o $@ $^ $(KERNEL_LIBS)

# Without sanitizers, so that it also builds for other processors
$(O)/vectors: vectors.c Makefile kernel.mk | $(KERNEL_HEADERS)
	@$(CC) -O1 -std=gnu11 -Wall -Wno-pointer-sign -MMD -MP $(KERNEL_FLAGS) $(LDFLAGS) -o $@ $< \
		$(KERNEL_LIBS)

$(O)/%.o: %.c Makefile kernel.mk | $(KERNEL_HEADERS)
	@$(CC) $(FLAGS) $(KERNEL_FLAGS) -include kunit.h -MT $@ -c -o $@ $<

# For tests/lint
flags: | $(KERNEL_HEADERS)
	@echo $(KERNEL_FLAGS) -include $(CURDIR)/kunit.h

-include $(wildcard $(O)/*.d)
