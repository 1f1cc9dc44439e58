# SPDX-License-Identifier: GPL-2.0
#
# Compares what the release's hbctl and this one make of the commands, files and replies in the
# release's tests/unit/hbctl/output.golden. Text for people may change. What programs read may only
# grow.

import json
import re

from results import lost

# Commands whose result was wrong in the release. Their exit code still counts. Say why here.
CORRECTED = ()
# Differences whose step is in the changelog. Empty this list with each release.
ANNOUNCED = (
    # ReturnWithin no longer sets DeviceReturn.
    r"apply --diff < ReturnWithin=1m;\[Cluster];Key=k: no more > CHANGE .*",
    r"apply --diff < \S*\[Node b];\S*ReturnWithin=1h: no more > CHANGE .*",
    r"apply --diff < \S*ReturnWithin=10m: the exit code was 3, and is 0",
    r"peer set b return-within 10m: no more > PEER_SET .* device-return-us=600000000",
    r"config: no more DeviceReturn=3s",
)


def with_module(text, module):
    """Each chapter plays this module, unless it names another one."""
    return re.sub(r"\A|^@ new\n", rf"\g<0>@ module {module}\n", text, flags=re.M)


def commands(text):
    """Each command line, with the lines that came of it"""
    return [(line.strip(), re.findall(r"^(?![@#]|$).*", rest, re.M))
            for line, rest in re.findall(r"^\$(.*)\n((?:(?!\$).*\n)*)", text, re.M)]


def exit_code(lines):
    return next((int(found[1]) for line in lines if (found := re.match(r"(\d+)!", line))), 0)


def without_prose(item):
    """A symptom has two sentences for people. Their keys and types stay, but not their words."""
    return {key: "" if key in ("text", "remedy") and isinstance(value, str) else value
            for key, value in item.items()}


def objects(lines, released):
    """A later version may add notes and warnings of kinds that @released does not name."""
    def comparable(item):
        if isinstance(item.get("symptoms"), list):
            item["symptoms"] = [symptom for symptom in item["symptoms"]
                                if symptom["level"] == "critical"
                                or f'"{symptom["problem"]}"' in released]
        return without_prose(item)
    return [json.loads(line, object_hook=comparable) for line in lines
            if line.startswith(("{", "[{", "[]"))]


def facts(command, lines):
    """What has to stay of the lines that are no JSON"""
    for line in lines:
        # A request to the kernel, the variables of --exec, a metric, a line of a cluster file
        if re.match(r"> |starts |hb_|\\# TYPE ", line) or command == "config" and line[0] != "\\":
            yield line
        # The status and the performance data of a monitoring plugin
        elif found := re.match(r"(HB [A-Z]+) [^|]*\|?(.*)", line):
            yield found[1]
            yield from found[2].split()
        elif (found := re.search("; known: (.*)", line)) and "..." not in line:
            yield from (f"the word {word}" for word in found[1].split(", "))
        elif command == "help" and line.startswith("hbctl "):
            name = re.match("[a-z ]*", line)[0].strip()
            yield from (f"{name}: {word}" for word in re.findall("[a-z-]{2,}", line))


def compare(old, new):
    return [line for line in differences(old, new)
            if not any(re.fullmatch(f"hbctl {each}", line) for each in ANNOUNCED)]


def differences(old, new):
    before, after = commands(old), commands(new)
    assert len(before) == len(after) > 0, f"{len(after)} of {len(before)} commands ran"
    for (command, was), (_, now) in zip(before, after, strict=True):
        # A later version can know the words that the release refused.
        if any(line.startswith("2! ") for line in was) and exit_code(now) in (0, 3):
            continue
        if exit_code(was) != exit_code(now):
            yield f"hbctl {command}: the exit code was {exit_code(was)}, and is {exit_code(now)}"
        elif command not in CORRECTED:
            for place in lost(objects(was, old), objects(now, old)):
                yield f"hbctl {command}: {place}"
            for fact in sorted(set(facts(command, was)) - set(facts(command, now))):
                yield f"hbctl {command}: no more {fact[:200]}"
