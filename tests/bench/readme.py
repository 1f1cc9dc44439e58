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
    most = max(figures.records("monitor"), key=lambda run: run["peers"])
    yield paragraph(f"One CPU has watched [{most['peers']:,} simulated peers]({PAGES}/cost.rst), "
                    f"at an interval of {duration(most['interval_ms'])}.")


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
        (f"The same, tuned to 30{BLANK}ms",
         outage(figures, "hb", 10, short=True), outage(figures, "keepalived", 10)),
        (f"Tuned, in {total:,} random cuts, pauses and restarts: two nodes answered",
         incidents(own["two_ms"]), incidents(other["two_ms"])),
        ("In the same: nobody answered for over a second",
         incidents(own["nobody_ms"], 1000), incidents(other["nobody_ms"], 1000)))
    yield "\n".join(f"| {words} | {with_hb} | {without} |" for words, with_hb, without in rows)
    yield paragraph("hb prefers no answer to two. The test never pauses a single VM or stops "
                    "keepalived.")


def precision(figures: Figures) -> Iterator[str]:
    page = f"{PAGES}/detectors.rst"
    late = {name: figures.one("precision", detector=name, interval_ms=100, load="idle")
            ["verdict_us"][0] for name in ("usual", "bird")}
    own, ordinary, realtime = (
        figures.one(part, detector=name, load="fifo-all")["false"]
        for part, name in (("loads", "hb"), ("loads", "bird"), ("realtime", "bird")))
    killed, closed, on_host = (
        precision_tables.killed_ms(figures, part, way, 1024)
        for part, way in (("killed", "hb"), ("killed", "tcp"), ("killed-host", "tcp")))
    yield "\n".join(paragraph(text, "  ") for text in (
        f"- hb declares a death [{late['usual']:.0f}{BLANK}µs]({page}#precision-in-real-time) "
        f"after its default timeout; BIRD, a routing daemon with BFD, needs {late['bird']:.0f}"
        f"{BLANK}µs (real-time medians in User-Mode Linux).",
        f"- With unthrottled real-time loops on all CPUs and a 30{BLANK}ms timeout, hb raised "
        f"[{own} false alarms]({page}#false-alarms); BIRD raised {ordinary}, but {realtime} once "
        "its priority was above theirs (in an emulator, which favours hb).",
        f"- Another node learns of a killed 1{BLANK}GiB process after [{killed:.1f}{BLANK}ms]"
        f"({page}#a-killed-process) through hb, and {duration(closed)} through TCP (emulated; "
        f"TCP needs {duration(on_host)} natively, and far less for small processes)."))


PARTS = {"scale": scale, "address": address, "precision": precision}
