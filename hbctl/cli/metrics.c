// SPDX-License-Identifier: GPL-2.0
/* hbctl metrics: the text format of Prometheus. */
#include <stdio.h>
#include <stdlib.h>

#include "cli/health/show.h"
#include "cli/workers/views.h"

/**
 * struct metric - a metric, with one value for each node, peer or path
 * @name: the name without the prefix hb_
 * @help: one line
 * @attr: attribute with the value; a state becomes a label, and the value is 1
 */
struct metric {
	const char *name;
	const char *help;
	unsigned int attr;
};

static const struct metric of_node[] = {
	{ "mistakes_total", "Peers reported down that had been alive.",
	  HB_A_STATS_MISTAKES },
	{ "stalls_total", "Pauses of this machine that delayed detection.",
	  HB_A_STATS_STALLS },
	{ "tx_refused_total", "Packets that this machine's firewall refused.",
	  HB_A_STATS_TX_REFUSED },
	{ "tx_dropped_total", "Packets that a device of this machine dropped.",
	  HB_A_STATS_TX_DROPPED },
	{ "fence_overruns_total", "Fences that were not done in their time.",
	  HB_A_STATS_FENCE_OVERRUNS },
	{ }
};

/* Large clusters have many peers and paths, so these tables stay short. */
static const struct metric of_peers[] = {
	{ "peer_state", "State of the peer; the value is always 1.",
	  HB_A_PEER_STATE },
	{ "peer_downs_total", "Failures of the peer.", HB_A_PEER_DOWNS },
	{ }
};

static const struct metric of_paths[] = {
	{ "path_state", "State of the path; the value is always 1.",
	  HB_A_PATH_STATE },
	{ "path_lost_total", "Heartbeats that were lost on the path.",
	  HB_A_PATH_RX_LOST },
	{ "path_rtt_seconds", "Last round-trip time.", HB_A_PATH_RTT_NS },
	{ "path_extra_seconds", "Extra time of the path; absent without any.",
	  HB_A_PATH_EXTRA_US },
	{ }
};

static const struct metric of_services[] = {
	{ "service_state", "State of the service; the value is always 1.",
	  HB_A_SERVICE_STATE },
	{ }
};

static const struct metric of_groups[] = {
	{ "group_state", "Quorum of this node; the value is always 1.",
	  HB_A_GROUP_STATE },
	{ "group_members", "Members of the group.", HB_A_GROUP_MEMBERS },
	{ "group_present", "Members that are heard and have the same settings.",
	  HB_A_GROUP_PRESENT },
	{ "group_changing", "1 during a change of the group; absent otherwise.",
	  HB_A_GROUP_CHANGING },
	{ "address_held", "1 if this node holds the virtual IPs, or 0.",
	  HB_A_GROUP_HOLDS },
	{ "address_holders_total", "New holders of the virtual IPs.",
	  HB_A_GROUP_HOLDER_CHANGES },
	{ "address_drops_total", "Packets dropped for lack of the lease.",
	  HB_A_GROUP_GATE_DROPS },
	{ "lease_state", "Lease of this node; the value is always 1.",
	  HB_A_GROUP_LEASE_STATE },
	{ }
};

/* @before separates the label from what precedes it. */
static void label_print(char before, const char *name, const char *text)
{
	FILE *fp = stdout;

	putc_unlocked(before, fp);
	fputs_unlocked(name, fp);
	putc_unlocked('=', fp);
	putc_unlocked('"', fp);
	for (; *text; text++) {
		if (*text == '\\' || *text == '"')
			putc_unlocked('\\', fp);
		putc_unlocked(*text, fp);
	}
	putc_unlocked('"', fp);
}

static const char *state_of(const struct hb_rec *peer)
{
	if (hb_peer_is_excused(peer))
		return "maintenance";
	return hb_peer_is_withdrawn(peer) ? "withdrawn" : NULL;
}

static void labels_print(const struct metric *m, const struct hb_rec *rec)
{
	const struct hb_rec *peer = rec->parent ?: rec;

	if (hb_is(rec, "service")) {
		label_print('{', "service", HB_ATTR(rec, HB_A_SERVICE_NAME));
		label_print(',', "peer", HB_ATTR(rec, HB_A_SERVICE_NODE));
	} else if (hb_is(rec, "group")) {
		label_print('{', "group", HB_ATTR(rec, HB_A_GROUP_NAME));
	} else {
		label_print('{', "peer", HB_ATTR(peer, HB_A_PEER_NAME));
	}
	if (rec != peer) {
		label_print(',', "path", HB_ATTR(rec, HB_A_PATH_INDEX));
		/* A new address must not begin a new series. */
		label_print(',', "address", hb_path_roams(rec) ? "any" :
			    HB_FMT(hb_fmt_path, rec));
	}
	if (rec->set->attrs[m->attr].kind == HB_KIND_ENUM)
		label_print(',', "state",
			    (hb_is(rec, "peer") ? state_of(peer) : NULL) ?:
			    HB_ATTR(rec, m->attr));
	putchar_unlocked('}');
}

/* The rest of a line. Times are in seconds. */
static void number_print(enum hb_kind kind, __u64 val)
{
	__u64 unit = kind == HB_KIND_US ? 1000000 :
		     kind == HB_KIND_NS ? 1000000000 : 1;
	char text[32];
	struct hb_buf out = hb_buf_start(text, sizeof(text));

	hb_buf_add(&out, " ");
	hb_buf_uint(&out, kind == HB_KIND_ENUM ? 1 : val / unit, 1);
	if (unit > 1) {
		hb_buf_add(&out, ".");
		hb_buf_uint(&out, val % unit, kind == HB_KIND_US ? 6 : 9);
	}
	hb_buf_add(&out, "\n");
	fputs_unlocked(text, stdout);
}

static void value_print(const struct metric *m, const struct hb_rec *rec)
{
	/* A ring has thousands of groups. */
	if (!rec->tb[m->attr] ||
	    (hb_is(rec, "group") && rec->tb[HB_A_GROUP_SUBJECT]))
		return;
	fputs_unlocked("hb_", stdout);
	fputs_unlocked(m->name, stdout);
	if (!hb_is(rec, "stats"))
		labels_print(m, rec);
	number_print(rec->set->attrs[m->attr].kind, hb_uint(rec, m->attr));
}

/* An alert would take the state of a spare path for a failure. */
static void paths_print(const struct metric *m, const struct hb_rec *peer,
			struct hb_exam *exam)
{
	hb_for_each_path(path, peer)
		if (m->attr != HB_A_PATH_STATE || !hb_path_is_spare(exam, path))
			value_print(m, path);
}

/* With @exam, the metrics are those of the paths in a list of peers. */
static void metrics_print(const struct metric *m, const struct hb_list *list,
			  struct hb_exam *exam)
{
	const char *type;
	size_t i;

	for (; m->name; m++) {
		type = strstr(m->name, "_total") ? "counter" : "gauge";
		printf("# HELP hb_%s %s\n# TYPE hb_%s %s\n", m->name, m->help,
		       m->name, type);
		for (i = 0; i < list->n; i++) {
			if (exam)
				paths_print(m, list->v[i], exam);
			else
				value_print(m, list->v[i]);
		}
	}
}

/* The other peers are too many for a line that would say nothing. */
static void info_print(const struct hb_list *peers)
{
	puts("# HELP hb_peer_info A router or a peer with an owner; always 1.");
	puts("# TYPE hb_peer_info gauge");
	hb_for_each(peer, peers->v, peers->n) {
		if (!hb_peer_is_bfd(*peer) && !hb_peer_is_owned(*peer))
			continue;
		printf("hb_peer_info");
		label_print('{', "peer", HB_ATTR(*peer, HB_A_PEER_NAME));
		label_print(',', "protocol",
			    HB_ATTR(*peer, HB_A_PEER_PROTOCOL));
		label_print(',', "owner", HB_ATTR(*peer, HB_A_PEER_OWNER));
		label_print(',', "service", HB_ATTR(*peer, HB_A_PEER_SERVICE));
		puts("} 1");
	}
}

static void view_print(const struct hb_view *view)
{
	size_t counts[HB_VIEW_STATES] = { };

	hb_for_each(w, view->v, view->n)
		counts[w->state]++;
	for (size_t i = 0; i < HB_VIEW_STATES; i++) {
		printf("hb_workers");
		label_print('{', "service", view->service);
		label_print(',', "state_file", view->file);
		label_print(',', "state", hb_view_states[i]);
		printf("} %zu\n", counts[i]);
	}
}

static void workers_print(void)
{
	struct hb_views all = hb_views_read();

	puts("# HELP hb_workers Workers that hbctl workers has in this state.");
	puts("# TYPE hb_workers gauge");
	hb_for_each(view, all.v, all.n)
		if (!view->fault)
			view_print(view);
	hb_views_free(&all);
}

/* How often the cause of @first occurs, or 0 if an earlier advice has it */
static unsigned int count_cause(const struct hb_exam *exam,
				const struct hb_symptom *first)
{
	unsigned int n = 0;

	hb_for_each_symptom(advice, &exam->found) {
		if (!hb_advice_is_sure(advice) || advice->cause != first->cause)
			continue;
		if (advice < first)
			return 0;
		n += 1 + advice->more;
	}
	return n;
}

static void problems_print(const struct hb_exam *exam)
{
	unsigned int n;

	puts("# HELP hb_problems Peers and paths that hbctl has advice for.");
	puts("# TYPE hb_problems gauge");
	hb_for_each_symptom(advice, &exam->found) {
		n = hb_advice_is_sure(advice) ? count_cause(exam, advice) : 0;
		if (n)
			printf("hb_problems{cause=\"%s\"} %u\n",
			       hb_cause_words[advice->cause], n);
	}
}

static int by_labels(const void *va, const void *vb)
{
	const struct hb_symptom *a = va, *b = vb;

	return (int)b->level - (int)a->level ?:
	       (int)a->problem - (int)b->problem ?:
	       strverscmp(a->subject, b->subject);
}

/* The exporter drops the whole file if two lines have the same labels. */
static void health_print(struct hb_health *health)
{
	struct hb_symptom *v = health->found.v;
	size_t n = health->found.n, first, i;

	puts("# HELP hb_health_status 0 is OK, 1 a warning, and 2 critical.");
	puts("# TYPE hb_health_status gauge");
	printf("hb_health_status %d\n", health->level - HB_NOTE);
	puts("# HELP hb_symptoms What keeps hb from protecting this node.");
	puts("# TYPE hb_symptoms gauge");
	if (n)
		qsort(v, n, sizeof(*v), by_labels);
	for (first = 0; first < n && v[first].level > HB_REMARK;
	     first = i) {
		for (i = first; i < n && !by_labels(v + i, v + first); )
			i++;
		printf("hb_symptoms");
		label_print('{', "problem", hb_problem_words[v[first].problem]);
		label_print(',', "level", hb_level_words[v[first].level]);
		label_print(',', "subject", v[first].subject);
		printf("} %zu\n", i - first);
	}
}

int hb_metrics(struct hb *hb, int, char **)
{
	struct hb_health health;
	int code = hb_read(hb, HB_STATS | HB_PEERS, "metrics", NULL) ?:
		   hb_health_read(hb, "metrics", HB_HEALTH_METRICS, 0, &health);

	if (code)
		return code;
	metrics_print(of_node, &hb->stats, NULL);
	metrics_print(of_peers, &hb->peers, NULL);
	info_print(&hb->peers);
	metrics_print(of_paths, &hb->peers, &health.exam);
	problems_print(&health.exam);
	metrics_print(of_services, &hb->services, NULL);
	workers_print();
	metrics_print(of_groups, &hb->groups.list, NULL);
	health_print(&health);
	hb_health_free(&health);
	return 0;
}
