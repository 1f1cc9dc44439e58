#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# keys.py COMMAND...: run a command in a terminal of its own. The keys 1, 2 and 3 also
# stop and start nodes, unless the user types a filter.

import os
import pty
import subprocess
import sys

filtering = False


def read(fd):
    global filtering
    keys = os.read(fd, 1024)
    for key in keys.decode(errors="ignore"):
        filtering = key == "/" or filtering and key not in "\r\n\033"
        if key in "123" and not filtering:
            subprocess.run(("./top.sh", "toggle", key), check=False)
    return keys


size = os.get_terminal_size()
os.environ.update(COLUMNS=str(size.columns), LINES=str(size.lines))
sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:], stdin_read=read)))
