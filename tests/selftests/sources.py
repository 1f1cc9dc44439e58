#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A path sends from its local address, answers on the network on which it was asked, and tells
# what it knows about a peer that it cannot reach.

import socket
import sys
import time

from cables import (becomes, both_up, check_no_death, firewall, inside, is_up, main, new_node,
                    watch)
from nodes import check, in_virtual_time, index_of, plug, run, trap, wait_for
from subnet import socket_in


def sends_from(node, address):
    family = "source6" if ":" in address else "source4"
    wait_for(f"the source {address}", lambda: node.path("b").get(family) == address)


def admit(node, address):
    firewall(node, "input", f"udp dport 7694 ip{'6' * (':' in address)} saddr != {address} drop")


def test_floating_address(a, b):
    """Routing prefers the newest IPv6 address, and looks again after any change."""
    admit(b, "fd00::1")
    watch(a, b, {"addr6": "fd00::2", "local6": "fd00::1"})
    watch(b, a, {"addr6": "fd00::1"})
    both_up(a, b)
    a.ip("addr add fd00::3/64 dev eth0 nodad")
    a.ip("route add fd00::2 dev eth0")
    check_no_death(a, b)


def test_secondary_address(a, b):
    a.ip("addr add 10.0.0.11/24 dev eth0")
    admit(b, "10.0.0.11")
    watch(a, b, {"addr4": "10.0.0.2", "local4": "10.0.0.11"})
    watch(b, a, {"addr4": "10.0.0.11"})
    both_up(a, b)


def test_link_local_address_of_another_link(a, b):
    plug(a, b, "eth1", 1)
    for dev in "eth0", "eth1":
        a.ip(f"addr add fe80::1/64 dev {dev} nodad")
    b.ip("addr add fe80::2/64 dev eth0 nodad")
    watch(a, b, {"addr6": "fe80::2", "ifname": "eth0", "local6": "fe80::1"})
    watch(b, a, {"addr6": "fe80::1", "ifname": "eth0", "local6": "fe80::2"})
    both_up(a, b)
    seen = len(b.events())
    a.ip("addr del fe80::1/64 dev eth1")
    check_no_death(a, b)
    check("events", b.events()[seen:], [])


def test_loopback_address_with_its_own_routes(a, b):
    """Only the table for this source has a route to the peer."""
    for family, local, remote, gateway in ((4, "10.9.0.1", "10.9.0.2", "10.0.0.{}"),
                                           (6, "fd09::1", "fd09::2", "fd00::{}")):
        a.ip(f"addr add {local} dev lo")
        b.ip(f"addr add {remote} dev lo")
        a.ip(f"-{family} rule add from {local} lookup 9")
        a.ip(f"route add {remote} via {gateway.format(2)} table 9")
        b.ip(f"route add {local} via {gateway.format(1)}")
    watch(a, b, {"addr4": "10.9.0.2", "local4": "10.9.0.1"},
          {"addr6": "fd09::2", "local6": "fd09::1"})
    watch(b, a, {"addr4": "10.9.0.1"}, {"addr6": "fd09::1"})
    both_up(a, b)


def test_no_route_from_the_local_address(a, b):
    for family, local in (4, "10.9.0.1"), (6, "fd09::1"):
        a.ip(f"addr add {local} dev lo")
        a.ip(f"-{family} rule add from {local} unreachable")
    watch(a, b, {"addr4": "10.0.0.2", "local4": "10.9.0.1"},
          {"addr6": "fd00::2", "local6": "fd09::1"})
    watch(b, a, {"addr4": "10.0.0.1"}, {"addr6": "fd00::1"})
    both_up(a, b)


def test_better_route_over_another_device(a, b):
    """A path with a local address still keeps to its device."""
    watch(a, b, {"addr4": "10.0.0.2", "local4": "10.0.0.1", "ifname": "eth0"},
          {"addr6": "fd00::2", "local6": "fd00::1", "ifname": "eth0"})
    watch(b, a, {"addr4": "10.0.0.1"}, {"addr6": "fd00::1"})
    both_up(a, b)
    a.ip("link add vpn up type dummy")
    for address in "10.0.0.2", "fd00::2":
        a.ip(f"route add {address} dev vpn")
    check_no_death(a, b)


def test_uplink_loses_its_carrier(a, b):
    """The route over the second cable was there all the time, so no table changes."""
    plug(a, b, "eth1", 1)
    for node, number in (a, 1), (b, 2):
        node.ip(f"addr add fd09::{number} dev lo")
    a.ip("link add uplink up type veth peer name far")
    a.ip("link set far up")
    inside(a, "sysctl", "-qw", "net.ipv6.conf.uplink.ignore_routes_with_linkdown=1")
    a.ip("route add fd09::2 dev uplink metric 10")
    a.ip("route add fd09::2 via fd00:1::2 metric 20")
    b.ip("route add fd09::1 via fd00:1::1")
    time.sleep(5)
    watch(a, b, {"addr6": "fd09::2", "local6": "fd09::1"})
    watch(b, a, {"addr6": "fd09::1", "local6": "fd09::2"})
    wait_for("the first route", lambda: a.path("b").get("out-ifindex") == index_of(a, "uplink"))
    a.ip("link set far down")
    both_up(a, b)


def comes_and_goes(a, b, family, local, prefix, usual):
    """As behind NAT, routing chooses while the machine does not have the address."""
    watch(a, b, {f"addr{family}": usual[:-1] + "2", f"local{family}": local})
    watch(b, a, {f"addr{family}": usual})
    both_up(a, b)
    sends_from(a, usual)
    a.ip(f"addr add {local}/{prefix} dev lo")
    sends_from(a, local)
    a.ip(f"addr del {local}/{prefix} dev lo")
    sends_from(a, usual)
    check_no_death(a, b)


def test_ipv4_address_comes_and_goes(a, b):
    comes_and_goes(a, b, 4, "10.0.0.11", 32, "10.0.0.1")


def test_ipv6_address_comes_and_goes(a, b):
    comes_and_goes(a, b, 6, "fd00::11", 128, "fd00::1")


def test_ipv6_address_that_needs_no_new_route(a, b):
    """The path is up, because otherwise it would look for its route again anyway."""
    watch(a, b, {"addr6": "fd00::2", "local6": "fd77::11"})
    watch(b, a, {"addr6": "fd00::1"})
    both_up(a, b)
    time.sleep(3)
    sends_from(a, "fd00::1")
    a.ip("addr add fd77::11/128 dev eth0 nodad noprefixroute")
    sends_from(a, "fd77::11")


@in_virtual_time
def test_route_loses_its_ipv6_source(a, b):
    """The route still has the address when hb hears that it is gone, and the stall makes node a
    send in that moment. The peer keeps answering, so nothing else makes the path look again."""
    a.ip("addr add fd00::11/64 dev eth0 nodad")
    a.ip("route add fd00::2 dev eth0 src fd00::11")
    watch(a, b, {"addr6": "fd00::2"})
    watch(b, a, {"addr6": "fd00::1"})
    both_up(a, b)
    time.sleep(3)  # The end of DAD would outdate all routes.
    sends_from(a, "fd00::11")
    with trap(0, "rt6_remove_prefsrc 150"):
        run("taskset", "1", "ip", "-n", a.space, "addr", "del", "fd00::11/64", "dev", "eth0")
    check_no_death(a, b)
    check("source", a.path("b")["source6"], "fd00::1")


def test_address_that_another_machine_has(a, b):
    """It stays tentative, because the check for duplicates fails."""
    b.ip("addr add fd00::11/64 dev eth0 nodad")
    a.ip("addr add fd00::11/64 dev eth0")
    watch(a, b, {"addr6": "fd00::2", "local6": "fd00::11"})
    watch(b, a, {"addr6": "fd00::1"})
    check_no_death(a, b)
    sends_from(a, "fd00::1")


def test_new_local_address_keeps_the_sessions(a, b):
    """This happens at the first apply after an upgrade."""
    paths = [{"addr4": "10.0.0.2"}, {"addr6": "fd00::2"}]
    watch(a, b, *paths)
    watch(b, a, {"addr4": "10.0.0.1"}, {"addr6": "fd00::1"})
    both_up(a, b)
    time.sleep(1)
    before = [(path["index"], path["session"], "addr4" in path) for path in a.peer("b")["path"]]
    a.do("peer-set", {"name": "b", "path": [{**paths[1], "local6": "fd00::1"},
                                            {**paths[0], "local4": "10.0.0.1"}]})
    check("paths", [(path["index"], path["session"], "local4" in path)
                    for path in a.peer("b")["path"]], before)


def test_two_local_addresses_are_two_paths(a, b):
    a.ip("addr add 10.0.0.11/24 dev eth0")
    watch(a, b, *({"addr4": "10.0.0.2", "local4": local} for local in ("10.0.0.1", "10.0.0.11")))
    watch(b, a, {"addr4": "10.0.0.11"}, {"addr4": "10.0.0.1"})
    both_up(a, b)
    check("sessions", [path["session"] for path in a.peer("b")["path"]],
          [path["remote-session"] for path in reversed(b.peer("a")["path"])])
    a.do("path-del", {"name": "b", "path": [{"addr4": "10.0.0.2", "local4": "10.0.0.11"}]})
    check("what is left", [path["local4"] for path in a.peer("b")["path"]], ["10.0.0.1"])


def only_second_path_works(a, b, first, second):
    """The peers know each other by addresses that they do not send from."""
    watch(a, b, {"addr4": first.format(12)}, {"addr4": second.format(12)})
    watch(b, a, {"addr4": first.format(11)}, {"addr4": second.format(11)})
    wait_for("up", lambda: a.path("b", 1)["state"] == b.path("a", 1)["state"] == "up")


def test_answer_leaves_over_the_device_of_the_question(a, b):
    """The address of the dead path is more like that of the sender."""
    plug(a, b, "eth1", 1)
    for node, number in (a, 11), (b, 12):
        node.ip(f"addr add 172.16.0.{number}/32 dev lo")
        node.ip(f"route add 172.16.0.{23 - number} dev eth1")
        node.ip(f"route add 10.1.1.{23 - number} dev eth0")
    only_second_path_works(a, b, "10.1.1.{}", "172.16.0.{}")
    check("devices", (a.path("b", 1)["in-ifindex"], a.path("b", 1)["out-ifindex"]),
          (index_of(a, "eth1"),) * 2)


def test_answer_stays_in_the_subnet_of_the_question(a, b):
    """Both networks are on one device."""
    for node, number in (a, 11), (b, 12):
        node.ip(f"addr add 10.0.0.{number}/24 dev eth0")
        node.ip("route add 10.7.0.0/24 dev eth0")
    only_second_path_works(a, b, "10.7.0.{}", "10.0.0.{}")


def paired(a, b, count):
    wait_for("sessions between paths with the same index", lambda: all(
        a.path("b", index).get("session", 0) == b.path("a", index).get("remote-session")
        for index in range(count)))


def test_address_of_one_network_comes_late(a, b):
    """Until then, the questions on that network have the source of the other one."""
    plug(a, b, "eth1", 1)
    a.ip("addr del fd00:1::1/64 dev eth1")
    a.ip("route add fd00:1::/64 dev eth1")
    time.sleep(3)
    watch(b, a, {"addr6": "fd00::1"}, {"addr6": "fd00:1::1"})
    with a.silent():
        watch(a, b, {"addr6": "fd00::2"}, {"addr6": "fd00:1::2"})
        time.sleep(3)
    paired(a, b, 1)
    a.ip("addr add fd00:1::1/64 dev eth1 nodad")
    both_up(a, b)
    paired(a, b, 2)


def test_crossed_paths_find_their_partners(a, b):
    """At first, each node has only the path that the other one lacks."""
    watch(a, b, {"addr4": "10.0.0.2"})
    watch(b, a, {"index": 1, "addr6": "fd00::1"})
    both_up(a, b)
    a.do("path-new", {"name": "b", "path": [{"addr6": "fd00::2"}]})
    b.do("path-new", {"name": "a", "path": [{"index": 0, "addr4": "10.0.0.1"}]})
    check_no_death(a, b)
    paired(a, b, 2)


def test_an_idle_path_on_the_same_device_does_not_answer(a, b):
    """b forgets its session unnoticed. Its question belongs to the path that is still busy."""
    slow = {"interval_us": 60000000}
    watch(a, b, {"addr4": "10.0.0.2"}, **slow)
    watch(b, a, {"addr4": "10.0.0.1"}, **slow)
    paired(a, b, 1)
    with b.silent():
        b.do("peer-del", {"name": "a"})
        a.do("path-new", {"name": "b", "path": [{"addr6": "fd00::2"}]})
    before = a.unanswered()
    watch(b, a, {"addr4": "10.0.0.1"}, **slow)
    wait_for("a refusal", lambda: a.unanswered() > before)


def keeps_its_session(node, other, meanwhile):
    session = node.path(other.name)["remote-session"]
    meanwhile()
    check("the session", node.path(other.name).get("remote-session"), session)


def test_a_half_match_moves_no_session(a, b):
    """The nodes pair their four addresses differently."""
    a.ip("addr add 10.0.0.11/24 dev eth0")
    b.ip("addr add 10.0.0.12/24 dev eth0")
    watch(a, b, {"addr4": "10.0.0.2", "local4": "10.0.0.1"})
    watch(b, a, {"addr4": "10.0.0.11", "local4": "10.0.0.2"})
    paired(a, b, 1)

    def add_a_path():
        a.do("path-new", {"name": "b", "path": [{"addr4": "10.0.0.12", "local4": "10.0.0.11"}]})
        time.sleep(0.8)
    keeps_its_session(b, a, add_a_path)


def test_a_replay_from_elsewhere_moves_no_session(a, b):
    """The second path of a asks all the time, from the address that b sends to."""
    a.ip("addr add 10.0.0.11/24 dev eth0")
    b.ip("addr add 10.0.0.12/24 dev eth0")
    watch(a, b, {"addr4": "10.0.0.2"})
    watch(b, a, {"addr4": "10.0.0.1"})
    paired(a, b, 1)
    with socket_in(b, socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_UDP) as tap:
        heartbeat = [tap.recv(2048)[28:] for _ in range(3)][-1]
    a.do("path-new", {"name": "b", "path": [{"addr4": "10.0.0.12"}]})

    def replay():
        with socket_in(a, socket.AF_INET, socket.SOCK_DGRAM) as sock:
            sock.bind(("10.0.0.11", 0))
            for _ in range(80):
                sock.sendto(heartbeat, ("10.0.0.2", 7694))
                time.sleep(0.01)
    keeps_its_session(b, a, replay)
    assert b.do("stats-get")["rx-drop-replay"], "b has seen no replay"


def obstacle(node, want):
    wait_for(want, lambda: node.path("b").get("obstacle") == want)


def test_peer_has_another_address(a, b):
    for auth in "node-key", "none":
        watch(a, b, {"addr4": "10.0.0.77"}, auth=auth)
        watch(b, a, {"addr4": "10.0.0.1"}, auth=auth)
        obstacle(a, "other-address")
        path = a.path("b")
        check("sender", (path["from4"], path["from-port"]), ("10.0.0.2", 7694))
        a.do("path-set", {"name": "b", "path": [{"index": 0, "addr4": "10.0.0.2"}]})
        both_up(a, b)
        assert "from4" not in a.path("b"), "the hint outlives the wrong address"
        for node in a, b:
            node.do("peer-del", {"all": True})


def test_nat_is_no_obstacle(a, b):
    """The other address has worked, so it does not explain a failure of one direction."""
    b.ip("addr add 10.0.0.12/24 dev eth0")
    watch(a, b, {"addr4": "10.0.0.12"})
    watch(b, a, {"addr4": "10.0.0.1"})
    both_up(a, b)
    firewall(b, "input", "udp dport 7694 drop")
    becomes(a, b, "down", "remote-defect")
    path = a.path("b")
    check("hints", (path["from4"], path.get("obstacle")), ("10.0.0.2", None))


def test_own_firewall(a, b):
    watch(a, b, {"addr4": "10.0.0.2"}, {"addr6": "fd00::2"})
    watch(b, a, {"addr4": "10.0.0.1"}, {"addr6": "fd00::1"})
    both_up(a, b)
    firewall(a, "output", "udp dport 7694 drop")
    obstacle(a, "firewall")
    wait_for("down", lambda: a.peer("b")["state"] == "down")
    inside(a, "nft", "flush ruleset")
    both_up(a, b)
    check("blame", [event.get("blame") for event in a.events() if event["type"] == "mistake" or
                    (event["type"], event["to"]) == ("state", "down")], ["local"] * 2)
    refused = [stats["tx-refused"] for stats in a.ynl.dump("path-stats-get", {})]
    assert all(refused) and "tx-refused-ns" in a.path("b"), f"refused: {refused}"
    stats = a.do("stats-get")
    check("counters", (stats["tx-refused"], stats["tx-errors"]), (sum(refused), 0))


def test_full_queue(a, b):
    watch(a, b, {"addr4": "10.0.0.2"})
    watch(b, a, {"addr4": "10.0.0.1"})
    both_up(a, b)
    with a.silent(netem="limit 1 delay 10s"):
        wait_for("drops", lambda: a.ynl.dump("path-stats-get", {})[0]["tx-dropped"])
    stats = a.do("stats-get")
    assert stats["tx-dropped"] and not stats["tx-refused"], stats


def restart(node, other, address):
    """A new name begins a new life."""
    node.do("peer-del", {"all": True})
    for name in "x", node.name:
        node.do("node-set", {"name": name})
    watch(node, other, {"addr4": address})


def test_twin_at_another_address(a, b):
    watch(a, b, {"addr4": "10.0.0.2"})
    watch(b, a, {"addr4": "10.0.0.1"})
    both_up(a, b)
    twin = new_node("twin", "b")
    try:
        plug(a, twin, "eth1", 1)
        watch(twin, a, {"addr4": "10.1.0.1"})
        wait_for("a twin", lambda: "twin-ns" in a.peer("b"))
        check("its address", a.path("b")["from4"], "10.1.0.2")
        check_no_death(a, b)
    finally:
        twin.close()


def test_twin_at_the_same_address(a, b):
    """The route stands in for a switch that sends the address now here, now there."""
    twin = new_node("twin", "b")
    try:
        run("ip", "link", "add", "eth1", "netns", a.space, "up", "type", "veth",
            "peer", "name", "eth1", "netns", twin.space)
        twin.ip("addr add 10.0.0.2/24 dev eth1")
        twin.ip("link set eth1 up")
        watch(a, b, {"addr4": "10.0.0.2"}, multiplier=255)
        for node in b, twin:
            watch(node, a, {"addr4": "10.0.0.1"})
        for device, node in ("eth0", b), ("eth1", twin), ("eth0", b):
            a.ip(f"route replace 10.0.0.2 dev {device} src 10.0.0.1")
            wait_for(f"the life on {device}", lambda node=node: a.peer("b").get(
                "remote-incarnation") == node.do("node-get")["incarnation"])
        assert "twin-ns" in a.peer("b"), "a life has come back, but there is no twin"
    finally:
        twin.close()


def test_restarts_are_no_twins(a, b):
    watch(a, b, {"addr4": "10.0.0.2"})
    watch(b, a, {"addr4": "10.0.0.1"})
    for _ in range(3):
        both_up(a, b)
        time.sleep(2)
        with b.silent():
            restart(b, a, "10.0.0.1")
        wait_for("the new life", lambda: is_up(b, a))
    assert "twin-ns" not in a.peer("b"), "a twin"


if __name__ == "__main__":
    sys.exit(main(globals()))
