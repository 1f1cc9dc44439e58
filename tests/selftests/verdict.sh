#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Is a death that is told a real one? CPUs stand still, beats wait in queues or get lost
# one way, and nobody is told dead for it. Where a defence can be switched off, the same
# events without it must be a death. Needs two CPUs.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

PARAMS=/sys/module/hb/parameters
STALL=/sys/module/hb_stall/parameters/stall
LATER=/sys/module/hb_stall/parameters/later
TRACING=/sys/kernel/tracing
# An interval, and a stall of ten intervals, in ms
T=$((10 * SLOW)) LONG=$((100 * SLOW))
# An interval that is long to a stall, in ms. A stall costs CPU time, also a virtual one.
SLOWLY=$((200 * SLOW))

# with PARAMETER=0|1...: these defences, and the others on
with()
{
	local word
	for word in stall_guard=1 drain=1 standby=1 "$@"; do
		echo "${word#*=}" > "$PARAMS/${word%=*}"
	done
}

# fresh MULTIPLIER: new sessions
fresh()
{
	meet_on_cpu0 interval ${T}ms multiplier "$1" auth none
	settle
}

settle()
{
	pause_ms $((2 * LONG))
}

downs()
{
	echo $(($(peer "$A" b downs) + $(peer "$B" a downs)))
}

# stall CPU|all: for ten intervals, and time to judge afterwards
stall()
{
	echo "$1 $LONG" > $STALL
	settle
}

# dies COMMAND: with new sessions, somebody is told dead
dies()
{
	fresh 3
	"$@"
	check_num "deaths during $1" "$(downs)" -gt 0
}

saves()
{
	echo $(($(stat "$A" drain_saves) + $(stat "$B" drain_saves)))
}

# averts COMMAND: nobody dies, and one verdict is put off. A few tries are needed, as the
# judge may run on the CPU that stands still, and then knows of that.
averts()
{
	local before i
	for ((i = 0; i < 10; i++)); do
		fresh 3
		before=$(saves)
		"$@"
		check_eq "deaths during $1" "$(downs)" 0
		[[ $(saves) -eq before ]] || return 0
	done
	fail "no verdict was averted"
}

standbys()
{
	echo $(($(stat "$A" tx_standby) + $(stat "$B" tx_standby)))
}

# One late beat moves the timers of both nodes to the other CPU.
test_standby_beats_for_a_stalled_cpu()
{
	local before
	with
	fresh 3
	before=$(standbys)
	stall 0
	check_eq "deaths" "$(downs)" 0
	check_num "beats of the standby" "$(standbys)" -gt "$before"
	# Node a hears and judges on the other CPU.
	steer "$A" eth0 2
	steer "$B" eth0 1
	with drain=0 standby=0
	dies stall 0
	steer "$A" eth0 0
	steer "$B" eth0 0
}

# News move the heartbeats to another CPU and back. Meanwhile, CPU 0 has only a far deadline.
test_standby_wakes_for_an_earlier_timer()
{
	local before process
	with
	hb "$A" service add far detect 1h
	background "$TMP/far" taskset 1 "$HBCTL" -n "$A" service run far -- sleep 1000
	process=$!
	fresh 3
	taskset 2 "$HBCTL" -n "$A" service add news
	settle
	# A beat that CPU 1 hears before the news has left would fetch the timers back.
	steer "$A" eth0 1
	steer "$B" eth0 1
	taskset 1 "$HBCTL" -n "$A" service del news
	settle
	steer "$A" eth0 0
	steer "$B" eth0 0
	before=$(standbys)
	stall 0
	check_num "beats of the standby" "$(standbys)" -gt "$before"
	kill "$process"
	wait "$process"
	hb "$A" service del far
}

# A node that begins with one CPU is protected as soon as it has another one.
test_standby_is_back_with_its_cpu()
{
	local before sent i online=/sys/devices/system/cpu/cpu1/online
	[[ $(nproc) -eq 2 && -e $online ]] ||
		skip "there is no second CPU that can go" || return
	with
	sent=$(stat "$A" tx_beats)
	echo 0 > $online
	check_num "counted by both CPUs" "$(stat "$A" tx_beats)" -ge "$sent"
	fresh 200
	before=$(standbys)
	sleep 1
	check_eq "beats of a standby, with one CPU" "$(standbys)" "$before"
	${HB_THROTTLE:-} sh -c "echo 1 > $online"
	for ((i = 0; i < 10 && $(standbys) == before; i++)); do
		sleep 1
		stall 0
	done
	check_num "beats of the standby" "$(standbys)" -gt "$before"
}

# watch EVENT: a new trace
watch()
{
	echo > $TRACING/trace
	echo 1 > "$TRACING/events/hb/$1/enable"
}

unwatch()
{
	echo 0 > "$TRACING/events/hb/$1/enable"
}

# The CPU that hears a peer runs its timers, wherever hbctl was.
test_timers_are_where_beats_are_heard()
{
	local elsewhere
	steer "$A" eth0 2 2> /dev/null ||
		skip "this kernel can't steer packets to a CPU" || return
	steer "$B" eth0 2
	with
	fresh 200
	watch hb_timer
	pause_ms $((2 * LONG))
	unwatch hb_timer
	steer "$A" eth0 0
	steer "$B" eth0 0
	elsewhere=$(grep hb_timer: $TRACING/trace | grep -vc '\[001\]')
	check_num "timers" "$(grep -c hb_timer: $TRACING/trace)" -gt 20
	check_num "timers on CPU 0" "$elsewhere" -lt 5
}

# stand_still CPU MS COMMAND...: the other CPU runs the command, which ends before this CPU
# goes on. Nothing of the test may wait for this CPU: no new process runs there, and another
# program takes it from this shell, whose memory it would otherwise have to forget (TLB).
stand_still()
{
	taskset -p $((3 - (1 << $1))) $$ > /dev/null
	taskset $((1 << $1)) true
	echo "$1 $2 0" > $LATER
	rm -f "$TMP/goes_on"
	taskset $((1 << $1)) touch "$TMP/goes_on" &
	"${@:3}"
	check_not "CPU $1 goes on" test -e "$TMP/goes_on"
	wait $!
	taskset -p 3 $$ > /dev/null
}

# lose PERCENT: of what b sends. Nothing waits for all CPUs here (RCU): the loss changes,
# but it neither begins nor ends, and `tc -n` would mount /sys.
lose()
{
	in_ns "$B" tc qdisc replace dev eth0 root netem loss "$1%"
}

b_dies()
{
	lose 100
	wait_for "$A" b down
}

b_dies_twice()
{
	b_dies
	lose 0
	both_up
	b_dies
}

b_dies_and_goes()
{
	b_dies
	hb "$A" peer del b
}

# CPU 0 hears b, and has the timers.
test_peers_of_a_stuck_cpu_are_judged()
{
	with
	fresh 3
	lose 0
	stand_still 0 $((15 * LONG)) b_dies_and_goes
	unsilence "$B"
}

b_dies_twice_beside_other_packets()
{
	in_ns "$A" bash -c 'echo > /dev/udp/127.0.0.1/9'
	b_dies_twice
}

# silences COMMAND [MS]: CPU 1 stands still during two deaths of b. Sets $silences, in ms.
silences()
{
	lose 0
	stand_still 1 "${2:-$((10 * LONG))}" "$1"
	unsilence "$B"
	silences=$(hb "$A" -j events since "$since" |
		jq -c 'map(select(.to == "down" and .event == "state") | .silence_ns / 1000000)')
	note "silences before the reports, in ms: $silences"
}

# in_time CONDITION: on $silences. In real time the other CPU may have stood still, too.
in_time()
{
	[[ ! ${HB_ICOUNT:-} ]] || check "silences" jq -en "$silences | length == 2 and $1"
}

# CPU 1 does not hear b, and holds no packet.
test_a_stuck_cpu_delays_no_verdict()
{
	with
	fresh 3
	silences b_dies_twice
	in_time "max < 3.1 * $T"
}

# CPU 1 holds a packet, but none of b.
test_a_stuck_cpu_with_other_packets_delays_little()
{
	ip -n "$A" link set lo up
	steer "$A" lo 2 2> /dev/null || skip "this kernel can't steer packets to a CPU" || return
	steer "$A" eth0 1
	with
	fresh 3
	if kernel_lacks packet-cpu; then
		# Then CPU 1 may have a beat of b, and hb waits a second for it.
		silences b_dies_twice_beside_other_packets $((20 * LONG))
		in_time "max > 1000 and max < 1000 + 4 * $T"
	else
		silences b_dies_twice_beside_other_packets
		in_time "min > 3.2 * $T and max < 4 * $T"
	fi
	steer "$A" lo 0
	steer "$A" eth0 0
}

# All beats wait for CPU 1, which stands still. To CPU 0 they look lost.
stall_receiver()
{
	steer "$A" eth0 2
	steer "$B" eth0 2
	settle
	stall 1
	steer "$A" eth0 0
	steer "$B" eth0 0
}

test_queued_beats_are_heard()
{
	steer "$A" eth0 0 2> /dev/null ||
		skip "this kernel can't steer packets to a CPU" || return
	with
	averts stall_receiver
	with stall_guard=0 drain=0
	dies stall_receiver
}

test_a_strict_node_hears_queued_beats()
{
	steer "$A" eth0 0 2> /dev/null ||
		skip "this kernel can't steer packets to a CPU" || return
	with
	hb "$A" node set strict yes
	hb "$B" node set strict yes
	averts stall_receiver
	hb "$A" node set strict no
	hb "$B" node set strict no
}

# A real-time task takes CPU 1: softirqs run there, the thread that receives does not. The
# kernel allows this for 0.95 s. The task ends by itself, as others may wait for that CPU.
starve_thread()
{
	# shellcheck disable=SC2016 # all for the other shell
	taskset 2 chrt -f 50 bash -c 'end=$((${EPOCHREALTIME/./} + $1))
		while ((${EPOCHREALTIME/./} < end)); do :; done' - $((SLOW * 100000))
	pause_ms $LONG
}

# A thread on CPU 1 receives for a, as with a card. A veth has nothing to merge there
# unless the other end leaves that to it.
test_starved_thread_is_waited_for()
{
	local before
	in_ns "$B" ethtool -K eth0 tso off && receive_in_thread "$A" 1 ||
		skip "this kernel's veth can't receive in a thread" || return
	taskset -p 2 "$(pgrep -n '^napi/eth0')" > /dev/null || fail "no thread"
	with
	averts starve_thread
	with stall_guard=0 drain=0
	dies starve_thread
	# A verdict does not wait for a thread that has nothing to do.
	with
	fresh 3
	before=$(stat "$A" drain_timeouts)
	silence "$B"
	wait_for "$A" b down
	# In real time a CPU may have stood still, and been given up.
	[[ ! ${HB_ICOUNT:-} ]] ||
		check_eq "threads given up" "$(stat "$A" drain_timeouts)" "$before"
	unsilence "$B"
	receive_in_thread "$A" 0
}

# stalls_told: at a since $since, at least nine tenths as long as they were
stalls_told()
{
	hb "$A" -j events since "$since" | jq "map(select(.event == \"stall\" and
		.late_ns >= $LONG * 900000)) | length"
}

test_machine_that_stood_still_blames_nobody()
{
	local i told=0
	with
	fresh 3
	for i in {3..12}; do
		hb "$A" peer add "void$i" addr "10.0.0.$i" interval ${T}ms auth none
	done
	# On a busy host the CPUs may not stand still at the same time.
	for ((i = 0; i < 5 && told == 0; i++)); do
		# Without a verdict that is put off, one stall a second is told at most.
		sleep 1.2
		since=$(next_event "$A")
		stall all
		told=$(stalls_told)
		check_num "stalls told, of one for each CPU" "$told" -le "$(nproc)"
	done
	check_num "stalls told" "$told" -gt 0
	check_eq "deaths" "$(downs)" 0
}

slow_down()
{
	hb "$A" peer set b interval ${SLOWLY}ms
	hb "$B" peer set a interval ${SLOWLY}ms
	wait_peer "$A" b remote_interval_us $((SLOWLY * 1000))
	wait_peer "$B" a remote_interval_us $((SLOWLY * 1000))
	pause_ms $((SLOWLY * 12 / 10))
}

# The beats of the stall are in no queue. After it, a gives b three intervals.
lose_beats_in_a_stall()
{
	slow_down
	silence "$B"
	echo "all $((SLOWLY * 35 / 10))" > $STALL
	unsilence "$B"
	pause_ms $((SLOWLY * 15 / 10))
}

test_beats_lost_in_a_stall_are_excused()
{
	with
	fresh 3
	lose_beats_in_a_stall
	check_eq "deaths" "$(downs)" 0
	with stall_guard=0
	dies lose_beats_in_a_stall
}

# A CPU without timers learns of its stall from the question of the judge.
test_stall_of_a_cpu_without_timers()
{
	with standby=0
	steer "$A" eth0 1
	steer "$B" eth0 2
	meet interval $((5 * T))ms multiplier 3 auth none
	settle
	silence "$B"
	# News move the timer of node a to CPU 1.
	taskset 2 "$HBCTL" -n "$A" service add moved
	pause_ms $((5 * T))
	echo "0 $((25 * T))" > $STALL
	unsilence "$B"
	settle
	check_eq "deaths" "$(downs)" 0
	hb "$A" service del moved
	steer "$A" eth0 0
	steer "$B" eth0 0
}

# The next beat, an interval later, would also tell of the stall, so this looks before.
test_beat_that_ends_a_stall_tells_of_it()
{
	with standby=0
	fresh 200
	slow_down
	echo "all $((SLOWLY * 18 / 10))" > $STALL
	check_num "stall of a that b knows of" "$(peer "$B" a remote_stalled_us)" -gt \
		$((SLOWLY * 500))
}

# c comes back soon: fakepeer answers each question.
c_has_died()
{
	[[ $(peer "$A" c downs) -gt 0 ]]
}

# a watches c ten times slower than b. Stalls that delay b do not excuse c.
test_fast_peer_excuses_no_slow_one()
{
	local hog fake
	with
	fresh 250
	in_ns "$B" taskset 1 fakepeer 10.0.0.2 7700 &
	fake=$!
	taskset 1 "$HBCTL" -n "$A" peer add c addr 10.0.0.2 port 7700 \
		interval $((T * 10))ms multiplier 3 auth none
	# The stalls leave little time to fakepeer.
	wait_for "$A" c up
	while :; do
		echo "0 $((T * 2))" > $STALL
		echo "1 $((T * 2))" > $STALL
	done &
	hog=$!
	busywait c_has_died || fail "c does not die"
	kill $hog $fake
	wait $hog $fake
}

# Between two stalls the CPUs run for less time than it takes to detect a death.
test_a_dead_peer_is_found_all_the_same()
{
	local i
	with
	fresh 40
	silence "$A"
	silence "$B"
	for ((i = 0; i < 40; i++)); do
		echo "all $LONG" > $STALL
		! peer_has "$A" b state down || break
	done
	check_num "stalls until it is found" $i -lt 40
	wait_for "$B" a down
	unsilence "$A"
	unsilence "$B"
}

# owed_to WHOM: a late beat owed more than two intervals to in_peer, in_network or
# in_local, and less than that to the others
owed_to()
{
	sed -n 's/.*hb_late://p' $TRACING/trace | tr '=' ' ' | awk -v whom="$1" \
		-v least=$((2 * T * 1000000)) '{
			others = 0
			for (i = 5; i < NF; i += 2)
				if ($i == whom)
					own = $(i + 1)
				else
					others += $(i + 1)
			found += own > least && others < own
		}
		END { exit !found }'
}

test_blame_is_on_the_network()
{
	with
	fresh 200
	watch hb_late
	tc -n "$B" qdisc replace dev eth0 root netem delay ${LONG}ms
	pause_ms $((4 * LONG))
	unsilence "$B"
	busywait owed_to in_network || fail "$(grep hb_late: $TRACING/trace)"
	unwatch hb_late
	check_num "late beats" "$(peer "$A" b network_count)" -gt 0
}

# The timers of both nodes are on CPU 0, and the other CPU hears.
test_blame_is_on_the_peer()
{
	local i
	with standby=0
	fresh 200
	watch hb_late
	# On a busy host other CPUs may stand still as well.
	for ((i = 0; i < 5; i++)); do
		stall 0
		! owed_to in_peer || break
	done
	check_num "stalls until the peer is blamed" $i -lt 5
	unwatch hb_late
	check_eq "deaths" "$(downs)" 0
}

# b does not hear a, declares it dead, and says so in questions that a hears.
test_one_way_is_told()
{
	with
	# K = 3 would be over just when three questions have come.
	fresh 5
	listen "$A" "$TMP/monitor"
	silence "$A"
	wait_for "$B" a down
	wait_for "$A" b down
	check_peer "$A" b reason remote-defect remote_defect true one_way true
	check_peer "$B" a reason timeout
	unsilence "$A"
	wait_for "$A" b up
	# No other event follows this one.
	busywait has_line "$TMP/monitor" two-way || fail "the monitor is not told"
	check_eq "events" "$(hb "$A" -j events since "$since" |
		jq -r 'map(select(.event != "stall") | .event + "=" + .to) |
			join(" ")')" \
		"one-way=up state=down mistake=down state=up two-way=up"
	check_peer "$A" b one_way false
	check_num "counted" "$(stat "$A" one_ways)" -gt 0
}

# The judge is on CPU 0, where the process has registered. The process then runs on CPU 1.
test_process_on_a_stalled_cpu_is_not_frozen()
{
	local pid since
	with
	fresh 3
	"$HBCTL" -n "$A" service add pg detect $((5 * T))ms
	since=$(next_event "$A")
	ip netns exec "$A" taskset -c 0 chrt -f 1 python3 -Sc "import os, time
fd = os.open('/dev/hb/service', os.O_WRONLY)
while os.write(fd, b'pg'):
    time.sleep($T / 1000)
    os.sched_setaffinity(0, {1})" &
	pid=$!
	timeout 20 "$HBCTL" -n "$A" service wait pg state up > /dev/null || fail "not up"
	settle
	stall 1
	check_eq frozen "$("$HBCTL" -n "$A" events since "$since" | grep -c -e '-> frozen')" 0
	kill -STOP $pid
	timeout 20 "$HBCTL" -n "$A" service wait pg state frozen > /dev/null || fail "not frozen"
	kill -KILL $pid
	wait $pid 2> /dev/null
	"$HBCTL" -n "$A" service del pg
}

need_module
need_netem
need taskset chrt ethtool pgrep python3
[[ $(nproc) -gt 1 ]] || skip_all "there is one CPU only"
load_stall
defer with
setup_pair
run_tests
