#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Routers from the operator's side: commands, the cluster file, advice, actions and the units. The
# node y plays the router of x, because two nodes can speak BFD to each other.

import contextlib
import functools
import json
import os
import re
import socket
import subprocess
import sys
import tempfile
import time
import types
from pathlib import Path

from actor import Actor
from manager import JOBS, Manager
from nodes import HBCTL, ROOT, Node, check, enter, kernel_lacks, main, plug, run, wait_for

FOLDER = Path(tempfile.mkdtemp())
FILE = FOLDER / "hb.conf"
ROUTER = "[Router r]\nAddress=10.0.0.2\n"
CLUSTER = f"[Cluster]\nKey={FOLDER}/key\n"
NODES = "[Node x]\nAddress=10.0.0.1\n[Node y]\nAddress=10.0.0.2\n"


def fresh(test):
    """The test gets two nodes that have no name yet."""
    @functools.wraps(test)
    def wrapper(*_):
        with contextlib.closing(Node("x")) as x, contextlib.closing(Node("y")) as y:
            plug(x, y)
            test(x, y)
    return wrapper


def does(node, command, code=0):
    got, said = node.hbctl(*command.split())
    check(f"hbctl {command}: {said}", got, code)
    return said


def secret(name, text):
    (FOLDER / name).write_text(text + "\n")
    (FOLDER / name).chmod(0o600)
    return FOLDER / name


def apply(node, text, words="", code=0):
    FILE.write_text(text)
    return does(node, f"apply {FILE} {words}", code)


def becomes(node, name, state, reason=None):
    def is_so():
        peer = node.peer(name)
        return peer["state"] == state and reason in (None, peer["reason"])
    wait_for(f"{name} {state} at {node.name}", is_so)


def meet(x, y):
    becomes(x, "r", "up")
    becomes(y, "r", "up")


def hears(node, name="r"):
    """Wait for two more packets, of which the second has left after this call began."""
    count = node.path(name)["rx-beats"]
    wait_for("packets", lambda: node.path(name)["rx-beats"] > count + 1)


@fresh
def test_commands_and_config(x, y):
    does(x, "peer add r addr 10.0.0.2%eth0 protocol bfd")
    does(y, "peer add r addr 10.0.0.1 protocol bfd passive")
    meet(x, y)
    does(x, "check")
    assert "no service 'dns'" in does(x, "peer set r service dns", 6)
    does(x, "peer set r interval 50ms rx-interval 70ms multiplier 9 min-ttl 254 c-bit no")
    check("the difference", apply(x, does(x, "config"), "--diff"), "")
    does(x, "peer set r withdraw")
    becomes(y, "r", "down", "remote-down")
    check("the changes", apply(x, does(x, "config")), "")
    assert "withdraw no" in does(x, "peer show")
    assert "keeps the session down, and says path-down" in does(y, "peer show")


@fresh
def test_keys_change_without_a_flap(x, y):
    old, new = secret("old", "sesame"), secret("new", "twenty bytes of text")
    same = secret("hex", "hex:" + b"twenty bytes of text".hex())
    head = ROUTER + "Auth=meticulous-sha1\n"
    apply(x, f"{head}Key=1:{old}")
    does(y, f"peer add r addr 10.0.0.1 protocol bfd bfd-auth meticulous-sha1 bfd-key {old}")
    meet(x, y)
    for ids in (1, 2), (2, 1), (2,):
        text = head + "".join(f"Key={i}:{old if i == 1 else new}\n" for i in ids)
        assert "~ peer r" in apply(x, text)
        check("the difference", apply(x, text, "--diff"), "")
        does(y, "peer set r" + "".join(f" bfd-key {i}:{old if i == 1 else same}" for i in ids))
        hears(x)
        hears(y)
        check("the key that signs", x.peer("r")["bfd-key-send"], ids[0])
    for node in x, y:
        check("downs and ups", (node.peer("r")["downs"], node.peer("r")["ups"]), (0, 1))
    secret("new", "another")
    check("a new secret under its old id", apply(x, text, "--diff", 3), "~ peer r keys\n")


@fresh
def test_the_file_changes_a_protocol(x, y):
    apply(y, CLUSTER + NODES)
    does(y, "peer add r addr 10.0.0.1 protocol bfd owner me")
    group = "[Node z]\nAddress=10.0.0.3\n[Group g]\n"
    router = NODES.replace("Node y", "Router y")
    for text, protocol in (router, "bfd"), (NODES, "native"), (router, "bfd"):
        apply(x, CLUSTER + text + group)
        becomes(x, "y", "up")
        check("the protocol", x.peer("y")["protocol"], protocol)
        check("the difference", apply(x, CLUSTER + text + group, "--diff"), "")


@fresh
def test_the_file_takes_a_session_only_from_frr(x, _):
    does(x, "peer add other addr 10.0.0.2%eth0 protocol bfd owner me")
    assert "belongs to me" in apply(x, ROUTER, code=1)
    does(x, "peer set other owner frr")
    x.ip("link add red type vrf table 10")
    does(x, "peer add apart addr 10.0.0.2%red protocol bfd owner frr")
    check("the changes", apply(x, ROUTER), "- peer other\n+ peer r protocol bfd addr 10.0.0.2\n")


@fresh
def test_a_port_is_taken(x, _):
    enter(f"/run/netns/{x.space}")
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as rival:
        enter("/proc/1/ns/net")
        rival.bind(("", 3784))
        for said in (does(x, "peer add r addr 10.0.0.2 protocol bfd", 1),
                     apply(x, ROUTER, code=1), apply(x, ROUTER, "--diff", 1)):
            assert "3784" in said and "FRR, BIRD" in said, said
        apply(x, ROUTER + "Multihop=yes")


def advice_test(mine, its, *causes, prepare=None):
    """x has the first words, and y the second ones, or no peer."""
    @fresh
    def test(x, y):
        files = {"one": secret("one", "one"), "two": secret("two", "two")}
        if prepare:
            prepare(x, y)
        does(x, "peer add r protocol bfd " + mine.format(**files))
        if its:
            does(y, "peer add r protocol bfd addr 10.0.0.1 " + its.format(**files))
        try:
            wait_for("the advice", lambda: causes[0] in does(x, "peer show"))
        except AssertionError:
            raise AssertionError(does(x, "-d peer show")) from None
        said = does(x, "doctor", 3)
        assert all(cause in said for cause in causes) and "7694" not in said, said
    return test


def drop(node, hook):
    run("ip", "netns", "exec", node.space, "nft",
        f"add table inet t; add chain inet t c {{ type filter hook {hook} priority 0; }}; "
        "add rule inet t c udp dport { 3784, 4784 } drop")


def gateway(x, _):
    x.ip("route add default via 10.0.0.2")
    x.ip("-6 route add default via fd00::2")


def lower_ttl(_, y):
    run("ip", "netns", "exec", y.space, "nft",
        "add table ip t; add chain ip t c { type filter hook output priority 0; }; "
        "add rule ip t c udp dport 3784 ip ttl set 254")


def firewall_in(*nodes):
    """If the kernel does not tell the module, doctor still finds the cause."""
    if kernel_lacks("drop-reasons"):
        test = probe_test(TO + "multihop", BACK + "multihop", "firewall-in", "Open UDP port 4784",
                          lambda x: drop(x, "input"))
    else:
        test = advice_test(TO + "multihop", "multihop", "open UDP port 4784",
                           prepare=lambda x, _: drop(x, "input"))
    test(*nodes)


TO = "addr 10.0.0.2 "
SHA1 = "bfd-auth keyed-sha1 bfd-key "
ADVICE = {
    "closed": advice_test(TO + "multihop", "", "port 4784; switch on multihop BFD"),
    "gateway": advice_test("addr 192.0.2.1", "", "behind a gateway", prepare=gateway),
    "gateway_6": advice_test("addr 2001:db8::1", "", "behind a gateway", prepare=gateway),
    "gateway_device": advice_test("addr 192.0.2.1%eth0", "", "behind a gateway", prepare=gateway),
    "no_device": advice_test("addr 10.0.0.2%eth9 wait-dev", "", "the device eth9 is missing"),
    "no_route": advice_test("addr 192.0.2.1", "", "has no route"),
    "ttl": advice_test(TO, " ", "TTL below 255", prepare=lower_ttl),
    "secret": advice_test(TO + SHA1 + "{one}", SHA1 + "{two}", "another secret"),
    "key_id": advice_test(TO + SHA1 + "{one}", SHA1 + "2:{one}", "key id"),
    "type": advice_test(TO + SHA1 + "{one}", "bfd-auth simple bfd-key {one}", "another type"),
    "unsigned": advice_test(TO + SHA1 + "{one}", " ", "sends without authentication"),
    "signed": advice_test(TO, SHA1 + "{one}", "the router authenticates"),
    "passive": advice_test(TO + "passive", "passive", "is passive"),
    "unheard": advice_test(TO, " ", "does not hear this node; see whether it expects 10.0.0.1",
                           prepare=lambda _, y: drop(y, "input")),
    "silence": advice_test(TO, "passive", "BFD session for 10.0.0.1",
                           prepare=lambda _, y: drop(y, "input")),
    "firewall": advice_test(TO, " ", "send to UDP port 3784",
                            prepare=lambda x, _: drop(x, "output")),
    "firewall_in": firewall_in,
    # The kernel learns this only if another peer keeps the other port open.
    "hops": advice_test(TO, "multihop", "sends multihop BFD", prepare=lambda x, y: (
        does(x, "peer add far addr fd00::2 protocol bfd multihop"),
        does(y, "peer add near addr fd00::1 protocol bfd"))),
}
tests_of_advice = {f"advice_{name}": test for name, test in ADVICE.items()}


def probe_test(mine, its, cause, text, prepare, healthy=None):
    """The module cannot tell why the router is silent, but doctor sees its packets."""
    @fresh
    def test(x, y):
        # Like BIRD, y has both ports open, so that it sends no ICMP error.
        for hops in "yes", "no":
            does(y, f"peer add idle-{hops} protocol bfd addr 10.0.0.9 passive multihop {hops}")
        prepare(x)
        does(y, "peer add r protocol bfd " + its)
        if healthy:
            becomes(x, healthy, "up")
        does(x, "peer add r protocol bfd " + mine)
        assert "no answer yet" in (said := does(x, "peer show")), said
        found = [item for item in json.loads(does(x, "-j doctor", 3)) if "cause" in item]
        check(f"the causes in {found}", [item["cause"] for item in found], [cause])
        assert text in str(found), found
    return test


def blackhole(x):
    """A drop outside of netfilter. It spares the neighbour discovery."""
    for family in "-4", "-6":
        for rule in ("add pref 9 lookup local", "del pref 0",
                     "add pref 5 iif eth0 ipproto 17 blackhole"):
            x.ip(f"{family} rule {rule}")


def other_link(x):
    x.ip("link add eth1 up type dummy")
    x.ip("addr add 10.5.0.1/24 dev eth1")
    x.ip("addr add fd00:5::1/64 dev eth1 nodad")


def other_session(x):
    """The packets of y belong to this one."""
    other_link(x)
    does(x, "peer add good protocol bfd addr 10.0.0.2%eth0")


BACK, TO_6, BACK_6 = "addr 10.0.0.1 ", "addr fd00::2 ", "addr fd00::1 "
PROBES = {
    "drop": probe_test(TO, BACK, "firewall-in", "Open UDP port 3784", blackhole),
    "drop_multihop_6": probe_test(TO_6 + "multihop", BACK_6 + "multihop", "firewall-in",
                                  "Open UDP port 4784", blackhole),
    "multihop_here": probe_test(TO + "multihop", BACK, "hops", "sends single-hop BFD", other_link),
    "multihop_there_6": probe_test(TO_6, BACK_6 + "multihop", "hops", "sends multihop BFD",
                                   other_link),
    "device": probe_test("addr 10.0.0.2%eth1", BACK, "other-device", "arrive on eth0", other_link),
    "other_session": probe_test(TO + "multihop", BACK, "silence", "a multihop BFD session",
                                other_session, healthy="good"),
}
tests_of_probes = {f"probe_{name}": test for name, test in PROBES.items()}


@fresh
def test_a_local_address_is_missing(x, _):
    assert "LocalAddress" not in apply(x, ROUTER + "LocalAddress=10.0.0.1", "--check")
    said = apply(x, ROUTER + "LocalAddress=10.0.0.8", "--check")
    assert "hb.conf:3" in said and "LocalAddress 10.0.0.8, but this machine does not" in said, said
    apply(x, ROUTER)
    assert "the BFD sessions at its routers" in (said := does(x, "")), said


@fresh
def test_the_source_is_the_address_of_the_node(x, y):
    """Only on request. A passive router does not tell which source it expects."""
    x.ip("addr add 10.0.0.5/24 dev eth0")
    text = f"{CLUSTER}Source=address\n[Node x]\nAddress=10.0.0.5\n{ROUTER}"
    apply(x, text)
    check("source", x.path("r")["source4"], "10.0.0.1")
    does(y, "peer add r addr 10.0.0.5 protocol bfd passive")
    apply(x, text + "Source=address")
    meet(x, y)
    check("the difference", apply(x, text + "Source=address", "--diff"), "")
    apply(x, text.replace("Source=address", "Source=routing") + "Source=address")
    check("local address, whatever [Cluster] says", x.path("r").get("local4"), "10.0.0.5")


@fresh
def test_actions(x, y):
    def tracks():
        return {path.name: path.read_text().strip() for path in (FOLDER / "track").iterdir()}

    def become(**dead):
        wait_for(f"{dead}", lambda: tracks() == dead)

    (FOLDER / "track").mkdir()
    apply(y, CLUSTER + NODES)
    does(y, "peer add r addr 10.0.0.1 protocol bfd")
    apply(x, f"{CLUSTER}Action=track-file {FOLDER}/track/node_%n\n{NODES}[Service dns]\n"
             f"{ROUTER}Service=dns\nAction=track-file {FOLDER}/track/%n\n")
    does(x, "service set dns state up")
    actor = Actor(types.SimpleNamespace(nodes=[x], file=FILE), ready=False)
    try:
        become(node_y="0", r="0")
        does(x, "service set dns state exited")
        becomes(y, "r", "down", "remote-down")
        actor.wait("r up -> admin-down reason withdrawn")
        does(x, "service set dns state up")
        meet(x, y)
        does(y, "peer disable r")
        actor.wait("r up -> left")
        does(y, "peer enable r")
        meet(x, y)
        check("actions for a router that lives", actor.says("because r is down"), False)
        does(y, "peer set r withdraw")
        become(node_y="0", r="1")
        does(y, "peer set r withdraw no")
        become(node_y="0", r="0")
        # Neither is a witness for the other, so this is no mass failure.
        with y.silent():
            become(node_y="1", r="1")
            actor.end()
            actor = Actor(types.SimpleNamespace(nodes=[x], file=FILE), ready=False)
            wait_for("its start", lambda: "r" in os.listdir("/run/hb/dead") and
                     x.hbctl("apply", FILE)[0] == 0)
        become(node_y="0", r="0")
        check("withheld", actor.says("no actions"), False)
    finally:
        actor.end()


@fresh
def test_an_action_on_routes_finds_nothing(x, y):
    """That is a mistake for a router of this node. Below a node, it may be meant for others."""
    def warns(action):
        wait_for(action, lambda: f"Action={action} cannot work" in x.hbctl("check")[1])

    apply(y, CLUSTER + NODES)
    does(y, "peer add r addr 10.0.0.1 protocol bfd")
    apply(x, f"{CLUSTER}{NODES}Action=nexthop 12\n"
             f"{ROUTER}Action=nexthop 11\nAction=bird /run/typo.ctl uplink\n"
             "[Router other]\nNodes=y\nAddress=10.0.0.9\nAction=nexthop 13\n")
    actor = Actor(types.SimpleNamespace(nodes=[x], file=FILE), ready=False)
    try:
        warns("nexthop 11")
        warns("bird /run/typo.ctl uplink")
        said = x.hbctl("check")[1]
        assert "nexthop 12" not in said and "nexthop 13" not in said, said
    finally:
        actor.end()


@fresh
def test_owned_peers_need_no_file(x, _):
    does(x, "peer add r addr 10.0.0.2 protocol bfd owner mine")
    assert "a reboot loses" not in x.hbctl("doctor")[1]
    does(x, "peer add s addr 10.0.0.3 protocol bfd")
    assert "a reboot loses" in x.hbctl("doctor")[1]


@functools.cache
def systemd():
    # systemd closes each connection to its private socket from outside its PID namespace, because
    # the client has no PID there. systemctl goes on with D-Bus only if that happens before its
    # first write, and fails otherwise. So it must not try that socket.
    os.environ["SYSTEMCTL_FORCE_BUS"] = "1"
    return Manager()


def systemctl(verb, unit="hb", *options):
    subprocess.run(("systemctl", *options, verb, unit), check=True)


def test_units_learn_why_they_stop(*_):
    """systemd-jobs reads real jobs. Each step of slow.service lasts until the test ends it."""
    def jobs(*words):
        return subprocess.check_output((JOBS, *words), text=True).strip()

    def step_ends():
        Path(pipe).write_text("\n")

    def settles():
        wait_for("no jobs", lambda: not subprocess.getoutput("systemctl --no-legend list-jobs"))

    manager, pipe, slow = systemd(), "/run/step", "slow.service"
    goals = {"reboot": "reboot", "soft-reboot": "reboot", "kexec": "reboot",
             "poweroff": "shutdown", "halt": "shutdown", "rescue": ""}
    os.mkfifo(pipe)
    manager.write(slow, "[Unit]\nAfter=later.service\n[Service]\nType=oneshot\n"
                  f"RemainAfterExit=yes\nExecStart=/bin/cat {pipe}\nExecStop=/bin/cat {pipe}\n")
    manager.write("later.service", "[Service]\nType=oneshot\nRemainAfterExit=yes\n"
                  "ExecStart=/bin/true\n")
    for name in goals:
        manager.write(f"{name}.target", f"[Unit]\nDefaultDependencies=no\nAfter={slow}\n")
    systemctl("daemon-reload", "--")
    systemctl("start", "later")
    check("without jobs", (jobs("machine"), jobs("unit", slow), jobs("wait", slow)), ("", "", ""))
    systemctl("start", slow, "--no-block")
    check("a start", (jobs("unit", slow), jobs("unit", "later.service")), ("start", ""))
    for name, goal in goals.items():
        systemctl("start", f"{name}.target", "--no-block")
        check(name, jobs("machine"), goal)
        systemctl("stop", f"{name}.target", "--no-block")
        check(f"after {name}", jobs("machine"), "")
    step_ends()
    settles()
    systemctl("restart", slow, "--no-block")
    check("a restart", jobs("unit", slow), "start")
    step_ends()
    wait_for("the start", lambda: "activating" == subprocess.getoutput(
        f"systemctl is-active {slow}"))
    step_ends()
    settles()
    manager.write("reboot.target", f"[Unit]\nDefaultDependencies=no\nBefore={slow}\n")
    systemctl("daemon-reload", "--")
    systemctl("start", "reboot.target")
    for name in slow, "later", "reboot.target":
        systemctl("stop", name, "--no-block")
    check("a stop", jobs("unit", slow), "stop")
    check("the stop of a goal", (jobs("unit", "reboot.target"), jobs("machine")), ("stop", ""))
    check("a job that waits for this unit", jobs("wait", slow), "")
    with subprocess.Popen((JOBS, "wait", "later.service")) as waiter:
        time.sleep(2)
        early = waiter.poll()
        step_ends()
    check("the wait for another unit", (early, waiter.returncode), (None, 0))


def test_units(*_):
    """What the router hears. The session r is from the file, and o has an owner."""
    def heard(name):
        return [(event["to"], event.get("remote-diagnostic")) for event in y.events(first)
                if event["type"] == "state" and event["peer"] == name]

    def all_up():
        for node in x, y:
            for name in "ro":
                becomes(node, name, "up")
        return y.events()[-1]["seq"] + 1

    manager = systemd()
    for name in "hb.service", "hb-goodbye.service":
        # The guest cannot build the sandbox, which tests/system/packages covers.
        text = Path(ROOT, "hbctl/systemd", name).read_text().replace("/usr/sbin/hbctl", HBCTL)
        manager.write(name, re.split("(?m)^CapabilityBoundingSet", text)[0] +
                      "Environment=SYSTEMCTL_FORCE_BUS=1\n")
    manager.write("reboot.target", "[Unit]\nDefaultDependencies=no\nRequires=shutdown.target\n"
                                   "After=shutdown.target\n")
    systemctl("daemon-reload", "--")
    os.makedirs("/etc/hb", exist_ok=True)
    Path("/etc/hb/hb.conf").write_text(ROUTER)
    with contextlib.closing(Node("x", 1)) as x, contextlib.closing(Node("y")) as y:
        plug(x, y)
        does(y, "peer add r addr 10.0.0.1 protocol bfd")
        does(y, "peer add o addr fd00::1 protocol bfd")
        does(x, "peer add o addr fd00::2 protocol bfd owner me")
        systemctl("start")
        systemctl("start", "hb-goodbye")
        first = all_up()
        # An upgrade restarts hb-goodbye.service.
        systemctl("reload")
        systemctl("restart", "hb-goodbye")
        hears(y)
        check("a reload", heard("r"), [])
        assert "file-" not in does(x, "-j"), does(x, "-j")
        systemctl("restart")
        becomes(y, "r", "up")
        systemctl("stop")
        becomes(y, "r", "left")
        assert "hb is stopped" in does(x, "check", 2)
        check("a restart and a stop", (heard("r"), heard("o")),
              ([("left", "admin-down"), ("up", None), ("left", "admin-down")], []))
        systemctl("start")
        first = all_up()
        systemctl("start", "reboot.target")
        for name in "ro":
            becomes(y, name, "down")
            hears(y, name)
            check("a reboot", heard(name), [("down", "forwarding-reset")])
    os.remove("/etc/hb/hb.conf")


def prepare():
    run(HBCTL, "key", "generate", f"{FOLDER}/key")


if __name__ == "__main__":
    sys.exit(main(globals(), prepare))
