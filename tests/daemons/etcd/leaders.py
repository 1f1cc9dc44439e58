#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The election of hb-etcd(8), with Debian's etcd. n1 and n2 can lead, and n3 runs etcd.

import json
import os
import signal
import sys
import tempfile
import time

import leases
import nodes
from cgroups import read
from etcd_cluster import ETCD, cluster, etcdctl, holds
from nodes import check, run, wait_for
from pages import election_recipe


def test_election(fleet):
    """Each line of work has a number that is as high as all numbers before."""
    _, conf, env, service, _, healthy, *_ = election_recipe()
    script = read(f"{nodes.ROOT}/hbctl/examples/elect")
    work = f"{fleet.folder}/work"
    run("touch", work)
    # hb-etcd looks at the key between any two requests of the script.
    script = 'etcdctl() { sleep 0.6; command etcdctl "$@"; }\n' + script

    def next_leader(last):
        wait_for("a leader", lambda: int(("0 " + read(work)).split()[-1]) > last)
        name, number = read(work).split()[-2:]
        return int(name[1:]), int(number)

    def serve(node):
        folder = tempfile.mkdtemp(dir=fleet.folder) if "RuntimeDirectory=" in service else ""
        elect = ("env", f"RUNTIME_DIRECTORY={folder}", "bash", "-c", script, "elect")
        return start(node, *elect, "app", "sh", "-c",
                     f"while sleep 0.2; do echo {node.name} $HB_LEASE >> {work}; done", fenced=True,
                     post=elect if "ExecStopPost=/usr/local/bin/elect\n" in service else ())

    with cluster(fleet, conf, env) as start:
        units = list(map(serve, fleet.nodes[:2]))
        leader, number = next_leader(0)
        line = healthy.splitlines()[0].replace("3", str(number)).replace("web-1", f"n{leader}")
        wait_for(f"'{line}'", lambda: line in fleet.nodes[2].hbctl("group")[1])
        for _ in range(2):
            time.sleep(2)
            with fleet.cut_off(leader):
                leader, number = next_leader(number)
        # The other node knows a lease that hb-etcd then gives up. The key must stay.
        time.sleep(2)
        node = fleet.nodes[leader - 1]
        with node.daemon.power:
            fleet.nodes[2 - leader].hbctl("peer", "set", node.name, "auth", "none")
            node.daemon.process.terminate()
            wait_for("the release", lambda: not holds(node))
            with fleet.cut_off(leader):
                check("takeover",
                      fleet.nodes[2 - leader].hbctl("wait", "takeover", node.name)[0], 0)
                time.sleep(2)
            assert node.name in etcdctl(fleet, "get", "/app/leader").stdout
            fleet.nodes[2 - leader].hbctl("peer", "set", node.name, "auth", "node-key")
        wait_for("a new lease", lambda: holds(node))
        number = leases.group(node)["lease"]
        # Nobody can take over, so the leader removes its own key.
        fleet.nodes[2].hbctl("leave")
        with fleet.cut(lambda a, b: {a, b} == {1, 2}):
            wait_for("the key", lambda: f"n{leader} is fenced, and lease {number} " in
                     read(units[leader - 1].log))
        fleet.nodes[2].hbctl("peer", "enable", "all")
        leader, number = next_leader(number)
        # The program outlasts TimeoutStopSec.
        with units[leader - 1].power:
            os.killpg(units[leader - 1].process.pid, signal.SIGKILL)
            next_leader(number)
    numbers = [int(word) for word in read(work).split()[1::2]]
    check("the order", numbers, sorted(numbers))


def test_a_program_outside_the_fence(fleet):
    """Another process keeps the cgroup busy. No systemd runs here, so the test obeys systemctl."""
    _, conf, env, *_ = election_recipe()
    leader, told = fleet.nodes[0], f"{fleet.folder}/told"
    script = f'systemctl() {{ echo "$@" > {told}; }}\n' + read(f"{nodes.ROOT}/hbctl/examples/elect")
    elect = ("env", f"RUNTIME_DIRECTORY={tempfile.mkdtemp(dir=fleet.folder)}", "bash", "-c", script,
             "elect", "app", "sleep", "1d")

    def move(cgroup, word):
        run("sh", "-c", f"echo {unit.process.pid} > /sys/fs/cgroup/{cgroup}/cgroup.procs")
        wait_for(word, lambda: read(told).split() == [word, "hb-etcd@app"])

    run("touch", told)
    with cluster(fleet, conf, env) as start:
        start(leader, "sleep", "1d", fenced=True)
        unit = start(leader, *elect)
        wait_for("the refusal", lambda: "compare its Slice=" in read(unit.log))
        unit.close()
        check("the key", etcdctl(fleet, "get", "/app/leader").stdout, "")
        unit = start(leader, *elect, fenced=True)
        wait_for("the lease", lambda: holds(leader))
        time.sleep(3)
        check("systemctl", read(told), "")
        move("", "stop")
        with leader.daemon.power:
            leader.daemon.process.terminate()
            wait_for("the release", lambda: not holds(leader))
            assert "n1" in etcdctl(fleet, "get", "/app/leader").stdout
            move("n1.slice", "start")
        wait_for("the next lease", lambda: holds(leader))


def test_dry_run(fleet):
    """The leader keeps its key, and gets a new lease for the next report."""
    _, conf, env, *_ = election_recipe()
    leader = fleet.nodes[0]
    with cluster(fleet, conf + "DryRun=yes", env) as start:
        start(leader, "sleep", "1d", fenced=True)
        etcdctl(fleet, "put", "/app/leader", "n1")
        wait_for("the lease", lambda: holds(leader))
        with fleet.cut_off(1):
            wait_for("its end", lambda: not holds(leader))
        wait_for("the next lease", lambda: holds(leader))
        leader.do("lease-new", {"name": "app", "lease": 1000})
        wait_for("a warning", lambda: "etcd is older" in read(leader.daemon.log))


def test_a_bare_majority_is_enough(fleet):
    """Unlike Patroni, this leader gets and keeps a lease that nobody could take over."""
    _, conf, env, *_ = election_recipe()
    leader = fleet.nodes[0]
    with cluster(fleet, conf, env) as start, fleet.cut_off(2):
        time.sleep(12)
        start(leader, "sleep", "1d", fenced=True)
        etcdctl(fleet, "put", "/app/leader", "n1")
        wait_for("the lease", lambda: holds(leader))
        number = leases.group(leader)["lease"]
        time.sleep(12)
        check("the lease", (holds(leader), leases.group(leader)["lease"]), (True, number))


def test_the_lease_follows_the_key(fleet):
    """The lease has the revision of the key. The key keeps its TTL."""
    def key():
        return json.loads(etcdctl(fleet, "get", "-w", "json", "/app/leader").stdout)["kvs"][0]
    _, conf, env, *_ = election_recipe()
    leader, number = fleet.nodes[0], 0
    with cluster(fleet, conf, env) as start:
        start(leader, "sleep", "1d", fenced=True)
        ttl = etcdctl(fleet, "lease", "grant", "1000").stdout.split()[1]
        for _ in range(2):
            etcdctl(fleet, "put", "--lease", ttl, "/app/leader", "n1")
            wait_for("a new lease", lambda number=number:
                     holds(leader) and leases.group(leader)["lease"] > number)
            number = leases.group(leader)["lease"]
            time.sleep(2)
            check("the key", (key()["mod_revision"], key().get("lease")), (number, int(ttl, 16)))
        etcdctl(fleet, "put", "/app/leader", "n3")
        wait_for("the release", lambda: leases.group(leader)["lease-state"] == "none")


def test_a_late_takeover_spares_a_new_leader(fleet):
    """hb-etcd starts on n3 when the fenced node leads again. etcd wants TLS and a password."""
    _, conf, env, *_ = election_recipe()
    leader, _, late = fleet.nodes
    cert, key = f"{fleet.folder}/cert", f"{fleet.folder}/key"
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
        "-subj", "/O=hb", "-addext", "subjectAltName=IP:10.0.0.3", "-out", cert, "-keyout", key)
    with cluster(fleet, conf, env, "--listen-client-urls", f"{ETCD},https://10.0.0.3:443",
                 "--cert-file", cert, "--key-file", key, "--trusted-ca-file", cert) as start:
        etcdctl(fleet, "put", "/app/leader", "n1")
        time.sleep(3)
        check("a lease for an empty cgroup", holds(leader), False)
        start(leader, "sleep", "1d", fenced=True)
        wait_for("the lease", lambda: holds(leader))
        time.sleep(1)
        with fleet.cut_off(1):
            wait_for("the takeover", lambda: not etcdctl(fleet, "get", "/app/leader").stdout)
            for command in ("put /app/leader n1", "user add root:x", "user grant-role root root",
                            "auth enable"):
                etcdctl(fleet, *command.split())
            unit = start(late, "env", "ETCDCTL_USER=root:x", f"ETCDCTL_CACERT={cert}",
                         f"ETCDCTL_CERT={cert}", f"ETCDCTL_KEY={key}",
                         "ETCDCTL_ENDPOINTS=10.0.0.3:1,10.0.0.3:443/", "hb-etcd", "app",
                         "/app/leader")
            wait_for("etcd", lambda: "443/ answers" in read(unit.log))
            assert "n1" in etcdctl(fleet, "--user", "root:x", "get", "/app/leader").stdout
            wait_for("the first endpoint again", lambda: read(unit.log).count("0.3:1:") > 1)


def test_the_fence_stays_if_the_key_cannot_change(fleet):
    _, conf, env, *_ = election_recipe()
    leader = fleet.nodes[0]
    with cluster(fleet, conf, env) as start:
        start(leader, "sleep", "1d", fenced=True)
        etcdctl(fleet, "put", "/app/leader", "n1")
        wait_for("the lease", lambda: holds(leader))
        leader.daemon.close()
        for command in ("user add root:x", "user add r:x", "role add r", "user grant-role r r",
                        "role grant-permission r read /app/leader", "user grant-role root root",
                        "auth enable"):
            etcdctl(fleet, *command.split())
        unit = start(leader, "env", "ETCDCTL_USER=r:x", "timeout", "5", "hb-etcd", "app",
                     "/app/leader")
        wait_for("its end", lambda: "stays armed" in read(unit.log) or not holds(leader))
        check("the lease", holds(leader), True)


def test_the_group_changes_in_any_order(fleet):
    """The leader works on, and its key no longer matches the lease that it gave back."""
    def revision():
        reply = json.loads(etcdctl(fleet, "get", "-w", "json", "/app/leader").stdout)
        return reply["kvs"][0]["mod_revision"]
    _, conf, env, *_ = election_recipe()
    leader = fleet.nodes[0]
    with cluster(fleet, conf, env) as start:
        application = start(leader, "sleep", "1d", fenced=True)
        etcdctl(fleet, "put", "/app/leader", "n1")
        wait_for("the lease", lambda: holds(leader))
        process = application.process
        for turn, order in enumerate(((0, 1, 2), (2, 0, 1), (1, 2, 0))):
            leases.settle(fleet.nodes)
            number = leases.group(leader)["lease"]
            for node in (fleet.nodes[i] for i in order):
                check("a lease", holds(leader), node is fleet.nodes[order[0]])
                file = f"{fleet.folder}/{node.name}.conf"
                with open(f"{file}.new", "w", encoding="ascii") as new:
                    new.write(f"{read(file)}LeaseTime={turn + 2}s\n")
                code, said = node.hbctl("apply", f"{file}.new")
                check(said, code, 0)
                assert revision() > number
                time.sleep(2)
            wait_for("the next lease", lambda: holds(leader))
        check("the application", process.poll(), None)


def test_a_replaced_machine_spares_its_successor(fleet):
    """n1 is fenced and has no quorum. Another machine of that name writes the key."""
    _, conf, env, *_ = election_recipe()
    old = fleet.nodes[0]
    with cluster(fleet, conf, env) as start:
        application = start(old, "sleep", "1d", fenced=True)
        etcdctl(fleet, "put", "/app/leader", "n1")
        wait_for("the lease", lambda: holds(old))
        application.ended = True
        with fleet.cut_off(1):
            wait_for("the takeover", lambda: not etcdctl(fleet, "get", "/app/leader").stdout)
            old.hbctl("peer", "disable", "all")
            etcdctl(fleet, "put", "/app/leader", "n1")
        wait_for("its doubt", lambda: "whose key" in read(old.daemon.log))
        elect = ("env", f"RUNTIME_DIRECTORY={tempfile.mkdtemp(dir=fleet.folder)}", "timeout", "2",
                 "bash", f"{nodes.ROOT}/hbctl/examples/elect")
        before = etcdctl(fleet, "get", "-w", "json", "/app/leader").stdout
        start(old, *elect, "app", "true", post=elect)
        time.sleep(8)
        assert "kvs" in before
        check("the key", etcdctl(fleet, "get", "-w", "json", "/app/leader").stdout, before)


def test_a_user_that_may_read_only_the_leader_key(fleet):
    _, conf, env, *_ = election_recipe()
    leader = fleet.nodes[0]
    with cluster(fleet, conf, env) as start:
        leader.daemon.close()
        start(leader, "sleep", "1d", fenced=True)
        ttl = etcdctl(fleet, "lease", "grant", "1000").stdout.split()[1]
        for command in (f"put --lease {ttl} /app/leader n1", "user add root:x", "user add r:x",
                        "role add r", "user grant-role r r", "user grant-role root root",
                        "role grant-permission r readwrite /app/leader", "auth enable"):
            etcdctl(fleet, *command.split())
        start(leader, "env", "ETCDCTL_USER=r:x", "hb-etcd", "app", "/app/leader")
        wait_for("the lease", lambda: holds(leader))


if __name__ == "__main__":
    sys.exit(leases.main(3, globals()))
