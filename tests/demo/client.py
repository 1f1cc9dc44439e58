# SPDX-License-Identifier: GPL-2.0
#
# client.py: ask the floating address of the demo every 2 ms, and say when another node answers.
# client.py NAME: be the server on a node, which answers with this name.

import contextlib
import socket
import sys
import time

ADDRESS = "10.7.0.100", 7
IP_FREEBIND = 15
# Fewer questions without an answer are no gap, because a busy server can be that late.
GAP = 50


def serve(name: str) -> None:
    sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    sock.setsockopt(socket.IPPROTO_IP, IP_FREEBIND, 1)
    sock.bind(ADDRESS)
    while True:
        # The lease can end between the question and the answer.
        with contextlib.suppress(OSError):
            sock.sendto(name.encode(), sock.recvfrom(99)[1])


class Client:
    """Asks the address, and measures how long nobody answers"""

    def __init__(self, period: float) -> None:
        self.sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.sock.settimeout(period)
        self.holder = ""        # who gave the last answer
        self.answered = 0.0     # and when
        self.unanswered = 0     # questions since then
        self.news = ""          # how the last gap ended

    def ask(self) -> None:
        """Ask once, and take answers until none comes for a period."""
        self.unanswered += 1
        # Questions that wait for ARP can fill the socket, so sending times out too.
        with contextlib.suppress(socket.timeout):
            self.sock.sendto(b"?", ADDRESS)
            while True:
                self.take(self.sock.recv(99).decode())

    def take(self, name: str) -> None:
        now = time.monotonic()
        if not self.holder:
            self.news = f"{name} answers"
        elif name != self.holder or self.unanswered > GAP:
            self.news = f"{name} answers, after a gap of {1000 * (now - self.answered):.0f} ms"
        self.holder, self.answered, self.unanswered = name, now, 0


def report() -> None:
    client = Client(0.002)
    while True:
        holder = client.holder
        client.ask()
        if client.holder != holder:
            print(f"client: {client.news}", flush=True)


if __name__ == "__main__":
    if sys.argv[1:]:
        serve(sys.argv[1])
    else:
        report()
