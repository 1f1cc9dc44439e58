#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# An attacker on the link has recorded a whole session, with its handshake and its end.
# Later the attacker sends these packets to either node, as they were or changed. Only
# counters change, and they count each packet.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

# The longest attack sends at least this many packets.
REPLAYS=${REPLAYS:-240}
# No test comes near to this detection time.
timing=(interval 200ms multiplier 250)

# a and b hear each other in one session, so no answer is under way.
settle()
{
	both_up
	busywait agreed || fail "the sessions differ"
	wait_peer "$A" b remote_defect false
	wait_peer "$B" a remote_defect false
}

# more_beats NUMBER: both nodes hear that many more heartbeats
more_beats()
{
	wait_stat "$A" rx_beats -ge $(($(stat "$A" rx_beats) + $1))
	wait_stat "$B" rx_beats -ge $(($(stat "$B" rx_beats) + $1))
}

test_record_a_session()
{
	capture "$A" "$TMP/session"
	watch_each_other "${timing[@]}"
	settle
	wait_stat "$A" rx_beats -ge 5
	wait_stat "$B" rx_beats -ge 5
	hb "$A" peer del b
	wait_for "$B" a left
	# The recording ends with b's question for a new session.
	wait_stat "$A" rx_drop_peer -ge 1
	hb "$B" peer del a
	end_capture
	grep '^out' "$TMP/session" > "$TMP/to_b"
	grep '^in' "$TMP/session" > "$TMP/to_a"
	check_num "packets to b" "$(wc -l < "$TMP/to_b")" -ge 6
	check_num "packets to a" "$(wc -l < "$TMP/to_a")" -ge 6
}

# What an attacker must not change
snapshot()
{
	local ns
	for ns in "$A" "$B"; do
		hb "$ns" -j peer show | pick name state reason session \
			remote_session remote_incarnation ups downs mistakes
		stat "$ns" events
	done
}

# account NS: how many packets were refused or answered, and how many were answered
account()
{
	local json sum found
	json=$("$HBCTL" -n "$1" -j stats)
	find_member "$json" tx_answers
	add_up "$json" "rx_drop_*"
	echo $((sum + found)) "$found"
}

# attack NS FILE WORDS...: send packets from NS; the count goes to $sent
attack()
{
	sent=$(in_ns "$1" replay "${@:3}" send eth0 < "$2") || fail "replay"
}

# Each packet was refused or answered, and each answer was refused there.
accounted()
{
	local answers_a answers_b
	read -r now_a answers_a < <(account "$A")
	read -r now_b answers_b < <(account "$B")
	((now_a - start_a == to_a + answers_b - start_answers_b &&
	  now_b - start_b == to_b + answers_a - start_answers_a))
}

start_accounts()
{
	read -r start_a start_answers_a < <(account "$A")
	read -r start_b start_answers_b < <(account "$B")
	before=$(snapshot)
	to_a=0 to_b=0
}

end_accounts()
{
	busywait accounted || fail "of $to_a packets a has counted" \
		"$((now_a - start_a)), of $to_b b has $((now_b - start_b))"
	check_eq "after the attack" "$(snapshot)" "$before"
}

# attack_both FILE-TO-B FILE-TO-A WORDS...: and nothing but counters changes
attack_both()
{
	start_accounts
	attack "$A" "$1" "${@:3}"
	to_b=$sent
	attack "$B" "$2" "${@:3}"
	to_a=$sent
	end_accounts
}

test_replay_into_the_next_session()
{
	local recorded
	watch_each_other "${timing[@]}"
	settle
	# A question of the last interval could be that of a spare path, so it is no drop.
	more_beats 4
	recorded=$(cat "$TMP/to_a" "$TMP/to_b" | wc -l)
	attack_both "$TMP/to_b" "$TMP/to_a" --repeat $(((REPLAYS + recorded - 1) / recorded))
	check_num "sent" $((to_a + to_b)) -ge "$REPLAYS"
	note "$((to_a + to_b)) packets"
}

test_replay_into_the_same_session()
{
	capture "$A" "$TMP/same"
	more_beats 4
	end_capture
	grep '^out' "$TMP/same" > "$TMP/same_to_b"
	grep '^in' "$TMP/same" > "$TMP/same_to_a"
	attack_both "$TMP/same_to_b" "$TMP/same_to_a" --repeat 3
	check_num "replays that a refused" "$(stat "$A" rx_drop_replay)" -gt 0
}

# Packets that a node has sent, in this session and an earlier one, come back to it.
test_reflection()
{
	local foreign
	cat "$TMP/to_b" "$TMP/same_to_b" > "$TMP/from_a"
	cat "$TMP/to_a" "$TMP/same_to_a" > "$TMP/from_b"
	foreign=$(($(stat "$A" rx_drop_destination) + $(stat "$B" rx_drop_destination)))
	attack_both "$TMP/from_b" "$TMP/from_a" --reflect
	check_eq "for somebody else" $((to_a + to_b)) \
		$(($(stat "$A" rx_drop_destination) +
		   $(stat "$B" rx_drop_destination) - foreign))
}

# b dies without a goodbye and comes back at the same addresses.
test_replay_after_a_restart()
{
	kill_node "$B" "$A" || fail "B is still there"
	boot_b
	# The recording can't begin a session of this new life.
	attack "$A" "$TMP/to_b"
	busywait peer_drops "$sent" || fail "b has not counted"
	hb "$B" peer add a addr 10.0.0.1 "${timing[@]}"
	settle
	check_peer "$A" b ups 2
	attack_both "$TMP/to_b" "$TMP/to_a" --repeat 5
}

peer_drops()
{
	[[ $(drops "$B") -ge $1 ]]
}

# a asks, b is silent, and the attacker answers for b with all that was recorded.
test_replay_into_a_handshake()
{
	hb "$B" peer disable a
	hb "$A" peer del b
	hb "$A" peer add b addr 10.0.0.2 "${timing[@]}"
	attack "$B" "$TMP/to_a" --repeat 20
	wait_stat "$B" rx_drop_admin -gt 3
	attack "$B" "$TMP/to_a" --repeat 20
	check_peer "$A" b state init ups 0
	hb "$B" peer enable a
	settle
	check_peer "$A" b ups 1
}

# A node answers 8 questions per interval, each with one packet that is no longer.
test_answers_are_limited()
{
	local began answers intervals limited
	# While b hears a in a session, b does not answer questions of the same life of a.
	hb "$A" peer disable b
	wait_for "$B" a left
	head -n 1 "$TMP/to_b" > "$TMP/question"
	capture "$A" "$TMP/answers"
	before=$(snapshot)
	answers=$(stat "$B" tx_answers)
	limited=$(stat "$B" rx_drop_answer_limit)
	began=$SECONDS
	attack "$A" "$TMP/question" --repeat 2000
	check_eq "after the attack" "$(snapshot)" "$before"
	end_capture
	check_num "longest packet of b" "$(sed -n 's/^in //p' "$TMP/answers" | wc -L)" -le \
		"$(sed 's/^out //' "$TMP/question" | wc -L)"
	intervals=$(((SECONDS - began + 1) * 5))
	answers=$(($(stat "$B" tx_answers) - answers))
	limited=$(($(stat "$B" rx_drop_answer_limit) - limited))
	note "$answers answers in at most $intervals intervals"
	check_num "answers" "$answers" -gt 0
	check_num "answers" "$answers" -le $((8 * intervals + 10))
	check_eq "answered or refused" $((answers + limited)) 2000
}

# Questions that came while b beat once a minute do not count at a shorter interval.
test_answers_after_a_slower_interval()
{
	local answers i
	hb "$A" peer disable b
	head -n 1 "$TMP/to_b" > "$TMP/question"
	hb "$B" peer set a interval 1m
	wait_peer "$B" a tx_interval_us 60000000
	answers=$(stat "$B" tx_answers)
	attack "$A" "$TMP/question" --repeat 100
	answers=$(($(stat "$B" tx_answers) - answers))
	check_num "answers at once" "$answers" -ge 7
	check_num "answers at once" "$answers" -le 8
	hb "$B" peer set a "${timing[@]}"
	wait_peer "$B" a tx_interval_us 200000
	answers=$(stat "$B" tx_answers)
	for ((i = 0; i < 8; i++)); do
		attack "$A" "$TMP/question"
		pause 0.3
	done
	check_num "answers" "$(stat "$B" tx_answers)" -gt "$answers"
	hb "$A" peer enable b
	settle
}

# fresh_beat: the last beat of a to b, in $TMP/beat
fresh_beat()
{
	capture "$A" "$TMP/fresh"
	busywait has_line "$TMP/fresh" '^out' || fail "A is silent"
	end_capture
	grep '^out' "$TMP/fresh" | tail -n 1 > "$TMP/beat"
}

# change NUMBER WORDS...: that many changed copies of the beat
change()
{
	attack "$A" "$TMP/beat" "${@:2}"
	check_eq "sent" "$sent" "$1"
	to_b=$((to_b + sent))
}

test_every_bit_and_every_length()
{
	local sizes
	fresh_beat
	start_accounts
	change $((104 * 8)) --all-flips
	sizes=$(stat "$B" rx_drop_size)
	change 104 --all-lengths
	# one byte more than there may be, and the longest packet that there may be
	change 1 --append "$(printf '%0306d' 0)"
	change 1 --append "$(printf '%0304d' 0)" --fix-length
	end_accounts
	check_num "wrong sizes" $(($(stat "$B" rx_drop_size) - sizes)) -ge 96
}

counted()
{
	local now before sum
	now=$("$HBCTL" -n "$B" -j stats)
	add_up "$counts" "rx_drop_*"
	before=$sum
	add_up "$now" "rx_drop_*"
	((sum > before)) && counts=$now
}

# fields: lines on stdin say which counter counts a packet with which change
fields()
{
	local counter words was counts
	start_accounts
	counts=$(hb "$B" -j stats)
	while read -r counter words; do
		was=$(member "$counts" "$counter")
		# shellcheck disable=SC2086 # words
		change 1 $words
		busywait counted || fail "not counted: $words"
		check_eq "$counter of $words" "$(member "$counts" "$counter")" $((was + 1))
	done
	end_accounts
}

test_every_field()
{
	fresh_beat
	fields <<- EOF2
		rx_drop_size --truncate 95
		rx_drop_version --set 0=00
		rx_drop_version --set 0=02
		rx_drop_length --set 4=0069
		rx_drop_length --append 00
		rx_drop_length --truncate 103
		rx_drop_header --set 1=00
		rx_drop_header --set 1=03
		rx_drop_header --set 6=00
		rx_drop_header --set 24=0000000000000000
		rx_drop_header --set 40=0000000000000000
		rx_drop_header --set 56=00000063
		rx_drop_header --set 56=03938701
		rx_drop_header --set 60=00000063
		rx_drop_header --set 60=03938701
		rx_drop_tag --set 93=12
		rx_drop_destination --set 16=0123456789abcdef
		rx_drop_peer --set 8=0123456789abcdef
		rx_drop_unsigned --set 2=0000 --truncate 96 --fix-length
		rx_drop_tag --set 1=02
		rx_drop_tag --set 94=0001
		rx_drop_tag --set 96=0000000000000000
		rx_drop_replay
	EOF2
}

# Without a key nothing but the extension is wrong. The replays are correct packets that
# came twice.
test_extensions()
{
	local most
	most=$(printf '00010000%.0s' {1..16})
	hb "$A" peer set b auth none
	hb "$B" peer set a auth none
	settle
	fresh_beat
	fields <<- EOF2
		rx_drop_tlv --append 000100 --fix-length
		rx_drop_tlv --append 00010001 --fix-length
		rx_drop_tlv --append 0001ffff --fix-length
		rx_drop_critical --append 80010000 --fix-length
		rx_drop_tlv --append ${most}00010000 --fix-length
		rx_drop_replay --append $most --fix-length
		rx_drop_replay --append 7fff0004deadbeef --fix-length
		rx_drop_replay --set 3=80
		rx_drop_signed --set 3=01 --append 0000000000000000 --fix-length
		rx_drop_address --frame 26=0a000009
	EOF2
	check_peer "$B" a state up
}

SETS_UP="record_a_session replay_into_the_next_session replay_into_the_same_session"
need_module
need_netem
make_key
setup_pair
run_tests
