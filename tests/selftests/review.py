#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The cluster file on a real machine: what --check refuses and warns of, a start with drop-ins, the
# keys of pairs, and large files. tests/unit/hbctl/files.py tests what needs no machine.

import contextlib
import ctypes
import os
import re
import shutil
import socket
import subprocess
import sys
import time

import large_files
from nodes import HBCTL, Skip, check, in_virtual_time, main, run, wait_for

FILE, KEY, OWN = "/etc/hb/hb.conf", "/etc/hb/key", "/etc/hb/own.key"
NODES = "[Node a]", "Address=10.0.0.1", "[Node b]", "Address=10.0.0.2"
ACT = os.path.join(os.path.dirname(HBCTL), "hb-act")
CLONE_NEWUTS = 0x04000000


def write(path, *lines):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w", encoding="utf-8") as file:
        file.writelines(line + "\n" for line in lines)


def conf(*lines, key=KEY):
    write(FILE, "[Cluster]", f"Key={key}", "Multiplier=20", *lines)


def says(node, words, code, *causes):
    got, said = node.hbctl(*words.split())
    assert got == code and all(cause in said for cause in causes), f"{words}: {got} {said}"
    return said


def check_as_nobody(node):
    said = subprocess.run(("ip", "netns", "exec", node.space, "setpriv", "--reuid", "65534", HBCTL,
                           "check"), check=False, text=True, capture_output=True)
    assert said.stdout.startswith("HB "), said
    return said.stdout


def quiet(node, words):
    check(words, node.hbctl(*words.split()), (0, ""))


def test_check_refuses_what_root_without_privileges_cannot_read(a, _b):
    def service():
        return subprocess.run(("ip", "netns", "exec", a.space, "setpriv",
                               "--bounding-set=-all,+net_admin", HBCTL, "apply", "--diff"),
                              capture_output=True, check=False).returncode

    conf(*NODES, key="keys/key")
    os.mkdir("/etc/hb/keys")
    os.rename(KEY, "/etc/hb/keys/key")
    write(f"{FILE}.d/a.conf", "[Cluster]")
    for path in FILE, f"{FILE}.d", f"{FILE}.d/a.conf", "/etc/hb/keys", "/etc/hb/keys/key":
        os.chmod(path, 0o700)
        quiet(a, "apply --check")
        check("the service", service(), 3)
        os.chown(path, 1000, 1000)
        says(a, "apply --check", 5, "hb.service cannot read", f"chown root {path}'")
        check(f"the service with {path}", service(), 5)
        quiet(a, "apply --syntax")
        os.chown(path, 0, 0)
    os.chown(FILE, 1000, 0)
    os.chmod(FILE, 0o640)
    quiet(a, "apply --check")
    check("the service", service(), 3)


def test_check_refuses_hidden_keys(a, _b):
    for folder in "/root", "/home", "/tmp", "/var/tmp", "/run/user":
        conf(*NODES, key=f"{folder}/hb-test/key")
        says(a, "apply --check", 5, f"systemd hides {folder} ")
    # hb.service never reads another file.
    home = os.path.join("/root", "hb-test")
    conf(*NODES, key=f"{home}/key")
    shutil.copy(FILE, "/run/new.conf")
    os.makedirs(home)
    shutil.copy(KEY, f"{home}/key")
    says(a, "apply --check /run/new.conf", 0, "could not read", "systemd hides /root ")
    says(a, "apply --check", 5, "cannot read", "systemd hides /root ")
    shutil.rmtree(home)
    hidden = f"/tmp/hb-test-{os.getpid()}.key"
    shutil.copy(KEY, hidden)
    try:
        os.symlink(hidden, OWN)
        conf(*NODES, key=OWN)
        says(a, "apply --check", 5, "systemd hides /tmp ")
        write("/run/systemd/system/hb.service.d/tmp.conf", "[Service]", "PrivateTmp=no")
        quiet(a, "apply --check")
        shutil.rmtree("/run/systemd/system/hb.service.d")
        write("/run/new.conf", "[Cluster]", f"Key={hidden}", *NODES)
        says(a, "apply --check /run/new.conf", 0, "could not read")
    finally:
        os.remove(hidden)


def test_check_warns_of_what_this_machine_lacks(a, _b):
    for lines, cause in (
            (("Address=10.1.0.2%eth9",), "no device 'eth9'"),
            (("[Service s]", "User=no-such-user"), "'no-such-user' is not a user"),
            (("[Service s]", "Unit=no-such-unit"), "no unit no-such-unit.service"),
            (("Action=haproxy /run/no.sock",), "no such socket"),
            ((f"Action=haproxy {KEY}",), "this is not a socket"),
            (("Action=track-file /run/no/%n",), "its folder does not exist"),
            (("[Node c]", "Address=10.0.0.3", "[Group g]", "Fence=watchdog /dev/no"), "/dev/no")):
        conf(*NODES, *lines)
        says(a, "apply --check", 0, cause)
        quiet(a, "apply --syntax")
    write("/run/systemd/generator/t@.service", "[Service]")
    conf(*NODES, "[Service s]", "Nodes=b", "User=no-such-user", "[Service t]", "Unit=t@1")
    quiet(a, "apply --check")
    conf("[Node x]", "Address=10.0.0.8")
    says(a, "apply --check", 0, "no node has an address of this machine")


def test_check_warns_of_a_router_with_the_address_of_this_node(a, b):
    conf(*NODES, "[Router r]", "Address=10.0.0.1")
    says(a, "apply --check", 0, "hb.conf:9:9: router r has the address of node a itself")
    quiet(b, "apply --check")
    conf(*NODES, "[Router r]", "Address=10.0.0.1", "Nodes=b")
    quiet(a, "apply --check")
    conf(*NODES[:2], "Address=fe80::1%eth0", *NODES[2:], "Address=fe80::2%eth0",
         "[Router r]", "Address=fe80::1%eth1")
    assert "itself" not in says(a, "apply --check", 0)


def life(node, peer):
    found = node.peer(peer)
    return found["state"], found["ups"], found["path"][0].get("session")


def start(a, b):
    for node in a, b:
        says(node, "apply", 0)
    wait_for("a session", lambda: life(a, "b")[0] == life(b, "a")[0] == "up")


def test_wrong_own_addresses(a, b):
    conf(*NODES)
    start(a, b)
    socket.sethostname("a")
    conf("[Node a]", "Address=10.0.0.11", *NODES[2:])
    for words in "apply --check", "apply":
        says(a, words, 0, "node a has the address 10.0.0.11, but this machine does not")
    a.do("peer-del", {"all": True})
    conf("[Node b]", "Address=10.0.0.1", "[Node a]", "Address=10.0.0.2")
    for words in "apply --check", "apply":
        says(a, words, 0, "is node b by its address, although its host name is that of node a")


def test_check_follows_a_link_to_the_kubeconfig(a, _b):
    unit = "/run/systemd/system.attached/hb-ring.service"
    real = os.path.join("/root", "hb-test.kubeconfig")
    conf("Watch=ring 4", "Members=kubernetes /etc/hb/kubeconfig")
    write(unit, "[Service]")
    write(real, "")
    os.symlink(real, "/etc/hb/kubeconfig")
    try:
        says(a, "apply --check", 0, "systemd hides")
    finally:
        os.remove(real)
        os.remove(unit)


def test_a_wrong_drop_in_stops_a_reload_but_no_start(a, _b):
    conf(*NODES)
    write(f"{FILE}.d/1.conf", "[Node c]", "Adress=10.0.0.3")
    write(f"{FILE}.d/2.conf", "[Cluster]", "DryRun=yes")
    says(a, "apply", 2, "1.conf:2:1")
    write(f"{FILE}.d/2.conf", "[Router r]", "Withdraw=yes")
    says(a, "apply", 2, "1.conf:2:1")
    os.remove(f"{FILE}.d/2.conf")
    says(a, "apply --check", 2, "1.conf:2:1")
    says(a, "apply", 0, "1.conf:2:1", "uses none of the drop-ins", "+ peer b")
    says(a, "apply", 2, "1.conf:2:1")
    with subprocess.Popen(("ip", "netns", "exec", a.space, ACT), stderr=subprocess.PIPE) as act:
        try:
            assert b"1.conf:2:1" in act.stderr.readline()
            assert b"uses none of the drop-ins" in act.stderr.readline()
        finally:
            act.kill()
    write(f"{FILE}.d/1.conf", "[Node c]", "Address=10.0.0.3")
    says(a, "apply", 0, "+ peer c")


def test_the_key_of_a_pair_changes_without_a_flap(a, b):
    other = "/etc/hb/other.key"
    for key in OWN, other:
        run(HBCTL, "key", "generate", key)
    # The key of another pair is not on these machines.
    more = "[Node c]", "Address=10.0.0.3", "[Node d]", "Address=10.0.0.4", "[Pair c d]", "Key=/no"
    conf(*NODES, *more)
    start(a, b)
    before = life(a, "b"), life(b, "a")
    for keys in (KEY, OWN), (OWN, KEY), (OWN,), (OWN, other), (other, OWN), (other,):
        conf(*NODES, *more, "[Pair b a]", *(f"Key={key}" for key in keys))
        for node in a, b:
            says(node, "apply --diff", 3, "~ peer")
            says(node, "apply", 0, "~ peer")
            quiet(node, "apply")
            time.sleep(3)
            check(f"sessions with {keys}", (life(a, "b"), life(b, "a")), before)
    check("keys", [a.peer(name)["auth"] for name in "bc"], ["peer-key", "node-key"])
    os.replace(OWN, other)
    says(a, "apply --diff", 3, "~ peer b keys")
    says(a, "apply", 0)
    wait_for("a refusal of the old key", lambda: life(a, "b")[0] == "down")
    start(a, b)
    # Whoever has only the common key cannot speak for b.
    conf(*NODES)
    says(b, "apply", 0, "~ peer a auth")
    wait_for("a refusal of the common key", lambda: life(a, "b")[0] == "down")


def test_check_sees_each_setting_that_a_command_changes(a, _b):
    """The usage follows from the table of settings, so a new row needs a change here."""
    run(HBCTL, "key", "generate", OWN)
    for name in "one", "two":
        write(f"/etc/hb/{name}", name)
        os.chmod(f"/etc/hb/{name}", 0o600)
    conf("Detect=adaptive", "Floor=300ms", "Ceiling=2s", *NODES, "[Pair a b]", f"Key={OWN}",
         f"Key={KEY}", "[Service s]", "[Router r]", "Address=10.0.0.9", "Withdraw=no",
         "Auth=keyed-md5", "Key=1:/etc/hb/one", "Key=2:/etc/hb/two")
    changes = ("b addr 10.0.0.3", "b addr 10.0.0.2 local 10.0.0.7", "b addr 10.0.0.2 port 99",
               "b interval 90ms", "b multiplier 9", "b profile lan-fast", "b detect fixed",
               "b floor 1s", "b ceiling 60s", "b hold-up 5s", "b return-within 1h",
               "b device-return 1h", "b auth node-key", f"b key-file {KEY} key-slot 1",
               "b key-send 2", "b key-clear 2", "r rx-interval 1s", "r min-ttl 7", "r passive yes",
               "r c-bit no", "r service s", "r withdraw yes", "r bfd-auth simple",
               "r bfd-key 1:/etc/hb/two bfd-key 2:/etc/hb/one", "r bfd-key-send 2")
    # These are no settings, or the kernel never changes them.
    others = "wait-dev", "owner", "protocol", "multihop"
    usage = next(line for line in says(a, "help", 0).splitlines() if "hbctl peer set" in line)
    check("untested", set(re.findall(r"\[(\w[\w-]*)", usage)) - {"ID"} -
          {*others, *" ".join(changes).split()}, set())
    for command in *(f"peer set {words}" for words in changes), "peer disable b":
        says(a, "apply", 0)
        assert "does not do what" not in a.hbctl("check")[1]
        says(a, command, 0)
        assert "does not do what" in a.hbctl("check")[1], command


def test_check_sees_the_keys_of_another_file(a, _b):
    """A peer with an owner has keys of its own. Only root can compare keys."""
    def warns(what, wanted):
        said = check_as_nobody(a)
        check(f"{what}: {said}", "has set a key" in said, wanted)

    run(HBCTL, "key", "generate", OWN)
    write("/etc/hb/secret", "secret")
    os.chmod("/etc/hb/secret", 0o600)
    for lines, key in (NODES, OWN), ((*NODES, "[Pair a b]", f"Key={OWN}"), KEY):
        conf(*lines, key=key)
        shutil.copy(FILE, "/run/other.conf")
        conf(*(line.replace(OWN, KEY) for line in lines))
        says(a, "apply", 0)
        shutil.copy(FILE, "/run/same.conf")
        says(a, "apply /run/same.conf", 0)
        warns("the same keys", False)
        says(a, "apply /run/other.conf", 0)
        warns("other keys", True)
        assert "has set a key" in a.hbctl("check")[1]
    says(a, "apply", 0)
    says(a, "peer add x addr 10.0.0.9 protocol bfd owner me bfd-auth simple "
         "bfd-key /etc/hb/secret", 0)
    says(a, "peer set x bfd-key 7:/etc/hb/secret", 0)
    warns("with an owner", False)
    says(a, "peer del x", 0)


def test_a_drain_in_the_file(a, b):
    """Without the line, the file leaves a drain alone. It is no fault for check or for doctor."""
    conf(*NODES, "[Router r]", "Nodes=a", "Address=10.0.0.9")
    start(a, b)
    says(a, "peer set r withdraw yes", 0, "also with a reboot", "Withdraw=yes below [Router r]")
    os.chmod(FILE, 0o600)
    says(a, "apply", 0)
    says(a, "check", 0, "r admin-down (withdrawn)")
    assert "Note: Router r: the session is withdrawn" in a.hbctl("doctor")[1]
    assert "withdrawn" not in a.hbctl("-j", "doctor")[1]
    says(a, "peer set r withdraw no", 0)
    assert "does not do what" not in check_as_nobody(a)
    write(f"{FILE}.d/drain.conf", "[Router r]", "Withdraw=yes")
    says(a, "peer del r", 0)
    says(a, "apply", 0)
    check("as after a reboot", a.peer("r")["reason"], "withdrawn")
    write(f"{FILE}.d/drain.conf", "[Router r]", "Withdraw=no")
    says(a, "apply", 0)
    check("its end", a.peer("r")["state"], "init")


def test_a_new_name_with_the_key_of_a_pair(a, b):
    run(HBCTL, "key", "generate", OWN)
    conf("[Node old]", *NODES[1:], "[Pair old b]", f"Key={OWN}")
    says(a, "apply", 0)
    says(a, "leave", 0)
    conf(*NODES, "[Pair a b]", f"Key={OWN}")
    start(a, b)
    quiet(a, "apply --diff")


def test_force_changes_no_group_under_a_lease(a, b):
    group = *NODES, "[Node c]", "Address=10.0.0.3", "[Group g]"
    conf(*group)
    start(a, b)
    try:
        wait_for("a lease", lambda: a.hbctl("lease", "g", "request", 1)[0] == 0)
        conf(*group, "LeaseTime=9s")
        says(a, "apply --force", 1, "not even with --force; a recall has not ended it")
    finally:
        a.hbctl("lease", "g", "release")
    for node in a, b:
        says(node, "apply", 0, "~ group g")


@in_virtual_time
def test_the_work_grows_linearly(a, _b):
    """QEMU's virtual time counts instructions. A quadratic part would be 64 times as large."""
    if not os.environ.get("HB_ICOUNT") or os.environ["HB_VEHICLE"].startswith("uml"):
        raise Skip("this needs the virtual time of QEMU")
    socket.sethostname("me")

    def costs(shape, count, *commands):
        large_files.write(FILE, shape, count, KEY)
        took = [large_files.cost(HBCTL, "-n", a.space, *words.split()) for words in commands]
        forget(a)
        return took

    for shape, count, *commands in (
            *((shape, 500, "apply --check", "apply") for shape in large_files.SHAPES),
            ("mesh", 100, "apply", "config")):
        few, many = (costs(shape, factor * count, *commands) for factor in (1, 8))
        for words, short, long in zip(commands, few, many):
            print(f"# {shape}, {words}: {short:.3f} s, and {long:.3f} s for 8 times the nodes")
            assert long < 10 * short, f"{shape}, {words}"


def test_the_most_peers(a, _b):
    def mesh(count):
        conf("Interval=60s", *NODES[:2], *(
            f"[Node {i:063}]\nAddress=10.8.{i >> 8}.{i & 255} fd08::1:{i:x}" for i in range(count)))

    mesh(10001)
    says(a, "apply", 2, "10001 peers, but the limit is 10000", "Watch=ring 8")
    mesh(10000)
    says(a, "apply", 0)
    check("peers", a.do("node-get")["peers"], 10000)


def forget(node):
    write("/run/alone.conf", "[Cluster]", f"Key={KEY}", f"[Node {node.name}]",
          "Address=10.0.0." + ("1" if node.name == "a" else "2"))
    node.hbctl("leave")
    says(node, "apply /run/alone.conf", 0)


def on_a_new_machine(test, a, b):
    os.makedirs("/etc/hb", exist_ok=True)
    if os.listdir("/etc/hb"):
        raise Skip("this machine has a cluster file")
    try:
        socket.sethostname("nobody")
        run(HBCTL, "key", "generate", KEY)
        forget(a)
        forget(b)
        test(a, b)
    finally:
        run("find", "/etc/hb", "-mindepth", "1", "-delete")
        with contextlib.suppress(OSError):  # isolate.sh may have mounted it
            os.rmdir("/etc/hb")


def own_host_name():
    check("unshare", ctypes.CDLL(None).unshare(CLONE_NEWUTS), 0)


if __name__ == "__main__":
    sys.exit(main(globals(), own_host_name, on_a_new_machine))
