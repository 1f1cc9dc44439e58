/* SPDX-License-Identifier: GPL-2.0 */
/* Bring one HAProxy into the state that all its actions together want. */
#ifndef HB_ACT_HAPROXY_PASS_H
#define HB_ACT_HAPROXY_PASS_H

#include "clients/inquiry.h"
#include "daemons/act/actions/haproxy-close.h"

/* Since 3.2, a line has to fit into HAProxy's buffer, by default of 16 KiB. */
#define HAPROXY_LINE_MAX	4000

/**
 * struct pass_backend - a backend, by the last list
 * @covered: its servers that an action covers, and that may be usable
 * @others: its usable servers that no action covers
 */
struct pass_backend {
	unsigned int covered, others;
};

/**
 * struct pass - lists the servers and sends orders, until no order is missing
 * @haproxy: the socket; it stands first, so that both have one address
 * @notes: what hb-act has done
 * @wish: fills @wishes, whenever there is a new list of @servers
 * @hurry: fills them for the actions that have begun since that list or its own
 *	last call, and returns whether there are any. Others give WISH_EARLIER.
 * @ended: gets NULL if all servers are as wanted, or else the reason
 * @dry_run: send no orders
 * @runs: the pass has begun, and not ended
 * @hurries: the orders come from @hurry
 * @spares: a server of the last list is up only because it is the last one
 * @err: the errno with which the socket has failed, or 0
 * @servers: the last list, also of an earlier pass
 * @wishes: the wish for each of those servers
 * @backends: what the wishes leave of each of their backends
 * @list: the text of @servers
 * @steps: lists since the last new wish
 * @orders: the orders of this step
 * @n_orders: their number
 * @sent: those that HAProxy has got
 * @answered: those that it has answered
 * @line: the orders in between
 */
struct pass {
	struct inquiry haproxy;
	struct notes notes;
	void (*wish)(struct pass *pass);
	bool (*hurry)(struct pass *pass);
	void (*ended)(struct pass *pass, const char *why);
	bool dry_run, runs, hurries, spares;
	int err;
	struct haproxy_servers servers;
	struct pass_wish *wishes;
	struct pass_backend *backends;
	char *list;
	unsigned int steps;
	struct pass_order *orders;
	size_t n_orders, sent, answered;
	char line[HAPROXY_LINE_MAX];
};

/* A pass that runs already takes the new wishes with its next list. */
void pass_begin(struct pass *pass);

#endif
