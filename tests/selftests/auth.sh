#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Keys: a peer with no key or a wrong key is neither heard nor answered. A new key
# disturbs nobody. Without keys the address has to be right.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

timing=(interval 100ms multiplier $((10 * SLOW)))

test_wrong_key()
{
	refuse 1 "the node has no key" hb "$A" peer add b addr 10.0.0.2
	hb "$A" node set key-file "$TMP/key1"
	hb "$B" node set key-file "$TMP/key2"
	capture "$A" "$TMP/wrong"
	watch_each_other "${timing[@]}"
	wait_stat "$A" rx_drop_tag -ge 5
	wait_stat "$B" rx_drop_tag -ge 5
	end_capture
	check_peer "$A" b state init
	check_peer "$B" a state init
	check_eq "questions heard" "$(stat "$A" rx_asks)" 0
	check_eq "other drops" "$(drops "$A" rx_drop_tag)" 0
	check_eq "answers of A" "$(stat "$A" tx_answers)" 0
	# Beats of its own have no echo; Ethernet, IP, UDP and 32 bytes come before that.
	check_num "packets of A" "$(grep -c '^out' "$TMP/wrong")" -gt 0
	check_eq "packets of A that echo" "$(grep '^out' "$TMP/wrong" |
		grep -cv "^out .\{$((2 * (14 + 20 + 8 + 32)))\}0000000000000000")" 0
	# The right key is enough, without a new peer.
	hb "$B" node set key-file "$TMP/key1"
	both_up
	check_peer "$A" b auth node-key
}

# start_watch: from now on no session may change and no packet may be refused
start_watch()
{
	since=$(next_event "$A")
	session=$(peer "$A" b session)
	tags=$(stat "$A" rx_drop_tag)
}

check_undisturbed()
{
	check_changes "$A" "$since" ""
	check_peer "$A" b session "$session" ups 1
	check_peer "$B" a ups 1
	check_eq "wrong tags" "$(stat "$A" rx_drop_tag)" "$tags"
}

# both_hear: three more beats each
both_hear()
{
	local beats_a beats_b
	beats_a=$(stat "$A" rx_beats) beats_b=$(stat "$B" rx_beats)
	wait_stat "$A" rx_beats -ge $((beats_a + 3))
	wait_stat "$B" rx_beats -ge $((beats_b + 3))
}

# roll OBJECT-AT-A OBJECT-AT-B: to a new key in slot 2, and to the next one in slot 1. Beats
# go on while a has changed and b has not.
roll()
{
	local words
	while read -r words; do
		# shellcheck disable=SC2086 # words
		hb "$A" $1 $words || fail "$1 $words"
		both_hear
		# shellcheck disable=SC2086 # words
		hb "$B" $2 $words || fail "$2 $words"
	done <<- EOF2
		key-file $TMP/key2 key-slot 2
		key-send 2
		key-clear 1
		key-file $TMP/key3 key-slot 1
		key-send 1
		key-clear 2
	EOF2
	both_hear
}

# share_key N: both nodes have only this key
share_key()
{
	hb "$A" node set key-file "$TMP/key$1"
	hb "$B" node set key-file "$TMP/key$1"
}

test_roll_node_key()
{
	share_key 1
	meet "${timing[@]}"
	start_watch
	roll "node set" "node set"
	check_undisturbed
	check_eq "slots" "$(hb "$A" -j node show | jq -c '.[0].keys_set')" "[1]"
	# a sends with a key that b does not have.
	hb "$A" node set key-file "$TMP/key2" key-slot 2 key-send 2
	wait_for "$B" a down
	hb "$A" node set key-clear 2 key-send 1
	both_up
}

test_roll_peer_key()
{
	share_key 3
	meet "${timing[@]}" key-file "$TMP/key1"
	check_peer "$A" b auth peer-key
	start_watch
	roll "peer set b" "peer set a"
	# to the key of the node, which is the same one
	hb "$A" peer set b auth node-key
	both_hear
	check_undisturbed
	check_peer "$A" b auth node-key
}

test_key_on_one_side_only()
{
	local unsigned signed
	share_key 1
	unsigned=$(stat "$A" rx_drop_unsigned)
	signed=$(stat "$B" rx_drop_signed)
	AT_A="10.0.0.1 auth none" watch_each_other "${timing[@]}"
	wait_stat "$A" rx_drop_unsigned -ge $((unsigned + 5))
	wait_stat "$B" rx_drop_signed -ge $((signed + 5))
	check_peer "$A" b state init
	check_peer "$B" a state init
	hb "$B" peer set a auth node-key
	both_up
}

test_wrong_address_without_key()
{
	local before
	before=$(stat "$A" rx_drop_address)
	AT_B=10.0.0.3 watch_each_other "${timing[@]}" auth none
	wait_stat "$A" rx_drop_address -ge $((before + 5))
	check_peer "$A" b state init
	check_eq "refused in its name" \
		"$(hb "$A" -j stats peers b | jq '.[0].rx_dropped >= 5')" true
	hb "$A" peer set b addr 10.0.0.2
	both_up
}

# a's only peer is disabled, so a must not send at all.
test_stranger_is_not_answered()
{
	local unsigned peers
	share_key 1
	AT_B="10.0.0.2 disabled" AT_A="10.0.0.1 auth none" watch_each_other "${timing[@]}"
	capture "$B" "$TMP/stranger"
	busywait has_line "$TMP/stranger" '^out' || fail "B is silent"
	end_capture
	grep '^out' "$TMP/stranger" | head -n 1 > "$TMP/beat"
	hb "$B" peer del all
	unsigned=$(stat "$A" rx_drop_unsigned)
	peers=$(stat "$A" rx_drop_peer)
	capture "$A" "$TMP/answers"
	in_ns "$B" replay --repeat 100 send eth0 < "$TMP/beat"
	wait_stat "$A" rx_drop_unsigned -eq $((unsigned + 100))
	# the id of a node that a does not know
	in_ns "$B" replay --repeat 100 --set 8=0123456789abcdef send eth0 < "$TMP/beat"
	wait_stat "$A" rx_drop_peer -eq $((peers + 100))
	end_capture
	check_eq "heard" "$(grep -c '^in' "$TMP/answers")" 200
	check_eq "answers" "$(grep -c '^out' "$TMP/answers")" 0
}

need_module
setup_pair
for n in 1 2 3; do
	"$HBCTL" key generate "$TMP/key$n" || skip_all "hbctl generates no key"
done
run_tests
