// SPDX-License-Identifier: GPL-2.0
/* The groups that the action "nexthop" changes. A resilient one moves only idle
 * buckets to a gateway that returns, unless it has an unbalanced_timer.
 */
#include <stdlib.h>
#include <linux/nexthop.h>
#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>

#include "base/array.h"
#include "cli/doctor/doctor.h"
#include "cluster/cluster.h"
#include "libhb/uapi.h"

/* The ids of groups */
struct ids {
	__u32 *v;
	size_t n;
};

static void group_take(struct nlmsghdr *nlh, void *arg)
{
	const int header = sizeof(struct nhmsg);
	struct nlattr *id = nlmsg_find_attr(nlh, header, NHA_ID);
	struct nlattr *res = nlmsg_find_attr(nlh, header, NHA_RES_GROUP);
	struct nlattr *timer;
	struct ids *ids = arg;

	if (!id || !res)
		return;
	timer = nla_find(nla_data(res), nla_len(res),
			 NHA_RES_GROUP_UNBALANCED_TIMER);
	if (timer && !nla_get_u32(timer))
		*hb_append(ids->v, ids->n) = nla_get_u32(id);
}

static bool actions_name(const struct hb_actions *actions, __u32 id)
{
	__u64 named;

	hb_for_each(action, actions->v, actions->n)
		if (action->kind == nexthop_kind &&
		    !hb_parse_uint(action->arg[0], &named) && named == id)
			return true;
	return false;
}

static bool cluster_names(const struct hb_cluster *cluster, __u32 id)
{
	bool named = actions_name(&cluster->actions, id);

	for (size_t i = 0; i < cluster->n_nodes; i++)
		named |= actions_name(&cluster->nodes[i].actions, id);
	for (size_t i = 0; i < cluster->n_services; i++)
		named |= actions_name(&cluster->services[i].actions, id);
	for (size_t i = 0; i < cluster->n_routers; i++)
		named |= actions_name(&cluster->routers[i].node.actions, id);
	return named;
}

/* Other findings tell what is wrong with the file. */
static void groups_note(struct hb_doctor *doc, const struct ids *ids)
{
	struct hb_cluster cluster = { };
	struct hb_listener quiet = { };
	int code;

	hb_listen(&quiet);
	code = hb_cluster_read(&cluster, HB_CLUSTER_FILE);
	hb_unlisten(&quiet);
	for (size_t i = 0; !code && i < ids->n; i++) {
		if (!cluster_names(&cluster, ids->v[i]))
			continue;
		hb_doctor_note(doc, HB_PROBLEM_ACTION,
			       "Add 'unbalanced_timer 60' to the command that makes the group, and repeat it with 'ip nexthop replace'.",
			       "The resilient nexthop group %u has no unbalanced_timer, so on a busy host, a gateway that returns gets no traffic",
			       ids->v[i]);
	}
	hb_cluster_free(&cluster);
}

void hb_doctor_nexthops(struct hb_doctor *doc)
{
	struct nl_msg *msg = nlmsg_alloc_simple(RTM_GETNEXTHOP, NLM_F_DUMP);
	struct ids ids = { };

	if (msg && nlmsg_reserve(msg, sizeof(struct nhmsg), NLMSG_ALIGNTO) &&
	    !nla_put_flag(msg, NHA_GROUPS) &&
	    !hb_rtnl_ask(msg, group_take, &ids) && ids.n)
		groups_note(doc, &ids);
	nlmsg_free(msg);
	free(ids.v);
}
