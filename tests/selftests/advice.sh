#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Each kind of fault gets the advice that names it, and hbctl, doctor, check and the metrics agree.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/files.sh"

# pair [SUFFIX [LINE]...]: a and b on one cable. The suffix follows their addresses.
pair()
{
	machines A B
	link "$A" eth0 1 "$B" eth0 2
	conf "${@:2}" '[Node a]' "Address=10.0.0.1${1:-}" '[Node b]' "Address=10.0.0.2${1:-}"
}

# two_networks: the file for a and b on 10.0.0.0 and 10.0.1.0
two_networks()
{
	conf '[Node a]' Address=10.0.{0,1}.1 '[Node b]' Address=10.0.{0,1}.2
}

# set_conf NS DEV NAME VALUE: a setting of IPv4
set_conf()
{
	in_ns "$1" sh -c "echo $4 > /proc/sys/net/ipv4/conf/$2/$3"
}

test_a_device_is_missing_down_or_renamed()
{
	pair %eth0
	start_both
	is_well "$A"
	ips "$A" 'link set eth0 down'
	wait_for "$A" b down
	advises "$A" device-down 2 "the device eth0 is down on this machine"
	ips "$A" 'link set eth0 name lan0' 'link set lan0 up'
	both_up
	advises "$A" renamed 1 "the device eth0 is now called lan0"
	refuse 0 "" as a "$A" apply --diff "$TMP/hb.conf"
	start a "$A"
	check_eq warnings "$(< "$TMP/err")" ""
	ips "$A" 'link property add dev lan0 altname eth0'
	is_well "$A"
	ips "$A" 'link del lan0'
	wait_for "$A" b down
	advises "$A" no-device 2 "the device eth0 is missing"
}

test_a_device_in_a_vrf()
{
	pair
	ips "$A" 'link add red up type vrf table 7' 'link set eth0 master red'
	start a "$A"
	advises "$A" vrf 1 "the device eth0 belongs to the VRF red; append %eth0"
}

# A switch keeps the carrier of a.
test_a_link_that_is_set_down()
{
	local S
	machines A B S
	link "$A" eth0 1 "$S" p1 8
	link "$B" eth0 2 "$S" p2 9
	ips "$S" 'link add br0 up type bridge' 'link set p1 master br0' 'link set p2 master br0'
	conf DeviceReturn=1m '[Node a]' Address=10.0.0.1 '[Node b]' Address=10.0.0.2
	start_both
	ips "$B" 'link set eth0 down'
	advises "$A" cut-off 1 "the peer has set its device to this node down"
	hb "$A" peer maintenance b for 10s
	refuse 0 "HB OK" hb "$A" check b
	pause 60
	check_peer "$A" b state down reason overdue
}

test_a_node_has_another_address()
{
	pair
	start_both
	hb "$B" leave reboot
	ips "$B" 'addr flush dev eth0' 'addr add 10.0.0.77/24 dev eth0'
	start b "$B"
	check "apply" has_line "$TMP/err" "node b has the address 10.0.0.2, but this machine does not"
	advises "$B" own-address '[12]' "does not have its address 10.0.0.2, and sends from 10.0.0.77"
	advises "$A" other-address '[12]' "sends from 10.0.0.77, but this node sends to 10.0.0.2"
	[[ ! $(ls -A /etc/hb 2> /dev/null) ]] || skip "this machine has a cluster file" || return
	mkdir -p /etc/hb
	cp "$TMP/hb.conf" /etc/hb
	check doctor grep -q '"check":"address"' <(as b "$B" -j doctor)
	rm /etc/hb/hb.conf
	rmdir /etc/hb 2> /dev/null
}

# The file has the address 10.0.0.77 for b, and a translates it. The node c is off.
test_nat_that_works_needs_no_advice()
{
	pair
	in_ns "$A" nft 'table ip t {
		chain o { type filter hook postrouting priority 0; ip daddr 10.0.0.77 ip daddr set 10.0.0.2; }; }'
	ips "$A" 'neigh add 10.0.0.77 lladdr 02:00:00:00:0:2 dev eth0'
	ips "$B" 'neigh add 10.0.0.3 lladdr 02:00:00:00:0:3 dev eth0'
	conf '[Node a]' Address=10.0.0.1 '[Node b]' Address=10.0.0.77
	start_both
	start b "$B"
	check_eq warnings "$(< "$TMP/err")" ""
	is_well "$B"
	notes "$A" "its heartbeats come from 10.0.0.2"
	printf '%s\n' '[Node c]' Address=10.0.0.3 >> "$TMP/hb.conf"
	start b "$B"
	refuse 0 "no answer yet" hb "$B" peer show c
}

test_this_machine_has_the_address_of_the_peer()
{
	pair
	start_both
	ips "$A" 'link add ipvs0 type dummy' 'addr add 10.0.0.2/32 dev ipvs0'
	wait_for "$A" b down
	advises "$A" address-here 2 "this machine has the address of the peer too, on ipvs0"
}

test_a_firewall_for_input()
{
	local text="receives heartbeats of the peer, but drops them; open UDP port 7694"
	pair
	in_ns "$A" nft 'table inet t { chain i { type filter hook input priority 0; policy drop; }; }'
	start a "$A"
	start b "$B"
	if kernel_lacks drop-reasons; then
		# Then only doctor finds the cause, and only for root.
		refuse 0 "'hbctl doctor' tells" hb "$A"
		refuse 3 "receives heartbeats of b, but drops them" hb "$A" doctor
		refuse 3 "a peer that the firewall blocks can look like a dead one" \
			as_nobody "$A" doctor
		return
	fi
	advises "$A" firewall-in 1 "$text"
	refuse 0 "$text" as_nobody "$A"
	refuse 1 "$text" as_nobody "$A" check
	refuse 3 "$text" as_nobody "$A" doctor
	check "firewalld and ufw" shows "$A" "'firewall-cmd --list-all' or 'ufw status verbose'"
	check_not "the other node" shows "$B" "drops them"
	# A dead peer is not blamed on the firewall.
	silence "$B"
	pause 4
	check_not "a dead peer" shows "$A" "drops them"
}

# Only one of two paths is blocked, before routing, and for packets to another port than the peer's.
test_a_firewall_for_input_on_one_path()
{
	! kernel_lacks drop-reasons || skip "this kernel does not tell why it drops a packet" || return
	pair
	conf '[Node a]' Address={10.0.0.1,fd00::1} Port=7000 '[Node b]' Address={10.0.0.2,fd00::2}
	start_both
	in_ns "$A" nft 'table ip6 t {
		chain p { type filter hook prerouting priority 0; udp dport 7000 drop; }; }'
	advises "$A" firewall-in 1 "drops them; open UDP port 7000"
	check_eq "paths" "$(hb "$A" | grep -o '^b at [^ ]* this machine')" "b at fd00::2: this machine"
	in_ns "$A" nft flush ruleset
	busywait all_up "$A" || fail "the path stays down"
	check_not "afterwards" shows "$A" "drops them"
}

# The module sees only what netfilter drops. The other commands then claim no cause.
test_doctor_finds_other_drops()
{
	pair
	ips "$A" 'rule add pref 9 lookup local' 'rule del pref 0' \
		'rule add pref 5 iif eth0 ipproto 17 blackhole'
	start a "$A"
	busywait shows "$A" "nothing listens" || fail "hbctl: $(hb "$A")"
	start b "$B"
	# That cause has ended.
	pause 11
	refuse 0 "'hbctl doctor' tells" hb "$A"
	refuse 1 "'hbctl doctor' tells" hb "$A" check
	refuse 3 "but drops them" hb "$A" doctor
	check_not "a guess beside it" grep -q "does a firewall" <(hb "$A" doctor)
}

test_a_short_mtu()
{
	pair
	ips "$A" 'link set eth0 mtu 131'
	start a "$A"
	start b "$B"
	advises "$A" mtu 1 "the MTU of 131 bytes is too small"
}

test_a_false_alarm_behind_a_bad_queue()
{
	pair
	start_both
	tc -n "$A" qdisc add dev eth0 root pfifo
	check_not "without an alarm" shows "$A" "queue"
	silence "$B"
	wait_for "$A" b down
	unsilence "$B"
	both_up
	advises "$A" queue 0 "a false alarm may come from the queue pfifo on eth0"
}

test_a_failed_service()
{
	pair
	start_both
	hb "$B" service add pg state failed
	busywait shows "$A" "service b:pg failed" || fail "hbctl: $(hb "$A")"
	refuse 2 "service b:pg failed" hb "$A" check
	check doctor grep -q "^CRITICAL: service b:pg failed" <(hb "$A" doctor)
}

test_a_named_device_becomes_a_port()
{
	pair %eth0
	start_both
	ips "$A" 'link add br0 up type bridge' 'addr flush dev eth0' 'link set eth0 master br0' \
		'addr add 10.0.0.1/24 dev br0'
	start_both
	is_well "$A"
	hb "$A" peer del all
	start a "$A"
	check_eq local "$(peer "$A" b 'paths[0].local')" 10.0.0.1
}

test_the_own_firewall()
{
	pair
	start_both
	in_ns "$A" nft 'table inet t { chain o { type filter hook output priority 0; policy drop; }; }'
	wait_for "$A" b down
	advises "$A" firewall 2 "this machine's own firewall refuses the heartbeats"
	in_ns "$A" nft flush ruleset
	both_up
	advises "$A" refused 0 "this machine's own firewall refused heartbeats"
	check "firewalld" shows "$A" "set ReloadPolicy for firewalld"
	check counter grep -q '^hb_tx_refused_total [1-9]' <(hb "$A" metrics)
	is_well "$B"
}

# b reaches a by eth0, but a has a route to b by eth1. The filter even drops ARP.
test_reverse_path_filtering()
{
	pair
	link "$A" eth1 1 "$B" eth1 2 1
	set_conf "$A" all rp_filter 1
	ips "$A" 'route add 10.0.0.2 via 10.0.1.2'
	start a "$A"
	start b "$B"
	advises "$A" rp-filter 1 "reverse path filtering drops its packets on eth0"
	advises "$B" one-way 1 "packets of the peer have arrived, but it does not hear this node"
	set_conf "$A" eth0 rp_filter 2
	both_up
	notes "$A" "heartbeats leave by eth1 but arrive on eth0"
}

# Now b has the odd route. Only the counter of a tells this from a dead node.
test_reverse_path_filtering_of_a_detour()
{
	pair
	link "$A" eth1 1 "$B" eth1 2 1
	set_conf "$A" all rp_filter 1
	start_both
	ips "$B" 'route add 10.0.0.1 via 10.0.1.1' 'neigh replace 10.0.1.1 lladdr 02:00:00:00:1:1 dev eth1'
	ips "$A" 'neigh replace 10.0.0.2 lladdr 02:00:00:00:0:2 dev eth0'
	wait_for "$A" b down
	advises "$A" rp-filter 2 "reverse path filtering drops packets now"
	silence "$B" eth1
	check_not "a dead node" shows "$A" "reverse path"
	check "a suspect" grep -q "^Note: .*device eth1, reverse path" <(hb "$A" doctor)
	set_conf "$A" all rp_filter 0
	check "no suspect" grep -q "^Note: .*b at 10.0.0.2: it is down" <(hb "$A" doctor)
}

test_two_machines_with_one_name()
{
	local C
	machines A B C
	link "$A" p1 8 "$B" eth0 2
	link "$A" p2 9 "$C" eth0 3
	ips "$A" 'link add br0 up type bridge' 'addr flush dev p1' 'addr flush dev p2' \
		'link set p1 master br0' 'link set p2 master br0' 'addr add 10.0.0.1/24 dev br0'
	conf '[Node a]' Address=10.0.0.1 '[Node b]' Address=10.0.0.2
	start_both
	start b "$C"
	advises "$A" twin '[12]' "two machines use this name, at 10.0.0.2 and at 10.0.0.3"
	silence "$C"
	sleep 40
	advises "$A" twin 0 "two machines used this name"
}

test_two_paths_over_one_card()
{
	local n=0 ns
	pair
	for ns in "$A" "$B"; do
		ips "$ns" 'link add v1 link eth0 up type vlan id 1' 'link add m1 link v1 up type macvlan' \
			"addr add 10.0.1.$((++n))/24 dev m1"
	done
	two_networks
	start_both
	advises "$A" shared 1 "all paths share the device eth0"
	conf '[Node a]' Address={10.0.0.1,fd00::1} '[Node b]' Address={10.0.0.2,fd00::2}
	start_both
	notes "$A" "the IPv4 and the IPv6 path share the device eth0"
}

# Only the usual file tells hbctl how many addresses this node has.
test_one_card_and_a_peer_with_two()
{
	pair
	conf '[Node a]' Address=10.0.0.1 '[Node b]' Address=10.0.{0,1}.2
	mkdir -p /etc/hb
	mount --bind "$TMP" /etc/hb
	start a "$A"
	start b "$B"
	wait_for "$A" b up
	notes "$A" "10.0.1.2: this path is a spare"
	check_eq states "$(hb "$A" metrics | grep -c ^hb_path_state)" 1
	conf '[Node a]' Address=10.0.{0,1}.1 '[Node b]' Address=10.0.{0,1}.2
	start a "$A"
	refuse 1 "b up, but not at 10.0.1.2" hb "$A" check
	umount /etc/hb
}

test_two_paths_over_a_bond()
{
	pair
	ips "$A" 'link add bond0 type bond mode active-backup' 'link set eth0 down' \
		'addr flush dev eth0' 'link set eth0 master bond0' 'link set bond0 up' \
		'link add br0 up type bridge' 'link set bond0 master br0' \
		'addr add 10.0.0.1/24 dev br0' 'addr add 10.0.1.1/24 dev br0'
	ips "$B" 'addr add 10.0.1.2/24 dev eth0'
	two_networks
	start_both
	notes "$A" "all paths share the device bond0"
	tc -n "$A" qdisc add dev eth0 root pfifo
	refuse 3 "The queue pfifo on eth0" hb "$A" doctor
}

test_swapped_cables()
{
	pair
	link "$A" eth1 1 "$B" eth1 2 1
	two_networks
	start_both
	is_well "$A"
	ips "$B" 'addr flush dev eth0' 'addr flush dev eth1' \
		'addr add 10.0.0.2/24 dev eth1' 'addr add 10.0.1.2/24 dev eth0'
	ips "$A" 'neigh flush all'
	advises "$A" shared 1 "but arrives on eth"
}

test_two_cards_in_one_subnet()
{
	pair
	link "$A" eth1 11 "$B" eth1 12
	conf '[Node a]' Address=10.0.0.{1,11} '[Node b]' Address=10.0.0.{2,12}
	start a "$A"
	start b "$B"
	advises "$A" shared 1 "the devices eth0 and eth1 are in one subnet"
}

# queue KIND COMMAND...: after these commands of tc(8), doctor blames this queue, or none
queue()
{
	local out
	tc -n "$A" qdisc del dev eth0 root 2> /dev/null
	printf 'qdisc add dev eth0 %s\n' "${@:2}" | tc -n "$A" -batch - || fail "tc: ${*:2}"
	out=$(hb "$A" doctor)
	[[ $out =~ The\ queue\ ([a-z_]*)\ on\ eth0 ]] || :
	check_eq "${*:2}" "${BASH_REMATCH[1]:-none}" "$1"
}

# The path takes a VLAN on eth0.
test_queues()
{
	local tbf='root handle 1: tbf rate 20mbit burst 16k latency 100ms' n=0 ns
	pair
	for ns in "$A" "$B"; do
		ips "$ns" 'link add v1 link eth0 up type vlan id 1' "addr add 10.0.1.$((++n))/24 dev v1"
	done
	conf '[Node a]' Address=10.0.1.1 '[Node b]' Address=10.0.1.2
	start_both
	queue bfifo 'root bfifo'
	queue netem 'root netem'
	queue tbf "$tbf"
	queue pfifo "$tbf" 'parent 1:1 pfifo'
	refuse 3 "tc qdisc replace dev eth0 parent 1:1 fq_codel" hb "$A" doctor
	queue none "$tbf" 'parent 1:1 pfifo_fast'
	queue none "$tbf" 'parent 1:1 prio'
	queue none 'root handle 1: prio' 'parent 1:3 bfifo'
}

test_no_last_message()
{
	pair
	start_both
	notes "$A" "no last message leaves by eth0 to b at 10.0.0.2"
}

need nft unshare setpriv
need_module
make_key
run_tests
