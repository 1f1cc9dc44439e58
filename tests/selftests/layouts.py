#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# apply and doctor warn exactly if the module would leave the address with a holder that has lost
# the network of the clients.

import pathlib
import sys
import time

from nodes import check
from subnet import Subnet, batch, has, main, with_nodes

FAULT = "roup web would not fail over if this node lost the network of eth0"
CURE = "ive the members only addresses that eth0 leads to"
PAIR = {"Nodes": "n1 n2", "AllowSplitBrain": "yes"}


def warns(net, node):
    """Only a note leaves the exit code of doctor as it is."""
    results = [node.hbctl("apply", option, net.file) for option in ("--check", "--force")]
    check(f"exit codes of {results}", [code for code, _ in results], [0, 0])
    said = [out for _, out in results] + [node.hbctl("doctor")[1]]
    assert FAULT not in said[2] or f"Note: G{FAULT}" in said[2], said[2]
    found = {FAULT in out and CURE in out for out in said}
    assert len(found) == 1, said
    return found.pop()


def edit(net, old, new):
    file = pathlib.Path(net.file)
    file.write_text(file.read_text().replace(old, new))


def judge(net, stays, *without, **settings):
    """All nodes have both networks, but the file lacks some of their addresses."""
    net.add_network()
    net.write(**settings)
    for address in without:
        edit(net, f"Address={address}\n", "")
    net.write = lambda: None
    n1, n2, *voters = net.start()
    check("the warnings", [warns(net, node) for node in (n1, *voters[:1])],
          [stays] + [False] * len(voters[:1]))
    with net.unplugged(n1):
        time.sleep(3)
        check("a failover", has(n2), not stays)


@with_nodes(2)
def test_a_pair_with_a_direct_link(net):
    judge(net, False, **PAIR)


@with_nodes(2)
def test_a_pair_with_only_a_direct_link(net):
    judge(net, True, "10.0.0.1", "10.0.0.2", **PAIR)
    net.networks.remove("10.0.0")
    for exempt in "10.0.0.100/24 10.1.0.100/24", "10.7.0.100%lo":
        Subnet.write(net, Address=exempt)
        assert not warns(net, net.nodes[0]), exempt


@with_nodes(2)
def test_a_pair_in_one_network(net):
    judge(net, False, "10.1.0.1", "10.1.0.2", **PAIR)


def test_the_witness_is_beside_the_clients(net):
    judge(net, False, "10.1.0.3")


def test_the_witness_is_in_the_second_network(net):
    judge(net, False, "10.0.0.3")


def test_the_standby_lacks_the_second_network(net):
    judge(net, True, "10.1.0.2")


@with_nodes(5)
def test_a_minority_has_the_second_network(net):
    judge(net, False, "10.1.0.2", "10.1.0.4", "10.1.0.5", Nodes="n1 n2 n3 n4 n5")


def test_a_tunnel_counts_as_the_network_of_the_default_route(net):
    n1 = net.nodes[0]
    net.add_network()
    net.networks.remove("10.1.0")
    net.write()
    edit(net, "=10.0.0.3", "=10.9.0.3")
    batch(n1, "tuntap add wg0 mode tun", "addr add 10.9.0.1/24 dev wg0", "link set wg0 up")
    for gateway, stays in ("10.0.0.99", False), ("10.1.0.99", True):
        n1.ip(f"route replace default via {gateway}")
        check(f"the warning with {gateway}", warns(net, n1), stays)


@with_nodes(2)
def test_a_tunnel_over_a_direct_link(net):
    n1 = net.nodes[0]
    net.add_network()
    net.networks.remove("10.0.0")
    net.write(**PAIR)
    edit(net, "=10.1.0.", "=10.9.0.")
    batch(n1, "link add t0 type ipip local 10.1.0.1 remote 10.1.0.2 dev eth1",
          "addr add 10.9.0.1/24 dev t0", "link set t0 up", "route add default via 10.0.0.99")
    assert warns(net, n1), "no warning"


def test_an_address_that_follows_a_leader(net):
    net.add_network()
    net.write(Holders=None, Patroni="patroni.service", LeaderKey="/service/main/leader",
              Fence="cgroup pg.slice", DryRun="yes")
    assert warns(net, net.nodes[0]), "no warning"


if __name__ == "__main__":
    sys.exit(main(globals()))
