#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# How long may the only link of a peer stay down? promptly.py explains the method.

import contextlib
import sys

from nodes import check
from promptly import (KERNEL, MS, PROGRAM, US, S, change, check_time, main, meet, now, sleep,
                      state)

FAST = {"interval_us": 100 * MS // US}


@contextlib.contextmanager
def link_down(node):
    node.ip("link set eth0 down")
    try:
        yield
    finally:
        node.ip("link set eth0 up")


def check_patience(a, b, patience, slack=KERNEL):
    left, down = state(a, "left", reason="device"), state(a, "down", reason="overdue")
    with link_down(b):
        sleep(patience + S)
    check_time("overdue", down.time() - left.time(), patience + KERNEL, patience - slack)


def test_three_seconds(a, b):
    meet(a, b, **FAST)
    check_patience(a, b, 3 * S)


def test_at_least_the_detection_time(a, b):
    meet(a, b, interval_us=2 * S // US)
    check_patience(a, b, 6 * S)


def test_own_time(a, b):
    meet(a, b, return_within_us=20 * S // US, device_return_us=S // US, **FAST)
    check_patience(a, b, S)


def test_the_time_for_a_reboot_does_not_count(a, b):
    meet(a, b, return_within_us=120 * S // US, **FAST)
    check_patience(a, b, 3 * S)


def test_maintenance_counts(a, b):
    meet(a, b, **FAST)
    change(a, b, maintenance_us=8 * S // US)
    check_patience(a, b, 8 * S, slack=10 * PROGRAM)


def test_own_link(a, b):
    meet(a, b, return_within_us=20 * S // US, **FAST)
    left, down = state(a, "left"), state(b, "down", reason="timeout")
    with link_down(b):
        sleep(4 * S)
    check_time("down", down.time() - left.time(), 3 * S + KERNEL, 3 * S - KERNEL)


def ifdown_ifup(a, b, address, **path):
    """As ifupdown does it, for much longer than the detection time"""
    meet(a, b, interval_us=10 * MS // US)
    if path:
        change(a, b, path=[{"addr6": "fd00::2"}])
        change(b, a, path=[path])
        sleep(S)
    b.ip(f"addr del {address} dev eth0")
    with link_down(b):
        sleep(300 * MS)
    for each in "10.0.0.2/24", "fd00::2/64 nodad":
        b.ip(f"addr replace dev eth0 {each}")
    sleep(4 * S)
    check("states and deaths", [(peer["state"], peer["downs"])
                                for peer in (a.peer("b"), b.peer("a"))], [("up", 0)] * 2)


def test_address_goes_first(a, b):
    ifdown_ifup(a, b, "10.0.0.2/24")


def test_ipv6_address_goes_first(a, b):
    b.ip("addr replace dev eth0 fd00::2/64 nodad")
    sleep(S)
    ifdown_ifup(a, b, "fd00::2/64", addr6="fd00::1", local6="fd00::2")


def test_any_time(a, b):
    meet(a, b, device_return_us=0, **FAST)
    with link_down(b):
        sleep(20 * S)
        check("state", a.peer("b")["state"], "left")


def test_return_does_not_wait_for_a_heartbeat(a, b):
    """The kernel needs up to a second to notice the carrier."""
    meet(a, b)
    with link_down(b):
        sleep(2 * S)
        up, began = state(a, "up"), now()
    up.check(began, S + 10 * PROGRAM)
    check("deaths", a.peer("b")["downs"], 0)


if __name__ == "__main__":
    sys.exit(main(globals()))
