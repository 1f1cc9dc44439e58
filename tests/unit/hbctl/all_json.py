#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# With -j, each command of `hbctl help` prints JSON, or says that it cannot. Stdin is the output
# of hbctl, as in output.golden.

import json
import re
import sys

OUTPUT = sys.stdin.read()
HELP = re.search(r"^\$ help\n([^$]+)", OUTPUT, re.MULTILINE)[1]
RUNS = re.findall(r"^\$ -j (.*)\n((?:(?![$@#]).*\n)*)", OUTPUT, re.MULTILINE)


def problems():
    answered = set()
    for words, text in RUNS:
        printed = [line for line in text.splitlines() if not re.match(r"$|> |\d+!|waited ", line)]
        failed = re.search(r"^[1-9]\d*! ", text, re.MULTILINE)
        if "cannot print JSON" in text:
            answered.add(words)
        elif printed:
            try:
                for line in printed:
                    json.loads(line)
            except ValueError:
                yield f"hbctl -j {words}: this is no JSON: {line}"
            answered.add(words)
        elif not failed:
            yield f"hbctl -j {words}: prints nothing"
    for name in re.findall(r"^hbctl ([a-z-]+(?: [a-z]+(?= |$))?)", HELP, re.MULTILINE):
        if not any(f"{words} ".startswith(f"{name} ") for words in answered):
            yield f"output.golden lacks 'hbctl -j {name}'"


sys.exit("\n".join(problems()) or 0)
