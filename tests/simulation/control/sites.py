# SPDX-License-Identifier: GPL-2.0
#
# The set-up that both programs get, each on its own switches: machines, their servers, and the
# faults of their cables. Machine N has 10.0.0.N or fd00::N on eth0, in the clients' network, and
# may have eth1 in a second network. n1 and n2 are the servers. A site also writes down the facts
# for the judge. programs.py adds what differs between hb and keepalived.

import contextlib
import dataclasses
import os
import signal
import subprocess
import time

from client import REPEAT_S, Client
from cloud import Provider
from nodes import HELPERS, Node
from subnet import CLIENT, batch, card, has, inside, sysctl

SERVERS, WITNESS, NEWCOMER = (1, 2), 3, 4
# A machine's own firewall drops all IP packets in these hooks, in all networks.
FIREWALLS = {"firewall": ("input", "output"), "firewall outwards": ("output",)}
# What each situation needs of a set-up. Only a pair gets the last one.
SITUATIONS = {
    "second network": {"networks": 2, "daemon": False},
    "hang": {"service": ""},
    "outage": {"networks": 1, "timeout_s": 1.2, "preempt": False},
    "cloud": {"networks": 1, "cache": False},
}


def other_than(server):
    return sum(SERVERS) - server


@dataclasses.dataclass(frozen=True)
class Setup:
    """The timeout is hb's default or keepalived's. With `service`, the address follows the server,
    which hb knows as a "process", as a "unit", or by a "check", which keepalived runs as a
    vrrp_script. A `pair` has no witness. With `cache`, the switch
    answers ARP and neighbour solicitations for n1, as a leaf of EVPN does, also after its death.
    With `daemon`, the witness is hb-witness, which uses only the clients' network. A `situation`
    is a key of SITUATIONS, with which the history begins."""

    networks: int
    ipv6: bool
    timeout_s: float
    preempt: bool
    service: str
    pair: bool = False
    cache: bool = False
    daemon: bool = False
    situation: str = ""

    @classmethod
    def draw_servers(cls, dice):
        return cls(networks=dice.choice((1, 2, 2)), ipv6=dice.random() < 0.5,
                   timeout_s=dice.choice((1.2, 1.2, 3.6)), preempt=dice.random() < 0.3,
                   service=dice.choice(("", "", "process", "unit")))

    @classmethod
    def draw(cls, dice):
        return dataclasses.replace(cls.draw_servers(dice), daemon=dice.random() < 0.5)

    @classmethod
    def draw_pair(cls, dice):
        return dataclasses.replace(cls.draw_servers(dice), networks=dice.choice((1, 1, 2)),
                                   pair=True, cache=dice.random() < 0.3)

    def in_situation(self, number):
        name = list(SITUATIONS)[number % (len(SITUATIONS) - (not self.pair))]
        return dataclasses.replace(self, situation=name, **SITUATIONS[name])

    def freezes(self):
        """Only then do the machines need hb-act, which makes a history slower."""
        return self.service == "check" or self.situation == "hang"

    def address(self, number, network=0):
        return f"fd0{network}::{number}" if self.ipv6 else f"10.{network}.0.{number}"

    def prefix(self, number, network=0):
        return f"{self.address(number, network)}/{64 if self.ipv6 else 24}"


@dataclasses.dataclass(frozen=True)
class Facts:
    """What the history has done to one machine, and not what a program makes of it. `fault` is
    "power", "stop", "crash", or a key of Machine.faults(). `mark` is "claim" or "maintenance". With
    `unheard`, the other server gets neither its heartbeats nor its VRRP."""

    fault: str = ""
    mark: str = ""
    started: float = 0
    unheard: bool = False


class Machine:
    """It gets a new namespace at each boot, so nothing outlasts a loss of power."""

    def __init__(self, site, number):
        self.site, self.setup, self.number = site, site.setup, number
        self.name, self.port = f"n{number}", f"port{number}"
        self.node = self.server = None
        self.facts, self.boots, self.wrong_key = Facts("power"), 0, False

    def note(self, **facts):
        self.facts = dataclasses.replace(self.facts, **facts)
        self.site.timeline.append((time.monotonic(), {
            number: machine.facts for number, machine in self.site.machines.items()}))

    def ports(self):
        return [self.port, f"back{self.number}"][:self.setup.networks]

    def plug_in(self):
        self.boots += 1
        self.node = Node(f"{self.site.name}-{self.name}-{self.boots}")
        for name, value in (("ipv6/conf/default/accept_dad", 0), ("ipv4/tcp_retries2", 255),
                            ("ipv4/tcp_rto_max_ms", 1000 * REPEAT_S)):
            sysctl(self.node, name, value)
        ports = self.ports()[:1 if self.number == CLIENT else None]
        batch(self.site.switch, *(
            f"link add {port} up master br{each} type veth peer name eth{each} "
            f"netns {self.node.space} address {card(self.number + 100 * each).hex(':')}"
            for each, port in enumerate(ports)))
        batch(self.node, "link set lo up", *(line for each in range(len(ports)) for line in (
            f"link set eth{each} up",
            f"addr add {self.setup.prefix(self.number, each)} dev eth{each}")))

    def tell_the_cache(self, present):
        """A port of the switch stands in while the machine is away."""
        if not self.setup.cache or self.number != 1:
            return
        entry = card(1).hex(":"), "dev", self.port if present else "far", "master"
        if present:
            batch(self.site.switch, f"link set {self.port} type bridge_slave neigh_suppress on")
        inside(self.site.switch, "bridge", "fdb", "replace", *entry, "static")

    def boot(self):
        self.plug_in()
        self.tell_the_cache(present=True)
        self.note(fault="", mark="")
        if self.setup.pair:
            self.site.filter(self)
        self.start(boots=True)
        if self.number in SERVERS:
            self.start_server()

    def lose_power(self):
        """All ports fall silent first, or it could tell of a lost carrier in the other network."""
        batch(self.site.switch, *(f"link set {port} nomaster" for port in self.ports()),
              *(f"link del {port}" for port in self.ports()))
        self.tell_the_cache(present=False)
        self.note(fault="power")
        self.kill()
        if self.server:
            self.kill_server()
        remove(self.node)
        self.node = None

    def shut_down(self):
        """The order of the units at a reboot"""
        self.hand_over()
        if self.server:
            self.stop_server()
        self.say_goodbye()
        self.lose_power()

    def spawn(self, *words, **options):
        return subprocess.Popen(("nsenter", f"--net=/run/netns/{self.node.space}", *words),
                                **options)

    def server_words(self):
        return f"{HELPERS}/echoer", str(self.number)

    def start_server(self):
        self.server = self.spawn(*self.server_words())

    def stop_server(self):
        self.server.terminate()
        self.server.wait()
        self.server = None

    def kill_server(self):
        self.server.kill()
        self.server.wait()
        self.server = None

    def restart_server(self):
        self.stop_server()
        self.start_server()

    def drop_heartbeats(self, senders, table="deaf"):
        """Its firewall drops them and VRRP, in all networks."""
        cards = ", ".join(card(number + 100 * each).hex(":") for number in senders
                          for each in range(2))
        inside(self.node, "nft",
               f"table inet {table} {{ chain c {{ type filter hook input priority 0; "
               f"ether saddr {{ {cards} }} meta l4proto {{ udp, 112 }} drop; }}; }}")

    def signal_all(self, number):
        """The second round gets the processes that were born during the first."""
        for _ in range(2):
            for pid in subprocess.check_output(("ip", "netns", "pids", self.node.space)).split():
                with contextlib.suppress(ProcessLookupError):
                    os.kill(int(pid), number)

    def faults(self):
        """How each other fault begins and ends. The first four hit only eth0."""
        def link(words):
            def change():
                batch(self.site.switch, f"link set {self.port} {words}")
                self.tell_the_cache(present=words in ("up", "master br0"))
            return change

        def loss(node, device):
            return [lambda verb=verb: inside(node, "tc", "qdisc", verb, "dev", device, "root",
                                             "netem", "loss", "100%") for verb in ("add", "del")]

        def firewall(senders):
            return (lambda: self.drop_heartbeats(senders),
                    lambda: inside(self.node, "nft", "delete table inet deaf"))

        def shut(hooks):
            chains = " ".join(f"chain {hook} {{ type filter hook {hook} priority 0; "
                              f"{hook[0]}ifname != lo drop; }};" for hook in hooks)
            return (lambda: inside(self.node, "nft", f"table inet shut {{ {chains} }}"),
                    lambda: inside(self.node, "nft", "delete table inet shut"))
        return {"cable": (link("down"), link("up")),
                "cut": (link("nomaster"), link("master br0")),
                "loss inwards": loss(self.site.switch, self.port),
                "loss outwards": loss(self.node, "eth0"),
                "deaf to all": firewall((*SERVERS, WITNESS, NEWCOMER)),
                "deaf to servers": firewall(SERVERS),
                "freeze": (lambda: self.signal_all(signal.SIGSTOP),
                           lambda: self.signal_all(signal.SIGCONT)),
                **{fault: shut(hooks) for fault, hooks in FIREWALLS.items()}}

    def suffer(self, fault):
        if fault == "power":
            return self.lose_power()
        self.note(fault=fault)
        return {"stop": self.stop, "crash": self.kill_server}.get(
            fault, lambda: self.faults()[fault][0]())()

    def plug_in_late(self):
        """Its cable is back, but the port forwards nothing yet, as with spanning tree."""
        batch(self.site.switch, f"link set {self.port} nomaster", f"link set {self.port} up")
        self.note(fault="cut")

    def holds(self):
        """It has the address, and the clients' network."""
        with contextlib.suppress(OSError, AttributeError):
            return self.facts.fault not in ("power", "cable", "cut", "freeze", *FIREWALLS) and \
                has(self.node, self.setup.address(100))
        return False

    def mend(self):
        fault = self.facts.fault
        {"power": self.boot, "stop": self.start, "crash": self.start_server}.get(
            fault, lambda: self.faults()[fault][1]())()
        self.note(fault="")


def remove(node):
    node.ynl.sock.close()
    node.close()


class Site:
    """`timeline` has the facts of all machines after each change. `refusals` has the commands that
    have failed. `extra` and `order` are what an operator changes in the file."""

    name, machine, numbers = None, Machine, SERVERS

    def __init__(self, setup):
        self.setup, self.timeline, self.refusals = setup, [], []
        self.extra, self.order = False, SERVERS
        self.switch = Node(f"{self.name}-switch")
        batch(self.switch, *(f"link add br{each} up type bridge mcast_snooping 0"
                             for each in range(setup.networks)))
        if setup.cache:
            batch(self.switch, "link add far up master br0 type dummy",
                  "link set far type bridge_slave neigh_suppress on",
                  f"neigh add {setup.address(100)} lladdr {card(1).hex(':')} dev br0 nud stale")
        self.machines = {number: self.kind_of(number)(self, number)
                         for number in (SERVERS if setup.pair else self.numbers)}
        self.visitor = Machine(self, CLIENT)
        self.visitor.plug_in()
        self.client = None
        self.provider = Provider(self) if setup.situation == "cloud" else None

    def kind_of(self, _number):
        return self.machine

    def boot(self):
        for machine in self.machines.values():
            machine.boot()

    def watch(self):
        self.client = Client(self.visitor.node, self.setup.address(100),
                             self.has_two_holders if self.setup.pair else None)

    def has_two_holders(self):
        return all(machine.holds() for machine in self.machines.values())

    def filter(self, machine):
        """Its firewall drops what the other server sends, while that one is unheard."""
        other = self.machines[other_than(machine.number)]
        inside(machine.node, "nft", "table inet pair {}; delete table inet pair")
        if other.facts.unheard and not self.has_a_wrong_key():
            machine.drop_heartbeats([other.number], "pair")

    def has_a_wrong_key(self):
        """VRRP 3 has no key. A wrong password of VRRP 2 drops the packets both ways."""
        return False

    def silence(self, machines, wrong_key=None):
        """Only these machines are unheard from now on, perhaps because of the key of one."""
        for machine in self.machines.values():
            machine.note(unheard=machine in machines)
        changed = [each for each in self.machines.values() if each.wrong_key != (each is wrong_key)]
        for machine in changed:
            machine.wrong_key = machine is wrong_key
        for machine in self.machines.values():
            if machine.node:
                self.filter(machine)
        return [machine for machine in changed if machine in self.running()]

    def addresses(self):
        if self.provider:
            return [self.setup.address(100)]
        return [self.setup.prefix(100 + each) for each in range(1 + self.extra)]

    def playing(self, role):
        """The holder is the only server with the address, or else the last one that answered."""
        holders = [number for number in SERVERS if self.machines[number].holds()]
        holder = holders[0] if len(holders) == 1 else self.client.answerer
        return self.machines.get({"holder": holder, "standby": other_than(holder),
                                  "witness": WITNESS}[role])

    def running(self):
        return [machine for machine in self.machines.values()
                if machine.facts.fault not in ("power", "stop")]

    def close(self):
        if self.client:
            self.client.close()
        if self.provider:
            self.provider.close()
        for machine in self.machines.values():
            if machine.node:
                machine.lose_power()
        remove(self.visitor.node)
        remove(self.switch)
