# SPDX-License-Identifier: GPL-2.0
#
# What can happen to the device, the addresses and the routes of a node in one network. Each
# fault is a generator: it does the harm, yields what follows from it, and then repairs it.

import collections
import contextlib

import rtnl
from network import NOBODY, PREFIX, address, mac

# The peers to which no packet gets, those from which none comes, and those to which perhaps
# none gets. `cause` is that of history.Trouble. A device that `blinks` goes down and up once
# at the begin and once at the end.
Harm = collections.namedtuple("Harm", "out back perhaps cause blinks",
                              defaults=((), (), (), "cut", False))
TABLE = 100     # of routes, plus the number of the network


def total(card, cause):
    peers = card.network.peers_of(card.node)
    return Harm(peers, peers, cause=cause)


def down(card, _plan, _op):
    card.space.set_link(card.index, up=False)
    yield total(card, "device")
    card.bring_up()


def below(card, _plan, _op):
    """The device below the VLAN goes down."""
    card.space.set_link(card.cable, up=False)
    yield total(card, "device")
    card.space.set_link(card.cable, up=True)
    card.bring_up()


def delete(card, _plan, _op):
    card.space.del_link(card.index)
    yield total(card, "device")
    card.create()
    card.bring_up()


def replace(card, _plan, _op):
    """The next device has another name at first, as with udev."""
    card.space.del_link(card.index)
    yield total(card, "device")
    card.create(f"new{card.net}")
    card.bring_up()
    card.space.set_link(card.index, name=card.name)


def move(card, _plan, _op):
    """To another namespace and back"""
    attic, name = card.network.attic, f"a{card.net}-{card.node}"
    card.space.set_link(card.index, space=attic, name=name)
    yield total(card, "device")
    attic.set_link(attic.index(name), space=card.space, name=card.name)
    card.index = card.space.index(card.name)
    card.named.add(card.index)
    card.bring_up()


def carrier(card, _plan, _op):
    card.network.home.set_link(card.port, up=False)
    card.feel_carrier()
    yield total(card, "carrier")
    card.network.home.set_link(card.port, up=True)
    card.feel_carrier()


def rename(card, _plan, _op):
    """The device stays in use."""
    card.space.set_link(card.index, name=f"old{card.net}")
    yield Harm()
    card.space.set_link(card.index, name=card.name)


def usurp(card, plan, _op):
    """A device that leads nowhere takes the name."""
    card.space.set_link(card.index, name=f"old{card.net}")
    dummy = card.space.add_link(card.name, kind="dummy", up=True)
    card.named.add(dummy)
    yield total(card, "name") if plan.device else Harm()
    card.space.set_link(dummy, name=f"new{card.net}")
    card.space.set_link(card.index, name=card.name)
    card.space.del_link(dummy)


def vrf(card, plan, _op):
    """The device moves into a VRF, where only a path that names it finds it."""
    if card.floating:
        yield Harm()
        return
    master = card.space.add_link(f"vrf{card.net}", kind="vrf", up=True,
                                 data=rtnl.attribute(1, TABLE + card.net))
    card.space.set_link(card.index, master=master)
    card.bring_up()
    yield (Harm() if plan.device else total(card, "cut"))._replace(blinks=True)
    card.space.set_link(card.index, master=0)
    card.bring_up()
    card.space.del_link(master)


def withdraw(card, plan, _op):
    """The node loses its address. With IPv6 the address is tentative at first when it returns."""
    own = (card.index, card.address(plan.family), PREFIX[plan.family])
    peers = card.network.peers_of(card.node)
    card.space.address(rtnl.DELADDR, *own)
    # A path says goodbye if this is its local address, or the last one of the device.
    yield Harm(back=peers, perhaps=peers,
               cause="device" if plan.local == "own" or not card.floating else "cut")
    card.space.sysctl(f"ipv6/neigh/{card.name}", retrans_time_ms=2 * plan.interval_ms)
    card.space.address(rtnl.NEWADDR, *own, dad=True)
    card.meet(plan.family)
    card.wait_for_address()


@contextlib.contextmanager
def host_route(card, plan, op, **route):
    peers = card.network.peers_of(card.node)
    peer = peers[int(op["which"] * len(peers))]
    to = address(plan.family, card.net, card.network.hosts[peer])
    card.space.route(rtnl.NEWROUTE, to, **route)
    yield [peer]
    card.space.route(rtnl.DELROUTE, to, **route)


def gateway(card, plan, op):
    """The route to one peer leads to a dead router."""
    via = address(plan.family, card.net, NOBODY)
    card.space.neighbour(card.index, via, mac(card.net, NOBODY))
    with host_route(card, plan, op, index=card.index, via=via) as peers:
        yield Harm(out=peers)


def stray(card, plan, op):
    """A better route to one peer leads over another device. A path with a device ignores it."""
    dummy = card.space.add_link(f"stray{card.net}", kind="dummy", up=True)
    with host_route(card, plan, op, index=dummy) as peers:
        yield Harm(out=() if plan.device else peers)
    card.space.del_link(dummy)


def blackhole(card, plan, op):
    """No route leads to one peer. On a named device, IPv4 then sends without a route."""
    with host_route(card, plan, op) as peers:
        yield Harm(perhaps=peers) if plan.device else Harm(out=peers)


def policy(card, plan, op):
    """A route to one peer exists only for packets from the node's own address."""
    table, own = TABLE + card.net, card.address(plan.family)
    card.space.rule(rtnl.NEWRULE, own, table)
    with (host_route(card, plan, op, index=card.index, table=table),
          host_route(card, plan, op) as peers):
        yield Harm(perhaps=() if plan.local == "own" else peers)
    card.space.rule(rtnl.DELRULE, own, table)


FAULTS = {fault.__name__: fault for fault in (
    down, below, delete, replace, move, carrier, rename, usurp, vrf, withdraw, gateway, stray,
    blackhole, policy)}
