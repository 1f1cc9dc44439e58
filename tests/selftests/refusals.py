#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Every refused request changes nothing, names the attribute to blame and says why. All
# peers, keys, sessions and counters stay as they were. So do they if the request is one
# part of a transaction, whose other parts are good. settings.py tests the limits of each
# attribute in the same way.
#
# Node a is in a session with b, and has the peers c and gone, which never answer.

import errno
import glob
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import time

from attributes import OF_A_PATH, bfd_key, key, settings
from nodes import (FIRST, HBCTL, ROOT, NlError, Node, Skip, add_both, check, enter, main, sets_up,
                   wait_for)

AT = [{"addr4": "10.0.0.9"}]
NO_NAME = "name this node first: hbctl node set name NAME"
NO_KEY = ("the node has no key: run 'hbctl node set key-file FILE' with the same key on all nodes; "
          "'hbctl key generate FILE' makes one")
IN_USE = "the node has a peer, a group or a service: delete these first"
NOBODY = 65534
PATHS = [{"addr4": f"10.0.0.{number}"} for number in range(11, 20)]
PARTS = {"node-set": "node", "peer-new": "peer-new", "peer-set": "peer-set",
         "peer-del": "peer-del"}
VALUES = {"string": "x", "nest": {}, "flag": True, "binary": b"x"}      # else 1
# Netlink can name a missing attribute only from Linux 6.1 on.
TYPES = pathlib.Path("/sys/kernel/btf/vmlinux")
NAMES_MISSING = not TYPES.exists() or b"\0miss_type\0" in TYPES.read_bytes()
tested = set()


def hyphens(attrs):
    return {name.replace("_", "-"): value for name, value in attrs.items()}


def yes(node, request, /, **attrs):
    node.do(request, hyphens(attrs))


def check_refusal(node, request, attrs, want):
    """WANT is the error, the attribute to blame or "no" and a missing one, and the text."""
    if not NAMES_MISSING and (want[1] or "").startswith("no "):
        want = want[0], None, want[2]
    error, said = node.refuses(request, attrs)
    missing = said.get("miss-type")
    if "miss-nest" in said:
        # The client does not look for the nest that lacks the attribute.
        missing = node.family.attr_sets["peer"].attrs_by_val[missing].name
    check(f"refusal of {request} {attrs}",
          (errno.errorcode[error], f"no {missing}" if missing else said.get("bad-attr"),
           said["msg"]), want)


def good_parts(but):
    """Parts of a transaction that would succeed without the peer BUT."""
    return {"node": {"maintenance-us": 2 ** 64 - 1},
            "peer-del": [{"name": "gone"}],
            "peer-new": [{"name": "new", "path": PATHS[:2], "auth": "none"}],
            "peer-set": [{"name": "b" if but == "c" else "c", "path": PATHS[2:4],
                          "hold-up-us": 1, "enabled": 0}]}


def no(node, code, blame, why, request, **attrs):
    """Refused with this error and text, alone and in a transaction. BLAME is an attribute,
    or "no" and one that is missing."""
    attrs = hyphens(attrs)
    tested.add(why)
    prefix = "" if blame.startswith("no ") else "."
    check_refusal(node, request, attrs, (code, prefix + blame, why))
    part = PARTS.get(request)
    if not part or {"all", "leave"} & set(attrs) or why.startswith("say ") or \
            len(node.peers()) < 3:
        return
    parts = good_parts(attrs.get("name"))
    parts[part] = attrs if part == "node" else parts[part] + [attrs]
    prefix = "" if blame.startswith("no ") else f".{part}."
    check_refusal(node, "change", parts, (code, prefix + blame, why))


def needs_privilege(op):
    return "admin-perm" in op.yaml.get("flags", ())


def test_node_without_a_name(_a, _b):
    c = Node("c")
    no(c, "EINVAL", "no name", NO_NAME, "node-set", port=7000)
    no(c, "EINVAL", "no name", NO_NAME, "node-set")
    no(c, "EINVAL", "leave", "the node has no name, so it is in no cluster", "node-set",
       leave=True)
    no(c, "EINVAL", "name", NO_NAME, "peer-new", name="a", path=AT, auth="none")
    no(c, "EINVAL", "name", "a name has 1 to 63 bytes", "node-set", name="")
    no(c, "EINVAL", "name", "a name has letters, digits and ._-:@ only", "node-set",
       name="a/b")
    for family, version in ((socket.AF_INET, "IPv4"), (socket.AF_INET6, "IPv6")):
        enter(f"/run/netns/{c.space}")
        with socket.socket(family, socket.SOCK_DGRAM) as taken:
            enter("/proc/1/ns/net")
            if family == socket.AF_INET6:
                taken.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
            taken.bind(("", 7000))
            no(c, "EADDRINUSE", "port",
               f"can't open the UDP port, 7694 unless given, over {version}", "node-set",
               name="c", port=7000)
    no(c, "EINVAL", "name", NO_NAME, "service-new", name="pg")
    yes(c, "node-set", name="c", port=7000)
    c.close()


def test_end_of_a_node(_a, _b):
    """Its port and its key go, and it can begin again."""
    def port_is_open():
        return b":7694" in subprocess.check_output(("ip", "netns", "exec", c.space, "ss", "-Hlun"))

    c = Node("c")
    no(c, "ENOENT", "name", "this is not the name of this node", "node-del", name="c")
    yes(c, "node-set", name="c", key=[key(1)], maintenance_us=2 ** 64 - 1)
    no(c, "EINVAL", "no name", "say which node", "node-del")
    no(c, "ENOENT", "name", "this is not the name of this node", "node-del", name="d")
    yes(c, "service-new", name="pg")
    no(c, "EBUSY", "name", IN_USE, "node-del", name="c")
    yes(c, "service-del", name="pg")
    # This node has no route, so each heartbeat would count as an error during the refusal.
    for name, path in zip("de", PATHS):
        yes(c, "peer-new", name=name, path=[path], enabled=0)
    no(c, "EBUSY", "name", IN_USE, "node-del", name="c")
    for name in "de":
        yes(c, "peer-set", name=name, enabled=1)
    yes(c, "group-new", **group("cde"))
    yes(c, "service-new", name="pg")
    code, said = c.hbctl("node", "del")
    check(said, (code, "the service pg" in said, len(c.peers())), (1, True, 2))
    yes(c, "service-del", name="pg")
    assert port_is_open()
    for _ in range(2):
        check("hbctl", c.hbctl("node", "del"), (0, ""))
    check("the port and the name", (port_is_open(), c.do("node-get").get("name")), (False, None))
    yes(c, "node-set", name="d")
    again = c.do("node-get")
    check("its next life", (port_is_open(), again["keys-set"], again.get("maintenance-us", 0)),
          (True, 0, 0))
    c.close()


def test_another_name(_a, _b):
    """Of a node whose peers are all disabled"""
    c = Node("c")
    off = {"path": AT, "enabled": 0}
    yes(c, "node-set", name="c", key=[key(1)])
    yes(c, "peer-new", name="p", **off)
    yes(c, "peer-new", name="q", **off, key=[key(2)])
    yes(c, "node-set", key=[key(2)])
    check("keys of the node, and own keys", [c.peer(name)["keys-set"] for name in "pq"], [3, 2])
    no(c, "EEXIST", "name", "a peer has this name", "node-set", name="p")
    no(c, "EBUSY", "name", "name can't change while a peer has its own key", "node-set",
       name="d")
    # Peer p gets new keys twice in one request. The debug kernel finds a leak.
    c.do("change", {"node": {"name": "q"}, "peer-set": [{"name": "p", "auth": "node-key"}],
                    "peer-del": [{"name": "q"}],
                    "peer-new": [{"name": "c", **off, "key": [key(2)]}]})
    check("peers", {peer["name"] for peer in c.peers()}, {"c", "p"})
    c.close()


@sets_up
def test_pair_is_up(a, b):
    add_both(a, b)
    for name in ("c", "gone"):
        a.do("peer-new", {"name": name, "path": AT, "auth": "none", "interval-us": 10000,
                          "multiplier": 3})


def test_node(a, _b):
    no(a, "EBUSY", "name", "name can't change while a peer is enabled", "node-set", name="c")
    no(a, "EBUSY", "port", "port can't change while a peer is enabled", "node-set", port=7001)
    no(a, "EBUSY", "name", IN_USE, "node-del", name="a")
    yes(a, "node-set", name="a", port=7694)
    no(a, "EINVAL", "port", "leave goes with leave-reason only", "node-set", leave=True,
       port=7694)
    no(a, "EINVAL", "leave-reason", "a node leaves with reason leave, reboot or shutdown",
       "node-set", leave=True, leave_reason="panic")


def test_keys_of_the_node(a, _b):
    empty = "key-send names an empty key slot, the other one holds the key"
    no(a, "EINVAL", "key-send", "key-send needs a key", "node-set", key_send=1)
    no(a, "EINVAL", "key-send", empty, "node-set", key=[key(1)], key_send=2)
    no(a, "EINVAL", "key", "key slot is named twice", "node-set", key=[key(1), key(1)])
    no(a, "ENOKEY", "no key", NO_KEY, "peer-new", name="d", path=AT)
    yes(a, "node-set", key=[key(2)])
    yes(a, "peer-new", name="d", path=AT)
    no(a, "ENOKEY", "no key", "auth peer-key needs a key", "peer-set", name="d", auth="peer-key")
    check("slots", [a.do("node-get", {"key": [key(1, byte)]})["key-found"] for byte in (0, 1, 2)],
          [0, 2, 0])
    yes(a, "peer-new", name="e", path=AT, key=[key(1, 7), key(2, 8)])
    yes(a, "peer-new", name="open", path=AT, auth="none")
    for name, want in (("e", [0, 1, 2]), ("d", [2, 0, 0]), ("open", [0] * 3), ("none", [0] * 3)):
        check(f"slots of {name}", [
            a.do("node-get", {"key": [key(1, byte)], "key-peer": name})["key-found"]
            for byte in (1, 7, 8)], want)
    for name in "e", "open":
        yes(a, "peer-del", name=name)
    no(a, "EINVAL", "key-send", empty, "node-set", key_send=1)
    no(a, "EBUSY", "key", "a peer still uses the last key of the node", "node-set",
       key=[{"slot": 2}])
    yes(a, "node-set", key=[key(1)])
    no(a, "EINVAL", "key", "the key slot that is sent with can't be emptied: key-send has "
       "to name the other one", "node-set", key=[{"slot": 2}])
    yes(a, "node-set", key=[{"slot": 2}], key_send=1)
    yes(a, "peer-del", name="d")
    yes(a, "node-set", key=[{"slot": 1}])


def test_peers(a, _b):
    no(a, "EINVAL", "no name", "name the peer", "peer-new", path=AT)
    no(a, "EINVAL", "no path", "a new peer needs 1 path", "peer-new", name="d")
    no(a, "EINVAL", "no name", "name the peer", "peer-set", multiplier=2)
    # a name ends with its first NUL
    for name in ("a", "a\0b"):
        no(a, "EINVAL", "name", "a node can't be its own peer", "peer-new", name=name,
           path=AT, auth="none")
    no(a, "EEXIST", "name", "there is a peer with this name or its id", "peer-new",
       name="b", path=AT, auth="none", multiplier=9)
    for request in ("peer-set", "peer-del"):
        no(a, "ENOENT", "name", "there is no such peer", request, name="d")
    no(a, "EINVAL", "no name", "say either name or all", "peer-del")
    no(a, "EINVAL", "all", "say either name or all", "peer-del", name="b", all=True)
    alone = "all goes with enabled, and with nothing else"
    no(a, "EINVAL", "name", alone, "peer-set", all=True, enabled=1, name="b")
    no(a, "EINVAL", "multiplier", alone, "peer-set", all=True, multiplier=9, enabled=1)
    no(a, "EINVAL", "no enabled", "all goes with enabled, 0 or 1", "peer-set", all=True)


def test_keys_of_a_peer(a, _b):
    own = "a key of the peer's own goes with auth peer-key"
    no(a, "ENOKEY", "no key", "auth peer-key needs a key", "peer-set", name="b",
       auth="peer-key")
    no(a, "EINVAL", "key", own, "peer-set", name="b", auth="none", key=[key(1)])
    no(a, "EINVAL", "key-send", own, "peer-set", name="b", auth="none", key_send=1)
    no(a, "EINVAL", "key", "key slot is named twice", "peer-set", name="b",
       key=[key(1), {"slot": 1}])
    no(a, "EINVAL", "key-send", "key-send names an empty key slot, the other one holds the "
       "key", "peer-set", name="b", key=[key(1)], key_send=2)
    yes(a, "peer-set", name="c", key=[key(1)])
    no(a, "ENOKEY", "key", "auth peer-key needs a key", "peer-set", name="c",
       key=[{"slot": 1}])
    no(a, "EINVAL", "key-send", "key-send needs a key", "peer-set", name="c",
       key=[{"slot": 1}], key_send=1)
    no(a, "ENOKEY", "auth", NO_KEY, "peer-set", name="c", auth="node-key")


def test_addresses(a, _b):
    one = "a path has one address, addr4 or addr6"
    family = "local4 goes with addr4, and local6 with addr6"
    loopback = "a loopback address reaches no other machine"
    four, six = {"addr4": "10.0.0.3"}, {"addr6": "fd00::3"}
    for blame, why, path in (
            (".addr4", "address is not a unicast address", {"addr4": "224.0.0.1"}),
            (".addr6", "address is not an IPv6 unicast address", {"addr6": "::"}),
            (".addr6", "a link-local address needs a device", {"addr6": "fe80::1"}),
            (".local6", "a link-local address needs a device", {**six, "local6": "fe80::1"}),
            (".local4", "address is not a unicast address", {**four, "local4": "224.0.0.1"}),
            (".local6", family, {**four, "local6": "fd00::1"}),
            (".local4", family, {**six, "local4": "10.0.0.1"}),
            (".local4", loopback, {**four, "local4": "127.0.0.1"}),
            (".local6", loopback, {**six, "local6": "::1"}),
            (".ifname", "the name of a device has 1 to 15 bytes, and no space, slash or colon",
             {**four, "ifname": "a/b"}),
            (".ifname", "a path has one device, ifindex or ifname",
             {**four, "ifname": "lo", "ifindex": 1}),
            (".rtt-ns", "this attribute of a path is only in replies", {**four, "rtt-ns": 1}),
            ("", one, {"addr4": "10.0.0.3", "addr6": "fd00::2"}), ("", one, {"port": 1})):
        for request in ("peer-set", "path-new", "path-set"):
            # Without an address, path-set looks for the path.
            if request == "peer-set" or path != {"port": 1}:
                no(a, "EINVAL", f"path{blame}", why, request, name="b", path=[path])
    no(a, "ENODEV", "path.ifindex", "there is no such device", "peer-set", name="b",
       path=[{"addr4": "10.0.0.3", "ifindex": 9999}])


def test_paths(a, _b):
    same = "two paths can't be the same"
    most = "a peer has at most 8 paths"
    none = "there is no such path"
    no(a, "EINVAL", "path", same, "peer-set", name="b", path=AT * 2)
    no(a, "EINVAL", "path", same, "peer-set", name="b",
       path=[{**path, "index": 5} for path in PATHS[:2]])
    no(a, "E2BIG", "path", most, "peer-set", name="b", path=PATHS)
    yes(a, "peer-set", name="c", path=PATHS[:8])
    no(a, "E2BIG", "path", most, "path-new", name="c", path=[PATHS[8]])
    yes(a, "path-del", name="c", path=[{"index": 4}])
    no(a, "EINVAL", "path", same, "path-new", name="c", path=[PATHS[0]])
    no(a, "EINVAL", "path", same, "path-new", name="c", path=[{**PATHS[8], "index": 3}])
    no(a, "EINVAL", "path", same, "path-set", name="c", path=[{**PATHS[1], "index": 0}])
    for request in ("path-set", "path-del"):
        no(a, "ENOENT", "path", none, request, name="c", path=[{**PATHS[8], "index": 4}])
        no(a, "ENOENT", "path", none, request, name="c", path=[PATHS[8]])
    for request in ("path-new", "path-set", "path-del"):
        no(a, "EINVAL", "no path", "name one path", request, name="c")
        no(a, "EINVAL", "path", "name one path", request, name="c", path=PATHS[:2])
        no(a, "ENOENT", "name", "there is no such peer", request, name="d", path=AT)
    yes(a, "peer-set", name="c", path=AT)
    no(a, "EINVAL", "path", "a peer needs 1 path: delete the peer instead", "path-del",
       name="c", path=AT)


def test_detection(a, _b):
    floor = "floor is at least 1 interval"
    ceiling = "ceiling is at least the floor, which is the fixed detection time unless given"
    most = "floor and ceiling are at most 15300 s"
    yes(a, "peer-set", name="c", detect="adaptive", floor_us=10000)
    no(a, "EINVAL", "floor-us", floor, "peer-set", name="c", floor_us=9999)
    no(a, "EINVAL", "interval-us", floor, "peer-set", name="c", interval_us=10001)
    no(a, "EINVAL", "ceiling-us", ceiling, "peer-set", name="c", ceiling_us=9999)
    yes(a, "peer-set", name="c", floor_us=0, ceiling_us=30000)
    no(a, "EINVAL", "multiplier", ceiling, "peer-set", name="c", multiplier=4)
    no(a, "EINVAL", "interval-us", ceiling, "peer-set", name="c", interval_us=10001)
    no(a, "EINVAL", "floor-us", ceiling, "peer-set", name="c", floor_us=30001)
    no(a, "ERANGE", "ceiling-us", most, "peer-set", name="c", ceiling_us=15300000001)


def test_bfd_peers(a, _b):
    new = {"name": "r", "protocol": "bfd", "path": AT}
    for setting in settings("peer-set", bfd=True):
        no(a, "EINVAL", setting.path, "only a peer with protocol bfd has this setting", "peer-set",
           name="b", **{setting.path: setting.good[0][setting.path]})
    yes(a, "peer-new", **new)
    for name, protocol in ("b", "bfd"), ("r", "native"):
        no(a, "EINVAL", "protocol", "the protocol of a peer can't change: delete the peer first",
           "peer-set", name=name, protocol=protocol)
    no(a, "EINVAL", "detect", "BFD has no adaptive detection, because the peer decides the "
       "detection time", "peer-set", name="r", detect="adaptive")
    for name in "owner", "service":
        no(a, "EINVAL", name, "an owner or a service has letters, digits and ._-:@ only",
           "peer-set", name="r", **{name: "a/b"})
    no(a, "ERANGE", "rx-interval-us", "rx-interval is at least 100 us", "peer-set", name="r",
       rx_interval_us=99)
    for multihop, port in (0, 4784), (1, 3784):
        no(a, "EINVAL", "path", "BFD has port 3784, or 4784 with multihop", "peer-set", name="r",
           multihop=multihop, path=[{**AT[0], "port": port}])
    why = "another peer has a BFD session with this address, and a router keeps only one"
    tested.add(why)
    for more in {}, {"ifname": "eth0"}, {"local4": "10.0.0.1"}:
        check_refusal(a, "peer-new", {**new, "name": "s", "path": [{**AT[0], **more}]},
                      ("EEXIST", ".path", why))
    # The address is free for multihop, and for a peer that takes the place of the other.
    yes(a, "peer-new", **{**new, "name": "s"}, multihop=1)
    check_refusal(a, "peer-set", {"name": "s", "multihop": 0}, ("EEXIST", None, why))
    yes(a, "change", peer_del=[{"name": "r"}], peer_set=[{"name": "s", "multihop": 0}])
    yes(a, "peer-del", name="s")


def test_keys_of_bfd(a, _b):
    def refused(code, blame, why, **attrs):
        no(a, code, blame, why, "peer-set", name="r", **attrs)

    long = "a password or a key for MD5 has at most 16 bytes"
    yes(a, "peer-new", name="r", protocol="bfd", path=AT)
    for blame, value in ("key", [key(1)]), ("key-send", 1), ("auth", "node-key"):
        refused("EINVAL", blame, "a BFD peer can't use the keys of hb's own protocol: give it a "
                "type of BFD and a key", **{blame: value})
    refused("EINVAL", "bfd-key", "a key of BFD needs a type of authentication",
            bfd_key=[bfd_key(1)])
    refused("ENOKEY", "bfd-auth", "this type of authentication needs a key", bfd_auth="simple")
    yes(a, "peer-set", name="r", bfd_auth="keyed-sha1", bfd_key=[bfd_key(1, 17 * b"k")])
    refused("EINVAL", "bfd-auth", long, bfd_auth="meticulous-md5")
    refused("EINVAL", "bfd-key", long, bfd_auth="simple", bfd_key=[bfd_key(1, 17 * b"k")])
    refused("E2BIG", "bfd-key", "a BFD peer has at most 8 keys",
            bfd_key=list(map(bfd_key, range(9))))
    refused("EINVAL", "bfd-key", "two keys can't have one id", bfd_key=2 * [bfd_key(1)])
    for empty in {"id": 1}, bfd_key(1, b""):
        refused("EINVAL", "bfd-key", "a key of BFD has a secret of 1 to 20 bytes", bfd_key=[empty])
    for bad in bfd_key(256), bfd_key(1, 21 * b"k"):
        a.refuses("peer-set", {"name": "r", "bfd-key": [bad]})
    refused("EINVAL", "bfd-key-send", "bfd-key-send names no key of the peer", bfd_key_send=2)
    yes(a, "peer-del", name="r")


def test_transactions(a, _b):
    """The other parts of a refused transaction are good."""
    once = "a request names each peer once"
    for part in ("peer-set", "peer-del"):
        parts = good_parts("b")
        parts[part].append({"name": "c"})
        check_refusal(a, "change", parts, ("EINVAL", ".peer-set.name", once))
    tested.add(once)
    once = "a request names the node once"
    spec = a.family.attr_sets["change"]["node"]
    spec.is_multi = True        # the client would refuse a second node
    check_refusal(a, "change", {"node": [{"maintenance-us": 1}, {"maintenance-us": 2}]},
                  ("EINVAL", ".node", once))
    spec.is_multi = False
    tested.add(once)
    for part, attrs in good_parts("b").items():
        a.do("change", {part: attrs})
    check("peers", {peer["name"] for peer in a.peers()}, {"b", "c", "new"})
    a.do("peer-del", {"name": "new"})


def test_packets_of_a_new_peer(a, b):
    """They come while a long request adds the peer, and is refused at its end."""
    a.do("peer-del", {"name": "b"})
    b.do("peer-set", {"name": "a", "interval-us": 200})
    others = [{"name": f"p{number}", "path": AT, "auth": "none"} for number in range(1000)]
    b_again = {"name": "b", "path": [{"addr4": "10.0.0.2"}], "auth": "none"}
    for _ in range(5):
        check_refusal(a, "change", {"peer-new": [b_again, *others, b_again]},
                      ("EEXIST", ".peer-new.name", "there is a peer with this name or its id"))
    b.do("peer-set", {"name": "a", "interval-us": 100000})
    a.do("peer-new", b_again)
    wait_for("b up", lambda: a.peer("b")["state"] == "up")


def test_user_namespace(_a, _b):
    """Not even the root of the host can make a node there, but reading works."""
    with subprocess.Popen(("unshare", "--user", "--net", "sh", "-c", "echo; exec sleep 1d"),
                          stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        try:
            c = Node("c", process.pid)
        finally:
            process.kill()
    why = "a user namespace can't have a node: run hb on the host"
    no(c, "EPERM", "name", why, "node-set", name="c")
    check_refusal(c, "change", {"node": {"name": "c"}}, ("EPERM", ".node.name", why))
    no(c, "EINVAL", "name", NO_NAME, "peer-new", name="a", path=AT, auth="none")
    no(c, "EINVAL", "name", NO_NAME, "service-new", name="pg")
    check("its peers", c.peers(), [])
    c.close()


def test_services(a, _b):
    states = "a service is up, frozen, exited, failed, stopped or in maintenance"
    none = "this node has no such service"
    no(a, "ENOENT", "name", none, "service-del", name="s0")
    for number in range(64):
        yes(a, "service-new", name=f"s{number}")
    no(a, "E2BIG", "name", "a node has at most 64 services", "service-new", name="s64")
    no(a, "EEXIST", "name", "this node has a service with this name", "service-new", name="s0")
    for name in ("", "a/b"):
        no(a, "EINVAL", "name", "a name has letters, digits and ._-:@ only" if name else
           "a name has 1 to 63 bytes", "service-new", name=name)
    for request in ("service-new", "service-set", "service-del"):
        no(a, "EINVAL", "no name", "name the service", request,
           **({} if request == "service-del" else {"state": "up"}))
    for request in ("service-new", "service-set"):
        for state in ("none", "unknown"):
            no(a, "EINVAL", "state", states, request, name="s0", state=state)
        check(request, a.refuses(request, {"name": "s0", "state": 8})[1]["bad-attr"], ".state")
    no(a, "EINVAL", "user", "with user or detect, a process gives the state", "service-new",
       name="s0", user=0, state="up")
    no(a, "EINVAL", "no state", "say the state of the service", "service-set", name="s0")
    no(a, "EINVAL", "user", "this is not a user ID", "service-new", name="s0",
       user=2 ** 32 - 1)
    enter(f"/run/netns/{a.space}")
    with open("/dev/hb/service", "wb", buffering=0) as device:
        enter("/proc/1/ns/net")
        device.write(b"s0")
        for state in "failed", "exited":
            no(a, "EBUSY", "state", "processes report for this service: only a maintenance can "
               "begin, and end with state up", "service-set", name="s0", state=state)
        device.write(b"stop")
    for request in ("service-set", "service-del"):
        for name in ("", "s64"):
            no(a, "ENOENT", "name", none, request, name=name,
               **({} if request == "service-del" else {"state": "up"}))
    check("services", {item["state"] for item in a.ynl.dump("service-get", {})}, {"stopped"})
    for names, code, blame, why in (
            (["s0", "new"], "E2BIG", "", "a node has at most 64 services"),
            ([f"s{number}" for number in range(65)], "E2BIG", ".service",
             "a node has at most 64 services"),
            (["s0", "s1", "s0"], "EINVAL", ".service", "a request names each service once")):
        no(a, code, f"services{blame}", why, "change", peer_del=[{"name": "b"}],
           services={"service": [{"name": name} for name in names]})
    # The first list adopts all services, and the second list needs their room.
    for names in "s", "t", "":
        yes(a, "change", services={"service": [
            {"name": f"{name}{number}"} for name in names for number in range(64)]})
    check("services", a.ynl.dump("service-get", {}), [])


def test_units(a, _b):
    for more in {"user": 0}, {"detect-us": 10000}, {"state": "up"}:
        no(a, "EINVAL", "unit", "systemd judges a unit: omit state, user and detect",
           "service-new", name="pg", unit="pg.service", **more)
    no(a, "EINVAL", "unit", "the name of a unit has 1 to 255 bytes", "service-new", name="pg",
       unit="")
    yes(a, "service-new", name="pg", unit="u" * 255)
    yes(a, "service-new", name="web")
    for name, blame, value in ("pg", "unit", "u"), ("pg", "reason", "error"), ("web", "unit", ""):
        no(a, "ENOENT", blame, "a report names the unit of the service", "service-set",
           name=name, state="up", **{blame: value})
    for state in "none", "maintenance":
        no(a, "EINVAL", "state", "a unit is up, frozen, exited, failed, stopped or unknown",
           "service-set", name="pg", state=state, unit="u" * 255)
    for blame, more in (("incarnation", {"incarnation": 1}),
                        ("phase", {"phase": "ended", "unit": "u" * 255})):
        no(a, "EINVAL", blame, "a phase needs an incarnation, and that needs the unit",
           "service-set", name="pg", state="up", **more)
    check("a process", a.hbctl("service", "run", "pg", "--", "true")[0], 1)
    for name in "pg", "web":
        yes(a, "service-del", name=name)


def test_deadlines(a, _b):
    for more in {"user": 0}, {"detect-us": 10000}, {"state": "up"}:
        no(a, "EINVAL", "deadline-us", "with a deadline, omit state, user and detect",
           "service-new", name="pg", deadline_us=10000, **more)
    yes(a, "service-new", name="pg", deadline_us=3600000000)
    yes(a, "service-new", name="web")
    no(a, "ENOENT", "renew", "this service has no deadline", "service-set", name="web", renew=True)
    for more in {"unit": "u"}, {"reason": "error"}:
        no(a, "EINVAL", "renew", "a renewal has no unit, and a reason only with a state",
           "service-set", name="pg", renew=True, **more)
    no(a, "EINVAL", "state", "a renewal says up, failed or stopped", "service-set", name="pg",
       renew=True, state="exited")
    for name in "pg", "web":
        yes(a, "service-del", name=name)


def group(members="abx", name="g", **attrs):
    return {"name": name, "member": [{"name": each} for each in members],
            "lease-time-us": 10 ** 6, **hyphens(attrs)}


def test_groups(a, _b):
    bare = {"name": "g", "member": group()["member"]}
    cgroup = {"fence": "cgroup", "fence_time_us": 1000}
    for blame, why, *cases in (
            ("", "a group has 2 to 64 members", group("a"), group(["a", *map(str, range(64))])),
            ("", "a group names each member once", group("aba")),
            ("", "this node must be a member of each of its groups", group("bc")),
            ("", "a group has either a lease time, or a subject and no fence", bare,
             group(subject="b"), {**bare, "subject": "b", "fence-time-us": 1000}),
            (".subject", "the subject must be a member", {**bare, "subject": "c"}),
            (".member", "name the member", group(member=[{}, {}])),
            (".member.name", "a name has letters, digits and ._-:@ only", group("a/")),
            (".quorum", "a quorum is more than half of the members, and at most all members",
             group("abcd", quorum=2), group(quorum=4)),
            ("", "a fence needs a fence time, and a target if it is a cgroup or a watchdog",
             group(fence="reboot"), group(**cgroup), group(fence_target="x")),
            (".fence-target", "a cgroup is a plain path below /sys/fs/cgroup, as in db.slice",
             *(group(fence_target=path, **cgroup) for path in ("/x", "x/", "x//y", "x/..")))):
        for case in cases:
            no(a, "EINVAL", "groups.group" + blame, why, "change", peer_del=[{"name": "b"}],
               groups={"group": [group(name="good"), case]})
            no(a, "EINVAL", blame[1:] or "name", why, "group-new", **case)
    no(a, "EINVAL", "groups.group", "another group has this name, or a name with the same hash",
       "change", groups={"group": [group(), group()]})
    full = "a heartbeat has room for 6 groups of 8 members, or 4 groups of 64; " \
           "one with addresses counts twice"
    no(a, "E2BIG", "groups.group", full, "change",
       groups={"group": [group(name=name) for name in "1234567"]})
    c = Node("c")
    yes(c, "change", node={"name": "a"}, groups={"group": [group(name=name) for name in "123456"]})
    no(c, "E2BIG", "name", full, "group-new", **group(name="7"))
    no(c, "EEXIST", "name", "this node has a group with this name", "group-new", **group(name="6"))
    no(c, "ENOENT", "name", "this node has no such group", "group-set", **group(name="7"))
    no(c, "ENOENT", "name", "this node has no such group", "group-del", name="7")
    yes(c, "group-set", **group(name="2", quorum=3))
    yes(c, "group-del", name="3")
    yes(c, "group-new", **group(name="7"))
    check("quorums", {each["name"]: each["quorum"] for each in c.ynl.dump("group-get", {})},
          {**dict.fromkeys("14567", 2), "2": 3})
    no(c, "EBUSY", "name", "name can't change while the groups list the old name", "node-set",
       name="b")
    yes(c, "change", node={"name": "b"}, groups={"group": [group()]})
    check("its member", [each["state"] for each in c.ynl.dump("member-get", {})],
          ["unknown", "up", "unknown"])
    c.close()


def test_floating_addresses(a, _b):
    """floating_changes.py has the refusals that need a running group."""
    one = [{"addr4": "10.0.0.100"}]
    bare = {"name": "g", "member": group()["member"], "address": one}
    for code, why, *cases in (
            ("EINVAL", "say either addr4 or addr6, and a prefix that is no longer", [{}],
             [{**one[0], "addr6": "fd00::100"}], [{**one[0], "prefix-len": 33}]),
            ("EINVAL", "name the device with ifname, which outlasts its index",
             [{**one[0], "ifindex": 1}]),
            ("EINVAL", "only a reply names a rival", [{**one[0], "rival": bytes(6)}]),
            ("EINVAL", "a virtual IP must be a unicast address beyond the link",
             *([{"addr4": each}] for each in ("0.0.0.0", "127.0.0.2", "224.0.0.1")),
             *([{"addr6": each}] for each in ("::", "fe80::1", "ff02::1", "::ffff:10.0.0.100"))),
            ("E2BIG", "a group has at most 32 addresses",
             [{"addr4": f"10.0.1.{number}"} for number in range(33)]),
            ("EEXIST", "a group has this address already: to give it another group, first remove "
             "it on all members", 2 * one),
            ("EADDRNOTAVAIL", "this machine has the address already, so it can't be a virtual IP",
             [{"addr4": "10.0.0.1"}])):
        for case in cases:
            no(a, code, "address", why, "group-new", **group(address=case))
    for why, *cases in (
            ("a group with a subject has no addresses",
             {**bare, "subject": "b"}),
            ("addresses need a third member, or else exactly two and allow-split-brain",
             group("ab", address=one), group(address=one, allow_split_brain=1)),
            ("service-optional needs a service", group(address=one, service_optional=1)),
            ("follow-leader excludes allow-split-brain and preempt-us",
             group(address=one, follow_leader=1, preempt_us=1000),
             group("ab", address=one, follow_leader=1, allow_split_brain=1))):
        for case in cases:
            no(a, "EINVAL", "address", why, "group-new", **case)
    no(a, "EINVAL", "service", "this setting needs an address", "group-new", **group(service="x"))
    yes(a, "group-new", **group(address=one))
    yes(a, "group-new", **group(name="led", address=[{"addr4": "10.0.0.101"}], follow_leader=1))
    time.sleep(2)
    no(a, "ERANGE", "address", "two nodes could hold the addresses: add or remove one member, on "
       "all members, and then the next one", "group-set", **group("aby", address=one))
    no(a, "EAGAIN", "address", "the members can change when more than half of them have had the "
       "present list for 5 seconds", "group-set", **group("abxy", address=one))
    for request in "address-move", "leadership-set":
        no(a, "ENOENT", "name", "this node has no such group with addresses", request, name="h")
    no(a, "EINVAL", "name", "these addresses follow no leader", "leadership-set", name="g")
    no(a, "EINVAL", "name", "these addresses follow the leader, so move the leadership",
       "address-move", name="led")
    no(a, "ENOENT", "holder", "the group has no such member", "address-move", name="g", holder="y")
    no(a, "EINVAL", "holder", "say either holder or yields", "address-move", name="g", holder="x",
       yields=1)
    for more in {}, {"holder": "x"}, {"holder": "a", "yields": 1}:
        no(a, "EINVAL", "force", "only a move to this node can be forced", "address-move", name="g",
           force=True, **more)
    no(a, "EAGAIN", "holder", "the addresses can only move to a member that is a candidate now",
       "address-move", name="g", holder="x")
    yes(a, "change", groups={})


def test_programs(a, _b):
    """b is no member, because its answer to the new group would look like a refusal's effect."""
    def group(**more):
        return {"name": "g", "member": [{"name": name, "rank": 1} for name in "axy"],
                "lease_time_us": 6000000, "fence": "cgroup", "fence_target": "a.slice",
                "fence_time_us": 100000, "run": "a.service", **more}

    for why, *cases in (
            ("the name of a unit has 1 to 255 bytes", group(run="")),
            ("run needs a cgroup fence, and no dry run", group(fence="watchdog"), group(dry_run=1)),
            ("with run, the fence time must be below the lease time and 5 seconds",
             group(lease_time_us=100000), group(fence_time_us=5000000)),
            ("run excludes allow-split-brain, follow-leader, service and address-dry-run",
             group(allow_split_brain=1), group(follow_leader=1), group(service="x"),
             group(address_dry_run=1))):
        for case in cases:
            no(a, "EINVAL", "run", why, "group-new", **case)
    yes(a, "group-new", **group())
    no(a, "EINVAL", "lease", "this group runs a unit, so only hb-units requests its lease",
       "lease-new", name="g", lease=1)
    no(a, "EINVAL", "candidacy", "a report says candidate, stopped, no-unit or unit-failed",
       "program-set", name="g", candidacy="no-follower")
    plain = group(address=[{"addr4": "10.0.0.100"}])
    del plain["run"]
    yes(a, "group-set", **plain)
    no(a, "ENOENT", "name", "this group runs no unit", "program-set", name="g")
    yes(a, "change", groups={})


def test_bfd_and_groups(a, _b):
    """Whichever comes second"""
    why = "a BFD peer can't be a member of a group, because BFD carries no votes"
    new, want = {"name": "x", "protocol": "bfd", "path": AT}, ("EINVAL", None, why)
    tested.add(why)
    check_refusal(a, "change", {"peer-new": [new], "groups": {"group": [group()]}}, want)
    yes(a, "group-new", **group())
    time.sleep(2)
    check_refusal(a, "peer-new", new, want)
    yes(a, "change", peer_new=[new], groups={})
    check_refusal(a, "group-new", group(), want)
    yes(a, "change", peer_del=[{"name": "x"}], groups={"group": [group()]})
    yes(a, "change", groups={})


def test_strict(a, _b):
    adaptive = "EINVAL", None, "a strict node can't have a peer with adaptive detection"
    new = {"name": "x", "path": AT, "auth": "none", "detect": "adaptive"}
    tested.add(adaptive[2])
    for peer in a.peers():
        yes(a, "peer-set", name=peer["name"], detect="fixed")
    yes(a, "peer-new", **new)
    check_refusal(a, "node-set", {"strict": 1}, adaptive)
    yes(a, "change", node={"strict": 1}, peer_del=[{"name": "x"}])
    check_refusal(a, "peer-new", new, adaptive)
    yes(a, "node-set", strict=0)


def test_any_address(a, _b):
    roams = [{"any-address": 1}]
    new = {"name": "x", "path": roams, "key": [key(1)]}
    for name, value in ("addr4", "10.0.0.3"), ("port", 1), ("ifname", "lo"), ("local6", "fd00::1"):
        no(a, "EINVAL", f"path.{name}", "a path to any address has no address, port, device or "
           "local address", "peer-new", **{**new, "path": [{**roams[0], name: value}]})
    no(a, "EINVAL", "path", "a BFD peer needs a fixed address", "peer-new", name="x", path=roams,
       protocol="bfd")
    only = "a peer without a fixed address has only one path"
    no(a, "EINVAL", "path", only, "path-new", name="c", path=roams)
    keyless = "ENOKEY", None, "a peer without a fixed address needs a key, because nothing else " \
        "tells who sends"
    member = "EINVAL", None, "a member of a group needs a fixed address"
    tested.update((keyless[2], member[2]))
    check_refusal(a, "peer-new", {"name": "x", "path": roams, "auth": "none"}, keyless)
    yes(a, "peer-new", name="x", path=AT, auth="none")
    check_refusal(a, "path-set", {"name": "x", "path": [{"index": 0, **roams[0]}]}, keyless)
    yes(a, "peer-del", name="x")
    yes(a, "peer-new", **new)
    no(a, "EINVAL", "path", only, "path-new", name="x", path=AT)
    check_refusal(a, "peer-set", {"name": "x", "auth": "none"}, keyless)
    check_refusal(a, "group-new", group(), member)
    yes(a, "change", peer_del=[{"name": "x"}], groups={"group": [group()]})
    time.sleep(2)
    check_refusal(a, "peer-new", new, member)
    yes(a, "change", groups={})


def test_ports_of_bfd(a, _b):
    for multihop, port in enumerate((3784, 4784)):
        why = f"UDP port {port} is in use: switch off BFD in FRR, BIRD or whichever program has it"
        tested.add(why)
        for family in socket.AF_INET, socket.AF_INET6:
            enter(f"/run/netns/{a.space}")
            with socket.socket(family, socket.SOCK_DGRAM) as taken:
                enter("/proc/1/ns/net")
                # As the routing daemons do
                taken.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                if family == socket.AF_INET6:
                    taken.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
                taken.bind(("", port))
                check_refusal(a, "peer-new", {"name": "r", "protocol": "bfd", "path": AT,
                                              "multihop": multihop}, ("EADDRINUSE", None, why))


def test_leases(a, b):
    def refused(code, why, name, lease=1, **attrs):
        tested.add(why)
        check_refusal(a, "lease-new", {"name": name, "lease": lease, **hyphens(attrs)},
                      (code, None, why))

    fences = [group(name=name, fence=name, fence_target="none", fence_time_us=1000,
                    overrun="reset") for name in ("cgroup", "watchdog")]
    for each in a, b:
        yes(each, "change", groups={"group": [group(), group("ab", "two"), *fences,
                                              group(each.name + "xy", "alone")]})
    time.sleep(2)
    no(a, "EINVAL", "no name", "name the group", "lease-del")
    no(a, "ENOENT", "name", "this node has no such group", "lease-del", name="none")
    no(a, "EINVAL", "lease", "a lease needs a number, 1 or higher", "lease-new", name="g", lease=0)
    no(a, "EINVAL", "name", "the quorum needs all members, so nobody could take over: add a member",
       "lease-new", name="two", lease=1)
    refused("EAGAIN", "too few members hear this node and have the same settings", "alone")
    for fd in 0, 999:
        refused("EBADF", "the fence needs an open watchdog", "watchdog", watchdog_fd=fd)
    refused("ENOENT", "the cgroup of the fence does not exist: start its slice first", "cgroup")
    why = "a cgroup fence needs CAP_KILL, and other fences need CAP_SYS_BOOT"
    for name, capability in ("cgroup", "kill"), ("watchdog", "sys_boot"):
        assert why in subprocess.run(
            ("setpriv", "--bounding-set", f"-{capability}", HBCTL, "-n", a.space, "lease", name,
             "release"), check=False, capture_output=True, text=True).stderr
    # fences.py has the container, and a machine that resets. The last text needs a race.
    tested.update((why, "a fence acts on the host, so it is refused in a PID namespace",
                   "the lease has expired, and the fence is at work",
                   "this node is about to stop"))
    why = "a fence that resets the machine after an overrun needs CAP_SYS_BOOT"
    tested.add(why)
    assert why in subprocess.run(
        ("setpriv", "--bounding-set", "-sys_boot", HBCTL, "-n", a.space, "lease", "cgroup",
         "request", "1"), check=False, capture_output=True, text=True).stderr
    yes(a, "lease-new", name="g", lease=2 ** 64 - 1)
    refused("ESTALE", "a lease needs a higher number than the last lease", "g", 2 ** 64 - 1)
    no(a, "EBUSY", "leave", "this node holds a lease, and would be fenced: release the lease first",
       "node-set", leave=True)
    why = "a group can't change while a member holds a lease, or this node is fenced: " \
        "release the lease first"
    no(a, "EBUSY", "groups", why, "change", groups={})
    no(a, "EBUSY", "name", why, "group-set", **group(quorum=3))
    no(a, "EBUSY", "name", why, "group-del", name="g")
    yes(a, "group-set", **group())
    yes(a, "group-del", name="two")
    time.sleep(2)
    check("lease", a.ynl.dump("group-get", {})[0]["lease-state"], "valid")
    yes(a, "lease-del", name="g")
    yes(a, "change", groups={})


def test_attributes_of_replies(a, _b):
    """No request takes an attribute that only replies have."""
    def blamed(request, attrs):
        try:
            a.do(request, attrs)
        except NlError as error:
            return error.nl_msg.extack.get("bad-attr")
        return None

    before = a.state()
    for request, op in a.family.ops.items():
        # A pulse has no attributes, and so no policy that could blame one.
        if not needs_privilege(op) or request == "pulse":
            continue
        for name, attr in op.attr_set.items():
            if name in op.yaml["do"]["request"]["attributes"]:
                continue
            value = VALUES.get(attr["type"], 1)
            attrs = {"name": "a" if request == "node-set" else "b", name: value}
            check(request, blamed(request, attrs), f".{name}")
    for name, attr in a.family.attr_sets["path"].items():
        if name not in (*OF_A_PATH, "ifname", "local4", "local6", "any-address"):
            path = {**AT[0], name: VALUES.get(attr["type"], 1)}
            check("path", blamed("peer-set", {"name": "b", "path": [path]}), f".path.{name}")
    check("state", a.state(), before)


def test_privileges(a, _b):
    """Whoever has none may read all but the discriminators of sessions."""
    yes(a, "peer-new", name="r", protocol="bfd", path=AT)
    assert "session" in a.path("b") and "session" in a.path("r")
    before = a.state()
    for request, op in a.family.ops.items():
        error = 0
        os.seteuid(NOBODY)
        try:
            if "dump" in op.yaml:
                assert "session" not in str(a.ynl.dump(request, {}))
            elif "do" in op.yaml:
                a.do(request, {})
        except NlError as refusal:
            error = refusal.error
        finally:
            os.seteuid(0)
        check(request, error, errno.EPERM if needs_privilege(op) else 0)
    os.seteuid(NOBODY)
    try:
        no(a, "EPERM", "key", "only CAP_NET_ADMIN may ask for a key", "node-get", key=[key(1)])
        no(a, "EPERM", "bfd-key", "only CAP_NET_ADMIN may ask for a key", "node-get",
           bfd_key=bfd_key(1), key_peer="r")
    finally:
        os.seteuid(0)
    check("state", a.state(), before)
    yes(a, "peer-del", name="r")


def test_privileges_of_hbctl(a, _b):
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)
        hbctl = shutil.copy(HBCTL, folder)
        enter(f"/run/netns/{a.space}")
        for words, code in (((), 0), (("stats", "peers"), 0), (("events",), 0),
                            (("monitor", "--duration", "10ms"), 0), (("peer", "del", "b"), 5)):
            done = subprocess.run((hbctl, *words), check=False, user=NOBODY, group=NOBODY,
                                  extra_groups=(), stdout=subprocess.PIPE,
                                  stderr=subprocess.STDOUT)
            check(f"{words}: {done.stdout}", done.returncode, code)
        enter("/proc/1/ns/net")


def test_every_text_has_a_test(_a, _b):
    if FIRST > 1 or "TESTS" in os.environ:
        raise Skip("not all tests before this one have run and passed")
    texts = set()
    for path in glob.glob(os.path.join(ROOT, "kmod/**/*.c"), recursive=True):
        with open(path, encoding="utf-8") as source:
            texts |= set(re.findall(r'(?:NL_SET_ERR_MSG[A-Z_]*|hb_nl_refuse)\([^"]*"([^"]*)"',
                                    source.read()))
    assert len(texts) > 20, texts
    # These files have the texts that need three nodes, or another kernel.
    for name in "healthy.py", "punctual.py", "coarse.py", "floating_changes.py", \
            "floating_pair.py", "floating_standby.py", "fences.py":
        with open(os.path.join(os.path.dirname(__file__), name), encoding="utf-8") as source:
            joined = re.sub(r'"\s*\\?\s*"', "", source.read())
        tested.update(text for text in texts if text in joined)
    # These need a kernel without IPv6, and one without netfilter.
    tested.update(("this node has no IPv6", "this kernel can't silence an address, because its "
                   "netfilter lacks the hooks for ARP or IP"))
    check("texts without a test", texts - tested, set())


sys.exit(main(globals()))
