# SPDX-License-Identifier: GPL-2.0
#
# Debian's etcd, hb and hb-etcd on three nodes. n1 and n2 can lead, and n3 runs etcd. VARIANT=plain
# leaves out hb. VARIANT=three runs etcd on all three nodes. VARIANT=plain-three does both.
# A further word `tuned` gives Patroni its shortest ttl. `first` takes the first recipe of the
# page on Patroni instead of its faster settings.

import contextlib
import glob
import os
import re
import shutil
import subprocess
import tempfile
import threading
import time
import urllib.request

import leases
import nodes
from nodes import check, run, wait_for

nodes.WAIT = 300
PLAIN, THREE, TUNED, FIRST_RECIPE = (word in os.environ.get("VARIANT", "").split("-")
                                     for word in ("plain", "three", "tuned", "first"))
ETCD = "http://10.0.0.3:2379"
# An application other than Patroni: its key, its group, and the environment of its hb-etcd
APP_KEY, APP_GROUP = "/app/leader", "[Group app]\nFence=cgroup app.slice\n"
APP_ENV = f"LEADER_KEY={APP_KEY} ETCDCTL_ENDPOINTS={ETCD}"


class Unit:
    """What systemd does: run a command in a cgroup, and restart it."""

    def __init__(self, fleet, node, words, env=None, cgroup=""):
        self.log = f"{fleet.folder}/{node.name}.log"
        self.enter = ("sh", "-c", f'echo 0 > /sys/fs/cgroup/{cgroup}/cgroup.procs; '
                      f'exec nsenter --net=/run/netns/{node.space} "$@" >> {self.log} 2>&1', "-")
        self.words = words
        self.env, self.ended = {**os.environ, **(env or {})}, False
        self.power, self.process = threading.Lock(), None
        threading.Thread(target=self.keep, daemon=True).start()

    def start(self, words):
        return subprocess.Popen((*self.enter, *words), env=self.env, cwd="/",
                                start_new_session=True)

    def keep(self):
        while not self.ended:
            with self.power:
                self.process = self.start(self.words)
            if self.ended:
                self.process.kill()
            self.process.wait()
            time.sleep(1)

    def close(self):
        self.ended = True
        if self.process:
            self.process.kill()


def kill(node):
    with open(f"/sys/fs/cgroup/{node.name}.slice/cgroup.kill", "w", encoding="ascii") as file:
        file.write("1")


def etcdctl(fleet, *words):
    return subprocess.run(("ip", "netns", "exec", fleet.nodes[2].space, "etcdctl", "--endpoints",
                           ETCD, *words), check=False, capture_output=True, text=True)


def put_leader(fleet, name, key=APP_KEY):
    """Write the key with a TTL that outlasts the test. Returns the number of etcd's lease."""
    ttl = etcdctl(fleet, "lease", "grant", "100000").stdout.split()[1]
    etcdctl(fleet, "put", "--lease", ttl, key, name).check_returncode()
    return int(ttl, 16)


def etcd_counter(fleet, pattern):
    """The first of etcd's own metrics that matches"""
    nodes.enter(f"/run/netns/{fleet.nodes[2].space}")
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
            f"{ETCD}/metrics") as reply:
        text = reply.read().decode()
    nodes.enter("/proc/1/ns/net")
    return int(re.search(rf"^{pattern} (\d+)$", text, re.M)[1])


def endpoint(node):
    return f"http://10.0.0.{node.name[1:]}:2379" if THREE else ETCD


def start_etcd(fleet, start, options):
    members = {node: endpoint(node).replace("2379", "2380")
               for node in fleet.nodes[0 if THREE else 2:]}
    for node, url in members.items():
        node.ip("link set lo up")
        start(node, "env", "-i", "etcd", "--name", node.name,
              "--data-dir", tempfile.mkdtemp(".etcd", dir=fleet.folder),
              "--log-package-levels", "*=E",
              "--listen-client-urls", endpoint(node), "--advertise-client-urls", endpoint(node),
              "--listen-peer-urls", url, "--initial-advertise-peer-urls", url, "--initial-cluster",
              ",".join(f"{each.name}={its}" for each, its in members.items()), *options)
    wait_for("etcd", lambda: not etcdctl(fleet, "get", "x").returncode)


@contextlib.contextmanager
def cluster(fleet, conf, env, *options):
    """etcd, hb and hb-etcd as a page says. Yields a function that starts more units.
    The nodes share a kernel, so each has its own slice."""
    env = dict(line.split("=") for line in env.split())
    head, name, section = re.split(r"\[Group (\w+)]", conf.replace("[Cluster]", ""))
    with contextlib.ExitStack() as units:
        def start(node, *words, fenced=False):
            return units.enter_context(contextlib.closing(Unit(
                fleet, node, words,
                {key: value.replace(ETCD, endpoint(node)) for key, value in env.items()},
                f"{node.name}.slice" if fenced else "")))

        for log in glob.glob(f"{fleet.folder}/*.log"):
            os.truncate(log, 0)
        # Each etcd reserves 128 MB, which the guest keeps in memory.
        for folder in glob.glob(f"{fleet.folder}/*.etcd"):
            shutil.rmtree(folder)
        start_etcd(fleet, start, options)
        for node in fleet.nodes:
            os.makedirs(f"/sys/fs/cgroup/{node.name}.slice", exist_ok=True)
            units.callback(kill, node)
            if PLAIN:
                continue
            units.callback(node.hbctl, "lease", name, "release")
            fleet.file = f"{fleet.folder}/{node.name}.conf"
            fleet.settings = {"Port": "7694\n" + head}
            fleet.sections = [f"[Group {name}]", re.sub("Nodes=.*", "", section).replace(
                f"{name}.slice", f"{node.name}.slice")]
            fleet.write(fleet.keys[:1])
            check("apply", node.hbctl("apply", fleet.file)[0], 0)
            if node is not fleet.nodes[2]:
                node.daemon = start(node, "hb-etcd", name, env["LEADER_KEY"])
        try:
            yield start
        except Exception:
            run("sh", "-c", f"tail -n 40 {fleet.folder}/*.log")
            raise
    time.sleep(1)
    # The next etcd begins with low revisions.
    for node in fleet.nodes:
        node.do("change", {"groups": {}})


def load_rules(node):
    """What hb-patroni-rules.service does"""
    with open(f"{nodes.ROOT}/hbctl/systemd/hb-patroni-rules.service", encoding="ascii") as file:
        unit = file.read().replace("/usr/share/hb", f"{nodes.ROOT}/hbctl/patroni")
    env, = re.findall("^Environment=(.*)", unit, re.M)
    for command in re.findall("^ExecStart=-?(.*)", unit, re.M):
        run("ip", "netns", "exec", node.space, "env", env, "sh", "-c", command)


def holds(node):
    return leases.group(node)["lease-state"] == "valid"
