#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# build.sh debug|fast: build User-Mode Linux 7.3, and print its build folder. `debug` has all
# checks of the kernel. `fast` has none, and serves for measurements.
# The folder holds the program `linux` and serves as KDIR for modules. Only a change of
# the configuration, the patches or cc.sh builds the kernel again.

set -eu
cd "$(dirname "$0")/../../.."
. tests/guest/cache.sh
. tests/guest/kconfig.sh

fragments=(tests/guest/{kernel,checks}.config tests/guest/uml/uml.config)
# With KASAN, -O2 takes almost twice as long to compile. Modules still get -O2.
compiler=(KCFLAGS=-O1 "CC=$PWD/tests/guest/uml/cc.sh")
[[ $1 == debug ]] || fragments[1]=tests/guest/uml/fast.config compiler=()
# No test uses these parts, and they take time to compile.
spared=(-d IO_URING -d INPUT -d FW_LOADER)

um()
{
	make -C "$source" ARCH=um O="$out" PAHOLE=false "${compiler[@]}" -s "$@"
}

build()
{
	out=$1
	source=$(tests/guest/uml/source.sh)
	configure um "${fragments[@]}"
	# Only EXPERT can switch the spared parts off. It comes in a second step, because allnoconfig
	# with EXPERT would also switch off usual system calls.
	"$source/scripts/config" --file "$out/.config" -e EXPERT "${spared[@]}"
	um olddefconfig
	say "building User-Mode Linux (up to 20 minutes on two cores)"
	um -j "$(nproc)" linux modules
	find "$out" \( -name '*.[ao]' -o -name '*.o.h' \) ! -path "$out/scripts/*" -delete
	rm -rf "$out"/{.tmp_vmlinux*,vmlinux.unstripped,precompiled}
	sed -i "s|$out|${out%.part}|" "$out/Makefile"
}

key=$({ echo "${spared[@]}" && grep -h CONFIG_ "${fragments[@]}" &&
	grep -v '^\s*#' tests/guest/uml/cc.sh; } | key_of - tests/guest/uml/*.patch)
cached "uml/7.3-$key" build
