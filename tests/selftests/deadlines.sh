#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The main job: a subscriber on a learns of the death of b on time. It also hears of a worker that
# stays away, and of one that has moved. Only virtual time bounds the lateness.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

MS=1000000

# begin: no peers, and a subscriber that writes to $TMP/heard
begin()
{
	[[ ! ${subscriber:-} ]] || kill "$subscriber"
	hb "$A" peer del all
	hb "$B" peer del all
	listen "$A" "$TMP/heard"
	subscriber=$!
}

# hears STATE REASON: wait until the subscriber has this change of b, and set $event to it
hears()
{
	local pattern="\"peer\":\"b\".*\"to\":\"$1\".*\"reason\":\"$2\""
	busywait has_line "$TMP/heard" "$pattern"
	event=$(grep -e "$pattern" "$TMP/heard" | tail -n 1)
}

# check_wait WHAT NS WANTED_NS: never early, and at most 0.2 ms late
check_wait()
{
	check_num "$1" "$2" -ge "$3"
	[[ ! ${HB_ICOUNT:-} ]] || check_num "$1" "$2" -lt $(($3 + MS / 5))
}

# dies_after MS: of silence. The time of the subscriber's file is that of its last line.
dies_after()
{
	hears down timeout
	[[ ! ${HB_ICOUNT:-} ]] || check_num "the subscriber's delay" \
		$(($(date -r "$TMP/heard" +%s%N) - $(member "$event" realtime_ns))) -lt $((20 * MS))
	check_wait "silence" "$(member "$event" silence_ns)" $(($1 * MS))
}

test_a_death_is_on_time()
{
	begin
	meet interval $((100 * SLOW))ms multiplier 3
	silence "$B"
	dies_after $((300 * SLOW))
	unsilence "$B"
}

# shorten MULTIPLIER: after two missed heartbeats, when the timer waits for the old deadline
shorten()
{
	begin
	meet interval 5s multiplier 100
	silence "$B"
	pause 11
	hb "$A" peer set b multiplier "$1"
}

test_a_shortened_deadline_holds()
{
	shorten 4
	dies_after 20000
	unsilence "$B"
}

# It does not wait for the next heartbeat of a.
test_a_deadline_in_the_past_is_now()
{
	shorten 1
	[[ ! ${HB_ICOUNT:-} ]] || check_peer "$A" b state down
	hears down timeout
	unsilence "$B"
}

test_an_absent_worker_is_down()
{
	local left
	begin
	meet interval $((100 * SLOW))ms return-within 3s
	hb "$B" leave shutdown
	hears left shutdown
	left=$(member "$event" monotonic_ns)
	hears down absent
	check_wait "absence" $(($(member "$event" monotonic_ns) - left)) $((3000 * MS))
}

# move_b FROM TO
move_b()
{
	ip -n "$B" -batch - <<- EOF
		addr del 10.0.0.$1/24 dev eth0
		addr add 10.0.0.$2/24 dev eth0
	EOF
}

# Both ends have to follow, because b would not stay up if a still sent to the old address.
test_a_worker_that_moves_is_watched()
{
	begin
	AT_B=any meet interval $((100 * SLOW))ms multiplier 10
	move_b 2 3
	wait_peer "$A" b addr 10.0.0.3 state up
	pause $((2 * SLOW))
	both_up
	check_eq "deaths" "$(peer "$A" b downs) $(peer "$B" a downs)" "0 0"
	silence "$B"
	dies_after $((1000 * SLOW))
	unsilence "$B"
	move_b 3 2
}

need_module
need_netem
make_key
setup_pair
run_tests
