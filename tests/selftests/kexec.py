#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# On arm64 and RISC-V, kexec takes all other CPUs offline after the notifiers of a reboot, and
# crashes if it cannot. This test does the same on any processor. hb does not work again afterwards.

import os
import pathlib
import re
import sys

from leases import FENCE, group, main, set_group, take_lease
from nodes import load_helper, skip, wait_for


def test_a_fence_lets_the_cpus_go(fleet):
    holder = set_group(fleet, 3, FENCE, "LeaseTime=3s")[0]
    take_lease(holder)
    load_helper("hb_panic")
    symbols = pathlib.Path("/proc/kallsyms").read_text()
    notifier = re.search(r"(\w+) . hb_machine_reboot_nb\s", symbols)
    pathlib.Path("/sys/module/hb_panic/parameters/reboot").write_text(notifier[1])
    for cpu in 1, 2:
        pathlib.Path(f"/sys/devices/system/cpu/cpu{cpu}/online").write_text("0")
    wait_for("the fence", lambda: group(holder)["lease-state"] == "expired")


if os.cpu_count() != 3 or not os.environ.get("HB_ICOUNT"):
    skip("this needs three CPUs in virtual time (tests/guest/run --smp 3 --icount)")
sys.exit(main(3, globals()))
