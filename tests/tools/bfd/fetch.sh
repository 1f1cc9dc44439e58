#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# fetch.sh SUITE PACKAGE...: print a folder with these packages of a Debian suite and their
# libraries. The tests run the programs with this folder as their root, so that this machine gets
# no routing daemon.

set -eu
cd "$(dirname "$0")/../../.."
. tests/guest/cache.sh
. tests/guest/apt.sh
suite=$1
apt_use "$suite"
shift
wanted=("$@")

unpack()
{
	local root=$1 packages folder
	mapfile -t packages < <(apt_closure "${wanted[@]}" |
		grep -E "^($(IFS='|' && echo "${wanted[*]}")|openvswitch|wireshark|lib|zlib)" |
		grep -v ^libpython)
	apt_unpack "$root" "${packages[@]}"
	rm -rf "$root"/usr/share/{doc,man,locale} "$root"/usr/lib/*/gconv
	for folder in lib lib64; do
		[[ -e $root/$folder ]] || ln -s "usr/$folder" "$root"
	done
	mkdir -p "$root"/{dev,etc,proc,run,tmp,var}
	ln -sfn ../run "$root/var/run"
	printf '%s\n' root:x:0:0::/: frr:x:100:100::/: > "$root/etc/passwd"
	printf '%s\n' root:x:0: frr:x:100: frrvty:x:101:frr > "$root/etc/group"
}

apt_update
versions=$(for package; do apt_version "$package"; done)
cached "speakers/$suite-$1-$(key_of tests/tools/bfd/fetch.sh - <<< "$versions")" unpack
