#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A dump contains each peer exactly once, even if other peers come and go meanwhile. The
# kernel then marks it as disturbed. This holds wherever a message of it ends.

import functools
import itertools
import sys
import time

from attributes import key
from nodes import Netlink, NlError, add_both, check, main, sets_up, wait_for
from lib.ynl import NlAttr, NlMsgs      # nodes.py has found this folder

INTERRUPTED = 0x10          # NLM_F_DUMP_INTR
GENL_HDRLEN = 4             # the name is the first attribute after this header
AT = [{"addr4": "10.0.0.9"}]
# Each dump of peers, and how a request for one of them names the peer
DUMPS = {"peer-get": "name", "path-get": "name", "path-stats-get": "peer"}
STAY = {f"stay{number}" for number in range(200)}


def dump(client, request, room=4096, between=None):
    """Names and lengths of the messages of a dump that is read in parts of this size, and
    whether it was disturbed. BETWEEN is called after each part."""
    client.sock.send(client._encode_message(client.ops[request], {}, [Netlink.NLM_F_DUMP], 1))
    names, intr, done = [], False, False
    while not done:
        for message in NlMsgs(client.sock.recv(room)):
            intr |= bool(message.nl_flags & INTERRUPTED)
            done = message.done
            if not done:
                names.append((NlAttr(message.raw, GENL_HDRLEN).as_strz(), message.nl_len))
        if between:
            between(len(names))
    return names, intr


def add(node, name, **attrs):
    node.do("peer-new", {"name": name, "path": AT, "auth": "none", "enabled": 0,
                         **{attr.replace("_", "-"): value for attr, value in attrs.items()}})


def check_names(what, names, want):
    found = [name for name, _ in names]
    check(f"{what}: twice", len(found) - len(set(found)), 0)
    check(f"{what}: missing", want - set(found), set())


@sets_up
def test_many_peers(a, _b):
    a.do("node-set", {"name": "a"})
    for name in STAY:
        add(a, name)


def test_whole(a, _b):
    for request in DUMPS:
        names, intr = dump(a.client(), request)
        check_names(request, names, STAY)
        check("names and mark", (len(names), intr), (len(STAY), False))
    shown = a.json("-s", "peer", "show")
    check("hbctl", {peer["name"] for peer in shown}, STAY)
    check("peers without counters", [peer["name"] for peer in shown if "stats" not in peer["paths"][0]],
          [])


def test_change_is_marked(a, _b):
    def once(change, done, _seen):
        if not done:
            done.append(a.do(*change))

    for change in (("peer-new", {"name": "x", "path": AT, "auth": "none"}),
                   ("peer-set", {"name": "x", "interval-us": 50000000}),
                   ("peer-del", {"name": "x"}), ("node-set", {"name": "a"}),
                   ("peer-set", {"all": True, "enabled": 0}), ("stats-get", {})):
        names, intr = dump(a.client(), "peer-get", between=functools.partial(once, change, []))
        check_names(change[0], names, STAY)
        check(f"mark after {change[0]}", intr, change[0] != "stats-get")


def test_peers_come_and_go(a, _b):
    """A dump would never end if peers were added after each part until its end."""
    others, numbers = [], itertools.count()

    def churn(seen):
        if seen >= len(STAY):
            return
        for name in others[::2]:
            others.remove(name)
            a.do("peer-del", {"name": name})
        for _ in range(3):
            others.append(f"go{next(numbers)}")
            add(a, others[-1])

    for _ in range(2):
        names, intr = dump(a.client(), "peer-get", between=churn)
        check_names("dump", names, STAY)
        assert intr
    for name in others:
        a.do("peer-del", {"name": name})


def test_one_peer(a, _b):
    for request, name in DUMPS.items():
        check(request, [peer[name] for peer in a.ynl.dump(request, {name: "stay7"})],
              ["stay7"])
        try:
            a.ynl.dump(request, {name: "nobody"})
        except NlError as error:
            check(request, error.nl_msg.extack["msg"], "there is no such peer")
        else:
            raise AssertionError(f"{request} finds nobody")


def test_events(a, _b):
    """There is a message even if there is no event, and as many as are needed."""
    since = a.ynl.dump("event-get", {})[0]["next"]
    check("no event", len(a.ynl.dump("event-get", {"since": since})), 1)
    for enabled in (1, 0, 1):
        a.do("peer-set", {"all": True, "enabled": enabled})
    pages = a.ynl.dump("event-get", {"since": since})
    assert len(pages) > 1
    numbers = [event["seq"] for page in pages for event in page["event"]]
    check("numbers", numbers, list(range(since, since + 3 * len(STAY))))


def test_full_at_each_attribute(a, b):
    """Messages get 4 bytes longer each time, until each attribute of each peer was the
    first one without room. A peer is then in the next message, and whole."""
    a.do("peer-del", {"all": True})
    for number in range(45):
        add(a, f"fill{number}")
    add(a, "all", path=[{"addr6": f"fd00::{number}"} for number in range(1, 9)],
        auth="peer-key", key=[key(1), key(2)], detect="adaptive", hold_up_us=10 ** 6,
        maintenance_us=10 ** 10)
    add_both(a, b, interval_us=20000, multiplier=10)
    for _ in range(2):
        wait_for("b up", lambda: a.peer("b")["state"] == "up")
        with b.silent():
            wait_for("b down", lambda: a.peer("b")["state"] == "down")
    wait_for("b up", lambda: a.peer("b")["state"] == "up")
    a.do("peer-set", {"name": "b", "enabled": 0})
    # A message grows when an age in nanoseconds outgrows 32 bits.
    time.sleep(5)
    for request in DUMPS:
        want, _ = dump(a.client(), request, 32768)
        fill = sum(length for name, length in want if name.startswith("fill"))
        assert fill > 4096, "the first message is not full"
        client = a.client()
        for room in range(fill, sum(length for _, length in want) + 4, 4):
            check(f"{request} in {room} bytes", dump(client, request, room), (want, False))


sys.exit(main(globals()))
