#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Documentation/rings.rst with Debian's serf, and the same with etcd: three nodes grow to 12
# nodes, a rack is lost, and a node reboots.

import contextlib
import os
import re
import signal
import subprocess
import sys
import time
import types

import nodes
from crowd import ROUTER, write
from fences import read
from nodes import ROOT, check, run, wait_for
from pages import blocks
from rings import main

nodes.WAIT = 300
# A second address of etcd plays another host.
HOST = types.SimpleNamespace(address="10.0.255.253")
# What systemd does for hb-ring
CAPS = re.search("CapabilityBoundingSet=(.*)", read(f"{ROOT}/hbctl/systemd/hb-ring.service"))[1]
UNIT = ("setpriv", "--bounding-set=-all" + re.sub(" ?cap_", ",+", CAPS.lower()),
        "sh", "-c", 'until "$@"; do echo RESTART; sleep 5; done', "-")
HANDLER = "-event-handler=user=read name; echo $SERF_USER_LTIME $SERF_USER_EVENT $name >> /run/news"


class Cluster(contextlib.ExitStack):
    """An engine and hb-ring on each node"""

    def __init__(self, crowd, engine, password=False):
        super().__init__()
        self.crowd, self.engine, self.nodes = crowd, engine, []
        run("sh", "-ec", "rm -rf /etc/hb/*; mkdir -p /etc/hb /etc/serf\n" +
            blocks("rings")[0].replace("10.0.0.1", crowd.address(crowd.joined + 1)))
        write("/etc/hb/hb.conf", read("/etc/hb/hb.conf").replace("serf", engine) +
              "Interval=300ms\nMultiplier=3\n")
        # Like the TLS key of etcd, this key belongs to another user.
        os.chown("/etc/hb/key", 1, 1)
        write("/run/news", "")
        if engine == "serf" and password:
            write("/etc/serf/password.json", '{"rpc_auth": "x"}')
            os.environ["SERF_RPC_AUTH"] = "x"
        if engine == "etcd":
            crowd.switch.ip(f"addr add {HOST.address} dev lo")
            url = f"http://{HOST.address}:2379,http://{ROUTER}:2379"
            os.environ["ETCDCTL_ENDPOINTS"] = f"{ROUTER}:1,{url}"
            self.start(crowd.switch, "etcd", "--data-dir", f"{crowd.folder}/etcd",
                       "--listen-client-urls", url, "--advertise-client-urls", url,
                       "--bcrypt-cost", "4", "--auth-token-ttl", "20")
            wait_for("etcd", lambda: self.etcdctl("put ready yes").endswith("OK"))
            if password:
                for words in "user add root:x", "user grant-role root root":
                    self.etcdctl(words)
                assert "Enabled" in self.etcdctl("auth enable")
                os.environ["ETCDCTL_USER"] = "root:x"

    def etcdctl(self, words):
        return subprocess.getoutput(f"ip netns exec {self.crowd.switch.space} etcdctl {words}")

    def start(self, node, program, *words, again=False):
        self.crowd.use_roster_of(node)
        loop = UNIT if again else ()
        with open(f"{self.crowd.folder}/{node.name}.{program}", "w", encoding="ascii") as log:
            process = subprocess.Popen(
                ("nsenter", f"--net=/run/netns/{node.space}", *loop, program, *words), stdout=log,
                stderr=log, env={**os.environ, "HB_NAME": node.name}, start_new_session=True)
        self.callback(lambda: process.poll() is None and os.killpg(process.pid, signal.SIGKILL))
        return process

    def log(self, node, program="hb-ring"):
        return read(f"{self.crowd.folder}/{node.name}.{program}")

    def news(self, node):
        """What a handler has got about the node, in the order of the engine"""
        if self.engine == "etcd":
            return self.etcdctl(f"get --print-value-only /hb/news/{node.name}").split()
        events = re.findall(rf"(\d+) hb-(\w+) {node.name}\n", read("/run/news"))
        return [state for _, state in sorted(events, key=lambda event: int(event[0]))]

    def join(self, count):
        for node in self.crowd.grow(count):
            self.nodes.append(node)
            self.callback(node.hbctl, "leave")
            # The node has left a former cluster.
            node.do("change", {"node": {"name": node.name}, "peer-new": [
                {"name": "old", "path": [{"addr4": ROUTER}], "auth": "none", "enabled": 0}]})
            self.boot(node)

    def boot(self, node):
        self.crowd.use_roster_of(node)
        check("at boot", node.hbctl("apply")[0], 0)
        if self.engine == "serf":
            handler = [HANDLER] if node is self.nodes[0] else []
            node.agent = self.start(node, "serf", "agent", "-config-dir=/etc/serf", *handler,
                                    f"-node={node.name}", f"-snapshot=/run/{node.name}")
            wait_for("the agent", lambda: "running" in self.log(node, "serf"))
        node.daemon = self.start(node, "hb-ring", again=True)

    def grow(self, count):
        self.join(count)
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


def outages(cluster, node):
    def firewall(seconds, *matches):
        with cluster.journal() as lines:
            crowd.nft(*(f"add rule ip t loss {match} udp dport 7694 drop" for match in matches))
            time.sleep(seconds)
            crowd.nft("flush chain ip t loss")
            cluster.settle()
        return lines
    crowd = cluster.crowd
    check("no heartbeats at all", firewall(12, ""), [])
    check("none of a node", firewall(3, f"ip saddr {node.address}", f"ip daddr {node.address}"),
          [f"1 node {state}: {node.name}" for state in ("down", "up")])
    rack = cluster.nodes[-3:]
    with crowd.dead(rack), cluster.journal() as lines:
        cluster.all_know("down", rack)
    check("a rack", lines, ["3 nodes down: " + " ".join(each.name for each in rack)])
    cluster.settle()
    # Too few observers are left for some of these nodes.
    with crowd.dead(cluster.nodes[-5:]), cluster.journal() as lines:
        time.sleep(3)
    assert [len(re.findall(r" n\d+", line)) for line in lines] == [5], \
        f"a large rack: {lines}, after the news {list(map(cluster.news, cluster.nodes[-5:]))}"
    assert "suspect" in lines[0], lines
    cluster.settle()
    assert "token" not in str(list(map(cluster.log, cluster.nodes)))


def live(crowd, engine, *more):
    with Cluster(crowd, engine, password=True) as cluster:
        cluster.grow(3)
        check("members", cluster.nodes[2].hbctl("members"),
              (0, blocks("rings")[2].splitlines()[1] + "\n"))
        cluster.grow(1)
        # An unknown node can be one that died long ago.
        wait_for("news of a new node", lambda: "up" in cluster.news(cluster.nodes[3]))
        cluster.grow(8)
        check("deaths and goodbyes", [node.name for node in cluster.nodes
                                      if re.search("down| left:", cluster.log(node))], [])
        last = cluster.nodes[-1]
        with crowd.dead(cluster.nodes[-3:]):
            cluster.all_know("down", cluster.nodes[-3:])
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
            before = cluster.roster(cluster.nodes[0])
            cluster.restart(cluster.nodes[0])
            check("the roster after a restart", cluster.roster(cluster.nodes[0]), before)
            check("old events", re.findall("nodes? down", cluster.log(cluster.nodes[0])), [])
            check("states", [cluster.roster(cluster.nodes[0])[node.name][0]
                             for node in (cluster.nodes[1], last)], ["left", "down"])
            check("its observers", [node.name for node in cluster.nodes[2:-1]
                                    if f"'{last.name}'" in str(node.peers())], [])
        cluster.nodes[1].hbctl("peer", "enable", "all")
        cluster.pause(last, signal.SIGCONT)
        cluster.settle()
        for test in more:
            test(cluster, last)


def a_death_is_told_twice(cluster, node):
    """Gossip can miss a node by chance, but hardly twice."""
    old = len(cluster.news(node))
    with cluster.crowd.dead([node]):
        time.sleep(4)
    cluster.settle()
    wait_for("two events", lambda: cluster.news(node)[old:].count("down") >= 2)


def agent_stalls(cluster, node):
    """An observer has no agent while the node dies and returns."""
    observer = next(other for other in cluster.nodes[1:] if f"'{node.name}'" in str(other.peers()))
    cluster.pause(observer, signal.SIGSTOP)
    with cluster.crowd.dead([node]):
        wait_for("the death", lambda: cluster.news(node)[-1] == "down")
        time.sleep(25)
    wait_for("the return", lambda: cluster.news(node)[-1] == "up")
    time.sleep(5)
    old = len(cluster.news(node))
    cluster.pause(observer, signal.SIGCONT)
    cluster.settle()
    assert "down" not in cluster.news(node)[old:], cluster.news(node)


def agent_leaves(cluster, node):
    cluster.pause(node, signal.SIGINT)
    wait_for("serf", lambda: serf_says(cluster, cluster.nodes[0], "Leave"))
    time.sleep(5)
    check("its state", cluster.roster(cluster.nodes[0])[node.name][0], "left")


def endpoint_dies(cluster, node):
    """A node dies together with the host of an endpoint. No other hb-ring starts again."""
    def restarts():
        return [cluster.log(other).count("RESTART") for other in cluster.nodes if other is not node]
    before, began = restarts(), time.monotonic()
    with cluster.crowd.dead([HOST, node]):
        print(f"# all know after {cluster.all_know('down', [node]) - began:.1f} s")
        # A request that has timed out must not arrive when the host returns.
        check("closed connections with unsent requests", [
            line for other in cluster.nodes for line in subprocess.getoutput(
                f"ip netns exec {other.space} ss -Htn state fin-wait-1 dst {HOST.address}"
            ).splitlines() if int(line.split()[1]) > 1], [])
    cluster.settle()
    check("restarts", restarts(), before)


def false_news_end(cluster, node):
    """Observers correct false news. News about a node without observers expire."""
    etcdctl = cluster.etcdctl
    for folder, seconds in ("members", 30), ("news", 2 * 24 * 3600):
        lease = int(re.search(r'"lease":(\d+)', etcdctl(f"get -w json /hb/{folder}/{node.name}"))[1])
        assert f"TTL({seconds}s)" in etcdctl(f"lease timetolive {lease:x}"), folder
    etcdctl("put /hb/members/unusable nowhere")
    etcdctl("put /hb/members/ghost 10.0.9.1")
    time.sleep(5)
    with cluster.journal() as lines:
        etcdctl(f"put /hb/news/{node.name} down")
    check("events", lines, [f"1 node {state}: {node.name}" for state in ("down", "up")])
    for state in "down", "suspect":
        etcdctl(f"put /hb/news/ghost {state}")
        time.sleep(2)
        check(state, cluster.roster(node)["ghost"][0], "down")
    # Nothing changes meanwhile, but the roster must not become outdated.
    time.sleep(65)
    check("members", node.hbctl("members")[0], 0)
    check("a member without an address", "unusable" in cluster.roster(node), False)
    wait_for("the end", lambda: cluster.roster(node)["ghost"][0] == "up")


def endless_changes_are_logged(cluster, _node):
    cluster.etcdctl("put /hb/members/late 10.0.9.2")
    for turn in range(30):
        cluster.etcdctl(f"put /hb/news/ghost {('left', 'up')[turn % 2]}")
        time.sleep(0.5)
    assert re.search("up:.* late", cluster.log(cluster.nodes[0]))


def address_changes(cluster, node):
    observer = next(other for other in cluster.nodes if f"'{node.name}'" in str(other.peers()))
    key = cluster.etcdctl(f"get -w json /hb/members/{node.name}").split('"kvs"')[1]
    cluster.restart(node)
    assert key in cluster.etcdctl(f"get -w json /hb/members/{node.name}"), "a new key"
    os.environ["HB_ADDRESS"] = "127.0.0.1"
    cluster.restart(node)
    wait_for("a refusal", lambda: "set HB_ADDRESS" in cluster.log(node))
    os.environ["HB_ADDRESS"] = "10.0.9.9"
    cluster.restart(node)
    wait_for("the address", lambda: observer.path(node.name)["addr4"] == "10.0.9.9")
    # Without an engine, hb-ring removes the roster and ends.
    write("/run/plain.conf", "[Cluster]\nKey=/etc/hb/key\n[Node n1]\nAddress=10.0.0.1\n")
    os.killpg(node.daemon.pid, signal.SIGKILL)
    check("the end", (cluster.start(node, "hb-ring", "/run/plain.conf").wait(),
                      cluster.roster(node)), (0, {}))


def test_serf(crowd):
    live(crowd, "serf", outages, a_death_is_told_twice, agent_stalls, agent_leaves)


def test_etcd(crowd):
    live(crowd, "etcd", endpoint_dies, outages, false_news_end, endless_changes_are_logged,
         address_changes)


def serf_says(cluster, node, event, name=r"\S+"):
    return re.findall(rf"EventMember{event}: ({name}) ", cluster.log(node, "serf"))


if __name__ == "__main__":
    sys.exit(main(globals()))
