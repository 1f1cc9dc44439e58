// SPDX-License-Identifier: GPL-2.0
/* hbctl move and node yield: give floating addresses another holder. */
#include <errno.h>
#include <poll.h>
#include <string.h>

#include "base/array.h"
#include "base/clock.h"
#include "base/text.h"
#include "cli/losses.h"

#define UNIT_STAYS	"the unit has not moved yet, but may still be stopping"

/* A lost release costs a lease time, and the holder may have to renew one. */
#define WAIT_NS		(2 * NS_PER_US * HB_ADDRESS_LEASE_MAX_US)

static int refusal_explain(struct hb *hb, const struct hb_rec *group,
			   const char *node)
{
	const char *name = hb_str(group, HB_A_GROUP_NAME);
	const char *stays = group->tb[HB_A_GROUP_RUN] ? "the unit stays" :
							"the addresses stay";
	const struct hb_rec *member;

	member = node ? hb_member_find(&hb->groups.members, name, node) : NULL;
	if (node && !member)
		return hb_fail(HB_EXIT_NOSUCH, "group %s has no member '%s'",
			       HB_TEXT(name), HB_TEXT(node));
	if (hb_error(hb->conn)->code != EAGAIN)
		return hb_request_fail(hb->conn, "move", name);
	if (hb_living_partner(&hb->groups, name))
		return hb_fail(HB_EXIT_KERNEL,
			       "the addresses stay, because the other member lives, but is not heard; see 'hbctl check'");
	if (member &&
	    hb_uint(member, HB_A_MEMBER_CANDIDACY) == HB_CANDIDACY_IN_USE)
		return hb_fail(HB_EXIT_KERNEL,
			       "the addresses stay, because %s %s. %s",
			       HB_TEXT(node), HB_CANDIDACY(group, member),
			       HB_FMT(hb_in_use_text, member));
	if (member)
		return hb_fail(HB_EXIT_KERNEL,
			       "%s, because %s %s", stays, HB_TEXT(node),
			       HB_CANDIDACY(group, member));
	if (group->tb[HB_A_GROUP_RUN])
		return hb_fail(HB_EXIT_KERNEL,
			       "%s, because no other member can run it; see 'hbctl group %s'",
			       stays, HB_TEXT(name));
	return hb_fail(HB_EXIT_KERNEL,
		       "the addresses stay, because %s; see 'hbctl group %s'",
		       group->tb[HB_A_GROUP_HOLDER] ?
		       "no other member can hold them" : "nobody holds them",
		       HB_TEXT(name));
}

static bool has_moved(struct hb *hb, const struct hb_rec *before,
		      const char *node)
{
	const char *old = hb_str(before, HB_A_GROUP_HOLDER), *holder;
	struct hb_group *group;
	bool moved;

	if (hb_get_group(hb->conn, hb_str(before, HB_A_GROUP_NAME), &group))
		return false;
	holder = hb_group_holder(group);
	moved = node ? !strcmp(holder, node) :
		       *holder && strcmp(holder, old) != 0;
	hb_group_free(group);
	return moved;
}

static int holder_await(struct hb *hb, const struct hb_rec *group,
			const char *node)
{
	struct pollfd pfd = { hb_fd(hb->conn), POLLIN };
	__u64 deadline = hb_deadline(WAIT_NS + hb_group_stop_ns(group));

	while (!has_moved(hb, group, node)) {
		if (!poll(&pfd, 1, hb_time_left(deadline)))
			return hb_fail(HB_EXIT_TIMEOUT,
				       "%s; see 'hbctl group %s'",
				       group->tb[HB_A_GROUP_RUN] ? UNIT_STAYS :
				       "the addresses have not moved",
				       HB_TEXT(hb_str(group, HB_A_GROUP_NAME)));
		if (hb_events_skip(hb->conn))
			return hb_request_fail(hb->conn, "move", NULL);
	}
	return 0;
}

/* Only the node itself can ignore what it hears on its network. */
static int force_check(struct hb *hb, const char *node)
{
	int code;

	if (!node)
		return hb_fail(HB_EXIT_USAGE,
			       "--force needs the name of this node as the new holder");
	code = hb_read(hb, HB_NODE, "move", NULL);
	if (!code && strcmp(node, hb_str(hb->node.v[0], HB_A_NODE_NAME)) != 0)
		return hb_fail(HB_EXIT_USAGE,
			       "--force works only on the new holder, so run this command on %s",
			       HB_TEXT(node));
	return code;
}

static int move_send(struct hb *hb, const char *group, const char *node)
{
	if (!(hb->opts.given & HB_OPT_FORCE))
		return hb_move_addresses(hb->conn, group, node);
	hb_request(hb->conn, HB_CMD_ADDRESS_MOVE);
	hb_put_str(hb->conn, HB_A_GROUP_NAME, group);
	hb_put_str(hb->conn, HB_A_GROUP_HOLDER, node);
	hb_put_flag(hb->conn, HB_A_GROUP_FORCE);
	return hb_send(hb->conn, NULL);
}

/* GROUP [NODE [--force]] */
int hb_move(struct hb *hb, int argc, char **argv)
{
	int code = hb_read(hb, HB_GROUPS, "move", NULL);
	const char *node = argc > 1 ? argv[1] : NULL;
	const struct hb_rec *group;

	if (code)
		return code;
	group = hb_group_need(&hb->groups, argv[0]);
	if (!group)
		return HB_EXIT_NOSUCH;
	if (!hb_group_elects(group))
		return hb_fail(HB_EXIT_NOSUCH, "group %s has no Address",
			       HB_TEXT(argv[0]));
	if (hb->opts.given & HB_OPT_FORCE)
		code = force_check(hb, node);
	if (code)
		return code;
	if (hb_subscribe(hb->conn, HB_NOW))
		return hb_request_fail(hb->conn, "move", NULL);
	if (move_send(hb, argv[0], node))
		return hb_lost_members_hint(hb,
					    refusal_explain(hb, group, node));
	return holder_await(hb, group, node);
}

/* The holder stays unless a member that is not demoted can take over. */
static bool would_move(const struct hb *hb, const struct hb_rec *group)
{
	struct hb_forecast f;
	int next;

	hb_forecast_of(hb, group, &f);
	hb_forecast_keep_leader(&f);
	next = hb_forecast_successor(&f);
	return f.holder == f.self && next != HB_NO_MEMBER &&
	       !f.v[next].demotion;
}

int hb_yield_set(struct hb *hb, const char *group, bool yields)
{
	hb_request(hb->conn, HB_CMD_ADDRESS_MOVE);
	hb_put_str(hb->conn, HB_A_GROUP_NAME, group);
	hb_put_uint(hb->conn, HB_A_GROUP_YIELDS, yields);
	return hb_request_send(hb->conn, NULL, "node yield", group);
}

/* [end] */
int hb_node_yield(struct hb *hb, int argc, char **argv)
{
	const char *name;
	int code;

	if (argc && strcasecmp(argv[0], "end") != 0)
		return hb_extra_word(argv[0]);
	code = hb_forecasts_read(hb, "node yield");
	if (!code && hb_subscribe(hb->conn, HB_NOW))
		code = hb_request_fail(hb->conn, "node yield", NULL);
	hb_for_each(group, hb->groups.list.v, hb->groups.list.n) {
		name = hb_str(*group, HB_A_GROUP_NAME);
		if (code || !hb_group_elects(*group))
			continue;
		code = hb_yield_set(hb, name, !argc);
	}
	hb_for_each(group, hb->groups.list.v, hb->groups.list.n)
		if (!code && !argc && would_move(hb, *group))
			code = holder_await(hb, *group, NULL);
	return code;
}
