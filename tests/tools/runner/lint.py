# SPDX-License-Identifier: GPL-2.0
#
# Checks tests/stages.ini against the tree. Prints what is wrong, and then fails.

import ast
import re
import sys
from collections.abc import Iterator
from pathlib import Path

import marks
import stages as table
from sources import Sources, matches
from stages import TOP, Job, Stage, path_of

TESTS = TOP / "tests"
# Programs next to the tests that are no tests
TOOLS = ("tests/selftests/run.sh", "tests/selftests/isolate.sh", "tests/selftests/lib.sh",
         "tests/guest/run", "tests/daemons/units/debian.sh", "tests/daemons/units/docker.sh",
         "tests/integrations/act/haproxy.sh", "tests/integrations/clients/etcd.sh",
         "tests/integrations/kube/programs.sh", "tests/integrations/kube/runtime.sh")


def is_test(path: Path) -> bool:
    if path.name == "run":
        return True
    if path.suffix not in (".py", ".sh"):
        return False
    if path.relative_to(TESTS).parts[0] in ("selftests", "daemons", "integrations") and \
            path.stat().st_mode & 0o100:
        return True
    return bool(re.search(r"^(def )?test_\w+\(", path.read_text(), re.M))


def all_tests() -> set[str]:
    return {str(path.relative_to(TOP)) for path in TESTS.glob("*/**/*")
            if path.is_file() and is_test(path)} - set(TOOLS)


def programs(job: Job, tests: set[str]) -> set[str]:
    """Its files, the scripts that it starts, and the tests next to them that they name"""
    scripts = {word for word in re.findall(r"tests/[\w./-]+", job.stage.run)
               if (TOP / word).is_file()}
    named = {test for script in scripts for test in tests
             if Path(test).parent == Path(script).parent and Path(test).name != "run"
             and Path(test).name in (TOP / script).read_text()}
    return {*filter(None, map(path_of, job.files())), *scripts, *named}


def tests_outside_of_ci(stages: dict[str, Stage]) -> Iterator[str]:
    tests = all_tests()
    in_ci = {file for job in table.jobs(stages, table.CI) for file in programs(job, tests)}
    of_stage = {stage: programs(Job(stage), tests) for stage in stages.values()}
    for file in sorted(tests.difference(in_ci, *of_stage.values())):
        yield f"{file}: no stage of tests/stages.ini runs this test"
    explained = {file for stage, files in of_stage.items() if stage.why for file in files}
    for stage, files in of_stage.items():
        for file in sorted(files - in_ci - explained):
            yield f"{file}: CI does not run this test; add it, or give [{stage.name}] a `why`"


def wrong_marks(stages: dict[str, Stage]) -> Iterator[str]:
    """Of some files, CI runs only the marked tests in virtual time."""
    files = {path_of(file) for stage in stages.values() for file in stage.marked.split()}
    for file in sorted(all_tests()):
        text = (TOP / file).read_text()
        if file in files:
            for name in marks.lacking(text):
                yield f"{file}: {name} asks for HB_ICOUNT, so a test of it needs {marks.MARK}"
        elif marks.marked(text):
            yield f"{file}: it has {marks.MARK}, but no stage runs the marked tests of this file"


def imported(file: Path) -> Iterator[str]:
    for node in ast.walk(ast.parse(file.read_text())):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom) and node.module:
            yield node.module


def imports_of_tests() -> Iterator[str]:
    """Python looks next to the file first, then in selftests/, lib/ and the daemons' folders."""
    tests = all_tests()
    for file in sorted(TESTS.rglob("*.py")):
        folders = (file.parent, TESTS / "selftests", TESTS / "lib", *TESTS.glob("daemons/*"),
                   *TESTS.glob("integrations/*"))
        for name in imported(file):
            found = [path for folder in folders if (path := folder / f"{name}.py").exists()]
            if found and str(found[0].relative_to(TOP)) in tests:
                yield f"{file.relative_to(TOP)}: imports the test {name}; move that to tests/lib"


def wrong_names(stages: dict[str, Stage]) -> Iterator[str]:
    tree = Sources(stages).tree
    names = [name for stage in stages.values() for name in (stage.name, *stage.alias.split())]
    for name in {name for name in names if names.count(name) > 1 or name in table.TIERS}:
        yield f"tests/stages.ini: the name {name} has two meanings"
    for stage in stages.values():
        for file in stage.files.split():
            if not path_of(file):
                yield f"tests/stages.ini: [{stage.name}]: there is no file {file}"
        for pattern in f"{stage.reads} {stage.ignores}".split():
            if pattern != "everything" and not any(matches(path, [pattern]) for path in tree):
                yield f"tests/stages.ini: [{stage.name}]: no file matches {pattern}"


def main() -> int:
    stages = table.load()
    complaints = [*wrong_names(stages), *tests_outside_of_ci(stages), *imports_of_tests(),
                  *wrong_marks(stages)]
    for complaint in complaints:
        print(complaint)
    return int(bool(complaints))


if __name__ == "__main__":
    sys.exit(main())
