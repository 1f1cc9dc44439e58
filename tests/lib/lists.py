# SPDX-License-Identifier: GPL-2.0
#
# Readers of `hbctl watch`, and of other programs that print lines on a node

import contextlib
import json
import os
import signal
import subprocess
import tempfile
import time

from nodes import HBCTL, HELPERS, check, wait_for


def does(node, command):
    code, said = node.hbctl(*command.split())
    check(f"{command}: {said}", code, 0)


class Program(contextlib.ExitStack):
    """A program on a node. Its output goes to a file, so it skips no line."""

    def __init__(self, node, *command):
        super().__init__()
        self.output, self.errors = (self.enter_context(tempfile.TemporaryFile()) for _ in "12")
        self.process = self.enter_context(subprocess.Popen(
            ("nsenter", f"--net=/run/netns/{node.space}", *command), stdout=self.output,
            stderr=self.errors, start_new_session=True,
            env={**os.environ, "LD_LIBRARY_PATH": f"{HELPERS}/libhb/usr/lib",
                 "PATH": f"{os.path.dirname(HBCTL)}:{os.environ['PATH']}"}))
        self.callback(self.signal, signal.SIGKILL)

    def signal(self, number):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, number)

    def lines(self):
        return os.pread(self.output.fileno(), 1 << 26, 0).decode().split("\n")[:-1]

    def warnings(self):
        return os.pread(self.errors.fileno(), 1 << 20, 0).decode()


def brief(line):
    """As in {"b": "unknown leave alive"}"""
    return {each["node"]: f"{each['state']} {each['reason']}".removesuffix(" none") +
            " alive" * (each["alive"] and each["state"] != "up")
            for each in json.loads(line)["nodes"]}


class Watch(Program):
    def __init__(self, node, *words):
        super().__init__(node, HBCTL, "-j", "watch", *words)

    def entry(self, name):
        return next(each for each in json.loads(self.lines()[-1])["nodes"] if each["node"] == name)

    def shows(self, **wanted):
        def last():
            return [brief(line) for line in self.lines()[-1:]]
        with contextlib.suppress(AssertionError):
            wait_for("the list", lambda: last() == [wanted])
        check(f"the list ({self.warnings()})", last(), [wanted])

    @contextlib.contextmanager
    def keeps(self, *names):
        """In each new line, exactly these nodes are alive, also some seconds later."""
        seen = len(self.lines())
        yield
        time.sleep(10)
        for line in self.lines()[seen:]:
            check(line, tuple(each["node"] for each in json.loads(line)["nodes"] if each["alive"]),
                  names)
