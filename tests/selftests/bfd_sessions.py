#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Sessions with BIRD, FRR, keepalived and Open vSwitch, as far as RIVALS has them. Only BIRD has
# authentication, and only FRR can say AdminDown. tshark reads the packets of hb.

import contextlib
import functools
import os
import socket
import struct
import subprocess
import sys

from attributes import bfd_key
from bfd import MULTIHOP_PORT, PORT, TYPES, Key, P, Peer, Router, decode, has
from bfd_speakers import ROOT, Bird, Frr, Keepalived, OpenVswitch, prepare
from cables import with_new_nodes
from nodes import check, enter, main, only_if, stalls, wait_for
from promptly import S, need_virtual_time, sleep


def add(a, path=None, **attrs):
    peer = Peer(a, "r")
    a.do("peer-new", {"name": "r", "protocol": "bfd", "interval-us": 100000,
                      "path": [path or {"addr4": "10.0.0.2", "ifname": "eth0"}], **attrs})
    return peer


def settles(peer, speaker, ms):
    """Both sides use this interval, and stay up."""
    def is_so():
        item = peer.peer()
        path = item["path"][0]
        return (path.get("remote-bfd-state"), path["polling"], path["tx-interval-us"],
                item["detect-us"]) == ("up", 0, ms * 1000, ms * 3000)
    wait_for(f"a session at {ms} ms", is_so)
    sleep(3 * S)
    check("the other side", speaker.state(), "up")


def notices(speaker):
    wait_for("the end of the session there", lambda: speaker.state() in ("down", "init"))


def life(kind, a, b):
    a.ip("link set eth0 address 02:00:00:00:00:01")
    with kind(b) as speaker:
        speaker.start(100)
        peer = add(a)
        settles(peer, speaker, 100)
        peer.tells("up")

        # A session that flaps there says so here.
        for ms in 700, 100:
            peer.set(interval_us=ms * 1000)
            settles(peer, speaker, ms)
        for ms in 600, 100:
            speaker.retime(ms)
            settles(peer, speaker, ms)
        peer.tells()

        # Routing can prefer another source at any time, and FRR would drop packets from it.
        a.ip("addr add 10.0.0.5/24 dev eth0")
        a.ip("route add 10.0.0.2 dev eth0 src 10.0.0.5")
        sleep(S)
        peer.tells()
        a.ip("route del 10.0.0.2")

        known = peer.path()["remote-session"]
        with b.silent():
            sleep(S)
            has(peer.tells("down timeout")[0], detect_ns=300 * 10 ** 6)
            notices(speaker)
        settles(peer, speaker, 100)
        # keepalived draws a new discriminator when it leaves Up, and clears its diagnostic in
        # Init. So its packets are those of a restart.
        check("the same discriminator", peer.path()["remote-session"] == known,
              kind is not Keepalived)
        peer.tells(*["mistake"] * (kind is not Keepalived), "up")

        with a.silent():
            notices(speaker)
            sleep(2 * S)
            has(peer.tells("down remote-down")[0], remote_diagnostic="expired")
        settles(peer, speaker, 100)
        peer.tells("up")

        # The stall stops the speaker too, so node a has to stay silent until it has noticed.
        with stalls() as stall, a.silent():
            stall("all", 500)
            notices(speaker)
        settles(peer, speaker, 100)
        check("changes", [(event["type"], event["to"]) for event in peer.events()
                          if event["type"] != "stall"], [("path", "down"), ("path", "up")])

        for attr, off, reason in ("enabled", 0, "admin"), ("withdraw", 1, "withdrawn"):
            peer.set(**{attr: off})
            sleep(3 * S)
            has(peer.path(), remote_bfd_state="init" if off else "down")
            notices(speaker)
            peer.set(**{attr: 1 - off})
            settles(peer, speaker, 100)
            peer.tells(f"admin-down {reason}", "init admin", "up")

        if kind is Frr:
            speaker.peer("shutdown")
            sleep(5 * S)
            speaker.peer("no shutdown")
            settles(peer, speaker, 100)
            peer.tells("left admin", "up")

        speaker.kill()
        sleep(S)
        peer.tells("down timeout")


def authentication(kind, a, b):
    """With a change of the key, and new sequence numbers. A wrong key ends the session."""
    def keys(*numbers):
        return f"authentication {kind.replace('-', ' ').replace('ous', 'ous keyed')}; " + \
            "".join(f'password "secret-{number}" {{ id {number}; }}; ' for number in numbers)

    ours = [bfd_key(number, b"secret-%d" % number) for number in (1, 2)]
    with Bird(b) as bird:
        bird.start(100, keys(1, 2))
        peer = add(a, **{"bfd-auth": kind, "bfd-key": ours, "bfd-key-send": 2})
        settles(peer, bird, 100)
        bird.start(100, keys(2))
        peer.set(bfd_key=ours[1:])
        settles(peer, bird, 100)
        peer.tells("up")
        check("drops", {name: count for name, count in a.do("stats-get").items()
                        if name.startswith("rx-drop") and count}, {})
        a.do("peer-del", {"name": "r"})
        peer = add(a, **{"bfd-auth": kind, "bfd-key": ours[1:]})
        settles(peer, bird, 100)
        peer.set(bfd_key=[bfd_key(2, b"wrong")])
        notices(bird)
        wait_for("the reason", lambda: peer.path().get("obstacle") == "key")


def other_ways(a, b):
    for number, node in enumerate((a, b), 1):
        node.ip(f"addr add fe80::{number}/64 dev eth0 nodad")
    for neighbor, path, attrs in (
            ('fd00::1 dev "eth0" local fd00::2', {"addr6": "fd00::2"}, {"passive": 1}),
            ('fe80::1 dev "eth0" local fe80::2',
             {"addr6": "fe80::2", "local6": "fe80::1", "ifname": "eth0"}, {}),
            ("10.0.0.1 local 10.0.0.2 multihop", {"addr4": "10.0.0.2"}, {"multihop": 1})):
        with Bird(b) as bird:
            bird.start(100, neighbor=neighbor)
            settles(add(a, path, **attrs), bird, 100)
            a.do("peer-del", {"name": "r"})


def all_kinds_of_packets(a, b):
    """Of node a, as frames"""
    # For complete checksums
    subprocess.run(("ip", "netns", "exec", a.space, "ethtool", "-K", "eth0", "tx", "off"),
                   check=True, capture_output=True)
    enter(f"/run/netns/{b.space}")
    with socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as tap:
        enter("/proc/1/ns/net")
        tap.bind(("eth0", 3))       # ETH_P_ALL
        for number, kind in enumerate((None, *TYPES)):
            with Router.sockets:
                r = Router(a, b, ("10.0.0.2", "fd00::2")[number % 2],
                           port=(PORT, MULTIHOP_PORT)[number // 2 % 2])
                r.key = kind and Key(kind, number, b"secret")
                sleep(S)
                r.up()
                r.answers(flags=P)
                for attrs in {"withdraw": 1}, {"withdraw": 0}, {"enabled": 0}:
                    r.set(**attrs)
                a.do("peer-del", {"name": "r"})
            with contextlib.suppress(BlockingIOError):
                while True:
                    frame, (_, protocol, direction, *_) = tap.recvfrom(2048, socket.MSG_DONTWAIT)
                    next_header, payload = {0x800: (23, 42), 0x86dd: (20, 62)}.get(protocol, (0, 0))
                    if direction == socket.PACKET_HOST and payload and frame[next_header] == 17:
                        yield frame, decode(frame[payload:]), number


@only_if(os.path.exists(f"{ROOT}/usr/bin/tshark"))
def test_tshark(a, b):
    """It finds the same fields, and has no remark."""
    packets = list(all_kinds_of_packets(a, b))
    check("kinds", len({(packet.state, number) for _, packet, number in packets}), 4 * 6)
    pcap = struct.pack("=IHH4I", 0xa1b2c3d4, 2, 4, 0, 0, 65535, 1) + b"".join(
        struct.pack("=4I", 0, 0, len(frame), len(frame)) + frame for frame, *_ in packets)
    fields = ("_ws.expert", "_ws.malformed", "udp.checksum.status", "bfd.sta", "bfd.diag",
              "bfd.my_discriminator", "bfd.desired_min_tx_interval", "bfd.auth.type")
    lines = subprocess.run(
        ("chroot", ROOT, "/usr/bin/tshark", "-nr-", "-oudp.check_checksum:TRUE",
         "-oip.check_checksum:TRUE", "-Tfields", *(f"-e{name}" for name in fields)),
        input=pcap, stdout=subprocess.PIPE, check=True).stdout.decode().splitlines()
    check("fields", [line.split("\t") for line in lines],
          [["", "", "1", f"{packet.state:#04x}", f"{packet.diag:#04x}", f"{packet.mine:#010x}",
            str(packet.tx_us), str(number or "")] for _, packet, number in packets])
    print(f"# {len(packets)} packets")


def with_each_speaker():
    for kind, program in ((Bird, "sbin/bird"), (Frr, "lib/frr"), (Keepalived, "sbin/keepalived"),
                          (OpenVswitch, "bin/ovs-vsctl")):
        if not os.path.exists(f"{ROOT}/usr/{program}"):
            continue
        yield kind.__name__.lower(), functools.partial(life, kind)
        if kind is Bird:
            yield "bird_other_ways", other_ways
            for name in TYPES:
                yield f"bird_{name}", functools.partial(authentication, name)


tests_of_speakers = with_each_speaker()
need_virtual_time()
sys.exit(main(globals(), prepare, with_new_nodes))
