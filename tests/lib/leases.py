# SPDX-License-Identifier: GPL-2.0
#
# A group on a fleet of nodes, its leases and its events

import itertools
import os
import tempfile
import time

from fleet import Fleet
from nodes import NlError, Node, check, run, skip, wait_for

CGROUP = "/sys/fs/cgroup/db.slice"
FENCE = "Fence=cgroup db.slice"
numbers = itertools.count(1)


def group(node):
    return node.ynl.dump("group-get", {})[0]


def take_lease(node):
    """A member confirms only some time after its last vote."""
    number = next(numbers)

    def granted():
        try:
            node.do("lease-new", {"name": "db", "lease": number})
        except NlError:
            return False
        return True
    wait_for(f"a lease for {node.name}", granted)
    return number


def set_group(fleet, size, *lines):
    """Returns the members."""
    nodes = fleet.nodes[:size]
    for node in fleet.nodes:
        for old in node.ynl.dump("group-get", {}):
            node.do("lease-del", {"name": old["name"]})
    time.sleep(0.3)
    fleet.sections = ["[Group db]", "Nodes=" + " ".join(node.name for node in nodes), *lines]
    fleet.roll_out(fleet.keys[:1])
    return settle(nodes)


def settle(nodes):
    wait_for("the group", lambda: all(group(node)["present"] == len(nodes) for node in nodes))
    time.sleep(0.5)
    for node in nodes:
        news(node)
    return nodes


def news(node):
    """The events since the last call"""
    events = node.events(getattr(node, "seen", 0) + 1)
    if events:
        node.seen = events[-1]["seq"]
    return events


def main(count, functions):
    Node.load()
    if not os.path.exists("/sys/fs/cgroup/cgroup.procs"):
        run("mount", "-t", "cgroup2", "none", "/sys/fs/cgroup")
    os.makedirs(CGROUP, exist_ok=True)
    with open(f"{CGROUP}/cgroup.events", encoding="ascii") as file:
        if "populated 1" in file.read() and not os.environ.get("HB_VEHICLE"):
            skip(f"the tests would kill the processes in {CGROUP}")
    with tempfile.TemporaryDirectory() as folder:
        fleet = Fleet(folder)
        fleet.folder = folder
        fleet.settings.update(Interval=os.environ.get("INTERVAL", "50ms"), Multiplier=3)
        return fleet.run_tests(lambda a, b: [fleet.join() for _ in range(count)], functions)


def lead(fleet, size=3, *lines):
    nodes = set_group(fleet, size, FENCE, *lines)
    take_lease(nodes[0])
    # A member that has just started confirms nobody.
    time.sleep(0.5)
    return nodes


def check_lease(holder, state="valid"):
    time.sleep(0.6)
    check("the lease", group(holder)["lease-state"], state)
