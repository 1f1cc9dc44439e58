#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Two different CPUs watch a fence, also after CPUs have come and gone. A CPU can go offline
# as soon as a thread or a program of hb has ended there. Needs three CPUs.

import glob
import os
import pathlib
import re
import signal
import subprocess
import sys
import time

from cgroups import expire
from leases import FENCE, main, numbers, set_group, take_lease
from nodes import HELPERS, check, run, skip, wait_for

# Takes the role argv[2], computes for argv[3] seconds or until it is demoted, and runs argv[4].
PROTECTED = """
import ctypes, os, signal, sys, time
hb, libc = ctypes.CDLL(sys.argv[1]), ctypes.CDLL(None)
hb.hb_open.restype = ctypes.c_void_p
signal.signal(signal.SIGINT, signal.SIG_DFL)
signal.signal(signal.SIGPIPE, signal.SIG_DFL)
assert not hb.hb_protect(ctypes.c_void_p(hb.hb_open()), int(sys.argv[2]))
time.sleep(0.01)
until = time.process_time() + float(sys.argv[3])
while time.process_time() < until and os.sched_getscheduler(0) & ~os.SCHED_RESET_ON_FORK:
    pass
print(os.sched_getscheduler(0) & ~os.SCHED_RESET_ON_FORK, flush=True)
exec(sys.argv[4])
"""
SCHED_DEADLINE, SUBSCRIBER, DAEMON = 6, 0, 1


def watching():
    """The CPUs with a timer of the fence, or with a thread that is bound to them"""
    timers = pathlib.Path("/proc/timer_list").read_text().split("\ncpu: ")[1:]
    cpus = {part.split()[0] for part in timers if "hb_striker_alarm" in part}
    for path in glob.glob("/proc/[0-9]*/status"):
        try:
            status = pathlib.Path(path).read_text()
        except OSError:
            continue
        if status.startswith("Name:\thb-fence/"):
            cpus.update(re.findall(r"Cpus_allowed_list:\t(\d+)\n", status))
    return cpus


def online(*cpus):
    for cpu in 1, 2:
        run(*os.environ.get("HB_THROTTLE", "").split(), "sh", "-c",
            f"echo {int(cpu in cpus)} > /sys/devices/system/cpu/cpu{cpu}/online")


def check_two_of(*cpus):
    wait_for(f"two watches on {cpus}",
             lambda: len(watching() & set(map(str, cpus))) == 2)


def test_cpus_come_and_go(fleet):
    holder = set_group(fleet, 3, FENCE, "LeaseTime=3s")[0]
    try:
        online()
        take_lease(holder)
        for cpu in 1, 2, 1:
            online(cpu)
            check_two_of(0, cpu)
        online(1, 2)
        check_two_of(0, 1, 2)
        gone = max(map(int, watching()))
        online(3 - gone)
        check_two_of(0, 3 - gone)
    finally:
        online(1, 2)
    assert expire(fleet)["late-ns"] < 25 * 10 ** 6


def start_feeder(fleet):
    """The holder of a lease, and the thread that feeds its watchdog, now with SCHED_FIFO"""
    run("modprobe", "softdog")
    holder = set_group(fleet, 3, "Fence=watchdog", "FenceTime=5s")[0]
    wait_for("a lease", lambda: not holder.hbctl("lease", "db", "request", next(numbers))[0])
    feeder = int(subprocess.check_output(["pgrep", "hb-feed/db"]))
    os.sched_setscheduler(feeder, os.SCHED_FIFO, os.sched_param(1))
    return holder, feeder


def test_cpu_goes_after_its_thread(fleet):
    """The scheduler counts an ended thread for as long as its share takes to pay for its last run.
    If the CPU goes offline before that, the kernel panics."""
    holder, feeder = start_feeder(fleet)
    stat = pathlib.Path(f"/proc/{feeder}/stat")
    os.sched_setaffinity(feeder, {2})
    wait_for("the feeder on CPU 2", lambda: stat.read_text().split()[38] == "2")
    os.sched_setaffinity(feeder, {0, 1, 2})
    run("chrt", "-d", "-T", "100000", "-P", "200000000", "-p", "0", str(feeder))
    try:
        holder.do("lease-del", {"name": "db"})
        # kthread_stop() returns before the thread has left its CPU.
        time.sleep(0.002)
        pathlib.Path("/sys/devices/system/cpu/cpu2/online").write_text("0")
        time.sleep(1)
    finally:
        online(1, 2)


def reserved():
    """The bandwidth of SCHED_DEADLINE, as each CPU counts it"""
    text = pathlib.Path("/sys/kernel/debug/sched/debug").read_text()
    return re.findall(r"dl_bw->total_bw +: (\d+)", text)


def leaves_no_reservation(role, seconds, last_words):
    """The same panic threatens for as long as the scheduler counts a program that has left
    SCHED_DEADLINE. Returns the policy of the program before its last words, and its exit code."""
    before = reserved()
    check("CPUs that count", len(before), 3)
    with subprocess.Popen((sys.executable, "-c", PROTECTED, f"{HELPERS}/libhb/usr/lib/libhb.so.0",
                           str(role), str(seconds), last_words),
                          stdout=subprocess.PIPE) as program:
        policy = int(program.stdout.readline())
        program.stdout.read()
        check("reserved", reserved(), before)
    return policy, program.returncode


def test_exit_ends_the_reservation(_fleet):
    for role in SUBSCRIBER, DAEMON:
        check("the end", leaves_no_reservation(role, 0.08, "libc.exit(7)"), (SCHED_DEADLINE, 7))


def test_signal_ends_the_reservation(_fleet):
    for number in (signal.SIGHUP, signal.SIGINT, signal.SIGQUIT, signal.SIGABRT, signal.SIGPIPE,
                   signal.SIGTERM):
        check("the end", leaves_no_reservation(SUBSCRIBER, 0.08, f"signal.raise_signal({number})"),
              (SCHED_DEADLINE, -number))


def test_demotion_ends_the_reservation(_fleet):
    check("the end", leaves_no_reservation(DAEMON, 10, "os.close(1); time.sleep(0.1)"),
          (os.SCHED_OTHER, 0))


def test_thread_with_another_policy(fleet):
    """Nobody feeds the watchdog between the end of the thread and the reply."""
    holder, _ = start_feeder(fleet)
    start = time.monotonic()
    holder.do("lease-del", {"name": "db"})
    check("the release takes less than 0.1 s", time.monotonic() - start < 0.1, True)


if os.cpu_count() != 3 or not os.environ.get("HB_ICOUNT"):
    skip("this needs three CPUs in virtual time (tests/guest/run --smp 3 --icount)")
sys.exit(main(3, globals()))
