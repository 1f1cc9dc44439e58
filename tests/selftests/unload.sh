#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Peers, a namespace and the module end COUNT times each, while beats, timers, dumps and
# monitors are under way. Node a also has a hundred peers that never answer.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

COUNT=$(often 20 3 5)
# Beats are as frequent as the CPU allows. KASAN frees memory only while something else
# than softirqs runs, and a beat to a neighbour that does not answer takes long.
case ${HB_VEHICLE:-} in
*debug) EVERY_US=100000 ;;
*) EVERY_US=20000 ;;
esac

# load NS: a hundred peers at an address that does not answer
load()
{
	numbered 100 "peer-new name=s:p%s path=[ addr4=4:10.0.0.9 ] auth=u32:0 \
interval-us=u32:$EVERY_US" | in_ns "$1" genl - || fail "load"
}

# busy: a and b are up, and all kinds of readers are at work
busy()
{
	hb "$A" node set name a
	hb "$B" node set name b
	meet interval "${SLOW}ms" multiplier 250 auth none
	load "$A"
	read_on "$A" &
	reader=$!
}

# read_on NS: everything, until it can't be read
read_on()
{
	while "$HBCTL" -n "$1" -j -s > /dev/null 2>&1; do
		"$HBCTL" -n "$1" -j events > /dev/null 2>&1 || break
	done
}

test_peers()
{
	local i
	for ((i = 0; i < COUNT; i++)); do
		busy
		hb "$A" peer del all || fail "delete $i"
		wait_peer "$B" a state left reason goodbye || break
		kill $reader
		wait $reader
	done
}

# A new namespace is at the other end of b's cable each time.
test_namespaces()
{
	local i monitor
	for ((i = 0; i < COUNT; i++)); do
		busy
		listen "$A" "$TMP/monitor"
		monitor=$!
		# A process in a namespace would keep that.
		kill $monitor
		wait $monitor
		ip netns del "$A"
		wait_peer "$B" a state left reason namespace || break
		kill $reader 2> /dev/null
		wait $reader
		busywait unplugged "$B" || fail "A $i does not go" || break
		boot_ns "$A"
		link "$A" eth0 1 "$B" eth0 2
	done
}

test_module()
{
	local i monitor monitor2
	[[ -e ${HB_KO:-} ]] || skip "HB_KO does not name the module to load" || return
	for ((i = 0; i < COUNT; i++)); do
		busy
		load "$B"
		listen "$A" "$TMP/monitor"
		monitor=$!
		listen "$B" "$TMP/monitor2"
		monitor2=$!
		# A dump that is under way holds the module.
		unload_module || fail "rmmod $i" || break
		busywait grep -q unload "$TMP/monitor" || fail "the monitor misses the end"
		kill $monitor $monitor2 || fail "a monitor has ended with the module"
		wait $monitor $monitor2 $reader
		refuse 4 "module hb is not loaded" hb "$A" node show
		insmod "$HB_KO" || fail "insmod $i" || break
	done
	check_eq "peers after it all" "$(of_node "$A" peers)" 0
}

# As at the start there are two nodes without peers. A leak of one cycle's peers, or of a
# ring of events, is more than this allows.
test_memory()
{
	hb "$A" node set name a
	hb "$B" node set name b
	hb "$A" peer del all
	hb "$B" peer del all
	slowwait calm || fail "$(kernel_kb) kB, not $at_start"
	note "$at_start kB at the start, $(kernel_kb) kB at the end"
}

calm()
{
	(($(kernel_kb) < at_start + 1024 + COUNT * 64 + quarantine_kb))
}

need_module
setup_pair
load "$A" && load "$B"
hb "$A" peer del all
hb "$B" peer del all
at_start=$(kernel_kb)
# KASAN may hold back a 32nd of the memory. There kmemleak finds leaks.
quarantine_kb=0
[[ ${HB_VEHICLE:-} != *debug ]] ||
	quarantine_kb=$(awk '/^MemTotal:/ { print int($2 / 32) }' /proc/meminfo)
run_tests
