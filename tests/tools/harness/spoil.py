#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The same as spoil.sh, for the tests in Python.

import os
import pathlib
import signal
import subprocess
import sys

from nodes import add_both, check, main, run, sets_up

FILE = pathlib.Path("/run/spoiled")


def spoil(node):
    node.do("peer-del", {"all": True})
    run("setsid", "--fork", "sleep", "4711")
    FILE.touch()


def is_clean(a, _b):
    check("peer, file and process", (a.peer("b")["state"], FILE.exists(),
                                     subprocess.call(("pgrep", "-f", "sleep 4711"))),
          ("up", False, 1))


@sets_up
def test_fixture(a, b):
    add_both(a, b)


def test_fails(a, _b):
    spoil(a)
    raise AssertionError("on purpose")


test_after_a_failure = is_clean


def test_crashes(a, _b):
    spoil(a)
    os.kill(os.getpid(), signal.SIGKILL)


test_after_a_crash = is_clean


sys.exit(main(globals()))
