// SPDX-License-Identifier: GPL-2.0
/* A group cannot change under a lease, because a member with other settings
 * confirms none. So its holder is asked to give the lease back first.
 */
#include <sys/param.h>

#include "plan/plan.h"
#include "print/fmt.h"

static bool stays(const struct hb_plan *plan, const char *group)
{
	const struct hb_group_spec *spec = hb_spec_group(plan->spec, group);

	return spec && hb_group_keeps_leases(plan->now, spec);
}

/* After a recall, hb-etcd gives the lease back, and its program goes on. */
int hb_plan_check_run(struct hb_conn *conn, const struct hb_plan *plan)
{
	const struct hb_group_spec *spec;
	struct hb_groups now = { };
	int code = 0;

	hb_groups_read(conn, "apply", &now);
	hb_for_each(member, now.members.v, now.members.n) {
		spec = hb_spec_group(plan->spec,
				     hb_str(*member, HB_A_MEMBER_GROUP));
		if (!code && hb_uint(*member, HB_A_MEMBER_LEASE) && spec &&
		    spec->val[HB_A_GROUP_RUN])
			code = hb_fail(HB_EXIT_KERNEL,
				       "group %s cannot get Run while %s has a lease, because its program would go on; first disable that program and hb-etcd on all members",
				       spec->name,
				       HB_ATTR(*member, HB_A_MEMBER_NAME));
	}
	hb_groups_free(&now);
	return code;
}

static void recall_tell(const struct hb_rec *group, const struct hb_rec *member)
{
	if (group->tb[HB_A_GROUP_RUN])
		hb_warn("group %s changes, so %s stops on %s, and starts again unless the new file drops it",
			HB_ATTR(group, HB_A_GROUP_NAME),
			HB_ATTR(group, HB_A_GROUP_RUN),
			HB_ATTR(member, HB_A_MEMBER_NAME));
	else
		hb_warn("group %s changes, so %s is asked to give its lease back",
			HB_ATTR(group, HB_A_GROUP_NAME),
			HB_ATTR(member, HB_A_MEMBER_NAME));
}

bool hb_plan_recall(struct hb_conn *conn, const struct hb_plan *plan,
		    __u64 *stop_ns)
{
	const struct hb_rec *group;
	struct hb_groups now = { };
	bool asked = false;
	const char *name;

	/* A lease may have begun since the plan was made. */
	hb_groups_read(conn, "apply", &now);
	hb_for_each(member, now.members.v, now.members.n) {
		name = hb_str(*member, HB_A_MEMBER_GROUP);
		group = hb_group_find(&now, name);
		if (!group || stays(plan, name) ||
		    !(hb_uint(*member, HB_A_MEMBER_LEASE) ||
		      hb_uint(*member, HB_A_MEMBER_LEADS)))
			continue;
		if (stop_ns) {
			recall_tell(group, *member);
			*stop_ns = MAX(*stop_ns, hb_group_stop_ns(group));
		}
		hb_request(conn, HB_CMD_LEASE_RECALL);
		hb_put_str(conn, HB_A_GROUP_NAME, name);
		asked |= !hb_request_send(conn, NULL, "lease recall", name);
	}
	hb_groups_free(&now);
	return asked;
}
