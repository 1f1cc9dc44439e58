// SPDX-License-Identifier: GPL-2.0
/* Send a line, and collect the reply. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "base/array.h"
#include "integrations/clients/inquiry.h"
#include "integrations/clients/reply.h"

#define CHUNK		(64 << 10)
/* Enough for half a million servers */
#define INQUIRY_MAX_MIB	64

const char *inquiry_strerror(int err)
{
	if (err == EMSGSIZE)
		return "the reply " REPLY_EXCEEDS(INQUIRY_MAX_MIB, "MiB");
	return err == E2BIG ? REPLY_TOO_DENSE : strerror(err);
}

static void finish(struct inquiry *inquiry, int err)
{
	char *reply = inquiry->reply;

	inquiry->io = sd_event_source_disable_unref(inquiry->io);
	inquiry->timer = sd_event_source_disable_unref(inquiry->timer);
	inquiry->reply = NULL;
	inquiry->room = 0;
	if (err) {
		free(reply);
		reply = NULL;
	}
	inquiry->answered(inquiry, reply, err);
}

/* These return 0 or -errno, which is -EAGAIN if there is more to do. */
static int line_send(struct inquiry *inquiry, int fd)
{
	ssize_t sent = send(fd, inquiry->line, inquiry->unsent, MSG_NOSIGNAL);

	if (sent < 0)
		return -errno;
	inquiry->line += sent;
	inquiry->unsent -= sent;
	if (!inquiry->unsent) {
		inquiry->line = NULL;
		daemon_must(sd_event_source_set_io_events(inquiry->io,
							  EPOLLIN));
	}
	return -EAGAIN;
}

/* SO_PEERCRED would name root, who has opened the socket for the program. */
static ssize_t chunk_receive(struct inquiry *inquiry, int fd)
{
	union {
		struct cmsghdr head;
		char room[CMSG_SPACE(sizeof(struct ucred))];
	} control;
	struct iovec chunk = { inquiry->reply + inquiry->len, CHUNK };
	struct msghdr msg = {
		.msg_iov = &chunk, .msg_iovlen = 1,
		.msg_control = &control, .msg_controllen = sizeof(control),
	};
	ssize_t got = recvmsg(fd, &msg, MSG_CMSG_CLOEXEC);
	struct ucred sender;

	if (got > 0 && CMSG_FIRSTHDR(&msg) &&
	    control.head.cmsg_type == SCM_CREDENTIALS) {
		memcpy(&sender, CMSG_DATA(&control.head), sizeof(sender));
		inquiry->user = sender.uid;
	}
	return got;
}

static int reply_receive(struct inquiry *inquiry, int fd)
{
	ssize_t got;

	if (inquiry->len > INQUIRY_MAX_MIB << 20)
		return -EMSGSIZE;
	inquiry->reply = hb_text_grow(inquiry->reply, &inquiry->room,
				      inquiry->len + CHUNK + 1);
	got = chunk_receive(inquiry, fd);
	if (got > 0)
		inquiry->len += got;
	inquiry->reply[inquiry->len] = 0;
	if (got < 0)
		return errno == ECONNRESET && inquiry->len ? 0 : -errno;
	if (inquiry->is_whole &&
	    inquiry->is_whole(inquiry->reply, inquiry->len))
		return 0;
	return got ? -EAGAIN : 0;
}

static int on_io(sd_event_source *, int fd, uint32_t, void *data)
{
	struct inquiry *inquiry = data;
	int err = inquiry->line ? line_send(inquiry, fd) :
				  reply_receive(inquiry, fd);

	if (err != -EAGAIN)
		finish(inquiry, -err);
	return 0;
}

static int on_timer(sd_event_source *, uint64_t, void *data)
{
	struct inquiry *inquiry = data;

	finish(inquiry, inquiry->err == EAGAIN ? ETIME : inquiry->err);
	return 0;
}

static int connection_open(struct inquiry *inquiry)
{
	const struct hb_socket *to = &inquiry->socket;
	int fd = socket(to->any.sa_family,
			SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0), err;

	if (fd < 0)
		return -errno;
	err = connect(fd, &to->any, to->len) ? errno : 0;
	if (to->any.sa_family == AF_UNIX)
		setsockopt(fd, SOL_SOCKET, SO_PASSCRED, &(int){ 1 },
			   sizeof(int));
	daemon_must(sd_event_add_io(inquiry->daemon->loop, &inquiry->io, fd,
				    EPOLLOUT, on_io, inquiry));
	daemon_must(sd_event_source_set_io_fd_own(inquiry->io, true));
	if (!err || err == EINPROGRESS)
		return line_send(inquiry, fd);
	/* A local socket with a full queue does not connect later. */
	return err == EAGAIN ? -EBUSY : -err;
}

void inquiry_send(struct inquiry *inquiry, const char *line, size_t len)
{
	__u64 at_ns = hb_deadline(INQUIRY_PATIENCE_S * NS_PER_SEC);

	inquiry->line = line;
	inquiry->unsent = len;
	inquiry->len = 0;
	inquiry->user = -1;
	inquiry->err = -connection_open(inquiry);
	if (inquiry->err != EAGAIN) {
		inquiry->io = sd_event_source_disable_unref(inquiry->io);
		at_ns = 0;
	}
	daemon_timer(inquiry->daemon, &inquiry->timer, at_ns, on_timer,
		     inquiry);
}

void inquiry_ask(struct inquiry *inquiry, const char *line)
{
	inquiry_send(inquiry, line, strlen(line));
}
