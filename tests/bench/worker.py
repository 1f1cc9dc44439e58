#!/usr/bin/python3 -S
# SPDX-License-Identifier: GPL-2.0
#
# worker.py DETECTOR [BYTES]: a process that shows this detector every 10 ms that it works.
# With BYTES, it uses that much memory, and takes orders from services.py.

import ctypes
import os
import select
import socket
import sys
import time

POPULATED = 0x8022      # MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE
PR_SET_THP_DISABLE = 41
SESSION_MS, EPHEMERAL = 60, 1
libc = ctypes.CDLL(None)
sockets = []


def hb():
    fd = os.open("/dev/hb/service", os.O_WRONLY)
    os.write(fd, b"pg")
    return lambda: os.write(fd, b"\n")


def systemd():
    notify = ctypes.CDLL("libsystemd.so.0").sd_notify
    notify(0, b"READY=1")
    return lambda: notify(0, b"WATCHDOG=1")


def haproxy():
    sockets.append(socket.create_server(("10.0.0.1", 80)))


def keepalive():
    sockets.append(socket.create_connection((b"10.0.0.2", 80)))


def session(timeout_ms):
    lib = ctypes.CDLL("libzookeeper_mt.so.2")
    lib.zoo_set_debug_level(0)
    lib.zookeeper_init.restype = ctypes.c_void_p
    return lib, ctypes.c_void_p(
        lib.zookeeper_init(b"10.0.0.2:2181", None, timeout_ms, None, None, 0))


def zookeeper():
    """A thread of the library keeps the session. A cold server is too slow for the first."""
    while True:
        lib, handle = session(SESSION_MS)
        if not lib.zoo_create(handle, b"/pg", None, -1, lib.ZOO_OPEN_ACL_UNSAFE, EPHEMERAL,
                              None, 0):
            return
        lib.zookeeper_close(handle)


def allocate(size):
    assert not size or libc.mmap(None, ctypes.c_size_t(size), 3, POPULATED, -1, None) != -1


def obey(orders, report):
    order = orders.recv(32)
    if b"OOM" in order:
        libc.prctl(PR_SET_THP_DISABLE, b"small" in order, None, None, None)
        allocate(1 << 30)
    if order == b"exit":
        orders.send(b"%d" % time.monotonic_ns())
        os._exit(0)
    begin = time.monotonic_ns()
    report()
    orders.send(b"%d" % begin)
    mutex = ctypes.create_string_buffer(64)
    while order == b"deadlock":
        libc.pthread_mutex_lock(mutex)


def main(detector, size=None):
    allocate(int(size or 0))
    orders = socket.socket(socket.AF_UNIX)
    report = globals()[detector]() or (lambda: None)
    if size:
        orders.connect("/run/orders")
        sockets.append(orders)
    while True:
        ready = select.select(sockets, [], [], 0.01)[0]
        if orders in ready:
            obey(orders, report)
        elif ready:
            with ready[0].accept()[0] as check:
                libc.write(check.fileno(), b"ok", 2)    # The check may have given up.
        else:
            report()


if __name__ == "__main__":
    main(*sys.argv[1:])
