# SPDX-License-Identifier: GPL-2.0
#
# Debian's programs that speak BFD, as the router at 10.0.0.2 on node b. They run in the folder
# that tests/tools/bfd/fetch.sh has made, which the variable RIVALS names. Their multiplier is 3.

import contextlib
import functools
import json
import os
import re
import shutil
import signal
import socket
import subprocess

from nodes import run, skip, wait_for

ROOT = os.environ.get("RIVALS", "/rivals")
# FRR 8.4 has none.
HAS_MGMTD = os.path.exists(f"{ROOT}/usr/lib/frr/mgmtd")
ANYCAST = "192.0.2.53/32"


def prepare():
    """The mounts end with the test file, see isolate.sh."""
    if not os.path.isdir(ROOT):
        skip("RIVALS does not name a folder of tests/tools/bfd/fetch.sh")
    for folder in "dev", "proc":
        run("mount", "--rbind", f"/{folder}", f"{ROOT}/{folder}")
    run("mount", "-t", "tmpfs", "tmpfs", f"{ROOT}/run")


@functools.cache
def frr_version():
    """As in (10, 3, 0), or () without FRR"""
    said = subprocess.getoutput(f"chroot {ROOT} /usr/lib/frr/bfdd --version")
    found = re.search(r"version (\d+)\.(\d+)(?:\.(\d+))?", said)
    assert found or not os.path.exists(f"{ROOT}/usr/lib/frr"), said
    return tuple(int(part or 0) for part in found.groups()) if found else ()


def frr_waits_for_bfd():
    """Does bgpd stay away while the session is down, even without `bfd strict`?"""
    return (10, 2, 0) <= frr_version() <= (10, 2, 2) or frr_version() == (10, 3, 0)


def write(path, text):
    with open(ROOT + path, "w", encoding="utf-8") as file:
        file.write(text)


def listens(process, path):
    """It does not connect, because zebra 10.3 then installs no route."""
    with open(f"/proc/{process.pid}/net/unix", encoding="utf-8") as file:
        return re.search(f" 00010000 .* {path}$", file.read(), re.M)


def converse(path, commands, is_complete):
    """The last reply on a control socket, or "" while nobody listens"""
    with socket.socket(socket.AF_UNIX) as sock:
        try:
            sock.connect(ROOT + path)
        except (FileNotFoundError, ConnectionRefusedError):
            return ""
        for command in commands:
            sock.sendall(command.encode())
            reply = ""
            while not is_complete(reply):
                more = sock.recv(65536).decode()
                assert more, f"{path} ends after {reply!r}"
                reply += more
    return reply


class Speaker(contextlib.AbstractContextManager):
    """Each one has start(ms), retime(ms), and state(), which is "up", "init", "down" or None."""

    def __init__(self, node):
        self.node, self.processes = node, []
        self.folder = f"/run/{node.name}"
        os.mkdir(ROOT + self.folder)
        os.chmod(ROOT + self.folder, 0o777)

    def __exit__(self, failure, *_):
        self.kill()
        if failure:
            print("#", "\n# ".join(self.log().splitlines()[-25:]))
        for name in os.listdir(f"{ROOT}/run"):
            if name in (self.node.name, "frr"):
                shutil.rmtree(f"{ROOT}/run/{name}")

    def words(self, *words):
        return ("nsenter", f"--net=/run/netns/{self.node.space}", "chroot", ROOT, *words)

    def spawn(self, *words):
        with open(f"{ROOT}{self.folder}/log", "ab") as log:
            self.processes.append(subprocess.Popen(
                self.words(*words), stdout=log, stderr=log, start_new_session=True))

    def log(self):
        with open(f"{ROOT}{self.folder}/log", encoding="utf-8", errors="replace") as file:
            return file.read()

    def kill(self):
        while self.processes:
            process = self.processes.pop()
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()


class Bird(Speaker):
    def ask(self, command):
        """The greeting has the code 0001."""
        return converse(f"{self.folder}/ctl", [command + "\n"],
                        lambda reply: re.search(r"^(?!0001)\d{4} .*\n", reply, re.M))

    def configure(self, text):
        write(f"{self.folder}/conf", f"""
            log stderr all;
            router id 10.0.0.{1 + (self.node.name == "b")};
            protocol device {{ }}
            {text}""")
        if self.processes:
            assert "Reconfigur" in (said := self.ask("configure")), said
            return
        self.spawn("/usr/sbin/bird", "-f", "-c", f"{self.folder}/conf", "-s", f"{self.folder}/ctl")
        wait_for("BIRD", lambda: self.ask("show status"))

    def start(self, ms, auth="", neighbor='10.0.0.1 dev "eth0"'):
        options = f"interval {ms} ms; multiplier 3; {auth}"
        self.configure(f"""protocol bfd {{
            debug {{ states, events }};
            interface "eth0" {{ {options} }};
            multihop {{ {options} }};
            neighbor {neighbor};
        }}""")

    retime = start

    def state(self):
        found = re.search(r" (Up|Init|Down) ", self.ask("show bfd sessions"))
        return found and found[1].lower()


class Frr(Speaker):
    def words(self, *words):
        """FRR spins through the last millisecond of each timer, which takes thousands of system
        calls in the virtual time of User-Mode Linux. With this slack, it sleeps through it."""
        if not os.environ.get("HB_VEHICLE", "").startswith("uml"):
            return super().words(*words)
        return ("bash", "-c", 'echo 1000000 > /proc/self/timerslack_ns && exec "$@"', "-",
                *super().words(*words))

    def ask(self, daemon, *commands):
        return converse(f"{self.folder}/{daemon}.vty",
                        [f"{each}\0" for each in ("enable", *commands)],
                        lambda reply: "\0\0\0" in reply[-4:-1])

    def configure(self, daemon, *lines):
        said = self.ask(daemon, "configure terminal", *lines)
        assert said.endswith(4 * "\0"), said

    def daemon(self, name, *options, text=""):
        """It gets its configuration over its socket, as from vtysh."""
        self.spawn(f"/usr/lib/frr/{name}", "--log", "stdout", "--vty_socket", self.folder,
                   "-z", f"{self.folder}/zserv", "-i", f"{self.folder}/{name}.pid", "-P", "0",
                   *options)
        wait_for(name, lambda: self.ask(name, "show version"))
        # zebra 10.7 listens later, and a session that is asked for before that never reaches bfdd.
        if name == "zebra":
            wait_for("its socket", lambda: listens(self.processes[-1], f"{self.folder}/zserv"))
        if text:
            self.configure(name, *text.strip().splitlines())

    def peer(self, *lines):
        self.configure("bfdd", "bfd", "peer 10.0.0.1 interface eth0", *lines)

    def begin(self):
        for folder in "/run/frr", "/var/tmp/frr", "/var/lib/frr", "/etc/frr":
            os.makedirs(ROOT + folder, exist_ok=True)
            os.chown(ROOT + folder, 100, 100)
        # Without it, zebra tries to connect every 10 ms.
        if HAS_MGMTD:
            self.daemon("mgmtd")
        self.daemon("zebra")
        self.daemon("bfdd")

    def start(self, ms):
        self.begin()
        self.retime(ms)

    def retime(self, ms):
        self.peer(f"receive-interval {ms}", f"transmit-interval {ms}")

    def state(self):
        peers = json.loads(self.ask("bfdd", "show bfd peers json").rstrip("\0"))
        return peers[0]["status"] if peers else None


class Keepalived(Speaker):
    def start(self, ms):
        write(f"{self.folder}/conf", f"""
            bfd_instance hb {{
                neighbor_ip 10.0.0.1
                source_ip 10.0.0.2
                min_rx {ms}
                min_tx {ms}
                multiplier 3
            }}""")
        if self.processes:
            self.processes[0].send_signal(signal.SIGHUP)
            return
        self.spawn("/usr/sbin/keepalived", "-n", "-l", "-D", "-G", "-f", f"{self.folder}/conf",
                   "-p", f"{self.folder}/pid", "-b", f"{self.folder}/bfd.pid")

    retime = start

    def state(self):
        states = re.findall(r"Entering (\w+) state", self.log())
        return states[-1].lower() if states else None


class OpenVswitch(Speaker):
    """It reads eth0 beside the kernel of node b, which answers ARP for it."""

    def tool(self, *words):
        return subprocess.run(self.words(*words), check=True, stdout=subprocess.PIPE,
                              text=True).stdout

    def words(self, *words):
        return ("env", f"OVS_RUNDIR={self.folder}", *super().words(*words))

    def vsctl(self, *words):
        return self.tool("/usr/bin/ovs-vsctl", "--timeout=20", *words)

    def start(self, ms):
        self.tool("/usr/bin/ovsdb-tool", "create", f"{self.folder}/db",
                  "/usr/share/openvswitch/vswitch.ovsschema")
        self.spawn("/usr/sbin/ovsdb-server", f"{self.folder}/db",
                   f"--remote=punix:{self.folder}/db.sock")
        self.vsctl("--retry", "--no-wait", "init")
        self.spawn("/usr/lib/openvswitch-switch/ovs-vswitchd", "--disable-system")
        self.vsctl("add-br", "br0", "--", "set", "bridge", "br0", "datapath_type=netdev",
                   "fail_mode=secure", "--", "add-port", "br0", "eth0", "--",
                   "set", "interface", "eth0", "bfd:enable=true", "bfd:bfd_src_ip=10.0.0.2",
                   "bfd:bfd_dst_ip=10.0.0.1", "bfd:bfd_local_dst_mac=02:00:00:00:00:01",
                   f"bfd:min_rx={ms}", f"bfd:min_tx={ms}")

    def retime(self, ms):
        self.vsctl("set", "interface", "eth0", f"bfd:min_rx={ms}", f"bfd:min_tx={ms}")

    def state(self):
        return self.vsctl("--if-exists", "get", "interface", "eth0",
                          "bfd_status:state").strip() or None
