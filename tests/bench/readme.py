# SPDX-License-Identifier: GPL-2.0
#
# The figures of the README, in Markdown. The function NAME writes what stands between these lines:
#
#   <!-- figures NAME: make bench writes this part -->
#   <!-- end of figures -->

import json

import chart
import kube_tables
import route_tables
import tables
from figures import per_minute
from layout import paragraph, span


def versions(figures):
    """Of the parts that have been read"""
    return " and ".join(sorted({header["version"].partition(",")[0]
                                for header in figures.used.values()}))


def deadline(figures):
    deaths, late_us = tables.lateness(figures)
    yield paragraph(
        "A node counts as dead after 1 s of silence, or after a deadline that you set in "
        f"microseconds. With 30 ms, the kernel reported {deaths:,} deaths a median of "
        f"{late_us:.1f} µs after the deadline. That is in "
        "[virtual time](Documentation/benchmarks.rst#method), where the clock counts the "
        "instructions of an emulated CPU. In real time on emulated CPUs, a program had the report "
        f"after a median of {figures.median_ms('hb'):.1f} ms of silence.")


def trials(seconds):
    """All of them, so that nobody takes one trial for a typical result"""
    scale, unit = (1000, "ms") if max(seconds) < 0.1 else (1, "s")
    times = [each * scale for each in seconds]
    return (f"**{span(times, 0 if min(times) >= 10 else 1)} {unit}** in {len(times)} "
            f"trial{'s' * (len(times) > 1)}")


def address(figures):
    def outages(tool, interval_ms=None, short=False):
        record, = (each for each in route_tables.records(figures, "address-times", "power")
                   if (each["tool"], each["interval_ms"], each["short"]) ==
                   (tool, interval_ms, short))
        return trials([each / 1000 for each in record["ms"]])

    return ("move a [floating address](Documentation/address.rst) after a loss of power",
            f"keepalived with priority 253, at its default of 1 s x 3: {outages('keepalived')}. "
            f"At 10 ms x 3: {outages('keepalived', 10)}. It has no quorum against split brain.",
            f"At the default of 100 ms x 10: {outages('hb')}. "
            f"At 10 ms x 3 with `LeaseTime=30ms`: {outages('hb', 10, True)}.")


def patroni(figures):
    def failovers(part):
        every = map(json.loads, figures.matches(part, r"^# (\{.*)"))
        return trials([each["seconds"] for each in every])

    return ("[fail over Patroni](Documentation/patroni.rst), until the new primary takes a write. "
            "In every third trial, etcd's leader fails too.",
            f"With Patroni's shortest `ttl` of 20 s: {failovers('patroni-real-plain')}.",
            f"At 20 ms x 5 with `LeaseTime=300ms`: {failovers('patroni-real')}.")


def kubernetes(figures):
    plain, with_hb = (trials(kube_tables.seconds(figures, "client", hb)) for hb in (False, True))
    return ("stop one Service's new connections to a dead worker of "
            "[Kubernetes](Documentation/kubernetes.rst)",
            f"With a grace period of 20 s instead of 50 s: {plain}.",
            f"At 100 ms x 10: {with_hb}.")


def bfd(figures):
    def resets(kind):
        found = route_tables.trials_with_hogs(figures, kind)
        counts = [each["resets"] for each in found]
        return (f"**{span(counts) if any(counts) else 'no'} BGP resets** in each of {len(found)} "
                f"trials of {found[0]['seconds']} s")

    return ("keep [BFD](Documentation/bfd.rst) with routers up, while loops at the highest "
            "real-time priority occupy all CPUs",
            f"FRR's own BFD at 10 ms x 3, with its package's nice value of -5: {resets('frr')}.",
            f"[FRR with hb](Documentation/frr.rst) at 10 ms x 3: {resets('hb')}.")


def uses(figures):
    rows = (("use hb to", "without hb", "with hb"), ("---",) * 3,
            *(row(figures) for row in (address, patroni, kubernetes, bfd)))
    yield paragraph("These are [measurements](Documentation/benchmarks.rst) of hb "
                    f"{versions(figures)} in virtual machines. \"10 ms x 3\" means a heartbeat "
                    "every 10 ms, and a death after three missing ones.")
    yield "\n".join(f"| {' | '.join(row)} |" for row in rows)


def false_alarms(figures):
    def rivals(load, *priorities):
        return [figures.false_alarms(name, load, realtime) for name in chart.DETECTORS
                if name != "hb" for realtime in priorities]

    def words(counts):
        return span(counts) if any(counts) else "none"

    own = figures.records("idle", "loads", detector="hb")
    false = sum(record["false"] for record in own)
    busy = [*rivals("cfs", False), per_minute(figures.one("nice", detector="frr-nice", load="cfs"))]
    prioritised = [*rivals("cfs", True), *rivals("fifo-all", True)]
    yield ("![False alarms per minute of hb, BIRD, FRR and keepalived, under four loads and with "
           "two priorities](Documentation/false-alarms.svg)")
    yield paragraph(
        "A process that waits for a CPU sends its heartbeats late, so its node looks dead. At 10 "
        f"ms x 3, hb {versions(figures)} raised {false or 'no'} such false alarms under {len(own)} "
        "loads of a minute each. In a minute, the BFD of BIRD, FRR and keepalived raised "
        f"{words(rivals('idle', False, True))} when idle, and {words(busy)} next to busy "
        f"processes. With a real-time priority they raised at most {max(prioritised)} there "
        "or next to real-time loops, so try `chrt` first.")


PARTS = {"deadline": deadline, "uses": uses, "false_alarms": false_alarms}
