#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# hb-units and hb-act pass changes on between hb and systemd at once. The bounds include the work
# of systemd and D-Bus. HB_FILES brings both into the guest. promptly.py explains the method.

import functools
import os
import signal
import sys

from manager import Manager
from nodes import HBCTL
from promptly import (COMMAND, US, Program, S, add, at_once, check_time, main, meet, service,
                      sleep, state)
from timed_actor import D, T, Actor, dead

FOLLOWER = os.path.join(os.path.dirname(HBCTL), "hb-units")


@functools.cache
def systemd():
    manager = Manager()
    manager.write("app.service", "[Service]\nExecStart=/bin/sleep 1d\n")
    for target in "down", "up":
        manager.write(f"hb-{target}@.target.d/used.conf", "")
    manager.call(b"Reload")
    sleep(5 * S)
    return manager


def test_a_unit_starts_and_dies(a, b):
    manager = systemd()
    meet(a, b)
    with Program("nsenter", f"--net=/run/netns/{a.space}", FOLLOWER):
        with at_once(service(b, "stopped"), within=COMMAND):
            a.do("service-new", {"name": "app", "unit": "app.service"})
        with at_once(service(b, "up"), within=COMMAND):
            manager.call(b"StartUnit", "app.service", "replace")
        sleep(S)
        with open("/sys/fs/cgroup/system.slice/app.service/cgroup.procs", encoding="ascii") as file:
            pid = int(file.read())
        with at_once(service(b, "exited"), within=COMMAND):
            os.kill(pid, signal.SIGKILL)


def test_targets(a, b):
    manager = systemd()
    meet(a, b, interval_us=T // US)
    with Actor(a, own_run=False):
        with dead(a, b) as down:
            sleep(D + COMMAND)
            check_time("hb-down", manager.active_ns("hb-down@b.target") - down.time(), COMMAND)
        up = state(a, "up")
        add(b, a)
        sleep(COMMAND)
        check_time("hb-up", manager.active_ns("hb-up@b.target") - up.time(), COMMAND)


if __name__ == "__main__":
    sys.exit(main(globals(), systemd))
