# SPDX-License-Identifier: GPL-2.0
#
# Compares two netlink specifications. Each function yields its complaints.

import re

# What the payload of an attribute means
MEANING = ("type", "enum", "nested-attributes", "multi-attr", "byte-order", "value")


def by_name(items):
    return {item["name"]: item for item in items}


def listed(operation, direction):
    """The attributes of a request or a reply"""
    body = operation.get("do") or operation.get("dump") or {}
    return body.get(direction, {}).get("attributes", [])


def appended(what, old, new, keys):
    """The number of an item is its place in the list."""
    for place, item in enumerate(old):
        now = new[place] if place < len(new) else {"name": "nothing"}
        if now["name"] != item["name"]:
            yield f"{what}: {now['name']} has the number of {item['name']}"
            return
        for key in keys:
            if item.get(key) != now.get(key):
                yield f"{what} {item['name']}: {key} was {item.get(key)}, and is {now.get(key)}"


def limits(what, old, new):
    """Limits can only become wider. The constants that they name never change."""
    for key, now in new.get("checks", {}).items():
        was = old.get("checks", {}).get(key)
        numbers = isinstance(was, int) and isinstance(now, int)
        if now != was and not (numbers and key[:3] == ("min" if now < was else "max")):
            yield f"{what} {old['name']}: the limit {key} was {was}, and is {now}"


def only_appended(old, new):
    enums, sets = by_name(new["definitions"]), by_name(new["attribute-sets"])
    for each in old["definitions"]:
        yield from appended(each["name"], each.get("entries", []),
                            enums.get(each["name"], {}).get("entries", []), ["value"])
    for each in old["attribute-sets"]:
        name, now = each["name"], sets.get(each["name"], {}).get("attributes", [])
        if "subset-of" not in each:
            yield from appended(name, each["attributes"], now, MEANING)
        for attr in each["attributes"]:
            if attr["name"] in by_name(now):
                yield from limits(name, attr, by_name(now)[attr["name"]])
            else:
                yield f"{name} has lost {attr['name']}"
    yield from appended("groups", old["mcast-groups"]["list"], new["mcast-groups"]["list"], [])
    before, after = old["operations"]["list"], new["operations"]["list"]
    yield from appended("operations", before, after,
                        ("attribute-set", "flags", "notify", "mcgrp", "value"))
    for was in before:
        now = by_name(after).get(was["name"], {})
        for mode in {"do", "dump"} & set(was) - set(now):
            yield f"{was['name']} has lost {mode}"
        for direction in "request", "reply":
            for name in set(listed(was, direction)) - set(listed(now, direction)):
                yield f"the {direction} of {was['name']} has lost {name}"


def askable(spec, is_covered):
    """All that a request can contain, as pairs of a place and a description, except for what is
    inside of a covered item"""
    enums, sets = by_name(spec["definitions"]), by_name(spec["attribute-sets"])

    def inside(where, name, names):
        whole = by_name(sets[sets[name].get("subset-of", name)]["attributes"])
        for attr in map(whole.get, names):
            yield f"{where}.{attr['name']}", attr
            if is_covered(attr):
                continue
            for entry in enums[attr["enum"]]["entries"] if "enum" in attr else ():
                yield f"the value {entry['name']} of {attr['enum']}", entry
            if nest := attr.get("nested-attributes"):
                yield from inside(f"{where}.{attr['name']}", nest,
                                  by_name(sets[nest]["attributes"]))

    for operation in spec["operations"]["list"]:
        yield operation["name"], operation
        if listed(operation, "request") and not is_covered(operation):
            yield from inside(operation["name"], operation["attribute-set"],
                              listed(operation, "request"))


def feature_of(item):
    """As needs() in hbctl/libhb/schema.py"""
    found = re.search(r"Needs\s+the\s+feature\s+([\w-]+)\.", item.get("doc", ""))
    return found and found[1]


def features_named(old, new):
    """The released module has each of its own features, so they cannot stand for more. What is
    inside of something that names a new feature needs no name of its own."""
    def is_named(item):
        return feature_of(item) not in (None, *released)

    known = dict(askable(old, lambda _: False))
    released = by_name(by_name(old["definitions"])["feature"]["entries"])
    for place, item in dict(askable(new, is_named)).items():
        if place not in known and not is_named(item):
            yield f"{place} is new, so its doc has to say 'Needs the feature NAME.' of a new one"
