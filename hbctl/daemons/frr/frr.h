/* SPDX-License-Identifier: GPL-2.0 */
/* hb-frr runs the BFD sessions of FRR's bfdd in the kernel. What bfdd calls a
 * session is an order here. Orders come and go, and several can be for one
 * router, while the session with that router stays on the wire. Each file calls
 * only the files that follow it here, links.c, and the rules.
 */
#ifndef HB_FRR_H
#define HB_FRR_H

#include "base/text.h"
#include "daemons/frr/links.h"
#include "daemons/frr/rules.h"
#include "state/daemons.h"
#include "state/net.h"

#define NEVER		(~0ULL)
/* More cannot be renewed with LINKS_MAX. */
#define ORDERS_MAX	((size_t)(LINKS_MAX / 2 - 2) * DPLANE_BURST)

/**
 * struct order - a session of bfdd
 * @lid: bfdd's number for it
 * @next: in the list of all
 * @sibling: the next one of the same session
 * @link: on which bfdd has it, or NULL after that has ended
 * @session: that serves it, or NULL
 * @terms: what it asks for
 * @unfit: why hb cannot serve it, or NULL
 * @echo: it asks for BFD echoes
 * @rough: it has only come in the first list of a link, or on an inherited
 *	link, so it may lack a device
 * @inherited: it has come while bfdd gave back the orders of the last hb-frr
 * @deleted: bfdd has deleted it
 * @placed: its VRF is known
 * @draft_ns: until when it is not told Up, see sessions.c, or 0
 * @told: what bfdd has last heard
 * @due: bfdd needs the state, even if it is the same
 * @repeat: it will be due when bfdd has nothing else to read
 * @fell: bfdd needs a Down first, even if the session is up again
 */
struct order {
	__u32 lid;
	struct order *next, *sibling;
	struct link *link;
	struct session *session;
	struct terms terms;
	const char *unfit;
	bool echo, rough, inherited, deleted, placed;
	__u64 draft_ns;
	struct dplane_state told;
	bool due, repeat, fell;
};

/**
 * struct session - a session with a router
 * @next: in the list of all
 * @orders: that it serves. Without any, it is held.
 * @terms: what its peer should have
 * @name: of its peer, or "" while it has none
 * @shared: the peer is somebody else's, and hb-frr only reads it
 * @path: the index of its path in that peer
 * @known: @state has been read since the last order has joined
 * @fresh: the peer has not been up yet
 * @state: for bfdd
 * @refused: why the kernel has refused @terms, or NULL
 * @due_ns: when to compare it with the kernel
 * @end_ns: when it ends if it is held
 */
struct session {
	struct session *next;
	struct order *orders;
	struct terms terms;
	char name[HB_NAME_MAX + 1];
	bool shared;
	unsigned int path;
	bool known, fresh;
	struct dplane_state state;
	char *refused;
	__u64 due_ns, end_ns;
};

/**
 * struct frr - all that hb-frr knows
 * @daemon: the runtime
 * @links: the connections
 * @hold_ns: how long a session outlives its last order
 * @wrong: what is wrong with a setting, or ""
 * @orders: the first one
 * @tree: all orders by their number, for tsearch()
 * @n_orders: their number
 * @overflow: orders beyond ORDERS_MAX have come
 * @place_ns: when to look again for VRFs that are unknown
 * @sessions: the first one
 * @n_held: number of those without orders
 * @adopted: the peers of the last hb-frr are among them
 * @net: devices and addresses
 * @net_ns: when they were read, or 0
 * @connected: the journal has last been told that bfdd is there
 */
struct frr {
	struct daemon *daemon;
	struct links links;
	__u64 hold_ns;
	char wrong[2 * HB_FMT_SIZE];
	struct order *orders;
	void *tree;
	size_t n_orders;
	bool overflow;
	__u64 place_ns;
	struct session *sessions;
	size_t n_held;
	bool adopted;
	struct hb_net net;
	__u64 net_ns;
	bool connected;
};

/* These loops declare their variable. */
#define for_each_order(name, frr) \
	for (struct order *(name) = (frr)->orders; name; (name) = (name)->next)
#define for_each_order_of(name, owner) \
	for (struct order *(name) = (owner)->orders; name; \
	     (name) = (name)->sibling)
#define for_each_session(name, frr) \
	for (struct session *(name) = (frr)->sessions; name; \
	     (name) = (name)->next)

/* faults.c: publish what does not work. */
void faults_publish(struct frr *frr);

/* states.c: send the states that bfdd lacks. */
void states_tell(struct frr *frr);
/* Let the next states_tell() repeat some states, if bfdd has the time. */
void states_repeat(struct frr *frr);
/* The module is gone. */
void states_revoke(struct frr *frr);

/* orders.c: the first two are for struct links. */
bool orders_take(struct link *link, const struct dplane_message *message);
void orders_unlink(struct link *link);
/* Give each order a session, and forget those that are gone. */
void orders_tend(struct frr *frr);

/* sessions.c; functions that return int return an exit code. */
void session_join(struct frr *frr, struct order *order);
void session_leave(struct frr *frr, struct order *order, __u64 hold_ns);
/* @event can be NULL, as in struct daemon_ops. */
void sessions_note(struct frr *frr, const struct hb_event *event);
/* Hold the peers that the last hb-frr has left in the kernel. */
int sessions_adopt(struct frr *frr);
/* Bring some sessions up to date, and end those whose time is over. */
int sessions_tend(struct frr *frr);

/* peers.c; functions that return int return 0 or the -errno of libhb. */
int peers_name_node(struct hb_conn *conn);
void peer_adopt(struct frr *frr, struct session *session,
		const struct hb_rec *peer);
/* Make the kernel do what the session asks for, and read its state. */
int peer_update(struct frr *frr, struct session *session);
int peer_end(struct frr *frr, const struct session *session);
void peer_count(struct frr *frr, const struct session *session, __u64 *received,
		__u64 *sent);

/* vrf.c: fill in the VRF. Returns false if this is only a guess so far. */
bool vrf_place(struct frr *frr, struct way *way);
/* After vrf_place() has returned false: do several VRFs fit, and not none? */
bool vrf_is_ambiguous(const struct frr *frr, const struct way *way);

/* journal.c: messages about a session; see hb-frr(8) */
enum journal_kind { JOURNAL_NEWS, JOURNAL_LOSS, JOURNAL_REFUSAL };
void __printf(3, 4) journal_say(enum journal_kind kind, const struct way *way,
				const char *fmt, ...);
const char *way_text(const struct way *way, char *buf, size_t size);

#endif
