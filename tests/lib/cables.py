# SPDX-License-Identifier: GPL-2.0
#
# What the tests of networks that change share. Each test gets two new nodes, so that it can
# break their devices, addresses and routes in any way.

import functools
import time

import nodes
from attributes import key
from nodes import Node, check, is_edit, plug, run, wait_for

INTERVAL_US = 100000


def watch(node, other, *paths, **attrs):
    """The detection time is 1 s unless given."""
    node.do("peer-new", {"name": other.name, "path": list(paths), "interval-us": INTERVAL_US,
                         **{name.replace("_", "-"): value for name, value in attrs.items()}})


def is_up(node, other):
    peer = node.peer(other.name)
    return peer["state"] == "up" and all(path["state"] == "up" for path in peer["path"])


def both_up(a, b):
    wait_for("both up on all paths", lambda: is_up(a, b) and is_up(b, a))


def becomes(node, other, state, reason):
    wait_for(f"{other.name} {state} ({reason})", lambda: {"state": state, "reason": reason}.items()
             <= node.peer(other.name).items())


def changes(node):
    return [(event["to"], event["reason"]) for event in node.events()
            if event["type"] == "state" and not is_edit(event)]


def check_no_death(a, b, seconds=3):
    time.sleep(seconds)
    check("deaths", (a.peer(b.name)["downs"], b.peer(a.name)["downs"]), (0, 0))
    both_up(a, b)


def inside(node, *words):
    run("ip", "netns", "exec", node.space, *words)


def firewall(node, hook, rule):
    inside(node, "nft", f"table inet t {{ chain c {{ type filter hook {hook} priority 0; {rule}; "
           "}; }")


def new_node(space, name=None):
    node = Node(space)
    node.name = name or space
    node.do("node-set", {"name": node.name, "key": [key(1)]})
    return node


def with_new_nodes(test, *_):
    a, b = new_node("new-a", "a"), new_node("new-b", "b")
    try:
        plug(a, b)
        test(a, b)
    except Exception:
        for node in a, b:
            print(f"# {node.name}: {changes(node)} {node.peers()}")
        raise
    finally:
        a.close()
        b.close()


main = functools.partial(nodes.main, fixture=with_new_nodes)
