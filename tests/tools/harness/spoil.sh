#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Two of these tests fail on purpose, and leave a mess. tests/tools/harness/run copies this file to
# the selftests, and checks that the other tests pass.

# shellcheck source=tests/selftests/lib.sh
. "$(dirname "$0")/lib.sh"

spoil()
{
	silence "$A"
	setsid --fork sleep 4711
	touch /run/spoiled
	echo 0 > /sys/module/hb/parameters/gasp
}

is_clean()
{
	both_up
	check_not "a file" test -e /run/spoiled
	check_not "a process" pgrep -f "sleep 4711"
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
