#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Check= on node a, and what node b learns of it. No systemd runs here, so this file starts hb-check
# itself. holder.py has the unit, and the virtual IP.

import contextlib
import os
import pathlib
import subprocess
import sys
import time

from nodes import HBCTL, Node, check, main, run, sets_up, wait_for
from subnet import serve

CHECKER = os.path.join(os.path.dirname(HBCTL), "hb-check")
FOLDER = pathlib.Path("/etc/hb")
CONF, OTHER, SICK, LOG = (FOLDER / name for name in ("hb.conf", "b.conf", "sick", "log"))
NODES = f"[Cluster]\nKey={FOLDER}/key\n[Node a]\nAddress=10.0.0.1\n[Node b]\nAddress=10.0.0.2\n"
HEALTHY = f"Check=test ! -e {SICK}"
NO_SYSTEMD = "the Check of service www will not run, because systemd does not manage this node"


def write(*lines):
    CONF.write_text(NODES + "\n".join(("[Service www]", "Nodes=a", *lines)) * bool(lines))


def apply(a, *lines):
    write(*lines)
    code, out = a.hbctl("apply")
    check(out, code, 0)
    return out


def anew(a, *lines):
    SICK.unlink(missing_ok=True)
    apply(a)
    return apply(a, *lines)


def state(node):
    return [f"{each['state']} {each['reason']}".removesuffix(" none")
            for each in node.ynl.dump("service-get", {})]


def becomes(node, wanted):
    wait_for(wanted, lambda: state(node) == [wanted])


@contextlib.contextmanager
def undisturbed(node):
    since = node.next_event()
    yield
    check("news", [each for each in node.events(since) if each["type"] == "service"], [])


@contextlib.contextmanager
def checking(a, *before):
    with open(LOG, "wb") as log, subprocess.Popen(
            ("nsenter", f"--net=/run/netns/{a.space}", *before, CHECKER), stderr=log,
            env=dict(os.environ, HB_SERVICE="www")) as process:
        try:
            yield process
        finally:
            process.kill()


def logged():
    return LOG.read_text().replace("hb-check: the test of www ", "").splitlines()


def runs(pattern):
    return not subprocess.call(("pgrep", "-f", pattern), stdout=subprocess.DEVNULL)


@sets_up
def test_pair_is_up(a, b):
    FOLDER.mkdir(exist_ok=True)
    run("mount", "-t", "tmpfs", "-o", "mode=755", "none", str(FOLDER))
    run(HBCTL, "key", "generate", f"{FOLDER}/key")
    OTHER.write_text(NODES)
    check("apply", b.hbctl("apply", OTHER)[0], 0)
    apply(a)
    wait_for("up", lambda: b.peer("a")["state"] == "up")


def test_only_a_renewal_moves_the_deadline(a, b):
    def fails_after_a_minute():
        with undisturbed(b):
            time.sleep(50)
        becomes(b, "failed no-follower")

    apply(a)
    a.do("service-new", {"name": "s", "deadline-us": 60000000})
    becomes(b, "unknown no-follower")
    fails_after_a_minute()
    a.do("service-set", {"name": "s", "renew": True, "state": "up"})
    becomes(b, "up")
    time.sleep(30)
    a.do("service-set", {"name": "s", "renew": True})
    time.sleep(30)
    a.do("service-set", {"name": "s", "state": "maintenance"})
    a.do("service-set", {"name": "s", "state": "up"})
    time.sleep(20)
    check("the state", state(b), ["up"])
    becomes(b, "failed no-follower")
    check("a process", a.hbctl("service", "run", "s", "--", "true")[0], 1)
    a.do("service-set", {"name": "s", "renew": True, "state": "up"})
    a.do("service-del", {"name": "s"})
    a.do("service-new", {"name": "t", "state": "up"})
    becomes(b, "up")
    with undisturbed(b):
        time.sleep(70)
    a.do("service-del", {"name": "t"})
    # A namespace ends while a deadline runs.
    with contextlib.closing(Node("c")) as short:
        short.do("node-set", {"name": "c"})
        short.do("service-new", {"name": "s", "deadline-us": 10000000})
        short.ynl.sock.close()
    time.sleep(12)


def test_a_test_that_never_passed_fails_with_its_reason(a, b):
    script = f"sh -c 'test ! -e {SICK} || {{ seq 200; echo the end >&2; exit 7; }}'"
    assert NO_SYSTEMD in anew(a, f"Check={script}")
    SICK.touch()
    with checking(a):
        becomes(b, "failed error")
        code, out = b.hbctl("check")
        assert code == 2 and "service a:www failed (error)" in out, out
        time.sleep(2)
        SICK.unlink()
        becomes(b, "up")
    failure, success = logged()
    assert failure.startswith("exits with 7: ") and failure.endswith("199 200 the end"), failure
    check("the journal", success, "passes again")


def test_a_restart_keeps_the_state_but_a_death_does_not(a, b):
    anew(a, HEALTHY)
    with checking(a):
        becomes(b, "up")
    with undisturbed(b):
        CONF.write_text("a typo")
        time.sleep(4)
        with checking(a):
            time.sleep(8)
    becomes(b, "failed no-follower")
    with checking(a) as checker:
        becomes(b, "up")
        apply(a)
        check("the end with the service", checker.wait(), 0)


def test_a_loop_of_restarts_hides_no_failure(a, b):
    anew(a, HEALTHY, "CheckInterval=3s", "CheckTimeout=2s", "CheckFailures=2")
    with checking(a):
        becomes(b, "up")
    SICK.touch()
    for _ in range(8):
        with checking(a):
            time.sleep(2)
    check("the state", state(b), ["failed no-follower"])


def test_slow_failures_all_count(a, b):
    anew(a, f"Check=sh -c 'test ! -e {SICK} || {{ echo x >> {SICK}; exec sleep 9; }}'",
         "CheckTimeout=5s")
    with checking(a):
        becomes(b, "up")
        SICK.touch()
        with undisturbed(b):
            time.sleep(12)
        becomes(b, "failed silent")
        assert len(SICK.read_text().split()) >= 3
    check("the journal", logged(), ["times out after 5s"])


def test_many_tests_use_up_no_descriptors(a, b):
    anew(a, HEALTHY)
    with checking(a, "prlimit", "--nofile=16"):
        becomes(b, "up")
        with undisturbed(b):
            time.sleep(20)
    check("the journal", logged(), [])


def test_a_timeout_kills_the_children_too(a, b):
    anew(a, "Check=sh -c 'setsid -f sleep 111; timeout 1h sleep 112; true'", "CheckFailures=1",
         "CheckInterval=1min", "CheckTimeout=5s")
    with checking(a):
        wait_for("the children", lambda: runs("^sleep 111") and runs("^sleep 112"))
        becomes(b, "failed silent")
        wait_for("their end", lambda: not runs("sleep 11[12]"))


def test_the_test_runs_as_its_user_without_a_priority(a, b):
    anew(a, "Check=sh -c 'id -u; id -G; echo $HOME; ps -o cls= $$; exit 1'", "User=daemon",
         "CheckTimeout=10s", "CheckFailures=1")
    with checking(a, "chrt", "--fifo", "5"):
        becomes(b, "failed error")
    check("the journal", logged()[0].split(), "exits with 1: 1 1 /usr/sbin TS".split())
    anew(a, "Check=true", "User=no-such-user")
    with checking(a):
        becomes(b, "failed error")
    check("the journal", logged(), ["cannot start: no-such-user: this machine has no such user"])


def test_a_typo_replaces_no_check(a, b):
    anew(a, HEALTHY)
    with checking(a) as checker:
        becomes(b, "up")
        with undisturbed(b):
            for lines, text in ((HEALTHY, "User=nobdy"), "no user 'nobdy'"), \
                    (("Check=tets 1",), "no program 'tets'"):
                out = apply(a, *lines)
                assert text in out and "keeps its last Check" in out, out
                time.sleep(5)
        apply(a, "Check=true")
        check("the end of an outdated checker", checker.wait(), 1)


def test_a_check_that_will_not_run_ends_no_process(a, b):
    """holder.py has the switch under systemd."""
    anew(a, "Detect=1min")
    with serve(a) as old:
        becomes(b, "up")
        with undisturbed(b):
            assert NO_SYSTEMD in apply(a, HEALTHY)
            time.sleep(15)
        old.kill()


def test_the_switch_back_to_a_process(a, b):
    anew(a, HEALTHY)
    with checking(a):
        becomes(b, "up")
    assert f"{HEALTHY}\nCheckInterval=1s\n" in a.hbctl("config")[1]
    check("no difference", a.hbctl("apply", "--diff")[0], 0)
    write("Check=true")
    assert "~ service www check\n" in a.hbctl("apply", "--diff")[1]
    apply(a, "Detect=1min")
    becomes(b, "stopped")


def test_others_choose_no_command(a, b):
    def is_critical(path):
        code, out = a.hbctl("check")
        return code == 2 and f"others than root can write {path}," in out

    (drop_ins := FOLDER / "hb.conf.d").mkdir(exist_ok=True)
    (FOLDER / "far").mkdir(exist_ok=True)
    (target := FOLDER / "far/x").touch()
    (drop_ins / "x.conf").symlink_to("../far/x")
    anew(a, HEALTHY)
    for path, shown in (CONF, CONF), (FOLDER, FOLDER), (drop_ins, drop_ins), \
            (target, f"{drop_ins}/../far/x"), (target.parent, f"{drop_ins}/../far"):
        mode = path.stat().st_mode
        path.chmod(mode | 0o020)
        assert is_critical(shown), path
        path.chmod(mode)
    (drop_ins / "x.conf").unlink()
    os.chown(CONF, 1, 0)
    for lines in ("Check=false",), (HEALTHY, "User=daemon"):
        out = apply(a, *lines, "CheckFailures=4", "[Service more]", "Nodes=b")
        assert "runs no new command" in out and is_critical(CONF), out
        config = a.hbctl("config")[1]
        assert HEALTHY in config and "CheckFailures=4" in config and "User" not in config, config
    check("--syntax", a.hbctl("apply", "--syntax"), (0, ""))
    # A check that cannot begin leaves the process that has reported so far.
    assert "others" not in apply(a, "Detect=1min") + a.hbctl("check")[1]
    apply(a, HEALTHY)
    check("the service", a.json("service")[0].get("detect_us"), 60000000)
    with checking(a) as checker:
        check("the checker", checker.wait(), 6)
    os.chown(CONF, 0, 0)
    assert "does not do what" in a.hbctl("check")[1]
    anew(a, HEALTHY)
    with checking(a):
        becomes(b, "up")


def test_a_doubtful_program_gets_a_warning(a, _b):
    (program := FOLDER / "test").touch()
    assert "make it executable" in anew(a, f"Check={program}")
    program.chmod(0o777)
    assert f"others can write {program}" in anew(a, f"Check={program}")
    program.chmod(0o755)
    assert "others" not in apply(a, f"Check={program}")
    write("Check=no-such-program")
    assert "there is no program 'no-such-program'" in a.hbctl("apply", "--check")[1]


sys.exit(main(globals()))
