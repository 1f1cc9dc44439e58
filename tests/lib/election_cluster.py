# SPDX-License-Identifier: GPL-2.0
#
# The election of hb-etcd(8) on three machines with systemd. web-1 and web-2 can lead, and web-3
# runs Debian's etcd. The machines share a tree of cgroups, so their slices are app1.slice and
# app2.slice. RELEASED names the installed programs of the last release, see
# tests/system/compat/programs.sh.

import base64
import collections
import contextlib
import json
import os
import re
import shutil
import signal
import time
import urllib.request

import machines
from cgroups import read
from machines import Machine, must, shell
from nodes import ROOT
from pages import blocks_of_section, election_recipe

KEY, ETCD, DATA = "/app/leader", "http://10.0.0.3:2379", "/var/lib/etcd/default"
RELEASED = os.environ.get("RELEASED")
# It notes each piece of work in the file that $WORK names, and needs a while to end.
PROGRAM = """#!/bin/bash
exec 9<> <(:)
trap '' HUP
trap 'left=${left:-${LINGER:-15}}' TERM
until [[ $left ]] && ((--left < 0)); do
    read -r now _ < /proc/uptime
    echo "$now $HOSTNAME $$ ${HB_LEASE:-0}" >> "$WORK"
    [[ ! $ELECT_PROGRAM_REPORTS ]] || ((turn++ % 20)) || systemd-notify WATCHDOG=1
    read -rt 0.1 -u 9
done
"""
NOISE = r"^[-+~{] ?|raft| [INW] \| |Deprecated"
Piece = collections.namedtuple("Piece", "time machine pid lease")


def now():
    return time.clock_gettime(time.CLOCK_BOOTTIME)


def until(condition, seconds):
    end = now() + seconds
    while not condition():
        if now() > end:
            return False
        time.sleep(0.25)
    return True


def need(what, condition, seconds=30):
    assert until(condition, seconds), f"{what} does not happen"


def block(start):
    return next(text for text in election_recipe() if text.lstrip().startswith(start))


def encode(text):
    return base64.b64encode(text.encode()).decode()


def install(path, text):
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
    os.chmod(path, 0o755)


class Work:
    """What the clients of a program get"""

    def __init__(self, path):
        self.path, self.pieces = path, []
        install(path, "")
        os.chmod(path, 0o666)
        self.offset = 0

    def since(self, began):
        with open(self.path, encoding="ascii") as file:
            file.seek(self.offset)
            self.pieces += [Piece(float(at), name, int(pid), int(lease))
                            for at, name, pid, lease in map(str.split, file.readlines())]
            self.offset = file.tell()
        first = len(self.pieces)
        while first and self.pieces[first - 1].time >= began:
            first -= 1
        return self.pieces[first:]

    def runs(self, began):
        """The first and the last piece of each run of the program, in the order of the starts"""
        found = {}
        for piece in self.since(began):
            found.setdefault(piece[1:], [piece, piece])[1] = piece
        return list(found.values())

    def latest(self):
        """The last piece, if exactly one program works now"""
        runs = self.runs(now() - 0.4)
        return runs[0][1] if len(runs) == 1 else None

    def overlap(self, began):
        """For how long a program has worked after the start of a later one"""
        runs = self.runs(began)
        return round(max((last.time - later.time + 0.01 for i, (_, last) in enumerate(runs)
                          for later, _ in runs[i + 1:] if last.time > later.time), default=0), 2)

    def idle(self, began):
        """The seconds in which no program has worked"""
        times = [began, *(piece.time for piece in self.since(began)), now()]
        return round(sum(b - a for a, b in zip(times, times[1:]) if b - a > 0.3), 1)


class Cluster:
    def __init__(self):
        machines.install("etcd.service")
        must(shell("mountpoint -q /sys/fs/cgroup || mount -t cgroup2 none /sys/fs/cgroup"))
        shutil.copy(f"{ROOT}/hbctl/examples/elect", "/usr/local/bin")
        install("/usr/local/bin/my-program", PROGRAM)
        self.machines = [Machine(number, f"web-{number}") for number in (1, 2, 3)]
        self.servers, self.witness = self.machines[:2], self.machines[2]
        self.leader, self.standby = self.servers
        self.work, self.units = Work("/opt/work"), "app"

    def close(self):
        for machine in self.machines:
            machine.close()

    def set_up(self):
        must(shell("rm -f /opt/key; hbctl key generate /opt/key"))
        self.witness.write("/etc/default/etcd", f"ETCD_LISTEN_CLIENT_URLS={ETCD}\n"
                           f"ETCD_ADVERTISE_CLIENT_URLS={ETCD}\nETCD_NAME=default\n"
                           "ETCD_LOG_PACKAGE_LEVELS=*=E\n")
        for machine in self.machines:
            machine.run("cp -p /opt/key /etc/hb; cd /etc/systemd/system; "
                        "mkdir app.service.d hb-etcd@.service.d")
            machine.write("/etc/hb/hb.conf", "[Cluster]\nKey=/etc/hb/key\n" + "".join(
                f"[Node {each.name}]\nAddress={each.address}\n" for each in self.machines) +
                block("[Service app]") +
                block("[Group app]").replace("app.slice", f"app{machine.number}.slice"))
            machine.write("/etc/hb/etcd-app.env", block("LEADER_KEY"))
        for server in self.servers:
            server.write("/etc/systemd/system/app.service", block("[Unit]"))
            server.write("/etc/systemd/system/app.service.d/machine.conf",
                         f"[Service]\nSlice=app{server.number}.slice\n"
                         f"Environment=WORK={self.work.path}\n")
            server.run("systemctl enable app")

    def drop_in(self, server, text, unit="app"):
        """It replaces the last one, and applies from the next start."""
        server.write(f"/etc/systemd/system/{unit}.service.d/test.conf", f"[Service]\n{text}\n")
        server.run("systemctl daemon-reload")

    def use_released_daemon(self, server):
        must(shell(f"cp -n {RELEASED}/usr/sbin/hb-etcd /usr/local/bin/old-hb-etcd"))
        self.drop_in(server, "ExecStart=\nExecStart=/usr/local/bin/old-hb-etcd %i ${LEADER_KEY}",
                     "hb-etcd@")

    def use_released_script(self, server):
        """With the unit of its own page"""
        page = read(f"{RELEASED}/source/hbctl/man/hb-etcd.8")
        unit = next(text for text in blocks_of_section(page, "LEADER ELECTION")
                    if text.startswith("[Unit]"))
        shutil.copy(f"{RELEASED}/source/hbctl/examples/elect", "/usr/local/bin/old-elect")
        os.chmod("/usr/local/bin/old-elect", 0o755)
        server.write("/etc/systemd/system/app.service", unit.replace("/elect", "/old-elect"))
        server.run("systemctl daemon-reload")

    def use_present_version(self, server):
        server.write("/etc/systemd/system/app.service", block("[Unit]"))
        self.drop_in(server, "", "hb-etcd@")
        server.run("systemctl stop app; systemctl restart hb-etcd@app app")

    def boot(self, machine):
        if not machine.kernel:
            machine.power_on()
        machine.run("systemctl start --no-block hb " +
                    ("etcd" if machine is self.witness else self.units))

    def start(self):
        for machine in reversed(self.machines):
            self.boot(machine)
        self.settle()

    def etcd(self, method, **request):
        """The reply, or None after an error"""
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        try:
            with opener.open(f"{ETCD}/v3/{method}", json.dumps(request).encode(), 3) as reply:
                return json.load(reply)
        except OSError:
            return None

    def key(self):
        pairs = self.etcd("kv/range", key=encode(KEY)).get("kvs")
        return base64.b64decode(pairs[0]["value"]).decode() if pairs else ""

    def delete_key(self):
        assert self.etcd("kv/deleterange", key=encode(KEY))

    def write_any_key(self):
        """Returns the revision."""
        return int(self.etcd("kv/put", key=encode("/other"))["header"]["revision"])

    def start_etcd(self):
        self.witness.run("systemctl start --no-block etcd")
        need("etcd", lambda: self.etcd("kv/range", key=encode(KEY)))

    def back_up(self):
        self.witness.run(f"etcdctl --endpoints {ETCD} snapshot save /var/lib/etcd/backup")

    def restore(self, empty=False):
        self.witness.run(f"systemctl stop etcd; rm -r {DATA}")
        if not empty:
            self.witness.run(f"etcdctl snapshot restore /var/lib/etcd/backup --data-dir {DATA}; "
                             f"chown -R etcd: {DATA}")
        self.start_etcd()

    def check(self, machine):
        """The level, and all that `hbctl check` says"""
        done = machine.attempt("hbctl check")
        return done.returncode, done.stdout

    def revision_to_pass(self):
        """The highest one that a check names, or 0"""
        said = "".join(self.check(server)[1] for server in self.servers if server.kernel)
        return max(map(int, re.findall(r"revision of etcd above (\d+)", said)), default=0)

    def cure(self):
        """Returns whether a check has asked for it."""
        revision = self.revision_to_pass()
        while self.write_any_key() <= revision:
            pass
        return bool(revision)

    def has_leader(self):
        piece = self.work.latest()
        if piece:
            self.leader, self.standby = self.servers[::1 if piece.machine == "web-1" else -1]
        return bool(piece)

    def is_settled(self):
        """The key has the number of a lease that the standby knows, and all checks are OK."""
        if not self.has_leader():
            return False
        pairs = (self.etcd("kv/range", key=encode(KEY)) or {}).get("kvs")
        return (pairs and re.search(rf"{self.leader.name} +up, holds lease "
                                    rf"{pairs[0]['mod_revision']}$",
                                    self.standby.attempt("hbctl group").stdout, re.M) and
                not any(self.check(machine)[0] for machine in self.machines))

    def settle(self):
        def is_done():
            time.sleep(1)
            return self.is_settled()
        need("a healthy election", is_done)

    def cgroup(self, server, unit="app"):
        folder = f"app{server.number}" if unit == "app" else f"system{server.number}"
        return f"/sys/fs/cgroup/{folder}.slice/{unit}.service"

    def signal_unit(self, server, number, unit="app"):
        for pid in read(f"{self.cgroup(server, unit)}/cgroup.procs").split():
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(pid), number)

    def freeze(self, server, how, frozen, unit="app"):
        """All processes of the unit stand still, by a `signal` or by the `freezer`."""
        path = self.cgroup(server, unit)
        if frozen:
            need("the unit", lambda: os.path.exists(path))
        elif not os.path.exists(path):
            return
        if how == "signal":
            self.signal_unit(server, signal.SIGSTOP if frozen else signal.SIGCONT, unit)
        else:
            must(shell(f"echo {frozen:d} > {path}/cgroup.freeze"))

    @contextlib.contextmanager
    def logs_on_failure(self):
        try:
            yield
        except Exception:
            for machine in self.machines:
                said = machine.attempt("hbctl check; hbctl group").stdout if machine.kernel else ""
                lines = [line for line in machine.log().splitlines() if not re.search(NOISE, line)]
                for line in [*lines[-25:], *said.splitlines()]:
                    print(f"# {machine.name}: {line[:200]}")
            print("#", *(f"{first.machine} {first.lease}: {first.time} to {last.time};"
                         for first, last in self.work.runs(now() - 100)), "now", now())
            raise


@contextlib.contextmanager
def cut_link(one, other):
    """Only these two machines lose each other."""
    one.run(f"ip route add blackhole {other.address}")
    other.run(f"ip route add blackhole {one.address}")
    try:
        yield
    finally:
        one.run(f"ip route del blackhole {other.address}")
        other.run(f"ip route del blackhole {one.address}")
