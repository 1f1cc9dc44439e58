#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# ladder.py: which detectors declare a living node dead under load, and how fast do they
# report a node that really died? All detectors run side by side under the same load. Then
# one node after another falls silent, under the same load.
#
# Prints TAP with a test for each load of hb, and a JSON object for each detector. Runs in
# a virtual machine. For hb alone on a real-time kernel:
#
#   tests/guest/run qemu-6.12-rt -- tests/bench/ladder.py --detectors hb,hb1 --realtime
#
# A module that is already loaded stays. So this shows what hb does without its standby:
#
#   tests/guest/run qemu-6.12 -- bash -c 'insmod $HB_KO standby=0; tests/bench/ladder.py'

import argparse
import json
import os
import random
import sys
import time

import cluster
import detectors
import nodes
import tap
from loads import LOADS, Load

# hb may wait for 1 s before it judges, see HB_DRAIN_PATIENCE_NS.
PATIENCE_S = 3
RCU_PATIENCE = "/sys/module/rcupdate/parameters/rcu_cpu_stall_timeout"


def live(pairs, seconds):
    """The number of false reports for each detector. All nodes are alive."""
    false = dict.fromkeys(pairs.detectors, 0)
    end = time.monotonic() + seconds
    while (left := end - time.monotonic()) > 0:
        for report in pairs.read(left):
            false[report.name] += 1
    return false


def die(pairs, name, capture):
    """Node b falls silent. Returns the time in ns from its last packet to the report, and
    to the verdict. Returns nothing if the detector was down before."""
    detector = pairs.detectors[name]
    live(pairs, 3 * detector.beat_ms / 1000 + random.uniform(0.02, 0.1))
    if not pairs.is_up(name):
        return []
    detector.pair[1].silence(True)
    end = time.monotonic() + PATIENCE_S + 4 * detector.period_ms / 1000
    report = None
    while not report and time.monotonic() < end:
        report = next((r for r in pairs.read(0.1) if r.node == detector.pair[0]), None)
    last = max((ns for ns, packet in capture.packets()
                if detector.is_beat(packet) and not (report and ns > report.ns)), default=0)
    if not report:
        return [[None, None]]
    # a rival that the load kept from sending anything was not alive
    return [[report.ns - last, report.verdict_ns and report.verdict_ns - last]] if last else []


def die_all(pairs, load):
    """One node after another. A capture ends after the load, because its end waits for RCU,
    and RCU may wait for real-time hogs."""
    captures = {name: tap.Tap(detector.pair[0].name, detector.ethertype)
                for name, detector in pairs.detectors.items()}
    deaths = {name: die(pairs, name, capture) for name, capture in captures.items()}
    load.end()
    for name, detector in pairs.detectors.items():
        captures[name].close()
        detector.pair[1].silence(False).wait()
        detector.revive()
    pairs.settle()
    return deaths


def deaths_of(load_name, args):
    """Nobody dies in a flood: its packets look like heartbeats."""
    return 0 if load_name == "flood" else args.deaths


def measure(pairs, load_name, args):
    """One load: a figure for each detector."""
    every = [detector.pair for detector in pairs.detectors.values()]
    load = Load(load_name, every)
    # A device drops all packets for some milliseconds when netem is added or removed.
    netem = load_name.startswith("loss")
    live(pairs, 3 * netem)
    false = live(pairs, args.seconds)
    load.end()
    for name, late in live(pairs, 1).items():    # some could not even print before
        if not netem:
            false[name] += late
    pairs.settle()
    deaths = {name: [] for name in pairs.detectors}
    for _ in range(deaths_of(load_name, args)):
        for name, told in die_all(pairs, Load(load_name, every)).items():
            deaths[name] += told
    for name, detector in pairs.detectors.items():
        yield {"figure": "ladder", "load": load_name, "detector": name,
               "interval_ms": detector.interval_ms, "period_ms": detector.period_ms,
               "realtime": args.realtime, "seconds": args.seconds, "false": false[name],
               "deaths": deaths[name]}


def is_right(figure, deaths):
    """hb reports each death, and decides only after the last packet. There is no false
    report, except with 1 % loss: three lost packets are a death."""
    if not all(told and verdict > 0 for told, verdict in figure["deaths"]):
        return False
    if figure["load"].startswith("loss"):
        return True
    return not figure["false"] and len(figure["deaths"]) == deaths


def unleash(seconds):
    """Nothing limits real-time tasks that run for so long."""
    with open("/proc/sys/kernel/sched_rt_runtime_us", "w", encoding="utf-8") as out:
        out.write("-1\n")
    # Real-time hogs can hold up RCU for as long as they run. Only a longer stall is a fault.
    with open(RCU_PATIENCE, "w", encoding="utf-8") as out:
        out.write(f"{min(seconds + 21, 300):.0f}\n")


def prepare(args):
    """The module that stops CPUs is loaded, too."""
    unleash(args.seconds)
    folder = os.path.dirname(os.environ["HB_KO"])
    nodes.run("insmod", folder.replace("/kmod", "/tests/selftests/modules") + "/hb_stall.ko")
    if args.advised:
        # Above this program and its children, too. They would stall hb at each death.
        for pid in nodes.run("pgrep", "ksoftirqd|ktimers").split():
            os.sched_setscheduler(int(pid), os.SCHED_FIFO, os.sched_param(cluster.PRIORITY + 1))
    random.seed(1)


def arguments():
    parser = argparse.ArgumentParser()
    parser.add_argument("--detectors", default="hb,hb1", help=",".join(detectors.ALL))
    parser.add_argument("--loads", default=",".join(LOADS))
    parser.add_argument("--seconds", type=float, default=10, help="for each load")
    parser.add_argument("--deaths", type=int, default=3, help="for each load and detector")
    parser.add_argument("--interval", type=float, default=10, metavar="MS")
    parser.add_argument("--realtime", action="store_true",
                        help=f"user space of the detectors at SCHED_FIFO {detectors.REALTIME}")
    parser.add_argument("--advised", action="store_true",
                        help="softirqs before hogs, as hbctl advises for PREEMPT_RT")
    return parser.parse_args()


def main():
    args = arguments()
    prepare(args)
    pairs = cluster.Cluster(args.detectors.split(","), args.interval, args.realtime)
    print("KTAP version 1", flush=True)
    number = failed = 0
    try:
        for detector in pairs.detectors.values():
            # The first filter loads modules, which would wait for real-time hogs later.
            victim = detector.pair[1]
            nodes.run("tc", "-n", victim.name, "qdisc", "add", "dev", "eth0", "clsact")
            victim.silence(True).wait()
            victim.silence(False).wait()
        pairs.settle()
        for load in args.loads.split(","):
            for figure in measure(pairs, load, args):
                print(json.dumps(figure), flush=True)
                if not figure["detector"].startswith("hb"):
                    continue
                number, right = number + 1, is_right(figure, deaths_of(load, args))
                failed += not right
                print(f"{'ok' if right else 'not ok'} {number} {load}: {figure['detector']} "
                      "reports all deaths, and no false one", flush=True)
    finally:
        pairs.close()
    print(f"1..{number}")
    return failed > 0


if __name__ == "__main__":
    sys.exit(main())
