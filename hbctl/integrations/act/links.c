// SPDX-License-Identifier: GPL-2.0
/* Ask systemd whether it can load the units that are linked to the targets, and
 * those that they need. It loads such a unit only at the first death, and then
 * starts the target without it. Each question repeats the warnings about a unit
 * in the journal, so hb-act asks only after a change.
 */
#include <dirent.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/array.h"
#include "integrations/act/act.h"
#include "runtime/systemd.h"
#include "state/unit.h"

#define LOOK_NS		(15 * NS_PER_SEC)

/* What hb-act asks of each link. All but the first are lists of units. */
static const char *const properties[] = {
	"LoadState", "Requires", "Requisite", "BindsTo",
};

/**
 * struct link - a unit that a target wants
 * @path: the path of the link
 * @unit: its name
 * @sample: the link is to a template, and @unit is only one of its instances
 * @broken: the answer of systemd
 */
struct link {
	char *path, *unit;
	bool sample, broken;
};

/**
 * struct links - the links in the folders of the targets
 * @v: the links
 * @n: their number
 * @asked: those that systemd has answered for. D-Bus limits the open calls.
 * @property: the next one to ask of the next link
 * @needs: the units that this link needs, and that are still to be asked for
 * @n_needs: their number
 * @bus: the connection to systemd
 * @call: the open question, or NULL
 * @timer: causes the next look at the files
 * @stamp: the stamp of the files at the last look
 */
static struct links {
	struct link *v;
	size_t n, asked, property;
	char **needs;
	size_t n_needs;
	sd_bus *bus;
	sd_bus_slot *call;
	sd_event_source *timer;
	__u64 stamp;
} links;

void links_clear(void)
{
	hb_for_each(link, links.v, links.n) {
		free(link->path);
		free(link->unit);
	}
	free(links.v);
	while (links.n_needs)
		free(links.needs[--links.n_needs]);
	free(links.needs);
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
				act->nodes && strstr(entry->d_name, "@."),
			};
	if (dir)
		closedir(dir);
	free(folder);
}

static void answers_publish(struct act *act)
{
	char **units = NULL;
	size_t n = 0;

	hb_for_each(link, links.v, links.n)
		if (link->broken)
			*hb_append(units, n) = hb_printed("%s", link->unit);
	faults_of_units(act, units, n);
}

static void next_ask(struct act *act);

/* hbctl finds the linked units that are masked or missing by itself. */
static void state_take(struct link *link, sd_bus_message *reply, bool needed)
{
	const char *state;

	if (sd_bus_message_read(reply, "v", "s", &state) > 0)
		link->broken |= !strcmp(state, "bad-setting") ||
				!strcmp(state, "error") ||
				(needed && (!strcmp(state, "not-found") ||
					    !strcmp(state, "masked")));
}

/* A unit with %i in its name may exist only for other nodes. */
static void needs_take(const struct act *act, const struct link *link,
		       sd_bus_message *reply)
{
	const char *unit;

	if (sd_bus_message_enter_container(reply, 'v', "as") <= 0 ||
	    sd_bus_message_enter_container(reply, 'a', "s") <= 0)
		return;
	while (sd_bus_message_read(reply, "s", &unit) > 0)
		if (!link->sample || !strstr(unit, act->nodes->name))
			*hb_append(links.needs, links.n_needs) =
				hb_printed("%s", unit);
}

static int on_answer(sd_bus_message *reply, void *data, sd_bus_error *)
{
	struct link *link = &links.v[links.asked];

	links.call = sd_bus_slot_unref(links.call);
	if (links.n_needs) {
		free(links.needs[--links.n_needs]);
		state_take(link, reply, true);
	} else if (links.property++) {
		needs_take(data, link, reply);
	} else {
		link->broken = false;
		state_take(link, reply, false);
	}
	if (!links.n_needs && links.property == ARRAY_SIZE(properties)) {
		links.property = 0;
		links.asked++;
	}
	next_ask(data);
	return 0;
}

static void next_ask(struct act *act)
{
	const char *unit, *property = "LoadState";
	char *path;

	if (links.asked == links.n) {
		answers_publish(act);
		return;
	}
	if (links.n_needs) {
		unit = links.needs[links.n_needs - 1];
	} else {
		unit = links.v[links.asked].unit;
		property = properties[links.property];
	}
	daemon_must(sd_bus_path_encode(SYSTEMD_OBJECT "/unit", unit, &path));
	daemon_must(sd_bus_call_method_async(links.bus, &links.call, SYSTEMD,
					     path, SYSTEMD_PROPERTIES, "Get",
					     on_answer, act, "ss",
					     SYSTEMD ".Unit", property));
	free(path);
}

static void stamp_add(char *path, void *stamp)
{
	struct stat st;

	if (!stat(path, &st))
		*(__u64 *)stamp += st.st_ctim.tv_sec * NS_PER_SEC +
				   st.st_ctim.tv_nsec;
}

/* Drop-ins can also belong to a template, or to all services. */
static __u64 files_stamp(void)
{
	__u64 stamp = 0;

	hb_for_each(link, links.v, links.n)
		stamp_add(link->path, &stamp);
	if (links.n)
		hb_unit_paths("*.d/*.conf", stamp_add, &stamp);
	return stamp;
}

/* An edit of a unit that is not loaded counts without a reload of systemd. */
static int on_look(sd_event_source *, uint64_t, void *data)
{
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
