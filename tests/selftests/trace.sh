#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Two nodes meet, beat, and one falls silent. Each tracepoint fires, and the trace agrees
# with the nodes, their events and their counters.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

TRACING=/sys/kernel/tracing
T=$((10 * SLOW))

# said TRACEPOINT [PEER]: a line for each time that it fired, for that peer if it names one
said()
{
	sed -n "s/.* hb_$1: ${2:+peer=$2 }//p" "$TMP/trace"
}

# hex NS PEER KEY: a value of a peer as in the trace
hex()
{
	printf '%016x' "$(peer "$@")"
}

test_life_is_traced()
{
	echo > $TRACING/trace
	echo 1 > $TRACING/events/hb/enable
	meet interval ${T}ms auth none
	busywait agreed || fail "no common session"
	sleep 0.$((SLOW * 1))
	of_a=$(hex "$B" a id) of_b=$(hex "$A" b id)
	session=$(hex "$A" b session) echo=$(hex "$A" b remote_session)
	silence "$B"
	wait_for "$A" b down
	# Nothing may change between the reads that follow.
	hb "$A" peer disable b
	echo 0 > $TRACING/events/hb/enable
	cp $TRACING/trace "$TMP/trace"
	check_not "lost" grep -q LOST "$TMP/trace"
	hb "$A" -j events > "$TMP/events"
}

test_packets()
{
	check_num "sent" "$(said tx "$of_b" | grep -c "session=$session echo=$echo")" -ge 3
	check_num "heard" "$(said rx "$of_b" | grep -c "session=$echo echo=$session")" -ge 3
	check_eq "numbers that came twice" "$(said rx "$of_b" |
		grep "session=$echo" | sort | uniq -d)" ""
	check_eq "heard, not sent" "$(comm -13 <(said tx "$of_a" | sort) \
		<(said rx "$of_b" | sort))" ""
}

test_states()
{
	check_eq "states" "$(said state "$of_b")" "$(jq -r '
		["init", "up", "down", "left", "admin-down"] as $state |
		{"none": 0, "timeout": 1, "remote-defect": 8, "admin": 9, "added": 20} as $reason |
		.[] | select(.event == "state") |
		"from=\(.from as $s | $state | index($s)) " +
		"to=\(.to as $s | $state | index($s)) " +
		"reason=\($reason[.reason])"' "$TMP/events")"
	check_num "of them" "$(said state "$of_b" | wc -l)" -ge 2
}

# Each verdict has a miss. The other misses are beats that got lost, or that a later beat
# overtook between two CPUs.
test_misses()
{
	said miss "$of_b" | sort > "$TMP/misses"
	jq -r '.[] | select(.to == "down") | "missed=\(.missed) silence=\(.silence_ns)"' \
		"$TMP/events" | sort > "$TMP/verdicts"
	check_num "verdicts" "$(wc -l < "$TMP/verdicts")" -ge 1
	check_eq "verdicts without a miss" "$(comm -13 "$TMP/misses" "$TMP/verdicts")" ""
	check_eq "lost before the next" \
		"$(comm -23 "$TMP/misses" "$TMP/verdicts" |
			awk -F '[= ]' '{ n += $2 } END { print n + 0 }')" \
		"$(member "$(hb "$A" -j stats peers)" rx_lost)"
}

test_timers()
{
	check_num "of beats" "$(said timer "$of_b" | grep -c detect=0)" -ge 3
	check_num "of verdicts" "$(said timer "$of_b" | grep -c detect=1)" -ge 1
	check_eq "latest" "$(said timer "$of_b" | sed 's/.*late=//' | sort -n | tail -n 1)" \
		"$(member "$(hb "$A" -j stats peers)" late_max_ns)"
}

# Events of b are sent too: the kernel knows of listeners in all namespaces only.
test_events_are_all_sent()
{
	said event_sent | sed 's/seq=\([0-9]*\) .*/\1/' | sort > "$TMP/sent"
	check_eq "events not sent" "$(jq '.[].seq' "$TMP/events" |
		sort | comm -23 - "$TMP/sent")" ""
}

SETS_UP=life_is_traced
need_module
need_netem
[[ -d $TRACING/events/hb ]] || skip_all "this kernel has no tracepoints"
defer sh -c "echo 0 > $TRACING/events/hb/enable"
setup_pair
listen "$A" "$TMP/monitor"
run_tests
