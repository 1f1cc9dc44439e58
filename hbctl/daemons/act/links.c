// SPDX-License-Identifier: GPL-2.0
/* Ask systemd whether it can load the units that are linked to the targets. It
 * loads such a unit only at the first death, and then starts the target without
 * it. Each question repeats the warnings about a unit in the journal, so hb-act
 * asks only after a change.
 */
#include <dirent.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/array.h"
#include "clients/systemd.h"
#include "daemons/act/act.h"

#define LOOK_NS		(15 * NS_PER_SEC)

/* @path: of the link. @broken: the answer of systemd. */
struct link {
	char *path, *unit;
	bool broken;
};

/**
 * struct links - the links in the folders of the targets
 * @v: the links
 * @n: their number
 * @asked: those that systemd has answered for. D-Bus limits the open calls.
 * @bus: the connection to systemd
 * @call: the open question, or NULL
 * @timer: causes the next look at the files
 * @stamp: of the files at the last look
 */
static struct links {
	struct link *v;
	size_t n, asked;
	sd_bus *bus;
	sd_bus_slot *call;
	sd_event_source *timer;
	__u64 stamp;
} links;

void links_clear(void)
{
	struct link *link;

	hb_for_each(link, links.v, links.n) {
		free(link->path);
		free(link->unit);
	}
	free(links.v);
	sd_bus_slot_unref(links.call);
	sd_event_source_unref(links.timer);
	links = (struct links){ };
}

/* systemd loads only instances, and any instance has the same mistake. */
static char *unit_of(const struct act *act, const char *name)
{
	const char *at = strstr(name, "@.");

	if (!at || !act->nodes)
		return hb_printed("%s", name);
	return hb_printed("%.*s@%s%s", (int)(at - name), name, act->nodes->name,
			 at + 1);
}

void links_add(const struct act *act, const char *parent, const char *name)
{
	char *folder = hb_printed("%s/%s", parent, name);
	DIR *dir = opendir(folder);
	const struct dirent *entry;

	while (dir && (entry = readdir(dir)))
		if (entry->d_type != DT_REG && *entry->d_name != '.')
			*hb_append(links.v, links.n) = (struct link){
				hb_printed("%s/%s", folder, entry->d_name),
				unit_of(act, entry->d_name),
			};
	if (dir)
		closedir(dir);
	free(folder);
}

static void answers_publish(struct act *act)
{
	const struct link *link;
	char **units = NULL;
	size_t n = 0;

	hb_for_each(link, links.v, links.n)
		if (link->broken)
			*hb_append(units, n) = hb_printed("%s", link->unit);
	faults_of_units(act, units, n);
}

static void next_ask(struct act *act);

/* hbctl finds the units that are masked or missing by itself. */
static int on_state(sd_bus_message *reply, void *data, sd_bus_error *error)
{
	const char *state = "";

	(void)error;
	links.call = sd_bus_slot_unref(links.call);
	if (!sd_bus_message_get_error(reply))
		sd_bus_message_read(reply, "v", "s", &state);
	links.v[links.asked++].broken = !strcmp(state, "bad-setting") ||
					!strcmp(state, "error");
	next_ask(data);
	return 0;
}

static void next_ask(struct act *act)
{
	char *path;

	if (links.asked == links.n) {
		answers_publish(act);
		return;
	}
	daemon_must(sd_bus_path_encode(SYSTEMD_OBJECT "/unit",
				       links.v[links.asked].unit, &path));
	daemon_must(sd_bus_call_method_async(links.bus, &links.call, SYSTEMD,
					     path, SYSTEMD_PROPERTIES, "Get",
					     on_state, act, "ss",
					     SYSTEMD ".Unit", "LoadState"));
	free(path);
}

static __u64 files_stamp(void)
{
	const struct link *link;
	__u64 stamp = 0;
	struct stat st;

	hb_for_each(link, links.v, links.n)
		if (!stat(link->path, &st))
			stamp += st.st_ctim.tv_sec * NS_PER_SEC +
				 st.st_ctim.tv_nsec;
	return stamp;
}

/* An edit of a unit that is not loaded counts without a reload of systemd. */
static int on_look(sd_event_source *source, uint64_t us, void *data)
{
	(void)source;
	(void)us;
	links_try(data, links.bus);
	return 0;
}

void links_try(struct act *act, sd_bus *bus)
{
	__u64 stamp = files_stamp();

	if (!links.bus || (stamp != links.stamp && !links.call)) {
		links.bus = bus;
		links.stamp = stamp;
		links.asked = 0;
		next_ask(act);
	}
	if (links.n)
		daemon_timer(act->daemon, &links.timer, hb_deadline(LOOK_NS),
			     on_look, act);
}
