# SPDX-License-Identifier: GPL-2.0
#
# Monitors and workers on one switch. Each host has its own name, network, /run and /var/lib, and
# all share /etc/hb. They have no systemd, so that 30 of them fit into a guest.

import contextlib
import functools
import json
import os
import signal
import subprocess
import time

import nodes
from nodes import Node, run, wait_for

nodes.WAIT = 300
SWITCH = "10.0.0.254"
SERF = {"retry_join": ["10.0.0.1", "10.0.0.2"], "retry_interval": "5s", "interface": "eth0",
        "snapshot_path": "/var/lib/serf.snapshot", "rejoin_after_leave": True}
# What the units do when a program ends
RING = "until hb-ring; do sleep 5; done"
AGENT = "trap exit INT; while :; do serf agent -config-file=/etc/hb/serf.json; sleep 10; done"


def shell(command, *enter):
    done = subprocess.run((*enter, "sh", "-ec", command), text=True, check=False,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    assert not done.returncode, f"{command}: {done.stdout}"
    return done.stdout


def hold(command, *enter):
    """A process that keeps namespaces, once this command has run in them"""
    process = subprocess.Popen((*enter, "sh", "-ec", f"{command}; echo; exec sleep 100d"),
                               stdout=subprocess.PIPE)
    with process.stdout:
        assert process.stdout.readline(), command
    return process


def end(process):
    process.kill()
    process.wait()


def write(path, text):
    with open(path, "w", encoding="ascii") as file:
        file.write(text)


class Host:
    """Its /var/lib outlasts a loss of power, but its network namespace and its /run do not."""

    def __init__(self, pool, name, number):
        self.pool, self.name, self.number = pool, name, number
        self.kernel, self.programs = None, {}
        self.disk = hold(f"hostname {name}; mount -t tmpfs none /var/lib; "
                         "mount -t tmpfs none /run", "unshare", "-mu")

    @property
    def address(self):
        return f"10.0.0.{self.number}"

    def enter(self):
        return "nsenter", "-t", str(self.kernel.pid), "-n", "-m", "-u"

    def run(self, command):
        return shell(command, *self.enter())

    def attempt(self, command):
        return subprocess.run((*self.enter(), "sh", "-ec", command), text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def json(self, words):
        return json.loads(self.run(f"exec hbctl -j {words}"))

    def peers(self):
        return {peer["name"]: peer["state"] for peer in self.json("peer show")}

    def check(self):
        return self.run("hbctl check || :")

    def path(self, name):
        return f"/proc/{self.disk.pid}/root/var/lib/{name}"

    def log(self, program):
        with open(self.path(f"{program}.log"), encoding="utf-8", errors="replace") as file:
            return file.read()

    def start(self, program, command):
        with open(self.path(f"{program}.log"), "a", encoding="ascii") as log:
            self.programs[program] = subprocess.Popen(
                (*self.enter(), "sh", "-c", command), stdout=log, stderr=log,
                start_new_session=True)

    def stop(self, program, number=signal.SIGKILL):
        if process := self.programs.pop(program, None):
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, number)
            process.wait()

    def start_serf(self):
        self.start("serf", AGENT)
        wait_for("the agent", lambda: time.sleep(0.05) or ":1CCD 00000000:0000 0A" in
                 open(f"/proc/{self.kernel.pid}/net/tcp", encoding="ascii").read())

    def stop_serf(self):
        """As its unit does. The agent then leaves."""
        self.stop("serf", signal.SIGINT)

    def start_hb(self):
        self.run("exec hbctl apply")
        if self.pool.engine:
            self.start("hb-ring", RING)

    def stop_hb(self, reason=""):
        self.stop("hb-ring")
        self.run(f"exec hbctl leave {reason}")

    def power_on(self):
        """The card keeps its hardware address with its IP address, so that no cache is stale."""
        self.kernel = hold(
            f"""rm -rf /run/hb; mkdir /run/hb; printf '%s\\n' \\
            'link add eth0 address 2:0:0:0:0:{self.number:x} type veth peer {self.name} netns 1' \\
            'link set eth0 addrgenmode none' 'link set eth0 up' 'link set lo up' \\
            'address add {self.address}/24 dev eth0' | ip -b -""",
            "nsenter", "-t", str(self.disk.pid), "-m", "-u", "unshare", "-n")
        if self.pool.ip6:
            self.run(f"ip address add fd00::{self.number}/64 dev eth0 nodad")
        run("ip", "link", "set", self.name, "master", "switch", "up")

    def boot(self):
        self.power_on()
        if self.pool.engine == "serf":
            self.start_serf()
        self.start_hb()

    def crash(self):
        run("ip", "link", "del", self.name)
        for program in list(self.programs):
            self.stop(program)
        end(self.kernel)
        self.kernel = None

    def shut_down(self, reason="shutdown"):
        self.stop_hb(reason)
        self.stop_serf()
        self.crash()

    def readdress(self, number):
        """It gets another address while it runs."""
        self.number = number
        self.run(f"""printf '%s\\n' 'address flush dev eth0' \\
            'link set eth0 address 2:0:0:0:0:{number:x}' \\
            'address add {self.address}/24 dev eth0' | ip -b -""")

    def move(self, number):
        """An agent of serf has to start again."""
        self.readdress(number)
        if "serf" in self.programs:
            self.stop("serf")
            self.start_serf()


@contextlib.contextmanager
def cut_off(*hosts):
    """The switch drops their packets, but their cards keep the carrier."""
    for host in hosts:
        run("ip", "link", "set", host.name, "nomaster")
    yield
    for host in hosts:
        run("ip", "link", "set", host.name, "master", "switch")


class Pool(contextlib.ExitStack):
    """The engine is "serf", "etcd" or None. `settings` follow the key in the cluster file."""

    def __init__(self, engine, settings, ip6=False):
        super().__init__()
        self.engine, self.ip6, self.hosts = engine, ip6, []
        Node.load()
        shell(f"""mkdir -p /etc/hb; rm -rf /etc/hb/*; hbctl key generate /etc/hb/key
            ip link add switch up address 2:0:0:0:0:fe type bridge
            ip address add {SWITCH}/24 dev switch""")
        self.callback(run, "ip", "link", "del", "switch")
        write("/etc/hb/hb.conf", "[Cluster]\nKey=/etc/hb/key\n" +
              (f"Members={engine}\n" if engine else "") + settings)
        write("/etc/hb/serf.json", json.dumps(SERF))
        if engine == "etcd":
            url = os.environ["ETCDCTL_ENDPOINTS"] = f"http://{SWITCH}:2379"
            self.callback(end, subprocess.Popen(
                ("etcd", "--data-dir=/run/etcd", f"--listen-client-urls={url}",
                 f"--advertise-client-urls={url}", "--heartbeat-interval=1000",
                 "--election-timeout=5000"), stderr=subprocess.DEVNULL))
            wait_for("etcd", lambda: "OK" in subprocess.getoutput("etcdctl put ready yes"))

    def add(self, name, number):
        host = Host(self, name, number)
        self.hosts.append(host)
        self.callback(end, host.disk)
        self.callback(lambda: host.kernel and host.crash())
        return host

    def remove(self, host, by):
        """As hb-ring(8) says"""
        by.run(f"serf event -coalesce=false hb-left {host.name}" if self.engine == "serf" else
               f"etcdctl put /hb/news/{host.name} left")


class Subscriber:
    """Keeps the last state of each peer of a monitor, as the manual says. It has no timer."""

    def __init__(self, monitor):
        self.monitor, self.states, self.changes = monitor, {}, []
        self.snapshot, self.offset = {}, 0

    def start(self):
        self.monitor.start("subscriber", "exec hbctl -j monitor 2> /dev/null")

    def stop(self):
        self.monitor.stop("subscriber")

    def take(self, event):
        if event["event"] == "snapshot":
            self.snapshot[event["peer"]] = event["state"]
        elif event["event"] == "sync":
            self.states, self.snapshot = self.snapshot, {}
        elif event["event"] == "state" and event["reason"] == "removed":
            self.states.pop(event["peer"], None)
            self.changes.append((event["peer"], "removed"))
        elif "state" in event:
            self.states[event["peer"]] = event["state"]
            self.changes.append((event["peer"], event["state"]))

    def read(self):
        with open(self.monitor.path("subscriber.log"), "rb") as file:
            file.seek(self.offset)
            for line in file:
                if line.endswith(b"\n"):
                    self.offset += len(line)
                    self.take(json.loads(line))
        return self.states

    def news(self):
        """The changes since the last call"""
        self.read()
        changes, self.changes = self.changes, []
        return changes

    def awaits(self, **states):
        """None is no peer."""
        try:
            wait_for(f"{states} on {self.monitor.name}",
                     lambda: states == {name: self.read().get(name) for name in states})
        except AssertionError:
            print(self.states, self.monitor.run("cat /var/lib/hb-ring.log || :")[-2000:])
            raise


main = functools.partial(nodes.main, fixture=lambda test, *_: test())
