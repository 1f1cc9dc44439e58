#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# precision.py [INTERVAL_MS...]: how long after its deadline is a death known, in real time? This
# needs root, and the folder of rivals.sh in RIVALS. Prints TAP, and a JSON object for each row.
#
# User-Mode Linux runs on the timers of the host. Each guest gets one core with a real-time
# priority, for at most 30 s, so a row takes as many guests as it needs for its deaths.

import collections
import contextlib
import json
import os
import pathlib
import signal
import subprocess
import sys
import threading
import time

import precision_guest

CORE = max(os.sched_getaffinity(0))
LONGEST_S = 30
GUESTS_MAX = 6


def descendants(pid):
    children = collections.defaultdict(list)
    for stat in pathlib.Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            children[int(stat.read_text().rpartition(")")[2].split()[1])].append(
                int(stat.parent.name))
    found = [pid]
    for each in found:
        found += children[each]
    return found


def schedule(kernel, realtime):
    """The guest's kernel must be able to interrupt the guest's processes."""
    for pid in descendants(kernel):
        priority = (2 if pid == kernel else 1) if realtime else 0
        with contextlib.suppress(ProcessLookupError):
            os.sched_setaffinity(pid, {CORE})
            os.sched_setscheduler(pid, os.SCHED_FIFO if realtime else os.SCHED_OTHER,
                                  os.sched_param(priority))


def stolen_s():
    """What the hypervisor of this host has taken from the core"""
    row, = (line.split() for line in pathlib.Path("/proc/stat").read_text().splitlines()
            if line.startswith(f"cpu{CORE} "))
    return int(row[8]) / os.sysconf("SC_CLK_TCK")


def favour(kernel, done, host):
    began, stolen = time.monotonic(), stolen_s()
    try:
        schedule(kernel, True)
        done.wait(LONGEST_S - 0.5)
    finally:
        schedule(kernel, False)
    host.update(seconds=time.monotonic() - began, stolen=stolen_s() - stolen)


def await_end(guest, kernel):
    """In real time, User-Mode Linux sometimes hangs after it has powered down."""
    try:
        guest.wait(2)
    except subprocess.TimeoutExpired:
        os.kill(kernel, signal.SIGKILL)


def run_guest(interval_ms, load, host):
    with subprocess.Popen(
            ("tests/guest/run", "--quiet", "--timeout", "90", "--mem", "512M", "uml-fast", "--",
             "env", f"RIVALS={os.environ['RIVALS']}", "tests/bench/precision_guest.py",
             str(interval_ms), load), stdout=subprocess.PIPE, text=True) as guest:
        said = guest.stdout.readline()
        if said.strip() != "READY":
            sys.exit(said + guest.stdout.read())
        kernel = next(pid for pid in descendants(guest.pid)
                      if pathlib.Path(f"/proc/{pid}/comm").read_text() == "linux\n")
        done = threading.Event()
        thread = threading.Thread(target=favour, args=(kernel, done, host))
        thread.start()
        said = guest.stdout.readline()
        done.set()
        thread.join()
        samples = guest.stdout.readline()
        await_end(guest, kernel)
        if guest.wait():
            sys.exit(said + samples[:1000] + guest.stdout.read())
    return json.loads(samples)


def summary(samples):
    """The nearest ranks, in microseconds"""
    ordered = sorted(samples)
    return [round(ordered[(len(ordered) * percent + 99) // 100 - 1] / 1000, 1)
            for percent in (50, 99, 100) if ordered]


def measure(interval_ms, load):
    """Prints the rows, and returns whether each has its deaths."""
    timing = precision_guest.TIMINGS[interval_ms]
    wanted = dict.fromkeys(("usual", "strict"), 100 if interval_ms == 100 else 1000)
    if timing.bird_sessions:
        wanted["bird"] = 100
    rows = collections.defaultdict(lambda: {"verdict": [], "subscriber": [], "false": 0})
    host = collections.Counter()

    def has_enough():
        return all(len(rows[kind]["verdict"]) >= count for kind, count in wanted.items())

    for _ in range(GUESTS_MAX):
        for kind, found in run_guest(interval_ms, load, host).items():
            for key, value in found.items():
                rows[kind][key] += value
        if has_enough():
            break
    for kind in "bare", *wanted:
        row = rows[kind]
        print(json.dumps({
            "figure": "precision", "interval_ms": interval_ms, "multiplier": timing.multiplier,
            "load": load, "detector": kind, "samples": len(row["verdict"]), "false": row["false"],
            "verdict_us": summary(row["verdict"]), "subscriber_us": summary(row["subscriber"]),
            "steal_percent": round(100 * host["stolen"] / host["seconds"], 2)}))
    return has_enough()


def main():
    os.chdir(pathlib.Path(__file__).resolve().parents[2])
    subprocess.run(("make", "-s", "-C", "tests/bench", "subscribers"), check=True)
    intervals = map(int, sys.argv[1:] or precision_guest.TIMINGS)
    cases = [(interval_ms, load) for interval_ms in intervals for load in ("idle", "load")]
    print(f"KTAP version 1\n1..{len(cases)}", flush=True)
    failed = False
    for number, (interval_ms, load) in enumerate(cases, 1):
        enough = measure(interval_ms, load)
        failed |= not enough
        print(f"{'ok' if enough else 'not ok'} {number} {interval_ms} ms, {load}: enough deaths",
              flush=True)
    return failed


if __name__ == "__main__":
    sys.exit(main())
