#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# A subscriber never keeps a wrong state. Four of them follow node a through random commands,
# files, deaths, overflows and reloads of the module: the JSON monitor, its --exec, the list of
# libhb, and the example for netlink. SEED selects the sequence, and ROUNDS its length.

import contextlib
import json
import os
import pathlib
import random
import signal
import subprocess
import sys
import tempfile
import time

from nodes import HBCTL, HELPERS, Node, add_both, check, main, plug, run, wait_for

KEPT = 8192             # events in the kernel's ring
ADDRESSES = {"b": "10.0.0.2", "c": "10.1.0.2", **{f"x{i}": f"10.0.0.{10 + i}" for i in range(6)}}
GONE = (None, "admin-down", "unknown")
# The commands for a flood are slow, so that most of them are skipped.
EXEC = """case $HB_EVENT in state | snapshot) echo $HB_PEER is $HB_STATE >&3; esac
[ $HB_PEER != flood ] || sleep 10"""


def does(node, *words):
    code, said = node.hbctl(*words)
    check(f"{words}: {said}", code, 0)


def states(node):
    return {peer["name"]: peer["state"] for peer in node.json("peer")}


def present(table):
    return {name: state for name, state in table.items() if state not in GONE}


class Subscriber(contextlib.ExitStack):
    """A program on a node, and the states that follow from its output"""

    def __init__(self, node, *command):
        super().__init__()
        self.name, self.states, self.list = " ".join(command), {}, None
        path = f"{self.enter_context(tempfile.TemporaryDirectory())}/output"
        with open(path, "wb") as file:
            self.process = self.enter_context(subprocess.Popen(
                ("nsenter", f"--net=/run/netns/{node.space}", *command), stdout=file,
                stderr=subprocess.DEVNULL, start_new_session=True,
                env={**os.environ, "LD_LIBRARY_PATH": f"{HELPERS}/libhb/usr/lib"}))
        self.callback(self.signal, signal.SIGKILL)
        self.output, self.rest = self.enter_context(open(path, encoding="ascii")), ""

    def signal(self, number):
        if self.process.returncode is None:
            os.killpg(self.process.pid, number)

    def read(self):
        *lines, self.rest = (self.rest + self.output.read()).split("\n")
        for line in lines:
            self.take(line)
        return present(self.states)

    def take(self, line):
        """The reader of JSON knows only the keys `peer` and `state`."""
        if line == "begin":
            self.list = {}
        elif line == "end":
            self.states, self.list = self.list, None
        elif not line.startswith("{"):
            peer, _, state = line.split(",")[0].split()
            (self.states if self.list is None else self.list)[peer] = state
        elif "nodes" in (item := json.loads(line)):
            self.states = {each["node"]: each["state"] for each in item["nodes"]}
        elif "state" in item:
            self.states[item["peer"]] = item["state"]


class Operator(contextlib.ExitStack):
    """Works on node a, which has cables to b and c. The other peers never answer."""

    def __init__(self, a, b, rng):
        super().__init__()
        self.a, self.rng, self.dead = a, rng, {}
        self.others = b, self.enter_context(contextlib.closing(Node("c")))
        plug(a, self.others[1], "eth1", 1)
        self.folder = self.enter_context(tempfile.TemporaryDirectory())
        run(HBCTL, "key", "generate", f"{self.folder}/key")
        self.callback(lambda: [silence.close() for silence in self.dead.values()])
        self.configure()
        self.subscribers = [self.enter_context(Subscriber(a, *command)) for command in (
            (HBCTL, "-j", "monitor", "--rcvbuf", "65536"),
            (f"{HELPERS}/follow-netlink",),
            ("sh", "-c", f'exec {HBCTL} monitor --rcvbuf 65536 --exec "$0" 3>&1 > /dev/null', EXEC),
            (HBCTL, "-j", "watch"))]
        self.watch = self.subscribers[-1]

    def apply(self, node, addresses):
        path = pathlib.Path(self.folder, "hb.conf")
        nodes = "".join(f"[Node {name}]\nAddress={to}\n" for name, to in addresses.items())
        path.write_text(f"[Cluster]\nKey={self.folder}/key\nInterval=200ms\nMultiplier=3\n{nodes}")
        does(node, "apply", path)

    def configure(self):
        for net, node in enumerate(self.others):
            self.apply(node, {"a": f"10.{net}.0.1", node.name: ADDRESSES[node.name]})
        self.edit()

    ## Single steps

    def edit(self):
        names = self.rng.sample(sorted(ADDRESSES), 5)
        self.apply(self.a, {"a": "10.0.0.1", **{name: ADDRESSES[name] for name in names}})

    def command(self):
        name = self.rng.choice(("b", "c", *ADDRESSES))
        if name in states(self.a):
            does(self.a, "peer", self.rng.choice(("del", "del", "disable", "enable")), name)
        else:
            does(self.a, "peer", "add", name, "addr", ADDRESSES[name], "interval", "200ms",
                 "multiplier", 3)

    def command_for_all(self):
        does(self.a, "peer", self.rng.choice(("del", "disable", "enable")), "all")

    def death_or_return(self):
        net = self.rng.randrange(2)
        if net in self.dead:
            self.dead.pop(net).close()
        else:
            self.dead[net] = contextlib.ExitStack()
            self.dead[net].enter_context(self.others[net].silent(f"eth{net}"))

    def step(self):
        step, = self.rng.choices((self.edit, self.command, self.command_for_all,
                                  self.death_or_return), (2, 5, 1, 3))
        step()
        time.sleep(self.rng.choice((0, 1.5)))

    ## What a slow subscriber misses

    def flood(self, events):
        does(self.a, "peer", "add", "flood", "addr", "10.0.0.9")
        requests = "peer-set name=s:flood enabled=u32:0\npeer-set name=s:flood enabled=u32:1\n"
        subprocess.run(("nsenter", f"--net=/run/netns/{self.a.space}", f"{HELPERS}/genl", "-"),
                       input=(events // 2 * requests).encode(), stdout=subprocess.DEVNULL,
                       check=True)
        does(self.a, "peer", "del", "flood")

    def drops(self):
        """Of each socket of node a"""
        with open(f"/proc/{self.subscribers[0].process.pid}/net/netlink", encoding="ascii") as file:
            return {words[9]: int(words[8]) for words in map(str.split, list(file)[1:])}

    def overflow(self):
        """Each socket drops all that follows, until its program has emptied it."""
        before = self.drops()
        for _ in range(KEPT // 1000):
            self.flood(1000)
            if sum(count > before[inode] for inode, count in self.drops().items()
                   if inode in before) >= len(self.subscribers):
                return
        raise AssertionError(f"not all sockets overflow: {self.drops()}")

    def loss(self):
        self.flood(KEPT)

    def reload(self):
        wait_for("the end of the module", lambda: not subprocess.call(("rmmod", "hb")))
        time.sleep(self.rng.choice((0, 1)))
        Node.load()
        self.configure()

    ## Rounds

    def check(self):
        def wrong():
            truth = present(states(self.a))
            listed = {"a": "up", **{name: truth[name] for name in truth
                                    if truth[name] in ("up", "down")}}
            return {each.name: (said, truth) for each in self.subscribers
                    if (said := each.read()) != (listed if each is self.watch else truth) or
                    (each is self.watch and set(each.states) != {"a", *states(self.a)})}
        try:
            wait_for("the agreement of all subscribers", lambda: not wrong())
        except AssertionError as error:
            raise AssertionError(f"they have, and the kernel has: {wrong()}") from error

    def play(self, *troubles):
        """The troubles hide a new file and other steps from subscribers that stand still."""
        time.sleep(1)
        for each in self.subscribers:
            each.signal(signal.SIGSTOP)
        for trouble in troubles:
            trouble()
            self.edit()
            self.step()
        for each in self.subscribers:
            each.signal(signal.SIGCONT)
        time.sleep(60)
        self.check()


def told(node, command):
    """The events of a command"""
    since = node.next_event()
    does(node, *command.split())
    keys = "event", "peer", "from", "state", "reason", "service", "service_to", "group"
    return [" ".join(event[key] for key in keys if key in event)
            for event in node.json("events", "since", str(since))
            if event["event"] in ("state", "service", "removed", "replaced")]


def test_what_comes_and_goes(a, b):
    """A removal is admin-down, because programs may act on down and on left."""
    add_both(a, b)
    b.do("service-new", {"name": "web", "state": "up"})
    wait_for("the service", lambda: a.ynl.dump("service-get", {}))
    check("a peer goes", told(a, "peer del b"),
          ["state b up admin-down removed", "service b web none"])
    check("a peer comes", told(a, "peer add x addr 10.0.0.9 auth none"),
          ["state x admin-down init added"])
    does(a, "peer", "disable", "x")
    check("a disabled peer goes", told(a, "peer del all"),
          ["state x admin-down admin-down removed"])
    does(a, "service", "add", "db")
    check("a router comes withdrawn", told(a, "peer add r addr 10.0.0.9 protocol bfd service db"),
          ["state r admin-down admin-down withdrawn"])
    does(a, "peer", "del", "r")
    check("another name", told(a, "node set name z"), ["service a db none", "service z db stopped"])
    check("a service goes", told(a, "service del db"), ["service z db none"])
    since = a.next_event()
    group = {"name": "g", "member": [{"name": "z"}, {"name": "b"}], "lease-time-us": 10 ** 6}
    for groups in [group], [group], [{**group, "lease-time-us": 2 * 10 ** 6}], []:
        a.do("change", {"groups": {"group": groups}})
    check("a group", [(event["type"], event["peer"], event["group"]) for event in a.events(since)
                      if event["type"] in ("removed", "replaced")],
          [("replaced", "z", "g"), ("removed", "z", "g")])
    b.do("service-del", {"name": "web"})
    b.do("peer-del", {"all": True})


def test_a_random_operator(a, b):
    seed = int(os.environ.get("SEED", 1))
    print(f"# seed {seed}")
    with Operator(a, b, random.Random(seed)) as it:
        rounds = [(it.overflow,), (it.overflow, it.loss), (it.reload,), (it.overflow, it.reload)]
        for _ in range(int(os.environ.get("ROUNDS", 1))):
            for troubles in it.rng.sample(rounds, len(rounds)):
                for step in *4 * [it.step], it.edit:
                    step()
                    it.check()
                it.play(*troubles)
            it.reload()
            it.check()


def test_a_monitor_that_continues(*_):
    """Its reader knows a peer that causes no event before the module goes."""
    with contextlib.closing(Node("d")) as node:
        does(node, "node", "set", "name", "d")
        does(node, "peer", "add", "x", "addr", "10.0.0.9", "auth", "none")
        since = str(node.json("events")[-1]["seq"] + 1)
        with Subscriber(node, HBCTL, "-j", "monitor", "since", since) as monitor:
            monitor.states["x"] = "init"
            wait_for("its start", lambda: os.fstat(monitor.output.fileno()).st_size)
            run("rmmod", "hb")
            Node.load()
            wait_for("the end of the peer", lambda: not monitor.read())


def test_a_number_of_an_earlier_module(*_):
    """The next module has more events than the first, and its peer has died meanwhile."""
    def load(peers):
        run("rmmod", "hb")
        Node.load()
        does(node, "node", "set", "name", "d")
        for number in range(peers):
            does(node, "peer", "add", f"x{number}", "addr", f"10.0.0.{number + 9}", "auth", "none")
        return node.json("events")[-1]["seq"] + 1

    def kinds(since):
        code, said = node.hbctl("-j", "monitor", "since", since, "--duration", "1s")
        check(said, code, 0)
        return [json.loads(line)["event"] for line in said.splitlines()]

    with contextlib.closing(Node("d")) as node:
        old, new = load(1), load(2)
        for since in old, new - 3, new + 1:
            check(since, kinds(since), ["lost", "state", "state", "snapshot", "snapshot", "sync"])
        check("the oldest", kinds(1), ["state", "state", "sync"])
        check("the next", kinds(new), ["sync"])


def test_commands_that_outlive_the_module(_a, _b):
    """The monitor stands still while the next module gets its peer, and must miss no event."""
    def start(*words):
        return stack.enter_context(Subscriber(node, HBCTL, *words))

    with contextlib.ExitStack() as stack:
        node = stack.enter_context(contextlib.closing(Node("e")))
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        file, ran = pathlib.Path(folder, "hb.conf"), pathlib.Path(folder, "ran")
        node.ip("link add eth0 up type veth peer name eth1")
        node.ip("addr add 10.0.0.1/24 dev eth0")
        run(HBCTL, "key", "generate", f"{folder}/key")
        file.write_text(f"[Cluster]\nKey={folder}/key\nReturnWithin=1h\n[Node e]\n"
                        "Address=10.0.0.1\n[Node x]\nAddress=10.0.0.9\n[Node y]\n"
                        "Address=10.0.0.8\n[Group g]\nNodes=e x y\n")
        does(node, "apply", file)
        monitor = start("-j", "monitor", "--exec", f"echo $HB_PEER $HB_REASON >> {ran}")
        down, service = start("wait", "down", "x"), start("service", "wait", "s", "state", "up")
        everybody, member = start("wait", "down", "all"), start("wait", "confirmed", "y")
        hasty = start("wait", "down", "x", "--timeout", "30s")
        wait_for("the snapshot", monitor.read)
        time.sleep(10)
        wait_for("the end of the module", lambda: not subprocess.call(("rmmod", "hb")))
        wait_for("the end of the peers", lambda: not monitor.read())
        check("a timeout without a module", hasty.process.wait(), 124)
        monitor.signal(signal.SIGSTOP)
        Node.load()
        time.sleep(1)
        does(node, "node", "set", "name", "e")
        does(node, "peer", "add", "z", "addr", "10.0.0.7", "auth", "none")
        time.sleep(1)
        does(node, "apply", file)
        monitor.signal(signal.SIGCONT)
        wait_for("the command", lambda: ran.exists() and "z added" in ran.read_text())
        wait_for("the new peers", lambda: monitor.read() == {"x": "init", "y": "init"})
        time.sleep(1)
        waiters = down, everybody, service, member
        check("too early", [each.process.poll() for each in waiters], [None] * 4)
        for name in "xy":
            does(node, "peer", "set", name, "return-within", "1s")
        does(node, "service", "add", "s", "state", "up")
        check("their ends", [each.process.wait(60) for each in waiters[:3]], [0] * 3)
        file.write_text(file.read_text().partition("[Group")[0])
        does(node, "apply", file)
        check("a group that was back, and is deleted", member.process.wait(60), 6)


# The clients of this file do not outlive a reload, so the tests with one come last.
sys.exit(main(globals()))
