// SPDX-License-Identifier: GPL-2.0
/* The local serf agent, through its RPC protocol: a header and perhaps a body,
 * in MessagePack. News are user events such as hb-down, with a name.
 */
#include <errno.h>
#include <msgpack.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/eventfd.h>

#include "base/message.h"
#include "integrations/ring/engine.h"
#include "integrations/ring/serf_reply.h"
#include "runtime/environment.h"

#define CHUNK	65536
/* For each address */
#define DIAL_S	3
/* systemd starts hb-ring with the agent, which needs a moment to listen. */
#define LISTEN_NS	(5 * NS_PER_SEC)
#define REDIAL_US	100000

/**
 * struct serf - the connection to the agent
 * @engine: the engine for which it works
 * @place: HOST:PORT
 * @dialer: the thread that connects; it owns @fd and @refusal until it ends
 * @dialed: the descriptor on which @dialer says that it has ended
 * @fd: the socket
 * @refusal: why there is no connection, or NULL
 * @io: watches @fd
 * @greeting: the time limit for the first list of members
 * @input: bytes from the agent
 * @output: bytes that the socket has not taken yet
 * @packer: writes to @output
 * @seq: number of the next command
 * @tended: commands of serf_tend()
 * @silent: its calls since the agent was last heard
 * @pinged: an answer of the agent is due
 */
struct serf {
	struct engine *engine;
	const char *place;
	pthread_t dialer;
	int dialed, fd;
	const char *refusal;
	sd_event_source *io, *greeting;
	struct replies input;
	struct msgpack_sbuffer output;
	struct msgpack_packer packer;
	unsigned int seq, tended, silent;
	bool pinged;
};

static int fail(struct serf *serf, const char *why)
{
	daemon_exit(serf->engine->daemon, hb_fail(1, "serf: %s", why));
	return 0;
}

static void put(struct serf *serf, const char *text)
{
	msgpack_pack_v4raw(&serf->packer, strlen(text));
	msgpack_pack_v4raw_body(&serf->packer, text, strlen(text));
}

static void put_pair(struct serf *serf, const char *key, const char *text)
{
	put(serf, key);
	put(serf, text);
}

/* The body follows, with this many keys. Each reply says what it is. */
static void put_command(struct serf *serf, const char *command,
			unsigned int keys)
{
	msgpack_pack_map(&serf->packer, 2);
	put_pair(serf, "Command", command);
	put(serf, "Seq");
	msgpack_pack_unsigned_int(&serf->packer, serf->seq++);
	if (keys)
		msgpack_pack_map(&serf->packer, keys);
}

static void flush(struct serf *serf)
{
	struct msgpack_sbuffer *out = &serf->output;
	ssize_t len = send(serf->fd, out->data, out->size,
			   MSG_DONTWAIT | MSG_NOSIGNAL);

	if (len > 0) {
		out->size -= len;
		memmove(out->data, out->data + len, out->size);
	} else if (len < 0 && errno != EAGAIN) {
		fail(serf, strerror(errno));
	}
	sd_event_source_set_io_events(serf->io,
				      EPOLLIN | (out->size ? EPOLLOUT : 0));
}

static int socket_ready(sd_event_source *, int fd, uint32_t events, void *data)
{
	struct serf *serf = data;
	char bytes[CHUNK];
	const char *why;
	ssize_t len;

	if (events == EPOLLOUT) {
		flush(serf);
		return 0;
	}
	len = recv(fd, bytes, sizeof(bytes), MSG_DONTWAIT);
	if (len <= 0 && !serf->input.bytes.data)
		return fail(serf,
			    "the connection has ended without an answer; Members needs the agent's -rpc-addr, whose port is usually 7373");
	if (len <= 0)
		return fail(serf,
			    len ? strerror(errno) : "the agent has ended");
	if (serf->silent > 1)
		engine_trouble(serf->engine, NULL);
	serf->pinged = false;
	serf->silent = 0;
	engine_heard(serf->engine);
	why = replies_take(&serf->input, serf->engine->nodes, bytes, len);
	return why ? fail(serf, why) : 0;
}

/* The agent drops events for a slow client, so read all members again. In
 * between, notice an agent that hangs.
 */
static void serf_tend(struct engine *engine)
{
	struct serf *serf = engine->own;

	if (serf->silent++) {
		engine_trouble(engine, "serf: the agent does not answer");
		return;
	}
	put_command(serf, serf->tended++ % 6 ? "stats" : "members", 0);
	flush(serf);
}

static int greeting_due(sd_event_source *, uint64_t, void *data)
{
	struct serf *serf = data;

	if (serf->engine->nodes->complete)
		return 0;
	return fail(serf, "the agent does not answer");
}

static void greet(struct serf *serf)
{
	const char *password = environment_secret("SERF_RPC_AUTH");
	struct daemon *daemon = serf->engine->daemon;

	daemon_must(sd_event_add_io(daemon->loop, &serf->io, serf->fd, EPOLLIN,
				    socket_ready, serf));
	daemon_timer(daemon, &serf->greeting,
		     hb_deadline(ENGINE_TEND_S * NS_PER_SEC), greeting_due,
		     serf);
	put_command(serf, "handshake", 1);
	put(serf, "Version");
	msgpack_pack_int(&serf->packer, 1);
	if (password) {
		put_command(serf, "auth", 1);
		put_pair(serf, "AuthKey", password);
	}
	put_command(serf, "stats", 0);
	put_command(serf, "stream", 1);
	put_pair(serf, "Type",
		 "member-join,member-leave,member-failed,member-update,user");
	serf_tend(serf->engine);
}

/* HOST:PORT, where either can be missing. IPv6 needs brackets for a port. */
static const char *place_split(char *place, const char **port)
{
	char *bracket = strchr(place, ']');
	char *colon = strchr(bracket ?: place, ':');

	*port = "7373";
	if (colon && !strchr(colon + 1, ':')) {
		*colon = 0;
		*port = colon + 1;
	}
	return strtok_r(place, "[]", &bracket);
}

/* Returns 0 or an errno. */
static int dial_one(struct serf *serf, const struct addrinfo *to)
{
	const struct timeval limit = { DIAL_S };
	int fd = socket(to->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
	int err, on = 1;

	if (fd < 0)
		return errno;
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
	setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit));
	if (!connect(fd, to->ai_addr, to->ai_addrlen)) {
		serf->fd = fd;
		return 0;
	}
	err = errno == EINPROGRESS ? ETIMEDOUT : errno;
	close(fd);
	return err;
}

/* The agent often listens on only one address of a name such as localhost.
 * Returns whether it may yet begin to listen.
 */
static bool dial_all(struct serf *serf, const struct addrinfo *to)
{
	bool closed = false;
	int err;

	for (; to; to = to->ai_next) {
		err = dial_one(serf, to);
		serf->refusal = err ? strerror(err) : NULL;
		if (!err)
			return false;
		closed |= err == ECONNREFUSED;
	}
	return closed;
}

/* In a thread, because getaddrinfo() waits for the name server. */
static void *dial(void *data)
{
	struct addrinfo *all, hints = { .ai_socktype = SOCK_STREAM };
	struct serf *serf = data;
	const char *port, *host = place_split(strdupa(serf->place), &port);
	int err = getaddrinfo(host, port, &hints, &all);
	__u64 end_ns = hb_deadline(LISTEN_NS);

	serf->refusal = gai_strerror(err);
	while (!err && dial_all(serf, all) && hb_time_left(end_ns))
		usleep(REDIAL_US);
	if (!err)
		freeaddrinfo(all);
	eventfd_write(serf->dialed, 1);
	return NULL;
}

static int dial_done(sd_event_source *source, int, uint32_t, void *data)
{
	struct serf *serf = data;

	sd_event_source_set_enabled(source, SD_EVENT_OFF);
	pthread_join(serf->dialer, NULL);
	if (serf->refusal)
		daemon_exit(serf->engine->daemon,
			    hb_fail(1, "serf at %s: %s", serf->place,
				    serf->refusal));
	else
		greet(serf);
	return 0;
}

static void serf_open(struct engine *engine, const char *place)
{
	struct serf *serf = engine->own;

	serf->engine = engine;
	serf->place = place;
	/* The agent's own commands take this variable. */
	if (!strcmp(place, "127.0.0.1:7373"))
		serf->place = environment_get("SERF_RPC_ADDR") ?: place;
	serf->dialed = eventfd(0, EFD_CLOEXEC);
	msgpack_packer_init(&serf->packer, &serf->output,
			    msgpack_sbuffer_write);
	if (serf->dialed < 0) {
		fail(serf, strerror(errno));
		return;
	}
	daemon_must(sd_event_add_io(engine->daemon->loop, NULL, serf->dialed,
				    EPOLLIN, dial_done, serf));
	errno = pthread_create(&serf->dialer, NULL, dial, serf);
	if (errno)
		fail(serf, strerror(errno));
}

/* A stalled agent would spread the news when they are outdated. So it must
 * answer something first.
 */
static bool event_send(struct engine *engine, const char *word,
		       const char *payload)
{
	struct serf *serf = engine->own;
	char event[16];

	if (engine->heard) {
		snprintf(event, sizeof(event), "hb-%s", word);
		put_command(serf, "event", 2);
		put_pair(serf, "Name", event);
		put_pair(serf, "Payload", payload);
	} else if (!serf->pinged) {
		serf->pinged = true;
		put_command(serf, "stats", 0);
	}
	flush(serf);
	return engine->heard;
}

static bool serf_publish(struct engine *engine, const char *name,
			 enum hb_roster_state state)
{
	return event_send(engine, hb_roster_states[state], name);
}

static bool serf_call_roll(struct engine *engine, const char *text)
{
	return event_send(engine, "absent", text);
}

const struct engine_ops serf_engine = {
	"serf", sizeof(struct serf), serf_open, serf_tend, serf_publish,
	serf_call_roll, .lossy = true,
};
