#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# hb-act on the first of five nodes. When another node dies, hb-act aborts the TCP
# connections to that node, and changes a file and a set of nftables. If the first node is
# probably the problem, hb-act does nothing. HAProxy is a socket here that never answers.

import contextlib
import errno
import json
import os
import select
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time

from fleet import Fleet
from nodes import BEAT, GOODBYE, HBCTL, FakePeer, Node, check, enter, run, stalls, wait_for

PANIC = 4               # include/uapi/linux/hb.h
ACT = os.path.join(os.path.dirname(HBCTL), "hb-act")


class Actor:
    """hb-act, and what it says"""

    def __init__(self, fleet, *options, ready=True):
        self.process = subprocess.Popen(
            ("ip", "netns", "exec", fleet.nodes[0].space, ACT, *options, fleet.file),
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.lines = []
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()
        if ready:
            wait_for("hb-act is ready", lambda: self.takes_signals() and
                     content(fleet.track) == "0" and
                     all(os.path.exists(f"/run/hb/alive/{node.name}")
                         for node in fleet.nodes[1:]))

    def takes_signals(self):
        with open(f"/proc/{self.process.pid}/status", encoding="ascii") as file:
            blocked = [line for line in file if line.startswith("SigBlk:")][0]
        return int(blocked.split()[1], 16) & 1 << signal.SIGHUP - 1

    def read(self):
        for line in self.process.stdout:
            self.lines.append(line.strip())

    def says(self, text):
        return any(text in line for line in self.lines)

    def wait(self, text):
        try:
            wait_for(text, lambda: self.says(text))
        except AssertionError:
            raise AssertionError(f"no '{text}' in {self.lines}") from None

    def end(self, number=signal.SIGTERM):
        self.process.send_signal(number)
        self.process.wait()
        self.reader.join()


@contextlib.contextmanager
def acting(fleet, *options):
    actor = Actor(fleet, *options)
    try:
        yield actor
    finally:
        actor.end()
    wait_for("all are up", fleet.is_up)


def content(path):
    try:
        with open(path, encoding="ascii") as file:
            return file.read().strip()
    except FileNotFoundError:
        return None


def dead_set(node, *table):
    out = subprocess.run(("ip", "netns", "exec", node.space, "nft", "-j", "list", "set", *table,
                          "dead"), check=True, stdout=subprocess.PIPE).stdout
    return json.loads(out)["nftables"][1]["set"].get("elem", [])


@contextlib.contextmanager
def connection(client, server, net="10.0.0."):
    """Both ends of a TCP connection between nodes"""
    enter(f"/run/netns/{server.space}")
    listener = socket.create_server(("", 0), family=socket.AF_INET6, dualstack_ipv6=True)
    enter(f"/run/netns/{client.space}")
    near = socket.socket(socket.AF_INET6 if ":" in net else socket.AF_INET)
    near.connect((net + server.name[1:], listener.getsockname()[1]))
    far = listener.accept()[0]
    enter("/proc/1/ns/net")
    near.settimeout(20)
    with listener, near, far:
        yield near, far


def test_one_node_dies(fleet):
    here, dead, other = fleet.nodes[:3]
    with acting(fleet) as actor, connection(here, dead) as (near, _), \
            connection(here, dead, "::ffff:10.0.0.") as (near6, _), \
            connection(here, other) as (spared, answer):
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
        actor.wait("n2 is down (timeout), silent for")


def test_all_addresses_of_a_node(fleet):
    """A connection with the second address of the dead node ends, and no other one."""
    here, dead, other = fleet.nodes[:3]
    for node in here, dead, other:
        node.ip(f"addr add fd00::{node.name[1:]}/64 dev eth0 nodad")
    fleet.of_node["n2"].append("Address=fd00::2")
    fleet.write(fleet.keys[:1])
    with acting(fleet), connection(here, dead, "fd00::") as (near, _), \
            connection(here, other, "fd00::") as (spared, answer):
        with dead.silent():
            check("events", len(select.select([near], [], [], 20)[0]), 1)
        answer.send(b"x")
        check("the other connection", spared.recv(1), b"x")
    fleet.of_node["n2"].pop()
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
        actor.wait("n3 is up")
        check("n3", actor.says("because n3 is down"), False)
        actor.end(signal.SIGKILL)
        actor = Actor(fleet, ready=False)
    actor.wait("because n2 is up")
    check("again", actor.says("because n2 is down"), False)
    check("old events", actor.says("n2 is down ("), False)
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
        actor.wait("n2 is left")
        time.sleep(0.5)
        check(setting, (content(fleet.track), os.listdir("/run/hb/dead")), (want, []))
        actor.end()
        fleet.nodes[1].hbctl("peer", "enable", "all")


def test_an_action_fails(fleet):
    with acting(fleet, "--dry-run") as actor:
        actor.wait("the set ip late dead is missing")
        check("other sets", actor.says("filter dead is missing"), False)
    with acting(fleet) as actor, fleet.nodes[3].silent():
        actor.wait("nftables: Error: No such file or directory")
        here, nft = fleet.nodes[0], ("ip", "netns", "exec", fleet.nodes[0].space, "nft")
        run(*nft, "add table ip late; add set ip late dead { type ipv4_addr; }")
        actor.wait("late dead: done because n4 is down")
        run(*nft, "flush set ip late dead")
        time.sleep(2)
        check("the set without a reload", dead_set(here, "ip", "late"), [])
        actor.process.send_signal(signal.SIGHUP)
        wait_for("the set after a reload", lambda: dead_set(here, "ip", "late"))


def test_dry_run(fleet):
    with acting(fleet, "--dry-run") as actor, fleet.nodes[1].silent():
        actor.wait("dry run: track-file")
        check("file", content(fleet.track), "0")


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
    with acting(fleet) as actor:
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
        actor.wait("for n3: no end after 10 s")


def test_a_node_returns_during_an_action(fleet):
    """HAProxy answers only after the return. Then it has to learn of the return, too."""
    path = f"{fleet.track}.haproxy"
    fleet.of_node["n2"].insert(0, f"Action=haproxy {path}")
    fleet.write(fleet.keys[:1])
    with acting(fleet) as actor, socket.socket(socket.AF_UNIX) as haproxy:
        wait_for("no action", lambda: not os.listdir("/run/hb/busy"))
        haproxy.bind(path)
        haproxy.listen()
        haproxy.settimeout(20)
        with fleet.nodes[1].silent():
            wait_for("the death", lambda: content(fleet.track) == "1")
        wait_for("the return", lambda: content(fleet.track) == "0")
        for text in "done because n2 is down", "undone because n2 is up":
            with haproxy.accept()[0] as asked:
                asked.recv(99)
                asked.send(b"# srv_check_state\n")
            actor.wait(f"haproxy: {text}")
    fleet.of_node["n2"].pop(0)
    fleet.write(fleet.keys[:1])


def test_two_actions_end_together(fleet):
    """hb-act gets one signal for both."""
    with acting(fleet) as actor, fleet.nodes[2].silent(), fleet.nodes[4].silent():
        wait_for("two actions", lambda: set(os.listdir("/run/hb/busy")) == {"n3", "n5"})
        pid = actor.process.pid
        with open(f"/proc/{pid}/task/{pid}/children", encoding="ascii") as file:
            children = [int(child) for child in file.read().split()]
        actor.process.send_signal(signal.SIGSTOP)
        for child in children:
            os.kill(child, signal.SIGKILL)
        actor.process.send_signal(signal.SIGCONT)
        wait_for("no action", lambda: not os.listdir("/run/hb/busy"))


def withheld(fleet, reason):
    """No node dies for hb-act, but the peers are down, and return one by one."""
    with acting(fleet) as actor:
        with contextlib.ExitStack() as stack:
            yield stack
            actor.wait(reason)
            check("file", content(fleet.track), "0")
        wait_for("all are up", fleet.is_up)
        check("actions", actor.says("because n2 is down"), False)


def test_this_node_hears_nobody(fleet):
    for stack in withheld(fleet, "4 of 4 nodes fell silent together"):
        stack.enter_context(fleet.switch.silent("port1"))


def test_this_node_has_no_link(fleet):
    for stack in withheld(fleet, "this machine has no link to the node"):
        fleet.plug("down", 1)
        stack.callback(fleet.plug, "up", 1)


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
        for number in 1, 2:
            fleet.plug("down", 1)
            wait_for("a report", lambda number=number: number ==
                     sum("no actions for n2" in line for line in actor.lines))
            fleet.plug("up", 1)
            wait_for("all are up", fleet.is_up)


def test_a_node_dies_behind_a_lost_link(fleet):
    """hb-act acts when this node can judge again."""
    with acting(fleet) as actor, fleet.nodes[1].silent():
        fleet.plug("down", 1)
        actor.wait("no actions for n2")
        actor.process.send_signal(signal.SIGSTOP)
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
        for node, address in (fleet.nodes[3], "10.0.0.4"), (fleet.nodes[4], "10.0.0.5"):
            fake = FakePeer(node, address, 7700)
            here.do("peer-del", {"name": node.name})
            here.do("peer-new", {"name": node.name, "auth": "none",
                                 "path": [{"addr4": address, "port": 7700}]})
            fake.say(BEAT)
            wait_for("up", lambda: here.peer(node.name)["state"] == "up")
            fake.say(GOODBYE, PANIC)
            actor.wait(f"{node.name} is down (panic)")
            fake.sock.close()
        actor.wait("no actions for n5")
        check("n4", os.path.exists("/run/hb/alive/n4"), False)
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
        drop = subprocess.Popen((*rules, "add rule ip t out udp dport 7694 drop"))
        while not actor.says("still answers over TCP"):
            far.send(b"x")
            time.sleep(0.01)
        drop.wait()
        time.sleep(0.1)
        far.send(b"x")
        time.sleep(8)
        check("file after a pause", content(fleet.track), "0")
        with blocked.silent():
            time.sleep(55)
            wait_for("the file", lambda: content(fleet.track) == "1")
        run(*rules, "delete table ip t")


def test_isolated_in_a_group(fleet):
    """Half of all peers still answer, but no other member does."""
    fleet.sections = ["[Group db]", "Nodes=n1 n2 n4"]
    fleet.roll_out(fleet.keys[:1])
    with acting(fleet) as actor, fleet.nodes[3].silent():
        actor.wait("CONFIRMED n4 group db votes 2 of 3")
        with fleet.nodes[1].silent():
            actor.wait("no actions for n2: this machine is isolated in group db")
    fleet.sections = []
    fleet.roll_out(fleet.keys[:1])


def test_services(fleet):
    """Actions hit only the port of the service, on as many nodes as the limit allows."""
    here, second, third = fleet.nodes[:3]

    def put(node, state):
        node.do("service-set", {"name": "pg", "state": state})
        actor.wait(f"{node.name}:pg is {state}")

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
                          "[Service web]", "Nodes=n2", f"Action=track-file {fleet.track}.web"]
        fleet.roll_out(fleet.keys[:1])
        here.do("service-set", {"name": "pg", "state": "frozen"})
        with acting(fleet) as actor:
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
            second.do("service-set", {"name": "web", "state": "failed"})
            actor.wait("because n2:web is down")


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
            run("ip", "netns", "exec", fleet.nodes[0].space, "nft",
                "add table ip filter; add set ip filter dead { type ipv4_addr; }")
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
