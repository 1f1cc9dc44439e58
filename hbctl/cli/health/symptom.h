/* SPDX-License-Identifier: GPL-2.0 */
/* The parts of an examination, and how they tell what they find */
#ifndef HB_HEALTH_SYMPTOM_H
#define HB_HEALTH_SYMPTOM_H

#include "base/array.h"
#include "base/clock.h"
#include "cli/health/health.h"
#include "cluster/roster.h"
#include "forecast/forecast.h"
#include "plan/record.h"

/* For this time, an absence that somebody has planned needs no maintenance. */
#define HB_GRACE_NS	(600 * NS_PER_SEC)

/* Nothing tells the module from hb-witness, which has no hbctl. */
#define HB_APPLY_ON_EACH \
	"run 'hbctl apply' on each, or restart its hb-witness."
#define HB_SAME_FILE	"Give all members the same file, and " HB_APPLY_ON_EACH

#define hb_symptom_add(health, ...) \
	hb_symptoms_add(&(health)->found, __VA_ARGS__)

/**
 * struct hb_machine - how this machine runs hb
 * @has_file: there is a cluster file, or its folder is closed to this user
 * @managed: the file is meant for this network namespace
 * @systemd: systemd runs, and its units work in this network namespace
 * @needs: what the file asks of the daemons, as far as that is known
 */
struct hb_machine {
	bool has_file, managed, systemd;
	struct hb_needs needs;
};

/* machine.c: fill in @machine, and call the parts up to units.c. */
void hb_machine_examine(struct hb_health *health, struct hb_machine *machine);
void hb_file_examine(struct hb_health *health, struct hb_machine *machine,
		     const struct hb_record *record);
void hb_daemons_examine(struct hb_health *health,
			const struct hb_machine *machine);
void hb_module_examine(struct hb_health *health, bool managed);
void hb_checks_examine(struct hb_health *health);
void hb_workers_examine(struct hb_health *health);
/* units.c */
void hb_metrics_examine(struct hb_health *health);
/* A symptom if this unit is installed, but will not start at the next boot */
void hb_unit_examine(struct hb_health *health, const char *unit);
/* targets.c: whether a unit waits for a target that hb-act starts */
bool hb_targets_are_used(void);
void hb_targets_examine(struct hb_health *health);

/* The units that are linked to the targets, and can be loaded */
struct hb_followers {
	struct hb_follower {
		char *target, *unit;
	} *v;
	size_t n;
};

/* followers.c: have they failed, and do their targets name anything? */
void hb_followers_examine(struct hb_health *health,
			  const struct hb_followers *all);
void hb_instances_examine(struct hb_health *health,
			  const struct hb_followers *all);

/* What the kernel knows */
bool hb_node_is_idle(const struct hb_health *health);
void hb_node_examine(struct hb_health *health,
		     const struct hb_machine *machine);
void hb_peers_examine(struct hb_health *health,
		      const struct hb_machine *machine);
void hb_services_examine(struct hb_health *health);
void hb_sockets_examine(struct hb_health *health);
void hb_groups_examine(struct hb_health *health);
void hb_ring_examine(struct hb_health *health,
		     const struct hb_machine *machine);
void hb_members_examine(struct hb_health *health,
			const struct hb_roster *roster);
void hb_floating_examine(struct hb_health *health);
void hb_runs_examine(struct hb_health *health);
bool hb_is_among_holders(const struct hb_health *health,
			 const struct hb_rec *group);
void hb_starts_examine(struct hb_health *health);
void hb_yields_examine(struct hb_health *health);
void hb_forecast_examine(struct hb_health *health);
void hb_fences_examine(struct hb_health *health);
void hb_overrun_examine(struct hb_health *health);

/* lossy.c */
void hb_losses_examine(struct hb_health *health, const struct hb_rec *peer);
/* The paths on the device of an address that this node holds */
void hb_lossy_examine(struct hb_health *health, const struct hb_rec *group,
		      const struct hb_rec *address);

/* colocated.c */
void hb_colocated_examine(struct hb_health *health,
			  const struct hb_forecast *f);

/* forecast.c */
void hb_health_forecast(const struct hb_health *health,
			const struct hb_rec *group, struct hb_forecast *f);

/* starts.c: fill @health->events before anything is excused. */
void hb_starts_read(struct hb_health *health);
/* Whether a member backs nobody yet */
bool hb_member_waits(const struct hb_rec *member);
/* Whether another member is back after a goodbye, and does not vote yet */
bool hb_member_has_returned(const struct hb_health *health,
			    const struct hb_rec *member);
/* Whether it restarts, and has not voted since its previous start */
bool hb_member_restarts_too_often(const struct hb_health *health,
				  const struct hb_rec *member);

/* planned.c */
bool hb_member_is_self(const struct hb_health *health,
		       const struct hb_rec *member);
/* NULL for this node */
const struct hb_rec *hb_member_peer(const struct hb_health *health,
				    const struct hb_rec *member);
/* Make notes of the symptoms that this node's own maintenance explains. */
void hb_maintenance_excuse(struct hb_health *health);
bool hb_peer_is_away_on_purpose(const struct hb_rec *peer);
/* Whether a member is in maintenance, or in any part of a reboot */
bool hb_member_is_excused(const struct hb_health *health,
			  const struct hb_rec *member);
/* Whether it cannot serve only because its service is in maintenance */
bool hb_member_is_serviced(const struct hb_health *health,
			   const struct hb_rec *group,
			   const struct hb_rec *member);

/* maintenance.c: the symptom of a maintenance that lasts @us longer. @peer is
 * NULL for this node.
 */
void hb_maintenance_add(struct hb_health *health, const struct hb_rec *peer,
			__u64 us);
/* Whether this node or the peer has announced one */
bool hb_maintenance_covers(const struct hb_rec *peer);
/* The level of a fault on the way to a peer, which can be NULL */
enum hb_level hb_link_level(const struct hb_rec *peer);
void hb_maintenance_examine(struct hb_health *health,
			    const struct hb_rec *peer);

#endif
