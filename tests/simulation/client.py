# SPDX-License-Identifier: GPL-2.0
#
# What hbctl does, in this process: in simulated time only the start of processes is slow.
# It uses YNL, the kernel's own netlink library in Python (tools/net/ynl/pyynl).

import copy
import os
import socket
import sys

sys.path.append(os.environ["YNL"])
# pylint: disable=wrong-import-position
from lib import YnlFamily       # noqa: E402, the folder is known only now

SPEC = os.path.join(os.path.dirname(os.path.abspath(__file__)),
                    "../../Documentation/netlink/specs/hb.yaml")
NETLINK_GENERIC = 16
SOL_NETLINK, NETLINK_EXT_ACK = 270, 11


def named(attributes, old="-", new="_"):
    return {key.replace(old, new): value for key, value in attributes.items()}


class Client:
    """Asks the node of one namespace, which exists for as long as this socket is open."""

    family = None       # the specification is read once

    def __init__(self, space):
        if not Client.family:
            Client.family = YnlFamily(SPEC, schema="")
        self.ynl = copy.copy(Client.family)
        with space.entered():
            self.ynl.sock = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_GENERIC)
        self.ynl.sock.setsockopt(SOL_NETLINK, NETLINK_EXT_ACK, 1)

    def do(self, command, **attributes):
        return named(self.ynl.do(command, named(attributes, "_", "-")) or {})

    def dump(self, command, **attributes):
        return [named(reply) for reply in self.ynl.dump(command, attributes)]

    def all_up(self):
        """Whether every path to every peer is up."""
        return all(item["state"] == "up" for peer in self.ynl.dump("peer-get", {})
                   for item in (peer, *peer["path"]))

    def events(self, since):
        """The events of the ring from that number on."""
        return [named(event) for message in self.dump("event-get", since=since)
                for event in message.get("event", ())]

    def next_event(self):
        """The number that the next event gets."""
        return self.dump("event-get", since=2 ** 64 - 1)[0]["next"]

    def close(self):
        self.ynl.sock.close()
