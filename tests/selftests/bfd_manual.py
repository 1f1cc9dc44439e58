#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The examples of Documentation/integrations/bfd.rst as they are printed, for both ends. Node b is
# the router at 10.0.0.254, with BIRD, or with FRR if RIVALS has it.

import contextlib
import functools
import os
import re
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

from bfd_speakers import (ANYCAST, HAS_MGMTD, ROOT, Bird, Frr, frr_version, frr_waits_for_bfd,
                          prepare)
from cables import with_new_nodes
from nodes import HBCTL, check, main, only_if, run, wait_for
from pages import blocks, text_of
from promptly import S, need_virtual_time, sleep

FOLDER = Path(tempfile.mkdtemp())
KERNEL = "protocol kernel { ipv4 { export all; }; }\n"
# BGP would wait for a minute or two after a failure.
EAGER = "connect delay time 1; connect retry time 1; error wait time 1, 2;"


def example(words):
    return next(block for block in blocks("integrations/bfd") if words in block)


def shell(node, script):
    return ("nsenter", f"--net=/run/netns/{node.space}", "env",
            f"PATH={os.path.dirname(HBCTL)}:{os.environ['PATH']}", "sh", "-ec", script)


def does(node, command):
    code, said = node.hbctl(*command.split())
    check(f"hbctl {command}: {said}", code, 0)
    return said


def apply(node, text):
    (FOLDER / "hb.conf").write_text(text.replace("/etc/hb", str(FOLDER)))
    return does(node, f"apply {FOLDER}/hb.conf")


def is_routed(b):
    return "via 10.0.0.1" in subprocess.getoutput(f"ip -n {b.space} route show {ANYCAST}")


def works(a, b):
    wait_for("the route", lambda: a.peer("tor-1")["state"] == "up" and is_routed(b))


def serve(a):
    """The test tells the state of the service, in the place of systemd."""
    apply(a, re.sub("Unit=.*", "", example("[Service dns]")))
    does(a, "service set dns state up")


def the_route_follows(a, b, meanwhile=lambda: None, after=0):
    for end, back in (("service set dns state exited", "service set dns state up"),
                      ("peer set tor-1 withdraw yes", "peer set tor-1 withdraw no")):
        works(a, b)
        sleep(after)
        does(a, end)
        wait_for("the end of the route", lambda: not is_routed(b))
        meanwhile()
        sleep(3 * S)
        check("the route is back", is_routed(b), False)
        does(a, back)
    works(a, b)


def test_first_session(a, b):
    with Bird(b) as router:
        router.configure(KERNEL + example("protocol static"))
        run(*shell(a, example("hbctl peer add")))
        assert "tor-1" not in (changes := apply(a, example("[Router tor-1]"))), changes
        serve(a)
        the_route_follows(a, b)


def test_keys(a, b):
    """Each of the three steps on one end after the other"""
    def configure(*ids):
        passwords = "".join(password.replace("SECRET", f"secret {i}").replace("id 1", f"id {i}")
                            for i in ids)
        router.configure(KERNEL + example("protocol static").replace(
            "multiplier 3;", f"multiplier 3; {kind} {passwords}"))

    page = text_of("integrations/bfd")
    kind, password = re.search("``(authentication .*?;) (password .*?)``", page).groups()
    auth, old = example("Auth=").split()
    lines = {1: old, 2: re.search("``(Key=2:.*?)``", page)[1]}
    for number, line in lines.items():
        (file := FOLDER / os.path.basename(line)).write_text(f"secret {number}\n")
        file.chmod(0o600)
    with Bird(b) as router:
        for ids in (1,), (1, 2), (2, 1), (2,):
            apply(a, "\n".join((example("[Router tor-1]"), auth, *map(lines.get, ids))))
            sleep(2 * S)
            configure(*ids)
            works(a, b)
            sleep(2 * S)
        check("ups and downs", (a.peer("tor-1")["ups"], a.peer("tor-1")["downs"]), (1, 0))


@contextlib.contextmanager
def bird_router(b):
    with Bird(b) as router:
        router.configure(f"""{KERNEL} protocol bfd {{ }}
            protocol bgp {{
                local 10.0.0.254 as 65002; neighbor 10.0.0.1 as 65001; bfd on; {EAGER}
                ipv4 {{ import all; export none; }};
            }}""")
        yield False


@contextlib.contextmanager
def frr_router(b):
    """Yields whether BGP stays away while the session is down."""
    with Frr(b) as router:
        router.begin()
        router.configure("bfdd", *example("detect-multiplier").strip().splitlines())
        *lines, strict = example("router bgp").strip().splitlines()
        router.daemon("bgpd", text="\n".join(lines))
        accepted = router.ask("bgpd", "configure terminal", lines[0], strict).endswith(4 * "\0")
        check(f"it knows '{strict.strip()}'", accepted, frr_version() >= (10, 4))
        yield accepted or frr_waits_for_bfd()


@contextlib.contextmanager
def script(a):
    with subprocess.Popen(shell(a, example("#!/bin/sh")), start_new_session=True) as process:
        try:
            yield
        finally:
            os.killpg(process.pid, signal.SIGKILL)


def the_node_stops_announcing(router, a, b):
    def is_connected():
        return "Established" in bird.ask("show protocols")

    def bgp_returns():
        sleep(2 * S)
        if not stays_away:
            wait_for("BGP", is_connected)

    run(*shell(a, example("type dummy")))
    serve(a)
    with router(b) as stays_away, Bird(a) as bird:
        bird.configure(example("protocol direct").replace("neighbor", f"{EAGER} neighbor"))
        with script(a):
            the_route_follows(a, b, bgp_returns)
        # A script that starts late gets the state from the snapshot.
        does(a, "service set dns state exited")
        with script(a):
            bgp_returns()
            sleep(3 * S)
            check("the route is back", is_routed(b), False)


test_bgp_with_bird = functools.partial(the_node_stops_announcing, bird_router)
if os.path.exists(f"{ROOT}/usr/lib/frr"):
    test_bgp_with_frr = functools.partial(the_node_stops_announcing, frr_router)


@only_if(HAS_MGMTD)
def test_frr_static(a, b):
    with Frr(b) as router:
        router.begin()
        router.configure("bfdd", *example("detect-multiplier").strip().splitlines())
        router.daemon("staticd")
        # mgmtd keeps the route until staticd has connected to it.
        router.configure("mgmtd", example("10.0.0.1 bfd profile").strip())
        serve(a)
        the_route_follows(a, b)


@only_if(frr_version() >= (10, 4))
def test_frr_strict(a, b):
    """The node always announces the address. bgpd would take it again within two minutes."""
    def stays_away():
        for _ in range(150):
            sleep(S)
            check("the route is back", is_routed(b), False)

    serve(a)
    with Bird(a) as bird:
        run(*shell(a, example("type dummy")))
        bird.configure(example("protocol direct").replace("neighbor", f"{EAGER} neighbor"))
        with frr_router(b):
            # bgpd ignores a failure in the second in which it has connected.
            the_route_follows(a, b, stays_away, 2 * S)


def at_254(test, a, b):
    b.ip("addr del 10.0.0.2/24 dev eth0")
    b.ip("addr add 10.0.0.254/24 dev eth0")
    test(a, b)


need_virtual_time()
sys.exit(main(globals(), prepare, lambda test, *_: with_new_nodes(functools.partial(at_254, test))))
