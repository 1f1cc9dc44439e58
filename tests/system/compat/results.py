# SPDX-License-Identifier: GPL-2.0
#
# How the parts report to `run`, and where they find what build.sh has built

import os
import traceback
from pathlib import Path

BUILDS = Path(os.environ["BUILDS"])


def check(what, got, want):
    assert got == want, f"{what}: {got!r}, not {want!r}"


def report(name, test, *args):
    """A test fails if it raises an exception, or yields a complaint."""
    try:
        complaints = list(test(*args) or ())
    except Exception:
        complaints = traceback.format_exc().splitlines()
    for line in complaints[:30]:
        print(f"# {line}")
    print(f"{'not ' if complaints else ''}ok - {name}", flush=True)


def cases(*each):
    """The test runs once for each case, whose words are its arguments."""
    def mark(test):
        test.cases = each
        return test
    return mark


def report_tests(names):
    """Each test_NAME among a file's globals(), in the order of the file"""
    for name, test in list(names.items()):
        if name.startswith("test_"):
            for case in getattr(test, "cases", [""]):
                report(f"{name[5:]} {case}".strip(), test, *case.split())


def lost(old, new, where=""):
    """The places at which JSON lacks a key or a value that it had. It may have more keys."""
    if isinstance(old, dict) and isinstance(new, dict):
        for key, value in old.items():
            if key in new:
                yield from lost(value, new[key], f"{where}.{key}")
            else:
                yield f"{where}.{key} is gone"
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for number, pair in enumerate(zip(old, new, strict=True)):
            yield from lost(*pair, f"{where}[{number}]")
    elif (type(old), old) != (type(new), new):
        yield f"{where} was {old!r}, and is {new!r}"
