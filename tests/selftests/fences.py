#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# fences.py [watchdog|reboot|overrun PROCESSES]: the first of three nodes holds a lease, and is cut off.
# Its fence kills a cgroup. With arguments, the fence resets the machine, see
# tests/system/resets/run.

import ctypes
import glob
import os
import subprocess
import sys
import time

from cgroups import expire, read, start
from leases import CGROUP, FENCE, group, main, news, numbers, set_group, take_lease
from nodes import HBCTL, Skip, check, in_virtual_time, run, stalls, wait_for


def start_many(count, then="exec sleep 1d", cgroup=CGROUP):
    process = start(f"for i in $(seq {count}); do (sleep 1d &); done; {then}", cgroup)
    while len(read(f"{cgroup}/cgroup.procs").split()) < count:
        time.sleep(1)
    return process


def can_start(cgroup=CGROUP):
    return not subprocess.getstatusoutput(f"echo 0 > {cgroup}/cgroup.procs; exec /bin/true")[0]


def users():
    return int(read("/sys/module/hb/refcnt"))


def test_dry_run(fleet):
    take_lease(set_group(fleet, 3, FENCE, "DryRun=yes")[0])
    process = start("exec sleep 1d")
    event = expire(fleet)
    check("result", (event["dry-run"], event["processes"], process.poll(), users(), can_start()),
          (1, 1, None, 0, True))
    take_lease(set_group(fleet, 3, "Fence=reboot", "DryRun=yes")[0])
    event = expire(fleet)
    check("no reboot", (event["fence"], event["processes"] > 1, process.poll(), users()),
          ("reboot", True, None, 0))
    process.kill()
    process.wait()


def test_kills_only_its_cgroup(fleet):
    """The cgroup is recreated during the lease. One path is longer than the kernel's buffer."""
    holder = set_group(fleet, 3, FENCE)[0]
    take_lease(holder)
    take_lease(holder)
    check("the module stays", users(), 1)
    os.rmdir(CGROUP)
    inside = [start("exec sleep 1d", CGROUP + below) for below in ("", "/" + 200 * "x")]
    outside = [start("exec sleep 1d", path) for path in (CGROUP + "2", CGROUP[:-1])]
    check("processes", expire(fleet)["processes"], 2)
    check("inside", [process.wait(20) for process in inside], [-9, -9])
    check("outside", [process.poll() for process in outside], [None, None])
    check("new programs", (can_start(f"{CGROUP}/{200 * 'x'}"), can_start(CGROUP + "2"), users()),
          (False, True, 1))
    for process in outside:
        process.kill()
    os.rmdir(f"{CGROUP}/{200 * 'x'}")


def test_stays_dead(fleet):
    holder = set_group(fleet, 3, FENCE)[0]
    for free in lambda: take_lease(holder), lambda: holder.hbctl("lease", "db", "release"):
        take_lease(holder)
        expire(fleet)
        os.rmdir(CGROUP)
        os.mkdir(CGROUP)
        check("an old number", holder.hbctl("lease", "db", "request", 1)[0], 1)
        check("before", can_start(), False)
        free()
        check("after", can_start(), True)


def test_a_path_with_two_parts(fleet):
    inside, outside = (start("exec sleep 1d", f"{CGROUP}2/{part}") for part in ("a/x", "b"))
    take_lease(set_group(fleet, 3, FENCE + "2/a")[0])
    expire(fleet)
    check("result", (inside.wait(20), outside.poll()), (-9, None))
    outside.kill()


def test_a_container_cannot_fence_its_host(fleet):
    """The container sees its own db.slice. Its reboot(2) would only end the container."""
    for fence, unshare, text in ((FENCE, "--cgroup", "does not exist"),
                                 (FENCE, "--pid --fork", "PID namespace"),
                                 ("Fence=reboot", "--pid --fork", "PID namespace")):
        holder = set_group(fleet, 3, fence)[0]
        os.makedirs(f"{CGROUP}/box/db.slice")
        said = subprocess.getoutput(
            f"echo 0 > {CGROUP}/box/cgroup.procs; /usr/bin/unshare {unshare} "
            f"{HBCTL} -n {holder.space} lease db request {next(numbers)}")
        for path in "box/db.slice", "box":
            os.rmdir(f"{CGROUP}/{path}")
        assert text in said and not users(), said


def test_release_disarms(fleet):
    holder = set_group(fleet, 3, FENCE)[0]
    take_lease(holder)
    process = start("exec sleep 1d")
    holder.do("lease-del", {"name": "db"})
    with fleet.cut_off(1):
        time.sleep(1)
        assert "too few members" in holder.hbctl("lease", "db", "request", next(numbers))[1]
    check("result", (process.poll(), users()), (None, 0))
    process.kill()
    process.wait()


@in_virtual_time
def test_needs_no_cpu_time(fleet):
    """The application takes the whole CPU, at a higher priority than any thread."""
    take_lease(set_group(fleet, 3, FENCE, "LeaseTime=500ms")[0])
    os.mkfifo(f"{fleet.folder}/go")
    hog = start(f"exec chrt -f 99 sh -c 'read x < {fleet.folder}/go; while :; do :; done'")
    with open(f"{fleet.folder}/go", "wb", buffering=0) as go, fleet.cut_off(1):
        go.write(b"\n")
        check("its end", hog.wait(20), -9)
    event = next(event for event in news(fleet.nodes[0]) if event["type"] == "fenced")
    print(f"# fenced after {event['late-ns'] // 1000} us")
    assert event["late-ns"] < 10 ** 8 or not os.environ.get("HB_ICOUNT"), event


def test_processes_that_fork(fleet):
    take_lease(set_group(fleet, 3, FENCE, "LeaseTime=500ms")[0])
    process = start_many(10, "while :; do sleep 0.01; done")
    expire(fleet)
    process.wait(20)
    wait_for("no process", lambda: "populated 0" in read(f"{CGROUP}/cgroup.events"))


@in_virtual_time
def test_a_slow_clock_does_not_delay_the_fence(fleet):
    """adjtimex() slows all timers by 10 %."""
    def set_tick(us):
        assert ctypes.CDLL(None).adjtimex((ctypes.c_long * 26)(0x4000, *10 * [0], us)) >= 0
    take_lease(set_group(fleet, 3, FENCE, "LeaseTime=3s")[0])
    set_tick(9000)
    try:
        event = expire(fleet)
    finally:
        set_tick(10000)
    assert event["late-ns"] < 10 ** 7 or not os.environ.get("HB_ICOUNT"), event


def test_watchdog_is_fed_and_stopped(fleet):
    if not os.environ.get("HB_VEHICLE") and \
            len(glob.glob("/dev/watchdog[0-9]*")) > os.path.isdir("/sys/module/softdog"):
        raise Skip("this machine has a watchdog of its own, which might not stop again")
    if not os.path.exists("/dev/watchdog"):
        run("modprobe", "softdog")
    holder, other, _ = set_group(fleet, 3, "Fence=watchdog", "FenceTime=5s")
    for _ in range(2):
        check("request", holder.hbctl("lease", "db", "request", next(numbers)), (0, ""))
    assert "uses this watchdog" in other.hbctl("lease", "db", "request", next(numbers))[1]
    time.sleep(3)
    code, out = holder.hbctl("lease", "db", "release")
    assert code == 0 and "has ended without its fence" in out, out
    time.sleep(3)


def lead_with_run(fleet):
    """As hb-units would. Returns the members, of which the first has the lease."""
    def elected():
        for node in nodes:
            node.do("program-set", {"name": "db", "stop-time-us": 10 ** 8})
        nodes.sort(key=lambda node: not group(node)["holds"])
        return group(nodes[0])["holds"]

    nodes = set_group(fleet, 3, FENCE, "LeaseTime=5s", "Run=db.service")
    wait_for("a holder", elected)
    nodes[0].do("lease-new", {"name": "db"})
    return nodes


def holds_after(node, fenced):
    """The node becomes the holder after this event, and long before a lease has run out."""
    wait_for("the next holder", lambda: group(node)["holds"])
    began = next(event for event in reversed(news(node)) if event["type"] == "holder")
    assert fenced["monotonic-ns"] <= began["monotonic-ns"], (fenced, began)
    assert began["move-reason"] != "death", began


def test_each_end_of_a_programs_lease_is_fenced(fleet):
    one, two, three = lead_with_run(fleet)
    time.sleep(1)
    check("a standby", two.refuses("lease-new", {"name": "db"})[1]["msg"],
          "only the holder gets the lease")
    assert "holds a lease" in one.refuses("group-del", {"name": "db"})[1]["msg"]
    assert "holds a lease" in one.refuses("node-set", {"leave": True})[1]["msg"]
    check("users of the module", users(), 1)
    process = start("exec sleep 1d")
    one.do("lease-del", {"name": "db"})
    check("after a release", (process.wait(20), can_start()), (-9, False))
    one.do("lease-del", {"name": "db"})
    fleet.sections.remove("Run=db.service")
    fleet.write(fleet.keys[:1])
    wait_for("a member without Run", lambda: not three.hbctl("apply", fleet.file)[0])
    take_lease(three)
    time.sleep(0.5)
    check("next to a lease by votes", one.refuses("lease-new", {"name": "db"})[1]["msg"],
          "another member has a lease, and only one of the two has run")
    three.do("lease-del", {"name": "db"})
    fleet.sections.append("Run=db.service")
    fleet.write(fleet.keys[:1])
    check("its file", three.hbctl("apply", fleet.file)[0], 0)
    for _ in range(6):
        time.sleep(1)
        for node in one, two:
            node.do("program-set", {"name": "db", "stop-time-us": 10 ** 8})
    one.do("lease-new", {"name": "db"})
    process = start("exec sleep 1d")
    news(one)
    one.do("node-set", {"leave-reason": "reboot"})
    check("after a goodbye", process.wait(20), -9)
    holds_after(two, next(event for event in news(one) if event["type"] == "fenced"))


@in_virtual_time
def test_suspend(fleet):
    """A lease forbids a suspend. After a suspend, the group starts again."""
    if not os.path.exists("/sys/power/pm_test"):
        raise Skip("this kernel can't test suspend")
    sleep = ("echo 0 > /sys/module/suspend/parameters/pm_test_delay; cd /sys/power; "
             "trap \"echo none > pm_test\" EXIT; echo freezer > pm_test; echo freeze > state")
    lead_with_run(fleet)
    assert "busy" in subprocess.getoutput(f"bash -c '{sleep}'")
    holder = set_group(fleet, 3, FENCE, "LeaseTime=5s")[1]
    take_lease(holder)
    assert "busy" in subprocess.getoutput(f"bash -c '{sleep}'")
    wait_for("all are up", fleet.is_up)
    holder.do("lease-del", {"name": "db"})
    run("bash", "-c", sleep)
    assert "too few members" in holder.hbctl("lease", "db", "request", next(numbers))[1]
    take_lease(holder)


def test_namespace_ends(fleet):
    take_lease(set_group(fleet, 3, FENCE, "LeaseTime=5s")[0])
    process = start("exec sleep 1d")
    holder = fleet.nodes.pop(0)
    holder.ynl.sock.close()
    holder.close()
    check("its end", process.wait(20), -9)
    wait_for("the module is free", lambda: not users())
    run("rmmod", "hb")
    check("without the module", can_start(), True)
    os.rmdir(CGROUP)


def reset(fleet):
    """The machine resets within half of the fence time, although the network heals."""
    run("modprobe", "i6300esb")
    holder, other, _ = set_group(fleet, 3, f"Fence={sys.argv[1]}")
    check("request", holder.hbctl("lease", "db", "request", 1), (0, ""))
    start_many(int(sys.argv[2]))
    # The kernel logs when it tells the hardware to reset.
    run("sh", "-c", "cd /sys/kernel/tracing; echo p:reset acpi_reboot > kprobe_events; "
        "echo 1 > events/kprobes/enable; echo 8 > /proc/sys/kernel/printk")
    time.sleep(12)
    print("# armed", flush=True)
    with fleet.cut_off(1):
        wait_for("the end", lambda: group(holder)["lease-state"] != "valid")
    began = time.monotonic()
    assert "fence is at work" in holder.hbctl("lease", "db", "release")[1]
    while time.monotonic() - began < group(other)["fence-time-us"] / 2e6:
        print(f"# alive after {time.monotonic() - began:.1f} s", flush=True)
        time.sleep(0.1)


def overrun(fleet):
    """A fence in time resets nothing. Then the machine stands still for longer than both times."""
    holder = set_group(fleet, 3, FENCE, "Overrun=reset")[0]
    take_lease(holder)
    expire(fleet)
    take_lease(holder)
    print("# armed", flush=True)
    time.sleep(0.5)
    with stalls() as stall:
        stall("all", 400)


if __name__ == "__main__":
    RESETS = {"test_reset": overrun if sys.argv[1:2] == ["overrun"] else reset}
    sys.exit(main(3, RESETS if sys.argv[1:] else globals()))
