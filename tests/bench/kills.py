#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# Does the cgroup fence end within the default FenceTime, also with many processes? The other
# members take over after this time. Runs in virtual time, and prints TAP.

import os
import sys
import time

sys.path[0] = os.path.dirname(__file__) + "/../lib"
from cgroups import expire, read, start  # noqa: E402
from leases import CGROUP, group, main, set_group, take_lease  # noqa: E402
from nodes import check  # noqa: E402


def fill(fleet, cgroup, count):
    """The processes wait at a pipe, because so many calls of exec() would take minutes. Each
    subshell starts ten of them, because a shell with many jobs is slow."""
    pipe = f"{fleet.folder}/never"
    if not os.path.exists(pipe):
        os.mkfifo(pipe)
    shell = start(f"sleep 1; for i in $(seq {count // 10}); do "
                  f"(for j in 0 1 2 3 4 5 6 7 8 9; do read x < {pipe} & done); done", cgroup)
    check("the shell", shell.wait(), 0)
    time.sleep(1)


def fence(fleet, cgroup, inside, outside=0):
    """The file names no FenceTime, so the kernel has the default of hbctl."""
    assert os.environ.get("HB_ICOUNT"), "the limit holds in virtual time only"
    holder = set_group(fleet, 3, f"Fence=cgroup {os.path.basename(cgroup)}", "LeaseTime=1s")[0]
    take_lease(holder)
    event = expire(fleet)
    while "populated 1" in read(f"{cgroup}/cgroup.events"):
        time.sleep(1)
    late_ms, limit_ms = event["late-ns"] / 1e6, group(holder)["fence-time-us"] / 1e3
    print(f"# {inside} processes inside, {outside} outside: {late_ms:.3f} ms, "
          f"FenceTime {limit_ms:g} ms", flush=True)
    check("killed processes", event["processes"], inside)
    assert late_ms < limit_ms, "the other members take over before the fence has ended"


def test_up_to_1000_processes(fleet):
    for count in 10, 1000:
        fill(fleet, f"{CGROUP}-{count}", count)
        fence(fleet, f"{CGROUP}-{count}", count)


def test_10000_processes(fleet):
    """They first stand by while another cgroup is fenced."""
    many, few = f"{CGROUP}-many", f"{CGROUP}-few"
    fill(fleet, many, 10000)
    fill(fleet, few, 10)
    fence(fleet, few, 10, outside=10000)
    fence(fleet, many, 10000)


sys.exit(main(3, globals()))
