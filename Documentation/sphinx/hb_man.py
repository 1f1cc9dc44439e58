# SPDX-License-Identifier: GPL-2.0
#
# The man pages as pages of the site. mandoc writes their text. Their titles become sections of
# docutils, so that the navigation and the search know them.

import html
import os
import re
import subprocess
from pathlib import Path

from docutils import nodes  # type: ignore
from sphinx.application import Sphinx
from sphinx.parsers import Parser

TITLE = re.compile(r'<section class="(S[hs])">\s*<h\d[^>]*>(.*?)</h\d>', re.S)
OTHER_PAGE = re.compile(r'<a class="Xr" href="([^"]+)">(.*?)</a>', re.S)
GUIDE = re.compile(r'<span class="Pa">/usr/share/doc/hbctl/(Documentation/\S+)\.rst</span>')
# The head and the foot, and the links of words to themselves
NOISE = re.compile(r'<table class="(head|foot)">.*?</table>|</section>|<div class="manual-text">|'
                   r'</div>\s*(?=<table class="foot">)|'
                   r'(?<=<a) class="permalink" href="[^"]*"', re.S)


def section(document: nodes.document, title: str) -> nodes.section:
    node = nodes.section("", nodes.title("", title), names=[nodes.fully_normalize_name(title)])
    document.note_implicit_target(node)
    return node


class ManParser(Parser):
    supported = ("man",)

    def parse(self, inputstring: str, document: nodes.document) -> None:
        file = Path(document["source"])
        page = part = section(document, f"{file.stem}({file.suffix[1:]})")
        page["classes"].append("man")
        document.append(page)
        pieces = TITLE.split(self.render(inputstring, file))
        for level, title, text in zip(pieces[1::3], pieces[2::3], pieces[3::3], strict=True):
            words = html.unescape(re.sub("<.*?>", "", title)).split()
            node = section(document, " ".join(words))
            # mandoc's own links use this anchor.
            node["ids"].append("_".join(words))
            node.append(nodes.raw("", text, format="html"))
            (page if level == "Sh" else part).append(node)
            if level == "Sh":
                part = node

    def render(self, source: str, file: Path) -> str:
        top = Path(self.env.srcdir)

        def link(page: Path, text: str) -> str:
            return f'<a href="{os.path.relpath(page, file.parent)}.html">{text}</a>'

        def other_page(match: re.Match[str]) -> str:
            for page in top.glob(f"hbctl/*/{match[1]}"):
                return link(page.with_suffix(""), match[2])
            return match[2]

        text = subprocess.run(["mandoc", "-T", "html", "-O", "fragment,man=%N.%S"], input=source,
                              stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout
        text = OTHER_PAGE.sub(other_page, NOISE.sub("", text))
        return GUIDE.sub(lambda match: link(top / match[1], match[0]), text)


def setup(app: Sphinx) -> None:
    app.add_source_parser(ManParser)
    for number in 3, 5, 7, 8:
        app.add_source_suffix(f".{number}", "man")
