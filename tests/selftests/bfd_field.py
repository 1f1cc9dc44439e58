#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Situations from bug reports of other programs that speak BFD: several addresses, stacked
# devices, unnumbered links, restarts, and routers with odd timing.

import sys

from bfd import (
    AT_ONCE, DOWN, EXPIRED, INIT, MULTIHOP_PORT, PORT, UP, C, F, Key, P, Router, check_gaps, has,
    main, one,
)
from nodes import check, plug, wait_for
from promptly import MS, PROGRAM, S, sleep

MOST = 2 ** 32 - 1


def stays_up(r):
    has(r.next(), state=UP, yours=r.own.mine)
    r.tells()


def test_second_session_to_a_floating_address(a, r):
    """The router has one for each address of node a, and the second one keeps saying Down."""
    a.ip("addr add 10.0.0.5/24 dev eth0")
    a.ip("addr add fd00::5/64 dev eth0 nodad preferred_lft 0")
    for address, floating, port in (("10.0.0.2", "10.0.0.5", PORT), ("fd00::2", "fd00::5", PORT),
                                    ("10.0.0.2", "10.0.0.5", MULTIHOP_PORT)):
        if (address, port) != (r.address, r.port):
            r = Router(a, r.b, address, port=port, name=f"{address}-{port}")
        r.up()
        usual, r.to = r.to, floating
        for fields in {"state": DOWN, "yours": 0}, {"state": INIT}:
            r.is_dropped("address", r.packet(mine=5, **fields))
        stays_up(r)
        # The session to the address that node a sends from displaces the other one.
        r.say(state=DOWN)
        r.meet(mine=5)
        r.to = usual
        r.say(state=DOWN, mine=6, yours=0)
        r.meet(mine=6)
        r.tells(*2 * ["down remote-down", "up"])
        a.do("peer-del", {"name": r.name})


def test_stranger_on_a_tunnel(a, r):
    """WireGuard and OpenVPN call their devices point-to-point, but have many peers on each."""
    for node, here, there in (a, 1, 2), (r.b, 2, 1):
        node.ip(f"link add p2p up type ipip local 10.0.0.{here} remote 10.0.0.{there}")
        node.ip(f"addr add 10.5.0.{here}/24 dev p2p")
    r.b.ip("addr add 10.5.0.3/24 dev p2p")
    r = Router(a, r.b, "10.5.0.2")
    r.up(path=[r.way(ifname="p2p")])
    r.is_dropped("address", r.packet(state=DOWN, mine=5, yours=0), sock=r.open("10.5.0.3"))
    stays_up(r)


def test_address_of_the_router_moves_here(a, r):
    """Node a then hears its own packets, which show no life of a router."""
    r.up()
    r.say(multiplier=1)
    a.ip("addr add 10.0.0.2/32 dev eth0")
    sleep(10 * S)
    r.tells("down timeout")
    a.ip("addr del 10.0.0.2/32 dev eth0")
    r.meet()
    r.tells("up")


def test_secondary_address(a, r):
    """It is the source while node a has it."""
    a.ip("addr add 10.0.0.5/24 dev eth0")
    r.to = "10.0.0.5"
    r.up(path=[r.way(local4=r.to)])
    check("source", r.next().source[0], r.to)
    a.ip("addr del 10.0.0.5/24 dev eth0")
    check("source of the goodbye",
          next(each for each in r.heard(PROGRAM) if each.state == DOWN).source[0], r.to)
    a.ip("addr add 10.0.0.5/24 dev eth0")
    r.meet(mine=5)
    check("source", r.next().source[0], r.to)
    r.tells("path down device", "path up")


def test_routing_prefers_a_new_address(a, r):
    """The source stays, also for the next session, until the router asks for another one."""
    routers = {"10.0.0.5": r, "fd00::5": Router(a, r.b, "fd00::2", name="r6")}
    for new, r in routers.items():
        r.up()
        a.ip(f"addr add {new} dev eth0" + " nodad" * (":" in new))
        sleep(PROGRAM)      # Even then, a worker has to confirm an address of IPv6.
        a.ip(f"route add {r.address} dev eth0 src {new}")
        r.set(path=[r.way()], multiplier=4)
        r.say(multiplier=1)
        check("sources", {each.source[0] for each in r.heard(5 * S)}, {r.to})
        r.to = new
        r.meet(mine=5)
        check("source", r.next().source[0], new)
        r.tells("down timeout", "up")


def test_unnumbered_link(a, r):
    """The addresses are on lo. Routing daemons make routes without the scope of a link."""
    for number, node in enumerate((a, r.b), 1):
        node.ip("-4 addr flush dev eth0")
        node.ip(f"addr add 10.9.0.{number}/32 dev lo")
    r.b.ip("route add 10.9.0.1 dev eth0")
    r = Router(a, r.b, "10.9.0.2")
    for route, way in ((None, {"ifname": "eth0"}), ("dev eth0", {}), ("dev eth0 scope global", {}),
                       ("via 10.9.0.2 dev eth0 onlink", {})):
        if route:
            a.ip(f"route replace 10.9.0.2 {route}")
        r.heard(PROGRAM)
        r.add(path=[r.way(**way)])
        assert r.heard(PROGRAM), f"no packet with the route {route}"
        r.meet()
        r.tells("up")
        a.do("peer-del", {"name": "r"})


def test_vlan_on_a_bridge_on_a_bond(a, r):
    """The session outlives a port of the bond, and returns when the VLAN is made again."""
    def make_vlan(node, below, number):
        node.ip(f"link add v7 link {below} up type vlan id 7")
        node.ip(f"addr add 10.7.0.{number}/24 dev v7")

    plug(a, r.b, "eth1", 1)
    for node in a, r.b:
        node.ip("link add bond0 type bond mode active-backup miimon 100")
        for device in "eth0", "eth1":
            node.ip(f"addr flush dev {device}")
            node.ip(f"link set {device} down")
            node.ip(f"link set {device} master bond0")
        node.ip("link set bond0 up")
    a.ip("link add br0 up type bridge")
    a.ip("link set bond0 master br0")
    make_vlan(a, "br0", 1)
    make_vlan(r.b, "bond0", 2)
    sleep(3 * S)        # for the carriers
    r = Router(a, r.b, "10.7.0.2")
    r.up(path=[r.way(ifname="v7")])
    a.ip("link set eth0 down")
    r.beat(3 * S)
    stays_up(r)
    a.ip("link del v7")
    make_vlan(a, "br0", 1)
    r.meet()
    r.tells("path down device", "path up")


def test_restart_with_authentication(_a, r):
    """The router's first packets look like replays, and do not keep the old session alive."""
    r.key, r.seq = Key("meticulous-sha1", 1, b"secret"), 1000
    r.up()
    r.say(multiplier=3, tx_us=1000)
    r.seq = 0
    r.keep(state=DOWN, mine=5, yours=0)
    r.beat(1500 * MS)
    r.tells("down timeout")
    has(r.path(), remote_session=None)
    r.beat(500 * MS)
    r.meet()
    r.tells("up")


def test_longest_intervals(_a, r):
    """71 minutes x 255 overflow nothing, and the way back needs no patience."""
    r.up()
    r.say(tx_us=MOST, rx_us=MOST)
    check("packets", r.listen(60 * S), [])
    has(r.peer(), state="up", detect_us=255 * MOST)
    has(r.path(), tx_interval_us=MOST)
    r.say(state=DOWN, mine=5, yours=0, multiplier=3)
    r.meet(mine=5)
    check_gaps(r.listen(2 * S), 300 * MS)
    r.tells("down remote-down", "up")


def test_shortest_intervals(_a, r):
    """Desired TX of 0 is reserved. The intervals of node a are the limit."""
    r.up()
    r.keep(tx_us=0, rx_us=1, multiplier=3)
    r.say()
    r.heard(AT_ONCE)
    r.beat(2 * S)
    check_gaps(r.heard(), 300 * MS)
    has(r.peer(), state="up", detect_us=900000)


def test_polls_without_an_end(_a, r):
    """Each gets one Final. They are signs of life, and move no periodic packet."""
    r.up()
    r.keep(flags=P, multiplier=3, tx_us=1000)
    r.heard(AT_ONCE)
    r.beat(3 * S, 30 * MS)
    packets = r.heard(AT_ONCE)
    check("Finals", sum(each.flags == F | C for each in packets), 100)
    check_gaps([each for each in packets if each.flags == C], 300 * MS)
    r.tells()


def test_padding(_a, r):
    """RFC 9764 pads packets up to the MTU."""
    r.up()
    r.next()
    r.send(r.packet(flags=P).ljust(1472, b"\0"))
    one(r.heard(AT_ONCE), flags=F | C)


def test_router_keeps_an_old_discriminator(a, r):
    """VPP does after a timeout. The packets of the new peer tell it the new one."""
    r.up()
    a.do("peer-del", {"name": "r"})
    r.heard(PROGRAM)
    r.add()
    r.is_dropped("echo", r.packet(state=DOWN, diag=EXPIRED))
    r.say(state=INIT, yours=has(r.hear(), state=DOWN, yours=0).mine)
    wait_for("the session", lambda: r.peer()["state"] == "up")


sys.exit(main(globals(), new_nodes=True))
