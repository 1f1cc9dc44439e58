/* SPDX-License-Identifier: GPL-2.0 */
/* Run systemctl, and wait for it. */
#ifndef HB_BASE_SYSTEMCTL_H
#define HB_BASE_SYSTEMCTL_H

#include <stddef.h>

bool hb_unit_is_active(const char *unit);
/* It is starting, stopping or about to restart, but not after a failure. */
bool hb_unit_is_changing(const char *unit);
/* The active socket that starts this unit, or NULL. The caller frees it. */
char *hb_unit_socket(const char *unit);

/* @failed: it has failed, or waits to restart after its end. */
struct hb_unit_state {
	char *name;
	bool active, failed;
};

struct hb_unit_states {
	struct hb_unit_state *v;
	size_t n;
};

/* The units that fit one of @n patterns, unless they are simply inactive */
struct hb_unit_states hb_unit_states_read(char *const *patterns, size_t n);
void hb_unit_states_free(struct hb_unit_states *states);
/* These print the command, and return an exit code. @unit can be NULL. */
int hb_systemctl(const char *verb, const char *unit);
/* Inside a unit, these do not wait, because @unit may wait for that one. */
int hb_unit_do(const char *verb, const char *unit);
int hb_unit_start(const char *unit);

#endif
