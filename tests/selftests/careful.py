#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The first of three nodes holds a lease, and the operator uses hbctl and the cluster file.

import itertools
import subprocess
import sys
import time

from leases import FENCE, check_lease, group, lead, main, news, settle, take_lease
from nodes import HBCTL, check, stalls, wait_for


def says(what, result, code, text):
    check(f"{what}: {result[1]}", (result[0], text in result[1]), (code, True))


def on_machine(node, identity, *words):
    """hbctl on a machine with this /etc/machine-id"""
    script = 'mount -t tmpfs none /etc && echo "$0" > /etc/machine-id && exec "$@"'
    done = subprocess.run(("unshare", "--mount", "sh", "-c", script, identity, HBCTL, "-n",
                           node.space, *words), check=False, text=True, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT)
    return done.returncode, done.stdout


def test_only_force_and_a_stop_end_a_lease(fleet):
    holder, second, third = lead(fleet)
    says("refused", holder.hbctl("peer", "set", "n2", "interval", "2s"), 1, "--force")
    check("the first member", second.hbctl("leave"), (0, ""))
    wait_for("the news", lambda: group(third).get("needed"))
    assert "Note: The lease of group db ends if this node stops" in third.hbctl("doctor")[1]
    for words in ("peer", "del", "n3"), ("peer", "disable", "n3"), ("path", "del", "n3", "0"):
        check(words, holder.hbctl(*words)[0], 1)
    check_lease(holder)
    says("the last member", third.hbctl("peer", "disable", "all"), 0, "warning: a lease needs")
    check_lease(holder, "expired")
    holder = lead(fleet)[0]
    check("forced", holder.hbctl("peer", "del", "all", "--force"), (0, ""))
    check_lease(holder, "expired")
    holder = lead(fleet)[0]
    words = "node", "set", "key-file", fleet.keys[1]
    says("another key", holder.hbctl(*words), 1, "--force")
    says("forced", holder.hbctl(*words, "--force"), 0, "may be fenced")
    check_lease(holder, "expired")
    holder.hbctl("node", "set", "key-file", fleet.keys[0])


def test_tune_keeps_the_lease(fleet):
    holder = lead(fleet)[0]
    holder.hbctl("peer", "set", "n3", "detect", "adaptive", "ceiling", "200ms")
    for wish in (), ("within", "10s"), ("within", "10m"), ("mistakes", "1/year"):
        out = holder.hbctl("tune", *wish)[1]
        check(out, out.count("group db limits the interval"), 2)
        assert "[Group db] if it has none" in out or wish[:1] != ("within",), out
        commands = [line.split()[1:] for line in out.splitlines() if line.startswith("hbctl ")]
        assert commands or wish[:1] != ("within",), out
        for words in commands:
            check(words, holder.hbctl(*words), (0, ""))
    check_lease(holder)


def reload(fleet, node, holder):
    """The holder answers a recall, as hb-etcd does."""
    with subprocess.Popen((HBCTL, "-n", node.space, "apply", fleet.file), text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as apply:
        while apply.poll() is None:
            if any(event["type"] == "recall" for event in news(holder)):
                holder.do("lease-del", {"name": "db"})
            time.sleep(0.05)
        return apply.returncode, apply.stdout.read()


def test_a_group_changes_in_any_order(fleet):
    holder = lead(fleet)[0]
    first = holder.events(1)[-1]["seq"] + 1
    for number, order in enumerate(itertools.permutations(fleet.nodes)):
        fleet.sections = ["[Group db]", FENCE, f"LeaseTime={300 + number}ms"]
        fleet.write(fleet.keys[:1])
        says("first", reload(fleet, order[0], holder), 0, "n1 is asked to give its lease back")
        time.sleep(0.3)
        says("check", order[1].hbctl("check"), 1,
             f"group db is changing: copy the file and apply it on {order[0].name}, or here")
        if not number:
            assert '"check":"group"' in order[1].hbctl("-j", "doctor")[1]
            assert 'hb_group_changing{group="db"} 1' in order[1].hbctl("metrics")[1]
        for node in order[1:]:
            check(node.name, reload(fleet, node, holder),
                  (0, f"~ group db lease-time {299 + number if number else 250}ms -> "
                      f"{300 + number}ms\n"))
        take_lease(holder)
        settle(fleet.nodes)
    check("check", holder.hbctl("check")[0], 0)
    check("fences", [event for event in holder.events(first) if event["type"] == "expired"], [])


def test_a_lease_that_stays_stops_the_change(fleet):
    holder, second, _ = lead(fleet)
    news(holder)
    fleet.sections.append("Overrun=reset")
    fleet.of_node["n3"] = ["HoldUp=1s"]
    fleet.write(fleet.keys[:1])
    fleet.of_node.clear()
    before = second.hbctl("apply", "--diff", fleet.file)
    says("diff", before, 3, "~ group db")
    time.sleep(0.2)
    check("events after --diff", news(holder), [])
    says("apply", second.hbctl("apply", fleet.file), 1, "cannot change while it has a lease")
    check("nothing has changed", second.hbctl("apply", "--diff", fleet.file), before)
    check_lease(holder)
    holder.do("lease-del", {"name": "db"})
    check("without the lease", second.hbctl("apply", fleet.file)[0], 0)
    check("overrun", group(second)["overrun"], "reset")
    assert "\nOverrun=reset\n" in second.hbctl("config")[1]


def test_a_replaced_machine(fleet):
    holder, second, third = lead(fleet)
    assert "the setting Machine" in holder.hbctl("doctor")[1]
    holder.do("lease-del", {"name": "db"})
    ids = {name: 32 * name[1] for name in ("n1", "n2", "n3", "n4")}
    lines = {name: on_machine(holder, ids[name], "node", "machine")[1].strip() for name in ids}
    check("tokens", len(set(lines.values()) - {f"Machine={each}" for each in ids.values()}), 4)
    says("no identity", on_machine(holder, "", "node", "machine"), 1, "/etc/machine-id")
    try:
        for last, nodes in ("n3", fleet.nodes), ("n4", (holder, second)):
            fleet.of_node = {"n1": [lines["n1"]], "n2": [lines["n2"]], "n3": [lines[last]]}
            fleet.write(fleet.keys[:1])
            for node in nodes:
                changed = ("n1", "n2", "n3") if last == "n3" else ("n3",)
                check(node.name, on_machine(node, ids[node.name], "apply", fleet.file),
                      (0, "~ group db" + "".join(f" machine of {n}" for n in changed) + "\n"))
    finally:
        fleet.of_node = {}
    says("the old machine", on_machine(third, ids["n3"], "apply", fleet.file), 2,
         f"node n3 is another machine. If this one replaces it, write {lines['n3']}")
    time.sleep(0.3)
    says("its vote", holder.hbctl("group"), 0, "n3  up, no vote: Nodes or Machine differs")
    check("the new machine", on_machine(third, ids["n4"], "apply", fleet.file)[0], 0)
    settle(fleet.nodes)
    assert "the setting Machine" not in holder.hbctl("doctor")[1]
    check("config", holder.hbctl("config")[1].count("Machine="), 3)


def test_an_overrun_is_reported(fleet):
    holder = lead(fleet)[0]
    with stalls() as stall:
        stall("all", 400)
    wait_for("the report", lambda: group(holder)["lease-state"] == "expired")
    holder.do("lease-del", {"name": "db"})
    settle(fleet.nodes)
    text = "db: the fence overran its FenceTime"
    says("check", holder.hbctl("check"), 1, text)
    says("hbctl", holder.hbctl(), 0, text)
    says("doctor", holder.hbctl("-j", "doctor"), 3, '"check":"overrun"')
    says("metrics", holder.hbctl("metrics"), 0, "\nhb_fence_overruns_total 1\n")


if __name__ == "__main__":
    sys.exit(main(3, globals()))
