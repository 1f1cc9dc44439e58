# SPDX-License-Identifier: GPL-2.0
#
# Reads tests/stages.ini, and turns the words of a command line into jobs.

from __future__ import annotations  # for Python 3.9 of RHEL 9

import configparser
import dataclasses
import os
import re
import shlex
from collections.abc import Iterator
from pathlib import Path

import marks

TOP = Path(__file__).resolve().parents[3]
# The user's folder. main() leaves it.
START = Path.cwd()
TABLE = TOP / "tests/stages.ini"
CI = ["test", "test-ci"]
BEFORE_FULL = [*CI, "test-long"]
TIERS = ("check", *BEFORE_FULL, "test-full", "soak")
# seeds:FIRST,LAST runs the stages of this tier with each of these seeds.
SEEDED = "seeded"
# test-full also runs the jobs of this tier, each as STAGE-on-5.10.
OLD_TIER = "on-5.10"
# This suite has the jobs of BEFORE_FULL again, each as STAGE-on-5.10.
OLD_SUITE, ON_OLD = "suite-5.10", "-on-5.10"
USUAL_VEHICLE, OLD_VEHICLE = "qemu-6.12", "qemu-5.10"


class UsageError(Exception):
    """The table or the command line is wrong."""


@dataclasses.dataclass(frozen=True)
class Stage:
    """A section of the table, whose first lines explain the keys"""

    name: str
    about: str
    tiers: str = ""
    why: str = ""
    guest: str = ""
    files: str = ""
    marked: str = ""
    finds: str = ""
    run: str = 'selftests "$@"'
    words: str = ""
    superset: str = ""
    packages: str = ""
    reads: str = ""
    ignores: str = ""
    alias: str = ""
    seconds: str = ""

    def words_in(self, tier: str) -> list[str]:
        """For each time that this tier runs the stage, what follows the colon"""
        return [words for name, _, words in (each.partition(":") for each in self.tiers.split())
                if name == tier]

    def vehicle(self) -> str:
        last = self.guest.rpartition(" ")[2]
        return last if last.startswith(("qemu", "uml")) else ""

    def on_old_kernel(self) -> Stage:
        if self.vehicle() != USUAL_VEHICLE:
            raise UsageError(f"{self.name} cannot move to {OLD_VEHICLE}, because its guest is not "
                             f"{USUAL_VEHICLE}")
        return dataclasses.replace(self, name=self.name + ON_OLD, run=f"need_debian_11\n{self.run}",
                                   guest=self.guest.replace(USUAL_VEHICLE, OLD_VEHICLE))


@dataclasses.dataclass(frozen=True)
class Job:
    """STAGE[:WORD,...][@SEED], perhaps with only one of its files"""

    stage: Stage
    words: str = ""
    seed: str = ""
    only: str = ""

    def __str__(self) -> str:
        return self.stage.name + f":{self.words}" * bool(self.words) + \
            f"@{self.seed}" * bool(self.seed) + f"+{Path(self.only).name}" * bool(self.only)

    def arguments(self) -> list[str]:
        return [word for word in re.split("[:,]", self.words) if word]

    def files(self) -> list[str]:
        return (not self.stage.words and self.arguments()) or self.stage.files.split()

    def has_other_files(self) -> bool:
        """The table then does not say what the job reads."""
        return not set(self.files()) <= set(self.stage.files.split())

    def seconds(self) -> int | None:
        """The table has one time for the stage, or one for each of its jobs: WORDS=SECONDS."""
        times = dict(each.rpartition("=")[::2] for each in self.stage.seconds.split())
        return int(times[self.words]) if self.words in times and not self.only else None

    def command(self) -> list[str]:
        variables = {"guest": self.stage.guest, "files": self.stage.files,
                     "marked": self.stage.marked, "seed": self.seed, "only": self.only}
        if not self.has_other_files():
            variables["pages"] = self.stage.reads
        lines = [f"{name}={shlex.quote(value)}" for name, value in variables.items()]
        lines += [". tests/tools/runner/guests.sh", self.stage.run]
        return ["bash", "-euc", "\n".join(lines), self.stage.name, *self.arguments()]


def path_of(file: str) -> str | None:
    """Where tests/selftests/run.sh finds a test file"""
    for path in (TOP / "tests/selftests" / file, *TOP.glob(f"tests/daemons/*/{file}"),
                 *TOP.glob(f"tests/integrations/*/{file}")):
        if path.is_file():
            return os.path.relpath(path, TOP)
    return None


def without_exceptions(stage: str, words: list[str]) -> str:
    """-FILE takes a file out again."""
    exceptions = {word[1:] for word in words if word[0] == "-"}
    for file in exceptions - set(words):
        raise UsageError(f"{TABLE.name}: [{stage}]: {file} is not among its files")
    return " ".join(word for word in words if word.lstrip("-") not in exceptions)


def load() -> dict[str, Stage]:
    parser = configparser.ConfigParser(interpolation=None, comment_prefixes="#", delimiters="=")
    try:
        parser.read_string(TABLE.read_text(), TABLE.name)
    except configparser.Error as error:
        raise UsageError(error) from None
    stages: dict[str, Stage] = {}
    for name in parser.sections():
        keys = {key: value if key == "run" else " ".join(value.split())
                for key, value in parser[name].items()}
        try:
            for key in "files", "marked":
                for other in re.findall(r"@(\S+)", keys.get(key, "")):
                    keys[key] = keys[key].replace(f"@{other}", stages[other].files, 1)
                    keys["reads"] = f"{keys.get('reads', '')} {stages[other].reads}".strip()
                keys[key] = without_exceptions(name, keys.get(key, "").split())
            keys["files"] = f"{keys['files']} {keys['marked']}".strip()
            stages[name] = Stage(name, **keys)
        except KeyError as error:
            raise UsageError(f"{TABLE.name}: [{name}]: no stage {error} stands above") from None
        except TypeError as error:
            raise UsageError(f"{TABLE.name}: [{name}]: {str(error).partition(' ')[2]}") from None
        for tier in stages[name].tiers.split():
            if tier.partition(":")[0] not in (*TIERS, SEEDED, OLD_TIER):
                raise UsageError(f"{TABLE.name}: [{name}]: there is no tier {tier}")
    return stages


def without_seed(text: str) -> tuple[str, str]:
    text, _, seed = text.partition("@")
    if seed and not re.fullmatch("[1-9][0-9]{0,8}", seed):
        raise UsageError(f"a seed is a number from 1 on, not '{seed}'")
    return text, seed


def job(stages: dict[str, Stage], text: str) -> Job:
    text, seed = without_seed(text)
    name, _, words = text.partition(":")
    for stage in stages.values():
        if name.removesuffix(ON_OLD) in (stage.name, *stage.alias.split()):
            if words and not stage.words and not stage.files:
                raise UsageError(f"the stage {name} takes no words")
            found = Job(stage.on_old_kernel() if name.endswith(ON_OLD) else stage, words, seed)
            for file in found.files():
                if not path_of(file):
                    raise UsageError(f"{text}: there is no test file {file}")
            return found
    raise UsageError(f"there is no stage {name}; tests/run lists the stages")


def tier(stages: dict[str, Stage], name: str) -> list[Job]:
    return [Job(stage, words) for stage in stages.values() for words in stage.words_in(name)]


def is_file_name(text: str) -> bool:
    return bool(re.fullmatch(r"[^:]*(/[^:]*|\.c|\.py|\.sh)(@.*)?", text))


def by_file(found: list[Job]) -> Iterator[tuple[str, Job]]:
    """The path of each test file that these jobs run, and the job for only that file"""
    for each in found:
        program = each.stage.run.split()[0]
        if not each.stage.files and program.startswith("tests/"):
            yield program, each
        for pattern in each.stage.finds.split():
            for own in sorted(str(match.relative_to(TOP)) for match in TOP.glob(pattern)):
                yield own, dataclasses.replace(each, only=own)
        for file in each.files():
            path = str(path_of(file))
            if file not in each.stage.marked.split() or marks.marked((TOP / path).read_text()):
                yield path, each if each.files() == [file] else dataclasses.replace(each, only=file)


def as_in_ci(stages: dict[str, Stage], text: str) -> list[Job]:
    """FILE[@SEED]: each job of CI that has this file, without its other files"""
    name, seed = without_seed(text)

    def among(found: list[Job]) -> list[tuple[str, Job]]:
        return [(path, each) for path, each in by_file(found)
                if name in (path, Path(path).name) or (START / name).resolve() == TOP / path]

    found = among([each for part in CI for each in tier(stages, part)])
    if len(paths := {path for path, _ in found}) > 1:
        raise UsageError(f"{name} can mean {' or '.join(sorted(paths))}")
    if found:
        return [dataclasses.replace(each, seed=seed) for _, each in found]
    if others := [each.stage.name for _, each in among(list(map(Job, stages.values())))]:
        raise UsageError(f"CI does not run {name}; these stages do: {', '.join(others)}")
    raise UsageError(f"no stage has a test file {name}")


def on_old_kernel(found: list[Job]) -> list[Job]:
    return [Job(each.stage.on_old_kernel(), each.words) for each in found
            if each.stage.vehicle() == USUAL_VEHICLE]


def full_tier(stages: dict[str, Stage]) -> list[Job]:
    own = tier(stages, "test-full")
    covered = {each.stage for each in own if each.words and each.words == each.stage.superset}
    return [each for each in jobs(stages, BEFORE_FULL) if each.stage not in covered] + \
        on_old_kernel(tier(stages, OLD_TIER)) + own


def jobs(stages: dict[str, Stage], texts: list[str]) -> list[Job]:
    """Each job once. Tiers begin with their longest jobs, so that all end at about one time."""
    found: list[Job] = []
    for text in texts:
        if text == "test-full":
            found += full_tier(stages)
        elif text == OLD_SUITE:
            found += on_old_kernel(jobs(stages, BEFORE_FULL))
        elif text in TIERS:
            found += tier(stages, text)
        elif seeds := re.fullmatch(r"seeds:(\d+),(\d+)", text):
            found += [dataclasses.replace(each, seed=str(seed))
                      for seed in range(int(seeds[1]), int(seeds[2]) + 1)
                      for each in tier(stages, SEEDED)]
        elif is_file_name(text):
            found += as_in_ci(stages, text)
        else:
            found.append(job(stages, text))
    if not found:
        raise UsageError(f"'{' '.join(texts)}' selects no stage")
    if set(texts) <= set(TIERS):
        found.sort(key=lambda each: -(each.seconds() or 10 ** 6))
    return list(dict.fromkeys(found))


def record(times: dict[Job, int]) -> None:
    """Write these seconds into the table, and keep its comments."""
    text = TABLE.read_text()
    for stage in {each.stage for each in times}:
        known = dict(each.rpartition("=")[::2] for each in stage.seconds.split())
        known |= {each.words: str(time) for each, time in times.items() if each.stage == stage}
        line = " ".join(f"{words}={time}".lstrip("=") for words, time in sorted(known.items()))
        section = re.search(rf"^\[{re.escape(stage.name)}]\n(.+\n)*", text, re.M)
        assert section
        text = text.replace(section[0], re.sub("(?m)^seconds =.*\n", "", section[0]) +
                            f"seconds = {line}\n")
    TABLE.write_text(text)
