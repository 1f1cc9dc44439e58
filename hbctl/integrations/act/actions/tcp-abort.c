// SPDX-License-Identifier: GPL-2.0
/* Abort the TCP connections of this network namespace with a node, by the
 * interface sock_diag(7). The kernel searches its whole table for them. That
 * takes milliseconds on a large machine, so an answer serves a whole round.
 */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netlink/msg.h>
#include <netlink/netlink.h>

#include "base/array.h"
#include "base/clock.h"
#include "integrations/act/actions/action.h"
#include "state/net.h"

/* Numbers of states that include/net/tcp_states.h does not export: all but
 * closed sockets and those that listen
 */
#define STATES	(0xfff & ~(1 << 6 | 1 << 7 | 1 << 10))

/**
 * struct connection - one that the kernel has listed
 * @abort: the request that aborts it
 * @user: who has made the socket
 * @connects: it is not established yet
 * @aborted: hb-act has done so
 */
struct connection {
	struct inet_diag_req_v2 abort;
	uid_t user;
	bool connects, aborted;
};

/**
 * struct seen - connections with the node that hb-act asked for last
 * @sel: its addresses, and the round
 * @silence_ms: the time since the last packet came in on any of them, or -1
 * @v: the connections
 * @n: number of @v
 * @net: the devices, if a connection has needed them
 * @net_err: why they could not be read, or 0
 */
static struct seen {
	struct selector sel;
	long long silence_ms;
	struct connection *v;
	size_t n;
	struct hb_net net;
	int net_err;
} seen;

static __u64 aborted_ns;

/* The VRF that a device is or belongs to, or 0 */
static unsigned int vrf_of(unsigned int index)
{
	const struct hb_link *link;
	int depth;

	if (index && !seen.net.n_links && !seen.net_err)
		seen.net_err = hb_net_read(&seen.net);
	for (depth = 0; index && depth < HB_NET_DEPTH; depth++) {
		link = hb_net_link(&seen.net, index);
		if (!strcmp(link->kind, "vrf"))
			return index;
		index = link->master;
	}
	return 0;
}

/* The same address can be another machine in another VRF, or on another link.
 * If the device of the address is gone, nothing tells them apart.
 */
static bool is_reached(const struct hb_addr *addr, unsigned int bound)
{
	unsigned int dev = addr->ifindex;

	if (*addr->dev && (!dev || dev == bound))
		return true;
	return vrf_of(bound) == vrf_of(dev) &&
	       (!dev || bound == vrf_of(bound));
}

static bool leads_to(const struct inet_diag_sockid *id, int family,
		     const struct hb_addr *addr)
{
	size_t skip = family == AF_INET6 ? 16 - addr->len : 0;

	return !memcmp((const char *)id->idiag_dst + skip, addr->bytes,
		       addr->len);
}

static bool is_with_node(const struct inet_diag_msg *diag,
			 const struct hb_addrs *node)
{
	hb_for_each(addr, node->v, node->n)
		if (leads_to(&diag->id, diag->idiag_family, addr) &&
		    is_reached(addr, diag->id.idiag_if))
			return true;
	return false;
}

static int take(struct nl_msg *msg, void *arg)
{
	struct inet_diag_msg *diag = nlmsg_data(nlmsg_hdr(msg));
	const struct nlattr *nla;
	const struct tcp_info *info;
	long long ms;

	if (!is_with_node(diag, arg))
		return NL_OK;
	*hb_append(seen.v, seen.n) = (struct connection){
		.abort = {
			.sdiag_family = diag->idiag_family,
			.sdiag_protocol = IPPROTO_TCP,
			.id = diag->id,
		},
		.user = diag->idiag_uid,
		.connects = diag->idiag_state == TCP_SYN_SENT,
	};
	nla = nlmsg_find_attr(nlmsg_hdr(msg), sizeof(*diag), INET_DIAG_INFO);
	if (!nla || diag->idiag_state != 1 ||
	    nla_len(nla) < (int)offsetof(struct tcp_info, tcpi_pmtu))
		return NL_OK;
	info = nla_data(nla);
	ms = info->tcpi_last_data_recv < info->tcpi_last_ack_recv ?
	     info->tcpi_last_data_recv : info->tcpi_last_ack_recv;
	if (seen.silence_ms < 0 || ms < seen.silence_ms)
		seen.silence_ms = ms;
	return NL_OK;
}

/* A step of the program by which the kernel chooses connections: if the other
 * side has this address, jump to the end, else go on with the next step.
 */
struct step {
	struct inet_diag_bc_op op;
	/* That structure ends in a flexible array, so it cannot stand here. */
	unsigned char cond[sizeof(struct inet_diag_hostcond)];
	unsigned char addr[16];
	struct inet_diag_bc_op jump;
};

/* The old request TCPDIAG_GETSOCK is the only one for IPv4 and IPv6 at once.
 * Sockets for IPv6 can have connections over IPv4.
 */
static int ask(struct nl_sock *sk, const struct hb_addrs *node)
{
	struct inet_diag_req req = {
		.idiag_ext = 1 << (INET_DIAG_INFO - 1),
		.idiag_states = STATES,
	};
	struct nl_msg *msg = nlmsg_alloc_simple(TCPDIAG_GETSOCK,
						NLM_F_REQUEST | NLM_F_DUMP);
	struct inet_diag_hostcond cond = { .port = -1 };
	struct step steps[HB_PATHS_MAX] = { };
	const struct hb_addr *addr;
	int err = -NLE_NOMEM;
	unsigned int i;

	for (i = 0; i < node->n; i++) {
		addr = &node->v[i];
		steps[i] = (struct step){
			.op = { INET_DIAG_BC_D_COND,
				offsetof(struct step, jump), sizeof(*steps) },
			.jump = { INET_DIAG_BC_JMP, 4,
				  (node->n - i) * sizeof(*steps) -
				  offsetof(struct step, jump) },
		};
		cond.family = addr->len == 4 ? AF_INET : AF_INET6;
		cond.prefix_len = 8 * addr->len;
		memcpy(steps[i].cond, &cond, sizeof(cond));
		memcpy(steps[i].addr, addr->bytes, addr->len);
	}
	/* A jump behind the end refuses the connection. */
	steps[i - 1].op.no += 4;
	if (msg && !nlmsg_append(msg, &req, sizeof(req), NLMSG_ALIGNTO) &&
	    !nla_put(msg, INET_DIAG_REQ_BYTECODE, i * sizeof(*steps), steps))
		err = nl_send_auto(sk, msg);
	nlmsg_free(msg);
	return err;
}

static bool is_seen(const struct selector *sel)
{
	const struct hb_addrs *now = &sel->addresses;
	const struct hb_addrs *then = &seen.sel.addresses;
	unsigned int i = 0;

	while (i < now->n && hb_addr_same(&now->v[i], &then->v[i]) &&
	       !strcmp(now->v[i].dev, then->v[i].dev))
		i++;
	return seen.sel.round == sel->round && i == now->n && i == then->n;
}

static int look(const struct selector *sel)
{
	struct hb_addrs node = sel->addresses;
	struct nl_sock *sk;
	int err;

	if (is_seen(sel))
		return 0;
	hb_for_each(addr, node.v, node.n)
		addr->ifindex = *addr->dev ? if_nametoindex(addr->dev) : 0;
	free(seen.v);
	hb_net_free(&seen.net);
	seen = (struct seen){ .silence_ms = -1 };
	sk = hb_need(nl_socket_alloc());
	nl_socket_modify_cb(sk, NL_CB_VALID, NL_CB_CUSTOM, take, &node);
	err = nl_connect(sk, NETLINK_SOCK_DIAG) ?: ask(sk, &sel->addresses);
	if (err >= 0)
		err = nl_recvmsgs_default(sk);
	nl_socket_free(sk);
	if (err >= 0 && seen.net_err)
		err = -nl_syserr2nlerr(seen.net_err);
	if (err < 0)
		return err;
	seen.sel = *sel;
	return 0;
}

long long tcp_silence(const struct selector *sel)
{
	return !sel->addresses.n || look(sel) ? -1 : seen.silence_ms;
}

static int abort_one(struct nl_sock *sk, struct inet_diag_req_v2 *req)
{
	int err = nl_send_simple(sk, SOCK_DESTROY, NLM_F_ACK, req,
				 sizeof(*req));

	if (err >= 0)
		err = nl_wait_for_ack(sk);
	/* The connection may have ended by itself. */
	return err == -NLE_OBJ_NOTFOUND ? 0 : err;
}

static int connection_abort(struct nl_sock *sk, struct connection *conn)
{
	int err = conn->aborted ? 0 : abort_one(sk, &conn->abort);

	conn->aborted = !err;
	if (!err)
		aborted_ns = hb_clock_ns(CLOCK_MONOTONIC);
	return err;
}

static bool has_port(const struct connection *conn, unsigned int port)
{
	return !port || port == ntohs(conn->abort.id.idiag_dport);
}

static enum tcp_kind kind_of(const struct connection *conn)
{
	if (conn->aborted)
		return CONN_ABORTED;
	return conn->connects ? CONN_OPENING : CONN_OPEN;
}

unsigned int tcp_abort_user(const struct selector *sel,
			    const struct hb_addr *addr, unsigned int port,
			    uid_t user, unsigned int kinds)
{
	unsigned int found = 0;
	struct nl_sock *sk;
	int err;

	if (!sel->addresses.n)
		return 0;
	sk = hb_need(nl_socket_alloc());
	err = nl_connect(sk, NETLINK_SOCK_DIAG) ?: look(sel);
	for (size_t i = 0; !err && i < seen.n; i++) {
		struct connection *conn = &seen.v[i];

		if (!leads_to(&conn->abort.id, conn->abort.sdiag_family,
			      addr) || !has_port(conn, port) ||
		    (user != ANY_USER && user != conn->user))
			continue;
		if (kinds & kind_of(conn))
			connection_abort(sk, conn);
		found |= kind_of(conn);
	}
	nl_socket_free(sk);
	return found;
}

__u64 tcp_aborted_ns(void)
{
	return aborted_ns;
}

void tcp_forget(void)
{
	seen.sel.addresses.n = 0;
}

static enum outcome abort_fail(struct task *task, int err)
{
	if (err == -NLE_OPNOTSUPP)
		return task_fail(task,
				 "this kernel cannot abort connections, because it lacks CONFIG_INET_DIAG_DESTROY");
	if (err == -NLE_OBJ_NOTFOUND || err == -NLE_PROTO_MISMATCH)
		return task_fail(task,
				 "this kernel cannot list connections, because it lacks the module tcp_diag");
	return task_fail(task, "sock_diag: %s", nl_geterror(err));
}

static enum outcome connections_abort(struct task *task)
{
	struct nl_sock *sk;
	int err, failed = 0;
	size_t i;

	if (!task->down)
		return OUTCOME_NONE;
	sk = hb_need(nl_socket_alloc());
	err = nl_connect(sk, NETLINK_SOCK_DIAG) ?: look(&task->sel);
	for (i = 0; !err && i < seen.n; i++)
		if (has_port(&seen.v[i], task->sel.port))
			failed = connection_abort(sk, &seen.v[i]) ?: failed;
	nl_socket_free(sk);
	err = err ?: failed;
	return err ? abort_fail(task, err) : OUTCOME_DONE;
}

/* The kernel checks the permission only for a socket that it has found. */
static int own_socket_abort(struct nl_sock *sk)
{
	struct sockaddr_in sa = {
		.sin_family = AF_INET,
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK),
	};
	struct inet_diag_req_v2 req = {
		.sdiag_family = AF_INET, .sdiag_protocol = IPPROTO_TCP,
		.id.idiag_src = { sa.sin_addr.s_addr },
		.id.idiag_cookie = { INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE },
	};
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), yes = 1, err;
	socklen_t len = sizeof(sa);

	/* Without a socket, the port is 0, which no connection has. */
	if (fd >= 0 &&
	    !setsockopt(fd, IPPROTO_IP, IP_FREEBIND, &yes, sizeof(yes)) &&
	    !bind(fd, (struct sockaddr *)&sa, len) && !listen(fd, 0) &&
	    !getsockname(fd, (struct sockaddr *)&sa, &len))
		req.id.idiag_sport = sa.sin_port;
	err = abort_one(sk, &req);
	if (fd >= 0)
		close(fd);
	return err;
}

static int trial_run(void)
{
	static const struct selector nowhere = {
		.addresses = { .v = { { .len = 4 } }, .n = 1 },
	};
	struct nl_sock *sk = hb_need(nl_socket_alloc());
	int err = nl_connect(sk, NETLINK_SOCK_DIAG) ?: look(&nowhere) ?:
		  own_socket_abort(sk);

	nl_socket_free(sk);
	return err;
}

/* The result of the last trial. A kernel that has passed it does not change. */
static int trial = 1;

void tcp_prepare(void)
{
	trial = trial_run();
}

static enum outcome abort_try(struct task *task)
{
	static __u64 round;

	if (trial && round != task->sel.round)
		tcp_prepare();
	round = task->sel.round;
	return trial ? abort_fail(task, trial) : OUTCOME_NONE;
}

/* An aborted connection does not hinder a node that returns. */
const struct action_ops tcp_abort_action = {
	.run = {
		[PURPOSE_ACT] = connections_abort,
		[PURPOSE_TRY] = abort_try,
	},
	.down = SCOPE_NOW,
	.cuts = true,
};
