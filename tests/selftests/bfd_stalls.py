#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A stall of node a that lasts for the router's detection time ends the session, but it is no
# failure of the router. Both sides have 100 ms x 3.

import sys
import time

from bfd import ADMIN_DOWN, AT_ONCE, DOWN, EXPIRED, PATH_DOWN, after, has, main, now
from nodes import check, in_virtual_time, stalls, trap
from promptly import MS, PROGRAM, S, sleep

FAST = {"multiplier": 3, "tx_us": 100000}
GAVE_UP = {"state": DOWN, "diag": EXPIRED, "yours": 0, "tx_us": 1000000}


def changes(r, *wanted):
    """Like tells(), without the reports of the stall"""
    events = [event for event in r.events() if event["type"] != "stall"]
    check("events", [(event["type"], event["to"], event["reason"]) for event in events],
          list(wanted))
    return events


def begin(r):
    r.up(interval_us=100000)
    r.keep(**FAST)
    r.say()


def returns(r, reason):
    r.meet()
    r.beat(3 * S)
    changes(r, ("path", "down", reason), ("path", "up", "none"))
    has(r.peer(), state="up", downs=0, mistakes=0)


def test_router_says_down(_a, r):
    """Its last packets of the session come first. keepalived has a new discriminator by then, and
    may have forgotten why."""
    with stalls() as stall:
        begin(r)
        for fields in {}, {"mine": 5, "diag": 0}:
            stall("all", 500)
            r.say()
            r.say(**{**GAVE_UP, **fields})
            sleep(900 * MS)
            returns(r, "remote-down")
    began = r.say(**GAVE_UP)
    sleep(AT_ONCE)
    after("a Down without a stall", r.tells("down remote-down")[0]["realtime-ns"], began, 0)


def test_down_waits_in_a_queue(_a, r):
    """It arrives in the stall, and the timers of node a run first."""
    with stalls() as stall:
        begin(r)
        with r.b.silent(netem="delay 50ms"):
            r.next()
            r.say(**GAVE_UP)
            stall("all", 500)
            sleep(PROGRAM)
        returns(r, "remote-down")


@in_virtual_time
def test_down_is_read_before_the_timers(_a, r):
    """Node a stalls while it receives the Down, so no timer has noticed the gap yet."""
    start = time.monotonic_ns() + 3 * S
    with trap(0, "hb_bfd_receive 500", start):
        begin(r)
        r.beat(start - time.monotonic_ns() - 50 * MS)
        sleep(start - time.monotonic_ns())
        r.say(**GAVE_UP)
        returns(r, "remote-down")


def test_down_gets_lost(_a, r):
    """The next packet of the router comes a second later."""
    with stalls() as stall:
        begin(r)
        stall("all", 500)
        r.say()
        sleep(1900 * MS)
        has(r.path(), bfd_state="down")
        returns(r, "timeout")


def test_router_dies_meanwhile(_a, r):
    with stalls() as stall:
        begin(r)
        stall("all", 500)
        ended = now()
        sleep(4 * S)
        death = changes(r, ("path", "down", "timeout"), ("state", "down", "timeout"))[1]
    after("the death", death["realtime-ns"], ended, 2300 * MS, 300 * MS)
    check("silence", death["silence-ns"],
          death["detect-ns"] + death["postponed-ns"] + death["late-ns"])


def test_no_new_session(_a, r):
    """The router no longer hears node a. Its detection time is 3 s now."""
    with stalls() as stall:
        begin(r)
        stall("all", 500)
        r.keep(**GAVE_UP)
        began = r.say()
        r.beat(5 * S, S)
        death = changes(r, ("path", "down", "remote-down"), ("state", "down", "timeout"))[1]
    after("the failure", death["realtime-ns"], began, 3 * S)


def test_reasons_of_the_router(a, r):
    """They count at once, also while node a waits for a new session."""
    with stalls() as stall:
        for fields, change in (({"state": DOWN, "diag": PATH_DOWN}, ("down", "remote-down")),
                               ({"state": ADMIN_DOWN}, ("left", "admin"))):
            for before in [], [("path", "down", "remote-down")]:
                begin(r)
                stall("all", 500)
                if before:
                    r.say(**GAVE_UP)
                r.say(**fields)
                sleep(AT_ONCE)
                changes(r, *before, ("state", *change))
                a.do("peer-del", {"name": "r"})


def test_a_short_stall_excuses_no_down(_a, r):
    """The router has not missed three packets."""
    with stalls() as stall:
        begin(r)
        stall("all", 150)
        r.say(**GAVE_UP)
        sleep(AT_ONCE)
        changes(r, ("state", "down", "remote-down"))


sys.exit(main(globals()))
