# SPDX-License-Identifier: GPL-2.0
#
# A link in a page names a file of the project, and an anchor as a forge spells it. This makes such
# links work in the site. `man hbctl` becomes a link too.

import collections
import os
import re
import shutil
from pathlib import Path
from urllib.parse import urlsplit

from docutils import nodes  # type: ignore
from sphinx.application import Sphinx
from sphinx.util import logging


def add_anchors(app: Sphinx, doctree: nodes.document) -> None:
    """A forge drops punctuation where docutils writes a hyphen, and numbers repeated titles."""
    seen: collections.Counter[str] = collections.Counter()
    for section in doctree.findall(nodes.section):
        slug = re.sub(r"[^\w\- ]", "", section[0].astext().lower()).replace(" ", "-")
        anchor = f"{slug}-{seen[slug]}" if seen[slug] else slug
        seen[slug] += 1
        if anchor not in doctree.ids:
            section["ids"].append(anchor)


def follow(app: Sphinx, docname: str, link: nodes.reference) -> None:
    url = urlsplit(link.get("refuri", ""))
    if url.scheme or url.netloc or not url.path or link.get("internal"):
        return
    name = os.path.normpath(os.path.join(os.path.dirname(docname), url.path))
    file, page = Path(app.srcdir, name), app.env.path2doc(name)
    if page in app.env.found_docs:
        link["refuri"] = app.builder.get_relative_uri(docname, page) + \
            (f"#{url.fragment}" if url.fragment else "")
        link["internal"] = True
    elif file.is_file() and not name.startswith(".."):
        copy = Path(app.outdir, name)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(file, copy)
    else:
        # Only a forge can show a folder.
        if not file.is_dir():
            logging.getLogger(__name__).warning(
                "the project has no file %s; a link counts from the folder of its page", name,
                location=link)
        link.replace_self(link.children)


def link_man_page(app: Sphinx, docname: str, literal: nodes.literal) -> None:
    command = re.fullmatch(r"man\s+(\S+)", literal.astext())
    if not command or isinstance(literal.parent, nodes.reference):
        return
    for page in app.env.found_docs:
        if page.startswith("hbctl/") and page.endswith(f"/{command[1]}"):
            literal.replace_self(nodes.reference(
                "", "", literal.deepcopy(), internal=True,
                refuri=app.builder.get_relative_uri(docname, page)))


def rewrite(app: Sphinx, doctree: nodes.document, docname: str) -> None:
    for link in list(doctree.findall(nodes.reference)):
        follow(app, docname, link)
    for literal in list(doctree.findall(nodes.literal)):
        link_man_page(app, docname, literal)


def setup(app: Sphinx) -> None:
    app.connect("doctree-read", add_anchors)
    app.connect("doctree-resolved", rewrite)
