# SPDX-License-Identifier: GPL-2.0
#
# The tables of Documentation/benchmarks/guests.rst, from guests.py

import statistics

from figures import NAMES
from layout import in_page, paragraph, table, values

HOSTS = {"quiet": "guests-quiet", "overloaded": "guests-overloaded", "starved": "guests-starved"}
DETECTORS = "hb", "bird", "frr", "kalived", "vrrp"


def times_ms(record):
    return [time for time in record["ms"] if time]


def hosts(figures):
    """The starved peer is optional."""
    return {host: part for host, part in HOSTS.items()
            if host != "starved" or figures.present(part)}


def detectors(figures, host):
    return [name for name in DETECTORS
            if figures.records(HOSTS[host], figure="confirmed", detector=name)]


def confirmed(figures, host, name):
    return figures.one(HOSTS[host], figure="confirmed", detector=name)


def median_and_longest(figures, host, name):
    times = times_ms(confirmed(figures, host, name))
    return round(statistics.median(times)), round(max(times))


def alarms_a_minute(figures, host, name, timeout_ms):
    """Over all the time in which the detector has run with this timeout"""
    runs = figures.records(HOSTS[host], detector=name, timeout_ms=timeout_ms)
    return 60 * (sum(run["false"] + run.get("later_false", 0) for run in runs) /
                 sum(run["seconds"] + run.get("later_seconds", 0) for run in runs))


def points(figures, host, name):
    """Yields the median detection time and the false alarms a minute, for each timeout."""
    runs = figures.records(HOSTS[host], detector=name)
    for timeout_ms in sorted(values(runs, "timeout_ms")):
        if times := [time for run in runs if run["timeout_ms"] == timeout_ms and "ms" in run
                     for time in times_ms(run)]:
            yield statistics.median(times), alarms_a_minute(figures, host, name, timeout_ms)


@in_page
def guests_confirmed(figures):
    rows = []
    for host in hosts(figures):
        for name in detectors(figures, host):
            run = confirmed(figures, host, name)
            later = f"{run['later_false']} in {run['later_seconds']} s"
            rows.append((host, NAMES[name], run["timeout_ms"],
                         *median_and_longest(figures, host, name), len(run["ms"]),
                         run["ms"].count(None), later if run["later_seconds"] else ""))
    yield table(("host", "detector", "timeout,\nms", "median,\nms", "longest,\nms", "failures",
                 "missed", "later false\nalarms"), rows)
    yield paragraph("The other detectors are these packages: " + ", ".join(
        word.replace("=", " ") for word in figures.used[HOSTS["quiet"]]["rivals"].split()
        if word.startswith(("bird", "frr", "keepalived"))) + ".")


@in_page
def guests_survey(figures):
    def cell(part, name, timeout_ms):
        run = {"detector": name, "timeout_ms": timeout_ms}
        words = [str(each["false"]) for each in figures.records(part, figure="survey", **run)]
        words += [f"then {each['false']} after {each['seconds']} s"
                  for each in figures.records(part, figure="refuted", **run)]
        return ", ".join(words).removeprefix("then ")

    heads = (NAMES[name].replace(" ", "\n") for name in DETECTORS)
    yield table(("host", "timeout,\nms", *heads), [
        (host, timeout_ms, *(cell(part, name, timeout_ms) for name in DETECTORS))
        for host, part in hosts(figures).items()
        for timeout_ms in sorted(values(figures.records(part, figure="survey") +
                                        figures.records(part, figure="refuted"), "timeout_ms"))])


@in_page
def guests_replay(figures):
    rules = "hb", "0.5.0", "plain", "drained"
    rows = []
    for run in figures.records("replay"):
        lossy = figures.one("replay-lossy", kind=run["kind"])
        adaptive = figures.one("replay-adaptive", kind=run["kind"])
        cells = *(run[rule] for rule in rules), adaptive["hb"]
        rows.append((run["kind"], run["seconds"],
                     *("{} / {:.0f} / {:.0f}".format(*cell) for cell in cells),
                     f"{lossy['hb'][0]}, {lossy['0.5.0'][0]}"))
    heads = ("trouble", "s", "learning\nrule", "capped rule,\nas in 0.5.0", "best plain\ntimeout",
             "the same with\na drain", "learning rule,\nadaptive", "false alarms\nwith losses")
    yield table(heads, rows)


@in_page
def guests_replay_members(figures):
    rows = []
    for run in figures.records("replay-members"):
        lossy = figures.one("replay-members-lossy", kind=run["kind"])
        short = figures.one("replay", kind=run["kind"])
        member, capped, fast = ("{} / {:.0f} / {:.0f}".format(*cell)
                                for cell in (run["member"], run["0.5.0"], short["member"]))
        rows.append((run["kind"], member, capped, f"{lossy['member'][0]}, {lossy['0.5.0'][0]}",
                     fast))
    yield table(("trouble", "member", "capped rule", "false alarms\nwith losses",
                 "member, short\nmultiplier"), rows)
