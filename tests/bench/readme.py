# SPDX-License-Identifier: GPL-2.0
#
# The figures of the README, in Markdown. The function NAME writes what stands between these lines:
#
#   <!-- figures NAME: make bench writes this part -->
#   <!-- end of figures -->

import json
import statistics

import address_tables
import chart
import kube_tables
import route_tables
from layout import paragraph


def versions(figures):
    """Of the parts that have been read"""
    return " and ".join(sorted({header["version"].partition(",")[0]
                                for header in figures.used.values()}))


def patroni(figures, part):
    failovers = map(json.loads, figures.matches(part, r"^# (\{.*)"))
    return statistics.median(each["seconds"] for each in failovers if not each["etcd too"])


def uses(figures):
    def number(part, line):
        return float(figures.matches(part, rf"^# {line} (\S+) m?s")[0])

    plain, with_hb = (statistics.median(kube_tables.seconds(figures, "client", hb))
                      for hb in (False, True))
    hogs = route_tables.records(figures, "route-hogs", "hogs")
    resets = {route_tables.BFD[each["bfd"]]: each["resets"] for each in hogs}
    rows = (
        ("use hb to", "without hb", "with hb"), ("---",) * 3,
        ("move a [floating address](Documentation/address.rst) after a loss of power, with a "
         "quorum against split brain",
         f"{address_tables.default_outage_s(figures, 'keepalived'):.1f} s with keepalived",
         f"{address_tables.default_outage_s(figures, 'hb'):.1f} s"),
        ("[fail over Patroni](Documentation/patroni.rst), and fence the old PostgreSQL primary",
         f"{patroni(figures, 'patroni-real-plain'):.0f} s",
         f"{patroni(figures, 'patroni-real'):.1f} s"),
        ("stop traffic to a dead node of [Kubernetes](Documentation/kubernetes.rst)",
         f"{plain:.0f} s", f"{with_hb:.1f} s"),
        ("keep [BFD](Documentation/bfd.rst) with routers up, also for "
         "[FRR](Documentation/frr.rst), while real-time loops occupy all CPUs",
         f"""{resets["FRR's own"]} BGP resets in {hogs[0]['seconds'] // 60} min""",
         resets["hb-frr"] or "none"),
        ("free a [client that hangs](Documentation/actions.rst) on a dead server, without a change "
         "to the client",
         f"{number('actions', 'psql notices without .* after'):.0f} s",
         f"{number('actions', 'psql notices with .* after'):.1f} s"))
    yield "\n".join(f"| {' | '.join(map(str, row))} |" for row in rows)
    yield paragraph(f"These [measurements](Documentation/benchmarks.rst) are of hb "
                    f"{versions(figures)} in virtual machines. For the address, Kubernetes and the "
                    "client, hb waited for one second of silence, which is its default. Patroni "
                    "and BFD had shorter times. keepalived also had its default. At the same "
                    "interval it is faster, unless hb has a short lease. A client that sets "
                    "`TCP_USER_TIMEOUT` frees itself without hb.")


def false_alarms(figures):
    rivals = [name for name in chart.DETECTORS if name != "hb"]

    def span(load, *priorities):
        least, *_, most = sorted(figures.false_alarms(name, load, realtime)
                                 for name in rivals for realtime in priorities)
        return f"{least} to {most}" if least < most else most or "none"

    own = figures.records("idle", "loads", detector="hb")
    false = sum(record["false"] for record in own)
    yield ("![False alarms per minute of hb, BIRD, FRR and keepalived, under four loads and with "
           "two priorities](Documentation/false-alarms.svg)")
    yield paragraph(
        f"hb {versions(figures)} raised {false or 'none'} under {len(own)} loads of a minute each. "
        f"BIRD, FRR and keepalived (BFD) raised {span('cfs', False)} a minute next to busy "
        f"processes, or {span('cfs', True)} with a real-time priority. When idle, they raised "
        f"{span('idle', False, True)}. `make bench` [measures this](Documentation/benchmarks.rst) "
        "in virtual machines.")


PARTS = {"uses": uses, "false_alarms": false_alarms}
