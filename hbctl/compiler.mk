# SPDX-License-Identifier: GPL-2.0
# HB_CC compiles the programs and their tests, for the processor of HB_TRIPLET if that is set. CC stays
# as it is, because it reaches Kbuild, and the module needs the compiler of its kernel.

FIND_CC	:= CC='$(if $(filter default,$(origin CC)),,$(subst ','\'',$(CC)))' \
	$(dir $(lastword $(MAKEFILE_LIST)))find-compiler $(HB_TRIPLET) 2>&1
found	= $(if $(filter 0,$(.SHELLSTATUS)),$(1),$(error $(1)))
# The first use searches, so a goal that compiles nothing needs no compiler.
HB_CC	= $(eval HB_CC := $$(call found,$$(shell $$(FIND_CC))))$(HB_CC)
