#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# report.py: write the figures of tests/bench/figures into the pages, and draw the chart. In a
# page, the function NAME of one of the files *tables.py writes what stands between these lines:
#
#   .. figures NAME: make bench writes this part
#   .. end of figures
#
# --check changes nothing, and fails if a page differs from the figures.
# --figures FOLDER prints the tables for which that folder has figures, and changes nothing.

import argparse
import difflib
import pathlib
import re
import sys

import bfd_tables
import chart
import cluster_tables
import fence_tables
import layout
import readme
import release_tables
import route_tables
import tables
from figures import Figures, Missing

TOP = pathlib.Path(__file__).resolve().parents[2]
FIGURES = TOP / "tests/bench/figures"
ALL = {name: function
       for module in (tables, cluster_tables, release_tables, fence_tables, bfd_tables,
                      route_tables)
       for name, function in vars(module).items() if hasattr(function, "in_page")}
IN_PAGE = re.compile(r"^(\.\. figures (\w+): make bench writes this part\n).*?"
                     r"^(\.\. end of figures)$", re.M | re.S)
IN_README = re.compile(r"(<!-- figures (\w+): make bench writes this part -->\n).*?"
                       r"(<!-- end of figures -->)", re.S)


def origin(figures):
    """The command, the version and the hardware of the parts that a table has read."""
    machines = {}
    for part, header in figures.used.items():
        machine = "; ".join(header[key] for key in ("host", "guest", "note") if key in header)
        # What measures only rivals has no version of hb.
        if not part.endswith("-rivals"):
            machine = f"hb {header['version']}; {machine}"
        machines.setdefault(machine, []).append(part)
    return layout.paragraph(" ".join(
        f"Measured with ``tests/bench/run {' '.join(parts)}`` ({machine})."
        for machine, parts in machines.items()))


def block(name, folder):
    figures = Figures(folder)
    return "\n\n".join((*ALL[name](figures), origin(figures)))


def wanted_files():
    """Yields each file with the text that it must have."""
    unused = set(ALL)

    def fill(match):
        unused.remove(match[2])
        return f"{match[1]}\n{block(match[2], FIGURES)}\n\n{match[3]}"

    def fill_readme(match):
        text = "\n\n".join(readme.PARTS[match[2]](Figures(FIGURES)))
        return f"{match[1]}\n{text}\n\n{match[3]}"

    folder = TOP / "Documentation"
    for page in folder / "benchmarks.rst", *sorted(folder.glob("benchmarks/*.rst")):
        yield page, IN_PAGE.sub(fill, page.read_text(encoding="utf-8"))
    if unused:
        raise Missing(f"no page has a place for: {' '.join(sorted(unused))}")
    yield folder / "false-alarms.svg", chart.draw(Figures(FIGURES))
    text, count = IN_README.subn(fill_readme, (TOP / "README.md").read_text(encoding="utf-8"))
    if count != len(readme.PARTS):
        raise Missing("README.md lacks a place for figures")
    yield TOP / "README.md", text


def check():
    differences = [line for path, text in wanted_files() for line in difflib.unified_diff(
        path.read_text(encoding="utf-8").splitlines(), text.splitlines(),
        str(path.relative_to(TOP)), "the figures", lineterm="")]
    if differences:
        sys.exit("\n".join((*differences, "Run tests/bench/report.py.")))


def show(folder):
    found = 0
    for name in ALL:
        try:
            print(f"{name}\n{'=' * len(name)}\n\n{block(name, folder)}\n")
            found += 1
        except Missing as error:
            print(f".. {name} is left out: {error}\n")
    if not found:
        sys.exit(f"{folder} has too few figures for any table.")


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--check", action="store_true")
    parser.add_argument("--figures", type=pathlib.Path, metavar="FOLDER")
    args = parser.parse_args()
    try:
        if args.figures:
            show(args.figures)
        elif args.check:
            check()
        else:
            for path, text in list(wanted_files()):     # all pages, or none
                path.write_text(text, encoding="utf-8")
    except Missing as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
