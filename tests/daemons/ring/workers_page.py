#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The files and commands of Documentation/workers.rst, with systemd, the shipped units and
# Debian's serf.

import contextlib
import os
import re
import shutil
import sys
import time

import machines
import nodes
from machines import Machine
from nodes import HBCTL, Node, check, wait_for
from pages import blocks
from pools import main

nodes.WAIT = 200
FIXED, APPLY = blocks("workers", "List the workers")
POOL, SERF, JOIN, LEAVE, REMOVE = blocks("workers", "Let workers join by themselves")
HANDLER, UNIT, FOLLOW = blocks("workers", "Follow the workers")
COMMANDS = {"send-work-to": 'touch "/var/lib/ready/$1"',
            "send-no-work-to": 'rm -f "/var/lib/ready/$1"',
            "give-jobs-away": 'date +%s.%N > "/var/lib/given-$1"; echo "$1" >> /var/lib/given'}
# After a signal, it is stopped at once, but its jobs go on for some seconds.
PROGRAM = """#!/bin/bash
exec 3> /dev/hb/service; echo job >&3
trap 'echo stop >&3; sleep $(cat /var/lib/seconds); date +%s.%N > /var/lib/ended; exit' TERM
while echo >&3; do sleep 1 3>&-; done
"""
PROGRAM_UNIT = "[Unit]\nAfter=hb.service\n[Service]\nExecStart=/usr/local/bin/job\nKillMode=mixed\n"


class Server(Machine):
    def __init__(self, number, name):
        super().__init__(number, name)
        self.run("""for folder in /etc/serf /var/lib /usr/local/bin; do
                mount -t tmpfs -o mode=755 none $folder
            done
            mkdir /var/lib/hb
            systemctl enable hb-ring""")
        self.write("/usr/local/bin/job", PROGRAM)
        self.write("/etc/systemd/system/job.service", PROGRAM_UNIT)
        self.write("/var/lib/seconds", "0")
        self.run("chmod +x /usr/local/bin/job")

    def shut_down(self):
        """The units stop in their order, and hb.service sees that the machine is to be off."""
        self.write("/etc/systemd/system/test-poweroff.target",
                   "[Unit]\nDefaultDependencies=no\nConflicts=hb.service job.service\n"
                   "After=hb.service job.service\n")
        self.run("systemctl start test-poweroff.target")

    def copy_to(self, other, *paths):
        for path in paths:
            shutil.copy(self.root + path, other.root + path)


class Monitor(Server):
    def follow(self, more=""):
        """An autoscaled pool has one more command for a loss."""
        self.write("/usr/local/bin/worker-changed", HANDLER)
        commands = {**COMMANDS, "give-jobs-away": f"{COMMANDS['give-jobs-away']}\n{more}"}
        for name, command in commands.items():
            self.write(f"/usr/local/bin/{name}", f"#!/bin/sh\n{command}\n")
        # A user's systemd has its StateDirectory elsewhere.
        self.run("mkdir /var/lib/ready /var/lib/workers")
        self.write("/etc/systemd/system/follow-workers.service", UNIT)
        self.write("/var/lib/given", "")
        self.run(f"chmod +x /usr/local/bin/*\n{FOLLOW}")

    def shows(self, ready, given=()):
        """These workers may get work, and the jobs of those were given away since the last call."""
        def state():
            return (sorted(os.listdir(folder)) if os.path.isdir(folder) else [],
                    sorted(self.read("/var/lib/given").split()))
        folder = f"{self.root}/var/lib/ready"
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
        servers[0].write("/etc/hb/hb.conf",
                         text.replace("[Cluster]", "[Cluster]\nInterval=1s\nMultiplier=3"))
        yield servers


@contextlib.contextmanager
def listed_workers():
    with three_servers(FIXED) as (monitor, one, two):
        for worker in one, two:
            monitor.copy_to(worker, "/etc/hb/hb.conf", "/etc/hb/key")
        for server in monitor, one, two:
            server.run(f"{APPLY}\nsystemctl start hb")
        for worker in one, two:
            worker.run("systemctl start job")
        monitor.follow()
        monitor.shows([one, two])
        yield monitor, one, two


def test_a_list_of_workers():
    with listed_workers() as (monitor, one, two):
        one.run("systemctl kill --signal=KILL job")
        monitor.shows([two], [one])
        one.run("systemctl start job")
        monitor.shows([one, two])
        # Both workers have run all the time.
        monitor.run("systemctl restart hb follow-workers")
        time.sleep(10)
        monitor.shows([one, two])
        # One dies and one is removed while hb is stopped on the monitor.
        monitor.run("systemctl stop hb")
        monitor.shows([])
        one.power_off()
        monitor.write("/etc/hb/hb.conf",
                      monitor.read("/etc/hb/hb.conf").replace("[Node worker-2]\nAddress=any", ""))
        monitor.run("systemctl start hb")
        monitor.shows([], [one, two])


def test_a_slow_stop():
    """With the guide's After= and a stop within the grace, no job runs after it was given away."""
    with listed_workers() as (monitor, one, two):
        for seconds, unit, reason, is_safe in (
                (3, PROGRAM_UNIT, "shutdown", True),
                (3, PROGRAM_UNIT.replace("After=hb.service", ""), "shutdown", False),
                (8, PROGRAM_UNIT, "service-stopped", False)):
            one.write("/var/lib/seconds", str(seconds))
            one.write("/etc/systemd/system/job.service", unit)
            one.run("systemctl daemon-reload")
            one.shut_down()
            monitor.shows([two], [one])
            check("why", re.findall(r"LOST +worker-1 reason (\S+)", monitor.log())[-1], reason)
            margin = (float(monitor.read("/var/lib/given-worker-1")) -
                      float(one.read("/var/lib/ended")))
            print(f"# a stop of {seconds} s: given away {margin:+.1f} s after the last job's end")
            check("given away after the end", margin >= 0, is_safe)
            one.run("systemctl start hb; systemctl start job")
            monitor.shows([one, two])


def test_workers_join():
    with three_servers(POOL) as (monitor, one, two):
        monitor.run(SERF)
        monitor.run(JOIN)
        monitor.follow(REMOVE)
        for worker in one, two:
            monitor.copy_to(worker, "/etc/hb/hb.conf", "/etc/hb/key", "/etc/serf/hb.json")
            worker.run(f"{JOIN}\nsystemctl start job")
        monitor.shows([one, two])
        for server in monitor, one:
            server.run("systemctl restart serf")
        time.sleep(20)
        monitor.shows([one, two])
        # The handler retires the worker that is gone, but not the one whose program has died.
        one.run("systemctl kill --signal=KILL job")
        two.power_off()
        monitor.shows([], [one, two])
        wait_for("the removal", lambda: time.sleep(2) or
                 monitor.attempt("hbctl peer show worker-2").returncode)
        one.run("systemctl start job")
        monitor.shows([one])
        one.run(LEAVE)
        monitor.shows([], [one])
        wait_for("the removal", lambda: time.sleep(2) or
                 monitor.run("hbctl -j peer show") == "[]\n")


if __name__ == "__main__":
    sys.exit(main(globals()))
