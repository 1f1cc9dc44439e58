// SPDX-License-Identifier: GPL-2.0
/* hb-act takes an action back when its node returns. It never sees that of a
 * node or a service that it no longer watches, so the operator has to.
 */
#include <dirent.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "plan/plan.h"
#include "state/daemons.h"
#include "state/peers.h"

/* The marks of hb-act(8) for a name whose actions are in force */
static const char *const folders[] = { "/run/hb/dead", "/run/hb/out" };

static bool deletes_peer(const struct hb_plan *plan, const char *name)
{
	hb_for_each(change, plan->peers, plan->n_peers)
		if (!change->to &&
		    !strcmp(hb_str(change->from, HB_A_PEER_NAME), name))
			return true;
	return false;
}

static bool has_service(const struct hb_cluster *cluster, const char *node,
			const char *name)
{
	hb_for_each(service, cluster->services, cluster->n_services)
		if (!strcmp(service->name, name))
			return hb_list_names(&service->nodes, node);
	return false;
}

/* @settings has lines of plan/loaded.c, as in "[Node db-1] Action=tcp-abort".
 */
static void actions_tell(const char *settings, const char *kind,
			 const char *section, const char *name)
{
	char *head = hb_printed("[%s%s] Action=", kind, HB_TEXT(section));
	const char *line, *end;
	size_t len = strlen(head);

	for (line = settings; *line; line = end + !!*end) {
		end = strchrnul(line, '\n');
		if (!strncmp(line, head, len))
			hb_warn("the action '%.*s' stays in force for %s, which is no longer watched; undo it yourself if it has left anything behind",
				(int)(end - line - len), line + len,
				HB_TEXT(name));
	}
	free(head);
}

/* The name of a service is NODE:SERVICE. */
static void mark_examine(const struct hb_plan *plan,
			 const struct hb_cluster *cluster, const char *settings,
			 const char *name)
{
	const char *colon = strrchr(name, ':');
	const struct hb_rec *peer = hb_present_peer(plan->now, name);
	char *node;

	if (peer && deletes_peer(plan, name)) {
		if (!hb_peer_is_bfd(peer))
			actions_tell(settings, "Cluster", "", name);
		actions_tell(settings,
			     hb_peer_is_bfd(peer) ? "Router " : "Node ", name,
			     name);
	}
	if (peer || !colon)
		return;
	node = hb_printed("%.*s", (int)(colon - name), name);
	if (deletes_peer(plan, node) || !has_service(cluster, node, colon + 1))
		actions_tell(settings, "Service ", colon + 1, name);
	free(node);
}

void hb_plan_warn_leftovers(const struct hb_plan *plan,
			    const struct hb_cluster *cluster)
{
	char *settings = hb_daemon_settings("hb-act");
	const struct dirent *entry;
	DIR *dir;

	for (size_t i = 0; settings && i < ARRAY_SIZE(folders); i++) {
		dir = opendir(folders[i]);
		while (dir && (entry = readdir(dir)))
			mark_examine(plan, cluster, settings, entry->d_name);
		if (dir)
			closedir(dir);
	}
	free(settings);
}
