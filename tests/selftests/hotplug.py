#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Two different CPUs watch a fence, also after CPUs have come and gone. No thread of a fence stays
# with a CPU that goes offline, because SCHED_DEADLINE would crash the kernel. Needs three CPUs.

import contextlib
import errno
import glob
import os
import pathlib
import re
import subprocess
import sys
import time

from cgroups import expire
from leases import FENCE, group, main, numbers, set_group, take_lease
from nodes import check, cpu_of, run, skip, wait_for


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


def test_an_isolated_cpu_goes(fleet):
    """Linux may refuse this, but it must survive."""
    holder = set_group(fleet, 3, FENCE, "LeaseTime=3s")[0]
    take_lease(holder)
    cpu, cpuset = max(watching()), pathlib.Path("/sys/fs/cgroup/isolated")
    (cpuset.parent / "cgroup.subtree_control").write_text("+cpuset")
    cpuset.mkdir()
    with cpus_restored() as take_offline:
        (cpuset / "cpuset.cpus").write_text(cpu)
        with contextlib.suppress(OSError):
            (cpuset / "cpuset.cpus.partition").write_text("isolated")
            take_offline(cpu)
        check("the lease", group(holder)["lease-state"], "valid")
        holder.do("lease-del", {"name": "db"})
        cpuset.rmdir()
        take_offline(cpu)


def start_feeder(fleet):
    """The holder of a lease, and the thread that feeds its watchdog, now with SCHED_FIFO"""
    # With the tiny share of reserve_away_from_cpu_0(), a run of 1 ms costs the feeder two seconds.
    # The watchdog then fires, as it should.
    run("modprobe", "softdog", "soft_noboot=1")
    holder = set_group(fleet, 3, "Fence=watchdog", "FenceTime=5s")[0]
    wait_for("a lease", lambda: not holder.hbctl("lease", "db", "request", next(numbers))[0])
    feeder = int(subprocess.check_output(["pgrep", "hb-feed/db"]))
    os.sched_setscheduler(feeder, os.SCHED_FIFO, os.sched_param(1))
    return holder, feeder


def sleeps(pid):
    return pathlib.Path(f"/proc/{pid}/stat").read_text().split()[2] != "R"


@contextlib.contextmanager
def real_time(pid, priority):
    before = os.sched_getscheduler(pid), os.sched_getparam(pid)
    os.sched_setscheduler(pid, os.SCHED_FIFO, os.sched_param(priority))
    try:
        yield
    finally:
        os.sched_setscheduler(pid, *before)


def reserve_away_from_cpu_0(feeder):
    """CPU 0 cannot go offline. Linux wakes a real-time thread elsewhere while a higher priority
    occupies its CPU. Returns the CPU of the feeder, which has a tiny share then."""
    os.sched_setaffinity(0, {0})
    with contextlib.ExitStack() as raised:
        # With PREEMPT_RT, this thread runs the timer that wakes the feeder, so it must not starve.
        for pid in subprocess.getoutput("pgrep -x ktimers/0").split():
            raised.enter_context(real_time(int(pid), 3))
        raised.enter_context(real_time(0, 2))
        while True:
            # CPU 0 is free during chrt, and would take back a feeder that has not run yet.
            while not (cpu_of(feeder) and sleeps(feeder)):
                pass
            run("chrt", "-d", "-T", "100000", "-P", "200000000", "-p", "0", str(feeder))
            if cpu := cpu_of(feeder):
                return cpu
            os.sched_setscheduler(feeder, os.SCHED_FIFO, os.sched_param(1))


@contextlib.contextmanager
def cpus_restored():
    try:
        yield lambda cpu: pathlib.Path(f"/sys/devices/system/cpu/cpu{cpu}/online").write_text("0")
    finally:
        online(1, 2)
        os.sched_setaffinity(0, {0, 1, 2})


def test_cpu_goes_after_its_thread(fleet):
    """The scheduler counts an ended thread for as long as its share takes to pay for its last run.
    If the CPU goes offline before that, the kernel panics."""
    holder, feeder = start_feeder(fleet)
    with cpus_restored() as take_offline:
        cpu = reserve_away_from_cpu_0(feeder)
        holder.do("lease-del", {"name": "db"})
        # kthread_stop() returns before the thread has left its CPU.
        time.sleep(0.002)
        take_offline(cpu)
        time.sleep(1)


def test_a_sleeping_thread_leaves_its_cpu(fleet):
    """The feeder has just run, so it would sleep on the offline CPU for a quarter of a second."""
    holder, feeder = start_feeder(fleet)
    with cpus_restored() as take_offline:
        cpu = reserve_away_from_cpu_0(feeder)
        take_offline(cpu)
        assert cpu_of(feeder) != cpu, f"the feeder stays with CPU {cpu}"
    holder.do("lease-del", {"name": "db"})


def test_nobody_moves_the_feeder(fleet):
    holder, feeder = start_feeder(fleet)
    for move in (lambda: os.sched_setaffinity(feeder, {0}),
                 lambda: pathlib.Path("/sys/fs/cgroup/cgroup.procs").write_text(str(feeder))):
        try:
            move()
        except OSError as error:
            check("the refusal", error.errno, errno.EINVAL)
        else:
            raise AssertionError("the feeder can be moved")
    check("its CPUs", os.sched_getaffinity(feeder), {0, 1, 2})
    holder.do("lease-del", {"name": "db"})


def test_thread_with_another_policy(fleet):
    """Only SCHED_DEADLINE has a timer for which the release must wait."""
    holder, _ = start_feeder(fleet)
    start = time.monotonic()
    holder.do("lease-del", {"name": "db"})
    check("the release takes less than 0.1 s", time.monotonic() - start < 0.1, True)


if os.cpu_count() != 3 or not os.environ.get("HB_ICOUNT"):
    skip("this needs three CPUs in virtual time (tests/guest/run --smp 3 --icount)")
sys.exit(main(3, globals()))
