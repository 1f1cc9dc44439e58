#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# What the gate stops on a node without the lease, and what it lets pass. The thread of the module
# would delete the address there. So a local route stands in for a thread that is late.

import contextlib
import os
import select
import socket
import struct
import sys
import time

from nodes import Node, Skip, check, in_virtual_time, run, trap, wait_for
from subnet import (ADDRESS, ADDRESS6, batch, candidacies, card, family_of, group, has, inside,
                    main, reaches, says, socket_in, sysctl, will_say)

BOTH = f"{ADDRESS}/24 {ADDRESS6}/64"
PORT = 5000
IP_TRANSPARENT, IPV6_TRANSPARENT = 19, 75
# The longest lease, and a time after which a node that has left has no gate
HANDOVER_S, LIFTED_S = 5.1, 6.5


def need_debians_kernel(why):
    if os.environ.get("HB_VEHICLE", "").startswith("uml"):
        raise Skip(f"User-Mode Linux has no {why}")


def lead_to(net, node):
    """As a client with a stale neighbour entry"""
    batch(net.client, *(f"neigh replace {each} lladdr {card(node.number).hex(':')} dev eth0"
                        for each in (ADDRESS, ADDRESS6)))


def udp(node, address, port=0):
    sock = socket_in(node, family_of(address), socket.SOCK_DGRAM)
    sock.setsockopt(*((socket.IPPROTO_IPV6, IPV6_TRANSPARENT) if ":" in address else
                      (socket.IPPROTO_IP, IP_TRANSPARENT)), 1)
    sock.settimeout(0.2)
    sock.bind((address, port))
    return sock


def arrives(sender, source, to, receiver, at):
    """The source of the datagram as it arrives, or None"""
    with udp(sender, source) as out, udp(receiver, at, PORT) as sock, contextlib.suppress(OSError):
        out.sendto(b"?", (to, PORT))
        return sock.recvfrom(9)[1][0]
    return None


def test_accepts_and_sends_nothing(net):
    n1, n2, _ = net.start(Address=BOTH)
    batch(n2, *(f"route add local {each} dev lo" for each in (ADDRESS, ADDRESS6)))
    for node in n1, n2:
        lead_to(net, node)
        for address, client in (ADDRESS, "10.0.0.99"), (ADDRESS6, "fd00::99"):
            check(f"{node.name} accepts", arrives(net.client, client, address, node, address),
                  client if node is n1 else None)
            check(f"{node.name} sends", arrives(node, address, client, net.client, client),
                  address if node is n1 else None)


def test_arp(net):
    _, n2, _ = net.start()
    n2.ip(f"route add local {ADDRESS} dev lo")
    with socket_in(net.client, socket.AF_PACKET, socket.SOCK_RAW, socket.htons(0x806)) as sock:
        sock.sendto(b"\xff" * 6 + card(99) + struct.pack(">HHHBBH", 0x806, 1, 0x800, 6, 4, 1) +
                    card(99) + socket.inet_aton("10.0.0.99") + bytes(6) +
                    socket.inet_aton(ADDRESS), ("eth0", 0))
        sock.settimeout(0.1)
        cards = set()
        with contextlib.suppress(TimeoutError):
            while True:
                frame = sock.recv(99)
                if frame[21] == 2 and frame[28:32] == socket.inet_aton(ADDRESS):
                    cards.add(frame[6:12])
    check("who answers", cards, {card(1)})


def test_nat(net):
    n1, n2, n3 = net.start()
    for node in n1, n2:
        sysctl(node, "ipv4/ip_forward", 1)
        inside(node, "nft", f"""table ip nat {{
            chain in {{ type nat hook prerouting priority -100
                ip daddr {ADDRESS} udp dport {PORT} dnat to 10.0.0.3; }}
            chain out {{ type nat hook postrouting priority 100
                ip daddr 10.0.0.99 udp dport {PORT} snat to {ADDRESS}; }}
        }}""")
        lead_to(net, node)
        check(f"DNAT on {node.name}", arrives(net.client, "10.0.0.99", ADDRESS, n3, "10.0.0.3"),
              "10.0.0.99" if node is n1 else None)
        check(f"SNAT on {node.name}", arrives(node, f"10.0.0.{node.number}", "10.0.0.99",
                                              net.client, "10.0.0.99"),
              ADDRESS if node is n1 else None)


@contextlib.contextmanager
def pod_on(node):
    pod = Node("pod")
    try:
        batch(node, f"link add pod up type veth peer name eth0 netns {pod.space}",
              "addr add 10.7.0.1/24 dev pod")
        batch(pod, "link set eth0 up", "addr add 10.7.0.2/24 dev eth0",
              "route add default via 10.7.0.1")
        sysctl(node, "ipv4/ip_forward", 1)
        yield pod
    finally:
        pod.close()


def answers(client, source, server):
    """Whether the server at 10.0.0.1 answers a question to the floating address"""
    with udp(client, source) as asks, udp(server, "10.0.0.1", PORT) as sock, \
            contextlib.suppress(OSError):
        asks.sendto(b"?", (ADDRESS, PORT))
        sock.sendto(b"!", sock.recvfrom(9)[1])
        return asks.recvfrom(9) == (b"!", (ADDRESS, PORT))
    return False


def test_each_node_translates_the_address(net):
    """As kube-proxy does. The witness plays a client behind the second card of the standby."""
    net.add_network()
    n1, n2, n3 = net.start()
    inside(n2, "nft", f"""table ip nat {{
        chain service {{ ip daddr {ADDRESS} udp dport {PORT} dnat to 10.0.0.1; }}
        chain in {{ type nat hook prerouting priority -100; jump service; }}
        chain own {{ type nat hook output priority -100; jump service; }}
        chain out {{ type nat hook postrouting priority 100; ct status dnat snat to 10.0.0.2; }}
    }}""")
    lead_to(net, n2)
    n3.ip(f"route add {ADDRESS} via 10.1.0.2")
    with pod_on(n2) as pod:
        for device in "", "%lo":
            net.write(Address=f"{ADDRESS}/24{device}")
            net.apply(*net.nodes)
            before = group(n2)["gate-drops"]
            check("the standby and its pod",
                  (answers(n2, "10.0.0.2", n1), answers(pod, "10.7.0.2", n1)), (True, True))
            check("outside", (answers(net.client, "10.0.0.99", n1), answers(n3, "10.1.0.3", n1)),
                  (False, False))
            assert group(n2)["gate-drops"] >= before + 2
    says(n2, "group", 0, "dropped here without the lease")


def start_for_long(net, **changes):
    """The client asks rarely, because each question costs real time."""
    net.start(**changes)
    net.asker.communicate()
    net.watch(100000)
    return net.nodes


def test_a_published_port_while_hb_stops(net):
    """As with docker run -p ADDRESS:PORT:PORT. Conntrack goes on translating for a client that
    still knows the card of the former holder, although no device has the address."""
    def is_served():
        return arrives(net.client, "10.0.0.99", ADDRESS, pod, "10.7.0.2") is not None

    n1, n2, _ = start_for_long(net)
    inside(n1, "nft", f"""table ip nat {{
        chain in {{ type nat hook prerouting priority -100
            iifname != "pod" ip daddr {ADDRESS} udp dport {PORT} dnat to 10.7.0.2; }}
        chain out {{ type nat hook postrouting priority 100
            ip saddr 10.7.0.0/24 oifname != "pod" snat to 10.0.0.1; }}
    }}""")
    with pod_on(n1) as pod:
        lead_to(net, n1)
        check("on the holder", is_served(), True)
        began = time.monotonic()
        n1.hbctl("leave")
        check("at once", (has(n1), is_served()), (False, False))
        wait_for("the next holder", lambda: has(n2))
        wait_for("the end of the gate", is_served)
        assert time.monotonic() - began > HANDOVER_S
        net.apply(n1)
        check("after a start", is_served(), False)
        for what, words in (("a restart", ["leave"]), ("a reboot", ["leave", "reboot"]),
                            ("a shutdown", ["leave", "shutdown"]),
                            ("disabled peers", ["peer", "disable", "all"])):
            check(what, (n1.hbctl(*words)[0], is_served()), (0, False))
            if what == "a restart":
                net.apply(n1)
            time.sleep(LIFTED_S)
            check(f"long after {what}", is_served(), False)
            net.apply(n1)


def stop_and_set_by_hand(net):
    """All members leave, and n2 gets the addresses at once."""
    n2 = start_for_long(net, Address=BOTH)[1]
    for node in net.nodes:
        check("leave", node.hbctl("leave")[0], 0)
    batch(n2, *(f"addr add {each} dev eth0" for each in BOTH.split()))
    time.sleep(LIFTED_S)
    lead_to(net, n2)
    check_by_hand(net, "after a stop")


def check_by_hand(net, when):
    wait_for(when, lambda: reaches(net.client) and reaches(net.client, ADDRESS6))
    for address in ADDRESS, ADDRESS6:
        check(when, [node.name for node in net.nodes if has(node, address)], ["n2"])


def test_a_stopped_node_leaves_the_address_alone(net):
    stop_and_set_by_hand(net)
    n2 = net.nodes[1]
    n2.do("group-set", {"name": "web", "lease-time-us": 300000, "address": [{"addr4": ADDRESS}],
                        "member": [{"name": each.name, "rank": 1} for each in net.nodes]})
    check_by_hand(net, "with other settings")
    for words in ["leave"], ["leave", "reboot"], ["node", "del"]:
        check(words, n2.hbctl(*words)[0], 0)
        check_by_hand(net, f"after {words}")


def test_a_node_that_returns_probes_again(net):
    stop_and_set_by_hand(net)
    n1, n2, n3 = net.nodes
    net.apply(n1, n3)
    time.sleep(LIFTED_S)
    check("while n2 has it", (candidacies(n1)["n1"], has(n1)), ("in-use", False))
    net.apply(n2)
    check("after its start", (has(n2), has(n2, ADDRESS6)), (False, False))
    wait_for("a holder", lambda: group(n3).get("holder"))
    net.settles_on(n1 if group(n3)["holder"] == "n1" else n2)


def test_advice_names_the_gate(net):
    """NAT is chosen at the first packet of a connection, so the witness must not begin."""
    n2 = net.nodes[1]
    inside(n2, "nft", "table ip nat { chain out { type nat hook postrouting priority 100; "
           f"ip daddr 10.0.0.3 snat to {ADDRESS}; }}; }}")
    net.write()
    net.apply(n2)
    will_say(n2, "status", 0, "source NAT gives the heartbeats a virtual IP")
    check("packets that a firewall has refused", n2.do("stats-get").get("tx-refused", 0), 0)


def balance(node, server):
    """As ipvsadm -A -u ADDRESS:PORT, and -a -m. The structure is ip_vs_service_user."""
    service = struct.pack("H2x4s2sI16sIII", socket.IPPROTO_UDP, socket.inet_aton(ADDRESS),
                          PORT.to_bytes(2, "big"), 0, b"rr", 0, 0, 2 ** 32 - 1)
    with socket_in(node, socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW) as sock:
        sock.setsockopt(socket.IPPROTO_IP, 0x482, service)
        sock.setsockopt(socket.IPPROTO_IP, 0x487, service + struct.pack(
            "4s2sIiII", socket.inet_aton(server), PORT.to_bytes(2, "big"), 0, 1, 0, 0))


@in_virtual_time
def test_ipvs(net):
    """The standby is the real server, and has the address as its gateway to the client."""
    need_debians_kernel("IPVS")
    run("modprobe", "ip_vs_rr")
    n1, n2, n3 = net.start()
    for node in n1, n3:
        sysctl(node, "ipv4/ip_forward", 1)
        balance(node, "10.0.0.2")
    n2.ip(f"route add 10.0.0.99 via {ADDRESS}")
    with udp(net.client, "10.0.0.99") as client, udp(n2, "10.0.0.2", PORT) as server:
        client.sendto(b"?", (ADDRESS, PORT))
        server.sendto(b"!", server.recvfrom(9)[1])
        check("the answer", client.recvfrom(9), (b"!", (ADDRESS, PORT)))
    n3.ip(f"route add local {ADDRESS} dev lo")
    lead_to(net, n3)
    check("on the witness", arrives(net.client, "10.0.0.99", ADDRESS, n2, "10.0.0.2"), None)


@in_virtual_time
def test_ipsec(net):
    """A gateway wraps what it forwards for the witness."""
    need_debians_kernel("IPsec")
    n1, n2, n3 = net.start()
    tunnel = f"src {ADDRESS} dst 10.0.0.99 proto esp spi 1 mode tunnel"
    for node in n1, n2:
        sysctl(node, "ipv4/ip_forward", 1)
        batch(node, f"route replace local {ADDRESS} dev lo", "route add 10.8.0.0/24 via 10.0.0.99",
              f"xfrm state add {tunnel} enc cipher_null '' auth digest_null ''",
              f"xfrm policy add dst 10.8.0.0/24 dir out tmpl {tunnel}")
        n3.ip(f"route replace 10.8.0.0/24 via 10.0.0.{node.number}")
        with socket_in(net.client, socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ESP) as sock, \
                udp(n3, "10.0.0.3") as out:
            out.sendto(b"?", ("10.8.0.1", PORT))
            check(f"ESP from {node.name}", bool(select.select([sock], [], [], 0.2)[0]), node is n1)


def test_a_container_of_the_standby_reaches_the_holder(net):
    n1, n2, _ = net.start()
    with pod_on(n2) as pod:
        n1.ip("route add 10.7.0.0/24 via 10.0.0.2")
        wait_for("an answer", lambda: reaches(pod))


@in_virtual_time
def test_a_pause(net):
    """The CPU stands still in softirq, just before a packet meets the gate. The clock runs, but no
    timer can close the gate. A pause of 400 ms ends the lease, and one of 1 ms does not."""
    def accepts():
        return arrives(net.client, "fd00::99", ADDRESS6, n1, "::") is not None

    need_debians_kernel("kprobes")
    # No other packet of this test meets these functions.
    ways = {"udp_v6_early_demux": accepts, "icmp_echo": lambda: reaches(net.client)}
    n1 = net.nodes[0]
    net.write(Address=BOTH, Holders="n1")
    net.apply(*net.nodes)
    lead_to(net, n1)
    for function, passes in ways.items():
        for ms in 1, 400:
            wait_for("the lease", lambda: reaches(net.client) and reaches(net.client, ADDRESS6))
            with trap(0, f"{function} {ms}"):
                check(f"after {ms} ms in {function}", passes(), ms == 1)


sys.exit(main(globals()))
