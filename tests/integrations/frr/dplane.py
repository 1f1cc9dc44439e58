#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# hb-frr on node a with a bfdd that the test plays, for what the real one does not say or do.
# frr.py has the real one.

import contextlib
import itertools
import os
import signal
import socket
import struct
import subprocess
import sys
import time

from dplane_messages import (ADD, ADMIN_DOWN, ASK, COUNTERS, DELETE, DOWN, INIT, MULTIHOP, UP,
                             message, session)
from nodes import check, enter, main, plug, wait_for
from played_bfdd import HB_FRR, SOCKET, log, running, vty
from statuses import faults


def path_becomes(node, peer, index, state):
    wait_for(f"{peer} {state}", lambda: node.path(peer, index)["state"] == state)


def test_what_hb_cannot_serve_stays_down(a, b):
    with running(a, b) as bfdd:
        bfdd.say(session(1))
        for lid, (words, why) in enumerate((
                ({"flags": 128}, "such as authentication"), ({"us": 1}, "from 100 us"),
                ({"dev": 16 * b"x"}, "more than 15 bytes"), ({"to": "0.0.0.0"}, "no address"),
                ({"to": "fe80::2", "dev": b""}, "link-local")), 2):
            bfdd.say(session(lid, **words))
            wait_for(why, lambda why=why: any("stays down" in line and why in line
                                              for line in log().splitlines()))
            bfdd.hears(lid, DOWN)
        bfdd.hears(1, UP)
        wait_for("the fault", lambda: "cannot serve 5 of" in a.hbctl("check")[1])
        check("states", {state for lid in range(2, 7) for state in bfdd.states(lid)}, {DOWN})
        bfdd.say(session(3) + b"".join(session(lid, DELETE) for lid in (2, 4, 5, 6)))
        bfdd.hears(3, UP)
        wait_for("the end of the fault", lambda: not faults(a, "hb-frr"))


def test_a_port_that_is_taken(a, b):
    enter(f"/run/netns/{a.space}")
    with socket.socket(type=socket.SOCK_DGRAM) as other:
        enter("/proc/1/ns/net")
        other.bind(("", 3784))
        with running(a, b) as bfdd:
            bfdd.say(session(1))
            wait_for("the reason", lambda: "stays down: UDP port 3784 is in use" in log())
            other.close()
            bfdd.hears(1, UP)
            wait_for("the end of the fault", lambda: not faults(a, "hb-frr"))


def test_bad_messages_do_no_harm(a, b):
    with running(a, b) as bfdd:
        bfdd.say(message(7, bytes(60000)) + message(ADD, b"short") + session(9, DELETE))
        wait_for("the renewal of the link that was full", lambda: bfdd.closed)
        bfdd.say(*(bytes([byte]) for byte in session(1)))
        bfdd.hears(1, UP)
        bfdd.say(message(ASK, struct.pack("!I", 4711), 5))
        wait_for("an answer", lambda: (COUNTERS, 5, struct.pack("!I68x", 4711)) in bfdd.heard)
        bfdd.say(b"GET / HTTP/1.1\r\n")
        wait_for("the warning", lambda: "not a message of bfdd" in log())
        time.sleep(2)
        bfdd.say(session(2))
        bfdd.hears(2, UP)
        check("the router", (b.peer("a")["ups"], b.peer("a")["downs"]), (1, 0))


def test_a_failure_is_told_even_if_it_is_over(a, b):
    with running(a, b) as bfdd:
        bfdd.say(session(1))
        bfdd.hears(1, UP)
        bfdd.daemon_process.send_signal(signal.SIGSTOP)
        before = len(bfdd.states(1))
        with b.silent():
            wait_for("the verdict", lambda: a.peer("frr-10.0.0.2")["state"] == "down")
        wait_for("the return", lambda: a.peer("frr-10.0.0.2")["state"] == "up")
        bfdd.daemon_process.send_signal(signal.SIGCONT)
        wait_for("Down", lambda: DOWN in bfdd.states(1)[before:])
        bfdd.hears(1, UP)


def test_a_bfdd_that_hangs_keeps_its_sessions(a, b):
    with running(a, b) as bfdd:
        bfdd.say(session(1, us=1000000))
        bfdd.hears(1, UP)
        with bfdd.lock:
            time.sleep(30)
            wait_for("the fault", lambda: "has read nothing" in faults(a, "hb-frr"))
        wait_for("its end", lambda: not faults(a, "hb-frr"))
        check("deaths", b.peer("a")["downs"], 0)


def test_each_client_hears_each_failure(a, b):
    """The failures are over before hb-frr runs again. The other sessions stay as they are."""
    with running(a, b) as bfdd:
        b.ip("addr add 10.0.0.3/24 dev eth0")
        b.do("peer-del", {"name": "a"})
        for number in 2, 3:
            b.do("peer-new", {"name": f"a{number}", "protocol": "bfd",
                              "path": [{"addr4": "10.0.0.1", "local4": f"10.0.0.{number}"}]})
        bfdd.say(session(1) + session(2, to="10.0.0.3") + session(3) + session(4, to="10.0.0.3"))
        for number, fail in 2 * ((2, [1, 3]), (3, [2, 4])):
            for lid in range(1, 5):
                bfdd.hears(lid, UP)
            bfdd.daemon_process.send_signal(signal.SIGSTOP)
            bfdd.heard.clear()
            for withdraw, state in (1, "down"), (0, "up"):
                b.do("peer-set", {"name": f"a{number}", "withdraw": withdraw})
                path_becomes(a, f"frr-10.0.0.{number}", 0, state)
            bfdd.daemon_process.send_signal(signal.SIGCONT)
            time.sleep(0.5)
            check("who hears Down", [lid for lid in range(1, 5) if DOWN in bfdd.states(lid)], fail)
    b.ip("addr del 10.0.0.3/24 dev eth0")


def test_the_settings_follow_all_clients(a, b):
    def has_interval(ms):
        wait_for(f"{ms} ms", lambda: [peer["interval-us"] for peer in a.peers()] == [1000 * ms])
    with running(a, b) as bfdd:
        bfdd.say(b"".join(session(lid, us=us) for lid, us in ((1, 300000), (2, 100000),
                                                              (3, 200000))))
        has_interval(100)
        for lid, ms in (2, 200), (3, 300):
            bfdd.say(session(lid, DELETE))
            has_interval(ms)
        for ms in 400, 500:
            bfdd.say(session(1, us=1000 * ms))
            has_interval(ms)


def test_a_shared_peer_has_several_paths(a, b):
    """The session is the second path of the second peer, and fails only with that path."""
    plug(a, b, "eth1", 1)
    with running(a, b) as bfdd:
        a.do("node-set", {"name": "a"})
        b.do("peer-new", {"name": "a1", "protocol": "bfd", "path": [{"addr4": "10.1.0.1"}]})
        for name, addresses in ("first", ["10.0.0.7"]), ("second", ["10.1.0.2", "10.0.0.2"]):
            a.do("peer-new", {"name": name, "protocol": "bfd", "interval-us": 100000,
                              "path": [{"addr4": address} for address in addresses]})
        bfdd.say(session(1))
        for index, device in enumerate(("eth1", "eth0")):
            bfdd.hears(1, UP)
            path_becomes(a, "second", index, "up")
            bfdd.heard.clear()
            with b.silent(device):
                path_becomes(a, "second", index, "down")
                time.sleep(0.1)
            check(f"Down without {device}", DOWN in bfdd.states(1), device == "eth0")
        bfdd.say(session(1, DELETE))
        time.sleep(1)
        check("peers", sorted(peer["name"] for peer in a.peers()), ["first", "second"])
    a.ip("link del eth1")


def test_each_admin_down_gets_its_time(a, b):
    with running(a, b) as bfdd:
        bfdd.say(session(1))
        for _ in range(2):
            bfdd.hears(1, UP)
            bfdd.heard.clear()
            b.do("peer-set", {"name": "a", "enabled": 0})
            time.sleep(1.5)
            check("states", set(bfdd.states(1)) - {UP}, {ADMIN_DOWN})
            bfdd.hears(1, DOWN)
            b.do("peer-set", {"name": "a", "enabled": 1})


def test_a_restart_keeps_a_session_of_ipv6(a, b):
    request = session(1, to="fd00::2", source="fd00::1")
    with running(a, b) as bfdd:
        b.do("peer-new", {"name": "a6", "protocol": "bfd", "path": [{"addr6": "fd00::1"}]})
        bfdd.say(request)
        bfdd.hears(1, UP)
        bfdd.daemon_replace(a, request, unread=b"")
        bfdd.hears(1, UP)
        time.sleep(1)
        check("states, and failures", (set(bfdd.states(1)), b.peer("a6")["downs"]), ({UP}, 0))


def test_bfdd_starts_later(a, b):
    with running(a, b) as bfdd:
        bfdd.daemon_kill()
        os.rename(SOCKET, f"{SOCKET}.later")
        bfdd.daemon_start(a)
        wait_for("the fault", lambda: "no bfdd runs" in faults(a, "hb-frr"))
        os.rename(f"{SOCKET}.later", SOCKET)
        wait_for("its end", lambda: not faults(a, "hb-frr"))


def test_a_session_with_a_key_never_runs_without_one(a, b):
    """bfdd sends the session again when its key chain comes or goes, with the same bytes."""
    def stays_down():
        bfdd.hears(1, DOWN)
        bfdd.heard.clear()
        time.sleep(3)
        assert UP not in bfdd.states(1)
        assert "give the key to a [Router]" in " ".join(a.hbctl("check")[1].split())

    keyed = {1}
    with running(a, b) as bfdd, vty({1: "default"}, "10.7", keyed):
        for _ in range(2):
            bfdd.say(session(1))
            stays_down()
            check("peers", a.peers(), [])
            assert b.peer("a")["state"] != "up"
            keyed.clear()
            bfdd.say(session(1))
            bfdd.hears(1, UP)
            keyed.add(1)
        bfdd.say(session(1))
        wait_for("the end of the peer", lambda: not a.peers())
        a.do("peer-new", {"name": "r", "protocol": "bfd", "path": [{"addr4": "10.0.0.2"}]})
        wait_for("the router without a key", lambda: a.peer("r")["state"] == "up")
        stays_down()
        for node, name in (a, "r"), (b, "a"):
            node.do("peer-set", {"name": name, "bfd-auth": "simple",
                                 "bfd-key": [{"id": 1, "secret": b"secret"}]})
        bfdd.hears(1, UP)
        wait_for("the end of the fault", lambda: not faults(a, "hb-frr"))


def test_every_state_is_repeated(a, b):
    """More sessions are due together than one round takes."""
    lids = range(1, 21)
    with running(a, b) as bfdd:
        b.do("peer-del", {"name": "a"})
        for lid in lids:
            b.ip(f"addr replace 10.0.0.{100 + lid}/24 dev eth0")
            b.do("peer-new", {"name": f"a{lid}", "protocol": "bfd",
                              "path": [{"addr4": "10.0.0.1", "local4": f"10.0.0.{100 + lid}"}]})
        bfdd.say(b"".join(session(lid, to=f"10.0.0.{100 + lid}", us=1000000) for lid in lids))
        wait_for("five times Up", lambda: all(bfdd.states(lid).count(UP) >= 5 for lid in lids))
    for lid in lids:
        b.ip(f"addr del 10.0.0.{100 + lid}/24 dev eth0")


def test_a_restart_is_no_failure(a, b):
    """One session has no device. The last hb-frr has not read another, which lacks its own."""
    with running(a, b) as bfdd:
        bfdd.say(session(1, dev=b""))
        bfdd.hears(1, INIT)
        bfdd.hears(1, UP)
        bfdd.daemon_replace(a, session(1, dev=b"") + session(2, to="fe80::2"),
                            unread=session(2, to="fe80::2", dev=b""))
        bfdd.hears(1, UP)
        check("states", set(bfdd.states(1)), {UP})
        wait_for("the device", lambda: "frr-fe80::2@eth0" in [peer["name"] for peer in a.peers()])


def test_a_crash_leaves_nothing_behind(a, b):
    """bfdd waits for counters, and has deleted the session meanwhile."""
    with running(a, b) as bfdd:
        bfdd.say(session(1))
        bfdd.hears(1, UP)
        bfdd.daemon_replace(a, b"", unread=message(ASK, struct.pack("!I", 1), 5))
        wait_for("an answer", lambda: (COUNTERS, 5) in [heard[:2] for heard in bfdd.heard[:]])
        wait_for("the end", lambda: "because FRR no longer asks for it" in log())
        check("peers", a.peers(), [])


def test_a_renewal_in_a_burst_is_repeated(a, b):
    """The sessions that move fill bfdd's buffer, so it may have dropped a change."""
    burst = b"".join(session(lid) for lid in range(1, 59))
    with running(a, b) as bfdd:
        with bfdd.lock:
            bfdd.sessions[bfdd.oldest()] = burst
        bfdd.say(burst)
        end = time.monotonic() + 5
        while not bfdd.closed:
            assert time.monotonic() < end, "a burst without an end gets no renewal"
            bfdd.say(session(99, DELETE))
            time.sleep(0.005)
        wait_for("the second renewal", lambda: bfdd.closed > 1)


def test_a_stop_ends_the_sessions(a, b):
    with running(a, b) as bfdd:
        bfdd.say(session(2, to="10.0.0.7") + session(1) + session(3, to="10.0.0.8"))
        bfdd.hears(1, UP)
        bfdd.daemon_kill()
        bfdd.daemon_start(a, "exec $0 --stopped")
        check("the exit code, and peers", (bfdd.daemon_process.wait(), a.peers()), (0, []))
        assert "has ended, because hb-frr has stopped" in log()
        bfdd.daemon_start(a)


def test_two_sessions_never_have_one_name(a, b):
    def peers():
        return sorted(peer["multihop"] for peer in a.peers())
    with running(a, b) as bfdd:
        for lid, flags in (1, MULTIHOP), (2, 0):
            bfdd.say(session(lid, flags=flags))
            wait_for("the peer", lambda lid=lid: len(peers()) == lid)
        bfdd.hears(2, UP)
        bfdd.daemon_process.send_signal(signal.SIGSTOP)
        a.do("peer-del", {"all": True})
        bfdd.daemon_process.send_signal(signal.SIGCONT)
        wait_for("both peers", lambda: peers() == [0, 1])


def test_a_device_moves_into_a_vrf(a, b):
    plug(a, b, "eth1", 1)
    with running(a, b) as bfdd:
        b.do("peer-new", {"name": "a1", "protocol": "bfd", "path": [{"addr4": "10.1.0.1"}]})
        bfdd.say(session(1, to="10.1.0.2", dev=b"eth1"))
        bfdd.hears(1, UP)
        for command in "link add red up type vrf table 7", "link set eth1 master red":
            a.ip(command)
        time.sleep(1)
        bfdd.say(session(2, to="10.1.0.2", dev=b"eth1"))
        bfdd.hears(2, UP)
    for device in "red", "eth1":
        a.ip(f"link del {device}")


def test_an_address_in_two_vrfs(a, b):
    in_two_vrfs(a, b, flags=MULTIHOP, source="10.7.0.1")


def test_a_subnet_in_two_vrfs(a, b):
    in_two_vrfs(a, b, to="10.7.0.2")


def test_a_vrf_that_bfdd_does_not_tell(a, b):
    """The session runs outside of VRFs until bfdd answers."""
    a.ip("link add red up type vrf table 7")
    with running(a, b) as bfdd:
        bfdd.say(session(1, dev=b""))
        bfdd.hears(1, UP)
        wait_for("the warning", lambda: "has to guess the VRF" in a.hbctl("check")[1])
        with vty({1: "red"}):
            bfdd.hears(1, DOWN)
            wait_for("its end", lambda: not faults(a, "hb-frr"))
            check("devices", [peer["path"][0]["ifname"] for peer in a.peers()], ["red"])
    a.ip("link del red")


def test_a_vrf_that_is_a_namespace(a, b):
    with running(a, b) as bfdd, vty({1: b.space}):
        bfdd.say(session(1))
        wait_for("the cause", lambda: "its VRF is a network namespace" in a.hbctl("check")[1])
        check("the journal, and peers", (log().count("stays down"), a.peers()), (1, []))


def test_bfdd_in_another_namespace(a, b):
    with running(a, b) as bfdd, vty({1: "default"}):
        bfdd.daemon_kill()
        wait_for("the end of the links", lambda: not bfdd.links)
        bfdd.daemon_start(b)
        bfdd.say(session(1))
        wait_for("the cause", lambda: "another network namespace" in faults(b, "hb-frr"))
        check("the journal", log().count("stays down"), 1)


def test_a_death_is_never_swallowed(a, b):
    """bgpd ignores a Down unless it has seen an Up."""
    with running(a, b) as bfdd:
        bfdd.say(session(1))
        bfdd.hears(1, UP)
        bfdd.say(session(2, dev=b""))
        bfdd.hears(2, INIT)
        with b.silent():
            bfdd.hears(2, DOWN)
        states = bfdd.states(2)
        check("the state before Down", states[states.index(DOWN) - 1], UP)


def test_a_held_session_ends_when_its_device_changes_the_vrf(a, b):
    plug(a, b, "eth1", 1)
    with running(a, b, HB_FRR_HOLD="2min") as bfdd:
        bfdd.say(session(1, to="10.1.0.2", dev=b"eth1"))
        wait_for("the peer", a.peers)
        bfdd.say(session(1, DELETE))
        time.sleep(1)
        check("held", len(a.peers()), 1)
        for command in "link add red up type vrf table 7", "link set eth1 master red":
            a.ip(command)
        wait_for("its end", lambda: not a.peers())
    for device in "red", "eth1":
        a.ip(f"link del {device}")


def test_a_device_in_a_vrf_goes_down(a, b):
    """staticd would keep a Down for ever if the VRF is being deleted. bfdd moves a session to
    another connection only while its VRF exists, see bfd_session_enable() in FRR."""
    request = session(1, to="10.1.0.2", dev=b"eth1")

    def states_after(command):
        for each in "link add red up type vrf table 7", "link set eth1 up master red":
            a.ip(each)
        with running(a, b) as bfdd, vty({1: "red"}):
            b.do("peer-new", {"name": "a1", "protocol": "bfd", "path": [{"addr4": "10.1.0.1"}]})
            bfdd.say(request)
            with bfdd.lock:
                bfdd.sessions[bfdd.oldest()] = b"" if command == "link del red" else request
            bfdd.hears(1, UP)
            before = len(bfdd.states(1))
            a.ip(command)
            time.sleep(3)
            states = bfdd.states(1)[before:]
        if command != "link del red":
            a.ip("link del red")
        return set(states) - {UP}
    plug(a, b, "eth1", 1)
    check("the VRF stays", states_after("link set eth1 down"), {DOWN})
    check("the VRF goes", states_after("link del red"), {ADMIN_DOWN})
    check("the device goes", states_after("link del eth1"), {DOWN})


def test_a_vrf_is_made_again(a, b):
    """BGP and OSPF begin anew in it, and may be up before bfdd has found it again. So a Down that
    follows an Up would reset them once more."""
    def make_vrf():
        for each in "link add red up type vrf table 7", "link set eth1 master red":
            a.ip(each)

    def states_after(dev, pause, dies=None, stalls=False):
        request = session(1, to="10.1.0.2", dev=dev, us=10000)
        with running(a, b) as bfdd, vty({1: "red"}), contextlib.ExitStack() as stack:
            b.do("peer-new", {"name": "a1", "protocol": "bfd", "interval-us": 10000,
                              "path": [{"addr4": "10.1.0.1"}]})
            bfdd.say(request)
            bfdd.hears(1, UP)
            with bfdd.lock:
                bfdd.sessions[bfdd.oldest()] = request
            bfdd.heard.clear()
            if dies == "before":
                stack.enter_context(b.silent("eth1"))
            if stalls:
                bfdd.daemon_process.send_signal(signal.SIGSTOP)
            a.ip("link del red")
            time.sleep(pause)
            make_vrf()
            if dies == "after":
                time.sleep(0.05)
                stack.enter_context(b.silent("eth1"))
            time.sleep(1)
            bfdd.daemon_process.send_signal(signal.SIGCONT)
            time.sleep(2)
            states = [state for state, _ in itertools.groupby(bfdd.states(1))]
        return list(itertools.dropwhile(lambda state: state == UP, states))

    plug(a, b, "eth1", 1)
    make_vrf()
    check("at once", states_after(b"eth1", 0), [ADMIN_DOWN, UP])
    check("at once, with a dead router", states_after(b"eth1", 0, "before"), [ADMIN_DOWN, DOWN])
    for stalls in False, True:
        check("a death in the new VRF", states_after(b"eth1", 0, "after", stalls),
              [ADMIN_DOWN, UP, DOWN])
    check("later", states_after(b"", 4), [ADMIN_DOWN, UP])
    check("later, with a dead router", states_after(b"", 1, "before"), [ADMIN_DOWN, DOWN])
    for each in "red", "eth1":
        a.ip(f"link del {each}")


def in_two_vrfs(a, b, **fields):
    for table, name in (7, "red"), (8, "blue"):
        a.ip(f"link add {name} up type vrf table {table}")
        a.ip(f"addr add 10.7.0.1/24 dev {name}")
    with running(a, b) as bfdd:
        bfdd.say(session(1, dev=b"", **fields))
        wait_for("the fault", lambda: "several VRFs have" in faults(a, "hb-frr"))
        check("lines, and peers", (log().count("stays down: several VRFs"), a.peers()), (1, []))
        a.ip("link del blue")
        wait_for("the session", lambda: [peer["path"][0].get("ifname")
                                         for peer in a.peers()] == ["red"])
    a.ip("link del red")


def test_up_waits_only_for_an_old_bgpd(a, b):
    """After a restart, bgpd asks without the device that the session has. bfdd would count a
    failure for each Down or AdminDown."""
    for version, states in ("10.3", [UP, UP]), ("9.1", [INIT, UP]), ("8.4.4", [INIT, INIT]):
        with running(a, b) as bfdd, vty({1: "default", 2: "default"}, version):
            bfdd.say(session(1))
            bfdd.hears(1, UP)
            bfdd.say(session(1, DELETE) + session(2, dev=b""))
            time.sleep(6)
            heard = bfdd.states(2)
            check(version, ([heard[0], heard[-1]], set(heard)), (states, set(states)))
            bfdd.hears(2, UP)


def test_check_warns_of_admin_down(a, b):
    """The router's death would go unnoticed."""
    def warns():
        return "BFD with this node is switched off on frr-10.0.0.2" in a.hbctl("check")[1]
    with running(a, b) as bfdd:
        bfdd.say(session(1))
        bfdd.hears(1, UP)
        b.do("peer-set", {"name": "a", "enabled": 0})
        bfdd.hears(1, ADMIN_DOWN)
        time.sleep(2.1)
        check("after 2 s", bfdd.states(1)[-1], DOWN)
        check("a warning", (a.hbctl("check")[0], warns()), (1, True))
        a.hbctl("peer", "maintenance", "frr-10.0.0.2", "for", "1h")
        time.sleep(2)
        check("a warning in a maintenance", warns(), False)


def test_advice_refers_to_frr(a, b):
    with running(a, b) as bfdd:
        bfdd.say(session(1, dev=b"absent"))
        wait_for("the advice", lambda: "correct the name. The peer belongs to frr, so change its"
                 in " ".join(a.hbctl("check")[1].split()))


def test_changes_by_hand_are_undone(a, b):
    name = "frr-10.0.0.2"
    with running(a, b) as bfdd:
        bfdd.say(session(1))
        bfdd.hears(1, UP)
        before = len(bfdd.states(1))
        a.do("peer-set", {"name": name, "multiplier": 9})
        wait_for("the multiplier", lambda: a.peer(name)["multiplier"] == 3)
        a.do("peer-del", {"name": name})
        wait_for("a new peer", lambda: set(bfdd.states(1)[before:]) - {UP} and
                 [peer["state"] for peer in a.peers()] == ["up"])
        check("no failure", next(state for state in bfdd.states(1)[before:] if state != UP),
              ADMIN_DOWN)
        ups = a.peer(name)["ups"]
        a.do("node-set", {"leave": True})
        time.sleep(2)
        check("a stop of hb.service", (a.peer(name)["state"], a.peer(name)["ups"]), ("up", ups))
        a.do("node-set", {"leave-reason": "reboot"})
        time.sleep(3)
        check("a reboot stays", (a.peer(name)["state"], b.peer("a")["state"]),
              ("admin-down", "down"))


def test_a_wrong_setting_and_a_second_daemon(a, b):
    with running(a, b, HB_FRR_HOLD="1h"):
        wait_for("the fault", lambda: "must be at most 2min" in faults(a, "hb-frr"))
        for words in (), ("--stopped",):
            done = subprocess.run(("ip", "netns", "exec", a.space, HB_FRR, *words), check=False,
                                  capture_output=True, text=True)
            check(done.stderr, (done.returncode, "another hb-frr" in done.stderr), (1, True))


def test_check_misses_the_module_of_the_next_boot(a, b):
    """Such a router has no cluster file."""
    os.makedirs("/boot", exist_ok=True)
    try:
        with open("/boot/vmlinuz-99", "w", encoding="ascii"), running(a, b) as bfdd:
            bfdd.say(session(1))
            bfdd.hears(1, UP)
            assert "Kernel 99 has no module" in a.hbctl("check")[1]
    finally:
        os.remove("/boot/vmlinuz-99")


if __name__ == "__main__":
    sys.exit(main(globals()))
