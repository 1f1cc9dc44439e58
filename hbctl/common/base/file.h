/* SPDX-License-Identifier: GPL-2.0 */
/* Small files, and errors about files */
#ifndef HB_BASE_FILE_H
#define HB_BASE_FILE_H

#include <glob.h>
#include <sys/types.h>

#include "base/message.h"

#define HB_STORE_FOLDER	"/var/lib/hb"

/* Whether both paths lead to one file that exists */
bool hb_file_is_same(const char *a, const char *b);
const char *hb_file_line(const char *path, char *buf, size_t size);
/* A whole file of at most @most bytes, with a zero behind it; or NULL and
 * errno. The result needs free().
 */
char *hb_file_read(const char *path, size_t most, size_t *size);
/* The rest of each path that begins with @start. Needs globfree(). */
glob_t hb_names_find(const char *start);
/* The folder with the files that were installed next to this program */
const char *hb_data_folder(void);

/* The next content of a file, in memory */
struct hb_draft {
	FILE *fp;
	char *text;
	size_t size;
	mode_t mode;	/* hb_draft_open() sets 0644 */
};

/* Returns the stream that takes the content. */
FILE *hb_draft_open(struct hb_draft *draft);
/* Close @draft, and put it in the place of @path. A reader sees the whole old
 * or the whole new file, also after a loss of power. So this waits for the
 * disk, which costs nothing in /run. Returns 0 or an errno, and prints nothing.
 * Unless @locked is NULL, it gets the new file, open and with a write lock from
 * before any other user could open it.
 */
int hb_file_replace(const char *path, struct hb_draft *draft, int *locked);
/* The same, but it makes the folder, such as HB_STORE_FOLDER, if necessary. */
[[nodiscard]] int hb_file_store(const char *path, struct hb_draft *draft);
/* Close @draft, add it to the file @path, and wait for the disk. Returns 0 or
 * an errno. A failure or a loss of power can leave a part of it.
 */
[[nodiscard]] int hb_file_append(const char *path, struct hb_draft *draft);
/* A writer removes the drafts that killed writers of its file have left. This
 * also removes those of files that nobody writes again, in a folder of hb.
 */
void hb_folder_tidy(const char *folder);

/* These print "PATH: why", and return an exit code. The second reads errno. */
int hb_file_refuse(const struct hb_place *at, int code, const char *path,
		   const char *why);
int hb_file_fail(const struct hb_place *at, const char *path);
/* A file that this user may not see is not missing. */
bool hb_file_is_missing(const char *path);

#endif
