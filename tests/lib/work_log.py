# SPDX-License-Identifier: GPL-2.0
#
# A program that notes its work, and a judge of when two of them have worked at once, or none.

import collections
import os
import time

# It notes each piece of work in the file that $WORK names, and needs a while to end.
PROGRAM = """#!/bin/bash
exec 9<> <(:)
trap '' HUP
trap 'left=${left:-${LINGER:-15}}' TERM
until [[ $left ]] && ((--left < 0)); do
    read -r now _ < /proc/uptime
    echo "$now $HOSTNAME $$" >> "$WORK"
    [[ ! $PROGRAM_REPORTS ]] || ((turn++ % 20)) || systemd-notify WATCHDOG=1
    read -rt 0.1 -u 9
done
"""
Piece = collections.namedtuple("Piece", "time machine pid")


def now():
    return time.clock_gettime(time.CLOCK_BOOTTIME)


def until(condition, seconds):
    end = now() + seconds
    while not condition():
        if now() > end:
            return False
        time.sleep(0.25)
    return True


def need(what, condition, seconds=30):
    assert until(condition, seconds), f"{what} does not happen"


def install(path, text):
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
    os.chmod(path, 0o755)


class Work:
    """What the clients of a program get"""

    def __init__(self, path):
        self.path, self.pieces = path, []
        install(path, "")
        os.chmod(path, 0o666)
        self.offset = 0

    def since(self, began):
        with open(self.path, encoding="ascii") as file:
            file.seek(self.offset)
            self.pieces += [Piece(float(at), name, int(pid))
                            for at, name, pid in map(str.split, file.readlines())]
            self.offset = file.tell()
        first = len(self.pieces)
        while first and self.pieces[first - 1].time >= began:
            first -= 1
        return self.pieces[first:]

    def runs(self, began):
        """The first and the last piece of each run of the program, in the order of the starts"""
        found = {}
        for piece in self.since(began):
            found.setdefault(piece[1:], [piece, piece])[1] = piece
        return list(found.values())

    def latest(self):
        """The last piece, if exactly one program works now"""
        runs = self.runs(now() - 0.4)
        return runs[0][1] if len(runs) == 1 else None

    def overlap(self, began):
        """For how long a program has worked after the start of a later one"""
        runs = self.runs(began)
        return round(max((last.time - later.time + 0.01 for i, (_, last) in enumerate(runs)
                          for later, _ in runs[i + 1:] if last.time > later.time), default=0), 2)

    def idle(self, began):
        """The seconds in which no program has worked"""
        times = [began, *(piece.time for piece in self.since(began)), now()]
        return round(sum(b - a for a, b in zip(times, times[1:]) if b - a > 0.3), 1)
