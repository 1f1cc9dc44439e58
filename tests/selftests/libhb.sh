#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The examples for programmers, in C, C++ and Python, see a node die and return.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

# expect LINE...: each program prints this. The one in Python knows no first state.
expect()
{
	printed follow "b is up" "$@"
	printed follow++ "b is up" "$@"
	printed follow.py "Waiting for changes" "${@%%,*}"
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
	background "$TMP/follow.py" nsenter --net="/run/netns/$A" \
		/usr/bin/python3 "$ROOT/hbctl/libhb/examples/follow.py"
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

# The last test, as it unloads the module
test_the_module_is_unloaded()
{
	background "$TMP/follow" nsenter --net="/run/netns/$A" follow
	printed follow "b is up"
	unload_module || fail "the module is in use"
	busywait content_is "$TMP/follow.err" "module hb was unloaded" ||
		fail "$(< "$TMP/follow.err")"
}

need_module
make_key
setup_pair
meet
run_tests
