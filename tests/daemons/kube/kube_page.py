#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The commands of Documentation/kubernetes.rst, as they stand there, with the real kubectl. The
# nodes share /etc, so they need no copies. Only n1 has systemd, so the test starts the daemons of
# the others.
#
# CI runs this on a busy machine, so no result may depend on its speed. Kubernetes therefore never
# misses a kubelet, which also proves that all changes are hb's, and hb waits for 20 s.

import os

from kube_cluster import main, marked
from nodes import check, wait_for
from pages import blocks
from plane import CONTROLLERS, SHARED


def test_from_a_running_cluster_to_step_1(cluster):
    victim = cluster.nodes[0]
    os.makedirs("/usr/share/hb", exist_ok=True)
    os.symlink(SHARED, "/usr/share/hb/kubernetes")
    _, once, _, look = blocks("kubernetes", "Step 1: traffic")[:4]
    cluster.api.shell(once)
    with open("/etc/hb/hb.conf", "a", encoding="ascii") as file:
        file.write("Interval=2s\n")
    check("the secret", os.stat("/etc/hb/kubeconfig").st_mode & 0o777, 0o600)
    cluster.file_of = lambda node: "/etc/hb/hb.conf"
    for node in cluster.nodes:
        check("apply", cluster.hbctl(node, "apply")[0], 0)
        if node is not victim:
            cluster.launch(node)
    cluster.calm()
    wait_for("OK", lambda: not any(cluster.hbctl(node, *look.split()[1:])[0]
                                   for node in cluster.nodes))
    with cluster.outage(victim):
        marked(cluster, victim)
        wait_for("the Events", lambda: "PodsNotReady" in cluster.story(victim))
        said = cluster.api.shell("kubectl describe node n1")
        print(said[said.index("Events:"):])
        assert "hb/down:NoSchedule" in said and "1 pod marked as not ready: default/web-n1" in said
        assert "n1" in cluster.api.shell("kubectl get nodes -l hb/down")
    wait_for("the return", lambda: cluster.endpoints(victim) and not cluster.taints(victim))


if __name__ == "__main__":
    main(globals(), lambda cluster: cluster.prepare(CONTROLLERS, "--node-monitor-grace-period=24h"))
