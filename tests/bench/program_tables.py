# SPDX-License-Identifier: GPL-2.0
#
# The tables of programs.py: those of README.rst, and those with which a
# run ends.

from collections.abc import Iterator
from typing import Any

from figures import Figures
from layout import in_page, table

Records = list[dict[str, Any]]
# The tables, with their unit
KINDS = {"deadline": "µs", "killed": "µs", "panic": "ms", "command": "ms", "call": "ms",
         "half": "ms"}
NS = {"µs": 1e3, "ms": 1e6}


def cell(ns: int | None, unit: str) -> str:
    if ns is None:
        return ""
    time = ns / NS[unit]
    return f"{time:,.{0 if time >= 9.95 else 1 if time >= 0.995 else 2}f}"


def head(shape: str) -> str:
    """100,paths=8 has the four lines 100, peers, 8 and paths."""
    fields = (each.split("=") for each in f"peers={shape}".split(","))
    return "\n".join(f"{int(number):,}\n{name}" for name, number in fields)


def of_kind(records: Records, kind: str, heads: list[str]) -> Iterator[str]:
    names = dict.fromkeys(name for record in records for name in record["ns"]
                          if name.startswith(f"{kind}: "))
    if names:
        unit = KINDS[kind]
        yield table([unit, *heads], [
            [name.partition(": ")[2], *(cell(each["ns"].get(name), unit) for each in records)]
            for name in names])


def comparison(records: Records) -> Iterator[str]:
    for kind in KINDS:
        for text in of_kind(records, kind, [f"{each['build']}\n{head(each['shape'])}"
                                            for each in records]):
            yield f"{kind}\n{text}"


def present(figures: Figures, kind: str) -> Iterator[str]:
    records = figures.records("programs", build="present")
    yield from of_kind(records, kind, [head(record["shape"]) for record in records])


@in_page
def programs_deadline(figures: Figures) -> Iterator[str]:
    yield from present(figures, "deadline")


@in_page
def programs_killed(figures: Figures) -> Iterator[str]:
    yield from present(figures, "killed")


@in_page
def programs_panic(figures: Figures) -> Iterator[str]:
    yield from present(figures, "panic")


@in_page
def programs_commands(figures: Figures) -> Iterator[str]:
    yield from present(figures, "command")


@in_page
def programs_calls(figures: Figures) -> Iterator[str]:
    yield from present(figures, "call")
