/* SPDX-License-Identifier: GPL-2.0 */
/* Does hb protect this node? hbctl, top, check, doctor and the metrics all show
 * this one list of symptoms, so none of them can say OK while another knows
 * better. An examination needs no privileges, and prints nothing.
 */
#ifndef HB_HEALTH_HEALTH_H
#define HB_HEALTH_HEALTH_H

#include "advice/advice.h"
#include "base/dkms.h"
#include "state/groups.h"

/* The remedy for a node without any configuration */
#define HB_CONFIGURE \
	"Use 'hbctl node set' and 'hbctl peer add'. Or write a cluster file as in 'man hb.conf', and run 'hbctl apply'."

enum hb_health_flag {
	/* Only these peers and their services count, and a stop of hb. */
	HB_HEALTH_SOME = 0x1,
	/* Do not wait for evidence about the network. */
	HB_HEALTH_QUICK = 0x2,
	/* Read the cluster file even if nothing has changed. */
	HB_HEALTH_THOROUGH = 0x4,
	/* The caller renews the metrics, so their age does not count. */
	HB_HEALTH_METRICS = 0x8,
	/* Only this machine counts, and the cluster file is always read. */
	HB_HEALTH_REBOOT = 0x10,
};

/**
 * struct hb_health - an examination
 * @conn: the module
 * @flags: HB_HEALTH_...
 * @node: this node as the kernel has it, or NULL if it has not told
 * @peers: all peers. With HB_HEALTH_SOME and no maintenance of this node, those
 *	that count are enough if hb_peers_show_work() holds for them.
 * @n_peers: how many of @peers count, from the first on
 * @services: the services of this node and of the peers that count
 * @groups: the groups of this node
 * @found: the symptoms, the worst first. One with a peer only tells its state,
 *	as a table does too.
 * @level: the level of the worst one, and at least HB_NOTE
 * @idle: hb is stopped or not configured, so the peers' states mean nothing
 * @has_frr: hb-frr runs or should run, so the node needs no cluster file
 * @events: the kept events, if a symptom has needed them
 * @err: why the kernel has not told them, so that @found may lack a symptom
 * @exam: the advice on the network. Its warnings are symptoms too.
 *
 * The caller fills in the fields up to @groups, and keeps what they point to.
 */
struct hb_health {
	struct hb_conn *conn;
	unsigned int flags;
	const struct hb_rec *node;
	const struct hb_list *peers;
	size_t n_peers;
	const struct hb_list *services;
	const struct hb_groups *groups;

	struct hb_symptoms found;
	enum hb_level level;
	bool idle, has_frr;
	struct hb_list events;
	int err;
	struct hb_exam exam;
};

void hb_health_examine(struct hb_health *health);
/* Do these peers prove that this node is not idle, whatever the others are? */
bool hb_peers_show_work(const struct hb_list *peers);
/* The one part that works without the module. It needs no field of @health. */
void hb_next_kernel_examine(struct hb_health *health);
/* The version that modprobe would load. Returns whether it is known. */
bool hb_installed_version(char version[HB_VERSION_SIZE]);
void hb_health_free(struct hb_health *health);

/* events.c: the pages of the kept events. They are read at the first call. */
const struct hb_list *hb_health_events(struct hb_health *health);

/* "ok", "warning" or "critical" */
const char *hb_health_word(const struct hb_health *health);

#endif
