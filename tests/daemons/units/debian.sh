#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# debian.sh SUITE: print a folder with a Debian that has systemd, Redis, nginx and cron, as their
# packages leave them. The folder has the files in tree/, and the packages of the servers in
# tree/debs/. A user other than root cannot give files away, so owned.tar has those of other users.

set -eu
cd "$(dirname "$0")/../../.."
. tests/system/packages/root.sh
suite=$1 kernel=
servers=(redis-server nginx cron)
packages="systemd-sysv dbus libpam-systemd iproute2 kmod procps ${servers[*]}
	libnl-genl-3-200 libyaml-0-2 libncursesw6 libb2-1 libsodium23"

unpack()
{
	mkdir -p "$2/tree/debs"
	tar -xf "$1" -C "$2/tree" --no-same-owner --preserve-permissions --exclude './dev/*'
	/usr/bin/python3 - "$1" "$2/owned.tar" <<- 'END'
		import sys, tarfile
		with tarfile.open(sys.argv[1]) as whole, tarfile.open(sys.argv[2], "w") as owned:
		    for it in whole:
		        if (it.uid or it.gid) and not it.isdev():
		            owned.addfile(it, whole.extractfile(it) if it.isfile() else None)
	END
	apt_use "$suite"
	apt_update
	(cd "$2/tree/debs" && apt-get "${apt_options[@]}" -qq download "${servers[@]}")
}

archive=$(cached "root/$suite-$({ echo "$packages" && declare -f bootstrap; } | key_of -)" \
	bootstrap "$(xargs <<< "$packages")")
cached "root/${archive##*/}-$(declare -f unpack | key_of -)" unpack "$archive/root.tar"
