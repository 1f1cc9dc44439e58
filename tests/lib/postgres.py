# SPDX-License-Identifier: GPL-2.0
#
# Debian's PostgreSQL, with its data and its socket in the folder of a fleet.

import contextlib
import glob
import os
import signal
import subprocess
import sys

from cgroups import read
from nodes import wait_for

BIN = max(glob.glob("/usr/lib/postgresql/*/bin"))
AS_POSTGRES = "setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"


class Database:
    """Its program is not called postgres."""

    def __init__(self, fleet, scope="main", port=5432):
        self.data, self.scope, self.port = f"{fleet.folder}/data-{port}", scope, port
        self.program, self.process = f"{fleet.folder}/bin/server", None
        if not os.path.exists(self.program):
            os.chmod(fleet.folder, 0o777)
            os.mkdir(f"{fleet.folder}/bin")
            os.symlink(f"{BIN}/postgres", self.program)
        if not os.path.exists(self.data):
            subprocess.run((*AS_POSTGRES, f"{BIN}/initdb", "--no-sync", "--wal-segsize=1",
                            self.data), check=True, capture_output=True, cwd="/")
        with open(f"{self.data}/global/pg_control", "rb") as file:
            self.system_id = int.from_bytes(file.read(8), sys.byteorder)

    def start(self, cgroup):
        self.begin(cgroup, 0)
        wait_for("PostgreSQL", self.is_ready)

    def begin(self, cgroup, delay):
        enter = f'echo 0 > /sys/fs/cgroup/{cgroup}/cgroup.procs; sleep {delay}; exec "$@"'
        self.process = subprocess.Popen(
            ("sh", "-c", enter, "-", *AS_POSTGRES, self.program, "-D", self.data,
             f"--cluster_name={self.scope}", f"--port={self.port}", "--listen_addresses=",
             "-k", self.data, "--fsync=off", "--shared_buffers=1MB"),
            stderr=subprocess.DEVNULL, cwd="/")

    def is_ready(self):
        with contextlib.suppress(FileNotFoundError):
            words = read(f"{self.data}/postmaster.pid").split()
            return words[:1] == [str(self.process.pid)] and "ready" in words
        return False

    def stop(self):
        if self.runs():
            self.process.send_signal(signal.SIGCONT)
            self.process.send_signal(signal.SIGINT)
            self.process.wait()

    def runs(self):
        return self.process and self.process.poll() is None
