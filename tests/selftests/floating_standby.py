#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A healthy standby takes over, whatever has happened before. If hb waits, it says why.

import pathlib
import signal
import subprocess
import sys
import time

from nodes import HBCTL, check, wait_for
from subnet import (ADDRESS, candidacies, card, check_within, distant, group, has, inside, main,
                    says, will_say, with_nodes)


def test_each_real_cut_moves_the_address(net):
    net.add_network()
    n1, n2, _ = net.start()
    for holder, standby in (n1, n2), (n2, n1), (n1, n2):
        time.sleep(3)
        with net.unplugged(holder):
            check_within("the move", net.settles_on(standby), 500)
            time.sleep(4)


def test_a_holder_says_why_it_keeps_the_address(net):
    """The first cut ends as soon as the holder lets go, as an overload does."""
    net.add_network()
    n1, n2, n3 = net.start()
    time.sleep(2)
    with net.unplugged(n1):
        net.settles_on(n2)
    time.sleep(3)
    with net.unplugged(n2):
        for words, code in ("check", 2), ("group", 0):
            will_say(n2, words, code, "n2 is cut off or overloaded, and lets go only in ")
            says(n2, words, code, "because a recent cut looked like an overload")
        says(n3, "check", 2, "its own check says whether it lets go")
        time.sleep(3)
        told = group(n2)
        check("the reason", (told["release-reason"], told.get("release-to")), ("overload", "n1"))
        assert 40e9 < told["release-in-ns"] < 60e9, told
        says(n3, "move web n1", 0, "")
        net.settles_on(n1)
        check("the reason of the move", group(n3)["move-reason"], "command")
    assert "release-reason" not in group(n1)


def test_a_holder_says_when_it_hands_over(net):
    n1, n2, n3 = net.start(Preempt="3s")
    for words in "because of Preempt", "because that node failed when it last held":
        with net.unplugged(n1):
            net.settles_on(n2)
        wait_for("the return", lambda: group(n2).get("release-to") == "n1")
        says(n2, "group", 0, words)
        will_say(n2, "check", 0, "the holder n2 hands over to n1 ")
        if "Preempt" in words:
            net.settles_on(n1)
    says(n3, "move web n1", 0, "")


def test_a_distant_standby_keeps_its_lease(net):
    """The round trip and one interval fit into the lease of 250 ms, but two intervals do not."""
    n1, n2, _ = net.start()
    with distant(n2, 185):
        time.sleep(2)
        with net.unplugged(n1):
            net.settles_on(n2)
            time.sleep(2)
            net.tally()
            time.sleep(5)
            check_within("the longest gap", net.tally().outage_ms, 0)


def stop(*nodes):
    for node in nodes:
        check(f"the stop of {node.name}", node.hbctl("leave")[0], 0)


def waits(node):
    return next(member["waits"] for member in node.ynl.dump("member-get", {})
                if member["name"] == node.name)


@with_nodes(5)
def test_stopped_nodes_start_with_any_members(net):
    n1, n2, n3, n4, n5 = net.start()
    for members in (n1, n2, n3, n4), (n1, n2, n3), (n1, n2, n3, n4, n5), (n1, n2, n5):
        stop(*reversed(net.nodes))
        time.sleep(6.5)
        net.write(Nodes=" ".join(node.name for node in members))
        net.apply(n1)
        assert waits(n1), "it does not wait as after a boot"
        net.apply(*members[1:])
        net.settles_on(n1)


@with_nodes(4)
def test_a_stopped_node_has_missed_a_new_member(net):
    n1, n2, n3, n4 = net.start()
    stop(n2)
    time.sleep(1)
    net.write(Nodes="n1 n2 n3 n4")
    says(n2, f"apply {net.file}", 1, "six seconds after a stop, the members of group web can")
    net.apply(n4)
    time.sleep(6.5)
    net.apply(n1, n3, n2)
    will_say(n1, "ok-to-stop", 0, "ok to stop")
    stop(n2)
    time.sleep(6.5)
    net.apply(n2)
    assert not waits(n2), "it waits, although the members are the same"


def test_stopped_nodes_start_with_another_group(net):
    n1, n2, n3 = net.start()
    file = pathlib.Path(net.file)
    file.write_text(file.read_text().replace("[Group web]", "[Group www]"))
    stop(n3, n2, n1)
    assert n1.hbctl("apply", net.file)[0], "a quick restart takes the address from its group"
    time.sleep(6.5)
    net.apply(n1, n2, n3)
    net.settles_on(n1)


def test_an_answer_from_a_cache_can_be_overridden(net):
    """The switch suppresses ARP, and has the entry that EVPN would give it."""
    n1, n2, n3 = net.start()
    stale = card(1).hex(":")
    net.switch.ip("link set port1 type bridge_slave neigh_suppress on")
    inside(net.switch, "bridge", "fdb", "replace", stale, "dev", "port1", "master", "static")
    net.switch.ip(f"neigh replace {ADDRESS} lladdr {stale} dev br0 nud noarp extern_learn")
    stop(n2, n1, n3)
    time.sleep(6.5)
    net.apply(n2)
    wait_for("the veto", lambda: candidacies(n2)["n2"] == "in-use")
    says(n2, "move web n2 --force", 1,
         "this node could not hold anyway, because it is starting or has no quorum")
    net.apply(n3)
    time.sleep(15)
    says(n2, "check", 2, f"n2 finds an address on another machine, with the MAC address {stale}")
    for node in n2, n3:
        says(node, "move web n2", 1, "run 'hbctl move web n2 --force' on n2")
        says(node, "-j check", 2, "run 'hbctl move web n2 --force' on n2")
    says(n3, "move web n2 --force", 2, "run this command on n2")
    says(n2, "move web --force", 2, "--force needs the name of this node")
    assert not has(n2)
    says(n2, "move web n2 --force", 0, "")
    net.settles_on(n2)


@with_nodes(2)
def test_new_settings_do_not_override(net):
    """The client plays keepalived. Without its partner, this node would hold at once."""
    n1, _ = net.nodes
    net.client.ip(f"addr add {ADDRESS}/24 dev eth0")
    net.write(Nodes="n1 n2", AllowSplitBrain="yes")
    net.apply(n1)
    time.sleep(7)
    net.write(Preempt="1s")
    net.apply(n1)
    time.sleep(0.5)
    check("its candidacy", (candidacies(n1)["n1"], has(n1)), ("in-use", False))


def test_a_leader_can_override_too(net):
    """The client plays the switch. Such addresses refuse each other move."""
    n1, *_ = net.nodes
    net.client.ip(f"addr add {ADDRESS}/24 dev eth0")
    net.write(Address=None, Holders=None)
    net.apply(*net.nodes)
    for node in net.nodes:
        node.do("group-set", {
            "name": "web", "lease-time-us": 250000, "follow-leader": 1,
            "address": [{"addr4": ADDRESS}],
            "member": [{"name": each.name, "rank": 1} for each in net.nodes]})
    n1.do("leadership-set", {"name": "web", "leadership": 5})
    will_say(n1, "check", 2, f"with the MAC address {card(99).hex(':')}")
    will_say(n1, "move web n1 --force", 0, "")
    wait_for("the address", lambda: has(n1))
    will_say(n1, "check", 2, "also answers")
    says(n1, "move web n1 --force", 1, "these addresses follow the leader")


def claim(node):
    will_say(node, "ok-to-stop", 0, "ok to stop")
    says(node, "ok-to-stop --claim", 0, "A crash meanwhile counts as planned")


def test_a_node_with_a_claim_takes_over(net):
    n1, n2, n3 = net.start()
    for claimant, holder in (n2, n1), (n1, n2):
        says(n3, f"move web {claimant.name}", 0, "")
        claim(claimant)
        net.settles_on(holder)
        assert n3.peer(claimant.name)["remote-maintenance"], "nothing drains"
        says(n3, "ok-to-stop --claim", 3, f"{claimant.name} is in maintenance")
        assert "yield" not in n3.hbctl("check")[1]
        with net.unplugged(holder):
            check_within("the failover", net.settles_on(claimant), 300)
        net.settles_on(holder)
        says(claimant, "node maintenance end", 0, "")
        will_say(n3, "group", 0, f"{claimant.name}  up; is a candidate")


def test_an_ordinary_maintenance_outweighs_a_claim(net):
    n1, n2, _ = net.start()
    will_say(n2, "ok-to-stop", 0, "ok to stop")
    says(n2, "node maintenance for 6s", 0, f"this node will not take over {ADDRESS}/24")
    says(n2, "ok-to-stop --claim", 0, "During its ordinary maintenance, this node will not take")
    with net.unplugged(n1):
        wait_for("the death", lambda: candidacies(n2)["n1"] == "unheard")
        check("its candidacy", candidacies(n2)["n2"], "maintenance")
        net.settles_on(n2)
    n2.do("node-set", {"claim-us": 1000000})
    will_say(n1, "group", 0, "n2  up; is a candidate")


def test_a_claim_ends_with_the_goodbye(net):
    net.settings["ReturnWithin"] = "2s"
    n1, n2, _ = net.start()
    claim(n2)
    says(n2, "leave reboot", 0, "")
    assert "maintenance-us" not in n2.do("node-get")
    says(n1, "wait down n2 --timeout 10s", 0, "")
    net.apply(n2)
    claim(n2)
    says(n2, "peer del all", 0, "")
    wait_for("the goodbye", lambda: n1.peer("n2")["state"] == "left")
    assert not n1.peer("n2").get("remote-maintenance"), "the claim outlasts all peers"
    net.apply(n2)
    says(n2, "node maintenance for 1min", 0, "will not take over")
    claim(n2)
    says(n2, "leave reboot", 0, "")
    says(n1, "wait down n2 --timeout 4s", 124, "n2 is still in the state left")
    assert n1.peer("n2")["remote-maintenance-us"] <= 60e6


def begin_claim(node, number, handler):
    """The command inherits this handler for the signal."""
    before = signal.signal(number, handler)
    process = subprocess.Popen((HBCTL, "-n", node.space, "ok-to-stop", "--claim"),
                               stdout=subprocess.DEVNULL)
    signal.signal(number, before)
    wait_for("the yield", lambda: group(node).get("yields"))
    return process


def test_a_claim_and_its_signals(net):
    """Each wait of the claim takes 8 s."""
    net.settings["Interval"] = "1s"
    _, n2, _ = net.start()
    will_say(n2, "ok-to-stop", 0, "ok to stop")
    with begin_claim(n2, signal.SIGINT, signal.SIG_DFL) as process:
        began = time.monotonic()
        process.send_signal(signal.SIGINT)
    check_within("Ctrl-C", 1000 * (time.monotonic() - began), 500)
    check("its end", (process.returncode, group(n2).get("yields")), (-signal.SIGINT, None))
    with begin_claim(n2, signal.SIGHUP, signal.SIG_IGN) as process:
        process.send_signal(signal.SIGHUP)
    check("its end under nohup", process.returncode, 0)


sys.exit(main(globals()))
