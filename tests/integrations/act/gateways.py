#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The action nexthop, on a host with several gateways. User-Mode Linux has no multipath routes.

import contextlib
import ipaddress
import os
import shutil
import socket
import struct
import subprocess
import sys
import time

from nexthops import FILE, Actor, all_up, gateways, group, members, routers
from nodes import HBCTL, Skip, check, enter, main, plug, run, wait_for
from statuses import faults, holds

RTM_NEWNEXTHOP, RTM_GETNEXTHOP, NHA_ID, NHA_GROUP = 104, 106, 1, 2
REQUEST, CREATE = 0x1, 0x405


def becomes(host, wanted):
    wait_for(f"the members {wanted}", lambda: members(host) == wanted)


def host_says(host, command):
    return subprocess.check_output(("ip", "-n", host.space, *command.split()),
                                   text=True).splitlines()


def if_resilient(host, words):
    """These words, or none before Linux 5.13"""
    if subprocess.call(("ip", "-n", host.space, *"nexthop add id 99 group 1 type resilient "
                        "buckets 8".split()), stderr=subprocess.DEVNULL):
        return ""
    host.ip("nexthop del id 99")
    return f"type resilient {words}"


def settings(host):
    shown = group(host)
    shown.get("resilient_args", {}).pop("unbalanced_time", None)
    return shown


def test_weights_and_settings_return(*_):
    with gateways(3) as (host, one, two, _), Actor(host, routers(3)) as actor:
        kind = if_resilient(host, "buckets 64 idle_timer 7")
        host.ip(f"nexthop add id 10 group 1,3/2,200/3 {kind} proto static")
        host.ip("route add default nhid 10")
        before = settings(host)
        all_up(host)
        with two.silent("eth2"):
            becomes(host, "1,3/3")
            with one.silent("eth1"):
                becomes(host, "3")
                actor.kill()
            actor.start()
            becomes(host, "1,3/3")
            # A network manager sets the group anew.
            host.ip(f"nexthop replace id 10 group 1,3/2,100/3 {kind and 'type resilient'} "
                    "proto static")
            becomes(host, "1,3/3")
        becomes(host, "1,3/2,100/3")
        after = settings(host)
        del before["group"], after["group"]
        check("the group", after, before)


def ask_about_group(host, kind, flags, attributes=b""):
    """The reply about group 10. Debian's ip knows no weight above 256."""
    body = bytes(8) + struct.pack("HHI", 8, NHA_ID, 10) + attributes
    enter(f"/run/netns/{host.space}")
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW) as sock:
        enter("/proc/1/ns/net")
        sock.send(struct.pack("IHHII", 16 + len(body), kind, flags, 0, 0) + body)
        return sock.recv(4096)


def test_large_weights_return(*_):
    wanted = struct.pack("HH4I", 20, NHA_GROUP, 1, 999, 2, 499)
    with gateways(2) as (host, one, _), Actor(host, routers(2)):
        all_up(host)
        if any(ask_about_group(host, RTM_NEWNEXTHOP, CREATE, wanted)[16:20]):
            raise Skip("this kernel has no weights above 256")
        with one.silent("eth1"):
            wait_for("one member", lambda: len(group(host)["group"]) == 1)
        wait_for("both weights", lambda: wanted in ask_about_group(host, RTM_GETNEXTHOP, REQUEST))


def test_the_last_member_stays(*_):
    """The judge withholds all other actions if both gateways fall silent."""
    with gateways(2) as (host, one, two), Actor(host, routers(2)) as actor:
        host.ip("nexthop add id 10 group 1/2")
        host.ip("route add default nhid 10")
        all_up(host)
        with two.silent("eth2"):
            with one.silent("eth1"):
                actor.says("which has no other member that works")
                assert members(host) in ("1", "2")
            becomes(host, "1")
        becomes(host, "1/2")
        with one.silent("eth1"):
            becomes(host, "2")
            with two.silent("eth2"):
                wait_for("the second death", lambda: host.peer("gw2")["state"] == "down")
                time.sleep(2)
                check("the last member", members(host), "2")
        assert "nhid 10" in subprocess.check_output(("ip", "-n", host.space, "route"), text=True)


def test_a_gateway_that_is_not_up(*_):
    """It is dead from the start, and later says AdminDown. Then the file loses the action."""
    with gateways(2) as (host, one, _):
        host.ip("nexthop add id 10 group 1,2/2")
        with one.silent("eth1"):
            actor = Actor(host, routers(2))
            actor.says("done because gw1 is unheard")
        with actor:
            becomes(host, "1,2/2")
            one.do("peer-set", {"name": "host", "enabled": 0})
            becomes(host, "2")
            actor.kill()
            actor.start(routers(2, None))
            becomes(host, "1,2/2")


def test_a_native_gateway(*_):
    text = ("[Cluster]\nKey=/run/gateways.key\nInterval=100ms\nMultiplier=3\n[Node host]\n"
            "Address=10.1.0.1\n[Node gw1]\nAddress=10.1.0.2\nAction=nexthop 10\n")
    run(HBCTL, "key", "generate", "/run/gateways.key")
    with gateways(2) as (host, one, _), Actor(host, text):
        host.ip("nexthop add id 10 group 1/2")
        one.do("peer-del", {"all": True})
        code, said = one.hbctl("apply", FILE)
        check(said, code, 0)
        all_up(host)
        with one.silent("eth1"):
            becomes(host, "2")
            wait_for("the note", lambda: "Action=nexthop 10 keeps gw1 out" in str(holds(host)))
        becomes(host, "1/2")
        one.do("node-set", {"leave-reason": "reboot"})
        becomes(host, "2")


def is_copied(*networks):
    """hb-act knows the routes to these networks."""
    with contextlib.suppress(FileNotFoundError), open("/run/hb/nexthop-recipes", "rb") as file:
        recipes = file.read()
        return all(ipaddress.ip_address(each).packed in recipes for each in networks)
    return False


def test_a_gateway_loses_its_carrier(*_):
    """The kernel deletes the nexthop. The second time, no hb-act runs."""
    with gateways(2) as (host, one, _), Actor(host, routers(2)) as actor:
        host.ip("nexthop replace id 1 via 10.1.0.2 dev eth1 onlink proto static")
        host.ip("nexthop add id 10 group 1,3/2")
        host.ip("route add 192.0.2.0/24 nhid 10")
        before = group(host, 1)
        all_up(host)
        wait_for("the copy", lambda: is_copied("192.0.2.0"))
        one.ip("link set eth1 down")
        wait_for("the death", lambda: host.peer("gw1")["state"] == "down")
        wait_for("the end of the nexthop", lambda: not host_says(host, "nexthop show dev eth1"))
        actor.kill()
        actor.start()
        with one.silent("eth1"):
            one.ip("link set eth1 up")
            time.sleep(3)
            check("the group without BFD", members(host), "2")
        becomes(host, "1,3/2")
        check("the nexthop", group(host, 1), before)
        actor.kill()
        host.ip("link set eth1 down")
        host.ip("link set eth1 up")
        wait_for("the gateway", lambda: host.peer("gw1")["state"] == "up")
        check("the group without hb-act", members(host), "2")
        actor.start()
        becomes(host, "1,3/2")


def test_the_last_member_loses_its_carrier(*_):
    """The kernel deletes the group and its routes, which the dead gateway would have kept."""
    def tables():
        routes = host_says(host, "route show table all")
        return settings(host), [line for line in routes if "nhid" in line]
    with gateways(2) as (host, one, two), Actor(host, routers(2)) as actor:
        kind = if_resilient(host, "buckets 64 idle_timer 7")
        host.ip(f"nexthop add id 10 group 1,3/2,5 {kind} proto static")
        host.ip("route add 203.0.113.0/24 nhid 10")
        all_up(host)
        wait_for("the first copy", lambda: is_copied("203.0.113.0"))
        host.ip("route del 203.0.113.0/24")
        host.ip("route add default nhid 10 metric 7 proto static src 10.1.0.1")
        host.ip("route add 192.0.2.0/24 nhid 10 table 1000 mtu 1400")
        wait_for("the next copy", lambda: is_copied("192.0.2.0"))
        before = tables()
        with one.silent("eth1"):
            becomes(host, "2,5")
            actor.says("done because gw1 is down")
            two.ip("link set eth2 down")
            wait_for("the end of the group", lambda: not host_says(host, "nexthop show groups"))
            actor.kill()
            actor.start()
        actor.says("nexthop group 10 is made again")
        check("the members", members(host), "1,3")
        two.ip("link set eth2 up")
        becomes(host, "1,3/2,5")
        check("the group and its routes", tables(), before)


def test_a_device_with_ipv6_is_made_again(*_):
    with gateways(1) as (host, one), \
            Actor(host, "[Router gw1]\nAddress=fd00:1::2\nAction=nexthop 10\n"):
        one.do("peer-new", {"name": "six", "protocol": "bfd", "path": [{"addr6": "fd00:1::1"}]})
        host.ip("nexthop replace id 1 via fd00:1::2 dev eth1")
        host.ip("nexthop add id 10 group 1,4")
        host.ip("route add 2001:db8:77::/48 nhid 10 pref high")
        before = host_says(host, "-6 route show 2001:db8:77::/48")
        all_up(host)
        wait_for("the copy", lambda: is_copied("2001:db8:77::"))
        host.ip("link del eth1")
        wait_for("the death", lambda: host.peer("gw1")["state"] == "down")
        plug(host, one, "eth1", 1)
        wait_for("the route", lambda: host_says(host, "-6 route show 2001:db8:77::/48") == before)
        check("the members", members(host), "1,4")


def test_the_operator_has_the_last_word(*_):
    """A member that is out gets another gateway, and later all is deleted."""
    with gateways(3) as (host, one, *_), Actor(host, routers(2)):
        host.ip("nexthop add id 10 group 1,3/2")
        host.ip("route add 192.0.2.0/24 nhid 10")
        all_up(host)
        wait_for("the copy", lambda: is_copied("192.0.2.0"))
        with one.silent("eth1"):
            becomes(host, "2")
            host.ip("nexthop replace id 1 via 10.3.0.2 dev eth3")
            becomes(host, "1,3/2")
        host.ip("nexthop del id 2")
        time.sleep(3)
        check("the members", members(host), "1,3")
        host.ip("nexthop del id 10")
        wait_for("the end of the copy", lambda: not is_copied("192.0.2.0"))
        check("groups", host_says(host, "nexthop show groups"), [])


def test_what_is_left_alone(*_):
    text = routers(2) + "Action=nexthop 11\nAction=nexthop 1\n"
    with gateways(2) as (host, one, two):
        host.ip("nexthop add id 10 group 1/2")
        host.ip("nexthop add id 11 group 1/2 proto zebra")
        with Actor(host, "[Cluster]\nDryRun=yes\n" + text) as actor:
            wait_for("the trials", lambda: "belongs to FRR" in faults(host, "hb-act") and
                     "nexthop 1 is not a group" in faults(host, "hb-act"))
            all_up(host)
            with one.silent("eth1"):
                actor.says("dry run: nexthop 10 because gw1 is down")
                check("the group", members(host), "1/2")
        with Actor(host, text) as actor:
            all_up(host)
            with two.silent("eth2"):
                becomes(host, "1")
                actor.says("nexthop 11 for gw2 failed")
                check("FRR's group", len(group(host, 11)["group"]), 2)
                host.ip("nexthop del id 2")
            actor.says("nexthop 2 of gw2 no longer exists")


def test_a_gateway_with_two_addresses(*_):
    """Each of its links is a member. The last one loses its carrier too."""
    with gateways(1) as (host, one):
        plug(host, one, "eth2", 2)
        one.do("peer-new", {"name": "two", "protocol": "bfd", "interval-us": 100000,
                            "path": [{"addr4": "10.2.0.1"}]})
        wait_for("the carrier", lambda: "state UP" in host_says(host, "link show eth2")[0])
        host.ip("nexthop add id 2 via 10.2.0.2 dev eth2")
        host.ip("nexthop add id 10 group 1,3/2")
        host.ip("route add 192.0.2.0/24 nhid 10")
        with Actor(host, routers(1) + "Address=10.2.0.2\n") as actor:
            wait_for("both paths", lambda: {path["state"] for path in host.peer("gw1")["path"]} ==
                     {"up"} and is_copied("192.0.2.0"))
            with one.silent("eth1"):
                becomes(host, "2")
                actor.says("done in part because gw1 is up on only some paths")
                actor.kill()
                actor.start()
                time.sleep(7)
                check("the members after a restart", members(host), "2")
            becomes(host, "1,3/2")
            with one.silent("eth2"):
                becomes(host, "1,3")
                one.ip("link set eth2 down")
                time.sleep(2)
                one.ip("link set eth2 up")
                time.sleep(3)
                check("the members without BFD", members(host), "1,3")
            becomes(host, "1,3/2")


def test_a_failed_write_is_repeated(*_):
    files = "/run/hb/nexthop-recipes", "/run/hb/nexthops"
    with gateways(2) as (host, one, _), Actor(host, routers(2)) as actor:
        all_up(host)
        for file in files:
            os.mkdir(file)
        host.ip("nexthop add id 10 group 1,3/2")
        host.ip("route add 192.0.2.0/24 nhid 10")
        with one.silent("eth1"):
            becomes(host, "2")
            time.sleep(3)
            check("warnings", actor.log().count("cannot save"), 2)
            for file in files:
                os.rmdir(file)
            wait_for("both files", lambda: is_copied("192.0.2.0") and os.path.exists(files[1]))


def test_doctor_notes_a_group_that_never_balances(*_):
    def is_noted():
        return "Note: The resilient nexthop group 10 " in host.hbctl("doctor")[1]
    os.makedirs("/etc/hb", exist_ok=True)
    with gateways(2) as (host, *_), Actor(host, routers(2)):
        if not if_resilient(host, ""):
            raise Skip("this kernel has no resilient groups")
        shutil.copy(FILE, "/etc/hb/hb.conf")
        host.ip("nexthop add id 10 group 1/2 type resilient buckets 8")
        before = is_noted()
        host.ip("nexthop replace id 10 group 1/2 type resilient unbalanced_timer 60")
        after = is_noted()
        os.remove("/etc/hb/hb.conf")
        check("notes without and with the timer", (before, after), (True, False))


if __name__ == "__main__":
    sys.exit(main(globals()))
