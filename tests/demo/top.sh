#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# `make demo` on a terminal: the nodes n1 to n4 share a floating address, and a client keeps asking
# it. Node watch is their witness, and runs `hbctl top`. The user stops nodes with the keys 1 to 4.
# Runs in a virtual machine. INTERVAL is the time between heartbeats.

set -eu
cd "$(dirname "$0")"
# shellcheck source-path=SCRIPTDIR
. ./nodes.sh

# toggle NUMBER: silence one of the nodes n1 to n4, or start it again. As after a loss of power, it
# then has a new incarnation. Otherwise its peers would rightly call their verdict a mistake.
if [[ ${1:-} == toggle ]]; then
	if [[ $(tc -n "n$2" qdisc show dev eth0) == *netem* ]]; then
		hbctl -n "n$2" node del
		unsilence $(($2 + 1)) "n$2"
		hbctl -n "n$2" apply "$files/hb.conf" > /dev/null
	else
		silence $(($2 + 1)) "n$2"
	fi
	exit
fi

clean_up()
{
	# shellcheck disable=SC2046 # one word for each job
	kill $(jobs -p) 2> /dev/null || true
	wait
	del_nodes
	rm -rf "$files"
}

cluster_file()
{
	local i
	printf '[Cluster]\nKey=%s\nInterval=%s\nMultiplier=3\n' "$files/key" "$interval"
	for i in "${!nodes[@]}"; do
		printf '[Node %s]\nAddress=10.7.0.%s\n' "${nodes[i]}" $((i + 1))
	done
	printf '[Group web]\nAddress=10.7.0.100/24\nHolders=%s\n' "${holders[*]}"
}

# Five members keep a quorum without two of them, so the address can move twice.
holders=(n1 n2 n3 n4)
nodes=(watch "${holders[@]}")
interval=${INTERVAL:-1s}
note="The nodes send a heartbeat every $interval."
[[ ${INTERVAL:-} ]] || note="Slow motion: a heartbeat every $interval. For a short gap: make demo INTERVAL=100ms"
files=$(mktemp -d)
export files
trap clean_up EXIT

load_module
add_nodes
# The client is outside of the nodes, and knows nothing of hb.
ip addr add 10.7.0.200/24 dev hbdemo
hbctl key generate "$files/key" > /dev/null
cluster_file > "$files/hb.conf"
for node in "${holders[@]}" watch; do
	hbctl -n "$node" apply "$files/hb.conf" > /dev/null
done
for node in "${holders[@]}"; do
	ip netns exec "$node" python3 client.py "$node" &
done
export HBCTL_TOP_HINT="Press 1 to 4 to stop a node, and again to start it. Try the holder. q quits"
./screen.py "$note" hbctl -n watch top
