# SPDX-License-Identifier: GPL-2.0
#
# Two virtual machines with a virtio cable between them, whose stalls tests/unit/traces/record.py
# records. guest_nodes.py runs in both, and the host can run busy loops next to them.

import contextlib
import json
import os
import subprocess
import sys

from loads import SPIN

sys.path.append(os.path.dirname(os.path.realpath(__file__)) + "/../system/crashes")
from machines import Guest, Lost

FIRST = -15     # the nice value of a guest that the host prefers


class Guests:
    """Both machines, with a node of hb"""

    def __init__(self, folder, loops):
        self.a, self.b = (Guest(folder, "6.12", name, other, memory="2G")
                          for name, other in ("ab", "ba"))
        self.loops = loops

    def boot(self):
        for guest in self.a, self.b:
            guest.boot()
            guest.run(f"cd /hb; exec tests/bench/guest_nodes.py {guest.name}")

    def nice(self, *values):
        for guest, value in zip((self.a, self.b), values):
            for thread in os.listdir(f"/proc/{guest.process.pid}/task"):
                with contextlib.suppress(ProcessLookupError):
                    os.setpriority(os.PRIO_PROCESS, int(thread), value)

    @staticmethod
    def send(guest, *words):
        guest.send(json.dumps(words))

    @staticmethod
    def answer(guest):
        done, said = guest.read()
        if not done:
            raise Lost(f"guest {guest.name} says: {said}")
        return json.loads(said.splitlines()[-1])

    def ask_both(self, *words):
        for guest in self.a, self.b:
            self.send(guest, *words)
        return self.answer(self.a), self.answer(self.b)

    @contextlib.contextmanager
    def load(self):
        loops = [subprocess.Popen(("setpriv", "--pdeathsig", "KILL", "bash", "-c", SPIN))
                 for _ in range(self.loops * os.cpu_count())]
        try:
            yield
        finally:
            for loop in loops:
                loop.kill()
                loop.wait()
