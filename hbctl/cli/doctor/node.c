// SPDX-License-Identifier: GPL-2.0
/* What doctor checks about the node: its port and its peers */
#include <ctype.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "cli/doctor/doctor.h"
#include "cli/doctor/reach.h"
#include "cli/patroni/patroni.h"
#include "state/port.h"

/* A node that hears nothing sends a packet each second. */
#define STRANGER_MS	1500
#define STRANGE_ROUTER \
	" It can also be a router that uses another address than its peer here has; 'tcpdump -n udp port 3784 or udp port 4784' shows it."

/* A node that has not started yet needs a free port. */
static void check_port(struct hb_doctor *doc, const struct hb_rec *node)
{
	unsigned int port = hb_uint(node, HB_A_NODE_PORT) ?: HB_DEFAULT_PORT;

	if (node->tb[HB_A_NODE_NAME] || !hb_port_is_taken(port))
		return;
	hb_problem(doc, "port", "Another program uses UDP port %u.", port);
	hb_remedy(doc,
		  "'ss -ulnp' shows this program. End it, or set another Port= in %s.",
		  HB_CLUSTER_FILE);
}

/* Other causes look like a firewall too, such as reverse path filtering. */
static bool is_explained(const struct hb_exam *exam, const struct hb_rec *path)
{
	size_t i;

	for (i = 0; i < exam->n; i++)
		if (exam->v[i].path == path &&
		    exam->v[i].grade != HB_GRADE_NOTE &&
		    (!strcmp(exam->v[i].cause, "rp-filter") ||
		     !strcmp(exam->v[i].cause, "address-here") ||
		     !strcmp(exam->v[i].cause, "shared")))
			return true;
	return false;
}

static const char *check_of(const char *cause)
{
	if (!strncmp(cause, "firewall", strlen("firewall")) ||
	    !strcmp(cause, "conntrack"))
		return "firewall";
	return strcmp(cause, "mtu") ? "peer" : "mtu";
}

/* The same words as hbctl prints */
static void advice_print(struct hb_doctor *doc, const struct hb_advice *advice)
{
	const char *rest = strstr(advice->text, "; ") ?: "; ";
	const char *kind = hb_peer_is_bfd(advice->peer) ? "Router" : "Node";
	bool note = advice->grade == HB_GRADE_NOTE;
	char name[HB_ADVICE_SIZE];

	if (advice->path && hb_path_has_failed(advice->path) && !note &&
	    advice->grade != HB_GRADE_WARNING &&
	    strcmp(advice->cause, "refused") != 0) {
		hb_problem(doc, check_of(advice->cause),
			   "%s %s is not up at %s.", kind,
			   HB_ATTR(advice->peer, HB_A_PEER_NAME),
			   HB_FMT(hb_fmt_path, advice->path));
		doc->cause = advice->cause;
		hb_remedy(doc, "%s", advice->text);
		return;
	}
	hb_problem(doc, note ? NULL : "network", "%s %s: %.*s.", kind,
		   hb_advice_subject(advice, name, sizeof(name)),
		   (int)(strlen(advice->text) - (rest[2] ? strlen(rest) : 0)),
		   advice->text);
	doc->cause = advice->cause;
	snprintf(name, sizeof(name), "%s.", rest + 2);
	hb_remedy(doc, "%c%s", toupper((unsigned char)*name), name + 1);
}

static void drop_print(struct hb_doctor *doc, struct hb_exam *exam,
		       const struct hb_rec *path, bool own, unsigned int port)
{
	struct hb_advice advice = {
		.peer = path->parent, .path = path, .grade = HB_GRADE_CAUSE,
	};

	if (hb_conntrack_explains(exam, path, &advice)) {
		advice_print(doc, &advice);
		return;
	}
	hb_problem(doc, "firewall", own ?
		   "This machine drops its own heartbeats to %s." :
		   "This machine receives heartbeats of %s, but drops them.",
		   HB_ATTR(path->parent, HB_A_PEER_NAME));
	doc->cause = own ? "firewall" : "firewall-in";
	hb_remedy(doc,
		  "Open UDP port %u in the firewall. 'nft list ruleset' shows its rules. 'ip rule' and 'ip xfrm policy' can drop packets too.",
		  hb_path_own_port(path, port));
}

static void mismatch_print(struct hb_doctor *doc, const struct hb_net *net,
			   const struct hb_reach_result *reach)
{
	struct hb_advice advice = {
		.peer = reach->path->parent, .path = reach->path,
		.grade = HB_GRADE_CAUSE,
	};

	if (reach->found == HB_REACH_HOPS)
		hb_bfd_by_hops(reach->path, &advice);
	else
		hb_advise(&advice, "other-device",
			  "the packets of the router arrive on %s; write this device after its address",
			  HB_DEVICE(net, reach->device));
	advice_print(doc, &advice);
}

/* Returns the path whose silence the packets explain, or NULL. */
static const struct hb_rec *check_paths(struct hb_doctor *doc,
					unsigned int port,
					const struct hb_list *peers,
					struct hb_exam *exam)
{
	struct hb_reach_result reach = hb_reach_examine(peers, port,
							&exam->net);

	if (!reach.found || (reach.found == HB_REACH_DROPS_RX &&
			     is_explained(exam, reach.path)))
		return NULL;
	if (reach.found == HB_REACH_HOPS || reach.found == HB_REACH_DEVICE)
		mismatch_print(doc, &exam->net, &reach);
	else
		drop_print(doc, exam, reach.path,
			   reach.found == HB_REACH_DROPS_TX, port);
	return reach.path;
}

static void check_peers(struct hb_doctor *doc, struct hb_health *health)
{
	struct hb_exam *exam = &health->exam;
	const struct hb_advice *advice;
	const struct hb_rec *explained;

	explained = check_paths(doc, hb_uint(health->node, HB_A_NODE_PORT),
				health->peers, exam);
	hb_for_each(advice, exam->v, exam->n)
		if (advice->path != explained ||
		    strcmp(advice->cause, "silence") != 0)
			advice_print(doc, advice);
	hb_doctor_devices(doc, &exam->net, health->peers);
	hb_doctor_failover(doc, &exam->net, health->peers);
	hb_doctor_tables(doc, health);
}

static __u64 strangers_count(struct hb_conn *conn)
{
	struct hb_list stats = { };
	__u64 n = 0;

	hb_request(conn, HB_CMD_STATS_GET);
	if (!hb_send(conn, &stats) && stats.n)
		n = hb_uint(stats.v[0], HB_A_STATS_RX_DROP_PEER);
	hb_list_free(&stats);
	return n;
}

static bool has_router(const struct hb_list *peers)
{
	for (size_t i = 0; i < peers->n; i++)
		if (hb_peer_is_bfd(peers->v[i]))
			return true;
	return false;
}

/* Anybody can send such packets, so they are only a note. */
static void check_strangers(struct hb_doctor *doc)
{
	__u64 before = strangers_count(doc->hb->conn);

	if (!before || poll(NULL, 0, STRANGER_MS) ||
	    strangers_count(doc->hb->conn) == before)
		return;
	hb_problem(doc, NULL,
		   "A node that is no peer here sends heartbeats to this node.");
	hb_remedy(doc,
		  "If it is new, copy its cluster file to this node, and run 'hbctl apply'.%s",
		  has_router(&doc->hb->peers) ? STRANGE_ROUTER : "");
}

static void patroni_say(void *doc, const char *group, bool note,
			const char *what, const char *how)
{
	(void)group;
	hb_problem(doc, note ? NULL : "patroni", "%s.", what);
	hb_remedy(doc, "%s", how);
}

void hb_doctor_node(struct hb_doctor *doc, struct hb_health *health)
{
	const struct hb_patroni_ear ear = { patroni_say, doc };
	struct hb *hb = doc->hb;

	check_port(doc, health->node);
	if (!health->idle)
		check_peers(doc, health);
	hb_doctor_symptoms(doc, health);
	if (has_router(&hb->peers))
		hb_doctor_flaps(doc, &hb->peers);
	check_strangers(doc);
	hb_doctor_groups(doc, &hb->groups);
	hb_doctor_nexthops(doc);
	if (hb->groups.list.n && !access(HB_CLUSTER_FILE, R_OK) &&
	    !hb_health_find(health, HB_PROBLEM_FILE_REFUSED))
		hb_patroni_check_files(hb->conn, &ear);
}
