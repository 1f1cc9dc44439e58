// SPDX-License-Identifier: GPL-2.0
/* Turn a plan into one request, and explain a refusal. */
#include <errno.h>
#include <poll.h>
#include <string.h>

#include "base/clock.h"
#include "forecast/forecast.h"
#include "plan/apply.h"
#include "plan/plan.h"

/* A recall lasts for 10 seconds. */
#define RECALL_WAIT_NS	(8 * NS_PER_SEC)
#define RECALL_AGAIN_NS	(4 * NS_PER_SEC)
#define RECALL_STEP_MS	50
/* Bytes of a peer with the longest name, all keys and all paths, rounded up */
#define PEER_BYTES	1280
/* Likewise for the floating addresses and ranks of all groups */
#define ADDRESSES_BYTES	8192

static void put_node(struct hb_conn *conn, const struct hb_plan *plan)
{
	const struct hb_node_spec *spec = plan->spec;

	hb_nest_begin(conn, HB_A_CHANGE_NODE);
	hb_put_str(conn, HB_A_NODE_NAME, spec->self->name);
	hb_put_uint(conn, HB_A_NODE_PORT, spec->self->own.port.val);
	if (hb_report_absent_differs(plan))
		hb_put_uint(conn, HB_A_NODE_REPORT_ABSENT,
			    spec->self->own.report_absent.val);
	if (hb_strict_differs(plan))
		hb_put_uint(conn, HB_A_NODE_STRICT, spec->self->own.strict.val);
	/* A file with only routers needs none. */
	if (spec->n_keys) {
		hb_put_keys(conn, HB_A_NODE_KEY, spec->keys, spec->n_keys);
		hb_put_uint(conn, HB_A_NODE_KEY_SEND, 1);
	}
	hb_nest_end(conn);
}

void hb_spec_put_path(struct hb_conn *conn, const struct hb_peer_spec *peer,
		      unsigned int i)
{
	const struct hb_addr *to = &peer->paths.v[i], *local = &peer->local[i];

	if (to->any)
		hb_put_uint(conn, HB_A_PATH_ANY_ADDRESS, 1);
	else
		hb_put_data(conn,
			    to->len == 4 ? HB_A_PATH_ADDR4 : HB_A_PATH_ADDR6,
			    to->bytes, to->len);
	if (peer->port.set)
		hb_put_uint(conn, HB_A_PATH_PORT, peer->port.val);
	if (*to->dev)
		hb_put_str(conn, HB_A_PATH_IFNAME, to->dev);
	if (local->len)
		hb_put_data(conn, local->len == 4 ? HB_A_PATH_LOCAL4 :
						    HB_A_PATH_LOCAL6,
			    local->bytes, local->len);
}

void hb_spec_put_peer(struct hb_conn *conn, const struct hb_peer_spec *peer,
		      bool with_paths)
{
	unsigned int i;

	for (i = 0; with_paths && i < peer->paths.n; i++) {
		hb_nest_begin(conn, HB_A_PEER_PATH);
		hb_spec_put_path(conn, peer, i);
		hb_nest_end(conn);
	}
	hb_for_each_tunable(t)
		if (hb_tuned(&peer->tuning, t)->set)
			hb_put_uint(conn, t->attr,
				    hb_tuned(&peer->tuning, t)->val);
	if (peer->service)
		hb_put_str(conn, HB_A_PEER_SERVICE, peer->service);
	for (i = 0; i < peer->bfd_keys.n; i++)
		hb_put_bfd_key(conn, HB_A_PEER_BFD_KEY, &peer->bfd_keys.v[i]);
}

/* A key of its own depends on the name of this node, so the kernel refuses a
 * new name while a peer has one. Such a peer is enabled by a second request.
 */
static bool is_deferred(const struct hb_plan *plan,
			const struct hb_peer_change *change)
{
	return change->from && change->to && change->to->n_keys &&
	       strcmp(hb_str(plan->now->node.v[0], HB_A_NODE_NAME),
		      plan->spec->self->name) != 0;
}

static void put_change(struct hb_conn *conn,
		       const struct hb_peer_change *change, bool defer)
{
	const struct hb_peer_spec *to = change->to;

	if (to) {
		hb_nest_begin(conn, change->from ? HB_A_CHANGE_PEER_SET :
						   HB_A_CHANGE_PEER_NEW);
		hb_put_str(conn, HB_A_PEER_NAME, to->node->name);
		if (defer)
			hb_put_uint(conn, HB_A_PEER_AUTH, HB_AUTH_NODE_KEY);
		else
			hb_spec_put_peer(conn, to, change->paths);
		if (to->n_keys && !defer) {
			hb_put_keys(conn, HB_A_PEER_KEY, to->keys, to->n_keys);
			hb_put_uint(conn, HB_A_PEER_KEY_SEND, 1);
		}
	} else {
		hb_nest_begin(conn, HB_A_CHANGE_PEER_DEL);
		hb_put_str(conn, HB_A_PEER_NAME,
			   hb_str(change->from, HB_A_PEER_NAME));
	}
	hb_nest_end(conn);
}

static void put_service(struct hb_conn *conn,
			const struct hb_service_spec *spec)
{
	const struct hb_service_section *section = spec->section;

	hb_nest_begin(conn, HB_A_SERVICES_SERVICE);
	hb_put_str(conn, HB_A_SERVICE_NAME, section->name);
	if (spec->unit)
		hb_put_str(conn, HB_A_SERVICE_UNIT, spec->unit);
	if (spec->user || (section->user && !section->check))
		hb_put_uint(conn, HB_A_SERVICE_USER, spec->user);
	if (spec->detect_us)
		hb_put_uint(conn, HB_A_SERVICE_DETECT_US, spec->detect_us);
	if (spec->deadline_us)
		hb_put_uint(conn, HB_A_SERVICE_DEADLINE_US, spec->deadline_us);
	if (spec->deadline_us && spec->unit)
		hb_request_need(conn, HB_FEATURE_CHECKED_UNITS);
	hb_nest_end(conn);
}

static void put_floating(struct hb_conn *conn, const struct hb_plan *plan,
			 const struct hb_group_spec *spec)
{
	const struct hb_group_section *group = spec->floats;

	hb_for_each(addr, group->addresses.v, group->addresses.n) {
		hb_nest_begin(conn, HB_A_GROUP_ADDRESS);
		hb_put_data(conn, addr->len == 4 ? HB_A_ADDRESS_ADDR4 :
						   HB_A_ADDRESS_ADDR6,
			    addr->bytes, addr->len);
		hb_put_uint(conn, HB_A_ADDRESS_PREFIX_LEN, addr->prefix);
		if (*addr->dev)
			hb_put_str(conn, HB_A_ADDRESS_IFNAME, addr->dev);
		if (hb_addr_among(addr, plan->reclaimed, plan->n_reclaimed))
			hb_put_flag(conn, HB_A_ADDRESS_RECLAIM);
		hb_nest_end(conn);
	}
}

/* @kind: HB_OF_ADDRESSES, or 0 for the others */
static void put_settings(struct hb_conn *conn, const struct hb_group_spec *spec,
			 unsigned int kind)
{
	const char *text;

	hb_for_each_group_setting(s) {
		if ((s->flags & HB_OF_ADDRESSES) != kind)
			continue;
		text = hb_group_text(spec->floats, s);
		if (spec->val[s->attr] && text)
			hb_put_str(conn, s->attr, text);
		else if (spec->val[s->attr])
			hb_put_uint(conn, s->attr, spec->val[s->attr]);
	}
}

static void put_group(struct hb_conn *conn, const struct hb_plan *plan,
		      const struct hb_group_spec *spec)
{
	size_t i;

	hb_nest_begin(conn, HB_A_GROUPS_GROUP);
	hb_put_str(conn, HB_A_GROUP_NAME, spec->name);
	for (i = 0; i < spec->n; i++) {
		hb_nest_begin(conn, HB_A_GROUP_MEMBER);
		hb_put_str(conn, HB_A_MEMBER_NAME, spec->member[i]->name);
		if (*hb_group_token(spec, i))
			hb_put_str(conn, HB_A_MEMBER_TOKEN,
				   hb_group_token(spec, i));
		if (hb_group_rank(spec, i))
			hb_put_uint(conn, HB_A_MEMBER_RANK,
				    hb_group_rank(spec, i));
		hb_nest_end(conn);
	}
	put_settings(conn, spec, 0);
	if (spec->subject)
		hb_put_str(conn, HB_A_GROUP_SUBJECT, spec->subject->name);
	if (*spec->target)
		hb_put_str(conn, HB_A_GROUP_FENCE_TARGET, spec->target);
	if (spec->floats)
		put_floating(conn, plan, spec);
	put_settings(conn, spec, HB_OF_ADDRESSES);
	hb_nest_end(conn);
}

static bool is_leased(const struct hb_error *error)
{
	return error->code == EBUSY && strstr(error->path, "groups");
}

int hb_plan_port_fail(const struct hb_plan *plan)
{
	const struct hb_node_section *self = plan->spec->self;

	return hb_fail_at(&self->at, HB_EXIT_KERNEL,
			  "node %s: another program has the UDP port %llu, see 'ss -ulnp'; stop it, or choose another Port",
			  self->name, self->own.port.val);
}

/* The peer that the first request wants in its change number @i, or NULL */
static const struct hb_peer_spec *peer_at(const struct hb_plan *plan, size_t i)
{
	hb_for_each(change, plan->peers, plan->n_peers)
		if (!change->later && !i--)
			return change->to;
	return NULL;
}

/* For the kernel, members that are dead are merely slow to get their list. */
static int addresses_explain(const struct hb_plan *plan,
			     const struct hb_error *error)
{
	const struct hb_place *at = HB_AT(plan->spec->self->at.file);
	const struct hb_groups *groups = &plan->now->groups;

	hb_for_each(group, groups->list.v, groups->list.n)
		if (error->code == EAGAIN &&
		    hb_group_lacks_most(*group, groups))
			return hb_fail_at(at, HB_EXIT_KERNEL,
					  "the members cannot change, because %s; if the others are off for good, add --force",
					  HB_FMT(hb_heard_text, *group,
						 groups));
	return hb_fail_at(at, HB_EXIT_KERNEL, "%s", error->text);
}

/* The kernel names the change that it refused by its number. */
static int refusal_explain(struct hb_conn *conn, const struct hb_plan *plan,
			   unsigned int flags)
{
	const struct hb_node_section *node = plan->spec->self;
	const struct hb_error *error = hb_error(conn);
	const struct hb_peer_spec *to = NULL;

	if (is_leased(error))
		return hb_fail(HB_EXIT_KERNEL,
			       "a group cannot change while it has a lease%s; %s; see 'hbctl group', stop the application of the holder, and run 'hbctl lease GROUP release' there",
			       flags & HB_APPLY_FORCE ?
			       ", not even with --force" : "",
			       flags & HB_APPLY_RECALL ?
			       "a recall has not ended it" :
			       "it was not recalled");
	if (error->code == EADDRINUSE && plan->node && !error->item)
		return hb_plan_port_fail(plan);
	if (!error->attr)
		return hb_request_fail(conn, "apply", NULL);
	if (strstr(error->path, "group.address") ||
	    strstr(error->path, "group.run"))
		return addresses_explain(plan, error);
	if (error->item >= plan->node)
		to = peer_at(plan, error->item - plan->node);
	if (to)
		node = to->node;
	return hb_request_fail_at(&node->at, conn,
				  to && to->router ? "router" : "node",
				  node->name);
}

static int plan_try(struct hb_conn *conn, const struct hb_plan *plan,
		    unsigned int flags)
{
	const struct hb_node_spec *spec = plan->spec;
	size_t i;

	hb_request(conn, HB_CMD_CHANGE);
	hb_request_grow(conn, plan->n_peers * PEER_BYTES + ADDRESSES_BYTES);
	if (plan->node)
		put_node(conn, plan);
	for (i = 0; i < plan->n_peers; i++)
		if (!plan->peers[i].later)
			put_change(conn, &plan->peers[i],
				   is_deferred(plan, &plan->peers[i]));
	if (plan->services) {
		hb_nest_begin(conn, HB_A_CHANGE_SERVICES);
		for (i = 0; i < spec->n_services; i++)
			put_service(conn, &spec->services[i]);
		hb_nest_end(conn);
	}
	if (plan->groups) {
		hb_nest_begin(conn, HB_A_CHANGE_GROUPS);
		for (i = 0; i < spec->n_groups; i++)
			put_group(conn, plan, &spec->groups[i]);
		hb_nest_end(conn);
	}
	if (flags & HB_APPLY_FORCE)
		hb_put_flag(conn, HB_A_CHANGE_FORCE);
	if (flags & HB_APPLY_DIFF)
		hb_put_flag(conn, HB_A_CHANGE_CHECK_ONLY);
	return hb_send(conn, NULL);
}

static int deferred_send(struct hb_conn *conn, const struct hb_plan *plan)
{
	size_t n = 0;

	hb_for_each(change, plan->peers, plan->n_peers)
		n += change->later || is_deferred(plan, change);
	if (!n)
		return 0;
	hb_request(conn, HB_CMD_CHANGE);
	hb_request_grow(conn, n * PEER_BYTES);
	hb_for_each(change, plan->peers, plan->n_peers)
		if (change->later || is_deferred(plan, change))
			put_change(conn, change, false);
	return hb_request_send(conn, NULL, "apply", NULL);
}

int hb_plan_rehearse(struct hb_conn *conn, const struct hb_plan *plan,
		     unsigned int flags)
{
	if (plan_try(conn, plan, flags | HB_APPLY_DIFF) >= 0)
		return 0;
	/* The kernel does not look at a plan of somebody who may not apply. */
	if (hb_error(conn)->code == EPERM && !hb_error(conn)->attr)
		return 0;
	if (!is_leased(hb_error(conn)))
		return refusal_explain(conn, plan, flags);
	if (hb_plan_check_run(conn, plan))
		return HB_EXIT_KERNEL;
	hb_warn("a group with a lease changes, so 'hbctl apply' would recall the lease, and fail unless its holder gives it back");
	return 0;
}

/* Only the kernel knows when the last lease has gone. A unit may take longer to
 * stop than a recall lasts.
 */
static int recall_await(struct hb_conn *conn, const struct hb_plan *plan,
			unsigned int flags)
{
	__u64 stop_ns = 0, again = hb_deadline(RECALL_AGAIN_NS), deadline;
	bool wait = hb_plan_recall(conn, plan, &stop_ns);
	int err;

	deadline = hb_deadline(RECALL_WAIT_NS + stop_ns);
	do {
		poll(NULL, 0, RECALL_STEP_MS);
		if (stop_ns && !hb_time_left(again)) {
			hb_plan_recall(conn, plan, NULL);
			again = hb_deadline(RECALL_AGAIN_NS);
		}
		err = plan_try(conn, plan, flags);
	} while (wait && is_leased(hb_error(conn)) && hb_time_left(deadline));
	return err;
}

/* The groups come last in the request, so all else has passed when the kernel
 * refuses them.
 */
int hb_plan_send(struct hb_conn *conn, const struct hb_plan *plan,
		 unsigned int flags)
{
	int err = plan_try(conn, plan, flags);

	if (is_leased(hb_error(conn)) && flags & HB_APPLY_RECALL) {
		if (hb_plan_check_run(conn, plan))
			return HB_EXIT_KERNEL;
		err = recall_await(conn, plan, flags);
	}
	return err < 0 ? refusal_explain(conn, plan, flags) :
			 deferred_send(conn, plan);
}
