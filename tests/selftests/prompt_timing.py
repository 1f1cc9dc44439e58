#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A new interval or detection time does not wait for a heartbeat at the old interval, and causes
# no false death. promptly.py explains the method.

import sys

from nodes import check
from promptly import (COMMAND, KERNEL, MS, PERIOD, PROGRAM, US, S, add, at_once, await_beat,
                      cable, change, check_time, main, meet, now, sleep, state)

FAST = 20 * MS          # the new interval
SLOW = 2 * S            # an interval, for tests that need several heartbeats


def sessions(a, b):
    return [(node.path(other.name)["session"], node.peer(other.name)["downs"])
            for node, other in ((a, b), (b, a))]


def check_interval(a, b, interval):
    for node, other in (a, b), (b, a):
        check(f"{node.name}: interval and detection time in force",
              (node.path(other.name)["tx-interval-us"], node.peer(other.name)["detect-us"]),
              (interval // US, 3 * interval // US))


def check_fast(a, b, before):
    """Each node needs one heartbeat at the new interval to tell the other one."""
    sleep(2 * FAST + KERNEL)
    check_interval(a, b, FAST)
    sleep(10 * FAST)
    check("sessions and deaths", sessions(a, b), before)
    down = state(a, "down", reason="timeout")
    with b.silent():
        sleep(4 * FAST)
    check_time("the death", down.get()["silence-ns"], 3 * FAST + KERNEL, 3 * FAST)


def test_shorter_interval_of_the_slower_node(a, b):
    add(a, b)
    add(b, a, interval_us=FAST // US)
    sleep(COMMAND)
    check_interval(a, b, PERIOD)
    before = sessions(a, b)
    change(a, b, interval_us=FAST // US)
    check_fast(a, b, before)


def test_shorter_interval_of_both_nodes(a, b):
    """Each node has last heard that the other one wants the old interval."""
    meet(a, b)
    before = sessions(a, b)
    change(a, b, interval_us=FAST // US)
    change(b, a, interval_us=FAST // US)
    check_fast(a, b, before)


def test_shorter_interval_needs_no_second_heartbeat(a, b):
    """Node a can announce the new interval only when it has heard that b accepts it."""
    meet(a, b)
    change(a, b, interval_us=SLOW // US)
    change(b, a, interval_us=SLOW // US)
    sleep(KERNEL)
    check_interval(a, b, SLOW)


def test_shorter_interval_of_one_node_after_the_other(a, b):
    """Meanwhile the longer interval counts, so a must not miss b."""
    meet(a, b)
    before = sessions(a, b)
    change(a, b, interval_us=FAST // US)
    sleep(10 * S)
    check_interval(a, b, PERIOD)
    change(b, a, interval_us=FAST // US)
    check_fast(a, b, before)


def test_shorter_interval_that_only_one_node_tells(a, b):
    """The heartbeat of a gets lost."""
    meet(a, b)
    before = sessions(a, b)
    with a.silent():
        change(a, b, interval_us=FAST // US)
    change(b, a, interval_us=FAST // US)
    check_fast(a, b, before)


def test_shorter_interval_whose_announcements_get_lost(a, b):
    """Each gap between the repetitions is twice the one before."""
    meet(a, b)
    before = sessions(a, b)
    with a.silent(), b.silent():
        began = now()
        change(a, b, interval_us=FAST // US)
        change(b, a, interval_us=FAST // US)
    sleep(now() - began + FAST)
    check_fast(a, b, before)


def test_shorter_interval_without_a_session(a, b):
    """Node b does not answer, so the next question would come in a minute."""
    add(a, b)
    sleep(COMMAND)
    asked = a.do("stats-get")["tx-beats"]
    change(a, b, interval_us=FAST // US)
    sleep(10 * FAST)
    assert a.do("stats-get")["tx-beats"] - asked >= 10, "the questions keep the old interval"


def test_longer_interval(a, b):
    """Each node announces it, and the other one acknowledges it: three heartbeats in turn."""
    meet(a, b, interval_us=SLOW // US)
    before = sessions(a, b)
    change(a, b, interval_us=PERIOD // US)
    sleep(3 * SLOW)
    check("interval of a", a.path("b")["tx-interval-us"], PERIOD // US)
    sleep(PERIOD)
    check_interval(a, b, PERIOD)
    check("sessions and deaths", sessions(a, b), before)


def shorten_a_silence(a, b, old, new):
    """Node b has been silent for too long by the new setting."""
    meet(a, b, interval_us=SLOW // US, multiplier=255)
    change(a, b, **old)
    sleep(17 * SLOW)    # Adaptive detection needs 16 heartbeats.
    with b.silent():
        sleep(2 * SLOW)
        await_beat(a, b, SLOW)
        stuck = a.do("stats-get")["drain-timeouts"]
        with at_once(state(a, "down", reason="timeout")):
            change(a, b, **new)
    check("CPUs that seemed stuck", a.do("stats-get")["drain-timeouts"], stuck)


def test_smaller_multiplier(a, b):
    shorten_a_silence(a, b, {}, {"multiplier": 2})


def test_detect_adaptive(a, b):
    shorten_a_silence(a, b, {"floor_us": 2 * SLOW // US, "ceiling_us": 2 * SLOW // US},
                      {"detect": "adaptive"})


def test_detect_fixed(a, b):
    shorten_a_silence(a, b, {"detect": "adaptive", "multiplier": 2, "floor_us": PERIOD // US},
                      {"detect": "fixed"})


def test_lower_floor(a, b):
    shorten_a_silence(a, b, {"detect": "adaptive"}, {"floor_us": 2 * SLOW // US})


def test_lower_ceiling(a, b):
    """During the first 16 heartbeats, only the ceiling is below the fixed detection time."""
    meet(a, b, interval_us=SLOW // US, multiplier=255, detect="adaptive", floor_us=2 * SLOW // US)
    with b.silent():
        sleep(2 * SLOW)
        await_beat(a, b, SLOW)
        with at_once(state(a, "down", reason="timeout")):
            change(a, b, ceiling_us=2 * SLOW // US)


def test_larger_multiplier(a, b):
    """It comes just before the verdict."""
    meet(a, b, interval_us=SLOW // US)
    down = state(a, "down")
    change(b, a, multiplier=255)
    with b.silent():
        sleep(3 * SLOW - a.peer("b")["silence-ns"] - 2 * PROGRAM)
        change(a, b, multiplier=4)
        sleep(SLOW + S)
    check_time("the death", down.get()["silence-ns"], 4 * SLOW + KERNEL, 4 * SLOW)


def test_two_paths(a, b):
    """The first session makes the other path ask again, which takes up to one interval. Two paths
    delay no death."""
    with cable(a, b):
        add(a, b, "10.0.0.2", "10.1.0.2", interval_us=SLOW // US)
        add(b, a, "10.0.0.1", "10.1.0.1", interval_us=SLOW // US, multiplier=255)
        sleep(SLOW + PROGRAM)
        check("paths", [path["state"] for path in a.peer("b")["path"]], ["up", "up"])
        down = state(a, "down")
        with b.silent(), b.silent("eth1"):
            sleep(3 * SLOW + S)
        check_time("the death", down.get()["silence-ns"], 3 * SLOW + KERNEL, 3 * SLOW)


if __name__ == "__main__":
    sys.exit(main(globals()))
