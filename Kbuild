# SPDX-License-Identifier: GPL-2.0
# Outside a kernel tree, only `make CONFIG_HB_KUNIT_TEST=m` builds the suites.
ifneq ($(KBUILD_EXTMOD),)
obj-m += kmod/
obj-$(if $(findstring command,$(origin CONFIG_HB_KUNIT_TEST)),m) += tests/unit/
else
obj-$(CONFIG_HB) += kmod/
obj-$(CONFIG_HB_KUNIT_TEST) += tests/unit/
endif
