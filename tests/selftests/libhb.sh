#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The examples for programmers, in C and C++, see a node die and return.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

# expect LINE...: each program prints this
expect()
{
	printed follow "b is up" "$@"
	printed follow++ "b is up" "$@"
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
	expect
	silence "$B"
	expect "b is now down, reason: timeout"
	unsilence "$B"
	expect "b is now down, reason: timeout" "b is now up, reason: none"
}

test_a_process_reports_and_sees_services()
{
	local pid
	hb "$A" service add worker detect 1s
	nsenter --net="/run/netns/$A" serve > "$TMP/serve" &
	pid=$!
	printed serve "worker on a is up"
	sleep 2
	hb "$B" service add worker
	printed serve "worker on a is up" "worker on a is up" "worker on b is down"
	hb "$A" service del worker
	wait $pid && fail "the process reports for a deleted service"
	return 0
}

# The last test, as it unloads the module
test_the_module_is_unloaded()
{
	meet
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
