// SPDX-License-Identifier: GPL-2.0
/* Work of a unit that a fence cannot stop. A container is a child of Docker's
 * daemon, and the page cache writes after all processes have died.
 *
 * A command may stand inside "sh -c", so quotes and the like only separate
 * words here.
 */
#include <fstab.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/array.h"
#include "base/slice.h"
#include "daemons/units/run-reach.h"
#include "state/cgroup.h"

#define BLANKS	" \t\n\"';&|()"

static bool is_among(const char *word, const char *const *list)
{
	while (*list && strcmp(word, *list) != 0)
		list++;
	return *list;
}

#define IS_AMONG(word, ...) \
	is_among(word, (const char *const[]){ __VA_ARGS__, NULL })

static bool begins_with(const char *word, const char *start)
{
	return !strncmp(word, start, strlen(start));
}

/* The next word, or "" at the end */
static const char *word_take(char **rest)
{
	return strtok_r(NULL, BLANKS, rest) ?: "";
}

/* Go on to behind the next call of a program. */
static bool program_find(char **rest, const char *name)
{
	const char *word;

	while (*(word = word_take(rest)))
		if (!strcmp(basename(word), name))
			return true;
	return false;
}

/* Docker's own options come before its verb, and these have a value. */
static const char *verb_take(char **rest)
{
	const char *word;

	while (*(word = word_take(rest)) == '-' || !strcmp(word, "container"))
		if (IS_AMONG(word, "-H", "--host", "-c", "--context", "-l",
			     "--log-level", "--config"))
			word_take(rest);
	return word;
}

static const char *parent_take(char **rest)
{
	const char *word;

	while (*(word = word_take(rest)))
		if (IS_AMONG(word, "--cgroup-parent", "--cgroup-parent="))
			return word_take(rest);
		else if (begins_with(word, "--cgroup-parent="))
			return strchr(word, '=') + 1;
	return "";
}

/* Docker's driver "systemd" takes a slice, and "cgroupfs" a path. */
static bool is_fenced(const char *parent, const char *root, const char *fence)
{
	char *cgroup = hb_slice_cgroup(root, parent);
	bool fenced = hb_cgroup_is_within(*parent == '/' ? parent + 1 : cgroup,
					  fence);

	free(cgroup);
	return fenced;
}

bool run_starts_loose_container(const char *line, const char *root,
				const char *fence)
{
	char *copy = hb_printed("%s", line), *rest = copy;
	bool loose = false;

	while (!loose && program_find(&rest, "docker"))
		loose = !strcmp(verb_take(&rest), "run") &&
			!is_fenced(parent_take(&rest), root, fence);
	free(copy);
	return loose;
}

/* hb-units has a /dev of its own, without the disks and without /dev/fuse. */
static bool is_disk(const char *what)
{
	struct stat st;

	if (begins_with(what, "/dev/"))
		return !begins_with(what, "/dev/shm") &&
		       strcmp(what, "/dev/fuse") != 0 &&
		       (stat(what, &st) || S_ISBLK(st.st_mode));
	return begins_with(what, "UUID=") || begins_with(what, "PARTUUID=") ||
	       begins_with(what, "LABEL=") || begins_with(what, "PARTLABEL=");
}

static bool is_for_clusters(const char *type)
{
	return IS_AMONG(type, "gfs2", "ocfs2", "gpfs");
}

bool run_is_exclusive_disk(const char *what, const char *type)
{
	return is_disk(what) && !is_for_clusters(type);
}

/* mount(8) needs only the folder of a disk that the boot leaves alone. */
static bool is_folder_of_disk(const char *word)
{
	const struct fstab *entry = getfsfile(word);
	bool disk = entry && strstr(entry->fs_mntops, "noauto") &&
		    run_is_exclusive_disk(entry->fs_spec, entry->fs_vfstype);

	endfsent();
	return disk;
}

bool run_mounts_exclusive_disk(const char *line)
{
	char *copy = hb_printed("%s", line), *rest = copy;
	bool disk = false, shared = false;
	const char *word;

	program_find(&rest, "mount");
	while (*(word = word_take(&rest))) {
		disk |= is_disk(word) || is_folder_of_disk(word);
		shared |= is_for_clusters(word);
	}
	free(copy);
	return disk && !shared;
}
