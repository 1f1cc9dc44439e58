# SPDX-License-Identifier: GPL-2.0
#
# The table of breaks in breaks.rst. The tests take their results from it.

import collections
import re

Row = collections.namedtuple("Row", "status text alerts")


def rows(root):
    """The rows by their first cell"""
    with open(f"{root}/tests/daemons/health/breaks.rst", encoding="utf-8") as file:
        table = re.search(r"list-table:: Breaks\n(.*?)\n\n(?! )", file.read() + "\n", re.S)[1]
    cells = re.findall(r"\* - (.*)\n +- (\w+)\n +- ``(.*)``\n +- (.*)", table)
    return {name: Row(status, text, sorted(re.findall(r"Hb\w+", alerts)))
            for name, status, text, alerts in cells}
