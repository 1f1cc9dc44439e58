// SPDX-License-Identifier: GPL-2.0
/* Actions that can never work, and what the file expects of other programs on
 * this machine. None of this keeps hb from starting.
 */
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/socket.h"
#include "base/text.h"
#include "plan/reviewer.h"
#include "state/groups.h"
#include "state/unit.h"

#define UNIT		"hb-act.service"

/* @writes, @homes: a drop-in has opened the sandbox of hb-act. */
struct probe {
	struct hb_review *r;
	bool here, writes, homes;
};

static void action_warn(const struct hb_action *action, const char *verdict,
			const char *why)
{
	char text[HB_FMT_SIZE];

	hb_action_text(action, text, sizeof(text));
	hb_warn_at(&action->at, "'%s' %s %s", HB_TEXT(text), verdict, why);
}

static void never(const struct probe *p, const struct hb_action *action,
		  const char *why)
{
	hb_review_topic(p->r, HB_CAUSE_ACTION, HB_WARNING);
	action_warn(action, "can never work, because", why);
}

/* All nodes have the same file, but not the same programs. */
static void not_here(const struct probe *p, const struct hb_action *action,
		     bool is_expected, const char *why)
{
	hb_review_topic(p->r, HB_CAUSE_ACTION,
			is_expected ? HB_WARNING : HB_REMARK);
	action_warn(action, "does nothing on this machine, because", why);
}

static const char *relative_refuse(const char *path)
{
	if (*path == '/')
		return NULL;
	return strchr("\"'", *path) ?
	       "its quote is a part of the path; close it or remove it" :
	       "its path is relative; write the whole path";
}

/* @sign: a file that exists while the program runs. @hint: names its socket. */
static void socket_review(const struct probe *p, const struct hb_action *action,
			  const char *sign, const char *hint)
{
	struct hb_socket sock;
	const char *why = hb_socket_parse(action->arg[0], &sock);
	char text[HB_FMT_SIZE];
	struct stat st;

	if (why) {
		snprintf(text, sizeof(text), "its socket %s", why);
		never(p, action, text);
	} else if (!sock.path) {
		return;
	} else if (relative_refuse(sock.path) &&
		   !hb_path_is_below(sock.path, "run")) {
		never(p, action, relative_refuse(sock.path));
	} else if (!p->homes && hb_path_is_at_home(sock.path)) {
		never(p, action,
		      "systemd hides this folder from hb-act.service; put the socket below /run");
	} else if (p->here && hb_file_is_missing(sock.path)) {
		snprintf(text, sizeof(text), "there is no such socket; %s",
			 hint);
		not_here(p, action, !access(sign, F_OK), text);
	} else if (p->here && !stat(sock.path, &st) && !S_ISSOCK(st.st_mode)) {
		snprintf(text, sizeof(text), "this is not a socket; %s", hint);
		not_here(p, action, true, text);
	}
}

static void track_file_review(const struct probe *p,
			      const struct hb_action *action)
{
	const char *path = action->arg[0], *name = strstr(path, "%n");
	char folder[PATH_MAX], real[PATH_MAX];
	bool in_run;

	if (relative_refuse(path)) {
		never(p, action, relative_refuse(path));
		return;
	}
	snprintf(folder, sizeof(folder), "%.*s",
		 name ? (int)(name - path) : PATH_MAX - 1, path);
	*strrchr(folder, '/') = 0;
	in_run = hb_path_is_below(folder, "/run") ||
		 hb_path_is_below(folder, "/var/run") ||
		 hb_path_is_below(folder, "/dev/shm") ||
		 (realpath(folder, real) && hb_path_is_below(real, "/run"));
	if (!in_run && !p->writes)
		never(p, action,
		      "hb-act.service can write only below /run; use /run/hb, or give the unit ReadWritePaths");
	else if (p->here && strcmp(folder, "/run/hb") != 0 &&
		 hb_file_is_missing(folder))
		not_here(p, action, false, "its folder does not exist");
}

static void actions_review(const struct probe *p, const struct hb_actions *all)
{
	const struct hb_action_kind *kind;
	char why[2 * HB_FMT_SIZE];

	hb_for_each(action, all->v, all->n) {
		kind = &hb_action_kinds[action->kind];
		if (!p->r->cluster->action_limit.val)
			never(p, action, HB_NO_ACTION_ALLOWED);
		else if (kind->doubt && kind->doubt(action, why, sizeof(why)))
			never(p, action, why);
		else if (kind->socket)
			socket_review(p, action, kind->sign, kind->socket);
		else if (kind->file)
			track_file_review(p, action);
	}
}

void hb_review_actions(struct hb_review *r, bool on_this_machine)
{
	const struct hb_cluster *cluster = r->cluster;
	struct probe p = {
		r, on_this_machine, hb_unit_is_changed(UNIT, "ReadWritePaths"),
		hb_unit_is_changed(UNIT, "ProtectHome"),
	};

	actions_review(&p, &cluster->actions);
	hb_for_each(action, cluster->actions.v, cluster->actions.n)
		if (cluster->members.engine &&
		    hb_action_kinds[action->kind].file &&
		    !strstr(action->arg[0], "%n"))
			never(&p, action,
			      "all members share its file; write %n for the name of the node");
	hb_for_each(service, cluster->services, cluster->n_services)
		actions_review(&p, &service->actions);
	hb_for_each_node(node, cluster) {
		p.here = on_this_machine && node != r->spec->self;
		actions_review(&p, &node->actions);
	}
	hb_for_each_router(router, cluster) {
		p.here = on_this_machine && r->spec->self &&
			 hb_list_names(&router->nodes, r->spec->self->name);
		actions_review(&p, &router->node.actions);
	}
}

void hb_review_programs(struct hb_review *r)
{
	const struct hb_service_section *section;
	const struct hb_group_section *group;
	const struct hb_node_spec *spec = r->spec;

	hb_review_topic(r, HB_CAUSE_UNIT, HB_WARNING);
	for (size_t i = 0; i < spec->n_services; i++) {
		section = spec->services[i].section;
		if (section->unit && !hb_unit_is_installed(section->unit))
			hb_warn_at(&section->at,
				   "there is no unit %s on this machine; install it, or name the nodes of service %s in Nodes",
				   section->unit, section->name);
	}
	hb_review_topic(r, HB_CAUSE_FENCE, HB_WARNING);
	for (size_t i = 0; i < spec->self->n_groups; i++) {
		group = &r->cluster->groups[spec->self->groups[i]];
		if (group->fence.method == HB_FENCE_WATCHDOG &&
		    hb_watchdog_is_missing(group->fence.target))
			hb_warn_at(&group->at,
				   "there is no watchdog %s on this machine; load its driver, or this node gets no lease",
				   HB_TEXT(group->fence.target));
	}
}
