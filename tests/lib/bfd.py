# SPDX-License-Identifier: GPL-2.0
#
# A router that a test plays in BFD, packet by packet. It shares no code with the module, and it
# sends only when the test says so. Its own timing is 1 s x 255, so that node a waits for it.
#
# The kernel stamps each packet when it arrives. All times are of CLOCK_REALTIME, in ns.

import collections
import contextlib
import functools
import gc
import hashlib
import socket
import struct
import time

import nodes
from cables import with_new_nodes
from nodes import WAIT, check, enter, is_edit, steady
from promptly import MS, PROGRAM, S, dashed, need_virtual_time, reset, sleep

PORT, MULTIHOP_PORT = 3784, 4784
ADMIN_DOWN, DOWN, INIT, UP = range(4)
M, D, A, C, F, P = (1 << bit for bit in range(6))
EXPIRED, NEIGHBOR_DOWN, RESET, PATH_DOWN, ADMINISTRATIVE = 1, 3, 4, 5, 7
TYPES = {"simple": 1, "keyed-md5": 2, "meticulous-md5": 3, "keyed-sha1": 4, "meticulous-sha1": 5}
AT_ONCE = 5 * MS        # from a packet to its answer, or from a deadline to its effect
LAYOUT = struct.Struct(">4B5I")
SO_TIMESTAMPNS, IP_RECVTTL = 35, 12

Packet = collections.namedtuple(
    "Packet", "version diag state flags multiplier mine yours tx_us rx_us echo_us")
# With the bytes, the time, the TTL, and the sender's address and port
Heard = collections.namedtuple("Heard", (*Packet._fields, "data", "at", "ttl", "source"))
Key = collections.namedtuple("Key", "type id secret")
now = time.time_ns


def encode(packet, key=None, seq=0, reserved=0):
    """RFC 5880, sections 4.1 to 4.4, 6.7.3 and 6.7.4"""
    section, digest = b"", None
    if key and key.type == "simple":
        section = bytes((1, 3 + len(key.secret), key.id)) + key.secret
    elif key:
        digest = hashlib.md5 if key.type.endswith("md5") else hashlib.sha1
        size = digest().digest_size
        section = struct.pack(">4BI", TYPES[key.type], 8 + size, key.id, reserved,
                              seq % 2 ** 32) + key.secret.ljust(size, b"\0")
    data = LAYOUT.pack(packet.version << 5 | packet.diag,
                       packet.state << 6 | packet.flags | A * bool(key), packet.multiplier,
                       LAYOUT.size + len(section), *packet[5:10]) + section
    return data[:-size] + digest(data).digest() if digest else data


def decode(data):
    first, second, multiplier, length, *rest = LAYOUT.unpack_from(data)
    check("length", length, len(data))
    return Packet(first >> 5, first & 31, second >> 6, second & 63, multiplier, *rest)


def has(item, **fields):
    """A packet or a reply has these values."""
    values = item if isinstance(item, dict) else dashed(item._asdict())
    check(item, {name: values.get(name) for name in dashed(fields)}, dashed(fields))
    return item


def one(packets, **fields):
    check(f"number of {packets}", len(packets), 1)
    return has(packets[0], **fields)


def after(what, then, began, least, more=AT_ONCE):
    assert least <= then - began <= least + more, \
        f"{what} after {(then - began) / MS} ms, not {least / MS} ms and at most {more / MS} more"


def check_gaps(packets, interval, most=1.0):
    """RFC 5880, section 6.8.7. Returns them as parts of the interval."""
    gaps = [(b.at - a.at) / interval for a, b in zip(packets, packets[1:])]
    assert gaps and 0.75 <= min(gaps) and max(gaps) <= most, f"{interval / MS} ms x {gaps}"
    return gaps


def udp_socket(node, address, port=0, device=None):
    enter(f"/run/netns/{node.space}")
    sock = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_DGRAM)
    enter("/proc/1/ns/net")
    try:
        if device:
            sock.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, device.encode())
        sock.bind((address, port))
    except OSError:
        sock.close()
        raise
    return sock


class Peer:
    """What node a knows of a BFD peer"""

    def __init__(self, a, name):
        self.a, self.name = a, name
        self.seen = a.next_event() - 1

    def set(self, **attrs):
        """Returns a time before the request."""
        began = now()
        self.a.do("peer-set", {"name": self.name, **dashed(attrs)})
        return began

    def peer(self):
        return self.a.peer(self.name)

    def path(self, index=0):
        return self.a.path(self.name, index)

    def events(self):
        """Since the last call"""
        events = self.a.events(self.seen + 1)
        self.seen += len(events)
        return [event for event in events if event.get("peer") == self.name and not is_edit(event)]

    def tells(self, *wanted):
        """Node a has reported these events since the last call, and no others. Returns them."""
        events = self.events()
        check("events", [" ".join(word for word in (
            event["type"], *(event["to"], event["reason"]) * (event["type"] in ("state", "path")))
            if word not in ("state", "none")) for event in events], list(wanted))
        return events


class Router(Peer):
    """On node b. It sends from a low port, as some routers do."""

    sockets = contextlib.ExitStack()        # of the test that runs

    def __init__(self, a, b, address="10.0.0.2", to=None, port=PORT, device=None, name="r"):
        super().__init__(a, name)
        self.b, self.address, self.port, self.device = b, address, port, device
        self.to, self.key, self.seq, self.ttl = to or address[:-1] + "1", None, 0, 255
        self.own = Packet(1, 0, DOWN, 0, 255, 4711, 0, 1000000, 1000, 0)
        self.rx, self.tx = self.open(address, port), self.open(address, 1024 + port)
        self.rx.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
        self.rx.setsockopt(*((socket.IPPROTO_IPV6, socket.IPV6_RECVHOPLIMIT) if ":" in address else
                             (socket.IPPROTO_IP, IP_RECVTTL)), 1)
        self.rx.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", WAIT, 0))

    def open(self, address, port=0):
        return self.sockets.enter_context(udp_socket(self.b, address, port, self.device))

    def way(self, **more):
        """The path of node a to this router"""
        return {"addr6" if ":" in self.address else "addr4": self.address, **more}

    def add(self, **attrs):
        """Node a gets the peer: 300 ms x 3 unless given."""
        if self.key:
            attrs = {"bfd-auth": self.key.type,
                     "bfd-key": [{"id": self.key.id, "secret": self.key.secret}], **dashed(attrs)}
        self.a.do("peer-new", {"name": self.name, "protocol": "bfd", "path": [self.way()],
                               "multihop": int(self.port != PORT), **dashed(attrs)})

    ## Packets of node a

    def hear(self, flags=0):
        data, extras, _, source = self.rx.recvmsg(512, 512, flags)
        extras = {level == socket.SOL_SOCKET: value for level, _, value in extras}
        seconds, ns = struct.unpack("ll", extras[True])
        return Heard(*decode(data), data, seconds * S + ns, *struct.unpack("i", extras[False]),
                     source[:2])

    def heard(self, ns=0):
        """The unread packets after this time"""
        sleep(ns)
        packets = []
        with contextlib.suppress(BlockingIOError):
            while True:
                packets.append(self.hear(socket.MSG_DONTWAIT))
        return packets

    def listen(self, ns):
        self.heard()
        return self.heard(ns)

    def next(self):
        """The next periodic packet. Then there is no other one for 75 % of an interval."""
        self.heard(AT_ONCE)
        return self.hear()

    @contextlib.contextmanager
    def causes(self, **fields):
        """The block makes node a send such a packet at once, and no other."""
        self.next()
        yield
        one(self.heard(PROGRAM), **fields)

    ## Packets of the router

    def keep(self, **fields):
        """All later packets have these fields."""
        self.own = self.own._replace(**fields)

    def packet(self, **fields):
        self.seq += 1
        return encode(self.own._replace(**fields), self.key, self.seq)

    def send(self, data, sock=None, port=None):
        """Returns a time before the packet."""
        sock = sock or self.tx
        sock.setsockopt(*((socket.IPPROTO_IPV6, socket.IPV6_UNICAST_HOPS) if ":" in self.to else
                          (socket.IPPROTO_IP, socket.IP_TTL)), self.ttl)
        began = now()
        sock.sendto(data, (self.to, port or self.port))
        return began

    def say(self, **fields):
        return self.send(self.packet(**fields))

    def answers(self, **fields):
        """What node a sends at once for this packet"""
        self.next()
        self.say(**fields)
        return self.heard(AT_ONCE)

    def beat(self, ns, every=100 * MS):
        """Returns the time of the last packet."""
        for _ in range(ns // every):
            sleep(every)
            last = self.say()
        return last

    def counts(self, counter, data, **how):
        """The packet raises this counter, and no other."""
        before = self.a.do("stats-get")
        self.send(data, **how)
        sleep(AT_ONCE)
        check(f"counters for {data.hex()}",
              {name: count - before[name] for name, count in self.a.do("stats-get").items()
               if name.startswith(("rx-", "tx-answers", "events")) and count != before[name]},
              {counter: 1})

    def is_dropped(self, why, data, **how):
        """The packet changes only this counter, and is no sign of life."""
        before = self.path()
        self.counts(f"rx-drop-{why}", data, **how)
        path = self.path()
        check("path", (steady(path), path.get("rx-beats")),
              (steady(before), before.get("rx-beats")))
        assert path.get("silence-ns", 0) >= before.get("silence-ns", -AT_ONCE) + AT_ONCE, path

    ## Sessions

    def begin(self, **fields):
        """Node a goes from Down to Init."""
        self.heard(AT_ONCE)
        self.keep(state=DOWN, yours=0, **fields)
        self.say()
        while (answer := self.hear()).state != INIT:
            check("state", answer.state, DOWN)
        self.keep(yours=has(answer, yours=self.own.mine).mine)

    def meet(self, **fields):
        """A handshake, and the end of the Poll that follows it. Returns the time of the last
        packet of the router."""
        self.begin(**fields)
        self.keep(state=UP)
        self.say()
        while self.hear().state != UP:
            pass
        self.say(flags=F)
        return self.say()

    def up(self, **attrs):
        self.add(**attrs)
        self.meet()
        self.tells("up")


def play(test, a, b):
    with Router.sockets:
        router = Router(a, b)
        sleep(S)        # The kernel needs a while to notice a carrier, and to stamp packets.
        test(a, router)


def on_the_same_nodes(test, a, b):
    reset(a)
    play(test, a, b)


def on_new_nodes(test, *_):
    with_new_nodes(functools.partial(play, test))


def main(functions, new_nodes=False):
    """Each test gets node a and a router."""
    need_virtual_time()
    gc.disable()        # A collection would count as the time of an answer.
    return nodes.main(functions, fixture=on_new_nodes if new_nodes else on_the_same_nodes)
