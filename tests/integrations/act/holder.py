#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A floating address under systemd, with the shipped units and the recipes of its page. n1 is this
# guest, and the other members are namespaces.

import contextlib
import http.server
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import threading
import time

import firewalls
from manager import Manager, install_hb
from nodes import HBCTL, HELPERS, ROOT, check, main, sets_up, skip, wait_for
from pages import blocks
from subnet import (ADDRESS, ADDRESS6, Subnet, batch, candidacies, check_within, end, group, has,
                    inside, reaches, serve, socket_in)

CONF, UNITS, CALLS = "/etc/hb/hb.conf", "/etc/systemd/system", pathlib.Path("/run/calls")
FOLLOWS, = blocks("virtual-ip", "Run a unit on the holder only")
TWO_NODES, = blocks("virtual-ip", "Only two machines")
ASSIGNS, = blocks("virtual-ip", "In a cloud")
NOTIFY, NOTIFY_AT_START, ROUTE = blocks("keepalived", "Recipes")
CHECKED, = blocks("virtual-ip", "Add a health check")
CHECKED = CHECKED.replace("web-", "n")
RECORD = pathlib.Path("/var/lib/hb/floating.n1")
ENTER, net = [], None


def do(*words):
    return subprocess.check_output((*ENTER, *words), text=True, stderr=subprocess.STDOUT)


def enable(name, text):
    pathlib.Path(UNITS, name).write_text(text)
    do("systemctl", "enable", name)


def disable(name):
    do("systemctl", "disable", "--now", name)


def apply(**changes):
    net.write(**changes)
    shutil.copy(net.file, CONF)
    do("hbctl", "apply")
    net.apply(*net.nodes[1:])


def enable_notify():
    enable("notify.service", FOLLOWS + NOTIFY.replace("/usr/local/bin", "/run"))
    enable("notify-start.service", NOTIFY_AT_START.replace("/usr/local/bin", "/run"))


def disable_notify():
    disable("notify.service")
    disable("notify-start.service")


def move_to(node):
    wait_for("the move", lambda: not net.nodes[2].hbctl("move", "web", node.name)[0])
    net.settles_on(node)


def await_calls(*want):
    wait_for(f"the calls {want}", lambda: CALLS.read_text().split() == list(want))


@sets_up
def test_start(*_):
    global net
    install_hb()
    subprocess.run(("ip", "link", "del", "eth0"), check=False, stderr=subprocess.DEVNULL)
    net = Subnet("/etc/hb", here=True)
    net.file = "/run/peers.conf"
    Manager()
    ENTER[:] = "nsenter", "--mount", "--pid", "--target", subprocess.getoutput("pgrep -xn systemd")
    net.write()
    shutil.copy(net.file, CONF)
    pathlib.Path(UNITS, "multi-user.target").write_text("[Unit]\nDescription=All servers\n")
    do("systemctl", "enable", "hb", "hb-act")
    do("systemctl", "start", "multi-user.target")
    net.apply(*net.nodes[1:])
    net.watch(50000)
    move_to(net.nodes[0])


def test_notify_scripts_run_only_on_the_holder(*_):
    n1, n2, _ = net.nodes
    script = pathlib.Path("/run/notify")
    script.write_text(f"#!/bin/sh\necho $3 >> {CALLS}\n")
    script.chmod(0o755)
    CALLS.write_text("")
    move_to(n2)
    enable_notify()
    for command, more in ("restart", ["BACKUP"]), ("restart", ["BACKUP"]), ("reload", []):
        move_to(n1)
        await_calls("MASTER")
        do("systemctl", "start", "notify-start")
        do("systemctl", command, "hb")
        move_to(n2)
        time.sleep(2)
        check(f"after a {command}", CALLS.read_text().split(), ["MASTER", "BACKUP", *more])
        CALLS.write_text("")
    disable_notify()


def test_a_route_follows(*_):
    n1, n2, _ = net.nodes
    for node in n1, n2:
        batch(node, "link add eth1 up type dummy")
    enable("route.service", FOLLOWS + ROUTE)
    apply(Address=f"{ADDRESS}/24 192.0.2.2/30%eth1")
    for node in n2, n1, n2, n1:
        move_to(node)
        wait_for("the route", lambda node=node: ("via 192.0.2.1" in inside(n1, "ip", "route")) ==
                 (node is n1))
    # A network manager that sets the device up anew deletes all that it does not know.
    for command in "addr del 192.0.2.2/30 dev eth1", "route del default":
        n1.ip(command)
        wait_for(f"the route after {command}", lambda: "via 192.0.2.1" in inside(n1, "ip", "route"))
    disable("route.service")
    apply(Address=f"{ADDRESS}/24")


def test_conntrackd_keeps_the_connections_after_a_reboot_of_the_standby(*_):
    n1, n2, _ = net.nodes
    move_to(n2)
    with firewalls.Pair(net, UNITS) as pair:
        apply(Address=f"{ADDRESS}/24 {firewalls.OUTSIDE}/24")
        enable_notify()
        do("systemctl", "enable", "--now", "conntrackd")
        pair.connect()
        do("systemctl", "stop", "hb", "conntrackd")
        time.sleep(5)
        do("systemctl", "start", "hb", "conntrackd")
        await_candidate()
        time.sleep(3)
        with net.unplugged(n2), pair.unplugged(n2):
            wait_for("the failover", lambda: has(n1))
            check("living connections", pair.living(), firewalls.CONNECTIONS)
        disable_notify()
        disable("conntrackd")
        apply(Address=f"{ADDRESS}/24")
    net.tally()


class Page(http.server.BaseHTTPRequestHandler):
    """Gives the planned answers, and notes the state of the service before each."""

    plan, states = [], []

    def do_GET(self):
        self.states.append(candidacies(net.nodes[0])["n1"] == "candidate")
        self.send_response(self.plan.pop(0) if self.plan else 500)
        self.end_headers()

    def log_message(self, *_):
        pass


def service_becomes(state):
    wait_for(state, lambda: [each["state"] for each in net.nodes[0].ynl.dump("service-get", {})
                             if each["node"] == "n1"] == [state])


def checker():
    return do("systemctl", "show", "--value", "--property", "MainPID", "hb-check@www").strip()


def declare(text):
    """Only for n1"""
    net.more = text
    net.write()
    shutil.copy(net.file, CONF)
    return do("hbctl", "apply")


def with_check(command):
    return re.sub("Check=.*", f"Check={command}", CHECKED)


@contextlib.contextmanager
def group_follows_www():
    """n2 holds at first. Its service is a process that does not report."""
    net.more = "[Service www]\nNodes=n1 n2"
    apply()
    other = serve(net.nodes[1])
    move_to(net.nodes[1])
    apply(Service="www")
    try:
        yield
    finally:
        net.more = ""
        apply(Service=None)
        end(other)
    check("the checker afterwards", checker(), "0")


def upgrade_with_a_typo():
    """The guest has the files of its host, which in a container forbid packages to start units."""
    pathlib.Path(CONF).write_text("a typo")
    do("unshare", "--mount", "sh", "-c", "mount --bind /bin/true /usr/sbin/policy-rc.d; "
       f"sh {ROOT}/debian/hbctl.postinst configure")


def test_no_work_on_the_checker_moves_the_address(*_):
    """The server's command line has the name of its service."""
    n1, n2, _ = net.nodes
    enable("www.service", "[Service]\nExecStart=@/bin/sleep www 1d\n"
           "[Install]\nWantedBy=multi-user.target\n")
    with group_follows_www():
        declare(with_check("true"))
        do("systemctl", "start", "www")
        move_to(n1)
        for work, replaces in (
                (lambda: do("systemctl", "reload", "hb"), False),
                (lambda: do("systemctl", "kill", "--signal", "KILL", "hb-check@www"), True),
                (lambda: (do("systemctl", "stop", "hb-check@www"), do("hbctl", "apply")), True),
                (lambda: declare(with_check("pgrep -f www")), True),
                (upgrade_with_a_typo, True)):
            before = checker()
            work()
            net.stays_on(n1, 2)
            check("a new checker", checker() not in (before, "0"), replaces)
        net.stays_on(n1, 9)
        do("systemctl", "stop", "www")
        service_becomes("failed")
        net.settles_on(n2)
    disable("www.service")


def test_a_check_rides_out_a_restart_and_finds_a_hang(*_):
    """First the server hangs, and then systemd with all its units."""
    n1, n2, _ = net.nodes
    enable("www.service", f"[Service]\nExecStartPre=/bin/sleep 1.5\nExecStart={HELPERS}/echoer 1\n"
           "StandardOutput=null\n[Install]\nWantedBy=multi-user.target\n")
    with group_follows_www():
        do("systemctl", "start", "www")
        declare(with_check(f"{HELPERS}/echoer"))
        move_to(n1)
        with socket_in(net.client) as idle:
            idle.settimeout(5)
            idle.connect((ADDRESS, 7000))
            check("the greeting", idle.recv(1), b"\1")
            do("systemctl", "restart", "www")
            check("the end of the idle connection", idle.recv(1), b"")
        net.stays_on(n1, 12)
        check_a_hang(4500, "system.slice/www.service")
        with frozen("init.scope", "system.slice"):
            began = time.monotonic()
            service_becomes("failed")
            check_within("a hang of the checker", (time.monotonic() - began) * 1000, 10000)
        await_candidate()
        do("systemctl", "stop", "hb")
        check("the checker without hb", checker(), "0")
        service_becomes("unknown")
        do("systemctl", "start", "hb")
        await_candidate()
    disable("www.service")


@contextlib.contextmanager
def frozen(*groups):
    files = [pathlib.Path("/sys/fs/cgroup", name, "cgroup.freeze") for name in groups]
    for file in files:
        file.write_text("1")
    try:
        yield
    finally:
        for file in files:
            file.write_text("0")


def check_a_hang(most_ms, *groups):
    move_to(net.nodes[0])
    with frozen(*groups):
        began = time.monotonic()
        net.settles_on(net.nodes[1])
        check_within(f"a hang of {groups}", (time.monotonic() - began) * 1000, most_ms)
    await_candidate()


def test_only_a_hang_of_hb_act_moves_the_address(*_):
    """No load does, because the thread of the pulse comes before all other programs."""
    n1 = net.nodes[0]
    threads = os.listdir(f"/proc/{subprocess.getoutput('pgrep -xn hb-act')}/task")
    check("the priorities", [os.sched_getparam(int(each)).sched_priority for each in threads],
          [98, 98])
    check_a_hang(3000, "init.scope", "system.slice")
    move_to(n1)
    for verb in ("stop",), ("start",), ("reload",), ("kill", "--signal", "KILL"):
        do("systemctl", *verb, "hb-act")
        net.stays_on(n1, 3)
    check_a_hang(3000, "system.slice/hb-act.service")


def test_check_misses_the_pulse(*_):
    """No action and no unit needs hb-act here."""
    def says():
        return subprocess.run((*ENTER, "hbctl", "check"), capture_output=True, text=True,
                              check=False).stdout
    do("systemctl", "stop", "hb-act")
    assert "hb-act does not run, so a hang of this machine moves no virtual IP" in says(), says()
    do("systemctl", "start", "hb-act")
    assert "hb-act" not in says(), says()


def test_the_winner_in_a_cloud_calls_again(*_):
    """It does so at once when its partner has given way, and then every ten seconds."""
    n1, n2, _ = net.nodes
    script = pathlib.Path("/run/assign-address")
    script.write_text(f"#!/bin/sh\necho call >> {CALLS}\n")
    script.chmod(0o755)
    CALLS.write_text("")
    move_to(n1)
    enable("assign.service",
           FOLLOWS.replace("@web", "@www") + ASSIGNS.replace("/usr/local/sbin", "/run"))
    net.more = "[Group www]\nNodes=n1 n2\nAddress=10.9.0.100%lo\nAllowSplitBrain=yes"
    apply()
    await_calls("call")
    with net.deaf(n1, n2):
        wait_for("two holders", lambda: has(n2, "10.9.0.100"))
    time.sleep(3)
    do("systemctl", "restart", "hb-act")
    time.sleep(1)
    check("the calls", CALLS.read_text().split(), 2 * ["call"])
    await_calls(*3 * ["call"])
    do("systemctl", "stop", "hb-act")
    with net.deaf(n1, n2):
        wait_for("two holders", lambda: has(n2, "10.9.0.100"))
    wait_for("one holder", lambda: not has(n2, "10.9.0.100"))
    do("systemctl", "start", "hb-act")
    time.sleep(1)
    check("the calls after hb-act has missed it", CALLS.read_text().split(), 4 * ["call"])
    disable("assign.service")
    net.more = ""
    apply()
    net.tally()


def test_an_http_check_rises_and_falls(*_):
    Page.plan = [200, 500, 200, 200, 500, 500, 200, 500, 500, 500]
    with group_follows_www(), http.server.HTTPServer(("127.0.0.1", 80), Page) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            declare(CHECKED + "CheckTimeout=10s")
            time.sleep(10)
            wait_for("the answers", lambda: len(Page.states) > 10)
        finally:
            server.shutdown()
    check("the service", Page.states[:11], 4 * [False] + 6 * [True] + [False])


def boot(*commands):
    """The module and /run forget this node, the network comes up, and hb starts. Returns whether
    it does."""
    do("systemctl", "stop", "hb")
    do("systemctl", "reset-failed")
    do("hbctl", "node", "del")
    for path in pathlib.Path("/run/hb").glob("applied.*"):
        path.unlink()
    batch(net.nodes[0], *commands)
    return not subprocess.call((*ENTER, "systemctl", "start", "hb"), stderr=subprocess.DEVNULL)


def check_refusal(*texts):
    do("systemctl", "stop", "hb")
    code, out = net.nodes[0].hbctl("apply")
    assert code == 1 and all(text in out for text in texts), out


def await_candidate():
    wait_for("a candidate", lambda: candidacies(net.nodes[1])["n1"] == "candidate")


def test_a_node_boots_with_the_address(*_):
    """The floating address comes first, so the own one is only a secondary address."""
    n1, n2, _ = net.nodes
    apply(Address=f"{ADDRESS}/24 {ADDRESS6}/64")
    move_to(n2)
    RECORD.unlink()
    do("systemctl", "reload", "hb")
    check("the record", RECORD.read_text(), f"{ADDRESS}\n{ADDRESS6}\n")
    RECORD.write_text(f"of a later version\n{ADDRESS} web\n{ADDRESS6}\n")
    check("the start", boot("addr del 10.0.0.1/24 dev eth0", f"addr add {ADDRESS}/24 dev eth0",
                            "addr add 10.0.0.1/24 dev eth0", f"addr add {ADDRESS6}/64 dev eth0"),
          True)
    await_candidate()
    check("its addresses", [has(n1, each) for each in (ADDRESS, ADDRESS6, "10.0.0.1")],
          [False, False, True])
    net.bring_up(n1)
    net.tally()
    net.stays_on(n2)
    apply(Address=f"{ADDRESS}/24")
    check("the record afterwards", RECORD.read_text(), f"{ADDRESS}\n")
    (draft := RECORD.with_name(f".{RECORD.name}.draft-killed")).touch()
    apply()
    check("the draft of a killed apply", draft.exists(), False)


def test_the_heartbeats_need_the_address(*_):
    """The node lacks its own address, so it finds itself in the file by its name."""
    n1, name = net.nodes[0], socket.gethostname()
    socket.sethostname("n1")
    check("the start", boot("addr del 10.0.0.1/24 dev eth0", f"addr add {ADDRESS}/24 dev eth0"),
          False)
    check_refusal(f"{ADDRESS} is on eth0, and the heartbeats to n2 come from it")
    socket.sethostname(name)
    n1.ip(f"addr del {ADDRESS}/24 dev eth0")
    net.bring_up(n1)
    do("systemctl", "start", "hb")
    await_candidate()
    net.tally()


def test_a_mistyped_address_stays_across_a_reboot(*_):
    """The management address has once floated, and has been part of a dry run since."""
    n1, own = net.nodes[0], "192.0.2.7"
    batch(n1, "link add mgmt up type dummy", "addr add 192.0.2.1/24 dev mgmt")
    net.more = f"[Group old]\nNodes=n1 n2 n3\nAddress={own}/24\nHolders=n1"
    apply()
    assert own in RECORD.read_text()
    net.more += "\nAddressDryRun=yes"
    apply()
    net.more = ""
    apply()
    batch(n1, "addr flush dev mgmt", f"addr add {own}/24 dev mgmt")
    good = pathlib.Path(CONF).read_text()
    pathlib.Path(CONF).write_text(f"{good}Address={own}/24\n")
    code, out = n1.hbctl("apply")
    assert code == 1 and f"{own} is on mgmt" in out, out
    check("the start", boot(), False)
    check_refusal(f"{own} is on mgmt, and it has not been a virtual IP here before",
                  f"'ip address del {own}/24 dev mgmt'")
    check("a start before its device has it", boot("addr flush dev mgmt"), True)
    check("the next start", boot(f"addr add {own}/24 dev mgmt"), False)
    check_refusal("it has not been a virtual IP here before")
    check("the address", has(n1, own), True)
    pathlib.Path(CONF).write_text(good)
    check("the start with the right file", boot(), True)
    await_candidate()


def test_the_address_by_hand_after_a_stop(*_):
    n1, n2, n3 = net.nodes
    move_to(n1)
    do("systemctl", "stop", "hb")
    net.settles_on(n2)
    for node in n2, n3:
        node.hbctl("leave")
    n1.ip(f"addr add {ADDRESS}/24 dev eth0")
    net.client.ip("neigh flush all")
    wait_for("an answer", lambda: reaches(net.client))
    net.settles_on(n1)
    do("systemctl", "start", "hb")
    check("after a start", (has(n1), reaches(net.client)), (False, False))
    net.apply(n2, n3)
    await_candidate()


def test_a_removal_leaves_no_filter(*_):
    """The node runs without hb.service, and a process keeps the module loaded."""
    n1, n2, _ = net.nodes
    for package in "hbctl", "hb-dkms":
        do("systemctl", "stop", "hb")
        do("hbctl", "peer", "enable", "all")
        move_to(n1)
        with open("/dev/hb/service", "wb"):
            do("sh", f"{ROOT}/debian/{package}.prerm", "remove")
        net.settles_on(n2)
        check("leave", n2.hbctl("leave")[0], 0)
        n1.ip(f"addr add {ADDRESS}/24 dev eth0")
        net.client.ip("neigh flush all")
        wait_for(f"an answer without {package}", lambda: reaches(net.client))
        do("systemctl", "reset-failed")
        do("systemctl", "start", "hb", "hb-act")
        net.apply(n2)


def test_the_file_for_two_nodes(*_):
    subprocess.run((HBCTL, "apply", "--syntax", "-"), input=TWO_NODES, text=True, check=True)


def test_the_address_moves_before_the_server_stops(*_):
    """reboot.target only stops the units here."""
    n1, n2, _ = net.nodes
    pathlib.Path(UNITS, "reboot.target").write_text(
        "[Unit]\nDefaultDependencies=no\nRequires=shutdown.target\nAfter=shutdown.target\n")
    enable("www.service", "[Unit]\nAfter=hb.service\n[Service]\nExecStart=/bin/sleep 1d\n"
           f"ExecStop=/bin/sh -c 'ip -o addr > {CALLS}; sleep 2'\n"
           "[Install]\nWantedBy=multi-user.target\n")
    do("systemctl", "start", "www")
    net.more = "[Service www]\nNodes=n1 n2\nUnit=www.service"
    do("systemctl", "enable", "hb-units")
    apply(Service="www", ServiceOptional="yes")
    do("systemctl", "start", "hb-units")
    # The standby has no systemd, so a process is its service.
    net.more = "[Service www]\nNodes=n1 n2"
    net.write()
    net.apply(n2)
    server = serve(n2)
    net.asker.communicate()
    net.watch()
    move_to(n1)
    do("hbctl", "ok-to-stop", "--timeout", "10s")
    do("systemctl", "start", "reboot.target")
    check_within("a reboot", net.settles_on(n2), 20)
    check("the reason", group(n2).get("move-reason"), "reboot")
    end(server)
    shown = CALLS.read_text()
    check("when the server stops", ("10.0.0.1/" in shown, ADDRESS in shown, has(n1)),
          (True, False, False))


if not os.environ.get("HB_VEHICLE", "").startswith("uml"):
    skip("this test replaces the units and programs of its machine")
sys.exit(main(globals()))
