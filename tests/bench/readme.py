# SPDX-License-Identifier: GPL-2.0
#
# The figures of the README, in Markdown. The function NAME writes what stands between these lines:
#
#   <!-- figures NAME: make bench writes this part -->
#   <!-- end of figures -->

from collections.abc import Iterator

from figures import Figures
from layout import paragraph

PAGE = "Documentation/measurements.rst"
# A phone must not break a figure into two lines.
BLANK = "\N{NO-BREAK SPACE}"


def kernel(figures: Figures) -> Iterator[str]:
    late, timer = (figures.one("precision", detector=name, interval_ms=100, load="idle")
                   ["verdict_us"][0] for name in ("usual", "bare"))
    loaded = figures.one("loads", detector="hb", load="fifo-all")
    most = max(figures.records("monitor"), key=lambda run: run["peers"])
    yield paragraph(
        "A daemon has to wait for the CPU, so a busy machine can look dead. The kernel sends "
        "its heartbeats and keeps its deadlines ahead of the processes. With a real-time loop on "
        f"every CPU and a timeout of {loaded['period_ms']}{BLANK}ms, hb raised "
        f"[{loaded['false'] or 'no'} false alarms]({PAGE}#false-alarms). On an idle machine with "
        "the default timeout of one second, hb's verdict typically came "
        f"[{round(late) - round(timer)}{BLANK}µs later]"
        f"({PAGE}#precision-in-real-time) than a bare kernel timer with the same deadline. "
        "One CPU watched "
        f"[{most['peers']:,} simulated peers]({PAGE}#many-peers) at an interval of "
        f"{most['interval_ms'] / 1000:g}{BLANK}s. "
        "These figures were measured in QEMU and User-Mode Linux, on a virtual host with two CPUs.")


PARTS = {"kernel": kernel}
