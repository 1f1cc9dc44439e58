#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# services.py [TIMES]: how long does it take until node b knows that a process on node a has died or
# hangs? Runs in a virtual machine with virtual time. YNL is the same as for the selftests.

import os
import random
import re
import select
import signal
import socket
import sys
import time

import worker
sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../lib"))
from nodes import add_both, check, enter, main, run          # noqa: E402

TIMES = int((sys.argv + [11])[1])
PATIENCE_S = 10
LARGE = "SIGKILL, 4 GB"
FAULTS = ("exit", "SIGKILL", LARGE, "OOM kill", "OOM kill, small pages", "SIGSTOP", "debugger",
          "freezer", "deadlock")
GROUP, TRACING = "/sys/fs/cgroup/worker", "/sys/kernel/tracing"
PTRACE_ATTACH, WAIT_ALL = 16, 0x40000000
now = time.monotonic_ns


def write(path, text):
    with open(path, "w", encoding="ascii") as file:
        file.write(str(text))


def readable(file, seconds=PATIENCE_S):
    return select.select([file], [], [], seconds)[0] and now()


def later(look):
    """For a verdict with a timestamp. An early look would take the CPU."""
    for _ in range(PATIENCE_S * 2):
        time.sleep(0.5)
        if verdict := look():
            return verdict
    return None


def watch(b):
    """Call it before a fault. Returns a function that waits for the state and its time."""
    time.sleep(1)       # A service may come up once a second.
    since = b.next_event()
    return lambda: later(lambda: next((
        (f"{event['service-to']} ({event.get('service-reason')})", event["monotonic-ns"])
        for event in b.events(since)), None))


def suffer(fault, pid, orders, wait):
    """The time of the fault, and the verdict. A process hangs right after a report."""
    if fault.startswith("SIGKILL"):
        begin = now()
        os.kill(pid, signal.SIGKILL)
        return begin, wait()
    if "OOM" in fault:
        run("dmesg", "--console-off")       # The guest would fail for the kernel's report.
    orders.send(fault.encode())
    if "OOM" in fault:
        verdict = wait()
        run("dmesg", "--console-on")
        with open(f"{TRACING}/trace", encoding="ascii") as file:
            return 1e9 * float(re.search(rf"(\S+): mark_victim: pid={pid} ",
                                         file.read())[1]), verdict
    if fault != "exit":
        readable(orders)
    if fault == "SIGSTOP":
        os.kill(pid, signal.SIGSTOP)
    elif fault == "freezer":
        write(f"{GROUP}/cgroup.freeze", 1)
    elif fault == "debugger":
        for thread in os.listdir(f"/proc/{pid}/task"):
            check("ptrace", worker.libc.ptrace(PTRACE_ATTACH, int(thread), None, None), 0)
    verdict = wait()
    return int(orders.recv(32)), verdict


def once(a, b, fault):
    """A new process has the fault. Returns milliseconds and the state."""
    command = ("/usr/bin/nsenter", f"--net=/run/netns/{a.space}", worker.__file__,
               str(4 << 30 if fault == LARGE else 0))
    os.posix_spawn(command[0], command, os.environ)
    with listener.accept()[0] as orders:
        pid = orders.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED)
        threads = sorted(map(int, os.listdir(f"/proc/{pid}/task")), reverse=True)
        try:
            if "OOM" in fault or fault == "freezer":
                os.makedirs(GROUP, exist_ok=True)
                for file, value in (("memory.max", "1M"), ("cgroup.freeze", 0),
                                    ("cgroup.procs", pid)):
                    write(f"{GROUP}/{file}", value)
            time.sleep(0.1)
            wait = watch(b)
            time.sleep(random.uniform(0.05, 0.3))
            begin, verdict = suffer(fault, pid, orders, wait)
        finally:
            worker.libc.kill(pid, signal.SIGKILL)
            for thread in threads:
                worker.libc.waitpid(thread, None, WAIT_ALL)
    time.sleep(0.3)
    assert verdict, f"no report of {fault}"
    assert verdict[1] > begin, f"a false alarm before {fault}"
    return (verdict[1] - begin) / 1e6, verdict[0]


def test_each_fault_is_reported(a, b):
    enter(f"/run/netns/{b.space}")
    add_both(a, b)
    a.do("service-new", {"name": "pg", "detect-us": 30000})
    for fault in FAULTS:
        times = max(TIMES // 3, 1) if fault == LARGE else TIMES
        ms, states = zip(*sorted(once(a, b, fault) for _ in range(times)))
        print(f"# {fault}: {' or '.join(set(states))}, {times} times, median "
              f"{ms[times // 2]:.3f} ms, maximum {ms[-1]:.3f} ms", flush=True)


random.seed(1)
listener = socket.create_server("/run/orders", family=socket.AF_UNIX)
listener.settimeout(60)
run("mount", "-t", "cgroup2", "none", "/sys/fs/cgroup")
write("/sys/fs/cgroup/cgroup.subtree_control", "+memory")
write(f"{TRACING}/trace_clock", "mono")
write(f"{TRACING}/events/oom/mark_victim/enable", 1)
# Nothing delays the look at the clock, and other programs run as usual.
os.sched_setscheduler(0, os.SCHED_FIFO | os.SCHED_RESET_ON_FORK, os.sched_param(1))
sys.exit(main(globals()))
