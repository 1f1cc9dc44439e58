# SPDX-License-Identifier: GPL-2.0
#
# Each field of each event, against what really happened. truth() names the right values of
# every field that an event has to have.

from history import NEVER, SLACK_NS, touching
from link import merged
from network import address

PROMPT_NS = 500_000     # the kernel gathers events for 100 us
NEXT = {"init": {"up", "down", "left"}, "up": {"down", "left"}, "down": {"up", "left"},
        "left": {"up", "down"}, "admin-down": {"init"}}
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
        self.heard = self.last_seq = self.reason = None
        self.counts = {"up": 0, "down": 0, "mistake": 0}
        self.one_way = set()        # numbers of paths
        self.path_failed = False    # the last event about a path, while the peer is up

    def add(self, event):
        now = self.when = event["monotonic_ns"]
        if "silence_ns" in event:
            self.heard, self.last_seq = now - event["silence_ns"], event["last_seq"]
        if event["type"] in ("path", "state"):
            self.path_failed = (event["type"], event["to"]) == ("path", "down")
        if event["type"] == "mistake":
            self.counts["mistake"] += 1
        if event["type"] == "one-way":
            self.one_way.add(event["path"])
        if event["type"] == "two-way":
            self.one_way.remove(event["path"])
        if event["type"] == "state":
            self.state, self.since, self.reason = event["to"], now, event["reason"]
            if event["to"] in self.counts:
                self.counts[event["to"]] += 1
            if event["to"] == "up":
                self.heard, self.last_seq = now, None
            if event["to"] == "init":
                self.one_way.clear()


class Events:
    """The events of one life of a node."""

    def __init__(self, history, life, links):
        self.history, self.life, self.links = history, life, links
        self.views = {peer: View(life.begin_ns) for peer in links}

    def complaints(self):
        for number, event in enumerate(self.life.events, self.life.since):
            if event["type"] == "service":
                continue
            if event["reason"] == "added":
                if (event["from"], event["to"]) != ("admin-down", self.views[event["peer"]].state):
                    yield f"this is not the first event of its peer: {event}"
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
        heard = now if came else view.heard or view.since
        lives = self.history.lives_of(peer, heard - self.delay(peer, heard), now)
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
        # The only path fails before its peer does if the device of this node says so.
        if kind == "path" and (networks == 2 or view.path_failed or
                               event["reason"] in ("device", "carrier")):
            before = NEXT if networks == 2 else {"down" if view.path_failed else "up"}
            truth.update({"type": {"path"}, "from": before, "to": NEXT[event["from"]],
                          "reason": self.path_reasons(event), **self.where(event)})
        if networks == 2:
            # The history does not tell which path was heard last.
            return {**dict.fromkeys(event, Anything()), **truth}
        if view.heard:
            truth.update(self.evidence(event, view))
        if kind == "mistake":
            truth["duration_ns"] = {now - view.since}
        if kind == "stall" or event["reason"] in TIMEOUTS:
            truth["late_ns"] = self.late(event, now - event.get("silence_ns", 0), now)
        if "postponed_ns" in event and event["reason"] in TIMEOUTS and self.history.stalled_ns(
                now - event["silence_ns"], now):
            truth["postponed_ns"] = between(1, event["silence_ns"])
        if kind == "mistake" or event["reason"] in TIMEOUTS:
            truth.update(self.blame(event, now))
        elif event["reason"] == "overdue" and "blame" in event and self.unplugged(event, now):
            truth.update({"blame": {"local"}, "late_local_ns": {0}})
        return truth

    def delay(self, peer, now):
        """How long a packet of the peer that arrives now may have taken"""
        return max(link.delay((peer, self.life.node), now, now) for link in self.links[peer])

    def way(self, event, view):
        """A peer that says it hears nothing has missed K beats before it began to say so."""
        if event["path"] in view.one_way:
            return "two-way"
        causes = self.links[event["peer"]][event["path"]].causes(event["monotonic_ns"])
        return "one-way" if any(way[0] == self.life.node for _, way in causes) else None

    def closed(self, link, nodes, now):
        """Whether a device of one of these nodes goes down, or its goodbye arrives."""
        return any(trouble.cause == "device" and trouble.node == way[0] and way[0] in nodes and
                   trouble.begin <= now <= link.after(link.arrival(way, trouble.done),
                                                      lambda _: SLACK_NS)
                   for *_, trouble, way in link.troubles)

    def where(self, event):
        plan = self.history.plan
        to = address(plan.family, event["path"], plan.names.index(event["peer"]) + 1)
        truth = {f"addr{plan.family}": {to}}
        if plan.device:
            truth["ifname"] = {f"net{event['path']}"}
        if plan.device and "ifindex" in event:
            truth["ifindex"] = self.life.devices[event["path"]]
        return truth

    def path_reasons(self, event):
        if event["to"] == "up":
            return {"none"}
        node, now = self.life.node, event["monotonic_ns"]
        link = self.links[event["peer"]][event["path"]]
        reasons = {*TIMEOUTS}
        if self.closed(link, (node, event["peer"]), now):
            reasons.add("device")
        if any(trouble.cause in ("carrier", "device") and trouble.node == node and
               now <= trouble.end for trouble, _ in link.causes(now)):
            reasons.add("carrier")
        return reasons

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
        sent = now - self.delay(peer, now) - SLACK_NS
        sent -= self.history.stalled_ns(sent, now)
        if event["to"] == "left":
            return {reason for reason, true in {
                "admin": touching(self.history.disabled.get((peer, self.life.node), ()),
                                  sent, now),
                "device": any(self.closed(link, (peer,), now) for link in self.links[peer]),
                "namespace": any(life.end_ns <= now and life not in self.history.survivors
                                 for life in self.history.lives_of(peer, sent, now)),
            }.items() if true}
        if view.state == "left":
            return {"overdue"} if view.reason == "device" else set()
        heard = now - event["silence_ns"]
        if self.history.lives_of(peer, now, now)[-1].begin_ns > heard - self.delay(peer, heard):
            return {"restart", *TIMEOUTS}
        return set(TIMEOUTS)

    def evidence(self, event, view):
        """Of the last beat. While a peer is not up, no beat counts."""
        history, node, peer = self.history, self.life.node, event["peer"]
        now, last_seq = event["monotonic_ns"], {view.last_seq}
        link = self.links[peer][0]
        first = latest = view.heard
        if view.state == "up":
            first, latest = self.last_heard(peer, now)
            first = max(first, view.heard)
            if event["reason"] in ("namespace", "admin", "device"):
                latest = now
            heard = now - event["silence_ns"]
            last_seq = self.numbers(peer, heard)
        paces = link.paces(now, now)
        detect = {multiplier * pace for pace in paces
                  for multiplier in link.multipliers(now - SLACK_NS, now, node)}
        extra = link.patience(node, max(detect), now) or link.patience(
            node, max(detect), view.heard)
        if history.stalls:
            extra = max(extra, link.pause(max(detect), view.heard, now))
        if extra:
            detect = between(min(detect), max(detect) + extra)
        return {
            "silence_ns": between(now - latest - SLACK_NS, now - first + SLACK_NS),
            "detect_ns": detect,
            "missed": {event["silence_ns"] // pace for pace in paces},
            "last_seq": last_seq,
        }

    def last_heard(self, peer, now):
        """The bounds of the moment when the last beat arrived. This is for one network."""
        link = self.links[peer][0]
        latest = min((a for a, b in link.silences((peer, self.life.node)) if a <= now <= b),
                     default=now)
        end = max((min(b, now) for a, b in link.working if a <= now), default=0)
        if not end:
            return 0, latest
        pace = max(link.paces(end - max(link.paces(end, end)), end))
        # A short trouble leaves the session alone, but the beats are missing.
        for a, b in reversed(merged((a, b + pace) for a, b, *_ in (*link.troubles,
                                                                   *self.history.stalls))):
            if a < end <= b:
                end = a
        beats = self.history.plan.multiplier if link.shaped(end - 2 * pace, end) else 1
        return end - beats * pace - self.history.stalled_ns(end - beats * pace, end), latest

    def numbers(self, peer, heard):
        """The numbers that a beat of the peer can have which arrives then. Answers and beats out
        of turn count too, and without a session a node may ask seldom."""
        history, link = self.history, self.links[peer][0]
        sent = heard - self.delay(peer, heard)
        lives = history.lives_of(peer, sent, heard)
        born, paces = lives[-1].begin_ns, link.paces(lives[0].begin_ns, heard)
        busy = sum(b - a - history.stalled_ns(a, b) for a, b in (
            (max(a, born), min(b, sent)) for a, b in link.working) if a < b)
        if max(paces) == min(paces) and heard - born < 10**10:
            busy = sent - born - history.stalled_ns(born, sent) - sum(
                b - a for a, b in touching(history.disabled.get((peer, self.life.node), ()),
                                           born, sent))
        return between(busy / max(paces) - 2,
                       2.5 * (heard - lives[0].begin_ns) / min(paces) + 10)

    def late(self, event, begin, now):
        """How late this node was: no longer than it stood still."""
        stalls = touching(self.history.stalls, begin, now)
        longest = max((b - a for a, b in stalls), default=0)
        if event["type"] == "stall":
            return between(min(self.links[event["peer"]][0].paces(begin, now)) / 2,
                           longest + SLACK_NS)
        return between(0, longest + SLACK_NS)

    def unplugged(self, event, now):
        """May this node's own card have been without a carrier at this death?"""
        return any(trouble.node == self.life.node and begin <= now <= end + SLACK_NS
                   for begin, end, trouble, _ in self.links[event["peer"]][0].troubles)

    def blame(self, event, now):
        history, node, peer = self.history, self.life.node, event["peer"]
        silence = event["silence_ns"]
        stalled = history.stalled_ns(now - silence, now)
        if event["type"] != "mistake":
            most = {"unknown"} if event["reason"] == "timeout" else {"network"}
            return {"blame": {"local", *most} if stalled or self.unplugged(event, now) else most,
                    "late_local_ns": between(0, stalled)}
        parts = {key: event[f"late_{key}_ns"] for key in ("peer", "network", "local")}
        link = self.links[peer][0]
        there = sum(b - max(a, now - silence) for a, b in touching(
            link.silences((peer, node)), now - silence, now))
        troubled = sum(b - a for a, b in touching(
            [(a, b if b < NEVER else None) for a, b, *_ in link.troubles], now - silence, now))
        silent = stalled + sum(b - a for a, b in touching(
            history.disabled.get((peer, node), ()), now - silence, now))
        paces = link.paces(now - silence, now)
        # Beats count as lost until both nodes agree on a new session. If the pace has
        # changed, their number says little. Lost answers count too, so a loss can seem to
        # last as long as the stall after it.
        slack = (4 * max(paces) + 2 * link.round_trip(now - silence, now)
                 if len(paces) == 1 else silence)
        return {
            "blame": {max(parts, key=parts.get)} if any(parts.values()) else {"unknown"},
            # hb counts each lost beat with the interval that the peer has now.
            "late_peer_ns": between(0, silent + max(
                slack / 8, silence * (1 - min(paces) / max(paces)))),
            "late_local_ns": between(0, stalled),
            "late_network_ns": between(min(there - silent, silence) - slack,
                                       troubled + stalled + slack),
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
            for key in {"addr4", "addr6"} & same.keys():
                same["addr"] = same.pop(key)
            # hbctl adds the name that the device has when it reads the event, if it still has one.
            if "ifindex" in event and line.get("dev", "")[3:] == str(event["path"]):
                same["dev"] = line["dev"]
            late = when - event["monotonic_ns"]
            if line != same or late > PROMPT_NS + self.history.stalled_ns(
                    event["monotonic_ns"], when):
                yield f"the monitor was told {line} after {late} ns, not {same}"
