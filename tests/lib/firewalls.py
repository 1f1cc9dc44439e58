# SPDX-License-Identifier: GPL-2.0
#
# The nodes n1 and n2 of a Subnet as firewalls with NAT and Debian's conntrackd, between the client
# and a server. n1 is this guest, and runs conntrackd under systemd. /run/notify is the script that
# Debian ships for keepalived. The variable RIVALS names the folder of tests/tools/bfd/fetch.sh.

import contextlib
import os
import subprocess
import time
from pathlib import Path

from nodes import HELPERS, Node, wait_for
from subnet import ADDRESS, batch, end, inside, socket_in, sysctl

OUTSIDE, SERVER, CONNECTIONS = "10.1.0.100", "10.1.0.99", 10
ROOT = os.environ.get("RIVALS", "/rivals")
RULES = f"""table ip firewall {{
    chain nat {{ type nat hook postrouting priority 100; ip daddr {SERVER} snat to {OUTSIDE}; }}
    chain pass {{ type filter hook forward priority 0; policy drop;
        ct state established accept; iifname eth0 ct state new accept; }}
    chain in {{ type filter hook input priority 0; ct state invalid drop; }}
}}"""
# The kernel of the guest has no events of conntrack. Each poll would send all states again, which
# events do not, so the test starts the only poll.
CONFIG = """Sync {{
    Mode FTFW {{
    }}
    UDP {{
        IPv4_address 10.0.0.{number}
        IPv4_Destination_Address 10.0.0.{other}
        Port 3780
        Interface eth0
    }}
}}
General {{
    Systemd off
    PollSecs 10000
    LockFile /run/conntrackd-{number}.lock
    UNIX {{
        Path /run/conntrackd-{number}.ctl
    }}
    Filter From Userspace {{
        Protocol Accept {{
            TCP
        }}
    }}
}}
"""


def program(path, text):
    Path(path).write_text(f"#!/bin/sh\n{text}\n")
    Path(path).chmod(0o755)


def install(units):
    for number in 1, 2:
        Path(f"/run/conntrackd-{number}.conf").write_text(CONFIG.format(number=number,
                                                                        other=3 - number))
    program("/run/conntrackd", f'LD_LIBRARY_PATH=$(echo {ROOT}/usr/lib/*-linux-gnu) '
            f'exec {ROOT}/usr/sbin/conntrackd "$@"')
    # The commands of primary-backup.sh, which comes with conntrackd
    program("/run/notify", 'c="/run/conntrackd -C /run/conntrackd-1.conf"\n'
            "case $3 in MASTER) $c -c; $c -f; $c -R; $c -B ;; BACKUP) $c -t; $c -n ;; esac")
    Path(units, "conntrackd.service").write_text(
        "[Service]\nExecStart=/run/conntrackd -C /run/conntrackd-1.conf\n"
        "ExecStartPost=/bin/sh -c 'until [ -S /run/conntrackd-1.ctl ]; do sleep 0.1; done'\n"
        "StandardOutput=null\n[Install]\nWantedBy=multi-user.target\n")


class Pair(contextlib.ExitStack):
    def __init__(self, net, units):
        super().__init__()
        self.net, self.connections, server = net, [], Node("server")
        self.callback(server.close)
        install(units)
        batch(net.switch, "link add br1 up type bridge")
        self.callback(batch, net.switch, "link del br1")
        for node, number in (net.nodes[0], 1), (net.nodes[1], 2), (server, 99):
            batch(net.switch, f"link add out{number} up master br1 type veth peer name wan "
                  f"netns {node.space}")
            self.callback(batch, net.switch, f"link del out{number}")
            batch(node, "link set wan up", f"addr add 10.1.0.{number}/24 dev wan")
        for node in net.nodes[:2]:
            inside(node, "nft", RULES)
            self.callback(inside, node, "nft", "delete table ip firewall")
            for name, value in (("ipv4/ip_forward", 1), ("netfilter/nf_conntrack_tcp_loose", 0),
                                ("netfilter/nf_conntrack_tcp_be_liberal", 1)):
                sysctl(node, name, value)
        net.client.ip(f"route replace {SERVER} via {ADDRESS}")
        self.spawn(server, f"{HELPERS}/echoer", "1")
        self.spawn(net.nodes[1], "/run/conntrackd", "-C", "/run/conntrackd-2.conf")

    def spawn(self, node, *words):
        self.callback(end, subprocess.Popen(("nsenter", f"--net=/run/netns/{node.space}", *words),
                                            stdout=subprocess.DEVNULL))

    def connect(self):
        """Returns when the standby n1 knows all connections."""
        for _ in range(CONNECTIONS):
            sock = self.enter_context(socket_in(self.net.client))
            sock.settimeout(5)
            sock.connect((SERVER, 7000))
            assert sock.recv(1)
            self.connections.append(sock)
        for command in "-R", "-B":
            inside(self.net.nodes[1], "/run/conntrackd", "-C", "/run/conntrackd-2.conf", command)
        wait_for("the states", lambda: subprocess.getoutput(
            "/run/conntrackd -C /run/conntrackd-1.conf -e").count("ESTABLISHED") == CONNECTIONS)
        time.sleep(3)

    @contextlib.contextmanager
    def unplugged(self, node):
        batch(self.net.switch, f"link set out{node.number} nomaster")
        try:
            yield
        finally:
            batch(self.net.switch, f"link set out{node.number} master br1")

    def living(self):
        count = 0
        for sock in self.connections:
            with contextlib.suppress(OSError):
                sock.send(b"?")
                count += bool(sock.recv(1))
        return count
