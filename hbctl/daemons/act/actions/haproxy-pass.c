// SPDX-License-Identifier: GPL-2.0
/* A pass ends only with a list that needs no orders, so all is read back.
 *
 * The time for that list grows with HAProxy's configuration. So a new action
 * first takes its servers from the last list, asks whether each still has its
 * address and is up, and sets those down whose backend has another server now.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/text.h"
#include "daemons/act/actions/haproxy-pass.h"

/* A server with "track" needs three, and a check that is under way one more. */
#define STEPS_MAX	5

struct pass_order {
	enum order order;
	const struct haproxy_server *server;
	struct note *note;
};

/* The words before and after the server */
static const char *const commands[ORDERS][2] = {
	[ORDER_PAUSE_CHECK] = { "disable health", "" },
	[ORDER_PAUSE_AGENT] = { "disable agent", "" },
	[ORDER_DOWN] = { "set server", " health down" },
	[ORDER_MAINT] = { "set server", " state maint" },
	[ORDER_RESUME_CHECK] = { "enable health", "" },
	[ORDER_RESUME_AGENT] = { "enable agent", "" },
	[ORDER_UP] = { "set server", " health up" },
	[ORDER_READY] = { "set server", " state ready" },
	[ORDER_DRAIN] = { "set server", " state drain" },
	[ORDER_SHUTDOWN] = { "shutdown sessions server", "" },
};

/* Without its notes, hb-act still acts. Only its successor would lack them. */
static void notes_keep(struct pass *pass)
{
	int err = pass->dry_run ? 0 : notes_save(&pass->notes);

	if (err)
		hb_warn("cannot save what was done to HAProxy: %s",
			strerror(err));
}

/* The note of a server that HAProxy no longer has ends too. */
static void notes_settle(struct pass *pass)
{
	struct note *note;
	size_t i;

	for (note = pass->notes.first; note; note = note->next)
		note->flags |= NOTE_GONE;
	for (i = 0; i < pass->servers.n; i++) {
		if (!notes_get(&pass->notes, pass->servers.v[i].name))
			continue;
		note = notes_need(&pass->notes, pass->servers.v[i].name);
		note->flags = server_note_after(pass->wishes[i].flags,
						note->flags);
	}
	for (note = pass->notes.first; note; note = note->next)
		if (note->flags & NOTE_GONE)
			note->flags = 0;
	notes_keep(pass);
}

static void list_free(struct pass *pass)
{
	free(pass->servers.v);
	free(pass->wishes);
	free(pass->backends);
	free(pass->list);
	pass->servers = (struct haproxy_servers){ };
	pass->wishes = NULL;
	pass->backends = NULL;
	pass->list = NULL;
	pass->spares = false;
}

static void pass_end(struct pass *pass, const char *why)
{
	struct note *note;

	pass->runs = false;
	pass->ended(pass, why);
	if (!why)
		notes_settle(pass);
	for (note = pass->notes.first; note; note = note->next)
		note->flags &= NOTES_KEPT;
	if (why)
		list_free(pass);
}

static void socket_fail(struct pass *pass, int err)
{
	char why[HB_FMT_SIZE];

	if (err == ETIME)
		snprintf(why, sizeof(why), "HAProxy: no end after %d s",
			 INQUIRY_PATIENCE_S);
	else
		snprintf(why, sizeof(why), "%s: %s", pass->notes.socket,
			 strerror(err));
	pass->err = err;
	pass_end(pass, why);
}

/* DNS or a controller can give a server to a machine that no action knows. */
static bool has_moved(struct pass *pass, const struct haproxy_server *server)
{
	const struct hb_addr *was;

	if (!notes_get(&pass->notes, server->name))
		return false;
	was = &notes_need(&pass->notes, server->name)->addr;
	return was->len && server->addr.len &&
	       !hb_addr_same(was, &server->addr);
}

static struct pass_wish *wish_for(const struct pass *pass,
				  const struct haproxy_server *server)
{
	return &pass->wishes[server - pass->servers.v];
}

/* In a hurry, the server of a new action can have come up since the list. */
static void backends_count(struct pass *pass)
{
	const struct haproxy_server *server;
	struct pass_backend *backend;
	unsigned int wish;

	memset(pass->backends, 0, pass->servers.backends * sizeof(*backend));
	hb_for_each(server, pass->servers.v, pass->servers.n) {
		backend = &pass->backends[server->backend];
		wish = wish_for(pass, server)->flags;
		if (wish & WISH_DOWN)
			backend->covered++;
		else if (wish & WISH_EARLIER)
			backend->covered += server->usable;
		else
			backend->others += server->usable;
	}
}

static void order_add(struct pass *pass, enum order order,
		      const struct haproxy_server *server)
{
	*hb_append(pass->orders, pass->n_orders) = (struct pass_order){
		order, server, notes_need(&pass->notes, server->name),
	};
}

static void orders_clear(struct pass *pass)
{
	free(pass->orders);
	pass->orders = NULL;
	pass->n_orders = 0;
	pass->sent = 0;
	pass->answered = 0;
}

static void spared_tell(struct pass *pass, const struct haproxy_server *server,
			unsigned int before)
{
	pass->spares = true;
	if (!(before & NOTE_SPARED))
		hb_warn("%s stays up in HAProxy until its backend has another usable server",
			server->name);
}

/* Returns whether the state of the server has to change. */
static bool server_tend(struct pass *pass, const struct haproxy_server *server)
{
	unsigned int flags = notes_get(&pass->notes, server->name);
	unsigned int wish, orders, i;
	struct note *note;

	if (has_moved(pass, server))
		wish_for(pass, server)->flags |= WISH_BACK;
	if (!pass->backends[server->backend].others)
		wish_for(pass, server)->flags |= WISH_LAST;
	wish = wish_for(pass, server)->flags;
	orders = server_orders(server, wish, flags);
	if (pass->dry_run || (!orders && !(wish & WISH_DOWN)))
		return false;
	note = notes_need(&pass->notes, server->name);
	note->flags = server_note_before(server, wish, flags, orders);
	if (wish & WISH_DOWN) {
		note_place(note, &server->addr);
		orders = close_orders(server, note, wish, orders);
	}
	if ((wish & WISH_LAST) && (note->flags & NOTE_SPARED) && server->up)
		spared_tell(pass, server, flags);
	for (i = 0; i < ORDERS; i++)
		if (orders >> i & 1)
			order_add(pass, i, server);
	return orders & ~(ORDER(CLOSE) | ORDER(COUNT));
}

/* Returns a server whose state has to change, or NULL. */
static const struct haproxy_server *orders_make(struct pass *pass)
{
	const struct haproxy_server *server, *wrong = NULL;

	backends_count(pass);
	hb_for_each(server, pass->servers.v, pass->servers.n)
		if (server_tend(pass, server) && !wrong)
			wrong = server;
	notes_keep(pass);
	return wrong;
}

static void looks_make(struct pass *pass)
{
	const struct haproxy_server *server;

	if (!pass->servers.n)
		return;
	memset(pass->wishes, 0, pass->servers.n * sizeof(*pass->wishes));
	pass->hurries = pass->hurry(pass);
	if (!pass->hurries)
		return;
	backends_count(pass);
	hb_for_each(server, pass->servers.v, pass->servers.n)
		if (wish_for(pass, server)->aim)
			order_add(pass, ORDER_LOOK, server);
}

/* In a hurry, the connections that the judge has found are enough. The others
 * end after the next list.
 */
static void closes_run(struct pass *pass)
{
	const struct pass_order *order;

	if (pass->n_orders && !pass->hurries)
		tcp_forget();
	hb_for_each(order, pass->orders, pass->n_orders)
		if (order->order == ORDER_CLOSE)
			close_abort(order->server, order->note,
				    wish_for(pass, order->server),
				    pass->haproxy.user);
}

static size_t order_print(const struct pass_order *order, char *at, size_t size)
{
	const struct haproxy_server *server = order->server;

	if (order->order == ORDER_CLOSE)
		return 0;
	if (order->order == ORDER_LOOK || order->order == ORDER_COUNT)
		return snprintf(at, size, HAPROXY_STAT ";", server->backend_id,
				server->id);
	return snprintf(at, size, "%s %s%s;", commands[order->order][0],
			server->name, commands[order->order][1]);
}

/* Returns false if no order is left. */
static bool line_fill(struct pass *pass)
{
	size_t len = 0;

	while (pass->sent < pass->n_orders &&
	       len + HAPROXY_NAME_MAX + 64 < sizeof(pass->line))
		len += order_print(&pass->orders[pass->sent++],
				   pass->line + len, sizeof(pass->line) - len);
	if (len)
		pass->line[len - 1] = '\n';
	return len;
}

static void on_list(struct inquiry *haproxy, char *reply, int err);
static void on_answers(struct inquiry *haproxy, char *reply, int err);

/* Send the next orders, or else ask for the list. */
static void next_ask(struct pass *pass)
{
	bool orders = line_fill(pass);

	if (!orders) {
		closes_run(pass);
		orders_clear(pass);
		looks_make(pass);
		orders = line_fill(pass);
	}
	pass->haproxy.answered = orders ? on_answers : on_list;
	inquiry_ask(&pass->haproxy, orders ? pass->line : HAPROXY_LIST);
}

static void on_list(struct inquiry *haproxy, char *reply, int err)
{
	struct pass *pass = (struct pass *)haproxy;
	const struct haproxy_server *differs;
	const char *wrong;
	char why[HB_FMT_SIZE];

	if (err) {
		socket_fail(pass, err);
		return;
	}
	list_free(pass);
	pass->list = reply;
	wrong = haproxy_servers_read(reply, &pass->servers);
	if (wrong) {
		snprintf(why, sizeof(why), "HAProxy: %s", wrong);
		pass_end(pass, why);
		return;
	}
	pass->wishes = hb_need(calloc(pass->servers.n + 1,
				      sizeof(*pass->wishes)));
	pass->backends = hb_need(calloc(pass->servers.backends + 1,
					sizeof(*pass->backends)));
	pass->hurries = false;
	pass->wish(pass);
	differs = orders_make(pass);
	if (differs && ++pass->steps >= STEPS_MAX) {
		snprintf(why, sizeof(why),
			 "HAProxy does not keep the state of %s",
			 differs->name);
		pass_end(pass, why);
	} else if (pass->n_orders) {
		next_ask(pass);
	} else {
		pass_end(pass, NULL);
	}
}

/* If the backend may have no other server, the next list decides. */
static void look_take(struct pass *pass, struct pass_order order, char **rest)
{
	struct haproxy_stat stat = haproxy_stat_next(rest, order.server);
	struct pass_wish *wish = wish_for(pass, order.server);

	if (!stat.up)
		return;
	if (stat.usable <= pass->backends[order.server->backend].covered) {
		wish->flags |= WISH_LAST;
		if (wish->flags & WISH_CUT)
			order_add(pass, ORDER_CLOSE, order.server);
		return;
	}
	order.note->flags = server_note_before(order.server, WISH_DOWN,
					       order.note->flags, ORDER(DOWN));
	note_place(order.note, &order.server->addr);
	order_add(pass, ORDER_DOWN, order.server);
}

static void count_take(struct pass *pass, struct pass_order order, char **rest)
{
	if (close_counted(order.server, order.note,
			  wish_for(pass, order.server), pass->haproxy.user,
			  !haproxy_stat_next(rest, order.server).idle))
		order_add(pass, ORDER_SHUTDOWN, order.server);
}

/* Returns NULL, or the text of a refusal. */
static const char *answer_take(struct pass *pass, struct pass_order order,
			       char **rest)
{
	static const unsigned int learned[] = {
		[HAPROXY_DONE] = NOTE_CHANGED,
		[HAPROXY_TRACKS] = NOTE_TRACKS,
		[HAPROXY_GONE] = NOTE_GONE,
	};
	const char *text;
	enum haproxy_answer answer = haproxy_answer_next(rest, &text);

	if (answer == HAPROXY_REFUSED)
		return text;
	if (order.order == ORDER_SHUTDOWN)
		order.note->flags &= ~NOTE_CLOSE;
	else
		order.note->flags |= learned[answer];
	if (pass->hurries && answer == HAPROXY_DONE &&
	    wish_for(pass, order.server)->flags & WISH_CUT)
		order_add(pass, ORDER_CLOSE, order.server);
	return NULL;
}

/* An answer can cause another order. Returns NULL, or the text of a refusal. */
static const char *answers_take(struct pass *pass, char *rest)
{
	const char *refusal = NULL;
	struct pass_order order;

	if (!pass->hurries)
		tcp_forget();
	while (!refusal && pass->answered < pass->sent) {
		order = pass->orders[pass->answered++];
		if (order.order == ORDER_LOOK)
			look_take(pass, order, &rest);
		else if (order.order == ORDER_COUNT)
			count_take(pass, order, &rest);
		else if (order.order != ORDER_CLOSE)
			refusal = answer_take(pass, order, &rest);
	}
	if (pass->hurries && pass->sent < pass->n_orders)
		notes_keep(pass);
	return refusal;
}

static void on_answers(struct inquiry *haproxy, char *reply, int err)
{
	struct pass *pass = (struct pass *)haproxy;
	const char *refusal = err ? NULL : answers_take(pass, reply);
	char why[HB_FMT_SIZE];

	snprintf(why, sizeof(why), "HAProxy: %s", refusal ?: "");
	free(reply);
	if (err)
		socket_fail(pass, err);
	else if (refusal)
		pass_end(pass, why);
	else
		next_ask(pass);
}

void pass_begin(struct pass *pass)
{
	if (pass->runs)
		return;
	pass->runs = true;
	pass->err = 0;
	pass->steps = 0;
	orders_clear(pass);
	next_ask(pass);
}
