# SPDX-License-Identifier: GPL-2.0
# Builds the forecast of hbctl and the rules of the module into programs; run starts them.

ROOT	:= $(CURDIR)/../../..
O	:= $(ROOT)/build/forecast
CHECKS	:= -fsanitize=address,undefined -fno-sanitize-recover=all
FLAGS	:= -g -O2 -std=gnu23 -Wall -MMD -MP -ffunction-sections -fdata-sections
TOOL	:= $(addprefix common/,forecast/forecast.c forecast/read.c state/groups.c) \
	libhb/rec.c libhb/list.c libhb/schema.c
WORDS	:= $(addprefix common/,forecast/words.c forecast/moves.c print/fmt.c base/address.c \
	base/array.c base/clock.c base/message.c base/text.c base/typed.c)
TOOL_FLAGS := $(addprefix -I$(ROOT)/,hbctl hbctl/common hbctl/libhb include/uapi) -D_GNU_SOURCE \
	-D__SANE_USERSPACE_TYPES__ $(shell pkg-config --cflags libnl-3.0)

all: $(O)/compare $(O)/limits
.PHONY: all

include $(ROOT)/hbctl/compiler.mk ../kernel.mk

$(O)/limits: $(WORDS:%.c=$(O)/%.o)
$(O)/compare $(O)/limits: %: %.o $(O)/answers.o $(O)/cluster.o $(TOOL:%.c=$(O)/%.o)
	@$(HB_CC) $(CHECKS) -Wl,--gc-sections -o $@ $^ $(shell pkg-config --libs libnl-3.0)

$(O)/cluster.o: cluster.c Makefile | $(KERNEL_HEADERS)
	@$(HB_CC) $(FLAGS) $(KERNEL_FLAGS) -c -o $@ $<

vpath %.c $(ROOT)/hbctl
$(O)/%.o: %.c Makefile
	@mkdir -p $(@D)
	@$(HB_CC) $(FLAGS) $(CHECKS) $(TOOL_FLAGS) -c -o $@ $<

-include $(wildcard $(O)/*.d $(O)/*/*.d $(O)/*/*/*.d)
