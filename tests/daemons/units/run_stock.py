#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Random histories of Debian's Redis, nginx and cron, as their packages leave them: enabled, and
# without a change to their units. The server and the number of a history decide its set-up and its
# steps. FIRST and LAST choose the numbers. tests/lib/debian_server.py has the judge.

import functools
import os
import random
import sys

import debian_server
from debian_server import Lab
from nodes import main
from pages import blocks
from run_history import History

SERVERS = ("redis-server", "nginx", "cron")


class StockHistory(History):
    def upgrade(self, server):
        if server.number == 1:
            server.upgrade()

    def upgrade_pam(self, server):
        if server.number == 1:
            server.upgrade_pam()

    def upgrade_without_hb(self, server):
        fault = self.stop(server)
        self.upgrade(server)
        return fault

    def wrong_file(self, server):
        """hb cannot start, and web-1 boots with its enabled unit."""
        def mend():
            server.copy_file()
            server.run("systemctl restart hb hb-units")
        server.write("/etc/hb/hb.conf", server.text().replace("Holders", "Holdres"))
        if server.number == 1:
            server.shut_down()
            server.boot()
        server.attempt(f"systemctl restart hb || :; systemctl start {self.cluster.unit}")
        return mend, False

    def quick_boot(self, server):
        server.power_off()
        server.boot()

    OF_SERVERS = (*History.OF_SERVERS, upgrade, upgrade, upgrade_without_hb, wrong_file, wrong_file,
                  quick_boot, upgrade_pam)

    def victim(self, among):
        """Half of the steps meet the real server, also while it is the standby."""
        one = self.cluster.servers[0]
        return one if one not in self.faults and self.dice.random() < 0.5 else super().victim(among)


def history(server, number, *_):
    dice = random.Random(f"{server} {number}")
    more = dice.choice(("", "Preempt=2s\n")) + dice.choice(("", "Address=10.0.0.100/24\n"))
    if server == "redis-server" and number % 2:
        more += blocks("leader", "Move a server that hangs")[0]
    with Lab(server, more, first=dice.choice(("web-1", "web-1", "web-2"))) as lab:
        lab.start()
        StockHistory(lab, dice).run()
        print(f"# {server} {number}: {len(lab.notes('start'))} starts")


numbers = range(int(os.environ.get("FIRST", "1")), int(os.environ.get("LAST", "1")) + 1)
tests_of_histories = {f"{server}_{n}": functools.partial(history, server, n)
                      for n in numbers for server in SERVERS}
sys.exit(main(globals(), debian_server.install))
