# SPDX-License-Identifier: GPL-2.0
#
# Runs several detectors side by side, each with its own pair of nodes. Reads what they
# print, and notes when each node says that the other one is up or down.
#
# This process has a higher real-time priority than any load. It reads every line at once.

import os
import selectors
import time
import typing

import detectors
import nodes

PRIORITY = 70
CALM_S = 2


def load_hb():
    if not os.path.isdir("/sys/module/hb"):
        nodes.run("insmod", os.environ["HB_KO"])


class Report(typing.NamedTuple):
    """One node says that the other one has died."""
    ns: int             # CLOCK_REALTIME when the line was read
    name: str           # of the detector
    node: nodes.Node    # that reports
    verdict_ns: int     # when the detector decided, if it says so


class Cluster:
    """All pairs."""

    def __init__(self, names, interval_ms=10, realtime=False):
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(PRIORITY))
        load_hb()
        self.detectors, self.up = {}, set()
        self.slow = set()       # rivals that did not come up in time
        self.selector = selectors.DefaultSelector()
        try:
            for number, name in enumerate(names, 40):
                self.add(detectors.ALL[name](number, interval_ms, realtime))
            self.settle()
        except BaseException:
            self.close()
            raise

    def add(self, detector):
        self.detectors[detector.name] = detector
        for node in detector.pair:
            for log in node.logs:
                os.set_blocking(log, False)
                self.selector.register(log, selectors.EVENT_READ, [detector, node, b""])

    def read(self, seconds):
        """Reports of deaths. Waits for the first one for so long at most."""
        end, deaths = time.monotonic() + seconds, []
        while not deaths and (left := end - time.monotonic()) > 0:
            for key, _ in self.selector.select(left):
                now = time.time_ns()
                for line in self.lines(key):
                    deaths += self.judge(*key.data[:2], line, now)
        return deaths

    def lines(self, key):
        """Complete lines. The rest of a line waits for the next call."""
        data = os.read(key.fd, 1 << 16)
        if not data:
            self.selector.unregister(key.fd)
        *whole, key.data[2] = (key.data[2] + data).split(b"\n")
        return [line.decode(errors="replace") for line in whole]

    def judge(self, detector, node, line, now):
        said = detector.says(node, line)
        if said == "up":
            self.up.add(node.name)
        elif said == "down" and node.name in self.up:
            self.up.remove(node.name)
            if node in detector.watchers():
                yield Report(now, detector.name, node, detector.stamp(line))

    def is_up(self, name):
        return all(node.name in self.up for node in self.detectors[name].watchers())

    def settle(self):
        """Wait until all detectors have been up for 2 s. A rival that needs too long is
        never waited for again. hb must come up."""
        waited = set(self.detectors) - self.slow
        calm = time.monotonic()
        end = calm + max([self.detectors[name].ready_s for name in waited], default=0)
        while time.monotonic() < calm + CALM_S:
            missing = {name for name in waited if not self.is_up(name)}
            if time.monotonic() > end:
                self.slow |= missing
                break
            self.read(0.1)
            if missing:
                calm = time.monotonic()
        late = {name for name in self.slow if name.startswith("hb")}
        if late:
            raise RuntimeError(f"{late.pop()} does not come up")

    def close(self):
        for detector in self.detectors.values():
            detector.close()
