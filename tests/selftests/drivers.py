#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# hb prepares its last message only for cards that cannot hang a panic, unless gasp_all is set.
# `tests/run drivers` puts the cards on one cable, and adds an IOMMU that does not translate.
#
#   +-------------------+           +-------------------+
#   | A   node a        |           | B   node b        |
#   |     10.8.0.1 card +-----------+ card 10.8.0.2     |
#   |     of any kind   |           |      virtio       |
#   +-------------------+           +-------------------+

import contextlib
import glob
import os
import subprocess
import sys
import time

from nodes import Skip, check, load_helper, main, run, sets_up, skip, wait_for

ALL = "/sys/module/hb/parameters/gasp_all"
PCI = "/sys/bus/pci/drivers"
LOOK_S = 1              # HB_GASP_LOOK


def write(path, text):
    with open(path, "w", encoding="ascii") as file:
        file.write(text)


def devices_of(driver):
    return glob.glob(f"{PCI}/{driver}/*:*/net/*") + glob.glob(f"{PCI}/{driver}/*:*/virtio*/net/*")


def prepare():
    if not os.environ.get("HB_VEHICLE"):
        skip("the test would take network cards away from this machine")
    subprocess.run(("modprobe", "-qa", "virtio_pci", "virtio_net", "e1000e", "vmxnet3"),
                   check=False)
    if not devices_of("vmxnet3"):
        skip("there is no vmxnet3 card")
    # The tests call their cable eth0.
    for name in os.listdir("/sys/class/net"):
        if name.startswith("eth"):
            run("ip", "link", "set", name, "name", f"free-{name}")


def take(node, driver, number):
    wait_for("the card", lambda: devices_of(driver))
    device = os.path.basename(devices_of(driver)[0])
    run("ip", "link", "set", device, "netns", node.space, "name", "card")
    node.ip(f"addr add 10.8.0.{number}/24 dev card")
    node.ip("link set card up")


@sets_up
def test_plug_b(a, b):
    take(b, "virtio-pci", 2)
    for node in a, b:
        node.do("node-set", {"name": node.name})


@contextlib.contextmanager
def card(a, b, driver):
    """The nodes have a session through a card with this driver."""
    take(a, driver, 1)
    b.ip("neigh flush all")
    for node, other, number in (a, b, 2), (b, a, 1):
        node.do("peer-new", {"name": other.name, "path": [{"addr4": f"10.8.0.{number}"}],
                             "auth": "none", "interval-us": 100000, "multiplier": 255})
    wait_for("a common session", lambda: a.path("b").get("session") and
             a.path("b")["session"] == b.path("a").get("remote-session"))
    try:
        yield
    finally:
        write(ALL, "0")
        for node in a, b:
            node.do("peer-del", {"all": True})
        a.ip("link set card netns 1")
        run("ip", "link", "set", "card", "name", driver)


def is_ready(node):
    time.sleep(1.5 * LOOK_S)
    return bool(node.do("stats-get")["gasps-ready"])


def is_told(a, b):
    """Does b learn of a panic?"""
    check("a is", b.peer("a")["state"], "up")
    since = b.next_event()
    load_helper("hb_panic")
    write("/sys/module/hb_panic/parameters/tell", "1")
    run("rmmod", "hb_panic")
    time.sleep(0.5)
    return any(event.get("reason") == "panic" for event in b.events(since))


def test_a_safe_driver_tells(a, b):
    with card(a, b, "e1000e"):
        check("ready", is_ready(a), True)
        check("doctor", "no last message" in a.hbctl("doctor")[1], False)
        check("told", is_told(a, b), True)


def test_another_driver_tells_only_on_request(a, b):
    with card(a, b, "vmxnet3"):
        check("ready", is_ready(a), False)
        check("doctor", "gasp_all" in a.hbctl("doctor")[1], True)
        check("told", is_told(a, b), False)
        write(ALL, "1")
        check("ready on request", is_ready(a), True)
        check("told on request", is_told(a, b), True)
        check("ready again", is_ready(a), True)
        write(ALL, "0")
        check("ready after the request", is_ready(a), False)


def set_iommu(driver, kind):
    """The kernel changes the kind of an IOMMU group only while no driver uses it."""
    slot = os.path.realpath(glob.glob(f"{PCI}/{driver}/*:*")[0])
    if not os.stat(f"{slot}/iommu_group/type").st_mode & 0o200:
        raise Skip("this kernel cannot change the kind of an IOMMU group")
    write(f"{PCI}/{driver}/unbind", os.path.basename(slot))
    write(f"{slot}/iommu_group/type", kind)
    write(f"{PCI}/{driver}/bind", os.path.basename(slot))


def test_a_translating_iommu_is_not_safe(a, b):
    set_iommu("e1000e", "DMA")
    try:
        with card(a, b, "e1000e"):
            check("ready", is_ready(a), False)
            write(ALL, "1")
            check("ready on request", is_ready(a), True)
    finally:
        set_iommu("e1000e", "identity")


sys.exit(main(globals(), prepare))
