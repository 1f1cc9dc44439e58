# SPDX-License-Identifier: GPL-2.0
#
# Which parts does a release have to measure again? Those that the README shows, and those whose
# code has changed on their timed path. Every other table keeps the version of its figures.

import configparser
import pathlib
import re
import subprocess

TOP = pathlib.Path(__file__).resolve().parents[2]


def timed_paths():
    parser = configparser.ConfigParser(interpolation=None)
    parser.read_string((TOP / "tests/bench/timed.ini").read_text(encoding="utf-8"))
    return [parser[name] for name in parser.sections()]


def git(top, *words):
    return subprocess.run(("git", "-C", top, *words), text=True, capture_output=True, check=False)


def changes(top, commit, path):
    """The files of a timed path that have changed since this commit, and since their review"""
    reviewed = path.get("reviewed", "").partition(" ")[0]
    if reviewed and not git(top, "merge-base", "--is-ancestor", commit, reviewed).returncode:
        commit = reviewed
    if not path["code"]:
        return []
    found = git(top, "diff", "--name-only", commit, "--", *path["code"].split())
    return [f"the unknown commit {commit}"] if found.returncode else found.stdout.split()


def reasons(headers, in_readme, paths, top=TOP):
    """For each part that is due, why. `headers` are those of the figures of all parts."""
    version, due = (top / "VERSION").read_text(encoding="utf-8").strip(), {}
    for part, header in headers.items():
        measured = re.fullmatch(r"(\S+), commit (\w+)", header["version"])
        if not measured:
            due[part] = "it was measured with uncommitted changes"
        elif part in in_readme and measured[1] != version:
            due[part] = f"the README shows it, and it is of {measured[1]}"
        elif files := [file for path in paths if part in path["parts"].split()
                       for file in changes(top, measured[2], path)]:
            due[part] = f"{files[0]}{' and more' * (len(files) > 1)} changed"
    return due


def mistakes(parts, paths):
    """Of timed.ini. A part without a section, or a file that has moved, would never be due."""
    named = {part for path in paths for part in path["parts"].split()}
    yield from (f"timed.ini lacks the part {part}" for part in sorted(set(parts) - named))
    yield from (f"timed.ini: {part} has no figures" for part in sorted(named - set(parts)))
    yield from (f"timed.ini: no file matches {pattern}" for path in paths
                for pattern in path["code"].split() if not any(TOP.glob(pattern)))
