#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# Old and new nodes in one cluster. n1 is the release, and n2 is this tree. n3 and n4 are in the
# middle of an upgrade or a downgrade: n3 has the new programs with the old module, and n4 the old
# programs with the new module. Each test runs in both directions.

import contextlib
import json
import os
import signal
import socket
import subprocess
import time
from pathlib import Path

from machines import (
    CONF, KEY, RUN, SWITCH, Machine, Program, configure, content, ip, load, network, run,
    start_client, wait_for,
)
from results import BUILDS, check, report_tests

CGROUP = Path("/sys/fs/cgroup/db.slice")
GROUP = "[Group db]\nFence=cgroup db.slice"
FLOATING = "10.0.0.100"
LEADER = "/service/db/leader"


@contextlib.contextmanager
def four():
    with network() as stack:
        yield [Machine(stack, 1, "old", twin=True), Machine(stack, 2, "new"),
               Machine(stack, 3, "new", twin=True), Machine(stack, 4, "old")]


def both_ways(first, second):
    return (first, second), (second, first)


def settle(machines):
    for machine in machines:
        wait_for(f"the group at {machine.name}", lambda one=machine:
                 one.json("group")[0]["present"] == len(machines))


def test_heartbeats():
    with four() as machines:
        configure(machines)
        for one, other in both_ways(*machines[:2]):
            def seen(one=one, other=other):
                return other.json(f"peer show {one.name}")[0]
            one.hbctl("service add pg state frozen")
            other.hbctl(f"service wait {one.name}:pg state frozen --timeout 30s")
            one.hbctl(f"peer set {other.name} interval 150ms multiplier 7")
            wait_for("the timing", lambda: seen()["paths"][0]["remote_multiplier"] == 7)
            check("interval", seen()["paths"][0]["remote_interval_us"], 150000)
            one.hbctl("node maintenance for 1h")
            wait_for("the maintenance", lambda: seen().get("remote_maintenance"))
            one.hbctl("node maintenance end")
            wait_for("its end", lambda: not seen().get("remote_maintenance"))
            with one.cut_off():
                other.wait(f"down {one.name}")
            other.wait("up all")
            for words, reason in ("leave", "leave"), ("leave reboot", "reboot"):
                one.wait("up all")
                one.hbctl(words)
                other.wait(f"left {one.name}")
                check("reason", seen()["reason"], reason)
                one.hbctl("peer enable all")
                other.wait("up all")


def test_workers():
    """A new monitor with Address=any finds workers with the old module: at first, at their new
    addresses, and after its own restart. The old hbctl of n1 keeps a file with fixed addresses."""
    def all_return(prefix):
        start = time.monotonic()
        want = [("up", prefix + worker.name[1:]) for worker in (old, mixed)]
        wait_for(want, lambda: want == sorted(
            (path["state"], path.get("addr", "")) for path in monitor.json("path show")))
        took = time.monotonic() - start
        assert took < 0.5 + 0.1 + 2, f"{want} took {took:.1f}s"
        for worker in old, mixed:
            worker.wait("up n2")

    with four() as (old, monitor, mixed, _):
        configure([old, monitor])
        monitor.hbctl("node del")
        CONF.write_text(f"[Cluster]\nKey={KEY}\nInterval=100ms\nMultiplier=5\n"
                        "[Node n1]\nAddress=any\n[Node n3]\nAddress=any\n"
                        "[Node n2]\nAddress=10.0.0.2\nReportAbsent=yes\n")
        mixed.stack.callback(socket.sethostname, socket.gethostname())
        for machine in mixed, monitor:
            socket.sethostname(machine.name)
            machine.hbctl(f"apply {CONF}")
        all_return("10.0.0.")
        for worker in old, mixed:
            ip("addr flush dev eth0", f"addr add 10.0.0.1{worker.name[1:]}/24 dev eth0",
               space=worker.name)
        all_return("10.0.0.1")
        with monitor.cut_off():
            monitor.hbctl("node del")
            time.sleep(70)
        monitor.hbctl(f"apply {CONF}")
        all_return("10.0.0.1")


def application(stack):
    """A process for the fence"""
    process = subprocess.Popen(("sleep", "1000"))
    stack.callback(process.wait)
    stack.callback(process.kill)
    (CGROUP / "cgroup.procs").write_text(str(process.pid))
    return process


def test_leases():
    """The quorum is 3 of 4, so each lease and each takeover needs the votes of both modules."""
    with four() as machines:
        configure(machines, sections=GROUP)
        for number, (holder, other) in enumerate(both_ways(*machines[:2]), 41):
            settle(machines)
            process = application(holder.stack)
            wait_for("the lease", lambda one=holder, lease=number:
                     not one.call("hbctl", "lease", "db", "request", lease)[0])
            wait_for("the news of the lease", lambda one=other, lease=number: lease in [
                member.get("lease") for member in one.json("group")[0]["member"]])
            since = other.json("events")[-1]["seq"] + 1
            with holder.cut_off():
                other.wait(f"takeover {holder.name}")
                check("the application at the takeover", process.poll(), -signal.SIGKILL)
            takeover, = (event for event in other.json(f"events since {since}")
                         if event["event"] == "takeover")
            check("the takeover", (takeover["lease"], takeover["votes"]), (number, 3))
            holder.hbctl("lease db release")


def test_leader_key():
    """hb-etcd of one version removes the key of a leader that runs the other version."""
    with four() as machines:
        start_etcd(machines[0].stack)
        configure(machines, sections=GROUP)
        for leader, other in both_ways(*machines[2:]):
            settle(machines)
            application(leader.stack)
            ttl = etcdctl("lease", "grant", "100000").split()[1]
            etcdctl("put", "--lease", ttl, LEADER, leader.name)
            leading, following = (one.start("hb-etcd", "db", LEADER) for one in (leader, other))
            leading.wait("this node leads, with lease")
            revision = json.loads(etcdctl("get", "-w", "json", LEADER))["kvs"][0]["mod_revision"]
            wait_for("the news of the lease", lambda one=other, lease=revision: lease in [
                member.get("lease") for member in one.json("group")[0]["member"]])
            with leader.cut_off():
                following.wait(f"{leader.name} is fenced, and lease {revision} has ended")
                check("the key", etcdctl("get", LEADER), "")
                leading.end()
                following.end()
            leader.hbctl("lease db release")


def test_ring():
    """Each hb-ring finds the members and the news of the others in etcd, and each hbctl reads
    the roster of both versions."""
    def all_know(state, some):
        want = {one.name: state if one in some else "up" for one in machines}
        for one in set(machines) - set(some):
            wait_for(f"{want} at {one.name}", lambda one=one: want == {
                line.split()[0]: line.split()[2]
                for line in content(Path(one.env["HB_MEMBERS"])).splitlines()[1:]})
            # A node that returns hears of its own death only now, until its observers correct it.
            for version in "old", "new":
                wait_for(f"{want} from {version} hbctl at {one.name}",
                         lambda one=one, version=version: want == {
                             node["name"]: node["state"] for node in one.json("members", version)})

    with four() as machines:
        start_etcd(machines[0].stack)
        CONF.write_text(f"[Cluster]\nKey={KEY}\nWatch=ring 4\nMembers=etcd\n"
                        "Interval=300ms\nMultiplier=3\n")
        for machine in machines:
            machine.start("hb-ring", CONF)
        all_know("up", [])
        for machine in machines:
            wait_for("the ring", lambda one=machine:
                     [peer["state"] for peer in one.json("peer show")] == ["up"] * 3)
        for dead in machines[:2]:
            with dead.cut_off():
                all_know("down", [dead])
            all_know("up", [])
        check("folders", {key.rpartition("/")[0] for key in
                          etcdctl("get", "--prefix", "--keys-only", "/").split()} - {"/hb/weak"},
              {"/hb/members", "/hb/news"})


def holders_among(machines):
    return [one for one in machines if FLOATING in subprocess.check_output(
        ("ip", "-n", one.name, "addr"), text=True)]


def test_address():
    """The quorum is 3 of 4, so each holder needs both modules. No check complains of the other
    version."""
    def holders():
        return holders_among(machines)

    def is_on(holder):
        wait_for(f"the address on {holder.name}", lambda: holders() == [holder])
        subprocess.check_output(("ping", "-c", "1", "-W", "5", FLOATING))

    with four() as machines:
        old, new, witness, _ = machines
        configure(machines, sections=f"[Group web]\nAddress={FLOATING}/24\nHolders=n1 n2")
        for holder, other in both_ways(old, new):
            new.hbctl("ok-to-stop --timeout 30s")
            wait_for("the move", lambda one=holder:
                     not one.call("hbctl", "move", "web", one.name)[0])
            is_on(holder)
            for machine in machines:
                wait_for(f"OK at {machine.name}", lambda one=machine:
                         not one.call("hbctl", "check")[0])
            with holder.cut_off():
                is_on(other)
        new.hbctl("ok-to-stop --timeout 30s")
        wait_for("the move", lambda: not new.call("hbctl", "move", "web", new.name)[0])
        new.hbctl("ok-to-stop --claim")
        is_on(old)
        check("after a claim", old.call("hbctl", "ok-to-stop")[0], 3)
        with old.cut_off():
            is_on(new)
        is_on(old)
        new.hbctl("node maintenance end")
        wait_for("the move", lambda: not new.call("hbctl", "move", "web", new.name)[0])
        new.hbctl("node yield")
        is_on(old)
        new.hbctl("node yield end")
        with witness.cut_off():
            new.wait(f"down {witness.name}")
        new.wait("up all")
        new.hbctl("ok-to-stop --timeout 30s")


def test_node_by_node():
    """The steps of the manual take a cluster to this tree and back, and its client loses no ping.
    The machines share the released module, so "node del" stands for its unloading."""
    def replace(machine, version):
        machine.version = version
        machine.hbctl("ok-to-stop --claim --timeout 30s")
        machine.hbctl("node del")
        machine.use_module(twin=version == "old")
        machine.hbctl(f"apply {CONF}")
        for each in machines:
            wait_for(f"OK at {each.name}", lambda one=each: not one.call("hbctl", "check")[0])

    with network() as stack:
        machines = n1, n2, n3 = [Machine(stack, number, "old", twin=True) for number in (1, 2, 3)]
        configure(machines, sections=f"[Group site]\nAddress={FLOATING}/24\nHolders=n1 n2")
        n3.hbctl("ok-to-stop --timeout 30s")
        wait_for("the move", lambda: not n1.call("hbctl", "move", "site", "n1")[0])
        tally = start_client(stack)
        tally(1)
        for machine, version, card in ((n3, "new", 1), (n2, "new", 1), (n1, "new", 2),
                                       (n3, "old", 2), (n1, "old", 2), (n2, "old", 1)):
            replace(machine, version)
            check(f"the outage, two holders, and the holder with a {version} {machine.name}",
                  tally(1), (0, 0, card))


def test_deaf_holder():
    """A holder that hears nothing gives way, whichever member has the old module."""
    for versions in ("old", "new", "new"), ("new", "old", "new"), ("new", "new", "old"):
        with network() as stack:
            machines = [Machine(stack, number, version, twin=version == "old")
                        for number, version in enumerate(versions, 1)]
            configure(machines, sections=f"[Group web]\nAddress={FLOATING}/24\nHolders=n1 n2")
            machines[2].hbctl("ok-to-stop --timeout 30s")
            wait_for("the move", lambda one=machines[0]:
                     not one.call("hbctl", "move", "web", "n1")[0])
            with machines[0].deaf():
                wait_for("the address on n2", lambda one=machines[1]: holders_among([one]))
                check("the holders", holders_among(machines), [machines[1]])


def test_pair():
    """Both hold, and meet without heartbeats. One gives way, whichever version is preferred."""
    def holders():
        return holders_among(machines)

    for order in "n1 n2", "n2 n1":
        with network() as stack:
            machines = [Machine(stack, 1, "old", twin=True), Machine(stack, 2, "new")]
            configure(machines, sections=f"[Group web]\nAddress={FLOATING}/24\nHolders={order}\n"
                      "AllowSplitBrain=yes")
            wait_for("a holder", holders)
            with machines[1].cut_off():
                wait_for("two holders", lambda: len(holders()) == 2)
                machines[0].hbctl("peer set n2 auth none")
            wait_for("one holder", lambda: len(holders()) == 1)
            holder, = holders()
            for _ in range(12):
                time.sleep(1)
                check("the holders", holders(), [holder])
            with holder.cut_off():
                time.sleep(5)
                check("the holders after its cut", holders(), machines)


def test_direct_link():
    """The clients' switch fails. That demotes both machines of a mixed pair, so the address must
    not move."""
    with network() as stack:
        machines = [Machine(stack, 1, "old", twin=True), Machine(stack, 2, "new")]
        ip("link add eth1 type veth peer name eth1 netns n2", space="n1")
        for one in machines:
            ip(f"addr add 10.1.0.{one.name[1:]}/24 dev eth1", "link set eth1 up",
               f"route add default via {SWITCH}", space=one.name)
        configure(machines, sections=f"[Group web]\nAddress={FLOATING}/24\nAllowSplitBrain=yes",
                  networks=2)
        for holder in machines:
            wait_for("the move", lambda one=holder:
                     not one.call("hbctl", "move", "web", one.name)[0])
            with machines[0].cut_off(), machines[1].cut_off():
                time.sleep(4)
                check("the holders", holders_among(machines), [holder])
                for one in machines:
                    check(f"the neighbours, as {one.name} knows them", [
                        member.get("neighbours") for member in one.json("group")[0]["member"]],
                        ["silent"] * 2)


def test_firewall_and_force():
    """The old module gives way to a forced node, and takes over from one behind a firewall."""
    def stays_with(holder, seconds):
        def holders():
            return [one for one in (old, new) if FLOATING in subprocess.check_output(
                ("ip", "-n", one.name, "addr"), text=True)]
        wait_for(f"the move to {holder.name}", lambda: holders() == [holder])
        for _ in range(seconds):
            time.sleep(1)
            check("the holders", holders(), [holder])

    with network() as stack:
        old, new = Machine(stack, 1, "old", twin=True), Machine(stack, 2, "new")
        configure([old, new], sections=f"[Group web]\nAddress={FLOATING}/24\nAllowSplitBrain=yes")
        stays_with(old, 1)
        old.hbctl("peer set n2 auth none")
        time.sleep(5)
        new.hbctl("move web n2 --force")
        stays_with(new, 12)
        run("nsenter", "--net=/run/netns/n2", "nft",
            "table inet own { chain c { type filter hook output priority 0; drop; }; }")
        stays_with(old, 5)
        run("nsenter", "--net=/run/netns/n2", "nft", "delete table inet own")
        stays_with(old, 5)


def etcdctl(*words):
    done = subprocess.run(("etcdctl", f"--endpoints={SWITCH}:2379", *words), check=False,
                          capture_output=True, text=True)
    return done.stdout


def start_etcd(stack):
    url = f"http://{SWITCH}:2379"
    etcd = Program(("etcd", "--data-dir", RUN / "etcd", "--listen-client-urls", url,
                    "--advertise-client-urls", url, "--listen-peer-urls", "http://127.0.0.1:2380"),
                   os.environ)
    stack.callback(etcd.end)
    etcd.wait("serving insecure client requests")


load("new")
run("insmod", BUILDS / "old/ho.ko")
run("mount", "-t", "cgroup2", "none", CGROUP.parent)
CGROUP.mkdir()
report_tests(globals())
