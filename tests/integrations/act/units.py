#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# hb-act starts a systemd unit for each death, once, although it is killed at the worst
# moments. DEATHS nodes die at once, a few more live on, and an action for each dead node
# hangs. HB_FILES brings systemd into the guest.

import collections
import ctypes
import os
import select
import signal
import socket
import subprocess
import sys
import tempfile
import time

import nodes
from actor import Actor, acting, is_idle
from crowd import Crowd
from manager import NAMES, Manager
from nodes import Node, check, wait_for

DEATHS = int(os.environ.get("DEATHS", 20))
nodes.WAIT = max(nodes.WAIT, DEATHS // 2)
HANDLED = "/run/handled"
CREATE, DELETE = 0x100, 0x200       # include/uapi/linux/inotify.h


def handled():
    """How often a unit has started for each node"""
    with open(HANDLED, encoding="ascii") as file:
        return collections.Counter(file.read().split())


def kill_at(actor, folder, event, count=1):
    """Kill hb-act when files in this folder appear or disappear. It has no time to do more,
    because there is one CPU, and this process goes first."""
    libc = ctypes.CDLL(None)
    fd = libc.inotify_init1(0)
    libc.inotify_add_watch(fd, f"/run/hb/{folder}".encode(), event)
    os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))
    for _ in range(count):
        os.read(fd, 4096)
    actor.process.kill()
    os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))
    os.close(fd)


def test_killed_while_a_node_dies(fleet):
    dead = fleet.nodes[1]
    for moment in ("busy", CREATE), ("alive", DELETE), ("busy", DELETE):
        before = handled()["n2"]
        actor = Actor(fleet)
        wait_for("idle", is_idle)
        with dead.silent():
            kill_at(actor, *moment)
            actor = Actor(fleet, ready=False)
            wait_for(f"the unit after {moment}", lambda: handled()["n2"] > before)
        actor.wait("because n2 is up")
        wait_for("idle", is_idle)
        actor.end()
        check(f"starts after {moment}", handled()["n2"], before + 1)


def test_targets_tell_the_truth(fleet):
    """Nobody can start a target for another state, or for a node that was never heard."""
    manager, node = fleet.manager, fleet.nodes[1]
    manager.write("hb-left@.target.d/used.conf", "")
    with acting(fleet) as actor:
        # hb-act learns of this target while it runs. No unit refers to hb-up@n3.
        manager.write("hb-up@n2.target.d/used.conf", "")
        manager.call(b"Reload")
        with node.silent(), fleet.nodes[2].silent():
            wait_for("the deaths", lambda: len(os.listdir("/run/hb/dead")) == 2)
        wait_for("up", lambda: manager.is_active("hb-up@n2.target") and
                 not os.listdir("/run/hb/dead") and is_idle())
        check("an unused target", manager.is_active("hb-up@n3.target"), False)
        for name in "down@n2", "left@n2", "down@new", "up@new":
            manager.call(b"StartUnit", f"hb-{name}.target", "replace")
            time.sleep(1)
            check(name, manager.is_active(f"hb-{name}.target"), False)
        node.hbctl("leave")
        wait_for("left", lambda: manager.is_active("hb-left@n2.target"))
        check("down", manager.is_active("hb-down@n2.target"), False)
        check("up", manager.is_active("hb-up@n2.target"), True)
        node.hbctl("peer", "enable", "all")
        wait_for("back", lambda: not manager.is_active("hb-left@n2.target"))
        check("refusals", actor.says("systemd refuses"), False)
    with acting(fleet, "--dry-run") as actor, node.silent():
        actor.wait("dry run: StopUnit hb-up@n2.target")
        time.sleep(0.5)
        check("up in a dry run", manager.is_active("hb-up@n2.target"), True)


def test_only_a_loaded_target_is_stopped(fleet):
    """systemd would have to load any other one. A unit that is not enabled loads it late."""
    manager, node, target = fleet.manager, fleet.nodes[4], "hb-up@n5.target"
    # A dry run does not write the track file, for which acting() waits.
    with acting(fleet):
        wait_for("idle", is_idle)
    with acting(fleet, "--dry-run") as actor, node.silent():
        actor.wait("dry run: StartUnit hb-down@n5.target")
        time.sleep(0.5)
        check("a stop without need", actor.says(f"StopUnit {target}"), False)
    with acting(fleet):
        manager.write("bound.target", f"[Unit]\nBindsTo={target}\nAfter={target}\n")
        manager.call(b"StartUnit", "bound.target", "replace")
        wait_for("the start", lambda: manager.is_active("bound.target"))
        with node.silent():
            wait_for("the stop", lambda: not manager.is_active("bound.target"))
        wait_for("the return", lambda: not os.listdir("/run/hb/dead") and is_idle())


def test_the_target_of_the_holder(fleet):
    """It follows the address, also if that moves while hb-act does not run."""
    manager, members, target = fleet.manager, fleet.nodes[:3], "hb-holder@web.target"

    def apply(*sections):
        fleet.sections = list(sections)
        fleet.write(fleet.keys[:1])
        for node in members:
            check("apply", node.hbctl("apply", fleet.file)[0], 0)

    def move_to(name):
        wait_for(f"the move to {name}", lambda: not members[0].hbctl("move", "web", name)[0])
    manager.write(f"{target}.d/used.conf", "")
    manager.call(b"Reload")
    apply("[Group web]", "Nodes=n1 n2 n3", "Address=192.0.2.1%eth0")
    move_to("n2")
    with acting(fleet):
        manager.call(b"StartUnit", target, "replace")
        time.sleep(1)
        check("on a standby", manager.is_active(target), False)
        for name in "n1", "n3", "n1":
            move_to(name)
            wait_for("the target", lambda name=name: manager.is_active(target) == (name == "n1"))
    since = manager.active_ns(target)
    with acting(fleet):
        time.sleep(1)
        check("after a restart", (manager.is_active(target), manager.active_ns(target)),
              (True, since))
    move_to("n2")
    with acting(fleet):
        wait_for("the stop", lambda: not manager.is_active(target))
    apply()


def test_a_stopped_bus_delays_no_action(fleet):
    """hb-act starts and acts without any answer, and is ready only later."""
    with open("/sys/fs/cgroup/system.slice/dbus.service/cgroup.procs", encoding="ascii") as file:
        bus = int(file.readline())
    before = handled()["n2"]
    os.kill(bus, signal.SIGSTOP)
    notify = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    notify.bind(f"{fleet.track}.notify")
    actor = Actor(fleet, ready=False, NOTIFY_SOCKET=notify.getsockname())
    with notify, fleet.nodes[1].silent():
        try:
            actor.wait("done because n2 is down")
            check("busy", "n2" in os.listdir("/run/hb/busy"), True)
            check("ready", select.select([notify], [], [], 0)[0], [])
        finally:
            os.kill(bus, signal.SIGCONT)
        wait_for("the unit", lambda: handled()["n2"] > before)
    actor.wait("because n2 is up")
    wait_for("idle", is_idle)
    actor.end()


def test_a_unit_of_a_generator(fleet):
    """As with Podman's Quadlet. The generator then makes a reload longer than any time limit of
    D-Bus, and hb-act acts meanwhile."""
    manager, generator = fleet.manager, "/run/systemd/system-generators/quadlet"
    os.makedirs(os.path.dirname(generator), exist_ok=True)
    with open(generator, "w", encoding="ascii") as file:
        file.write("#!/bin/sh\nmkdir $1/hb-up@n4.target.wants\n"
                   "[ ! -e /run/slow ] || { : > /run/reloads; sleep 30; rm /run/reloads; }\n")
    os.chmod(generator, 0o755)
    manager.call(b"Reload")
    with acting(fleet) as actor:
        actor.process.send_signal(signal.SIGHUP)
        wait_for("the target", lambda: manager.is_active("hb-up@n4.target") and is_idle())
        open("/run/slow", "wb").close()
        with subprocess.Popen(("busctl", "--timeout=60", "call", *NAMES, NAMES[0] + b".Manager",
                               "Reload")):
            wait_for("the reload", lambda: os.path.exists("/run/reloads"))
            os.remove(generator)
            os.remove(fleet.track)
            actor.process.send_signal(signal.SIGHUP)
            wait_for("hb-act asks systemd", lambda: os.path.exists(fleet.track))
            with fleet.nodes[1].silent():
                actor.wait("done because n2 is down")
                check("the reload goes on", os.path.exists("/run/reloads"), True)
        wait_for("idle", is_idle)
        check("hb-act runs", actor.process.poll(), None)


def test_deleted_while_dead(fleet):
    """The target of this node stops, and no other one."""
    targets = [f"hb-down@{node.name}.target" for node in fleet.nodes[1:3]]
    with acting(fleet) as actor, fleet.nodes[1].silent(), fleet.nodes[2].silent():
        for target in targets:
            wait_for(target, lambda: fleet.manager.is_active(target))
        wait_for("the end of hb-up", lambda: not fleet.manager.is_active("hb-up@n2.target"))
        deleted = fleet.nodes.pop(1)
        fleet.write(fleet.keys[:1])
        actor.process.send_signal(signal.SIGHUP)
        wait_for("its end", lambda: not fleet.manager.is_active(targets[0]))
        check("the other target", fleet.manager.is_active(targets[1]), True)
        check("dead nodes", os.listdir("/run/hb/dead"), ["n3"])
        fleet.nodes.insert(1, deleted)
        fleet.write(fleet.keys[:1])
        actor.process.send_signal(signal.SIGHUP)


def test_many_die_at_once(fleet):
    """hb-act is killed in the middle, while an action for each node hangs."""
    dead = fleet.nodes[1:DEATHS + 1]
    before, wanted = handled(), {node.name for node in dead}
    first = Actor(fleet)
    wait_for("idle", is_idle)
    silent = socket.socket(socket.AF_UNIX)
    silent.bind(fleet.haproxy)
    silent.listen()
    fleet.drop(dead)
    kill_at(first, "alive", DELETE, DEATHS // 2)
    began = time.monotonic()
    second = Actor(fleet, ready=False)
    wait_for("the other deaths", lambda: len(os.listdir("/run/hb/alive")) == DEATHS + 1)
    print(f"# handled after {time.monotonic() - began:.1f} s")
    check("an end", second.says("no end after"), False)
    wait_for("the units", lambda: set(handled() - before) == wanted)
    print(f"# started after {time.monotonic() - began:.1f} s")
    os.unlink(fleet.haproxy)
    wait_for("idle", is_idle)
    fleet.drop(dead, "delete")
    wait_for("all are up", fleet.is_up)
    second.end()
    first.end()
    check("starts", handled() - before, collections.Counter(wanted))
    said = [line.split()[1] for line in first.lines + second.lines if line.startswith("DOWN ")]
    check("events", sorted(said), sorted(wanted))


def main():
    os.environ["HB_PROTECT"] = "no"     # for kill_at()
    Node.load()
    manager = Manager()
    manager.write("hb-down@.target.d/job.conf", "[Unit]\nWants=job@%i.service\n")
    manager.write("job@.service", "[Unit]\nDefaultDependencies=no\n[Service]\nType=oneshot\n"
                  f"ExecStart=/bin/sh -c 'echo %i >> {HANDLED}'\n")
    open(HANDLED, "w", encoding="ascii").close()
    with tempfile.TemporaryDirectory() as folder:
        fleet = Crowd(folder)
        fleet.manager, fleet.track = manager, f"{folder}/track"
        fleet.haproxy = f"{folder}/haproxy"

        def prepare(_a, _b):
            # If more than half of the nodes die, hb-act does nothing.
            fleet.grow(2 * DEATHS + 2)
            fleet.settings.update(Interval="300ms", Multiplier=3, ActionLimit=DEATHS)
            fleet.of_node = {node.name: ["Watch=n1"] for node in fleet.nodes[1:]}
            fleet.of_node["n2"].append(f"Action=track-file {fleet.track}")
            for node in fleet.nodes[2:]:
                fleet.of_node[node.name].append(f"Action=haproxy {fleet.haproxy}")
            fleet.roll_out(fleet.keys[:1])

        return fleet.run_tests(prepare, globals())


if __name__ == "__main__":
    sys.exit(main())
