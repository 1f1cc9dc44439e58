#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# `hbctl top` in a terminal: what is on the screen, and what the keys do.

import contextlib
import os
import re
import subprocess
import sys
import time

from nodes import HBCTL, ROOT, Node, add_both, check, in_virtual_time, main, plug, sets_up, wait_for
from terminal import Terminal

OFF = {"name": "aa-off", "path": [{"addr4": "10.0.0.3"}], "auth": "none", "enabled": 0}


@contextlib.contextmanager
def top(node, *options, **how):
    terminal = Terminal(HBCTL, "-n", node.space, *options, "top", **how)
    try:
        yield terminal
    finally:
        terminal.close()


def peers(lines):
    """The names in the table, from the top"""
    table = lines[2:lines.index(next(line for line in lines if line.startswith("EVENTS")))]
    return [line[2:].split()[0] for line in table if line.strip()]


def order(terminal, *names):
    terminal.wait_for(f"{names} on the screen", lambda lines: "EVENTS" in "".join(lines) and
                      peers(lines) == list(names))


def shows(terminal, *texts):
    """All of these texts. The program draws them one after the other."""
    terminal.wait_for(f"{texts} on the screen", lambda lines:
                      all(text in "\n".join(lines) for text in texts))


@sets_up
@in_virtual_time
def test_three_peers(a, b):
    # top has to read while the peer has missed heartbeats, but is still up. After each reading it
    # pauses nine times as long.
    add_both(a, b, multiplier=20 if os.environ.get("HB_ICOUNT") else 100,
             interval_us=100000)
    a.do("peer-new", OFF)
    a.do("peer-new", {**OFF, "name": "zz-new", "enabled": 1})


def test_problems_come_first(a, b):
    with top(a) as terminal:
        order(terminal, "zz-new", "aa-off", "b")
        with b.silent():
            shows(terminal, "up, missed")
            order(terminal, "b", "zz-new", "aa-off")
            shows(terminal, "3 peers, 1 down, 1 init, 1 admin-down", "down, timeout",
                  "DOWN       b timeout")
        order(terminal, "zz-new", "aa-off", "b")
        terminal.press("q")
        check("exit code", terminal.status(), 0)
    with top(a, TERM="dumb") as terminal:
        check("exit code on a dumb terminal", terminal.status(), 2)
    with top(a, TERM="nobody-knows-it") as terminal:
        order(terminal, "zz-new", "aa-off", "b")


def test_keys_sort_and_filter(a, _b):
    with top(a) as terminal:
        order(terminal, "zz-new", "aa-off", "b")
        terminal.press("s")
        order(terminal, "aa-off", "b", "zz-new")
        terminal.press("/A")
        order(terminal, "aa-off")
        terminal.press("\x7fup\n")
        order(terminal, "b")
        terminal.press("\x1b")
        order(terminal, "aa-off", "b", "zz-new")
        terminal.press("/zz\x1b/n")
        order(terminal, "zz-new")


def test_it_fits_any_terminal(a, _b):
    with top(a) as terminal:
        order(terminal, "zz-new", "aa-off", "b")
        for columns, lines in (132, 40), (80, 24), (20, 5), (1, 1), (300, 100):
            terminal.resize(columns, lines)
            if columns > 20:
                terminal.wait_for("the address", lambda lines, wide=columns > 100:
                                  ("10.0.0.2" in "".join(lines)) == wide and "quit" in lines[-1])


def test_it_scrolls_to_the_last_peer(a, _b):
    with top(a, lines=5) as terminal:
        shows(terminal, "zz-new")
        terminal.press("\x1b[B" * 3)
        terminal.wait_for("b on the screen", lambda lines:
                          any(line[2:].startswith("b ") for line in lines))


def test_it_needs_no_colours(a, _b):
    for options, variables, colours in ((), {}, True), (("--color=never",), {}, False), \
            ((), {"NO_COLOR": "1"}, False), ((), {"TERM": "vt100", "LC_ALL": "C"}, False):
        with top(a, *options, **variables) as terminal:
            order(terminal, "zz-new", "aa-off", "b")
            check("colours", terminal.colours() != {"default"}, colours)


def test_loss_counts_on_all_paths(a, b):
    plug(a, b, "eth1", 1)
    for node, name, number in (a, "b", 2), (b, "a", 1):
        node.do("path-new", {"name": name, "path": [{"addr4": f"10.1.0.{number}"}]})
    with top(a) as terminal:
        # A device drops packets while it gets a queue, even one that loses nothing.
        terminal.wait_for("no loss", lambda lines: " 0% " in "".join(lines[2:6]))
        with b.silent("eth0", "loss 40%"):
            terminal.wait_for("loss", lambda lines: re.search(r"[1-9][\d.]*% ",
                                                              "".join(lines[2:6])))


def test_broken_services_come_first(a, b):
    for number in range(20):
        b.do("service-new", {"name": f"web{number}", "state": "up"})
    with top(a) as terminal:
        shows(terminal, "SERVICES  20 of 20 up, 12 not shown", "EVENTS")
        b.do("service-set", {"name": "web19", "state": "frozen"})
        terminal.wait_for("web19 first", lambda lines: "19 of 20 up" in lines[6] and
                          lines[7].split()[:5] == ["x", "web19", "frozen", "on", "b"])
        terminal.press("/web18\n")
        shows(terminal, "19 not shown", "  web18  ")
    for number in range(20):
        b.do("service-del", {"name": f"web{number}"})


def test_the_demo_stops_nodes(_a, _b):
    """`make demo` on a terminal"""
    terminal = Terminal(f"{ROOT}/tests/demo/top.sh")
    for count, state in ("4 up", "up"), ("1 down, 3 up", "down, timeout"), ("4 up", "up"):
        shows(terminal, f"4 peers, {count}", f"n2             {state}")
        check("a mistake", "MISTAKE" in "".join(terminal.screen.display), False)
        terminal.press("2")
    terminal.press("/n1\n")
    shows(terminal, "filter: n1")
    time.sleep(5)
    shows(terminal, "4 peers, 1 down, 3 up")
    # The kernel removes a namespace in the background. The open file makes it late every time.
    with open("/run/netns/n1", "rb"):
        terminal.press("q")
        check("exit code", terminal.status(), 0)
        check("devices in the way of the next demo",
              [name for name in os.listdir("/sys/class/net") if name.startswith("hb")], [])


def finds(terminal, pattern):
    """Wait for this pattern on the screen, and return its groups."""
    lines = terminal.wait_for(f"{pattern} on the screen",
                              lambda lines: re.search(pattern, "\n".join(lines), re.S))
    return re.search(pattern, "\n".join(lines), re.S).groups()


@in_virtual_time
def test_the_demo_moves_an_address(_a, _b):
    """The user stops the holder, and sees its silence, the move, and the gap of the client."""
    with contextlib.closing(Terminal(f"{ROOT}/tests/demo/top.sh")) as terminal:
        shows(terminal, "4 peers, 4 up", "the emulator makes all times longer")
        old, new = finds(terminal, r"10\.7\.0\.100/24 is on n(\d), and n(\d) would.*n\1 answers")
        # Home and Delete send the digits 1 and 3, but stop no node.
        terminal.press(f"\x1b[1~\x1b[3~{old}")
        shows(terminal, "4 peers, 1 down, 3 up", f"n{old}             down, timeout",
              f"DOWN       n{old} timeout", f"10.7.0.100/24 is on n{new}")
        gap, = finds(terminal, rf"{old}x+{new}.*n{new} answers, after a gap of (\d+) ms \(slow")
        finds(terminal, rf"DOWN +n{old} timeout silent \S+ late \d")
        if os.environ.get("HB_ICOUNT"):
            # A lease lasts for five intervals, of which one can have passed.
            check(f"a gap of {gap} ms is one lease", 3900 < int(gap) < 6000, True)
        terminal.press("q")
        check("exit code", terminal.status(), 0)
        check("the client is on the screen", "client:" in "".join(terminal.screen.display), False)


def test_the_module_can_go_and_return(a, _b):
    with top(a) as terminal:
        order(terminal, "zz-new", "aa-off", "b")
        wait_for("the end of the module", lambda: not subprocess.call(("rmmod", "hb")))
        shows(terminal, "module hb is not loaded")
        Node.load()
        shows(terminal, "no peers")


sys.exit(main(globals()))
