#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Planned work pages nobody, and two nodes never both get the right to stop.

import json
import subprocess
import sys
import time

from nodes import HBCTL, check, wait_for
from subnet import ADDRESS, claims, group, main, says, will_say, with_nodes

STARTING = "this node is starting, and does not vote yet"
LOOP = "n3 restarts too often to vote"


def start(net, **changes):
    nodes = net.start(**changes)
    for node in nodes:
        will_say(node, "ok-to-stop", 0, "ok to stop")
    return nodes


def all_are_ok(nodes, seconds=0):
    deadline = time.monotonic() + seconds
    while True:
        for node in nodes:
            says(node, "check", 0, "HB OK")
        if time.monotonic() >= deadline:
            return
        time.sleep(0.3)


def end_claims(nodes):
    for node in nodes:
        says(node, "node maintenance end", 0, "")
    time.sleep(0.2)


def test_a_question_changes_nothing(net):
    n1, *_ = start(net)
    before = n1.state()
    check("JSON", n1.json("ok-to-stop"), [{"ok": True, "claimed": False, "losses": []}])
    check("the node", n1.state(), before)


def test_a_claim_stops_the_others(net):
    n1, n2, n3 = start(net)
    check("JSON", n1.json("ok-to-stop", "--claim"), [{"ok": True, "claimed": True, "losses": []}])
    check("the holder at the yes", group(n3)["holder"], "n2")
    for node in n2, n3:
        says(node, "ok-to-stop --claim", 3, "n1 is in maintenance")
    all_are_ok(net.nodes)
    assert 290e6 < n1.do("node-get")["maintenance-us"] <= 300e6 and not group(n1).get("yields")
    says(n1, "node maintenance for 1h", 0, "a reboot ends this maintenance")
    says(n1, "ok-to-stop --claim", 0, "ok to stop")
    assert n1.do("node-get")["maintenance-us"] > 3500e6, "the claim has cut a maintenance short"


def test_two_claim_at_once(net):
    """The second one begins in each phase of the first one. The client never notices."""
    n1, n2, n3 = start(net)
    for pair in (n1, n2), (n2, n3):
        for delay in 0, 0.2, 0.4, 0.6:
            net.tally()
            winners = claims(pair, delay)
            assert len(winners) < 2, f"both may stop, {delay} s apart"
            seen = net.tally()
            assert seen.card and seen.outage_ms < 100, seen
            for node in set(pair) - set(winners):
                assert not node.do("node-get").get("maintenance-us"), "a lost claim stays"
                assert not group(node).get("yields"), "a lost claim stays"
            end_claims(pair)
    check("the winners", len(claims((n1, n2), 0, "--timeout", "15s")), 1)


def test_two_claim_without_an_address(net):
    net.write(Address=None, Holders=None)
    net.apply(*net.nodes)
    for delay in 0, 0.2, 0.6:
        will_say(net.nodes[0], "ok-to-stop", 0, "ok to stop")
        winners = claims(net.nodes[:2], delay)
        assert len(winners) < 2 and (winners or not delay), (winners, delay)
        end_claims(net.nodes)


@with_nodes(5)
def test_two_of_five_may_stop(net):
    _, n2, n3, n4, n5 = start(net, Nodes="n1 n2 n3 n4 n5")
    check("the winners", claims((n4, n5), 0), [n4, n5])
    for node in n2, n3:
        says(node, "ok-to-stop --claim", 3, "in maintenance")


def test_a_claim_that_nobody_hears(net):
    """The node still hears the others, and has not noticed the fault when it asks."""
    n1, n2, n3 = start(net)
    with net.deaf(n1, n3), net.deaf(n2, n3):
        says(n3, "ok-to-stop --claim", 3, "not ok")
    assert not n3.do("node-get").get("maintenance-us") and not group(n3).get("yields")


def test_an_interrupted_claim(net):
    _, n2, _ = start(net)
    with subprocess.Popen((HBCTL, "-n", n2.space, "ok-to-stop", "--claim")) as process:
        wait_for("the maintenance", lambda: n2.do("node-get").get("maintenance-us"))
        process.terminate()
    assert not n2.do("node-get").get("maintenance-us") and not group(n2).get("yields")


def test_a_claim_while_no_server_runs(net):
    net.more = "[Service www]\nNodes=n1 n2"
    n1, *_ = start(net, Service="www", ServiceOptional="yes")
    says(n1, "ok-to-stop --claim", 0, "ok to stop")


def reboots_quietly(net, node):
    others = [each for each in net.nodes if each is not node]
    says(node, "node yield", 0, "")
    says(others[0], "check", 0, f"{node.name} yields")
    all_are_ok(net.nodes, 0.5)
    says(node, "leave reboot", 0, "")
    all_are_ok(net.nodes, 0.5)
    says(node, "node del", 0, "")
    all_are_ok(others, 2)
    net.apply(node)
    started = time.monotonic()
    says(node, "wait up all --timeout 5s", 0, "")
    time.sleep(0.2)
    says(node, "check", 1, STARTING)
    # A script may stop the next node as soon as this one is OK.
    while node.hbctl("check")[0]:
        all_are_ok(others)
        assert time.monotonic() < started + 10, "the node warns for ever"
        time.sleep(0.1)
    all_are_ok(net.nodes)
    assert not any(each.get("waits") for each in node.ynl.dump("member-get", {})), "OK too early"
    will_say(others[0], "ok-to-stop", 0, "ok to stop")


def test_a_reboot_is_no_warning(net):
    n1, _, n3 = start(net)
    for node in n1, n3:
        reboots_quietly(net, node)


@with_nodes(2)
def test_a_reboot_in_a_pair_is_no_warning(net):
    reboots_quietly(net, start(net, Nodes="n1 n2", AllowSplitBrain="yes")[0])


@with_nodes(5)
def test_a_start_warns_although_others_suffice(net):
    reboots_quietly(net, start(net, Nodes="n1 n2 n3 n4 n5")[4])


def restart(net, node):
    says(node, "leave reboot", 0, "")
    says(node, "node del", 0, "")
    net.apply(node)
    says(node, "wait up all --timeout 5s", 0, "")


def test_a_start_warns_until_it_confirms_leases(net):
    n1, n2, n3 = net.nodes
    net.write(Address=None, Holders=None, LeaseTime="3s")
    net.apply(*net.nodes)
    will_say(n1, "lease web request 1", 0, "")
    will_say(n3, "ok-to-stop", 0, "ok to stop")
    restart(net, n3)
    will_say(n3, "check", 1, STARTING)
    all_are_ok((n1, n2))
    will_say(n3, "check", 0, "HB OK")
    time.sleep(0.2)
    says(n2, "ok-to-stop", 0, "ok to stop")


def test_a_loop_of_restarts_is_a_warning(net):
    """Only a start after a life with a vote is planned work."""
    n1, n2, n3 = start(net)
    restart(net, n3)
    time.sleep(4)
    all_are_ok((n1, n2))
    for _ in range(2):
        says(n3, "leave reboot", 0, "")
        will_say(n1, "check", 1, LOOP)
        restart(net, n3)
        for node in n1, n2:
            will_say(node, "check", 1, LOOP)
    will_say(n1, "check", 0, "HB OK")
    reboots_quietly(net, n3)


def test_a_return_after_a_crash_is_a_warning(net):
    """An earlier reboot is no excuse."""
    n1, n2, _ = start(net)
    says(n2, "leave reboot", 0, "")
    net.apply(n2)
    will_say(n1, "ok-to-stop", 0, "ok to stop")
    with net.unplugged(n2):
        says(n2, "node del", 0, "")
        will_say(n1, "check", 2, "n2 down")
    net.apply(n2)
    will_say(n1, "check", 1, "n2 is starting")


def test_work_on_the_network(net):
    n1, n2, _ = start(net)
    says(n1, "node maintenance for 1h", 0, "a reboot ends this maintenance")
    net.settles_on(n2)
    with net.unplugged(n1):
        time.sleep(1)
        all_are_ok(net.nodes, 1)
        symptoms = json.loads(n1.hbctl("-j", "check")[1])[0]["symptoms"]
        assert {"peer-down", "floating"} <= {each["problem"] for each in symptoms}, symptoms
        says(n1, "node maintenance end", 0, "")
        says(n1, "check", 2, f"{ADDRESS}/24 is on no node that this one hears")


@with_nodes(2)
def test_the_survivor_of_a_pair_is_in_maintenance(net):
    n1, n2 = start(net, Nodes="n1 n2", AllowSplitBrain="yes")
    says(n2, "node maintenance for 1h", 0, "a reboot ends this maintenance")
    with net.unplugged(n1):
        will_say(n2, "check", 2, f"nobody holds {ADDRESS}/24")


@with_nodes(5)
def test_a_quorum_in_maintenance_knows_of_no_holder(net):
    """Most of its peers are down, but not most members of its group."""
    n1, n2, _, n4, n5 = net.start()
    says(n2, "node maintenance for 1h", 0, "a reboot ends this maintenance")
    with net.unplugged(n1, n4, n5):
        will_say(n2, "check", 2, "1 of 4 peers up")
        will_say(n2, "check", 2, f"nobody holds {ADDRESS}/24")


@with_nodes(5)
def test_a_maintenance_hides_no_other_death(net):
    n1, *_, n4, n5 = start(net, Nodes="n1 n2 n3 n4 n5")
    says(n5, "node maintenance for 1h", 0, "a reboot ends this maintenance")
    with net.unplugged(n4):
        for node in n1, n5:
            will_say(node, "check", 2, "n4 down")
        says(net.nodes[1], "leave reboot", 0, "")
        says(net.nodes[2], "leave reboot", 0, f"from now on nobody holds {ADDRESS}/24")
        will_say(n5, "check", 2, "1 of 4 peers up")


sys.exit(main(globals()))
