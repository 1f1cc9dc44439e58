// SPDX-License-Identifier: GPL-2.0
/* hbctl workers: its words, its loop, and its lines */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/param.h>
#include <sys/signalfd.h>
#include <netlink/socket.h>

#include "base/array.h"
#include "cli/workers/workers.h"
#include "cluster/cluster.h"

#define GRACE_NS		(5 * NS_PER_SEC)
#define SHARED_GRACE_NS		(300 * NS_PER_SEC)
#define GRACE_MAX_NS		(NS_PER_SEC * 365 * 24 * 3600)
#define HANDLER_TIMEOUT_NS	(30 * NS_PER_SEC)
/* How often to look for the module or its node */
#define LOOK_NS			(250 * NS_PER_MS)

#define AT(field)	offsetof(struct settings, field)

static int name_read(const struct hb_param *param, char *text, void *field)
{
	*(const char **)field = text;
	return hb_param_check(param, text,
			      *text ? hb_name_refuse(text) : "is empty");
}

static int text_read(const struct hb_param *param, char *text, void *field)
{
	*(const char **)field = text;
	return hb_param_check(param, text, *text ? NULL : "is empty");
}

static int skip_read(const struct hb_param *param, char *text, void *field)
{
	struct names *names = field;

	return name_read(param, text, hb_append(names->v, names->n));
}

static int grace_read(const struct hb_param *param, char *text, void *field)
{
	return hb_param_ns(param, text, field) ?:
	       hb_param_check(param, text, *(__u64 *)field > GRACE_MAX_NS ?
					   "is more than a year" : NULL);
}

static const struct hb_param words[] = {
	{ "service", name_read, AT(service) },
	{ "grace", grace_read, AT(grace_ns) },
	{ "shared-grace", grace_read, AT(shared_grace_ns) },
	{ "skip", skip_read, AT(skip), HB_PARAM_REPEATS },
	{ "state-file", text_read, AT(state_file) },
	{ "handler", text_read, AT(handler) },
	{ "handler-timeout", hb_param_ns, AT(handler_timeout_ns),
	  HB_PARAM_POSITIVE },
	{ }
};

static const struct hb_param show_words[] = {
	{ "service", name_read, AT(service) },
	{ "state-file", text_read, AT(state_file) },
	{ }
};

/* Whoever reads a line finds it in the view too. */
static void entry_print(struct workers *ws, struct hb_entry *e)
{
	bool is_noted = false;
	struct notice *notice;

	if (e->is_skipped)
		view_note(ws, e);
	STAILQ_FOREACH(notice, &e->notices, link) {
		if (notice->is_printed)
			continue;
		if (!is_noted)
			view_note(ws, e);
		is_noted = true;
		verdict_print(ws->hb, e->name, &notice->verdict,
			      hb_clock_ns(CLOCK_REALTIME));
		notice->is_printed = true;
	}
}

/* Returns whether the lines have left this process. */
static bool notices_print(struct workers *ws)
{
	struct hb_entry *e;

	TAILQ_FOREACH(e, &ws->touched, touched)
		entry_print(ws, e);
	return !fflush(ws->hb->out.fp) && !ferror(ws->hb->out.fp);
}

static void notices_pass_on(struct workers *ws)
{
	struct hb_entry *e;

	while ((e = TAILQ_FIRST(&ws->touched))) {
		TAILQ_REMOVE(&ws->touched, e, touched);
		e->is_touched = false;
		while (!ws->settings.handler && !STAILQ_EMPTY(&e->notices))
			notice_done(ws, e);
		handler_queue(ws, e);
		entry_retire(ws, e);
	}
	handlers_start(ws);
}

/* Returns an exit code. main() reports an error of the output. */
static int round_take(struct workers *ws)
{
	int code = handlers_reap(ws);
	__u64 now;

	if (code)
		return code;
	kernel_follow(ws);
	now = hb_clock_ns(CLOCK_MONOTONIC);
	timers_run(ws, now);
	code = store_run(ws, now);
	if (code)
		return code;
	view_renew(ws, now);
	if (!notices_print(ws))
		return HB_EXIT_KERNEL;
	notices_pass_on(ws);
	return 0;
}

/* Returns whether one of them ends the command. */
static bool signals_read(int fd)
{
	struct signalfd_siginfo info;
	bool ends = false;

	while (read(fd, &info, sizeof(info)) == sizeof(info))
		ends |= info.ssi_signo != SIGCHLD;
	return ends;
}

/* Returns false if nobody reads the lines any more. */
static bool news_await(struct workers *ws, int signals)
{
	struct pollfd pfd[] = {
		{ ws->kernel.is_connected ? hb_fd(ws->hb->conn) : -1, POLLIN },
		{ signals, POLLIN },
		{ nl_socket_get_fd(ws->excuses.sk), POLLIN },
		/* for errors and hangups, which are always told */
		{ fileno(ws->hb->out.fp) },
		{ ws->starter.sk, POLLIN },
		{ ws->store.writer.sk, POLLIN },
	};
	__u64 due_ns = earlier(ws->due_ns, store_tend(ws));

	due_ns = earlier(due_ns, ws->view.due_ns);
	if (kernel_is_unsettled(ws))
		due_ns = earlier(due_ns, hb_deadline(LOOK_NS));
	poll(pfd, ARRAY_SIZE(pfd), hb_time_left(due_ns));
	if (pfd[2].revents)
		excuses_read_devices(ws);
	return !pfd[3].revents;
}

static int loop(struct workers *ws, int signals)
{
	int code;

	do {
		code = round_take(ws);
		if (!code && !news_await(ws, signals)) {
			raise(SIGPIPE);
			code = hb_fail(HB_EXIT_KERNEL, "standard output: %s",
				       strerror(EPIPE));
		}
	} while (!signals_read(signals) && !code);
	handlers_stop(ws);
	store_close(ws);
	view_close(ws, !code);
	return code;
}

static int follow(struct workers *ws)
{
	sigset_t set;
	int fd, code;

	hb_subscriber_protect(ws->hb);
	workers_signals(&set);
	fd = signalfd(-1, &set, SFD_NONBLOCK | SFD_CLOEXEC);
	if (fd < 0)
		return hb_fail(HB_EXIT_KERNEL, "signalfd: %s", strerror(errno));
	sigprocmask(SIG_BLOCK, &set, &ws->mask);
	code = loop(ws, fd);
	sigprocmask(SIG_SETMASK, &ws->mask, NULL);
	close(fd);
	return code;
}

static int starter_start(struct workers *ws)
{
	/* If the parent ignores this signal, children leave no exit status. */
	signal(SIGCHLD, SIG_DFL);
	return ws->settings.handler ? hb_helper_start(&ws->starter, ws) : 0;
}

int hb_workers(struct hb *hb, int argc, char **argv)
{
	struct workers ws = {
		.hb = hb,
		.settings.grace_ns = GRACE_NS,
		.settings.shared_grace_ns = SHARED_GRACE_NS,
		.settings.handler_timeout_ns = HANDLER_TIMEOUT_NS,
		.starter = { "hbctl-starter", starter_run, -1 },
		.store.writer = { "hbctl-writer", writer_run, -1 },
	};
	int code;

	table_init(&ws);
	code = hb_params_parse(words, argc, argv, &ws.settings, NULL) ?:
	       starter_start(&ws) ?: store_open(&ws) ?: excuses_open(&ws);
	if (!code)
		code = follow(&ws);
	else if (ws.store.is_locked)
		view_leave(&ws);
	excuses_close(&ws);
	kernel_close(&ws);
	table_free(&ws);
	if (ws.store.text)
		fclose(ws.store.text);
	free(ws.settings.skip.v);
	return code;
}

int hb_workers_show(struct hb *hb, int argc, char **argv)
{
	struct settings settings = { };

	return hb_params_parse(show_words, argc, argv, &settings, NULL) ?:
	       views_show(hb, &settings);
}
