// SPDX-License-Identifier: GPL-2.0
/* cutter SECONDS INTERVAL_MS MULTIPLIER PACE_MS LEAST_MS NODE...: silence eth0
 * of the node b again and again, and be the subscriber of the other nodes.
 *
 * It runs in the namespace of b, at 10.0.0.1. Each NODE has a namespace of its
 * name, and an address from 10.0.0.10 on. They become peers of b when stdin
 * ends, so that they have learned nothing from the stalls of the set-up.
 *
 * A cut begins every PACE_MS, so that a slow verdict gives as many samples as a
 * fast one. It lasts until all nodes have reported the death, and for at least
 * LEAST_MS. These lines come at the end, in ns of CLOCK_REALTIME:
 *
 *	cut BEGIN END
 *	death NODE LAST_HEARTBEAT VERDICT SUBSCRIBER
 */
#include <err.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libhb.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
#include <net/if.h>
#include <netinet/in.h>
#include <linux/pkt_sched.h>
#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <netlink/netlink.h>

#define MS		1000000LL
#define SECOND		(1000 * MS)
#define NODES_MAX	32
#define FIRST_NODE	6	/* in argv */
#define VICTIM		0x0a000001
#define FIRST_ADDRESS	0x0a00000a
/* No verdict takes so long. */
#define CUT_MAX		(15 * SECOND)

struct node {
	const char *name;
	struct hb_conn *conn;
	bool up;
};

static struct node nodes[NODES_MAX];
static struct pollfd fds[NODES_MAX];
static int n_nodes;
static struct nl_sock *rtnl;
static int ifindex;
static long interval_ms, multiplier;

static int64_t now_ns(void)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return now.tv_sec * SECOND + now.tv_nsec;
}

/* A process of tc would take the CPU for longer than the shortest timeout. */
static void lose_all(bool on)
{
	struct tcmsg tc = { .tcm_ifindex = ifindex, .tcm_parent = TC_H_ROOT };
	struct tc_netem_qopt netem = { .limit = 1000, .loss = on ? ~0U : 0 };
	struct nl_msg *msg;

	msg = nlmsg_alloc_simple(RTM_NEWQDISC, NLM_F_CREATE | NLM_F_REPLACE);
	if (!msg || nlmsg_append(msg, &tc, sizeof(tc), NLMSG_ALIGNTO) ||
	    nla_put_string(msg, TCA_KIND, "netem") ||
	    nla_put(msg, TCA_OPTIONS, sizeof(netem), &netem) ||
	    nl_send_sync(rtnl, msg))
		errx(1, "cannot change netem");
}

static void node_add(const char *name)
{
	struct node *node = &nodes[n_nodes];
	char path[128];
	int fd;

	snprintf(path, sizeof(path), "/run/netns/%s", name);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0 || setns(fd, CLONE_NEWNET))
		err(1, "%s", path);
	close(fd);
	*node = (struct node){ name, hb_open() };
	if (!node->conn || hb_subscribe(node->conn, HB_NOW))
		errx(1, "cannot subscribe in %s", name);
	fds[n_nodes++] = (struct pollfd){ hb_fd(node->conn), POLLIN };
}

static void peer_add(struct hb_conn *conn, const char *name, uint32_t address)
{
	struct sockaddr_in to = { AF_INET, 0, { htonl(address) } };
	struct hb_peer_config *peer = hb_peer_config_new(name);
	struct hb_change *change = hb_change_new();

	if (!peer || !change ||
	    hb_peer_config_add_path(peer, (struct sockaddr *)&to, NULL, NULL))
		errx(1, "out of memory");
	hb_peer_config_set_timing(peer, interval_ms * 1000, multiplier);
	if (hb_change_add_peer(change, peer) || hb_commit(conn, change))
		errx(1, "cannot add %s: %s", name, hb_strerror(conn));
	hb_change_free(change);
	hb_peer_config_free(peer);
}

static void event_take(struct node *node, const struct hb_event *event,
		       int64_t now)
{
	uint64_t verdict = hb_event_realtime_ns(event);

	if (hb_event_type_id(event) != HB_EVENT_TYPE_STATE)
		return;
	node->up = hb_event_state_id(event) == HB_STATE_UP;
	if (hb_event_state_id(event) == HB_STATE_DOWN)
		printf("death %s %" PRIu64 " %" PRIu64 " %" PRId64 "\n",
		       node->name, verdict - hb_event_silence_ns(event),
		       verdict, now);
}

static void node_read(struct node *node)
{
	const struct hb_event *event;
	int ret;

	while ((ret = hb_next_event(node->conn, &event)) != HB_NONE) {
		if (ret < 0)
			errx(1, "%s", hb_strerror(node->conn));
		if (ret == HB_EVENT)
			event_take(node, event, now_ns());
	}
}

static bool all_are_down(void)
{
	for (int i = 0; i < n_nodes; i++)
		if (nodes[i].up)
			return false;
	return true;
}

static void listen_until(int64_t end, bool or_all_down)
{
	int64_t left;

	while ((left = end - now_ns()) > 0) {
		if (or_all_down && all_are_down())
			return;
		poll(fds, n_nodes, (int)(left / MS) + 1);
		for (int i = 0; i < n_nodes; i++)
			if (fds[i].revents)
				node_read(&nodes[i]);
	}
}

static void cut(int64_t least)
{
	int64_t begin = now_ns();

	lose_all(true);
	listen_until(begin + least, false);
	listen_until(begin + CUT_MAX, true);
	printf("cut %" PRId64 " %" PRId64 "\n", begin, now_ns());
	lose_all(false);
}

static void cuts_run(int64_t duration, int64_t pace, int64_t least)
{
	int64_t next = now_ns(), end = next + duration;

	/* For the first sessions */
	next += 3 * interval_ms * MS;
	listen_until(next, false);
	for (next += pace; next < end; next += pace) {
		if (next > now_ns())
			cut(least);
		listen_until(next, false);
	}
}

static long number(const char *word)
{
	return strtol(word, NULL, 10);
}

int main(int argc, char **argv)
{
	struct hb_conn *victim = hb_open();
	static char output[1 << 20];

	if (argc <= FIRST_NODE || argc > FIRST_NODE + NODES_MAX)
		errx(2, "the words are wrong; see cutter.c");
	interval_ms = number(argv[2]);
	multiplier = number(argv[3]);
	setvbuf(stdout, output, _IOFBF, sizeof(output));
	ifindex = (int)if_nametoindex("eth0");
	rtnl = nl_socket_alloc();
	if (!victim || !rtnl || nl_connect(rtnl, NETLINK_ROUTE))
		errx(1, "cannot connect to the kernel");
	for (int i = FIRST_NODE; i < argc; i++)
		node_add(argv[i]);
	/* As in hbctl monitor */
	if (hb_protect(victim, HB_ROLE_SUBSCRIBER))
		errx(1, "%s", hb_strerror(victim));
	while (getchar() != EOF)
		;
	for (int i = 0; i < n_nodes; i++) {
		peer_add(nodes[i].conn, "b", VICTIM);
		peer_add(victim, nodes[i].name, FIRST_ADDRESS + i);
	}
	cuts_run(number(argv[1]) * SECOND, number(argv[4]) * MS,
		 number(argv[5]) * MS);
	return 0;
}
