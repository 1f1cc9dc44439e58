# SPDX-License-Identifier: GPL-2.0
#
# Reads the files that `run` writes. Each has lines of "name: value" that say what produced it,
# an empty line, and then the output of the measurement.

import json
import re

NAMES = {"hb": "hb", "hb1": "hb at 1 ms", "hb-open": "hb, ``auth none``", "bird": "BIRD",
         "frr": "FRR", "kalived": "keepalived BFD", "vrrp": "keepalived VRRP", "tipc": "TIPC",
         "corosync": "corosync", "serf": "serf", "tipc-udp": "TIPC over UDP",
         "hb-alone": "hb, ``standby=0``", "hb=20": "hb with 20 peers"}
LOADS = {"cfs": "busy", "fifo-one": "real-time, one", "fifo-all": "real-time, all",
         "loss-1": "loss", "stall-100": "stall 100 ms", "stall-1000": "stall 1 s"}


class Missing(Exception):
    """The folder lacks a figure."""


class Figures:
    """A folder. `used` has the header of each part that was read."""

    def __init__(self, folder):
        self.folder, self.used = folder, {}

    def text(self, part):
        path = self.folder / f"{part}.txt"
        if not path.exists():
            raise Missing(f"{path} does not exist")
        header, _, text = path.read_text(encoding="utf-8").partition("\n\n")
        self.used[part] = dict(line.split(": ", 1) for line in header.splitlines())
        return text

    def failed(self, part: str) -> bool:
        return any(line.startswith("not ok") for line in self.text(part).splitlines())

    def headers(self):
        """Of all parts"""
        for path in sorted(self.folder.glob("*.txt")):
            self.text(path.stem)
        return self.used

    def records(self, *parts, **wanted):
        """The JSON objects of these parts that have these values."""
        every = (json.loads(line) for part in parts for line in self.text(part).splitlines()
                 if line.startswith("{"))
        return [each for each in every if wanted.items() <= each.items()]

    def comments(self, part, what):
        """The JSON objects of this kind that a stage has printed as comments"""
        every = map(json.loads, self.matches(part, r"^# (\{.*)"))
        return [each for each in every if each["what"] == what]

    def one(self, *parts, **wanted):
        found = self.records(*parts, **wanted)
        if len(found) != 1:
            raise Missing(f"{' '.join(parts)}: {len(found)} figures for {wanted}")
        return found[0]

    def matches(self, part, pattern):
        """The groups of each match. There is at least one."""
        found = re.findall(pattern, self.text(part), re.M)
        if not found:
            raise Missing(f"{part}: nothing matches {pattern}")
        return found


def detection_ms(*records):
    """From the last packet to the report, for each death that was reported."""
    return [told / 1e6 for record in records for told, _ in record["deaths"] if told]
