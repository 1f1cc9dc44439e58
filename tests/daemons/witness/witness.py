#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# hb-witness votes for two servers that have the module. A client judges: it asks each card
# directly, so a second holder cannot hide.

import contextlib
import os
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

import cgroups
import leases
from nodes import HBCTL, HEADER, check, run, wait_for
from subnet import batch, check_within, group, has, says, socket_in
from witnesses import HB_WITNESS, WAITS, Witness, main, slewed


def test_it_votes(net):
    n1, n2 = net.start()
    net.witness.will_log("is node n3, on UDP port 7694", "has no vote for 5.1 s",
                         "n2 is up, at 10.0.0.2 port 7694", "group web: votes for n1")
    check("check", [node.hbctl("check")[0] for node in (n1, n2)], [0, 0])
    status = Path(f"/proc/{net.witness.process.pid}/status").read_text()
    assert "CapEff:\t0000000000000000" in status, status
    header = next(net.packets_of(net.nodes[2], n1))
    check("DSCP and TTL", (header[1] >> 2, header[8]), (48, 255))
    net.fails_over(n1, n2)
    net.witness.will_log("n1 has fallen silent", "group web: votes for n2")
    wait_for("the standby", net.is_backed)
    with net.deaf(n1, n2), net.deaf(n2, n1):
        net.stays_on(n2)
    wait_for("the standby", net.is_backed)
    check("the move", n2.hbctl("move", "web", "n1"), (0, ""))
    check_within("the move", net.settles_on(n1), 15)

    check("the exit code", net.witness.stop(), 0)
    check("the goodbye", [(node.peer("n3")["state"], node.peer("n3")["reason"])
                          for node in (n1, n2)], 2 * [("left", "leave")])


def test_a_deaf_holder(net):
    """The witness takes the release from the next question, which comes within an interval."""
    n1, n2 = net.start()
    with net.deaf(n1, n2, net.nodes[2]):
        check_within("the move", net.settles_on(n2), 70)


def test_its_own_faults(net):
    """They cost nothing while both servers live. Without a standby, the vote returns with it."""
    n1, n2 = net.start()
    with net.witness.paused():
        net.stays_on(n1, 1)
    wait_for("the vote", net.is_backed)
    for how in 2 * (signal.SIGKILL, signal.SIGTERM):
        net.witness.restart(how)
        net.stays_on(n1, 0.2)
    with net.unplugged(n1):
        for _ in range(2):
            net.witness.restart(signal.SIGKILL)
            time.sleep(1)
            assert not has(n2), "a witness that has just started has voted"
        check_within("the failover", net.settles_on(n2), 1000 * (1 + WAITS))


def test_a_promise_outlasts_a_pause(net):
    """The last claims of n1 wait in the socket. Their backing begins only after the pause."""
    net.settings["Multiplier"] = 18
    n1, n2 = net.start()
    with net.held_by_the_witness(1.2), contextlib.ExitStack() as stack:
        with net.witness.paused():
            time.sleep(0.6)
            stack.enter_context(net.deaf(net.nodes[2], n1))
        net.settles_on(n2)


def test_a_promise_outlasts_a_restart(net):
    n1, n2 = net.start(LeaseTime="1s")
    with net.held_by_the_witness(1.2), net.deaf(net.nodes[2], n1):
        net.witness.restart(signal.SIGKILL)
        net.settles_on(n2)


def test_a_promise_outlasts_a_slewed_clock(net):
    n1, n2 = net.start(LeaseTime="2s")
    with net.held_by_the_witness(2.2), slewed(10), net.deaf(net.nodes[2], n1):
        net.settles_on(n2)


def test_fence(net):
    """The witness confirms the lease of n1, and then votes for the takeover."""
    def takeovers():
        return [event for event in n2.events()
                if (event["type"], event.get("peer")) == ("takeover", "n1")]
    n1, n2, n3 = net.nodes
    if not os.path.exists("/sys/fs/cgroup/cgroup.procs"):
        run("mount", "-t", "cgroup2", "none", "/sys/fs/cgroup")
    os.makedirs(leases.CGROUP, exist_ok=True)
    net.write(Address=None, Holders=None, Fence="cgroup db.slice")
    net.apply(*net.nodes)
    net.witness.will_log("group web: votes\n")
    time.sleep(0.2)
    check("the lease", n1.hbctl("lease", "web", "request", 42)[0], 0)
    database = cgroups.start("exec sleep 1d")
    try:
        with net.witness.paused():
            time.sleep(1)
        net.witness.restart(signal.SIGKILL)
        time.sleep(1)
        with net.deaf(n1, n2), net.deaf(n2, n1):
            time.sleep(1)
            check("the database, and takeovers", (database.poll(), takeovers()), (None, []))
            with net.deaf(n3, n1):
                wait_for("the takeover", takeovers)
        check("the database", database.wait(), -signal.SIGKILL)
        fenced, = (event for event in n1.events() if event["type"] == "fenced")
        assert fenced["monotonic-ns"] < takeovers()[0]["monotonic-ns"], (fenced, takeovers())
    finally:
        database.kill()
        n1.hbctl("lease", "web", "release")


def test_dry_run(net):
    """The trial and the token both change the key of its ballots."""
    n1, n2, n3 = net.nodes
    net.lines[n3] = "Address=10.0.0.3", "Machine=" + 16 * "5a"
    net.write(AddressDryRun="yes")
    net.apply(*net.nodes)
    net.witness.will_log("votes for n1")
    with net.unplugged(n1):
        wait_for("the new holder", lambda: group(n2).get("holder") == "n2")
        assert not has(n2)


def test_only_a_new_heartbeat_redirects_it(net):
    def received():
        with contextlib.suppress(BlockingIOError):
            while True:
                yield HEADER.unpack_from(stranger.recv(2048))
    n1, n2, n3 = net.nodes
    net.write()
    net.apply(n1, n2)
    question = next(net.packets_of(n1, n3))[28:]
    net.apply(n3)
    net.begin()
    with net.held_by_the_witness(0.4), \
            socket_in(net.client, socket.AF_INET, socket.SOCK_DGRAM) as stranger:
        stranger.setblocking(False)
        heartbeat = next(net.packets_of(n1, n3))[28:]
        for _ in range(100):
            stranger.sendto(heartbeat, ("10.0.0.3", 7694))
            time.sleep(0.005)
        check("packets for a replayed heartbeat", list(received()), [])
        for _ in range(100):
            stranger.sendto(question, ("10.0.0.3", 7694))
        net.stays_on(n1, 0.4)
        echoes = [header[9] for header in received()]
        assert 0 < len(echoes) <= 9 and set(echoes) == {HEADER.unpack_from(question)[8]}, echoes

        # From now on n1 has another address and port, as after a change of its router.
        batch(n1, "addr add 10.0.0.11/24 dev eth0")
        run("ip", "netns", "exec", n1.space, "nft", """table ip moved {
            chain out { type filter hook output priority 0
                ip daddr 10.0.0.3 ip saddr set 10.0.0.11 udp sport set 4711; }
            chain in { type filter hook prerouting priority -300
                ip saddr 10.0.0.3 udp dport != 4711 drop
                ip saddr 10.0.0.3 udp dport set 7694; }; }""")
        net.stays_on(n1)
        net.witness.will_log("n1 is up, at 10.0.0.11 port 4711")


def test_a_second_copy(net):
    """On one machine, the port stops it. On another one, it asks until the servers see it."""
    n1, n2, n3 = net.nodes
    net.write()
    net.apply(*net.nodes)
    net.witness.will_log("n1 is up", "n2 is up")
    twin = Witness(n3.space, "n3", net.file).start()
    check("the exit code", twin.process.wait(), 1)
    twin.will_log("UDP port 7694 is in use")
    twin = Witness(net.client.space, "n3", net.file).start()
    time.sleep(15)
    for node in n1, n2:
        assert "twin-ns" in node.peer("n3") and node.hbctl("check")[0], node.peer("n3")
    twin.stop()


def test_it_says_why_it_has_no_vote(net):
    def with_own_file(old, new):
        Path(net.witness.file).write_text(Path(net.file).read_text().replace(old, new))
        net.witness.restart()
    n1, n2, n3 = net.nodes
    net.settings["Interval"] = "200ms"
    net.write()
    net.apply(n1)
    net.witness.file = f"{net.folder}/own.conf"
    run(HBCTL, "key", "generate", f"{net.folder}/other")
    with_own_file("/key", "/other")
    net.witness.will_log("drops the packets of n1 from 10.0.0.1, because they are signed with "
                         "another key", "n1 is not heard, because it lacks the key",
                         "n2 is not heard; check that hb runs there", "the address 10.0.0.3")
    time.sleep(1)
    assert "drops" not in net.witness.log(), "the log repeats itself"
    net.apply(n2)
    with net.deaf(n1, n3):
        with_own_file("Holders", "AddressDryRun=yes\nHolders")
        net.witness.will_log("n1 is heard, but does not hear this witness",
                             "n2 has no Address, or another AddressDryRun, so it gets no vote",
                             "votes for nobody: n1 is not heard, n2 has other settings")
    with_own_file("Holders", "LeaseTime=2s\nHolders")
    net.witness.will_log("n1 has another LeaseTime; give all nodes the same hb.conf")
    with_own_file("Holders=n1 n2", "Holders=n2 n1")
    net.witness.will_log("n1 has other Holders; give")


def test_what_it_cannot_serve_costs_no_vote(net):
    """The servers accept all of this. It has the best rank in db, but must not stand there."""
    n1, n2, _ = net.nodes
    net.more = ("[Node laptop]\nAddress=any\n"
                "[Group db]\nNodes=n1 n2 n3\nAddress=10.0.0.101/24\nHolders=n3 n1 n2\n"
                "[Group two]\nNodes=n2 n3\nAddress=10.0.0.102/24\nHolders=n2\n"
                "AllowSplitBrain=yes\n")
    net.write()
    net.apply(*net.nodes)
    net.witness.will_log("n3 could hold the Address of group db", "group two has AllowSplitBrain",
                         "cannot watch laptop", "web: votes for n1", "db: votes for n1")
    check("its candidacies", {member["candidacy"] for member in n1.ynl.dump("member-get", {})
                              if member["name"] == "n3"}, {"not-listed"})
    with net.unplugged(n1):
        wait_for("the failovers", lambda: all(has(n2, f"10.0.0.{n}") for n in (100, 101, 102)))


def test_it_uses_only_its_first_address(net):
    net.add_network()
    n1, n2 = net.start()
    net.witness.will_log("give n3 one Address")
    with net.held_by_the_witness(2):
        check("the log", net.witness.log(), "")
    says(n1, "check", 1, "n3 up, but not at 10.1.0.3")
    with net.unplugged(n1):
        net.settles_on(n2)


def test_refusals(net):
    def ends(code, text, *words):
        done = subprocess.run((HB_WITNESS, *words), check=False, text=True, timeout=20,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        assert done.returncode == code and text in done.stdout, (words, done)
    ends(0, "usage: hb-witness NAME [FILE]", "--help")
    ends(0, "hb-witness " + subprocess.check_output((HBCTL, "--version"), text=True).split()[1],
         "--version")
    ends(2, "usage:")
    net.write()
    ends(2, "there is no [Node n4], but only: n1 n2 n3", "n4", net.file)
    ends(2, "n2 could hold the Address of group web", "n2", net.file)
    good = Path(net.file).read_text()
    for old, new, code, text in (
            ("Holders=n1 n2", "", 2, "n3 could hold the Address of group web"),
            ("[Cluster]", "[Cluster]\nWatch=ring 4", 2, "cannot be part of a ring"),
            ("Nodes=n1 n2 n3", "Nodes=n1 n2\nAllowSplitBrain=yes", 2, "n3 is in no group"),
            ("Nodes=n1 n2 n3", "Nodes=n1 n3\nAllowSplitBrain=yes", 2, "has AllowSplitBrain"),
            ("Key=", "#", 2, "Key"),
            ("Holders", "Holder", 2, "hb.conf:"),
            ("/key", "/missing", 1, "copy the key from another node")):
        changed = good.replace(old, new)
        if "n1 n3" in new:
            changed = changed.replace("Holders=n1 n2", "Holders=n1")
        Path(net.file).write_text(changed)
        ends(code, text, "n3", net.file)


sys.exit(main(globals()))
