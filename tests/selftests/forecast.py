#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Who would hold the address after this step, or after the next death? Each answer of check, apply
# and ok-to-stop is here with its words. two_rules.py asks a client whether the answers are true.

import json
import pathlib
import sys
import time

from nodes import check, wait_for
from subnet import (ADDRESS, batch, check_within, distant, end, main, says, serve, will_say,
                    with_nodes)

NOBODY = f"nobody would hold {ADDRESS}/24"


def start(net, **changes):
    nodes = net.start(**changes)
    for node in nodes:
        will_say(node, "check", 0, "HB OK")
    return nodes


def refused(net, node, why):
    """--check and --diff foresee it, and keep their exit codes."""
    before = node.hbctl("config")
    says(node, f"apply --check {net.file}", 0, why)
    says(node, f"apply --diff {net.file}", 3, why)
    says(node, f"apply {net.file}", 1, why)
    check("the configuration", node.hbctl("config"), before)


def test_settings_differ(net):
    net.more = "[Service www]\nNodes=n1 n2"
    n1, n2, n3 = net.start()
    servers = [serve(n1), serve(n2)]
    try:
        for key, value, words in (("Holders", "n2 n1", "other Holders"),
                                  ("Service", "www", "another Service"),
                                  ("Preempt", "10m", "another Preempt")):
            will_say(n3, "check", 0, "HB OK")
            net.write(**{key: value})
            net.apply(n2)
            will_say(n3, "check", 1, f"n2 has {words}")
            net.apply(n1, n3)
        will_say(n3, "check", 0, "HB OK")
    finally:
        end(*servers)


def test_a_distant_witness(net):
    n1, n2, n3 = start(net)
    with distant(n3, 100):
        time.sleep(2)
        will_say(n1, "check", 0, "HB OK")
    with distant(n3, 200):
        time.sleep(2)
        for node in net.nodes:
            will_say(node, "check", 1, "n2 gets no answers from n3 in time for the lease")
        says(n2, "ok-to-stop", 3, NOBODY)
        says(n3, "ok-to-stop", 0, "ok to stop")
        says(n1, "group", 0, "is on n1, and nobody could take over")


def test_a_round_trip_of_many_intervals(net):
    """A path cannot measure it, and goes on to show the last short one."""
    n1, n2, n3 = start(net, LeaseTime="1s")
    with distant(n3, 600):
        time.sleep(4)
        says(n2, "ok-to-stop", 0, "ok to stop")
    with distant(n3, 930):
        time.sleep(4)
        for _ in range(10):
            says(n1, "ok-to-stop", 3, "n2 gets no answers from n3 in time for the lease")
            time.sleep(0.013)


def test_a_rolling_restart(net):
    n1, n2, n3 = start(net)
    for node, waits in (n3, n2), (n2, n1):
        says(node, "ok-to-stop --timeout 10s", 0, "ok to stop")
        says(node, "leave reboot", 0, "")
        says(waits, "check", 0, "HB OK")
        says(waits, "ok-to-stop", 3, f"{node.name} is not heard")
        node.do("change", {"groups": {}})
        net.apply(node)
        will_say(waits, "check", 0, f"{node.name} is starting")
        says(waits, "ok-to-stop --timeout 1s", 124, f"{node.name} is starting")
    answer, = json.loads(n1.hbctl("-j", "ok-to-stop")[1])
    check("JSON", (answer["ok"], answer["losses"][0]["group"]), (False, "web"))
    says(n1, "ok-to-stop --timeout 10s", 0, "ok to stop")
    net.stays_on(n1, 0)
    says(n1, "leave reboot", 0, "")
    net.settles_on(n2)


def test_a_planned_absence_counts(net):
    n1, n2, n3 = start(net)
    says(n3, "node maintenance for 1h", 0, "a reboot ends this maintenance")
    will_say(n1, "ok-to-stop", 3, "n3 is in maintenance")
    says(n3, "ok-to-stop", 0, "ok to stop")
    says(n3, "node maintenance end", 0, "")
    says(n3, "node yield", 0, "")
    will_say(n1, "ok-to-stop", 3, "n3 is about to stop")
    says(n3, "node yield end", 0, "")
    says(n2, "node maintenance for 1h", 0, "a reboot ends this maintenance")
    will_say(n1, "status", 0, "no other member could take over")
    says(n1, "check", 0, "HB OK")


def test_commands_warn(net):
    n1, n2, n3 = start(net)
    warning = f"from now on nobody holds {ADDRESS}/24 of group web"
    assert "nobody" not in n2.hbctl("node", "maintenance", "for", "1h")[1]
    will_say(n1, "ok-to-stop", 3, NOBODY)
    says(n1, "node maintenance for 1h", 0, warning)
    net.settles_on(None)
    for node in n1, n2:
        says(node, "node maintenance end", 0, "")
    check("the witness", n3.hbctl("leave"), (0, ""))
    for words in "leave", "peer disable all", "peer disable n1":
        will_say(n1, "move web n1", 0, "")
        will_say(n2, "group", 0, "is on n1")
        says(n2, words, 0, warning)
        net.settles_on(None)
        net.apply(n2)


def test_apply_keeps_a_holder(net):
    net.more = "[Service www]"
    n1, n2, n3 = net.start()
    for changes, why in (({"Service": "www"}, "the service www is not up on this node"),
                         ({"Holders": "n3"}, "this node would not be among the Holders")):
        net.write(**changes)
        net.apply(n2)
        will_say(n1, "ok-to-stop", 3, NOBODY)
        refused(net, n1, f"{NOBODY} of group web, because {why}")
        net.write(Service=None, Holders="n1 n2")
        net.apply(n2)
    net.stays_on(n1)
    net.write(Holders="n3")
    net.apply(n3, n2)
    says(n1, f"apply --diff {net.file}", 3, "~ group web holders -> n3\n")
    net.apply(n1)
    net.settles_on(n3)
    net.write(Service="www")
    says(n3, f"apply --force {net.file}", 0, f"the change is forced, although {NOBODY}")
    net.settles_on(None)


def test_apply_knows_what_keeps_a_holder(net):
    """n1 is the only candidate."""
    net.more = "[Service www]"
    n1, *_ = net.start(Holders="n1")
    batch(n1, "link add front up type veth peer name back", "addr add 192.0.2.1/24 dev front")
    net.write(Address=f"{ADDRESS}/24 192.0.2.100/24")
    refused(net, n1, "this node has no working device for 192.0.2.100/24")
    batch(n1, "link set back up")
    net.write(Service="www", ServiceOptional="yes")
    net.apply(n1)
    net.stays_on(n1)


def test_a_label_is_no_device(net):
    n1, *_ = net.start()
    net.write(Address=f"{ADDRESS}/24%eth0:1")
    net.apply(*net.nodes)
    net.stays_on(n1)


def test_a_group_gets_no_new_name(net):
    n1, n2, _ = net.start()
    file = pathlib.Path(net.file)
    file.write_text(file.read_text().replace("[Group web]", "[Group www]"))
    refused(net, n2, "first remove it on all members")
    net.stays_on(n1)


@with_nodes(4)
def test_a_dead_member_is_replaced(net):
    """The holder has to learn of the new member first."""
    n1, n2, n3, n4 = net.start()
    time.sleep(5.5)
    with net.unplugged(n2):
        net.write(Nodes="n1 n2 n3 n4", Holders="n1 n2 n4")
        net.apply(n4)
        time.sleep(5.5)
        says(n3, "group", 0, "n2  down")
        refused(net, n3, "apply the file on the holder n1 first")
        net.stays_on(n1)
        net.apply(n1, n3)
        time.sleep(1)
        check_within("the first contact with n4", net.settles_on(n1), 270)


@with_nodes(4)
def test_the_votes_would_split(net):
    """n2 and n3 go on to choose n1 as long as the waiting n4 hears it."""
    n1, n2, n3, n4 = start(net, Nodes="n1 n2 n3 n4")
    time.sleep(5.5)
    n4.do("group-del", {"name": "web"})
    net.apply(n4)
    net.write(Nodes="n2 n3 n4", Holders="n2")
    will_say(n3, "group", 0, "n4  up; is starting")
    refused(net, n3, "n4 is starting")
    net.stays_on(n1)


@with_nodes(5)
def test_a_shorter_list_needs_its_own_quorum(net):
    n1, n2, n3, _, n5 = start(net, Nodes="n1 n2 n3 n4 n5")
    time.sleep(5.5)
    net.write(Nodes="n1 n2 n3 n5")
    net.apply(n5)
    with net.unplugged(n2):
        will_say(n3, "group", 0, "n2  down")
        says(n3, "ok-to-stop", 3, NOBODY)
        net.stays_on(n1)
        says(n3, "leave reboot", 0, "nobody holds")
        net.settles_on(None)


@with_nodes(4)
def test_the_holder_needs_a_member_that_leaves(net):
    """n4 learns only from the holder that n2, which omits n4, backs it too."""
    n1, n2, n3, n4 = start(net, Nodes="n1 n2 n3 n4")
    time.sleep(5.5)
    net.write(Nodes="n1 n2 n3")
    net.apply(n2)
    with net.unplugged(n3):
        time.sleep(2)
        refused(net, n4, NOBODY)
        net.stays_on(n1)


@with_nodes(5)
def test_a_longer_list_has_a_distant_member(net):
    """n2 learns only the number of the holder's backers."""
    n1, n2, n3, _, n5 = start(net, Nodes="n1 n2 n3 n4 n5")
    time.sleep(5.5)
    net.write(Nodes="n1 n2 n3 n4")
    net.apply(n2, n5)
    with distant(n3, 200):
        time.sleep(2)
        says(n2, "ok-to-stop", 3, NOBODY)
        net.stays_on(n1)


@with_nodes(2)
def test_two_nodes_need_no_quorum(net):
    n1, n2 = start(net, Nodes="n1 n2", AllowSplitBrain="yes")
    says(n2, "ok-to-stop", 0, "ok to stop")
    says(n2, "leave reboot", 0, "")
    will_say(n1, "ok-to-stop", 3, NOBODY)
    assert "quorum" not in n1.hbctl("status")[1]


def test_a_group_with_leases(net):
    n1, n2, n3 = net.nodes
    net.write(Address=None, Holders=None)
    net.apply(*net.nodes)
    will_say(n1, "lease web request 1", 0, "")
    says(n1, "ok-to-stop", 3, "this node leads, with lease")
    will_say(n2, "ok-to-stop", 0, "ok to stop")
    with net.unplugged(n3):
        wait_for("the warning", lambda: "one more death would end the quorum, because n3 is not "
                 "heard" in n1.hbctl("status")[1])
        will_say(n2, "ok-to-stop", 3, "the quorum would end")


def test_each_kind_of_missing_vote(net):
    """Only planned work makes a note of it."""
    def level():
        symptoms = json.loads(n1.hbctl("-j", "check")[1])[0]["symptoms"]
        return next((each["level"] for each in symptoms if each["problem"] == "no-failover"), None)

    def loses_a_vote(expected):
        wait_for(f"a {expected}", lambda: level() == expected)
        says(n1, "ok-to-stop", 3, "the quorum would end")

    n1, _, n3 = net.nodes
    net.write(Address=None, Holders=None)
    net.apply(*net.nodes)
    will_say(n1, "ok-to-stop", 0, "ok to stop")
    with net.unplugged(n3):
        loses_a_vote("warning")
    will_say(n1, "ok-to-stop", 0, "ok to stop")
    says(n3, "leave reboot", 0, "")
    loses_a_vote("note")
    net.write(LeaseTime="2s")
    net.apply(n3)
    will_say(n1, "group", 0, "LeaseTime differs there")
    loses_a_vote("warning")


def test_a_group_that_needs_all_members(net):
    net.write(Address=None, Holders=None, Quorum=3)
    net.apply(*net.nodes)
    will_say(net.nodes[0], "check", 0, "HB OK")
    says(net.nodes[0], "ok-to-stop", 3, "the quorum would end, because it needs 3 members")


def test_the_address_is_easy_to_see(net):
    n1, *_ = start(net)
    line = f"address {ADDRESS}/24 is on n1, and n2 would take over\n"
    for words in "status", "group", "group show", "group list", "group show web", "address", "vip":
        says(n1, words, 0, line)
    check("JSON", n1.json("group")[0]["successor"], "n2")


sys.exit(main(globals()))
