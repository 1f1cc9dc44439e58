#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The test plays node b, packet by packet. It checks what node a says and when, and what each
# field of a packet does there. Two modules would agree on many mistakes.

import collections
import contextlib
import os
import socket
import struct
import sys
import time

from nodes import BEAT, GOODBYE, HEADER, FakePeer, check, is_edit, main, skip, stalls

MS, S = 10 ** 6, 10 ** 9        # ns
DEFECT, MAINTENANCE, PAUSES, INCARNATIONS = 2, 4, 32, 64  # flags, as in kmod/wire/proto.h
SERVICES, BALLOTS = 5, 3                                  # extensions, likewise
NO_HOLD = 2 ** 32 - 1
Packet = collections.namedtuple("Packet", """version type flags length multiplier reserved1 src dst
    session echo seq incarnation interval_us min_rx_us maintenance_s stalled_us heard_seq hold_us
    sent_us reserved2 reserved3 reason reserved4""", defaults=23 * [0])


def near(what, got, want, within=2 * MS):
    assert abs(got - want) <= within, f"{what}: {got}, not {want} +- {within}"


def now_us():
    return time.monotonic_ns() // 1000 % 2 ** 32


class Script:
    """Node b. Node a has a new peer for it with the default timing: 100 ms, 10 times."""

    def __init__(self, a, b):
        self.a, self.sock = a, FakePeer(b).sock
        self.own = Packet(1, BEAT, 0, HEADER.size, 3, incarnation=42, interval_us=100000,
                          min_rx_us=100, hold_us=NO_HOLD)
        self.seen = a.next_event() - 1
        a.do("change", {"node": {"name": "a"}, "peer-new": [
            {"name": "b", "path": [{"addr4": "10.0.0.2"}], "auth": "none"}]})

    def set(self, **attrs):
        self.a.do("peer-set", {"name": "b", **{name.replace("_", "-"): value
                                               for name, value in attrs.items()}})

    def hear(self, flags=0):
        return Packet(*HEADER.unpack_from(self.sock.recv(512, flags)))

    def listen(self, seconds):
        """The packets of the next seconds"""
        for pause in 0, seconds:
            time.sleep(pause)
            packets = []
            with contextlib.suppress(BlockingIOError):
                while True:
                    packets.append(self.hear(socket.MSG_DONTWAIT))
        return packets

    def say(self, *extensions, **fields):
        tail = b"".join(struct.pack(">HH", kind, len(value)) + value for kind, value in extensions)
        self.own = self.own._replace(seq=self.own.seq + 1, sent_us=now_us())
        header = self.own._replace(**{"length": HEADER.size + len(tail), **fields})
        self.sock.sendto(HEADER.pack(*header) + tail, ("10.0.0.1", 7694))

    def meet(self, **fields):
        """Answer the next question, and return it. All later packets have these fields."""
        self.listen(0)
        asked = self.hear()
        self.own = self.own._replace(src=asked.dst, dst=asked.src, echo=asked.session,
                                     session=self.own.session + 1, **fields)
        self.say()
        return asked

    def beat(self, seconds, **fields):
        for _ in range(round(seconds * 10 ** 6 / self.own.interval_us)):
            time.sleep(self.own.interval_us / 10 ** 6)
            self.say(**fields)

    def pause(self, ms):
        """The next heartbeat is so late, and says so. Returns the wait of node a in ms."""
        time.sleep((self.own.interval_us / 1000 + ms) / 1000)
        self.say(stalled_us=1000 * ms)
        return self.wait_ms()

    def wait_ms(self):
        return self.a.peer("b")["detect-us"] / 1000

    def join(self):
        group = {"name": "g", "member": [{"name": "a"}, {"name": "b"}], "lease-time-us": 10 ** 6}
        self.a.do("change", {"groups": {"group": [group]}})

    def events(self, kind="state"):
        """Since the last call"""
        events = self.a.events(self.seen + 1)
        self.seen += len(events)
        return [event for event in events if event["type"] == kind and not is_edit(event)]


def test_header(a, b):
    check("time to return", a.peer("b")["return-within-us"], 600 * 10 ** 6)
    asked = b.meet(interval_us=200000, min_rx_us=150000)
    check("question", (asked.flags, asked.echo, asked.heard_seq, asked.hold_us, asked.multiplier,
                       asked.interval_us),
          (DEFECT | PAUSES | INCARNATIONS, 0, 0, NO_HOLD, 10, 100000))
    for most_us in 5000, 105000:        # The first heartbeat comes at once.
        beat = b.hear()
        check("heartbeat", (beat.flags, beat.heard_seq, beat.interval_us, beat.min_rx_us),
              (PAUSES | INCARNATIONS, b.own.seq, 150000, 100000))
        near("hold", beat.hold_us, (beat.sent_us - b.own.sent_us) % 2 ** 32, 2000)
        assert beat.hold_us < most_us, beat
    b.say(flags=DEFECT)
    check("defect", a.path("b")["remote-defect"], 1)


def test_subscribers_go_before_the_acknowledgment(_a, b):
    """But only after one new change, because nothing waits for the acknowledgment then."""
    def news(after, last):
        return SERVICES, struct.pack(">Q", after) + b"".join(
            struct.pack(">QQBBBB2sQB", change, 0, 0, 1 + change % 2, 0, 2, b"pg", 0, 0)
            for change in range(after + 1, last + 1))

    b.meet(interval_us=20 * 10 ** 6, min_rx_us=20 * 10 ** 6)
    b.say(heard_seq=b.hear().seq)       # Only then does the long interval hold.
    for what, extensions, waits in (("one change", [news(0, 1)], True),
                                    ("a repetition", [news(0, 1)], False),
                                    ("a repetition and a change", [news(0, 2)], False),
                                    ("two changes", [news(2, 4)], False),
                                    ("a ballot", [news(4, 5), (BALLOTS, b"")], False),
                                    ("a gap", [news(6, 7)], False),
                                    ("the next change", [news(5, 6)], True)):
        time.sleep(0.1)
        b.listen(0)
        b.say(*extensions)
        answer = b.hear()
        check(what, answer.heard_seq, b.own.seq)
        assert 50 * waits <= answer.hold_us < 50 + 50 * waits, f"{what}: {answer.hold_us} us"
        check(f"more heartbeats after {what}", b.listen(0.1), [])
    check("changes", len(b.events("service")), 6)


def test_heartbeats_leave_early(_a, b):
    """They leave earlier still if one side may miss no heartbeat."""
    b.set(multiplier=255)
    b.meet(interval_us=20 * 10 ** 6)
    for here, there, low, high in (2, 2, 92000, 96000), (2, 1, 75000, 90000), (1, 2, 75000, 90000):
        b.say(multiplier=there)
        b.set(multiplier=here)
        heard = b.listen(4)
        gaps = [(two.sent_us - one.sent_us) % 2 ** 32 for one, two in zip(heard[1:], heard[2:])]
        assert low - 500 < min(gaps) < (low + high) / 2 < max(gaps) < high + 500, gaps


def test_questions_are_eager(_a, b):
    """For 10 s after the start, after any packet of the peer, and after its death"""
    b.set(multiplier=120)
    near("at first", len(b.listen(9.5)), 101, 4)
    b.meet()
    time.sleep(12.1)
    near("after the death", len(b.listen(9.5)), 101, 4)
    time.sleep(1)
    near("later", len(b.listen(3)), 3, 1)
    b.hear()
    b.say(echo=1)
    near("after a packet", len(b.listen(1)), 11, 1)


def test_an_older_peer_that_is_late_gets_more_time(_a, b):
    """As much as it was late, but at most another detection time"""
    for stalled_us, allowed in (300000, 1300 * MS), (5000000, 2 * S), (0, S):
        b.meet(stalled_us=stalled_us)
        time.sleep(2.1)
        death = b.events()[-1]
        check("detection time", death["detect-ns"], allowed)
        near("silence", death["silence-ns"], allowed)


def test_a_pause_of_the_peer_is_remembered(a, b):
    """The first one is a false alarm. The wait is at most 11 D, and 8 s later it is D again."""
    b.set(multiplier=3)
    b.meet(flags=PAUSES)
    near("after a short pause", b.pause(150), 450, 5)
    time.sleep(2)
    near("first death", b.events()[-1]["silence-ns"], 450 * MS)
    b.meet(stalled_us=2100000)
    near("after the false alarm", b.wait_ms(), 2250, 55)
    b.own = b.own._replace(stalled_us=0)
    near("after a longer pause", b.pause(2050), 2350, 5)
    near("after a shorter one", b.pause(500), 2350, 5)
    check("deaths", [event["to"] for event in b.events()], ["up"])
    b.beat(3)
    near("while it is remembered", b.wait_ms(), 2350, 5)
    near("what it adds", a.peer("b")["grace-us"], 2050000, 5000)
    b.beat(4.6)
    check("when it is forgotten", (b.wait_ms(), a.peer("b").get("grace-us")), (300, None))
    time.sleep(4)
    near("second death", b.events()[-1]["silence-ns"], 300 * MS)
    b.meet(stalled_us=4000000)
    check("after a pause that no wait outlasts", b.wait_ms(), 600)


def test_members_and_older_peers_get_no_longer_wait(a, b):
    """Votes, fences and addresses wait for the verdict on a member."""
    b.set(multiplier=3)
    for flags, wait_ms in (PAUSES, 750), (0, 600):
        b.meet(flags=flags)
        for ms in 150, 300, 450:
            b.pause(ms)
        near("wait", b.wait_ms(), wait_ms, 5)
        b.join()
        check("wait for a member", b.wait_ms(), 600)
        time.sleep(1)
        near("death of a member", b.events()[-1]["silence-ns"], 600 * MS)
        a.do("change", {"groups": {}})


def test_the_longer_maintenance_counts(_a, b):
    for here, told in (0, 3), (5, 3), (2, 4):
        b.meet()
        b.set(maintenance_us=here * 10 ** 6)
        b.say(flags=MAINTENANCE, maintenance_s=told)
        time.sleep(5.1)
        death = b.events()[-1]
        check("reason", death["reason"], "overdue")
        near("silence", death["silence-ns"], max(here, told) * S, 20 * MS)


def test_goodbyes(a, b):
    """Who is expected back, and whom an observer misses. A maintenance excuses no panic."""
    a.do("group-new", {"name": "ring", "member": [{"name": "a"}, {"name": "b"}], "subject": "b"})
    for reason, *want in (("none", "left goodbye", "down absent"),
                          ("shutdown", "left shutdown", "down absent"),
                          ("leave", "left leave", "down absent"),
                          ("path-deleted", "left path-deleted", "down overdue"),
                          ("reboot", "left reboot", "down overdue"), ("panic", "down panic")):
        b.meet()
        # For its device, a peer has at least the detection time.
        b.set(return_within_us=1100000, device_return_us=500000, maintenance_us=500000)
        b.say(type=GOODBYE, reason=a.family.consts["reason"].entries[reason].value)
        time.sleep(1.8)
        check("events", [f"{event['to']} {event['reason']}" for event in b.events()[1:]], want)
        check(f"{reason}: votes", a.ynl.dump("member-get", {})[1]["votes"],
              want[-1] != "down absent")


def test_drops(a, b):
    """Each has its counter, and none is life. An obstacle ends with the next session."""
    def dropped(counter, **fields):
        before = a.do("stats-get")
        b.say(**fields)
        check(fields, {name: count - before[name] for name, count in a.do("stats-get").items()
                       if name.startswith("rx-") and count != before[name]}, {counter: 1})
    b.meet()
    dropped("rx-drop-echo", echo=1)
    dropped("rx-drop-echo", echo=0, type=GOODBYE)
    dropped("rx-drop-session", session=99)
    time.sleep(1.1)
    dropped("rx-drop-ended")
    dropped("rx-drop-version", version=2)
    check("obstacle", a.path("b").get("obstacle"), "version")
    b.meet()
    time.sleep(1.1)
    check("obstacle of the next death", a.path("b").get("obstacle"), None)


def test_three_new_questions_are_one_way(a, b):
    b.meet()
    for echo in 0, 0, b.own.echo, 0, 0:
        b.say(echo=echo)
    b.say(echo=0, seq=b.own.seq)
    b.say(echo=0, incarnation=41)
    check("too early", b.events("one-way"), [])
    b.say(echo=0)
    check("events", len(b.events("one-way")), 1)
    time.sleep(1.1)
    check("death", [(event["reason"], event["blame"]) for event in b.events()],
          [("remote-defect", "network")])
    for enabled in 0, 1:
        b.set(enabled=enabled)
    check("after a new start", a.path("b")["one-way"], 0)


def test_adaptive_detection_learns(a, b):
    """From heartbeats in time, and from a mistake"""
    b.set(detect="adaptive")
    check("bounds", (a.peer("b")["floor-us"], a.peer("b")["ceiling-us"]), (10 ** 6, 10 ** 7))
    b.set(floor_us=200000)
    b.meet()
    for _ in range(20):
        time.sleep(0.1)
        b.say()
    time.sleep(0.5)
    b.say()
    near("silence", b.events()[-1]["silence-ns"], 200 * MS)
    near("after the mistake", a.peer("b")["detect-us"], 600000, 20000)


def test_own_hiccups_add_their_length(a, b):
    """Also those that are over before the deadline, and of which the CPU has forgotten."""
    b.set(interval_us=10000, multiplier=100)
    with stalls() as stall:
        b.meet(interval_us=10000, flags=PAUSES)
        for _ in range(3):
            time.sleep(0.2)
            stall("all", 40)
        time.sleep(0.6)
    death = b.events()[-1]
    check("wait", death["detect-ns"], S)
    # A stall shows only when a timer is due, and hb guesses the time before.
    near("silence", death["silence-ns"], 1120 * MS, 16 * MS)
    near("local part", death["late-local-ns"], 35 * MS, 6 * MS)
    check("postponed", death["postponed-ns"], death["silence-ns"] - S - death["late-ns"])
    line = a.hbctl("events")[1].splitlines()[-1]
    assert " detect 1s postponed 1" in line, line
    b.meet()
    time.sleep(1.1)
    check("a death without a stall", b.events()[-1].get("postponed-ns"), None)
    check("excuses", a.ynl.dump("path-stats-get", {})[0]["stalls"], 1)


def test_an_own_hiccup_adds_its_length_for_a_member(_a, b):
    """Also for one without the flag, such as hb-witness. A stall that loses heartbeats ends this."""
    b.set(interval_us=10000, multiplier=50)
    b.join()
    with stalls() as stall:
        for flags, lost, silence in (PAUSES, 0, 540), (0, 0, 540), (PAUSES, 3, 940):
            b.meet(interval_us=10000, flags=flags)
            if lost:
                stall("all", 40)
                b.own = b.own._replace(seq=b.own.seq + lost)
                b.say()
            time.sleep(0.4)
            stall("all", 40)
            time.sleep(0.6)
            near("silence", b.events()[-1]["silence-ns"], silence * MS, 7 * MS)


def test_an_own_stall_that_loses_heartbeats(_a, b):
    """After the next one, the peer gets a whole detection time."""
    b.set(interval_us=10000, multiplier=50)
    with stalls() as stall:
        b.meet(interval_us=10000, flags=PAUSES)
        stall("all", 40)
        b.own = b.own._replace(seq=b.own.seq + 3)
        b.say()
        check("wait", b.wait_ms(), 500)
        time.sleep(0.4)
        stall("all", 40)
        end = time.monotonic_ns()
        time.sleep(0.6)
    near("death", b.events()[-1]["monotonic-ns"], end + 500 * MS, 5 * MS)


def test_questions_in_an_own_stall_are_no_losses(_a, b):
    """The peer goes on asking if this node stalls before its first heartbeat."""
    b.set(interval_us=10000, multiplier=50)
    with stalls() as stall:
        b.meet(interval_us=10000, flags=PAUSES)
        stall("all", 40)
        b.say(echo=0)
        b.say(echo=0)
        b.say()
        time.sleep(0.4)
        stall("all", 40)
        time.sleep(0.6)
    near("silence", b.events()[-1]["silence-ns"], 535 * MS, 6 * MS)


def test_hiccups_keep_a_pause_alive_only_for_older_peers(_a, b):
    b.set(interval_us=5000, multiplier=255)
    with stalls() as stall:
        for flags, told_us in (PAUSES, 6000), (0, 27000):
            b.meet(interval_us=5000, flags=flags)
            for ms in [30] + 27 * [9]:
                stall("all", ms)
                b.say()
                time.sleep(0.9)
                b.say()
                told = b.listen(0.9)[-1].stalled_us
            near("stall", told, told_us, 3500)
            time.sleep(2.5)


def test_own_stalls(a, b):
    """Each one gives an older peer a whole detection time. Heartbeats tell of it for 2 s."""
    b.set(interval_us=20000, multiplier=25, return_within_us=100000)
    with stalls() as stall:
        b.meet(interval_us=20000)
        for _ in range(2):
            b.say()
            time.sleep(0.3)
            stall("all", 40)
            end = time.monotonic_ns()
            time.sleep(0.35)
        told = [each.stalled_us for each in b.listen(2)]
        near("stall", told[0], 30000, 12000)
        near("heartbeats that tell it", sum(map(bool, told)), 88, 4)
        death = b.events()[-1]
        near("death", death["monotonic-ns"], end + 500 * MS, 5 * MS)
        near("postponed", death["postponed-ns"], death["silence-ns"] - 500 * MS)
        near("local part", death["late-local-ns"], 30 * MS, 12 * MS)
        check("excuses", a.ynl.dump("path-stats-get", {})[0]["stalls"], 2)
        # The time to return ends in a stall.
        b.meet()
        b.say(type=GOODBYE, reason=a.family.consts["reason"].entries["reboot"].value)
        time.sleep(0.09)
        stall("all", 40)
        time.sleep(1)
        near("overdue", b.events()[-1]["silence-ns"], 630 * MS, 10 * MS)


def test_a_peer_is_not_absent_just_after_an_own_stall(a, b):
    """Its questions may have been lost, and it asks only once a second."""
    b.set(return_within_us=500000)
    with stalls() as stall:
        b.meet()
        b.say(type=GOODBYE, reason=a.family.consts["reason"].entries["shutdown"].value)
        time.sleep(0.48)
        stall("all", 200)
        end = time.monotonic_ns()
        time.sleep(3.5)
    death = b.events()[-1]
    check("reason", death["reason"], "absent")
    near("death", death["monotonic-ns"], end + 3100 * MS, 10 * MS)


def play(test, a, b):
    script = Script(a, b)
    try:
        test(a, script)
    finally:
        a.do("change", {"groups": {}, "peer-del": [{"name": "b"}]})
        script.sock.close()


if not os.environ.get("HB_ICOUNT"):
    skip("this needs virtual time (tests/guest/run --icount)")
sys.exit(main(globals(), fixture=play))
