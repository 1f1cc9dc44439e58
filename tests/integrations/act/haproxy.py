#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# The action haproxy against the real HAProxy on the first of four nodes, with configurations as
# people have them. n2 has the service web on port 80, whose checks always succeed. HAPROXY can
# name another HAProxy than that of this machine; see haproxy.sh.

import contextlib
import fcntl
import http.client
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import termios
import threading
import time
from pathlib import Path

from actor import ACT, OFFICE, Actor, an_office, connection, faults, in_the_office, is_idle
from fleet import Fleet
from nodes import Node, check, skip, wait_for
from servers import client, request, served, status_of, web_server
from statuses import holds

HAPROXY = os.environ.get("HAPROXY") or "haproxy"
SOCKET = "/run/admin.sock"
HEAD = f"""global
    maxconn 100
    stats socket {SOCKET} level admin
    stats socket /run/operator.sock level operator
    stats socket ipv4@127.0.0.1:9999 level admin
    stats socket ipv6@::1:9998 level admin
    server-state-file /run/haproxy.state
defaults
    mode tcp
    timeout connect 1s
    timeout client 1h
    timeout server 1h
frontend unused
    bind 127.0.0.1:1
backend web
"""
CHECKED = "server n2 10.0.0.2:80 check\n"
PLAIN = "server n2 10.0.0.2:80\n"
# Without it, the servers of most tests would be the last of their backend.
STANDBY = "server standby 10.9.9.9:80 backup\n"
SPARED = "stays up in HAProxy"
FRONTEND = "frontend in\nbind 10.0.0.1:80\ndefault_backend web\n"
# A request with the header STICKY goes to n2 first.
HTTP = f"""mode http
    timeout connect 5s
    option redispatch
    retry-on all-retryable-errors
    cookie server insert
    server n2 10.0.0.2:80 cookie n2
    server n3 10.0.0.3:80 cookie n3
    {FRONTEND}mode http
"""
STICKY = "Cookie: server=n2"
LONGER_THAN_CHECKS = 7     # s; by default, two checks that are 2 s apart bring a server back
UP, DOWN, HELD, MAINT = "up", "down", "down paused", "down maint"


class Proxy:
    """HAProxy, and what an operator does with it"""

    def __init__(self, node, text):
        self.node, self.process = node, None
        with open("/run/haproxy.cfg", "w", encoding="ascii") as file:
            file.write(HEAD + text + "\n")
        self.reload()

    def reload(self, linger=False):
        old = self.process
        self.process = subprocess.Popen(
            ("ip", "netns", "exec", self.node.space, HAPROXY, "-db", "-f", "/run/haproxy.cfg",
             *(("-sf", str(old.pid)) if old else ())),
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        if old and not linger:
            old.wait()
        wait_for("HAProxy", self.answers)

    def answers(self):
        with contextlib.suppress(OSError):
            return f"\nPid: {self.process.pid}\n" in self.ask("show info")
        return False

    @staticmethod
    def ask(command):
        with socket.socket(socket.AF_UNIX) as sock:
            sock.connect(SOCKET)
            sock.sendall(command.encode() + b"\n")
            return sock.makefile().read()

    def states(self):
        head, *rows = map(str.split, self.ask("show servers state").strip().splitlines()[1:])
        states = {}
        for row in (dict(zip(head[1:], row)) for row in rows):
            admin = int(row["srv_admin_state"])
            states[row["srv_name"]] = (
                (DOWN if row["srv_op_state"] == "0" else UP) + " maint" * (admin & 1) +
                " drain" * (admin >> 3 & 1) + " paused" * (int(row["srv_check_state"]) & 6 == 2) +
                " mute" * (int(row["srv_agent_state"]) & 6 == 2))
        states.pop("standby", None)
        return states

    def age(self, server):
        """Seconds since its last change. Without a check, HAProxy does not count the changes."""
        head, *rows = (line.split(",") for line in self.ask("show stat").strip().splitlines())
        return next(int(row[head.index("lastchg")]) for row in rows if row[1] == server)

    def wait(self, **want):
        try:
            wait_for(want, lambda: want.items() <= self.states().items())
        except AssertionError:
            raise AssertionError(f"{self.states()}, not {want}") from None

    def stays(self, **want):
        self.wait(**want)
        time.sleep(LONGER_THAN_CHECKS)
        self.wait(**want)

    def end(self):
        self.process.kill()
        self.process.wait()


def put(fleet, state):
    fleet.nodes[1].do("service-set", {"name": "web", "state": state})


def write(fleet, of_service=None, of_node=None, of_n3=None):
    """Only hb-act reads these lines, so nothing has to be applied."""
    fleet.sections = ["[Service web]", "Nodes=n2", "Port=80", "ActOnLeave=yes",
                      *[f"Action=haproxy {of_service}"] * bool(of_service)]
    fleet.of_node["n2"] = [f"Action=haproxy {of_node}"] * bool(of_node)
    fleet.of_node["n3"] = [f"Action=haproxy {of_n3}"] * bool(of_n3)
    fleet.write(fleet.keys[:1])


def start(fleet):
    shutil.rmtree("/run/hb/daemons", ignore_errors=True)
    actor = Actor(fleet, ready=False)
    wait_for("hb-act", lambda: os.path.exists("/run/hb/alive/n4") and is_idle() and
             faults(fleet) is not None)
    return actor


def restart(fleet):
    """The new daemon finds the status of the last one."""
    fleet.actor.end()
    fleet.actor = Actor(fleet, ready=False)
    time.sleep(3)
    wait_for("hb-act", lambda: is_idle() and faults(fleet) is not None)


@contextlib.contextmanager
def balancing(fleet, text, of_service=SOCKET, of_node=None, of_n3=None, standby=STANDBY):
    put(fleet, "up")
    wait_for("all are up", lambda: fleet.is_up() and
             fleet.nodes[0].json("service")[0]["state"] == "up")
    shutil.rmtree("/run/hb", ignore_errors=True)
    write(fleet, of_service, of_node, of_n3)
    with served(fleet.nodes[1], 2) as fleet.server:
        proxy = Proxy(fleet.nodes[0], standby + text)
        fleet.actor = start(fleet)
        try:
            yield proxy
        finally:
            fleet.actor.end()
            proxy.end()


def test_a_service_stays_down(fleet):
    """A check that succeeds does not bring it back, also after hb-act was killed."""
    with balancing(fleet, CHECKED + "server other 10.0.0.2:81\n") as proxy:
        check("at the start", (faults(fleet), fleet.actor.says("undone")), ([], False))
        for state, word in ("frozen", "down"), ("maintenance", "away"):
            put(fleet, state)
            fleet.actor.wait(f": done because n2:web is {word}")
            proxy.stays(n2=HELD, other=UP)
            fleet.actor.end(signal.SIGKILL)
            put(fleet, "up")
            fleet.actor = start(fleet)
            fleet.actor.wait("undone because n2:web is up")
            proxy.wait(n2=UP)
        check("notes", os.listdir("/run/hb/haproxy-notes"), [])


def test_the_operator_keeps_all_states(fleet):
    """It makes no difference whether the operator comes before hb-act, or after it."""
    names = "before", "during", "drains", "paused", "readied"
    with balancing(fleet, "".join(f"server {name} 10.0.0.2:80 check\n" for name in names) +
                   "server sick 10.0.0.2:80\n") as proxy:
        proxy.ask("set server web/before state maint;set server web/drains state drain;"
                  "disable health web/paused;set server web/sick health down;"
                  "set server web/readied state maint")
        put(fleet, "frozen")
        fleet.actor.wait(": done")
        proxy.ask("set server web/during state maint;set server web/readied state ready")
        proxy.wait(readied=HELD)
        fleet.actor.process.send_signal(signal.SIGHUP)
        put(fleet, "up")
        proxy.stays(before=MAINT, during=MAINT, drains="up drain", paused="up paused",
                    readied=UP, sick=DOWN)
        proxy.ask("set server web/before state ready;set server web/during state ready")
        fleet.server.close()
        proxy.wait(before=DOWN, during=DOWN)    # Their checks run again.


def test_agents_and_trackers(fleet):
    """The tracked server has another port, so it stays up."""
    with balancing(fleet, """server agent 10.0.0.2:80 agent-check agent-port 81
            server probe 10.0.0.2:82 check port 80
            server tracks 10.0.0.2:80 track probe
            server drains 10.0.0.2:80 track probe
            """) as proxy:
        proxy.ask("set server web/drains state drain")
        put(fleet, "frozen")
        fleet.actor.wait(": done")
        proxy.wait(agent="down mute", probe=UP, tracks=MAINT, drains=MAINT)
        put(fleet, "up")
        proxy.wait(agent=UP, probe=UP, tracks=UP, drains="up drain")


def test_a_reload_of_haproxy(fleet):
    """With and without a file for the states, and a HAProxy that was away at the failure"""
    with balancing(fleet, "load-server-state-from-file global\n" + CHECKED) as proxy:
        proxy.end()
        put(fleet, "frozen")
        fleet.actor.wait(f"no HAProxy has the socket {SOCKET} here")
        check("done", fleet.actor.says("done"), False)
        proxy.process = None
        for _ in "start", "reload":
            fleet.actor.lines.clear()
            proxy.reload()
            fleet.actor.wait("done again because n2:web is still down")
            proxy.wait(n2=HELD)
        with open("/run/haproxy.state", "w", encoding="ascii") as file:
            file.write(proxy.ask("show servers state"))
        proxy.reload()
        os.remove("/run/haproxy.state")
        put(fleet, "up")
        proxy.wait(n2=UP)


def test_an_old_state_file(fleet):
    """It was written during a failure, and HAProxy reads it again after the return."""
    with balancing(fleet, "load-server-state-from-file global\n" + CHECKED) as proxy:
        put(fleet, "frozen")
        proxy.wait(n2=HELD)
        saved = proxy.ask("show servers state")
        put(fleet, "up")
        fleet.actor.wait("undone")
        with open("/run/haproxy.state", "w", encoding="ascii") as file:
            file.write(saved)
        proxy.reload()
        os.remove("/run/haproxy.state")
        proxy.stays(n2=HELD)
        wait_for("a fault", lambda: any("'enable health web/n2'" in why
                                        for *_, why in faults(fleet)))
        proxy.ask("enable health web/n2")
        proxy.wait(n2=UP)
        wait_for("no fault", lambda: faults(fleet) == [])


def test_a_server_gets_another_address(fleet):
    """DNS and controllers give the slots of a template to other machines."""
    with balancing(fleet, "server-template slot 3 10.0.0.2:80\n") as proxy:
        put(fleet, "frozen")
        fleet.actor.wait(": done")
        proxy.ask("set server web/slot1 addr 10.9.9.1")
        proxy.wait(slot1=UP, slot2=DOWN, slot3=DOWN)
        fleet.actor.end(signal.SIGKILL)
        proxy.ask("set server web/slot2 addr 10.9.9.2")
        fleet.actor = start(fleet)
        proxy.stays(slot1=UP, slot2=UP, slot3=DOWN)


def test_a_check_of_another_address(fleet):
    """Its success says nothing about the dead node."""
    with balancing(fleet, "server n2 10.0.0.2:80 check addr 127.0.0.1 port 9999\n",
                   None, SOCKET) as proxy:
        with fleet.nodes[1].silent():
            fleet.actor.wait(": done because n2 is down")
            proxy.stays(n2=HELD)
        proxy.wait(n2=UP)


def test_an_agent_at_another_address(fleet):
    """It would bring the server of the dead node back."""
    with balancing(fleet, "server n2 10.0.0.2:80 agent-check agent-addr 10.0.0.3 agent-port 81\n"
                   "server near 10.0.0.2:80 agent-check agent-addr 10.0.0.2 agent-port 81\n",
                   None, SOCKET) as proxy:
        with fleet.nodes[1].silent():
            proxy.wait(n2="down mute", near=DOWN)
        proxy.wait(n2=UP, near=UP)


@contextlib.contextmanager
def connected(fleet, address="10.0.0.1", server=None):
    """Both ends of a connection through HAProxy"""
    with client(fleet.nodes[3]) as user:
        user.connect((address, 80))
        with (server or fleet.server).accept()[0] as far:
            yield user, far


def check_open(near, far):
    far.send(b"x")
    check("what comes through", near.recv(1), b"x")


def test_an_old_worker(fleet):
    """The socket does not reach it, but its connections end too."""
    with balancing(fleet, PLAIN + FRONTEND) as proxy, connected(fleet) as (user, _):
        old = proxy.process
        proxy.reload(linger=True)
        put(fleet, "frozen")
        check("the connection", user.recv(1), b"")
        old.kill()
        old.wait()


def test_no_request_fails_with_a_node(fleet):
    """One request waits for its answer, and two still connect. A socket for TCP does not tell who
    HAProxy is, so the first one is left out there."""
    action = f"haproxy {SOCKET}"
    with balancing(fleet, HTTP, None) as proxy, web_server(fleet.nodes[2], 3):
        for actions in ([action], [action, "tcp-abort"], ["tcp-abort", action],
                        ["haproxy 127.0.0.1:9999"]):
            fleet.of_node["n2"] = [f"Action={each}" for each in actions]
            fleet.write(fleet.keys[:1])
            restart(fleet)
            users = [request(fleet.nodes[3], STICKY) for _ in range(action in actions)]
            time.sleep(1)
            with fleet.nodes[1].silent():
                began = time.monotonic()
                users += [request(fleet.nodes[3], STICKY) for _ in range(2)]
                check(actions, set(map(status_of, users)), {"200"})
                assert "tcp-abort" in actions or time.monotonic() < began + 4, "the timeout"
            proxy.wait(n2=UP)


def test_no_request_fails_with_a_service(fleet):
    """A frozen one has the request. After one that has exited, HAProxy waits to try it again."""
    with balancing(fleet, HTTP) as proxy, web_server(fleet.nodes[2], 3):
        for state in "frozen", "failed":
            user = request(fleet.nodes[3], STICKY)
            time.sleep(0.2)
            put(fleet, state)
            check(state, status_of(user), "200")
            fleet.server.close()
            put(fleet, "up")
            proxy.wait(n2=UP)


def test_a_planned_absence_lets_requests_end(fleet):
    """Connections end after 10 s, or at once after a failure. Another hb-act counts anew."""
    def replace():
        restart(fleet)
        check_open(user, far)

    with balancing(fleet, PLAIN + FRONTEND) as proxy:
        for then, most in (lambda: None, 3), (replace, 9), (lambda: put(fleet, "frozen"), 1):
            with connected(fleet) as (user, far):
                put(fleet, "maintenance")
                proxy.wait(n2=DOWN)
                time.sleep(8)
                check_open(user, far)
                user.settimeout(most)
                then()
                check("the connection", user.recv(1), b"")
            put(fleet, "up")
            proxy.wait(n2=UP)
        with connected(fleet) as (user, far):
            put(fleet, "maintenance")
            proxy.wait(n2=DOWN)
            put(fleet, "up")
            time.sleep(12)
            check_open(user, far)


def test_a_death_in_a_maintenance_ends_the_connections(fleet):
    with balancing(fleet, PLAIN + FRONTEND, None) as proxy, connected(fleet) as (user, _):
        fleet.of_node["n2"] = ["ActOnLeave=yes", f"Action=haproxy {SOCKET}"]
        fleet.write(fleet.keys[:1])
        restart(fleet)
        fleet.nodes[1].hbctl("node", "maintenance", "for", "1h")
        time.sleep(1)
        try:
            with fleet.nodes[1].silent():
                proxy.wait(n2=DOWN)
                user.settimeout(1)
                check("the connection", user.recv(1), b"")
        finally:
            fleet.nodes[1].hbctl("node", "maintenance", "end")


def test_a_slow_client_gets_what_has_arrived(fleet):
    """The end of the answer waits in HAProxy's socket with the dead server."""
    size = 250000
    limits = "global\ntune.sndbuf.client 8192\ntune.rcvbuf.server 200000\n"
    with balancing(fleet, HTTP + limits) as proxy, request(fleet.nodes[3], STICKY) as user, \
            fleet.server.accept()[0] as far:
        far.recv(4096)
        far.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n" % size + bytes(size))
        wait_for("its arrival", lambda: fcntl.ioctl(far, termios.TIOCOUTQ, bytes(4)) == bytes(4))
        put(fleet, "frozen")
        proxy.wait(n2=DOWN)
        time.sleep(2)
        answer = http.client.HTTPResponse(user)
        answer.begin()
        check("its length", len(answer.read()), size)


def test_other_programs_keep_their_connections(fleet):
    """So do HAProxy's connections with another port."""
    text = f"{PLAIN}{FRONTEND}listen other\nbind 10.0.0.1:81\nserver other 10.0.0.2:81\n"
    with balancing(fleet, text + "global\nuid 65534\n"), connected(fleet) as (user, _), \
            served(fleet.nodes[1], 2, 81) as other, \
            client(fleet.nodes[0]) as direct, client(fleet.nodes[3]) as proxied:
        direct.connect(("10.0.0.2", 80))
        proxied.connect(("10.0.0.1", 81))
        with fleet.server.accept()[0] as first, other.accept()[0] as second:
            put(fleet, "frozen")
            check("the connection", user.recv(1), b"")
            time.sleep(1)
            check_open(direct, first)
            check_open(proxied, second)


def test_haproxy_in_another_namespace(fleet):
    """hb-act cannot abort its sockets."""
    with balancing(fleet, PLAIN + "frontend in\nbind :80\ndefault_backend web\n") as proxy:
        proxy.node = fleet.nodes[2]
        proxy.node.ip("link set lo up")
        proxy.reload()
        with connected(fleet, "10.0.0.3") as (user, _):
            put(fleet, "frozen")
            check("the connection", user.recv(1), b"")


def test_the_last_list_is_outdated(fleet):
    """The server has another address by now, and would lose its connection if it were set down."""
    with balancing(fleet, "server n2 10.0.0.2:80 on-marked-down shutdown-sessions\n" +
                   FRONTEND) as proxy, served(fleet.nodes[2], 3) as other:
        proxy.ask("set server web/n2 addr 10.0.0.3")
        with connected(fleet, server=other) as (user, far):
            put(fleet, "frozen")
            fleet.actor.wait("no server at the address of n2")
            check_open(user, far)


def test_root_and_a_server_without_a_port(fleet):
    """HAProxy's connection ends although another client connects, and a login of root stays."""
    for standby in STANDBY, "":
        with balancing(fleet, "server n2 10.0.0.2\ntimeout connect 1m\n" + FRONTEND, None, SOCKET,
                       standby=standby), connected(fleet) as (user, _), \
                connection(*fleet.nodes[:2]) as login:
            time.sleep(2)
            with fleet.nodes[1].silent(), request(fleet.nodes[3]):
                check("the connection", user.recv(1), b"")
            check_open(*login)


def test_the_last_server_stays_up(fleet):
    """Each backend counts for itself, by what HAProxy would give to a new client."""
    others = {"backup": "backup", "drains": "", "weightless": "weight 0", "disabled": "disabled",
              "sick": "", "follows": "track drains/drains-other"}
    text = PLAIN + "server twin 10.0.0.2:80 check\n" + "".join(
        f"backend {name}\nserver {name} 10.0.0.2:80\n"
        f"server {name}-other 10.0.0.1:80 {words}{' check' * (name == 'drains')}\n"
        for name, words in others.items())
    with balancing(fleet, text + FRONTEND.replace("default_backend web", ""), standby="") as proxy:
        # The last list of hb-act does not have these changes.
        proxy.ask("set server drains/drains-other state drain;"
                  "set server sick/sick-other health down")
        put(fleet, "frozen")
        fleet.actor.wait(f"web/n2 {SPARED}")
        proxy.stays(n2=UP, twin=UP, backup=DOWN, **dict.fromkeys(list(others)[1:], UP))
        for command, names in (("drains/drains-other state ready", ("drains", "follows")),
                               ("weightless/weightless-other weight 1", ("weightless",)),
                               ("disabled/disabled-other state ready", ("disabled",)),
                               ("sick/sick-other health up", ("sick",))):
            proxy.ask(f"set server {command}")
            time.sleep(0.7)
            check(command, {proxy.states()[name] for name in names}, {DOWN})
        check("lines", sum(f"web/n2 {SPARED}" in line for line in fleet.actor.lines), 1)
        put(fleet, "up")
        proxy.wait(**dict.fromkeys(others, UP))
        wait_for("no notes", lambda: not os.listdir("/run/hb/haproxy-notes"))


@contextlib.contextmanager
def frozen(fleet):
    put(fleet, "frozen")
    yield
    put(fleet, "up")


def test_both_servers_die(fleet):
    """The second one goes down when the checks have brought the first one back."""
    text = "default-server check fall 100 rise 1\n" + PLAIN + "server n3 10.0.0.3:80\n"
    deaths = {"n2": lambda: frozen(fleet), "n3": fleet.nodes[2].silent}
    downs = {"n2": HELD, "n3": DOWN}
    for first, second in ("n2", "n3"), ("n3", "n2"):
        with balancing(fleet, text, SOCKET, None, SOCKET, standby="") as proxy, \
                web_server(fleet.nodes[2], 3), contextlib.ExitStack() as later:
            # Until its first check has passed, a server goes down at one failure.
            proxy.ask("set server web/n2 health up;set server web/n3 health up")
            with deaths[first]():
                proxy.wait(**{first: downs[first]})
                later.enter_context(deaths[second]())
                fleet.actor.wait(f"web/{second} {SPARED}")
                proxy.stays(**{first: downs[first], second: UP})
            proxy.wait(**{first: UP})
            time.sleep(0.7)
            check(second, proxy.states()[second], downs[second])


def test_the_last_server_outlasts_restarts(fleet):
    """Its last check has passed, so only the note tells the next hb-act to set it down."""
    text = "server n2 10.0.0.2:80 check inter 1h\nserver other 10.0.0.3:80 disabled\n"
    text += "global\nmax-spread-checks 1\n"
    with balancing(fleet, text, None, SOCKET, standby="") as proxy:
        for replace in (lambda: restart(fleet)), proxy.reload:
            time.sleep(2)
            with fleet.nodes[1].silent():
                fleet.actor.wait(SPARED)
                replace()
                proxy.stays(n2=UP)
                proxy.ask("set server web/other state ready")
                time.sleep(0.7)
                check("states", proxy.states(), {"n2": DOWN, "other": UP})
            fleet.actor.wait("UP       n2")
            fleet.actor.lines.clear()
            proxy.reload()


def test_the_last_server_returns_in_time(fleet):
    """Its old connection ends, but the requests that still connect get their answers."""
    text = f"mode http\ntimeout connect 1m\nretries 0\n{PLAIN}{FRONTEND}mode http\n"
    for name in SOCKET, "127.0.0.1:9999":
        with balancing(fleet, text, None, name, standby=""):
            fleet.server.close()
            with web_server(fleet.nodes[1], 2):
                with fleet.nodes[1].silent():
                    users = [request(fleet.nodes[3]) for _ in range(2)]
                    fleet.actor.wait(SPARED)
                    time.sleep(1)
                check(name, list(map(status_of, users)), ["200"] * 2)
        with balancing(fleet, PLAIN + FRONTEND, name, standby="") as proxy, \
                connected(fleet) as (user, _), frozen(fleet):
            check(name, (user.recv(1), proxy.states()), (b"", {"n2": UP}))


def test_the_last_server_is_away_on_purpose(fleet):
    """Its connections last while its node is up, and no other server can have them."""
    with balancing(fleet, PLAIN + "server other 10.0.0.3:80 disabled\n" + FRONTEND,
                   standby="") as proxy:
        for end in (lambda: proxy.ask("set server web/other state ready"),
                    lambda: fleet.nodes[1].hbctl("leave")):
            with connected(fleet) as (user, far):
                put(fleet, "maintenance")
                time.sleep(12)
                check_open(user, far)
                end()
                time.sleep(8)
                check_open(user, far)
                check("the connection", user.recv(1), b"")
            fleet.nodes[1].hbctl("peer", "enable", "all")
            put(fleet, "up")
            proxy.ask("set server web/other state maint")
            proxy.wait(n2=UP)


def test_a_dead_node(fleet):
    """Its checks decide. A paused check cannot, and a disabled backend is no failure."""
    with balancing(fleet, """server n2 10.0.0.2:80 check inter 1h
            server paused 10.0.0.2:80 check
            server plain 10.0.0.2
            server other 10.0.0.3:80
            backend old
            disabled
            server old 10.0.0.2:81
            """, None, SOCKET) as proxy:
        proxy.ask("disable health web/paused")
        with fleet.nodes[1].silent():
            fleet.actor.wait(": done because n2 is down")
            proxy.wait(n2=DOWN, paused=HELD, plain=DOWN, other=UP)
            proxy.reload()
            proxy.wait(n2=DOWN, plain=DOWN)
            proxy.ask("disable health web/paused")
        fleet.actor.wait("undone because n2 is up")
        proxy.wait(n2=DOWN, paused="up paused", plain=UP)
        check("failures", (fleet.actor.says("failed"), faults(fleet)), (False, []))


def test_a_worker_at_the_address_of_a_dead_node(fleet):
    """Its server returns when it arrives, and a new hb-act does not even begin to take it out.
    The server of the dead node is never up meanwhile."""
    with balancing(fleet, f"{PLAIN}server office {OFFICE}:80", None, SOCKET) as proxy, \
            an_office(fleet):
        restart(fleet)
        with fleet.nodes[1].silent():
            proxy.wait(n2=DOWN, office=DOWN)
            since = {"n2": time.monotonic()}
            time.sleep(3)
            with in_the_office(fleet):
                proxy.wait(office=UP)
                since["office"] = time.monotonic()
                proxy.stays(n2=DOWN, office=UP)
                restart(fleet)
                proxy.stays(n2=DOWN, office=UP)
                check("changed", [server for server, at in since.items()
                                  if proxy.age(server) < time.monotonic() - at - 2], [])
        proxy.wait(n2=UP, office=UP)


def test_a_worker_arrives_together_with_the_dead_node(fleet):
    with balancing(fleet, f"{PLAIN}server office {OFFICE}:80", None, SOCKET) as proxy, \
            an_office(fleet):
        restart(fleet)
        with fleet.nodes[1].silent():
            proxy.wait(n2=DOWN, office=DOWN)
            wait_for("hb-act", is_idle)
            fleet.actor.end()
        with in_the_office(fleet):
            wait_for("its return", fleet.is_up)
            restart(fleet)
            check("before the next trial", proxy.states(), {"n2": UP, "office": UP})


def test_a_worker_at_the_only_address_of_a_dead_node(fleet):
    with balancing(fleet, f"server office {OFFICE}:80", None, SOCKET) as proxy, an_office(fleet):
        file = Path(fleet.file)
        file.write_text(file.read_text().replace("Address=10.0.0.2\n", ""))
        restart(fleet)
        with fleet.nodes[1].silent():
            proxy.wait(office=DOWN)
            with in_the_office(fleet):
                proxy.stays(office=UP)
            proxy.wait(office=DOWN)
        proxy.wait(office=UP)


def test_checks_correct_a_false_death(fleet):
    with balancing(fleet, "server n2 10.0.0.2:80 check inter 5s rise 1\n", None, SOCKET) as proxy:
        fleet.nodes[0].hbctl("peer", "disable", "n2")
        fleet.actor.end()
        # The last hb-act has judged, so no check over TCP can hold the action back.
        for mark in "dead", "busy":
            open(f"/run/hb/{mark}/n2", "wb").close()
        os.remove("/run/hb/alive/n2")
        fleet.actor = start(fleet)
        fleet.actor.wait(": done because n2 is down")
        proxy.stays(n2=UP)
        check("repeated", fleet.actor.says("done again"), False)
        fleet.nodes[0].hbctl("peer", "enable", "n2")


def test_a_node_returns_without_hb(fleet):
    """Each server that has a check returns by it. Neither a slow check, nor a reload of either
    program, nor a wrong key takes them out again. Its next death is hb's again."""
    text = """server n2 10.0.0.2:80 check inter 300ms fall 9
        server plain 10.0.0.2:85
        server twin 10.0.0.2:81
        server far 10.0.0.2:82 check addr 127.0.0.1 port 9999
        server tracks 10.0.0.2:83 track n2
        server follows 10.0.0.2:84 track far
        listen db
        bind 10.0.0.1:80
        server db 10.0.0.2:81 check port 80 inter 300ms
        server spare 10.9.9.9:81 backup"""
    node, up = fleet.nodes[1], dict.fromkeys(("n2", "twin", "far", "tracks", "follows", "db"), UP)
    with balancing(fleet, text, None, SOCKET) as proxy, served(node, 2, 81) as database:
        fleet.of_node["n2"].append("Action=tcp-abort")
        fleet.write(fleet.keys[:1])
        restart(fleet)
        with fleet.crashed(node):
            proxy.stays(n2=DOWN, plain=DOWN, far=HELD, tracks=DOWN)
        proxy.wait(**up)
        with connected(fleet, server=database) as ends, node.silent(netem="delay 200ms"):
            for step in (lambda: proxy.reload(linger=True), lambda: fleet.start_hb(node, key=1),
                         lambda: fleet.actor.process.send_signal(signal.SIGHUP)):
                step()
                for _ in range(10):
                    time.sleep(0.3)
                    assert up.items() <= proxy.states().items(), proxy.states()
                check_open(*ends)
        check("without a check", proxy.states()["plain"], DOWN)
        assert "'set server web/plain health up'" in str(holds(fleet.nodes[0]))
        fleet.start_hb(node)
        wait_for("no notes", lambda: not os.listdir("/run/hb/haproxy-notes"))
        with node.silent():
            proxy.wait(plain=DOWN, far=HELD)


def test_a_pause_ends_with_the_node(fleet):
    """The service was frozen or stopped when its node crashed."""
    node = fleet.nodes[1]
    for state in "frozen", "stopped":
        with balancing(fleet, CHECKED) as proxy:
            put(fleet, state)
            proxy.wait(n2=HELD)
            with fleet.crashed(node):
                proxy.wait(n2=DOWN)
            proxy.wait(n2=UP)
            fleet.start_hb(node)
            put(fleet, "frozen")
            proxy.wait(n2=HELD)


def test_an_agent_tells_of_the_return(fleet):
    def answer():
        with contextlib.suppress(OSError):
            while True:
                with agent.accept()[0] as sock:
                    sock.sendall(b"up\n")

    node = fleet.nodes[1]
    with balancing(fleet, "server n2 10.0.0.2:80 agent-check agent-port 81\n", None,
                   SOCKET) as proxy, served(node, 2, 81) as agent:
        threading.Thread(target=answer, daemon=True).start()
        with fleet.crashed(node):
            proxy.wait(n2=DOWN)
            proxy.reload()
            proxy.stays(n2=DOWN)
        fleet.actor.wait("web/n2 passes its check")
        proxy.stays(n2=UP)
        agent.shutdown(socket.SHUT_RDWR)
        fleet.start_hb(node)


def test_an_old_check_is_no_return(fleet):
    """A state file from before the death has one, and so has a server after its maintenance."""
    text = "load-server-state-from-file global\nserver n2 10.0.0.2:80 check inter 1h\n"
    text += "server plain 10.0.0.2:81\nglobal\nmax-spread-checks 1\n"
    with balancing(fleet, text, None, SOCKET) as proxy:
        time.sleep(4)
        with open("/run/haproxy.state", "w", encoding="ascii") as file:
            file.write(proxy.ask("show servers state"))
        with fleet.nodes[1].silent():
            proxy.stays(n2=DOWN, plain=DOWN)
            proxy.ask("set server web/n2 state maint")
            time.sleep(2)
            proxy.ask("set server web/n2 state ready")
            proxy.wait(n2=DOWN, plain=DOWN)
            proxy.reload()
            os.remove("/run/haproxy.state")
            time.sleep(2)
            check("states", proxy.states(), {"n2": DOWN, "plain": DOWN})
        check("a return", fleet.actor.says("passes its check"), False)


def test_a_node_returns_without_its_service(fleet):
    with balancing(fleet, PLAIN + "server other 10.0.0.2:81\n", SOCKET, SOCKET) as proxy:
        put(fleet, "frozen")
        with fleet.nodes[1].silent():
            proxy.wait(n2=DOWN, other=DOWN)
        fleet.actor.wait("undone because n2 is up")
        check("states", proxy.states(), {"n2": DOWN, "other": UP})


def test_the_action_leaves_the_file(fleet):
    with balancing(fleet, CHECKED) as proxy:
        put(fleet, "frozen")
        proxy.wait(n2=HELD)
        write(fleet)
        fleet.actor.process.send_signal(signal.SIGHUP)
        proxy.wait(n2=UP)


def test_a_restart_during_a_failure_adopts_nothing(fleet):
    """The operator has set the server down, and hb-act has spared it or had no action yet."""
    for guest, before in (["[Node guest]", "Address=10.0.0.2", "Port=7702"], SOCKET), ([], None):
        with balancing(fleet, PLAIN, None, before) as proxy:
            proxy.ask("set server web/n2 health down")
            fleet.sections += guest
            fleet.write(fleet.keys[:1])
            restart(fleet)
            with fleet.nodes[1].silent():
                wait_for("the death", lambda: os.path.exists("/run/hb/dead/n2") and is_idle())
                fleet.of_node["n2"] = [f"Action=haproxy {SOCKET}"]
                fleet.write(fleet.keys[:1])
                restart(fleet)
            wait_for("the return", lambda: os.path.exists("/run/hb/alive/n2") and is_idle())
            proxy.stays(n2=DOWN)


def test_a_stop_resumes_the_checks(fleet):
    """The next hb-act still knows which server the operator has set down."""
    def stopped():
        return subprocess.run(("ip", "netns", "exec", fleet.nodes[0].space, ACT, "--stopped"),
                              check=False, capture_output=True, text=True)

    with balancing(fleet, CHECKED + """server plain 10.0.0.2:80
            server sick 10.0.0.2:80
            server paused 10.0.0.2:80 check
            server agent 10.0.0.2:80 agent-check agent-port 81
            server probe 10.0.0.2:82 check port 80
            server tracks 10.0.0.2:80 track probe
            """) as proxy:
        proxy.ask("disable health web/paused;set server web/sick health down")
        put(fleet, "maintenance")
        proxy.wait(n2=HELD, agent="down mute", tracks=MAINT)
        assert "hb-act runs" in stopped().stderr
        fleet.actor.end()
        done = stopped()
        check("the release", (done.returncode, done.stderr), (0, ""))
        proxy.wait(n2=UP, agent=DOWN, paused=HELD, plain=DOWN, tracks=MAINT)
        fleet.actor = start(fleet)
        proxy.wait(n2=HELD)
        put(fleet, "up")
        proxy.stays(n2=UP, agent=UP, paused="up paused", plain=UP, sick=DOWN, tracks=UP)


def test_many_servers(fleet):
    names = [f"worker-node-of-the-shop-{number:03}" for number in range(300)]
    with balancing(fleet, "".join(f"server {name} 10.0.0.2:80\n" for name in names)) as proxy:
        for state, word, want in ("frozen", ": done", DOWN), ("up", "undone", UP):
            put(fleet, state)
            fleet.actor.wait(word)
            check(word, proxy.states(), dict.fromkeys(names, want))


def test_haproxy_hangs(fleet):
    """The service returns meanwhile, and then only the return counts."""
    with balancing(fleet, PLAIN) as proxy:
        proxy.process.send_signal(signal.SIGSTOP)
        put(fleet, "frozen")
        wait_for("a fault", lambda: faults(fleet))
        check("why", faults(fleet)[0][2], "HAProxy: no end after 10 s")
        put(fleet, "up")
        fleet.actor.wait("n2 web frozen -> up")
        proxy.process.send_signal(signal.SIGCONT)
        wait_for("no fault", lambda: faults(fleet) == [] and is_idle())
        check("states", proxy.states(), {"n2": UP})


def test_sockets(fleet):
    with balancing(fleet, "server n2 10.0.0.2:80\nfrontend in\nbind 10.0.0.1:80\n"
                   "default_backend web\nglobal\nstats socket abns@admin level admin\n",
                   None) as proxy:
        for name in "127.0.0.1:9999", "ipv6@::1:9998", "abns@admin", f"unix@{SOCKET}":
            fleet.actor.end()
            write(fleet, name)
            fleet.actor = start(fleet)
            with client(fleet.nodes[3]) as user:
                user.connect(("10.0.0.1", 80))
                with fleet.server.accept()[0]:
                    put(fleet, "frozen")
                    check(name, user.recv(1), b"")
            put(fleet, "up")
            proxy.wait(n2=UP)


def test_trials(fleet):
    """Each mistake shows before a failure, and no failure is called done."""
    for text, name, why in (
            (PLAIN, "/run/admn.sock", "HAProxy runs here, but does not listen on /run/admn.sock"),
            (PLAIN, "/run/operator.sock", "needs 'level admin'"),
            (PLAIN, "proxy.example:9999", "needs an IP address"),
            ("server n2 10.0.0.2\n", SOCKET, "the server web/n2 has no port"),
            ("server n2 10.0.0.2:8080\n", SOCKET, "on port 8080, but none on Port=80"),
            ("server n2 10.9.9.2:80\n", SOCKET, "no server at the address of n2")):
        with balancing(fleet, text, name):
            wait_for(why, lambda why=why: any(kind != "idle" and why in reason
                                              for kind, _, reason in faults(fleet)))
            put(fleet, "frozen")
            wait_for("the action", lambda: os.path.exists("/run/hb/dead/n2:web") and is_idle())
        check("done", fleet.actor.says("done"), False)
    write(fleet, SOCKET)
    fleet.actor = start(fleet)
    wait_for("no HAProxy", lambda: [kind for kind, *_ in faults(fleet)] == ["idle"])
    fleet.actor.end()


def main():
    if not shutil.which(HAPROXY):
        skip("haproxy is not installed")
    print("#", subprocess.check_output((HAPROXY, "-v"), text=True).split(" - ")[0])
    Node.load()
    with tempfile.TemporaryDirectory() as folder:
        fleet = Fleet(folder)

        def prepare(_a, _b):
            for _ in range(4):
                fleet.join()
            fleet.nodes[0].ip("link set lo up")
            fleet.settings.update(Interval="500ms", Multiplier=3)
            write(fleet)
            fleet.roll_out(fleet.keys[:1])

        return fleet.run_tests(prepare, globals())


if __name__ == "__main__":
    sys.exit(main())
