#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Break the protection of a running cluster in one way after the other. web-1 is this guest, with
# systemd and the shipped units, and web-2 and web-3 are namespaces. The docstring of each break
# names its row in breaks.rst, which says what the commands have to print. The
# metrics go to stdout, where the script `run` gives them to the alert rules.

import contextlib
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import time

from manager import SOCKET, Manager, install_hb
from nodes import ROOT, check, main, run, sets_up, skip, wait_for
from table import rows
from terminal import Terminal

CONF, KEY, UNITS = "/etc/hb/hb.conf", "/etc/hb/key", "/usr/lib/systemd/system"
PROM = "/var/lib/prometheus/node-exporter/hb.prom"
MODULES = f"/lib/modules/{os.uname().release}"
MODULE = f"{MODULES}/extra/hb.ko"
BFDD = "/run/frr/hb.sock"
ACTION = "Action=track-file /run/hb/dead-%n"
GROUP = "[Group db]\nNodes=web-1 web-2 web-3\n"
STATUS = ("OK", "WARNING", "CRITICAL", "UNKNOWN")
NOBODY = ("--setuid", "65534", "--setgid", "65534")
ENTER, PEERS, BREAKS = [], {}, []


def write(path, text):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)


def read(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


def conf(cluster=ACTION, more="", key=KEY, device="%br0"):
    return (f"[Cluster]\nKey={key}\nInterval=500ms\nMultiplier=3\n{cluster}\n" +
            "".join(f"[Node web-{n}]\nAddress=10.9.0.{n}{device}\n" for n in (1, 2, 3)) + more)


def sh(command, user=()):
    """Exit code and output of a command on web-1"""
    done = subprocess.run((*ENTER, *user, *command.split()), check=False, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    return done.returncode, done.stdout


def do(command):
    code, out = sh(command)
    check(f"{command}: {out}", code, 0)
    return out


def on(name, command):
    code, out = PEERS[name].hbctl(*command.split())
    check(f"{name}: {command}: {out}", code, 0)
    return out


def apply(cluster=ACTION, more=""):
    write(CONF, conf(cluster, more))
    do("hbctl apply")


def apply_on_peers(more=""):
    write("/run/peers.conf", conf("", more, "/run/peers.key", ""))
    for name in PEERS:
        on(name, "apply /run/peers.conf")


def await_check(status, text, user=NOBODY):
    said = []

    def says():
        said[:] = sh("hbctl check", user)
        return said[0] == STATUS.index(status) and text in said[1]
    try:
        wait_for(text, says)
    except AssertionError:
        raise AssertionError(f"check says {said}, and not {status} with '{text}'") from None


def is_well():
    await_check("OK", "HB OK - 2 of 2 peers up |")
    for name, node in PEERS.items():
        wait_for(f"silence on {name}",
                 lambda node=node: node.hbctl("check")[1].startswith("HB OK - 2 of 2 peers up |"))


def export():
    """The file that the shipped unit writes"""
    do("systemctl start hb-metrics")
    text = read(PROM)
    os.remove(PROM)
    return text


def tell(name, node, metrics):
    for line in metrics.splitlines():
        if not line.startswith("#"):
            print("# metric", name, node, line)


def tell_all(name, dead=()):
    if os.path.exists(PROM):
        tell(name, "web-1", read(PROM))
        print("# age", name, "web-1", int(time.time() - os.stat(PROM).st_mtime))
    else:
        tell(name, "web-1", export())
    for node in PEERS.keys() - set(dead):
        tell(name, node, on(node, "metrics"))


def observe(name, row, dead):
    # hb's timers and the heartbeats bring the news to all nodes.
    time.sleep(4)
    await_check(row.status, row.text)
    tell_all(name, dead)
    code, out = sh("hbctl doctor")
    check(f"doctor: {out}", (code, row.text in out), (0 if row.status == "OK" else 3, True))
    out = sh("hbctl", NOBODY)[1]
    # The table shows the state of a peer in other words.
    assert row.text in out or row.status == "CRITICAL" and "down" in row.text, out
    check(out, next((word for word in STATUS[::-1] if f"\n{word}: " in out), "OK"), row.status)


def breaks(function):
    """The function breaks something, yields the peers that have no exporter, and repairs it."""
    def test(_a, _b):
        steps = function()
        observe(function.__name__, rows(ROOT)[function.__doc__], next(steps) or ())
        print("# row", function.__name__, function.__doc__)
        next(steps, None)
        is_well()
    BREAKS.append((function.__name__, test))
    return function


@breaks
def bare_maintenance():
    """``hbctl node maintenance``, without a time"""
    assert "without an end" in do("hbctl node maintenance")
    yield
    do("hbctl node maintenance end")


@breaks
def death_in_maintenance():
    """web-3 does the same, and dies"""
    on("web-3", "node maintenance")
    time.sleep(2)
    with PEERS["web-3"].silent("eth1"):
        yield ["web-3"]
    on("web-3", "node maintenance end")


@breaks
def peer_maintenance():
    """``hbctl peer maintenance web-2``, without a time"""
    do("hbctl peer maintenance web-2")
    yield
    do("hbctl peer maintenance web-2 end")


@breaks
def planned_stop():
    """hb stops on web-2 in a maintenance of an hour"""
    on("web-2", "node maintenance for 1h")
    time.sleep(2)
    on("web-2", "leave")
    yield
    on("web-2", "node maintenance end")
    apply_on_peers()


@breaks
def stop():
    """``systemctl stop hb``"""
    do("systemctl stop hb")
    yield
    do("systemctl start hb")


@breaks
def failed_restart():
    """hb restarts with a typo in the file"""
    write(CONF, conf().replace("Address", "Adress"))
    assert sh("systemctl restart hb")[0]
    yield
    assert "Adress" in sh("hbctl check", NOBODY)[1]
    apply()


@breaks
def peer_stops():
    """hb stops on web-2"""
    on("web-2", "leave")
    yield
    apply_on_peers()


@breaks
def peer_stays_away():
    """web-3 was shut down ten minutes ago"""
    on("web-3", "leave shutdown")
    await_check("OK", "web-3 left (shutdown)")
    time.sleep(600)
    yield ["web-3"]
    apply_on_peers()


@breaks
def absence_is_not_reported():
    """the same with ``ReportAbsent=no``"""
    apply(f"{ACTION}\nReportAbsent=no")
    apply_on_peers("[Cluster]\nReportAbsent=no\n")
    on("web-3", "leave shutdown")
    time.sleep(600)
    yield ["web-3"]
    apply()
    apply_on_peers()


@breaks
def alone():
    """both peers are shut down at once"""
    for name in PEERS:
        on(name, "leave shutdown")
    yield list(PEERS)
    apply_on_peers()


@breaks
def forgetful_watcher():
    """web-3 dies, and then web-2 forgets it"""
    with PEERS["web-3"].silent("eth1"):
        on("web-2", "wait down web-3")
        on("web-2", "peer del web-3")
        on("web-2", "apply /run/peers.conf")
        on("web-2", "peer show web-3 state init")
        yield ["web-3"]


@breaks
def peer_disabled():
    """``hbctl peer disable web-2``"""
    do("hbctl peer disable web-2")
    yield
    apply()


@breaks
def slow_by_hand():
    """``hbctl peer set web-2 multiplier 255``"""
    do("hbctl peer set web-2 multiplier 255")
    yield
    apply()


@breaks
def slow_peer():
    """web-2 has applied a file with a longer ``Interval``"""
    write("/run/slow.conf", read("/run/peers.conf").replace("500ms", "2s"))
    on("web-2", "apply /run/slow.conf")
    yield
    apply_on_peers()


@breaks
def no_action_allowed():
    """``ActionLimit=0`` is meant as no limit"""
    apply(f"{ACTION}\nActionLimit=0")
    yield
    apply()


@breaks
def deleted_there():
    """web-2 deletes its peer web-1"""
    on("web-2", "peer del web-1")
    yield
    apply_on_peers()


@breaks
def node_not_applied():
    """a new node is in ``hb.conf.d``, but not applied"""
    write(f"{CONF}.d/new.conf", "[Node web-4]\nAddress=10.9.0.4\n")
    yield
    shutil.rmtree(f"{CONF}.d")


@breaks
def action_not_applied():
    """a new action is in the file, but not applied"""
    write(CONF, conf(f"{ACTION}\nAction=tcp-abort"))
    yield
    # root has now found that the kernel does what the file says.
    await_check("WARNING", "hb-act does not do what")
    apply()


@breaks
def key_not_applied():
    """the key is replaced, but not applied"""
    os.rename(KEY, "/etc/hb/old")
    do(f"hbctl key generate {KEY}")
    yield
    os.rename("/etc/hb/old", KEY)


@breaks
def key_by_command():
    """``hbctl node set key-file`` replaces the key on all nodes"""
    do("hbctl key generate /run/new.key")
    do("hbctl node set key-file /run/new.key")
    for name in PEERS:
        on(name, "node set key-file /run/new.key")
    yield
    apply()
    apply_on_peers()
    # Only root can see that this one is the same.
    do(f"hbctl node set key-file {KEY}")
    await_check("OK", "HB OK", user=())


@breaks
def typo():
    """the file gets a typo"""
    write(CONF, conf().replace("Address", "Adress"))
    yield
    assert "did you mean 'Address'?\n" in sh("hbctl doctor")[1]
    apply()


@breaks
def not_in_the_file():
    """the file no longer has this machine"""
    write(CONF, conf().replace("10.9.0.1%", "10.9.0.11%"))
    yield
    apply()


@breaks
def foreign_key():
    """the key now belongs to another user"""
    os.chown(KEY, 1234, 0)
    yield
    os.chown(KEY, 0, 0)


@breaks
def applied_by_hand():
    """root applies a file that only another user can read"""
    os.chown(CONF, 1234, 1234)
    os.chmod(CONF, 0o600)
    sh("hbctl apply")
    yield
    os.remove(CONF)
    apply()


@breaks
def file_removed():
    """the file is deleted"""
    os.remove(CONF)
    yield
    apply()


@breaks
def dry_run():
    """``DryRun=yes`` stays in ``[Cluster]``"""
    apply(f"{ACTION}\nDryRun=yes")
    yield
    apply()


@breaks
def dry_fence():
    """``DryRun=yes`` stays in a group"""
    group = f"{GROUP}Fence=cgroup db.slice\nDryRun=yes\n"
    os.makedirs("/sys/fs/cgroup/db.slice", exist_ok=True)
    apply(more=group)
    apply_on_peers(group)
    yield
    apply()
    apply_on_peers()


@breaks
def no_holder():
    """another machine has the virtual IP"""
    group = f"{GROUP}Address=10.9.0.100/24\nHolders=web-1\n"
    PEERS["web-3"].ip("addr add 10.9.0.100/24 dev eth0")
    apply(more=group)
    apply_on_peers(f"{group}AddressDryRun=yes")
    # The alerts see these metrics for half an hour, so the wait after the start has to be over.
    time.sleep(5.2)
    yield
    PEERS["web-3"].ip("addr del 10.9.0.100/24 dev eth0")
    apply()
    apply_on_peers()


@contextlib.contextmanager
def floating(holders="web-1 web-2"):
    """web-1 holds an address. Yields the section of the group."""
    group = f"{GROUP}Address=10.9.0.100/24\nHolders={holders}\n"
    apply(more=group)
    apply_on_peers(group)
    wait_for("the holder", lambda: not sh("hbctl move db web-1")[0])
    yield group
    apply()
    apply_on_peers()


@breaks
def rival():
    """another machine takes the address while web-1 holds it"""
    with floating():
        run("ip", "netns", "add", "rival")
        run("ip", "link", "add", "rival", "up", "master", "br0", "type", "veth", "peer", "name",
            "eth0", "netns", "rival", "address", "02:00:00:00:00:63")
        for command in "link set eth0 up", "addr add 10.9.0.100/24 dev eth0":
            run("ip", "-n", "rival", *command.split())
        yield
        run("ip", "netns", "del", "rival")


@breaks
def no_successor():
    """``Holders`` has only web-1"""
    with floating("web-1"):
        yield


@breaks
def refused_file():
    """``apply`` refuses a file with a wrong device, which stays in place"""
    with floating() as group:
        write(CONF, conf(more=group.replace("/24", "/24%eth7")))
        check("apply", sh("hbctl apply")[0], 1)
        yield


@breaks
def planned_work_in_a_group():
    """hb stops on the only standby in a maintenance of an hour"""
    with floating():
        on("web-2", "node maintenance for 1h")
        time.sleep(2)
        on("web-2", "leave")
        yield
        on("web-2", "node maintenance end")


@breaks
def misspelt_cgroup():
    """``Fence`` names a cgroup that does not exist"""
    group = f"{GROUP}Fence=cgroup bd.slice\n"
    apply(more=group)
    apply_on_peers(group)
    yield
    apply()
    apply_on_peers()


@breaks
def follower_fails():
    """a unit that follows the holder fails"""
    write(f"{UNITS}/cloud.service", "[Service]\nType=oneshot\nExecStart=/bin/false\n")
    do("systemctl add-wants hb-holder@db.target cloud.service")
    await_check("WARNING", "but the cluster file has no such group")
    with floating():
        yield
    shutil.rmtree("/etc/systemd/system/hb-holder@db.target.wants")
    do("systemctl daemon-reload")


@breaks
def read_only_folder():
    """``track-file`` may not write its folder"""
    os.makedirs("/var/lib/keepalived", exist_ok=True)
    apply("Action=track-file /var/lib/keepalived/%n")
    yield
    apply()


@breaks
def set_deleted():
    """somebody deletes the set of ``Action=nftables``"""
    run("nft", "table ip t { set dead { type ipv4_addr; }; }")
    apply("Action=nftables ip t dead")
    is_well()
    run("nft", "flush ruleset")
    time.sleep(60)
    yield
    apply()


@breaks
def standby_masked():
    """the unit that ``hb-down@web-2.target`` wants is masked"""
    write(f"{UNITS}/standby@.service", "[Service]\nExecStart=/bin/true\n")
    do("systemctl --no-reload add-wants hb-down@web-2.target standby@db.service")
    is_well()
    do("systemctl --no-reload mask standby@db.service")
    yield
    do("systemctl --no-reload unmask standby@db.service")
    for unit in "--runtime standby@.service", "hb-down@web-2.target", "hb-down@.target":
        do(f"systemctl --no-reload mask {unit}")
        await_check("WARNING", "is masked, so")
        do(f"systemctl --no-reload unmask {unit}")
        is_well()
    os.rename(SOCKET, f"{SOCKET}.away")
    await_check("WARNING", "D-Bus is missing")
    os.rename(f"{SOCKET}.away", SOCKET)
    os.remove(f"{UNITS}/standby@.service")
    await_check("WARNING", "standby@db.service is missing")
    shutil.rmtree("/etc/systemd/system/hb-down@web-2.target.wants")


@breaks
def standby_with_a_typo():
    """that unit has a typo in its file"""
    right, wrong = (f"[Service]\n{key}=/bin/true\n" for key in ("ExecStart", "Execstart"))
    write(f"{UNITS}/standby.service", wrong)
    do("systemctl add-wants hb-down@web-2.target standby.service")
    yield
    write(f"{UNITS}/standby.service", right)
    is_well()
    os.mkdir(drop_ins := f"{UNITS}/standby.service.d")
    for need in "Requires", "BindsTo":
        write(f"{drop_ins}/a.conf", f"[Unit]\n{need}=hb-units.service hb-unit.service\n")
        do("systemctl daemon-reload")
        await_check("WARNING", "standby.service has a mistake")
        write(f"{drop_ins}/a.conf", f"[Unit]\n{need}=hb-units.service\nWants=hb-unit.service\n")
        is_well()
    shutil.rmtree(drop_ins)
    write(f"{UNITS}/standby@.service", wrong)
    os.makedirs(wants := "/etc/systemd/system/hb-down@.target.wants")
    os.symlink(f"{UNITS}/standby@.service", f"{wants}/standby@.service")
    do("systemctl daemon-reload")
    await_check("WARNING", "standby@web-1.service has a mistake")
    for folder in wants, "/etc/systemd/system/hb-down@web-2.target.wants":
        shutil.rmtree(folder)
    do("systemctl daemon-reload")


@breaks
def act_stopped():
    """``systemctl stop hb-act``"""
    do("systemctl stop hb-act")
    yield
    do("systemctl start hb-act")


@breaks
def act_hangs():
    """``hb-act`` hangs"""
    # Without this, systemd would end the hang within half a minute.
    write("/run/systemd/system/hb-act.service.d/hang.conf", "[Service]\nWatchdogSec=0\n")
    do("systemctl daemon-reload")
    do("systemctl restart hb-act")
    do(f"systemctl kill --signal {signal.SIGSTOP:d} hb-act")
    yield
    do(f"systemctl kill --signal {signal.SIGCONT:d} hb-act")


def follow_workers(handler):
    write(f"{UNITS}/follow.service", "[Service]\nExecStart=/usr/sbin/hbctl workers "
          f"state-file /run/workers handler {handler}\n")
    do("systemctl daemon-reload")
    do("systemctl restart follow")
    wait_for("its view", lambda: sh("hbctl workers show", NOBODY)[1].count("READY") == 2)


@breaks
def follower_crashes():
    """``hbctl workers`` crashes"""
    follow_workers("true")
    is_well()
    do("systemctl kill --signal KILL follow")
    yield
    follow_workers("true")
    do("systemctl stop follow")


@breaks
def handler_fails():
    """the handler of ``hbctl workers`` fails for a minute"""
    follow_workers("false")
    time.sleep(60)
    yield
    do("systemctl stop follow")


@breaks
def frr_missing():
    """``hb-frr`` is enabled, but does not run"""
    do("systemctl --no-reload enable hb-frr")
    yield
    do("systemctl --no-reload disable hb-frr")


@breaks
def bfdd_missing():
    """``hb-frr`` runs, but bfdd lacks its option"""
    do("systemctl start hb-frr")
    yield
    assert "/etc/frr/daemons needs bfdd=yes" in do("hbctl")
    do("systemctl stop hb-frr")


def bfdd_listens():
    """Only the socket counts here. Its file stays after the end, as that of bfdd does."""
    os.makedirs(os.path.dirname(BFDD), exist_ok=True)
    with contextlib.suppress(FileNotFoundError):
        os.remove(BFDD)
    listener = socket.socket(socket.AF_UNIX)
    listener.bind(BFDD)
    listener.listen()
    return listener


@breaks
def frr_removed():
    """``hb-frr`` is removed, but bfdd still has its option"""
    do("systemctl --no-reload enable hb-frr")
    os.remove(f"{UNITS}/hb-frr.service")
    with bfdd_listens():
        yield
        assert "remove --dplaneaddr" in do("hbctl")
    # The link stays, as after "apt remove".
    is_well()
    shutil.copy(f"{ROOT}/hbctl/systemd/hb-frr.service", UNITS)
    do("systemctl --no-reload disable hb-frr")


def only_frr():
    """A machine without a cluster file, whose peers FRR asks for"""
    with bfdd_listens():
        await_check("UNKNOWN", "hb-frr does not run")
        said = sh("hbctl doctor")[1]
        assert "hb-frr.service is not enabled" in said and "'show bfd peers'" in said, said
        assert CONF not in said, said


@breaks
def units_stopped():
    """``systemctl stop hb-units``, with a ``Unit``"""
    apply(more="[Service bus]\nUnit=dbus.service\nNodes=web-1\n")
    do("systemctl stop hb-units")
    yield
    apply()
    do("systemctl start hb-units")


@breaks
def open_file():
    """``chmod g+w /etc/hb``, with a ``Check``"""
    apply(more="[Service www]\nCheck=true\nCheckInterval=3s\nNodes=web-1\n")
    is_well()
    do("chmod g+w /etc/hb")
    yield
    do("chmod g-w /etc/hb")
    apply()


@breaks
def kept_out():
    """web-3 dies, and has an action and a unit that follows it"""
    write(f"{UNITS}/client.service", "[Service]\nExecStart=/bin/sleep 1d\n")
    do("systemctl add-wants hb-up@web-3.target client.service")
    with PEERS["web-3"].silent("eth1"):
        yield ["web-3"]
        await_check("CRITICAL", "client.service follows hb-up@web-3.target, which stays inactive")
    shutil.rmtree("/etc/systemd/system/hb-up@web-3.target.wants")
    do("systemctl daemon-reload")
    do("systemctl stop client.service")


@breaks
def ring_stopped():
    """``systemctl stop hb-ring``, with ``Members``"""
    apply(f"{ACTION}\nWatch=ring 4\nMembers=serf")
    do("systemctl stop hb-ring")
    yield
    apply()


@breaks
def kube_stopped():
    """``systemctl stop hb-kube``, with ``Members=kubernetes``"""
    apply(f"{ACTION}\nWatch=ring 4\nMembers=kubernetes")
    await_check("WARNING", "hb-kube: ")
    assert "there is no kubeconfig /etc/hb/kubeconfig" in do("hbctl apply --check")
    do("systemctl stop hb-kube")
    yield
    shutil.move(f"{UNITS}/hb-kube.service", "/run/hb-kube.service")
    await_check("WARNING", "hb-kube is not installed")
    shutil.move("/run/hb-kube.service", UNITS)
    apply()


@breaks
def etcd_missing():
    """``hb-etcd@db`` is enabled, but does not run"""
    apply(more=GROUP)
    apply_on_peers(GROUP)
    do("systemctl --no-reload enable hb-etcd@db")
    yield
    do("systemctl --no-reload disable hb-etcd@db")
    apply()
    apply_on_peers()


@breaks
def disabled():
    """``systemctl disable hb``"""
    do("systemctl --no-reload disable hb")
    yield
    do("systemctl --no-reload enable hb")


@breaks
def act_masked():
    """``systemctl mask hb-act``"""
    do("systemctl --no-reload mask hb-act")
    yield
    do("systemctl --no-reload unmask hb-act")


@breaks
def new_kernel():
    """DKMS builds no module for a new kernel"""
    write("/boot/vmlinuz-99", "")
    yield
    os.remove("/boot/vmlinuz-99")


@breaks
def old_module():
    """a new module is installed, but not loaded"""
    release = os.uname().release
    link = f"/var/lib/dkms/hb/kernel-{release}-x86_64"
    os.makedirs(os.path.dirname(link), exist_ok=True)
    os.symlink(f"99.0/{release}/x86_64", link)
    yield
    os.remove(link)
    # make install leaves no such link.
    version = read("/sys/module/hb/version").strip().encode()
    with open(os.environ["HB_KO"], "rb") as old, open(MODULE, "wb") as new:
        new.write(old.read().replace(b"\0version=" + version, b"\0version=9" + version[1:]))
    await_check("WARNING", "but 9")
    shutil.copy(os.environ["HB_KO"], MODULE)


@breaks
def old_metrics():
    """``hb-metrics.timer`` no longer runs"""
    do("systemctl start hb-metrics")
    time.sleep(125)
    yield
    os.remove(PROM)


@sets_up
def test_never_configured(a, b):
    install_hb()
    subprocess.run(("ip", "link", "del", "br0"), check=False, stderr=subprocess.DEVNULL)
    run("ip", "link", "add", "br0", "up", "type", "bridge")
    run("ip", "addr", "add", "10.9.0.1/24", "dev", "br0")
    for number, node in enumerate((a, b), 2):
        PEERS[f"web-{number}"] = node
        run("ip", "link", "add", f"p{number}-{os.getpid()}", "up", "master", "br0", "type", "veth",
            "peer", "name", "eth1", "netns", node.space)
        node.ip(f"addr add 10.9.0.{number}/24 dev eth1")
        node.ip("link set eth1 up")
    Manager()
    ENTER[:] = "nsenter", "--mount", "--pid", "--target", subprocess.getoutput("pgrep -xn systemd")
    await_check("UNKNOWN", "not configured")
    assert "not configured" in do("hbctl")
    assert "is not configured" in sh("hbctl doctor")[1]
    only_frr()
    do(f"hbctl key generate {KEY}")
    shutil.copy(KEY, "/run/peers.key")
    write(CONF, conf())
    await_check("CRITICAL", "hb is stopped on this node")
    do("systemctl enable hb hb-act hb-units hb-ring hb-kube")
    do("systemctl start hb")
    apply_on_peers()
    is_well()


def test_silence_means_well(_a, _b):
    """Also after changes that mean nothing"""
    write(CONF, "# a comment\n" + conf().replace("500ms", "0.5s"))
    is_well()
    check("doctor", sh("hbctl doctor")[0], 0)
    check("JSON", json.loads(sh("hbctl -j check", NOBODY)[1]), [{"status": "ok", "symptoms": []}])
    metrics = export()
    assert 'address="10.9.0.2%br0"' in metrics, metrics
    tell_all("silence_means_well")
    print("# row silence_means_well")


def test_closed_file(_a, _b):
    """A user who may not read the file still learns of its changes, and of the kernel's."""
    os.chmod(CONF, 0o600)
    apply()
    is_well()
    write(CONF, conf(more="# a comment\n"))
    await_check("WARNING", f"{CONF} has changed since it was applied")
    # root finds that the change means nothing, and leaves word of that.
    await_check("OK", "HB OK", user=())
    is_well()
    os.chmod("/etc/hb", 0o700)
    is_well()
    do("hbctl peer del web-3")
    await_check("WARNING", "this node does not do what")
    os.chmod("/etc/hb", 0o755)
    os.chmod(CONF, 0o644)
    apply()
    is_well()


def test_key_of_a_pair(_a, _b):
    """A user who has no key finds no difference in the keys, but sees that one is replaced."""
    pair = "[Pair web-1 web-2]\nKey=/etc/hb/pair\n"
    do("hbctl key generate /etc/hb/pair")
    apply(more=pair)
    apply_on_peers(pair)
    write(CONF, conf(more=f"{pair}# a comment\n"))
    is_well()
    do("hbctl key generate /etc/hb/new")
    os.rename("/etc/hb/new", "/etc/hb/pair")
    await_check("WARNING", "/etc/hb/pair has changed")
    apply()
    apply_on_peers()
    is_well()


def test_no_reading_while_nothing_changes(_a, _b):
    """That keeps a file of any size cheap."""
    apply()
    os.utime(CONF, ns=(0, os.stat(CONF).st_mtime_ns))
    for command in "hbctl", "hbctl check", "hbctl metrics":
        do(command)
    check("the last reading", os.stat(CONF).st_atime_ns, 0)
    do("hbctl doctor")
    assert os.stat(CONF).st_atime_ns, "this file system keeps no time of reading"


def test_top_shows_it(_a, _b):
    terminal = Terminal(*ENTER, *NOBODY, "hbctl", "top")
    try:
        do("systemctl stop hb-act")
        terminal.wait_for("the line", lambda lines: "hb-act does not run" in lines[1])
        do("systemctl start hb-act")
        terminal.wait_for("its end", lambda lines: "PEER" in lines[1])
        terminal.press("q")
        check("exit code", terminal.status(), 0)
    finally:
        terminal.close()


def test_wrong_address(_a, _b):
    """The host name fits, so the file is applied. doctor must not blame the others."""
    do("hostname web-1")
    write(CONF, conf().replace("10.9.0.1%", "10.9.0.11%"))
    do("hbctl apply")
    words = "node web-1 has the address 10.9.0.11%br0, but this machine does not"
    # While the peers are up, NAT may be the reason.
    is_well()
    assert words in do("hbctl doctor")
    write("/run/peers.conf", read("/run/peers.conf").replace("10.9.0.1\n", "10.9.0.11\n"))
    for name in PEERS:
        on(name, "apply /run/peers.conf")
    await_check("CRITICAL", "0 of 2 peers up")
    code, out = sh("hbctl -j doctor")
    assert code == 3 and any(found["check"] == "address" and "10.9.0.11" in found["problem"]
                             for found in json.loads(out)), out
    do("hostname hb")
    apply()
    apply_on_peers()
    is_well()


def test_new_node(_a, _b):
    """web-2 still has a file without web-1."""
    on("web-2", "peer del web-1")
    do("hbctl peer del web-2")
    apply()
    assert "still have a cluster file without this node" in do("hbctl")
    time.sleep(2)
    assert "A node that is not a peer here sends" in PEERS["web-2"].hbctl("doctor")[1]
    apply_on_peers()
    is_well()
    assert "not a peer here" not in on("web-2", "doctor")


def test_new_port(_a, _b):
    """apply advises only a restart that works, also with a port that needs a privilege."""
    write(CONF, conf(f"{ACTION}\nPort=694"))
    for family in socket.AF_INET, socket.AF_INET6:
        with socket.socket(family, socket.SOCK_DGRAM) as other:
            other.bind(("", 694))
            assert "another program has the UDP port 694" in sh("hbctl apply")[1]
    assert "systemctl restart hb" in sh("hbctl apply")[1]
    do("systemctl stop hb")
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as other:
        other.bind(("", 694))
        assert "another program has the UDP port 694" in sh("hbctl apply")[1]
    do("systemctl restart hb")
    assert " port 694 " in do("hbctl")
    write(CONF, conf())
    do("systemctl restart hb")
    is_well()


def test_other_namespace(_a, _b):
    """The file and the units of web-1 do not concern a node with another file."""
    write(CONF, "a mistake")
    do("systemctl --no-reload disable hb")
    assert on("web-2", "check").startswith("HB OK - 2 of 2 peers up |")
    check("doctor", on("web-2", "-j doctor"), "[]\n")
    do("systemctl --no-reload enable hb")
    apply()


def test_full_run(_a, _b):
    """hb-act then cannot tell that its set is gone."""
    run("nft", "table ip t { set dead { type ipv4_addr; }; }")
    apply("Action=nftables ip t dead")
    is_well()
    room = os.statvfs("/run")
    run("mount", "-o", f"remount,nr_blocks={room.f_blocks - room.f_bfree + 256}", "/run")
    try:
        sh(fill := "dd if=/dev/zero of=/run/filler bs=4k oflag=append conv=notrunc")
        run("nft", "flush ruleset")
        time.sleep(20)
        # A daemon that cannot write empties its status, which frees a page.
        sh(fill)
        await_check("WARNING", "/run is full")
    finally:
        os.remove("/run/filler")
        run("mount", "-o", f"remount,nr_blocks={room.f_blocks}", "/run")
    await_check("WARNING", "Action=nftables ip t dead cannot work")
    apply()
    is_well()


def test_clock_goes_back(_a, _b):
    """The timer goes on. Without it, a file from the future is as bad as an old one."""
    def step(seconds):
        time.clock_settime(time.CLOCK_REALTIME, time.time() + seconds)

    time.sleep(max(0, 121 - time.monotonic()))
    do("systemctl start hb-metrics.timer")
    wait_for("the file", lambda: os.path.exists(PROM))
    step(-3600)
    try:
        wait_for("a new file", lambda: os.stat(PROM).st_mtime <= time.time())
        do("systemctl stop hb-metrics.timer hb-metrics")
        step(-3600)
        await_check("WARNING", "hb.prom is old")
    finally:
        step(7200)
        os.remove(PROM)


def test_linked_file(_a, _b):
    """Kubernetes and NixOS turn a link to a new file, and NixOS gives all files one time."""
    for name, text in ("a", conf()), ("b", conf().replace("500ms", "400ms")):
        write(f"/etc/hb/{name}/hb.conf", text)
        os.utime(f"/etc/hb/{name}/hb.conf", (1, 1))
    os.remove(CONF)
    os.symlink("data/hb.conf", CONF)
    os.symlink("a", "/etc/hb/data")
    do("hbctl apply")
    is_well()
    run("ln", "-sfn", "b", "/etc/hb/data")
    await_check("WARNING", "this node does not do what")
    os.remove(CONF)
    apply()
    is_well()


def test_socket_activation(_a, _b):
    """The server ends when it has had its client. Only its socket tells whether it can serve."""
    def state():
        return json.loads(on("web-2", "-j service"))[0]["state"]

    write(f"{UNITS}/idle.socket", "[Socket]\nListenStream=10.9.0.1:80\n")
    write(f"{UNITS}/idle.service", f"[Service]\nExecStart={sys.executable} -Sc \"import socket; "
          "socket.socket(fileno=3).accept()[0].send(b'x')\"\n")
    do("systemctl daemon-reload")
    do("systemctl start idle.socket")
    apply(more="[Service web]\nUnit=idle.service\nNodes=web-1\n")
    code, out = sh("hbctl doctor")
    check(out, (code, "Write Unit=idle.socket" in out), (3, True))
    apply(more="[Service web]\nUnit=idle.socket\nNodes=web-1\n")
    wait_for("the service", lambda: state() == "up")
    do("hbctl doctor")
    events = on("web-2", "events").count("\n")
    for _ in range(2):
        with socket.create_connection(("10.9.0.1", 80)) as link:
            check("the answer", link.recv(1), b"x")
        wait_for("its end", lambda: sh("systemctl is-active idle.service")[0])
    time.sleep(2)
    check("events", on("web-2", "events").count("\n"), events)
    do("systemctl stop idle.socket")
    wait_for("the stop", lambda: state() == "stopped")
    apply()
    is_well()


def test_crash_loop(_a, _b):
    """The warning lasts while the program is up between its crashes, here and on the peers."""
    write(f"{UNITS}/loop.service", "[Service]\nRestart=always\nExecStart=/bin/sleep 1d\n")
    do("systemctl daemon-reload")
    do("systemctl start loop")
    apply(more="[Service web]\nUnit=loop.service\nNodes=web-1\n")
    for _ in range(3):
        await_check("OK", "")
        do("systemctl kill --signal KILL loop")
        time.sleep(3)
    await_check("WARNING", "service web-1:web has exited 3 times")
    assert "has exited 3 times" in PEERS["web-2"].hbctl("check")[1]
    time.sleep(20)
    is_well()
    apply()
    do("systemctl stop loop")


tests_of_breaks = BREAKS


def test_slow_start(_a, _b):
    """The node is not protected yet, but needs no restart."""
    os.makedirs(folder := "/etc/systemd/system/hb-act.service.d", exist_ok=True)
    write(f"{folder}/slow.conf", "[Service]\nExecStartPre=/bin/sleep 20\n")
    do("systemctl daemon-reload")
    do("systemctl stop hb-act")
    do("systemctl start --no-block hb-act")
    wait_for("the advice", lambda: "look again in a moment" in sh("hbctl")[1])
    os.remove(f"{folder}/slow.conf")
    do("systemctl daemon-reload")
    do("systemctl start hb-act")
    is_well()


def test_new_module(_a, _b):
    """Step 3 of an upgrade. systemd is about to restart the daemons."""
    run("rmmod", "hb")
    run("insmod", os.environ["HB_KO"])
    said = do("hbctl apply") + do("hbctl")
    assert "does not run" not in said, said
    apply_on_peers()
    is_well()


def test_no_module(_a, _b):
    name = "the module is unloaded"
    row = rows(ROOT)[name]
    do("systemctl stop hb")
    run("rmmod", "hb")
    await_check(row.status, row.text)
    code, out = sh("hbctl doctor")
    check(out, (code, row.text in out), (3, True))
    tell_all("no_module", PEERS)
    print("# row no_module", name)
    run("insmod", os.environ["HB_KO"])
    apply()
    apply_on_peers()
    is_well()


if not os.environ.get("HB_VEHICLE", "").startswith("uml"):
    skip("this test replaces the units and programs of its machine")
sys.exit(main(globals()))
