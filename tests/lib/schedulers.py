# SPDX-License-Identifier: GPL-2.0
#
# Both ends of `hbctl workers` for the hosts of pools.py: the program of a worker, which runs jobs,
# and a scheduler, which hands them out as the command's handler tells it.

import collections
import contextlib
import json
import os
import signal

from nodes import wait_for
from pools import write

SERVICE = "[Service job]\nDetect=3s\n"
# It starts a process for each empty file in its folder, and notes the process there.
# The FIFO makes it sleep without a child. If a report fails, it registers again.
PROGRAM = """exec bash -c 'rm -rf /run/jobs; mkdir /run/jobs; cd /run/jobs; mkfifo idle
    shopt -s nullglob; exec 4<> idle 3> /dev/hb/service
    trap "echo stop >&3; exit" TERM
    while :; do
        echo job >&3 || { exec 3>&- 3> /dev/hb/service && echo job >&3; }
        for job in job-*; do [ -s $job ] || { sleep 100d 3>&- & echo $! > $job; }; done
        read -t 1 <&4
    done'"""
STATE_FILE = "/var/lib/workers"
# A loss takes a while, so that a test can interrupt it.
HANDLER = """[ $HB_STATE != lost ] || { echo $$ >> /var/lib/handlers; sleep 1; }
    echo $HB_WORKER $HB_STATE >> /var/lib/told"""


def start_program(worker):
    worker.start("job", PROGRAM)


def signal_program(worker, number):
    os.killpg(worker.programs["job"].pid, number)


def lines_of(host, name):
    """The complete lines of a file in its /var/lib"""
    with contextlib.suppress(FileNotFoundError), open(host.path(name), encoding="ascii") as file:
        return file.read().split("\n")[:-1]
    return []


class Command:
    """`hbctl workers` on a monitor"""

    def __init__(self, monitor, words, prefix=""):
        self.monitor, self.seen = monitor, len(lines_of(monitor, "workers.log"))
        self.line = f"exec {prefix} hbctl -j workers {words} 2>> /var/lib/workers.err"
        self.start()

    def start(self):
        self.monitor.start("workers", self.line)

    def stop(self, number=signal.SIGKILL):
        self.monitor.stop("workers", number)

    @property
    def pid(self):
        return self.monitor.programs["workers"].pid

    def warnings(self):
        return "\n".join(lines_of(self.monitor, "workers.err"))

    def changes(self):
        """Those that tells() has not taken yet"""
        return list(map(json.loads, lines_of(self.monitor, "workers.log")[self.seen:]))

    def stories(self):
        stories = collections.defaultdict(list)
        for each in self.changes():
            stories[each["worker"]].append(f"{each['state']} {each.get('reason', '')}".strip())
        return {name: ", ".join(story) for name, story in stories.items()}

    def tells(self, **stories):
        """Exactly these are the next changes of each worker. Returns them."""
        with contextlib.suppress(AssertionError):
            wait_for("the changes", lambda: sum(story.count(",") + 1 for story in stories.values())
                     <= len(self.changes()))
        changes = self.changes()
        assert self.stories() == stories, f"{self.stories()}, not {stories}\n{self.warnings()}"
        self.seen += len(changes)
        return changes


class Scheduler:
    """It knows only what the handler has written."""

    def __init__(self, monitor, workers):
        self.monitor, self.workers = monitor, {worker.name: worker for worker in workers}
        self.ready, self.jobs, self.queue, self.given_away = set(), {}, [], set()
        self.seen = self.moved = 0
        self.command = Command(monitor, f"service job state-file {STATE_FILE} handler '{HANDLER}'")

    def await_handler(self, cause):
        """Returns the process of the handler for a loss that this function starts."""
        before = len(lines_of(self.monitor, "handlers"))
        cause()
        wait_for("a handler", lambda: len(lines_of(self.monitor, "handlers")) > before)
        return int(lines_of(self.monitor, "handlers")[-1])

    def path(self, job):
        return f"/proc/{self.workers[self.jobs[job]].disk.pid}/root/run/jobs/{job}"

    def send(self, job, name):
        """Like a network, this does not tell whether anybody has got the job."""
        self.jobs[job] = name
        with contextlib.suppress(OSError):
            write(self.path(job), "")

    def hear(self, name, state):
        (self.ready.add if state == "ready" else self.ready.discard)(name)
        if state == "lost":
            for job in [job for job, owner in self.jobs.items() if owner == name]:
                self.jobs[job] = None
                self.queue.append(job)
                self.given_away.add(name)
                self.moved += 1

    def work(self):
        """Each ready worker gets a job, if need be a new one."""
        lines = lines_of(self.monitor, "told")
        for line in lines[self.seen:]:
            self.hear(*line.split())
        self.seen = len(lines)
        for name in sorted(self.ready - set(self.jobs.values())):
            self.send(self.queue.pop() if self.queue else f"job-{len(self.jobs)}", name)
        while self.queue and self.ready:
            load = collections.Counter(self.jobs.values())
            self.send(self.queue.pop(), min(sorted(self.ready), key=load.get))

    def runs(self, job):
        """Whether its process lives and is not stopped, where the scheduler believes it to be"""
        with contextlib.suppress(OSError, KeyError, ValueError):
            with open(self.path(job), encoding="ascii") as file:
                pid = int(file.read())
            with open(f"/proc/{pid}/stat", encoding="ascii") as file:
                return file.read().split()[2] in "RS"
        return False
