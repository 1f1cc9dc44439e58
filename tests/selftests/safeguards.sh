#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Where a safeguard relies on the inner behaviour of the kernel. Unlike fences.py, processes.py and
# floating.py, this needs only hbctl. The nodes a, b and c share a bridge in S, where the client is.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

CGROUPS=$TMP/cgroups
SLICE=hb-safeguards.slice

setup_group()
{
	local space n=0
	mkdir "$CGROUPS"
	mount -t cgroup2 none "$CGROUPS" || skip_all "there are no cgroups here"
	defer umount "$CGROUPS"
	mkdir -p "$CGROUPS"/{"$SLICE/below",hb-box/"$SLICE"}
	defer rmdir "$CGROUPS"/{"$SLICE"{/below,},hb-box{/"$SLICE",}}
	printf '%s\n' '[Cluster]' "Key=$TMP/key" Interval=50ms '[Node a]' Address=10.0.0.1 '[Node b]' \
		Address=10.0.0.2 '[Node c]' Address=10.0.0.3 '[Group db]' 'Nodes=a b c' \
		"Fence=cgroup $SLICE" > "$TMP/hb.conf"
	setup_ns S A B C
	ip -n "$S" link add br0 up type bridge || skip_all "there is no bridge here"
	for space in "$A" "$B" "$C"; do
		ip -n "$S" link add "port$((++n))" up master br0 type veth peer name eth0 netns "$space"
		plug "$space" eth0 $n 0
		hb "$space" apply "$TMP/hb.conf" > /dev/null
	done
	wait_for "$A" b up
	wait_for "$A" c up
	defer hb "$A" lease db release
}

# inside CGROUP COMMAND...
# shellcheck disable=SC2016 # the inner shell expands
inside()
{
	sh -c 'echo 0 > "$1/cgroup.procs"; shift; exec "$@"' sh "$CGROUPS/$1" "${@:2}"
}

test_a_container_cannot_fence_its_host()
{
	busywait hb "$A" lease db request 1 2> /dev/null
	hb "$A" lease db release
	refuse 6 "does not exist" inside hb-box "$(type -P unshare)" --cgroup \
		"$HBCTL" -n "$A" lease db request 2
	refuse 5 "PID namespace" unshare --pid --fork "$HBCTL" -n "$A" lease db request 3
}

test_the_fence_kills_before_the_takeover()
{
	local victim other
	busywait hb "$A" lease db request 4
	inside "$SLICE/below" sleep 1d &
	victim=$!
	background "$TMP/other" sleep 1d
	other=$!
	busywait grep -q . "$CGROUPS/$SLICE/below/cgroup.procs"
	sleep 1
	ip -n "$S" link set port1 nomaster
	check "takeover" hb "$B" wait takeover a --timeout 1m
	check_eq "processes" "$(< "$CGROUPS/$SLICE/below/cgroup.procs")" "" || return
	wait $victim
	check_eq "its end" $? 137
	check "another process" kill -0 $other
	refuse 126 "Operation canceled" inside "$SLICE" /bin/true
	hb "$A" lease db release
	check "a program after the release" inside "$SLICE" /bin/true
	ip -n "$S" link set port1 master br0
}

test_the_end_of_a_process_is_reported()
{
	hb "$C" service add worker
	background "$TMP/worker" "$HBCTL" -n "$C" service run worker -- sleep 1d
	check "up" hb "$B" service wait worker state up --timeout 1m
	kill -KILL $!
	check "exited" hb "$B" service wait worker state exited --timeout 1m
}

# answers ADDRESS: a closed port of this address refuses the client
answers()
{
	[[ $(in_ns "$S" timeout 2 bash -c ": < /dev/tcp/$1/9" 2>&1) == *refused* ]]
}

has_the_address()
{
	[[ $(ip -n "$1" addr show to 10.0.0.100) ]]
}

add_address()
{
	local space
	! grep -q web "$TMP/hb.conf" || return 0
	printf '%s\n' '[Group web]' 'Nodes=a b c' Address=10.0.0.100/24 'Holders=a b' >> "$TMP/hb.conf"
	ip -n "$S" addr add 10.0.0.99/24 dev br0
	for space in "$A" "$B" "$C"; do
		check apply hb "$space" apply "$TMP/hb.conf" > /dev/null || return
	done
}

lacks_the_address()
{
	! has_the_address "$1"
}

test_the_address_moves()
{
	add_address || return
	slowwait hb "$A" move web a 2> /dev/null
	busywait answers 10.0.0.100
	ip -n "$S" link set port1 nomaster
	busywait has_the_address "$B"
	busywait answers 10.0.0.100
	busywait lacks_the_address "$A"
	ip -n "$S" link set port1 master br0
}

# hb removes an address, but not a local route. So only the gate keeps c from answering.
test_the_gate_silences_the_address()
{
	local card
	add_address || return
	ip -n "$C" route add local 10.0.0.100/31 dev eth0
	ip -n "$S" link set port1 nomaster
	ip -n "$S" link set port2 nomaster
	ip -n "$S" neigh flush dev br0
	busywait answers 10.0.0.101
	check_not "an answer" answers 10.0.0.100
	check_not "an answer to ARP" grep -q lladdr <(ip -n "$S" neigh show 10.0.0.100)
	read -r _ _ _ _ card _ < <(ip -n "$S" neigh show 10.0.0.101)
	check "the card" ip -n "$S" neigh replace 10.0.0.100 lladdr "$card" dev br0
	check_not "an answer without ARP" answers 10.0.0.100
	ip -n "$S" link set port1 master br0
	ip -n "$S" link set port2 master br0
}

need_module
need unshare
make_key
setup_group
run_tests
