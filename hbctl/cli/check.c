// SPDX-License-Identifier: GPL-2.0
/* hbctl check: one line and the exit codes of a monitoring plugin, as Icinga,
 * Nagios and others expect them.
 */
#include <stdio.h>

#include "base/parse.h"
#include "cli/health/show.h"
#include "cli/health/symptom.h"

/* More would not fit into the buffers of some monitoring systems. */
#define ADVICE_MAX	3

enum status {
	STATUS_OK,
	STATUS_WARNING,
	STATUS_CRITICAL,
	STATUS_UNKNOWN,
};

static const char *const words[] = { "OK", "WARNING", "CRITICAL", "UNKNOWN" };

/* A bar would begin the performance data. */
static void text_print(const char *before, const char *text)
{
	fputs(before, stdout);
	for (; *text; text++)
		putchar(*text == '|' ? '?' : *text);
}

/* @arg points to what comes before the next text. */
static void symptom_print(void *arg, const char *what,
			  const struct hb_symptom *)
{
	const char **before = arg;

	text_print(*before, what);
	*before = "; ";
}

static bool is_state(const struct hb_symptom *symptom)
{
	return symptom->peer;
}

/* Warnings come first, because nothing else in the line shows them. */
static void advice_print(const struct hb_exam *exam)
{
	char subject[HB_ADVICE_SIZE];
	unsigned int printed = 0;
	enum hb_level level;

	for (level = HB_WARNING; level >= HB_NOTE; level--) {
		hb_for_each_symptom(advice, &exam->found) {
			if (advice->level != level || advice->guess ||
			    ++printed > ADVICE_MAX)
				continue;
			text_print(". ", hb_advice_subject(advice, subject,
							   sizeof(subject)));
			text_print(": ", HB_ADVICE_TEXT(advice));
		}
	}
	if (printed > ADVICE_MAX)
		printf(". 'hbctl' explains %u more", printed - ADVICE_MAX);
	if (hb_exam_is_open(exam, HB_NOTE))
		printf(". %s", HB_ADVICE_DEEPER);
}

/* Whoever is woken first wants to know whether clients are served. */
static void holders_print(const struct hb_health *health, const char **before)
{
	const struct hb_list *groups = &health->groups->list;
	struct hb_forecast f;

	hb_for_each(group, groups->v, health->idle ? 0 : groups->n) {
		if (!hb_group_floats(*group))
			continue;
		hb_health_forecast(health, *group, &f);
		symptom_print(before, HB_FMT(hb_standby_text, &f), NULL);
	}
}

static void line_print(const struct hb_health *health, enum status status)
{
	const struct hb_set *set = hb_operations[HB_CMD_PEER_GET].set;
	const struct hb_names *states = set->attrs[HB_A_PEER_STATE].names;
	size_t counts[HB_STATE_ADMIN_DOWN + 1] = { }, i;
	const char *before = "";
	__u64 state;

	for (i = 0; i < health->n_peers; i++) {
		state = hb_uint(health->peers->v[i], HB_A_PEER_STATE);
		if (state < ARRAY_SIZE(counts))
			counts[state]++;
	}
	printf("HB %s - ", words[status]);
	holders_print(health, &before);
	if (health->n_peers && !health->idle) {
		printf("%s%zu of %zu peers up", before, counts[HB_STATE_UP],
		       health->n_peers);
		before = ": ";
		hb_symptoms_print(health, is_state, symptom_print, &before);
		before = "; ";
	}
	hb_symptoms_print(health, hb_symptom_is_extra, symptom_print, &before);
	advice_print(&health->exam);
	/* The performance data */
	for (i = 0; status != STATUS_UNKNOWN && i < ARRAY_SIZE(counts); i++)
		printf("%s %s=%zu", i ? "" : " |", states->v[i], counts[i]);
	putchar('\n');
}

static enum status status_of(const struct hb_health *health)
{
	if (health->level == HB_CRITICAL)
		return STATUS_CRITICAL;
	if (!health->n_peers)
		return STATUS_UNKNOWN;
	return health->level == HB_WARNING ? STATUS_WARNING : STATUS_OK;
}

/* Only all peers tell whether hb is stopped here, and whether a maintenance of
 * this node explains a silence.
 */
static int named_read(struct hb *hb, int argc, char **argv, size_t *some)
{
	int code = hb_read_named(hb, "check", argc, argv);

	if (code || !hb->peers.n)
		return code;
	hb_request(hb->conn, HB_CMD_NODE_GET);
	if (hb_send(hb->conn, &hb->node) || !hb_peers_show_work(&hb->peers) ||
	    hb_uint(hb->node.v[0], HB_A_NODE_MAINTENANCE_US))
		code = hb_read(hb, HB_PEERS, "check", NULL);
	return code ?: hb_peers_pick(hb, argc, argv, some);
}

/* [NAME...] */
int hb_check(struct hb *hb, int argc, char **argv)
{
	struct hb_health health;
	enum status status;
	size_t some = 0;
	int code;

	hb_fail_as(hb->out.json ? NULL : "HB UNKNOWN - ");
	code = argc ? named_read(hb, argc, argv, &some) :
		      hb_read(hb, HB_PEERS, "check", NULL);
	if (code || hb_health_read(hb, "check", 0, some, &health))
		return STATUS_UNKNOWN;
	status = status_of(&health);
	if (hb->out.json) {
		hb_out_array(&hb->out, NULL);
		hb_health_json(&hb->out, NULL, &health);
		hb_out_array_end(&hb->out);
	} else {
		line_print(&health, status);
	}
	hb_health_free(&health);
	return status;
}
