#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# release.py instructions|memory: a heartbeat, or a peer with a key and a session, costs at most a
# tenth more than with the module of the last release. release.sh starts the guest. Prints TAP.

import os
import subprocess
import sys

import cost
import many
import nodes

MODULES = {"release": os.environ["RELEASED_KO"], "present": os.environ["HB_KO"]}
MEMORY_PEERS = 100
ALLOWED = 1.1


def modules():
    """Yields the name of each module while it is loaded."""
    for name, path in MODULES.items():
        nodes.run("insmod", path)
        yield name
        nodes.until("the end of the module", 60, lambda: not subprocess.call(
            ("rmmod", "hb"), stderr=subprocess.DEVNULL))


def instructions():
    measure = cost.Cost(20)
    return {module: measure.of_pair("hb")["per_beat"] for module in modules()}


def memory():
    """Both ends of a path are in this kernel, so it has two peers for each."""
    network, each = many.Hb(MEMORY_PEERS), {}
    # The first packets make the kernel cache routes, which the first module would pay for.
    for _ in range(2):
        for module in modules():
            network.name()
            before = many.object_bytes()
            network.meet()
            each[module] = (many.object_bytes() - before) // (2 * MEMORY_PEERS)
    return each


def main(what):
    found = {"instructions": instructions, "memory": memory}[what]()
    dearer = found["present"] > ALLOWED * found["release"]
    print(f"1..1\n{'not ' * dearer}ok 1 {what}: {found['present']}, and {found['release']} "
          "in the release")
    return dearer


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
