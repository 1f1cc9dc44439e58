#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# hbctl shows each attribute of each reply, and each event, as the kernel's own client
# does. A value that grows lies between two values of that client.

import sys
import time

from attributes import bfd_key
from nodes import add_both, check, main, sets_up, wait_for

# hbctl names these in another way.
NAMES = {"path": "paths", "addr4": "addr", "addr6": "addr", "type": "event",
         "source4": "source"}


def number(shown):
    """Numbers that are names are strings in JSON, and a set of key slots is a list."""
    if isinstance(shown, str) and shown.startswith("0x"):
        return int(shown, 16)
    if isinstance(shown, list):
        return sum(1 << slot - 1 for slot in shown)
    return shown


def agree(where, before, shown, after):
    if isinstance(before, dict):
        names = {NAMES.get(name, name).replace("-", "_"): name for name in before}
        if isinstance(before.get("path"), int):
            names["path"] = names.pop("paths")      # the number of a path, in an event
        if before.get("type") == "state":
            check(where, shown.pop("state"), before["to"])
        check(f"{where}: attributes", set(shown) - {"dev", "in_dev", "out_dev"}, set(names))
        for key, name in names.items():
            agree(f"{where} {name}", before[name], shown[key], after[name])
    elif isinstance(before, list):
        check(f"{where}: how many", len(shown), len(before))
        for items in zip(before, shown, after):
            agree(where, *items)
    elif isinstance(before, int):
        assert min(before, after) <= number(shown) <= max(before, after), \
            f"{where}: {shown}, not {before} to {after}"
    else:
        check(where, shown, before)


def shape(item):
    """An item without its values"""
    if isinstance(item, dict):
        return {name: shape(value) for name, value in item.items()}
    return list(map(shape, item)) if isinstance(item, list) else None


def compare(where, ask, node, *words):
    """A timer can begin another bucket of a histogram meanwhile. Then all is read again."""
    before, shown, after = ask(), node.json(*words), ask()
    while shape(before) != shape(after):
        before, shown, after = after, node.json(*words), ask()
    agree(where, before, shown, after)


@sets_up
def test_pair_lives(a, b):
    """With a death, a return and lost beats in its past."""
    add_both(a, b, multiplier=5)
    with b.silent():
        wait_for("down", lambda: a.peer("b")["state"] == "down")
        time.sleep(0.2)
    wait_for("up", lambda: a.peer("b")["state"] == "up")
    a.do("peer-set", {"name": "b", "multiplier": 250, "detect": "adaptive",
                      "hold-up-us": 1000, "maintenance-us": 10 ** 9})
    a.do("node-set", {"maintenance-us": 10 ** 9})
    a.do("service-new", {"name": "u", "unit": "u.service"})
    a.do("service-set", {"name": "u", "unit": "u.service", "state": "stopped",
                         "incarnation": 2 ** 63 + 1, "phase": "stopping"})


def test_replies(a, b):
    """While b is silent: a beat would begin its silence anew."""
    with b.silent():
        compare("node", lambda: [a.do("node-get")], a, "node", "show")
        compare("peer", a.peers, a, "peer", "show")
        compare("service", lambda: a.ynl.dump("service-get", {}), a, "service")
        compare("stats", lambda: [a.do("stats-get")], a, "stats")
        compare("path-stats", lambda: a.ynl.dump("path-stats-get", {}), a, "stats",
                "peers", "--histogram")
        compare("event", lambda: [event for page in a.ynl.dump("event-get", {})
                                  for event in page["event"]], a, "events")


def test_digits(a, _b):
    """The text shows all digits of a share, such as 99.05%, also a zero behind the point."""
    qos = a.peer("b")["qos"]
    time.sleep((105 * qos["duration-avg-ns"] - qos["observed-ns"]) / 10 ** 9)
    a.do("peer-set", {"name": "b", "enabled": 0})       # nothing is measured any more
    share = a.peer("b")["qos"]["accuracy-ppb"] / 10 ** 7
    assert 99 <= share < 99.1, share
    text = a.hbctl("-d", "peer", "show", "b")[1]
    assert f"accuracy: {share:.9g}%" in text, f"{share}: {text}"


def test_bfd(a, b):
    """A session that is up, and that the other side has ended once"""
    for node, number in (a, 2), (b, 1):
        node.do("peer-del", {"all": True})
        node.do("peer-new", {"name": "r", "protocol": "bfd", "owner": "test", "multiplier": 250,
                             "path": [{"addr4": f"10.0.0.{number}"}], "rx-interval-us": 400000,
                             "min-ttl": 254, "bfd-auth": "keyed-sha1",
                             "bfd-key": [bfd_key(1), bfd_key(2)]})
    for withdraw in 0, 1, 0:
        b.do("peer-set", {"name": "r", "withdraw": withdraw})
        wait_for("the change", lambda up=not withdraw: (a.peer("r")["state"] == "up") == up)
    wait_for("the end of the Polls", lambda: not a.path("r")["polling"] + b.path("r")["polling"])
    test_replies(a, b)


sys.exit(main(globals()))
