#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Random histories of a group with Run. The number of a history decides its set-up and its steps.
# Two programs must never work at once, and after each step a majority with a healthy candidate
# must have a leader again. FIRST and LAST choose the histories.

import functools
import os
import random
import sys
import time

import run_cluster
from nodes import run_tests
from run_cluster import Cluster, until

STEPS, STOP_S = 8, 3
# A hang, the stop of a unit, its rest after a failure and the start of a member can add up.
PATIENCE_S = 30


class History:
    def __init__(self, cluster, dice):
        self.cluster, self.dice = cluster, dice
        # What ends the lasting fault of a machine, and whether it still votes
        self.faults = {}

    def victim(self, among):
        """Mostly the leader, or None if all have a fault"""
        well = [machine for machine in among if machine not in self.faults]
        leader = self.cluster.leader()
        if leader in well and self.dice.random() < 0.7:
            return leader
        return self.dice.choice(well) if well else None

    def power(self, machine):
        machine.power_off()
        return machine.boot, False

    def cut(self, machine):
        machine.cut()
        return lambda: machine.cut(False), False

    def lose(self, machine, hook):
        machine.run(f"nft 'table inet fault {{ chain c {{ type filter hook {hook} priority 0; "
                    "udp dport 7694 drop; }; }'")
        return lambda: machine.run("nft delete table inet fault"), False

    def deaf(self, machine):
        return self.lose(machine, "input")

    def mute(self, machine):
        return self.lose(machine, "output")

    def blip(self, machine):
        """About as long as the lease"""
        machine.cut()
        time.sleep(self.dice.uniform(0.9, 1.6))
        machine.cut(False)

    def reboot(self, machine):
        machine.shut_down()
        return machine.boot, False

    def stop(self, machine):
        machine.run(f"systemctl stop {machine.unit}")
        return machine.start, False

    def hang(self, server):
        server.freeze()
        return lambda: server.freeze(False), True

    def no_daemon(self, server):
        server.run("systemctl stop hb-units")
        return lambda: server.run("systemctl start hb-units"), True

    def maintenance(self, server):
        server.run("hbctl node maintenance for 1h")
        return lambda: server.run("hbctl node maintenance end"), True

    def move(self, server):
        server.attempt("hbctl move app")

    def release(self, server):
        server.attempt("hbctl lease app release")

    def crash(self, server):
        server.attempt("systemctl kill -s KILL app")

    def daemon_crash(self, server):
        server.attempt("systemctl kill -s KILL hb-units")

    def new_file(self, server):
        """The others follow at their next boot, or never."""
        self.cluster.file = self.cluster.file.partition("FenceTime")[0] + \
            f"FenceTime={self.dice.choice((100, 200, 500))}ms\n"
        server.copy_file()
        server.attempt("hbctl apply")

    def move_and_cut(self, server):
        """The cut meets a unit that stops."""
        server.attempt("timeout 0.3 hbctl move app")
        return self.cut(server)

    OF_ALL = (power, cut, deaf, mute, blip, reboot, stop)
    OF_SERVERS = (hang, no_daemon, maintenance, move, move, release, crash, daemon_crash, new_file,
                  move_and_cut)

    def heal(self, machine):
        print(f"# {time.time():.3f} {machine.name} is well again")
        self.faults.pop(machine)[0]()

    def step(self):
        if len(self.faults) > 1 or (self.faults and self.dice.random() < 0.4):
            self.heal(self.dice.choice(sorted(self.faults, key=lambda each: each.name)))
        action = self.dice.choice(self.OF_ALL + self.OF_SERVERS)
        machine = self.victim(self.cluster.all if action in self.OF_ALL else self.cluster.servers)
        if not machine:
            return
        print(f"# {time.time():.3f} {machine.name}: {action.__name__}")
        if fault := action(self, machine):
            self.faults[machine] = fault

    def await_leader(self):
        cluster = self.cluster
        voters = sum(self.faults.get(machine, (None, True))[1] for machine in cluster.all)
        well = [server for server in cluster.servers if server not in self.faults]
        if voters >= 2 and well:
            assert until(lambda: cluster.leader() in well, PATIENCE_S), "no leader"

    def run(self):
        self.await_leader()
        for _ in range(STEPS):
            self.step()
            # Every third fault follows at once.
            time.sleep(self.dice.uniform(0, 2))
            if self.dice.random() < 2 / 3:
                self.await_leader()
        for machine in list(self.faults):
            self.heal(machine)
        self.await_leader()


def history(number, *_):
    dice = random.Random(number)
    group = dice.choice(("", "Preempt=2s\n")) + dice.choice(("", "Address=10.0.0.100/24\n"))
    unit = f"TimeoutStopSec={STOP_S}\nRestart={dice.choice(('no', 'always'))}\n" + \
        dice.choice(("", "KillMode=process\n"))
    with Cluster(2 + number % 2, group, unit) as cluster:
        for server in cluster.servers:
            server.habit("linger", dice.choice((0.01, 2, 1000, 1000)))
            if dice.random() < 0.5:
                server.habit("fork")
        cluster.start()
        History(cluster, dice).run()
        print(f"# history {number}: {len(cluster.notes('start'))} starts")


numbers = range(int(os.environ.get("FIRST", "1")), int(os.environ.get("LAST", "1")) + 1)
sys.exit(run_tests([(f"history_{n}", functools.partial(history, n)) for n in numbers],
                   run_cluster.install))
