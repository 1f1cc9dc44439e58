// SPDX-License-Identifier: GPL-2.0
/* Will the units start at the next boot, and does the timer of metrics work? */
#include <errno.h>
#include <sys/stat.h>

#include "cli/health/symptom.h"
#include "state/unit.h"

#define METRICS		"/var/lib/prometheus/node-exporter/hb.prom"
#define TIMER_LINK \
	"/etc/systemd/system/timers.target.wants/hb-metrics.timer"
#define OLD_S		120

void hb_unit_examine(struct hb_health *health, const char *unit)
{
	enum hb_unit_file file = hb_unit_file(unit, HB_UNIT_AT_BOOT);
	bool masked = file == HB_UNIT_MASKED;
	char how[HB_ADVICE_SIZE];

	if (file == HB_UNIT_MISSING ||
	    hb_unit_is_enabled(unit, HB_UNIT_AT_BOOT))
		return;
	snprintf(how, sizeof(how), masked ?
		 "Run 'systemctl unmask %s', and enable it." :
		 "Run 'systemctl enable %s'.", unit);
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_NOT_ENABLED, unit, how,
		       "%s is %s, so it will not start at boot", unit,
		       masked ? "masked" : "not enabled");
}

/* A file from the future is from before the clock was set back. */
static bool is_old(const struct stat *st)
{
	time_t now = (time_t)(hb_clock_ns(CLOCK_REALTIME) / NS_PER_SEC);

	return st->st_mtime + OLD_S < now || st->st_mtime - OLD_S > now;
}

/* The exporter serves an old file for ever. After a boot or after "systemctl
 * enable", the timer gets some time.
 */
void hb_metrics_examine(struct hb_health *health)
{
	struct stat file, link;
	bool enabled = !lstat(TIMER_LINK, &link);
	bool missing = stat(METRICS, &file);

	if (hb_clock_ns(CLOCK_MONOTONIC) < OLD_S * NS_PER_SEC ||
	    (enabled && !is_old(&link)) ||
	    (missing ? !enabled || errno != ENOENT : !is_old(&file)))
		return;
	/* An operator can have given the unit another folder. */
	if (missing &&
	    hb_unit_path_exists("hb-metrics.service.d/*.conf", HB_UNIT_AT_BOOT))
		return;
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_OLD_METRICS, "", enabled ?
		       "See 'systemctl status hb-metrics.timer hb-metrics'." :
		       "Run 'systemctl enable --now hb-metrics.timer', or remove the file.",
		       "%s is %s, so the alert rules do not see this node",
		       METRICS, missing ? "missing" : "old");
}
