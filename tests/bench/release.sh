#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# release.sh KERNEL WHAT [ARG...]: start the guest that `release.py WHAT` or `bfd.py WHAT` needs,
# with the released module next to the present one.
# KERNEL is one of Debian's, such as 6.12.

set -eu
cd "$(dirname "$0")/../.."
. tests/guest/cache.sh
. tests/compat/build.sh

case ${2:-} in
instructions | bfd-latency) options=(--icount) ;;
bfd-cost) options=(--icount --mem 2G) ;;
bfd-capacity | bfd-hogs) options=(--mem 2G) ;;
# With checks, no CPU keeps free objects for itself, so the kernel counts those in use exactly.
memory | bfd-memory) options=(--icount --mem 1G --append slub_debug=F) ;;
storm) options=(--icount --mem 4G) ;;
silent) options=(--icount --smp 2) ;;
ladder) options=(--mem 1G) ;;
*) die "usage: release.sh KERNEL instructions|memory|storm|silent|ladder|bfd-PART [ARG...]" ;;
esac
kernel=$1 script=release.py
[[ $2 != bfd-* ]] || script=bfd.py
shift

git cat-file -e "$commit^{commit}" 2> /dev/null ||
	die "git does not have the released commit $commit; run 'git fetch --unshallow'"
out=$(mktemp -d)
trap 'rm -r "$out"' EXIT
ln -s "$(cached "$(entry programs)" released_programs)" "$out/old"
linux=$(tests/guest/qemu/kernel.sh "$kernel")
released=$(cached "$(entry "${linux##*/}")" released_module)/hb.ko
HB_FILES=$released tests/guest/run --quiet --timeout "${TIMEOUT:-5400}" "${options[@]}" \
	"qemu-$kernel" -- env RIVALS=/rivals RELEASED_KO="$released" "tests/bench/$script" "$@"
