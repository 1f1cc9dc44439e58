// SPDX-License-Identifier: GPL-2.0
/* bfdd puts each session on the first connection whose buffer has room, and
 * later sends its changes there. It drops what does not fit, and never repeats
 * it. But when a connection ends, bfdd sends its sessions again on the others,
 * complete and up to date, and tells its clients nothing. Only a session that
 * finds no room falls back to bfdd's own BFD, which then fails.
 *
 * So there are always enough links for all sessions, and a link that may have
 * missed something is closed. This renewal is also how a new hb-frr learns the
 * sessions: systemd keeps the sockets open for it, and nothing else is saved.
 *
 * States go over the last link, which has no sessions. On another link, a state
 * would spoil a request for counters, or stay unread behind the reply.
 */
#include <errno.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <systemd/sd-daemon.h>

#include "base/array.h"
#include "daemons/frr/links.h"
#include "daemons/frr/rules.h"

/* A new bfdd sends Down by itself after 750 ms without a data plane. */
#define DIAL_NS		(100 * NS_PER_MS)
/* bfdd listens a moment after it has made its socket. */
#define EAGER_NS	(10 * NS_PER_MS)
#define REDIAL_NS	(20 * NS_PER_US)
#define BROKEN_NS	NS_PER_SEC
/* An echo is lost if bfdd's buffer is full. */
#define PING_NS		(10 * NS_PER_MS)
#define PING_MAX_NS	NS_PER_SEC
/* A renewal waits for the end of a burst, but not for ever. */
#define QUIET_NS	(20 * NS_PER_MS)
#define STALE_MAX_NS	NS_PER_SEC

#define for_each_link(name, all) \
	for (struct link *(name) = (all)->first; name; (name) = (name)->next)

static int fd_of(const struct link *link)
{
	return sd_event_source_get_io_fd(link->io);
}

static bool link_write(struct link *link, const void *data, size_t len)
{
	return send(fd_of(link), data, len, MSG_DONTWAIT | MSG_NOSIGNAL) >= 0;
}

/* The echo proves that bfdd has read all before it, and that all it had to say
 * until then is here.
 */
static void link_sync(struct link *link)
{
	link->awaited = ++link->all->serial;
	link->ping_ns = 0;
	link->pause_ns = PING_NS;
	daemon_wake(link->all->daemon);
}

static void link_ping(struct link *link)
{
	struct daemon *daemon = link->all->daemon;
	unsigned char echo[DPLANE_ECHO_LEN];

	if (!link->awaited || link->closing)
		return;
	if (link->ping_ns <= daemon->now_ns) {
		dplane_write_echo(echo, link->awaited);
		link_write(link, echo, sizeof(echo));
		link->ping_ns = daemon->now_ns + link->pause_ns;
		link->pause_ns = MIN(2 * link->pause_ns, PING_MAX_NS);
	}
	daemon_wake_at(daemon, link->ping_ns);
}

/* The shutdown also makes systemd drop its copy. */
static void link_end(struct link *link)
{
	struct links *all = link->all;
	struct link **at = &all->first;

	while (*at != link)
		at = &(*at)->next;
	*at = link->next;
	if (all->voice == link) {
		all->voice = NULL;
		all->voice_lost = true;
	}
	all->renewing = true;
	all->ended(link);
	shutdown(fd_of(link), SHUT_RDWR);
	sd_event_source_disable_unref(link->io);
	free(link);
	for_each_link(other, all)
		link_sync(other);
	daemon_wake(all->daemon);
}

static void link_doubt(struct link *link)
{
	link->stale_ns = link->stale_ns ?: hb_clock_ns(CLOCK_MONOTONIC);
}

/* Returns whether the message changes a session that the link had already. */
static bool message_take(struct link *link,
			 const struct dplane_message *message)
{
	if (message->is_short) {
		if (!link->warned)
			hb_warn("ignored a message of type %u from bfdd, because it is too short",
				message->type);
		link->warned = true;
		return false;
	}
	if (message->type == DPLANE_ECHO_REPLY) {
		link->listed = true;
		if (message->serial == link->awaited)
			link->awaited = 0;
		return false;
	}
	if (message->type == DPLANE_ADD || message->type == DPLANE_DELETE) {
		link->used = true;
		link->heard_ns = hb_clock_ns(CLOCK_MONOTONIC);
		/* In FRR 10.3, sessions that have waited lack their device. */
		if (!link->listed)
			link_doubt(link);
	}
	return link->all->take(link, message);
}

/* Returns the number of bytes that are done with, or -1 for garbage. Half a
 * message stays in the socket if possible, for the next hb-frr.
 */
static ssize_t bytes_take(struct link *link, const unsigned char *data,
			  size_t len)
{
	const unsigned char *at = data, *done = data;
	struct dplane_message message;
	enum dplane_result result;
	bool changes = false;

	while ((result = dplane_read(&link->reader, &at, data + len,
				     &message)) == DPLANE_WHOLE) {
		changes |= message_take(link, &message);
		done = at;
	}
	if (result == DPLANE_BROKEN)
		return -1;
	/* bfdd's buffer was full. That loses nothing if sessions only move. */
	if (len + DPLANE_SESSION_LEN > DPLANE_BUFFER &&
	    (changes || !link->all->renewing || link->all->hasty))
		link_doubt(link);
	if (done == data)
		return (ssize_t)len;
	link->reader.have = 0;
	return done - data;
}

/* A request stays in the socket until it has its answer, because bfdd would
 * otherwise wait for ever after a crash of hb-frr.
 */
static int on_input(sd_event_source *source, int fd, uint32_t what, void *arg)
{
	static unsigned char data[2 * DPLANE_BUFFER];
	ssize_t len = recv(fd, data, sizeof(data), MSG_PEEK | MSG_DONTWAIT);
	struct link *link = arg;
	struct links *all = link->all;

	(void)source;
	(void)what;
	if (len < 0 && (errno == EAGAIN || errno == EINTR))
		return 0;
	if (len > 0) {
		len = bytes_take(link, data, len);
		if (len < 0) {
			hb_warn("closed a connection, because what came is no message of bfdd's version 1");
			all->dial_ns = hb_deadline(BROKEN_NS);
		}
	}
	if (len <= 0 || recv(fd, data, len, MSG_DONTWAIT) != len)
		link_end(link);
	daemon_wake(all->daemon);
	return 0;
}

static struct link *link_add(struct links *all, int fd)
{
	struct link *link = hb_need(calloc(1, sizeof(*link)));
	struct link **end = &all->first;

	link->all = all;
	daemon_must(sd_event_add_io(all->daemon->loop, &link->io, fd, EPOLLIN,
				    on_input, link));
	daemon_must(sd_event_source_set_io_fd_own(link->io, true));
	while (*end)
		end = &(*end)->next;
	*end = link;
	return link;
}

void links_inherit(struct links *all)
{
	int end = SD_LISTEN_FDS_START + daemon_must(sd_listen_fds(true));
	struct link *link;

	for (int fd = SD_LISTEN_FDS_START; fd < end; fd++) {
		link = link_add(all, fd);
		link->listed = true;
		link->inherited = true;
		link->used = true;
		link_doubt(link);
		all->inherited++;
	}
}

static int on_new_file(sd_event_source *source,
		       const struct inotify_event *event, void *data)
{
	struct links *all = data;
	const char *slash = strrchr(all->socket.path, '/');

	(void)source;
	if (!event->len ||
	    strcmp(event->name, slash ? slash + 1 : all->socket.path) != 0)
		return 0;
	all->eager_ns = hb_deadline(EAGER_NS);
	all->dial_ns = 0;
	daemon_wake(all->daemon);
	return 0;
}

/* A bfdd that starts next to running clients reports Down to them, and they let
 * go of their sessions. Without a link, bfdd itself then says Down to the
 * router, a few messages after its start. So the first link cannot wait for the
 * next try. The folder may be missing or new, so each try watches it anew.
 */
static void folder_watch(struct links *all)
{
	sd_event_source *old = all->folder;
	char *path = hb_need(strdup(all->socket.path));

	all->folder = NULL;
	sd_event_add_inotify(all->daemon->loop, &all->folder, dirname(path),
			     IN_CREATE, on_new_file, all);
	sd_event_source_unref(old);
	free(path);
}

static bool link_dial(struct links *all)
{
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	bool eager = all->daemon->now_ns < all->eager_ns;

	if (!all->first && !eager)
		folder_watch(all);
	if (fd < 0 || connect(fd, &all->socket.any, all->socket.len)) {
		all->err = errno;
		all->dial_ns = hb_deadline(eager ? REDIAL_NS : DIAL_NS);
		if (fd >= 0)
			close(fd);
		return false;
	}
	all->err = 0;
	sd_pid_notify_with_fds(0, false, "FDSTORE=1\nFDNAME=bfdd", &fd, 1);
	link_sync(link_add(all, fd));
	return true;
}

/* Returns whether there are enough. Only an empty last link proves that no
 * session waits. The links that a renewal will close are replaced before it:
 * bfdd puts a session whose device is missing on each new link, so a new link
 * after the renewal would cause the next one.
 */
static bool links_open(struct links *all, size_t sessions)
{
	size_t wanted = MAX(rules_links(sessions), all->inherited);
	size_t n = 0, sound = 0;
	bool empty = false;

	for_each_link(link, all) {
		n++;
		sound += !link->stale_ns;
		empty = !link->used && !link->stale_ns;
	}
	wanted = MIN(wanted, LINKS_MAX / 2);
	for (; n < LINKS_MAX && (sound < wanted || !empty); n++, sound++) {
		if (all->dial_ns > all->daemon->now_ns || !link_dial(all)) {
			daemon_wake_at(all->daemon, all->dial_ns);
			return false;
		}
		empty = true;
	}
	return true;
}

/* An old state must not overtake a new one on another link. */
static void voice_choose(struct links *all)
{
	struct link *last = all->first;

	while (last && last->next)
		last = last->next;
	if (!last || !last->listed || last->closing || last == all->voice)
		return;
	if (all->voice && all->spoken) {
		all->spoken = false;
		link_sync(all->voice);
	}
	if (!all->voice || !all->voice->awaited)
		all->voice = last;
}

/* Only one direction is closed, because bfdd hangs if it cannot write a request
 * for counters.
 */
static void links_renew(struct links *all)
{
	__u64 quiet_ns = 0, late_ns = ~0ULL;

	for_each_link(link, all) {
		if (!link->listed || (link == all->voice && link->next))
			return;
		quiet_ns = MAX(quiet_ns, link->heard_ns + QUIET_NS);
		if (link->stale_ns)
			late_ns = MIN(late_ns, link->stale_ns + STALE_MAX_NS);
	}
	if (late_ns == ~0ULL)
		return;
	if (MIN(quiet_ns, late_ns) > all->daemon->now_ns) {
		daemon_wake_at(all->daemon, MIN(quiet_ns, late_ns));
		return;
	}
	all->renewing = true;
	all->hasty = quiet_ns > all->daemon->now_ns;
	for_each_link(link, all) {
		link->closing = link->stale_ns;
		if (link->closing)
			shutdown(fd_of(link), SHUT_WR);
	}
}

static void renewal_end(struct links *all)
{
	bool stale = false;

	for_each_link(link, all) {
		if (link->closing || link->awaited)
			return;
		stale |= link->stale_ns;
	}
	all->renewing = false;
	if (!stale)
		all->inherited = 0;
}

void links_tend(struct links *all, size_t sessions)
{
	bool enough = links_open(all, sessions);

	voice_choose(all);
	if (all->renewing)
		renewal_end(all);
	if (enough && !all->renewing)
		links_renew(all);
	for_each_link(link, all)
		link_ping(link);
	if (!all->first)
		all->read_ns = all->daemon->now_ns;
}

bool links_are_idle(struct links *all)
{
	int unread;

	if (!all->voice || all->voice->next ||
	    ioctl(fd_of(all->voice), SIOCOUTQ, &unread) || unread)
		return false;
	all->read_ns = all->daemon->now_ns;
	return true;
}

bool links_say(struct links *all, const void *data, size_t len)
{
	struct link *voice = all->voice;

	if (!voice || voice->closing || !link_write(voice, data, len))
		return false;
	all->spoken = true;
	return true;
}

void link_answer(struct link *link, const void *data, size_t len)
{
	link_write(link, data, len);
	/* The voice has got sessions, and is about to change. The echo for that
	 * makes bfdd read a state that is behind this answer.
	 */
	link->all->spoken |= link == link->all->voice;
}

void links_end(struct links *all)
{
	for (struct link *link = all->first, *next; link; link = next) {
		next = link->next;
		link_end(link);
	}
}
