# SPDX-License-Identifier: GPL-2.0
#
# A client for Redis that starts quickly. The debug kernel needs seconds to import Debian's client,
# and even the module socket is slow there.

import _socket

ADDRESS = "10.0.0.9"


class Redis:
    """A call raises OSError if it gets no answer. The next call then connects again."""

    def __init__(self, timeout):
        self.timeout, self.sock, self.rest = timeout, None, b""

    def __call__(self, *words):
        request = f"*{len(words)}\r\n" + "".join(f"${len(str(word))}\r\n{word}\r\n"
                                                 for word in words)
        try:
            if not self.sock:
                self.sock, self.rest = _socket.socket(), b""
                self.sock.settimeout(self.timeout)
                self.sock.connect((ADDRESS, 6379))
            self.sock.sendall(request.encode("ascii"))
            return self.answer()
        except OSError:
            self.sock.close()
            self.sock = None
            raise

    def line(self):
        while b"\r\n" not in self.rest:
            if not (more := self.sock.recv(65536)):
                raise ConnectionResetError
            self.rest += more
        line, _, self.rest = self.rest.partition(b"\r\n")
        return line.decode()

    def answer(self):
        """No text of the tests has more than one line."""
        line = self.line()
        kind, text = line[0], line[1:]
        assert kind != "-", text
        if kind == "*":
            return [self.answer() for _ in range(int(text))]
        if kind == "$":
            return None if text == "-1" else self.line()
        return int(text) if kind == ":" else text
