#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# cost.py [NAME or NAME=PEERS...]: the CPU time of a beat, in instructions. NAME is a
# detector with one pair of nodes. NAME=PEERS is a node with many peers, of a kind in
# many.py. With hb-paths=PEERS, each peer has two paths.
#
# Runs in a virtual machine with virtual time (--icount): an instruction takes 2 ns, and an
# idle CPU takes nothing. Both nodes are in this machine, so a beat is paid for by its sender
# and by its receiver. What the machine does without a detector is subtracted.
#
# Prints a JSON object for each figure.

import json
import re
import sys
import time

import cluster
import detectors
import many
import tap

NS_PER_INSTRUCTION = 2      # see tests/guest/qemu/boot.sh
SETTLE_S = 60               # after its boot the kernel is busier than later
MANY_S = 10                 # many peers send enough beats in this time
PEERS = ("hb=100", "hb=1000")


def clocks():
    """The time of all CPUs so far, and how much of it was idle, in ns."""
    with open("/proc/timer_list", encoding="ascii") as timers:
        text = timers.read()
    idle = re.findall(r"^\s*\.idle_sleeptime\s*: (\d+) nsecs", text, re.M)
    now = int(re.search(r"^now at (\d+) nsecs", text, re.M)[1])
    return now * len(idle), sum(map(int, idle))


def instructions(seconds, node=None):
    """How many this machine needs a second, and how many packets the node sends and
    receives a second."""
    begin, before = clocks(), node and node.packets()
    time.sleep(seconds)
    end, after = clocks(), node and node.packets()
    busy = (end[0] - begin[0]) - (end[1] - begin[1])
    return busy / NS_PER_INSTRUCTION / seconds, node and (after - before) / seconds


class Cost:
    """Measures one detector after another."""

    def __init__(self, seconds):
        self.seconds = seconds
        # With this socket, the kernel would read the clock for each packet.
        tap.STAMPED.close()
        time.sleep(SETTLE_S)
        self.idle, _ = instructions(seconds)

    def of(self, node, seconds=None):
        busy, beats = instructions(seconds or self.seconds, node)
        return {"per_beat": round((busy - self.idle) / beats), "beats_per_s": round(beats, 1)}

    def of_pair(self, name):
        pairs = cluster.Cluster([name])
        try:
            time.sleep(5)
            return {"detector": name, "peers": 1, **self.of(pairs.detectors[name].pair[0])}
        finally:
            pairs.close()

    def of_many(self, name, peers):
        node = many.KINDS[name](peers)
        try:
            memory = node.add_peers()
            return {"detector": name, "peers": peers, "bytes_per_peer": memory,
                    **self.of(node.watcher, MANY_S), **node.die()}
        finally:
            node.close()


def main():
    names = sys.argv[1:] or [*detectors.ALL, *PEERS]
    cluster.load_hb()
    cost = Cost(60)
    for name in names:
        name, _, peers = name.partition("=")
        figure = cost.of_many(name, int(peers)) if peers else cost.of_pair(name)
        print(json.dumps({"figure": "cost", **figure}), flush=True)


if __name__ == "__main__":
    main()
