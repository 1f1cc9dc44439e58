# SPDX-License-Identifier: GPL-2.0
# Builds the replay of traces with the module's own rules; run starts it.

O	:= $(CURDIR)/../../../build/traces
all: $(O)/replay

include ../../../hbctl/compiler.mk $(CURDIR)/../kernel.mk

vpath %.c ../../../kmod/rules
OBJS	:= $(addprefix $(O)/,replay.o trace.o observer.o \
	blame.o estimator.o patience.o silence.o)

$(O)/replay: $(OBJS)
	@$(HB_CC) -o $@ $^

$(O)/%.o: %.c Makefile | $(KERNEL_HEADERS)
	@$(HB_CC) -g -O2 -std=gnu23 -Wall -MMD -MP $(KERNEL_FLAGS) -MT $@ -c -o $@ $<

# For tests/lint
flags: | $(KERNEL_HEADERS)
	@echo $(KERNEL_FLAGS)

-include $(wildcard $(O)/*.d)
