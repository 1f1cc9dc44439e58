# SPDX-License-Identifier: GPL-2.0
#
# What the tests prompt_*.py share. They check when a change takes effect, because a step that
# waits for the next heartbeat passes every test that only polls for its result.
#
# Heartbeats are a minute apart here, and each test begins with a new session. Both nodes send
# a heartbeat when a session begins, and the next one at most 8 % early. So nothing periodic
# happens for 55 s, whatever the random numbers are.
#
# The bounds are in virtual time, in which the guest runs 500 million instructions a second.

import contextlib
import gc
import os
import select
import subprocess
import time

import nodes
from nodes import HBCTL, check, plug, run, skip

US, MS, S = 10 ** 3, 10 ** 6, 10 ** 9       # ns
PERIOD = 60 * S         # the longest interval
KERNEL = 2 * MS         # for a timer and some packets, between two time stamps of the kernel
PROGRAM = 50 * MS       # for a request in Python, or the answer of a program that already runs
COMMAND = 250 * MS      # for a program that has to start first


def now():
    return time.monotonic_ns()


def sleep(ns):
    time.sleep(max(ns, 0) / S)


def check_time(what, took, most, least=0):
    print(f"# {what} after {took / MS:.2f} ms")
    assert least <= took <= most, f"{what} after {took / MS} ms, not {least / MS} to {most / MS}"


class Event:
    """The next event with these fields that a node reports from now on"""

    def __init__(self, node, kind, **fields):
        self.node, self.since = node, node.next_event()
        self.fields = {"type": kind, **dashed(fields)}

    def __str__(self):
        return f"{self.node.name}: {' '.join(map(str, self.fields.values()))}"

    def get(self):
        events = self.node.events(self.since)
        found = [event for event in events if self.fields.items() <= event.items()]
        assert found, f"no event '{self}' in time, only {events}"
        return found[0]

    def time(self):
        return self.get()["monotonic-ns"]

    def check(self, began, most, least=0):
        """Wait until it is due."""
        sleep(began + most - now())
        check_time(self, self.time() - began, most, least)


def state(node, to, **fields):
    return Event(node, "state", to=to, **fields)


def service(node, to, **fields):
    return Event(node, "service", service_to=to, **fields)


@contextlib.contextmanager
def at_once(*events, within=PROGRAM):
    """The block causes these events. Their time counts from its first line."""
    began = now()
    yield
    for event in events:
        event.check(began, within)


def dashed(attrs):
    return {name.replace("_", "-"): value for name, value in attrs.items()}


def add(node, other, *addresses, **attrs):
    """Without addresses, the path leads over the cable between a and b."""
    addresses = addresses or [f"10.0.0.{1 + (other.name == 'b')}"]
    node.do("peer-new", {"name": other.name, "path": [{"addr4": each} for each in addresses],
                         "auth": "none", "interval-us": PERIOD // US, "multiplier": 3,
                         **dashed(attrs)})


def change(node, other, **attrs):
    node.do("peer-set", {"name": other.name, **dashed(attrs)})


def meet(a, b, **attrs):
    """A new session, in which all is said"""
    add(a, b, **attrs)
    add(b, a, **attrs)
    sleep(COMMAND)
    check("states", (a.peer("b")["state"], b.peer("a")["state"]), ("up", "up"))


def last_beat(node, other):
    """When the node heard the other one: at most PROGRAM too early"""
    return now() - node.peer(other.name)["silence-ns"]


def await_beat(node, other, interval):
    """Return just after a heartbeat of the node, which leaves 4 to 8 % early."""
    sleep(last_beat(other, node) + interval - now())
    assert other.peer(node.name)["silence-ns"] < interval // 10, "no heartbeat has come"


@contextlib.contextmanager
def cable(a, b, net=1):
    """Another cable, see plug(). The kernel needs up to a second to notice its carrier."""
    plug(a, b, f"eth{net}", net)
    try:
        sleep(2 * S)
        yield
    finally:
        a.ip(f"link del eth{net}")


class Program(contextlib.AbstractContextManager):
    """A program that runs, and what it prints"""

    def __init__(self, *words):
        self.process = subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.said, self.seen = "", 0
        sleep(S)

    def __exit__(self, *_):
        with self.process:
            self.process.kill()

    def read(self, until):
        """Returns "" at the end of the output, and None at the time."""
        if not select.select([self.process.stdout], [], [], max(until - now(), 0) / S)[0]:
            return None
        text = os.read(self.process.stdout.fileno(), 65536).decode()
        self.said += text
        return text

    def says(self, text, patience=COMMAND):
        """When this text was read. It comes after the text of the last call."""
        until = now() + patience
        while text not in self.said[self.seen:]:
            assert self.read(until), f"no '{text}' in time, only {self.said!r}"
        self.seen = self.said.index(text, self.seen) + len(text)
        return now()

    def ends(self, patience=COMMAND):
        """When it ended, with success"""
        until = now() + patience
        while text := self.read(until):
            pass
        ended = now()
        assert text is not None, f"{self.process.args} does not end in time"
        check(self.said, self.process.wait(), 0)
        return ended


def hbctl(node, *words):
    return Program(HBCTL, "-n", node.space, *words)


def reset(node):
    for group in node.ynl.dump("group-get", {}):
        node.do("lease-del", {"name": group["name"]})
    node.do("peer-del", {"all": True, "force": True})
    node.do("change", {"node": {"name": node.name, "maintenance-us": 0}, "groups": {}})
    for item in node.ynl.dump("service-get", {}):
        node.do("service-del", {"name": item["name"]})


def afresh(test, a, b):
    for node in a, b:
        reset(node)
        # After a silence, the kernel would ask for the neighbour only once a second.
        run("ip", "-n", node.space, "neigh", "flush", "all")
    sleep(2 * S)        # for the carrier of a new cable
    test(a, b)


def need_virtual_time():
    if not os.environ.get("HB_ICOUNT"):
        skip("this needs virtual time (tests/guest/run --icount)")


def main(functions, prepare=None):
    need_virtual_time()
    gc.disable()        # A collection would count as the time of a request.
    return nodes.main(functions, prepare, afresh)
