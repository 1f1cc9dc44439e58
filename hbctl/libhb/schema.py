#!/usr/bin/env python3
# SPDX-License-Identifier: LGPL-2.1-or-later
#
# schema.py SPECIFICATION [--json]: print the tables that request.h declares: the attributes
# of each set, the names of enum values, and the operations. With --json, print the JSON
# Schema of what hbctl prints.

import json
import re
import sys
import textwrap

import yaml

# How to read an integer, by the name of its attribute
KINDS = {
    r"^(remote-|peer-|service-)?(id|incarnation|session)$": "HEX",
    r"-ns$": "NS",
    r"-us$": "US",
    r"-ppb$": "PPB",
    r"^(dry-run|enabled|gasp|listed|one-way|remote-defect|remote-maintenance)$": "BOOL",
    r"^(multihop|passive|polling|remote-demand|(remote-)?c-bit|withdraw)$": "BOOL",
    r"^(address-dry-run|allow-split-brain|follow-leader|service-optional)$": "BOOL",
    r"^other-(addresses|holders|service|preempt)$": "BOOL",
    r"^(waits|demoted|paths-down|unconfirmed|yields|move-missed|lossy|lives|hangs)$": "BOOL",
    r"^(rolled-back|report-absent|any-address|strict|leads|recalled|failed|unsettled)$": "BOOL",
    r"^(keys-set|key-found)$": "SLOTS",
    r"^(in-|out-)?ifindex$": "DEV",
}
SIZES = {"u16": 2, "u32": 4}

with open(sys.argv[1], encoding="utf-8") as file:
    spec = yaml.safe_load(file)
sets = {each["name"]: each for each in spec["attribute-sets"]}
enums = {each["name"] for each in spec["definitions"] if each["type"] == "enum"}
printed = set()


def c_name(name):
    return name.replace("-", "_")


def kind(attr):
    if attr["type"] == "string":
        return "STRING"
    if attr["type"] == "nest":
        return "LIST" if attr.get("multi-attr") else "NEST"
    if attr.get("display-hint") in ("ipv4", "ipv6"):
        return "ADDR"
    if attr.get("display-hint") == "mac":
        return "MAC"
    if attr.get("enum") in enums:
        return "ENUM"
    if attr["type"] in ("binary", "flag"):
        return "NONE"
    if attr["name"] == "id" and attr["type"] == "u32":
        return "UINT"
    return next((kind for pattern, kind in KINDS.items() if re.search(pattern, attr["name"])),
                "UINT")


def limit(value):
    """The number, or the constant of the header"""
    value = {"s32-max": 2 ** 31 - 1}.get(value, value)
    return value if isinstance(value, int) else f'HB_{value.replace("-", "_").upper()}'


def needs(item):
    """The feature that the description of an operation, attribute or value names, or None"""
    found = re.search(r"Needs\s+the\s+feature\s+([\w-]+)\.", item.get("doc", ""))
    return found and f"HB_FEATURE_{c_name(found[1]).upper()}"


def print_set(name):
    """The set, after the sets that are nested in it"""
    whole = sets[name].get("subset-of", name)
    if whole in printed:
        return whole
    printed.add(whole)
    lines = []
    for attr in sets[whole]["attributes"]:
        line = f'"{attr["name"]}", HB_KIND_{kind(attr)}'
        if attr["type"] in SIZES:
            line += f', {SIZES[attr["type"]]}'
        if "enum" in attr:
            names = f'.names = &{c_name(attr["enum"])}_names'
            line += (",\n\t  " if len(line + names) > 65 else ", ") + names
        if needs(attr):
            line += f",\n\t  .needs = {needs(attr)}"
        checks = attr.get("checks", {})
        if attr["type"] in SIZES and "max" in checks:
            line += f',\n\t  .min = {limit(checks.get("min", 0))}, .max = {limit(checks["max"])}'
        if "nested-attributes" in attr:
            line += f', .nest = &{c_name(print_set(attr["nested-attributes"]))}_set'
        lines.append(f"\t{{ {line} }},")
    print(f"static const struct hb_set {c_name(whole)}_set = {{",
          f'\t"{whole}", {len(lines)}, (const struct hb_attr[]){{', "\t{ },", *lines, "} };\n",
          sep="\n")
    return whole


TEXT, NUMBER = {"type": "string"}, {"type": "integer", "minimum": 0}
TIMING = {"detect": TEXT, **dict.fromkeys((
    "interval_us", "multiplier", "detect_us", "mistake_every_ns", "seen", "surely_not_within_ns",
    "late"), NUMBER)}
# What hbctl computes itself
COMPUTED = {
    "tune": {"name": TEXT, **dict.fromkeys((
        "beats", "span_ns", "lost", "bursts", "longest_burst", "mistakes", "loss_ppb",
        "loss_again_ppb", "gap_max_ns", "delays", "late_max_ns", "outages", "outage_max_ns"),
        NUMBER),
        "groups": {"type": "array", "items": {
            "type": "object", "additionalProperties": False, "properties": {
                "name": TEXT, "lease_time_us": NUMBER, "default_lease_time_us": NUMBER}}},
        **dict.fromkeys(("present", "proposed"), {
            "type": "object", "additionalProperties": False, "properties": TIMING})},
    "members": {**dict.fromkeys(("name", "state", "addr"), TEXT), "since_ns": NUMBER},
    "ok-to-stop": {
        **dict.fromkeys(("ok", "claimed"), {"type": "boolean"}),
        "losses": {"type": "array", "items": {
            "type": "object", "additionalProperties": False, "properties": dict.fromkeys(
                ("group", "text"), TEXT)}}},
    "doctor": dict.fromkeys(("check", "problem", "remedy", "cause"), TEXT),
    "health": {"status": TEXT, "symptoms": {"type": "array", "items": {
        "type": "object", "additionalProperties": False, "properties": dict.fromkeys(
            ("problem", "level", "subject", "text", "remedy"), TEXT)}}},
}


def json_key(attr):
    """As json_name() in hbctl"""
    if attr.get("display-hint") in ("ipv4", "ipv6"):
        return attr["name"][:-1]
    if attr.get("enum") == "event-type":
        return "event"
    name = {"path": "paths"}.get(attr["name"], attr["name"]) if "nested-attributes" in attr \
        else attr["name"]
    return name.replace("-", "_")


def json_type(attr):
    name = attr.get("nested-attributes")
    nest = {"$ref": f'#/$defs/{sets.get(name, {}).get("subset-of", name)}'}
    return {
        "HEX": {"type": "string", "pattern": "^0x[0-9a-f]{16}$"},
        "BOOL": {"type": "boolean"},
        "SLOTS": {"type": "array", "items": NUMBER},
        "ENUM": {"type": "string"},
        "STRING": {"type": "string"},
        "ADDR": {"type": "string"},
        "MAC": {"type": "string", "pattern": "^[0-9a-f]{2}(:[0-9a-f]{2}){5}$"},
        "NEST": nest,
        "LIST": {"type": "array", "items": nest},
    }.get(kind(attr), NUMBER)


def json_object(each, **more):
    """An object has no other keys, so a new key needs a new schema."""
    properties = {}
    for attr in each["attributes"]:
        if kind(attr) == "NONE":
            continue
        # A copy, because the description below belongs to this attribute only
        properties[json_key(attr)] = dict(json_type(attr))
        if "enum" in attr:
            entries = next(enum["entries"] for enum in spec["definitions"]
                           if enum["name"] == attr["enum"])
            # A newer module may have more values.
            properties[json_key(attr)] = {"anyOf": [
                {"enum": [entry["name"] for entry in entries]},
                {"type": "string", "pattern": "^unknown-[0-9]+$"}]}
        if "doc" in attr:
            properties[json_key(attr)]["description"] = " ".join(attr["doc"].split())
        if kind(attr) == "DEV":
            properties[json_key(attr).replace("ifindex", "dev")] = {
                "type": "string", "description": "Name of this device."}
    return {"type": "object", "additionalProperties": False,
            "properties": {**properties, **more}}


def print_json():
    objects = {name: each for name, each in sets.items()
               if "subset-of" not in each and name != "module"}
    stats = {"stats": {"$ref": "#/$defs/stats"}}
    defs = {name: json_object(each) for name, each in objects.items()
            if name not in ("change", "services", "groups", "events")}
    defs["node"] = json_object(sets["node"], **stats)
    defs["path"] = json_object(sets["path"], stats={"$ref": "#/$defs/path-stats"},
                               peer={"type": "string", "description": "Name of the peer."})
    defs["group"] = json_object(sets["group"], successor={
        "type": "string", "description": "The member that would take the addresses over."})
    state = defs["peer"]["properties"]["state"]
    defs["event"] = json_object(sets["event"], state=state)
    event = {"event": {"enum": ["sync", "overrun", "lost"]},
             **dict.fromkeys(("peers", "seq", "first_seq", "last_seq"), NUMBER)}
    defs["notice"] = {"type": "object", "additionalProperties": False, "properties": event,
                      "description": "A line of the monitor that is about its events."}
    defs["snapshot"] = json_object(sets["peer"], event={"const": "snapshot"},
                                   peer={"type": "string", "description": "Name of the peer."})
    defs["worker"] = {
        "type": "object", "additionalProperties": False, "required": ["worker", "state"],
        "description": "A line of 'hbctl workers', or an element of 'hbctl workers show'.",
        "properties": {
            "worker": TEXT, "state": {"enum": ["ready", "paused", "lost"]}, "reason": TEXT,
            "incarnation": defs["event"]["properties"]["incarnation"],
            "service_incarnation": defs["event"]["properties"]["service_incarnation"],
            "realtime_ns": NUMBER}}
    entry = {
        "type": "object", "additionalProperties": False,
        "required": ["node", "alive", "addresses", "state", "reason"],
        "properties": {
            "node": TEXT, "alive": {"type": "boolean"},
            "addresses": {"type": "array", "items": TEXT},
            "state": {"enum": ["up", "down", "unknown"]}, "reason": TEXT,
            "blame": {"const": "local"},
            "incarnation": {"type": "string", "pattern": "^0x[0-9a-f]{16}$"}}}
    defs["watch"] = {
        "type": "object", "additionalProperties": False, "required": ["nodes"],
        "description": "A line of 'hbctl watch'.",
        "properties": {"service": TEXT, "partial": {"const": True},
                       "nodes": {"type": "array", "items": entry}}}
    defs.update((name, {"type": "object", "additionalProperties": False, "properties": keys})
                for name, keys in COMPUTED.items())
    lists = ["node", "peer", "path", "service", "group", "member", "event", "stats",
             "path-stats", "worker", *COMPUTED]
    overview = {"type": "object", "additionalProperties": False, "properties": {
        "node": {"$ref": "#/$defs/node"},
        "peers": {"type": "array", "items": {"$ref": "#/$defs/peer"}},
        "health": {"$ref": "#/$defs/health"}}}
    print(json.dumps({
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": "What hbctl -j prints",
        "description": "watch, monitor and workers print an object a line, and other commands "
                       "print an array.",
        "anyOf": [{"$ref": f"#/$defs/{name}"}
                  for name in ("event", "snapshot", "notice", "worker", "watch")] +
                 [{"type": "array", "items": {"$ref": f"#/$defs/{name}"}} for name in lists] +
                 [{"type": "array", "items": overview}],
        "$defs": defs}, indent=1))


if "--json" in sys.argv:
    print_json()
    sys.exit()
print("// SPDX-License-Identifier: LGPL-2.1-or-later",
      f"/* `make regen` generates this file from {sys.argv[1].rsplit('/', 1)[-1]}. */",
      '#include "request.h"\n', sep="\n")
for each in spec["definitions"]:
    if each["type"] in ("enum", "flags"):
        words = ", ".join(f'"{entry["name"]}"' for entry in each["entries"])
        end = "} };\n"
        if any(map(needs, each["entries"])):
            masks = "".join(f"\t{needs(entry) or 0},\n" for entry in each["entries"])
            end = "}, (const __u64[]){\n" + masks + end
        print(f'static const struct hb_names {c_name(each["name"])}_names = {{',
              f'\t"{each["name"]}", {len(each["entries"])}, (const char *const[]){{',
              textwrap.fill(words, 72, initial_indent="\t", subsequent_indent="\t",
                            break_on_hyphens=False), end, sep="\n")
operations = {each["name"]: each for each in spec["operations"]["list"]}
rows = []
for name, each in operations.items():
    like = operations[each.get("notify", name)]
    rows.append(f'\t[HB_CMD_{c_name(name).upper()}] = {{ '
                f'&{c_name(print_set(like["attribute-set"]))}_set'
                f'{", true" if "dump" in each else ""}'
                f'{f", .needs = {needs(each)}" if needs(each) else ""} }},')
print("const struct hb_operation hb_operations[] = {", *rows, "};", sep="\n")
