// SPDX-License-Identifier: GPL-2.0
/* A pass ends only with a list that needs no orders, so all is read back. */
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
	struct note *note;
};

/* The words before and after the server */
static const char *const commands[ORDERS][2] = {
	[ORDER_PAUSE_CHECK] = { "disable health", "" },
	[ORDER_PAUSE_AGENT] = { "disable agent", "" },
	[ORDER_DOWN] = { "set server", " health down" },
	[ORDER_MAINT] = { "set server", " state maint" },
	[ORDER_CLOSE] = { "shutdown sessions server", "" },
	[ORDER_RESUME_CHECK] = { "enable health", "" },
	[ORDER_RESUME_AGENT] = { "enable agent", "" },
	[ORDER_UP] = { "set server", " health up" },
	[ORDER_READY] = { "set server", " state ready" },
	[ORDER_DRAIN] = { "set server", " state drain" },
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
		note->flags = server_note_after(pass->wishes[i], note->flags);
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
	free(pass->list);
	pass->servers = (struct haproxy_servers){ };
	pass->wishes = NULL;
	pass->list = NULL;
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

static void orders_make(struct pass *pass)
{
	const struct haproxy_server *server;
	unsigned int wish, flags, orders, i;
	struct note *note;

	free(pass->orders);
	pass->orders = NULL;
	pass->n_orders = 0;
	pass->sent = 0;
	pass->answered = 0;
	hb_for_each(server, pass->servers.v, pass->servers.n) {
		if (has_moved(pass, server))
			pass->wishes[server - pass->servers.v] |= WISH_BACK;
		wish = pass->wishes[server - pass->servers.v];
		flags = notes_get(&pass->notes, server->name);
		orders = server_orders(server, wish, flags);
		if (pass->dry_run || (!orders && !(wish & WISH_DOWN)))
			continue;
		note = notes_need(&pass->notes, server->name);
		note->flags = server_note_before(server, wish, flags, orders);
		if (wish & WISH_DOWN)
			note_place(note, &server->addr);
		for (i = 0; i < ORDERS; i++)
			if (orders >> i & 1)
				*hb_append(pass->orders, pass->n_orders) =
					(struct pass_order){ i, note };
	}
	notes_keep(pass);
}

static void on_list(struct inquiry *haproxy, char *reply, int err);
static void on_answers(struct inquiry *haproxy, char *reply, int err);

/* Send the next orders, or else ask for the list. */
static void next_ask(struct pass *pass)
{
	const struct pass_order *order;
	size_t len = 0;

	while (pass->sent < pass->n_orders &&
	       len + HAPROXY_NAME_MAX + 64 < sizeof(pass->line)) {
		order = &pass->orders[pass->sent++];
		len += snprintf(pass->line + len, sizeof(pass->line) - len,
				"%s %s%s;", commands[order->order][0],
				order->note->server, commands[order->order][1]);
	}
	if (len)
		pass->line[len - 1] = '\n';
	pass->haproxy.answered = len ? on_answers : on_list;
	inquiry_ask(&pass->haproxy, len ? pass->line : HAPROXY_LIST);
}

static void on_list(struct inquiry *haproxy, char *reply, int err)
{
	struct pass *pass = (struct pass *)haproxy;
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
	pass->wish(pass);
	orders_make(pass);
	if (pass->n_orders && ++pass->steps < STEPS_MAX) {
		next_ask(pass);
		return;
	}
	snprintf(why, sizeof(why), "HAProxy does not keep the state of %s",
		 pass->n_orders ? pass->orders->note->server : "");
	pass_end(pass, pass->n_orders ? why : NULL);
}

/* Returns NULL, or the text of a refusal. */
static const char *answers_take(struct pass *pass, char *rest)
{
	static const unsigned int learned[] = {
		[HAPROXY_DONE] = NOTE_CHANGED,
		[HAPROXY_TRACKS] = NOTE_TRACKS,
		[HAPROXY_GONE] = NOTE_GONE,
	};
	enum haproxy_answer answer;
	struct note *note;
	const char *text;

	while (pass->answered < pass->sent) {
		note = pass->orders[pass->answered++].note;
		answer = haproxy_answer_next(&rest, &text);
		if (answer == HAPROXY_REFUSED)
			return text;
		note->flags |= learned[answer];
	}
	return NULL;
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
	pass->n_orders = 0;
	next_ask(pass);
}
