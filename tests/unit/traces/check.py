#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
"""Replays the recorded traces, and checks what the rules must keep. Prints TAP."""

import json
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
FIGURES = HERE.parents[1] / "bench/figures/replay.txt"
ALARMS, MEDIAN = 0, 1
OWN = "host", "observer-quota", "observer-snapshot", "observer-starved"
SHARED = "calm", "calm3", "loaded", "overloaded"
Rows = dict[str, dict[str, Any]]


def replay(*options: str) -> Rows:
    said = subprocess.check_output((HERE / "run", "-j", *options, HERE / "recorded"), text=True)
    return {row["kind"]: row for row in map(json.loads, said.splitlines())}


def alarms(rows: Rows, rule: str, kinds: Iterable[str]) -> int:
    return sum(rows[kind][rule][ALARMS] for kind in kinds)


def ratio(rows: Rows, kind: str, rule: str) -> float:
    return float(rows[kind]["hb"][MEDIAN] / rows[kind][rule][MEDIAN])


def main() -> int:
    rows, lossy = replay(), replay("-l")
    usual, usual_lossy = replay("-k", "10"), replay("-k", "10", "-l")
    starved = "peer-quota", "peer-starved"
    published = FIGURES.read_text(encoding="utf-8").splitlines()
    checks = {
        "a pause of the observer convicts nobody": not alarms(rows, "hb", OWN),
        "no more false alarms than capped":
            alarms(rows, "hb", rows) <= alarms(rows, "capped", rows),
        "at most two more on a shared host":
            alarms(rows, "hb", SHARED) <= alarms(rows, "capped", SHARED) + 2,
        "half as many with a starved or throttled peer":
            2 * alarms(rows, "hb", starved) <= alarms(rows, "capped", starved),
        "no more if stalls lose heartbeats":
            all(row["hb"][ALARMS] <= row["capped"][ALARMS] for row in lossy.values()),
        "a tenth faster than capped under load":
            max(ratio(rows, "loaded", "capped"), ratio(rows, "overloaded", "capped")) <= 0.9,
        "faster than a plain timeout under overload": ratio(rows, "overloaded", "plain") < 1,
        "at most 15 % slower than one under load": ratio(rows, "loaded", "plain") <= 1.15,
        "near a plain timeout on a calm host":
            max(ratio(rows, "calm", "plain"), ratio(rows, "calm3", "plain")) <= 1.25,
        "a pause of the observer convicts no member":
            not alarms(rows, "member", OWN) and not alarms(usual, "member", OWN),
        "members have no more false alarms than capped by default, also with losses":
            all(row["member"][ALARMS] <= row["capped"][ALARMS]
                for row in (*usual.values(), *usual_lossy.values())),
        "members are a third faster than capped under load":
            all(3 * usual[kind]["member"][MEDIAN] <= 2 * usual[kind]["capped"][MEDIAN]
                for kind in ("loaded", "overloaded")),
        "the manual has these figures; else run tests/bench/run replay":
            list(rows.values()) == [json.loads(line) for line in published if line[:1] == "{"],
    }
    print(f"KTAP version 1\n1..{len(checks)}")
    for number, (name, holds) in enumerate(checks.items(), 1):
        print("ok" if holds else "not ok", number, name)
    return not all(checks.values())


if __name__ == "__main__":
    sys.exit(main())
