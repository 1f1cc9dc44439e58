#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Each setting that affects detection is changed in a running session, by as much as
# possible and in both directions. Then b falls silent at once. Node a reports the death
# after the new detection time: not before, and at most 2 ms later. This needs virtual
# time, in which no other program can delay a node.

import functools
import os
import socket
import sys
import time

from attributes import key, settings
from nodes import HEADER, check, enter, main, sets_up, skip, wait_for

US, MS, S = 10 ** 3, 10 ** 6, 10 ** 9       # ns
LATE = 2 * MS           # at most, for a verdict
PEER = {"name": "b", "path": [{"addr4": "10.0.0.2"}], "auth": "none", "detect": "fixed",
        "interval-us": 100000, "multiplier": 5, "floor-us": 0, "ceiling-us": 0}


def bounds(us):
    return {"detect": "adaptive", "floor-us": us, "ceiling-us": us}


# Two values of each setting, and what else has to be so
TIMINGS = {
    "multiplier": ({"multiplier": 250}, {"multiplier": 2}),
    "interval-us": ({"interval-us": 1000000}, {"interval-us": 1000}),
    "detect": ({"multiplier": 100}, bounds(300000)),
    "floor-us": (bounds(250000), bounds(9000000)),
    "ceiling-us": (bounds(9000000), bounds(250000)),
}
# Changes that make b a stranger
CUTS = {
    "path.addr4": {"path": [{"addr4": "10.0.0.9"}]},
    "path.addr6": {"path": [{"addr6": "fd00::9"}]},
    "path.ifindex": {"path": [{"addr4": "10.0.0.2", "ifindex": 1}]},
    "auth": {"auth": "peer-key", "key": [key(1)]},
    "key-send": {"auth": "peer-key", "key": [key(1), key(2)], "key-send": 2},
}
# Tests of their own, below; paths.py changes paths.
REST = {"enabled", "hold-up-us", "maintenance-us", "return-within-us", "device-return-us",
        "path.index", "path.port"}
# These do not affect a running session. bfd_*.py change the settings of BFD.
INERT = {"protocol", "owner"}


def change_to(events, state):
    """The next event that b is in this state, which has to come without another one."""
    for message in events.poll_ntf(duration=60):
        for event in message["msg"]["event"]:
            if (event["type"], event["to"]) == ("state", state):
                return event
    raise AssertionError(f"no event tells that b is {state}")


def detection_ns(attrs):
    fixed = attrs["multiplier"] * attrs["interval-us"]
    return (attrs["floor-us"] if attrs["detect"] == "adaptive" else fixed) * US


def last_beat(node):
    return time.monotonic_ns() - node.peer("b")["silence-ns"]


def settled(node, attrs):
    peer = node.peer("b")
    return peer["state"] == "up" and peer["detect-us"] * US == detection_ns(attrs)


def configure(a, attrs):
    a.do("peer-set", attrs)
    wait_for(f"a session with {attrs}", lambda: settled(a, attrs))


def check_death(events, heard, attrs):
    event = change_to(events, "down")
    told, detect = time.monotonic_ns(), detection_ns(attrs)
    after = event["monotonic-ns"] - heard
    assert detect - LATE / 10 <= after <= detect + LATE, \
        f"death after {after / MS} ms, not {detect / MS} ms"
    assert told - event["monotonic-ns"] < 50 * MS, "the event comes late"
    check("reason and time", (event["from"], event["reason"], event["detect-ns"]),
          ("up", "timeout", detect))
    check("beats missed", event["missed"], event["silence-ns"] // (attrs["interval-us"] * US))


def timing(change, a, b):
    events = a.client()
    events.ntf_subscribe("events")
    for old, new in (change, change[::-1]):
        configure(a, {**PEER, **old})
        time.sleep(0.3)
        configure(a, {**PEER, **new})
        with b.silent():
            check_death(events, last_beat(a), {**PEER, **new})
        configure(a, {**PEER, **new})


def cut(change, a, _b):
    events = a.client()
    events.ntf_subscribe("events")
    configure(a, PEER)
    a.do("peer-set", {**PEER, **change})
    check_death(events, last_beat(a), PEER)
    configure(a, PEER)


@sets_up
def test_pair_is_up(a, b):
    a.do("node-set", {"name": "a"})
    b.do("node-set", {"name": "b"})
    a.do("peer-new", PEER)
    b.do("peer-new", {"name": "a", "path": [{"addr4": "10.0.0.1"}], "auth": "none",
                      "interval-us": 1000, "multiplier": 255})
    wait_for("up", lambda: settled(a, PEER))
    # Silences in a row can make b lose its neighbour. ARP would then hold a heartbeat back, and
    # a would rightly be patient with this queue.
    b.ip("neigh change 10.0.0.1 dev eth0 nud permanent")


tests_of_timings = {name: functools.partial(timing, change) for name, change in TIMINGS.items()}
tests_of_cuts = {name: functools.partial(cut, change) for name, change in CUTS.items()}


def test_shorter_during_a_silence(a, b):
    """The verdict does not wait for the next heartbeat of a."""
    events = a.client()
    events.ntf_subscribe("events")
    configure(a, {**PEER, "interval-us": 2000000})
    time.sleep(3)
    with b.silent():
        time.sleep(4.1)
        a.do("peer-set", {"name": "b", "multiplier": 2})
        done = time.monotonic_ns()
        assert change_to(events, "down")["monotonic-ns"] < done + LATE
    configure(a, PEER)


def test_port(a, b):
    """Nobody hears a at another port. Node b says so when its own detection time is over."""
    events = a.client()
    events.ntf_subscribe("events")
    configure(a, PEER)
    b.do("peer-set", {"name": "a", "multiplier": 5})
    a.do("peer-set", {"name": "b", "path": [{"addr4": "10.0.0.2", "port": 7000}]})
    check("reason", change_to(events, "down")["reason"], "remote-defect")
    b.do("peer-set", {"name": "a", "multiplier": 255})
    configure(a, PEER)


def test_enabled(a, _b):
    events = a.client()
    events.ntf_subscribe("events")
    for value, state in ((0, "admin-down"), (1, "up")):
        began = time.monotonic_ns()
        a.do("peer-set", {"name": "b", "enabled": value})
        event = change_to(events, state)
        assert event["monotonic-ns"] - began < 300 * MS, event


def test_adaptive_again(a, _b):
    """The time with fixed detection is no late beat, from which adaptive detection learns."""
    adaptive = {**PEER, "detect": "adaptive", "ceiling-us": 9000000}
    a.do("peer-set", adaptive)
    time.sleep(5)
    learnt = a.peer("b")["detect-us"]
    a.do("peer-set", PEER)
    time.sleep(5)
    a.do("peer-set", adaptive)
    time.sleep(1)
    assert a.peer("b")["detect-us"] < 2 * learnt, (a.peer("b")["detect-us"], learnt)
    a.do("peer-set", PEER)


def test_hold_up(a, b):
    """It is in force for a peer that is back already."""
    events = a.client()
    events.ntf_subscribe("events")
    a.do("peer-set", {**PEER, "hold-up-us": 3600000000})
    with b.silent():
        change_to(events, "down")
    wait_for("a held peer", lambda: a.peer("b").get("held-us"))
    began = time.monotonic_ns()
    a.do("peer-set", {"name": "b", "hold-up-us": 0})
    event = change_to(events, "up")
    assert event["monotonic-ns"] - began < 300 * MS, event


def play_reboot(sock, reason):
    """Answer a question, and then say goodbye."""
    question, sender = sock.recvfrom(200)
    fields = list(HEADER.unpack_from(question))
    for seq, kind in enumerate((1, 2), 1):
        goodbye = reason if kind == 2 else 0
        sock.sendto(HEADER.pack(1, kind, 0, HEADER.size, 3, 0, fields[7], fields[6], 4711,
                                fields[8], seq, 42, *fields[12:14], *[0] * 7, goodbye, 0),
                    sender)


def time_to_return(setting, why, a, b):
    """Peer r leaves, and does not return. A new limit counts from the goodbye, too."""
    events = a.client()
    events.ntf_subscribe("events")
    reason = a.family.consts["reason"].entries[why].value
    enter(f"/run/netns/{b.space}")
    socks = [socket.socket(socket.AF_INET, socket.SOCK_DGRAM) for _ in range(4)]
    enter("/proc/1/ns/net")
    for port, sock, limits in zip(range(7700, 7704), socks, (
            [2 * S], [3600 * S, 2 * S], [0, 2 * S], [2 * S, 0, 4 * S])):
        with sock:
            sock.bind(("10.0.0.2", port))
            a.do("peer-new", {"name": "r", "path": [{"addr4": "10.0.0.2", "port": port}],
                              "auth": "none", setting: limits[0] // US})
            play_reboot(sock, reason)
            left = change_to(events, "left")
            check("reason", left["reason"], why)
            for limit in limits[1:]:
                time.sleep(1.5)
                a.do("peer-set", {"name": "r", setting: limit // US})
            down = change_to(events, "down")
            check("reason", down["reason"], "overdue")
            after = down["monotonic-ns"] - left["monotonic-ns"] - limits[-1]
            assert 0 <= after < LATE, f"{after / MS} ms late"
            a.do("peer-del", {"name": "r"})


def test_maintenance(a, b):
    """A silence in it is no death until it ends, whoever announced it."""
    events = a.client()
    events.ntf_subscribe("events")
    for node, request in ((a, ("peer-set", {"name": "b"})), (b, ("node-set", {}))):
        configure(a, PEER)
        node.do(request[0], {**request[1], "maintenance-us": 3600000000})
        wait_for("maintenance", lambda: a.peer("b").get("maintenance-us") or
                 a.peer("b")["remote-maintenance"])
        with b.silent():
            event = change_to(events, "left")
            check("reason", event["reason"], "maintenance")
            began = time.monotonic_ns()
            a.do("peer-set", {"name": "b", "maintenance-us": 0})
            event = change_to(events, "down")
            assert event["monotonic-ns"] - began < 300 * MS, event
        node.do(request[0], {**request[1], "maintenance-us": 0})


test_return_within = functools.partial(time_to_return, "return-within-us", "reboot")
test_device_return = functools.partial(time_to_return, "device-return-us", "device")


def test_every_setting_has_a_test(_a, _b):
    check("settings", {setting.path for setting in settings("peer-set")},
          {*TIMINGS, *CUTS, *REST, *INERT})


if not os.environ.get("HB_ICOUNT"):
    skip("this needs virtual time (tests/guest/run --icount)")
sys.exit(main(globals()))
