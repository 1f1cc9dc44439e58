/* SPDX-License-Identifier: GPL-2.0 */
/* The files about the unit of a group with Run; hb-units(8) describes them.
 * Nothing here prints, and an int is 0 or an errno.
 */
#ifndef HB_STATE_RUNS_H
#define HB_STATE_RUNS_H

#include <glob.h>
#include <stddef.h>

#include "base/clock.h"

/* systemd/hb-generator and systemd/lift-guards know this folder too. */
#define HB_GUARDS_FOLDER	"/etc/systemd/hb-guards"
/* "systemctl status" shows this path as the reason for a refused start. */
#define HB_PERMITS_FOLDER	"/run/hb-units/has-lease"
/* As systemd's default for a start, because a job in the queue has no limit */
#define HB_RUN_PATIENCE_NS	(90 * NS_PER_SEC)

/* A guard keeps systemd from starting its unit without the permit. @slice is
 * the one that the unit gets, or "".
 */
int hb_guard_store(const char *unit, const char *slice);
int hb_guard_remove(const char *unit);
bool hb_guard_is_stored(const char *unit);
bool hb_guard_has_slice(const char *unit, const char *slice);
/* Whether the generator has given it to systemd */
bool hb_guard_is_loaded(const char *unit);
/* The units with a guard. The result needs globfree(). */
glob_t hb_guards_list(void);
/* The unit, or its socket, timer or path, if that starts at boot; or NULL */
const char *hb_run_starter(const char *unit, char *buf, size_t size);

int hb_permit_give(const char *unit);
/* Returns whether the unit had it. */
bool hb_permit_withdraw(const char *unit);

/**
 * struct hb_run_note - what hb-units says of a unit
 * @pause_ns: since when it has had the lease without working, or 0; times are
 *	of CLOCK_MONOTONIC
 * @active_ns: since when it has been active with the lease, or 0
 * @guard_undone: another drop-in has taken its guard away
 * @word: what it does instead of work, such as "starting"
 */
struct hb_run_note {
	__u64 pause_ns, active_ns;
	bool guard_undone;
	char word[32];
};

/* A note of zeros is the same as none. */
int hb_run_note_write(const char *unit, const struct hb_run_note *note);
struct hb_run_note hb_run_note_read(const char *unit);

#endif
