#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# networks.py jitter|outages SECONDS: false alarms of hb on a bad network. No node dies. Runs
# in a virtual machine with virtual or simulated time, and prints a JSON object for each pair
# of nodes. The network spoils the packets of node b, and node a counts.
#
# jitter:  10 ms x 3 with 10 % loss. So much loss gives enough false alarms to compare.
# outages: the profile wan on the cellular path of tests/simulation/wan.sh.

import json
import os
import random
import sys
import time

import cluster
import detectors
import nodes

KMEMLEAK = "/sys/kernel/debug/kmemleak"
CELLULAR = "delay 250ms 200ms"


def spoil(pair, netem):
    nodes.run("tc", "-n", pair[1].name, "qdisc", "replace", "dev", "eth0", "root", "netem",
              *netem.split())


def peer(pair):
    return json.loads(nodes.run("hbctl", "-n", pair[0].name, "-j", "peer", "show"))[0]


def connect(number, netem, timing):
    pair = nodes.pair(f"net{number}", number)
    spoil(pair, netem)
    for node, other in zip(pair, reversed(pair)):
        detectors.name_hb(node)
        nodes.run("hbctl", "-n", node.name, "peer", "add", other.name, "addr", other.addr,
                  *timing.split())
    nodes.until("the pair", 60, lambda: peer(pair)["state"] == "up")
    return pair


def tell(pair, **figure):
    seen = peer(pair)
    print(json.dumps({**figure, "detect_us": seen["detect_us"], "false": seen["downs"],
                      "received": seen["paths"][0]["rx_beats"]}), flush=True)
    for node in pair:
        node.close()


def jitter(seconds):
    cases = [(10, 0), (10, 0.2), (10, 0.5), (10, 1), (10, 2), (0, 2)]
    pairs = [connect(number, f"delay 2ms {int(1000 * ms)}us loss {loss}%",
                     "interval 10ms multiplier 3") for number, (loss, ms) in enumerate(cases)]
    time.sleep(seconds)
    for pair, (loss, ms) in zip(pairs, cases):
        tell(pair, figure="jitter", seconds=seconds, loss_percent=loss, jitter_ms=ms)


def outages(seconds):
    pair = connect(0, CELLULAR, "profile wan")
    end, count = time.monotonic() + seconds, 0
    while time.monotonic() < end:
        time.sleep(random.uniform(5, 115))
        spoil(pair, CELLULAR + " loss 100%")
        time.sleep(random.uniform(0.1, 2))
        spoil(pair, CELLULAR)
        count += 1
    tell(pair, figure="outages", seconds=seconds, outages=count)


def main(case, seconds):
    random.seed(1)
    if os.path.exists(KMEMLEAK):    # Its scans would take longer than all heartbeats.
        with open(KMEMLEAK, "w", encoding="ascii") as file:
            file.write("scan=off")
    cluster.load_hb()
    {"jitter": jitter, "outages": outages}[case](int(seconds))


if __name__ == "__main__":
    main(*sys.argv[1:])
