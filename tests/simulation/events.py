# SPDX-License-Identifier: GPL-2.0
#
# Each field of each event, against what really happened. truth() names the right values of
# every field that an event has to have.

from history import touching

SLACK_NS = 200_000      # beats on their way, and steps of the clock while code runs
PROMPT_NS = 500_000     # the kernel gathers events for 100 us
NEXT = {"init": {"up", "down", "left"}, "up": {"down", "left"}, "down": {"up", "left"},
        "left": {"up"}, "admin-down": {"init"}}
TIMEOUTS = ("timeout", "remote-defect")


class Anything:
    """The right values of a field that the history does not tell"""

    def __contains__(self, _value):
        return True


def between(low, high):
    return range(int(low), int(high) + 1)


class View:
    """What a node knows of one peer, by its events so far."""

    def __init__(self, since):
        self.state, self.since, self.when = "init", since, since
        self.heard = self.last_seq = None
        self.counts = {"up": 0, "down": 0, "mistake": 0}
        self.one_way = set()        # numbers of paths

    def add(self, event):
        now = self.when = event["monotonic_ns"]
        if "silence_ns" in event:
            self.heard, self.last_seq = now - event["silence_ns"], event["last_seq"]
        if event["type"] == "mistake":
            self.counts["mistake"] += 1
        if event["type"] == "one-way":
            self.one_way.add(event["path"])
        if event["type"] == "two-way":
            self.one_way.remove(event["path"])
        if event["type"] == "state":
            self.state, self.since = event["to"], now
            if event["to"] in self.counts:
                self.counts[event["to"]] += 1
            if event["to"] == "up":
                self.heard, self.last_seq = now, None
            if event["to"] == "init":
                self.one_way.clear()


class Events:
    """The events of one life of a node."""

    def __init__(self, history, life, peers):
        self.history, self.life = history, life
        self.views = {peer: View(life.begin_ns) for peer in peers}

    def complaints(self):
        for number, event in enumerate(self.life.events, self.life.since):
            if event["type"] == "service":
                continue
            truth = {"seq": {number}, **self.truth(event, self.views[event["peer"]])}
            wrong = [f"{key} is {event.get(key)}, not {truth.get(key)}"
                     for key in sorted({*event, *truth})
                     if key not in event or event[key] not in truth.get(key, ())]
            if wrong:
                yield f"{'; '.join(wrong)}: {event}"
            self.views[event["peer"]].add(event)
        yield from self.totals()
        if self.life.monitor:
            yield from self.monitor()

    def truth(self, event, view):
        """The right values of each field but `seq`."""
        now, kind, peer = event["monotonic_ns"], event["type"], event["peer"]
        is_state, networks = kind == "state", self.history.plan.networks
        end = self.life.end_ns
        came = is_state and event["to"] == "up"
        lives = self.history.lives_of(peer, now if came else view.heard or view.since, now)
        # The history learns of a step of the clock a moment later.
        real = min((self.history.realtime(now + lag) - lag for lag in (0, SLACK_NS)),
                   key=lambda real: abs(real - event["realtime_ns"]))
        truth = {
            "type": {"state", "mistake", "stall", self.way(event, view)},
            "realtime_ns": between(real - SLACK_NS, real + SLACK_NS),
            "monotonic_ns": between(view.when, end),
            "peer": {peer},
            "peer_id": {life.id for life in lives},
            "path": range(networks),
            "from": {view.state},
            "to": self.next_states(view.state, peer, now) if is_state else {view.state},
            "reason": self.reasons(event, view) if is_state else {"none"},
            "incarnation": {life.incarnation for life in lives},
        }
        if "incarnation" not in event and not came and not view.counts["up"]:
            del truth["incarnation"]
        if networks == 2:
            # The history does not tell which path was heard last.
            if kind == "path":
                truth.update({"type": {"path"}, "from": NEXT, "to": NEXT[event["from"]],
                              "reason": {"none"} if event["to"] == "up" else {*TIMEOUTS}})
            return {**dict.fromkeys(event, Anything()), **truth}
        if view.heard:
            truth.update(self.evidence(event, view))
        if kind == "mistake":
            truth["duration_ns"] = {now - view.since}
        if kind == "stall" or event["reason"] in TIMEOUTS:
            truth["late_ns"] = self.late(event, now - event.get("silence_ns", 0), now)
        if kind == "mistake" or event["reason"] in TIMEOUTS:
            truth.update(self.blame(event, now))
        return truth

    def way(self, event, view):
        """A peer that says it hears nothing has missed K beats before it began to say so."""
        if event["path"] in view.one_way:
            return "two-way"
        now, ways = event["monotonic_ns"], (self.life.node, event["peer"])
        longest = 2 * self.history.plan.multiplier * max(self.history.paces(*ways))
        lost = self.history.lost_at_most(
            event["path"], *ways, now - event.get("silence_ns", 0) - longest, now)
        return "one-way" if lost >= self.history.plan.multiplier else None

    def operated(self, peer, now):
        """Whether an operator has disabled or enabled the peer on this node at this time."""
        return any(a <= now + SLACK_NS and now <= b + SLACK_NS for a, b in touching(
            self.history.disabled.get((self.life.node, peer), ()), 0, now + SLACK_NS))

    def next_states(self, state, peer, now):
        return NEXT[state] | ({"admin-down"} if self.operated(peer, now) else set())

    def reasons(self, event, view):
        if event["to"] == "up":
            return {"none"}
        if event["to"] in ("admin-down", "init"):
            return {"admin"}
        now, peer = event["monotonic_ns"], event["peer"]
        if event["to"] == "left":
            there = touching(self.history.disabled.get((peer, self.life.node), ()),
                             now - SLACK_NS, now)
            return {"admin" if there else "namespace"}
        if self.history.lives_of(peer, now, now)[-1].begin_ns > now - event["silence_ns"]:
            return {"restart", *TIMEOUTS}
        return set(TIMEOUTS)

    def evidence(self, event, view):
        """Of the last beat. While a peer is not up, no beat counts."""
        history, node, peer = self.history, self.life.node, event["peer"]
        now, last_seq = event["monotonic_ns"], {view.last_seq}
        paces = history.paces(node, peer)
        first = latest = view.heard
        if view.state == "up":
            first, latest = history.last_heard(peer, node, now)
            first = max(first, view.heard)
            if event["reason"] in ("namespace", "admin"):
                latest = now
            heard = now - event["silence_ns"]
            age = heard - history.lives_of(peer, heard, heard)[-1].begin_ns
            idle = history.stalled_ns(heard - age, heard) + sum(b - a for a, b in touching(
                history.disabled.get((peer, node), ()), heard - age, heard))
            last_seq = between((age - idle) / max(paces) - 2, 2.5 * age / min(paces) + 10)
        detect = {history.plan.multiplier * pace for pace in paces}
        if history.stalls:
            longest = max(b - a for a, b in history.stalls)
            detect = between(min(detect), max(detect) + min(longest + SLACK_NS, max(detect)))
        return {
            "silence_ns": between(now - latest - SLACK_NS, now - first + SLACK_NS),
            "detect_ns": detect,
            "missed": {event["silence_ns"] // pace for pace in paces},
            "last_seq": last_seq,
        }

    def late(self, event, begin, now):
        """How late this node was: no longer than it stood still."""
        stalls = touching(self.history.stalls, begin, now)
        longest = max((b - a for a, b in stalls), default=0)
        if event["type"] == "stall":
            return between(min(self.history.paces(self.life.node, event["peer"])) / 2,
                           longest + SLACK_NS)
        return between(0, longest + SLACK_NS)

    def blame(self, event, now):
        history, node, peer = self.history, self.life.node, event["peer"]
        silence = event["silence_ns"]
        stalled = history.stalled_ns(now - silence, now)
        if event["type"] != "mistake":
            most = {"unknown"} if event["reason"] == "timeout" else {"network"}
            return {"blame": {"local", *most} if stalled else most,
                    "late_local_ns": between(0, stalled)}
        parts = {key: event[f"late_{key}_ns"] for key in ("peer", "network", "local")}
        there, back = (sum(b - a for a, b in touching(history.cuts.get(way, ()),
                                                      now - silence, now))
                       for way in ((0, peer, node), (0, node, peer)))
        silent = stalled + sum(b - a for a, b in touching(
            history.disabled.get((peer, node), ()), now - silence, now))
        paces = history.paces(node, peer)
        # Beats count as lost until both nodes agree on a new session. If the pace has
        # changed, their number says little. Lost answers count too, so a loss can seem to
        # last as long as the stall after it.
        slack = 4 * max(paces) if len(paces) == 1 else silence
        return {
            "blame": {max(parts, key=parts.get)} if any(parts.values()) else {"unknown"},
            "late_peer_ns": between(0, silent + slack / 8),
            "late_local_ns": between(0, stalled),
            "late_network_ns": between(min(there - silent, silence) - slack,
                                       there + back + stalled + slack),
        }

    def totals(self):
        """`peer show` at the end of the life, against the events."""
        for peer in self.life.peers:
            view = self.views[peer["name"]]
            truth = {"state": view.state, "ups": view.counts["up"],
                     "downs": view.counts["down"], "mistakes": view.counts["mistake"],
                     "one_way": view.one_way}
            one_way = {path["index"] for path in peer["path"] if path.get("one-way")}
            said = {key: {**peer, "one_way": one_way}[key] for key in truth}
            since = self.life.end_ns - peer["since_ns"]
            if said != truth or abs(since - view.since) > SLACK_NS:
                yield f"{peer['name']} is {said} since {since}, not {truth} since {view.since}"

        truth = {"events": len(self.life.events),
                 "mistakes": sum(view.counts["mistake"] for view in self.views.values()),
                 "one_ways": sum(e["type"] == "one-way" for e in self.life.events)}
        said = {key: self.life.stats[key] - self.life.stats_before[key] for key in truth}
        if said != truth:
            yield f"the counters say {said}, not {truth}"

    def monitor(self):
        """Every event reaches the reader of `hbctl monitor`, whole and at once."""
        end = self.life.since + len(self.life.events)
        told = [(when, line) for when, line in self.life.monitor.told
                if "realtime_ns" in line and line["seq"] < end]
        if [line["seq"] for _, line in told] != [event["seq"] for event in self.life.events]:
            yield (f"the monitor was told events {[line['seq'] for _, line in told]}, "
                   f"not {[event['seq'] for event in self.life.events]}")
        for (when, line), event in zip(told, self.life.events):
            same = {**event, "event": event["type"]}
            same.update({key: f"0x{event[key]:016x}" for key in ("peer_id", "incarnation")
                         if key in event})
            if same.pop("type") == "state":
                same["state"] = event["to"]
            if "addr4" in same:
                same["addr"] = same.pop("addr4")
            late = when - event["monotonic_ns"]
            if line != same or late > PROMPT_NS + self.history.stalled_ns(
                    event["monotonic_ns"], when):
                yield f"the monitor was told {line} after {late} ns, not {same}"
