# SPDX-License-Identifier: GPL-2.0
#
# A program in a terminal, as its user sees it

import fcntl
import os
import pty
import select
import signal
import struct
import termios
import time

import pyte

WAIT = 20               # s, for what has to happen


class Terminal:
    def __init__(self, *words, columns=80, lines=24, **env):
        self.screen = pyte.Screen(columns, lines)
        self.stream = pyte.ByteStream(self.screen)
        self.ended = False
        self.pid, self.fd = pty.fork()
        if not self.pid:
            # The program starts with the right size. pyte plays this terminal.
            os.execvpe("sh", ["sh", "-c", f'stty cols {columns} rows {lines}; exec "$@"', "sh",
                              *words], {**os.environ, "TERM": "linux", "LC_ALL": "C.UTF-8", **env})

    def press(self, keys):
        os.write(self.fd, keys.encode())

    def resize(self, columns, lines):
        self.screen.resize(lines, columns)
        fcntl.ioctl(self.fd, termios.TIOCSWINSZ, struct.pack("4H", lines, columns, 0, 0))

    def read(self, timeout):
        """Show what the program writes. Return whether there was something."""
        if not select.select([self.fd], [], [], timeout)[0]:
            return False
        try:
            self.stream.feed(os.read(self.fd, 65536))
        except OSError:         # the program has ended
            self.ended = True
            return False
        return True

    def wait_for(self, what, condition):
        """Wait until the lines on the screen are as the condition says, and return them."""
        end = time.monotonic() + WAIT
        while not condition(self.screen.display):
            # After the program's end, read() does not sleep. The clock of User-Mode Linux
            # hardly moves during such a loop, so no time limit would end it.
            assert not self.ended and time.monotonic() < end, "\n".join(
                [f"{what} does not happen:", *self.screen.display])
            self.read(1)
        return self.screen.display

    def colours(self):
        return {cell.fg for line in self.screen.buffer.values() for cell in line.values()}

    def status(self):
        """Wait for the end of the program, and return its exit code."""
        while self.read(WAIT):
            pass
        status = os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1])
        self.pid = None
        return status

    def close(self):
        if self.pid:
            os.kill(self.pid, signal.SIGKILL)
            os.waitpid(self.pid, 0)
        os.close(self.fd)
