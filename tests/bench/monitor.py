#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# monitor.py PEERS...: one node watches so many peers, and half of them die at once. mirror.c plays
# the peers, on the same CPU.
#
# Starts its own guest, with virtual time. Prints TAP, and a JSON object for each number of peers.

import base64
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time

import cluster
import many
import nodes
import tap

# The guest has the project in another place, and this file in the same one.
MIRROR = os.environ.get("MIRROR") or os.path.abspath("build/bench-helpers/mirror")
LATEST_US = 1000
MOST_BYTES = 2500       # for each of MANY peers
MANY = 10000


def timing(peers):
    """The interval in ms, and the multiplier. The default would overload this CPU with MANY."""
    return (1000, 3) if peers > 1000 else (100, 10)


class Monitor:
    def __init__(self, folder):
        self.folder = pathlib.Path(folder)
        self.node = nodes.Node("monitor", "10.2.255.254")
        nodes.run("modprobe", "tun")
        many.batch(None, ["netns add monitor"])
        many.batch("monitor", ["tuntap add eth0 mode tun", "link set eth0 up txqueuelen 10000",
                               f"addr add {self.node.addr}/16 dev eth0"])
        self.mirror = self.node.spawn(self.node.inside(MIRROR, "eth0"), priority=cluster.PRIORITY)
        if (said := self.mirror.stdout.readline()) != b"ready\n":
            raise RuntimeError(f"the mirror does not start: {said!r}")
        (self.folder / "key").touch(0o600)
        (self.folder / "key").write_bytes(base64.b64encode(bytes(32)) + b"\n")

    def hbctl(self, *words):
        return "hbctl", "-n", self.node.name, *words

    def watch(self, peers, interval_ms, multiplier):
        (self.folder / "hb.conf").write_text(
            f"[Cluster]\nKey={self.folder}/key\nInterval={interval_ms}ms\nMultiplier={multiplier}\n"
            f"[Node monitor]\nAddress={self.node.addr}\n" +
            "".join(f"[Node p{i}]\nAddress=10.2.{i >> 8}.{i & 255}\nWatch=monitor\n"
                    for i in range(1, peers + 1)))
        nodes.run(*self.hbctl("apply", self.folder / "hb.conf"))

    def kill_half(self, detect_s):
        """Returns all lines of hbctl monitor, from its snapshot on."""
        log = self.folder / "log"

        def has_synced():
            with open(log, "rb") as lines:
                lines.seek(max(0, log.stat().st_size - 200))
                return b'"sync"' in lines.read()
        with open(log, "wb") as out, \
                subprocess.Popen(self.hbctl("-j", "monitor"), stdout=out) as monitor:
            nodes.until("the snapshot", 60, has_synced)
            self.mirror.send_signal(signal.SIGUSR1)
            time.sleep(detect_s + 1)
            monitor.terminate()
        return log.read_text().splitlines()

    def close(self):
        self.node.close()


def measure(peers):
    interval_ms, multiplier = timing(peers)
    with tempfile.TemporaryDirectory() as folder:
        monitor = Monitor(folder)
        # What the node needs only once does not count.
        monitor.watch(1, interval_ms, multiplier)
        before = many.kernel_bytes()
        monitor.watch(peers, interval_ms, multiplier)
        memory = (many.kernel_bytes() - before) // (peers - 1)
        lines = monitor.kill_half(interval_ms * multiplier / 1000)
        monitor.close()
    deaths = [json.loads(line) for line in lines if '"to":"down"' in line]
    late = sorted(death["silence_ns"] // 1000 - 1000 * interval_ms * multiplier for death in deaths)
    reported = {death["peer"] for death in deaths}
    dead = {f"p{i}" for i in range(1, peers + 1, 2)}
    return {"figure": "monitor", "peers": peers, "interval_ms": interval_ms,
            "multiplier": multiplier, "bytes_per_peer": memory, "deaths": len(dead),
            "reported": len(reported & dead), "false": len(deaths) - len(reported & dead),
            "median_us": late[len(late) // 2], "latest_us": late[-1]}


def in_the_guest(sizes):
    cluster.load_hb()
    tap.STAMPED.close()
    print(f"KTAP version 1\n1..{len(sizes)}")
    failed = False
    for number, peers in enumerate(sizes, 1):
        figure = measure(peers)
        good = (figure["reported"] == figure["deaths"] and not figure["false"] and
                figure["latest_us"] <= LATEST_US and
                (peers < MANY or figure["bytes_per_peer"] <= MOST_BYTES))
        print(f"{json.dumps(figure)}\n{'ok' if good else 'not ok'} {number} {peers} peers",
              flush=True)
        failed |= not good
        time.sleep(3)       # for the end of the namespaces
    return failed


def main(words):
    if "HB_VEHICLE" in os.environ:
        return in_the_guest([int(word) for word in words])
    subprocess.run(("make", "-s", "-C", "tests/bench"), stdout=sys.stderr, check=True)
    return subprocess.call(("tests/guest/run", "--quiet", "--timeout", "1800", "--mem", "1G",
                            "--icount", "qemu-6.12", "--", "env", f"MIRROR={MIRROR}",
                            "tests/bench/monitor.py", *words),
                           env={**os.environ, "HB_FILES": MIRROR})


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
