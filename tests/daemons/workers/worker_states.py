#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# hbctl workers with the module: each kind of end, the monitor's own trouble, the state file and
# its disk, handlers that fail, and the view.

import contextlib
import glob
import json
import os
import re
import signal
import subprocess
import sys
import time

import nodes
from nodes import check, run, wait_for
from pools import Pool, cut_off, end, main, write
from schedulers import SERVICE, STATE_FILE, Command, lines_of, signal_program, start_program

nodes.WAIT = 40
GRACE, STOP = 5, 90
NOBODY = "setpriv --reuid=nobody --clear-groups"
STORED = f"service job state-file {STATE_FILE}"


def each(workers, story):
    return {worker.name: story for worker in workers}


def boot(worker):
    worker.boot()
    start_program(worker)


def all_work(monitor, workers):
    wait_for("the programs", lambda: {worker.name for worker in workers} == {
        service["node"] for service in monitor.json("service") if service["state"] == "up"})


@contextlib.contextmanager
def working(count, words="service job", prefix="", ip6=False):
    """The command, its monitor and the workers w1 to wN, which are ready"""
    with Pool(None, "Interval=250ms\nMultiplier=4\n[Node monitor]\n"
              f"Address={'fd00::1' if ip6 else '10.0.0.1'}\n{SERVICE}" +
              "".join(f"[Node w{i}]\nAddress=any\n" for i in range(1, count + 1)), ip6) as pool:
        monitor = pool.add("monitor", 1)
        monitor.boot()
        workers = [pool.add(f"w{i}", 10 + i) for i in range(1, count + 1)]
        for worker in workers:
            boot(worker)
        all_work(monitor, workers)
        command = Command(monitor, words, prefix)
        command.tells(**each(workers, "ready"))
        yield command, monitor, *workers


def restart_program(worker, number=signal.SIGKILL):
    worker.stop("job", number)
    start_program(worker)


def stays_silent(command, seconds=4 * GRACE):
    time.sleep(seconds)
    command.tells()


def seconds_between(first, last):
    return (last["realtime_ns"] - first["realtime_ns"]) / 10 ** 9


def lost_after(seconds, changes, name):
    """Its first change is followed by the last one after this time."""
    first, *_, last = (change for change in changes if change["worker"] == name)
    waited = seconds_between(first, last)
    assert seconds - 0.5 < waited < seconds + 1, f"{name} is lost after {waited} s, not {seconds}"


def program_of(worker):
    return next(service["incarnation"] for service in worker.json("service")
                if service["node"] == worker.name)


def programs_in(changes):
    return [change["service_incarnation"] for change in changes]


def after_return(command, **stories):
    """A worker's node is heard before its program has started, so this skips a pause."""
    wait_for("the return", lambda: all(command.stories().get(name, "").endswith("ready")
                                       for name in stories))
    check("changes", {name: ", ".join(change for change in story.split(", ")
                                      if not change.startswith("paused"))
                      for name, story in command.stories().items()}, stories)
    command.seen += len(command.changes())


def test_certain_ends():
    """They wait for no grace, also in maintenance."""
    with working(6, "service job grace 1h") as (command, monitor, w1, w2, w3, w4, w5, w6):
        for worker in w1, w2:
            worker.run("hbctl node maintenance for 1h")
            worker.stop("job")
        monitor.run("hbctl peer del w3")
        w4.stop("job")
        w5.stop("job", signal.SIGTERM)
        w6.stop("job", signal.SIGTERM)
        command.tells(w1="lost service-exited", w2="lost service-exited", w3="lost removed",
                      w4="lost service-exited", w5="paused service-stopped",
                      w6="paused service-stopped")
        start_program(w4)
        start_program(w5)
        end(w6.kernel)
        w6.kernel = None
        command.tells(w4="ready", w5="lost service-restart, ready", w6="lost namespace")
        old, program = w4.json("node show")[0]["incarnation"], program_of(w4)
        w4.crash()
        command.tells(w4="paused timeout")
        boot(w4)
        lost, ready = command.tells(w4="lost restart, ready")
        check("incarnations", (lost["incarnation"], ready["incarnation"]),
              (old, w4.json("node show")[0]["incarnation"]))
        check("programs", programs_in((lost, ready)), [program, program_of(w4)])


def test_a_goodbye_is_certain_without_a_program():
    with working(2, "grace 1h") as (command, _, w1, w2):
        for worker in w1, w2:
            worker.run("hbctl node maintenance for 1h")
        w1.stop_hb("shutdown")
        w2.stop_hb("reboot")
        command.tells(w1="lost shutdown", w2="lost reboot")


def test_a_stopping_program_keeps_its_jobs():
    """Most workers are stopping, which is no shared doubt. One loses its power meanwhile."""
    with working(5) as (command, monitor, w1, w2, w3, w4, w5):
        for worker in w1, w4, w5:
            worker.stop("job", signal.SIGTERM)
        w2.stop_hb("shutdown")
        w3.stop_hb("reboot")
        paused = command.tells(w2="paused shutdown", w3="paused reboot",
                               **each((w1, w4, w5), "paused service-stopped"))
        monitor.run("hbctl peer del w2")
        stays_silent(command, 2 * GRACE)
        death = {"worker": "w4", "realtime_ns": time.time_ns()}
        w4.crash()
        lost_after(GRACE + 1, [death, *command.tells(w4="lost timeout")], "w4")
        w3.crash()
        boot(w3)
        start_program(w5)
        command.tells(w3="lost restart, ready", w5="lost service-restart, ready")
        time.sleep(STOP - 6 * GRACE)
        lost = command.tells(w1="lost service-stopped", w2="lost shutdown")
        for name in "w1", "w2":
            lost_after(STOP, paused + lost, name)


def test_a_stop_outlasts_the_command():
    """The next command has no event of the stop, so it must learn the phase from the list."""
    with working(1, STORED) as (command, _, w1):
        w1.stop("job", signal.SIGTERM)
        command.tells(w1="paused service-stopped")
        command.stop(signal.SIGTERM)
        command.start()
        paused = command.tells(w1="paused service-stopped")
        stays_silent(command, STOP - GRACE)
        lost_after(STOP, paused + command.tells(w1="lost service-stopped"), "w1")


def test_a_restart_and_an_end_in_maintenance():
    with working(3) as (command, _, w1, w2, w3):
        old = program_of(w1), program_of(w2), program_of(w3)
        for worker in w1, w2, w3:
            worker.run("hbctl service set job state maintenance")
        command.tells(**each((w1, w2, w3), "paused service-maintenance"))
        restart_program(w1, signal.SIGTERM)
        lost = command.tells(w1="lost service-restart")
        w2.stop("job")
        wait_for("the end", command.changes)
        check("the end", command.stories()["w2"].split()[0], "lost")
        check("the lost programs", programs_in(lost + command.changes()), list(old[:2]))
        command.seen += 1
        stays_silent(command)
        for worker in w1, w3:
            worker.run("hbctl service set job state up")
            ready = command.tells(**{worker.name: "ready"})
            check("its program", programs_in(ready), [program_of(worker)])
        assert program_of(w1) != old[0] and program_of(w3) == old[2]


def test_a_program_outlives_its_node():
    """It does so twice, the second time while the command is away. Then it does not."""
    with working(1, STORED) as (command, monitor, w1):
        program = program_of(w1)
        w1.run("hbctl node del; hbctl apply")
        after_return(command, w1="ready")
        w1.run("hbctl node del")
        wait_for("the pause", command.changes)
        command.stop()
        w1.start_hb()
        all_work(monitor, [w1])
        command.start()
        after_return(command, w1="ready")
        check("its program", programs_in(monitor.json("workers show")), [program])
        w1.run("hbctl node del")
        w1.stop("job")
        w1.start_hb()
        start_program(w1)
        after_return(command, w1="lost restart, ready")


def shared_doubts(ip6):
    """Each has the whole time, although the one before it has used most of it, or all."""
    with working(3, "service job shared-grace 40s", ip6=ip6) as (command, monitor, *workers):
        def passes():
            with cut_off(monitor):
                command.tells(**each(workers, "paused timeout"))
                stays_silent(command, 30)
            command.tells(**each(workers, "ready"))

        passes()
        passes()
        with cut_off(monitor):
            paused = command.tells(**each(workers, "paused timeout"))
            stays_silent(command, 30)
            lost = command.tells(**each(workers, "lost timeout"))
        for worker in workers:
            lost_after(40, paused + lost, worker.name)
        command.tells(**each(workers, "ready"))
        passes()


def test_shared_doubts_with_ipv4():
    shared_doubts(False)


def test_shared_doubts_with_ipv6():
    shared_doubts(True)


def test_ends_during_a_shared_doubt():
    """Frozen programs share it with silent nodes. One worker stays away when it ends."""
    with working(5) as (command, _, w1, w2, w3, w4, w5):
        with cut_off(w1):
            w2.crash()
            signal_program(w3, signal.SIGSTOP)
            command.tells(w1="paused timeout", w2="paused timeout", w3="paused service-frozen")
            stays_silent(command)
            w4.stop("job")
            w5.stop("job", signal.SIGTERM)
            command.tells(w4="lost service-exited", w5="paused service-stopped")
            time.sleep(STOP - GRACE)
            command.tells(w5="lost service-stopped")
        signal_program(w3, signal.SIGCONT)
        back = command.tells(w1="ready", w3="ready")
        waited = seconds_between(back[-1], *command.tells(w2="lost timeout"))
        assert GRACE - 0.1 < waited < GRACE + 2, waited


def test_a_device_that_ends_with_its_worker():
    with working(2) as (command, monitor, _, w2):
        command.stop()
        run("ip", "link", "set", "w2", "netns", str(monitor.kernel.pid))
        # Host.crash() deletes a device of this name.
        run("ip", "link", "add", "w2", "type", "bridge")
        monitor.run(f"ip link set w2 address 2:0:0:0:0:1 up; ip route add {w2.address} dev w2")
        time.sleep(GRACE)
        command.start()
        command.tells(w1="ready", w2="ready")
        monitor.run("ip link set w2 down")
        command.tells(w2="paused timeout")
        stays_silent(command)
        monitor.run("ip link del w2")
        command.tells(w2="lost timeout")


def test_doubts():
    """Half of the workers are not most of them."""
    with working(8) as (command, monitor, *workers):
        with cut_off(monitor):
            time.sleep(2)
        after_return(command, **each(workers, "ready"))
        w1, w2, w3, w4 = workers[:4]
        w1.crash()
        w2.stop_hb()
        signal_program(w3, signal.SIGSTOP)
        signal_program(w4, signal.SIGSTOP)
        w4.run("hbctl service del job")
        reasons = {"w1": "timeout", "w2": "leave", "w3": "service-frozen", "w4": "service-missing"}
        changes = command.tells(**{name: f"paused {reason}, lost {reason}"
                                   for name, reason in reasons.items()})
        for name in reasons:
            waited = seconds_between(*(change for change in changes if change["worker"] == name))
            assert GRACE - 0.1 < waited < GRACE + 1, f"{name} is lost after {waited} s"
        w2.start_hb()
        signal_program(w3, signal.SIGCONT)
        command.tells(w2="ready", w3="ready")


def test_maintenance():
    with working(4) as (command, monitor, w1, w2, w3, w4):
        for worker in w1, w2:
            worker.run("hbctl node maintenance for 40s")
        time.sleep(1)
        w1.crash()
        w2.stop_hb()
        w3.run("hbctl service set job state maintenance")
        monitor.run("hbctl peer disable w4")
        command.tells(w1="paused maintenance", w2="paused leave", w3="paused service-maintenance",
                      w4="paused disabled")
        stays_silent(command, 30)
        w3.run("hbctl service set job state up")
        monitor.run("hbctl peer enable w4")
        command.tells(w1="lost overdue", w2="lost leave", w3="ready", w4="ready")


def test_the_monitors_own_trouble():
    """Each trouble lasts, and a worker dies during it. That one is lost only afterwards."""
    troubles = (
        ("hbctl leave shutdown", "hbctl apply"),
        ("hbctl node del", "hbctl apply"),
        ("nsenter -t 1 -n ip link set monitor down", "nsenter -t 1 -n ip link set monitor up"),
        # The packets then follow the default route, whose device has a carrier.
        ("ip link set eth0 down", "ip link set eth0 up"),
        ("ip addr flush dev eth0", "ip addr add 10.0.0.1/24 dev eth0"))
    with working(len(troubles) + 1) as (command, monitor, *workers):
        monitor.run("ip link add eth1 up type veth peer name eth2; ip link set eth2 up; "
                    "ip route add default dev eth1")
        for begin, finish in troubles:
            monitor.run(begin)
            wait_for("the pause", lambda: len(command.changes()) == len(workers))
            dead = workers.pop()
            dead.crash()
            time.sleep(4 * GRACE)
            check(begin, {change["state"] for change in command.changes()}, {"paused"})
            command.seen += len(workers) + 1
            over = {"realtime_ns": time.time_ns()}
            monitor.run(finish)
            wait_for("the loss", lambda: len(command.changes()) > len(workers))
            *ready, lost = command.changes()
            check(finish, ({change["state"] for change in ready}, lost["worker"], lost["state"]),
                  ({"ready"}, dead.name, "lost"))
            assert seconds_between(over, lost) > GRACE, finish
            command.seen += len(workers) + 1


def test_a_carrier_that_returns_just_in_time():
    with working(1) as (command, monitor, w1):
        run("ip", "link", "set", monitor.name, "down")
        w1.crash()
        command.tells(w1="paused timeout")
        time.sleep(GRACE - 1)
        run("ip", "link", "set", monitor.name, "up")
        stays_silent(command, GRACE - 1)
        command.tells(w1="lost timeout")


def test_a_stall_uses_up_no_grace():
    with working(1) as (command, _, w1), nodes.stalls() as stall:
        with cut_off(w1):
            command.tells(w1="paused timeout")
            stall("all", 1000 * (GRACE + 1))
            time.sleep(1)
        command.tells(w1="ready")


def test_a_withdrawn_route_is_no_excuse():
    with working(1) as (command, monitor, w1):
        w1.crash()
        monitor.run(f"ip route add unreachable {w1.address}")
        command.tells(w1="paused timeout, lost timeout")


def test_a_reboot_of_the_monitor():
    """It boots without a node, and then without a cable. Another device has a carrier."""
    with working(4, STORED) as (command, monitor, w1, w2, w3, w4):
        monitor.crash()
        restart_program(w2)
        w3.crash()
        w4.crash()
        boot(w4)
        monitor.power_on()
        monitor.run("ip link add eth1 up type veth peer name eth2; ip link set eth2 up")
        run("ip", "link", "set", monitor.name, "down")
        command.start()
        command.tells(**each((w1, w2, w3, w4), "paused no-node"))
        stays_silent(command)
        monitor.start_hb()
        stays_silent(command)
        run("ip", "link", "set", monitor.name, "up")
        command.tells(w1="ready", w2="lost service-restart, ready", w3="lost init",
                      w4="lost restart, ready")


def flood(monitor):
    """So many events that the kernel forgets the earlier ones"""
    node = nodes.Node("flood", monitor.kernel.pid)
    node.do("change", {"peer-new": [{"name": f"r{i}", "protocol": "bfd", "enabled": 0,
                                     "interval-us": 10 ** 7,
                                     "path": [{"addr4": f"192.0.2.{i}"}]} for i in range(1, 201)]})
    for _ in range(21):
        for enabled in 1, 0:
            node.do("peer-set", {"all": True, "enabled": enabled})
    node.do("peer-set", {"all": True, "enabled": 1})
    node.ynl.sock.close()
    node.close()


def test_it_resumes():
    with working(5, STORED) as (command, monitor, w1, w2, w3, w4, w5):
        def freeze_briefly(worker):
            signal_program(worker, signal.SIGSTOP)
            monitor.run("hbctl service wait job state frozen --timeout 30s")
            signal_program(worker, signal.SIGCONT)

        command.stop()
        freeze_briefly(w1)
        restart_program(w2)
        monitor.run("hbctl peer del w3")
        all_work(monitor, (w1, w2, w4, w5))
        command.start()
        command.tells(w1="ready", w2="lost service-exited, ready", w3="lost removed", w4="ready",
                      w5="ready")
        # Without the events, only the incarnation tells a freeze from a restart.
        command.stop(signal.SIGTERM)
        freeze_briefly(w1)
        restart_program(w2)
        monitor.run("hbctl peer del w4")
        all_work(monitor, (w1, w2, w5))
        flood(monitor)
        all_work(monitor, (w1, w2, w5))
        command.start()
        command.tells(w1="ready", w2="lost service-restart, ready", w4="lost removed", w5="ready")
        command.stop(signal.SIGTERM)
        check("workers in the file", [line.split()[1] for line in lines_of(monitor, "workers")
                                      if line.startswith("worker ")], ["w1", "w2", "w5"])


def test_it_starts_during_an_outage():
    """The kernel then hides the state of the service, and tells it without an event."""
    with working(1) as (command, monitor, w1):
        command.stop()
        with cut_off(w1):
            monitor.run("hbctl wait down w1")
            command.start()
            command.tells(w1="paused timeout")
        command.tells(w1="ready")


def test_state_files_that_it_refuses():
    with working(2, STORED) as (command, monitor, *_):
        def refusal(words=STORED):
            done = monitor.attempt(f"timeout 20 hbctl workers {words}")
            check(done.stdout, done.returncode, 1)
            return done.stdout

        assert "another 'hbctl workers' uses this state file" in refusal()
        assert "/none/file.lock: No such file" in refusal("state-file /none/file")
        command.stop(signal.SIGTERM)
        lines = lines_of(monitor, "workers")
        for damaged, why in (([], "1 is missing"), (lines[:-1], "5 is missing"),
                             (lines[:2] + lines[3:], "4 is wrong"), (lines * 2, "6 is wrong"),
                             (["\0" * 999], "1 is wrong"),
                             ([*lines[:3], lines[3][:12], lines[4]], "4 is wrong")):
            write(monitor.path("workers"), "".join(f"{line}\n" for line in damaged))
            assert f"line {why}, so this state file is damaged" in refusal(), damaged
            check("the file", lines_of(monitor, "workers"), damaged)
            check("troubles", [level for level, _ in troubles(monitor)], ["critical"])


def test_the_state_file_follows_the_umask():
    with working(1, STORED, "sh -c 'umask 077; exec \"$@\"' sh") as (_, monitor, _):
        check("its mode", oct(os.stat(monitor.path("workers")).st_mode & 0o777), "0o600")


def test_other_words_disturb_no_worker():
    with working(2, STORED) as (command, monitor, w1, _):
        for words in "grace 9s", "shared-grace 1h", "handler true", "handler-timeout 1s", "skip w9":
            command.stop(signal.SIGTERM)
            command.line += f" {words}"
            command.start()
            command.tells(w1="ready", w2="ready")
        w1.crash()
        lost_after(9, command.tells(w1="paused timeout, lost timeout"), "w1")
        check("the view", len(monitor.json("workers show")), 2)


def flap(command, worker, times):
    for _ in range(times):
        for state, story in ("maintenance", "paused service-maintenance"), ("up", "ready"):
            worker.run(f"hbctl service set job state {state}")
            command.tells(**{worker.name: story})


def test_a_verdict_is_appended_before_it_is_told():
    """The writer is slow, but within its time. Long files are written anew."""
    with working(1, STORED) as (command, monitor, w1):
        def files():
            view, = glob.glob(monitor.path("../../run/hb/workers.*"))
            return os.stat(monitor.path("workers")).st_ino, os.stat(view).st_ino

        before, writer = files(), helper_of(command, "writer")
        for change, story in (lambda: w1.stop("job"), "lost service-exited"), (
                lambda: start_program(w1), "ready"):
            time.sleep(2)
            lines = lines_of(monitor, "workers")
            os.kill(writer, signal.SIGSTOP)
            change()
            time.sleep(0.1)
            check("changes that are not saved", command.changes(), [])
            os.kill(writer, signal.SIGCONT)
            command.tells(w1=story)
            check("the old lines", lines_of(monitor, "workers")[:len(lines)], lines)
        check("the files", (files(), command.warnings()), (before, ""))
        flap(command, w1, 55)
        wait_for("short files", lambda: all(new != old for new, old in zip(files(), before)))
        check("the view", shown(monitor), {"w1": "ready"})
        w1.stop("job")
        command.tells(w1="lost service-exited")
        check("a change in the new view", shown(monitor), {"w1": "lost"})


def helper_of(command, name):
    return int(subprocess.check_output(("pgrep", "-P", str(command.pid), f"hbctl-{name}")))


def shown(monitor, words=""):
    return {line["worker"]: line["state"] for line in monitor.json(f"workers show {words}")}


@contextlib.contextmanager
def with_a_disk():
    """The state file has a file system of its own, and the handler notes what it is told."""
    with working(2, "service job") as (command, monitor, *workers):
        monitor.run("mkdir /var/lib/disk; mount -t tmpfs -o size=16k none /var/lib/disk")
        command.stop()
        command.line += f" state-file /var/lib/disk/state handler '{HANDLER}'"
        command.start()
        command.tells(w1="ready", w2="ready")
        wait_for("the handlers", lambda: len(lines_of(monitor, "told")) == 2)
        os.unlink(monitor.path("told"))
        time.sleep(2)
        yield command, monitor, *workers


def dies_at_once(command, monitor, worker, within=0.5):
    death = {"realtime_ns": time.time_ns()}
    worker.stop("job")
    waited = seconds_between(death, *command.tells(**{worker.name: "lost service-exited"}))
    assert waited < within, waited
    wait_for("the handler",
             lambda: f"{worker.name} lost service-exited" in lines_of(monitor, "told"))


def has_caught_up(command):
    """Both workers are lost, and after a crash the file still knows that."""
    time.sleep(3)
    command.stop()
    command.start()
    stays_silent(command, GRACE)


def test_a_full_disk_delays_no_verdict():
    with with_a_disk() as (command, monitor, w1, w2):
        monitor.run("! cat /dev/zero > /var/lib/disk/junk")
        # The file's last block has room for some changes.
        flap(command, w1, 45)
        assert "No space left on device; until it can be written" in command.warnings()
        dies_at_once(command, monitor, w1, 0.1)
        command.stop()
        command.start()
        command.tells(w1="lost service-exited", w2="ready")
        dies_at_once(command, monitor, w2, 0.1)
        os.unlink(monitor.path("disk/junk"))
        has_caught_up(command)


@contextlib.contextmanager
def frozen(folder):
    if not os.path.exists("/sys/module/hb_freeze"):
        nodes.load_helper("hb_freeze")
    write("/sys/module/hb_freeze/parameters/hang", folder)
    try:
        yield
    finally:
        write("/sys/module/hb_freeze/parameters/hang", "none")


def test_a_hanging_disk_delays_no_verdict():
    with with_a_disk() as (command, monitor, w1, w2):
        with frozen(monitor.path("disk")):
            dies_at_once(command, monitor, w1)
            assert "the disk does not answer" in command.warnings()
            command.stop(signal.SIGTERM)
            command.start()
            command.tells(w1="lost service-exited", w2="ready")
            dies_at_once(command, monitor, w2, 0.1)
        has_caught_up(command)


def test_it_begins_without_a_file_that_it_cannot_read_yet():
    """A FIFO in the file's place lets the first reader hang."""
    with with_a_disk() as (command, monitor, w1, w2):
        command.stop(signal.SIGTERM)
        old = program_of(w1)
        restart_program(w1)
        all_work(monitor, (w1, w2))
        monitor.run("cd /var/lib/disk; mv state kept; mkfifo state")
        command.start()
        command.tells(w1="ready", w2="ready")
        dies_at_once(command, monitor, w2, 0.1)
        monitor.run("cd /var/lib/disk; mv state fifo; mv kept state; : > fifo")
        check("programs", programs_in(command.tells(w1="lost service-restart, ready")),
              [old, program_of(w1)])
        dies_at_once(command, monitor, w1)
        has_caught_up(command)


def refusal_of(monitor, words="", prefix=""):
    done = monitor.attempt(f"{prefix} hbctl workers show {words}")
    assert done.returncode, done.stdout
    return done.stdout


def troubles(monitor):
    symptoms = json.loads(monitor.attempt("hbctl -j check").stdout)[0]["symptoms"]
    return [(symptom["level"], symptom["text"]) for symptom in symptoms
            if symptom["problem"] == "workers"]


def counts(monitor):
    return re.findall(r'hb_workers{service="job",state_file="/var/lib/workers",state="(.*)"} (.*)',
                      monitor.run("hbctl metrics"))


def test_the_view():
    with working(5, STORED) as (command, monitor, w1, w2, w3, *_):
        w1.stop("job")
        for worker in w2, w3:
            worker.run("hbctl service set job state maintenance")
        monitor.run("hbctl peer del w5")
        told = command.tells(w1="lost service-exited", w5="lost removed",
                             **each((w2, w3), "paused service-maintenance"))
        time.sleep(40)
        for change in told:
            del change["realtime_ns"]
        view = json.loads(monitor.run(f"{NOBODY} hbctl -j workers show"))
        check("the view", view[:3], sorted(told, key=lambda change: change["worker"])[:3])
        check("the rest", [(line["worker"], line["state"]) for line in view[3:]], [("w4", "ready")])
        check("counts", counts(monitor), [("ready", "1"), ("paused", "2"), ("lost", "1")])
        assert "no such" in refusal_of(monitor, prefix="unshare -n")
        monitor.start("second", "cd /var/lib; exec hbctl workers state-file second")
        wait_for("its lines", lambda: len(lines_of(monitor, "second.log")) == 4)
        assert "there are several views" in refusal_of(monitor)
        check("the second", set(shown(monitor, "state-file /var/lib/second").values()), {"ready"})
        check("the first", shown(monitor, "service job")["w1"], "lost")
        monitor.stop("second", signal.SIGINT)
        command.stop(signal.SIGTERM)
        monitor.run("chmod 777 /var/lib")
        other = Command(monitor, "state-file /var/lib/third", NOBODY)
        wait_for("its lines", lambda: len(other.changes()) == 4)
        assert "no such" in refusal_of(monitor)
        check("after clean stops", (troubles(monitor), counts(monitor), other.warnings()),
              ([], [], ""))


def test_an_old_view_is_not_current():
    with working(1, f"{STORED} handler true") as (command, monitor, _):
        def is_refused(why, prefix=""):
            assert why in refusal_of(monitor, prefix=prefix)
            (level, text), = troubles(monitor)
            check(text, (level, why in text, counts(monitor)), ("critical", True, []))

        os.kill(command.pid, signal.SIGSTOP)
        is_refused("hangs")
        time.sleep(31)
        is_refused("hangs", "unshare -pf")
        for victim in None, "writer", "starter":
            os.kill(helper_of(command, victim) if victim else command.pid, signal.SIGKILL)
            check("its end", monitor.programs["workers"].wait(10), 1 if victim else -9)
            is_refused("has crashed")
            command.start()
            command.tells(w1="ready")
            check("troubles", (troubles(monitor), shown(monitor)), ([], {"w1": "ready"}))


def test_a_view_without_room_is_withdrawn():
    with working(1, STORED) as (command, monitor, w1):
        monitor.run("mount -o remount,size=1m /run; ! cat /dev/zero > /run/junk")
        flap(command, w1, 40)
        assert "no such" in refusal_of(monitor)
        monitor.run("rm /run/junk")
        time.sleep(11)
        check("the view", shown(monitor), {"w1": "ready"})


# A file with the name of a state says what the handler does in it, after it has noted its start.
HANDLER = """cd /var/lib; echo "$HB_WORKER $HB_STATE" >> started
    for pid in $(cat pids 2> /dev/null); do [ ! -e /proc/$pid ] || echo overlap >> told; done
    [ ! -e $HB_STATE ] || . ./$HB_STATE
    echo "$HB_WORKER $HB_STATE $HB_REASON" >> told"""
HANG = "sleep 1d & echo $! >> pids; timeout 1d sleep 1d & echo $! $$ >> pids; wait"


def handled(monitor, *want):
    with contextlib.suppress(AssertionError):
        wait_for("the handler", lambda: len(lines_of(monitor, "told")) >= len(want))
    check("what the handler was told", [line.strip() for line in lines_of(monitor, "told")],
          list(want))
    os.unlink(monitor.path("told"))


def runs_again(monitor, times):
    before = len(lines_of(monitor, "started"))
    wait_for("the handler's start", lambda: len(lines_of(monitor, "started")) >= before + times)


def test_handlers_that_fail():
    with working(1, f"{STORED} handler-timeout 4s handler '{HANDLER}'") as (command, monitor, w1):
        handled(monitor, "w1 ready")
        # A slow one skips what is out of date.
        write(monitor.path("paused"), "sleep 3")
        flap(command, w1, 2)
        handled(monitor, "w1 paused service-maintenance", "w1 ready")
        for script, logged in ("exit 3", "failed with exit code 3"), (HANG, "not ended within 4"):
            write(monitor.path("lost"), script)
            restart_program(w1)
            runs_again(monitor, 3)
            os.unlink(monitor.path("lost"))
            handled(monitor, "w1 lost service-exited", "w1 ready")
            assert f"the handler for 'w1 lost' has {logged}" in command.warnings()
        # A dead worker cannot be paused, but its jobs are given away.
        write(monitor.path("paused"), "exit 1")
        w1.crash()
        handled(monitor, "w1 lost timeout")


def test_check_sees_a_handler_that_never_succeeds():
    """Its minute goes on when the state changes, and ends with a success."""
    with working(1, f"{STORED} handler '{HANDLER}'") as (command, monitor, w1):
        handled(monitor, "w1 ready")
        time.sleep(20)
        for state in "paused", "ready":
            write(monitor.path(state), "exit 1")
        for _ in range(2):
            flap(command, w1, 1)
            time.sleep(27)
        check("troubles", troubles(monitor), [])
        time.sleep(7)
        check("troubles", troubles(monitor), [
            ("critical", "the handler of 'hbctl workers' has not succeeded for a minute for w1")])
        os.unlink(monitor.path("ready"))
        handled(monitor, "w1 ready")
        wait_for("the all-clear", lambda: not troubles(monitor))


def test_handlers_of_a_crashed_command_come_first():
    """Their guard is slow to kill them, and the second time it never does."""
    with working(1, f"{STORED} handler '{HANDLER}'") as (command, monitor, w1):
        handled(monitor, "w1 ready")
        for seconds, overlaps in (1, False), (GRACE, True):
            write(monitor.path("lost"), f"echo $PPID > guard; {HANG}")
            restart_program(w1)
            wait_for("the handler", lambda: len(lines_of(monitor, "pids")) == 2)
            os.unlink(monitor.path("lost"))
            guard = int(lines_of(monitor, "guard")[0])
            os.kill(guard, signal.SIGSTOP)
            command.stop()
            command.start()
            time.sleep(seconds)
            check("handlers", bool(lines_of(monitor, "told")), overlaps)
            os.kill(guard, signal.SIGCONT)
            wait_for("the handler", lambda: "w1 ready " in lines_of(monitor, "told"))
            check("an overlap", "overlap" in lines_of(monitor, "told"), overlaps)
            monitor.run("rm /var/lib/told /var/lib/pids")


def test_a_crash_during_a_handler():
    with working(1, f"{STORED} handler '{HANDLER}'") as (command, monitor, w1):
        handled(monitor, "w1 ready")
        write(monitor.path("lost"), HANG)
        with cut_off(w1):
            handled(monitor, "w1 paused timeout")
            wait_for("the handler", lambda: len(lines_of(monitor, "pids")) == 2)
        monitor.run("hbctl wait up w1")
        os.unlink(monitor.path("lost"))
        command.stop()
        command.start()
        handled(monitor, "w1 lost timeout", "w1 ready")
        command.stop(signal.SIGTERM)
        command.start()
        handled(monitor, "w1 ready")


def test_the_handler_gets_the_program():
    with working(1, "service job handler 'echo $HB_STATE $HB_SERVICE_INCARNATION "
                    ">> /var/lib/told'") as (command, monitor, w1):
        old = program_of(w1)
        handled(monitor, f"ready {old}")
        restart_program(w1)
        command.tells(w1="lost service-exited, ready")
        handled(monitor, f"lost {old}", f"ready {program_of(w1)}")


def test_a_killed_guard_leaves_no_handler():
    with working(1, "handler 'timeout 1d sleep 1d & echo $PPID $! >> /var/lib/told; wait'") as (
            _, monitor, _w1):
        wait_for("the handler", lambda: lines_of(monitor, "told"))
        guard, child = map(int, lines_of(monitor, "told")[0].split())
        os.kill(guard, signal.SIGKILL)
        wait_for("the next one", lambda: len(lines_of(monitor, "told")) == 2)
        state = subprocess.run(("ps", "-o", "state=", str(child)), stdout=subprocess.PIPE,
                               check=False).stdout.strip()
        assert state in (b"", b"Z"), state


def test_64_handlers_run_at_once():
    """They are ordinary processes, whether the command has taken its priority or was given one."""
    with Pool(None, "[Node monitor]\nAddress=10.0.0.1\n" +
              "".join(f"[Node w{i}]\nAddress=any\n" for i in range(70))) as pool:
        monitor = pool.add("monitor", 1)
        monitor.boot()
        command = Command(monitor, "grace 1h handler 'echo $$ >> /var/lib/told; exec sleep 1d'",
                          "chrt -f 5")
        wait_for("the handlers", lambda: len(lines_of(monitor, "told")) >= 64)
        time.sleep(2)
        pids = list(map(int, lines_of(monitor, "told")))
        check("policies", list(map(os.sched_getscheduler, pids)), [os.SCHED_OTHER] * 64)
        os.kill(pids[0], signal.SIGKILL)
        wait_for("the next one", lambda: len(lines_of(monitor, "told")) == 65)
        command.stop(signal.SIGTERM)
        check("survivors", [pid for pid in pids if os.path.exists(f"/proc/{pid}")], [])
        skipped = " ".join(f"skip w{i}" for i in range(1, 70))
        command = Command(monitor, f"{skipped} handler 'SERVICE=x env > /var/lib/env; "
                          "chrt -p $$ > /var/lib/policy' service job")
        wait_for("the handler", lambda: len(lines_of(monitor, "policy")) > 1)
        command.tells(w0="paused init")
        check("policies", (os.sched_getscheduler(command.pid) & ~os.SCHED_RESET_ON_FORK,
                           lines_of(monitor, "policy")[0].split()[-1]),
              (os.SCHED_FIFO, "SCHED_OTHER"))
        check("missing variables", {"HB_WORKER=w0", "HB_STATE=paused", "HB_REASON=init",
                                    "HB_INCARNATION=", "HB_SERVICE_INCARNATION=", "HB_SERVICE=job",
                                    "SERVICE=x"} - set(lines_of(monitor, "env")), set())


def test_it_skips_routers_and_monitors():
    with working(1, "skip db") as (command, monitor, _):
        write("/etc/hb/hb.conf", "[Cluster]\nKey=/etc/hb/key\nMembers=serf\nMonitors=monitor m2\n"
              "[Node monitor]\nAddress=10.0.0.1\n[Node m2]\nAddress=10.0.0.2\n")
        monitor.run("""hbctl peer add router 10.0.0.3 protocol bfd
                       for name in m2 db new; do hbctl peer add $name addr any; done""")
        paused, lost = command.tells(new="paused init, lost init")
        assert seconds_between(paused, lost) > GRACE + 2, "it had no time for a session"
        # A closed pipe ends it without the next change.
        check("its end", subprocess.call((*monitor.enter(), "sh", "-c",
                                          "timeout 30 hbctl workers | sleep 1"), timeout=20), 0)
        write("/etc/hb/hb.conf", "Typo")
        command.stop()
        command.start()
        wait_for("a warning", lambda: "so its Monitors count as workers" in command.warnings())


def test_it_needs_neither_root_nor_the_module():
    """The workers share the module, so its reload is their restart too. This test comes last,
    because YNL keeps the netlink number of the old module."""
    with working(1, "", NOBODY) as (command, monitor, w1):
        w1.stop("job", signal.SIGTERM)
        write("/tmp/modprobe", "#!/bin/sh\necho \"$*\" >> /tmp/loaded\n")
        os.chmod("/tmp/modprobe", 0o755)
        with open("/proc/sys/kernel/modprobe", encoding="ascii") as file:
            modprobe = file.read()
        write("/proc/sys/kernel/modprobe", "/tmp/modprobe")
        try:
            run("rmmod", "hb")
            command.tells(w1="paused no-module")
            stays_silent(command, 2 * GRACE)
            second = Command(w1, "")
            wait_for("its warning", lambda: "module hb is not loaded" in second.warnings())
            time.sleep(1)
            check("attempts to load it", os.path.exists("/tmp/loaded"), False)
            monitor.attempt("hbctl peer show")
            check("an attempt of another command", os.path.exists("/tmp/loaded"), True)
        finally:
            write("/proc/sys/kernel/modprobe", modprobe)
            run("insmod", os.environ["HB_KO"])
        for host in monitor, w1:
            host.start_hb()
        command.tells(w1="lost restart, ready")


if __name__ == "__main__":
    sys.exit(main(globals()))
