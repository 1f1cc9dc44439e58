#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A floating address and a fence change hands again and again, while packets pass the gate, programs
# start in the cgroup, and others read the state. The kernel's own checks judge, above all KCSAN. A
# slow machine may end a lease at any time, so the test counts rounds and expects no time.

import contextlib
import os
import subprocess
import sys

from leases import CGROUP, FENCE, numbers
from nodes import HBCTL, check, run, wait_for
from subnet import ADDRESS, ADDRESS6, batch, group, has, main, reaches

ROUNDS = int(os.environ.get("ROUNDS", "5"))
SEND = f"echo > /dev/udp/{ADDRESS}/9; echo > /dev/udp/{ADDRESS6}/9"


@contextlib.contextmanager
def meanwhile(*loops):
    """Each loop is a node, and a command that it repeats."""
    shells = [subprocess.Popen(("nsenter", f"--net=/run/netns/{node.space}", "bash", "-c",
                                f"while read -t 0.02; (($? > 128)); do {command}; done"),
                               stdin=subprocess.PIPE, stdout=subprocess.DEVNULL,
                               stderr=subprocess.DEVNULL) for node, command in loops]
    try:
        yield
    finally:
        for shell in shells:
            shell.communicate()


def roll_out(net, **changes):
    # Under KCSAN, a heartbeat of a group costs so much that softirqs would starve the test.
    net.settings["Interval"] = "1s"
    net.write(**changes)
    net.apply(*net.nodes)


def test_address(net):
    n1, n2, _ = net.nodes
    both = f"{ADDRESS}/24 {ADDRESS6}/64"
    roll_out(net, Address=both)
    net.watch(20000)
    with meanwhile((net.client, SEND), (n1, SEND), (n2, SEND), (n1, f"{HBCTL} group; sleep 0.5")):
        for _ in range(ROUNDS):
            wait_for("a move", lambda: not n1.hbctl("move", "web", "n1")[0] and has(n1))
            with net.unplugged(n1):
                wait_for("a failover", lambda: has(n2) and not has(n1))
            batch(n2, "link add other up type dummy", "link del other")
            for addresses in f"{ADDRESS}/24", both:
                roll_out(net, Address=addresses)
            n2.do("group-del", {"name": "web"})
            check("the address", has(n2), False)
            net.apply(n2)
    wait_for("an answer", lambda: reaches(net.client) and reaches(net.client, ADDRESS6))


def test_fence(net):
    n1, n2, _ = net.nodes
    if not os.path.exists("/sys/fs/cgroup/cgroup.procs"):
        run("mount", "-t", "cgroup2", "none", "/sys/fs/cgroup")
    os.makedirs(CGROUP, exist_ok=True)
    enter = f"echo 0 > {CGROUP}/cgroup.procs"
    name, value = FENCE.split("=")
    roll_out(net, Address=None, Holders=None, **{name: value})
    starts = f"sh -c '{enter}; /bin/true & /bin/true'"
    with meanwhile((n1, starts), (n1, f"{HBCTL} group; sleep 0.5")):
        for _ in range(ROUNDS):
            wait_for("a lease", lambda: not n1.hbctl("lease", "web", "request", next(numbers))[0])
            with subprocess.Popen(("sh", "-c", f"{enter}; exec sleep 1d")) as victim:
                with net.unplugged(n1):
                    wait_for("the fence", lambda: group(n1)["lease-state"] == "expired")
                    wait_for("its victim", lambda: victim.poll() is not None)
                    wait_for("the death", lambda: n2.peer("n1")["state"] == "down")
            n1.do("lease-del", {"name": "web"})


sys.exit(main(globals()))
