// SPDX-License-Identifier: GPL-2.0
/* The helper that waits for the disk of the state file, so that the command
 * need not. It answers with 0 or an errno: first when the files can be read,
 * and then to each request.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>
#include <sys/stat.h>

#include "base/array.h"
#include "base/file.h"
#include "cli/workers/workers.h"

/* On a frozen file system, O_CREAT waits even if the file exists. */
int lock_file_open(const struct workers *ws)
{
	char *path = hb_printed("%s.lock", ws->settings.state_file);
	int fd = open(path, O_RDWR | O_CLOEXEC);

	if (fd < 0 && errno == ENOENT)
		fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	free(path);
	return fd;
}

/* Afterwards both files are in memory. The command reports other errors. */
static void files_fetch(const struct workers *ws)
{
	size_t size;
	int fd;

	while ((fd = lock_file_open(ws)) < 0 && disk_is_full(errno))
		sleep(1);
	if (fd >= 0)
		close(fd);
	free(hb_file_read(ws->settings.state_file, RECORD_MAX, &size));
}

static int request_do(const struct workers *ws, const struct request *request,
		      mode_t mode)
{
	const char *path = ws->settings.state_file;
	char *text = hb_need(malloc(request->size));
	struct hb_draft draft;

	if (pread(fileno(ws->store.text), text, request->size, 0) < 0)
		hb_need(NULL);
	fwrite(text, 1, request->size, hb_draft_open(&draft));
	free(text);
	draft.mode = mode;
	return request->is_whole ? hb_file_replace(path, &draft, NULL) :
				   hb_file_append(path, &draft);
}

void writer_run(void *data, int sk)
{
	struct workers *ws = data;
	mode_t mask = umask(0);
	struct request request;
	sigset_t set;
	int err = 0;

	workers_block(ws, &set);
	umask(mask);
	hb_subscriber_protect(ws->hb);
	files_fetch(ws);
	hb_helper_send(sk, &err, sizeof(err));
	while (hb_helper_receive(sk, &request, sizeof(request), 0) > 0) {
		err = request_do(ws, &request, 0666 & ~mask);
		hb_helper_send(sk, &err, sizeof(err));
	}
}
