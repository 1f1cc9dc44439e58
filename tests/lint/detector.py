#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# detector.py: no file of the detector includes a header of a feature, or names one of its
# functions. kmod/Kbuild says whose a file is, because wire/ and rules/ serve all. Prints how
# often the detector calls upcall.h.

import re
import sys
from pathlib import Path

TOP = Path("kmod")
DETECTOR_ONLY = ("peer", "path", "cpu")
SHARED = ("node", "wire", "rules")
# A path embeds the state of its BFD session, so it needs the types.
EMBEDDED = "path/bfd.h"
# rules/backing.c includes this file, so Kbuild does not list it.
UNLISTED = {"rules/choice": "floating"}


def code_of(file: Path) -> str:
    """Without comments, but with all lines"""
    return re.sub(r"/\*.*?\*/", lambda comment: "\n" * comment[0].count("\n"),
                  file.read_text(), flags=re.S)


def owners() -> dict[str, str]:
    """For each source, and for the header of the same name, its list in Kbuild"""
    lists = re.findall(r"^hb-(\w+) :=(.*)", (TOP / "Kbuild").read_text().replace("\\\n", ""), re.M)
    return UNLISTED | {each.removesuffix(".o"): name for name, objects in lists
                       for each in objects.split()}


def main() -> bool:
    listed, wrong = owners(), []
    detector, features = {}, {}
    for file in sorted(TOP.glob("*/*.[ch]")):
        name, folder = str(file.relative_to(TOP)), file.parent.name
        usual = "detector" if folder in DETECTOR_ONLY + SHARED else folder.replace("netlink", "top")
        owner = listed.get(name[:-2], usual)
        if file.suffix == ".c" and name[:-2] not in listed:
            wrong.append(f"{name} is in no list of Kbuild")
        elif owner != usual and folder not in SHARED:
            wrong.append(f"{name} belongs into the list hb-{usual} of Kbuild")
        if owner == "detector":
            detector[name] = code_of(file)
        elif owner != "top":
            features[name] = code_of(file)
    functions = {function for code in features.values()
                 for function in re.findall(r"^(?:\w[^(\n]*\b)?(hb_\w+)\(", code, re.M)}
    for name, code in detector.items():
        for number, line in enumerate(code.splitlines(), 1):
            used = [word for word in re.findall(r"(?<!struct )\bhb_\w+", line) if word in functions]
            if name != EMBEDDED:
                used += [header for header in re.findall(r'#\s*include\s*["<](.*)[">]', line)
                         if header in features]
            wrong += [f"{name}:{number}: {each} belongs to a feature; go through upcall.h"
                      for each in used]
    calls = sum(len(re.findall(r"hb_upcall_\w+\(", code)) for code in detector.values())
    print(f"# the detector calls upcall.h in {calls} places", *wrong, sep="\n")
    return bool(wrong)


sys.exit(main())
