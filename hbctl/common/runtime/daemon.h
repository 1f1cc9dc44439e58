/* SPDX-License-Identifier: GPL-2.0 */
/* How a daemon starts, waits, reloads and ends.
 *
 * A daemon works in rounds. An event or a timer only causes a round, and the
 * round decides by the present state, so a lost or late event does no harm.
 * This is a whole daemon:
 *
 *	static int peers_look(struct daemon *daemon)
 *	{
 *		int err = hb_read_peers(daemon->conn);
 *
 *		return err < 0 ? daemon_fail(daemon, err, "peers") : 0;
 *	}
 *
 *	int main(int argc, char **argv)
 *	{
 *		static const struct daemon_ops ops = {
 *			.name = "hb-empty",
 *			.round = peers_look,
 *		};
 *
 *		return daemon_main(&ops, NULL, argc, argv);
 *	}
 */
#ifndef HB_RUNTIME_DAEMON_H
#define HB_RUNTIME_DAEMON_H

#include <systemd/sd-event.h>

#include "base/clock.h"
#include "base/message.h"
#include "libhb/libhb.h"

/**
 * struct daemon - a daemon that runs; times are of CLOCK_MONOTONIC
 * @data: what daemon_main() got
 * @conn: the connection to the module
 * @loop: the loop for the daemon's own sources. No callback waits for another
 *	program.
 * @option: the command line has the option
 * @words: the other words of the command line, and then NULL
 * @since: the first event to take. It is HB_NOW unless @start changes it.
 * @starting: the daemon is not ready yet. Clearing this needs daemon_wake().
 * @now_ns: when the last round began, or before that the daemon
 */
struct daemon {
	void *data;
	struct hb_conn *conn;
	sd_event *loop;
	bool option;
	char **words;
	uint64_t since;
	bool starting;
	__u64 now_ns;
};

/**
 * struct daemon_ops - a kind of daemon; only @name and @round are necessary
 * @name: the name of the program
 * @usage: what follows the name in the message about a wrong command line
 * @option: an option such as "--dry-run", which stands before the words. With
 *	it, the program is not the daemon of this machine, and has no status.
 * @least: number of words. If it needs one, the first names the instance.
 * @most: number of words
 * @rest_ns: pause after each round, so that one round takes a burst of changes
 * @start: runs once, before the first request to the module
 * @event: gets each event before the next round. It gets NULL if events are
 *	lost, and at the beginning if @since is HB_NOW.
 * @round: runs after @start, after events, and as daemon_wake_at() asks. The
 *	daemon is ready after the first round that returns 0. HB_EXIT_AGAIN
 *	means that a list was incomplete, and the round repeats soon.
 * @reload: SIGHUP has come. Without this function, the signal ends the daemon.
 * @stop: SIGTERM or SIGINT has come. Rounds go on until daemon_exit(). Without
 *	this function, the signal ends the daemon.
 *
 * @start and @round return 0, or else the exit code with which the daemon ends.
 * systemd then starts it again.
 */
struct daemon_ops {
	const char *name, *usage, *option;
	int least, most;
	__u64 rest_ns;
	int (*start)(struct daemon *daemon);
	void (*event)(struct daemon *daemon, const struct hb_event *event);
	int (*round)(struct daemon *daemon);
	void (*reload)(struct daemon *daemon);
	void (*stop)(struct daemon *daemon);
};

/* Returns the exit code. A program calls this once. */
int daemon_main(const struct daemon_ops *ops, void *data, int argc,
		char **argv);
/* End when the present callback returns. The first @code counts, even 0. */
void daemon_exit(struct daemon *daemon, int code);
/* Execute the program again in this process. Returns only after an error. */
void daemon_restart(struct daemon *daemon);

/* Ask for a round at this time or earlier. Each round forgets all such times,
 * so it asks again for what it still waits for.
 */
void daemon_wake_at(struct daemon *daemon, __u64 at_ns);
/* Ask for a round as soon as possible. */
void daemon_wake(struct daemon *daemon);
/* Call @handler once at this time, instead of the time that @timer had before.
 * @timer is NULL at first, and sd_event_source_unref() cancels it.
 */
void daemon_timer(struct daemon *daemon, sd_event_source **timer, __u64 at_ns,
		  sd_event_time_handler_t handler, void *data);
/* Handle a signal in the loop. */
void daemon_signal(struct daemon *daemon, int number,
		   sd_event_signal_handler_t handler, void *data);
/* Tell the watchdog that a long callback has finished one more step. */
void daemon_progress(struct daemon *daemon);

/* These print an error, and return an exit code. @err is the result of the last
 * call of libhb. -EAGAIN prints nothing, and becomes HB_EXIT_AGAIN.
 */
int daemon_usage(const struct daemon *daemon);
int daemon_fail(const struct daemon *daemon, int err, const char *verb);
/* Returns the result of a call of libsystemd, or ends the program after an
 * error.
 */
int daemon_must(int result);

#endif
