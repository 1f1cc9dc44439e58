# SPDX-License-Identifier: GPL-2.0
#
# The tables about routes. routes.py measures.

import json
import statistics

from layout import in_page, paragraph, span, table

BFD = {"hb": "hb-frr", "frr": "FRR's own"}


def records(figures, part, what):
    """The stage prints them as comments."""
    every = map(json.loads, figures.matches(part, r"^# (\{.*)"))
    return [record for record in every if record["what"] == what]


def times(record, digits):
    return (len(record["ms"]), f"{statistics.median(record['ms']):.{digits}f}",
            f"{max(record['ms']):.{digits}f}")


def trials_with_hogs(figures, kind):
    return [each for each in records(figures, "route-hogs", "hogs") if each["bfd"] == kind]


@in_page
def route_hogs(figures):
    def row(kind):
        trials = trials_with_hogs(figures, kind)
        return (BFD[kind], len(trials),
                *(span([each[key] for each in trials]) for key in ("downs", "resets")))

    found = trials_with_hogs(figures, "hb")
    yield table(("BFD", "trials", "failures of BFD\nin a trial", "resets of BGP\nin a trial"),
                [row(kind) for kind in BFD])
    yield paragraph(f"A trial lasts {found[0]['seconds']} s. Each of the {found[0]['cpus']} loops "
                    f"had at least {100 * min(each['share'] for each in found):.0f} % of its CPU.")


@in_page
def route_verdict(figures):
    yield table(("sessions", "deaths", "median, ms", "longest, ms", "CPU time of hb-frr"),
                [(each["sessions"], *times(each, 2), f"{100 * each['cpu']:.1f} %")
                 for each in records(figures, "route-times", "verdict")])


@in_page
def route_failover(figures):
    gateway, = records(figures, "route-times", "gateway")
    yield table(("the route follows", "deaths", "median, ms", "longest, ms"),
                [("the action nexthop", *times(gateway, 1)),
                 *((f"BGP in FRR, with {BFD[each['bfd']]} BFD".replace("-frr BFD", "-frr"),
                    *times(each, 1)) for each in records(figures, "route-times", "failover"))])


@in_page
def route_return(figures):
    yield table(("FRR", "BFD", "the route is back after, s", "failures that FRR counts"),
                [(each["frr"], BFD[each["bfd"]], f"{each['seconds']:.1f}", each["failures"])
                 for each in records(figures, "route-return", "restart")])


@in_page
def route_arrival(figures):
    after = {"hb-frr": "hb-frr starts after bfdd", "start": "bfdd starts", "bfdd": "bfdd restarts"}
    yield table(("FRR", "BFD", "event", "sessions up", "failures that\nthe routers saw"),
                [(each["frr"], BFD[each["bfd"]], after[each["after"]], each["up"], each["deaths"])
                 for part in ("arrival", "arrival-trixie")
                 for each in records(figures, part, "arrival")])


@in_page
def route_restarts(figures):
    version, = figures.matches("frr-restarts", r"^# FRRouting (\S+):")
    yield table((f"on one router, with FRR {version}", "BFD", "BGP", "route"), figures.matches(
        "frr-restarts", r"^# (.*): web-2 lost BFD (\d+), BGP (\d+), route (\d+)"))
