#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A BFD peer is a peer like any other, and a session can stand for a service. Numbers are
# sections of RFC 5882, unless they say otherwise.

import os
import sys

from bfd import (
    ADMIN_DOWN, ADMINISTRATIVE, AT_ONCE, DOWN, EXPIRED, INIT, PATH_DOWN, RESET, UP, C, F, P, Router,
    after, check_gaps, has, main, now, one,
)
from nodes import Node, Skip, check, enter, plug, run, stalls, wait_for
from promptly import MS, PROGRAM, S, sleep


def falls_silent(r):
    r.say(multiplier=1)
    sleep(2 * S)


def check_admin_down(r):
    """The ports close, so there are three copies, and then no more packets."""
    check("goodbye", [(each.state, each.diag) for each in r.heard(3 * S) if each.state != UP],
          3 * [(ADMIN_DOWN, ADMINISTRATIVE)])


def test_a_start_is_no_failure(_a, r):
    """3.3"""
    r.add()
    r.begin(multiplier=2)
    sleep(20 * S)
    r.tells()
    has(r.peer(), state="init")


def test_admin_down_is_no_failure(_a, r):
    """3.2, 4.1, 4.2: the peer has left, and is never overdue."""
    r.add(return_within_us=1000, device_return_us=1000)
    for events in ["left admin"], ["up", "left admin"]:
        r.say(state=ADMIN_DOWN, diag=ADMINISTRATIVE, multiplier=3)
        sleep(10 * S)
        has(r.tells(*events)[-1], remote_diagnostic="admin-down")
        r.meet()
    has(r.peer(), downs=0)


def test_down_is_a_failure(_a, r):
    """A peer that has restarted no longer knows our discriminator."""
    r.add()
    for fields, diagnostic in ({"diag": EXPIRED}, "expired"), ({"mine": 5, "yours": 0}, "none"):
        r.meet()
        began = r.say(state=DOWN, **fields)
        sleep(AT_ONCE)
        event = has(r.tells("up", "down remote-down")[1], remote_diagnostic=diagnostic)
        after("the event", event["realtime-ns"], began, 0)
    has(r.peer(), mistakes=0)


def test_mistakes(_a, r):
    """Only the first packet after a timeout can show that the peer had lived."""
    r.add()
    for fields, mistake in (({}, 1), ({"state": DOWN, "diag": EXPIRED, "yours": 0}, 1),
                            ({"state": DOWN, "yours": 0}, 0),
                            ({"state": DOWN, "diag": EXPIRED, "mine": 5}, 0)):
        r.meet()
        falls_silent(r)
        for each in fields, {"state": DOWN, "diag": EXPIRED}:
            r.say(**each)
        r.say(state=ADMIN_DOWN)
        sleep(AT_ONCE)
        r.tells("up", "down timeout", *mistake * ["mistake"], "left admin")
    has(r.peer(), mistakes=2)


def test_mistakes_without_a_diagnostic(_a, r):
    """BIRD clears it in Init. But a router may have its old discriminator after a boot."""
    r.add()
    for outage, mine, mistake in (0, 4711, 1), (0, 5, 0), (30 * S, 4711, 0):
        r.meet()
        falls_silent(r)
        sleep(outage)
        r.say(state=INIT, mine=mine)
        r.say(state=ADMIN_DOWN)
        sleep(AT_ONCE)
        r.tells("up", "down timeout", *mistake * ["mistake"], "up", "left admin")


def test_hold_up(_a, r):
    """3.1: the session comes up at once, and only the report waits."""
    r.up(hold_up_us=2000000)
    falls_silent(r)
    began = r.meet()
    r.beat(1500 * MS)
    has(r.path(), bfd_state="up")
    r.tells("down timeout")
    r.beat(S)
    after("up", r.tells("up")[0]["realtime-ns"], began, 2 * S - PROGRAM, 100 * MS + 2 * PROGRAM)


def test_maintenance(_a, r):
    r.up(maintenance_us=10000000)
    r.say(state=DOWN)
    r.meet()
    falls_silent(r)
    r.tells("left maintenance", "up", "left maintenance")
    sleep(10 * S)
    r.tells("down overdue")


def test_own_stall(a, r):
    """The peer gets a whole detection time afterwards."""
    with stalls() as stall:
        r.up(interval_us=100000)
        r.keep(multiplier=3, tx_us=100000)
        r.say()
        stall("all", 500)
        sleep(100 * MS)
        last = r.beat(S)
        check("changes", [event for event in r.events() if event["type"] != "stall"], [])
        check("excuses", a.ynl.dump("path-stats-get", {})[0]["stalls"], 1)
        sleep(S)
    after("a real death", r.tells("down timeout")[0]["realtime-ns"], last, 300 * MS)


def test_reboot(a, r):
    """RFC 5880, 6.8.15. A later deletion or a handshake does not take the Down back."""
    for reason in "reboot", "shutdown":
        r.up()
        with r.causes(state=DOWN, diag=RESET):
            a.do("node-set", {"leave": True, "leave-reason": reason})
        check("answers", r.answers(state=INIT), [])
        r.tells(f"admin-down {reason}")
        a.do("peer-del", {"name": "r"})
        check("states", {each.state for each in r.heard(S)} - {DOWN}, set())


def test_deletion(a, r):
    for attrs in {"name": "r"}, {"all": True}:
        r.up()
        r.heard()
        a.do("peer-del", attrs)
        check_admin_down(r)


def test_withdraw(a, r):
    """Down stays, and the return needs no periodic packet. No second Down follows soon, not even
    as a Final: it would take the router on to Init before its BGP has seen the Down."""
    r.up()
    with r.causes(state=DOWN, diag=PATH_DOWN):
        r.set(withdraw=1)
    r.say(state=DOWN, flags=P)
    check("packets", r.heard(500 * MS), [])
    for state in UP, DOWN, INIT:
        check("answers", r.answers(state=state, flags=F), [])
    one(r.answers(state=INIT, flags=P), state=DOWN, flags=F | C)
    check_gaps([has(each, state=DOWN, diag=PATH_DOWN) for each in r.listen(5 * S)], S)
    with r.causes(state=DOWN, diag=0, flags=P | C):
        r.set(withdraw=0)
    one(r.answers(state=INIT, flags=F), state=UP)
    r.tells("admin-down withdrawn", "init admin", "up")
    r.set(withdraw=1)
    r.heard(PROGRAM)
    a.do("peer-del", {"name": "r"})
    check("states", {each.state for each in r.heard(S)} - {DOWN}, set())


def test_states_of_a_service(a, r):
    r.add(service="dns")
    check("without the service", r.answers(), [])
    has(r.peer(), state="admin-down", reason="withdrawn")
    a.do("service-new", {"name": "dns", "state": "up"})
    for state in "frozen", "exited", "failed", "maintenance", "stopped", None:
        r.meet()
        r.tells("init withdrawn", "up")
        with r.causes(state=DOWN, diag=PATH_DOWN):
            a.do(*(("service-set", {"name": "dns", "state": state}) if state else
                   ("service-del", {"name": "dns"})))
        r.tells("admin-down withdrawn")
        a.do("service-set" if state else "service-new", {"name": "dns", "state": "up"})
    r.meet()
    r.events()
    a.do("service-new", {"name": "other", "state": "failed"})
    has(r.next(), state=UP)
    r.tells()


def test_a_disabled_peer_ignores_its_service(a, r):
    a.do("service-new", {"name": "dns", "state": "up"})
    r.up(service="dns")
    r.set(enabled=0)
    for state in "failed", "up", "failed":
        a.do("service-set", {"name": "dns", "state": state})
        has(r.next(), state=ADMIN_DOWN)
    with r.causes(state=DOWN, diag=PATH_DOWN):
        r.set(enabled=1)
    has(r.peer(), state="admin-down", reason="withdrawn")


def test_an_end_keeps_a_session_withdrawn(a, r):
    """AdminDown would let the router take the routes back, so it waits for the service."""
    a.do("service-new", {"name": "dns", "state": "up"})
    r.add(service="dns")
    for end in ("node-set", {"leave": True}), ("peer-set", {"name": "r", "enabled": 0}):
        r.meet()
        with r.causes(state=DOWN, diag=PATH_DOWN):
            a.do("service-set", {"name": "dns", "state": "failed"})
        a.do(*end)
        check("packets", {(each.state, each.diag) for each in r.heard(3 * S)}, {(DOWN, PATH_DOWN)})
        r.say(state=INIT)
        with r.causes(state=ADMIN_DOWN, diag=ADMINISTRATIVE):
            a.do("service-set", {"name": "dns", "state": "up"})
        with r.causes(state=DOWN, diag=0):
            r.set(enabled=1)
    r.meet()
    with r.causes(state=DOWN, diag=PATH_DOWN):
        r.set(withdraw=1, enabled=0)


def test_a_service_goes_with_its_use(a, r):
    """One request replaces the service of a session, and then removes it. Neither is a failure."""
    def change(name):
        a.do("change", {"peer-set": [{"name": "r", "service": name}], "services": {
            "service": [{"name": name, "unit": "dns.service"}] if name else []}})

    r.add()
    change("dns")
    a.do("service-set", {"name": "dns", "unit": "dns.service", "state": "up"})
    r.meet()
    r.events()
    for name in "resolver", "":
        change(name)
        check("states", {each.state for each in r.heard(S)}, {UP})
    r.tells()


def test_a_unit_that_nobody_follows(a, r):
    """It counts as what it was before, and as dead at first."""
    unit = {"name": "dns", "unit": "dns.service"}
    a.do("service-new", unit)
    r.add(service="dns")
    has(r.peer(), reason="withdrawn")
    a.do("service-set", {**unit, "state": "up"})
    r.meet()
    for state, want in ("unknown", UP), ("failed", DOWN), ("unknown", DOWN):
        a.do("service-set", {**unit, "state": state})
        has(r.next(), state=want)
    has(r.peer(), reason="withdrawn")


def test_no_session_begins_for_an_unknown_unit(a, r):
    """As at a restart of hb, or at the end of a drain. The unit may have failed meanwhile."""
    unit = {"name": "dns", "unit": "dns.service"}
    a.do("service-new", unit)
    r.add(service="dns")
    a.do("service-set", {**unit, "state": "up"})
    for setting, off in ("enabled", 0), ("withdraw", 1):
        r.meet()
        a.do("service-set", {**unit, "state": "unknown"})
        r.set(**{setting: off})
        r.heard(S)
        r.set(**{setting: 1 - off})
        has(r.peer(), state="admin-down", reason="withdrawn")
        r.say(state=DOWN)
        check("states", {each.state for each in r.heard(3 * S)}, {DOWN})
        with r.causes(state=DOWN, diag=0):
            a.do("service-set", {**unit, "state": "up"})


def test_a_process(a, r):
    """It freezes, works again, and is killed."""
    a.do("service-new", {"name": "dns", "detect-us": 2000000})
    r.add(service="dns")
    enter(f"/run/netns/{a.space}")
    with open("/dev/hb/service", "wb", buffering=0) as device:
        enter("/proc/1/ns/net")
        device.write(b"dns")
        sleep(PROGRAM)
        r.meet()
        last = now()
        device.write(b"\n")
        down = next(each for each in r.listen(3 * S) if each.state != UP)
        after("Down", has(down, state=DOWN, diag=PATH_DOWN).at, last, 2 * S)
        with r.causes(state=DOWN, diag=0):
            device.write(b"\n")
        r.meet()
        device.write(b"stop")
    if not (pid := os.fork()):
        try:
            enter(f"/run/netns/{a.space}")
            os.write(os.open("/dev/hb/service", os.O_WRONLY), b"dns")
            sleep(60 * S)
        finally:
            os._exit(1)
    try:
        wait_for("the next process", lambda: r.peer()["state"] == "init")
        r.meet()
        r.next()
    finally:
        os.kill(pid, 9)
    one(r.heard(PROGRAM), state=DOWN, diag=PATH_DOWN)
    os.waitpid(pid, 0)


def test_two_modules(a, r):
    """Beside a native session, at 3.3 ms x 3, and through changes on both sides"""
    b = r.b
    r.rx.close()
    b.do("node-set", {"name": "b"})
    for node, other, number in (a, b, 2), (b, a, 1):
        path = [{"addr4": f"10.0.0.{number}"}]
        node.do("change", {"peer-new": [{"name": "r", "protocol": "bfd", "path": path},
                                        {"name": other.name, "auth": "none", "path": path}]})
    wait_for("all up", lambda: {peer["state"] for peer in a.peers() + b.peers()} == {"up"})
    for node, us in (a, 3300), (b, 3300), (a, 2000000), (b, 50000), (a, 10000):
        node.do("peer-set", {"name": "r", "interval-us": us})
        sleep(30 * us * 1000)
    sleep(5 * S)
    for node in a, b:
        has(node.peer("r"), state="up", ups=1, detect_us=150000)
    b.do("peer-del", {"all": True})


def test_end_of_the_namespace(_a, r):
    c = Node("c")
    try:
        plug(c, r.b, "eth1", 1)
        c.do("node-set", {"name": "c"})
        sleep(2 * S)
        far = Router(c, r.b, "10.1.0.2")
        far.up()
    finally:
        c.ynl.sock.close()
        c.close()
    wait_for("the end of its cable", lambda: "eth1" not in devices_of(r.b))
    check("states", {each.state for each in far.heard()} - {UP, DOWN}, set())


def devices_of(node):
    enter(f"/run/netns/{node.space}")
    with open("/proc/thread-self/net/dev", encoding="ascii") as file:
        enter("/proc/1/ns/net")
        return file.read()


def test_unload(_a, r):
    """The last test, because the clients know the old module"""
    if "HB_KO" not in os.environ:
        raise Skip("HB_KO does not name the module")
    r.up(owner="test")
    r.heard()
    run("rmmod", "hb")
    Node.load()
    check_admin_down(r)


sys.exit(main(globals()))
