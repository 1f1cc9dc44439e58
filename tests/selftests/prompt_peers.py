#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Changes of peers, paths, keys and maintenances do not wait for the next heartbeat. Where the
# manual lets a change wait, the first heartbeat brings it. promptly.py explains the method.

import socket
import sys

from attributes import key
from nodes import check
from promptly import (COMMAND, KERNEL, MS, PERIOD, PROGRAM, US, Event, S, add, at_once,
                      await_beat, cable, change, check_time, main, meet, now, sleep, state)

SHORT = 5 * S           # an interval, for tests that need a silence or a second heartbeat


def test_add_and_delete(a, b):
    """Node b has asked in vain for more than 10 s, so it has slowed down."""
    add(b, a, interval_us=100 * MS // US)
    sleep(12 * S)
    with at_once(state(a, "up"), state(b, "up")):
        add(a, b)
    with at_once(state(b, "left", reason="goodbye")):
        a.do("peer-del", {"name": "b"})
    with at_once(state(a, "up"), state(b, "up")):
        add(a, b)


def test_disable_and_enable(a, b):
    meet(a, b)
    for whom in {"name": "b"}, {"all": True}:
        with at_once(state(a, "admin-down"), state(b, "left", reason="admin")):
            a.do("peer-set", {**whom, "enabled": 0})
        with at_once(state(a, "up"), state(b, "up")):
            a.do("peer-set", {**whom, "enabled": 1})


def test_leave(a, b):
    meet(a, b)
    with at_once(state(b, "left", reason="reboot")):
        a.do("node-set", {"leave-reason": "reboot"})
    with at_once(state(b, "down", reason="overdue")):
        change(b, a, return_within_us=1)
    with at_once(state(a, "up"), state(b, "up")):
        a.do("peer-set", {"all": True, "enabled": 1})


def test_add_and_delete_a_path(a, b):
    with cable(a, b):
        meet(a, b)
        b.do("path-new", {"name": "a", "path": [{"addr4": "10.1.0.1"}]})
        sleep(COMMAND)
        with at_once(Event(a, "path", to="up"), Event(b, "path", to="up")):
            a.do("path-new", {"name": "b", "path": [{"addr4": "10.1.0.2"}]})
        with at_once(Event(b, "path", to="down", reason="path-deleted")):
            a.do("path-del", {"name": "b", "path": [{"addr4": "10.1.0.2"}]})


def test_another_address(a, b):
    """The next packet goes there, and the next packet from there counts."""
    add(a, b, "10.0.0.9")
    a.do("path-set", {"name": "b", "path": [{"index": 0, "addr4": "10.0.0.2"}]})
    with at_once(state(a, "up"), state(b, "up")):
        add(b, a)


def test_a_device_goes_down(a, b):
    with cable(a, b):
        add(a, b, "10.1.0.2")
        add(b, a, "10.1.0.1")
        sleep(COMMAND)
        with at_once(state(b, "left", reason="device"), within=COMMAND):
            a.ip("link set eth1 down")


def test_a_lost_carrier(a, b):
    """The kernel reports carriers once a second. The goodbye of b gets lost."""
    with cable(a, b):
        add(a, b, "10.1.0.2")
        add(b, a, "10.1.0.1")
        sleep(COMMAND)
        with b.silent("eth1"), at_once(Event(a, "path", to="down", reason="carrier"),
                                       within=S + COMMAND):
            b.ip("link set eth1 down")


def test_keys(a, b):
    """The next packet is checked and signed with the new key, of the node or of the peer."""
    for auth, request, whom in (("node-key", "node-set", {}),
                                ("peer-key", "peer-set", {"name": "b"})):
        a.do("node-set", {"key": [key(1, 1)], "key-send": 1})
        add(a, b, auth=auth, **({"key": [key(1, 1)]} if whom else {}))
        with at_once(state(a, "up"), state(b, "up")):
            a.do(request, {**whom, "key": [key(2, 2)], "key-send": 2})
            add(b, a, auth="peer-key", key=[key(2, 2)], key_send=2)
        for node in a, b:
            node.do("peer-del", {"all": True})


def test_maintenance_of_a_peer(a, b):
    """It excuses a silence that is nearly over. Its end and the return count at once."""
    meet(a, b, interval_us=SHORT // US)
    change(b, a, multiplier=255)
    await_beat(b, a, SHORT)
    left = state(a, "left", reason="maintenance")
    with b.silent():
        sleep(3 * SHORT - a.peer("b")["silence-ns"] - COMMAND)
        change(a, b, maintenance_us=3600 * S // US)
        sleep(2 * COMMAND)
        left.get()
        overdue, began = state(a, "down", reason="overdue"), now()
        change(a, b, maintenance_us=COMMAND // US)
        overdue.check(began, COMMAND + PROGRAM, COMMAND)


def test_end_of_a_maintenance(a, b):
    meet(a, b)
    change(a, b, maintenance_us=3600 * S // US, multiplier=1)
    with b.silent():
        sleep(PERIOD)
        check("state", a.peer("b")["state"], "left")
        with at_once(state(a, "down", reason="overdue")):
            change(a, b, maintenance_us=0)


def test_maintenance_of_the_node(a, b):
    """The manual tells the operator to wait for one interval."""
    meet(a, b, interval_us=SHORT // US)
    for length in 3600 * S, 0:
        await_beat(a, b, SHORT)
        a.do("node-set", {"maintenance-us": length // US})
        sleep(SHORT)
        check("maintenance", b.peer("a")["remote-maintenance"], bool(length))


def test_up_as_soon_as_it_is_heard(a, b):
    """After a death and after an excused silence, one question of b is enough."""
    for maintenance, gone in (0, "down"), (3600 * S, "left"):
        meet(a, b)
        change(a, b, maintenance_us=maintenance // US, multiplier=1)
        with b.silent():
            b.do("peer-del", {"all": True})
            sleep(PERIOD)
        check("state", a.peer("b")["state"], gone)
        with at_once(state(a, "up")):
            add(b, a)
        for node in a, b:
            node.do("peer-del", {"all": True})


def test_hold_up(a, b):
    """The death is not put off, and b is heard at once. The first heartbeat after the time
    releases it."""
    meet(a, b, interval_us=SHORT // US)
    change(a, b, hold_up_us=SHORT // 2 // US)
    down = state(a, "down")
    with b.silent():
        b.do("peer-del", {"all": True})
        sleep(3 * SHORT)
    check_time("the death", down.get()["silence-ns"], 3 * SHORT + KERNEL, 3 * SHORT)
    released, heard = state(a, "up"), state(b, "up")
    with at_once(heard):
        add(b, a, interval_us=SHORT // US)
    released.check(heard.time(), SHORT, SHORT // 2)


def test_events_leave(a, _b):
    """The first event leaves at once, and the others 100 us later. No later event pushes them."""
    a.do("change", {"peer-new": [{"name": f"p{number}", "path": [{"addr4": "10.0.0.2"}],
                                  "auth": "none", "interval-us": PERIOD // US}
                                 for number in range(30)]})
    listener = a.client()
    with listener.sock:
        listener.ntf_subscribe("events")
        a.do("peer-set", {"all": True, "enabled": 0})
        sleep(KERNEL)
        data = b""
        try:
            while True:
                data += listener.sock.recv(65536, socket.MSG_DONTWAIT)
        except BlockingIOError:
            check("missing events", [number for number in range(30)
                                     if f"p{number}\0".encode() not in data], [])


if __name__ == "__main__":
    sys.exit(main(globals()))
