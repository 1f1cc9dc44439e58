#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The examples for programmers, in C, C++ and Python, see a node die and return.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

# expect LINE...: each program prints this
expect()
{
	printed follow "b is up" "$@"
	printed follow++ "b is up" "$@"
	printed follow.py "b is up, reason: none" "${@/ now/}"
}

# follow_in_python FILE: $! is its number
follow_in_python()
{
	background "$TMP/$1" env LD_LIBRARY_PATH="$O/libhb/usr/lib" nsenter --net="/run/netns/$A" \
		/usr/bin/python3 "$ROOT/hbctl/libhb/examples/follow.py"
}

# printed PROGRAM LINE...: nothing else
printed()
{
	busywait content_is "$TMP/$1" "$(printf '%s\n' "${@:2}")" || fail "$1: $(< "$TMP/$1")"
}

content_is()
{
	[[ $(< "$1") == "$2" ]]
}

test_a_peer_dies_and_returns()
{
	background "$TMP/follow" nsenter --net="/run/netns/$A" follow
	background "$TMP/follow++" nsenter --net="/run/netns/$A" follow++
	follow_in_python follow.py
	expect
	silence "$B"
	expect "b is now down, reason: timeout"
	unsilence "$B"
	expect "b is now down, reason: timeout" "b is now up, reason: none"
}

test_a_process_reports_and_sees_services()
{
	local pid first=("worker on a is up" "pg on b is stopped")
	hb "$A" service add worker detect 1s
	hb "$B" service add pg
	hb "$A" service wait pg state stopped
	nsenter --net="/run/netns/$A" serve > "$TMP/serve" &
	pid=$!
	printed serve "${first[@]}"
	sleep 2
	hb "$B" service run pg -- false
	printed serve "${first[@]}" "pg on b is now up, reason: none" \
		"pg on b is now exited, reason: error"
	hb "$A" service del worker
	wait $pid && fail "the process reports for a deleted service"
	return 0
}

# toggle N: 2 * N events of the peer c
toggle()
{
	numbered "$1" $'peer-set name=s:c enabled=u32:1\npeer-set name=s:c enabled=u32:0' |
		in_ns "$A" genl - > /dev/null
}

# A socket that has dropped a message takes none until its program has read all others.
# shellcheck disable=SC2016 # for awk
fill_socket()
{
	toggle 500
	in_ns "$A" awk -v "pid=$1" 'NR > 1 && $3 % 4194304 == pid && $9 { full = 1 } END { exit !full }' \
		/proc/net/netlink
}

test_python_learns_of_a_death_among_lost_events()
{
	local pid
	meet
	hb "$A" peer add c addr 10.0.0.3
	follow_in_python lost
	pid=$!
	busywait has_line "$TMP/lost" "b is up"
	kill -STOP $pid
	busywait fill_socket $pid
	silence "$B"
	wait_for "$A" b down
	toggle 4200
	check_eq "what the kernel still has of b" "$(hb "$A" -j events |
		jq -c "$UNSTALLED"' | map(select(.peer == "b"))')" "[]"
	kill -CONT $pid
	busywait has_line "$TMP/lost" "b is down, reason: timeout"
	unsilence "$B"
	hb "$A" peer del c
}

# The last test, as it unloads the module
test_the_module_is_unloaded()
{
	meet
	follow_in_python reload
	printed reload "b is up, reason: none"
	background "$TMP/follow" nsenter --net="/run/netns/$A" follow
	printed follow "b is up"
	unload_module || fail "the module is in use"
	busywait content_is "$TMP/follow.err" "module hb was unloaded" ||
		fail "$(< "$TMP/follow.err")"
	busywait has_line "$TMP/reload.err" "no state is known"
	busywait has_line "$TMP/reload" "b is unknown, reason: unloaded"
	need_module
	busywait has_line "$TMP/reload" "b is unknown, reason: removed"
	hb "$A" node set name a "${node_key[@]}"
	hb "$B" node set name b "${node_key[@]}"
	meet
	silence "$B"
	busywait has_line "$TMP/reload" "b is down, reason: timeout"
}

need_module
make_key
setup_pair
meet
run_tests
