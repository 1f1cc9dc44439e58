#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The action bird. The real BIRD speaks BGP on both nodes, with graceful restart. On node a, hb
# speaks BFD in its place.

import signal
import sys
import time

import routing_daemons
from nodes import check, main, wait_for
from routing_daemons import SHARED, BgpBird, has_route
from nexthops import Actor, all_up
from statuses import faults

ROUTER = "[Router tor]\nAddress=10.0.0.2\nInterval=100ms\n"
SOCKET = f"{SHARED}/a/ctl"


def test_a_death_ends_the_routes(a, b):
    with BgpBird(a) as bird, BgpBird(b) as other, \
            Actor(a, f"{ROUTER}Action=bird {SOCKET} to_%n\n") as actor:
        def restarts():
            return bird.log().count("Restarting protocol to_tor")
        bird.bgp(bfd=False, name="to_tor")
        other.bgp()
        wait_for("the route", lambda: has_route(a))
        all_up(a)
        with b.silent():
            wait_for("its end", lambda: not has_route(a))
            actor.says("to_%n: done because tor is down")
            time.sleep(3)
            actor.kill()
            actor.start()
            time.sleep(3)
        wait_for("its return", lambda: has_route(a))
        all_up(a)
        check("restarts", restarts(), 1)


def test_bird_hangs_for_a_while(a, b):
    with BgpBird(a) as bird, BgpBird(b) as other, \
            Actor(a, f"{ROUTER}Action=bird {SOCKET} uplink\n") as actor:
        bird.bgp(bfd=False)
        other.bgp()
        wait_for("the route", lambda: has_route(a))
        all_up(a)
        bird.processes[0].send_signal(signal.SIGSTOP)
        with b.silent():
            # A trial may wait for 10 s first.
            time.sleep(9)
            actor.says("for tor failed: BIRD: no answer")
            bird.processes[0].send_signal(signal.SIGCONT)
            time.sleep(3)
            check("the route", has_route(a), False)


def test_trials_find_mistakes(a, b):
    """More trials run at once than BIRD lets wait."""
    many = "".join(f"[Router r{number}]\nAddress=10.0.0.{number}\nAction=bird {SOCKET} uplink\n"
                   for number in range(10, 30))
    with BgpBird(a) as bird:
        bird.bgp(bfd=False)
        with Actor(a, f"{many}{ROUTER}Action=bird {SOCKET} typo\n"):
            wait_for("the trials", lambda: faults(a, "hb-act"))
            check("faults", faults(a, "hb-act"), f"unfit=bird {SOCKET} typo\t"
                  "BIRD has no protocol typo; see 'birdc show protocols'\n")


if __name__ == "__main__":
    sys.exit(main(globals(), routing_daemons.prepare))
