/* SPDX-License-Identifier: GPL-2.0 */
/* The Check of the unit of a group */
#ifndef HB_UNITS_RUN_CHECK_H
#define HB_UNITS_RUN_CHECK_H

#include "daemons/units/run.h"

/* Set &run_facts.check. Returns 0 or an exit code. */
int run_check_take(struct run *run);

#endif
