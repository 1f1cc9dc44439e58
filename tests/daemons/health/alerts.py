#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# alerts.py PROMTOOL: copy the TAP of breaks.py from stdin, and add a test for each break. If the
# metrics stay for half an hour as breaks.py has printed them, exactly the alerts of its row fire.

import collections
import json
import os
import re
import subprocess
import sys
import tempfile

from table import rows

ROOT = os.path.abspath(f"{os.path.dirname(__file__)}/../../..")
MINUTES = 30


def series(node, line):
    name, labels, value = re.fullmatch(r"(\w+)(?:\{(.*)\})? (\S+)", line).groups("")
    return {"series": f'{name}{{instance="{node}",{labels}}}', "values": f"{value}x{MINUTES}"}


def file_time(node, age):
    """What the exporter adds. A file that is a minute old has stopped changing."""
    return {"series": f'node_textfile_mtime_seconds{{instance="{node}",file="/x/hb.prom"}}',
            "values": f"0+{0 if age > 60 else 60}x{MINUTES}"}


def fires(inputs, alerts):
    """An empty text if exactly these alerts fire"""
    query = {"eval_time": f"{MINUTES}m",
             "expr": 'group by (alertname) (ALERTS{alertstate="firing"})',
             "exp_samples": [{"labels": f'{{alertname="{name}"}}', "value": 1} for name in alerts]}
    test = {"rule_files": [f"{ROOT}/hbctl/examples/prometheus.yml"],
            "tests": [{"interval": "1m", "input_series": inputs, "promql_expr_test": [query]}]}
    with tempfile.NamedTemporaryFile("w", suffix=".yml") as file:
        json.dump(test, file)
        file.flush()
        done = subprocess.run((sys.argv[1], "test", "rules", file.name), check=False, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    return done.stdout if done.returncode else ""


def main():
    inputs, names, results = collections.defaultdict(list), {}, []
    planned = None
    for line in sys.stdin.read().splitlines():
        if found := re.match(r"# metric (\w+) (\S+) (.*)", line):
            inputs[found[1]].append(series(found[2], found[3]))
        elif found := re.match(r"# age (\w+) (\S+) (\d+)", line):
            inputs[found[1]].append(file_time(found[2], int(found[3])))
        elif found := re.match(r"# row (\w+) ?(.*)", line):
            names[found[1]] = found[2]
        elif line.startswith("1.."):
            planned = int(line[3:])
        else:
            print(line)
    table = rows(ROOT)
    for name, row in names.items():
        results.append((f"alerts: {name}", fires(inputs[name], table[row].alerts if row else [])))
    if not os.environ.get("TESTS"):
        results.append(("each row has a break", "\n".join(table.keys() - names.values())))
    if planned is None:
        return 1
    for number, (name, wrong) in enumerate(results, planned + 1):
        print("".join(f"# {line}\n" for line in wrong.splitlines()), end="")
        print(f"{'not ' if wrong else ''}ok {number} {name}")
    print(f"1..{planned + len(results)}")
    return any(wrong for _, wrong in results)


sys.exit(main())
