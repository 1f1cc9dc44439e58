#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A member of a group reports at once what it can know alone. What it needs from the others
# comes with their next heartbeat. promptly.py explains the method, and hb-leases.rst the letters.
#
#   a --- b     Each member has a cable to each other member.
#    \   /
#      c

import contextlib
import sys

from nodes import Node, check
from promptly import (COMMAND, KERNEL, PROGRAM, US, Event, S, add, at_once, cable, change,
                      check_time, hbctl, main, meet, now, reset, sleep, state)

T, L, F = 5 * S, 25 * S, 2 * S
D = 3 * T
SILENCE = (L + F) * 102 // 100      # S: after it, a member votes
GROUP = {"name": "db", "member": [{"name": name} for name in "abc"], "lease-time-us": L // US}
FENCED = {**GROUP, "fence": "cgroup", "fence-target": "prompt.slice", "fence-time-us": F // US}


def set_group(group, *nodes):
    for node in nodes:
        node.do("change", {"groups": {"group": [group]}})


@contextlib.contextmanager
def trio(a, b, group):
    """Yields node c, just after all sessions have begun"""
    c = Node("c")
    try:
        reset(c)
        with cable(a, c, 1), cable(b, c, 2):
            set_group(group, a, b, c)
            for net, node in (1, a), (2, b):
                add(node, c, f"10.{net}.0.2", interval_us=T // US)
                add(c, node, f"10.{net}.0.1", interval_us=T // US)
            meet(a, b, interval_us=T // US)
            yield c
    finally:
        c.close()


def test_quorum(a, b):
    """The first heartbeat of a session has the view."""
    set_group(GROUP, a, b)
    add(b, a)
    with at_once(*(Event(node, "quorum", quorum="gained") for node in (a, b))):
        add(a, b)
    with at_once(*(Event(node, "quorum", quorum="lost") for node in (a, b))):
        change(a, b, enabled=0)


def test_a_new_group(a, b):
    """Groups send no packets of their own."""
    meet(a, b, interval_us=T // US)
    with at_once(Event(a, "quorum", quorum="gained"), within=T + PROGRAM):
        set_group(GROUP, a, b)
    with at_once(Event(a, "differs", difference="lease-time"), within=T + PROGRAM):
        set_group({**GROUP, "lease-time-us": 2 * L // US}, b)


def lease(a, b):
    """A member confirms Q after its start, in its next heartbeat."""
    set_group(GROUP, a, b)
    meet(a, b, interval_us=T // US)
    sleep(L * 102 // 100 + T)
    with at_once(Event(a, "lease")):
        a.do("lease-new", {"name": "db", "lease": 1})


def test_request_and_release(a, b):
    lease(a, b)
    with at_once(Event(a, "released")):
        a.do("lease-del", {"name": "db"})


def test_a_lease_expires(a, b):
    lease(a, b)
    expired = Event(a, "expired")
    with b.silent():
        began = now()
        left = a.ynl.dump("group-get", {})[0]["lease-left-ns"]
        assert left <= L, left
        expired.check(began, left + PROGRAM, left)
    check_time("the timer", expired.get()["late-ns"], KERNEL)


def test_confirmation_and_takeover(a, b):
    """The last heartbeats of c leave together, when its sessions begin."""
    with trio(a, b, FENCED) as c, c.silent("eth1"), c.silent("eth2"):
        downs = [state(node, "down") for node in (a, b)]
        confirmed, takeover = (Event(a, kind, peer="c") for kind in ("confirmed", "takeover"))
        sleep(D)
        heard = max(down.time() - down.get()["silence-ns"] for down in downs)
        confirmed.check(heard, D + T, D)
        takeover.check(heard, SILENCE + T, SILENCE - KERNEL)


def test_the_last_vote_is_the_own_one(a, b):
    """Node b has missed c for long. So the verdicts of a wait for no heartbeat."""
    with trio(a, b, FENCED) as c, c.silent("eth2"):
        sleep(SILENCE + 2 * T)
        down = state(a, "down")
        events = {kind: Event(a, kind, peer="c") for kind in ("confirmed", "takeover")}
        with hbctl(a, "wait", "confirmed", "c") as confirmed, \
                hbctl(a, "wait", "takeover", "c") as takeover, c.silent("eth1"):
            ends = {"confirmed": confirmed.ends(D + COMMAND), "takeover": takeover.ends(SILENCE)}
        events["confirmed"].check(down.time(), KERNEL)
        check_time("takeover", events["takeover"].get()["silence-ns"], SILENCE + KERNEL, SILENCE)
        for kind, event in events.items():
            check_time(f"hbctl wait {kind}", ends[kind] - event.time(), PROGRAM)


def test_isolation(a, b):
    with trio(a, b, GROUP) as c, b.silent(), c.silent("eth1"):
        downs = [state(a, "down", peer=name) for name in "bc"]
        events = Event(a, "quorum", quorum="lost"), Event(a, "isolated")
        sleep(D)
        for event in events:
            event.check(max(down.time() for down in downs), KERNEL)
        check("state", a.ynl.dump("group-get", {})[0]["state"], "isolated")


if __name__ == "__main__":
    sys.exit(main(globals()))
