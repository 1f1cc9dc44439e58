#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# What an operator sees in a ring of NODES nodes with hb-ring and a real ENGINE. With serf, a
# second test compares hb with serf's own detector. NODES is at least 20. Prints TAP.

import os
import re
import signal
import subprocess
import sys
import time

sys.path[0] = os.path.dirname(__file__) + "/../lib"
from crowd import main  # noqa: E402
from nodes import wait_for  # noqa: E402
from ring_cluster import Cluster, serf_says  # noqa: E402

COUNT = int(os.environ.get("NODES", 24))


def compare(cluster, crowd):
    for size in sorted({10, min(30, COUNT), COUNT}):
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
        for victim in cluster.nodes[-3:]:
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


def show(title, lines):
    print(f"# {title}:", *(re.sub(r"((?: n\d+){3})( n\d+)+", r"\1 ...", line) for line in lines),
          sep="\n#   ", flush=True)


def lose_a_rack(cluster, crowd):
    rack = cluster.nodes[-max(4, COUNT // 25):]
    with crowd.dead(rack), cluster.journal() as lines:
        began = time.monotonic()
        time.sleep(5)
        rosters = map(cluster.roster, cluster.nodes[:-len(rack)])
        known = max(roster[node.name][1] for roster in rosters for node in rack)
    show(f"a rack of {len(rack)} is lost; all know after {known - began:.2f} s", lines)
    with cluster.journal() as lines:
        cluster.settle()
    show("the rack returns", lines)
    assert "down" not in str(lines)


def restart_all(cluster):
    """A tenth of the nodes reboots at a time. Only the first node stays, for its journal."""
    with cluster.journal() as lines:
        for turn in range(10):
            some = cluster.nodes[1 + turn::10]
            for node in some:
                os.killpg(node.daemon.pid, signal.SIGKILL)
                assert not node.hbctl("leave", "reboot")[0]
                if cluster.engine == "serf":
                    node.agent.kill()
            time.sleep(5)
            cluster.crowd.reset(some)
            for node in some:
                node.do("change", {"node": {"name": node.name}})
                cluster.boot(node)
            cluster.settle()
    show("rolling restarts", lines)
    assert "down" not in str(lines)


def change_members(cluster):
    """Within a minute, 5 % leave for good and 5 % join, but at least 5 nodes."""
    step = max(1, COUNT // 100)
    with cluster.journal() as lines:
        for _ in range(5):
            for _ in range(step):
                node = cluster.nodes.pop(1)
                cluster.pause(node, signal.SIGINT)
                assert not node.hbctl("leave", "shutdown")[0]
            cluster.join(step)
            time.sleep(12)
        # The nodes lose their places in the ring.
        time.sleep(90)
    show(f"{5 * step} leave and {5 * step} join", lines)
    assert "down" not in str(lines)


def comparison(crowd):
    with Cluster(crowd, "serf") as cluster:
        compare(cluster, crowd)


def operations(crowd):
    with Cluster(crowd, os.environ["ENGINE"]) as cluster:
        cluster.grow(COUNT)
        print(f"# {COUNT} nodes are up", flush=True)
        lose_a_rack(cluster, crowd)
        restart_all(cluster)
        change_members(cluster)


tests = {"test_operations": operations}
if os.environ["ENGINE"] == "serf":
    tests["test_comparison"] = comparison
sys.exit(main(tests))
