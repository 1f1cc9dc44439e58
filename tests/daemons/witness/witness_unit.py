#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# hb-witness@.service under systemd: systemctl tells whether the witness has started.

import os
import socket
import subprocess
import sys
from pathlib import Path

from manager import Manager, install_hb
from nodes import HBCTL, check, main, run, sets_up, skip, wait_for
from witnesses import HB_WITNESS

CONF = Path("/etc/hb/hb.conf")
FILE = """[Cluster]
Key=/etc/hb/key
[Node n1]
Address=127.0.0.11
[Node n2]
Address=127.0.0.12
[Node n3]
Address=127.0.0.13
[Group web]
Address=10.0.0.100/24
Holders=n1 n2
"""
ENTER = []


def systemctl(verb):
    """Returns whether it succeeds."""
    return not subprocess.run((*ENTER, "systemctl", verb, "hb-witness@n3"), check=False,
                              capture_output=True, timeout=200).returncode


@sets_up
def test_start(*_):
    install_hb()
    run(HBCTL, "key", "generate", "/etc/hb/key")
    Manager()
    ENTER[:] = "nsenter", "--mount", "--pid", "--target", subprocess.getoutput("pgrep -xn systemd")


def test_a_restart_fails_without_a_key_or_with_a_mistake(*_):
    for text, works in ((FILE, True), (FILE.replace("/key", "/key2"), False), (FILE, True),
                        (FILE.replace("Holders", "Holder"), False)):
        CONF.write_text(text)
        check(f"the restart with {text}", systemctl("restart"), works)


def test_the_unit_keeps_the_members(*_):
    def record():
        return subprocess.check_output((*ENTER, "cat", "/var/lib/hb-witness/groups.n3"), text=True)
    CONF.write_text(FILE)
    check("the start", systemctl("restart"), True)
    CONF.write_text(FILE + "[Node n4]\nAddress=127.0.0.14\n[Node n5]\nAddress=127.0.0.15\n")
    check("the restart", systemctl("restart"), True)
    check("the record", record(), "group web n1 n2 n3\nend\n")
    run(*ENTER, "hb-witness", "--force", "n3")
    check("the restart", systemctl("restart"), True)
    check("the record", record(), "group web n1 n2 n3 n4 n5\nend\n")


def test_a_start_fails_while_another_copy_has_the_port(*_):
    """That copy tells of its own start through an abstract socket."""
    CONF.write_text(FILE)
    systemctl("stop")
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notify:
        notify.bind("\0notify")
        notify.settimeout(60)
        with subprocess.Popen((HB_WITNESS, "n3"), env={**os.environ, "NOTIFY_SOCKET": "@notify"},
                              stderr=subprocess.DEVNULL) as copy:
            try:
                check("the message", notify.recv(99), b"READY=1")
                check("the start", systemctl("start"), False)
            finally:
                copy.terminate()
    wait_for("the unit", lambda: systemctl("is-active"))
    systemctl("stop")


if not os.environ.get("HB_VEHICLE", "").startswith("uml"):
    skip("this test replaces the units and programs of its machine")
sys.exit(main(globals()))
