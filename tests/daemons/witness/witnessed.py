#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# What the servers' commands say about hb-witness, and the guides' steps for changes with it.
# n1 and n2 have the module, and n3 is the daemon.

import base64
import contextlib
import ctypes
import hashlib
import itertools
import signal
import socket
import sys
import tempfile
import threading
import time
from pathlib import Path

from nodes import HBCTL, check, main, run, wait_for
from subnet import (ADDRESS, batch, group, has, inside, prompt_softirqs, says, socket_in, sysctl,
                    will_say)
from witnesses import WAITS, Witness, Witnessed

TWO = "two machines use this name"
PORT = 7694


def nft(node, rules):
    inside(node, "nft", rules)


def sees_no_twin(*servers):
    for node in servers:
        assert "twin-ns" not in node.peer("n3"), node.hbctl("check")


@contextlib.contextmanager
def second_copy(net):
    """On the machine 10.0.0.4"""
    machine = net.plug_in(4)
    copy = Witness(machine.space, "n3", net.file).start()
    try:
        yield
    finally:
        copy.stop(signal.SIGKILL)
        machine.close()


@contextlib.contextmanager
def recorded(net, server):
    """All that the witness sends to this server meanwhile"""
    packets = []
    with socket_in(server, socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_UDP) as sock:
        sock.setsockopt(socket.SOL_SOCKET, 33, 1 << 24)     # SO_RCVBUFFORCE
        sock.setblocking(False)
        yield packets
        with contextlib.suppress(BlockingIOError):
            while True:
                data, (source, _) = sock.recvfrom(600)
                if source == f"10.0.0.{net.nodes[2].number}":
                    packets.append(data[28:])


def test_each_server_has_another_copy(net):
    n1, n2 = net.start()
    with second_copy(net):
        nft(n2, "table ip t { chain c { type filter hook output priority 0; "
            "ip daddr 10.0.0.3 ip daddr set 10.0.0.4; }; }")
        batch(n2, "neigh replace 10.0.0.3 lladdr 02:00:00:00:00:04 dev eth0")
        wait_for("the other copy", lambda: n1.peer("n3")["remote-incarnation"] !=
                 n2.peer("n3")["remote-incarnation"])
        time.sleep(WAITS)
        for node in n1, n2:
            says(node, "check", 2, TWO)
    nft(n2, "delete table ip t")
    batch(n2, "neigh del 10.0.0.3 dev eth0")
    time.sleep(32)
    says(n1, "check", 0, "HB OK")


def test_replays_are_no_second_copy(net):
    n1, _ = net.start()

    def life_that_asks(seconds):
        """n1 hears its questions, but the answers get lost for so long."""
        with recorded(net, n1) as packets:
            net.witness.stop(signal.SIGKILL)
            time.sleep(0.5)
            with net.deaf(net.nodes[2], n1):
                net.witness.start()
                time.sleep(seconds)
            wait_for("the session", lambda: n1.peer("n3")["state"] == "up")
        return [each for each in packets if not any(each[32:40])]
    older, former = life_that_asks(0.05), life_that_asks(1)
    net.witness.restart(signal.SIGKILL)
    time.sleep(1)
    assert older and len(former) > 10, (older, former)
    with socket_in(net.client, socket.AF_INET, socket.SOCK_DGRAM) as sock:
        for packet in former + older + older + older[:1] * 3:
            sock.sendto(packet, ("10.0.0.1", PORT))
            time.sleep(0.2)
    sees_no_twin(n1)


def test_restarts_and_a_new_port_are_no_second_copy(net):
    n1, n2 = net.start()
    for how in signal.SIGKILL, signal.SIGTERM:
        for seconds in 0.03, 0.1, 0.4, 2, 2:
            net.witness.restart(how)
            time.sleep(seconds)
            if seconds == 2:
                check("check while it never votes", n2.hbctl("check")[0], 1)
    says(n2, "check", 1, "n3 restarts too often to vote")
    for port in 1000, 2000:
        nft(net.nodes[2], "flush ruleset; table ip t { chain c { type filter hook output "
            f"priority 0; udp sport {PORT} udp sport set {port}; }}; }}")
        time.sleep(1)
    sees_no_twin(n1, n2)


def test_ok_to_stop(net):
    n1, n2 = net.start()
    for node in n1, n2:
        for name in "n1", "n2", "n3":
            says(node, f"ok-to-stop {name}", 0, f"ok to stop {name}\n")
    says(n1, "ok-to-stop n3 --claim", 2, "can claim only for itself")
    says(n1, "ok-to-stop n4", 1, "no group of this node has the member n4")
    says(n2, "node maintenance for 1min", 0, "will not take over")
    for node in n1, n2:
        will_say(node, "ok-to-stop n3", 3, "nobody would hold 10.0.0.100/24")
    says(n2, "node maintenance end", 0, "")
    says(n1, "node yield", 0, "")
    for node in n1, n2:
        will_say(node, "ok-to-stop n3", 3, "n1 is about to stop")
    says(n1, "node yield end", 0, "")
    says(n1, "ok-to-stop n3 --timeout 10s", 0, "ok to stop n3")
    with net.unplugged(n2):
        will_say(n1, "ok-to-stop n3", 3, "not ok to stop n3:\n  group web: nobody would hold")
        says(n1, "ok-to-stop n2", 0, "ok to stop n2")
    n2.hbctl("leave")
    says(n2, "ok-to-stop n3", 1, "this node has left")


def test_ok_to_stop_while_a_server_joins(net):
    """The holder has the old file. A stop would only move the address, but a restart ends it."""
    n1, n2 = net.start()
    n4 = net.plug_in(4)
    net.nodes.append(n4)
    net.write(Nodes="n1 n2 n3 n4", Holders="n1 n2 n4")
    net.apply(n4, n2)
    net.stays_on(n1, WAITS + 1)
    for node in n1, n2:
        says(node, "ok-to-stop n3", 3, "n1 needs the vote of n3 to keep 10.0.0.100/24")
    net.apply(n1)
    says(n1, "ok-to-stop n3 --timeout 10s", 0, "ok to stop n3")
    net.witness.restart()
    net.stays_on(n1, WAITS)


def test_check_counts_a_vote_with_other_timing(net):
    n1, n2 = net.start()
    net.write(LeaseTime="300ms")
    net.apply(n1, n2)
    will_say(n2, "check", 1, "n3 up, but LeaseTime differs there")
    assert "do not restart" not in n2.hbctl("check")[1]
    with net.unplugged(n1):
        net.settles_on(n2)
        will_say(n2, "check", 2, "do not restart n3 now, because the holder needs its vote")
        out = n2.hbctl("doctor")[1]
        for untrue in "has no quorum", "no vote", "no lease":
            assert untrue not in out, out


def test_check_finds_a_witness_on_a_server(net):
    n1, n2, n3 = net.nodes
    net.witness.space = n1.space
    for address in "10.0.0.1", "fd00::1":
        net.lines[n3] = f"Address={address}", "Port=7695"
        if ":" in address:
            net.lines.update({node: [f"Address=fd00::{node.number}"] for node in (n1, n2)})
        net.write()
        # Two nodes have the address of this machine, so its name has to decide.
        run("unshare", "-u", "sh", "-c",
            f"hostname n1 && {HBCTL} -n {n1.space} apply --force {net.file} > /dev/null")
        check("apply", n2.hbctl("apply", "--force", net.file)[0], 0)
        net.witness.restart()
        net.witness.will_log(f"n1 is up, at {address}", "n2 is up")
        will_say(n1, "check", 1, "n3 and n1 are on one machine")
        will_say(n2, "check", 1, "n1 and n3 are on one machine")


def test_ok_to_stop_with_a_lease(net):
    net.write(Address=None, Holders=None, LeaseTime="1s")
    net.apply(*net.nodes)
    n1, n2, _ = net.nodes
    wait_for("a lease", lambda: not n1.hbctl("lease", "web", "request", 7)[0])
    # The lease can begin with n2 alone, but must later rest on the witness.
    wait_for("the witness's confirmation", lambda: any(
        member["name"] == "n3" and member.get("unconfirmed") == 0
        for member in n1.ynl.dump("member-get", {})))
    for node in n1, n2:
        will_say(node, "ok-to-stop n3", 0, "ok to stop n3")
    says(n2, "ok-to-stop n1", 3, "n1 leads, with lease 7")
    with net.deaf(n2, n1):
        time.sleep(2)
        for node in n1, n2:
            says(node, "ok-to-stop n3", 3, "not ok to stop n3")
    # n2 has voted against n1, so it confirms nothing for another lease time.
    says(n2, "ok-to-stop n3 --timeout 10s", 0, "ok to stop n3")
    net.witness.stop()
    time.sleep(3)
    check("the lease", group(n1)["lease-state"], "valid")
    says(n1, "check", 1, "hb is stopped on n3")
    says(n1, "doctor", 3, "start hb-witness there")


def signed(net, packet):
    """With the tag of hb.rst"""
    secret = base64.b64decode(Path(net.settings["Key"]).read_text())
    key = hashlib.blake2s(b"hb1 pair\0" + b"".join(sorted((packet[8:16], packet[16:24]))),
                          key=secret, digest_size=16).digest()
    tag = ctypes.create_string_buffer(8)
    ctypes.CDLL("libsodium.so.23").crypto_shorthash_siphash24(
        tag, packet, ctypes.c_ulonglong(len(packet)), key)
    return packet + tag.raw


@contextlib.contextmanager
def rolled_back(net, server):
    """For this server, the witness goes on in its session with the stamps of an earlier time."""
    with recorded(net, server) as packets:
        time.sleep(0.3)
    old, done = packets[0], threading.Event()

    def go_on(sock):
        for seq in itertools.count(int.from_bytes(old[40:48], "big") + 100):
            sock.sendto(signed(net, old[:40] + seq.to_bytes(8, "big") + old[48:-8]),
                        (f"10.0.0.{server.number}", PORT))
            if done.wait(0.04):
                return
    net.witness.stop(signal.SIGKILL)
    with socket_in(net.nodes[2], socket.AF_INET, socket.SOCK_DGRAM) as sock:
        sock.bind(("", PORT))
        sender = threading.Thread(target=go_on, args=(sock,))
        sender.start()
        try:
            yield
        finally:
            done.set()
            sender.join()


def test_a_rollback_is_no_other_file(net):
    _, n2 = net.start()
    signed(net, bytes(96))      # loads the library, which must not delay a heartbeat
    with rolled_back(net, n2):
        time.sleep(1)
        for words in "check", "group", "doctor", "ok-to-stop":
            code, out = n2.hbctl(words)
            assert "rollback" in out, out
            assert "another hb.conf" not in out and "same file" not in out, out
            assert code or words == "group", out
        says(n2, "doctor", 3, "restart hb-witness there")
    net.witness.start()
    time.sleep(WAITS + 0.5)
    says(n2, "check", 0, "HB OK")


def test_a_pair_gets_a_witness(net):
    n1, n2, n3 = net.nodes
    net.nodes = [n1, n2]
    try:
        net.write(Nodes=None, Holders=None)
        says(n1, f"apply {net.file}", 2, "hb-witness")
        net.write(AllowSplitBrain="yes")
        for node in n1, n2:
            says(node, f"apply {net.file}", 0, "+ group web")
        wait_for("a holder", lambda: group(n1).get("holder"))
        time.sleep(WAITS)
        says(n1, "move web n1", 0, "")
        net.watch()
        net.settles_on(n1)
    finally:
        net.nodes = [n1, n2, n3]
    net.write(AllowSplitBrain=None, Holders="n1 n2")
    net.witness.start()
    net.stays_on(n1, WAITS)
    for node in n1, n2:
        net.apply(node)
        net.stays_on(n1, 2)
    for node in n1, n2:
        says(node, "check", 0, "with the standby n2")
    with net.unplugged(n1):
        wait_for("the failover", lambda: group(n2).get("holder") == "n2")


def test_the_witness_moves(net):
    """Halfway, the servers lose each other. The old witness would now elect a second holder."""
    n1, n2 = net.start()
    with contextlib.closing(net.plug_in(4)) as machine:
        says(n1, "ok-to-stop n3", 0, "ok to stop n3")
        net.witness.stop()
        net.lines[net.nodes[2]] = ["Address=10.0.0.4"]
        net.write()
        net.witness.space = machine.space
        net.witness.start()
        net.apply(n1)
        net.stays_on(n1, WAITS + 0.5)
        with net.held_by_the_witness(1):
            pass
        net.apply(n2)
        for node in n1, n2:
            will_say(node, "check", 0, "with the standby n2")
        net.stays_on(n1, 0)
        net.fails_over(n1, n2)


def test_a_dead_server_is_replaced_under_its_name(net):
    """The new n2 has another address, and the witness keeps its file."""
    n1, n2 = net.start()
    with net.unplugged(n2):
        n2.hbctl("leave")
        n2.hbctl("node", "del")
        batch(n2, "addr del 10.0.0.2/24 dev eth0", "addr add 10.0.0.4/24 dev eth0")
    net.lines[n2] = ["Address=10.0.0.4"]
    net.write()
    net.apply(n2, n1)
    net.stays_on(n1, WAITS)
    wait_for("the standby", net.is_backed)
    net.fails_over(n1, n2)


def test_the_end_of_a_dry_run(net):
    """As in the switch from keepalived: the witness restarts after both servers."""
    n1, n2, _ = net.nodes
    net.write(AddressDryRun="yes")
    net.apply(*net.nodes)
    net.witness.will_log("votes for n1")
    net.write(AddressDryRun=None)
    net.apply(n2, n1)
    wait_for("the address", lambda: has(n1, ADDRESS) or has(n2, ADDRESS))
    says(n1, "ok-to-stop n3 --timeout 10s", 0, "ok to stop n3")
    net.witness.restart()
    net.fails_over(*net.begin())


def test_servers_behind_nat(net):
    n1, n2, n3 = net.nodes
    router = net.plug_in(4)
    try:
        batch(net.switch, "link set port3 nomaster")
        batch(router, f"link add wan up type veth peer name wan netns {n3.space}",
              "addr add 198.51.100.1/24 dev wan")
        batch(n3, "link set eth0 down", "link set wan up", "addr add 198.51.100.3/24 dev wan")
        sysctl(router, "ipv4/ip_forward", 1)
        nft(router, "table ip t { chain c { type nat hook postrouting priority 100; "
            'oifname "wan" masquerade fully-random; }; }')
        net.write()
        file = Path(net.file)
        file.write_text(file.read_text().replace("=10.0.0.3", "=198.51.100.3"))
        net.witness.start()
        for node in n1, n2:
            batch(node, "route add default via 10.0.0.4")
            out = node.hbctl("apply", net.file)[1]
            assert "+ group web" in out and "hbctl:" not in out, out
        net.begin()
        for node in n1, n2:
            says(node, "check", 0, "with the standby n2")
            says(node, "ok-to-stop n3", 0, "ok to stop n3")
            says(node, "doctor", 0, "No problem found")
            out = node.hbctl("apply", "--check", net.file)[1]
            assert "n3" not in out and "198.51" not in out, out
        for _ in range(3):
            with net.unplugged(router):
                wait_for("the outage", lambda: n1.peer("n3")["state"] == "down")
            wait_for("the return", lambda: n1.peer("n3")["state"] == "up")
        out = n1.hbctl("check")[1]
        assert "clients may not reach" not in out, out
    finally:
        router.close()


def with_new_subnet(test, *_):
    with tempfile.TemporaryDirectory() as folder, contextlib.closing(Witnessed(folder)) as net:
        test(net)


with prompt_softirqs():
    sys.exit(main(globals(), fixture=with_new_subnet))
