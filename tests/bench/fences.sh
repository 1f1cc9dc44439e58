#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# fences.sh KERNEL[,threadirqs] [ARG...]: run fences.py on one of Debian's kernels, such as 6.12.

set -eu
cd "$(dirname "$0")/../.."
. tests/guest/cache.sh

[[ $# -ge 1 ]] || die "usage: fences.sh KERNEL[,threadirqs] [ARG...]"
kernel=${1%,*} options=()
[[ $1 != *,* ]] || options=(--append "${1#*,}")
# In virtual time, Linux 6.1 does not boot with two CPUs.
[[ $kernel == 6.1 ]] || options+=(--smp 2)
tests/guest/run --quiet --timeout "${TIMEOUT:-1800}" --icount --mem 2G "${options[@]}" \
	"qemu-$kernel" -- tests/bench/fences.py "${@:2}"
