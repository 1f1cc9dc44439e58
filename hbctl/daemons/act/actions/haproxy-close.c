// SPDX-License-Identifier: GPL-2.0
/* HAProxy's "shutdown sessions" also kills the requests that still connect or
 * wait for a retry, and repeats none. An aborted socket is an error of the
 * server, after which HAProxy tries another one if its configuration allows
 * that. So hb-act aborts the sockets, and sends the command only if it finds
 * none, as for a HAProxy in another network namespace.
 */
#include "base/clock.h"
#include "daemons/act/actions/haproxy-close.h"

/* For the requests that a living server is still answering */
#define DRAIN_NS	(10 * NS_PER_SEC)
/* Each thread of HAProxy has noticed an abort in this time. */
#define NOTICE_NS	(100 * NS_PER_MS)
/* All are over before HAProxy tries the same server again, after a second. */
#define ABORTS_MAX	4

unsigned int close_orders(const struct haproxy_server *server,
			  struct note *note, unsigned int wish,
			  unsigned int orders)
{
	if (orders & ORDER(CLOSE)) {
		note->flags |= NOTE_CLOSE;
		note->aborts = 0;
		note->close_ns = wish & WISH_CUT ? 0 : hb_deadline(DRAIN_NS);
	} else if ((server->up && !server->maint) ||
		   (note->flags & NOTE_GONE)) {
		note->flags &= ~NOTE_CLOSE;
	} else if (!note->close_ns && !(wish & WISH_CUT)) {
		/* The file of the last hb-act does not have the time. */
		note->close_ns = hb_deadline(DRAIN_NS);
	}
	if (!(note->flags & NOTE_CLOSE) ||
	    note->close_ns > hb_clock_ns(CLOCK_MONOTONIC))
		return orders & ~ORDER(CLOSE);
	return orders | (note->aborts ? ORDER(COUNT) : ORDER(CLOSE));
}

/* The action tcp-abort may have come first. */
bool close_abort(const struct haproxy_server *server, struct note *note,
		 const struct aim *aim, uid_t user)
{
	bool found = tcp_abort_user(aim, &server->addr, server->port, user);

	note->aborts++;
	note->reached |= found && user != (uid_t)-1;
	note->close_ns = tcp_aborted_ns() + NOTICE_NS;
	return found;
}

bool close_counted(const struct haproxy_server *server, struct note *note,
		   const struct aim *aim, uid_t user, bool has_sessions)
{
	if (has_sessions && note->aborts < ABORTS_MAX &&
	    close_abort(server, note, aim, user))
		return false;
	if (has_sessions && !note->reached)
		return true;
	/* A session that is left gives a slow client what has arrived. */
	note->flags &= ~NOTE_CLOSE;
	note->reached = false;
	return false;
}

__u64 close_due_ns(const struct notes *notes)
{
	const struct note *note;
	__u64 due_ns = 0;

	for (note = notes->first; note; note = note->next)
		if ((note->flags & NOTE_CLOSE) &&
		    (!due_ns || note->close_ns < due_ns))
			due_ns = note->close_ns;
	return due_ns;
}
