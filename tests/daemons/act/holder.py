#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A floating address under systemd, with the shipped units and the recipes of its page. n1 is this
# guest, and the other members are namespaces.

import http.server
import os
import pathlib
import shutil
import subprocess
import sys
import threading
import time

from manager import Manager, install_hb
from nodes import HBCTL, check, run_tests, sets_up, skip, wait_for
from pages import blocks
from subnet import ADDRESS, Subnet, batch, candidacies, check_within, end, has, inside, serve

CONF, UNITS, CALLS = "/etc/hb/hb.conf", "/etc/systemd/system", pathlib.Path("/run/calls")
FOLLOWS = blocks("address", "Follow a server")[-1]
HTTP_CHECK, NOTIFY, ROUTE, TWO_NODES = blocks("address", "Recipes")
ENTER, net = [], None


def do(*words):
    return subprocess.check_output((*ENTER, *words), text=True, stderr=subprocess.STDOUT)


def enable(name, text):
    pathlib.Path(UNITS, name).write_text(text)
    do("systemctl", "enable", name)


def disable(name):
    do("systemctl", "disable", "--now", name)


def apply(**changes):
    net.write(**changes)
    shutil.copy(net.file, CONF)
    do("hbctl", "apply")
    net.apply(*net.nodes[1:])


def move_to(node):
    wait_for("the move", lambda: not net.nodes[2].hbctl("move", "web", node.name)[0])
    net.settles_on(node)


def await_calls(*want):
    wait_for(f"the calls {want}", lambda: CALLS.read_text().split() == list(want))


@sets_up
def start(*_):
    global net
    install_hb()
    subprocess.run(("ip", "link", "del", "eth0"), check=False, stderr=subprocess.DEVNULL)
    net = Subnet("/etc/hb", here=True)
    net.file = "/run/peers.conf"
    Manager()
    ENTER[:] = "nsenter", "--mount", "--pid", "--target", subprocess.getoutput("pgrep -xn systemd")
    net.write()
    shutil.copy(net.file, CONF)
    pathlib.Path(UNITS, "multi-user.target").write_text("[Unit]\nDescription=All servers\n")
    do("systemctl", "enable", "hb", "hb-act")
    do("systemctl", "start", "multi-user.target")
    net.apply(*net.nodes[1:])
    net.watch()
    move_to(net.nodes[0])


def notify_scripts_run_only_on_the_holder(*_):
    n1, n2, _ = net.nodes
    script = pathlib.Path("/run/notify")
    script.write_text(f"#!/bin/sh\necho $3 >> {CALLS}\n")
    script.chmod(0o755)
    CALLS.write_text("")
    move_to(n2)
    enable("notify.service", FOLLOWS + NOTIFY.replace("/usr/local/bin", "/run"))
    for command in "restart", "restart", "reload":
        move_to(n1)
        await_calls("MASTER")
        do("systemctl", command, "hb")
        move_to(n2)
        time.sleep(2)
        check(f"after a {command}", CALLS.read_text().split(), ["MASTER", "BACKUP"])
        CALLS.write_text("")
    disable("notify.service")


def a_route_follows(*_):
    n1, n2, _ = net.nodes
    for node in n1, n2:
        batch(node, "link add eth1 up type dummy")
    enable("route.service", FOLLOWS + ROUTE)
    apply(Address=f"{ADDRESS}/24 192.0.2.2/30%eth1")
    for node in n2, n1, n2, n1:
        move_to(node)
        wait_for("the route", lambda node=node: ("via 192.0.2.1" in inside(n1, "ip", "route")) ==
                 (node is n1))
    disable("route.service")
    apply(Address=f"{ADDRESS}/24")


class Page(http.server.BaseHTTPRequestHandler):
    """Gives the planned answers, and notes the state of the service before each."""

    plan, states = [], []

    def do_GET(self):
        self.states.append(candidacies(net.nodes[0])["n1"] == "candidate")
        self.send_response(self.plan.pop(0) if self.plan else 500)
        self.end_headers()

    def log_message(self, *_):
        pass


def an_http_check_rises_and_falls(*_):
    n2 = net.nodes[1]
    net.more = "[Service www]\nNodes=n1 n2"
    apply()
    other = serve(n2)
    move_to(n2)
    apply(Service="www")
    Page.plan = [200, 500, 200, 200, 500, 500, 200, 500, 500, 500]
    with http.server.HTTPServer(("127.0.0.1", 80), Page) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            enable("www-check.service", HTTP_CHECK)
            do("systemctl", "start", "www-check")
            time.sleep(10)
            wait_for("the answers", lambda: len(Page.states) > 10)
        finally:
            server.shutdown()
    check("the service", Page.states[:11], 4 * [False] + 6 * [True] + [False])
    disable("www-check.service")
    apply(Service=None)
    end(other)


def the_file_for_two_nodes(*_):
    subprocess.run((HBCTL, "apply", "--syntax", "-"), input=TWO_NODES, text=True, check=True)


def the_address_moves_before_the_server_stops(*_):
    """reboot.target only stops the units here."""
    n1, n2, _ = net.nodes
    pathlib.Path(UNITS, "reboot.target").write_text(
        "[Unit]\nDefaultDependencies=no\nRequires=shutdown.target\nAfter=shutdown.target\n")
    enable("www.service", "[Unit]\nAfter=hb.service\n[Service]\nExecStart=/bin/sleep 1d\n"
           f"ExecStop=/bin/sh -c 'ip -o addr > {CALLS}; sleep 2'\n"
           "[Install]\nWantedBy=multi-user.target\n")
    do("systemctl", "start", "www")
    move_to(n1)
    do("hbctl", "ok-to-stop", "--timeout", "10s")
    do("systemctl", "start", "reboot.target")
    check_within("a reboot", net.settles_on(n2), 20)
    shown = CALLS.read_text()
    check("when the server stops", ("10.0.0.1/" in shown, ADDRESS in shown, has(n1)),
          (True, False, False))


if not os.environ.get("HB_VEHICLE", "").startswith("uml"):
    skip("this test replaces the units and programs of its machine")
sys.exit(run_tests([start, notify_scripts_run_only_on_the_holder, a_route_follows,
                    an_http_check_rises_and_falls, the_file_for_two_nodes,
                    the_address_moves_before_the_server_stops]))
