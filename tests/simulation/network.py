# SPDX-License-Identifier: GPL-2.0
#
# The networks of a cluster. Nodes are network namespaces on two switches. A node has a cable
# to each switch, and on each cable a VLAN with its addresses.
#
#   +-----------+   +-----------+
#   | n0        |   | n1        |   ...
#   | net0 net1 |   | net0 net1 |    VLANs, which come and go
#   | eth0 eth1 |   | eth0 eth1 |    on the way out: loss and jitter
#   +--+----+---+   +--+----+---+
#     p0-n0 |         p0-n1 |        on the way in: filters; on the way out: long delays
#   ===+====|==========+====|=====   br0
#         p1-n0           p1-n1
#   ========+===============+=====   br1

import collections
import os
import struct
import time

import nftables

import nemesis
import rtnl

NETWORKS = (0, 1)
PREFIX = {4: 16, 6: 64}
NOBODY = 999    # the number of a host that does not exist


def until(what, condition, step_s, seconds=300):
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            raise RuntimeError(f"{what}: not within {seconds} s")
        time.sleep(step_s)


def address(family, net, host):
    return f"10.{8 + net}.{host >> 8}.{host & 255}" if family == 4 else f"fd00:{8 + net}::{host:x}"


def mac(net, host):
    """One wrong bit does not make the address of another host."""
    return f"02:{net:02x}" + f":{host >> 8:02x}:{host & 255:02x}" * 2


class Filter(nftables.Nftables):
    """nft in this process, because most operations use it."""

    def do(self, text):
        code, _, error = self.cmd(text)
        if code:
            raise RuntimeError(f"nft: {text}: {error}")


class Card:
    """What connects a node to one network."""

    def __init__(self, network, node, net):
        self.network, self.node, self.net = network, node, net
        self.space, self.name = network.spaces[node], f"net{net}"
        self.host = network.hosts[node]
        other = rtnl.link(name=f"eth{net}", mac=mac(net, self.host), space=self.space)
        self.port = network.home.add_link(f"p{net}-{node}", up=True, master=network.bridges[net],
                                          kind="veth", data=rtnl.attribute(1, other))
        self.cable = self.space.index(f"eth{net}")
        self.space.set_link(self.cable, up=True)
        self.index = None
        self.named = set()      # the numbers of the devices that have had the name
        self.fault = None       # the operation that has the card for itself
        self.floating = set()   # addresses
        self.queues = set()     # (namespace, device) with a netem

    def address(self, family):
        return address(family, self.net, self.host)

    def create(self, name=None):
        self.index = self.space.add_link(name or self.name, kind="vlan", below=self.cable,
                                         data=rtnl.attribute(1, struct.pack("H", 40)))
        self.named.add(self.index)

    def feel_carrier(self):
        """Else the kernel takes up to a second."""
        self.network.home.index(f"p{self.net}-{self.node}")
        self.space.index(f"eth{self.net}")
        self.space.ask(rtnl.GETLINK, rtnl.link(self.index), 0)

    def bring_up(self):
        self.space.set_link(self.index, up=True)
        self.feel_carrier()
        for family, prefix in PREFIX.items():
            self.space.address(rtnl.NEWADDR, self.index, self.address(family), prefix)
            self.meet(family)
        for floating in self.floating:
            self.float(floating)
        self.wait_for_address()

    def wait_for_address(self):
        until("the address is valid", lambda: self.space.has(self.index, self.address(6)), 0.001, 5)

    def meet(self, family):
        for peer in self.network.peers_of(self.node):
            host = self.network.hosts[peer]
            self.space.neighbour(self.index, address(family, self.net, host), mac(self.net, host))

    def float(self, floating):
        """Routing prefers this address: IPv6 takes the newest, IPv4 that of the route."""
        self.floating.add(floating)
        self.space.address(rtnl.NEWADDR, self.index, floating, 64 if ":" in floating else 32)
        if ":" not in floating:
            self.space.route(rtnl.NEWROUTE, address(4, self.net, 0), 17, self.index,
                             source=floating)

    def sink(self, floating):
        self.floating.remove(floating)
        self.space.address(rtnl.DELADDR, self.index, floating, 64 if ":" in floating else 32)

    def queue(self, space, index, **netem):
        space.netem(index, **netem)
        self.queues.add((space, index))

    def unqueue(self, space, index):
        if (space, index) in self.queues:
            space.del_netem(index)
            self.queues.remove((space, index))


class Network:
    """Who does not hear whom. Cuts may overlap. A way that two operations have cut is whole
    again when both are over. A way is a network, a sender and a receiver."""

    def __init__(self, names):
        self.names, self.hosts = names, {name: i for i, name in enumerate(names, 1)}
        self.home, self.attic = rtnl.Space(new=False), rtnl.Space()
        self.spaces, self.cards = {}, {}
        self.cuts, self.filter = collections.Counter(), Filter()
        self.home.sysctl("ipv6/conf/default", disable_ipv6=1)
        self.bridges = [self.home.add_link(f"br{net}", up=True, kind="bridge")
                        for net in NETWORKS]
        for name in names:
            self.plug(name)
        # A chain stays when its port goes, and takes the next port of that name.
        macs = ", ".join(mac(net, host) for net in NETWORKS for host in self.hosts.values())
        self.filter.do(f"""table netdev nemesis {{
            set cut {{ type ifname . ether_addr; }}
            set strict {{ type ifname; }}
            set hosts {{ type ether_addr; elements = {{ {macs} }}; }}
            """ + "\n".join(f"""chain p{net}-{name} {{
                type filter hook ingress device "p{net}-{name}" priority 0;
                ether daddr != @hosts drop
                iifname . ether daddr @cut drop
                iifname @strict ip saddr != {card.address(4)} drop
                iifname @strict ip6 saddr != {card.address(6)} drop
            }}""" for (net, name), card in self.cards.items()) + "\n}")

    def peers_of(self, name):
        return nemesis.peers_of(self.names, name)

    def plug(self, name, late=False):
        """Make a namespace with a cable to each switch, and unless they are late, its VLANs."""
        space = self.spaces[name] = rtnl.Space()
        space.sysctl("ipv6/conf/default", addr_gen_mode=1, router_solicitations=0,
                     router_solicitation_delay=0)
        for net in NETWORKS:
            self.cards[net, name] = Card(self, name, net)
        if not late:
            self.equip(name)

    def equip(self, name):
        for net in NETWORKS:
            self.cards[net, name].create()
            self.cards[net, name].bring_up()

    def unplug(self, name):
        for net in NETWORKS:
            del self.cards[net, name]
        self.spaces.pop(name).close()
        until("its ports go", lambda: not any(os.path.exists(
            f"/sys/class/net/p{net}-{name}") for net in NETWORKS), 0.005)

    def admit(self, strict):
        """A strict switch admits only the addresses that the peers know."""
        ports = ", ".join(f'"p{net}-{name}"' for net, name in self.cards)
        self.filter.do("flush set netdev nemesis strict" +
                       f"; add element netdev nemesis strict {{ {ports} }}" * strict)

    def change(self, verb, ways):
        if ways:
            elements = ", ".join(f'"p{net}-{a}" . {mac(net, self.hosts[b])}'
                                 for net, a, b in ways)
            self.filter.do(f"{verb} element netdev nemesis cut {{ {elements} }}")

    def cut(self, ways):
        self.change("add", [way for way in ways if not self.cuts[way]])
        self.cuts.update(ways)

    def mend(self, ways):
        self.cuts.subtract(ways)
        self.change("delete", [way for way in ways if not self.cuts[way]])
