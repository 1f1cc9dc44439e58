// SPDX-License-Identifier: GPL-2.0
/* hb-ring: keep the roster, follow it with the ring, and publish what this node
 * knows better. Nothing depends on single events. An observer speaks whenever
 * the roster contradicts its kernel. After an error, systemd starts hb-ring
 * again, and the heartbeats go on.
 */
#include <stdlib.h>

#include "base/array.h"
#include "integrations/ring/engine.h"
#include "plan/apply.h"
#include "runtime/environment.h"
#include "runtime/file.h"
#include "state/peers.h"

/**
 * struct ring - all that hb-ring knows
 * @cluster: the file, as it was at the start
 * @nodes: the members
 * @engine: who lists them
 * @peers: the peers of the kernel, as they were last read
 * @current: no peer has changed its state since then
 * @tend_ns: when to tend the engine, or 0 before the first round
 */
struct ring {
	struct hb_cluster cluster;
	struct nodes nodes;
	struct engine engine;
	struct hb_list peers;
	bool current;
	__u64 tend_ns;
};

static bool has_left(const struct hb_list *peers)
{
	bool left = false;

	/* The peers of other programs go on when the node leaves. */
	for (size_t i = 0; i < peers->n; i++) {
		if (hb_peer_is_owned(peers->v[i]))
			continue;
		if (hb_uint(peers->v[i], HB_A_PEER_ENABLED))
			return false;
		left = true;
	}
	return left;
}

static int save(struct nodes *nodes)
{
	struct hb_roster roster = nodes_roster(nodes);
	int code = hb_roster_write(&roster);

	nodes->backlog.unsaved = false;
	nodes->backlog.saved_ns = roster.written_ns;
	free(roster.v);
	return code;
}

/* A refusal does not end hb-ring, because the old ring still has news. */
static int apply(struct ring *ring, struct hb_conn *conn, __u64 now)
{
	struct hb_roster roster = nodes_roster(&ring->nodes);
	struct backlog *backlog = &ring->nodes.backlog;
	int code;

	if (hb_is_monitor(&ring->cluster, roster.self))
		engine_unstored(&ring->engine, hb_roster_store(&roster));
	code = hb_plan_apply(conn, ring->cluster.file, &roster,
			     HB_APPLY_STRICT);
	free(roster.v);
	if (code == HB_EXIT_AGAIN)
		return code;
	engine_refusal(&ring->engine, code ? hb_last_failure() : NULL);
	backlog->unapplied = code;
	backlog->refused = code;
	backlog->applied_ns = now;
	return 0;
}

/* Save, apply and log, as far as these are due. */
static int catch_up(struct ring *ring, struct daemon *daemon, bool left)
{
	const struct backlog *backlog = &ring->nodes.backlog;
	__u64 now = daemon->now_ns;
	int code = rule_save_at(backlog) <= now ? save(&ring->nodes) : 0;

	if (!code && rule_apply_at(backlog, left) <= now)
		code = apply(ring, daemon->conn, now);
	if (rule_log_at(backlog) <= now)
		journal_log_all(&ring->nodes);
	daemon_wake_at(daemon, rule_save_at(backlog));
	daemon_wake_at(daemon, rule_apply_at(backlog, left));
	daemon_wake_at(daemon, rule_log_at(backlog));
	return code;
}

static void tend(struct ring *ring, struct daemon *daemon)
{
	if (ring->engine.ops->tend && ring->tend_ns &&
	    ring->tend_ns <= daemon->now_ns)
		ring->engine.ops->tend(&ring->engine);
	if (ring->tend_ns <= daemon->now_ns)
		ring->tend_ns = daemon->now_ns + ENGINE_TEND_S * NS_PER_SEC;
	daemon_wake_at(daemon, ring->tend_ns);
}

static void ring_event(struct daemon *daemon, const struct hb_event *event)
{
	struct ring *ring = daemon->data;

	if (!event || hb_event_type_id(event) == HB_EVENT_TYPE_STATE)
		ring->current = false;
}

/* A peer that has gone stays as it was, because its event is on the way. */
static int peer_renew(struct hb_conn *conn, struct hb_rec **peer)
{
	const char *name = hb_str(*peer, HB_A_PEER_NAME);
	struct hb_rec *old = *peer;
	struct hb_list one = { };
	int code = hb_peers_read_named(conn, "peers", &name, 1, &one);

	if (one.n) {
		*peer = one.v[0];
		one.v[0] = old;
	}
	hb_list_free(&one);
	return code;
}

static bool is_missed(const struct hb_rec *peer)
{
	return hb_uint(peer, HB_A_PEER_STATE) != HB_STATE_UP;
}

/* The rules also ask for the age and the maintenance of a peer that is not up,
 * and these change without an event.
 */
static int peers_renew(struct ring *ring, struct hb_conn *conn)
{
	struct hb_list *peers = &ring->peers;
	size_t missed = 0;
	int code = 0;

	hb_for_each(peer, peers->v, peers->n)
		missed += is_missed(*peer);
	if (!ring->current || !hb_peers_are_few(missed, peers->n)) {
		code = hb_list_read(conn, HB_CMD_PEER_GET, "peers", NULL,
				    peers);
		ring->current = !code;
		return code;
	}
	hb_for_each(peer, peers->v, peers->n)
		if (!code && is_missed(*peer))
			code = peer_renew(conn, peer);
	return code;
}

static int ring_round(struct daemon *daemon)
{
	struct ring *ring = daemon->data;
	const struct hb_list *peers = &ring->peers;
	struct hb_groups groups = { };
	int code;

	daemon->starting = !ring->nodes.complete;
	if (daemon->starting)
		return 0;
	if (!ring->tend_ns && !nodes_find(&ring->nodes, ring->nodes.self))
		return hb_fail(HB_EXIT_KERNEL,
			       "this node is not a usable member");
	if (!ring->tend_ns && pool_check_self(&ring->nodes))
		return HB_EXIT_KERNEL;
	code = peers_renew(ring, daemon->conn) ?:
	       hb_groups_read(daemon->conn, "groups", &groups);
	if (!code && !ring->nodes.backlog.applied_ns)
		code = pool_drop_old_name(&ring->nodes, daemon->conn, peers);
	if (!code)
		pool_watch(&ring->engine, peers);
	daemon_wake_at(daemon, nodes_settle(&ring->nodes, daemon->now_ns));
	if (!code) {
		observe_all(&ring->engine, &groups, peers);
		roll_tend(&ring->engine);
		code = catch_up(ring, daemon, has_left(peers));
	}
	/* News goes first. */
	tend(ring, daemon);
	ring->engine.heard = false;
	hb_groups_free(&groups);
	return code;
}

#define ENGINE_OPS(name, place) &name##_engine,

static int ring_start(struct daemon *daemon)
{
	static const struct engine_ops *const engines[] = {
		[HB_ENGINE_FILE] = NULL, HB_ENGINES(ENGINE_OPS)
	};
	static const char *const variables[] = {
		"HB_NAME", "HB_ADDRESS", "SERF_RPC_ADDR", "SERF_RPC_AUTH", NULL
	};
	const struct engine_ops *ops;
	struct ring *ring = daemon->data;
	int code;

	code = hb_cluster_start(&ring->cluster,
				daemon->words[0] ?: HB_CLUSTER_FILE);
	if (code)
		return code;
	daemon_file_loaded(&ring->cluster, false);
	ops = engines[ring->cluster.members.engine];
	if (!ops) {
		hb_roster_remove();
		daemon_exit(daemon, 0);
		return 0;
	}
	environment_load(variables);
	nodes_recall(&ring->nodes, &ring->cluster, ops->lossy);
	ring->engine = (struct engine){ ops, hb_need(calloc(1, ops->size)),
					daemon, &ring->nodes };
	ops->open(&ring->engine, ring->cluster.members.place);
	return 0;
}

/* The roster stays in its file, and the heartbeats go on. */
static void ring_reload(struct daemon *daemon)
{
	const struct ring *ring = daemon->data;

	if (daemon_file_is_right(ring->cluster.file))
		daemon_restart(daemon);
}

int main(int argc, char **argv)
{
	static const struct daemon_ops ops = {
		.name = "hb-ring", .usage = "[FILE]", .most = 1,
		/* A round writes the whole roster. */
		.rest_ns = 10 * NS_PER_MS,
		.start = ring_start, .event = ring_event, .round = ring_round,
		.reload = ring_reload,
	};
	static struct ring ring;

	return daemon_main(&ops, &ring, argc, argv);
}
