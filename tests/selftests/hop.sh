#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A beat goes from CPU to CPU (receive packet steering) while both stand still, one after
# the other: the second one is done with its queue before the first one hands it the beat.
# Nobody dies of it. Needs three CPUs.
#
#   +------------------+         +-----------------------+         +-----------------+
#   | A   node a       |         | R   a router          |         | B   node b      |
#   |    10.0.0.1 eth0 +---------+ ra 10.0.0.3           |         |                 |
#   |         by CPU 2 |         |           10.0.1.3 rb +---------+ eth0 10.0.1.2   |
#   +------------------+         |              by CPU 1 |         +-----------------+
#                                +-----------------------+

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

STALL=/sys/module/hb_stall/parameters
DRAIN=/sys/module/hb/parameters/drain
GUARD=/sys/module/hb/parameters/stall_guard
# An interval; D is three. CPU 1 stands still for eight, CPU 2 for six from the seventh on.
T=$((50 * SLOW))

stand_still_in_turn()
{
	steer "$R" rb 2
	pause_ms $((6 * T))
	taskset 4 sh -c "echo 2 $((6 * T)) $((7 * T)) > $STALL/later
		echo 1 $((8 * T)) > $STALL/stall"
	pause_ms $((14 * T))
	steer "$R" rb 0
}

# CPU 0 receives everything until steer.
hand_on()
{
	AT_B=10.0.1.2 meet_on_cpu0 interval ${T}ms auth none
	steer "$A" eth0 4
	stand_still_in_turn
	steer "$A" eth0 0
}

test_handed_on_beats_are_heard()
{
	local saves
	saves=$(stat "$A" drain_saves)
	hand_on
	check_peer "$A" b downs 0
	check_num "verdicts put off in vain" "$(stat "$A" drain_saves)" -gt "$saves"
	# A shorter gap would mean that a heard b before the second CPU went on.
	check_num "longest silence, ns" "$(hb "$A" -j stats peers b |
		jq '.[0].gap_max_ns')" -gt $((11 * T * 1000000))
}

# CPU 2 only hands the beats on, too. CPU 0 hears them.
test_beats_pass_two_cpus()
{
	AT_B=10.0.1.2 meet_on_cpu0 interval ${T}ms auth none
	ip -n "$R" route add 10.0.0.1 via 10.0.2.4
	steer "$S" sr 4
	steer "$A" eth1 1
	stand_still_in_turn
	ip -n "$R" route del 10.0.0.1
	steer "$S" sr 0
	steer "$A" eth1 0
	check_peer "$A" b downs 0
}

test_handed_on_beats_unheard_are_a_death()
{
	echo 0 > $DRAIN
	hand_on
	echo 1 > $DRAIN
	check_num "deaths" "$(peer "$A" b downs)" -gt 0
}

# Right after a beat of b, CPU 1 stops, and b sends a burst.
BURST="import socket, time
def sent():
    return open('/proc/net/dev').read().split('eth0:')[1].split()[9]
before = sent()
while sent() == before:
    time.sleep(0.002)
with open('$STALL/later', 'w') as later:
    later.write('1 $((5 * T)) 0')
sock = socket.socket(type=socket.SOCK_DGRAM)
for _ in range(800):
    sock.sendto(b'', ('10.0.0.1', 9))"

# The beats wait behind the burst, twice: the router puts each packet at the end of the same
# backlog again. CPU 1 reads few packets at a time, and the router's firewall is slow.
test_beats_behind_a_burst_are_heard()
{
	local budget=/proc/sys/net/core/netdev_budget weight=/proc/sys/net/core/dev_weight saves old
	old=("$(< $budget)" "$(< $weight)")
	printf 'table ip slow { chain c { type filter hook forward priority 0\n%s\n}; }\n' \
		"$(printf 'udp sport %d drop\n' {1..200})" | in_ns "$R" nft -f -
	AT_B=10.0.1.2 meet_on_cpu0 interval ${T}ms auth none
	steer "$R" rb 2
	steer "$A" eth0 2
	echo 8 | tee $budget > $weight
	echo 0 > $GUARD
	pause_ms $((3 * T))
	saves=$(stat "$A" drain_saves)
	in_ns "$B" taskset 1 python3 -Sc "$BURST"
	pause_ms $((10 * T))
	echo 1 > $GUARD
	echo "${old[0]}" > $budget
	echo "${old[1]}" > $weight
	steer "$R" rb 0
	steer "$A" eth0 0
	in_ns "$R" nft delete table ip slow
	check_peer "$A" b downs 0
	check_num "verdicts put off in vain" "$(stat "$A" drain_saves)" -gt "$saves"
}

# CPU 1 watches CPU 0, but stands still. CPU 2 watches CPU 0 when that stands still, too.
two_cpus_stand_still()
{
	AT_B=10.0.1.2 meet_on_cpu0 interval ${T}ms auth none
	pause_ms $((2 * T))
	taskset 4 sh -c "echo 0 $((8 * T)) $((4 * T)) > $STALL/later
		echo 1 $((14 * T)) > $STALL/stall"
	pause_ms $((2 * T))
	check_num "longest silence, ns" "$(hb "$A" -j stats peers b |
		jq '.[0].gap_max_ns')" -lt $((3 * T * 1000000))
}

# Which CPU watches depends on the timers before, so the test repeats.
ALL_TESTS="handed_on_beats_are_heard beats_pass_two_cpus handed_on_beats_unheard_are_a_death
	beats_behind_a_burst_are_heard $(printf 'two_cpus_stand_still %.0s' {1..6})"

need_module
need taskset nft python3
[[ $(nproc) -gt 2 ]] || skip_all "there are less than three CPUs"
load_stall
setup_ns A R S B
link "$A" eth0 1 "$R" ra 3 0
link "$B" eth0 2 "$R" rb 3 1
# A detour from R to A, through a second router
link "$R" rs 3 "$S" sr 4 2
link "$S" sa 4 "$A" eth1 1 3
[[ -e /sys/class/net/lo/queues/rx-0/rps_cpus ]] ||
	skip_all "this kernel can't steer packets to a CPU"
for ns in "$R" "$S"; do
	ip netns exec "$ns" sysctl -qw net.ipv4.ip_forward=1
done
ip -n "$S" route add default via 10.0.3.1
ip -n "$A" route add default via 10.0.0.3
ip -n "$B" route add default via 10.0.1.3
hb "$A" node set name a
hb "$B" node set name b
run_tests
