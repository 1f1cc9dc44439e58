# SPDX-License-Identifier: GPL-2.0
#
# Requests that set one attribute each to its smallest, its largest and a middle value,
# and requests that set it just outside of its limits. The specification tells most of
# this; the tables tell the rest.

import collections

from nodes import Node

Setting = collections.namedtuple("Setting", "path good bad")

ADDRESS = "10.0.0.2"
DETECT_MAX = 60000000 * 255     # longest fixed detection time, us

# Values that are good and bad, where the specification alone does not tell
VALUES = {
    "path.addr4": (("0.0.0.1", "10.1.2.3", "223.255.255.255"),
                   ("0.0.0.0", "224.0.0.0", "239.255.255.255", "255.255.255.255")),
    "path.addr6": (("::2", "fd00::1234:5", "fdff:ffff::ffff"),
                   ("::", "ff02::1", "::ffff:10.0.0.2", "fe80::1")),
    "path.ifindex": ((1,), (0, 9999, 2 ** 31)),         # only lo is always there
    # Both depend on the interval, 100 ms, and on the multiplier, 10.
    "floor-us": ((100000, 7654321, DETECT_MAX), (99999, DETECT_MAX + 1, 2 ** 64 - 1)),
    "ceiling-us": ((1000000, 7654321, DETECT_MAX), (999999, DETECT_MAX + 1, 2 ** 64 - 1)),
    "return-within-us": ((0, 7654321, 2 ** 64 - 1), ()),
    "device-return-us": ((0, 7654321, 2 ** 64 - 1), ()),
    # Nobody waits for longer than 146 years: that is without an end.
    "maintenance-us": ((0, 3600000001, 2 ** 64 - 1), ()),
    "protocol": (("native",), (2,)),                    # settings() adds the other one
    "rx-interval-us": ((0, 100, 7654321, 60000000), (1, 99, 60000001)),
}
# The settings that only a BFD peer has
OF_BFD = ("rx-interval-us", "multihop", "min-ttl", "passive", "c-bit", "service", "withdraw",
          "bfd-auth", "bfd-key-send")
# The attributes of a path that a request can set. Replies have more.
OF_A_PATH = ("index", "addr4", "addr6", "port", "ifindex")
# These are no settings: they name the peers that a request is for, or are a command.
# A key is never read back, see settings.py.
OTHERS = {"peer-set": ("name", "all", "key", "bfd-key", "force"), "peer-new": ("key", "bfd-key"),
          "node-set": ("key", "leave", "leave-reason", "claim-us")}


def key(slot, byte=1):
    return {"slot": slot, "secret": bytes([byte] * 32)}


def bfd_key(number, secret=b"secret"):
    return {"id": number, "secret": secret}


def number(family, value):
    """A limit of the specification: a number, or the name of one."""
    if value == "s32-max":
        return 2 ** 31 - 1
    return family.consts[value]["value"] if isinstance(value, str) else value


def values_of(family, attr):
    """Values inside and outside of the limits that the specification tells."""
    checks = {name: number(family, value)
              for name, value in attr.yaml.get("checks", {}).items()}
    if "enum" in attr.yaml:
        names = list(family.consts[attr["enum"]].entries)
        return names, [len(names)]
    if attr["type"] == "string":
        low, high = checks.get("min-len", 0), checks["max-len"]
        return (["n" * low, "n.-_:@7", "n" * high],
                ["n" * (high + 1), "a/b", "n "] + [""] * (low > 0))
    if attr["type"].startswith("u"):
        low = checks.get("min", 0)
        high = checks.get("max", 2 ** int(attr["type"][1:]) - 1)
        return (sorted({low, low + (high - low) * 3 // 7 | 1, high}),
                [low - 1] * (low > 0) + [high + 1])
    raise AssertionError(f"say in VALUES what {attr.name} can be")


def request_for(path, value):
    """What sets this attribute, with whatever has to go with it."""
    name, _, part = path.partition(".")
    if part:
        address = {} if part.startswith("addr") else {"addr4": ADDRESS}
        return {name: [{**address, part: value}]}
    attrs = {name: value}
    if name in ("floor-us", "ceiling-us"):
        attrs["detect"] = "adaptive"
    if name == "key-send":
        attrs["key"] = [key(value if value in (1, 2) else 1)]
    if value == "peer-key":
        attrs["key"] = [key(1)]
    if name in OF_BFD:
        attrs["protocol"] = "bfd"
    if name == "bfd-auth" and value != "none":
        attrs["bfd-key"] = [bfd_key(1)]
    if name == "bfd-key-send":
        attrs.update({"bfd-auth": "simple", "bfd-key": [bfd_key(1), bfd_key(value % 256)]})
    return attrs


def settings(request, bfd=False):
    """Each attribute that this request can set: without BFD, or only with BFD."""
    family = Node.family
    space = family.ops[request].attr_set
    for name in family.ops[request].yaml["do"]["request"]["attributes"]:
        attr = space[name]
        if name in OTHERS[request] or (name in OF_BFD) != bfd:
            continue
        parts = [(name, attr)]
        if attr["type"] == "nest":
            parts = [(f"{name}.{part}", family.attr_sets[attr["nested-attributes"]][part])
                     for part in OF_A_PATH]
        for path, spec in parts:
            good, bad = VALUES.get(path) or values_of(family, spec)
            yield Setting(path, [request_for(path, value) for value in good],
                          [request_for(path, value) for value in bad])
