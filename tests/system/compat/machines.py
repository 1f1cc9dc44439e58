# SPDX-License-Identifier: GPL-2.0
#
# Machines in a guest, each with the programs of one version. The test never talks to a module
# itself, because it would need the numbers of one version.
#
#   n1 ... nN: eth0 10.0.0.N, on a bridge that has 10.0.0.254

import contextlib
import json
import os
import shutil
import subprocess
import time
from pathlib import Path

from results import BUILDS, check

RUN = Path("/run/compat")
CONF, KEY = RUN / "hb.conf", RUN / "key"
SWITCH = "10.0.0.254"
ASKER = Path(__file__).resolve().parents[3] / "build/selftests/asker"


def run(*words):
    subprocess.run(words, check=True)


def ip(*lines, space=None):
    subprocess.run(("ip", *(("-n", space) if space else ()), "-batch", "-"), check=True,
                   text=True, input="\n".join(lines) + "\n")


def wait_for(what, condition):
    """Time is virtual."""
    end = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < end, f"{what} does not happen"
        time.sleep(0.2)


def content(path):
    return path.read_text() if path.exists() else ""


class Program:
    """A process in the background, and what it prints"""

    def __init__(self, words, env):
        self.log = RUN / f"{time.monotonic_ns()}.log"
        with open(self.log, "wb") as file:
            self.process = subprocess.Popen(words, env=env, stdout=file, stderr=file)

    def wait(self, text):
        try:
            wait_for(text, lambda: text in content(self.log) or self.process.poll() is not None)
        finally:
            assert text in content(self.log), f"no '{text}' from {self.process.args}: " + \
                content(self.log)

    def end(self):
        self.process.kill()
        self.process.wait()


class Machine:
    """A network namespace. With `twin`, it uses the module ho, which is the released one."""

    def __init__(self, stack, number, version, twin=False):
        self.stack, self.name, self.version = stack, f"n{number}", version
        self.env = {**os.environ, "HB_NAME": self.name, "HB_MEMBERS": f"{RUN}/{self.name}.members",
                    "ETCDCTL_ENDPOINTS": f"{SWITCH}:2379"}
        self.use_module(twin)
        ip(f"netns add {self.name}",
           f"link add {self.name} up arp off master br0 type veth peer name eth0 netns {self.name}")
        stack.callback(ip, f"link del {self.name}", f"netns del {self.name}")
        ip(f"addr add 10.0.0.{number}/24 dev eth0",
           f"link set eth0 up address 02:00:00:00:00:{number:02x}", space=self.name)

    def use_module(self, twin):
        self.env["LD_PRELOAD"] = f"{BUILDS}/old/twin.so" if twin else ""

    def command(self, program, words, version):
        path = BUILDS / (version or self.version) / "usr/sbin" / program
        return ("nsenter", f"--net=/run/netns/{self.name}", path, *map(str, words))

    def call(self, program, *words, version=None):
        """Exit code and output"""
        done = subprocess.run(self.command(program, words, version), env=self.env, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        return done.returncode, done.stdout

    def hbctl(self, words, version=None):
        code, out = self.call("hbctl", *words.split(), version=version)
        check(f"{self.name}: {version or self.version} hbctl {words}: {out}", code, 0)
        return out

    def json(self, words, version=None):
        return json.loads(self.hbctl(f"-j {words}", version))

    def start(self, program, *words, version=None, **env):
        started = Program(self.command(program, words, version), {**self.env, **env})
        self.stack.callback(started.end)
        return started

    def wait(self, words):
        self.hbctl(f"wait {words} --timeout 30s")

    @contextlib.contextmanager
    def cut_off(self):
        """The switch drops all packets from and to this machine."""
        ip(f"link set {self.name} nomaster")
        try:
            yield
        finally:
            ip(f"link set {self.name} master br0")

    @contextlib.contextmanager
    def deaf(self):
        """The switch drops all packets to this machine."""
        run("tc", "qdisc", "add", "dev", self.name, "root", "netem", "loss", "100%")
        try:
            yield
        finally:
            run("tc", "qdisc", "del", "dev", self.name, "root")


def start_client(stack):
    """n99 pings 10.0.0.100 every 10 ms, and also asks the cards of n1 and n2 directly."""
    def tally(seconds):
        """The longest outage, whether two cards have answered, and the card that answers"""
        time.sleep(seconds)
        asker.stdin.write(b"\n")
        outage_us, overlaps, _, card = map(int, asker.stdout.readline().split())
        return outage_us / 1e6, overlaps, card

    Machine(stack, 99, "old")
    asker = stack.enter_context(subprocess.Popen(
        ("nsenter", "--net=/run/netns/n99", ASKER, "10000", "2"), bufsize=0,
        stdin=subprocess.PIPE, stdout=subprocess.PIPE))
    return tally


def load(version):
    if os.path.isdir("/sys/module/hb"):
        run("rmmod", "hb")
    run("insmod", os.environ["HB_KO"] if version == "new" else BUILDS / version / "hb.ko")


@contextlib.contextmanager
def network():
    """A switch, a key from the release, and no other files. Yields what cleans up."""
    with contextlib.ExitStack() as stack:
        for folder in RUN, Path("/run/hb"):
            folder.mkdir()
            stack.callback(shutil.rmtree, folder)
        # Otherwise the bridge takes the address of a port, and changes it with that port.
        ip("link add br0 up address 02:00:00:00:00:fe type bridge",
           f"addr add {SWITCH}/24 dev br0")
        stack.callback(ip, "link del br0")
        run(BUILDS / "old/usr/sbin/hbctl", "key", "generate", KEY)
        yield stack


def configure(machines, settings="", sections="", networks=1):
    """All machines apply one file, and meet."""
    nodes = "".join(f"[Node {one.name}]\n" + "".join(
        f"Address=10.{each}.0.{one.name[1:]}\n" for each in range(networks)) for one in machines)
    CONF.write_text(f"[Cluster]\nKey={KEY}\nInterval=100ms\nMultiplier=5\n{settings}\n"
                    f"{nodes}{sections}\n")
    for machine in machines:
        machine.hbctl(f"apply {CONF}")
    for machine in machines:
        machine.wait("up all")
