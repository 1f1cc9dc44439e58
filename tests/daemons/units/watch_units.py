#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The list under systemd, with the units that hb installs: the socket for containers, and a service
# with both Unit and Check. This machine is node m, and its peer is a.

import contextlib
import json
import os
import pathlib
import socket
import subprocess
import sys
import time

import pages
from lists import Program, Watch, brief, does
from manager import Manager, install_hb
from nodes import HBCTL, check, main, run, wait_for

PATH = "/run/hb-watch/socket"
CONF, SICK = pathlib.Path("/etc/hb/hb.conf"), pathlib.Path("/etc/hb/sick")
NODES = ("[Cluster]\nKey=/etc/hb/key\nReturnWithin=2m\n[Node m]\nAddress=10.9.0.1\n"
         "[Node a]\nAddress=10.9.0.2\n[Service web]\nNodes=m\n")
UNIT, CHECK = "Unit=web.service\n", f"Check=test ! -e {SICK}\n"


def systemctl(command):
    return subprocess.check_output(("nsenter", "-t", PID, "-a", "systemctl", *command.split()),
                                   text=True)


def configure(lines):
    CONF.write_text(NODES + lines)
    systemctl("reload-or-restart hb")
    systemctl("start hb-units")


def first(a, _b):
    global PID
    install_hb()
    Manager()
    PID = subprocess.check_output(("pgrep", "-ox", "systemd"), text=True).strip()
    Manager.write("web.service", "[Service]\nExecStart=/bin/sleep 1d\nRestart=always\n")
    Manager.write("sockets.target", "[Unit]\n")
    run("ip", "link", "add", "lan", "up", "type", "veth", "peer", "name", "lan", "netns", a.space)
    run("ip", "addr", "add", "10.9.0.1/24", "dev", "lan")
    a.ip("addr add 10.9.0.2/24 dev lan")
    a.ip("link set lan up")
    run(HBCTL, "key", "generate", "/etc/hb/key")
    systemctl("daemon-reload")
    configure(UNIT + CHECK)
    does(a, f"apply {CONF}")
    systemctl("start web hb-watch.socket")


@contextlib.contextmanager
def client(text):
    with socket.socket(socket.AF_UNIX) as sock:
        sock.connect(PATH)
        sock.settimeout(60)
        sock.sendall(text)
        with sock.makefile() as file:
            yield file


def instances():
    return systemctl("list-units --all --plain --no-legend hb-watch@*").split()[:1]


def health():
    return subprocess.run(("nsenter", "-t", PID, "-a", HBCTL, "check"), check=False, text=True,
                          stdout=subprocess.PIPE).stdout


def test_both_have_to_agree(a, _b):
    with Watch(a, "web") as web:
        web.shows(m="up")
        before = web.entry("m")["incarnation"]
        SICK.touch()
        web.shows(m="down failed")
        check("the same program", web.entry("m")["incarnation"], before)
        with web.keeps():
            systemctl("restart web")
        SICK.unlink()
        web.shows(m="up")
        seen = len(web.lines())
        systemctl("kill -s KILL web")
        wait_for("a new program", lambda: [brief(line)["m"] for line in web.lines()[seen:]][-1:] ==
                 ["up"])
        check("its end", brief(web.lines()[seen]), {"m": "down exited"})
        check("incarnation", web.entry("m")["incarnation"],
              "0x" + systemctl("show -P InvocationID web")[:16])
        systemctl("stop web")
        with web.keeps():
            web.shows(m="down stopped")
        systemctl("start web")
        web.shows(m="up")


def test_a_start_is_no_failure(a, _b):
    """The test would fail while the unit is stopped, and fails for a moment after its start."""
    with Watch(a, "web") as web:
        systemctl("stop web")
        SICK.touch()
        time.sleep(10)
        web.shows(m="down stopped")
        seen = len(web.lines())
        systemctl("start web")
        time.sleep(1.2)
        SICK.unlink()
        web.shows(m="up")
        assert {"m": "down failed"} not in map(brief, web.lines()[seen:]), web.lines()


def test_a_slow_test_says_nothing_of_the_next_program(a, _b):
    configure(f"{UNIT}Check=sh -c 'test ! -e {SICK} && sleep 5'\nCheckTimeout=10s\n")
    time.sleep(22)
    with Watch(a, "web") as web:
        web.shows(m="up")
        SICK.touch()
        systemctl("restart web")
        wait_for("its end", lambda: not web.entry("m")["alive"])
        with web.keeps():
            time.sleep(5)
        SICK.unlink()
        configure(UNIT + CHECK)
        web.shows(m="up")


def test_changes_and_stops_of_hb_change_nothing(a, _b):
    with Watch(a, "web") as web:
        web.shows(m="up")
        with web.keeps("m"):
            for lines in UNIT, UNIT + CHECK, CHECK, UNIT + CHECK:
                configure(lines)
                time.sleep(5)
                web.shows(m="up")
            systemctl("stop hb")
            time.sleep(60)
            systemctl("start hb hb-units")
        web.shows(m="up")
        # The deadline counts again.
        systemctl("kill -s STOP hb-check@web")
        time.sleep(10)
        web.shows(m="down failed")
        systemctl("kill -s CONT hb-check@web")
        web.shows(m="up")


def test_a_shutdown_is_evidence_before_its_goodbye(a, _b):
    """hb-units does this when it is stopped for a shutdown."""
    with Watch(a, "web") as web:
        web.shows(m="up")
        systemctl("stop hb-units")
        web.shows(m="unknown no-follower alive")
        run("env", "HB_SHUTDOWN=reboot", "/usr/sbin/hb-units", "--stopped")
        web.shows(m="down shutdown")
        systemctl("start hb-units")
        web.shows(m="up")


def test_a_service_that_never_starts(_a, _b):
    Manager.write("idle.service", "[Service]\nExecStart=/bin/sleep 1d\n")
    systemctl("daemon-reload")
    configure(f"{UNIT}{CHECK}[Service idle]\nNodes=m\nUnit=idle.service\n")
    time.sleep(100)
    assert "never started" not in health()
    time.sleep(30)
    assert "service m:idle has never started" in health(), health()
    systemctl("start idle")
    systemctl("stop idle")
    time.sleep(130)
    assert "never started" not in health()
    configure(UNIT + CHECK)


def test_a_container(_a, b):
    """It has another network, and its folder outlasts restarts of hb and of the socket."""
    code, = (block for block in pages.blocks("events", "In a container") if "import" in block)
    folder = os.stat(os.path.dirname(PATH)).st_ino
    with Program(b, "setpriv", "--reuid=12345", "/usr/bin/python3", "-uc",
                 code.replace("memcached", "web")) as it:
        wait_for("the list", lambda: it.lines()[-1:] == ["{'m': ['10.9.0.1']}"] or it.warnings())
        check("errors", it.warnings(), "")
        name, = instances()
        check("its slice", systemctl(f"show -P Slice {name}"), "hbwatch.slice\n")
        assert systemctl(f"show -P UID {name}") not in ("0\n", "[not set]\n")
        systemctl("restart hb hb-units hb-watch.socket")
        time.sleep(5)
        check("lists", set(it.lines()), {"{'m': ['10.9.0.1']}"})
        systemctl("stop web")
        wait_for("the end of the service", lambda: it.lines()[-1] == "{}")
        systemctl("start web")
    wait_for("the end of the instance", lambda: not instances())
    check("the folder", (os.stat(os.path.dirname(PATH)).st_ino, os.listdir(os.path.dirname(PATH))),
          (folder, ["socket"]))


def test_bad_clients_harm_no_other(_a, _b):
    for text in b"", b"--exec id\n", b"x" * 200:
        with client(text) as file, contextlib.suppress(ConnectionResetError):
            check(text, file.read(), "")
    wait_for("the end of the instances", lambda: not instances())
    check("the limit", systemctl("show -P TriggerLimitBurst hb-watch.socket"), "0\n")
    for _ in range(int(os.environ.get("BURST", 10))):
        with client(b""):
            pass
    with client(b"\n") as file:
        check("the nodes", [each["node"] for each in json.loads(file.readline())["nodes"]],
              ["a", "m"])


sys.exit(main(globals(), first=first))
