# SPDX-License-Identifier: GPL-2.0
#
# The detectors. Each one is configured on two nodes as its own documentation advises for
# the fastest stable detection. Patterns say which lines of its output mean that the other
# node is up or dead. `period_ms` is the configured detection time, `floor_ms` the shortest
# interval that the detector accepts.

import json
import os
import re
import shutil
import struct

import nodes
import tap

REALTIME = 60       # SCHED_FIFO; the loads of ladder.py have 50
KEY = nodes.PLACE + "/key"


def udp_port(*ports):
    """Does this IPv4 packet go to such a port?"""
    def is_beat(packet):
        if len(packet) < 28 or packet[9] != 17:
            return False
        return struct.unpack_from("!H", packet, 22)[0] in ports
    return is_beat


def name_hb(node):
    """Make the namespace a node of hb. All nodes have the same key."""
    os.makedirs(nodes.PLACE, exist_ok=True)
    if not os.path.exists(KEY):
        nodes.run("hbctl", "key", "generate", KEY)
    nodes.run("hbctl", "-n", node.name, "node", "set", "name", node.name, "key-file", KEY)


def start_bird(node, interval_ms, multiplier, neighbours, priority=0, idle_ms=300):
    """BIRD's user's guide, 6.3 BFD. Each neighbour has a pair of addresses: the node's and
    its own."""
    interval = f"{int(interval_ms * 1000)} us"
    sessions = "".join(f'neighbor {other} dev "eth0" local {own};\n'
                       for own, other in neighbours)
    node.write("/etc/bird.conf", f"""
        log stderr all;
        timeformat log "%s.%6f";
        router id {node.addr};
        protocol device {{ }}
        protocol bfd {{
            debug {{ states, events }};
            interface "eth0" {{
                min rx interval {interval};
                min tx interval {interval};
                idle tx interval {idle_ms} ms;
                multiplier {multiplier};
            }};
            {sessions}
        }}""")
    node.spawn(node.chroot("/usr/sbin/bird", "-f", "-c", "/etc/bird.conf",
                           "-s", "/run/bird.ctl"), priority=priority)


def start_frr(node, interval_ms, multiplier, neighbours, priority=0):
    """As start_bird(). bfdd learns the interfaces from zebra."""
    peers = "".join(f"""
 peer {other} {f"local-address {own} " if own != node.addr else ""}interface eth0
  detect-multiplier {multiplier}
  receive-interval {int(interval_ms)}
  transmit-interval {int(interval_ms)}
  no shutdown
 exit""" for own, other in neighbours)
    # the initramfs has no owners
    shutil.chown(node.root + "/run/frr", 100, 100)
    node.write("/etc/frr/zebra.conf", "")
    node.write("/etc/frr/bfdd.conf", f"debug bfd peer\nlog stdout debugging\nbfd{peers}\nexit\n")
    node.spawn(node.chroot("/usr/lib/frr/zebra"), log=False, priority=priority)
    nodes.until("zebra's socket", 60, os.path.exists, node.root + "/run/frr/zserv.api")
    node.spawn(node.chroot("/usr/lib/frr/bfdd"), priority=priority)


def start_keepalived(node, conf):
    """The configuration contains the priority."""
    node.write("/etc/keepalived.conf", conf)
    node.spawn(node.chroot("/usr/sbin/keepalived", "-n", "-l", "-D",
                           "-f", "/etc/keepalived.conf"))


def keepalived_priority(process):
    """By default, the kernel kills this process after 10 ms of work without a break, which an
    emulated CPU can need."""
    return f"{process}_rt_priority {REALTIME}\n    {process}_rlimit_rttime 10000000"


class Detector:
    """A pair of nodes that watch each other."""

    name = ""
    floor_ms = 10
    up = down = None        # patterns for the lines that the detector prints
    multiplier = 3
    ethertype = tap.ETH_P_IP
    ready_s = 20            # time to come up

    def __init__(self, number, interval_ms, realtime=False, multiplier=None, place=nodes.pair):
        self.interval_ms = max(interval_ms, self.floor_ms)
        self.multiplier = multiplier or self.multiplier
        self.priority = REALTIME if realtime else 0
        self.pair = place(self.name, number)
        try:
            for node, other in zip(self.pair, reversed(self.pair)):
                if node.here:
                    self.start(node, other)
        except BaseException:
            self.close()
            raise

    @property
    def period_ms(self):
        return self.multiplier * self.interval_ms

    def watchers(self):
        """The nodes that watch the other one."""
        return self.pair

    @property
    def beat_ms(self):
        """The longest time between two beats, while it is up."""
        return self.interval_ms

    def start(self, node, other):
        raise NotImplementedError

    def revive(self):
        """Help the pair to come up again after a death."""

    @staticmethod
    def is_beat(packet):
        """Is this packet a heartbeat? It begins after the Ethernet header."""
        raise NotImplementedError

    def says(self, node, line):
        """'up' or 'down' if this line of the node says so about the other node."""
        if re.search(self.down, line):
            return "down"
        if re.search(self.up, line):
            return "up"
        return None

    def stamp(self, line):
        """The time of the verdict (CLOCK_REALTIME, ns), if the line contains it."""

    def close(self):
        for node in self.pair:
            node.close()


class Hb(Detector):
    """Authenticated, as its documentation advises."""

    name = "hb"
    floor_ms = 0.1
    up = r'"event":"(state".*"to|snapshot".*?"state)":"up"'
    down = r'"event":"state".*"to":"(down|left)"'
    is_beat = staticmethod(udp_port(7694))
    kind = ("auth", "node-key")

    def stamp(self, line):
        return json.loads(line).get("realtime_ns")

    def start(self, node, other):
        name_hb(node)
        # Like its rivals, the monitor gets only the priority of the ladder.
        node.spawn(("env", "HB_PROTECT=no", "hbctl", "-n", node.name, "-j", "monitor"),
                   priority=self.priority)
        nodes.run("hbctl", "-n", node.name, "peer", "add", other.name, "addr", other.addr,
                  "interval", f"{int(self.interval_ms * 1000)}us",
                  "multiplier", str(self.multiplier), *self.kind)


class HbFast(Hb):
    """At 1 ms x 3, whatever the others are at."""

    name = "hb1"

    def __init__(self, number, _interval_ms, realtime=False):
        super().__init__(number, 1, realtime)


class HbOpen(Hb):
    """Without authentication, as the rivals are."""

    name = "hb-open"
    kind = ("auth", "none")


class Bird(Detector):
    name = "bird"
    up = r"Session to .* changed state from .* to Up"
    down = r"Session to .* (expired|changed state from Up to Down)"
    floor_ms = 1
    is_beat = staticmethod(udp_port(3784))

    def start(self, node, other):
        start_bird(node, self.interval_ms, self.multiplier, [(node.addr, other.addr)],
                   self.priority)


class Frr(Detector):
    name = "frr"
    up = r"state-change: .*-> up"
    down = r"state-change: .*up -> down"
    is_beat = staticmethod(udp_port(3784))

    def start(self, node, other):
        start_frr(node, self.interval_ms, self.multiplier, [(node.addr, other.addr)],
                  self.priority)


class KeepalivedBfd(Detector):
    """keepalived.conf(5), BFD CONFIGURATION, and there bfd_rt_priority."""

    name = "kalived"
    up = r"\(peer\) Entering Up state"
    down = r"\(peer\) (Expired after|Entering Down state)"
    floor_ms = 10
    is_beat = staticmethod(udp_port(3784))

    def start(self, node, other):
        interval = int(self.interval_ms)
        realtime = keepalived_priority("bfd") if self.priority else ""
        start_keepalived(node, f"""
global_defs {{
    router_id {node.name}
    {realtime}
}}
bfd_instance peer {{
    neighbor_ip {other.addr}
    source_ip {node.addr}
    min_rx {interval}
    min_tx {interval}
    idle_tx 1000
    multiplier {self.multiplier}
}}
""")


class Vrrp(Detector):
    """keepalived.conf(5), VRRP version 3, whose adverts are 10 ms apart at least.
    a, the backup, hears b, the master; dead after 3 adverts and the skew of RFC
    5798 6.1, (256 - priority) / 256 adverts."""

    name = "vrrp"
    priority_of = {"a": 100, "b": 200}
    down = r"\(peer\) (Receive advertisement timeout|Entering MASTER STATE)"
    up = r"\(peer\) Entering BACKUP STATE"

    @property
    def period_ms(self):
        return self.interval_ms * (3 + (256 - self.priority_of["a"]) / 256)

    def watchers(self):
        return self.pair[:1]

    @staticmethod
    def is_beat(packet):
        return len(packet) > 20 and packet[9] == 112

    def start(self, node, other):
        realtime = keepalived_priority("vrrp") if self.priority else ""
        end = node.name[-1]
        start_keepalived(node, f"""
global_defs {{
    router_id {node.name}
    vrrp_version 3
    {realtime}
}}
vrrp_instance peer {{
    state {"MASTER" if end == "b" else "BACKUP"}
    interface eth0
    virtual_router_id 7
    priority {self.priority_of[end]}
    advert_int {self.interval_ms / 1000:.2f}
    unicast_src_ip {node.addr}
    unicast_peer {{
        {other.addr}
    }}
    virtual_ipaddress {{
        {node.addr.rpartition(".")[0]}.100/24
    }}
}}
""")


class Corosync(Detector):
    """corosync.conf(5), knet, with its default token of 3 s. It reports the dead link first,
    and the new membership seconds later."""

    name = "corosync"
    multiplier = 1
    up = r"host: \d link: 0 is up"
    down = r"host: \d link: 0 is down"
    ready_s = 60
    beat_ms = 1000
    is_beat = staticmethod(udp_port(5405))

    @property
    def period_ms(self):
        return 3000 / 2     # knet_ping_timeout is token / pong_count

    def start(self, node, _other):
        members = "".join(f"""
    node {{
        ring0_addr: {member.addr}
        name: {member.name}
        nodeid: {member.addr[-1]}
    }}""" for member in self.pair)
        node.write("/etc/corosync/corosync.conf", f"""
totem {{
    version: 2
    cluster_name: bench
    transport: knet
    token: 3000
    crypto_cipher: none
    crypto_hash: none
}}
nodelist {{{members}
}}
logging {{
    to_stderr: yes
    to_logfile: no
    to_syslog: no
}}
""")
        node.spawn(node.chroot("/usr/sbin/corosync", "-f"))


class Serf(Detector):
    """Its LAN profile: probes every second, suspicion of 4 s."""

    name = "serf"
    up = r"EventMemberJoin: \S+-[ab]"
    down = r"EventMemberFailed"
    multiplier = 1
    beat_ms = 1000
    ready_s = 40
    is_beat = staticmethod(udp_port(7946))

    @property
    def period_ms(self):
        return 5000         # the next probe, and 4 suspicion intervals of 1 s

    def start(self, node, other):
        node.spawn(node.chroot(
            "/usr/bin/serf", "agent", f"-node={node.name}",
            f"-bind={node.addr}:7946", "-profile=lan", "-log-level=info",
            f"-retry-join={other.addr}", "-retry-interval=1s"),
            priority=self.priority)

    def revive(self):
        """It would try every 30 s only."""
        node, other = reversed(self.pair)
        nodes.run(*node.chroot("/usr/bin/serf", "join", other.addr))

    def says(self, node, line):
        # a node joins itself, too
        return None if f": {node.name} " in line else super().says(node, line)


class Tipc(Detector):
    """tipc-link(8): a tolerance of 50 ms is the least."""

    name = "tipc"
    tolerance_ms = 50
    multiplier = 1
    beat_ms = 50
    up, down = r"^up", r"^down"

    @property
    def period_ms(self):
        return self.tolerance_ms

    ethertype = 0x88ca

    @staticmethod
    def is_beat(packet):
        return True

    def start(self, node, other):
        nodes.run("sh", "-c", "modprobe -q tipc || :")      # may be built in
        tipc = node.inside("tipc")
        nodes.run(*tipc, "node", "set", "identity", node.name)
        nodes.run(*tipc, "bearer", "enable", "media", "eth", "device", "eth0")
        nodes.run(*tipc, "bearer", "set", "tolerance", str(self.tolerance_ms),
                  "media", "eth", "device", "eth0")
        node.spawn(node.inside("python3", "-u", "tests/bench/tipc.py"),
                   priority=self.priority)


class TipcUdp(Tipc):
    """tipc-bearer(8): with IP and UDP below it, as hb has."""

    name = "tipc-udp"
    ethertype = tap.ETH_P_IP

    def start(self, node, other):
        nodes.run("sh", "-c", "modprobe -q tipc || :")
        tipc, bearer = node.inside("tipc"), ("media", "udp", "name", "udp0")
        nodes.run(*tipc, "node", "set", "identity", node.name)
        nodes.run(*tipc, "bearer", "enable", *bearer, "localip", node.addr, "remoteip", other.addr)
        nodes.run(*tipc, "bearer", "set", "tolerance", str(self.tolerance_ms), *bearer)
        node.spawn(node.inside("python3", "-u", "tests/bench/tipc.py"), priority=self.priority)


ALL = {kind.name: kind for kind in
       (Hb, HbFast, HbOpen, Bird, Frr, KeepalivedBfd, Vrrp, Tipc, TipcUdp, Corosync, Serf)}
