#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The unit for a container in Documentation/leader.rst, with Debian's Docker on both servers. DOCKER
# names the unpacked packages, see docker.sh. Each test also fails if two programs have ever
# worked at once.

import contextlib
import os
import sys
import time

import run_cluster
from machines import UNITS, must, shell
from manager import SOCKET
from nodes import check, main, wait_for
from pages import blocks
from run_cluster import JUDGE, Cluster, write

OPTIONS = f"--network none --volume {JUDGE}:{JUDGE} --volume /usr:/usr:ro my-image"
# User-Mode Linux has no BPF for the limits on devices, and only a rootless runc goes on without
# them. It then asks systemd for the scope of the container on the bus of the session.
RUNC = f"""#!/bin/sh
DBUS_SESSION_BUS_ADDRESS=unix:path={SOCKET} exec /usr/sbin/runc --rootless=true "$@"
"""
DOCKERD = """[Service]
Slice=system.slice
Environment=PATH=/usr/local/bin:/usr/sbin:/usr/bin
Type=notify
Delegate=yes
KillMode=process
ExecStart=/usr/sbin/dockerd --storage-driver overlay2 --bridge none --iptables=false \\
    --log-level error
"""


def install():
    run_cluster.install()
    must(shell(f"for folder in bin sbin; do cp -sf {os.environ['DOCKER']}/usr/$folder/* "
               "/usr/$folder; done"))
    write("/usr/local/bin/runc", RUNC)
    os.chmod("/usr/local/bin/runc", 0o755)
    write(f"{UNITS}/docker.service", DOCKERD)


def set_unit(server, program):
    server.write("/etc/systemd/system/app.service", blocks("leader", "A program in a container")[0]
                 .replace("my-image", f"--hostname {server.name} {OPTIONS} {program}"))
    server.run("systemctl daemon-reload")


def containers(server):
    return server.run("docker ps --format '{{.Names}}'").split()


@contextlib.contextmanager
def containers_in_a_cluster():
    with Cluster() as cluster:
        cluster.slice = "hb_app.slice"
        cluster.file = cluster.file.replace("app.slice", cluster.slice)
        for machine in cluster.all:
            machine.copy_file()
        for server in cluster.servers:
            server.run("""systemctl start docker; mkdir /run/image; cd /run/image
                ln -s usr/bin usr/lib usr/lib64 .; tar -c . | docker import - my-image""")
            assert "Cgroup Driver: systemd" in server.run("docker info")
            set_unit(server, "/usr/local/bin/my-program")
        one, two = cluster.start()
        check("leader", cluster.settle(), one)
        check("containers", (containers(one), containers(two)), (["app"], []))
        yield cluster


def test_a_move_stops_the_container_in_order(*_):
    with containers_in_a_cluster() as cluster:
        for old, new in cluster.servers, cluster.servers[::-1]:
            began = time.time()
            old.run("hbctl move app")
            cluster.start_after(began)
            check("leader", cluster.settle(), new)
            check("story", cluster.story(began), [f"{old.name} stop", f"{new.name} start"])
            check("containers", (containers(old), containers(new)), ([], ["app"]))


def test_a_cut_kills_the_container(*_):
    """The second cut shows that the first one has left nothing in the way."""
    with containers_in_a_cluster() as cluster:
        for old, new in cluster.servers, cluster.servers[::-1]:
            began = time.time()
            old.cut()
            cluster.start_after(began)
            wait_for("the end of the container", lambda old=old: not containers(old))
            old.cut(False)
            check("leader", cluster.settle(), new)
            check("story", cluster.story(began), [f"{new.name} start"])


def test_a_container_on_the_standby_is_killed(*_):
    """This program does not ask the judge, and ignores SIGTERM as the container's first process."""
    with containers_in_a_cluster() as cluster:
        one, two = cluster.servers
        began = time.time()
        two.run("systemctl start app")
        check("the standby", (containers(two), two.works()), ([], False))
        two.run("systemctl stop hb-units")
        two.run(f"docker run --detach --rm --cgroup-parent={cluster.slice} {OPTIONS} sleep 1000")
        assert containers(two)
        two.run("systemctl start hb-units")
        time.sleep(5)
        check("the standby", (containers(two), two.works()), ([], False))
        check("leader", cluster.settle(), one)
        check("story", cluster.story(began), [])


sys.exit(main(globals(), install))
