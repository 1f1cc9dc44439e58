#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# latency.sh [DEATHS]: the time from a deadline (last beat plus K times T) to the end
# of the multicast that reports the death. One peer dies 1000 times, or DEATHS times, at each
# interval. Runs in a virtual machine with virtual time (--icount), where every run has the
# same figures. Prints TAP.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/../selftests/lib.sh"

DEATHS=${1:-1000}
# 2 % more than the present 12.1 us on Linux 6.12
MEDIAN_NS=${MEDIAN_NS:-12350}
BATCH=1000		# fits into the trace buffer
TRACING=/sys/kernel/tracing
ALL_TESTS="at_10ms at_1ms"

# died: how often the peer has died. A reader of the trace would disable interrupts.
died()
{
	[[ $(peer "$A" silent downs) -ge $BATCH ]]
}

# measure INTERVAL
measure()
{
	local sorted n
	: > "$TMP/ages"
	while n=$(wc -l < "$TMP/ages") && ((n < DEATHS)); do
		echo > $TRACING/trace
		hb "$A" peer add silent addr 10.0.0.2 interval "$1" multiplier 3 auth none
		until died; do
			pause 1
		done
		hb "$A" peer del silent
		sed -n 's/.*hb_event_sent:.* age=\([0-9]*\)$/\1/p' $TRACING/trace |
			head -n $((DEATHS - n < BATCH ? DEATHS - n : BATCH)) >> "$TMP/ages"
	done
	mapfile -t sorted < <(sort -n "$TMP/ages")
	note "$n deaths, ns: least ${sorted[0]}, median ${sorted[n / 2]}," \
		"99 % ${sorted[(n * 99 - 1) / 100]}," \
		"99.9 % ${sorted[(n * 999 - 1) / 1000]}, greatest ${sorted[n - 1]}"
	check_num median "${sorted[n / 2]}" -lt "$MEDIAN_NS"
	check_num "99 %" "${sorted[(n * 99 - 1) / 100]}" -lt 20000
	# If softirqs run at the deadline, hb gets its next chance after 100 us.
	check_num greatest "${sorted[n - 1]}" -lt 200000
}

at_10ms()
{
	measure 10ms
}

at_1ms()
{
	measure 1ms
}

need_module
[[ ${HB_ICOUNT:-} ]] || skip_all "the bounds hold in virtual time only"
setup_ns A B
link "$A" eth0 1 "$B" eth0 2
hb "$A" node set name a
fakepeers "$B" 10.0.0.2 || exit
listen "$A" "$TMP/monitor"
# only changes of state to down
echo 'type == 0 && to == 2' > $TRACING/events/hb/hb_event_sent/filter
echo 1 > $TRACING/events/hb/hb_event_sent/enable
# The tracepoint would add to the costs that the next file counts.
defer eval "echo 0 > $TRACING/events/hb/hb_event_sent/enable"
run_tests
