# SPDX-License-Identifier: GPL-2.0
#
# Waits for the effect of each action of hb-act, and tells its time

import contextlib
import ctypes
import os
import select
import socket
import time

from actor import connection
from nodes import check, enter
from servers import client, served

CLOSE_WRITE = 8
NETLINK_NETFILTER, NFNLGRP_NFTABLES = 12, 7
HAPROXY = """global
    stats socket SOCKET level admin
defaults
    mode tcp
    timeout connect 1s
    timeout client 1h
    timeout server 1h
listen db
    bind 10.0.0.1:80
    server one 10.0.0.6:80
    server standby 10.0.0.9:80 backup
"""


def now():
    return time.clock_gettime_ns(time.CLOCK_MONOTONIC)


def wait_readable(file):
    poll = select.poll()
    poll.register(file, select.POLLIN)
    check("an effect", len(poll.poll(20000)), 1)
    return now()


@contextlib.contextmanager
def aborted(fleet):
    """The client of a dead server gets an error."""
    with connection(*fleet.nodes[:2]) as (near, _):
        yield lambda: wait_readable(near)


@contextlib.contextmanager
def tracked(fleet):
    libc = ctypes.CDLL(None)
    fd = libc.inotify_init1(0)
    libc.inotify_add_watch(fd, fleet.track.encode(), CLOSE_WRITE)
    yield lambda: wait_readable(fd)
    os.close(fd)


@contextlib.contextmanager
def blocked(fleet):
    """nftables announces a change of the set."""
    enter(f"/run/netns/{fleet.nodes[0].space}")
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as sock:
        enter("/proc/1/ns/net")
        sock.bind((0, 1 << NFNLGRP_NFTABLES - 1))
        yield lambda: wait_readable(sock)


@contextlib.contextmanager
def proxied(fleet, client_node=7):
    """HAProxy closes the connection of a client."""
    with served(fleet.nodes[5], 6) as server, client(fleet.nodes[client_node]) as near:
        near.connect(("10.0.0.1", 80))
        with server.accept()[0]:
            yield lambda: wait_readable(near)
