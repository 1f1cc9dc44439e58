#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The cluster file. Two nodes share one file while random edits change it: afterwards the
# kernel has what the file says, and nobody who stays in the file notices anything. Broken
# files name the broken line, and change nothing.

import os
import random
import sys
import tempfile
import time

from nodes import HBCTL, check, enter, main, run, sets_up, wait_for

EDITS = int(os.environ.get("EDITS", 20))
BREAKS = {
    # What an operator may write instead of a line
    "Interval": ["Interval=10", "Interval=10 m s", "Intervall=10ms", "Interval", "Interval=", "Interval=1us",
                 "Interval=2m"],
    "Multiplier": ["Multiplier=3x", "Multiplier=0", "Multiplier=256", "multiply=3"],
    "Address": ["Address=10.0.0", "Adress=10.0.0.1", "Address=web-1", "Address=10.0.0.0/24"],
    "[Node": ["[Node", "[Node a b]", "[Nodes x]", "[Node x/y]", "[Node]", "[]", "[Cluster x]"],
    "Key": ["Key=/nowhere", "Key=", "Key=/etc/passwd"],
}


class File:
    """A cluster file, and what it should mean"""

    def __init__(self, folder):
        self.path = f"{folder}/hb.conf"
        self.keys = [f"{folder}/key1", f"{folder}/key2"]
        self.used = self.keys[:1]
        self.all = {}
        self.nodes = {"a": {}, "b": {}}

    def addresses(self, name):
        number = {"a": 1, "a1": 1, "b": 2}.get(name) or 10 + int(name[1:])
        return [f"10.0.0.{number}"]

    def lines(self):
        yield "[Cluster]"
        yield from (f"Key={key}" for key in self.used)
        yield from (f"{key}={value}" for key, value in self.all.items())
        for name, own in self.nodes.items():
            yield f"[Node {name}]"
            yield from (f"Address={address}" for address in self.addresses(name))
            yield from (f"{key}={value}" for key, value in own.items())

    def write(self, lines=None):
        with open(self.path, "w", encoding="utf-8") as file:
            file.write("\n".join(lines or self.lines()) + "\n")

    def edit(self, rng):
        """Change one thing, but nothing that ends the session of a and b."""
        where = rng.choice([self.all, *self.nodes.values()])
        what = rng.randrange(6)
        if what == 0:
            name = f"x{rng.randrange(40)}"
            if self.nodes.pop(name, None) is None:
                self.nodes[name] = {}
        elif what == 1:
            where["Interval"] = rng.choice(["20ms", "50ms", "100ms"])
        elif what == 2:
            where["Multiplier"] = rng.choice([50, 100])
        elif what == 3:
            where["HoldUp"] = rng.choice(["1s", "500ms", "2m"])
        elif what == 4:
            where.pop(rng.choice(["Interval", "Multiplier", "HoldUp"]), None)
        else:
            self.rotate()

    def rotate(self):
        """The next step: one key, a second one, the second one signs, the first one goes"""
        one, two = self.keys
        self.used = {(one,): [one, two], (one, two): [two, one], (two, one): [two],
                     (two,): [two, one]}[tuple(self.used)]


def life(node, peer):
    found = node.peer(peer)
    return found["state"], found["ups"], found["path"][0].get("session")


def apply(node, file, code=0, *options):
    got, out = node.hbctl("apply", file.path, *options)
    check(f"hbctl apply {options}: {out}", got, code)
    return out


def refused(node, file, name):
    """The kernel refuses the last part of the file. The error names the node's line."""
    node.do("service-new", {"name": "own"})
    file.write([*file.lines(), *(f"[Service s{number}]" for number in range(64))])
    line = list(file.lines()).index(f"[Node {name}]") + 1
    before = node.state()
    for _ in range(2):
        out = apply(node, file, 1)
        assert f"{file.path}:{line}: node {name}: a node has at most 64" in out, out
        check("state", node.state(), before)
    node.do("service-del", {"name": "own"})


def test_the_kernel_refuses_one(a, _b, file):
    a.do("node-set", {"name": "a"})
    file.nodes = {"x1": {}, "a": {}, "x2": {}}
    refused(a, file, "a")
    file.nodes = {"a": {}, "b": {}}


@sets_up
def test_pair_is_up(a, b, file):
    file.all.update(Multiplier=100, Interval="20ms")
    file.write()
    for node in (a, b):
        apply(node, file)
    wait_for("a peer", lambda: life(a, "b")[0] == life(b, "a")[0] == "up")


def test_random_edits(a, b, file):
    """The rotation of a key needs the same step at both nodes before the next one."""
    rng = random.Random(1)
    before = life(a, "b"), life(b, "a")
    for _ in range(EDITS):
        file.edit(rng)
        file.write()
        for node in (a, b):
            planned = node.hbctl("apply", "--diff", file.path)
            check("changes", (apply(node, file) != "", planned[1]),
                  (planned[0] == 3, apply(node, file, 0, "--diff") or planned[1]))
            check("peers", {peer["name"] for peer in node.peers()},
                  set(file.nodes) - {node.name})
            check("keys", bin(node.do("node-get")["keys-set"]).count("1"), len(file.used))
        check("lives", (life(a, "b"), life(b, "a")), before)


def test_config_prints_the_same(a, b, file):
    """What the kernel has, as a file, changes nothing."""
    for node in (a, b):
        code, text = node.hbctl("config")
        check(text, code, 0)
        file.write(text.replace("/etc/hb/key", "\nKey=".join(file.used)).splitlines())
        apply(node, file, 0, "--diff")


def test_services(a, b, file):
    """A new file keeps the process of a service, and the services that no file added."""
    def load(*lines):
        file.write([*file.lines(), "[Service other]", "Nodes=b", "User=only-on-b", *lines])
        planned = apply(a, file, 3, "--diff")
        check("changes", apply(a, file), planned)
        apply(a, file, 0, "--diff")
        return planned.splitlines()

    def seen(**states):
        wait_for(states, lambda: {"own": "up", **states} == {
            item["name"]: item["state"] for item in b.ynl.dump("service-get", {})})

    a.do("service-new", {"name": "own", "state": "up"})
    check("new", load("[Service pg]", "[Service web]", "Nodes=b a", "Unit=web.service"),
          ["+ service pg", "+ service web"])
    seen(pg="stopped", web="unknown")
    enter(f"/run/netns/{a.space}")
    with open("/dev/hb/service", "wb", buffering=0) as device:
        enter("/proc/1/ns/net")
        device.write(b"pg")
        check("changed", load("[Service pg]", "Detect=1h", "[Service web]", "Unit=www.service"),
              ["~ service pg detect none -> 1h00m", "~ service web unit web.service -> www.service"])
        test_config_prints_the_same(a, b, file)
        check("no unit", load("[Service pg]", "Detect=1h", "[Service web]"),
              ["~ service web unit www.service -> none"])
        check("removed", load("[Service pg]", "Detect=1h"), ["- service web"])
        load("[Service pg]", "Detect=1h", "User=7")
        load("[Service pg]")
        seen(pg="up")
        # The silence before a reload does not count.
        device.write(b"\n")
        time.sleep(0.5)
        began = time.monotonic_ns()
        load("[Service pg]", "Detect=1s")
        seen(pg="frozen")
        assert a.events()[-1]["monotonic-ns"] > began + 10 ** 9
        load("[Service pg]")
        seen(pg="up")
        load()
        seen()
    load("[Service own]", "Detect=1s")
    seen(own="stopped")
    load("[Service own]")
    a.do("service-set", {"name": "own", "state": "failed"})
    load()


def test_leave_for_a_reboot(a, b, file):
    """The service says goodbye at shutdown. The next start enables the peers again."""
    code, out = a.hbctl("leave", "reboot")
    check(out, code, 0)
    wait_for("a goodbye", lambda: (b.peer("a")["state"], b.peer("a")["reason"]) ==
             ("left", "reboot"))
    file.write()
    assert "enabled no -> yes" in apply(a, file)
    wait_for("a return", lambda: life(a, "b")[0] == life(b, "a")[0] == "up")


def test_a_new_name_and_port(a, b, file):
    """They need a node that has left. If the kernel refuses the file, the old peers stay."""
    old = file.nodes
    file.nodes = {"a1": {"Port": 7001}, "b": {}, "x1": {}}
    file.write()
    assert "has to leave first" in apply(a, file, 1)
    check("leave", a.hbctl("leave"), (0, ""))
    refused(a, file, "a1")
    del file.nodes["x1"]
    for nodes, name in ((file.nodes, "a1"), (old, "a")):
        file.nodes = nodes
        file.write()
        for node in (a, b):
            apply(node, file)
        wait_for(f"{name} up", lambda name=name: life(a, "b")[0] == life(b, name)[0] == "up")
        check("leave", a.hbctl("leave"), (0, ""))
    apply(a, file)
    wait_for("a return", lambda: life(a, "b")[0] == life(b, "a")[0] == "up")


def test_broken_files(a, _b, file):
    """Each mistake in each line, in as many files as it takes"""
    rng = random.Random(2)
    before = a.state()
    count = 0
    while count < EDITS:
        file.all.update(Multiplier=100, Interval="20ms")
        whole = list(file.lines())
        for number, line in enumerate(whole, 1):
            for broken in BREAKS.get(line.replace(" ", "=").split("=")[0], []):
                file.write([*whole[:number - 1], broken, *whole[number:]])
                code, out = a.hbctl("apply", file.path)
                assert code in (1, 2, 5), f"{broken}: {code} {out}"
                assert f"{file.path}:{number}:" in out, f"{broken} in line {number}: {out}"
                count += 1
        check("state", a.state(), before)
        file.edit(rng)
    print(f"# {count} broken files")


def test_a_thousand_nodes(a, _b, file):
    file.all = {"Interval": "60s"}
    file.nodes = {"a": {}, **{f"x{number}": {} for number in range(1000)}}
    file.addresses = lambda name: ["10.0.0.1", "10.1.0.1"] if name == "a" else [
        f"10.{net}.{4 + int(name[1:]) // 250}.{1 + int(name[1:]) % 250}" for net in (2, 3)]
    file.write()
    began = time.monotonic()
    apply(a, file)
    print(f"# 1,000 nodes took {time.monotonic() - began:.2f} s")
    check("peers", a.do("node-get")["peers"], 1000)
    apply(a, file, 0, "--diff")
    a.do("peer-del", {"all": True})


def with_a_file():
    with tempfile.TemporaryDirectory() as folder:
        file = File(folder)
        for key in file.keys:
            run(HBCTL, "key", "generate", key)
        return main(globals(), fixture=lambda test, a, b: test(a, b, file))


if __name__ == "__main__":
    sys.exit(with_a_file())
