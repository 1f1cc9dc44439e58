// SPDX-License-Identifier: GPL-2.0
#include <poll.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/array.h"
#include "runtime/environment.h"
#include "runtime/log.h"
#include "runtime/status.h"
#include "tests/daemons/played/loop.h"

#define NEVER	(~0ULL)

/* A timer, or a descriptor. The list keeps the sources that have ended. */
struct sd_event_source {
	struct sd_event_source *next;
	bool enabled, owns_fd;
	__u64 at_ns;
	sd_event_time_handler_t on_time;
	struct pollfd poll;
	sd_event_io_handler_t on_io;
	void *data;
};

__u64 played_ns = 1000 * NS_PER_SEC, played_wake_ns = NEVER;
struct daemon played_daemon;
int played_exit = -1;

static struct sd_event_source *sources;
static const struct daemon_ops *daemon_ops;
static __u64 rested_ns;
static char *messages;
static size_t messages_len, messages_read;

/* The sanitizers write to the descriptor, so their reports stay visible. */
static void __attribute__((__constructor__)) messages_keep(void)
{
	stderr = open_memstream(&messages, &messages_len);
}

bool played_said(const char *text)
{
	size_t from = messages_read;

	fflush(stderr);
	messages_read = messages_len;
	return strstr(messages + from, text);
}

int clock_gettime(clockid_t clock, struct timespec *now)
{
	(void)clock;
	now->tv_sec = (time_t)(played_ns / NS_PER_SEC);
	now->tv_nsec = (long)(played_ns % NS_PER_SEC);
	return 0;
}

time_t time(time_t *unused)
{
	(void)unused;
	return (time_t)(played_ns / NS_PER_SEC);
}

static int source_add(sd_event_source **result, struct sd_event_source source)
{
	struct sd_event_source **end = &sources;

	while (*end)
		end = &(*end)->next;
	*end = hb_need(malloc(sizeof(source)));
	**end = source;
	(*end)->enabled = true;
	if (result)
		*result = *end;
	return 0;
}

int sd_event_add_time(sd_event *loop, sd_event_source **source, clockid_t clock,
		      uint64_t us, uint64_t accuracy,
		      sd_event_time_handler_t handler, void *data)
{
	(void)loop;
	(void)clock;
	(void)accuracy;
	return source_add(source, (struct sd_event_source){
		.at_ns = us * NS_PER_US, .on_time = handler, .data = data,
	});
}

int sd_event_add_io(sd_event *loop, sd_event_source **source, int fd,
		    uint32_t events, sd_event_io_handler_t handler, void *data)
{
	(void)loop;
	return source_add(source, (struct sd_event_source){
		.poll = { fd, (short)events }, .on_io = handler, .data = data,
	});
}

int sd_event_source_get_io_fd(sd_event_source *source)
{
	return source->poll.fd;
}

int sd_event_source_set_io_events(sd_event_source *source, uint32_t events)
{
	source->poll.events = (short)events;
	return 0;
}

int sd_event_source_set_io_fd_own(sd_event_source *source, int own)
{
	source->owns_fd = own;
	return 0;
}

int sd_event_source_set_enabled(sd_event_source *source, int enabled)
{
	source->enabled = enabled;
	return 0;
}

sd_event_source *sd_event_source_unref(sd_event_source *source)
{
	if (source && source->owns_fd)
		close(source->poll.fd);
	if (source)
		*source = (struct sd_event_source){ source->next };
	return NULL;
}

sd_event_source *sd_event_source_disable_unref(sd_event_source *source)
{
	return sd_event_source_unref(source);
}

static void round_run(void)
{
	int code;

	played_wake_ns = NEVER;
	played_daemon.now_ns = played_ns;
	code = daemon_ops->round(&played_daemon);
	rested_ns = played_ns + daemon_ops->rest_ns;
	if (code)
		daemon_exit(&played_daemon, code);
}

bool played_step(__u64 until_ns)
{
	__u64 at_ns = played_wake_ns > rested_ns ? played_wake_ns : rested_ns;
	struct sd_event_source *source, *first = NULL;

	if (!daemon_ops)
		at_ns = NEVER;
	for (source = sources; source && played_exit < 0; source = source->next) {
		if (!source->enabled)
			continue;
		if (source->on_io && poll(&source->poll, 1, 0) > 0) {
			source->on_io(source, source->poll.fd,
				      source->poll.revents, source->data);
			return true;
		}
		if (source->on_time && source->at_ns < at_ns) {
			at_ns = source->at_ns;
			first = source;
		}
	}
	if (at_ns > until_ns || played_exit >= 0) {
		played_ns = until_ns;
		return false;
	}
	if (at_ns > played_ns)
		played_ns = at_ns;
	if (first) {
		first->enabled = false;
		first->on_time(first, at_ns / NS_PER_US, first->data);
	} else if (daemon_ops) {
		round_run();
	}
	return true;
}

void played_pass(long ms)
{
	__u64 until_ns = played_ns + ms * NS_PER_MS;

	while (played_step(until_ns))
		;
}

const struct daemon_ops *played_ops(void)
{
	return daemon_ops;
}

int daemon_main(const struct daemon_ops *ops, void *data, int argc, char **argv)
{
	bool option = argc > 1 && ops->option && !strcmp(argv[1], ops->option);

	played_daemon = (struct daemon){
		.data = data, .option = option, .words = argv + 1 + option,
		.now_ns = played_ns,
	};
	daemon_ops = ops;
	played_wake_ns = 0;
	return ops->start ? ops->start(&played_daemon) : 0;
}

void daemon_exit(struct daemon *daemon, int code)
{
	(void)daemon;
	if (played_exit < 0)
		played_exit = code;
}

void daemon_restart(struct daemon *daemon)
{
	daemon_exit(daemon, 0);
}

void daemon_wake_at(struct daemon *daemon, __u64 at_ns)
{
	(void)daemon;
	if (at_ns < played_wake_ns)
		played_wake_ns = at_ns;
}

void daemon_wake(struct daemon *daemon)
{
	daemon_wake_at(daemon, 0);
}

void daemon_timer(struct daemon *daemon, sd_event_source **timer, __u64 at_ns,
		  sd_event_time_handler_t handler, void *data)
{
	(void)daemon;
	sd_event_source_unref(*timer);
	source_add(timer, (struct sd_event_source){
		.at_ns = at_ns, .on_time = handler, .data = data,
	});
}

void daemon_progress(struct daemon *daemon)
{
}

int daemon_must(int result)
{
	if (result < 0)
		abort();
	return result;
}

int daemon_usage(const struct daemon *daemon)
{
	(void)daemon;
	return HB_EXIT_USAGE;
}

int daemon_fail(const struct daemon *daemon, int err, const char *verb)
{
	(void)daemon;
	return hb_fail(HB_EXIT_KERNEL, "%s: %s", verb, strerror(-err));
}

void log_write(const struct log_entry *entry, const char *fmt, ...)
{
	va_list args;

	(void)entry;
	va_start(args, fmt);
	vfprintf(stderr, fmt, args);
	va_end(args);
	fputc('\n', stderr);
}

void status_fault(enum hb_fault_kind kind, const char *subject,
		  const char *text)
{
	(void)kind;
	if (*text)
		fprintf(stderr, "fault of %s: %s\n", subject, text);
}

void status_faults_publish(void)
{
}

void environment_load(const char *const *names)
{
	(void)names;
}

const char *environment_get(const char *name)
{
	return getenv(name);
}

const char *environment_secret(const char *name)
{
	return getenv(name);
}
