#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Many nodes share one file. While they all watch each other, the operator adds a node,
# replaces the key, changes the timing, and removes a node. Each time the nodes get the new
# file one after the other. No node may see another one die.
#
#   node 1 ... node N: eth0 10.0.0.N, all on one bridge

import sys
import tempfile

from fleet import COUNT, INTERVAL_MS, Fleet
from nodes import check, main


def nobody_dies(fleet):
    old, new = fleet.keys
    for _ in range(COUNT - 1):
        fleet.join()
    fleet.roll_out([old])
    fleet.join()
    fleet.roll_out([old])
    for keys in ([old, new], [new, old], [new]):
        fleet.roll_out(keys)
    fleet.settings["Interval"] = f"{INTERVAL_MS // 2}ms"
    fleet.roll_out([new])
    leaver = fleet.nodes.pop(fleet.rng.randrange(COUNT))
    check("leave", leaver.hbctl("leave"), (0, ""))
    leaver.close()
    fleet.roll_out([new])
    fleet.check_lives()


def in_a_fleet(test, *_):
    with tempfile.TemporaryDirectory() as folder:
        fleet = Fleet(folder)
        try:
            test(fleet)
        finally:
            fleet.close()


tests_of_sizes = {f"nobody_dies_among_{COUNT}": nobody_dies}

if __name__ == "__main__":
    sys.exit(main(globals(), fixture=in_a_fleet))
