# SPDX-License-Identifier: GPL-2.0
#
# The table of Documentation/benchmarks/failover.rst about fences under load, from fences.py.

from figures import LOADS
from layout import in_page, table, values

NAMES = {**LOADS, "firewall": "a user's firewall", "realtime": "real-time application",
         "listeners": "5,000 listeners", "threads-inside": "threads of 10 processes",
         "processes-outside": "processes, outside", "threads-outside": "threads, outside",
         "watchdog": "watchdog: softdog"}
KERNELS = {"fences-6.1": "6.1", "fences-6.12": "6.12", "fences-threadirqs": "6.12,\n``threadirqs``",
           "fences-6.12-rt": "6.12-rt"}


def time(ms):
    return f"{ms:,.0f}" if ms >= 10 else f"{ms:.1f}" if ms >= 1 else f"{ms:.3f}"


@in_page
def loaded_fences(figures):
    """A stall has a figure for each CPU, and the table has the worst one."""
    def cell(part, situation):
        found = figures.records(part, situation=situation)
        return " / ".join(time(max(each[key] for each in found)) for key in ("begins_ms", "ends_ms")
                          if found and key in found[0]) or "not measured"

    parts = figures.present(*KERNELS)
    yield table(("situation", *(KERNELS[part] for part in parts)),
                [(NAMES.get(name, name), *(cell(part, name) for part in parts))
                 for name in values(figures.records("fences-6.12-rt"), "situation")])
