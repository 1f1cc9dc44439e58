#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Who leaves says goodbye and why: a node, a device, a namespace, a machine that goes to
# sleep, the module. A second cable connects eth1 of A and B.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

# join [ADDR-OF-B ADDR-OF-A]: a and b are up. No timeout ends a session here.
join()
{
	AT_B=${1:-} AT_A=${2:-} meet interval 2400ms multiplier 250
	since=$(next_event "$B")
}

# told REASON: b was told that a left for this reason, and nothing else
told()
{
	wait_for "$B" a left
	check_changes "$B" "$since" "a>left $1"
}

test_leave_and_come_back()
{
	local before
	join
	before=$(stat "$B" rx_drop_replay)
	hb "$A" leave || fail "leave"
	told leave
	check_peer "$A" b state admin-down reason leave
	# b refuses the second and the third copy of the goodbye.
	wait_stat "$B" rx_drop_replay -eq $((before + 2))
	hb "$A" peer enable all || fail "enable"
	both_up
	hb "$A" peer disable all || fail "disable"
	check_peer "$A" b state admin-down
	wait_peer "$B" a state left reason admin
}

# drop NS N: the first N of every three goodbyes that come in are lost
drop()
{
	in_ns "$1" nft -f - << EOF2
table inet loss {
	chain in {
		type filter hook input priority 0;
		udp dport 7694 @th,72,8 2 numgen inc mod 3 < $2 counter drop
	}
}
EOF2
}

test_first_copies_lost()
{
	local n
	command -v nft > /dev/null || skip "there is no nft here" || return
	for n in 1 2; do
		join
		drop "$B" $n || skip "nft has no numgen here" || return
		hb "$A" leave
		told leave
		check_eq "lost" "$(in_ns "$B" nft list table inet loss |
			grep -o "packets [0-9]*")" "packets $n"
		in_ns "$B" nft delete table inet loss
	done
}

# switches COMMAND...: how often the command had to wait for others on its CPU. A parent
# that does not wait keeps the command's counters after its end.
switches()
{
	local parent pid
	# shellcheck disable=SC2016 # all for the other shell
	taskset 1 sh -c '"$@" & echo $! > "$0"; exec sleep 1000' "$TMP/pid" "$@" &
	parent=$!
	busywait test -s "$TMP/pid"
	pid=$(< "$TMP/pid")
	rm "$TMP/pid"
	busywait grep -q "^State:.*zombie" "/proc/$pid/status"
	awk '/^nonvoluntary/ { print $2 }' "/proc/$pid/status"
	kill "$parent"
	wait "$parent"
}

# One request stops 2000 peers. Another process that often wants the CPU gets it meanwhile.
# @in_virtual_time
test_many_let_others_run()
{
	local others none command
	[[ ${HB_ICOUNT:-} ]] ||
		skip "in real time 2000 peers may be gone before" || return
	hb "$A" peer del all
	taskset 1 chrt -f 1 bash -c 'exec 5<> <(:); while :; do read -rt 0.0001 -u 5; done' &
	others=$!
	none=$(switches "$HBCTL" -n "$A" peer del all)
	numbered 2000 "peer-new name=s:p%s path=[ addr4=4:10.0.0.2 ] auth=u32:0 \
interval-us=u32:60000000" | in_ns "$A" genl - > /dev/null || fail "add"
	for command in "peer disable all" "peer del all"; do
		# shellcheck disable=SC2086 # words
		check_num "turns of others during $command" \
			"$(switches "$HBCTL" -n "$A" $command)" -gt $((none + 20))
	done
	kill "$others"
	wait "$others"
}

many_are_up()
{
	[[ $(hb "$C" -j peer show state up | jq length) == "$1" ]]
}

# many_peers FAMILY PEER: C gets $count peers at this address of D. So heartbeats leave while hb
# says goodbye to one peer after the other. $vrf can have the index of their VRF.
many_peers()
{
	local us=$((10000 * SLOW))
	count=$(often 99 99 10)
	hb "$C" node set name c
	fakepeers "$D" "$2"
	numbered "$count" "peer-new name=s:p%s path=[ addr$1=$1:$2 ${vrf:+ifindex=u32:$vrf} ] \
interval-us=u32:$us multiplier=u32:250 auth=u32:0" |
		in_ns "$C" genl - || fail "adding" || return
	busywait many_are_up "$count"
}

# count_at_d MATCH: add a counter for these packets of hb
count_at_d()
{
	in_ns "$D" nft "add table inet t; add chain inet t c { type filter hook input priority 0; }
		add rule inet t c udp dport 7694 $1 counter"
}

# counted MATCH
counted()
{
	in_ns "$D" nft list ruleset | grep -q "$1 counter packets [1-9]"
}

# says_goodbye_from FAMILY ADDRESS PEER: C loses its address.
says_goodbye_from()
{
	count_at_d "@th,72,8 2 ip${1#4} saddr != ${2%/*}"
	many_peers "$1" "$3"
	ip -n "$C" addr del "$2" dev eth0
	check_eq "paths that said goodbye" "$(hb "$C" -j events |
		jq 'map(select(.event == "path" and .reason == "device")) | length')" "$count"
	check "goodbyes from other addresses" grep -q "packets 0 " <(in_ns "$D" nft list ruleset)
	hb "$C" peer del all
}

# Routing can fall back on the addresses of another device, and on a link-local one.
two_more_nodes()
{
	setup_ns C D
	link "$C" eth0 1 "$D" eth0 2
	ip -n "$C" -batch - <<- EOF
		link add other up type dummy
		addr add 10.7.0.1/24 dev other
		addr add fe80::1/64 dev eth0 nodad
		neigh add fd00::2 lladdr 02:00:00:00:00:02 dev eth0
	EOF
}

test_ipv6_address()
{
	two_more_nodes
	says_goodbye_from 6 fd00::1/64 fd00::2
}

# The kernel destroys a cached route over such a nexthop at the next lookup.
test_ipv6_address_with_a_nexthop_object()
{
	two_more_nodes
	ip -n "$D" addr add fd09::2 dev eth0 nodad
	ip -n "$C" nexthop add id 1 via fd00::2 dev eth0 || fail "no nexthop"
	ip -n "$C" route add fd09::2 nhid 1
	says_goodbye_from 6 fd00::1/64 fd09::2
}

# The secondary address goes first, and that outdates the routes.
loses_two_ipv4_addresses()
{
	ip -n "$D" addr add 10.9.0.2 dev eth0
	ip -n "$C" addr add 10.0.0.11/24 dev eth0
	ip -n "$C" route add 10.9.0.2 via 10.0.0.2 ${vrf:+vrf red}
	echo 0 | in_ns "$C" tee /proc/sys/net/ipv4/conf/{all,eth0}/promote_secondaries > /dev/null
	says_goodbye_from 4 10.0.0.1/24 10.9.0.2
}

# The kernel tells each listener that the address is gone, and only then hb.
test_ipv4_address_with_a_secondary_one()
{
	two_more_nodes
	background "$TMP/listeners" ip netns exec "$C" python3 -Sc 'import signal, socket
listeners = [socket.socket(socket.AF_NETLINK, socket.SOCK_RAW) for _ in range(900)]
for listener in listeners:
	listener.bind((0, 0x10))  # RTMGRP_IPV4_IFADDR
print("ready", flush=True)
signal.pause()'
	busywait has_line "$TMP/listeners" ready
	loses_two_ipv4_addresses
}

test_ipv4_address_that_a_vrf_has_too()
{
	two_more_nodes
	ip -n "$C" link add red up type vrf table 7 || skip "this kernel has no VRFs" || return
	ip -n "$C" addr add 10.0.0.1/24 dev red
	loses_two_ipv4_addresses
}

# Linux accepts a removed source by its local route, but does not look for that route in a VRF.
test_ipv4_address_in_a_vrf()
{
	local vrf=77
	two_more_nodes
	ip -n "$C" link add red index $vrf up type vrf table 7 ||
		skip "this kernel has no VRFs" || return
	ip -n "$C" -batch - <<- EOF || fail "no devices in the VRF"
		link set other master red
		link set eth0 master red
	EOF
	loses_two_ipv4_addresses
}

# No device has a source from a local route, but that does not mean that the address goes. A filter
# would drop it on the other link, for as long as the kernel takes to remove the first one.
test_source_of_no_device_moves_with_the_route()
{
	two_more_nodes
	link "$C" eth1 1 "$D" eth1 2 1
	ip -n "$D" addr add 10.9.0.2 dev lo
	ip -n "$D" route add 10.8.0.1 via 10.0.0.1
	ip -n "$C" -batch - <<- EOF || fail "no routes"
		route add local 10.8.0.1 dev lo
		route add 10.9.0.2 via 10.0.0.2 src 10.8.0.1
		route add 10.9.0.2 via 10.0.1.2 metric 2
		neigh add 10.0.1.2 lladdr 02:00:00:00:01:02 dev eth1
	EOF
	count_at_d "iifname eth1 ip saddr 10.8.0.1"
	count_at_d "ip saddr 10.0.1.1"
	many_peers 4 10.9.0.2
	ip -n "$C" link del eth0
	busywait counted 10.0.1.1
	counted 10.8.0.1 && fail "heartbeats with the source of the old route"
	hb "$C" peer del all
}

# The peer names no device: the route does.
test_device_down()
{
	join
	ip -n "$A" link set eth1 down
	ip -n "$A" link set eth1 up
	check_changes "$B" "$since" ""
	ip -n "$A" link set eth0 down
	told device
	# No beat after the goodbye has begun a new session.
	check_peer "$A" b session null state up
	ip -n "$A" link set eth0 up
	wait_for "$B" a up
	check_peer "$A" b downs 0
	# A disabled peer stays disabled.
	hb "$A" peer disable b
	ip -n "$A" link set eth0 down
	ip -n "$A" link set eth0 up
	check_peer "$A" b state admin-down
}

# A device that moves to another namespace closes in this one.
test_device_away()
{
	join
	ip -n "$A" link set eth0 netns "$B" name eth9
	told device
	ip -n "$B" link set eth9 netns "$A" name eth0
	plug "$A" eth0 1 0
	wait_for "$B" a up
}

# When eth0 goes, the route over eth1 takes over, in the same session.
test_other_way()
{
	ip -n "$B" addr add 10.9.9.2/32 dev lo
	ip -n "$A" route add 10.9.9.2 via 10.0.0.2 metric 1
	ip -n "$A" route add 10.9.9.2 via 10.0.1.2 metric 2
	join 10.9.9.2 10.0.1.1
	ip -n "$A" link set eth0 down
	wait_stat "$B" rx_beats -gt $(($(stat "$B" rx_beats) + 1))
	check_changes "$B" "$since" ""
	ip -n "$A" link set eth0 up
}

# upper DEV WORDS...: the peers meet over this new device of A. B has no such device.
upper()
{
	ip -n "$A" link add "$@" || skip "there is no such device here: $*" || return
	[[ $1 != group0 ]] || {
		ip -n "$A" link set eth0 down
		ip -n "$A" link set eth0 master group0 || fail "a part of $*"
		ip -n "$A" link set eth0 up
	}
	ip -n "$A" addr add 10.0.2.1/24 dev "$1"
	ip -n "$A" link set "$1" up
	ip -n "$B" addr replace 10.0.2.2/24 dev eth0
	join 10.0.2.2 10.0.2.1
}

test_device_above()
{
	local victim
	for victim in "del top0" "set eth0 down"; do
		upper top0 link eth0 type macvlan mode bridge || return
		# shellcheck disable=SC2086 # words
		ip -n "$A" link $victim
		told device
	done
	ip -n "$A" link del top0
	ip -n "$A" link set eth0 up
}

# A bridge or a bond may reach the peer through another port.
test_port_down()
{
	local kind
	for kind in bridge "bond mode active-backup miimon 100"; do
		# shellcheck disable=SC2086 # words
		upper group0 type $kind || return
		ip -n "$A" link set eth0 down
		check_not "session of A" peer_has "$A" b session null
		check_changes "$B" "$since" ""
		ip -n "$A" link del group0
		ip -n "$A" link set eth0 up
	done
}

# tunnel NS N PEER: a device without Ethernet headers
tunnel()
{
	ip -n "$1" link add tun0 type ipip local "10.0.0.$2" remote "10.0.0.$3" &&
		ip -n "$1" addr add "10.0.4.$2/24" dev tun0 &&
		ip -n "$1" link set tun0 up
}

test_tunnel_down()
{
	tunnel "$A" 1 2 || skip "there are no tunnels here" || return
	tunnel "$B" 2 1
	join 10.0.4.2 10.0.4.1
	ip -n "$A" link set tun0 down
	told device
	ip -n "$A" link del tun0
	ip -n "$B" link del tun0
}

# go_to_sleep [SECONDS]: the test mode `freezer` runs all notifiers, stops all processes, and
# comes back after 0 seconds
go_to_sleep()
{
	echo "${1:-0}" > /sys/module/suspend/parameters/pm_test_delay
	echo freezer > /sys/power/pm_test
	echo freeze > /sys/power/state || fail "suspend"
	echo none > /sys/power/pm_test
}

# @in_virtual_time
test_suspend()
{
	local before since_a
	[[ -w /sys/power/pm_test ]] || skip "this kernel can't test suspend" || return
	join
	since_a=$(next_event "$A")
	before=$(peer "$B" a remote_incarnation)
	go_to_sleep
	both_up
	check_not "still in the same life" peer_has "$B" a remote_incarnation "$before"
	# Both nodes slept, and one of them was first.
	[[ $(changes "$A" "$since_a")$(changes "$B" "$since") == *"left suspend"* ]] ||
		fail "nobody was told"
}

# A peer that is enabled while the machine goes to sleep rests until the machine is awake.
# @in_virtual_time
test_suspend_while_others_enable()
{
	local i other states
	[[ -w /sys/power/pm_test ]] || skip "this kernel can't test suspend" || return
	join
	since=$(next_event "$A")
	ip netns exec "$A" genl - < <(yes "peer-set name=s:b enabled=u32:1") > /dev/null &
	other=$!
	for i in {1..10}; do
		go_to_sleep
	done
	kill "$other"
	wait "$other"
	states=$(changes "$A" "$since")
	check_eq "rests" "$(grep -o "down suspend" <<< "$states" | wc -l)" 10
	check_eq "enabled in between" "$(grep -o "init admin" <<< "$states")" ""
	wait_for "$A" b up
}

# A process that sleeps with the machine is not frozen.
# @in_virtual_time
test_suspend_with_a_service()
{
	local process
	[[ -w /sys/power/pm_test ]] || skip "this kernel can't test suspend" || return
	hb "$A" service add pg detect 100ms
	background "$TMP/pg" ip netns exec "$A" bash -c \
		'exec > /dev/hb/service; echo pg; while sleep 0.01; do echo; done'
	process=$!
	hb "$A" service wait pg state up
	since=$(next_event "$A")
	go_to_sleep 1
	sleep 1
	check_eq "frozen" "$(hb "$A" events since "$since" | grep pg)" ""
	check_eq "state" "$(hb "$A" -j service show pg | jq -r .[].state)" up
	kill "$process"
	wait "$process"
	hb "$A" service del pg
}

test_namespace()
{
	join
	ip netns del "$A"
	told namespace
	busywait unplugged "$B" eth0
	busywait unplugged "$B" eth1
	boot_ns "$A"
	link "$A" eth0 1 "$B" eth0 2
	hb "$A" node set name a key-file "$TMP/key"
}

# Both nodes share the module. The wire has three goodbyes of the node that went first,
# and three of the other node if that had not heard them yet.
test_unload()
{
	local n
	[[ -e ${HB_KO:-} ]] || skip "HB_KO does not name the module to load" ||
		return
	join
	capture "$B" "$TMP/capture"
	rmmod hb || fail "rmmod"
	end_capture
	# the type goodbye, and the reason unload (11)
	n=$(grep -cE '^[a-z]+ .{86}02.{182}0b' "$TMP/capture")
	[[ $n -eq 3 || $n -eq 6 ]] || fail "$n goodbyes"
	insmod "$HB_KO" || fail "insmod"
}

need_module
make_key
setup_pair
link "$A" eth1 1 "$B" eth1 2 1
run_tests
