#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# The programs of one version with the module and the files of another: `old` is the release,
# `new` is this tree, and `later` is what later.py makes of it.

import contextlib
import errno
import os
import time
from pathlib import Path

from machines import CONF, KEY, RUN, Machine, configure, content, load, network, wait_for
from results import BUILDS, cases, check, lost, report_tests

VERSION = Path("/sys/module/hb/version")
TRACK = RUN / "n2.track"
ACTION = f"Action=track-file {RUN}/%n.track"
SECTIONS = "[Service worker]\nNodes=n1\n[Service web]\nNodes=n1\nUnit=web.service\n[Group db]"
# These show what the module knows. Durations and counters of packets change between two looks.
SHOWN = ("node show", "peer show", "path show", "service show", "group", "events", "stats")
LIVE = ("_ns", "_ppb", "_beats", "_stalled_us", "detect_us", "tx_standby")


@contextlib.contextmanager
def three(programs, module):
    load(module)
    with network() as stack:
        machines = [Machine(stack, number, programs) for number in (1, 2, 3)]
        configure(machines, ACTION, SECTIONS)
        yield machines


def steady(item):
    """Without what changes by itself. An earlier hbctl cannot name a later value."""
    if isinstance(item, list):
        return [steady(part) for part in item]
    if isinstance(item, dict):
        return {key: None if key.endswith(LIVE) else steady(value) for key, value in item.items()
                if key != "grace_us"}
    return "later" if str(item).startswith("unknown-") else item


def as_seen_by(earlier, item):
    """The same values are later ones, although the other hbctl can name them."""
    if isinstance(earlier, list) and isinstance(item, list) and len(earlier) == len(item):
        return [as_seen_by(*pair) for pair in zip(earlier, item, strict=True)]
    if isinstance(earlier, dict) and isinstance(item, dict):
        return {key: as_seen_by(earlier.get(key), value) for key, value in item.items()}
    return earlier if earlier == "later" and isinstance(item, str) else item


@cases("old new", "new old", "old later", "new later")
def test_programs_work_with_module(programs, module):
    """hbctl, hb-act, hb-units, and the release's examples with the libhb of `programs`"""
    with three(programs, module) as (n1, n2, _):
        follow, serve = (n1.start(BUILDS / "old" / name,
                                  LD_LIBRARY_PATH=f"{BUILDS}/{programs}/usr/lib")
                         for name in ("follow", "serve"))
        act = n1.start("hb-act", CONF)
        follow.wait("n2 is up")
        serve.wait("worker on n1 is up")
        n2.hbctl("service wait n1:worker state up --timeout 30s")
        check("hb-units", n1.call("hb-units", "--stopped"), (0, ""))
        wait_for("hb-act", lambda: content(TRACK) == "0\n")
        with n2.cut_off():
            follow.wait("n2 is now down, reason: timeout")
            wait_for("the action", lambda: content(TRACK) == "1\n")
            n1.wait("confirmed n2")
            check("check", n1.call("hbctl", "check")[0], 2)
        follow.wait("n2 is now up")
        wait_for("the end of the action", lambda: content(TRACK) == "0\n")
        wait_for("the group", lambda: n1.json("group")[0]["present"] == 3)
        assert 'hb_peer_downs_total{peer="n2"} 1\n' in n1.hbctl("metrics")
        for words in "config", "tune", f"apply --diff {CONF}":
            n1.hbctl(words)
        time.sleep(3)       # the path returns to its interval
        # The module's own hbctl says what is true.
        earlier, other = sorted((programs, module), key=("old", "new", "later").index)
        for words in SHOWN:
            seen = steady(n1.json(words, earlier))
            yield from lost(seen, as_seen_by(seen, steady(n1.json(words, other))), words)
        if module == "later":
            assert "UNKNOWN-" in n1.hbctl("events")
            n1.hbctl("peer set n2 detect later", "later")
            assert n1.json("peer show n2")[0]["detect"].startswith("unknown-")
        # A removal is no death, also for a program that does not know its event.
        TRACK.write_text("not written again")
        n1.hbctl("peer del n2")
        time.sleep(2)
        assert content(TRACK) != "1\n" and not os.listdir("/run/hb/dead"), content(act.log)
        for program in follow, serve, act:
            check(content(program.log), program.process.poll(), None)


def test_upgrade_with_the_old_files():
    """The steps of the manual. The new hb-act continues with the files of the old one."""
    with three("old", "old") as machines:
        n1, n2, n3 = machines
        act = n1.start("hb-act", CONF)
        wait_for("hb-act", lambda: content(TRACK) == "0\n")
        with n2.cut_off():
            wait_for("the action", lambda: content(TRACK) == "1\n" and
                     not os.listdir("/run/hb/busy"))
            act.end()
            n3.hbctl("leave")
            TRACK.write_text("not written again")
            n1.version = "new"
            check("changes", n1.call("hbctl", "apply", "--diff", CONF), (0, ""))
            act = n1.start("hb-act", CONF)
            act.wait("n3")
            wait_for("the event between the two", lambda: os.path.exists("/run/hb/left/n3"))
            check("the action", content(TRACK), "not written again")
        wait_for("the end of the action", lambda: content(TRACK) == "0\n")
        printed = n1.hbctl("config", "old").replace("/etc/hb/key", str(KEY))
        (RUN / "printed.conf").write_text(printed)
        n1.hbctl(f"apply --check {RUN}/printed.conf")
        load("new")
        check("hb-act asks systemd for a restart", act.process.wait(30), 4)
        # A node that is not upgraded yet reads the keys of a new one.
        KEY.unlink()
        n1.hbctl(f"key generate {KEY}")
        configure(machines, ACTION, SECTIONS)


@cases("old", "new")
def test_a_feature_is_lacking(module):
    """The error names the feature, and the rest of the request has no effect."""
    with three("later", module) as (n1, _, _):
        version = n1.hbctl("-V", module).split()[1]
        lacks = f"the loaded module hb {version} lacks the feature later; load the new module"
        CONF.write_text(content(CONF).replace("Multiplier=5", "Multiplier=9\nDetect=later") +
                        "[Node n4]\nAddress=10.0.0.4\n")
        before = n1.hbctl("config")
        for words in ("peer set n2 multiplier 9 detect later", f"apply {CONF}"):
            code, out = n1.call("hbctl", *words.split())
            check(out, (code, lacks in out), (1, True))
        check("the configuration", n1.hbctl("config"), before)
        n4 = Machine(n1.stack, 4, "later")
        for what, refusal in ("operation", errno.EOPNOTSUPP), ("attribute", errno.EINVAL):
            out = n4.call(BUILDS / "later/ask", what)[1]
            assert out.startswith(f"{errno.EOPNOTSUPP} {lacks}"), out
            # Programs without libhb get the refusal of netlink itself.
            out = n4.call(BUILDS / "later/ask", what, "unchecked")[1]
            check(out, int(out.split()[0]), refusal)
        check("the name", n4.json("node show")[0].get("name"), None)


def test_the_later_module_has_the_feature():
    with three("later", "later") as (n1, _, _):
        n1.hbctl("peer set n2 detect later")
        check("detect", n1.json("peer show n2")[0]["detect"], "later")
        n4 = Machine(n1.stack, 4, "later")
        for what in "operation", "attribute":
            check(what, n4.call(BUILDS / "later/ask", what)[1], "0 Success\n")
        check("the name", n4.json("node show")[0]["name"], "asked")


@cases("old", "new", "later")
def test_version_and_features(module):
    """The report of this hbctl asks netlink."""
    load(module)
    with network() as stack, contextlib.chdir(RUN):
        n1 = Machine(stack, 1, "new")
        version = n1.hbctl("-V", module).split()[1]
        check("the version in sysfs", content(VERSION), version + "\n")
        n1.hbctl("doctor --report")
        text = content(next(RUN.glob("hb-report-*")))
        assert f"\nmodule {version}, features: base" in text, text[:300]


def test_old_program_with_new_libhb():
    with three("old", "new") as (n1, n2, _):
        follow = n1.start(BUILDS / "old/follow", LD_LIBRARY_PATH=f"{BUILDS}/new/usr/lib")
        follow.wait("n2 is up")
        assert f"{BUILDS}/new/usr/lib/libhb" in content(Path(f"/proc/{follow.process.pid}/maps"))
        n2.hbctl("leave reboot")
        follow.wait("n2 is now left, reason: reboot")


report_tests(globals())
