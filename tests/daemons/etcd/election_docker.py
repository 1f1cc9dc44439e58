#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The election of hb-etcd(8) for a container, with Debian's Docker on web-1. web-2 runs
# the same program without a container. DOCKER names the unpacked packages, see docker.sh.

import contextlib
import functools
import os
import signal
import sys
import time

from cgroups import read
from election_cluster import Cluster, block, install, need, now
from machines import cut_off, must, shell
from nodes import check, run_tests

OPTIONS = ("--network none --hostname web-1 --env WORK=/work "
           "--volume /opt/work:/work --volume /usr:/usr:ro my-image /usr/local/bin/my-program")
# User-Mode Linux has no BPF for the limits on devices, and only a rootless runc goes on without
# them. It then asks systemd for the scope of the container on the bus of the session.
RUNC = """#!/bin/sh
DBUS_SESSION_BUS_ADDRESS=unix:path=/run/bus exec /usr/sbin/runc --rootless=true "$@"
"""
BUS = """[Service]
ExecStart=/usr/bin/dbus-daemon --session --address=systemd: --nofork --nopidfile
"""
DOCKERD = """[Unit]
Requires=dbus.service dbus.socket
After=dbus.service dbus.socket
[Service]
Environment=PATH=/usr/local/bin:/usr/sbin:/usr/bin
Type=notify
Delegate=yes
KillMode=process
ExecStart=/usr/sbin/dockerd --storage-driver overlay2 --bridge none --iptables=false \\
    --data-root /var/lib/etcd/docker --log-level error
"""


@functools.cache
def cluster(stack):
    must(shell(f"for folder in bin sbin; do cp -s {os.environ['DOCKER']}/usr/$folder/* "
               "/usr/$folder; done"))
    c = Cluster()
    stack.callback(c.close)
    install("/usr/local/bin/runc", RUNC)
    for name, text in (("docker.service", DOCKERD), ("dbus.service", BUS),
                       ("dbus.socket", "[Socket]\nListenStream=/run/bus\n")):
        c.servers[0].write(f"/etc/systemd/system/{name}", text)
    with c.logs_on_failure():
        c.set_up()
        host = c.servers[0]
        host.run("""systemctl start docker; mkdir /run/image; cd /run/image
            ln -s usr/bin usr/lib usr/lib64 .; tar -c . | docker import - my-image
            docker run --rm --network none --volume /usr:/usr:ro my-image true""")
        c.start()
        print("#", host.run("docker info --format '{{.ServerVersion}}, {{.CgroupDriver}}'").strip())
    return c


def lead_in_a_container(c, option="--cgroup-parent=app1.slice"):
    host, other = c.servers
    other.run("systemctl stop app")
    host.run("systemctl stop app")
    c.drop_in(host, "ExecStart=\nExecStopPost=\n" + block("ExecStartPre=").replace(
        "my-image", OPTIONS).replace("--cgroup-parent=app.slice", option))
    time.sleep(1)
    host.run("systemctl start app")
    need("the container", lambda: c.has_leader() and c.leader is host)
    other.run("systemctl start app")
    c.settle()
    assert c.work.latest().lease, "the container lacks $HB_LEASE"
    return host


def moves_without_overlap(c, began):
    need("the move", lambda: c.has_leader() and c.leader is c.servers[1])
    time.sleep(2)
    check("the overlap", c.work.overlap(began), 0)


def test_the_fence_kills_the_container(c):
    host, began = lead_in_a_container(c), now()
    with cut_off(host):
        moves_without_overlap(c, began)
        check("the containers", host.run("docker ps --quiet"), "")


def test_a_lost_key_ends_the_container(c):
    lead_in_a_container(c)
    began = now()
    c.delete_key()
    moves_without_overlap(c, began)


def test_the_key_stays_while_a_container_outlives_its_client(c):
    """The daemon of Docker hangs, so nothing removes the container."""
    host, began = lead_in_a_container(c), now()
    c.drop_in(host, host.read("/etc/systemd/system/app.service.d/test.conf") + "TimeoutStopSec=2")
    daemon = int(read(f"{host.root}/run/docker.pid"))
    os.kill(daemon, signal.SIGSTOP)
    c.signal_unit(host, signal.SIGKILL)
    time.sleep(8)
    check("the key, and the work", (c.key(), c.work.latest().machine), (host.name, host.name))
    os.kill(daemon, signal.SIGCONT)
    time.sleep(8)
    c.settle()
    check("the overlap", c.work.overlap(began), 0)


def test_a_plain_container_survives_the_fence(c):
    """The page warns of this form."""
    host, began = lead_in_a_container(c, ""), now()
    with cut_off(host):
        time.sleep(8)
        assert host.run("docker ps --quiet"), "the drill does not show the container"
    assert c.work.overlap(began) > 3


def run(stack, function, *_):
    c = cluster(stack)
    with c.logs_on_failure():
        function(c)


def main():
    with contextlib.ExitStack() as stack:
        return run_tests([(name[5:], functools.partial(run, stack, function))
                          for name, function in globals().items() if name.startswith("test_")])


if __name__ == "__main__":
    sys.exit(main())
