# SPDX-License-Identifier: GPL-2.0
#
# hb-act on the first node of a fleet: what it says, and what it has done

import contextlib
import json
import os
import signal
import socket
import subprocess
import tempfile
import threading
from pathlib import Path

from nodes import HBCTL, WAIT, check, enter, run, wait_for

ACT = os.path.join(os.path.dirname(HBCTL), "hb-act")
JOURNAL = "/run/systemd/journal/socket"
OFFICE = "10.0.0.9"


class Actor:
    """hb-act, and what it says"""

    def __init__(self, fleet, *options, ready=True, program=ACT, **variables):
        with tempfile.TemporaryDirectory() as folder, \
                socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notify:
            notify.bind(f"{folder}/notify")
            notify.settimeout(WAIT)
            self.process = subprocess.Popen(
                ("ip", "netns", "exec", fleet.nodes[0].space, program, *options, fleet.file),
                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                env={**os.environ, "NOTIFY_SOCKET": f"{folder}/notify", **variables})
            self.lines = []
            self.reader = threading.Thread(target=self.read, daemon=True)
            self.reader.start()
            while ready and notify.recv(99) != b"READY=1":
                pass
        if ready:
            wait_for("all live", lambda: content(fleet.track) == "0" and
                     all(os.path.exists(f"/run/hb/alive/{node.name}")
                         for node in fleet.nodes[1:]))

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
def acting(fleet, *options, **variables):
    actor = Actor(fleet, *options, **variables)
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


def is_idle():
    return not os.listdir("/run/hb/busy")


def status_lines(fleet):
    space = os.stat(f"/run/netns/{fleet.nodes[0].space}").st_ino
    return [line.split("=", 1)
            for line in (content(f"/run/hb/daemons/hb-act.{space}") or "").splitlines()]


def status(fleet):
    return dict(status_lines(fleet))


def faults(fleet):
    """Kind, action and reason of each, or None before all actions have been tried"""
    lines = status_lines(fleet)
    return [(key, *value.split("\t")) for key, value in lines
            if key in ("failed", "unfit", "idle")] if ["trying", "no"] in lines else None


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


@contextlib.contextmanager
def an_office(fleet):
    """n3 is a worker with Address=any. For hb-act, n2 also has the address OFFICE."""
    here, file = fleet.nodes[0], Path(fleet.file)
    before = file.read_text()
    file.write_text(text := before.replace("Address=10.0.0.3\n", "Address=any\n"))
    check("apply", here.hbctl("apply", fleet.file)[0], 0)
    wait_for("the worker", fleet.is_up)
    file.write_text(text.replace("Address=10.0.0.2\n", f"Address=10.0.0.2\nAddress={OFFICE}\n"))
    yield
    file.write_text(before)
    check("apply", here.hbctl("apply", fleet.file)[0], 0)
    wait_for("its fixed address", fleet.is_up)


@contextlib.contextmanager
def in_the_office(fleet):
    """For n1, all packets of n3 come from OFFICE, as through a router with NAT."""
    def is_at(address):
        peer = here.peer("n3")
        return (peer["state"], peer["path"][0].get("addr4")) == ("up", address)

    here, _, worker = fleet.nodes[:3]
    nft = "ip", "netns", "exec", worker.space, "nft"
    worker.ip(f"addr add {OFFICE}/16 dev eth0")
    run(*nft, f"""table ip office {{
        chain out {{ type filter hook postrouting priority 0;
            ip daddr 10.0.0.1 ip saddr set {OFFICE}; }}
        chain back {{ type filter hook prerouting priority 0;
            ip daddr {OFFICE} ip daddr set 10.0.0.3; }}
    }}""")
    wait_for("its arrival", lambda: is_at(OFFICE))
    yield
    run(*nft, "delete table ip office")
    worker.ip(f"addr del {OFFICE}/16 dev eth0")
    wait_for("its departure", lambda: is_at("10.0.0.3"))
