#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# An operator works on three to five members, and makes mistakes. A client judges two rules:
#
# 1. If all checks are OK, and nobody is away on purpose, one machine answers, and the death of any
#    member costs at most one failover. If ok-to-stop says yes, that node can stop.
# 2. No command takes the address from all nodes without saying so.
#
# A healthy cluster must also be OK within ten seconds. SEQUENCES is the number of clusters, and
# FROM the number of the first one, which is its seed.

import collections
import contextlib
import os
import pathlib
import random
import signal
import sys
import time

from nodes import check
from subnet import ADDRESS, batch, distant, end, main, serve, with_nodes

FIRST, SEQUENCES = int(os.environ.get("FROM", 0)), int(os.environ.get("SEQUENCES", 8))
SECOND = "192.0.2.100/24"
LEASE_MS, NEAR_MS, FAR_MS = 500, 40, 450
# The lease with its drift, two round trips for the election, and two rounds of the client
FAILOVER_MS = LEASE_MS * 1.02 + 4 * NEAR_MS + 40
# hb judges a round trip for a second, and needs two probes to be sure of a rival.
NOTICE_S, RIVAL_S = 2.5, 4.5


class Operator:
    """The methods in STEPS are the work, and the faults. `files` has what each node would load at
    its boot. check would tell of a refused file, so the operator takes that back at once."""

    def __init__(self, net, rival, seed, counts):
        self.net, self.rival, self.dice, self.counts = net, rival, random.Random(seed), counts
        self.files, self.servers, self.faults, self.away, self.log = {}, {}, {}, set(), []
        net.nodes = net.machines[:self.dice.randint(3, 5)]
        names = [node.name for node in net.nodes]
        net.group = {"Nodes": " ".join(names), "Address": f"{ADDRESS}/24"}
        net.write(Holders=self.some(names, 2), Service=self.dice.choice((None, "www")))
        for node in net.nodes:
            self.files[node] = pathlib.Path(net.file).read_text()
            self.boot(node)

    def some(self, names, least):
        return " ".join(self.dice.sample(names, self.dice.randint(least, len(names))))

    def one(self):
        return self.dice.choice(self.net.nodes)

    def boot(self, node):
        pathlib.Path(own := f"{self.net.file}.own").write_text(self.files[node])
        code, out = node.hbctl("apply", own)
        check(f"the boot of {node.name}: {out}", code, 0)
        self.servers[node] = serve(node)

    def switch_off(self, node):
        if node in self.servers:
            end(self.servers.pop(node))
        node.do("change", {"groups": {}, "peer-del": [{"name": peer["name"]}
                                                      for peer in node.peers()]})
        node.do("node-set", {"maintenance-us": 0})
        self.away.discard(node)

    @contextlib.contextmanager
    def client(self):
        """It rests in between, because its packets are most of the work."""
        self.net.asker.send_signal(signal.SIGCONT)
        time.sleep(0.05)
        self.net.tally()
        try:
            yield
        finally:
            self.net.asker.send_signal(signal.SIGSTOP)

    def is_served(self):
        """With a distant member, the address can come and go."""
        with self.client():
            time.sleep(FAILOVER_MS / 1000 * ("the distance" in self.faults))
            seen = self.net.tally()
            return bool(seen.card) and not seen.outage_ms

    def command(self, node, *words):
        """Rule 2. Returns whether it has succeeded."""
        served = self.is_served()
        code, out = node.hbctl(*words)
        self.log.append(f"{node.name}: {' '.join(words)}: {code} {out.strip()}")
        self.counts["refusals"] += code == 1
        # After an announced loss, the holder still has the rest of its lease.
        time.sleep(self.dice.choice((0.3, 1)) + FAILOVER_MS / 1000 * ("nobody" in out))
        if served and not self.is_served():
            time.sleep(FAILOVER_MS / 1000 + 2 * FAR_MS / 1000)
            if not self.is_served():
                self.counts["announced losses"] += 1
                assert "nobody" in out, "a command has taken the address silently"
        return not code

    def roll_out(self, **changes):
        self.log.append(str(changes))
        self.net.write(**changes)
        nodes = self.net.nodes
        for node in self.dice.sample(nodes, self.dice.choice((1, 2, len(nodes), len(nodes)))):
            if self.command(node, "apply", self.net.file):
                self.files[node] = pathlib.Path(self.net.file).read_text()

    def edit(self):
        names = self.net.group["Nodes"].split()
        self.roll_out(**self.dice.choice((
            {"Holders": self.some(names, 1)}, {"Holders": self.some(names, 2)},
            {"Service": "www"}, {"Service": "www", "ServiceOptional": "yes"},
            {"Service": None, "ServiceOptional": None}, {"Preempt": "10m"},
            {"Address": f"{ADDRESS}/24 {SECOND}"}, {"Address": f"{ADDRESS}/24%eth0"}, {})))

    def change_members(self):
        names = set(self.net.group["Nodes"].split()) ^ {self.one().name}
        if len(names) >= 3:
            self.roll_out(Nodes=" ".join(sorted(names)), Holders=self.some(sorted(names), 2))

    def mistype(self):
        before = dict(self.net.group)
        self.roll_out(**self.dice.choice((
            {"Address": f"{ADDRESS}/24%eth0:1"}, {"Address": f"{ADDRESS}/24%eht0"},
            {"Address": f"{ADDRESS}/24 192.0.3.100/24"}, {"Address": f"{ADDRESS} 255.255.255.0"},
            {"Address": f"{ADDRESS}/24 fd07::100/64"}, {"Service": "wwww"})))
        self.net.group = before

    def reboot(self):
        node = self.one()
        self.command(node, "leave", "reboot")
        self.switch_off(node)
        self.boot(node)

    def maintain(self):
        node = self.one()
        self.command(node, "node", "maintenance", *(["end"] if node in self.away else
                                                    ["for", "1h"]))
        self.away ^= {node}

    def stop_or_start_a_server(self):
        node = self.one()
        self.log.append(f"the server of {node.name}")
        if node in self.servers:
            end(self.servers.pop(node))
        else:
            self.servers[node] = serve(node)
        time.sleep(NOTICE_S)

    def toggle(self, name, fault, seconds=NOTICE_S):
        """Begin this fault, or end the one with its name."""
        self.log.append(f"{name} {'ends' if name in self.faults else 'begins'}")
        if name in self.faults:
            self.faults.pop(name).close()
        else:
            self.faults.setdefault(name, contextlib.ExitStack()).enter_context(fault)
        time.sleep(seconds)

    @staticmethod
    @contextlib.contextmanager
    def changed(node, command, undo):
        node.ip(command)
        yield
        node.ip(undo)

    def change_a_device(self):
        node, own = self.one(), "192.0.2.1/24 dev front"
        self.toggle(f"the device of {node.name}", self.changed(node, *self.dice.choice((
            ("link set front down", "link set front up"), (f"addr del {own}", f"addr add {own}")))))

    def move_away(self):
        node, ms = self.one(), self.dice.choice((NEAR_MS, FAR_MS))
        self.log.append(f"{node.name}, {ms} ms")
        self.toggle("the distance", distant(node, ms))

    def add_a_rival(self):
        own = f"{ADDRESS}/24 dev eth0"
        self.toggle("the rival", self.changed(self.rival, f"addr add {own}", f"addr del {own}"),
                    RIVAL_S)

    STEPS = (edit, edit, edit, edit, change_members, mistype, reboot, maintain,
             stop_or_start_a_server, change_a_device, move_away, add_a_rival)

    def complaint(self):
        return next((out for code, out in (node.hbctl("check") for node in self.net.nodes) if code),
                    None)

    def becomes_ok(self):
        deadline = time.monotonic() + 10
        time.sleep(5.5)
        while (complaint := self.complaint()) and time.monotonic() < deadline:
            time.sleep(1)
        self.counts["healthy clusters"] += 1
        assert not complaint, f"a healthy cluster says: {complaint}"

    def survives(self, node, planned):
        """The node stops, or loses its power. It boots again afterwards."""
        self.log.append(f"{node.name} {'stops' if planned else 'dies'}")
        with self.client(), contextlib.ExitStack() as stack:
            if planned:
                node.hbctl("leave", "reboot")
            stack.enter_context(self.net.unplugged(node))
            self.switch_off(node)
            time.sleep(2 * FAILOVER_MS / 1000 + 2 * FAR_MS / 1000)
            seen = self.net.tally()
        assert seen.card and not seen.overlaps, f"the client sees {seen}"
        assert seen.outage_ms <= FAILOVER_MS or "the rival" in self.faults, seen
        self.boot(node)

    def judge(self):
        """Rule 1"""
        # A new holder has to find the rival anew.
        time.sleep(self.dice.choice((0, 1, 6, 6)) + RIVAL_S * ("the rival" in self.faults))
        if not self.away and not self.complaint():
            self.counts["deaths after OK"] += 1
            assert "the rival" not in self.faults, "all is OK, but two machines answer"
            assert self.is_served(), "all is OK, but nobody answers"
            self.survives(self.one(), planned=False)
            time.sleep(self.dice.choice((0.3, 6)))
        node = self.one()
        if self.is_served() and not node.hbctl("ok-to-stop")[0]:
            self.counts["stops after ok-to-stop"] += 1
            self.survives(node, planned=True)
            time.sleep(self.dice.choice((0.3, 6)))

    def work(self):
        self.becomes_ok()
        for _ in range(2):
            for step in self.dice.choices(self.STEPS, k=self.dice.randint(1, 3)):
                step(self)
            self.judge()

    def close(self):
        for fault in self.faults.values():
            fault.close()
        for node in self.net.nodes:
            self.switch_off(node)
        self.net.nodes = self.net.machines


@with_nodes(5)
def test_sequences(net):
    net.machines, rival, counts, failed = net.nodes, net.plug_in(98), collections.Counter(), []
    net.settings["Interval"] = f"{LEASE_MS // 5}ms"
    net.more = "[Service www]"
    for node in net.nodes:
        batch(node, "link add front up type dummy", "addr add 192.0.2.1/24 dev front")
    net.watch(10000)
    try:
        for seed in range(FIRST, FIRST + SEQUENCES):
            with contextlib.closing(Operator(net, rival, seed, counts)) as operator:
                try:
                    operator.work()
                except AssertionError as error:
                    failed.append(seed)
                    print(f"# sequence {seed}: {error}", *operator.log,
                          *(node.hbctl("group")[1] for node in net.nodes[:2]), sep="\n#   ",
                          flush=True)
    finally:
        net.asker.send_signal(signal.SIGCONT)
        rival.close()
    print("#", SEQUENCES, "sequences:", dict(counts))
    check("failed sequences", failed, [])
    assert counts["deaths after OK"] and counts["stops after ok-to-stop"], counts


sys.exit(main(globals()))
