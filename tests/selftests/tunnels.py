#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A path has the address of eth0 as its local one, and then a tunnel takes its route. The tunnel is
# a cable whose far end, like WireGuard, admits only the tunnel's own addresses.

import sys
import time

from cables import both_up, firewall, inside, is_up, main, watch
from nodes import check, plug, wait_for

FAMILIES = {4: "10.{}.0.{}", 6: "fd00:{}::{}"}


def address(family, net, number):
    return FAMILIES[family].format(net, number).replace(":0::", "::")


def path(family, net, number, local_net=None):
    """To a node in a network, from the other node's address in `local_net`"""
    ends = {f"addr{family}": address(family, net, number)}
    if local_net is not None:
        ends[f"local{family}"] = address(family, local_net, 3 - number)
    return ends


def source(node, index=0):
    now = node.peers()[0]["path"][index]
    return now.get("source4") or now.get("source6")


def guard_tunnel(node):
    firewall(node, "input", "iifname wg0 udp dport 7694 ip saddr != 10.9.0.0/24 drop; "
             "iifname wg0 udp dport 7694 ip6 saddr != fd00:9::/64 drop")


def add_default_routes(a):
    for family in FAMILIES:
        a.ip(f"route add default via {address(family, 0, 2)}")


def comes_goes_and_comes(a, b, family, *way_back):
    add_default_routes(a)
    guard_tunnel(b)
    watch(a, b, path(family, 9, 2, 0))
    watch(b, a, *way_back)
    for _ in range(2):
        time.sleep(12)
        check("the source without the tunnel", source(a), address(family, 0, 1))
        plug(a, b, "wg0", 9)
        both_up(a, b)
        session = a.path("b")["session"]
        time.sleep(3)
        check("the session", a.path("b").get("session"), session)
        check("the source", source(a), address(family, 9, 1))
        a.ip("link del wg0")
        wait_for("the end of the path", lambda: not is_up(a, b))


def test_ipv4_tunnel_to_a_peer_that_only_answers(a, b):
    comes_goes_and_comes(a, b, 4, {"any-address": 1})


def test_ipv6_tunnel_to_a_peer_that_answers_outside_it(a, b):
    comes_goes_and_comes(a, b, 6, path(6, 0, 1))


def test_both_ends_have_the_wrong_source(a, b):
    for node, other, number in (a, b, 2), (b, a, 1):
        guard_tunnel(node)
        watch(node, other, path(4, 9, number, 0))
    plug(a, b, "wg0", 9)
    both_up(a, b)


def test_both_families_share_the_tunnel(a, b):
    guard_tunnel(b)
    watch(a, b, path(4, 9, 2, 0), path(6, 9, 2, 0))
    watch(b, a, path(4, 9, 1), path(6, 9, 1))
    plug(a, b, "wg0", 9)
    both_up(a, b)


def test_a_working_path_keeps_its_session(a, b):
    guard_tunnel(b)
    watch(a, b, path(4, 0, 2, 0), path(4, 9, 2, 0))
    watch(b, a, path(4, 0, 1), path(4, 9, 1))
    wait_for("the first path", lambda: a.path("b")["state"] == "up")
    session = a.path("b")["session"]
    plug(a, b, "wg0", 9)
    both_up(a, b)
    check("the first path", (a.path("b")["session"], source(a)), (session, "10.0.0.1"))


def test_a_failed_network_does_not_borrow_the_other(a, b):
    """b would answer on its second path, which works over eth0 and is idle."""
    plug(a, b, "eth1", 1)
    add_default_routes(a)
    firewall(b, "input", "iifname eth0 ip saddr 10.1.0.1 drop; "
             "iifname eth0 ip6 saddr fd00:1::1 drop")
    for family, route in (4, "10.1.0.0/24"), (6, "fd00:1::/64"):
        a.ip(f"route del {route} dev eth1")
        watch(a, b, path(4, 0, 2, 0), path(family, 1, 2, 1))
        watch(b, a, path(4, 0, 1, 0), path(family, 0, 1, 1))
        time.sleep(15)
        check("the paths", [each["state"] for each in a.peer("b")["path"]], ["up", "init"])
        check("the source", source(a, 1), address(family, 1, 1))
        for node in a, b:
            node.do("peer-del", {"all": True})


def test_the_local_address_wins_if_it_works(a, b):
    """Its device is the loopback, so each outage brings trials, and b answers them too."""
    a.ip("addr add 10.7.0.1/32 dev lo")
    b.ip("route add 10.7.0.1 via 10.0.0.1")
    watch(a, b, path(4, 0, 2, 7))
    watch(b, a, path(4, 7, 1))
    for node, seconds in (a, 3), (b, 3.3), (a, 13), (b, 13.6):
        both_up(a, b)
        with node.silent():
            time.sleep(seconds)
        both_up(a, b)
        check("the source", source(a), "10.7.0.1")


def test_the_path_returns_to_its_local_address(a, b):
    """The tunnel stays, but now it admits only the other source."""
    guard_tunnel(b)
    watch(a, b, path(4, 9, 2, 0))
    watch(b, a, {"any-address": 1})
    plug(a, b, "wg0", 9)
    both_up(a, b)
    firewall(b, "input", "udp dport 7694 drop")
    wait_for("the end of the path", lambda: not is_up(a, b))
    assert "does not have its address" not in a.hbctl("doctor")[1], "wrong advice"
    inside(b, "nft", "flush chain inet t c; add rule inet t c ip saddr != 10.0.0.1 drop")
    both_up(a, b)
    check("the source", source(a), "10.0.0.1")


if __name__ == "__main__":
    sys.exit(main(globals()))
