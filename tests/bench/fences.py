#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# fences.py [--processes N] [SITUATION...]: when does a fence begin and end, while something else
# happens on the leader? Three nodes share the kernel. The first holds a lease, and falls silent.
# A situation is a function below, or one of loads.py.
#
# Prints a JSON object for each fence, and TAP: the fence begins within a quarter of FenceTime, and
# ends within FenceTime. fences.sh starts the guest, in virtual time.

import argparse
import contextlib
import itertools
import json
import os
import re
import struct
import subprocess
import sys
import time

import crowds
import loads
import nodes

CGROUP, OTHER = "/sys/fs/cgroup/db.slice", "/sys/fs/cgroup/other.slice"
FENCE = "Fence=cgroup db.slice"
FENCE_MS, WATCHDOG_MS = 100, 5000
# Long enough to start a load after the leader has fallen silent
LEASE_MS = 500
PRIORITY = 90
LEASE_NEW, NAME, LEASE, WATCHDOG_FD = 22, 1, 10, 11     # of uapi/linux/hb.h


def write(path, text):
    with open(path, "w", encoding="ascii") as file:
        file.write(text)


def is_empty(cgroup):
    with open(f"{cgroup}/cgroup.events", encoding="ascii") as file:
        return "populated 0" in file.read()


def hbctl(node, *words):
    with nodes.within(node.name):
        return nodes.run("hbctl", *map(str, words))


class Group:
    """loads.py floods from the node whose name ends in -b."""

    def __init__(self, args):
        self.args, self.numbers, self.seen, self.ends = args, itertools.count(1), 0, 0
        self.nodes = [nodes.Node(f"db-{end}", f"10.0.0.{i}") for i, end in enumerate("abc", 1)]
        self.leader = self.nodes[0]
        os.makedirs(nodes.PLACE, exist_ok=True)
        nodes.no_ipv6()
        nodes.run("hbctl", "key", "generate", f"{nodes.PLACE}/key")
        nodes.run("ip", "link", "add", "br0", "up", "type", "bridge")
        for node in self.nodes:
            self.plug(node)
        nodes.run("tc", "-n", self.leader.name, "qdisc", "add", "dev", "eth0", "clsact")
        self.configure(FENCE)

    @staticmethod
    def plug(node):
        nodes.run("ip", "-batch", "-", input=(
            f"netns add {node.name}\nlink add {node.name} up master br0 type veth "
            f"peer name eth0 netns {node.name}\n").encode())
        with nodes.within(node.name):
            nodes.run("ip", "-batch", "-", input=(
                f"addr add {node.addr}/24 dev eth0\nlink set eth0 up\nlink set lo up\n").encode())

    def configure(self, *lines):
        write(f"{nodes.PLACE}/hb.conf", "\n".join((
            "[Cluster]", f"Key={nodes.PLACE}/key", "Interval=50ms",
            *(f"[Node {node.name}]\nAddress={node.addr}" for node in self.nodes),
            "[Group db]", f"LeaseTime={LEASE_MS}ms", *lines, "")))
        for node in self.nodes:
            hbctl(node, "apply", f"{nodes.PLACE}/hb.conf")
        time.sleep(2)

    def take_lease(self):
        hbctl(self.leader, "lease", "db", "request", next(self.numbers))

    def fall_silent(self):
        """Notes when the lease ends, to within the time that hbctl takes."""
        self.leader.silence(True).wait()
        time.sleep(0.06)
        left = json.loads(hbctl(self.leader, "-j", "lease", "db"))[0]["lease_left_ns"]
        self.ends = time.monotonic() + left / 1e9

    def sleep_until(self, ms):
        """From the end of the lease"""
        left = self.ends + ms / 1000 - time.monotonic()
        if ms <= 0 and left < 0:
            raise RuntimeError("the lease has ended before the situation began")
        time.sleep(max(left, 0))

    def recover(self):
        """The figure of the last fence"""
        time.sleep(1)
        nodes.until("the end of the processes", 60, is_empty, CGROUP)
        events = {each["event"]: each for each in json.loads(hbctl(self.leader, "-j", "events"))}
        if events["expired"]["seq"] <= self.seen:
            raise RuntimeError("the lease has not expired")
        self.seen = events["fenced"]["seq"]
        self.leader.silence(False).wait()
        hbctl(self.leader, "lease", "db", "release")
        time.sleep(2)
        return {"begins_ms": events["expired"]["late_ns"] / 1e6,
                "ends_ms": events["fenced"]["late_ns"] / 1e6,
                "killed": events["fenced"]["processes"], "fence_ms": FENCE_MS}

    def fence(self, disturb=None, victims=None):
        """disturb() begins after the leader has fallen silent, and outlasts the fence."""
        with victims or crowds.processes(CGROUP, self.args.processes):
            self.take_lease()
            self.fall_silent()
            if disturb:
                disturb()
            self.sleep_until(FENCE_MS)
            return self.recover()


def realtime(group):
    """The application is busy on each CPU at real-time priority 1. The kernel keeps its default
    limit for such processes."""
    def disturb():
        hogs = [subprocess.Popen(("chrt", "-f", "1", "taskset", "-c", str(cpu), "sh", "-c",
                                  f"echo 0 > {CGROUP}/cgroup.procs; {loads.SPIN}"))
                for cpu in range(os.cpu_count())]
        group.sleep_until(-10)
        for hog in hogs:
            hog.wait()

    write("/proc/sys/kernel/sched_rt_runtime_us", "950000")
    yield group.fence(disturb)
    write("/proc/sys/kernel/sched_rt_runtime_us", "-1")


def listeners(group):
    """5,000 sockets listen while 20 further peers lose the leader, just before its lease ends."""
    others = [nodes.Node(f"peer{number}", f"10.0.0.{100 + number}") for number in range(20)]
    timing = ("auth", "none", "interval", "50ms", "multiplier", LEASE_MS // 50 - 3)
    for other in others:
        group.plug(other)
        hbctl(other, "node", "set", "name", other.name)
        hbctl(other, "peer", "add", group.leader.name, "addr", group.leader.addr, *timing)
        hbctl(group.leader, "peer", "add", other.name, "addr", other.addr, *timing)
    hbctl(group.leader, "wait", "up", "all", "--timeout", "10s")
    with crowds.listeners(group.leader.name, 5000):
        figure = group.fence()
    for other in others:
        hbctl(group.leader, "peer", "del", other.name)
        other.close()
    yield figure


def crowd(group):
    """10,000 threads, first in another cgroup and then in that of the fence"""
    def many_threads(cgroup):
        stack = contextlib.ExitStack()
        for _ in range(10):
            stack.enter_context(crowds.threads(cgroup, 1000))
        return stack

    for kind, make in (("processes", lambda cgroup: crowds.processes(cgroup, 10000)),
                       ("threads", many_threads)):
        with make(OTHER):
            figure = group.fence(victims=crowds.processes(CGROUP, 10))
        nodes.until("the end of the processes", 60, is_empty, OTHER)
        yield {"situation": f"{kind}-outside", **figure}
        if kind == "threads":
            yield {"situation": "threads-inside", **group.fence(victims=make(CGROUP))}


def watchdog_reset_ms(group):
    """The kernel's log has another clock, so a mark in it stands for the end of the lease."""
    def logged(text):
        found = re.search(rf"\[ *([\d.]+)\] {text}", nodes.run("dmesg").decode())
        return found and float(found[1])

    group.fall_silent()
    group.sleep_until(0)
    write("/dev/kmsg", "the lease ends\n")
    while not (reset := logged("softdog: Triggered")):
        time.sleep(5)
    return 1000 * (reset - logged("the lease ends"))


def watchdog(group):
    """A client passes a watchdog with its default timeout of 60 s. If that is refused, hbctl sets
    a timeout. The watchdog only logs its reset, but no other situation can follow."""
    nodes.run("modprobe", "softdog", "soft_noboot=1")
    group.configure("Fence=watchdog", f"FenceTime={WATCHDOG_MS}ms")
    with open("/dev/watchdog", "wb", buffering=0) as dog, nodes.within(group.leader.name):
        dog.write(b"V")
        refused = any(crowds.request(
            crowds.family()[0], LEASE_NEW, (NAME, b"db\0"),
            (LEASE, struct.pack("I", next(group.numbers))),
            (WATCHDOG_FD, struct.pack("I", dog.fileno())))[:4])
    if refused:
        time.sleep(0.1)
        group.take_lease()
    time.sleep(1)
    yield {"refused": refused, "ends_ms": watchdog_reset_ms(group), "fence_ms": WATCHDOG_MS}


def stalls(group, ms):
    """Each CPU in turn stands still from just before the end of the lease."""
    def disturb():
        group.sleep_until(-30)
        write(loads.STALL, f"{cpu} {ms}")

    # No fence can act while the only CPU stands still.
    if os.cpu_count() == 1:
        return
    for cpu in range(os.cpu_count()):
        os.sched_setaffinity(0, {cpu})
        yield group.fence(disturb)
    os.sched_setaffinity(0, range(os.cpu_count()))


def loaded(group, name):
    def disturb():
        load = loads.Load(name, [group.nodes[:2]])
        try:
            group.sleep_until(-50)
            group.sleep_until(FENCE_MS)
        finally:
            load.end()

    if name.startswith("stall-"):
        yield from stalls(group, int(name[6:]))
    else:
        yield group.fence(disturb)


OWN = {each.__name__: each for each in (realtime, listeners, crowd, watchdog)}


def prepare():
    nodes.run("insmod", os.environ["HB_KO"])
    nodes.run("insmod", "hb_stall.ko")
    nodes.run("modprobe", "-a", "sch_netem", "cls_matchall", "act_gact")
    nodes.run("mount", "-t", "cgroup2", "none", "/sys/fs/cgroup")
    for cgroup in CGROUP, OTHER:
        os.mkdir(cgroup)
    write("/proc/sys/kernel/sched_rt_runtime_us", "-1")
    os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(PRIORITY))


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--processes", type=int, default=10000, help="in the cgroup")
    parser.add_argument("situations", nargs="*", default=[*loads.LOADS, *OWN])
    args = parser.parse_args()
    if unknown := set(args.situations) - {*loads.LOADS, *OWN}:
        parser.error(f"there is no situation {unknown.pop()}")
    prepare()
    group, number, failed = Group(args), 0, False
    for name in args.situations:
        for found in OWN[name](group) if name in OWN else loaded(group, name):
            figure = {"situation": name, **found}
            right = (figure["ends_ms"] < figure["fence_ms"] and
                     figure.get("begins_ms", 0) < figure["fence_ms"] / 4)
            number, failed = number + 1, failed or not right
            print(json.dumps(figure))
            print(f"{'ok' if right else 'not ok'} {number} {figure['situation']}", flush=True)
    print(f"1..{number}")
    return failed


if __name__ == "__main__":
    sys.exit(main())
