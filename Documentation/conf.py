# SPDX-License-Identifier: GPL-2.0
#
# `make html`: the manual as a site. The pages are written for a forge, without any markup of
# Sphinx. The extensions in sphinx/ add what a site needs. The site has the folders of the project.

import sys
from pathlib import Path

from sphinx.application import Sphinx

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE / "sphinx"))
sys.dont_write_bytecode = True

project = "hb"
version = release = "".join(file.read_text().strip() for file in HERE.parent.glob("VERSION"))
extensions = ["myst_parser", "hb_contents", "hb_languages", "hb_links", "hb_man", "hb_netlink",
              "hb_theme"]
root_doc = f"{HERE.name}/index"
include_patterns = [f"{HERE.name}/**", "*.md", "kmod/*.md", "hbctl/*.md", "tests/**.md",
                    "tests/**.rst", "hbctl/man/*", "hbctl/libhb/*.3"]
exclude_patterns = ["build", ".*"]
# It would turn --check into a dash.
smartquotes = False
# hb_links handles the links of all formats.
myst_all_links_external = True

html_theme = "furo"
html_title = f"hb {version}"
html_static_path = ["sphinx/static"]
html_css_files = ["hb.css"]
html_search_scorer = str(HERE / "sphinx/scorer.js")
# The theme's own style writes the names of settings in yellow on white.
pygments_style = "default"
html_copy_source = html_show_copyright = html_use_index = False


def setup(app: Sphinx) -> None:
    """The README and the man pages lie outside of this folder."""
    app.srcdir = type(app.srcdir)(HERE.parent)
