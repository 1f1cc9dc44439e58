#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The chart and its image, with the commands of its page. n1 to n3 have real kubelets,
# n4 has the packages, and n5 never joins. The nodes share a kernel, so n1 comes first,
# and builds the module for all. It has gcc and glibc of Debian 13, from the folder COMPILER.

import contextlib
import functools
import http.client
import os
import pathlib
import re
import socket
import subprocess
import threading
import time

from accounts import HELM, MEMBERS
from crowd import ROUTER, batch
from kube_cluster import APPS, DAEMONS, main, marked
from kubelets import Kubelets, is_ready
from nodes import ROOT, check, enter, run, sets_up, wait_for
from pages import blocks
from plane import ADMISSION, CONTROLLERS, NODES, SHARED, View, name_of, start
from workers import Worker

SYSTEM = "/api/v1/namespaces/kube-system"
DAEMONSET = "/apis/apps/v1/namespaces/kube-system/daemonsets/hb-node"
SERVICE = "10.96.0.1"
VERSION = pathlib.Path(f"{ROOT}/VERSION").read_text().strip()
MODULES = f"/lib/modules/{os.uname().release}"
REPORTS = 100


def forward_the_service(cluster):
    """This kernel has no NAT, so no kube-proxy leads the Service `kubernetes` to the API."""
    def copy(source, sink):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                sink.sendall(data)
            sink.shutdown(socket.SHUT_WR)

    def serve():
        enter(f"/run/netns/{cluster.switch.space}")
        server = socket.create_server((SERVICE, 443))
        while True:
            ends = server.accept()[0], socket.create_connection((ROUTER, 6443))
            for pair in ends, ends[::-1]:
                pair[0].setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                threading.Thread(target=copy, args=pair, daemon=True).start()

    batch(cluster.switch, "ip", [f"addr add {SERVICE} dev lo"])
    threading.Thread(target=serve, daemon=True).start()


def shell(cluster, text):
    return cluster.api.shell(f"cd {ROOT}; PATH={os.path.dirname(HELM)}:$PATH\n{text}")


def install(cluster):
    command = blocks("integrations/kubernetes", "Install with Helm")[1]
    # The tests expect the chart's own detection time.
    assert command.strip().endswith("REGISTRY/hb:1,multiplier=50")
    shell(cluster, command.replace("REGISTRY/hb:1,multiplier=50", f"localhost/hb:{VERSION}"))


def label(cluster, name, key, value=""):
    cluster.api("PATCH", f"{NODES}/{name}", {"metadata": {"labels": {key: value}}})


def pods(cluster):
    return {pod["spec"].get("nodeName"): pod for pod in cluster.system[f"{SYSTEM}/pods"]
            if name_of(pod).startswith("hb-node-")}


def members(cluster):
    return sorted(item["endpoints"][0]["nodeName"] for item in cluster.api("GET", MEMBERS)["items"])


def said(cluster, name, container):
    """The lines of the last run of this container in the present pod"""
    uid = pods(cluster).get(name, {}).get("metadata", {}).get("uid")
    logs = sorted(pathlib.Path(cluster.workers[name].home).glob(f"logs/*_{uid}/{container}/*.log"))
    return [line.split(" ", 3)[3] for log in logs[-1:] for line in log.read_text().splitlines()]


def module_says(cluster, name, words):
    wait_for(f"'{words}' of {name}", lambda: words in "".join(said(cluster, name, "module")[-1:]))
    print(f"{name}:", *said(cluster, name, "module")[-3:], sep="\n  ")


def peers(node):
    return {peer["name"]: peer["state"] for peer in node.json("peer", "show")}


def settle(cluster, names):
    """These nodes hear each other, and the pods of the present release are ready on them."""
    def is_rolled_out():
        item = cluster.api("GET", DAEMONSET)
        return item["status"].get("observedGeneration") == item["metadata"]["generation"] and all(
            item["status"].get(key) == len(cluster.workers.keys() & set(names))
            for key in ("updatedNumberScheduled", "numberReady", "currentNumberScheduled"))

    wait_for("the pods", is_rolled_out)
    wait_for("the peers", lambda: all(
        peers(node) == {name: "up" for name in names if name != node.name}
        for node in cluster.nodes if node.name in names))
    check("members", members(cluster), names)


def launch(cluster, node, settings):
    cluster.apply(node, settings)
    for name in DAEMONS:
        cluster.daemons[node.name, name] = start(
            node, f"{cluster.folder}/{node.name}.log", name, cluster.file_of(node),
            HB_NAME=node.name, HB_MEMBERS=cluster.use_roster_of(node))


def machines(cluster):
    cluster.boot(5)
    cluster.control(f"{CONTROLLERS},daemonset,job,garbagecollector,root-ca-cert-publisher,"
                    "validatingadmissionpolicy-status-controller")
    cluster.system = View(cluster.api, f"{SYSTEM}/pods")
    forward_the_service(cluster)
    cluster.kubelets = Kubelets(cluster.api, cluster.view)
    cluster.workers = {node.name: Worker(cluster, node, waits=False, system=system) for node, system
                       in zip(cluster.nodes, (os.environ["COMPILER"], None, None))}
    for worker in cluster.workers.values():
        worker.load(f"{ROOT}/build/image/hb.tar")
        worker.power_on()
    for node in cluster.nodes[3:]:
        cluster.kubelets.add(node.name, node.address)
        label(cluster, node.name, "kubernetes.io/os", "linux")
    wait_for("the Nodes", lambda: sum(map(is_ready, cluster.view[NODES])) == 5)
    cluster.api("POST", f"{APPS}/daemonsets", {"metadata": {"name": "web"}, "spec": {
        "selector": {"matchLabels": {"app": "web"}}, "template": cluster.template("web")}})
    wait_for("the endpoints", lambda: all(map(cluster.endpoints, cluster.nodes)))


def releases_during_the_build(cluster, volume):
    def mounts():
        pid = subprocess.getoutput("pgrep -xo build-module")
        return pathlib.Path(f"/proc/{pid}/mountinfo").read_text()

    wait_for("the build", lambda: "building the module" in "".join(said(cluster, "n1", "module")))
    assert volume in mounts()
    check("umount", cluster.on_n1("umount", volume), (0, ""))
    assert volume not in mounts()


def first_node(cluster):
    volume = f"{cluster.workers['n1'].home}/kubelet/volume"
    check("mount", cluster.on_n1("mount", "--mkdir", "-t", "tmpfs", "none", volume), (0, ""))
    run("rmmod", "hb")
    install(cluster)
    module_says(cluster, "n1", "lacks the headers of its kernel. Install")
    makefile = pathlib.Path(f"{os.environ['HEADERS']}/Makefile")
    makefile.write_text("export ARCH = um\n" + makefile.read_text())
    # The compiler that has built this kernel can have a name that the node lacks.
    run("sed", "-i", '/^CONFIG_CC_VERSION_TEXT=/s/"[^ ]*/"gcc/', f"{makefile.parent}/.config")
    os.symlink(makefile.parent, f"{MODULES}/build")
    releases_during_the_build(cluster, volume)
    module_says(cluster, "n1", f"built and loaded the module {VERSION}")
    assert "with the node's gcc 14" in "".join(said(cluster, "n1", "module"))
    wait_for("the first member", lambda: members(cluster) == ["n1"])
    time.sleep(25)
    check("a node alone is ready", is_ready(pods(cluster)["n1"]), False)


def prepare(cluster):
    machines(cluster)
    for name in "n2", "n3":
        label(cluster, name, "hb/ignore")
    label(cluster, "n4", "hb/packages")
    first_node(cluster)
    for name in "n2", "n3":
        label(cluster, name, "hb/ignore", None)
        module_says(cluster, name, "is loaded, and stays")
    wait_for("the pod that never starts", lambda: "n5" in pods(cluster))
    wait_for("the others", lambda: sum(map(is_ready, pods(cluster).values())) == 3)
    check("members", members(cluster), ["n1", "n2", "n3"])
    label(cluster, "n5", "hb/ignore")
    wait_for("its end", lambda: pods(cluster)["n5"]["metadata"].get("deletionTimestamp"))
    cluster.api("DELETE", f"{SYSTEM}/pods/{name_of(pods(cluster)['n5'])}?gracePeriodSeconds=0")
    shell(cluster, " ".join(["kubectl apply", *(f"-f {SHARED}/{file}.yaml" for file in
                                                ("traffic", "policy", "members"))]))
    shell(cluster, blocks("integrations/kubernetes", "Mix the chart and the packages")[0])
    cluster.keys = ["/etc/hb/key"]
    launch(cluster, cluster.nodes[3], "EndpointSlices=yes\n")
    settle(cluster, ["n1", "n2", "n3", "n4"])


def test_the_image_can_be_pushed(cluster):
    """containerd has got the same file without a registry."""
    place = "127.0.0.1:5000"
    registry = start(cluster.switch, f"{cluster.folder}/crane.log", "crane", "registry", "serve",
                     "--address", place)
    wait_for("the registry", lambda: place in shell(cluster, "ss -Hltn"))
    push = blocks("integrations/kubernetes", "Install with Helm")[0].splitlines()[1]
    assert "/hb@sha256:" in shell(cluster, push.replace("REGISTRY", place))
    registry.kill()
    assert "PASS" in shell(cluster, "crane validate --tarball build/image/hb.tar")


def test_the_policies_have_no_warnings(cluster):
    def states():
        return [item.get("status", {}).get("typeChecking") for item in
                cluster.api("GET", f"{ADMISSION}/validatingadmissionpolicies")["items"]]

    wait_for("the checks", lambda: None not in states())
    check("warnings", states(), [{}] * 9)


def test_metrics(cluster):
    def get(path):
        connection = http.client.HTTPConnection(cluster.nodes[0].address, 9694)
        enter(f"/run/netns/{cluster.switch.space}")
        try:
            connection.request("GET", path)
        finally:
            enter("/proc/1/ns/net")
        reply = connection.getresponse()
        return reply.status, reply.read().decode()

    status, text = get("/metrics")
    check("status", status, 200)
    check("peers", len(re.findall(r'^hb_peer_state\{.*state="up".* 1$', text, re.M)), 3)
    check("symptoms", re.findall(r"^hb_symptoms.*", text, re.M), [])
    check("another path", get("/")[0], 404)


def received(node):
    """What the daemons of this node have got from the API, for each connection"""
    text = subprocess.getoutput(f"ip netns exec {node.space} ss -HOtinp state established")
    return {port: int(count) for port, count in re.findall(
        r'^\S+\s+\S+\s+(\S+).*"hb-(?:ring|kube)".*bytes_received:(\d+)', text, re.M)}


def test_a_report_of_a_kubelet_reaches_no_other_node(cluster):
    """For comparison, n5 watches the Nodes. A watch also gets a bookmark once a minute."""
    chart, plain = cluster.nodes[0], cluster.nodes[4]
    cluster.configure(plain)
    ring = start(plain, f"{cluster.folder}/n5.log", "hb-ring", cluster.file_of(plain),
                 HB_NAME="n5", HB_MEMBERS=cluster.use_roster_of(plain))
    wait_for("its list", lambda: "has no Node" in cluster.said(plain))
    time.sleep(5)
    before = [received(node) for node in (chart, plain)]
    for number in range(REPORTS):
        cluster.api("PATCH", f"{NODES}/n2/status", {"status": {"images": [
            {"names": [f"test.invalid/app:{number}"]}]}})
    time.sleep(1)
    ours, theirs = (sum(count - old.get(port, 0) for port, count in received(node).items())
                    for node, old in zip((chart, plain), before))
    ring.kill()
    print(f"bytes for {REPORTS} reports: {ours} with the chart, {theirs} with a watch of all Nodes")
    assert before[0] and ours < theirs / REPORTS


def taken_back(cluster, node):
    wait_for("the return", lambda: cluster.endpoints(node) and not cluster.mark(node) and
             not cluster.taints(node))
    settle(cluster, ["n1", "n2", "n3", "n4"])


@contextlib.contextmanager
def without_power(cluster, node):
    """The kernel stays, so the test ends the sessions while nobody hears that."""
    with cluster.dead([node]):
        cluster.workers[node.name].power_off()
        check("leave", node.hbctl("leave")[0], 0)
        marked(cluster, node)
        yield
    cluster.workers[node.name].power_on()


def test_a_node_of_the_chart_dies_and_returns(cluster):
    victim = cluster.nodes[1]
    with without_power(cluster, victim):
        wait_for("the news", lambda: cluster.roster(cluster.nodes[3])["n2"] == "down")
        time.sleep(15)
        check("members", members(cluster), ["n1", "n2", "n3", "n4"])
        check("its peers are ready", [is_ready(pods(cluster)[name]) for name in ("n1", "n3")],
              [True, True])
        assert "Wait for the rollout" in helm_upgrade(cluster, "keySecrets={hb-key,new}")
    taken_back(cluster, victim)


def test_a_node_with_the_packages_dies_and_returns(cluster):
    victim = cluster.nodes[3]
    with cluster.outage(victim):
        marked(cluster, victim)
    taken_back(cluster, victim)


def helm_upgrade(cluster, values):
    return shell(cluster, f"helm upgrade hb {SHARED}/chart -n kube-system "
                 f"--reset-then-reuse-values --set '{values}' 2>&1 && echo done || :")


def upgrade(cluster, values):
    """All pods are replaced, and no node notices."""
    def state():
        return ([item["metadata"] for item in cluster.api("GET", MEMBERS)["items"]],
                [cluster.story(node) for node in cluster.nodes],
                [[event for event in node.hbctl("-j", "events")[1].splitlines()
                  if '"state"' in event] for node in cluster.nodes[:4]])

    time.sleep(5)
    before, old = state(), {name_of(pod) for pod in pods(cluster).values()}
    assert all(before[2])
    said_by_helm = helm_upgrade(cluster, values)
    assert said_by_helm.endswith("done\n"), said_by_helm
    settle(cluster, ["n1", "n2", "n3", "n4"])
    check("old pods", old & {name_of(pod) for pod in pods(cluster).values()}, set())
    check("the members, the Events and the states", state(), before)


def test_an_upgrade_to_a_slow_dry_run(cluster):
    """The new interval is longer than the old detection time."""
    victim, key = cluster.nodes[3], cluster.api("GET", f"{SYSTEM}/secrets/hb-key")["data"]
    upgrade(cluster, "interval=2s,multiplier=3,dryRun=true")
    check("the key", cluster.api("GET", f"{SYSTEM}/secrets/hb-key")["data"], key)
    assert "Multiplier=3" in cluster.nodes[0].hbctl("config")[1]
    with cluster.outage(victim):
        wait_for("the line", lambda: "dry run" in str([line for name in cluster.workers for line in
                                                       said(cluster, name, "hb") if "n4" in line]))
        time.sleep(5)
        check("marks", (cluster.mark(victim), cluster.endpoints(victim)), (None, 1))
    taken_back(cluster, victim)


def test_the_key_changes_in_three_upgrades(cluster):
    files = {"hb-key": "/etc/hb/key", "new": "/etc/hb/new"}
    shell(cluster, f"hbctl key generate {files['new']}\n"
          f"kubectl -n kube-system create secret generic new --from-file key={files['new']}")
    assert "in three upgrades" in helm_upgrade(cluster, "keySecrets={new}")
    for first, *more in ("hb-key", "new"), ("new", "hb-key"), ("new",):
        cluster.keys = [files[first]]
        cluster.apply(cluster.nodes[3], "EndpointSlices=yes\n" +
                      "".join(f"Key={files[name]}\n" for name in more))
        upgrade(cluster, f"dryRun=false,keySecrets={{{','.join((first, *more))}}}")
    assert cluster.api.refuses("GET", f"{SYSTEM}/secrets/hb-key")
    spec = cluster.api("GET", DAEMONSET)["spec"]
    assert "one revision at a time" in shell(cluster, "helm rollback hb 1 -n kube-system 2>&1 || :")
    shell(cluster, "helm rollback hb -n kube-system")
    check("the DaemonSet", cluster.api("GET", DAEMONSET)["spec"], spec)


def test_a_node_that_is_no_longer_chosen_leaves(cluster):
    before = cluster.story(cluster.nodes[2])
    label(cluster, "n3", "hb/packages")
    wait_for("its end", lambda: "n3" not in pods(cluster))
    settle(cluster, ["n1", "n2", "n4"])
    assert "up" not in peers(cluster.nodes[2]).values()
    check("Events", cluster.story(cluster.nodes[2]), before)
    label(cluster, "n3", "hb/packages", None)
    wait_for("its pod", lambda: "n3" in pods(cluster))
    settle(cluster, ["n1", "n2", "n3", "n4"])


def traces(cluster, node):
    item = cluster.item(node)
    return [key for key in (*item["metadata"]["labels"], *item["metadata"].get("annotations", {}),
                            *cluster.taints(node)) if key.startswith("hb/")]


@sets_up
def test_removal_with_a_dead_node(cluster):
    with without_power(cluster, cluster.nodes[2]):
        shell(cluster, "helm uninstall hb -n kube-system")
        check("members", members(cluster), ["n4"])
        for node in cluster.nodes[:3]:
            check(f"traces on {node.name}", traces(cluster, node), [])
            assert "up" not in peers(node).values()
        for node in cluster.nodes[:2]:
            check(f"the port and the keys of {node.name}",
                  (":7694" in subprocess.getoutput(f"ip netns exec {node.space} ss -Hlun"),
                   node.json("node")[0].get("keys_set")), (False, None))
        wait_for("the last node", lambda: not peers(cluster.nodes[3]))
    wait_for("the pods", lambda: not cluster.system[f"{SYSTEM}/pods"])
    wait_for("the endpoints", lambda: all(map(cluster.endpoints, cluster.nodes)))
    check("traces", [traces(cluster, node) for node in cluster.nodes[:3]], [[]] * 3)
    check("objects", re.findall(r".*hb-(?:node|uninstall)\b.*", shell(
        cluster, "kubectl get -A -o name jobs,sa,roles,rolebindings,clusterroles,"
        "clusterrolebindings,validatingadmissionpolicies,flowschemas")), [])
    cluster.kill(cluster.nodes[3])
    cluster.api("DELETE", f"{NODES}/n4")
    wait_for("the slice of a deleted Node", lambda: not members(cluster))


def test_a_module_that_is_installed(cluster):
    """This follows the removal."""
    run("rmmod", "hb")
    run("depmod")
    for name in "n2", "n3":
        label(cluster, name, "hb/ignore")
    install(cluster)
    module_says(cluster, "n1", "loaded the module that is installed")


def explained(test):
    @functools.wraps(test)
    def call(cluster):
        try:
            test(cluster)
        except Exception:
            for name in pods(cluster).keys() & cluster.workers.keys():
                print(f"{name}:", *(line for container in ("module", "hb", "metrics")
                                    for line in said(cluster, name, container)[-12:]), sep="\n  ")
            print(*(event["message"] for event in
                    cluster.api("GET", f"{SYSTEM}/events")["items"][-12:]), sep="\n")
            raise
    return call


if __name__ == "__main__":
    main({name: explained(test) for name, test in globals().items() if name.startswith("test_")},
         explained(prepare), units=False)
