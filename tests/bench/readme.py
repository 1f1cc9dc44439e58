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
    """Of the parts that have been read, and in which hb has run"""
    return " and ".join(sorted({header["version"].partition(",")[0]
                                for part, header in figures.used.items()
                                if not part.endswith(("-rivals", "-plain"))}))


def trials(seconds):
    """All of them, so that nobody takes one trial for a typical result"""
    scale, unit = (1000, "ms") if max(seconds) < 0.1 else (1, "s")
    times = [each * scale for each in seconds]
    return f"{span(times, 0 if min(times) >= 10 else 1).replace(' to ', DASH)}{BLANK}{unit}"


def row(words, with_hb, rival):
    return f"| {words} | {with_hb} | {rival} |"


def race(words, with_hb, settings, plain, rival):
    """The faster side is bold, unless the ranges overlap."""
    own, other = (f"**{trials(own)}**" if max(own) < min(other) else trials(own)
                  for own, other in ((with_hb, plain), (plain, with_hb)))
    return row(words, f"{own} {settings}", f"{other} for {rival}")


def outages(figures, tool, interval_ms=None, short=False):
    record, = (each for each in route_tables.records(figures, "address-times", "power")
               if (each["tool"], each["interval_ms"], each["short"]) == (tool, interval_ms, short))
    return [each / 1000 for each in record["ms"]]


def failovers(figures, part):
    return [json.loads(each)["seconds"] for each in figures.matches(part, r"^# (\{.*)")]


def heartbeats(figures):
    def cost(name):
        return f"{figures.one('cost', 'cost-rivals', detector=name)['per_beat']:,}"

    def kill(name, digits):
        median, = figures.matches("services", rf"^# {name}, SIGKILL: .* median (\S+) ms")
        return f"{float(median):.{digits}f}{BLANK}ms"

    yield row(f"[Instructions for a heartbeat]({PAGES}/cost.rst), sent and received",
              f"{cost('hb')} at 10{BLANK}ms, signed",
              f"{cost('tipc')} for TIPC with a tolerance of 50{BLANK}ms. For BFD at 10{BLANK}ms, "
              f"{cost('kalived')} in keepalived, {cost('bird')} in BIRD and {cost('frr')} in FRR. "
              "All unsigned.")
    yield row(f"[Another node knows of a killed process]({PAGES}/services.rst) (alpha)",
              f"{kill('hb', 2)}, in its kernel, unsigned",
              f"{kill('keepalive', 1)} for a TCP connection, and {kill('zookeeper', 0)} for "
              "ZooKeeper with `tickTime=10`, both in user space")


def incidents(record, key, above_ms=0):
    times = [ms for kind in record[key].values() for ms in kind if ms > above_ms]
    if not times:
        return "never,"
    return f"{len(times):,} time{'s' * (len(times) > 1)}, for up to {trials([max(times) / 1000])},"


def faults(figures):
    own, plain = (next(each for each in route_tables.records(figures, "address-faults", "faults")
                       if each["tool"] == tool) for tool in ("hb", "keepalived"))
    total = sum(count for count, _ in own["kinds"].values())
    yield row(f"Two nodes answer for a virtual IP, in [the same {total:,} faults]({PAGES}/"
              "address.rst#do-two-nodes-ever-answer)",
              f"{incidents(own, 'two_ms')} with 10{BLANK}ms heartbeats and a `LeaseTime` of "
              f"30{BLANK}ms",
              f"{incidents(plain, 'two_ms')} with keepalived at 10{BLANK}ms and `priority 253`, "
              "the fastest for a standby")
    yield row("Nobody answers for over a second, in these faults",
              f"{incidents(own, 'nobody_ms', 1000)} because hb prefers no holder to two",
              f"{incidents(plain, 'nobody_ms', 1000)} with the same keepalived")


def addresses(figures):
    yield race(f"[A virtual IP moves]({PAGES}/address.rst#how-long-the-client-waits) after a loss "
               "of power", outages(figures, "hb"), "by default", outages(figures, "keepalived"),
               "keepalived with its default interval and `priority 253`")
    yield race(f"The same, with 10{BLANK}ms heartbeats", outages(figures, "hb", 10, True),
               f"with a `LeaseTime` of 30{BLANK}ms", outages(figures, "keepalived", 10),
               "keepalived with `priority 253`")


def applications(figures):
    yield race(f"[Patroni takes writes again]({PAGES}/failover.rst#patroni) (alpha)",
               failovers(figures, "patroni-first"),
               "with the guide's first recipe, and etcd elsewhere",
               failovers(figures, "patroni-plain"), "Patroni with its defaults")
    yield race("The same at their fastest, and etcd's leader fails too in every third trial",
               failovers(figures, "patroni-real"), f"with a `LeaseTime` of 300{BLANK}ms",
               failovers(figures, "patroni-real-plain"), "Patroni with `ttl: 20`")
    yield race(f"[Kubernetes stops using a dead node]({PAGES}/kubernetes.rst), with simulated "
               "kubelets (alpha)", kube_tables.seconds(figures, "client", True), "by default",
               kube_tables.seconds(figures, "client", False),
               f"Kubernetes with a grace period of 20{BLANK}s instead of 50{BLANK}s")


def uses(figures):
    yield "\n".join(("| | hb | rival |", "|---|---|---|", *heartbeats(figures),
                     *faults(figures), *addresses(figures), *applications(figures)))
    yield paragraph(
        f"All figures come from virtual machines with hb {versions(figures)}, and each link has "
        "the method. The faults are short and lasting cuts, one-way losses, restarts, pauses of "
        "all nodes and failures of the witness, but neither a stop of keepalived's daemon nor [the "
        "pause of a single server](Documentation/address.rst#when-two-nodes-can-still-answer), "
        "after which hb can answer twice.")


def false_alarms(figures, part, detector):
    """Their number under each load"""
    return [each["false"] for each in figures.records(part, detector=detector)
            if each["load"] != "idle"]


def against_the_best(figures, host):
    """The best of the others is the one with the shortest median."""
    own = guest_tables.median_and_longest(figures, host, "hb")
    other, name = min((guest_tables.median_and_longest(figures, host, name), NAMES[name])
                      for name in guest_tables.detectors(figures, host) if name != "hb")
    return (f"hb took a median of {own[0]}{BLANK}ms (at most {own[1]}), and {name} "
            f"{other[0]}{BLANK}ms ({other[1]})")


def kernel(figures):
    deaths, late_us = tables.lateness(figures)
    own, bird, frr = (false_alarms(figures, "loads", name) for name in ("hb", "bird", "frr"))
    urgent_bird, urgent_frr = (false_alarms(figures, "realtime", name) for name in ("bird", "frr"))
    yield "\n".join(paragraph(text, "  ") for text in (
        "- **Timers are exact.** The interval can be as short as 100 µs. On an emulated CPU with "
        f"an exact clock, the kernel reported {deaths:,} deaths a median of "
        f"[{late_us:.1f}{BLANK}µs]({PAGES}/detectors.rst#from-the-timeout-to-the-report) after "
        "their deadline.",
        f"- **Load seldom misleads hb.** With a timeout of 30{BLANK}ms, hb had [false alarms]"
        f"({PAGES}/detectors.rst#false-alarms) under {sum(map(bool, own))} of {len(own)} kinds of "
        f"load, BIRD under {sum(map(bool, bird))}, and FRR under {sum(map(bool, frr))}. With a "
        f"real-time priority, BIRD had only {sum(urgent_bird)} false alarms in {len(urgent_bird)} "
        f"of these loads, and FRR {sum(urgent_frr)}.",
        "- **hb adapts its wait to stalls.** "
        f"[Between two guests]({PAGES}/guests.rst), each detector got its shortest timeout "
        "without a false alarm, and the others a real-time priority. Only the best rival is "
        "named here. For a real failure on a quiet host, "
        f"{against_the_best(figures, 'quiet')}. On an overloaded host, "
        f"{against_the_best(figures, 'overloaded')}. If only the peer is starved, "
        f"{against_the_best(figures, 'starved')}. The members of a group have [a simpler "
        "rule](Documentation/tuning.rst#virtual-machines-that-pause)."))


PARTS = {"uses": uses, "kernel": kernel}
