/* SPDX-License-Identifier: GPL-2.0 */
/* From the properties of a systemd unit to the state of its service */
#ifndef HB_UNITS_RULES_H
#define HB_UNITS_RULES_H

#include <stdint.h>
#include <linux/hb.h>

/* ENDED is our own: "yes" if the unit stopped running without a job */
enum property { LOAD, ACTIVE, SUB, RESULT, ENDED, N_PROPERTIES };

/**
 * struct unit_facts - what is known of a unit
 * @value: its properties
 * @job: number of the job that starts or stops the unit, or 0
 * @down: the last report was a failure
 * @status: the exit code of the main process
 * @began_us: when the last start began
 * @left_us: when the unit last ceased to be active
 * @exited_us: when the main process ended
 * @asked_us: @left_us of the last stop that a job began, or 0
 * @invocation: the first 64 bits of its InvocationID, or 0
 */
struct unit_facts {
	char value[N_PROPERTIES][64];
	uint32_t job;
	bool down;
	int32_t status;
	uint64_t began_us, left_us, exited_us, asked_us;
	uint64_t invocation;
};

struct report {
	enum hb_service_state state;
	enum hb_service_reason reason;
};

/* The program of a unit. The incarnation is 0 if it is unknown. */
struct program {
	uint64_t incarnation;
	enum hb_service_phase phase;
};

#define IS(state, reason) \
	{ HB_SERVICE_STATE_##state, HB_SERVICE_REASON_##reason }

/* Whether a job is stopping a unit that has not failed */
bool rules_is_asked_to_stop(const struct unit_facts *unit);
/* What to tell the kernel, or NULL if the last report still holds */
const struct report *rules_report(const struct unit_facts *unit);
/* Bring @program, which the kernel was told last, up to date. */
void rules_follow(const struct unit_facts *unit, struct program *program);

#endif
