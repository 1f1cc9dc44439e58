#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A queue that fills holds back all heartbeats for a while, which can cause one false alarm.
# The next session has to last, however late its heartbeats are.

import contextlib
import sys
import time

from cables import both_up, firewall, inside, main, watch
from nodes import check, run, wait_for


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


def check_one_death(a, b):
    time.sleep(15)
    check("states and deaths", [(peer["state"], peer["downs"])
                                for peer in (a.peer("b"), b.peer("a"))], [("up", 1)] * 2)


def test_one_direction(a, b):
    meet(a, b)
    with delays((b, 1000)):
        check_one_death(a, b)


def test_both_directions(a, b):
    meet(a, b)
    with delays((a, 700), (b, 1500)):
        check_one_death(a, b)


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
    wait_for("the usual time, in spite of losses", lambda: "extra-us" not in a.path("b"))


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
        check_one_death(a, b)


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
