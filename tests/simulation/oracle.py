# SPDX-License-Identifier: GPL-2.0
#
# What the nodes of a cluster reported, against what was done to them.
#
# - A node reports every silence that is long enough, within the bound of "Ruling out local
#   stalls" in Documentation/networking/hb-detection.rst.
# - A node reports a peer as gone only if one of the two could not hear K beats of the other
#   one, or if the peer has gone. With two networks this has to be so in both of them.
# - A path fails if and only if its network does.
# - A life that has ended does not come back.
# - A node ends with the true services of its peers. From its first news on, the node has
#   reported each change, in order.
# - Each field of each event is true: see events.py.

from events import SLACK_NS, TIMEOUTS, Events
from history import touching

GONE = ("down", "left")
EXCUSES = 10        # stalls that put off a verdict, see kmod/path/verdict.c


def states(life, peer=None):
    """Changes of state, of one peer or of all, in order."""
    return [event for event in life.events if event["type"] == "state" and
            peer in (None, event["peer"])]


def is_story(seen, old, new):
    """Some old changes, and then all new changes, in order"""
    count, old = len(seen) - len(new), iter(old)
    return seen[count:] == new and all(change in old for change in seen[:count])


class Oracle:
    def __init__(self, world):
        self.world, self.history, self.plan = world, world.history, world.plan

    def complaints(self):
        """What is wrong, as lines of text."""
        for life in self.history.lives:
            peers = self.world.peers_of(life.node)
            for check in (Events(self.history, life, peers).complaints(),
                          self.false(life), self.failed(life),
                          *(self.news(life, other) for other in self.history.lives
                            if other.node in peers or other is life),
                          *(self.returned(life, peer) for peer in peers),
                          *(self.untold(life, peer) for peer in peers)):
                for line in check:
                    yield f"{life.node}: {line}"

    def news(self, life, other):
        """What a life reported about the services of another life"""
        events = [event for event in life.events
                  if event.get("service", "").startswith(f"{other.begin_ns}-")]
        table = {}
        for event in events:
            if event["service_from"] != table.pop(event["service"], "none"):
                yield f"a service had another state before: {event}"
            if event["service_to"] != "none":
                table[event["service"]] = event["service_to"]
        shown = {item["name"]: item["state"] for item in life.services
                 if item["name"].startswith(f"{other.begin_ns}-")}
        watches, lives = (one in self.history.survivors for one in (life, other))
        if watches and not table == shown == (other.states if lives else {}):
            yield f"{other.node} has {other.states}; events say {table}, and the list {shown}"
        # The next life removes the services of this life.
        seen = [(event["service"], event["service_to"]) for event in events
                if other in self.history.lives_of(other.node, *[event["monotonic_ns"]] * 2)]
        if not seen:
            return
        made = [change[1:] for change in other.changes]
        old = sum(when <= events[0]["monotonic_ns"] for when, *_ in other.changes)
        ends = [len(made)] if watches and lives else range(old, len(made) + 1)
        if not any(is_story(seen, made[:old], made[old:end]) for end in ends):
            yield f"{other.node} changed {made}, not {seen}"

    def returned(self, life, peer):
        seen = []
        for event in states(life, peer):
            if event["to"] != "up" or event["incarnation"] in seen[-1:]:
                continue
            if event["incarnation"] in seen:
                yield f"{peer} is up in an old life: {event}"
            seen.append(event["incarnation"])

    def bound(self, detect_ns, begin, end):
        """How long a silence may last that had begun and ended by then."""
        stalls = touching(self.history.stalls, begin, end)
        if not stalls:
            return detect_ns + SLACK_NS
        return (2 * detect_ns + sum(b - a for a, b in stalls) + SLACK_NS +
                min(len(stalls), EXCUSES) * detect_ns // self.plan.multiplier // 2)

    def false(self, life):
        """Reports of the death of a peer that lives, and late reports."""
        for event in states(life):
            if event["to"] not in GONE or event["reason"] not in TIMEOUTS:
                continue
            end, peer = event["monotonic_ns"], event["peer"]
            begin = end - event["silence_ns"]
            lost = self.history.unheard_at_most(peer, life.node, begin, end)
            if lost < self.plan.multiplier:
                yield f"at most {lost} beats were lost: {event}"
            limit = self.bound(event["detect_ns"], begin, end)
            if event["silence_ns"] > limit:
                yield f"reported late, the bound is {limit} ns: {event}"

    def untold(self, life, peer):
        """Silences that had to be reported."""
        pace = max(self.history.paces(life.node, peer))
        # a peer that was late lately gets up to twice the time
        detect = pace * self.plan.multiplier * (2 if self.history.stalls else 1)
        for begin, end in self.history.silences(peer, life.node):
            end = min(end or life.end_ns, life.end_ns)
            if begin < life.begin_ns or end - begin < pace + self.bound(
                    detect, begin, end):
                continue
            events = states(life, peer)
            before = [event["to"] for event in events if event["monotonic_ns"] <= begin]
            if before[-1:] == ["up"] and not any(
                    begin < event["monotonic_ns"] <= end for event in events):
                yield f"{peer} was silent from {begin} to {end}, and not reported"

    def failed(self, life):
        """Paths that were reported as failed and had not, and the other way round."""
        for event in life.events:
            if event["type"] != "path" or event["to"] != "down":
                continue
            end, peer = event["monotonic_ns"], event["peer"]
            lost = max(self.history.lost_at_most(event["path"], *way, end - event["silence_ns"],
                                                 end)
                       for way in ((peer, life.node), (life.node, peer)))
            if lost < self.plan.multiplier:
                yield f"at most {lost} beats were lost on this path: {event}"
        for peer in life.peers:
            detect = 2 * peer["detect_us"] * 1000
            for path in peer["path"]:
                silence = path.get("silence-ns", 0)
                limit = self.bound(detect, life.end_ns - silence, life.end_ns)
                if path["state"] == "up" and silence > limit:
                    yield f"path {path['index']} to {peer['name']} is up after {silence} ns"
