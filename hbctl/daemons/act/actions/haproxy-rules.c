// SPDX-License-Identifier: GPL-2.0
/* The health of a server changes, and not its maintenance, because that belongs
 * to the operator. Only a server with "track" has no health of its own. hb-act
 * takes back only what its note says that it has done.
 */
#include "daemons/act/actions/haproxy-rules.h"

/* HAProxy would never run a check again that is paused during a maintenance.
 * A check that has passed shows that a dead node is reachable after all, unless
 * it asks another address. After a reload, a server is up and has not passed.
 *
 * It cannot help to take the last server out, and HAProxy would need "rise"
 * checks to bring it back. So its action begins anew when another is usable.
 */
static unsigned int down_orders(const struct haproxy_server *server,
				unsigned int wish, unsigned int note)
{
	unsigned int orders;

	if ((note & NOTE_SPARED) && !(wish & WISH_LAST))
		wish |= WISH_FRESH;
	orders = wish & WISH_FRESH ? ORDER(CLOSE) : 0;
	if (server->maint || (wish & WISH_LAST))
		return orders;
	if (server->checks_elsewhere)
		wish |= WISH_HOLD;
	if ((wish & WISH_HOLD) && server->check.runs)
		orders |= ORDER(PAUSE_CHECK);
	if (((wish & WISH_HOLD) || server->agent_elsewhere) &&
	    server->agent.runs)
		orders |= ORDER(PAUSE_AGENT);
	if (server->up && ((wish & (WISH_HOLD | WISH_FRESH)) ||
			   !server->check.runs || !server->passed))
		orders |= ORDER(CLOSE) |
			  (note & NOTE_TRACKS ? ORDER(MAINT) : ORDER(DOWN));
	return orders;
}

/* A server with a check returns when that succeeds. hb-act 0.2.0 kept no notes,
 * and a node that was deleted from the file may still be dead.
 */
static unsigned int up_orders(const struct haproxy_server *server,
			      unsigned int wish, unsigned int note)
{
	bool ours = note & NOTE_SEEN ? note & NOTE_DOWN : wish & WISH_UNDO;
	unsigned int orders = 0;

	if ((note & NOTE_CHECK) && server->check.paused)
		orders |= ORDER(RESUME_CHECK);
	if ((note & NOTE_AGENT) && server->agent.paused)
		orders |= ORDER(RESUME_AGENT);
	if ((note & NOTE_MAINT) && server->forced)
		orders |= note & NOTE_DRAIN ? ORDER(DRAIN) : ORDER(READY);
	if (ours && (wish & WISH_BACK) && !(note & NOTE_TRACKS) &&
	    !server->up && !server->maint && !server->check.runs &&
	    !(orders & ORDER(RESUME_CHECK)))
		orders |= ORDER(UP);
	return orders;
}

unsigned int server_orders(const struct haproxy_server *server,
			   unsigned int wish, unsigned int note)
{
	if (note & NOTE_GONE)
		return 0;
	if (wish & WISH_RESUME)
		return up_orders(server, wish, note) &
		       (ORDER(RESUME_CHECK) | ORDER(RESUME_AGENT));
	return wish & WISH_DOWN ? down_orders(server, wish, note) :
				  up_orders(server, wish, note);
}

/* NOTE_SPARED lasts until the server is seen down next to a usable one. */
static unsigned int spared_note(const struct haproxy_server *server,
				unsigned int wish, unsigned int note)
{
	bool goes_down = down_orders(server, wish & ~WISH_LAST, note) &
			 (ORDER(DOWN) | ORDER(MAINT));

	if (wish & WISH_LAST)
		return goes_down ? note | NOTE_SPARED : note;
	return goes_down ? note : note & ~NOTE_SPARED;
}

unsigned int server_note_before(const struct haproxy_server *server,
				unsigned int wish, unsigned int note,
				unsigned int orders)
{
	/* hb-act 0.2.0 has set it down, and has left no note. */
	if ((wish & WISH_ADOPT) && !(note & NOTE_SEEN) && !server->up &&
	    !server->maint)
		note |= NOTE_DOWN;
	if (wish & WISH_DOWN)
		note = spared_note(server, wish, note) | NOTE_SEEN;
	if (orders & ORDER(DOWN))
		note |= NOTE_DOWN;
	if (orders & ORDER(PAUSE_CHECK))
		note |= NOTE_CHECK;
	if (orders & ORDER(PAUSE_AGENT))
		note |= NOTE_AGENT;
	if (orders & ORDER(MAINT))
		note |= NOTE_MAINT | (server->drains ? NOTE_DRAIN : 0);
	return note;
}

/* Until the address is back, a later hb-act has to know who has set it down. */
unsigned int server_note_after(unsigned int wish, unsigned int note)
{
	if (wish & WISH_DOWN)
		return note & NOTES_KEPT;
	if (wish & WISH_RESUME)
		return note & NOTES_KEPT & ~(NOTE_CHECK | NOTE_AGENT);
	return wish & WISH_BACK ? 0 : note & (NOTE_SEEN | NOTE_DOWN);
}
