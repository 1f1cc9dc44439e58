// SPDX-License-Identifier: GPL-2.0
/* Can others than root choose the command of a health check? */
#include "base/trust.h"
#include "cli/health/symptom.h"
#include "state/checks.h"

void hb_checks_examine(struct hb_health *health)
{
	char open[HB_FMT_SIZE];

	if (hb_checks_exist() &&
	    hb_parts_are_open(HB_CLUSTER_FILE, open, sizeof(open)))
		hb_symptom_add(health, HB_CRITICAL, HB_PROBLEM_FILE_OPEN, "",
			       "See that the cluster file has only your commands. Then use 'chown root' and 'chmod go-w', and run 'hbctl apply'.",
			       "others than root can write %s, so hb runs no new command of a Check",
			       open);
}
