#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# "Who is dead?" has one answer: by default, a peer that stays in init or left becomes down.
# n1 is the monitor. This file also runs the recipes of the guide for subscribers.

import contextlib
import os
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import pages
import subnet
from nodes import HBCTL, HELPERS, check, wait_for
from subnet import batch, says

S = 10 ** 9
WITHIN = 5


def does(node, words):
    code, said = node.hbctl(*words.split())
    check(f"{words}: {said}", code, 0)


def write(net, *lines):
    nodes = [f"[Node {node.name}]\nAddress=10.0.0.{node.number}\nWatch=n1" for node in net.nodes]
    Path(net.file).write_text("\n".join(
        ["[Cluster]", f"Key={net.settings['Key']}", *lines, *nodes, ""]), encoding="ascii")


def start(net, *nodes, lines=(f"ReturnWithin={WITHIN}s",)):
    """The monitor, and these workers"""
    write(net, *lines)
    net.apply(net.nodes[0], *nodes)
    for node in nodes:
        becomes(net.nodes[0], node.name, "up")
    return net.nodes[0]


def becomes(node, name, state):
    wait_for(f"{name} {state}", lambda: node.peer(name)["state"] == state)


def changes(node, name):
    return [event for event in node.events() if event["type"] == "state" and event["peer"] == name]


def story(node, name):
    return [f"{event['from']}>{event['to']} {event['reason']}" for event in changes(node, name)[1:]]


def check_wait(node, name, seconds):
    """Between its last two changes"""
    before, last = changes(node, name)[-2:]
    waited = (last["monotonic-ns"] - before["monotonic-ns"]) / S
    assert waited >= seconds, f"{name} is down after {waited} s, and not after {seconds} s"
    subnet.check_within(f"the report of {name}", 1000 * waited, 1000 * seconds + 10)


def test_the_setting_can_be_off(net):
    off = f"ReturnWithin={WITHIN}s", "ReportAbsent=no"
    monitor = start(net, net.nodes[1], lines=off)
    does(net.nodes[1], "leave shutdown")
    time.sleep(3 * WITHIN)
    check("the states", [peer["state"] for peer in monitor.peers()], ["left", "init"])
    says(monitor, "config", 0, "ReportAbsent=no")
    write(net, f"ReturnWithin={WITHIN}s")
    says(monitor, f"apply {net.file}", 0, "report-absent no -> yes")
    for name in "n2", "n3":
        becomes(monitor, name, "down")
    check("the default in the file", "ReportAbsent" in monitor.hbctl("config")[1], False)
    write(net, *off)
    says(monitor, f"apply {net.file}", 0, "report-absent yes -> no")
    check("a verdict stays", monitor.peer("n3")["state"], "down")
    for words in "node del", "node set name n1", "peer add x 10.0.0.9 auth none return-within 1s":
        does(monitor, words)
    becomes(monitor, "x", "down")


def test_a_peer_that_never_starts(net):
    monitor = start(net)
    becomes(monitor, "n2", "down")
    check_wait(monitor, "n2", WITHIN)
    peer = monitor.peer("n2")
    check("the peer", [peer[key] for key in ("reason", "earlier-state", "downs")],
          ["absent", "init", 1])
    check("the ages", peer["earlier-since-ns"] - peer["since-ns"] >= WITHIN * S, True)
    says(monitor, "check", 2, "n2 down (absent)")
    net.apply(net.nodes[1])
    becomes(monitor, "n2", "up")
    does(monitor, "peer del n3")
    check("a late start", story(monitor, "n2"), ["init>down absent", "down>up none"])
    check("a removal", story(monitor, "n3"), ["init>down absent", "down>admin-down removed"])
    check("the earlier state", "earlier-state" in monitor.peer("n2"), False)


def test_each_goodbye(net):
    worker = net.nodes[1]
    monitor = start(net, worker)
    for words, reason, last in (("leave", "leave", "absent"), ("peer del n1", "goodbye", "absent"),
                                ("leave shutdown", "shutdown", "absent"),
                                ("peer disable n1", "admin", "absent"),
                                ("leave reboot", "reboot", "overdue")):
        does(worker, words)
        becomes(monitor, "n2", "down")
        check(words, story(monitor, "n2")[-2:], [f"up>left {reason}", f"left>down {last}"])
        check_wait(monitor, "n2", WITHIN)
        check("its earlier reason", monitor.peer("n2").get("earlier-reason", "reboot"), reason)
        net.apply(worker)
        becomes(monitor, "n2", "up")


def test_a_longer_time_for_a_device_still_ends(net):
    monitor = start(net, net.nodes[1], lines=("ReturnWithin=2s", "DeviceReturn=6s"))
    net.nodes[1].ip("link set eth0 down")
    wait_for("the end", lambda: monitor.peer("n2")["reason"] == "overdue")
    check("the events", story(monitor, "n2")[1:],
          ["up>left device", "left>down absent", "down>down overdue"])
    check("deaths", monitor.peer("n2")["downs"], 1)


def test_a_living_peer_gets_time_to_meet(net):
    """It misses the monitor's goodbye, so it still has the old session."""
    lines = "ReturnWithin=1ms", "Interval=1s", "Multiplier=3"
    monitor = start(net, net.nodes[1], lines=lines)
    with net.unplugged(monitor):
        does(monitor, "node del")
    start(net, lines=lines)
    time.sleep(10)
    check("the living", story(monitor, "n2")[-2:], ["admin-down>init added", "init>up none"])
    check_wait(monitor, "n3", 3 + 1 + 2)


def test_who_is_left_alone(net):
    monitor = start(net, net.nodes[1])
    does(monitor, "peer add router addr 10.0.0.50 protocol bfd return-within 1s")
    does(monitor, "peer add endless addr 10.0.0.51 return-within 0s")
    does(monitor, "peer disable n3")
    does(net.nodes[1], f"node maintenance for {3 * WITHIN}s")
    time.sleep(1)
    does(net.nodes[1], "leave shutdown")
    time.sleep(2 * WITHIN)
    check("the states", {peer["name"]: peer["state"] for peer in monitor.peers()},
          {"n2": "left", "n3": "admin-down", "router": "init", "endless": "init"})
    becomes(monitor, "n2", "down")
    does(monitor, "peer enable n3")
    becomes(monitor, "n3", "down")
    check_wait(monitor, "n3", WITHIN)


def test_observers_do_not_vote(net):
    """They would at once for an overdue peer. Their group comes before and after the report."""
    monitor, second, _ = net.nodes
    start(net, second)
    does(second, f"peer add n3 addr 10.0.0.3 return-within {WITHIN}s")
    for name in "before", "after":
        for node in monitor, second:
            node.do("group-new", {"name": name, "subject": "n3",
                                  "member": [{"name": f"n{i}"} for i in (1, 2, 3)]})
        for node in monitor, second:
            becomes(node, "n3", "down")
        time.sleep(5)
        check("the votes", {member.get("votes", 0) for member in monitor.ynl.dump("member-get", {})
                            if member["name"] == "n3"}, {0})
    check("verdicts", [event for event in monitor.events() if event["type"] == "confirmed"], [])


def blames(node, since):
    return {(event["peer"], event["reason"], event.get("blame")) for event in node.events(since)
            if event["type"] == "state" and event["to"] == "down"}


def test_own_cable_is_blamed(net):
    """Only if no path has a carrier, and also if the routes go with it"""
    monitor, worker, _ = net.nodes
    net.add_network()
    start(net, worker)
    for node, other in (monitor, worker), (worker, monitor):
        does(node, f"path add {other.name} addr 10.1.0.{other.number}")
    becomes(monitor, "n3", "down")
    for ignore, ports, blame in ((0, ("port1", "back2"), "unknown"),
                                 (0, ("port1", "back1"), "local"),
                                 (1, ("port1", "back1"), "local")):
        subnet.sysctl(monitor, "ipv4/conf/all/ignore_routes_with_linkdown", ignore)
        wait_for("both paths", lambda: {path["state"] for path in monitor.peer("n2")["path"]}
                 == {"up"})
        since = monitor.events()[-1]["seq"] + 1
        batch(net.switch, *(f"link set {port} down" for port in ports))
        becomes(monitor, "n2", "down")
        check(f"without {ports}", blames(monitor, since), {("n2", "timeout", blame)})
        batch(net.switch, *(f"link set {port} up" for port in ports))
    does(monitor, "peer disable n3")
    does(monitor, "peer enable n3")
    since = monitor.events()[-1]["seq"] + 1
    batch(net.switch, "link set port1 down")
    becomes(monitor, "n3", "down")
    check("an absent peer", blames(monitor, since), {("n3", "absent", "local")})


@contextlib.contextmanager
def running(node, script):
    """Yields a function that returns the lines of its output, and the process."""
    with tempfile.NamedTemporaryFile("r") as log, open(log.name, "ab") as output, \
            subprocess.Popen(("nsenter", f"--net=/run/netns/{node.space}", "bash", "-c", script),
                             stdout=output, stderr=output, start_new_session=True,
                             env={**os.environ, "PATH": f"{os.path.dirname(HBCTL)}:" +
                                  os.environ["PATH"]}) as process:
        try:
            yield lambda: Path(log.name).read_text(encoding="ascii").splitlines(), process
        finally:
            os.killpg(process.pid, signal.SIGKILL)


def test_the_guide(net):
    """Its setting reports an absent peer, and --exec can tell a restart from an outage."""
    setting, = pages.blocks("events", r"Who is dead\?")
    worker = net.nodes[1]
    monitor = start(net, worker, lines=setting.replace("2m", f"{WITHIN}s").split()[1:])
    by_exec = "hbctl monitor --exec 'echo $HB_PEER $HB_STATE $HB_INCARNATION $HB_BLAME'"
    with running(monitor, by_exec) as (lines, _):
        first = f"{worker.do('node-get')['incarnation']:#018x}"
        becomes(monitor, "n3", "down")
        wait_for("the snapshot", lambda: any(" sync " in line for line in lines()))
        batch(net.switch, "link set port1 down")
        becomes(monitor, "n2", "down")
        batch(net.switch, "link set port1 up")
        becomes(monitor, "n2", "up")
        with net.unplugged(worker):
            does(worker, "node del")
        net.apply(worker)
        second = f"{worker.do('node-get')['incarnation']:#018x}"
        wait_for("the commands", lambda: set(lines()) >=
                 {f"n2 down {first} local", f"n2 up {first}", f"n2 up {second}"})


def test_the_commands_of_a_flapping_peer_form_a_queue(net):
    """All events come while the first command runs."""
    monitor = start(net, *net.nodes[1:])
    script = "[ $HB_EVENT = state ] || exit; [ $HB_STATE = up ] || sleep 10; echo ran $HB_STATE"
    with running(monitor, f"exec hbctl monitor --exec '{script}'") as (lines, _):
        wait_for("the snapshot", lambda: any(" sync " in line for line in lines()))
        for _ in range(2):
            with net.unplugged(net.nodes[1]):
                becomes(monitor, "n2", "down")
            becomes(monitor, "n2", "up")
        time.sleep(25)
        check("the commands", [line[4:] for line in lines() if line.startswith("ran ")],
              2 * ["down", "up"])


def test_the_monitor_misses_its_node(net):
    says(net.client, "monitor --duration 1ms", 0, "this network namespace has no node")
    check("with a node", "no node" in start(net).hbctl("monitor", "--duration", "1ms")[1], False)


def test_the_example_survives_a_mass_death(net):
    """It stands still, so that its socket overflows."""
    monitor, count = net.nodes[0], 5000
    does(monitor, "node set name n1 report-absent no")
    for first in range(0, count, 500):
        monitor.do("change", {"peer-new": [
            {"name": f"w{i}", "path": [{"addr4": "192.0.2.1"}], "auth": "none",
             "interval-us": 60 * 10 ** 6, "multiplier": 1, "return-within-us": 1}
            for i in range(first, first + 500)]})
    with running(monitor, f"exec {HELPERS}/follow-netlink") as (lines, process):
        wait_for("its list", lambda: "end" in lines())
        process.send_signal(signal.SIGSTOP)
        time.sleep(123)
        does(monitor, "node set report-absent yes")
        becomes(monitor, f"w{count - 1}", "down")
        sockets = Path(f"/proc/{process.pid}/net/netlink")
        wait_for("an overflow", lambda: any(int(line.split()[8]) for line in
                                            sockets.read_text(encoding="ascii").splitlines()[1:]))
        process.send_signal(signal.SIGCONT)
        wait_for("all deaths", lambda: sum(line.endswith(" down") for line in lines()) == count)
        check("its starts", lines().count("begin"), 1)
        does(monitor, "peer del w0")
        wait_for("the removal", lambda: "w0 is admin-down, removed" in lines())


if __name__ == "__main__":
    sys.exit(subnet.main(globals()))
