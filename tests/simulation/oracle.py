# SPDX-License-Identifier: GPL-2.0
#
# What the nodes of a cluster reported, against what was done to them.
#
# - The verdicts of each node are right and on time: see verdicts.py.
# - A life that has ended does not come back.
# - A node ends with the true services of its peers. From its first news on, the node has
#   reported each change, in order.
# - Each field of each event is true: see events.py.

from events import Events
from link import Link
from verdicts import Verdicts

GONE = ("down", "left")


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
        self.links = {}
        for one, other in self.plan.pairs():
            self.links[one, other] = self.links.get((other, one)) or [
                Link(self.history, net, one, other) for net in range(self.plan.networks)]

    def complaints(self):
        """What is wrong, as lines of text."""
        for life in self.history.lives:
            peers = self.world.peers_of(life.node)
            links = {peer: self.links[life.node, peer] for peer in peers}
            for check in (*(Verdicts(self.history, life, peer, links[peer]).complaints()
                            for peer in peers),
                          Events(self.history, life, links).complaints(),
                          *(self.news(life, other) for other in self.history.lives
                            if other.node in peers or other is life),
                          *(self.returned(life, peer) for peer in peers)):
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
