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

#define END_PROGRAM \
	"'ss -ulnp' shows this program. End it, or set another Port= in %s."
#define OPEN_PORT \
	"Open UDP port %u in the firewall. 'nft list ruleset' or 'firewall-cmd --list-all' shows its rules. 'ip rule' and 'ip xfrm policy' can drop packets too."
#define COPY_FILE \
	"If it is new, copy its cluster file to this node, and run 'hbctl apply'.%s"

/* A node that hears nothing sends a packet each second. */
#define UNKNOWN_MS	1500
#define STRANGE_ROUTER \
	" It can also be a router that uses another address than its peer here has; 'tcpdump -n udp port 3784 or udp port 4784' shows it."

/* A node that has not started yet needs a free port. */
static void check_port(struct hb_doctor *doc, const struct hb_rec *node)
{
	unsigned int port = hb_uint(node, HB_A_NODE_PORT) ?: HB_DEFAULT_PORT;

	if (node->tb[HB_A_NODE_NAME] || !hb_port_is_taken(port))
		return;
	hb_doctor_problem(doc, HB_PROBLEM_PORT,
			  HB_HOW(END_PROGRAM, HB_CLUSTER_FILE),
			  "Another program uses UDP port %u", port);
}

/* Other causes look like a firewall too, such as reverse path filtering. */
static bool is_explained(const struct hb_exam *exam, const struct hb_rec *path)
{
	hb_for_each_symptom(advice, &exam->found)
		if (advice->path == path && advice->level > HB_REMARK &&
		    (advice->cause == HB_CAUSE_RP_FILTER ||
		     advice->cause == HB_CAUSE_ADDRESS_HERE ||
		     advice->cause == HB_CAUSE_SHARED))
			return true;
	return false;
}

static enum hb_problem problem_of(enum hb_cause cause)
{
	if (cause == HB_CAUSE_FIREWALL || cause == HB_CAUSE_FIREWALL_IN ||
	    cause == HB_CAUSE_CONNTRACK)
		return HB_PROBLEM_FIREWALL;
	return cause == HB_CAUSE_MTU ? HB_PROBLEM_MTU : HB_PROBLEM_PEER_SILENT;
}

/* The same words as hbctl prints */
static struct hb_symptom *advice_add(struct hb_doctor *doc,
				     const struct hb_symptom *advice)
{
	const char *kind = hb_peer_is_bfd(advice->peer) ? "Router" : "Node";
	char name[HB_ADVICE_SIZE], how[HB_ADVICE_SIZE];
	struct hb_symptom *added;

	hb_advice_subject(advice, name, sizeof(name));
	snprintf(how, sizeof(how), "%s.", advice->how);
	*how = (char)toupper((unsigned char)*how);
	if (advice->path && hb_path_has_failed(advice->path) &&
	    advice->level == HB_NOTE && advice->cause != HB_CAUSE_REFUSED)
		added = hb_doctor_problem(doc, problem_of(advice->cause),
					  HB_ADVICE_TEXT(advice),
					  "%s %s is not up at %s", kind,
					  HB_ATTR(advice->peer, HB_A_PEER_NAME),
					  hb_path_roams(advice->path) ?
					  "any address" :
					  HB_FMT(hb_fmt_path, advice->path));
	else
		added = hb_doctor_problem(doc, HB_PROBLEM_NETWORK, how,
					  "%s %s: %s", kind, name,
					  advice->what);
	if (advice->level == HB_REMARK)
		added->level = HB_REMARK;
	added->cause = advice->cause;
	return added;
}

static void drop_add(struct hb_doctor *doc, struct hb_exam *exam,
		     const struct hb_rec *path, bool own, unsigned int port)
{
	struct hb_symptom advice = HB_ADVICE(.level = HB_NOTE, .path = path,
					     .peer = path->parent);
	const char *what = own ?
		"This machine drops its own heartbeats to %s" :
		"This machine receives heartbeats of %s, but drops them";
	struct hb_symptom *added;

	if (hb_conntrack_explains(exam, path, &advice)) {
		advice_add(doc, &advice);
		return;
	}
	added = hb_doctor_problem(doc, HB_PROBLEM_FIREWALL,
				  HB_HOW(OPEN_PORT,
					 hb_path_own_port(path, port)),
				  what, HB_ATTR(path->parent, HB_A_PEER_NAME));
	added->cause = own ? HB_CAUSE_FIREWALL : HB_CAUSE_FIREWALL_IN;
}

static void mismatch_add(struct hb_doctor *doc, const struct hb_net *net,
			 const struct hb_reach_result *reach)
{
	struct hb_symptom advice = HB_ADVICE(.level = HB_NOTE,
					     .path = reach->path,
					     .peer = reach->path->parent);

	if (reach->found == HB_REACH_HOPS) {
		hb_bfd_by_hops(reach->path, &advice);
	} else {
		hb_advise(&advice, HB_CAUSE_OTHER_DEVICE,
			  "the packets of the router arrive on %s",
			  HB_DEVICE(net, reach->device));
		hb_advise_how(&advice, "write this device after its address");
	}
	advice_add(doc, &advice);
}

/* Returns the path whose silence the packets explain, or NULL. */
static const struct hb_rec *check_paths(struct hb_doctor *doc,
					unsigned int port,
					const struct hb_list *peers,
					struct hb_exam *exam)
{
	struct hb_reach_result reach = hb_reach_examine(peers, port, exam);

	if (!reach.found || (reach.found == HB_REACH_DROPS_RX &&
			     is_explained(exam, reach.path)))
		return NULL;
	if (reach.found == HB_REACH_HOPS || reach.found == HB_REACH_DEVICE)
		mismatch_add(doc, &exam->net, &reach);
	else
		drop_add(doc, exam, reach.path,
			 reach.found == HB_REACH_DROPS_TX, port);
	return reach.path;
}

static bool is_in_trouble(const struct hb_health *health,
			  const struct hb_rec *peer)
{
	hb_for_each_symptom(symptom, &health->found)
		if (symptom->peer == peer && symptom->level >= HB_WARNING)
			return true;
	return false;
}

/* These causes are still reported when the peer is up again; see hbctl(8). */
static bool outlasts_its_fault(enum hb_cause cause)
{
	return cause == HB_CAUSE_REFUSED || cause == HB_CAUSE_TWIN ||
	       cause == HB_CAUSE_QUEUE;
}

/* Advice that only explains a state matters no more than that state, unless it
 * blames the firewall or the MTU.
 */
static void advice_rate(struct hb_doctor *doc, const struct hb_health *health,
			const struct hb_symptom *advice)
{
	struct hb_symptom *added = advice_add(doc, advice);

	if (advice->level == HB_NOTE && !is_in_trouble(health, advice->peer) &&
	    problem_of(advice->cause) == HB_PROBLEM_PEER_SILENT &&
	    !outlasts_its_fault(advice->cause))
		added->level = HB_NOTE;
}

static void check_peers(struct hb_doctor *doc, struct hb_health *health)
{
	struct hb_exam *exam = &health->exam;
	const struct hb_rec *explained;

	explained = check_paths(doc, hb_uint(health->node, HB_A_NODE_PORT),
				health->peers, exam);
	hb_for_each_symptom(advice, &exam->found)
		if (advice->path != explained ||
		    advice->cause != HB_CAUSE_SILENCE)
			advice_rate(doc, health, advice);
	hb_doctor_devices(doc, &exam->net, health->peers);
	hb_doctor_failover(doc, &exam->net, health->peers);
	hb_doctor_tables(doc, health);
}

static __u64 unknown_count(struct hb_conn *conn)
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
static void check_unknown_senders(struct hb_doctor *doc)
{
	__u64 before = unknown_count(doc->hb->conn);

	if (!before || poll(NULL, 0, UNKNOWN_MS) ||
	    unknown_count(doc->hb->conn) == before)
		return;
	hb_doctor_note(doc, HB_PROBLEM_NETWORK,
		       HB_HOW(COPY_FILE, has_router(&doc->hb->peers) ?
			      STRANGE_ROUTER : ""),
		       "A node that is not a peer here sends heartbeats to this node");
}

void hb_doctor_node(struct hb_doctor *doc, struct hb_health *health)
{
	struct hb *hb = doc->hb;

	check_port(doc, health->node);
	if (!health->idle)
		check_peers(doc, health);
	hb_doctor_symptoms(doc, health);
	if (has_router(&hb->peers))
		hb_doctor_flaps(doc, health);
	check_unknown_senders(doc);
	hb_doctor_groups(doc, &hb->groups);
	hb_doctor_layouts(doc, health);
	hb_doctor_moves(doc, health);
	hb_doctor_nexthops(doc);
	if (hb->groups.list.n && !access(HB_CLUSTER_FILE, R_OK) &&
	    !hb_symptoms_find(&health->found, HB_PROBLEM_FILE_REFUSED))
		hb_patroni_check_files(hb->conn, &doc->found);
	hb_patroni_check_versions(&hb->groups, &doc->found);
}
