#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A host can pause a virtual CPU at any instruction. Here a CPU stands still at the worst moments:
# inside hb's timers, and with a heartbeat that no queue shows. Needs two CPUs in virtual time.

import contextlib
import os
import pathlib
import re
import socket
import sys
import time

from cables import both_up, check_no_death, inside, main, watch
from nodes import enter, skip, stalls, trap, wait_for

MS = 10**6
TRACING = pathlib.Path("/sys/kernel/tracing")


@contextlib.contextmanager
def setting(path, value):
    path = pathlib.Path(path)
    before = path.read_text()
    path.write_text(str(value))
    try:
        yield
    finally:
        path.write_text(before)


def no_standby():
    return setting("/sys/module/hb/parameters/standby", 0)


def steer(node, mask, dev="eth0"):
    inside(node, "sh", "-c", f"echo {mask} > /sys/class/net/{dev}/queues/rx-0/rps_cpus")


def meet(a, b, interval_ms=50, multiplier=3):
    """CPU 0 has all timers, and hears all heartbeats. The first packets may have waited for ARP,
    whose timer runs on any CPU, and hb's timers stay on the CPU that has heard a heartbeat."""
    for node, other, addr in (a, b, "10.0.0.2"), (b, a, "10.0.0.1"):
        watch(node, other, {"addr4": addr}, interval_us=1000 * interval_ms, multiplier=multiplier)
    both_up(a, b)
    for mask in 1, 0:
        for node in a, b:
            steer(node, mask)
        time.sleep(0.5)


def ask_nobody(node, name, interval_ms):
    node.do("peer-new", {"name": name, "path": [{"addr4": "192.0.2.1"}], "auth": "none",
                         "interval-us": 1000 * interval_ms})


def steer_to_cpu1(node, dev="eth0"):
    steer(node, 2, dev)


def other_packets(node):
    """Returns a function that puts a packet of another flow into the backlog of CPU 1."""
    node.ip("link set lo up")
    steer_to_cpu1(node, "lo")
    enter(f"/run/netns/{node.space}")
    sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    enter("/proc/1/ns/net")
    sock.bind(("127.0.0.1", 0))
    return lambda: sock.sendto(b"", sock.getsockname())


def check_saved(a, b):
    check_no_death(a, b, 1)
    assert a.do("stats-get")["drain-saves"], "no verdict was put off"


def death_ns(node):
    wait_for("the death", lambda: node.peer("b")["state"] == "down")
    return next(event["monotonic-ns"] for event in node.events() if event.get("to") == "down")


def test_pause_at_the_start_of_a_verdict(a, b):
    """The first pause makes the verdicts due, and their timer is called in time. The second one
    is longer than 2 D, because the heartbeats have told of the first."""
    with no_standby():
        meet(a, b)
        with trap(0, "hb_runner_tasklet 200 hb_tick_judge 350"):
            pass
    check_no_death(a, b, 1)


def test_second_pause_among_late_timers(a, b):
    """All timers that follow were due before the first pause ended. A quarter of the second pause
    has to follow it, which the first one does not explain."""
    with no_standby():
        meet(a, b, 100, 10)
        ask_nobody(a, "fast", 2)
        with b.silent():
            # By then, the timer of the verdict is armed.
            start = time.monotonic_ns() - a.peer("b")["silence-ns"] + 990 * MS
            with trap(0, "hb_runner_tasklet 560 hb_tick_send 400", start):
                waited = (death_ns(a) - start) // MS
    assert waited >= 560 + 400 + 100, f"down {waited} ms after the first pause began"


def test_short_pause_right_after_a_long_one(a, b):
    """Both are over when the timer of the path runs. Neither counts as listening."""
    with no_standby():
        meet(a, b, 100, 10)
        ask_nobody(a, "fast", 2)
        with b.silent():
            heard = time.monotonic_ns() - a.peer("b")["silence-ns"]
            with trap(0, "hb_runner_tasklet 560 hb_tick_send 120", heard + 210 * MS):
                waited = (death_ns(a) - heard) // MS
    assert waited >= 560 + 120 + 990, f"down {waited} ms after the last heartbeat"


def test_short_pause_after_a_long_one_of_the_other_cpu(a, b):
    """CPU 1 hears the path. CPU 0 runs the timer meanwhile, so that is not late by much."""
    meet(a, b, 100, 10)
    steer_to_cpu1(a)
    time.sleep(0.5)
    with stalls() as stall, b.silent():
        heard = time.monotonic_ns() - a.peer("b")["silence-ns"]
        time.sleep(0.2)
        stall(1, 560)
        stall("all", 160)
        waited = (death_ns(a) - heard) // MS
    assert waited >= 560 + 950, f"down {waited} ms after the last heartbeat"


def test_pause_at_the_start_of_a_heartbeat(a, b):
    """The timer of b moves to CPU 1, which takes it out of the queue. So no standby finds it."""
    meet(a, b)
    with trap(1, "hb_tick_send 300"):
        steer_to_cpu1(b)
    check_saved(a, b)


def test_pause_before_a_heartbeat(a, b):
    """The timer of b stays in the queue of CPU 1."""
    with no_standby():
        meet(a, b)
        with trap(1, "hb_runner_tasklet 300"):
            steer_to_cpu1(b)
        check_saved(a, b)


def test_pause_in_a_delivery(a, b):
    """The deadline comes before a second heartbeat can show in the backlog of CPU 1."""
    meet(a, b, 200, 1)
    with trap(1, "hb_rx 150"):
        steer_to_cpu1(a)
    check_saved(a, b)


def test_pause_in_a_delivery_before_other_packets(a, b):
    send = other_packets(a)
    meet(a, b, 400, 1)
    with trap(1, "hb_rx 200"):
        # The next heartbeat is the first one that is steered.
        wait_for("a heartbeat", lambda: a.peer("b")["silence-ns"] < 50 * MS)
        steer_to_cpu1(a)
        for _ in range(200):
            send()
            time.sleep(0.003)
    check_saved(a, b)


def test_router_dies_while_the_other_cpu_sends(a, b):
    """The router had no reason to end the session, so it gets no time for a new one."""
    for node, other, addr in (a, b, "10.0.0.2"), (b, a, "10.0.0.1"):
        watch(node, other, {"addr4": addr}, protocol="bfd", interval_us=50000, multiplier=3)
    steer_to_cpu1(a)
    both_up(a, b)
    time.sleep(1)
    with stalls() as stall, b.silent():
        stall(1, 200)
        death_ns(a)
    assert a.do("stats-get")["tx-standby"], "no other CPU has sent"
    silence = next(event["silence-ns"] for event in a.events() if event.get("to") == "down" and
                   event["type"] == "state")
    assert silence < (150 + 200 + 150 + 25) * MS, f"down after {silence // MS} ms"


def test_backlog_too_long_to_search(a, b):
    """A search would keep interrupts off for too long, so the verdict waits for the CPU.
    A queue holds the packets back at first, because no process runs once CPU 1 spins. The trap
    waits as long, or any packet of the kernel's own, such as one of IPv6, could set it off."""
    send = other_packets(a)
    inside(a, "tc", "qdisc", "add", "dev", "lo", "root", "netem", "delay", "500ms", "limit", "2000")
    meet(a, b, 100, 8)
    with setting("/proc/sys/net/core/netdev_max_backlog", 2000):
        start = time.monotonic_ns() + 500 * MS
        for _ in range(1100):
            send()
        with trap(1, "net_rx_action 1000", start), b.silent():
            waited = (death_ns(a) - start) // MS
    assert waited >= 1000, f"down after {waited} ms"


def test_late_heartbeats_look_up_few_routes(a, _b):
    """Verdicts wait behind these heartbeats. A heartbeat in time always looks."""
    for number in range(64):
        ask_nobody(a, f"p{number}", 100)
    # Python's own modes would truncate the file, or seek in it.
    with open(os.open(TRACING / "kprobe_events", os.O_WRONLY), "wb", buffering=0) as probes:
        probes.write(b"p:doubt hb_route_doubt\n")
        try:
            with no_standby(), setting(TRACING / "events/kprobes/doubt/enable", 1), \
                    setting(TRACING / "events/hb/hb_timer/enable", 1):
                (TRACING / "trace").write_text("")
                with trap(0, "hb_runner_tasklet 150"):
                    time.sleep(0.4)
            beats = re.findall(r"late=(\d+)\n(.* doubt:)?", (TRACING / "trace").read_text())
        finally:
            probes.write(b"-:doubt\n")
    prompt = [bool(looked) for late, looked in beats if int(late) < MS // 10]
    behind = [bool(looked) for late, looked in beats if int(late) > MS]
    assert prompt and all(prompt), prompt
    assert len(behind) >= 64 and sum(behind) < len(behind) / 2, behind


if __name__ == "__main__":
    if os.cpu_count() < 2 or not os.environ.get("HB_ICOUNT"):
        skip("this needs two CPUs in virtual time (tests/guest/run --smp 2 --icount)")
    os.sched_setaffinity(0, {0})
    sys.exit(main(globals()))
