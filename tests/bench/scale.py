#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# What a node costs in a full mesh, in a group and in a ring. Runs in the virtual machine that
# cost.py describes. The instructions of a heartbeat include a router. Prints TAP.

import os
import re
import sys
import time

sys.path[0] = os.path.dirname(__file__) + "/../lib"
from cgroups import read  # noqa: E402
from crowd import main, write  # noqa: E402
from nodes import check, enter  # noqa: E402

TRACE = "/sys/kernel/tracing"


def counters(crowd, name):
    """Packets and bytes of all nodes, with Ethernet headers; packets of one node; the time"""
    enter(f"/run/netns/{crowd.switch.space}")
    said = read("/proc/thread-self/net/dev")
    enter("/proc/1/ns/net")
    names, sizes, packets = zip(*re.findall(r"(n\d+): *(\d+) +(\d+)", said))
    return (sum(map(int, packets)), sum(map(int, sizes)), int(packets[names.index(name)]),
            time.monotonic())


def instructions(seconds):
    """In each second"""
    def busy():
        text = read("/proc/timer_list")
        return int(re.search(r"now at (\d+)", text)[1]) - int(
            re.search(r"idle_sleeptime *: (\d+)", text)[1])
    before = busy()
    time.sleep(seconds)
    return (busy() - before) / 2 / seconds


def traffic(crowd, idle, name):
    """Packets of a node in each second; bytes and instructions of a packet"""
    before, busy, after = counters(crowd, name), instructions(4), counters(crowd, name)
    packets, size, own, seconds = (b - a for a, b in zip(before, after))
    return own / seconds, size / packets, (busy - idle) * seconds / packets


def empty(nodes):
    for node in nodes:
        node.do("change", {"groups": {}})
        node.do("peer-del", {"all": True})


def measure(crowd, kind):
    """All nodes together send about 2,000 heartbeats a second."""
    size = len(crowd.nodes)
    interval = size * (size - 1) // 2
    crowd.settings = {"Interval": f"{interval}ms"}
    crowd.sections = ["[Group all]"] if kind == "group" else []
    idle = instructions(10)
    crowd.roll_out(crowd.keys[:1])
    time.sleep(5)
    packets, length, cost = traffic(crowd, idle, "n1")
    print(f"# {kind} of {size}: {packets * interval / 1000:.1f} packets per node and interval, "
          f"{length:.0f} bytes and {cost:.0f} instructions each", flush=True)
    empty(crowd.nodes)


def test_heartbeats(crowd):
    time.sleep(60)
    for size, kinds in (5, "mesh group"), (64, "mesh group"):
        crowd.grow(size - len(crowd.nodes))
        for kind in kinds.split():
            measure(crowd, kind)


def kernel_bytes(node, *words):
    """What the module allocates for a command"""
    write(f"{TRACE}/trace", "")
    write(f"{TRACE}/set_event", "kmalloc kmem_cache_alloc kfree percpu_alloc_percpu\n")
    check("hbctl", node.hbctl(*words)[0], 0)
    write(f"{TRACE}/set_event", "")
    live = {}
    for line in read(f"{TRACE}/trace").splitlines():
        if "kfree:" in line:
            live.pop(re.search(r"ptr=(\S+)", line)[1], None)
        elif re.search(r"\[hb]|kvmalloc|dst_cache", line):
            live[re.search(r"ptr=(\S+)", line)[1]] = int(re.search(r"bytes_alloc=(\d+)", line)[1])
    return sum(live.values())


def test_long_lists(crowd):
    """Only hbctl sees the whole list. One node and its observers really run."""
    write(crowd.file, f"[Cluster]\nKey={crowd.keys[0]}\nWatch=ring 8\nMembers=serf\nInterval=25ms\n")
    for size in 10, 100, 1000, 10000, 100000:
        nodes = crowd.grow(9)
        members = {f"m{i}": f"10.{1 + (i >> 16)}.{i >> 8 & 255}.{i & 255}" for i in range(size)}

        def prepare(node, name):
            write(crowd.use_roster_of(node), f"self {name} 1\n" + "".join(
                f"{each} {address} up 1 1\n" for each, address in members.items()))
        prepare(nodes[0], "m0")
        idle, began = instructions(10), time.monotonic()
        said = nodes[0].hbctl("apply", "--diff", crowd.file)[1]
        took = time.monotonic() - began
        names = [*re.findall(r"peer (m\d+)", said), "m0"]
        members.update(zip(names, (node.address for node in nodes)))
        for node, name in zip(nodes, names):
            prepare(node, name)
            memory = kernel_bytes(node, "apply", crowd.file)
        time.sleep(12)
        check("peers", [peer["state"] for peer in nodes[-1].peers()], 8 * ["up"])
        packets, length, cost = traffic(crowd, idle, nodes[-1].name)
        print(f"# a list of {size}: {packets / 40:.1f} packets per interval, {length:.0f} bytes and "
              f"{cost:.0f} instructions each; {memory} bytes in the module; "
              f"the ring takes {1000 * took:.0f} ms", flush=True)
        empty(nodes)


sys.exit(main(globals()))
