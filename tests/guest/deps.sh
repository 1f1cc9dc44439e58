#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# deps.sh GROUP...: install the missing packages of these groups. Without root or sudo,
# print the command that installs them.

set -eu

declare -A groups=(
	[build]="gcc make libc6-dev pkg-config libnl-3-dev libnl-genl-3-dev
		libncurses-dev libnftables-dev libsystemd-dev libcurl4-openssl-dev libjansson-dev
		libmsgpack-dev kmod rsync"
	[tool]="python3 python3-jsonschema"
	[uml]="gcc make libc6-dev patch bc bison flex xz-utils rsync kmod iproute2
		busybox-static debian-archive-keyring"
	[kernel]="libelf-dev"
	[qemu]="qemu-system-x86 busybox-static cpio xz-utils kmod rsync iproute2
		gojq nftables ethtool stress-ng
		python3 python3-yaml python3-pyte debian-archive-keyring"
	[alerts]="gojq debian-archive-keyring"
	[lint]="sparse shellcheck mandoc codespell perl pyflakes3 xz-utils
		python3 python3-yaml python3-jsonschema"
	[coverage]="gcovr"
	[unit]="gcc make libc6-dev pkg-config libb2-dev libsodium-dev"
	[fuzz]="clang libclang-rt-dev make libc6-dev pkg-config libnl-3-dev
		libnl-genl-3-dev libncurses-dev libb2-dev libsodium-dev libjansson-dev"
	[recipes]="haproxy keepalived nftables"
	[patroni]="etcd-server etcd-client openssl patroni postgresql python3-etcd python3-psycopg2"
	[engines]="etcd-server etcd-client serf"
	[units]="systemd dbus-daemon"
	[actions]="systemd dbus-daemon haproxy socat postgresql"
	[services]="systemd dbus-daemon haproxy default-jre-headless libzookeeper-java
		libzookeeper-mt2"
	[model]="spin gcc libc6-dev"
	[packages]="debhelper dh-dkms dpkg-dev fakeroot lintian debootstrap e2fsprogs"
	[bench]="gnuplot-nox debian-archive-keyring"
	[test]="g++ iproute2 gojq nftables ethtool stress-ng procps python3
		python3-nftables python3-pyroute2"
)

# dpkg also lists packages that are "not-installed", so grep compares whole lines.
installed()
{
	[[ $(dpkg-query -W -f '${db:Status-Status}\n' "$@" 2> /dev/null |
		grep -cx installed) -eq $# ]]
}

missing()
{
	local package
	for package in "$@"; do
		installed "$package" || echo "$package"
	done
}

usage()
{
	echo "usage: deps.sh GROUP... (of: ${!groups[*]})" >&2
	exit 2
}

wanted=()
for group; do
	[[ ${groups[$group]:-} ]] || usage
	read -rd '' -a packages <<< "${groups[$group]}" || :
	wanted+=("${packages[@]}")
done
[[ ${#wanted[@]} -gt 0 ]] || usage
mapfile -t wanted < <(printf '%s\n' "${wanted[@]}" | sort -u)
! installed "${wanted[@]}" || exit 0

mapfile -t wanted < <(missing "${wanted[@]}")
install="apt-get -q update && apt-get -qy --no-install-recommends install ${wanted[*]}"
as_root=(env DEBIAN_FRONTEND=noninteractive)
if [[ $EUID -ne 0 ]]; then
	if ! sudo -n true 2> /dev/null; then
		su="sudo sh -c"
		command -v sudo > /dev/null || su="su - -c"
		echo "Packages are missing. Run: $su '$install'" >&2
		exit 1
	fi
	as_root=(sudo -n "${as_root[@]}")
fi
echo "Installing packages: ${wanted[*]}" >&2
"${as_root[@]}" sh -c "$install" > /dev/null
