# SPDX-License-Identifier: GPL-2.0
#
# What a job leaves in build/results: JOB.tap, JOB.log, and JOB.passed with the fingerprint of its
# sources and its times.

from __future__ import annotations  # for Python 3.9 of RHEL 9

import dataclasses
import fcntl
import hashlib
import json
import os
import re
from pathlib import Path

from stages import TOP, Job, UsageError

FOLDER = TOP / os.environ.get("RESULTS", "build/results")
SKIPPED = re.compile(r"^# advice: (.*)\nok \d+ (.*?) ?# SKIP ?(.*)", re.M)


@dataclasses.dataclass
class Result:
    fingerprint: str
    seconds: float
    cpu_seconds: float


def file_of(job: Job | str, suffix: str) -> Path:
    name = str(job).replace("/", "_")
    if len(name) > 200:
        name = name[:180] + hashlib.sha256(name.encode()).hexdigest()[:20]
    return FOLDER / f"{name}.{suffix}"


def lock(job: Job) -> None:
    """Protects the files of this job until this process ends."""
    try:
        fcntl.flock(os.open(file_of(job, "lock"), os.O_WRONLY | os.O_CREAT, 0o666),
                    fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise UsageError(f"another tests/run has the stage {job}; wait for it, or give this run "
                         "a folder of its own with RESULTS") from None


def passed(job: Job) -> Result | None:
    try:
        file_of(job, "tap").stat()
        return Result(**json.loads(file_of(job, "passed").read_text()))
    except (OSError, ValueError, TypeError):
        return None


def keep(job: Job, result: Result) -> None:
    file_of(job, "passed").write_text(json.dumps(dataclasses.asdict(result)))


def duration(seconds: float) -> str:
    return "{}:{:02}".format(*divmod(round(seconds), 60))


def print_slowest(times: dict[Job, Result]) -> None:
    print("\nThe slowest stages, in minutes: elapsed, and CPU")
    for job in sorted(times, key=lambda job: -times[job].seconds)[:10]:
        print(f"{duration(times[job].seconds):>7} {duration(times[job].cpu_seconds):>7}  {job}")


def print_untested(jobs: list[Job]) -> None:
    """The skipped tests of each stage. The judge has put its advice before each of them."""
    for job in jobs:
        tap = file_of(job, "tap").read_text(errors="replace")
        skips: dict[str, list[str]] = {}
        for advice, test, reason in SKIPPED.findall(tap):
            skips.setdefault(advice, []).append(f"  skipped {test}: {reason}")
        if skips:
            print(f"Not fully tested by {job}: {job.stage.about}")
        for advice, tests in skips.items():
            print(*tests, f"    {advice}", sep="\n")


def print_failures(jobs: list[Job]) -> tuple[int, int, int]:
    """Each failure with the comments before it. Returns how many tests have passed, failed and
    skipped."""
    good = failed = skipped = 0
    for job in jobs:
        comments: list[str] = []
        for line in file_of(job, "tap").read_text(errors="replace").splitlines():
            if line.startswith("#"):
                comments.append(line)
                continue
            if line.startswith("not ok"):
                print("", *comments, f"FAILED {job}: {line}", sep="\n")
                failed += 1
            elif line.startswith("ok") and "# SKIP" in line:
                skipped += 1
            elif line.startswith("ok"):
                good += 1
            comments = []
    return good, failed, skipped
