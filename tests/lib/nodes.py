# SPDX-License-Identifier: GPL-2.0
#
# What the tests in Python share: two nodes with hbctl and the netlink client of the
# kernel (YNL). That client knows hb only from Documentation/netlink/specs/hb.yaml. The
# variable YNL names its folder, tools/net/ynl/pyynl of a kernel tree. An installed copy of
# the tests has its own.
#
#   +-------------------+           +-------------------+
#   | A   node a        |           | B   node b        |
#   |     10.0.0.1 eth0 +-----------+ eth0 10.0.0.2     |
#   |     fd00::1       |           |      fd00::2      |
#   +-------------------+           +-------------------+

import contextlib
import ctypes
import functools
import importlib.util
import json
import os
import pathlib
import queue
import shutil
import socket
import struct
import subprocess
import sys
import time
import traceback

# The folder of the selftests. An installed copy has this file there too.
HERE = os.path.dirname(os.path.abspath(__file__))
if not os.path.exists(f"{HERE}/isolate.sh"):
    HERE = f"{os.path.dirname(HERE)}/selftests"
if "HB_PROGRESS" not in os.environ and os.path.dirname(os.path.abspath(sys.argv[0])) == HERE:
    os.execv(f"{HERE}/isolate.sh", (f"{HERE}/isolate.sh", os.path.abspath(sys.argv[0]),
                                    *sys.argv[1:]))
FIRST = int(os.environ.get("HB_FIRST", 1))      # the number of the first test, see isolate.sh
# An installed copy has the files of the project that the tests read, and the helpers in C.
INSTALLED = os.path.isdir(f"{HERE}/source")
ROOT = f"{HERE}/source" if INSTALLED else os.path.dirname(os.path.dirname(HERE))
HELPERS = HERE if INSTALLED else f"{ROOT}/build/selftests"
YNL = os.environ.get("YNL") or f"{HERE}/pyynl"
SPEC = os.path.join(ROOT, "Documentation/netlink/specs/hb.yaml")
HBCTL = os.environ.get("HBCTL") or shutil.which("hbctl") or \
    os.path.join(ROOT, "build/hbctl/hbctl")
WAIT = 20               # s, for what has to happen
# A wait fails with its own message before isolate.sh ends the file.
LAST_WAIT = time.monotonic() + 0.97 * float(os.environ.get("HB_TIME_LIMIT", "inf"))
HEADER = struct.Struct(">BBHHBBQQQQQQIIIIQIIIBBH")      # struct hb_wire_hdr
BEAT, GOODBYE = 1, 2                                    # enum hb_wire_type

# Attributes of a node or peer that change without a request
LIVE = {"silence-ns", "since-ns", "rtt-ns", "qos", "lateness", "remote-stalled-us", "grace-us",
        "held-us", "extra-us", "from-ns", "tx-refused-ns", "twin-ns", "remote-maintenance-us",
        "reason", "obstacle", "rx-beats", "rx-lost", "lease-left-ns", "extra-since-ns",
        "gate-drops", "holder-since-ns", "yields-since-ns", "lossy", "release-in-ns", "lives",
        "claim-us", "unsettled"}
# Counters that change only with the configuration, or with the state of a peer
STEADY = ("tx-errors", "tx-goodbyes", "gasps-ready")


def skip(reason):
    print(f"KTAP version 1\n1..0 # SKIP {reason}")
    sys.exit(4)


class Skip(Exception):
    """One test cannot run here, for this reason."""


if not os.path.isdir(YNL):
    skip("YNL does not name tools/net/ynl/pyynl of a kernel tree")
if not os.path.exists(HBCTL):
    skip("there is no hbctl here")
if not importlib.util.find_spec("yaml"):
    skip("there is no python3-yaml here")
sys.path.append(YNL)
from lib.ynl import NlError, Netlink, SpaceAttrs, YnlFamily  # noqa: E402, see above

# To name the attribute of an error, this client looks for the values around it. It does
# not find them in lists, and needs them only for sub-messages, which hb does not have.
SpaceAttrs.lookup = lambda self, name: {}


def check(what, got, want):
    assert got == want, f"{what}: {got!r}, not {want!r}"


def run(*words):
    subprocess.run(words, check=True)


def wait_for(what, condition):
    """An emulator sleeps for free, but each look is slow."""
    end, pause = min(time.monotonic() + WAIT, LAST_WAIT), 0.01
    while not condition():
        assert time.monotonic() < end, f"{what} does not happen"
        time.sleep(pause)
        pause = min(1.2 * pause, 0.2)


def enter(space):
    libc = ctypes.CDLL(None, use_errno=True)
    with open(space, "rb") as file:
        if libc.setns(file.fileno(), 0x40000000):
            raise OSError(ctypes.get_errno(), space)


def kernel_lacks(word):
    """See COMPAT_LACKS in kmod/compat.h."""
    with open("/sys/module/hb/parameters/lacks", encoding="ascii") as file:
        return word in file.read().split()


def load_helper(name):
    """Load a module of the folder `modules`."""
    beside = os.path.dirname(os.environ.get("HB_KO", ""))
    for folder in beside.replace("/kmod", "/tests/selftests/modules"), f"{HERE}/modules":
        if os.path.exists(f"{folder}/{name}.ko"):
            if not subprocess.call(("insmod", f"{folder}/{name}.ko")):
                return
    raise Skip(f"{name}.ko is missing, or is refused, for example by Secure Boot")


@contextlib.contextmanager
def stalls():
    """Yields a function that stops a CPU, or "all", for some milliseconds."""
    load_helper("hb_stall")
    try:
        with open("/sys/module/hb_stall/parameters/stall", "wb", buffering=0) as file:
            yield lambda cpu, ms: file.write(f"{cpu} {ms}".encode())
    finally:
        run("rmmod", "hb_stall")


@contextlib.contextmanager
def trap(cpu, steps, from_ns=0):
    """The CPU stands still in each of these functions, for so many milliseconds."""
    file = pathlib.Path("/sys/module/hb_stall/parameters/trap")
    with stalls():
        if not file.exists():
            raise Skip("this kernel has no kprobes")
        file.write_text(f"{cpu} {from_ns} {steps}")
        yield
        wait_for("the stalls", lambda: int(file.read_text()) == 0)


def cpu_of(pid):
    return int(pathlib.Path(f"/proc/{pid}/stat").read_text().split()[38])


def index_of(node, dev):
    enter(f"/run/netns/{node.space}")
    index = socket.if_nametoindex(dev)
    enter("/proc/1/ns/net")
    return index


def is_edit(event):
    """The event tells of a peer that was added or deleted."""
    return event["type"] == "state" and (event["reason"] in ("added", "removed") or
                                         event["from"] == event["to"])


def steady(item):
    """An item, and the items in it, without what changes by itself."""
    if isinstance(item, list):
        return [steady(part) for part in item]
    if not isinstance(item, dict):
        return item
    # Stalls add to the detection time of a peer, but not to that of a service.
    live = LIVE | {"detect-us"} if "path" in item else LIVE
    return {key: steady(value) for key, value in item.items() if key not in live}


class Node:
    """A network namespace and a client in it."""

    family = None       # the specification
    last_event = changed = 0    # what last_change() has seen

    @staticmethod
    def load():
        if not os.path.isdir("/sys/module/hb"):
            if not os.environ.get("HB_KO"):
                skip("module hb is not loaded, HB_KO does not name it")
            run("insmod", os.environ["HB_KO"])
        Node.family = Node.family or YnlFamily(SPEC, schema="")

    def __init__(self, name, process=None):
        """A new namespace, or that of a process"""
        self.name = name
        self.space = f"hb-{name}-{os.getpid()}"
        run("ip", "netns", *(["attach", self.space, str(process)] if process else
                             ["add", self.space]))
        self.ynl = self.client()

    def client(self):
        """A client with a socket of its own."""
        ynl = object.__new__(YnlFamily)
        vars(ynl).update(vars(Node.family), async_msg_queue=queue.Queue())
        enter(f"/run/netns/{self.space}")
        ynl.sock = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW,
                                 Netlink.NETLINK_GENERIC)
        enter("/proc/1/ns/net")
        for option in (Netlink.NETLINK_CAP_ACK, Netlink.NETLINK_EXT_ACK,
                       Netlink.NETLINK_GET_STRICT_CHK):
            ynl.sock.setsockopt(Netlink.SOL_NETLINK, option, 1)
        return ynl

    def close(self):
        run("ip", "netns", "del", self.space)

    def do(self, request, attrs=None):
        return self.ynl.do(request, attrs or {})

    def peers(self, **attrs):
        return self.ynl.dump("peer-get", attrs)

    def peer(self, name):
        return self.peers(name=name)[0]

    def path(self, name, index=0):
        return self.peer(name)["path"][index]

    def unanswered(self):
        """Packets that no path has taken, and questions that have got no answer"""
        stats = self.do("stats-get")
        return stats["rx-drop-address"] + stats["rx-asks"] - stats["tx-answers"]

    def events(self, since=1):
        return [event for page in self.ynl.dump("event-get", {"since": since})
                for event in page.get("event", [])]

    def next_event(self):
        return self.ynl.dump("event-get", {"since": 2 ** 64 - 1})[0]["next"]

    def hbctl(self, *words):
        """Exit code and output."""
        done = subprocess.run((HBCTL, "-n", self.space, *map(str, words)), check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return done.returncode, done.stdout.decode()

    def json(self, *words):
        code, out = self.hbctl("-j", *words)
        check(f"hbctl {' '.join(words)}: {out}", code, 0)
        return json.loads(out)

    def state(self):
        """What only requests and peers can change: attributes, and counters."""
        items = [self.do("node-get"), *self.peers(), *self.ynl.dump("service-get", {}),
                 *self.ynl.dump("group-get", {})]
        for item in items:
            if "maintenance-us" in item:
                item["maintenance-us"] = "on"
        counters = self.do("stats-get")
        return ([steady(item) for item in items],
                [self.last_change(self.next_event() - 1), *(counters[key] for key in STEADY)])

    def last_change(self, last):
        """The number of the last event, without the stalls that a busy host causes."""
        if last != self.last_event:
            self.changed = max((event["seq"] for event in self.events(self.last_event + 1)
                                if event["type"] != "stall" and event["seq"] <= last),
                               default=self.changed)
            self.last_event = last
        return self.changed

    def refuses(self, request, attrs):
        """The refusal of this request, which has changed nothing and gives a reason."""
        before = self.state()
        try:
            self.do(request, attrs)
        except NlError as error:
            check(f"state after {request} {attrs}", self.state(), before)
            said = error.nl_msg.extack or {}
            assert "msg" in said, f"no reason for the refusal of {request} {attrs}"
            return error.error, said
        raise AssertionError(f"{request} {attrs} is not refused")

    @contextlib.contextmanager
    def silent(self, dev="eth0", netem="loss 100%"):
        """Nothing goes out, or what netem lets pass."""
        tc = ("tc", "-n", self.space, "qdisc")
        run(*tc, "add", "dev", dev, "root", "netem", *netem.split())
        try:
            yield
        finally:
            run(*tc, "del", "dev", dev, "root")

    def ip(self, command):
        run("ip", "-n", self.space, *command.split())


class FakePeer:
    """Plays the peer on this node without a key, in the place of the module."""

    def __init__(self, node, address="10.0.0.2", port=7694):
        enter(f"/run/netns/{node.space}")
        self.sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        enter("/proc/1/ns/net")
        self.sock.bind((address, port))
        self.seq = 0

    def say(self, kind, reason=0):
        """Answer the last packet of the other node."""
        data, source = self.sock.recvfrom(2048)
        heard = HEADER.unpack(data)
        self.seq += 1
        self.sock.sendto(HEADER.pack(1, kind, 0, 96, 3, 0, heard[7], heard[6], 4711, heard[8],
                                     self.seq, 42, 100000, 100000, 0, 0, heard[10], 0, 0, 0, 0,
                                     reason, 0), source)


def plug(a, b, dev="eth0", net=0):
    """A cable: 10.NET.0.1 and fd00:NET::1 at a, ...2 at b"""
    run("ip", "link", "add", dev, "netns", a.space, "type", "veth",
        "peer", "name", dev, "netns", b.space)
    for number, node in enumerate((a, b), 1):
        node.ip(f"addr add 10.{net}.0.{number}/24 dev {dev}")
        node.ip(f"addr add fd00:{net}::{number}/64 dev {dev} nodad")
        node.ip("link set lo up")
        node.ip(f"link set {dev} up")


def add_both(a, b, **attrs):
    """Name both nodes, and let them beat to each other until both know the session."""
    attrs = {"auth": "none", "interval-us": 100000, "multiplier": 20,
             **{name.replace("_", "-"): value for name, value in attrs.items()}}
    for node in (a, b):
        node.do("node-set", {"name": node.name})
    for node, other, number in ((a, b, 2), (b, a, 1)):
        node.do("peer-new", {"name": other.name, "path": [{"addr4": f"10.0.0.{number}"}],
                             **attrs})
    wait_for("a common session", lambda: a.path("b").get("session") and
             a.path("b")["session"] == b.path("a").get("remote-session") and
             a.peer("b")["state"] == b.peer("a")["state"] == "up")


def sets_up(test):
    """Marks a test whose result later tests need. It runs again when the file starts again."""
    test.sets_up = True
    return test


def only_if(condition):
    """Marks a test that exists only with some versions or settings of another program."""
    return lambda test: test if condition else None


def in_virtual_time(test):
    """Marks a test that is complete only in the virtual time of QEMU.
    See tests/tools/runner/marks.py."""
    return test


def progress(*words):
    """For isolate.sh"""
    if "HB_PROGRESS" in os.environ:
        with open(os.environ["HB_PROGRESS"], "w", encoding="utf-8") as file:
            print(*words, file=file)


def passes(number, name, test, nodes):
    """Run one test, and print its result."""
    try:
        test(*nodes)
    except Skip as reason:
        name += f" # SKIP {reason}"
    except Exception:
        said = traceback.format_exc().splitlines()
        for node in nodes:
            said += [f"{node.name}:"] + node.hbctl("events")[1].splitlines()[-12:]
        print("#", "\n# ".join(said))
        print(f"not ok {number} {name}", flush=True)
        return False
    print(f"ok {number} {name}", flush=True)
    return True


def find_tests(names, fixture):
    """test_NAME is the test NAME. A table of tests is called tests_*, and has their names and
    functions as a dict or as pairs."""
    for name, value in list(names.items()):
        table = value if name.startswith("tests_") else \
            {name[5:]: value} if name.startswith("test_") and value else {}
        for title, test in table.items() if isinstance(table, dict) else table:
            if fixture:
                test = functools.wraps(test)(functools.partial(fixture, test))
            yield title, test


def main(names, prepare=None, fixture=None, first=None):
    """Run the tests among a file's globals() in the order of the file; the exit code.

    Each test gets two nodes, or fixture(test, a, b) calls it. prepare() runs before the module is
    loaded. first(a, b) sets up what all tests need, and counts as the test "prepare".

    After a failure, isolate.sh starts the file again with the next test. TESTS="NAME..." runs only
    these tests, and those that set something up."""
    if os.geteuid():
        skip("only root may do this")
    if prepare:
        prepare()
    Node.load()
    tests = [("prepare", sets_up(first))] if first else []
    tests += find_tests(names, fixture)
    if wanted := os.environ.get("TESTS", "").split():
        unknown = set(wanted) - {name for name, _ in tests}
        if unknown and not os.environ.get("HB_OTHER_FILES"):
            print("KTAP version 1\n1..1\nnot ok 1 - there is no test", *sorted(unknown))
            return 1
        tests = [(name, test) for name, test in tests if name in wanted or hasattr(test, "sets_up")]
    nodes, bad = [], 0
    try:
        for name in "ab":
            nodes.append(Node(name))
        plug(*nodes)
        if FIRST == 1:
            print(f"KTAP version 1\n1..{len(tests)}", flush=True)
        for _, test in tests[:FIRST - 1]:
            if hasattr(test, "sets_up"):
                test(*nodes)
        for number, (name, test) in enumerate(tests[FIRST - 1:], FIRST):
            progress(number, len(tests), name)
            bad |= not passes(number, name, test, nodes)
            progress(number + 1, len(tests))
            if "HB_PROGRESS" in os.environ and (bad or os.environ.get("ALONE")):
                break
    finally:
        for node in nodes:
            node.close()
    return bad
