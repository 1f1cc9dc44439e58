// SPDX-License-Identifier: GPL-2.0
/* When the state file is read and written.
 *
 * A worker is lost. store_run() asks the writer to append what has changed, and
 * waits for the answer, so that no crash can undo a verdict that was told. If
 * the disk is full or takes too long, the verdict goes ahead, and the file
 * follows when it can. The whole file is only written at the start, at the end,
 * after a failure, and when it has grown to several times its size.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/mman.h>
#include <sys/param.h>

#include "base/array.h"
#include "base/file.h"
#include "base/text.h"
#include "cli/workers/workers.h"

/* How long a verdict, the start and the end wait for the disk */
#define VERDICT_NS	(250 * NS_PER_MS)
#define START_NS	NS_PER_SEC
#define END_NS		(3 * NS_PER_SEC)
/* What is no verdict is saved this late, and so is a file that was refused. */
#define LAZY_NS		NS_PER_SEC

static void trouble_tell(struct workers *ws, const char *why)
{
	if (!ws->store.has_warned)
		hb_warn("%s: %s; until it can be written, a crash can lose changes",
			HB_TEXT(ws->settings.state_file), why);
	ws->store.has_warned = true;
}

static void result_note(struct workers *ws, int err)
{
	struct store *s = &ws->store;

	s->err = err;
	if (err) {
		s->lines = 0;
		trouble_tell(ws, strerror(err));
	} else if (!hb_time_left(s->asked_ns + VERDICT_NS)) {
		return;
	}
	s->has_warned = err;
}

static void save(struct workers *ws, bool is_whole)
{
	struct store *s = &ws->store;
	struct request request = { .is_whole = is_whole || !s->lines };

	/* NOLINTNEXTLINE(*unsafe-functions,cert-msc*): the text is in memory */
	rewind(s->text);
	s->lines = record_write(s->text, ws, request.is_whole ? 0 : s->lines);
	if (request.is_whole)
		s->whole = s->lines;
	s->seq = ws->kernel.seq;
	if (fflush(s->text) || ferror(s->text)) {
		result_note(ws, ENOMEM);
		return;
	}
	request.size = ftell(s->text);
	hb_helper_send(s->writer.sk, &request, sizeof(request));
	s->asked_ns = hb_clock_ns(CLOCK_MONOTONIC);
}

/* This lock lasts as long as this process, and no helper can keep it. */
static int lock_take(struct workers *ws)
{
	const char *path = ws->settings.state_file;
	struct flock own = { .l_type = F_WRLCK };
	int fd = lock_file_open(ws);

	if (fd < 0)
		return hb_file_fail(NULL, HB_PRINTF("%s.lock", path));
	ws->store.is_locked = !fcntl(fd, F_SETLK, &own);
	if (ws->store.is_locked)
		return 0;
	if (errno != EAGAIN && errno != EACCES)
		return hb_file_fail(NULL, path);
	return hb_file_refuse(NULL, HB_EXIT_KERNEL, path,
			      "another 'hbctl workers' uses this state file");
}

static int file_adopt(struct workers *ws)
{
	int code = lock_take(ws) ?:
		   ws->store.is_late ? record_merge(ws) : record_read(ws);

	if (code)
		return code;
	ws->store.is_read = true;
	handlers_lock(ws);
	save(ws, true);
	return 0;
}

/* Returns an exit code. The writer is still asked if it has not answered. */
static int answer_await(struct workers *ws, __u64 until_ns)
{
	struct store *s = &ws->store;
	int err, ret;

	ret = hb_helper_receive(s->writer.sk, &err, sizeof(err), until_ns);
	if (ret <= 0)
		return ret ? hb_helper_fail(&s->writer) : 0;
	if (s->is_read)
		result_note(ws, err);
	s->asked_ns = 0;
	return s->is_read ? 0 : file_adopt(ws);
}

/* A disk that is late already gets no more time. */
static int verdicts_save(struct workers *ws, __u64 now)
{
	struct store *s = &ws->store;
	int code = 0;

	if (s->asked_ns)
		code = answer_await(ws, s->asked_ns + VERDICT_NS);
	if (code || s->err)
		return code;
	if (s->asked_ns) {
		s->due_ns = now;
	} else {
		save(ws, false);
		code = answer_await(ws, now + VERDICT_NS);
	}
	if (!code && s->asked_ns)
		trouble_tell(ws, "the disk does not answer");
	return code;
}

int store_run(struct workers *ws, __u64 now)
{
	struct store *s = &ws->store;
	bool is_urgent = s->is_urgent;

	s->is_urgent = false;
	if (!s->text)
		return 0;
	return is_urgent ? verdicts_save(ws, now) : answer_await(ws, now);
}

static bool is_behind(const struct workers *ws)
{
	const struct store *s = &ws->store;

	return !s->lines || s->gone.n || !TAILQ_EMPTY(&ws->unsaved) ||
	       s->seq != ws->kernel.seq;
}

__u64 store_tend(struct workers *ws)
{
	struct store *s = &ws->store;
	bool is_long = log_is_long(ws, s->lines - MIN(s->lines, s->whole));

	if (!s->text || s->asked_ns)
		return 0;
	if (!is_behind(ws) && !is_long) {
		s->due_ns = 0;
	} else if (!s->due_ns) {
		s->due_ns = hb_deadline(LAZY_NS);
	} else if (!hb_time_left(s->due_ns)) {
		save(ws, is_long);
		s->due_ns = s->asked_ns ? 0 : hb_deadline(LAZY_NS);
	}
	return s->due_ns;
}

int store_open(struct workers *ws)
{
	struct store *s = &ws->store;
	int code;

	if (!ws->settings.state_file)
		return 0;
	s->text = fdopen(memfd_create("state", MFD_CLOEXEC), "w");
	if (!s->text)
		return hb_fail(HB_EXIT_KERNEL, "memfd_create: %s",
			       strerror(errno));
	s->asked_ns = hb_clock_ns(CLOCK_MONOTONIC);
	code = hb_helper_start(&s->writer, ws) ?:
	       answer_await(ws, s->asked_ns + START_NS);
	if (code)
		return code;
	s->is_late = !s->is_read;
	if (s->is_late) {
		trouble_tell(ws, "it will be read when the disk allows");
		return 0;
	}
	/* A folder that cannot be written is an error, and needs no warning. */
	s->has_warned = true;
	code = answer_await(ws, s->asked_ns + VERDICT_NS);
	s->has_warned = false;
	errno = s->err;
	if (errno && !disk_is_full(errno))
		return hb_file_fail(NULL, ws->settings.state_file);
	return code;
}

void store_close(struct workers *ws)
{
	__u64 until_ns = hb_deadline(END_NS);
	struct store *s = &ws->store;

	if (!s->is_read || (s->asked_ns && answer_await(ws, until_ns)))
		return;
	if (!s->asked_ns)
		save(ws, true);
	if (s->asked_ns && !answer_await(ws, until_ns) && s->asked_ns)
		trouble_tell(ws, "the disk does not answer");
}
