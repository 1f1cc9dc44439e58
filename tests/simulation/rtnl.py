# SPDX-License-Identifier: GPL-2.0
#
# What `ip` and `tc` do, in this process, because in simulated time only the start of
# processes is slow. The numbers are those of linux/rtnetlink.h, if_link.h and pkt_sched.h.

import contextlib
import ctypes
import ipaddress
import os
import socket
import struct

CLONE_NEWNET = 0x40000000
NEWLINK, DELLINK, GETLINK, NEWADDR, DELADDR = 16, 17, 18, 20, 21
NEWROUTE, DELROUTE, GETROUTE, NEWNEIGH = 24, 25, 26, 28
NEWRULE, DELRULE, NEWQDISC, DELQDISC = 32, 33, 36, 37
REQUEST, ACK, REPLACE, CREATE = 1, 4, 0x100, 0x400
ERROR = LOCAL = 2
ROOT, MAIN = 0xffffffff, 254
LIBC = ctypes.CDLL(None, use_errno=True)


def check(result):
    if result:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def attribute(kind, value):
    if isinstance(value, int):
        value = struct.pack("I", value)
    elif isinstance(value, str):
        value = value.encode() + b"\0"
    return struct.pack("HH", 4 + len(value), kind) + value + bytes(-len(value) % 4)


def attributes(values):
    return b"".join(attribute(*item) for item in values.items() if item[1] is not None)


def packed(address):
    return address and ipaddress.ip_address(address).packed


def family(address):
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def link(index=0, up=None, name=None, mac=None, below=None, master=None, space=None,
         kind=None, data=None):
    return struct.pack("BxHiII", 0, 0, index, bool(up), up is not None) + attributes({
        1: mac and bytes.fromhex(mac.replace(":", "")), 3: name, 5: below, 10: master,
        18: kind and attributes({1: kind, 2: data}), 28: space and space.fd})


class Space:
    """A network namespace. It ends when it is closed and has no other user."""

    def __init__(self, new=True):
        with self.visit():
            if new:
                check(LIBC.unshare(CLONE_NEWNET))
            self.fd = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
            self.sock = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW)

    @staticmethod
    @contextlib.contextmanager
    def visit():
        home = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        try:
            yield
        finally:
            check(LIBC.setns(home, CLONE_NEWNET))
            os.close(home)

    @contextlib.contextmanager
    def entered(self):
        with self.visit():
            check(LIBC.setns(self.fd, CLONE_NEWNET))
            yield

    def close(self):
        self.sock.close()
        os.close(self.fd)

    def sysctl(self, folder, **values):
        with self.entered():
            for name, value in values.items():
                fd = os.open(f"/proc/sys/net/{folder}/{name}", os.O_WRONLY)
                os.write(fd, str(value).encode())
                os.close(fd)

    def ask(self, kind, body, flags=ACK):
        self.sock.send(struct.pack("IHHII", 16 + len(body), kind, REQUEST | flags, 0, 0) + body)
        reply = self.sock.recv(8192)
        kind, code = struct.unpack_from("4xH10xi", reply)
        if kind == ERROR and code:
            raise OSError(-code, os.strerror(-code))
        return reply[16:]

    def index(self, name):
        """The number of a device. The kernel also completes a change of its carrier."""
        return struct.unpack_from("4xi", self.ask(GETLINK, link(name=name), 0))[0]

    def add_link(self, name, **values):
        self.ask(NEWLINK, link(name=name, **values), ACK | CREATE)
        return self.index(name)

    def set_link(self, index, **values):
        self.ask(NEWLINK, link(index, **values))

    def del_link(self, index):
        self.ask(DELLINK, link(index))

    def address(self, verb, index, address, prefix, dad=False):
        self.ask(verb, struct.pack("BBBBi", family(address), prefix, 0 if dad else 2, 0, index) +
                 attributes({1: packed(address), 2: packed(address)}),
                 ACK | (CREATE | REPLACE) * (verb == NEWADDR))

    def has(self, index, address):
        """Whether packets to this IPv6 address arrive. A worker adds the route for them."""
        to = packed(address)
        try:
            route = self.ask(GETROUTE, struct.pack("BB10x", family(address), 8 * len(to)) +
                             attributes({1: to, 3: index}), 0)
        except OSError:
            return False
        return route[7] == LOCAL

    def route(self, verb, to, prefix=None, index=None, via=None, source=None, table=MAIN):
        """Without a device the route is a black hole."""
        scope = 253 if index and not via else 0
        self.ask(verb, struct.pack("8BI", family(to), prefix or 8 * len(packed(to)), 0, 0, table,
                                   4, scope, 1 if index else 6, 0) +
                 attributes({1: packed(to), 4: index, 5: packed(via), 7: packed(source)}),
                 ACK | (CREATE | REPLACE) * (verb == NEWROUTE))

    def rule(self, verb, source, table):
        self.ask(verb, struct.pack("8BI", family(source), 0, 8 * len(packed(source)), 0, table, 0,
                                   0, 1, 0) + attributes({2: packed(source)}),
                 ACK | CREATE * (verb == NEWRULE))

    def neighbour(self, index, address, mac):
        self.ask(NEWNEIGH, struct.pack("B3xiHBB", family(address), index, 0x80, 0, 0) +
                 attributes({1: packed(address), 2: bytes.fromhex(mac.replace(":", ""))}),
                 ACK | CREATE | REPLACE)

    def netem(self, index, delay_us=0, jitter_us=0, loss=0, duplicate=0, reorder=0, corrupt=0,
              fifo=False):
        """Shares are in percent. Only a queue with a rate keeps the order of its packets."""
        loss, duplicate, reorder, corrupt = (
            int(share / 100 * 0xffffffff) for share in (loss, duplicate, reorder, corrupt))
        options = struct.pack("6I", 0, 10000, loss, bool(reorder), duplicate, 0) + attributes({
            3: struct.pack("II", reorder, 0), 4: struct.pack("II", corrupt, 0),
            6: struct.pack("IiIi", 4 * 10**9 * fifo, 0, 0, 0),
            10: struct.pack("q", delay_us * 1000), 11: struct.pack("q", jitter_us * 1000)})
        self.ask(NEWQDISC, struct.pack("4xi3I", index, 0, ROOT, 0) +
                 attributes({1: "netem", 2: options}), ACK | CREATE | REPLACE)

    def del_netem(self, index):
        self.ask(DELQDISC, struct.pack("4xi3I", index, 0, ROOT, 0))
