#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# hb-ring on one node, when the kernel, the file or the engine fails it.

import os
import re
import socket
import subprocess
import sys
import time
from unittest import mock

from cgroups import read
from crowd import main, write
from nodes import HELPERS, check, wait_for
from ring_cluster import Cluster, peers


def disturbed_lists(cluster, node):
    """An incomplete list of peers would hide that the node has left."""
    def disturb(request, member, address):
        old = cluster.log(node).count("disturbed\n")
        write("/run/disturb", str(node.ynl.ops[request].req_value))
        cluster.etcdctl(f"put /hb/members/{member} {address}")
        time.sleep(2)
        wait_for("more tries", lambda: cluster.log(node).count("disturbed\n") > old + 10)
        during = peers(node)
        os.remove("/run/disturb")
        wait_for("the roster", lambda: member in cluster.roster(node))
        return during

    start = len(cluster.log(node))
    # Only the comparison with the file reads the services.
    check("peers", disturb("service-get", "second", "10.0.9.2"), {"first": 1})
    wait_for("a new peer", lambda: "second" in peers(node))
    node.hbctl("leave")
    check("peers", disturb("peer-get", "third", "10.0.9.3"), {"first": 0, "second": 0})
    node.hbctl("peer", "enable", "all")
    wait_for("a new peer", lambda: "third" in peers(node))
    check("warnings", re.findall("RESTART|hb-ring: .*incomplete.*", cluster.log(node)[start:]), [])


def only_errors_of_the_file_name_it(cluster, node):
    write("/etc/hb/hb.conf", read("/etc/hb/hb.conf") + "Port=7000\n")
    cluster.etcdctl("put /hb/members/fourth 10.0.9.4")
    wait_for("the refusal", lambda: re.search("hb.conf: .* has to leave", cluster.log(node)))
    cluster.etcdctl("put /hb/members/unusable nowhere")
    wait_for("the warning", lambda: "'unusable'" in cluster.log(node))
    check("its start", re.findall("(.*)hb cannot use", cluster.log(node)), ["hb-ring: "])


def test_kernel_and_file(crowd):
    with Cluster(crowd, "etcd") as cluster:
        cluster.join(1)
        node = cluster.nodes[0]
        with mock.patch.dict(os.environ, LD_PRELOAD=f"{HELPERS}/disturb.so"):
            cluster.restart(node)
        cluster.etcdctl("put /hb/members/first 10.0.9.1")
        wait_for("the ring", lambda: peers(node) == {"first": 1})
        disturbed_lists(cluster, node)
        only_errors_of_the_file_name_it(cluster, node)


def test_serf_is_silent_or_absent(crowd):
    def end():
        daemon = subprocess.run(("hb-ring", "/run/serf.conf"), capture_output=True, text=True,
                                check=False)
        return daemon.stderr, daemon.returncode

    crowd.use_roster_of(crowd.switch)
    subprocess.run(("ip", "link", "set", "lo", "up"), check=True)
    subprocess.run(("hbctl", "key", "generate", "/run/serf.key"), check=True)
    with socket.create_server(("127.0.0.1", 0)) as agent:
        place = f"127.0.0.1:{agent.getsockname()[1]}"
        write("/run/serf.conf",
              f"[Cluster]\nKey=/run/serf.key\nWatch=ring 8\nMembers=serf {place}\n")
        check("silent", end(), ("hb-ring: serf: the agent does not answer\n", 1))
    check("absent", end(), (f"hb-ring: serf at {place}: Connection refused\n", 1))


if __name__ == "__main__":
    sys.exit(main(globals()))
