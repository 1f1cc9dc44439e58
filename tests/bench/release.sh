#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# release.sh instructions|memory: start the guest that release.py needs, with the module of the last
# release next to the present one.

set -eu
cd "$(dirname "$0")/../.."
. tests/guest/cache.sh
. tests/system/compat/build.sh

case ${1:-} in
instructions) options=(--icount) ;;
# With checks, no CPU keeps free objects for itself, so the kernel counts those in use exactly.
memory) options=(--icount --mem 1G --append slub_debug=F) ;;
*) die "usage: release.sh instructions|memory" ;;
esac

old=$(release)
out=$(mktemp -d)
trap 'rm -r "$out"' EXIT
ln -s "$old" "$out/old"
linux=$(tests/guest/qemu/kernel.sh 6.12)
released=$(cached "$(entry "${linux##*/}")" released_module)/hb.ko
HB_FILES=$released tests/guest/run --quiet --timeout "${TIMEOUT:-5400}" "${options[@]}" \
	qemu-6.12 -- env RELEASED_KO="$released" tests/bench/release.py "$1"
