// SPDX-License-Identifier: GPL-2.0
/* The roster of hb-ring, and the nodes that only the roster knows. A ring can
 * be huge, so such a member enters the table only when it is needed.
 */
#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "integrations/act/act.h"

const struct hb_roster *members_roster(struct act *act)
{
	static struct stat last;
	struct stat st = { };

	if (act->roster_round == act->round + 1)
		return &act->roster;
	act->roster_round = act->round + 1;
	stat(hb_roster_path(), &st);
	if (st.st_ino == last.st_ino && st.st_size == last.st_size &&
	    st.st_mtim.tv_sec == last.st_mtim.tv_sec &&
	    st.st_mtim.tv_nsec == last.st_mtim.tv_nsec)
		return &act->roster;
	last = st;
	free(act->roster.v);
	hb_roster_read(&act->roster);
	act->roster_is_new = true;
	return &act->roster;
}

struct node *members_need(struct act *act, const char *name)
{
	struct node *node = table_find(act, name);
	const struct hb_router_section *router;
	const struct hb_listed *listed;
	struct hb_node_section *section;

	/* The routers of other nodes stay out, because they can have the same
	 * addresses as the routers here.
	 */
	router = node ? NULL : hb_router_find(&act->cluster, name);
	if (router)
		return table_add(act, &router->node);
	if (node || !act->cluster.members.engine)
		return node;
	listed = hb_roster_find(members_roster(act), name);
	if (!listed)
		return NULL;
	section = hb_need(calloc(1, sizeof(*section)));
	section->name = hb_need(strdup(name));
	hb_member_address(&act->cluster, listed, &section->addresses);
	hb_node_inherit(&act->cluster, section);
	node = table_add(act, section);
	node->member = section;
	return node;
}

static int on_change(sd_event_source *, const struct inotify_event *event,
		     void *data)
{
	const char *path = hb_roster_path(), *slash = strrchr(path, '/');

	if (!event->len || !strcmp(event->name, slash ? slash + 1 : path))
		daemon_wake(data);
	return 0;
}

void members_watch(struct act *act)
{
	char path[PATH_MAX];

	if (!act->cluster.members.engine)
		return;
	snprintf(path, sizeof(path), "%s", hb_roster_path());
	act->roster_is_watched =
		sd_event_add_inotify(act->daemon->loop, NULL, dirname(path),
				     IN_MOVED_TO | IN_CLOSE_WRITE, on_change,
				     act->daemon) >= 0;
}
