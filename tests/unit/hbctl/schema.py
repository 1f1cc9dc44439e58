#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# All JSON on stdin fits Documentation/hbctl.schema.json. Stdin is the output of hbctl, as
# in output.golden.

import json
import sys

import jsonschema

with open("Documentation/hbctl.schema.json", encoding="utf-8") as file:
    schema = json.load(file)
validator = jsonschema.Draft202012Validator(schema)
command, bad, seen = "", 0, 0
for line in sys.stdin:
    if line.startswith("$ "):
        command = line.strip()
    if not line.startswith(("{", "[{")):
        continue
    seen += 1
    if not validator.is_valid(json.loads(line)):
        print(f"{command}: {line[:200]}")
        bad = 1
sys.exit(bad or not seen)
