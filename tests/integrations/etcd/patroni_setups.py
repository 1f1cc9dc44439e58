#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Less common set-ups of Patroni 4, each with a failover. All tests share one cluster: three
# databases with synchronous_mode: quorum and failsafe_mode, and an etcd that wants TLS, a
# certificate and a user.

import contextlib
import functools
import json
import sys
import time

from machines import cut_off, must, shell
from nodes import ROOT, check, main
from patroni_clients import Served
from patroni_cluster import DATA, LOOP, PREFIX, TTL, UNIT, http, need

TLS = "/opt/tls"
# With users, the gateway of etcd refuses a certificate that has a common name.
CERTIFICATES = f"""mkdir -p {TLS}; cd {TLS}
    make() {{
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /O=$1 \\
            -keyout $1.key -out $1.crt "${{@:2}}"
    }}
    make ca
    for name in etcd postgres; do
        make $name -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE \\
            -addext subjectAltName=IP:10.0.0.4,IP:127.0.0.1
        chown $name $name.key
    done"""
ETCDCTL = (f"ETCDCTL_CACERT={TLS}/ca.crt ETCDCTL_CERT={TLS}/postgres.crt "
           f"ETCDCTL_KEY={TLS}/postgres.key")


class Secured(Served):
    MODE, SCHEME = "quorum", "https"
    ETCD_SETTINGS = (f"ETCD_CERT_FILE={TLS}/etcd.crt\nETCD_KEY_FILE={TLS}/etcd.key\n"
                     f"ETCD_TRUSTED_CA_FILE={TLS}/ca.crt\nETCD_CLIENT_CERT_AUTH=true\n"
                     "ETCD_BCRYPT_COST=4\n")
    DCS_SETTINGS = (f"  protocol: https\n  cacert: {TLS}/ca.crt\n  cert: {TLS}/postgres.crt\n"
                    f"  key: {TLS}/postgres.key\n  username: patroni\n  password: secret\n")

    def __init__(self):
        super().__init__(3)
        must(shell(CERTIFICATES))
        for server in self.servers:
            server.write("/etc/hb/etcd-pg.env",
                         f"{ETCDCTL} ETCDCTL_USER=patroni:secret\n".replace(" ", "\n"))

    def etcdctl(self, words):
        return self.front.attempt(
            f"{ETCDCTL} etcdctl --endpoints https://{self.endpoints()} {words}")

    def start_etcd(self):
        self.front.run("systemctl start --no-block etcd")
        need("etcd", lambda: not self.etcdctl("get x").returncode)
        for words in ("user add root:root", "user grant-role root root", "role add patroni",
                      "user add patroni:secret", "user grant-role patroni patroni",
                      f"role grant-permission --prefix patroni readwrite {PREFIX}/", "auth enable"):
            must(self.etcdctl(words))

    def replicates(self):
        if self.find_primary():
            reply = json.loads(http(f"http://{self.primary.address}:8008/cluster") or "{}")
            roles = [member["role"] for member in reply.get("members", ())]
            states = self.sessions[self.primary].ask("select sync_state from pg_stat_replication")
            if sorted(roles) == ["leader", *["quorum_standby"] * 2] and states == ["quorum"] * 2:
                return True
        return time.sleep(1)


def fail_over(c, power):
    """It has to end in hb's takeover, long before Patroni's key expires."""
    c.settle()
    check("kills before the failure", c.new_kills(), [])
    old, takeovers, began = c.primary, c.takeovers(), time.monotonic()
    if power:
        old.power_off()
    with contextlib.nullcontext() if power else cut_off(old):
        time.sleep(1)
        c.await_client()
    check("takeovers", c.takeovers(), takeovers + 1)
    if power:
        c.boot(old)
    c.settle()
    print(f"#   the client waits {c.cost_since(began)[0]} s", flush=True)
    check("kills", len(c.new_kills()), 0 if power else 1)
    c.judge_writes()


def has_lease(c):
    return not c.primary.attempt("hbctl lease pg").returncode


def test_tls_and_users(c):
    fail_over(c, power=True)


def test_quorum(c):
    """One replica that could take over is enough for the lease. The marks need a login too."""
    replicas = [server for server in c.servers if server is not c.primary]
    for server, lease in zip(replicas, (True, False)):
        server.run(f"kill -STOP $(head -n 1 {DATA}/postmaster.pid)")
        time.sleep(20)
        assert "its PostgreSQL does not answer" in server.attempt("hbctl check").stdout
        check("the lease", has_lease(c), lease)
    for server in replicas:
        server.run(f"kill -CONT $(head -n 1 {DATA}/postmaster.pid)")
    fail_over(c, power=False)


def test_linked_data_directory(c):
    """The server leads with the link, and again after reinit."""
    def lead_and_fail():
        c.settle()
        c.replica = server
        c.switch_over()
        fail_over(c, power=False)

    server = c.replica
    server.run(f"""systemctl stop {UNIT}; mv {DATA} {DATA}.real; ln -s {DATA}.real {DATA}
        systemctl start {UNIT}""")
    lead_and_fail()
    server.run(f"test -L {DATA}; touch {DATA}/old")
    assert c.patroni(server, "POST", "reinitialize", force=True)
    need("new data", lambda: server.attempt(f"test -e {DATA}/old").returncode)
    lead_and_fail()


def test_failsafe_mode(c):
    """The primary outlasts its key if it reaches all members, also one that hb calls dead."""
    c.apply(fast=True)
    c.settle()
    server = c.replica
    server.power_off()
    time.sleep(10)
    c.boot(server, hb=False)
    need("the replica", c.replicates)
    time.sleep(LOOP)
    c.primary.run(f"nft list set inet hb_patroni dead | grep {server.address}")
    began, started = time.monotonic(), "select pg_postmaster_start_time()"
    before = c.sessions[c.primary].ask(started)
    c.primary.run("nft 'table inet test { chain out { type filter hook output priority 0; "
                  "tcp dport 2379 drop; }; }'")
    time.sleep(TTL + LOOP)
    check("the key", must(c.etcdctl(f"--user root:root get {PREFIX}/leader")), "")
    c.primary.run("nft delete table inet test")
    check("the start of the primary", c.sessions[c.primary].ask(started), before)
    print(f"#   without etcd, the client waits {c.cost_since(began)[0]} s", flush=True)
    server.run("systemctl start hb hb-act")
    fail_over(c, power=False)


def test_upgrade_of_the_rules(c):
    """The script of the package replaces a rule that refuses all connections without end. The
    policy of a container's image would keep it from touching any unit of this machine."""
    c.primary.run(f"""systemctl start hb-patroni-rules
        [ ! -e /usr/sbin/policy-rc.d ] || mount --bind /bin/true /usr/sbin/policy-rc.d
        nft insert rule inet hb_patroni output ip daddr @dead tcp dport 5432 reject
        sh {ROOT}/debian/hbctl.postinst configure""")
    rules = c.primary.run("nft list table inet hb_patroni")
    assert "5432" not in rules and "@recent" in rules, rules


@functools.cache
def cluster(stack):
    c = Secured()
    stack.callback(c.close)
    with c.logs_on_failure():
        c.start()
        c.install_hb()
        c.start_clients()
    return c


def attempt(stack, test, *_):
    c = cluster(stack)
    with c.logs_on_failure():
        test(c)


if __name__ == "__main__":
    with contextlib.ExitStack() as STACK:
        sys.exit(main(globals(), fixture=functools.partial(attempt, STACK)))
