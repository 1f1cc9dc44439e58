# SPDX-License-Identifier: GPL-2.0
#
# The figures of the README, in Markdown. The function NAME writes what stands between these lines:
#
#   <!-- figures NAME: make bench writes this part -->
#   <!-- end of figures -->

import statistics
from collections.abc import Iterator

import tables
from figures import Figures
from layout import paragraph

PAGES = "Documentation/benchmarks"
# A phone must not break a figure into two lines.
BLANK = "\N{NO-BREAK SPACE}"


def duration(ms: float) -> str:
    if ms >= 1000:
        return f"{ms / 1000:.1f}".removesuffix(".0") + f"{BLANK}s"
    return f"{ms:.0f}{BLANK}ms"


def scale(figures: Figures) -> Iterator[str]:
    cost = figures.one("counted", detector="hb", cpus=1)["per_beat"]
    most = max(figures.records("monitor"), key=lambda run: run["peers"])
    yield paragraph(
        f"A heartbeat [costs]({PAGES}/cost.rst) about {round(cost, -3):,} instructions. A monitor "
        f"with one CPU has watched {most['peers']:,} simulated peers, at an interval of "
        f"{duration(most['interval_ms'])}.")


def outage(figures: Figures, tool: str, interval_ms: int | None = None, short: bool = False) -> str:
    record, = (each for each in figures.comments("address-times", "power")
               if (each["tool"], each["interval_ms"], each["short"]) == (tool, interval_ms, short))
    return duration(statistics.mean(record["ms"]))


def incidents(times: dict[str, list[float]], above_ms: int = 0) -> int:
    return sum(ms > above_ms for kind in times.values() for ms in kind)


def address(figures: Figures) -> Iterator[str]:
    own, other = (next(each for each in figures.comments("address-faults", "faults")
                       if each["tool"] == tool) for tool in ("hb", "keepalived"))
    total = sum(count for count, _ in own["kinds"].values())
    rows = (
        (f"[Measured]({PAGES}/address.rst) with a virtual clock", "hb", "keepalived"),
        ("---", "---", "---"),
        ("Mean outage after a power loss, default interval",
         outage(figures, "hb"), outage(figures, "keepalived")),
        (f"The same with a 30{BLANK}ms timeout and lease",
         outage(figures, "hb", 10, short=True), outage(figures, "keepalived", 10)),
        (f"Of {total:,} faults with those times: two nodes answered",
         incidents(own["two_ms"]), incidents(other["two_ms"])),
        ("Of the same faults: nobody answered for over a second",
         incidents(own["nobody_ms"], 1000), incidents(other["nobody_ms"], 1000)))
    yield "\n".join(f"| {words} | {with_hb} | {without} |" for words, with_hb, without in rows)
    yield paragraph("hb would rather have no node answer than two. The faults include neither "
                    "[one paused VM](#limits) nor a stopped keepalived.")


def verdict(figures: Figures, detector: str) -> str:
    """The median from the last heartbeat to the kernel's verdict, without load"""
    deaths = tables.true_deaths(figures.one("deaths", detector=detector, load="idle"))
    return duration(statistics.median(decided / 1e6 for _, decided in deaths if decided))


def precision(figures: Figures) -> Iterator[str]:
    _, late_us = tables.lateness(figures)
    yield "\n".join(paragraph(text, "  ") for text in (
        "- **In virtual time,** where the clock counts instructions and nothing stalls, the kernel "
        f"reports a death a median of [{late_us:.1f}{BLANK}µs]({PAGES}/detectors.rst"
        "#from-the-timeout-to-the-report) after the timeout.",
        "- **In real time,** on an emulator that often stalls, the kernel took a median of "
        f"[{verdict(figures, 'hb')}]({PAGES}/detectors.rst#detection-time) for a 30{BLANK}ms "
        f"timeout, and {verdict(figures, 'hb1')} for a 3{BLANK}ms timeout.",
        "- **After a stall, hb deliberately waits longer** to avoid false alarms: [up to 11 times "
        "the timeout](Documentation/tuning.rst#virtual-machines-that-pause), plus the stalls of "
        "its own machine."))


PARTS = {"scale": scale, "address": address, "precision": precision}
