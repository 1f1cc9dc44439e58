// SPDX-License-Identifier: GPL-2.0
/* Take the steps of "hbctl apply" that need no kernel, and collect what they
 * say.
 */
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "plan/checks.h"
#include "plan/reviewer.h"
#include "state/services.h"

/* One mistake can concern every node. */
#define TOPIC_MAX	8

static void take(void *arg, int code, const struct hb_place *at,
		 const char *text)
{
	struct hb_review *r = arg;
	bool is_sandbox = r->topic == HB_CAUSE_SANDBOX;
	enum hb_level level = r->level;
	struct hb_symptom *finding;
	unsigned int alike = 0;

	/* Without hb.service, its sandbox does no harm. */
	if (code && is_sandbox && level == HB_WARNING)
		level = HB_CRITICAL;
	hb_for_each_symptom(other, r->found)
		alike += other->level == level && other->cause == r->topic;
	if (alike >= TOPIC_MAX)
		return;
	finding = hb_symptoms_add(r->found, level, level == HB_CRITICAL ?
				  HB_PROBLEM_FILE_REFUSED :
				  HB_PROBLEM_FILE_UNFIT, "", "", "%s%s",
				  HB_FMT(hb_place_text, at), text);
	finding->cause = r->topic;
	finding->code = level == HB_CRITICAL || is_sandbox ? code : 0;
}

static void addresses_review(const struct hb_node_section *self)
{
	unsigned int lacks = hb_machine_lacks(&self->addresses);

	hb_for_each(addr, self->addresses.v, self->addresses.n)
		if (lacks & 1U << (addr - self->addresses.v))
			hb_warn_at(&addr->at,
				   "node %s has the address %s, but this machine does not; correct the Address, unless NAT translates it or it comes later",
				   self->name, HB_ADDR(addr));
}

static void router_review(const struct hb_router_section *router,
			  const struct hb_node_section *self)
{
	unsigned int lacks = router->local.n ?
			     hb_machine_lacks(&router->local) : 0;
	const struct hb_addrs *far = &router->node.addresses;

	/* A link-local address can be the router's on another link. */
	hb_for_each(addr, far->v, far->n)
		if (!hb_addr_is_link_local(addr) &&
		    hb_addrs_have(&self->addresses, addr))
			hb_warn_at(&addr->at,
				   "router %s has the address of node %s itself, so the session cannot come up; write the router's address, or name the other nodes in Nodes",
				   router->node.name, self->name);
	hb_for_each(addr, router->local.v, router->local.n)
		if (lacks & 1U << (addr - router->local.v))
			hb_warn_at(&addr->at,
				   "router %s has the LocalAddress %s, but this machine does not, so routing chooses the source; correct it, unless it comes later",
				   router->node.name, HB_ADDR(addr));
}

static void user_review(const struct hb_service_section *service)
{
	struct hb_listener silent = { };
	bool is_missing;
	__u64 user;

	hb_listen(&silent);
	is_missing = service->user &&
		     hb_service_user(NULL, service->user, &user);
	hb_unlisten(&silent);
	if (is_missing)
		hb_warn_at(&service->at,
			   "user '%s' is not a user of this machine; create it, or name the nodes of service %s in Nodes",
			   HB_TEXT(service->user), service->name);
}

static void self_review(struct hb_review *r)
{
	const struct hb_node_spec *spec = r->spec;
	const struct hb_present nothing = { };

	hb_review_topic(r, HB_CAUSE_SELF, HB_CRITICAL);
	hb_spec_check_machine(spec->self);
	hb_sessions_check(r->cluster, spec->self);
	hb_review_topic(r, HB_CAUSE_SELF, HB_WARNING);
	hb_self_doubt(r->cluster, spec->self);
	hb_review_topic(r, HB_CAUSE_DOUBT, HB_WARNING);
	hb_strict_doubt(r->cluster, spec->self);
	hb_review_topic(r, HB_CAUSE_ADDRESS, HB_WARNING);
	if (spec->n_peers > spec->n_routers)
		addresses_review(spec->self);
	hb_for_each(peer, spec->peers, spec->n_peers)
		if (peer->router)
			router_review(peer->router, spec->self);
	hb_review_topic(r, HB_CAUSE_DEVICE, HB_WARNING);
	hb_plan_warn_devices(&(struct hb_plan){ spec, &nothing }, r->cluster);
	hb_plan_check_floating(&(struct hb_plan){ spec, &nothing }, 0);
	hb_review_topic(r, HB_CAUSE_USER, HB_WARNING);
	hb_for_each(service, spec->services, spec->n_services)
		user_review(service->section);
	hb_review_topic(r, HB_CAUSE_CHECK, HB_WARNING);
	hb_checks_review(spec);
	hb_review_programs(r);
	hb_review_neighbours(r);
}

static void machine_review(struct hb_review *r, struct hb_cluster *cluster,
			   struct hb_node_spec *spec, bool keys)
{
	hb_spec_locate_keys(spec, cluster);
	hb_review_sandbox(r);
	hb_review_kubeconfig(r);
	hb_review_topic(r, HB_CAUSE_KEY, HB_CRITICAL);
	if (keys)
		hb_spec_read_keys(spec, cluster);
	else
		hb_spec_check_keys(spec, cluster);
	if (spec->self)
		self_review(r);
}

static void cluster_review(struct hb_review *r, struct hb_cluster *cluster,
			   struct hb_node_spec *spec,
			   enum hb_review_depth depth)
{
	const struct hb_node_section *self = NULL;
	bool here = depth != HB_REVIEW_SYNTAX;
	struct hb_roster roster = { };

	if (here && cluster->members.engine)
		hb_roster_recall(&roster, cluster);
	hb_ring_make(cluster, &roster);
	if (!hb_peers_check(cluster, NULL)) {
		/* The file can be meant for other machines. */
		hb_review_topic(r, HB_CAUSE_SELF, HB_WARNING);
		if (here && (!cluster->members.engine || *roster.self))
			self = hb_cluster_find(cluster, roster.self) ?:
			       hb_cluster_self(cluster);
		if (self)
			hb_spec_make(spec, cluster, self);
		if (here)
			machine_review(r, cluster, spec,
				       depth == HB_REVIEW_KEYS);
		hb_review_actions(r, here);
		hb_review_topic(r, HB_CAUSE_DOUBT, HB_WARNING);
		hb_cluster_doubt(cluster);
	}
	free(roster.v);
}

int hb_plan_review(const char *file, enum hb_review_depth depth,
		   struct hb_symptoms *found)
{
	struct hb_node_spec spec = { };
	struct hb_cluster cluster;
	struct hb_review r = {
		found, &cluster, &spec, HB_CAUSE_FILE, HB_CRITICAL,
	};
	struct hb_listener listener = { take, &r };

	*found = (struct hb_symptoms){ };
	hb_listen(&listener);
	if (!hb_cluster_read(&cluster, file) &&
	    !hb_cluster_check_unlisted(&cluster))
		cluster_review(&r, &cluster, &spec, depth);
	hb_unlisten(&listener);
	hb_spec_free(&spec);
	hb_cluster_free(&cluster);
	hb_for_each_symptom(finding, found)
		if (finding->level == HB_CRITICAL)
			return finding->code;
	return 0;
}

int hb_plan_check(const char *file, enum hb_review_depth depth,
		  struct hb_symptoms *found)
{
	int code = 0;

	hb_plan_review(file, depth, found);
	hb_for_each_symptom(finding, found)
		code = code ?: finding->code;
	/* Warnings would hide an error. */
	hb_for_each_symptom(finding, found)
		if (finding->code || !code)
			hb_warn("%s", finding->what);
	return code;
}

void hb_plan_foresee(const struct hb_cluster *cluster,
		     const struct hb_node_spec *spec)
{
	struct hb_symptoms found = { };
	struct hb_review r = { &found, cluster, spec };
	struct hb_listener listener = { take, &r };

	hb_listen(&listener);
	hb_review_sandbox(&r);
	hb_review_kubeconfig(&r);
	hb_review_actions(&r, false);
	hb_review_neighbours(&r);
	hb_unlisten(&listener);
	hb_for_each_symptom(finding, &found)
		if (finding->level != HB_REMARK)
			hb_warn("%s", finding->what);
	hb_symptoms_free(&found);
}
