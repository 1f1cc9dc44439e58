#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# counted.py NAME...: the instructions for a heartbeat of these detectors, on one CPU and on two.
# NAME=PEERS is a node with many peers, as in cost.py, and hb-alone is hb without its standby timer.
# cost.py takes them from the time in which the CPU is not idle. That misses the way into the idle
# state, and is wrong for CPUs that run by turns. So here the emulator counts, with count.c.
#
# Starts its own guests. Prints a JSON object for each figure.

import ctypes
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time

import cluster
import cost
import many
import tap

HELPERS = os.path.abspath("build/bench-helpers")
STANDBY = pathlib.Path("/sys/module/hb/parameters/standby")
SECONDS = 20
MARK = b"\x48\xb8hb count\xc3"      # see count.c; the last byte returns
READ_WRITE_EXECUTE, PRIVATE_ANONYMOUS = 7, 0x22


def make_mark():
    mmap = ctypes.CDLL(None).mmap
    mmap.restype = ctypes.c_void_p
    page = mmap(None, ctypes.c_size_t(len(MARK)), READ_WRITE_EXECUTE, PRIVATE_ANONYMOUS, -1,
                ctypes.c_long(0))
    ctypes.memmove(page, MARK, len(MARK))
    return ctypes.CFUNCTYPE(None)(page)


def in_the_guest(names):
    """Two marks enclose each window. Prints its packets; the first window has no detector."""
    def window(packets):
        before = packets()
        mark()
        time.sleep(SECONDS)
        mark()
        print("packets", packets() - before, flush=True)
    mark = make_mark()
    cluster.load_hb()
    tap.STAMPED.close()
    time.sleep(cost.SETTLE_S)
    window(lambda: 0)
    for name in names:
        STANDBY.write_text("N" if name == "hb-alone" else "Y")
        kind, _, peers = name.removesuffix("-alone").partition("=")
        if peers:
            setup = many.KINDS[kind](int(peers))
            setup.add_peers()
            node = setup.watcher
        else:
            setup = cluster.Cluster([kind])
            node = setup.detectors[kind].pair[0]
        time.sleep(5)
        window(node.packets)
        setup.close()
        time.sleep(3)       # for the end of the namespaces


def measure(names, cpus):
    with tempfile.NamedTemporaryFile("r") as out:
        said = subprocess.check_output(
            ("tests/guest/run", "--quiet", "--smp", str(cpus), "--icount", "qemu-6.12", "--",
             "tests/bench/counted.py", *names), text=True,
            env={**os.environ, "HB_DEVICES": f"-plugin {HELPERS}/count.so,out={out.name}"})
        marks = [int(line) for line in out]
    idle, *busy = (end - begin for begin, end in zip(marks[::2], marks[1::2]))
    _, *packets = (int(line.split()[1]) for line in said.splitlines() if line.startswith("packets"))
    if not len(names) == len(busy) == len(packets):
        sys.exit(f"the guest has left {len(marks)} marks: {said}")
    for name, instructions, beats in zip(names, busy, packets):
        print(json.dumps({"figure": "counted", "detector": name, "cpus": cpus,
                          "per_beat": round((instructions - idle) / beats),
                          "beats_per_s": round(beats / SECONDS, 1)}), flush=True)


def main(names):
    if "HB_VEHICLE" in os.environ:
        in_the_guest(names)
        return
    subprocess.run(("make", "-s", "-C", "tests/bench"), stdout=sys.stderr, check=True)
    for cpus in 1, 2:
        measure(names, cpus)


if __name__ == "__main__":
    main(sys.argv[1:])
