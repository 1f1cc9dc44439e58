#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Routes that follow hb, next to FRR with its own BFD. Prints each figure as JSON, and fails if hb
# misses a target. TESTS selects the measurements:
#
#   verdict   from the kernel's verdict to bfdd's socket, with one session and with 100 more
#   gateway   from the end of the detection time to the first packet over the other gateway
#   failover  from the end of the detection time until FRR has deleted the route
#   restart   from a restart of FRR until the route of a passive BGP neighbour is back
#   arrival   SESSIONS sessions, after a start of either side
#   hogs      BGP at 10 ms x 3, next to real-time loops on all CPUs, in ten trials that share
#             DURATION seconds

import contextlib
import ctypes
import json
import math
import os
import random
import re
import resource
import select
import signal
import socket
import struct
import subprocess
import sys
import time
from pathlib import Path

# This folder has another nodes.py.
sys.path.insert(0, f"{os.path.dirname(os.path.abspath(__file__))}/../lib")
import routing_daemons
from dplane_messages import DOWN, STATE
from nexthops import Actor, all_up, gateways, members, routers
from nodes import Node, check, enter, main, plug, wait_for
from played_bfdd import HB_FRR
from routing_daemons import OURS, THEIRS, BgpBird, Router, has_route, sessions

DEATHS = int(os.environ.get("DEATHS", 20))
SESSIONS = int(os.environ.get("SESSIONS", 1000))
TRIALS = 10
TRIAL_S = math.ceil(int(os.environ.get("DURATION", 600)) / TRIALS)
SO_TIMESTAMPNS, ETH_P_IP, RTMGRP_IPV4_ROUTE, RTM_DELROUTE = 35, 0x800, 0x40, 25
PROT_ALL = 7
TRACING = Path("/sys/kernel/tracing")


def report(**figure):
    print(json.dumps(figure), flush=True)


def last_death(node, since=1):
    return [event for event in node.events(since) if event["type"] == "state" and
            event["to"] == "down"][-1]


def socket_in(node, *kind):
    enter(f"/run/netns/{node.space}")
    sock = socket.socket(*kind)
    enter("/proc/1/ns/net")
    sock.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
    return sock


def receive(sock):
    """A packet, and when the kernel has got it"""
    data, ((_, _, stamp),), *_ = sock.recvmsg(2048, 64)
    seconds, ns = struct.unpack("ll", stamp)
    return data, seconds * 10**9 + ns


@contextlib.contextmanager
def hb_frr(router, **variables):
    """Yields its process id."""
    with subprocess.Popen(("ip", "netns", "exec", router.node.space, HB_FRR),
                          env={**os.environ, "HB_FRR_SOCKET": router.socket, **variables},
                          stderr=subprocess.DEVNULL) as process:
        try:
            yield process.pid
        finally:
            process.kill()


@contextlib.contextmanager
def pair(name):
    with contextlib.closing(Node(f"{name}-a")) as a, contextlib.closing(Node(f"{name}-b")) as b:
        plug(a, b)
        yield a, b


def crowd_answers(a, b, count):
    """hb on b plays many routers behind a second cable. Returns the lines for bfdd."""
    crowd = [f"10.64.{number // 250}.{number % 250 + 1}" for number in range(count)]
    plug(a, b, "eth1", 1)
    a.ip("route add 10.64.0.0/16 via 10.1.0.2")
    subprocess.run(("ip", "-n", b.space, "-batch", "-"), check=True, text=True, input="".join(
        f"addr add {address}/32 dev lo\n" for address in crowd))
    b.do("node-set", {"name": "b"})
    for address in crowd:
        b.do("peer-new", {"name": address, "protocol": "bfd", "multihop": 1, "interval-us": 1000000,
                          "path": [{"addr4": "10.1.0.1", "local4": address}]})
    return [line for address in crowd
            for line in (f"peer {address} multihop local-address 10.1.0.1", "exit")]


def count_up(frr, wanted):
    """How many sessions bfdd shows as up, when all are, or else after a minute"""
    for _ in range(12):
        time.sleep(5)
        if (up := len(re.findall(r" up\b", frr.ask("bfdd", "show bfd peers brief")))) == wanted:
            break
    return up


@contextlib.contextmanager
def downs_sent(pid):
    """Yields a function that tells when this process has last written the state Down."""
    def last_ns():
        return 1e9 * float(re.findall(r" ([\d.]+): down:", (TRACING / "trace").read_text())[-1])
    event = TRACING / "events/kprobes/down"
    (TRACING / "trace_clock").write_text("mono")
    (TRACING / "kprobe_events").write_text(
        "p:down __sys_sendto version=+u0($arg2):u8 type=+u3($arg2):u8 state=+u32($arg2):u8")
    (event / "filter").write_text(
        f"common_pid == {pid} && version == 1 && type == {STATE} && state == {DOWN}")
    (event / "enable").write_text("1")
    try:
        yield last_ns
    finally:
        (event / "enable").write_text("0")
        (TRACING / "kprobe_events").write_text("")


def cpu_ns(pid):
    return int(Path(f"/proc/{pid}/schedstat").read_text().split()[0])


def test_verdict(*_):
    def measure(number):
        check("sessions", count_up(frr, number), number)
        times, since, began, used = [], 1, time.monotonic_ns(), cpu_ns(pid)
        for _ in range(DEATHS):
            wait_for("the session", lambda: a.peer("frr-10.0.0.2")["state"] == "up")
            time.sleep(0.3 + random.random())
            since = a.events(since)[-1]["seq"]
            with b.silent():
                time.sleep(0.2)
            times.append((last_ns() - last_death(a, since)["monotonic-ns"]) / 1e6)
        report(what="verdict", sessions=number, ms=times,
               cpu=(cpu_ns(pid) - used) / (time.monotonic_ns() - began))
        assert 0 < min(times) <= max(times) <= 1
    with pair("verdict") as (a, b), Router(a) as frr, hb_frr(frr) as pid, \
            downs_sent(pid) as last_ns:
        b.do("node-set", {"name": "b"})
        b.do("peer-new", {"name": "a", "protocol": "bfd", "interval-us": 10000,
                          "path": [{"addr4": "10.0.0.1"}]})
        frr.begin()
        frr.batch("peer 10.0.0.2 interface eth0", "receive-interval 10", "transmit-interval 10")
        measure(1)
        frr.batch(*crowd_answers(a, b, 100))
        measure(101)


def test_gateway(*_):
    """The host sends every 0.5 ms. With its weight, the first gateway gets this flow."""
    times = []
    with gateways(2, 10) as (host, one, two), Actor(host, routers(2, ms=10)):
        host.ip("nexthop add id 10 group 1,256/2")
        host.ip("route add default nhid 10")
        two.ip("addr add 192.0.2.1/32 dev lo")
        with socket_in(host, socket.AF_INET, socket.SOCK_DGRAM) as sender, \
                socket_in(two, socket.AF_INET, socket.SOCK_DGRAM) as receiver:
            receiver.bind(("192.0.2.1", 9))
            for _ in range(DEATHS):
                all_up(host)
                wait_for("both", lambda: members(host) == "1,256/2")
                time.sleep(0.2 + random.random())
                with one.silent("eth1"):
                    while not select.select([receiver], [], [], 0.0005)[0]:
                        sender.sendto(b"", ("192.0.2.1", 9))
                    death = last_death(host)
                heard = death["realtime-ns"] - death["silence-ns"]
                times.append((receive(receiver)[1] - heard - death["detect-ns"]) / 1e6)
    report(what="gateway", ms=times)
    assert 0 < min(times) <= max(times) <= 5


def works(router):
    return has_route(router.node, THEIRS if router.number == 1 else OURS) and [
        (peer["status"], peer.get("interface"), peer["remote-transmit-interval"])
        for peer in router.show("bfdd", "bfd peers")] == [("up", "eth0", 10)]


@contextlib.contextmanager
def bgp_pair(kind):
    """Two routers at 10 ms x 3, with the nice value of FRR's package"""
    with pair(kind) as nodes, contextlib.ExitStack() as stack:
        both = [stack.enter_context(Router(node, kind == "hb")) for node in nodes]
        for router in both:
            if kind == "hb":
                stack.enter_context(hb_frr(router))
            router.bgp(10)
            for process in router.processes:
                os.setpriority(os.PRIO_PGRP, process.pid, -5)
        time.sleep(5)
        wait_for("BGP", lambda: all(map(works, both)))
        yield both


def route_lost_ms(a, b):
    with socket_in(a, socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ETH_P_IP)) as wire, \
            socket_in(a, socket.AF_NETLINK, socket.SOCK_RAW) as routes:
        routes.bind((0, RTMGRP_IPV4_ROUTE))
        routes.settimeout(5)
        # The last packet must come after the socket has opened.
        time.sleep(0.05)
        with b.silent():
            while struct.unpack("4xH", routes.recv(8192)[:6])[0] != RTM_DELROUTE:
                pass
            lost, heard = time.time_ns(), []
            while select.select([wire], [], [], 0)[0]:
                data, ns = receive(wire)
                heard += [ns] * (data[22:24] == struct.pack("!H", 3784))
    return (lost - heard[-1]) / 1e6 - 30


def test_failover(*_):
    for kind in "hb", "frr":
        times = []
        with bgp_pair(kind) as (near, far):
            for _ in range(DEATHS // 2):
                wait_for("BGP", lambda near=near: time.sleep(1) or works(near))
                time.sleep(2 + random.random())
                times.append(route_lost_ms(near.node, far.node))
        report(what="failover", bfd=kind, ms=times)


def test_restart(*_):
    """A static route has the same router, and staticd asks first."""
    def start():
        began = time.monotonic()
        frr.begin()
        frr.daemon("staticd")
        frr.set("mgmtd", "ip route 203.0.113.0/24 10.0.0.2 bfd")
        frr.bgp(passive=True)
        while not has_route(a):
            assert time.monotonic() < began + 60, "no route"
            time.sleep(0.1)
        return time.monotonic() - began
    found = {}
    for kind in "hb", "frr":
        with pair(kind) as (a, b), BgpBird(b) as bird, Router(a, kind == "hb") as frr, \
                hb_frr(frr, HB_FRR_HOLD="30s") if kind == "hb" else contextlib.nullcontext():
            b.do("node-set", {"name": "b"})
            b.do("peer-new", {"name": "a", "protocol": "bfd", "interval-us": 100000,
                              "path": [{"addr4": "10.0.0.1"}]})
            bird.bgp(bfd=False)
            start()
            time.sleep(2)
            frr.end(*reversed(frr.named))
            a.ip("route flush proto bgp")
            found[kind] = start()
            time.sleep(5)
            report(what="restart", bfd=kind, seconds=found[kind], failures=frr.failures(),
                   frr=re.search(r"FRRouting (\S+)", frr.ask("bfdd", "show version"))[1])
    assert found["hb"] <= found["frr"] + 3


def test_arrival(*_):
    def count(kind, after):
        up = count_up(frr, SESSIONS)
        version = re.search(r"FRRouting (\S+)", frr.ask("bfdd", "show version"))[1]
        report(what="arrival", frr=version, bfd=kind, after=after, sessions=SESSIONS, up=up,
               deaths=sum(peer["downs"] for peer in b.peers()))
        assert kind == "frr" or up == len(sessions(a)) == SESSIONS

    def bfdd_restarts():
        frr.end("bfdd")
        frr.daemon("bfdd")
        frr.batch(*lines)
    for kind in "hb", "frr":
        with pair(kind) as (a, b), Router(a, kind == "hb") as frr:
            lines = crowd_answers(a, b, SESSIONS)
            frr.begin()
            frr.batch(*lines)
            with hb_frr(frr) if kind == "hb" else contextlib.nullcontext():
                count(kind, "hb-frr" if kind == "hb" else "start")
                bfdd_restarts()
                count(kind, "bfdd")


def hog(cpu):
    """A loop of instructions that do nothing, because the emulator runs these fastest. It has the
    highest priority, so only its own alarm can end it."""
    if pid := os.fork():
        return pid
    libc, loop = ctypes.CDLL(None), 500 * b"\x90" + struct.pack("<Bi", 0xe9, -505)
    libc.valloc.restype = ctypes.c_void_p
    page = libc.valloc(4096)
    ctypes.memmove(page, loop, len(loop))
    libc.mprotect(ctypes.c_void_p(page), 4096, PROT_ALL)
    os.sched_setaffinity(0, {cpu})
    time.sleep(1)
    signal.alarm(TRIAL_S)
    os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(99))
    return ctypes.CFUNCTYPE(None)(page)()


def test_hogs(*_):
    """The kernel leaves 5 % of each second to ordinary processes."""
    def counts(router):
        return router.resets(), sum(peer["session-down"]
                                    for peer in router.show("bfdd", "bfd peers counters"))

    def trial():
        wait_for("BGP", lambda: time.sleep(1) or all(map(works, ours + theirs)))
        before = [counts(ours[0]), counts(theirs[0])]
        used = [os.wait4(pid, 0)[2] for pid in [hog(cpu) for cpu in range(os.cpu_count())]]
        share = min(each.ru_utime + each.ru_stime for each in used) / TRIAL_S
        time.sleep(2)
        for kind, (router, _), then in zip(("hb", "frr"), (ours, theirs), before):
            resets, downs = (new - old for new, old in zip(counts(router), then))
            report(what="hogs", bfd=kind, seconds=TRIAL_S, cpus=len(used), share=share,
                   resets=resets, downs=downs)
    with bgp_pair("hb") as ours, bgp_pair("frr") as theirs:
        first = counts(ours[0])
        for _ in range(TRIALS):
            trial()
        check("hb's resets", counts(ours[0]), first)


def prepare():
    """bfdd has a socket for each session, until a data plane takes it."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (SESSIONS + 1024,) * 2)
    routing_daemons.prepare()


if __name__ == "__main__":
    sys.exit(main(globals(), prepare))
