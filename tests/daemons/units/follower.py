#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# hb-units follows systemd units on node a. Node b learns what systemd knows. HB_FILES
# brings systemd into the guest.

import contextlib
import itertools
import os
import signal
import subprocess
import sys
import time

from leases import take_lease
from manager import UNITS, Manager
from nodes import HBCTL, HELPERS, ROOT, add_both, check, main, run, sets_up, wait_for

FOLLOWER = os.path.join(os.path.dirname(HBCTL), "hb-units")
PROGRAM = """import os, signal, socket, time
signal.signal(signal.SIGUSR1, lambda *_: os._exit(3))
signal.signal(signal.SIGUSR2, lambda *_: time.sleep(1000))
while True:
    socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto(
        b"READY=1\\nWATCHDOG=1", os.environ["NOTIFY_SOCKET"])
    time.sleep(0.1)
"""
SERVICE = f"""[Unit]
StartLimitIntervalSec=0
[Service]
Type=notify
WatchdogSec=5
LimitCORE=64K
WorkingDirectory=/run
ExecStart=/usr/bin/python3 {UNITS}/program
ExecReload=/bin/sleep 0.1
"""
manager = Manager()


@contextlib.contextmanager
def news(node, *want):
    """The node reports exactly these changes of states and reasons."""
    since = node.next_event()

    def got():
        last, changes = {}, []
        for event in node.events():
            now = f"{event.get('service-to')} {event.get('service-reason')}".removesuffix(" none")
            if event["seq"] >= since and now != last.get(event.get("service")):
                changes.append(now)
            last[event.get("service")] = now
        return changes
    yield
    wait_for(want, lambda: len(got()) >= len(want))
    check("news", got(), list(want))


@contextlib.contextmanager
def following(node, shutdown="", **variables):
    command = ("nsenter", f"--net=/run/netns/{node.space}", FOLLOWER)
    with subprocess.Popen(command, env=dict(os.environ, **variables)) as process:
        try:
            yield
        finally:
            process.kill()
    run("env", f"HB_SHUTDOWN={shutdown}", *command, "--stopped")


def state(node):
    return node.json("service")[0]["state"]


def states(node):
    return {item["name"]: item["state"] for item in node.json("service")}


def job(verb, unit="app.service"):
    assert manager.call(f"{verb}Unit".encode(), unit, "replace") >= 0


def kill(number, name="app"):
    with open(f"/sys/fs/cgroup/system.slice/{name}.service/cgroup.procs", encoding="ascii") as file:
        os.kill(min(map(int, file)), number)


def only(a, b, *services):
    """Node a has these services, each with the unit of its name, and b knows it."""
    for name in states(a):
        a.do("service-del", {"name": name})
    for name in services:
        a.do("service-new", {"name": name, "unit": f"{name}.service"})
    wait_for("the services", lambda: set(states(b)) == set(services))


@sets_up
def test_pair_is_up(a, b):
    add_both(a, b)
    manager.write("program", PROGRAM)


def test_life_of_a_unit(a, b):
    with following(a):
        with news(b, "unknown no-follower", "unknown no-unit"):
            check("add", a.hbctl("service", "add", "app", "unit", "app.service"), (0, ""))
        with news(b, "stopped"):
            manager.write("app.service", SERVICE)
            manager.call(b"Reload")
        with news(b, "up"):
            job("Start")
        for number, *want in ((signal.SIGKILL, "exited killed"), (signal.SIGUSR1, "exited error"),
                              (signal.SIGTERM, "exited"), (signal.SIGSEGV, "exited killed"),
                              (signal.SIGUSR2, "frozen silent", "failed silent")):
            with news(b, *want):
                job("Reload")
                manager.call(b"Reload")
                time.sleep(1)
                kill(number)
            with news(b, "up"):
                job("Start")
        with news(b, "stopped", "up"):
            job("Restart")


def test_systemd_restarts_the_unit(a, b):
    """A new follower finds the service. A maintenance hides the changes."""
    manager.write("app.service", SERVICE + "Restart=always\n")
    manager.call(b"Reload")
    job("Start")
    only(a, b, "app")
    check("without a follower", state(b), "unknown")
    with following(a):
        wait_for("up", lambda: state(b) == "up")
        manager.call(b"Reexecute")
        time.sleep(2)
        with news(b, "exited killed", "up"):
            kill(signal.SIGKILL)
        with news(b, "maintenance", "stopped"):
            a.do("service-set", {"name": "app", "state": "maintenance"})
            job("Stop")
            time.sleep(1)
            check("after the stop", state(b), "maintenance")
            a.do("service-set", {"name": "app", "state": "up"})


def test_each_invocation_is_an_incarnation(a, b):
    """The program writes down its number. It needs a second to stop, and so does a crash."""
    def numbers():
        with open("/run/numbers", encoding="ascii") as file:
            return [int(line[:16], 16) for line in file]

    @contextlib.contextmanager
    def phases(*want):
        """Each change is the place of its number in the file, and the phase."""
        since = b.next_event()

        def got():
            return [pair for pair, _ in itertools.groupby(
                (event["service-incarnation"], event["service-phase"])
                for event in b.events(since))]
        yield
        wait_for(want, lambda: len(got()) >= len(want) and len(numbers()) > want[-1][0])
        check("phases", got(), [(numbers()[at], phase) for at, phase in want])

    manager.write("jobs.service", "[Unit]\nStartLimitIntervalSec=0\n[Service]\nRestart=always\n"
                  "ExecStart=/bin/sh -c 'echo $INVOCATION_ID >> /run/numbers; exec sleep 1d'\n"
                  "ExecStopPost=/bin/sleep 1\n")
    run("touch", "/run/numbers")
    only(a, b, "jobs")
    with following(a):
        wait_for("stopped", lambda: state(b) == "stopped")
        check("before the first start", "incarnation" in b.json("service")[0], False)
        with phases((0, "running")):
            job("Start", "jobs.service")
        with phases((0, "stopping"), (0, "ended"), (1, "running")):
            job("Restart", "jobs.service")
        with phases((1, "stopping"), (1, "ended"), (2, "running")):
            kill(signal.SIGKILL, "jobs")
        with phases((2, "running"), (2, "stopping"), (2, "ended"), (3, "running")):
            a.do("service-set", {"name": "jobs", "state": "maintenance"})
            job("Restart", "jobs.service")
        a.do("service-set", {"name": "jobs", "state": "up"})
    with phases((3, "running")), following(a):
        wait_for("up", lambda: state(a) == state(b) == "up")
    with phases((3, "running"), (3, "leaving")), following(a, shutdown="reboot"):
        wait_for("up", lambda: state(a) == state(b) == "up")
    with phases((3, "running"), (3, "stopping"), (3, "ended")), following(a, shutdown="reboot"):
        wait_for("up", lambda: state(a) == state(b) == "up")
        job("Stop", "jobs.service")
        wait_for("the end", lambda: a.json("service")[0]["phase"] == "ended")
    check("an end stays", a.json("service")[0]["phase"], "ended")


def test_alias_and_unit_without_a_process(a, b):
    only(a, b)
    manager.write("app.service", SERVICE)
    os.symlink("app.service", f"{UNITS}/alias.service")
    manager.write("all.service", "[Service]\nType=oneshot\nRemainAfterExit=yes\n"
                  "ExecStart=/bin/true\n")
    manager.call(b"Reload")
    with following(a):
        with news(b, "unknown no-follower", "unknown no-unit"):
            a.do("service-new", {"name": "bad", "unit": "no name"})
        for name, want in ("alias", "up"), ("all", "unknown no-process"):
            with news(b, "unknown no-follower", "stopped"):
                a.do("service-new", {"name": name, "unit": f"{name}.service"})
            with news(b, want):
                job("Start", f"{name}.service")


def test_other_failures(a, b):
    """hb-units leaves a service without a unit alone, and survives a deleted service."""
    manager.write("slow.service", "[Service]\nType=notify\nTimeoutStartSec=3\n"
                  "ExecStart=/bin/sleep 1d\n")
    manager.write("calm.service", "[Service]\nExecStart=-/bin/sh -c 'sleep 1; exit 1'\n")
    manager.call(b"Reload")
    only(a, b, "calm", "slow")
    a.do("service-new", {"name": "by-hand", "state": "up"})
    with following(a):
        wait_for("the states", lambda: states(b) ==
                 {"by-hand": "up", "calm": "stopped", "slow": "stopped"})
        with news(b, "up", "exited"):
            job("Start", "calm.service")
        a.do("service-del", {"name": "calm"})
        wait_for("the removal", lambda: "calm" not in states(b))
        with news(b, "failed"):
            job("Start", "calm.service")
            job("Start", "slow.service")
        # The failure lasts while the unit starts, also after a reload.
        with news(b, "stopped"):
            job("Start", "slow.service")
            manager.call(b"Reload")
            time.sleep(1)
            check("during the start", states(a)["slow"], "failed")
            wait_for("a reset", lambda: manager.call(b"ResetFailed") >= 0 and
                     states(a)["slow"] == "stopped")
    check("without a follower", states(a), {"by-hand": "up", "slow": "unknown"})


def test_a_planned_stop_is_no_crash(a, b):
    """Java answers SIGTERM with 143, and another program with 1. systemd calls both failed."""
    def start(code):
        with news(b, "up"):
            job("Start", f"code{code}.service")
        wait_for("the trap", lambda: os.path.exists("/run/trapped"))
        os.remove("/run/trapped")

    for code in 1, 143:
        manager.write(f"code{code}.service", "[Service]\nExecStart=/bin/sh -c 'trap \"exit "
                      f"{code}\" TERM; : > /run/trapped; while :; do sleep 1; done'\n")
    manager.call(b"Reload")
    only(a, b, "code1", "code143")
    stopped = {"code1": "stopped", "code143": "stopped"}
    with following(a):
        wait_for("the states", lambda: states(b) == stopped)
        for code in 1, 143:
            start(code)
            with news(b, "stopped"):
                job("Stop", f"code{code}.service")
                wait_for("the end", lambda: not os.path.exists(
                    f"/sys/fs/cgroup/system.slice/code{code}.service"))
                manager.call(b"Reload")
                time.sleep(1)
    # A new hb-units has not seen the jobs.
    with following(a):
        wait_for("the states", lambda: states(b) == {**stopped, "code1": "exited"})
        start(143)
        with news(b, "exited error"):
            kill(signal.SIGTERM, "code143")


def test_many_units_in_an_incomplete_list(a, b):
    """No event follows, so hb-units has to read again by itself. D-Bus allows 16 open calls."""
    only(a, b, *(f"absent{number}" for number in range(20)))
    with open("/run/disturb", "w", encoding="ascii") as file:
        file.write(str(a.ynl.ops["service-get"].req_value))
    with following(a, LD_PRELOAD=f"{HELPERS}/disturb.so"):
        time.sleep(0.3)
        with news(b, *20 * ["unknown no-unit"]):
            os.remove("/run/disturb")


def test_a_fenced_slice_stays_dead(a, b):
    """systemd restarts the service, but the service fails until the next lease."""
    with open(f"{ROOT}/hbctl/patroni/patroni.conf", encoding="ascii") as file:
        drop_in = file.read().replace("@SLICE@", "db.slice").replace("@GROUP@", "db")
    manager.write("db.service", drop_in +
                  "ExecStart=/bin/sh -c 'echo >> /run/starts; exec sleep 1d'\n")
    job("Start", "db.service")
    wait_for("the start", lambda: os.path.exists("/run/starts"))
    for node in a, b:
        node.do("change", {"groups": {"group": [{
            "name": "db", "member": [{"name": name} for name in "abc"], "fence": "cgroup",
            "fence-target": "db.slice", "lease-time-us": 500000, "fence-time-us": 100000}]}})
    take_lease(a)
    with b.silent():
        time.sleep(5)
    manager.call(b"Reload")
    job("Restart", "db.service")
    time.sleep(10)
    check("starts", os.path.getsize("/run/starts"), 1)
    take_lease(a)
    wait_for("the next start", lambda: os.path.getsize("/run/starts") == 2)


sys.exit(main(globals()))
