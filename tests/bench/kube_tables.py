# SPDX-License-Identifier: GPL-2.0
#
# The tables about Kubernetes. kube_targets.py and kube_costs.py in tests/daemons/kube measure.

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
    yield table(("", "Kubernetes", "with hb", "target"), [
        ("last connection to the dead node", *times(records, "client"), "2.5 s"),
        ("StatefulSets scheduled after a cut", *times(records, "partition"), ""),
        ("... and after ``shutdown -h``", *times(records, "shutdown"), ""),
        ("replacements that were disturbed", "", f"{sum(each['disturbed'] for each in moves)} of "
         f"{sum(len(each['seconds']) for each in moves)}", "0")])
    yield paragraph("The load average of the host was "
                    f"{span([each['load'] for each in records], 1)}.")


@in_page
def kubernetes_costs(figures):
    records = [json.loads(line) for line in figures.matches("kubernetes-costs", r"^# (\{.*)")]
    sizes = {each["slices"]: f"{each['bytes']:,}" for each in records if "bytes" in each}
    yield table(("", "Kubernetes", "with hb", "target"), [
        ("all endpoints of 100 pods gone", *times(records, "endpoints"), "2.5 s"),
        ("bytes of a report to each other node", "", sizes[False], ""),
        ("... with ``EndpointSlices=yes``, as in the chart", "", sizes[True], "0")])
