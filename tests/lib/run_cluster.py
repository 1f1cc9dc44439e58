# SPDX-License-Identifier: GPL-2.0
#
# Documentation/leader.rst on three machines with systemd and D-Bus. The machines share a tree of
# cgroups, so each boot gets a branch of its own, and the fence has that branch in front.
#
# The judge is a lock on a file, which each program holds from its start until its last process is
# gone. So it finds an overlap of any length, and counts a frozen program as one that works.

import collections
import contextlib
import itertools
import os
import re
import shutil
import time

import machines
from cgroups import read
from machines import Machine, must, shell
from manager import CONFIG, FILES, SANITIZERS, SOCKET
from nodes import HBCTL, wait_for
from pages import blocks

JUDGE, CGROUPS = "/opt/judge", "/sys/fs/cgroup"
# Files in /etc/hb give it its habits. With KillMode=process, each restart of a unit leaves a child
# in its cgroup on purpose. The program ends that child, but never one on another machine.
PROGRAM = f"""#!/bin/bash
note() {{ echo "$EPOCHREALTIME $HOSTNAME $1" >> {JUDGE}/notes; }}
exec 8<> <(:) 9< {JUDGE}/lock
{{ read -r child < /run/child && read -r its < "/proc/$child/cgroup" &&
    [[ $its == "$(< /proc/$$/cgroup)" ]] &&
    kill -KILL "$child" && while [[ -e /proc/$child/fd/9 ]]; do read -rt 0.001 -u 8; done
}} 2> /dev/null
flock -n 9 || {{ note overlap; flock 9; }}
note start
[[ ! -e /etc/hb/exit ]] || exit "$(< /etc/hb/exit)"
[[ ! -e /etc/hb/fork ]] || {{ (trap '' TERM; read -ru 8) & echo $! > /run/child; }}
linger=0.01
[[ ! -e /etc/hb/linger ]] || linger=$(< /etc/hb/linger)
trap 'read -rt $linger -u 8; note stop; exit 0' TERM
while :; do read -ru 8; done
"""
TARGETS = {"multi-user": "", "reboot": "Requires=shutdown.target\nAfter=shutdown.target\n"}
OWN_SLICE = "A slice of your own"
NETWORKS = {"IPv4": "10.0.0.{0}", "IPv6": "fd00::{0}", "both": "10.0.0.{0} fd00::{0}"}
Note = collections.namedtuple("Note", "time name word")
boots = itertools.count(1)


def write(path, text):
    with open(path, "w", encoding="ascii") as file:
        file.write(text)


def until(condition, seconds):
    end = time.time() + seconds
    while not condition():
        if time.time() > end:
            return False
        time.sleep(0.1)
    return True


def says(server, command, code, *words):
    def said():
        answers.append(done := server.attempt(command))
        return done.returncode == code and all(word in done.stdout for word in words)
    answers = []
    assert until(said, 30), f"{command}: {answers[-1].returncode} {answers[-1].stdout}"


def leads(cluster, server, seconds=20):
    assert until(lambda: cluster.leader() is server, seconds), f"no program on {server.name}"


def install():
    machines.install()
    shutil.copy(f"{os.path.dirname(HBCTL)}/hb-check", "/usr/sbin")
    os.makedirs(JUDGE, exist_ok=True)
    if not os.path.exists(f"{CGROUPS}/cgroup.procs"):
        must(shell(f"mount -t cgroup2 none {CGROUPS}"))
    write(f"{JUDGE}/lock", "")
    write(f"{JUDGE}/bus", CONFIG)
    write("/usr/local/bin/my-program", PROGRAM)
    os.chmod("/usr/local/bin/my-program", 0o755)
    for name in "dbus.socket", "dbus.service":
        write(f"{machines.UNITS}/{name}", "[Unit]\nDefaultDependencies=no\n" +
              FILES[name].replace("/run/dbus/config", f"{JUDGE}/bus"))
    for name, text in TARGETS.items():
        write(f"{machines.UNITS}/{name}.target", f"[Unit]\nDefaultDependencies=no\n{text}")
    # The shipped unit of the witness needs a dynamic user, which only PID 1 can make.
    write(f"{machines.UNITS}/hb-witness@.service",
          "[Service]\nType=notify\nExecStart=/usr/sbin/hb-witness %i\n")
    # A user's manager would put them all into app.slice.
    for name in "dbus", "hb", "hb-":
        os.makedirs(f"{machines.UNITS}/{name}.service.d", exist_ok=True)
        write(f"{machines.UNITS}/{name}.service.d/slice.conf", "[Service]\nSlice=system.slice\n")
    # These would mount a new /proc, see Server.power_on().
    write(f"{machines.UNITS}/hb.service.d/proc.conf",
          "[Service]\nProtectKernelTunables=no\nProtectControlGroups=no\n")
    write(f"{machines.UNITS}/hb-.service.d/sanitizers.conf", SANITIZERS)
    must(shell(f"rm -f {JUDGE}/key; hbctl key generate {JUDGE}/key"))


class Server(Machine):
    SET_UP = f"""mount -t tmpfs none /var/lib; mkdir /var/lib/hb /etc/systemd/hb-guards
        cp {machines.UNITS}/hb-check@.service /etc/systemd/system"""
    SLICE = ""

    def __init__(self, cluster, number, witness):
        self.cluster, self.witness, self.cgroup = cluster, witness, None
        self.unit = f"hb-witness@web-{number}" if witness else "hb"
        super().__init__(number, f"web-{number}")

    def power_on(self):
        self.cgroup = f"{self.name}.{self.disk.pid}.{next(boots)}"
        # hbctl leaves systemd alone unless PID 1 is in its network.
        self.BOOT = f"""mkdir /run/dbus {CGROUPS}/{self.cgroup}
            ip address add fd00::{self.number}/64 dev eth0 nodad
            mount --bind /proc/$KERNEL/net /proc/1/net
            echo $$ > {CGROUPS}/{self.cgroup}/cgroup.procs
            export DBUS_SESSION_BUS_ADDRESS=unix:path={SOCKET}"""
        self.copy_file()
        super().power_on()
        if not self.witness:
            self.run("""systemctl start dbus.socket dbus.service
                until busctl status org.freedesktop.systemd1 &> /dev/null; do sleep 0.05; done""")

    def text(self):
        return self.cluster.file.replace("Fence=cgroup ", f"Fence=cgroup {self.cgroup}/")

    def copy_file(self):
        shutil.copy(f"{JUDGE}/key", f"{self.root}/etc/hb/key")
        self.write("/etc/hb/hb.conf", self.text())

    def network(self):
        """The words that run a program of the guest in the network of this machine"""
        return "nsenter", "-t", str(self.kernel.pid), "-n"

    def start(self):
        self.run(f"systemctl start {self.unit}")

    def boot(self):
        self.power_on()
        self.start()

    def power_off(self):
        """Its kernel lives on until the namespace is gone, but nobody hears it."""
        must(shell(f"""ip link del port{self.number}
            echo 1 > {CGROUPS}/{self.cgroup}/cgroup.kill"""))
        must(shell("umount -l /sys /proc/1/net", "nsenter", "-t", str(self.disk.pid), "-m"))
        self.kernel.kill()
        self.kernel.wait()
        self.kernel = None

    def shut_down(self):
        self.run("systemctl start --job-mode=replace-irreversibly reboot.target")
        self.power_off()

    def cut(self, off=True):
        """The switch drops its packets, but its card keeps the carrier."""
        must(shell(f"bridge link set dev port{self.number} state {0 if off else 3}"))

    def freeze(self, on=True, below=""):
        """A unit that restarts has no cgroup for a moment."""
        with contextlib.suppress(FileNotFoundError):
            write(f"{CGROUPS}/{self.cgroup}/{below}/cgroup.freeze", str(int(on)))

    def works(self):
        with contextlib.suppress(OSError):
            return "populated 1" in read(
                f"{CGROUPS}/{self.cgroup}/{self.cluster.slice}/cgroup.events")
        return False

    def habit(self, name, value=""):
        if value is None:
            os.unlink(f"{self.root}/etc/hb/{name}")
        else:
            self.write(f"/etc/hb/{name}", str(value))

    def set_unit(self, more=""):
        self.write("/etc/systemd/system/app.service", blocks("leader", OWN_SLICE)[0] + more)
        self.run("systemctl daemon-reload")

    def check(self):
        done = self.attempt("hbctl check")
        return done.returncode, done.stdout


class Cluster:
    """@group and @unit are lines beyond those of the guide."""

    group, unit, slice = "app", "app.service", "app.slice"

    def __init__(self, candidates=2, group="", unit="", network="IPv4"):
        self.begin(network)
        # The third node is web-3 here. Without Nodes, all three are members.
        section = blocks("leader", OWN_SLICE)[1].split("\n\n")[0]
        self.file += section.replace("Nodes=web-1 web-2 witness\n", "") + "\n" + group
        if candidates == 3:
            self.file = self.file.replace("web-1 web-2", "web-1 web-2 web-3")
        self.all = [Server(self, n, n > candidates) for n in (1, 2, 3)]
        self.servers = self.all[:candidates]
        for server in self.servers:
            server.set_unit(unit)
            server.run("systemctl enable -q hb hb-units")

    def begin(self, network="IPv4"):
        write(f"{JUDGE}/notes", "")
        self.file = "[Cluster]\nKey=/etc/hb/key\n" + "".join(
            f"[Node web-{n}]\nAddress={NETWORKS[network].format(n)}\n" for n in (1, 2, 3))

    def apply(self, *servers):
        """Give the file to these servers, or to all machines, beginning with the leader."""
        for machine in servers or sorted(self.all, key=lambda each: each is not self.leader()):
            machine.copy_file()
            machine.run(f"systemctl restart {machine.unit}" if machine.witness else "hbctl apply")

    def start(self):
        for machine in self.all:
            machine.start()
        return self.servers

    def __enter__(self):
        return self

    def __exit__(self, kind, *_):
        if kind or self.notes("overlap"):
            self.explain()
        for machine in self.all:
            machine.close()
        assert kind or not self.notes("overlap"), "two programs have worked at once"

    def explain(self):
        said = [" ".join(map(str, note)) for note in self.notes()[-20:]]
        for machine in self.all:
            said += [f"--- {machine.name}", *machine.log().splitlines()[-20:]]
            if machine.kernel and not machine.witness:
                said += machine.attempt("hbctl group; hbctl events | tail").stdout.splitlines()
        print("#", "\n# ".join(said))

    @staticmethod
    def notes(word=None, since=0):
        found = [line.split() for line in read(f"{JUDGE}/notes").splitlines()]
        return [Note(float(at), name, said) for at, name, said in found
                if word in (None, said) and float(at) >= since]

    def story(self, since):
        return [f"{note.name} {note.word}" for note in self.notes(since=since)]

    def leader(self):
        """The server whose program has started, and works"""
        last = self.notes()[-1:]
        return next((server for server in self.servers if last and server.works() and
                     last[0][1:] == (server.name, "start")), None)

    def settle(self):
        """Wait until a program works, and a standby is ready."""
        wait_for("a leader with a standby", lambda: (leader := self.leader()) and re.search(
            r"is on web-., and web-. would take over", leader.run("hbctl group")))
        return self.leader()

    def start_after(self, began):
        wait_for("a new start", lambda: self.notes("start", began))
        return self.notes("start", began)[0]
