#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Peers learn each change of a service without the next regular heartbeat, whether a request or a
# process causes it. promptly.py explains the method.

import contextlib
import errno
import os
import sys
import tempfile

from nodes import Node, check, enter
from promptly import (COMMAND, KERNEL, MS, PROGRAM, US, S, add, at_once, cable, check_time, main,
                      meet, now, reset, service, sleep)

DETECT = 300 * MS


@contextlib.contextmanager
def told(a, b, to, **fields):
    """Node a reports the change at once, and node b one packet later."""
    here, there = service(a, to, **fields), service(b, to, **fields)
    with at_once(here):
        yield
    there.check(here.time(), KERNEL)


def register(node):
    """This process reports for the service pg."""
    enter(f"/run/netns/{node.space}")
    file = open("/dev/hb/service", "wb", buffering=0)
    enter("/proc/1/ns/net")
    try:
        os.write(file.fileno(), b"pg")      # write() would hide EAGAIN.
    except OSError:
        file.close()
        raise
    return file


@contextlib.contextmanager
def child(node, then=lambda: None):
    """A process that reports for pg. Yields a function that kills it."""
    pid = os.fork()
    if not pid:
        try:
            os.setsid()
            with register(node):
                then()
                sleep(3600 * S)
        finally:
            os._exit(1)
    try:
        sleep(COMMAND)
        yield lambda: os.kill(pid, 9)
    finally:
        os.killpg(pid, 9)
        os.waitpid(pid, 0)


def test_requests(a, b):
    meet(a, b)
    with told(a, b, "stopped"):
        a.do("service-new", {"name": "pg"})
    for to in "up", "frozen", "exited", "failed", "maintenance", "stopped":
        with told(a, b, to):
            a.do("service-set", {"name": "pg", "state": to})
    with told(a, b, "none"):
        a.do("service-del", {"name": "pg"})


def test_the_list_of_the_file(a, b):
    meet(a, b)
    with told(a, b, "stopped"):
        a.do("change", {"services": {"service": [{"name": "pg"}]}})
    with told(a, b, "none"):
        a.do("change", {"services": {}})


def test_every_peer(a, b):
    c = Node("c")
    try:
        reset(c)
        with cable(a, c):
            add(a, c, "10.1.0.2")
            add(c, a, "10.1.0.1")
            meet(a, b)
            with at_once(service(b, "up"), service(c, "up")):
                a.do("service-new", {"name": "pg", "state": "up"})
    finally:
        c.close()


def test_more_than_a_heartbeat_holds(a, b):
    """64 long names need 16 heartbeats and their answers, each 100 us after the last one. A new
    peer does not wait either."""
    names = [f"{number:063}" for number in range(64)]
    meet(a, b)
    here, there = (service(node, "stopped", service=names[-1]) for node in (a, b))
    a.do("change", {"services": {"service": [{"name": name} for name in names]}})
    there.check(here.time(), 16 * KERNEL)
    for node in a, b:
        node.do("peer-del", {"all": True})
    add(a, b)
    with at_once(service(b, "stopped", service=names[-1]), within=PROGRAM + 16 * KERNEL):
        add(b, a)


def test_a_peer_that_was_added_again(a, b):
    """Node a believes that b knows its services. It repeats them in its next heartbeat."""
    meet(a, b, interval_us=S // US)
    a.do("service-new", {"name": "pg"})
    sleep(COMMAND)
    b.do("peer-del", {"all": True})
    with at_once(service(b, "stopped"), within=S + PROGRAM):
        add(b, a, interval_us=S // US)


def test_a_process_begins_and_stops(a, b):
    meet(a, b)
    a.do("service-new", {"name": "pg"})
    with told(a, b, "up"):
        file = register(a)
    with file, told(a, b, "stopped"):
        file.write(b"stop")
    file = register(a)
    with told(a, b, "failed", service_reason="closed"):
        file.close()


def test_a_process_ends(a, b):
    """Its child keeps the file open. The module also looks once a second, counted from the
    registration, but must not need that."""
    meet(a, b)
    a.do("service-new", {"name": "pg"})
    with child(a, os.fork) as kill, told(a, b, "exited", service_reason="killed"):
        kill()


def test_a_child_shares_the_memory(a, b):
    """The child of posix_spawn() hangs before its program begins. hb needs up to a second."""
    meet(a, b)
    a.do("service-new", {"name": "pg"})
    with tempfile.TemporaryDirectory() as folder:
        os.mkfifo(f"{folder}/hang")
        hang = [(os.POSIX_SPAWN_OPEN, 0, f"{folder}/hang", os.O_RDONLY, 0)]
        with child(a, lambda: os.posix_spawn("/bin/true", ["true"], {}, file_actions=hang)) as kill:
            sleep(S)    # just after the first look
            with at_once(service(b, "exited"), within=S + PROGRAM):
                kill()


def test_a_process_freezes_and_thaws(a, b):
    meet(a, b)
    a.do("service-new", {"name": "pg", "detect-us": DETECT // US})
    up, frozen = service(a, "up"), service(b, "frozen")
    with register(a) as file:
        frozen.check(up.time(), DETECT + KERNEL, DETECT)
        with told(a, b, "up"):
            file.write(b"\n")


def test_another_detection_time(a, b):
    """It counts from the reload. Without one, a frozen process is up."""
    def reload(**attrs):
        a.do("change", {"services": {"service": [{"name": "pg", "user": 0, **attrs}]}})

    meet(a, b)
    reload(**{"detect-us": 30 * S // US})
    with register(a):
        sleep(S)
        frozen, began = service(b, "frozen"), now()
        reload(**{"detect-us": DETECT // US})
        frozen.check(began, DETECT + PROGRAM, DETECT)
        with told(a, b, "up"):
            reload()


def test_ten_starts_at_once_and_then_one_a_second(a, _b):
    def starts():
        try:
            register(a).close()
        except OSError as error:
            check("error", error.errno, errno.EAGAIN)
            return False
        return True

    a.do("service-new", {"name": "pg"})
    first = service(a, "up")
    check("starts", [starts() for _ in range(10)], 10 * [True])
    began = first.time()
    check_time("ten starts", now() - began, S - 2 * PROGRAM)
    for moment, allowed in (S - PROGRAM, False), (S, True), (2 * S - PROGRAM, False), (2 * S, True):
        sleep(began + moment - now())
        check(f"a start after {moment / S} s", starts(), allowed)


if __name__ == "__main__":
    sys.exit(main(globals()))
