#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# profiles.sh [HOURS]: false alarms of each profile on two networks, in simulated time.
# No node dies. Run it with: tests/guest/run --icount uml-debug -- tests/simulation/profiles.sh

set -eu
cd "$(dirname "$0")/../.."
. tests/simulation/cable.sh
hours=${1:-2}
declare -A networks=(
	[local]="delay 200us 50us loss 0.1%"
	[wide]="delay 80ms 20ms distribution normal loss gemodel 0.8% 40%"
)
pairs=(lan-fast.local {default,wan}.{local,wide})

# start PAIR THIS OTHER: one of the two nodes, by their numbers
start()
{
	# shellcheck disable=SC2086 # words
	tc -n "$1$2" qdisc add dev eth0 root netem ${networks[${1#*.}]}
	hbctl -n "$1$2" node set name "n$2"
	hbctl -n "$1$2" peer add "n$3" addr "10.9.0.$3" auth none profile "${1%.*}"
}

echo scan=off > /sys/kernel/debug/kmemleak
insmod "$HB_KO"
for pair in "${pairs[@]}"; do
	cable "${pair}1" "${pair}2" 9.0
	start "$pair" 1 2
	start "$pair" 2 1
done
sleep "${hours}h"
for pair in "${pairs[@]}"; do
	# shellcheck disable=SC2016 # a variable of jq
	hbctl -n "${pair}1" -j peer show | gojq -r --arg pair "$pair" \
		'.[0] | "\($pair): \(.downs) false alarms, \(.paths[0].rx_beats) heartbeats"'
done
