// SPDX-License-Identifier: GPL-2.0
/* hb-units: give each service with a systemd unit the state of this unit. The
 * kernel has the list of these services. systemd announces each change. run.c
 * has the daemon's other job, the units of groups.
 */
#include <endian.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/units/rules.h"
#include "daemons/units/run.h"
#include "runtime/daemon.h"
#include "runtime/systemd.h"
#include "state/services.h"

#define PROPERTIES	SYSTEMD_PROPERTIES
#define CALL(unit, ...)							     \
	daemon_must(sd_bus_call_method_async((unit)->all->systemd.bus, NULL, \
					     SYSTEMD, __VA_ARGS__))

static const char *const properties[] = {
	[LOAD] = "LoadState",
	[ACTIVE] = "ActiveState",
	[SUB] = "SubState",
	[RESULT] = "Result",
};

static const struct report abandoned = IS(UNKNOWN, NO_FOLLOWER);
static const struct report missing = IS(UNKNOWN, NO_UNIT);

/**
 * struct unit - the unit of a service
 * @all: the list that it is in
 * @service: the service as the kernel has listed it
 * @match: the subscription to its changes
 * @known: systemd has told all its properties
 * @facts: the facts for the rules
 * @report: what the kernel was told last
 * @program: likewise
 */
struct unit {
	struct units *all;
	const struct hb_rec *service;
	sd_bus_slot *match;
	bool known;
	struct unit_facts facts;
	struct report report;
	struct program program;
};

/**
 * struct units - the services of this node that have a unit
 * @daemon: the runtime
 * @systemd: the connection
 * @services: the services of all nodes
 * @v: the units
 * @n: their number
 * @asked: number of those that systemd has answered for. D-Bus limits the open
 *	calls, so hb-units asks for one unit after the other.
 * @stale: the services or the units have changed
 * @runs: the groups with Run
 */
struct units {
	struct daemon *daemon;
	struct systemd systemd;
	struct hb_list services;
	struct unit v[HB_SERVICES_MAX];
	size_t n, asked;
	bool stale;
	struct runs runs;
};

/* An operator may have removed the service meanwhile. */
static void report_send(struct unit *unit, const struct report *report)
{
	const char *name = hb_str(unit->service, HB_A_SERVICE_NAME);
	struct hb_conn *conn = unit->all->daemon->conn;

	unit->report = *report;
	unit->facts.down = report->state >= HB_SERVICE_STATE_FROZEN &&
			   report->state <= HB_SERVICE_STATE_FAILED;
	hb_request(conn, HB_CMD_SERVICE_SET);
	hb_put_str(conn, HB_A_SERVICE_NAME, name);
	hb_put_str(conn, HB_A_SERVICE_UNIT,
		   hb_str(unit->service, HB_A_SERVICE_UNIT));
	hb_put_uint(conn, HB_A_SERVICE_STATE, report->state);
	hb_put_uint(conn, HB_A_SERVICE_REASON, report->reason);
	if (unit->program.incarnation) {
		hb_put_uint(conn, HB_A_SERVICE_INCARNATION,
			    unit->program.incarnation);
		hb_put_uint(conn, HB_A_SERVICE_PHASE, unit->program.phase);
	}
	if (hb_send(conn, NULL) && hb_error(conn)->code != ENOENT)
		exit(hb_request_fail(conn, "service", name));
}

static void facts_send(struct unit *unit)
{
	rules_follow(&unit->facts, &unit->program);
	report_send(unit, rules_report(&unit->facts) ?: &unit->report);
}

/* The ID is empty if the unit has not run since systemd loaded it. */
static uint64_t invocation_read(sd_bus_message *msg)
{
	const void *id;
	uint64_t first;
	size_t size;

	daemon_must(sd_bus_message_enter_container(msg, 'v', "ay"));
	daemon_must(sd_bus_message_read_array(msg, 'y', &id, &size));
	daemon_must(sd_bus_message_exit_container(msg));
	if (size < sizeof(first))
		return 0;
	memcpy(&first, id, sizeof(first));
	return be64toh(first);
}

static uint64_t *moment_of(struct unit_facts *facts, const char *name)
{
	if (!strcmp(name, "InactiveExitTimestampMonotonic"))
		return &facts->began_us;
	if (!strcmp(name, "ActiveExitTimestampMonotonic"))
		return &facts->left_us;
	if (!strcmp(name, "ExecMainExitTimestampMonotonic"))
		return &facts->exited_us;
	return NULL;
}

/* After an error, systemd restarts hb-units, which reads all units again. */
static void facts_read(struct unit_facts *facts, sd_bus_message *msg)
{
	const char *name, *value;
	uint64_t *moment;
	unsigned int i;

	daemon_must(sd_bus_message_enter_container(msg, 'a', "{sv}"));
	while (daemon_must(sd_bus_message_enter_container(msg, 'e', "sv"))) {
		daemon_must(sd_bus_message_read(msg, "s", &name));
		for (i = 0; i < ENDED && strcmp(name, properties[i]) != 0; i++)
			;
		moment = moment_of(facts, name);
		if (i < ENDED) {
			daemon_must(sd_bus_message_read(msg, "v", "s", &value));
			snprintf(facts->value[i], sizeof(*facts->value), "%s",
				 value);
		} else if (!strcmp(name, "Job")) {
			daemon_must(sd_bus_message_read(msg, "v", "(uo)",
							&facts->job, NULL));
		} else if (!strcmp(name, "ExecMainStatus")) {
			daemon_must(sd_bus_message_read(msg, "v", "i",
							&facts->status));
		} else if (!strcmp(name, "InvocationID")) {
			facts->invocation = invocation_read(msg);
		} else if (moment) {
			daemon_must(sd_bus_message_read(msg, "v", "t", moment));
		} else {
			daemon_must(sd_bus_message_skip(msg, "v"));
		}
		daemon_must(sd_bus_message_exit_container(msg));
	}
}

/* systemd tells the result first, and then the state. A result means nothing
 * until the state has changed.
 */
static int on_change(sd_bus_message *msg, void *data, sd_bus_error *)
{
	struct unit *unit = data;
	struct unit_facts *facts = &unit->facts, was = *facts;

	daemon_must(sd_bus_message_skip(msg, "s"));
	facts_read(facts, msg);
	if (!unit->known || !strcmp(facts->value[SUB], was.value[SUB]))
		return 0;
	/* With ExecStart=-, systemd calls even a crash a success. */
	if (was.job || facts->job)
		*facts->value[ENDED] = 0;
	else if (!strcmp(was.value[SUB], "running"))
		snprintf(facts->value[ENDED], sizeof(*facts->value), "yes");
	if (rules_is_asked_to_stop(facts))
		facts->asked_us = facts->left_us;
	facts_send(unit);
	return 0;
}

static void next_ask(struct units *all);

static void unit_answered(struct unit *unit)
{
	unit->all->asked++;
	next_ask(unit->all);
}

static int on_properties(sd_bus_message *msg, void *data, sd_bus_error *error)
{
	struct unit *unit = data;

	systemd_expect(msg, NULL, error);
	unit->known = true;
	facts_read(&unit->facts, msg);
	facts_send(unit);
	unit_answered(unit);
	return 0;
}

/* systemd announces changes under the main name of a unit, not under an alias.
 * The properties wait in line with the changes, so no old change follows them.
 */
static int on_name(sd_bus_message *msg, void *data, sd_bus_error *error)
{
	int err = sd_bus_message_get_errno(msg);
	struct unit *unit = data;
	sd_bus *bus = unit->all->systemd.bus;
	const char *id;
	char *path;

	if (err == EINVAL || err == EBADR) {
		report_send(unit, &missing);
		unit_answered(unit);
		return 0;
	}
	systemd_expect(msg, NULL, error);
	daemon_must(sd_bus_message_read(msg, "v", "s", &id));
	daemon_must(sd_bus_path_encode(SYSTEMD_OBJECT "/unit", id, &path));
	daemon_must(sd_bus_match_signal_async(bus, &unit->match, SYSTEMD, path,
					      PROPERTIES, "PropertiesChanged",
					      on_change, systemd_expect, unit));
	/* Otherwise systemd forgets an inactive unit without a last word. */
	CALL(unit, path, SYSTEMD ".Unit", "Ref", systemd_expect, NULL, "");
	CALL(unit, path, PROPERTIES, "GetAll", on_properties, unit, "s", "");
	free(path);
	return 0;
}

static void next_ask(struct units *all)
{
	struct unit *unit = &all->v[all->asked];
	char *path;

	if (all->asked == all->n) {
		daemon_wake(all->daemon);
		return;
	}
	daemon_must(sd_bus_path_encode(SYSTEMD_OBJECT "/unit",
				       hb_str(unit->service, HB_A_SERVICE_UNIT),
				       &path));
	CALL(unit, path, PROPERTIES, "Get", on_name, unit, "ss",
	     SYSTEMD ".Unit", "Id");
	free(path);
}

/* systemd forgets that a job began the stop. */
static uint64_t asked_before(const struct units *all,
			     const struct hb_rec *service)
{
	const char *name = hb_str(service, HB_A_SERVICE_UNIT);
	size_t i;

	for (i = 0; i < all->n; i++)
		if (!strcmp(name, hb_str(all->v[i].service, HB_A_SERVICE_UNIT)))
			return all->v[i].facts.asked_us;
	return 0;
}

static struct unit unit_of(struct units *all, const struct hb_rec *service)
{
	return (struct unit){
		all, service,
		.facts.down = hb_service_is_down(service),
		.facts.asked_us = asked_before(all, service),
		.report.state = hb_uint(service, HB_A_SERVICE_STATE),
		.report.reason = hb_uint(service, HB_A_SERVICE_REASON),
		.program.incarnation = hb_uint(service,
					       HB_A_SERVICE_INCARNATION),
		.program.phase = hb_uint(service, HB_A_SERVICE_PHASE),
	};
}

/* The old units stay until there is a complete list. */
static int units_read(struct units *all)
{
	struct hb_list services = { };
	int code = hb_services_read_of(all->daemon->conn, "services",
				       HB_OWN_NODE, 1, &services);
	struct unit v[HB_SERVICES_MAX];
	size_t i, n = 0;

	if (code) {
		hb_list_free(&services);
		return code;
	}
	for (i = 0; i < services.n && n < HB_SERVICES_MAX; i++)
		if (services.v[i]->tb[HB_A_SERVICE_UNIT])
			v[n++] = unit_of(all, services.v[i]);
	while (all->n)
		sd_bus_slot_unref(all->v[--all->n].match);
	hb_list_free(&all->services);
	all->services = services;
	memcpy(all->v, v, n * sizeof(*v));
	all->n = n;
	all->asked = 0;
	all->stale = false;
	return 0;
}

/* Without a follower, the last state could stay for ever. At a shutdown, the
 * program is about to stop too, and nobody will see its end.
 */
static void unit_abandon(struct unit *unit)
{
	const char *shutdown = getenv("HB_SHUTDOWN");

	if (shutdown && *shutdown &&
	    unit->program.phase != HB_SERVICE_PHASE_ENDED)
		unit->program.phase = HB_SERVICE_PHASE_LEAVING;
	report_send(unit, &abandoned);
}

static int services_round(struct daemon *daemon)
{
	struct units *all = daemon->data;
	size_t i;
	int code;

	if (daemon->starting || !all->stale || all->asked < all->n)
		return 0;
	code = units_read(all);
	if (code)
		return code;
	if (!daemon->option) {
		next_ask(all);
		return 0;
	}
	for (i = 0; i < all->n; i++)
		unit_abandon(&all->v[i]);
	daemon_exit(daemon, 0);
	return 0;
}

/* A unit of a group goes on while systemd is slow to answer. */
static int units_round(struct daemon *daemon)
{
	struct units *all = daemon->data;
	int code = daemon->option ? 0 : runs_round(&all->runs);

	return code ?: services_round(daemon);
}

/* Does a service of this node wait for its first report? */
static bool is_new(struct hb_conn *conn, const struct hb_rec *event)
{
	struct hb_list node = { };
	bool own;

	if (hb_uint(event, HB_A_EVENT_SERVICE_REASON) != abandoned.reason)
		return false;
	hb_request(conn, HB_CMD_NODE_GET);
	own = hb_send(conn, &node) || hb_uint(node.v[0], HB_A_NODE_ID) ==
					 hb_uint(event, HB_A_EVENT_PEER_ID);
	hb_list_free(&node);
	return own;
}

static void units_event(struct daemon *daemon, const struct hb_event *event)
{
	struct units *all = daemon->data;

	all->stale |= !event || is_new(daemon->conn, hb_event_rec(event));
	all->runs.look |= !event || hb_event_rec(event)->tb[HB_A_EVENT_GROUP];
}

static void units_stop(struct daemon *daemon)
{
	struct units *all = daemon->data;

	runs_stop(&all->runs);
}

static void units_changed(void *data)
{
	struct units *all = data;

	all->stale = true;
	runs_reloaded(&all->runs);
	all->daemon->starting = false;
	daemon_wake(all->daemon);
}

static int units_start(struct daemon *daemon)
{
	struct units *all = daemon->data;

	all->daemon = daemon;
	all->stale = true;
	daemon->starting = !daemon->option;
	all->systemd.changed = units_changed;
	all->systemd.data = all;
	all->runs.daemon = daemon;
	all->runs.systemd = &all->systemd;
	if (!daemon->option)
		daemon_must(systemd_open(&all->systemd, daemon->loop));
	return 0;
}

int main(int argc, char **argv)
{
	static const struct daemon_ops ops = {
		.name = "hb-units",
		.usage = "[--stopped]",
		.option = "--stopped",
		.start = units_start,
		.event = units_event,
		.round = units_round,
		.stop = units_stop,
	};
	static struct units all;

	return daemon_main(&ops, &all, argc, argv);
}
