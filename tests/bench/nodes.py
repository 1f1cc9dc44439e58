# SPDX-License-Identifier: GPL-2.0
#
# Two nodes of a detector: two network namespaces with a cable between them. Each node has
# its own root folder for the files of the detector, and its own processes.
#
#   +------------------------+  veth  +------------------------+
#   | NAME-a  10.N.0.1  eth0 +--------+ eth0  10.N.0.2  NAME-b |
#   +------------------------+        +------------------------+

import contextlib
import ctypes
import os
import shutil
import subprocess
import time

PLACE = "/run/bench"
RIVALS = os.environ.get("RIVALS", "/rivals")
CLONE_NEWNET = 0x40000000


def run(*words, **more):
    return subprocess.run(words, check=True, stdout=subprocess.PIPE, **more).stdout


def until(what, seconds, condition, *args):
    end = time.monotonic() + seconds
    while not condition(*args):
        if time.monotonic() > end:
            raise TimeoutError(f"{what}: not within {seconds} s")
        time.sleep(0.05)


@contextlib.contextmanager
def within(name):
    """Sockets and processes that this process opens here belong to that namespace."""
    libc = ctypes.CDLL(None, use_errno=True)
    with open("/proc/self/ns/net", "rb") as home, \
            open(f"/run/netns/{name}", "rb") as there:
        if libc.setns(there.fileno(), CLONE_NEWNET):
            raise OSError(ctypes.get_errno(), f"setns {name}")
        try:
            yield
        finally:
            libc.setns(home.fileno(), CLONE_NEWNET)


class Node:
    """A namespace, a root folder, and processes. All of them end with close()."""

    def __init__(self, name, addr, here=True):
        """A node that is not `here` is in another guest."""
        self.name, self.addr, self.here = name, addr, here
        self.root = f"{PLACE}/{name}/root"
        self.processes, self.logs = [], []
        self.mounted = False

    def make_root(self):
        """The files of the rivals, and a layer on top to which only this node writes."""
        if not os.path.isdir(RIVALS):
            return
        upper, work = f"{PLACE}/{self.name}/upper", f"{PLACE}/{self.name}/work"
        for folder in (upper, work, self.root):
            os.makedirs(folder)
        run("mount", "-t", "overlay", "overlay", self.root, "-o",
            f"lowerdir={RIVALS},upperdir={upper},workdir={work}")
        self.mounted = True
        for folder in ("dev", "proc"):
            run("mount", "--rbind", f"/{folder}", f"{self.root}/{folder}")

    def write(self, path, text):
        path = self.root + path
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as out:
            out.write(text)

    def chroot(self, *words):
        """The command line that runs this in the namespace and root of the node."""
        return ("ip", "netns", "exec", self.name, "chroot", self.root) + words

    def inside(self, *words):
        """The command line that runs this in the namespace of the node."""
        return ("ip", "netns", "exec", self.name) + words

    def spawn(self, words, log=True, priority=0):
        """Start a process. Its output is a log of the node."""
        scheduled = ("chrt", "-f" if priority else "-o", str(priority))
        process = subprocess.Popen(
            scheduled + tuple(words), stdin=subprocess.DEVNULL, start_new_session=True,
            stdout=subprocess.PIPE if log else subprocess.DEVNULL,
            stderr=subprocess.STDOUT if log else subprocess.DEVNULL)
        self.processes.append(process)
        if log:
            self.logs.append(process.stdout.fileno())
        return process

    def packets(self):
        """That the node has sent and received so far."""
        with within(self.name), open("/proc/thread-self/net/dev", encoding="utf-8") as devices:
            rows = [line.split() for line in devices.read().replace(":", " ").splitlines()]
        return sum(int(row[2]) + int(row[10]) for row in rows[2:] if row[0] != "lo")

    def silence(self, on):
        """Start to drop all packets that this node sends, or to let them through again.
        `tc -n` would mount /sys, and wait for RCU, which may wait for real-time hogs."""
        with within(self.name):
            return subprocess.Popen(("tc", "filter", *(
                "add dev eth0 egress matchall action drop" if on else
                "del dev eth0 egress").split()))

    def close(self):
        if not self.here:
            return
        pids = run("ip", "netns", "pids", self.name).decode().split()
        subprocess.run(("kill", "-9", *pids), check=False, stderr=subprocess.DEVNULL)
        for process in self.processes:
            process.kill()
            process.wait()
        if self.mounted:
            run("umount", "-R", "-l", self.root)
        run("ip", "netns", "del", self.name)
        shutil.rmtree(f"{PLACE}/{self.name}", ignore_errors=True)


def no_ipv6():
    """New namespaces inherit this. IPv6 sends packets of its own."""
    for name in ("core/devconf_inherit_init_net", "ipv6/conf/all/disable_ipv6",
                 "ipv6/conf/default/disable_ipv6"):
        with open(f"/proc/sys/net/{name}", "w", encoding="utf-8") as out:
            out.write("1")


def pair(name, number):
    """Two connected nodes of that name. They know the hardware address of each other, so
    only the detector sends packets."""
    os.makedirs(PLACE, exist_ok=True)
    no_ipv6()
    nodes = [Node(f"{name}-{end}", f"10.{number}.0.{i}") for i, end in ((1, "a"), (2, "b"))]
    for node in nodes:
        run("ip", "netns", "add", node.name)
    run("ip", "link", "add", "eth0", "address", "02:00:00:00:00:01", "netns", nodes[0].name,
        "type", "veth", "peer", "name", "eth0", "address", "02:00:00:00:00:02", "netns",
        nodes[1].name)
    for i, (node, other) in enumerate(zip(nodes, reversed(nodes)), 1):
        run("ip", "-n", node.name, "-batch", "-", input=f"""
            addr add {node.addr}/24 dev eth0
            link set eth0 up
            link set lo up
            neigh replace {other.addr} lladdr 02:00:00:00:00:0{3 - i} dev eth0 nud permanent
            """.encode())
        node.make_root()
    return nodes
