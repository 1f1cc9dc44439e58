# SPDX-License-Identifier: GPL-2.0
#
# In a cloud, the address is on the loopback device, and the provider routes it to the machine that
# has called last. A machine calls once whenever its program says that it has become the holder.

import threading
import time

PERIOD_S = 0.05


class Provider:
    """`terms` has what each machine's term() was at its last call."""

    def __init__(self, site):
        self.site, self.terms, self.ended = site, {}, False
        self.thread = threading.Thread(target=self.work)
        self.thread.start()

    def work(self):
        while not self.ended:
            for machine in list(self.site.machines.values()):
                self.listen_to(machine)
            time.sleep(PERIOD_S)

    def listen_to(self, machine):
        address = self.site.setup.address
        term = machine.holds() and machine.term()
        if term and term != self.terms.get(machine):
            self.site.visitor.node.ip(f"route replace {address(100)} via {address(machine.number)}")
        self.terms[machine] = term

    def close(self):
        self.ended = True
        self.thread.join()
