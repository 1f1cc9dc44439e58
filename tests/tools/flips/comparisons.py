# SPDX-License-Identifier: GPL-2.0
"""Finds the comparisons in a file of C, and puts each behind the switch of flip.h.

This needs no parser. An operand ends at the first operator that binds less tightly than the
comparison, and the compiler and a run without flips show whether the result is right.
"""

import re
from collections import Counter
from dataclasses import dataclass

FLIPPED = {"<": "<=", "<=": "<", ">": ">=", ">=": ">", "==": "!=", "!=": "=="}
EQUALITY = {"==", "!="}
LOOSER = {"&", "^", "|", "&&", "||", "?", ":", ",", ";", "return", "\n",
          "=", "+=", "-=", "*=", "/=", "%=", "&=", "^=", "|=", "<<=", ">>="}
OPENING, CLOSING = {"(", "[", "{"}, {")", "]", "}"}
TOKEN = re.compile(r"""
    (?P<skipped> /\*.*?\*/ | //[^\n]* | ^\#\s*(?:include|if|elif)\b[^\n]* | \\\n )
  | "(?:\\.|[^"\\])*" | '(?:\\.|[^'\\])*' | \w+ | -> | \+\+ | -- | && | \|\|
  | (?:<<|>>|[-+*/%&|^<>=!])=? | \S""", re.S | re.M | re.X)
FUNCTION = re.compile(r"^(?:[#\w].*?[ *])??(?!__)(\w+)\(", re.M)


@dataclass
class Comparison:
    """The offsets are those of the whole expression, and of its operator."""

    file: str
    line: int
    name: str
    number: int
    start: int
    at: int
    end: int
    operator: str

    def __str__(self) -> str:
        return f"{self.file}:{self.line}: {self.name}"


def is_address_of(words: list[str], i: int) -> bool:
    return words[i] == "&" and not re.search(r"[\w)\]]$", words[i - 1].removeprefix("return"))


def operand_end(words: list[str], at: int, step: int) -> int:
    """The last token of the operand that lies from the operator in the direction of step"""
    stops = LOOSER if words[at] in EQUALITY else LOOSER | EQUALITY
    enter, leave = (OPENING, CLOSING) if step > 0 else (CLOSING, OPENING)
    depth, i = 0, at + step
    while depth or not (words[i] in leave or words[i] in stops and not is_address_of(words, i)):
        depth += (words[i] in enter) - (words[i] in leave)
        i += step
    return i - step


def find(file: str, text: str, first_number: int) -> list[Comparison]:
    """A name has the function and the expression, so it stays when lines move."""
    tokens = [token for token in TOKEN.finditer(text) if not token["skipped"]]
    words = [token[0] for token in tokens]
    functions = list(FUNCTION.finditer(text))
    found: list[Comparison] = []
    seen: Counter[str] = Counter()
    for i, token in enumerate(tokens):
        if token[0] not in FLIPPED:
            continue
        start = tokens[operand_end(words, i, -1)].start()
        end = tokens[operand_end(words, i, 1)].end()
        function = [function[1] for function in functions if function.start() < start][-1]
        name = f"{function}: {' '.join(text[start:end].split())}"
        seen[name] += 1
        if seen[name] > 1:
            name += f" #{seen[name]}"
        found.append(Comparison(file, text.count("\n", 0, token.start()) + 1, name,
                                first_number + len(found), start, token.start(), end, token[0]))
    return found


def with_switches(text: str, comparisons: list[Comparison]) -> str:
    edits: list[tuple[int, int, int, str]] = []
    for it in comparisons:
        kind = "EQUAL" if it.operator in EQUALITY else "ORDER"
        # Of two comparisons that begin together, the longer one is outside.
        edits.append((it.start, -it.end, 0, f"FLIP_{kind}({it.number}, "))
        edits.append((it.end, 0, 0, ")"))
        if kind == "ORDER":
            edits.append((it.at, 0, len(it.operator), f", {it.operator}, {FLIPPED[it.operator]},"))
    for at, _, replaced, new in sorted(edits, reverse=True):
        text = text[:at] + new + text[at + replaced:]
    return text
