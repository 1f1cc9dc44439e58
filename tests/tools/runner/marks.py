# SPDX-License-Identifier: GPL-2.0
#
# marks.py FILE...: print FILE=TEST,... for the tests that have the mark in_virtual_time. It
# stands in the line above the test: in Python as a decorator, and in the shell as a comment.

import re
import sys

MARK = "@in_virtual_time"
# The mark, the name, and all lines up to the next one that begins a word in the first column
FUNCTION = re.compile(rf"^((?:# )?{MARK}\n)?(?:def )?(\w+)\((?:\)|.*[:,])$((?:\n(?![\w@#]).*)*)",
                      re.M)


def marked(text: str) -> list[str]:
    return [name for mark, name, _ in FUNCTION.findall(text) if mark]


def lacking(text: str) -> list[str]:
    """The functions that ask for virtual time, but that no marked test calls"""
    bodies = {name: body for _, name, body in FUNCTION.findall(text)}
    reached = marked(text)
    for name in reached:
        reached += set(re.findall(r"\w+", bodies[name])) & set(bodies) - set(reached)
    return [name for name, body in bodies.items() if "HB_ICOUNT" in body and name not in reached]


if __name__ == "__main__":
    from stages import TOP, path_of     # which imports this file

    for file in sys.argv[1:]:
        if tests := marked((TOP / str(path_of(file))).read_text()):
            print(f"{file}={','.join(test.removeprefix('test_') for test in tests)}")
