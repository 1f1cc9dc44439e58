// SPDX-License-Identifier: GPL-2.0
/* Call all parts of an examination, and put the worst symptoms first. */
#include <stdlib.h>

#include "cli/health/patroni.h"
#include "cli/health/symptom.h"

/* Two copies of a member can vote for two nodes at once. */
static enum hb_level twin_level(const struct hb_health *health,
				const struct hb_rec *peer)
{
	return hb_groups_vote_with(health->groups,
				   hb_str(peer, HB_A_PEER_NAME)) ?
	       HB_CRITICAL : HB_WARNING;
}

/* The other advice explains a state that is a symptom already. */
static void network_examine(struct hb_health *health)
{
	char subject[HB_ADVICE_SIZE];

	hb_examine(health->conn, health->peers->v, health->n_peers,
		   health->flags & HB_HEALTH_QUICK, &health->exam);
	hb_for_each_symptom(advice, &health->exam.found)
		if (advice->level == HB_WARNING)
			hb_symptom_add(health, advice->cause == HB_CAUSE_TWIN ?
				       twin_level(health, advice->peer) :
				       hb_link_level(advice->peer),
				       HB_PROBLEM_NETWORK,
				       hb_cause_words[advice->cause],
				       "Run 'hbctl doctor'.", "%s: %s",
				       hb_advice_subject(advice, subject,
							 sizeof(subject)),
				       HB_ADVICE_TEXT(advice));
}

static int by_weight(const void *va, const void *vb)
{
	const struct hb_symptom *a = va, *b = vb;

	return (int)b->level - (int)a->level ?:
	       (int)a->problem - (int)b->problem ?:
	       (a->order > b->order) - (a->order < b->order);
}

void hb_health_examine(struct hb_health *health)
{
	bool whole = !(health->flags & HB_HEALTH_SOME);
	struct hb_symptoms *found = &health->found;
	struct hb_machine machine = { };

	health->idle = hb_node_is_idle(health);
	if (whole || health->idle)
		hb_machine_examine(health, &machine);
	if (health->flags & HB_HEALTH_REBOOT)
		return;
	hb_node_examine(health, &machine);
	if (!health->idle) {
		network_examine(health);
		hb_peers_examine(health, &machine);
		hb_services_examine(health);
	}
	if (machine.systemd && health->flags & HB_HEALTH_THOROUGH)
		hb_sockets_examine(health);
	if (whole && health->groups->list.n) {
		hb_starts_read(health);
		hb_groups_examine(health);
		hb_overrun_examine(health);
		if (!health->idle) {
			hb_ring_examine(health, &machine);
			hb_floating_examine(health);
			hb_runs_examine(health);
			hb_starts_examine(health);
			hb_yields_examine(health);
			hb_forecast_examine(health);
			hb_fences_examine(health);
			hb_patroni_check(health->conn, health->groups, found);
		}
	}
	hb_maintenance_excuse(health);
	if (found->n)
		qsort(found->v, found->n, sizeof(*found->v), by_weight);
	health->level = hb_symptoms_level(found);
}

const char *hb_health_word(const struct hb_health *health)
{
	return health->level > HB_NOTE ? hb_level_words[health->level] : "ok";
}

void hb_health_free(struct hb_health *health)
{
	hb_symptoms_free(&health->found);
	hb_list_free(&health->events);
	hb_exam_free(&health->exam);
	*health = (struct hb_health){ };
}
