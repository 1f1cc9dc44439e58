#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# later.py TREE: turn a copy of the sources into version 1.0.0, as a developer would. It has
# the feature `later`, with an operation, an attribute and a value. Its replies have a counter
# and a type of event that no earlier program knows.

import sys
from pathlib import Path

import yaml

NEEDS = "Needs the feature later."


def named(items, name):
    return next(item for item in items if item["name"] == name)


def extend(spec, doc=NEEDS):
    enums, sets = spec["definitions"], spec["attribute-sets"]
    operations = spec["operations"]["list"]
    named(enums, "feature")["entries"].append({"name": "later", "doc": "For tests."})
    named(enums, "detect")["entries"].append({"name": "later", "doc": doc})
    named(sets, "node")["attributes"].append({"name": "later", "type": "u32", "doc": doc})
    named(operations, "node-set")["do"]["request"]["attributes"].append("later")
    operations.append({"name": "later-set", "doc": doc, "attribute-set": "node",
                       "do": {"request": {"attributes": ["name"]}}})
    named(enums, "event-type")["entries"].append({"name": "later", "doc": "A mistake."})
    named(sets, "stats")["attributes"].append({"name": "later", "type": "uint"})
    named(operations, "stats-get")["do"]["reply"]["attributes"].append("later")
    return spec


def main(tree):
    (tree / "VERSION").write_text("1.0.0\n")
    spec = tree / "Documentation/netlink/specs/hb.yaml"
    text = spec.read_text()
    licence = text.partition("\n")[0]
    spec.write_text(licence + "\n" + yaml.safe_dump(extend(yaml.safe_load(text)), sort_keys=False))
    for source in tree.glob("kmod/*/*.c"):
        source.write_text(source.read_text().replace("EVENT_TYPE_MISTAKE", "EVENT_TYPE_LATER"))
    with open(tree / "kmod/netlink/get.c", "a", encoding="utf-8") as file:
        file.write("int hb_nl_later_set_doit(struct sk_buff *skb, struct genl_info *info)\n"
                   "{ return 0; }\n")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
