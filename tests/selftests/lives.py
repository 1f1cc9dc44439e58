#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Two nodes go through everything that can happen to a pair, once for each kind of peer.
# After each step, both nodes have reported these events and no others. Then all that they
# tell has to agree: the events, the states, the counters, the statistics, and what each
# node knows of the other one. So this also finds mistakes that no other test looks for.

import functools
import os
import sys
import time

from attributes import bfd_key, key
from nodes import WAIT, check, index_of, main, sets_up, skip, wait_for

MS = 10 ** 6            # ns
T, K = 500 * MS, 5      # interval and multiplier
TIMING = {"interval-us": T // 1000, "multiplier": K}
GOODBYES = 3            # copies, as in kmod/path/beat.h
TIMEOUTS = ("timeout", "remote-defect")
FIRST = "admin-down>init added, init>up none"      # the first events of a peer
# Each kind of peer, as node number 1 or 2 knows the other one
KINDS = {
    "IPv4": lambda node, other: {"path": [{"addr4": f"10.0.0.{other}"}], "auth": "none"},
    "IPv6, with a device, a key and adaptive detection": lambda node, other: {
        "path": [{"addr6": f"fe80::{other}", "ifindex": index_of(node, "eth0")}],
        "key": [key(1), key(2)], "key-send": 2, "detect": "adaptive",
        "floor-us": K * T // 1000, "ceiling-us": K * T // 1000},
}


def short(event):
    if event["type"] == "state":
        return f"{event['from']}>{event['to']} {event['reason']}"
    return event["type"]


def between(what, got, low, high):
    assert low <= got <= high, f"{what}: {got}, not from {low} to {high}"


def grown(now, before):
    return {name: now[name] - before[name] for name in now}


def drops(stats):
    return sum(count for name, count in stats.items() if name.startswith("rx-drop-"))


def sent(stats):
    return stats["tx-beats"] + stats["tx-answers"] + GOODBYES * stats["tx-goodbyes"]


def heard(stats):
    """A question that gets no answer counts twice."""
    return (stats["rx-beats"] + stats["rx-asks"] + stats["rx-goodbyes"] + drops(stats) -
            stats["rx-drop-answer-limit"])


class Side:
    """What a node tells of the other one since it has this peer."""

    def __init__(self, node, other, attrs):
        self.node, self.other = node, other
        self.began = node.do("stats-get")
        self.since, self.seen, self.told = node.next_event(), 0, []
        self.listener = node.client()
        self.listener.ntf_subscribe("events")
        node.do("peer-new", {"name": other.name, **TIMING, **attrs})

    def wait(self, number):
        """Until somebody who listens was told so many new events"""
        news = self.listener.poll_ntf(duration=WAIT)
        while len(self.told) < self.seen + number:
            message = next(news, None)
            assert message, f"no more events at {self.node.name} than {self.told[self.seen:]}"
            self.told += message["msg"]["event"]

    def read(self):
        self.before = time.monotonic_ns()
        self.home, self.peer = self.node.do("node-get"), self.node.peer(self.other.name)
        self.path = self.peer["path"][0]
        self.counts = self.node.ynl.dump("path-stats-get", {"peer": self.other.name})[0]
        self.events = self.node.events(self.since)
        self.changes = [event for event in self.events if event["type"] == "state"]
        self.after = time.monotonic_ns()

    def times(self, kind):
        return sum(event["type"] == kind for event in self.events)

    ## Laws

    def check_events(self):
        """Each event has these attributes, which agree with the events before it."""
        state, since, was_up = "admin-down", 0, False
        clocks = time.time_ns() - time.monotonic_ns()
        for number, event in enumerate(self.events, self.since):
            now, kind, silent = event["monotonic-ns"], event["type"], event["reason"] in TIMEOUTS
            names = {"seq", "type", "realtime-ns", "monotonic-ns", "peer", "peer-id", "path",
                     "from", "to", "reason", "incarnation"}
            if event["reason"] == "added":
                names.remove("incarnation")
            if was_up:
                names |= {"silence-ns", "detect-ns", "last-seq", "missed"}
                check("evidence", (event["detect-ns"], event["missed"]),
                      (K * T, event["silence-ns"] // T))
            if silent:
                names |= {"late-ns", "blame", "late-local-ns"}
                names |= {"postponed-ns"} & set(event)      # only after a stall
                check("silence", event["silence-ns"],
                      event["detect-ns"] + event.get("postponed-ns", 0) + event["late-ns"])
                between("late", event["late-ns"], 0, 2 * MS)
            if kind == "one-way":       # after three questions
                between("silence", event["silence-ns"], 2.5 * T, K * T)
            if kind == "mistake":
                names |= {"duration-ns", "blame", "late-local-ns", "late-peer-ns",
                          "late-network-ns"}
                check("duration", event["duration-ns"], now - since)
                parts = {part: event[f"late-{part}-ns"] for part in ("peer", "network", "local")}
                check("blame", event["blame"], max(parts, key=parts.get))
                between("parts", sum(parts.values()), event["silence-ns"] - 2 * T,
                        event["silence-ns"] + MS)
            check(f"attributes of {event}", set(event), names)
            check("event", (event["seq"], event["peer"], event["path"], event["from"]),
                  (number, self.other.name, 0, state))
            between("clock", event["realtime-ns"] - now, clocks - MS, clocks + MS)
            if kind == "state":
                state, since, was_up = event["to"], now, was_up or event["to"] == "up"
            check("state", event["to"], state)

    def check_told(self):
        """Whoever listened was told the same."""
        self.listener.check_ntf()
        queue = self.listener.async_msg_queue
        while not queue.empty():
            self.told += queue.get()["msg"]["event"]
        check("events told", self.told, self.events)

    def check_state(self):
        last, peer, path = self.changes[-1], self.peer, self.path
        ups = [event["to"] for event in self.changes]
        times = [event["monotonic-ns"] for event in self.changes]
        check("peer", (peer["state"], peer["reason"], peer["ups"], peer["downs"],
                       peer["mistakes"]),
              (last["to"], last["reason"], ups.count("up"), ups.count("down"),
               self.times("mistake")))
        check("path", (path["state"], path["reason"]),
              (last["to"], "none" if last["to"] == "init" else last["reason"]))
        between("since", last["monotonic-ns"] + peer["since-ns"], self.before, self.after)
        # To the path a restart is no change.
        again = [event["monotonic-ns"] for event in self.changes if event["reason"] == "restart"]
        last = [now for now in times if now not in again][-1]
        between("path since", last + path["since-ns"], self.before, self.after)
        check("settings", {name: peer[name] for name in TIMING}, TIMING)
        check("detection time", peer["detect-us"], K * T // 1000)

    def check_quality(self):
        """The statistics of the detector, from the events alone"""
        observed, first, up_at, wrong, lived = 0, None, None, [], []
        for event in self.events:
            now = event["monotonic-ns"]
            if event["type"] == "mistake":
                lived.append(observed + sum(wrong))
                wrong.append(event["duration-ns"])
            if event["type"] == "state" and up_at:
                observed, up_at = observed + now - up_at, None
            if event["type"] == "state" and event["to"] == "up":
                first, up_at = first or now, now
        silences = [event["silence-ns"] for event in self.changes if event["reason"] in TIMEOUTS]
        want = {"detections": len(silences), "mistakes": len(wrong)}
        if silences:
            want.update({"detection-min-ns": min(silences), "detection-max-ns": max(silences),
                         "detection-avg-ns": sum(silences) // len(silences)})
        if wrong:
            want.update({"duration-avg-ns": sum(wrong) // len(wrong),
                         "duration-max-ns": max(wrong)})
        if len(wrong) > 1:
            want["recurrence-ns"] = (lived[-1] - lived[0]) // (len(wrong) - 1)
        for item in self.peer, self.home:
            qos = dict(item["qos"])
            share = qos.pop("accuracy-ppb"), qos.pop("availability-ppb")
            seen = qos.pop("observed-ns")
            check("quality", qos, want)
            between("observed", seen, observed + (self.before - up_at if up_at else 0),
                    observed + (self.after - up_at if up_at else 0))
            right = seen / (seen + sum(wrong))
            between("accuracy", share[0] / 10 ** 9, right - 1e-6, right * 1.01 + 1e-6)
            between("availability", share[1] / 10 ** 9, seen / (self.after - first) - 1e-6,
                    seen / (self.before - first) + 1e-6)

    def check_counters(self):
        """The counters of the node are those of its only path."""
        total, counts = grown(self.stats, self.began), self.counts
        names = ("tx-beats", "tx-errors", "rx-beats", "stalls", "tx-standby")
        check("counters", {name: total[name] for name in names},
              {name: counts[name] for name in names})
        check("counted events", (total["events"], total["mistakes"], total["one-ways"]),
              (len(self.events), self.times("mistake"), self.times("one-way")))
        check("dropped", counts["rx-dropped"], drops(total) - total["rx-drop-peer"])
        check("counters of the path", (self.path["rx-beats"], self.path["rx-lost"]),
              (counts["rx-beats"], counts["rx-lost"]))
        check("bursts", sum(burst["length"] * burst["count"] for burst in
                            counts.get("burst", ())), counts["rx-lost"])
        # The first heartbeat of a session ends no gap. Two nodes that ask each other at the
        # same time have a second session at once.
        between("gaps", counts["rx-beats"] - sum(bucket["count"] for bucket in counts["gap"]),
                self.peer["ups"], 2 * self.peer["ups"])
        for name in "gap", "late":
            below = counts[name][-1]["below-ns"]
            between(f"longest {name}", counts[f"{name}-max-ns"],
                    below // 2 if below > 1024 else 0, below - 1)

    def check_other(self, other):
        """What the nodes know of each other"""
        peer, path = self.peer, self.path
        check("the other node", (peer["remote-incarnation"], path["remote-session"],
                                 path["remote-interval-us"], path["remote-multiplier"],
                                 path["remote-defect"], path["one-way"],
                                 path["tx-interval-us"], self.events[-1]["incarnation"],
                                 peer["remote-maintenance"], peer["id"],
                                 self.events[-1]["peer-id"]),
              (other.home["incarnation"], other.path["session"], T // 1000, K, 0, 0, T // 1000,
               other.home["incarnation"], "maintenance-us" in other.home, other.home["id"],
               other.home["id"]))
        if peer["remote-maintenance"]:
            # A heartbeat has whole seconds.
            left = other.home["maintenance-us"]
            between("maintenance", peer["remote-maintenance-us"], left - 1100000, left + 1100000)
        between("silence", peer["silence-ns"], 0, T)
        between("silence", path["silence-ns"], peer["silence-ns"], peer["silence-ns"] + MS)


class Pair:
    """Both nodes"""

    def __init__(self, a, b, kind):
        self.nodes, self.sides, self.missing = (a, b), {}, [0, 0]
        for node in a, b:
            node.do("peer-del", {"all": True})
            node.do("node-set", {"name": node.name})
        for node in a, b:
            self.add(node, kind)
        self.tell(FIRST, FIRST, losses=True)

    def add(self, node, kind):
        other = self.nodes[node is self.nodes[0]]
        if node in self.sides:
            self.sides[node].listener.sock.close()
        self.sides[node] = Side(node, other, KINDS[kind](node, 1 + (node is self.nodes[0])))

    def read(self):
        """At one moment: no counter changes meanwhile."""
        sides, before, after = self.sides.values(), 0, 1
        while before != after:
            before = [node.do("stats-get") for node in self.nodes]
            for side in sides:
                side.read()
            after = [node.do("stats-get") for node in self.nodes]
        for node, stats in zip(self.nodes, after):
            self.sides[node].stats = stats

    def tell(self, *wanted, losses=False):
        """Both nodes tell these events, and nothing else for a while. Returns how many packets
        to each node got lost since the last time."""
        wanted = [[event for event in want.split(", ") if event] for want in wanted]
        for node, want in zip(self.nodes, wanted):
            self.sides[node].wait(len(want))
        time.sleep(1.5 * T / 10 ** 9)
        self.read()
        for node, want in zip(self.nodes, wanted):
            side = self.sides[node]
            check(f"events at {node.name}", list(map(short, side.events[side.seen:])), want)
            side.seen += len(want)
            for law in (side.check_events, side.check_told, side.check_state,
                        side.check_quality, side.check_counters):
                law()
        a, b = (self.sides[node] for node in self.nodes)
        if a.peer["state"] == b.peer["state"] == "up":
            a.check_other(b)
            b.check_other(a)
        before, self.missing = self.missing, [sent(b.stats) - heard(a.stats),
                                              sent(a.stats) - heard(b.stats)]
        lost = [now - then for now, then in zip(self.missing, before)]
        assert losses or not any(lost), f"packets to each node that got lost: {lost}"
        return lost


def life(kind, a, b):
    pair = Pair(a, b, kind)
    before = pair.sides[a].stats
    time.sleep(60)
    pair.tell("", "")
    # Heartbeats leave 4 to 8 % early.
    beats = grown(pair.sides[a].stats, before)["tx-beats"]
    between("heartbeats in a minute", beats, 60e9 / T / 0.96 - 1, 62e9 / T / 0.92 + 1)

    with b.silent():
        time.sleep(1.5 * T / 10 ** 9)
        lost = pair.sides[a].path["rx-lost"]
    gone, path = pair.tell("", "", losses=True), pair.sides[a].path
    check("heartbeats lost", [path["rx-lost"] - lost, 0], gone)
    late = path["lateness"]
    check("blame", (late["blame"], late["network-count"]), ("network", 1))
    between("late because of the network", late["network-ns"], gone[0] * T, gone[0] * T + MS)

    with b.silent(netem="delay 40ms"):
        time.sleep(3 * T / 10 ** 9)
        between("round trip", a.path("b")["rtt-ns"], 40 * MS, 45 * MS)
    pair.tell("", "", losses=True)
    between("round trip", pair.sides[a].path["rtt-ns"], 1, 5 * MS)

    a.ip("route add prohibit 10.0.0.2")     # Peers with IPv6 do not notice.
    time.sleep(1.5 * T / 10 ** 9)
    a.ip("route del prohibit 10.0.0.2")
    gone = pair.tell("", "", losses=True)
    check("packets without a route", [0, pair.sides[a].counts["tx-errors"]], gone)

    numbers = grown(b.do("stats-get"), pair.sides[b].began)
    last = numbers["tx-beats"] + numbers["tx-answers"] + numbers["tx-goodbyes"]
    with b.silent():
        pair.tell("up>down timeout", "one-way, up>down remote-defect", losses=True)
    between("last heartbeat", pair.sides[a].events[-1]["last-seq"], last, last + 1)
    pair.tell("mistake, down>up none", "mistake, down>up none, two-way", losses=True)

    with b.silent():
        pair.tell("up>down timeout", "one-way, up>down remote-defect", losses=True)
        for enabled in 0, 1:
            b.do("peer-set", {"name": "a", "enabled": enabled})
        pair.tell("", "down>admin-down admin, admin-down>init admin", losses=True)
    pair.tell("mistake, down>up none", "init>up none", losses=True)

    a.do("peer-set", {"name": "b", "enabled": 0})
    pair.tell("up>admin-down admin", "up>left admin")
    a.do("peer-set", {"name": "b", "enabled": 1})
    pair.tell("admin-down>init admin, init>up none", "left>up none")

    a.do("node-set", {"leave": True})
    pair.tell("up>admin-down leave", "up>left leave")
    a.do("peer-set", {"all": True, "enabled": 1})
    pair.tell("admin-down>init admin, init>up none", "left>up none")

    b.do("node-set", {"maintenance-us": 10 ** 10})
    pair.tell("", "")
    with b.silent():
        pair.tell("up>left maintenance", "one-way, up>down remote-defect", losses=True)
    b.do("node-set", {"maintenance-us": 0})
    pair.tell("left>up none", "mistake, down>up none, two-way", losses=True)

    with b.silent():
        b.do("peer-del", {"name": "a"})
        for name in "x", "b":
            b.do("node-set", {"name": name})
        pair.add(b, kind)
    pair.tell("up>down restart, down>up none", FIRST, losses=True)

    a.do("peer-del", {"name": "b"})
    pair.add(a, kind)
    pair.tell(FIRST, "up>left goodbye, left>up none")
    # Events that nobody reads would keep their memory.
    for side in pair.sides.values():
        side.listener.sock.close()


def objects():
    """Pieces of memory that the kernel has allocated, whatever their size"""
    with open("/proc/slabinfo", encoding="ascii") as slabs:
        return sum(int(words[1]) for words in map(str.split, slabs)
                   if words[0].startswith(("kmalloc", "hb_")))


@sets_up
def test_link_local_addresses(a, b):
    for number, node in enumerate((a, b), 1):
        node.ip(f"addr add fe80::{number}/64 dev eth0 nodad")


tests_of_lives = {kind: functools.partial(life, kind) for kind in KINDS}


def test_requests_leave_nothing(a, b):
    """What a request allocates is free when its peer has gone, or when it is refused."""
    times = 50
    for node in a, b:
        node.do("peer-del", {"all": True})
    a.do("node-set", {"name": "a", "key": [key(1)]})
    peer = {"name": "p", "path": [{"addr4": "10.0.0.2"}]}
    router = {**peer, "protocol": "bfd", "owner": "o", "service": "s", "bfd-auth": "simple",
              "bfd-key": [bfd_key(1)]}
    # A namespace keeps the tables of its first BFD peer.
    a.do("peer-new", router)
    a.do("peer-del", {"name": "p"})
    before = objects()
    for _ in range(times):
        a.do("peer-new", peer)
        for auth in {"key": [key(1)]}, {"auth": "none"}, {"auth": "node-key"}:
            a.do("peer-set", {**peer, **auth})
        a.do("path-new", {"name": "p", "path": [{"addr4": "10.0.0.9"}]})
        a.do("path-del", {"name": "p", "path": [{"index": 0}]})
        a.do("node-set", {"key": [key(2)]})
        a.refuses("peer-set", {**peer, "key": [key(1)], "key-send": 2})
        a.refuses("change", {"peer-new": [{**peer, "name": "q"}] * 2})
        a.do("peer-del", {"name": "p"})
        a.do("peer-new", router)
        a.do("peer-set", {**router, "multihop": 1})
        a.refuses("peer-set", {**router, "bfd-key-send": 2})
        a.do("peer-del", {"name": "p"})
    wait_for("all memory free", lambda: objects() < before + times / 2)


if not os.environ.get("HB_ICOUNT"):
    skip("this needs virtual time (tests/guest/run --icount)")
sys.exit(main(globals()))
