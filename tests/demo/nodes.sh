# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The nodes of the demo:
#
#   +-------+   +----+   +----+   +----+
#   | watch |   | n1 |   | n2 |   | n3 |    network namespaces
#   +---+---+   +--+-+   +--+-+   +--+-+
#   10.7.0.1    .2 |     .3 |     .4 |
#   ----+----------+--------+--------+---   bridge hbdemo

nodes=(watch n1 n2 n3)

load_module()
{
	[[ -d /sys/module/hb ]] || insmod "${HB_KO:-hb.ko}"
}

add_node()
{
	local node=$1 number=$2
	ip netns add "$node"
	ip link add "hb$number" type veth peer name eth0 netns "$node"
	ip link set "hb$number" master hbdemo up
	ip -n "$node" link set lo up
	ip -n "$node" addr add "10.7.0.$number/24" dev eth0
	ip -n "$node" link set eth0 up
}

add_nodes()
{
	local i
	ip link add hbdemo up type bridge
	for i in "${!nodes[@]}"; do
		add_node "${nodes[i]}" $((i + 1))
	done
}

# introduce INTERVAL: each node sends every other node heartbeats
introduce()
{
	local i j
	for i in "${!nodes[@]}"; do
		for j in "${!nodes[@]}"; do
			((i != j)) || continue
			hbctl -n "${nodes[i]}" peer add "${nodes[j]}" \
				addr "10.7.0.$((j + 1))" interval "$1" multiplier 3
		done
	done
}

# start_nodes INTERVAL: all of this, with a key
start_nodes()
{
	local node key=/run/hbdemo.key
	load_module
	add_nodes
	(umask 077 && hbctl key generate > "$key")
	for node in "${nodes[@]}"; do
		hbctl -n "$node" node set name "$node" key-file "$key"
	done
	rm "$key"
	introduce "$1"
}

del_nodes()
{
	local node
	for node in "${nodes[@]}"; do
		# The kernel removes a namespace in the background, too late for a demo that follows.
		ip -n "$node" link del eth0 2> /dev/null || true
		ip netns del "$node" 2> /dev/null || true
	done
	ip link del hbdemo 2> /dev/null || true
}

# silence NUMBER NODE: no packet enters or leaves the node any more
silence()
{
	tc qdisc add dev "hb$1" root netem loss 100%
	tc -n "$2" qdisc add dev eth0 root netem loss 100%
}

unsilence()
{
	tc qdisc del dev "hb$1" root
	tc -n "$2" qdisc del dev eth0 root
}
