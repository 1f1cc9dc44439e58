// SPDX-License-Identifier: GPL-2.0
/* hbctl with real files, for files.py and tests/stored. "reader meaning FILE"
 * prints all that a cluster file says, in one spelling. "reader meanings FILE..."
 * does so also for files with a mistake, and "reader settings" prints the table
 * of settings. "reader meaning-at-boot FILE" may skip the drop-ins, as a start
 * of hb does.
 */
#include <string.h>

#include "base/text.h"
#include "cluster/key.h"
#include "../../lib/setting_words.h"

int hbctl_main(int argc, char **argv);

static void number(const char *key, struct hb_value value)
{
	if (value.set)
		printf("%s %llu\n", key, value.val);
}

static void text(const char *key, const char *value)
{
	if (value)
		printf("%s <%s>\n", key, value);
}

static void list(const char *key, const struct hb_node_list *names)
{
	for (size_t i = 0; i < names->n; i++)
		text(key, names->v[i]);
}

static void addresses(const char *key, const struct hb_addrs *addrs)
{
	for (unsigned int i = 0; i < addrs->n; i++)
		text(key, HB_ADDR(&addrs->v[i]));
}

static void actions(const struct hb_actions *all)
{
	for (unsigned int i = 0; i < all->n; i++) {
		text("Action", hb_action_kinds[all->v[i].kind].name);
		for (unsigned int j = 0; j < HB_ACTION_ARGS; j++)
			text("word", all->v[i].arg[j]);
	}
}

static void keys(struct hb_cluster *cluster, struct hb_key_files *files)
{
	hb_keys_locate(cluster, files);
	for (unsigned int i = 0; i < files->n; i++)
		text("Key", files->path[i]);
}

static void options(const struct hb_node_options *own)
{
	printf("Port %llu\n", own->port.val);
	number("Profile", own->profile);
	number("ActOnLeave", own->act_on_leave);
	number("Source", own->source_by_routing);
	number("ReportAbsent", own->report_absent);
	number("Strict", own->strict);
	hb_for_each_tunable(t)
		if (t->key)
			number(t->key, *hb_tuned(&own->tuning, t));
}

static void node_print(const struct hb_node_section *node)
{
	text("node", node->name);
	options(&node->own);
	addresses("Address", &node->addresses);
	addresses("ExternalAddress", &node->external);
	number("ExternalPort", node->external_port);
	text("Site", node->site);
	text("Machine", node->machine);
	list("Watch", &node->watch);
	actions(&node->actions);
}

static void service_print(const struct hb_service_section *service)
{
	text("service", service->name);
	list("Nodes", &service->nodes);
	text("Unit", service->unit);
	text("User", service->user);
	text("Check", service->check);
	text("judges", service->run);
	number("CheckInterval", service->check_interval);
	number("CheckTimeout", service->check_timeout);
	number("CheckFailures", service->check_failures);
	number("Detect", service->detect);
	number("Port", service->port);
	number("ActOnLeave", service->act_on_leave);
	actions(&service->actions);
}

static void group_print(const struct hb_group_section *group)
{
	text("group", group->name);
	list("Nodes", &group->nodes);
	number("Quorum", group->quorum);
	number("LeaseTime", group->lease_time);
	printf("Fence %u <%s>\n", group->fence.method,
	       group->fence.target ?: "");
	number("FenceTime", group->fence_time);
	number("Overrun", group->overrun);
	number("DryRun", group->dry_run);
	text("Patroni", group->patroni);
	text("LeaderKey", group->leader_key);
	text("Etcd", group->etcd);
	text("MovePods", group->move_pods);
	hb_for_each(addr, group->addresses.v, group->addresses.n)
		printf("Address <%s> /%u\n", HB_ADDR(addr), addr->prefix);
	list("Holders", &group->holders);
	text("Service", group->service);
	number("Preempt", group->preempt);
	number("AddressDryRun", group->address_dry_run);
	number("AllowSplitBrain", group->allow_split_brain);
	number("ServiceOptional", group->service_optional);
	text("Run", group->run);
}

static void router_print(const struct hb_router_section *router)
{
	struct hb_listener silent = { };
	struct hb_bfd_key key;

	text("router", router->node.name);
	options(&router->node.own);
	addresses("Address", &router->node.addresses);
	addresses("LocalAddress", &router->local);
	list("Nodes", &router->nodes);
	text("Service", router->service);
	actions(&router->node.actions);
	hb_listen(&silent);
	hb_for_each(file, router->keys.v, router->keys.n) {
		printf("Key %u <%s>\n", file->id, file->path);
		if (!hb_bfd_key_read(NULL, file->path, &key))
			printf("secret <%.*s>\n", key.len, key.secret);
	}
	hb_unlisten(&silent);
}

static void cluster_print(struct hb_cluster *cluster)
{
	size_t i;

	keys(cluster, &cluster->keys);
	options(&cluster->defaults);
	number("Watch", cluster->ring);
	printf("engine %u\n", cluster->members.engine);
	text("Members", cluster->members.place);
	list("Monitors", &cluster->monitors);
	number("WorkerAddress", cluster->workers_roam);
	number("EndpointSlices", cluster->endpoint_slices);
	text("IgnorePods", cluster->ignore_pods);
	number("DryRun", cluster->dry_run);
	printf("ActionLimit %llu\n", cluster->action_limit.val);
	actions(&cluster->actions);
	for (i = 0; i < cluster->n_nodes; i++)
		node_print(&cluster->nodes[i]);
	for (i = 0; i < cluster->n_services; i++)
		service_print(&cluster->services[i]);
	for (i = 0; i < cluster->n_groups; i++)
		group_print(&cluster->groups[i]);
	for (i = 0; i < cluster->n_routers; i++)
		router_print(&cluster->routers[i]);
	for (i = 0; i < cluster->n_pairs; i++) {
		text("pair", cluster->pairs[i].name);
		keys(cluster, &cluster->pairs[i].keys);
	}
}

/* Each line has the section, the key, "list" or "one", and valid values. */
static int settings_print(void)
{
	struct setting_words words;

	for (size_t i = 0; setting_words(i, &words); i++) {
		printf("%s\t%s\t%s", words.section, words.key,
		       words.is_list ? "list" : "one");
		for (unsigned int j = 0; j < words.n_values; j++)
			printf("\t%s", words.values[j]);
		putchar('\n');
	}
	return 0;
}

/* A form feed ends each meaning. */
static int meanings_print(char **files)
{
	struct hb_listener silent = { };
	struct hb_cluster cluster;

	hb_listen(&silent);
	for (; *files; files++) {
		printf("code %d\n", hb_cluster_read(&cluster, *files));
		cluster_print(&cluster);
		hb_cluster_free(&cluster);
		putchar('\f');
	}
	hb_unlisten(&silent);
	return 0;
}

int main(int argc, char **argv)
{
	struct hb_cluster cluster;
	int code;

	if (argc == 2 && !strcmp(argv[1], "settings"))
		return settings_print();
	if (argc > 2 && !strcmp(argv[1], "meanings"))
		return meanings_print(argv + 2);
	if (argc == 3 && !strcmp(argv[1], "meaning"))
		code = hb_cluster_read(&cluster, argv[2]);
	else if (argc == 3 && !strcmp(argv[1], "meaning-at-boot"))
		code = hb_cluster_start(&cluster, argv[2]);
	else
		return hbctl_main(argc, argv);
	if (!code)
		cluster_print(&cluster);
	hb_cluster_free(&cluster);
	return code;
}
