#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# What hb-etcd(8) promises for a lost key, a hang and mixed versions, with real
# units. In each test, two programs never work at once, unless the page says that they can.

import contextlib
import functools
import os
import signal
import socket
import subprocess
import sys
import time

from cgroups import read
from election_cluster import KEY, Cluster, block, cut_link, encode, install, need, now
from machines import cut_off
from nodes import check, run_tests

# For longer than `hbctl check` waits before it misses a leader
VACANT = 25
TESTS = []


def test(function):
    TESTS.append(function)
    return function


def says(c, machine, level, words):
    code, said = c.check(machine)
    return code == level and words in said


def await_critical(c, machine, words):
    def is_critical():
        time.sleep(2)
        return says(c, machine, 2, words)
    need(f"'{words}'", is_critical, VACANT + 10)


def await_move(c, seconds=30):
    standby = c.standby
    need("the move", lambda: c.has_leader() and c.leader is standby, seconds)


def works_on(c, seconds):
    began, before = now(), c.work.latest()
    time.sleep(seconds)
    check("the program", (c.work.latest() or ())[1:], before[1:])
    check("the time without a leader", c.work.idle(began), 0)


def restarts(server):
    return server.run("systemctl show --value --property NRestarts app")


@contextlib.contextmanager
def started_with(c, lines):
    """The leader stays on its machine, and its unit has these further lines."""
    server, other = c.leader, c.standby
    other.run("systemctl stop app")
    c.drop_in(server, lines)
    before = c.work.latest()
    server.run("systemctl restart app")
    need("the new program", lambda: (c.work.latest() or before).pid != before.pid)
    other.run("systemctl start app")
    c.settle()
    yield server
    c.drop_in(server, "")
    server.run("systemctl restart app")


@test
def a_deleted_key_ends_even_a_stubborn_program(c):
    """The script has no privileges, and gets a signal that is meant for the program."""
    for machine in c.machines:
        machine.run("sed -i '/^Detect/a User=nobody' /etc/hb/hb.conf; hbctl apply")
    with started_with(c, "User=nobody\nEnvironment=LINGER=1000") as server:
        server.run("systemctl kill --signal HUP app")
        works_on(c, 1)
        assert "up" in c.standby.run(f"hbctl service | grep {server.name}").split()
        c.delete_key()
        await_move(c, 12)
    for machine in c.machines:
        machine.run("sed -i '/^User=/d' /etc/hb/hb.conf; hbctl apply")


@test
def the_leader_outlasts_a_restore(c):
    """The backup names a node whose unit is stopped by now."""
    c.back_up()
    old = c.leader
    old.run("systemctl stop app")
    await_move(c)
    lease = c.work.latest().lease
    c.restore()
    works_on(c, 3)
    c.leader.run("systemctl restart hb-etcd@app")
    works_on(c, 3)
    for server in c.servers:
        assert says(c, server, 2, f"raise the revision of etcd above {lease}"), c.check(server)
    old.run(block("set -a").replace("4711", str(lease)))
    need("a higher lease", lambda: c.has_leader() and c.work.latest().lease > lease)
    old.run("systemctl start app")


@test
def a_cure_does_not_disturb_a_leader_that_has_the_key(c):
    c.back_up()
    c.leader.run("systemctl restart hb-etcd@app")
    c.settle()
    began, before = now(), c.work.latest()
    c.restore()
    works_on(c, 3)
    assert "holds lease" in c.standby.run("hbctl group")
    assert c.cure()
    c.settle()
    check("the program", (c.work.latest().pid, c.work.idle(began)), (before.pid, 0))


@test
def an_old_takeover_spares_a_restored_key(c):
    """The backup has the key of a lease that was taken over, and its node leads again."""
    first, second = c.leader, c.standby
    c.back_up()
    with cut_off(first):
        await_move(c)
    c.settle()
    second.run("systemctl stop app")
    await_move(c)
    second.run("systemctl start app")
    c.settle()
    c.restore()
    with cut_link(first, second):
        time.sleep(2)
        second.run("systemctl restart hb-etcd@app")
        works_on(c, 2)
    works_on(c, 2)
    check("the key", c.key(), first.name)
    assert c.cure()


@test
def a_node_that_cannot_hear_the_leader_waits(c):
    """It has even forgotten the lease, and the restored key has its name."""
    c.back_up()
    for _ in range(10):
        c.write_any_key()
    c.leader.run("systemctl stop app")
    await_move(c)
    with cut_link(*c.servers):
        c.standby.run("systemctl stop hb-etcd@app")
        c.restore()
        c.standby.run("systemctl start app")
        works_on(c, 6)
    c.cure()
    time.sleep(3)


@test
def a_lost_key_does_not_shorten_the_fence_time(c):
    """The leader is cut off, so it cannot learn of the loss."""
    with cut_off(c.leader):
        c.delete_key()
        await_move(c)
        events = c.leader.run("hbctl events")
        assert events.rindex("TAKEOVER") < events.rindex("LEASE"), events


@test
def an_outage_of_etcd_ends_nothing(c):
    """The watchdog spares the standby too. The leader then stops, and cannot free its key."""
    c.witness.run("systemctl stop etcd")
    before = restarts(c.standby)
    works_on(c, 10)
    c.leader.run("systemctl stop app")
    check("the restarts of the standby", restarts(c.standby), before)
    c.start_etcd()
    await_move(c)
    c.standby.run("systemctl start app")


@test
def a_frozen_unit_is_seen_and_replaced(c):
    for how in "signal", "freezer":
        server = c.leader
        c.freeze(server, how, True)
        time.sleep(5.5)
        assert says(c, c.witness, 2, f"service {server.name}:app frozen"), c.check(c.witness)
        await_move(c, 8)
        c.freeze(server, how, False)
        c.settle()


@test
def a_program_that_reports_is_replaced_when_it_hangs(c):
    with started_with(c, block("Environment=")):
        works_on(c, 10)
        os.kill(c.work.latest().pid, signal.SIGSTOP)
        await_move(c, 12)


@test
def a_frozen_machine_is_seen_and_keeps_its_key(c):
    pids = c.leader.processes()
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGSTOP)
    time.sleep(15)
    assert says(c, c.standby, 2, f"service {c.leader.name}:app frozen"), c.check(c.standby)
    check("the key, and the work", (c.key(), c.work.latest()), (c.leader.name, None))
    # As RuntimeWatchdogSec= does
    c.leader.power_off()
    await_move(c)
    c.boot(c.standby)


@contextlib.contextmanager
def process_in_state_d(cgroup):
    """A splice holds the lock of its pipe while it waits, and a writer needs that lock."""
    (_, pipe), (silent, _peer) = ends = os.pipe(), socket.socketpair()
    holder = subprocess.Popen((sys.executable, "-Sc", "import os; os.splice(0, 1, 1)"),
                              stdin=silent, stdout=pipe)
    time.sleep(0.5)
    stuck = subprocess.Popen(("sh", "-c", f"echo 0 > {cgroup}/cgroup.procs; echo"), stdout=pipe,
                             start_new_session=True)
    try:
        need("state D", lambda: ") D " in read(f"/proc/{stuck.pid}/stat"))
        yield
    finally:
        holder.kill()
        holder.wait()
        stuck.wait()
        for fd in ends[0]:
            os.close(fd)


@test
def a_process_in_state_d_keeps_the_lease(c):
    """systemd gives up on it, and starts the unit again."""
    with started_with(c, "TimeoutStopSec=2") as server:
        before = restarts(server)
        with process_in_state_d(c.cgroup(server)):
            os.kill(c.work.latest().pid, signal.SIGKILL)
            time.sleep(0.5)
            began = now()
            await_critical(c, server, f"the key stays with {server.name}")
            c.delete_key()
            await_critical(c, c.standby, f"the lease may still be with {server.name}")
            assert restarts(server) != before
            check("the work", c.work.since(began), [])
        need("a leader", c.has_leader)


@test
def a_key_that_stays_is_reported(c):
    """The leader dies without a lease, as it does while the group is changing."""
    c.leader.run("systemctl stop hb-etcd@app")
    time.sleep(1)
    c.leader.power_off()
    await_critical(c, c.standby, f"no leader with a lease: the key stays with {c.leader.name}")
    c.delete_key()
    await_move(c)
    c.boot(c.standby)


@test
def a_blackout_looks_like_a_leader_that_works(c):
    """The two histories of "After a blackout" in hb-leases.rst. Only the second one has no leader,
    and the cure of the page is for it."""
    def boot_the_others():
        for machine in c.witness, c.standby:
            c.boot(machine)
        c.start_etcd()

    def knowledge():
        await_critical(c, c.standby, f"the key stays with {c.leader.name}")
        return c.etcd("kv/range", key=encode(KEY))["kvs"], c.standby.run("hbctl group")

    c.back_up()
    c.leader.run("systemctl stop hb-etcd@app")
    began = now()
    with cut_off(c.leader):
        for machine in c.witness, c.standby:
            machine.power_off()
        c.witness.power_on()
        c.restore()
        boot_the_others()
        while_it_works = knowledge()
        check("the time without a leader", c.work.idle(began), 0)
        for machine in c.witness, c.standby:
            machine.power_off()
    c.leader.power_off()
    boot_the_others()
    check("what the standby knows", knowledge(), while_it_works)
    c.standby.run(block("(set -a"))
    await_move(c, 5)
    c.boot(c.standby)


@test
def members_that_differ_are_critical_only_without_a_program(c):
    """The third member keeps the old file."""
    def apply(edit):
        for server in c.servers:
            server.run(f"sed -i '{edit}' /etc/hb/hb.conf; hbctl apply")

    apply("/^Fence=/a LeaseTime=2s")
    works_on(c, 20)
    for server in c.servers:
        for words in "no program of group app could start", "has no leader with a lease":
            assert says(c, server, 1, words), c.check(server)
    c.leader.run("systemctl restart app")
    for server in c.servers:
        await_critical(c, server, "has no leader with a lease: the group is changing")
    apply("/^LeaseTime=/d")


@test
def a_slow_etcd_elects_a_leader(c):
    """Each reply that begins with "HTTP" takes 3 s. These go to hb-etcd, and none to etcdctl."""
    c.witness.run("""tc qdisc add dev eth0 root handle 1: prio bands 4
        tc qdisc add dev eth0 parent 1:4 netem delay 3s
        tc filter add dev eth0 parent 1: protocol ip u32 match u32 0x48545450 0xffffffff at 52 \
            flowid 1:4""")
    began = now()
    c.etcd("kv/range", key=encode(KEY))
    assert now() - began > 2.9, "etcd is not slow"
    c.leader.run("systemctl stop app")
    await_move(c)
    c.witness.run("tc qdisc del dev eth0 root")
    c.standby.run("systemctl start app")


@test
def a_crash_loop_is_reported(c):
    """The first node that works again leads."""
    install("/usr/local/bin/crash", "#!/bin/sh\nsleep 1\nexit 1\n")
    for server in c.servers:
        c.drop_in(server, "ExecStart=\nExecStart=/usr/local/bin/elect app /usr/local/bin/crash")
        server.run("systemctl restart app")
    await_critical(c, c.standby, "has no leader with a lease")
    c.drop_in(c.standby, "")
    await_move(c)
    c.drop_in(c.standby, "")
    c.standby.run("systemctl restart app")


@test
def a_standby_of_the_release_waits(c):
    """It has the release's daemon, its script, or both."""
    daemon, script = c.use_released_daemon, c.use_released_script
    for parts in [daemon], [script], [daemon, script]:
        server = c.standby
        for use in parts:
            use(server)
        server.run("systemctl restart hb-etcd@app app")
        c.settle()
        c.delete_key()
        await_move(c)
        c.use_present_version(server)
        time.sleep(3)
        c.settle()


@functools.cache
def cluster(stack):
    c = Cluster()
    stack.callback(c.close)
    with c.logs_on_failure():
        c.set_up()
        c.start()
    return c


def run(stack, function, *_):
    c = cluster(stack)
    with c.logs_on_failure():
        began = now()
        function(c)
        c.settle()
        check("the overlap", c.work.overlap(began), 0)


def main():
    with contextlib.ExitStack() as stack:
        return run_tests([(function.__name__, functools.partial(run, stack, function))
                          for function in TESTS])


if __name__ == "__main__":
    sys.exit(main())
