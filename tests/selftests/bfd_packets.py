#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The rules of RFC 5880 for packets, states and timers. Each test names its sections. The rules
# for authentication are in bfd_auth.py, those of RFC 5881 and 5883 in bfd_networks.py, and those
# of RFC 5882 in bfd_peers.py.
#
# These rules do not apply, because hb lacks the optional part. test_parts_that_hb_lacks checks
# that hb says so.
#
#   echo                  6.8.5, 6.8.8, 6.8.9, and RFC 5881, sections 2 and 4
#   own demand mode       6.6, and its detection time in 6.8.4
#   unsolicited sessions  RFC 9468
#   graceful restart      RFC 5882, section 4.3, is for the routing daemon; hb only has the bit C
#
# Section 7 wants less traffic under congestion. hb does not measure congestion. It sends once a
# second after a failure, and it follows a peer that asks for less.

import sys

from bfd import (
    ADMIN_DOWN, ADMINISTRATIVE, AT_ONCE, DOWN, EXPIRED, INIT, NEIGHBOR_DOWN, UP, A, C, D, F, M, P,
    Router, after, check_gaps, has, main, one, udp_socket,
)
from nodes import check
from promptly import MS, PROGRAM, US, S, sleep

NAMES = ("admin-down", "down", "init", "up")


def test_first_packet(_a, r):
    """4.1, 6.1, 6.8.1: an active side sends unasked, with the first values of its state"""
    r.add(interval_us=50000, rx_interval_us=70000, multiplier=7)
    packet = one(r.heard(PROGRAM))
    check("bytes", packet.data.hex(),
          f"20480718{r.path()['session']:08x}00000000000f42400001117000000000")


def test_discriminators(a, r):
    """6.8.1: unique, not 0, and random. 6.3: each selects its session."""
    a.do("change", {"peer-new": [{"name": f"p{number}", "protocol": "bfd",
                                  "path": [{"addr4": f"10.0.0.{number}"}]}
                                 for number in range(10, 42)]})
    mine = {peer["path"][0]["session"] for peer in a.peers()}
    check("discriminators", len(mine - {0}), 32)
    assert len({number >> 24 for number in mine}) > 16, mine
    r.say(state=INIT, yours=a.path("p20")["session"])
    sleep(AT_ONCE)
    check("up", [peer["name"] for peer in a.peers() if peer["state"] == "up"], ["p20"])


def test_state_table(a, r):
    """6.8.6: each pair of states. 6.8.7: a change leaves at once, and nothing else does."""
    table = {DOWN: (DOWN, INIT, UP, DOWN), INIT: (DOWN, INIT, UP, UP), UP: (DOWN, DOWN, UP, UP),
             ADMIN_DOWN: 4 * (ADMIN_DOWN,)}
    for ours, row in table.items():
        for theirs, want in enumerate(row):
            r.add(enabled=int(ours != ADMIN_DOWN))
            r.keep(yours=r.next().mine)
            {INIT: r.begin, UP: r.meet}.get(ours, lambda: None)()
            answers = r.answers(state=theirs)
            diag = ADMINISTRATIVE if want == ADMIN_DOWN else NEIGHBOR_DOWN * (want == DOWN != ours)
            check(f"answers in {ours} to {theirs}", [(each.state, each.diag) for each in answers],
                  [(want, diag)] * (want != ours))
            has(r.hear(), state=want, diag=diag, yours=r.own.mine)
            has(r.path(), bfd_state=NAMES[want], remote_bfd_state=NAMES[theirs])
            a.do("peer-del", {"name": "r"})


def test_what_the_peer_says_is_kept(_a, r):
    """6.8.6, also if its discriminator is ours, or changes"""
    r.up()
    r.say(mine=r.own.yours, diag=6, flags=C | D, multiplier=9, tx_us=400001, rx_us=500002,
          echo_us=3)
    sleep(AT_ONCE)
    has(r.path(), remote_session=r.own.yours, remote_diagnostic="concatenated-down",
        remote_c_bit=1, remote_demand=1, remote_multiplier=9, remote_interval_us=400001,
        remote_rx_interval_us=500002, remote_echo_us=3, tx_interval_us=500002)
    r.say(mine=1, diag=31)
    has(r.next(), state=UP, yours=1)
    has(r.path(), remote_diagnostic="other", remote_c_bit=0, remote_demand=0)
    r.tells()


def test_drops(_a, r):
    """6.8.6, in its order: each packet also has the flaws of those after it. Without its flaws,
    it would end the session."""
    r.up()
    flaws = [("version", {"version": 2}), ("header", {"multiplier": 0}), ("header", {"flags": M}),
             ("header", {"mine": 0}), ("echo", {"yours": r.own.yours ^ 1})]
    r.keep(state=ADMIN_DOWN)
    for number, (why, flaw) in enumerate(flaws):
        r.is_dropped(why, r.packet(**flaw))
        r.is_dropped(why, r.packet(**{name: value for _, each in flaws[number:]
                                      for name, value in each.items()}))
    good, signed = r.packet(), r.packet(flags=A)
    for size in 0, 1, 23:
        r.is_dropped("size", good[:size])
    for data, length in (good, 23), (good, 25), (signed, 24), (signed + b"\1\2", 25):
        r.is_dropped("length", data[:3] + bytes([length]) + data[4:])
    r.is_dropped("signed", signed[:3] + b"\x1a" + signed[4:] + b"\1\2")
    for state in INIT, UP:
        r.is_dropped("header", r.packet(state=state, yours=0))
    r.tells()
    # Padding is no flaw (RFC 9764).
    r.counts("rx-beats", r.packet(state=UP) + bytes(1400))


def test_detection_time(_a, r):
    """6.8.4: the peer's multiplier and the slower interval. Dropped packets do not count."""
    r.add(multiplier=50)
    for multiplier, tx_ms, rx_ms in (1, 400, 100), (5, 20, 100), (3, 0, 200), (255, 10, 10):
        r.set(rx_interval_us=rx_ms * 1000)
        r.meet()
        last = r.say(multiplier=multiplier, tx_us=tx_ms * 1000)
        detect = multiplier * max(tx_ms, rx_ms) * MS
        sleep(detect // 2)
        r.say(version=0)
        down = next(each for each in r.listen(detect) if each.state != UP)
        after("Down", has(down, state=DOWN, diag=EXPIRED, yours=0).at, last, detect)
        after("the event", has(r.tells("up", "down timeout")[1], detect_ns=detect)["realtime-ns"],
              last, detect)


def test_silence_in_init(_a, r):
    """6.8.4"""
    r.add()
    r.begin()
    last = r.say(multiplier=2, tx_us=1300000)
    down = next(each for each in r.heard(4 * S) if each.state != INIT)
    after("Down", has(down, state=DOWN, diag=EXPIRED, yours=0).at, last, 2600 * MS)
    r.tells()


def test_a_silent_peer_is_forgotten(_a, r):
    """6.8.1, 6.8.18: its discriminator and its Required RX hold for one detection time."""
    r.add()
    r.next()
    last = r.say(state=ADMIN_DOWN, multiplier=5, rx_us=2 ** 32 - 1)
    check("packets", r.heard(4900 * MS), [])
    has(r.path(), remote_session=r.own.mine)
    packets = r.heard(4 * S)
    after("the first packet", has(packets[0], yours=0).at, last, 5 * S)
    check_gaps(packets, S)
    has(r.path(), remote_session=None)


def test_slow_unless_up(_a, r):
    """6.8.3"""
    r.add(interval_us=10000)
    for step in lambda: None, r.begin, lambda: (r.meet(), r.say(state=DOWN)):
        step()
        sleep(AT_ONCE)
        check_gaps([has(each, tx_us=1000000) for each in r.listen(5 * S)], S)


def test_jitter(_a, r):
    """6.8.2, 6.8.7: the slower interval, less 0 to 25 %, or 10 to 25 % with a multiplier of 1"""
    r.up(interval_us=100000)
    for multiplier, rx_ms, most in (3, 1, 1), (3, 170, 1), (1, 1, 0.9):
        r.set(multiplier=multiplier)
        r.say(rx_us=rx_ms * 1000)
        r.next()
        interval = max(rx_ms, 100) * MS
        gaps = check_gaps([has(each, multiplier=multiplier, flags=C)
                           for each in r.listen(60 * interval)], interval, most)
        assert max(gaps) - min(gaps) > 0.05, gaps


def test_common_intervals(a, r):
    """RFC 7419, section 3"""
    for us in 3300, 10000, 20000, 50000, 100000, 1000000, 10000000:
        r.up(interval_us=us, multiplier=255)
        check_gaps([has(each, tx_us=us, rx_us=us, multiplier=255)
                    for each in r.listen(12 * us * US)], us * US)
        a.do("peer-del", {"name": "r"})


def test_poll_rides_on_periodic_packets(_a, r):
    """6.5, 6.8.3: the step to Up changes Desired TX, and the Poll lasts until the Final."""
    r.add()
    r.begin()
    r.keep(state=UP)
    r.say()
    check_gaps([has(each, flags=P | C, tx_us=300000) for each in r.heard(3 * S)
                if each.state == UP], 300 * MS)
    has(r.path(), polling=1)
    check("answers to a Final", r.answers(flags=F), [])
    has(r.hear(), flags=C)
    has(r.path(), polling=0)


def test_slower_sending_waits(_a, r):
    """6.8.3"""
    r.up()
    with r.causes(flags=P | C, tx_us=2000000, rx_us=300000):
        r.set(interval_us=2000000, rx_interval_us=300000)
    r.say()
    check_gaps(r.listen(2 * S), 300 * MS)
    last = r.next()
    r.say(flags=F)
    check_gaps([last, *r.heard(5 * S)], 2 * S)


def test_shorter_detection_waits(_a, r):
    """6.8.3"""
    r.up(rx_interval_us=2000000)
    r.keep(multiplier=3, tx_us=1000)
    r.say()
    with r.causes(flags=P | C, rx_us=100000):
        r.set(rx_interval_us=100000)
    r.beat(4 * S, every=2 * S)
    last = r.say(flags=F)
    sleep(S)
    after("the event", r.tells("down timeout")[0]["realtime-ns"], last, 300 * MS)


def test_other_changes_do_not_wait(_a, r):
    """6.8.3, 6.8.12: faster sending, a longer detection time, and the multiplier"""
    r.up()
    with r.causes(flags=C, multiplier=9):
        r.set(multiplier=9)
    last = r.say(multiplier=3, tx_us=1000)
    r.set(interval_us=50000, rx_interval_us=1000000)
    sleep(PROGRAM)
    check_gaps(r.listen(2 * S), 50 * MS)
    sleep(2 * S)
    after("the event", r.tells("down timeout")[0]["realtime-ns"], last, 3 * S)


def test_one_poll_at_a_time(_a, r):
    """6.8.3: two Finals for the first Poll must not confirm the second change."""
    r.up()
    r.set(interval_us=400000)
    r.set(interval_us=5000000)
    has(r.next(), flags=P | C, tx_us=400000)
    for _ in range(2):
        check("answers", r.answers(flags=F), [])
    one(r.answers(), flags=P | C, tx_us=5000000)
    check_gaps(r.listen(2 * S), 400 * MS)


def test_final(_a, r):
    """6.5, 6.8.6, 6.8.7: at once in each state but AdminDown, never with P, and in addition"""
    r.add()
    r.keep(yours=r.next().mine)
    one(r.answers(state=ADMIN_DOWN, flags=P), state=DOWN, flags=F | C)
    one(r.answers(flags=P), state=INIT, flags=F | C)
    r.keep(state=UP)
    one(r.answers(flags=P), state=UP, flags=F | C)
    r.next()
    for _ in range(20):
        sleep(70 * MS)
        r.say(flags=P)
    packets = r.heard(AT_ONCE)
    check("Finals", sum(each.flags == F | C for each in packets), 20)
    check_gaps([has(each, flags=P | C) for each in packets if not each.flags & F], 300 * MS)
    r.set(enabled=0)
    check("in AdminDown", r.answers(state=DOWN, flags=P), [])


def test_peer_lowers_required_rx(_a, r):
    """6.8.3: at once if a packet is overdue, and else counted from the last packet"""
    r.up(interval_us=100000)
    r.say(rx_us=10000000)
    r.next()
    sleep(S)
    began = r.say(rx_us=500000)
    after("the overdue packet", r.hear().at, began, 0)
    r.say(rx_us=10000000)
    last = r.next()
    sleep(S)
    r.say(rx_us=2000000)
    check_gaps([last, r.hear()], 2 * S)


def test_required_rx_of_zero(_a, r):
    """6.8.7: no periodic packets, but Finals"""
    r.up()
    r.keep(rx_us=0)
    r.say()
    check("packets", r.listen(5 * S), [])
    r.say(flags=P)
    one(r.heard(S), flags=F | C)
    r.say(rx_us=1000)
    check_gaps(r.heard(2 * S), 300 * MS)
    r.tells()


def test_peer_in_demand_mode(_a, r):
    """6.6, 6.8.7: periodic packets only for a Poll, or unless both are up. The peer's silence
    still counts."""
    r.up()
    r.say(state=INIT, flags=D)
    check_gaps(r.listen(2 * S), 300 * MS)
    r.say(flags=D)
    check("packets", r.listen(5 * S), [])
    r.say(flags=D | P)
    one(r.heard(S), flags=F | C)
    r.set(interval_us=200000)
    check_gaps([has(each, flags=P | C) for each in r.heard(2 * S)], 200 * MS)
    last = r.say(flags=D | F, multiplier=3)
    packets = r.listen(6 * S)
    after("Down", has(packets[0], state=DOWN, diag=EXPIRED).at, last, 3 * S)
    check_gaps(packets, S)


def test_each_change_polls_in_demand_mode(_a, r):
    """6.6: else the peer would never learn of a change whose packet is lost"""
    r.up()
    r.say(flags=D)
    for attrs, flags in ({"multiplier": 9}, P | C), ({"c_bit": 0}, P):
        check("packets", r.listen(S), [])
        r.set(**attrs)
        check_gaps([has(each, multiplier=9, flags=flags) for each in r.heard(S)], 300 * MS)
        r.say(flags=D | F)
        r.say(flags=D)


def test_passive(_a, r):
    """6.1, 6.8.7: nothing is sent without the peer's discriminator"""
    r.add(passive=1)
    check("before", r.heard(5 * S), [])
    r.meet(multiplier=3)
    check("states", {each.state for each in r.heard(10 * S)}, {UP})
    r.tells("up", "down timeout")
    check("after", r.listen(5 * S), [])
    began = r.set(passive=0)
    after("the first packet", r.hear().at, began, 0, S + PROGRAM)


def test_disabling(_a, r):
    """6.8.16: AdminDown goes on, whatever the peer says. Enabling gives Down."""
    r.up()
    r.next()
    r.set(enabled=0)
    first = r.heard(PROGRAM)
    r.say(state=INIT)
    later = r.heard(5 * S)
    for packet in first + later:
        has(packet, state=ADMIN_DOWN, diag=ADMINISTRATIVE, tx_us=1000000)
    check("copies", len(first), 3)
    check_gaps(first[-1:] + later, S)
    with r.causes(state=DOWN, diag=0):
        r.set(enabled=1)
    r.meet()
    r.tells("admin-down admin", "init admin", "up")


def test_c_bit(_a, r):
    """4.1, 6.8.7"""
    r.up()
    for bit in 0, 1:
        with r.causes(flags=C * bit):
            r.set(c_bit=bit)


def test_parts_that_hb_lacks(a, r):
    """It sends no echoes to a peer that would take them, asks for none, and never sets D. It
    answers no stranger."""
    echoes = Router(a, r.b, port=3785)
    r.keep(echo_us=1000)
    r.up()
    for packet in r.heard(3 * S):
        has(packet, echo_us=0, flags=packet.flags & ~D)
    check("echoes", echoes.heard(), [])
    udp_socket(a, "0.0.0.0", 3785).close()
    r.b.ip("addr add 10.0.0.3/24 dev eth0")
    stranger = Router(a, r.b, "10.0.0.3")
    stranger.counts("rx-drop-peer", stranger.packet(flags=P))
    check("answers", (stranger.heard(2 * S), len(a.peers())), ([], 1))
    r.b.ip("addr del 10.0.0.3/24 dev eth0")


sys.exit(main(globals()))
