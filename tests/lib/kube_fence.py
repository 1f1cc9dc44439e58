# SPDX-License-Identifier: GPL-2.0
#
# MovePods on a cluster of kube_cluster.py. n1 is a worker, and the others only vote. The kubelet of
# n1 is a unit of a real systemd, with hb's drop-in. It is a script of the worst kind: it runs the
# pod of the StatefulSet, starts it again whenever it can, and forgets it only at a restart.

import contextlib
import os
import pathlib
import shutil
import threading
import time

from crowd import write
from kubelets import is_ready
from nodes import check, wait_for
from plane import NODES, PODS, SHARED, name_of

DROP_IN = "/etc/systemd/system/kubelet-n1.service.d/hb-kube.conf"
LOG, PLACE = pathlib.Path("/run/db.log"), pathlib.Path("/run/db.place")
# The UIDs that the pod has had on the other nodes
REPLACEMENTS = set()
KUBELET = f"""
echo start >> {LOG}
while sleep 0.2; do
    [[ $(< {PLACE}) != n1 ]] || mine=1
    [[ $mine && ! $(< /sys/fs/cgroup/kubepods/cgroup.procs) ]] || continue
    (echo $BASHPID > /sys/fs/cgroup/kubepods/cgroup.procs
     exec bash -c 'while echo n1 >> {LOG}; do sleep 0.1; done') &
done
"""


def follow_the_pod(cluster):
    """Tells the script where the pod is, and plays the pod on the other nodes."""
    while True:
        time.sleep(0.1)
        pod = cluster.view.items[PODS].get("db-0")
        runs = pod and pod["status"]["phase"] != "Failed"
        place = pod["spec"].get("nodeName", "") if runs else ""
        write(f"{PLACE}.new", place)
        os.rename(f"{PLACE}.new", PLACE)
        if place not in ("", "n1"):
            REPLACEMENTS.add(pod["metadata"]["uid"])
            with LOG.open("a") as file:
                file.write("new\n")


def group(cluster, more, lease_s=3, members=None):
    """In `more`, %n is the name of each node."""
    names = " ".join(node.name for node in members or cluster.nodes)
    sections = "".join(f"[Node {node.name}]\nAddress={node.address}\n" for node in cluster.nodes)
    for node in cluster.nodes:
        cluster.apply(node, f"{sections}[Group workers]\nNodes={names}\nLeaseTime={lease_s}s\n"
                      f"MovePods=kubelet-{node.name}.service\n{more.replace('%n', node.name)}\n")


def lease(cluster, node=None):
    """The number if the kernel and the Node agree"""
    node = node or cluster.nodes[0]
    own = next((each for each in node.ynl.dump("group-get", {}) if each["name"] == "workers"), {})
    number = cluster.item(node)["metadata"].get("annotations", {}).get("hb/lease")
    return own.get("lease-state") == "valid" and number == str(own["lease"]) and number


def armed(cluster, fence, lease_s=3):
    group(cluster, f"Fence={fence}\nDryRun=no", lease_s)
    wait_for("the lease", lambda: lease(cluster))
    cluster.calm()


def fill(cluster, node, count=110, **spec):
    """Add or delete pods until the node has so many."""
    def names():
        return {name_of(pod) for pod in cluster.view[PODS]
                if pod["spec"].get("nodeName") == node.name}

    pods = {name_of(pod) for pod in
            cluster.api("GET", f"{PODS}?fieldSelector=spec.nodeName%3D{node.name}")["items"]}
    fillers = [f"filler-{node.name}-{i}" for i in range(110)]
    for name in fillers:
        if len(pods) < count and name not in pods:
            cluster.pod(name, node, "filler", **spec)
            pods.add(name)
        elif len(pods) > count and name in pods:
            cluster.api("DELETE", f"{PODS}/{name}", {"gracePeriodSeconds": 0})
            pods.remove(name)
    wait_for("a full node", lambda: names() == pods)


def add_step_2(cluster):
    fill(cluster, cluster.nodes[0])
    cluster.api.apply("move-pods.yaml")
    for node in cluster.nodes[1:]:
        cluster.api("PATCH", f"{NODES}/{node.name}",
                    {"metadata": {"labels": {"node-role.kubernetes.io/control-plane": ""}}})
    os.makedirs(os.path.dirname(DROP_IN), exist_ok=True)
    shutil.copy(f"{SHARED}/hb-kube.conf", DROP_IN)
    write("/run/kubelet", KUBELET)
    threading.Thread(target=follow_the_pod, args=(cluster,), daemon=True).start()
    os.makedirs("/sys/fs/cgroup/kubepods", exist_ok=True)
    cluster.systemd.write("kubelet-n1.service", "[Service]\nExecStart=/bin/bash /run/kubelet\n")
    cluster.systemctl("start", "kubelet-n1")
    wait_for("the kubelet", LOG.exists)


@contextlib.contextmanager
def database(cluster):
    """The pod runs on n1, which is full, and has written. Nothing may disturb its replacement."""
    REPLACEMENTS.clear()
    LOG.write_text("")
    fill(cluster, cluster.nodes[0], 109)
    cluster.stateful_set("db", cluster.nodes[0])
    wait_for("its writes", lambda: "n1" in LOG.read_text())
    wait_for("a full node", lambda: sum(pod["spec"].get("nodeName") == "n1" and is_ready(pod)
                                        for pod in cluster.view[PODS]) == 110)
    yield
    assert len(REPLACEMENTS) <= 1, "the replacement was replaced"
    cluster.api("DELETE", "/apis/apps/v1/namespaces/default/statefulsets/db")
    cluster.api("DELETE", f"{PODS}/db-0")
    wait_for("its end", lambda: not PLACE.read_text())
    restarts = LOG.read_text().count("start")
    cluster.systemctl("restart", "--no-block", "kubelet-n1")
    wait_for("a new kubelet", lambda: LOG.read_text().count("start") > restarts)
    write("/sys/fs/cgroup/kubepods/cgroup.kill", "1")
    if not cluster.place_of("web-n1"):
        cluster.pod("web-n1", cluster.nodes[0])
    cluster.correct(cluster.nodes[0])
    fill(cluster, cluster.nodes[0])
    cluster.calm()


def late_writes():
    lines = LOG.read_text().split()
    return lines[lines.index("new"):].count("n1")


@contextlib.contextmanager
def power_off(cluster):
    """All nodes share one kernel, so the lease is released instead of resetting it."""
    victim = cluster.nodes[0]
    with cluster.outage(victim) as start:
        cluster.kill(victim, ["hb-kube"])
        cluster.systemctl("stop", "kubelet-n1")
        check("release", victim.hbctl("lease", "workers", "release")[0], 0)
        write("/sys/fs/cgroup/kubepods/cgroup.kill", "1")
        yield start
    cluster.systemctl("start", "--no-block", "kubelet-n1")
    time.sleep(2)
    assert "start" not in LOG.read_text(), "the kubelet does not wait"
    cluster.launch(victim, ["hb-kube"])
    wait_for("its return", lambda: lease(cluster) and not cluster.taints(victim) and
             "start" in LOG.read_text())
