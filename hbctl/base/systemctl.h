/* SPDX-License-Identifier: GPL-2.0 */
/* Run systemctl, and wait for it. */
#ifndef HB_BASE_SYSTEMCTL_H
#define HB_BASE_SYSTEMCTL_H

#include <stdbool.h>

bool hb_unit_is_active(const char *unit);
/* It is starting, stopping or about to restart, but not after a failure. */
bool hb_unit_is_changing(const char *unit);
/* These print the command, and return an exit code. @unit can be NULL. */
int hb_systemctl(const char *verb, const char *unit);
/* Inside a unit, this does not wait, because @unit may wait for that one. */
int hb_unit_start(const char *unit);

#endif
