#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# programs.py [--release] [--rows PATTERN] [SHAPE...]: how long each command, each call of libhb and
# each reaction to a death takes, next to the floors and to wg.
#
# A SHAPE is a number of peers, which other fields of watcher.Shape may follow, as in 100,paths=8.
# --rows takes only the rows in whose name this regular expression is found. --release measures the
# programs and the module of the last release too. programs.sh starts the guest, with virtual time.
#
# Prints a JSON object for each shape and build, and then the tables as comments.

import argparse
import base64
import functools
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator

import nodes
import program_tables
import reactions
from reactions import printed, typical
from watcher import Watcher, address, hbctl, shape

SHAPES = ("3", "100", "1000", "10000", "100,paths=8", "100,services=64", "3,routers=1000",
          "3,processes=2000")
# These exit codes are verdicts on the node, and no errors.
VERDICTS = {"check": (1, 2), "doctor": (3,), "ok-to-stop": (3,)}
READS = ("--version", "", "-j", "peer show p2", "node", "path", "service", "stats", "stats peers",
         "events", "config", "check", "check p2", "metrics", "doctor", "tune", "tune p2",
         "wait up p2", "service wait p2:app0 state up", "apply --check")
CALLS = ("hb_get_peers", "hb_get_services", "hb_get_peer", "hb_get_node", "hb_subscribe",
         "hb_commit")
LINES = {"hbctl monitor": rb"DOWN +p1 ",
         "hbctl -j monitor": rb'"event":"state","peer":"p1".*"to":"down"',
         "hbctl -j watch": rb'"node":"p1","alive":false',
         "hbctl workers": rb"PAUSED +p1 ",
         "hbctl workers state-file /run/hb/state": rb"PAUSED +p1 "}
PATIENCE_S = 120    # for each row
PATH = os.environ["PATH"]

# The name of a row, and what measures its ns. Before the colon stands the name of its table.
Rows = Iterator[tuple[str, Callable[[], int]]]


def command(text: str) -> int:
    """From the start of the process to its end. Its output goes nowhere."""
    words = text.split()
    program = shutil.which(words[0]) or words[0]
    with open(os.devnull, "wb") as nowhere, tempfile.TemporaryFile() as errors:
        files = [(os.POSIX_SPAWN_DUP2, nowhere.fileno(), 1),
                 (os.POSIX_SPAWN_DUP2, errors.fileno(), 2)]
        began_ns = time.monotonic_ns()
        _, status = os.waitpid(os.posix_spawn(program, words, {}, file_actions=files), 0)
        took_ns = time.monotonic_ns() - began_ns
        code = os.waitstatus_to_exitcode(status)
        if code and not any(code in VERDICTS.get(word, ()) for word in words):
            errors.seek(0)
            raise RuntimeError(f"{text}: exit code {code}: {errors.read(1000)!r}")
    return took_ns


def between(before: str, timed: str, after: str = "") -> int:
    """Three commands of hbctl, of which the second counts"""
    hbctl(*before.split())
    took_ns = command(f"hbctl {timed}")
    hbctl(*after.split())
    return took_ns


def changed_line(watcher: Watcher) -> int:
    watcher.write(p2="HoldUp=1s\n")
    took_ns = command("hbctl apply")
    watcher.write()
    hbctl("peer", "set", "p2", "hold-up", "0s")
    return took_ns


def reads() -> Rows:
    for words in READS:
        yield f"command: hbctl {words}".strip(), functools.partial(command, f"hbctl {words}")
    yield "call: plain netlink dump", lambda: printed("stopwatch", "dump")
    for name in CALLS:
        yield f"call: {name}()", functools.partial(printed, "stopwatch", name)


def changes(watcher: Watcher) -> Rows:
    add, delete = f"peer add added {address(0xfa01)}", "peer del added"
    yield "command: hbctl apply, one changed line", lambda: changed_line(watcher)
    yield "command: hbctl peer add", lambda: between("node", add, delete)
    yield "command: hbctl peer set", lambda: between(add, "peer set added multiplier 5", delete)
    yield "command: hbctl peer del", lambda: between(add, delete, "node")


def deaths(watcher: Watcher) -> Rows:
    yield "deadline: bare timer", lambda: typical(lambda: printed("stopwatch", "timer"))
    yield "deadline: plain netlink", lambda: reactions.subscriber(watcher, "netlink")
    yield "deadline: libhb", lambda: reactions.subscriber(watcher, "libhb")
    for words, pattern in LINES.items():
        yield (f"deadline: {words.partition(' /')[0]}",
               functools.partial(reactions.line, watcher, words, pattern))
    for name, way in ("relay", "mutex"), ("plain netlink", "netlink"), ("libhb", "hb"):
        yield f"killed: {name}", functools.partial(reactions.killed, way)
    yield "panic: hbctl wait down p1", lambda: reactions.end_of_wait(watcher)
    yield "panic: hb-act", lambda: reactions.action(watcher)
    yield "panic: hb-act, CPU in each later second", lambda: reactions.cpu_while_down(watcher)
    yield "deadline: hb-frr", lambda: reactions.message_to_bfdd(watcher)


def guarded(watcher: Watcher) -> Rows:
    """These rows come last, because the group stays, and the service makes all paths send."""
    @functools.cache
    def join() -> None:
        watcher.write(sections="[Group g]\nNodes=watcher p2 p3\n")
        hbctl("apply")

    def in_group(words: str) -> int:
        join()
        return command(f"hbctl {words}")
    for name, words in (("group", "group"), ("ok-to-stop", "ok-to-stop p2"),
                        ("peer set", "peer set p2 hold-up 2s")):
        yield f"command: hbctl {name}, in a group", functools.partial(in_group, words)
    yield "command: hbctl service set", lambda: between(
        "service add own", "service set own state up", "node")


def mass_death(watcher: Watcher) -> Rows:
    """This row comes after all others, because the peers stay dead."""
    yield "half: hbctl -j watch", lambda: reactions.cpu_of_watch(watcher)


def wireguard(peers: int) -> Rows:
    """The device stays in a namespace of its own, because deleting its peers takes minutes."""
    @functools.cache
    def set_up() -> None:
        for module in os.environ["WIREGUARD"].split():
            # Some are loaded already, and some need another processor.
            subprocess.run(("insmod", module), check=False, stderr=subprocess.DEVNULL)
        file.write_text("[Interface]\n" + "".join(
            f"[Peer]\nPublicKey={base64.b64encode(os.urandom(32)).decode()}\n"
            f"Endpoint={address(n)}:51820\nAllowedIPs={address(n, 100)}/32\n"
            for n in range(1, peers + 1)))
        nodes.run("ip", "netns", "add", space)
        with nodes.within(space):
            nodes.run("ip", "link", "add", "wg0", "type", "wireguard")
            nodes.run("wg", "setconf", "wg0", file)

    def timed(words: str) -> int:
        set_up()
        with nodes.within(space):
            return command(f"wg {words}")
    space, file = f"wg-{peers}", pathlib.Path("/run/wg0.conf")
    yield "command: wg show", lambda: timed("show wg0")
    yield "command: wg syncconf", lambda: timed(f"syncconf wg0 {file}")


def selected(rows: Rows, pattern: str) -> dict[str, int]:
    def give_up(*_: object) -> None:
        raise TimeoutError(f"{name}: not within {PATIENCE_S} s")
    signal.signal(signal.SIGALRM, give_up)
    found = {}
    for name, take in rows:
        if re.search(pattern, name):
            signal.alarm(PATIENCE_S)
            found[name] = take()
            signal.alarm(0)
    return found


def measure(word: str, pattern: str, build: str = "present") -> dict[str, int]:
    """The ns of each row whose name has the pattern"""
    helpers, module = os.environ["HELPERS"], os.environ["HB_KO"]
    os.environ["PATH"] = f"{helpers}:{PATH}"
    if build == "release":
        os.environ["PATH"] = f"{helpers}/release:{os.environ['PATH']}"
        module = f"{helpers}/release/hb.ko"
    watcher = Watcher(shape(word), module)
    first = command("hbctl apply")
    watcher.settle()
    found = selected(iter([("command: hbctl apply, all peers new", lambda: first)]), pattern)
    for rows in reads(), changes(watcher), deaths(watcher), guarded(watcher), mass_death(watcher):
        found |= selected(rows, pattern)
    watcher.close()
    return found


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--release", action="store_true")
    parser.add_argument("--rows", default="")
    parser.add_argument("shapes", nargs="*", default=SHAPES)
    args = parser.parse_args()
    records = []
    for word in args.shapes:
        rival = selected(wireguard(int(word)), args.rows) if word.isdigit() else {}
        for build in ("release", "present") if args.release else ("present",):
            records.append({"figure": "programs", "shape": word, "build": build,
                            "ns": measure(word, args.rows, build) | rival})
            print(json.dumps(records[-1]), flush=True)
    print(re.sub("(?m)^", "# ", "\n\n".join(program_tables.comparison(records))))


if __name__ == "__main__":
    main()
