#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The functions of libhb for cluster managers, from the installed header and library. The
# kernel's own netlink client says what is true. The first test finds a function without a test.

import contextlib
import ctypes
import errno
import itertools
import os
import re
import select
import signal
import socket
import struct
import subprocess
import sys
import threading
import time
import traceback

import leases
from leases import FENCE, numbers, set_group
from nodes import HELPERS, LIVE, Node, Skip, check, index_of, plug, run, wait_for

USR = f"{HELPERS}/libhb/usr"
FOREVER = 2 ** 64 - 1


def content(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


def c_type(text):
    if "*" in text:
        return ctypes.c_char_p if re.match(r"const char \*", text) else ctypes.c_void_p
    return {"void": None, "bool": ctypes.c_bool, "uint64_t": ctypes.c_uint64,
            "uint32_t": ctypes.c_uint32,
            "size_t": ctypes.c_size_t}.get(text.split()[0], ctypes.c_int)


class Library:
    """The functions without hb_, and the enums without HB_. Strings are str."""

    def __init__(self):
        header, library = content(f"{USR}/include/libhb.h"), ctypes.CDLL(f"{USR}/lib/libhb.so.0")
        self.new = re.findall(r"hb_(\w+)\(", header.split("HB_0.3")[1])
        for result, name, args in re.findall(r"^([a-z][\w *]*?\n?)hb_(\w+)\(([^)]*)\);",
                                             header, re.M):
            function = library[f"hb_{name}"]
            function.restype = c_type(result)
            function.argtypes = [c_type(arg.strip()) for arg in args.split(",") if arg != "void"]
            setattr(self, name, self.wrap(function))
        for body in re.findall(r"^enum hb_\w+ {(.*?)}", content(f"{USR}/include/linux/hb.h"),
                               re.M | re.S):
            vars(self).update({name: i for i, name in enumerate(re.findall(r"HB_(\w+)", body))})

    @staticmethod
    def wrap(function):
        def call(*args):
            got = function(*(arg.encode() if isinstance(arg, str) else arg for arg in args))
            return got.decode() if isinstance(got, bytes) else got
        return call

    def enum(self, kind, word):
        return getattr(self, f"{kind}_{word}".upper().replace("-", "_"))


hb = Library()


def get(function, *args):
    """The object that a function returns through its last argument"""
    result = ctypes.c_void_p()
    check("the result", function(*args, ctypes.byref(result)), 0)
    return result


def fails(function, *args):
    """The errno of such a function"""
    result = ctypes.c_void_p(1)
    error = -function(*args, ctypes.byref(result))
    check("the object", result.value, None)
    return error


def connect(node):
    with open(f"/run/netns/{node.space}", "rb") as file:
        return get(hb.open_netns, file.fileno())


def each(following, parent):
    item = None
    while item := following(parent, item):
        yield item


def agrees(item, read, table):
    """A table has the attribute of each function, and the kind of an enum. An attribute that
    changes by itself lies between what the kernel says before and after."""
    before = read()
    copy = item()
    after = read()
    for function, (name, *kind) in ((f, text.split()) for f, text in table.items()):
        got = function(copy)
        first, last = (said.get(name, type(got)()) for said in (before, after))
        if kind:
            check(name, got, hb.enum(kind[0], first))
        elif name in ("since-ns", "maintenance-us"):
            assert min(first, last) <= got <= max(first, last), (name, first, got, last)
        elif name in LIVE and name.endswith("-ns"):
            assert bool(got) == bool(first) and got < 10 ** 11, (name, first, got)
        else:
            check(name, got, first)
    return copy


def address(text, port=0, scope=0):
    if ":" in text:
        return struct.pack("=H2sI16sI", socket.AF_INET6, port.to_bytes(2, "big"), 0,
                           socket.inet_pton(socket.AF_INET6, text), scope)
    return struct.pack("=H2s4s8x", socket.AF_INET, port.to_bytes(2, "big"), socket.inet_aton(text))


def address_of(function, path):
    room = ctypes.create_string_buffer(128)
    length = function(path, room)
    return room.raw[:length] if length > 0 else length


@contextlib.contextmanager
def change(conn, error=0):
    new = hb.change_new()
    yield new
    result = hb.commit(conn, new)
    check(hb.strerror(conn), -result, error)
    hb.change_free(new)


@contextlib.contextmanager
def peer(add, to, name):
    config = hb.peer_config_new(name)
    yield config
    check("add", add(to, config), 0)
    hb.peer_config_free(config)


def events(conn):
    """Copies, which outlive the next call"""
    event = ctypes.c_void_p()
    while (result := hb.next_event(conn, ctypes.byref(event))) > 0:
        if result == 1:
            yield hb.event_copy(event)


def test_each_function_has_a_test(_fleet):
    check("untested", set(hb.new) - set(re.findall(r"\bhb\.(\w+)", content(__file__))), set())


def test_protect(_fleet):
    """In a child, because it lasts. tests/bench/subscribers.py shows what it is good for."""
    def in_child(function):
        if not (pid := os.fork()):
            try:
                function(hb.open())
                os._exit(0)
            finally:
                traceback.print_exc()
                os._exit(1)
        check(function.__name__, os.waitpid(pid, 0)[1], 0)

    def twice(conn):
        check("results", [hb.protect(conn, role) for role in (2, 0, 1)], [-errno.EINVAL, 0, 0])
        check("policy", (os.sched_getscheduler(0), os.sched_getparam(0).sched_priority),
              (os.SCHED_FIFO | os.SCHED_RESET_ON_FORK, 98))
        results = []
        other = threading.Thread(target=lambda: results.append(hb.protect(conn, 0)))
        other.start()
        other.join()
        check("another thread", results, [-errno.EPERM])

    def with_a_handler(conn):
        signal.signal(signal.SIGURG, print)
        check("result", (hb.protect(conn, 0), "SIGURG" in hb.strerror(conn)), (-errno.EPERM, True))

    def catches_only_its_own_signal(conn):
        def caught():
            with open("/proc/self/status", encoding="ascii") as file:
                return int(file.read().split("SigCgt:")[1].split()[0], 16)
        before = caught()
        check("result", hb.protect(conn, 0), 0)
        check("new handlers", caught() & ~before, 1 << signal.SIGURG - 1)

    def as_nobody(conn):
        os.setuid(65534)
        check("result", (hb.protect(conn, 0), "priority is refused" in hb.strerror(conn)),
              (-errno.EPERM, True))

    for function in twice, with_a_handler, catches_only_its_own_signal, as_nobody:
        in_child(function)


def test_node_and_connection(fleet):
    node = set_group(fleet, 3)[0]
    home, conn = os.readlink("/proc/self/ns/net"), connect(node)
    check("the namespace of the caller", os.readlink("/proc/self/ns/net"), home)
    with open("/dev/null", "rb") as file:
        check("no namespace", fails(hb.open_netns, file.fileno()), errno.EINVAL)
    check("version", f"Version: {hb.library_version()}\n" in
          content(f"{USR}/lib/pkgconfig/libhb.pc"), True)
    features = ctypes.c_uint64()
    check("features", (hb.get_features(conn, ctypes.byref(features)), features.value),
          (0, 2 ** len(node.do("module-get")["features"]) - 1))
    for duration in 10 ** 9, FOREVER, 0:
        check("maintenance", hb.set_node_maintenance(conn, duration), 0)
        check("its time", bool(node.do("node-get").get("maintenance-us")), bool(duration))
        hb.node_free(agrees(lambda: get(hb.get_node, conn), lambda: node.do("node-get"), {
            hb.node_name: "name", hb.node_port: "port", hb.node_incarnation: "incarnation",
            hb.node_maintenance_us: "maintenance-us"}))
    check("a wrong reason", hb.leave_cluster(conn, hb.REASON_PANIC) < 0, True)
    check("leave", hb.leave_cluster(conn, hb.REASON_REBOOT), 0)
    wait_for("the goodbye", lambda: fleet.nodes[1].peer("n1")["reason"] == "reboot")


def test_the_list(fleet):
    def listed():
        if select.select([hb.watch_fd(watch)], [], [], 0)[0]:
            assert hb.watch_update(watch) >= 0, hb.strerror(conn)
        entries = itertools.takewhile(bool, (hb.watch_at(watch, i) for i in itertools.count()))
        return {hb.entry_node(entry): (
            hb.entry_alive(entry), hb.entry_state(entry), hb.entry_reason(entry),
            hb.entry_blame_id(entry), hb.entry_incarnation(entry), hb.entry_address(entry, 0),
            hb.entry_address(entry, 1)) for entry in entries}

    node, other, _ = set_group(fleet, 3)
    conn = connect(node)
    check("a wrong name", fails(hb.watch_open, conn, "a b"), errno.EINVAL)
    watch = get(hb.watch_open, conn, None)
    rest = hb.BLAME_UNKNOWN, other.do("node-get")["incarnation"], fleet.address(2), None
    wait_for("the list", lambda: listed().get("n2") == (True, "up", "none", *rest))
    with other.silent():
        wait_for("the death", lambda: listed()["n2"] == (False, "down", "timeout", *rest))
    wait_for("the return", fleet.is_up)
    check("the rest", (list(listed()), hb.watch_is_partial(watch), hb.watch_trouble(watch)),
          (["n1", "n2", "n3"], False, None))
    hb.watch_close(watch)
    hb.close(conn)


def test_peers_and_events(fleet):
    node, other, _ = set_group(fleet, 3)
    conn = connect(node)
    check("subscribe", hb.subscribe(conn, FOREVER), 0)
    first, kept = hb.next_seq(conn), get(hb.get_peers, conn)
    other.do("peer-set", {"name": "n1", "interval-us": 70000})
    wait_for("the interval", lambda: node.path("n2")["remote-interval-us"] == 70000)
    check("the slower side", hb.peer_interval_us(get(hb.get_peer, conn, "n2")), 70000)
    other.do("service-new", {"name": "web"})
    check("state", hb.set_service_state(connect(other), "web", hb.SERVICE_STATE_FAILED), 0)
    wait_for("the service", lambda: [one["state"] for one in node.ynl.dump("service-get", {})] ==
             ["failed"])
    agrees(lambda: hb.service_list_find(get(hb.get_services, conn), "n2", "web"),
           lambda: node.ynl.dump("service-get", {})[0], {
        hb.service_state_id: "state service-state", hb.service_reason: "reason",
        hb.service_reason_id: "reason service-reason", hb.service_age_ns: "since-ns"})
    services = get(hb.get_services, conn)
    check("services", (hb.service_list_size(services), hb.service_list_at(services, 1),
                       hb.service_name(hb.service_list_at(services, 0)),
                       hb.service_list_find(services, "n1", "web")), (1, None, "web", None))
    hb.service_list_free(services)
    with fleet.cut_off(2):
        wait_for("the death", lambda: node.peer("n2")["state"] == "down")
        for duration in 10 ** 9, 0:
            check("maintenance", hb.set_peer_maintenance(conn, "n2", duration), 0)
            dead = agrees(lambda: get(hb.get_peer, conn, "n2"), lambda: node.peer("n2"), {
                hb.peer_state_id: "state state", hb.peer_reason_id: "reason reason",
                hb.peer_silence_ns: "silence-ns", hb.peer_incarnation: "remote-incarnation",
                hb.peer_detect_us: "detect-us", hb.peer_multiplier: "multiplier",
                hb.peer_maintenance_us: "maintenance-us"})
            check("excused", (hb.peer_excused(dead), hb.peer_in_maintenance(dead)),
                  (bool(duration),) * 2)
            hb.peer_free(dead)
    other.do("node-set", {"maintenance-us": FOREVER})
    wait_for("its own word", lambda: hb.peer_in_maintenance(get(hb.get_peer, conn, "n2")))
    wait_for("its return", fleet.is_up)
    check("excused while up", hb.peer_excused(get(hb.get_peer, conn, "n2")), False)
    other.do("node-set", {"maintenance-us": 0})
    other.do("service-del", {"name": "web"})
    check("no such peer", fails(hb.get_peer, conn, "n9"), errno.ENOENT)
    copies = list(events(conn))
    hb.close(conn)
    check("the old list", (hb.peer_list_size(kept), hb.peer_state(hb.peer_list_find(kept, "n2")),
                           {hb.peer_name(hb.peer_list_at(kept, i)) for i in (0, 1)},
                           hb.peer_list_at(kept, 2), hb.peer_list_find(kept, "n")),
          (2, "up", {"n2", "n3"}, None, None))
    hb.peer_list_free(kept)
    assert check_events(copies, node.events(first)) >= {"state", "service", "confirmed"}


def check_events(copies, originals):
    """Returns their types."""
    def value(kind, name, enum):
        return hb.enum(enum, said[name]) if said["type"] == kind else -1

    for event, said in zip(copies, originals):
        check(f"{said}", (
            hb.event_seq(event), hb.event_monotonic_ns(event), hb.event_type_id(event),
            hb.event_reason_id(event), hb.event_group(event), hb.event_lease(event),
            hb.event_path(event), hb.event_old_state(event), hb.event_state_id(event),
            hb.event_old_state_id(event), hb.event_path_state_id(event),
            hb.event_service_state_id(event), hb.event_service_reason_id(event)), (
            said["seq"], said["monotonic-ns"], hb.enum("event-type", said["type"]),
            hb.enum("reason", said.get("reason", "none")), said.get("group", ""),
            said.get("lease", 0), said.get("path", -1),
            said["from"] if said["type"] == "state" else "", value("state", "to", "state"),
            value("state", "from", "state"), value("path", "to", "state"),
            value("service", "service-to", "service-state"),
            value("service", "service-reason", "service-reason")))
        check(f"{said}", (hb.event_incarnation(event), hb.event_blame_id(event)),
              (said.get("incarnation", 0), hb.enum("blame", said.get("blame", "unknown"))))
        hb.event_free(event)
    return {said["type"] for said in originals[:len(copies)]}


def test_a_transaction(fleet):
    """Two new nodes, set up by the library alone"""
    a, b = nodes = Node("x"), Node("y")
    with contextlib.closing(a), contextlib.closing(b):
        run("ip", "link", "add", "eth0", "netns", a.space, "type", "veth", "peer", "name",
            "eth0", "netns", b.space)
        for number, node in enumerate(nodes, 1):
            node.ip(f"addr add 10.9.0.{number}/24 dev eth0")
            node.ip(f"addr add fe80::{number}/64 dev eth0 nodad")
            # The kernel's own link-local address would become the source a second later.
            node.ip("link set eth0 addrgenmode none")
            node.ip("link set eth0 up")
        for number, node, keys in (1, a, b"1" * 32 + b"2" * 32), (2, b, b"1" * 32):
            conn, index = connect(node), index_of(node, "eth0")
            ways = address(f"10.9.0.{3 - number}"), address(f"fe80::{3 - number}", 7000, index)
            with change(conn) as new, peer(hb.change_add_peer, new, "yx"[number - 1]) as config:
                check("the node", (hb.change_set_node(new, node.name, 7000),
                                   hb.change_set_keys(new, keys, len(keys))), (0, 0))
                hb.peer_config_add_path(config, ways[0], address(f"10.9.0.{number}"), "eth0")
                hb.peer_config_add_path(config, ways[1], None, None)
                hb.peer_config_set_timing(config, 30000, 40)
                hb.peer_config_set_auth(config, hb.AUTH_NODE_KEY)
        wait_for("both paths", lambda: all(one.get("rtt-ns") for one in b.peer("x")["path"]))
        check("keys", [node.do("node-get")["keys-set"] for node in nodes], [3, 1])
        for i in 0, 1:
            path = agrees(
                lambda i=i: list(each(hb.peer_next_path, get(hb.get_peer, conn, "x")))[i],
                lambda i=i: b.path("x", i), {
                    hb.path_index: "index", hb.path_device: "ifname", hb.path_ifindex: "ifindex",
                    hb.path_state: "state", hb.path_state_id: "state state",
                    hb.path_rtt_ns: "rtt-ns"})
            check("addresses", (address_of(hb.path_address, path),
                                address_of(hb.path_local_address, path)),
                  [(address("10.9.0.1", 7000), address("10.9.0.2")), (ways[1], -errno.ENODATA)][i])
        hb.subscribe(conn, FOREVER)
        first = hb.next_seq(conn)
        a.ip("addr del fe80::1/64 dev eth0")
        wait_for("its end", lambda: b.path("x", 1)["state"] != "up")
        assert "path" in check_events(list(events(conn)), b.events(first))

        before = b.state()[0]
        with change(conn, errno.ERANGE) as new:
            hb.change_set_node(new, "y", 0)
            hb.change_del_peer(new, "x")
            with peer(hb.change_add_peer, new, "z") as config:
                hb.peer_config_add_path(config, address("10.9.0.9"), None, None)
                hb.peer_config_set_timing(config, 1, 3)
        assert hb.strerror(conn).startswith("peer z: "), hb.strerror(conn)
        check("after a refusal", b.state()[0], before)
        with change(conn) as new, peer(hb.change_set_peer, new, "x") as config:
            hb.peer_config_set_detect(config, hb.DETECT_ADAPTIVE, 2000000, 9000000)
            hb.peer_config_set_hold_up(config, 5000)
            hb.peer_config_set_return_within(config, 7000000)
            hb.peer_config_set_enabled(config, False)
        check("settings", [b.peer("x")[name] for name in (
            "interval-us multiplier detect floor-us ceiling-us hold-up-us return-within-us state"
        ).split()], [30000, 40, "adaptive", 2000000, 9000000, 5000, 7000000, "admin-down"])
        with change(conn) as new:
            hb.change_del_peer(new, "x")
        check("peers", b.peers(), [])


def test_absent_peers(_fleet):
    with contextlib.closing(Node("lone")) as node:
        conn = connect(node)
        node.do("node-set", {"name": "lone"})
        node.do("peer-new", {"name": "x", "path": [{"addr4": "10.0.0.9"}], "auth": "none",
                             "return-within-us": 1})
        for report in False, True:
            with change(conn) as new:
                hb.change_set_report_absent(new, report)
            check("the setting", hb.node_reports_absent(get(hb.get_node, conn)), report)
        wait_for("the report", lambda: hb.peer_reason(get(hb.get_peer, conn, "x")) == "absent")
        hb.ignore_absence(conn)
        earlier = get(hb.get_peer, conn, "x")
        check("the earlier state", (hb.peer_state(earlier), hb.peer_reason(earlier),
                                    hb.peer_age_ns(earlier) > 3 * 10 ** 9), ("init", "none", True))
        hb.close(conn)


def test_a_strict_node(_fleet):
    with contextlib.closing(Node("lone")) as node:
        conn = connect(node)
        node.do("node-set", {"name": "lone"})
        for strict in True, False:
            with change(conn) as new:
                hb.change_set_strict(new, strict)
            check("the setting", hb.node_is_strict(get(hb.get_node, conn)), strict)
        hb.close(conn)


def test_any_address(_fleet):
    with contextlib.closing(Node("lone")) as node:
        conn = connect(node)
        node.do("node-set", {"name": "lone", "key": [{"slot": 1, "secret": 32 * b"k"}]})
        node.do("peer-new", {"name": "fixed", "path": [{"addr4": "10.0.0.9"}]})
        with change(conn) as new, peer(hb.change_add_peer, new, "x") as config:
            check("the path", hb.peer_config_add_any_path(config), 0)
        for name, roams in ("x", True), ("fixed", False):
            path = hb.peer_next_path(get(hb.get_peer, conn, name), None)
            unknown = address_of(hb.path_address, path) == -errno.ENODATA
            check(name, (hb.path_any_address(path), unknown), (roams, roams))
        hb.close(conn)


def test_wrong_settings(fleet):
    node = set_group(fleet, 3)[0]
    conn, new = connect(node), hb.change_new()
    one, group = hb.peer_config_new("n2"), hb.group_config_new("g" * 63)
    for name in "", "n" * 64:
        check("names", (hb.peer_config_new(name), hb.group_config_new(name)), (None, None))
        check("names", {hb.change_set_node(new, name, 1), hb.change_del_peer(new, name),
                        hb.group_config_add_member(group, name, None)}, {-errno.EINVAL})
    check("lengths", {hb.group_config_add_member(group, "n1", "t" * 65),
                      hb.group_config_set_fence(group, hb.FENCE_CGROUP, "c" * 128, 1000),
                      hb.peer_config_add_path(one, address("::1"), None, "d" * 16),
                      *(hb.change_set_keys(new, bytes(96), size) for size in (0, 31, 96))},
          {-errno.EINVAL})
    check("family", hb.peer_config_add_path(one, bytes(16), None, None), -errno.EAFNOSUPPORT)
    check("paths", [hb.peer_config_add_path(one, address("::1"), None, None) for _ in range(9)],
          [0] * 8 + [-errno.E2BIG])
    check("members", [hb.group_config_add_member(group, f"{i:063}" if i else "n1", "t" * 64)
                      for i in range(65)], [0] * 64 + [-errno.E2BIG])
    hb.group_config_set_lease_time(group, 2 ** 32 + 10 ** 6)
    check("a time that would wrap", hb.add_group(conn, group), -errno.ERANGE)
    hb.group_config_set_lease_time(group, 10 ** 6)
    with change(conn, errno.EMSGSIZE) as long:
        hb.change_del_peer(long, "n2")
        hb.change_set_groups(long, (ctypes.c_void_p * 8)(*[group] * 8), 8)
    check("half a transaction", len(node.peers()), 2)
    check("the largest group", hb.add_group(conn, group), 0)
    check("its members", len(list(each(hb.group_next_member, get(hb.get_group, conn, "g" * 63)))),
          64)
    check("the other members", len(list(each(hb.group_next_member, get(hb.get_group, conn, "db")))),
          3)
    check("twice", [hb.del_group(conn, "g" * 63) for _ in range(2)], [0, -errno.ENOENT])
    check("no such group", fails(hb.get_group, conn, "g"), errno.ENOENT)


def group_agrees(node):
    conn = connect(node)
    group = agrees(lambda: get(hb.get_group, conn, "db"), lambda: leases.group(node), {
        hb.group_name: "name", hb.group_state: "state", hb.group_state_id: "state group-state",
        hb.group_size: "members", hb.group_present: "present", hb.group_quorum: "quorum",
        hb.group_subject: "subject", hb.group_fence: "fence", hb.group_fence_id: "fence fence",
        hb.group_fence_target: "fence-target", hb.group_fence_time_us: "fence-time-us",
        hb.group_dry_run: "dry-run", hb.group_lease: "lease", hb.group_lease_state: "lease-state",
        hb.group_lease_state_id: "lease-state lease-state", hb.group_changing: "changing",
        hb.group_lease_time_us: "lease-time-us", hb.group_lease_left_ns: "lease-left-ns",
        hb.group_needs_node: "needed"})
    for i in range(3):
        agrees(lambda i=i: hb.group_find_member(group, f"n{i + 1}"),
               lambda i=i: node.ynl.dump("member-get", {})[i], {
            hb.member_name: "name", hb.member_state: "state", hb.member_token: "token",
            hb.member_state_id: "state member-state", hb.member_difference: "difference",
            hb.member_difference_id: "difference difference", hb.member_votes: "votes",
            hb.member_heard_by: "heard-by", hb.member_lease: "lease",
            hb.member_ended_lease: "ended-lease"})
    check("no such member", hb.group_find_member(group, "n9"), None)
    hb.close(conn)
    return group


def test_groups_and_leases(fleet):
    nodes = set_group(fleet, 3)
    conns, config = list(map(connect, nodes)), hb.group_config_new("db")
    for node in nodes:
        hb.group_config_add_member(config, node.name, f"machine of {node.name}")
    hb.group_config_set_lease_time(config, 2000000)
    hb.group_config_set_quorum(config, 2)
    hb.group_config_set_fence(config, hb.FENCE_CGROUP, "db.slice", 500000)
    hb.group_config_set_dry_run(config, True)
    hb.group_config_set_overrun(config, hb.OVERRUN_RESET)
    check("one member", hb.set_group(conns[0], config), 0)
    # The members answer one after the other, and the comparison needs a group at rest.
    wait_for("both differences", lambda: all(
        member["state"] == "up" and member["difference"] not in ("none", "never-heard")
        for member in nodes[0].ynl.dump("member-get", {})[1:]))
    group = group_agrees(nodes[0])
    check("settings", (hb.group_changing(group), hb.group_fence_acts(group),
                       hb.group_overrun_id(group), hb.group_fence_time_us(group),
                       hb.member_token(hb.group_next_member(group, None))),
          (True, False, hb.OVERRUN_RESET, 500000, "machine of n1"))
    hb.group_free(group)
    check("without a quorum", hb.request_lease(conns[0], "db", 10 ** 6), -errno.EAGAIN)
    for conn in conns[1:]:
        with change(conn) as new:
            hb.change_set_groups(new, ctypes.byref(ctypes.c_void_p(config)), 1)
    hb.group_config_free(config)
    number = next(numbers)
    wait_for("the lease", lambda: not hb.request_lease(conns[0], "db", number))
    check("again", (-hb.request_lease(conns[0], "db", number), hb.strerror(conns[0])),
          (errno.ESTALE, f"the next lease needs a higher number than {number}"))
    leases.settle(nodes)
    check("needed", hb.group_needs_node(group_agrees(nodes[0])), True)
    check("recall", hb.recall_leases(conns[1], "db"), 0)
    wait_for("the recall", lambda: any(one["type"] == "recall" for one in leases.news(nodes[0])))
    for force in False, True:
        with change(conns[0], 0 if force else errno.EBUSY) as new:
            hb.change_del_peer(new, "n2")
            hb.change_del_peer(new, "n3")
            hb.change_set_force(new, force)
    wait_for("the release", lambda: not hb.release_lease(conns[0], "db"))
    check("the lease", leases.group(nodes[0])["lease-state"], "none")
    listed = get(hb.get_groups, conns[0])
    check("the list", (hb.group_list_size(listed), hb.group_list_at(listed, 0)),
          (1, hb.group_list_find(listed, "db")))
    hb.group_list_free(listed)
    with change(conns[0]) as new:
        hb.change_set_groups(new, None, 0)
    check("no groups", hb.group_list_size(get(hb.get_groups, conns[0])), 0)


def test_floating_addresses(fleet):
    nodes = set_group(fleet, 3, "Address=10.0.0.100")
    conn = connect(nodes[2])

    def ask(function):
        group = get(hb.get_group, conn, "db")
        answer = function(group)
        hb.group_free(group)
        return answer
    for name in "n2", "n1":
        wait_for("a candidate", lambda name=name: not hb.move_addresses(conn, "db", name))
        wait_for("the holder", lambda name=name: ask(hb.group_holder) == name)
    check("without a leader", (ask(hb.group_follows_leader), hb.set_leadership(conn, "db", 7)),
          (False, -errno.EINVAL))
    for node in nodes:
        node.do("group-set", {
            "name": "db", "lease-time-us": 250000, "follow-leader": 1,
            "address": [{"addr4": "10.0.0.100"}],
            "member": [{"name": each.name, "rank": 1} for each in nodes]})
    check("the request", hb.set_leadership(conn, "db", 2 ** 40), 0)
    wait_for("the leader", lambda: ask(hb.group_holder) == "n3")
    check("with a leader", (ask(hb.group_follows_leader), ask(hb.group_leadership),
                            hb.move_addresses(conn, "db", None)), (True, 2 ** 40, -errno.EINVAL))
    hb.close(conn)


def test_the_example_fails_over(fleet):
    holder, other, _ = set_group(fleet, 3, FENCE, "LeaseTime=2s")
    number, conn = next(numbers), connect(other)
    hb.subscribe(conn, FOREVER)
    first = hb.next_seq(conn)
    with contextlib.ExitStack() as stack:
        def start(*words):
            process = subprocess.Popen(words, stdout=subprocess.PIPE, text=True)
            stack.enter_context(process)
            stack.callback(process.kill)
            return process
        leader, follower = (start("nsenter", f"--net=/run/netns/{node.space}",
                                  f"{HELPERS}/failover", "db", *words)
                            for node, *words in ((holder, str(number)), (other,)))
        check("leader", leader.stdout.readline(), f"term {number}: start the application\n")
        application = start("sh", "-c",
                            f"echo 0 > {leases.CGROUP}/cgroup.procs; echo; exec sleep 1d")
        application.stdout.readline()
        wait_for("the news", lambda: other.ynl.dump("member-get", {})[0].get("lease"))
        with fleet.cut_off(1):
            check("follower", follower.stdout.readline(),
                  f"n1 is fenced: depose it if its term is {number}\n")
            check("the application", application.wait(5), -9)
            check("the fence", hb.group_fence_acts(group_agrees(other)), True)
    assert "takeover" in check_events(list(events(conn)), other.events(first))
    check("release", hb.release_lease(connect(holder), "db"), 0)


def test_the_example_waits_for_the_old_application(fleet):
    """The engine has lost the first term, and has given out a second one."""
    old, new, _ = set_group(fleet, 3, FENCE, "LeaseTime=2s")
    with contextlib.ExitStack() as stack:
        def start(*words):
            process = stack.enter_context(
                subprocess.Popen(words, stdout=subprocess.PIPE, text=True))
            stack.callback(process.kill)
            return process

        def lead(node):
            return start("nsenter", f"--net=/run/netns/{node.space}", f"{HELPERS}/failover", "db",
                         str(next(numbers)))

        def states():
            time.sleep(1)
            return [leases.group(node)["lease-state"] for node in (old, new)]
        leader = lead(old)
        assert "start the application" in leader.stdout.readline()
        application = start("sh", "-c",
                            f"echo 0 > {leases.CGROUP}/cgroup.procs; echo; exec sleep 1d")
        application.stdout.readline()
        wait_for("the news", lambda: new.ynl.dump("member-get", {})[0].get("lease"))
        successor = lead(new)
        check("the leases", states(), ["valid", "none"])
        leader.send_signal(signal.SIGUSR1)
        check("leader", leader.stdout.readline(), "the term has ended: stop the application\n")
        check("the leases while it stops", states(), ["valid", "none"])
        application.kill()
        assert "start the application" in successor.stdout.readline()
        check("the leases at the end", states(), ["none", "valid"])
    check("release", hb.release_lease(connect(new), "db"), 0)


def test_bfd(_fleet):
    """Two new nodes speak BFD. y knows only the key with which x signs."""
    a, b = Node("x"), Node("y")
    with contextlib.closing(a), contextlib.closing(b):
        plug(a, b)
        for number, node, ids in (1, a, (7, 9)), (2, b, (7,)):
            with change(connect(node)) as new, peer(hb.change_add_peer, new, "r") as config:
                hb.change_set_node(new, node.name, 0)
                hb.peer_config_set_protocol(config, hb.PROTOCOL_BFD)
                hb.peer_config_add_path(config, address(f"10.0.0.{3 - number}"), None, None)
                hb.peer_config_set_timing(config, 100000 * number, 40 + number)
                hb.peer_config_set_rx_interval(config, 150000 + number)
                hb.peer_config_set_multihop(config, True)
                hb.peer_config_set_min_ttl(config, 200)
                hb.peer_config_set_passive(config, node is b)
                hb.peer_config_set_c_bit(config, node is a)
                hb.peer_config_set_bfd_auth(config, hb.BFD_AUTH_KEYED_SHA1)
                check("too long", (hb.peer_config_add_bfd_key(config, 1, b"x" * 21, 21),
                                   hb.peer_config_add_bfd_key(config, 256, b"x", 1),
                                   hb.peer_config_set_owner(config, "x" * 64)),
                      (-errno.EINVAL,) * 3)
                hb.peer_config_set_owner(config, "me")
                for one in ids:
                    check("a key", hb.peer_config_add_bfd_key(config, one, b"s\0%d" % one, 3), 0)
        wait_for("the intervals", lambda: all(
            node.path("r").get("remote-bfd-state") == "up" and not node.path("r")["polling"]
            for node in (a, b)))
        for node in a, b:
            conn = connect(node)
            copy = agrees(lambda c=conn: get(hb.get_peer, c, "r"), lambda n=node: n.peer("r"), {
                hb.peer_protocol: "protocol", hb.peer_protocol_id: "protocol protocol",
                hb.peer_owner: "owner", hb.peer_enabled: "enabled", hb.peer_c_bit: "c-bit",
                hb.peer_tx_interval_us: "interval-us", hb.peer_rx_interval_us: "rx-interval-us",
                hb.peer_multihop: "multihop", hb.peer_min_ttl: "min-ttl",
                hb.peer_passive: "passive", hb.peer_bfd_auth_id: "bfd-auth bfd-auth"})
            agrees(lambda c=copy: hb.peer_next_path(c, None), lambda n=node: n.path("r"), {
                hb.path_bfd_state_id: "bfd-state bfd-state", hb.path_discriminator: "session",
                hb.path_diagnostic_id: "diagnostic bfd-diagnostic",
                hb.path_tx_interval_us: "tx-interval-us",
                hb.path_remote_bfd_state_id: "remote-bfd-state bfd-state",
                hb.path_remote_diagnostic_id: "remote-diagnostic bfd-diagnostic",
                hb.path_remote_discriminator: "remote-session",
                hb.path_remote_interval_us: "remote-interval-us",
                hb.path_remote_rx_interval_us: "remote-rx-interval-us",
                hb.path_remote_echo_us: "remote-echo-us", hb.path_remote_c_bit: "remote-c-bit",
                hb.path_remote_multiplier: "remote-multiplier",
                hb.path_remote_demand: "remote-demand"})
        check("the interval of x at y", hb.peer_interval_us(copy), 150002)
        hb.subscribe(conn, FOREVER)
        for service, withdraw in ("dns", True), ("", False):
            with change(connect(a)) as new, peer(hb.change_set_peer, new, "r") as config:
                hb.peer_config_set_service(config, service)
                hb.peer_config_set_withdraw(config, withdraw)
            copy = get(hb.get_peer, connect(a), "r")
            check("withdrawn", (hb.peer_service(copy), hb.peer_withdraw(copy), hb.peer_owner(copy)),
                  (service, withdraw, "me"))
            wait_for("the news", lambda w=withdraw: (b.peer("r")["state"] == "down") == w)
        diagnostics = []

        def has_both_events():
            diagnostics.extend(hb.event_remote_diagnostic_id(event) for event in events(conn)
                               if hb.event_state(event))
            return len(diagnostics) >= 2
        wait_for("the events", has_both_events)
        check("diagnostics", diagnostics, [hb.BFD_DIAGNOSTIC_PATH_DOWN, -1])


def test_reconnect(fleet):
    """This is the last test, because the nodes lose their settings."""
    if not os.environ.get("HB_KO"):
        raise Skip("HB_KO does not name the module")
    node = set_group(fleet, 3)[0]
    conn, event = connect(node), ctypes.byref(ctypes.c_void_p())
    hb.subscribe(conn, FOREVER)
    fd = hb.fd(conn)
    run("rmmod", "hb")
    try:
        list(events(conn))
        check("unloaded", (hb.next_event(conn, event), fails(hb.get_node, conn)),
              (-errno.ENOPKG, errno.ENOPKG))
    finally:
        run("insmod", os.environ["HB_KO"])
    check("reconnect", (hb.reconnect(conn), hb.fd(conn), hb.next_event(conn, event),
                        hb.next_event(conn, event)), (0, fd, 2, 0))
    check("the new node", hb.node_name(get(hb.get_node, conn)), "")
    for each_node in fleet.nodes:
        check("apply", each_node.hbctl("apply", fleet.file)[0], 0)
    wait_for("an event", lambda: hb.next_event(conn, event) == 1)


if __name__ == "__main__":
    sys.exit(leases.main(3, globals()))
