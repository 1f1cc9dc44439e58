#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The five types of authentication of BFD: RFC 5880, sections 4.2 to 4.4 and 6.7.

import functools
import sys

from attributes import bfd_key
from bfd import ADMIN_DOWN, DOWN, TYPES, UP, Key, encode, has, main
from nodes import check
from promptly import MS, S, sleep

NUMBERED = [name for name in TYPES if name != "simple"]


def secret_for(kind):
    """The longest one, which is no text"""
    return bytes(range(0, 240, 12))[:20 if kind.endswith("sha1") else 16]


def seq_of(packet):
    return int.from_bytes(packet.data[28:32])


def check_signed(packets, key):
    assert packets
    for packet in packets:
        check("bytes", packet.data.hex(), encode(packet, key, seq_of(packet)).hex())


def sent_packets(kind, a, r):
    """4.2 to 4.4, 6.7.2 to 6.7.4. 6.8.1: the first sequence number is random."""
    first = set()
    for number, secret in (0, b"k"), (7, b"a text"), (255, secret_for(kind)):
        r.key = Key(kind, number, secret)
        r.up()
        packets = r.listen(2 * S)
        a.do("peer-del", {"name": "r"})
        check_signed(packets + r.heard(), r.key)
        first.add(seq_of(packets[0]) >> 12)
        if kind in NUMBERED:
            check("numbers", [(seq_of(each) - seq_of(packets[0])) % 2 ** 32 for each in packets],
                  list(range(len(packets))))
    assert kind not in NUMBERED or len(first) > 1, first


def wrong_packets(kind, _a, r):
    """6.7.1 to 6.7.4, 6.8.6: none of them ends the session, or switches authentication off."""
    key = r.key = Key(kind, 7, secret_for(kind))
    r.up()
    end, seq = r.own._replace(state=ADMIN_DOWN), r.seq + 1
    good = encode(end, key, seq)
    r.is_dropped("unsigned", encode(end))
    for other in set(TYPES) - {kind}:
        r.is_dropped("tag", encode(end, Key(other, 7, key.secret[:16]), seq))
    for wrong in {"id": 8}, {"secret": key.secret[:-1]}, {"secret": key.secret[:-1] + b"x"}:
        r.is_dropped("tag", encode(end, key._replace(**wrong), seq))
    r.is_dropped("tag", good[:25] + bytes([good[25] - 1]) + good[26:])
    for length in 26, 27, len(good) - 1, 255:
        r.is_dropped("tag", (good[:3] + bytes([length]) + good[4:]).ljust(255, b"\0")[:length])
    # RFC 5881, section 5, would allow this one.
    r.ttl = 254
    r.is_dropped("ttl", good)
    r.ttl = 255
    r.tells()
    r.send(encode(end, key, seq, reserved=255))
    sleep(S)
    r.tells("left admin")


def sequence_numbers(kind, _a, r):
    """6.7.3, 6.7.4: up to three times the multiplier ahead, modulo 2^32"""
    r.key, r.seq = Key(kind, 1, b"secret"), 2 ** 32 - 10
    r.keep(multiplier=20)
    r.up()
    for ahead in -1, 61, 2 ** 31:
        r.is_dropped("replay", encode(r.own, r.key, r.seq + ahead))
    for ahead, counter in ((0, "rx-drop-replay" if "meticulous" in kind else "rx-beats"),
                           (60, "rx-beats"), (1, "rx-drop-replay"), (61, "rx-beats")):
        r.counts(counter, encode(r.own, r.key, r.seq + ahead))


tests_of_types = {f"{test.__name__}_{kind}": functools.partial(test, kind)
                  for test, kinds in ((sent_packets, TYPES), (wrong_packets, TYPES),
                                      (sequence_numbers, NUMBERED)) for kind in kinds}


def test_forgery_teaches_no_number(_a, r):
    """6.7.3 would learn the number first, and so lock the peer out."""
    r.key = Key("meticulous-sha1", 1, b"secret")
    r.add()
    r.is_dropped("tag", encode(r.own, r.key._replace(secret=b"guess"), 2 ** 31))
    r.meet()


def test_number_is_forgotten(_a, r):
    """6.8.1: after two silent detection times, so that a peer can restart"""
    r.key, r.seq = Key("keyed-sha1", 1, b"secret"), 1000
    r.keep(multiplier=3)
    r.up()
    r.say()
    r.seq = 0
    sleep(5800 * MS)
    r.is_dropped("replay", r.packet(state=DOWN, yours=0))
    sleep(200 * MS)
    r.meet()
    r.tells("down timeout", "up")


def test_keys_change_without_a_flap(_a, r):
    """Add the new key, send with it, and remove the old one. The detection time is 900 ms."""
    old, new = Key("meticulous-sha1", 1, b"old"), Key("meticulous-sha1", 2, b"new")
    keys = [bfd_key(key.id, key.secret) for key in (new, old)]
    r.key = old
    r.up()
    r.keep(multiplier=3, tx_us=100000)
    for attrs, ours, r.key in (({"bfd_key": keys}, old, old), ({}, old, new),
                               ({"bfd_key_send": 2}, new, old), ({"bfd_key": keys[:1]}, new, new)):
        r.set(**attrs)
        r.heard()
        r.beat(1200 * MS, every=300 * MS)
        check_signed([has(each, state=UP) for each in r.heard()], ours)
    r.is_dropped("tag", encode(r.own, old, r.seq + 1))
    has(r.peer(), bfd_key=[{"id": 2}], bfd_key_send=2)
    r.tells()


def test_obstacles(_a, r):
    """The operator learns why the session does not come up."""
    key = r.key = Key("keyed-md5", 1, b"secret")
    r.add()
    for r.key, obstacle in ((None, "unsigned"), (key._replace(type="simple"), "auth-type"),
                            (key._replace(id=2), "key-id"), (key._replace(secret=b"x"), "key"),
                            (key, "signed")):
        if obstacle == "signed":
            r.set(bfd_auth="none")
        r.say()
        sleep(100 * MS)
        has(r.path(), obstacle=obstacle, bfd_state="down")


def test_a_key_is_found_but_not_shown(a, r):
    r.add(bfd_auth="simple", bfd_key=[bfd_key(3), bfd_key(4, b"other")])
    has(r.peer(), auth="peer-key", bfd_key=[{"id": 3}, {"id": 4}], bfd_key_send=3)
    for name, key, found in (("r", bfd_key(3), 1), ("r", bfd_key(4), 0), ("x", bfd_key(3), 0),
                             ("r", bfd_key(3, b"secret\0"), 0), ("r", bfd_key(4, b"other"), 1)):
        has(a.do("node-get", {"key-peer": name, "bfd-key": key}), key_found=found)


sys.exit(main(globals()))
