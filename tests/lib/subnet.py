# SPDX-License-Identifier: GPL-2.0
#
# Nodes that share a floating address, and a client on the same switch. Node N has eth0 with
# 10.0.0.N, fd00::N and the card 02:00:00:00:00:0N. The client has the number 99.

import collections
import contextlib
import os
import socket
import struct
import subprocess
import tempfile
import time
from pathlib import Path

import nodes
from nodes import HBCTL, HELPERS, Node, check, enter, run, wait_for

ADDRESS, ADDRESS6 = "10.0.0.100", "fd00::100"
CLIENT = 99
Tally = collections.namedtuple("Tally", "outage_ms overlaps moves card")


def card(number):
    return bytes((2, 0, 0, 0, 0, number))


def batch(node, *commands):
    subprocess.run(("ip", "-n", node.space, "-batch", "-"), check=True, text=True,
                   input="\n".join(commands))


def inside(node, *words):
    return subprocess.check_output(("ip", "netns", "exec", node.space, *words), text=True)


@contextlib.contextmanager
def within(node):
    """New sockets and /proc/sys/net are those of this node."""
    enter(f"/run/netns/{node.space}")
    try:
        yield
    finally:
        enter("/proc/1/ns/net")


def sysctl(node, name, value):
    with within(node), open(f"/proc/sys/net/{name}", "w", encoding="ascii") as file:
        file.write(str(value))


def socket_in(node, *kind):
    with within(node):
        return socket.socket(*kind)


def family_of(address):
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def has(node, address=ADDRESS):
    """Whether one of its devices has the address"""
    with socket_in(node, family_of(address), socket.SOCK_DGRAM) as sock:
        try:
            sock.bind((address, 0))
        except OSError:
            return False
    return True


def reaches(node, address=ADDRESS):
    """Whether a ping of this node gets an answer"""
    ip6 = ":" in address
    with socket_in(node, family_of(address), socket.SOCK_RAW, 58 if ip6 else 1) as sock:
        sock.settimeout(0.05)
        with contextlib.suppress(OSError):
            sock.sendto(struct.pack(">BBHI", *((128, 0, 0) if ip6 else (8, 0, 0xf7ff)), 0),
                        (address, 0))
            while sock.recv(99)[0 if ip6 else 20] != (129 if ip6 else 0):
                pass
            return True
    return False


def group(node):
    return node.ynl.dump("group-get", {})[0]


def candidacies(node):
    return {member["name"]: member.get("candidacy") for member in node.ynl.dump("member-get", {})}


def holders_told(node):
    return [(event["type"], event["peer"], event.get("candidacy")) for event in node.events()
            if event["type"].endswith("holder")]


def shows(out, text):
    """An empty text means that the command prints nothing."""
    return text in out if text else not out


def says(node, words, code, text):
    got, out = node.hbctl(*words.split())
    assert got == code and shows(out, text), (node.name, words, got, out)


def will_say(node, words, code, text):
    def does():
        got, out = node.hbctl(*words.split())
        return got == code and shows(out, text)
    with contextlib.suppress(AssertionError):
        return wait_for(text, does)
    return says(node, words, code, text)


@contextlib.contextmanager
def distant(node, ms):
    """Its heartbeats are so late. They have the highest priority, so nothing else is."""
    tc = "tc", "-n", node.space, "qdisc"
    run(*tc, "add", "dev", "eth0", "root", "handle", "1:", "prio")
    run(*tc, "add", "dev", "eth0", "parent", "1:1", "netem", "delay", f"{ms}ms")
    try:
        yield
    finally:
        run(*tc, "del", "dev", "eth0", "root")


def serve(node):
    """A process that is the service www"""
    return subprocess.Popen((HBCTL, "-n", node.space, "service", "run", "www", "--", "sleep", "1d"))


def claims(nodes, delay, *words):
    """Each node claims the right to stop, so long after the one before. Returns the winners."""
    asking = []
    for node in nodes:
        time.sleep(delay * bool(asking))
        asking.append(subprocess.Popen((HBCTL, "-n", node.space, "ok-to-stop", "--claim", *words),
                                       stdout=subprocess.DEVNULL))
    return [node for node, process in zip(nodes, asking) if not process.wait()]


def end(*processes):
    for process in processes:
        process.kill()
        process.wait()


def forget_members():
    """The nodes share /var/lib/hb with those of earlier tests, which had the same names."""
    for record in Path("/var/lib/hb").glob("groups.n[0-9]"):
        record.unlink()


def check_within(what, ms, most):
    if os.environ.get("HB_ICOUNT"):
        assert ms <= most, f"{what} takes {ms} ms, and not at most {most}"


class Subnet:
    """With the timing of the tests, a lease lasts 250 ms."""

    def __init__(self, folder, count=3, here=False):
        """With `here`, the first node is the guest itself."""
        self.file, key = f"{folder}/hb.conf", f"{folder}/key"
        run(HBCTL, "key", "generate", key)
        forget_members()
        self.settings = {"Key": key, "Interval": "50ms", "Multiplier": 3}
        self.group = {"Nodes": "n1 n2 n3", "Address": f"{ADDRESS}/24", "Holders": "n1 n2"}
        self.more = ""
        self.switch = Node("switch")
        batch(self.switch, "link add br0 up type bridge mcast_snooping 0")
        self.client = self.plug_in(CLIENT)
        self.nodes = [self.plug_in(number, 1 if here and number == 1 else None)
                      for number in range(1, count + 1)]
        self.networks = ["10.0.0"]
        self.asker = None

    def add_network(self):
        """Node N gets eth1 with 10.1.0.N, on a switch that the client does not reach."""
        batch(self.switch, "link add br1 up type bridge")
        for node in self.nodes:
            batch(self.switch, f"link add back{node.number} up master br1 type veth "
                  f"peer name eth1 netns {node.space}")
            batch(node, "link set eth1 up", f"addr add 10.1.0.{node.number}/24 dev eth1")
        self.networks.append("10.1.0")

    def plug_in(self, number, process=None):
        node = Node(f"n{number}", process)
        node.number = number
        batch(self.switch, f"link add port{number} up master br0 type veth peer name eth0 "
              f"netns {node.space} address {card(number).hex(':')}")
        sysctl(node, "ipv6/conf/eth0/accept_dad", 0)
        self.bring_up(node)
        return node

    @staticmethod
    def bring_up(node):
        """A node knows the card of the client, so that it answers at once."""
        batch(node, "link set lo up", "link set eth0 up",
              f"addr replace 10.0.0.{node.number}/24 dev eth0",
              f"addr replace fd00::{node.number}/64 dev eth0",
              f"neigh replace 10.0.0.{CLIENT} lladdr {card(CLIENT).hex(':')} dev eth0")

    def write(self, **changes):
        """Changes the group. None removes a setting."""
        self.group.update(changes)
        lines = ["[Cluster]", *(f"{key}={value}" for key, value in self.settings.items())]
        for node in self.nodes:
            lines += [f"[Node {node.name}]",
                      *(f"Address={each}.{node.number}" for each in self.networks)]
        lines += [self.more, "[Group web]",
                  *(f"{key}={value}" for key, value in self.group.items() if value)]
        with open(self.file, "w", encoding="utf-8") as file:
            file.write("\n".join(lines) + "\n")

    def apply(self, *nodes):
        for node in nodes:
            code, out = node.hbctl("apply", self.file)
            check(f"apply on {node.name}: {out}", code, 0)

    def start(self, **changes):
        """Returns the nodes. The first one holds, and the client has begun to ask."""
        self.write(**changes)
        self.apply(*self.nodes)
        first = self.nodes[0]
        wait_for("a holder", lambda: group(first).get("holder") and
                 candidacies(first)[first.name] == "candidate")
        check("the move", first.hbctl("move", "web", first.name), (0, ""))
        self.watch()
        self.settles_on(first)
        return self.nodes

    def watch(self, period_us=5000):
        self.asker = subprocess.Popen(
            ("ip", "netns", "exec", self.client.space, f"{HELPERS}/asker", str(period_us),
             str(len(self.nodes))), stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)

    def tally(self):
        """What the client has seen since the last call"""
        self.asker.stdin.write(b"\n")
        outage_us, *rest = map(int, self.asker.stdout.readline().split())
        return Tally(outage_us / 1000, *rest)

    def settles_on(self, node):
        """Only this node answers, or nobody for None. Returns the longest outage on the way."""
        seen = []

        def is_there():
            seen.append(self.tally())
            return seen[-1].card == (node.number if node else 0) and \
                [each for each in self.nodes if has(each)] == ([node] if node else []) and \
                (not node or not seen[-1].outage_ms)
        wait_for(f"the address on {node and node.name}", is_there)
        check("rounds in which two nodes answer", sum(each.overlaps for each in seen), 0)
        return max(each.outage_ms for each in seen)

    def stays_on(self, node, seconds=0.8):
        time.sleep(seconds)
        check("what the client sees", self.tally(), (0, 0, 0, node.number))

    @contextlib.contextmanager
    def unplugged(self, *nodes):
        """As without power: the switch forwards nothing, and the node learns nothing of it."""
        batch(self.switch, *(f"link set port{node.number} nomaster" for node in nodes))
        try:
            yield
        finally:
            batch(self.switch, *(f"link set port{node.number} master br0" for node in nodes))

    @staticmethod
    @contextlib.contextmanager
    def deaf(node, *others):
        """Its firewall drops the heartbeats and the VRRP of these nodes."""
        sources = ", ".join(f"10.0.0.{other.number}" for other in others)
        inside(node, "nft", "table ip deaf { chain c { type filter hook input priority 0; "
               f"ip saddr {{ {sources} }} ip protocol {{ udp, 112 }} drop; }}; }}")
        try:
            yield
        finally:
            inside(node, "nft", "delete table ip deaf")

    def close(self):
        if self.asker:
            self.asker.communicate()
        # A namespace takes its devices away only later, and the guest's own one stays.
        batch(self.switch, "link del port1")
        for node in self.switch, self.client, *self.nodes:
            node.ynl.sock.close()
            node.close()


def with_new_subnet(test, *_):
    with tempfile.TemporaryDirectory() as folder:
        subnet = Subnet(folder, getattr(test, "nodes", 3))
        try:
            test(subnet)
        except Exception:
            for node in subnet.nodes:
                print("#", node.name, holders_told(node)[-8:], candidacies(node))
            raise
        finally:
            subnet.close()


def with_nodes(count):
    def mark(test):
        test.nodes = count
        return test
    return mark


@contextlib.contextmanager
def prompt_softirqs():
    """The client expects each answer at once. Before Linux 6.5, a packet waits for ksoftirqd if
    that is runnable, and so for whichever process has the only CPU of the guest."""
    threads = [int(comm.parent.name) for comm in Path("/proc").glob("[0-9]*/comm")
               if os.environ.get("HB_ICOUNT") and int(comm.parent.name) < 30 and
               comm.read_text().startswith("ksoftirqd/")]
    for pid in threads:
        os.sched_setscheduler(pid, os.SCHED_FIFO, os.sched_param(1))
    try:
        yield
    finally:
        for pid in threads:
            os.sched_setscheduler(pid, os.SCHED_OTHER, os.sched_param(0))


@prompt_softirqs()
def main(functions):
    return nodes.main(functions, fixture=with_new_subnet)
