# SPDX-License-Identifier: GPL-2.0
#
# FRR with hb-frr on node a, which is 10.0.0.1 in AS 65001. Its router is on node b.

import contextlib
import json
import os
import re
import shutil
import signal
import subprocess

import bfd_speakers
from bfd_speakers import Bird, Frr
from manager import UNITS, Manager
from nodes import ROOT, run, wait_for
from played_bfdd import HB_FRR

# The /run of the routers, for a unit that does not see their root
SHARED = "/run/routers"
LOG = "/run/hb-frr.log"
OURS, THEIRS = "192.0.2.0/24", "198.51.100.0/24"


def prepare():
    bfd_speakers.prepare()
    os.makedirs(SHARED)
    run("mount", "--bind", f"{bfd_speakers.ROOT}/run", SHARED)


def has_route(node, prefix=THEIRS):
    return bool(subprocess.check_output(("ip", "-n", node.space, "route", "show", prefix)))


def sessions(node):
    return [peer for peer in node.peers() if peer.get("owner") == "frr"]


def profile(ms):
    return f"bfd\nprofile fast\nreceive-interval {ms}\ntransmit-interval {ms}"


class Router(Frr):
    """With `plane`, bfdd has the one option that hb-frr needs."""

    def __init__(self, node, plane=True):
        super().__init__(node)
        self.plane, self.named = plane, {}
        bfd_speakers.write(f"{self.folder}/log", "")
        self.socket = f"{SHARED}/{node.name}/hb.sock"
        self.number = 1 if node.name.endswith("a") else 2

    def daemon(self, name, *options, text=""):
        if name == "bfdd" and self.plane:
            options += "--dplaneaddr", f"unix:{self.folder}/hb.sock"
        super().daemon(name, *options, text=text)
        self.named[name] = self.processes[-1]

    def end(self, *names, number=signal.SIGTERM):
        for name in names:
            self.named[name].send_signal(number)
        for name in names:
            self.named[name].wait()
            self.processes.remove(self.named.pop(name))

    def kill(self):
        super().kill()
        self.named = {}

    def set(self, daemon, text):
        self.configure(daemon, *text.strip().splitlines())

    def batch(self, *lines):
        """In one transaction of bfdd, as vtysh loads a file"""
        self.ask("bfdd", "configure terminal", "XFRR_start_configuration", "bfd", *lines,
                 "XFRR_end_configuration")

    def show(self, daemon, what):
        return json.loads(self.ask(daemon, f"show {what} json").rstrip("\0") or "{}")

    def states(self):
        return [peer["status"] for peer in self.show("bfdd", "bfd peers")]

    def failures(self):
        return sum(peer["session-down"] for peer in self.show("bfdd", "bfd peers counters"))

    def bgp(self, ms=100, passive=False):
        """It announces one route, and is capable of a graceful restart."""
        other = f"10.0.0.{3 - self.number}"
        if "bfdd" not in self.named:
            self.begin()
        self.set("bfdd", profile(ms))
        self.daemon("bgpd", text=f"""
            router bgp 6500{self.number}
            bgp router-id 10.0.0.{self.number}
            no bgp ebgp-requires-policy
            no bgp network import-check
            bgp graceful-restart
            bgp graceful-restart preserve-fw-state
            address-family ipv4 unicast
            network {OURS if self.number == 1 else THEIRS}""")
        # bgpd 10.7 connects at once, and would end a graceful restart before it has the route.
        if bfd_speakers.frr_version() >= (10, 4):
            wait_for("its route", lambda: "bestpath" in self.ask("bgpd", "show bgp ipv4 json"))
        self.set("bgpd", f"""
            router bgp 6500{self.number}
            neighbor {other} remote-as 6500{3 - self.number}
            neighbor {other} {"passive" if passive else "timers connect 1"}
            neighbor {other} bfd
            neighbor {other} bfd profile fast""")

    def neighbor(self):
        return self.show("bgpd", "bgp neighbors")[f"10.0.0.{3 - self.number}"]

    def resets(self):
        return self.neighbor()["connectionsDropped"]

    def is_established(self):
        return self.neighbor()["bgpState"] == "Established"


class BgpBird(Bird):
    """It keeps the routes of a neighbour that restarts. Its log tells what it has seen."""

    def __init__(self, node):
        super().__init__(node)
        bfd_speakers.write(f"{self.folder}/log", "")

    def bgp(self, ms=100, bfd=True, name="uplink"):
        me = 1 if self.node.name == "a" else 2
        self.configure(f"""
            {f'protocol bfd {{ debug {{ events }}; interface "*" {{ interval {ms} ms; '
             'multiplier 3; }; }' if bfd else ""}
            protocol kernel {{ ipv4 {{ export where source = RTS_BGP; }}; }}
            protocol static {{ ipv4; route {OURS if me == 1 else THEIRS} blackhole; }}
            protocol bgp {name} {{
                debug {{ states, routes }};
                local as 6500{me};
                neighbor 10.0.0.{3 - me} as 6500{3 - me};
                bfd {"on" if bfd else "off"};
                graceful restart on;
                connect delay time 1;
                connect retry time 1;
                error wait time 1, 1;
                ipv4 {{ import all; export all; }};
            }}""")

    def saw(self):
        """How often BFD has failed, and how often it has lost the neighbour's route"""
        log = self.log()
        return log.count("changed state from Up to"), log.count("> removed")


class Unit:
    """hb-frr.service of the package, in the namespace of a node"""

    inside = ()

    @classmethod
    def install(cls, node):
        os.makedirs("/run/hb", exist_ok=True)
        run("mount", "-t", "tmpfs", "none", "/etc/default")
        manager = Manager()
        cls.inside = "nsenter", "--mount", "--pid", "--target", subprocess.getoutput(
            "pgrep -xn systemd")
        cls.upgrade()
        for unit in "hb-frr.service", "hb-frr-cleanup.service":
            shutil.copy(f"{ROOT}/hbctl/systemd/{unit}", UNITS)
            manager.write(f"{unit}.d/test.conf", "[Service]\n"
                          f"NetworkNamespacePath=/run/netns/{node.space}\n"
                          f"StandardError=append:{LOG}\n")
        cls.systemctl("daemon-reload")

    @staticmethod
    def upgrade():
        """As dpkg does it, while the old program runs"""
        shutil.copy(HB_FRR, "/usr/sbin/hb-frr.new")
        os.rename("/usr/sbin/hb-frr.new", "/usr/sbin/hb-frr")

    @classmethod
    def systemctl(cls, *words):
        return subprocess.check_output((*cls.inside, "systemctl", *words), text=True).strip()

    @staticmethod
    def log():
        with open(LOG, encoding="utf-8") as file:
            return file.read()

    @classmethod
    @contextlib.contextmanager
    def running(cls, router, hold=None):
        with open("/etc/default/hb-frr", "w", encoding="ascii") as file:
            file.write(f"HB_FRR_SOCKET={router.socket}\n" + f"HB_FRR_HOLD={hold}\n" * bool(hold))
        with open(LOG, "w", encoding="ascii"):
            pass
        cls.systemctl("start", "hb-frr")
        try:
            yield cls
            # The unit hides the kernel's log from the sanitizers, and restarts the daemon.
            assert not re.search("Sanitizer|runtime error", cls.log())
        except Exception:
            print("#", "\n# ".join(cls.log().splitlines()[-25:]))
            raise
        finally:
            cls.systemctl("stop", "hb-frr", "hb-frr-cleanup")

    @classmethod
    def replace(cls, *words):
        """Run systemctl, and wait for the next hb-frr."""
        before = cls.log().count("connected to bfdd")
        cls.systemctl(*words, "hb-frr")
        wait_for("the next hb-frr", lambda: cls.log().count("connected to bfdd") > before)
