/* SPDX-License-Identifier: GPL-2.0 */
/* From evidence to advice. hbctl, doctor, check and metrics all show this list,
 * so they cannot contradict each other.
 */
#ifndef HBCTL_ADVICE_H
#define HBCTL_ADVICE_H

#include <stdarg.h>

#include "base/symptom.h"
#include "cluster/cluster.h"
#include "print/fmt.h"
#include "state/conntrack.h"
#include "state/neighbours.h"
#include "state/peers.h"
#include "state/way.h"

#define HB_ADVICE_SIZE	640
#define HB_NOTRACK	"the example notrack.nft (see 'man hbctl')"

/* An advice is a symptom with a peer and a cause. Its remedy is a clause that
 * continues its text. The level HB_NOTE explains why something fails or has
 * just failed, and HB_WARNING is a problem that the states do not show.
 * HB_ADVICE() is one for hb_advise(), until the end of the block.
 */
#define HB_ADVICE(...) ((struct hb_symptom){				\
	.problem = HB_PROBLEM_NETWORK, .what = (char[HB_ADVICE_SIZE]) { }, \
	.how = (char[HB_ADVICE_SIZE]) { }, __VA_ARGS__			\
})

/* Whether it names a fault, and is neither a remark nor a guess */
static inline bool hb_advice_is_sure(const struct hb_symptom *advice)
{
	return advice->level > HB_REMARK && !advice->guess;
}

/* Whether this machine drops packets now; measured once, when it matters */
enum hb_rp_drops {
	HB_RP_UNKNOWN,
	HB_RP_NONE,
	HB_RP_SOME,
};

/**
 * struct hb_exam - an examination of peers
 * @conn: the module
 * @net: this machine
 * @drops: what reverse path filtering does
 * @all: all peers, if a finding has needed them
 * @node: a list of this node, likewise
 * @services: the services of all nodes, likewise
 * @queues: for each device, the first bad queue at or below it; likewise
 * @conntrack: the table of connection tracking, likewise
 * @has_conntrack: @conntrack has been read
 * @neighbours: the tables of IPv4 and of IPv6, likewise
 * @cluster: the cluster file, likewise; it is empty if it cannot be read
 * @found: the advice
 */
struct hb_exam {
	struct hb_conn *conn;
	struct hb_net net;
	enum hb_rp_drops drops;
	struct hb_list all, node, services;
	struct hb_bad_queue {
		const struct hb_link *link;	/* NULL: not examined yet */
		const char *kind;		/* NULL: all are good */
	} *queues;
	struct hb_conntrack conntrack;
	bool has_conntrack;
	struct hb_neighbours neighbours[2];
	struct hb_cluster *cluster;
	struct hb_symptoms found;
};

/* Examine @n peers. The findings point into them. Unless @quick, this can wait
 * a second for evidence.
 */
void hb_examine(struct hb_conn *conn, struct hb_rec *const *peers, size_t n,
		bool quick, struct hb_exam *exam);
void hb_exam_free(struct hb_exam *exam);

/* This node, or NULL if the kernel does not tell */
static inline const struct hb_rec *hb_exam_node(struct hb_exam *exam)
{
	if (!exam->node.n) {
		hb_request(exam->conn, HB_CMD_NODE_GET);
		(void)hb_send(exam->conn, &exam->node);
	}
	return exam->node.n ? exam->node.v[0] : NULL;
}

/* Whether an advice of at least this level leaves a silence unexplained */
bool hb_exam_is_open(const struct hb_exam *exam, enum hb_level least);
#define HB_ADVICE_DEEPER \
	"A peer is silent; 'hbctl doctor' tells if this machine drops its packets"

/* As in "web-2 at 10.0.0.2" or "web-2 and 3 more". Returns @buf. */
const char *hb_advice_subject(const struct hb_symptom *advice, char *buf,
			      size_t size);
/* What is wrong, and the remedy behind a semicolon. Returns @buf. */
const char *hb_advice_text(const struct hb_symptom *advice, char *buf,
			   size_t size);
#define HB_ADVICE_TEXT(advice) \
	hb_advice_text(advice, (char[2 * HB_ADVICE_SIZE]) { }, \
		       2 * HB_ADVICE_SIZE)

static inline bool hb_path_has_failed(const struct hb_rec *path)
{
	enum hb_state state = hb_uint(path, HB_A_PATH_STATE);

	return state == HB_STATE_INIT || state == HB_STATE_DOWN;
}

/* cause.c: fill @advice with the reason why nothing is heard on a path. Its
 * cause stays HB_CAUSE_NONE if there is nothing to say.
 */
void hb_cause_find(struct hb_exam *exam, const struct hb_way *way,
		   struct hb_symptom *advice);
/* Whether the peer has lately sent from another address than the path names */
bool hb_cause_moved(const struct hb_way *way, struct hb_symptom *advice);
/* Whether the device that a path should take is down on this machine */
bool hb_path_is_switched_off(const struct hb_rec *path);
/* Whether this age shows something that goes on, at the pace of this peer */
bool hb_is_fresh(const struct hb_rec *peer, const struct hb_rec *rec,
		 unsigned int age);
/* The address that the last stray packet came from, with the port if that is
 * not the path's. Returns @buf, which is empty if there was none.
 */
const char *hb_path_from(const struct hb_rec *path, char *buf, size_t size);

/* bfd.c: the parts of hb_cause_find() that differ for a router */
bool hb_bfd_by_hops(const struct hb_rec *path, struct hb_symptom *advice);
bool hb_bfd_is_heard(const struct hb_rec *path);
bool hb_bfd_by_obstacle(const struct hb_net *net, const struct hb_way *way,
			struct hb_symptom *advice);
bool hb_bfd_by_session(const struct hb_way *way, struct hb_symptom *advice);
void hb_bfd_by_silence(const struct hb_way *way, struct hb_symptom *advice);
/* Fill @advice if its router is withdrawn, or is slower than this node asks. */
void hb_bfd_find(struct hb_exam *exam, struct hb_symptom *advice);

/* rpfilter.c: whether reverse path filtering explains a silent path */
bool hb_rp_explains(struct hb_exam *exam, const struct hb_way *way,
		    struct hb_symptom *advice);
/* A device on which the filter would drop the packets of the peer, or NULL */
const struct hb_link *hb_rp_suspect(const struct hb_net *net,
				    const struct hb_way *way);

/* tables.c: whether a full table explains that netfilter drops heartbeats */
bool hb_conntrack_explains(struct hb_exam *exam, const struct hb_rec *path,
			   struct hb_symptom *advice);
bool hb_conntrack_was_full(struct hb_exam *exam);
/* Whether a path that has a route finds no room for its next hop */
bool hb_neighbours_explain(struct hb_exam *exam, const struct hb_way *way,
			   struct hb_symptom *advice);
/* Whether a table has no room for a next hop that is not known yet */
bool hb_neighbours_are_full(struct hb_exam *exam, struct hb_symptom *advice);

/* roam.c: the parts of hb_cause_find() that differ for Address=any. The link is
 * the device on which the peer's packets should arrive; it is never NULL.
 */
const struct hb_link *hb_roam_link(struct hb_exam *exam,
				   const struct hb_way *way);
bool hb_roam_by_carrier(const struct hb_link *link, struct hb_symptom *advice);
bool hb_roam_by_route(const struct hb_way *way, struct hb_symptom *advice);
bool hb_roam_by_neighbours(struct hb_exam *exam, const struct hb_way *way,
			   struct hb_symptom *advice);

/* spare.c: the cluster file, which is empty if it cannot be read */
const struct hb_cluster *hb_exam_cluster(struct hb_exam *exam);
/* Whether a path is not up because its peer has no path left for it */
bool hb_path_is_spare(struct hb_exam *exam, const struct hb_rec *path);
void hb_spare_advise(struct hb_symptom *advice);

/* shared.c: fill @advice if all paths to its peer depend on one device. */
void hb_shared_find(const struct hb_net *net, struct hb_symptom *advice);
/* Whether two devices in one subnet explain a failed path */
bool hb_shared_subnet(const struct hb_net *net, const struct hb_way *way,
		      struct hb_symptom *advice);

/* The name of a device, for a sentence */
#define HB_DEVICE(net, index)	HB_TEXT(hb_net_link(net, index)->name)

/* Say what is wrong. Returns true. */
static inline bool __printf(3, 4) hb_advise(struct hb_symptom *advice,
					    enum hb_cause cause,
					    const char *fmt, ...)
{
	va_list args;

	advice->cause = cause;
	*advice->how = 0;
	va_start(args, fmt);
	vsnprintf(advice->what, HB_ADVICE_SIZE, fmt, args);
	va_end(args);
	return true;
}

/* Then say what to do. Returns true. */
static inline bool __printf(2, 3) hb_advise_how(struct hb_symptom *advice,
						const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	vsnprintf(advice->how, HB_ADVICE_SIZE, fmt, args);
	va_end(args);
	return true;
}

struct hb_fixed_advice {
	enum hb_cause cause;
	const char *what, *how;
};

/* Both steps for a row of a table. Returns false if the row is empty. */
static inline bool hb_advise_fixed(struct hb_symptom *advice,
				   const struct hb_fixed_advice *row)
{
	if (!row->cause)
		return false;
	hb_advise(advice, row->cause, "%s", row->what);
	return hb_advise_how(advice, "%s", row->how);
}

#endif
