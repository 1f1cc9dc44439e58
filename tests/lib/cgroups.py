# SPDX-License-Identifier: GPL-2.0
#
# Processes in the cgroup of a fence, and the end of its lease

import os
import subprocess

from leases import CGROUP, group, news
from nodes import wait_for


def read(path):
    with open(path, encoding="ascii") as file:
        return file.read()


def start(command, cgroup=CGROUP):
    os.makedirs(cgroup, exist_ok=True)
    process = subprocess.Popen(("sh", "-c", f"echo 0 > {cgroup}/cgroup.procs; {command}"))
    wait_for("the process", lambda: str(process.pid) in read(f"{cgroup}/cgroup.procs").split())
    return process


def expire(fleet):
    """Returns the event `fenced`."""
    holder = fleet.nodes[0]
    with fleet.cut_off(1):
        wait_for("the end", lambda: group(holder)["lease-state"] == "expired")
    wait_for("all are up", fleet.is_up)
    return next(event for event in news(holder) if event["type"] == "fenced")
