# SPDX-License-Identifier: GPL-2.0
#
# hb-act on node a, for tests that bound its times. promptly.py explains the method.

import contextlib
import os
import tempfile

from nodes import HBCTL, run
from promptly import Program, S, now, state

ACT = os.path.join(os.path.dirname(HBCTL), "hb-act")
T = 5 * S
D = 3 * T


class Actor(Program):
    """hb-act, by default with a /run of its own. FOLDER in a line stands for a new folder."""

    def __init__(self, node, *lines, own_run=True):
        self.temporary = tempfile.TemporaryDirectory()
        self.folder = self.temporary.name
        run(HBCTL, "key", "generate", f"{self.folder}/key")
        self.write(*lines)
        mount = ("sh", "-c", 'mount -t tmpfs tmpfs /run && exec "$@"', "-") if own_run else ()
        super().__init__("ip", "netns", "exec", node.space, *mount, ACT, f"{self.folder}/hb.conf")
        while self.read(now()):
            self.seen = len(self.said)

    def __exit__(self, *_):
        super().__exit__()
        self.temporary.cleanup()

    def write(self, *lines):
        with open(f"{self.folder}/hb.conf", "w", encoding="ascii") as file:
            file.write("\n".join(("[Cluster]", "Key=FOLDER/key", "[Node a]", "Address=10.0.0.1",
                                  "[Node b]", "Address=10.0.0.2", *lines, "")
                                 ).replace("FOLDER", self.folder))

    def tracks(self, name="track"):
        with open(f"{self.folder}/{name}", encoding="ascii") as file:
            return file.read().strip()


@contextlib.contextmanager
def dead(a, b):
    """Node b dies within D. Yields the event. Afterwards add(b, a) brings it back."""
    down = state(a, "down")
    with b.silent():
        b.do("peer-del", {"all": True})
        yield down
    for node in a, b:
        node.ip("neigh flush all")
