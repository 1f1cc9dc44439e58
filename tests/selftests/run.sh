#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# run.sh [TEST...]: run test files one after another and print TAP: one line for each
# test function. The test files themselves print KTAP. Without a TEST, run TEST_PROGS of the
# Makefile. A TEST is a file of this folder, or of a folder in ../daemons or ../integrations.
# FILE=FUNCTION,... runs only these tests of the file.

cd "$(dirname "$0")" || exit
export PYTHONPATH=$PWD${PYTHONPATH:+:$PYTHONPATH}

tests=("$@")
[[ ${#tests[@]} -gt 0 ]] || mapfile -t tests < <(sed -n 's/^TEST_PROGS += //p' Makefile)

n=0 bad=0
# One of the files has to have each test of TESTS.
declare -A missing=()
for name in ${TESTS:-}; do
	missing[${name#test_}]=1
done
export HB_OTHER_FILES=${tests[1]:-}

# result ok|"not ok" WORDS...
result()
{
	echo "$1 $((++n)) $2"
	[[ $1 == ok ]] || bad=1 failed=1
}

# translate FILE: from the KTAP of one file, on stdin
translate()
{
	local line name
	while IFS= read -r line; do
		case $line in
		"KTAP version "*) ;;
		"1..0 # SKIP "*) planned=0 && result ok "$1 # SKIP ${line#*SKIP }" ;;
		1..*) planned=${line#1..} ;;
		"ok "* | "not ok "*)
			ran=$((ran + 1))
			name=${line#*ok * }
			unset 'missing[${name%% \# SKIP*}]'
			result "${line%%ok *}ok" "$1: ${line#*ok * }"
			;;
		"#"*) echo "$line" ;;
		*) echo "# $line" ;;
		esac
	done
}

echo "TAP version 13"
for file in "${tests[@]}"; do
	start=$SECONDS planned='?' ran=0 failed=0 reason='' some=()
	if [[ $file == *=* ]]; then
		functions=${file#*=} file=${file%%=*}
		some=(env "TESTS=${functions//,/ }" HB_OTHER_FILES=)
	fi
	path=$file
	[[ -e $path ]] || path=$(compgen -G "../daemons/*/$file") ||
		path=$(compgen -G "../integrations/*/$file") || path=$file
	translate "$file" < <("${some[@]}" ./isolate.sh "./$path" 2>&1 < /dev/null)
	wait $!
	code=$?
	[[ $ran == "$planned" ]] || reason="$ran of $planned tests ran"
	case $code in
	0 | 4) ;;
	*) [[ $failed == 1 && ! $reason ]] || reason="exit code $code, $ran of $planned tests ran" ;;
	esac
	[[ ! $reason ]] || result "not ok" "- $file: $reason"
	echo "# $file took $((SECONDS - start)) s"
done
for name in "${!missing[@]}"; do
	result "not ok" "- no test $name has run"
done
echo "1..$n"
exit $bad
