# SPDX-License-Identifier: GPL-2.0
#
# The tables of Documentation/benchmarks about one node and its peers.
# cluster_tables.py has those about groups and rings.

import statistics

from figures import LOADS, NAMES, detection_ms, per_minute
from layout import in_page, ms, paragraph, table, values

INSTRUCTIONS_PER_S = 500e6      # in virtual time
KERNELS = {"6.1": "kernel-6.1", "6.12": "services-loads", "6.12-rt": "kernel-6.12-rt",
           "7.3": "kernel-7.3"}


def by_load(records, cell):
    """A row for each load, and a column for each detector."""
    names = values(records, "detector")
    cells = {(record["load"], record["detector"]): cell(record) for record in records}
    return table(["load", *(NAMES[name].replace("keepalived ", "keepalived\n") for name in names)],
                 [[LOADS.get(load, load), *(cells.get((load, name), "") for name in names)]
                  for load in values(records, "load")])


def lateness(figures):
    """How many deaths at 10 ms x 3, and their median in microseconds"""
    (deaths, median), = figures.matches(
        "latency", r"(\d+) deaths, ns: least \d+, median (\d+),.*\n.*ok \d+ at_10ms")
    return int(deaths), int(median) / 1000


@in_page
def summary(figures):
    rows = []
    for name in "hb", "bird", "frr", "kalived", "vrrp", "tipc", "corosync", "serf":
        idle = figures.one("idle", "slow-idle", detector=name, load="idle")
        rows.append((NAMES[name], f"{idle['period_ms']:,.0f}", ms(figures.median_ms(name)),
                     len(true_deaths(idle)),
                     figures.one("cost", "cost-rivals", detector=name)["per_beat"]))
    yield table(("detector", "configured\ntimeout, ms", "detection time\nwithout load, ms",
                 "median of so\nmany failures", "instructions\nper heartbeat"), rows)
    deaths, late_us = lateness(figures)
    yield paragraph("These detection times are in real time on emulated CPUs, and end in user "
                    "space. In virtual time, hb's kernel sent its report a median of "
                    f"{late_us:.1f} µs after the deadline, over {deaths:,} deaths.")


def true_deaths(record):
    """A verdict before the last packet was a false alarm, so the session was not up."""
    return [death for death in record["deaths"] if (death[1] or 0) >= 0]


@in_page
def detection(figures):
    rows = []
    for record in figures.records("idle", "slow-idle", load="idle"):
        # detection_under_load has more deaths of this one.
        if record["detector"] == "hb1":
            continue
        record["deaths"] = true_deaths(record)
        times = detection_ms(record)
        rows.append((NAMES[record["detector"]], f"{record['period_ms']:,.0f}",
                     *(ms(pick(times)) if times else "" for pick in (min, statistics.median, max)),
                     len(record["deaths"]), len(record["deaths"]) - len(times)))
    yield table(("detector", "configured", "least", "median", "maximum", "failures", "missed"),
                rows)
    yield paragraph("The rivals are these packages: " + ", ".join(
        word.replace("=", " ") for word in figures.used["idle"]["rivals"].split()) + ".")


@in_page
def detection_under_load(figures):
    rows = []
    for name in "hb", "hb1":
        for record in figures.records("deaths", detector=name):
            deaths = true_deaths(record)
            told = [report / 1e6 for report, _ in deaths if report]
            decided = [verdict / 1e6 for _, verdict in deaths if verdict]
            load = LOADS.get(record["load"], record["load"])
            rows.append((f"{record['interval_ms']:g} ms x 3", load,
                         len(deaths), len(deaths) - len(told),
                         *(ms(pick(times)) for times in (decided, told)
                           for pick in (statistics.median, max))))
    yield table(("setting", "load", "failures", "missed", "verdict,\nmedian", "verdict,\nslowest",
                 "report,\nmedian", "report,\nslowest"), rows)


@in_page
def false_ordinary(figures):
    yield by_load(figures.records("idle", "loads"), per_minute)


@in_page
def false_nice(figures):
    yield by_load(figures.records("nice"), per_minute)


@in_page
def false_realtime(figures):
    yield by_load(figures.records("realtime"), per_minute)


@in_page
def false_slow(figures):
    yield by_load(figures.records("slow-idle", "slow-loads"), per_minute)


@in_page
def kernels(figures):
    loads = values(figures.records("kernel-7.3"), "load")
    rows = []
    for kernel, part in KERNELS.items():
        records = [figures.one(part, detector="hb", load=load) for load in loads]
        deaths = sum(len(record["deaths"]) for record in records)
        times = detection_ms(*records)
        rows.append((kernel, *map(per_minute, records), f"{deaths - len(times)} of {deaths}",
                     ms(max(times)) if times else ""))
    yield table(("kernel", *(LOADS.get(load, load) for load in loads), "missed\nfailures",
                 "slowest\nreport, ms"), rows)


def frozen(record):
    return ", ".join(f"{count} ``{reason}``" for reason, count in record["reasons"].items()) or "0"


@in_page
def false_services(figures):
    yield by_load([record for record in figures.records("services-loads")
                   if record["detector"] != "hb"], frozen)


@in_page
def false_services_kernels(figures):
    loads = values(figures.records("kernel-7.3"), "load")
    yield table(("kernel", *(LOADS.get(load, load) for load in loads)),
                [(kernel, *(frozen(figures.one(part, detector="service-rt", load=load))
                            for load in loads))
                 for kernel, part in KERNELS.items() if kernel != "6.12"])


@in_page
def services(figures):
    names = {"hb": "hb", "haproxy": "HAProxy", "systemd": "systemd", "zookeeper": "ZooKeeper",
             "keepalive": "TCP keepalive"}
    cells, states = {}, {}
    for name, fault, state, times, *both in figures.matches(
            "services", r"^# (\w+), (.*): (?:nothing in|(\w+).*, (\d+) times, median (\S+) ms, "
            r"maximum (\S+) ms)"):
        cells[name, fault] = "; ".join(time if name == "hb" else ms(float(time))
                                       for time in both[:int(times)]) if state else "none"
        if name == "hb":
            states[fault] = state
    yield table(("fault", "peer sees", *names.values()),
                [(fault, f"``{state}``", *(cells[name, fault] for name in names))
                 for fault, state in states.items()])


@in_page
def profiles(figures):
    false = {(profile, network): int(count) for profile, network, count in figures.matches(
        "profiles", r"^(\S+)\.(\w+): (\d+) false alarms")}
    networks = "local", "wide"
    minutes = 60 * float(figures.used["profiles"]["command"].split()[-1])
    yield table(("profile", "minutes", *networks),
                [(f"``{profile}``", f"{minutes:g}",
                  *(false.get((profile, network), "") for network in networks))
                 for profile in dict.fromkeys(profile for profile, _ in false)])


@in_page
def ends(figures):
    cases = figures.matches(
        "ends", r"^# b reports (\w+), (\w+) after (\S+) s .*\n# c .* after (\S+) s .*\nok \d+ (.*)")
    yield table(("what happens to the node", "report", "reason", "IPv4, s", "IPv6, s"),
                [(name, *rest) for *rest, name in cases])


@in_page
def latency(figures):
    rows = figures.matches(
        "latency", r"(\d+) deaths, ns: least (\d+), median (\d+), 99 % (\d+), 99.9 % (\d+), "
        r"greatest (\d+)\n(?:.*\n)*?.*ok \d+ at_(\d+)ms")
    yield table(("T, ms", "failures", "least", "median", "99 %", "99.9 %", "maximum"),
                [(interval, int(deaths), *(f"{int(ns) / 1000:.1f}" for ns in times))
                 for deaths, *times, interval in rows])


@in_page
def jitter(figures):
    def row(record):
        loss = record["loss_percent"] / 100
        return (f"{record['loss_percent']} %", f"{record['jitter_ms']:.1f} ms",
                record["received"], record["false"],
                *(round(record["received"] * loss ** lost) for lost in (3, 2)))
    yield table(("loss", "jitter", "heartbeats\nreceived", "false\nalarms",
                 "three lost in a\nrow, calculated", "two lost in a\nrow, calculated"),
                map(row, figures.records("jitter")))


@in_page
def outages(figures):
    record = figures.one("outages")
    yield table(("profile", "detection time, s", "hours", "outages", "false alarms"),
                [("``wan``", f"{record['detect_us'] / 1e6:g}", f"{record['seconds'] / 3600:g}",
                  record["outages"], record["false"])])


def setup(record):
    """The name of the detector, and how its nodes are set up."""
    name, peers = record["detector"], record["peers"]
    if name == "hb-paths":
        return "hb", f"{peers:,} peers, two paths each"
    return NAMES[name], "one pair" if peers == 1 else f"{peers:,} peers"


@in_page
def instructions(figures):
    rows = [(*setup(record), record["per_beat"], f"{record['beats_per_s']:,.0f}",
             f"{100 * record['per_beat'] * record['beats_per_s'] / INSTRUCTIONS_PER_S:.1f} %")
            for record in figures.records("cost", "peers", *figures.present("storm"),
                                          "cost-rivals")]
    yield table(("detector", "set-up", "instructions\nper heartbeat", "heartbeats\nper second",
                 "load of\nthe CPU"), rows)


@in_page
def counted_instructions(figures):
    rows = []
    for one in figures.records("counted", cpus=1):
        two = figures.one("counted", detector=one["detector"], cpus=2)
        rows.append((NAMES[one["detector"]], one["per_beat"], two["per_beat"],
                     f"{100 * (two['per_beat'] / one['per_beat'] - 1):.0f} %"))
    yield table(("detector", "one CPU", "two CPUs", "more"), rows)


@in_page
def monitor(figures):
    yield table(("peers", "timing", "bytes\nper peer", "deaths\nreported", "false\ndeaths",
                 "median\nlateness, µs", "greatest\nlateness, µs"),
                [(run["peers"], f"{run['interval_ms']:,} ms x {run['multiplier']}",
                  run["bytes_per_peer"], f"{run['reported']:,} of {run['deaths']:,}", run["false"],
                  run["median_us"], run["latest_us"]) for run in figures.records("monitor")])


@in_page
def actions(figures):
    times = {(how, name): f"{float(median):.1f}; {float(most):.1f}"
             for how, name, median, most in figures.matches(
                 "actions", r"^# (\S+), (.*): median (\S+) ms, maximum (\S+) ms")}
    yield table(("action", "``hb-act``", "shell script", "systemd alone"),
                [(name if " " in name else f"``{name}``",
                  *(times.get((how, name), "")
                    for how in ("hb-act", "script", "systemd")))
                 for how, name in times if how == "hb-act"])


@in_page
def servers(figures):
    yield table(("other servers", "median, ms", "maximum, ms"), figures.matches(
        "actions", r"^# servers, (.*): median (\S+) ms, maximum (\S+) ms"))


@in_page
def requests(figures):
    names = {"alone": "HAProxy alone", "hb-act": "with hb-act"}
    rows = figures.matches(
        "actions", r"^# requests, (\S+): (\d+) of \d+ fail, (\d+) are slow, .* takes (\S+) s")
    yield table(("balancer", "requests that fail", "that take over 1.5 s", "slowest, s"),
                [(names[how], *cells) for how, *cells in rows if how in names])


def by_load_and_name(figures, part):
    times = {(load, name): f"{float(median):.1f}; {float(most):.1f}"
             for load, name, median, most in figures.matches(
                 part, r"^# (\S+), (.*): median (\S+) ms, maximum (\S+) ms")}
    loads, names = (list(dict.fromkeys(words)) for words in zip(*times))
    return table(("load", *(f"``{name}``" for name in names)),
                 [(f"``{load}``", *(times.get((load, name), "") for name in names))
                  for load in loads])


@in_page
def burden(figures):
    yield by_load_and_name(figures, "burden")


@in_page
def subscribers(figures):
    yield by_load_and_name(figures, "subscribers")


@in_page
def database(figures):
    rows = figures.matches("actions", r"^# psql notices (with\w*) (\S+): after (\S+) s")
    yield table(("client", "notices after, s"),
                [(f"``psql`` {how} ``{name}``", seconds) for how, name, seconds in rows])
