# SPDX-License-Identifier: GPL-2.0
#
# The sources of a job, and a hash of them. A file that the table does not mention is a source of
# every job, so a forgotten file repeats too much, and never too little.

from __future__ import annotations  # for Python 3.9 of RHEL 9

import contextlib
import dataclasses
import hashlib
import os
from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path

from results import FOLDER
from stages import TABLE, TOP, Job, Stage, path_of

# Only a pattern that ends in their suffix matches these, and not one for a whole folder.
PAGES = ("*.md", "Documentation/*.rst", "Documentation/*.svg", "Documentation/*.png",
         "hbctl/man/*", "hbctl/libhb/libhb.3", "tests/bench/figures/*")
# No stage but the lint and the mutants reads these.
UNREAD = (".ci/*", ".editorconfig", "tests/tools/mutants/*", str(TABLE.relative_to(TOP)))
# These variables change what a stage does.
VARIABLES = ("ALONE", "AMOUNT", "CC", "CFLAGS", "COUNT", "FULL", "HB_*", "LDFLAGS", "TESTS")


def matches(path: str, patterns: list[str] | tuple[str, ...]) -> bool:
    return any(fnmatchcase(path, pattern) for pattern in patterns)


def project_files() -> Iterator[Path]:
    """git cannot say, because an archive has none."""
    lines = (TOP / ".gitignore").read_text().splitlines()
    ignored = [".git", *(line.strip("/") for line in lines if line[:1] != "#")]
    for folder, folders, files in os.walk(TOP):
        folders[:] = [name for name in folders
                      if not matches(name, ignored) and Path(folder, name) != FOLDER]
        yield from (Path(folder, name) for name in files if not matches(name, ignored))


def named(stage: Stage, files: list[str]) -> list[str]:
    return [*stage.reads.split(), *filter(None, map(path_of, files))]


class Sources:
    """The files as they are now"""

    def __init__(self, stages: dict[str, Stage]) -> None:
        self.tree: dict[str, str] = {}      # the hash of each file, and whether it is a program
        self.written: dict[str, int] = {}   # when it has last changed
        for file in project_files():
            # A link can lead to nothing, and an editor removes its temporary files.
            with contextlib.suppress(FileNotFoundError, IsADirectoryError):
                name, status = str(file.relative_to(TOP)), file.stat()
                self.tree[name] = hashlib.sha256(file.read_bytes()).hexdigest() + \
                    "x" * bool(status.st_mode & 0o100)
                self.written[name] = status.st_ctime_ns
        self.pages = {path for path in self.tree if matches(path, PAGES)}
        # Only files of the tests can belong to some stages. These patterns also match what all
        # guests need, so they claim nothing.
        shared = ("tests/selftests/*", "tests/integrations/act/*", "tests/*.c", "tests/*.h")
        claims = {pattern for stage in stages.values()
                  for pattern in named(stage, stage.files.split())
                  if pattern.startswith("tests/") and pattern not in shared}
        self.common = set(self.tree) - self.pages - self.matching([*claims, *UNREAD])

    def matching(self, patterns: list[str]) -> set[str]:
        precise = [pattern for pattern in patterns if not pattern.endswith("/*")]
        return {path for path in self.tree
                if matches(path, precise if path in self.pages else patterns)}

    def of(self, job: Job) -> set[str]:
        if job.stage.reads == "everything" or job.has_other_files():
            return set(self.tree)
        return self.common - self.matching(job.stage.ignores.split()) | \
            self.matching(named(job.stage, job.files()))

    def are_untouched(self, job: Job, later: Sources) -> bool:
        """An edit counts even if it was undone."""
        return {path: self.written[path] for path in self.of(job)} == \
            {path: later.written[path] for path in later.of(job)}

    def fingerprint(self, job: Job) -> str:
        stage = dataclasses.replace(job.stage, about="", tiers="", why="", alias="", seconds="")
        variables = sorted(each for each in os.environ.items() if matches(each[0], VARIABLES))
        inputs = (stage, job.words, job.seed, job.only, variables,
                  [(path, self.tree[path]) for path in sorted(self.of(job))])
        return hashlib.sha256(repr(inputs).encode()).hexdigest()
