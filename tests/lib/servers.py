# SPDX-License-Identifier: GPL-2.0
#
# Programs, TCP servers and their clients on a node

import contextlib
import socket
import subprocess

from nodes import enter


@contextlib.contextmanager
def program(node, *words):
    process = subprocess.Popen(("ip", "netns", "exec", node.space, *words),
                               stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    yield
    process.terminate()
    process.wait()


def served(node, number, port=80):
    """A server on this node"""
    enter(f"/run/netns/{node.space}")
    server = socket.create_server((f"10.0.0.{number}", port))
    enter("/proc/1/ns/net")
    return server


def client(node):
    enter(f"/run/netns/{node.space}")
    sock = socket.socket()
    sock.settimeout(20)
    enter("/proc/1/ns/net")
    return sock
