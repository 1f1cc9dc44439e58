#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# How soon hb-etcd acts, with a real etcd and the files of hb-etcd(8). It reads
# the key twice a second, but a takeover must not wait for that. Needs virtual time.

import sys

import leases
from etcd_cluster import ETCD, cluster, etcd_counter, etcdctl, holds
from nodes import wait_for
from pages import election_recipe
from promptly import MS, PROGRAM, Event, Program, S, check_time, need_virtual_time, sleep

KEY = "/app/leader"
POLL = 500 * MS


def test_a_lease_and_its_takeover(fleet):
    """The cuts meet three phases of the polls, so no poll can pass for a prompt answer."""
    _, conf, env, *_ = election_recipe()
    with cluster(fleet, conf, env) as start, Program(
            "nsenter", f"--net=/run/netns/{fleet.nodes[2].space}",
            "etcdctl", "--endpoints", ETCD, "watch", KEY) as watch:
        for turn in range(3):
            leader, other = fleet.nodes[turn % 2], fleet.nodes[1 - turn % 2]
            unit = start(leader, "sleep", "1d", fenced=True)
            leases.settle(fleet.nodes)
            sleep(2 * S)
            lease = Event(leader, "lease")
            etcdctl(fleet, "put", KEY, leader.name)
            # hb-etcd can see the key before the watcher does.
            lease.check(watch.says("PUT"), POLL + PROGRAM, -PROGRAM)
            unit.ended = True
            sleep(S + turn * POLL // 3)
            takeover = Event(other, "takeover")
            with fleet.cut_off(1 + turn % 2):
                check_time("the key is gone", watch.says("DELETE", 10 * S) - takeover.time(),
                           PROGRAM)
            wait_for("the release", lambda node=leader: leases.group(node)["lease-state"] == "none")
        assert not any(map(holds, fleet.nodes))


def test_a_recall(fleet):
    _, conf, env, *_ = election_recipe()
    leader, other, _ = fleet.nodes
    with cluster(fleet, conf, env) as start:
        start(leader, "sleep", "1d", fenced=True)
        etcdctl(fleet, "put", KEY, leader.name)
        for turn in range(2):
            wait_for("the lease", lambda: holds(leader))
            sleep(S + turn * POLL // 2)
            recall, released = Event(leader, "recall"), Event(leader, "released")
            other.do("lease-recall", {"name": "app"})
            wait_for("the release", lambda: not holds(leader))
            released.check(recall.time(), PROGRAM)


def test_it_reads_twice_a_second(fleet):
    def reads():
        return etcd_counter(fleet, "etcd_mvcc_range_total")
    _, conf, env, *_ = election_recipe()
    with cluster(fleet, conf, env):
        etcdctl(fleet, "put", KEY, "n3")
        leases.settle(fleet.nodes)
        sleep(2 * S)
        before = reads()
        sleep(10 * S)
        count = reads() - before
        assert 36 <= count <= 42, f"two daemons read {count} times in 10 s"


if __name__ == "__main__":
    need_virtual_time()
    sys.exit(leases.main(3, globals()))
