# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Fixtures for tests that configure nodes with a cluster file, $TMP/hb.conf. Source this file
# instead of lib.sh. Each test begins with `machines`, so none needs another.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# machines VARIABLE...: new namespaces, in the place of all earlier ones
machines()
{
	local space
	for space in "${spaces[@]}"; do
		ip netns del "$space"
	done
	spaces=()
	setup_ns "$@"
}

# ips NS COMMAND...: commands of ip(8)
ips()
{
	printf '%s\n' "${@:2}" | ip -n "$1" -batch - || fail "ip: ${*:2}"
}

# conf LINE...: the file, after its line with the key
conf()
{
	printf '%s\n' '[Cluster]' "Key=$TMP/key" "$@" > "$TMP/hb.conf"
}

# as HOST NS WORDS...: hbctl on a machine with this host name
as()
{
	# shellcheck disable=SC2016 # for the other shell
	unshare --uts sh -c 'echo "$0" > /proc/sys/kernel/hostname; exec "$@"' "$1" \
		"$HBCTL" -n "${@:2}"
}

# start HOST NS: apply the file; $TMP/err gets the warnings
start()
{
	as "$1" "$2" apply "$TMP/hb.conf" > /dev/null 2> "$TMP/err" ||
		fail "apply on $1: $(< "$TMP/err")"
}

# all_up NS: on all paths
all_up()
{
	local json
	json=$(hb "$1" -j path show)
	[[ $json == *'"state":"up"'* && ! $json =~ \"state\":\"(init|down|left)\" ]]
}

# start_both: nodes a in A and b in B, until all their paths work
start_both()
{
	start a "$A"
	start b "$B"
	busywait all_up "$A" || fail "a has a failed path"
	busywait all_up "$B" || fail "b has a failed path"
}

# as_nobody NS WORDS...: hbctl without any privilege
as_nobody()
{
	in_ns "$1" setpriv --reuid 65534 --regid 65534 --clear-groups "$HBCTL" "${@:2}"
}

shows()
{
	[[ $(hb "$1") == *"$2"* ]]
}

# advises NS CAUSE STATUS TEXT: all commands say so, and check exits with a status that fits the
# pattern STATUS. None of them guesses at a firewall.
advises()
{
	local out code
	busywait shows "$1" "$4" || fail "hbctl lacks '$4': $(hb "$1")" || return
	out=$(hb "$1" check)
	code=$?
	# shellcheck disable=SC2053 # a pattern
	[[ $code == $3 && $out == *"$4"* ]] || fail "check: $code, $out"
	check metrics grep -q "^hb_problems{cause=\"$2\"}" <(hb "$1" metrics)
	out=$(hb "$1" -j doctor)
	[[ $out == *"$4"*"\"cause\":\"$2\""* ]] || fail "doctor: $out"
	[[ $2 == firewall* || ! $out$(hb "$1") =~ (does a|in the)\ firewall ]] || fail "a guess: $out"
}

# is_well NS: no advice at all
is_well()
{
	local out
	out=$(hb "$1" check)
	[[ $out =~ ^HB\ OK\ -\ [0-9]+\ of\ [0-9]+\ peers\ up\ \| ]] || fail "check: $out"
	out=$(hb "$1" -j doctor)
	[[ ! $out =~ \"cause\"|\"check\":\"(queue|firewall|address)\" ]] || fail "doctor: $out"
}

# notes NS TEXT: only doctor says so, and not as a problem
notes()
{
	check "the note" grep -q "^Note: .*$2" <(hb "$1" doctor)
	is_well "$1"
}
