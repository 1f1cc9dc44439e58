#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# What hb-act says is what has happened: its status, "hbctl apply", and actions that other
# programs erase or refuse. hb-act runs on the first of five nodes.

import contextlib
import glob
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time

from actor import ACT, JOURNAL, Actor, content, dead_set, faults, is_idle, status
from fleet import Fleet
from nodes import HBCTL, Node, check, enter, run, wait_for


def nft(fleet, command):
    run("ip", "netns", "exec", fleet.nodes[0].space, "nft", command)


def write(fleet, *lines, **settings):
    """The lines go into [Cluster]."""
    fleet.settings = {"Interval": "100ms", "Multiplier": 3, **settings}
    fleet.write(fleet.keys[:1])
    text = content(fleet.file).replace("[Cluster]", "\n".join(("[Cluster]", *lines)))
    with open(fleet.file, "w", encoding="ascii") as file:
        file.write(text + "\n")


@contextlib.contextmanager
def running(fleet, *lines, program=ACT, **settings):
    wait_for("all are up", fleet.is_up)
    run("rm", "-rf", "/run/hb", *glob.glob(f"{fleet.track}*"))
    write(fleet, *lines, **settings)
    actor = Actor(fleet, ready=False, program=program)
    try:
        wait_for("hb-act", lambda: os.path.exists("/run/hb/alive/n5") and is_idle())
        yield actor
    finally:
        actor.end()


def apply(fleet, *words):
    code, out = fleet.nodes[0].hbctl("apply", *words)
    return code, out.splitlines()


def test_apply_covers_the_actions(fleet):
    track = f"Action=track-file {fleet.track}-%n"
    with running(fleet, track) as actor:
        write(fleet, "# A comment is no change.", track)
        check("no change", apply(fleet, "--diff", fleet.file), (0, []))
        for lines, settings, want in (
                ((track, "Action=tcp-abort"), {}, ["+ hb-act [Cluster] Action=tcp-abort"]),
                (("Action=tcp-abort", track), {}, ["~ hb-act order of the actions"]),
                ((track,), {"DryRun": "yes"}, ["- hb-act [Cluster] Action=tcp-abort",
                                               "+ hb-act [Cluster] DryRun=yes"])):
            write(fleet, *lines, **settings)
            check("diff", apply(fleet, "--diff", fleet.file), (3, want))
            check("apply", apply(fleet, fleet.file), (0, want))
            check("afterwards", apply(fleet, "--diff", fleet.file), (0, []))
        check("status", status(fleet)["dry-run"], "yes")
        with fleet.nodes[1].silent():
            actor.wait("dry run: track-file")
        check("file", (content(f"{fleet.track}-n2"), actor.says("undone")), ("0", False))
        check("another namespace", fleet.nodes[1].hbctl("apply", fleet.file), (0, ""))


def test_apply_waits_for_the_daemon(fleet):
    with running(fleet) as actor:
        write(fleet, DryRun="yes")
        actor.process.send_signal(signal.SIGSTOP)
        try:
            code, said = apply(fleet, fleet.file)
        finally:
            actor.process.send_signal(signal.SIGCONT)
        check(said, (code, "hb-act hangs, and has not loaded" in said[-1]), (1, True))


def test_apply_of_another_file(fleet):
    with running(fleet):
        other = shutil.copy(fleet.file, f"{fleet.track}.conf")
        check("the same settings", apply(fleet, other), (0, []))
        with open(other, "a", encoding="ascii") as file:
            file.write("Action=tcp-abort\n")
        code, said = apply(fleet, other)
        check(said, (code, f"hb-act reads {fleet.file}" in said[-1]), (0, True))


def test_hb_service_accepts_a_daemon_with_its_own_file(fleet):
    unit = "/sys/fs/cgroup/hb.service"
    subprocess.run(("mount", "-t", "cgroup2", "none", "/sys/fs/cgroup"), check=False)
    os.makedirs(unit, exist_ok=True)
    with running(fleet):
        other = shutil.copy(fleet.file, f"{fleet.track}.conf")
        write(fleet, DryRun="yes")
        with open(other, "a", encoding="ascii") as file:
            file.write("Action=tcp-abort\n")
        run("sh", "-c", f'echo $$ > {unit}/cgroup.procs && exec "$@"', "sh",
            "nsenter", f"--net=/run/netns/{fleet.nodes[0].space}", HBCTL, "apply", other)
        wait_for("the reload", lambda: status(fleet).get("dry-run") == "yes")


def test_a_service_that_its_node_does_not_know(fleet):
    """The copy of the file has not reached n2."""
    action = f"track-file {fleet.track}-%n"
    fleet.sections = ["[Service web]", "Nodes=n2", "Detect=1s", f"Action={action}"]
    try:
        with running(fleet):
            wait_for("the trials", lambda: faults(fleet) is not None)
            time.sleep(15)
            wait_for("the fault", lambda: faults(fleet) == [(
                "unfit", action,
                "n2 does not report the service web; copy the file there, and apply it")])
            check("apply", fleet.nodes[1].hbctl("apply", fleet.file)[0], 0)
            wait_for("its end", lambda: faults(fleet) == [])
    finally:
        fleet.sections = []
        write(fleet)
        fleet.nodes[1].hbctl("apply", fleet.file)


def test_a_full_run_hides_no_fault(fleet):
    def is_mute():
        return "hb-act cannot write its status" in fleet.nodes[0].hbctl("check")[1]

    with running(fleet) as actor:
        wait_for("the trials", lambda: faults(fleet) is not None)
        with open(fleet.file, "a", encoding="ascii") as file:
            file.write("Actoin=tcp-abort\n")
        # An old status would make room for the next one.
        wait_for("the end of the last status", lambda: "(deleted)" not in subprocess.getoutput(
            f"ls -l /proc/{actor.process.pid}/fd | grep /run/hb"))
        os.link(*glob.glob("/run/hb/daemons/hb-act.*[0-9]"), "/run/hb/old")
        room = os.statvfs("/run")
        run("mount", "-o", f"remount,nr_blocks={room.f_blocks - room.f_bfree}", "/run")
        try:
            actor.process.send_signal(signal.SIGHUP)
            wait_for("the warning", is_mute)
        finally:
            run("mount", "-o", f"remount,nr_blocks={room.f_blocks}", "/run")
        wait_for("the fault", lambda: "Actoin" in status(fleet).get("refused", ""))
        check("the warning", is_mute(), False)


def test_apply_reaches_a_daemon_without_room_for_a_status(fleet):
    with running(fleet):
        wait_for("the trials", lambda: faults(fleet) is not None)
        room = os.statvfs("/run")
        os.rename(*glob.glob("/run/hb/daemons/hb-act.*[0-9]"), "/run/hb/old")
        run("mount", "-o", f"remount,nr_inodes={room.f_files - room.f_ffree}", "/run")
        try:
            write(fleet, f"Action=track-file {fleet.file}-%n")
            check("apply", apply(fleet, fleet.file), (0, []))
            with fleet.nodes[1].silent():
                wait_for("the new action", lambda: content(f"{fleet.file}-n2") == "1")
        finally:
            run("mount", "-o", f"remount,nr_inodes={room.f_files}", "/run")


def test_apply_reaches_the_released_daemon(fleet):
    with running(fleet, program=os.environ["RELEASED"]) as actor:
        lines = []
        for name in "first", "second":
            lines.append(f"Action=track-file {fleet.track}-{name}-%n")
            write(fleet, *lines)
            check("apply", apply(fleet, fleet.file), (0, [f"+ hb-act [Cluster] {lines[-1]}"]))
            wait_for(name, lambda name=name: content(f"{fleet.track}-{name}-n5") == "0")
        write(fleet, "Action=tcp-abort")
        check("another namespace", fleet.nodes[1].hbctl("apply", fleet.file), (0, ""))
        time.sleep(1)
        check("reloaded", actor.says("tcp-abort"), False)


def test_the_status_is_never_stale(fleet):
    with running(fleet) as actor:
        with open(fleet.file, "a", encoding="ascii") as file:
            file.write("Actoin=tcp-abort\n")
        actor.process.send_signal(signal.SIGHUP)
        wait_for("the refusal", lambda: "unknown setting 'Actoin'" in status(fleet)["refused"])
        write(fleet)
        check("apply", (apply(fleet, fleet.file), status(fleet)["refused"]), ((0, []), ""))
        os.remove(*glob.glob("/run/hb/daemons/hb-act.*[0-9]"))
        wait_for("a new status", lambda: status(fleet))
        write(fleet, DryRun="yes")
        check("alive", apply(fleet, "--diff", fleet.file)[0], 3)
        actor.end(signal.SIGKILL)
        check("killed", apply(fleet, "--diff", fleet.file), (0, []))


def test_a_death_is_in_the_journal_of_hb(fleet):
    def logged():
        return subprocess.run(("journalctl", "--unit", "hb"), capture_output=True, text=True,
                              check=False).stdout

    with open("/etc/machine-id", "w", encoding="ascii") as file:
        file.write(32 * "1" + "\n")
    # journald asks for the cgroup of each sender.
    subprocess.run(("mount", "-t", "cgroup2", "none", "/sys/fs/cgroup"), check=False)
    with subprocess.Popen(("/usr/lib/systemd/systemd-journald",),
                          stderr=subprocess.DEVNULL) as journald:
        try:
            wait_for("journald", lambda: os.path.exists(JOURNAL))
            with running(fleet, "Action=tcp-abort"), fleet.nodes[1].silent():
                wait_for("the action", lambda: "tcp-abort: done because n2 is down" in logged())
                assert "n2 up -> down reason timeout" in logged()
        finally:
            journald.kill()
            shutil.rmtree("/run/systemd")


def test_trials(fleet):
    """apply names each action that cannot work. The fault ends without a command."""
    os.makedirs("/var/tmp/locked", exist_ok=True)
    run("mount", "-t", "tmpfs", "-o", "ro", "none", "/var/tmp/locked")
    nft(fleet, "flush ruleset; table ip t { set ports { type inet_service; }; }")
    wrong = {"nftables ip t dead": "the set ip t dead is missing",
             "nftables ip t ports": "needs a set of the type ipv4_addr",
             "track-file /var/tmp/locked/%n": "may write only below /run",
             f"track-file {fleet.track}.d/%n": "No such file or directory"}
    with running(fleet):
        write(fleet, "Action=tcp-abort", *(f"Action={action}" for action in wrong))
        said = apply(fleet, fleet.file)[1]
        check("faults", [action for _, action, _ in faults(fleet)], list(wrong))
        for action, why in wrong.items():
            assert any(f"'{action}' does not work" in line and why in line for line in said), said
        nft(fleet, "add set ip t dead { type ipv4_addr; }")
        os.mkdir(f"{fleet.track}.d")
        wait_for("two faults", lambda: len(faults(fleet)) == 2)
        nft(fleet, "delete set ip t dead")
        wait_for("three faults", lambda: len(faults(fleet)) == 3)
    run("umount", "/var/tmp/locked")


def test_tcp_abort_is_tried(fleet):
    write(fleet, "Action=tcp-abort")
    with subprocess.Popen(("ip", "netns", "exec", fleet.nodes[0].space, "setpriv",
                           "--bounding-set=-net_admin", ACT, fleet.file),
                          stderr=subprocess.DEVNULL) as process:
        try:
            wait_for("a fault", lambda: faults(fleet) ==
                     [("unfit", "tcp-abort", "sock_diag: Operation not permitted")])
        finally:
            process.kill()


def test_erased_actions_are_repeated(fleet):
    rules = "flush ruleset; table ip t { set dead { type ipv4_addr; }; }"
    nft(fleet, rules)
    with running(fleet, "Action=nftables ip t dead",
                 f"Action=track-file {fleet.track}-%n") as actor:
        with fleet.nodes[1].silent():
            actor.wait("-%n: done because")
            nft(fleet, rules)
            run("sh", "-c", f"echo 0 > {fleet.track}-n2")
            for action in "t dead", "-%n":
                actor.wait(f"{action}: done again because n2 is still down")
            check("effects", (dead_set(fleet.nodes[0], "ip", "t"), content(f"{fleet.track}-n2")),
                  (["10.0.0.2"], "1"))
        actor.wait("t dead: undone because n2 is up")
    check("undone", sum("undone" in line for line in actor.lines), 2)


def test_neighbours_in_a_set_that_merges(fleet):
    """10.0.0.1 and 10.0.0.9 are entries of the operator."""
    def elements(want):
        wait_for(want, lambda: dead_set(fleet.nodes[0], "ip", "t") == [*want, "10.0.0.9"])

    nft(fleet, "flush ruleset; table ip t { set dead { type ipv4_addr; flags interval; "
        "auto-merge; elements = { 10.0.0.1, 10.0.0.9 }; }; }")
    with running(fleet, "Action=nftables ip t dead") as actor:
        with fleet.nodes[2].silent():
            elements(["10.0.0.1", "10.0.0.3"])
            with fleet.nodes[1].silent():
                elements([{"range": ["10.0.0.1", "10.0.0.3"]}])
            actor.wait("undone because n2 is up")
            elements(["10.0.0.1", "10.0.0.3"])
        elements(["10.0.0.1"])
        check("repairs", (actor.says("failed"), actor.says("again")), (False, False))


def test_a_wider_element_is_no_undo(fleet):
    nft(fleet, "flush ruleset; table ip t { set dead { type ipv4_addr; flags interval; }; }")
    with running(fleet, "Action=nftables ip t dead") as actor:
        with fleet.nodes[1].silent():
            actor.wait(": done because n2")
            nft(fleet, "flush set ip t dead; add element ip t dead { 10.0.0.2/31 }")
        actor.wait("for n2 failed: the set still covers 10.0.0.2")
        wait_for("the fault", lambda: [kind for kind, *_ in faults(fleet)] == ["failed"])
        nft(fleet, "flush set ip t dead")
        wait_for("its end", lambda: not faults(fleet))
        check("undone", actor.says("undone"), False)


def await_fault(fleet, text):
    wait_for(text, lambda: any(text in why for *_, why in faults(fleet) or ()))


def test_a_table_without_effect(fleet):
    """firewalld owns its table, which ends here with the program."""
    rules = "table ip t { flags %s; set dead { type ipv4_addr; }; }\n"
    nft(fleet, "flush ruleset; " + rules % "dormant")
    with running(fleet, "Action=nftables ip t dead"):
        await_fault(fleet, "the table t is dormant")
        nft(fleet, "flush ruleset")
        with subprocess.Popen(("ip", "netns", "exec", fleet.nodes[0].space, "nft", "-i"), text=True,
                              stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as owner:
            print(rules % "owner", file=owner.stdin, flush=True)
            await_fault(fleet, "another program owns the table t")


def test_saved_rules_block_a_living_node(fleet):
    """They were saved while n2 was dead."""
    rules = "flush ruleset; table ip t { set dead { type ipv4_addr; %s }; }"
    nft(fleet, rules % "")
    with running(fleet, "Action=nftables ip t dead"):
        wait_for("the trials", lambda: faults(fleet) == [])
        nft(fleet, rules % "elements = { 10.0.0.2 };")
        await_fault(fleet, "the set covers 10.0.0.2")
        apply(fleet, fleet.file)
        wait_for("no fault", lambda: faults(fleet) == [])
        check("the set", dead_set(fleet.nodes[0], "ip", "t"), [])


def twin_is_spared(fleet, vrf):
    """Another machine has the address of n2, behind eth1."""
    here, dead = fleet.nodes[:2]
    twin = Node("twin")
    here.ip(f"link add eth1 up type veth peer name eth0 netns {twin.space}")
    if vrf:
        here.ip("link add red up type vrf table 9")
        here.ip("link set eth1 master red")
    here.ip("addr add 10.0.0.101/8 dev eth1")
    twin.ip("addr add 10.0.0.2/24 dev eth0")
    twin.ip("link set eth0 up")
    with contextlib.ExitStack() as stack:
        stack.callback(twin.close)
        stack.callback(here.ip, "link del eth1")
        if vrf:
            stack.callback(here.ip, "link del red")
        socks = []
        for node, dev in (dead, b"" if vrf else b"eth0"), (twin, b"red" if vrf else b"eth1"):
            enter(f"/run/netns/{node.space}")
            stack.enter_context(socket.create_server(("10.0.0.2", 80)))
            enter(f"/run/netns/{here.space}")
            socks.append(stack.enter_context(socket.socket()))
            socks[-1].setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, dev)
            socks[-1].connect(("10.0.0.2", 80))
        enter("/proc/1/ns/net")
        actor = stack.enter_context(running(fleet, "Action=tcp-abort"))
        if not vrf:
            run("sed", "-i", "s/=10.0.0.2$/&%eth0/", fleet.file)
        before = status(fleet)["reading"]
        actor.process.send_signal(signal.SIGHUP)
        wait_for("the reload", lambda: status(fleet)["reading"] != before)
        with dead.silent():
            actor.wait("tcp-abort: done")
        check("aborted", [bool(sock.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR))
                          for sock in socks], [True, False])


def test_the_same_address_on_another_link(fleet):
    twin_is_spared(fleet, False)


def test_the_same_address_in_another_vrf(fleet):
    twin_is_spared(fleet, True)


def test_members_without_a_section(fleet):
    """The test plays hb-ring. n2 is a peer, and the far nodes are none."""
    def listed(age=0, **changes):
        now = time.monotonic_ns()
        members.update({name: f"{text} {now - age}" for name, text in changes.items()})
        with open("/run/members.new", "w", encoding="ascii") as file:
            file.write(f"self n1 {now}\n" +
                       "".join(f"{name} {text} 1\n" for name, text in members.items()))
        os.rename("/run/members.new", "/run/members")

    def blocked(*want):
        wait_for(want, lambda: dead_set(fleet.nodes[0], "ip", "t") == list(want) and is_idle())

    def start():
        return Actor(fleet, ready=False, HB_MEMBERS="/run/members")

    members = {}
    wait_for("all are up", fleet.is_up)
    shutil.rmtree("/run/hb", ignore_errors=True)
    nft(fleet, "flush ruleset; table ip t { set dead { type ipv4_addr; }; }")
    with open(fleet.file, "w", encoding="ascii") as file:
        file.write(f"[Cluster]\nKey={fleet.keys[0]}\nWatch=ring 8\nMembers=serf\nActionLimit=2\n"
                   "Action=nftables ip t dead\n")
    listed(**{f"n{i}": f"10.0.0.{i} up" for i in range(1, 6)},
           **{f"far{i}": f"10.1.0.{i} up" for i in range(1, 5)})
    actor = start()
    try:
        wait_for("the peers", lambda: os.path.exists("/run/hb/alive/n5"))
        with fleet.nodes[1].silent():
            blocked("10.0.0.2")
        listed(far1="10.1.0.1 down", far2="10.1.0.2 suspect", far3="10.1.0.3 left")
        blocked("10.1.0.1")
        actor.end(signal.SIGKILL)
        listed(far1="10.1.0.1 up")
        actor = start()
        blocked()
        listed(far1="10.1.0.1 down")
        blocked("10.1.0.1")
        listed(10 ** 9, far1="10.1.0.11 up")     # It was back before hb-act read of its death.
        blocked()
        listed(far1="10.1.0.11 down")
        blocked("10.1.0.11")
        listed(heir="10.1.0.11 up")
        blocked()
        listed(far2="10.1.0.2 down", far3="10.1.0.3 down", far4="10.1.0.4 down")
        actor.wait("no actions for far4: 4 nodes died within a minute")
        blocked()
    finally:
        actor.end()


def main():
    Node.load()
    with tempfile.TemporaryDirectory() as folder:
        fleet = Fleet(folder)
        fleet.track = "/run/track"

        def prepare(_a, _b):
            for _ in range(5):
                fleet.join()
            write(fleet)
            fleet.roll_out(fleet.keys[:1])

        return fleet.run_tests(prepare, globals())


if __name__ == "__main__":
    sys.exit(main())
