# SPDX-License-Identifier: GPL-2.0
#
# All that happened between two nodes, in order, for whoever looks into a seed that fails.

from history import NEVER
from link import Link


def lines(history, one, other):
    plan, told = history.plan, []
    for net in range(plan.networks):
        link = Link(history, net, one, other)
        for begin, end, trouble, way in link.troubles:
            what = f"{trouble.cause} {trouble.node or ''} in network {net}, {' to '.join(way)}"
            told += [(begin, f"begins: {what}"), (end, f"ends: {what}")]
        for begin, end in link.working:
            told += [(begin, f"path {net} has to work"), (end, f"path {net} need not work")]
        told += [(since, f"delay to {node} in network {net}: {delay} ns") for node in (one, other)
                 for since, delay in history.lags.get((net, node), ())]
    for node, peer in ((one, other), (other, one)):
        told += [(since, f"{node} has {settings}")
                 for since, settings in history.settings[node, peer]]
        told += [(begin, f"{node} has a bad cable until {end}")
                 for begin, end in history.shaped.get(node, ())]
        told += [(event["monotonic_ns"], f"    {node}: " + " ".join(
            f"{key}={event[key]}" for key in ("type", "to", "reason", "path", "silence_ns")
            if key in event)) for life in history.lives if life.node == node
                 for event in life.events if event["peer"] == peer and event["type"] != "service"]
    told += [(begin, f"stall until {end}") for begin, end in history.stalls]
    yield (f"# IPv{plan.family}, device {plan.device}, local address {plan.local}, "
           f"{plan.networks} networks, fifo {plan.fifo}")
    for operation in plan.operations:
        if operation["op"] != "service":
            yield "# " + " ".join(f"{key}={value}" for key, value in operation.items() if key in (
                "at", "op", "for", "fault", "node", "nodes", "networks", "delay_ms"))
    for when, text in sorted(told, key=lambda item: item[0]):
        if when < NEVER:
            yield f"# {when:15_} {text}"
