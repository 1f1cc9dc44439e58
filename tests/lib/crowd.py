# SPDX-License-Identifier: GPL-2.0
#
# Up to thousands of nodes around a router. A bridge would copy each ARP request to all nodes.

import contextlib
import json
import os
import resource
import subprocess
import tempfile

from fleet import Fleet
from nodes import Node, enter, run, wait_for

ROUTER = "10.0.255.254"


def batch(node, tool, lines):
    enter(f"/run/netns/{node.space}")
    subprocess.run((tool, "-f" if tool == "nft" else "-batch", "-"), check=True, text=True,
                   input="\n".join(lines) + "\n")
    enter("/proc/1/ns/net")


def write(path, text):
    with open(path, "w", encoding="ascii") as file:
        file.write(text)


class Crowd(Fleet):
    """The router can drop a share of all packets, and all packets of some nodes."""

    def __init__(self, folder):
        super().__init__(folder)
        self.folder, self.joined = folder, 0
        write("/proc/sys/net/core/netdev_max_backlog", "100000")
        run("ip", "netns", "exec", self.switch.space, "sysctl", "-qw", "net.ipv4.ip_forward=1",
            "net.ipv6.conf.default.disable_ipv6=1")
        batch(self.switch, "ip", ["link set lo up", f"addr add {ROUTER} dev lo"])
        self.nft("table ip t { set off { type ipv4_addr; flags timeout; }; chain loss {}; "
                 "chain c { type filter hook prerouting priority 0; "
                 "ip saddr @off drop; ip daddr @off drop; jump loss; }; }")

    def nft(self, *lines):
        batch(self.switch, "nft", lines)

    def grow(self, count):
        new = [Node(f"n{self.joined + i + 1}") for i in range(count)]
        self.joined += count
        self.connect(new)
        self.nodes += new
        return new

    def reset(self, nodes):
        """Each node gets a new namespace, and loses its roster."""
        batch(self.switch, "ip", (f"link del {node.name}" for node in nodes))
        for node in nodes:
            node.ynl.sock.close()
            node.close()
            Node.__init__(node, node.name)
            os.remove(self.use_roster_of(node))
        self.connect(nodes)

    def connect(self, new):
        for node in new:
            node.address = self.address(int(node.name[1:]))
        batch(self.switch, "ip", (
            f"link add {node.name} up type veth peer name eth0 netns {node.space}\n"
            f"route add {node.address} dev {node.name}" for node in new))
        for node in new:
            batch(node, "ip", ["link set eth0 addrgenmode none", "link set eth0 up",
                               "link set lo up", f"addr add {node.address} dev eth0",
                               f"route add default via {ROUTER} dev eth0 onlink"])
        # A port sends nothing until linkwatch has seen its carrier, and that takes 100 a second.
        wait_for("the carriers", lambda: self.ports_up() >= {node.name for node in new})

    def ports_up(self):
        links = json.loads(subprocess.check_output(("ip", "-n", self.switch.space, "-j", "link")))
        return {link["ifname"] for link in links if link["operstate"] == "UP"}

    def drop(self, nodes, verb="add", how=""):
        self.nft(f"{verb} element ip t off {{" +
                 ",".join(f"{node.address} {how}" for node in nodes) + "}")

    @contextlib.contextmanager
    def dead(self, nodes):
        self.drop(nodes)
        try:
            yield
        finally:
            self.drop(nodes, "delete")

    def use_roster_of(self, node):
        """The nodes share /run, so each has a file of its own."""
        os.environ["HB_MEMBERS"] = f"{self.folder}/{node.name}.members"
        return os.environ["HB_MEMBERS"]

    def close(self):
        batch(self.switch, "ip", (f"netns del {node.space}" for node in [*self.nodes, self.switch]))


def main(functions):
    resource.setrlimit(resource.RLIMIT_NOFILE, (8192, 8192))
    Node.load()
    with tempfile.TemporaryDirectory() as folder:
        return Crowd(folder).run_tests(lambda a, b: None, functions)
