#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A virtual IP with hb and with Debian's keepalived, in virtual time. Both get the same faults
# on the same kind of subnet. Prints a JSON object for each figure. FAULTS is the number of random
# faults, and REPEATS that of each other event. A loss of power with a short lease, and keepalived's
# next to it, has ten times as many.

import contextlib
import ctypes
import json
import os
import random
import signal
import socket
import struct
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from loads import hurry

# This folder has another nodes.py.
sys.path.insert(0, f"{os.path.dirname(os.path.abspath(__file__))}/../lib")
import bfd_speakers
import nodes
from nodes import HBCTL, check, main, stalls, wait_for
from subnet import ADDRESS, ADDRESS6, Subnet, batch, candidacies, group, has, reaches, socket_in
from witnesses import WAITS, Witness, slewed

FAULTS, REPEATS, DURATION = (int(os.environ.get(name, usual)) for name, usual in
                             (("FAULTS", 1000), ("REPEATS", 10), ("DURATION", 60)))
ROUND_MS = 2                # of the client, in the random faults
NS_PER_INSTRUCTION = 2      # see tests/guest/qemu/boot.sh
TRACKED, TRACKS = "vrrp_track_process www {\nprocess www-n1\n}", "track_process {\nwww\n}"
nodes.WAIT = 60


def report(**figure):
    print("#", json.dumps(figure), flush=True)


class Hb:
    """n1 and n2 can hold the address, and n3 is the witness. MS is the interval. A short lease
    lasts three intervals, and the usual one five. With `daemon`, the witness is hb-witness."""

    name = "hb"

    def __init__(self, net, ms=None, service=False, short=False, daemon=False, **_):
        self.net, self.modules, self.votes_at = net, net.nodes[:3 - daemon], 0
        self.witness = Witness(net.nodes[2].space, "n3", net.file) if daemon else None
        net.group["LeaseTime"] = short and f"{3 * ms}ms"
        net.settings = {"Key": net.settings["Key"],
                        **({"Interval": f"{ms}ms", "Multiplier": 3} if ms else {})}
        if service:
            net.more, net.group["Service"] = "[Service www]\nNodes=n1 n2", "www"
        net.write()
        for node in net.nodes:
            self.switch_on(node)

    def serve(self, node):
        return subprocess.Popen((HBCTL, "-n", node.space, "service", "run", "www", "--", "sleep",
                                 "1d"))

    def is_ready(self):
        return time.monotonic() > self.votes_at and all(
            group(node).get("holder") and
            list(candidacies(node).values()) == ["candidate", "candidate", "not-listed"]
            for node in self.modules)

    def switch_off(self, node):
        if node not in self.modules:
            self.end_witness(signal.SIGKILL)
            return
        node.do("change", {"groups": {}, "peer-del": [{"name": peer["name"]}
                                                      for peer in node.peers()]})

    def switch_on(self, node):
        if node in self.modules:
            self.net.apply(node)
        else:
            self.witness.start()
        self.votes_at = time.monotonic() + WAITS

    def start_witness(self):
        self.switch_on(self.net.nodes[2])

    def end_witness(self, how):
        self.witness.stop(how)

    def signal_witness(self, number):
        self.witness.signal(number)

    @staticmethod
    def move_from(node):
        check("the move", node.hbctl("move", "web"), (0, ""))

    def close(self):
        for node in self.net.nodes:
            self.switch_off(node)


class Keepalived:
    """VRRP 3 on n1 and n2. As with hb, a holder stays when the other node returns. Linux tells of
    processes only in its first namespace, so only n1 can have track_process."""

    name, votes_at = "keepalived", 0

    def __init__(self, net, ms=None, service=False, realtime=False, **_):
        self.net, self.daemons = net, {}
        for node in net.nodes[:2]:
            daemon = self.daemons[node] = bfd_speakers.Speaker(node)
            tracks = service and node.number == 1
            bfd_speakers.write(f"{daemon.folder}/conf", f"""
                global_defs {{
                    vrrp_version 3
                    {"vrrp_rt_priority 99" * realtime}
                }}
                {TRACKED * tracks}
                vrrp_instance web {{
                    interface eth0
                    virtual_router_id 7
                    priority {255 - node.number}
                    nopreempt
                    {f"advert_int {ms / 1000}" if ms else ""}
                    virtual_ipaddress {{
                        {ADDRESS}/24
                    }}
                    {TRACKS * tracks}
                }}""")
            self.switch_on(node)

    @staticmethod
    def serve(node):
        """The nodes share their processes, so each server has another name."""
        path = f"/run/www-{node.name}"
        if not os.path.exists(path):
            os.symlink(sys.executable, path)
        return subprocess.Popen((path, "-c", "import signal; signal.pause()"))

    def is_ready(self):
        return sorted(daemon.log().rpartition("ntering ")[2][:6]
                      for daemon in self.daemons.values()) == ["BACKUP", "MASTER"]

    def start_witness(self, *_):
        """It has no witness, so the faults of that program cost it nothing."""

    end_witness = signal_witness = start_witness

    def switch_off(self, node):
        if node in self.daemons:
            self.daemons[node].kill()
        if has(node):
            batch(node, f"addr del {ADDRESS}/24 dev eth0")

    def switch_on(self, node):
        if node not in self.daemons or self.daemons[node].processes:
            return
        daemon = self.daemons[node]
        for name in "pid", "vrrp.pid", "log":
            Path(f"{bfd_speakers.ROOT}{daemon.folder}/{name}").unlink(missing_ok=True)
        daemon.spawn("/usr/sbin/keepalived", "-n", "-l", "-P", "-G", "-f", f"{daemon.folder}/conf",
                     "-p", f"{daemon.folder}/pid", "-r", f"{daemon.folder}/vrrp.pid")

    def spare_from_load(self, node):
        """As if this node had a CPU of its own"""
        pid = Path(f"{bfd_speakers.ROOT}{self.daemons[node].folder}/vrrp.pid").read_text()
        os.sched_setscheduler(int(pid), os.SCHED_FIFO, os.sched_param(99))

    def move_from(self, node):
        """It has no command for this, so operators stop it."""
        process = self.daemons[node].processes.pop()
        process.terminate()
        process.wait()
        self.switch_on(node)

    def close(self):
        for daemon in self.daemons.values():
            daemon.__exit__(sys.exc_info()[0])


@contextlib.contextmanager
def running(kind, period_us=1000, **settings):
    with tempfile.TemporaryDirectory() as folder, \
            contextlib.closing(Subnet(folder, here=settings.get("service"))) as net, \
            contextlib.closing(kind(net, **settings)) as tool:
        net.watch(period_us)
        hurry(net.asker.pid)
        yield net, tool


def calm(net, tool):
    """Returns the holder, and what the client has seen on the way."""
    seen = []

    def is_calm():
        seen.append(net.tally())
        return seen[-1].card and not seen[-1].overlaps and tool.is_ready() and \
            sum(map(has, net.nodes)) == 1
    wait_for("one holder", is_calm)
    return net.nodes[seen[-1].card - 1], seen


def outage_ms(net, tool, ms, fault, phase):
    """The fault is a context. It begins after two intervals and this part of a third one."""
    old = calm(net, tool)[0]
    # A client of keepalived may have kept the card of the node that yielded.
    net.client.ip("neigh flush all")
    time.sleep((2 + phase) * (ms or 1000) / 1000)
    net.tally()
    with fault(old):
        seen = []
        wait_for("the new holder", lambda: seen.append(net.tally()) or
                 seen[-1].card not in (0, old.number) and not seen[-1].outage_ms)
    return max(each.outage_ms for each in seen)


def test_power(*_):
    for kind, ms, short in ((Hb, None, False), (Keepalived, None, False), (Hb, 10, False),
                            (Hb, 10, True), (Keepalived, 10, False), (Hb, 2, True)):
        times = REPEATS * (10 if short or ms and kind is Keepalived else 1)
        with running(kind, 1000 if ms else 5000, ms=ms, short=short) as (net, tool):
            report(what="power", tool=kind.name, interval_ms=ms, short=short,
                   ms=[outage_ms(net, tool, ms, net.unplugged, n / times) for n in range(times)])


def test_witnesses(*_):
    """The same losses of power with each kind of witness"""
    for ms, times in (None, REPEATS), (10, 3 * REPEATS):
        for daemon in False, True:
            with running(Hb, 1000 if ms else 5000, ms=ms, short=bool(ms),
                         daemon=daemon) as (net, tool):
                report(what="witnesses", daemon=daemon, interval_ms=ms,
                       ms=[outage_ms(net, tool, ms, net.unplugged, n / times)
                           for n in range(times)])


def test_cuts(*_):
    """A process that runs already does the cuts, so that they have their length."""
    with running(Hb, 100000, ms=10, short=True) as (net, tool), subprocess.Popen(
            ("ip", "-n", net.switch.space, "-batch", "-"), stdin=subprocess.PIPE, bufsize=0) as ip:
        lost = 0
        for number in range(4 * REPEATS):
            holder = calm(net, tool)[0]
            before = group(holder)["holder-changes"]
            time.sleep(0.1 + 0.01 * number / (4 * REPEATS))
            for words, seconds in ("nomaster", 0.017), ("master br0", 0.1):
                ip.stdin.write(f"link set port{holder.number} {words}\n".encode())
                time.sleep(seconds)
            lost += group(holder)["holder-changes"] != before
        report(what="cuts", cuts=4 * REPEATS, lost=lost)


def test_planned(*_):
    @contextlib.contextmanager
    def move(node):
        tool.move_from(node)
        yield

    def crash_ms():
        """The old holder still answers pings, so the outage lasts until the standby has it."""
        node, standby = net.nodes[:2]
        if calm(net, tool)[0] is standby:
            wait_for("the server", lambda: time.sleep(1) or tool.is_ready())
            tool.move_from(standby)
            wait_for("n1", lambda: calm(net, tool)[0] is node)
        time.sleep(1 + random.random())
        began = time.monotonic()
        servers[node].kill()
        servers[node].wait()
        while not has(standby):
            time.sleep(0.0005)
        took = time.monotonic() - began
        servers[node] = tool.serve(node)
        return 1000 * took
    for kind in Hb, Keepalived:
        with running(kind, service=True) as (net, tool):
            servers = {node: tool.serve(node) for node in net.nodes[:2]}
            report(what="move", tool=kind.name, interval_ms=None,
                   ms=[outage_ms(net, tool, None, move, n / REPEATS) for n in range(REPEATS)])
            report(what="crash", tool=kind.name, interval_ms=None,
                   ms=[crash_ms() for _ in range(REPEATS)])
            for server in servers.values():
                server.kill()
                server.wait()


def spin():
    """Instructions that do nothing, because the emulator runs these fastest"""
    if pid := os.fork():
        return pid
    libc, loop = ctypes.CDLL(None), 500 * b"\x90" + struct.pack("<Bi", 0xe9, -505)
    libc.valloc.restype = ctypes.c_void_p
    page = libc.valloc(4096)
    ctypes.memmove(page, loop, len(loop))
    libc.mprotect(ctypes.c_void_p(page), 4096, 7)
    signal.alarm(DURATION)
    os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(50))
    return ctypes.CFUNCTYPE(None)(page)()


def test_hogs(*_):
    """A false move has happened if the standby took the address. The log or the module counts."""
    def takeovers(tool):
        if tool.name == "hb":
            return sum(group(node)["holder-changes"] for node in tool.net.nodes[2:])
        return sum(daemon.log().count("Entering MASTER") for daemon in tool.daemons.values())
    for kind, ms, realtime in ((Hb, 10, False), (Hb, 2, False), (Keepalived, 10, False),
                               (Keepalived, 10, True)):
        with running(kind, 10000, ms=ms, realtime=realtime, short=True) as (net, tool):
            holder = calm(net, tool)[0]
            if kind is Keepalived:
                tool.spare_from_load(net.nodes[2 - holder.number])
            time.sleep(1)
            before, _ = takeovers(tool), net.tally()
            os.waitpid(spin(), 0)
            time.sleep(1)
            seen = net.tally()
            report(what="hogs", tool=kind.name, interval_ms=ms, realtime=realtime, seconds=DURATION,
                   moves=takeovers(tool) - before, outage_ms=seen.outage_ms)


def test_families(*_):
    """How long after a planned move does the client get an answer from each address?"""
    def move_ms():
        time.sleep(1 + random.random())
        with socket_in(net.client, socket.AF_INET, socket.SOCK_RAW, 1) as four, \
                socket_in(net.client, socket.AF_INET6, socket.SOCK_RAW, 58) as six:
            asks = {four: (ADDRESS, b"\x08\0\xf7\xff\0\0\0\0", 20, 0),
                    six: (ADDRESS6, b"\x80" + bytes(7), 0, 129)}
            holder = net.nodes[0] if has(net.nodes[0]) else net.nodes[1]
            began, took = time.monotonic(), {}
            holder.do("address-move", {"name": "web"})
            while len(took) < 2:
                for sock in asks.keys() - took.keys():
                    address, request, place, reply = asks[sock]
                    with contextlib.suppress(OSError):
                        sock.sendto(request, socket.MSG_DONTWAIT, (address, 0))
                        while sock.recv(99, socket.MSG_DONTWAIT)[place] != reply:
                            pass
                        took[sock] = 1000 * (time.monotonic() - began)
                time.sleep(0.001)
        return took[four], took[six]

    def measure(loop):
        for family, times in zip((4, 6), zip(*(move_ms() for _ in range(REPEATS)))):
            report(what="families", family=family, loop=loop, ms=times)
    with running(Hb, 100000) as (net, tool):
        net.write(Address=f"{ADDRESS}/24 {ADDRESS6}/64")
        net.apply(*net.nodes)
        calm(net, tool)
        wait_for("IPv6", lambda: reaches(net.client, ADDRESS6))
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(60))
        measure(loop=False)
        hog = spin()
        measure(loop=True)
        os.kill(hog, signal.SIGKILL)
        os.waitpid(hog, 0)
        os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))


class Faults:
    """Each method is a context in which a node has this fault."""

    def __init__(self, net, tool, stall):
        self.net, self.tool, self.stall, self.dice = net, tool, stall, random.Random(1)

    def wait(self, most=0.12):
        time.sleep(self.dice.uniform(0, most))

    def cable(self, node):
        return self.net.unplugged(node)

    def one_way_loss(self, node):
        others = [other for other in self.net.nodes if other is not node]
        return self.net.deaf(node, *self.dice.sample(others, self.dice.randint(1, 2)))

    @contextlib.contextmanager
    def flapping(self, node):
        for _ in range(3):
            with self.net.unplugged(node):
                self.wait(0.06)
            self.wait(0.03)
        yield

    @contextlib.contextmanager
    def restart(self, node):
        with self.net.unplugged(node):
            self.tool.switch_off(node)
        yield
        self.tool.switch_on(node)

    @contextlib.contextmanager
    def pause(self, _node):
        self.stall("all", self.dice.randint(1, 100))
        yield

    @contextlib.contextmanager
    def lasting_cable(self, node):
        with self.cable(node):
            time.sleep(1)
            yield

    @contextlib.contextmanager
    def lasting_one_way_loss(self, node):
        with self.one_way_loss(node):
            time.sleep(1)
            yield

    @contextlib.contextmanager
    def stopped_witness(self, _node):
        self.tool.signal_witness(signal.SIGSTOP)
        yield
        self.tool.signal_witness(signal.SIGCONT)

    @contextlib.contextmanager
    def killed_witness(self, _node):
        self.tool.end_witness(signal.SIGKILL)
        self.tool.start_witness()
        yield

    @contextlib.contextmanager
    def witness_in_a_restart_loop(self, _node):
        for _ in range(3):
            self.tool.end_witness(self.dice.choice((signal.SIGTERM, signal.SIGKILL)))
            self.tool.start_witness()
            self.wait(0.06)
        yield

    def slewed_clock(self, _node):
        """The nodes share their clock."""
        return slewed(self.dice.choice((-10, 10)))

    def draw(self, node):
        kinds = [self.cable, self.one_way_loss, self.flapping, self.restart, self.pause,
                 self.lasting_cable, self.lasting_one_way_loss]
        if node is self.net.nodes[2]:
            kinds += [self.stopped_witness, self.killed_witness, self.witness_in_a_restart_loop,
                      self.slewed_clock]
        return self.dice.choice(kinds)

    def rest(self):
        """Most of the run is the wait of a member after its start. To keep the run short, a client
        that is served then asks only every 50 ms."""
        while time.monotonic() < self.tool.votes_at - 0.3:
            yield (seen := self.net.tally())
            if seen.card and not seen.outage_ms and not seen.overlaps:
                self.net.asker.send_signal(signal.SIGSTOP)
            time.sleep(0.05)
            self.net.asker.send_signal(signal.SIGCONT)

    def recover(self):
        """Returns what the client has seen since the last call. Once there is one holder, the
        client forgets its card, so that an old entry of ARP does not count against keepalived."""
        seen = [*self.rest(), *calm(self.net, self.tool)[1]]
        if seen[-1].outage_ms and (seen := [*seen, self.net.tally()])[-1].outage_ms:
            self.net.client.ip("neigh flush all")
            wait_for("an answer", lambda: seen.append(self.net.tally()) or not seen[-1].outage_ms)
        return seen

    def play(self):
        """A third of the faults meet a second one on another node. Yields the first kind, for how
        many milliseconds two nodes have answered, and the longest wait of the client."""
        self.recover()
        for _ in range(FAULTS):
            with contextlib.ExitStack() as stack:
                victims = self.dice.sample(self.net.nodes, self.dice.choice((1, 1, 2)))
                chosen = [self.draw(node) for node in victims]
                for kind, node in zip(chosen, victims):
                    stack.enter_context(kind(node))
                    self.wait()
            seen = self.recover()
            yield (chosen[0].__name__, ROUND_MS * sum(each.overlaps for each in seen),
                   round(max(each.outage_ms for each in seen)))


def test_faults(*_):
    """Both get the same draws. For each kind, the figures are the number of faults, and the number
    of those in which two nodes answered. The times follow, without the zeros."""
    for kind in Hb, Keepalived:
        with stalls() as stall, \
                running(kind, 1000 * ROUND_MS, ms=10, short=True, daemon=True) as (net, tool):
            counts, two, nobody = {}, {}, {}
            for name, two_ms, nobody_ms in Faults(net, tool, stall).play():
                played, both = counts.get(name, (0, 0))
                counts[name] = played + 1, both + bool(two_ms)
                two.setdefault(name, []).extend(filter(None, [two_ms]))
                nobody.setdefault(name, []).extend(filter(None, [nobody_ms]))
            report(what="faults", tool=kind.name, kinds=counts, two_ms=two, nobody_ms=nobody)
            assert kind is Keepalived or not any(two.values()), two


def test_gate(*_):
    """Datagrams from n2 to itself pass the hook for leaving and the one for arriving."""
    def instructions(to):
        with socket_in(node, socket.AF_INET6 if ":" in to else socket.AF_INET,
                       socket.SOCK_DGRAM) as sock:
            sock.bind((to, 0))
            sock.connect(sock.getsockname())
            times = []
            for _ in range(500):
                began = time.monotonic_ns()
                sock.send(b"?")
                sock.recv(1)
                times.append(time.monotonic_ns() - began)
        return min(times) // NS_PER_INSTRUCTION

    def both():
        return [instructions(to) for to in ("10.0.0.2", "fd00::2")]
    with tempfile.TemporaryDirectory() as folder, contextlib.closing(Subnet(folder)) as net:
        node = net.nodes[1]
        # The first hook anywhere costs each packet a lookup, and real nodes have some.
        with net.deaf(net.client, node):
            net.write(Address=None, Holders=None)
            net.apply(*net.nodes)
            node.do("group-del", {"name": "web"})
            before = both()
            for name, address in (("no address", None), ("IPv4", ADDRESS), ("IPv6", "fd00::100")):
                net.write(Address=address, Holders=None)
                net.apply(*net.nodes)
                report(what="gate", address=name,
                       instructions=[(new - old) // 2 for new, old in zip(both(), before)])


if __name__ == "__main__":
    sys.exit(main(globals(), bfd_speakers.prepare))
