#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# With Strict=yes, a peer is dead one detection time after its last heartbeat. n1 is strict, n2 is
# not, and both watch n3. So n2 shows that each fault would have delayed the verdict.

import sys
import time
from pathlib import Path

import subnet
from nodes import check, run, stalls, wait_for
from promptly import MS, need_virtual_time
from subnet import says

DETECT = 1000 * MS
GROUP = "[Group db]", "Nodes=n1 n2 n3", "LeaseTime=5s"


def write(net, *lines, strict=("n1",)):
    nodes = [f"[Node {node.name}]\nAddress=10.0.0.{node.number}\n" +
             "Strict=yes" * (node.name in strict) for node in net.nodes]
    Path(net.file).write_text("\n".join(
        ["[Cluster]", f"Key={net.settings['Key']}", *nodes, *lines, ""]), encoding="ascii")


def all_become(nodes, name, state):
    wait_for(f"{name} {state}", lambda: all(node.peer(name)["state"] == state for node in nodes))


def start(net, *lines, **more):
    write(net, *lines, **more)
    net.apply(*net.nodes)
    all_become(net.nodes[:2], "n3", "up")
    time.sleep(1)
    return net.nodes


def death(node, name="n3"):
    return [event for event in node.events() if event["type"] == "state" and
            event["peer"] == name and event["reason"] == "timeout"][-1]


def check_on_time(node):
    event = death(node)
    assert DETECT <= event["silence-ns"] < DETECT + MS, event
    check("the wait", (event["detect-ns"], event.get("postponed-ns")), (DETECT, None))


def check_later(node, name="n3"):
    assert death(node, name)["silence-ns"] > DETECT + 300 * MS, death(node, name)


def dies(net):
    with net.unplugged(net.nodes[2]):
        all_become(net.nodes[:2], "n3", "down")


def pauses_and_dies(net):
    with stalls() as stall:
        stall("all", 800)
    time.sleep(1)
    dies(net)


def test_an_earlier_pause_adds_nothing(net):
    strict, usual, _ = start(net)
    pauses_and_dies(net)
    check_on_time(strict)
    check_later(usual)


def test_a_stall_in_the_silence_adds_nothing(net):
    strict, usual, _ = start(net)
    with stalls() as stall, net.unplugged(net.nodes[2]):
        stall("all", 500)
        all_become((strict, usual), "n3", "down")
    check_on_time(strict)
    check("blame", death(strict).get("blame"), "local")
    check_later(usual)


def test_a_queue_adds_nothing(net):
    strict, usual, held = start(net)
    netem = "tc", "-n", held.space, "qdisc", "replace", "dev", "eth0", "root", "netem"
    run(*netem, "delay", "2s", "rate", "1gbit")
    time.sleep(2)
    run(*netem, "delay", "0ms", "rate", "1gbit")
    time.sleep(3)
    all_become((strict, usual), "n3", "up")
    assert "extra-us" in usual.path("n3"), usual.path("n3")
    check("what n1 shows", (strict.peer("n3")["detect-us"], strict.path("n3").get("extra-us")),
          (DETECT // 1000, None))
    dies(net)
    check_on_time(strict)
    check_later(usual)


def test_a_group_after_the_setting(net):
    """Its members are exempt for as long as it exists."""
    strict, _, _ = start(net)
    write(net, *GROUP)
    says(strict, f"apply {net.file}", 0, "Strict does not apply to n2, n3, because a pause")
    pauses_and_dies(net)
    check_later(strict)
    write(net, *GROUP[:2], "LeaseTime=6s")
    says(strict, f"apply {net.file}", 0, "lease-time 5s -> 6s")
    start(net)
    pauses_and_dies(net)
    check_on_time(strict)


def test_the_setting_after_a_group(net):
    node, _, _ = start(net, *GROUP, strict=())
    says(node, "node set strict yes", 0, "")
    pauses_and_dies(net)
    check_later(node)


def test_an_earlier_verdict_is_no_vote(net):
    """A pause of the observers may have caused it, so the group listens for its lease time."""
    def confirmed():
        return any(event["type"] == "confirmed" for event in net.nodes[0].events())

    start(net, strict=("n1", "n2"))
    with net.unplugged(net.nodes[2]):
        all_become(net.nodes[:2], "n3", "down")
        write(net, *GROUP, strict=())
        net.apply(*net.nodes[:2])
        time.sleep(4)
        check("confirmed after 4 s", confirmed(), False)
        time.sleep(2)
        check("confirmed after 6 s", confirmed(), True)


def test_a_request_about_a_group_delays_no_other_verdict(net):
    """It replaces or deletes a group just before the deadline of n3, and sleeps meanwhile."""
    strict, _, dying = start(net)
    for name in "x", "y":
        says(strict, f"peer add {name} addr 10.0.0.{ord(name)}", 0, "")
    group = {"name": "g", "member": [{"name": name, "rank": 1} for name in ("n1", "x", "y")],
             "address": [{"addr4": "10.0.0.101"}]}
    replace = "group-set", {**group, "lease-time-us": 7000000,
                            "address": [{"addr4": "10.0.0.102"}]}
    for request in (replace, ("group-del", {"name": "g"})) * 4:
        strict.do("group-new", {**group, "lease-time-us": 5000000})
        with stalls() as stall:
            stall("all", 500)
        time.sleep(1)
        with net.unplugged(dying):
            time.sleep(0.5)
            time.sleep((DETECT - strict.peer("n3")["silence-ns"] - MS // 2) / 1e9)
            strict.do(*request)
            all_become((strict,), "n3", "down")
        check_on_time(strict)
        if request is replace:
            strict.do("group-del", {"name": "g"})
        all_become((strict,), "n3", "up")


def test_a_router_is_exempt(net):
    strict, _, router = start(net)
    for node, other in (strict, router), (router, strict):
        says(node, f"peer add r addr 10.0.0.{other.number} protocol bfd interval 100ms "
             "multiplier 10", 0, "")
    all_become((strict, router), "r", "up")
    time.sleep(3)
    with stalls() as stall, net.unplugged(router):
        stall("all", 500)
        all_become((strict,), "r", "down")
    check_on_time(strict)
    check_later(strict, "r")


def test_the_setting_comes_and_goes(net):
    node, _, _ = start(net, strict=())
    write(net)
    says(node, f"apply {net.file}", 0, "strict no -> yes")
    says(node, f"apply {net.file}", 0, "")
    says(node, "config", 0, "Strict=yes")
    write(net, strict=())
    says(node, f"apply {net.file}", 0, "strict yes -> no")
    pauses_and_dies(net)
    check_later(node)
    for words in "node set strict yes", "node del", "node set name n1":
        says(node, words, 0, "")
    check("a new node", node.do("node-get").get("strict"), None)


def test_adaptive_detection_is_refused(net):
    strict, usual, _ = start(net)
    says(usual, "peer set n3 detect adaptive", 0, "")
    for node, words in (strict, "peer set n3 detect adaptive"), (usual, "node set strict yes"):
        before = node.state()
        says(node, words, 1, "a strict node can't have a peer with adaptive detection")
        check("its state", node.state(), before)
    write(net, strict=("n2",))
    says(usual, f"apply {net.file}", 0, "strict no -> yes")
    write(net, "[Node n3]", "Detect=adaptive", strict=())
    says(usual, f"apply {net.file}", 0, "strict yes -> no")


need_virtual_time()
sys.exit(subnet.main(globals()))
