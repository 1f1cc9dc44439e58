#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Peers with Address=any. n1 is the monitor, and the other nodes are its workers. The client of the
# subnet plays an attacker who replays what he has recorded, or a router with NAT.

import contextlib
import os
import socket
import struct
import subprocess
import sys
import time
from pathlib import Path

import subnet
from nodes import HBCTL, HEADER, Node, Skip, check, index_of, wait_for
from subnet import batch, inside, says, socket_in, will_say

PORT = 7694
SIGNED = HEADER.size + 8
ECHO = 9                    # in HEADER
RETURN_MS = 1000 + 100 + 2000       # the detection time, one interval and two seconds
FAMILIES = ("10.0.0.{}", 24), ("fd00::{}", 64)


def does(node, words):
    code, said = node.hbctl(*words.split())
    check(f"{words}: {said}", code, 0)


def write(net, monitor="10.0.0.1", more=""):
    Path(net.file).write_text(
        f"[Cluster]\nKey={net.settings['Key']}\n[Node n1]\nAddress={monitor}\n" +
        "".join(f"[Node n{i}]\nAddress=any\n" for i in (2, 3, 4)) + more, encoding="ascii")


def boot(net, node, name=None):
    """A worker finds its section by its host name."""
    done = subprocess.run(("unshare", "-u", "sh", "-c", f"hostname {name or node.name}; "
                           f"{HBCTL} -n {node.space} apply {net.file}"), check=False, text=True,
                          capture_output=True)
    check(f"apply on {node.name}", (done.returncode, done.stderr), (0, ""))


def start(net, address="10.0.0.1"):
    monitor, worker = net.nodes[:2]
    write(net, address)
    boot(net, monitor)
    boot(net, worker)
    meet(monitor, worker)
    return monitor, worker


def crash(net, node):
    with net.unplugged(node):
        does(node, "node del")


def where(monitor, name="n2"):
    path = monitor.path(name)
    return path.get("addr4") or path.get("addr6"), path.get("port")


def meet(monitor, *workers, at=None):
    """Both sides have the same session, as soon as hb promises."""
    def share(worker):
        path = monitor.path(worker.name)
        return path.get("session", 0) in [each.get("remote-session") for each in
                                          worker.peer("n1")["path"]]
    began = time.monotonic()
    wait_for("the sessions", lambda: all(map(share, workers)) and
             at in (None, where(monitor)[0]))
    subnet.check_within("the way up", 1000 * (time.monotonic() - began), RETURN_MS)


def story(node, name="n2"):
    return [f"{event['to']} {event['reason']}" for event in node.events()
            if event["type"] == "state" and event["peer"] == name][1:]


def drops(node):
    return sum(count for name, count in node.do("stats-get").items() if name.startswith("rx-drop"))


def test_workers_know_only_the_monitor(net):
    monitor, worker = start(net)
    check("the worker's peers", [peer["name"] for peer in worker.peers()], ["n1"])
    check("the addresses", (where(monitor), where(monitor, "n3")),
          (("10.0.0.2", PORT), (None, None)))
    says(monitor, f"apply {net.file}", 0, "")
    says(monitor, "config", 0, "[Node n2]\nAddress=any\n")
    says(monitor, "metrics", 0, 'peer="n2",path="0",address="any"')
    says(monitor, "", 0, "it has no fixed address, so this node waits for its packets")
    assert "Node n3 is not up at any address" in monitor.hbctl("doctor")[1]
    boot(net, net.nodes[2])
    subprocess.run((HBCTL, "key", "generate", f"{net.file}.key"), check=True)
    does(net.nodes[2], f"node set key-file {net.file}.key")
    will_say(monitor, "", 0, "uses another key")


def test_a_worker_opens_no_socket_in_a_vrf(net):
    """A fixed peer has opened one for its device."""
    monitor, worker = net.nodes[:2]
    monitor.ip("link add red up type vrf table 10")
    monitor.ip("link set eth0 master red")
    write(net, more="[Node db]\nAddress=10.0.0.9%eth0\n")
    boot(net, monitor)
    boot(net, worker)
    meet(monitor, worker)
    does(monitor, "peer del db")
    time.sleep(3)
    sockets = subprocess.check_output(("ss", "-N", monitor.space, "-uanH"), text=True)
    assert "7694" in sockets and "%" not in sockets, sockets
    subnet.sysctl(monitor, "ipv4/udp_l3mdev_accept", 1)
    meet(monitor, worker)


def test_a_worker_with_the_address_of_another_node(net):
    """Its host name decides."""
    monitor, worker = net.nodes[:2]
    write(net, "10.0.0.1")
    with open(net.file, "a", encoding="utf-8") as file:
        file.write("[Node db]\nAddress=10.0.0.2\n")
    boot(net, monitor)
    subprocess.run(("unshare", "-u", "sh", "-c", f"hostname {worker.name}; "
                    f"{HBCTL} -n {worker.space} apply {net.file}"), check=True, capture_output=True)
    check("its name", worker.do("node-get")["name"], worker.name)
    meet(monitor, worker)


def test_a_worker_changes_its_address(net):
    """As DHCP does, and as a route with another source does, which costs not even an event"""
    monitor, worker = net.nodes[:2]
    for form, length in FAMILIES:
        start(net, form.format(1))
        worker.ip(f"addr del {form.format(2)}/{length} dev eth0")
        time.sleep(20)
        worker.ip(f"addr add {form.format(22)}/{length} dev eth0")
        meet(monitor, worker, at=form.format(22))
        before = story(monitor)
        worker.ip(f"addr add {form.format(23)}/{length} dev eth0")
        time.sleep(1)
        for last in 22, 23:
            worker.ip(f"route replace {form.format(1)} dev eth0 src {form.format(last)}")
            meet(monitor, worker, at=form.format(last))
            time.sleep(3)
        check("the events", story(monitor), before)
        for node in worker, monitor:
            does(node, "peer del all")


def test_a_link_local_worker(net):
    monitor, worker = net.nodes[:2]
    monitor.ip("addr add fe80::1/64 dev eth0")
    start(net, "fe80::1%eth0")
    time.sleep(3)
    check("the events", (story(monitor), story(worker, "n1")), (["up none"], ["up none"]))


def test_a_monitor_with_two_networks(net):
    """The worker's second path is a spare, and takes over."""
    net.add_network()
    monitor, worker = start(net, "10.0.0.1 10.1.0.1")
    time.sleep(5)
    first, before = where(monitor)[0], drops(monitor)
    check("refused questions", monitor.do("stats-get")["rx-drop-address"], 0)
    time.sleep(15)
    check("the address and the drops", (where(monitor)[0], drops(monitor)), (first, before))
    batch(net.switch, f"link set {'port2' if first == '10.0.0.2' else 'back2'} nomaster")
    time.sleep(5)
    check("the other address", {first, where(monitor)[0]}, {"10.0.0.2", "10.1.0.2"})
    check("the events", story(monitor), ["up none"])


def test_a_move_takes_the_device_along(net):
    """The worker moves to the other network, where it calls another address of the monitor. From
    then on, only the cable of that network concerns it."""
    net.add_network()
    monitor, worker = start(net)
    does(worker, "path set n1 0 addr 10.1.0.1")
    meet(monitor, worker, at="10.1.0.2")
    path, eth1 = monitor.path("n2"), index_of(monitor, "eth1")
    check("its way", (path["source4"], path["out-ifindex"], path["in-ifindex"]),
          ("10.1.0.1", eth1, eth1))
    batch(net.switch, "link set port1 down")
    monitor.ip("link set eth0 down")
    time.sleep(5)
    check("the events", (story(monitor), story(worker, "n1")), (["up none"], ["up none"]))
    batch(net.switch, "link set back1 down")
    wait_for("the death", lambda: monitor.peer("n2")["state"] == "down")
    check("the blame", [event.get("blame") for event in monitor.events()
                        if event["type"] == "state"][-1], "local")
    says(monitor, "", 0, "this machine has no link there")


def test_the_monitor_changes(net):
    """The worker calls its second address, and later a third. Meanwhile, the monitor's route back,
    its key and its file change. The answers always come from the address that the worker calls."""
    def stays(source, device):
        time.sleep(3)
        path = monitor.path("n2")
        check("its way", (path["source4"], path["out-ifindex"]),
              (source, index_of(monitor, device)))
        check("the events", (story(monitor), story(worker, "n1")), (["up none"], ["up none"]))

    net.add_network()
    batch(net.nodes[0], "addr add 10.0.0.11/24 dev eth0", "addr add 10.0.0.12/24 dev eth0")
    monitor, worker = start(net, "10.0.0.11")
    stays("10.0.0.11", "eth0")
    monitor.ip("route add 10.0.0.2 via 10.1.0.2")
    stays("10.0.0.11", "eth1")
    monitor.ip("route del 10.0.0.2")
    subprocess.run((HBCTL, "key", "generate", f"{net.file}.key"), check=True)
    write(net, "10.0.0.11", f"[Node db]\nAddress=10.0.0.9\n[Cluster]\nKey={net.file}.key\n")
    boot(net, monitor)
    stays("10.0.0.11", "eth0")
    does(worker, "path set n1 0 addr 10.0.0.12")
    stays("10.0.0.12", "eth0")


def test_the_monitor_names_its_own_link(net):
    """Also for n3, which it has never heard"""
    def both_have(cause):
        time.sleep(4)
        for subject in "n2 at 10.0.0.2", "n3":
            will_say(monitor, "", 0, f"{subject}: {cause}")

    monitor, worker = start(net)
    batch(net.switch, "link set port1 down")
    both_have("this machine has no link")
    batch(net.switch, "link set port1 up")
    meet(monitor, worker)
    monitor.ip("link set eth0 down")
    both_have("the device eth0 is down")
    monitor.ip("link set eth0 up")
    meet(monitor, worker)
    crash(net, worker)
    both_have("it has no fixed address")


def test_the_monitor_cannot_answer(net):
    """The questions come from an address that the path does not know yet."""
    monitor, worker = net.nodes[:2]
    batch(worker, "addr add 192.0.2.2 dev lo", "route add 10.0.0.1 dev eth0 src 192.0.2.2",
          f"neigh replace 10.0.0.1 lladdr {subnet.card(1).hex(':')} dev eth0")
    write(net)
    boot(net, monitor)
    boot(net, worker)
    will_say(monitor, "", 0, "the peer sends from 192.0.2.2, but this node has no route")
    inside(monitor, "nft", "table ip f { chain c { type filter hook output priority 0; drop; }; }")
    monitor.ip("route add 192.0.2.2 via 10.0.0.2")
    will_say(monitor, "", 0, "own firewall refuses the heartbeats; let it send to UDP port 7694")
    assert monitor.do("stats-get")["tx-refused"], "the refusals have no counter"
    with full_neighbour_table(monitor):
        inside(monitor, "nft", "delete table ip f")
        will_say(monitor, "", 0, "n2: the neighbour table of this machine is full")
        says(monitor, "", 0, "n3: the neighbour table of this machine is full")
    meet(monitor, worker)


@contextlib.contextmanager
def full_neighbour_table(node):
    """It is the table of the whole guest."""
    if not os.environ.get("HB_VEHICLE"):
        raise Skip("this would fill a table of the whole machine")
    limit = Path("/proc/sys/net/ipv4/neigh/default/gc_thresh3")
    usual = limit.read_text(encoding="ascii")
    subnet.sysctl(node, "ipv4/neigh/eth0/base_reachable_time_ms", 9999999)
    batch(node, "neigh flush dev eth0", *(
        f"neigh add 10.0.0.{i} lladdr 02:00:00:00:01:01 dev eth0 nud reachable"
        for i in range(100, 120)))
    limit.write_text("10", encoding="ascii")
    try:
        yield
    finally:
        limit.write_text(usual, encoding="ascii")


@contextlib.contextmanager
def behind_nat(net, how):
    """Three workers. The monitor's second address is not the one that routing would choose."""
    router = net.client
    batch(router, "link add lan up type bridge mcast_snooping 0", "addr add 192.168.0.1/24 dev lan",
          "addr add fd01::1/64 dev lan nodad")
    batch(net.nodes[0], "addr add 10.0.0.11/24 dev eth0",
          "addr add fd00::11/64 dev eth0 preferred_lft 0")
    for name in "ipv4/ip_forward", "ipv6/conf/all/forwarding":
        subnet.sysctl(router, name, 1)
    inside(router, "nft", "table inet n { chain c { type nat hook postrouting priority 100; "
           f"oif eth0 masquerade {how}; }}; }}")
    with contextlib.ExitStack() as stack:
        workers = [stack.enter_context(contextlib.closing(Node(f"n{i}x"))) for i in (2, 3, 4)]
        for i, worker in enumerate(workers, 2):
            worker.name = f"n{i}"
            router.ip(f"link add in{i} up master lan type veth peer name eth0 netns {worker.space}")
            batch(worker, "link set eth0 up", f"addr add 192.168.0.{i}/24 dev eth0",
                  f"addr add fd01::{i}/64 dev eth0 nodad", "route add default via 192.168.0.1",
                  "route add default via fd01::1")
        time.sleep(3)
        yield workers


def test_workers_behind_nat(net):
    """The monitor restarts, and the router gives out other ports."""
    monitor = net.nodes[0]
    with behind_nat(net, "random") as workers:
        for form, _ in FAMILIES:
            write(net, form.format(11))
            for node in monitor, *workers:
                boot(net, node)
            meet(monitor, *workers)
            crash(net, monitor)
            boot(net, monitor)
            meet(monitor, *workers)
            does(monitor, "leave")
            time.sleep(15)
            boot(net, monitor)
            meet(monitor, *workers)
            before = [story(monitor, worker.name) for worker in workers]
            ends = {where(monitor, worker.name) for worker in workers}
            check("the router", ({end[0] for end in ends}, len(ends)), ({form.format(99)}, 3))
            # A masquerading router forgets its connections with an address.
            batch(net.client, *(f"addr {verb} {form.format(99)}/{length} dev eth0"
                                for each, length in FAMILIES if each == form
                                for verb in ("del", "add")))
            time.sleep(5)
            check("old ports", ends & {where(monitor, worker.name) for worker in workers}, set())
            check("the events", [story(monitor, worker.name) for worker in workers], before)
            for node in *workers, monitor:
                does(node, "peer del all")


def test_an_absent_worker_costs_nothing(net):
    monitor, worker = start(net)
    crash(net, worker)
    time.sleep(60)
    before = monitor.do("stats-get")
    time.sleep(30)
    after = monitor.do("stats-get")
    check("packets", [after[key] - before[key] for key in ("tx-beats", "tx-errors")], [0, 0])
    boot(net, worker)
    meet(monitor, worker)
    check("the events", story(monitor), ["up none", "down timeout", "up none"])


def test_a_clone_replaces_nobody(net):
    """But a restart at the same address is known at once, and the clone follows a death."""
    monitor, worker = start(net)
    clone = net.nodes[2]
    boot(net, clone, "n2")
    will_say(monitor, "check", 1, "two machines use this name, at 10.0.0.2 and at 10.0.0.3")
    time.sleep(15)
    check("the clone", (story(monitor), story(clone, "n1"), clone.do("stats-get")["rx-beats"]),
          (["up none"], [], 0))
    does(clone, "peer disable all")
    crash(net, worker)
    boot(net, worker)
    meet(monitor, worker)
    does(clone, "peer enable all")
    crash(net, worker)
    wait_for("the clone", lambda: where(monitor)[0] == "10.0.0.3")
    check("the events", story(monitor)[1:], ["down restart", "up none", "down timeout", "up none"])


def drain(sock):
    packets = []
    with contextlib.suppress(BlockingIOError):
        while True:
            packets.append(sock.recv(2048, socket.MSG_DONTWAIT))
    return packets


def recorded(tap):
    """What the worker has sent since the last call"""
    return [packet[28:] for packet in drain(tap)
            if packet[9] == socket.IPPROTO_UDP and packet[12:16] == socket.inet_aton("10.0.0.2") and
            struct.unpack_from(">H", packet, 22)[0] == PORT]


def test_a_replay_moves_nothing(net):
    """It gets only answers, which are few and no longer than the questions."""
    def replay():
        drain(attacker)
        began = time.monotonic()
        for packet in 20 * packets:
            attacker.sendto(packet, ("10.0.0.1", PORT))
            time.sleep(0.0002)
        most = 8 + 80 * (time.monotonic() - began)
        time.sleep(2)
        answers = drain(attacker)
        assert 0 < len(answers) <= most, f"{len(answers)} answers, and not at most {most}"
        check("their size", {len(answer) for answer in answers}, {SIGNED})
        check("the address", where(monitor), ("10.0.0.2", PORT))

    monitor = net.nodes[0]
    with socket_in(monitor, socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(0x800)) as tap, \
            socket_in(net.client, socket.AF_INET, socket.SOCK_DGRAM) as attacker:
        _, worker = start(net)
        does(monitor, "service add news state up")
        time.sleep(1)
        does(worker, "peer disable n1")
        does(worker, "peer enable n1")
        meet(monitor, worker)
        time.sleep(1)
        packets, before = recorded(tap), story(monitor)
        check("questions and heartbeats", {bool(HEADER.unpack_from(packet)[ECHO])
                                           for packet in packets}, {False, True})
        replay()
        check("while it lives", story(monitor), before)
        with net.unplugged(worker):
            time.sleep(60)
            packets += recorded(tap)
            sent = monitor.do("stats-get")["tx-beats"]
            replay()
            check("after its death",
                  (story(monitor)[len(before):], monitor.do("stats-get")["tx-beats"]),
                  (["down timeout"], sent))


def test_a_peer_changes_its_kind(net):
    """Without a gap in its heartbeats"""
    monitor, worker = net.nodes[:2]
    for node, other, address in (monitor, worker, "10.0.0.2"), (worker, monitor, "10.0.0.1"):
        does(node, f"node set name {node.name} key-file {net.settings['Key']}")
        does(node, f"peer add {other.name} addr {address} multiplier 2")
    meet(monitor, worker)
    for words, roams in (("peer set n2 addr any", 1), ("path set n2 any addr 10.0.0.2", 0),
                         ("path set n2 0 addr any", 1)):
        does(monitor, words)
        time.sleep(1)
        check(words, (monitor.path("n2").get("any-address", 0), where(monitor)),
              (roams, ("10.0.0.2", PORT)))
    check("the events", (story(monitor), story(worker, "n1")), (["up none"], ["up none"]))
    does(monitor, "leave")
    does(monitor, "node set port 7700")
    check("with another port", monitor.path("n2").get("any-address"), 1)


if __name__ == "__main__":
    sys.exit(subnet.main(globals()))
