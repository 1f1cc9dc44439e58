// SPDX-License-Identifier: GPL-2.0
/* The files in /run/hb. Other versions of hb-act continue from them, and the
 * systemd targets check some, so their names and meanings never change.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>
#include <sys/stat.h>

#include "base/text.h"
#include "integrations/act/act.h"

/* Incarnation of this node, and number of the next event for the journal */
#define NEXT_EVENT	"/run/hb/event"

static const char *const folders[MARKS] = {
	[MARK_ALIVE] = "/run/hb/alive",
	[MARK_DEAD] = "/run/hb/dead",
	[MARK_LEFT] = "/run/hb/left",
	[MARK_OUT] = "/run/hb/out",
	[MARK_BUSY] = "/run/hb/busy",
	[MARK_RETRY] = "/run/hb/retry",
	[MARK_HELD] = "/run/hb/held",
};

void mark_set(const struct node *node, enum mark mark, bool exists)
{
	char path[HB_FMT_SIZE];
	int fd;

	/* A dry run handles no death, and leaves all work to a real run. */
	if (node->act->dry_run &&
	    (!exists || (mark != MARK_ALIVE && mark != MARK_BUSY)))
		return;
	snprintf(path, sizeof(path), "%s/%s", folders[mark], node->name);
	if (!exists) {
		unlink(path);
		return;
	}
	fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
	if (fd < 0)
		journal_say(JOURNAL_FAILED, node->name, "%s: %s", path,
			    strerror(errno));
	else
		close(fd);
}

void mark_busy_update(const struct node *node)
{
	bool busy = state_rules[node->state].unfinished || node->calls;
	bool retry = false;
	unsigned int i;

	for (i = 0; i < TARGETS; i++)
		busy |= node->want[i] != WANT_KEEP;
	for_each_job(job, node) {
		busy |= job->runs;
		retry |= job->retry_ns;
	}
	if (!busy)
		mark_set(node, MARK_RETRY, retry);
	mark_set(node, MARK_BUSY, busy);
}

/* When the file of a node was created (CLOCK_MONOTONIC), or 0 without a file */
static __u64 marked_ns(const struct node *node, enum mark mark)
{
	char path[HB_FMT_SIZE];
	struct stat st;

	snprintf(path, sizeof(path), "%s/%s", folders[mark], node->name);
	if (stat(path, &st))
		return 0;
	return mark_time_ns(st.st_mtime, hb_clock_ns(CLOCK_REALTIME),
			    hb_clock_ns(CLOCK_MONOTONIC));
}

static void node_load(struct node *node)
{
	bool has[MARKS];
	unsigned int i;

	for (i = 0; i < MARKS; i++)
		has[i] = marked_ns(node, i);
	node->state = state_of_marks(has);
	node->left = state_rules[node->state].unfinished ? -1 : has[MARK_LEFT];
	node->acted_ns = marked_ns(node, MARK_DEAD);
	node->held_ns = has[MARK_HELD] ? node->act->daemon->now_ns : 0;
	for_each_job(job, node) {
		job->in_force = has[MARK_DEAD] || has[MARK_OUT];
		job->down = job->in_force;
	}
}

static void members_recall(struct act *act, const char *folder)
{
	DIR *dir = act->cluster.members.engine || act->cluster.n_routers ?
		   opendir(folder) : NULL;
	const struct dirent *entry;

	if (!dir)
		return;
	while ((entry = readdir(dir)))
		members_need(act, entry->d_name);
	closedir(dir);
}

/* Create the folder, and forget the nodes that are no longer in the file. */
static void folder_prepare(const struct act *act, const char *folder)
{
	const struct dirent *entry;
	DIR *dir;

	mkdir(folder, 0755);
	dir = act->dry_run ? NULL : opendir(folder);
	if (!dir)
		return;
	while ((entry = readdir(dir)))
		if (!table_find(act, entry->d_name))
			unlinkat(dirfd(dir), entry->d_name, 0);
	closedir(dir);
}

void marks_load(struct act *act)
{
	unsigned int i;

	mkdir("/run/hb", 0755);
	for (i = 0; i < MARKS; i++)
		members_recall(act, folders[i]);
	for (i = 0; i < MARKS; i++)
		folder_prepare(act, folders[i]);
	for_each_node(node, act)
		node_load(node);
}

__u64 marks_event_load(struct act *act)
{
	unsigned long long life, seq;
	FILE *fp = fopen(NEXT_EVENT, "re");

	act->incarnation = hb_incarnation(act->daemon->conn);
	if (!fp)
		return HB_NOW;
	/* NOLINTNEXTLINE(*-to-number-*): any number is a valid place */
	if (fscanf(fp, "%llu %llu", &life, &seq) != 2 ||
	    life != act->incarnation)
		seq = HB_NOW;
	fclose(fp);
	return seq;
}

/* The file is never empty, so hb-act can end at any time. With --dry-run, the
 * file belongs to another hb-act.
 */
void marks_event_save(struct act *act)
{
	__u64 next = hb_next_seq(act->daemon->conn);
	int fd;

	if (act->daemon->option || next == act->saved)
		return;
	fd = open(NEXT_EVENT, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
	if (fd < 0)
		return;
	dprintf(fd, "%llu %llu\n", act->incarnation, next);
	close(fd);
	act->saved = next;
}
