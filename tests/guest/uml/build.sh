#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# build.sh debug|fast: build User-Mode Linux 7.3, and print its build folder. `debug` has all
# checks of the kernel. `fast` has none, and serves for measurements.
# The folder holds the program `linux` and serves as KDIR for modules. Only a change of
# the configuration or of the patches builds the kernel again.

set -eu
cd "$(dirname "$0")/../../.."
. tests/guest/cache.sh
. tests/guest/kconfig.sh

fragments=(tests/guest/{kernel,checks}.config tests/guest/uml/uml.config)
# With KASAN, -O2 takes almost twice as long to compile. Modules still get -O2.
flags=-O1
[[ $1 == debug ]] || fragments[1]=tests/guest/uml/fast.config flags=

um()
{
	make -C "$source" ARCH=um O="$out" PAHOLE=false -s "$@"
}

build()
{
	out=$1
	source=$(tests/guest/uml/source.sh)
	configure um "${fragments[@]}"
	say "building User-Mode Linux (about ten minutes on two cores)"
	um -j "$(nproc)" KCFLAGS=$flags linux modules
	find "$out" -name '*.[ao]' ! -path "$out/scripts/*" -delete
	rm "$out"/.tmp_vmlinux* "$out/vmlinux.unstripped"
	sed -i "s|$out|${out%.part}|" "$out/Makefile"
}

key=$(grep -h CONFIG_ "${fragments[@]}" | cat - tests/guest/uml/*.patch | sha256sum | cut -c1-12)
cached "uml/7.3-$key" build
