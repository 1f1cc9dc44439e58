# SPDX-License-Identifier: GPL-2.0
#
# Five nodes with the module, hb-ring and hb-kube, around a real control plane. Each has a pod
# behind a Service. n1 has systemd with the shipped units, /etc/hb/hb.conf and a token. The test
# starts the daemons of the others, which have a certificate.

import contextlib
import functools
import os
import pathlib
import re
import signal
import statistics
import subprocess
import sys
import tempfile
import time

import nodes
from crowd import Crowd, write
from kubelets import Kubelets, condition, is_ready
from manager import Manager, install_hb
from nodes import ROOT, Node, check, enter, skip, wait_for
from plane import EVENTS, IMAGE, NODES, PODS, SHARED, SLICES, Plane, View, name_of, start
from statuses import faults

nodes.WAIT = int(os.environ.get("WAIT", 300))
DAEMONS = ("hb-ring", "hb-kube")
APPS = "/apis/apps/v1/namespaces/default"


def capabilities(daemon):
    """Those of its unit, for setpriv"""
    unit = pathlib.Path(f"{ROOT}/hbctl/systemd/{daemon}.service").read_text()
    return "-all" + "".join(f",+{name.lower()}" for name in re.findall(r"\bCAP_(\w+)", unit))


def waits(pod):
    """No kubelet can start it."""
    return any(volume.get("configMap", {}).get("name") == "missing"
               for volume in pod["spec"].get("volumes", []))


class Cluster(Crowd):
    def __init__(self, folder, units):
        super().__init__(folder)
        self.daemons, self.workers, self.written, self.units = {}, {}, 0, units

    def boot(self, count, plane=Plane):
        """The machines, with the packages installed, and an API server"""
        install_hb()
        self.api = plane(self)
        self.certificate = self.api.kubeconfig("hb")
        enter(f"/run/netns/{self.grow(count)[0].space}")
        self.systemd = Manager()
        enter("/proc/1/ns/net")
        self.init = subprocess.getoutput("pgrep -xn systemd")
        for name in DAEMONS:
            self.systemd.write(f"{name}.service.d/test.conf", "[Service]\nRestart=no\n"
                               f"StandardOutput=append:{self.folder}/n1.log\n")
        if self.units:
            self.systemctl("enable", "hb", *DAEMONS)

    def is_managed(self, node):
        return self.units and node.name == "n1"

    def control(self, *how):
        self.api.control(*how)
        self.view = View(self.api, NODES, PODS, SLICES)
        self.service("web")

    def prepare(self, *how):
        self.boot(5)
        self.control(*how)
        self.kubelets = Kubelets(self.api, self.view)
        for node in self.nodes:
            self.kubelets.add(node.name, node.address)
            self.pod(f"web-{node.name}", node)

    def set_up(self):
        self.api.apply("traffic.yaml")
        self.api.shell(f"{SHARED}/kubeconfig /etc/hb/kubeconfig")
        for node in self.nodes:
            self.apply(node)
            self.launch(node)
        self.calm()

    # Kubernetes

    def service(self, app):
        self.api("POST", "/api/v1/namespaces/default/services", {
            "metadata": {"name": app}, "spec": {"selector": {"app": app}, "ports": [{"port": 80}]}})

    @staticmethod
    def template(app, container=None, **spec):
        return {"metadata": {"labels": {"app": app}},
                "spec": {"automountServiceAccountToken": False, **spec,
                         "containers": [{"name": "c", "image": IMAGE, "imagePullPolicy": "Never",
                                         **(container or {})}]}}

    def pod(self, name, node, app="web", **spec):
        pod = self.template(app, nodeName=node.name, **spec)
        pod["metadata"]["name"] = name
        self.api("POST", PODS, pod)

    def stateful_set(self, app, node, container=None, **spec):
        """Its first pod runs on this node, and later ones only prefer it. A busy scheduler can see
        a new pod before the end of the one that made room, and would then take another node."""
        here = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In",
                                      "values": [node.name]}]}
        required = "requiredDuringSchedulingIgnoredDuringExecution"
        template = self.template(app, container, **spec, affinity={"nodeAffinity": {
            required: {"nodeSelectorTerms": [here]},
            "preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100,
                                                                 "preference": here}]}})
        self.api("POST", f"{APPS}/statefulsets", {"metadata": {"name": app}, "spec": {
            "selector": {"matchLabels": {"app": app}}, "template": template,
            "updateStrategy": {"type": "OnDelete"}}})
        wait_for("its pod", lambda: f"{app}-0" in self.view.items[PODS])
        path = f"{APPS}/statefulsets/{app}"
        self.api("PATCH", path, {"spec": {"template": {"spec": {"affinity": {
            "nodeAffinity": {required: None}}}}}})
        wait_for("its controller", lambda: self.api("GET", path)["status"].get(
            "observedGeneration") == 2)

    def place_of(self, pod):
        return self.view.items[PODS].get(pod, {}).get("spec", {}).get("nodeName")

    def endpoints(self, node):
        return sum(each.get("nodeName") == node.name and each["conditions"]["ready"]
                   for item in self.view[SLICES] for each in item.get("endpoints") or [])

    def item(self, node):
        return self.api("GET", f"{NODES}/{node.name}")

    def mark(self, node):
        return self.view.items[NODES][node.name]["metadata"]["labels"].get("hb/down")

    def taints(self, node):
        return [taint["key"] for taint in self.item(node)["spec"].get("taints", [])]

    def events(self, node):
        """Of hb, in the order of their names, which have the time"""
        return [event for event in self.api("GET", EVENTS)["items"]
                if event["source"].get("component") == "hb-kube" and
                event["involvedObject"]["name"] == node.name]

    def story(self, node):
        return [event["reason"] for event in self.events(node)]

    # hb

    def file_of(self, node):
        return "/etc/hb/hb.conf" if node.name == "n1" else f"{self.folder}/{node.name}.conf"

    def configure(self, node, more="", kubeconfig=None):
        kubeconfig = kubeconfig or ("" if node.name == "n1" else self.certificate)
        write(self.file_of(node), f"[Cluster]\nKey={self.keys[0]}\nWatch=ring 8\n"
              f"Members=kubernetes {kubeconfig}\n{more}")

    def use_roster_of(self, node):
        if not self.is_managed(node):
            return super().use_roster_of(node)
        os.environ.pop("HB_MEMBERS", None)
        return "/run/hb/members"

    def on_n1(self, *words):
        done = subprocess.run(("nsenter", "--mount", "--pid", "--net", "--target", self.init,
                               *words), check=False, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT)
        return done.returncode, done.stdout

    def systemctl(self, *words):
        code, said = self.on_n1("systemctl", *words)
        check(said, code, 0)
        return said

    def hbctl(self, node, *words):
        self.use_roster_of(node)
        return self.on_n1("hbctl", *words) if self.is_managed(node) else node.hbctl(*words)

    def apply(self, node, more="", kubeconfig=None):
        self.configure(node, more, kubeconfig)
        code, said = self.hbctl(node, "apply", self.file_of(node))
        check(said, code, 0)

    def launch(self, node, names=DAEMONS):
        """All machines have one host name, so each finds its Node by its address."""
        if self.is_managed(node):
            self.systemctl("start", *names)
            return
        for name in names:
            self.daemons[node.name, name] = start(
                node, f"{self.folder}/{node.name}.log", "setpriv", "--bounding-set",
                capabilities(name), name, self.file_of(node), HB_MEMBERS=self.use_roster_of(node))

    def kill(self, node, names=DAEMONS, how=signal.SIGKILL):
        for name in names:
            if self.is_managed(node):
                self.systemctl("kill", f"--signal={how:d}", name)
                wait_for("its end", lambda name=name: not self.systemd.is_active(f"{name}.service"))
            else:
                process = self.daemons.pop((node.name, name))
                process.send_signal(how)
                process.wait()

    def said(self, node):
        return pathlib.Path(f"{self.folder}/{node.name}.log").read_text(errors="replace")

    def roster(self, node):
        path = pathlib.Path(self.use_roster_of(node))
        lines = path.read_text().splitlines()[1:] if path.exists() else []
        return {name: state for name, _, state, *_ in map(str.split, lines)}

    def is_ready(self, node):
        space = os.stat(f"/run/netns/{node.space}").st_ino
        path = pathlib.Path(f"/run/hb/daemons/hb-kube.{space}")
        return path.exists() and "ready=yes" in path.read_text() and not faults(node, "hb-kube")

    def calm(self):
        """Wait until all is well, and forget what has happened."""
        wait_for("all peers", lambda: all(
            [peer["state"] for peer in node.peers()] ==
            ["up"] * (len(self.nodes) - 1) for node in self.nodes))
        wait_for("the daemons", lambda: all(map(self.is_ready, self.nodes)))
        wait_for("the Nodes", lambda: all(is_ready(item) and not item["spec"].get("taints")
                                          for item in self.view[NODES]))
        wait_for("the pods", lambda: all(is_ready(pod) for pod in self.view[PODS]
                                         if not waits(pod)) and
                 all(self.endpoints(node) for node in self.nodes[:5]))
        # A node that has returned looks at its pods once more.
        time.sleep(3)
        self.api("DELETE", EVENTS)
        for node in self.nodes:
            os.truncate(f"{self.folder}/{node.name}.log", 0)
        self.written = len(self.api.writes())

    def writes(self):
        """Since calm()"""
        return self.api.writes()[self.written:]

    def correct(self, node):
        """What a kubelet does within 10 s"""
        for pod in self.api("GET", PODS)["items"]:
            if pod["spec"].get("nodeName") == node.name and not is_ready(pod):
                self.kubelets.report(pod)

    @contextlib.contextmanager
    def outage(self, *victims):
        """They lose their network, and run on. Yields a time just before that."""
        names = [node.name for node in victims]
        self.kubelets.stop(*names)
        start = time.monotonic()
        self.drop(victims)
        try:
            yield start
        finally:
            self.drop(victims, "delete")
            self.kubelets.resume(*names)

    def tell(self):
        for worker in list(self.workers.values())[:1]:
            print(worker.said())
        for node in self.nodes:
            with contextlib.suppress(FileNotFoundError):
                print(node.name, faults(node, "hb-kube"), self.said(node)[-1500:])
        # A daemon that has died or hangs says nothing.
        print(subprocess.getoutput("ps -C hb-kube,hb-ring -o pid,stat,time,wchan:24,args"),
              {name: process.poll() for name, process in self.daemons.items()})
        for node in self.nodes[:3]:
            print(node.name, self.hbctl(node, "group")[1])
        print([(name_of(item), item["metadata"].get("annotations"), item["spec"])
               for item in self.view[NODES][:8]])
        print("not ready:", [(name_of(pod), pod["status"])
                             for pod in self.view[PODS] if not is_ready(pod)][:3])


def main(functions, prepare=None, units=True):
    """Run all functions whose names begin with test_. Without `units`, the test starts the daemons
    of n1 too. Leases need that, because this systemd has a PID namespace."""
    def call(test, *_):
        try:
            test(cluster)
        except Exception:
            with contextlib.suppress(AttributeError):
                cluster.tell()
            raise

    def usual(cluster):
        cluster.prepare()
        cluster.set_up()

    if not os.environ.get("HB_VEHICLE", "").startswith("uml"):
        skip("this test replaces the units and programs of its machine")
    Node.load()
    cluster = Cluster(tempfile.mkdtemp(dir="/run"), units)
    sys.exit(nodes.main(functions, fixture=call, first=functools.partial(call, prepare or usual)))


def marked(cluster, node):
    """Kubernetes has not noticed yet, so this is hb's work."""
    wait_for("the marks", lambda: cluster.mark(node) == "marked" and not cluster.endpoints(node))
    check("the Node", condition(cluster.item(node))["reason"], "KubeletReady")


def tell(what, times):
    print(f"{what}: median {statistics.median(times):.2f} s of",
          *(f"{each:.2f}" for each in times), flush=True)


def since(start, cluster, condition):
    at = cluster.view.when(condition, 120)
    assert at, "it does not happen"
    return at - start
