# SPDX-License-Identifier: GPL-2.0
#
# job_program.py KIND: the program of a worker, as Documentation/workers.rst describes it. A job
# "NUMBER/SECONDS" only waits. The program notes each beginning in a file that needs no network.
#
# KIND is "report" or "unit", for which job_cluster.py has saved the lines of services.rst, or
# "timeout" for the control without hb. Files in /etc/hb give the program its habits:
#
#   stop-first   it writes "stop" before it finishes its last jobs, and not afterwards
#   children     each job has a process, which outlives SIGTERM

import _signal
import os
import sys
import time

from redis_client import Redis

FOLDER, SLOTS = "/opt/jobs", 4
KIND, WORKER = sys.argv[1], os.uname().nodename
redis, ends, page = Redis(timeout=1), {}, {"os": os}
is_stopping, asked = False, 0.0


def run_lines(name):
    with open(f"{FOLDER}/{name}", "rb") as file:
        exec(file.read(), page)


def note(word, job):
    with open(f"{FOLDER}/notes", "ab") as file:
        file.write(f"{time.monotonic():.2f} {word} {WORKER} {job}\n".encode())


def begin(job):
    seconds = int(job.split("/")[1])
    note("begin", job)
    ends[job] = time.monotonic() + seconds
    if os.path.exists("/etc/hb/children") and not os.fork():
        time.sleep(seconds)
        note("child-done", job)
        os._exit(0)


def exchange(incarnation):
    """A program with all its slots in use asks less often, which makes a history cheaper."""
    global asked
    for job in [job for job, end in ends.items() if end <= time.monotonic()]:
        if not redis("FCALL", "finish", 0, WORKER, incarnation, job, WORKER):
            note("refused", job)
        del ends[job]
    if time.monotonic() < asked + (1.5 if len(ends) < SLOTS else 4.5):
        return
    owned = redis("FCALL", "plain_take" if KIND == "timeout" else "take", 0, WORKER, incarnation,
                  0 if is_stopping else SLOTS)
    asked = time.monotonic()
    for job in set(ends) - set(owned):
        del ends[job]
    for job in sorted(set(owned) - set(ends)):
        begin(job)


def work():
    """Returns whether there is more to do."""
    if "incarnation" not in page and page.get("fd") is not None:
        run_lines("incarnation-report")
    try:
        if "incarnation" in page:
            exchange(page["incarnation"])
    except OSError:
        pass
    time.sleep(1)
    return not is_stopping or bool(ends)


def work_and_report():
    return work() and not (is_stopping and os.path.exists("/etc/hb/stop-first"))


def stop(*_):
    global is_stopping
    is_stopping = True


_signal.signal(_signal.SIGTERM, stop)
if KIND == "report":
    page["do_a_bit_of_work"] = work_and_report
    run_lines("report")
    if page["fd"] is not None:
        os.write(page["fd"], b"stop")
else:
    run_lines("incarnation-unit")
while (not is_stopping or ends) and work():
    pass
os._exit(0)
