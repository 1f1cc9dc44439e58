#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# n2 dies, and n1 acts. Then n1 reboots, which leaves it nothing but /var/lib/hb.

import contextlib
import os
import shutil
import signal
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

from actor import Actor, content
from fleet import Fleet
from nodes import Node, check, run, wait_for

RECORD, TRACK = "/var/lib/hb/dead", "/run/track"


def does(node: Node, *words: str) -> None:
    code, said = node.hbctl(*words)
    check(f"{words}: {said}", code, 0)


class Machine(contextlib.ExitStack):
    """n1 with its hb-act, in a fleet whose file ends with these lines"""

    def __init__(self, fleet: Fleet, *lines: str) -> None:
        super().__init__()
        self.fleet, self.node = fleet, fleet.nodes[0]
        fleet.sections = list(lines)
        fleet.roll_out(fleet.keys[:1])
        self.actor = Actor(fleet)
        self.callback(lambda: self.actor.end())

    @contextlib.contextmanager
    def death(self) -> Iterator[None]:
        with self.fleet.cut_off(2):
            wait_for("the action", lambda: content(TRACK) == "1")
            wait_for("the record", lambda: content(RECORD) == "n2")
            yield

    def power_off(self) -> None:
        self.actor.end(signal.SIGKILL)
        does(self.node, "node", "del")
        shutil.rmtree("/run/hb")
        Path(TRACK).unlink(missing_ok=True)

    def boot(self, *options: str) -> None:
        does(self.node, "apply", self.fleet.file)
        self.actor = Actor(self.fleet, *options, ready=False)

    def stays_idle(self, seconds: float) -> None:
        time.sleep(seconds)
        check("actions", (content(TRACK) == "1", os.listdir("/run/hb/dead")), (False, []))

    def acts(self, seconds: float) -> None:
        time.sleep(seconds)
        check(f"actions, after {self.actor.lines}", (content(TRACK), os.listdir("/run/hb/dead")),
              ("1", ["n2"]))


def test_a_death_outlasts_two_boots(fleet: Fleet) -> None:
    with Machine(fleet) as it:
        with it.death():
            for _ in range(2):
                it.power_off()
                it.boot()
                it.stays_idle(43)
                it.actor.wait("no actions for n2: the node was dead before the boot")
                it.acts(6)
        wait_for("the return", lambda: (content(TRACK), content(RECORD)) == ("0", ""))


def test_a_late_port_causes_no_action(fleet: Fleet) -> None:
    """n2 has returned meanwhile. A dry run leaves the record alone."""
    with Machine(fleet, "[Cluster]", "ReturnWithin=1min") as it:
        with it.death():
            it.power_off()
        with fleet.cut_off(1):
            it.boot()
            it.stays_idle(90)
            it.power_off()
        it.boot("--dry-run")
        it.stays_idle(5)
        check("after a dry run", content(RECORD), "n2")
        it.power_off()
        it.boot()
        wait_for("an empty record", lambda: content(RECORD) == "")


def test_a_member_hears_the_node(fleet: Fleet) -> None:
    with Machine(fleet, "[Group g]", "Nodes=n1 n2 n3") as it:
        with it.death():
            it.power_off()
        with fleet.cut(lambda a, b: {a, b} == {1, 2}):
            it.boot()
            it.stays_idle(60)
            it.actor.wait("no actions for n2: another member hears the node")
            with fleet.nodes[1].silent():
                it.acts(15)


def test_a_pair_waits_for_the_time_to_return(fleet: Fleet) -> None:
    with Machine(fleet) as it, it.death():
        it.power_off()
        third = fleet.nodes.pop()
        fleet.sections = ["[Cluster]", "ReturnWithin=70s"]
        fleet.write(fleet.keys[:1])
        fleet.nodes.append(third)
        it.boot()
        it.stays_idle(68)
        it.acts(4)


def test_a_shutdown_is_not_recorded(fleet: Fleet) -> None:
    with Machine(fleet, "[Cluster]", "ActOnLeave=yes") as it:
        does(fleet.nodes[1], "leave", "shutdown")
        wait_for("the action", lambda: content(TRACK) == "1")
        time.sleep(1)
        it.power_off()
        it.boot()
        it.stays_idle(60)


def test_the_marks_of_an_earlier_hb_act_are_recorded(fleet: Fleet) -> None:
    """It has kept no record, and the module is new too."""
    with Machine(fleet) as it, it.death():
        it.actor.end()
        os.remove(RECORD)
        does(it.node, "node", "del")
        it.boot()
        wait_for("the record", lambda: content(RECORD) == "n2")


def test_a_disk_that_hangs_delays_no_action(fleet: Fleet) -> None:
    """The reader of a pipe without a writer waits for ever."""
    os.makedirs(os.path.dirname(RECORD), exist_ok=True)
    Path(RECORD).unlink(missing_ok=True)
    os.mkfifo(RECORD)
    with Machine(fleet), fleet.cut_off(2):
        wait_for("the action", lambda: content(TRACK) == "1")
        with open(RECORD, "wb"):
            os.remove(RECORD)
        wait_for("the record", lambda: content(RECORD) == "n2")


def test_a_failed_write_is_repeated(fleet: Fleet) -> None:
    os.makedirs(os.path.dirname(RECORD), exist_ok=True)
    with Machine(fleet) as it:
        wait_for("an empty record", lambda: not content(RECORD))
        run("mount", "-o", "remount,ro", "/var/lib")
        with fleet.cut_off(2):
            it.actor.wait("Read-only file system; until it can be written")
            it.acts(0)
            run("mount", "-o", "remount,rw", "/var/lib")
            time.sleep(15)
            wait_for("the record", lambda: content(RECORD) == "n2")


def main() -> int:
    Node.load()
    with tempfile.TemporaryDirectory() as folder:
        fleet = Fleet(folder)
        fleet.track = TRACK

        def prepare(_a: Node, _b: Node) -> None:
            os.makedirs("/var/lib", exist_ok=True)
            run("mount", "-t", "tmpfs", "none", "/var/lib")
            for _ in range(3):
                fleet.join()
            fleet.settings = {"Interval": "1s", "Multiplier": 3}
            fleet.of_node["n2"] = [f"Action=track-file {TRACK}"]

        return fleet.run_tests(prepare, globals())


if __name__ == "__main__":
    sys.exit(main())
