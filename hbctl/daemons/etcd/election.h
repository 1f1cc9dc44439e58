/* SPDX-License-Identifier: GPL-2.0 */
/* Who leads, or may still lead, whatever the key says? */
#ifndef HB_ETCD_ELECTION_H
#define HB_ETCD_ELECTION_H

#include "base/clock.h"
#include "base/text.h"
#include "daemons/etcd/rules.h"

/**
 * struct election - what this process has seen of the leaders
 * @self: the name of this node
 * @answers: etcd has answered the last request for the key
 * @named: the member that the key has named then, or ""
 * @created: the revision that has created that key, or 0
 * @followed: etcd has also answered the request before, so no key was missed
 * @idle: that member has had no lease since it took the key, so it has started
 *	no program. This is false if this node may have missed a lease.
 * @last: the member whose lease this node has seen last, or ""
 * @cleared: a bit for each member that can have no lease unknown to this node
 * @missed_ns: since when a quorum misses the others without a takeover, or 0
 * @rival: another member that may hold a lease, or ""
 * @rival_holds: this node hears that it does
 * @highest: the highest number of a lease of any member
 * @floor: @highest before the last request for the key
 * @behind: etcd has then had a lower revision
 * @program: the program of the script elect on this node
 * @empty_ns: since when it has no process, or 0
 * @deserted: this node has no lease, and its program does not run
 * @lease: the lease of the leader, or 0
 * @unfenced: this node hears a leader that may work without a lease
 * @lease_ns: since when these two are as they are
 * @led_ns: when there last was a leader with a lease
 * @vacant: that is longer ago than a failover takes
 * @worked_ns: when there last was a leader, with a lease or without
 * @leaderless: that is longer ago than a failover takes
 */
struct election {
	const char *self;
	bool answers, followed, idle;
	char named[HB_FMT_SIZE], last[HB_FMT_SIZE];
	__u64 created;
	__u64 cleared, missed_ns;
	char rival[HB_FMT_SIZE];
	bool rival_holds;
	__u64 highest, floor;
	bool behind;
	enum program program;
	__u64 empty_ns;
	uint64_t lease;
	__u64 lease_ns, led_ns, worked_ns;
	bool deserted, unfenced, vacant, leaderless;
};

/* After each reading of the group */
void election_look(struct election *election, const struct hb_group *group);
/* After each answer of etcd, with the value of the key and its creation */
void election_hear(struct election *election, const struct hb_group *group,
		   const char *leader, uint64_t created,
		   uint64_t etcd_revision);
/* Set @program and @deserted. @facts already describe @group. */
void election_find_program(struct election *election,
			   const struct hb_group *group,
			   const struct facts *facts);

#endif
