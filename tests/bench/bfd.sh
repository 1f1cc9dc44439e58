#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# bfd.sh WHAT [ARG...]: start the guest that `bfd.py WHAT` needs.

set -eu
cd "$(dirname "$0")/../.."

case ${1:-} in
bfd-latency) options=(--icount) ;;
bfd-cost) options=(--icount --mem 2G) ;;
bfd-capacity | bfd-hogs) options=(--mem 2G) ;;
# With checks, no CPU keeps free objects for itself, so the kernel counts those in use exactly.
bfd-memory) options=(--icount --mem 1G --append slub_debug=F) ;;
*) echo "usage: bfd.sh bfd-PART [ARG...]" >&2 && exit 2 ;;
esac
tests/guest/run --quiet --timeout "${TIMEOUT:-5400}" "${options[@]}" qemu-6.12 -- \
	env RIVALS=/rivals tests/bench/bfd.py "$@"
