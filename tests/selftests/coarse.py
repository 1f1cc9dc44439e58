#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Without high-resolution timers, a fence can begin a tick late. Needs highres=off.

import errno
import sys
import time

from leases import FENCE, main, set_group, take_lease
from nodes import check, skip


def test_the_fence_time_needs_four_ticks(fleet):
    ticks_us = round(4 * time.clock_getres(time.CLOCK_MONOTONIC) * 10 ** 6)
    holder = set_group(fleet, 3, FENCE, f"FenceTime={ticks_us - 100}us")[0]
    error, said = holder.refuses("lease-new", {"name": "db", "lease": 1})
    check("request", (errno.errorcode[error], said["msg"]),
          ("ETIME", "without high-resolution timers, the fence time must be at least 4 ticks"))
    take_lease(set_group(fleet, 3, FENCE, f"FenceTime={ticks_us + 100}us")[0])


if time.clock_getres(time.CLOCK_MONOTONIC) < 0.001:
    skip("this needs a kernel with highres=off")
sys.exit(main(3, globals()))
