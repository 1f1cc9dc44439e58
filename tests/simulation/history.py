# SPDX-License-Identifier: GPL-2.0
#
# What really happened to a cluster. The world writes it down, the oracle asks. All times
# are CLOCK_MONOTONIC in ns. A span is a pair of a begin and an end; the end is None while
# the span lasts.

import time

MS, S = 10**6, 10**9


def now_ns():
    return time.clock_gettime_ns(time.CLOCK_MONOTONIC)


def touching(spans, begin, end):
    """The spans that share a moment with the time from begin to end."""
    return [(a, b or end) for a, b in spans if a <= end and (b is None or b >= begin)]


class History:
    def __init__(self, plan):
        self.plan = plan
        self.lives = []         # of all nodes
        self.survivors = []     # the lives that lasted until the end
        self.cuts = {}          # (network, sender, receiver): spans without a packet
        self.stalls = []        # spans in which the machine, and so every node, stood still
        self.shaped = {}        # node: spans of loss or delay on its way out, in network 0
        self.disabled = {}      # (node, peer): spans in which the node had disabled the peer
        self.intervals = {}     # (node, peer): the intervals that the node had, in ns
        self.clocks = []        # (since when, CLOCK_REALTIME minus CLOCK_MONOTONIC)

    def set_clock(self):
        self.clocks.append((now_ns(), time.time_ns() - now_ns()))

    def set_interval(self, node, peer, interval_ms):
        self.intervals.setdefault((node, peer), []).append(interval_ms * MS)

    def realtime(self, when):
        return when + [offset for since, offset in self.clocks if since <= when][-1]

    def paces(self, one, other):
        """Every interval that the two have agreed on: the slower side decides."""
        return {max(a, b) for a in self.intervals[one, other]
                for b in self.intervals[other, one]}

    def stalled_ns(self, begin, end):
        return sum(b - a for a, b in touching(self.stalls, begin, end))

    def lives_of(self, node, begin, end):
        """Those that the node has lived in this time. Each one counts until the next one."""
        lives = [life for life in self.lives if life.node == node and life.begin_ns <= end]
        return [life for life, after in zip(lives, lives[1:] + [None])
                if not after or after.begin_ns >= begin]

    def outages(self, net, sender, receiver, begin, end):
        """The cuts in this time. One of two paths is of use again only when it has a session:
        a node asks for it once in an interval, and after 10 s once in a second."""
        spans = touching(self.cuts.get((net, sender, receiver), ()), 0, end)
        if self.plan.networks == 2:
            pace = 4 * max(self.paces(sender, receiver))
            spans = [(a, b + pace + S * (b - a > 10 * S)) for a, b in spans]
        return touching(spans, begin, end)

    def silences(self, sender, receiver):
        """Spans in which no packet arrived over any network."""
        spans = self.cuts.get((0, sender, receiver), ())
        for net in range(1, self.plan.networks):
            both = [(max(a, c), min((end for end in (b, d) if end), default=None))
                    for a, b in spans for c, d in self.cuts.get((net, sender, receiver), ())]
            spans = [(a, b) for a, b in both if b is None or a < b]
        return spans

    def lost_at_most(self, net, sender, receiver, begin, end):
        """How many beats in this time may not have arrived. Beats leave up to 8 % early.
        A change of the path may swallow or delay one. Lossy paths have K = 7."""
        pace = min(self.paces(sender, receiver)) * 0.92
        shaped = touching(self.shaped.get(sender, ()), begin, end) if net == 0 else ()
        return self.plan.multiplier // 2 * len(shaped) + sum(
            1 + (b - a) // pace for a, b in self.outages(net, sender, receiver, begin, end))

    def unheard_at_most(self, one, other, begin, end):
        """The same for the path between two nodes that was the best one: a path works if
        both directions do."""
        return min(max(self.lost_at_most(net, *way, begin, end)
                       for way in ((one, other), (other, one)))
                   for net in range(self.plan.networks))

    def last_heard(self, sender, receiver, when):
        """The bounds of the moment when the last beat before `when` arrived, if the two had
        a session. The earliest one lies in the last time that was long enough for a beat.
        This is for one network."""
        there = touching(self.cuts.get((0, sender, receiver), ()), 0, when)
        back = touching(self.cuts.get((0, receiver, sender), ()), 0, when)
        latest = there[-1][0] if there and there[-1][1] == when else when
        pace, end = max(self.paces(sender, receiver)), latest
        for a, b in sorted(there + back, key=lambda span: span[1], reverse=True) + [(0, 0)]:
            beats = self.plan.multiplier if touching(
                self.shaped.get(sender, ()), b, end) else 2.5
            need = beats * pace + self.stalled_ns(b, end)
            if end - b > need:
                break
            end = min(end, a)
        return end - need, latest
