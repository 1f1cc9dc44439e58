#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Real network cards, which tests/run puts into the guest. Only for these the module keeps
# frames ready that tell the peers of a panic. It must let go of a card that is removed.
#
#   +-------------------+           +-------------------+
#   | A   node a        |  virtio   | B   node b        |
#   |     10.8.0.1 card +-----------+ card 10.8.0.2     |
#   |     fd08::1       |           |      fd08::2      |
#   +-------------------+           +-------------------+

import contextlib
import glob
import os
import subprocess
import sys

from attributes import key
from nodes import check, load_helper, main, run, sets_up, skip, wait_for

DRIVER = "/sys/bus/virtio/drivers/virtio_net"
GASP = "/sys/module/hb/parameters/gasp"
TELL = "/sys/module/hb_panic/parameters/tell"
GASPS = 3               # copies, as in kmod/peer/gasp.c
cards = []              # names for the driver, and of the network devices


def write(path, text):
    with open(path, "w", encoding="ascii") as file:
        file.write(text)


def device_of(card):
    return os.listdir(f"{DRIVER}/{card}/net")[0]


def prepare():
    if not os.environ.get("HB_VEHICLE"):
        skip("the test would take two network cards away from this machine")
    subprocess.run(("modprobe", "-a", "virtio_pci", "virtio_net"), check=False)
    cards.extend(sorted(map(os.path.basename, glob.glob(f"{DRIVER}/virtio*"))))
    if len(cards) < 2:
        skip("there are no two cards")
    # The tests call their cables eth0.
    for card in cards:
        wait_for("the card", lambda: os.listdir(f"{DRIVER}/{card}/net"))
        run("ip", "link", "set", device_of(card), "name", card)


@sets_up
def test_plug_cards(a, b):
    for number, (node, card) in enumerate(zip((a, b), cards), 1):
        run("ip", "link", "set", card, "netns", node.space, "name", "card")
        node.ip(f"addr add 10.8.0.{number}/24 dev card")
        node.ip(f"addr add fd08::{number}/64 dev card nodad")
        node.ip("link set card up")
        # A firewall may let only this port pass.
        run("ip", "netns", "exec", node.space, "nft", "table inet f { chain in { "
            "type filter hook input priority 0; udp sport != 7694 drop; }; }")
        node.do("node-set", {"name": node.name, "key": [key(1)]})


def ready(number, *nodes):
    for node in nodes:
        wait_for(f"{number} gasps at {node.name}",
                 lambda: node.do("stats-get")["gasps-ready"] == number)


def meet(a, b, name, net, **timing):
    for node, other, number in ((a, b, 2), (b, a, 1)):
        node.do("peer-del", {"all": True})
        node.do("peer-new", {"name": other.name, "path": [{name: f"{net}{number}"}], **timing})
    wait_for("a common session", lambda: a.path("b").get("session") and
             a.path("b")["session"] == b.path("a").get("remote-session"))
    ready(1, a, b)


@contextlib.contextmanager
def dead(*nodes):
    """A machine that has panicked sends no more heartbeats. Here it lives on, and the peer would
    count a heartbeat after the last message as one more copy. That message passes no firewall."""
    def nft(command):
        for node in nodes:
            run("ip", "netns", "exec", node.space, "nft", command)
    nft("table inet dead { chain out { type filter hook output priority 0; "
        "udp dport 7694 drop; }; }")
    yield
    nft("delete table inet dead")


def test_panic(a, b):
    """Each node hears of it from the other one, and drops the other copies."""
    def told(node):
        return [(event["to"], event["reason"]) for event in node.events(since[node]["next"])]

    def copies(node):
        return node.do("stats-get")["rx-drop-replay"] - since[node]["rx-drop-replay"]

    load_helper("hb_panic")
    for address in ("addr4", "10.8.0."), ("addr6", "fd08::"):
        meet(a, b, *address, multiplier=255)
        since = {node: {**node.do("stats-get"), "next": node.next_event()} for node in (a, b)}
        with dead(a, b):
            write(TELL, "1")
            wait_for("all copies", lambda: min(copies(a), copies(b)) >= GASPS - 1)
        for node in a, b:
            wait_for("two events", lambda: len(told(node)) >= 2)
            check("events", told(node), [("down", "panic"), ("up", "none")])
            check("copies", copies(node), GASPS - 1)
    run("rmmod", "hb_panic")


def test_nothing_is_ready_in_vain(a, b):
    meet(a, b, "addr4", "10.8.0.")
    a.ip("link set card down")
    ready(0, a, b)
    a.ip("link set card up")
    ready(1, a, b)
    write(GASP, "0")
    ready(0, a, b)
    write(GASP, "1")
    ready(1, a, b)
    a.do("peer-del", {"all": True})
    ready(0, a, b)


def test_cards_go(a, b):
    """While frames for them are ready"""
    meet(a, b, "addr4", "10.8.0.")
    for card in cards:
        remover = subprocess.Popen(("sh", "-c", f"echo {card} > {DRIVER}/unbind"))
        wait_for(f"the end of {card}", lambda: remover.poll() is not None)


sys.exit(main(globals(), prepare))
