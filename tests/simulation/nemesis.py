# SPDX-License-Identifier: GPL-2.0
#
# What happens to a cluster. A seed gives a list of operations, each with the moment when
# it begins and how long it lasts, in ms. world.py does them, oracle.py judges the result.

import random

# In units of a detection time, K x T
QUIET, EPISODE, GAP = 2, 40, 4
LONG, LATE = 6, 3
# Meanwhile, the services of two nodes change so often.
CHANGES, STATES = 24, ("none", "up", "frozen", "exited", "stopped", "maintenance")
# The settings of a peer that nobody has set
DEFAULTS = {"device_return_us": 3 * 10**6, "return_within_us": 600 * 10**6}
# Every so many seeds wait up to 71 minutes for the clock in the beats to wrap. That costs more
# than the rest of the seed.
WRAPS = 25


class Plan:
    """What a seed does to a cluster of these names. Seed 0 does each kind once, in turn. With
    an odd seed the nodes have two networks, and most cuts are in one of them."""

    def __init__(self, seed, names):
        rng = random.Random(seed)
        self.seed, self.names, self.networks = seed, names, 1 + seed % 2
        self.interval_ms = rng.choice((10, 20, 50))
        self.wraps = seed % WRAPS == 0
        # What the paths name. The node's own address puts it behind a filter that admits no
        # other source. A node behind NAT has a foreign one.
        self.family = rng.choice((4, 6))
        self.device = rng.choice(("ifname", "ifname", "ifindex", None))
        self.local = rng.choice(("own", "own", "foreign", None))
        # When a delay shrinks, the queue drains in order, or later packets overtake it.
        self.fifo = seed % 3 > 0
        kinds = (rng.sample(sorted(KINDS.keys() - CHANGING), rng.randint(2, 4)) +
                 rng.sample(sorted(CHANGING), rng.randint(2, 4))) if seed else sorted(KINDS)
        # a lossy path must not lose K beats in a row by chance
        self.multiplier = 7 if any(k in LOSSY for k in kinds) else 3
        self.unit_ms = self.interval_ms * self.multiplier
        self.settings = {"interval_us": self.interval_ms * 1000, "multiplier": self.multiplier}
        if rng.random() < 0.7:
            self.settings.update(patience(rng, self)["settings"])
        self.operations = []
        if not seed:
            for i, kind in enumerate(kinds):
                self.add(rng, kind, (QUIET + 2 * LONG * i) * self.unit_ms, LONG * self.unit_ms)
            self.add_outage(rng, (QUIET + 2 * LONG * len(kinds)) * self.unit_ms)
            return
        at = free = QUIET * self.unit_ms
        while at < EPISODE * self.unit_ms:
            kind = rng.choice(kinds)
            span = round(self.unit_ms * rng.choice((0.1, 0.4, 0.9, 3, LONG)) *
                         rng.uniform(0.5, 1))
            if kind in ALONE:
                at = max(at, free)
                free = at + span + self.unit_ms * (1 + LATE * (kind == "late"))
            self.add(rng, kind, at, span)
            at += self.unit_ms * rng.uniform(0.1, GAP)
        for node in rng.choices(rng.sample(names, 2), k=CHANGES):
            self.operations.append({"at": rng.uniform(0, at), "op": "service", "node": node,
                                    "which": rng.randrange(3), "state": rng.choice(STATES)})
        if rng.random() < 0.25:
            self.add_outage(rng, at + rng.uniform(0, LONG) * self.unit_ms)

    def add(self, rng, kind, at, span):
        operation = {"at": round(at), "op": kind, "for": span, **KINDS[kind](rng, self)}
        if self.networks == 2 and kind not in ALONE:
            operation["networks"] = rng.choice(((0,), (1,), (0, 1)))
        self.operations.append(operation)
        if kind == "hurry":
            self.operations.append({
                "at": round(at + span + self.interval_ms * rng.uniform(0.2, 2)), "op": "cut",
                "for": 3 * self.unit_ms, "pairs": operation["pairs"][:rng.randint(1, 2)]})

    def add_outage(self, rng, at):
        """One node is cut off for minutes. Beats are what costs, so all are slow meanwhile."""
        span, node = rng.randrange(60_000, 300_000), rng.choice(self.names)
        for slow_ms, near in ((200, True), (5000, False)):
            self.operations.append({
                "at": at, "op": "set", "for": span + 4000,
                "pairs": [pair for pair in self.pairs() if (node in pair) == near],
                "settings": {"interval_us": slow_ms * 1000}})
        pairs = [pair for pair in self.pairs() if node in pair]
        how = rng.choice(({"op": "cut", "pairs": pairs},
                          {"op": "cut", "pairs": [pair for pair in pairs if pair[0] == node]},
                          {"op": "fault", "fault": rng.choice(("down", "delete", "move"))},
                          {"op": "fault", "fault": rng.choice(("carrier", "withdraw"))}))
        self.operations += [
            {"at": at + 1000, "for": span, "node": node, "networks": range(self.networks), **how},
            {"at": at + span + 4000 + self.interval_ms, "for": 3 * self.unit_ms, "op": "cut",
             **isolate(rng, self)}]

    def peers_of(self, name):
        return peers_of(self.names, name)

    def pairs(self):
        return [(name, peer) for name in self.names for peer in self.peers_of(name)]


def peers_of(names, name):
    """Each node watches its neighbours up to two places further on a circle."""
    n, i = len(names), names.index(name)
    return sorted({names[(i + d) % n] for d in range(-2, 3) if d % n})


def halves(rng, plan):
    names = rng.sample(plan.names, len(plan.names))
    cut = rng.randrange(1, len(names))
    return names[:cut], names[cut:]


def both_ways(left, right):
    return [pair for a in left for b in right for pair in ((a, b), (b, a))]


def partition(rng, plan):
    """Two groups do not hear each other."""
    return {"pairs": both_ways(*halves(rng, plan))}


def bridge(rng, plan):
    """The same, but one node still hears both groups, and both hear it."""
    left, right = halves(rng, plan)
    return {"pairs": both_ways(left[1:], right)}


def ring(_rng, plan):
    """Every node hears only two neighbours."""
    names, n = plan.names, len(plan.names)
    far = [(i, j) for i in range(n) for j in range(n)
           if (i - j) % n not in (0, 1, n - 1)]
    return {"pairs": [(names[i], names[j]) for i, j in far]}


def one_way(rng, plan):
    """One node does not hear a neighbour."""
    i = rng.randrange(len(plan.names))
    return {"pairs": [(plan.names[i - 1], plan.names[i])]}


def mute(rng, plan):
    """Nobody hears one of the nodes."""
    one = rng.choice(plan.names)
    return {"pairs": [(one, other) for other in plan.names if other != one]}


def deaf(rng, plan):
    """One node hears nobody."""
    return {"pairs": [pair[::-1] for pair in mute(rng, plan)["pairs"]]}


def isolate(rng, plan):
    """One node is alone."""
    one = rng.choice(plan.names)
    return {"pairs": both_ways([one], [n for n in plan.names if n != one])}


def lossy(netem):
    """The way out of one node does this to its packets. Delays stay below T / 4."""
    def kind(rng, plan):
        quarter_us = plan.interval_ms * 250
        return {"as": "netem", "node": rng.choice(plan.names),
                "netem": netem(rng.choice((0.1, 1)), rng.randrange(quarter_us // 2, quarter_us),
                               quarter_us)}
    return kind


def stall(_rng, _plan):
    """The machine, and so every node, stands still."""
    return {}


def storm(rng, plan):
    """The machine stands still again and again, while nobody hears one of the nodes."""
    return {**mute(rng, plan), "pause": plan.interval_ms * 0.8,
            "stalls": [round(plan.interval_ms * rng.uniform(0.6, 3)) for _ in range(26)]}


def crash(rng, plan):
    """One node vanishes without a word, and comes back in a new life."""
    return isolate(rng, plan)


def restart(rng, plan):
    """One node leaves with a goodbye, and comes back in a new life."""
    return {"node": rng.choice(plan.names)}


def step(rng, _plan):
    """The clock of the day is set."""
    return {"seconds": rng.randrange(-86400, 86400)}


def disable(rng, plan):
    """An operator disables a peer of one node for a while."""
    pair = rng.choice(plan.pairs())
    return {"pairs": [pair, pair[::-1]]}


def retime(rng, plan):
    """For a while, one node has another interval for one of its peers."""
    return {"as": "set", "pairs": [rng.choice(plan.pairs())],
            "settings": {"interval_us": plan.interval_ms * 1000 * rng.choice((2, 10, 50))}}


def roll(_rng, _plan):
    """All nodes get a new key, then sign with it, then forget the old one."""
    return {}


def hurry(rng, plan):
    """Two nodes are slow, and get the short interval back together. A cut follows at once."""
    return {**retime(rng, plan), **disable(rng, plan)}


def multiply(rng, plan):
    """For a while, one node waits for more beats of its peers."""
    node = rng.choice(plan.names)
    return {"as": "set", "pairs": [(node, peer) for peer in plan.peers_of(node)],
            "settings": {"multiplier": plan.multiplier + rng.randint(1, 5)}}


def patience(rng, plan):
    """For a while, one node gives the devices of its peers another time to return."""
    key = rng.choice(("device_return_us", "device_return_us", "return_within_us"))
    return {**multiply(rng, plan),
            "settings": {key: round(plan.unit_ms * rng.choice((0.5, 1.5, 3))) * 1000}}


def fault(*names):
    """One of these faults of faults.py, on one node"""
    def kind(rng, plan):
        return {"as": "fault", "fault": rng.choice(names), "node": rng.choice(plan.names),
                "which": rng.random()}
    return kind


def late(rng, plan):
    """One node restarts, and its devices come later than hb."""
    return {**restart(rng, plan), "wait_ms": plan.unit_ms * rng.uniform(0, LATE)}


def floating(rng, plan):
    """One node gets another address, which routing prefers as the source."""
    return {"node": rng.choice(plan.names), "for": round(plan.unit_ms * rng.uniform(2, 15))}


def lag(rng, plan):
    """The packets to some nodes wait in a queue, for up to three detection times."""
    delay_ms = round(plan.unit_ms * rng.choice((0.3, 0.8, 1.5, 3)) * rng.uniform(0.7, 1))
    return {"nodes": rng.sample(plan.names, rng.choice((1, 2, len(plan.names)))),
            "delay_ms": delay_ms,
            "for": round(delay_ms * rng.uniform(1, 8) + plan.unit_ms * rng.uniform(0, LONG))}


# Devices, addresses, routes, delays and settings that change. Each plan has some of these.
CHANGING = {
    "down": fault("down", "below", "carrier"), "vanish": fault("delete", "replace", "move"),
    "rename": fault("rename", "usurp", "vrf"), "withdraw": fault("withdraw"),
    "route": fault("gateway", "stray", "blackhole", "policy"), "late": late, "float": floating,
    "lag": lag, "hurry": hurry, "multiply": multiply, "patience": patience,
}
KINDS = {
    "partition": partition, "bridge": bridge, "ring": ring, "one-way": one_way,
    "mute": mute, "deaf": deaf, "isolate": isolate,
    "loss": lossy(lambda share, _delay, _most: {"loss": share}),
    "delay": lossy(lambda _share, delay, most: {"delay_us": delay, "jitter_us": most // 12}),
    "duplicate": lossy(lambda *_: {"duplicate": 20}),
    "reorder": lossy(lambda _share, _delay, most: {"delay_us": most // 2, "reorder": 20}),
    "corrupt": lossy(lambda share, _delay, _most: {"corrupt": share}),
    "stall": stall, "storm": storm, "crash": crash, "restart": restart, "step": step,
    "disable": disable, "retime": retime, "roll": roll, **CHANGING,
}
# Not while another of these goes on
ALONE = ("crash", "restart", "late", "disable", "roll")
LOSSY = ("loss", "reorder", "corrupt")
