# SPDX-License-Identifier: GPL-2.0
# hb: in-kernel heartbeats. `make help` lists the commands.

KDIR ?= /lib/modules/$(shell uname -r)/build
DEMO_KERNEL ?= qemu
PREFIX ?= /usr/local
HTML ?= build/html

ROOT = $(abspath $(DESTDIR))
KERNEL = $(shell cut -s -d'"' -f2 $(KDIR)/include/generated/utsrelease.h)
SIG_KEY = $(or $(CONFIG_MODULE_SIG_KEY),$(shell sed -n 's/^CONFIG_MODULE_SIG_KEY="\(.*\)"/\1/p' \
	$(KDIR)/.config))
CAN_SIGN = $(filter pkcs11:%,$(SIG_KEY))$(wildcard $(SIG_KEY) $(KDIR)/$(SIG_KEY))
RUNNING = $(shell uname -r)
GET_HEADERS = $(if $(wildcard /usr/bin/dnf),dnf install \"kernel-devel-uname-r = $(RUNNING)\",$(if \
	$(wildcard /usr/bin/zypper),zypper install kernel-default-devel,apt install \
	$(if $(filter %-pve,$(RUNNING)),proxmox,linux)-headers-$(RUNNING)))
NO_HEADERS = $(if $(filter file,$(origin KDIR)),The headers of Linux $(RUNNING) are missing. \
	Install them with '$(GET_HEADERS)',KDIR=$(KDIR) is not a folder with the headers of a kernel).
# gcc does not know the options of a kernel that clang has built. The user's own choice wins.
TOOLCHAIN = $(if $(LLVM)$(filter command,$(origin CC)),,$(if \
	$(shell grep -s '^CONFIG_CC_IS_CLANG=y' $(KDIR)/.config),LLVM=1))

all: modules hbctl

help:
	@echo 'make             build the module for the running kernel (or KDIR=), hbctl and libhb'
	@echo 'make install     install them (DESTDIR=, PREFIX=$(PREFIX))'
	@echo 'make uninstall   remove them, but not /etc/hb'
	@echo 'make deb         build Debian packages'
	@echo 'make rpm         build RPM packages'
	@echo 'make image       build the container image for the Helm chart'
	@echo 'make witness-static'
	@echo '                 build hb-witness as one static program, with a Dockerfile (ARCH=arm64|armhf)'
	@echo 'make demo        stop a node in a virtual machine, and see its address move (INTERVAL=100ms)'
	@echo 'make shell       open a shell in such a virtual machine'
	@echo 'make test-kernel test hb on the kernel of this machine (or HB_KERNEL=), in virtual machines'
	@echo 'make latency     measure how precise the loaded module is on this machine (DURATION=30)'
	@echo 'make check       run this after every edit'
	@echo 'make test        run this before every commit'
	@echo 'make test-ci     the other tests that CI runs'
	@echo 'make test-long   the tests that do not fit into CI, before a large change lands'
	@echo 'make test-full   the tests before a release'
	@echo 'make soak        long random searches for faults'
	@echo '                 With RESUME=1, the tests and make bench leave out what has passed.'
	@echo 'make selftests-install INSTALL_PATH=FOLDER'
	@echo '                 install the selftests for run_kselftest.sh, to test a spare machine'
	@echo 'make bench       measure hb next to other failure detectors'
	@echo 'make html        build the manual as a site in $(HTML)'
	@echo 'make regen       generate the netlink files from the YAML specification'
	@echo 'make clean       remove what was built here, but not ~/.cache/hb'
	@echo 'tests/README.md explains how to run, add and debug one test.'

modules: headers
	$(if $(word 2,$(CURDIR)),$(error make cannot build in '$(CURDIR)', because this path contains a space))
	$(MAKE) -C $(KDIR) M=$(CURDIR) $(TOOLCHAIN) $@

# Without this check, make would only say that a folder does not exist.
headers:
	@[ -f '$(KDIR)/Makefile' ] || { echo "$(NO_HEADERS)" >&2; exit 1; }

# A distribution's headers lack its signing key and its System.map. The kernel's own steps for
# signing and depmod would then print errors that look like a failure.
modules_install: modules
	$(MAKE) -C $(KDIR) M=$(CURDIR) INSTALL_MOD_PATH=$(ROOT) quiet_cmd_depmod= cmd_depmod=: \
		$(if $(CAN_SIGN),,CONFIG_MODULE_SIG_ALL=) $(TOOLCHAIN) $@
	$(if $(ROOT),,depmod $(KERNEL))

hbctl:
	$(MAKE) -C hbctl

install: hbctl modules_install
	$(MAKE) -C hbctl install install-doc DESTDIR=$(ROOT) PREFIX=$(PREFIX)
	$(if $(ROOT),,ldconfig)

# Without hbctl, nobody could stop the heartbeats or disarm a fence. The module goes from all
# kernels, but that of DKMS stays.
uninstall:
	@if [ -z "$(ROOT)" ] && [ -d /sys/module/hb ]; then \
		echo "hb still runs; first run 'systemctl stop hb \"hb-*\"' and 'rmmod hb'" >&2; \
		exit 1; fi
	$(MAKE) -C hbctl uninstall DESTDIR=$(ROOT) PREFIX=$(PREFIX)
	for module in $(wildcard $(foreach dir,extra updates $(INSTALL_MOD_DIR),\
			$(ROOT)/lib/modules/*/$(dir)/kmod/hb.ko*)); do \
		rm -f $$module && rmdir --ignore-fail-on-non-empty $${module%/*} || exit; \
		$(if $(ROOT),,depmod $$(echo $$module | cut -d/ -f4);) \
	done
	$(if $(ROOT),,ldconfig)

deb:
	bash debian/make

rpm:
	bash rpm/make

image: hbctl
	@bash hbctl/kubernetes/image/make

# Another processor needs Debian's cross compiler for its linker and its glibc, and libb2-dev and
# libsodium-dev for it. The user's CC would compile for this processor.
OWN_ARCH = $(patsubst x86_64,amd64,$(patsubst aarch64,arm64,$(patsubst armv7l,armhf,$(shell uname -m))))
WITNESS_ARCH = $(or $(ARCH),$(OWN_ARCH))
TRIPLET-amd64 = x86_64-linux-gnu
TRIPLET-arm64 = aarch64-linux-gnu
TRIPLET-armhf = arm-linux-gnueabihf
TRIPLET = $(or $(TRIPLET-$(ARCH)),$(error ARCH must be amd64, arm64 or armhf))
CROSS = $(if $(filter-out $(OWN_ARCH),$(ARCH)),CC= HB_TRIPLET=$(TRIPLET) \
	PKG_CONFIG="env PKG_CONFIG_LIBDIR=$${PKG_CONFIG_LIBDIR:-/usr/lib/$(TRIPLET)/pkgconfig} pkg-config")
# glibc has no static PIE for armhf.
STATIC = $(if $(filter armhf,$(WITNESS_ARCH)),-static,-static-pie)
witness-static:
	$(MAKE) -C hbctl witness O=../build/static/$(WITNESS_ARCH) CFLAGS=-O2 \
		LDFLAGS='$(STATIC) -s' $(CROSS)
	@! readelf -d build/static/$(WITNESS_ARCH)/hb-witness | grep -q 'R.*PATH' || { \
		echo 'This compiler gives each program an RPATH, with which a static one crashes.' \
			'Add CC=clang-22.' >&2; rm build/static/$(WITNESS_ARCH)/hb-witness; exit 1; }
	install -D -t build/witness/$(WITNESS_ARCH) build/static/$(WITNESS_ARCH)/hb-witness
	install -m 0644 -t build/witness/$(WITNESS_ARCH) hbctl/daemons/witness/Dockerfile

# Before anything is installed or downloaded
can-boot:
	@tests/guest/can-boot.sh

demo: can-boot
	@echo 'make demo takes about 10 seconds, or a few minutes the first time.'
	@if [ -t 0 ] && [ -t 1 ]; then set -- --tty top.sh; else set -- --icount demo.sh; fi; \
	tests/guest/run --demo --quiet --timeout 300 "$$1" $(DEMO_KERNEL) -- \
		env INTERVAL=$(INTERVAL) bash "tests/demo/$$2"
shell: can-boot
	@tests/guest/run $(DEMO_KERNEL)

test-kernel:
	@tests/guest/can-boot.sh host
	@tests/guest/test-kernel

# This runs as root, and so must leave no file in a user's checkout.
latency:
	@[ "$$(id -u)" -eq 0 ] || { echo 'make latency needs root.' >&2; exit 1; }
	@out=$$(mktemp -d '$(CURDIR)/latency.XXXXXX') || exit; \
	trap 'rm -r "$$out"' EXIT; trap exit INT TERM HUP; \
	$(MAKE) -s --no-print-directory -C tests/selftests KSRC= BUILD="$$out" O="$$out" \
		"$$out/latency" >&2 && "$$out/latency" $(if $(DURATION),'$(DURATION)')

check test test-ci test-long test-full soak: can-boot
	@tests/run $(if $(RESUME),--resume) $@

selftests-install:
	@tests/system/kselftest/install \
		$(or $(INSTALL_PATH),$(error name a folder with INSTALL_PATH=)) KDIR=$(KDIR)

bench: can-boot
	@tests/bench/run $(if $(RESUME),--resume)

html:
	@tests/guest/deps.sh html
	/usr/bin/python3 -m sphinx -q -W --keep-going -E -d build/doctrees Documentation $(HTML)
	@echo 'Open $(HTML)/index.html in a browser.'

regen:
	tests/lint/generate.sh "$$(tests/guest/uml/source.sh tools)" .

clean:
	$(RM) -r build
	$(RM) .*.cmd *.mod* Module.symvers modules.order
	cd kmod && $(RM) *.o *.ko *.mod *.mod.c .*.cmd */*.o */.*.cmd

.PHONY: all help headers modules modules_install hbctl install uninstall deb rpm image witness-static \
	can-boot demo shell test-kernel latency check test test-ci test-long test-full soak \
	selftests-install bench html regen clean
