#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# actions.py [DEATHS]: the time from the verdict that a node is dead until an action has its
# effect, with hb-act and with a shell script. Runs in a virtual machine with virtual time.
# Then the time until a database client notices that its server has died. HB_FILES names the
# programs of this machine that both need. YNL is the same as for the selftests.

import contextlib
import glob
import os
import signal
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../lib"))
from actor import Actor, acting  # noqa: E402
from fleet import Fleet                 # noqa: E402
from manager import Manager             # noqa: E402
from nodes import Node, run, wait_for     # noqa: E402
from outcomes import (HAPROXY, aborted, blocked,
                      now, proxied, tracked)  # noqa: E402
from servers import client, program  # noqa: E402

POSTGRES = max(glob.glob("/usr/lib/postgresql/*/bin"), default="")
DEATHS = int((sys.argv + [20])[1])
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
    values = sorted(values)
    print(f"# {how}, {name}: median {values[len(values) // 2]:.2f} ms, "
          f"maximum {values[-1]:.2f} ms", flush=True)


def measure(fleet, how):
    config = f"{fleet.folder}/haproxy.cfg"
    with open(config, "w", encoding="ascii") as file:
        file.write(HAPROXY.replace("SOCKET", fleet.haproxy))
    with program(fleet.nodes[0], "haproxy", "-db", "-f", config):
        wait_for("HAProxy", lambda: os.path.exists(fleet.haproxy))
        for node, (name, effect) in zip(fleet.nodes[1:], EFFECTS.items()):
            report(how, name, times(fleet, node, effect))


def test_hb_act(fleet):
    actor = Actor(fleet, ready=False)
    time.sleep(1)
    try:
        measure(fleet, "hb-act")
    finally:
        actor.end()


def test_script(fleet):
    run("rm", "-r", "/run/hb/alive")    # The next hb-act then resets the track file.
    run("touch", "/run/hb/dead/n5", "/run/hb/dead/empty")       # The targets ask for this.
    with subprocess.Popen(("ip", "netns", "exec", fleet.nodes[0].space, "bash", "-c",
                           SCRIPT.replace("TRACK", fleet.track).replace(
                               "SOCKET", fleet.haproxy)), start_new_session=True,
                          stdout=subprocess.DEVNULL) as script:
        time.sleep(1)
        try:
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
            manager.write("hb-down@.target.d/job.conf", "")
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
