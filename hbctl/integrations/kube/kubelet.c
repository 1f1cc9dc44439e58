// SPDX-License-Identifier: GPL-2.0
/* The unit of the kubelet runs "hb-kube --wait" before each start. While that
 * waits, it locks a file. The daemon then knows that no kubelet runs that
 * remembers pods from before a fence.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cluster/groups.h"
#include "integrations/kube/controller.h"
#include "plan/record.h"
#include "runtime/systemd.h"
#include "state/daemons.h"
#include "state/unit.h"

#define RETRY_NS	(200 * NS_PER_MS)

static const struct hb_group_section *group_of(const struct hb_cluster *cluster,
					       const char *node)
{
	hb_for_each(group, cluster->groups, cluster->n_groups)
		if (group->move_pods && hb_list_names(&group->nodes, node))
			return group;
	return NULL;
}

const struct hb_group_section *kubelet_group(const struct controller *ctrl)
{
	return group_of(&ctrl->cluster, ctrl->self);
}

/* If the unit does not exist, another one runs the kubelet. */
bool kubelet_has_drop_in(const char *unit)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "/etc/systemd/system/%s.d/hb-kube.conf",
		 unit);
	return !access(path, F_OK) &&
	       hb_unit_file(unit, HB_UNIT_NOW) == HB_UNIT_PRESENT;
}

/* "hb-kube --wait" locks this file, and can outlast an upgrade. */
static int file_open(int flags)
{
	char *path = hb_daemon_path("hb-kube", NULL, ".gate");
	int fd = open(path, flags | O_CLOEXEC, 0600);

	free(path);
	return fd;
}

bool kubelet_waits(void)
{
	struct flock lock = { .l_type = F_RDLCK };
	int fd = file_open(O_RDONLY);
	bool locked;

	if (fd < 0)
		return false;
	locked = !fcntl(fd, F_GETLK, &lock) && lock.l_type != F_UNLCK;
	close(fd);
	return locked;
}

/* The daemon makes the folder. */
static void lock_take(struct daemon *daemon)
{
	struct flock lock = { .l_type = F_WRLCK };
	static bool locked;
	int fd;

	if (locked)
		return;
	fd = file_open(O_WRONLY | O_CREAT);
	locked = fd >= 0 && !fcntl(fd, F_SETLK, &lock);
	if (locked)
		return;
	if (fd >= 0)
		close(fd);
	daemon_wake_at(daemon, hb_deadline(RETRY_NS));
}

static bool is_armed(const struct hb_cluster *cluster,
		     const struct hb_group_section *group)
{
	return group && group->move_pods && !hb_group_is_dry(group) &&
	       !cluster->dry_run.val;
}

static bool any_is_armed(const struct hb_cluster *cluster)
{
	hb_for_each(section, cluster->groups, cluster->n_groups)
		if (is_armed(cluster, section))
			return true;
	return false;
}

/* In a dry run, a new kernel without the module must not stop the kubelet. */
bool kubelet_may_start(const struct hb_cluster *cluster)
{
	return !any_is_armed(cluster) && access("/sys/module/hb", F_OK);
}

/* A node knows its name only when hb-ring has given it its groups. */
static bool must_wait(const struct controller *ctrl,
		      const struct hb_cluster *cluster)
{
	const struct hb_group_section *section;
	const struct hb_group *group;

	if (!hb_group_list_size(ctrl->groups))
		return any_is_armed(cluster);
	section = group_of(cluster, ctrl->self);
	group = section ? hb_group_list_find(ctrl->groups, section->name) :
			  NULL;
	if (group && hb_group_fence_acts(group) &&
	    hb_group_lease_state_id(group) > HB_LEASE_STATE_VALID)
		return true;
	return is_armed(cluster, section) &&
	       (!group || !hb_group_fence_acts(group) ||
		hb_group_lease_state_id(group) != HB_LEASE_STATE_VALID);
}

static bool is_applied(const char *file)
{
	struct hb_record record;

	hb_record_read(&record);
	return hb_cluster_is_default(file) && record.exists && !*record.changed;
}

/* The operator can end the step while a kubelet waits. Only an applied file
 * counts, because one that is half written can lack the group.
 */
static bool must_still_wait(const struct controller *ctrl)
{
	const char *file = ctrl->cluster.file;
	struct hb_listener silent = { };
	struct hb_cluster fresh = { };
	bool counts, waits;

	hb_listen(&silent);
	counts = is_applied(file) && !hb_cluster_read(&fresh, file) &&
		 is_applied(file);
	hb_unlisten(&silent);
	waits = must_wait(ctrl, counts ? &fresh : &ctrl->cluster);
	hb_cluster_free(&fresh);
	return waits;
}

/* The kernel arms a fence only if its cgroup exists, but after a boot, only the
 * kubelet would make that one.
 */
static void placeholder_make(struct controller *ctrl)
{
	const struct hb_group_section *section = kubelet_group(ctrl);
	const struct hb_group *group;
	char path[sizeof(ctrl->placeholder)];

	group = section ? hb_group_list_find(ctrl->groups, section->name) :
			  NULL;
	if (!group || hb_group_fence_id(group) != HB_FENCE_CGROUP)
		return;
	snprintf(path, sizeof(path), "/sys/fs/cgroup/%s",
		 hb_group_fence_target(group));
	/* "hbctl apply" can change the fence during the wait. */
	if (strcmp(path, ctrl->placeholder) != 0)
		kubelet_wait_end(ctrl);
	if (!mkdir(path, 0755))
		memcpy(ctrl->placeholder, path, sizeof(path));
}

/* The fence follows the name, so it finds the cgroup that the kubelet makes. If
 * the placeholder stayed, the daemon could not tell that the name is wrong.
 */
void kubelet_wait_end(struct controller *ctrl)
{
	if (*ctrl->placeholder)
		rmdir(ctrl->placeholder);
	*ctrl->placeholder = 0;
}

int kubelet_wait_round(struct controller *ctrl)
{
	static bool told;

	if (!must_still_wait(ctrl)) {
		daemon_exit(ctrl->daemon, 0);
		return 0;
	}
	if (!told)
		hb_warn("the kubelet waits until this node holds a lease; 'hbctl check' says why it has none");
	told = true;
	lock_take(ctrl->daemon);
	placeholder_make(ctrl);
	/* No event tells of a new group or file. */
	daemon_wake_at(ctrl->daemon, hb_deadline(NS_PER_SEC));
	return 0;
}

static void on_nothing(void *)
{
}

static int on_restart(sd_bus_message *reply, void *unit, sd_bus_error *)
{
	const sd_bus_error *refusal = sd_bus_message_get_error(reply);

	if (refusal)
		hb_warn("cannot restart %s: %s", (const char *)unit,
			HB_TEXT(refusal->message ?: ""));
	return 0;
}

/* A kubelet that the operator has stopped stays stopped. */
int kubelet_restart(struct daemon *daemon, const char *unit)
{
	static struct systemd systemd = { on_nothing };
	int err = systemd.bus ? 0 : systemd_open(&systemd, daemon->loop);

	if (err < 0) {
		systemd.bus = sd_bus_unref(systemd.bus);
		return err;
	}
	err = systemd_call(&systemd, "TryRestartUnit", on_restart, (void *)unit,
			   "ss", unit, "replace");
	return err < 0 ? err : 0;
}
