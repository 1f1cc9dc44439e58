#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# guests.py: how fast can each detector be between two virtual machines without a false alarm? The
# machines pause at different moments, so each node sometimes finds its living peer silent.
#
#   +------------------------------+  virtio  +------------------------------+
#   | guest a: hb, BIRD, FRR, ...  +----------+ guest b: hb, BIRD, FRR, ...  |
#   +------------------------------+          +------------------------------+
#     guest_nodes.py runs in both. This program runs on the host, next to --loops busy loops.
#     With --starved, the host prefers guest a to the loops, as if it had a quiet host of its own.
#
# 1. Survey: all detectors run side by side for one period. The timeout of each detector grows
#    until it raises no false alarm.
# 2. Confirmation: each detector begins with its shortest timeout that had no false alarm. After a
#    false alarm, it starts again with the next timeout. It is done after --periods clean periods.
# 3. Failures: guest b falls silent, and guest a measures how long each detector needs to say so.
#
# Prints TAP, and a JSON object for each detector and step.

import argparse
import contextlib
import itertools
import json
import os
import shutil
import subprocess
import sys
import tempfile

from loads import SPIN

sys.path.append(os.path.dirname(os.path.realpath(__file__)) + "/../system/crashes")
from machines import Guest, Lost, prepare, tell

TIMEOUTS_MS = 9, 15, 30, 40, 60, 90, 120, 180, 240, 360, 480, 720, 960, 1500, 3000
# FRR and keepalived accept no interval below 10 ms. VRRP waits for three intervals, which are
# multiples of 10 ms.
STEPS = {"hb": TIMEOUTS_MS, "bird": TIMEOUTS_MS, "frr": TIMEOUTS_MS[2:], "kalived": TIMEOUTS_MS[2:],
         "vrrp": tuple(each for each in TIMEOUTS_MS if each % 30 == 0)}
FIRST = -15     # the nice value of a guest that the host prefers


class Guests:
    """Both machines, with a node of each detector"""

    def __init__(self, folder, loops):
        self.a, self.b = (Guest(folder, "6.12", name, other, memory="2G")
                          for name, other in ("ab", "ba"))
        self.loops = loops
        self.timeouts = {}

    def boot(self):
        for guest in self.a, self.b:
            guest.boot()
            guest.run(f"cd /hb; RIVALS=/rivals exec tests/bench/guest_nodes.py {guest.name}")

    def nice(self, *values):
        for guest, value in zip((self.a, self.b), values):
            for thread in os.listdir(f"/proc/{guest.process.pid}/task"):
                with contextlib.suppress(ProcessLookupError):
                    os.setpriority(os.PRIO_PROCESS, int(thread), value)

    @staticmethod
    def send(guest, *words):
        guest.send(json.dumps(words))

    @staticmethod
    def answer(guest):
        done, said = guest.read()
        if not done:
            raise Lost(f"guest {guest.name} says: {said}")
        return json.loads(said.splitlines()[-1])

    def ask(self, guest, *words):
        self.send(guest, *words)
        return self.answer(guest)

    def ask_both(self, *words):
        for guest in self.a, self.b:
            self.send(guest, *words)
        return self.answer(self.a), self.answer(self.b)

    def configure(self, timeouts):
        """Starting a program takes CPU time from the others, so nothing counts meanwhile."""
        if changed := dict(timeouts.items() - self.timeouts.items()):
            self.ask_both("start", changed)
            self.timeouts |= changed
            self.settle()

    def settle(self):
        """Without load, only a broken set-up keeps a detector with a long timeout down."""
        for name in itertools.chain(*self.ask_both("settle")):
            if self.timeouts[name] >= 360:
                raise Lost(f"{name} does not come up")

    @contextlib.contextmanager
    def load(self):
        loops = [subprocess.Popen(("setpriv", "--pdeathsig", "KILL", "bash", "-c", SPIN))
                 for _ in range(self.loops * os.cpu_count())]
        try:
            yield
        finally:
            for loop in loops:
                loop.kill()
                loop.wait()

    def false_alarms(self, seconds):
        """A BFD node tells its peer when it gives up, so the sum would count one pause twice."""
        with self.load():
            a, b = self.ask_both("live", seconds)
        return {name: max(a[name], b[name]) for name in self.timeouts}

    def failures(self, count):
        """The detection times in ms. None stands for a failure without a report."""
        times = {name: [] for name in self.timeouts}
        self.ask(self.a, "capture", True)
        with self.load():
            for _ in range(count):
                self.ask(self.a, "await_up")
                self.ask(self.a, "watch")
                self.ask(self.b, "silence", True)
                for name, time in self.answer(self.a).items():
                    times[name].append(time)
                self.ask(self.b, "silence", False)
        self.ask(self.a, "capture", False)
        return times


def show(step, name, timeout_ms, args, **figures):
    print(json.dumps({"figure": step, "loops": args.loops, "detector": name,
                      "timeout_ms": timeout_ms, **figures}), flush=True)


def longer(name, timeout_ms):
    if timeout_ms == TIMEOUTS_MS[-1]:
        raise Lost(f"{name} has false alarms even with the longest timeout")
    return STEPS[name][STEPS[name].index(timeout_ms) + 1]


def survey(guests, args):
    """Returns the shortest timeout of each detector that had no false alarm."""
    timeouts = {name: min(each for each in STEPS[name]
                          if each >= (args.shortest if name == "hb" else args.shortest_other))
                for name in ("hb", *args.others)}
    names = list(timeouts)
    while names:
        guests.configure(timeouts)
        false = guests.false_alarms(args.seconds)
        times = guests.failures(args.survey_failures)
        for name in names:
            show("survey", name, timeouts[name], args, seconds=args.seconds, false=false[name],
                 ms=times[name])
        names = [name for name in names if false[name]]
        timeouts |= {name: longer(name, timeouts[name]) for name in names}
    return timeouts


def confirm(guests, timeouts, args):
    """Yields each detector with its figures. One that is done runs on next to the others, so that
    the load stays the same. Its later false alarms are reported, but do not change its timeout,
    because it would otherwise have to pass a longer test than the last detector."""
    periods, later = dict.fromkeys(timeouts, 0), dict.fromkeys(timeouts, 0)
    guests.configure(timeouts)
    guests.settle()
    while min(periods.values()) < args.periods:
        guests.configure(timeouts)
        for name, false in guests.false_alarms(args.seconds).items():
            periods[name] += 1
            if periods[name] > args.periods:
                later[name] += false
            elif false:
                show("refuted", name, timeouts[name], args, seconds=periods[name] * args.seconds,
                     false=false)
                timeouts[name] = longer(name, timeouts[name])
                periods[name] = 0
    for name, times in guests.failures(args.failures).items():
        yield name, {"seconds": args.periods * args.seconds, "false": 0, "ms": times,
                     "later_seconds": (periods[name] - args.periods) * args.seconds,
                     "later_false": later[name]}


def measure(guests, args):
    """Yields what is wrong. It is a result, and no fault, if another detector wins."""
    guests.boot()
    if args.starved:
        guests.nice(FIRST, 0)
    timeouts = survey(guests, args)
    for name, figures in confirm(guests, timeouts, args):
        show("confirmed", name, timeouts[name], args, **figures)
        if name == "hb" and (None in figures["ms"] or not figures["ms"]):
            yield "hb has missed a failure"
        if 2 * len(figures["ms"]) < args.failures:
            yield f"{name} was down before most failures, so its times say too little"
    yield from guests.a.trouble() + guests.b.trouble()


def arguments():
    parser = argparse.ArgumentParser()
    parser.add_argument("--loops", type=int, default=0, help="busy loops for each CPU of the host")
    parser.add_argument("--seconds", type=int, default=30, help="the length of a period")
    parser.add_argument("--periods", type=int, default=10, help="that confirm a timeout")
    parser.add_argument("--shortest", type=int, default=0, metavar="MS", help="hb's first timeout")
    parser.add_argument("--shortest-other", type=int, default=0, metavar="MS", help="of the others")
    parser.add_argument("--others", nargs="+", choices=list(STEPS)[1:], default=list(STEPS)[1:])
    parser.add_argument("--starved", action="store_true", help="only guest b meets the loops")
    parser.add_argument("--survey-failures", type=int, default=5, help="for each timeout")
    parser.add_argument("--failures", type=int, default=40, help="with the confirmed timeouts")
    return parser.parse_args()


def main():
    args = arguments()
    prepare("qemu-6.12")
    folder = tempfile.mkdtemp(prefix="hb.", dir="/dev/shm")
    guests = Guests(folder, args.loops)
    print("KTAP version 1\n1..1", flush=True)
    try:
        return not tell(1, "hb reports each failure, and the others were up",
                        list(measure(guests, args)))
    except Lost as error:
        print(f"Bail out! {error}")
        return 1
    finally:
        guests.a.stop()
        guests.b.stop()
        shutil.rmtree(folder)


if __name__ == "__main__":
    sys.exit(main())
