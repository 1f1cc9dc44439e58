# SPDX-License-Identifier: GPL-2.0
#
# What one life of a node said of one peer, against what link.py derives from the history.
#
# - No death while a path works, and no failure of a path while it works.
# - Every death is reported within its bound, by the settings in force at that time.
# - The peer is up again within a bound when a path works again, and so is the path.
# - One trouble costs at most one death.
# - A peer whose device went down is overdue after its time to return, not sooner or later.

import functools

from events import TIMEOUTS
from history import SLACK_NS, during, touching
from link import common, inside, merged, without


class Verdicts:
    def __init__(self, history, life, peer, links):
        self.history, self.life, self.peer, self.links = history, life, peer, links
        self.node = life.node
        self.events = [event for event in life.events if event["peer"] == peer]
        self.states = [event for event in self.events if event["type"] == "state"]
        times = [event["monotonic_ns"] for event in self.states]
        # Each event with the time until the next one
        self.spans = list(zip(self.states, times, [*times[1:], life.end_ns]))
        self.up = [(begin, end) for event, begin, end in self.spans if event["to"] == "up"]

    def complaints(self):
        for check in (self.false, self.late, self.unrecovered, self.paths, self.repeated,
                      self.overdue):
            yield from check()

    def deaths(self):
        return [(event, when) for event, when, _ in self.spans if event["reason"] in TIMEOUTS]

    def false(self):
        alive = [span for link in self.links for span in link.alive(self.node)]
        for event, when in self.deaths():
            if inside(alive, when):
                yield f"a death while a path works: {event}"

    def late(self):
        dead = functools.reduce(common, (link.dead(self.node) for link in self.links))
        for begin, end in common(dead, self.up):
            yield f"{self.peer} had to be gone, and was up from {begin} to {end}"
        # The same to the nanosecond, by the node's own evidence
        for event, when in self.deaths():
            begin = when - event["silence_ns"]
            since = max([begin, *self.links[0].closings(self.node, begin, when), *(
                link.own_wait(self.node, when, when) - event["detect_ns"] for link in self.links)])
            limit = max(link.bound(event["detect_ns"], begin, when) for link in self.links)
            # A setting can make a silence too long that was not before.
            changed = max(moment for moment, _ in self.history.settings[self.node, self.peer]
                          if moment <= when)
            # The wait before a stall may have had the old length.
            if changed > begin and touching(self.history.stalls, begin, when):
                limit += max(link.detection(self.node, begin, when)
                             for link in self.links) - event["detect_ns"]
            if when - since > limit and when - changed > SLACK_NS:
                yield f"reported late, the bound is {limit} ns: {event}"

    def unrecovered(self):
        working = merged(span for link in self.links for span in link.working)
        working = common(working, [(self.life.begin_ns, self.life.end_ns)])
        for begin, end in without(working, self.up):
            yield f"a path worked, and {self.peer} was not up from {begin} to {end}"

    def paths(self):
        for event in self.events:
            if event["type"] != "path":
                continue
            link, when = self.links[event["path"]], event["monotonic_ns"]
            if inside(link.alive(self.node) if event["reason"] in TIMEOUTS else link.working,
                      when + 1):
                yield f"the path had to be up already: {event}"
            if event["to"] == "up" and inside(link.dead(self.node), when):
                yield f"the path had to be down: {event}"
        end = self.life.end_ns
        for peer in self.life.peers:
            for path in peer["path"] if peer["name"] == self.peer else ():
                link, up = self.links[path["index"]], path["state"] == "up"
                if inside(link.dead(self.node) if up else link.working, end - SLACK_NS, end):
                    yield f"path {path['index']} to {self.peer} ends as {path['state']} at {end}"

    def repeated(self):
        """Each death uses up the oldest trouble that explains it. A path that was cut all the
        time since the peer came up explains nothing."""
        used = set()
        for event, when in self.deaths():
            since = max(begin for begin, _ in self.up if begin <= when)
            causes = {trouble.begin for link in self.links
                      if not inside(link.silences((self.peer, self.node)), since, when)
                      for trouble, _ in link.causes(when)} - used
            if causes:
                used.add(min(causes))
            else:
                yield f"another death for the same trouble: {event}"

    def detection(self, begin, end):
        """The shortest and the longest detection time"""
        return (min(min(link.multipliers(begin, end, self.node)) * min(link.paces(begin, end))
                    for link in self.links),
                max(link.detection(self.node, begin, end) for link in self.links))

    def patience(self, begin, end):
        """The shortest and the longest time to return, by the settings at the end. It is at
        least the detection time."""
        detect = self.detection(begin, end)
        times = [max(settings["device_return_us"] * 1000, least)
                 for settings in during(self.history.settings[self.node, self.peer],
                                        end - SLACK_NS, end) for least in detect]
        return min(times), max(times)

    def overdue(self):
        for (event, begin, end), after in zip(self.spans, [*self.states[1:], {}]):
            due = after.get("reason") == "overdue"
            if (event["to"], event["reason"]) != ("left", "device"):
                continue
            if due and end - begin < self.patience(begin, end)[0]:
                yield f"overdue too soon: {after}"
            # The settings may change while the node waits.
            moments = [when for when, _ in self.history.settings[self.node, self.peer]]
            for when in [*(when - 2 * SLACK_NS for when in moments if begin < when < end), end]:
                since = max([begin, *(moment for moment in moments if moment < when)])
                first, limit = (max(since, begin + time) for time in self.patience(begin, when))
                # A node that stood still at this moment listens for another detection time.
                while limit < when and (stalls := touching(self.history.stalls, first, limit)):
                    least, most = self.detection(begin, when)
                    first, limit = stalls[0][1] + least, max(limit, stalls[-1][1] + most)
                if when > limit + SLACK_NS:
                    yield f"still left at {when}, but overdue at {limit}: {event}"
                    break
