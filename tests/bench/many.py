# SPDX-License-Identifier: GPL-2.0
#
# One node of hb with many peers.
#
# Two nodes of hb have at most one session, so each peer needs its own namespace and cable.

import json
import pathlib
import re
import time

import detectors
import nodes

TRACING = "/sys/kernel/tracing"
INTERVAL_MS = 100
SLOW_MS = 2000
# With more peers, a look at all paths takes minutes on an emulator next to their heartbeats.
FEW = 100


def batch(space, lines):
    """Commands for ip(8) in that namespace."""
    # ip keeps a descriptor open for each namespace that a line names.
    for first in range(0, len(lines), 400):
        nodes.run("ip", *(("-n", space) if space else ()), "-batch", "-",
                  input="\n".join(lines[first:first + 400]).encode())


def object_bytes():
    """Of all objects that are in use in the kernel's caches"""
    pathlib.Path("/proc/sys/vm/drop_caches").write_text("2")
    time.sleep(5)       # RCU frees some of them later
    rows = [line.split() for line in pathlib.Path("/proc/slabinfo").read_text().splitlines()]
    return sum(int(row[1]) * int(row[3]) for row in rows[2:])


def kernel_bytes():
    """Memory that the kernel has allocated for itself."""
    time.sleep(1)       # RCU frees some of it later
    with open("/proc/meminfo", encoding="utf-8") as meminfo:
        return 1024 * sum(map(int, re.findall(r"^(?:Slab|Percpu|VmallocUsed): +(\d+)",
                                              meminfo.read(), re.M)))


def progress(text):
    print(f"# {time.monotonic():.0f} s: {text}", flush=True)


def mac(end, i):
    return f"02:00:00:0{end}:{i >> 8:02x}:{i & 255:02x}"


class Hb:
    """The watcher has a cable to each peer."""

    nets = (10,)        # The first byte of the addresses of each path

    def __init__(self, peers):
        nodes.no_ipv6()
        self.watcher = nodes.Node("hb-many", "10.1.0.1")
        self.peers = [nodes.Node(f"hb-p{i}", f"10.2.{i >> 8}.{i & 255}")
                      for i in range(peers)]
        batch(None, [f"netns add {node.name}" for node in (self.watcher, *self.peers)])
        batch(None, [f"link add d{i} address {mac(1, i)} netns {self.watcher.name} type veth "
                     f"peer name eth0 address {mac(2, i)} netns {peer.name}"
                     for i, peer in enumerate(self.peers)])
        hub = self.addresses(self.watcher)
        near = ["link set lo up", *(f"addr add {addr}/32 dev lo" for addr in hub)]
        for i, peer in enumerate(self.peers):
            near.append(f"link set d{i} up")
            far = ["link set eth0 up"]
            for here, there in zip(hub, self.addresses(peer)):
                near += [f"route add {there}/32 dev d{i} src {here}",
                         f"neigh add {there} lladdr {mac(2, i)} dev d{i} nud permanent"]
                far += [f"addr add {there}/32 dev eth0",
                        f"route add {here}/32 dev eth0 src {there}",
                        f"neigh add {here} lladdr {mac(1, i)} dev eth0 nud permanent"]
            batch(peer.name, far)
        batch(self.watcher.name, near)
        progress(f"{peers} nodes are connected")

    def name(self):
        for node in (self.watcher, *self.peers):
            detectors.name_hb(node)

    def addresses(self, node):
        return [f"{net}{node.addr[2:]}" for net in self.nets]

    def watch(self, node, others, interval_ms):
        lines = [f"peer-new name=s:{other.name} " +
                 "".join(f"path=[ addr4=4:{addr} ] " for addr in self.addresses(other)) +
                 f"interval-us=u32:{interval_ms * 1000} multiplier=u32:3" for other in others]
        with nodes.within(node.name):
            nodes.run("build/selftests/genl", "-", input="\n".join(lines).encode())

    def show(self, what):
        return json.loads(nodes.run("hbctl", "-n", self.watcher.name, "-j", what, "show"))

    def up(self):
        return all(path["state"] == "up" for path in self.show("path"))

    def add_peers(self):
        """Returns the kernel memory of a peer. Both ends are in this kernel."""
        self.name()
        before = kernel_bytes()
        self.meet()
        return (kernel_bytes() - before) // (2 * len(self.peers))

    def meet(self):
        # The longer interval of two nodes counts, so the CPU stays free until all are up.
        self.watch(self.watcher, self.peers, SLOW_MS)
        for peer in self.peers:
            self.watch(peer, [self.watcher], INTERVAL_MS)
        progress("the peers are added")
        nodes.until("all peers of hb up", 120, self.up)
        with nodes.within(self.watcher.name):
            nodes.run("build/selftests/genl", "-", input="\n".join(
                f"peer-set name=s:{peer.name} interval-us=u32:{INTERVAL_MS * 1000}"
                for peer in self.peers).encode())
        progress("all paths are up, at full rate")

    def die(self):
        return self.storm()

    def storm(self):
        """All peers fall silent at once. When does hb report the last one?"""
        progress("all peers die")
        monitor = self.watcher.spawn(("hbctl", "-n", self.watcher.name, "monitor"), log=False)
        # This includes the later verdicts of the peers about the watcher.
        self.trace("type == 0 && to == 2", 1)
        time.sleep(0.3)
        # Forget the deaths of earlier storms.
        with open(f"{TRACING}/trace", "w", encoding="utf-8"):
            pass
        with nodes.within(self.watcher.name):
            nodes.run("nft", "add table inet cut; add chain inet cut silence "
                      "{ type filter hook prerouting priority raw; policy drop; }")
        time.sleep(1)
        # Paths without a session cause twice the packets, which would starve what follows.
        nodes.run("chrt", "-f", "1", "hbctl", "-n", self.watcher.name, "peer", "del", "all")
        monitor.kill()
        nodes.run(*self.watcher.inside("nft", "delete table inet cut"))
        with open(f"{TRACING}/trace", encoding="utf-8") as trace:
            late = [int(ns) for ns in re.findall(r"hb_event_sent:.* age=(\d+)", trace.read())]
        self.trace("0", 0)
        if len(late) < len(self.peers):
            raise RuntimeError(f"{len(late)} deaths reported, not {len(self.peers)}")
        progress(f"the last report came {max(late) // 1000} us after its deadline")
        return {"deaths": len(self.peers), "latest_report_us": max(late) // 1000}

    @staticmethod
    def trace(condition, on):
        for name, text in (("filter", condition), ("enable", str(on))):
            with open(f"{TRACING}/events/hb/hb_event_sent/{name}", "w",
                      encoding="utf-8") as out:
                out.write(text)

    def close(self):
        self.watcher.close()
        batch(None, [f"netns del {node.name}" for node in self.peers])


class HbPaths(Hb):
    """Each peer has two paths."""

    nets = (10, 11)

    def die(self):
        """Before all peers die, each network fails for a while, if the peers are few."""
        if len(self.peers) > FEW:
            return super().die()
        nft = self.watcher.inside("nft")
        for net in self.nets:
            nodes.run(*nft, "table ip net { chain cut { type filter hook prerouting priority raw; "
                      f"ip saddr {net}.0.0.0/8 drop; }}; }}")
            nodes.until("failed paths", 60, lambda: len(self.peers) == sum(
                path["state"] == "down" for path in self.show("path")))
            nodes.run(*nft, "delete table ip net")
            nodes.until("all paths up", 60, self.up)
        false = sum(peer["downs"] for peer in self.show("peer"))
        return {"false_deaths": false, **super().die()}


KINDS = {"hb": Hb, "hb-paths": HbPaths}
