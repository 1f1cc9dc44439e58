#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# hb-act on the first of five nodes. When another node dies, hb-act aborts the TCP
# connections to that node, and changes a file and a set of nftables. If the first node is
# probably the problem, hb-act does nothing. HAProxy is a socket here that never answers.

import contextlib
import errno
import os
import re
import select
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time

from actor import (ACT, JOURNAL, OFFICE, Actor, acting, an_office, connection, content, dead_set,
                   in_the_office)
from fleet import Fleet
from nodes import BEAT, GOODBYE, HBCTL, HELPERS, FakePeer, Node, check, run, stalls, wait_for

PANIC = 4               # include/uapi/linux/hb.h


@contextlib.contextmanager
def journal(actor):
    """Play the journal. Yields a function that checks the fields of a message."""
    def read():
        while data := sock.recv(4096).decode():
            entries.append(dict(line.split("=", 1) for line in data.splitlines()))
            actor.lines.append(entries[-1]["MESSAGE"])

    def has(text, identity, priority, **fields):
        actor.wait(text)
        entry = next(entry for entry in entries if text in entry["MESSAGE"])
        check(text, (entry["MESSAGE_ID"][:8], int(entry["PRIORITY"]),
                     {key: entry.get(f"HB_{key.upper()}") for key in fields}),
              (identity, priority, fields))
    entries = []
    os.makedirs(os.path.dirname(JOURNAL), exist_ok=True)
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as sock:
        sock.bind(JOURNAL)
        reader = threading.Thread(target=read, daemon=True)
        reader.start()
        try:
            yield has
        finally:
            os.remove(JOURNAL)
            sock.shutdown(socket.SHUT_RD)
            reader.join()


def test_one_node_dies(fleet):
    here, dead, other = fleet.nodes[:3]
    with acting(fleet) as actor, connection(here, dead) as (near, _), \
            connection(here, dead, "::ffff:10.0.0.") as (near6, _), \
            connection(here, other) as (spared, answer), journal(actor) as has:
        with dead.silent():
            for sock in near, near6:
                try:
                    check("data", sock.recv(1), "an error")
                except OSError as error:
                    check("error", error.errno, errno.ECONNABORTED)
            wait_for("the file", lambda: content(fleet.track) == "1")
            wait_for("the set", lambda: dead_set(here, "ip", "filter") == ["10.0.0.2"])
            check("alive", os.path.exists("/run/hb/alive/n2"), False)
        wait_for("the file of a living node", lambda: content(fleet.track) == "0")
        wait_for("an empty set", lambda: not dead_set(here, "ip", "filter"))
        answer.send(b"x")
        check("the other connection", spared.recv(1), b"x")
        death = next(event for event in here.events() if event.get("to") == "down")
        has("DOWN     n2 up -> down reason timeout silent", "c6f0d3d1", 4, peer="n2", state="down",
            event="state", reason="timeout",
            silence_ns=str(death["silence-ns"]), seq=str(death["seq"]))
        has("tcp-abort: done because n2 is down", "3f1c1de2", 5, peer="n2")
        check("failures", actor.says("failed"), False)


def test_all_addresses_of_a_node(fleet):
    """A connection with the second address of the dead node ends, and no other one."""
    here, dead, other = fleet.nodes[:3]
    for node in here, dead, other:
        node.ip(f"addr add fd00::{node.name[1:]}/64 dev eth0 nodad")
    run("ip", "netns", "exec", here.space, "nft",
        "add table ip6 six; add set ip6 six dead { type ipv6_addr; }")
    fleet.of_node["n2"] += ["Address=fd00::2", "Action=nftables ip6 six dead"]
    fleet.write(fleet.keys[:1])
    with acting(fleet) as actor, connection(here, dead, "fd00::") as (near, _), \
            connection(here, other, "fd00::") as (spared, answer):
        with dead.silent():
            check("events", len(select.select([near], [], [], 20)[0]), 1)
            for table in "ip filter", "ip6 six":
                actor.wait(f"{table} dead: done because n2 is down")
            check("set", dead_set(here, "ip6", "six"), ["fd00::2"])
        answer.send(b"x")
        check("the other connection", spared.recv(1), b"x")
    del fleet.of_node["n2"][-2:]
    fleet.write(fleet.keys[:1])


def test_deaths_while_hb_act_is_away(fleet):
    """hb-act catches up with a death, once, unless the node is back."""
    here, second, third = fleet.nodes[:3]
    Actor(fleet).end(signal.SIGKILL)
    with third.silent():
        wait_for("n3 is down", lambda: here.peer("n3")["state"] == "down")
    wait_for("n3 is up", lambda: here.peer("n3")["state"] == "up")
    with second.silent():
        wait_for("n2 is down", lambda: here.peer("n2")["state"] == "down")
        actor = Actor(fleet, ready=False)
        actor.wait("because n2 is down")
        wait_for("no action runs", lambda: not os.listdir("/run/hb/busy"))
        actor.wait("UP       n3")
        check("n3", actor.says("because n3 is down"), False)
        actor.end(signal.SIGKILL)
        actor = Actor(fleet, ready=False)
    actor.wait("because n2 is up")
    check("again", actor.says("because n2 is down"), False)
    check("old events", actor.says("DOWN     n2"), False)
    actor.end()


def test_a_node_returns_elsewhere_in_a_ring(fleet):
    """The dead node is no longer a peer. The roster of hb-ring says when it is back."""
    def listed(state, since=None):
        now = time.monotonic_ns()
        with open("/run/hb/members", "w", encoding="ascii") as file:
            file.write(f"self n1 {now}\nn2 10.0.0.2 {state} {since or now} 1\n")
    with acting(fleet), fleet.nodes[1].silent():
        wait_for("the death", lambda: content(fleet.track) == "1")
        fleet.nodes[0].do("peer-del", {"name": "n2"})
        fleet.nodes[2].hbctl("leave")
        for old in ("up", 1), ("down",):
            listed(*old)
            time.sleep(2)
            check(old, content(fleet.track), "1")
        listed("up")
        wait_for("the return", lambda: content(fleet.track) == "0")
        os.remove("/run/hb/members")
        fleet.nodes[2].hbctl("peer", "enable", "all")
        fleet.nodes[0].hbctl("apply", fleet.file)


def test_a_node_leaves(fleet):
    """Actions run only if the file asks for them. The next hb-act undoes them."""
    for setting, want in ("yes", "1"), ("no", "0"):
        fleet.settings["ActOnLeave"] = setting
        fleet.write(fleet.keys[:1])
        actor = Actor(fleet)
        fleet.nodes[1].hbctl("leave")
        actor.wait("n2 up -> left reason leave")
        time.sleep(0.5)
        check(setting, (content(fleet.track), os.listdir("/run/hb/dead")), (want, []))
        actor.end()
        fleet.nodes[1].hbctl("peer", "enable", "all")


def test_an_absent_node_causes_no_action(fleet):
    here, gone = fleet.nodes[:2]
    with acting(fleet) as actor:
        here.do("peer-set", {"name": "n2", "return-within-us": 500000})
        check("leave", gone.hbctl("leave", "shutdown")[0], 0)
        actor.wait("n2 left -> down reason absent")
        time.sleep(2)
        check("actions", (content(fleet.track), dead_set(here, "ip", "filter")), ("0", []))
        for node in here, gone:
            check("apply", node.hbctl("apply", fleet.file)[0], 0)


def test_a_node_without_a_fixed_address(fleet):
    """Its address may be the router of a site, so only the track-file tells of its death."""
    here, dead = fleet.nodes[:2]
    with open(fleet.file, encoding="utf-8") as file:
        text = file.read()
    with open(fleet.file, "w", encoding="utf-8") as file:
        file.write(text.replace("Address=10.0.0.2\n", "Address=any\n"))
    code, said = here.hbctl("apply", fleet.file)
    check(said, (code, "skips nodes with Address=any, such as n2" in said), (0, True))
    with acting(fleet) as actor, connection(here, dead) as (near, _), dead.silent():
        wait_for("the file", lambda: content(fleet.track) == "1")
        for action in "tcp-abort", "nftables ip filter dead":
            actor.wait(f"{action} skips n2, because it has no fixed address")
        check("the set and the connection",
              (dead_set(here, "ip", "filter"), select.select([near], [], [], 1)[0]), ([], []))
    fleet.write(fleet.keys[:1])
    check("apply", here.hbctl("apply", fleet.file)[0], 0)


def test_away_and_back(fleet):
    """The setting of the node wins. An action of [Cluster] is for each node."""
    here, away = fleet.nodes[:2]
    fleet.settings["Action"] = f"track-file {fleet.track}-%n"
    fleet.of_node["n2"].append("ActOnLeave=yes")
    fleet.write(fleet.keys[:1])
    with acting(fleet) as actor:
        here.do("peer-set", {"name": "n2", "maintenance-us": 60 * 10 ** 6})
        with away.silent():
            actor.wait("-%n: done because n2 is away")
            check("file", (content(f"{fleet.track}-n2"), os.listdir("/run/hb/dead")), ("1", []))
        wait_for("the return", lambda: content(fleet.track) == "0" and
                 not os.listdir("/run/hb/out"))
        here.do("peer-set", {"name": "n2", "maintenance-us": 0})
    del fleet.settings["Action"], fleet.of_node["n2"][-1]
    fleet.write(fleet.keys[:1])


def test_the_only_peer_dies(fleet):
    """In a cluster of two nodes, nobody can confirm a death."""
    here, dead = fleet.nodes[:2]
    with acting(fleet):
        for node in fleet.nodes[2:]:
            here.do("peer-set", {"name": node.name, "enabled": 0})
        with dead.silent():
            wait_for("the file", lambda: content(fleet.track) == "1")
        here.do("peer-set", {"all": True, "enabled": 1})
        wait_for("the return", lambda: content(fleet.track) == "0")


def test_an_action_fails(fleet):
    with acting(fleet):
        wait_for("no action for n4", lambda: "n4" not in os.listdir("/run/hb/busy"))
    run("ip", "netns", "exec", fleet.nodes[0].space, "nft", "delete table ip late")
    with acting(fleet, "--dry-run") as actor:
        actor.wait("the set ip late dead is missing")
        check("other sets", actor.says("filter dead is missing"), False)
    with acting(fleet) as actor, journal(actor) as has, fleet.nodes[3].silent():
        has("late dead for n4 failed: the set ip late dead is missing", "71b0c4a8", 3, peer="n4")
        wait_for("a note for the next hb-act", lambda: os.path.exists("/run/hb/retry/n4"))
        here, nft = fleet.nodes[0], ("ip", "netns", "exec", fleet.nodes[0].space, "nft")
        run(*nft, "add table ip late; add set ip late dead { type ipv4_addr; }")
        actor.wait("late dead: done because n4 is down")
        check("failures", sum("for n4 failed" in line for line in actor.lines), 1)
        check("the set", dead_set(here, "ip", "late"), ["10.0.0.4"])
        wait_for("no note", lambda: not os.path.exists("/run/hb/retry/n4"))


def test_dry_run(fleet):
    Actor(fleet).end()
    place = content("/run/hb/event")
    with acting(fleet, "--dry-run") as actor, fleet.nodes[1].silent():
        actor.wait("dry run: track-file")
        check("the place of the real hb-act in the events", content("/run/hb/event"), place)
        check("file", content(fleet.track), "0")
        check("handled", os.path.exists("/run/hb/dead/n2"), False)


def test_a_return_during_a_dry_run(fleet):
    actor = Actor(fleet)
    with fleet.nodes[1].silent():
        wait_for("done", lambda: actor.says("because n2 is down") and
                 "n2" not in os.listdir("/run/hb/busy"))
        actor.end()
    actor = Actor(fleet, "--dry-run", ready=False)
    actor.wait("because n2 is up")
    actor.end()
    Actor(fleet).end()


def test_reload(fleet):
    """hb-act takes a new file, but not a broken one."""
    with acting(fleet) as actor, connection(*fleet.nodes[:2]) as (near, far):
        wait_for("no action", lambda: not os.listdir("/run/hb/busy"))
        os.remove(fleet.track)
        actor.process.send_signal(signal.SIGHUP)
        wait_for("the file", lambda: content(fleet.track) == "0")
        check("the name", content(f"/proc/{actor.process.pid}/comm"), "hb-act")
        far.send(b"x")
        check("the connection to a living node", near.recv(1), b"x")
        with open(fleet.file, "a", encoding="utf-8") as file:
            file.write("Actoin=tcp-abort\n")
        actor.process.send_signal(signal.SIGHUP)
        actor.wait("unknown setting 'Actoin'; did you mean 'Action'?")
        fleet.settings["DryRun"] = "yes"
        fleet.write(fleet.keys[:1])
        actor.process.send_signal(signal.SIGHUP)
        with fleet.nodes[1].silent():
            actor.wait("dry run: track-file")
    del fleet.settings["DryRun"]
    fleet.write(fleet.keys[:1])


def test_an_action_hangs(fleet):
    with acting(fleet) as actor:
        wait_for("no action", lambda: not os.listdir("/run/hb/busy"))
        actor.lines.clear()
        with fleet.nodes[2].silent():
            wait_for("an action runs", lambda: os.listdir("/run/hb/busy") == ["n3"])
            with fleet.nodes[1].silent():
                wait_for("the file", lambda: content(fleet.track) == "1")
            check("n3", actor.says("for n3"), False)
        actor.wait("for n3 failed: HAProxy: no end after 10 s")


def withheld(fleet, reason):
    """No node dies for hb-act, but the peers are down, and return one by one."""
    with acting(fleet) as actor:
        with contextlib.ExitStack() as stack:
            yield stack
            actor.wait(reason)
            actor.wait("no actions for n2")
            check("file", content(fleet.track), "0")
        wait_for("all are up", fleet.is_up)
        check("actions", actor.says("because n2 is down"), False)
        wait_for("nothing is held", lambda: not os.listdir("/run/hb/held"))


def test_this_node_hears_nobody(fleet):
    for stack in withheld(fleet, "4 of 4 nodes fell silent together"):
        stack.enter_context(fleet.switch.silent("port1"))


def test_this_node_hears_a_minority(fleet):
    for stack in withheld(fleet, "3 of 4 nodes fell silent together"):
        stack.enter_context(fleet.cut_off(1, 5))


def test_this_node_has_no_link(fleet):
    for stack in withheld(fleet, "this machine has no link to the node"):
        fleet.plug("down", 1)
        stack.callback(fleet.plug, "up", 1)


def test_the_default_route_is_no_link(fleet):
    here = fleet.nodes[0]
    here.ip("link add spare up type dummy")
    here.ip("route add default dev spare")
    for stack in withheld(fleet, "this machine has no link to the node"):
        here.ip("link set eth0 down")
        stack.callback(here.ip, "link set eth0 up")
    here.ip("link del spare")


def test_this_node_stalls(fleet):
    """The kernel excuses ten stalls. Then its verdict is late, and the action must wait."""
    with stalls() as stall, acting(fleet) as actor, fleet.nodes[1].silent():
        for _ in range(11):
            stall("all", 150)
            time.sleep(0.001)
        actor.wait("this machine itself was")
        wait_for("the action", lambda: content(fleet.track) == "1")


def test_each_loss_of_the_link_is_reported(fleet):
    with acting(fleet) as actor:
        for number, node, dev in (1, fleet.switch, "port1"), (2, fleet.nodes[0], "eth0"):
            node.ip(f"link set {dev} down")
            wait_for("a report", lambda number=number: number ==
                     sum("for n2: this machine has no link" in line for line in actor.lines))
            node.ip(f"link set {dev} up")
            wait_for("all are up", fleet.is_up)


def test_a_node_dies_behind_a_lost_link(fleet):
    """hb-act acts when this node can judge again."""
    with acting(fleet) as actor:
        fleet.plug("down", 1)
        for node in fleet.nodes[1:]:
            actor.wait(f"no actions for {node.name}")
        actor.process.send_signal(signal.SIGSTOP)
        with fleet.nodes[1].silent():
            fleet.plug("up", 1)
            fleet.nodes[0].hbctl("wait", "up", "n3", "n4", "n5")
            for number in signal.SIGHUP, signal.SIGCONT:
                actor.process.send_signal(number)
            actor.wait("n2: the node may return soon")
            wait_for("the file", lambda: content(fleet.track) == "1")


def test_other_intervals(fleet):
    """Slow nodes fall silent seconds apart. Their next heartbeats confirm a fast death."""
    fleet.settings["Interval"] = "4s"
    fleet.of_node["n2"].append("Interval=20ms")
    fleet.roll_out(fleet.keys[:1])
    time.sleep(5)
    with acting(fleet) as actor, fleet.nodes[1].silent():
        actor.wait("because n2 is down")
        check("withheld", actor.says("no actions"), False)
    with acting(fleet) as actor, fleet.switch.silent("port1"):
        time.sleep(25)
        check("dead nodes", os.listdir("/run/hb/dead"), [])
    fleet.settings["Interval"] = "20ms"
    fleet.of_node["n2"].pop()
    fleet.roll_out(fleet.keys[:1])


def test_a_maintenance_ends(fleet):
    """No event tells that a dead node has lost its excuse."""
    Actor(fleet).end()
    here = fleet.nodes[0]
    with fleet.nodes[1].silent():
        wait_for("down", lambda: here.peer("n2")["state"] == "down")
        here.do("peer-set", {"name": "n2", "maintenance-us": 2 * 10 ** 6})
        actor = Actor(fleet)
        actor.wait("because n2 is down")
        check("maintenance", here.peer("n2").get("maintenance-us"), None)
        actor.end()


def test_too_many_nodes_die(fleet):
    fleet.settings["ActionLimit"] = 1
    fleet.write(fleet.keys[:1])
    for stack in withheld(fleet, "2 nodes died within a minute, and ActionLimit is 1"):
        fleet.plug("down", 2, 3)
        stack.callback(fleet.plug, "up", 2, 3)
    del fleet.settings["ActionLimit"]
    fleet.write(fleet.keys[:1])


def test_panics_count_for_the_limit(fleet):
    """Two nodes say that their kernels panicked, and hb-act may handle one death."""
    here = fleet.nodes[0]
    fleet.settings["ActionLimit"] = 1
    fleet.write(fleet.keys[:1])
    with acting(fleet) as actor:
        for node, verdict in zip(fleet.nodes[3:], ("because n4 is down", "no actions for n5")):
            address = f"10.0.0.{node.name[1:]}"
            fake = FakePeer(node, address, 7700)
            here.do("peer-del", {"name": node.name})
            here.do("peer-new", {"name": node.name, "auth": "none",
                                 "path": [{"addr4": address, "port": 7700}]})
            fake.say(BEAT)
            wait_for("up", lambda: here.peer(node.name)["state"] == "up")
            fake.say(GOODBYE, PANIC)
            actor.wait(f"{node.name} up -> down reason panic")
            # hb-act logs the event before it reads the peers. Two deaths would both be held.
            actor.wait(verdict)
            fake.sock.close()
        for name in "n4", "n5":
            here.do("peer-del", {"name": name})
        del fleet.settings["ActionLimit"]
        fleet.roll_out(fleet.keys[:1])


def test_only_heartbeats_are_blocked(fleet):
    """The node still talks over TCP. When that ends as well, the node is dead."""
    here, blocked = fleet.nodes[:2]
    rules = ("ip", "netns", "exec", blocked.space, "nft")
    run(*rules, "add table ip t; add chain ip t out { type filter hook output priority 0; }")
    with acting(fleet) as actor, connection(here, blocked) as (_, far):
        far.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        drop = subprocess.Popen((*rules, "add rule ip t out udp dport 7694 drop"))
        for _ in range(2000):
            if actor.says("still answers over TCP"):
                break
            far.send(b"x")
            time.sleep(0.01)
        actor.wait("still answers over TCP")
        drop.wait()
        time.sleep(0.1)
        far.send(b"x")
        time.sleep(8)
        check("file after a pause", content(fleet.track), "0")
        with blocked.silent():
            time.sleep(55)
            wait_for("the file", lambda: content(fleet.track) == "1")
        run(*rules, "delete table ip t")


def test_a_death_counts_for_a_minute(fleet):
    """A new hb-act takes the time of the death from the file of the node."""
    Actor(fleet).end()
    fleet.settings["ActionLimit"] = 1
    fleet.write(fleet.keys[:1])
    with fleet.nodes[3].silent():
        time.sleep(1.5)
        with fleet.nodes[1].silent():
            for age, text in (50, "n2: 2 nodes died within a minute"), (62, "because n2 is down"):
                run("sh", "-c", "cd /run/hb; rm -f alive/n4 held/n2 dead/n2; : > dead/n4")
                os.utime("/run/hb/dead/n4", 2 * (time.time() - age,))
                actor = Actor(fleet, ready=False)
                actor.wait(text)
                actor.end()
    check("withheld", actor.says("no actions"), False)
    del fleet.settings["ActionLimit"]
    fleet.write(fleet.keys[:1])
    wait_for("all are up", fleet.is_up)


def test_isolated_in_a_group(fleet):
    """Half of all peers still answer, but no other member does."""
    fleet.sections = ["[Group db]", "Nodes=n1 n2 n4"]
    fleet.roll_out(fleet.keys[:1])
    with acting(fleet) as actor, journal(actor) as has, fleet.nodes[3].silent():
        has("CONFIRMED n4 group db votes 2 of 3", "e4b96a1c", 5, event="confirmed", peer="n4",
            group="db", lease="0")
        with fleet.nodes[1].silent():
            has("no actions for n2: this machine is isolated in group db", "9a5e7c33", 4, peer="n2")
    fleet.sections = []
    fleet.roll_out(fleet.keys[:1])


def test_services(fleet):
    """Actions hit only the port of the service, on as many nodes as the limit allows."""
    here, second, third = fleet.nodes[:3]

    def put(node, state):
        before, = (each["state"] for each in node.ynl.dump("service-get", {"of-node": ""})
                   if each["name"] == "pg")
        node.do("service-set", {"name": "pg", "state": state})
        actor.wait(f"{node.name} pg {before} -> {state}")

    def files(want):
        wait_for(f"files {want}", lambda: want == "".join(
            content(f"{fleet.track}-n{number}.pg") or "-" for number in range(1, 5)))

    with connection(here, second) as (near, _), connection(here, second) as (spared, answer):
        run("ip", "netns", "exec", here.space, "nft",
            "add table ip pg; add set ip pg dead { type ipv4_addr . inet_service; }")
        fleet.settings["ActionLimit"], port = 2, near.getpeername()[1]
        fleet.sections = ["[Service pg]", "Nodes=n1 n2 n3", f"Port={port}",
                          "Action=nftables ip pg dead", "Action=tcp-abort",
                          f"Action=track-file {fleet.track}-%n.pg",
                          "[Service web]", "Nodes=n2", f"Action=track-file {fleet.track}.web",
                          "ActOnLeave=yes"]
        fleet.roll_out(fleet.keys[:1])
        here.do("service-set", {"name": "pg", "state": "frozen"})
        with acting(fleet) as actor, journal(actor) as has:
            files("1---")
            for node in here, second, third:
                put(node, "up")
            for state in "maintenance", "stopped", "up":
                put(second, state)
            files("000-")
            check("actions", actor.says("n2:pg is down"), False)
            with third.silent():
                files("001-")
            for state in "frozen", "up", "exited":
                put(second, state)
                files("000-" if state == "up" else "010-")
            check("set", dead_set(here, "ip", "pg"), [{"concat": ["10.0.0.2", port]}])
            check("aborted", select.select([near], [], [], 20)[0], [near])
            answer.send(b"x")
            check("the node", (spared.recv(1), content(fleet.track)), (b"x", "0"))
            put(here, "failed")
            put(third, "failed")
            actor.wait("no actions for n3:pg: the service failed on 3 nodes")
            files("110-")
            has("n3 pg up -> failed", "5d28e0b7", 5, peer="n3", service="pg",
                service_state="failed")
            for state in "up", "maintenance", "up", "stopped", "up":
                second.do("service-set", {"name": "web", "state": state})
                wait_for(state, lambda: content(f"{fleet.track}.web") == "01"[state != "up"] and
                         ("n2:web" in os.listdir("/run/hb/left")) == (state == "stopped"))
            second.do("service-set", {"name": "web", "state": "failed"})
            actor.wait("because n2:web is down")


@contextlib.contextmanager
def edited(fleet, node, sections):
    """Only hb-act reads these lines of the node n2, and these sections."""
    before = fleet.of_node["n2"], fleet.sections
    fleet.of_node["n2"], fleet.sections = before[0] + node, sections
    fleet.write(fleet.keys[:1])
    try:
        yield
    finally:
        fleet.of_node["n2"], fleet.sections = before
        fleet.write(fleet.keys[:1])


def test_a_shared_address_is_spared(fleet):
    """What comes over TCP from the address of n2 can be from the node that shares it."""
    here, dead = fleet.nodes[:2]
    haproxy = f"Action=haproxy {os.path.dirname(fleet.file)}/haproxy"
    with edited(fleet, [haproxy], ["[Node guest]", "Address=10.0.0.2", "Port=7702"]):
        with acting(fleet) as actor, connection(here, dead) as (near, far):
            rules = ("ip", "netns", "exec", dead.space, "nft")
            far.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            run(*rules, "add table ip u; add chain ip u out { type filter hook output priority 0; }")
            with subprocess.Popen((*rules, "add rule ip u out udp dport 7694 drop")):
                for _ in range(500):
                    if content(fleet.track) == "1":
                        break
                    far.send(b"x")
                    time.sleep(0.01)
            for action in "tcp-abort", "nftables ip filter dead", haproxy[7:]:
                actor.wait(f"{action} for n2 spares 10.0.0.2")
            check("a sign of life", actor.says("still answers over TCP"), False)
            check("the set", dead_set(here, "ip", "filter"), [])
            check("the connection", near.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR), 0)
            run(*rules, "delete table ip u")
        # The other node has died before.
        open("/run/hb/dead/guest", "wb").close()
        with acting(fleet) as actor, connection(here, dead) as (near, _), dead.silent():
            actor.wait("tcp-abort: done")
            check("error", near.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR), errno.ECONNABORTED)
            actor.wait("nftables ip filter dead for n2 spares")


def test_a_worker_behind_the_same_router_is_spared(fleet):
    """Only the kernel knows its address. hb-act starts after the death, and sees n2 first."""
    here, dead, worker = fleet.nodes[:3]
    with an_office(fleet), in_the_office(fleet), connection(worker, here) as (near, far):
        Actor(fleet).end()
        with dead.silent():
            wait_for("the death", lambda: here.peer("n2")["state"] == "down")
            actor = Actor(fleet, ready=False)
            for action in "tcp-abort", "nftables ip filter dead":
                actor.wait(f"{action} for n2 spares {OFFICE}")
                actor.wait(f"{action}: done because n2 is down")
            check("the set", dead_set(here, "ip", "filter"), ["10.0.0.2"])
            near.send(b"x")
            check("its connection", far.recv(1), b"x")
        actor.wait("filter dead: undone because n2 is up")
        actor.end()


def test_a_worker_arrives_at_the_address_of_a_dead_node(fleet):
    def set_has(*addresses):
        wait_for(addresses, lambda: dead_set(here, "ip", "filter") == list(addresses))

    here, dead = fleet.nodes[:2]
    with an_office(fleet), acting(fleet) as actor:
        with dead.silent():
            set_has("10.0.0.2", OFFICE)
            with in_the_office(fleet):
                actor.wait(f"nftables ip filter dead for n2 spares {OFFICE}")
                set_has("10.0.0.2")
                time.sleep(3)
                check("the set stays", dead_set(here, "ip", "filter"), ["10.0.0.2"])
                check("aborts", sum("tcp-abort: done" in line for line in actor.lines), 1)
            set_has("10.0.0.2", OFFICE)
        set_has()


def test_a_worker_arrives_at_the_only_address_of_a_dead_node(fleet):
    here, dead = fleet.nodes[:2]
    with an_office(fleet):
        text = content(fleet.file).replace("Address=10.0.0.2\n", "")
        with open(fleet.file, "w", encoding="ascii") as file:
            print(text, file=file)
        with acting(fleet) as actor:
            with dead.silent():
                wait_for("the set", lambda: dead_set(here, "ip", "filter") == [OFFICE])
                with in_the_office(fleet):
                    wait_for("an empty set", lambda: not dead_set(here, "ip", "filter"))
                    time.sleep(3)
                wait_for("the set again", lambda: dead_set(here, "ip", "filter") == [OFFICE])
            actor.wait("filter dead: undone because n2 is up")
            check("failures", actor.says("filter dead for n2 failed"), False)


def test_a_worker_that_only_the_kernel_knows(fleet):
    """So it is in a pool after the monitor's boot, until the engine answers."""
    here, dead, worker = fleet.nodes[:3]
    with an_office(fleet), in_the_office(fleet), connection(worker, here) as (near, far):
        Actor(fleet).end()
        text = re.sub(r"\bn3\b", "other", content(fleet.file))
        with open(fleet.file, "w", encoding="ascii") as file:
            print(text, file=file)
        with acting(fleet, ready=False) as actor:
            with dead.silent():
                actor.wait("filter dead: done because n2 is down")
                check("the set", dead_set(here, "ip", "filter"), ["10.0.0.2"])
                near.send(b"x")
                check("its connection", far.recv(1), b"x")
            actor.wait("filter dead: undone because n2 is up")


def test_a_worker_returns_in_the_round_of_the_death(fleet):
    """hb-act sees n2 first, when the worker still counts as dead."""
    here, dead, worker = fleet.nodes[:3]
    with an_office(fleet), in_the_office(fleet):
        with acting(fleet) as actor, worker.silent():
            wait_for("its death", lambda: os.path.exists("/run/hb/dead/n3"))
            actor.end()
        with connection(worker, here) as (near, far), dead.silent():
            wait_for("the death", lambda: here.peer("n2")["state"] == "down")
            actor = Actor(fleet, ready=False)
            actor.wait("tcp-abort: done because n2 is down")
            actor.end()
            near.send(b"x")
            check("its connection", far.recv(1), b"x")
        wait_for("its return", fleet.is_up)
        Actor(fleet).end()


def test_a_pipe_delays_nothing(fleet):
    """Nobody reads this track-file."""
    pipe = f"{fleet.track}.pipe"
    with edited(fleet, [f"Action=track-file {pipe}", f"Action=track-file {pipe}.next"], []), \
            acting(fleet) as actor:
        with contextlib.suppress(FileNotFoundError):
            os.remove(pipe)
        os.mkfifo(pipe)
        with fleet.nodes[1].silent():
            actor.wait(f"{pipe}.next: done")
            actor.wait(f"{pipe} for n2 failed")


def test_incomplete_lists(fleet):
    """No event follows the death, so hb-act has to read again by itself. Without the groups, it
    would not see that this node is isolated."""
    here = fleet.nodes[0]
    with edited(fleet, [], ["[Group unknown]", "Nodes=n1 n2 n3"]), \
            acting(fleet, LD_PRELOAD=f"{HELPERS}/disturb.so") as actor:
        for request in "peer-get", "group-get":
            with open("/run/disturb", "w", encoding="ascii") as file:
                file.write(str(here.ynl.ops[request].req_value))
            actor.lines.clear()
            with fleet.nodes[1].silent():
                actor.wait("so all work waits")
                check(request, content(fleet.track), "0")
                os.remove("/run/disturb")
                actor.wait("because n2 is down")
            wait_for("the return", lambda: content(fleet.track) == "0")


def test_an_incomplete_list_of_workers_at_the_start(fleet):
    with an_office(fleet):
        with open("/run/disturb", "w", encoding="ascii") as file:
            file.write(str(fleet.nodes[0].ynl.ops["peer-get"].req_value))
        with acting(fleet, ready=False, LD_PRELOAD=f"{HELPERS}/disturb.so") as actor:
            try:
                actor.wait("so all work waits")
            finally:
                os.remove("/run/disturb")
            with fleet.nodes[1].silent():
                actor.wait("because n2 is down")
            wait_for("the return", lambda: content(fleet.track) == "0")


def test_the_key_is_not_read(fleet):
    fleet.write([f"{fleet.track}.missing"])
    Actor(fleet).end()
    fleet.write(fleet.keys[:1])


def test_the_watchdog_hears_an_idle_daemon(fleet):
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notify:
        notify.bind(f"{fleet.track}.notify")
        notify.settimeout(30)
        with subprocess.Popen(("ip", "netns", "exec", fleet.nodes[0].space, "env",
                               f"NOTIFY_SOCKET={fleet.track}.notify", "WATCHDOG_USEC=2000000",
                               ACT, fleet.file), stderr=subprocess.DEVNULL) as process:
            try:
                for _ in "before", "after a reload":
                    while notify.recv(99) != b"READY=1":
                        pass
                    check("messages", [notify.recv(99) for _ in range(2)], 2 * [b"WATCHDOG=1"])
                    process.send_signal(signal.SIGHUP)
            finally:
                process.kill()


def test_the_command_line(_fleet):
    def call(*words):
        done = subprocess.run((ACT, *words), capture_output=True, text=True, check=False)
        return done.returncode, done.stdout + done.stderr
    version = subprocess.check_output((HBCTL, "--version"), text=True)
    check("version", call("--version"), (0, version.replace("hbctl", "hb-act")))
    for words in ("-x",), ("a", "b"), ("--dry-run", "--dry-run"), ("a", "--dry-run"), \
            ("--stopped", "a"):
        check(words, call(*words),
              (2, "hb-act: usage: hb-act [--dry-run] [FILE] | --stopped\n"))


def test_only_the_address_for_this_site(fleet):
    here, dead = fleet.nodes[:2]
    with edited(fleet, ["Site=far", "ExternalAddress=192.0.2.2"], []), acting(fleet):
        with dead.silent():
            wait_for("the set", lambda: dead_set(here, "ip", "filter") == ["192.0.2.2"])
        wait_for("an empty set", lambda: not dead_set(here, "ip", "filter"))


def main():
    Node.load()
    with tempfile.TemporaryDirectory() as folder:
        fleet = Fleet(folder)
        fleet.track = f"{folder}/track"
        silent = socket.socket(socket.AF_UNIX)
        silent.bind(f"{folder}/haproxy")
        silent.listen()

        def prepare(_a, _b):
            for _ in range(5):
                fleet.join()
            for table in "ip filter", "ip late":
                run("ip", "netns", "exec", fleet.nodes[0].space, "nft",
                    f"add table {table}; add set {table} dead {{ type ipv4_addr; }}")
            fleet.settings.update(Interval="20ms", Multiplier=3)
            fleet.of_node = {
                "n2": ["Action=tcp-abort", f"Action=track-file {fleet.track}",
                       "Action=nftables ip filter dead"],
                "n3": [f"Action=haproxy {folder}/haproxy"],
                "n4": ["Action=nftables ip late dead"],
                "n5": [f"Action=haproxy {folder}/haproxy"],
            }
            fleet.roll_out(fleet.keys[:1])

        return fleet.run_tests(prepare, globals())


if __name__ == "__main__":
    sys.exit(main())
