# SPDX-License-Identifier: GPL-2.0
#
# Many BFD sessions of hb, BIRD or FRR. Each pair of addresses has a session, so two
# namespaces and one cable do. The classes are used as those of many.py are.

import contextlib
import json
import os
import re
import subprocess
import time

import detectors
import many
import nodes

MULTIPLIER = 3
READY_S = 300
# A speaker that needs longer for its handshakes has too many sessions.
HANDSHAKES_S = 30


class Sessions:
    """Two nodes with many pairs of addresses. Both run the same speaker."""

    def __init__(self, peers, interval_ms=many.INTERVAL_MS, priority=0):
        self.interval_ms, self.priority = interval_ms, priority
        self.pair = nodes.pair("bfd-many", 60)
        self.watcher = self.pair[0]
        self.addresses = [[f"10.60.{128 * end + i // 250 + 1}.{i % 250 + 1}"
                           for i in range(peers)] for end in (0, 1)]
        for end, node in enumerate(self.pair):
            many.batch(node.name, [
                f"addr add {own}/16 dev eth0\n"
                f"neigh add {other} lladdr 02:00:00:00:00:0{2 - end} dev eth0 nud permanent"
                for own, other in self.neighbours(node)])

    def neighbours(self, node):
        """The address of the node, and that of its neighbour, for each session"""
        end = self.pair.index(node)
        return list(zip(self.addresses[end], self.addresses[1 - end]))

    def start(self, node):
        raise NotImplementedError

    def count(self):
        """How many sessions are up at the watcher, and how often one has gone down"""
        raise NotImplementedError

    def up(self):
        time.sleep(0.5)
        return self.count()[0] == len(self.addresses[0])

    def add_peers(self, seconds=READY_S):
        for node in self.pair:
            self.start(node)
        nodes.until("all sessions up", seconds, self.up)

    def packets_per_s(self, seconds):
        """That the watcher sends and receives during the next seconds"""
        began, before = time.monotonic(), self.watcher.packets()
        time.sleep(seconds)
        return (self.watcher.packets() - before) / (time.monotonic() - began)

    def trial(self, seconds):
        """Returns how many sessions come up, how often they flap, and packets_per_s()."""
        try:
            self.add_peers(HANDSHAKES_S)
        except TimeoutError:
            return *self.count(), 0
        time.sleep(1)
        _, before = self.count()
        rate = self.packets_per_s(seconds)
        up, downs = self.count()
        return up, downs - before, rate

    @staticmethod
    def die():
        return {}

    def close(self):
        for node in self.pair:
            node.close()


class Hb(Sessions):
    """Without authentication, as BIRD and FRR are here"""

    auth = ""

    def request(self, node, lines):
        """A session stays on the CPU that began it, because veth receives where it sends. So
        the sessions are spread over the CPUs, as the queues of a network card would do."""
        cpus = os.cpu_count()
        with nodes.within(node.name):
            for cpu in range(cpus):
                nodes.run("taskset", "-c", str(cpu), "build/selftests/genl", "-",
                          input="\n".join(lines[cpu::cpus]).encode())

    def start(self, node):
        self.request(node, [f"node-set name=s:{node.name}"])
        self.request(node, [
            f"peer-new name=s:{other} protocol=u32:1 path=[ addr4=4:{other} local4=4:{own} ] "
            f"interval-us=u32:{round(self.interval_ms * 1000)} multiplier=u32:{MULTIPLIER} "
            f"{self.auth}" for own, other in self.neighbours(node)])

    def peers(self):
        return json.loads(nodes.run("hbctl", "-n", self.watcher.name, "-j", "peer", "show"))

    def count(self):
        peers = self.peers()
        return sum(peer["state"] == "up" for peer in peers), sum(peer["downs"] for peer in peers)

    def trial(self, seconds):
        """Heartbeats come before any program. So the sessions are added and looked at while the
        cable is cut, which makes them slow. One without a flap has then come up exactly once."""
        cut = "filter add dev eth0 egress matchall action drop\n"
        for node in self.pair:
            nodes.run("tc", "-n", node.name, "-batch", "-",
                      input=f"qdisc add dev eth0 clsact\n{cut}".encode())
            self.start(node)
        with contextlib.ExitStack() as stack:
            cutters = [stack.enter_context(subprocess.Popen(
                ("tc", "-n", node.name, "-batch", "-"), stdin=subprocess.PIPE, bufsize=0)).stdin
                for node in self.pair]
            for cutter in cutters:
                cutter.write(b"filter del dev eth0 egress\n")
            time.sleep(2)
            rate = self.packets_per_s(seconds)
            for cutter in cutters:
                cutter.write(cut.encode())
        time.sleep(1)
        peers = self.peers()
        return (sum(peer.get("qos", {}).get("observed_ns", 0) >= seconds * 1e9 for peer in peers),
                sum(max(peer["ups"] - 1, 0) for peer in peers), rate)


class HbSigned(Hb):
    """With meticulous keyed SHA1"""

    auth = f"bfd-auth=u32:5 bfd-key=[ secret=x:{os.urandom(20).hex()} ]"


class Daemon(Sessions):
    """A speaker in user space, whose log tells of each change of a session"""

    detector = detectors.Detector
    ups = downs = 0

    def count(self):
        for node in self.pair:
            os.set_blocking(node.logs[0], False)
            said = (node.processes[-1].stdout.read() or b"").decode(errors="replace")
            if node is self.watcher:
                self.ups += len(re.findall(self.detector.up, said))
                self.downs += len(re.findall(self.down, said))
        return self.ups - self.downs, self.downs


class Bird(Daemon):
    detector = detectors.Bird
    down = r"changed state from Up to Down"

    def start(self, node):
        detectors.start_bird(node, self.interval_ms, MULTIPLIER, self.neighbours(node),
                             self.priority)


class Frr(Daemon):
    detector = detectors.Frr
    down = detectors.Frr.down

    def start(self, node):
        detectors.start_frr(node, self.interval_ms, MULTIPLIER, self.neighbours(node),
                            self.priority)


KINDS = {"hb-bfd": Hb, "hb-bfd-sha1": HbSigned, "bird": Bird, "frr": Frr}
