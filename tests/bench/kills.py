#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# How long the cgroup fence takes with many processes, in virtual time. Prints TAP.

import os
import sys
import time

sys.path[0] = os.path.dirname(__file__) + "/../selftests"
from crowd import write  # noqa: E402
from fences import expire, read, start_many  # noqa: E402
from groups import CGROUP, FENCE, main, set_group, take_lease  # noqa: E402


def measure(fleet, count):
    take_lease(fleet.nodes[0])
    start_many(count)
    late = expire(fleet)["late-ns"]
    while "populated 1" in read(f"{CGROUP}/cgroup.events"):
        time.sleep(1)
    return round(late / 1e6, 2)


def test_cgroup(fleet):
    set_group(fleet, 3, FENCE, "LeaseTime=1s")
    for inside, outside in (10, 0), (1000, 0), (10000, 0), (10, 10000):
        start_many(outside, cgroup=CGROUP + "2")
        print(f"# {inside} processes inside, {outside} outside, ms:",
              *(measure(fleet, inside) for _ in range(3)), flush=True)
    write(f"{CGROUP}2/cgroup.kill", "1")


sys.exit(main(3, globals()))
