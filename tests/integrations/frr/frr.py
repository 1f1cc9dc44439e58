#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The real FRR on node a, with hb-frr under the real systemd. The router on node b is BIRD, FRR
# with its own BFD, or hb. The variable RIVALS names the folder with FRR and BIRD.

import contextlib
import os
import signal
import subprocess
import sys
import time

import bfd_speakers
import routing_daemons
from nodes import Node, check, main, only_if, plug, run, sets_up, wait_for
from routing_daemons import OURS, THEIRS, BgpBird, Router, Unit, has_route, profile, sessions
from statuses import faults

PEER = "bfd\npeer 10.0.0.2 interface eth0"
STATIC = "203.0.113.0/24"
MANY = 150
# FRR 8.4 has no BFD for static routes, and no seamless BFD.
HAS_STATIC = bfd_speakers.HAS_MGMTD


@sets_up
def test_systemd_starts(a, b):
    Unit.install(a)
    b.do("node-set", {"name": "b"})


def forget_routes(node):
    """Those of zebra go with their nexthops."""
    subprocess.run(("ip", "-n", node.space, "nexthop", "flush"), check=True, capture_output=True)
    node.ip("route flush proto bird")


@contextlib.contextmanager
def frr_on(a, b, hold=None, started=True):
    try:
        with Router(a) as frr, Unit.running(frr, hold) if started else contextlib.nullcontext():
            yield frr
    finally:
        for node in a, b:
            node.do("peer-del", {"all": True})
            forget_routes(node)


@contextlib.contextmanager
def bgp_with_bird(a, b, hold=None):
    with BgpBird(b) as bird, frr_on(a, b, hold) as frr:
        bird.bgp()
        frr.bgp()
        wait_for_bgp(a, b, frr)
        yield frr, bird


def with_a_round_trip(b):
    """For a start of bgpd while BFD is up. bgpd then replaces its session, and takes bfdd's first
    Down for a failure. FRR 10.3 loses routes only if that meets the last packet of the handshake.
    Without a delay, the scheduler would decide this."""
    return b.silent(netem="delay 1ms")


def wait_for_bgp(a, b, frr):
    """bgpd has its final session when that names the device."""
    wait_for("BGP and BFD", lambda: [
        (peer["status"], peer.get("interface"), peer["remote-transmit-interval"])
        for peer in frr.show("bfdd", "bfd peers")] == [("up", "eth0", 100)] and
        frr.is_established() and has_route(a) and has_route(b, OURS))


def answer(b, name="a", path=None, **attrs):
    """hb is the router."""
    b.do("peer-new", {"name": name, "protocol": "bfd", "path": [path or {"addr4": "10.0.0.1"}],
                      **attrs})


def start_ospf(router, *interface_lines):
    router.daemon("ospfd", text="\n".join((
        "router ospf", f"ospf router-id 10.0.0.{router.number}", "interface eth0",
        "ip ospf area 0", "ip ospf network point-to-point", "ip ospf hello-interval 1",
        *interface_lines)))


def becomes(frr, *states):
    wait_for(f"the states {set(states)}", lambda: frr.states() == list(states))


def test_bgp_outlives_the_daemon(a, b):
    with bgp_with_bird(a, b) as (frr, bird):
        resets, saw, (peer,) = frr.resets(), bird.saw(), sessions(a)
        shown, = frr.show("bfdd", "bfd peers")
        check("resets at the start", resets, 0)
        check("the session", (peer["name"], peer["interval-us"], shown["remote-id"]),
              ("frr-10.0.0.2", 100000, peer["path"][0]["remote-session"]))
        Unit.replace("kill", "--signal=KILL")
        Unit.upgrade()
        Unit.replace("restart")
        Unit.systemctl("restart", "hb-frr", "hb-frr-cleanup")
        time.sleep(2)
        check("what changed", (frr.states(), frr.resets(), bird.saw(),
                               sessions(a)[0]["path"][0]["session"]),
              (["up"], resets, saw, peer["path"][0]["session"]))
        with b.silent():
            wait_for("the end of the route", lambda: not has_route(a))
            check("the reset", frr.resets(), resets + 1)
        wait_for_bgp(a, b, frr)
        Unit.systemctl("stop", "hb-frr")
        check("sessions after a stop", sessions(a), [])


def test_a_death_during_a_crash(a, b):
    with bgp_with_bird(a, b) as (frr, _):
        time.sleep(2)
        Unit.systemctl("kill", "--signal=STOP", "hb-frr")
        with b.silent():
            wait_for("the verdict", lambda: sessions(a)[0]["state"] == "down")
            Unit.replace("kill", "--signal=KILL")
            wait_for("the end of the route", lambda: not has_route(a))


def test_a_graceful_restart_keeps_the_routes(a, b):
    with bgp_with_bird(a, b) as (frr, bird), with_a_round_trip(b):
        saw = bird.saw()
        for number in signal.SIGKILL, signal.SIGINT:
            frr.end(*reversed(frr.named), number=number)
            forget_routes(a)
            time.sleep(2)
            frr.bgp()
            wait_for_bgp(a, b, frr)
            time.sleep(12)
            check(f"what the router saw after {number!r}", (bird.saw(), frr.resets()), (saw, 0))


def test_a_restart_of_bfdd_keeps_the_session(a, b):
    """bgpd resets BGP all the same, because a new bfdd first reports Down."""
    with bgp_with_bird(a, b) as (frr, _):
        session = sessions(a)[0]["path"][0]["session"]
        time.sleep(2)
        frr.end("bfdd")
        frr.daemon("bfdd", text=profile(100))
        wait_for_bgp(a, b, frr)
        check("the session, and resets", (sessions(a)[0]["path"][0]["session"], frr.resets()),
              (session, 1))


def test_bfdd_restarts_after_the_daemon(a, b):
    """A restarted hb-frr has inherited its connections, so it has never waited for the socket.
    ospfd lets go of its session when the new bfdd reports Down."""
    with Router(b, plane=False) as other, frr_on(a, b) as frr:
        answer(b)
        frr.begin()
        other.daemon("zebra")
        start_ospf(frr, "ip ospf bfd")
        start_ospf(other)
        becomes(frr, "up")
        Unit.replace("restart")
        time.sleep(2)
        frr.end("bfdd")
        frr.daemon("bfdd")
        becomes(frr, "up")
        check("failures at the router", b.peer("a")["downs"], 0)


def test_the_hold_time_ends_with_down(a, b):
    with frr_on(a, b, "3s") as frr:
        answer(b)
        frr.begin()
        frr.set("bfdd", PEER)
        becomes(frr, "up")
        frr.end("bfdd")
        time.sleep(2)
        check("held", b.peer("a")["state"], "up")
        assert "bfdd is gone" in a.hbctl("check")[1]
        wait_for("the end", lambda: not sessions(a))
        wait_for("Down", lambda: b.peer("a")["reason"] == "remote-down")
        check("the router", b.peer("a")["state"], "down")


def test_admin_down_resets_nothing(a, b):
    with bgp_with_bird(a, b) as (frr, bird):
        bird.bgp(bfd=False)
        wait_for("the port", lambda: "3784" not in subprocess.getoutput(f"ss -N {b.space} -uln"))
        answer(b, **{"interval-us": 100000})
        wait_for_bgp(a, b, frr)
        time.sleep(2)
        resets = frr.resets()
        b.do("peer-set", {"name": "a", "enabled": 0})
        becomes(frr, "shutdown")
        becomes(frr, "down")
        b.do("peer-set", {"name": "a", "enabled": 1})
        becomes(frr, "up")
        frr.set("bfdd", "bfd\nprofile fast\nshutdown")
        wait_for("AdminDown", lambda: b.peer("a")["state"] == "left")
        frr.set("bfdd", "bfd\nprofile fast\nno shutdown")
        becomes(frr, "up")
        check("resets", frr.resets(), resets)


def test_a_client_lets_go(a, b):
    """bfdd silently sets the session Down."""
    with bgp_with_bird(a, b) as (frr, _):
        frr.set("bfdd", "bfd\npeer 10.0.0.2 local-address 10.0.0.1 interface eth0")
        wait_for("the configured peer", lambda: set(frr.states()) == {"up"})
        frr.set("bgpd", "router bgp 65001\nno neighbor 10.0.0.2 bfd")
        time.sleep(3)
        check("the session", (frr.states(), len(sessions(a))), (["up"], 1))


def test_ospf_and_isis_share_a_session(a, b):
    with Router(b, plane=False) as other, frr_on(a, b) as frr:
        for router in frr, other:
            router.begin()
            start_ospf(router, "ip ospf dead-interval 600", "ip ospf bfd")
            router.daemon("isisd", text=f"""
                router isis 1
                net 49.0001.0000.0000.000{router.number}.00
                interface eth0
                ip router isis 1
                isis network point-to-point
                isis hello-multiplier 100
                isis bfd""")

        def neighbours():
            return ("Full" in frr.ask("ospfd", "show ip ospf neighbor"),
                    " Up " in frr.ask("isisd", "show isis neighbor"))
        wait_for("both", lambda: neighbours() == (True, True))
        time.sleep(5)
        check("sessions", (set(frr.states()), len(sessions(a))), ({"up"}, 1))
        with b.silent():
            wait_for("the end of both", lambda: neighbours() == (False, False))


def test_link_local_on_two_devices(a, b):
    """The sessions exist before hb-frr connects, and one device is made again."""
    def cable(number):
        plug(a, b, f"eth{number}", number)
        for node, address in (a, 1), (b, 2):
            node.ip(f"addr add fe80::{address}/64 dev eth{number} nodad")
    with frr_on(a, b, started=False) as frr:
        frr.begin()
        for number in 1, 2:
            cable(number)
            answer(b, f"a{number}", {"addr6": "fe80::1", "local6": "fe80::2",
                                     "ifname": f"eth{number}"})
            frr.set("bfdd", f"bfd\npeer fe80::2 local-address fe80::1 interface eth{number}")
        frr.set("bfdd", "bfd\npeer 10.9.0.2 interface missing")
        with Unit.running(frr):
            wait_for("two sessions", lambda: frr.states().count("up") == 2)
            check("names", sorted(peer["name"] for peer in sessions(a)),
                  ["frr-fe80::2@eth1", "frr-fe80::2@eth2"])
            a.ip("link del eth1")
            wait_for("a death", lambda: frr.states().count("up") == 1)
            cable(1)
            frr.set("bfdd", "bfd\npeer fe80::2 local-address fe80::1 interface eth1\n"
                    "detect-multiplier 5")
            wait_for("the return", lambda: frr.states().count("up") == 2 and
                     a.peer("frr-fe80::2@eth1")["multiplier"] == 5)
            links = frr.ask("bfdd", "show bfd distributed").count("File descriptor")
            check("connections", links, 3)
    for number in 1, 2:
        a.ip(f"link del eth{number}")


def test_multihop_in_a_vrf(a, b):
    plug(a, b, "eth1", 1)
    for command in "link add red up type vrf table 7", "link set eth1 master red":
        a.ip(command)
    with frr_on(a, b) as frr:
        answer(b, path={"addr4": "10.1.0.1"}, multihop=1)
        frr.begin()
        frr.set("bfdd", "bfd\npeer 10.1.0.2 multihop local-address 10.1.0.1 vrf red")
        becomes(frr, "up")
        check("the device", sessions(a)[0]["path"][0]["ifname"], "red")
    for device in "red", "eth1":
        a.ip(f"link del {device}")


def test_a_neighbour_in_a_vrf(a, b):
    """bfdd names neither a device nor a local address, as for a static route."""
    plug(a, b, "eth1", 1)
    for command in "link add red up type vrf table 7", "link set eth1 master red":
        a.ip(command)
    with frr_on(a, b) as frr:
        answer(b, path={"addr4": "10.1.0.1"})
        frr.begin()
        frr.set("bfdd", "bfd\npeer 10.1.0.2 vrf red")
        becomes(frr, "up")
        Unit.replace("restart")
        time.sleep(3)
        check("the session", [(peer["path"][0]["ifname"], peer["downs"]) for peer in sessions(a)],
              [("red", 0)])
    for device in "red", "eth1":
        a.ip(f"link del {device}")


def test_a_source_that_is_missing(a, b):
    """The router would answer packets from the first address."""
    for version, near, far, wrong in ((4, "10.0.0.1", "10.0.0.2", "10.0.0.5"),
                                      (6, "fd00::1", "fd00::2", "fd00::5")):
        with frr_on(a, b) as frr:
            answer(b, path={f"addr{version}": near}, multihop=1)
            frr.begin()
            frr.set("bfdd", f"bfd\npeer {far} multihop local-address {wrong}")
            wait_for("the session", lambda: sessions(a))
            time.sleep(5)
            check("both ends", (frr.states(), b.peer("a")["state"]), (["down"], "init"))
            answer(b, "second", {f"addr{version}": wrong}, multihop=1)
            a.ip(f"addr add {wrong}/24 dev eth0")
            becomes(frr, "up")
            a.ip(f"addr del {wrong}/24 dev eth0")


def test_a_router_of_the_cluster_file(a, b):
    """FRR comes first, and the file takes the session over."""
    with frr_on(a, b) as frr:
        answer(b)
        frr.begin()
        frr.set("bfdd", PEER)
        becomes(frr, "up")
        with open("/run/hb.conf", "w", encoding="ascii") as file:
            file.write("[Router gateway]\nAddress=10.0.0.2\n")
        check("apply", a.hbctl("apply", "/run/hb.conf")[0], 0)
        wait_for("the shared session", lambda: "is that of the peer gateway" in Unit.log())
        becomes(frr, "up")
        with b.silent():
            becomes(frr, "down")
        a.do("peer-del", {"name": "gateway"})
        wait_for("its own session", lambda: sessions(a) and frr.states() == ["up"])


def test_more_than_a_buffer_holds(a, b):
    """bfdd drops all but 58 messages of a burst."""
    addresses = [f"10.64.0.{number + 1}" for number in range(MANY)]
    peers = [f"peer {address} multihop local-address 10.0.0.1" for address in addresses]

    def all_have(ms):
        wait_for(f"{ms} ms", lambda: [peer["interval-us"] for peer in sessions(a)] ==
                 [1000 * ms] * MANY and frr.states() == ["up"] * MANY)
    a.ip("route replace 10.64.0.0/16 via 10.0.0.2")
    subprocess.run(("ip", "-n", b.space, "-batch", "-"), check=True, text=True, input="".join(
        f"addr replace {address}/32 dev lo\n" for address in addresses))
    with frr_on(a, b, "1s") as frr:
        for address in addresses:
            answer(b, address, {"addr4": "10.0.0.1", "local4": address}, multihop=1)
        frr.begin()
        frr.set("bfdd", profile(1000))
        frr.batch(*(line for peer in peers for line in (peer, "profile fast", "exit")))
        all_have(1000)
        frr.set("bfdd", "bfd\nprofile fast\ntransmit-interval 2000")
        all_have(2000)
        Unit.replace("kill", "--signal=KILL")
        time.sleep(3)
        all_have(2000)
        for _ in range(3):
            low = {each["peer"]: each for each in a.ynl.dump("path-stats-get", {})}
            counted = frr.show("bfdd", "bfd peers counters")
            high = {each["peer"]: each for each in a.ynl.dump("path-stats-get", {})}
            for each in counted:
                name = f"frr-{each['peer']}"
                for ours, theirs in ("rx-beats", "input"), ("tx-beats", "output"):
                    assert 0 < low[name][ours] <= each[f"control-packet-{theirs}"] <= \
                        high[name][ours], (each, low[name], high[name])
            time.sleep(2)
        check("deaths", sum(peer["downs"] for peer in b.peers()), 0)
        frr.batch(*(f"no {peer}" for peer in peers))
        wait_for("no sessions", lambda: not sessions(a))


def test_one_address_in_three_vrfs(a, b):
    others = {name: Node(name) for name in ("red", "blue")}

    def states():
        return {peer["vrf"]: peer["status"] for peer in frr.show("bfdd", "bfd peers")}
    for table, (name, node) in enumerate(others.items(), 7):
        a.ip(f"link add {name} up type vrf table {table}")
        plug(a, node, f"eth{table}")
        a.ip(f"link set eth{table} master {name}")
        node.do("node-set", {"name": name})
    with frr_on(a, b) as frr:
        frr.begin()
        for name, node in ("default", b), *others.items():
            answer(node)
            frr.set("bfdd", f"bfd\npeer 10.0.0.2 vrf {name}")
        becomes(frr, "up", "up", "up")
        Unit.replace("restart")
        with others["red"].silent("eth7"):
            wait_for("the death", lambda: states() ==
                     {"default": "up", "red": "down", "blue": "up"})
        check("faults", faults(a, "hb-frr"), "")
    for table, (name, node) in enumerate(others.items(), 7):
        a.ip(f"link del eth{table}")
        a.ip(f"link del {name}")
        node.close()


def test_a_stop_after_a_crash(a, b):
    with frr_on(a, b) as frr:
        answer(b)
        frr.begin()
        frr.set("bfdd", PEER)
        becomes(frr, "up")
        Unit.systemctl("kill", "--signal=KILL", "hb-frr")
        wait_for("the pause", lambda: "auto-restart" in Unit.systemctl("show", "-pSubState",
                                                                       "hb-frr"))
        Unit.systemctl("stop", "hb-frr")
        wait_for("Down", lambda: not sessions(a) and b.peer("a")["state"] == "down")


def test_restarts_while_bfdd_hangs(a, b):
    def stored():
        return Unit.systemctl("show", "-pNFileDescriptorStore", "hb-frr")
    with frr_on(a, b) as frr:
        answer(b)
        frr.begin()
        frr.set("bfdd", PEER)
        becomes(frr, "up")
        before = stored()
        frr.named["bfdd"].send_signal(signal.SIGSTOP)
        for _ in range(3):
            Unit.systemctl("restart", "hb-frr")
        time.sleep(1)
        check("connections", stored(), before)
        frr.named["bfdd"].send_signal(signal.SIGCONT)
        with b.silent():
            becomes(frr, "down")
        becomes(frr, "up")


@only_if(HAS_STATIC)
def test_a_static_route(a, b):
    with frr_on(a, b) as frr:
        answer(b)
        frr.begin()
        frr.daemon("staticd")
        frr.set("mgmtd", f"ip route {THEIRS} 10.0.0.2 bfd")
        becomes(frr, "up")
        wait_for("the route", lambda: has_route(a))
        with b.silent():
            wait_for("its end", lambda: not has_route(a))
        wait_for("its return", lambda: has_route(a))


@only_if(HAS_STATIC)
def test_a_static_route_after_admin_down(a, b):
    with frr_on(a, b) as frr:
        answer(b)
        frr.begin()
        frr.daemon("staticd")
        frr.set("mgmtd", f"ip route {THEIRS} 10.0.0.2 eth0 bfd")
        wait_for("the route", lambda: frr.states() == ["up"] and has_route(a))
        b.do("peer-set", {"name": "a", "enabled": 0})
        wait_for("its end", lambda: not has_route(a))
        b.do("peer-set", {"name": "a", "enabled": 1})
        wait_for("its return", lambda: has_route(a))


@only_if(HAS_STATIC)
def test_staticd_asks_first_after_a_restart(a, b):
    """bgpd comes late, and its graceful restart still works."""
    with bgp_with_bird(a, b, "2min") as (frr, bird):
        saw = bird.saw()
        frr.end(*reversed(frr.named), number=signal.SIGKILL)
        forget_routes(a)
        start = time.monotonic()
        frr.begin()
        frr.daemon("staticd")
        frr.set("mgmtd", f"ip route {STATIC} 10.0.0.2 bfd")
        time.sleep(start + 5 - time.monotonic())
        assert has_route(a, STATIC), "the static route waits"
        check("the state, and failures", (frr.states(), frr.failures()), (["up"], 0))
        with with_a_round_trip(b):
            frr.bgp()
            wait_for("BGP", lambda: has_route(a))
            time.sleep(2)
        check("resets", (bird.saw(), frr.resets(), has_route(a, STATIC)), (saw, 0, True))
        with b.silent():
            wait_for("the end of both", lambda: not has_route(a) and not has_route(a, STATIC))


@only_if(HAS_STATIC)
def test_a_stop_removes_static_routes(a, b):
    """Also while the session shows `shutdown`, which bfdd never fails."""
    def static_route(words):
        frr.begin()
        frr.daemon("staticd")
        frr.set("mgmtd", f"ip route {STATIC} 10.0.0.2 {words}")
        wait_for("the route", lambda: frr.states() == ["up"] and has_route(a, STATIC))

    def stop():
        Unit.systemctl("stop", "hb-frr")
        wait_for("its end", lambda: not has_route(a, STATIC))
    with frr_on(a, b, "2min") as frr:
        answer(b)
        static_route("bfd")
        b.do("peer-set", {"name": "a", "enabled": 0})
        becomes(frr, "shutdown")
        stop()
        b.do("peer-set", {"name": "a", "enabled": 1})
        Unit.systemctl("start", "hb-frr")
        wait_for("its return", lambda: frr.states() == ["up"] and has_route(a, STATIC))
        stop()


@only_if(HAS_STATIC)
def test_a_twin_of_a_device_that_returns(a, b):
    def cable(number):
        plug(a, b, f"eth{number}", number)
        for node, address in (a, 1), (b, 2):
            node.ip(f"addr add fe80::{address}/64 dev eth{number} nodad")

    def devices():
        shown = subprocess.getoutput(f"ip -n {a.space} -6 route show 2001:db8::/32")
        return [name for name in ("eth1", "eth2") if name in shown]

    def renamed():
        a.ip("link set eth1 name other")
        time.sleep(1)
        a.ip("link set other name eth1")

    def made_again():
        a.ip("link del eth1")
        cable(1)
    with frr_on(a, b) as frr:
        frr.begin()
        frr.daemon("staticd")
        for number in 1, 2:
            cable(number)
            answer(b, f"a{number}", {"addr6": "fe80::1", "local6": "fe80::2",
                                     "ifname": f"eth{number}"})
            frr.set("mgmtd", f"ipv6 route 2001:db8::/32 fe80::2 eth{number} bfd source fe80::1")
        wait_for("both routes", lambda: frr.states() == ["up"] * 2 and len(devices()) == 2)
        for change in renamed, made_again:
            change()
            time.sleep(8)
            check(f"routes when {change.__name__}", devices(), ["eth1", "eth2"])
            with b.silent("eth2"):
                wait_for("the death", lambda: "down" in frr.states())
                time.sleep(3)
                check(f"routes when {change.__name__}, after a death", devices(), ["eth1"])
    for number in 1, 2:
        a.ip(f"link del eth{number}")


@only_if(HAS_STATIC)
def test_seamless_bfd_is_named(a, b):
    with frr_on(a, b) as frr:
        frr.begin()
        frr.set("bfdd", "bfd\npeer fd00::2 bfd-mode sbfd-init bfd-name s multihop "
                "local-address fd00::1 remote-discr 7")
        wait_for("the cause", lambda: "hb has no seamless BFD" in a.hbctl("check")[1])
        check("the journal, and peers", (Unit.log().count("stays down"), sessions(a)), (1, []))


@only_if(HAS_STATIC)
def test_a_passive_neighbour_after_a_restart(a, b):
    """bgpd 10.3 accepts no connection until BFD is up. The hold time outlasts the wait here."""
    with bgp_with_bird(a, b, "2min") as (frr, _), with_a_round_trip(b):
        frr.end(*reversed(frr.named))
        forget_routes(a)
        frr.bgp(passive=True)
        wait_for_bgp(a, b, frr)
        check("resets and failures", (frr.resets(), frr.failures()), (0, 0))


def test_a_new_module(a, b):
    with bgp_with_bird(a, b) as (frr, _):
        if HAS_STATIC:
            frr.daemon("staticd")
            frr.set("mgmtd", f"ip route {STATIC} 10.0.0.2 eth0 bfd")
            wait_for("the static route", lambda: has_route(a, STATIC))
        run("rmmod", "hb")
        wait_for("the end of what nothing watches", lambda: not has_route(a, STATIC))
        run("insmod", os.environ["HB_KO"])
        sys.modules["lib.ynl"].GenlProtocol.genl_family_name_to_id = {}
        Node.family = None
        Node.load()
        for node in a, b:
            node.ynl = node.client()
        wait_for("the new session", lambda: sessions(a))
        wait_for_bgp(a, b, frr)
        # BIRD 2.0, which comes with FRR 8.4, resets BGP itself at the module's AdminDown.
        if HAS_STATIC:
            wait_for("the static route again", lambda: has_route(a, STATIC))
            check("resets", frr.resets(), 0)


if __name__ == "__main__":
    sys.exit(main(globals(), routing_daemons.prepare))
