# SPDX-License-Identifier: GPL-2.0
# hb: in-kernel heartbeats. `make help` lists the commands.

KDIR ?= /lib/modules/$(shell uname -r)/build
DEMO_KERNEL ?= qemu-6.12
PREFIX ?= /usr/local

all: modules hbctl

help:
	@echo 'make             build the module for the running kernel (or KDIR=), hbctl and libhb'
	@echo 'make install     install them (DESTDIR=, PREFIX=$(PREFIX))'
	@echo 'make deb         build Debian packages'
	@echo 'make demo        stop nodes in a virtual machine, and watch (INTERVAL=1ms)'
	@echo 'make shell       open a shell in such a virtual machine'
	@echo 'make check       run this after every edit'
	@echo 'make test        run this before every commit'
	@echo 'make test-ci     the other tests that CI runs'
	@echo 'make test-full   everything, before a release'
	@echo 'make selftests-install INSTALL_PATH=FOLDER'
	@echo '                 install the selftests for run_kselftest.sh, to test a spare machine'
	@echo 'make bench       measure hb next to other failure detectors'
	@echo 'make regen       generate the netlink files from the YAML specification'
	@echo 'make clean       remove what was built here, but not ~/.cache/hb'
	@echo 'tests/README.md explains how to run, add and debug one test.'

modules modules_install:
	$(MAKE) -C $(KDIR) M=$(CURDIR) $(if $(DESTDIR),INSTALL_MOD_PATH=$(abspath $(DESTDIR))) $@

# also with -j
modules_install: modules

hbctl:
	$(MAKE) -C hbctl

install: hbctl modules_install
	$(MAKE) -C hbctl install DESTDIR=$(abspath $(DESTDIR)) PREFIX=$(PREFIX)
	$(if $(DESTDIR),,depmod && ldconfig)

deb:
	debian/make

demo:
	@echo 'make demo takes about 20 seconds, or 2 minutes the first time.'
	@if [ -t 0 ] && [ -t 1 ]; then set -- --tty top.sh; else set -- --icount demo.sh; fi; \
	tests/guest/run --quiet --timeout 300 "$$1" $(DEMO_KERNEL) -- \
		env INTERVAL=$(INTERVAL) bash "tests/demo/$$2"
shell:
	@tests/guest/run $(DEMO_KERNEL)

check test test-ci test-full:
	@tests/run $@

selftests-install:
	@tests/kselftest/install $(or $(INSTALL_PATH),$(error name a folder with INSTALL_PATH=)) \
		KDIR=$(KDIR)

bench:
	@tests/bench/run

regen:
	tests/lint/generate.sh "$$(tests/guest/uml/source.sh tools)" .

clean:
	$(RM) -r build
	$(RM) .*.cmd *.mod* Module.symvers modules.order
	cd kmod && $(RM) *.o *.ko *.mod *.mod.c .*.cmd */*.o */.*.cmd

.PHONY: all help modules modules_install hbctl install deb demo shell \
	check test test-ci test-full selftests-install bench regen clean
