/* SPDX-License-Identifier: GPL-2.0 */
/* The connections with bfdd; links.c says why there are several. */
#ifndef HB_FRR_LINKS_H
#define HB_FRR_LINKS_H

#include "base/socket.h"
#include "daemons/frr/dplane.h"
#include "runtime/daemon.h"

/* The unit lets systemd keep as many. */
#define LINKS_MAX	512
/* The kernel takes a write of this size completely or not at all, so a crash
 * leaves no half message.
 */
#define LINK_WRITE_MAX	2048

/**
 * struct link - a connection
 * @all: the list that it is in
 * @next: the next younger one
 * @io: its socket
 * @reader: a message that has come in part
 * @listed: bfdd has sent the sessions that were waiting for a connection
 * @inherited: it comes from the last hb-frr
 * @used: bfdd has put a session on it
 * @closing: it is closed for writing, and bfdd has yet to close it
 * @warned: the journal knows that it has brought a short message
 * @stale_ns: since when it needs a renewal, or 0
 * @heard_ns: when its last message about a session came
 * @awaited: serial of the echo that it waits for, or 0
 * @ping_ns: when to ask for this echo
 * @pause_ns: the time after that until the next request
 */
struct link {
	struct links *all;
	struct link *next;
	sd_event_source *io;
	struct dplane_reader reader;
	bool listed, inherited, used, closing, warned;
	__u64 stale_ns, heard_ns, awaited, ping_ns, pause_ns;
};

/**
 * struct links - all connections; the caller fills in the first four fields
 * @daemon: the runtime
 * @socket: where bfdd listens
 * @take: gets each message but echoes. Returns whether it has changed or
 *	deleted a session that was on this link already.
 * @ended: the link is gone. Its sessions come again on others, if they exist.
 * @first: the oldest one
 * @voice: the one for states, or NULL
 * @spoken: no echo follows its last message
 * @voice_lost: states may have been lost, and the caller clears this
 * @inherited: number of those from the last hb-frr, until their sessions are in
 * @renewing: sessions are on their way from closed links to others
 * @hasty: the last renewal began while bfdd was still changing sessions
 * @serial: of the last echo
 * @dial_ns: when the next try to connect may come
 * @folder: tells when bfdd makes its socket, or NULL
 * @eager_ns: until then, a try that has failed is repeated at once
 * @err: why the last one has failed, or 0
 * @read_ns: when bfdd was last seen to have read all states
 */
struct links {
	struct daemon *daemon;
	struct hb_socket socket;
	bool (*take)(struct link *link, const struct dplane_message *message);
	void (*ended)(struct link *link);
	struct link *first, *voice;
	bool spoken, voice_lost;
	size_t inherited;
	bool renewing, hasty;
	__u64 serial, dial_ns;
	sd_event_source *folder;
	__u64 eager_ns;
	int err;
	__u64 read_ns;
};

/* Take over the links that systemd has kept. */
void links_inherit(struct links *all);
/* Open and renew links, as bfdd needs them for this number of sessions. */
void links_tend(struct links *all, size_t sessions);
/* Has bfdd read everything, so that a repeated state delays no new one? */
bool links_are_idle(struct links *all);
/* Returns false if the states must wait. */
bool links_say(struct links *all, const void *data, size_t len);
void link_answer(struct link *link, const void *data, size_t len);
/* End all links, also for systemd. */
void links_end(struct links *all);

#endif
