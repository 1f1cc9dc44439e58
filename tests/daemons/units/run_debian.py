#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The guide for a program on exactly one node, where it needs a whole Debian with systemd as PID 1.
# Each test also fails if two programs have ever worked at once. Time is virtual.

import os
import sys
import time

import debian_server
from debian_server import SYSTEM, WORK, Lab
from nodes import check, main, run, wait_for
from pages import blocks
from run_cluster import leads, says, until

APP = f"[Service]\nExecStart={WORK} 1d\nRestart=always\n"
SOCKET = "[Socket]\nListenStream=7000\nService=redis-server.service\n"


def test_only_the_lease_starts_the_unit(*_):
    def stays_off(*commands):
        for command in commands:
            one.attempt(command)
        time.sleep(1)
        says(one, "systemctl status redis-server", 3,
             "ConditionPathExists=/run/hb-units/has-lease/redis-server.service was not met")

    with Lab(first="web-2") as lab:
        one, two = lab.start()
        check("leader", lab.settle(), two)
        says(one, "hbctl check", 0)
        began = time.time()
        one.write(f"{SYSTEM}/app.socket", SOCKET)
        stays_off("systemctl start redis-server",
                  "systemctl stop hb; systemctl restart redis-server",
                  "systemctl start app.socket; echo > /dev/tcp/127.0.0.1/7000")
        one.upgrade()
        one.write("/etc/hb/hb.conf", "[Group\n")
        one.shut_down()
        one.boot()
        stays_off()
        # It has been among the Holders.
        lab.file = lab.file.replace("Holders=web-2 web-1", "Holders=web-2")
        lab.apply(one)
        stays_off("systemctl start redis-server")
        check("story", lab.story(began), [])
        for machine in lab.all:
            machine.power_off()
        wait_for("the removal of the module", lambda: not os.system("rmmod hb 2> /dev/null"))
        try:
            os.unlink(f"{one.root}/lib/modules/{os.uname().release}/hb.ko")
            one.boot()
            stays_off("systemctl start redis-server")
            says(one, "/usr/share/hb/lift-guards", 0, "redis-server.service is enabled")
            one.attempt("systemctl start redis-server")
            wait_for("Redis without hb", one.works)
        finally:
            run("insmod", os.environ["HB_KO"])


def test_no_data_is_lost_when_hb_takes_the_unit(*_):
    def keys():
        return one.run("redis-cli dbsize").strip()

    with Lab() as lab:
        one, two, witness = lab.all
        whole, lab.file = lab.file, lab.nodes
        one.copy_file()
        one.boot()
        one.run("redis-cli set unsaved 1")
        pid = one.main_pid()
        # A member that has never been among the Holders
        lab.file = whole.replace("Holders=web-1 web-2", "Holders=web-2")
        lab.apply(one)
        time.sleep(3)
        lab.file = whole
        one.copy_file()
        says(one, "hbctl apply", 1, "first run 'systemctl stop redis-server.service'")
        check("server", (one.main_pid(), one.run("ls /etc/systemd/hb-guards")), (pid, ""))
        one.run("systemctl restart hb")
        witness.start()
        two.start()
        check("leader", lab.settle(), one)
        assert one.main_pid() != pid
        check("keys", keys(), "1")
        says(one, "systemctl show -p ControlGroup redis-server", 0, "=/hb_cache.slice/")
        # The way out in an emergency
        two.power_off()
        witness.power_off()
        wait_for("the fence", lambda: not one.works())
        lab.file = lab.nodes
        one.copy_file()
        says(one, "hbctl apply", 0, "redis-server.service is enabled")
        one.run("systemctl start redis-server")
        time.sleep(3)
        check("keys", keys(), "1")


def test_su_stays_in_the_slice(*_):
    unit = ("[Service]\nType=forking\n"
            f"ExecStart=su -s /bin/sh nobody -c 'setsid -f {WORK} 1d'\n"
            f"ExecStartPost=runuser -l root -c 'setsid -f {WORK} 1d'\n")
    with Lab("app", text=unit) as lab:
        one, two = lab.servers
        os.unlink(f"{one.root}{SYSTEM}/multi-user.target.wants/app.service")
        lab.start()
        check("leader", lab.settle(), one)
        assert "/user.slice/" in one.run("su -s /bin/sh nobody -c 'cat /proc/self/cgroup'")
        one.cut()
        leads(lab, two)
        time.sleep(1)


def test_su_stays_in_the_slice_after_an_upgrade_of_pam(*_):
    """The upgrade also brings a module without which no session opens."""
    with Lab("cron") as lab:
        one, two = lab.start()
        check("leader", lab.settle(), one)
        pid = one.main_pid()
        one.upgrade_pam()
        one.run("""cd /usr/lib/*/security; cp pam_permit.so pam_new.so
            echo session required pam_new.so >> /etc/pam.d/common-session
            systemctl daemon-reexec""")
        time.sleep(2)
        one.write("/etc/cron.d/job", "* * * * * root su -s /bin/sh nobody -c "
                  f"'busctl status > /dev/null && cp /proc/self/cgroup /tmp/job; {WORK} 1d'\n")
        assert until(lambda: os.path.exists(one.live("/tmp/job")), 130), "no job runs"
        says(one, "cat /tmp/job", 0, "/hb_cache.slice/cron.service")
        check("cron", one.main_pid(), pid)
        one.cut()
        leads(lab, two)
        time.sleep(1)


def test_a_unit_that_is_down_gives_way(*_):
    """Each of these would last for ever."""
    def gives_way(command):
        leads(lab, one)
        began = time.time()
        one.run(command)
        time.sleep(began + 84 - time.time())
        assert not two.works()
        leads(lab, two, 10)
        print(f"# {command}: {time.time() - began:.1f} s")
        assert time.time() - began <= 90
        one.run("rm /run/hang-*; systemctl stop first; systemctl restart hb-units")
        says(one, "hbctl move cache web-1", 0)

    hang = "sh -c '[ ! -e /run/hang-{} ] || sleep 1d'\n"
    unit = (f"[Unit]\nWants=first.service\nAfter=first.service\n{APP}TimeoutSec=infinity\n"
            f"ExecStopPost={hang.format('stop')}")
    with Lab("app", text=unit) as lab:
        one, two = lab.servers
        one.write(f"{SYSTEM}/first.service",
                  f"[Service]\nType=oneshot\nExecStart={hang.format('first')}")
        lab.start()
        lab.settle()
        gives_way("touch /run/hang-first; systemctl kill -s KILL app")
        gives_way("touch /run/hang-stop; systemctl kill -s KILL app; sleep 10; "
                  "systemctl restart hb-units")


def test_a_hung_server_moves_each_time(*_):
    with Lab(more=blocks("leader", "Move a server that hangs")[0]) as lab:
        one, two = lab.start()
        for _ in range(2):
            check("leader", lab.settle(), one)
            says(two, "hbctl service | tr -s ' '", 0, "redis web-1 up", "redis web-2 stopped")
            one.run("systemctl kill -s STOP redis-server")
            leads(lab, two, 15)
            # web-2 fails too, so both come last. That must not keep a hung server.
            two.habit("exit", 1)
            two.run("systemctl kill -s KILL redis-server")
            leads(lab, one, 30)
            two.habit("exit", None)
            time.sleep(11)


def test_a_fence_leaves_systemd_as_it_was(*_):
    """Since version 254, systemd does not ask the guard before an automatic restart. Since 256, it
    starts a process right in its cgroup, until that fails for a lack of rights."""
    def way_to_start(name):
        return one.run(f"systemctl log-level debug; systemd-run -q --wait -u {name} true; "
                       "systemctl log-level info; journalctl --sync; "
                       f"journalctl -q -o cat -u {name} | grep -c 'via CLONE_INTO_CGROUP' || :")

    with Lab("app", text=f"[Unit]\nStartLimitIntervalSec=0\n{APP}RestartSec=1\n") as lab:
        one, two = lab.start()
        check("leader", lab.settle(), one)
        before = way_to_start("before")
        one.run("systemctl kill -s STOP hb-units")
        one.cut()
        leads(lab, two)
        time.sleep(3)
        check("the way to start", way_to_start("after"), before)
        one.run("hbctl lease cache release")
        time.sleep(3)
        one.run("systemctl start app")
        time.sleep(1)


def test_a_timer_runs_its_job_only_on_the_holder(*_):
    def runs():
        return int(one.run("cat /run/reports 2> /dev/null | wc -l"))

    units = {block.split()[1]: block.replace("hb_jobs", "hb_cache")
             for block in blocks("leader", "Run the job of a timer")}
    with Lab("jobs", text=units.pop(f"{SYSTEM}/jobs.service")) as lab:
        one, two = lab.servers
        os.unlink(f"{one.root}{SYSTEM}/multi-user.target.wants/jobs.service")
        for path, text in units.items():
            one.write(path, text)
        one.write("/usr/local/bin/report", f"#!/bin/sh\necho >> /run/reports\nexec {WORK} 30\n")
        os.chmod(f"{one.root}/usr/local/bin/report", 0o755)
        lab.start()
        assert until(one.works, 130), "no job runs"
        time.sleep(45)
        assert until(one.works, 90), "no second job runs"
        check("runs", runs(), 2)
        one.cut()
        leads(lab, two)
        time.sleep(5)
        one.attempt("systemctl start report")
        says(one, "systemctl is-active report.timer", 3)
        check("runs", runs(), 2)


sys.exit(main(globals(), debian_server.install))
