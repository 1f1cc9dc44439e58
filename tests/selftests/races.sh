#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Everything changes at the same time for COUNT seconds: peers, their timing, paths and
# keys; sessions of BFD; a namespace, a device and its addresses; CPUs; services and their
# processes; and the module. Others read all of it. The module hb_delay holds up CPUs at
# tracepoints, so that others come between. The kernel's own checks judge. Afterwards a death
# must still be told.
#
#   +------------+           +-----------------+           +------------+
#   | B  node b  |           | A  node a       |           | a third,   |
#   |       eth0 +-----------+ eth0       far0 +-----------+ now and    |
#   | 10.0.0.2   |           | 10.0.0.1        |           | then       |
#   +------------+           | 20 at nowhere   |           +------------+
#                            +-----------------+

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

COUNT=$(often 60 20)
# Delays of 100 us on average must leave the CPUs some time.
EVERY_US=$((SLOW * 20000))
# The shortest interval
BEAT_US=1000
# The delays of KCSAN make a heartbeat take several milliseconds. If softirqs need all the time of
# the one CPU that is online, no process runs, and so none ever ends the load.
[[ ${HB_VEHICLE:-} != *kcsan ]] || BEAT_US=100000 EVERY_US=500000

goes_on()
{
	[[ ! -e $TMP/stop ]]
}

# ask NS: requests on stdin, which may fail because another process was faster
ask()
{
	in_ns "$1" genl - > /dev/null 2> "$TMP/asked-$BASHPID"
	# genl did not understand the request.
	[[ $? -ne 2 ]] || cat "$TMP/asked-$BASHPID" >> "$TMP/misworded"
}

peers_come_and_go()
{
	while goes_on; do
		numbered 20 "peer-new name=s:p%s path=[ addr4=4:10.0.0.9 ] \
auth=u32:0 interval-us=u32:$((5 * EVERY_US))" | ask "$A"
		numbered 20 "peer-set name=s:p%s maintenance-us=u64:100000" | ask "$A"
		numbered 20 "peer-del name=s:p%s" | ask "$A"
	done
}

# pair_changes NS PEER NUMBER NODE: the settings of this peer, without end
pair_changes()
{
	local ns=$1 name=$2 number=$3 i=0
	while goes_on; do
		ask "$ns" <<- EOF
			node-set name=s:$4
			peer-new name=s:$name path=[ addr4=4:10.0.0.$number ] auth=u32:0
			peer-set name=s:$name interval-us=u32:$((EVERY_US * (1 + i % 3)))
			peer-set name=s:$name path=[ addr6=6:fd00:0::$number ]
			peer-set name=s:$name path=[ addr4=4:10.0.0.$number ] path=[ addr6=6:fd00:0::$number ]
			peer-set name=s:$name key=[ slot=u32:1 secret=x:$key ] key-send=u32:1
			peer-set name=s:$name detect=u32:$((i % 2))
			peer-set name=s:$name auth=u32:0 path=[ addr4=4:10.0.0.$number ]
			peer-set name=s:$name enabled=u32:$((i % 7 > 0))
			peer-set name=s:$name multiplier=u32:$((3 + i % 5)) enabled=u32:1
		EOF
		i=$((i + 1))
	done
}

reads_on()
{
	while goes_on; do
		hb "$A" -j peer show -d
		hb "$A" -j
		hb "$A" -s
		hb "$A" events
		timeout 0.3 "$HBCTL" -n "$A" monitor
	done > /dev/null 2>&1
}

namespace_comes_and_goes()
{
	local ns
	while goes_on; do
		ns=hb-c-$RANDOM$RANDOM
		ip netns add "$ns"
		link "$A" far0 1 "$ns" eth0 3 1
		hb "$ns" node set name c
		hb "$ns" peer add a addr 10.0.1.1 interval "${EVERY_US}us" auth none
		hb "$A" peer add c addr 10.0.1.3 interval "${EVERY_US}us" auth none
		sleep 0.2
		ip netns del "$ns"
		busywait unplugged "$A" far0
		hb "$A" peer del c
	done > /dev/null 2>&1
}

device_comes_and_goes()
{
	while goes_on; do
		silence "$B"
		sleep 0.2
		unsilence "$B"
		ip -n "$A" addr add 10.0.0.7/24 dev eth0
		ip -n "$B" link set eth0 address "02:00:00:00:01:$((10 + RANDOM % 80))"
		sleep 0.1
		ip -n "$A" link set eth0 down
		plug "$A" eth0 1 0
		ip -n "$A" addr del 10.0.0.7/24 dev eth0
	done > /dev/null 2>&1
}

cpus_come_and_go()
{
	local cpu cpus=(/sys/devices/system/cpu/cpu[1-9]/online)
	while goes_on; do
		cpu=${cpus[RANDOM % ${#cpus[@]}]}
		echo 0 > "$cpu"
		sleep 0.2
		echo 1 > "$cpu"
		sleep 0.2
	done
	for cpu in "${cpus[@]}"; do
		echo 1 > "$cpu"
	done
} 2> /dev/null

module_comes_and_goes()
{
	while goes_on; do
		sleep 2
		unload_module
		insmod "$HB_KO"
		echo >> "$TMP/loads"
	done
}

# settings_change NS PEER NUMBER: settings that do not end the session
settings_change()
{
	local i=0
	while goes_on; do
		ask "$1" <<- EOF
			peer-set name=s:$2 detect=u32:$((i % 2)) multiplier=u32:250
			peer-set name=s:$2 interval-us=u32:$((BEAT_US * (1 + i % 3)))
			peer-set name=s:$2 path=[ addr6=6:fd00:0::$3 ]
			peer-set name=s:$2 path=[ addr4=4:10.0.0.$3 ] path=[ addr6=6:fd00:0::$3 ]
			peer-set name=s:$2 multiplier=u32:200 hold-up-us=u32:$((i % 2))
			peer-set name=s:$2 path=[ addr4=4:10.0.0.$3 ]
			peer-set name=s:$2 maintenance-us=u64:$((i % 4 * 1000))
			node-set maintenance-us=u64:$((i % 2 * 1000))
			node-set key=[ slot=u32:$((1 + i % 2)) secret=x:$key ]
		EOF
		i=$((i + 1))
	done
}

# A pair beats at the shortest interval.
test_under_beats()
{
	local beats
	insmod_delay 20
	start "${BEAT_US}us" 250
	settings_change "$A" b 2 &
	settings_change "$B" a 1 &
	reads_on &
	sleep "$COUNT"
	end_works
	beats=$(stat "$A" rx_beats)
	remove_delay
	note "$beats beats heard"
	check_num "beats" "$beats" -gt "$COUNT"
}

services_come_and_go()
{
	while goes_on; do
		ask "$A" <<- EOF
			service-new name=s:s1 detect-us=u32:10000
			service-new name=s:s2
			service-set name=s:s1 state=u32:6
			service-set name=s:s1 state=u32:1
		EOF
		pause 0.3
		numbered 2 "service-del name=s:s%s" | ask "$A"
	done
}

processes_come_and_go()
{
	while goes_on; do
		in_ns "$A" mortal 60 "$1"
		echo >> "$TMP/processes"
	done
}

# The last process of a namespace reports for a service of this namespace.
namespaces_end()
{
	while goes_on; do
		unshare --net sh -c \
			'hbctl node set name x && hbctl service add s1 && exec mortal 1 s1'
	done
}

# services NS: those of node a
services()
{
	hb "$1" -j service | jq -c 'map(select(.node == "a") | [.name, .state])'
}

same_services()
{
	[[ $(services "$B") == "$(services "$A")" ]]
}

test_processes()
{
	insmod_delay 200
	start "${BEAT_US}us" 250
	: > "$TMP/processes"
	services_come_and_go &
	processes_come_and_go 1 &
	processes_come_and_go 1 &
	processes_come_and_go 2 &
	namespaces_end &
	reads_on &
	sleep "$COUNT"
	end_works
	note "$(($(wc -l < "$TMP/processes") * 60)) processes, $(stat "$A" events) events"
	busywait same_services || fail "b knows $(services "$B"), not $(services "$A")"
	remove_delay
}

# bfd_new NUMBER: the request for the peer r, which speaks BFD at the address with this number
bfd_new()
{
	echo "peer-new name=s:r protocol=u32:1 path=[ addr4=4:10.0.0.$1 ]" \
		"interval-us=u32:$((5 * BEAT_US)) multiplier=u32:250"
}

# bfd_settings NUMBER ROUND: requests that change the session, and return to the first settings
bfd_settings()
{
	local first="bfd-key=[ id=u32:1 secret=x:${key:0:32} ]"
	cat <<- EOF
		peer-set name=s:r interval-us=u32:$((5 * BEAT_US * (1 + $2 % 3)))
		peer-set name=s:r path=[ addr4=4:10.0.0.$1 ] path=[ addr6=6:fd00:0::$1 ]
		peer-set name=s:r bfd-auth=u32:$((1 + $2 % 5)) $first
		peer-set name=s:r $first bfd-key=[ id=u32:2 secret=x:${key:32} ]
		peer-set name=s:r bfd-auth=u32:0
		peer-set name=s:r path=[ addr4=4:10.0.0.$1 ]
		peer-set name=s:r withdraw=u32:$(($2 % 4 == 3))
		peer-set name=s:r withdraw=u32:0
	EOF
}

# bfd_changes NS NUMBER: now and then, the last BFD peer goes, and its sockets with it.
bfd_changes()
{
	local i=0
	while goes_on; do
		{
			((++i % 8)) || echo "peer-del name=s:r"
			bfd_new "$2"
			bfd_settings "$2" $i
		} | ask "$1"
	done
}

test_bfd()
{
	insmod_delay 20
	start "${EVERY_US}us" 250
	{ bfd_new 2 && bfd_settings 2 0; } | in_ns "$A" genl - || fail "a refuses a request"
	bfd_new 1 | in_ns "$B" genl - || fail "b refuses its peer"
	wait_for "$A" r up
	bfd_changes "$A" 2 &
	bfd_changes "$B" 1 &
	reads_on &
	sleep "$COUNT"
	end_works
	wait_for "$A" r up
	wait_for "$B" r up
	note "$(stat "$A" events) events"
	remove_delay
}

# start INTERVAL MULTIPLIER: nodes a and b, perhaps in a new module
start()
{
	hb "$A" node set name a
	hb "$B" node set name b
	meet interval "$1" multiplier "$2" auth none
}

end_works()
{
	touch "$TMP/stop"
	busywait works_ended || fail "something is stuck: $(ps -o pid,stat,wchan,args)"
	rm "$TMP/stop"
	check_eq "misworded requests" "$(sort -u "$TMP/misworded")" ""
}

# Bash may miss the end of a background job until it waits for another process. $() is one.
works_ended()
{
	[[ ! $(jobs -rp) ]]
}

# hb_delay patches the code of hb. It does so before hb is loaded, because a CPU of QEMU
# 7.2 crashes when it runs code that changes (see tests/guest/qemu/boot.sh).
insmod_delay()
{
	unload_module
	insmod "$delay_ko" longest_us="$1" || fail "hb_delay.ko is refused"
	insmod "$HB_KO"
}

remove_delay()
{
	unload_module
	rmmod hb_delay
	insmod "$HB_KO"
}

test_at_once()
{
	insmod_delay 200
	pair_changes "$A" b 2 a &
	pair_changes "$B" a 1 b &
	peers_come_and_go &
	bfd_changes "$A" 2 &
	bfd_changes "$B" 1 &
	reads_on &
	namespace_comes_and_goes &
	device_comes_and_goes &
	cpus_come_and_go &
	module_comes_and_goes &
	sleep "$COUNT"
	end_works
	remove_delay
	note "for $COUNT s, with $(wc -l < "$TMP/loads") loads of the module"
}

test_death_is_told()
{
	start "${EVERY_US}us" 3
	silence "$B"
	wait_for "$A" b down
	check_changes "$A" "$since" "b>down timeout"
	unsilence "$B"
}

need_module
[[ $(nproc) -gt 1 ]] || skip_all "there is one CPU only"
[[ -e /sys/devices/system/cpu/cpu1/online ]] || skip_all "no CPU can go offline"
[[ -e ${HB_KO:-} ]] || skip_all "HB_KO does not name the module"
setup_pair
: > "$TMP/loads"
: > "$TMP/misworded"
key=$(printf '%064d' 1)
delay_ko=$(helper_module hb_delay) || skip_all "hb_delay.ko is missing"
run_tests
