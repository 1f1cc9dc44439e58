// SPDX-License-Identifier: GPL-2.0
/* bfdd puts each session on the first connection whose buffer has room, and
 * later sends its changes there. It drops what does not fit, and never repeats
 * it. But when a connection ends, bfdd sends its sessions again on the others,
 * complete and up to date, and tells its clients nothing. Only a session that
 * finds no room falls back to bfdd's own BFD, which then fails.
 *
 * So there are always enough connections for all sessions, and a connection
 * that may have missed something is closed. This renewal is also how a new
 * hb-frr learns the sessions: systemd keeps the sockets open for it, and
 * nothing else is saved.
 *
 * States go over the last connection, which has no sessions. On another
 * connection, a state would spoil a request for counters, or stay unread behind
 * the reply.
 *
 * An ordinary run: hb-frr connects, and bfdd sends the sessions that were
 * waiting (CONN_NEW). A connection that gets one is CONN_USED, and the others
 * are CONN_EMPTY. In a renewal, hb-frr closes a used one for writing
 * (CONN_CLOSING). bfdd then closes it too, and repeats its sessions elsewhere.
 */
#include <errno.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <systemd/sd-daemon.h>

#include "base/array.h"
#include "integrations/frr/conns.h"
#include "integrations/frr/rules.h"

/* A new bfdd sends Down by itself after 750 ms without a data plane. */
#define CONNECT_NS		(100 * NS_PER_MS)
/* bfdd listens a moment after it has made its socket. */
#define EAGER_NS	(10 * NS_PER_MS)
#define RECONNECT_NS	(20 * NS_PER_US)
#define BROKEN_NS	NS_PER_SEC
/* An echo is lost if bfdd's buffer is full. */
#define PING_NS		(10 * NS_PER_MS)
#define PING_MAX_NS	NS_PER_SEC
/* A renewal waits for the end of a burst, but not for ever. */
#define QUIET_NS	(20 * NS_PER_MS)
#define STALE_MAX_NS	NS_PER_SEC

#define for_each_conn(name, all) \
	for (struct conn *(name) = (all)->first; name; (name) = (name)->next)

static int fd_of(const struct conn *conn)
{
	return sd_event_source_get_io_fd(conn->io);
}

static bool conn_write(struct conn *conn, const void *data, size_t len)
{
	return send(fd_of(conn), data, len, MSG_DONTWAIT | MSG_NOSIGNAL) >= 0;
}

/* The echo proves that bfdd has read all before it, and that all it had to say
 * until then is here.
 */
static void conn_sync(struct conn *conn)
{
	conn->awaited = ++conn->all->serial;
	conn->ping_ns = 0;
	conn->pause_ns = PING_NS;
	daemon_wake(conn->all->daemon);
}

static void conn_ping(struct conn *conn)
{
	struct daemon *daemon = conn->all->daemon;
	unsigned char echo[DPLANE_ECHO_LEN];

	if (!conn->awaited || conn->state == CONN_CLOSING)
		return;
	if (conn->ping_ns <= daemon->now_ns) {
		dplane_write_echo(echo, conn->awaited);
		conn_write(conn, echo, sizeof(echo));
		conn->ping_ns = daemon->now_ns + conn->pause_ns;
		conn->pause_ns = MIN(2 * conn->pause_ns, PING_MAX_NS);
	}
	daemon_wake_at(daemon, conn->ping_ns);
}

/* The shutdown also makes systemd drop its copy. */
static void conn_end(struct conn *conn)
{
	struct conns *all = conn->all;
	struct conn **at = &all->first;

	while (*at != conn)
		at = &(*at)->next;
	*at = conn->next;
	if (all->notify == conn) {
		all->notify = NULL;
		all->states_lost = true;
	}
	if (all->renewal == RENEWAL_NONE)
		all->renewal = RENEWAL_QUIET;
	all->ended(conn);
	shutdown(fd_of(conn), SHUT_RDWR);
	sd_event_source_disable_unref(conn->io);
	free(conn);
	for_each_conn(other, all)
		conn_sync(other);
	daemon_wake(all->daemon);
}

void conn_set_stale(struct conn *conn)
{
	conn->stale_ns = conn->stale_ns ?: hb_clock_ns(CLOCK_MONOTONIC);
}

/* Returns whether the message changes a session that the connection had
 * already.
 */
static bool message_take(struct conn *conn,
			 const struct dplane_message *message)
{
	if (message->is_short) {
		if (!conn->warned)
			hb_warn("ignored a message of type %u from bfdd, because it is too short",
				message->type);
		conn->warned = true;
		return false;
	}
	if (message->type == DPLANE_ECHO_REPLY) {
		if (conn->state == CONN_NEW)
			conn->state = conn->heard_ns ? CONN_USED : CONN_EMPTY;
		if (message->serial == conn->awaited) {
			conn->awaited = 0;
			conn->all->answered = true;
		}
		return false;
	}
	if (message->type == DPLANE_ADD || message->type == DPLANE_DELETE) {
		if (conn->state == CONN_EMPTY)
			conn->state = CONN_USED;
		conn->heard_ns = hb_clock_ns(CLOCK_MONOTONIC);
		/* From FRR 10.3 on, waiting sessions lack their device. */
		if (conn->state == CONN_NEW)
			conn_set_stale(conn);
	}
	return conn->all->take(conn, message);
}

/* Returns the number of bytes that are done with, or -1 for garbage. Half a
 * message stays in the socket if possible, for the next hb-frr.
 */
static ssize_t bytes_take(struct conn *conn, const unsigned char *data,
			  size_t len)
{
	const unsigned char *at = data, *done = data;
	struct dplane_message message;
	enum dplane_result result;
	bool changes = false;

	while ((result = dplane_read(&conn->reader, &at, data + len,
				     &message)) == DPLANE_WHOLE) {
		changes |= message_take(conn, &message);
		done = at;
	}
	if (result == DPLANE_BROKEN)
		return -1;
	/* bfdd's buffer was full. That loses nothing if sessions only move. */
	if (len + DPLANE_SESSION_LEN > DPLANE_BUFFER &&
	    (changes || conn->all->renewal != RENEWAL_QUIET))
		conn_set_stale(conn);
	if (done == data)
		return (ssize_t)len;
	conn->reader.have = 0;
	return done - data;
}

/* A request stays in the socket until it has its answer, because bfdd would
 * otherwise wait for ever after a crash of hb-frr.
 */
static int on_input(sd_event_source *, int fd, uint32_t, void *arg)
{
	static unsigned char data[2 * DPLANE_BUFFER];
	ssize_t len = recv(fd, data, sizeof(data), MSG_PEEK | MSG_DONTWAIT);
	struct conn *conn = arg;
	struct conns *all = conn->all;

	if (len < 0 && (errno == EAGAIN || errno == EINTR))
		return 0;
	if (len > 0) {
		len = bytes_take(conn, data, len);
		if (len < 0) {
			hb_warn("closed a connection, because the data is not a message of bfdd's version 1");
			all->connect_ns = hb_deadline(BROKEN_NS);
		}
	}
	if (len <= 0 || recv(fd, data, len, MSG_DONTWAIT) != len)
		conn_end(conn);
	daemon_wake(all->daemon);
	return 0;
}

/* The files in /proc/PID/net have other inodes in each network namespace.
 * /proc/PID/ns/net would need the right to trace bfdd.
 */
static bool is_foreign(int fd)
{
	struct stat ours, theirs;
	struct ucred bfdd;
	socklen_t len = sizeof(bfdd);
	char path[sizeof("/proc/-2147483648/net/unix")];

	if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &bfdd, &len))
		return false;
	snprintf(path, sizeof(path), "/proc/%d/net/unix", bfdd.pid);
	return !stat(path, &theirs) && !stat("/proc/self/net/unix", &ours) &&
	       ours.st_ino != theirs.st_ino;
}

static struct conn *conn_add(struct conns *all, int fd)
{
	struct conn *conn = hb_need(calloc(1, sizeof(*conn)));
	struct conn **end = &all->first;

	conn->all = all;
	all->foreign = is_foreign(fd);
	daemon_must(sd_event_add_io(all->daemon->loop, &conn->io, fd, EPOLLIN,
				    on_input, conn));
	daemon_must(sd_event_source_set_io_fd_own(conn->io, true));
	while (*end)
		end = &(*end)->next;
	*end = conn;
	return conn;
}

void conns_inherit(struct conns *all)
{
	int end = SD_LISTEN_FDS_START + daemon_must(sd_listen_fds(true));
	struct conn *conn;

	/* Echoes for the last hb-frr may still come. */
	all->serial = all->daemon->now_ns;
	for (int fd = SD_LISTEN_FDS_START; fd < end; fd++) {
		conn = conn_add(all, fd);
		conn->state = CONN_USED;
		conn->inherited = true;
		conn_set_stale(conn);
		conn_sync(conn);
		all->inherited++;
	}
}

static int on_new_file(sd_event_source *, const struct inotify_event *event,
		       void *data)
{
	struct conns *all = data;
	const char *slash = strrchr(all->socket.path, '/');

	if (!event->len ||
	    strcmp(event->name, slash ? slash + 1 : all->socket.path) != 0)
		return 0;
	all->eager_ns = hb_deadline(EAGER_NS);
	all->connect_ns = 0;
	daemon_wake(all->daemon);
	return 0;
}

/* A bfdd that starts next to running clients reports Down to them, and they let
 * go of their sessions. Without a connection, bfdd itself then says Down to the
 * router, a few messages after its start. So the first connection cannot wait
 * for the next try. The folder may be missing or new, so each try watches it
 * anew, also while old connections are still open.
 */
static void folder_watch(struct conns *all)
{
	sd_event_source *old = all->folder;
	char *path = hb_need(strdup(all->socket.path));

	all->folder = NULL;
	sd_event_add_inotify(all->daemon->loop, &all->folder, dirname(path),
			     IN_CREATE, on_new_file, all);
	sd_event_source_unref(old);
	free(path);
}

/* hb-frr has a higher priority than bfdd. If a try takes longer than the pause
 * after it, bfdd gets no CPU to call listen(). So each pause is half of the
 * time since the socket appeared.
 */
static __u64 eager_pause_ns(const struct conns *all)
{
	__u64 tried_ns = hb_deadline(EAGER_NS) - all->eager_ns;

	return MAX(RECONNECT_NS, tried_ns / 2);
}

static bool conn_connect(struct conns *all)
{
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	bool eager = all->daemon->now_ns < all->eager_ns;

	if (!eager)
		folder_watch(all);
	if (fd < 0 || connect(fd, &all->socket.any, all->socket.len)) {
		all->err = errno;
		all->connect_ns = hb_deadline(eager ? eager_pause_ns(all) :
						      CONNECT_NS);
		if (fd >= 0)
			close(fd);
		return false;
	}
	all->err = 0;
	sd_pid_notify_with_fds(0, false, "FDSTORE=1\nFDNAME=bfdd", &fd, 1);
	conn_sync(conn_add(all, fd));
	return true;
}

/* Returns whether there are enough. Only an empty last connection proves that
 * no session waits. The connections that a renewal will close are replaced
 * before it: bfdd puts a session whose device is missing on each new
 * connection, so a new connection after the renewal would cause the next one.
 */
static bool conns_open(struct conns *all, size_t sessions)
{
	size_t wanted = MAX(rules_conns(sessions), all->inherited);
	size_t n = 0, valid = 0;
	bool empty = false;

	/* While bfdd hangs, each restart would inherit more connections. */
	if (all->first && all->first->inherited && !all->answered)
		return false;
	for_each_conn(conn, all) {
		n++;
		valid += !conn->stale_ns;
		empty = conn->state < CONN_USED && !conn->stale_ns;
	}
	wanted = MIN(wanted, CONNS_MAX / 2);
	for (; n < CONNS_MAX && (valid < wanted || !empty); n++, valid++) {
		if (all->connect_ns > all->daemon->now_ns ||
		    !conn_connect(all)) {
			daemon_wake_at(all->daemon, all->connect_ns);
			return false;
		}
		empty = true;
	}
	return true;
}

/* An old state must not overtake a new one on another connection. */
static void notify_choose(struct conns *all)
{
	struct conn *last = all->first;

	while (last && last->next)
		last = last->next;
	if (!last || last->state == CONN_NEW || last->state == CONN_CLOSING ||
	    last == all->notify || (last->inherited && !all->answered))
		return;
	if (all->notify && all->unconfirmed) {
		all->unconfirmed = false;
		conn_sync(all->notify);
	}
	if (!all->notify || !all->notify->awaited)
		all->notify = last;
}

/* Only one direction is closed, because bfdd hangs if it cannot write a request
 * for counters.
 */
static void conns_renew(struct conns *all)
{
	__u64 quiet_ns = 0, late_ns = ~0ULL;

	for_each_conn(conn, all) {
		if (conn->state == CONN_NEW ||
		    (conn == all->notify && conn->next))
			return;
		quiet_ns = MAX(quiet_ns, conn->heard_ns + QUIET_NS);
		if (conn->stale_ns)
			late_ns = MIN(late_ns, conn->stale_ns + STALE_MAX_NS);
	}
	if (late_ns == ~0ULL)
		return;
	if (MIN(quiet_ns, late_ns) > all->daemon->now_ns) {
		daemon_wake_at(all->daemon, MIN(quiet_ns, late_ns));
		return;
	}
	all->renewal = quiet_ns > all->daemon->now_ns ? RENEWAL_FORCED :
							RENEWAL_QUIET;
	for_each_conn(conn, all) {
		if (!conn->stale_ns)
			continue;
		conn->state = CONN_CLOSING;
		shutdown(fd_of(conn), SHUT_WR);
	}
}

static void renewal_end(struct conns *all)
{
	bool stale = false;

	for_each_conn(conn, all) {
		if (conn->state == CONN_CLOSING || conn->awaited)
			return;
		stale |= conn->stale_ns;
	}
	all->renewal = RENEWAL_NONE;
	if (!stale)
		all->inherited = 0;
}

void conns_tend(struct conns *all, size_t sessions)
{
	bool enough = conns_open(all, sessions);

	notify_choose(all);
	if (all->renewal != RENEWAL_NONE)
		renewal_end(all);
	if (enough && all->renewal == RENEWAL_NONE)
		conns_renew(all);
	for_each_conn(conn, all)
		conn_ping(conn);
	if (!all->first)
		all->read_ns = all->daemon->now_ns;
}

bool conns_are_idle(struct conns *all)
{
	int unread;

	if (!all->notify || all->notify->next ||
	    ioctl(fd_of(all->notify), SIOCOUTQ, &unread) || unread)
		return false;
	all->read_ns = all->daemon->now_ns;
	return true;
}

bool conns_are_settled(struct conns *all)
{
	for_each_conn(conn, all)
		if (conn->awaited || conn->stale_ns)
			return false;
	return !all->first || conns_are_idle(all);
}

bool conns_notify(struct conns *all, const void *data, size_t len)
{
	struct conn *notify = all->notify;

	if (!notify || notify->state == CONN_CLOSING ||
	    !conn_write(notify, data, len))
		return false;
	all->unconfirmed = true;
	return true;
}

void conn_answer(struct conn *conn, const void *data, size_t len)
{
	conn_write(conn, data, len);
	/* The connection for states has got sessions, and is about to change.
	 * The echo for that makes bfdd read a state that is behind this answer.
	 */
	conn->all->unconfirmed |= conn == conn->all->notify;
}

void conns_end(struct conns *all)
{
	for (struct conn *conn = all->first, *next; conn; conn = next) {
		next = conn->next;
		conn_end(conn);
	}
}
