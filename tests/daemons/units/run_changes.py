#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# What an operator does to a group with Run and a Check while it works, and the units that hb does
# not start. Each test also fails if two programs have ever worked at once. Time is virtual.

import sys
import time

import run_cluster
from nodes import check, main, wait_for
from run_cluster import Cluster, leads, says

SYSTEM = "/etc/systemd/system"
CHECK = "Service=probe\n[Service probe]\nNodes=web-1 web-2\nCheck=sh /etc/hb/probe\n"
# It fails as often as the file "failures" has lines, and then passes once.
PROBE = """echo >> /run/probes
[ -s /etc/hb/failures ] || exit 0
sed -i 1d /etc/hb/failures
exit 1
"""
DISK = "[Unit]\nDefaultDependencies=no\n[Mount]\nWhat=/dev/sdz\nWhere=/mnt\nType={}\n"
EXTENDS = ("NotifyAccess=all\nTimeoutStopSec=4\nExecStop=/bin/sh -c "
           "'for i in 1 2 3; do systemd-notify EXTEND_TIMEOUT_USEC=11000000; sleep 10; done'\n")


def checked(**more):
    cluster = Cluster(group=CHECK, **more)
    for server in cluster.servers:
        server.habit("probe", PROBE)
    return cluster


def fail(server, times):
    server.habit("failures", "\n" * times)


def passes_again(server):
    wait_for("the failures", lambda: not server.read("/etc/hb/failures"))
    time.sleep(2.5)


def test_hb_starts_no_work_that_it_cannot_stop(*_):
    def refuses(unit, *words):
        two.set_unit(unit)
        says(two, "hbctl check", 1, "cannot start app.service", *words)

    def accepts(unit):
        two.set_unit(unit)
        says(two, "hbctl check", 0)

    docker = "ExecStart=\nExecStart=/usr/bin/docker run --rm {} image\n"
    with Cluster() as cluster:
        one, two = cluster.start()
        check("leader", cluster.settle(), one)
        refuses(docker.format(""), "add --cgroup-parent=app.slice")
        accepts(docker.format("--cgroup-parent=app.slice"))
        refuses("Type=oneshot\n", "in a loop")
        refuses("ExecStartPre=/bin/mount /dev/sdz /mnt\n", "mounts a block device")
        two.write("/etc/fstab", "UUID=1 /srv ext4 noauto\nUUID=2 /home ext4 defaults\n")
        accepts("ExecStartPre=/bin/mount --bind /home /mnt\n")
        refuses("ExecStartPre=/bin/mount /srv\n", "mounts a block device")
        two.write(f"{SYSTEM}/mnt.mount", DISK.format("ext4"))
        two.write(f"{SYSTEM}/first.service", "[Unit]\nRequiresMountsFor=/mnt/data\n"
                  "[Service]\nExecStart=true\n")
        refuses("[Unit]\nWants=first.service\n", "would mount /dev/sdz with mnt.mount")
        # An enabled unit leaves its disk mounted. A disk that the boot mounts is a local one.
        two.run("mount -t tmpfs /dev/sdz /mnt")
        time.sleep(2)
        refuses("[Unit]\nRequiresMountsFor=/mnt\n", "would mount /dev/sdz")
        two.write(f"{SYSTEM}/disks.target", "[Unit]\nWants=mnt.mount\n")
        two.write(f"{SYSTEM}/early.target", "[Unit]\nWants=disks.target\n")
        # These stand for local-fs.target and sysinit.target.
        refuses("[Unit]\nRequires=disks.target early.target mnt.mount\n", "would mount /dev/sdz")
        two.run("systemctl add-wants default.target early.target")
        says(two, "hbctl check", 0)
        two.run("umount /mnt")
        began = time.time()
        one.attempt("hbctl move app")
        says(two, "hbctl check", 1, "would mount /dev/sdz")
        leads(cluster, one)
        assert "web-2 start" not in cluster.story(began)
        two.write(f"{SYSTEM}/mnt.mount", DISK.format("gfs2"))
        accepts("[Unit]\nRequiresMountsFor=/mnt\n")
        # A unit that runs goes on, as after an upgrade of hb.
        began = time.time()
        one.set_unit("ExecStartPre=/bin/mount /dev/sdz /mnt\n")
        says(one, "hbctl check", 1, "mounts a block device")
        time.sleep(2)
        check("story", cluster.story(began), [])


def test_a_guard_outlasts_other_files(*_):
    """These are a user's drop-in, a part of the cluster file, and a file that no boot reads."""
    def stays_off():
        two.run("systemctl daemon-reload; systemctl start app")
        check("state", two.attempt("systemctl is-active app").stdout, "inactive\n")

    with Cluster() as cluster:
        one, two = cluster.start()
        check("leader", cluster.settle(), one)
        nodes, _, group = two.text().partition("[Group")
        two.run(f"systemctl stop hb; mkdir {SYSTEM}/app.service.d /etc/hb/hb.conf.d")
        two.write(f"{SYSTEM}/app.service.d/zzz.conf", "[Unit]\nConditionPathExists=\n")
        stays_off()
        two.write("/etc/hb/hb.conf", nodes)
        two.write("/etc/hb/hb.conf.d/app.conf", f"[Group{group}Holdres=web-1\n")
        two.start()
        assert "uses none of the drop-ins" in two.log()
        stays_off()
        two.write("/etc/hb/other.conf", nodes)
        two.run("hbctl apply /etc/hb/other.conf")
        stays_off()


def test_a_start_that_waits_is_left_to_the_guard(*_):
    """The upgrade of a package fails if somebody cancels its start."""
    with Cluster() as cluster:
        one, two = cluster.start()
        check("leader", cluster.settle(), one)
        two.write(f"{SYSTEM}/slow.service",
                  "[Service]\nSlice=system.slice\nType=oneshot\nExecStart=/bin/sleep 3\n")
        two.set_unit("[Unit]\nWants=slow.service\nAfter=slow.service\n")
        two.run("systemctl start app.service")
        # The end of a stray process in the slice cancels nothing either.
        two.run("systemd-run --on-active 1 --timer-property AccuracySec=1ms "
                "--slice app.slice sleep 1000; systemctl start app.service")
        assert "killing app.service" in two.log() and not two.works()
        check("leader", cluster.settle(), one)
        two.run("systemctl start --no-block app.service")
        one.run("hbctl move app")
        leads(cluster, two)


def test_a_requested_stop_gets_its_time(*_):
    """The first stop asks for more time, and the second outlasts the patience for a failure."""
    with Cluster(unit=EXTENDS) as cluster:
        one, two = cluster.servers
        two.set_unit("TimeoutStopSec=200\n")
        two.habit("linger", 100)
        cluster.start()
        check("leader", cluster.settle(), one)
        began = time.time()
        two.attempt("hbctl move app")
        leads(cluster, two, 40)
        check("story", cluster.story(began), ["web-1 stop", "web-2 start"])
        began = time.time()
        two.run("systemctl --no-block restart app")
        time.sleep(92)
        says(two, "hbctl check", 2, "app.service has not worked", "is stopping")
        cluster.start_after(began)
        check("story", cluster.story(began), ["web-2 stop", "web-2 start"])


def test_a_unit_that_has_lost_its_guard_is_critical(*_):
    """The first drop-in takes the place of the guard, and the second comes even later."""
    with Cluster() as cluster:
        one, two = cluster.start()
        check("leader", cluster.settle(), one)
        for server, name in (one, "~hb.conf"), (two, "~~.conf"):
            server.run(f"mkdir {SYSTEM}/app.service.d")
            server.write(f"{SYSTEM}/app.service.d/{name}", "[Unit]\nConditionHost=\n")
            server.run("systemctl daemon-reload")
            says(server, "hbctl check", 2, "a drop-in undoes the guard of app.service")
            server.run(f"rm -r {SYSTEM}/app.service.d; systemctl daemon-reload")
            says(server, "hbctl check", 0)
        two.run("rm -r /run/systemd/generator/app.service.d")
        says(two, "hbctl check", 2, "systemd has not loaded the guard of app.service")
        two.run("hbctl apply; hbctl check")
        check("story", cluster.story(0), ["web-1 start"])


def test_a_oneshot_that_remains_needs_a_process(*_):
    """The program of web-2 stays in the background, and the job of web-1 ends."""
    oneshot = "Type=oneshot\nRemainAfterExit=yes\nRestart=no\nExecStart=\nExecStart={}\n".format
    with Cluster() as cluster:
        one, two = cluster.servers
        one.set_unit(oneshot("/bin/sh -c 'echo >> /run/jobs'"))
        two.set_unit(oneshot("/usr/bin/setsid -f /usr/local/bin/my-program"))
        cluster.start()
        leads(cluster, two)
        began = time.time()
        two.run("systemctl kill -s KILL app")
        check("start", cluster.start_after(began).name, "web-2")
        says(one, "hbctl check", 2, "cannot start app.service", "in a loop")
        check("jobs", one.run("cat /run/jobs"), "\n")


def test_a_command_that_ends_before_the_stop_says_so(*_):
    with Cluster(unit=EXTENDS) as cluster:
        one, two = cluster.servers
        cluster.start()
        check("leader", cluster.settle(), one)
        began = time.time()
        done = one.attempt("hbctl move app")
        assert done.returncode and "the unit has not moved yet" in done.stdout, done
        leads(cluster, two, 40)
        check("story", cluster.story(began), ["web-1 stop", "web-2 start"])
        before = two.run("hbctl config")
        cluster.file = cluster.file.replace("Run=", "FenceTime=200ms\nRun=")
        two.copy_file()
        began = time.time()
        done = two.attempt("hbctl apply")
        assert done.returncode and "a recall has not ended it" in done.stdout, done
        cluster.start_after(began)
        check("the first end", cluster.story(began)[0], "web-2 stop")
        check("settings", two.run("hbctl config"), before)


def test_a_check_counts_only_after_its_first_success(*_):
    with checked(unit="ExecStartPre=/bin/sleep 3\n") as cluster:
        one, two = cluster.servers
        fail(one, 1000)
        cluster.start()
        says(one, "hbctl group", 0, "it is starting")
        check("leader", cluster.settle(), one)
        one.run("systemctl restart hb-units hb-check@probe")
        time.sleep(80)
        check("check", one.check()[0], 0)
        says(one, "hbctl check", 2, "app.service has not worked", "is starting")
        fail(one, 0)
        for server in one, two:
            says(server, "hbctl check", 0)
        # The success of the last run says nothing about the next one.
        fail(one, 1000)
        one.run("systemctl restart app")
        time.sleep(10)
        check("story", cluster.story(0), ["web-1 start", "web-1 stop", "web-1 start"])
        fail(one, 0)
        says(one, "hbctl service", 0, " up ")
        two.run("test ! -e /run/probes")
        # Both daemons forget all, but the success still counts.
        one.run("systemctl stop hb-units")
        fail(one, 1000)
        one.run("systemctl restart hb-check@probe; systemctl start hb-units")
        leads(cluster, two)
        says(two, "hbctl service", 0, "stopped")


def test_a_failed_check_needs_a_standby_and_limits_the_stop(*_):
    with checked(unit="TimeoutStopSec=infinity\n") as cluster:
        one, two = cluster.servers
        one.habit("linger", 1000)
        cluster.start()
        check("leader", cluster.settle(), one)
        says(one, "hbctl service", 0, " up ")
        began = time.time()
        for _ in range(3):
            fail(one, 2)
            passes_again(one)
        says(one, "hbctl check", 0)
        two.run("hbctl node maintenance for 1h")
        fail(one, 1000)
        says(one, "hbctl check", 2, "probe failed")
        time.sleep(5)
        check("story", cluster.story(began), [])
        began = time.time()
        two.run("hbctl node maintenance end")
        time.sleep(85)
        start = cluster.start_after(began)
        assert start.name == "web-2" and 89 < start.time - began < 93, (began, start)


def test_harmless_changes_leave_the_program_alone(*_):
    with checked(unit="ExecReload=/bin/sleep 3\n") as cluster:
        one, two = cluster.start()
        check("leader", cluster.settle(), one)
        began = time.time()
        for command in ("daemon-reload", "daemon-reexec", "reload hb", "reload app", "start app",
                        "reset-failed", "restart hb-units", "kill -s KILL hb-units",
                        "restart hb-check@probe", "restart dbus", "set-property app TasksMax=99",
                        "stop hb-units; sleep 7; systemctl start hb-units",
                        "stop hb-units; sleep 7; systemctl start hb-units"):
            one.run(f"systemctl {command}")
            time.sleep(2)
        for old, new in (("Run=", "Address=10.0.0.100/24\nRun="), ("Run=", "Preempt=9s\nRun="),
                         ("Service=probe\n", ""), ("Run=", "Service=probe\nRun="),
                         ("Check=sh", "CheckInterval=500ms\nCheck=sh"),
                         ("Check=sh", "CheckTimeout=2s\nCheck=sh"),
                         ("Check=sh", "CheckFailures=6\nCheck=sh"),
                         ("Check=sh", "User=root\nCheck=sh"), ("Check=sh", "Check=bash")):
            cluster.file = cluster.file.replace(old, new)
            cluster.apply(one, two)
            time.sleep(1.5)
        cluster.apply()
        for server in one, two:
            says(server, "hbctl check", 0)
        fail(one, 5)
        passes_again(one)
        check("story", cluster.story(began), [])
        fail(one, 6)
        leads(cluster, two)


def test_each_other_change_ends_with_one_program(*_):
    def recovers():
        time.sleep(1)
        assert run_cluster.until(cluster.leader, 30), "no leader"
        for server in cluster.servers:
            server.run("systemctl restart hb-units")
        return cluster.settle()

    with Cluster(unit="Restart=always\n") as cluster:
        one, two = cluster.start()
        for server in one, two:
            server.run(f"sed /Slice/d {SYSTEM}/app.service > {SYSTEM}/other.service")
        cluster.settle()
        for old, new in (("Run=", "FenceTime=200ms\nRun="), ("app.slice", "hb_app.slice"),
                         ("Run=app", "Run=other"), ("Holders=web-1 web-2", "Holders=web-2 web-1")):
            cluster.file = cluster.file.replace(old, new)
            cluster.slice = new if "slice" in new else cluster.slice
            cluster.apply()
            leader = recovers()
            says(leader, "hbctl check", 0)
        for command in "stop other", "try-restart other", "kill other", "stop hb_app.slice":
            began = time.time()
            leader.attempt(f"systemctl {command}")
            cluster.start_after(began)
            leader = recovers()
        check("guards", one.run("cd /etc/systemd/hb-guards; grep . *"), "hb_app.slice\n")
        leader.cut()
        leads(cluster, one if leader is two else two)


sys.exit(main(globals(), run_cluster.install))
