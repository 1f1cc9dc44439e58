# SPDX-License-Identifier: GPL-2.0
#
# Machines on one switch, in one guest of User-Mode Linux. Each has its own network, its own files
# and its own systemd, which starts the shipped units. systemd runs as a user's manager, but as
# root, because a PID namespace cannot arm a fence.

import contextlib
import glob
import os
import shutil
import signal
import subprocess
import time

from nodes import HBCTL, ROOT, wait_for

UNITS, GENERATORS = "/opt/units", "/opt/generators"
PRIVATE = "/run /etc/hb /etc/systemd /etc/default /var/log"
ENV = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL": "C.UTF-8", "HOME": "/",
       "SYSTEMD_IGNORE_CHROOT": "1", "PYTHONPATH": "/opt/patroni"}


def shell(command, *enter):
    return subprocess.run((*enter, "bash", "-ec", command), env=ENV, cwd="/", text=True,
                          check=False, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT)


def must(done):
    assert not done.returncode, f"{done.args[-1]}: {done.stdout}"
    return done.stdout


def install(*units):
    """hb, these units of Debian, and the switch. PROGRAMS names the programs of a release.
    PATRONI names another Patroni, which is copied because postgres may not enter root's cache.
    Without a MAC address of its own, the switch would change it when a machine loses power."""
    programs = os.environ.get("PROGRAMS") or os.path.dirname(HBCTL)
    must(shell(f"""mkdir -p {UNITS} /etc/hb /usr/share/hb /lib/modules
        mount -t tmpfs none /boot
        mount -t tmpfs none /lib/modules
        cp {programs}/hb{{ctl,-act,-etcd}} /usr/sbin
        cp {os.path.dirname(HBCTL)}/hb-{{witness,units}} /usr/sbin
        cp {ROOT}/hbctl/{{patroni/*,systemd/systemd-jobs,systemd/patroni-stopped}} /usr/share/hb
        install -D -t {GENERATORS} {ROOT}/hbctl/systemd/hb*-generator
        cp {ROOT}/hbctl/systemd/*.* {UNITS}
        for target in default basic shutdown; do
            printf '[Unit]\\nDefaultDependencies=no\\n' > {UNITS}/$target.target
        done
        ip link del switch 2> /dev/null || :
        ip link add switch address 2:0:0:0:0:fe up type bridge
        ip address add 10.0.0.254/24 dev switch"""))
    if os.environ.get("PATRONI"):
        shutil.copytree(os.environ["PATRONI"], ENV["PYTHONPATH"], dirs_exist_ok=True)
    for unit in units:
        shutil.copy(f"/lib/systemd/system/{unit}", UNITS)


class Machine:
    """Its files outlast a loss of power, but its network namespace, and so hb's state, does not."""

    SET_UP = """for folder in /etc/{patroni,postgresql} /var/lib/{postgresql,etcd}; do
            mount -t tmpfs -o mode=755 none $folder
        done
        mkdir /var/log/postgresql
        chown postgres: /var/{lib,log}/postgresql /etc/postgresql
        chown etcd: /var/lib/etcd"""
    BOOT = "mkdir /run/postgresql; chown postgres: /run/postgresql"
    SLICE = "Slice=system{}.slice\n"

    def __init__(self, number, name):
        self.number, self.name, self.address = number, name, f"10.0.0.{number}"
        self.disk = subprocess.Popen(("unshare", "-mu", "sh", "-c", "echo; exec sleep 100d"),
                                     stdout=subprocess.PIPE)
        self.disk.stdout.readline()
        self.root, self.kernel = f"/proc/{self.disk.pid}/root", None
        must(shell(f"""hostname {name}
            for folder in {PRIVATE}; do mount -t tmpfs -o mode=755 none $folder; done
            mkdir -p /etc/systemd/system/service.d
            {self.SET_UP}""", "nsenter", "-t", str(self.disk.pid), "-m", "-u"))
        self.write("/etc/systemd/system/service.d/00-machine.conf",
                   f"[Service]\n{self.SLICE.format(number)}"
                   "StandardOutput=append:/var/log/units\nStandardError=inherit\n")
        self.write("/var/log/units", "")
        self.power_on()

    def power_on(self):
        self.kernel = subprocess.Popen(
            ("nsenter", "-t", str(self.disk.pid), "-m", "-u", "unshare", "-ni", "sh", "-c",
             "echo; exec sleep 100d"), stdout=subprocess.PIPE)
        self.kernel.stdout.readline()
        must(shell(f"ip link add port{self.number} master switch up type veth peer name eth0 "
                   f"address 2:0:0:0:0:{self.number} netns {self.kernel.pid}"))
        self.run(f"""printf '%s\\n' 'link set lo up' 'link set eth0 up' \\
                'address add {self.address}/24 dev eth0' | ip -b -
            rm -rf /run/*
            mkdir -p /run/{{hb,systemd/system}}
            mount -t sysfs sysfs /sys
            mount -t cgroup2 none /sys/fs/cgroup
            KERNEL={self.kernel.pid}
            {self.BOOT}
            export XDG_RUNTIME_DIR=/run XDG_CONFIG_HOME=/etc SYSTEMD_GENERATOR_PATH={GENERATORS}
            export SYSTEMD_ENVIRONMENT_GENERATOR_PATH=/none
            export SYSTEMD_UNIT_PATH=/etc/systemd/system:/etc/systemd/user:{UNITS}
            SYSTEMD_UNIT_PATH+=:/run/systemd/generator
            setsid /usr/lib/systemd/systemd --user --log-target=console >> /var/log/units 2>&1 &""")
        wait_for("systemd", lambda: os.path.exists(f"{self.root}/run/systemd/private"))
        os.chmod(f"{self.root}/run/systemd/notify", 0o777)

    def processes(self):
        space, pids = os.readlink(f"/proc/{self.kernel.pid}/ns/net"), []
        for link in glob.glob("/proc/[0-9]*/ns/net"):
            with contextlib.suppress(OSError):
                if os.readlink(link) == space:
                    pids.append(int(link.split("/")[2]))
        return [pid for pid in pids if pid != self.kernel.pid]

    def power_off(self):
        must(shell(f"ip link del port{self.number}"))
        while pids := self.processes():
            for pid in pids:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
            time.sleep(0.1)
        # Orphaned sockets keep the namespace, whose fence would ban the cgroup after the next boot.
        self.attempt("for group in $(hbctl group | sed -n 's/^group \\([^ ]*\\).*/\\1/p'); do "
                     "hbctl lease $group release; done; hbctl leave")
        self.run("umount -l /sys")
        self.kernel.kill()
        self.kernel.wait()
        self.kernel = None

    def close(self):
        if self.kernel:
            self.power_off()
        self.disk.kill()

    def attempt(self, command):
        return shell(command, "nsenter", "-t", str(self.kernel.pid), "-n", "-m", "-u", "-i")

    def run(self, command):
        return must(self.attempt(command))

    def read(self, path):
        with open(self.root + path, encoding="utf-8", errors="replace") as file:
            return file.read()

    def write(self, path, text):
        with open(self.root + path, "w", encoding="utf-8") as file:
            file.write(text)

    def log(self):
        return self.read("/var/log/units")


@contextlib.contextmanager
def cut_off(*machines):
    """The switch drops their packets, but their cards keep the carrier."""
    def ports(state):
        must(shell("bridge -batch - <<< '" + "\n".join(
            f"link set dev port{machine.number} state {state}" for machine in machines) + "'"))
    ports(0)
    try:
        yield
    finally:
        ports(3)
