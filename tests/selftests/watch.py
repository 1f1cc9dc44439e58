#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# hbctl watch on node a: what counts as evidence, what a client keeps, and the examples.
# following.py has the random histories, and watch_units.py the socket.

import json
import os
import pathlib
import select
import signal
import socket
import subprocess
import sys
import time

import pages
from lists import Program, Watch, brief, does
from nodes import HBCTL, HELPERS, ROOT, Node, Skip, check, main, run, wait_for

FOLDER = pathlib.Path("/etc/hb")


def apply(node, *lines, b="10.0.0.2"):
    file = FOLDER / "test.conf"
    file.write_text(f"[Cluster]\nKey={FOLDER}/key\nReturnWithin=1m\n[Node a]\nAddress=10.0.0.1\n"
                    f"[Node b]\nAddress={b}\n" + "\n".join(lines))
    does(node, f"apply {file}")


def start(node, *lines):
    """A new module has no service that works."""
    apply(node, "[Service web]", *lines)
    does(node, "service set web state up")


def unload():
    wait_for("the end of the module", lambda: not os.path.exists("/sys/module/hb") or
             not subprocess.call(("rmmod", "hb")))


def afresh(test, a, b):
    """Only hbctl speaks to the nodes, because the other client does not outlive a reload."""
    if not (FOLDER / "key").exists():
        FOLDER.mkdir(exist_ok=True)
        run(HBCTL, "key", "generate", f"{FOLDER}/key")
    unload()
    Node.load()
    for node in a, b:
        start(node)
    does(a, "service wait b:web state up --timeout 10s")
    test(a, b)


def test_evidence_against_a_node(a, b):
    with Watch(a) as nodes, Watch(a, "web") as web:
        def both(state):
            for watch in nodes, web:
                watch.shows(a="up", b=state)

        both("up")
        check("its entry", nodes.entry("b"), {
            "node": "b", "alive": True, "addresses": ["10.0.0.2"], "state": "up", "reason": "none",
            "incarnation": b.json("node")[0]["incarnation"]})
        check("this node", nodes.entry("a")["addresses"], ["10.0.0.1"])
        with b.silent():
            both("down timeout")
            check("blame", nodes.entry("b").get("blame"), None)
        both("up")
        for reason in "reboot", "shutdown":
            does(b, f"leave {reason}")
            both(f"down {reason}")
            does(b, "peer enable all")
            both("up")
        does(b, "node maintenance for 1h")
        time.sleep(1)
        both("up")
        with b.silent():
            both("down maintenance")
        does(b, "node maintenance end")
        both("up")
        b.ip("link set eth0 down")
        try:
            both("down device")
            both("down overdue")
            check("without a carrier", web.entry("b")["blame"], "local")
        finally:
            b.ip("link set eth0 up")
        both("up")
        does(a, "peer del b")
        for watch in nodes, web:
            watch.shows(a="up")


def test_evidence_against_a_service(a, b):
    with Watch(a, "web") as web, Watch(a, "wbe") as typo:
        for state in "frozen", "exited", "failed", "stopped", "maintenance":
            does(b, f"service set web state {state}")
            web.shows(a="up", b=f"down {state}")
            does(b, "service set web state up")
            web.shows(a="up", b="up")
        seen = len(web.lines())
        does(b, "service add other")
        time.sleep(3)
        check("lines without a change", web.lines()[seen:], [])
        does(b, "service del web")
        web.shows(a="up")
        with Program(b, "sh", "-c", "hbctl service add web && hbctl service run web -- sleep 1d"):
            web.shows(a="up", b="up")
            check("incarnation", web.entry("b")["incarnation"],
                  next(each["incarnation"] for each in a.json("service", "show", "web")
                       if each["node"] == "b"))
        typo.shows()
        check("warning", typo.warnings(), "hbctl: no node that hb has heard has the service wbe\n")


def test_a_service_with_a_longer_name(a, b):
    does(b, "service add web-2 state failed")
    does(a, "service wait web-2 state failed")
    with Watch(a, "web") as web:
        web.shows(a="up", b="up")


def test_a_service_returns_with_its_node(a, b):
    """No event tells its state, and the ring of events has forgotten it."""
    with b.silent():
        does(a, "wait down b")
        does(a, "peer add flood addr 10.0.0.9")
        requests = "peer-set name=s:flood enabled=u32:0\npeer-set name=s:flood enabled=u32:1\n"
        subprocess.run(("nsenter", f"--net=/run/netns/{a.space}", f"{HELPERS}/genl", "-"),
                       input=4100 * requests.encode(), stdout=subprocess.DEVNULL, check=True)
        web = Watch(a, "web")
        web.shows(a="up", b="down timeout")
    with web:
        web.shows(a="up", b="up")


def test_a_stop_changes_nothing(a, b):
    with Watch(a, "web") as web:
        web.shows(a="up", b="up")
        for node in a, b:
            with web.keeps("a", "b"):
                does(node, "leave")
                web.shows(a="up", b="unknown leave alive")
                with Watch(a, "web") as late:
                    late.shows(a="up", b="unknown leave alive")
                apply(node, "[Service web]")
            web.shows(a="up", b="up")
        does(b, "leave")
        time.sleep(60)
        web.shows(a="up", b="down absent")


def test_a_stop_revives_nobody(a, b):
    with Watch(a) as nodes, b.silent():
        nodes.shows(a="up", b="down timeout")
        with nodes.keeps("a"):
            does(a, "leave")
            nodes.shows(a="up", b="unknown leave")
            with Watch(a) as late:
                late.shows(a="up", b="unknown leave")


def test_a_reload_changes_nothing(a, b):
    """Commands set node a up again, with pauses, and node b comes much later."""
    with Watch(a) as nodes, Watch(a, "web") as web:
        web.shows(a="up", b="up")
        with nodes.keeps("a", "b"), web.keeps("a", "b"):
            unload()
            web.shows(a="unknown unload alive", b="unknown unload alive")
            time.sleep(10)
            check("module", os.path.exists("/sys/module/hb"), False)
            Node.load()
            web.shows(a="unknown no-node alive", b="unknown no-node alive")
            time.sleep(10)
            for node, other in (a, "b addr 10.0.0.2"), (b, "a addr 10.0.0.1"):
                does(node, f"node set name {node.name} key-file {FOLDER}/key")
                time.sleep(0.5)
                does(node, f"peer add {other}")
                time.sleep(1)
                does(node, "service add web state up")
                time.sleep(10)
        web.shows(a="up", b="up")
        check("warnings", [line.split(";")[0] for line in web.warnings().splitlines()],
              ["hbctl: module hb is not loaded", "hbctl: this network namespace has no node"])


def test_a_start_just_after_a_reload(a, b):
    unload()
    Node.load()
    apply(a)
    with Watch(a, "web") as web:
        time.sleep(1)
        start(b)
        web.shows(b="up")
        check("lines", len(web.lines()), 1)


def test_peers_that_come_late(a, _b):
    """As in a ring whose engine does not answer after a reload"""
    with Watch(a) as nodes:
        nodes.shows(a="up", b="up")
        with nodes.keeps("a", "b"):
            unload()
            Node.load()
            does(a, "node set name a")
            time.sleep(60)


def test_a_death_just_before_an_unload(a, b):
    with Watch(a) as nodes, b.silent():
        nodes.shows(a="up", b="up")
        nodes.signal(signal.SIGSTOP)
        does(a, "wait down b")
        time.sleep(2)
        unload()
        nodes.signal(signal.SIGCONT)
        nodes.shows(a="unknown unload alive", b="unknown unload")


def test_a_restart_without_a_goodbye(a, b):
    apply(a, "[Service web]", "[Cluster]", "Multiplier=100")
    with Watch(a, "web") as web:
        web.shows(a="up", b="up")
        with b.silent():
            does(b, "node del")
        apply(b)
        web.shows(a="up", b="unknown init")
        web.shows(a="up")


def test_the_guide_on_one_machine(a, _b):
    does(a, "node del")
    with Watch(a, "memcached") as it:
        for line in pages.blocks("events", "Write a good client")[0].strip().splitlines():
            does(a, line.removeprefix("hbctl "))
            time.sleep(2)
        check("lists", [brief(line) for line in it.lines()],
              [{}, {"test": "up"}, {"test": "down failed"}, {}])


def test_what_a_reload_removes(a, b):
    apply(a, "[Service web]", "[Node c]", "Address=10.0.0.3")
    with Watch(a) as nodes, Watch(a, "web") as web:
        nodes.shows(a="up", b="up", c="unknown init")
        web.shows(a="up", b="up")
        unload()
        Node.load()
        start(a)
        apply(b)
        nodes.shows(a="up", b="up")
        web.shows(a="up")


def test_a_new_life_of_a_peer(a, b):
    """Its services end, and come back only after it is up."""
    with Watch(a, "web") as web:
        web.shows(a="up", b="up")
        with web.keeps("a", "b"):
            does(b, "leave")
            does(b, "node del")
            apply(b)
            does(a, "wait up b --timeout 10s")
            web.shows(a="up", b="unknown init alive")
            does(b, "service add web state up")
        web.shows(a="up", b="up")


def test_no_list_before_a_node(a, _b):
    unload()
    with Watch(a) as nodes:
        time.sleep(5)
        check("module", os.path.exists("/sys/module/hb"), False)
        Node.load()
        time.sleep(5)
        check("lines", nodes.lines(), [])
        does(a, "node set name z")
        nodes.shows(z="up")
        does(a, "node set name a")
        nodes.shows(a="up")
        does(a, "peer add router addr 10.0.0.9 protocol bfd")
        time.sleep(2)
        nodes.shows(a="up")


def test_addresses(a, b):
    def has(name, *addresses):
        wait_for(addresses, lambda: nodes.entry(name)["addresses"] == list(addresses))

    b.ip("addr replace 10.0.0.44/24 dev eth0")
    with Watch(a) as nodes:
        nodes.shows(a="up", b="up")
        with b.silent():
            nodes.shows(a="up", b="down timeout")
            does(a, "path add b addr fe80::2%eth0")
            has("b", "10.0.0.2", "fe80::2%eth0")
            does(a, "path del b 1")
            has("b", "10.0.0.2")
        nodes.shows(a="up", b="up")
        apply(a, b="10.0.0.44")
        has("b", "10.0.0.44")
        check("events", [each["reason"] for each in a.json("events") if each["event"] == "path"],
              ["added", "removed", "moved"])
        apply(a, b="any")
        time.sleep(2)
        for address in "10.0.0.2", "10.0.0.44":
            does(b, f"path set a 0 addr 10.0.0.1 local {address}")
            has("b", address)
    b.ip("addr del 10.0.0.44/24 dev eth0")


def test_a_lossy_path_is_alive_and_has_a_warning(a, b):
    apply(a, "[Cluster]", "Multiplier=30")
    with Watch(a) as nodes, b.silent(netem="loss 30%"):
        nodes.shows(a="up", b="up")
        wait_for("the warning", lambda: "path to b at 10.0.0.2 loses more than a tenth" in
                 a.hbctl("check")[1])
        nodes.shows(a="up", b="up")


def test_a_ring_says_so(a, _b):
    with Watch(a) as nodes, Program(a, "hbctl", "watch") as text:
        nodes.shows(a="up", b="up")
        check("without a ring", json.loads(nodes.lines()[-1]).get("partial"), None)
        apply(a, *(f"[Node n{n}]\nAddress=10.0.0.{n}" for n in range(10, 30)),
              "[Cluster]", "Watch=ring 4")
        wait_for("the ring", lambda: json.loads(nodes.lines()[-1]).get("partial"))
        wait_for("the text", lambda: "neighbours in the ring" in "".join(text.lines()))
        assert len(brief(nodes.lines()[-1])) < 22


def test_a_slow_reader(a, b):
    """It gets the list that was on its way, and the newest. Its end ends the command."""
    for number in range(8):
        does(a, f"peer add p{number} addr 10.0.0.{number + 10}")
    for reader, writer in os.pipe(), [each.detach() for each in socket.socketpair()]:
        with subprocess.Popen((HBCTL, "-n", a.space, "-j", "watch"), stdout=writer) as process:
            os.close(writer)
            for command in 10 * ["leave", "peer enable all"] + ["leave reboot"]:
                time.sleep(2)
                does(b, command)
            time.sleep(3)
            lines = b""
            while select.select([reader], [], [], 2)[0]:
                lines += os.read(reader, 1 << 20)
            check("lists", [brief(line)["b"] for line in lines.splitlines()], ["up", "down reboot"])
            os.close(reader)
            check("exit code", process.wait(10), 0)
        does(b, "peer enable all")
        does(a, "wait up b")


def test_the_name_from_the_input(a, _b):
    for text, code in ("web\r\n", None), ("web", None), ("a b\n", 2), ("x" * 999, 2), ("w\0\n", 2):
        with Program(a, "sh", "-c", 'printf "$0" | exec hbctl -j watch -',
                     text.replace("\0", "\\0")) as program:
            wait_for(text, lambda it=program: it.lines() or it.process.poll())
            check(text, (program.process.poll(), [json.loads(line)["service"]
                                                  for line in program.lines()]),
                  (code, [] if code else ["web"]))


def follows(a, b, *command):
    def says(*addresses):
        wait_for(addresses, lambda: it.lines() and tuple(
            each for each in ("10.0.0.1", "10.0.0.2") if each in it.lines()[-1]) == addresses)

    with Program(a, *command, "web") as it:
        says("10.0.0.1", "10.0.0.2")
        with b.silent():
            says("10.0.0.1")
        says("10.0.0.1", "10.0.0.2")
        check("errors", it.warnings(), "")


def test_the_client_of_the_guide(a, b):
    client = pages.blocks("events")[0].strip()
    assert client.count("\n") < 12 and client in pathlib.Path(
        f"{ROOT}/hbctl/examples/watch.py").read_text(), client
    follows(a, b, "/usr/bin/python3", f"{ROOT}/hbctl/examples/watch.py")


def test_the_client_in_c(a, b):
    follows(a, b, f"{HELPERS}/watch")


def test_the_client_in_node_js(a, b):
    if not os.path.exists(node := os.environ.get("HB_NODE", "/usr/bin/node")):
        raise Skip("there is no Node.js here")
    follows(a, b, node, f"{ROOT}/hbctl/examples/watch.mjs")


sys.exit(main(globals(), fixture=afresh))
