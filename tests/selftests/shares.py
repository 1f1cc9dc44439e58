#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The nodes a and b beat to each other every 2 ms, on one CPU. Another namespace, or a crowd of
# listeners, must not delay them, and pays for its memory.

import contextlib
import glob
import os
import resource
import socket
import subprocess
import sys
import time

from nodes import Node, Skip, add_both, check, enter, kernel_lacks, main, run, skip, wait_for

MS = 10 ** 6
CGROUP = "/sys/fs/cgroup/hb-box"


@contextlib.contextmanager
def box():
    """A node with a cable to itself, in a namespace of its own"""
    with subprocess.Popen(("unshare", "--net", "sh", "-c", "echo; exec sleep 1d"),
                          stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        node = Node("box", process.pid)
        try:
            node.ip("link set lo up")
            yield node
        finally:
            node.do("peer-del", {"all": True})
            node.ynl.sock.close()
            node.close()
            process.kill()


def add_peers(node, count, interval_us):
    node.do("change", {"node": {"name": "box"}, "peer-new": [
        {"name": f"p{number}", "auth": "none", "interval-us": interval_us,
         "path": [{"addr4": f"127.0.0.{number + 2}"}]} for number in range(count)]})


def firewall(node, seconds):
    """For that time, each heartbeat passes 1,500 rules."""
    run("ip", "netns", "exec", node.space, "nft", "table ip t { set on { type inet_service; "
        f"flags timeout; elements = {{ 7694 timeout {int(seconds * 1000)}ms }}; }};"
        "chain rules {" + "".join(f"udp dport {port} drop;" for port in range(1, 51)) + "};"
        "chain many {" + 30 * "jump rules;" + "};"
        "chain out { type filter hook output priority 0; udp dport @on jump many; }; }")


@contextlib.contextmanager
def undisturbed(a, b, late_ms):
    add_both(a, b, interval_us=2000, multiplier=3)
    try:
        yield
        for node in a, b:
            late = node.ynl.dump("path-stats-get", {})[0]["late-max-ns"]
            print(f"# heartbeats of {node.name} were at most {late // 1000} us late")
            check("deaths", node.peers()[0]["downs"], 0)
            assert late < late_ms * MS, late
    finally:
        for node in a, b:
            node.do("peer-del", {"all": True})


def test_services_of_peers_are_charged(a, b):
    """The cgroup that has named a node pays for what packets make it allocate."""
    def charged():
        with open(f"{CGROUP}/memory.stat", encoding="ascii") as file:
            return int(dict(line.split() for line in file)["slab_unreclaimable"])

    def move(path):
        with open(f"{path}/cgroup.procs", "w", encoding="ascii") as file:
            file.write("0")
    if kernel_lacks("softirq-memcg"):
        raise Skip("this kernel charges no cgroup in softirq")
    if not glob.glob("/sys/fs/cgroup/cgroup.procs"):
        run("mount", "-t", "cgroup2", "none", "/sys/fs/cgroup")
    run("sh", "-c", f"echo +memory > /sys/fs/cgroup/cgroup.subtree_control; mkdir {CGROUP}")
    move(CGROUP)
    a.do("node-set", {"name": "a"})
    move("/sys/fs/cgroup")
    add_both(a, b)
    time.sleep(3)
    before = charged()
    b.do("change", {"services": {"service": [{"name": f"s{number}"} for number in range(64)]}})
    wait_for("the charge", lambda: charged() > before + 4096)
    for node in a, b:
        node.do("peer-del", {"all": True})
    b.do("change", {"services": {}})
    os.rmdir(CGROUP)


def test_a_container_with_a_large_firewall(a, b):
    """A slice ends with the heartbeat that exceeds it, so it takes about 1 ms here. A timer can
    wait for two: the running one, and one for the container's older deadlines."""
    with undisturbed(a, b, 2.5), box() as node:
        add_peers(node, 100, 10000)
        firewall(node, 0.3)
        time.sleep(0.4)


@contextlib.contextmanager
def crowd(node, count):
    resource.setrlimit(resource.RLIMIT_NOFILE, (20000, 20000))
    events = node.ynl.nlproto.genl_family["mcast"]["events"]
    enter(f"/run/netns/{node.space}")
    socks = [socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, 16) for _ in range(count)]
    enter("/proc/1/ns/net")
    for sock in socks:
        sock.bind((0, 0))
        sock.setsockopt(270, 1, events)
    yield socks
    for sock in socks:
        sock.close()


def test_a_crowd_of_listeners(a, b):
    with crowd(a, 1500) as socks, undisturbed(a, b, 0.5):
        a.do("peer-new", {"name": "c", "auth": "none", "path": [{"addr4": "10.0.0.9"}]})
        a.do("peer-set", {"name": "c", "enabled": 0})
        a.do("peer-del", {"name": "c"})
        for sock in socks[0], socks[-1]:
            sock.settimeout(5)
            while b"c\0" not in sock.recv(8192)[20:]:
                pass


def test_a_crowd_in_another_namespace(a, b):
    """The kernel has one list of listeners. hb counts the sockets once a second."""
    with box() as node, crowd(node, 12000), crowd(a, 1):
        time.sleep(1.5)
        with undisturbed(a, b, 0.25):
            time.sleep(0.01)


def test_the_thread_for_crowds_keeps_its_share(a, _b):
    """It has the highest priority, and would starve heartbeats that run in threads."""
    def used_ns():
        with open(f"/proc/{thread}/schedstat", encoding="ascii") as file:
            return int(file.read().split()[0])
    thread = int(subprocess.check_output(("pgrep", "-x", "hb-events")))
    check("its policy", os.sched_getscheduler(thread), os.SCHED_FIFO)
    a.do("node-set", {"name": "a"})
    with crowd(a, 1500):
        before, began = used_ns(), time.monotonic_ns()
        for count in 64, 0, 64, 0:
            a.do("change", {"services": {"service": [{"name": f"s{n}"} for n in range(count)]}})
        time.sleep(0.2)
        share = (used_ns() - before) / (time.monotonic_ns() - began)
    print(f"# the thread takes {share:.1%} of the CPU")
    assert 0.01 < share < 0.1


if os.cpu_count() > 1 or not os.environ.get("HB_ICOUNT"):
    skip("this needs one CPU in virtual time (tests/guest/run --icount)")
sys.exit(main(globals()))
