# SPDX-License-Identifier: GPL-2.0
#
# A random history of a cluster of run_cluster.py. After each step, a majority with a healthy
# candidate must have a leader again. Otherwise, `hbctl check` must not say OK on all servers.

import re
import threading
import time

from machines import must, shell
from run_cluster import until

STEPS = 8
# A hang, the stop of a unit, its rest after a failure and the start of a member can add up.
PATIENCE_S = 30


class History:
    def __init__(self, cluster, dice):
        self.cluster, self.dice = cluster, dice
        # What ends the lasting fault of a machine, and whether it still votes
        self.faults = {}

    def victim(self, among):
        """Mostly the leader, or None if all have a fault"""
        well = [machine for machine in among if machine not in self.faults]
        leader = self.cluster.leader()
        if leader in well and self.dice.random() < 0.7:
            return leader
        return self.dice.choice(well) if well else None

    def power(self, machine):
        machine.power_off()
        return machine.boot, False

    def cut(self, machine):
        machine.cut()
        return lambda: machine.cut(False), False

    def lose(self, machine, hook):
        must(shell(f"nft 'table inet fault {{ chain c {{ type filter hook {hook} priority 0; "
                   "udp dport 7694 drop; }; }'", *machine.network()))
        return lambda: must(shell("nft delete table inet fault", *machine.network())), False

    def deaf(self, machine):
        return self.lose(machine, "input")

    def mute(self, machine):
        return self.lose(machine, "output")

    def blip(self, machine):
        """About as long as the lease"""
        machine.cut()
        time.sleep(self.dice.uniform(0.9, 1.6))
        machine.cut(False)

    def reboot(self, machine):
        machine.shut_down()
        return machine.boot, False

    def stop(self, machine):
        machine.run(f"systemctl stop {machine.unit}")
        return machine.start, False

    def hang(self, server):
        server.freeze()
        return lambda: server.freeze(False), True

    def no_daemon(self, server):
        server.run("systemctl stop hb-units")
        return lambda: server.run("systemctl start hb-units"), True

    def maintenance(self, server):
        server.run("hbctl node maintenance for 1h")
        return lambda: server.run("hbctl node maintenance end"), True

    def move(self, server):
        server.attempt(f"hbctl move {self.cluster.group}")

    def release(self, server):
        server.attempt(f"hbctl lease {self.cluster.group} release")

    def crash(self, server):
        server.attempt(f"systemctl kill -s KILL {self.cluster.unit}")

    def daemon_crash(self, server):
        server.attempt("systemctl kill -s KILL hb-units")

    def new_file(self, server):
        """The others follow at their next boot, or never."""
        self.cluster.file = re.sub(r"(FenceTime=.*\n)?Run=", "FenceTime=" + self.dice.choice(
            ("100ms", "200ms", "500ms")) + "\nRun=", self.cluster.file)
        server.copy_file()
        server.attempt("hbctl apply")

    def move_and_cut(self, server):
        """The cut meets a unit that stops."""
        server.attempt(f"timeout 0.3 hbctl move {self.cluster.group}")
        return self.cut(server)

    def slowly(self, server, cgroup):
        """A fault meets a program that runs only for a moment in each second."""
        def throttle():
            for _ in range(6):
                server.freeze(True, cgroup)
                time.sleep(0.9)
                server.freeze(False, cgroup)
                time.sleep(0.001)
        thread = threading.Thread(target=throttle)
        thread.start()
        fault = self.dice.choice((self.blip, self.cut, self.move_and_cut, self.release))(server)
        thread.join()
        return fault

    def slow_systemd(self, server):
        return self.slowly(server, "init.scope")

    def slow_daemon(self, server):
        return self.slowly(server, "system.slice/hb-units.service")

    def operator(self, server):
        verb = self.dice.choice(("start", "start", "restart", "stop", "try-restart",
                                 "reload-or-restart", "reset-failed", "enable --now"))
        server.attempt(f"timeout 10 systemctl {verb} {self.cluster.unit}")

    def reload(self, server):
        server.run(f"systemctl {self.dice.choice(('daemon-reload', 'daemon-reexec'))}")

    def start_without_hb(self, server):
        fault = self.stop(server)
        server.attempt(f"systemctl start {self.cluster.unit}")
        return fault

    OF_ALL = (power, cut, deaf, mute, blip, reboot, stop)
    OF_SERVERS = (hang, no_daemon, maintenance, move, move, release, crash, daemon_crash, new_file,
                  move_and_cut, slow_systemd, slow_daemon, operator, operator, reload,
                  start_without_hb)

    def heal(self, machine):
        print(f"# {time.time():.3f} {machine.name} is well again")
        self.faults.pop(machine)[0]()

    def step(self):
        if len(self.faults) > 1 or (self.faults and self.dice.random() < 0.4):
            self.heal(self.dice.choice(sorted(self.faults, key=lambda each: each.name)))
        action = self.dice.choice(self.OF_ALL + self.OF_SERVERS)
        machine = self.victim(self.cluster.all if action in self.OF_ALL else self.cluster.servers)
        if not machine:
            return
        print(f"# {time.time():.3f} {machine.name}: {action.__name__}")
        if fault := action(self, machine):
            self.faults[machine] = fault

    def is_known(self):
        running = [server for server in self.cluster.servers if server.kernel]
        return not running or any(server.check()[0] for server in running)

    def await_leader(self):
        cluster = self.cluster
        voters = sum(self.faults.get(machine, (None, True))[1] for machine in cluster.all)
        well = [server for server in cluster.servers if server not in self.faults]
        if voters >= 2 and well:
            assert until(lambda: cluster.leader() in well, PATIENCE_S), "no leader"
        else:
            assert until(lambda: cluster.leader() or self.is_known(), PATIENCE_S), \
                "no leader, but each check is OK"

    def run(self):
        self.await_leader()
        for _ in range(STEPS):
            self.step()
            # Every third fault follows at once.
            time.sleep(self.dice.uniform(0, 2))
            if self.dice.random() < 2 / 3:
                self.await_leader()
        for machine in list(self.faults):
            self.heal(machine)
        self.await_leader()
