// SPDX-License-Identifier: GPL-2.0
/* Make the kernel do what the cluster file says. Data flows one way: from the
 * file to what this node should be, to the differences, to one request.
 */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/text.h"
#include "plan/apply.h"
#include "plan/checks.h"
#include "plan/daemons.h"
#include "plan/floated.h"
#include "plan/guards.h"
#include "plan/record.h"
#include "plan/result.h"
#include "plan/steps.h"
#include "state/peers.h"
#include "state/port.h"

/* hb.service makes it, and the units of the daemons look for it. */
#define FAILED_MARK	"/run/hb/failed"

/* Everything that a plan points to. Without members, @spec has no node, except
 * that @early can stand in for it.
 *
 * @applies: this is "hbctl apply" or hb-ring, and no examination
 * @unattended: nobody could answer a refusal
 * @keeps_off: @spec lacks a group of the file, because of @accepted
 */
struct work {
	struct hb_cluster cluster;
	struct hb_roster roster;
	struct hb_node_section early;
	struct hb_node_spec spec;
	struct hb_present now;
	struct hb_plan plan;
	struct hb_needs needs;
	struct hb_accepted accepted;
	bool applies, unattended, keeps_off;
};

/* @w->cluster has been read. */
static int spec_make(struct work *w, const struct hb_roster *roster, bool keys)
{
	struct hb_cluster *cluster = &w->cluster;
	const struct hb_node_section *self = NULL;
	int code;

	hb_needs_of_file(&w->needs, cluster);
	if (!roster && cluster->members.engine)
		hb_roster_recall(&w->roster, cluster);
	if (!roster || !cluster->members.engine)
		roster = &w->roster;
	if (cluster->members.engine && !*roster->self)
		return keys ? hb_spec_read_keys(&w->spec, cluster) : 0;
	hb_ring_make(cluster, roster);
	self = hb_cluster_find(cluster, roster->self) ?:
	       hb_cluster_self(cluster);
	if (!self)
		return HB_EXIT_NOSUCH;
	code = hb_peers_check(cluster, self) ?:
	       hb_sessions_check(cluster, self);
	if (code)
		return code;
	hb_spec_make(&w->spec, cluster, self);
	hb_needs_of_node(&w->needs, cluster, &w->spec);
	if (!keys)
		return 0;
	return hb_spec_read_keys(&w->spec, cluster) ?:
	       hb_spec_check_machine(self);
}

static bool any_runs(const struct hb_list *peers)
{
	hb_for_each(peer, peers->v, peers->n)
		if (hb_uint(*peer, HB_A_PEER_ENABLED) &&
		    !hb_peer_is_owned(*peer))
			return true;
	return false;
}

/* A node that has left still has its groups, but starts anew with them. */
static const struct hb_groups *running_groups(const struct work *w)
{
	static const struct hb_groups none;

	return any_runs(&w->now.peers) ? &w->now.groups : &none;
}

/* A start goes on without a group whose step is unsafe. A node that runs
 * refuses the whole file in plan_check(), unless the group is off already and
 * the file comes from a service.
 */
static void members_recall(struct work *w, unsigned int flags)
{
	bool runs = any_runs(&w->now.peers);

	if (w->spec.early || !hb_cluster_is_default(w->cluster.file))
		return;
	hb_steps_recall(&w->accepted, &w->plan);
	if (w->applies && !(flags & HB_APPLY_FORCE) && (!runs || w->unattended))
		w->keeps_off = hb_steps_keep_off(&w->accepted, &w->spec,
						 running_groups(w));
}

/* Returns HB_EXIT_FOUND if there are changes. */
static int plan_make(struct work *w, struct hb_conn *conn, unsigned int flags)
{
	bool strict = flags & HB_APPLY_STRICT;
	struct hb_plan *plan = &w->plan;
	int code = hb_present_read(&w->now, conn, &w->spec, strict) ?:
		   hb_spec_fit(&w->spec, &w->now);

	*plan = (struct hb_plan){ &w->spec, &w->now };
	code = code ?: hb_plan_check_in_use(plan);
	if (code)
		return code;
	members_recall(w, flags);
	hb_plan_compare(plan);
	return plan->node || plan->n_peers || plan->services || plan->groups ?
	       HB_EXIT_FOUND : 0;
}

static void work_free(struct work *w)
{
	free(w->plan.peers);
	free(w->plan.reclaimed);
	hb_accepted_free(&w->accepted);
	hb_present_free(&w->now);
	hb_spec_free(&w->spec);
	hb_cluster_free(&w->cluster);
	free(w->roster.v);
}

/* After a restart that fails, hb would be stopped. */
static int restart_advise(const struct work *w)
{
	__u64 port = w->spec.self->own.port.val;

	if (port != hb_uint(w->now.node.v[0], HB_A_NODE_PORT) &&
	    hb_port_is_taken(port))
		return hb_plan_port_fail(&w->plan);
	return hb_fail_at(HB_AT(w->cluster.file), HB_EXIT_KERNEL,
			  "this changes the name or port of this node, which has to leave first: systemctl restart hb (if that unit is not active: hbctl leave && hbctl apply)");
}

/* The kernel changes the name and port only while all peers are disabled, as
 * they are after the node has left. Routers know neither of the two.
 */
static int left_check(const struct work *w)
{
	hb_for_each(peer, w->now.peers.v, w->now.peers.n)
		if (hb_uint(*peer, HB_A_PEER_ENABLED) &&
		    !hb_peer_is_bfd(*peer) && hb_plan_renames(&w->plan))
			return restart_advise(w);
	return 0;
}

/* Under systemd, the first start of a node may come before one of its devices.
 * The others need its vote all the same.
 */
static bool is_booting(const struct work *w, unsigned int flags)
{
	return (flags & HB_APPLY_BOOT || getenv("INVOCATION_ID")) &&
	       !w->now.groups.list.n;
}

static bool sets_keys(const struct hb_plan *plan)
{
	bool sets = plan->node;

	for (size_t i = 0; i < plan->n_peers; i++)
		sets |= plan->peers[i].keys;
	return sets;
}

static int plan_check(struct work *w, struct hb_conn *conn, unsigned int flags)
{
	unsigned int strict = is_booting(w, flags) ? 0 : HB_FLOATING_STRICT;
	int code = left_check(w);

	if (!code && !(flags & HB_APPLY_FORCE))
		code = hb_steps_check(&w->accepted, &w->plan,
				      running_groups(w));
	return code ?: hb_guards_check(&w->plan) ?: hb_plan_reclaim(&w->plan) ?:
	       hb_plan_check_floating(&w->plan, HB_FLOATING_PATHS | strict) ?:
	       hb_plan_check_holders(conn, &w->plan, &w->cluster,
				     flags & HB_APPLY_FORCE);
}

/* What "hbctl apply" would say. @refusal: the first error, or "" */
struct rehearsal {
	struct hb_symptoms warnings;
	char refusal[HB_REFUSAL_SIZE];
};

static void rehearsal_take(void *arg, int code, const struct hb_place *at,
			   const char *text)
{
	struct rehearsal *r = arg;

	if (!code)
		hb_symptoms_add(&r->warnings, HB_WARNING, HB_PROBLEM_FILE_UNFIT,
				"", "", "%s%s", HB_FMT(hb_place_text, at),
				text);
	else if (!*r->refusal)
		hb_fmt_printf(r->refusal, sizeof(r->refusal), "%s%s",
			      HB_FMT(hb_place_text, at), text);
}

static void plan_rehearse(struct work *w, struct hb_conn *conn,
			  unsigned int flags, struct rehearsal *r)
{
	struct hb_listener listener = { rehearsal_take, r };

	hb_listen(&listener);
	if (!plan_check(w, conn, flags))
		hb_plan_rehearse(conn, &w->plan, flags);
	hb_unlisten(&listener);
}

static bool has_text(const struct hb_symptoms *all, const char *text)
{
	hb_for_each_symptom(each, all)
		if (!strcmp(each->what, text))
			return true;
	return false;
}

static void refusals_warn(struct work *w, struct hb_conn *conn,
			  unsigned int flags, const struct hb_symptoms *said)
{
	struct rehearsal r = { };

	plan_rehearse(w, conn, flags, &r);
	hb_for_each_symptom(warning, &r.warnings)
		if (!has_text(said, warning->what))
			hb_warn("%s", warning->what);
	if (*r.refusal)
		hb_warn("'hbctl apply' would refuse this file: %s", r.refusal);
	hb_symptoms_free(&r.warnings);
}

static int plan_apply(struct work *w, struct hb_conn *conn, unsigned int flags)
{
	int code = plan_make(w, conn, flags);
	bool diff = flags & HB_APPLY_DIFF;
	char text[HB_FMT_SIZE];

	if (code == HB_EXIT_FOUND && !diff)
		code = plan_check(w, conn, flags) ?:
		       hb_guards_send(conn, &w->plan, flags);
	if (!diff)
		hb_steps_store(&w->accepted, &w->plan, running_groups(w),
			       !code);
	if (code && code != HB_EXIT_FOUND)
		return code;
	hb_plan_print(&w->plan);
	if (code == HB_EXIT_FOUND)
		refusals_warn(w, conn, flags, &(struct hb_symptoms){ });
	if (flags & HB_APPLY_DAEMONS)
		hb_plan_warn_leftovers(&w->plan, &w->cluster);
	if (flags & HB_APPLY_DAEMONS || w->plan.services)
		hb_checks_warn(&w->plan);
	if (!diff && sets_keys(&w->plan) &&
	    !hb_cluster_is_default(w->cluster.file))
		hb_record_key_set(conn, NULL);
	if (!diff && !w->spec.early && !w->keeps_off &&
	    hb_cluster_is_default(w->cluster.file))
		hb_floated_write(&w->plan);
	if (!diff) {
		hb_cluster_doubt(&w->cluster);
		hb_self_doubt(&w->cluster, w->spec.self);
		hb_strict_warn_exempt(&w->cluster, w->spec.self);
		hb_strict_doubt(&w->cluster, w->spec.self);
	}
	hb_plan_warn_devices(&w->plan, &w->cluster);
	if (!diff && hb_plan_is_wrong_host(&w->plan, text, sizeof(text)))
		hb_warn("%s; correct the Address, unless NAT translates it or it comes later",
			text);
	return code;
}

/* Without a name, all peers. */
static int peer_enable(struct hb_conn *conn, const char *name)
{
	hb_request(conn, HB_CMD_PEER_SET);
	if (name)
		hb_put_str(conn, HB_A_PEER_NAME, name);
	else
		hb_put_flag(conn, HB_A_PEER_ALL);
	hb_put_uint(conn, HB_A_PEER_ENABLED, 1);
	return hb_request_send(conn, NULL, "peer enable", name ?: "all");
}

/* A peer with an owner may be disabled for a reason of that owner. */
static int peers_enable(struct hb_conn *conn)
{
	struct hb_list peers = { };
	bool owned = false;
	int code;

	code = hb_tolerate(hb_list_read(conn, HB_CMD_PEER_GET, "apply", NULL,
					&peers));
	hb_for_each(peer, peers.v, peers.n)
		owned |= hb_peer_is_owned(*peer);
	hb_for_each(peer, peers.v, peers.n)
		if (!code && owned && !hb_peer_is_owned(*peer))
			code = peer_enable(conn, hb_str(*peer, HB_A_PEER_NAME));
	hb_list_free(&peers);
	return code || owned ? code : peer_enable(conn, NULL);
}

/* The routers cannot wait for the engine, because the way to the engine may
 * need their sessions. hb-ring corrects the name, which no router knows.
 */
static int routers_apply(struct work *w, struct hb_conn *conn,
			 unsigned int flags)
{
	struct hb_cluster *cluster = &w->cluster;
	char name[HB_NAME_MAX + 1];
	struct hb_node *node;

	hb_host_name(name);
	if (!hb_get_node(conn, &node) && *hb_node_name(node))
		snprintf(name, sizeof(name), "%s", hb_node_name(node));
	hb_node_free(node);
	w->early.name = hb_cluster_printf(cluster, "%s", name);
	w->early.at = cluster->at;
	hb_node_inherit(cluster, &w->early);
	w->spec.early = true;
	hb_spec_make(&w->spec, cluster,
		     hb_cluster_find(cluster, name) ?: &w->early);
	hb_needs_of_node(&w->needs, cluster, &w->spec);
	return hb_spec_read_router_keys(&w->spec) ?: plan_apply(w, conn, flags);
}

/* The program of a worker starts after hb.service, and needs its service. */
static bool has_early_parts(const struct hb_cluster *cluster)
{
	return cluster->n_routers ||
	       (cluster->workers_roam.val && cluster->n_services);
}

/* hb-ring starts later, and does nothing for a node that has left. */
static int members_await(struct work *w, struct hb_conn *conn,
			 unsigned int flags)
{
	bool diff = flags & HB_APPLY_DIFF;
	int code;

	hb_warn("no members are known yet; hb-ring applies the file when its engine answers");
	code = diff ? 0 : peers_enable(conn);
	if (!code && has_early_parts(&w->cluster))
		return routers_apply(w, conn, flags);
	if (!code && !diff)
		hb_cluster_doubt(&w->cluster);
	return code;
}

/* @code is the result for the kernel. */
static int daemons_apply(const struct hb_cluster *cluster, unsigned int flags,
			 int code)
{
	if (!(flags & HB_APPLY_DAEMONS) || (code && code != HB_EXIT_FOUND))
		return code;
	if (flags & HB_APPLY_DIFF)
		return hb_daemons_diff(cluster) ?: code;
	unlink(FAILED_MARK);
	code = hb_daemons_reload(cluster);
	if (code || !(flags & HB_APPLY_UNITS))
		return code;
	return hb_units_start(cluster);
}

/* What the kernel does not keep. Only the file that the next boot reads can
 * lift a guard, and only if all of it is applied.
 */
static int machine_apply(const struct work *w, bool whole, unsigned int flags)
{
	bool lifts = whole && hb_cluster_is_default(w->cluster.file);
	int code = hb_guards_apply(&w->plan, &w->cluster, lifts);

	return hb_checks_apply(&w->plan, flags & HB_APPLY_DAEMONS) ?: code;
}

/* A node that runs keeps what it has if the file is wrong. */
static bool is_running(struct hb_conn *conn)
{
	struct hb_list peers = { };
	bool running;

	hb_request(conn, HB_CMD_PEER_GET);
	running = hb_send(conn, &peers) < 0 || any_runs(&peers);
	hb_list_free(&peers);
	return running;
}

#define WAY_BACK	"to go back, apply the former file on this node"

/* A node that boots had no group, so it never waits. */
static bool holders_are_lost(const struct work *w, struct hb_conn *conn,
			     unsigned int flags)
{
	const struct hb_groups *groups = &w->now.groups;
	const struct hb_rec *group;
	struct hb_held held = { };
	bool needs_force = false;

	if (!w->spec.self || !w->plan.spec)
		return false;
	hb_for_each(spec, w->spec.groups, w->spec.n_groups) {
		group = hb_group_find(groups, spec->name);
		if (!group || !spec->floats ||
		    spec->val[HB_A_GROUP_ADDRESS_DRY_RUN])
			continue;
		if (hb_plan_touches(&w->plan, spec))
			hb_held_add(&held, group, groups, w->spec.self->name);
		if (flags & HB_APPLY_ASSERT)
			hb_held_expect(&held, conn, group, groups,
				       w->spec.self->name);
		/* Without a quorum, the kernel refuses any other members. */
		needs_force |= hb_uint(group, HB_A_GROUP_MEMBERS) != spec->n;
	}
	fflush(stdout);
	return hb_held_are_lost(&held, conn, w->spec.self->name, needs_force ?
				WAY_BACK " with --force" : WAY_BACK);
}

int hb_plan_apply(struct hb_conn *conn, const char *file,
		  const struct hb_roster *roster, unsigned int flags)
{
	__u64 begin_ns = hb_clock_ns(CLOCK_REALTIME);
	struct work w = {
		.applies = true,
		.unattended = roster || getenv("INVOCATION_ID"),
	};
	int code = hb_cluster_read(&w.cluster, file);
	bool whole = !code, applied;
	int checks = 0;

	if (code && !(flags & HB_APPLY_DIFF) && w.cluster.can_skip_drop_ins &&
	    !is_running(conn) && hb_cluster_skip_drop_ins(&w.cluster))
		code = 0;
	code = code ?: spec_make(&w, roster, true);
	if (!code)
		code = w.spec.self ? plan_apply(&w, conn, flags) :
				     members_await(&w, conn, flags);
	if (!code && !roster && !(flags & HB_APPLY_DIFF) && w.spec.self)
		hb_plan_warn_layouts(&w.plan);
	if (!code && !roster && !(flags & HB_APPLY_DIFF) &&
	    hb_cluster_is_default(file))
		hb_plan_foresee(&w.cluster, &w.spec);
	if (!code && !(flags & HB_APPLY_DIFF) && w.plan.spec)
		checks = machine_apply(&w, whole && !w.keeps_off, flags);
	if (!code && w.keeps_off && !(flags & HB_APPLY_DIFF))
		hb_record_write_partial(&w.cluster, &w.needs, begin_ns);
	if (!code && !checks && whole && !*w.spec.open_file && !w.keeps_off)
		hb_record_write(conn, &w.cluster, &w.plan, &w.needs, begin_ns);
	applied = !code;
	code = daemons_apply(&w.cluster, flags, code) ?: checks;
	if (applied && flags & HB_APPLY_LOOK &&
	    holders_are_lost(&w, conn, flags) && flags & HB_APPLY_ASSERT)
		code = code ?: HB_EXIT_FOUND;
	work_free(&w);
	return code;
}

int hb_plan_check_spec(const char *file)
{
	struct work w = { };
	int code = hb_cluster_read(&w.cluster, file) ?:
		   spec_make(&w, NULL, true);

	work_free(&w);
	return code;
}

/* A request would load the module, and a pipe cannot be read again. */
static bool can_rehearse(const char *file)
{
	struct stat st;

	return !access("/sys/module/hb", F_OK) && strcmp(file, "-") != 0 &&
	       !stat(file, &st) && S_ISREG(st.st_mode);
}

void hb_plan_warn_refusals(struct hb_conn *conn, const char *file,
			   const struct hb_symptoms *said)
{
	struct hb_listener silent = { };
	struct work w = { };
	bool differs;

	if (!can_rehearse(file))
		return;
	hb_listen(&silent);
	differs = !hb_cluster_read(&w.cluster, file) &&
		  !spec_make(&w, NULL, true) && w.spec.self &&
		  plan_make(&w, conn, HB_APPLY_DIFF) == HB_EXIT_FOUND;
	hb_unlisten(&silent);
	if (differs)
		refusals_warn(&w, conn, 0, said);
	if (w.plan.spec)
		hb_plan_warn_layouts(&w.plan);
	work_free(&w);
}

void hb_plan_warn_off(const struct hb_groups *running)
{
	struct hb_listener silent = { };
	struct work w = { };
	bool known;

	/* A large file takes long to read. */
	if (!hb_steps_may_keep_off(running))
		return;
	hb_listen(&silent);
	known = !hb_cluster_read(&w.cluster, HB_CLUSTER_FILE) &&
		!spec_make(&w, NULL, false) && w.spec.self;
	hb_unlisten(&silent);
	if (known) {
		hb_accepted_read(&w.accepted, HB_STORE_FOLDER,
				 w.spec.self->name);
		hb_steps_keep_off(&w.accepted, &w.spec, running);
	}
	work_free(&w);
}

int hb_plan_examine(struct hb_conn *conn, const char *file, unsigned int flags,
		    struct hb_examined *result)
{
	bool keys = flags & HB_EXAMINE_KEYS;
	struct rehearsal r = { };
	__u64 begin_ns = hb_clock_ns(CLOCK_REALTIME);
	struct work w = { };
	int code = hb_cluster_read(&w.cluster, file) ?:
		   spec_make(&w, NULL, keys);

	*result = (struct hb_examined){ w.needs };
	if (!code && w.spec.self) {
		code = plan_make(&w, conn, HB_APPLY_STRICT | HB_APPLY_DIFF);
		hb_plan_is_wrong_host(&w.plan, result->wrong_host,
				      sizeof(result->wrong_host));
		hb_steps_find_off(&w.accepted, &w.plan, &result->off);
	}
	/* The kernel may have its groups from a release that stored none. */
	if (keys && !w.accepted.last.exists)
		hb_accepted_write(&w.accepted);
	if (code == HB_EXIT_FOUND && flags & HB_EXAMINE_REHEARSE)
		plan_rehearse(&w, conn, 0, &r);
	memcpy(result->refusal, r.refusal, sizeof(r.refusal));
	hb_symptoms_free(&r.warnings);
	if (!code && keys)
		hb_record_write(conn, &w.cluster, &w.plan, &w.needs, begin_ns);
	work_free(&w);
	return code;
}
