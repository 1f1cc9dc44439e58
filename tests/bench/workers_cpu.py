#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# The CPU time of `hbctl workers` next to that of `hbctl monitor`, from their start until half of
# 10,000 workers have died at once and are lost. All of them run side by side, as text and as JSON.
#
# Starts its own guest, with virtual time. Prints TAP, and a JSON object for each format.

import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time

import cluster
import tap
from monitor import MANY, MIRROR, Monitor, timing

FORMATS = {"text": (), "JSON": ("-j",)}
GRACE_S = 5


def cpu_ms(process):
    process.terminate()
    usage = os.wait4(process.pid, 0)[2]
    return round(1000 * (usage.ru_utime + usage.ru_stime))


def measure(folder):
    monitor, (interval_ms, multiplier) = Monitor(folder), timing(MANY)
    monitor.watch(MANY, interval_ms, multiplier)
    # The command reads this file for its Monitors.
    os.makedirs("/etc/hb", exist_ok=True)
    shutil.copy(folder / "hb.conf", "/etc/hb")
    subprocess.run(monitor.hbctl("wait", "up", "all"), check=True)
    running = {}
    for name, options in FORMATS.items():
        # So many deaths at once would only pause the workers.
        for command, *words in ("monitor",), ("workers", "shared-grace", "0s"):
            with open(folder / f"{command}.{name}", "wb") as out:
                running[command, name] = subprocess.Popen(
                    monitor.hbctl(*options, command, *words), stdout=out,
                    env={**os.environ, "HB_PROTECT": "no"})
    time.sleep(10)
    monitor.mirror.send_signal(signal.SIGUSR1)
    time.sleep(interval_ms * multiplier / 1000 + GRACE_S + 4)
    used = {key: cpu_ms(process) for key, process in running.items()}
    monitor.close()
    for name in FORMATS:
        said = (folder / f"workers.{name}").read_text().lower()
        yield {"figure": "workers-cpu", "format": name, "workers": MANY,
               **{state: said.count(state) for state in ("ready", "paused", "lost")},
               "monitor_ms": used["monitor", name], "workers_ms": used["workers", name]}


def in_the_guest():
    cluster.load_hb()
    tap.STAMPED.close()
    print(f"KTAP version 1\n1..{len(FORMATS)}")
    failed = False
    with tempfile.TemporaryDirectory() as folder:
        for number, figure in enumerate(measure(pathlib.Path(folder)), 1):
            good = (figure["ready"] == 2 * figure["paused"] == 2 * figure["lost"] == MANY and
                    figure["workers_ms"] <= 2 * figure["monitor_ms"])
            print(f"{json.dumps(figure)}\n{'ok' if good else 'not ok'} {number} {figure['format']}")
            failed |= not good
    return failed


def main():
    if "HB_VEHICLE" in os.environ:
        return in_the_guest()
    subprocess.run(("make", "-s", "-C", "tests/bench"), stdout=sys.stderr, check=True)
    return subprocess.call(("tests/guest/run", "--quiet", "--timeout", "1800", "--mem", "1G",
                            "--icount", "qemu-6.12", "--", "env", f"MIRROR={MIRROR}",
                            "tests/bench/workers_cpu.py"), env={**os.environ, "HB_FILES": MIRROR})


if __name__ == "__main__":
    sys.exit(main())
