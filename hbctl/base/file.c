// SPDX-License-Identifier: GPL-2.0
/* Small files, and errors about files */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/stat.h>

#include "base/array.h"
#include "base/file.h"
#include "base/text.h"

bool hb_file_is_same(const char *a, const char *b)
{
	struct stat x, y;

	return !stat(a, &x) && !stat(b, &y) && x.st_dev == y.st_dev &&
	       x.st_ino == y.st_ino;
}

/* The first line of a file; empty if there is none */
const char *hb_file_line(const char *path, char *buf, size_t size)
{
	FILE *fp = fopen(path, "re");

	*buf = 0;
	if (!fp)
		return buf;
	if (fgets(buf, size, fp))
		buf[strcspn(buf, "\n")] = 0;
	fclose(fp);
	return buf;
}

FILE *hb_draft_open(struct hb_draft *draft)
{
	draft->fp = hb_need(open_memstream(&draft->text, &draft->size));
	return draft->fp;
}

static bool draft_write(int fd, const struct hb_draft *draft)
{
	ssize_t n;

	for (size_t done = 0; done < draft->size; done += n) {
		n = write(fd, draft->text + done, draft->size - done);
		if (n < 0)
			return false;
	}
	return true;
}

/* The dot hides the new file from a pattern such as FOLDER/NAME*. */
int hb_file_replace(const char *path, struct hb_draft *draft, int *locked)
{
	const char *name = basename(path);
	char *next = hb_printed("%.*s.%s.XXXXXX", (int)(name - path), path,
				name);
	struct flock lock = { .l_type = F_WRLCK };
	bool whole = !ferror(draft->fp);
	int fd, err = 0;

	if (fclose(draft->fp) || !whole)
		hb_need(NULL);
	fd = mkostemp(next, O_CLOEXEC);
	if (fd < 0 || (locked && fcntl(fd, F_SETLK, &lock)) ||
	    !draft_write(fd, draft) || fchmod(fd, 0644) || rename(next, path))
		err = errno;
	if (fd >= 0 && err)
		unlink(next);
	if (locked && !err)
		*locked = fd;
	else if (fd >= 0)
		close(fd);
	free(draft->text);
	free(next);
	return err;
}

int hb_path_sync(const char *path)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	int err = fd < 0 || fsync(fd) ? errno : 0;

	if (fd >= 0)
		close(fd);
	return err;
}

int hb_file_store(const char *path, struct hb_draft *draft)
{
	if (!mkdir(HB_STORE_FOLDER, 0755))
		chmod(HB_STORE_FOLDER, 0755);
	return hb_file_replace(path, draft, NULL) ?: hb_path_sync(path) ?:
	       hb_path_sync(HB_STORE_FOLDER);
}

int hb_file_refuse(const struct hb_place *at, int code, const char *path,
		   const char *why)
{
	return hb_fail_at(at, code, "%s: %s", HB_TEXT(path), why);
}

int hb_file_fail(const struct hb_place *at, const char *path)
{
	int code = HB_EXIT_KERNEL;

	if (errno == EACCES || errno == EPERM)
		code = HB_EXIT_PERM;
	return hb_file_refuse(at, code, path, strerror(errno));
}

bool hb_file_is_missing(const char *path)
{
	return access(path, F_OK) && (errno == ENOENT || errno == ENOTDIR);
}

/* PREFIX/sbin/hbctl belongs to PREFIX/share/hb. */
const char *hb_data_folder(void)
{
	static char folder[PATH_MAX];
	char program[PATH_MAX] = "";
	char *slash = NULL;

	if (readlink("/proc/self/exe", program, sizeof(program) - 1) > 0) {
		*strrchr(program, '/') = 0;
		slash = strrchr(program, '/');
	}
	if (slash)
		snprintf(folder, sizeof(folder), "%.*s/share/hb",
			 (int)(slash - program), program);
	return access(folder, F_OK) ? "/usr/share/hb" : folder;
}
