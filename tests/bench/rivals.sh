#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# rivals.sh: fetch the other detectors from Debian, and print the folder that contains them.
# They run in a chroot, so nothing is installed on this machine. TIPC is part of the kernel.

set -eu
cd "$(dirname "$0")/../.."
. tests/guest/cache.sh
. tests/guest/apt.sh

packages=(bird2 frr keepalived corosync serf)
programs=(
	/usr/sbin/{bird,birdc,keepalived,corosync,corosync-cfgtool}
	/usr/lib/frr/{bfdd,zebra} /usr/bin/{vtysh,serf}
)
# corosync loads these by name
plugins=(/usr/lib/x86_64-linux-gnu/kronosnet)
users=(root:0 frr:100 bird:101)

# copy_libraries_of ROOT PACKED FILE...: the libraries that these files need
copy_libraries_of()
{
	local root=$1 packed=$2 file
	shift 2
	for file; do
		chroot "$packed" /lib64/ld-linux-x86-64.so.2 --list "$file"
	done | sed -n 's|.*[ \t]\(/[^ ]*\) (0x.*|\1|p' | sort -u |
		while read -r file; do
			mkdir -p "$root${file%/*}"
			cp -L "$packed$file" "$root$file"
		done
}

make_root()
{
	local root=$1 packed=$1/packed user file name plugged
	mapfile -t versions < <(apt_closure "${packages[@]}")
	apt_unpack "$packed" "${versions[@]}"
	mkdir -p "$root"/{etc/frr,proc,sys,dev,tmp,run/frr,var/{log,tmp,lib/corosync}}
	ln -s ../run "$root/var/run"
	for file in "${programs[@]}"; do
		mkdir -p "$root${file%/*}"
		cp -L "$packed$file" "$root$file"
	done
	(cd "$packed" && cp -rL --parents "./${plugins[0]}" ./usr/share/yang "$root")
	mapfile -t plugged < <(cd "$packed" && find ".${plugins[0]}" -name '*.so' |
		sed 's/^\.//')
	copy_libraries_of "$root" "$packed" "${programs[@]}" "${plugged[@]}"
	for user in "${users[@]}"; do
		name=${user%:*}
		echo "$name:x:${user#*:}:${user#*:}::/:/bin/false" >> "$root/etc/passwd"
		echo "$name:x:${user#*:}:" >> "$root/etc/group"
	done
	echo "frrvty:x:102:frr" >> "$root/etc/group"
	chown 100:100 "$root/run/frr"
	for name in "${packages[@]}"; do
		printf '%s\n' "${versions[@]}" | grep "^$name="
	done > "$root/versions"
	rm -r "$packed"
}

apt_update
cached "bench/rivals-$(printf '%s\n' "$(key_of tests/bench/rivals.sh)")" make_root
