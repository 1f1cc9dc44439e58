#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The file of a floating address changes, one node after the other, while a client asks.

import sys
import time

from nodes import check, wait_for
from subnet import (ADDRESS, ADDRESS6, candidacies, check_within, has, holders_told, main, reaches,
                    with_nodes)

SECOND = "10.0.0.101"
# The longest lease, after which a list of members counts as settled
SETTLED_S = 5.5


def refused(node, net, code, why):
    before = node.hbctl("config")
    got, out = node.hbctl("apply", net.file)
    assert got == code and why in out, out
    check("the configuration", node.hbctl("config"), before)


def test_timing(net):
    n1, n2, n3 = net.start()
    for interval, order in ("400ms", (n2, n3, n1)), ("20ms", (n1, n2, n3)), ("300ms", (n1, n3, n2)):
        net.settings["Interval"] = interval
        net.write()
        for node in order:
            net.apply(node)
            net.stays_on(n1, 1.3)


def test_addresses(net):
    n1, n2, n3 = net.start()
    net.write(Address=f"{SECOND} {ADDRESS}/24 {ADDRESS6}")
    net.apply(n2)
    code, out = n3.hbctl("check")
    assert code == 1 and "n2 is a candidate, but has another Address" in out, out
    net.apply(n1, n3)
    wait_for("the new ones", lambda: reaches(net.client, SECOND) and reaches(net.client, ADDRESS6))
    check("differences", n1.hbctl("apply", "--diff", net.file), (0, ""))
    assert f"Address={SECOND}/32\nAddress={ADDRESS}/24\nAddress={ADDRESS6}/128\n" \
        "Holders=n1\nHolders=n2\n" in n1.hbctl("config")[1]
    net.write(Address=f"{ADDRESS}/24")
    net.apply(n1)
    check("the old ones", (has(n1, SECOND), has(n1, ADDRESS6)), (False, False))
    net.apply(n2, n3)
    net.stays_on(n1)


def test_a_new_address_is_in_use(net):
    n1, n2, _ = net.start()
    for address in "10.0.0.99", "fd00::99":
        net.write(Address=f"{ADDRESS}/24 {address}")
        for node in n1, n2:
            refused(node, net, 1, "another machine answers for a new address of the group")
    net.stays_on(n1)


def test_holders(net):
    n1, n2, n3 = net.start()
    net.write(Holders="n3 n2")
    net.apply(n3, n2)
    net.stays_on(n1)
    net.apply(n1)
    check_within("the move", net.settles_on(n3), 20)


def test_the_address_goes_with_its_group(net):
    n1, n2, n3 = net.start()
    n1.do("group-del", {"name": "web"})
    check("the address", has(n1), False)
    check_within("the move", net.settles_on(n2), 20)
    net.write(Address=None, Holders=None)
    net.apply(n1)
    wait_for("its silence", lambda: candidacies(n3)["n1"] == "unheard")
    code, out = n3.hbctl("check")
    assert code == 1 and "n1 has another hb.conf" in out, out
    net.stays_on(n2)
    net.apply(n3, n2)
    net.settles_on(None)
    check("the witness's last event", holders_told(n3)[-1], ("no-holder", "n2", None))


@with_nodes(5)
def test_members(net):
    n1, n2, n3, n4, n5 = net.start()
    net.write(Nodes="n1 n2 n3 n4 n5")
    refused(n2, net, 1, "two nodes could hold the addresses: add or remove one member, on all "
            "members, and then the next one")
    time.sleep(SETTLED_S)
    net.write(Nodes="n1 n2 n3 n4")
    for node in n2, n4, n3, n1:
        net.apply(node)
        net.stays_on(n1, 0.5)
    net.write(Nodes="n2 n3 n4", Holders="n2")
    refused(n2, net, 1, "the members can change when more than half of them have had the present "
            "list for 5 seconds")
    time.sleep(SETTLED_S)
    net.apply(n3, n2, n4, n1, n5)
    check_within("the move", net.settles_on(n2), 270)


@with_nodes(5)
def test_new_nodes_form_no_second_quorum(net):
    """The old members refuse the file, but the new ones have nothing to compare it with."""
    n1, _, _, n4, n5 = net.start()
    net.write(Nodes="n1 n4 n5", Holders="n4 n5")
    refused(n1, net, 1, "two nodes could hold")
    net.apply(n4, n5)
    net.stays_on(n1, 8)
    check("why", candidacies(n4)["n4"], "in-use")


def test_another_group(net):
    n1, *_ = net.start()
    net.more = f"[Group other]\nAddress={ADDRESS}/24"
    net.write(Address=SECOND)
    refused(n1, net, 1, "to give it another group, first remove it on all members")
    net.more = f"[Group other]\nAddress={SECOND}\nHolders=n2"
    net.write(Address=f"{ADDRESS}/24")
    net.apply(*net.nodes)
    wait_for("the second group", lambda: has(net.nodes[1], SECOND))
    net.stays_on(n1)


def test_no_device(net):
    n1, _, n3 = net.start()
    for address, why in (("10.9.0.100/24", "no device of this machine has an address in its"),
                         (f"{ADDRESS}/24%eth7", "this machine has no such device")):
        net.write(Address=address)
        refused(n1, net, 1, why)
    net.apply(n3)
    net.stays_on(n1)


sys.exit(main(globals()))
