// SPDX-License-Identifier: GPL-2.0
/* Whom do the cluster file and the units of this machine concern? hb also runs
 * without a file, without systemd, and in any network namespace.
 */
#include <errno.h>
#include <unistd.h>

#include "cli/health/symptom.h"
#include "state/process.h"

/* With hidepid there is no answer, and only a record tells. */
static bool is_with_init(bool unknown)
{
	return access("/proc/1/net/dev", F_OK) ? unknown :
						 hb_process_is_here(1);
}

void hb_machine_examine(struct hb_health *health, struct hb_machine *machine)
{
	bool thorough = health->flags & HB_HEALTH_THOROUGH, home;
	struct hb_record record;

	hb_record_read(&record);
	home = is_with_init(record.exists ||
			    (health->idle && !hb_record_exists()));
	machine->has_file = !access(HB_CLUSTER_FILE, F_OK) || errno == EACCES;
	machine->managed = machine->has_file && (home || record.exists);
	machine->systemd = home && !access("/run/systemd/system", F_OK);
	if (health->flags & HB_HEALTH_SOME)
		return;
	/* doctor also helps with a file that no namespace has applied yet. */
	if (machine->managed || record.exists ||
	    (thorough && machine->has_file && !hb_record_exists()))
		hb_file_examine(health, machine, &record);
	hb_checks_examine(health);
	hb_workers_examine(health);
	hb_daemons_examine(health, machine);
	if (machine->managed && machine->systemd)
		hb_unit_examine(health, "hb.service");
	hb_module_examine(health, machine->managed);
	if (machine->systemd && !(health->flags & HB_HEALTH_METRICS))
		hb_metrics_examine(health);
}
