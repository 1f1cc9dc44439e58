#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# killed.py guest|host: how soon does a program on another node learn of a killed process? Prints a
# JSON object for each way and size. An emulator exaggerates the time for freeing memory, so `host`
# measures TCP alone on this machine, over the loopback device. It needs root for its priority.

import json
import os
import pathlib
import subprocess
import sys
import time

import detectors
import nodes

TOP = pathlib.Path(__file__).resolve().parents[2]
KILLED = os.environ.get("KILLED", f"{TOP}/build/bench-helpers/killed")
SIZES_MIB = 0, 1024


def measure(way, mib, trials, *more):
    times = []
    for _ in range(trials):
        times.append(int(nodes.run(KILLED, way, str(mib), *more)))
        # A service tells of only one start in a second.
        time.sleep(1.1 if way == "hb" else 0)
    print(json.dumps({"figure": "killed", "way": way, "mib": mib, "huge": bool(more), "ns": times}),
          flush=True)


def on_two_nodes():
    nodes.run("insmod", os.environ["HB_KO"])
    observer, victim = nodes.pair("killed", 0)
    for node, other in (observer, victim), (victim, observer):
        detectors.name_hb(node)
        nodes.run("hbctl", "-n", node.name, "peer", "add", other.name, other.addr)
    nodes.run("hbctl", "-n", victim.name, "service", "add", "app", "detect", "60s")
    time.sleep(2)
    os.environ["VICTIM"] = f"/run/netns/{victim.name}"
    with nodes.within(observer.name):
        for mib in SIZES_MIB:
            for way in "hb", "mutex", "tcp":
                measure(way, mib, 3)


def on_this_machine():
    if "[never]" in pathlib.Path("/sys/kernel/mm/transparent_hugepage/enabled").read_text():
        sys.exit("This machine has switched transparent huge pages off.")
    for mib in SIZES_MIB:
        measure("tcp", mib, 5)
        measure("tcp", mib, 5, "huge")


def main():
    if "HB_VEHICLE" in os.environ:
        return on_two_nodes()
    subprocess.run(("make", "-s", "-C", f"{TOP}/tests/bench", "subscribers"), check=True)
    if sys.argv[1:] == ["host"]:
        return on_this_machine()
    return subprocess.call(
        ("tests/guest/run", "--quiet", "--timeout", "3000", "--mem", "2G", "--icount", "qemu-6.12",
         "--", "env", f"KILLED={KILLED}", "tests/bench/killed.py"),
        cwd=TOP, env={**os.environ, "HB_FILES": KILLED})


if __name__ == "__main__":
    sys.exit(main())
