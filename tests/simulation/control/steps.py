# SPDX-License-Identifier: GPL-2.0
#
# A history is a set-up and at least six steps, which all follow from its number. A step is an
# action and a role. Each site resolves the role for itself, because the two programs need not
# choose the same holder. A step is left out unless it finds both machines in the same state.

import dataclasses
import itertools
import random
import time

from client import REPEAT_S, ROUND_S
from programs import START_S, WITNESS_FAULTS
from sites import FIREWALLS, NEWCOMER, SERVERS

FAULTS = ("power", "cable", "cut", "loss inwards", "loss outwards", "deaf to all",
          "deaf to servers", "stop", "crash")
MARKS = "claim", "maintenance"
CHANGES = "change addresses", "change the order", "add a member"
WORK = "reboot", "restart", "blip", "move", *CHANGES
ROLES = "holder", "holder", "holder", "standby", "standby", "witness"
MEND = "mend", ""
# Steps that belong together, and that chance would seldom bring together
PLOTS = (
    (("crash", "holder"), MEND, ("restart", "holder")),
    (("power", "holder"), MEND, ("power", "holder"), MEND, ("power", "holder")),
    (("claim", "standby"), ("power", "holder")),
    (("stop", "standby"), ("add a member", "holder"), MEND, ("power", "holder")),
    (("cut", "holder"), MEND, ("cut", "holder")),
    (("claim", "holder"), ("reboot", "standby"), ("power", "holder")),
    (("maintenance", "standby"), ("cable", "holder")),
    (("blip", "holder"), ("cut", "holder")),
    (("cut", "holder"), ("power", "holder"), MEND, MEND, ("cut", "holder")),
)
# With a health check. A freeze stops all processes of a machine, but not its kernel.
CHECK_ACTIONS = "freeze", "restart the checker"
CHECK_PLOTS = (
    (("restart the checker", "holder"), ("freeze", "holder"), MEND),
    (("freeze", "standby"), ("restart the checker", "holder"), MEND, ("freeze", "holder")),
    (("crash", "holder"), ("restart the checker", "holder"), MEND, ("restart", "holder")),
)
# What keeps a pair from hearing each other, although both work. The role is whose fault it is.
SILENCES = "lost heartbeats", "all heartbeats lost", "wrong key"
PAIR_PLOTS = (
    (("all heartbeats lost", "holder"), MEND, ("wrong key", "standby"), MEND),
    (("firewall", "holder"), MEND, ("firewall", "standby"), ("late port", "holder")),
    (("lost heartbeats", "holder"), ("power", "holder"), MEND, MEND),
    (("power", "holder"), MEND, ("late port", "standby"), ("lost heartbeats", "standby")),
    (("wrong key", "holder"), ("cut", "standby"), MEND, ("reboot", "standby")),
    (("all heartbeats lost", "holder"), ("reboot", "holder"), ("crash", "holder")),
    (("loss outwards", "standby"), MEND, ("loss inwards", "holder"), MEND),
    (("late port", "holder"), ("cable", "holder"), MEND, ("stop", "holder")),
    (("firewall outwards", "holder"), ("firewall", "holder"), MEND, MEND),
)
# How a history in each of the SITUATIONS begins, and what it draws more often afterwards
OPENINGS = {
    "second network": ((("power", "witness"), ("cut", "holder"), MEND), ("cut", "loss outwards")),
    "hang": ((("freeze", "holder"), MEND, ("freeze", "standby"), MEND), ("freeze", "freeze")),
    "outage": ((("move", "holder"), ("outage", "holder"), ("outage", "holder")), ("outage",) * 4),
    "cloud": ((("all heartbeats lost", "holder"), MEND), ("all heartbeats lost",) * 2),
}
# hb cannot hail on the loopback device, and a machine that is cut off cannot call the provider.
# Faults come one at a time there. With both programs, only a repeated call mends a second one.
CLOUD_ACTIONS = "all heartbeats lost", "power", "stop", "crash", "reboot", "move"
# This is longer than each wait of hb.
LONG_S = 130
# A service with a health check fails within this time if its checker hangs or is gone.
HANG_S = 10


@dataclasses.dataclass
class Step:
    """`machine` is the one that had the role for hb. `seen` has what each client has seen."""

    action: str
    role: str
    machine: int
    began: float
    seen: list = None
    refusals: list = None

    def __str__(self):
        return f"{self.action} ({self.role})" if self.role and self.action not in CHANGES else \
            self.action


class History:
    """`open` has the faults and marks that last, each with its machine in each site."""

    def __init__(self, number, setup, sites):
        self.number, self.setup, self.sites = number, setup, sites
        self.dice, self.open, self.waited_long = random.Random(f"steps {number}"), [], False

    def wishes(self):
        plots = PAIR_PLOTS if self.setup.pair else PLOTS
        actions = *FAULTS, "power", "cut", *MARKS, *WORK, "reboot"
        if self.setup.pair:
            actions = *(each for each in actions if not each.startswith(("deaf", "add"))), \
                *SILENCES, *SILENCES, *FIREWALLS, "late port"
        if self.setup.service == "check":
            actions = *actions, *CHECK_ACTIONS, *CHECK_ACTIONS
            yield from CHECK_PLOTS[self.number // 4 % len(CHECK_PLOTS)]
        if self.setup.situation:
            opening, usual = OPENINGS[self.setup.situation]
            actions = *actions, *usual, *usual
            yield from opening
        yield from plots[self.number % len(plots)]
        while True:
            if self.dice.random() < (0, 0.5, 0.85, 1)[len(self.open)]:
                yield MEND
            elif self.setup.daemon and self.dice.random() < 0.3:
                yield self.dice.choice(WITNESS_FAULTS), "witness"
            elif self.dice.random() < 0.1:
                yield from self.dice.choice(plots)
            else:
                yield self.dice.choice(actions), self.dice.choice(ROLES)

    def playing(self, role):
        return [machine for site in self.sites if (machine := site.playing(role))]

    def is_calm(self, but=()):
        """An operator begins planned work only then."""
        return all(action in but and machines[0] is not self.sites[0].playing("holder") and
                   machines[0].number in SERVERS for action, machines in self.open) and \
            all(time.monotonic() > machine.facts.started + START_S + 1
                for machine in self.sites[0].machines.values())

    def is_possible(self, action, role):
        if action == "mend":
            return bool(self.open)
        if self.setup.situation == "cloud" and (self.open or action not in CLOUD_ACTIONS):
            return False
        facts = [machine.facts for machine in self.playing(role)]
        if not facts or any(each.fault or each.mark != facts[0].mark for each in facts):
            return False
        if action in SILENCES:
            return len(self.open) < 3 and all(each not in SILENCES for each, _ in self.open)
        if action in ("crash", "restart", *CHECK_ACTIONS) and \
                (role == "witness" or not (self.setup.service or action == "freeze")):
            return False
        if action in MARKS and role == "witness" and self.setup.daemon:
            return False
        if action in (*FAULTS, *FIREWALLS, *WITNESS_FAULTS, "freeze"):
            return len(self.open) < 3 and not (action == "stop" and facts[0].mark)
        if action in (*MARKS, "outage"):
            return self.is_calm()
        if action in ("reboot", "restart", "restart the checker", "blip", "late port"):
            return True
        if action in ("move", "change the order"):
            return role == "holder" and self.is_calm() and not self.setup.preempt
        return role == "holder" and self.is_calm(but=("power", "stop")) and \
            (action != "add a member" or NEWCOMER not in self.sites[0].machines)

    def forget_marks(self, machines):
        self.open = [each for each in self.open if each[0] not in MARKS or each[1] != machines]

    def begin(self, action, machines):
        if action == "power":
            self.forget_marks(machines)
        self.open.append((action, machines))
        for machine in machines:
            if action in SILENCES:
                site = machine.site
                site.silence([machine] if action == "lost heartbeats" else site.machines.values(),
                             machine if action == "wrong key" else None)
            else:
                (machine.mark if action in MARKS else machine.suffer)(action)
        if action == "freeze":
            time.sleep(HANG_S)

    def mend(self, action, machines):
        self.open.remove((action, machines))
        for machine in machines:
            if action in MARKS:
                machine.mark("")
            elif action in SILENCES:
                machine.site.silence([])
            else:
                machine.mend()
        self.await_return()

    def await_return(self):
        """A move that follows the return of a machine belongs to this step."""
        marked = [machine for action, machines in self.open if action in MARKS
                  for machine in machines]
        if marked or self.setup.preempt:
            time.sleep(START_S + 1)
        for machine in marked:
            machine.drain()

    def reboot(self, machines):
        self.forget_marks(machines)
        for machine in machines:
            machine.shut_down()
        time.sleep(self.dice.choice((2, 8)))
        for machine in machines:
            machine.boot()
        self.await_return()

    def restart(self, machines):
        for machine in machines:
            machine.restart_server()

    def restart_the_checker(self, machines):
        """A checker that had not come back would show after the deadline."""
        for machine in machines:
            machine.restart_checker()
        time.sleep(HANG_S)

    def blip(self, machines):
        fault = self.dice.choice(("cable", "cut"))
        for machine in machines:
            machine.suffer(fault)
        time.sleep(self.setup.timeout_s / 4)
        for machine in machines:
            machine.mend()

    def outage(self, _):
        """The clients' switch forwards nothing, for longer than the timeout."""
        machines = [machine for site in self.sites for machine in site.machines.values()]
        for machine in machines:
            machine.suffer("cut")
        time.sleep(self.dice.uniform(1.4, 2.4))
        for machine in machines:
            machine.mend()

    def late_port(self, machines):
        for machine in machines:
            machine.suffer("cable")
        time.sleep(2)
        for machine in machines:
            machine.plug_in_late()
        time.sleep(self.dice.choice((1, 2, 8, 15)))
        for machine in machines:
            machine.mend()
        self.await_return()

    def move(self, machines):
        for machine in machines:
            machine.move_away()

    def change(self, name, value):
        for site in self.sites:
            setattr(site, name, value)
            for machine in site.running():
                machine.apply()

    def change_addresses(self, _):
        self.change("extra", not self.sites[0].extra)

    def change_the_order(self, _):
        self.change("order", self.sites[0].order[::-1])

    def add_a_member(self, _):
        for site in self.sites:
            site.add_member()

    def rest(self):
        """Only one step is long, and none during a claim, which would expire."""
        seconds = self.dice.choice((3, 3, 7, 7, 12)) + self.dice.random()
        if self.dice.random() < 0.02 + 0.05 * self.setup.preempt and not self.waited_long and \
                all(action != "claim" for action, _ in self.open):
            seconds, self.waited_long = LONG_S, True
        time.sleep(self.setup.timeout_s + seconds)

    def look(self):
        """Ends a step. Returns what each client has seen."""
        for site in self.sites:
            site.client.doubt()
        time.sleep(REPEAT_S + 2 * ROUND_S)
        seen = [site.client.end_step() for site in self.sites]
        time.sleep(3 * ROUND_S)
        for site in self.sites:
            site.client.begin_step()
        return seen

    def align(self):
        """When two holders of a pair meet, the preferred one stays. So the same step costs the
        same only if the same machine has held before. Nobody judges this move."""
        ours, theirs = self.playing("holder")
        if self.setup.pair and not self.open and not self.setup.preempt and \
                ours.number != theirs.number:
            theirs.move_away()
            time.sleep(self.setup.timeout_s + 2)
            self.look()

    def take(self, action, role):
        began = time.monotonic()
        if action == "mend":
            what, machines = self.dice.choice(self.open)
            action = f"end of {what}"
            self.mend(what, machines)
        elif action in (*WORK, "late port", "restart the checker", "outage"):
            getattr(self, action.replace(" ", "_"))(machines := self.playing(role))
        else:
            self.begin(action, machines := self.playing(role))
        self.rest()
        step = Step(action, role, machines[0].number, began, self.look(), self.sites[0].refusals)
        self.sites[0].refusals = []
        self.align()
        return step

    def start(self):
        """Both clients are served by n1, and have their connections."""
        for site in self.sites:
            site.boot()
        time.sleep(START_S + 2)
        for site in self.sites:
            site.watch()
        time.sleep(4 * ROUND_S)
        for site, seen in zip(self.sites, self.look()):
            assert {number for _, number in seen.rounds} == {1} and not seen.lost and \
                not site.refusals, f"{site.name} does not start: {seen} {site.refusals}"

    def play(self):
        self.start()
        possible = (wish for wish in self.wishes() if self.is_possible(*wish))
        return [self.take(*wish) for wish in itertools.islice(possible, self.dice.randint(6, 9))]
