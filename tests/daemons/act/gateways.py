#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The action nexthop, on a host with several gateways. User-Mode Linux has no multipath routes.

import subprocess
import sys
import time

from nexthops import FILE, Actor, all_up, gateways, group, members, routers
from nodes import HBCTL, check, run, run_tests, wait_for
from statuses import faults


def becomes(host, wanted):
    wait_for(f"the members {wanted}", lambda: members(host) == wanted)


def weights_and_settings_return(*_):
    with gateways(3) as (host, one, two, _), Actor(host, routers(3)) as actor:
        host.ip("nexthop add id 10 group 1,3/2,200/3 type resilient buckets 64 idle_timer 7 "
                "proto static")
        host.ip("route add default nhid 10")
        before = group(host)
        all_up(host)
        with two.silent("eth2"):
            becomes(host, "1,3/3")
            with one.silent("eth1"):
                becomes(host, "3")
                actor.kill()
            actor.start()
            becomes(host, "1,3/3")
            # A network manager sets the group anew.
            host.ip("nexthop replace id 10 group 1,3/2,100/3 type resilient proto static")
            becomes(host, "1,3/3")
        becomes(host, "1,3/2,100/3")
        after = group(host)
        for each in before, after:
            del each["group"], each["resilient_args"]["unbalanced_time"]
        check("the group", after, before)


def the_last_member_stays(*_):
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


def a_gateway_that_is_not_up(*_):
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


def a_native_gateway(*_):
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
        becomes(host, "1/2")
        one.do("node-set", {"leave-reason": "reboot"})
        becomes(host, "2")


def what_is_left_alone(*_):
    text = routers(2) + "Action=nexthop 11\nAction=nexthop 1\n"
    with gateways(2) as (host, one, two):
        host.ip("nexthop add id 10 group 1/2")
        host.ip("nexthop add id 11 group 1/2 proto zebra")
        with Actor(host, "[Cluster]\nDryRun=yes\n" + text) as actor:
            wait_for("the trials", lambda: "belongs to FRR" in faults(host, "hb-act") and
                     "nexthop 1 is no group" in faults(host, "hb-act"))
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


if __name__ == "__main__":
    sys.exit(run_tests([weights_and_settings_return, the_last_member_stays,
                        a_gateway_that_is_not_up, a_native_gateway, what_is_left_alone]))
