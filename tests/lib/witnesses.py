# SPDX-License-Identifier: GPL-2.0
#
# hb-witness in the network namespace of a node, and a subnet whose third member it is.

import contextlib
import ctypes
import os
import shutil
import signal
import socket
import struct
import subprocess
import tempfile
from pathlib import Path

import nodes
from nodes import HBCTL, check, wait_for
from subnet import Subnet, candidacies, check_within, group, prompt_softirqs, socket_in

HB_WITNESS = shutil.which("hb-witness") or f"{os.path.dirname(HBCTL)}/hb-witness"
WAITS = 5.2     # s, for which a member backs nobody after its start


class Witness:
    """The program has no capability. Its log and its folder last through its restarts."""

    def __init__(self, space, name, file):
        self.space, self.name, self.file = space, name, file
        self.program, self.process = (HB_WITNESS,), None
        self.output = tempfile.TemporaryFile(mode="a+")
        self.disk = tempfile.TemporaryDirectory()
        self.folder = self.disk.name

    def environment(self):
        return {**os.environ, "STATE_DIRECTORY": self.folder}

    def start(self, **options):
        self.process = subprocess.Popen(
            ("nsenter", f"--net=/run/netns/{self.space}", "setpriv", "--bounding-set=-all",
             "--inh-caps=-all", *self.program, self.name, self.file),
            stdin=subprocess.DEVNULL, stdout=self.output, stderr=self.output,
            env=self.environment(), **options)
        return self

    def stop(self, how=signal.SIGTERM):
        """Returns its exit code. It must not have ended by itself."""
        process, self.process = self.process, None
        if not process:
            return None
        assert process.poll() is None, f"hb-witness has ended with {process.poll()}: {self.log()}"
        process.send_signal(how)
        process.send_signal(signal.SIGCONT)
        return process.wait()

    def restart(self, how=signal.SIGTERM):
        self.stop(how)
        return self.start()

    def signal(self, number):
        self.process.send_signal(number)

    @contextlib.contextmanager
    def paused(self):
        self.signal(signal.SIGSTOP)
        try:
            yield
        finally:
            self.signal(signal.SIGCONT)

    def log(self):
        return Path(f"/proc/self/fd/{self.output.fileno()}").read_text()

    def will_log(self, *texts):
        """Waits for these texts, and forgets the log up to now."""
        try:
            wait_for(f"{texts} in the log", lambda: all(text in self.log() for text in texts))
        except AssertionError as error:
            raise AssertionError(f"{error}:\n{self.log()}") from None
        self.output.truncate(0)


def slew(percent):
    """As chrony does: all clocks of the guest run so much faster, except for the raw one."""
    timex = ctypes.create_string_buffer(208)
    struct.pack_into("I", timex, 0, 0x4000)     # ADJ_TICK
    struct.pack_into("l", timex, 88, 10000 + 100 * percent)
    assert ctypes.CDLL(None).adjtimex(timex) >= 0


@contextlib.contextmanager
def slewed(percent):
    slew(percent)
    try:
        yield
    finally:
        slew(0)


class Witnessed(Subnet):
    """n1 and n2 have the module. For n3, apply() starts hb-witness, or restarts it. `lines`
    replaces the lines of a node in the file."""

    def __init__(self, folder):
        super().__init__(folder)
        self.folder, self.lines = folder, {}
        self.witness = Witness(self.nodes[2].space, "n3", self.file)

    def write(self, **changes):
        super().write(**changes)
        text = Path(self.file).read_text()
        for node, lines in self.lines.items():
            text = text.replace(f"Address=10.0.0.{node.number}\n", "\n".join((*lines, "")))
        Path(self.file).write_text(text)

    def apply(self, *nodes):
        for node in nodes:
            if node is self.nodes[2]:
                self.witness.restart()
            else:
                super().apply(node)

    def is_backed(self):
        """Whether both servers could hold with the witness's vote"""
        return all(node.hbctl("ok-to-stop")[0] == 0 for node in self.nodes[:2])

    def start(self, **changes):
        """Returns the servers. The first one holds, and the witness has its vote."""
        self.write(**changes)
        self.apply(*self.nodes)
        return self.begin()

    def begin(self):
        n1, n2, *_ = self.nodes
        wait_for("a holder", lambda: group(n1).get("holder") and
                 candidacies(n1)["n1"] == "candidate")
        check("the move", n1.hbctl("move", "web", "n1"), (0, ""))
        wait_for("the vote of the witness", self.is_backed)
        self.watch()
        self.settles_on(n1)
        return n1, n2

    def packets_of(self, node, at):
        """Yields the IPv4 packets with UDP that one node gets from another one from now on."""
        with socket_in(at, socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_UDP) as tap:
            while True:
                data, (source, _) = tap.recvfrom(2048)
                if source == f"10.0.0.{node.number}":
                    yield data

    def fails_over(self, old, new, most_ms=320):
        """The usual limit is the lease of 250 ms, its margin, and the phase of a heartbeat."""
        with self.unplugged(old):
            check_within("the failover", self.settles_on(new), most_ms)

    @contextlib.contextmanager
    def held_by_the_witness(self, seconds):
        """The servers do not hear each other, and both want the vote. So only the promise of the
        witness keeps them apart."""
        n1, n2, *_ = self.nodes
        with self.deaf(n1, n2), self.deaf(n2, n1):
            self.stays_on(n1, seconds)
            yield

    def close(self):
        try:
            self.witness.stop(signal.SIGKILL)
        finally:
            super().close()


def with_new_subnet(test, *_):
    with tempfile.TemporaryDirectory() as folder, contextlib.closing(Witnessed(folder)) as net:
        try:
            test(net)
        except Exception:
            print("#", net.witness.log()[-3000:].replace("\n", "\n# "))
            raise


@prompt_softirqs()
def main(functions):
    return nodes.main(functions, fixture=with_new_subnet)
