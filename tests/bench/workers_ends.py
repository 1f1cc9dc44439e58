#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# How soon does `hbctl workers` pause a worker and give its jobs away, for each kind of end? hb
# tells serf nothing of these, so the same agents show serf alone. Both have their default timing.
# Prints TAP, and one JSON object for each trial.

import json
import os
import random
import re
import signal
import sys
import time

sys.path[0] = os.path.dirname(__file__) + "/../lib"
from nodes import wait_for  # noqa: E402
from pools import Pool, end, main  # noqa: E402
from schedulers import SERVICE, Command, signal_program, start_program  # noqa: E402

WORKERS, TRIALS = 10, 3
# How often and for how long serf's log is read, in seconds
LOOK, PATIENCE = 0.05, 30
# A program that is stopping keeps its jobs for 90 s.
LOST_WITHIN = 100


def kill_container(worker):
    for program in list(worker.programs):
        worker.stop(program)
    end(worker.kernel)
    worker.kernel = None


def stop_machine(worker, reason):
    worker.stop_hb(reason)
    worker.stop_serf()


ENDS = {
    "loss of power": lambda worker: worker.crash(),
    "shutdown": lambda worker: stop_machine(worker, "shutdown"),
    "reboot": lambda worker: stop_machine(worker, "reboot"),
    "container killed": kill_container,
    "device set down": lambda worker: worker.run("ip link set eth0 down"),
    "hb stopped": lambda worker: worker.stop_hb(),
    "program killed": lambda worker: worker.stop("job"),
    "program stopped": lambda worker: worker.stop("job", signal.SIGTERM),
    "program hangs": lambda worker: signal_program(worker, signal.SIGSTOP),
}


def join(pool, command, number):
    worker = pool.add(f"w{number}", 10 + number)
    worker.boot()
    start_program(worker)
    wait_for(worker.name, lambda: command.stories().get(worker.name, "").endswith("ready"))
    return worker


def trial(command, worker, kind):
    # The end falls anywhere between two heartbeats, reports or probes.
    time.sleep(5 + random.random())
    command.seen += len(command.changes())
    began, seconds = time.time(), {}
    ENDS[kind](worker)
    while time.time() < began + (PATIENCE if "lost" in seconds else LOST_WITHIN):
        for change in command.changes():
            if change["worker"] == worker.name:
                seconds.setdefault(change["state"], round(change["realtime_ns"] / 1e9 - began, 2))
        if time.time() < began + PATIENCE and re.search(
                rf"EventMember(Failed|Leave): {worker.name} ", command.monitor.log("serf")):
            seconds.setdefault("serf", round(time.time() - began, 2))
        if {"lost", "serf"} <= set(seconds):
            break
        time.sleep(max(LOOK, (time.time() - began) * LOOK / 5))
    assert "lost" in seconds, kind
    print(json.dumps({"what": "end", "end": kind, **seconds}), flush=True)


def test_ends():
    random.seed(1)
    for _ in range(TRIALS):
        with Pool("serf", f"Monitors=monitor\nWorkerAddress=any\n{SERVICE}"
                  "[Node monitor]\nAddress=10.0.0.1\n") as pool:
            monitor = pool.add("monitor", 1)
            monitor.boot()
            command = Command(monitor, "service job")
            for number in range(1, WORKERS):
                join(pool, command, number)
            for number, kind in enumerate(ENDS, WORKERS):
                worker = join(pool, command, number)
                trial(command, worker, kind)
                if worker.kernel:
                    worker.crash()


sys.exit(main(globals()))
