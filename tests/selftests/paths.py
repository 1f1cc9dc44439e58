#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Two nodes with two cables. A peer is alive while one path works.
#
#   +--------------------+           +--------------------+
#   | A   10.0.0.1  eth0 +-----------+ eth0  10.0.0.2   B |
#   |     10.1.0.1  eth1 +-----------+ eth1  10.1.0.2     |
#   +--------------------+           +--------------------+

import os
import sys
import time

from attributes import key
from nodes import (Node, check, in_virtual_time, index_of, is_edit, main, plug, run, sets_up,
                   stalls, wait_for)

SHORT = {"auth": "none", "interval-us": 10000, "multiplier": 3}
# For tests in which no path may time out. In real time, the host may stop a CPU for long.
LASTING, HOLD_S = (3, 2) if os.environ.get("HB_ICOUNT") else (150, 12)


def both(number):
    return [{"addr4": f"10.{net}.0.{number}"} for net in (0, 1)]


def states(node, name):
    return [path["state"] for path in node.peer(name)["path"]]


def up(*nodes):
    """Each of these pairs of a node and a peer is up on all paths."""
    for node, name in nodes:
        wait_for(f"{name} up", lambda: set(states(node, name)) == {"up"})


def events(node, since):
    """Changes of state from a number on, without the mistakes of this machine."""
    return [(event["type"], event.get("path"), event["to"], event["reason"])
            for event in node.events(since)
            if event["type"] in ("state", "path") and not is_edit(event)]


def meet(a, b):
    for node in (a, b):
        node.do("peer-del", {"all": True})
    a.do("peer-new", {"name": "b", "path": both(2), **SHORT})
    b.do("peer-new", {"name": "a", "path": both(1), **SHORT})
    up((a, "b"), (b, "a"))


@sets_up
def test_second_cable(a, b):
    plug(a, b, "eth1", 1)
    for node in (a, b):
        node.do("node-set", {"name": node.name})
    meet(a, b)
    check("paths", [path["index"] for path in a.peer("b")["path"]], [0, 1])
    check("counters", [path["index"] for path in a.ynl.dump("path-stats-get", {})], [0, 1])


def test_one_path_is_enough(a, b):
    """Cables fail in turn. The peer is up all the time."""
    for dev, index in (("eth0", 0), ("eth1", 1)):
        since = a.next_event()
        with a.silent(dev), b.silent(dev):
            wait_for(f"path {index} down", lambda: states(a, "b")[index] == "down")
            check("peer", a.peer("b")["state"], "up")
        up((a, "b"), (b, "a"))
        check("events", [event[:3] for event in events(a, since)],
              [("path", index, "down"), ("path", index, "up")])
        check("addresses", {event.get("addr4") for event in a.events(since)
                            if event["type"] == "path"}, {f"10.{index}.0.2"})


@in_virtual_time
def test_all_paths_fail(a, b):
    """In every order, the death is told a detection time after the last heartbeat."""
    for order in (0, 1), (1, 0):
        since = a.next_event()
        with b.silent(f"eth{order[0]}"):
            wait_for("a path down", lambda: states(a, "b")[order[0]] == "down")
            with b.silent(f"eth{order[1]}"):
                wait_for("down", lambda: a.peer("b")["state"] == "down")
        up((a, "b"), (b, "a"))
        check("changes", [event[2:] for event in events(a, since) if event[0] == "state"],
              [("down", "timeout"), ("up", "none")])
        death = next(event for event in a.events(since) if event["type"] == "state")
        check("the path that was heard last", death["path"], order[1])
        # If this machine was late itself, hb has waited longer.
        if os.environ.get("HB_ICOUNT") and death["blame"] != "local":
            check("silence", death["silence-ns"] - death["late-ns"], death["detect-ns"])


def test_one_direction_fails(a, b):
    since = b.next_event()
    with a.silent("eth1"):
        wait_for("path 1 down at b", lambda: states(b, "a")[1] == "down")
        wait_for("a knows", lambda: a.path("b", 1)["state"] == "down" or
                 a.path("b", 1)["one-way"])
        check("peers", (a.peer("b")["state"], b.peer("a")["state"]), ("up", "up"))
    up((a, "b"), (b, "a"))
    check("changes of a", [event for event in events(b, since) if event[0] == "state"], [])


def test_a_device_goes_down(a, b):
    """Its path says goodbye. The node does not."""
    since = b.next_event()
    a.ip("link set eth1 down")
    wait_for("path 1 down", lambda: states(b, "a")[1] == "down")
    check("reason", b.path("a", 1)["reason"], "device")
    a.ip("link set eth1 up")
    up((a, "b"), (b, "a"))
    check("events", [event[:3] for event in events(b, since)],
          [("path", 1, "down"), ("path", 1, "up")])


def test_the_carrier_is_lost(a, b):
    """A cable to a switch comes loose for less than the detection time."""
    switch = Node("switch")
    switch.ip("link add br0 type bridge")
    switch.ip("link set br0 up")
    for number, node in enumerate((a, b), 1):
        run("ip", "link", "add", "eth2", "netns", node.space, "type", "veth", "peer", "name",
            f"port{number}", "netns", switch.space)
        switch.ip(f"link set port{number} master br0 up")
        node.ip(f"addr add 10.2.0.{number}/24 dev eth2")
        node.ip("link set eth2 up")
    for node, name, number in ((a, "b", 2), (b, "a", 1)):
        node.do("peer-set", {"name": name, "path": [{"addr4": f"10.2.0.{number}"}],
                             "interval-us": 1000000, "multiplier": 6})
    up((a, "b"), (b, "a"))
    since = a.next_event()
    switch.ip("link set port1 down")
    wait_for("the path is down", lambda: states(a, "b") == ["down"])
    check("peer and reason", (a.peer("b")["state"], a.path("b")["reason"]), ("up", "carrier"))
    with b.silent("eth2"):
        switch.ip("link set port1 up")
        wait_for("another reason", lambda: a.path("b")["reason"] == "timeout")
    up((a, "b"), (b, "a"))
    check("changes", [event for event in events(a, since) if event[0] == "state"], [])
    switch.close()


def test_a_port_goes_down(a, b):
    """The device below a VLAN has another port, so nobody says goodbye."""
    kinds = {"bond0": ["add bond0 up type bond mode active-backup miimon 100",
                       "set port0 master bond0", "set port1 master bond0",
                       "add link bond0 name top up type vlan id 5"]}
    # HSR sends each packet over both ports. Not all kernels have it.
    if not os.system("modprobe -q hsr"):
        kinds["top"] = ["add name top up type hsr slave1 port0 slave2 port1"]
    for upper, commands in kinds.items():
        for port in "port0", "port1":
            a.ip(f"link add {port} type veth peer name {port} netns {b.space}")
        for node, name, number in (a, "b", 1), (b, "a", 2):
            for command in *commands, "set port0 up", "set port1 up":
                node.ip(f"link {command}")
            node.ip(f"addr add 10.5.0.{number}/24 dev top")
            node.do("peer-del", {"all": True})
            node.do("peer-new", {"name": name, "path": [{"addr4": f"10.5.0.{3 - number}"}],
                                 "auth": "none", "multiplier": 100})
        up((a, "b"), (b, "a"))
        since = b.next_event()
        a.ip("link set port0 down")
        heard = b.path("a")["rx-beats"]
        wait_for("heartbeats over port1", lambda: b.path("a")["rx-beats"] > heard + 3)
        check("events", events(b, since), [])
        for node in a, b:
            node.ip(f"link del {upper}")
        for port in "port0", "port1":
            a.ip(f"link del {port}")


def test_a_device_goes_down_slowly(a, b):
    """hb hears nothing meanwhile, which is not the fault of the peer."""
    meet(a, b)
    a.do("path-del", {"name": "b", "path": [{"index": 0}]})
    since = a.next_event()
    with stalls(), open("/sys/module/hb_stall/parameters/going_down_ms", "wb", 0) as file:
        file.write(b"1000")
        began = time.monotonic_ns()
        a.ip("link set eth1 down")
    wait_for("down", lambda: a.peer("b")["state"] == "down")
    a.ip("link set eth1 up")
    death = next(event for event in a.events(since) if event["type"] == "state")
    assert death["monotonic-ns"] > began + 10 ** 9, (death, began)


def test_a_failed_path_stays_ready(a, b):
    """While the peer is up, hb asks on all paths at full rate. The other cable may fail next."""
    def sent():
        return a.ynl.dump("path-stats-get", {})[1]["tx-beats"]

    meet(a, b)
    with a.silent("eth1"), b.silent("eth1"):
        time.sleep(10.5)
        before = sent()
        wait_for("100 questions", lambda: sent() > before + 100)


def test_addresses_change(a, b):
    """A path keeps its session when it leads to another address."""
    meet(a, b)
    # a drops what comes from the new address, until the path leads there.
    for node, name in (a, "b"), (b, "a"):
        node.do("peer-set", {"name": name, "multiplier": 250})
    session = a.path("b", 1)["session"]
    b.ip("addr add 10.1.0.3/25 dev eth1")
    a.do("path-set", {"name": "b", "path": [{"index": 1, "addr4": "10.1.0.3"}]})
    b.ip("addr del 10.1.0.2/24 dev eth1")
    heard = a.path("b", 1)["rx-beats"]
    wait_for("heartbeats", lambda: a.path("b", 1)["rx-beats"] > heard + 3)
    check("path", (a.path("b", 1)["session"], a.path("b", 1)["addr4"], states(a, "b")),
          (session, "10.1.0.3", ["up", "up"]))
    a.do("peer-set", {"name": "b", "path": [{"addr4": "10.1.0.3"}, {"addr4": "10.0.0.2"}]})
    check("session in a list in another order", a.path("b", 1)["session"], session)
    b.ip("addr add 10.1.0.2/24 dev eth1")
    b.ip("addr del 10.1.0.3/25 dev eth1")


def test_paths_come_and_go(a, b):
    """The peer stays up while one path is left."""
    meet(a, b)
    since = a.next_event(), b.next_event()
    a.do("path-del", {"name": "b", "path": [{"index": 0}]})
    a.do("path-set", {"name": "b", "path": [{"index": 1, "addr4": "10.1.0.2"}]})
    check("number", [path["index"] for path in a.peer("b")["path"]], [1])
    wait_for("the goodbye", lambda: b.path("a")["reason"] == "path-deleted")
    a.do("path-new", {"name": "b", "path": [{"addr6": "fd00::2"}]})
    b.do("peer-set", {"name": "a", "path": [{"addr6": "fd00::1"}, {"addr4": "10.1.0.1"}]})
    up((a, "b"), (b, "a"))
    check("numbers", [path["index"] for path in a.peer("b")["path"]], [0, 1])
    a.ip("addr del 10.1.0.1/24 dev eth1")
    wait_for("IPv4 down", lambda: states(a, "b")[1] == "down")
    for node, number in ((a, since[0]), (b, since[1])):
        check("changes", [event for event in events(node, number) if event[0] == "state"], [])
    a.ip("addr add 10.1.0.1/24 dev eth1")


def test_the_last_path_is_deleted(a, b):
    """Another path, which had failed, answers for the silence from then on."""
    meet(a, b)
    with b.silent("eth1"):
        wait_for("path 1 down", lambda: states(a, "b") == ["up", "down"])
        a.do("peer-set", {"name": "b", "interval-us": 1000000})
        with b.silent():
            a.do("path-del", {"name": "b", "path": [{"index": 0}]})
            check("peer", a.peer("b")["state"], "up")
            wait_for("down", lambda: a.peer("b")["state"] == "down")
            check("reason", a.peer("b")["reason"], "timeout")


@in_virtual_time
def test_the_working_path_ends_first(a, b):
    """The other path is already silent. The last heartbeat counts, on whatever path."""
    detect_s = 2        # The silent path must not time out first.
    timing = {"interval-us": 100000, "multiplier": 10 * detect_s}
    for end in (lambda: a.ip("link set eth1 down"), lambda: b.ip("link set eth1 down"),
                lambda: a.do("path-del", {"name": "b", "path": [{"index": 1}]})):
        meet(a, b)
        a.do("peer-set", {"name": "b", **timing})
        b.do("peer-set", {"name": "a", **timing})
        time.sleep(0.3)
        since = a.next_event()
        with b.silent():
            if os.environ.get("HB_ICOUNT"):
                with stalls() as stall:
                    stall("all", 200)
            time.sleep(1)
            heard = time.monotonic_ns() - a.peer("b")["silence-ns"]
            end()
            time.sleep(2)
            wait_for("down", lambda: a.peer("b")["state"] == "down")
        death = next(event for event in a.events(since) if event["type"] == "state")
        assert death["monotonic-ns"] - heard >= detect_s * 10 ** 9, (death, heard)
        assert death["late-ns"] < 10 ** 8 or not os.environ.get("HB_ICOUNT"), death
        for node in a, b:
            node.ip("link set eth1 up")
    meet(a, b)


def test_paths_follow_routes_and_devices(a, b):
    """A path with a device ignores a better route. A maintenance excuses no single path."""
    a.ip("route add 10.1.0.2 dev eth0")
    for node, name, number in (a, "b", 2), (b, "a", 1):
        node.do("peer-del", {"all": True})
        node.do("peer-new", {"name": name, **SHORT, "maintenance-us": 10 ** 9, "path": [
            {"addr6": f"fd00::{number}"},
            {"addr4": f"10.1.0.{number}", "ifindex": index_of(node, "eth1")}]})
    up((a, "b"), (b, "a"))
    since = a.next_event()
    with b.silent("eth1"):
        wait_for("path 1 down", lambda: states(a, "b") == ["up", "down"])
    up((a, "b"), (b, "a"))
    a.ip("route add prohibit fd00::2")
    wait_for("no route", lambda: a.path("b").get("obstacle") == "no-route")
    for route in "prohibit fd00::2", "10.1.0.2":
        a.ip(f"route del {route}")
    down = [event for event in a.events(since) if (event["type"], event["to"]) == ("path", "down")]
    check("events", [(event["from"], event.get("ifindex"), event.get("addr6")) for event in down],
          [("up", index_of(a, "eth1"), None), ("up", None, "fd00::2")])
    assert down[0]["reason"] in ("timeout", "remote-defect"), down


def test_only_one_node_knows_both_cables(a, b):
    """The second path finds nobody, and disturbs nobody."""
    meet(a, b)
    b.do("peer-set", {"name": "a", "path": [{"addr4": "10.0.0.1"}]})
    wait_for("one session", lambda: states(a, "b") == ["up", "down"])
    since = a.next_event(), b.next_event()
    time.sleep(2)
    check("events", (events(a, since[0]), events(b, since[1])), ([], []))


def test_a_question_waits_for_its_own_path(a, b):
    """b ends its session unnoticed, and asks again. The idle path must not answer. The busy path
    answers only a question that names the session which has ended."""
    slow = {"key": [{"slot": 1, "secret": bytes(range(32))}], "interval-us": 5000000}
    with a.silent("eth1"):
        for node, name, paths in (a, "b", both(2)), (b, "a", both(1)[:1]):
            node.do("peer-del", {"all": True})
            node.do("peer-new", {"name": name, "path": paths, **slow})
        wait_for("up", lambda: states(a, "b")[0] == "up")
        with b.silent():
            b.do("peer-set", {"name": "a", "enabled": 0})
        before = a.unanswered()
        b.do("peer-set", {"name": "a", "enabled": 1})
        wait_for("an answer", lambda: states(b, "a") == ["up"])
        check("refusals", a.unanswered(), before)
        with b.silent():
            b.do("peer-del", {"name": "a"})
        b.do("peer-new", {"name": "a", "path": both(1)[:1], **slow})
        wait_for("a refusal", lambda: a.unanswered() > before)


@in_virtual_time
def test_one_address_is_enough_for_two_paths(a, b):
    """b has two addresses. a has one, so b knows one path, and keeps its session.

    With a key, an address proves nothing, so any path might fit. The session may move if a
    heartbeat is late by half an interval, so the interval is long in real time.
    """
    def b_refuses_a_question():
        before = b.unanswered()
        wait_for("a refusal", lambda: b.unanswered() > before)

    signed = {"key": [key(1)], "multiplier": 3,
              "interval-us": 10000 if os.environ.get("HB_ICOUNT") else 5000000}
    for node in (a, b):
        node.do("peer-del", {"all": True})
    b.ip("addr add 10.0.0.3/24 dev eth0")
    a.do("peer-new", {"name": "b", "path": [{"addr4": "10.0.0.2"}, {"addr4": "10.0.0.3"}],
                      **signed})
    b.do("peer-new", {"name": "a", "path": [{"addr4": "10.0.0.1"}], **signed})
    wait_for("up", lambda: "up" in states(a, "b") and states(b, "a") == ["up"])
    wait_for("one path", lambda: states(a, "b").count("up") == 1)
    b_refuses_a_question()
    since = a.next_event(), b.next_event()
    time.sleep(2)
    for _ in range(2):
        b_refuses_a_question()
    check("events", (events(a, since[0]), events(b, since[1])), ([], []))
    b.ip("addr del 10.0.0.3/24 dev eth0")


def with_a_spare_path(a, b, multiplier):
    """a has two paths, and b one."""
    signed = {"key": [key(1)], "multiplier": multiplier, "interval-us": 100000}
    for node in (a, b):
        node.do("peer-del", {"all": True})
    b.ip("addr add 10.0.0.3/24 dev eth0")
    b.do("peer-new", {"name": "a", "path": [{"addr4": "10.0.0.1"}], **signed})
    a.do("peer-new", {"name": "b", "path": [{"addr4": "10.0.0.2"}], **signed})
    up((a, "b"), (b, "a"))
    a.do("path-new", {"name": "b", "path": [{"addr4": "10.0.0.3"}]})
    time.sleep(1)


def lose(node, which):
    run("ip", "netns", "exec", node.space, "nft", "table ip spare { chain in {"
        f"type filter hook input priority 0; ip daddr {which} drop; }}; }}")


def the_spare_path_takes_over(a, b):
    lose(b, "10.0.0.2")
    wait_for("the spare path", lambda: states(a, "b") == ["down", "up"])
    run("ip", "netns", "exec", b.space, "nft", "delete table ip spare")
    b.ip("addr del 10.0.0.3/24 dev eth0")


@in_virtual_time
def test_a_spare_path_waits_for_a_failure(a, b):
    """Lost heartbeats move no session, but a failure does in time."""
    with_a_spare_path(a, b, 10)
    since = a.next_event(), b.next_event()
    if os.environ.get("HB_ICOUNT"):
        lose(b, "10.0.0.2 numgen inc mod 10 < 3")
        time.sleep(3)
        check("events", (events(a, since[0]), events(b, since[1])), ([], []))
    the_spare_path_takes_over(a, b)
    if os.environ.get("HB_ICOUNT"):
        check("deaths", (a.peer("b")["downs"], b.peer("a")["downs"]), (0, 0))


@in_virtual_time
def test_a_spare_path_keeps_a_lease(a, b):
    """The lease is shorter than half the detection time, and the third member is absent."""
    def group():
        return b.ynl.dump("group-get", {})[0]

    with_a_spare_path(a, b, 50)
    for node in a, b:
        node.do("group-new", {"name": "g", "member": [{"name": name} for name in "abc"],
                              "lease-time-us": 2 * 10**6})
    time.sleep(5)
    b.do("lease-new", {"name": "g", "lease": 1})
    wait_for("the lease", lambda: group()["lease-state"] == "valid")
    the_spare_path_takes_over(a, b)
    state = group()["lease-state"]
    b.do("lease-del", {"name": "g"})
    wait_for("the news of the release",
             lambda: not any(member.get("lease") for member in a.ynl.dump("member-get", {})))
    for node in a, b:
        node.do("group-del", {"name": "g"})
    if os.environ.get("HB_ICOUNT"):
        check("the lease", state, "valid")


@in_virtual_time
def test_a_spare_path_ignores_a_longer_adaptive_time(a, b):
    """Only b has it, so a would declare b dead after a second."""
    with_a_spare_path(a, b, 10)
    b.do("peer-set", {"name": "a", "detect": "adaptive", "floor-us": 5 * 10**6})
    time.sleep(1)
    began = time.monotonic_ns()
    the_spare_path_takes_over(a, b)
    waited_ms = (time.monotonic_ns() - a.path("b", 1)["since-ns"] - began) // 10**6
    assert waited_ms < 1000 or not os.environ.get("HB_ICOUNT"), waited_ms


def test_one_path_is_slow(a, b):
    """Late packets of a session, or of a life, that is over change nothing."""
    def off_and_on():
        for enabled in (0, 1):
            b.do("peer-set", {"name": "a", "enabled": enabled})

    def new_life():
        b.do("peer-del", {"all": True})
        for name in ("x", "b"):
            b.do("node-set", {"name": name})
        b.do("peer-new", {"name": "a", "path": both(1), **SHORT})

    def leaves_once(leave_and_return):
        since = a.next_event()
        leave_and_return()
        time.sleep(2)
        check(leave_and_return.__name__,
              [event[2] for event in events(a, since) if event[0] == "state"], ["left", "up"])

    with b.silent("eth1", "delay 600ms"):
        meet(a, b)
        leaves_once(off_and_on)
        new_life()
        wait_for("b on the fast path", lambda: "up" in states(a, "b"))
        leaves_once(new_life)


def test_a_second_path_holds_nobody(a, b):
    """A peer that was down is heard on one path. The other path returns later."""
    meet(a, b)
    a.do("peer-set", {"name": "b", "hold-up-us": HOLD_S * 10 ** 6})
    for node, name in (a, "b"), (b, "a"):
        node.do("peer-set", {"name": name, "multiplier": LASTING})
    with b.silent("eth1"):
        with b.silent():
            wait_for("down", lambda: a.peer("b")["state"] == "down")
        wait_for("held", lambda: a.peer("b").get("held-us"))
        time.sleep(0.5)
        held = a.peer("b")["held-us"]
    wait_for("the second path", lambda: a.path("b", 1)["silence-ns"] < LASTING * 10 ** 7 / 3)
    assert a.peer("b")["held-us"] < held
    wait_for("up", lambda: a.peer("b")["state"] == "up")
    check("mistakes", a.peer("b")["mistakes"], a.peer("b")["downs"])


def test_a_thousand_peers_in_one_request(a, b):
    """With two paths each. Those that do not answer do not disturb b."""
    meet(a, b)
    since = a.next_event()
    a.do("change", {"peer-new": [{"name": f"p{n}", "auth": "none", "path": both(9)}
                                 for n in range(1000)]})
    check("peers", a.do("node-get")["peers"], 1001)
    time.sleep(1)
    check("events", events(a, since), [])
    a.do("change", {"peer-del": [{"name": f"p{n}"} for n in range(1000)]})
    check("peers", a.do("node-get")["peers"], 1)


sys.exit(main(globals()))
