#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# `hbctl module reload`, and what else Documentation/install.rst says, with the shipped units.
# The servers share one module, so a reload on web-1 also ends the node of web-2. Time is virtual.

import contextlib
import json
import os
import signal
import sys
import time

import run_cluster
from machines import must, shell
from nodes import ROOT, check, main, wait_for
from pages import blocks
from run_cluster import Cluster, write

RELOAD = blocks("install", "The steps")[0].strip()
KERNEL = os.uname().release
MODULES = f"/lib/modules/{KERNEL}"
ADDRESS = "[Group web]\nHolders=web-1 web-2\nAddress=10.0.0.100/24\n"
MORE = "[Node x]\nAddress=10.0.0.8\n[Node y]\nAddress=10.0.0.9\n"
DKMS = "/var/lib/dkms/hb"
LOG = f"{DKMS}/9.1/build/make.log"


def install():
    run_cluster.install()
    must(shell(f"""mkdir -p {MODULES}/extra; cp {os.environ["HB_KO"]} {MODULES}/extra/hb.ko
        depmod"""))


def change(cluster, text):
    """The file gets these sections behind its nodes. Without any, it needs no witness."""
    cluster.file = "[Cluster]\nKey=/etc/hb/key\n" + "".join(
        f"[Node web-{n}]\nAddress=10.0.0.{n}\n" for n in (1, 2, 3)[:3 if text else 2]) + text
    for machine in cluster.all:
        machine.copy_file()


def apply_everywhere(cluster, text):
    change(cluster, text)
    one, two, witness = cluster.all
    two.run("hbctl apply")
    one.run("hbctl apply")
    witness.run(f"systemctl {'restart' if text else 'stop'} {witness.unit}")


def await_standby(server):
    wait_for("a holder with a standby", lambda: "would take over" in server.run("hbctl group"))


@contextlib.contextmanager
def cluster_with(text):
    with Cluster() as cluster:
        change(cluster, text)
        one, _ = cluster.start()
        await_standby(one)
        yield cluster


@contextlib.contextmanager
def without_the_file_of_the_module():
    os.rename(f"{MODULES}/extra/hb.ko", f"{MODULES}/away")
    must(shell("depmod"))
    try:
        yield
    finally:
        os.rename(f"{MODULES}/away", f"{MODULES}/extra/hb.ko")
        must(shell("depmod"))


def node(server):
    return json.loads(server.run("hbctl -j node"))[0]


def says(server, command, code, *words):
    done = server.attempt(command)
    assert done.returncode == code and all(word in done.stdout for word in words), \
        f"{command}: {done.returncode} {done.stdout}"


def reloads(server, command=RELOAD, code=0):
    before = node(server)["incarnation"]
    says(server, command, code, "is loaded")
    assert node(server)["incarnation"] != before
    says(server, "hbctl apply --diff", 0)
    check("a maintenance", node(server).get("maintenance_us"), None)


def a_death_is_reported(cluster):
    one, two = cluster.servers
    one.cut()
    says(two, "hbctl wait down web-1 --timeout 10s", 0)


def test_the_address_moves_before_the_module_goes(*_):
    with cluster_with(ADDRESS) as cluster:
        one, two = cluster.servers
        says(one, "hbctl reload", 0)
        monitor = two.run("hbctl monitor > /run/events 2>&1 & echo $!")
        reloads(one)
        two.attempt(f"kill {monitor}")
        assert "HOLDER" in two.read("/run/events"), two.read("/run/events")
        two.run("hbctl apply")
        await_standby(one)
        says(one, "systemctl is-active hb", 0)


def test_a_failed_check_changes_nothing(*_):
    with cluster_with(ADDRESS + "[Service job]\nNodes=web-1\nDetect=1h\n") as cluster:
        one, two = cluster.servers
        time.sleep(5)
        before, events = node(one)["incarnation"], two.run("hbctl events")
        says(one, f"setpriv --reuid 65534 {RELOAD}", 5, "only root")
        with without_the_file_of_the_module():
            says(one, RELOAD, 4, "no module hb is installed")
        one.run(f"mkdir -p {DKMS}; ln -s 0.1/{KERNEL}/x {DKMS}/kernel-{KERNEL}-x")
        says(one, RELOAD, 4, "0.1 is older than this hbctl")
        one.run("rm -r /var/lib/dkms")
        for edit, code, words in (
                ("echo Later=yes >> /etc/hb/hb.conf", 2, "Later"),
                ("rm /etc/hb/key", 1, "/etc/hb/key"),
                ("sed -i 's/web-1/web-9/; s/0.0.1$/0.0.9/' /etc/hb/hb.conf", 6, "hb.conf"),
                (f"printf '{MORE}' >> /etc/hb/hb.conf", 1, "group web would stay off"),
                ("rm /etc/hb/hb.conf", 1, "would lose its peers")):
            one.run(edit)
            for option in "", " --force":
                says(one, RELOAD + option, code, words)
                check("the node", node(one)["incarnation"], before)
            says(one, "hbctl ok-to-stop", 0, "will not start at boot")
            one.copy_file()
        check("the events of web-2", two.run("hbctl events"), events)
        idle = one.run("sleep 1d 3> /dev/hb/service &> /dev/null & echo $!").strip()
        job = one.run("hbctl service run job -- sleep 1d &> /dev/null & echo $!").strip()
        says(two, "hbctl service wait job state up --timeout 10s", 0)
        says(one, RELOAD, 1, f"process {idle} (sleep) has /dev/hb/service open",
             f"process {job} (sleep) reports for the service job")
        one.run(f"kill {idle} {job}")
        check("the node", node(one)["incarnation"], before)
        a_death_is_reported(cluster)


def test_an_armed_fence_is_named(*_):
    with Cluster(candidates=3) as cluster:
        change(cluster, "[Group db]\nLeaseTime=2s\nFence=cgroup app.slice\n")
        one = cluster.start()[0]
        one.run("systemctl start app.slice")
        wait_for("a lease", lambda: not one.attempt("hbctl lease db request 1").returncode)
        says(one, RELOAD, 1, "the fence of the group db is armed")
        one.run("hbctl lease db release")
        reloads(one)


def test_only_force_overrides_a_no(*_):
    with cluster_with(ADDRESS) as cluster:
        one, two = cluster.servers
        two.run("hbctl node maintenance for 1h")
        wait_for("a no", lambda: one.attempt("hbctl ok-to-stop").returncode)
        says(one, f"{RELOAD} --timeout 2s", 124, "nobody would hold")
        began = time.time()
        says(one, f"timeout --preserve-status 2 {RELOAD}; exit", 128 + signal.SIGTERM,
             "interrupted")
        assert time.time() - began < 5
        check("a maintenance", node(one).get("maintenance_us"), None)
        # As at a boot, the node needs no device for the address.
        change(cluster, ADDRESS.replace("/24", "/24%late0"))
        reloads(one, f"{RELOAD} --force")


def test_a_failed_unload_ends_the_claim(*_):
    """The command waits for the unit. Then the fence of web-2 keeps the shared module."""
    with Cluster() as cluster:
        one, _ = cluster.servers
        one.habit("linger", 20)
        cluster.start()
        check("leader", cluster.settle(), one)
        began = time.time()
        says(one, f"{RELOAD} --force", 1, "its unit has to stop here first")
        says(one, RELOAD, 1, "of another namespace", "the claim is taken back")
        check("story", cluster.story(began), ["web-1 stop", "web-2 start"])
        a_death_is_reported(cluster)


def test_a_signal_ends_the_claim(*_):
    with Cluster() as cluster:
        one, _ = cluster.servers
        one.habit("linger", 60)
        cluster.start()
        check("leader", cluster.settle(), one)
        says(one, f"timeout --preserve-status -s HUP 20 {RELOAD}; exit", 128 + signal.SIGHUP,
             "ok to stop", "module reload was interrupted", "the claim is taken back")
        a_death_is_reported(cluster)


def test_an_earlier_claim_stays(*_):
    with cluster_with(ADDRESS) as cluster:
        one, _ = cluster.servers
        one.run("hbctl ok-to-stop --claim --timeout 1min")
        time.sleep(100)
        says(one, f"setpriv --bounding-set -sys_module {RELOAD}", 5, "cannot unload")
        left = node(one)["maintenance_us"] / 1e6
        assert 150 < left < 200, left


def test_after_the_unload_a_signal_waits_and_a_refusal_is_told(*_):
    with cluster_with(ADDRESS) as cluster:
        one, _ = cluster.servers
        one.run("mkdir /run/modprobe.d")
        one.write("/run/modprobe.d/hb.conf",
                  "install hb kill -HUP $(cat /run/pid); modprobe --ignore-install hb\n")
        reloads(one, f"sh -c 'echo $$ > /run/pid; exec {RELOAD}'; exit", 128 + signal.SIGHUP)
        one.write("/run/modprobe.d/hb.conf", "install hb false\n")
        says(one, f"{RELOAD} --force", 4, "this node has no module now")
        must(shell("modprobe hb"))


def test_a_check_goes_after_the_groups_that_follow_it(*_):
    service = "[Service www]\nNodes=web-1 web-2\nCheck=/bin/true\n"
    with Cluster() as cluster:
        change(cluster, f"{ADDRESS}Service=www\n{service}")
        one, two = cluster.start()
        # hbctl leaves the checkers alone, because this systemd is not PID 1.
        for server in one, two:
            server.run("systemctl start hb-check@www")
        await_standby(one)
        for text in ADDRESS + service, ADDRESS:
            apply_everywhere(cluster, text)
            await_standby(one)
        for server in one, two:
            wait_for("no symptom", lambda s=server: not s.check()[0])


def test_run_goes_with_its_fence_or_its_group(*_):
    for address, rest in ("Address=10.0.0.100/24\n", ADDRESS.replace("web]", "app]")), ("", ""):
        with Cluster(group=address) as cluster:
            one, two = cluster.start()
            check("leader", cluster.settle(), one)
            apply_everywhere(cluster, rest)
            for server in one, two:
                wait_for("no symptom", lambda s=server: not s.check()[0])
            check("the unit", (cluster.story(0)[-1], one.works(), two.works()),
                  ("web-1 stop", False, False))
            assert not address or "is on web-" in one.run("hbctl group")


def test_a_failed_build_is_named_and_a_purge_unloads(*_):
    with cluster_with(ADDRESS) as cluster, without_the_file_of_the_module():
        one, _ = cluster.servers
        one.run(f"mkdir -p {os.path.dirname(LOG)}; touch {LOG} /boot/vmlinuz-{KERNEL}")
        says(one, "hbctl doctor", 3, "apt install linux-headers")
        os.mkdir(f"{MODULES}/build")
        for command, code in ("hbctl doctor", 3), ("hbctl ok-to-stop", 0), (RELOAD, 4):
            says(one, command, code, LOG, "dpkg --configure -a")
        # The guest has the files of its host, which in a container forbid packages to stop units.
        write("/usr/local/bin/deb-systemd-invoke", '#!/bin/sh\nexec systemctl "$@"\n')
        one.run(f"""chmod +x /usr/local/bin/deb-systemd-invoke
            ln -s /bin/false /usr/local/bin/ischroot
            PATH=/usr/local/bin:$PATH sh {ROOT}/debian/hb-dkms.prerm remove""")
        stays = os.path.exists("/sys/module/hb")
        shell(f"insmod {MODULES}/away")
        assert not stays


sys.exit(main(globals(), install))
