#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A lease ends while the CPU of its timer stands still. Needs two CPUs in virtual time.

import os
import sys
import time

from crowd import write
from groups import FENCE, main, news, set_group, take_lease
from nodes import skip, stalls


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


if os.cpu_count() < 2 or not os.environ.get("HB_ICOUNT"):
    skip("this needs two CPUs in virtual time (tests/guest/run --smp 2 --icount)")
sys.exit(main(3, globals()))
