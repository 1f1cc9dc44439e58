#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# simulate.py [--nodes N] [--operations I,J,...] [--story NODE NODE] FIRST LAST: what happens
# to a cluster by each of these seeds, for the guest uml-debug. Prints a JSON object for each
# seed: what is wrong, and a hash of all events, which shows whether two runs were the same.
# With --operations it does only these operations of the seed, counted from 0. With --story it
# also prints all that happened between two nodes in the last seed. With --bounds it does what
# bounds.py says.

import argparse
import hashlib
import json
import os
import subprocess
import sys

import bounds
import nemesis
import oracle
import story
import world


def one(cluster, plan):
    wrong = []
    try:
        world.live(cluster, plan)
        cluster.wait_until_up()
    except RuntimeError as error:
        wrong.append(str(error))
    cluster.end()
    wrong += oracle.Oracle(cluster).complaints()
    events = [event for life in cluster.history.lives for event in life.events]
    return {"seed": plan.seed, "wrong": wrong, "operations": len(plan.operations),
            "hash": hashlib.sha256(json.dumps(events).encode()).hexdigest()[:16],
            "kinds": sorted({f"{event['type']} {event['to']} {event['reason']} "
                             f"{event.get('blame', '')}".strip() for event in events if "to" in event}),
            "events": len(events), "deaths": sum(event.get("to") in oracle.GONE
                                                 for event in events)}


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--nodes", type=int, default=6)
    parser.add_argument("--operations")
    parser.add_argument("--bounds", action="store_true")
    parser.add_argument("--story", nargs=2, metavar="NODE")
    parser.add_argument("first", type=int)
    parser.add_argument("last", type=int)
    args = parser.parse_args()
    stall = os.environ["HB_KO"].replace("/kmod/hb.ko", "/tests/selftests/modules/hb_stall.ko")
    # the guest looks for leaks at its end; every 10 simulated minutes would be slow
    if os.path.exists("/sys/kernel/debug/kmemleak"):
        with open("/sys/kernel/debug/kmemleak", "w", encoding="ascii") as out:
            out.write("scan=off")
    for words in ((os.environ["HB_KO"], *os.environ.get("HB_PARAMS", "").split()), (stall,)):
        subprocess.run(("insmod", *words), check=True)
    names = [f"n{i}" for i in range(args.nodes)]
    cluster = world.World(names)
    bad = False
    for seed in range(args.first, args.last + 1):
        plan = nemesis.Plan(seed, names)
        if args.operations is not None:
            chosen = {int(word) for word in args.operations.split(",") if word}
            plan.operations = [op for i, op in enumerate(plan.operations) if i in chosen]
        result = bounds.one(cluster, seed) if args.bounds else one(cluster, plan)
        # Printing takes simulated time, and would change the seeds that follow.
        if args.story and seed == args.last:
            print(*story.lines(cluster.history, *args.story), sep="\n")
        bad |= bool(result["wrong"])
        print(json.dumps(result), flush=True)
    return bad


sys.exit(main())
