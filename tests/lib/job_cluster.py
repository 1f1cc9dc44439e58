# SPDX-License-Identifier: GPL-2.0
#
# The job system of Documentation/workers.rst on machines with systemd, and a judge that accounts
# for each job. The judge never asks hb. It reads the results in Redis, and notes in which the
# programs say what they begin, and the test says which programs it has ended or kept away.

import collections
import contextlib
import os
import shutil
import signal
import time

import job_queue
import nodes
import run_cluster
from cgroups import read
from machines import Machine, cut_off
from nodes import Node, check, wait_for
from pages import blocks
from run_cluster import CGROUPS, until, write

nodes.WAIT = 200
FOLDER, SLOTS, GRACE = "/opt/jobs", 4, 5
FILE = blocks("workers", "List the workers")[0]
JOB, START_JOB = blocks("workers", "Run the program")
SECOND, PULSE, START_PULSE = blocks("workers", "Run two monitors")
# Fewer heartbeats make the waits cheaper. The detection time stays at its default of 1 s.
TIMING = "Interval=500ms\nMultiplier=2\n"
# The control has no hb. Each program renews a key, and the monitor looks for expired keys.
PLAIN_TIMEOUT = """
register('plain_take', function(worker, incarnation, most)
    redis.call('SET', 'alive:' .. incarnation, 1, 'EX', 60)
    return hand_out(worker, incarnation, tonumber(most))
end)
register('reap', function()
    for _, worker in ipairs(redis.call('SMEMBERS', 'workers')) do
        give_away(worker, function(owner) return redis.call('EXISTS', 'alive:' .. owner) == 0 end)
    end
end)
"""
REAPER = """[Service]
ExecStart=/usr/bin/redis-cli -e -h 10.0.0.9 -r -1 -i 1 FCALL reap 0
StandardOutput=null
Restart=always
RestartSec=1
[Install]
WantedBy=multi-user.target
"""
Note = collections.namedtuple("Note", "time word worker job")
Account = collections.namedtuple("Account", "jobs stranded finished_twice repeated needless")


def install():
    Node.load()
    run_cluster.install()
    os.makedirs(FOLDER, exist_ok=True)
    for name in "job_program.py", "redis_client.py":
        shutil.copy(f"{os.path.dirname(__file__)}/{name}", FOLDER)
    by_report, by_unit = blocks("services", "Tell one run from the next")
    write(f"{FOLDER}/incarnation-report", by_report)
    write(f"{FOLDER}/incarnation-unit", by_unit)
    write(f"{FOLDER}/report",
          blocks("services", "Let a process report")[2].replace('"worker"', '"job"'))
    write(f"{FOLDER}/notes", "")


def notes():
    with open(f"{FOLDER}/notes", encoding="ascii") as file:
        return [Note(*line.split()) for line in file]


class Server(run_cluster.Server):
    SET_UP = f"{run_cluster.Server.SET_UP}; mount -t tmpfs none /usr/local/bin"

    def __init__(self, cluster, number, name, has_bus=False):
        # As on a witness, a machine that follows no unit starts no D-Bus.
        self.cluster, self.witness, self.unit = cluster, not has_bus, "multi-user.target"
        Machine.__init__(self, number, name)
        if cluster.kind != "timeout":
            self.run(f"systemctl enable --now hb {'hb-units' * has_bus}")

    def close(self):
        """The next test cannot replace a program that is still dying."""
        super().close()
        wait_for("the end of all processes",
                 lambda: "populated 0" in read(f"{CGROUPS}/{self.cgroup}/cgroup.events"))

    def reload_module(self):
        """All machines share the module, so this one only loses all that the module knows."""
        if self.cluster.kind != "timeout":
            self.run("hbctl leave; hbctl node del; sleep 1; hbctl apply" +
                     "; systemctl restart hb-units" * (not self.witness))


class Monitor(Server):
    def __init__(self, cluster, number, name, has_partner):
        super().__init__(cluster, number, name)
        unit = REAPER if cluster.kind == "timeout" else job_queue.FOLLOWER
        if has_partner:
            unit = unit.replace(" handler ", " skip monitor skip monitor-2 handler ")
            unit = unit.replace("MONITOR=monitor", "MONITOR=%H")
            self.write("/etc/systemd/system/monitor-pulse.service", PULSE)
        job_queue.install_follower(self, unit=unit)
        self.run(job_queue.FOLLOW + START_PULSE * has_partner)

    def ready(self):
        return sorted(self.cluster.redis("HKEYS", f"ready:{self.name}"))


class Worker(Server):
    def __init__(self, cluster, number):
        super().__init__(cluster, 10 + number, f"worker-{number}", cluster.kind == "unit")
        self.job_unit = JOB.replace("/usr/local/bin/run-jobs",
                                    f"/usr/bin/python3 -S {FOLDER}/job_program.py {cluster.kind}")
        self.write("/etc/systemd/system/job.service", self.job_unit)
        self.run(START_JOB)

    def note(self, word):
        with open(f"{FOLDER}/notes", "a", encoding="ascii") as file:
            print(f"{time.monotonic():.2f}", word, self.name, "-", file=file)

    def jobs(self):
        return self.cluster.redis("HKEYS", f"jobs:{self.name}")

    def signal(self, number):
        """To the main process of the program, which is the oldest"""
        with open(f"{CGROUPS}/{self.cgroup}/app.slice/job.service/cgroup.procs",
                  encoding="ascii") as file:
            os.kill(min(map(int, file)), number)

    def kill(self):
        self.note("ended")
        self.signal(signal.SIGKILL)

    def lose_power(self):
        self.note("ended")
        self.power_off()

    def stay_away(self, seconds):
        time.sleep(min(seconds, GRACE))
        if seconds > GRACE:
            self.note("away")
            time.sleep(seconds - GRACE)

    def hang(self, seconds):
        self.signal(signal.SIGSTOP)
        self.stay_away(seconds)
        self.signal(signal.SIGCONT)

    def lose_network(self, seconds):
        with cut_off(self):
            self.stay_away(seconds)

    def await_move(self):
        """Returns after how many seconds this worker has no jobs any more."""
        began = time.monotonic()
        wait_for(f"the move of the jobs of {self.name}", lambda: not self.jobs())
        return time.monotonic() - began


class Cluster:
    """Three workers. @kind is that of job_program.py."""

    def __init__(self, stack, kind, monitors):
        self.kind, self.jobs = kind, []
        self.redis = stack.enter_context(job_queue.queue(PLAIN_TIMEOUT * (kind == "timeout")))
        self.file = (FILE.replace("[Cluster]\n", f"[Cluster]\n{TIMING}") +
                     "[Node worker-3]\nAddress=any\n" + SECOND * (monitors > 1))
        if kind == "unit":
            self.file = self.file.replace("Detect=3s", "Unit=job.service")
        self.monitors = [
            stack.enter_context(contextlib.closing(Monitor(self, number, name, monitors > 1)))
            for number, name in enumerate(("monitor", "monitor-2")[:monitors], 1)]
        self.workers = [stack.enter_context(contextlib.closing(Worker(self, number)))
                        for number in (1, 2, 3)]

    def load(self, seconds=lambda: 30):
        """Fills the slots of all workers. A job that ends meanwhile gets a successor."""
        def is_full():
            free = sum(SLOTS - len(worker.jobs()) for worker in self.workers)
            for _ in range(free - self.redis("LLEN", "queue")):
                self.submit(seconds())
            return free <= 0 or time.sleep(1)
        wait_for("work for all workers", is_full)

    def submit(self, seconds):
        self.jobs.append(f"{len(self.jobs)}/{seconds}")
        self.redis("RPUSH", "queue", self.jobs[-1])

    def account(self):
        """Waits for all jobs, and begins a new account."""
        until(lambda: time.sleep(2) or self.redis("LLEN", "results") >= 2 * len(self.jobs), 200)
        finished = collections.Counter(self.redis("LRANGE", "results", 0, -1)[::2])
        repeated, needless = repetitions(notes())
        account = Account(len(self.jobs), sum(not finished[job] for job in self.jobs),
                          sum(count > 1 for count in finished.values()), repeated, needless)
        self.jobs = []
        self.redis("DEL", "results")
        shutil.copy(f"{FOLDER}/notes", f"{FOLDER}/last-notes")
        write(f"{FOLDER}/notes", "")
        return account

    def settles(self, repeated=0):
        """Each job has one result, and this many have begun again, each for a good reason."""
        account = self.account()
        check("the jobs", account, Account(account.jobs, 0, 0, repeated, 0))

    def tell(self):
        for server in *self.monitors, *self.workers:
            print(f"# {server.name}:", *server.log().splitlines()[-40:], sep="\n#   ")
        for name in "last-notes", "notes":
            with contextlib.suppress(OSError), open(f"{FOLDER}/{name}", encoding="ascii") as file:
                print(f"# {name}:", *file.read().splitlines()[-80:], sep="\n#   ")


def repetitions(history):
    """How often a job has begun again, and how often without need: its last program had neither
    ended nor been away for longer than the grace."""
    last, excused, repeated, needless = {}, set(), 0, 0
    for note in history:
        if note.word in ("ended", "away"):
            excused |= {job for job, worker in last.items() if worker == note.worker}
        elif note.word == "begin":
            repeated += note.job in last
            needless += note.job in last and note.job not in excused
            last[note.job] = note.worker
            excused.discard(note.job)
    return repeated, needless


@contextlib.contextmanager
def job_system(kind, monitors=1):
    install()
    with contextlib.ExitStack() as stack:
        cluster = Cluster(stack, kind, monitors)
        try:
            yield cluster
        except AssertionError:
            cluster.tell()
            raise
