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
