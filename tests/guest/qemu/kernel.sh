#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# kernel.sh NAME: fetch a stock Debian kernel, the flavour that people run, or build
# one with checks, or take this machine's, and print the folder with its vmlinuz,
# release (a name), lib/modules and kdir, the build folder for modules.

set -eu
cd "$(dirname "$0")/../../.."
. tests/guest/cache.sh
. tests/guest/apt.sh

declare -A suites=(
	[5.10]=bullseye [6.1]=bookworm [6.12]=trixie [7.3]=trixie-backports
	[5.10-rt]=bullseye [6.1-rt]=bookworm [6.12-rt]=trixie [7.3-rt]=trixie-backports
)

# All packages of this kernel which these need, and these
closure()
{
	local -A seen=()
	local queue=("$@") name
	while [[ ${#queue[@]} -gt 0 ]]; do
		name=${queue[0]}
		queue=("${queue[@]:1}")
		[[ ! ${seen[$name]:-} ]] || continue
		seen[$name]=1
		while read -r name; do
			queue+=("$name")
		done < <(apt_depends "$name" "$version" | grep -E "$parts")
	done
	printf '%s\n' "${!seen[@]}"
}

# The tools that build modules for a kernel of a later Debian can need a later C
# library than this machine has. They run with that C library then.
bring_libc()
{
	local into=$1 home=$2 libc=usr/lib/x86_64-linux-gnu tools tool
	[[ $libc_version ]] || return 0
	mapfile -t tools < <(find "$into"/usr/lib/linux-kbuild-* -type f -perm -100 \
		-exec sh -c 'ldd "$1" 2>&1 | grep -q "GLIBC.*not found"' sh '{}' ';' -print)
	[[ ${#tools[@]} -gt 0 ]] || return 0
	apt_unpack "$into/libc" "libc6=$libc_version"
	for tool in "${tools[@]}"; do
		mv "$tool" "$tool.elf"
		printf '#!/bin/sh\nexec %s --library-path %s %s "$@"\n' \
			"$home/libc/$libc/ld-linux-x86-64.so.2" "$home/libc/$libc" \
			"$home${tool#"$into"}.elf" > "$tool"
		chmod +x "$tool"
	done
}

unpack_kernel()
{
	local into=$1 home=${1%.part} packages headers
	mapfile -t packages < <(closure "linux-image-$flavour" "linux-headers-$flavour")
	echo "Fetching Debian's kernel $version" >&2
	apt_unpack "$into" "${packages[@]/%/=$version}"
	find "$into" -type f -name 'vmlinuz*' -exec mv {} "$into/vmlinuz" ';'
	rm -rf "${into:?}/boot"
	[[ -e $into/lib/modules ]] || ln -s usr/lib "$into/lib"
	basename "$into"/lib/modules/* > "$into/release"
	depmod -b "$into" "$(< "$into/release")"
	headers=usr/src/linux-headers-$(< "$into/release")
	ln -s "$headers" "$into/kdir"
	sed -i "s|/usr/src/|$home/usr/src/|g" "$into/$headers/Makefile"
	bring_libc "$into" "$home"
}

case ${1:-} in
host) exec tests/guest/qemu/host.sh ;;
kasan | kcsan) exec tests/guest/qemu/build.sh "$1" ;;
esac
[[ $# -eq 1 && ${suites[$1]:-} ]] || die "usage: kernel.sh ${!suites[*]} kasan kcsan host"
suite=${suites[$1]}
apt_use "$suite"
case $1 in
*-rt) flavour=rt-amd64 ;;
*) flavour=amd64 ;;
esac
parts='^linux-(image|binary|modules|base|headers|kbuild)-'

version=$(apt_version "linux-image-$flavour")
libc_version=
[[ $suite != trixie* ]] || libc_version=$(apt_version libc6 trixie)
cached "kernel/$1-$version${libc_version:+-libc6-$libc_version}" unpack_kernel
