#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# COUNT bad requests, made from good ones with all attributes of the specification, and as
# many bad packets of a peer f, and some in BFD. SEED repeats a run. If the kernel tells what
# of the module has run (KCOV), inputs that reach something new are kept and changed further.
# The checks of the kernel find mistakes. Nodes a and b stay up, and still work afterwards.
#
#   +------------------+           +-----------------------+
#   | B   node b       |           | A   node a            |           this program
#   |             eth0 +-----------+ eth0            fuzz0 +---------- plays peer f
#   | 10.0.0.2         |           | 10.0.0.1     10.0.9.1 |           at 10.0.9.2
#   +------------------+           +-----------------------+

import ctypes
import fcntl
import os
import random
import socket
import struct
import subprocess
import sys
import time

from attributes import ADDRESS, bfd_key, key, settings
from nodes import HEADER, Netlink, Node, add_both, check, enter, main, run, sets_up, skip, wait_for

COUNT = int(os.environ.get("COUNT", 20000))
SEED = os.environ.get("SEED", str(random.randrange(2 ** 32)))
ROUND = 128             # inputs until the good ones restore the configuration
TAME_US = 10000         # peers that beat more often would leave no CPU
EDGES = (0, 1, 99, 100, 127, 128, 255, 256, 65535, 65536, 60000000, 60000001, 2 ** 31 - 1,
         2 ** 32 - 1)
KCOV, KCOV_INIT_TRACE, KCOV_ENABLE = "/sys/kernel/debug/kcov", 0x80086301, 0x6364
TRACE = 1 << 16
LENGTH, SOURCE, TARGET, SESSION, ECHO, SEQ, HEARD = 3, 6, 7, 8, 9, 10, 16


class Coverage:
    """Places of the module that have run in this thread."""

    def __init__(self):
        self.places, self.trace = set(), None
        if not os.path.exists(KCOV):
            return
        libc = ctypes.CDLL(None)
        libc.mmap.restype = ctypes.c_void_p
        kcov = os.open(KCOV, os.O_RDWR)
        fcntl.ioctl(kcov, KCOV_INIT_TRACE, TRACE)
        address = libc.mmap(None, ctypes.c_size_t(TRACE * 8), 3, 1, kcov, ctypes.c_long(0))
        self.trace = (ctypes.c_ulong * TRACE).from_address(address)
        fcntl.ioctl(kcov, KCOV_ENABLE, 0)

    def grows(self, send, data):
        """Whether this input reaches a new place."""
        if not self.trace:
            return send(data)
        self.trace[0] = 0
        send(data)
        new = set(self.trace[1:self.trace[0] + 1]) - self.places
        self.places |= new
        return bool(new)


COVERAGE = Coverage()


def changed(inputs):
    data = bytearray(random.choice(inputs))
    for _ in range(random.randrange(6)):
        at = random.randrange(len(data) + 1) & ~3
        other = random.choice(inputs)
        start = random.randrange(len(other) + 1) & ~3
        kind = random.randrange(6)
        if kind == 0 and data:
            data[random.randrange(len(data))] ^= 1 << random.randrange(8)
        elif kind in (1, 2):
            data[at:at + 4] = struct.pack("=I" if kind == 1 else ">I", random.choice(EDGES))
        elif kind == 3:
            del data[at:at + random.randrange(0, 32, 4)]
        elif kind == 4:
            del data[random.randrange(len(data) + 1):]
        else:
            data[at:at] = other[start:start + random.randrange(64)]
    return data[:1024]


def throw(kind, good, send, restore=lambda: None, count=COUNT):
    random.seed(SEED)
    COVERAGE.places.clear()
    kept = list(good)
    for number in range(count):
        if number % ROUND == 0:
            restore()
            time.sleep(0.01)
        data = changed(kept)
        if COVERAGE.grows(send, data):
            kept.append(bytes(data))
    print(f"# {kind}, seed {SEED}: {len(kept)} kept, {len(COVERAGE.places)} places reached")
    assert not COVERAGE.trace or len(COVERAGE.places) > 100


def good_requests(node):
    """Requests without struct nlmsghdr, which succeed in this order."""
    requests = [("peer-del", {"all": True}),
                ("node-set", {"name": "f", "port": 7694, "key": [key(1)], "key-send": 1}),
                ("peer-new", {"name": "p", "path": [{"addr4": ADDRESS}]})]
    for request, base in (("peer-set", {"name": "p"}), ("node-set", {})):
        requests += [(request, {**base, **setting.good[len(setting.good) // 2]})
                     for setting in settings(request)
                     if setting.good and setting.path not in ("name", "port")]
    requests += [("peer-new", {"name": "r", "protocol": "bfd", "path": [{"addr4": ADDRESS}]})]
    requests += [("peer-set", {"name": "r", **setting.good[-1]})
                 for setting in settings("peer-set", bfd=True)]
    requests += [("peer-set", {"name": "r", "service": "s", "withdraw": 0}),
                 ("path-new", {"name": "r", "path": [{"addr6": "fe80::1", "ifname": "lo"}]}),
                 ("node-get", {"key-peer": "r", "bfd-key": bfd_key(1)})]
    requests += [("node-set", {"leave": True}), ("peer-set", {"all": True, "enabled": 1}),
                 ("peer-get", {"name": "p"}), ("event-get", {"since": 1})]
    unit, process = {"name": "u", "unit": "u.service"}, {"name": "s", "detect-us": 10000, "user": 1}
    checked = {"name": "c", "deadline-us": 10000}
    requests += [("change", {"services": {"service": [unit, process, checked]}}),
                 ("service-set", {"name": "c", "renew": True, "state": "up"}),
                 ("service-set", {**unit, "state": "exited", "reason": "error"}),
                 ("service-set", {**unit, "state": "stopped", "incarnation": 1, "phase": "ended"}),
                 ("service-del", {"name": "s"}), ("service-new", process)]
    requests += [(name, {}) for name in node.ynl.ops if name.endswith("-get")]
    return [node.ynl._encode_message(node.ynl.ops[request], attrs, [], 1)[16:]
            for request, attrs in requests]


def test_requests(_a, _b):
    node = Node("f")
    interval = node.ynl.attr_sets["peer"]["interval-us"].value

    def mend(data):
        """Mostly with lengths that fit, and no peer that beats too often."""
        at = 4
        while at + 4 <= len(data):
            length, kind = struct.unpack_from("=HH", data, at)
            if not 4 <= length <= len(data) - at:
                length = len(data) - at
                struct.pack_into("=H", data, at, length)
            if kind == interval and length >= 8 and \
                    100 <= struct.unpack_from("=I", data, at + 4)[0] < TAME_US:
                struct.pack_into("=I", data, at + 4, TAME_US)
            at += length + 3 & ~3

    def send(data, flags=0):
        sock = node.ynl.sock
        try:
            sock.send(struct.pack("=IHHII", 16 + len(data), node.ynl.nlproto.family_id,
                                  Netlink.NLM_F_REQUEST | Netlink.NLM_F_ACK | flags, 1, 0) +
                      data)
            while sock.recv(1 << 17, socket.MSG_DONTWAIT):
                pass
        except OSError:
            pass            # all was read, or a dump is not over

    def restore():
        for data in good:
            send(data)
            send(data, Netlink.NLM_F_DUMP)

    def mended(data):
        if random.randrange(8):
            mend(data)
        send(data, random.choice((0, 0, Netlink.NLM_F_DUMP)))

    good = good_requests(node)
    throw("requests", good, mended, restore)
    node.do("peer-del", {"all": True})
    node.close()


def open_tun(node):
    enter(f"/run/netns/{node.space}")
    tun = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(tun, 0x400454ca, struct.pack("16sH22x", b"fuzz0", 0x1001))  # TUNSETIFF
    enter("/proc/1/ns/net")
    run("ip", "-n", node.space, "addr", "add", "10.0.9.1/24", "dev", "fuzz0")
    run("ip", "-n", node.space, "link", "set", "fuzz0", "up")
    return tun


def checksum(data):
    total = sum(struct.unpack(f">{len(data) // 2}H", data))
    return ~(total + (total >> 16)) & 0xffff


def inject(tun, port, data):
    """From f to a. Some packets get a wrong bit in their IP or UDP header."""
    ip = bytearray(struct.pack(">BBHHHBBH4s4sHHHH", 0x45, 0, 28 + len(data), 0, 0, 255, 17,
                               0, b"\x0a\0\x09\x02", b"\x0a\0\x09\x01", port, port,
                               8 + len(data), 0))
    if not random.randrange(16):
        ip[random.randrange(28)] ^= 1 << random.randrange(8)
    ip[10:12] = b"\0\0"
    ip[10:12] = struct.pack(">H", checksum(ip[:20]))
    try:
        os.write(tun, ip + data)
    except OSError:
        pass            # not even an IP packet


@sets_up
def test_pair_is_up(a, b):
    add_both(a, b)


def test_packets(a, b):
    tun = open_tun(a)
    a.do("peer-new", {"name": "f", "path": [{"addr4": "10.0.9.2"}], "interval-us": 100000,
                      "auth": "none"})
    since = a.ynl.dump("event-get", {})[-1]["next"]
    heard, seq = [0] * 23, 0

    def listen():
        nonlocal heard
        try:
            while True:
                packet = os.read(tun, 2048)
                if packet[0] >> 4 == 4 and len(packet) >= 28 + HEADER.size:
                    heard = HEADER.unpack_from(packet, 28)
        except BlockingIOError:
            pass

    def mend(data):
        """Mostly from f, to a, and in the session of now."""
        nonlocal seq
        seq += 1
        fields = list(HEADER.unpack_from(data))
        for field, value in ((LENGTH, len(data)), (SOURCE, heard[TARGET]),
                             (TARGET, heard[SOURCE]), (SESSION, heard[ECHO] or 4711),
                             (ECHO, heard[SESSION] if random.randrange(8) else 0),
                             (SEQ, seq), (HEARD, heard[SEQ])):
            if random.randrange(16):
                fields[field] = value
        HEADER.pack_into(data, 0, *fields)

    def send(data):
        listen()
        if len(data) >= HEADER.size:
            mend(data)
        inject(tun, 7694, data)

    beat = [1, 1, 0, 96, 3, 0, 0, 0, 4711, 0, 0, 42, 100000, 100000] + [0] * 9
    goodbye = [1, 2] + beat[2:]
    throw("packets", [HEADER.pack(*beat), HEADER.pack(*goodbye)], send)
    dropped = sum(value for name, value in a.do("stats-get").items()
                  if name.startswith("rx-drop"))
    assert dropped > 100, dropped
    assert a.peer("f")["ups"], "f was never heard"
    check("changes of b", [event for page in a.ynl.dump("event-get", {"since": since})
                           for event in page.get("event", ())
                           if event["peer"] == "b" and event["type"] == "state"], [])
    a.do("peer-del", {"name": "f"})
    os.close(tun)


def test_bfd_packets(a, _b):
    """Peer f has a single hop, and g has multihop and a password. Meanwhile f is changed."""
    tun = open_tun(a)
    peers = {"f": {}, "g": {"multihop": 1, "bfd-auth": "simple", "bfd-key": [bfd_key(1)]}}
    for name, attrs in peers.items():
        a.do("peer-new", {"name": name, "protocol": "bfd", "interval-us": TAME_US,
                          "path": [{"addr4": "10.0.9.2", "ifname": "fuzz0"}], **attrs})
    sessions = [struct.pack(">I", a.path(name)["session"]) for name in peers]

    def send(data):
        signed = len(data) > 1 and bool(data[1] & 4)
        if len(data) >= 12 and random.randrange(4):
            data[8:12] = sessions[signed]
        inject(tun, 4784 if signed else 3784, data)

    def change():
        a.do("peer-set", {"name": "f", "interval-us": TAME_US << random.randrange(8),
                          "enabled": int(random.random() < 0.8), "passive": random.randrange(2),
                          "withdraw": int(random.random() < 0.2)})

    good = [struct.pack(">4B5I", 0x20, state << 6 | flags | 4 * bool(auth), 3, 24 + len(auth), 1, 0,
                        TAME_US, TAME_US, 0) + auth
            for state in range(4) for flags in (0, 2, 0x10, 0x20)
            for auth in (b"", b"\x01\x09\x01secret")]
    throw("BFD", good, send, change, COUNT // 4)
    for name in peers:
        assert a.peer(name)["ups"], f"{name} was never up"
        a.do("peer-del", {"name": name})
    os.close(tun)


def test_still_works(a, b):
    with b.silent():
        wait_for("the death of b", lambda: a.peer("b")["state"] == "down")
    wait_for("its return", lambda: a.peer("b")["state"] == "up")


subprocess.run(("modprobe", "-q", "tun"), check=False)
if not os.path.exists("/dev/net/tun"):
    skip("there is no TUN device here")
sys.exit(main(globals()))
