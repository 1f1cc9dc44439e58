#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# COUNT peers die while a listener is stopped. When it goes on, it learns of each death:
# from its socket, from the kernel's ring of events, or from a new snapshot. A listener
# that is not stopped sees each death as it happens.
#
#   +------------------------+           +-------------------+
#   | A   node a             |           | B   fakepeer      |
#   |     10000 peers, all   |           |                   |
#   |     at 10.0.0.2   eth0 +-----------+ eth0 10.0.0.2     |
#   +------------------------+           +-------------------+

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

COUNT=$(often 10000 1000)
# All peers are up before the first one dies, so many seconds after it came up.
: "${INTERVAL_S:=20}"
# The ring holds so many events.
KEPT=8192

events_are()
{
	test "$(stat "$A" events)" "$1" "$2"
}

caught_up()
{
	tail -n 1 "$TMP/$1" | grep -qE "\"seq\":($last)(,|})"
}

# Two of three listeners stop between the first life and the first death. Each peer has
# four events: added, enabled, up, down.
test_storm()
{
	local pid
	before=$(($(next_event "$A") - 1))
	numbered "$COUNT" "peer-new name=s:p%s path=[ addr4=4:10.0.0.2 ] \
interval-us=u32:$((INTERVAL_S * 1000000)) multiplier=u32:1 enabled=u32:0 auth=u32:0" |
		in_ns "$A" genl - || fail "adding"
	check_eq "peers" "$(of_node "$A" peers)" "$COUNT"
	listen "$A" "$TMP/fast"
	listen "$A" "$TMP/stopped"
	pid=$!
	listen "$A" "$TMP/tiny" --rcvbuf 4096
	numbered "$COUNT" "peer-set name=s:p%s enabled=u32:1" |
		in_ns "$A" genl - || fail "enabling"
	busywait events_are -ge $((3 * COUNT)) || fail "not all came up"
	kill -STOP $pid $!
	stopped=$(($(next_event "$A") - 1))
	note "at the stop: $((stopped - before)) events"
	slowwait events_are -ge $((4 * COUNT)) || fail "not all died"
	kill -CONT $pid $!
	last=$(($(next_event "$A") - 1))
	check_eq "events" "$((last - before))" $((4 * COUNT))
	for pid in fast stopped tiny; do
		slowwait caught_up $pid || fail "$pid is not done"
	done
	check_eq "dead" "$(hb "$A" -j peer show state down | jq length)" "$COUNT"
	note "$(stat "$A" event_messages) messages"
}

# summary LISTENER: how many events, overruns and lost events it saw; how many deaths, and
# how many of them twice; how many peers are dead in the end; and how often the numbers
# were out of order
summary()
{
	awk '
	function get(key) {
		if (!match($0, "\"" key "\":\"?[^\",}]*"))
			return ""
		key = substr($0, RSTART + length(key) + 3, RLENGTH - length(key) - 3)
		sub(/^"/, "", key)
		return key
	}
	{ event = get("event"); peer = get("peer"); to = get("to"); seq = get("seq") + 0 }
	event == "overrun" { overruns++; next }
	event == "snapshot" { state[peer] = get("state"); next }
	event == "lost" { seq = get("first_seq") + 0; to = get("last_seq") + 0 }
	next_seq && seq != next_seq + (event == "sync" ? -1 : 0) { faults++ }
	event == "sync" { next_seq = seq + 1; next }
	event == "lost" { lost += to - seq + 1; next_seq = to + 1; next }
	{ events++; next_seq = seq + 1; state[peer] = to }
	event == "state" && to == "down" { deaths++; twice += seen[peer]++ > 0 }
	END {
		for (peer in state)
			dead += state[peer] == "down"
		printf "events=%d overruns=%d lost=%d deaths=%d twice=%d " \
			"dead=%d faults=%d\n", events, overruns, lost, deaths,
			twice, dead, faults
	}' "$TMP/$1"
}

# value KEY: of the summary
value()
{
	grep -o "\b$1=[0-9]*" <<< "$summary" | cut -d= -f2
}

# check_summary LISTENER: what is true of every listener; sets $summary
check_summary()
{
	summary=$(summary "$1")
	note "$1: $summary"
	check_eq "dead for $1" "$(value dead)" "$COUNT"
	check_eq "told twice" "$(value twice)" 0
	check_eq "faults in the order" "$(value faults)" 0
	check_eq "all numbers" $(($(value events) + $(value lost))) $((last - before - COUNT))
}

# The socket of `tiny` holds a few of the deaths, and the ring may not hold all others.
test_listeners()
{
	check_summary fast
	check_eq "lost" "$(value lost)" 0
	check_eq "deaths" "$(value deaths)" "$COUNT"
	check_summary stopped
	check_summary tiny
	check_num "overruns" "$(value overruns)" -gt 0
	if ((last - stopped > KEPT + 100)); then
		check_num "lost" "$(value lost)" -gt 0
	else
		note "all that was left to tell is kept"
	fi
}

test_ring_is_consecutive()
{
	local facts newest i
	# shellcheck disable=SC2046 # numbers of the listeners
	kill $(jobs -p)
	# These are more events than the ring holds.
	for i in {1..4}; do
		hb "$A" peer disable all
		hb "$A" peer enable all
	done
	last=$(($(next_event "$A") - 1))
	check_num "events" $((last - before)) -gt $KEPT
	mapfile -t facts < <(hb "$A" -j events | jq -c --argjson last "$last" "length,
		.[0].seq, .[-1].seq, ($UNSTALLED | map(select(.seq > \$last))),
		(map(.seq) == [range(.[0].seq; .[0].seq + length)]),
		(group_by(.peer) | all(map(.monotonic_ns) | . == sort))")
	newest=${facts[2]}
	check_eq "events kept" "${facts[0]}" $KEPT
	check_eq "first" "${facts[1]}" $((newest - KEPT + 1))
	check_num "newest" "$newest" -ge "$last"
	check_eq "news after the last one" "${facts[3]}" "[]"
	check_eq "all of them" "${facts[4]}" true
	check_eq "time goes on for each peer" "${facts[5]}" true
	check_eq "a monitor from the start" \
		"$(hb "$A" -j monitor since 1 --count 1 | jq -r .event | head -n 1)" lost
	check "a warning for a time" grep -q "no longer kept" \
		<(hb "$A" events since 1d --lines 1 2>&1)
}

test_since()
{
	last=$(($(next_event "$A") - 1))
	check_eq "the last 10" "$(hb "$A" -j events since $((last - 9)) |
		jq -c 'map(.seq)')" "$(seq -s, $((last - 9)) "$last" |
		sed 's/.*/[&]/')"
	check_eq "what is to come" \
		"$(hb "$A" -j events since $((last + 1)))" "[]"
	check_eq "what is far away" \
		"$(hb "$A" -j events since 18446744073709551615 2> /dev/null)" "[]"
	check_eq "warnings when nothing has happened since" "$(hb "$A" -j monitor \
		since $((last + 1)) --duration 10ms 2>&1 > /dev/null)" ""
	hb "$A" -j monitor since $((last - 99)) --count 100 > "$TMP/on"
	check_eq "numbers of a monitor" "$(jq -s -c '[.[0].seq, .[-1].seq, length]' \
		< "$TMP/on")" "[$((last - 99)),$last,100]"
}

# One request has more events than a message holds. No later event brings the rest.
test_all_of_one_request()
{
	listen "$A" "$TMP/request"
	hb "$A" peer disable all
	busywait has_line "$TMP/request" "\"seq\":$(($(next_event "$A") - 1))" ||
		fail "the last events are missing"
}

SETS_UP=storm
need_module
setup_ns A B
link "$A" eth0 1 "$B" eth0 2
hb "$A" node set name a
fakepeers "$B" 10.0.0.2 --once
run_tests
