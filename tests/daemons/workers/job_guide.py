#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# What Documentation/workers.rst and services.rst promise beyond the random histories: the
# scheduler's rules, the lines that report, the job's unit, the whole program, a drain, and two
# monitors.

import contextlib
import json
import subprocess
import sys
import time

import job_cluster
import job_queue
from cgroups import read
from job_cluster import SLOTS, job_system, notes
from machines import cut_off
from nodes import Node, check, wait_for
from pages import blocks
from pools import main
from run_cluster import CGROUPS

DRAIN, END_DRAIN = blocks("workers", "Drain a worker")
PROGRAM, DO_JOB, TRY = blocks("workers", "A whole program for a worker")
ERROR = "cannot report to hb"


def test_the_rules_of_the_scheduler():
    job_cluster.install()
    with job_queue.queue() as redis:
        def call(name, *words):
            return redis("FCALL", name, 0, *words)
        redis("RPUSH", "queue", "a", "b")
        check("before ready", call("take", "w", "old", 1), [])
        call("ready", "m", "w", "old")
        check("another incarnation", call("take", "w", "new", 1), [])
        for attempt in "first", "repeated":
            check(f"the {attempt} call", call("take", "w", "old", 1), ["a"])
        call("paused", "m", "w", "old")
        check("while paused", call("take", "w", "old", 2), ["a"])
        call("ready", "m", "w", "new")
        check("after a restart", call("take", "w", "new", 1), ["a"])
        call("lost", "m", "w", "old")
        check("after a late loss", call("take", "w", "new", 2), ["a", "b"])
        check("results that count", [call("finish", "w", owner, "a", owner)
                                     for owner in ("old", "new", "new")], [0, 1, 0])
        check("the results", redis("LRANGE", "results", 0, -1), ["a", "new"])
        call("lost", "m", "w", "")
        check("after a loss without a number",
              (call("take", "w", "new", 1), redis("LRANGE", "queue", 0, -1)), ([], ["b"]))


def test_the_monitors_of_the_scheduler():
    job_cluster.install()
    with job_queue.queue() as redis:
        def call(name, *words):
            return redis("FCALL", name, 0, *words)
        redis("RPUSH", "queue", "a")
        call("ready", "single", "w", "1")
        check("idle before its pause", call("idle", "w"), 0)
        check("its jobs", call("take", "w", "1", 1), ["a"])
        call("ready", "one-of-two", "w", "1")
        call("pulse", "one-of-two")
        call("paused", "one-of-two", "w", "1")
        check("idle with a job", call("idle", "w"), 0)
        check("jobs that a loss frees", call("lost", "one-of-two", "w", "1"), 1)
        check("idle without", call("idle", "w"), 1)
        call("ready", "one-of-two", "w", "2")
        time.sleep(20)
        check("after the last pulse", call("take", "w", "2", 1), ["a"])


def test_the_shell_lines():
    with contextlib.closing(Node("shell")) as node:
        run_the_shell_lines(node)


def run_the_shell_lines(node):
    """They register late and again, and a second process shows its error once."""
    def start(shell):
        return stack.enter_context(subprocess.Popen(
            ("ip", "netns", "exec", node.space, shell, "-c", script), text=True, bufsize=1,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT))

    def errors(process, rounds=3):
        process.stdin.write("\n" * (rounds - 1))
        lines = []
        while lines.count("works\n") < rounds:
            lines.append(process.stdout.readline())
            assert lines[-1], lines
        return [line.partition(":")[0] for line in lines if line != "works\n"]

    def goes_on(process):
        process.stdin.write("\n")
        return errors(process)

    script = ("do_a_bit_of_work() { echo works; read -r _; }\n" +
              blocks("services", "Let a process report")[1])
    node.do("node-set", {"name": node.name})
    for shell in "sh", "bash":
        with contextlib.ExitStack() as stack:
            first = start(shell)
            check("without the service", errors(first), [ERROR])
            for _ in range(2):
                node.do("change", {"services": {}})
                node.do("change", {"services": {"service": [{"name": "worker", "user": 0}]}})
                check("with a new service", goes_on(first), [])
                check("its state", node.ynl.dump("service-get", {})[0]["state"], "up")
            check("a second process", errors(start(shell)), [ERROR])
        node.do("change", {"services": {}})


def a_start_before_hb(cluster, worker):
    worker.run("systemctl disable hb")
    worker.shut_down()
    worker.boot()
    time.sleep(10)
    check("errors", worker.log().count(ERROR), 1)
    worker.run("systemctl enable --now hb")
    cluster.load(lambda: 10)
    cluster.settles()


def a_second_process(cluster, worker):
    """It says why it gets no jobs, and takes over when the first process has ended."""
    worker.write("/etc/systemd/system/job-2.service", worker.job_unit)
    worker.run("systemctl start job-2")
    cluster.load(lambda: 10)
    time.sleep(5)
    check("errors", worker.log().count(f"{ERROR}: [Errno 16]"), 1)
    worker.run("systemctl stop job")
    cluster.load(lambda: 10)
    worker.run("systemctl stop job-2; systemctl start job")
    cluster.settles()


def a_forgotten_after(cluster, worker):
    worker.write("/etc/systemd/system/job.service",
                 worker.job_unit.replace("After=hb.service hb-units.service", ""))
    worker.run("systemctl daemon-reload")
    cluster.load()
    worker.shut_down()
    cluster.settles()
    worker.write("/etc/systemd/system/job.service", worker.job_unit)
    worker.boot()


def children_end_with_their_program(cluster, worker):
    worker.habit("children")
    cluster.load(lambda: 15)
    worker.habit("children", None)
    worker.kill()
    time.sleep(20)
    check("children that went on", [note for note in notes() if note.word == "child-done"], [])
    cluster.settles(repeated=SLOTS)


def a_drain(cluster, worker):
    cluster.load(lambda: 15)
    for _ in range(3 * SLOTS):
        cluster.submit(5)
    worker.run(DRAIN)
    view = json.loads(cluster.monitors[0].run("exec hbctl -j workers show"))
    check("the view", [(each["state"], each["service_incarnation"]) for each in view
                       if each["worker"] == worker.name],
          [("paused", cluster.redis("HGET", "kept:monitor", worker.name))])
    check("its jobs", sum(note.worker == worker.name for note in notes()), SLOTS)
    check("its results", cluster.redis("LRANGE", "results", 0, -1).count(worker.name), SLOTS)
    cluster.settles()
    worker.run(END_DRAIN)


def a_crash_in_a_drain(cluster, worker):
    cluster.load(lambda: 15)
    worker.run(DRAIN.splitlines()[0])
    worker.kill()
    cluster.settles(repeated=SLOTS)
    assert worker.name not in cluster.monitors[0].ready(), "the crash has ended the drain"
    worker.run(END_DRAIN)
    cluster.load(lambda: 10)
    cluster.settles()


def play(kind, *situations, monitors=1):
    """The situations share the machines, because boots are slow."""
    with job_system(kind, monitors) as cluster:
        for situation in situations:
            print("#", situation.__name__.replace("_", " "), flush=True)
            situation(cluster, cluster.workers[0])


def test_a_program_that_reports():
    play("report", a_start_before_hb, a_second_process, a_forgotten_after,
         children_end_with_their_program, a_drain, a_crash_in_a_drain)


def test_a_unit():
    play("unit", a_forgotten_after, a_drain, a_crash_in_a_drain)


def results(cluster, count):
    wait_for("the results", lambda: cluster.redis("LLEN", "results") >= 2 * count)
    found = cluster.redis("LRANGE", "results", 0, -1)
    cluster.redis("DEL", "results")
    return sorted(zip(found[::2], found[1::2]))


def runs(worker, job):
    """Whether the job has a process on this worker"""
    for pid in read(f"{CGROUPS}/{worker.cgroup}/app.slice/job.service/cgroup.procs").split():
        with contextlib.suppress(OSError):
            if read(f"/proc/{pid}/cmdline") == f"sleep\0{job}\0":
                return True
    return False


def begins(cluster, job):
    """Returns the worker that has the job."""
    wait_for(f"the job {job}", lambda: any(job in worker.jobs() and runs(worker, job)
                                           for worker in cluster.workers))
    return next(worker for worker in cluster.workers if job in worker.jobs())


def the_first_jobs(cluster, _worker):
    for worker in cluster.workers:
        for name, text in ("run-jobs", PROGRAM), ("do-job", DO_JOB):
            worker.run(f"cat > /usr/local/bin/{name} << 'END'\n{text}END\n"
                       f"chmod +x /usr/local/bin/{name}")
        worker.write("/etc/systemd/system/job.service", job_cluster.JOB)
        worker.run("systemctl daemon-reload; systemctl restart job")
    check("what the page's commands print", cluster.monitors[0].run(TRY).split(),
          ["2", "2", "0", "3", "0"])
    results(cluster, 2)
    cluster.redis("RPUSH", "queue", "no number")
    check("a job that fails", results(cluster, 1), [("no number", "1")])


def a_stop_lets_the_job_end(cluster, _worker):
    cluster.redis("RPUSH", "queue", "10")
    worker = begins(cluster, "10")
    worker.run("systemctl stop job")
    check("the results at the end", cluster.redis("LRANGE", "results", 0, -1), ["10", "0"])
    results(cluster, 1)
    worker.run("systemctl start job")


def a_job_outlasts_the_loss_of_hb(cluster, _worker):
    cluster.redis("RPUSH", "queue", "15")
    worker = begins(cluster, "15")
    worker.reload_module()
    time.sleep(10)
    assert runs(worker, "15"), "the job has moved"
    check("the result", results(cluster, 1), [("15", "0")])


def a_cut_off_worker_abandons_its_job(cluster, _worker):
    """The job would never end by itself, and it goes to another worker."""
    cluster.redis("RPUSH", "queue", "infinity")
    worker = begins(cluster, "infinity")
    with cut_off(worker):
        wait_for("the loss", lambda: not worker.jobs())
        assert begins(cluster, "infinity") is not worker
    wait_for("the end of its process", lambda: not runs(worker, "infinity"))
    check("restarts", worker.run("systemctl show --value -p NRestarts job").strip(), "0")
    check("services that were frozen", cluster.monitors[0].run("hbctl events").count("frozen"), 0)


def test_the_whole_program():
    play("report", the_first_jobs, a_stop_lets_the_job_end,
         a_job_outlasts_the_loss_of_hb, a_cut_off_worker_abandons_its_job)


def the_second_misses_a_worker(cluster, worker):
    second = cluster.monitors[1]
    cluster.load(lambda: 40)
    second.run("nft 'table ip t { chain c { type filter hook input priority 0; "
               f"ip saddr {worker.address} drop; }}; }}'")
    wait_for("the loss", lambda: not cluster.redis("HEXISTS", f"kept:{second.name}", worker.name))
    time.sleep(10)
    second.run("nft delete table ip t")
    cluster.settles()


def the_second_boots_after_a_deploy(cluster, worker):
    second = cluster.monitors[1]
    second.shut_down()
    worker.run("systemctl restart job")
    cluster.load(lambda: 40)
    second.boot()
    cluster.settles()
    check("the workers of the second", len(second.ready()), len(cluster.workers))


def hb_is_stopped_on_the_second(cluster, worker):
    """The pool works on, and the second does not keep the jobs of a dead worker."""
    cluster.monitors[1].run("systemctl stop hb")
    wait_for("the pause", lambda: not cluster.monitors[1].ready())
    cluster.load(lambda: 15)
    worker.lose_power()
    cluster.settles(repeated=SLOTS)
    worker.boot()
    cluster.monitors[1].run("systemctl start hb")


def the_first_dies_with_a_worker(cluster, worker):
    cluster.load(lambda: 15)
    cluster.monitors[0].power_off()
    worker.lose_power()
    cluster.settles(repeated=SLOTS)


def test_two_monitors():
    play("report", the_second_misses_a_worker, the_second_boots_after_a_deploy,
         hb_is_stopped_on_the_second, the_first_dies_with_a_worker, monitors=2)


if __name__ == "__main__":
    sys.exit(main(globals()))
