# SPDX-License-Identifier: GPL-2.0
#
# The figures of the README, in Markdown. The function NAME writes what stands between these lines:
#
#   <!-- figures NAME: make bench writes this part -->
#   <!-- end of figures -->

import statistics
from collections.abc import Iterator

import precision_tables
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


def precision(figures: Figures) -> Iterator[str]:
    usual = figures.one("precision", detector="usual", interval_ms=100, load="idle")
    verdict, subscriber = (f"{usual[key][0]:.0f}{BLANK}µs"
                           for key in ("verdict_us", "subscriber_us"))
    killed = precision_tables.killed_ms(figures, "killed", "hb", 1024)
    yield "\n".join(paragraph(text, "  ") for text in (
        f"- **With the default settings,** the kernel declares a death [{verdict}]({PAGES}/"
        f"detectors.rst#precision-in-real-time) after the timeout, and a subscriber knows after "
        f"{subscriber}. These are medians in real time, in User-Mode Linux.",
        f"- **A killed process** is known on another node after [{killed:.1f}{BLANK}ms]({PAGES}/"
        "detectors.rst#a-killed-process) of virtual time, even with 1 GiB of memory.",
        "- **After a stall, hb deliberately waits longer** to avoid false alarms: [up to 11 times "
        "the timeout](Documentation/tuning.rst#virtual-machines-that-pause), plus the stalls of "
        "its own machine. `Strict=yes` turns that off."))


PARTS = {"scale": scale, "address": address, "precision": precision}
