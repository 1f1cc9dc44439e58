#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Documentation/integrations/actions.rst, with Debian's HAProxy, keepalived and nftables on the first of
# four nodes. This test runs the page's own configuration: n2 is its db-1.

import contextlib
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time

import pages
from actor import acting, connection, content, dead_set
from fleet import Fleet
from nodes import Node, check, enter, run, skip, wait_for
from servers import client, program, served
from statuses import holds

TRACKING = """backend checked
    server one 10.0.0.2:82 check inter 1h
backend tracking
    server one 10.0.0.2:83 track checked/one
"""
FRONTEND = """
defaults
    mode tcp
    timeout connect 1s
    timeout client 1h
    timeout server 1h
listen db
    bind 10.0.0.1:80
    server one 10.0.0.2:80
    server two 10.0.0.3:80 backup
"""


def blocks(title):
    return pages.blocks("integrations/actions", title)


def action(title):
    return re.search("^Action=.*$", "".join(blocks(title)), re.M)[0]


HAPROXY, KEEPALIVED, NFTABLES = ("Take servers out of HAProxy", "Move an address with keepalived",
                                 "Block a dead node with nftables")
SERVICE = "Act when a service fails"


def moves(old, user, server):
    """The old connection ends, and a new connection reaches this server."""
    check("the connection", old.recv(1), b"")
    with client(user) as new:
        new.connect(("10.0.0.1", 80))
        server.settimeout(20)
        server.accept()[0].close()


def test_haproxy(fleet):
    """The client of a dead server reconnects, and gets the other server."""
    os.makedirs("/run/haproxy", exist_ok=True)
    config = f"{fleet.folder}/haproxy.cfg"
    with open(config, "w", encoding="ascii") as file:
        file.write(blocks(HAPROXY)[0] + FRONTEND + TRACKING)
    here, dead, other, user = fleet.nodes
    with served(dead, 2) as first, served(other, 3) as second, \
            program(here, "haproxy", "-db", "-f", config), client(user) as one:
        wait_for("HAProxy", lambda: not one.connect_ex(("10.0.0.1", 80)))
        healthy, journal = blocks("Test the actions")
        done, undone = journal.replace("db-1", "n2").strip().splitlines()
        with first.accept()[0], acting(fleet) as actor:
            wait_for(healthy, lambda: here.hbctl("check")[1].startswith(healthy.strip()))
            with dead.silent():
                moves(one, user, second)
                actor.wait(done)
            actor.wait(undone)


def test_service(fleet):
    """HAProxy gives up the server of a frozen service, but no other server on that node."""
    os.makedirs("/run/haproxy", exist_ok=True)
    config = f"{fleet.folder}/haproxy.cfg"
    with open(config, "w", encoding="ascii") as file:
        file.write(blocks(HAPROXY)[0] + FRONTEND.replace("10.0.0.3:80", "10.0.0.2:81"))
    fleet.sections = [line for line in blocks(SERVICE)[0].splitlines()
                      if not line.startswith(("Nodes", "Unit"))]
    fleet.roll_out(fleet.keys[:1])
    here, host, _, user = fleet.nodes
    host.do("service-set", {"name": "web", "state": "up"})
    with acting(fleet), served(host, 2) as first, served(host, 2, 81) as second, \
            program(here, "haproxy", "-db", "-f", config), client(user) as one:
        wait_for("HAProxy", lambda: not one.connect_ex(("10.0.0.1", 80)))
        with first.accept()[0]:
            wait_for("the service", lambda: os.path.exists("/run/hb/alive/n2:web"))
            host.do("service-set", {"name": "web", "state": "frozen"})
            moves(one, user, second)


def has_address(node):
    return "10.0.0.100/24" in subprocess.run(
        ("ip", "-n", node.space, "addr", "show", "dev", "eth0"), check=True, text=True,
        stdout=subprocess.PIPE).stdout


def test_keepalived(fleet):
    config = f"{fleet.folder}/keepalived.conf"
    with open(config, "w", encoding="ascii") as file:
        file.write(blocks(KEEPALIVED)[0])
    here, dead = fleet.nodes[:2]
    with acting(fleet), program(here, "keepalived", "--dont-fork", "--vrrp", "-f", config,
                                "-p", f"{fleet.folder}/k.pid", "-r", f"{fleet.folder}/v.pid"):
        wait_for("the address", lambda: has_address(here))
        with dead.silent():
            wait_for("no address", lambda: not has_address(here))
        wait_for("the address again", lambda: has_address(here))


def test_tcp_abort(fleet):
    here, _, dead = fleet.nodes[:3]
    with acting(fleet), connection(here, dead) as (near, _), dead.silent(), \
            contextlib.suppress(ConnectionAbortedError):
        raise AssertionError(near.recv(1))


def test_nftables(fleet):
    here, dead = fleet.nodes[:2]
    with acting(fleet):
        with dead.silent():
            wait_for("the set", lambda: dead_set(here, "inet", "hb") == ["10.0.0.2"])
        wait_for("the return", lambda: not dead_set(here, "inet", "hb"))


def test_the_way_back_is_open(fleet):
    """A member of a ring returns through its engine, which can run on either node."""
    here, node = fleet.nodes[:2]
    with acting(fleet):
        with fleet.crashed(node):
            wait_for("the set", lambda: dead_set(here, "inet", "hb"))
        for port in 7946, 2379, 2380, 6443, 22:
            for user, host, number in (here, node, 2), (node, here, 1):
                with served(host, number, port), client(user) as sock:
                    sock.settimeout(2)
                    check(port, not sock.connect_ex((f"10.0.0.{number}", port)), port != 22)
        fleet.start_hb(node)


def test_a_node_returns_without_hb(fleet):
    """No check can end these actions, so `hbctl check` says how the operator can."""
    here, node = fleet.nodes[:2]
    with acting(fleet) as actor:
        with fleet.crashed(node):
            wait_for("the notes", lambda: len(holds(here)) == 2)
        fleet.start_hb(node, key=1)
        time.sleep(3)
        line = here.hbctl("check")[1]
        for text in (f"{action(KEEPALIVED)} keeps n2 out", f"{action(NFTABLES)} keeps n2 out",
                     "'nft delete element inet hb dead'"):
            assert text in line, line
        check("in force", (content(fleet.track), dead_set(here, "inet", "hb")), ("1", ["10.0.0.2"]))
        actions = fleet.of_node.pop("n2")
        fleet.write(fleet.keys[:1])
        actor.process.send_signal(signal.SIGHUP)
        wait_for("no notes", lambda: not holds(here))
        subprocess.run(re.search("run '(echo .*?)'", line)[1], shell=True, check=True)
        run("ip", "netns", "exec", here.space, "nft", "delete element inet hb dead { 10.0.0.2 }")
        time.sleep(3)
        check("in force", (content(fleet.track), dead_set(here, "inet", "hb")), ("0", []))
        fleet.of_node["n2"] = actions
        fleet.write(fleet.keys[:1])
        fleet.start_hb(node)


def main():
    for name in ("haproxy", "keepalived"):
        if not shutil.which(name):
            skip(f"{name} is not installed")
    Node.load()
    os.makedirs("/run/hb", exist_ok=True)
    with tempfile.TemporaryDirectory() as folder:
        fleet = Fleet(folder)
        fleet.folder, fleet.track = folder, "/run/hb/db-1"

        def prepare(_a, _b):
            for _ in range(4):
                fleet.join()
            enter(f"/run/netns/{fleet.nodes[0].space}")
            subprocess.run("".join(blocks(NFTABLES)[:1]), shell=True, check=True)
            enter("/proc/1/ns/net")
            fleet.settings.update(Interval="20ms", Multiplier=3)
            fleet.of_node["n2"] = [action(HAPROXY), action(KEEPALIVED), action(NFTABLES)]
            fleet.of_node["n3"] = [action("Abort connections to a dead node")]
            fleet.roll_out(fleet.keys[:1])

        return fleet.run_tests(prepare, globals())


if __name__ == "__main__":
    sys.exit(main())
