// SPDX-License-Identifier: GPL-2.0
/* hbctl key generate */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/parse.h"
#include "cli/cmd.h"

static int write_all(int fd, const char *buf, size_t len)
{
	ssize_t n;

	for (; len; buf += n, len -= n) {
		do
			n = write(fd, buf, len);
		while (n < 0 && errno == EINTR);
		if (n < 0)
			return -1;
	}
	return 0;
}

static void warn_if_readable(int fd)
{
	struct stat st;

	if (!fstat(fd, &st) && S_ISREG(st.st_mode) && st.st_mode & 077)
		hb_warn("other users can read the file with the key; chmod 600");
}

/* Never over an existing file: it may hold the only copy of a key in use. */
static int key_write_file(const char *path, const char *line, size_t len)
{
	int fd, code = 0;

	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0)
		return hb_file_fail(NULL, path);
	if (write_all(fd, line, len) || fsync(fd))
		code = hb_file_fail(NULL, path);
	if (close(fd) && !code)
		code = hb_file_fail(NULL, path);
	if (code)
		unlink(path);
	return code;
}

static int key_write(const char *path, const char *line, size_t len)
{
	if (path && strcmp(path, "-") != 0)
		return key_write_file(path, line, len);
	warn_if_readable(STDOUT_FILENO);
	return write_all(STDOUT_FILENO, line, len) ?
	       hb_file_fail(NULL, "standard output") : 0;
}

int hb_key_generate(struct hb *, int argc, char **argv)
{
	char line[HB_KEY_TEXT_SIZE + 1];
	unsigned char key[HB_KEY_LEN];
	int code;

	if (getentropy(key, sizeof(key)))
		return hb_file_fail(NULL, "getrandom");
	hb_parse_format_key(key, line);
	memcpy(line + HB_KEY_TEXT_LEN, "\n", 2);
	code = key_write(argc ? argv[0] : NULL, line, strlen(line));
	explicit_bzero(key, sizeof(key));
	explicit_bzero(line, sizeof(line));
	return code;
}
