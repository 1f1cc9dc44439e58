# SPDX-License-Identifier: GPL-2.0
# Builds the fuzz targets into build/fuzz; run starts them.

ROOT	:= $(CURDIR)/../..
O	:= $(ROOT)/build/fuzz
CC	:= $(shell command -v ccache) clang-22

CORE	:= $(addprefix $(O)/core_,wire session bfd_wire bfd_session)
CTL	:= $(addprefix $(O)/ctl_,parse cluster main)

all: $(CORE) $(CTL)

include ../unit/kernel.mk

SANITIZE := -fsanitize=fuzzer,address,undefined,float-cast-overflow \
	-fno-sanitize-recover=all
# Clang replaces string functions, and AddressSanitizer does not see the result.
FLAGS	:= -g1 -O1 -std=gnu23 -fno-builtin -Wall -Wno-pointer-sign -MMD -MP \
	$(SANITIZE:-fsanitize=fuzzer%=-fsanitize=fuzzer-no-link%)

# hbctl without its main(), which is in played_kernel.c
LIBNL	:= libnl-3.0 libnl-genl-3.0 ncursesw jansson yaml-0.1
TOOL	:= $(patsubst %.c,$(O)/tool/%.o,$(filter-out cli/main.c,\
	$(shell MAKEFLAGS= $(MAKE) -s --no-print-directory -C $(ROOT)/hbctl sources)))
TOOL_FLAGS := $(addprefix -I$(ROOT)/,hbctl hbctl/common hbctl/libhb include/uapi) -D_GNU_SOURCE \
	-D__SANE_USERSPACE_TYPES__ -DHB_VERSION='"0.0.0"' \
	$(shell pkg-config --cflags $(LIBNL))
include ../lib/wrap.mk

$(CORE): LIBS := $(KERNEL_LIBS)
$(CTL): LIBS := $(shell pkg-config --libs $(LIBNL)) -lresolv -lm
$(O)/ctl_main: LIBS += $(WRAP)

$(CORE): %: %.o $(O)/core.o
$(O)/core_session: $(O)/world.o
$(O)/ctl_parse: $(O)/ctl_parse.o $(TOOL)
$(O)/ctl_cluster: $(O)/ctl_cluster.o $(O)/setting_words.o \
	$(filter-out %/cluster/settings.o,$(TOOL))
$(O)/ctl_main: $(O)/ctl_main.o $(O)/played_kernel.o $(TOOL)
$(CORE) $(CTL):
	@$(CC) $(SANITIZE) -o $@ $^ $(LIBS)

$(CTL:=.o) $(O)/setting_words.o $(O)/played_kernel.o $(TOOL): FLAGS += $(TOOL_FLAGS)
$(CORE:=.o) $(O)/world.o $(O)/core.o: FLAGS += -I../unit $(KERNEL_FLAGS)

# hb-witness without its machine, which the target plays
WITNESS	:= $(patsubst %,$(O)/tool/daemons/witness/%.o,groups hear report send witness)

all: $(O)/core_witness
$(O)/core_witness: %: %.o $(WITNESS) $(O)/core.o \
		$(patsubst %,$(O)/tool/common/base/%.o,array message text typed)
	@$(CC) $(SANITIZE) -o $@ $^ $(KERNEL_LIBS)
$(O)/core_witness.o $(WITNESS): FLAGS += $(TOOL_FLAGS) $(KERNEL_FLAGS)
$(WITNESS): | $(KERNEL_HEADERS)

# The readers of the daemons. Each takes from the archive only the files that it needs.
DAEMONS	:= $(addprefix $(O)/daemon_,etcd frr serf environment haproxy kube)
READERS	:= $(patsubst %,$(O)/tool/common/runtime/%.o,environment log) \
	$(patsubst %,$(O)/tool/integrations/%.o,\
	$(addprefix clients/,etcd etcdctl haproxy-replies http outcome reply) \
	clients/bird frr/dplane frr/rules etcd/key etcd/patroni \
	clients/kube-replies kube/objects kube/rules \
	$(addprefix ring/,etcd_keys journal nodes rules serf_reply))
MSGPACK	:= $(shell pkg-config --exists msgpack-c && echo msgpack-c || echo msgpack)

all: $(DAEMONS)
$(DAEMONS): %: %.o $(O)/readers.a
	@$(CC) $(SANITIZE) -o $@ $^ $(LIBS) -lresolv -lm \
		$(shell pkg-config --libs $(LIBNL) libcurl libsystemd $(MSGPACK))
$(O)/readers.a: $(READERS) $(filter-out $(O)/tool/cli/%,$(TOOL))
	@rm -f $@ && ar qcs $@ $^
$(DAEMONS:=.o) $(READERS): FLAGS += $(TOOL_FLAGS)
$(O)/tool/integrations/etcd/patroni.o: FLAGS += -Dhb_group_find_member=played_member \
	-Dhb_member_state_id=played_state
$(O)/daemon_environment: LIBS := -Wl,--wrap=setenv,--defsym=__wrap_setenv=played_setenv

vpath %.c . ../lib ../unit
$(O)/%.o: %.c Makefile | $(KERNEL_HEADERS)
	@$(CC) $(FLAGS) -MT $@ -c -o $@ $<

$(O)/tool/%.o: $(ROOT)/hbctl/%.c Makefile
	@mkdir -p $(@D)
	@$(CC) $(FLAGS) -MT $@ -c -o $@ $<

-include $(wildcard $(O)/*.d $(TOOL:.o=.d) $(READERS:.o=.d) $(WITNESS:.o=.d))
