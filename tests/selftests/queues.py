#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A queue that fills holds back all heartbeats for a while, which can cause one false alarm.
# The next session has to last, however late its heartbeats are.

import contextlib
import os
import sys
import time

from cables import both_up, firewall, inside, main, watch
from nodes import Node, check, in_virtual_time, run, wait_for


def meet(a, b):
    """The detection time is 300 ms."""
    watch(a, b, {"addr4": "10.0.0.2"}, multiplier=3)
    watch(b, a, {"addr4": "10.0.0.1"}, multiplier=3)
    both_up(a, b)


@contextlib.contextmanager
def delays(*pairs):
    with contextlib.ExitStack() as stack:
        for node, ms in pairs:
            stack.enter_context(node.silent(netem=f"delay {ms}ms"))
        yield


def check_deaths(a, b, most=1):
    time.sleep(15)
    for peer in a.peer("b"), b.peer("a"):
        assert peer["state"] == "up" and 1 <= peer["downs"] <= most, peer


def test_one_direction(a, b):
    meet(a, b)
    with delays((b, 1000)):
        check_deaths(a, b)


@in_virtual_time
def test_both_directions(a, b):
    """Only virtual time makes sure that both queues fill within the detection time."""
    meet(a, b)
    with delays((a, 700), (b, 1500)):
        check_deaths(a, b, 1 if os.environ.get("HB_ICOUNT") else 2)


def test_one_direction_after_the_other(a, b):
    meet(a, b)
    with delays((a, 700)):
        time.sleep(0.5)
        with delays((b, 1500)):
            check_deaths(a, b, 2)


def hold(node, ms):
    """What the node sends for this time arrives at its end."""
    run("tc", "-n", node.space, "qdisc", "replace", "dev", "eth0", "root", "netem",
        "delay", f"{ms}ms", "rate", "1gbit")
    time.sleep(ms / 1000)
    run("tc", "-n", node.space, "qdisc", "replace", "dev", "eth0", "root", "netem",
        "delay", "0ms", "rate", "1gbit")
    time.sleep(2)


def test_bursts(a, b):
    """Each burst holds the heartbeats back for longer than the detection time."""
    meet(a, b)
    for ms in 800, 500, 700, 600:
        hold(b, ms)
    check("deaths", (a.peer("b")["downs"], b.peer("a")["downs"]), (1, 1))
    assert 700000 < a.path("b")["extra-us"] <= 3000000, a.path("b")
    firewall(a, "input", "udp dport 7694 numgen inc mod 5 0 drop")
    time.sleep(13)      # The period of the last burst
    wait_for("the usual time, in spite of losses", lambda: "extra-us" not in a.path("b"))


def shown(node):
    return "".join(node.hbctl(*words)[1] for words in (["peer", "show"], ["path", "show"],
                                                       ["check"], ["metrics"]))


def test_extra_time_shrinks_and_is_shown(a, b):
    """After one long burst, the queue keeps causing gaps of 250 to 350 ms."""
    meet(a, b)
    hold(b, 2000)
    peer = a.peer("b")
    assert peer["detect-us"] == 300000 + peer["path"][0]["extra-us"] > 2000000, peer
    said = shown(a)
    for text in "EXTRA", "HB OK", "a queue delays", 'hb_path_extra_seconds{peer="b"':
        assert text in said, f"no '{text}' in {said}"
    assert "300ms" not in said, said
    run("tc", "-n", b.space, "qdisc", "replace", "dev", "eth0", "root", "netem",
        "slot", "250ms", "350ms")
    time.sleep(30)
    assert 150000 < a.path("b")["extra-us"] < 500000, a.path("b")
    time.sleep(300)
    code, said = a.hbctl("check")
    assert code == 1 and "a queue delays the heartbeats of b" in said, said
    check("deaths", a.peer("b")["downs"], 1)
    run("tc", "-n", b.space, "qdisc", "del", "dev", "eth0", "root")
    time.sleep(30)
    check("detection time", a.peer("b")["detect-us"], 300000)
    check("check", a.hbctl("check")[0], 0)


def test_tune_leaves_extra_time_out(a, b):
    """It passes, so it is no part of the present setting."""
    watch(a, b, {"addr4": "10.0.0.2"}, multiplier=3, detect="adaptive", floor_us=300000,
          ceiling_us=300000)
    watch(b, a, {"addr4": "10.0.0.1"}, multiplier=3)
    both_up(a, b)
    hold(b, 2000)
    assert a.peer("b")["detect-us"] > 2000000, a.peer("b")
    check("present time", a.json("tune", "b")[0]["present"]["detect_us"], 300000)


def test_pulled_cable_gives_no_more_time(a, b):
    """The kernel of b forgets its neighbour, and would keep the heartbeats meanwhile."""
    switch = Node("switch")
    try:
        switch.ip("link add br0 up type bridge")
        for number, node in enumerate((a, b), 1):
            node.ip(f"link add eth1 up type veth peer name port{number} netns {switch.space}")
            node.ip(f"addr add 10.1.0.{number}/24 dev eth1")
            node.ip(f"addr add fd00:1::{number}/64 dev eth1 nodad")
            switch.ip(f"link set port{number} up master br0")
        for kind, net in ("addr4", "10.1.0."), ("addr6", "fd00:1::"):
            watch(a, b, {kind: f"{net}2"}, multiplier=10)
            watch(b, a, {kind: f"{net}1"}, multiplier=10)
            both_up(a, b)
            time.sleep(2)
            switch.ip("link set port2 down")
            time.sleep(2)
            switch.ip("link set port2 up")
            both_up(a, b)
            check("deaths and extra time", (a.peer("b")["downs"], a.path("b").get("extra-us")),
                  (1, None))
            for node in a, b:
                node.do("peer-del", {"all": True})
    finally:
        switch.close()


def test_loss_gives_no_more_time(a, b):
    meet(a, b)
    firewall(a, "input", "udp dport 7694 drop")
    wait_for("down", lambda: a.peer("b")["state"] == "down")
    inside(a, "nft", "flush ruleset")
    both_up(a, b)
    assert "extra-us" not in a.path("b"), a.path("b")


def test_long_round_trip_after_a_long_outage(a, b):
    """By then both nodes ask only once a second."""
    meet(a, b)
    for node in a, b:
        firewall(node, "input", "udp dport 7694 drop")
    with delays((a, 400), (b, 400)):
        time.sleep(15)
        for node in a, b:
            inside(node, "nft", "flush ruleset")
        check_deaths(a, b)


def test_blame_for_a_long_outage(a, b):
    """The peer has sent few packets because it got no answer, not because it was late."""
    meet(a, b)
    with a.silent(), b.silent():
        time.sleep(60)
    both_up(a, b)
    check("blame", [event["blame"] for event in a.events() if event["type"] == "mistake"],
          ["network"])


if __name__ == "__main__":
    sys.exit(main(globals()))
