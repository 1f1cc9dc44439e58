#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The guide for a program on exactly one node, with the shipped units and hb-witness. Each test also
# fails if two programs have ever worked at once. Time is virtual.

import json
import sys
import time

import run_cluster
from nodes import check, main, wait_for
from run_cluster import CGROUPS, Cluster, leads, says, write

SOCKET = "[Unit]\nDefaultDependencies=no\n[Socket]\nSlice=system.slice\nListenStream=0.0.0.0:7000\n"


def test_a_dead_or_cut_off_leader_is_replaced(*_):
    with Cluster(group="Address=10.0.0.100/24\n") as cluster:
        one, two = cluster.start()
        check("leader", cluster.settle(), one)
        says(one, "hbctl check", 0, "app.service is on web-1, with the standby web-2")
        says(two, "hbctl group", 0, "unit app.service is on web-1, and web-2 would take over",
             "web-1  up, has the lease for app.service")
        began = time.time()
        one.cut()
        start = cluster.start_after(began)
        assert start.name == "web-2" and start.time - began < 2.5, (began, start)
        says(two, "ip address", 0, "10.0.0.100")
        says(one, "hbctl events", 0, "EXPIRED", "FENCED")
        one.cut(False)
        check("leader", cluster.settle(), two)
        says(one, "hbctl check", 0)
        began = time.time()
        two.power_off()
        start = cluster.start_after(began)
        assert start.name == "web-1" and start.time - began < 2.5, (began, start)
        # A blackout, after which the last leader stays off
        for machine in cluster.all[::2]:
            machine.power_off()
        for machine in cluster.all[1:]:
            machine.boot()
        began = time.time()
        start = cluster.start_after(began)
        assert start.name == "web-2" and start.time - began < 8, (began, start)


def test_planned_work_stops_the_unit_in_order(*_):
    """Each stop takes longer than a lease, and the last two than an absence of hb-units."""
    with Cluster() as cluster:
        one, two = cluster.servers

        def moves(old, new, action):
            check("leader", cluster.settle(), old)
            began = time.time()
            action()
            leads(cluster, new)
            check("story", cluster.story(began), [f"{old.name} stop", f"{new.name} start"])

        for server in one, two:
            server.habit("linger", 3)
        cluster.start()
        cluster.settle()
        says(one, "hbctl ok-to-stop", 0, "app.service will stop on web-1")
        moves(one, two, lambda: two.run("hbctl move app"))
        one.habit("linger", 12)
        moves(two, one, lambda: two.run("hbctl node maintenance for 1h"))
        says(one, "hbctl ok-to-stop", 3, "nobody would run app.service")
        two.run("hbctl node maintenance end")
        two.habit("linger", 12)
        moves(one, two, lambda: one.run("systemctl stop hb"))
        one.start()
        assert "EXPIRED" not in one.run("hbctl events") and "FENCED" not in one.run("hbctl events")
        moves(two, one, two.shut_down)


def test_a_followed_unit_leaves_only_at_a_shutdown(*_):
    """The unit has no After=, and outlasts hb-units."""
    def phases():
        return [(event["service_to"], event.get("service_phase"))
                for event in json.loads(two.run("hbctl -j events")) if "service" in event]

    with Cluster() as cluster:
        one, two = cluster.start()
        one.write("/etc/systemd/system/jobs.service",
                  "[Service]\nSlice=system.slice\nExecStart=sleep 1d\nExecStop=sleep 10\n")
        one.run("systemctl start jobs; hbctl service add jobs unit jobs.service")
        wait_for("up", lambda: ("up", "running") in phases())
        one.run("systemctl restart hb-units")
        wait_for("up again", lambda: phases()[-2:] == [("unknown", "running"), ("up", "running")])
        one.shut_down()
        check("without a follower", [pair for pair in phases() if pair[0] == "unknown"][-2:],
              [("unknown", "running"), ("unknown", "leaving")])


def test_a_stop_that_takes_too_long_ends_with_the_fence(*_):
    """systemd would wait for ExecStop, and then as long again for the program."""
    unit = "TimeoutStopSec=4\nExecStop=/bin/sleep 3\n"
    with Cluster(group="Preempt=2s\n", unit=unit) as cluster:
        one, two, witness = cluster.all
        two.habit("linger", 1000)
        two.start()
        witness.start()
        leads(cluster, two)
        one.start()
        says(two, "hbctl group", 0, "web-2 is stopping app.service")
        began = time.time()
        start = cluster.start_after(began)
        assert start.name == "web-1" and 3 < start.time - began < 5, (began, start)
        says(two, "hbctl check", 0)


def test_a_release_kills_what_the_unit_has_left(*_):
    with Cluster(unit="KillMode=process\n") as cluster:
        one, two = cluster.servers
        one.habit("fork")
        cluster.start()
        check("leader", cluster.settle(), one)
        one.run("hbctl move app")
        leads(cluster, two)
        assert not one.works()
        says(one, "hbctl check", 0)


def test_only_a_long_absence_fences_and_only_with_a_standby(*_):
    with Cluster() as cluster:
        one, two = cluster.start()
        check("leader", cluster.settle(), one)
        began = time.time()
        one.run("systemctl restart hb-units")
        one.freeze()
        time.sleep(7.9)
        one.freeze(False)
        two.run("systemctl stop hb-units")
        says(one, "hbctl check", 1, "web-2 has no working hb-units")
        one.run("systemctl stop hb-units")
        time.sleep(15)
        one.run("systemctl start hb-units")
        two.run("systemctl start hb-units")
        check("leader", cluster.settle(), one)
        check("story", cluster.story(began), [])
        # Only the witness tells the holder that the standby lives.
        one.run(f"ip route add blackhole {two.address}")
        two.run(f"ip route add blackhole {one.address}")
        time.sleep(3)
        began = time.time()
        one.freeze()
        start = cluster.start_after(began)
        assert start.name == "web-2" and 8 < start.time - began < 10.5, (began, start)
        one.freeze(False)
        for server in one, two:
            server.run("ip route flush type blackhole")
        check("leader", cluster.settle(), two)
        says(one, "hbctl check", 0)
        # A node whose systemd hangs keeps a unit that runs, but gives way when that dies.
        two.freeze(below="init.scope")
        began = time.time()
        time.sleep(12)
        check("story", cluster.story(began), [])
        began = time.time()
        write(f"{CGROUPS}/{two.cgroup}/app.slice/app.service/cgroup.kill", "1")
        start = cluster.start_after(began)
        assert start.name == "web-1" and start.time - began < 15, (began, start)
        two.freeze(False, "init.scope")
        cluster.settle()


def test_a_failing_unit_gives_way(*_):
    with Cluster(group="Preempt=1s\n") as cluster:
        one, two = cluster.servers
        one.habit("exit", 0)
        cluster.start()
        leads(cluster, two)
        check("story", cluster.story(0), 3 * ["web-1 start"] + ["web-2 start"])
        for server in one, two:
            server.habit("exit", 1)
            server.set_unit("Restart=no\n")
        two.run("systemctl kill -s KILL app")
        time.sleep(15)
        began = time.time()
        for _ in range(10):
            check("check", one.check()[0], 2)
            time.sleep(2.1)
        tries = len(cluster.notes("start", began))
        assert 3 <= tries <= 6, cluster.story(began)
        two.habit("exit", None)
        leads(cluster, two)
        began = time.time()
        time.sleep(75)
        says(two, "hbctl check", 1, "app.service has failed there")
        check("story", cluster.story(began), [])
        one.habit("exit", None)
        one.run("systemctl restart hb-units")
        says(two, "hbctl check", 0)
        two.run("hbctl move app")
        leads(cluster, one)


def test_no_unit_runs_without_the_lease_or_outside_the_fence(*_):
    with Cluster() as cluster:
        one, two = cluster.servers
        one.set_unit("Slice=other.slice\n")
        one.write("/etc/systemd/system/app.socket", SOCKET)
        cluster.start()
        leads(cluster, two)
        says(one, "hbctl check", 1, "other.slice, outside the fence", "has it outside the fence")
        check("story", cluster.story(0), ["web-2 start"])
        # As after an upgrade from a release without guards
        one.run("cd /etc/systemd/system; mkdir boot.target.wants; rm ../hb-guards/*; "
                "ln -s ../app.socket boot.target.wants")
        says(one, "hbctl check", 2, "app.socket is enabled")
        one.run("rm -r /etc/systemd/system/boot.target.wants")
        # A process that an earlier run has left keeps the unit in its old cgroup.
        one.run("systemctl stop hb-units")
        one.set_unit("Slice=other.slice\nType=oneshot\nRestart=no\nKillMode=process\nExecStart=\n"
                     "ExecStart=/bin/sh -c 'sleep 1000 &'\n")
        one.run("systemctl start app")
        # This program does not ask the judge.
        one.set_unit("ExecStart=\nExecStart=/bin/sh -c \"trap '' TERM; sleep 1000\"\n")
        one.run("systemctl start hb-units")
        wait_for("the reason", lambda: "which still has the cgroup" in one.log())
        says(one, "hbctl check", 1, "has it outside the fence")
        write(f"{CGROUPS}/{one.cgroup}/other.slice/cgroup.kill", "1")
        says(one, "systemctl show -p ControlGroup app", 0, "ControlGroup=\n")
        one.run("systemctl daemon-reload")
        cluster.settle()
        # The connection waits, so the socket would start the unit again and again.
        one.run("systemctl start app.socket; echo > /dev/tcp/127.0.0.1/7000")
        wait_for("the end of the unit", lambda: "killing app.service" in one.log())
        says(one, "systemctl is-active app app.socket", 3, "\ninactive")
        says(one, "hbctl check", 0)
        assert not one.works()
        one.run("hbctl apply; systemd-run --slice app.slice sleep 1000")
        wait_for("the end of a stray process", lambda: not one.works())
        # As PAMName=login does
        one.set_unit(f"ExecStart=\nExecStart=/bin/sh -c 'sleep 1; echo 0 > {CGROUPS}/cgroup.procs; "
                     "exec sleep 1000'\n")
        began = time.time()
        one.run("hbctl move app web-1")
        check("start", cluster.start_after(began).name, "web-2")
        says(two, "hbctl check", 1, "web-1 lacks the unit, or has it outside the fence")
        one.set_unit()
        says(two, "hbctl check", 0)
        says(one, "hbctl lease app request 7", 1, "only hb-units requests its lease")


def test_a_new_file_restarts_the_unit_in_order(*_):
    with Cluster(candidates=3) as cluster:
        one, two, three = cluster.servers
        one.habit("linger", 12)
        cluster.start()
        check("leader", cluster.settle(), one)
        one.habit("linger", 0.01)
        began = time.time()
        cluster.file += "LeaseTime=2s\n"
        two.copy_file()
        assert "app.service stops on web-1, and starts again unless" in two.run("hbctl apply")
        leads(cluster, one)
        check("story", cluster.story(began), ["web-1 stop", "web-1 start"])
        for server in one, three:
            server.copy_file()
            server.run("hbctl apply")
        says(three, "hbctl check", 0)
        cluster.file = cluster.file.replace("Run=app", "Run=other")
        three.copy_file()
        three.run("hbctl apply")
        says(two, "hbctl check", 1, "web-3 lacks the unit", "has another Run or Address")
        says(three, "hbctl check", 2, "web-1 is the holder, but has another Run or Address")
        assert not [note for note in cluster.notes() if note.name != "web-1"]


def test_a_group_with_a_lease_does_not_get_run(*_):
    with Cluster(candidates=3, group="LeaseTime=2s\n") as cluster:
        one, two, three = cluster.servers
        new = cluster.file
        cluster.file = "".join(line for line in new.splitlines(True)
                               if not line.startswith(("Run", "Holders")))
        for server in cluster.servers:
            server.copy_file()
        cluster.start()
        two.run("systemctl start app.slice")
        says(two, "hbctl lease app request 5", 0)
        says(one, "hbctl group", 0, "holds lease 5")
        cluster.file = new
        one.copy_file()
        says(one, "hbctl apply", 1, "cannot get Run while web-2 has a lease")
        assert "RECALL" not in two.run("hbctl events")
        # A node that boots knows of no lease yet.
        for server in one, three:
            server.power_off()
            server.boot()
            time.sleep(3)
        says(one, "hbctl group", 0, "unit app.service is on web-1", "holds lease 5")
        time.sleep(2)
        check("story", cluster.story(0), [])
        two.run("hbctl lease app release")
        leads(cluster, one)
        says(two, "hbctl lease app request 6", 1, "only one of the two has run")
        # The lease of the unit does not keep the last member from following.
        two.copy_file()
        two.run("hbctl apply")
        says(two, "hbctl check", 0)
        check("story", cluster.story(0), ["web-1 start"])


sys.exit(main(globals(), run_cluster.install))
