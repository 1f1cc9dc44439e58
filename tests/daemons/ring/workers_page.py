#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The files and commands of Documentation/workers.rst, with systemd, the shipped units and
# Debian's serf.

import contextlib
import os
import shutil
import sys
import time

import machines
import nodes
from machines import Machine, cut_off
from nodes import HBCTL, Node, check, wait_for
from pages import blocks
from pools import main

nodes.WAIT = 200
FIXED, APPLY = blocks("workers", "List the workers")
POOL, SERF, JOIN, LEAVE, REMOVE = blocks("workers", "Let workers join by themselves")
SCRIPT, UNIT, FOLLOW = blocks("workers", "Follow the workers")


class Server(Machine):
    def __init__(self, number, name):
        super().__init__(number, name)
        self.run("""for folder in /etc/serf /var/lib /usr/local/bin; do
                mount -t tmpfs -o mode=755 none $folder
            done
            mkdir /var/lib/hb
            systemctl enable hb-ring""")

    def copy_to(self, other, *paths):
        for path in paths:
            shutil.copy(self.root + path, other.root + path)


class Monitor(Server):
    def follow(self):
        self.write("/usr/local/bin/follow-workers", SCRIPT)
        self.write("/usr/local/bin/give-jobs-away", '#!/bin/sh\necho "$1" >> /var/lib/given\n')
        self.write("/etc/systemd/system/follow-workers.service", UNIT)
        self.write("/var/lib/given", "")
        self.run(f"chmod +x /usr/local/bin/*\n{FOLLOW}")

    def shows(self, ready, given=()):
        """These workers may get work, and the jobs of those were given away since the last call."""
        def state():
            return (sorted(os.listdir(folder)) if os.path.isdir(folder) else [],
                    sorted(self.read("/var/lib/given").split()))
        folder = f"{self.root}/var/lib/workers/ready"
        want = [each.name for each in ready], [each.name for each in given]
        with contextlib.suppress(AssertionError):
            wait_for("this state", lambda: state() == want)
        time.sleep(2)
        assert state() == want, f"{state()}, not {want}\n{self.log()[-3000:]}"
        self.write("/var/lib/given", "")


@contextlib.contextmanager
def three_servers(text):
    Node.load()
    machines.install("serf.service")
    shutil.copy(f"{os.path.dirname(HBCTL)}/hb-ring", "/usr/sbin")
    with contextlib.ExitStack() as stack:
        servers = [stack.enter_context(contextlib.closing(kind(number, name)))
                   for kind, number, name in ((Monitor, 1, "monitor"), (Server, 11, "worker-1"),
                                              (Server, 12, "worker-2"))]
        servers[0].run("hbctl key generate /etc/hb/key")
        # Fewer heartbeats make the waits cheaper.
        servers[0].write("/etc/hb/hb.conf", text.replace("=2m", "=40s\nInterval=1s\nMultiplier=3"))
        yield servers


def test_a_list_of_workers():
    with three_servers(FIXED) as (monitor, one, two):
        for worker in one, two:
            monitor.copy_to(worker, "/etc/hb/hb.conf", "/etc/hb/key")
        for server in monitor, one, two:
            server.run(APPLY)
        monitor.follow()
        monitor.shows([one, two])
        with cut_off(one):
            monitor.shows([two], [one])
        monitor.shows([one, two])
        # A reboot that is no death, to another address
        two.run("hbctl leave reboot")
        two.power_off()
        monitor.shows([one])
        two.address = "10.0.0.99"
        two.power_on()
        two.run("systemctl start hb")
        monitor.shows([one, two], [two])
        # Both workers have run all the time.
        monitor.run("systemctl restart hb")
        time.sleep(5)
        monitor.shows([one, two])
        # One dies and one is removed while hb is stopped on the monitor.
        monitor.run("systemctl stop hb")
        one.power_off()
        monitor.write("/etc/hb/hb.conf",
                      monitor.read("/etc/hb/hb.conf").replace("[Node worker-2]\nAddress=any", ""))
        monitor.run("systemctl start hb")
        monitor.shows([], [two])
        monitor.shows([], [one])


def test_workers_join():
    with three_servers(POOL) as (monitor, one, two):
        monitor.run(SERF)
        monitor.run(JOIN)
        monitor.follow()
        for worker in one, two:
            monitor.copy_to(worker, "/etc/hb/hb.conf", "/etc/hb/key", "/etc/serf/hb.json")
            worker.run(JOIN)
        monitor.shows([one, two])
        for server in monitor, one:
            server.run("systemctl restart serf")
        time.sleep(20)
        monitor.shows([one, two])
        two.power_off()
        monitor.shows([one], [two])
        monitor.run("hbctl wait down worker-2 --timeout 1s")
        one.run(REMOVE)
        wait_for("the removal", lambda: time.sleep(2) or
                 monitor.attempt("hbctl peer show worker-2").returncode)
        one.run(LEAVE)
        monitor.shows([], [one])
        check("peers", monitor.run("hbctl -j peer show"), "[]\n")


if __name__ == "__main__":
    sys.exit(main(globals()))
