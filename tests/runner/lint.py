# SPDX-License-Identifier: GPL-2.0
#
# Checks tests/stages.ini against the tree. Prints what is wrong, and then fails.

import ast
import re
import sys
from collections.abc import Iterator
from pathlib import Path

import stages as table
from sources import Sources, matches
from stages import TOP, Job, Stage, path_of

TESTS = TOP / "tests"
# Programs next to the tests that are no tests
TOOLS = ("tests/selftests/run.sh", "tests/selftests/isolate.sh", "tests/selftests/lib.sh",
         "tests/guest/run", "tests/daemons/act/haproxy.sh", "tests/daemons/clients/etcd.sh",
         "tests/daemons/kube/programs.sh", "tests/daemons/kube/runtime.sh")


def is_test(path: Path) -> bool:
    if path.name == "run":
        return True
    if path.suffix not in (".py", ".sh"):
        return False
    if path.relative_to(TESTS).parts[0] in ("selftests", "daemons") and path.stat().st_mode & 0o100:
        return True
    return bool(re.search(r"^(def )?test_\w+\(", path.read_text(), re.M))


def all_tests() -> set[str]:
    return {str(path.relative_to(TOP)) for path in TESTS.glob("*/**/*")
            if path.is_file() and is_test(path)} - set(TOOLS)


def is_run(file: str, jobs: list[Job]) -> bool:
    """A job names the file, or the script that the job starts does."""
    name = Path(file).name
    for job in jobs:
        scripts = [TOP / word for word in re.findall(r"tests/[\w./-]+", job.stage.run)]
        if file in map(path_of, job.files()) or TOP / file in scripts or name != "run" and any(
                script.parent == (TOP / file).parent and name in script.read_text()
                for script in scripts if script.is_file()):
            return True
    return False


def files_without_a_stage(stages: dict[str, Stage]) -> Iterator[str]:
    jobs = table.jobs(stages, list(table.TIERS))
    for file in sorted(all_tests()):
        if not is_run(file, jobs):
            yield f"{file}: no stage of tests/stages.ini runs this test"


def imported(file: Path) -> Iterator[str]:
    for node in ast.walk(ast.parse(file.read_text())):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom) and node.module:
            yield node.module


def imports_of_tests() -> Iterator[str]:
    """Python looks next to the file first, then in selftests/, lib/ and daemons/."""
    tests = all_tests()
    for file in sorted(TESTS.rglob("*.py")):
        folders = file.parent, TESTS / "selftests", TESTS / "lib", *TESTS.glob("daemons/*")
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
    complaints = [*wrong_names(stages), *files_without_a_stage(stages), *imports_of_tests()]
    for complaint in complaints:
        print(complaint)
    return int(bool(complaints))


if __name__ == "__main__":
    sys.exit(main())
