#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# bfd.py WHAT: BFD of hb next to its rivals. bfd.sh starts the guest.
# Prints a JSON object for each figure.
#
#   bfd-cost      instructions and timer interrupts per packet, with 100 peers (virtual time)
#   bfd-latency   from a deadline to the end of its report (virtual time)
#   bfd-memory    bytes of a session (virtual time)
#   bfd-capacity  the most sessions that do not flap at 50 ms x 3 (real time)
#   bfd-hogs      flaps at 3.3 ms x 3, with endless loops at priority 99 on all CPUs (real time)

import contextlib
import json
import os
import pathlib
import re
import subprocess
import sys
import time

import cost
import detectors
import ladder
import many
import nodes
import sessions

PEERS = 100
# Batches of heartbeats merge during the first hundred intervals.
MERGE_S = 10
CAPACITY_MS = 50
CAPACITY_S = 10
# Each search takes these steps, up or down from the first one, until it has found the limit.
STEPS = (25, 50, 70, 100, 140, 200, 280, 400, 560, 800, 1100, 1400, 2000, 2800, 4000, 5600, 8000)
FIRST = {"bird": 400, "frr": 100, "hb-bfd": 1100}
HOGS_MS = 3.3
HOGS_SESSIONS = 10
TRACING = pathlib.Path(many.TRACING)


def tell(**figure):
    print(json.dumps(figure), flush=True)


def timer_interrupts():
    counts = re.search(r"LOC:([ \d]+)", pathlib.Path("/proc/interrupts").read_text())[1]
    return sum(map(int, counts.split()))


def cost_of(measure, name, seconds=cost.MANY_S):
    with contextlib.closing((many.KINDS | sessions.KINDS)[name](PEERS)) as network:
        network.add_peers()
        time.sleep(MERGE_S * name.startswith("hb"))
        before = timer_interrupts()
        figure = measure.of(network.watcher, seconds)
        interrupts = (timer_interrupts() - before) / seconds / figure["beats_per_s"]
    return {"detector": name, "peers": PEERS, "interrupts": round(interrupts, 3), **figure}


def bfd_cost():
    measure = cost.Cost(60)
    for name in "hb-bfd", "hb-bfd-sha1":
        tell(**cost_of(measure, name))
    tell(**cost_of(measure, "bird", 3))


def ages_ns(judge):
    """Of the judge's verdicts. The trace also has the events of the other node."""
    events = json.loads(nodes.run("hbctl", "-n", judge.name, "-j", "events"))
    verdicts = {event["seq"]: event["monotonic_ns"] for event in events
                if event.get("reason") == "timeout" and event.get("to") == "down"}
    for at, seq, age in re.findall(r"([\d.]+): hb_event_sent: seq=(\d+) .* age=(\d+)",
                                   (TRACING / "trace").read_text()):
        if abs(float(at) * 1e9 - verdicts.get(int(seq), 0)) < 1e6:
            del verdicts[int(seq)]
            yield int(age)


def latency_of(kind):
    """Two fifths of the packets to the judge get lost, so that its peer dies again and again."""
    with contextlib.closing(kind(40, 10)) as pair:
        judge, victim = pair.pair
        (TRACING / "trace").write_text("")
        # The monitors stay as listeners, but their output must not fill a pipe.
        for node in pair.pair:
            node.processes[0].kill()
        judge.spawn(("hbctl", "-n", judge.name, "monitor"), log=False)
        nodes.run("tc", "-n", victim.name, "qdisc", "add", "dev", "eth0", "root", "netem", "loss",
                  "40%")
        time.sleep(120)
        ages = sorted(ages_ns(judge))
    return {"detector": kind.name, "deaths": len(ages), "median_ns": ages[len(ages) // 2]}


def bfd_latency():
    (TRACING / "trace_clock").write_text("mono")
    many.Hb.trace("type == 0 && to == 2", 1)
    tell(**latency_of(detectors.HbBfd))


def private_bytes(network):
    """The memory of the daemons that no file backs"""
    texts = (pathlib.Path(f"/proc/{process.pid}/status").read_text()
             for node in network.pair for process in node.processes)
    return 1024 * sum(int(re.search(r"RssAnon:\s+(\d+)", text)[1]) for text in texts)


def bytes_of(name, peers):
    with contextlib.closing(sessions.KINDS[name](peers, 1000)) as network:
        before = many.object_bytes()
        network.add_peers()
        return many.object_bytes() - before + private_bytes(network)


def bfd_memory():
    """The difference between two numbers of sessions leaves out what a node needs once."""
    for name, few, more in ("hb-bfd", 10, 1010), ("hb-bfd-sha1", 10, 1010), ("bird", 10, 60):
        each = (bytes_of(name, more) - bytes_of(name, few)) // (2 * (more - few))
        tell(detector=name, sessions=more, bytes_per_session=each)


def flaps_of(name, count):
    """The rivals have the real-time priority that their manuals advise. A speaker that is
    overloaded may send too seldom, and still not flap, so the packets are counted too."""
    network = sessions.KINDS[name](count, CAPACITY_MS, detectors.REALTIME)
    with contextlib.closing(network):
        many.progress(f"{name} gets {count} sessions")
        up, flaps, rate = network.trial(CAPACITY_S)
    return {"up": up, "flaps": flaps, "gap_ms": rate and round(2000 * count / rate, 1)}


def holds(name, count):
    figure = flaps_of(name, count)
    tell(detector=name, sessions=count, seconds=CAPACITY_S, **figure)
    return figure["up"] == count and not figure["flaps"]


def bfd_capacity(*wanted):
    """NAME=COUNT measures only this speaker, and begins with this many sessions."""
    # Above the rivals, which would keep this program from ending them
    os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(detectors.REALTIME + 1))
    for name, first in dict(word.split("=") for word in wanted).items() or FIRST.items():
        step = STEPS.index(int(first))
        # On a slow host, the first step can already be too much.
        upwards = holds(name, STEPS[step])
        for count in STEPS[step + 1:] if upwards else reversed(STEPS[:step]):
            if holds(name, count) != upwards:
                break


def bfd_hogs(seconds="60"):
    """The loops end by themselves, because nothing else runs meanwhile."""
    ladder.unleash(int(seconds))
    with contextlib.closing(sessions.Hb(HOGS_SESSIONS, HOGS_MS)) as network:
        network.add_peers()
        began, before = time.monotonic(), network.watcher.packets()
        loop = f"sleep 1; SECONDS=0; while ((SECONDS <= {seconds})); do :; done"
        hog = ("chrt", "-f", "99", "bash", "-c", loop)
        hogs = [subprocess.Popen(("taskset", "-c", str(cpu), *hog))
                for cpu in range(os.cpu_count())]
        if any(process.wait() for process in hogs):
            sys.exit("a loop did not run")
        rate = (network.watcher.packets() - before) / (time.monotonic() - began)
        up, flaps = network.count()
    tell(detector="hb-bfd", sessions=HOGS_SESSIONS, up=up, flaps=flaps,
         interval_ms=HOGS_MS, seconds=int(seconds), beats_per_s=round(rate))


PARTS = {"bfd-cost": bfd_cost, "bfd-latency": bfd_latency, "bfd-memory": bfd_memory,
         "bfd-capacity": bfd_capacity, "bfd-hogs": bfd_hogs}

if __name__ == "__main__":
    nodes.run("insmod", os.environ["HB_KO"])
    PARTS[sys.argv[1]](*sys.argv[2:])
