# SPDX-License-Identifier: GPL-2.0
#
# Tables and paragraphs in reStructuredText. @in_page marks a function that report.py can put
# into a page. It takes a Figures, and yields such tables and paragraphs.

import re
import textwrap

NUMBER = re.compile(r"[\d.,;% ]*(ms)?")


def in_page(function):
    function.in_page = True
    return function


def paragraph(text, indent=""):
    return textwrap.fill(text, 100, subsequent_indent=indent, break_on_hyphens=False)


def table(heads, rows):
    """A head can have several lines. Columns of numbers are aligned to the right."""
    heads = [head.split("\n") for head in heads]
    depth = max(map(len, heads))
    heads = list(zip(*(head + [""] * (depth - len(head)) for head in heads)))
    rows = [[f"{cell:,}" if isinstance(cell, int) else cell for cell in row] for row in rows]
    widths = [max(map(len, column)) for column in zip(*heads, *rows)]
    pads = [str.rjust if all(map(NUMBER.fullmatch, column)) else str.ljust
            for column in zip(*rows)]
    rule = " ".join("=" * width for width in widths)
    return "\n".join(line.rstrip() for line in (
        rule, *(" ".join(map(str.ljust, head, widths)) for head in heads), rule,
        *(" ".join(pad(cell, width) for pad, cell, width in zip(pads, row, widths))
          for row in rows), rule))


def values(records, key):
    """Different values, in the order of their first appearance."""
    return list(dict.fromkeys(record[key] for record in records))


def ms(time):
    return f"{time:,.0f}" if time >= 100 else f"{time:.1f}"


def span(times, digits=0):
    """The least and the greatest"""
    least, most = (f"{pick(times):,.{digits}f}" for pick in (min, max))
    return least if least == most else f"{least} to {most}"
