// SPDX-License-Identifier: GPL-2.0
/* hbctl ok-to-stop: would all addresses, leases and quorums survive without
 * this node, or without another member? Unlike for the health, a planned
 * absence is no excuse.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/random.h>

#include "../../kmod/rules/drift.h"
#include "base/clock.h"
#include "cli/claim.h"
#include "cli/health/groups.h"
#include "cli/health/patroni.h"
#include "cli/health/show.h"
#include "cli/health/symptom.h"
#include "cli/losses.h"
#include "state/daemons.h"
#include "state/services.h"

#define POLL_MS	200
/* Two nodes that have spoilt each other's claim try again at other times. */
#define BACK_OFF_MS	2000
#define CLAIM_ENDS \
	"A reboot, a reload of the module or 'hbctl node maintenance end' ends it sooner."
#define NO_TAKEOVER \
	"During its ordinary maintenance, this node will not take over a virtual IP."
#define MOVE_FIRST	"first move the application to another node"
#define NOT_COVERED \
	"This answer covers neither the replication of a database nor etcd's own quorum."

/**
 * struct question - what does a group lose without one member?
 * @hb: the lists that @f is made from
 * @f: the group
 * @it: number of that member
 * @losses: takes the answer
 */
struct question {
	const struct hb *hb;
	struct hb_forecast f;
	int it;
	struct hb_symptoms *losses;
};

#define loss_add(q, ...)						\
	hb_symptoms_add((q)->losses, HB_WARNING, HB_PROBLEM_NO_FAILOVER, \
			HB_ATTR((q)->f.group, HB_A_GROUP_NAME), "", __VA_ARGS__)

static const char *subject_of(const struct question *q, char *buf, size_t size)
{
	return q->it == q->f.self ? "this node" :
	       hb_fmt_attr(q->f.v[q->it].rec, HB_A_MEMBER_NAME, buf, size);
}

static const struct hb_rec *peer_of(const struct question *q, int i)
{
	return hb_list_find(&q->hb->peers, HB_A_PEER_NAME,
			    hb_str(q->f.v[i].rec, HB_A_MEMBER_NAME));
}

static bool is_in_maintenance(const struct question *q, int i)
{
	const struct hb_rec *peer = peer_of(q, i);

	if (i == q->f.self)
		return hb_uint(q->hb->node.v[0], HB_A_NODE_MAINTENANCE_US);
	return peer && hb_maintenance_covers(peer);
}

/* A member that is in maintenance, or yields, may stop at any moment. */
static __u64 may_stop(const struct question *q)
{
	__u64 some = 0;

	for (int i = 0; i < q->f.n; i++)
		if (is_in_maintenance(q, i) ||
		    hb_uint(q->f.v[i].rec, HB_A_MEMBER_YIELDS))
			some |= HB_MEMBER(i);
	return some & ~HB_MEMBER(q->it);
}

/* The caller frees the result. */
static char *why_stopping(const struct question *q)
{
	int i = __builtin_ctzll(may_stop(q));

	if (is_in_maintenance(q, i))
		return hb_printed("%s is in maintenance, and may stop",
				  HB_NAME_OF(&q->f, i));
	return hb_printed("%s is about to stop", HB_NAME_OF(&q->f, i));
}

/* In the ballot, a yield hides whether an optional service is up. */
static bool serves(const struct question *q)
{
	const struct hb_forecast_member *it = &q->f.v[q->it];
	const struct hb_rec *service;

	if (it->demotion != HB_DEMOTION_YIELDS)
		return !it->demotion;
	service = hb_service_find(&q->hb->services,
				  hb_str(it->rec, HB_A_MEMBER_NAME),
				  hb_str(q->f.group, HB_A_GROUP_SERVICE));
	return service &&
	       hb_uint(service, HB_A_SERVICE_STATE) == HB_SERVICE_STATE_UP;
}

static void addresses_foresee(const struct question *q)
{
	const struct hb_forecast *f = &q->f;
	__u64 it = HB_MEMBER(q->it);
	int next = hb_forecast_holder(f, it | may_stop(q));
	char *why;

	if (next != HB_NO_MEMBER && f->v[next].demotion &&
	    f->holder == q->it && serves(q))
		loss_add(q, "%s would go to %s, which %s",
			 HB_FMT(hb_addresses_text, f->group),
			 HB_NAME_OF(f, next),
			 HB_CANDIDACY(f->group, f->v[next].rec));
	if (next != HB_NO_MEMBER)
		return;
	if (hb_forecast_holder(f, it) != HB_NO_MEMBER)
		why = why_stopping(q);
	else
		why = hb_forecast_why(f, it, NULL);
	loss_add(q, "%snobody would %s %s, because %s",
		 hb_partner_lives(f) ? "perhaps " : "", hb_hold_verb(f->group),
		 HB_FMT(hb_addresses_text, f->group), why);
	free(why);
}

/* A member that returns is heard at once, but backs nobody for some seconds. A
 * holder that needs it then stays a candidate, so no other one takes over.
 */
static void return_foresee(const struct question *q)
{
	const struct hb_forecast *f = &q->f;

	if (hb_forecast_needs(f, q->it) &&
	    hb_forecast_holder(f, HB_MEMBER(q->it) | may_stop(q)) !=
	    HB_NO_MEMBER)
		loss_add(q,
			 "%s needs the vote of %s to keep %s; if the file is changing, apply it on %s first",
			 HB_NAME_OF(f, f->holder), HB_FMT(subject_of, q),
			 HB_FMT(hb_addresses_text, f->group),
			 HB_NAME_OF(f, f->holder));
}

static void quorum_foresee(const struct question *q)
{
	const struct hb_forecast *f = &q->f;
	__u64 it = HB_MEMBER(q->it);
	char *why;

	if (hb_forecast_votes(f, it | may_stop(q)) >= f->quorum)
		return;
	if (hb_forecast_votes(f, it) >= f->quorum)
		why = why_stopping(q);
	else
		why = hb_forecast_why_no_votes(f, it);
	loss_add(q, "the quorum would end, because %s", why);
	free(why);
}

static bool daemon_runs(const char *name, const char *instance)
{
	struct hb_daemon daemon;

	hb_daemon_read(&daemon, name, instance);
	hb_daemon_free(&daemon);
	return daemon.runs;
}

/* The module tells only who confirms the lease of this node. Does a member
 * confirm that of the @leader too? This node does not for a lease time after
 * it has met the leader, and a member that somebody misses may not either.
 */
static bool surely_confirms(const struct question *q, int i, int leader)
{
	__u64 us = hb_uint(q->f.group, HB_A_GROUP_LEASE_TIME_US);
	const struct hb_rec *peer = peer_of(q, leader);

	if (i != q->f.self)
		return q->f.v[i].votes &&
		       !hb_uint(q->f.v[i].rec, HB_A_MEMBER_VOTES) &&
		       !hb_uint(q->f.v[leader].rec, HB_A_MEMBER_VOTES);
	return peer && q->f.v[leader].votes &&
	       hb_uint(peer, HB_A_PEER_SINCE_NS) > us * HB_QUORUM_DRIFT;
}

static bool lease_survives(const struct question *q, int leader)
{
	unsigned int left = 0;

	for (int i = 0; i < q->f.n; i++)
		left += i != leader && i != q->it &&
			surely_confirms(q, i, leader);
	return left >= q->f.n - q->f.quorum;
}

/* The quorum covers a lease of this node. */
static void third_leases_foresee(const struct question *q)
{
	for (int i = 0; i < q->f.n; i++)
		if (i != q->it && i != q->f.self &&
		    hb_uint(q->f.v[i].rec, HB_A_MEMBER_LEASE) &&
		    !lease_survives(q, i))
			loss_add(q, "the lease of %s could end",
				 HB_NAME_OF(&q->f, i));
}

/* The number of its valid lease, or 0 */
static __u64 lease_of(const struct question *q)
{
	return hb_uint(q->f.v[q->it].rec, HB_A_MEMBER_LEASE);
}

/* Each worker of Kubernetes has a lease, which concerns only its own pods. The
 * daemons of this node do not tell what the lease of another one is for.
 */
static void leases_foresee(const struct question *q)
{
	const struct hb_rec *group = q->f.group;
	__u64 lease = lease_of(q);

	if (lease && (q->it != q->f.self || !daemon_runs("hb-kube", NULL) ||
		      daemon_runs("hb-etcd", hb_str(group, HB_A_GROUP_NAME))))
		loss_add(q, "%s leads, with lease %llu; " MOVE_FIRST,
			 HB_FMT(subject_of, q), lease);
	else if (q->it != q->f.self)
		third_leases_foresee(q);
	else if (!lease && hb_uint(group, HB_A_GROUP_NEEDED))
		loss_add(q, "the lease of another member would end");
}

/* A leader can be without a lease, for example while Patroni is paused. */
static void leader_foresee(const struct question *q)
{
	const struct hb_rec *member = q->f.v[q->it].rec;
	struct hb_etcd_status is;

	hb_etcd_status_read(hb_str(q->f.group, HB_A_GROUP_NAME), &is);
	if (is.runs && !strcmp(is.leader, hb_str(member, HB_A_MEMBER_NAME)) &&
	    !lease_of(q))
		loss_add(q, "%s is the leader in etcd; " MOVE_FIRST,
			 HB_FMT(subject_of, q));
}

static void unknown_leader_foresee(const struct question *q)
{
	const char *name = hb_str(q->f.group, HB_A_GROUP_NAME);

	if (hb_patroni_is_set_up(name) && !daemon_runs("hb-etcd", name) &&
	    !hb_group_has_lease(&q->f))
		loss_add(q,
			 "%s may be the leader in etcd, because hb-etcd does not run to tell; see 'patronictl list'",
			 HB_FMT(subject_of, q));
}

/* A node that has left takes nothing more away. */
static bool has_left(const struct hb *hb)
{
	struct hb_health health = {
		.node = hb->node.n ? hb->node.v[0] : NULL, .peers = &hb->peers,
	};

	return hb_node_is_idle(&health);
}

static void group_foresee(const struct question *q)
{
	leader_foresee(q);
	if (has_left(q->hb))
		return;
	if (hb_group_floats(q->f.group)) {
		addresses_foresee(q);
		return_foresee(q);
	}
	if (hb_group_needs_votes(&q->f))
		quorum_foresee(q);
	/* The lease of a unit moves with the holder. */
	if (!q->f.group->tb[HB_A_GROUP_RUN])
		leases_foresee(q);
	unknown_leader_foresee(q);
}

static bool is_self(const struct hb *hb, const char *node)
{
	return !node || (hb->node.n &&
			 !strcmp(node, hb_str(hb->node.v[0], HB_A_NODE_NAME)));
}

static int other_check(const struct hb *hb, const char *node)
{
	if (!hb_groups_vote_with(&hb->groups, node))
		return hb_fail(HB_EXIT_KERNEL,
			       "ok-to-stop: no group of this node has the member %s; ask on a node that is in a group with it",
			       HB_TEXT(node));
	if (has_left(hb))
		return hb_fail(HB_EXIT_KERNEL,
			       "ok-to-stop: this node has left, so it does not know who needs %s; ask on another member",
			       HB_TEXT(node));
	return 0;
}

/* Only all peers tell that this node has left. */
static int facts_read(struct hb *hb, const char *node)
{
	int code = hb_forecasts_read(hb, "ok-to-stop");

	if (code || !hb->groups.list.n)
		return code;
	if (!hb_peers_show_work(&hb->peers))
		code = hb_read(hb, HB_PEERS, "ok-to-stop", NULL);
	return code ?: hb_read_services_of(hb, "ok-to-stop", node ?: "");
}

/* @node is NULL for this node. */
static int losses_find_for(struct hb *hb, const char *node,
			   struct hb_symptoms *losses)
{
	struct question q = { .hb = hb, .losses = losses };
	int code;

	hb_symptoms_free(losses);
	hb_forget(hb);
	code = facts_read(hb, node);
	if (!code && !is_self(hb, node))
		code = other_check(hb, node);
	if (code)
		return code;
	hb_for_each(group, hb->groups.list.v, hb->groups.list.n) {
		hb_forecast_of(hb, *group, &q.f);
		q.it = node ? hb_forecast_find(&q.f, node) : q.f.self;
		if (q.it != HB_NO_MEMBER)
			group_foresee(&q);
	}
	return 0;
}

static int losses_find(struct hb *hb, struct hb_symptoms *losses)
{
	return losses_find_for(hb, NULL, losses);
}

static void json_print(struct hb_out *out, const struct hb_symptoms *losses,
		       bool claimed)
{
	hb_out_array(out, NULL);
	hb_out_obj(out, NULL);
	hb_json_bool(out, "ok", !losses->n);
	hb_json_bool(out, "claimed", claimed);
	hb_out_array(out, "losses");
	hb_for_each_symptom(loss, losses) {
		hb_out_obj(out, NULL);
		hb_out_str(out, "group", NULL, loss->subject);
		hb_out_str(out, "text", NULL, loss->what);
		hb_out_obj_end(out);
	}
	hb_out_array_end(out);
	hb_out_obj_end(out);
	hb_out_array_end(out);
}

/* A witness has no hb-etcd, so only the fence tells of an application. */
static bool has_fence(const struct hb *hb)
{
	hb_for_each(group, hb->groups.list.v, hb->groups.list.n)
		if (hb_uint(*group, HB_A_GROUP_FENCE) &&
		    !(*group)->tb[HB_A_GROUP_RUN])
			return true;
	return false;
}

/* The operator may have begun a maintenance before the claim. */
static bool is_in_ordinary_maintenance(const struct hb *hb)
{
	const char *self = hb_str(hb->node.v[0], HB_A_NODE_NAME);

	hb_for_each(member, hb->groups.members.v, hb->groups.members.n)
		if (!strcmp(hb_str(*member, HB_A_MEMBER_NAME), self) &&
		    hb_uint(*member, HB_A_MEMBER_CANDIDACY) ==
		    HB_CANDIDACY_MAINTENANCE)
			return true;
	return false;
}

static void claim_print(const struct hb *hb)
{
	printf("The claim is a maintenance, which lasts for %s. %s\n",
	       HB_ATTR(hb->node.v[0], HB_A_NODE_MAINTENANCE_US), CLAIM_ENDS);
	puts("A crash meanwhile counts as planned, and raises no alarm.");
	if (is_in_ordinary_maintenance(hb))
		puts(NO_TAKEOVER);
}

/* Unlike the move of an address, that of a unit is a restart. */
static void units_print(const struct hb *hb, const char *node)
{
	struct hb_forecast f;

	hb_for_each(group, hb->groups.list.v, hb->groups.list.n) {
		hb_forecast_of(hb, *group, &f);
		if ((*group)->tb[HB_A_GROUP_RUN] && f.holder != HB_NO_MEMBER &&
		    f.holder == (node ? hb_forecast_find(&f, node) : f.self))
			printf("%s will stop on %s, and start elsewhere.\n",
			       HB_ATTR(*group, HB_A_GROUP_RUN),
			       HB_NAME_OF(&f, f.holder));
	}
}

static void text_print(const struct hb *hb, const char *node,
		       const struct hb_symptoms *losses, bool claimed)
{
	printf(losses->n ? "not ok to stop %s:\n" : "ok to stop %s\n",
	       node ? HB_TEXT(node) : "this node");
	hb_for_each_symptom(loss, losses)
		printf("  group %s: %s\n", loss->subject, loss->what);
	if (!losses->n)
		units_print(hb, node);
	if (claimed)
		claim_print(hb);
	if (has_fence(hb))
		puts(NOT_COVERED);
}

/* A node without groups, or one that has left, needs no claim. */
static bool needs_claim(const struct hb *hb)
{
	return hb->opts.given & HB_OPT_CLAIM && hb->groups.list.n &&
	       !has_left(hb);
}

/* @pause_ms: how long to wait before the next try */
static int answer_find(struct hb *hb, const char *node,
		       struct hb_symptoms *losses, int *pause_ms)
{
	int code = losses_find_for(hb, node, losses);
	unsigned int dice = 0;

	*pause_ms = POLL_MS;
	if (code || losses->n || !needs_claim(hb))
		return code;
	if (getrandom(&dice, sizeof(dice), 0) > 0)
		*pause_ms += (int)(dice % BACK_OFF_MS);
	return hb_claim(hb, losses_find, losses);
}

static bool prevents_start(const struct hb_symptom *symptom)
{
	return symptom->problem == HB_PROBLEM_NEXT_KERNEL ||
	       symptom->problem == HB_PROBLEM_FILE_REFUSED ||
	       symptom->problem == HB_PROBLEM_FILE_MISSING ||
	       symptom->problem == HB_PROBLEM_NOT_ENABLED;
}

/* The others survive the reboot, so the answer stays. */
static void start_warn(struct hb *hb)
{
	struct hb_listener silent = { };
	struct hb_health health = { };

	hb_forget(hb);
	hb_listen(&silent);
	if (!hb_read(hb, HB_PEERS, "ok-to-stop", NULL))
		hb_health_read(hb, "ok-to-stop",
			       HB_HEALTH_REBOOT | HB_HEALTH_QUICK, 0, &health);
	hb_unlisten(&silent);
	hb_for_each_symptom(symptom, &health.found)
		if (prevents_start(symptom))
			hb_warn("%s%s %s", symptom->what,
				hb_full_stop(symptom->what), symptom->how);
	hb_health_free(&health);
}

int hb_ok_to_stop(struct hb *hb, int argc, char **argv)
{
	bool claimed, waits = hb->opts.given & HB_OPT_TIMEOUT;
	__u64 deadline = hb_deadline(hb->opts.duration_ns);
	struct hb_symptoms losses = { };
	const char *node = argc ? argv[0] : NULL;
	int code, pause_ms;

	if (node && hb->opts.given & HB_OPT_CLAIM)
		return hb_fail(HB_EXIT_USAGE,
			       "ok-to-stop: a node can claim only for itself, so --claim takes no NODE");
	while (!(code = answer_find(hb, node, &losses, &pause_ms)) &&
	       losses.n && waits && hb_time_left(deadline)) {
		pause_ms = MIN(hb_time_left(deadline), pause_ms);
		if (!hb_claim_pause(pause_ms * NS_PER_MS)) {
			code = hb_fail(HB_EXIT_KERNEL,
				       "ok-to-stop was interrupted");
			break;
		}
	}
	claimed = !losses.n && needs_claim(hb);
	if (!code && hb->out.json)
		json_print(&hb->out, &losses, claimed);
	else if (!code)
		text_print(hb, node, &losses, claimed);
	if (!code && is_self(hb, node))
		start_warn(hb);
	if (!code && losses.n)
		code = waits ? HB_EXIT_TIMEOUT : HB_EXIT_FOUND;
	hb_symptoms_free(&losses);
	return code;
}
