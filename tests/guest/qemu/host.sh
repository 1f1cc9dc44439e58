#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# host.sh: print a folder like those of kernel.sh for a kernel that is installed on this machine.
# HB_KERNEL names its release. The default is the running kernel, or the newest one if the running
# kernel is not installed, as in a container.
# host.sh instead: print that release if it has to stand in for Debian's 6.12, or else nothing.
# host.sh check: fail if there is no such kernel with its headers. This needs no further package.

set -eu
cd "$(dirname "$0")/../../.."
. tests/guest/cache.sh
. tests/guest/apt.sh
apt_use trixie

image_of()
{
	local file
	for file in "/lib/modules/$1/vmlinuz" "/boot/vmlinuz-$1"; do
		[[ ! -f $file ]] || { echo "$file" && return; }
	done
}

# The newest comes last.
installed()
{
	local folder
	for folder in /lib/modules/*; do
		[[ ! $(image_of "${folder##*/}") ]] || echo "${folder##*/}"
	done | sort -V
}

choose()
{
	local all
	all=$(installed)
	[[ $all ]] || die "no kernel is installed on this machine. Install one with its headers," \
		"or set DEBIAN_MIRROR to the URL of a Debian mirror for 'make demo' and 'make test'."
	release=${HB_KERNEL:-$(uname -r)}
	[[ ! $(image_of "$release") ]] || return 0
	[[ ! ${HB_KERNEL:-} ]] || die "Linux $release is not installed, but only: ${all//$'\n'/ }"
	release=${all##*$'\n'}
}

# needs WHAT APT DNF ZYPPER: end, and name the package for this distribution
needs()
{
	local command="apt install $2"
	[[ ! -x /usr/bin/zypper ]] || command="zypper install $4"
	[[ ! -x /usr/bin/dnf ]] || command="dnf install $3"
	die "Linux $release lacks $1. Run: $command"
}

check_headers()
{
	local flavour=${release##*-} maker=linux
	[[ $flavour != pve ]] || maker=proxmox
	[[ -f /lib/modules/$release/build/Makefile ]] ||
		needs "its headers" "$maker-headers-$release" "'kernel-devel-uname-r = $release'" \
			"kernel-$flavour-devel"
}

check_parts()
{
	local module compiler flavour=${release##*-}
	check_headers
	# The headers of Ubuntu's HWE kernels call a newer gcc than the usual one.
	compiler=$(grep -sPo '^CONFIG_CC_VERSION_TEXT="\S*\Kgcc-\d+(?= )' \
		"/lib/modules/$release/build/.config") || :
	command -v "${compiler:-true}" > /dev/null ||
		needs "its compiler" "$compiler" gcc "${compiler/-/}"
	for module in veth bridge sch_netem; do
		modinfo -k "$release" "$module" &> /dev/null ||
			needs "the module $module" "linux-modules-extra-$release" \
				"'kernel-modules-extra-uname-r = $release'" "kernel-$flavour-extra"
	done
}

# Ubuntu lets only root read its kernels.
readable_image()
{
	local copy=$HB_CACHE/vmlinuz-$release
	[[ ! -r $image ]] || { echo "$image" && return; }
	mkdir -p "$HB_CACHE"
	[[ $copy -nt $image && $(stat -c %s "$copy") == "$(stat -Lc %s "$image")" ]] ||
		sudo -n cat "$image" 2> /dev/null | cat > "$copy"
	[[ -s $copy ]] || die "only root may read $image. Run: sudo cat $image > '$copy'"
	echo "$copy"
}

link_kernel()
{
	local from
	check_parts
	from=$(readable_image)
	cat "$from" > "$1/vmlinuz"
	echo "$release" > "$1/release"
	mkdir -p "$1/usr/lib/modules"
	ln -s usr/lib "$1/lib"
	ln -s "/lib/modules/$release" "$1/usr/lib/modules/"
	ln -s "/lib/modules/$release/build" "$1/kdir"
}

if [[ ${1:-} == instead ]]; then
	[[ ${HB_KERNEL:-} ]] || ! (apt_fresh || apt_mirror &> /dev/null) || exit 0
	choose
	[[ ${HB_KERNEL:-} ]] || echo "There is no Debian mirror, so the guests run this machine's" \
		"Linux $release." >&2
	echo "$release"
	exit
fi
choose
if [[ ${1:-} == check ]]; then
	check_headers
	exit
fi
image=$(image_of "$release")
# An update can keep the name of the release, and the headers can come and go.
key=$(stat -Lc '%s %Z' "$image" "/lib/modules/$release"/{modules.dep,build/Makefile} 2>&1 | key_of -)
cached "kernel/host-$release-$key" link_kernel
