#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Two of these tests fail on purpose, and leave a mess. tests/tools/harness/run copies this file to
# the selftests, and checks that the other tests pass.

# shellcheck source=tests/selftests/lib.sh
. "$(dirname "$0")/lib.sh"

# A PID namespace that ends slowly, like that of systemd. Its first process cannot end before
# `sleep 9.4711` does, because that is the parent of another process in the namespace.
start_namespace()
{
	local first
	setsid --fork unshare --pid --fork sleep 4712
	slowwait pgrep -xf "sleep 4712" > /dev/null
	first=$(pgrep -xf "sleep 4712")
	setsid --fork env -i nsenter --no-fork --pid --target "$first" \
		sh -c 'sleep 4713 & exec sleep 9.4711'
	slowwait pgrep -xf "sleep 9.4711" > /dev/null
}

spoil()
{
	silence "$A"
	start_namespace
	setsid --fork sleep 4711
	touch /run/spoiled
	echo 0 > /sys/module/hb/parameters/gasp
}

is_clean()
{
	both_up
	check_not "a file" test -e /run/spoiled
	check_not "a process" pgrep -f "sleep .*471"
	check_eq "a parameter" "$(< /sys/module/hb/parameters/gasp)" Y
}

test_fixture()
{
	meet auth none
}

test_fails()
{
	spoil
	fail "on purpose"
}

test_after_a_failure()
{
	is_clean
}

test_crashes()
{
	spoil
	kill -KILL $$
}

test_after_a_crash()
{
	is_clean
}

SETS_UP=fixture
need_module
setup_pair
run_tests
