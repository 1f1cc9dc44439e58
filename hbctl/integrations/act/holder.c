// SPDX-License-Identifier: GPL-2.0
/* The target hb-holder@GROUP is active while this node holds the floating
 * addresses of the group. The kernel moves them by itself.
 *
 * A file in HOLDER_FOLDER comes before the start of the target, and goes after
 * its stop. So the next hb-act knows which targets it may have to stop. The
 * file has the kernel's count of holders at that start.
 */
#include <dirent.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>
#include <sys/stat.h>

#include "base/file.h"
#include "integrations/act/act.h"
#include "runtime/systemd.h"
#include "state/net.h"

/* The folder may have files. Without addresses, no round reads it again. */
static bool marked = true;

static bool holds(const struct hb_rec *group)
{
	return group && hb_uint(group, HB_A_GROUP_HOLDS) &&
	       !hb_uint(group, HB_A_GROUP_ADDRESS_DRY_RUN);
}

static void lost_stop(struct act *act, const struct hb_groups *groups)
{
	DIR *dir = marked ? opendir(HOLDER_FOLDER) : NULL;
	const struct dirent *entry;

	marked = false;
	while (dir && (entry = readdir(dir))) {
		if (entry->d_type == DT_DIR)
			continue;
		if (holds(hb_group_find(groups, entry->d_name)) ||
		    !target_of_holder(act, entry->d_name, false))
			marked = true;
		else
			unlinkat(dirfd(dir), entry->d_name, 0);
	}
	if (dir)
		closedir(dir);
}

/* On the loopback, only the units tell the network where an address is. */
static bool is_cloud_pair(const struct hb_rec *group)
{
	hb_for_each_nested(address, group, HB_A_GROUP_ADDRESS)
		if (hb_uint(address, HB_A_ADDRESS_IFINDEX) ==
		    HB_LOOPBACK_IFINDEX)
			return hb_uint(group, HB_A_GROUP_ALLOW_SPLIT_BRAIN);
	return false;
}

static void count_write(const char *path, __u64 count)
{
	int fd;

	mkdir(HOLDER_FOLDER, 0755);
	fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
	if (fd < 0)
		return;
	dprintf(fd, "%llu\n", count);
	close(fd);
}

/* If the count has changed, the partner's units may have run in between. */
static void held_start(struct act *act, const struct hb_rec *group)
{
	__u64 was, count = hb_uint(group, HB_A_GROUP_HOLDER_CHANGES);
	const char *name = hb_str(group, HB_A_GROUP_NAME);
	char line[32], *path = hb_printed(HOLDER_FOLDER "/%s", name);

	was = strtoull(hb_file_line(path, line, sizeof(line)), NULL, 10);
	if (was != count && (!was || !is_cloud_pair(group) ||
			     target_of_holder_restart(act, name)))
		count_write(path, count);
	free(path);
	marked = true;
	target_of_holder(act, name, true);
}

void holder_take(struct act *act, const struct hb_groups *groups)
{
	bool elects = false;

	/* With its option, this process is not the daemon of the machine. */
	hb_for_each(group, groups->list.v,
		    act->daemon->option ? 0 : groups->list.n) {
		elects |= hb_group_elects(*group);
		if ((*group)->tb[HB_A_GROUP_ADDRESS])
			pulse_start();
	}
	if (elects)
		settled_take(act, groups);
	if (act->dry_run)
		return;
	lost_stop(act, groups);
	hb_for_each(group, groups->list.v, groups->list.n)
		if (holds(*group))
			held_start(act, *group);
}

/* The loop has ended, so this waits for systemd on a connection of its own. */
void holder_end(const struct act *act)
{
	DIR *dir = act->dry_run ? NULL : opendir(HOLDER_FOLDER);
	const struct dirent *entry;
	sd_bus *bus = NULL;
	char *unit;

	while (dir && (entry = readdir(dir))) {
		if (entry->d_type == DT_DIR ||
		    (!bus && sd_bus_open_system(&bus) < 0))
			continue;
		unit = hb_printed(HOLDER_PREFIX "%s.target", entry->d_name);
		if (sd_bus_call_method(bus, SYSTEMD, SYSTEMD_OBJECT,
				       SYSTEMD_MANAGER, "StopUnit", NULL, NULL,
				       "ss", unit, "replace") >= 0)
			unlinkat(dirfd(dir), entry->d_name, 0);
		free(unit);
	}
	sd_bus_flush_close_unref(bus);
	if (dir)
		closedir(dir);
}
