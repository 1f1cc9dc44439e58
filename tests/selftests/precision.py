#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The program of `make latency` shows the delays that the test plants, each in its own figure. It
# loads nothing, and leaves nothing behind.

import contextlib
import os
import pathlib
import re
import signal
import subprocess
import sys
import time

from nodes import HELPERS, Skip, add_both, check, main, run, stalls, wait_for

LATENCY = f"{HELPERS}/latency"
MS = 1000       # us
# The peer lives and dies in about 4 ms, and a delay restarts this cycle. With equal pauses, all
# delays could hit the moment in which it is dead. These hit every part of the cycle.
PAUSES = [0.01 + step * 0.0005 for step in range(8)]


class Measurement:
    """It has begun when its node has seen a few deaths."""

    def __init__(self, seconds):
        self.process = subprocess.Popen((LATENCY, str(seconds)), stdout=subprocess.PIPE, text=True)
        self.text = ""

    def begun(self):
        wait_for("a few deaths", lambda: self.hbctl("events").count("DOWN") > 5)
        return self

    def hbctl(self, *words):
        return self.inside("hbctl", *words)

    def inside(self, *words):
        return subprocess.run(("nsenter", "-n", "-t", str(self.process.pid), *words), text=True,
                              check=False, stdout=subprocess.PIPE).stdout

    def end(self):
        self.text = self.process.communicate()[0]
        check(f"exit code after {self.text}", self.process.returncode, 0)
        return self

    def interrupt(self):
        self.process.send_signal(signal.SIGINT)
        return self.end()

    def count(self, what):
        return int(re.search(rf"^(\d+) {what}", self.text, re.M)[1])

    def pause(self):
        return float(re.search(r"^longest pause (\S+) ms", self.text, re.M)[1]) * MS

    def figures(self, name):
        """The median, the 99th percentile and the maximum"""
        return [float(word) for word in re.search(rf"^{name} (.*)", self.text, re.M)[1].split()]

    def histogram(self):
        return [tuple(map(int, row)) for row in
                re.findall(r"^ +(\d+) +(\d+) [ #]+(\d+) #*$", self.text, re.M)]


def need_virtual_time():
    if not os.environ.get("HB_ICOUNT"):
        raise Skip("this needs virtual time")


def modules():
    return sorted(re.findall(r"^\w+", pathlib.Path("/proc/modules").read_text(), re.M))


def test_a_calm_machine_is_precise(_a, _b):
    need_virtual_time()
    calm = Measurement(2).end()
    deaths, verdict, subscriber = (calm.count("deaths"), calm.figures("verdict"),
                                   calm.figures("subscriber"))
    assert 400 < deaths < 667, calm.text
    assert verdict == sorted(verdict) and verdict[0] < 50 and verdict[2] < MS, calm.text
    assert verdict[0] < subscriber[0] < MS, calm.text
    assert 0.9 * MS <= calm.pause() < 2 * MS, calm.text
    check("histogram", [sum(column) for column in zip(*calm.histogram())][1:], [deaths, deaths])


def test_a_stall_shows_in_the_verdict(_a, _b):
    """It postpones the verdict, so the event's `late` does not show it. The peer is alive for three
    quarters of the time, so one of several stalls meets a silence."""
    need_virtual_time()
    with stalls() as stall:
        stalled = Measurement(60).begun()
        for pause in PAUSES:
            stall("all", 50)
            time.sleep(pause)
        stalled.interrupt()
    median, _, longest = stalled.figures("verdict")
    assert median < MS and 47 * MS < longest < 56 * MS, stalled.text
    below, verdicts, _ = stalled.histogram()[-1]
    assert below == 65536 and 1 <= verdicts <= 8, stalled.text
    assert 50 * MS <= stalled.pause() < 53 * MS, stalled.text


def test_a_stopped_process_shows_only_in_the_subscriber(_a, _b):
    need_virtual_time()
    stopped = Measurement(60).begun()
    for pause in PAUSES:
        stopped.process.send_signal(signal.SIGSTOP)
        time.sleep(0.5)         # Its socket overflows.
        stopped.process.send_signal(signal.SIGCONT)
        time.sleep(pause)
    stopped.interrupt()
    assert stopped.figures("verdict")[2] < 5 * MS, stopped.text
    assert 495 * MS < stopped.figures("subscriber")[2] < 510 * MS, stopped.text
    assert stopped.pause() < 5 * MS, stopped.text


def test_a_cluster_is_left_alone(a, b):
    """Its node has the same port, and is in the namespace in which the program starts."""
    add_both(a, b)
    before, loaded = a.state(), modules()
    subprocess.run(("ip", "netns", "exec", a.space, LATENCY, "1"), check=True,
                   stdout=subprocess.DEVNULL)
    check("node", a.state(), before)
    check("modules", modules(), loaded)
    for node in a, b:
        node.do("peer-del", {"all": True})


def heartbeats_are_sent():
    """The tracepoint sees all namespaces."""
    tracing = pathlib.Path("/sys/kernel/tracing")
    if not (tracing / "events/hb").is_dir():
        raise Skip("there is no tracing here")
    instance = tracing / "instances/precision"
    instance.mkdir()
    try:
        (instance / "events/hb/hb_tx/enable").write_text("1")
        time.sleep(1.1)
        return "hb_tx" in (instance / "trace").read_text()
    finally:
        instance.rmdir()


def test_nothing_remains(_a, _b):
    for number in signal.SIGINT, signal.SIGKILL:
        ended = Measurement(60).begun()
        assert heartbeats_are_sent()
        ended.process.send_signal(number)
        ended.process.communicate()
        wait_for("the end of its node", lambda: not heartbeats_are_sent())


def refusal(*words, **more):
    done = subprocess.run(words, check=False, text=True, capture_output=True, **more)
    return done.returncode, done.stderr.split(";")[0].split(",")[0]


@contextlib.contextmanager
def loader_trap():
    """Yields a file that comes to exist if the kernel tries to load a module."""
    setting, script = pathlib.Path("/proc/sys/kernel/modprobe"), pathlib.Path("/tmp/precision.sh")
    was, mark = setting.read_text(), pathlib.Path("/tmp/precision.asked")
    script.write_text(f'#!/bin/sh\necho "$@" >> {mark}\n')
    script.chmod(0o755)
    setting.write_text(str(script))
    try:
        yield mark
    finally:
        setting.write_text(was)
        script.unlink()
        mark.unlink(missing_ok=True)


def test_wrong_words_are_refused(_a, _b):
    for word in "0", "3601", "-1", "5s", "":
        check(repr(word), refusal(LATENCY, word),
              (2, "latency: the duration must be 1 to 3600 seconds"))
    check("without root", refusal("unshare", "--user", LATENCY),
          (1, "latency: only root can measure"))


def test_nothing_is_loaded(_a, _b):
    """hbctl shows that the trap works. The nodes of this file end with the module."""
    if not os.environ.get("HB_KO"):
        raise Skip("HB_KO does not name the module")
    with loader_trap() as asked:
        Measurement(1).end()
        run("rmmod", "hb")
        try:
            check("without hb", refusal(LATENCY), (1, "latency: module hb is not loaded"))
            assert not asked.exists(), asked.read_text()
            refusal("hbctl")
            assert asked.exists()
        finally:
            run("insmod", os.environ["HB_KO"])


sys.exit(main(globals()))
