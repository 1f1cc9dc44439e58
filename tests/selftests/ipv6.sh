#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# IPv6 addresses, global and link-local; IPv6 one way and IPv4 the other; and the device
# that a peer is bound to.
#
#   +------------------------+           +------------------------+
#   | A   node a             |           | B   node b             |
#   |     10.0.0.1, fd00::1  |           |     10.0.0.2, fd00::2  |
#   |     fe80::a       eth0 +-----------+ eth0       fe80::b     |
#   |     10.0.1.1      eth1 +-----------+ eth1       10.0.1.2    |
#   +------------------------+           +------------------------+

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

# meet_at ADDR-OF-B ADDR-OF-A WORDS...
meet_at()
{
	AT_B=$1 AT_A=$2 meet interval 100ms "${@:3}"
}

# stay_apart NS ADDR-OF-B ADDR-OF-A WORDS...: the node in NS refuses the other's address
stay_apart()
{
	local before
	before=$(stat "$1" rx_drop_address)
	AT_B=$2 AT_A=$3 watch_each_other interval 100ms "${@:4}"
	wait_stat "$1" rx_drop_address -gt $((before + 5))
	check_peer "$A" b state init
	check_peer "$B" a state init
}

test_global()
{
	meet_at fd00:0::2 fd00:0::1 auth none
	check_eq "address" "$(peer "$A" b paths[0].addr)" fd00::2
	check_eq "drops for the address" "$(stat "$A" rx_drop_address)" 0
	silence "$B"
	wait_for "$A" b down
	unsilence "$B"
	both_up
}

# Switches and queues prefer network control, and a receiver can demand a neighbour.
test_headers()
{
	ip netns exec "$B" nft "table inet strict { chain c { type filter hook input priority 0;
		ip dscp cs6 ip ttl 255 ip frag-off 0x4000 accept;
		ip6 dscp cs6 ip6 hoplimit 255 accept;
		udp dport 7694 drop; };
		chain out { type filter hook output priority 0;
		udp dport 7694 meta priority != 0:7 drop; }; }" || fail "no filter"
	meet_at fd00:0::2 fd00:0::1 auth none
	hb "$A" peer del all
	hb "$B" peer del all
	meet_at 10.0.0.2 10.0.0.1 auth none
	ip netns exec "$B" nft delete table inet strict
}

test_link_local()
{
	meet_at fe80::b%eth0 "fe80::a dev eth0" auth none
	check_eq "device" "$(peer "$A" b paths[0].dev)" eth0
	refuse 1 "a link-local address needs a device" \
		hb "$A" peer add c addr fe80::b auth none
	refuse 6 "eth9" hb "$A" peer add c addr fe80::b%eth9 auth none
}

test_mixed()
{
	stay_apart "$A" fd00:0::2 10.0.0.1 auth none
	# With a key the address that a packet comes from does not matter.
	meet_at fd00:0::2 10.0.0.1
}

test_other_address()
{
	stay_apart "$A" fd00:0::9 fd00:0::1 auth none
}

# a sends from eth0, where b is, but b accepts a's packets from eth1 only.
test_device_has_to_match()
{
	stay_apart "$B" 10.0.0.2 "10.0.0.1 dev eth1"
	hb "$B" peer set a addr 10.0.0.1 dev eth0
	both_up
	# The order of the words does not matter.
	hb "$B" peer set a dev eth1 addr 10.0.0.1
	check_eq "device" "$(peer "$B" a 'paths[0].dev')" eth1
}

test_device_is_used()
{
	meet_at "10.0.1.2 dev eth1" "10.0.1.1 dev eth1" auth none
	silence "$B" eth0
	silence "$B" eth1
	wait_for "$A" b down
	unsilence "$B" eth1
	wait_for "$A" b up
	unsilence "$B" eth0
}

test_addresses_refused()
{
	local address
	for address in :: ff02::1%eth0 ::ffff:10.0.0.2; do
		refuse 1 "not an IPv6 unicast address" \
			hb "$A" peer add c addr "$address" auth none
	done
	for address in 0.0.0.0 224.0.0.1 255.255.255.255; do
		refuse 1 "not a unicast address" \
			hb "$A" peer add c addr "$address" auth none
	done
}

need_module
need_netem
[[ -d /proc/sys/net/ipv6 ]] || skip_all "this kernel has no IPv6"
make_key
setup_pair
link "$A" eth1 1 "$B" eth1 2 1
ip -n "$A" addr add fe80::a/64 dev eth0 nodad
ip -n "$B" addr add fe80::b/64 dev eth0 nodad
run_tests
