// SPDX-License-Identifier: GPL-2.0
/* The one event loop of all daemons */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <systemd/sd-daemon.h>

#include "base/array.h"
#include "base/file.h"
#include "base/protect.h"
#include "base/remedy.h"
#include "base/text.h"
#include "runtime/daemon.h"
#include "runtime/status.h"

#define NEVER		(~0ULL)
/* The pause after an incomplete list, and how many in a row cause a warning */
#define AGAIN_NS	(10 * NS_PER_MS)
#define AGAIN_WARN	100
#define RENEW_NS	(HB_DAEMON_HANGS_S * NS_PER_SEC / 3)
/* Last, but not exempt, because a leak of locked memory must end somewhere */
#define OOM_SCORE	"-900"

/**
 * struct runtime - what only this file knows of a daemon
 * @daemon: the rest; it stands first, so that both have one address
 * @ops: its kind
 * @argv: its command line
 * @timer: causes the next round
 * @renewal: renews the status
 * @wake_ns: the earliest time that was asked for that round
 * @rested_ns: when the pause after the last round ends
 * @progress_ns: when daemon_progress() last told the watchdog
 * @again: rounds in a row that got an incomplete list
 * @ready: systemd has been told so
 * @code: the exit code, or -1 while the daemon runs
 */
struct runtime {
	struct daemon daemon;
	const struct daemon_ops *ops;
	char **argv;
	sd_event_source *timer, *renewal;
	__u64 wake_ns, rested_ns, progress_ns;
	unsigned int again;
	bool ready;
	int code;
};

static struct runtime *runtime_of(const struct daemon *daemon)
{
	return (struct runtime *)daemon;
}

int daemon_must(int result)
{
	if (result < 0)
		exit(hb_fail(HB_EXIT_KERNEL, "systemd: %s", strerror(-result)));
	return result;
}

int daemon_usage(const struct daemon *daemon)
{
	const struct daemon_ops *ops = runtime_of(daemon)->ops;

	return hb_fail(HB_EXIT_USAGE, "usage: %s%s%s", ops->name,
		       ops->usage ? " " : "", ops->usage ?: "");
}

int daemon_fail(const struct daemon *daemon, int err, const char *verb)
{
	const char *told = hb_strerror(daemon->conn);
	char why[HB_FMT_SIZE];

	if (err == -EAGAIN)
		return HB_EXIT_AGAIN;
	/* If libhb refuses a loaded module, its text has the remedy. */
	if (err == -ENOPKG && !strstr(told, "the loaded module"))
		return hb_fail(HB_EXIT_ABSENT, "%s: %s. %s", verb, told,
			       hb_module_remedy(why, sizeof(why)));
	/* The text of the C library lacks the remedy. */
	if (!strcmp(told, strerror(-err)))
		hb_error_remedy(-err, why, sizeof(why));
	else
		hb_fmt_text(told, why, sizeof(why));
	return hb_fail(hb_error_exit(-err), "%s: %s", verb, why);
}

void daemon_exit(struct daemon *daemon, int code)
{
	if (runtime_of(daemon)->code < 0)
		runtime_of(daemon)->code = code;
}

void daemon_restart(struct daemon *daemon)
{
	status_bequeath();
	execv("/proc/self/exe", runtime_of(daemon)->argv);
	hb_fail(HB_EXIT_KERNEL, "cannot start again: %s", strerror(errno));
	status_refused(hb_last_failure());
}

void daemon_progress(struct daemon *daemon)
{
	struct runtime *run = runtime_of(daemon);
	__u64 now = hb_clock_ns(CLOCK_MONOTONIC);

	if (now < MAX(run->progress_ns, daemon->now_ns) + NS_PER_SEC)
		return;
	run->progress_ns = now;
	status_renew();
	sd_notify(0, "WATCHDOG=1");
}

/* Without an accuracy, sd-event lets a timer be 250 ms late. */
void daemon_timer(struct daemon *daemon, sd_event_source **timer, __u64 at_ns,
		  sd_event_time_handler_t handler, void *data)
{
	__u64 us = at_ns / NS_PER_US + !!(at_ns % NS_PER_US);

	*timer = sd_event_source_unref(*timer);
	daemon_must(sd_event_add_time(daemon->loop, timer, CLOCK_MONOTONIC, us,
				      1, handler, data));
}

void daemon_signal(struct daemon *daemon, int number,
		   sd_event_signal_handler_t handler, void *data)
{
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, number);
	sigprocmask(SIG_BLOCK, &set, NULL);
	daemon_must(sd_event_add_signal(daemon->loop, NULL, number, handler,
					data));
}

static void events_take(struct runtime *run)
{
	struct daemon *daemon = &run->daemon;
	const struct hb_event *event;
	int ret;

	while ((ret = hb_next_event(daemon->conn, &event)) > 0)
		if (run->ops->event)
			run->ops->event(daemon, ret == HB_EVENT ? event : NULL);
	if (ret)
		daemon_exit(daemon, daemon_fail(daemon, ret, "events"));
}

static void round_run(struct runtime *run)
{
	struct daemon *daemon = &run->daemon;
	int code;

	events_take(run);
	if (run->code >= 0)
		return;
	run->timer = sd_event_source_unref(run->timer);
	run->wake_ns = NEVER;
	daemon->now_ns = hb_clock_ns(CLOCK_MONOTONIC);
	code = run->ops->round(daemon);
	run->rested_ns = hb_clock_ns(CLOCK_MONOTONIC) + run->ops->rest_ns;
	run->again = code == HB_EXIT_AGAIN ? run->again + 1 : 0;
	if (run->again == AGAIN_WARN)
		hb_warn("other changes disturb every try to read a list, so all work waits");
	if (run->again)
		daemon_wake_at(daemon, hb_deadline(AGAIN_NS));
	else if (code)
		daemon_exit(daemon, code);
	if (code || run->code >= 0 || run->ready || daemon->starting)
		return;
	run->ready = true;
	status_ready();
	sd_notify(0, "READY=1");
}

static int on_timer(sd_event_source *source, uint64_t us, void *data);

void daemon_wake_at(struct daemon *daemon, __u64 at_ns)
{
	struct runtime *run = runtime_of(daemon);

	if (at_ns >= run->wake_ns)
		return;
	run->wake_ns = at_ns;
	daemon_timer(daemon, &run->timer, at_ns, on_timer, run);
}

void daemon_wake(struct daemon *daemon)
{
	daemon_wake_at(daemon, 0);
}

static int on_timer(sd_event_source *, uint64_t, void *data)
{
	struct runtime *run = data;

	if (hb_clock_ns(CLOCK_MONOTONIC) < run->rested_ns)
		daemon_timer(&run->daemon, &run->timer, run->rested_ns,
			     on_timer, run);
	else
		round_run(run);
	return 0;
}

/* The round after a death does not wait for another turn of the loop. */
static int on_events(sd_event_source *, int, uint32_t, void *data)
{
	struct runtime *run = data;

	if (hb_clock_ns(CLOCK_MONOTONIC) >= run->rested_ns) {
		round_run(run);
		return 0;
	}
	events_take(run);
	daemon_wake(&run->daemon);
	return 0;
}

static int on_signal(sd_event_source *, const struct signalfd_siginfo *info,
		     void *data)
{
	struct runtime *run = data;

	if (info->ssi_signo == SIGHUP)
		run->ops->reload(&run->daemon);
	else
		run->ops->stop(&run->daemon);
	return 0;
}

static bool words_take(struct runtime *run, int argc)
{
	const struct daemon_ops *ops = run->ops;
	struct daemon *daemon = &run->daemon;
	int n;

	daemon->option = argc > 1 && ops->option &&
			 !strcmp(run->argv[1], ops->option);
	daemon->words = run->argv + 1 + daemon->option;
	n = argc - 1 - daemon->option;
	return n >= ops->least && n <= ops->most &&
	       (!n || *daemon->words[0] != '-');
}

static int on_renewal(sd_event_source *, uint64_t, void *data)
{
	struct runtime *run = data;

	status_renew();
	daemon_timer(&run->daemon, &run->renewal, hb_deadline(RENEW_NS),
		     on_renewal, run);
	return 0;
}

static void oom_score_lower(void)
{
	static const char path[] = "/proc/self/oom_score_adj";
	char now[16];
	int fd;

	if (strcmp(hb_file_line(path, now, sizeof(now)), "0") != 0)
		return;
	fd = open(path, O_WRONLY | O_CLOEXEC);
	if (fd < 0)
		return;
	dprintf(fd, OOM_SCORE);
	close(fd);
}

/* A container often refuses this, and the daemon works all the same. */
static void process_protect(struct hb_conn *conn)
{
	if (!hb_protection_is_wanted())
		return;
	oom_score_lower();
	if (hb_protect(conn, HB_ROLE_DAEMON))
		status_exposed(hb_strerror(conn));
}

static void process_prepare(struct runtime *run)
{
	struct daemon *daemon = &run->daemon;

	/* After daemon_restart(), the process would be called "exe". */
	prctl(PR_SET_NAME, program_invocation_short_name);
	setlinebuf(stdout);
	signal(SIGPIPE, SIG_IGN);
	daemon->conn = hb_need(hb_open());
	/* An absent peer may be alive, so no daemon takes it for dead. */
	hb_ignore_absence(daemon->conn);
	daemon_must(sd_event_new(&daemon->loop));
	daemon_must(sd_event_set_watchdog(daemon->loop, true));
	if (run->ops->reload)
		daemon_signal(daemon, SIGHUP, on_signal, run);
	if (run->ops->stop) {
		daemon_signal(daemon, SIGTERM, on_signal, run);
		daemon_signal(daemon, SIGINT, on_signal, run);
	}
	/* Whoever sees the status may send a signal. */
	if (!daemon->option) {
		status_open(run->ops->name,
			    run->ops->least ? daemon->words[0] : NULL);
		process_protect(daemon->conn);
	}
	daemon->now_ns = hb_clock_ns(CLOCK_MONOTONIC);
}

static int loop_run(struct runtime *run)
{
	struct daemon *daemon = &run->daemon;
	int err = hb_subscribe(daemon->conn, daemon->since);

	if (err)
		return daemon_fail(daemon, err, "events");
	daemon_must(sd_event_add_io(daemon->loop, NULL, hb_fd(daemon->conn),
				    EPOLLIN, on_events, run));
	round_run(run);
	on_renewal(NULL, 0, run);
	while (run->code < 0)
		daemon_must(sd_event_run(daemon->loop, UINT64_MAX));
	return run->code;
}

int daemon_main(const struct daemon_ops *ops, void *data, int argc, char **argv)
{
	/* All that it refers to lasts as long as the process. */
	static struct runtime run;
	int code;

	run = (struct runtime){
		.daemon = { .data = data, .since = HB_NOW },
		.ops = ops, .argv = argv, .wake_ns = NEVER, .code = -1,
	};
	if (argc == 2 && !strcmp(argv[1], "--version"))
		return printf("%s " HB_VERSION "\n", ops->name) < 0;
	if (!words_take(&run, argc))
		return daemon_usage(&run.daemon);
	process_prepare(&run);
	code = ops->start ? ops->start(&run.daemon) : 0;
	if (code)
		daemon_exit(&run.daemon, code);
	return run.code < 0 ? loop_run(&run) : run.code;
}
