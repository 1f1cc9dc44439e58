#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Random faults in the election of hb-etcd(8). The control is `etcdctl lock` with a
# TTL of 10 s. It runs on the same machines at the same time, and each step begins with both leaders
# on one machine, so both meet the same fault. The rules:
#
# 1. Two programs never work at once, and each new one has a higher $HB_LEASE.
# 2. While a majority and etcd work, a step leaves hb without a leader for at most 5 s longer than
#    the control. After a restore, `hbctl check` must name the cure, and a failure of the leader
#    is excused until then. So is a leader that no living member has heard, whose key must stay
#    while `hbctl check` is critical.
# 3. After each step, the checks become OK again.
#
# FIRST and LAST are the numbers of the histories, each of STEPS steps. PLAN replaces the random
# steps, as in "power,restored+crash". OLD=old takes the script and hb-etcd of the release.

import contextlib
import functools
import os
import random
import signal
import sys
import time

import election_cluster
from election_cluster import Cluster, Work, cut_link, need, now, until
from machines import cut_off, must, shell
from nodes import run_tests

MARGIN, STEPS = 5, int(os.environ.get("STEPS", 5))
FAULTS, STATES = {}, {}
# etcdctl ends when its session does, and gives the lock back when the program has ended.
LOCK = """#!/bin/bash
trap 'kill $program; wait $program; kill $lock; wait; exit' TERM
coproc { exec etcdctl lock --ttl 10 /app/lock; }
lock=$COPROC_PID
read -r _ <&"${COPROC[0]}" || exit
my-program & program=$!
wait -n $lock $program
kill $$
"""
LOCK_UNIT = """[Unit]
After=hb.service
StartLimitIntervalSec=0
[Service]
EnvironmentFile=/etc/hb/etcd-app.env
Environment=WORK=/opt/control
ExecStart=/usr/local/bin/lock
KillMode=mixed
Restart=always
RestartSec=2
"""


def fault(function):
    FAULTS[function.__name__] = function


def state(function):
    STATES[function.__name__] = contextlib.contextmanager(function)


def anyone(c, rng):
    server = rng.choice((c.leader, c.leader, c.standby))
    c.hit_leader = server is c.leader
    return server


@fault
def cut(c, rng):
    with cut_off(anyone(c, rng)):
        time.sleep(rng.choice((0.5, 1.5, 4, 14)))


@fault
def cut_witness(c, rng):
    with c.without_etcd(), cut_off(c.witness):
        time.sleep(rng.choice((1.5, 6)))


@fault
def cut_between_servers(c, rng):
    with cut_link(*c.servers):
        time.sleep(rng.choice((1.5, 6)))


@fault
def freeze(c, rng):
    server, how = anyone(c, rng), rng.choice(("signal", "freezer"))
    for frozen, seconds in (True, rng.choice((3, 18, 18))), (False, 0):
        for unit in "app", "lock":
            c.freeze(server, how, frozen, unit)
        time.sleep(seconds)


@fault
def power(c, rng):
    server = anyone(c, rng)
    server.power_off()
    time.sleep(rng.choice((0.5, 14)))
    c.boot(server)


@fault
def reboot(c, rng):
    server = anyone(c, rng)
    server.run("systemctl stop app lock hb")
    server.power_off()
    time.sleep(4)
    c.boot(server)


@fault
def reboot_witness(c, _):
    with c.without_etcd():
        c.witness.run("systemctl stop etcd hb")
        c.witness.power_off()
        time.sleep(2)
        c.boot(c.witness)
        c.start_etcd()


def boot_without_the_leader(c):
    for machine in c.witness, c.standby:
        if not machine.kernel:
            c.boot(machine)
    c.start_etcd()
    time.sleep(20)
    level, said = c.check(c.standby)
    assert level == 2 and f"the key stays with {c.leader.name}" in said, said


def end_the_outage(c, rng):
    """The leader is off. The operator deletes its key, or only waits for it."""
    old = c.leader
    if rng.random() < 0.5:
        c.delete_key()
        need("a leader", c.has_leader, 5)
    c.boot(old)


@fault
def blackout(c, rng):
    with c.without_etcd():
        for machine in c.witness, c.standby, c.leader:
            machine.power_off()
        boot_without_the_leader(c)
        end_the_outage(c, rng)


@fault
def death_in_a_reboot(c, rng):
    c.standby.run("systemctl stop app lock hb")
    c.standby.power_off()
    with c.without_etcd():
        c.leader.power_off()
        boot_without_the_leader(c)
        end_the_outage(c, rng)


@fault
def cut_in_a_blackout(c, rng):
    """Only the others lose power. A leader that has given its lease back works on."""
    if rng.random() < 0.5:
        c.leader.run("systemctl stop hb-etcd@app")
    with c.without_etcd(), cut_off(c.leader):
        for machine in c.witness, c.standby:
            machine.power_off()
        boot_without_the_leader(c)
    c.leader.run("systemctl start hb-etcd@app")


@fault
def crash(c, _):
    c.hit_leader = True
    for work in c.work, c.control:
        if piece := work.latest():
            os.kill(piece.pid, signal.SIGKILL)


@fault
def restart_unit(c, rng):
    anyone(c, rng).run("systemctl restart --no-block app lock")


@fault
def restart_hb_etcd(c, rng):
    anyone(c, rng).attempt(rng.choice(("systemctl restart hb-etcd@app",
                                       "systemctl kill --signal KILL hb-etcd@app")))
    # That must not end the program.
    c.hit_leader = False


@fault
def reload_module(c, _):
    """The machines share a kernel, so all of them lose the module at once."""
    for machine in c.leader, c.standby, c.witness:
        machine.run("systemctl stop hb")
    need("the removal", lambda: not shell("rmmod hb").returncode, 10)
    must(shell(f"insmod {os.environ['HB_KO']}"))
    for machine in c.machines:
        machine.run("systemctl start hb")


@fault
def restart_etcd(c, rng):
    with c.without_etcd():
        c.witness.run("systemctl stop etcd")
        time.sleep(rng.choice((0, 12)))
        c.start_etcd()


@fault
def compact(c, _):
    assert c.etcd("kv/compaction", revision=c.write_any_key(), physical=True)


@fault
def nothing(*_):
    pass


@state
def healthy(*_):
    yield


@state
def deleted(c, rng):
    c.delete_key()
    time.sleep(rng.choice((0, 0.7)))
    yield


def lost_data(c, empty):
    lease = c.work.latest().lease
    with c.without_etcd():
        c.restore(empty)
    time.sleep(6)
    began = now()
    yield
    c.start_etcd()
    time.sleep(3)
    behind = c.write_any_key() < lease
    reported, c.has_lost_data = c.cure(), True
    assert reported or not behind, "no check has named the cure"
    if reported and c.hit_leader:
        c.excuse(began)


@state
def restored(c, _):
    yield from lost_data(c, False)


@state
def emptied(c, _):
    yield from lost_data(c, True)


@state
def etcd_away(c, _):
    with c.without_etcd():
        c.witness.run("systemctl stop etcd")
        yield
        c.start_etcd()


# The faults that meet each state. A leader without a lease may overlap when it loses its key, so
# the module is reloaded only while the key is safe.
OF_LEADERS = ("cut", "freeze", "power", "reboot", "crash", "restart_unit", "restart_hb_etcd",
              "cut_between_servers")
AFTER_LOSS = (*OF_LEADERS, *["nothing"] * 8)
OUTAGES = ("blackout", "death_in_a_reboot", "cut_in_a_blackout")
MEETS = {"healthy": sorted(set(FAULTS) - {"nothing", *OUTAGES}), "deleted": AFTER_LOSS,
         "restored": AFTER_LOSS, "emptied": AFTER_LOSS, "etcd_away": OF_LEADERS}


def draw(rng):
    name = rng.choice((*["healthy"] * 7, "deleted", "restored", "restored", "emptied", "etcd_away"))
    return f"{name}+{rng.choice(MEETS[name])}"


def draw_history(rng):
    """One step leaves no member that has heard the leader."""
    steps = [draw(rng) for _ in range(STEPS)]
    steps[rng.randrange(STEPS)] = rng.choice(OUTAGES)
    return steps


class Trial(Cluster):
    def __init__(self):
        super().__init__()
        self.control, self.units = Work("/opt/control"), "app lock"
        self.excused, self.hit_leader = [0, 0], False
        self.has_lost_data = False
        election_cluster.install("/usr/local/bin/lock", LOCK)

    def set_up(self):
        super().set_up()
        for server in self.servers:
            server.write("/etc/systemd/system/lock.service", LOCK_UNIT)
            server.run("systemctl daemon-reload")
            if os.environ.get("OLD"):
                self.use_released_daemon(server)
                self.use_released_script(server)

    @contextlib.contextmanager
    def without_etcd(self):
        """The time without a leader does not count meanwhile."""
        began = now()
        yield
        self.excuse(began)

    def excuse(self, began):
        self.excused = [before + work.idle(began)
                        for before, work in zip(self.excused, (self.work, self.control))]

    def align(self):
        """Move the control's leader to the machine of hb's."""
        def leads():
            piece = self.control.latest()
            return piece and piece.machine
        need("a leader of the control", leads)
        if self.has_lost_data:
            # An etcdctl that waits does not notice that its session is gone.
            self.servers[leads() == "web-1"].run("systemctl restart lock")
            self.has_lost_data = False
            time.sleep(1)
        if leads() != self.leader.name:
            self.standby.run("systemctl stop lock")
            need("the move of the control", lambda: leads() == self.leader.name)
            self.standby.run("systemctl start lock")
            time.sleep(1)


def take_step(c, rng, step):
    name, what = step.split("+") if "+" in step else ("healthy", step)
    c.align()
    if rng.random() < 0.3:
        c.back_up()
    began, c.excused, c.hit_leader = now(), [0, 0], False
    with STATES[name](c, rng):
        FAULTS[what](c, rng)
    time.sleep(2)
    assert until(c.has_leader, 40) or c.work.overlap(began), "nobody leads"
    until(c.is_settled, 5)
    assert not c.work.overlap(began), f"two programs have worked for {c.work.overlap(began)} s"
    c.settle()
    control_is_stuck = not until(c.control.latest, 15)
    if control_is_stuck:
        print("# the control has no leader, and is restarted")
        for server in c.servers:
            server.run("systemctl restart lock")
    own, control = (round(work.idle(began) - excused, 1)
                    for work, excused in zip((c.work, c.control), c.excused))
    print(f"# {step}: no leader for {own} s, control {control} s, whose overlap is "
          f"{c.control.overlap(began)} s", flush=True)
    assert not c.work.overlap(began), f"two programs have worked for {c.work.overlap(began)} s"
    assert own <= (0 if control_is_stuck else control) + MARGIN, "hb is slower than the control"
    numbers = [first.lease for first, _ in c.work.runs(began)]
    # A machine that boots forgets the last number.
    forgot = name in ("restored", "emptied") and what in ("power", "reboot")
    assert numbers == sorted(numbers) or forgot, f"the leases were {numbers}"


@functools.cache
def cluster(stack):
    """All histories continue on one cluster, until one fails."""
    c = Trial()
    stack.callback(c.close)
    with c.logs_on_failure():
        c.set_up()
        c.start()
        c.back_up()
    return c


def history(stack, number, *_):
    c, rng, plan = cluster(stack), random.Random(number), os.environ.get("PLAN")
    with c.logs_on_failure():
        for step in plan.split(",") if plan else draw_history(rng):
            take_step(c, rng, step)


def main():
    first = int(os.environ.get("FIRST", 1))
    with contextlib.ExitStack() as stack:
        return run_tests([(f"history_{number}", functools.partial(history, stack, number))
                          for number in range(first, int(os.environ.get("LAST", first)) + 1)])


if __name__ == "__main__":
    sys.exit(main())
