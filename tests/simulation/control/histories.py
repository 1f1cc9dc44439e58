#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# hb and Debian's keepalived go through the same histories, side by side and with the same timeout.
# keepalived is the control: its client shows what hb's client may expect.
#
#   sites.py      the machines, the networks and their faults
#   programs.py   how hb and keepalived are set up and operated
#   client.py     the client
#   cloud.py      the provider that routes an address on the loopback device
#   steps.py      draws a history, and plays it
#   judge.py      compares the clients, and knows the exceptions
#
# HISTORIES is the number of histories, and FROM the number of the first one. With PAIRS, hb
# has no witness, and the heartbeats get lost too. Each history prints its figures as JSON, with
# hb's first in each pair. A failed one also prints its steps and events.

import contextlib
import dataclasses
import itertools
import json
import os
import random
import sys

import programs
from judge import Judge
from nodes import check, main
from sites import Setup
from steps import History

FIRST, HISTORIES = int(os.environ.get("FROM", 0)), int(os.environ.get("HISTORIES", 7))


def way(seen):
    """Who has answered the client, and for how many rounds"""
    return " ".join(f"{f'n{number}' if number else 'nobody'}*{len(list(rounds))}" for number, rounds
                    in itertools.groupby(number for _, number in seen.rounds))


def explain(steps, verdicts, hb):
    for step, verdict in zip(steps, verdicts):
        print(f"#   {step.began:.1f} {step}, n{step.machine} for hb: {way(step.seen[0])}; "
              f"keepalived: {way(step.seen[1])}; lost {verdict['lost']}",
              *verdict["exceptions"], *(f"WRONG: {each!r}" for each in verdict["wrong"]), sep="; ")
    for machine in [each for each in hb.running()
                    if not isinstance(each, programs.WitnessMachine)][-1:]:
        for line in machine.node.hbctl("events")[1].splitlines()[-30:]:
            print(f"#     {machine.name}: {line}")


def passes(number):
    draw = Setup.draw_pair if os.environ.get("PAIRS") else Setup.draw
    setup = draw(random.Random(f"sites {number}"))
    if number % 4 == 1:
        setup = dataclasses.replace(setup, service="check")
    if number % 4 == 2:
        setup = setup.in_situation(number // 4)
    with contextlib.closing(programs.Hb(setup)) as hb, \
            contextlib.closing(programs.Keepalived(setup)) as control:
        steps = History(number, setup, (hb, control)).play()
        verdicts = list(map(Judge(setup, hb.timeline, steps).judge, steps))
        print("#", json.dumps({
            "what": "history", "number": number, **dataclasses.asdict(setup),
            "steps": [{"step": str(step), **{key: value for key, value in verdict.items()
                                             if value and value != [0, 0]}}
                      for step, verdict in zip(steps, verdicts)]}), flush=True)
        if failed := any(verdict["wrong"] for verdict in verdicts):
            explain(steps, verdicts, hb)
    return not failed


def test_histories(*_):
    check("failed histories", [number for number in range(FIRST, FIRST + HISTORIES)
                               if not passes(number)], [])


sys.exit(main(globals(), programs.prepare))
