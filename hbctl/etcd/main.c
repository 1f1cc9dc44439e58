// SPDX-License-Identifier: GPL-2.0
/* hb-etcd: tie a leader key in etcd to the leases of a group.
 *
 * The leader's lease has the revision of the key as its number. A key is
 * removed only when the lease with this number has ended, and its fence has
 * acted. So safety does not depend on this process. Without this process, the
 * key expires by its TTL as before.
 */
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../event.h"
#include "../group.h"
#include "etcd.h"

/* How soon a new leader gets its lease, and how soon a failed step repeats */
#define POLL_MS		500
#define RETRY_MS	50
/* For each endpoint. etcd needs this long to elect a new leader. */
#define TIMEOUT_MS	1000

static struct hb hb;
static const char *name, *key;
static char self[HB_NAME_MAX + 1];

static bool leader_remove(const char *leader, __u64 lease)
{
	bool removed;

	if (!etcd_remove(key, leader, lease, &removed))
		return false;
	if (removed)
		fprintf(stderr,
			"removed %s: %s is fenced, and lease %llu has ended\n",
			key, leader, lease);
	return true;
}

/* The kernel keeps the numbers, so a lost event does no harm. */
static bool take_over(const struct hb_list *members)
{
	static __u64 done[HB_MEMBERS_MAX];
	const struct hb_rec *member;
	size_t i, n = 0;
	__u64 ended;

	for (i = 0; i < members->n && n < HB_MEMBERS_MAX; i++) {
		member = members->v[i];
		if (strcmp(hb_str(member, HB_A_MEMBER_GROUP), name))
			continue;
		ended = hb_uint(member, HB_A_MEMBER_ENDED_LEASE);
		if (ended && ended != done[n] &&
		    !leader_remove(hb_str(member, HB_A_MEMBER_NAME), ended))
			return false;
		done[n++] = ended;
	}
	return true;
}

static bool is_populated(const char *cgroup)
{
	char path[256], text[256] = "";
	bool found;
	int fd;

	snprintf(path, sizeof(path), "/sys/fs/cgroup/%s/cgroup.events", cgroup);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	found = read(fd, text, sizeof(text) - 1) > 0 &&
		strstr(text, "populated 1");
	close(fd);
	return found;
}

/* Why this leader gets no lease now, or NULL */
static const char *obstacle(const struct hb_rec *group, __u64 revision)
{
	if (hb_uint(group, HB_A_GROUP_STATE) != HB_GROUP_STATE_QUORUM)
		return "the group has no quorum";
	if (revision <= hb_uint(group, HB_A_GROUP_LEASE))
		return "the revision is not higher than the last lease";
	/* A fence that misses the leader would allow two leaders. */
	if (hb_uint(group, HB_A_GROUP_FENCE) == HB_FENCE_CGROUP &&
	    !is_populated(hb_str(group, HB_A_GROUP_FENCE_TARGET)))
		return "no process runs in the cgroup of the fence";
	return NULL;
}

static void lead(const struct hb_rec *group, __u64 revision)
{
	const char *why = obstacle(group, revision);
	static const char *said;

	if (why && why != said)
		hb_warn("this node leads without a lease: %s", why);
	said = why;
	if (!why && !hb_lease_request(&hb, group, revision))
		fprintf(stderr, "this node leads, with lease %llu\n", revision);
}

/* A revision never returns. So a node that has lost the key needs no fence. */
static bool follow(const struct hb_rec *group)
{
	__u64 state = hb_uint(group, HB_A_GROUP_LEASE_STATE);
	__u64 revision, lease = hb_uint(group, HB_A_GROUP_LEASE);
	static bool thawed;

	if (state == HB_LEASE_STATE_FENCING)
		return false;
	/* After a short outage, no other member takes over. */
	if (state == HB_LEASE_STATE_EXPIRED && hb_group_fences(group) &&
	    !leader_remove(self, lease))
		return false;
	if (!etcd_holds(key, self, &revision))
		return false;
	if (!revision && (state || !thawed))
		thawed = !hb_lease_release(&hb, group);
	if (revision && (state != HB_LEASE_STATE_VALID || revision != lease))
		lead(group, revision);
	return true;
}

/* A death causes other events first. A request to etcd for each of these events
 * could delay the takeover.
 */
static int look(__u64 *next_ns)
{
	struct hb_groups groups = { };
	int code = hb_groups_read(&hb, "groups", &groups);
	const struct hb_rec *group = code ? NULL : hb_group_need(&groups, name);
	int ms = 0;

	if (!group)
		code = code ?: HB_EXIT_NOSUCH;
	else if (!take_over(&groups.members))
		ms = RETRY_MS;
	else if (!hb_time_left(*next_ns))
		ms = follow(group) ? POLL_MS : RETRY_MS;
	if (ms)
		*next_ns = hb_deadline(ms * 1000000ULL);
	hb_groups_free(&groups);
	return code;
}

static int run(void)
{
	struct pollfd pfd = { hb_fd(hb.conn), POLLIN };
	struct hb_list node = { };
	__u64 next_ns = 1;
	int code;

	hb_request(hb.conn, HB_CMD_NODE_GET);
	code = hb_ask(&hb, &node, "node", NULL);
	if (code)
		return code;
	snprintf(self, sizeof(self), "%s", hb_str(node.v[0], HB_A_NODE_NAME));
	hb_list_free(&node);
	if (hb_subscribe(hb.conn, HB_NOW))
		return hb_report(hb_error(hb.conn), "events", NULL);
	while (!hb_events_skip(hb.conn)) {
		code = look(&next_ns);
		if (code)
			return code;
		poll(&pfd, 1, hb_time_left(next_ns));
	}
	return hb_report(hb_error(hb.conn), "events", NULL);
}

int main(int argc, char **argv)
{
	if (argc != 3 || *argv[1] == '-' || !*argv[2] || strlen(argv[2]) > 1024)
		return hb_fail(HB_EXIT_USAGE,
			       "usage: hb-etcd GROUP KEY; a key has 1 to 1024 bytes");
	name = argv[1];
	key = argv[2];
	hb.conn = hb_open();
	if (!hb.conn)
		return hb_fail(HB_EXIT_KERNEL, "out of memory");
	return etcd_open(TIMEOUT_MS) ? run() : HB_EXIT_KERNEL;
}
