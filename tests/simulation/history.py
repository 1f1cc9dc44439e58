# SPDX-License-Identifier: GPL-2.0
#
# What really happened to a cluster. The world writes it down, the oracle asks. All times
# are CLOCK_MONOTONIC in ns. A span is a pair of a begin and an end; the end is None while
# the span lasts.

import time

from nemesis import DEFAULTS

MS, S = 10**6, 10**9
NEVER = 2**62
SLACK_NS = 200_000      # beats on their way, and steps of the clock while code runs


def now_ns():
    return time.clock_gettime_ns(time.CLOCK_MONOTONIC)


def touching(spans, begin, end):
    """The spans that share a moment with the time from begin to end."""
    return [(a, b or end) for a, b in spans if a <= end and (b is None or b >= begin)]


def during(changes, begin, end):
    """The values in this time, of a list of (since when, value)."""
    before = [value for since, value in changes if since <= begin][-1:]
    return before + [value for since, value in changes if begin < since <= end]


class Trouble:
    """An operation that may keep packets from their receivers, from `begin` to `end`. It has
    taken effect at `done`. If it is `sure`, no packet passes from then until `undone`. Causes:

    cut      packets get lost
    lag      packets take longer from now on, so for a while none arrives
    carrier  a cable is pulled
    device   a device of `node` goes down, or loses the address that a path sends from
    name     another device of `node` takes the name
    life     a node starts, ends or disables its peer
    """

    def __init__(self, cause, begin, sure, node):
        self.cause, self.sure, self.node = cause, sure, node
        self.begin, self.done, self.undone, self.end = begin, now_ns(), NEVER, NEVER

    def ending(self):
        self.undone = min(self.undone, now_ns())

    def over(self, later_ns=0):
        self.ending()
        self.end = now_ns() + later_ns


class History:
    def __init__(self, plan):
        self.plan = plan
        self.lives = []         # of all nodes
        self.survivors = []     # the lives that lasted until the end
        self.troubles = {}      # (network, sender, receiver): its troubles, in order
        self.stalls = []        # spans in which the machine, and so every node, stood still
        self.shaped = {}        # node: spans of loss or jitter on its way out, in network 0
        self.lags = {}          # (network, receiver): [(since when, delay)]
        self.disabled = {}      # (node, peer): spans in which the node had disabled the peer
        self.settings = {}      # (node, peer): [(since when, all settings of the peer)]
        self.clocks = []        # (since when, CLOCK_REALTIME minus CLOCK_MONOTONIC)

    def set_clock(self):
        self.clocks.append((now_ns(), time.time_ns() - now_ns()))

    def configure(self, node, peer, settings):
        changes = self.settings.setdefault((node, peer), [])
        changes.append((now_ns(), {**changes[-1][1], **settings}) if changes else
                       (0, {**DEFAULTS, **settings}))

    def trouble(self, ways, cause, begin, sure=False, node=None):
        trouble = Trouble(cause, begin, sure, node)
        for way in ways:
            self.troubles.setdefault(way, []).append(trouble)
        return trouble

    def stall(self, begin, end):
        """The queues run empty meanwhile, so afterwards nothing comes out of them for a while."""
        self.stalls.append((begin, end))
        for net, node in self.lags:
            if lag := self.lag_ns(net, node, end, end):
                ways = [(net, peer, node) for peer in self.plan.peers_of(node)]
                trouble = self.trouble(ways, "lag", max(end, begin + lag))
                trouble.done = trouble.undone = trouble.end = end + lag

    def shape(self, node, on):
        """Each change is a span of its own, because it may swallow a packet."""
        spans = self.shaped.setdefault(node, [])
        for span in spans:
            span[1] = span[1] or (None if on else now_ns())
        if on:
            spans.append([now_ns(), None])

    def lag(self, net, receiver, delay_ns):
        """Returns by how much the delay has grown."""
        changes = self.lags.setdefault((net, receiver), [(0, 0)])
        changes.append((now_ns(), delay_ns))
        return delay_ns - changes[-2][1]

    def lag_ns(self, net, receiver, begin, end):
        """The longest delay of a packet that was in the queue in this time. What was due in a
        stall leaves the queue only afterwards."""
        begin = min([begin, *(a for a, _ in touching(self.stalls, begin - SLACK_NS, begin))])
        changes = self.lags.get((net, receiver), [])
        return max((delay for (since, delay), (until, _) in
                    zip(changes, [*changes[1:], (NEVER, 0)])
                    if since <= end and begin <= until + delay), default=0)

    def setting(self, node, peer, key, begin, end):
        return [settings[key] for settings in during(self.settings[node, peer], begin, end)]

    def realtime(self, when):
        return when + during(self.clocks, when, when)[0]

    def stalled_ns(self, begin, end):
        return sum(b - a for a, b in touching(self.stalls, begin, end))

    def lives_of(self, node, begin, end):
        """Those that the node has lived in this time. Each one counts until the next one."""
        lives = [life for life in self.lives if life.node == node and life.begin_ns <= end]
        return [life for life, after in zip(lives, lives[1:] + [None])
                if not after or after.begin_ns >= begin]
