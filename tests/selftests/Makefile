# SPDX-License-Identifier: GPL-2.0
# The kselftest collection of hb. KSRC names the source of a kernel, for kselftest's own rules;
# tests/system/kselftest/install uses them. Without KSRC, this only builds the C helpers into O,
# ../../build/selftests by default, and run_tests runs all tests, or those of TESTS="a.sh b.sh".

# The other tests of this folder, of ../daemons and of ../integrations start servers such as etcd, and
# need a guest.
TEST_PROGS += advice.sh
TEST_PROGS += auth.sh
TEST_PROGS += basic.sh
TEST_PROGS += batches.py
TEST_PROGS += bfd_auth.py
TEST_PROGS += bfd_claims.py
TEST_PROGS += bfd_field.py
TEST_PROGS += bfd_networks.py
TEST_PROGS += bfd_packets.py
TEST_PROGS += bfd_peers.py
TEST_PROGS += bfd_stalls.py
TEST_PROGS += calm.py
TEST_PROGS += cards.py
TEST_PROGS += changes.py
TEST_PROGS += cluster.py
TEST_PROGS += damping.sh
TEST_PROGS += deadlines.sh
TEST_PROGS += detours.py
TEST_PROGS += devices.py
TEST_PROGS += doctor.sh
TEST_PROGS += drain.sh
TEST_PROGS += drivers.py
TEST_PROGS += dumps.py
TEST_PROGS += events.sh
TEST_PROGS += faults.py
TEST_PROGS += fences.py
TEST_PROGS += floating.py
TEST_PROGS += floating_changes.py
TEST_PROGS += floating_devices.py
TEST_PROGS += floating_gate.py
TEST_PROGS += floating_lists.py
TEST_PROGS += floating_pair.py
TEST_PROGS += floating_reach.py floating_standby.py
TEST_PROGS += following.py
TEST_PROGS += watch.py
TEST_PROGS += queues.py
TEST_PROGS += absent.py
TEST_PROGS += roaming.py
TEST_PROGS += forecast.py
TEST_PROGS += healthy.py
TEST_PROGS += careful.py
TEST_PROGS += proportion.py
TEST_PROGS += punctual.py
TEST_PROGS += shares.py
TEST_PROGS += coarse.py
TEST_PROGS += configs.py
TEST_PROGS += flood.sh
TEST_PROGS += forms.sh
TEST_PROGS += fuzz.py
TEST_PROGS += goodbye.sh
TEST_PROGS += groups.py
TEST_PROGS += hop.sh
TEST_PROGS += hotplug.py
TEST_PROGS += kexec.py
TEST_PROGS += ipv6.sh
TEST_PROGS += isolated.sh
TEST_PROGS += lease_races.py
TEST_PROGS += libhb.sh
TEST_PROGS += library.py
TEST_PROGS += limits.sh
TEST_PROGS += lives.py
TEST_PROGS += maintenance.sh
TEST_PROGS += memory.sh
TEST_PROGS += neigh.sh
TEST_PROGS += netns.sh
TEST_PROGS += night.py
TEST_PROGS += packets.py
TEST_PROGS += paths.py
TEST_PROGS += pauses.py
TEST_PROGS += planned.py
TEST_PROGS += precision.py
TEST_PROGS += processes.py
TEST_PROGS += prompt_cards.py
TEST_PROGS += prompt_groups.py
TEST_PROGS += prompt_links.py
TEST_PROGS += prompt_peers.py
TEST_PROGS += prompt_services.py
TEST_PROGS += prompt_timing.py
TEST_PROGS += prompt_tools.py
TEST_PROGS += queues.py
TEST_PROGS += races.sh
TEST_PROGS += refusals.py
TEST_PROGS += replay.sh
TEST_PROGS += replies.py
TEST_PROGS += restart.sh
TEST_PROGS += review.py
TEST_PROGS += rollout.py
TEST_PROGS += safeguards.sh
TEST_PROGS += scheduling.py
TEST_PROGS += services.py
TEST_PROGS += settings.py
TEST_PROGS += shortage.sh
TEST_PROGS += silence.py
TEST_PROGS += strict.py
TEST_PROGS += sources.py
TEST_PROGS += tunnels.py
TEST_PROGS += layouts.py
TEST_PROGS += storm.sh
TEST_PROGS += stuck.py
TEST_PROGS += timing.sh
TEST_PROGS += tool.sh
TEST_PROGS += top.py
TEST_PROGS += trace.sh
TEST_PROGS += two_rules.py
TEST_PROGS += unload.sh
TEST_PROGS += verdict.sh
TEST_PROGS += ../integrations/act/act.py
TEST_PROGS += ../integrations/act/prompt_act.py

TEST_FILES := files.sh isolate.sh lib.sh $(wildcard ../lib/*.py)
TEST_GEN_FILES := disturb.so fakepeer flood genl mortal replay follow follow++ serve failover
TEST_GEN_FILES += watch
TEST_GEN_FILES += asker echoer follow-netlink latency resident.so
TEST_GEN_MODS_DIR := modules

BUILD	:= $(CURDIR)/../../build
# kselftest passes an O of its own.
ifdef KSRC
override O = $(or $(OUTPUT),$(CURDIR))
endif
O	?= $(BUILD)/selftests
HELPERS	:= $(TEST_GEN_FILES:%=$(O)/%)

HEADERS	:= $(CURDIR)/include/linux/build_bug.h \
	$(CURDIR)/../../kmod/wire/proto.h $(CURDIR)/../../include/uapi/linux/hb.h

# Before lib.mk, which sets CC
include $(CURDIR)/../../hbctl/compiler.mk
CFLAGS	?= -O2 -g
HB_CPPFLAGS := -D_GNU_SOURCE= -I$(CURDIR)/include \
	-I$(CURDIR)/../../include/uapi
HB_CFLAGS := -std=gnu23 -fno-strict-aliasing -Wall -Wextra \
	-Wno-missing-field-initializers

ifeq ($(V),1)
Q :=
else
Q := @
endif

ifdef KSRC
TEST_GEN_FILES += libhb pyynl source
OVERRIDE_TARGETS := 1
include $(KSRC)/tools/testing/selftests/lib.mk
else
all: $(HELPERS)

run_tests: all
	$(Q)O=$(O) TESTS= $(CURDIR)/run.sh $(TESTS)

clean:
	$(Q)rm -f $(HELPERS)
endif

$(O)/genl $(O)/follow-netlink: HB_CPPFLAGS += $(shell pkg-config --cflags libnl-genl-3.0)
$(O)/genl $(O)/follow-netlink: LIBS := $(shell pkg-config --libs libnl-genl-3.0)

$(O)/%: $(CURDIR)/%.c $(HEADERS) $(CURDIR)/Makefile | $(O)
	@printf '  %-7s %s\n' CC $(@F)
	$(Q)$(HB_CC) $(HB_CPPFLAGS) $(CPPFLAGS) $(HB_CFLAGS) $(CFLAGS) $(LDFLAGS) \
		-o $@ $< $(LIBS)

$(O)/%.so: $(CURDIR)/%.c $(CURDIR)/Makefile | $(O)
	@printf '  %-7s %s\n' CC $(@F)
	$(Q)$(HB_CC) $(HB_CPPFLAGS) $(CPPFLAGS) $(HB_CFLAGS) $(CFLAGS) $(LDFLAGS) -shared -fPIC -o $@ $<

# The example of libhb as users build it, from the installed files. After Ctrl-C, make removes no
# half-filled folder, so the folder gets its name last.
LIBHB	:= $(CURDIR)/../../hbctl/libhb
$(O)/libhb: $(wildcard $(LIBHB)/*) | $(O)
	$(Q)rm -rf $@ $@.part
	$(Q)$(MAKE) -s --no-print-directory -C $(LIBHB)/.. install-lib O=$(BUILD)/hbctl \
		DESTDIR=$@.part PREFIX=/usr
	$(Q)mv $@.part $@

$(O)/follow $(O)/serve $(O)/failover $(O)/watch: COMPILE := $(CC)
$(O)/latency: COMPILE = $(HB_CC) $(HB_CPPFLAGS) $(HB_CFLAGS) $(CFLAGS)
# The guests have no libstdc++, and only some compilers drop it by themselves.
$(O)/follow++: COMPILE := $(CXX) -Wl,--as-needed -x c++
$(O)/follow $(O)/follow++: $(LIBHB)/examples/follow.c
$(O)/serve: $(LIBHB)/examples/serve.c
$(O)/failover: $(LIBHB)/examples/failover.c
$(O)/watch: $(LIBHB)/../examples/watch.c
$(O)/latency: $(CURDIR)/latency.c $(HEADERS)
$(O)/follow $(O)/follow++ $(O)/serve $(O)/failover $(O)/watch $(O)/latency: $(O)/libhb
	@printf '  %-7s %s\n' CC $(@F)
	$(Q)$(COMPILE) -Wall -Wextra -o $@ $(filter %.c,$^) -x none \
		-Wl,-rpath,'$$ORIGIN/libhb/usr/lib' \
		$$(PKG_CONFIG_SYSROOT_DIR=$(O)/libhb PKG_CONFIG_LIBDIR=$(O)/libhb/usr/lib/pkgconfig \
			pkg-config --cflags --libs libhb)

$(O)/follow-netlink: $(LIBHB)/examples/follow-netlink.c $(HEADERS) | $(O)
	@printf '  %-7s %s\n' CC $(@F)
	$(Q)$(HB_CC) $(HB_CPPFLAGS) $(HB_CFLAGS) $(CFLAGS) -o $@ $< $(LIBS)

# The kernel's netlink client, and the files of the project that the tests read
$(O)/pyynl: | $(O)
	$(Q)rm -rf $@.part && cp -r $(KSRC)/tools/net/ynl/pyynl $@.part && mv $@.part $@

$(O)/source: | $(O)
	$(Q)cd $(CURDIR)/../.. && rsync -aR Documentation/netlink/specs Documentation/*.rst \
		Documentation/integrations kmod/*.c kmod/*/*.c hbctl/libhb/examples hbctl/examples tests/demo $@

$(O):
	$(Q)mkdir -p $@

.PHONY: all run_tests clean $(O)/source
