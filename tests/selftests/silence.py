#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A peer that is not up explains itself: hb says what keeps it from answering, asks it less
# and less often, and reports a peer that does not return from a reboot.

import sys
import time

from nodes import BEAT, GOODBYE, FakePeer, add_both, check, main, sets_up, stalls, wait_for

REBOOT, DEVICE = 3, 13                          # include/uapi/linux/hb.h
KEY = [{"slot": 1, "secret": bytes([byte] * 32)} for byte in (1, 2)]


def obstacle(node, name):
    return node.path(name).get("obstacle")


def test_nobody_is_there(a, _b):
    a.do("node-set", {"name": "a"})
    for name, *addresses in (("addr4", "10.0.0.2", "10.0.0.3", "192.0.2.1"),
                             ("addr6", "fd00::2", "fd00::3", "2001:db8::1")):
        for addr, why in zip(addresses, ("port-closed", "unreachable", "no-route")):
            a.do("peer-new", {"name": addr, "path": [{name: addr}], "auth": "none"})
            wait_for(f"{addr} {why}", lambda: obstacle(a, addr) == why)
        a.do("peer-del", {"all": True})


@sets_up
def test_names(a, b):
    for node in (a, b):
        node.do("node-set", {"name": node.name})


def test_the_nodes_disagree(a, b):
    for for_a, for_b, at_a, at_b in (
            ({"name": "b", "key": KEY[:1]}, {"name": "a", "key": KEY[1:]}, "key", "key"),
            ({"name": "b", "key": KEY[:1]}, {"name": "a", "auth": "none"}, "unsigned", "signed"),
            ({"name": "x", "auth": "none"}, {"name": "a", "auth": "none"}, "unknown-name",
             "other-name")):
        a.do("peer-new", {"path": [{"addr4": "10.0.0.2"}], **for_a})
        b.do("peer-new", {"path": [{"addr4": "10.0.0.1"}], **for_b})
        wait_for(f"{at_a} at a", lambda: obstacle(a, for_a["name"]) == at_a)
        wait_for(f"{at_b} at b", lambda: obstacle(b, for_b["name"]) == at_b)
        for node in (a, b):
            node.do("peer-del", {"all": True})


def test_two_addresses_are_refused(a, b):
    """hb remembers a reason for each."""
    for node, peers, number in (a, "xy", 2), (b, "az", 1):
        for name, path in zip(peers, ({"addr4": f"10.0.0.{number}"},
                                      {"addr6": f"fd00::{number}"})):
            node.do("peer-new", {"name": name, "path": [path], "auth": "none"})
    wait_for("both reasons", lambda: [peer["path"][0].get("obstacle") for peer in a.peers()] ==
             ["unknown-name", "other-name"])
    for node in (a, b):
        node.do("peer-del", {"all": True})


def make_room_for_a_fake(*nodes):
    for node in nodes:
        node.do("peer-del", {"all": True})
        node.do("node-set", {"port": 7000})


def test_a_silent_peer_is_asked_less_often(a, b):
    """After 10 s once a second, and soon when it answers."""
    make_room_for_a_fake(a, b)
    a.do("peer-new", {"name": "b", "path": [{"addr4": "10.0.0.2", "port": 7694}],
                      "auth": "none", "interval-us": 10000, "multiplier": 255})
    time.sleep(10.5)
    began, before = time.monotonic(), a.do("stats-get")["tx-beats"]
    time.sleep(10)
    asked, took = a.do("stats-get")["tx-beats"] - before, time.monotonic() - began
    assert 5 <= asked <= took + 2, f"{asked} questions in {took} s"
    fake = FakePeer(b)
    # After a late answer, hb asks again.
    wait_for("up", lambda: fake.say(BEAT) or a.peer("b")["state"] == "up")
    fake.sock.close()


def test_a_peer_that_reboots_is_expected_back(a, b):
    """Also if its shutdown stops the network first. A longer maintenance gives it more time."""
    for reason, maintenance in (REBOOT, 0), (DEVICE, 0), (REBOOT, 9000000):
        make_room_for_a_fake(a, b)
        fake = FakePeer(b)
        a.do("peer-new", {"name": "b", "path": [{"addr4": "10.0.0.2", "port": 7694}],
                          "auth": "none", "multiplier": 255 if reason == REBOOT else 50,
                          "return-within-us": 2000000 if reason == REBOOT else 0})
        fake.say(BEAT)
        wait_for("up", lambda: a.peer("b")["state"] == "up")
        a.do("peer-set", {"name": "b", "maintenance-us": maintenance})
        fake.say(GOODBYE, reason)
        wait_for("its goodbye", lambda: a.peer("b")["state"] == "left")
        wait_for("its death", lambda: a.peer("b")["state"] == "down")
        check("reason", a.peer("b")["reason"], "overdue")
        check("rest of the maintenance", a.peer("b").get("maintenance-us"), None)
        fake.sock.close()


def test_a_short_stall_is_an_excuse(a, b):
    """Half of an interval is enough. The timer of a fast peer notices the whole stall."""
    for node in a, b:
        node.do("peer-del", {"all": True})
    add_both(a, b, interval_us=140000, multiplier=10)
    with stalls() as stall, b.silent():
        a.do("peer-new", {"name": "fast", "path": [{"addr4": "192.0.2.1"}], "auth": "none",
                          "interval-us": 5000})
        stall("all", 100)
        wait_for("its death", lambda: a.peer("b")["state"] == "down")
    death = [event for event in a.events() if event.get("reason") == "timeout"][-1]
    check("blame", death.get("blame"), "local")


def test_the_key_fits_a_new_name(a, b):
    for node, other, number in (a, "b", 2), (b, "new", 1):
        node.do("peer-del", {"all": True})
        node.do("node-set", {"key": KEY[:1]})
        node.do("peer-new", {"name": other, "path": [{"addr4": f"10.0.0.{number}"}]})
    for words in "leave", "node set name new", "peer enable all":
        check(words, a.hbctl(*words.split()), (0, ""))
    wait_for("up", lambda: a.peer("b")["state"] == "up")


sys.exit(main(globals()))
