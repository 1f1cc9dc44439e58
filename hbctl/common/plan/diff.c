// SPDX-License-Identifier: GPL-2.0
/* Print the changes of a plan, one line each. */
#include "plan/plan.h"
#include "print/fmt.h"

static void print_tunable(const struct hb_peer_change *change,
			  const struct hb_tunable *t)
{
	const struct hb_attr *attr = hb_tunable_attr(t);

	printf(" %s %s -> %s", HB_FMT(hb_fmt_label, attr),
	       HB_FMT(hb_fmt_uint, attr, hb_uint(change->from, t->attr)),
	       HB_FMT(hb_fmt_uint, attr,
		      hb_tuned(&change->to->tuning, t)->val));
}

/* The own address shows only in a change, where it can be the whole difference.
 */
static void print_paths(const struct hb_peer_spec *spec, bool with_local)
{
	unsigned int i;

	for (i = 0; i < spec->paths.n; i++) {
		printf(" addr %s", HB_ADDR(&spec->paths.v[i]));
		if (with_local && spec->local[i].len)
			printf(" local %s", HB_ADDR(&spec->local[i]));
	}
}

static void print_peer(const struct hb_peer_change *change)
{
	printf("%c peer %s", change->from ? '~' : '+', change->to->node->name);
	hb_for_each_tunable(t)
		if (change->from && hb_tunable_differs(change, t))
			print_tunable(change, t);
	if (change->from && hb_service_differs(change))
		printf(" service %s", change->to->router->service ?: "''");
	if (!change->from && change->to->router)
		fputs(" protocol bfd", stdout);
	if (change->keys)
		fputs(" keys", stdout);
	if (change->paths)
		print_paths(change->to, change->from);
	putchar('\n');
}

static bool wants_service(const struct hb_node_spec *spec, const char *name)
{
	size_t i;

	for (i = 0; i < spec->n_services; i++)
		if (!strcmp(spec->services[i].section->name, name))
			return true;
	return false;
}

static void print_service_change(const struct hb_rec *from,
				 const struct hb_service_spec *spec)
{
	const struct hb_attr *attrs = from->set->attrs;

	hb_diff_text("unit", hb_str(from, HB_A_SERVICE_UNIT), spec->unit ?: "");
	hb_diff_uint(&attrs[HB_A_SERVICE_USER],
		     hb_uint(from, HB_A_SERVICE_USER), spec->user);
	hb_diff_uint(&attrs[HB_A_SERVICE_DETECT_US],
		     hb_uint(from, HB_A_SERVICE_DETECT_US), spec->detect_us);
	hb_diff_uint(&attrs[HB_A_SERVICE_DEADLINE_US],
		     hb_uint(from, HB_A_SERVICE_DEADLINE_US),
		     spec->deadline_us);
	/* The command may contain a password. */
	if (hb_check_differs(spec))
		fputs(" check", stdout);
}

static void print_services(const struct hb_node_spec *spec,
			   const struct hb_present *now)
{
	const struct hb_rec *from;

	hb_for_each(service, spec->services, spec->n_services) {
		if (!hb_service_sign(now, service))
			continue;
		printf("%c service %s", hb_service_sign(now, service),
		       service->section->name);
		from = hb_list_find(&now->services, HB_A_SERVICE_NAME,
				    service->section->name);
		if (from)
			print_service_change(from, service);
		putchar('\n');
	}
	hb_for_each(old, now->services.v, now->services.n)
		if (!wants_service(spec, hb_str(*old, HB_A_SERVICE_NAME)))
			printf("- service %s\n",
			       HB_ATTR(*old, HB_A_SERVICE_NAME));
}

/* One line stands for all groups of a ring. */
static void print_groups(const struct hb_node_spec *spec,
			 const struct hb_present *now)
{
	bool ring = false;
	char sign;

	hb_for_each(group, spec->groups, spec->n_groups) {
		sign = hb_group_sign(now, group);
		if (sign && group->subject)
			ring = true;
		else if (sign == '+')
			printf("+ group %s\n", group->name);
		else if (sign)
			hb_diff_group(&now->groups, group);
	}
	hb_for_each(old, now->groups.list.v, now->groups.list.n) {
		if (hb_spec_group(spec, hb_str(*old, HB_A_GROUP_NAME)))
			continue;
		if (*hb_str(*old, HB_A_GROUP_NAME) == '@')
			ring = true;
		else
			printf("- group %s\n",
			       HB_ATTR(*old, HB_A_GROUP_NAME));
	}
	if (ring)
		puts("~ ring");
}

/* A node that has no name yet gets everything. */
static void print_node(const struct hb_plan *plan)
{
	const struct hb_node_spec *spec = plan->spec;
	const struct hb_rec *from = plan->now->node.v[0];
	unsigned int keys = __builtin_popcountll(hb_uint(from,
							 HB_A_NODE_KEYS_SET));

	printf("~ node %s", spec->self->name);
	if (from->tb[HB_A_NODE_NAME]) {
		hb_diff_text("name", hb_str(from, HB_A_NODE_NAME),
			     spec->self->name);
		hb_diff_uint(&from->set->attrs[HB_A_NODE_PORT],
			     hb_uint(from, HB_A_NODE_PORT),
			     spec->self->own.port.val);
		hb_diff_uint(&from->set->attrs[HB_A_NODE_REPORT_ABSENT],
			     hb_uint(from, HB_A_NODE_REPORT_ABSENT),
			     spec->self->own.report_absent.val);
		hb_diff_uint(&from->set->attrs[HB_A_NODE_STRICT],
			     hb_uint(from, HB_A_NODE_STRICT),
			     spec->self->own.strict.val);
		if (!plan->now->same_keys && keys != spec->n_keys)
			printf(" keys %u -> %u", keys, spec->n_keys);
		else if (!plan->now->same_keys)
			fputs(" other keys, or another one signs", stdout);
	}
	putchar('\n');
}

void hb_plan_print(const struct hb_plan *plan)
{
	if (plan->node)
		print_node(plan);
	hb_for_each(change, plan->peers, plan->n_peers)
		if (change->to)
			print_peer(change);
		else
			printf("- peer %s\n",
			       HB_ATTR(change->from, HB_A_PEER_NAME));
	print_services(plan->spec, plan->now);
	if (plan->groups)
		print_groups(plan->spec, plan->now);
}
