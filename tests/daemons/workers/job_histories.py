#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Random histories of the job system in Documentation/workers.rst: with a program that reports,
# with Unit=, and with a plain timeout of 60 s as the control. No job may be stranded or finished
# twice. With hb, a job may begin again only if its program has ended or was away for longer than
# the grace, and the jobs must move within 7 s of a single loss of power.
#
# HISTORIES=FIRST-LAST selects the histories by their numbers, which decide all their steps. Each
# history prints one JSON object for tests/bench.

import json
import os
import random
import sys
import time

from job_cluster import job_system
from nodes import check
from pools import main

FIRST, LAST = map(int, os.environ.get("HISTORIES", "1-1").split("-"))
STEPS = ("restart", "reboot", "kill", "hang", "power_loss", "cut", "reload", "failed_switch",
         "monitor_reboot")
LENGTH, MOVE_WITHIN = 5, 7


class History:
    """What happens to the jobs decides no step, so that all three systems get the same steps."""

    def __init__(self, cluster, number):
        self.cluster, self.monitor, self.moves = cluster, cluster.monitors[0], []
        self.random, self.lengths = random.Random(number), random.Random(-number)
        # Two histories in a row have every kind of step.
        deck = random.Random((number + 1) // 2).sample(STEPS, len(STEPS))
        self.steps = (deck if number % 2 else deck[::-1])[:LENGTH]

    def live(self):
        for step in self.steps:
            self.cluster.load(lambda: self.lengths.randint(15, 40))
            time.sleep(self.random.uniform(1, 8))
            worker = self.random.choice(self.cluster.workers)
            worker.note(step)
            getattr(self, step)(worker)
        return self.cluster.account()

    def choose_stop(self, worker):
        worker.habit("stop-first")
        if self.random.random() < 0.5:
            worker.habit("stop-first", None)

    def restart(self, worker):
        self.choose_stop(worker)
        worker.run("exec systemctl restart job")

    def reboot(self, worker):
        self.choose_stop(worker)
        worker.shut_down()
        time.sleep(self.random.uniform(2, 20))
        worker.boot()

    def kill(self, worker):
        worker.kill()
        time.sleep(1)

    def hang(self, worker):
        worker.hang(self.random.choice((4, 20, 70)))

    def cut(self, worker):
        worker.lose_network(self.random.choice((2, 20, 70)))

    def power_loss(self, worker):
        """The last step's trouble has to be over, so that this is a single fault. The worker
        stays off until its jobs have moved, because its return would free them."""
        time.sleep(10)
        had_jobs = worker.jobs()
        worker.lose_power()
        seconds = worker.await_move()
        if had_jobs:
            self.moves.append(round(seconds, 1))
        worker.boot()

    def reload(self, worker):
        self.random.choice((worker, worker, self.monitor)).reload_module()

    def meanwhile(self, worker, *steps):
        """While the monitor hears nothing, a worker may have trouble of its own."""
        step = self.random.choice((None, None, worker.kill, worker.lose_power, *steps))
        time.sleep(self.random.uniform(5, 45))
        if step:
            step()
        time.sleep(self.random.uniform(5, 45))

    def revive(self, worker):
        if not worker.kernel:
            worker.await_move()
            worker.boot()

    def failed_switch(self, worker):
        servers = self.monitor, *self.random.choice(((), self.cluster.workers))
        for server in servers:
            server.cut()
        self.meanwhile(worker)
        for server in servers:
            if server.kernel:
                server.cut(off=False)
        self.revive(worker)

    def monitor_reboot(self, worker):
        self.random.choice((self.monitor.shut_down, self.monitor.power_off))()
        self.meanwhile(worker, lambda: self.restart(worker))
        self.monitor.boot()
        self.revive(worker)


def histories(kind):
    with job_system(kind) as cluster:
        for number in range(FIRST, LAST + 1):
            history = History(cluster, number)
            account = history.live()
            print(json.dumps({"what": "history", "kind": kind, "number": number,
                              "steps": history.steps, **account._asdict(),
                              "moves": history.moves}), flush=True)
            check("stranded, and finished twice", (account.stranded, account.finished_twice),
                  (0, 0))
            if kind != "timeout":
                check("begun again without need", account.needless, 0)
                check("late moves", [each for each in history.moves if each > MOVE_WITHIN], [])


def test_report():
    histories("report")


def test_unit():
    histories("unit")


def test_timeout():
    histories("timeout")


if __name__ == "__main__":
    sys.exit(main(globals()))
