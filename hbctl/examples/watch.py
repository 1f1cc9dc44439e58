#!/usr/bin/python3
# SPDX-License-Identifier: LGPL-2.1-or-later
"""watch.py [SERVICE]: print who is alive, and again after each change."""
import json
import subprocess
import sys

with subprocess.Popen(["hbctl", "-j", "watch", *sys.argv[1:]], stdout=subprocess.PIPE) as hb:
    for line in hb.stdout or ():
        alive = {n["node"]: n["addresses"] for n in json.loads(line)["nodes"] if n["alive"]}
        print(alive, flush=True)
sys.exit("hbctl has ended")
