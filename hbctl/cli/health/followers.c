// SPDX-License-Identifier: GPL-2.0
/* Do the units run that follow the targets of hb-act? systemd keeps a target
 * active although a unit that it wants has failed.
 */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/systemctl.h"
#include "cli/health/symptom.h"
#include "state/daemons.h"

/* The instance of "hb-down@db-1.target" is "db-1". Needs free(). */
static char *instance_of(const char *target)
{
	const char *at = strchr(target, '@') + 1;

	return hb_printed("%.*s", (int)(strrchr(at, '.') - at), at);
}

/* A link in the folder of a template counts for all its instances. */
static bool follows(const struct hb_follower *link, const char *target)
{
	size_t kind = strcspn(link->target, "@") + 1;

	return !strcmp(link->target, target) ||
	       (!strcmp(link->target + kind, ".target") &&
		!strncmp(link->target, target, kind));
}

/* A template gets @instance. Needs free(). */
static char *unit_of(const struct hb_follower *link, const char *instance)
{
	const char *at = strstr(link->unit, "@.");

	if (!at)
		return hb_printed("%s", link->unit);
	return hb_printed("%.*s@%s%s", (int)(at - link->unit), link->unit,
			  instance, at + 1);
}

static void unit_examine(struct hb_health *health,
			 const struct hb_follower *link, const char *target,
			 const struct hb_unit_states *states)
{
	char *instance = instance_of(target), *name = unit_of(link, instance);
	char how[2 * HB_FMT_SIZE];

	hb_for_each(unit, states->v, states->n) {
		if (!unit->failed || strcmp(unit->name, name) != 0)
			continue;
		hb_fmt_printf(how, sizeof(how),
			      "See 'systemctl status %s', and start it again.",
			      HB_TEXT(name));
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_ACTION,
			       HB_TEXT(name), how,
			       "%s has failed, although %s wants it",
			       HB_TEXT(name), HB_TEXT(target));
	}
	free(name);
	free(instance);
}

/* The mark of hb-act(8) decides which of the two targets can be active. */
static void hold_examine(struct hb_health *health,
			 const struct hb_follower *link)
{
	bool up = !strncmp(link->target, "hb-up@", 6);
	char *node = instance_of(link->target);
	char *mark = hb_printed("/run/hb/dead/%s", node);

	if ((up || !strncmp(link->target, "hb-down@", 8)) && *node &&
	    !strchr(node, ':') && !access(mark, F_OK))
		hb_symptom_add(health, HB_NOTE, HB_PROBLEM_KEPT_OUT,
			       HB_TEXT(node), HB_KEPT_OUT_HOW,
			       "%s follows %s, which stays %s until hb hears that node (if it runs without hb, take the target out of the unit, and %s the unit)",
			       HB_TEXT(link->unit), HB_TEXT(link->target),
			       up ? "inactive" : "active",
			       up ? "start" : "stop");
	free(mark);
	free(node);
}

/* A unit may well fail when it stops with its target, so only the followers of
 * active targets count.
 */
void hb_followers_examine(struct hb_health *health,
			  const struct hb_followers *all)
{
	struct hb_unit_states states;
	char **patterns = NULL;
	size_t n = 0;

	if (!all->n)
		return;
	*hb_append(patterns, n) = hb_printed("hb-*@*.target");
	hb_for_each(link, all->v, all->n) {
		char **pattern = hb_append(patterns, n);

		*pattern = unit_of(link, "*");
		hold_examine(health, link);
	}
	states = hb_unit_states_read(patterns, n);
	hb_for_each(target, states.v, states.n)
		hb_for_each(link, all->v, all->n)
			if (target->active && follows(link, target->name))
				unit_examine(health, link, target->name,
					     &states);
	hb_unit_states_free(&states);
	while (n)
		free(patterns[--n]);
	free(patterns);
}

static bool kernel_knows(const struct hb_health *health, bool holder,
			 const char *name)
{
	const struct hb_rec *group = hb_group_find(health->groups, name);

	if (holder)
		return group && hb_group_elects(group);
	return hb_list_find(health->peers, HB_A_PEER_NAME, name);
}

/* The name of a service is NODE:SERVICE. A ring gets nodes at any time. */
static bool file_knows(const struct hb_cluster *cluster, bool holder,
		       char *name)
{
	char *colon = strrchr(name, ':');

	hb_for_each(group, cluster->groups, cluster->n_groups)
		if (holder && !strcmp(group->name, name))
			return hb_section_elects(group);
	if (holder)
		return false;
	hb_for_each_router(router, cluster)
		if (!strcmp(router->node.name, name))
			return true;
	hb_for_each(service, cluster->services, cluster->n_services) {
		if (colon && !strcmp(service->name, colon + 1)) {
			*colon = 0;
			break;
		}
	}
	return cluster->members.engine || hb_cluster_find(cluster, name);
}

static bool file_read(struct hb_cluster *cluster)
{
	struct hb_listener silent = { };
	int code;

	hb_listen(&silent);
	code = hb_cluster_read(cluster, HB_CLUSTER_FILE);
	hb_unlisten(&silent);
	return !code;
}

/* All nodes may have the same links, so a name of the file is right too. */
void hb_instances_examine(struct hb_health *health,
			  const struct hb_followers *all)
{
	bool holder, tried = false, readable = false;
	struct hb_cluster cluster = { };
	char *name;

	hb_for_each(link, all->v, all->n) {
		holder = !strncmp(link->target, "hb-holder@", 10);
		name = instance_of(link->target);
		if (*name && !kernel_knows(health, holder, name)) {
			readable = tried ? readable : file_read(&cluster);
			tried = true;
			if (readable && !file_knows(&cluster, holder, name))
				hb_symptom_add(health, HB_WARNING,
					       HB_PROBLEM_ACTION,
					       HB_TEXT(link->unit),
					       "Correct the name in the unit, and run 'systemctl reenable' for it.",
					       "%s waits for %s, but the cluster file has no such %s",
					       HB_TEXT(link->unit),
					       HB_TEXT(link->target), holder ?
					       "group with an Address" :
					       "node or service");
		}
		free(name);
	}
	hb_cluster_free(&cluster);
}
