# SPDX-License-Identifier: GPL-2.0
#
# What happens to a cluster. A seed gives a list of operations, each with the moment when
# it begins and how long it lasts, in ms. world.py does them, oracle.py judges the result.

import random

# In units of a detection time, K x T
QUIET, EPISODE, GAP = 2, 40, 4
LONG = 6
# Meanwhile, the services of two nodes change so often.
CHANGES, STATES = 24, ("none", "up", "frozen", "exited", "stopped", "maintenance")


class Plan:
    """What a seed does to a cluster of these names. Seed 0 does each kind once, in turn. With
    an odd seed the nodes have two networks, and most cuts are in one of them."""

    def __init__(self, seed, names):
        rng = random.Random(seed)
        self.seed, self.names, self.networks = seed, names, 1 + seed % 2
        self.interval_ms = rng.choice((10, 20, 50))
        kinds = rng.sample(sorted(KINDS), rng.randint(2, 5)) if seed else sorted(KINDS)
        # a lossy path must not lose K beats in a row by chance
        self.multiplier = 7 if any(k in LOSSY for k in kinds) else 3
        self.unit_ms = self.interval_ms * self.multiplier
        self.operations = []
        if not seed:
            for i, kind in enumerate(kinds):
                self.add(rng, kind, (QUIET + 2 * LONG * i) * self.unit_ms, LONG * self.unit_ms)
            return
        at = free = QUIET * self.unit_ms
        while at < EPISODE * self.unit_ms:
            kind = rng.choice(kinds)
            span = round(self.unit_ms * rng.choice((0.1, 0.4, 0.9, 3, LONG)) *
                         rng.uniform(0.5, 1))
            if kind in ALONE:
                at = max(at, free)
                free = at + span + self.unit_ms
            self.add(rng, kind, at, span)
            at += self.unit_ms * rng.uniform(0.1, GAP)
        for node in rng.choices(rng.sample(names, 2), k=CHANGES):
            self.operations.append({"at": rng.uniform(0, at), "op": "service", "node": node,
                                    "which": rng.randrange(3), "state": rng.choice(STATES)})

    def add(self, rng, kind, at, span):
        operation = {"at": round(at), "op": kind, "for": span, **KINDS[kind](rng, self)}
        if self.networks == 2 and kind not in ALONE:
            operation["networks"] = rng.choice(((0,), (1,), (0, 1)))
        self.operations.append(operation)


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


def lossy(words):
    """The way out of one node does this to its packets. Delays stay below T / 4."""
    def kind(rng, plan):
        quarter_us = plan.interval_ms * 250
        return {"node": rng.choice(plan.names),
                "netem": words.format(share=rng.choice((0.1, 1)),
                                      delay=rng.randrange(quarter_us // 2, quarter_us),
                                      jitter=quarter_us // 2, little=quarter_us // 12)}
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
    return {"node": rng.choice(plan.names), "which": rng.random()}


def retime(rng, plan):
    """For a while, one node has another interval for one of its peers."""
    return {**disable(rng, plan), "interval_ms": plan.interval_ms * rng.choice((2, 10, 50))}


def roll(_rng, _plan):
    """All nodes get a new key, then sign with it, then forget the old one."""
    return {}


KINDS = {
    "partition": partition, "bridge": bridge, "ring": ring, "one-way": one_way,
    "mute": mute, "deaf": deaf, "isolate": isolate,
    "loss": lossy("loss {share}%"),
    "delay": lossy("delay {delay}us {little}us"),
    "duplicate": lossy("duplicate 20%"),
    "reorder": lossy("delay {jitter}us reorder 20%"),
    "corrupt": lossy("corrupt {share}%"),
    "stall": stall, "storm": storm, "crash": crash, "restart": restart, "step": step,
    "disable": disable, "retime": retime, "roll": roll,
}
# Not while another of these goes on
ALONE = ("crash", "restart", "disable", "retime", "roll")
LOSSY = ("loss", "reorder", "corrupt")
