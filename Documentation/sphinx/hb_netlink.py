# SPDX-License-Identifier: GPL-2.0
#
# The netlink specification as a page of the site. The pages link to hb.yaml, which a forge and the
# installed manual show as it is. The kernel's generator of such pages would need its source.

from typing import Any

import yaml  # type: ignore
from docutils import nodes  # type: ignore
from hb_man import section
from sphinx.application import Sphinx
from sphinx.parsers import Parser


def describe(value: Any) -> list[nodes.Element]:
    """A mapping becomes its doc and a list of its other keys. Lists of words take one line."""
    if isinstance(value, dict):
        doc = describe(value["doc"]) if "doc" in value else []
        rest = {key: part for key, part in value.items() if key not in ("name", "doc")}
        return doc + [terms(rest)] if rest else doc
    if not isinstance(value, list):
        return [nodes.paragraph("", str(value))]
    if isinstance(value[0], dict):
        return [terms({entry["name"]: entry for entry in value})]
    return describe(", ".join(value))


def terms(values: dict[str, Any]) -> nodes.field_list:
    return nodes.field_list("", *(
        nodes.field("", nodes.field_name("", name), nodes.field_body("", *describe(value)))
        for name, value in values.items()))


class SpecParser(Parser):
    supported = ("netlink",)

    def parse(self, inputstring: str, document: nodes.document) -> None:
        spec = yaml.safe_load(inputstring)
        page = section(document, "Netlink messages")
        page.extend(describe(spec["doc"]))
        document.append(page)
        for title, entries in (("Operations", spec["operations"]["list"]),
                               ("Multicast groups", spec["mcast-groups"]["list"]),
                               ("Definitions", spec["definitions"]),
                               ("Attribute sets", spec["attribute-sets"])):
            part = section(document, title)
            page.append(part)
            for entry in entries:
                node = section(document, entry["name"])
                node.extend(describe(entry))
                part.append(node)


def setup(app: Sphinx) -> None:
    app.add_source_parser(SpecParser)
    app.add_source_suffix(".yaml", "netlink")
