#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# What a node costs in a full mesh, in a group and in a ring. Runs in the virtual machine that
# cost.py describes. The instructions of a heartbeat include a router. Prints TAP.

import os
import re
import sys
import time

sys.path[0] = os.path.dirname(__file__) + "/../selftests"
from crowd import write  # noqa: E402
from fences import read  # noqa: E402
from nodes import check, enter  # noqa: E402
from rings import main  # noqa: E402


def counters(crowd):
    """Packets and bytes that the nodes have sent, with Ethernet headers"""
    enter(f"/run/netns/{crowd.switch.space}")
    said = read("/proc/thread-self/net/dev")
    enter("/proc/1/ns/net")
    rows = re.findall(r"n\d+: *(\d+) +(\d+)", said)
    return sum(int(row[1]) for row in rows), sum(int(row[0]) for row in rows), time.monotonic()


def instructions(seconds):
    """In each second"""
    def busy():
        text = read("/proc/timer_list")
        return int(re.search(r"now at (\d+)", text)[1]) - int(
            re.search(r"idle_sleeptime *: (\d+)", text)[1])
    before = busy()
    time.sleep(seconds)
    return (busy() - before) / 2 / seconds


def measure(crowd, kind):
    """All nodes together send about 2,000 heartbeats a second."""
    size = len(crowd.nodes)
    interval = size * (8 if kind == "ring" else size - 1) // 2
    crowd.settings = {"Interval": f"{interval}ms", **({"Watch": "ring 8"} if kind == "ring" else {})}
    crowd.sections = ["[Group all]"] if kind == "group" else []
    idle = instructions(10)
    crowd.roll_out(crowd.keys[:1])
    time.sleep(5)
    before, busy, after = counters(crowd), instructions(4), counters(crowd)
    packets, size_sum, seconds = (b - a for a, b in zip(before, after))
    print(f"# {kind} of {size}: {packets / seconds / size * interval / 1000:.1f} packets per node "
          f"and interval, {size_sum / packets:.0f} bytes and "
          f"{(busy - idle) * seconds / packets:.0f} instructions each", flush=True)
    for node in crowd.nodes:
        node.do("change", {"groups": {}})
        node.do("peer-del", {"all": True})


def test_heartbeats(crowd):
    time.sleep(60)
    for size, kinds in (5, "mesh group"), (10, "mesh ring"), (64, "mesh group"), (100, "ring"):
        crowd.grow(size - len(crowd.nodes))
        for kind in kinds.split():
            measure(crowd, kind)


def test_long_lists(crowd):
    """Only hbctl sees the whole list."""
    write(crowd.file, f"[Cluster]\nKey={crowd.keys[0]}\nWatch=ring 8\nMembers=serf\n")
    for node, size in zip(crowd.nodes, (10, 100, 1000, 10000, 100000)):
        write(crowd.use_roster_of(node), f"self {node.name} 1\n" + "".join(
            f"n{i} 10.{i >> 16}.{i >> 8 & 255}.{i & 255} up 1 1\n" for i in range(1, size + 1)))
        began = time.monotonic()
        check("apply", node.hbctl("apply", crowd.file)[0], 0)
        print(f"# a list of {size}: apply takes {1000 * (time.monotonic() - began):.0f} ms")
        check("the kernel", (len(node.peers()), len(node.ynl.dump("member-get", {}))), (8, 81))


sys.exit(main(globals()))
