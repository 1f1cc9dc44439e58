#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A random operator on a real Patroni. A step of a history is either daily work, or a fault that
# meets the cluster in one of its states. Clients write on both servers all the time. The rules:
#
# 1. Two servers never take writes at once.
# 2. No synchronous commit is lost.
# 3. Nothing is killed, unless a lease has run out whose fence `hbctl check` has not denied, and
#    unless somebody could take over.
# 4. If all checks are OK, a loss of power ends in hb's takeover.
# 5. After each step, the checks become OK again.
#
# FIRST and LAST are the numbers of the histories, each of five steps. PLAN replaces the
# random steps, as in "by_hand+partition,switchover". PATRONI names a folder with another Patroni.

import contextlib
import functools
import json
import os
import random
import re
import sys
import time

from machines import cut_off
from nodes import check, run_tests
from pages import blocks
from patroni_cluster import (DATA, FILE, LOOP, PG_CTL, TTL, UNIT, Cluster, Writer, encode, need,
                             until)

WORK, STATES, FAULTS = {}, {}, {}
# hb-etcd waits this long for a candidate, and Patroni needs its loops to tell.
GIVEN_BACK = 10 + 3 * LOOP
NOISE = r"^ |^$|no action|Lock owner|Traceback|During|urllib3|raft| [INWE] \| |Deprecated|HINT|LOG:"


def work(function):
    WORK[function.__name__] = function


def state(function):
    """It yields True if nobody could take over."""
    STATES[function.__name__] = contextlib.contextmanager(function)


def fault(function):
    """It returns True if the lease may run out."""
    FAULTS[function.__name__] = function


def without_hang(c, server, command):
    """A stop of Patroni must not leave its key to expire."""
    server.run(command)
    assert c.key("leader") != server.name, "the key outlives its Patroni"


def restart_by_hand(c):
    """Patroni starts the database itself if its loop comes in between."""
    c.primary.attempt(f"{PG_CTL} restart -l /var/log/postgresql/by-hand.log")
    need("the database", c.find_primary)


@work
def switchover(c):
    c.switch_over()


@work
def restart(c):
    assert c.patroni(c.primary, "POST", "restart", timeout=60)


@work
def restart_patroni(c):
    without_hang(c, c.primary, f"systemctl stop {UNIT}")
    c.primary.run(f"systemctl start {UNIT}")


@work
def reboot(c):
    server = c.primary
    without_hang(c, server, f"systemctl stop {UNIT} hb-act hb-etcd@pg hb")
    server.power_off()
    time.sleep(5)
    c.boot(server)


@work
def upgrade(c):
    """Patroni 3.0.2 forgets synchronous_standby_names in this restart, until the mode changes."""
    with without_synchronous_mode(c):
        c.configure(pause=True)
        for server in c.replica, c.primary:
            server.run(f"systemctl restart {UNIT} hb-etcd@pg")
        c.configure(pause=None)


@work
def restart_hb(c):
    for machine in c.machines:
        machine.run("systemctl restart hb")
        c.settle()


@work
def crash_of_postgres(c):
    c.primary.run(f"kill -KILL $(head -n 1 {DATA}/postmaster.pid)")
    time.sleep(1)


@work
def crash_of_hb_etcd(c):
    c.primary.run("systemctl kill -s KILL hb-etcd@pg")
    time.sleep(2)


@work
def reinit(c):
    assert c.patroni(c.replica, "POST", "reinitialize", force=True)
    time.sleep(LOOP)


@work
def care_for_etcd(c):
    for machine in c.etcds:
        machine.run("systemctl restart etcd")
        c.start_etcd()
    compact(c)


@work
def other_recipe(c):
    c.apply(fast=not c.fast)


def compact(c):
    revision = c.etcd("kv/range", key=encode("x"))["header"]["revision"]
    c.witness.run(f"etcdctl compact --physical {revision}; etcdctl defrag --cluster")


def says(machine, words):
    """Within the ten seconds that the page promises"""
    time.sleep(10)
    said = machine.attempt("hbctl check").stdout
    assert words in said, f"check does not say '{words}': {said}"
    return said


@state
def healthy(_):
    yield False


@state
def by_hand(c):
    restart_by_hand(c)
    time.sleep(2)
    yield False
    bring_back(c)


def bring_back(c):
    """A replica that was demoted has started again in the slice."""
    need("a primary with a synchronous standby", c.replicates)
    for server in c.servers:
        if f"pg{server.number}.slice" not in server.run(
                f"cat /proc/$(head -n 1 {DATA}/postmaster.pid)/cgroup"):
            need("a restart", functools.partial(c.patroni, server, "POST", "restart", timeout=60))


@contextlib.contextmanager
def tagged(server, tag):
    before = server.read(FILE)
    server.write(FILE, f"{before}tags: {{{tag}: true}}\n")
    server.run(f"systemctl reload {UNIT}")
    time.sleep(GIVEN_BACK)
    yield
    server.write(FILE, before)
    server.run(f"systemctl reload {UNIT}")


@state
def nofailover(c):
    with tagged(c.replica, "nofailover"):
        yield True


@state
def no_synchronous_standby(c):
    with tagged(c.replica, "nosync"):
        yield True


@state
def replica_stopped(c):
    server = c.replica
    server.run(f"systemctl stop {UNIT}")
    time.sleep(GIVEN_BACK)
    yield True
    server.run(f"systemctl start {UNIT}")


@contextlib.contextmanager
def without_synchronous_mode(c):
    began = time.monotonic()
    c.configure(synchronous_mode=False)
    yield
    c.configure(synchronous_mode=True)
    need("a primary with a synchronous standby", c.replicates)
    c.asynchronous.append((began, time.monotonic()))


@state
def asynchronous(c):
    with without_synchronous_mode(c):
        yield False


@state
def replica_lags(c):
    with without_synchronous_mode(c):
        server = c.replica
        receiver, = c.sessions[server].ask("select pid from pg_stat_wal_receiver")
        server.run(f"kill -STOP {receiver}")
        c.sessions[c.primary].ask("select pg_logical_emit_message(true, '', repeat('x', 1500000))")
        time.sleep(GIVEN_BACK + 2 * LOOP)
        yield True
        server.attempt(f"kill -CONT {receiver}")


@state
def strict(c):
    c.configure(synchronous_mode_strict=True)
    yield False
    c.configure(synchronous_mode_strict=None)


@state
def paused(c):
    c.configure(pause=True)
    assert "leader in etcd" in c.primary.attempt("hbctl ok-to-stop").stdout
    yield True
    c.configure(pause=None)


@state
def dry_run(c):
    c.apply(dry_run=True)
    c.settle()
    yield True
    need("a primary with a synchronous standby", c.replicates)
    c.apply()


@state
def fence_off(c):
    server = c.primary
    server.run("systemctl stop hb-etcd@pg")
    assert "leader in etcd" in server.attempt("hbctl ok-to-stop").stdout
    yield True
    server.run("systemctl start hb-etcd@pg")


@state
def etcd_down(c):
    c.stop_etcd()
    says(c.primary, "the fence is still armed")
    yield False
    c.start_etcd()


@state
def etcd_full(c):
    need("a full etcd", lambda: not c.etcd("kv/put", key=encode("x"), value=encode("x" * 400000)))
    says(c.primary, "the fence is still armed")
    yield False
    c.start_etcd()
    compact(c)
    c.witness.run("etcdctl alarm disarm")


@state
def etcd_restored(c):
    """The lease of the primary is newer than the snapshot."""
    c.witness.run("etcdctl snapshot save /opt/snapshot")
    for _ in range(80):
        c.etcd("kv/put", key=encode("x"))
    c.primary.run("systemctl restart hb-etcd@pg")
    c.settle()
    c.stop_etcd()
    for machine in c.etcds:
        machine.run(f"""cd /var/lib/etcd; rm -r default
            etcdctl snapshot restore /opt/snapshot --name {machine.name} --data-dir default \\
                --initial-cluster {c.members} \\
                --initial-advertise-peer-urls http://{machine.address}:2380
            chown -R etcd: default""")
    c.start_etcd()
    need("a primary with a synchronous standby", c.replicates)
    wanted = int(re.search(r"above (\d+)", says(c.primary, "raise the revision of etcd"))[1])
    yield True
    c.start_etcd()
    while int(c.etcd("kv/put", key=encode("x")).get("header", {}).get("revision", 0)) <= wanted:
        time.sleep(0.01)


def survived(c):
    """The longest outage that the lease survives, with a margin"""
    return 0.15 if c.fast else 2


@fault
def primary_blinks(c):
    with cut_off(c.primary):
        time.sleep(survived(c))


@fault
def replica_blinks(c):
    with cut_off(c.replica):
        time.sleep(4)


@fault
def switch_blinks(c):
    with cut_off(*c.machines):
        time.sleep(1 if c.fast else 4)
    return True


@fault
def outage(c):
    with cut_off(c.primary):
        time.sleep(1 if c.fast else 4)
    return True


def await_successor(c, began):
    """Prints the time. Without a takeover, Patroni's key has to expire first."""
    writes = c.probes[c.replica].writes
    if until(lambda: writes and writes[-1][0] > began, TTL + 4 * LOOP):
        first = min(ended for start, ended, *_ in writes if start > began)
        print(f"#   {c.replica.name} writes after {first - began:.1f} s", flush=True)
        time.sleep(2)


@fault
def partition(c):
    with cut_off(c.primary):
        await_successor(c, time.monotonic())
    return True


@fault
def drill(c):
    commands = blocks("failover", "Drill")[0]
    c.primary.run(commands.replace("15s", "6s").replace("sleep 20", "sleep 7"))
    return True


@fault
def power(c):
    old, all_ok = c.primary, c.is_ok()
    removals = c.replica.log().count(" is fenced, and lease ")
    began = time.monotonic()
    old.power_off()
    await_successor(c, began)
    if all_ok:
        check("takeovers", c.replica.log().count(" is fenced, and lease "), removals + 1)
    c.boot(old)


def restart_before_partition(c):
    """hb-etcd learns too late that the database has left the slice."""
    server = c.primary
    server.run("systemctl kill -s STOP hb-etcd@pg")
    restart_by_hand(c)
    with cut_off(server):
        server.run("systemctl kill -s CONT hb-etcd@pg")
        await_successor(c, time.monotonic())
    bring_back(c)


def fence_off_without_etcd(c):
    """The steps of the page. The others still know the lease when etcd returns."""
    stop, release, start = blocks("patroni", "Switch the fence off while etcd is down")
    old = c.primary
    c.stop_etcd()
    for server in c.servers:
        server.run(stop)
    says(old, "the fence is still armed")
    old.run(release.split("\n\n")[0])
    with cut_off(old):
        for machine in c.etcds:
            machine.run("systemctl start --no-block etcd")
        await_successor(c, time.monotonic())
    need("a primary with a synchronous standby", c.replicates)
    c.primary.run(start)
    need("a lease", lambda: not c.primary.attempt("hbctl lease pg").returncode)
    c.replica.run(start)


def kills(c):
    """What the kernel and hb-etcd have killed since the last call"""
    found = []
    for server in c.servers:
        events = json.loads(server.attempt("hbctl -j events").stdout or "[]")
        times = [event["realtime_ns"] for event in events
                 if event["event"] == "fenced" and not event.get("dry_run")]
        found += [(server.name, each) for each in times]
        found += [(server.name, -i) for i in range(server.log().count("sent SIGQUIT"))]
    new = [kill for kill in found if kill not in c.kills]
    c.kills += new
    return new


def meet(c, in_state, do_fault):
    with in_state(c) as no_successor:
        check("kills before the fault", kills(c), [])
        said = c.primary.attempt("hbctl check").stdout
        denied = re.search("holds no lease|no fence", said)
        may_expire = do_fault(c)
        time.sleep(2)
        if not may_expire or denied or no_successor:
            check(f"kills, after {said!r}", kills(c), [])
    c.settle()
    print(f"#   kills: {len(kills(c))}", flush=True)


def take_step(c, step):
    print(f"# {time.monotonic():.0f} s: {step}, with the {'fast' if c.fast else 'first'} recipe",
          flush=True)
    if "+" in step:
        name, other = step.split("+")
        meet(c, STATES[name], FAULTS[other])
    elif step == "restart_before_partition":
        restart_before_partition(c)
        c.settle()
        print(f"#   kills: {len(kills(c))}", flush=True)
    else:
        {**WORK, "fence_off_without_etcd": fence_off_without_etcd}[step](c)
        c.settle()
        check("kills", kills(c), [])
    judge_writes(c)


def judge_writes(c):
    """Each promotion begins a timeline, so no write may follow one on a later timeline."""
    one, other = (list(c.probes[server].writes) for server in c.servers)
    for old, new in (one, other), (other, one):
        first = {}
        for _, ended, timeline, _ in new:
            first.setdefault(timeline, ended)
        double = [write for write in old if any(
            timeline >= write[2] and ended < write[0] for timeline, ended in first.items())]
        check("writes on the old primary after the new one began", len(double), 0)
    committed = {row for writer in c.committers for began, ended, _, row in list(writer.writes)
                 if not any(start < ended and began < end for start, end in c.asynchronous)}
    check("lost commits", committed - set(c.sessions[c.primary].ask("table t")), set())
    assert committed


def draw(number, length):
    rng = random.Random(number)

    def step():
        kind = rng.random()
        if kind < 0.35:
            return rng.choice(sorted(WORK))
        if kind < 0.43:
            return rng.choice(("restart_before_partition", "fence_off_without_etcd"))
        name = rng.choice([*sorted(STATES), "healthy", "healthy", "by_hand"])
        return f"{name}+{rng.choice([*sorted(FAULTS), 'power', 'partition'])}"
    return [step() for _ in range(length)]


@contextlib.contextmanager
def logs_on_failure(c):
    try:
        yield
    except Exception:
        for machine in c.machines:
            lines = [line for line in machine.log().splitlines() if not re.search(NOISE, line)]
            said = machine.attempt("hbctl check").stdout if machine.kernel else ""
            print("\n".join(f"# {machine.name}: {line[:300]}" for line in [*lines[-40:], said]))
        raise


@functools.cache
def cluster(stack):
    """All histories continue on one cluster, until one fails."""
    c = Cluster()
    stack.callback(c.close)
    with logs_on_failure(c):
        c.start()
        print("#", c.primary.run("patroni --version").strip(), flush=True)
        c.install_hb()
    c.probes = {server: Writer(server, "local", 0.2) for server in c.servers}
    c.committers = [Writer(server, "on", 0.5) for server in c.servers]
    c.kills, c.asynchronous = [], []
    need("writes", lambda: any(writer.writes for writer in c.committers))
    return c


def history(stack, number, *_):
    c, plan = cluster(stack), os.environ.get("PLAN")
    with logs_on_failure(c):
        if c.fast != (number % 2 == 0):
            c.apply(fast=not c.fast)
            c.settle()
        for step in plan.split(",") if plan else draw(number, 5):
            take_step(c, step)


def main():
    first = int(os.environ.get("FIRST", 1))
    with contextlib.ExitStack() as stack:
        return run_tests([(f"history_{number}", functools.partial(history, stack, number))
                          for number in range(first, int(os.environ.get("LAST", first)) + 1)])


if __name__ == "__main__":
    sys.exit(main())
