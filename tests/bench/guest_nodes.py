#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# guest_nodes.py a|b: the part of guests.py that runs in a guest. It has one node of hb,
# in a namespace with a macvlan on the guest's network card. Each line on the terminal calls a
# method of Nodes. The answer is JSON, and then the line that machines.Guest waits for.

import base64
import itertools
import json
import os
import select
import shutil
import sys
import time
import traceback
import zlib

import cluster
import detectors
import nodes

END = sys.argv[1]
PATIENCE_S = 10


def place(name, number):
    """As nodes.pair(), but only one of the two nodes is in this guest."""
    pair = [nodes.Node(f"{name}-{end}", f"10.{number}.0.{i}", end == END)
            for i, end in enumerate("ab", 1)]
    own, other = pair if END == "a" else reversed(pair)
    mac = {node: f"02:01:00:00:{number:02x}:0{node.addr[-1]}" for node in pair}
    nodes.run("ip", "netns", "add", own.name)
    nodes.run("ip", "link", "add", "link", "card", "name", "eth0", "netns", own.name,
              "address", mac[own], "type", "macvlan")
    nodes.run("ip", "-n", own.name, "-batch", "-", input=f"""
        addr add {own.addr}/24 dev eth0
        link set eth0 up
        link set lo up
        neigh replace {other.addr} lladdr {mac[other]} dev eth0 nud permanent
        """.encode())
    own.make_root()
    return pair


class Nodes(cluster.Cluster):
    def __init__(self):
        super().__init__([])
        os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))
        self.numbers = itertools.count(1)
        nodes.no_ipv6()
        os.makedirs(nodes.PLACE)
        shutil.copy("/run/key", detectors.KEY)      # Both guests have this one.
        nodes.run("modprobe", "macvlan")
        nodes.run("ip", "link", "set", "eth0", "name", "card", "up")

    def is_up(self, name):
        return all(node.name in self.up for node in self.detectors[name].watchers() if node.here)

    def remove(self, detector):
        for key in list(self.selector.get_map().values()):
            if key.data[0] is detector:
                self.selector.unregister(key.fd)
        self.up -= {node.name for node in detector.pair}
        detector.close()

    def record(self, module, interval_ms):
        """For traces/record.py. With this multiplier, hardly a stall ends the session."""
        self.add(detectors.ALL["hb"](next(self.numbers), interval_ms, True, 255, place))
        self.await_up()
        nodes.run("insmod", module)

    def recorded(self):
        with open("/sys/kernel/debug/hb_record", "rb") as file:
            notes = file.read()
        nodes.run("rmmod", "hb_record")
        self.remove(self.detectors.pop("hb"))
        return base64.b64encode(zlib.compress(notes)).decode()

    def await_up(self):
        end = time.monotonic() + PATIENCE_S
        while not self.is_up("hb") and time.monotonic() < end:
            self.read(0.1)


def answer(value):
    print(json.dumps(value), "exit 0", sep="\n", flush=True)


def main():
    all_nodes = Nodes()
    answer(None)
    with open("/dev/ttyS1", encoding="ascii") as terminal:
        while True:
            # A daemon would stand still if nobody read its log.
            while terminal not in select.select((terminal, all_nodes.selector), (), ())[0]:
                all_nodes.read(0.01)
            method, *arguments = json.loads(terminal.readline())
            answer(getattr(all_nodes, method)(*arguments))


try:
    main()
except Exception:   # noqa: BLE001 - the host shows it
    print(traceback.format_exc(), "exit 1", sep="\n", flush=True)
