#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# What the cluster file means on a real machine: the address that each path sends from, devices
# that come late, sites and shared addresses.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/files.sh"

# cards COMMAND...: a machine with eth0 and eth1, and these commands of ip(8)
cards()
{
	machines A
	ips "$A" 'link add eth0 up type veth peer name far0' 'link set far0 up' \
		'link add eth1 up type veth peer name far1' 'link set far1 up' "$@"
}

# sends "OWN..." "PEER..." "LOCAL...": with these addresses in the file, the paths to b get
# these local addresses; - is none
sends()
{
	local own far path locals=() json
	read -ra own <<< "$1"
	read -ra far <<< "$2"
	conf '[Node a]' "${own[@]/#/Address=}" '[Node b]' "${far[@]/#/Address=}"
	hb "$A" peer del all 2> /dev/null
	start a "$A"
	json=$(hb "$A" -j path show)
	for path in "${far[@]}"; do
		path=${json#*"\"addr\":\"${path%\%*}\""}
		find_member "${path%%\"addr\":*}" local
		locals+=("${found/null/-}")
	done
	check_eq "from $1 to $2" "${locals[*]}" "$3"
}

test_each_network_has_its_own_address()
{
	cards 'addr add 10.0.0.1/24 dev eth0' 'addr add 10.0.0.11/24 dev eth0' \
		'addr add 10.0.1.1/24 dev eth1' 'addr add fd00::1/64 dev eth0 nodad' \
		'addr add fd00::99/64 dev eth0 nodad' 'addr add fe80::a/64 dev eth0 nodad' \
		'addr add fe80::b/64 dev eth1 nodad'
	sends "10.0.1.1 fd00::1 10.0.0.11" "10.0.0.2 10.0.1.2 fd00::2" "10.0.0.11 10.0.1.1 fd00::1"
	sends "10.0.0.1 10.0.0.11" "10.0.0.12 10.0.0.2" "10.0.0.1 10.0.0.11"
	sends "10.0.0.1" "10.0.0.2 10.0.1.2 fd00::2" "10.0.0.1 - -"
	sends "10.0.0.1" "10.0.1.2" "-"
	sends "10.0.0.1" "10.0.0.2%eth1" "-"
	sends "fe80::b%eth1 fe80::a%eth0" "fe80::2%eth0 fe80::3%eth1 fd00::2" "fe80::a fe80::b -"
	sends "fd00::1" "fe80::2%eth0" "-"
	sends "127.0.0.1" "10.0.0.2" "-"
}

test_routed_networks()
{
	cards 'addr add 10.1.0.1/24 dev eth0' 'addr add 10.2.0.1/24 dev eth1' \
		'addr add 10.255.0.1/32 dev lo' 'route add default via 10.1.0.254' \
		'route add 10.2.4.0/24 via 10.2.0.254' \
		'rule add from 10.2.0.1 to 10.5.0.0/24 table 5' \
		'route add default via 10.2.0.254 table 5'
	sends "10.2.0.1 10.1.0.1" "10.1.1.2 10.2.4.2" "10.1.0.1 10.2.0.1"
	sends "10.1.0.1" "10.1.1.2 10.2.4.2" "10.1.0.1 -"
	# The route over eth1 has not come yet.
	sends "10.1.0.1 10.2.0.1" "10.1.1.2 10.2.1.2" "10.1.0.1 -"
	sends "10.1.0.1 10.2.0.1" "10.2.1.2" "-"
	sends "10.1.0.1 10.2.0.1" "10.3.0.2 10.4.0.2" "- -"
	sends "10.8.0.1 10.9.0.1" "10.3.0.2 10.4.0.2" "- -"
	sends "10.8.0.1 10.8.1.1" "10.8.2.2" "-"
	sends "10.2.0.1" "10.5.0.2" "10.2.0.1"
	ips "$A" 'rule del table 5'
	check "the choice outlasts its rule" as a "$A" apply --diff "$TMP/hb.conf"
	sends "10.1.0.1 10.255.0.1" "10.255.0.2 10.1.0.2" "10.255.0.1 10.1.0.1"
	sends "10.255.0.1" "10.255.0.2 10.2.0.2" "10.255.0.1 -"
	sends "10.255.0.1" "10.2.0.2" "10.255.0.1"
}

test_routing_knows_better()
{
	cards 'addr add 10.0.0.1/24 dev eth0' 'addr add 203.0.113.1/24 dev eth0' \
		'addr add 192.0.2.1/32 dev lo' 'route add default via 203.0.113.254' \
		'route add 198.18.0.0/16 via 10.0.0.254'
	sends "10.0.0.1 203.0.113.1" "198.51.100.7" "203.0.113.1"
	sends "192.0.2.1" "198.18.0.2" "-"
	ips "$A" 'rule add from 10.0.0.1 prohibit'
	sends "10.0.0.1" "198.51.100.7" "-"
	sends "192.0.2.1" "198.51.100.7" "192.0.2.1"
	ips "$A" 'neigh replace 203.0.113.254 lladdr 02:00:00:00:00:09 dev eth0'
	refuse 0 "set Source=routing" hb "$A"
	conf Source=routing '[Node a]' Address=192.0.2.1 '[Node b]' Address=198.51.100.7
	start a "$A"
	check_eq Source=routing "$(peer "$A" b 'paths[0].local')" null
}

# The default route leads everywhere until the second network is there.
test_a_network_that_comes_late()
{
	cards 'addr add 10.0.0.1/24 dev eth0' 'route add default via 10.0.0.254'
	sends "10.0.0.1" "10.0.0.2 10.0.1.2" "10.0.0.1 -"
	sends "10.0.0.1 10.0.1.1" "10.0.0.2 10.0.1.2" "10.0.0.1 10.0.1.1"
	ips "$A" 'addr add 10.0.1.1/24 dev eth1'
	check "no difference" as a "$A" apply --diff "$TMP/hb.conf"
	ips "$A" 'addr flush dev eth0' 'addr flush dev eth1'
	check "none without any address" as a "$A" apply --diff "$TMP/hb.conf"
}

# prints_the_same HOST NS: what `hbctl config` prints is right, and changes nothing
prints_the_same()
{
	hb "$2" config | sed "s|/etc/hb/key|$TMP/key|" > "$TMP/printed"
	check "$(< "$TMP/printed")" as "$1" "$2" apply --diff "$TMP/printed"
}

test_a_device_that_comes_late()
{
	machines A B
	conf '[Node a]' Address=10.0.0.1%eth0 '[Node b]' Address=10.0.0.2%eth0
	start a "$A"
	check "the warning" has_line "$TMP/err" "hb.conf:6: there is no device 'eth0'"
	check "no difference" as a "$A" apply --diff "$TMP/hb.conf"
	prints_the_same a "$A"
	hb "$B" node set name b key-file "$TMP/key"
	refuse 6 "add the word wait-dev" hb "$B" peer add a addr 10.0.0.1%eth0
	refuse 0 "there is no device 'eth0'" hb "$B" peer add a addr 10.0.0.1%eth0 wait-dev
	refuse 0 "" hb "$B" path set a 10.0.0.1%eth0 addr 10.0.0.1%eth0 wait-dev local 10.0.0.2
	link "$A" eth0 1 "$B" eth0 2
	both_up
	check_eq local "$(peer "$B" a 'paths[0].local')" 10.0.0.2
	start a "$A"
	check_eq warnings "$(< "$TMP/err")" ""
}

# b and c share the address 10.0.0.2 of a gateway, which forwards two ports. It has no hairpin.
test_a_site_behind_one_address()
{
	local C G node
	machines A B C G
	link "$A" eth0 1 "$G" eth0 2
	link "$B" eth0 2 "$G" eth1 9 1
	link "$C" eth0 3 "$G" eth2 9 2
	ips "$B" 'route add default via 10.0.1.9'
	ips "$C" 'route add default via 10.0.2.9'
	in_ns "$G" sh -c 'echo 1 > /proc/sys/net/ipv4/ip_forward'
	in_ns "$G" nft 'table ip t {
		chain i { type filter hook prerouting priority -300
			iif eth0 udp dport 7702 ip daddr set 10.0.1.2 udp dport set 7694
			iif eth0 udp dport 7703 ip daddr set 10.0.2.3; }
		chain o { type filter hook postrouting priority 100
			oif eth0 ip saddr 10.0.1.2 udp sport set 7702
			oif eth0 ip saddr set 10.0.0.2; }; }'
	conf '[Node a]' Address=10.0.0.1 \
	     '[Node b]' Site=far Address=10.0.1.2 ExternalAddress=10.0.0.2 ExternalPort=7702 \
	     '[Node c]' Site=far Address=10.0.2.3 ExternalAddress=10.0.0.2 Port=7703
	start c "$C"
	start_both
	busywait all_up "$C"
	for node in "a $A" "b $B" "c $C"; do
		refuse 0 "HB OK - 2 of 2 peers up |" hb "${node#* }" check
		prints_the_same "${node% *}" "${node#* }"
	done
	check_eq "b sends from" "$(peer "$B" a 'paths[0].local')" 10.0.1.2
}

# Without NAT, the external address is on a card of its own.
test_an_external_address_on_this_machine()
{
	cards 'addr add 10.0.0.1/24 dev eth0' 'addr add 192.0.2.1/24 dev eth1' \
		'route add default via 192.0.2.254'
	conf '[Node a]' Site=one Address=10.0.0.1 ExternalAddress=192.0.2.1 \
	     '[Node b]' Site=one Address=10.0.0.2 '[Node c]' Address=198.51.100.3
	start a "$A"
	check_eq inside "$(peer "$A" b 'paths[0].local')" 10.0.0.1
	check_eq outside "$(peer "$A" c 'paths[0].local')" 192.0.2.1
}

test_host_names()
{
	local pair
	machines A
	for pair in "db-7 DB-7" "DB-7 db-7.example" "db-7.example DB-7"; do
		conf "[Node ${pair% *}]" Address=192.0.2.1 '[Node db-70]' Address=192.0.2.2
		refuse 3 "~ node ${pair% *}" as "${pair#* }" "$A" apply --diff "$TMP/hb.conf"
	done
	conf '[Node db.one]' Address=192.0.2.1 '[Node DB.two]' Address=192.0.2.2
	refuse 6 "fits several nodes: db.one, DB.two" as db "$A" apply "$TMP/hb.conf"
	conf '[Node 192.0.2.1]' Address=192.0.2.1
	refuse 6 "none is called" as 192.0.2.2 "$A" apply "$TMP/hb.conf"
}

need nft unshare
need_module
make_key
run_tests
