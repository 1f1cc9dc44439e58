#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The heartbeats of a node leave in batches, which share an interrupt. The peers here never answer,
# so the nodes ask at full rate for ten seconds. Each packet tells when it was made.

import collections
import contextlib
import itertools
import os
import socket
import sys
import time

from nodes import HEADER, FakePeer, main, skip, stalls

PORT = 7700
SO_RCVBUFFORCE = 33
# Fields of the header
SRC, DST, SENT_US = 6, 7, 18
# Packets of one batch follow each other within this time, even if one has to get new buffers.
CLOSE_US = 100
MOST = 16


@contextlib.contextmanager
def asking(b, nodes, peers, interval_us):
    """Yields a function that returns when each path sends during the next intervals."""
    def listen(intervals):
        sock.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 2 ** 22)
        for pause in 0, intervals * interval_us / 1e6:
            time.sleep(pause)
            sent = collections.defaultdict(list)
            with contextlib.suppress(BlockingIOError):
                while True:
                    fields = HEADER.unpack_from(sock.recv(512, socket.MSG_DONTWAIT))
                    sent[fields[SRC], fields[DST]].append(fields[SENT_US])
        return list(sent.values())

    b.ip("link set lo up")
    with FakePeer(b, port=PORT).sock as sock:
        for node in nodes:
            node.do("change", {"node": {"name": node.name}, "peer-new": [
                {"name": f"p{number}", "path": [{"addr4": "10.0.0.2", "port": PORT}],
                 "auth": "none", "interval-us": interval_us} for number in range(peers)]})
        try:
            yield listen
        finally:
            for node in nodes:
                node.do("peer-del", {"all": True})


def sizes_of_batches(paths, close_us=CLOSE_US):
    sizes = [1]
    times = sorted(itertools.chain(*paths))
    for one, two in zip(times, times[1:]):
        if two - one < close_us:
            sizes[-1] += 1
        else:
            sizes.append(1)
    return sorted(sizes)


def gaps(paths):
    return [two - one for times in paths for one, two in zip(times, times[1:])]


def test_heartbeats_gather(a, b):
    """The paths begin at random times. No heartbeat is late because it joins a batch."""
    interval_us = 40000
    with asking(b, [a], 48, interval_us) as listen:
        early = listen(10)
        time.sleep(7)
        paths = listen(10)
    sizes = sizes_of_batches(paths)
    assert sum(sizes) / len(sizes) >= 4, sizes
    assert max(gaps(early) + gaps(paths)) <= interval_us, "a heartbeat is late"
    assert min(gaps(paths)) >= 0.9 * interval_us, "a heartbeat is too early"


def test_a_batch_is_short(a, b):
    """A stall makes all paths due at once. Two batches meet only by chance. A batch also splits
    by chance, if it draws a time before the windows of its last heartbeats, and then it stays
    split. So each stall is only one sample."""
    sizes = []
    with stalls() as stall, asking(b, [a], 3 * MOST, 100000) as listen:
        time.sleep(0.3)
        for _ in range(15):
            stall("all", 250)
            time.sleep(0.05)
            sizes += sizes_of_batches(listen(2))
    assert sorted(sizes)[len(sizes) // 2] == MOST, sizes


def test_a_short_interval_has_smaller_batches(a, b):
    """It takes one heartbeat for each 128 us, so the fourth path wanders on its own. It is near
    the others for a third of the time, and needs a tenth of a second to get away."""
    def is_apart():
        time.sleep(0.05)
        sizes = collections.Counter(sizes_of_batches(listen(20), close_us=40))
        return {size for size, _ in sizes.most_common(2)} == {1, 3} and sizes[3] >= 15

    with asking(b, [a], 4, 3 * 128) as listen:
        time.sleep(1)
        assert any(is_apart() for _ in range(100)), "no batch of three beside a single heartbeat"


def test_nodes_fall_out_of_step(a, b):
    """A stall makes both nodes send at the same time."""
    with stalls() as stall, asking(b, [a, b], 1, 20000) as listen:
        time.sleep(0.1)
        stall("all", 100)
        time.sleep(2)
        sizes = sizes_of_batches(listen(100))
    assert len(sizes) > 100 and sizes[len(sizes) // 2] == 1, sizes


if not os.environ.get("HB_ICOUNT"):
    skip("this needs virtual time (tests/guest/run --icount)")
sys.exit(main(globals()))
