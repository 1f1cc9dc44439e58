#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A fence keeps its time whatever else runs, or the kernel says that it cannot. The stages run
# this file on kernels with and without PREEMPT_RT and threadirqs.

import contextlib
import errno
import fcntl
import glob
import os
import struct
import subprocess
import sys
import threading
import time

from cgroups import expire, start
from leases import FENCE, group, main, news, numbers, set_group, take_lease
from nodes import Skip, check, kernel_lacks, run, skip, stalls, trap, wait_for

MS = 10 ** 6
WDIOC_SETTIMEOUT = 0xc0045706
HOG = "exec chrt -f 99 sh -c 'read x < {0}; while :; do :; done'"
IS_RT = os.path.exists("/sys/kernel/realtime")


def lateness(holder):
    return {event["type"]: event["late-ns"] for event in news(holder) if "fence" in event}


def refusal(holder, **attrs):
    error, said = holder.refuses("lease-new", {"name": "db", "lease": next(numbers), **attrs})
    return errno.errorcode[error], said["msg"]


@contextlib.contextmanager
def hog(fleet, command=HOG):
    """Yields a process in the cgroup of the fence, and a function that lets it take the CPU."""
    path = f"{fleet.folder}/go{next(numbers)}"
    os.mkfifo(path)
    process = start(command.format(path))
    with open(path, "wb", buffering=0) as go:
        yield process, lambda: go.write(b"\n")


@contextlib.contextmanager
def watchdog(seconds):
    if not os.environ.get("HB_VEHICLE") and glob.glob("/dev/watchdog[0-9]*"):
        raise Skip("this machine has a watchdog of its own, which might not stop again")
    run("modprobe", "softdog", "soft_noboot=1")
    with open("/dev/watchdog", "wb", buffering=0) as dog:
        dog.write(b"V")
        fcntl.ioctl(dog, WDIOC_SETTIMEOUT, struct.pack("i", seconds))
        yield dog


def bites():
    return subprocess.getoutput("dmesg").count("softdog: Triggered")


def test_the_application_has_the_highest_priority(fleet):
    holder = set_group(fleet, 3, FENCE, "LeaseTime=500ms")[0]
    take_lease(holder)
    with hog(fleet) as (process, go), fleet.cut_off(1):
        go()
        check("its end", process.wait(20), -9)
    wait_for("the report", lambda: group(holder)["lease-state"] == "expired")
    late = lateness(holder)
    check("events", list(late), ["expired", "fenced"])
    assert late["expired"] <= late["fenced"] < MS, late


def test_threads_of_others_cost_nothing(fleet):
    def fenced():
        take_lease(holder)
        return expire(fleet)["late-ns"]
    holder = set_group(fleet, 3, FENCE)[0]
    few, end = fenced(), threading.Event()
    threading.stack_size(1 << 16)
    for _ in range(400):
        threading.Thread(target=end.wait).start()
    many = fenced()
    end.set()
    assert many < few + 8000, (few, many)


def test_no_lease_with_too_many_threads(fleet):
    holder = set_group(fleet, 3, FENCE, "FenceTime=2ms")[0]
    take_lease(holder)
    holder.do("lease-del", {"name": "db"})
    process = start(f"exec {sys.executable} -c 'import threading as t, time\n"
                    "t.stack_size(1 << 16)\n"
                    "for _ in range(320): t.Thread(target=time.sleep, args=(999,)).start()'")
    wait_for("the threads", lambda: len(os.listdir(f"/proc/{process.pid}/task")) > 320)
    check("request", refusal(holder), ("ETIME", "this machine has too many threads to kill the "
                                       "cgroup in time: raise the fence time"))
    process.kill()
    process.wait()


def test_an_overrun_is_an_event(fleet):
    holder = set_group(fleet, 3, FENCE)[0]
    before = holder.do("stats-get")["fence-overruns"]
    for ms, want in (400, ["expired", "fenced", "fence-overrun"]), (260, ["expired", "fenced"]):
        take_lease(holder)
        with stalls() as stall:
            stall("all", ms)
        wait_for("the report", lambda: group(holder)["lease-state"] == "expired")
        late = lateness(holder)
        check(f"events after {ms} ms", list(late), want)
        assert late.get("fence-overrun", 100 * MS) >= 100 * MS, late
    check("counter", holder.do("stats-get")["fence-overruns"], before + 1)


def test_a_watchdog_with_too_long_a_timeout(fleet):
    holder = set_group(fleet, 3, "Fence=watchdog", "FenceTime=5s")[0]
    with watchdog(3) as dog:
        check("request", refusal(holder, **{"watchdog-fd": dog.fileno()}),
              ("ETIME", "the timeout of the watchdog must be at most half of the fence time"))
    before = bites()
    time.sleep(4)
    check("resets", bites(), before)


def test_the_watchdog_is_fed_under_load(fleet):
    """With threaded softirqs, such a load also stops the heartbeats. The lease outlasts it."""
    holder = set_group(fleet, 3, "Fence=watchdog", "FenceTime=2500ms", "LeaseTime=3s")[0]
    time.sleep(3)
    with watchdog(1) as dog:
        holder.do("lease-new", {"name": "db", "lease": next(numbers), "watchdog-fd": dog.fileno()})
    before = bites()
    with open("/proc/sys/kernel/sched_rt_runtime_us", "r+", encoding="ascii") as throttle:
        usual = throttle.read()
        print(-1, file=throttle, flush=True)
        # Without SCHED_DEADLINE, the feeder has the priority 50.
        priority = 49 if kernel_lacks("deadline-threads") else 99
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(priority))
        end = time.monotonic() + 1.3
        while time.monotonic() < end:
            sum(range(9999))
        os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))
        throttle.seek(0)
        throttle.write(usual)
    holder.do("lease-del", {"name": "db"})
    check("resets", bites(), before)


def test_the_watchdog_is_fed_during_a_release(fleet):
    """SCHED_DEADLINE charges the feeder for a pause of its CPU, and so its end takes seconds."""
    holder = set_group(fleet, 3, "Fence=watchdog", "FenceTime=2500ms", "LeaseTime=3s")[0]
    time.sleep(3)
    with watchdog(1) as dog:
        holder.do("lease-new", {"name": "db", "lease": next(numbers), "watchdog-fd": dog.fileno()})
    before = bites()
    with trap(0, "softdog_ping 300"):
        time.sleep(0.4)
        holder.do("lease-del", {"name": "db"})
    time.sleep(1.5)
    check("resets", bites(), before)


def test_no_lease_without_time_for_the_fence(fleet):
    """Only with PREEMPT_RT does the fence need a thread."""
    holder = set_group(fleet, 3, FENCE)[0]
    # Of 95 %, this leaves 8: too little for the fence, but enough for the kernel's fair server.
    # Linux 6.12 no longer counts that server after a change of sched_rt_runtime_us.
    reserve = "chrt", "-d", "-T", "8700000", "-P", "10000000", "0", "sleep", "1d"
    with subprocess.Popen(reserve) as other, contextlib.ExitStack() as stack:
        stack.callback(other.kill)
        time.sleep(0.2)
        if IS_RT:
            check("request", refusal(holder),
                  ("ETIME", "with PREEMPT_RT, the fence needs time of "
                   "SCHED_DEADLINE on two CPUs, and too little is left"))
        else:
            take_lease(holder)
    take_lease(holder)


def test_a_watchdog_that_fails_is_an_overrun(fleet):
    """The fence never ends, so this test comes last."""
    holder = set_group(fleet, 3, "Fence=watchdog", "FenceTime=2500ms")[0]
    with watchdog(1) as dog:
        holder.do("lease-new", {"name": "db", "lease": next(numbers), "watchdog-fd": dog.fileno()})
    with fleet.cut_off(1):
        time.sleep(3)
    late = lateness(holder)
    check("events", list(late), ["expired", "fence-overrun"])
    assert 2500 * MS <= late["fence-overrun"] < 2501 * MS, late


if os.cpu_count() > 1 or not os.environ.get("HB_ICOUNT"):
    skip("this needs one CPU in virtual time (tests/guest/run --icount)")
sys.exit(main(3, globals()))
