#!/usr/bin/python3 -S
# SPDX-License-Identifier: GPL-2.0
#
# worker.py BYTES: a process that uses that much memory, and reports to hb every 10 ms that it works.
# It takes orders from services.py.

import ctypes
import os
import select
import socket
import sys
import time

POPULATED = 0x8022      # MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE
PR_SET_THP_DISABLE = 41
libc = ctypes.CDLL(None)


def allocate(size):
    assert not size or libc.mmap(None, ctypes.c_size_t(size), 3, POPULATED, -1, None) != -1


def obey(orders, fd):
    order = orders.recv(32)
    if b"OOM" in order:
        libc.prctl(PR_SET_THP_DISABLE, b"small" in order, None, None, None)
        allocate(1 << 30)
    if order == b"exit":
        orders.send(b"%d" % time.monotonic_ns())
        os._exit(0)
    begin = time.monotonic_ns()
    os.write(fd, b"\n")
    orders.send(b"%d" % begin)
    mutex = ctypes.create_string_buffer(64)
    while order == b"deadlock":
        libc.pthread_mutex_lock(mutex)


def main(size):
    allocate(int(size))
    orders = socket.socket(socket.AF_UNIX)
    fd = os.open("/dev/hb/service", os.O_WRONLY)
    os.write(fd, b"pg")
    orders.connect("/run/orders")
    while True:
        if select.select([orders], [], [], 0.01)[0]:
            obey(orders, fd)
        else:
            os.write(fd, b"\n")


if __name__ == "__main__":
    main(*sys.argv[1:])
