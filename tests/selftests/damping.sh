#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# With hold-up, a peer that was down has to be heard for a while before it is up again,
# and longer if it dies often. No death is told later.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

T=$((60 * SLOW))ms
# The first hold-up, in ms
H=$((1000 * SLOW))

# start HOLD-UP: both nodes up
start()
{
	AT_B="10.0.0.2 hold-up $1" meet interval "$T" multiplier 10 auth none
}

die()
{
	silence "$B"
	wait_for "$A" b down
}

# return_held: b is heard again, but not up yet
return_held()
{
	unsilence "$B"
	busywait has_session || fail "b got no session"
	check_peer "$A" b state down
}

has_session()
{
	! peer_has "$A" b session null
}

# held N: ms from the Nth death since $since to the return after it
held()
{
	hb "$A" -j events since "$since" | jq "[.[] | select(.event == \"state\")]
		| (map(select(.to == \"down\"))[$1 - 1]) as \$d
		| map(select(.to == \"up\" and .seq > \$d.seq))[0]
		| (.monotonic_ns - \$d.monotonic_ns) / 1000000 | floor"
}

# The first life is not held. The second death is soon after the return, and the third
# one soon after that.
# @in_virtual_time
test_each_death_doubles_it()
{
	local i left
	start ${H}ms
	check_changes "$A" 0 "b>init added, b>up none"
	for i in 1 2 3; do
		die
		return_held
		left=$(peer "$A" b held_us)
		check_num "us that are left" "$left" -le $((H * 1000 << (i - 1)))
		check_num "us that are left" "$left" -gt "$H"
		# b is told that it is heard.
		wait_peer "$B" a state up remote_defect false
		wait_for "$A" b up
		check_num "ms held, time $i" "$(held $i)" -ge $((H << (i - 1)))
	done
	check_num "ms held, the last time" "$(held 3)" -lt $((H * 16))
	check_peer "$A" b downs 3 held_us null
	# In real time a death is told late if this node stood still.
	[[ ${HB_ICOUNT:-} ]] || return 0
	check_eq "deaths told late" "$(events "$A" 'map(select(.reason ==
		"timeout" and .silence_ns > 2 * .detect_ns)) | length')" 0
}

# A node that restarts faster than anybody misses it is held, too.
test_restart_is_held()
{
	start ${H}ms
	silence "$B"
	hb "$B" peer del a
	hb "$B" node set name c
	hb "$B" node set name b
	hb "$B" peer add a addr 10.0.0.1 interval "$T" multiplier 10 auth none
	unsilence "$B"
	wait_peer "$A" b downs 1
	wait_for "$A" b up
	check_changes "$A" "$since" "b>down restart, b>up none"
	check_num "ms held" "$(held 1)" -ge "$H"
}

# b dies again while it is held. Then it comes back in a second session, which makes the
# verdict no mistake.
test_silence_while_held()
{
	start ${H}ms
	die
	hb "$B" peer del a
	hb "$B" node set name c
	hb "$B" node set name b
	hb "$B" peer add a addr 10.0.0.1 interval "$T" multiplier 10 auth none
	return_held
	silence "$B"
	wait_peer "$A" b session null downs 1
	check_changes "$A" "$since" "b>down timeout"
	unsilence "$B"
	wait_for "$A" b up
	check_peer "$A" b mistakes 0
}

test_goodbye_while_held()
{
	start ${H}ms
	die
	return_held
	# b may still be up in the earlier session, and say goodbye in that.
	busywait agreed || fail "the sessions differ"
	hb "$B" peer disable a
	wait_for "$A" b left
	hb "$B" peer enable a
	wait_for "$A" b up
	check_changes "$A" "$since" "b>down timeout, b>left admin, b>up none"
}

has_beats()
{
	[[ $(member "$("$HBCTL" -n "$A" -j stats peers b)" rx_beats) -ge $1 ]]
}

# An adaptive peer would learn from 16 beats to detect faster than in 10 intervals.
test_learns_nothing_while_held()
{
	local before
	start 3600s
	hb "$A" peer set b detect adaptive floor "$T" ceiling $((600 * SLOW))ms
	die
	return_held
	before=$(member "$(hb "$A" -j stats peers b)" rx_beats)
	busywait has_beats $((before + 18)) || fail "no beats"
	check_peer "$A" b detect_us $((600000 * SLOW)) state down
	# Without hold-up nothing holds b any more.
	hb "$A" peer set b hold-up 0us
	wait_for "$A" b up
}

need_module
need_netem
setup_pair
run_tests
