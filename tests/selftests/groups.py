#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A group of five or six nodes in each shape of partition. Every node holds a lease before.
# The test checks who is told what, and that no lease returns.

import os
import subprocess
import sys
import time

from leases import FENCE, group, main, news, numbers, set_group, settle, take_lease
from nodes import check, in_virtual_time, wait_for
from pages import blocks


def told(events):
    """As in "confirmed 45, expired": the events of the group, and about which nodes"""
    about = {}
    for event in events:
        if "group" in event and event["type"] not in ("lease", "fenced"):
            about.setdefault(event.get("quorum", event["type"]), []).append(
                event["peer"][1:] if "votes" in event else "")
    return ", ".join(f"{kind} {''.join(sorted(about[kind]))}".strip() for kind in sorted(about))


def print_times(events):
    """The times count from the earliest last heartbeat, up to one interval before the cut."""
    start = min(event["monotonic-ns"] - event["silence-ns"] for event in events
                if event["type"] == "state")
    for kind in "confirmed", "disputed", "isolated", "expired", "takeover":
        times = [(event["monotonic-ns"] - start) / 1e6 for event in events
                 if event["type"] == kind]
        if times:
            print(f"# {kind} after {min(times):.0f} to {max(times):.0f} ms")


def check_evidence(terms, events, leases):
    lease_ns, fence_ns = 1000 * terms["lease-time-us"], 1000 * terms.get("fence-time-us", 0)
    for event in events:
        kind = event["type"]
        if kind in ("expired", "fenced"):
            check(kind, (event["lease"], event["fence"], event["dry-run"]),
                  (leases[event["peer"]], terms["fence"], terms.get("dry-run", 0)))
        if "votes" in event:
            check(f"votes of {event}", (event["members"], event["votes"] >= terms["quorum"]),
                  (terms["members"], kind != "disputed"))
            others = event["members"] - event["votes"]
            assert (kind == "disputed") <= event["heard-by"] <= others, event
            least = {"confirmed": 0, "disputed": lease_ns, "takeover": lease_ns + fence_ns}[kind]
            more = event["silence-ns"] - least
            assert more > 0 and (more < 3 * 10 ** 8 or not os.environ.get("HB_ICOUNT")), event


def partition(fleet, cut, *want):
    """Returns what `hbctl group` has said on the first node."""
    if not fleet.sections:
        set_group(fleet, len(want), FENCE)
    nodes = settle(fleet.nodes[:len(want)])
    leases = {node.name: take_lease(node) for node in nodes}
    time.sleep(0.2)
    with cut:
        time.sleep(1)
        during = [news(node) for node in nodes]
        said = nodes[0].hbctl("group", "db")[1]
        states = [group(node)["state"] for node in nodes]
    wait_for("all are up", fleet.is_up)
    time.sleep(0.5)
    after = [news(node) for node in nodes]
    print_times(sum(during, []))
    print("# during:", " | ".join(map(told, during)))
    print("# healed:", " | ".join(map(told, after)))
    check("events", tuple(map(told, during)), want)
    check("states", states, ["isolated" if "isolated" in text else "no-quorum" if "lost" in text
                             else "quorum" for text in want])
    check_evidence(group(nodes[0]), sum(during, []), leases)
    events = sum(during + after, [])
    ends = {event["peer"]: event["monotonic-ns"] - event["late-ns"] for event in events
            if event["type"] == "expired"}
    fence_ns = 1000 * group(nodes[0]).get("fence-time-us", 0)
    for event in events:
        if event["type"] == "takeover":
            check("number", event["lease"], leases[event["peer"]])
            assert event["monotonic-ns"] > ends[event["peer"]] + fence_ns, event
    check("after the partition", [(each["state"], each["lease-state"])
                                  for each in map(group, nodes)],
          [("quorum", "expired" if "expired" in text else "valid") for text in want])
    return said


ALONE = "expired, isolated, lost"


@in_virtual_time
def test_one_is_cut_off(fleet):
    set_group(fleet, 5, FENCE)
    said = partition(fleet, fleet.cut_off(5), *4 * ["confirmed 5, takeover 5"], ALONE)
    assert "n5  down, confirmed by 4 of 5, safe to take over lease 5\n" in said, said
    assert "n2  up, holds lease 2\n" in said, said
    check("ended leases", [each.get("ended-lease") for each in
                           fleet.nodes[0].ynl.dump("member-get", {})], [*4 * [None], 5])
    last = fleet.nodes[4]
    check("lease", last.hbctl("lease", "db"), (3, "group db lease expired number 5\n"))
    assert "higher number" in last.hbctl("lease", "db", "request", 5)[1]
    assert "group db: this node is fenced" in last.hbctl()[1]
    assert 'hb_lease_state{group="db",state="expired"} 1' in last.hbctl("metrics")[1]
    check("check", last.hbctl("check")[0], 1)
    check("a higher number", last.hbctl("lease", "db", "request", next(numbers)), (0, ""))
    assert 0 < last.json("lease", "db")[0]["lease_left_ns"] <= 1000 * group(last)["lease-time-us"]


def test_minority(fleet):
    said = partition(fleet, fleet.cut_off(1, 2), ALONE, ALONE, *3 * ["confirmed 12, takeover 12"])
    assert "n3  missed by 2 of 5, which is not a quorum\n" in said, said


def test_nobody_hears_one(fleet):
    partition(fleet, fleet.cut(lambda a, b: a == 1), ALONE, *4 * ["confirmed 1, takeover 1"])


def test_one_hears_nobody(fleet):
    partition(fleet, fleet.cut(lambda a, b: b == 1), ALONE, *4 * ["confirmed 1, takeover 1"])


def test_one_cable(fleet):
    said = partition(fleet, fleet.cut(lambda a, b: {a, b} == {1, 5}),
                     "disputed 5", "", "", "", "disputed 1")
    assert "n5  down for me, up for n2, n3 and n4\n" in said, said


def test_bridge(fleet):
    partition(fleet, fleet.cut(lambda a, b: (a - 3) * (b - 3) < 0),
              *2 * ["disputed 45"], "", *2 * ["disputed 12"])


def test_ring(fleet):
    partition(fleet, fleet.cut(lambda a, b: (a - b) % 5 in (2, 3)),
              *(f"disputed {far}" for far in (34, 45, 15, 12, 23)))


def test_everyone_alone(fleet):
    partition(fleet, fleet.cut(lambda a, b: True), *5 * [ALONE])


def test_halves(fleet):
    set_group(fleet, 6, FENCE)
    partition(fleet, fleet.cut_off(1, 2, 3), *6 * ["lost"])


def test_larger_quorum(fleet):
    set_group(fleet, 5, FENCE, "Quorum=4")
    partition(fleet, fleet.cut_off(1, 2), *2 * ["isolated, lost"], *3 * ["lost"])


def test_no_takeover_without_a_fence(fleet):
    for lines in (), (FENCE, "DryRun=yes"):
        here = set_group(fleet, 3, *lines)[0]
        partition(fleet, fleet.cut_off(3), "confirmed 3", "confirmed 3", ALONE)
        check("wait", here.hbctl("wait", "takeover", "n3")[0], 6)


def test_wait(fleet):
    here = set_group(fleet, 3, FENCE, "FenceTime=5s")[0]
    with fleet.cut_off(3):
        check("confirmed", here.hbctl("wait", "confirmed", "n3", "--timeout", "3s"), (0, ""))
        check("too early", here.hbctl("wait", "takeover", "n3", "--timeout", "1ms"),
              (124, "hbctl: n3 is still confirmed after 1ms\n"))
        check("takeover", here.hbctl("wait", "takeover", "n3", "--timeout", "9s"), (0, ""))
        check("still confirmed", here.hbctl("wait", "confirmed", "n3", "--timeout", "1s"), (0, ""))


def test_drill(fleet):
    leader = set_group(fleet, 3, FENCE)[0]
    number = take_lease(leader)
    ssh = f'ssh() {{ hbctl -n hb-n${{1#web-}}-{os.getpid()} events; }}; sleep 0.2\n'
    report = subprocess.check_output(("ip", "netns", "exec", leader.space, "bash", "-ec",
                                      ssh + "".join(blocks("leader", "Drill"))), text=True)
    check(report, [line.split()[2] for line in report.splitlines() if f"lease {number} " in line],
          ["LEASE", "EXPIRED", "FENCED", "TAKEOVER", "TAKEOVER"])


def test_a_node_leaves(fleet):
    """A released lease has no number that a takeover could name."""
    here, _, leaver = set_group(fleet, 3, FENCE)
    take_lease(leaver)
    check("with a lease", leaver.hbctl("leave")[0], 1)
    check("release", leaver.hbctl("lease", "db", "release"), (0, ""))
    time.sleep(0.2)
    check("leave", leaver.hbctl("leave"), (0, ""))
    time.sleep(1)
    events = news(here)
    check("events", (told(events), events[-1].get("lease")), ("confirmed 3, takeover 3", None))
    check("its events", told(news(leaver)), "lost, released")


def test_a_holder_reboots(fleet):
    """Its lease cannot forbid that. A member that deletes its peers misses nobody."""
    here, last, holder = set_group(fleet, 3, FENCE)
    number = take_lease(holder)
    time.sleep(0.2)
    holder.do("node-set", {"leave-reason": "reboot"})
    time.sleep(1)
    check("takeover", [event.get("lease") for event in news(here) if event["type"] == "takeover"],
          [number])
    news(last)
    last.do("peer-del", {"all": True})
    time.sleep(1)
    check("events", told(news(last)), "lost")


def apply_on(fleet, node, *lines):
    fleet.sections = list(lines)
    fleet.write(fleet.keys[:1])
    return node.hbctl("apply", fleet.file)


def test_members_disagree(fleet):
    """A member with other settings does not vote, and nobody takes over from it."""
    here, _, odd = set_group(fleet, 3, FENCE)
    same = fleet.sections
    for lines, difference, text in (
            ([], "no-group", "it has another hb.conf"),
            (["[Group db]", "Nodes=n1 n3 n4", FENCE], "members", "Nodes differs"),
            (same[:2] + ["Quorum=3"], "quorum", "Quorum differs"),
            (same[:2], "fence", "Fence differs"),
            (same + ["DryRun=yes"], "dry-run", "DryRun differs"),
            (same + ["LeaseTime=1s"], "lease-time", "LeaseTime differs"),
            (same + ["FenceTime=1ms"], "fence-time", "FenceTime differs")):
        check("apply", apply_on(fleet, odd, *lines)[0], 0)
        time.sleep(0.3)
        check("event", news(here)[-1]["difference"], difference)
        assert f"n3  up, no vote: {text}" in here.hbctl("group")[1]
    for number, want in (3, "confirmed 3"), (2, "expired, lost"):
        take_lease(here)
        with fleet.cut_off(number):
            time.sleep(1)
            check("events", told(news(here)), want)
        wait_for("all are up", fleet.is_up)


def test_changes(fleet):
    """A lease forbids changes of its group, and outlives all other changes."""
    here, holder, _ = set_group(fleet, 3, FENCE)
    same = fleet.sections
    number = take_lease(holder)
    time.sleep(0.2)
    for node in here, holder:
        for lines in [], same + ["LeaseTime=1s"], [*same[:2], FENCE + "2"]:
            said = apply_on(fleet, node, *lines)[1]
            assert "cannot change while it has a lease" in said, (node.name, said, news(holder))
        check("another group", apply_on(fleet, node, *same, "[Group all]"), (0, "+ group all\n"))
        config = node.hbctl("config")[1]
        check("config", apply_on(fleet, node, config[config.index("[Group"):]), (0, ""))
        check("its end", apply_on(fleet, node, *same), (0, "- group all\n"))
    check("lease", group(holder)["lease-state"], "valid")
    with fleet.cut_off(2):
        time.sleep(1)
    assert "cannot change while it has a lease" in apply_on(fleet, holder)[1]
    holder.do("lease-del", {"name": "db"})
    check("change", apply_on(fleet, holder, *same[:2], FENCE + "2"),
          (0, "~ group db fence-target db.slice -> db.slice2\n"))
    check("lease", holder.hbctl("lease", "db"), (3, f"group db lease none number {number}\n"))


def test_end_of_a_dry_run(fleet):
    """The lease has expired, but the application lives. No takeover may name this lease."""
    here, holder, _ = set_group(fleet, 3, FENCE, "DryRun=yes")
    take_lease(holder)
    with fleet.cut_off(2):
        time.sleep(1)
    settle(fleet.nodes[:3])
    fleet.sections.pop()
    fleet.roll_out(fleet.keys[:1])
    settle(fleet.nodes[:3])
    with fleet.cut_off(2):
        time.sleep(1)
        check("takeovers", [event.get("lease") for event in news(here)
                            if event["type"] == "takeover"], [None])


def test_bad_files(fleet):
    """--check finds what the kernel of any member would refuse."""
    for text, *lines in (
            ("needs 2 to 64 nodes, but has 1", "Nodes=n1"),
            ("but has 65", *(f"[Node m{i}]\nAddress=10.1.0.{i}" for i in range(59))),
            ("no node is called", "Nodes=n1 n2 other"),
            ("Quorum must be 4 to 6", "Quorum=3"), ("Quorum must be 4 to 6", "Quorum=7"),
            ("nobody could take over", "Nodes=n1 n2", "Fence=reboot"),
            ("at least 3 intervals", "LeaseTime=29ms"), ("1ms to 10m", "FenceTime=0s"),
            ("at least 2.5s", "Fence=watchdog", "FenceTime=2499ms"),
            ("give the unit a Slice", "Fence=cgroup system.slice/pg.service"),
            ("not a path below", "Fence=cgroup"), ("no argument", "Fence=reboot now"),
            ("too many groups", *(f"[Group g{i}]" for i in range(6)))):
        code, said = apply_on(fleet, fleet.nodes[0], "[Group db]", *lines)
        assert code == 2 and text in said, said


def test_members_exchange_heartbeats(fleet):
    fleet.of_node = {node.name: ["Watch=n1"] for node in fleet.nodes}
    check("peers", sorted(peer["name"] for peer in set_group(fleet, 3)[1].peers()), ["n1", "n3"])
    fleet.of_node = {}


def test_a_member_never_existed(fleet):
    here = set_group(fleet, 2)[0]
    for node in fleet.nodes[:2]:
        apply_on(fleet, node, "[Node n9]", "Address=10.0.0.9", "[Group db]", "Nodes=n1 n2 n9",
                 FENCE)
    time.sleep(1)
    assert "n9  down, confirmed by 2 of 3, never heard\n" in here.hbctl("group")[1]


def test_full_heartbeats(fleet):
    """Services and the largest groups share a heartbeat."""
    a, b = set_group(fleet, 2)
    members = [{"name": name} for name in ["n1", "n2", *(f"{i:063}" for i in range(62))]]
    for node, order in (a, 1), (b, -1):
        node.do("change", {"groups": {"group": [
            {"name": 63 * name, "member": members[::order], "lease-time-us": 1000}
            for name in "wxyz"[::order]]}})
    time.sleep(0.3)
    news(a)
    b.do("change", {"services": {"service": [{"name": f"{i:063}"} for i in range(9)]}})
    wait_for("the services", lambda: len(a.ynl.dump("service-get", {})) == 9)
    check("events", told(news(a)), "")
    check("groups", [(each["present"], len(each["member"])) for each in a.json("group")],
          4 * [(2, 64)])


if __name__ == "__main__":
    sys.exit(main(6, globals()))
