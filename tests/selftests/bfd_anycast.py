#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A service of node a has an anycast address, and a BFD session stands for it. The router on node
# b has a route to this address only while the service works. BIRD on node a speaks BGP without
# BFD, and knows nothing of the service.
#
# The times mean something only in QEMU, where an instruction takes 2 ns. DEATHS is their number.

import contextlib
import functools
import json
import os
import random
import signal
import socket
import statistics
import struct
import subprocess
import sys

from bfd import Peer, now
from bfd_speakers import ANYCAST, ROOT, Bird, Frr, frr_waits_for_bfd, prepare
from cables import with_new_nodes
from nodes import HELPERS, WAIT, check, enter, main, only_if, wait_for
from promptly import MS, S, need_virtual_time, sleep

DEATHS = int(os.environ.get("DEATHS", 2))
DETECT = 100 * MS       # of the service, which reports every 50 ms
GATE = "10.9.0.1"       # another address of node a
RTMGRP_IPV4_ROUTE, RTM_DELROUTE = 0x40, 25
EAGER = "connect delay time 1; connect retry time 1; error wait time 1, 2;"
KERNEL = 'protocol kernel { ipv4 { export all; }; }\n' \
    'protocol bfd { interface "eth0" { interval 100 ms; }; }\n'
BGP = f"protocol bgp {{ local 10.0.0.2 as 65002; {EAGER} ipv4 {{ import all; export none; }};"
# Each router: the options of BGP on node a, and the configuration of node b
ROUTERS = {
    "bgp": ("local 10.0.0.1 as 65001;", f"{KERNEL}{BGP} neighbor 10.0.0.1 as 65001; bfd on; }}"),
    "static": (None, f"{KERNEL}protocol static {{ ipv4; route {ANYCAST} via 10.0.0.1 bfd; }}"),
    "gated": (f"local {GATE} as 65001; multihop;",
              f"{KERNEL}protocol static {{ ipv4; route {GATE}/32 via 10.0.0.1 bfd; }}\n"
              f"{BGP} neighbor {GATE} as 65001; multihop; }}".replace("export all;", """
              export where dest != RTD_UNREACHABLE;""")),
}


def has_route(b):
    enter(f"/run/netns/{b.space}")
    with open("/proc/thread-self/net/route", encoding="ascii") as routes:
        enter("/proc/1/ns/net")
        return "\t350200C0\t" in routes.read()


@contextlib.contextmanager
def host(a, bgp):
    """The BFD peer of node a, and its BGP"""
    a.ip(f"addr add {GATE}/32 dev lo")
    a.do("service-new", {"name": "worker", "detect-us": DETECT // 1000})
    a.do("peer-new", {"name": "r", "protocol": "bfd", "path": [{"addr4": "10.0.0.2"}],
                      "interval-us": 100000, "service": "worker"})
    with Bird(a) as bird:
        bird.configure(f"""
            protocol static {{ ipv4; route {ANYCAST} blackhole; }}
            protocol bgp {{
                {bgp} neighbor 10.0.0.2 as 65002; {EAGER} ipv4 {{ import none; export all; }};
            }}""" if bgp else "")
        yield Peer(a, "r")


@contextlib.contextmanager
def service(peer, b):
    """The example of libhb, once the router has the route"""
    with subprocess.Popen(("nsenter", f"--net=/run/netns/{peer.a.space}", f"{HELPERS}/serve"),
                          stdout=subprocess.DEVNULL) as process:
        try:
            wait_for("the route", lambda: peer.peer()["state"] == "up" and has_route(b))
            sleep(2 * S + random.randrange(100 * MS))
            assert has_route(b)
            yield process
        finally:
            process.kill()


def removal(b, act):
    """When the act began, and when this program learned that the route was gone"""
    enter(f"/run/netns/{b.space}")
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as sock:
        enter("/proc/1/ns/net")
        sock.bind((0, RTMGRP_IPV4_ROUTE))
        sock.settimeout(WAIT)
        address = socket.inet_aton(ANYCAST[:-3])
        began = now()
        act()
        while True:
            data, at = sock.recv(4096), now()
            if struct.unpack_from("H", data, 4)[0] == RTM_DELROUTE and address in data:
                return began, at


def death(name, number, a, b):
    """A frozen service is found at most its detection time later."""
    times = []
    with host(a, ROUTERS[name][0]) as peer, Bird(b) as router:
        router.configure(ROUTERS[name][1])
        for _ in range(DEATHS):
            with service(peer, b) as process:
                peer.events()
                began, gone = removal(b, functools.partial(process.send_signal, number))
                down = peer.tells("admin-down withdrawn")[0]["realtime-ns"]
                times.append((down - began, gone - down, gone - began))
                assert down - began < 5 * MS + DETECT * (number == signal.SIGSTOP), times
                assert gone - down < 20 * MS, times
    print("#", json.dumps({
        "router": name, "death": "frozen" if number == signal.SIGSTOP else "killed",
        "deaths": DEATHS, **{f"{part}_{how.__name__}_ms": round(how(values) / MS, 3)
                             for part, values in zip(("hb", "bird", "total"), zip(*times))
                             for how in (statistics.median, max)}}))


def returns_too_early(peer, b):
    """Does the route come back while the service is dead? It has to with the service."""
    with service(peer, b) as process:
        removal(b, process.kill)
    seen = False
    for _ in range(30):
        sleep(S)
        seen |= has_route(b)
    with service(peer, b):
        return seen


def bird_waits(name, a, b):
    """BIRD ends BGP when BFD goes down, but begins it again without asking BFD."""
    with host(a, ROUTERS[name][0]) as peer, Bird(b) as router:
        router.configure(ROUTERS[name][1])
        check("the route is back", returns_too_early(peer, b), name == "bgp")


def with_each_router():
    for name in ROUTERS:
        for how, number in ("killed", signal.SIGKILL), ("frozen", signal.SIGSTOP):
            yield f"{how}_{name}", functools.partial(death, name, number)
        yield f"bird_waits_{name}", functools.partial(bird_waits, name)


tests_of_routers = with_each_router()


def test_bird_and_a_reboot(a, b):
    with host(a, ROUTERS["bgp"][0]) as peer, Bird(b) as router:
        router.configure(ROUTERS["bgp"][1])
        with service(peer, b):
            began, gone = removal(b, lambda: a.do("node-set", {"leave": True,
                                                               "leave-reason": "reboot"}))
    assert gone - began < 100 * MS, gone - began


@only_if(os.path.exists(f"{ROOT}/usr/lib/frr"))
def test_frr_waits(a, b):
    """Few versions do by themselves. bfd_manual.py has the remedies."""
    with host(a, ROUTERS["bgp"][0]) as peer, Frr(b) as router:
        router.begin()
        router.daemon("bgpd", text="""
            router bgp 65002
            no bgp ebgp-requires-policy
            neighbor 10.0.0.1 remote-as 65001
            neighbor 10.0.0.1 timers connect 1
            neighbor 10.0.0.1 bfd""")
        check("the route is back", returns_too_early(peer, b), not frr_waits_for_bfd())


need_virtual_time()
sys.exit(main(globals(), prepare, with_new_nodes))
