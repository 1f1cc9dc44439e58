#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# make.sh LOCK OUTPUT WORD...: run `make WORD...`, which builds into the folder OUTPUT, under the lock
# build/LOCK. Each guest needs its programs, but make takes up to a second to find them up to date.
# So make runs only if something has changed since its last successful start: any file of the
# project or of OUTPUT, the machine's packages, or the compiler's variables.

set -eu
cd "$(dirname "$0")/../.."
lock=build/$1 output=$2
shift 2
read -r key _ < <(cksum <<< "$* $PWD $PATH ${CC:-} ${CXX:-} ${CPPFLAGS:-} ${CFLAGS:-} ${LDFLAGS:-}")
stamp=build/.made-$key

# A copy can bring an old time of modification, but its time of change is always new. The folder of
# a removed file changes too.
changes()
{
	local path watched=("$output")
	for path in * /var/lib/dpkg/status /etc/ld.so.cache; do
		[[ $path == build || ! -e $path ]] || watched+=("$path")
	done
	find -H "${watched[@]}" -cnewer "$stamp" -print -quit 2>&1
}

[[ ! -e $stamp || $(changes) ]] || exit 0
mkdir -p build
exec 9> "$lock"
flock 9
rm -f "$stamp"
touch "$stamp.started"
make -s -j "$(nproc)" "$@" >&2
mv "$stamp.started" "$stamp"
