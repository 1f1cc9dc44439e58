#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# hbctl and libhb pass an event on at once. Each test has several events at odd times, because a
# program that polls could meet one of them by chance. promptly.py explains the method.

import os
import sys
import tempfile

from nodes import HBCTL, HELPERS, check, run
from promptly import (COMMAND, MS, PROGRAM, Program, S, change, check_time, hbctl, main, meet,
                      now, service, sleep, state)

FOLLOW = f"{HELPERS}/follow"
PAUSES = (30 * MS, 170 * MS, 610 * MS)


def follows(a, b, program, line, most=PROGRAM):
    """Node b leaves and returns. The program prints the line with the new state."""
    for pause in PAUSES:
        for enabled, to in enumerate(("left", "up")):
            sleep(pause)
            event = state(a, to)
            change(b, a, enabled=enabled)
            check_time(to, program.says(line % to, 2 * most) - event.time(), most)


def test_monitor(a, b):
    meet(a, b)
    with hbctl(a, "-j", "monitor") as monitor:
        follows(a, b, monitor, '"to":"%s"')


def test_watch(a, b):
    meet(a, b)
    with hbctl(a, "-j", "watch") as watch:
        watch.says("\n")
        for pause in PAUSES:
            for enabled, (to, shown) in enumerate((("left", "unknown"), ("up", "up"))):
                sleep(pause)
                event = state(a, to)
                change(b, a, enabled=enabled)
                said = watch.says(f'"10.0.0.2"],"state":"{shown}"', 2 * PROGRAM)
                check_time(to, said - event.time(), PROGRAM)


def test_monitor_does_not_wait_for_its_command(a, b):
    """The commands run for longer than the whole test."""
    meet(a, b)
    with hbctl(a, "-j", "monitor", "--exec", '[ "$HB_STATE" != left ] || sleep 3') as monitor:
        follows(a, b, monitor, '"to":"%s"', COMMAND)
    sleep(10 * S)


def test_a_command_starts_at_once(a, b):
    meet(a, b)
    with hbctl(a, "monitor", "--exec", 'echo "ran $HB_STATE"') as monitor:
        follows(a, b, monitor, "ran %s", COMMAND)


def test_monitor_ends_with_its_reader(a, _b):
    with hbctl(a, "monitor") as monitor:
        monitor.process.stdout.close()
        sleep(PROGRAM)
        assert monitor.process.poll() is not None, "the monitor waits for an event"


def test_libhb(a, b):
    meet(a, b)
    with Program("nsenter", f"--net=/run/netns/{a.space}", FOLLOW) as example:
        follows(a, b, example, "b is now %s")


def test_wait(a, b):
    meet(a, b)
    for pause, (to, whom, request) in zip(PAUSES, (
            ("left", "b", lambda: b.do("node-set", {"leave-reason": "reboot"})),
            ("down", "b", lambda: change(a, b, return_within_us=1)),
            ("up", "all", lambda: change(b, a, enabled=1)))):
        with hbctl(a, "wait", to, whom) as waiter:
            sleep(pause)
            event = state(a, to)
            request()
            check_time(f"wait {to}", waiter.ends() - event.time(), PROGRAM)


def test_service_wait(a, b):
    meet(a, b)
    b.do("service-new", {"name": "pg"})
    for pause, to in zip(PAUSES, ("up", "failed", "up")):
        with hbctl(a, "service", "wait", "pg", "state", to) as waiter:
            sleep(pause)
            event = service(b, to)
            b.do("service-set", {"name": "pg", "state": to})
            check_time(f"service wait {to}", waiter.ends() - event.time(), PROGRAM)


def test_a_state_that_holds_already(a, b):
    meet(a, b)
    began = now()
    check("wait", a.hbctl("wait", "up", "b"), (0, ""))
    check_time("wait", now() - began, COMMAND)


def test_apply(a, b):
    """A reload on both nodes: first the peers, then a shorter interval and a service"""
    with tempfile.TemporaryDirectory() as folder:
        file = os.path.join(folder, "hb.conf")
        run(HBCTL, "key", "generate", f"{folder}/key")
        for interval, more, event in ((60 * S, "", state(a, "up")),
                                      (10 * MS, "[Service pg]\nNodes=b\n", service(a, "stopped"))):
            with open(file, "w", encoding="ascii") as text:
                text.write(f"[Cluster]\nKey={folder}/key\nInterval={interval // MS}ms\n"
                           "Multiplier=100\n[Node a]\nAddress=10.0.0.1\n"
                           f"[Node b]\nAddress=10.0.0.2\n{more}")
            check("apply", a.hbctl("apply", file)[0], 0)
            began = now()
            check("apply", b.hbctl("apply", file)[0], 0)
            event.check(began, COMMAND)
            check("detection times", [a.peer("b")["detect-us"], b.peer("a")["detect-us"]],
                  2 * [100 * interval // 1000])


if __name__ == "__main__":
    sys.exit(main(globals()))
