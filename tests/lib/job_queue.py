# SPDX-License-Identifier: GPL-2.0
#
# Debian's Redis on the switch of machines.py, with the scheduler of Documentation/workers.rst.

import contextlib
import os
import subprocess

from machines import must, shell
from nodes import wait_for
from pages import blocks, read_page
from redis_client import ADDRESS, Redis

LOAD, HANDLER, FOLLOWER, FOLLOW = blocks("workers", "Follow the workers")
EXAMPLES = "/usr/share/doc/hbctl/examples"


def answers(redis):
    with contextlib.suppress(OSError):
        return redis("PING")
    return None


@contextlib.contextmanager
def queue(more=""):
    """Yields a client. @more is Lua that follows the scheduler."""
    os.makedirs(EXAMPLES, exist_ok=True)
    with open(f"{EXAMPLES}/jobs.lua", "w", encoding="ascii") as file:
        file.write(read_page("hbctl/examples/jobs.lua") + more)
    must(shell(f"ip address replace {ADDRESS}/24 dev switch"))
    with subprocess.Popen(("redis-server", "--bind", ADDRESS, "--protected-mode", "no", "--save",
                           "", "--hz", "1", "--jemalloc-bg-thread", "no"),
                          stdout=subprocess.DEVNULL) as server:
        try:
            redis = Redis(timeout=10)
            wait_for("Redis", lambda: answers(redis))
            must(shell(LOAD))
            yield redis
        finally:
            server.kill()


def install_follower(monitor, handler=HANDLER, unit=FOLLOWER):
    """A user's systemd has its StateDirectory elsewhere."""
    os.makedirs(f"{monitor.root}/var/lib/workers")
    monitor.write("/usr/local/bin/worker-changed", handler)
    os.chmod(f"{monitor.root}/usr/local/bin/worker-changed", 0o755)
    monitor.write("/etc/systemd/system/follow-workers.service", unit)
