# SPDX-License-Identifier: GPL-2.0
#
# A cluster in one guest with simulated time. The world does the operations of a plan, on the
# nodes and on network.py, and writes down in a history what was done.

import contextlib
import secrets
import time

import client
import nemesis
from faults import FAULTS
from history import MS, History, now_ns
from life import Life
from network import NETWORKS, NOBODY, Network, address, until

WATCHED = 2     # nodes with an `hbctl monitor`
STALL = "/sys/module/hb_stall/parameters/stall"


def ways_of(op):
    """Every way that an operation cuts."""
    return [(net, *pair) for net in op.get("networks", NETWORKS) for pair in op["pairs"]]


class World:
    def __init__(self, names):
        self.names, self.network = names, Network(names)
        self.peers_of = self.network.peers_of

    def begin(self, plan):
        """Give all nodes a new life, and wait until all are up. Beats carry 32 bits of a
        clock in us: in some plans they wrap in the middle."""
        self.plan, self.slot, self.lives = plan, 1, {}
        if plan.wraps:
            # seed 0 has its first cut there
            middle_ns = (nemesis.QUIET + (nemesis.EPISODE / 2 if plan.seed else
                                          nemesis.LONG / 2)) * plan.unit_ms * MS
            time.sleep((-now_ns() - middle_ns) % (2**32 * 1000) / 1e9)
        self.history = History(plan)
        self.history.set_clock()
        self.key = secrets.token_bytes(32)
        self.network.admit(strict=plan.local == "own")
        for name in self.names:
            for peer in self.peers_of(name):
                self.history.configure(name, peer, plan.settings)
        for name in self.names:
            self.start(name)
        self.wait_until_up()

    def path(self, card, peer):
        plan = self.plan
        path = {f"addr{plan.family}": address(plan.family, card.net, self.network.hosts[peer])}
        if plan.device == "ifindex" and card.index:
            path["ifindex"] = card.index
        elif plan.device:
            path["ifname"] = card.name
        if plan.local:
            path[f"local{plan.family}"] = address(plan.family, card.net,
                                                  card.host if plan.local == "own" else NOBODY)
        return path

    def start(self, name):
        began = now_ns()
        life = self.lives[name] = Life(name, self.network.spaces[name],
                                       name in self.names[:WATCHED])
        self.history.lives.append(life)
        life.devices = [self.network.cards[net, name].named for net in NETWORKS]
        life.client.do("node-set", name=name, key_send=self.slot, report_absent=0,
                       key=[{"slot": self.slot, "secret": self.key}])
        node = life.client.do("node-get")
        life.id, life.incarnation = node["id"], node["incarnation"]
        for peer in self.peers_of(name):
            life.client.do("peer-new", name=peer, **self.history.settings[name, peer][-1][1],
                           path=[self.path(self.network.cards[net, name], peer)
                                 for net in range(self.plan.networks)])
        self.history.trouble(ways_of({"pairs": self.pairs_of(name)}), "life", began).over()

    def pairs_of(self, name):
        return nemesis.both_ways([name], self.peers_of(name))

    def stop(self, name):
        self.lives.pop(name).end()

    def unplug(self, name):
        """All that was done to the cards of the node ends with them."""
        cards = [self.network.cards[net, name] for net in NETWORKS]
        self.network.unplug(name)
        for net, card in enumerate(cards):
            for trouble in card.fault["troubles"] if card.fault else ():
                trouble.over()
            self.history.lag(net, name, 0)
        self.history.shape(name, False)

    def wait_until_up(self):
        until("all up", lambda: all(life.client.all_up() for life in self.lives.values()),
              self.plan.unit_ms / 1000, 60)

    def end(self):
        """End every life, and then remove the peers."""
        time.sleep(self.plan.unit_ms / 1000)    # for the last news
        self.history.survivors = list(self.lives.values())
        for name in list(self.lives):
            self.stop(name)
        for name in self.names:
            with contextlib.closing(client.Client(self.network.spaces[name])) as node:
                node.do("peer-del", all=True)
                for service in node.dump("service-get"):
                    node.do("service-del", name=service["name"])
        for card in self.network.cards.values():
            card.unqueue(self.network.home, card.port)
        time.sleep(1)

    # How operations begin and end

    def begin_cut(self, op, cause="cut", began=None):
        began = began or now_ns()
        self.network.cut(ways_of(op))
        op["trouble"] = self.history.trouble(ways_of(op), cause, began, sure=True)

    def end_cut(self, op):
        op["trouble"].ending()
        self.network.mend(ways_of(op))
        op["trouble"].over()

    def begin_netem(self, op):
        if card := self.network.cards.get((0, op["node"])):
            self.history.shape(op["node"], True)
            card.queue(card.space, card.cable, **op["netem"])

    def end_netem(self, op):
        if card := self.network.cards.get((0, op["node"])):
            card.unqueue(card.space, card.cable)
            self.history.shape(op["node"], False)

    def begin_lag(self, op):
        """All ports of the operation are one queue that fills."""
        began, ways, step_ns = now_ns(), [], 0
        for net in op.get("networks", (0,)):
            for node in op["nodes"]:
                if card := self.network.cards.get((net, node)):
                    card.queue(self.network.home, card.port, delay_us=op["delay_ms"] * 1000,
                               fifo=self.plan.fifo)
                    more_ns = self.history.lag(net, node, op["delay_ms"] * MS)
                    ways += [(net, peer, node) for peer in self.peers_of(node) if more_ns > 0]
                    step_ns = max(step_ns, more_ns)
        self.history.trouble(ways, "lag", began).over(step_ns)

    def end_lag(self, op):
        self.begin_lag({**op, "delay_ms": 0})

    def begin_fault(self, op):
        """A card has one fault at a time."""
        op["repairs"] = []
        for net in op.get("networks", (0,)):
            card = self.network.cards.get((net, op["node"]))
            if not card or card.fault:
                continue
            began, fault = now_ns(), FAULTS[op["fault"]](card, self.plan, op)
            harm = next(fault)
            sure = ([(net, card.node, peer) for peer in harm.out] +
                    [(net, peer, card.node) for peer in harm.back])
            perhaps = [(net, card.node, peer) for peer in harm.perhaps]
            card.fault = {"name": op["fault"], "troubles": [
                self.history.trouble(sure, harm.cause, began, sure=True, node=card.node),
                self.history.trouble(perhaps, harm.cause, began, node=card.node)]}
            op["repairs"].append((card, fault, harm))
            if harm.blinks:
                self.blink(card, began)

    def blink(self, card, began):
        ways = [(card.net, *pair) for pair in self.pairs_of(card.node)]
        self.history.trouble(ways, "device", began, node=card.node).over()

    def is_plugged(self, card):
        return self.network.cards.get((card.net, card.node)) is card

    def end_fault(self, op):
        for card, fault, harm in op["repairs"]:
            if not self.is_plugged(card):
                continue
            for trouble in card.fault["troubles"]:
                trouble.ending()
            began = now_ns()
            next(fault, None)
            if harm.blinks:
                self.blink(card, began)
            for trouble in card.fault["troubles"]:
                trouble.over()
            card.fault = None

    def begin_float(self, op):
        """The address stays while the device comes and goes."""
        op["cards"] = []
        for net in op.get("networks", (0,)):
            card = self.network.cards.get((net, op["node"]))
            if card and not card.fault and not card.floating:
                card.float(address(self.plan.family, net, NOBODY + card.host))
                op["cards"].append(card)

    def end_float(self, op):
        for card in filter(self.is_plugged, op["cards"]):
            # A fault may have taken the address or the device away, or all other addresses.
            began = now_ns()
            with contextlib.suppress(OSError) if card.fault else contextlib.nullcontext():
                card.sink(*card.floating)
            if card.fault and card.fault["name"] == "withdraw":
                self.blink(card, began)

    def begin_stall(self, op):
        began = now_ns()
        with open(STALL, "w", encoding="ascii") as out:
            out.write(f"0 {op['for']}")
        self.history.stall(began, now_ns())

    def begin_storm(self, op):
        self.begin_cut(op)
        for length in op["stalls"]:
            self.begin_stall({"for": length})
            time.sleep(op["pause"] / 1000)

    end_storm = end_cut

    def begin_crash(self, op):
        self.begin_cut(op, "life")

    def end_crash(self, op):
        """Nobody hears the goodbye of the old life."""
        name = op["pairs"][0][0]
        self.stop(name)
        self.unplug(name)
        self.network.plug(name)
        self.start(name)
        self.end_cut(op)

    def begin_restart(self, op):
        """The other nodes hear a goodbye. Then the node is away for a while."""
        op["pairs"] = self.pairs_of(op["node"])
        self.stop(op["node"])
        began = now_ns()
        self.unplug(op["node"])
        self.begin_cut(op, "life", began)

    def end_restart(self, op):
        self.network.plug(op["node"])
        self.end_cut(op)
        self.start(op["node"])

    begin_late = begin_restart

    def end_late(self, op):
        """hb starts before the devices exist."""
        self.network.plug(op["node"], late=True)
        self.start(op["node"])
        time.sleep(op["wait_ms"] / 1000)
        self.network.equip(op["node"])
        self.end_cut(op)

    def begin_step(self, op):
        time.clock_settime(time.CLOCK_REALTIME,
                           time.clock_gettime(time.CLOCK_REALTIME) + op["seconds"])
        self.history.set_clock()

    def begin_disable(self, op):
        (one, other), began = op["pairs"][0], now_ns()
        self.history.disabled.setdefault((one, other), []).append([began, None])
        self.lives[one].client.do("peer-set", name=other, enabled=0)
        self.begin_cut(op, "life", began)

    def end_disable(self, op):
        one, other = op["pairs"][0]
        self.end_cut(op)
        self.lives[one].client.do("peer-set", name=other, enabled=1)
        self.history.disabled[one, other][-1][1] = now_ns()
        op["trouble"].over()

    def begin_set(self, op):
        """A node that is away gets the settings when it starts."""
        for node, peer in op["pairs"]:
            self.history.configure(node, peer, op["settings"])
            if node in self.lives:
                self.lives[node].client.do("peer-set", name=peer, **op["settings"])

    def end_set(self, op):
        self.begin_set({**op, "settings": {
            key: self.plan.settings.get(key, nemesis.DEFAULTS.get(key))
            for key in op["settings"]}})

    def begin_service(self, op):
        """The name of a service tells the life of its node."""
        life, state = self.lives.get(op["node"]), op["state"]
        name = life and f"{life.begin_ns}-{op['which']}"
        if not life or life.states.get(name, "none") == state:
            return
        life.changes.append((now_ns(), name, state))
        if state == "none":
            life.client.do("service-del", name=name)
            del life.states[name]
        else:
            life.client.do("service-set" if name in life.states else "service-new",
                           name=name, state=state)
            life.states[name] = state

    def begin_roll(self, _op):
        """A packet that is on its way with the old key is lost."""
        old, self.slot, began = self.slot, 3 - self.slot, now_ns()
        self.key = secrets.token_bytes(32)
        for words in ({"key": [{"slot": self.slot, "secret": self.key}]},
                      {"key_send": self.slot}, {"key": [{"slot": old}]}):
            for life in self.lives.values():
                life.client.do("node-set", **words)
        ways = [(net, peer, node) for net, node in self.history.lags
                for peer in self.peers_of(node) if self.history.lag_ns(net, node, began, began)]
        self.history.trouble(ways, "cut", began).over()


def steps(world, plan):
    """What to do, with its moment in ms from the begin, in order."""
    todo = []
    for op in plan.operations:
        kind = op.get("as", op["op"])
        kind = kind if hasattr(world, f"begin_{kind}") else "cut"
        todo.append((op["at"], getattr(world, f"begin_{kind}"), op))
        if hasattr(world, f"end_{kind}"):
            todo.append((op["at"] + op["for"], getattr(world, f"end_{kind}"), op))
    return sorted(todo, key=lambda step: step[0])


def live(world, plan):
    """Do all that the plan has, at its time, or later if a stall took too long."""
    world.begin(plan)
    began = now_ns()
    for at_ms, what, op in steps(world, plan):
        time.sleep(max(0, began + at_ms * MS - now_ns()) / 1e9)
        what(op)
    # The last packets leave the queues, and what follows from them happens.
    time.sleep(3 * max((op.get("delay_ms", 0) for op in plan.operations), default=0) / 1000)
