// SPDX-License-Identifier: GPL-2.0
/* hbctl top: the holders of addresses, and the symptoms that no table shows */
#include <sys/param.h>

#include "base/clock.h"
#include "cli/top/top.h"
#include "forecast/forecast.h"

#define PERIOD_NS	NS_PER_SEC
/* An examination can read the cluster file, but takes a twentieth of the time
 * at most.
 */
#define PAUSES		19

static bool is_missing(const struct hb_symptom *symptom)
{
	return symptom->level > HB_REMARK && !symptom->peer &&
	       symptom->problem != HB_PROBLEM_SERVICE &&
	       symptom->problem != HB_PROBLEM_ALONE &&
	       symptom->problem != HB_PROBLEM_NO_PEERS;
}

static void symptom_keep(struct hb_top *top, const struct hb_symptom *symptom)
{
	struct hb_top_symptom *kept = top->symptoms + top->n_symptoms;

	kept->level = symptom->level;
	snprintf(kept->text, sizeof(kept->text), "%s", symptom->what);
}

static void holders_keep(struct hb_top *top, const struct hb_groups *groups)
{
	struct hb_top_holder *kept;
	struct hb_forecast f;

	top->n_holders = 0;
	hb_for_each(group, groups->list.v, groups->list.n) {
		if (!hb_group_elects(*group) ||
		    top->n_holders == HB_TOP_HOLDERS)
			continue;
		hb_forecast_read(&f, *group, groups, &top->peers, top->node);
		kept = &top->holders[top->n_holders++];
		kept->held = f.holder != HB_NO_MEMBER;
		kept->has_successor = hb_forecast_successor(&f) != HB_NO_MEMBER;
		hb_fmt_printf(kept->text, sizeof(kept->text), "%s %s",
			      HB_FMT(hb_addresses_text, *group),
			      HB_FMT(hb_forecast_text, &f));
	}
}

/* A move must show at once, and not only with the next examination. */
static void holders_read(struct hb_top *top)
{
	struct hb_listener silence = { };
	struct hb_groups groups = { };

	hb_listen(&silence);
	if (!hb_groups_read(top->hb->conn, "top", &groups))
		holders_keep(top, &groups);
	hb_unlisten(&silence);
	hb_groups_free(&groups);
}

void hb_top_examine(struct hb_top *top, const struct hb_rec *node)
{
	__u64 begin = hb_clock_ns(CLOCK_MONOTONIC), end;
	struct hb_listener silence = { };
	struct hb_groups groups = { };
	struct hb_health health = {
		top->hb->conn, HB_HEALTH_QUICK, node, &top->peers, top->peers.n,
		&top->services, &groups,
	};

	if (begin < top->health_ns && top->n_holders)
		holders_read(top);
	if (begin < top->health_ns)
		return;
	hb_listen(&silence);
	if (!hb_groups_read(health.conn, "top", &groups)) {
		holders_keep(top, &groups);
		hb_health_examine(&health);
		top->n_symptoms = 0;
	}
	hb_unlisten(&silence);
	hb_for_each_symptom(symptom, &health.found) {
		if (!is_missing(symptom))
			continue;
		if (top->n_symptoms < HB_TOP_SYMPTOMS)
			symptom_keep(top, symptom);
		top->n_symptoms++;
	}
	hb_health_free(&health);
	hb_groups_free(&groups);
	end = hb_clock_ns(CLOCK_MONOTONIC);
	top->health_ns = end + MAX(PERIOD_NS, PAUSES * (end - begin));
}
