# SPDX-License-Identifier: GPL-2.0
#
# Virtual machines with two cables between them, and a shell in each

import os
import re
import signal
import socket
import subprocess
import sys

sys.path.append(os.path.dirname(os.path.realpath(__file__)) + "/../../guest")
import console

TOP = os.path.realpath(os.path.dirname(__file__) + "/../../..")
CARDS = ("virtio-net-pci", "e1000")
# The crash kernel takes 128 MB. A guest needs the rest for its initramfs, as all guests do.
MEMORY = "768M"
PATIENCE_S = 240        # upper bound for one command or a boot
KEY = "aGItcGFpci10ZXN0LWtleS0wMTIzNDU2Nzg5YWJjZGU="
# The guest runs each line that it reads. It prints the exit code on a line of its own.
JOB = r"""
export PATH=/hb/build/hbctl:$PATH NO_COLOR=1
echo exit 0
while read -r line; do eval "$line"; printf '\nexit %d\n' $?; done < /dev/ttyS1
"""


class Lost(Exception):
    """A guest does not do what it must do."""


class Guest:
    """A virtual machine with two network cards, and its terminal."""

    def __init__(self, folder, kernel, name, other, memory=MEMORY):
        self.memory = memory
        self.folder, self.kernel, self.name, self.other = folder, kernel, name, other
        self.home = f"{folder}/{name}"
        self.process = None
        os.mkdir(self.home)
        with open(f"{self.home}/job", "w", encoding="ascii") as job:
            job.write(JOB)

    def devices(self):
        image = subprocess.run(["tests/guest/qemu/kernel.sh", self.kernel], cwd=TOP,
                               check=True, stdout=subprocess.PIPE, text=True)
        words = [f"-drive file={image.stdout.strip()}/vmlinuz,format=raw,if=virtio,"
                 f"readonly=on -monitor unix:{self.home}/monitor,server=on,wait=off"]
        for i, card in enumerate(CARDS):
            path = f"{self.folder}/{self.name}{i}"
            if os.path.exists(path):
                os.unlink(path)
            words.append(f"-netdev dgram,id=net{i},local.type=unix,local.path={path},"
                         f"remote.type=unix,remote.path={self.folder}/{self.other}{i} "
                         f"-device {card},id=card{i},netdev=net{i},romfile=,"
                         f"mac=02:00:00:00:0{i}:0{int(self.name < self.other)}")
        return " ".join(words)

    def boot(self):
        """Start it, and load the drivers one by one: eth0 is always the virtio card."""
        with open(f"{self.home}/log", "wb") as log:
            self.process = subprocess.Popen(
                ["bash", "-c", 'exec tests/guest/qemu/boot.sh "$1" "$2" 3>&2', "-",
                 self.kernel, self.home + "/job"],
                cwd=TOP, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log,
                env=dict(os.environ, TMPDIR=self.home, HB_DEVICES=self.devices(),
                         HB_MEM=self.memory,
                         HB_APPEND="crashkernel=128M panic=1"))
        self.read()
        for i, driver in enumerate(("virtio_pci virtio_net", "e1000")):
            self.run(f"modprobe -a {driver}")
            self.until(f"[ -e /sys/class/net/eth{i} ]")
        self.run(f"insmod /hb/hb.ko; (umask 77; echo {KEY} > /run/key)")

    def read(self):
        """What the last command printed. SIGALRM ends the wait, see prepare()."""
        said = []
        signal.alarm(PATIENCE_S)
        try:
            for line in self.process.stdout:
                line = line.decode(errors="replace").strip()
                if re.fullmatch(r"exit \d+", line):
                    return line == "exit 0", "\n".join(said)
                said.append(line)
        finally:
            signal.alarm(0)
        raise Lost(f"the {self.name} died")

    def send(self, command):
        self.process.stdin.write(command.encode() + b"\n")
        self.process.stdin.flush()

    def run(self, command):
        self.send(command)
        done, said = self.read()
        if not done:
            raise Lost(f"the {self.name} can't: {command}\n{said}")
        return said

    def until(self, command):
        """Try for half a minute at least."""
        self.run(f"for n in {{1..300}}; do {command} > /dev/null && break; sleep 0.1; "
                 "done; [ $n -lt 300 ]")

    def plug(self, state):
        """Connect (on) or disconnect (off) the cables of both cards."""
        self.monitor(*(f"set_link card{i} {state}" for i, _ in enumerate(CARDS)))

    def monitor(self, *commands):
        said = b""
        with socket.socket(socket.AF_UNIX) as monitor:
            monitor.settimeout(PATIENCE_S)
            monitor.connect(f"{self.home}/monitor")
            for command in commands:
                monitor.sendall(f"{command}\n".encode())
            while said.count(b"(qemu)") <= len(commands):
                said += monitor.recv(4096) or b"(qemu)"

    def await_reset(self):
        """QEMU ends when the guest resets itself."""
        try:
            self.process.wait(PATIENCE_S)
        except subprocess.TimeoutExpired:
            raise Lost(f"the {self.name} does not reboot") from None

    def stop(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def log(self):
        with open(f"{self.home}/log", encoding="utf-8", errors="replace") as log:
            return log.read().splitlines()

    def trouble(self):
        """What the kernel complained about."""
        return [line for line in self.log() if console.TROUBLE.search(line)]


def tell(number, name, wrong):
    for line in wrong:
        print("#", line)
    print(f"{'not ok' if wrong else 'ok'} {number} {name}", flush=True)
    return not wrong


def too_late(*_):
    raise Lost(f"no answer within {PATIENCE_S} s")


def prepare(kernel):
    signal.signal(signal.SIGALRM, too_late)
    for command in (("tests/guest/deps.sh", "build", "test", "qemu"),
                    ("tests/guest/module.sh", kernel),
                    ("flock", "build/.tools", "make", "-s", "-C", "hbctl")):
        subprocess.run(command, cwd=TOP, check=True, stdout=subprocess.DEVNULL)
