#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# The hb-witness of this tree votes for two servers with the module and the programs of the release.
# The client asks each card directly, so a second holder cannot hide.

import contextlib
import os
import subprocess
import time
from pathlib import Path

from machines import CONF, KEY, Machine, ip, load, network, run, start_client, wait_for
from results import check, report_tests

CGROUP = Path("/sys/fs/cgroup/db")


@contextlib.contextmanager
def group(lines):
    with network() as stack:
        machines = [Machine(stack, number, "new" if number == 3 else "old")
                    for number in (1, 2, 3)]
        CONF.write_text(f"[Cluster]\nKey={KEY}\nInterval=100ms\nMultiplier=5\n" + "".join(
            f"[Node n{number}]\nAddress=10.0.0.{number}\n" for number in (1, 2, 3)) + lines)
        for server in machines[:2]:
            server.hbctl(f"apply {CONF}")
        yield stack, *machines[:2], machines[2].start("hb-witness", "n3", CONF)


@contextlib.contextmanager
def parted(one, *others):
    """Only the heartbeats between these machines are lost."""
    routes = [(a, f"blackhole 10.0.0.{b[1:]}") for other in others
              for a, b in ((one, other), (other, one))]
    for space, route in routes:
        ip(f"route add {route}", space=space)
    yield
    for space, route in routes:
        ip(f"route del {route}", space=space)


def test_an_address():
    with group("[Group web]\nAddress=10.0.0.100/24\nHolders=n1 n2\nPreempt=1s\n") as \
            (stack, n1, n2, witness):
        witness.wait("votes for n1")
        tally = start_client(stack)
        check("the holder", tally(4)[1:], (0, 1))
        for server in n1, n2:
            server.hbctl("check")
        assert "other" not in witness.log.read_text(), witness.log.read_text()
        with parted("n1", "n2"):
            check("what the client sees without the standby", tally(2), (0, 0, 1))
            with parted("n1", "n3"):
                outage, *rest = tally(2)
        check("two holders, and the new one", rest, [0, 2])
        assert outage < 0.9, f"the failover takes {outage} s"


def test_a_fence():
    if not CGROUP.exists():
        if not os.path.exists("/sys/fs/cgroup/cgroup.procs"):
            run("mount", "-t", "cgroup2", "none", "/sys/fs/cgroup")
        CGROUP.mkdir()
    with group("[Group db]\nFence=cgroup db\n") as (stack, n1, n2, witness):
        witness.wait("group db: votes")
        wait_for("the lease", lambda: not n1.call("hbctl", "lease", "db", "request", 42)[0])
        stack.callback(n1.call, "hbctl", "lease", "db", "release")
        database = subprocess.Popen(("sh", "-c", f"echo 0 > {CGROUP}/cgroup.procs; exec sleep 1d"))
        stack.callback(database.kill)
        with parted("n1", "n2"):
            time.sleep(3)
            check("the database without the standby", database.poll(), None)
            with parted("n1", "n3"):
                n2.wait("takeover n1")
                check("the database at the takeover", database.poll(), -9)


load("old")
report_tests(globals())
