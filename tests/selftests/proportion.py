#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# With many sessions, an event costs only what it concerns, and no softirq runs for long. The
# routers here never answer. Needs virtual time.

import contextlib
import pathlib
import re
import subprocess
import sys

from cables import main
from nodes import Skip, check, enter, stalls
from promptly import MS, S, need_virtual_time, now, sleep

SESSIONS = 1000
TRACING = pathlib.Path("/sys/kernel/tracing")
# HB_TIMER_PASS_NS, and the last timer of the pass
LONGEST_NS = 3 * MS


def batch(node, lines):
    """Returns how long ip(8) needs for these commands."""
    began = now()
    subprocess.run(("ip", "-n", node.space, "-batch", "-"), input="\n".join(lines), text=True,
                   check=True)
    return now() - began


def add_routers(a, **attrs):
    """They are behind a device that needs no neighbours."""
    batch(a, ["link add sink up type dummy", "addr add 10.8.0.1/16 dev sink"])
    for first in range(0, SESSIONS, 250):
        a.do("change", {"peer-new": [
            {"name": f"r{first + i}", "protocol": "bfd", **attrs,
             "path": [{"addr4": f"10.8.{first // 250 + 1}.{i + 1}", "ifname": "sink"}]}
            for i in range(250)]})
    sleep(S)


@contextlib.contextmanager
def traced(*events):
    """Yields a list, which gets the time and the name of each event after the block."""
    switches = [TRACING / "events" / event / "enable" for event in events]
    if not all(switch.exists() for switch in switches):
        raise Skip(f"this kernel has no tracepoint {events[0]}")
    found = []
    for switch in switches:
        switch.write_text("1")
    try:
        # The trace is cleared last, or it could begin with a call whose return probe was still off.
        (TRACING / "trace").write_text("")
        yield found
    finally:
        for switch in switches:
            switch.write_text("0")
    found += [(int(float(at) * S), name) for at, name in
              re.findall(r" ([\d.]+): (\w+):", (TRACING / "trace").read_text())]


@contextlib.contextmanager
def probed(**probes):
    """The same for kprobes. Each has "p" for the call or "r" for the return, and a function."""
    def write(line):
        subprocess.run(("sh", "-c", f"echo {line} >> {TRACING}/kprobe_events"), check=True)

    if not (TRACING / "kprobe_events").exists():
        raise Skip("this kernel has no kprobes")
    with contextlib.ExitStack() as stack:
        for name, (kind, function) in probes.items():
            write(f"{kind}:{name} {function}")
            stack.callback(write, f"-:{name}")
        yield stack.enter_context(traced(*(f"kprobes/{name}" for name in probes)))


@contextlib.contextmanager
def short_passes():
    """Linux has tracepoints for tasklets only from 6.4 on."""
    with probed(begin=("p", "hb_runner_tasklet"), end=("r", "hb_runner_tasklet")) as events:
        yield
    longest = max(end - begin for (begin, name), (end, _) in zip(events, events[1:])
                  if name == "begin")
    print(f"# the longest pass took {longest / MS:.2f} ms")
    assert longest < LONGEST_NS, f"a pass took {longest / MS} ms"


def visits(*functions):
    """Yields a list, which gets an item for each call of these functions after the block."""
    return probed(**{name: ("p", name) for name in functions})


def test_events_of_other_devices(a, _b):
    add_routers(a)
    with visits("hb_machine_tell_path", "hb_addresses_tell_path") as calls:
        batch(a, ["link add other up type dummy", "link add br0 up type bridge",
                  "link add link other name v1 up type vlan id 1", "addr add 10.9.0.1/24 dev v1",
                  "addr add fd00:9::1/64 dev v1 nodad", "link set other carrier off",
                  "link set other down", "link set other name renamed master br0",
                  "link del br0", "link del renamed"])
    check("visits", len(calls), 0)
    with visits("hb_addresses_tell_path") as calls:
        a.ip("addr flush dev sink")
    check("visits for their own address", len(calls), SESSIONS)


def test_all_timers_are_due(a, _b):
    add_routers(a)
    with stalls() as stall, short_passes():
        stall("all", 1100)
        sleep(100 * MS)


def test_service_freezes(a, _b):
    a.do("service-new", {"name": "dns", "detect-us": 5000000})
    add_routers(a, service="dns")
    enter(f"/run/netns/{a.space}")
    with open("/dev/hb/service", "wb", buffering=0) as device:
        enter("/proc/1/ns/net")
        with short_passes():
            device.write(b"dns")
            before = a.do("stats-get")["events"]
            sleep(5200 * MS)
        check("events of the service and the sessions", a.do("stats-get")["events"] - before,
              1 + SESSIONS)


if __name__ == "__main__":
    need_virtual_time()
    sys.exit(main(globals()))
