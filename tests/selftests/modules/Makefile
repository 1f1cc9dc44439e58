# SPDX-License-Identifier: GPL-2.0
# kselftest builds the modules of the tests through this file, for the kernel in KDIR.

KDIR ?= /lib/modules/$(shell uname -r)/build

modules clean:
	$(MAKE) -C $(KDIR) M=$(CURDIR) $@

.PHONY: modules clean
