#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# No load of loads.py delays the pulse of hb-act so much that a virtual IP moves. LOADS names them.
# Only the holder runs hb-act, so the standby never ails with it, and would get the address. The
# lease outlasts each stall, so nothing but the pulse can move the address.

import contextlib
import ctypes
import functools
import os
import signal
import subprocess
import sys
import time
import types

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../lib"))
import loads                                                        # noqa: E402
from actor import ACT                                               # noqa: E402
from nodes import HELPERS, check, load_helper, main, wait_for       # noqa: E402
from subnet import end, group, has, with_new_subnet                 # noqa: E402

NAMES = (os.environ.get("LOADS") or "fifo-97").split(",")
# A holder gives way 2.5 s after its last pulse.
LOOKS, LOOK_S = 40, 0.1
MCL_CURRENT, MCL_FUTURE = 1, 2
loads.LOADS.update({
    **loads.FIFO_97, **loads.SWAP,
    "flood": [f"case {{node}} in *n2*) ip netns exec {{node}} {HELPERS}/flood eth0 ;; "
              "*) sleep infinity ;; esac"],
})


def hangs(node):
    return any(member.get("hangs") for member in node.ynl.dump("member-get", {}))


@contextlib.contextmanager
def loaded(net, name):
    load = loads.Load(name, [[types.SimpleNamespace(name=node.space) for node in net.nodes[:2]
                              if "{node}" in "".join(loads.LOADS[name])]])
    try:
        loads.await_effect(name)
        yield
    finally:
        load.end()


def the_address_stays(name, net):
    """At the end, a real hang shows that the pulse had counted."""
    n1, n2, _ = net.nodes
    net.settings.update(Interval="200ms", Multiplier=20)
    net.write(LeaseTime="5s")
    net.apply(*net.nodes)
    wait_for("the move", lambda: not n1.hbctl("move", "web", "n1")[0] and has(n1))
    actor = subprocess.Popen(("nsenter", f"--net=/run/netns/{n1.space}", ACT, net.file),
                             stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    try:
        wait_for("the pulse", lambda: len(os.listdir(f"/proc/{actor.pid}/task")) == 2)
        before = group(n1)["holder-changes"]
        with loaded(net, name):
            missed = sum(time.sleep(LOOK_S) or hangs(n1) for _ in range(LOOKS))
        check("looks without a pulse, and moves", (missed, group(n1)["holder-changes"] - before),
              (0, 0))
        actor.send_signal(signal.SIGSTOP)
        wait_for("the move for a hang", lambda: has(n2))
    finally:
        end(actor)


def prepare():
    """This process comes before the loads, and stays in memory."""
    os.makedirs("/run/hb", exist_ok=True)
    if any("stall" in name for name in NAMES) and not os.path.exists(loads.STALL):
        load_helper("hb_stall")
    if "swap" in NAMES:
        loads.swap_on()
    check("mlockall", ctypes.CDLL(None).mlockall(MCL_CURRENT | MCL_FUTURE), 0)
    loads.hurry(0)


tests_under_load = {name: functools.partial(the_address_stays, name) for name in NAMES}

if __name__ == "__main__":
    sys.exit(main(globals(), prepare, with_new_subnet))
