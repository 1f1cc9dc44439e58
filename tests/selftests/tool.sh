#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# hbctl itself: how it treats keys, when it uses colour, its answers to unknown words, its
# exit codes, its JSON, and whether its advice agrees with what it has seen.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

ESC=$'\033'
# a name with all that a name may have
ODD=B-2._:@

# All that only reads, but for the monitor
READING="--color=never
	-d
	-s
	node show
	-s node show
	peer show
	-d peer show
	-s peer show
	peer show b
	peer show state up
	stats
	stats peers
	-d stats peers
	stats peers b --histogram
	events
	events since 1
	tune
	path show
	-s path show b
	tune b mistakes 1/day
	tune within 1s"

monitor()
{
	hb "$A" monitor --duration 100ms "$@"
}

## Keys

test_key_file_of_others()
{
	local mode
	cp "$TMP/key" "$TMP/key.open"
	for mode in 0640 0604 0644 0660 0620 0666; do
		chmod $mode "$TMP/key.open"
		refuse 2 "mode $mode gives other users access to the key; chmod 600" \
			hb "$A" node set key-file "$TMP/key.open"
		refuse 2 "chmod 600" hb "$A" peer set b key-file "$TMP/key.open"
	done
	chmod 0644 "$TMP/key.open"
	refuse 2 "standard input: mode 0644 gives other users access to the key" \
		hb "$A" node set key-file - key-slot 2 < "$TMP/key.open"
	chmod 0400 "$TMP/key.open"
	check "a file of its owner's" \
		hb "$A" node set key-file "$TMP/key.open" key-slot 2
	check_eq "slots" "$(slots)" "[1,2]"
	hb "$A" node set key-clear 2
	refuse 1 "No such file or directory; copy the key" hb "$A" node set key-file "$TMP/missing"
	refuse 2 "is a directory" hb "$A" node set key-file "$TMP"
	refuse 1 "File exists" hb "$A" key generate "$TMP/key"
}

slots()
{
	hb "$A" -j node show | jq -c '.[0].keys_set'
}

# try_key EXIT TEXT KEY: from standard input
try_key()
{
	refuse "$1" "$2" hb "$A" node set key-file - key-slot 2 <<< "$3"
}

test_key_that_is_none()
{
	local key
	key=$(< "$TMP/key")
	try_key 2 "standard input: is empty" ""
	try_key 2 "more than one line" "$key"$'\n'"$key"
	try_key 2 "not base64 of 32 bytes" "${key:0:40}"
	try_key 2 "a character that is not base64" "!${key:1}"
	refuse 2 "this is a key; name a file" hb "$A" node set key-file "$key"
	refuse 2 "key-slot needs a key-file" hb "$A" node set key-slot 2
	check_eq "slots" "$(slots)" "[1]"
}

test_key_from_stdin()
{
	try_key 0 "" "$("$HBCTL" key generate)"
	check_eq "slots" "$(slots)" "[1,2]"
	# without the end of the line
	printf %s "$(< "$TMP/key")" |
		hb "$A" node set key-file - key-slot 2 || fail "refused"
	hb "$A" node set key-clear 2
	check_eq "slots" "$(slots)" "[1]"
	"$HBCTL" key generate "$TMP/key.new" || fail "generating"
	check_eq "mode" "$(stat_mode "$TMP/key.new")" 600
	check_eq "length" "$(wc -c < "$TMP/key.new")" 45
}

# the library has a function of that name
stat_mode()
{
	command stat -c %a "$1"
}

# One array of objects a line, with keys that every reader takes without quotes. No key of
# a node or peer is in any output, nor in what hbctl says of a wrong key.
test_reading()
{
	local words hex
	hex=$(base64 -d < "$TMP/key" | od -An -tx1 | tr -d ' \n')
	hb "$A" peer add k addr 10.0.0.4 key-file "$TMP/key"
	: > "$TMP/json"
	while read -ra words; do
		hb "$A" -j "${words[@]}" >> "$TMP/json" 2> "$TMP/err" ||
			fail "${words[*]}: $(< "$TMP/err")"
		hb "$A" "${words[@]}" >> "$TMP/text" 2>&1
	done <<< "$READING"
	tr '=' '!' < "$TMP/key" | hb "$A" node set key-file - >> "$TMP/text" 2>&1
	check_eq "lines of JSON" "$(wc -l < "$TMP/json")" "$(wc -l <<< "$READING")"
	check_eq "other JSON" "$(jq -c 'select((type == "array" and length > 0 and
		all(type == "object") and ([.. | objects | keys[] |
			select(test("^[a-z][a-z0-9_]*$") | not)] == [])) | not)' \
		"$TMP/json")" ""
	monitor >> "$TMP/text"
	monitor -j >> "$TMP/text"
	check_num "lines" "$(wc -l < "$TMP/text")" -gt 50
	check_eq "length of a key" ${#hex} 64
	check_not "a key" grep -qiF -e "$(< "$TMP/key")" -e "$hex" "$TMP/text" "$TMP/json"
	refuse 0 "[]" hb "$A" -j peer show state left
	hb "$A" peer del k
}

## Colour

has_colour()
{
	[[ $1 == *"${ESC}["* ]]
}

test_colour_when_told()
{
	local plain
	check_not "a pipe" has_colour "$(hb "$A")"
	check_not "auto" has_colour "$(hb "$A" --color=auto)"
	check_not "never" has_colour "$(hb "$A" --color=never)"
	check "always" has_colour "$(hb "$A" --color=always)"
	check "the option alone" has_colour "$(hb "$A" --color)"
	check "NO_COLOR and the option" \
		has_colour "$(NO_COLOR=1 hb "$A" --color)"
	check "events" has_colour "$(hb "$A" --color events)"
	check_not "JSON" has_colour "$(hb "$A" --color -j)"
	refuse 2 "none of auto, always, never" hb "$A" --color=maybe
	# more may have come meanwhile
	plain=$(hb "$A" events)
	check_eq "the text in it" "$(hb "$A" --color events |
		sed "s/${ESC}\[[0-9]*m//g" | head -n "$(wc -l <<< "$plain")")" "$plain"
}

# on_terminal WORDS...: the tool's standard output is one
on_terminal()
{
	script -qec "$HBCTL -n $A $*" /dev/null < /dev/null
}

test_colour_on_a_terminal()
{
	command -v script > /dev/null ||
		skip "there is no script to make a terminal" || return
	[[ $(script -qec "test -t 1 && echo yes" /dev/null < /dev/null) == yes* ]] ||
		skip "script can make no terminal here" || return
	local TERM=xterm NO_COLOR=
	export TERM NO_COLOR
	check "a terminal" has_colour "$(on_terminal)"
	check "auto" has_colour "$(on_terminal --color=auto)"
	check_not "never" has_colour "$(on_terminal --color=never)"
	check_not "JSON" has_colour "$(on_terminal -j)"
	NO_COLOR=1
	check_not "NO_COLOR" has_colour "$(on_terminal)"
	check "NO_COLOR and the option" has_colour "$(on_terminal --color)"
	NO_COLOR="" TERM=dumb
	check_not "a dumb terminal" has_colour "$(on_terminal)"
}

test_table_on_a_narrow_terminal()
{
	local table
	[[ $(script -qec "test -t 1 && echo yes" /dev/null < /dev/null) == yes* ]] ||
		skip "script can make no terminal here" || return
	table=$(script -qec "stty cols 80; env -u COLUMNS $HBCTL -n $A --color=never peer show b" \
		/dev/null < /dev/null | tr -d '\r' | head -n 2)
	check "the address stays" grep -q ADDRESS <<< "$table"
	check_not "a longer line" grep -E '.{81}' <<< "$table"
	check "a pipe" grep -q "UPS  DOWNS  MISTAKES" <<< "$(COLUMNS=80 hb "$A" peer show b)"
}

## Words

# Exit code, a part of the message, and the words. tests/unit/hbctl has all that hbctl refuses
# without asking the kernel.
test_exit_codes()
{
	local code text words
	while IFS='|' read -r code text words; do
		# shellcheck disable=SC2086 # words
		refuse "$code" "$text" hb "$A" $words
	done <<- EOF2
		0|hbctl|--version
		0||peer set b interval 20ms
		1|interval must be 100us to 60s|peer set b interval 50us
		1|interval must be 100us to 60s|peer set b interval 2h
		1|hold-up must be at most 1h00m|peer set b hold-up 2h
		1|multiplier must be 1 to 255|peer set b multiplier 256
		1|port must be at most 65535|peer set b addr 10.0.0.2 port 65536
		1|peer|peer add b addr 10.0.0.2 auth none
		0||peer maintenance b for 0.500000000m
		0||peer maintenance b end
		0|$ODD|peer show $ODD
		6|there is no such peer|peer show missing
		6|no such device|peer set b addr fe80::1%missing
		6|network namespace 'missing'|-n missing
		2|unknown object '\\x1b[1m'|${ESC}[1m
		2|--color '\\x1b[1m' is none|--color=${ESC}[1m
		6|device '\\x1b[1m'|peer set b addr fe80::1 dev ${ESC}[1m
		1|/\\x1b[1m: No such|node set key-file $TMP/${ESC}[1m
	EOF2
	! hb "$A" 2> /dev/null > /dev/full || fail "a full disk is no failure"
}

# Peer a is in B only. The last option counts.
test_names_of_namespaces()
{
	background "$TMP/out" nsenter --net="/run/netns/$B" sleep 1d
	refuse 0 "a " hb "$A" -n "/run/netns/$B" peer show a
	check "a process" busywait hb "$A" -n $! peer show a
	refuse 6 "is none" hb "$A" -n /proc/self/ns/uts
}

test_no_permission()
{
	local drop=(setpriv --bounding-set=-net_admin)
	"${drop[@]}" true 2> /dev/null ||
		skip "there is no setpriv to drop CAP_NET_ADMIN" || return
	refuse 5 "" in_ns "$A" "${drop[@]}" "$HBCTL" peer del all
	refuse 5 "" in_ns "$A" "${drop[@]}" "$HBCTL" node set key-clear 1
	refuse 0 "" in_ns "$A" "${drop[@]}" "$HBCTL" -d
	refuse 0 "" in_ns "$A" "${drop[@]}" "$HBCTL" monitor --duration 1us
	check_eq "peers" "$(of_node "$A" peers)" 2
	# by which one could speak for a peer without a key
	in_ns "$A" "$HBCTL" -d peer show b > "$TMP/out"
	check "a session, for who may change it" grep -q session "$TMP/out"
	in_ns "$A" "${drop[@]}" "$HBCTL" -d peer show b > "$TMP/out"
	check_not "a session, for others" grep -q session "$TMP/out"
}

test_monitor_for_centuries()
{
	local status=0
	in_ns "$A" timeout 0.1 "$HBCTL" monitor --duration 18446744073s > /dev/null || status=$?
	check_eq "the monitor runs until it is stopped" "$status" 124
}

## JSON

# One object a line, each with its event; the kernel's events as in `events`
test_json_of_the_monitor()
{
	local line n
	# a stall may be told to both
	monitor -j > "$TMP/json"
	monitor -j since 1 > "$TMP/json.since"
	while read -r line; do
		jq -e 'type == "object" and has("event")' <<< "$line" \
			> /dev/null || fail "$line"
	done < <(cat "$TMP/json" "$TMP/json.since")
	check_eq "its own words" "$(jq -r '.event' "$TMP/json" | sort -u |
		grep -x 'snapshot\|sync' | xargs)" "snapshot sync"
	jq -c 'select(has("realtime_ns"))' "$TMP/json.since" > "$TMP/seen"
	n=$(wc -l < "$TMP/seen")
	check_num "events" "$n" -gt 0
	check_eq "events" "$(< "$TMP/seen")" "$(events "$A" ".[:$n][]")"
	check_eq "events not seen" "$(events "$A" ".[$n:] | $UNSTALLED")" "[]"
}

# It ends with its reader, and does not wait for the next event: exit code and message
test_monitor_that_nobody_reads()
{
	local whole=(timeout 60 "$HBCTL" monitor) pipe
	in_ns "$A" "${whole[@]}" | head -n 1 > "$TMP/out"
	pipe=("${PIPESTATUS[@]}")
	check "a snapshot" grep -q snapshot "$TMP/out"
	check_eq "killed by" "$((pipe[0] - 128))" "$(kill -l PIPE)"
	{
		trap '' PIPE
		in_ns "$A" "${whole[@]}" 2> "$TMP/err"
		echo $? > "$TMP/status"
	} | head -n 1 > "$TMP/out"
	check_eq "with the signal ignored" "$(< "$TMP/status")" 1
	check "says why" grep -q "standard output: Broken pipe" "$TMP/err"
}

## Wait

# wait_for_state STATE COMMAND...: hbctl waits, and the command brings b into the state
wait_for_state()
{
	hb "$A" wait "$1" b --timeout "${WAIT}s" &
	"${@:2}"
	wait $! || fail "no end of the wait for $1"
	check_eq "state" "$(peer "$A" b state)" "$1"
}

test_wait()
{
	wait_for_state up true
	wait_for_state down silence "$B"
	refuse 2 "HB CRITICAL - 0 of 1 peers up: b down (timeout) |" hb "$A" check b
	wait_for_state up unsilence "$B"
	wait_for_state left hb "$B" peer disable a
	wait_for_state up hb "$B" peer enable a
	refuse 124 "b is still up after 1ms" hb "$A" wait down b --timeout 1ms
}

## What it makes of what it reads

# A death that was none: lines that have what JSON has
test_blame_in_text()
{
	local since blame mistakes
	need_delay || return
	hb "$A" peer set b interval 20ms multiplier $((5 * SLOW))
	hb "$B" peer set a interval 20ms multiplier $((5 * SLOW))
	wait_peer "$A" b remote_interval_us 20000
	since=$(next_event "$A") mistakes=$(stat "$A" mistakes)
	delay $((500 * SLOW))
	wait_stat "$A" mistakes -gt "$mistakes"
	tc -n "$B" qdisc del dev eth0 root
	wait_for "$A" b up
	check_num "blame on the network" \
		"$(hb "$A" events since "$since" | grep -c " blame network ")" -ge 1
	for blame in peer network local; do
		check_eq "blame on $blame" \
			"$(hb "$A" events since "$since" |
				grep -c " blame $blame ")" \
			"$(hb "$A" -j events since "$since" |
				jq "map(select(.blame == \"$blame\")) | length")"
	done
	check_eq "unknown blame" \
		"$(hb "$A" events | grep -c "blame unknown\|late-[a-z]* 0ns")" 0
}

need_delay()
{
	tc -n "$B" qdisc replace dev eth0 root netem limit 10000 2> /dev/null ||
		skip "there is no sch_netem here"
}

# delay MS: of all packets to A from now on; those on the way keep theirs
delay()
{
	tc -n "$B" qdisc change dev eth0 root netem limit 10000 delay "$1ms"
}

# advice WORDS... FILTER: what is advised on b
advice()
{
	hb "$A" -j tune b "${@:1:$#-1}" | jq ".[0] | ${!#}"
}

test_advice_within_limits()
{
	local dur
	for dur in 100us 199us 200us 1ms 10m 4h 15300s; do
		check_eq "within $dur" "$(advice within $dur '.proposed |
			.interval_us >= 100 and .interval_us <= 60000000 and
			.multiplier >= 1 and .multiplier <= 255 and
			.interval_us * .multiplier == .detect_us')" true
	done
	check_eq "in time" "$(advice within 4h '.proposed |
		.detect_us > 14399000000 and .detect_us <= 14400000000')" true
	check_eq "what can't be" \
		"$(advice mistakes 0.0000000000000000000000000001/year \
			'.proposed | .interval_us <= 60000000 and
			.multiplier <= 255' 2> /dev/null)" true
	# what it proposes can be set
	hb "$A" peer set b multiplier \
		"$(advice within 15300s .proposed.multiplier)" || fail "refused"
	hb "$A" peer set b detect adaptive ceiling 77s floor 66s
	check_num "adaptive, present" "$(advice .present.detect_us)" -ge 66000000
	check_eq "adaptive, present" "$(advice .present.detect)" '"adaptive"'
	hb "$A" peer set b detect fixed
}

# Gaps of 200 ms and no loss, and a detection time that outlasts them
test_advice_heeds_delays()
{
	local ms rate seconds
	need_delay || return
	hb "$A" peer del b
	hb "$A" peer add b addr 10.0.0.2 interval 20ms multiplier 200 auth none
	hb "$B" peer set a interval 20ms multiplier 200
	wait_for "$A" b up
	for ms in 200 400 600 800 1000 1200; do
		delay $ms
		sleep 0.5
	done
	# the first may have begun before there was a session
	check_num "delays" "$(advice .delays)" -ge 4
	check_num "longest gap" "$(advice .gap_max_ns)" -ge 190000000
	while read -r rate seconds; do
		check "advice for $rate" heeds "$(advice mistakes "$rate" .)" \
			"${rate%/*}" "$seconds"
	done <<- EOF2
		1/year 31557600
		1/day 86400
		1/hour 3600
		10/minute 60
		100/minute 60
		1000/minute 60
	EOF2
}

longest_burst_is()
{
	[[ $(advice .longest_burst) == "$1" ]]
}

# The kernel counts longer bursts as 16.
test_advice_heeds_bursts()
{
	hb "$A" peer set b interval 20ms multiplier 200
	hb "$B" peer set a interval 20ms multiplier 200
	wait_peer "$A" b remote_interval_us 20000
	silence "$B"
	pause_ms 1000
	unsilence "$B"
	busywait longest_burst_is 16 || fail "longest burst: $(advice .longest_burst)"
}

# The peer was alive all the time, so the kernel counts a mistake.
test_advice_ignores_a_cut_cable()
{
	hb "$A" peer del b
	hb "$A" peer add b addr 10.0.0.2 interval 100ms multiplier 10 auth none
	hb "$B" peer set a interval 100ms multiplier 10
	wait_for "$A" b up
	# Without some ordinary heartbeats, the outage is all that the advice knows.
	pause_ms 2000
	silence "$B"
	wait_for "$A" b down
	pause_ms 8000
	unsilence "$B"
	wait_for "$A" b up
	check_num "outages" "$(advice .outages)" -ge 1
	check_num "the longest" "$(advice .outage_max_ns)" -ge 9000000000
	check_num "the advice" "$(advice mistakes 1/year .proposed.detect_us)" -lt 9000000
}

# heeds ADVICE N SECONDS: what was seen so far happened at most N times in so many
# seconds, and, if nothing was, the longest gap is shorter
heeds()
{
	jq -e --argjson n "$2" --argjson s "$3" '. as $all |
		($n * .span_ns / 1e9 / $s) as $most |
		.proposed | .seen <= $most and .late <= $most and
		.mistake_every_ns >= $s * 1e9 / $n * 0.999 and
		(.seen > 0 or .detect_us * 1000 > $all.gap_max_ns)' <<< "$1" \
		> /dev/null
}

## Paths

# where NS PEER: what the line of a peer says about its paths
where()
{
	hb "$1" peer show "$2" | awk '$1 == "PEER" { getline; print $(NF - 1), $NF }'
}

# path_state NS PEER PATH: the state of a path
path_state()
{
	hb "$1" -j path show "$2" | jq -r ".[] | select(.index == $3).state"
}

path_is()
{
	[[ $(path_state "$1" "$2" "$3") == "$4" ]]
}

test_paths()
{
	# without the delay of an earlier test
	tc -n "$B" qdisc del dev eth0 root 2> /dev/null
	link "$A" eth1 1 "$B" eth1 2 1
	hb "$A" peer add two addr 10.0.0.2%eth0 addr 10.0.1.2%eth1 auth none
	hb "$A" peer del two
	AT_B="10.0.0.2%eth0 addr 10.0.1.2%eth1" AT_A="10.0.0.1 addr 10.0.1.1" \
		meet interval 10ms multiplier $((20 * SLOW)) auth none
	busywait path_is "$A" b 0 up || fail "the first path is $(path_state "$A" b 0)"
	busywait path_is "$A" b 1 up || fail "the second path is $(path_state "$A" b 1)"
	check_eq "paths" "$(where "$A" b)" "paths 2/2"
	ip -n "$A" link set eth1 down
	busywait path_is "$A" b 1 down || fail "the second path is $(path_state "$A" b 1)"
	check_eq "paths" "$(where "$A" b)" "paths 1/2"
	check "an event with the address and the reason" grep -q \
		"PATH  *b 10.0.1.2%eth1 up -> down reason [a-z]" <(hb "$A" events since "$since")
	check_eq "b" "$(peer "$A" b state)" up
	# Names of paths: number, address, address and device
	ip -n "$A" link set eth1 up
	check "add" hb "$A" path add b addr 10.0.0.2%eth1
	refuse 2 "add %DEVICE" hb "$A" path del b 10.0.0.2
	refuse 6 "no path '10.0.0.9'" hb "$A" path del b 10.0.0.9
	check "by device" hb "$A" path del b 10.0.0.2%eth1
	check "by address" hb "$A" path set b 10.0.0.2 addr 10.0.0.2%eth0
	check "by number" hb "$A" path del b 1
	check_eq "what is left" "$(hb "$A" -j path show b | jq -c '.[] | [.addr, .dev]')" \
		'["10.0.0.2","eth0"]'
	ip -n "$A" link del eth1
}

explains()
{
	hb "$A" | grep -q "^$1: $2"
}

test_what_keeps_a_path_from_working()
{
	hb "$A" peer add closed addr 10.0.0.2 port 9999 auth none
	hb "$A" peer add away addr 192.0.2.1 auth none
	busywait explains "closed at 10.0.0.2" "nothing listens on UDP port 9999; is hb configured" ||
		fail "$(hb "$A")"
	busywait explains "away at 192.0.2.1" "this node has no route" || fail "$(hb "$A")"
	hb "$A" peer del closed
	hb "$A" peer del away
}

## The module

# The last test, as it unloads the module
test_without_the_module()
{
	background "$TMP/monitor" "$HBCTL" -n "$A" monitor since 1
	busywait grep -q sync "$TMP/monitor"
	unload_module || fail "the module is in use"
	wait $!
	check_eq "exit code of a monitor that continues" $? 4
	check "says why" grep "module hb" "$TMP/monitor.err"
	refuse 4 "module hb is not loaded" "$HBCTL" wait down b
	refuse 4 "module hb is not loaded" "$HBCTL"
	refuse 4 "module hb is not loaded" "$HBCTL" monitor
	grep -qs /hb.ko "/lib/modules/$(uname -r)/modules.dep" ||
		refuse 4 "insmod kmod/hb.ko" "$HBCTL"
	refuse 0 hbctl "$HBCTL" -V
}

need_module
need base64 od awk
make_key
setup_pair
meet interval 100ms multiplier $((10 * SLOW)) auth none
hb "$A" peer add "$ODD" addr 10.0.0.3 auth none
run_tests
