# SPDX-License-Identifier: GPL-2.0
#
# The tables about Kubernetes. The tests in tests/daemons/kube measure.

import json
import statistics

from layout import in_page, paragraph, span, table


def seconds(figures, what, hb):
    return figures.one("kubernetes", what=what, hb=hb)["seconds"]


def times(records, what):
    """Without hb, and with it"""
    for record in sorted((each for each in records if each["what"] == what),
                         key=lambda each: each["hb"]):
        each = record["seconds"]
        if len(each) > 1:
            yield f"{statistics.median(each):.1f} s ({span(each, 1)})"
        else:
            yield f"{each[0]:.1f} s" if each else f"not in {record['watched']} s"


@in_page
def kubernetes(figures):
    records = figures.records("kubernetes")
    moves = [each for each in records if each["hb"] and "disturbed" in each]
    yield table(("", "Kubernetes", "with hb"), [
        ("last connection to the dead node", *times(records, "client")),
        ("StatefulSets scheduled after a cut", *times(records, "partition")),
        ("... and their volumes attached", *times(records, "partition, volumes")),
        ("scheduled after ``shutdown -h``", *times(records, "shutdown")),
        ("... and their volumes attached", *times(records, "shutdown, volumes")),
        ("replacements that were disturbed", "", f"{sum(each['disturbed'] for each in moves)} of "
         f"{sum(len(each['seconds']) for each in moves)}")])


@in_page
def kubernetes_costs(figures):
    records = [json.loads(line) for line in figures.matches("kubernetes-costs", r"^# (\{.*)")]
    sizes = {each["slices"]: f"{each['bytes']:,}" for each in records if "bytes" in each}
    yield table(("", "Kubernetes", "with hb"), [
        ("all endpoints of 100 pods gone", *times(records, "endpoints")),
        ("bytes of a report to each other node", "", sizes[False]),
        ("... with Helm, or ``EndpointSlices=yes``", "", sizes[True])])


def told(figures, part, what):
    """The times that kube_cluster.tell() has printed last under this name"""
    found = figures.matches(part, rf"^# {what}: median \S+ s of (.*)")[-1]
    return [float(each) for each in found.split()]


@in_page
def kubernetes_rates(figures):
    def plain(what):
        return f"{told(figures, 'kubernetes-rates', f'plain, {what}')[0]:.1f}"

    def with_hb(what):
        each = told(figures, "kubernetes-rates", what)
        return f"{statistics.median(each):.2f} ({span(each, 2)})"

    one, full = "1 pod: endpoints gone", "100 pods: endpoints gone"
    yield table(("seconds", "Kubernetes", "with hb"), [
        ("endpoint gone", plain(one), with_hb(one)),
        ("all endpoints of 100 pods gone", plain(full), with_hb(full)),
        ("endpoint back after a false alarm", "", with_hb("1 pod: endpoints back")),
        ("all endpoints of 100 pods back", "", with_hb("100 pods: endpoints back"))])


@in_page
def kubernetes_kubelets(figures):
    part = "kubernetes-kubelets"
    last = figures.matches(part, r"partition of \S+ last write of the old pod (\S+) s")
    rows = {"endpoint gone": told(figures, part, "endpoints gone"),
            "last write of the old pod in a partition": [float(each) for each in last],
            "new pod scheduled": told(figures, part, "scheduled elsewhere"),
            "first write of the new pod": told(figures, part, "first write")}
    yield table(("seconds after the cut", "failures", "median", "range"),
                [(name, len(each), f"{statistics.median(each):.2f}", span(each, 2))
                 for name, each in rows.items()])
    (writes, late), = figures.matches(part, r"^# (\d+) writes, of which (\d+) were late")
    again, = told(figures, part, "next write after the repair")
    yield paragraph(f"Of {writes} writes, {late} came from an old pod after the first write of its "
                    "successor. After an outage of the switch that fenced all three workers, the "
                    f"pod wrote again {again:.0f} s after the repair.")


@in_page
def kubernetes_large(figures):
    def one(pattern):
        return figures.matches("kubernetes-large", f"^# {pattern}")[0]

    def memory(daemon):
        peak, now = one(rf"{daemon}: VmHWM (\S+) MiB, VmRSS (\S+) MiB")
        return f"resident memory of ``{daemon}``", f"{now} MiB, and {peak} at its peak"

    first, later, quiet_s = one(r"requests: (\d+) at the start, then (\d+) in (\d+) s")
    yield table(("what", "result"), [
        ("bytes of a Node object", int(one(r"a Node has (\d+) bytes"))),
        ("until ``hb-ring`` knows all members", one(r"\d+ members after (\S+ s)")),
        ("requests of both daemons at the start", first),
        (f"their requests in the next {int(quiet_s) // 60} minutes", later),
        memory("hb-ring"), memory("hb-kube")])
