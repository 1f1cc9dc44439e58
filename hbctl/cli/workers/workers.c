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
#include "print/event.h"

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

static void number_print(struct hb_out *out, const char *key, const char *label,
			 __u64 number)
{
	char text[32];

	snprintf(text, sizeof(text), "0x%016llx", number);
	if (number)
		hb_out_str(out, key, label, text);
}

static void verdict_print(struct hb *hb, const char *name,
			  const struct worker_verdict *verdict)
{
	static const char *const heads[] = { NULL, "READY", "PAUSED", "LOST" };
	static const enum hb_state colors[] = {
		HB_STATE_INIT, HB_STATE_UP, HB_STATE_LEFT, HB_STATE_DOWN,
	};
	__u64 now = hb_clock_ns(CLOCK_REALTIME);
	struct hb_out *out = &hb->out;

	hb_event_head(out, !hb->opts.no_timestamp, heads[verdict->state],
		      hb_out_state_color(colors[verdict->state]), now);
	out->style = HB_STYLE_LINE;
	hb_out_obj(out, NULL);
	hb_out_str(out, "worker", "", name);
	hb_out_str(out, "state", NULL, worker_state_name(verdict->state));
	if (*verdict->reason)
		hb_out_str(out, "reason", "reason", verdict->reason);
	number_print(out, "incarnation", "incarnation", verdict->incarnation);
	number_print(out, "service_incarnation", "service-incarnation",
		     verdict->program);
	hb_out_uint(out, "realtime_ns", NULL, now);
	hb_out_obj_end(out);
	hb_out_line_end(out);
}

/* Returns whether the lines have left this process. */
static bool notices_print(struct workers *ws)
{
	struct notice *notice;
	struct hb_entry *e;

	TAILQ_FOREACH(e, &ws->touched, touched) {
		STAILQ_FOREACH(notice, &e->notices, link) {
			if (!notice->is_printed)
				verdict_print(ws->hb, e->name,
					      &notice->verdict);
			notice->is_printed = true;
		}
	}
	return !fflush(ws->hb->out.fp) && !ferror(ws->hb->out.fp);
}

static void notices_pass_on(struct workers *ws)
{
	struct hb_entry *e;

	while ((e = TAILQ_FIRST(&ws->touched))) {
		TAILQ_REMOVE(&ws->touched, e, touched);
		e->is_touched = false;
		while (!ws->settings.handler && !STAILQ_EMPTY(&e->notices)) {
			notice_drop(e, STAILQ_FIRST(&e->notices));
			store_touch(ws);
		}
		handler_queue(ws, e);
		entry_retire(ws, e);
	}
	handlers_start(ws);
}

/* Returns an exit code. main() reports an error of the output. */
static int round_take(struct workers *ws)
{
	__u64 now;

	kernel_follow(ws);
	now = hb_clock_ns(CLOCK_MONOTONIC);
	timers_run(ws, now);
	store_save_if_due(ws, now);
	if (!notices_print(ws))
		return HB_EXIT_KERNEL;
	notices_pass_on(ws);
	return 0;
}

/* Returns whether one of them ends the command. */
static bool signals_read(struct workers *ws, int fd)
{
	struct signalfd_siginfo info;
	bool ends = false;

	while (read(fd, &info, sizeof(info)) == sizeof(info))
		ends |= info.ssi_signo != SIGCHLD;
	handlers_reap(ws);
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
	};
	__u64 due_ns = earlier(ws->due_ns, ws->store.due_ns);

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
	} while (!signals_read(ws, signals) && !code);
	handlers_stop(ws);
	return code;
}

static int follow(struct workers *ws)
{
	sigset_t set;
	int fd, code;

	hb_subscriber_protect(ws->hb);
	/* If the parent ignores this signal, children leave no exit status. */
	signal(SIGCHLD, SIG_DFL);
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

int hb_workers(struct hb *hb, int argc, char **argv)
{
	struct workers ws = {
		.hb = hb,
		.settings.grace_ns = GRACE_NS,
		.settings.shared_grace_ns = SHARED_GRACE_NS,
		.settings.handler_timeout_ns = HANDLER_TIMEOUT_NS,
		.store.lock = -1,
		.all = TAILQ_HEAD_INITIALIZER(ws.all),
		.touched = TAILQ_HEAD_INITIALIZER(ws.touched),
		.timed = TAILQ_HEAD_INITIALIZER(ws.timed),
		.waiting = TAILQ_HEAD_INITIALIZER(ws.waiting),
	};
	int code = hb_params_parse(words, argc, argv, &ws.settings, NULL) ?:
		   store_open(&ws) ?: excuses_open(&ws) ?: follow(&ws);

	store_close(&ws);
	excuses_close(&ws);
	kernel_close(&ws);
	while (!TAILQ_EMPTY(&ws.all))
		entry_free(&ws, TAILQ_FIRST(&ws.all));
	free(ws.settings.skip.v);
	return code;
}
