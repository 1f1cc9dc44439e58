# SPDX-License-Identifier: GPL-2.0
#
# For programs.py: the ns from a death until a program has reacted. Each function returns the median
# of several deaths. This process has a higher priority than hb's programs while it waits, so what
# they do after their reaction does not count.

import contextlib
import ctypes
import os
import pathlib
import re
import select
import signal
import socket
import statistics
import subprocess
import time
import typing
from collections.abc import Callable, Iterator

import dplane_messages as dplane
import nodes
from watcher import INTERVAL_S, KEY, PRIORITY, ROUTERS, Watcher, address, hbctl

DEATHS = 3
TRACK = pathlib.Path(nodes.PLACE, "track")
IN_CLOSE_WRITE = 8
DOWN_S = 4
choose: Callable[[Iterator[int]], int] = statistics.median_low


def typical(measure: Callable[[], int]) -> int:
    return choose(measure() for _ in range(DEATHS))


def printed(*words: str, **more: typing.Any) -> int:
    return int(nodes.run(*words, **more))


@contextlib.contextmanager
def running(*words: str, **variables: str) -> Iterator[tuple[int, int]]:
    """Yields the process and its output."""
    with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          env={**os.environ, **variables}) as process:
        assert process.stdout
        try:
            yield process.pid, process.stdout.fileno()
        finally:
            process.kill()


def rest(pid: int, fd: int) -> None:
    """Read until the process sleeps and says nothing."""
    said = b""
    while True:
        if select.select([fd], [], [], 0.3)[0]:
            said = os.read(fd, 65536) or said
        state = pathlib.Path(f"/proc/{pid}/stat").read_text().split()[2]
        if state == "Z":
            raise RuntimeError(f"the program has ended: {said[-500:]!r}")
        if state == "S" and not select.select([fd], [], [], 0.3)[0]:
            return


def await_reaction(cause: Callable[[], None], fd: int,
                   test: Callable[[bytes], object]) -> tuple[int, bytes]:
    """Returns CLOCK_REALTIME and the bytes of the first read that passes the test. The buffer
    exists in advance, so that no allocation delays the look at the clock."""
    room = bytearray(4096)
    with open(fd, "rb", buffering=0, closefd=False) as stream:
        read, clock = stream.readinto, time.time_ns
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(PRIORITY))
        cause()
        while True:
            size = read(room)
            known_ns = clock()
            if test(said := bytes(room[:size])):
                break
            if not size:
                raise RuntimeError("the program has ended")
        os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))
    return known_ns, said


def since_death(watcher: Watcher, known_ns: int) -> int:
    late_ns = known_ns - watcher.death_ns()
    watcher.revive()
    if late_ns <= 0:
        raise RuntimeError("the reaction has come before the death")
    return late_ns


def subscriber(watcher: Watcher, way: str) -> int:
    def once() -> int:
        rest(pid, out)
        return since_death(watcher, int(await_reaction(watcher.fall_silent, out, bool)[1]))
    with running("stopwatch", way) as (pid, out):
        return typical(once)


def line(watcher: Watcher, words: str, pattern: bytes) -> int:
    def once() -> int:
        rest(pid, out)
        known_ns, _ = await_reaction(watcher.fall_silent, out, re.compile(pattern).search)
        return since_death(watcher, known_ns)
    with running(*words.split()) as (pid, out):
        return typical(once)


def end_of_wait(watcher: Watcher) -> int:
    """Its output closes when the process has freed its memory."""
    def once() -> int:
        with running("hbctl", "wait", "down", "p1") as (pid, out):
            rest(pid, out)
            known_ns, _ = await_reaction(watcher.panic, out, lambda said: not said)
        return since_death(watcher, known_ns)
    return typical(once)


@contextlib.contextmanager
def acting(watcher: Watcher) -> Iterator[tuple[int, int]]:
    TRACK.mkdir(parents=True, exist_ok=True)
    watcher.write(cluster=f"Action=track-file {TRACK}/%n\n")
    with running("hb-act") as daemon:
        rest(*daemon)
        time.sleep(3)
        yield daemon
    watcher.write()


def is_tracked_down(_: bytes = b"") -> bool:
    return (TRACK / "p1").read_text() == "1\n"


def action(watcher: Watcher) -> int:
    """The peer panics, because after a silence hb-act waits for a heartbeat of another peer."""
    def once() -> int:
        rest(*daemon)
        with open(libc.inotify_init(), "rb") as changes:
            libc.inotify_add_watch(changes.fileno(), bytes(TRACK), IN_CLOSE_WRITE)
            known_ns, _ = await_reaction(watcher.panic, changes.fileno(), is_tracked_down)
        return since_death(watcher, known_ns)
    libc = ctypes.CDLL(None)
    with acting(watcher) as daemon:
        return typical(once)


def cpu_while_down(watcher: Watcher) -> int:
    """The ns of CPU time that hb-act takes in a second"""
    def used_ns() -> int:
        return int(pathlib.Path(f"/proc/{pid}/schedstat").read_text().split()[0])
    with acting(watcher) as (pid, out):
        watcher.panic()
        nodes.until("the action", 10, is_tracked_down)
        time.sleep(2)
        rest(pid, out)
        before_ns = used_ns()
        time.sleep(DOWN_S)
        each_ns = (used_ns() - before_ns) // DOWN_S
    watcher.revive()
    return each_ns


def cpu_of_watch(watcher: Watcher) -> int:
    """The ns of CPU time that the list takes while half of the peers die, one after the other"""
    def used_ns() -> int:
        return int(pathlib.Path(f"/proc/{process.pid}/schedstat").read_text().split()[0])
    signal.alarm(0)
    with subprocess.Popen(("hbctl", "-j", "watch"), stdout=subprocess.DEVNULL) as process:
        time.sleep(10)
        before_ns = used_ns()
        watcher.mirror.send_signal(signal.SIGUSR1)
        time.sleep(3 * INTERVAL_S + 5)
        took_ns = used_ns() - before_ns
        process.kill()
    if hbctl("peer", "show", "state", "down").count("\n") < watcher.shape.peers // 2:
        raise RuntimeError("too few peers have died")
    return took_ns


def bfdd_hear(link: socket.socket, data: bytes) -> list[int]:
    """Answers the echoes of hb-frr, and returns the states that it has told."""
    messages, _ = dplane.split(data)
    for kind, _, body in messages:
        if kind == dplane.ECHO:
            link.sendall(dplane.message(dplane.ECHOED, body))
    return [dplane.state(body) for kind, _, body in messages if kind == dplane.STATE]


def bfdd_serve(server: socket.socket, links: list[socket.socket]) -> None:
    """For three seconds"""
    for _ in range(30):
        time.sleep(0.1)
        for link in select.select([server, *links], [], [], 0)[0]:
            if link is server:
                links.append(server.accept()[0])
            elif data := link.recv(65536):
                bfdd_hear(link, data)
            else:
                links.remove(link)


def message_to_bfdd(watcher: Watcher) -> int:
    """This process plays bfdd, with one session whose timeout is shorter than that of p1."""
    def once() -> int:
        bfdd_serve(server, links)
        # States come over the last connection.
        known_ns, _ = await_reaction(watcher.fall_silent, links[-1].fileno(),
                                     lambda data: dplane.DOWN in bfdd_hear(links[-1], data))
        return since_death(watcher, known_ns)
    os.makedirs(nodes.PLACE, exist_ok=True)
    path = f"{nodes.PLACE}/bfdd"
    links: list[socket.socket] = []
    with socket.create_server(path, family=socket.AF_UNIX) as server, \
            running("hb-frr", HB_FRR_SOCKET=path):
        links.append(server.accept()[0])
        bfdd_serve(server, links)
        links[0].sendall(dplane.session(1, to=address(ROUTERS)))
        return typical(once)


@contextlib.contextmanager
def second_node() -> Iterator[None]:
    """A real peer with a service, for killed.c"""
    nodes.run("ip", "-batch", "-", input=b"""netns add victim
        link add eth1 up type veth peer name eth0 netns victim
        addr add 10.0.0.1/24 dev eth1
        """.rstrip())
    nodes.run("ip", "-n", "victim", "-batch", "-",
              input=b"addr add 10.0.0.2/24 dev eth0\nlink set eth0 up")
    hbctl("peer", "add", "victim", "10.0.0.2")
    for words in (f"node set name victim key-file {KEY}", "peer add watcher 10.0.0.1",
                  "service add app detect 60s"):
        hbctl("-n", "victim", *words.split())
    time.sleep(2)
    yield
    hbctl("peer", "del", "victim")
    nodes.run("ip", "-batch", "-", input=b"link del eth1\nnetns del victim")


def killed(way: str) -> int:
    def once() -> int:
        time.sleep(1.1)     # A service tells of only one start in a second.
        return printed("killed", way, "0", env={**os.environ, "VICTIM": "/run/netns/victim"})
    with second_node():
        return typical(once)
