#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# How soon does a monitor know that a worker has joined, has moved, has rebooted to another address,
# or has died? hb and serf have their default timing. Prints TAP, and one JSON object
# for each trial.

import json
import os
import random
import sys
import time

sys.path[0] = os.path.dirname(__file__) + "/../lib"
from pools import Pool, main  # noqa: E402

WORKERS, TRIALS = 10, 3
MONITOR = "[Node monitor]\nAddress=10.0.0.1\n"
# The pause between two looks in seconds, and later as a share of the time so far
LOOK = 0.05


def hb_says(monitor, worker):
    """The address at which the worker is up, "dead", or None"""
    for peer in monitor.json("peer show"):
        path = peer["paths"][0]
        if peer["name"] == worker.name:
            return {"up": path.get("addr") or path.get("from"), "down": "dead"}.get(peer["state"])
    return None


def serf_says(monitor, worker):
    for member in json.loads(monitor.run("exec serf members -format=json"))["members"]:
        if member["name"] == worker.name:
            return {"alive": member["addr"].split(":")[0], "failed": "dead"}.get(member["status"])
    return None


def trial(monitor, worker, judges):
    def measure(event, cause, result):
        # The event falls anywhere between two heartbeats or probes.
        time.sleep(5 + random.random())
        began, waiting = time.monotonic(), dict(judges)
        cause()
        while waiting:
            assert time.monotonic() < began + 300, f"{event}: {list(waiting)}"
            for name, says in list(waiting.items()):
                if says(monitor, worker) == result():
                    print(json.dumps({"detector": name, "event": event, "workers": WORKERS,
                                      "seconds": round(time.monotonic() - began, 2)}), flush=True)
                    del waiting[name]
            time.sleep(max(LOOK, (time.monotonic() - began) * LOOK))

    measure("join", worker.boot, lambda: worker.address)
    measure("move", lambda: worker.move(worker.number + 100), lambda: worker.address)
    time.sleep(5)
    worker.shut_down("reboot")
    worker.number += 100
    measure("reboot", worker.boot, lambda: worker.address)
    measure("death", worker.crash, lambda: "dead")


def trials(engine, settings, judges):
    random.seed(1)
    with Pool(engine, settings) as pool:
        monitor = pool.add("monitor", 1)
        monitor.boot()
        for number in range(1, WORKERS + TRIALS):
            worker = pool.add(f"w{number}", 10 + number)
            if number < WORKERS:
                worker.boot()
            else:
                trial(monitor, worker, judges)


def test_fixed_names():
    trials(None, MONITOR + "".join(f"[Node w{i}]\nAddress=any\n"
                                   for i in range(1, WORKERS + TRIALS)), {"hb": hb_says})


def test_serf():
    """hb tells serf nothing of a death, so the same agents show serf alone."""
    trials("serf", f"Monitors=monitor\nWorkerAddress=any\n{MONITOR}",
           {"hb-serf": hb_says, "serf": serf_says})


sys.exit(main(globals()))
