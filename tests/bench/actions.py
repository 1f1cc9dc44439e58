#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# actions.py [DEATHS]: the time from the verdict that a node is dead until an action has its
# effect, with hb-act, with that of the last release (RELEASED), and with a shell script. Then the
# same next to many servers in HAProxy, the requests that HAProxy fails, and the time until a
# database client notices that its server has died. Runs in a virtual machine with virtual time.
# HB_FILES names the programs of this machine that it needs. YNL is the same as for the selftests.

import contextlib
import glob
import os
import select
import signal
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../lib"))
from actor import ACT, Actor, acting  # noqa: E402
from fleet import Fleet                 # noqa: E402
from manager import Manager             # noqa: E402
from nodes import Node, run, wait_for     # noqa: E402
from outcomes import (HAPROXY, aborted, blocked,
                      now, proxied, tracked)  # noqa: E402
from servers import client, program, request, status_of, web_server  # noqa: E402

POSTGRES = max(glob.glob("/usr/lib/postgresql/*/bin"), default="")
DEATHS = int((sys.argv + [20])[1])
# By how much a time may exceed that of the release, or that without other servers
ALLOWED = 1.2
OTHERS = [f"server s{number} 10.9.{number // 10}.{number % 10 + 1}:80 backup\n"
          for number in range(1000)]
CROWDS = {"none": "", "1,000 in the same backend": "".join(OTHERS),
          "1,000 in 100 other backends": "".join(
              f"backend b{number}\n" * (number % 10 == 0) + line
              for number, line in enumerate(OTHERS))}
WEB = """global
    stats socket SOCKET level admin
defaults
    mode http
    timeout connect 5s
    timeout client 50s
    timeout server 50s
    option redispatch 1
listen web
    bind 10.0.0.1:80
    server one 10.0.0.6:80 check
    server two 10.0.0.3:80 check
"""
REQUESTS, PER_SECOND = 600, 50
SCRIPT = """NAME=org.freedesktop.systemd1
MANAGER="$NAME /org/freedesktop/systemd1 $NAME.Manager"
hbctl --no-timestamp monitor | while read -r word peer rest; do
    case $word$peer in
    DOWNn2) ss -K dst 10.0.0.2 ;;
    DOWNn3) echo 1 > TRACK ;;
    DOWNn4) nft add element ip filter dead { 10.0.0.4 } ;;
    DOWNn5) busctl call $MANAGER StartUnit ss hb-down@n5.target replace ;;
    DOWNn6) echo "set server db/one state maint; shutdown sessions server db/one" |
        socat - SOCKET ;;
    UPn4) nft delete element ip filter dead { 10.0.0.4 } ;;
    UPn5) busctl call $MANAGER StopUnit ss hb-down@n5.target replace ;;
    UPn6) echo "set server db/one state ready" | socat - SOCKET ;;
    esac
done"""


@contextlib.contextmanager
def started(fleet):
    unit = "hb-down@n5.target"
    before = fleet.manager.active_ns(unit)

    def wait():
        time.sleep(0.3)     # A question would keep systemd busy while it starts the target.
        wait_for(unit, lambda: fleet.manager.active_ns(unit) > before)
        return fleet.manager.active_ns(unit)
    yield wait


EFFECTS = {"tcp-abort": aborted, "track-file": tracked, "nftables": blocked,
           "start of a target": started, "haproxy": proxied}


def times(fleet, dead, effect):
    """Milliseconds for each death"""
    here = fleet.nodes[0]
    for _ in range(DEATHS):
        since = here.ynl.dump("event-get", {})[0]["next"]
        with effect(fleet) as wait, dead.silent():
            done = wait()
        verdict = [event["monotonic-ns"] for event in here.events(since)
                   if event["type"] == "state" and event["to"] == "down"]
        yield (done - verdict[0]) / 1e6
        wait_for("up", lambda: here.peer(dead.name)["state"] == "up")
        time.sleep(0.3)


def report(how, name, values):
    """Returns the lower quartile, which the order of two processes on the CPU does not move."""
    values = sorted(values)
    print(f"# {how}, {name}: median {values[len(values) // 2]:.2f} ms, "
          f"maximum {values[-1]:.2f} ms", flush=True)
    return values[len(values) // 4]


@contextlib.contextmanager
def haproxy(fleet, text):
    config = f"{fleet.folder}/haproxy.cfg"
    with open(config, "w", encoding="ascii") as file:
        file.write(text.replace("SOCKET", fleet.haproxy))
    with program(fleet.nodes[0], "haproxy", "-db", "-f", config):
        wait_for("HAProxy", lambda: os.path.exists(fleet.haproxy))
        time.sleep(1)
        yield
    os.remove(fleet.haproxy)


@contextlib.contextmanager
def daemon(fleet, path):
    actor = Actor(fleet, ready=False, program=path)
    time.sleep(1)
    try:
        yield
    finally:
        actor.end()


def measure(fleet, how):
    return {name: report(how, name, times(fleet, node, effect))
            for node, (name, effect) in zip(fleet.nodes[1:], EFFECTS.items())}


def test_hb_act(fleet):
    found = []
    for how, path in ("release", os.environ["RELEASED"]), ("hb-act", ACT):
        with haproxy(fleet, HAPROXY), daemon(fleet, path):
            found.append(measure(fleet, how))
    released, present = found
    assert all(present[name] <= ALLOWED * released[name] for name in EFFECTS), found


def test_many_servers(fleet):
    found = {}
    for name, more in CROWDS.items():
        with haproxy(fleet, HAPROXY + more), daemon(fleet, ACT):
            found[name] = report("servers", name, times(fleet, fleet.nodes[5], proxied))
    assert max(found.values()) <= ALLOWED * found["none"], found


def test_servers_against_the_release(fleet):
    """The question for another usable server delays nothing, whatever the answer is."""
    texts = {name: HAPROXY + more for name, more in CROWDS.items()}
    texts["no other"] = HAPROXY.replace("backup", "disabled")
    found = {}
    for name, text in texts.items():
        for how, path in ("released", os.environ["RELEASED"]), ("present", ACT):
            with haproxy(fleet, text), daemon(fleet, path):
                found[name, how] = report(how, name, times(fleet, fleet.nodes[5], proxied))
    assert all(found[name, "present"] <= ALLOWED * found[name, "released"] for name in texts), found


def test_script(fleet):
    run("rm", "-r", "/run/hb/alive")    # The next hb-act then resets the track file.
    run("touch", "/run/hb/dead/n5", "/run/hb/dead/empty")       # The targets ask for this.
    with subprocess.Popen(("ip", "netns", "exec", fleet.nodes[0].space, "bash", "-c",
                           SCRIPT.replace("TRACK", fleet.track).replace(
                               "SOCKET", fleet.haproxy)), start_new_session=True,
                          stdout=subprocess.DEVNULL) as script:
        time.sleep(1)
        try:
            with haproxy(fleet, HAPROXY):
                measure(fleet, "script")
        finally:
            os.killpg(script.pid, signal.SIGTERM)


def test_systemd_alone(fleet):
    """A resident process starts an empty target."""
    unit, values = "hb-down@empty.target", []
    for _ in range(DEATHS):
        begin = now()
        fleet.manager.call(b"StartUnit", unit, "replace")
        wait_for(unit, lambda: fleet.manager.active_ns(unit) > begin)
        values.append((fleet.manager.active_ns(unit) - begin) / 1e6)
        fleet.manager.call(b"StopUnit", unit, "replace")
        time.sleep(0.1)
    report("systemd", "start of a target", values)


def answers(user):
    """The status and the seconds of each request, which come at a steady rate"""
    began, sent, waiting = time.monotonic(), 0, {}
    while waiting or sent < REQUESTS:
        pause = began + sent / PER_SECOND - time.monotonic() if sent < REQUESTS else None
        if pause is not None and pause <= 0:
            waiting[request(user)] = time.monotonic()
            sent += 1
            continue
        for sock in select.select(list(waiting), [], [], pause)[0]:
            yield status_of(sock), time.monotonic() - waiting.pop(sock)


def test_requests(fleet):
    """One of two servers falls silent, with hb's default times."""
    fleet.settings.update(Interval="100ms", Multiplier=10)
    fleet.roll_out(fleet.keys[:1])
    failed = {}
    with web_server(fleet.nodes[2], 3), web_server(fleet.nodes[5], 6):
        for how, path in ("alone", None), ("release", os.environ["RELEASED"]), ("hb-act", ACT):
            with haproxy(fleet, WEB), daemon(fleet, path) if path else contextlib.nullcontext():
                with fleet.nodes[5].silent():
                    statuses, seconds = zip(*answers(fleet.nodes[7]))
                wait_for("up", fleet.is_up)
                time.sleep(1)
            failed[how] = REQUESTS - statuses.count("200")
            print(f"# requests, {how}: {failed[how]} of {REQUESTS} fail, "
                  f"{sum(each > 1.5 for each in seconds)} are slow, "
                  f"the slowest takes {max(seconds):.1f} s", flush=True)
    assert failed["hb-act"] <= failed["alone"], failed


@contextlib.contextmanager
def database(fleet):
    """PostgreSQL on n7. It refuses to run as root. 15 minutes need slower heartbeats."""
    fleet.settings.update(Interval="200ms", Multiplier=5)
    fleet.roll_out(fleet.keys[:1])
    folder = "/run/database"
    with open("/etc/passwd", "a", encoding="ascii") as file:
        file.write("postgres:x:1000:1000::/:/bin/sh\n")
    os.mkdir(folder)
    os.chown(folder, 1000, 1000)
    user = ("setpriv", "--reuid=1000", "--regid=1000", "--clear-groups")
    subprocess.run((*user, f"{POSTGRES}/initdb", "--auth=trust", "--no-locale", "--no-sync",
                    folder), check=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    with open(f"{folder}/pg_hba.conf", "a", encoding="ascii") as file:
        file.write("host all all all trust\n")
    with program(fleet.nodes[6], *user, f"{POSTGRES}/postgres", "-D", folder, "-h", "10.0.0.7",
                 "-k", ""), client(fleet.nodes[0]) as sock:
        wait_for("PostgreSQL", lambda: not sock.connect_ex(("10.0.0.7", 5432)))
        yield


def seconds_to_notice(fleet):
    """A client asks the database every second. Then the machine of the database dies."""
    command = ("ip", "netns", "exec", fleet.nodes[0].space, f"{POSTGRES}/psql", "--no-psqlrc",
               "-h", "10.0.0.7", "postgres", "postgres")
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as psql:
        psql.stdin.write(b"select 1 \\watch 1\n")
        psql.stdin.flush()
        psql.stdout.readline()
        with fleet.nodes[6].silent():
            began = now()
            psql.wait()
            return (now() - began) / 1e9


def test_database(fleet):
    with database(fleet):
        print(f"# psql notices without hb-act: after {seconds_to_notice(fleet):.1f} s")
        wait_for("up", fleet.is_up)
        with acting(fleet):
            print(f"# psql notices with tcp-abort: after {seconds_to_notice(fleet):.1f} s")


def main():
    Node.load()
    manager = Manager()
    with tempfile.TemporaryDirectory() as folder:
        fleet = Fleet(folder)
        fleet.manager, fleet.folder, fleet.track = manager, folder, f"{folder}/track"
        fleet.haproxy = f"{folder}/haproxy"

        def prepare(_a, _b):
            # A target for the other nodes would let systemd compete with their actions.
            manager.write("hb-down@n5.target.d/job.conf", "")
            for _ in range(8):
                fleet.join()
            run("ip", "netns", "exec", fleet.nodes[0].space, "nft",
                "add table ip filter; add set ip filter dead { type ipv4_addr; }")
            fleet.settings.update(Interval="20ms", Multiplier=3, ActionLimit=1000)
            fleet.of_node = {node.name: ["Watch=n1"] for node in fleet.nodes[1:]}
            for name, action in (("n2", "tcp-abort"), ("n3", f"track-file {fleet.track}"),
                                 ("n4", "nftables ip filter dead"),
                                 ("n6", f"haproxy {fleet.haproxy}"), ("n7", "tcp-abort")):
                fleet.of_node[name].append(f"Action={action}")
            fleet.roll_out(fleet.keys[:1])
            # Nothing delays the look at the clock, and other programs run as usual.
            os.sched_setscheduler(0, os.SCHED_FIFO | os.SCHED_RESET_ON_FORK, os.sched_param(1))

        return fleet.run_tests(prepare, globals())


if __name__ == "__main__":
    sys.exit(main())
