#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Documentation/rings.rst with Debian's serf, and the same with etcd: three nodes grow to NODES
# nodes, a rack is lost, and a node reboots. With more than 50 nodes, the test compares hb with
# serf's own detector instead.

import contextlib
import os
import re
import signal
import subprocess
import sys
import time

import nodes
from crowd import ROUTER, write
from fences import read
from nodes import check, run, wait_for
from pages import blocks
from rings import main

nodes.WAIT = 300
COUNT = int(os.environ.get("NODES", 12))


class Cluster(contextlib.ExitStack):
    """An engine and hb-ring on each node"""

    def __init__(self, crowd, engine):
        super().__init__()
        self.crowd, self.engine, self.nodes = crowd, engine, []
        run("sh", "-ec", "rm -rf /etc/hb; mkdir -p /etc/hb /etc/serf\n" + blocks("rings")[0])
        write("/etc/hb/hb.conf", read("/etc/hb/hb.conf").replace("serf", engine) +
              "Interval=300ms\nMultiplier=3\n")
        if engine == "etcd":
            url = f"http://{ROUTER}:2379"
            os.environ["ETCDCTL_ENDPOINTS"] = f"{ROUTER}:1,{url}"
            self.start(crowd.switch, "etcd", "--data-dir", f"{crowd.folder}/etcd",
                       "--listen-client-urls", url, "--advertise-client-urls", url)
            time.sleep(5)

    def start(self, node, program, *words, again=False):
        self.crowd.use_roster_of(node)
        loop = ("sh", "-c", 'until "$@"; do sleep 5; done', "-") if again else ()
        with open(f"{self.crowd.folder}/{node.name}.{program}", "w", encoding="ascii") as log:
            process = subprocess.Popen(
                ("nsenter", f"--net=/run/netns/{node.space}", *loop, program, *words), stdout=log,
                stderr=log, env={**os.environ, "HB_NAME": node.name}, start_new_session=True)
        self.callback(lambda: process.poll() is None and os.killpg(process.pid, signal.SIGKILL))
        return process

    def log(self, node, program="hb-ring"):
        return read(f"{self.crowd.folder}/{node.name}.{program}")

    def grow(self, count):
        for node in self.crowd.grow(count):
            self.nodes.append(node)
            self.callback(node.hbctl, "leave")
            self.crowd.use_roster_of(node)
            # The node has left a former cluster.
            node.do("change", {"node": {"name": node.name}, "peer-new": [
                {"name": "old", "path": [{"addr4": ROUTER}], "auth": "none", "enabled": 0}]})
            check("at boot", node.hbctl("apply")[0], 0)
            if self.engine == "serf":
                node.agent = self.start(node, "serf", "agent", "-config-dir=/etc/serf",
                                        f"-node={node.name}", f"-snapshot=/run/{node.name}")
                wait_for("the agent", lambda: "running" in self.log(node, "serf"))
            node.daemon = self.start(node, "hb-ring", again=True)
        self.settle()

    def roster(self, node):
        """The state of each member, and since when"""
        path = self.crowd.use_roster_of(node)
        lines = read(path).splitlines()[1:] if os.path.exists(path) else []
        return {name: (state, int(since) / 1e9)
                for name, _, state, since, _ in map(str.split, lines)}

    def all_know(self, state, some=()):
        """Wait until the other nodes know this state. Returns the time of the last change."""
        want = {node.name: state if node in some else "up" for node in self.nodes}
        others = [node for node in self.nodes if node not in some]
        for node in others:
            try:
                wait_for(state, lambda: time.sleep(0.01) or want ==
                         {name: now for name, (now, _) in self.roster(node).items()})
            except AssertionError:
                print(node.name, self.roster(node), self.log(node)[-2000:])
                raise
        return max((self.roster(node)[one.name][1] for node in others for one in some), default=0)

    def settle(self):
        self.all_know("up")
        peers = min(8, len(self.nodes) - 1) * ["up"]
        for node in self.nodes:
            wait_for("the ring", lambda: [peer["state"] for peer in node.peers()] == peers)
        time.sleep(5)

    @contextlib.contextmanager
    def journal(self):
        """The list gets the events of the first node."""
        start, lines = len(self.log(self.nodes[0])), []
        yield lines
        time.sleep(5)
        lines += re.findall(r"^\d+ nodes? .*", self.log(self.nodes[0])[start:], re.M)

    def restart(self, node):
        os.killpg(node.daemon.pid, signal.SIGKILL)
        node.daemon = self.start(node, "hb-ring", again=True)
        time.sleep(3)

    def pause(self, node, number):
        """The process that tells the engine that this node lives"""
        os.killpg((node.agent if self.engine == "serf" else node.daemon).pid, number)


def live(crowd, engine, more):
    with Cluster(crowd, engine) as cluster:
        cluster.grow(3)
        check("members", cluster.nodes[2].hbctl("members"),
              (0, blocks("rings")[2].splitlines()[1] + "\n"))
        cluster.grow(1)
        cluster.grow(COUNT - 4)
        check("deaths", [node.name for node in cluster.nodes if "down" in cluster.log(node)], [])
        rack, last = cluster.nodes[-3:], cluster.nodes[-1]
        with crowd.dead(rack), cluster.journal() as lines:
            cluster.all_know("down", rack)
        check("the rack", lines, ["3 nodes down: " + " ".join(node.name for node in rack)])
        cluster.settle()
        # A goodbye to one observer is no news.
        last.hbctl("peer", "disable", last.peers()[0]["name"])
        time.sleep(5)
        since = cluster.roster(cluster.nodes[0])[last.name][1]
        assert since < time.monotonic() - 5, since
        last.hbctl("peer", "enable", "all")
        # Only the engine misses the node.
        cluster.pause(last, signal.SIGSTOP)
        cluster.all_know("suspect", [last])
        time.sleep(3)
        check("its observers", {peer["state"] for peer in last.peers()}, {"up"})
        # The node dies, loses its seat, and returns.
        with crowd.dead([last]):
            cluster.all_know("down", [last])
            cluster.nodes[1].hbctl("leave", "reboot")
            time.sleep(70)
            cluster.restart(cluster.nodes[0])
            check("states", [cluster.roster(cluster.nodes[0])[node.name][0]
                             for node in (cluster.nodes[1], last)], ["left", "down"])
            check("its observers", [node.name for node in cluster.nodes[2:-1]
                                    if f"'{last.name}'" in str(node.peers())], [])
        cluster.nodes[1].hbctl("peer", "enable", "all")
        cluster.pause(last, signal.SIGCONT)
        cluster.settle()
        more(cluster, last)


def agent_leaves(cluster, node):
    cluster.pause(node, signal.SIGINT)
    wait_for("serf", lambda: serf_says(cluster, cluster.nodes[0], "Leave"))
    time.sleep(5)
    check("its state", cluster.roster(cluster.nodes[0])[node.name][0], "left")


def address_changes(cluster, node):
    observer = next(other for other in cluster.nodes if other.name == node.peers()[0]["name"])
    os.environ["HB_ADDRESS"] = "10.0.9.9"
    cluster.restart(node)
    wait_for("the address", lambda: observer.path(node.name)["addr4"] == "10.0.9.9")


def test_serf(crowd):
    live(crowd, "serf", agent_leaves)


def test_etcd(crowd):
    live(crowd, "etcd", address_changes)


def serf_says(cluster, node, event, name=r"\S+"):
    return re.findall(rf"EventMember{event}: ({name}) ", cluster.log(node, "serf"))


def compare(crowd):
    with Cluster(crowd, "serf") as cluster:
        for size in 10, 30, COUNT:
            cluster.grow(size - len(cluster.nodes))
            time.sleep(20)
            crowd.nft("add rule ip t loss udp dport 7694 counter return",
                      "add rule ip t loss counter")
            time.sleep(30)
            said = subprocess.getoutput(f"ip netns exec {crowd.switch.space} nft list ruleset")
            crowd.nft("flush chain ip t loss")
            print(f"# {size} nodes: packets and bytes per node and second, of hb and of serf:",
                  *(round(int(word) / 30 / size, 1)
                    for word in re.findall(r"(?:packets|bytes) (\d+)", said)))
            for victim in cluster.nodes[-5:]:
                with crowd.dead([victim]):
                    began = time.monotonic()
                    before = {node: serf_says(cluster, node, "Failed", victim.name)
                              for node in cluster.nodes if node is not victim}
                    known = cluster.all_know("down", [victim])
                    for node, old in before.items():
                        wait_for("serf", lambda: serf_says(cluster, node, "Failed",
                                                           victim.name) != old)
                    first = min(cluster.roster(node)[victim.name][1] for node in before)
                    print(f"# confirmed {first - began:.2f} s, all know {known - began:.2f} s, "
                          f"serf {time.monotonic() - began:.2f} s", flush=True)
                    victim.agent.kill()
                    time.sleep(1)
                victim.agent = cluster.start(victim, "serf", *victim.agent.args[3:])
                cluster.settle()
        starve(cluster)
        with cluster.journal() as lines:
            for turn in range(1, 10):
                for words in ("leave", "reboot"), ("peer", "enable", "all"):
                    for node in cluster.nodes[turn::10]:
                        node.hbctl(*words)
                    time.sleep(5)
        print("# rolling restarts:", *(line.split(":")[0] + ";" for line in lines))
        with cluster.journal() as lines:
            cluster.grow(COUNT // 10)
        print("# growth:", *lines, sep="\n# ")
        for size in 4, 40:
            with crowd.dead(cluster.nodes[-size:]), cluster.journal() as lines:
                time.sleep(1.5 * size)
            print(f"# a rack of {size}:", *lines, sep="\n# ", flush=True)
            if size < 40:
                cluster.settle()


def starve(cluster):
    """For 30 s, the processes of 5 nodes get no CPU time."""
    before = len(serf_says(cluster, cluster.nodes[0], "Failed"))
    with cluster.journal() as lines:
        for node in cluster.nodes[10:15]:
            for process in node.agent, node.daemon:
                os.killpg(process.pid, signal.SIGSTOP)
        time.sleep(30)
        for node in cluster.nodes[10:15]:
            for process in node.agent, node.daemon:
                os.killpg(process.pid, signal.SIGCONT)
        cluster.settle()
    print("# false deaths of serf:", len(serf_says(cluster, cluster.nodes[0], "Failed")) - before,
          *lines, sep="\n# ", flush=True)
    assert "down" not in str(lines)


if __name__ == "__main__":
    sys.exit(main({"test_compare": compare} if COUNT > 50 else globals()))
