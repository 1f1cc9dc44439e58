#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# deps.sh GROUP...: install the missing packages of these groups. Without root or sudo,
# print the command that installs them. While another program holds a lock of apt, wait
# for up to APT_WAIT seconds (default 1800). Without apt, only name what is missing.
# This never removes a package: if apt would have to, it fails before any change.
# deps.sh --list GROUP...: print all their packages.

set -eu

# Debian 12 and 13 lack GCC 16, so clang compiles the programs unless the machine has a compiler for
# them. Debian's clang does not depend on the libraries of its sanitizers.
find_compiler=$(dirname "$0")/../../hbctl/find-compiler compiler=
[[ ${1:-} == --list ]] || compiler=$("$find_compiler" 2> /dev/null) || :
case $compiler in
'') c23=clang-22 sanitizers=libclang-rt-22-dev ;;
clang-22) c23='' sanitizers=libclang-rt-22-dev ;;
*) c23='' sanitizers='' ;;
esac

declare -A groups=(
	[build]="$c23 $sanitizers gcc make libc6-dev pkg-config libnl-3-dev libnl-genl-3-dev
		libncurses-dev libnftables-dev libsystemd-dev libcurl4-openssl-dev libjansson-dev
		libmsgpack-dev libyaml-dev libb2-dev libsodium-dev kmod rsync"
	[demo]="$c23 gcc make libc6-dev pkg-config libnl-3-dev libnl-genl-3-dev libncurses-dev
		libsystemd-dev kmod rsync qemu-system-x86 busybox-static cpio xz-utils iproute2 python3
		libyaml-dev debian-archive-keyring zstd"
	[lean]="gojq nftables ethtool procps"
	[counts]="python3 valgrind"
	[tool]="python3 python3-jsonschema"
	[uml]="gcc make libc6-dev patch bc bison flex xz-utils rsync kmod iproute2
		busybox-static debian-archive-keyring"
	[kernel]="libelf-dev"
	[qemu]="qemu-system-x86 busybox-static cpio xz-utils kmod rsync iproute2
		gojq nftables ethtool stress-ng zstd
		python3 python3-yaml python3-pyte debian-archive-keyring"
	[alerts]="gojq debian-archive-keyring"
	[checkpatch]="git perl codespell xz-utils debian-archive-keyring"
	[lint]="sparse shellcheck mandoc codespell perl pyflakes3 xz-utils
		python3 python3-yaml python3-jsonschema python3-docutils python3-markdown-it
		clang-tidy-22 mypy python3-sphinx patch systemd"
	[html]="python3-sphinx python3-myst-parser furo mandoc"
	[ccache]="ccache"
	[browser]="chromium"
	[locks]="python3 fakeroot systemd"
	[compat]="abigail-tools binutils git etcd-server etcd-client python3 python3-yaml
		python3-jsonschema xz-utils"
	[coverage]="gcovr"
	[unit]="$c23 $sanitizers gcc make libc6-dev pkg-config libb2-dev libsodium-dev"
	[fuzz]="clang-22 libclang-rt-22-dev make libc6-dev pkg-config libnl-3-dev
		libnl-genl-3-dev libncurses-dev libb2-dev libsodium-dev libjansson-dev libyaml-dev"
	[speakers]="jq"
	[node]="nodejs"
	[recipes]="haproxy keepalived nftables"
	[patroni]="etcd-server etcd-client openssl patroni postgresql python3-etcd python3-psycopg2"
	[engines]="etcd-server etcd-client serf"
	[kubernetes]="etcd-server openssl systemd dbus-daemon curl jq"
	[units]="systemd dbus-daemon"
	[jobs]="systemd dbus-daemon redis-server python3-redis nftables"
	[actions]="systemd dbus-daemon haproxy socat postgresql"
	[model]="spin gcc libc6-dev"
	[packages]="clang-22 debhelper dh-dkms dpkg-dev fakeroot lintian mmdebstrap uidmap e2fsprogs"
	[arm64]="clang-22 gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-system-arm"
	[armhf]="clang-22 gcc-arm-linux-gnueabihf libc6-dev-armhf-cross"
	[s390x]="clang-22 gcc-s390x-linux-gnu libc6-dev-s390x-cross qemu-system-misc"
	[arm64-user]="clang-22 gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-user"
	[armhf-user]="clang-22 gcc-arm-linux-gnueabihf libc6-dev-armhf-cross qemu-user"
	[s390x-user]="gcc-s390x-linux-gnu libc6-dev-s390x-cross qemu-user"
	[rpm]="rpm rpmlint mmdebstrap uidmap e2fsprogs"
	[roots]="mmdebstrap uidmap"
	[old-libraries]="openssl python3 debian-archive-keyring"
	[wireguard]="wireguard-tools"
	[bench]="debian-archive-keyring"
	[test]="g++ iproute2 gojq nftables ethtool stress-ng procps python3
		python3-nftables"
)

# The unit that a package enables. The tests start their own servers, in guests.
declare -A servers=(
	[etcd-server]=etcd [haproxy]=haproxy [keepalived]=keepalived [patroni]=patroni
	[postgresql]=postgresql [redis-server]=redis-server [serf]=serf
)

# These packages conflict with others that do as well. Such a package provides this name, or has a
# program of this name.
declare -A stand_ins=(
	[busybox-static]=busybox [libcurl4-openssl-dev]=libcurl-dev [qemu-system-x86]=qemu-system-x86_64
	[nodejs]=node
)

# The names of the installed packages, and the names that they provide. A library for another
# processor does not count.
installed()
{
	dpkg-query -W -f '${db:Status-Status} ${Architecture} ${Package}, ${Provides}\n' |
		sed -En "s/^installed (all|$(dpkg --print-architecture)) //p" |
		sed -E 's/ *\([^)]*\)//g; s/, */\n/g'
}

missing()
{
	local package other names
	names=$(installed)
	for package in $(printf '%s\n' "$@" | grep -vxFf <(echo "$names")); do
		other=${stand_ins[$package]:-}
		if [[ $other ]] && { grep -qxF "$other" <<< "$names" || type -P "$other" > /dev/null; }; then
			continue
		fi
		echo "$package"
	done
}

usage()
{
	echo "usage: deps.sh GROUP... (of: ${!groups[*]})" >&2
	exit 2
}

# apt_get WORD...: apt-get, as soon as it gets its locks. Automatic updates often hold them
# on a fresh machine. DPkg::Lock::Timeout would cover only the locks of dpkg, but not those
# of the lists and of the downloads.
apt_get()
{
	local errors lock told=
	until errors=$(LC_ALL=C ${shelter:-} apt-get -qy "$@" 2>&1 > /dev/null); do
		lock=$(sed -n 's/^E: Could not get lock //p' <<< "$errors")
		if [[ ! $lock || $stopped || $SECONDS -ge $patience ]]; then
			echo "$errors" >&2
			return 1
		fi
		[[ $lock == "$told" ]] || echo "Waiting for apt's lock $lock" >&2
		told=$lock
		sleep 2
	done
}

# One deps.sh at a time, whichever checkout it is in. apt does not see this lock.
take_turn()
{
	exec 9< "${DPKG_ADMINDIR:-/var/lib/dpkg}"
	! flock --nonblock 9 || return 0
	echo "Waiting for another deps.sh" >&2
	flock 9
}

# Fails if apt would remove a package for the wanted ones, and names both sides.
check_conflicts()
{
	local removed package culprits=()
	removed=$(removals "${wanted[@]}")
	[[ $removed ]] || return 0
	for package in "${wanted[@]}"; do
		[[ ! $(removals "$package") ]] || culprits+=("$package")
	done
	echo "Nothing was installed, because apt would remove $removed to install" \
		"${culprits[*]:-${wanted[*]}}. Use a container or another machine." >&2
	return 1
}

# apt would only say that it cannot locate a package.
check_compiler()
{
	[[ " ${wanted[*]} " == *" clang-22 "* ]] || return 0
	! apt-cache show clang-22 &> /dev/null || return 0
	echo "Nothing was installed, because no source of apt has clang-22. Debian 12 has it in its" \
		"security archive. Documentation/install.rst says where to get it, or GCC 16." >&2
	return 1
}

removals()
{
	LC_ALL=C apt-get --simulate "${as_needed[@]}" install "$@" 2> /dev/null |
		sed -n 's/^Remv \([^ ]*\).*/\1/p' | xargs
}

# If Ctrl-C stopped dpkg, apt would refuse all work until the user has repaired the machine. So apt
# gets a session of its own, and this script ends only after it.
install_missing()
{
	local package status=0 install=(--no-remove "${as_needed[@]}" install)
	take_turn
	mapfile -t wanted < <(missing "${wanted[@]}")
	[[ ${#wanted[@]} -gt 0 ]] || return 0
	echo "Installing packages: ${wanted[*]}" >&2
	# With SYSTEMD_OFFLINE, systemctl starts nothing.
	export DEBIAN_FRONTEND=noninteractive SYSTEMD_OFFLINE=1
	# One source that no longer answers is no reason to stop.
	apt_get update 9<&- || echo "Going on with the lists of packages that apt has." >&2
	check_compiler
	check_conflicts
	apt_get --download-only "${install[@]}" "${wanted[@]}" 9<&-
	trap 'stopped=1' INT TERM HUP
	# Nobody would see a question about a file that the user has changed.
	shelter="setsid --wait" apt_get -o Dpkg::Options::=--force-confold "${install[@]}" \
		"${wanted[@]}" < /dev/null 9<&- || status=$?
	for package in "${wanted[@]}"; do
		if [[ ${servers[$package]:-} && ! $(missing "$package") ]] &&
			command -v systemctl > /dev/null; then
			systemctl --quiet --root "${DPKG_ROOT:-/}" disable "${servers[$package]}"
		fi
	done
	[[ ! $stopped ]] || status=130
	return "$status"
}

patience=${APT_WAIT:-1800}
as_needed=(--no-install-recommends --no-auto-remove)
wanted=() list='' stopped=
[[ ${1:-} != --list ]] || { list=1 && shift; }
for group; do
	[[ ${groups[$group]:-} ]] || usage
	read -rd '' -a packages <<< "${groups[$group]}" || :
	wanted+=("${packages[@]}")
done
[[ ${#wanted[@]} -gt 0 ]] || usage
mapfile -t wanted < <(printf '%s\n' "${wanted[@]}" | sort -u)
[[ ! $list ]] || exec printf '%s\n' "${wanted[@]}"
if ! command -v apt-get > /dev/null; then
	# Only Debian's gcc depends on the libraries of its sanitizers.
	[[ " $* " != *" unit "* ]] || wanted+=(libasan libubsan)
	exec "$(dirname "$0")/no-apt.sh" "${wanted[@]}"
fi
[[ $(missing "${wanted[@]}") ]] || exit 0

if [[ $EUID -eq 0 ]]; then
	install_missing
elif sudo -n true 2> /dev/null; then
	exec sudo -n env "APT_WAIT=$patience" "$0" "$@"
else
	su="sudo sh -c"
	command -v sudo > /dev/null || su="su - -c"
	echo "Packages are missing: $(missing "${wanted[@]}" | xargs)" >&2
	echo "Run: $su '$(realpath "$0") $*'" >&2
	exit 1
fi
