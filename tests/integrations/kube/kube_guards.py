#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Each guard of hb-kube, with the real module and a played API server, in virtual time. n1 is the
# worker, and has a systemd for its kubelet. n2 writes. n3 votes, and can run the hb-kube of the
# release in RELEASED.

import contextlib
import itertools
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import time

from crowd import write
from kube_cluster import main
from kube_fence import DROP_IN, group, lease
from kubelets import BOOT, node_of
from nodes import check, wait_for
from plane import NODES, PODS, SHARED, Refused, start
from played_api import PlayedApi, merge
from statuses import faults, holds

KUBE, OUT = ["hb-kube"], "node.kubernetes.io/out-of-service"
READY = {"status": {"conditions": [{"type": kind, "status": "True"}
                                   for kind in ("Ready", "ContainersReady")]}}
VOLUME = {"spec": {"volumes": [{"persistentVolumeClaim": {}}]}}
STATEFUL = {"metadata": {"labels": {"statefulset.kubernetes.io/pod-name": "db-0"}}}


def stamp(ahead=0):
    return time.strftime("%Y-%m-%dT%H:%M:%S.000000Z", time.gmtime(time.time() + ahead))


def marks(label, age=0, **notes):
    return {"metadata": {"labels": {"hb/down": label}, "annotations": {
        "hb/down-at": str(int((time.time() - age) * 1000)),
        **{f"hb/{name.replace('_', '-')}": value for name, value in notes.items()}}}}


def pod(cluster, name, more=None):
    cluster.api.store("pods", name, merge(
        {"metadata": {"creationTimestamp": stamp(-3600)}, "spec": {"nodeName": "n1"}, **READY},
        more or {}))


def renew(cluster, ahead=0):
    cluster.api.store("leases", "n1", {"spec": {"renewTime": stamp(ahead)}})


def label(cluster):
    return cluster.api.items["nodes"]["n1"]["metadata"]["labels"].get("hb/down")


def number(cluster):
    return cluster.api.items["nodes"]["n1"]["metadata"].get("annotations", {}).get("hb/lease")


def changes(cluster, kind="pods"):
    return [request for request in cluster.api.log if request.kind == kind]


def hears(cluster, node, text):
    wait_for(f"'{text}'", lambda: text in cluster.said(node))


def restart(cluster, node):
    if (node.name, "hb-kube") in cluster.daemons:
        cluster.kill(node, KUBE)
    os.truncate(f"{cluster.folder}/{node.name}.log", 0)
    cluster.launch(node, KUBE)


@contextlib.contextmanager
def released(cluster, node):
    """The hb-kube of the last release"""
    process = start(node, f"{cluster.folder}/{node.name}.log",
                    f"{os.environ['RELEASED']}/usr/sbin/hb-kube", cluster.file_of(node))
    try:
        yield process
    finally:
        process.kill()
        process.wait()


def begin(cluster, fence=None):
    """A healthy cluster in which n2 remembers nothing. Returns n1 and n2."""
    api, (worker, writer, _) = cluster.api, cluster.nodes
    api.admit, api.denied, api.cache = lambda request: None, set(), None
    for name in set(api.items["nodes"]) - {"n1", "n2", "n3"}:
        api.store("nodes", name, None)
    api.items["pods"].clear()
    api("PATCH", f"{NODES}/n1", merge(READY, {"status": {"nodeInfo": {"bootID": BOOT}}}))
    renew(cluster)
    if fence and fence != cluster.fence:
        group(cluster, f"Fence={fence}\nDryRun=no", 2)
        cluster.fence = fence
    if ("n1", "hb-kube") not in cluster.daemons:
        restart(cluster, worker)
    wait_for("the peers", lambda: all([peer["state"] for peer in node.peers()] == ["up"] * 2
                                      for node in cluster.nodes))
    wait_for("the return", lambda: not label(cluster) and (not fence or lease(cluster)))
    restart(cluster, writer)
    wait_for("the daemon", lambda: cluster.is_ready(writer))
    # A node that has returned looks at its pods once more.
    time.sleep(2)
    pod(cluster, "web")
    api.items["events"].clear()
    api.log.clear()
    return worker, writer


@contextlib.contextmanager
def power_off(cluster):
    """All nodes share one kernel, so the lease is released unheard. Yields its number."""
    worker, old = cluster.nodes[0], number(cluster)
    with cluster.dead([worker]):
        if ("n1", "hb-kube") in cluster.daemons:
            cluster.kill(worker, KUBE)
        check("release", worker.hbctl("lease", "workers", "release")[0], 0)
        cluster.systemctl("stop", "kubelet-n1")
        yield old
    cluster.systemctl("start", "--no-block", "kubelet-n1")


def disarm(cluster):
    """With Fence=reboot, the end of the file would otherwise reset the guest."""
    cluster.kill(cluster.nodes[0], KUBE, signal.SIGTERM)


def kubelet_runs(cluster):
    return cluster.systemd.is_active("kubelet-n1.service")


def refusal(test):
    """For PlayedApi.admit"""
    def admit(request):
        if test(request):
            raise Refused(500, "failed calling webhook")
    return admit


def prepare(cluster):
    cluster.boot(3, PlayedApi)
    cluster.fence = None
    shutil.copy(cluster.certificate, "/etc/hb/kubeconfig")
    os.chmod("/etc/hb/kubeconfig", 0o600)
    os.makedirs("/sys/fs/cgroup/kubepods", exist_ok=True)
    os.makedirs(os.path.dirname(DROP_IN))
    shutil.copy(f"{SHARED}/hb-kube.conf", DROP_IN)
    cluster.systemd.write("kubelet-n1.service", "[Service]\nExecStart=/bin/sleep infinity\n")
    cluster.systemd.write("slow.service", "[Service]\nExecStart=/bin/sleep infinity\n"
                          f"ExecStop=/bin/sh -c 'sleep 5; echo slow >> {cluster.folder}/n1.log'\n")
    cluster.systemd.write("played-poweroff.target", "[Unit]\n" + "".join(
        f"{key}=slow.service hb.service hb-kube.service\n" for key in ("Conflicts", "After")))
    for node in cluster.nodes:
        role = {} if node.name == "n1" else {"node-role.kubernetes.io/control-plane": ""}
        cluster.api.store("nodes", node.name, merge(node_of(node.name, node.address), {
            "metadata": {"labels": role}, "spec": {}, **READY}))
        cluster.apply(node)
        cluster.launch(node, ["hb-ring"])
    cluster.systemctl("start", "kubelet-n1")


def test_no_taint_above_the_limit(cluster):
    """Three writers far away are a moment earlier, and no watch has told of them yet."""
    worker, _ = begin(cluster)
    for i in range(3):
        cluster.api.store("nodes", f"far-{i}", marks("marking"), watched=False)
    with cluster.dead([worker]):
        wait_for("the end", lambda: label(cluster) == "marked")
        check("taints and pods", (cluster.taints(worker), changes(cluster)), ([], []))


def test_no_marks_in_waves(cluster):
    """Marks that were taken back count, and the kubelet has shown itself before they end."""
    worker, writer = begin(cluster)
    for i in range(3):
        cluster.api.store("nodes", f"far-{i}", marks("marked", age=55))
        cluster.api("PATCH", f"{NODES}/far-{i}",
                    {"metadata": {"labels": None, "annotations": None}})
    with cluster.dead([worker]):
        hears(cluster, writer, "4 nodes died within a minute")
        time.sleep(3)
        renew(cluster)
        hears(cluster, writer, "no marks: its kubelet has renewed its Lease")
        check("writes", cluster.api.log, [])


def test_a_late_mark(cluster):
    """The last renewal came before the death. Only a Node that Kubernetes misses needs no taint."""
    for status, taints in ("True", ["hb/down"]), ("Unknown", []):
        worker, writer = begin(cluster)
        cluster.kill(writer, KUBE)
        cluster.api("PATCH", f"{NODES}/n1",
                    {"status": {"conditions": [{"type": "Ready", "status": status}]}})
        with cluster.dead([worker]):
            renew(cluster)
            time.sleep(4)
            restart(cluster, writer)
            wait_for("the marks", lambda: label(cluster) == "marked")
            check("taints and pods", (cluster.taints(worker), len(changes(cluster))), (taints, 1))


def test_two_writers_claim_one_death(cluster):
    """The clock of the first is behind, so the second takes its claim for an earlier death."""
    def admit(request):
        if request.kind == "nodes" and request.method == "PATCH" and not label(cluster):
            request.body["metadata"]["annotations"].update(
                marks("", age=5)["metadata"]["annotations"])
        if request.kind == "pods" and request.method == "PATCH":
            time.sleep(0.5)

    worker, _ = begin(cluster)
    third = cluster.nodes[2]
    restart(cluster, third)
    wait_for("the daemon", lambda: cluster.is_ready(third))
    cluster.api.admit = admit
    with cluster.dead([worker]):
        wait_for("the marks", lambda: label(cluster) == "marked")
        time.sleep(2)
        cluster.kill(third, KUBE)
        check("the labels", [request.body["metadata"]["labels"]["hb/down"] for request in
                             changes(cluster, "nodes")], ["marking", "marking", "marked"])
        check("taints and pods", (cluster.taints(worker), len(changes(cluster))), (["hb/down"], 1))


def test_a_living_kubelet_wins(cluster):
    worker, _ = begin(cluster)
    with cluster.dead([worker]):
        wait_for("the marks", lambda: label(cluster) == "marked")
        time.sleep(9)
        check("without a renewal", label(cluster), "marked")
        renew(cluster)
        wait_for("their end", lambda: "KubeletAlive" in cluster.story(worker))
        check("taints and pods", (cluster.taints(worker), len(changes(cluster))), ([], 2))


def test_a_node_returns_without_hb(cluster):
    """It was off for so long that Kubernetes has missed it, and that it has lost its seat. After
    the second crash, it has a wrong key."""
    def ready(status, boot):
        cluster.api("PATCH", f"{NODES}/n1", {"status": {
            "conditions": [{"type": "Ready", "status": status}], "nodeInfo": {"bootID": boot}}})

    right = pathlib.Path("/etc/hb/hb.conf").read_text(encoding="utf-8")
    for key in None, "/etc/hb/wrong.key":
        worker, writer = begin(cluster)
        with cluster.dead([worker]):
            cluster.kill(worker)
            worker.hbctl("leave")
            wait_for("the marks", lambda: label(cluster) == "marked")
            ready("Unknown", BOOT)
            time.sleep(5 if key else 65)
        if key:
            worker.hbctl("key", "generate", key)
            write("/etc/hb/hb.conf", re.sub("(?m)^Key=.*", f"Key={key}", right))
            check("apply", cluster.hbctl(worker, "apply")[0], 0)
            cluster.launch(worker)
        ready("True", "another")
        time.sleep(9)
        check("without a renewal", cluster.taints(worker), ["hb/down"])
        renew(cluster)
        wait_for("their end", lambda worker=worker: "KubeletAlive" in cluster.story(worker))
        time.sleep(5)
        assert writer.peer("n1")["state"] != "up"
        check("marks", (label(cluster), cluster.taints(worker), holds(writer)), (None, [], []))
        write("/etc/hb/hb.conf", right)
        check("apply", cluster.hbctl(worker, "apply")[0], 0)
        if not key:
            cluster.launch(worker)


def test_a_dead_node_is_deleted_unseen(cluster):
    """hb-ring did not run then. The Node would otherwise stay in its check for ever."""
    _, writer = begin(cluster)
    cluster.api.store("nodes", "off", merge(node_of("off", "10.0.200.1"), {
        "status": {"conditions": [{"type": "Ready", "status": "Unknown"}]}}))
    wait_for("the member", lambda: cluster.roster(writer).get("off") == "suspect")
    cluster.kill(writer, ["hb-ring"])
    cluster.api.store("nodes", "off", None)
    cluster.launch(writer, ["hb-ring"])
    wait_for("its end", lambda: cluster.roster(writer)["off"] == "left")


def test_a_second_death(cluster):
    """No daemon starts again between the two, and the node has more pods than one batch."""
    def readiness():
        return {each["status"] for item in cluster.api.items["pods"].values()
                for each in item["status"]["conditions"] if each["type"] == "Ready"}
    worker, _ = begin(cluster)
    for i in range(9):
        pod(cluster, f"app-{i}")
    for _ in range(2):
        with cluster.dead([worker]):
            wait_for("the marks", lambda: label(cluster) == "marked")
            check("the marks", (cluster.taints(worker), readiness()), (["hb/down"], {"False"}))
        wait_for("the return", lambda: not label(cluster))
        check("taints and pods", (cluster.taints(worker), readiness()), ([], {"True"}))
        time.sleep(2)
    check("the events", [cluster.story(worker).count(reason)
                         for reason in ("PodsNotReady", "PodsReady", "HeartbeatBack")], [2] * 3)


def test_a_refused_pod_does_not_stop_the_others(cluster):
    """The refusal is the first answer, and the other pods wait for no second list."""
    def admit(request):
        if request.kind == "pods":
            methods.append(request.method)
            if request.name == "app-0":
                raise Refused(403, "a policy")
            time.sleep(0.1)

    (worker, _), methods = begin(cluster), []
    for i in range(20):
        pod(cluster, f"app-{i}")
    cluster.api.admit = admit
    with cluster.dead([worker]):
        wait_for("the other pods", lambda: len(changes(cluster)) == 20)
        check("the first try", methods[:22], ["GET"] + 21 * ["PATCH"])


def test_a_fault_ends_with_the_outage(cluster):
    _, writer = begin(cluster)
    cluster.api.admit = refusal(lambda request: request.kind == "nodes" and not request.name)
    restart(cluster, writer)
    wait_for("the fault", lambda: "failed calling webhook" in faults(writer, "hb-kube"))
    cluster.api.admit = lambda request: None
    wait_for("its end", lambda: cluster.is_ready(writer))


def test_either_dry_run_lets_the_kubelet_start(cluster):
    _, writer = begin(cluster)
    nodes = "".join(f"[Node {node.name}]\nAddress={node.address}\n" for node in cluster.nodes)
    file = f"{cluster.folder}/wait.conf"
    for everything, own, code in ("yes", "no", 0), ("no", "yes", 0), ("no", "no", None):
        write(file, f"[Cluster]\nKey={cluster.keys[0]}\nWatch=ring 8\nMembers=kubernetes\n"
              f"DryRun={everything}\n{nodes}[Group other]\nNodes=n1 n2 n3\nFence=reboot\n"
              f"LeaseTime=3s\nMovePods=kubelet.service\nDryRun={own}\n")
        process = start(writer, f"{cluster.folder}/n2.log", "hb-kube", "--wait", file)
        time.sleep(1)
        got = process.poll()
        process.kill()
        process.wait()
        check(f"the exit code with DryRun={everything} and {own}", got, code)


def test_each_right_is_tried(cluster):
    _, writer = begin(cluster)
    for resource, part in ("nodes", None), ("pods", "status"), ("endpointslices", None):
        cluster.api.denied = {(resource, part)}
        restart(cluster, writer)
        hears(cluster, writer, f"{part or resource}; run 'kubectl apply")


def labelled(**labels):
    return {"metadata": {"labels": labels}}


def test_pods_that_hb_leaves_alone(cluster):
    """The default, and a list that replaces it while the daemon runs"""
    def marked_pods():
        with cluster.dead([worker]):
            wait_for("the marks", lambda: label(cluster) == "marked")
            return sorted(request.name for request in changes(cluster))

    def pods_add():
        pod(cluster, "own", labelled(**{"hb/ignore": "yes"}))
        pod(cluster, "postgres", labelled(**{"cnpg.io/podRole": "instance"}))
        pod(cluster, "pooler", labelled(**{"cnpg.io/podRole": "pooler"}))
        pod(cluster, "mariadb", labelled(**{"app.kubernetes.io/name": "mariadb"}))
        pod(cluster, "kubegres", labelled(replicationRole="primary"))

    worker, writer = begin(cluster)
    pods_add()
    check("marked pods", marked_pods(), ["pooler", "web"])
    hears(cluster, writer, "4 pods left to Kubernetes")
    begin(cluster)
    cluster.apply(writer, "IgnorePods=cnpg.io/podRole\n")
    time.sleep(3)
    pods_add()
    check("marked pods", marked_pods(), ["kubegres", "mariadb", "own", "web"])
    cluster.apply(writer)


def test_a_throttled_event_delays_no_mark(cluster):
    """Each refusal asks for a pause of a second."""
    def admit(request):
        if request.kind == "events":
            raise Refused(429, "too many Events")

    worker, _ = begin(cluster)
    for i in range(20):
        pod(cluster, f"app-{i}")
    cluster.api.admit = admit
    with cluster.dead([worker]):
        wait_for("the marks", lambda: label(cluster) == "marked")
        assert cluster.api.log[-1].at - cluster.api.log[0].at < 1


def test_a_death_without_a_quorum(cluster):
    """n3 is switched off. The probe of the chart's pods passes the problem `group`."""
    def warnings():
        health = json.loads(cluster.hbctl(worker, "-j", "status")[1])[0]["health"]
        return [each["problem"] for each in health["symptoms"] if "one more death" in each["text"]]

    worker, writer = begin(cluster)
    third = cluster.nodes[2]
    check("warnings", warnings(), [])
    check("leave", cluster.hbctl(third, "leave", "shutdown")[0], 0)
    wait_for("the warning", lambda: warnings() == ["group"])
    code, said = cluster.hbctl(worker, "check")
    assert code == 1 and "only 2 of 3 nodes" in said, said
    with cluster.dead([worker]):
        hears(cluster, writer, "n1: no marks yet: its death waits for a quorum, and has 1 of 2")
        time.sleep(3)
        check("lines and marks", (cluster.said(writer).count("no marks yet"), label(cluster)),
              (1, None))
    cluster.apply(third)
    wait_for("the end of the warning", lambda: not warnings())


def test_the_takeover_of_a_full_node(cluster):
    """A controller replaces db-0 as soon as it has failed, and the phase of one pod is refused."""
    def admit(request):
        if request.name == "web" and "phase" in request.body.get("status", {}):
            raise Refused(403, "a policy")
        if (request.method, request.name) == ("DELETE", "db-0"):
            pod(cluster, "db-0", {"spec": {"nodeName": "n2"}})

    worker, writer = begin(cluster, "reboot")
    api, anything = cluster.api, {"operator": "Exists"}
    pod(cluster, "db-0", merge(VOLUME, STATEFUL))
    pod(cluster, "ignored", labelled(**{"hb/ignore": ""}))
    pod(cluster, "for-ever", {"spec": {"tolerations": [anything]}})
    pod(cluster, "for-30s", {"spec": {"tolerations": [{**anything, "tolerationSeconds": 30}]}})
    for i in range(105):
        pod(cluster, f"app-{i}", {"status": {"conditions": [{"type": "Ready", "status": "False"}]}})
    api.admit = admit
    with power_off(cluster):
        wait_for("the taint", lambda: OUT in cluster.taints(worker))
        before, last = changes(cluster)[-1], api.log[-1]
        check("pods that are left", sorted(api.items["pods"]), ["db-0", "for-ever"])
        check("the last write", (last.kind, number(cluster)), ("nodes", None))
        check("writes with the taint", sum(OUT in str(each.body) for each in api.log), 1)
        assert last.at - before.at >= 1, "the cache of the controllers has no time"
        status, deletion = (request for request in api.log if request.name == "app-0")
        check("its end", (status.body["status"]["phase"], deletion.method,
                          status.body["status"]["conditions"][0]["type"]),
              ("Failed", "DELETE", "DisruptionTarget"))
        check("the replacement", api.items["pods"]["db-0"]["status"], READY["status"])

        # It is used once, also by a daemon that has forgotten it, or that of the release.
        pod(cluster, "later")
        api.log.clear()
        restart(cluster, writer)
        with released(cluster, cluster.nodes[2]):
            wait_for("the daemon", lambda: cluster.is_ready(cluster.nodes[2]))
            time.sleep(3)
        check("writes", api.log, [])


def test_pods_that_come_back_do_not_hold_the_takeover(cluster):
    """They tolerate hb/down, as flannel does. Only a StatefulSet uses a name again."""
    def admit(request):
        if request.method == "DELETE":
            pod(cluster, f"{request.name}x", more)

    for more, least in ({}, 1), (STATEFUL, 5):
        begin(cluster, "reboot")
        api = cluster.api
        pod(cluster, "web", more)
        api.admit = admit
        with power_off(cluster):
            wait_for("the taint", lambda: OUT in cluster.taints(cluster.nodes[0]))
            first = next(request for request in api.log if request.method == "DELETE")
            check("seconds until the taint", int(api.log[-1].at - first.at), least)


def test_a_second_takeover(cluster):
    """The writer remembers the first one. Its check names the taints, which only hb ends."""
    worker, writer = begin(cluster, "reboot")
    for _ in range(2):
        pod(cluster, "db-0", merge(VOLUME, STATEFUL))
        with power_off(cluster):
            wait_for("the taint", lambda: OUT in cluster.taints(worker))
            check("pods", cluster.api.items["pods"], {})
            assert cluster.api.log[-1].at - changes(cluster)[-1].at >= 1, "the caches have no time"
            assert "keeps the Node n1 out" in str(holds(writer))
        restart(cluster, worker)
        wait_for("its return", lambda: lease(cluster) and not label(cluster))
        time.sleep(2)
        check("notes", holds(writer), [])
    disarm(cluster)


def test_no_takeover_after_a_new_life(cluster):
    """An interrupted takeover has left the number. Without a sign of life, it goes on."""
    worker, writer = begin(cluster, "reboot")
    api, running = cluster.api, {"state": {"running": {"startedAt": stamp(100)}}}
    signs = {
        "renewed its Lease": lambda: renew(cluster, 100),
        "a new boot": lambda: api("PATCH", f"{NODES}/n1", marks("fenced", down_boot="earlier")),
        "removed the taint": lambda: api("PATCH", f"{NODES}/n1", {"spec": {"taints": None}}),
        "a pod has started": lambda: pod(cluster, "web",
                                         {"status": {"containerStatuses": [running]}}),
        "pod has started": lambda: pod(cluster, "web",
                                       {"metadata": {"creationTimestamp": stamp(100)}}),
        "1 pod deleted": lambda: None}
    api.admit = refusal(lambda request: request.method == "DELETE")
    with power_off(cluster) as old:
        wait_for("the takeover", lambda: label(cluster) == "fenced")
        cluster.kill(writer, KUBE)
        api.admit = lambda request: None
        time.sleep(5)
        left = cluster.item(worker)
        check("its number", number(cluster), old)
        for words, sign in signs.items():
            api.log.clear()
            api.store("nodes", "n1", left)
            pod(cluster, "web")
            renew(cluster, -3600)
            sign()
            restart(cluster, writer)
            wait_for("the end", lambda: not number(cluster))
            hears(cluster, writer, words)
            check(words, bool(changes(cluster)), "deleted" in words)


def test_the_worker_repeats_no_takeover(cluster):
    """It has run pods without hb, and the label is left, with the taint or with the number."""
    for notes, taints in ({}, [{"key": "hb/down"}]), ({"lease": "1"}, None):
        worker, _ = begin(cluster, "reboot")
        cluster.kill(worker, KUBE, signal.SIGTERM)
        cluster.api("PATCH", f"{NODES}/n1",
                    {**marks("fenced", **notes), "spec": {"taints": taints}})
        cluster.systemctl("restart", "--no-block", "kubelet-n1")
        restart(cluster, worker)
        wait_for("its return", lambda: lease(cluster) and not label(cluster))
        check("pods", changes(cluster), [])
    disarm(cluster)


def test_a_member_that_has_lost_the_worker_earlier(cluster):
    """It neither moves the pods nor removes the number, so a member that knows more can act."""
    worker, writer = begin(cluster, "reboot")
    cluster.nft(*(f"add rule ip t loss ip saddr {a.address} ip daddr {b.address} drop"
                  for a, b in ((worker, writer), (writer, worker))))
    time.sleep(8)
    renew(cluster)
    time.sleep(2)
    with power_off(cluster) as old:
        hears(cluster, writer, "a member that has heard it longer")
        time.sleep(6)
        check("the number and the pods", (number(cluster), changes(cluster)), (old, []))
        restart(cluster, cluster.nodes[2])
        wait_for("the takeover", lambda: OUT in cluster.taints(worker))
        cluster.kill(cluster.nodes[2], KUBE)
        cluster.nft("flush chain ip t loss")


def test_no_takeover_of_another_number(cluster):
    """The worker has a new number before the takeover, or while its first pods are deleted."""
    def renumber():
        api("PATCH", f"{NODES}/n1", {"metadata": {"annotations": {"hb/lease": str(int(old) + 1)}}})

    def admit(request):
        if request.method == "DELETE":
            renumber()
            time.sleep(0.2)

    _, writer = begin(cluster, "reboot")
    api = cluster.api
    with power_off(cluster) as old:
        renumber()
        hears(cluster, writer, "lacks this number")
        check("pods", list(api.items["pods"]), ["web"])
        for i in range(30):
            pod(cluster, f"app-{i}")
        api("PATCH", f"{NODES}/n1", {"metadata": {"annotations": {"hb/lease": old}}})
        api.admit = admit
        restart(cluster, writer)
        hears(cluster, writer, "deleted by force")
        time.sleep(3)
        assert len(api.items["pods"]) >= 31 - 8, "more deletions than were under way"


def test_no_takeover_of_a_node_that_is_heard_again(cluster):
    worker, writer = begin(cluster, "reboot")
    cluster.kill(writer, KUBE)
    with power_off(cluster):
        check("takeover", cluster.hbctl(writer, "wait", "takeover", "n1"), (0, ""))
    wait_for("its heartbeats", lambda: writer.peer(worker.name)["state"] == "up")
    restart(cluster, writer)
    wait_for("the daemon", lambda: cluster.is_ready(writer))
    time.sleep(3)
    check("writes", cluster.api.log, [])


def worker_returns(cluster, meanwhile):
    """The worker returns before the taint, and keeps its pod with a volume. It does so during a
    request for this pod, and the writer has no news of it."""
    def admit(request):
        if "phase" in request.body.get("status", {}):
            api.store("nodes", "n1", merge(cluster.item(worker), {
                "metadata": {"annotations": {"hb/lease": "1"}}}), watched=False)
            meanwhile()

    worker, _ = begin(cluster, "reboot")
    api = cluster.api
    pod(cluster, "web", VOLUME)
    api.admit = admit
    with power_off(cluster):
        wait_for("the new number", lambda: number(cluster) == "1")
        time.sleep(6)
        check("pods", [each["status"].get("phase") for each in api.items["pods"].values()], [None])


def test_a_late_request_spares_a_pod_that_runs_again(cluster):
    worker_returns(cluster, lambda: cluster.api("PATCH", f"{PODS}/web", READY))


def test_a_throttled_request_is_decided_again(cluster):
    """The kubelet has not reported the pod yet. Each refusal costs a second."""
    def throttle():
        if next(tries) < 4:
            raise Refused(429, "too many requests")

    tries = itertools.count()
    worker_returns(cluster, throttle)


def test_a_worker_of_the_last_release(cluster):
    worker, _ = begin(cluster, "reboot")
    cluster.kill(worker, KUBE, signal.SIGTERM)
    with released(cluster, worker) as process:
        wait_for("the lease", lambda: lease(cluster))
        process.kill()
    with power_off(cluster):
        wait_for("the takeover", lambda: OUT in cluster.taints(worker))
    with released(cluster, worker) as process:
        wait_for("its return", lambda: kubelet_runs(cluster) and not cluster.taints(worker))
        process.terminate()
        process.wait()


def test_the_kubelet_needs_no_webhook(cluster):
    """The webhook ends in the middle of a takeover, so the worker finishes that."""
    worker, _ = begin(cluster, "reboot")
    api = cluster.api
    pod(cluster, "disk", VOLUME)
    api.admit = refusal(lambda request: request.method == "DELETE" or
                        "phase" in request.body.get("status", {}))
    with power_off(cluster):
        wait_for("the claim", lambda: label(cluster) == "fenced")
        cluster.kill(cluster.nodes[1], KUBE)
    api.admit = refusal(lambda request: request.method != "GET" and not request.part)
    restart(cluster, worker)
    wait_for("the kubelet", lambda: kubelet_runs(cluster))
    check("its pods", [each["status"].get("phase") for each in api.items["pods"].values()],
          ["Failed"] * 2)
    pod(cluster, "new")
    api.admit = lambda request: None
    wait_for("the rest", lambda: not cluster.taints(worker) and len(api.items["pods"]) < 2)
    check("pods", list(api.items["pods"]), ["new"])
    disarm(cluster)


def test_the_kubelet_needs_no_webhook_after_marks(cluster):
    """The webhook ends with the fence, so no takeover begins."""
    worker, _ = begin(cluster, "cgroup kubepods")
    old = lease(cluster)
    with cluster.dead([worker]):
        wait_for("the marks", lambda: label(cluster) == "marked")
        cluster.api.admit = refusal(lambda request: request.method != "GET" and not request.part)
        hears(cluster, worker, "has expired")
    wait_for("the kubelet", lambda: lease(cluster) not in (old, False) and kubelet_runs(cluster))


def test_a_stale_server_holds_the_kubelet(cluster):
    """The kubelet outlives this fence, and a pod with a volume stays."""
    worker, _ = begin(cluster, "cgroup kubepods")
    api = cluster.api
    pod(cluster, "disk", VOLUME)
    api.cache = dict(sorted(api.items["pods"].items()))
    renew(cluster, 100)
    with cluster.dead([worker]):
        wait_for("the takeover", lambda: not number(cluster))
        check("pods and taints", (list(api.items["pods"]), cluster.taints(worker)),
              (["disk"], ["hb/down"]))
    hears(cluster, worker, ":8081 still lists the old pod default/web")
    time.sleep(5)
    assert not kubelet_runs(cluster)
    api.cache = None
    wait_for("the kubelet", lambda: kubelet_runs(cluster))


def test_a_boot_without_the_cgroup_of_the_pods(cluster):
    """Only the kubelet makes it, but the kubelet waits for a lease, which needs the cgroup."""
    worker, _ = begin(cluster, "cgroup kubepods")
    cgroup = pathlib.Path("/sys/fs/cgroup/kubepods")
    with power_off(cluster):
        cgroup.rmdir()
    try:
        restart(cluster, worker)
        wait_for("the kubelet", lambda: lease(cluster) and kubelet_runs(cluster))
        assert not cgroup.exists(), "a wrong name would go unnoticed"
    finally:
        cgroup.mkdir(exist_ok=True)
    with subprocess.Popen(("sleep", "100")) as process:
        (cgroup / "cgroup.procs").write_text(str(process.pid))
        with cluster.dead([worker]):
            check("the fence", process.wait(), -signal.SIGKILL)
    wait_for("the next kubelet", lambda: lease(cluster) and kubelet_runs(cluster))


@contextlib.contextmanager
def running_in(name):
    cgroup = pathlib.Path("/sys/fs/cgroup", name)
    cgroup.mkdir(parents=True, exist_ok=True)
    with subprocess.Popen(("sleep", "1d")) as process:
        try:
            (cgroup / "cgroup.procs").write_text(str(process.pid))
            yield
        finally:
            process.kill()


def test_a_pod_outside_the_fence(cluster):
    """The cgroup of the fence exists. A pod that stays, or of another cluster, is no obstacle."""
    worker, _ = begin(cluster, "cgroup kubepods")
    moves, stays, foreign = (f"{digit * 8}-aaaa-4bbb-8ccc-0123456789ab" for digit in "123")
    pod(cluster, "moves", {"metadata": {"uid": moves}})
    pod(cluster, "stays", merge({"metadata": {"uid": stays}}, VOLUME))
    old = lease(cluster)
    with running_in(f"kubepods/pod{moves}"), running_in(f"other/pod{stays}"), \
            running_in(f"other/pod{foreign}"):
        time.sleep(11)
        check("the lease", lease(cluster), old)
    escaped = moves.replace("-", "_")
    for name in (f"root/kubepods/burstable/pod{moves}/container",
                 f"containerd.service/kubepods-pod{escaped}.slice:cri-containerd:1"):
        with running_in(f"other/pod{stays}"):
            with running_in(name):
                wait_for("no lease", lambda: not number(cluster) and not lease(cluster) and
                         "a pod runs outside" in faults(worker, "hb-kube"))
                cluster.api.log.clear()
                restart(cluster, worker)
                hears(cluster, worker, "a pod runs outside")
                check("a new number", changes(cluster, "nodes"), [])
            wait_for("the next lease", lambda: lease(cluster))
        check("changes of running pods", changes(cluster), [])
    with running_in(f"other/pod{stays}"):
        cluster.api.admit = refusal(lambda request: request.kind == "pods")
        cluster.daemons[worker.name, "hb-kube"].terminate()
        wait_for("a stop without a list of pods", lambda: not number(cluster))
        cluster.kill(worker, KUBE)


def test_an_account_without_the_status_of_nodes(cluster):
    worker, _ = begin(cluster, "cgroup kubepods")
    cluster.api.denied = {("nodes", "status")}
    cluster.kill(worker, KUBE, signal.SIGTERM)
    check("the number", number(cluster), None)
    restart(cluster, worker)
    wait_for("the lease", lambda: lease(cluster) and cluster.is_ready(worker))
    assert "may not patch nodes/status" in cluster.hbctl(worker, "doctor")[1]


def test_a_shutdown_moves_the_pods(cluster):
    worker, _ = begin(cluster, "cgroup kubepods")
    cluster.systemctl("start", "hb")
    cluster.kill(worker, KUBE, signal.SIGUSR1)
    cluster.systemctl("start", "played-poweroff.target")
    time.sleep(5)
    assert lease(cluster) and not cluster.systemd.is_active("hb.service")
    cluster.systemctl("stop", "played-poweroff.target")
    # As the kernel does at the very end
    check("leave", cluster.hbctl(worker, "leave", "shutdown")[0], 0)
    wait_for("the takeover", lambda: not cluster.api.items["pods"] and not number(cluster))
    check("the fence", [each["lease-state"] for each in worker.ynl.dump("group-get", {})
                        if each["name"] == "workers"], ["expired"])
    check("apply", cluster.hbctl(worker, "apply")[0], 0)


def test_the_unit_knows_a_shutdown(cluster):
    """It ends after the other units. This systemd has a PID namespace, so n1 needs no lease."""
    worker, _ = begin(cluster)
    cluster.kill(worker, KUBE, signal.SIGTERM)
    cluster.apply(worker)
    for words, kept in (("stop", "hb-kube"), False), (("start", "played-poweroff.target"), True):
        cluster.systemctl("start", "slow", "hb-kube")
        wait_for("the daemon", lambda: cluster.is_ready(worker))
        cluster.systemctl(*words)
        check("its last words", cluster.said(worker).endswith(
            "slow\nn1: the machine stops, so its lease stays armed\n"), kept)


if __name__ == "__main__":
    main(globals(), prepare, units=False)
