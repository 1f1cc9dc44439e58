# SPDX-License-Identifier: GPL-2.0
# Builds hbctl with a kernel that tests play into build/ctl; run starts it.

ROOT	:= $(CURDIR)/../../..
O	:= $(ROOT)/build/ctl
LIBNL	:= libnl-3.0 libnl-genl-3.0 ncursesw yaml-0.1
SANITIZE	:= -fsanitize=address,undefined -fno-sanitize-recover=all
FLAGS	:= -g1 -O1 -std=gnu23 -fno-builtin -Wall -MMD -MP $(SANITIZE) \
	$(addprefix -I$(ROOT)/,hbctl hbctl/common hbctl/libhb include/uapi) \
	-D_GNU_SOURCE -D__SANE_USERSPACE_TYPES__ -DHB_VERSION='"0.0.0"' \
	$(shell pkg-config --cflags $(LIBNL))

all: $(O)/golden $(O)/values
# Two stages can ask for these at once, so the lock protects the objects in O.
reader open:
	@mkdir -p $(O) && flock $(O)/.lock $(MAKE) $(O)/$@
.PHONY: all reader open shared

include $(ROOT)/hbctl/compiler.mk ../../lib/wrap.mk

# Only the files that know the version are compiled here, so that no release changes the output.
SHARED	:= $(abspath $(ROOT)/build/sanitized)
SOURCES	:= $(filter-out cli/main.c,$(shell MAKEFLAGS= $(MAKE) -s --no-print-directory -C $(ROOT)/hbctl sources))
OWN	:= $(shell cd $(ROOT)/hbctl && grep -lw HB_VERSION $(SOURCES))
TOOL	:= $(OWN:%.c=$(O)/tool/%.o) $(patsubst %.c,$(SHARED)/%.o,$(filter-out $(OWN),$(SOURCES)))

$(O)/golden: $(O)/golden.o $(O)/screen.o $(O)/played_kernel.o $(TOOL)
$(O)/reader: $(O)/reader.o $(O)/setting_words.o $(O)/tool/cli/main.o \
	$(filter-out %/cluster/settings.o,$(TOOL))
$(O)/tool/cli/main.o: FLAGS += -Dmain=hbctl_main
$(O)/values: $(O)/values.o $(O)/ctl_parse.o $(TOOL)
$(O)/golden $(O)/released: LIBS := $(WRAP) -pthread \
	-Wl,--wrap=newterm,--wrap=wgetch,--wrap=time
$(O)/golden $(O)/values $(O)/released $(O)/reader $(O)/open:
	@$(HB_CC) $(SANITIZE) -o $@ $^ $(LIBS) $(shell pkg-config --libs $(LIBNL)) -lresolv -lm

# For tests/system/compat: the kernel has the tables of the release, and hbctl has its own.
$(O)/released: $(O)/released.o $(O)/screen.o $(O)/played_kernel.o $(TOOL)
$(O)/released.o: golden.c $(O)/tables.c
	@mkdir -p $(@D)
	@$(HB_CC) $(FLAGS) -Dhb_operations=released_operations -r -o $@ $(filter %.c,$^)

# For tests/stored. The linker drops those functions of the daemons that would need more files.
DAEMONS	:= $(patsubst %,$(SHARED)/integrations/%.o,clients/etcd clients/kube-replies clients/reply \
	etcd/patroni kube/objects ring/etcd_keys ring/nodes ring/rules act/deaths act/table act/writer)
STORED	:= $(patsubst %,$(O)/stored/%.o,open act disk etcd kube)
$(O)/open: $(STORED) $(DAEMONS) $(O)/tool/cli/main.o $(TOOL)
$(O)/open: LIBS := -Wl,--gc-sections -ljansson \
	-Wl,--wrap=fopen,--wrap=gethostname,--wrap=etcd_call,--wrap=hb_group_find_member
$(O)/stored/%.o: ../../stored/%.c Makefile
	@mkdir -p $(@D)
	@$(HB_CC) $(FLAGS) -MT $@ -c -o $@ $<

BORROWED := $(filter $(SHARED)/%,$(TOOL) $(DAEMONS))
$(BORROWED): shared ;
shared:
	+@../../tools/sanitizers/make $(BORROWED)

vpath %.c . ../../fuzz ../../lib
$(O)/%.o: %.c Makefile
	@mkdir -p $(@D)
	@$(HB_CC) $(FLAGS) -MT $@ -c -o $@ $<

$(O)/tool/%.o: $(ROOT)/hbctl/%.c Makefile
	@mkdir -p $(@D)
	@$(HB_CC) $(FLAGS) -MT $@ -c -o $@ $<

-include $(wildcard $(O)/*.d $(O)/stored/*.d $(O)/tool/cli/main.d $(OWN:%.c=$(O)/tool/%.d))
