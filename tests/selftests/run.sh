#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# run.sh [TEST...]: run test files one after another and print TAP: one line for each
# test function. The test files themselves print KTAP. A file that takes longer than
# the timeout in `settings`, or TIMEOUT, has failed.

cd "$(dirname "$0")" || exit
. ./settings
timeout=${TIMEOUT:-$timeout}

tests=("$@")
[[ ${#tests[@]} -gt 0 ]] || tests=(basic.sh ipv6.sh neigh.sh netns.sh auth.sh replay.sh
	restart.sh timing.sh damping.sh maintenance.sh verdict.sh hop.sh storm.sh flood.sh
	lives.py cards.py paths.py silence.py settings.py refusals.py changes.py replies.py services.py
	processes.py packets.py dumps.py tool.sh libhb.sh top.py goodbye.sh events.sh
	groups.py fences.py trace.sh memory.sh shortage.sh faults.py fuzz.py
	unload.sh races.sh)

n=0 bad=0

# result ok|"not ok" WORDS...
result()
{
	echo "$1 $((++n)) $2"
	[[ $1 == ok ]] || bad=1 failed=1
}

# translate FILE: from the KTAP of one file, on stdin
translate()
{
	local line
	while IFS= read -r line; do
		case $line in
		"KTAP version "*) ;;
		"1..0 # SKIP "*) planned=0 && result ok "$1 # SKIP ${line#*SKIP }" ;;
		1..*) planned=${line#1..} ;;
		"ok "* | "not ok "*)
			ran=$((ran + 1))
			result "${line%%ok *}ok" "$1: ${line#*ok * }"
			;;
		"#"*) echo "$line" ;;
		*) echo "# $line" ;;
		esac
	done
}

# contain FILE: a process that a failed test leaves behind would keep the output open.
contain()
{
	local group code
	group=$(mktemp)
	(echo $BASHPID > "$group" && exec timeout --kill-after 30 "${timeout:?}" "./$1")
	code=$?
	kill -KILL -- "-$(< "$group")" 2> /dev/null
	rm "$group"
	return $code
}

echo "TAP version 13"
for file in "${tests[@]}"; do
	start=$SECONDS planned='?' ran=0 failed=0 reason=
	translate "$file" < <(contain "$file" 2>&1 < /dev/null)
	wait $!
	code=$?
	[[ $ran == "$planned" ]] || reason="$ran of $planned tests ran"
	case $code in
	0 | 4) ;;
	124) reason="timeout after $timeout s" ;;
	*) [[ $failed == 1 && ! $reason ]] || reason="exit code $code, $ran of $planned tests ran" ;;
	esac
	[[ ! $reason ]] || result "not ok" "$file: $reason"
	echo "# $file took $((SECONDS - start)) s"
done
echo "1..$n"
exit $bad
