#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# guest_nodes.py a|b: the part of guests.py that runs in a guest. It has one node of each detector,
# in a namespace with a macvlan on the guest's network card. Each line on the terminal calls a
# method of Nodes. The answer is JSON, and then the line that machines.Guest waits for.

import base64
import collections
import itertools
import json
import os
import random
import select
import shutil
import subprocess
import sys
import time
import traceback
import zlib

import cluster
import detectors
import nodes
import tap

END = sys.argv[1]
INTERVAL_MS = 10
PATIENCE_S = 10


class Vrrp(detectors.Vrrp):
    """With this priority, the standby waits hardly longer than three intervals."""

    priority_of = {"a": 253, "b": 254}


def timing(name, timeout_ms):
    """The interval and the multiplier. A short interval survives the longest pause for a given
    timeout, and keeps the load of the guest constant. VRRP always waits for three intervals."""
    if name == "vrrp" or timeout_ms < 3 * INTERVAL_MS:
        return timeout_ms / 3, 3
    interval_ms = INTERVAL_MS * (1 + timeout_ms // 2560)    # a multiplier has eight bits
    return interval_ms, timeout_ms // interval_ms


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


def set_priority(priority):
    os.sched_setscheduler(0, os.SCHED_FIFO if priority else os.SCHED_OTHER,
                          os.sched_param(priority))


class Nodes(cluster.Cluster):
    """This process comes before the detectors only while it times their reports."""

    def __init__(self):
        super().__init__([])
        set_priority(0)
        self.numbers, self.captures = itertools.count(1), {}
        nodes.no_ipv6()
        os.makedirs(nodes.PLACE)
        shutil.copy("/run/key", detectors.KEY)      # Both guests have this one.
        nodes.run("modprobe", "macvlan")
        nodes.run("ip", "link", "set", "eth0", "name", "card", "up")
        nodes.run("tc", "qdisc", "add", "dev", "card", "clsact")
        nodes.run("tc", *"filter add dev card egress matchall action pass index 1".split())
        self.tc = subprocess.Popen(("tc", "-batch", "-"), stdin=subprocess.PIPE, bufsize=0)

    def is_up(self, name):
        return all(node.name in self.up for node in self.detectors[name].watchers() if node.here)

    def start(self, timeouts):
        for name in timeouts.keys() & self.detectors.keys():
            self.remove(self.detectors.pop(name))
        for name, timeout_ms in sorted(timeouts.items()):
            interval_ms, multiplier = timing(name, timeout_ms)
            kind = Vrrp if name == "vrrp" else detectors.ALL[name]
            self.add(kind(next(self.numbers), interval_ms, True, multiplier, place))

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
        """With too short a timeout, a detector may never stay up."""
        end = time.monotonic() + PATIENCE_S
        self.read(0.05)
        while not all(map(self.is_up, self.detectors)) and time.monotonic() < end:
            self.read(0.1)
        # A BFD session comes up with an interval of a second, and then agrees on the short one.
        self.count(random.uniform(1.3, 1.5))

    def settle(self):
        """Returns the detectors that are not up even now."""
        self.await_up()
        self.count(cluster.CALM_S)
        return [name for name in self.detectors if not self.is_up(name)]

    def count(self, seconds):
        reports = collections.Counter(dict.fromkeys(self.detectors, 0))
        end = time.monotonic() + seconds
        while (left := end - time.monotonic()) > 0:
            reports.update(report.name for report in self.read(left))
        return reports

    def live(self, seconds):
        """The false alarms. A session that is down from the start counts as one."""
        self.count(0.1)
        down = [name for name in self.detectors if not self.is_up(name)]
        reports = self.count(seconds)
        reports.update(down)
        return reports

    def silence(self, on):
        """The start of a program would stall the guest, which no real failure announces."""
        self.tc.stdin.write(f"actions replace action {'drop' if on else 'pass'} index 1\n".encode())

    def capture(self, on):
        for capture in self.captures.values():
            capture.close()
        self.captures = {name: tap.Tap(detector.pair[0].name)
                         for name, detector in self.detectors.items() if on}

    def watch(self):
        """Answers twice: when it is ready, and with the ms from each detector's last heartbeat to
        its report. It leaves out a detector that was down already, or heard more afterwards."""
        names, last_report = set(filter(self.is_up, self.detectors)), {}
        answer(None)
        set_priority(cluster.PRIORITY)
        end = time.monotonic() + PATIENCE_S
        while any(map(self.is_up, self.detectors)) and time.monotonic() < end:
            last_report |= {report.name: report.ns for report in self.read(0.1)}
        set_priority(0)
        times = {}
        for name, capture in self.captures.items():
            last = max((ns for ns, packet in capture.packets()
                        if self.detectors[name].is_beat(packet)), default=0)
            if name in names and self.is_up(name):
                times[name] = None
            elif name in names and 0 < last < last_report[name]:
                times[name] = round((last_report[name] - last) / 1e6, 1)
        return times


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
