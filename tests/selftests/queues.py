#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The commands of hbctl monitor --exec on node a. They sleep for minutes, so this file suits a
# guest in which sleeping takes no time.

import pathlib
import subprocess
import sys
import time

from lists import Program, does
from nodes import HBCTL, add_both, check, main, wait_for


class Monitor(Program):
    def __init__(self, node, script):
        super().__init__(node, HBCTL, "monitor", "--exec",
                         f"{script}; echo ran $HB_EVENT $HB_PEER $HB_SERVICE $HB_STATE")
        wait_for("the snapshot", lambda: any(" sync " in line for line in self.lines()))

    def ran(self):
        return [line[4:] for line in self.lines() if line.startswith("ran ")]


def afresh(test, a, b):
    add_both(a, b, multiplier=3)
    test(a, b)
    for node in a, b:
        node.do("peer-del", {"all": True})
        for service in node.ynl.dump("service-get", {}):
            node.do("service-del", {"name": service["name"]})


def flap(a, b):
    with b.silent():
        does(a, "wait down b")
    does(a, "wait up b")


def test_each_snapshot(a, _b):
    with Monitor(a, "echo ran $HB_REASON $HB_INCARNATION") as it:
        wait_for("the command", lambda: len(it.ran()) == 2)
        check("its variables", it.ran(),
              [f"none {a.peer('b')['remote-incarnation']:#018x}", "snapshot b up"])


def test_the_program_of_a_service(a, b):
    with Monitor(a, "echo ran $HB_SERVICE_INCARNATION $HB_SERVICE_PHASE") as it:
        b.do("service-new", {"name": "web", "unit": "web.service"})
        b.do("service-set", {"name": "web", "unit": "web.service", "state": "up", "incarnation": 1})
        wait_for("its incarnation", lambda: f"{1:#018x} running" in it.ran())


def test_a_peer_that_flaps(a, b):
    """Only states that have waited are skipped, and no two commands overlap."""
    script = ("mkdir /run/busy || echo ran twice; [ $HB_EVENT$HB_STATE != statedown ] || sleep 10;"
              "rmdir /run/busy")
    with Monitor(a, script) as it:
        for _ in range(12):
            flap(a, b)
        time.sleep(60)
        ran = it.ran()
        check("the last", [each for each in ran if each.startswith("state")][-1], "state b up")
        check("other events", sum(each.startswith("mistake") for each in ran), 12)
        assert 3 <= ran.count("state b down") < 12 and "twice" not in ran, ran


def test_a_death_waits_for_no_service(a, b):
    with Monitor(a, "[ $HB_EVENT != service ] || [ $HB_SERVICE = quick ] || sleep 1000") as it:
        does(b, "service add slow")
        does(b, "service add quick")
        flap(a, b)
        wait_for("the commands", lambda: {"service b quick", "state b down"} <= set(it.ran()))


def test_a_service_has_a_queue_for_each_node(a, b):
    with Monitor(a, "[ $HB_EVENT$HB_PEER != serviceb ] || sleep 1000") as it:
        does(b, "service add web")
        does(a, "service wait b:web state stopped")
        does(a, "service add web")
        wait_for("the command", lambda: "service a web" in it.ran())


def test_a_blocked_queue_outlives_the_monitor(a, b):
    with Monitor(a, "[ $HB_EVENT$HB_STATE != statedown ] || sleep 100") as it:
        flap(a, b)
        time.sleep(1)
        it.process.kill()
        time.sleep(60)
        check("meanwhile", it.ran(), ["snapshot b up"])
        check("warnings", it.warnings().count("the commands for peer b have waited for 30s"), 1)
        time.sleep(50)
        check("afterwards", [each for each in it.ran() if each.startswith("state")],
              ["state b down", "state b up"])
        wait_for("the end of the helper", lambda: subprocess.call(
            ("pgrep", "-r", "S,R", "-x", "hbctl-exec"), stdout=subprocess.DEVNULL))


def test_no_event_keeps_memory(a, _b):
    def sizes_after(events):
        ran = len(it.ran())
        for enabled in events // 2 * (0, 1):
            a.do("peer-set", {"name": "x", "enabled": enabled})
            time.sleep(0.05)
        wait_for("the commands", lambda: len(it.ran()) >= ran + events)
        helper = int(subprocess.check_output(("pgrep", "-P", str(it.process.pid))))
        return [pathlib.Path(f"/proc/{pid}/statm").read_text().split()[5]
                for pid in (it.process.pid, helper)]

    does(a, "peer add x addr 10.0.0.9 auth none")
    with Monitor(a, ":") as it:
        check("pages of data", sizes_after(20), sizes_after(600))


sys.exit(main(globals(), fixture=afresh))
