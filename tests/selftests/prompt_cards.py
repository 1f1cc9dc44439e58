#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The message for a panic is ready 10 ms after a session has begun. Only real network cards get
# this message; tests/run puts two into the guest. promptly.py explains the method.

import contextlib
import glob
import os
import subprocess
import sys

from nodes import check, run, skip
from promptly import KERNEL, MS, PROGRAM, S, add, main, now, sleep, state

DRIVER = "/sys/bus/virtio/drivers/virtio_net"
SOON = 10 * MS


def devices():
    return sorted(map(os.path.basename, glob.glob(f"{DRIVER}/virtio*/net/*")))


def prepare():
    """The tests call their cables eth0, so the cards need other names."""
    if not os.environ.get("HB_VEHICLE"):
        skip("the test would take two network cards away from this machine")
    subprocess.run(("modprobe", "-a", "virtio_pci", "virtio_net"), check=False)
    if len(devices()) < 2:
        skip("there are no two cards")
    for number, device in enumerate(devices()):
        run("ip", "link", "set", device, "name", f"card{number}")


@contextlib.contextmanager
def card(node, number):
    device = f"card{number}"
    run("ip", "link", "set", device, "netns", node.space)
    try:
        node.ip(f"addr add 10.8.0.{number + 1}/24 dev {device}")
        node.ip(f"link set {device} up")
        yield
    finally:
        node.ip(f"link set {device} netns {os.getpid()}")


def test_ready_for_a_panic(a, b):
    """The module also looks once a second. That can save only one of three quick rounds."""
    with card(a, 0), card(b, 1):
        sleep(2 * S)    # for the carrier
        add(b, a, "10.8.0.1")
        for _ in range(3):
            sleep(PROGRAM)
            up = state(a, "up")
            add(a, b, "10.8.0.2")
            sleep(KERNEL)
            sleep(up.time() + SOON + PROGRAM - now())
            check("ready", a.do("stats-get")["gasps-ready"], 1)
            a.do("peer-del", {"name": "b"})
            check("ready without a peer", a.do("stats-get")["gasps-ready"], 0)


if __name__ == "__main__":
    sys.exit(main(globals(), prepare))
