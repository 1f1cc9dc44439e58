#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The time from the verdict that a node is dead until a subscriber has reported it, in a virtual
# machine with virtual time. The node dies DEATHS times for each subscriber and each of the LOADS.
# A load fails if a report takes more than 10 ms. "bare-" before a load shows hbctl without its
# protection, and asserts nothing. This process comes before the load too.

import contextlib
import ctypes
import os
import re
import struct
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../lib"))
import loads                                            # noqa: E402
from nodes import HBCTL, HELPERS, add_both, check, main, sets_up, wait_for          # noqa: E402

DEATHS = int(os.environ.get("DEATHS") or 1)
NAMES = (os.environ.get("LOADS") or "fifo-97").split(",")
LIMIT_MS = 10
PR_SET_SECCOMP, SECCOMP_MODE_FILTER, SYS_POLL, SYS_REBOOT, SYS_SCHED_SETATTR = 22, 2, 7, 169, 314
MONITOR = HBCTL, "monitor"
SUBSCRIBERS = {"monitor": MONITOR, "monitor --exec": (*MONITOR, "--exec", "true"),
               "wait": (HBCTL, "wait", "down", "b"), "libhb": (f"{HELPERS}/follow",)}
loads.LOADS.update(loads.FIFO_97)


def policy(pid):
    return os.sched_getscheduler(pid) & ~os.SCHED_RESET_ON_FORK


def sleeps(pid):
    """Debian's Linux 5.10 shows nothing in wchan."""
    with open(f"/proc/{pid}/syscall", encoding="ascii") as file:
        return file.read().split()[0] == str(SYS_POLL)


@contextlib.contextmanager
def subscribed(node, command, protect="yes", **more):
    with subprocess.Popen(("nsenter", f"--net=/run/netns/{node.space}", *command), text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          env={**os.environ, "HB_PROTECT": protect}, **more) as process:
        try:
            wait_for("the subscription", lambda: sleeps(process.pid))
            yield process
        finally:
            process.kill()


def hears(process):
    """`hbctl wait` prints nothing, and ends."""
    for line in process.stdout:
        if "down" in line:
            break
    return time.monotonic_ns()


def one_death(a, b, command, name):
    """Milliseconds"""
    load_name = name.removeprefix("bare-")
    wait_for("up", lambda: a.peer("b")["state"] == b.peer("a")["state"] == "up")
    since = a.ynl.dump("event-get", {})[0]["next"]
    with subscribed(a, command, "yes" if name == load_name else "no") as process, b.silent():
        load = loads.Load(load_name, [])
        try:
            wait_for("the load", lambda: all(policy(hog.pid) == os.SCHED_FIFO
                                             for hog in load.processes))
            loaded = time.monotonic_ns()
            heard = hears(process)
        finally:
            load.end()
    verdict = next(event["monotonic-ns"] for event in a.events(since)
                   if event["type"] == "state" and event["to"] == "down")
    assert loaded < verdict < heard, (loaded, verdict, heard)
    return (heard - verdict) / 1e6


def load_test(name):
    def test(a, b):
        late = {}
        for who, command in SUBSCRIBERS.items():
            if name.startswith("bare-") and command[0] != HBCTL:
                continue
            times = sorted(one_death(a, b, command, name) for _ in range(DEATHS))
            print(f"# {name}, {who}: median {times[len(times) // 2]:.2f} ms, "
                  f"maximum {times[-1]:.2f} ms", flush=True)
            if times[-1] > LIMIT_MS:
                late[who] = times[-1]
        assert not late or name.startswith("bare-"), f"late: {late}"
    return name, test


@sets_up
def test_prepare(a, b):
    add_both(a, b, interval_us=50000, multiplier=10)
    loads.hurry(0)


tests_under_load = map(load_test, NAMES)


def test_commands_are_ordinary_unless_asked(a, b):
    """The fields 19 and 41 are the nice value and the policy."""
    command = (*MONITOR, "--exec", "echo ran $(cut -d' ' -f19,41 /proc/$$/stat)")
    for before, protect, own, said in (((), "yes", os.SCHED_FIFO, "ran 0 0\n"),
                                       ((), "no", os.SCHED_OTHER, "ran 0 0\n"),
                                       (("nice", "-n", "5"), "yes", os.SCHED_FIFO, "ran 5 0\n"),
                                       (("chrt", "-f", "7"), "yes", os.SCHED_FIFO, "ran 0 1\n")):
        wait_for("up", lambda: a.peer("b")["state"] == "up")
        with subscribed(a, (*before, *command), protect) as process, b.silent():
            check("the monitor", policy(process.pid), own)
            check("the command", next(line for line in process.stdout if "ran" in line), said)


def test_doctor_names_a_busy_process(a, _b):
    """Each process computes at first, and then sleeps. The monitor has hb's own limit. This process
    is busy too, so it leaves SCHED_DEADLINE meanwhile."""
    def start(priority, seconds):
        process = stack.enter_context(subprocess.Popen(
            ("chrt", "-f", str(priority), sys.executable, "-c", "import time\n"
             f"while time.process_time() < {seconds}: pass\nprint(flush=True); time.sleep(99)"),
            stdout=subprocess.PIPE))
        stack.callback(process.kill)
        process.stdout.readline()
        return process.pid

    with contextlib.ExitStack() as stack:
        os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))
        stack.callback(loads.hurry, 0)
        start(99, 0)
        time.sleep(2)
        start(97, 0.1)
        busy = start(98, 0.2)
        stack.enter_context(subscribed(a, MONITOR))
        said = a.hbctl("doctor")[1]
    named = re.findall(r"Note: The process \S+ \((\d+)\) computes with (.*?),", said)
    check("the processes", named, [(str(busy), "the real-time priority 98")])


def test_any_user_can_subscribe(a, _b):
    with subscribed(a, ("setpriv", "--reuid", "65534", *MONITOR)) as process:
        check("policy", policy(process.pid), os.SCHED_OTHER)
        assert "SNAPSHOT" in (line := process.stdout.readline()).upper(), line


def forbid(call):
    """As SystemCallFilter= of systemd: load the number, compare it, and kill or allow."""
    rules = ctypes.create_string_buffer(struct.pack(
        "HBBI" * 4, 0x20, 0, 0, 0, 0x15, 0, 1, call, 6, 0, 0, 0x80000000, 6, 0, 0, 0x7fff0000))
    program = struct.pack("HP", 4, ctypes.addressof(rules))
    assert not ctypes.CDLL(None).prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, program)


def test_a_filter_of_system_calls_kills_no_subscriber(a, b):
    for call, own in (SYS_SCHED_SETATTR, os.SCHED_OTHER), (SYS_REBOOT, os.SCHED_FIFO):
        wait_for("up", lambda: a.peer("b")["state"] == "up")
        with subscribed(a, SUBSCRIBERS["wait"], preexec_fn=lambda call=call: forbid(call)) as wait:
            check("policy", policy(wait.pid), own)
            with b.silent():
                check("exit code", wait.wait(), 0)


sys.exit(main(globals()))
