#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Somebody floods a node with packets that look like those of a neighbour, as fast as the
# machine can, for COUNT seconds each time. The node refuses each packet and answers none.
# Nobody who lives is told dead, and a death is told.
#
#   +-----------------------+           +-------------------+
#   | A   node a            |           | n1, n2, ...       |
#   |     10.0.1.1       l1 +-----------+ eth0 10.0.1.2     |  and beside n1,
#   |     10.0.2.1       l2 +-----------+ eth0 10.0.2.2     |  the flood
#   +-----------------------+           +-------------------+

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

COUNT=$(often 10 1 5)
PEERS=$(COUNT='' often 64 16 16)
T=$((10 * SLOW))
KEY="key=[ slot=u32:1 secret=x:$(printf '%064d' 1) ] key-send=u32:1"
neighbours=()

up_at_a()
{
	[[ $(hb "$A" -j peer show | pick state | grep -c '^up$') -eq $PEERS ]]
}

test_all_are_up()
{
	local i ns
	for ((i = 1; i <= PEERS; i++)); do
		setup_ns ns
		neighbours+=("$ns")
		echo "link add l$i type veth peer name eth0 netns $ns"
		echo "addr add 10.0.$i.1/24 dev l$i"
		echo "link set l$i up"
	done > "$TMP/cables"
	ip -n "$A" -batch "$TMP/cables"
	for ((i = 1; i <= PEERS; i++)); do
		ns=${neighbours[i - 1]}
		plug "$ns" eth0 2 "$i"
		in_ns "$ns" genl - <<- EOF2 || fail "neighbour $i"
			node-set name=s:n$i $KEY
			peer-new name=s:a path=[ addr4=4:10.0.$i.1 ] interval-us=u32:$((T * 1000))
		EOF2
	done
	{
		echo "node-set name=s:a $KEY"
		numbered "$PEERS" "peer-new name=s:n%s path=[ addr4=4:10.0.%s.2 ] \
interval-us=u32:$((T * 1000))"
	} | in_ns "$A" genl - || fail "adding"
	busywait up_at_a || fail "not all are up"
}

# lost: packets for which a CPU's queue had no room
lost()
{
	local sum=0 dropped
	while read -r _ dropped _; do
		sum=$((sum + 0x$dropped))
	done < /proc/net/softnet_stat
	echo $sum
}

deaths_at_a()
{
	echo $(($(hb "$A" -j peer show | pick downs | paste -sd+)))
}

begin_flood()
{
	heard=$(stat "$A" rx_beats) answers=$(stat "$A" tx_answers)
	background "$TMP/flood" nsenter --net="/run/netns/${neighbours[0]}" \
		flood "$@" eth0
	flood=$!
}

# end_flood: sets $sent
end_flood()
{
	kill "$flood"
	wait "$flood"
	sent=$(< "$TMP/flood")
	note "$sent packets"
	check_num "packets" "$sent" -gt $((100 * COUNT))
	check_num "beats heard" $(($(stat "$A" rx_beats) - heard)) -gt $((10 * PEERS))
	check_eq "answers" $(($(stat "$A" tx_answers) - answers)) 0
}

# Replays may also be beats that a standby has overtaken.
test_each_is_refused()
{
	local queue refused but_replays
	queue=$(lost)
	refused=$(drops "$A")
	but_replays=$(drops "$A" rx_drop_replay)
	begin_flood
	sleep "$COUNT"
	end_flood
	queue=$(($(lost) - queue))
	refused=$(($(drops "$A") - refused))
	but_replays=$(($(drops "$A" rx_drop_replay) - but_replays))
	note "$refused refused, $queue lost before"
	check_num "refused or lost" $((refused + queue)) -ge "$sent"
	check_num "refused" "$but_replays" -le "$sent"
	# the same with packets that the network layer refuses or puts together
	begin_flood --all
	sleep "$COUNT"
	end_flood
	check_eq "deaths" "$(deaths_at_a)" 0
}

is_flooded()
{
	[[ $(drops "$A") -gt $((refused + 100 * COUNT)) ]]
}

test_one_death_is_told()
{
	local since refused ns
	since=$(next_event "$A")
	refused=$(drops "$A")
	begin_flood
	busywait is_flooded || fail "there is no flood"
	wait_stat "$A" rx_beats -gt $((heard + 10 * PEERS))
	silence "${neighbours[1]}"
	wait_for "$A" n2 down
	end_flood
	check_changes "$A" "$since" "n2>down timeout"
	check_eq "deaths at a" "$(deaths_at_a)" 1
	# n2 was told that a does not hear it.
	unset 'neighbours[1]'
	for ns in "${neighbours[@]}"; do
		check_peer "$ns" a ups 1 downs 0
	done
}

SETS_UP=all_are_up
need_module
need_netem
need flood
setup_ns A
run_tests
