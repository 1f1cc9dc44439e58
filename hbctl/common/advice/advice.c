// SPDX-License-Identifier: GPL-2.0
/* Examine peers: explain the paths that have failed, and find the problems that
 * the states do not show.
 */
#include <stdio.h>
#include <stdlib.h>

#include "advice/advice.h"
#include "base/array.h"
#include "base/clock.h"

/* For this time, a fault that has ended still explains the last alarm. */
#define LATELY_NS	(600 * NS_PER_SEC)
/* The kernel notices a twin only now and then. */
#define TWIN_NS		(30 * NS_PER_SEC)

static void add(struct hb_exam *exam, const struct hb_symptom *advice)
{
	if (advice->cause)
		hb_symptoms_copy(&exam->found, advice);
}

static bool says_the_same(const struct hb_symptom *a,
			  const struct hb_symptom *b)
{
	return !strcmp(a->what, b->what) && !strcmp(a->how, b->how);
}

/* A fault of this machine concerns many peers, but needs only one sentence.
 * With @any_text, the sentence about the first one stands for all.
 */
static void add_once(struct hb_exam *exam, const struct hb_symptom *advice,
		     bool any_text)
{
	if (!advice->cause)
		return;
	hb_for_each_symptom(old, &exam->found) {
		if (old->level != advice->level ||
		    old->guess != advice->guess ||
		    old->cause != advice->cause ||
		    (!any_text && !says_the_same(old, advice)))
			continue;
		old->more++;
		return;
	}
	add(exam, advice);
}

/* Rounded up to seconds */
#define AGE(ns)	HB_DURATION(((ns) / NS_PER_SEC + 1) * NS_PER_SEC)

/* Returns whether both machines still send. */
static bool find_twin(struct hb_exam *exam, const struct hb_rec *peer)
{
	struct hb_symptom advice = HB_ADVICE(.level = HB_NOTE, .peer = peer);
	char from[HB_ADDR_SIZE], where[3 * HB_ADDR_SIZE] = "";
	__u64 age = hb_uint(peer, HB_A_PEER_TWIN_NS);
	const struct hb_rec *path = NULL;
	struct hb_addr addr;

	if (!peer->tb[HB_A_PEER_TWIN_NS] || age >= LATELY_NS)
		return false;
	while (!*where && (path = hb_nested(peer, HB_A_PEER_PATH, path))) {
		addr = hb_path_to(path);
		if (*hb_path_from(path, from, sizeof(from)) &&
		    hb_uint(path, HB_A_PATH_FROM_NS) < age + TWIN_NS)
			snprintf(where, sizeof(where), ", at %s and at %s",
				 HB_ADDR(&addr), from);
	}
	if (age < TWIN_NS + 3 * hb_peer_interval_ns(peer)) {
		advice.level = HB_WARNING;
		hb_advise(&advice, HB_CAUSE_TWIN,
			  "two machines use this name%s", where);
		hb_advise_how(&advice,
			      "stop hb on the copy, or give it a name and an address of its own");
	} else {
		/* Any later packet may have replaced the other address. */
		hb_advise(&advice, HB_CAUSE_TWIN,
			  "two machines used this name %s ago", AGE(age));
		hb_advise_how(&advice,
			      "make sure that the copy does not start hb again");
	}
	add(exam, &advice);
	return advice.level == HB_WARNING;
}

/* Nobody has planned this goodbye, unless there is a maintenance. */
static void find_cut_off(struct hb_exam *exam, const struct hb_rec *peer)
{
	struct hb_symptom advice = HB_ADVICE(.level = HB_WARNING, .peer = peer);
	enum hb_reason reason = hb_uint(peer, HB_A_PEER_REASON);

	if (hb_uint(peer, HB_A_PEER_STATE) != HB_STATE_LEFT ||
	    (reason != HB_REASON_DEVICE && reason != HB_REASON_PATH_DELETED) ||
	    hb_uint(peer, HB_A_PEER_MAINTENANCE_US) ||
	    hb_uint(peer, HB_A_PEER_REMOTE_MAINTENANCE))
		return;
	hb_advise(&advice, HB_CAUSE_CUT_OFF, "the peer has %s",
		  reason == HB_REASON_DEVICE ?
		  "set its device to this node down" :
		  "deleted its last path to this node");
	hb_advise_how(&advice, "undo this there, or announce a maintenance");
	add(exam, &advice);
}

static void find_shared(struct hb_exam *exam, const struct hb_rec *peer)
{
	struct hb_symptom advice = HB_ADVICE(.level = HB_WARNING, .peer = peer);

	hb_shared_find(&exam->net, &advice);
	add_once(exam, &advice, false);
}

/* Each session serves its own routes, so sessions may share a device. */
static void find_router(struct hb_exam *exam, const struct hb_rec *peer)
{
	struct hb_symptom advice = HB_ADVICE(.peer = peer);

	hb_bfd_find(exam, &advice);
	add_once(exam, &advice, false);
}

/* A name that exists is a second name of the device, or that of its port. */
static void find_renamed(struct hb_exam *exam, const struct hb_addr *to,
			 struct hb_symptom advice)
{
	const struct hb_link *link = hb_net_link(&exam->net, to->ifindex);

	if (!*to->dev || !link->index || !strcmp(link->name, to->dev) ||
	    if_nametoindex(to->dev))
		return;
	advice.level = HB_WARNING;
	hb_advise(&advice, HB_CAUSE_RENAMED,
		  "the device %s is now called %s, so hb will not find it after a reboot",
		  HB_TEXT(to->dev), HB_TEXT(link->name));
	hb_advise_how(&advice, "correct the name here or in the cluster file");
	add_once(exam, &advice, false);
}

static void find_refused(struct hb_exam *exam, struct hb_symptom advice)
{
	const struct hb_rec *path = advice.path;
	__u64 age = hb_uint(path, HB_A_PATH_TX_REFUSED_NS);

	if (!path->tb[HB_A_PATH_TX_REFUSED_NS])
		return;
	advice.level = age < LATELY_NS ? HB_NOTE : HB_REMARK;
	if (hb_conntrack_was_full(exam)) {
		hb_advise(&advice, HB_CAUSE_REFUSED,
			  "this machine refused heartbeats, the last one %s ago, and its conntrack table has been full",
			  AGE(age));
		hb_advise_how(&advice,
			      "if 'dmesg' shows that for this time, raise the sysctl %s%s, and otherwise look at the firewall",
			      HB_CONNTRACK_SYSCTL,
			      hb_peer_is_bfd(advice.peer) ?
			      " or load " HB_NOTRACK : "");
	} else {
		hb_advise(&advice, HB_CAUSE_REFUSED,
			  "this machine's own firewall refused heartbeats, the last one %s ago",
			  AGE(age));
		hb_advise_how(&advice,
			      "keep UDP port %llu open, and load its rules in one step, or set ReloadPolicy for firewalld",
			      hb_path_port(path));
	}
	add_once(exam, &advice, true);
}

static const struct hb_bad_queue *bad_queue(struct hb_exam *exam, size_t at)
{
	const struct hb_net *net = &exam->net;
	struct hb_bad_queue *queue;
	__u32 parent;
	bool *used;
	size_t i;

	if (!exam->queues)
		exam->queues = hb_need(calloc(net->n_links, sizeof(*queue)));
	queue = &exam->queues[at];
	if (queue->link)
		return queue;
	used = hb_need(calloc(net->n_links, sizeof(*used)));
	used[at] = true;
	hb_net_mark_lower(net, used);
	for (i = 0; i < net->n_links && !queue->kind; i++) {
		queue->link = &net->links[i];
		if (used[i])
			queue->kind = hb_queue_fault(queue->link->index,
						     &parent);
	}
	free(used);
	return queue;
}

/* A bad queue is only a risk, and doctor's business, until there is harm. */
static void find_queue(struct hb_exam *exam, struct hb_symptom advice)
{
	const struct hb_rec *peer = advice.peer;
	const struct hb_bad_queue *queue;
	const struct hb_link *out;

	if (!hb_uint(peer, HB_A_PEER_MISTAKES) ||
	    hb_uint(peer, HB_A_PEER_SINCE_NS) >= LATELY_NS)
		return;
	out = hb_net_link(&exam->net, hb_way_of(advice.path).out);
	queue = out->index ? bad_queue(exam, out - exam->net.links) : NULL;
	if (!queue || !queue->kind)
		return;
	advice.level = HB_NOTE;
	hb_advise(&advice, HB_CAUSE_QUEUE,
		  "a false alarm may come from the queue %s on %s, which ignores priorities",
		  queue->kind, HB_TEXT(queue->link->name));
	hb_advise_how(&advice, "replace it with fq_codel");
	add_once(exam, &advice, false);
}

/* Both work, but a firewall that is added later may not expect them. */
static void find_detour(struct hb_exam *exam, struct hb_symptom advice)
{
	const struct hb_rec *path = advice.path;
	unsigned int in = hb_uint(path, HB_A_PATH_IN_IFINDEX);
	unsigned int out = hb_uint(path, HB_A_PATH_OUT_IFINDEX);

	advice.level = HB_REMARK;
	if (hb_is_fresh(advice.peer, path, HB_A_PATH_FROM_NS) &&
	    !hb_path_roams(path)) {
		hb_advise(&advice, HB_CAUSE_OTHER_ADDRESS,
			  "its heartbeats come from %s",
			  HB_FMT(hb_path_from, path));
		hb_advise_how(&advice, "this is normal behind NAT");
		add(exam, &advice);
	}
	if (!in || !out || in == out ||
	    hb_net_link(&exam->net, out)->master == in)
		return;
	hb_advise(&advice, HB_CAUSE_ASYMMETRIC,
		  "heartbeats leave by %s but arrive on %s",
		  HB_ATTR(path, HB_A_PATH_OUT_IFINDEX),
		  HB_ATTR(path, HB_A_PATH_IN_IFINDEX));
	hb_advise_how(&advice, "the path needs both devices");
	add_once(exam, &advice, false);
}

/* The filter does not count the ARP questions that it drops, so a peer that
 * sends over another network can look dead.
 */
static void find_suspects(struct hb_exam *exam, const struct hb_way *way,
			  bool explained, struct hb_symptom advice)
{
	const struct hb_link *link = hb_rp_suspect(&exam->net, way);

	advice.level = HB_REMARK;
	if (link) {
		hb_advise(&advice, HB_CAUSE_RP_FILTER,
			  "if it runs and sends to the device %s, reverse path filtering drops its packets",
			  HB_TEXT(link->name));
		hb_advise_how(&advice,
			      "see 'ip route get' on the peer, or set rp_filter=2 here");
	} else if (!explained) {
		hb_advise(&advice, HB_CAUSE_SILENCE,
			  "it is down, and this machine does not know why");
		hb_advise_how(&advice,
			      "run 'hbctl' on a third node, and look at the machine");
	}
	add_once(exam, &advice, false);
}

static void examine_path(struct hb_exam *exam, const struct hb_rec *path,
			 bool twin)
{
	const struct hb_symptom blank = HB_ADVICE(.peer = path->parent,
						  .path = path);
	enum hb_state state = hb_uint(path, HB_A_PATH_STATE);
	struct hb_way way = { .path = path, .to = hb_path_to(path) };
	struct hb_symptom advice = HB_ADVICE(.peer = path->parent,
					     .path = path);

	if (hb_path_is_spare(exam, path)) {
		hb_spare_advise(&advice);
		add_once(exam, &advice, false);
		return;
	}
	/* After its AdminDown, a router that is back says Down. */
	if (hb_path_has_failed(path) ||
	    (state == HB_STATE_LEFT &&
	     hb_uint(path, HB_A_PATH_REMOTE_BFD_STATE) == HB_BFD_STATE_DOWN)) {
		way = hb_way_of(path);
		hb_cause_find(exam, &way, &advice);
	} else if (state == HB_STATE_LEFT && hb_cause_moved(&way, &advice)) {
		advice.level = HB_WARNING;
	} else if (state == HB_STATE_UP && !twin) {
		find_detour(exam, blank);
		find_queue(exam, blank);
	}
	if (!twin || (!advice.guess && advice.cause != HB_CAUSE_OTHER_ADDRESS))
		add(exam, &advice);
	if (hb_path_has_failed(path) && !hb_path_roams(path) &&
	    (!advice.cause || advice.guess))
		find_suspects(exam, &way, advice.cause, blank);
	if (advice.cause != HB_CAUSE_FIREWALL &&
	    advice.cause != HB_CAUSE_CONNTRACK)
		find_refused(exam, blank);
	find_renamed(exam, &way.to, blank);
}

#define OWNED \
	"%s. The peer belongs to %s, so change its settings there, and not in hb"

static bool remedy_changes_the_peer(enum hb_cause cause)
{
	switch (cause) {
	case HB_CAUSE_HOPS:
	case HB_CAUSE_MULTIHOP:
	case HB_CAUSE_NO_DEVICE:
	case HB_CAUSE_OTHER_ADDRESS:
	case HB_CAUSE_OWN_ADDRESS:
	case HB_CAUSE_RENAMED:
	case HB_CAUSE_SOURCE:
	case HB_CAUSE_TTL:
	case HB_CAUSE_VRF:
		return true;
	default:
		return false;
	}
}

/* The owner of a peer would undo a change of its settings. */
static void refer_to_owner(struct hb_symptom *advice)
{
	char *how = advice->how;

	if (!hb_peer_is_owned(advice->peer) ||
	    !remedy_changes_the_peer(advice->cause))
		return;
	advice->how = hb_printed(OWNED, how,
				 HB_ATTR(advice->peer, HB_A_PEER_OWNER));
	free(how);
}

void hb_examine(struct hb_conn *conn, struct hb_rec *const *peers, size_t n,
		bool quick, struct hb_exam *exam)
{
	bool twin;
	size_t i;

	*exam = (struct hb_exam){
		.conn = conn,
		.drops = quick ? HB_RP_NONE : HB_RP_UNKNOWN,
	};
	if (n)
		hb_net_read(&exam->net);
	for (i = 0; i < n; i++) {
		twin = find_twin(exam, peers[i]);
		find_cut_off(exam, peers[i]);
		hb_for_each_path(path, peers[i])
			examine_path(exam, path, twin);
		if (hb_peer_is_bfd(peers[i]))
			find_router(exam, peers[i]);
		else
			find_shared(exam, peers[i]);
	}
	hb_for_each_symptom(advice, &exam->found)
		refer_to_owner(advice);
}

bool hb_exam_is_open(const struct hb_exam *exam, enum hb_level least)
{
	hb_for_each_symptom(advice, &exam->found) {
		if (advice->level >= least && !hb_advice_is_sure(advice) &&
		    advice->path && hb_path_has_failed(advice->path) &&
		    advice->cause != HB_CAUSE_REFUSED &&
		    advice->cause != HB_CAUSE_SPARE &&
		    advice->cause != HB_CAUSE_UNREACHABLE)
			return true;
	}
	return false;
}

void hb_exam_free(struct hb_exam *exam)
{
	hb_net_free(&exam->net);
	hb_list_free(&exam->all);
	hb_list_free(&exam->node);
	hb_list_free(&exam->services);
	if (exam->cluster)
		hb_cluster_free(exam->cluster);
	free(exam->cluster);
	free(exam->queues);
	free(exam->neighbours[0].v);
	free(exam->neighbours[1].v);
	hb_symptoms_free(&exam->found);
}

const char *hb_advice_subject(const struct hb_symptom *advice, char *buf,
			      size_t size)
{
	bool at = advice->path && (!hb_path_roams(advice->path) ||
				   hb_path_to(advice->path).len);
	char more[32] = "";

	if (advice->more)
		snprintf(more, sizeof(more), " and %u more", advice->more);
	snprintf(buf, size, "%s%s%s%s", HB_ATTR(advice->peer, HB_A_PEER_NAME),
		 at ? " at " : "", at ? HB_FMT(hb_fmt_path, advice->path) : "",
		 more);
	return buf;
}

const char *hb_advice_text(const struct hb_symptom *advice, char *buf,
			   size_t size)
{
	return hb_fmt_printf(buf, size, "%s%s%s", advice->what,
			     *advice->how ? "; " : "", advice->how);
}
