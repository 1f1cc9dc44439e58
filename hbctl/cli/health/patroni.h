/* SPDX-License-Identifier: GPL-2.0 */
/* Check each link of the chain that a failover of Patroni needs. */
#ifndef HB_HEALTH_PATRONI_H
#define HB_HEALTH_PATRONI_H

#include "base/symptom.h"
#include "base/text.h"
#include "state/groups.h"

/* Formats: the first takes a group, and the others a unit. */
#define HB_ETCD_UNIT		"hb-etcd@%s.service"
#define HB_PATRONI_FOLDER	"/etc/systemd/system/%s.d"
#define HB_PATRONI_DROP_IN	HB_PATRONI_FOLDER "/hb-patroni.conf"

/* etcd.c: the file of hb-etcd(8). Without it, @runs is false. */
struct hb_etcd_status {
	char key[HB_FMT_SIZE], leader[HB_FMT_SIZE], obstacle[HB_FMT_SIZE];
	char stranger[HB_FMT_SIZE], survival[HB_FMT_SIZE];
	char version[HB_FMT_SIZE], unfit[HB_FMT_SIZE];
	bool runs, etcd, patroni, paused, synchronous, listed, database;
	bool replica, restored, refuses, unmarked;
};

void hb_etcd_status_read(const char *group, struct hb_etcd_status *status);

/* patroni.c: what the kernel and hb-etcd know. This needs no privileges. */
void hb_patroni_check(struct hb_conn *conn, const struct hb_groups *groups,
		      struct hb_symptoms *found);
/* The same for a node that is being set up, perhaps before its leader is */
void hb_patroni_check_own(struct hb_conn *conn, const struct hb_groups *groups,
			  const char *self, struct hb_symptoms *found);
bool hb_patroni_is_set_up(const char *group);

/* Add a symptom of @group to @found. With @self, the lease of another leader is
 * only a note.
 */
struct hb_patroni_exam {
	struct hb_symptoms *found;
	const char *group, *self;
};

void __printf(4, 5) hb_patroni_say(const struct hb_patroni_exam *exam,
				   enum hb_level level, const char *how,
				   const char *fmt, ...);
#define hb_patroni_problem(exam, ...) \
	hb_patroni_say(exam, HB_WARNING, __VA_ARGS__)
#define hb_patroni_note(exam, ...) hb_patroni_say(exam, HB_REMARK, __VA_ARGS__)

#endif
