#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# source.sh [tools]: print the folder of the source of Linux 7.3, which Debian ships.
# With `tools`, the folder has only the scripts that lint and tests run (3 MB). Without,
# the folder has the whole source (1.8 GB) and our patches to User-Mode Linux.
#
# The tests in Python need the tools for their netlink client, which is too old in Debian 13 itself.
# If the mirror lacks Linux 7.3 among the backports, they come from the kernel of Debian's testing.

set -eu
cd "$(dirname "$0")/../../.."
. tests/guest/cache.sh
. tests/guest/apt.sh

package=linux-source-7.3
apt_use trixie-backports

# unpack PATH... FOLDER: only these paths of the source, or all
unpack()
{
	local into=${*: -1} paths=("${@:1:$#-1}")
	say "fetching $package $version"
	apt_unpack "$into" "$package=$version"
	say "unpacking it"
	tar -C "$into" --strip-components=1 -xJf "$into/usr/src/$package.tar.xz" \
		"${paths[@]/#/$package/}"
	rm "$into/usr/src/$package.tar.xz"
}

unpack_patched()
{
	unpack "$1"
	for patch in "${patches[@]}"; do
		patch -d "$1" -p1 -s < "$patch"
	done
}

if [[ ${1:-} == tools ]] && ! (apt_version "$package") &> /dev/null; then
	apt_use forky
	version=$(apt_version linux-source)
	package=$(apt_depends linux-source "$version" | grep ^linux-source-)
fi
version=$(apt_version "$package")
if [[ ${1:-} == tools ]]; then
	tools=(scripts/{checkpatch.pl,spelling.txt,const_structs.checkpatch,subarch.include}
		Documentation/netlink tools/{docs,lib/python,net/ynl}
		tools/testing/selftests/{Makefile,lib.mk,run_kselftest.sh,kselftest})
	cached "source/tools-$version-$(key_of - <<< "${tools[*]}")" unpack "${tools[@]}"
else
	patches=("$PWD"/tests/guest/uml/*.patch)
	cached "source/$package-$version-$(key_of "${patches[@]}")" unpack_patched
fi
