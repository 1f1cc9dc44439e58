#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Services: every node learns those of its peers, and each change in order. Lost packets,
# new sessions and new lives of a node change nothing in that.

import ctypes
import errno
import os
import select
import socket
import struct
import sys
import time

from nodes import HEADER, HELPERS, add_both, check, enter, in_virtual_time, main, wait_for

KEPT = 64               # services, and changes, that a node keeps
STATES = ("up", "frozen", "exited", "failed", "stopped", "maintenance")
NEWS = 5                # type of the extension
UP, DEFECT, NEWS_LOST = 1, 2, 8


def services(node, of):
    """Names and states of the services of a node, as another node knows them"""
    return {item["name"]: item["state"] for item in node.json("service")
            if item["node"] == of}


def news(node, since):
    """What events say of services: name, old state, new state"""
    return [(event["service"], event["service-from"], event["service-to"])
            for event in node.events(since) if event["type"] == "service"]


def learn(node, of, want):
    wait_for(f"{node.name} knows {want}", lambda: services(node, of) == want)


def put(node, name, *states):
    for state in states:
        node.do("service-set", {"name": name, "state": state})


def forget(*nodes):
    for node in nodes:
        for name in services(node, node.name):
            node.do("service-del", {"name": name})


def meet(a, b):
    """Both nodes begin anew, without services."""
    forget(a, b)
    for node in a, b:
        node.do("peer-del", {"all": True})
    add_both(a, b)


## Tests


def test_same_bytes(a, b):
    """Only news make a packet longer, and only until they have arrived."""
    add_both(a, b)
    enter(f"/run/netns/{b.space}")
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(0x800)) as sniffer:
        enter("/proc/1/ns/net")

        def length():
            return len(sniffer.recv(600)) - 28
        check("without services", {length() for _ in range(9)}, {HEADER.size})
        a.do("service-new", {"name": "pg", "state": "up"})
        wait_for("news", lambda: length() > HEADER.size)
        learn(b, "a", {"pg": "up"})
        wait_for("no news", lambda: length() == length() == length() == HEADER.size)


@in_virtual_time
def test_peers_learn(a, b):
    meet(a, b)
    since, at_home = b.next_event(), a.next_event()
    a.do("service-new", {"name": "pg"})
    a.do("service-new", {"name": "web", "state": "up"})
    learn(b, "a", {"pg": "stopped", "web": "up"})
    put(a, "pg", "up")
    a.do("service-del", {"name": "web"})
    learn(b, "a", {"pg": "up"})
    want = [("pg", "none", "stopped"), ("web", "none", "up"), ("pg", "stopped", "up"),
            ("web", "up", "none")]
    check("news at b", news(b, since), want)
    check("news at a", news(a, at_home), want)
    for node, first in (a, at_home), (b, since):
        numbers = [event.get("change-number") for event in node.events(first)
                   if event["type"] == "service"]
        check("change numbers", numbers, [numbers[0], numbers[0] + 1, numbers[0] + 2, None])
        check("the last change", [item["change-number"] for item in
                                  node.ynl.dump("service-get", {})], [numbers[2]])
        event = [event for event in node.events() if event["type"] == "service"][-1]
        check("node", (event["peer"], event["peer-id"]), ("a", a.do("node-get")["id"]))
        assert event["age-ns"] < 10 ** 9, event
    # No change waits for the next heartbeat.
    ages = [event["age-ns"] for event in b.events(since) if event["type"] == "service"]
    assert max(ages) < 10 ** 6 or not os.environ.get("HB_ICOUNT"), ages


def test_of_one_node(a, b):
    def read(of):
        return sorted((item["node"], item["name"])
                      for item in b.ynl.dump("service-get", {"of-node": of}))

    # They need several messages.
    names = [f"{number:063}" for number in range(KEPT)]
    meet(a, b)
    b.do("service-new", {"name": "own"})
    for name in names:
        a.do("service-new", {"name": name})
    learn(b, "a", dict.fromkeys(names, "stopped"))
    check("of a peer", read("a"), [("a", name) for name in names])
    check("of this node", (read("b"), read("")), 2 * ([("b", "own")],))
    check("of an unknown node", read("c"), [])


@in_virtual_time
def test_units_and_ages(a, b):
    """Peers learn a reason, and since when it holds. A maintenance hides the reason."""
    def shows(*want):
        def find(node):
            return [item for item in node.ynl.dump("service-get", {}) if item["name"] == "u" and
                    (item["state"], item["reason"]) == want]
        wait_for(want, lambda: find(b))
        return [find(node)[0]["since-ns"] for node in (a, b)]

    meet(a, b)
    a.do("service-new", {"name": "pg", "state": "up"})
    a.do("service-new", {"name": "u", "unit": "u.service"})
    shows("unknown", "no-follower")
    with a.silent():
        a.do("service-set", {"name": "u", "unit": "u.service", "state": "failed", "reason": "error"})
        time.sleep(0.5)
    ages = shows("failed", "error")
    age = [event["age-ns"] for event in b.events() if event["type"] == "service"][-1]
    assert 5 * 10 ** 8 <= age <= ages[1] and 5 * 10 ** 8 <= ages[0], (age, ages)
    assert max(ages) < 10 ** 9 or not os.environ.get("HB_ICOUNT"), ages
    put(a, "u", "maintenance")
    shows("maintenance", "none")
    put(a, "u", "up")
    shows("failed", "error")
    a.do("service-del", {"name": "u"})
    learn(b, "a", {"pg": "up"})


def report(node, name, state, **attrs):
    node.do("service-set", {"name": name, "unit": "u.service", "state": state, **attrs})


def programs(node, since):
    return [(event["service-to"], event.get("service-incarnation"), event.get("service-phase"))
            for event in node.events(since) if event["type"] == "service"]


def test_libhb_agrees(a, b):
    """Each function of libhb(3) says what the kernel says. Node a has one service."""
    lib = ctypes.CDLL(f"{HELPERS}/libhb/usr/lib/libhb.so.0")
    pointer = ctypes.POINTER(ctypes.c_char)
    lib.hb_open.restype = lib.hb_next_service.restype = lib.hb_next_peer.restype = pointer

    def get(name, item):
        function, is_number = lib[f"hb_{name}"], name.endswith(("_ns", "_seq", "incarnation"))
        function.restype = ctypes.c_uint64 if is_number else ctypes.c_char_p
        return function(item) if is_number else function(item).decode()

    def results(since):
        check("subscribe", lib.hb_subscribe(conn, ctypes.c_uint64(since)), 0)
        event = pointer()
        while (result := lib.hb_next_event(conn, ctypes.byref(event))) > 0:
            yield "read peers" if result == 2 else (get("next_seq", conn) - 1, *(
                get(f"event_{name}", event) for name in
                "type peer state service service_state silence_ns realtime_ns".split()))

    meet(a, b)
    for name in "pg", "job":
        a.do("service-new", {"name": name})
    enter(f"/run/netns/{a.space}")
    conn, fd = lib.hb_open(), lib.hb_service_open(b"job")
    errors = [-lib.hb_service_open(name) for name in (b"job", b"none")]
    enter("/proc/1/ns/net")
    check("errors", errors, [errno.EBUSY, errno.ENOENT])
    check("after exec", os.get_inheritable(fd), False)
    check("stop", (lib.hb_service_stop(fd), -lib.hb_service_report(fd)), (0, errno.EBADF))
    check("its state", services(a, "a")["job"], "stopped")
    a.do("service-del", {"name": "job"})
    check("incarnation", get("incarnation", conn), a.do("node-get")["incarnation"])
    with b.silent():
        wait_for("the death", lambda: a.peer("b")["state"] == "down")
        # A program reads again after it has lost events.
        for _ in range(2):
            check("services", (lib.hb_read_services(conn), bool(lib.hb_next_service(conn))),
                  (0, True))
            before = a.peer("b")["since-ns"]
            check("peers", lib.hb_read_peers(conn), 0)
            peer = lib.hb_next_peer(conn)
            assert peer and before <= get("peer_age_ns", peer) <= a.peer("b")["since-ns"]
            check("reason", get("peer_reason", peer), "timeout")
        want = [(it["seq"], it["type"], it.get("peer", ""), it["to"] if it["type"] == "state" else "",
                 it.get("service", ""), it.get("service-to", ""), it.get("silence-ns", 0),
                 it["realtime-ns"]) for it in a.events()]
        end, lost = want[-1][0] + 1, [*want, "read peers"]
        for since, got in ((0, want), (1, want), (2, lost), (end - 1, want[-1:]), (end, []),
                           (end + 1, lost), (2 ** 64 - 1, ["read peers"])):
            check(f"since {since}", (list(results(since)), get("next_seq", conn)), (got, end))
    lib.hb_close(conn)


def test_each_change_in_order(a, b):
    """Each packet has a chance of 40% to get lost, in both directions."""
    meet(a, b)
    a.do("service-new", {"name": "pg", "state": "up"})
    learn(b, "a", {"pg": "up"})
    since, states = b.next_event(), STATES[1:] * 6
    with a.silent(netem="loss 40%"), b.silent(netem="loss 40%"):
        put(a, "pg", *states)
        wait_for("all news", lambda: len(news(b, since)) >= len(states))
        learn(b, "a", {"pg": states[-1]})
    check("news", news(b, since), list(zip(("pg",) * 99, ("up", *states), states)))


def test_missed_changes(a, b):
    """After the death of a node, its peers learn the last changes in order."""
    meet(a, b)
    a.do("service-new", {"name": "pg", "state": "up"})
    learn(b, "a", {"pg": "up"})
    for count in KEPT, KEPT + 1:
        since = b.next_event()
        with a.silent():
            put(a, "pg", *(("frozen", "up") * KEPT)[:count - 1], "failed")
            wait_for("down", lambda: b.peer("a")["state"] == "down")
        learn(b, "a", {"pg": "failed"})
        check("number of news", len(news(b, since)), KEPT)
        put(a, "pg", "up")
        learn(b, "a", {"pg": "up"})


@in_virtual_time
def test_whole_table(a, b):
    """A new watcher learns each service once, whatever happened before."""
    meet(a, b)
    names = [f"{number:02}{'n' * 61}" for number in range(KEPT)]
    for node, other in (a, "b"), (b, "a"):
        node.do("peer-set", {"name": other, "interval-us": 10 ** 6})
    learn(b, "a", {})
    began = time.monotonic()
    for name in names:
        a.do("service-new", {"name": name})
    learn(b, "a", dict.fromkeys(names, "stopped"))
    # In virtual time. Heartbeats do not wait for their interval.
    if os.environ.get("HB_ICOUNT"):
        assert time.monotonic() - began < 3, f"{time.monotonic() - began} s"
    put(a, names[0], *STATES)
    b.do("peer-del", {"all": True})
    since = b.next_event()
    b.do("peer-new", {"name": "a", "path": [{"addr4": "10.0.0.1"}], "auth": "none"})
    learn(b, "a", {**dict.fromkeys(names, "stopped"), names[0]: STATES[-1]})
    check("news", sorted(news(b, since)),
          [(name, "none", services(a, "a")[name]) for name in names])


def test_another_number(a, b):
    """A service that is deleted and added again while nobody hears it"""
    meet(a, b)
    a.do("service-new", {"name": "pg", "state": "up"})
    learn(b, "a", {"pg": "up"})
    since = b.next_event()
    with a.silent():
        a.do("service-del", {"name": "pg"})
        a.do("service-new", {"name": "web", "state": "up"})
        a.do("service-new", {"name": "pg", "state": "frozen"})
        # The log no longer has this.
        a.do("service-new", {"name": "z", "state": "up"})
        put(a, "z", *("frozen", "up") * (KEPT // 2))
        wait_for("down", lambda: b.peer("a")["state"] == "down")
    learn(b, "a", {"pg": "frozen", "web": "up", "z": "up"})
    state = {"pg": "up"}
    for name, old, new in news(b, since):
        check(f"{name} before", old, state.get(name, "none"))
        state[name] = new
    check("after all news", state, services(a, "a"))


def test_node_is_down(a, b):
    meet(a, b)
    a.do("service-new", {"name": "pg", "state": "up"})
    learn(b, "a", {"pg": "up"})
    with a.silent():
        wait_for("down", lambda: b.peer("a")["state"] == "down")
        check("service", services(b, "a"), {"pg": "unknown"})
        put(a, "pg", "failed")
    learn(b, "a", {"pg": "failed"})


def test_new_life(a, b):
    """Node a gets its name again, and so another incarnation."""
    meet(a, b)
    a.do("service-new", {"name": "pg", "state": "up"})
    a.do("service-new", {"name": "old", "state": "up"})
    learn(b, "a", {"pg": "up", "old": "up"})
    a.do("peer-del", {"all": True})
    a.do("node-set", {"name": "x"})
    a.do("node-set", {"name": "a"})
    a.do("service-del", {"name": "old"})
    since = b.next_event()
    a.do("peer-new", {"name": "b", "path": [{"addr4": "10.0.0.2"}], "auth": "none"})
    learn(b, "a", {"pg": "up"})
    check("news", news(b, since), [("pg", "up", "none"), ("old", "up", "none"),
                                   ("pg", "none", "up")])


class Fake:
    """A peer of b without a key, at the address of a"""

    def __init__(self, node):
        enter(f"/run/netns/{node.space}")
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind(("10.0.0.1", 7000))
        enter("/proc/1/ns/net")
        self.seq = 0

    def hear(self):
        data = self.socket.recv(512)
        self.last = HEADER.unpack(data[:HEADER.size])
        return data[HEADER.size:]

    def hear_echo(self, session):
        """Skip the packets of the old session, which b sends until it has agreed to this one."""
        while True:
            more = self.hear()
            if self.last[9] == session:
                return more

    def beat(self, value=None, ask=0, agree=False):
        """Answer the last packet, with news or without. Or ask for a session, or agree to it."""
        _, _, _, _, _, _, b, fake, session, _, seq, _, *_ = self.last
        self.seq += 1
        more = b"" if value is None else struct.pack(">HH", NEWS, len(value)) + value
        echo = session if agree or not ask else 0
        self.socket.sendto(HEADER.pack(
            1, 1, 0, HEADER.size + len(more), 200, 0, fake, b, ask or 77, echo,
            self.seq, 99 + ask, 10 ** 5, 10 ** 5, 0, 0, seq, 0, 0, 0, 0, 0, 0) + more,
            ("10.0.0.2", 7694))


def change(number, slot, state, name=b"", reason=0, age_us=0):
    """It has neither an incarnation nor a phase."""
    return struct.pack(">QQBBBB", number, age_us, slot, state, reason, len(name)) + name + bytes(9)


def meet_fake(a, b):
    """The fake is the only peer of b, and nobody has services."""
    forget(a, b)
    for node in a, b:
        node.do("peer-del", {"all": True})
    fake = Fake(a)
    b.do("node-set", {"name": b.name})
    b.do("peer-new", {"name": "fake", "path": [{"addr4": "10.0.0.1", "port": 7000}],
                      "auth": "none", "multiplier": 200})
    fake.hear()
    fake.beat()
    wait_for("up", lambda: b.peer("fake")["state"] == "up")
    fake.hear()
    return fake


def test_contradictions(a, b):
    """A peer whose news make no sense is alive, but its news are ignored."""
    fake = meet_fake(a, b)
    known = struct.pack(">Q", 0)
    fake.beat(known + change(1, 5, UP, b"pg") + change(2, 6, 200, b"new", 100, 2 ** 64 - 1))
    # A later version may have more states.
    learn(b, "fake", {"pg": "up", "new": "unknown-200"})
    for number, bad in enumerate((
            b"", known[:7], known + b"x", known + change(3, 64, UP, b"slot"),
            known + change(3, 5, UP, b"pg")[:-1], known + change(3, 7, UP, b"n" * 64),
            known + change(4, 7, UP, b"a") + change(4, 7, UP, b"same"),
            known + change(4, 7, UP, b"a") + change(3, 7, UP, b"back"),
            known + change(3, 7, UP), known + change(3, 7, 0, b"gone"),
            known + change(3, 7, UP, b"a b"), known + change(3, 7, UP, b"a\0"),
            known + change(0, 7, UP, b"zero")), 1):
        fake.beat(bad)
        wait_for(f"counter after {bad}", lambda: b.do("stats-get")["rx-bad-services"] == number)
    check("services", services(b, "fake"), {"pg": "up", "new": "unknown-200"})
    check("state", b.peer("fake")["state"], "up")
    # The same name twice is one service. After a gap, b asks for everything.
    fake.beat(struct.pack(">Q", 2) + change(3, 8, UP, b"pg"))
    learn(b, "fake", {"pg": "up", "new": "unknown-200"})
    fake.beat(struct.pack(">Q", 9) + change(10, 5, UP, b"web"))

    def asks():
        fake.hear()
        while select.select([fake.socket], [], [], 0)[0]:
            fake.hear()
        return fake.last[2] & NEWS_LOST
    wait_for("a question", asks)
    fake.beat(known + change(10, 5, UP, b"web"))
    learn(b, "fake", {"pg": "up", "new": "unknown-200", "web": "up"})
    wait_for("no more questions", lambda: not asks())
    fake.socket.close()


def test_incarnations(a, b):
    """A new number or phase is news, also in a maintenance. The age stays that of the state."""
    meet(a, b)
    firsts = a.next_event(), b.next_event()
    a.do("service-new", {"name": "u", "unit": "u.service"})
    # A peer follows the changes only from the first heartbeat with news on.
    learn(b, "a", {"u": "unknown"})
    for _ in range(2):
        report(a, "u", "up", incarnation=2 ** 63 + 1)
    report(a, "u", "unknown", reason="no-follower")
    put(a, "u", "maintenance")
    time.sleep(0.5)
    report(a, "u", "stopped", incarnation=2 ** 63 + 1, phase="ended")
    report(a, "u", "up", incarnation=2)
    wait_for("the number", lambda: b.ynl.dump("service-get", {})[0].get("incarnation") == 2)
    for node in a, b:
        assert node.ynl.dump("service-get", {})[0]["since-ns"] >= 5 * 10 ** 8
    put(a, "u", "up")
    # A change from up to up would look like a restart.
    report(a, "u", "up")
    report(a, "u", "failed")
    learn(b, "a", {"u": "failed"})
    for node, first in zip((a, b), firsts):
        check("news", programs(node, first), [
            ("unknown", None, None), ("up", 2 ** 63 + 1, "running"),
            ("unknown", 2 ** 63 + 1, "running"), ("maintenance", 2 ** 63 + 1, "running"),
            ("maintenance", 2 ** 63 + 1, "ended"), ("maintenance", 2, "running"),
            ("up", 2, "running"), ("failed", None, None)])


def test_beside_full_views(a, b):
    """Six groups with leases leave exactly the room for the longest change."""
    meet(a, b)
    groups = [{"name": f"g{number}", "member": [{"name": name} for name in "abc"],
               "lease-time-us": 10 ** 7} for number in range(6)]
    for node in a, b:
        node.do("change", {"groups": {"group": groups}})
    name, since = "n" * 63, b.next_event()
    a.do("service-new", {"name": name, "unit": "u.service"})
    report(a, name, "up", incarnation=7)
    learn(b, "a", {name: "up"})
    check("news", programs(b, since)[-1], ("up", 7, "running"))
    check("lost views", [event for event in b.events(since) if event["type"] == "differs"], [])
    for node in a, b:
        node.do("change", {"groups": {}})


def test_answers_have_news(a, b):
    """An answer makes b up, so it has the news. It acknowledges nothing of another session."""
    fake = meet_fake(a, b)
    fake.beat()
    b.do("service-new", {"name": "postgres"})
    fake.beat(ask=78)
    more = fake.hear_echo(78)
    check("news, and heard_seq", (b"postgres" in more, fake.last[16]), (True, 0))
    fake.socket.close()


def test_a_new_life_need_not_ask(a, b):
    """A peer knew the services of b, and has restarted."""
    fake = meet_fake(a, b)
    b.do("service-new", {"name": "postgres"})
    wait_for("the news", fake.hear)
    while fake.hear():
        fake.beat()
    fake.beat(ask=79)
    fake.hear_echo(79)
    fake.beat(ask=79, agree=True)
    wait_for("news", lambda: b"postgres" in fake.hear())
    fake.socket.close()


sys.exit(main(globals()))
