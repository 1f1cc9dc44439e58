#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
"""Records traces between two guests, which meet one trouble after the other. Run it as root.
README.md has the troubles and the format."""

import argparse
import base64
import itertools
import lzma
import os
import random
import shutil
import signal
import struct
import subprocess
import sys
import tempfile
import time
import zlib
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import NamedTuple

TOP = Path(__file__).resolve().parents[3]
sys.path.append(str(TOP / "tests/bench"))
sys.path.append(str(TOP / "tests/system/crashes"))
from guests import FIRST, Guests  # noqa: E402, see above
from machines import Guest, prepare  # noqa: E402

MODULE = TOP / "build/record/hb_record.ko"
UNIT_US = 100
LEAD_IN_S = 6


def pause(guests: list[Guest], seconds: float) -> None:
    """Their clocks run on."""
    for guest in guests:
        guest.process.send_signal(signal.SIGSTOP)
    time.sleep(seconds)
    for guest in guests:
        guest.process.send_signal(signal.SIGCONT)


def nothing(_guests: Guests) -> None:
    time.sleep(1)


def quota(guests: Guests) -> None:
    """Guest b exceeds a quota with a period of 100 ms, in a burst."""
    for _ in range(random.randint(5, 25)):
        seconds = random.uniform(0.02, 0.07)
        pause([guests.b], seconds)
        time.sleep(0.1 - seconds)
    time.sleep(random.uniform(0.5, 4))


def snapshot(guests: Guests, both: bool = False) -> None:
    time.sleep(random.uniform(4, 7))
    pause(random.sample([guests.a, guests.b], 2) if both else [guests.b],
          random.choice((0.15, 0.3, 0.6, 1)))


class Trouble(NamedTuple):
    interval_ms: int = 10
    loops: int = 0
    nice: tuple[int, int] = (FIRST, FIRST)
    act: Callable[[Guests], None] = nothing
    only_b: bool = False


TROUBLES = {
    "calm": Trouble(),
    "calm3": Trouble(interval_ms=3),
    "loaded": Trouble(loops=2, nice=(0, 0)),
    "overloaded": Trouble(loops=4, nice=(0, 0)),
    "starved": Trouble(loops=2, nice=(FIRST, 4), only_b=True),
    "quota": Trouble(act=quota, only_b=True),
    "snapshot": Trouble(act=snapshot, only_b=True),
    "host": Trouble(act=lambda guests: snapshot(guests, both=True)),
}


def lines(notes: bytes) -> Iterator[str]:
    """From the notes of hb_record.c"""
    before = told = heard_on = 0
    last_beat = None
    for at_us, cpu, late_us, sent_us, stalled_us in sorted(struct.iter_unpack("<5I", notes)):
        at = at_us // UNIT_US
        step, before = at - before, at
        if late_us:
            yield f"{'pq'[cpu]} {step} {late_us // UNIT_US}"
            continue
        # For the capped rule, a sender tells of a long stall until it tells of none.
        longest = max(told, stalled_us // UNIT_US) if stalled_us else 0
        if longest != told:
            yield f"s 0 {longest}"
        if cpu != heard_on:
            yield f"c 0 {cpu}"
        last_at, last_sent_us = last_beat or (at, sent_us)
        sent = (sent_us // UNIT_US - last_sent_us // UNIT_US) % (2 ** 32 // UNIT_US)
        yield f"h {step} {at - last_at - sent}"
        told, heard_on, last_beat = longest, cpu, (at, sent_us)


def record(guests: Guests, name: str, seconds: int, folder: Path) -> None:
    trouble = TROUBLES[name]
    guests.ask_both("record", str(MODULE), trouble.interval_ms)
    time.sleep(LEAD_IN_S)
    guests.nice(*trouble.nice)
    guests.loops = trouble.loops
    with guests.load():
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            trouble.act(guests)
    guests.nice(FIRST, FIRST)
    names = (f"peer-{name}", f"observer-{name}") if trouble.only_b else (f"{name}-a", f"{name}-b")
    head = f"t {trouble.interval_ms * 1000 // UNIT_US} {LEAD_IN_S * 10 ** 6 // UNIT_US}"
    for file, packed in zip(names, guests.ask_both("recorded"), strict=True):
        with lzma.open(folder / f"{file}.xz", "wt") as out:
            for line in itertools.chain([head], lines(zlib.decompress(base64.b64decode(packed)))):
                print(line, file=out)


def build() -> None:
    prepare("qemu-6.12")
    shutil.copytree(TOP / "tests/selftests/modules/record", MODULE.parent, dirs_exist_ok=True)
    kernel = subprocess.check_output((TOP / "tests/guest/qemu/kernel.sh", "6.12"), text=True)
    # The variables are those of tests/guest/module.sh.
    subprocess.run(("make", "-s", "CC=gcc", "CONFIG_CC_HAS_MIN_FUNCTION_ALIGNMENT=",
                    "CONFIG_DEBUG_INFO=", "CONFIG_DEBUG_INFO_BTF_MODULES=", f"HB_TOP={TOP}",
                    "-C", f"{kernel.strip()}/kdir", f"M={MODULE.parent}", "modules"), check=True)
    os.environ["HB_FILES"] = str(MODULE)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=int, default=90, help="for each trouble")
    parser.add_argument("--only", nargs="+", choices=TROUBLES, default=list(TROUBLES))
    parser.add_argument("folder", type=Path)
    args = parser.parse_args()
    build()
    args.folder.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="hb.", dir="/dev/shm") as folder:
        guests = Guests(folder, 0)
        try:
            guests.boot()
            guests.nice(FIRST, FIRST)
            for name in args.only:
                record(guests, name, args.seconds, args.folder)
        finally:
            guests.a.stop()
            guests.b.stop()


if __name__ == "__main__":
    main()
