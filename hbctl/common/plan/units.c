// SPDX-License-Identifier: GPL-2.0
/* Without hb.service, a node has no actions, and says no goodbye. */
#include <stdlib.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/systemctl.h"
#include "base/text.h"
#include "plan/daemons.h"
#include "plan/kinds.h"
#include "state/daemons.h"
#include "state/process.h"
#include "state/unit.h"

#define PATIENCE_NS	(10 * NS_PER_SEC)
#define POLL_US		200000

static bool runs(const char *name, const char *instance)
{
	struct hb_daemon daemon;

	hb_daemon_read(&daemon, name, instance);
	hb_daemon_free(&daemon);
	return daemon.runs;
}

static void daemon_await(const char *name, const char *instance, __u64 end_ns)
{
	char unit[2 * HB_FMT_SIZE];

	snprintf(unit, sizeof(unit), "%s%s%s.service", name,
		 instance ? "@" : "", instance ?: "");
	while (!runs(name, instance) && hb_unit_is_enabled(unit, HB_UNIT_NOW) &&
	       hb_unit_is_changing(unit) && hb_time_left(end_ns))
		usleep(POLL_US);
}

/* The daemons end with the module, and systemd starts them again soon. The
 * caller starts those that run on demand.
 */
static void daemons_await(const struct hb_cluster *cluster)
{
	__u64 end_ns = hb_deadline(PATIENCE_NS);

	hb_for_each_daemon(kind) {
		if (!(kind->flags & (HB_PER_GROUP | HB_ON_DEMAND)))
			daemon_await(kind->name, NULL, end_ns);
		hb_for_each(group, cluster->groups, cluster->n_groups)
			if (kind->flags & HB_PER_GROUP)
				daemon_await(kind->name, group->name, end_ns);
	}
}

static int enabled_start(const struct hb_daemon_kind *kind)
{
	char unit[HB_FMT_SIZE];

	snprintf(unit, sizeof(unit), "%s.service", kind->name);
	return hb_unit_is_enabled(unit, HB_UNIT_NOW) ? hb_unit_start(unit) : 0;
}

static void absence_warn(const struct hb_daemon_kind *kind)
{
	char unit[HB_FMT_SIZE];

	snprintf(unit, sizeof(unit), "%s.service", kind->name);
	if (hb_unit_is_installed(unit))
		hb_warn("%s does not run, so no action will; start it with 'systemctl start %s'",
			kind->name, kind->name);
	else
		hb_warn("%s does not run, so no action will; start it as 'man %s' says",
			kind->name, kind->name);
}

/* The daemon of the actions has stopped with hb.service. */
static int service_start(const struct hb_cluster *cluster)
{
	int code = hb_unit_start("hb.service");

	hb_for_each_daemon(kind)
		if (!code && kind->flags & HB_RUNS_ACTIONS)
			code = enabled_start(kind);
	if (!code)
		daemons_await(cluster);
	return code;
}

bool hb_units_are_usable(void)
{
	return !getenv("HB_DAEMONS") && !access("/run/systemd/system", F_OK) &&
	       hb_process_is_here(1);
}

int hb_units_start(const struct hb_cluster *cluster)
{
	bool inside = hb_process_is_in_unit("hb.service");
	int code = 0;

	if (!hb_units_are_usable())
		return 0;
	if (!inside && !hb_unit_is_active("hb.service") &&
	    hb_unit_is_enabled("hb.service", HB_UNIT_NOW))
		return service_start(cluster);
	if (!inside)
		daemons_await(cluster);
	hb_for_each_daemon(kind) {
		if (code || !kind->has_work || !kind->has_work(cluster, NULL) ||
		    runs(kind->name, NULL))
			continue;
		if (kind->flags & HB_ON_DEMAND)
			code = enabled_start(kind);
		else if (kind->flags & HB_RUNS_ACTIONS && !inside)
			absence_warn(kind);
	}
	return code;
}
