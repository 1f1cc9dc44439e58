#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Each attribute that a request can set takes its smallest, its largest and a middle
# value. The kernel and hbctl then show this value, in the right unit. Values outside of
# the limits are refused, name the attribute, and change nothing. New attributes in the
# specification are tested without a change here.

import functools
import os
import re
import struct
import sys
import tempfile

import nodes
from attributes import ADDRESS, OF_BFD, key, settings
from nodes import Node, check

PEER = {"name": "p", "path": [{"addr4": ADDRESS}], "enabled": 0}
UNITS = {"ns": 1, "us": 10 ** 3, "ms": 10 ** 6, "s": 10 ** 9, "m": 60 * 10 ** 9,
         "h": 3600 * 10 ** 9, "d": 86400 * 10 ** 9}
NO_END = 2 ** 64 - 1
REQUESTS = ("node-set", "peer-new", "peer-set")
# hbctl names some attributes in another way.
JSON = {"path": "paths", "addr4": "addr", "addr6": "addr"}
WORDS = {"addr4": "addr", "addr6": "addr"}
FLAGS = ("multihop", "passive", "c-bit", "withdraw", "report-absent", "strict")


def merged(attrs, more):
    """Both requests in one; the second one counts more."""
    both = {**attrs, **more}
    if "path" in attrs and "path" in more and "addr6" not in more["path"][0]:
        both["path"] = [{**attrs["path"][0], **more["path"][0]}]
    return both


def fresh(node, request, bfd=False):
    """Make what the request changes as it was at first; what the request needs."""
    node.do("peer-del", {"all": True})
    node.do("node-set", {"name": "a", "key": [key(1)], "key-send": 1, "strict": 0})
    if request == "peer-set":
        node.do("peer-new", {**PEER, "protocol": "bfd"} if bfd else PEER)
        return {"name": PEER["name"]}
    return PEER if request == "peer-new" else {}


## How hbctl says it


def words_for(name, value, key_file):
    if name == "path":
        return [word for part, one in value[0].items()
                for word in words_for(part, one, key_file)]
    if name == "key":
        return ["key-file", key_file, "key-slot", value[0]["slot"]]
    if name == "bfd-key":
        return [word for each in value for word in (name, f"{each['id']}:{key_file}.bfd")]
    if name in FLAGS:
        return [name, "yes" if value else "no"]
    if name == "enabled":
        return [] if value else ["disabled"]
    if name.endswith("-us"):
        return [name[:-3], f"{value}us"]
    return [WORDS.get(name, name), value]


def command(request, attrs, key_file):
    """The request in words of hbctl, or None if hbctl has none for it."""
    kind, name = request[:4], []
    # hbctl wants a service that exists, and has only yes and no.
    if attrs.get("service") or any(attrs.get(flag, 0) > 1 for flag in FLAGS):
        return None
    if kind == "peer":
        attrs = dict(attrs)
        name = [attrs.pop("name")]
    if set(attrs.get("path", [{}])[0]) & {"index", "state", "ifindex"} or \
            attrs.get("enabled", 0) > 1:
        return None
    if NO_END in (attrs.get("return-within-us"), attrs.get("device-return-us")):
        return None
    if "maintenance-us" in attrs:
        us = attrs["maintenance-us"]
        when = ["end"] if not us else [] if us == NO_END else ["for", f"{us}us"]
        return None if request == "peer-new" else [kind, "maintenance", *name, *when]
    if request == "peer-set" and "enabled" in attrs:
        return ["peer", "enable" if attrs["enabled"] else "disable", *name]
    words = [kind, "add" if request == "peer-new" else "set", *name]
    for attr, value in attrs.items():
        words += words_for(attr, value, key_file)
    return words


## What is shown


def part_of(item, path, names):
    name, _, part = path.partition(".")
    value = item.get(names.get(name, name))
    return value[0].get(names.get(part, part)) if part else value


def nanoseconds(text):
    """Of a duration such as 2m05s, and how exact this is."""
    parts = re.findall(r"([\d.]+)(ns|us|ms|s|m|h|d)", text)
    exact = UNITS[parts[-1][1]] // (1000 if len(parts) == 1 else 1)
    return round(sum(float(number) * UNITS[unit] for number, unit in parts)), exact


def check_value(path, got, want, where):
    if path == "maintenance-us" and want not in (0, NO_END):
        assert got and 0 <= want - got < 10 ** 7, f"{path} {where}: {got}, not {want}"
    else:
        # A maintenance that has ended is not shown.
        check(f"{path} {where}", got, want or got and want)


def check_text(text, path, want):
    name, _, part = path.partition(".")
    label = name[:-3] if name.endswith("-us") else part or name
    shown = re.findall(rf"^ +{label}: (.*)$", text, re.MULTILINE)
    if part in ("index", "state") or not want:
        return
    if name.endswith("-us") and want != NO_END:
        close = [ns for ns, exact in map(nanoseconds, shown)
                 if 0 <= want * 1000 - ns < exact + 10 ** 10 * (name == "maintenance-us")]
        assert close, f"{path} in the text: {shown}, not {want} us"
        return
    want = "no end" if want == NO_END else {
        "ifindex": "lo", **dict.fromkeys(("enabled", *FLAGS), "yes")}.get(part or name, str(want))
    assert any(want in line for line in shown), f"{path} in the text: {shown}, not {want}"


def check_shown(node, request, path, attrs):
    want = part_of(attrs, path, {})
    words = ("node", "show") if request == "node-set" else ("peer", "show", attrs["name"])
    item = node.json(*words)[0]
    check_value(path.replace("_", "-"), part_of(item, path.replace("-", "_"), JSON), want,
                "in JSON")
    check_text(node.hbctl("-d", *words)[1], path, want)


def check_set(node, request, path, attrs):
    item = node.do("node-get") if request == "node-set" else node.peer(attrs["name"])
    check_value(path, part_of(item, path, {}), part_of(attrs, path, {}), "in netlink")


def check_all(node, request, attrs):
    for setting in settings(request):
        if setting.path.partition(".")[0] in attrs and part_of(attrs, setting.path, {}):
            check_set(node, request, setting.path, attrs)


## Tests


def is_taken(request, setting, key_file, node, _other):
    bfd = setting.path in OF_BFD
    for good in setting.good:
        attrs = merged(fresh(node, request, bfd), good)
        node.do(request, attrs)
        check_set(node, request, setting.path, attrs)
        if request != "peer-new":
            before = node.state()
            node.do(request, attrs)
            check("state after the same request again", node.state(), before)
            check_shown(node, request, setting.path, attrs)
        words = command(request, attrs, key_file)
        if words:
            fresh(node, request, bfd)
            code, out = node.hbctl(*words)
            note = ("without an end" if attrs.get("maintenance-us") == NO_END else
                    "a reboot ends" if attrs.get("maintenance-us") and words[0] == "node" else
                    "the drain of p ends" if attrs.get("withdraw") else "")
            check(f"{words}", (code, note if note and note in out else out), (0, note))
            check_set(node, request, setting.path, attrs)


def is_refused(request, setting, key_file, node, _other):
    """Alone, and among changes of all else."""
    bfd = setting.path in OF_BFD
    others = all_at_once(request, bfd)
    for bad in setting.bad:
        attrs = merged(fresh(node, request, bfd), bad)
        try:
            said = node.refuses(request, attrs)[1]
            check(f"blame for {bad}", said.get("bad-attr"), f".{setting.path}")
            node.refuses(request, merged(merged(others, attrs), bad))
        except struct.error:
            pass            # its type has no such number
        words = command(request, attrs, key_file)
        if words:
            code, out = node.hbctl(*words)
            name = setting.path.rpartition(".")[2]
            name = WORDS.get(name, name).replace("-us", "")
            assert code and name in out, f"{words}: {code}, {out}"


def all_at_once(request, bfd=False):
    attrs = {}
    for setting in settings(request, bfd):
        if setting.good and setting.path != "path.addr6":
            attrs = merged(attrs, setting.good[-1])
    if "path" in attrs:
        attrs["path"][0]["addr4"] = "10.1.2.3"
    return attrs


def all_are_taken(request, node, _other):
    node.do(request, {**all_at_once(request), **fresh(node, request)})


def test_keys(node, _other):
    """A key is never shown, but which slots have one."""
    for request, get in (("node-set", lambda: node.do("node-get")),
                         ("peer-set", lambda: node.peer("p"))):
        attrs = fresh(node, request)
        node.do(request, {**attrs, "key": [key(1), key(2)], "key-send": 2})
        check("both slots", (get()["keys-set"], get()["key-send"]), (3, 2))
        node.do(request, {**attrs, "key": [{"slot": 1}]})
        check("the second slot", (get()["keys-set"], get()["key-send"]), (2, 2))
        assert "key" not in get()


def test_transaction(node, _other):
    """One request starts the node with two peers. Another one changes all there is."""
    node.do("peer-del", {"all": True})
    settings_of = {request: all_at_once(request) for request in REQUESTS}
    settings_of["node-set"]["strict"] = 0       # The peers are adaptive.
    node.do("change", {"node": settings_of["node-set"],
                       "peer-new": [{**settings_of["peer-new"], "name": name}
                                    for name in ("p", "gone")]})
    check_all(node, "node-set", settings_of["node-set"])
    check_all(node, "peer-new", {**settings_of["peer-new"], "name": "p"})
    paths = [{"addr4": f"10.2.0.{number}", "port": number} for number in range(1, 9)]
    changed = {**PEER, "path": paths, "auth": "none", "interval-us": 100, "multiplier": 1,
               "detect": "fixed", "hold-up-us": 1, "return-within-us": 1}
    node.do("change", {"node": {"maintenance-us": 10 ** 9, "key-send": 1, "key": [key(1)]},
                       "peer-del": [{"name": "gone"}], "peer-set": [changed],
                       "peer-new": [{**settings_of["peer-new"], "name": "new"}]})
    check("peers", [peer["name"] for peer in node.peers()], ["p", "new"])
    check("paths", sorted((path["port"], path["addr4"]) for path in node.peer("p")["path"]),
          [(path["port"], path["addr4"]) for path in paths])
    del changed["path"]
    check_all(node, "peer-set", changed)
    check("key", node.do("node-get")["key-send"], 1)


def main():
    with tempfile.TemporaryDirectory() as folder:
        key_file = f"{folder}/key"
        os.umask(0o077)
        for path, text in (key_file, "AQEB" * 10 + "AQE="), (f"{key_file}.bfd", "secret"):
            with open(path, "w", encoding="ascii") as file:
                print(text, file=file)
        Node.load()
        tests = []
        for request in REQUESTS:
            tests.append((f"{request}: all at once",
                          functools.partial(all_are_taken, request)))
            for setting in (*settings(request), *settings(request, bfd=True)):
                for what in (is_taken, is_refused):
                    tests.append((f"{request}: {setting.path} {what.__name__}",
                                  functools.partial(what, request, setting, key_file)))
        return nodes.main({**globals(), "tests_of_settings": tests})


sys.exit(main())
