// SPDX-License-Identifier: GPL-2.0
/* Each state of a node is a systemd target, such as hb-down@db-1.target.
 * hb-act starts only targets that other units refer to. It stops only those
 * that can be active, because systemd needs milliseconds to load another one,
 * and would take the CPU from the programs of the actions.
 */
#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>
#include <systemd/sd-daemon.h>

#include "base/text.h"
#include "integrations/act/act.h"
#include "runtime/status.h"
#include "runtime/systemd.h"

/* D-Bus refuses calls if 128 have no answer yet. systemd answers one after the
 * other anyway.
 */
#define CALLS_MAX	10

/**
 * struct targets - what hb-act knows of systemd
 * @systemd: the connection
 * @calls: the number of calls for nodes that systemd has not answered
 * @listing: the question for the targets has no answer yet, so changes wait
 * @outdated: units have changed since that question
 * @used: the names of targets that have units, for tsearch()
 * @loaded: those that systemd has loaded since hb-act began
 * @active: those that the last hb-act has started already
 */
struct targets {
	struct systemd systemd;
	unsigned int calls;
	bool listing, outdated;
	void *used, *loaded, *active;
};

static int compare(const void *a, const void *b)
{
	return strcmp(a, b);
}

static void set_add(void **set, const char *name)
{
	if (!tfind(name, set, compare))
		hb_need(tsearch(hb_need(strdup(name)), set, compare));
}

static void set_remove(void **set, const char *name)
{
	char **found = tfind(name, set, compare), *kept = found ? *found : NULL;

	tdelete(name, set, compare);
	free(kept);
}

/* Units that are enabled for a target have a link in its folder. */
static void folder_read(struct act *act, const char *folder)
{
	DIR *dir = opendir(folder);
	struct dirent *entry;

	while (dir && (entry = readdir(dir))) {
		if (fnmatch("hb-*@*.target.*", entry->d_name, 0))
			continue;
		links_add(act, folder, entry->d_name);
		*strrchr(entry->d_name, '.') = 0;
		set_add(&act->targets->used, entry->d_name);
	}
	if (dir)
		closedir(dir);
}

/* The folders of systemd include those of generators, which come and go. */
static int on_folders(sd_bus_message *reply, void *data, sd_bus_error *error)
{
	struct act *act = data;
	struct targets *targets = act->targets;
	const char *folder;

	systemd_expect(reply, NULL, error);
	tdestroy(targets->used, free);
	targets->used = NULL;
	links_clear();
	daemon_must(sd_bus_message_enter_container(reply, 'v', "as"));
	daemon_must(sd_bus_message_enter_container(reply, 'a', "s"));
	while (daemon_must(sd_bus_message_read(reply, "s", &folder)))
		folder_read(act, folder);
	links_try(act, targets->systemd.bus);
	return 0;
}

/* The db-1 of hb-down@db-1.target */
static char *instance_of(const char *unit, char name[HB_FMT_SIZE])
{
	const char *begin = strchr(unit, '@') + 1;

	snprintf(name, HB_FMT_SIZE, "%.*s", (int)(strrchr(unit, '.') - begin),
		 begin);
	return name;
}

/* Nobody else would stop the target of a dead node that was deleted from the
 * file.
 */
static void deleted_stop(const struct act *act, const char *unit)
{
	char name[HB_FMT_SIZE];

	instance_of(unit, name);
	if (!strncmp(unit, HOLDER_PREFIX, strlen(HOLDER_PREFIX)) ||
	    table_find(act, name) || !strncmp(unit, "hb-up@", 6))
		return;
	journal_say(JOURNAL_ACTION, name, "StopUnit %s: %s is not in the file",
		    unit, name);
	if (!act->dry_run)
		systemd_call(&act->targets->systemd, "StopUnit", NULL, NULL,
			     "ss", unit, "replace");
}

static void list_ask(void *data);

/* Other units can name a target themselves: systemd has then loaded it. */
static int on_list(sd_bus_message *reply, void *data, sd_bus_error *)
{
	struct act *act = data;
	struct targets *targets = act->targets;
	const char *name, *state, *job;

	tdestroy(targets->active, free);
	targets->active = NULL;
	if (sd_bus_message_enter_container(reply, 'a', "(ssssssouso)") < 0)
		hb_warn("systemd does not list its units");
	while (sd_bus_message_read(reply, "(ssssssouso)", &name, NULL, NULL,
				   &state, NULL, NULL, NULL, NULL, &job,
				   NULL) > 0) {
		set_add(&targets->used, name);
		/* A job says what the target will be, whatever it is now. */
		if (*job && strcmp(job, "start") != 0)
			continue;
		if (!*job && strcmp(state, "active") != 0)
			continue;
		set_add(&targets->active, name);
		if (act->daemon->starting)
			deleted_stop(act, name);
	}
	status_targets(targets->used);
	act->daemon->starting = false;
	daemon_wake(act->daemon);
	targets->listing = false;
	if (targets->outdated)
		list_ask(act);
	targets_send(act);
	return 0;
}

static void list_ask(void *data)
{
	struct act *act = data;
	struct targets *targets = act->targets;

	targets->outdated = targets->listing;
	if (targets->listing)
		return;
	/* The answers come in this order. */
	daemon_must(sd_bus_call_method_async(targets->systemd.bus, NULL,
					     SYSTEMD, SYSTEMD_OBJECT,
					     SYSTEMD_PROPERTIES, "Get",
					     on_folders, act, "ss",
					     SYSTEMD_MANAGER, "UnitPath"));
	daemon_must(systemd_call(&targets->systemd, "ListUnitsByPatterns",
				 on_list, act, "asas", 0, 1, "hb-*@*.target"));
	targets->listing = true;
}

static char *unit_name(const struct node *node, enum target target,
		       char unit[HB_FMT_SIZE])
{
	static const char *const states[] = {
		[TARGET_UP] = "up",
		[TARGET_DOWN] = "down",
		[TARGET_LEFT] = "left",
	};

	snprintf(unit, HB_FMT_SIZE, "hb-%s@%s.target", states[target],
		 node->name);
	return unit;
}

/* A unit that is not enabled can pull a target in when somebody starts it. This
 * message can come just after the stop was due.
 */
static int on_unit_new(sd_bus_message *msg, void *data, sd_bus_error *)
{
	struct act *act = data;
	char unit[HB_FMT_SIZE];
	struct node *node;
	const char *name;

	if (sd_bus_message_read(msg, "s", &name) <= 0 ||
	    fnmatch("hb-*@*.target", name, 0))
		return 0;
	set_add(&act->targets->loaded, name);
	node = table_find(act, instance_of(name, unit));
	for (unsigned int i = 0; node && i < TARGETS; i++)
		if (node->unsent[i] && !strcmp(unit_name(node, i, unit), name))
			target_want(node, i, false);
	targets_send(act);
	return 0;
}

void targets_open(struct act *act)
{
	struct targets *targets;
	int err;

	if (sd_booted() <= 0)
		return;
	targets = hb_need(calloc(1, sizeof(*targets)));
	targets->systemd = (struct systemd){
		.changed = list_ask, .data = act, .unit_files = true,
	};
	err = systemd_open(&targets->systemd, act->daemon->loop);
	if (err == -ENOENT) {
		hb_warn("there is no D-Bus, so no unit starts or stops");
		free(targets);
		return;
	}
	daemon_must(err);
	daemon_must(sd_bus_match_signal_async(targets->systemd.bus, NULL,
					      SYSTEMD, SYSTEMD_OBJECT,
					      SYSTEMD_MANAGER, "UnitNew",
					      on_unit_new, systemd_expect,
					      act));
	act->targets = targets;
	act->daemon->starting = true;
}

static bool is_refusal(const sd_bus_error *why)
{
	/* systemd restarts itself. The next hb-act repeats the call. */
	if (sd_bus_error_has_names(why, SD_BUS_ERROR_NO_REPLY,
				   SD_BUS_ERROR_SERVICE_UNKNOWN))
		exit(hb_fail(HB_EXIT_KERNEL, "systemd: %s", why->message));
	return why && !sd_bus_error_has_name(why, SYSTEMD ".NoSuchUnit");
}

static int on_answer(sd_bus_message *msg, void *data, sd_bus_error *)
{
	const sd_bus_error *why = sd_bus_message_get_error(msg);
	struct node *node = data;

	if (is_refusal(why))
		journal_say(JOURNAL_FAILED, node->name,
			    "systemd refuses targets of %s: %s", node->name,
			    why->message);
	node->calls--;
	node->act->targets->calls--;
	mark_busy_update(node);
	targets_send(node->act);
	return 0;
}

static void unit_call(struct node *node, const char *method, const char *unit)
{
	struct targets *targets = node->act->targets;

	if (node->act->dry_run) {
		journal_say(JOURNAL_ACTION, node->name, "dry run: %s %s",
			    method, unit);
	} else if (systemd_call(&targets->systemd, method, on_answer, node,
				"ss", unit, "replace") < 0) {
		journal_say(JOURNAL_FAILED, node->name, "systemd: %s %s failed",
			    method, unit);
	} else {
		node->calls++;
		targets->calls++;
	}
}

/* A unit can be enabled for all instances of a target. */
static bool is_used(struct targets *targets, const char *unit)
{
	char any[32];

	snprintf(any, sizeof(any), "%.*s@.target", (int)strcspn(unit, "@"),
		 unit);
	return tfind(unit, &targets->used, compare) ||
	       tfind(any, &targets->used, compare);
}

static bool needs_start(struct targets *targets, const char *unit)
{
	return !tfind(unit, &targets->active, compare) &&
	       is_used(targets, unit);
}

static void want_send(struct node *node, enum target target)
{
	struct targets *targets = node->act->targets;
	char unit[HB_FMT_SIZE];

	unit_name(node, target, unit);
	if (node->want[target] == WANT_STOP) {
		set_remove(&targets->active, unit);
		node->unsent[target] = !is_used(targets, unit) &&
				       !tfind(unit, &targets->loaded, compare);
		if (!node->unsent[target])
			unit_call(node, "StopUnit", unit);
	} else if (needs_start(targets, unit)) {
		unit_call(node, "StartUnit", unit);
	}
	node->want[target] = WANT_KEEP;
	mark_busy_update(node);
}

static void wants_send(struct act *act, enum want want)
{
	unsigned int i;

	for_each_node(node, act)
		for (i = 0; i < TARGETS && act->targets->calls < CALLS_MAX; i++)
			if (node->want[i] == want)
				want_send(node, i);
}

/* systemd would start a target later if it got a stop at the same time. */
void targets_send(struct act *act)
{
	if (!act->targets || act->daemon->starting || act->targets->listing)
		return;
	wants_send(act, WANT_START);
	if (!act->targets->calls)
		wants_send(act, WANT_STOP);
}

void target_want(struct node *node, enum target target, bool start)
{
	node->unsent[target] = false;
	if (node->act->targets)
		node->want[target] = start ? WANT_START : WANT_STOP;
}

static int on_holder_answer(sd_bus_message *msg, void *, sd_bus_error *)
{
	const sd_bus_error *why = sd_bus_message_get_error(msg);

	if (is_refusal(why))
		hb_warn("systemd refuses the target of a holder: %s",
			why->message);
	return 0;
}

bool target_of_holder_restart(struct act *act, const char *group)
{
	char unit[HB_FMT_SIZE];

	if (!act->targets)
		return true;
	if (act->daemon->starting || act->targets->listing)
		return false;
	snprintf(unit, sizeof(unit), HOLDER_PREFIX "%s.target", group);
	daemon_must(systemd_call(&act->targets->systemd, "TryRestartUnit",
				 on_holder_answer, NULL, "ss", unit,
				 "replace"));
	return true;
}

bool target_of_holder(struct act *act, const char *group, bool start)
{
	struct targets *targets = act->targets;
	char unit[HB_FMT_SIZE];

	if (!targets)
		return true;
	if (act->daemon->starting || targets->listing)
		return false;
	snprintf(unit, sizeof(unit), HOLDER_PREFIX "%s.target", group);
	if (start && !needs_start(targets, unit))
		return true;
	(start ? set_add : set_remove)(&targets->active, unit);
	daemon_must(systemd_call(&targets->systemd,
				 start ? "StartUnit" : "StopUnit",
				 on_holder_answer, NULL, "ss", unit,
				 "replace"));
	return true;
}
