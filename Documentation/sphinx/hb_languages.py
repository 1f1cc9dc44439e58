# SPDX-License-Identifier: GPL-2.0
#
# Highlights the indented blocks of the pages. They name no language, so their text decides.

import re

from docutils import nodes  # type: ignore
from sphinx.application import Sphinx

COMMANDS = ("apt|dnf|echo|exec|export|for|hbctl|helm|insmod|install|ip|journalctl|kubectl|make|"
            "modprobe|nft|printf|sed|ss|sysctl|systemctl|systemd-run|tests/\\S+|until|vtysh|zypper")
LANGUAGES = {
    "console": r"\$ ",
    "ini": r"\[[A-Z].*\]$|[A-Z]\w*=\S*( [^=\n]*)?$",
    "json": r'\{"',
    "python": r"import |\w+ = os\.",
    "yaml": r"\w+:\n +\S",
    "bash": rf"#!/bin/|({COMMANDS})\s",
}


def name_languages(app: Sphinx, doctree: nodes.document) -> None:
    for block in doctree.findall(nodes.literal_block):
        if block.get("language", "none") in ("none", "default", ""):
            block["language"] = next((name for name, start in LANGUAGES.items()
                                      if re.match(start, block.astext(), re.M)), "text")
            # A wrong guess is no reason to fail.
            block["force"] = True


def setup(app: Sphinx) -> None:
    app.connect("doctree-read", name_languages)
