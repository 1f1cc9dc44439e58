// SPDX-License-Identifier: GPL-2.0
/* Read what an examination needs, and print its result. */
#include <string.h>

#include "base/remedy.h"
#include "cli/health/show.h"

/* More symptoms of one kind would push the others off the screen. */
#define SAME_MAX	10
/* These are long, and a monitoring system cuts the line of check. */
#define KEPT_OUT_MAX	4

int hb_health_result(const struct hb_health *health, const char *verb)
{
	if (!health->err)
		return 0;
	return hb_fail(hb_error_exit(-health->err),
		       "%s: cannot read the events: %s", verb,
		       strerror(-health->err));
}

int hb_health_read(struct hb *hb, const char *verb, unsigned int flags,
		   size_t some, struct hb_health *health)
{
	int code = some ? hb_read_services_of_peers(hb, verb, some) :
			  hb_read(hb, HB_SERVICES | HB_GROUPS, verb, NULL);

	if (code)
		return code;
	/* The peers are worth a report even without the node. */
	if (!hb->node.n) {
		hb_request(hb->conn, HB_CMD_NODE_GET);
		(void)hb_send(hb->conn, &hb->node);
	}
	*health = (struct hb_health){
		.conn = hb->conn,
		.flags = flags | (some ? HB_HEALTH_SOME : 0),
		.node = hb->node.n ? hb->node.v[0] : NULL,
		.peers = &hb->peers,
		.n_peers = some ?: hb->peers.n,
		.services = &hb->services,
		.groups = &hb->groups,
	};
	hb_health_examine(health);
	code = hb_health_result(health, verb);
	if (code)
		hb_health_free(health);
	return code;
}

bool hb_symptom_is_extra(const struct hb_symptom *symptom)
{
	return symptom->level > HB_REMARK && !symptom->peer &&
	       symptom->problem != HB_PROBLEM_NETWORK;
}

void hb_symptoms_print(const struct hb_health *health, hb_symptom_test *test,
		       hb_symptom_fn *print, void *arg)
{
	const struct hb_symptom *v = health->found.v;
	size_t all = health->found.n, first, i, n, most;
	char text[32];

	for (first = 0; first < all; first = i) {
		n = 0;
		most = v[first].problem == HB_PROBLEM_KEPT_OUT ? KEPT_OUT_MAX :
								 SAME_MAX;
		for (i = first; i < all && v[i].level == v[first].level &&
		     v[i].problem == v[first].problem; i++)
			if (test(&v[i]) && ++n <= most)
				print(arg, v[i].what, &v[i]);
		if (n <= most)
			continue;
		snprintf(text, sizeof(text), "and %zu more", n - most);
		print(arg, text, &v[i - 1]);
	}
}

const char *hb_full_stop(const char *text)
{
	return *text && text[strlen(text) - 1] == '?' ? "" : ".";
}

static void remedy_print(const struct hb_symptom *symptom)
{
	printf("%s%s%s\n    %s\n",
	       symptom->level == HB_CRITICAL ? "CRITICAL: " :
	       symptom->level < HB_WARNING ? "Note: " : "",
	       symptom->what, hb_full_stop(symptom->what), symptom->how);
}

/* An outage must not hide behind notes. */
void hb_remedies_print(const struct hb_symptoms *all)
{
	hb_for_each_symptom(symptom, all)
		if (symptom->level == HB_CRITICAL)
			remedy_print(symptom);
	hb_for_each_symptom(symptom, all)
		if (symptom->level != HB_CRITICAL)
			remedy_print(symptom);
}

void hb_health_json(struct hb_out *out, const char *key,
		    const struct hb_health *health)
{
	hb_out_obj(out, key);
	hb_out_str(out, "status", NULL, hb_health_word(health));
	hb_out_array(out, "symptoms");
	hb_for_each_symptom(symptom, &health->found) {
		if (symptom->level == HB_REMARK)
			continue;
		hb_out_obj(out, NULL);
		hb_out_str(out, "problem", NULL,
			   hb_problem_words[symptom->problem]);
		hb_out_str(out, "level", NULL, hb_level_words[symptom->level]);
		hb_out_str(out, "subject", NULL, symptom->subject);
		hb_out_str(out, "text", NULL, symptom->what);
		hb_out_str(out, "remedy", NULL, symptom->how);
		hb_out_obj_end(out);
	}
	hb_out_array_end(out);
	hb_out_obj_end(out);
}
