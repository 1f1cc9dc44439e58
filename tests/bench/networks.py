#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# networks.py jitter|outages SECONDS: false alarms of hb on a bad network. No node dies. Runs
# in a virtual machine with virtual time, and prints a JSON object for each pair of
# nodes. The network spoils the packets of node b, and node a counts.
#
# jitter:  10 ms x 3 with 10 % loss. So much loss gives enough false alarms to compare.
# outages: the profile wan on the cellular path of tests/simulation/wan.sh.

import json
import random
import subprocess
import sys
import time

import cluster
import detectors
import nodes

NETEM = "qdisc replace dev eth0 root netem"
CELLULAR = "delay 250ms 200ms"


def peer(pair):
    return json.loads(nodes.run("hbctl", "-n", pair[0].name, "-j", "peer", "show"))[0]


def connect(number, netem, timing):
    pair = nodes.pair(f"net{number}", number)
    nodes.run("tc", "-n", pair[1].name, *NETEM.split(), *netem.split())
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
    # A new tc for each change would cost more than all heartbeats.
    with subprocess.Popen(("tc", "-n", pair[1].name, "-batch", "-"), stdin=subprocess.PIPE,
                          text=True) as tc:
        while time.monotonic() < end:
            for loss, least, most in (100, 5, 115), (0, 0.1, 2):
                time.sleep(random.uniform(least, most))
                print(f"{NETEM} {CELLULAR} loss {loss}%", file=tc.stdin, flush=True)
            count += 1
    tell(pair, figure="outages", seconds=seconds, outages=count)


def main(case, seconds):
    random.seed(1)
    cluster.load_hb()
    {"jitter": jitter, "outages": outages}[case](int(seconds))


if __name__ == "__main__":
    main(*sys.argv[1:])
