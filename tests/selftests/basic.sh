#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The life of a pair of nodes: up, silent, back, disabled, enabled, deleted; and the
# evidence that each death has.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

K=$((10 * SLOW))
timing=(interval 100ms multiplier "$K" auth none)

test_both_up()
{
	hb "$A" peer add b addr 10.0.0.2 "${timing[@]}" || fail "add b"
	check_peer "$A" b state init
	hb "$B" peer add a addr 10.0.0.1 "${timing[@]}" || fail "add a"
	both_up
	check_changes "$A" 0 "b>init added, b>up none"
	check_changes "$B" 0 "a>init added, a>up none"
	busywait agreed || fail "the sessions differ"
	check_peer "$A" b remote_incarnation "$(of_node "$B" incarnation)" \
		id "$(of_node "$B" id)" remote_defect false
	wait_stat "$A" rx_beats -gt 5
	check_num "round trip" "$(peer "$A" b rtt_ns)" -gt 0
}

# check_death NS: the evidence of the last death there
check_death()
{
	local reason detect_ns silence_ns missed last_seq late_ns postponed_ns
	read -r reason detect_ns silence_ns missed last_seq late_ns postponed_ns < <(
		events "$1" 'map(select(.to == "down" and .event == "state"))' |
			pick reason detect_ns silence_ns missed last_seq late_ns postponed_ns |
			tail -n 1)
	check_eq "reason" "$reason" timeout
	# A peer that said it was late gets up to twice the time.
	check_num "detection time" "$detect_ns" -ge $((K * 100000000))
	check_num "detection time" "$detect_ns" -le $((2 * K * 100000000))
	check_num "silence" "$silence_ns" -ge "$detect_ns"
	check_num "missed" "$missed" -ge $K
	check_num "last sequence number" "$last_seq" -gt 0
	check_num "lateness" "$late_ns" -eq $((silence_ns - detect_ns - ${postponed_ns/null/0}))
}

# anew: a and b are up, and have no past with each other
anew()
{
	meet "${timing[@]}"
}

both_die()
{
	anew
	silence "$A"
	silence "$B"
	wait_for "$A" b down
	wait_for "$B" a down
}

test_silence_kills()
{
	both_die
	check_death "$A"
	check_death "$B"
	check_peer "$A" b reason timeout downs 1 session null
	check_eq "path" "$(peer "$A" b paths[0].state)" down
	check_num "silence" "$(peer "$A" b silence_ns)" -ge $((K * 100000000))
	unsilence "$A"
	unsilence "$B"
}

test_return_revives()
{
	both_die
	unsilence "$A"
	unsilence "$B"
	both_up
	check_peer "$A" b ups 2 mistakes 1 reason none
	check_changes "$A" "$since" "b>down timeout, b>up none"
}

# a hears b again in a session that b never left, so b was alive. Until a has understood
# this, b must not hear a, or b would agree to a new session first.
test_one_way_silence_is_a_mistake()
{
	local since before
	anew
	before=$(stat "$A" mistakes)
	hb "$B" peer set a multiplier 250
	since=$(next_event "$A")
	silence "$B"
	wait_for "$A" b down
	silence "$A"
	unsilence "$B"
	wait_stat "$A" mistakes -eq $((before + 1))
	check_peer "$A" b state down
	unsilence "$A"
	both_up
	check_peer "$A" b mistakes 1
	check_eq "what happened" "$(hb "$A" -j events since "$since" |
		jq -r '[.[] | if .event == "state" then .to else .event end] |
			map(select(. != "stall")) | join(" ")')" \
		"down mistake up"
	check_num "length of the mistake" "$(events "$A" \
		'map(select(.event == "mistake"))[-1].duration_ns')" -gt 0
}

test_disable_and_enable()
{
	local since since_b before
	anew
	since=$(next_event "$A") since_b=$(next_event "$B")
	hb "$A" peer disable b || fail "disable"
	wait_for "$B" a left
	check_changes "$B" "$since_b" "a>left admin"
	check_peer "$A" b state admin-down reason admin enabled false
	# b goes on asking. a hears it and does not answer.
	before=$(stat "$A" tx_beats)
	wait_stat "$A" rx_drop_admin -gt 3
	check_eq "beats to a disabled peer" "$(stat "$A" tx_beats)" "$before"
	hb "$A" peer enable b || fail "enable"
	both_up
	check_changes "$A" "$since" "b>admin-down admin, b>init admin, b>up none"
}

test_delete_and_add()
{
	local before
	anew
	before=$(stat "$B" rx_goodbyes)
	hb "$A" peer del b || fail "delete"
	wait_peer "$B" a state left reason goodbye
	check_eq "goodbyes" "$(stat "$B" rx_goodbyes)" $((before + 1))
	refuse 6 "there is no such peer" hb "$A" peer show b
	wait_stat "$A" rx_drop_peer -gt 0
	hb "$A" peer add b addr 10.0.0.2 "${timing[@]}"
	both_up
	check_peer "$A" b ups 1
	check_peer "$B" a downs 0
	hb "$A" peer del all || fail "delete all"
	wait_for "$B" a left
	check_eq "peers" "$(of_node "$A" peers)" 0
}

test_node_is_fixed_while_it_has_peers()
{
	anew
	hb "$A" peer del all
	refuse 1 "name can't change" hb "$B" node set name c
	hb "$B" node set name b || fail "the same name"
	hb "$A" node set name c || fail "a name without peers"
	check_eq "name" "$(of_node "$A" name)" c
}

need_module
need_netem
setup_pair
run_tests
