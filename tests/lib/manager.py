# SPDX-License-Identifier: GPL-2.0
#
# systemd as the manager of units in a guest that has another init. The variable HB_FILES
# brings systemd and D-Bus into the guest.

import ctypes
import glob
import os
import shutil
import subprocess

from nodes import HBCTL, ROOT, run, skip, wait_for

UNITS = "/run/systemd/system"
INSTALLED = "/usr/lib/systemd/system"
SOCKET = "/run/dbus/system_bus_socket"
SYSTEMD = "/usr/lib/systemd/systemd"
JOBS = "/usr/share/hb/systemd-jobs"
NAMES = (b"org.freedesktop.systemd1", b"/org/freedesktop/systemd1")
FILES = {
    "default.target": "Requires=dbus.socket dbus.service\n",
    "dbus.socket": f"[Socket]\nListenStream={SOCKET}\n",
    "dbus.service": "[Service]\nExecStart=/usr/bin/dbus-daemon --nofork --nopidfile "
                    "--config-file=/run/dbus/config\n",
    "sysinit.target": "",
    "basic.target": "",
    "shutdown.target": "",
}
# Many nodes that die at once need many answers. By default, D-Bus allows 128 calls.
CONFIG = """<busconfig><type>system</type><listen>systemd:</listen>
<limit name="max_replies_per_connection">16</limit><policy context="default">
<allow user="*"/><allow own="*"/><allow send_destination="*"/><allow eavesdrop="true"/>
</policy></busconfig>"""

# The units forbid ptrace, so the search for leaks would hang at the exit. They also hide /dev/kmsg,
# to which tests/tools/sanitizers sends the reports.
SANITIZERS = """[Service]
Environment=ASAN_OPTIONS=detect_leaks=0
PrivateDevices=no
ProtectKernelLogs=no
"""


def hide(folder):
    os.makedirs(folder, exist_ok=True)
    run("mount", "-t", "tmpfs", "-o", "mode=755,strictatime", "none", folder)


def hide_units_of_the_host():
    """User-Mode Linux sees them, and one of them would empty /tmp."""
    for folder in "/etc/systemd/system", INSTALLED, f"{INSTALLED}-generators":
        if not os.path.ismount(folder):
            hide(folder)


def install_hb():
    """For User-Mode Linux: replace the units and modules of the host with those of hb."""
    modules = f"/lib/modules/{os.uname().release}"
    hide_units_of_the_host()
    for folder in "/etc/hb", "/var/lib", "/boot", "/lib/modules":
        hide(folder)
    for program in glob.glob(f"{os.path.dirname(HBCTL)}/hb[c-]*"):
        shutil.copy(program, "/usr/sbin")
    for unit in glob.glob(f"{ROOT}/hbctl/systemd/*.*"):
        shutil.copy(unit, INSTALLED)
    os.makedirs(f"{modules}/extra")
    shutil.copy(os.environ["HB_KO"], f"{modules}/extra/hb.ko")
    with open(f"{modules}/modules.dep", "w", encoding="ascii") as file:
        file.write("extra/hb.ko:\n")
    os.makedirs("/run/hb")
    os.makedirs("/var/lib/hb")


class Manager:
    """systemd, and a connection with it"""

    def __init__(self):
        if not os.path.exists(SYSTEMD):
            skip("there is no systemd here")
        hide_units_of_the_host()
        os.makedirs(f"{UNITS}/hb-.service.d")
        with open(f"{UNITS}/hb-.service.d/sanitizers.conf", "w", encoding="ascii") as file:
            file.write(SANITIZERS)
        os.makedirs("/run/dbus")
        for name, text in FILES.items():
            self.write(name, "[Unit]\nDefaultDependencies=no\n" + text)
        with open("/run/dbus/config", "w", encoding="ascii") as file:
            file.write(CONFIG)
        for unit in glob.glob(f"{ROOT}/hbctl/systemd/hb-*@.target"):
            shutil.copy(unit, UNITS)
        os.makedirs(os.path.dirname(JOBS), exist_ok=True)
        shutil.copy(f"{ROOT}/hbctl/systemd/systemd-jobs", JOBS)
        run("mount", "-t", "cgroup2", "none", "/sys/fs/cgroup")
        subprocess.Popen(
            ("unshare", "--pid", "--kill-child", "--mount-proc", SYSTEMD, "--system",
             "--log-target=null", "--show-status=no"), env=dict(os.environ, container="guest"),
            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.lib = ctypes.CDLL("libsystemd.so.0")
        self.bus = ctypes.c_void_p()
        wait_for("systemd", lambda: os.path.exists(SOCKET) and
                 self.lib.sd_bus_open_system(ctypes.byref(self.bus)) >= 0 and
                 self.call(b"Subscribe") >= 0)

    @staticmethod
    def write(name, text):
        path = f"{UNITS}/{name}"
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="ascii") as file:
            file.write(text)

    def call(self, method, *words):
        return self.lib.sd_bus_call_method(
            self.bus, *NAMES, b"org.freedesktop.systemd1.Manager", method, None, None,
            b"s" * len(words), *(word.encode() for word in words))

    def property_us(self, unit, name):
        path = "/org/freedesktop/systemd1/unit/" + "".join(
            char if char.isalnum() else f"_{ord(char):02x}" for char in unit)
        value = ctypes.c_uint64()
        self.lib.sd_bus_get_property_trivial(
            self.bus, NAMES[0], path.encode(), b"org.freedesktop.systemd1.Unit", name, None,
            ctypes.c_char(b"t"), ctypes.byref(value))
        return value.value

    def active_ns(self, unit):
        """When the unit became active (CLOCK_MONOTONIC), or 0"""
        return 1000 * self.property_us(unit, b"ActiveEnterTimestampMonotonic")

    def is_active(self, unit):
        return self.active_ns(unit) > 1000 * self.property_us(
            unit, b"ActiveExitTimestampMonotonic")
