#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The shipped units at a boot without the module, and at one with a wrong file.

import contextlib
import os
import subprocess
import sys
import time
from pathlib import Path

from manager import Manager, install_hb
from nodes import HBCTL, check, main, run, sets_up, skip, wait_for

CONF, SAID = Path("/etc/hb/hb.conf"), Path("/run/said")
FILE = "[Cluster]\nKey=/etc/hb/key\n[Node n1]\nAddress=10.0.0.1\n[Node n2]\nAddress=10.0.0.2\n"
ENTER = []


def do(line):
    return subprocess.run((*ENTER, *line.split()), check=False, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout


def said_after_start(unit):
    """What hb's programs say in 19 seconds, in which four tries fit"""
    SAID.write_text("")
    do(f"systemctl --no-block start {unit}")
    time.sleep(19)
    return SAID.read_text().splitlines()


def check_tries(said, *programs):
    for name in programs:
        lines = [line for line in said if line.startswith(f"{name}:")]
        check(f"the lines of {name} in {said}", 1 < len(lines) <= 4, True)


def await_active(*units):
    wait_for(f"the units {units}", lambda: do(f"systemctl is-active {' '.join(units)}").split() ==
             ["active"] * len(units))


@contextlib.contextmanager
def without_the_module():
    """This guest does not load it on demand."""
    do("systemctl stop hb hb-frr")
    wait_for("the end of the module", lambda: not subprocess.call(("rmmod", "hb")))
    yield
    run("insmod", os.environ["HB_KO"])


@sets_up
def test_start(*_):
    install_hb()
    run(HBCTL, "key", "generate", "/etc/hb/key")
    run("ip", "address", "replace", "10.0.0.1/24", "dev", "lo")
    CONF.write_text(FILE)
    manager = Manager()
    for name in "hb.service", "hb-.service":
        manager.write(f"{name}.d/log.conf", f"[Service]\nStandardError=append:{SAID}\n")
    ENTER[:] = "nsenter", "--mount", "--pid", "--target", subprocess.getoutput("pgrep -xn systemd")
    Path("/etc/hb/etcd-db.env").write_text("LEADER_KEY=/leader\n")
    do("systemctl enable hb hb-act hb-units hb-ring hb-kube hb-etcd@db")


def test_only_hb_service_misses_the_module(*_):
    with without_the_module():
        said = said_after_start("hb")
        check(f"the lines {said}", (1 < len(said) <= 4, len(set(said))), (True, 1))
    do("systemctl disable hb-etcd@db")
    await_active("hb", "hb-act", "hb-act-cleanup", "hb-units")


def test_also_if_the_key_or_the_address_is_missing(*_):
    for text in FILE.replace("hb/key", "hb/none"), FILE.replace("10.0.0.1", "10.0.0.3"):
        with without_the_module():
            CONF.write_text(text)
            said = said_after_start("hb")
            check(f"the lines {said}", (1 < len(said) <= 4, len(set(said))), (True, 1))
        # With the module, hb-ring may have to run before the file can be applied.
        await_active("hb-act", "hb-units")
        CONF.write_text(FILE)
        await_active("hb")


def test_hb_frr_and_hb_kube_try_as_seldom(*_):
    with without_the_module():
        CONF.write_text("[Cluster]\nKey=/etc/hb/key\nWatch=ring 8\nMembers=kubernetes\n")
        said = said_after_start("hb-frr hb-kube")
        do("systemctl stop hb-kube")
        CONF.write_text(FILE)
        check_tries(said, "hb-frr", "hb-kube")
        check("who speaks", {line.partition(":")[0] for line in said}, {"hb-frr", "hb-kube"})
    await_active("hb-frr")


def test_the_daemons_try_as_seldom_after_a_failed_upgrade(*_):
    """hb.service stays active, so it leaves no mark."""
    do("systemctl stop hb-frr")
    do("systemctl start hb")
    await_active("hb", "hb-act", "hb-units")
    wait_for("the end of the module", lambda: not subprocess.call(("rmmod", "hb")))
    time.sleep(0.5)
    said = said_after_start("hb-etcd@db")
    do("systemctl --no-block stop hb-etcd@db")
    run("insmod", os.environ["HB_KO"])
    check("the return", "hbctl:" in (applied := do("hbctl apply")) and applied, False)
    check_tries(said, "hb-act", "hb-units", "hb-etcd")
    await_active("hb", "hb-act", "hb-units")


def test_only_hb_service_refuses_the_file(*_):
    do("systemctl disable hb-etcd@db")
    do("systemctl stop hb hb-frr")
    CONF.write_text(f"{FILE}Intervall=50ms\n")
    said = said_after_start("hb")
    check(f"the lines {said}", len(said), 1)
    do("systemctl stop hb")
    wait_for("the cleanup", lambda: do("systemctl is-active hb-act-cleanup") == "inactive\n")
    CONF.write_text(FILE)
    do("hbctl apply")
    await_active("hb", "hb-act", "hb-act-cleanup", "hb-units")


def test_ok_to_stop_warns_of_a_unit_that_is_not_enabled(*_):
    do("systemctl start hb")
    check("the answer", do("hbctl ok-to-stop"), "ok to stop this node\n")
    do("systemctl disable hb")
    said = do("hbctl ok-to-stop")
    assert "hb.service is not enabled, so it will not start at boot" in said, said


if not os.environ.get("HB_VEHICLE", "").startswith("uml"):
    skip("this test replaces the units and programs of its machine")
sys.exit(main(globals()))
