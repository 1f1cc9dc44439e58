#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The first of five nodes holds a lease. What operators do, and outages within the bounds of the
# manual, must not end it.

import contextlib
import errno
import io
import os
import sys
import time

from leases import FENCE, check_lease, group, lead, main, news, numbers, set_group, take_lease
from nodes import Skip, check, run, wait_for

SLOW = "an interval above a third of the lease time would get a healthy leader fenced: " \
    "release the lease, or force the change"
NEEDED = "a lease needs this peer, so a healthy leader would be fenced: " \
    "release the lease, or force the change"
LAST = "a lease needs this node, so a healthy leader would be fenced: " \
    "release the lease, or force the change"
REKEYED = "replacing the key in one step would get a healthy leader fenced: " \
    "add the new key first, or force the change"


def refusal(node, request, attrs):
    error, said = node.refuses(request, attrs)
    return errno.errorcode[error], said["msg"]


def test_no_interval_becomes_too_long(fleet):
    holder, second, third = lead(fleet)
    for node, other in (holder, second), (third, holder):
        slow = {"name": other.name, "interval-us": 84000}
        check("alone", refusal(node, "peer-set", slow), ("EBUSY", SLOW))
        check("in a transaction", refusal(node, "change", {"peer-set": [slow]}), ("EBUSY", SLOW))
        node.do("peer-set", {**slow, "interval-us": 83000})
    second.do("peer-set", {"name": third.name, "interval-us": 2000000})
    holder.do("peer-set", {"name": "n4", "interval-us": 2000000})
    check_lease(holder)
    holder.do("peer-set", {"name": "n2", "interval-us": 2000000, "force": True})
    check("the member that is left", refusal(holder, "peer-del", {"name": "n3"}), ("EBUSY", NEEDED))
    holder.do("change", {"peer-set": [{"name": "n3", "interval-us": 2000000}], "force": True})
    check_lease(holder, "expired")


def test_no_lease_with_intervals_that_cannot_keep_it(fleet):
    holder, *others = set_group(fleet, 3, FENCE)
    others[0].do("peer-set", {"name": "n1", "interval-us": 126000})
    others[1].do("node-set", {"leave": True})
    # A refusal must cause no event, so the last one about the member has to come first.
    wait_for("the takeover", lambda: "takeover" in [event["type"] for event in news(holder)])
    check("the refusal", refusal(holder, "lease-new", {"name": "db", "lease": 1 << 40}),
          ("EAGAIN", "the intervals of too many members are above half of the lease time"))


def test_the_holder_keeps_the_peers_that_it_needs(fleet):
    holder = lead(fleet, 5)[0]
    check("too many at once", refusal(holder, "change", {"peer-del": [
        {"name": name} for name in ("n2", "n3", "n4")]}), ("EBUSY", NEEDED))
    holder.do("peer-del", {"name": "n2"})
    holder.do("peer-set", {"name": "n3", "enabled": 0})
    holder.do("path-new", {"name": "n4", "path": [{"addr4": "10.0.9.9"}]})
    working = {"name": "n4", "path": [{"addr4": fleet.address(4)}]}
    for request, attrs in (("peer-del", {"name": "n4"}), ("peer-set", {"name": "n5", "enabled": 0}),
                           ("path-del", working)):
        check(request, refusal(holder, request, attrs), ("EBUSY", NEEDED))
    check("all", refusal(holder, "peer-del", {"all": True}), ("EBUSY", LAST))
    holder.do("path-del", {"name": "n4", "path": [{"addr4": "10.0.9.9"}]})
    check_lease(holder)
    assert "the change was forced, so a healthy leader may be fenced" in holder.hbctl(
        "--force", "peer", "del", "n4")[1]
    check_lease(holder, "expired")


def test_a_key_changes_only_step_by_step(fleet):
    holder, second, _ = lead(fleet)
    old, new = fleet.keys
    fleet.write([new])
    for node, other in (holder, second), (second, holder):
        assert REKEYED in node.hbctl("apply", fleet.file)[1]
        check("no key", refusal(node, "peer-set", {"name": other.name, "auth": "none"}),
              ("EBUSY", REKEYED))
    for keys in [old, new], [new, old], [new], [new, old], [old, new], [old]:
        fleet.roll_out(keys)
    check_lease(holder)


def test_a_member_knows_whether_it_is_needed(fleet):
    """The interval is long, so only a heartbeat out of turn can tell the third member in time."""
    fleet.settings["Interval"] = "500ms"
    try:
        holder, second, third = lead(fleet)
    finally:
        fleet.settings["Interval"] = "50ms"
    time.sleep(3)
    check("needed", [group(node).get("needed") for node in (holder, second, third)],
          [1, None, None])
    second.do("peer-del", {"name": "n1"})
    if os.environ.get("HB_ICOUNT"):
        time.sleep(0.005)
    else:
        wait_for("the news", lambda: group(third).get("needed"))
    check("one peer", refusal(third, "peer-del", {"name": "n1"}), ("EBUSY", NEEDED))
    check("all", refusal(third, "peer-del", {"all": True}), ("EBUSY", LAST))
    third.do("peer-del", {"name": "n2"})
    check_lease(holder)


def test_stopping_works_with_a_warning(fleet):
    def warning(node, request, attrs):
        with contextlib.redirect_stdout(io.StringIO()) as said:
            node.do(request, attrs)
        return "a lease needs this node, so its holder will be fenced" in said.getvalue()
    for last in (("peer-set", {"all": True, "enabled": 0}), ("node-set", {"leave": True}),
                 ("node-set", {"leave-reason": "reboot"})):
        holder, second, third = lead(fleet)
        check("the first", warning(second, "node-set", {"leave": True}), False)
        wait_for("the news", lambda third=third: group(third).get("needed"))
        check("the last", warning(third, *last), True)
        check_lease(holder, "expired")


def test_a_recall_ends_no_lease_and_allows_no_new_one(fleet):
    holder, second, third = lead(fleet)
    news(holder)
    second.do("lease-recall", {"name": "db"})
    wait_for("the recall", lambda: all(group(node).get("changing") for node in (holder, third)))
    number = group(holder)["lease"]
    check("events", [(event["type"], event["peer"], event["lease"]) for event in news(holder)],
          [("recall", "n2", number)])
    take_lease(holder)
    check_lease(holder)
    holder.do("lease-del", {"name": "db"})
    for node in holder, second, third:
        check(node.name, refusal(node, "lease-new", {"name": "db", "lease": next(numbers)}),
              ("EAGAIN", "a member has recalled the leases, because the group is about to change"))
    # Nobody has changed the group, so the recall ends by itself.
    take_lease(holder)
    check("changing", group(holder).get("changing"), None)


def test_a_replaced_machine_has_no_say(fleet):
    """n3 is the old machine, and has the old token. Its vote would complete a quorum."""
    def give(node, third):
        node.do("group-set", {"name": "db", "lease-time-us": 250000, "fence": "cgroup",
                              "fence-target": "db.slice", "fence-time-us": 100000, "member": [
                                  {"name": "n1", "token": "one"}, {"name": "n2"},
                                  {"name": "n3", "token": third}]})
    holder, second, old = set_group(fleet, 3, FENCE)
    for node, token in (holder, "new"), (second, "new"), (old, "x" * 64):
        give(node, token)
    take_lease(holder)
    check("members", [(each.get("token"), each["difference"])
                      for each in second.ynl.dump("member-get", {})],
          [("one", "none"), (None, "none"), ("new", "members")])
    check("changing", group(holder).get("changing"), 1)
    with fleet.cut_off(1):
        time.sleep(1)
    check("takeovers", [event for node in (second, old) for event in news(node)
                        if event["type"] == "takeover"], [])
    holder.do("lease-del", {"name": "db"})
    time.sleep(0.3)
    for node in holder, second, old:
        node.do("group-del", {"name": "db"})


def survives(fleet, lease_ms, rounds):
    """The bound is the lease time less three intervals. The kernel ends each outage at a tick."""
    if not os.environ.get("HB_ICOUNT"):
        raise Skip("this needs exact virtual time")
    holder = lead(fleet, 3, f"LeaseTime={lease_ms}ms")[0]
    nft = ("ip", "netns", "exec", fleet.switch.space, "nft")
    run(*nft, "table netdev cut { set to { type ipv4_addr; flags timeout; };"
        "set of { type ipv4_addr; flags timeout; };" + "".join(
            f"chain c{port} {{ type filter hook ingress device port{port} priority 0;"
            "ip daddr @to drop; ip saddr @of drop; };" for port in (1, 2, 3)) + "}")
    try:
        for number, sets in enumerate(rounds):
            run(*nft, ";".join(f"add element netdev cut {name} {{ {fleet.address(1)} "
                               f"timeout {lease_ms - 3 * 50 - 6}ms }}" for name in sets))
            time.sleep(lease_ms / 1000 + 0.3 + 0.007 * number)
            check(f"after outage {number} of {sets}", group(holder)["lease-state"], "valid")
    finally:
        run(*nft, "delete table netdev cut")


def test_outages_just_below_the_bound(fleet):
    """With the two longer lease times, the outage ends the sessions."""
    for lease_ms in 250, 300, 400:
        survives(fleet, lease_ms, 6 * [("to",), ("of",), ("to", "of")])


def test_the_link_of_the_holder_flaps(fleet):
    """Linux alone would find the neighbours again after a second. The sessions have ended then."""
    if not os.environ.get("HB_ICOUNT"):
        raise Skip("this needs exact virtual time")
    holder = lead(fleet, 3, "LeaseTime=700ms")[0]
    for node, dev in (fleet.switch, "port1"), (holder, "eth0"):
        node.ip(f"link set {dev} down")
        time.sleep(0.35)
        node.ip(f"link set {dev} up")
        time.sleep(1)
        check_lease(holder)


def test_an_outage_after_which_paths_would_slow_down(fleet):
    survives(fleet, 11500, 2 * [("to", "of")])


if __name__ == "__main__":
    sys.exit(main(5, globals()))
