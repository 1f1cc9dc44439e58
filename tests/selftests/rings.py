#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A ring of NODES nodes with the real module, in simulated time. The test plays the engine:
# it gives each node the list of members. engines.py runs serf and etcd.

import collections
import os
import random
import sys
import time

from crowd import main, write
from leases import news
from nodes import HBCTL, check, sets_up
from terminal import Terminal

COUNT = int(os.environ.get("NODES", 24))
T, K = 1, 3
rng = random.Random(1)


def apply(crowd, nodes, seconds=0):
    """One node after the other, in any order"""
    members = "".join(f"{node.name} {node.address} up 1 1\n" for node in crowd.nodes)
    changed = 0
    for node in rng.sample(nodes, len(nodes)):
        write(crowd.use_roster_of(node), f"self {node.name} 1\n{members}")
        code, said = node.hbctl("apply", crowd.file)
        check(said, code, 0)
        changed += said.count(" peer ")
        time.sleep(seconds / len(nodes))
    time.sleep(2 * T)
    return changed


def events(crowd):
    return [event for node in crowd.nodes for event in news(node)]


def about(seen, kind):
    return {event["peer"] for event in seen if event["type"] == kind}


def count(seen):
    kinds = collections.Counter(event["to"] if event["type"] == "state" else event["type"]
                                for event in seen)
    print("# events of all kernels:", dict(kinds))
    return kinds


@sets_up
def test_eight_peers(crowd):
    write(crowd.file, f"[Cluster]\nKey={crowd.keys[0]}\nWatch=ring 8\nMembers=serf\n"
          f"Interval={T}s\nMultiplier={K}\n")
    apply(crowd, crowd.grow(COUNT))
    check("events", count(events(crowd)), {"init": 8 * COUNT, "up": 8 * COUNT})
    check("again", apply(crowd, crowd.nodes[:1]), 0)
    check("check", crowd.nodes[0].hbctl("check")[0], 0)


def test_the_file_gives_the_same_ring(crowd):
    """Nodes with different versions of hb must also agree on these neighbours."""
    file, crowd.file = crowd.file, crowd.file + "2"
    crowd.settings = {"Interval": f"{T}s", "Multiplier": K, "Watch": "ring 8"}
    here = crowd.nodes[0]
    peers = sorted(int(peer["name"][1:]) for peer in here.peers())
    assert COUNT != 24 or peers == [2, 5, 11, 14, 15, 16, 17, 18], peers
    far = min(set(range(2, COUNT)) - set(peers))
    crowd.of_node = {f"n{far}": ["Watch=n1"]}
    crowd.write(crowd.keys[:1])
    said = [here.hbctl("apply", "--diff", crowd.file)]
    # A section overrides what the engine says.
    crowd.settings["Members"] = "serf"
    crowd.write(crowd.keys[:1])
    said.append(here.hbctl("apply", "--diff", crowd.file))
    crowd.file = file
    check("changes", said, 2 * [(3, f"+ peer n{far} addr {crowd.address(far)}\n")])


def kill(crowd, victims):
    """Each death is confirmed within D + T, and no other. Returns the seconds."""
    with crowd.dead(victims):
        began = time.monotonic()
        time.sleep((K + 2) * T)
    seen = events(crowd)
    names = {node.name for node in victims}
    check("confirmed", about(seen, "confirmed"), names)
    check("suspect themselves", about(seen, "isolated"), names)
    took = [min(event["monotonic-ns"] for event in seen if event["type"] == "confirmed" and
                event["peer"] == name) / 1e9 - began for name in names]
    assert max(took) <= (K + 1) * T, took
    time.sleep(4 * T)
    events(crowd)
    return took


def test_a_rack_is_lost(crowd):
    size = max(3, COUNT // 25)
    took = sorted(kill(crowd, crowd.nodes[:size]) + kill(crowd, crowd.nodes[-size:]))
    print(f"# {len(took)} deaths confirmed after {took[0]:.2f} to {took[-1]:.2f} T, "
          f"median {took[size]:.2f} T")


def test_half_of_the_observers_confirm_nothing(crowd):
    target = crowd.nodes[0]
    observers = [peer["path"][0]["addr4"] for peer in target.peers()]
    for number, want in (4, set()), (5, {"n1"}):
        crowd.nft(f"add rule ip t loss ip saddr {target.address} "
                  f"ip daddr {{{','.join(sorted(observers)[:number])}}} drop")
        time.sleep(3 * K * T)
        check("isolated", about(seen := events(crowd), "isolated"), want)
        assert about(seen, "confirmed") <= want, seen
    crowd.nft("flush chain ip t loss")
    time.sleep(4 * T)
    events(crowd)


def test_wait_confirmed(crowd):
    """Six observers confirm by themselves. Any other node needs the roster."""
    dead = crowd.nodes[0]
    names = {peer["name"] for peer in dead.peers()}

    def wait(node):
        crowd.use_roster_of(node)
        return node.hbctl("wait", "confirmed", dead.name, "--timeout", "1ms")[0]

    def wait_with_news(node, age=0):
        write(crowd.use_roster_of(node), f"self {node.name} {time.monotonic_ns() - age}\n"
              f"{dead.name} {dead.address} down 1 1\n")
        return wait(node)
    near = next(node for node in crowd.nodes if node.name in names)
    far = next(node for node in crowd.nodes[1:] if node.name not in names)
    with crowd.dead([dead]):
        time.sleep((K + 2) * T)
        codes = [wait(node) for node in crowd.nodes if node.name in names]
        others = [wait_with_news(far, 61 * 10 ** 9), wait_with_news(far)]
    time.sleep(4 * T)
    others.append(wait_with_news(near))
    apply(crowd, [near, far])
    events(crowd)
    assert codes.count(0) >= 6 and others == [6, 0, 124], (codes, others)


def test_loss_and_stalls(crowd):
    """Every 4 T, 5 % of the nodes neither send nor hear for up to 1.8 T."""
    crowd.nft("add rule ip t loss numgen random mod 100 0 drop")
    for _ in range(25):
        crowd.drop(rng.sample(crowd.nodes, max(2, COUNT // 20)),
                   how=f"timeout {rng.randint(500, 1800) * T}ms")
        time.sleep(4 * T)
    check("false deaths", count(events(crowd))["confirmed"], 0)
    took = kill(crowd, rng.sample(crowd.nodes, max(2, COUNT // 25)))
    print(f"# with loss, {len(took)} deaths confirmed within {max(took):.2f} T")
    crowd.nft("flush chain ip t loss")
    time.sleep(2 * K * T)
    events(crowd)


def test_rolling_restarts(crowd):
    for turn in range(10):
        for node in crowd.nodes[turn::10]:
            node.do("node-set", {"leave-reason": "reboot"})
        time.sleep((K + 2) * T)
        for node in crowd.nodes[turn::10]:
            node.do("peer-set", {"all": True, "enabled": 1})
        time.sleep(2 * T)
    check("events", set(count(events(crowd))), {"left", "admin-down", "init", "up"})


def test_members_change(crowd):
    """5 % leave and 5 % join. The nodes learn this over a minute."""
    size = max(1, COUNT // 20)
    for node in rng.sample(crowd.nodes, size):
        node.hbctl("leave")
        crowd.nodes.remove(node)
        node.close()
    crowd.grow(size)
    changed = apply(crowd, crowd.nodes, 60)
    print(f"# {changed} peers added or deleted")
    assert changed <= size * (16 + 24)
    check("events", set(count(events(crowd))),
          {"left", "admin-down", "init", "up", "removed", "replaced"})
    kill(crowd, crowd.nodes[-size:])


def test_five_thousand_on_the_screen(crowd):
    here = crowd.nodes[0]
    states = {**dict.fromkeys(range(4001, 4041), "down"), 7: "left", 9: "suspect"}
    write(crowd.use_roster_of(here), f"self n1 {time.monotonic_ns()}\n" + "".join(
        f"m{i} {crowd.address(i)} {states.get(i, 'up')} 1 1\n" for i in range(1, 5001)))
    summary = "5000 nodes, 40 down, 1 suspect, 1 left, 4958 up"
    said = here.hbctl()[1]
    assert summary in said and "m4010  down" in said and "and 32 more" in said, said
    check("problems", [line.split()[0] for line in here.hbctl("members")[1].splitlines()[-3:]],
          ["m4040", "m9", "m7"])
    for text, want in ("M4999", "m4999"), ("left", "m7"), ("10.0.0.1", "m1"):
        check(text, [node["name"] for node in here.json("members", text)], [want])
    terminal = Terminal(HBCTL, "-n", here.space, "top")
    try:
        terminal.wait_for("problems", lambda lines: summary in str(lines) and
                          "x m4001" in str(lines))
        terminal.press("/m2345")
        terminal.wait_for("the node", lambda lines: "at 10.0.9.41" in str(lines))
    finally:
        terminal.close()
    write(crowd.use_roster_of(here), "self n1 1\n")
    check("an old list", here.hbctl("members")[0], 3)


if __name__ == "__main__":
    sys.exit(main(globals()))
