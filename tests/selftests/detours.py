#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A path of hb's own protocol that names no device goes on over another route. If there is none,
# the peer still learns that the silence is no death. Also, equal addresses in two VRFs.

import subprocess
import sys
import time

from cables import becomes, both_up, changes, main, watch
from nodes import check, plug, wait_for
from promptly import PROGRAM, S, check_time, need_virtual_time, now, state

# The networks of the loopback addresses, of eth0 and of eth1
NETS = {4: ("10.9.0.", "10.0.0.", "10.1.0."), 6: ("fd09::", "fd00::", "fd00:1::")}


def meet(a, b, version, net, local=False):
    for node, other, host in (a, b, 1), (b, a, 2):
        watch(node, other, {f"addr{version}": f"{net}{3 - host}",
                            **({f"local{version}": f"{net}{host}"} if local else {})})
    both_up(a, b)
    time.sleep(1)


def mesh(a, b, version):
    """Node a sends over eth0, and node b over eth1."""
    own, *links = NETS[version]
    a.ip(f"addr add {own}1 dev lo")
    b.ip(f"addr add {own}2 dev lo")
    a.ip(f"route add {own}2 via {links[0]}2")
    b.ip(f"route add {own}1 via {links[1]}1")
    meet(a, b, version, own, local=True)


def each_version(a, b):
    plug(a, b, "eth1", 1)
    time.sleep(3)
    for version in 6, 4:
        yield version
        a.ip("link set eth0 up")
        for node in a, b:
            node.do("peer-del", {"all": True})
        time.sleep(3)


def check_nothing_happens(a, b, *commands):
    seen = len(a.events()), len(b.events())
    for command in commands:
        a.ip(command)
    time.sleep(5)
    check("events", (a.events()[seen[0]:], b.events()[seen[1]:]), ([], []))


def test_route_comes_afterwards(a, b):
    """As from a routing daemon. A later death is reported in time, at both ends."""
    for version in each_version(a, b):
        own, _, second = NETS[version]
        mesh(a, b, version)
        check_nothing_happens(a, b, "link set eth0 down", f"route add {own}2 via {second}2")
        deaths = [state(node, "down", reason="timeout") for node in (a, b)]
        with a.silent("eth1"), b.silent("eth1"):
            began = now()
            for death in deaths:
                death.check(began, S + PROGRAM)


def test_peer_on_the_link_has_a_second_route(a, b):
    """The source of IPv6 goes with the device."""
    for version in each_version(a, b):
        _, first, second = NETS[version]
        subnet = f"{first}0/{24 if version == 4 else 64}"
        a.ip(f"route add {subnet} via {second}2 metric 2000")
        watch(a, b, {f"addr{version}": f"{first}2"})
        watch(b, a, {f"addr{version}": f"{second}1"})
        both_up(a, b)
        check_nothing_happens(a, b, "link set eth0 down")


def test_no_other_route(a, b):
    """Neither end reports a death before the time for a device is over, though a hears b."""
    for version in each_version(a, b):
        mesh(a, b, version)
        left, overdue = state(b, "left", reason="device"), state(b, "down", reason="overdue")
        down, began = state(a, "down"), now()
        a.ip("link set eth0 down")
        time.sleep(7)
        check_time("left", left.time() - began, S + 5 * PROGRAM, S - 3 * PROGRAM)
        check_time("overdue", overdue.time() - left.time(), 3 * S + PROGRAM, 3 * S)
        check_time("down", down.time() - began, 6 * S, 3 * S)


def test_route_has_just_moved(a, b):
    """Its new device goes down before the next heartbeat."""
    for version in each_version(a, b):
        own, _, second = NETS[version]
        mesh(a, b, version)
        subprocess.run(("ip", "-n", a.space, "-batch", "-"), text=True, check=True,
                       input=f"route replace {own}2 via {second}2\nlink set eth1 down\n")
        wait_for("a verdict", lambda: b.peer("a")["state"] != "up")
        check("verdict", changes(b)[-1], ("left", "device"))
        a.ip("link set eth1 up")


def test_short_outage_is_no_death(a, b):
    for version in each_version(a, b):
        own, first, _ = NETS[version]
        mesh(a, b, version)
        a.ip("link set eth0 down")
        becomes(b, a, "left", "device")
        a.ip("link set eth0 up")
        a.ip(f"addr replace {first}1/{24 if version == 4 else 64} dev eth0" +
             " nodad" * (version == 6))
        a.ip(f"route add {own}2 via {first}2")
        both_up(a, b)
        check("deaths", (a.peer("b")["downs"], b.peer("a")["downs"]), (0, 0))


def test_address_goes_in_another_vrf(a, b):
    """The session outside of the VRF ends only with its own address."""
    plug(a, b, "eth1", 1)
    a.ip("link add red up type vrf table 10")
    a.ip("link set eth1 master red")
    a.ip("addr flush dev eth1")
    for version, own in (4, "10.0.0.1/24"), (6, "fd00::1/64"):
        meet(a, b, version, NETS[version][1], local=True)
        add = f"addr add {own} dev eth1" + " nodad" * (version == 6)
        check_nothing_happens(a, b, add, f"addr del {own} dev eth1", add)
        a.ip(f"addr del {own} dev eth0")
        becomes(b, a, "left", "device")
        for node in a, b:
            node.do("peer-del", {"all": True})


if __name__ == "__main__":
    need_virtual_time()
    sys.exit(main(globals()))
