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

import run_cluster
from nodes import main
from run_cluster import NETWORKS, Cluster
from run_history import History

STOP_S = 3
# These steps of systemd take no virtual time by themselves.
SLOW_STEPS = ("ExecStartPre=/bin/sleep 1.5\n", "ExecStopPost=/bin/sleep 1.5\n", "RestartSec=2\n")


def history(number, *_):
    dice = random.Random(number)
    group = dice.choice(("", "Preempt=2s\n")) + dice.choice(("", "Address=10.0.0.100/24\n"))
    unit = f"TimeoutStopSec={STOP_S}\nRestart={dice.choice(('no', 'always'))}\n" + \
        dice.choice(("", "KillMode=process\n")) + dice.choice(("", *SLOW_STEPS))
    with Cluster(2 + number % 2, group, unit, list(NETWORKS)[number % 3]) as cluster:
        for server in cluster.servers:
            server.habit("linger", dice.choice((0.01, 2, 1000, 1000)))
            if dice.random() < 0.5:
                server.habit("fork")
        cluster.start()
        History(cluster, dice).run()
        print(f"# history {number}: {len(cluster.notes('start'))} starts")


numbers = range(int(os.environ.get("FIRST", "1")), int(os.environ.get("LAST", "1")) + 1)
tests_of_histories = {f"history_{n}": functools.partial(history, n) for n in numbers}
sys.exit(main(globals(), run_cluster.install))
