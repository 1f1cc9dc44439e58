#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# safeguards.sh [SECONDS]: false alarms of hb without some of its safeguards, while one CPU
# after the other stands still. Runs in a virtual machine with two CPUs. Prints the figures of
# ladder.py, each after a comment that names the safeguards that are off.

set -eu
cd "$(dirname "$0")/../.."

for off in "" standby stall_guard drain "stall_guard drain" "standby stall_guard drain"; do
	parameters=()
	for name in $off; do
		parameters+=("$name=0")
	done
	insmod "$HB_KO" "${parameters[@]}"
	echo "# off: ${off:-nothing}"
	# A false alarm fails the test of ladder.py, but is a figure here.
	tests/bench/ladder.py --detectors hb --loads stall-100 --seconds "${1:-60}" --deaths 0 |
		grep '^{'
	rmmod hb_stall hb
done
