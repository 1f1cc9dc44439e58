# SPDX-License-Identifier: GPL-2.0
#
# Many nodes on one bridge that share a cluster file. Node N has eth0 with 10.0.0.N.

import contextlib
import os
import random
import subprocess
import time

from nodes import HBCTL, Node, check, main, run

COUNT = int(os.environ.get("NODES", 8))
# One CPU sends and receives for all nodes.
INTERVAL_MS = max(100, 10 * COUNT)


class Fleet:
    """Nodes on one switch that share a file"""

    def __init__(self, folder):
        self.file = f"{folder}/hb.conf"
        self.keys = [f"{folder}/{name}" for name in ("old", "new")]
        self.settings = {"Interval": f"{INTERVAL_MS}ms"}
        self.of_node = {}       # more lines
        self.sections = []      # lines at the end
        self.rng = random.Random(1)
        self.switch = Node("switch")
        self.switch.ip("link add br0 type bridge")
        self.switch.ip("link set br0 up")
        self.nodes = []
        # All nodes share the neighbour table of this kernel.
        for number in (1, 2, 3):
            with open(f"/proc/sys/net/ipv4/neigh/default/gc_thresh{number}", "w",
                      encoding="ascii") as file:
                file.write("100000")
        for key in self.keys:
            run(HBCTL, "key", "generate", key)

    @staticmethod
    def address(number):
        return f"10.0.{number >> 8}.{number & 255}"

    def join(self):
        number = len(self.nodes) + 1
        node = Node(f"n{number}")
        run("ip", "link", "add", "eth0", "netns", node.space, "type", "veth",
            "peer", "name", f"port{number}", "netns", self.switch.space)
        self.switch.ip(f"link set port{number} master br0 up")
        node.ip(f"addr add {self.address(number)}/16 dev eth0")
        node.ip("link set eth0 up")
        self.nodes.append(node)

    def plug(self, state, *numbers):
        """Set these ports of the switch up or down at the same time."""
        subprocess.run(("ip", "-n", self.switch.space, "-batch", "-"), check=True, text=True,
                       input="".join(f"link set port{number} {state}\n" for number in numbers))

    @contextlib.contextmanager
    def cut(self, lost):
        """At one moment, the switch begins to drop all from a to b if lost(a, b)."""
        numbers = range(1, len(self.nodes) + 1)
        nft = ("ip", "netns", "exec", self.switch.space, "nft")
        run(*nft, "table netdev cut {" + "".join(
            f"chain c{a} {{ type filter hook ingress device port{a} priority 0;" +
            "".join(f"ip daddr {self.address(b)} drop;" for b in numbers if lost(a, b)) + "};"
            for a in numbers) + "}")
        try:
            yield
        finally:
            run(*nft, "delete table netdev cut")

    def cut_off(self, *side):
        return self.cut(lambda a, b: (a in side) != (b in side))

    @staticmethod
    @contextlib.contextmanager
    def crashed(node):
        """Afterwards, the node has its network again, but no hb. Nobody has heard its goodbye."""
        with node.silent():
            node.hbctl("leave")
            yield
            time.sleep(1)

    def start_hb(self, node, key=0):
        """With the right key, or else with a wrong one"""
        with open(self.file, encoding="utf-8") as file, \
                open(f"{self.file}.own", "w", encoding="utf-8") as own:
            own.write(file.read().replace(self.keys[0], self.keys[key]))
        code, out = node.hbctl("apply", f"{self.file}.own")
        check(f"{node.name}: {out}", code, 0)

    def write(self, keys):
        lines = ["[Cluster]", *(f"Key={key}" for key in keys),
                 *(f"{key}={value}" for key, value in self.settings.items())]
        for node in self.nodes:
            lines += [f"[Node {node.name}]", f"Address={self.address(int(node.name[1:]))}",
                      *self.of_node.get(node.name, [])]
        with open(self.file, "w", encoding="utf-8") as file:
            file.write("\n".join(lines + self.sections) + "\n")

    def roll_out(self, keys):
        """The operator copies the file to one node after the other."""
        self.write(keys)
        for node in self.rng.sample(self.nodes, len(self.nodes)):
            code, out = node.hbctl("apply", self.file)
            check(f"{node.name}: {out}", code, 0)
        for node in self.nodes:
            check(node.name, node.hbctl("wait", "up", "all", "--timeout", "5m"), (0, ""))

    def is_up(self):
        return all(peer["state"] == "up" for node in self.nodes for peer in node.peers())

    def check_lives(self):
        for node in self.nodes:
            for peer in node.peers():
                check(f"{node.name}: {peer['name']}", (peer["ups"], peer["downs"]), (1, 0))

    def run_tests(self, prepare, functions):
        """Each test gets this fleet."""
        try:
            return main(functions, fixture=lambda test, *_: test(self), first=prepare)
        finally:
            self.close()

    def close(self):
        for node in [self.switch, *self.nodes]:
            node.close()
