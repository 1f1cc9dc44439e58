#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A limit of the machine gets its true name, and a note before it is reached. No advice contradicts
# the packets that arrive.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/files.sh"

# The slowest thing here is the end of an entry of conntrack, after 30 s.
[[ ! ${HB_ICOUNT:-} ]] || WAIT=90
NOTRACK=$ROOT/hbctl/examples/notrack.nft

# tune FILE VALUE: a setting of the whole machine, until untune or the end of this file
tune()
{
	echo "echo $(< "$1") > $1" >> "$TMP/untune"
	echo "$2" > "$1"
}

untune()
{
	[[ ! -e $TMP/untune ]] || tac "$TMP/untune" | sh
	rm -f "$TMP/untune"
}

cable()
{
	untune
	machines A B
	link "$A" eth0 1 "$B" eth0 2
}

# session NAME ADDRESS_OF_B ADDRESS_OF_A WORD...: BFD between A and B
session()
{
	hb "$A" peer add "$1" addr "$2" protocol bfd "${@:4}" || fail "add $1 in A"
	hb "$B" peer add "$1" addr "$3" protocol bfd "${@:4}" || fail "add $1 in B"
}

# nodes ADDRESS_OF_B ADDRESS_OF_A WORD...: the same for hb's own protocol
nodes()
{
	hb "$A" node set name a key-file "$TMP/key"
	hb "$B" node set name b key-file "$TMP/key"
	hb "$A" peer add b addr "$1" "${@:3}" || fail "add b"
	hb "$B" peer add a addr "$2" "${@:3}" || fail "add a"
}

# says PEER TEXT: the advice for this peer of A
says()
{
	[[ $(hb "$A" peer show "$1") == *"$2"* ]]
}

await()
{
	busywait says "$@" || fail "no '$2': $(hb "$A" peer show "$1")"
}

# only_notes TEXT: doctor has this note, and neither other problems nor another exit code than in B
only_notes()
{
	local problems
	notes "$A" "$1"
	problems=$(hb "$A" -j doctor; echo $?)
	check_eq problems "$problems" "$(hb "$B" -j doctor; echo $?)"
}

lacks_note()
{
	! hb "$A" doctor | grep "^Note: .*$1"
}

## Connection tracking

# A drops by default. It lets the other node in only as the reply to its own packets.
stateful()
{
	[[ ${HB_VEHICLE:-} ]] || skip "this would fill a table of the whole machine" || return
	in_ns "$A" nft -f - <<- EOF || fail "no stateful firewall"
		table inet t {
			chain both {
				ct state established,related accept
				meta l4proto { tcp, icmpv6 } accept
				udp dport { 3784, 4784 } accept
			}
			chain i { type filter hook input priority 0; policy drop; jump both; }
			chain o { type filter hook output priority 0; policy drop; jump both;
				udp dport 7694 accept; }
		}
	EOF
}

# Connections take each entry that becomes free, until the process $filler ends.
fill()
{
	tune /sys/module/nf_conntrack/parameters/hashsize 64
	tune /proc/sys/net/netfilter/nf_conntrack_max 64
	background "$TMP/fill" ip netns exec "$A" python3 -uc 'if True:
		import socket, time
		server, held = socket.create_server(("127.0.0.1", 53), backlog=99), []
		while True:
			client = socket.socket()
			client.settimeout(0.05)
			if client.connect_ex(("127.0.0.1", 53)):
				print("full")
			else:
				held.append(client)'
	filler=$!
	busywait has_line "$TMP/fill" full || fail "$(< "$TMP/fill.err")"
}

was_refused()
{
	[[ $(hb "$A" -j peer show) == *tx_refused* ]]
}

test_conntrack_and_routers()
{
	local text="conntrack table of this machine is full at 64 entries" since
	cable
	session r4 10.0.0.2 10.0.0.1
	session r6 fd00::2 fd00::1 multihop
	nodes 10.0.0.2 10.0.0.1
	busywait all_up "$A" || fail "no sessions"
	check "without a firewall" lacks_note conntrack
	stateful || return
	pause 3
	only_notes "BFD needs room in the conntrack table"
	fill || return
	await r4 "$text"
	await r6 "$text"
	advises "$A" conntrack 2 "$text"
	refuse 0 "$text" as_nobody "$A"
	check_not "a rule is blamed" shows "$A" "own firewall"
	# Chance decides which entry the kernel evicts first, and that of one direction ends a session.
	slowwait was_refused || return

	check "the rules" in_ns "$A" nft -f "$NOTRACK"
	check "the rules again" in_ns "$A" nft -f "$NOTRACK"
	busywait all_up "$A" || fail "the rules do not help"
	since=$(next_event "$A")
	pause 8
	check_changes "$A" "$since" ""
	check_peer "$A" b downs 0
	check_not "a rule is blamed afterwards" shows "$A" "own firewall"
	check "the table is named afterwards" shows "$A" "conntrack table has been full"
	kill "$filler"
	check "with the rules" busywait lacks_note "BFD needs room"
}

test_conntrack_and_a_new_node()
{
	cable
	stateful || return
	fill || return
	nodes fd00::2 fd00::1
	advises "$A" conntrack 1 "so the path cannot begin; raise the sysctl net.netfilter.nf_conntrack_max"
	kill "$filler"
	untune
	wait_for "$A" b up
	check "nodes need no rules" lacks_note "BFD needs room"
	# With room in the table, a drop comes from a rule.
	in_ns "$A" nft insert rule inet t o udp dport 7694 drop
	await b "own firewall refuses"
	session r6 fd00::2 fd00::1
	wait_for "$A" r6 up
	check_not "a router with IPv6" lacks_note "BFD needs room"
}

## The neighbour table

# too_many VERSION PREFIX: 60 routers, and room for 40 neighbours
too_many()
{
	local sysctl=net.ipv$1.neigh.default.gc_thresh3 i lines=() addresses=() own=10.0.0.1
	[[ ${HB_VEHICLE:-} ]] || skip "this would fill a table of the whole machine" || return
	cable
	[[ $1 == 4 ]] || own=fd00::1
	ips "$B" "neigh add $own lladdr 02:00:00:00:00:01 dev eth0 nud permanent"
	for ((i = 100; i < 160; i++)); do
		addresses+=("addr add $2$i dev eth0 nodad")
		lines+=("[Router r$i]" "Address=$2$i" Interval=1s)
	done
	ips "$B" "${addresses[@]}" 2> /dev/null
	conf '[Node a]' Address=$own "${lines[@]}"
	check_not "enough room" grep neighbour <(as a "$A" apply --check "$TMP/hb.conf" 2>&1)
	tune "/proc/sys/${sysctl//.//}" 40
	refuse 0 "has 60 neighbours, but the neighbour table of this machine takes only 40" \
		as a "$A" apply --check "$TMP/hb.conf"
	refuse 0 "raise the sysctl $sysctl to 120" as a "$A" apply --check "$TMP/hb.conf"
	start a "$A"
	busywait shows "$A" "is full at 40 entries, so no heartbeat leaves; raise the sysctl $sysctl" ||
		fail "hbctl: $(hb "$A")"
	check doctor grep -q '"cause":"neighbours"' <(hb "$A" -j doctor)
	# B has no sessions, which those with an entry learn.
	check "the others" busywait shows "$A" "nothing listens"
	untune
	pause 3
	check_not "with room" shows "$A" "neighbour table"
}

test_too_many_neighbours_4()
{
	too_many 4 10.0.0.
}

test_too_many_neighbours_6()
{
	too_many 6 fd00::
}

# neighbours STATE: 200 other machines
neighbours()
{
	local i
	for ((i = 10; i < 210; i++)); do
		echo "neigh replace 10.0.0.$i lladdr 02:00:00:00:01:01 dev eth0 nud $1"
	done | ip -n "$A" -force -batch - 2> /dev/null
}

# The node b is behind the gateway 10.0.0.2.
test_others_fill_the_neighbour_table()
{
	local limit=/proc/sys/net/ipv4/neigh/default/gc_thresh3
	[[ ${HB_VEHICLE:-} ]] || skip "this would fill a table of the whole machine" || return
	cable
	ips "$A" 'route add 192.0.2.2 via 10.0.0.2'
	ips "$B" 'addr add 192.0.2.2 dev lo'
	nodes 192.0.2.2 10.0.0.1
	both_up
	tune $limit 210
	neighbours permanent
	check "permanent entries do not count" lacks_note "neighbour table"
	ips "$A" 'neigh flush nud permanent'
	tune /proc/sys/net/ipv4/neigh/default/gc_thresh2 9999
	in_ns "$A" sh -c 'echo 9999999 > /proc/sys/net/ipv4/neigh/eth0/base_reachable_time_ms'
	neighbours reachable
	notes "$A" "The neighbour table has .* a limit of 210"
	tune $limit 100
	ips "$A" 'neigh del 10.0.0.2 dev eth0'
	advises "$A" neighbours 2 "no heartbeat leaves"
	untune
	both_up
}

## Bonds and bridges

# over KIND SETTING...: A has two cables to B, in the device up0, and a VLAN on it
over()
{
	untune
	machines A B
	ips "$A" "link add up0 up type $*" "link add eth0 master up0 type veth peer name eth0 netns $B" \
		"link add eth1 master up0 type veth peer name eth1 netns $B" \
		'link set eth0 up' 'link set eth1 up' \
		'link add v link up0 up type vlan id 7' 'addr add 10.0.0.1/24 dev v'
	ips "$B" "link add up0 up type ${OTHER_END:-bridge}" 'link set eth0 master up0' \
		'link set eth1 master up0' 'link set eth0 up' 'link set eth1 up' \
		'link add v link up0 up type vlan id 7' 'addr add 10.0.0.2/24 dev v'
}

set_up0()
{
	ips "$A" "link set up0 type $*"
}

# pull PORT: the cable is out for two seconds
pull()
{
	ips "$B" "link set $1 down"
	pause 2
	ips "$B" "link set $1 up"
	pause 2
}

test_a_slow_bond()
{
	over bond mode active-backup miimon 50
	session r 10.0.0.2 10.0.0.1 interval 100ms
	wait_for "$A" r up
	pause 2
	check "a quick bond" lacks_note up0
	pull "$(ip -n "$A" -j -d link show up0 | jq -r '.[0].linkinfo.info_data.active_slave')"
	check_peer "$A" r downs 0
	set_up0 bond downdelay 500
	only_notes "bond up0 needs up to 550ms .*(miimon 50, downdelay 500).* alarm for r\.$"
	pull "$(ip -n "$A" -j -d link show up0 | jq -r '.[0].linkinfo.info_data.active_slave')"
	check_peer "$A" r downs 1
	# The router gives up first.
	hb "$B" peer set r multiplier 30
	wait_peer "$A" r detect_us 3000000
	notes "$A" "bond up0 needs up to 550ms"
	hb "$A" peer set r multiplier 30
	check "a long detection time" lacks_note up0
	set_up0 bond arp_interval 1000 arp_ip_target 10.0.0.2
	notes "$A" "needs up to 3.5s .*(arp_interval 1000, arp_missed_max 2)"
	set_up0 bond arp_interval 0
	notes "$A" "bond up0 never gives up"
}

# These modes skip a port without a link before miimon has looked.
test_a_balancing_bond()
{
	local mode
	for mode in balance-rr balance-xor; do
		OTHER_END="bond mode $mode miimon 10" over bond mode $mode miimon 100 downdelay 1000
		nodes 10.0.0.2 10.0.0.1 interval 100ms multiplier 3
		both_up
		check "$mode" lacks_note "The bond"
		pull eth0
		pull eth1
		check_peer "$A" b downs 0
		check_peer "$B" a downs 0
	done
}

test_lacp()
{
	OTHER_END="bond mode 802.3ad" over bond mode 802.3ad lacp_rate fast
	nodes 10.0.0.2 10.0.0.1
	both_up
	notes "$A" "bond up0 needs up to 3s .*(LACP with lacp_rate fast).* alarm for b"
	hb "$A" peer set b multiplier 50
	check "5 s" lacks_note "The bond"
}

test_a_bridge_with_stp()
{
	OTHER_END="bridge stp_state 1 forward_delay 200" \
		over bridge stp_state 1 forward_delay 200 max_age 600 priority 1
	nodes 10.0.0.2 10.0.0.1
	both_up
	notes "$A" "bridge up0 needs up to 10s .*(STP with forward_delay 200, max_age 600)"
	link "$A" eth2 1 "$B" eth2 2 1
	hb "$A" path add b addr 10.0.1.2
	hb "$B" path add a addr 10.0.1.1
	busywait all_up "$A" || fail "no second path"
	check "a second path" lacks_note "The bridge"
}

## A peer that is heard

# at_b HOOK RULE
at_b()
{
	in_ns "$B" nft "flush ruleset; table inet t { chain c { type filter hook $1 priority 0; $2; }; }"
}

test_a_router_that_rejects()
{
	local name
	cable
	at_b input "udp dport { 3784, 4784 } reject"
	session r4 10.0.0.2 10.0.0.1
	session r6 fd00::2 fd00::1 multihop
	for name in r4 r6; do
		await $name "the router is heard, but refuses the packets of this node"
	done
	check "the TTL" says r4 "lowers the TTL"
	hb "$B" peer del all
	at_b output "udp dport { 3784, 4784 } drop"
	hb "$A" peer del all
	hb "$A" peer add r4 addr 10.0.0.2 protocol bfd
	await r4 "switch on single-hop BFD"
}

# Its packets with a low TTL are no reason any more once good ones arrive.
test_an_old_obstacle()
{
	cable
	at_b postrouting "udp dport 3784 ip ttl set 254"
	session r 10.0.0.2 10.0.0.1
	await r "TTL below 255"
	at_b input "udp dport 3784 drop"
	await r "the router is heard, but does not hear this node"
	at_b output "udp dport 3784 drop"
	busywait eval '! says r "is heard"' || fail "a silent router is heard"
}

test_a_node_that_rejects()
{
	local text="packets of the peer have arrived, but those of this node are rejected"
	cable
	at_b input "udp dport 7694 reject"
	nodes 10.0.0.2 10.0.0.1
	advises "$A" one-way 1 "$text"
	at_b input accept
	both_up
	at_b input "udp dport 7694 reject"
	await b "$text"
}

# The route to the router's loopback address names the router itself as its gateway.
test_the_gateway_is_the_router()
{
	local ns n=0
	cable
	for ns in "$A" "$B"; do
		((++n))
		ips "$ns" "link add tun up type ipip local 10.0.0.$n remote 10.0.0.$((3 - n))" \
			"addr add 10.1.0.$n/30 dev tun" "addr add 192.0.2.$n dev lo" \
			"route add 192.0.2.$((3 - n)) via 10.1.0.$((3 - n))" \
			"addr add fd01::$n dev lo" "route add fd01::$((3 - n)) via fd00::$((3 - n))"
	done
	hb "$A" peer add r addr 192.0.2.2 local 192.0.2.1 protocol bfd
	await r "if the router is the other end of tun, append %tun to its address"
	hb "$B" peer add r addr 192.0.2.1%tun local 192.0.2.2 protocol bfd
	await r "is heard on tun, but the route to it has a gateway"
	hb "$A" peer del r
	hb "$A" peer add r addr 192.0.2.2%tun local 192.0.2.1 protocol bfd
	wait_for "$A" r up

	ips "$B" 'route replace fd01::1 dev eth0' 'neigh add fd01::1 lladdr 02:00:00:00:00:01 dev eth0'
	hb "$A" peer add r6 addr fd01::2 local fd01::1 protocol bfd
	hb "$B" peer add r6 addr fd01::1 local fd01::2 protocol bfd
	await r6 "run 'ip route replace fd01::2 dev eth0'"
	ips "$B" 'addr add fd01::2 dev eth0 nodad'
	ips "$A" 'route replace fd01::2 dev eth0'
	wait_for "$A" r6 up
}

test_only_the_default_route_is_left()
{
	local name
	cable
	link "$A" eth1 1 "$B" eth1 2 1
	ips "$A" 'route add default via 10.0.1.2' 'route add default via fd00:1::2'
	session r4 10.0.0.2 10.0.0.1
	session r6 fd00::2 fd00::1
	busywait all_up "$A" || fail "no sessions"
	ips "$A" 'addr flush dev eth0'
	for name in r4 r6; do
		await $name "see whether that link has lost its address"
	done
}

need_module
need nft python3
make_key
defer untune
run_tests
