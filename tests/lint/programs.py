#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# programs.py OBJECTS: the folders of hbctl/ keep the rules of hbctl/README.md. The includes
# come from the sources, and the calls from the compiled files in the folder OBJECTS. Prints
# the table of folders, and the circles of calls.

import re
import subprocess
import sys
from pathlib import Path

TOP = Path("hbctl")
BUILD_FILES = ("Makefile", "compiler.mk", "find-compiler", "libraries.mk", "README.md")
LARGEST_CIRCLE = 3
PUBLIC_HEADER = "libhb/libhb.h"
# The files of the module that need nothing of the kernel, so that any folder may include them
SHARED_RULES = {"kmod/rules/drift.h", "kmod/rules/step.h"}
# This daemon proves that the public library is enough for a cluster manager.
PUBLIC_ONLY = "integrations/etcd/"
# This one reads the cluster file too, so only its own calls of libhb are checked.
PUBLIC_CALLS = "integrations/kube/"
ROWS = re.findall(r"^\| `([\w/]+/)` \| ([^|]*\?) \|", (TOP / "README.md").read_text(), re.M)
FOLDERS = [folder for folder, _ in ROWS]


def folder_of(file):
    return next((folder for folder in FOLDERS if file.startswith(folder)), None)


def may_use(user, used):
    if user == used:
        return True
    if user is None or used is None or (TOP / used / "main.c").exists():
        return False
    if used.startswith("integrations/") and not user.startswith("integrations/"):
        return False
    if (user, used) == ("cli/", "common/runtime/"):
        return False
    return FOLDERS.index(user) < FOLDERS.index(used)


def includes_of(file):
    """The compiler looks beside the file first, and then in hbctl/ and hbctl/common/."""
    found = set()
    text = (TOP / file).read_text()
    for quote, name in re.findall(r'^#\s*include\s*(["<])(.*?)[">]', text, re.M):
        for folder in [(TOP / file).parent] * (quote == '"') + [TOP, TOP / "common"]:
            if (path := folder / name).is_file():
                found.add(str(path.resolve().relative_to(TOP.parent.resolve()))
                          .removeprefix(f"{TOP}/"))
                break
    return found - SHARED_RULES


def calls_of(sources, objects):
    """For each source, the other sources whose symbols it needs"""
    defined, needed = {}, {}
    for file in sources:
        table = subprocess.run(("nm", "-gP", objects / Path(file).with_suffix(".o")),
                               check=True, stdout=subprocess.PIPE, text=True).stdout
        symbols = [line.split()[:2] for line in table.splitlines()]
        needed[file] = {name for name, kind in symbols if kind == "U"}
        for name, kind in symbols:
            if kind != "U":
                defined.setdefault(name, []).append(file)
    # Two programs can have a function of the same name.
    return {file: {min(defined[name], key=lambda other, file=file:
                       not may_use(folder_of(file), folder_of(other)))
                   for name in names if name in defined}
            for file, names in needed.items()}


def private_calls(sources, objects):
    public = set(re.findall(r"\w+", (TOP / "libhb/libhb.map").read_text()))
    private = symbols_of(objects / "libhb.a", "--defined-only") - public
    for file in sources:
        if file.startswith(PUBLIC_CALLS):
            for name in sorted(symbols_of(objects / Path(file).with_suffix(".o"), "-u") & private):
                yield f"{file} calls the private function {name}"


def symbols_of(file, which):
    return set(subprocess.run(("nm", "-gj", which, file), check=True, stdout=subprocess.PIPE,
                              text=True).stdout.split())


def reach(graph, start):
    seen, todo = set(), [start]
    while todo:
        new = graph.get(todo.pop(), set()) - seen
        seen |= new
        todo += new
    return seen


def circles(graph):
    reached = {file: reach(graph, file) for file in graph}
    return sorted({tuple(sorted(other for other in reached[file] if file in reached.get(other, ())))
                   for file in graph if file in reached[file]})


def faults(files, includes, calls):
    for path in TOP.iterdir():
        if path.is_file() and path.name not in BUILD_FILES:
            yield f"{path.name} belongs in a folder"
    for file in files:
        if not folder_of(file):
            yield f"{file} is in no folder of the table"
        for verb, graph in ("include", includes), ("call", calls):
            for other in sorted(graph.get(file, ())):
                if not may_use(folder_of(file), folder_of(other)):
                    yield f"{file} must not {verb} {other}"
        for other in sorted(reach(includes, file)) if file.startswith(PUBLIC_ONLY) else ():
            if other.startswith("libhb/") and other != PUBLIC_HEADER:
                yield f"{file} reaches the private header {other}"
    for circle in circles(includes):
        yield f"these include each other: {' '.join(circle)}"
    for circle in circles(calls):
        if len(circle) > LARGEST_CIRCLE or len({Path(file).parent for file in circle}) > 1:
            yield f"these must not call each other in a circle: {' '.join(circle)}"


def main():
    files = sorted(str(path.relative_to(TOP)) for path in TOP.rglob("*.[ch]")
                   if "examples" not in path.parts)
    includes = {file: includes_of(file) for file in files}
    calls = calls_of([file for file in files if file.endswith(".c")], Path(sys.argv[1]))
    for folder, question in ROWS:
        print(f"# hbctl/{folder}\t{question}")
    for circle in circles(calls):
        print(f"# a circle of {len(circle)} files: {' '.join(circle)}")
    found = [*faults(files, includes, calls), *private_calls(calls, Path(sys.argv[1]))]
    for fault in found:
        print(fault)
    return bool(found)


if __name__ == "__main__":
    sys.exit(main())
