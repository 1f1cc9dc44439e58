#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A CPU stands still while a lease ends, or for less than a lease allows.
# Needs two CPUs in virtual time.

import os
import sys
import time

from crowd import write
from leases import FENCE, group, main, news, set_group, take_lease
from nodes import check, run, skip, stalls


def late_ms(fleet, standby):
    write("/sys/module/hb/parameters/standby", standby)
    holder = set_group(fleet, 3, FENCE, "LeaseTime=1s")[0]
    take_lease(holder)
    with stalls() as stall, fleet.cut_off(1):
        time.sleep(0.5)
        # A request moves the timer to this CPU.
        take_lease(holder)
        stall(1, 900)
        time.sleep(0.1)
    return next(event["late-ns"] for event in news(holder) if event["type"] == "fenced") / 1e6


def test_another_cpu_fences(fleet):
    os.sched_setaffinity(0, {1})
    alone, helped = late_ms(fleet, "0"), late_ms(fleet, "1")
    print(f"# fenced after {helped:.1f} ms, or {alone:.1f} ms without the other CPU")
    assert helped < 100 < alone


def test_a_pause_just_below_the_bound(fleet):
    """The holder lives on CPU 1 alone, so that this CPU is its machine. The bound is the lease
    time less two intervals, and the pause is long enough to end the sessions."""
    for name in "standby", "drain":
        write(f"/sys/module/hb/parameters/{name}", "0")
    try:
        for node in fleet.nodes:
            run("ip", "netns", "exec", node.space, "sh", "-c",
                f"echo {1 + (node.name == 'n1')} > /sys/class/net/eth0/queues/rx-0/rps_cpus")
        holder = set_group(fleet, 3, FENCE, "LeaseTime=250ms")[0]
        os.sched_setaffinity(0, {1})
        take_lease(holder)
        os.sched_setaffinity(0, {0})
        with stalls() as stall:
            for number in range(8):
                # A peer that has told of a stall gets more time for 2 s.
                time.sleep(2.5 + 0.007 * number)
                stall(1, 148)
                time.sleep(0.3)
                check(f"after pause {number}", group(holder)["lease-state"], "valid")
        assert fleet.nodes[1].peer("n1")["downs"] > 4, "too few pauses end a session"
    finally:
        for name in "standby", "drain":
            write(f"/sys/module/hb/parameters/{name}", "1")


if os.cpu_count() < 2 or not os.environ.get("HB_ICOUNT"):
    skip("this needs two CPUs in virtual time (tests/guest/run --smp 2 --icount)")
sys.exit(main(3, globals()))
