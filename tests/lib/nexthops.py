# SPDX-License-Identifier: GPL-2.0
#
# hb-act on a host whose routes follow its gateways

import contextlib
import json
import os
import shutil
import subprocess

from nodes import HBCTL, Node, check, plug, wait_for

FILE, LOG = "/run/gateways.conf", "/run/hb-act.log"


class Actor(contextlib.AbstractContextManager):
    """It applies the file, and runs hb-act."""

    def __init__(self, node, text):
        self.node, self.process = node, None
        shutil.rmtree("/run/hb", ignore_errors=True)
        with open(LOG, "w", encoding="ascii"):
            self.start(text)

    def __exit__(self, failure, *_):
        self.kill()
        self.node.do("peer-del", {"all": True})
        if failure:
            print("#", "\n# ".join(self.log().splitlines()[-20:]))

    def start(self, text=None):
        if text:
            with open(FILE, "w", encoding="ascii") as file:
                file.write(text)
            code, said = self.node.hbctl("apply", FILE)
            check(said, code, 0)
        with open(LOG, "a", encoding="ascii") as log:
            self.process = subprocess.Popen(
                ("ip", "netns", "exec", self.node.space, f"{os.path.dirname(HBCTL)}/hb-act", FILE),
                stderr=log)

    def kill(self):
        self.process.kill()
        self.process.wait()

    @staticmethod
    def log():
        with open(LOG, encoding="utf-8") as file:
            return file.read()

    def says(self, text):
        wait_for(f"'{text}'", lambda: text in self.log())


@contextlib.contextmanager
def gateways(count, ms=100):
    """A host, and gateways 10.N.0.2 that speak BFD. They are the nexthops N from 1 on."""
    host, others = Node("host"), [Node(f"gw{number + 1}") for number in range(count)]
    try:
        for number, gateway in enumerate(others, 1):
            plug(host, gateway, f"eth{number}", number)
            gateway.do("node-set", {"name": gateway.name})
            gateway.do("peer-new", {"name": "host", "protocol": "bfd", "interval-us": 1000 * ms,
                                    "path": [{"addr4": f"10.{number}.0.1"}]})
            wait_for("the carrier", lambda number=number: not subprocess.call(
                ("ip", "-n", host.space, *f"nexthop add id {number} via 10.{number}.0.2 dev "
                 f"eth{number}".split()), stderr=subprocess.DEVNULL))
        yield host, *others
    finally:
        for node in host, *others:
            node.close()


def routers(count, action="nexthop 10", ms=100):
    return "".join(f"[Router gw{number}]\nAddress=10.{number}.0.2\nInterval={ms}ms\n" +
                   f"Action={action}\n" * bool(action) for number in range(1, count + 1))


def group(host, number=10):
    return json.loads(subprocess.check_output(
        ("ip", "-j", "-n", host.space, "nexthop", "get", "id", str(number))))[0]


def members(host):
    """As ip writes them, such as 1,3/2"""
    return "/".join(f"{each['id']},{each['weight']}" if "weight" in each else str(each["id"])
                    for each in group(host)["group"])


def all_up(host):
    wait_for("all gateways", lambda: all(peer["state"] == "up" and
                                         os.path.exists(f"/run/hb/alive/{peer['name']}")
                                         for peer in host.peers()))
