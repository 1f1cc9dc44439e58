#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Each draw is a group and one fault that lasts. After its first ten seconds:
#
# 1. The address moves at most once a minute, if some candidate can keep a lease. Without one, each
#    move follows a lost lease, which hb must not delay.
# 2. No node sends more than three times its quiet rate, or announces more than twice a second.
# 3. If some candidate could serve the client, three of four pings get an answer; see Draw.floor().
#    Whenever fewer do, check says on some member that the client may not be served.
#
# After the fault, each node can do what it could before. DRAWS is the number of draws, and FROM the
# number of the first one, which is its seed. Each draw prints its figures as JSON.

import collections
import contextlib
import ctypes
import dataclasses
import itertools
import json
import math
import os
import random
import socket
import struct
import subprocess
import sys
import threading
import time

from nodes import check
from subnet import (ADDRESS, ADDRESS6, batch, family_of, forget_members, group, main, socket_in,
                    with_nodes)

FIRST, DRAWS = int(os.environ.get("FROM", 0)), int(os.environ.get("DRAWS", 4))
FAULTS = "overload", "loss", "cut", "delay", "flapping", "jitter", "deafness", "death"
ROUND_S, PINGS = 10, 50
# hb holds a move for a cut back for so long, and one for Preempt twice as long.
STAY_S = 60


@dataclasses.dataclass
class Draw:
    """Nodes are numbers from 1, and delays are parts of the lease. Routers have a second floating
    address in the second network, and only the holders are in that one."""

    fault: str
    members: int
    holders: int
    layout: str
    ipv6: bool
    interval_ms: int
    lease_ms: int
    preempt: str
    distant: int
    distance: float
    victims: list
    only_lan: bool
    strength: float

    @classmethod
    def of(cls, seed):
        dice, fault = random.Random(seed), FAULTS[seed % len(FAULTS)]
        members, interval = dice.choice((3, 3, 3, 4, 5)), dice.choice((50, 100, 200))
        victims = [dice.choice((1, 1, dice.randint(2, members)))]
        if fault in ("loss", "delay", "jitter") and dice.random() < 0.25:
            victims = list(range(1, members + 1))
        return cls(
            fault=fault, members=members, holders=dice.choice((2, 2, 3)),
            layout=dice.choice(("one network", "two networks", "routers")),
            ipv6=dice.random() < 0.5, interval_ms=interval, lease_ms=interval * dice.choice((3, 5)),
            preempt=dice.choice((None, "1s", "5s")),
            distant=dice.choice((0, 0, dice.randint(1, members))),
            distance=dice.choice((0.1, 0.7, 0.95)), victims=victims,
            only_lan=fault in ("overload", "cut") or fault != "death" and dice.random() < 0.5,
            strength=dice.choice((0.1, 0.3, 0.5, 0.7) if fault == "loss" else
                                 (0.3, 0.6, 0.8, 0.95, 0.99, 1.5)))

    def networks(self, number):
        return (0,) if self.layout == "one network" or \
            self.layout == "routers" and number > self.holders else (0, 1)

    def is_far(self, number):
        return number == self.distant and self.distance > 0.1

    def can_keep_a_lease(self):
        """Whether a candidate and its quorum have a network that nothing disturbs"""
        def have_a_way(one, other):
            hit = self.fault == "overload" or not mild and {one, other} & set(self.victims)
            return one == other or not (self.is_far(one) or self.is_far(other)) and (
                not hit or self.only_lan and 1 in self.networks(one) and 1 in self.networks(other))

        # Two intervals and a round trip, with a short distance, still fit the lease.
        mild = self.fault == "delay" and \
            (self.strength + 0.1) * self.lease_ms + 2 * self.interval_ms < self.lease_ms
        numbers = range(1, self.members + 1)
        return any(2 * sum(have_a_way(one, other) for other in numbers) > self.members
                   for one in numbers[:self.holders])

    def round_trip_ms(self, one, other):
        """Over the best network that loses nothing, or infinite"""
        ms = self.distance * self.lease_ms * (self.distant in (one, other))
        hit = len({one, other} & set(self.victims))
        if not hit or self.only_lan and 1 in self.networks(one) and 1 in self.networks(other):
            return ms
        if self.fault == "delay":
            return ms + hit * self.strength * self.lease_ms / min(len(self.victims), 2)
        return math.inf

    def could_serve(self):
        """Whether the client reaches a candidate that a quorum can back without gaps. For that, a
        round trip and one interval must fit the lease. An overload hits whoever holds."""
        def backers(one):
            return sum(one == other or self.round_trip_ms(one, other) + spare_ms < self.lease_ms
                       for other in range(1, self.members + 1))

        if self.fault == "overload":
            return False
        # A candidate that lacks the second interval is distant. So it comes after one that has a
        # lease now and then.
        spare_ms = self.interval_ms * (2 if self.fault in ("loss", "jitter") else 1)
        return any(2 * backers(one) > self.members for one in range(1, self.holders + 1)
                   if one not in self.victims or self.fault == "delay")

    def floor(self):
        """The part of the pings that must get an answer. A holder whose port loses packets stays
        while it keeps its lease, so the floor is a part of what that port lets through."""
        if not self.could_serve():
            return 0
        if self.fault == "loss" and 1 in self.victims:
            return 0.75 * (1 - self.strength)
        return 0.75


class Client:
    """It pings the address. The switch shows it each announcement, also one that is dropped."""

    def __init__(self, net, address):
        self.address, self.ipv6 = address, ":" in address
        self.announcers = []
        self.ping = socket_in(net.client, family_of(address), socket.SOCK_RAW,
                              58 if self.ipv6 else 1)
        self.tap = socket_in(net.switch, socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
        # A filter for frames to a group, PACKET_IGNORE_OUTGOING and SO_RCVBUFFORCE
        code = ctypes.create_string_buffer(struct.pack(
            4 * "HBBI", 0x30, 0, 0, 0, 0x45, 0, 1, 1, 6, 0, 0, 99, 6, 0, 0, 0))
        self.tap.setsockopt(socket.SOL_SOCKET, 26, struct.pack("HP", 4, ctypes.addressof(code)))
        self.tap.setsockopt(263, 23, 1)
        for sock in self.tap, self.ping:
            sock.setsockopt(socket.SOL_SOCKET, 33, 1 << 24)
            sock.setblocking(False)

    @staticmethod
    def drain(sock):
        with contextlib.suppress(BlockingIOError):
            while True:
                yield sock.recvfrom(99)

    def is_announcement(self, frame):
        packed = socket.inet_pton(family_of(self.address), self.address)
        if self.ipv6:
            return frame[54:55] == b"\x88" and frame[62:78] == packed
        return frame[12:14] == b"\x08\x06" and frame[28:32] == frame[38:42] == packed

    def served(self, seconds=ROUND_S):
        """The part of its pings that get an answer"""
        request = struct.pack(">BBHI", *((128, 0, 0) if self.ipv6 else (8, 0, 0xf7ff)), 0)
        pings = PINGS * seconds // ROUND_S
        for _ in range(pings):
            with contextlib.suppress(OSError):
                self.ping.sendto(request, (self.address, 0))
            time.sleep(seconds / pings)
        self.announcers += [frame[11] for frame, (device, *_) in self.drain(self.tap)
                            if device.startswith("port") and self.is_announcement(frame)]
        return sum(reply[0] == 129 if self.ipv6 else reply[20] == 0
                   for reply, _ in self.drain(self.ping)) / pings

    def moves_since(self, count):
        return len(list(itertools.groupby(self.announcers[count - 1:]))) - 1

    def close(self):
        self.ping.close()
        self.tap.close()


def tc(node, *commands):
    subprocess.run(("tc", "-n", node.space, "-batch", "-"), check=True, text=True,
                   input="\n".join(commands))


class Trial:
    """One draw on the machines of `net`"""

    def __init__(self, net, crowd, draw):
        self.net, self.crowd, self.draw = net, crowd, draw
        self.nodes = net.nodes[:draw.members]
        self.victims = [self.nodes[number - 1] for number in draw.victims]
        self.client = Client(net, ADDRESS6 if draw.ipv6 else ADDRESS)
        self.figures, self.complaints, self.queues = {}, [], {}

    def write(self):
        draw = self.draw
        address, bits = ("fd0{}::{}", 64) if draw.ipv6 else ("10.{}.0.{}", 24)
        lines = ["[Cluster]", f"Key={self.net.settings['Key']}", f"Interval={draw.interval_ms}ms",
                 "Multiplier=3"]
        for node in self.nodes:
            lines += [f"[Node {node.name}]", *(f"Address={address.format(each, node.number)}"
                                               for each in draw.networks(node.number))]
        lines += ["[Group web]", f"LeaseTime={draw.lease_ms}ms", f"Preempt={draw.preempt or 'no'}",
                  "Holders=" + " ".join(node.name for node in self.nodes[:draw.holders]),
                  "Address=" + " ".join(f"{address.format(each, 100)}/{bits}"
                                        for each in range(1 + (draw.layout == "routers")))]
        with open(self.net.file, "w", encoding="utf-8") as file:
            file.write("\n".join(lines) + "\n")

    def ports(self, node):
        return [("port", "back")[each] + str(node.number) for each in self.hit_networks(node)]

    def hit_networks(self, node):
        return (0,) if self.draw.only_lan else self.draw.networks(node.number)

    def shape(self, queues):
        """Replaces all queues. One on a node is only for heartbeats, which have a priority."""
        commands = collections.defaultdict(list)
        for node, device in self.queues:
            commands[node].append(f"qdisc del dev {device} root")
        for (node, device), netem in queues.items():
            add = f"qdisc add dev {device}"
            commands[node] += [f"{add} root netem {netem}"] if node is self.net.switch else \
                [f"{add} root handle 1: prio", f"{add} parent 1:1 netem {netem}"]
        for node, lines in commands.items():
            tc(node, *lines)
        self.queues = queues

    def distance(self):
        draw = self.draw
        return {(node, f"eth{each}"): f"delay {draw.distance * draw.lease_ms}ms"
                for node in self.nodes if node.number == draw.distant
                for each in draw.networks(node.number)}

    def faulty_queues(self):
        """A delay is the whole round trip, also if it hits both ends."""
        draw, queues = self.draw, self.distance()
        ms = draw.strength * draw.lease_ms / min(len(self.victims), 2)
        netem = {"overload": "rate 500kbit limit 10", "loss": f"loss {100 * draw.strength}%",
                 "delay": f"delay {ms}ms", "jitter": f"delay {ms}ms {ms}ms",
                 "deafness": "loss 100%"}.get(draw.fault)
        for node in self.nodes[:draw.holders] if draw.fault == "overload" else self.victims:
            queues.update({(self.net.switch, port): netem for port in self.ports(node) if netem})
        if draw.fault == "loss" and len(self.victims) == 1:
            for each in self.hit_networks(self.victims[0]):
                key = self.victims[0], f"eth{each}"
                queues[key] = f"{queues.get(key, '')} {netem}"
        return queues

    def plug(self, ports, plugged):
        batch(self.net.switch, *(f"link set {port} " + (
            f"master br{int(port.startswith('back'))}" if plugged else "nomaster")
            for port in ports))

    @contextlib.contextmanager
    def load(self):
        """A thread sends it, so that it also lasts while the test asks check."""
        def send():
            while self.draw.fault == "overload" and not ended.wait(0.1):
                with contextlib.suppress(OSError):
                    sock.sendto(bytes(60000), socket.MSG_DONTWAIT, (self.client.address, 9))

        sock = socket_in(self.crowd, family_of(self.client.address), socket.SOCK_DGRAM)
        sock.setsockopt(socket.SOL_SOCKET, 32, 1 << 22)     # SO_SNDBUFFORCE
        ended, thread = threading.Event(), threading.Thread(target=send)
        thread.start()
        try:
            yield
        finally:
            ended.set()
            thread.join()
            sock.close()

    def rounds(self):
        """Yields how well the client is served in each round of the fault."""
        fault, ports = self.draw.fault, self.ports(self.victims[0])
        self.shape(self.faulty_queues())
        with self.load():
            for number in itertools.count():
                if fault == "flapping" or fault in ("cut", "death") and not number:
                    self.plug(ports, number % 2)
                yield self.client.served()

    def packets(self):
        return [stats["tx-beats"] + stats["tx-answers"]
                for stats in (node.do("stats-get") for node in self.nodes)]

    def rates(self, before, began):
        seconds = time.monotonic() - began
        return [(new - old) / seconds for old, new in zip(before, self.packets())]

    def complaining(self):
        """What the first member says whose check is not OK, or None"""
        return next((out for code, out in (node.hbctl("check") for node in self.nodes) if code),
                    None)

    def holder(self):
        return next((node for node in self.nodes if group(node)["holds"]), None)

    def demand(self, what, condition):
        if not condition:
            self.complaints.append(what)

    def awaits(self, what, condition, seconds):
        deadline, pause = time.monotonic() + seconds, 1
        while not (met := condition()) and time.monotonic() < deadline:
            time.sleep(pause := min(2 * pause, 20))
        self.demand(what, met)

    def start(self):
        """Returns the quiet rate of each node."""
        self.write()
        self.net.apply(*self.nodes)
        time.sleep(6)
        check("the first move", self.nodes[0].hbctl("move", "web", "n1"), (0, ""))
        before, began = self.packets(), time.monotonic()
        self.client.served(1)
        check("the client of a healthy group", self.client.served(2), 1)
        return self.rates(before, began)

    def suffer(self, quiet):
        """It watches for one minute, and for up to three if that shows too many moves."""
        rounds, served = self.rounds(), []
        first = next(rounds)
        before, began, told = self.packets(), time.monotonic(), len(self.client.announcers)
        for minutes in 1, 2, 3:
            for part in itertools.islice(rounds, 60 // ROUND_S):
                served.append(part)
                # A flapping port costs one failover, and a lossy one its share of the pings.
                if part < 0.75 and minutes == 1:
                    self.demand("all is OK, but the client is not served", self.complaining())
            moves = self.client.moves_since(told)
            if moves <= minutes or moves > 3:
                break
        rounds.close()
        packets = max(rate / usual for rate, usual in zip(self.rates(before, began), quiet))
        announced = max(collections.Counter(self.client.announcers[told:]).values(), default=0)
        self.figures.update(served=round((first + sum(served[:6])) / 7, 3), minutes=minutes,
                            moves=moves, packets=round(packets, 2),
                            announcements=round(announced / 60 / minutes, 2))
        self.demand("a candidate could serve, but the client is not served",
                    sum(served) / len(served) >= self.draw.floor())
        self.demand("too many moves", moves <= minutes or not self.draw.can_keep_a_lease())
        self.demand("too many packets", packets <= 3)
        self.demand("too many announcements", announced <= 2 * 60 * minutes)

    def heal(self):
        self.shape({})
        self.plug(self.ports(self.victims[0]), True)

    def recover(self):
        """The distance ends too, so this is as a fresh group of near members."""
        holders = self.nodes[:self.draw.holders]
        self.heal()
        time.sleep(5)
        self.awaits("check does not recover", lambda: not self.complaining(), 10)
        if "check does not recover" in self.complaints:
            self.figures["check"] = self.complaining()
        if self.draw.preempt:
            self.awaits("Preempt does not recover", lambda: self.holder() is holders[0],
                        2 * STAY_S)
        for node in reversed(holders):
            self.demand(f"no move to {node.name}", not node.hbctl("move", "web", node.name)[0])
        self.client.served(1)
        self.demand("the client is not served afterwards", self.client.served(1) == 1)
        if self.draw.layout != "one network":
            with self.net.unplugged(holders[0]):
                self.awaits("a holder that is cut off stays", lambda: self.client.served(1) == 1,
                            STAY_S)

    def run(self):
        quiet = self.start()
        self.shape(self.distance())
        self.client.served(3)
        self.suffer(quiet)
        self.recover()

    def close(self):
        self.heal()
        self.client.close()
        for node in self.nodes:
            node.do("change", {"groups": {}, "peer-del": [{"name": peer["name"]}
                                                          for peer in node.peers()]})
        forget_members()


@with_nodes(5)
def test_draws(net):
    net.add_network()
    for node in net.nodes:
        node.ip(f"addr add fd01::{node.number}/64 dev eth1 nodad")
    # check needs the file to know a spare path.
    os.makedirs("/etc/hb", exist_ok=True)
    net.file = "/etc/hb/hb.conf"
    crowd, failed = net.plug_in(98), []
    # The queue spreads the fragments of each datagram, as if many clients sent them.
    tc(crowd, "qdisc add dev eth0 root netem delay 100ms 100ms")
    try:
        for seed in range(FIRST, FIRST + DRAWS):
            with contextlib.closing(Trial(net, crowd, Draw.of(seed))) as trial:
                trial.run()
            failed += [seed] * bool(trial.complaints)
            print("#", json.dumps({"seed": seed, **dataclasses.asdict(trial.draw), **trial.figures,
                                   "can_keep_a_lease": trial.draw.can_keep_a_lease(),
                                   "floor": trial.draw.floor(),
                                   "complaints": sorted(set(trial.complaints))}), flush=True)
    finally:
        crowd.close()
        os.unlink(net.file)
    check("failed draws", failed, [])


sys.exit(main(globals()))
