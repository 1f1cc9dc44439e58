# SPDX-License-Identifier: GPL-2.0
#
# A cluster in one guest with simulated time. Nodes are network namespaces on two switches.
# Each node watches its neighbours up to two places further on a circle, over one or both of
# the networks. The world does the operations of a plan and writes down in a history what was
# done.
#
#   +-----------+   +-----------+
#   | n0        |   | n1        |   ...
#   | eth0 eth1 |   | eth0 eth1 |
#   +--+----+---+   +--+----+---+
#     p0-n0 |         p0-n1 |        netdev filters, set `cut`
#   ===+====|==========+====|=====   br0
#         p1-n0           p1-n1
#   ========+===============+=====   br1

import contextlib
import json
import os
import secrets
import subprocess
import threading
import time

import nftables

import client
import nemesis
from history import History, now_ns

REACH = 2
NETWORKS = (0, 1)
WATCHED = 2     # nodes with an `hbctl monitor`
STALL = "/sys/module/hb_stall/parameters/stall"


def run(*words, text=None):
    return subprocess.run(words, check=True, stdout=subprocess.PIPE,
                          input=text and text.encode()).stdout


class Filter(nftables.Nftables):
    """nft in this process, because most operations use it."""

    def do(self, text):
        code, _, error = self.cmd(text)
        if code:
            raise RuntimeError(f"nft: {text}: {error}")


def until(what, condition, step_s, seconds=300):
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            raise RuntimeError(f"{what}: not within {seconds} s")
        time.sleep(step_s)


class Monitor(threading.Thread):
    """`hbctl monitor` of one node. Keeps each event with the time when it was read."""

    def __init__(self, node):
        super().__init__()
        self.told = []
        self.process = subprocess.Popen(("hbctl", "-n", node, "-j", "monitor"),
                                        stdout=subprocess.PIPE)
        while b'"sync"' not in self.process.stdout.readline():
            pass
        self.start()

    def run(self):
        for line in self.process.stdout:
            self.told.append((now_ns(), line))

    def end(self):
        time.sleep(0.001)
        self.process.kill()
        self.process.wait()
        self.join()
        self.told = [(when, json.loads(line)) for when, line in self.told]


class Life:
    """One life of a node, and what the node reported in it."""

    def __init__(self, node, watched):
        self.node, self.begin_ns, self.end_ns = node, now_ns(), None
        self.client = client.Client(node)
        self.states, self.changes = {}, []      # of its services
        self.since, self.stats_before = self.client.next_event(), self.client.do("stats-get")
        self.monitor = Monitor(node) if watched else None

    def end(self):
        """Read all that the node says of itself, again if an event comes meanwhile."""
        self.events = None
        while self.events is None or self.client.next_event() != self.since + len(self.events):
            self.end_ns = now_ns()
            self.events = self.client.events(self.since)
            self.peers = self.client.dump("peer-get")
            self.services = self.client.dump("service-get")
            self.stats = self.client.do("stats-get")
        self.client.close()
        if self.monitor:
            self.monitor.end()


class Switches:
    """Who does not hear whom. Cuts may overlap. A way that two operations have cut is whole
    again when both are over. A way is a network, a sender and a receiver."""

    def __init__(self, names):
        self.address = {(net, name): f"10.{8 + net}.{i >> 8}.{i & 255}"
                        for net in NETWORKS for i, name in enumerate(names, 1)}
        self.mac = {(net, name): f"02:00:00:{net:02x}:{i >> 8:02x}:{i & 255:02x}"
                    for net in NETWORKS for i, name in enumerate(names)}
        self.names, self.cuts, self.history, self.filter = names, {}, None, Filter()
        for net in NETWORKS:
            run("ip", "link", "add", f"br{net}", "type", "bridge")
            run("ip", "link", "set", f"br{net}", "up")
        self.filter.do("""table netdev nemesis {
            set cut { type ipv4_addr . ipv4_addr; }; }""")
        for name in names:
            self.plug(name)

    def plug(self, name):
        """Make a namespace with a cable to each switch."""
        run("ip", "netns", "add", name)
        for net in NETWORKS:
            port, mine = f"p{net}-{name}", (net, name)
            run("ip", "-batch", "-", text=f"""
                link add {port} type veth peer name eth{net} netns {name} \
                    address {self.mac[mine]}
                link set {port} master br{net} up""")
            run("ip", "-n", name, "-batch", "-", text=f"""
                addr add {self.address[mine]}/16 dev eth{net}
                link set eth{net} up
                """ + "\n".join(
                    f"neigh add {self.address[net, other]} lladdr {self.mac[net, other]} "
                    f"dev eth{net}" for other in self.names if other != name))
            self.filter.do(f"""table netdev nemesis {{
                chain {port} {{ type filter hook ingress device "{port}" priority 0;
                    ip saddr . ip daddr @cut drop; }}; }}""")

    def unplug(self, name):
        for net in NETWORKS:
            self.filter.do(f"delete chain netdev nemesis p{net}-{name}")
        run("ip", "netns", "del", name)
        until("its ports go", lambda: not any(os.path.exists(
            f"/sys/class/net/p{net}-{name}") for net in NETWORKS), 0.005)

    def change(self, verb, ways):
        if ways:
            elements = ", ".join(f"{self.address[net, a]} . {self.address[net, b]}"
                                 for net, a, b in ways)
            self.filter.do(f"{verb} element netdev nemesis cut {{ {elements} }}")

    def cut(self, ways, since_ns=None):
        new = [way for way in ways if not self.cuts.get(way)]
        self.change("add", new)
        for way in ways:
            self.cuts[way] = self.cuts.get(way, 0) + 1
        for way in new:
            self.history.cuts.setdefault(way, []).append([since_ns or now_ns(), None])

    def mend(self, ways):
        for way in ways:
            self.cuts[way] -= 1
        whole = [way for way in ways if not self.cuts[way]]
        self.change("delete", whole)
        for way in whole:
            self.history.cuts[way][-1][1] = now_ns()


def ways_of(op):
    """Every way that an operation cuts."""
    return [(net, *pair) for net in op.get("networks", NETWORKS) for pair in op["pairs"]]


class World:
    def __init__(self, names):
        self.names, self.switch = names, Switches(names)

    def peers_of(self, name):
        n, i = len(self.names), self.names.index(name)
        return sorted({self.names[(i + d) % n]
                       for d in range(-REACH, REACH + 1) if d % n})

    def begin(self, plan):
        """Give all nodes a new life, and wait until all are up. Beats carry 32 bits of a
        clock in us: let them wrap in the middle of the plan."""
        self.plan, self.slot, self.lives = plan, 1, {}
        # seed 0 has its first cut there
        middle_ns = (nemesis.QUIET + (nemesis.EPISODE / 2 if plan.seed else
                                      nemesis.LONG / 2)) * plan.unit_ms * 10**6
        time.sleep((-now_ns() - middle_ns) % (2**32 * 1000) / 1e9)
        self.history = self.switch.history = History(plan)
        self.history.set_clock()
        self.key = secrets.token_bytes(32)
        for name in self.names:
            for peer in self.peers_of(name):
                self.history.set_interval(name, peer, plan.interval_ms)
        for name in self.names:
            self.start(name)
        self.wait_until_up()

    def start(self, name):
        life = self.lives[name] = Life(name, name in self.names[:WATCHED])
        self.history.lives.append(life)
        life.client.do("node-set", name=name, key_send=self.slot,
                       key=[{"slot": self.slot, "secret": self.key}])
        node = life.client.do("node-get")
        life.id, life.incarnation = node["id"], node["incarnation"]
        for peer in self.peers_of(name):
            life.client.do("peer-new", name=peer,
                           path=[{"addr4": self.switch.address[net, peer]}
                                 for net in range(self.plan.networks)],
                           interval_us=self.plan.interval_ms * 1000,
                           multiplier=self.plan.multiplier)

    def stop(self, name):
        self.lives.pop(name).end()

    def wait_until_up(self):
        until("all up", lambda: all(life.client.all_up() for life in self.lives.values()),
              self.plan.unit_ms / 1000)

    def end(self):
        """End every life, and then remove the peers."""
        time.sleep(self.plan.unit_ms / 1000)    # for the last news
        self.history.survivors = list(self.lives.values())
        for name in list(self.lives):
            self.stop(name)
        for name in self.names:
            with contextlib.closing(client.Client(name)) as node:
                node.do("peer-del", all=True)
                for service in node.dump("service-get"):
                    node.do("service-del", name=service["name"])
        time.sleep(1)

    # How operations begin and end

    def begin_cut(self, op):
        self.switch.cut(ways_of(op))

    def end_cut(self, op):
        self.switch.mend(ways_of(op))

    def begin_netem(self, op):
        if op["node"] in self.lives:
            run("tc", "-n", op["node"], "qdisc", "replace", "dev", "eth0", "root", "netem",
                *op["netem"].split())
            self.history.shaped.setdefault(op["node"], []).append([now_ns(), None])

    def end_netem(self, op):
        # a restart has removed it already
        subprocess.run(("tc", "-n", op["node"], "qdisc", "del", "dev", "eth0", "root"),
                       check=False, stderr=subprocess.DEVNULL)
        for span in self.history.shaped.get(op["node"], ()):
            span[1] = span[1] or now_ns()

    def begin_stall(self, op):
        began = now_ns()
        with open(STALL, "w", encoding="ascii") as out:
            out.write(f"0 {op['for']}")
        self.history.stalls.append((began, now_ns()))

    def begin_storm(self, op):
        self.begin_cut(op)
        for length in op["stalls"]:
            self.begin_stall({"for": length})
            time.sleep(op["pause"] / 1000)

    end_storm = end_cut

    begin_crash = begin_cut

    def end_crash(self, op):
        """Nobody hears the goodbye of the old life."""
        name = op["pairs"][0][0]
        self.stop(name)
        self.switch.unplug(name)
        self.switch.plug(name)
        self.start(name)
        self.end_cut(op)

    def begin_restart(self, op):
        """The other nodes hear a goodbye. Then the node is away for a while."""
        name = op["node"]
        op["pairs"] = [pair for other in self.names if other != name
                       for pair in ((name, other), (other, name))]
        self.stop(name)
        began = now_ns()
        self.switch.unplug(name)
        self.switch.cut(ways_of(op), began)

    def end_restart(self, op):
        self.switch.plug(op["node"])
        self.end_cut(op)
        self.start(op["node"])

    def begin_step(self, op):
        time.clock_settime(time.CLOCK_REALTIME,
                           time.clock_gettime(time.CLOCK_REALTIME) + op["seconds"])
        self.history.set_clock()

    def peer_of(self, op):
        peers = self.peers_of(op["node"])
        return peers[int(op["which"] * len(peers))]

    def begin_disable(self, op):
        one, other = op["node"], self.peer_of(op)
        op["pairs"] = [(one, other), (other, one)]
        self.history.disabled.setdefault((one, other), []).append([now_ns(), None])
        self.lives[one].client.do("peer-set", name=other, enabled=0)
        self.begin_cut(op)

    def end_disable(self, op):
        one, other = op["pairs"][0]
        self.end_cut(op)
        self.lives[one].client.do("peer-set", name=other, enabled=1)
        self.history.disabled[one, other][-1][1] = now_ns()

    def begin_retime(self, op):
        peer = self.peer_of(op)
        self.history.set_interval(op["node"], peer, op["interval_ms"])
        self.lives[op["node"]].client.do("peer-set", name=peer,
                                         interval_us=op["interval_ms"] * 1000)

    def end_retime(self, op):
        self.begin_retime({**op, "interval_ms": self.plan.interval_ms})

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
        old, self.slot = self.slot, 3 - self.slot
        self.key = secrets.token_bytes(32)
        for words in ({"key": [{"slot": self.slot, "secret": self.key}]},
                      {"key_send": self.slot}, {"key": [{"slot": old}]}):
            for life in self.lives.values():
                life.client.do("node-set", **words)


def steps(world, plan):
    """What to do, with its moment in ms from the begin, in order."""
    todo = []
    for op in plan.operations:
        kind = next((kind for kind in (op["op"], "netem" if "netem" in op else "cut")
                     if hasattr(world, f"begin_{kind}")))
        todo.append((op["at"], getattr(world, f"begin_{kind}"), op))
        if hasattr(world, f"end_{kind}"):
            todo.append((op["at"] + op["for"], getattr(world, f"end_{kind}"), op))
    return sorted(todo, key=lambda step: step[0])


def live(world, plan):
    """Do all that the plan has, at its time, or later if a stall took too long."""
    world.begin(plan)
    began = now_ns()
    for at_ms, what, op in steps(world, plan):
        time.sleep(max(0, began + at_ms * 10**6 - now_ns()) / 1e9)
        what(op)
