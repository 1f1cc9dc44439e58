#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# precision_guest.py INTERVAL_MS idle|load: what precision.py runs in each guest.
#
# The node b has a bridge, to which each observer has a cable. Half of the nodes of hb are strict.
# cutter.c silences the bridge, so all observers see the same deaths. This prints READY and DONE
# around the part that needs a real-time priority, and then the samples as JSON.

import array
import bisect
import collections
import fcntl
import json
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import time

import detectors
import nodes
import tap

MS = 10 ** 6
SECONDS = 28
# `each`: the nodes of hb of each kind. A cut begins every `pace_ms`, which is a prime, so that the
# deaths meet each phase of the load. It lasts for at least `least_ms`, because the cutter does not
# hear of BIRD's verdict. At 1 ms, BIRD would keep the only CPU busy.
Timing = collections.namedtuple("Timing", "multiplier each bird_sessions pace_ms least_ms")
TIMINGS = {100: Timing(10, 7, 7, 1601, 1100), 10: Timing(3, 5, 1, 211, 130),
           1: Timing(3, 1, 0, 47, 0)}
PRIORITY = 98           # of hb's subscribers, and so of BIRD
VICTIM, VICTIM_CARD = "10.0.0.1", "02:00:0a:00:00:01"
BARE = pathlib.Path("/sys/kernel/debug/hb_bare")
BIRD_ADDRESSES = 100


def ip(node, *commands):
    nodes.run("ip", "-n", node.name, "-batch", "-", input="\n".join(commands).encode())


def new_node(name, addr):
    nodes.run("ip", "netns", "add", name)
    return nodes.Node(name, addr)


def plug_in(victim, name, *addresses):
    """Both ends know each other's cards, because a cut would also silence ARP."""
    node, card = new_node(name, addresses[0]), f"02:00:{socket.inet_aton(addresses[0]).hex(':')}"
    ip(victim, f"link add to-{name} up master eth0 type veth peer name eth0 netns {name} "
       f"address {card}", *(f"neigh add {each} lladdr {card} dev eth0" for each in addresses))
    ip(node, "link set eth0 up", *(f"addr add {each}/24 dev eth0" for each in addresses),
       f"neigh add {VICTIM} lladdr {VICTIM_CARD} dev eth0")
    return node


def name_nodes(victim, each):
    """Returns the observers."""
    kinds = ["usual", "strict"] * each
    observers = [plug_in(victim, f"{kind}-{i}", f"10.0.0.{i}") for i, kind in enumerate(kinds, 10)]
    for node in victim, *observers:
        detectors.name_hb(node)
        if node.name.startswith("strict"):
            nodes.run("hbctl", "-n", node.name, "node", "set", "strict", "yes")
    return observers


class Bird:
    """Its observer has an address for each session. The kernel's capture gives the last packets."""

    def __init__(self, victim, interval_ms):
        timing = TIMINGS[interval_ms]
        own = [f"10.0.0.{BIRD_ADDRESSES + i}" for i in range(timing.bird_sessions)]
        theirs = [f"10.0.0.{2 * BIRD_ADDRESSES + i}" for i in range(timing.bird_sessions)]
        self.node = plug_in(victim, "bird", *own)
        ip(victim, *(f"addr add {each}/24 dev eth0" for each in theirs))
        ip(self.node, *(f"neigh add {each} lladdr {VICTIM_CARD} dev eth0" for each in theirs))
        for node, sessions in (self.node, zip(own, theirs)), (victim, zip(theirs, own)):
            node.make_root()
            detectors.start_bird(node, interval_ms, timing.multiplier, sessions,
                                 PRIORITY, idle_ms=interval_ms)
            fcntl.fcntl(node.logs[0], fcntl.F_SETPIPE_SZ, 1 << 20)
        self.tap = tap.Tap(self.node.name)

    def deaths(self):
        """Yields the times of the last packet and of the line in its log."""
        heard = collections.defaultdict(list)
        for ns, packet in self.tap.packets():
            heard[socket.inet_ntoa(packet[12:16])].append(ns)
        log = os.read(self.node.logs[0], 1 << 20).decode()
        for us, address in re.findall(r"(\d+\.\d{6}) .*Session to (\S+) expired", log):
            told, packets = int(us.replace(".", "")) * 1000, heard[address]
            if before := bisect.bisect(packets, told):
                yield packets[before - 1], told


def samples_of(said, bird, detect_ns):
    """For each detector: the ns from each deadline to the verdict and to the subscriber. A verdict
    between two cuts is a false alarm."""
    lines = [line.split() for line in said.splitlines()]
    cuts = [tuple(map(int, line[1:])) for line in lines if line[0] == "cut"]
    deaths = [(line[1].partition("-")[0], *map(int, line[2:])) for line in lines
              if line[0] == "death"]
    deaths += [("bird", last, told, told) for last, told in (bird.deaths() if bird else ())]
    found = collections.defaultdict(lambda: {"verdict": [], "subscriber": [], "false": 0})
    for kind, last, verdict, subscriber in deaths:
        if not cuts[0][0] < verdict < cuts[-1][1]:
            continue
        # BIRD may give up while a packet waits in its socket.
        if verdict - last < detect_ns or not any(begin < verdict < end for begin, end in cuts):
            found[kind]["false"] += 1
            continue
        found[kind]["verdict"].append(verdict - last - detect_ns)
        found[kind]["subscriber"].append(subscriber - last - detect_ns)
    return found


def measure(victim, observers, interval_ms, helpers):
    timing = TIMINGS[interval_ms]
    nodes.run("insmod", f"{helpers}/hb_bare.ko")
    with nodes.within(victim.name):
        cutter = subprocess.Popen(
            (f"{helpers}/cutter", *map(str, (SECONDS, interval_ms, timing.multiplier,
                                             timing.pace_ms, timing.least_ms)),
             *(node.name for node in observers)), stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    time.sleep(2)
    print("READY", flush=True)
    time.sleep(0.5)
    early = len(BARE.read_bytes())
    said = cutter.communicate()[0]
    bare = array.array("I", BARE.read_bytes()[early:])
    print("DONE", flush=True)
    if cutter.returncode:
        sys.exit("cutter has failed")
    return said.decode(), list(bare)


def main():
    interval_ms, load, helpers = int(sys.argv[1]), sys.argv[2], "/dev/shm"
    timing, module = TIMINGS[interval_ms], os.environ["HB_KO"]
    # A read of the host's files would stop the whole guest.
    for file in ("build/bench-helpers/cutter", "build/bench-helpers/duty",
                 module.replace("/kmod/hb.ko", "/tests/selftests/modules/hb_bare.ko")):
        shutil.copy(file, helpers)
    nodes.run("insmod", module)
    nodes.no_ipv6()
    victim = new_node("b", VICTIM)
    ip(victim, f"link add eth0 up address {VICTIM_CARD} type bridge",
       f"addr add {VICTIM}/24 dev eth0", "link set lo up")
    nodes.run("tc", "-n", "b", "qdisc", "add", "dev", "eth0", "root", "netem")
    bird = Bird(victim, interval_ms) if timing.bird_sessions else None
    observers = name_nodes(victim, timing.each)
    for words in ((), (), (), ("udp",)) if load == "load" else ():
        victim.spawn((f"{helpers}/duty", *words), log=False)
    said, bare = measure(victim, observers, interval_ms, helpers)
    for process in victim.processes:
        process.kill()
    found = samples_of(said, bird, timing.multiplier * interval_ms * MS)
    found["bare"]["verdict"] = bare
    print(json.dumps(found))


if __name__ == "__main__":
    main()
