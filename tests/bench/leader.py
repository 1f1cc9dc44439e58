#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# How long does a program with Run have no leader? The control is `etcdctl lock` on the same
# machines at the same time. Each trial has new machines, and both programs begin on web-1, so they
# meet the same fault. Prints a JSON object for each trial. Fails if two programs of hb work at
# once, or if hb starts one too late.

import functools
import itertools
import json
import os
import random
import sys
import time
import urllib.request

# This folder has another nodes.py.
sys.path.insert(0, f"{os.path.dirname(os.path.abspath(__file__))}/../lib")
import run_cluster
import work_log
from machines import UNITS
from nodes import main
from run_cluster import Cluster, write
from work_log import Work, need, now, until

REPEATS, WATCH, STEP = int(os.environ.get("REPEATS", 2)), 120, 0.1
PEERS = ",".join(f"web-{n}=http://10.0.0.{n}:2380" for n in (1, 2, 3))
ETCD_UNIT = """[Service]
Slice=system.slice
EnvironmentFile=/etc/default/etcd
ExecStart=/usr/bin/etcd
"""
# etcdctl ends when its session does, and gives the lock back when the program has ended.
LOCK = """#!/bin/bash
trap '[[ $program ]] && kill $program && wait $program; kill $lock; wait; exit' TERM
coproc { exec etcdctl --endpoints 127.0.0.1:2379 lock --ttl 10 /app/lock; }
lock=$COPROC_PID
read -r _ <&"${COPROC[0]}" || exit
my-program & program=$!
wait -n $lock $program
kill $$
"""
LOCK_UNIT = """[Unit]
StartLimitIntervalSec=0
[Service]
Slice=system.slice
Environment=WORK=/opt/lock.work LINGER=0
ExecStart=/usr/local/bin/lock
KillMode=mixed
Restart=always
RestartSec=2
"""
APP = "Environment=WORK=/opt/hb.work LINGER=0\n"
WATCHDOG = "WatchdogSec=10\nNotifyAccess=all\nEnvironment=PROGRAM_REPORTS=1\n"
SITUATIONS = {}


def install():
    run_cluster.install()
    work_log.install("/usr/local/bin/my-program", work_log.PROGRAM)
    work_log.install("/usr/local/bin/lock", LOCK)
    write(f"{UNITS}/etcd.service", ETCD_UNIT)
    write(f"{UNITS}/lock.service", LOCK_UNIT)


def etcd(machine, method, **request):
    """The reply, or None after an error"""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with opener.open(f"http://{machine.address}:2379/v3/{method}",
                         json.dumps(request).encode(), 3) as reply:
            return json.load(reply)
    except OSError:
        return None


def overlap(work, began):
    """The seconds of work that programs have done after the start of a later one"""
    runs, late = [], 0
    for piece in work.since(began - 1):
        if piece.pid not in runs:
            runs.append(piece.pid)
        late += piece.pid != runs[-1]
    return round(late * STEP, 1)


class Trial(Cluster):
    def __init__(self, unit):
        super().__init__(unit=APP + unit)
        self.one, self.two, self.witness = self.all
        self.works = {tool: Work(f"/opt/{tool}.work") for tool in ("hb", "lock")}
        self.began, self.cut_off = now(), None
        for machine in self.all:
            url = f"http://{machine.address}"
            machine.write("/etc/default/etcd", "".join(f"ETCD_{line}\n" for line in (
                f"NAME={machine.name}", "DATA_DIR=/var/lib/etcd", "PRE_VOTE=true",
                "LOG_PACKAGE_LEVELS=*=C", f"INITIAL_CLUSTER={PEERS}",
                f"LISTEN_CLIENT_URLS={url}:2379,http://127.0.0.1:2379",
                f"ADVERTISE_CLIENT_URLS={url}:2379", f"LISTEN_PEER_URLS={url}:2380",
                f"INITIAL_ADVERTISE_PEER_URLS={url}:2380")))

    def on_all(self, command):
        for machine in self.all:
            machine.run(command)

    def lead(self, server):
        return all((piece := work.latest()) and piece.machine == server.name
                   for work in self.works.values())

    def spare_etcds_leader(self):
        """On the witness, it survives the faults of the servers, which is best for the lock."""
        need("etcd", lambda: all(etcd(each, "kv/range", key="eA==") for each in self.all))
        target = etcd(self.witness, "maintenance/status")["header"]["member_id"]
        for server in self.servers:
            etcd(server, "maintenance/transfer-leadership", targetID=target)
        need("its move", lambda: etcd(self.one, "maintenance/status")["leader"] == target)

    def prepare(self, dice):
        self.start()
        self.on_all("systemctl start etcd")
        self.spare_etcds_leader()
        self.one.run("systemctl start lock")
        need("two leaders on web-1", lambda: self.lead(self.one))
        self.two.run("systemctl start lock")
        # The fault comes at any moment between two renewals.
        time.sleep(dice.uniform(2, 5.4))
        self.began = now()

    def cut_the_leader(self):
        self.one.cut()
        self.cut_off = self.one.name

    def reboot_the_others(self):
        for machine in self.two, self.witness:
            machine.power_off()
        time.sleep(2)
        for machine in self.two, self.witness:
            machine.power_on()
        self.began = now()
        self.witness.run(f"systemctl start --no-block etcd {self.witness.unit}")
        self.two.run("systemctl start --no-block etcd hb lock")

    def restore(self):
        """The backup is from before a planned move to web-2."""
        for machine in self.all:
            machine.run("etcdctl --endpoints 127.0.0.1:2379 snapshot save /var/lib/backup")
        for _ in range(100):
            etcd(self.witness, "kv/put", key="eA==")
        self.one.run("hbctl move app; systemctl restart lock")
        need("the move", lambda: self.lead(self.two))
        time.sleep(2)
        self.began = now()
        self.on_all("systemctl kill -s KILL etcd; systemctl stop etcd")
        self.on_all(""". /etc/default/etcd; rm -r $ETCD_DATA_DIR
            etcdctl snapshot restore /var/lib/backup --name $ETCD_NAME --data-dir $ETCD_DATA_DIR \\
                --initial-cluster $ETCD_INITIAL_CLUSTER \\
                --initial-advertise-peer-urls $ETCD_INITIAL_ADVERTISE_PEER_URLS
            systemctl start etcd""")
        self.spare_etcds_leader()
        time.sleep(20)

    def await_leaders(self):
        time.sleep(1)
        until(lambda: all(work.latest() for work in self.works.values()),
              self.began + WATCH - now())

    def result(self, work):
        """The work of a machine that is cut off serves nobody."""
        times = [self.began, *(piece.time for piece in work.since(self.began)
                               if piece.machine != self.cut_off), now()]
        idle = sum(b - a for a, b in itertools.pairwise(times) if b - a > 3 * STEP)
        return {"idle": round(idle, 2) if work.latest() else None,
                "overlap": overlap(work, self.began)}


def situation(words, limit=None, unit=""):
    """@limit is the time in which hb has to start the unit."""
    def add(fault):
        SITUATIONS[fault.__name__] = words, limit, unit, fault
        return fault
    return add


@situation("the leader loses power", 2.5)
def power(c):
    c.one.power_off()


@situation("it is cut off", 2.5)
def cut(c):
    c.cut_the_leader()
    time.sleep(15)


@situation("blackout; it stays off", 8)
def blackout(c):
    c.one.power_off()
    c.reboot_the_others()


@situation("it is cut off, and the others reboot", 8)
def cut_and_reboot(c):
    c.cut_the_leader()
    c.reboot_the_others()
    time.sleep(15)


def freeze(c, *cgroups):
    """Until others lead. Whatever has survived then goes on."""
    for cgroup in cgroups:
        c.one.freeze(True, cgroup)
    c.await_leaders()
    for cgroup in cgroups:
        if os.path.exists(f"{run_cluster.CGROUPS}/{c.one.cgroup}/{cgroup}"):
            c.one.freeze(False, cgroup)


@situation("its unit is frozen; ``WatchdogSec=10``", unit=WATCHDOG)
def frozen_unit(c):
    freeze(c, "app.slice/app.service", "system.slice/lock.service")


@situation("the same with ``WatchdogSignal=KILL``", unit=WATCHDOG + "WatchdogSignal=KILL\n")
def killed_unit(c):
    frozen_unit(c)


@situation("all its processes are frozen")
def frozen_machine(c):
    freeze(c, "")


@situation("etcd stands still for 20 s")
def frozen_etcd(c):
    for on, seconds in (True, 20), (False, 0):
        for machine in c.all:
            machine.freeze(on, "system.slice/etcd.service")
        time.sleep(seconds)


@situation("etcd is restored")
def restore(c):
    c.restore()


@situation("then the leader loses power", 2.5)
def restore_and_power(c):
    c.restore()
    c.began = now()
    c.two.power_off()


@situation("the servers lose each other; then a stop")
def deaf_standby(c):
    for server, other in c.servers, c.servers[::-1]:
        server.run("nft 'table inet fault { chain c { type filter hook input priority 0; "
                   f"ip saddr {other.address} drop; }}; }}'")
    time.sleep(6)
    c.one.run("systemctl stop hb lock")


@situation("a new file, but not on the witness")
def old_witness(c):
    c.file += "LeaseTime=2s\n"
    for server in c.servers:
        server.copy_file()
        server.run("systemctl restart --no-block lock; hbctl apply")


@situation("maintenance of the leader")
def maintenance(c):
    c.one.run("systemctl stop --no-block lock; hbctl node maintenance")


def measure(name, *_):
    words, limit, unit, fault = SITUATIONS[name]
    for number in range(REPEATS):
        with Trial(unit) as c:
            c.prepare(random.Random(f"{name} {number}"))
            fault(c)
            c.await_leaders()
            time.sleep(5)
            c.await_leaders()
            results = {tool: c.result(work) for tool, work in c.works.items()}
            print(json.dumps({"what": "trial", "situation": words, "limit": limit,
                              "watched": WATCH, **results}), flush=True)
            own = results["hb"]
            assert own["idle"] is not None and not own["overlap"], own
            assert not limit or own["idle"] <= limit, own


tests_of_situations = {name: functools.partial(measure, name) for name in SITUATIONS}
sys.exit(main(globals(), install))
