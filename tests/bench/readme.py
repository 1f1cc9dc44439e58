# SPDX-License-Identifier: GPL-2.0
#
# The figures of the README, in Markdown. The function NAME writes what stands between these lines:
#
#   <!-- figures NAME: make bench writes this part -->
#   <!-- end of figures -->

import json

import guest_tables
import kube_tables
import route_tables
import tables
from figures import NAMES
from layout import paragraph, span

PAGES = "Documentation/benchmarks"
# A phone must not break a figure into two lines.
DASH, BLANK = "\N{EN DASH}\N{WORD JOINER}", "\N{NO-BREAK SPACE}"


def versions(figures):
    """Of the parts that have been read"""
    return " and ".join(sorted({header["version"].partition(",")[0]
                                for header in figures.used.values()}))


def trials(seconds):
    """All of them, so that nobody takes one trial for a typical result"""
    scale, unit = (1000, "ms") if max(seconds) < 0.1 else (1, "s")
    times = [each * scale for each in seconds]
    return f"{span(times, 0 if min(times) >= 10 else 1).replace(' to ', DASH)}{BLANK}{unit}"


def row(words, plain, with_hb, show=trials):
    """The better side is bold, unless the ranges overlap."""
    cells = [f"**{show(own)}**" if max(own) < min(other) else show(own)
             for own, other in ((plain, with_hb), (with_hb, plain))]
    return f"| {words} | {' | '.join(cells)} |"


def faults(figures, tool):
    """For each kind of fault, how many there were, and in how many two nodes answered"""
    record, = (each for each in route_tables.records(figures, "address-faults", "faults")
               if each["tool"] == tool)
    return record["kinds"]


def outages(figures, tool, interval_ms=None, short=False):
    record, = (each for each in route_tables.records(figures, "address-times", "power")
               if (each["tool"], each["interval_ms"], each["short"]) == (tool, interval_ms, short))
    return [each / 1000 for each in record["ms"]]


def failovers(figures, part):
    return [json.loads(each)["seconds"] for each in figures.matches(part, r"^# (\{.*)")]


def uses(figures):
    plain, own = faults(figures, "keepalived"), faults(figures, "hb")
    total = sum(count for count, _ in own.values())
    by_daemon = sum(split for kind, (_, split) in plain.items() if kind.endswith("daemon"))
    yield "\n".join((
        "| | without hb | with hb |", "|---|---|---|",
        row(f"[Split brain]({PAGES}/address.rst#do-two-nodes-ever-answer) in {total:,} faults",
            *([sum(split for _, split in each.values())] for each in (plain, own)), span),
        row(f"[A virtual IP moves]({PAGES}/address.rst#how-long-the-client-waits), by default",
            outages(figures, "keepalived"), outages(figures, "hb")),
        row("The same, with 10 ms heartbeats", outages(figures, "keepalived", 10),
            outages(figures, "hb", 10, True)),
        row(f"[Patroni takes writes again]({PAGES}/failover.rst#patroni)",
            failovers(figures, "patroni-real-plain"), failovers(figures, "patroni-real")),
        row(f"[Kubernetes stops using a dead node]({PAGES}/kubernetes.rst)",
            *(kube_tables.seconds(figures, "client", hb) for hb in (False, True)))))
    yield paragraph(
        f"Each time is the range of at least ten trials of hb {versions(figures)} in virtual "
        "machines. The IP is compared with keepalived at the priority 253, and "
        f"{by_daemon} of its split brains came from stopping or killing its daemon. The faults and "
        "the third row have 10 ms heartbeats and `LeaseTime=30ms`. Patroni has its shortest `ttl` "
        "of 20 s against `LeaseTime=300ms`, and etcd's leader fails too in every third trial. "
        "Kubernetes has a grace period of 20 s instead of 50 s, and simulated kubelets.")


def against_the_best(figures, host):
    """The best of the others is the one with the shortest median."""
    own = guest_tables.median_and_longest(figures, host, "hb")
    other, name = min((guest_tables.median_and_longest(figures, host, name), NAMES[name])
                      for name in guest_tables.DETECTORS if name != "hb")
    return (f"hb took a median of {own[0]} ms (at most {own[1]}), and {name}, the best of the "
            f"others, {other[0]} ms ({other[1]})")


def kernel(figures):
    deaths, late_us = tables.lateness(figures)
    yield "\n".join(paragraph(text, "  ") for text in (
        "- **Timers are exact.** The interval can be as short as 100 µs. On an emulated CPU with "
        f"an exact clock, the kernel reported {deaths:,} deaths a median of "
        f"[{late_us:.1f}{BLANK}µs]({PAGES}/detectors.rst#from-the-timeout-to-the-report) after "
        "their deadline.",
        "- **hb listens longer after its own machine has stalled.** That avoids false alarms, but "
        "is not always faster. In one run between two emulated guests, each detector got its "
        "shortest timeout without a false alarm, and the others a real-time priority. For a real "
        "failure on a quiet host, "
        f"{against_the_best(figures, 'quiet')}. On an overloaded host, "
        f"{against_the_best(figures, 'overloaded')}."))
    yield ("[![False alarms against the measured detection time of hb, BIRD, FRR and keepalived, "
           f"on a quiet and on an overloaded host](Documentation/false-alarms.svg)]({PAGES}/"
           "guests.rst)")


PARTS = {"uses": uses, "kernel": kernel}
