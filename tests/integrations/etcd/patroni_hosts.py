#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Patroni with its default times, and a member of etcd on each of the three machines. Patroni picks
# one of its `hosts` at random, and a replica that has picked the primary's member learns late that
# the key is gone. So each failover first steers that pick. The primary also leads etcd.

import contextlib
import functools
import json
import re
import sys
import time

from machines import cut_off
from nodes import check, main
from pages import blocks
from patroni_cluster import FILE, UNIT, Cluster, Writer, need, until

# A replica that is late waits for a third of retry_timeout, and then for a whole loop.
LATE = 10 / 3 + 10


def members_in_use(server):
    sockets = server.run("ss -Htnp state established")
    return set(re.findall(r'(\S+):2379 +users:\(\("patroni', sockets))


def steer(c, machine, seconds):
    """The other members refuse the replica's Patroni for a while. Returns whether it has moved."""
    def has_moved():
        time.sleep(2)
        return members_in_use(c.replica) == {machine.address}
    c.replica.run(f"""nft 'table ip pick {{ chain out {{ type filter hook output priority 0;
        meta skuid postgres ip daddr != {machine.address} tcp dport 2379 reject with tcp reset;
        }}; }}'""")
    moved = until(has_moved, seconds)
    c.replica.run("nft delete table ip pick")
    c.settle()
    return moved


def lead_etcd(c):
    member = int(c.etcd("maintenance/status", c.primary, any=1)["header"]["member_id"])
    c.primary.run(f"etcdctl --endpoints {c.endpoints()} move-leader {member:x}")


def fail_over(c, phase, power):
    """The failure comes `phase` seconds after a loop of the replica. Returns the longest wait."""
    old, new = c.primary, c.replica
    lead_etcd(c)
    loops = new.log().count("no action")
    need("a loop", lambda: new.log().count("no action") > loops)
    writers = [Writer(server, "on", 0.25) for server in (old, new)]
    time.sleep(phase)
    shared = old.address in members_in_use(new)
    began, removals = time.monotonic(), new.log().count(" is fenced, ")
    with contextlib.nullcontext() if power else cut_off(old):
        if power:
            old.power_off()
        need("the removal of the key", lambda: new.log().count(" is fenced, ") > removals)
        removed = round(time.monotonic() - began, 1)
        need("a commit", lambda: writers[1].writes)
    for writer in writers:
        writer.ended = True
    seconds = round(writers[1].writes[0][1] - writers[0].writes[-1][1], 1)
    print("#", json.dumps({"phase": phase, "power": power, "the primary's member": shared,
                           "key removed by": removed, "seconds": seconds}), flush=True)
    check("lost commits", {write[3] for writer in writers for write in writer.writes} -
          set(c.sessions[new].ask("table t")), set())
    if power:
        c.boot(old)
    c.settle()
    return seconds, shared


def test_the_replica_uses_the_member_of_the_primary(c):
    for phase, power in (0.5, True), (5, False), (9, True):
        assert steer(c, c.primary, 60)
        assert fail_over(c, phase, power)[1]


def test_the_replica_uses_another_member(c):
    for phase, power in (0.5, False), (9, True):
        assert steer(c, c.witness, 60)
        assert fail_over(c, phase, power)[0] < LATE


def test_each_patroni_knows_only_its_own_member_and_the_third(c):
    """The settings of the guide. Even a failure of both members does not move Patroni."""
    block = blocks("integrations/patroni", "etcd on the database nodes")[0]
    settings = block.split("\n", 1)[1].rstrip()
    for server in c.servers:
        server.write(FILE, re.sub("  hosts: .*", settings.replace("10.0.0.1", server.address),
                                  server.read(FILE)))
    for _ in c.servers:
        c.replica.run(f"systemctl restart {UNIT}")
        time.sleep(12)
        c.settle()
        assert not steer(c, c.primary, 12)
        assert fail_over(c, 0.5, True)[0] < LATE
    assert fail_over(c, 9, False)[0] < LATE


@functools.cache
def cluster(stack):
    c = Cluster()
    stack.callback(c.close)
    c.start()
    c.install_hb()
    c.configure(ttl=30, loop_wait=10, retry_timeout=10)
    time.sleep(10)
    c.settle()
    return c


if __name__ == "__main__":
    with contextlib.ExitStack() as STACK:
        sys.exit(main(globals(), fixture=lambda test, *_: test(cluster(STACK))))
