/* SPDX-License-Identifier: GPL-2.0 */
/* Actions that the cluster file asks for when a node dies */
#ifndef HBCTL_ACTION_H
#define HBCTL_ACTION_H

#include "base/message.h"

/* People write 0 for "no limit". */
#define HB_NO_ACTION_ALLOWED \
	"ActionLimit=0 withholds it at every death; for no limit, write the number of nodes"

#define HB_ACTIONS_MAX	8
#define HB_ACTION_ARGS	3
/* The longest name of a protocol in BIRD */
#define HB_BIRD_NAME_MAX 64
/* Deaths within a minute for which actions run, unless the file has a limit */
#define HB_ACTION_LIMIT	3

/* The kinds of actions. X(id, ...) gets the fields of struct hb_action_kind,
 * whose functions are in actions.c. A file in integrations/act/actions/ defines
 * id_action.
 */
#define HB_ACTIONS(X)							\
	X(tcp_abort, "tcp-abort", "", .by_address = true),		\
	X(haproxy, "haproxy", " SOCKET", .by_address = true,		\
	  .sign = "/run/haproxy.pid",					\
	  .socket = "see 'stats socket' in haproxy.cfg"),		\
	X(track_file, "track-file", " FILE", .file = true),		\
	X(nftables, "nftables", " FAMILY TABLE SET", .by_address = true, \
	  .check = nftables_tidy, .doubt = family_doubt),		\
	X(nexthop, "nexthop", " GROUP", .check = group_check),		\
	X(bird, "bird", " SOCKET PROTOCOL", .check = protocol_check,	\
	  .sign = "/run/bird/bird.ctl",					\
	  .socket = "Debian's BIRD has /run/bird/bird.ctl")

#define HB_ACTION_ID(id, ...)	id##_kind
enum hb_action_id { HB_ACTIONS(HB_ACTION_ID) };

struct hb_action;

/**
 * struct hb_action_kind - how an action is written
 * @name: the first word
 * @args: the other words, each after a space
 * @by_address: it hits all services of a node unless it gets a port
 * @file: its second word is a file that holds the state of one node
 * @socket: its second word is a socket, and this says where to find the path
 * @sign: with @socket, a file that exists while that program runs
 * @check: refuses wrong words with an exit code, and may tidy right ones
 * @doubt: why the action can never work with these words, in @buf; or NULL.
 *	This is only a warning, so a stricter check of old words belongs here.
 */
struct hb_action_kind {
	const char *name, *args;
	bool by_address, file;
	const char *socket, *sign;
	int (*check)(struct hb_action *action);
	const char *(*doubt)(const struct hb_action *action, char *buf,
			     size_t size);
};

extern const struct hb_action_kind hb_action_kinds[];

/**
 * struct hb_action - what to do
 * @kind: its place in HB_ACTIONS
 * @arg: the other words, which point into the text of the file
 * @at: where it stands
 */
struct hb_action {
	enum hb_action_id kind;
	const char *arg[HB_ACTION_ARGS];
	struct hb_place at;
};

/* Returns an exit code, and prints what is wrong. Words can have @quotes. */
int hb_action_parse(const struct hb_place *at, struct hb_action *action,
		    char *val, bool quotes);
bool hb_action_same(const struct hb_action *a, const struct hb_action *b);
/* The action as in the file */
void hb_action_text(const struct hb_action *action, char *buf, size_t size);

static inline bool hb_action_needs_address(const struct hb_action *action)
{
	return hb_action_kinds[action->kind].by_address ||
	       action->kind == nexthop_kind;
}

#endif
