#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The bash completion and the manual page have the words and options of `hbctl help`. The
# completion also offers what hbctl says is known in the place of an unknown word. Stdin is
# the output of hbctl, as in output.golden.

import itertools
import re
import subprocess
import sys

OUTPUT = sys.stdin.read()
HELP = re.search(r"^\$ help\n([^$]+)", OUTPUT, re.MULTILINE)[1]
UNKNOWN = r"^\$ (.*?)(?<!\S)(\S+)(?!\S).*\n2! hbctl: unknown .* '\2'; known: (.*)"
# Answers each command line on stdin, of which _ is the word to complete.
COMPLETE = r"""
. hbctl/cli/hbctl.bash
hbctl() { printf 'PEER 1 PATH\n%.0s' 1 2; }
while read -ra COMP_WORDS; do
	COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
	COMP_WORDS[COMP_CWORD]=${COMP_WORDS[COMP_CWORD]#_}
	_hbctl
	echo "${COMPREPLY[*]}"
done"""
MEANING = {"NAME": "PEER", "PEER": "PEER", "SERVICE": "PEER", "NUMBER": "PATH"}
LONG = r"--[a-z][a-z-]+"
EVERYWHERE = {"--json", "--netns", "--color", "--version", "--help"}
TIMES = {"--timeout", "--duration"}


def words(text):
    return set(re.findall(r"(?<![\w-])[a-z][a-z-]*", text))


def verbs(name):
    """A command without a verb can have siblings with one."""
    return set(re.findall(rf"^hbctl {re.escape(name)} ([a-z]+)(?= |$)", HELP, re.MULTILINE))


def options():
    """Each command gets each option, and then so many words that it does not run."""
    names = re.findall(r"^hbctl ([a-z][a-z-]*(?: [a-z]+(?= |$))?)", HELP, re.MULTILINE)
    every = set(re.findall(LONG, HELP))
    tries = [(name, option) for name in names for option in sorted(every - EVERYWHERE)]
    lines = "".join(f"$ {name} {option} {'1s' if option in TIMES else 1}{' /' * 4}\n"
                    for name, option in tries if name != "service run")
    said = subprocess.run("build/ctl/golden", input=lines, text=True, check=True,
                          stdout=subprocess.PIPE).stdout
    taken = re.findall(r"^\$ (.*) (--\S+).*\n(?!.*has no option)", said, re.MULTILINE)
    for name in names:
        yield f"{name} -", EVERYWHERE | {option for its, option in taken if its == name}


def completions():
    """Command lines, and what the completion has to offer there."""
    for before, _, known in re.findall(UNKNOWN, OUTPUT, re.MULTILINE):
        if not before.startswith("help"):
            yield f"{before}_", set(known.split(", "))
    yield from options()
    for line in re.findall("^hbctl (.+)", HELP, re.MULTILINE):
        name = re.match(r"[a-z][a-z-]*( [a-z]+(?= |$))*", line)[0]
        rest = line[len(name):].split()
        before = name
        again = set()
        while rest and (rest[0][0].isupper() or "|" in rest[0]):
            many = "..." in rest[0]
            offers = re.sub(r"\[.*?\]|\.{3}", "", rest.pop(0)).split("|")
            offers = {MEANING.get(word, word) for word in offers
                      if word not in ("ADDR", "GROUP") and name not in ("peer add", "service add")}
            yield f"{before} _", offers
            before += " x"
            again = offers if many else again
        rest = " ".join(rest)
        for word, choice in re.findall(r"([a-z-]+) ([a-z\d][a-z\d-]*(?:\|[a-z\d-]+)+)", rest):
            yield f"{before} {word} _", set(choice.split("|"))
            rest = rest.replace(f"{word} {choice}", word)
        offers = again | words(re.sub(r"--[a-z]+ [A-Z]+|" + LONG, "", rest))
        if re.match(r"\[(NAME|NODE|PEER|SERVICE)", rest):
            offers.add("PEER")
        if not rest.startswith("[FILE]"):
            yield f"{before} _", offers


def check_completion():
    expected = list(completions())
    lines = "".join(f"hbctl {line}\n" for line, _ in expected)
    got = subprocess.run(("bash", "-c", COMPLETE), input=lines, text=True, check=True,
                         stdout=subprocess.PIPE).stdout.splitlines()
    for (line, offers), reply in zip(expected, got):
        offers |= verbs(line.removesuffix(" _"))
        yield f"completion of '{line}'", offers, set(reply.split())


def check_manual():
    with open("hbctl/man/hbctl.8", encoding="utf-8") as file:
        page = file.read().replace("\\\n", "")
    yield "options", set(re.findall(LONG, HELP)), \
        {f"--{name}" for name in re.findall(r"Fl Fl ([a-z-]+)", page)}
    for line in re.findall("^hbctl (.+)", HELP, re.MULTILINE):
        name = re.match("[a-z-]+( [a-z]+)?", line)[0]
        about = [synopsis for synopsis in re.findall("^.It Cm (.*)", page, re.MULTILINE)
                 if synopsis.startswith(name)]
        known = set()
        for synopsis in about:
            for part in re.findall(r"(?:^|Cm )([a-z][a-z -]*)", synopsis):
                known |= set(part.split())
        if not any("Ar words" in synopsis for synopsis in about):
            yield f"{name} in the manual page", words(re.sub(LONG, "", line)) | verbs(name), known


bad = 0
for what, want, has in itertools.chain(check_completion(), check_manual()):
    # `dev` is another way to write ADDR%DEV, and `--since` to write `since`.
    if want - {"dev", "--since"} != has - {"dev", "--since"}:
        print(f"{what}: too much {sorted(has - want)}, too little {sorted(want - has)}")
        bad = 1
sys.exit(bad)
