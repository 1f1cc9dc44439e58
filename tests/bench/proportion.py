#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# proportion.py WHAT: is hb's work in proportion? Runs in virtual time, and prints a JSON object for
# each figure.
#
#   trunk [VLANS]          a trunk goes down, without sessions and with one on each VLAN
#   neighbours [SESSIONS]  single-hop sessions at 1 s come up, with real ARP

import contextlib
import json
import pathlib
import sys
import time

import cluster
import many
import nodes
import sessions

NEIGHBOURS_S = 20
# As in Documentation/tuning.rst. All namespaces share the table, so it holds both ends.
GC_THRESH3 = 16384


def tell(**figure):
    print(json.dumps(figure), flush=True)


def down_ms(node):
    time.sleep(3)
    began = time.monotonic()
    nodes.run("ip", "-n", node.name, "link", "set", "trunk", "down")
    return round(1000 * (time.monotonic() - began))


def trunk(vlans="1000"):
    """The routers need not answer, because a session costs the same in each state."""
    nodes.no_ipv6()
    nets = {f"v{i}": f"10.{i >> 8}.{i & 255}" for i in range(1, int(vlans) + 1)}
    many.batch(None, ["netns add trunk"])
    with contextlib.closing(nodes.Node("trunk", None)) as node:
        many.batch(node.name, ["link add trunk up type dummy", *(
            f"link add link trunk name {name} up type vlan id {name[1:]}\n"
            f"addr add {net}.1/24 dev {name}" for name, net in nets.items())])
        without = down_ms(node)
        many.batch(node.name, ["link set trunk up"])
        with nodes.within(node.name):
            nodes.run("build/selftests/genl", "-", input="\n".join(["node-set name=s:a", *(
                f"peer-new name=s:{name} protocol=u32:1 path=[ addr4=4:{net}.2 ]"
                for name, net in nets.items())]).encode())
        tell(vlans=len(nets), without_ms=without, with_ms=down_ms(node))


class Neighbours(sessions.Hb):
    """Each end has a whole network as its addresses, and finds its neighbours by ARP."""

    def __init__(self, count):
        super().__init__(0, 1000)
        self.addresses = [[f"10.{61 + end}.{i // 250}.{i % 250 + 1}" for i in range(count)]
                          for end in (0, 1)]
        for end, node in enumerate(self.pair):
            many.batch(node.name, [f"route add local 10.{61 + end}.0.0/16 dev lo",
                                   f"route add 10.{62 - end}.0.0/16 dev eth0"])


def neighbours(count="8000"):
    pathlib.Path("/proc/sys/net/ipv4/neigh/default/gc_thresh3").write_text(str(GC_THRESH3))
    with contextlib.closing(Neighbours(int(count))) as network:
        for node in network.pair:
            network.start(node)
        time.sleep(NEIGHBOURS_S)
        up, flaps = network.count()
        known = nodes.run("ip", "-n", network.watcher.name, "neigh", "show", "to", "10.62.0.0/16")
        tell(sessions=int(count), up=up, flaps=flaps, seconds=NEIGHBOURS_S,
             neighbours=known.count(b"lladdr"), gc_thresh3=GC_THRESH3)


if __name__ == "__main__":
    cluster.load_hb()
    {"trunk": trunk, "neighbours": neighbours}[sys.argv[1]](*sys.argv[2:])
