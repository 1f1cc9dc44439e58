# SPDX-License-Identifier: GPL-2.0
#
# Groups of many shapes, for random tests. n1 to n5 are in the client's subnet and in a second
# network. n6 has only 10.2.0.6, behind a router. A lease lasts at most LEASE_MS.

import contextlib
import pathlib

from nodes import HBCTL, run
from subnet import ADDRESS, ADDRESS6, batch, sysctl

LEASE_MS = 500
ROUTED = 6


class Site:
    """The machines of all shapes. `net` needs six nodes."""

    def __init__(self, net):
        self.net, self.machines = net, net.nodes
        *local, routed = net.nodes
        net.add_network()
        self.router = net.plug_in(97)
        batch(net.switch, "link add br2 up type bridge", f"link set port{ROUTED} master br2",
              f"link add far up master br2 type veth peer name eth1 netns {self.router.space}")
        batch(self.router, "link set eth1 up", "addr add 10.2.0.97/24 dev eth1")
        sysctl(self.router, "ipv4/ip_forward", 1)
        batch(routed, "addr flush dev eth0", "link del eth1",
              f"addr add 10.2.0.{ROUTED}/24 dev eth0", "route add default via 10.2.0.97")
        for node in local:
            batch(node, "route add 10.2.0.0/24 via 10.0.0.97",
                  f"addr add fd01::{node.number}/64 dev eth1 nodad")
        self.keys = {"old": net.settings["Key"]}
        for name in "new", *(node.name for node in net.nodes):
            self.keys[name] = f"{net.settings['Key']}.{name}"
            run(HBCTL, "key", "generate", self.keys[name])

    def close(self):
        self.net.nodes = self.machines
        self.router.close()


class Shape:
    """A healthy group that `dice` has drawn. `group` has its settings, and None leaves one out."""

    def __init__(self, site, dice):
        self.site, self.dice = site, dice
        self.layout = dice.choice(("one network", "one network", "two networks", "a routed member"))
        routed = self.layout == "a routed member"
        self.ipv6 = not routed and dice.random() < 0.4
        self.nodes = site.machines[:dice.choice((2, 3, 3, 3, 4, 5))]
        local = [node.name for node in self.nodes]
        if routed:
            self.nodes = [*self.nodes[:4], site.machines[ROUTED - 1]]
            local = local[:4]
        self.keys = ["old"]
        self.group = {
            "Nodes": " ".join(node.name for node in self.nodes), "Holders": self.some(local, 2),
            "Address": self.addresses(dice.choice(("", "", "%eth0"))),
            "AllowSplitBrain": "yes" if len(self.nodes) == 2 else None,
            "LeaseTime": dice.choice((None, None, "300ms")),
            "Preempt": dice.choice((None, None, "1s")), **self.service()}
        if len(self.nodes) > 2 and dice.random() < 0.25:
            self.group.update({"Fence": "reboot", "FenceTime": dice.choice((None, "2s")),
                               "Overrun": dice.choice((None, "reset"))})

    def __str__(self):
        return f"{self.layout}, IPv{6 if self.ipv6 else 4}, {self.group}"

    def some(self, names, least):
        return " ".join(self.dice.sample(names, self.dice.randint(least, len(names))))

    def addresses(self, device=""):
        return f"{ADDRESS}/24{device}" + f" {ADDRESS6}/64{device}" * self.ipv6

    def service(self):
        service, optional = self.dice.choice(((None, None), ("www", None), ("www", "yes")))
        return {"Service": service, "ServiceOptional": optional}

    def networks(self, node):
        if node.number == ROUTED:
            return [2]
        return [0, 1] if self.layout == "two networks" else [0]

    def text(self, node):
        """The file for this node. The key `own` is another one on each node."""
        lines = ["[Cluster]", f"Interval={LEASE_MS // 5}ms", "Multiplier=3",
                 *(f"Key={self.site.keys[node.name if key == 'own' else key]}"
                   for key in self.keys)]
        address = "fd0{}::{}" if self.ipv6 else "10.{}.0.{}"
        for each in self.nodes:
            lines += [f"[Node {each.name}]", *(f"Address={address.format(network, each.number)}"
                                               for network in self.networks(each))]
        lines += ["[Service www]", "[Group web]",
                  *(f"{key}={value}" for key, value in self.group.items() if value)]
        return "\n".join(lines) + "\n"

    def file(self, text):
        pathlib.Path(self.site.net.file).write_text(text)
        return self.site.net.file

    @contextlib.contextmanager
    def unplugged(self, *nodes):
        ports = [(f"{'back' if network == 1 else 'port'}{node.number}", f"br{network}")
                 for node in nodes for network in self.networks(node)]
        batch(self.site.net.switch, *(f"link set {port} nomaster" for port, _ in ports))
        try:
            yield
        finally:
            batch(self.site.net.switch, *(f"link set {port} master {on}" for port, on in ports))
