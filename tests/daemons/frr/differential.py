#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Play the same events twice, with FRR's own BFD and with hb-frr. When an event has settled, hb-frr
# has no route to a dead router that FRR's own BFD has removed, and lacks no route to a living one
# that FRR's own BFD has. SEEDS=FIRST-LAST and EVENTS say how much is played.
#
#                     +--- eth0 ---------- r0 10.0.0.2     hb answers BFD, and BIRD speaks BGP and
#   a  FRR  10.0.0.1 -+                                    OSPF. Their own timers never expire, so
#                     +--- eth1, VRF red - r1 10.0.0.2     only BFD removes a route.
#
# These differences are intended:
#
# - hb-frr holds a session after the end of FRR, so that a graceful restart keeps the routes at the
#   router. So only the routes of node a are compared.
# - FRR's own BFD resets BGP and OSPF at a router's AdminDown, against RFC 5882, section 3.2. With
#   hb-frr they go on. If that router then dies, only their own timers can tell.
# - Static routes go 2 s after an AdminDown, and come up to 4 s after a start of FRR. Both times are
#   over when an event has settled.

import collections
import contextlib
import json
import os
import random
import signal
import subprocess
import sys
import time

import bfd_speakers
import routing_daemons
from bfd_speakers import Bird
from nodes import Node, run, run_tests, sets_up, wait_for
from routing_daemons import Router, Unit

FIRST, LAST = map(int, os.environ.get("SEEDS", "1-2").split("-"))
EVENTS = int(os.environ.get("EVENTS", "10"))
# FRR 8.4 has no BFD for static routes.
PROTOCOLS = ("bgp", "ospf", "static")[:2 + bfd_speakers.HAS_MGMTD]
# Seconds until the first look, and until a route that is still wrong counts as settled
SETTLE, PATIENCE = 6, 30

Event = collections.namedtuple("Event", "kind router clients pause")


class Neighbour:
    """A router, and its cable to node a"""

    def __init__(self, host, node, number):
        self.host, self.node, self.number = host, node, number
        self.dev, self.vrf = f"eth{number}", "vrf red" * number
        self.bird = Bird(node)
        bfd_speakers.write(f"{self.bird.folder}/log", "")
        self.alive, self.enabled, self.unwatched = False, True, False

    def prefix(self, protocol):
        return f"198.18.{10 * self.number + PROTOCOLS.index(protocol)}.0/24"

    def queue(self, *words):
        run("tc", "-n", self.node.space, "qdisc", *words)

    def plug(self):
        run("ip", "link", "add", self.dev, "netns", self.host.space, "type", "veth",
            "peer", "name", "eth0", "netns", self.node.space)
        if not self.alive:
            self.queue("add", "dev", "eth0", "root", "netem", "loss", "100%")
        if self.vrf:
            self.host.ip(f"link set {self.dev} master red")
        for node, dev, address in (self.host, self.dev, 1), (self.node, "eth0", 2):
            node.ip(f"addr add 10.0.0.{address}/24 dev {dev}")
            node.ip(f"link set {dev} up")

    def returns(self):
        self.alive, self.unwatched = True, False
        self.queue("del", "dev", "eth0", "root")
        self.node.do("peer-new", {"name": "a", "protocol": "bfd", "interval-us": 300000,
                                  "enabled": int(self.enabled), "path": [{"addr4": "10.0.0.1"}]})
        self.bird.configure(f"""
            router id 10.9.9.{2 + self.number};
            protocol static {{ ipv4; route {self.prefix("bgp")} blackhole; }}
            protocol bgp {{
                local as 65002; neighbor 10.0.0.1 as 65001; graceful restart off;
                hold time 3600; keepalive time 3;
                connect delay time 1; connect retry time 1; error wait time 1, 1;
                ipv4 {{ import none; export where source = RTS_STATIC; }};
            }}
            protocol ospf v2 {{ ipv4; area 0 {{
                stubnet {self.prefix("ospf")};
                interface "eth0" {{ type ptp; hello 1; dead 3600; retransmit 2; }};
            }}; }}""")

    def dies(self):
        self.alive, self.unwatched = False, not self.enabled
        self.queue("add", "dev", "eth0", "root", "netem", "loss", "100%")
        self.bird.kill()
        # A dead router repeats no FIN. After its return, that would end a BGP session which
        # nothing has watched, at another moment in each of the two runs.
        subprocess.check_output(("ss", "-N", self.node.space, "--tcp", "--kill"))
        self.node.do("peer-del", {"all": True})

    def says(self, enabled):
        self.enabled = enabled
        self.node.do("peer-set", {"name": "a", "enabled": int(enabled)})

    def should_have(self, protocol):
        """None where only the timers of BGP and OSPF can tell. The oracle is FRR's own BFD."""
        if protocol == "static":
            return self.alive and self.enabled
        return None if self.unwatched else self.alive


class Play:
    """One run. With `names_device`, the static routes name their device."""

    def __init__(self, frr, routers, names_device):
        self.frr, self.routers, self.names_device = frr, routers, names_device

    def static(self):
        self.frr.daemon("staticd")
        # Until zebra has told it the VRFs, staticd asks for all sessions outside of them.
        time.sleep(0.5)
        for each in self.routers:
            self.frr.set("mgmtd", f"ip route {each.prefix('static')} 10.0.0.2 "
                         f"{each.dev * self.names_device} {each.vrf} bfd")

    def bgp(self):
        self.frr.daemon("bgpd")
        for each in self.routers:
            self.frr.set("bgpd", f"""
                router bgp 65001 {each.vrf}
                bgp router-id 10.9.9.1
                no bgp ebgp-requires-policy
                neighbor 10.0.0.2 remote-as 65002
                neighbor 10.0.0.2 timers 1200 3600
                neighbor 10.0.0.2 timers connect 2
                neighbor 10.0.0.2 bfd""")

    def ospf(self):
        self.frr.daemon("ospfd")
        for each in self.routers:
            self.frr.set("ospfd", f"""
                interface {each.dev}
                ip ospf network point-to-point
                ip ospf hello-interval 1
                ip ospf dead-interval 3600
                ip ospf bfd
                router ospf {each.vrf}
                ospf router-id 10.9.9.1
                network 10.0.0.0/24 area 0""")

    def routes(self):
        """Pairs of a router's number and a protocol"""
        shown = {route["dst"] for route in json.loads(subprocess.check_output(
            ("ip", "-j", "-4", "-n", self.frr.node.space, "route", "show", "table", "all")))}
        return {(each.number, protocol) for each in self.routers for protocol in PROTOCOLS
                if each.prefix(protocol) in shown}

    def frr_starts(self, event):
        self.frr.end(*reversed(self.frr.named))
        self.frr.begin()
        for client in event.clients:
            getattr(self, client)()
            time.sleep(event.pause)

    def dies_while_frr_starts(self, event):
        """FRR 10.3 ignores a failure in the second in which BGP was established."""
        self.frr_starts(event._replace(pause=0))
        wait_for("BGP", lambda: (event.router, "bgp") in self.routes())
        time.sleep(1.2)
        self.dies(event)

    def bfdd_restarts(self, event):
        self.frr.end("bfdd", number=signal.SIGKILL if event.pause else signal.SIGTERM)
        time.sleep(event.pause)
        self.frr.daemon("bfdd")

    def hb_frr_restarts(self, event):
        if self.frr.plane:
            Unit.replace(*("kill", "--signal=KILL") if event.pause else ("restart",))

    def device_is_made_again(self, event):
        router = self.routers[event.router]
        self.frr.node.ip(f"link del {router.dev}")
        time.sleep(event.pause)
        router.plug()

    def vrf_is_made_again(self, event):
        self.frr.node.ip("link del red")
        time.sleep(event.pause)
        self.frr.node.ip("link add red up type vrf table 7")
        self.frr.node.ip("link set eth1 master red")

    def device_flaps(self, event):
        self.frr.node.ip(f"link set eth{event.router} down")
        time.sleep(event.pause)
        self.frr.node.ip(f"link set eth{event.router} up")

    def address_is_added_again(self, event):
        self.frr.node.ip(f"addr del 10.0.0.1/24 dev eth{event.router}")
        time.sleep(event.pause)
        self.frr.node.ip(f"addr add 10.0.0.1/24 dev eth{event.router}")

    def bgp_asks_again(self, event):
        """frr-reload.py does this to a neighbour that has a profile."""
        context = f"router bgp 65001 {self.routers[event.router].vrf}"
        self.frr.set("bgpd", f"{context}\nno neighbor 10.0.0.2 bfd")
        time.sleep(event.pause)
        self.frr.set("bgpd", f"{context}\nneighbor 10.0.0.2 bfd")

    def client_crashes(self, event):
        self.frr.end(f"{event.clients[0]}d", number=signal.SIGKILL)
        time.sleep(event.pause)
        getattr(self, event.clients[0])()

    def dies(self, event):
        self.routers[event.router].dies()

    def returns(self, event):
        self.routers[event.router].returns()

    def says_admin_down(self, event):
        self.routers[event.router].says(False)

    def ends_admin_down(self, event):
        self.routers[event.router].says(True)

    def is_as_expected(self):
        routes = self.routes()
        return all(each.should_have(protocol) in (None, (each.number, protocol) in routes)
                   for each in self.routers for protocol in PROTOCOLS)

    def settle(self):
        """The routes to the living that are always there, and those to the dead that ever are"""
        end = time.monotonic() + PATIENCE
        time.sleep(SETTLE)
        while not self.is_as_expected() and time.monotonic() < end:
            time.sleep(3)
        looks = []
        for _ in range(3):
            looks.append(self.routes())
            time.sleep(0.7)
        return ({route for route in set.intersection(*looks) if self.routers[route[0]].alive},
                {(number, protocol) for number, protocol in set.union(*looks)
                 if self.routers[number].should_have(protocol) is False and
                 not self.routers[number].alive})


def events_of(seed):
    """A kind that has been played less often is more likely. Deaths show what the rest did."""
    dice, played = random.Random(seed), collections.Counter()
    states = [{"alive": True, "enabled": True} for _ in range(2)]
    effects = {"dies": {"alive": False}, "dies_while_frr_starts": {"alive": False},
               "returns": {"alive": True}, "says_admin_down": {"enabled": False},
               "ends_admin_down": {"enabled": True}}
    for number in range(1 + EVENTS):
        router = dice.randrange(2)
        kinds = ["frr_starts", "bfdd_restarts", "hb_frr_restarts", "device_is_made_again",
                 "device_flaps", "address_is_added_again", "bgp_asks_again", "client_crashes",
                 *["vrf_is_made_again"] * 2 * router]
        if not states[router]["alive"]:
            kinds += ["returns"] * 9
        elif states[router]["enabled"]:
            kinds += ["dies"] * 4 + ["dies_while_frr_starts", "says_admin_down"]
        else:
            kinds += ["dies", "ends_admin_down"] * 4
        kind = "frr_starts"
        if number:
            kind, = dice.choices(kinds, [1 / (1 + played[each]) ** 2 for each in kinds])
        played[kind] += kind not in ("dies", "returns")
        states[router].update(effects.get(kind, {}))
        yield Event(kind, router, dice.sample(PROTOCOLS, len(PROTOCOLS)), dice.choice((0, 1, 4)))


def results_of(a, seed, plane):
    """What settle() returns after each event"""
    with contextlib.ExitStack() as stack:
        a.ip("link add red up type vrf table 7")
        stack.callback(a.ip, "link del red")
        routers = []
        for number, name in enumerate(("r0", "r1")):
            node = stack.enter_context(contextlib.closing(Node(name)))
            node.do("node-set", {"name": name})
            router = Neighbour(a, node, number)
            stack.enter_context(router.bird)
            router.plug()
            stack.callback(a.ip, f"link del {router.dev}")
            router.returns()
            routers.append(router)
        frr = stack.enter_context(Router(a, plane))
        if plane:
            stack.enter_context(Unit.running(frr, "30s"))
        play = Play(frr, routers, seed % 3 == 0)
        for event in events_of(seed):
            getattr(play, event.kind)(event)
            yield play.settle()


def compare(seed):
    def test(a, _):
        own = list(results_of(a, seed, False))
        assert len(own[0][0]) == 2 * len(PROTOCOLS), f"FRR's own BFD begins with only {own[0][0]}"
        faults = []
        for event, (its_living, its_dead), (living, dead) in zip(
                events_of(seed), own, list(results_of(a, seed, True))):
            said = ", ".join(f"{what} {sorted(routes)}" for what, routes in (
                ("hb-frr keeps", dead - its_dead), ("hb-frr lacks", its_living - living),
                ("only FRR keeps", its_dead - dead), ("only FRR lacks", living - its_living),
                ("both keep", dead & its_dead)) if routes)
            print(f"# {event.kind} r{event.router} {'>'.join(event.clients)} {event.pause} s: "
                  f"{len(living)} routes {said}")
            if dead - its_dead or its_living - living:
                faults.append(f"{event.kind}: {said}")
        assert not faults, f"{faults}\n{Unit.log()}"
    return f"seed_{seed}", test


@sets_up
def systemd_starts(a, _):
    Unit.install(a)
    a.ip("link del eth0")


if __name__ == "__main__":
    sys.exit(run_tests([systemd_starts, *map(compare, range(FIRST, LAST + 1))],
                       routing_daemons.prepare))
