#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Play the same events twice, with FRR's own BFD and with hb-frr. When an event has settled, hb-frr
# has no route to a dead router that FRR's own BFD has removed, and lacks no route to a living one
# that FRR's own BFD has. It has brought no route back more than 3 s later, has removed none later,
# and FRR has counted no more failures with it than with its own BFD, or than the routers have seen.
# OSPF has not been reset more often than allowed_resets() says. After a reset, its route may be
# another 5 s later, because a race of milliseconds decides whether BIRD has to wait with its LSA.
# SEEDS=FIRST-LAST and EVENTS say how much is played.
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
# - Static routes go 2 s after an AdminDown.
# - When a client lets go of a shared session, bfdd sets it Down, and tells no data plane. If that
#   client asks again at once, OSPF hears this Down and begins anew. FRR's own BFD sends the Down
#   to the router instead, which would reset OSPF too, if BIRD followed BFD here.
# - bfdd does not count a failure if a client has let go just before, which is a race in both runs.
# - While the VRF is deleted, both routers are 10.0.0.2 in one table. A session with r0 that names
#   no device then hears r1 too, and fails in both runs. So that event does not judge r0.

import collections
import contextlib
import os
import random
import signal
import socket
import struct
import subprocess
import sys
import threading
import time

import bfd_speakers
import routing_daemons
from bfd_speakers import Bird
from nodes import Node, enter, main, run, sets_up, wait_for
from routing_daemons import Router, Unit
from subnet import sysctl

FIRST, LAST = map(int, os.environ.get("SEEDS", "1-2").split("-"))
EVENTS = int(os.environ.get("EVENTS", "10"))
# FRR 8.4 has no BFD for static routes.
PROTOCOLS = ("bgp", "ospf", "static")[:2 + bfd_speakers.HAS_MGMTD]
# Seconds until the first look, and until a route that is still wrong counts as settled
SETTLE, PATIENCE = 6, 30
# Seconds by which hb-frr may be later with a route that returns, and after an AdminDown
RETURN, ADMIN_DOWN = 3, 2
# A router that loses an adjacency twice waits this long with its second LSA (RFC 2328, appendix B).
MIN_LS_INTERVAL = 5
# A router dies anywhere between two of its packets, and a change falls between two looks.
INTERVAL, LOOK = 0.3, 0.1
RTM_GETROUTE, NLMSG_DONE, NLM_F_DUMP_REQUEST, RTA_DST = 26, 3, 0x301, 1

Event = collections.namedtuple("Event", "kind router clients pause")
# `back` has the seconds for which each living route was missing, and `gone` those for which each
# removed route was still there. `resets` has the adjacencies that each router has lost, and
# `before` the routes before the event.
Result = collections.namedtuple("Result", "living dead back gone failures seen resets before")


def judged(event):
    """The routers whose failures and delays count"""
    return (1,) if event.kind == "vrf_is_made_again" else (0, 1)


class Watch(threading.Thread, contextlib.AbstractContextManager):
    """It counts how long each route is there. The kernel does not announce all that it deletes."""

    def __init__(self, node):
        super().__init__()
        enter(f"/run/netns/{node.space}")
        self.sock = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW)
        enter("/proc/1/ns/net")
        self.shown, self.ended = set(), False
        self.seconds = collections.Counter()    # None has the whole time.
        self.start()

    def __exit__(self, *_):
        self.ended = True
        self.join()
        self.sock.close()

    def prefixes(self):
        self.sock.send(struct.pack("IHH8xB11x", 28, RTM_GETROUTE, NLM_F_DUMP_REQUEST,
                                   socket.AF_INET))
        while True:
            data = self.sock.recv(65536)
            while data:
                size, kind = struct.unpack_from("IH", data)
                if kind == NLMSG_DONE:
                    return
                # The destination follows the table.
                if struct.unpack_from("H", data, 38) == (RTA_DST,):
                    yield f"{socket.inet_ntoa(data[40:44])}/{data[17]}"
                data = data[size:]

    def run(self):
        while not self.ended:
            began, self.shown = time.monotonic(), set(self.prefixes())
            time.sleep(LOOK)
            self.seconds.update(dict.fromkeys((None, *self.shown), time.monotonic() - began))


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
        """FRR's FIN may be lost with its VRF or address. BIRD then refuses a new connection until
        it gets a reset for the old one. So BIRD sends a keepalive every second, and TCP repeats a
        lost one just as often."""
        sysctl(self.node, "ipv4/tcp_rto_max_ms", 1000)
        self.alive, self.unwatched = True, False
        self.queue("del", "dev", "eth0", "root")
        self.node.do("peer-new", {"name": "a", "protocol": "bfd", "interval-us": 300000,
                                  "enabled": int(self.enabled), "path": [{"addr4": "10.0.0.1"}]})
        self.bird.configure(f"""
            router id 10.9.9.{2 + self.number};
            protocol static {{ ipv4; route {self.prefix("bgp")} blackhole; }}
            protocol bgp {{
                local as 65002; neighbor 10.0.0.1 as 65001; graceful restart off;
                hold time 3600; keepalive time 1;
                connect delay time 1; connect retry time 1; error wait time 1, 1;
                ipv4 {{ import none; export where source = RTS_STATIC; }};
            }}
            protocol ospf v2 {{ debug {{ events }}; ipv4; area {self.number} {{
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

    def failures(self):
        """A session also ends with its device. That is an event of its path alone."""
        return sum(event["type"] in ("state", "path") and event["from"] == "up"
                   for event in self.node.events() if event.get("reason") != "removed")

    def resets(self):
        return self.bird.log().count("changed state from Full to")

    def should_have(self, protocol):
        """None where only the timers of BGP and OSPF can tell. The oracle is FRR's own BFD."""
        if protocol == "static":
            return self.alive and self.enabled
        return None if self.unwatched else self.alive


class Play:
    """One run. With `names_device`, the static routes name their device."""

    def __init__(self, frr, routers, names_device, watch):
        self.frr, self.routers, self.names_device, self.watch = frr, routers, names_device, watch
        self.counted = {}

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
        """The areas differ, or r1 would also join the other instance while its VRF is deleted."""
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
                network 10.0.0.0/24 area {each.number}""")

    def routes(self):
        """Pairs of a router's number and a protocol"""
        shown = self.watch.shown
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
        self.watch.seconds = collections.Counter()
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

    def new_failures(self, event):
        """The counter of a session begins anew with its number."""
        routers = {peer["id"]: int(peer["vrf"] == "red")
                   for peer in self.frr.show("bfdd", "bfd peers")}
        before, self.counted = self.counted, dict(zip(routers, (
            peer["session-down"] for peer in self.frr.show("bfdd", "bfd peers counters"))))
        return sum(count - before.get(number, 0) for number, count in self.counted.items()
                   if routers[number] in judged(event))

    def play(self, event):
        seen = sum(each.failures() for each in self.routers)
        resets = [each.resets() for each in self.routers]
        before, self.watch.seconds = self.routes(), collections.Counter()
        getattr(self, event.kind)(event)
        living, dead = self.settle()
        counted = self.watch.seconds.copy()
        seconds = {(each.number, protocol): counted[each.prefix(protocol)]
                   for each in self.routers for protocol in PROTOCOLS}
        back = {route: counted[None] - seconds[route] for route in living}
        gone = {route: seconds[route] for route in seconds.keys() - self.routes()}
        return Result(living, dead, back, gone, self.new_failures(event),
                      sum(each.failures() for each in self.routers) - seen,
                      [each.resets() - resets[each.number] for each in self.routers], before)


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
    """The result of each event"""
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
        play = Play(frr, routers, seed % 3 == 0, stack.enter_context(Watch(a)))
        yield from map(play.play, events_of(seed))


def lateness(own, ours):
    """Seconds by which hb-frr is later, for each route that both runs have in this state"""
    return {route: round(ours[route] - own[route], 1) for route in own.keys() & ours.keys()}


def allowed_resets(event, own, router):
    """A client that lets go may reset OSPF as often as FRR's own BFD fails at the routers. So may
    bgpd when FRR starts, and a race decides in both runs whether OSPF is up by then."""
    if event.kind in ("client_crashes", "bgp_asks_again"):
        return own.resets[router] + own.seen
    return own.resets[router] + event.kind.endswith("frr_starts")


def return_limit(ours, route):
    router, protocol = route
    if protocol == "ospf" and ours.resets[router]:
        return RETURN + MIN_LS_INTERVAL
    return RETURN


def faults_of(event, own, ours):
    back, gone = lateness(own.back, ours.back), lateness(own.gone, ours.gone)
    back = {route: seconds for route, seconds in back.items() if route[0] in judged(event)}
    # FRR's own BFD can't remove a route that it lacks already.
    gone = {route: gone[route] for route in gone.keys() - (ours.before - own.before)}
    allowed = INTERVAL + LOOK + ADMIN_DOWN * (event.kind == "says_admin_down")
    most = max(own.failures, ours.seen)
    faults = {"hb-frr keeps": ours.dead - own.dead, "hb-frr lacks": own.living - ours.living,
              "hb-frr is late with": {(route, seconds) for route, seconds in back.items()
                                      if seconds > return_limit(ours, route)},
              "hb-frr resets OSPF at": [each for each in judged(event)
                                        if ours.resets[each] > allowed_resets(event, own, each)],
              "hb-frr is late to remove": {each for each in gone.items() if each[1] > allowed},
              "FRR counts more failures": [ours.failures] * (ours.failures > most)}
    others = {"only FRR keeps": own.dead - ours.dead, "only FRR lacks": ours.living - own.living,
              "both keep": own.dead & ours.dead}
    print(f"# {event.kind} r{event.router} {'>'.join(event.clients)} {event.pause} s: "
          f"{len(ours.living)} routes, back {max(back.values(), default=0):+} s, "
          f"gone {max(gone.values(), default=0):+} s, {ours.failures} failures for {own.failures}, "
          f"{sum(ours.resets)} resets for {sum(own.resets)}",
          *(f"; {what} {sorted(found)}" for what, found in (faults | others).items() if found),
          sep="")
    return [f"{event.kind}: {what} {sorted(found)}" for what, found in faults.items() if found]


def compare(seed):
    def test(a, _):
        own = list(results_of(a, seed, False))
        assert len(own[0].living) == 2 * len(PROTOCOLS), f"FRR's own BFD begins with {own[0]}"
        ours = list(results_of(a, seed, True))
        faults = [fault for each in zip(events_of(seed), own, ours) for fault in faults_of(*each)]
        assert not faults, f"{faults}\n{Unit.log()}"
    return f"seed_{seed}", test


@sets_up
def test_systemd_starts(a, _):
    Unit.install(a)
    a.ip("link del eth0")


tests_of_seeds = map(compare, range(FIRST, LAST + 1))


if __name__ == "__main__":
    sys.exit(main(globals(), routing_daemons.prepare))
