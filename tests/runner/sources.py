# SPDX-License-Identifier: GPL-2.0
#
# The sources of a job, and a hash of them. A file that the table does not mention is a source of
# every job, so a forgotten file repeats too much, and never too little.

import dataclasses
import hashlib
import os
from fnmatch import fnmatchcase

from stages import TABLE, TOP, Job, Stage, path_of

# Only a pattern that ends in their suffix matches these, and not one for a whole folder.
PAGES = ("*.md", "Documentation/*.rst", "Documentation/*.svg", "Documentation/*.png",
         "hbctl/man/*", "hbctl/libhb/libhb.3", "tests/bench/figures/*")
# No stage but the lint and the mutants reads these.
UNREAD = (".ci/*", ".editorconfig", "tests/mutants/*", str(TABLE.relative_to(TOP)))
# These variables change what a stage does.
VARIABLES = ("ALONE", "AMOUNT", "CC", "CFLAGS", "COUNT", "FULL", "HB_APPEND", "HB_GCOV", "HB_KVM",
             "HB_PARAMS", "HB_SANITIZE", "TESTS")


def matches(path: str, patterns: list[str] | tuple[str, ...]) -> bool:
    return any(fnmatchcase(path, pattern) for pattern in patterns)


def hash_tree() -> dict[str, str]:
    """Each file of the project, with a hash of its content and mode. An archive has no git."""
    ignored = [".git", "__pycache__", *(line.strip("/") for line in
                                        (TOP / ".gitignore").read_text().split())]
    tree = {}
    for folder, folders, files in os.walk(TOP):
        folders[:] = [name for name in folders if not matches(name, ignored)]
        for name in files:
            path = os.path.join(folder, name)
            if matches(name, ignored):
                continue
            try:
                with open(path, "rb") as file:
                    tree[os.path.relpath(path, TOP)] = hashlib.sha256(file.read()).hexdigest() + \
                        "x" * os.access(path, os.X_OK)
            except FileNotFoundError:
                pass    # an editor's temporary file, or a link to nothing
    return tree


def named(stage: Stage, files: list[str]) -> list[str]:
    return [*stage.reads.split(), *filter(None, map(path_of, files))]


class Sources:
    """The files as they are now"""

    def __init__(self, stages: dict[str, Stage]) -> None:
        self.tree = hash_tree()
        self.pages = {path for path in self.tree if matches(path, PAGES)}
        # These folders also hold what all guests need, so a stage that reads one whole claims
        # nothing.
        shared = ("tests/selftests/*", "tests/daemons/act/*", "tests/*.c", "tests/*.h")
        claims = {pattern for stage in stages.values()
                  for pattern in named(stage, stage.files.split()) if pattern not in shared}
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

    def fingerprint(self, job: Job) -> str:
        stage = dataclasses.replace(job.stage, about="", tiers="", alias="", seconds="")
        inputs = (stage, job.words, job.seed, [os.environ.get(name) for name in VARIABLES],
                  [(path, self.tree[path]) for path in sorted(self.of(job))])
        return hashlib.sha256(repr(inputs).encode()).hexdigest()
