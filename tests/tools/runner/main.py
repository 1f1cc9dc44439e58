# SPDX-License-Identifier: GPL-2.0
"""usage: tests/run [--resume] TIER|STAGE[:WORD,...][@SEED]|FILE[@SEED]...

Runs the stages of tests/stages.ini, two at a time (JOBS). The tiers are the commands of make:
check, test, test-ci, test-long, test-full and soak. build/results (RESULTS) keeps the output of
each stage. The last line counts the tests. CI runs test, and then test-ci.

The words replace the files of a stage, or mean what the table says. A seed gives the guests other
random numbers and another start. seeds:1,20 runs the tier `seeded` with each of these seeds.

FILE is the name or the path of a test file. It runs as in CI: in each stage of CI that has it, but
without the other files.

STAGE-on-5.10 runs a stage on qemu-5.10 instead of qemu-6.12. suite-5.10 does so with each such
stage of test, test-ci and test-long.

  --resume        leave out the stages that have passed with the same sources
  --record        run nothing, but write the times of their last pass into the table
  --sources       run nothing, but print their sources
  --fingerprint   run nothing, but print the hash of their sources
  --install       run nothing, but install their packages
  --stage         run one stage, and print its TAP
  --bare          the same, but without the checks of tests/tools/harness/judge
"""

import contextlib
import os
import signal
import subprocess
import sys
import time

import progress
import results
import stages as table
from results import Result, duration, file_of
from sources import Sources
from stages import Job, Stage, UsageError

# The stages that need this kernel wait for this one, so that others can use their turn.
KERNEL = "debug-kernel"


def judged(job: Job, name: str) -> list[str]:
    return ["tests/tools/harness/judge", job.stage.name, str(file_of(name, "log")), *job.command()]


class Run:
    """Jobs that run side by side. Each has its own session, so that it ends as a whole."""

    def __init__(self, stages: dict[str, Stage], jobs: list[Job]) -> None:
        self.stages, self.waiting, self.total = stages, list(jobs), len(jobs)
        self.running: dict[int, tuple[Job, Sources, float]] = {}
        self.times: dict[Job, Result] = {}

    def can_start(self, job: Job) -> bool:
        unfinished = (*self.waiting, *(each[0] for each in self.running.values()))
        return job.stage.name == KERNEL or "uml" not in job.stage.packages.split() or \
            all(each.stage.name != KERNEL for each in unfinished)

    def start(self, job: Job) -> None:
        self.waiting.remove(job)
        file_of(job, "passed").unlink(missing_ok=True)
        sources = Sources(self.stages)
        command = judged(job, str(job))
        pid = os.posix_spawn(command[0], command, os.environ, setsid=True, file_actions=[
            (os.POSIX_SPAWN_OPEN, 0, os.devnull, os.O_RDONLY, 0),
            (os.POSIX_SPAWN_OPEN, 1, file_of(job, "tap"), os.O_WRONLY | os.O_CREAT | os.O_TRUNC,
             0o666)], setsigdef=(signal.SIGPIPE, signal.SIGXFSZ))
        self.running[pid] = job, sources, time.monotonic()

    def doing(self) -> str:
        return "running " + " and ".join(f"{job} ({duration(time.monotonic() - began)})"
                                         for job, _, began in self.running.values())

    def finish_one(self) -> None:
        with progress.meanwhile(self.doing):
            pid, status, usage = os.wait4(-1, 0)
            # As the first process of a container, the runner also inherits each orphan.
            while pid not in self.running:
                pid, status, usage = os.wait4(-1, 0)
        job, sources, began = self.running.pop(pid)
        result = Result(sources.fingerprint(job), time.monotonic() - began,
                        usage.ru_utime + usage.ru_stime)
        self.times[job] = result
        if status and b"\nnot ok" not in file_of(job, "tap").read_bytes():
            with open(file_of(job, "tap"), "a", encoding="utf-8") as tap:
                tap.write(f"\nnot ok - the judge ended with {os.waitstatus_to_exitcode(status)}\n")
        # After an edit in the meantime, nobody knows which version has passed.
        if not status and sources.are_untouched(job, Sources(self.stages)):
            results.keep(job, result)
        print(f"[{len(self.times)}/{self.total}] {'FAILED' if status else 'ok':6} "
              f"{duration(result.seconds):>6}  {job}", flush=True)

    def all(self, width: int) -> None:
        try:
            while self.waiting or self.running:
                job = next(filter(self.can_start, self.waiting), None)
                if job and len(self.running) < width:
                    self.start(job)
                else:
                    self.finish_one()
        finally:
            self.end_all()

    def end_all(self) -> None:
        """A process group would not do, because `timeout` makes another one."""
        for pid in map(int, filter(str.isdecimal, os.listdir("/proc"))):
            with contextlib.suppress(ProcessLookupError, PermissionError):
                if os.getsid(pid) in self.running:
                    os.kill(pid, signal.SIGTERM)


def announce(jobs: list[Job], width: int) -> None:
    times = [seconds for job in jobs if (seconds := job.seconds()) is not None]
    text = f"{len(jobs)} stage{'s' * (len(jobs) != 1)} to run"
    if times:
        minutes = round(max(sum(times) / width, *times) / 60) or 1
        text += f": {'about' if len(times) == len(jobs) else 'more than'} {minutes} min " \
            "on two cores, or less with filled caches"
    print(f"{text}.", flush=True)


def install_packages(jobs: list[Job]) -> None:
    """All at once, so a user without root has to run one command only."""
    groups = {group for job in jobs for group in job.stage.packages.split()}
    command = ["tests/guest/deps.sh", "build", "tool", "unit", "test", "qemu", *groups]
    # After Ctrl-C, deps.sh still has to wait for dpkg. subprocess.call() would kill it.
    before = signal.signal(signal.SIGINT, lambda _number, _frame: None)
    with progress.meanwhile(lambda: "installing packages"):
        status = subprocess.call(command)
    signal.signal(signal.SIGINT, before)
    if status:
        sys.exit(1)


def choose_kernel() -> None:
    """Without a Debian mirror, HB_KERNEL lets this machine's kernel stand in for 6.12."""
    found = subprocess.run(["tests/guest/qemu/host.sh", "instead"], stdout=subprocess.PIPE,
                           text=True, check=False)
    if found.returncode:
        sys.exit(1)
    if release := found.stdout.strip():
        os.environ["HB_KERNEL"] = release
        if subprocess.call(["tests/guest/qemu/host.sh"], stdout=subprocess.DEVNULL):
            sys.exit(1)


def has_passed(job: Job, sources: Sources) -> bool:
    result = results.passed(job)
    return result is not None and result.fingerprint == sources.fingerprint(job)


def run(stages: dict[str, Stage], jobs: list[Job], resume: bool) -> int:
    width = os.environ.get("JOBS") or "2"
    if not width.isdecimal() or not int(width):
        raise UsageError(f"JOBS is a number from 1 on, not '{width}'")
    for job in jobs:
        results.lock(job)
    began = time.monotonic()
    # The longer tiers need Debian's kernels, and must not pass with another one.
    if {job.stage.vehicle() for job in jobs} - {""} == {table.USUAL_VEHICLE} and all(
            job.stage.words_in("check") or job.stage.words_in("test") for job in jobs):
        install_packages([])    # apt knows its mirror only after this
        choose_kernel()
    sources = Sources(stages)
    left = [job for job in jobs if not (resume and has_passed(job, sources))]
    if resume:
        print(f"{len(jobs) - len(left)} of {len(jobs)} stages have passed with the same sources.")
    announce(left, int(width))
    install_packages(left)
    this = Run(stages, left)
    for number in signal.SIGTERM, signal.SIGHUP, signal.SIGQUIT, signal.SIGPIPE:
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, signal.default_int_handler)
    try:
        this.all(int(width))
    except KeyboardInterrupt:
        print(f"\nStopped after {len(this.times)} of {len(left)} stages. To continue, run: "
              "tests/run --resume", *(word for word in sys.argv[1:] if word != "--resume"))
        return 130
    if this.times:
        results.print_slowest(this.times)
        print(f"{duration(time.monotonic() - began):>7} "
              f"{duration(sum(each.cpu_seconds for each in this.times.values())):>7}  all\n")
    results.print_untested(jobs)
    good, failed, skipped = results.print_failures(jobs)
    print(f"{good} passed, {failed} failed, {skipped} skipped")
    return int(failed > 0)


def print_table(stages: dict[str, Stage]) -> None:
    print(__doc__)
    before = f", after {', '.join(table.BEFORE_FULL)}"
    parts = {f"make {tier}" + before * (tier == "test-full"): table.tier(stages, tier)
             for tier in table.TIERS}
    parts["make test-full, on Linux 5.10"] = table.on_old_kernel(table.tier(stages, table.OLD_TIER))
    parts["by name, or in make bench"] = [Job(stage) for stage in stages.values()
                                          if not any(map(stage.words_in, table.TIERS))]
    for title, jobs in parts.items():
        print(title)
        for job in jobs:
            seconds = job.seconds()
            print(f"  {str(job):24} {'' if seconds is None else duration(seconds):>5}  "
                  f"{job.stage.vehicle():12}  {job.stage.about}")
    print("\ntests/stages.ini also has the files, the packages and the other names of each stage.")


def one_stage(job: Job, name: str) -> int:
    """tests/tools/mutants finds the output under the name that it has used."""
    results.lock(job)
    file_of(job, "passed").unlink(missing_ok=True)
    with subprocess.Popen(judged(job, name), stdout=subprocess.PIPE) as judge:
        subprocess.call(["tee", file_of(name, "tap")], stdin=judge.stdout)
    return judge.returncode


def main(words: list[str]) -> int:
    os.chdir(table.TOP)
    stages = table.load()
    options = [word for word in words if word.startswith("-")]
    names = [word for word in words if word not in options]
    if not names or options in (["-h"], ["--help"]):
        print_table(stages)
        return 0 if options in (["-h"], ["--help"]) else 2
    jobs = table.jobs(stages, names)
    results.FOLDER.mkdir(parents=True, exist_ok=True)
    if options in ([], ["--resume"]):
        return run(stages, jobs, bool(options))
    if options == ["--record"]:
        table.record({job: round(result.seconds) or 1 for job in jobs
                      if not job.seed and not job.only and job.stage.name in stages and
                      (result := results.passed(job))})
    elif options == ["--sources"]:
        print(*sorted(set().union(*map(Sources(stages).of, jobs))), sep="\n")
    elif options == ["--fingerprint"]:
        print(*map(Sources(stages).fingerprint, jobs), sep="\n")
    elif options == ["--install"]:
        install_packages(jobs)
    elif options == ["--stage"] and len(jobs) == 1:
        return one_stage(jobs[0], names[0])
    elif options == ["--bare"] and len(jobs) == 1:
        os.execvp("bash", jobs[0].command())
    else:
        raise UsageError(f"'{' '.join(words)}' is not understood; see tests/run --help")
    return 0


if __name__ == "__main__":
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    try:
        sys.exit(main(sys.argv[1:]))
    except UsageError as error:
        print(f"tests/run: {error}", file=sys.stderr)
        sys.exit(2)
