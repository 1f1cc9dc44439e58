// SPDX-License-Identifier: GPL-2.0
/* etcd can lose the key while its leader works. So a free key is not enough:
 *
 *	web-1 leads with lease 7	its script has noted the program's PID
 *	etcdctl del			web-1 keeps the lease, and is the rival
 *					of all other members
 *	the script ends the program	and removes its note
 *	web-1 releases lease 7		web-2 has no rival, and takes the key
 */
#include <errno.h>
#include <glob.h>
#include <libgen.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "base/file.h"
#include "daemons/etcd/cgroup.h"
#include "daemons/etcd/election.h"

/* A program that crashes at each start gets a lease each time. */
#define STEADY_NS	(3 * NS_PER_SEC)
/* For a failover, besides the lease and its fence */
#define VACANT_NS	(15 * NS_PER_SEC)
/* The cgroup is also empty between two commands of ExecStopPost=. */
#define EMPTY_NS	(400 * NS_PER_MS)

static __u64 takeover_ns(const struct hb_group *group)
{
	return (hb_group_lease_time_us(group) +
		hb_group_fence_time_us(group)) * NS_PER_US;
}

static void name_set(char *to, const char *name)
{
	snprintf(to, HB_FMT_SIZE, "%s", name);
}

/* The kernel shows the lease of a member only while it hears the member. */
static void holders_look(struct election *el, const struct hb_group *group)
{
	const struct hb_member *member = NULL;

	*el->rival = 0;
	el->highest = MAX(el->highest, hb_group_lease(group));
	if (hb_group_lease_state_id(group) == HB_LEASE_STATE_VALID)
		name_set(el->last, el->self);
	while ((member = hb_group_next_member(group, member))) {
		el->highest = MAX(el->highest, hb_member_lease(member));
		el->highest = MAX(el->highest, hb_member_ended_lease(member));
		if (!hb_member_lease(member) ||
		    !strcmp(hb_member_name(member), el->self))
			continue;
		name_set(el->rival, hb_member_name(member));
		name_set(el->last, el->rival);
	}
	el->rival_holds = *el->rival;
}

/* A lease that this node sees excludes all others. From then on, a new leader
 * shows in the key, as long as this node can follow. The key clears nobody,
 * because it may be restored.
 */
static void suspects_look(struct election *el, const struct hb_group *group)
{
	const struct hb_member *member = NULL;
	enum hb_lease_state own = hb_group_lease_state_id(group);
	const char *name;

	if (own == HB_LEASE_STATE_VALID || el->rival_holds)
		el->cleared = UINT64_MAX;
	else if (own != HB_LEASE_STATE_NONE || !el->answers ||
		 hb_group_state_id(group) != HB_GROUP_STATE_QUORUM ||
		 hb_group_changing(group))
		el->cleared = 0;
	for (__u64 bit = 1; (member = hb_group_next_member(group, member));
	     bit <<= 1) {
		name = hb_member_name(member);
		if (hb_member_lease(member) || !strcmp(name, el->named))
			el->cleared &= ~bit;
		else if (hb_member_state_id(member) == HB_MEMBER_STATE_UP)
			el->cleared |= bit;
	}
}

/* A member that this node has never heard gets no takeover. Its lease has ended
 * all the same when a quorum has missed it for that long.
 */
static void unheard_look(struct election *el, const struct hb_group *group,
			 __u64 now)
{
	const struct hb_member *member = NULL;
	enum hb_member_state state;
	const char *missed = NULL;

	for (__u64 bit = 1; (member = hb_group_next_member(group, member));
	     bit <<= 1) {
		state = hb_member_state_id(member);
		if (state == HB_MEMBER_STATE_UP ||
		    state == HB_MEMBER_STATE_TAKEOVER || el->cleared & bit)
			continue;
		if (state == HB_MEMBER_STATE_CONFIRMED)
			missed = hb_member_name(member);
		else
			name_set(el->rival, hb_member_name(member));
	}
	if (!missed || *el->rival) {
		el->missed_ns = 0;
		return;
	}
	el->missed_ns = el->missed_ns ?: now;
	if (now < el->missed_ns + takeover_ns(group))
		name_set(el->rival, missed);
}

/* The key counts only while it can be trusted. */
static uint64_t leader_lease(const struct election *el,
			     const struct hb_group *group)
{
	bool trusted = el->answers && !el->behind;
	const struct hb_member *leader;

	leader = hb_group_find_member(group, trusted ? el->named : el->last);
	if (!leader)
		return 0;
	if (!strcmp(hb_member_name(leader), el->self) &&
	    el->program > PROGRAM_RUNS)
		return 0;
	if (hb_member_state_id(leader) == HB_MEMBER_STATE_DISPUTED)
		return UINT64_MAX;
	return hb_member_lease(leader);
}

/* A leader that has given its lease back works on, but no program starts
 * without one. Only the leader's own node knows when its program ends.
 */
static void unfenced_look(struct election *el, const struct hb_group *group,
			  __u64 now)
{
	const struct hb_member *leader = hb_group_find_member(group, el->named);
	bool heard = leader && hb_member_state_id(leader) == HB_MEMBER_STATE_UP;
	bool unfenced = heard && !hb_member_lease(leader);

	if (!el->answers)
		el->followed = false;
	if (!unfenced || !el->followed)
		el->idle = false;
	if (el->idle || (el->deserted && !strcmp(el->named, el->self)))
		unfenced = false;
	if (unfenced != el->unfenced)
		el->lease_ns = now;
	el->unfenced = unfenced;
}

static void vacancy_look(struct election *el, const struct hb_group *group,
			 __u64 now)
{
	__u64 failover_ns = takeover_ns(group) + VACANT_NS;
	uint64_t lease = leader_lease(el, group);
	bool steady;

	if (lease != el->lease)
		el->lease_ns = now;
	el->lease = lease;
	steady = now >= el->lease_ns + STEADY_NS;
	if (!el->led_ns || (steady && lease))
		el->led_ns = now;
	if (!el->worked_ns || (steady && (lease || el->unfenced)))
		el->worked_ns = now;
	el->vacant = now >= el->led_ns + failover_ns;
	el->leaderless = now >= el->worked_ns + failover_ns;
}

void election_look(struct election *el, const struct hb_group *group)
{
	__u64 now = hb_clock_ns(CLOCK_MONOTONIC);

	holders_look(el, group);
	suspects_look(el, group);
	unheard_look(el, group, now);
	unfenced_look(el, group, now);
	vacancy_look(el, group, now);
}

void election_hear(struct election *el, const struct hb_group *group,
		   const char *leader, uint64_t created,
		   uint64_t etcd_revision)
{
	/* A restore brings back a key that is older than its lease. */
	if (created != el->created)
		el->idle = el->followed && created > el->highest;
	el->created = created;
	el->followed = true;
	el->behind = etcd_revision < el->floor;
	name_set(el->named, hb_group_find_member(group, leader) ? leader : "");
}

/* Anybody can write to a folder such as /run/lock. */
static bool is_trusted(char *path)
{
	struct stat file, folder;

	return !lstat(path, &file) && S_ISREG(file.st_mode) &&
	       !stat(dirname(path), &folder) &&
	       (!file.st_uid || file.st_uid == folder.st_uid);
}

/* The script may lack privileges, so its note is in its RuntimeDirectory=. It
 * is empty for a moment while the script writes it. A word behind the PID says
 * that the unit stops, although the process may hang in the kernel.
 */
static enum program note_read(const char *group, bool *lives)
{
	enum program program = PROGRAM_NONE;
	char pattern[PATH_MAX], line[32], *rest;
	glob_t found;
	pid_t pid;

	snprintf(pattern, sizeof(pattern), "/run/*/hb-elect.%s", group);
	if (glob(pattern, GLOB_NOSORT | GLOB_NOESCAPE, NULL, &found))
		return PROGRAM_NONE;
	for (char **path = found.gl_pathv; *path; path++) {
		pid = (pid_t)strtol(hb_file_line(*path, line, sizeof(line)),
				    &rest, 10);
		if (program == PROGRAM_RUNS || !is_trusted(*path))
			continue;
		*lives |= pid <= 0 || !kill(pid, 0) || errno != ESRCH;
		program = *lives && *rest != ' ' ? PROGRAM_RUNS : PROGRAM_ENDS;
	}
	globfree(&found);
	return program;
}

/* In a frozen cgroup, ExecStopPost= stands still before it has become the
 * script. systemd gives such a process a name in parentheses.
 */
static bool has_begun(pid_t pid, void *data)
{
	char path[64], name[32];

	(void)data;
	snprintf(path, sizeof(path), "/proc/%d/comm", pid);
	return *hb_file_line(path, name, sizeof(name)) != '(';
}

void election_find_program(struct election *el, const struct hb_group *group,
			   const struct facts *facts)
{
	__u64 now = hb_clock_ns(CLOCK_MONOTONIC);
	bool valid = facts->state == HB_LEASE_STATE_VALID, lives = false;
	enum program noted = PROGRAM_NONE;

	if (valid || facts->revision)
		noted = note_read(hb_group_name(group), &lives);
	el->program = valid ? noted : PROGRAM_NONE;
	el->deserted = !valid && (noted == PROGRAM_ENDS ||
				  (facts->cgroup && !facts->populated));
	if (el->program != PROGRAM_ENDS || lives || !facts->cgroup ||
	    !facts->fence_acts ||
	    cgroup_search(hb_group_fence_target(group), has_begun, NULL)) {
		el->empty_ns = 0;
		return;
	}
	el->empty_ns = el->empty_ns ?: now;
	el->program = now < el->empty_ns + EMPTY_NS ? PROGRAM_SEEMS_GONE :
						      PROGRAM_GONE;
}
