# SPDX-License-Identifier: GPL-2.0
#
# What a node reports, from its start to its end.

import json
import subprocess
import threading
import time

import client
from history import now_ns


class Monitor(threading.Thread):
    """`hbctl monitor` of one node. Keeps each event with the time when it was read."""

    def __init__(self, space):
        super().__init__()
        self.told = []
        with space.entered():
            self.process = subprocess.Popen(("hbctl", "-j", "monitor"), stdout=subprocess.PIPE)
        while b'"sync"' not in self.process.stdout.readline():
            pass
        self.start()

    def run(self):
        for line in self.process.stdout:
            self.told.append((now_ns(), line))

    def end(self):
        time.sleep(0.001)
        self.process.kill()
        self.process.wait()
        self.join()
        self.told = [(when, json.loads(line)) for when, line in self.told]


class Life:
    """One life of a node, and what the node reported in it."""

    def __init__(self, node, space, watched):
        self.node, self.begin_ns, self.end_ns = node, now_ns(), None
        self.client = client.Client(space)
        self.states, self.changes = {}, []      # of its services
        self.since, self.stats_before = self.client.next_event(), self.client.do("stats-get")
        self.monitor = Monitor(space) if watched else None

    def end(self):
        """Read all that the node says of itself, again if an event comes meanwhile."""
        self.events = None
        while self.events is None or self.client.next_event() != self.since + len(self.events):
            self.end_ns = now_ns()
            self.events = self.client.events(self.since)
            self.peers = self.client.dump("peer-get")
            self.services = self.client.dump("service-get")
            self.stats = self.client.do("stats-get")
        self.client.close()
        if self.monitor:
            self.monitor.end()
