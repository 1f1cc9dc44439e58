#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# due.py with a small repository of its own. The lint of the figures runs this.

import pathlib
import tempfile

import due


def commit(top, **files):
    for name, text in files.items():
        (top / name).write_text(text)
    due.git(top, "add", ".")
    due.git(top, "-c", "user.name=test", "-c", "user.email=test@localhost", "commit", "-m", "test")
    return due.git(top, "rev-parse", "HEAD").stdout.strip()


def check(top):
    def found(version, in_readme=(), reviewed=""):
        paths = {"parts": "one", "code": "a", "reviewed": reviewed}, {"parts": "two", "code": "b"}
        headers = {part: {"version": version} for part in ("one", "two")}
        return sorted(due.reasons(headers, in_readme, paths, top))

    due.git(top, "init")
    first = commit(top, VERSION="1", a="1", b="1")
    second = commit(top, VERSION="2", a="2", other="2")
    assert found(f"1, commit {first}") == ["one"]
    assert found(f"1, commit {first}", ["two"]) == ["one", "two"]
    assert found(f"2, commit {second}", ["two"]) == []
    assert found(f"2, commit {second}", reviewed=f"{first} is older than the figures") == []
    assert found(f"1, commit {first}", reviewed=f"{second} has only a new name") == []
    commit(top, a="3")
    assert found(f"1, commit {first}", reviewed=f"{second} has only a new name") == ["one"]
    assert found(f"2, commit {second} with changes") == ["one", "two"]
    assert found("2, commit 0000000") == ["one", "two"]


with tempfile.TemporaryDirectory() as folder:
    check(pathlib.Path(folder))
