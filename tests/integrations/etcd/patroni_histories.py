#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A random operator on a real Patroni. A step of a history is either daily work, or a fault that
# meets the cluster in one of its states. Clients write on both servers and through HAProxy all
# the time. Each history runs twice, and first without hb, as the control. The rules:
#
# 1. Two servers never take writes at once.
# 2. No synchronous commit is lost.
# 3. Nothing is killed, unless a lease has run out whose fence `hbctl check` has not denied, and
#    unless somebody could take over.
# 4. If all checks are OK, a loss of power ends in hb's takeover.
# 5. After each step, the checks become OK again.
# 6. No step costs the client behind HAProxy more than in the control: no lost commit more, and its
#    longest wait is at most one loop_wait longer. excuse() has the exceptions.
#
# FIRST and LAST are the numbers of the histories, each of five steps. Number 0 is a short one for
# CI, and has no control. PLAN replaces the random steps, as in "by_hand+partition,switchover".
# PATRONI names a folder with another Patroni. In every fourth history, from number 3 on, the
# witness is hb-witness, and has the faults of a process.

import contextlib
import functools
import json
import os
import pathlib
import random
import re
import sys
import tempfile
import time

import nodes
from machines import cut_off
from nodes import check, load_helper
from pages import blocks
from patroni_clients import Served
from patroni_cluster import DATA, FILE, LOOP, PG_CTL, TTL, UNIT, WITNESS_UNIT, encode, need, until
from witnesses import slewed

WORK, RARE, STATES, WITNESS_STATES, FAULTS = {}, {}, {}, {}, {}
CONTROL = os.environ.get("FIRST") != "0"
SHORT = ["patroni_crashed+partition", "replica_lacks_watchdog+outage", "switchover",
         "healthy+power"]
# hb-etcd waits this long for a candidate, and Patroni needs its loops to tell.
GIVEN_BACK = 10 + 3 * LOOP
# A replica needs up to eight seconds to notice that it could not take over.
MARKED = 9 + LOOP


def work(function):
    WORK[function.__name__] = function


def rare(function):
    RARE[function.__name__] = function


def state(function):
    """It yields True if nobody could take over."""
    STATES[function.__name__] = contextlib.contextmanager(function)


def witness_state(function):
    """A state that needs hb-witness"""
    WITNESS_STATES[function.__name__] = contextlib.contextmanager(function)


def fault(function):
    """It returns True if the lease may run out."""
    FAULTS[function.__name__] = function


def hb(c, machine, command):
    """The control leaves this out."""
    return machine.run(command) if c.has_hb else ""


def apply(c, **recipe):
    """The length of some faults depends on the recipe, also in the control."""
    if c.has_hb:
        c.apply(**recipe)
    c.fast = recipe.get("fast", c.fast)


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
    without_hang(c, server, f"systemctl stop {UNIT}" + " hb-act hb-etcd@pg hb" * c.has_hb)
    server.power_off()
    time.sleep(5)
    c.boot(server)


@work
def upgrade(c):
    """Patroni 3.0.2 forgets synchronous_standby_names in this restart, until the mode changes."""
    with without_synchronous_mode(c):
        c.configure(pause=True)
        for server in c.replica, c.primary:
            server.run(f"systemctl restart {UNIT}" + " hb-etcd@pg" * c.has_hb)
        c.configure(pause=None)


@work
def restart_hb(c):
    for machine in c.machines:
        hb(c, machine, f"systemctl restart {'hb' if machine in c.modules() else WITNESS_UNIT}")
        c.settle()


@work
def crash_of_postgres(c):
    c.primary.run(f"kill -KILL $(head -n 1 {DATA}/postmaster.pid)")
    time.sleep(1)


@work
def crash_of_hb_etcd(c):
    hb(c, c.primary, "systemctl kill -s KILL hb-etcd@pg")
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
    apply(c, fast=not c.fast)


def compact(c):
    revision = c.etcd("kv/range", key=encode("x"))["header"]["revision"]
    c.etcds[-1].run(f"etcdctl compact --physical {revision}; etcdctl defrag --cluster")


def says(c, machine, words):
    """Within the ten seconds that the page promises"""
    time.sleep(10)
    said = hb(c, machine, "hbctl check || :")
    assert words in said or not c.has_hb, f"check does not say '{words}': {said}"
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


@state
def patroni_crashed(c):
    """Without hb, Debian's unit stays down, and a careful operator stops PostgreSQL first."""
    server = c.primary
    server.run(f"kill -KILL $(systemctl show -P MainPID {UNIT})")
    if not c.has_hb:
        server.run(f"{PG_CTL} stop -m immediate; systemctl restart {UNIT}")
    time.sleep(2 + 2 * LOOP)
    c.settle()
    yield False


def bring_back(c):
    """A replica that was demoted has started again in the slice."""
    need("a primary with a synchronous standby", c.replicates)
    for server in c.servers:
        if f"pg{server.number}.slice" not in server.run(
                f"cat /proc/$(head -n 1 {DATA}/postmaster.pid)/cgroup"):
            need("a restart", functools.partial(c.patroni, server, "POST", "restart", timeout=60))


@contextlib.contextmanager
def with_setting(server, line, seconds=GIVEN_BACK):
    before = server.read(FILE)
    server.write(FILE, f"{before}{line}\n")
    server.run(f"systemctl reload {UNIT}")
    time.sleep(seconds)
    yield
    server.write(FILE, before)
    server.run(f"systemctl reload {UNIT}")


@state
def nofailover(c):
    with with_setting(c.replica, "tags: {nofailover: true}"):
        yield True


@state
def no_synchronous_standby(c):
    with with_setting(c.replica, "tags: {nosync: true}"):
        yield True


@state
def replica_stopped(c):
    server = c.replica
    server.run(f"systemctl stop {UNIT}")
    time.sleep(GIVEN_BACK)
    yield True
    server.run(f"systemctl start {UNIT}")


@state
def replica_lacks_watchdog(c):
    with with_setting(c.replica, "watchdog: {mode: required, device: /dev/missing}", MARKED):
        assert "watchdog" in hb(c, c.replica, "hbctl check || :") or not c.has_hb
        yield True


@state
def replica_hangs(c):
    server = c.replica
    pid = server.read(f"{DATA}/postmaster.pid").split()[0]
    server.run(f"kill -STOP {pid}")
    time.sleep(MARKED)
    yield True
    server.attempt(f"kill -CONT {pid}")


@state
def witness_down(c):
    c.witness.power_off()
    time.sleep(GIVEN_BACK)
    yield True
    c.boot(c.witness)


@witness_state
def witness_stopped(c):
    hb(c, c.witness, f"systemctl kill -s STOP {WITNESS_UNIT}")
    time.sleep(GIVEN_BACK)
    yield True
    hb(c, c.witness, f"systemctl kill -s CONT {WITNESS_UNIT}")


@witness_state
def witness_was_killed(c):
    """Once, and then in a loop. The lease rests on the replica meanwhile."""
    for pause in 8, 0.3, 0.3, 0.3, 0.3:
        hb(c, c.witness, f"systemctl kill -s KILL {WITNESS_UNIT}")
        time.sleep(pause)
    c.settle()
    yield False


@witness_state
def clock_is_slewed(_):
    with slewed(10):
        yield False


@contextlib.contextmanager
def running_without_hb(c, server):
    """It crashes, and boots a kernel for which DKMS has built no module."""
    server.power_off()
    time.sleep(5)
    c.boot(server, hb=False)
    need("a primary with a synchronous standby", c.replicates)
    time.sleep(GIVEN_BACK)
    yield
    hb(c, server, "systemctl start hb hb-act")


@state
def replica_without_hb(c):
    with running_without_hb(c, c.replica):
        yield True


@state
def primary_without_hb(c):
    with running_without_hb(c, c.replica):
        c.switch_over()
        need("a primary with a synchronous standby", c.replicates)
        c.await_client()
        yield True


@contextlib.contextmanager
def hung_disk(server):
    if not os.path.exists("/sys/module/hb_freeze"):
        load_helper("hb_freeze")
    hang = pathlib.Path("/sys/module/hb_freeze/parameters/hang")
    hang.write_text(server.root + DATA, encoding="ascii")
    try:
        time.sleep(10)
        yield
    finally:
        hang.write_text("none", encoding="ascii")


@state
def primary_disk_hangs(c):
    with hung_disk(c.primary):
        yield False


@state
def replica_disk_hangs(c):
    """hb does not notice it, so the replica still counts."""
    with hung_disk(c.replica):
        yield False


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
    assert "leader in etcd" in hb(c, c.primary, "hbctl ok-to-stop || :") or not c.has_hb
    yield True
    c.configure(pause=None)


@state
def dry_run(c):
    apply(c, dry_run=True)
    c.settle()
    yield True
    need("a primary with a synchronous standby", c.replicates)
    apply(c)


@state
def fence_off(c):
    server = c.primary
    hb(c, server, "systemctl stop hb-etcd@pg")
    assert "leader in etcd" in hb(c, server, "hbctl ok-to-stop || :") or not c.has_hb
    yield True
    hb(c, server, "systemctl start hb-etcd@pg")


@state
def etcd_down(c):
    c.stop_etcd()
    says(c, c.primary, "the fence is still armed")
    yield False
    c.start_etcd()


@state
def etcd_full(c):
    need("a full etcd", lambda: not c.etcd("kv/put", key=encode("x"), value=encode("x" * 400000)))
    says(c, c.primary, "the fence is still armed")
    yield False
    c.start_etcd()
    compact(c)
    c.etcds[-1].run("etcdctl alarm disarm")


@state
def etcd_restored(c):
    """The lease of the primary is newer than the snapshot."""
    c.etcds[-1].run("etcdctl snapshot save /opt/snapshot")
    for _ in range(80):
        c.etcd("kv/put", key=encode("x"))
    hb(c, c.primary, "systemctl restart hb-etcd@pg")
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
    said = says(c, c.primary, "raise the revision of etcd")
    wanted = int(re.search(r"above (\d+)", said)[1]) if c.has_hb else 0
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
    with cut_off(*(machine for machine in c.machines if machine.kernel)):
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
    commands = blocks("leader", "Drill")[0]
    c.primary.run(commands.replace("15s", "6s").replace("sleep 20", "sleep 7"))
    return True


@fault
def power(c):
    old, all_ok, takeovers = c.primary, c.has_hb and c.is_ok(), c.takeovers()
    began = time.monotonic()
    old.power_off()
    await_successor(c, began)
    if all_ok:
        check("takeovers", c.takeovers(), takeovers + 1)
    c.boot(old)


@rare
def restart_before_partition(c):
    """hb-etcd learns too late that the database has left the slice."""
    server = c.primary
    hb(c, server, "systemctl kill -s STOP hb-etcd@pg")
    restart_by_hand(c)
    with cut_off(server):
        hb(c, server, "systemctl kill -s CONT hb-etcd@pg")
        await_successor(c, time.monotonic())
    bring_back(c)


@rare
def fence_off_without_etcd(c):
    """The steps of the page. The others still know the lease when etcd returns."""
    stop, release, start = blocks("integrations/patroni", "Switch the fence off while etcd is down")
    old = c.primary
    c.stop_etcd()
    for server in c.servers:
        hb(c, server, stop)
    says(c, old, "the fence is still armed")
    hb(c, old, release.split("\n\n")[0])
    with cut_off(old):
        for machine in c.etcds:
            machine.run("systemctl start --no-block etcd")
        await_successor(c, time.monotonic())
    need("a primary with a synchronous standby", c.replicates)
    if c.has_hb:
        c.primary.run(start)
        need("a lease", lambda: not c.primary.attempt("hbctl lease pg").returncode)
        c.replica.run(start)


def meet(c, in_state, do_fault):
    with in_state(c) as no_successor:
        check("kills before the fault", c.new_kills(), [])
        said = hb(c, c.primary, "hbctl check || :")
        denied = re.search("holds no lease|no fence", said)
        may_expire = do_fault(c)
        time.sleep(2)
        if not may_expire or denied or no_successor:
            check(f"kills, after {said!r}", c.new_kills(), [])


def take_step(c, step):
    """Returns the cost for the client. The control has to obey no rule."""
    print(f"# {time.monotonic():.0f} s: {step}, with the {'fast' if c.fast else 'first'} recipe"
          f"{'' if c.has_hb else ', but without hb'}", flush=True)
    began = time.monotonic()
    if "+" in step:
        name, other = step.split("+")
        meet(c, {**STATES, **WITNESS_STATES}[name], FAULTS[other])
    else:
        {**WORK, **RARE}[step](c)
    c.settle()
    kills, cost = c.new_kills(), c.cost_since(began)
    print(f"#   kills: {len(kills)}; the client waits {cost[0]} s, and loses {cost[1]} commits",
          flush=True)
    if step in WORK or step == "fence_off_without_etcd":
        check("kills", kills, [])
    if c.has_hb:
        c.judge_writes()
    return cost


def excuse(step):
    """Why a step may cost more than without hb, or None"""
    name, _, other = step.partition("+")
    if other in ("switch_blinks", "drill"):
        return "hb has lost its majority"
    if name == "restart_before_partition":
        return "the second fault comes within ten seconds"
    if name in ("etcd_down", "etcd_full"):
        return "check has said that the fence is still armed"
    return None


def compare(steps, costs, controls):
    worse = []
    for step, (wait, lost), (its_wait, its_lost) in zip(steps, costs, controls):
        costs_more = wait > its_wait + LOOP or lost > its_lost
        print(f"# {step}: {wait} s and {lost} lost with hb, {its_wait} s and {its_lost} without" +
              f"; {excuse(step) or 'WORSE'}" * costs_more, flush=True)
        if costs_more and not excuse(step):
            worse.append(step)
    check("steps that cost more than without hb", worse, [])


def has_daemon(number):
    planned = re.split("[,+]", os.environ.get("PLAN", ""))
    return number % 4 == 3 or any(name in WITNESS_STATES for name in planned)


def draw(number):
    rng = random.Random(number)

    def step():
        kind = rng.random()
        if kind < 0.25:
            return rng.choice(sorted(WORK))
        if kind < 0.3:
            return rng.choice(sorted(RARE))
        name = rng.choice([*sorted(STATES), "healthy", "healthy", "by_hand"])
        drawn = f"{name}+{rng.choice([*sorted(FAULTS), 'power', 'partition', 'outage'])}"
        # The machines share a kernel, so a process that waits for a disk outlasts the power.
        return step() if drawn == "primary_disk_hangs+power" else drawn
    plan = os.environ.get("PLAN")
    if plan or not number:
        return plan.split(",") if plan else SHORT
    own = [f"{name}+{rng.choice(('power', 'partition'))}"
           for name in WITNESS_STATES if has_daemon(number)]
    return own + [step() for _ in range(5 - len(own))]


@functools.cache
def cluster(stack):
    """All controls and histories continue on one cluster, until one fails."""
    c = Served()
    stack.callback(c.close)
    with c.logs_on_failure():
        c.start()
    return c


def play(c, number):
    if c.fast != (number % 2 == 0):
        apply(c, fast=not c.fast)
    c.settle()
    if not c.client:
        c.start_clients()
    return [take_step(c, step) for step in draw(number)]


def costs_file(number):
    """After a failure, another process goes on."""
    return pathlib.Path(tempfile.gettempdir(), f"control-{number}.json")


def control(stack, number, *_):
    c = cluster(stack)
    with c.logs_on_failure():
        costs_file(number).write_text(json.dumps(play(c, number)), encoding="ascii")


def history(stack, number, *_):
    c = cluster(stack)
    with c.logs_on_failure():
        if not c.has_hb:
            c.stop_clients()
            c.fast, c.client = False, None
            c.install_hb()
        c.use_daemon(has_daemon(number))
        costs = play(c, number)
    if CONTROL:
        compare(draw(number), costs, json.loads(costs_file(number).read_text(encoding="ascii")))


def main():
    first = int(os.environ.get("FIRST", 1))
    numbers = range(first, int(os.environ.get("LAST", first)) + 1)
    with contextlib.ExitStack() as stack:
        tests = {f"{test.__name__}_{number}": functools.partial(test, stack, number)
                 for test in ((control, history) if CONTROL else (history,)) for number in numbers}
        return nodes.main({**globals(), "tests_of_histories": tests})


if __name__ == "__main__":
    sys.exit(main())
