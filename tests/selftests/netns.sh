#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Nodes in several namespaces have the same names, addresses and ports, and know nothing
# of each other. A namespace that ends says goodbye and leaves nothing behind.
#
#   +--------------------+           +--------------------+
#   | A   node a         |           | B   node b         |
#   |    10.0.0.1   eth0 +-----------+ eth0   10.0.0.2    |
#   |    10.0.1.1   eth1 +--.        +--------------------+
#   +--------------------+  |  +--------------------+
#                           '--+ eth0   10.0.1.2    |  comes and goes COUNT times
#                              |     node c         |
#   +--------------------+     +--------------------+
#   | A2  node a         |           +--------------------+
#   |    10.0.0.1   eth0 +-----------+ eth0   10.0.0.2    |
#   +--------------------+           | B2  node b         |
#                                    +--------------------+

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

COUNT=$(often 100 20 10)
timing=(interval 100ms multiplier $((10 * SLOW)) auth none)

test_twins_are_strangers()
{
	local before
	meet "${timing[@]}"
	check_eq "peers of the others" "$(of_node "$A2" peers)" 0
	check_eq "name of the others" "$(of_node "$A2" name)" null
	link "$A2" eth0 1 "$B2" eth0 2
	hb "$A2" node set name a
	hb "$B2" node set name b
	A=$A2 B=$B2 meet "${timing[@]}"
	check_peer "$A2" b id "$(peer "$A" b id)"
	check_not "the pairs share a session" \
		peer_has "$A2" b session "$(peer "$A" b session)"
	# A beat that the standby has overtaken is refused as a replay.
	before=$(drops "$B" rx_drop_replay)
	silence "$B2"
	wait_for "$A2" b down
	check_changes "$A" 0 "b>init added, b>up none"
	check_eq "refused there" "$(drops "$B" rx_drop_replay)" "$before"
	unsilence "$B2"
	wait_for "$A2" b up
}

# Without any rights but those over a namespace of one's own
test_owner_may_only_read()
{
	local tool=$TMP/hbctl said
	command -v setpriv unshare > /dev/null || skip "no setpriv here" || return
	chmod 755 "$TMP"
	install -m 755 "$(command -v "$HBCTL")" "$tool"
	nobody true 2> /dev/null || skip "no namespaces for users here" || return
	check "read" nobody "$tool" peer show
	check "listen" nobody "$tool" monitor --duration 10ms
	# The kernel refuses the request before the module sees it.
	said=$(nobody "$tool" node set name x 2>&1)
	[[ $? = 5 && $said = *"CAP_NET_ADMIN on the host, not in a user namespace" ]] ||
		fail "node set: $said"
}

nobody()
{
	setpriv --reuid 65534 --regid 65534 --clear-groups \
		unshare --user --map-root-user --net "$@"
}

# one_visit [SECONDS]: node c has no peers for so long, then meets a, and is gone again.
one_visit()
{
	local ns=hb-visitor-$$
	ip netns add "$ns" || fail "no namespace" || return
	link "$A" eth1 1 "$ns" eth0 2 1 &&
		pause "${1:-0}" &&
		hb "$ns" node set name c &&
		hb "$ns" peer add a addr 10.0.1.1 interval ${SLOW}ms multiplier 200 auth none
	ip netns del "$ns"
	busywait unplugged "$A" eth1
}

is_not_up()
{
	! peer_has "$1" "$2" state up
}

test_come_and_go()
{
	local i
	# The module looks at all namespaces once a second.
	one_visit 1.1
	hb "$A" peer add c addr 10.0.1.2 interval 10ms multiplier 50 auth none
	for ((i = 0; i < COUNT; i++)); do
		one_visit || fail "visit $i" || return
	done
	busywait is_not_up "$A" c || fail "c is still up"
	check_peer "$A2" b state up
	note "c: $(peer "$A" c ups) times up, $(peer "$A" c state)"
	hb "$A" peer del all
	slowwait few_namespaces || fail "namespaces: $(net_count), not $at_start"
}

# net_count: namespaces that something holds. Caches of CPUs count too, until the kernel
# is asked to shrink them.
net_count()
{
	[[ ! -w /sys/kernel/slab/net_namespace/shrink ]] ||
		echo 1 > /sys/kernel/slab/net_namespace/shrink
	awk '$1 == "net_namespace" { print $2 }' /proc/slabinfo
}

# A kernel without such a list has no count, which is 0 here.
few_namespaces()
{
	(($(net_count) <= at_start + COUNT / 2))
}

SETS_UP=twins_are_strangers
need_module
need_netem
setup_pair
setup_ns A2 B2
at_start=$(net_count)
run_tests
