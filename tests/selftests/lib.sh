# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Fixtures for shell tests. A test file sources this file, defines functions that are
# named test_..., and ends with run_tests, which runs these functions in their order.
# A function reports failures through check_eq and its kin, and goes on. `skip REASON
# || return` skips a function. An unknown command and a wait that times out are failures
# too, also in a subshell. TESTS="NAME..." runs only these functions. Commands
# that were passed to defer run when the file ends. After a failure, isolate.sh starts the
# file again with the next function, so no function may need an earlier one, unless SETS_UP
# names that one. Most tests use this pair of nodes:
#
#   +-------------------+           +-------------------+
#   | A   node a        |           | B   node b        |
#   |     10.0.0.1 eth0 +-----------+ eth0 10.0.0.2     |
#   +-------------------+           +-------------------+

HERE=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
[[ ${HB_PROGRESS:-} || ! $0 -ef $HERE/${0##*/} ]] || exec "$HERE/isolate.sh" "$HERE/${0##*/}" "$@"
TMP=$(mktemp -d)
# An installed copy has the files of the project that the tests read.
ROOT=$HERE/source
[[ -d $ROOT ]] || ROOT=$HERE/../..
: "${O:=$ROOT/build/selftests}"
[[ -d $O ]] || O=$HERE
PATH=$O:$PATH
KSFT_SKIP=4

# Detection times are longer by the factor SLOW where the host may stop a CPU for long.
# In virtual time the host stops no CPU.
case ${HB_ICOUNT:+virtual}${KSFT_MACHINE_SLOW:-}${HB_VEHICLE:-} in
virtual*) SLOW=1 WAIT=${WAIT:-300} ;;
*yes* | *qemu* | *debug*) SLOW=5 ;;
*) SLOW=1 ;;
esac

# The longest time to wait for something that has to happen, in seconds
: "${WAIT:=$((60 * SLOW))}"
# All waits end shortly before the time that isolate.sh gives the file.
LAST_WAIT=$((${HB_TIME_LIMIT:-1000000} * 97 / 100))

# jq 1.6 needs 0.35 s of virtual time to start, gojq a hundredth of that.
! command -v gojq > /dev/null || jq() { gojq "$@"; }

# often FULL FEW [FEWER]: a number of repetitions: FULL, or FEW in QEMU, or FEWER in a
# kernel with many checks. FULL=1 asks for FULL everywhere, COUNT for another number.
often()
{
	case ${FULL:-no}${HB_VEHICLE:-} in
	no*debug | no*san) echo "${COUNT:-${3:-$2}}" ;;
	noqemu*) echo "${COUNT:-$2}" ;;
	*) echo "${COUNT:-$1}" ;;
	esac
}

deferred=()
spaces=()
failed=0

# defer COMMAND...: run it when the file ends, the last one first
defer()
{
	deferred+=("$(printf '%q ' "$@")")
}

undo()
{
	local i
	# A function in the background inherits this trap.
	[[ $BASHPID -eq $$ ]] || return
	# A test that ends the file leaves the reason in its log.
	[[ ! -s $TMP/log ]] || sed 's/^/# /' "$TMP/log" >&"$results"
	exec > /dev/null 2>&1
	for ((i = ${#deferred[@]} - 1; i >= 0; i--)); do
		eval "${deferred[i]}"
	done
	rm -rf "$TMP"
}
exec {results}>&1
trap undo EXIT
trap 'exit 1' TERM INT

skip_all()
{
	echo "KTAP version 1"
	echo "1..0 # SKIP $*"
	exit $KSFT_SKIP
}

need()
{
	local program
	for program; do
		command -v "$program" > /dev/null ||
			skip_all "there is no $program here"
	done
}

need_module()
{
	[[ $EUID -eq 0 ]] || skip_all "only root may do this"
	need ip tc jq fakepeer genl replay
	HBCTL=${HBCTL:-$(command -v hbctl)}
	[[ $HBCTL ]] || HBCTL=$ROOT/build/hbctl/hbctl
	[[ -x $HBCTL ]] || skip_all "there is no hbctl here"
	[[ ! -d /sys/module/hb ]] || return 0
	[[ ! ${HB_KO:-} ]] || ! insmod "$HB_KO" || return 0
	modprobe hb 2> /dev/null ||
		skip_all "module hb is not loaded, HB_KO does not name it"
}

# helper_module NAME: prints the file of a module from tests/selftests/modules
helper_module()
{
	local ko=${HB_KO%/kmod/hb.ko}/tests/selftests/modules/$1.ko
	[[ -e $ko ]] || ko=${HB_KO%/hb.ko}/$1.ko
	[[ -e $ko ]] || ko=$HERE/modules/$1.ko
	[[ -e $ko ]] && echo "$ko"
}

# The module hb_stall stops CPUs.
load_stall()
{
	insmod "$(helper_module hb_stall)" || skip_all "hb_stall.ko is missing, or is refused"
	defer rmmod hb_stall
}

# meet_on_cpu0 WORDS...: as meet, with all timers on CPU 0
meet_on_cpu0()
{
	taskset -p 1 $$ > /dev/null
	meet "$@"
	taskset -pc "$(< /sys/devices/system/cpu/online)" $$ > /dev/null
}

# steer NS DEV MASK: which CPUs process the packets that arrive there; 0 for no change
steer()
{
	ip netns exec "$1" sh -c "echo $3 > /sys/class/net/$2/queues/rx-0/rps_cpus"
}

# kernel_lacks WORD: see COMPAT_LACKS in kmod/compat.h
kernel_lacks()
{
	grep -qsw "$1" /sys/module/hb/parameters/lacks
}

unload_module()
{
	busywait rmmod hb 2> /dev/null
}

## Results

# note WORDS...: a comment in the output, whatever the result
note()
{
	echo "NOTE: $*"
}

# A subshell cannot set the variable, and its output may go anywhere, so there is also a file.
fail()
{
	echo "FAILED: $*" >> "$TMP/failures"
	echo "FAILED: $*"
	failed=1
	return 1
}

command_not_found_handle()
{
	fail "there is no command $1" >&2
	return 127
}

# check WHAT COMMAND...: the command succeeds
check()
{
	"${@:2}" || fail "$1: ${*:2}"
}

check_not()
{
	local code=0
	"${@:2}" || code=$?
	# Bash returns these two if it cannot start a program.
	[[ $code != @(0|126|127) ]] || fail "$1: ${*:2}"
}

# check_eq WHAT VALUE EXPECTED
check_eq()
{
	[[ $2 == "$3" ]] || fail "$1: '$2', not '$3'"
}

# check_num WHAT VALUE -eq|-ge|... VALUE
check_num()
{
	test "$2" "$3" "$4" || fail "$1: $2 $3 $4 is not so"
}

skip()
{
	skipped=$*
	return $KSFT_SKIP
}

run_one()
{
	local name=$1 line ran=0
	failed=0 skipped=
	{ ran=1; "$name"; } > "$TMP/log" 2>&1
	((ran)) || fail "$TMP/log can't be written"
	# This also has the failures of the set-up before the first test.
	if [[ -s $TMP/failures ]]; then
		failed=1
		grep -vxFf "$TMP/log" "$TMP/failures" > "$TMP/unseen"
		cat "$TMP/unseen" >> "$TMP/log"
		: > "$TMP/failures"
	fi
	((!failed)) || explain >> "$TMP/log" 2>&1
	while IFS= read -r line; do
		if ((failed)); then
			echo "# $line"
		elif [[ $line == "NOTE: "* ]]; then
			echo "# ${line#NOTE: }"
		fi
	done < "$TMP/log"
	: > "$TMP/log"
	name=${name#test_}
	if ((failed)); then
		echo "not ok $2 $name"
		bad=1
	else
		echo "ok $2 $name${skipped:+ # SKIP $skipped}"
	fi
	[[ $skipped ]] || all_skipped=0
}

# The state of all nodes, printed after a failure
explain()
{
	local ns
	for ns in "${spaces[@]}"; do
		[[ -e /run/netns/$ns ]] || continue
		echo "--- $ns"
		"$HBCTL" -n "$ns" peer show -d | head -n 40
		"$HBCTL" -n "$ns" events | tail -n 12
		"$HBCTL" -n "$ns" stats | grep -v ': 0$'
	done
}

# progress NUMBER [NAME]: for isolate.sh
progress()
{
	[[ ! ${HB_PROGRESS:-} ]] || echo "$1 ${#tests[@]} ${2:-}" > "$HB_PROGRESS"
}

run_tests()
{
	local n=0 name bad=0 all_skipped=1 tests
	local all=${ALL_TESTS:-$(sed -n 's/^test_\([a-z0-9_]*\)()$/\1/p' "$0")}
	tests=()
	for name in ${TESTS:-$all}; do
		if [[ " ${all//[[:space:]]/ } " == *" ${name#test_} "* ]]; then
			tests+=("$name")
		elif [[ ! ${HB_OTHER_FILES:-} ]]; then
			printf 'KTAP version 1\n1..1\nnot ok 1 - there is no test %s\n' "$name"
			return 1
		fi
	done
	((${HB_FIRST:-1} > 1)) || printf 'KTAP version 1\n1..%d\n' ${#tests[@]}
	for name in "${tests[@]}"; do
		! declare -F "test_$name" > /dev/null || name=test_$name
		if ((++n < ${HB_FIRST:-1})); then
			[[ " ${SETS_UP:-} " != *" ${name#test_} "* ]] || "$name" > /dev/null 2>&1
			continue
		fi
		progress $n "${name#test_}"
		run_one "$name" $n
		progress $((n + 1))
		[[ ! ${HB_PROGRESS:-} || $bad${ALONE:-} == 0 ]] || break
	done
	((!bad)) || return 1
	((!all_skipped)) || return $KSFT_SKIP
}

## Waiting

# pause reads from this descriptor, which never has data.
exec {idle}<> <(:)

# pause SECONDS: sleep without a process
pause()
{
	read -rt "$1" -u "$idle" || :
}

pause_ms()
{
	local seconds
	printf -v seconds %d.%03d $(($1 / 1000)) $(($1 % 1000))
	pause "$seconds"
}

# busywait COMMAND...: until it succeeds, or else the test fails. The pauses grow: each
# question costs CPU time. A wait ends before the time limit of its file, so that the test can
# still say what it has waited for.
busywait()
{
	local began=$SECONDS ms=5
	until "$@"; do
		((SECONDS < began + WAIT && SECONDS < LAST_WAIT)) ||
			fail "no success within $((SECONDS - began)) s: $*" || return
		pause_ms $((ms = ms < 300 ? ms * 2 : ms))
	done
}

# slowwait COMMAND...: the same for three times as long
slowwait()
{
	WAIT=$((3 * WAIT)) busywait "$@"
}

## Namespaces and links

# setup_ns VARIABLE...: a namespace each, named in the variable
setup_ns()
{
	local variable space
	for variable; do
		space=hb-${variable,,}-$RANDOM$RANDOM
		boot_ns "$space" || return
		spaces+=("$space")
		defer ip netns del "$space"
		printf -v "$variable" %s "$space"
	done
}

boot_ns()
{
	ip netns add "$1" && ip -n "$1" link set lo up
}

# link NS1 DEV1 N1 NS2 DEV2 N2 [NET]: a cable; the ends have the addresses
# 10.0.NET.N and fd00:NET::N, and MAC addresses that are the same every time
link()
{
	local net=${7:-0}
	ip link add "$2" netns "$1" address "02:00:00:00:$net:$3" type veth \
		peer name "$5" netns "$4" address "02:00:00:00:$net:$6" || return
	plug "$1" "$2" "$3" "$net" && plug "$4" "$5" "$6" "$net"
}

# plug NS DEV N NET: addresses for one end. A kernel without IPv6 refuses one of them.
plug()
{
	ip -n "$1" -force -batch - 2> /dev/null <<- EOF
		addr add fd00:$4::$3/64 dev $2 nodad
		addr add 10.0.$4.$3/24 dev $2
		link set $2 up
	EOF
	:
}

node_key=()

# make_key: the nodes that are made after this have the key in $TMP/key
make_key()
{
	"$HBCTL" key generate "$TMP/key" || skip_all "hbctl generates no key"
	node_key=(key-file "$TMP/key")
}

# Namespaces A and B with nodes a and b, as above
setup_pair()
{
	setup_ns A B
	link "$A" eth0 1 "$B" eth0 2
	hb "$A" node set name a "${node_key[@]}"
	hb "$B" node set name b "${node_key[@]}"
}

# boot_b: B is back after kill_node, without peers
boot_b()
{
	boot_ns "$B" && link "$A" eth0 1 "$B" eth0 2 &&
		hb "$B" node set name b "${node_key[@]}"
}

# silence NS [DEV]: the device sends nothing any more, not even a goodbye
silence()
{
	tc -n "$1" qdisc replace dev "${2:-eth0}" root netem loss 100%
}

unsilence()
{
	tc -n "$1" qdisc del dev "${2:-eth0}" root
}

# unplugged NS [DEV]: the device has gone with the other end of its cable
unplugged()
{
	! ip -n "$1" link show "${2:-eth0}" > /dev/null 2>&1
}

# kill_node NS OTHER: a namespace ends without a goodbye, its cable to OTHER too
kill_node()
{
	silence "$1"
	ip netns del "$1"
	busywait unplugged "$2"
}

# receive_in_thread NS 0|1: whether the veth there does; fails where it can't
receive_in_thread()
{
	in_ns "$1" ethtool -K eth0 gro on &&
		ip netns exec "$1" sh -c "echo $2 > /sys/class/net/eth0/threaded"
}

need_netem()
{
	unshare --net tc qdisc add dev lo root netem 2> /dev/null ||
		skip_all "there is no sch_netem here"
}

# kernel_kb: memory that the kernel has allocated for itself
kernel_kb()
{
	awk '/^(Slab|Percpu|VmallocUsed):/ { n += $2 } END { print n }' \
		/proc/meminfo
}

# in_ns NS COMMAND...: in its network, with the files of this one
in_ns()
{
	nsenter --net="/run/netns/$1" "${@:2}"
}

## Nodes

# hb NS WORDS...: hbctl in a namespace
hb()
{
	"$HBCTL" -n "$@"
}

# watch_each_other WORDS...: a and b forget their peers and add each other, with short
# detection times unless the words say. AT_B and AT_A replace the addresses, and may have
# more words for one side.
# shellcheck disable=SC2086 # words
watch_each_other()
{
	[[ " $* " == *" interval "* ]] || set -- interval 10ms "$@"
	[[ " $* " == *" multiplier "* ]] || set -- multiplier 3 "$@"
	hb "$A" peer del all
	hb "$B" peer del all
	hb "$A" peer add b addr ${AT_B:-10.0.0.2} "$@" || fail "add b"
	hb "$B" peer add a addr ${AT_A:-10.0.0.1} "$@" || fail "add a"
}

both_up()
{
	wait_for "$A" b up
	wait_for "$B" a up
}

# meet WORDS...: a and b are up in a new session. $since is a's next event.
# shellcheck disable=SC2034 # for those who source this
meet()
{
	watch_each_other "$@"
	both_up
	since=$(next_event "$A")
}

# Values that tests ask for often are found without jq: each process costs CPU time.

# find_member JSON KEY: sets $found to the first value of that name, null if there
# is none; not for arrays and objects
find_member()
{
	local pattern="\"$2\":(\"([^\"]*)\"|[^][{},]+)"
	found=null
	[[ ! $1 =~ $pattern ]] || found=${BASH_REMATCH[2]:-${BASH_REMATCH[1]}}
}

# member JSON KEY: prints it
member()
{
	local found
	find_member "$@"
	echo "$found"
}

# pick KEY...: of each object in the tool's array on stdin a line of these values
pick()
{
	local object key values found
	while IFS= read -r object; do
		values=
		for key; do
			find_member "$object" "$key"
			values+=" $found"
		done
		echo "${values# }"
	done < <(sed '/^\[\]$/d; s/},{"\(name\|seq\)"/}\n{"\1"/g')
}

# peer NS NAME KEY: a value of a peer, or as paths[0].KEY of its path; null if it is
# not known
peer()
{
	local json key=${3#paths\[0\].}
	json=$("$HBCTL" -n "$1" -j peer show "$2")
	[[ $key == "$3" ]] || json=${json#*\"paths\":}
	member "$json" "$key"
}

# peer_has NS NAME [KEY VALUE]...: all of these values
peer_has()
{
	local json
	json=$("$HBCTL" -n "$1" -j peer show "$2")
	shift 2
	while [[ $# -gt 0 ]]; do
		find_member "$json" "$1"
		[[ $found == "$2" ]] || return
		shift 2
	done
}

# check_peer NS NAME [KEY VALUE]...
check_peer()
{
	peer_has "$@" || fail "$2 at $1 has not ${*:3}: $found"
}

# wait_peer NS NAME [KEY VALUE]...
wait_peer()
{
	busywait peer_has "$@" || fail "$2 at $1 has not ${*:3}: $found"
}

# wait_for NS PEER STATE
wait_for()
{
	wait_peer "$1" "$2" state "$3"
}

# Nodes a in A and b in B are in the same session, and both know it
agreed()
{
	local json mine
	json=$("$HBCTL" -n "$A" -j peer show b)
	find_member "$json" session
	mine=$found
	find_member "$json" remote_session
	peer_has "$B" a remote_session "$mine" session "$found"
}

# stat NS KEY: a counter of a node
stat()
{
	member "$("$HBCTL" -n "$1" -j stats)" "$2"
}

# stat_is NS KEY -eq|-ge|... VALUE
stat_is()
{
	find_member "$("$HBCTL" -n "$1" -j stats)" "$2"
	test "$found" "$3" "$4"
}

wait_stat()
{
	busywait stat_is "$@" || fail "$2 of $1 is not $3 $4"
}

# of_node NS KEY: a value of a node
of_node()
{
	member "$("$HBCTL" -n "$1" -j node show)" "$2"
}

# add_up JSON PATTERN [BUT]: sets $sum to that of the counters of such names but one
add_up()
{
	local pair key IFS='[],{}'
	sum=0
	for pair in $1; do
		key=${pair%:*}
		key=${key//\"/}
		# shellcheck disable=SC2053 # a pattern
		[[ $key != $2 || $key == "${3:-}" ]] || sum=$((sum + ${pair#*:}))
	done
}

# drops NS [BUT]: all packets that were refused, but for one counter
drops()
{
	add_up "$("$HBCTL" -n "$1" -j stats)" "rx_drop_*" "${2:-}"
	echo "$sum"
}

# events NS FILTER: what the jq filter makes of the array of all events
events()
{
	hb "$1" -j events | jq -c "$2"
}

# For jq: without stalls of the machine, which may come at any time
# shellcheck disable=SC2034 # for those who source this
UNSTALLED='map(select(.event != "stall"))'

# next_event NS: the number that the next event will get
next_event()
{
	hb "$1" events since 18446744073709551615 2>&1 | sed -n 's/.* its next is //p'
}

# changes NS SINCE: the changes of state from a number on, as "peer>state reason"
changes()
{
	local peer arrow to word reason list=
	while read -r _ peer _ arrow to word reason _; do
		[[ $word == reason ]] || reason=none
		[[ $arrow != "->" ]] || list+=", $peer>$to $reason"
	done < <("$HBCTL" -n "$1" --no-timestamp events since "$2")
	echo "${list#, }"
}

# check_changes NS SINCE CHANGES
check_changes()
{
	check_eq "changes at $1" "$(changes "$1" "$2")" "$3"
}

# refuse EXIT TEXT COMMAND...: the command fails with this exit code and text
refuse()
{
	local out code
	out=$("${@:3}" 2>&1)
	code=$?
	[[ $code -eq $1 ]] || fail "exit code $code, not $1: ${*:3}"
	[[ $out == *"$2"* ]] || fail "'$out' lacks '$2': ${*:3}"
}

## Programs in the background

# background FILE COMMAND...: until the test ends; $! is its number, if the
# command is a program and no function
background()
{
	# has_line must not find a line of an earlier command, which may still be writing.
	[[ ! -f $1 ]] || rm -f "$1" "$1.err"
	: > "$1"
	"${@:2}" > "$1" 2> "$1.err" &
	defer kill -KILL $!
}

has_line()
{
	grep -q -e "$2" "$1"
}

# fakepeers NS ADDR WORDS...: play silent peers at an address
fakepeers()
{
	background "$TMP/fakepeer" ip netns exec "$1" fakepeer "${@:3}" "$2" 7694
	busywait has_line "$TMP/fakepeer" ready
}

# listen NS FILE WORDS...: a monitor that has read the present state; $! is its number
listen()
{
	background "$2" "$HBCTL" -n "$1" -j monitor "${@:3}"
	busywait has_line "$2" '"sync"'
}

# numbered N FORMAT: N lines, with the numbers from 1 in place of each %s
numbered()
{
	local i
	for ((i = 1; i <= $1; i++)); do
		echo "${2//%s/$i}"
	done
}

# capture NS FILE: record packets of eth0 to a file until end_capture
capture()
{
	background "$2" ip netns exec "$1" replay capture eth0
	capturing=$!
	busywait has_line "$2" ready
}

end_capture()
{
	kill "$capturing"
	wait "$capturing"
}
