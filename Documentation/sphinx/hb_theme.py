# SPDX-License-Identifier: GPL-2.0
#
# Debian 12 ships the script of the theme Furo as a module, but the pages load it as a plain script.
# It then fails, and there is no switch between light and dark. A browser loads no module from a
# file, so this joins the script with the one that it imports.

import re
from pathlib import Path

from sphinx.application import Sphinx

IMPORT = re.compile(r'import Gumshoe from "(.*)";')


def join_scripts(app: Sphinx, error: Exception | None) -> None:
    script = Path(app.outdir, "_static/scripts/furo.js")
    if not error and script.exists():
        script.write_text(IMPORT.sub(lambda match: (script.parent / match[1]).read_text("utf-8"),
                                     script.read_text("utf-8")), "utf-8")


def setup(app: Sphinx) -> None:
    app.connect("build-finished", join_scripts)
