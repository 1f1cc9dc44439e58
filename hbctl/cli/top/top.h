/* SPDX-License-Identifier: GPL-2.0 */
/* hbctl top: what it knows, and who reads and draws it */
#ifndef HBCTL_TOP_H
#define HBCTL_TOP_H

#include "cli/health/show.h"
#include "cluster/roster.h"

#define HB_TOP_SYMPTOMS	4
/* No more groups with addresses fit into a heartbeat. */
#define HB_TOP_HOLDERS	3

/* Problems come first, in this order. */
enum hb_top_rank {
	HB_TOP_DOWN,
	HB_TOP_INIT,
	HB_TOP_IMPAIRED,	/* up, but some path does not work */
	HB_TOP_LEFT,
	HB_TOP_ADMIN_DOWN,
	HB_TOP_UP,
	HB_TOP_RANKS,
};

enum hb_top_sort {
	HB_TOP_BY_PROBLEM,
	HB_TOP_BY_NAME,
	HB_TOP_BY_CHANGE,
	HB_TOP_BY_RTT,
	HB_TOP_BY_LOSS,
	HB_TOP_SORTS,
};

/**
 * struct hb_top_row - a peer
 * @peer: as the kernel described it
 * @rank: its place among the problems
 * @interval_ns: time between two of its heartbeats
 * @missed: heartbeats that are overdue
 * @rtt_ns: of its first working path
 * @rx: heartbeats received so far
 * @lost: heartbeats lost so far
 * @recent_rx: the same for the last minute or so
 * @recent_lost: the same for the last minute or so
 */
struct hb_top_row {
	const struct hb_rec *peer;
	enum hb_top_rank rank;
	__u64 interval_ns;
	__u64 missed;
	__u64 rtt_ns;
	__u64 rx;
	__u64 lost;
	double recent_rx;
	double recent_lost;
};

/**
 * struct hb_top - the cluster, and how to show it
 * @hb: options, and the connection for questions
 * @node: name of this node
 * @peers: all peers, in the order of names
 * @rows: a row for each of them
 * @shown: the rows that the filter leaves, sorted
 * @n_shown: number of @shown
 * @count: number of peers of each rank
 * @read_ns: when they were read
 * @services: of all nodes, problems first
 * @roster: all nodes of a ring, problems first
 * @events: messages with the last events
 * @holders: a line for each group with floating addresses
 * @n_holders: their number
 * @symptoms: the first ones that the table does not show
 * @n_symptoms: how many there are in all
 * @health_ns: when to examine the node again
 * @trouble: why there is nothing to show, or an empty string
 * @sort: order of the peers
 * @filter: text that the name must contain
 * @typing: the user is typing the filter
 * @first: number of the first row on the screen
 * @page: number of rows that fit
 */
struct hb_top {
	struct hb *hb;
	char node[HB_NAME_MAX + 1];
	struct hb_list peers;
	struct hb_top_row *rows;
	struct hb_top_row **shown;
	size_t n_shown;
	size_t count[HB_TOP_RANKS];
	__u64 read_ns;
	struct hb_list services;
	struct hb_roster roster;
	struct hb_list events;
	struct hb_top_holder {
		bool held, has_successor;
		char text[2 * HB_FMT_SIZE];
	} holders[HB_TOP_HOLDERS];
	int n_holders;
	struct hb_top_symptom {
		enum hb_level level;
		char text[HB_FMT_SIZE];
	} symptoms[HB_TOP_SYMPTOMS];
	size_t n_symptoms;
	__u64 health_ns;
	char trouble[256];
	enum hb_top_sort sort;
	char filter[HB_NAME_MAX + 1];
	bool typing;
	size_t first;
	long page;
};

/* Read all again at the time @now. Returns 0 or a negative errno; then
 * @top->hb->conn knows the error.
 */
int hb_top_read(struct hb_top *top, __u64 now);
/* health.c: read the holders, and examine the node if that is due. */
void hb_top_examine(struct hb_top *top, const struct hb_rec *node);
/* Apply the order and the filter. */
void hb_top_arrange(struct hb_top *top);
bool hb_top_shows_service(const struct hb_top *top,
			  const struct hb_rec *service);
void hb_top_free(struct hb_top *top);

/* The terminal; hb_top_screen() returns an exit code. */
int hb_top_screen(const struct hb *hb);
void hb_top_draw(struct hb_top *top);

#endif
