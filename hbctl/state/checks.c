// SPDX-License-Identifier: GPL-2.0
/* A check is a file with lines KEY=VALUE. A checker may be of another version
 * than the file, so it skips the keys that it does not know.
 */
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/stat.h>

#include "base/array.h"
#include "base/file.h"
#include "base/text.h"
#include "state/checks.h"
#include "state/cookie.h"

#define RUN	"/run/hb"
/* A service can be called "..", and a pattern would skip a leading dot. */
#define PREFIX	"service."

static const char *folder_text(char *buf, size_t size)
{
	return hb_fmt_printf(buf, size, RUN "/checks.%llu", hb_netns_cookie());
}

#define FOLDER	folder_text((char[HB_FMT_SIZE]) { }, HB_FMT_SIZE)

static const char *path_text(const char *service, char *buf, size_t size)
{
	return hb_fmt_printf(buf, size, "%s/" PREFIX "%s", FOLDER, service);
}

static void text_take(char **field, const char *value)
{
	free(*field);
	*field = hb_printed("%s", value);
}

static void line_take(struct hb_check *check, char *line)
{
	char *value = line;
	const char *key = strsep(&value, "=");

	if (!value)
		return;
	value[strcspn(value, "\n")] = 0;
	if (!strcmp(key, "command"))
		text_take(&check->command, value);
	else if (!strcmp(key, "user"))
		text_take(&check->user, value);
	else if (!strcmp(key, "interval_us"))
		check->interval_us = strtoull(value, NULL, 10);
	else if (!strcmp(key, "timeout_us"))
		check->timeout_us = strtoull(value, NULL, 10);
	else if (!strcmp(key, "failures"))
		check->failures = strtoull(value, NULL, 10);
}

int hb_check_read(const char *service, struct hb_check *check)
{
	FILE *fp = fopen(HB_FMT(path_text, service), "re");
	char *line = NULL;
	size_t size;

	*check = (struct hb_check){ };
	if (!fp)
		return -errno ?: -ENOENT;
	while (getline(&line, &size, fp) > 0)
		line_take(check, line);
	free(line);
	fclose(fp);
	if (check->command && check->user && check->interval_us &&
	    check->timeout_us && check->failures)
		return 0;
	hb_check_free(check);
	return -EINVAL;
}

int hb_check_write(const char *service, const struct hb_check *check)
{
	struct hb_draft draft;

	if (!mkdir(RUN, 0755))
		chmod(RUN, 0755);
	if (mkdir(FOLDER, 0700) && errno != EEXIST)
		return -errno;
	fprintf(hb_draft_open(&draft),
		"command=%s\nuser=%s\ninterval_us=%llu\ntimeout_us=%llu\nfailures=%llu\n",
		check->command, check->user, check->interval_us,
		check->timeout_us, check->failures);
	return -hb_file_replace(HB_FMT(path_text, service), &draft, NULL);
}

/* The folder goes with the last check. */
void hb_check_remove(const char *service)
{
	unlink(HB_FMT(path_text, service));
}

void hb_checks_tidy(void)
{
	hb_folder_tidy(FOLDER);
	rmdir(FOLDER);
}

void hb_check_free(struct hb_check *check)
{
	free(check->command);
	free(check->user);
	*check = (struct hb_check){ };
}

bool hb_check_is_same(const struct hb_check *a, const struct hb_check *b)
{
	if (!a->command || !b->command)
		return !a->command && !b->command;
	return !strcmp(a->command, b->command) && !strcmp(a->user, b->user) &&
	       a->interval_us == b->interval_us &&
	       a->timeout_us == b->timeout_us && a->failures == b->failures;
}

bool hb_checks_exist(void)
{
	return !access(FOLDER, F_OK);
}

glob_t hb_checks_list(void)
{
	const char *pattern = HB_FMT(path_text, "*");
	size_t skip = strlen(pattern) - 1;
	glob_t found = { };
	char *path;

	glob(pattern, 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		path = found.gl_pathv[i];
		memmove(path, path + skip, strlen(path + skip) + 1);
	}
	return found;
}
