// SPDX-License-Identifier: GPL-2.0
/* A stray is a pod of this Node that runs outside the cgroup of the fence. A
 * takeover would start it a second time. That cgroup can exist all the same,
 * as after a new cgroupRoot, or if the runtime has another driver than the
 * kubelet. Each driver names a cgroup of the pod after its UID.
 */
#include <fts.h>
#include <limits.h>
#include <string.h>

#include "base/array.h"
#include "base/file.h"
#include "integrations/kube/controller.h"

#define UID_LEN	36

/* A name is like podUID or kubepods-podUID.slice, where systemd has _ for -. */
static bool uid_read(const char *name, char uid[UID_LEN + 1])
{
	while ((name = strstr(name, "pod"))) {
		name += strlen("pod");
		if (strspn(name, "0123456789abcdef-_") != UID_LEN)
			continue;
		for (size_t i = 0; i < UID_LEN; i++)
			uid[i] = (char)(name[i] == '_' ? '-' : name[i]);
		uid[UID_LEN] = 0;
		return true;
	}
	return false;
}

static bool is_populated(const char *cgroup)
{
	char path[PATH_MAX], line[32];

	snprintf(path, sizeof(path), "%s/cgroup.events", cgroup);
	return !strcmp(hb_file_line(path, line, sizeof(line)), "populated 1");
}

/* Other pods stay at a takeover, or belong to a cluster in a container. */
static bool would_move(const struct job *job, const char *uid)
{
	hb_for_each(pod, job->pods, job->n_pods)
		if (!strcmp(pod->uid, uid))
			return rule_must_go(pod, false);
	return false;
}

/* Whether a pod runs outside @fence. With @job, it must be one of its list. */
static bool runs_outside(const char *fence, const struct job *job)
{
	char root[] = "/sys/fs/cgroup", *roots[] = { root, NULL };
	FTS *tree = hb_need(fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR |
				     FTS_NOSTAT, NULL));
	char uid[UID_LEN + 1];
	bool found = false;
	FTSENT *entry;

	while (!found && (entry = fts_read(tree))) {
		if (entry->fts_info != FTS_D)
			continue;
		if (hb_file_is_same(entry->fts_path, fence))
			fts_set(tree, entry, FTS_SKIP);
		else if (uid_read(entry->fts_name, uid))
			found = is_populated(entry->fts_path) &&
				(!job || would_move(job, uid));
	}
	fts_close(tree);
	return found;
}

/* A healthy worker has no such cgroup, and asks the API nothing. A stop gives
 * the lease back anyway, so it must not wait for a list.
 */
enum flow strays_list(struct job *job)
{
	const struct own *own = job->owner;

	if (*own->cgroup && !own->is.stopping &&
	    runs_outside(own->cgroup, NULL))
		return job_list_cached_pods(job);
	return FLOW_NEXT;
}

enum flow strays_judge(struct job *job)
{
	struct own *own = job->owner;

	own->is.strays = *own->cgroup && job->n_pods &&
			 runs_outside(own->cgroup, job);
	/* Later steps act on any pods that they find in the job's list. */
	job_drop_pods(job);
	return FLOW_NEXT;
}
