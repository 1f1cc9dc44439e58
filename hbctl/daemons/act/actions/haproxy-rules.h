/* SPDX-License-Identifier: GPL-2.0 */
/* What to tell HAProxy about one server. The rules only decide. */
#ifndef HB_ACT_HAPROXY_RULES_H
#define HB_ACT_HAPROXY_RULES_H

#include "clients/haproxy-replies.h"

/* What all actions together want of a server */
enum server_wish {
	WISH_DOWN = 0x01,
	WISH_HOLD = 0x02,	/* it stays down even if its checks succeed */
	WISH_FRESH = 0x04,	/* the action has only just begun */
	WISH_BACK = 0x08,	/* its address is alive, or new */
	WISH_UNDO = 0x10,	/* its action was in force until now */
	WISH_ADOPT = 0x20,	/* hb-act 0.2.0 has begun the action */
	WISH_RESUME = 0x40,	/* only its checks, as hb-act has ended */
	WISH_CUT = 0x80,	/* it will answer no request that it has */
	WISH_HEARD = 0x100,	/* its node is up */
	WISH_LAST = 0x200,	/* no other server could take its clients */
	WISH_EARLIER = 0x400,	/* in a hurry: an older action covers it */
};

/*
 * @flags: the bits of enum server_wish.
 * @aim: the aim of an action with WISH_DOWN, or NULL
 */
struct pass_wish {
	unsigned int flags;
	const struct aim *aim;
};

/* What hb-act knows of a server. The numbers in NOTES_KEPT are in a file. */
enum server_note {
	NOTE_SEEN = 0x01,	/* an action has covered it */
	NOTE_DOWN = 0x02,	/* hb-act has set its health */
	NOTE_CHECK = 0x04,	/* hb-act has paused its check */
	NOTE_AGENT = 0x08,	/* hb-act has paused its agent check */
	NOTE_MAINT = 0x10,	/* hb-act has begun its maintenance */
	NOTE_DRAIN = 0x20,	/* this maintenance has ended a drain */
	NOTE_CLOSE = 0x40,	/* its connections have yet to end */
	NOTE_SPARED = 0x80,	/* only WISH_LAST has kept it up */
	NOTES_KEPT = 0xff,
	NOTE_TRACKS = 0x100,	/* HAProxy has answered so */
	NOTE_GONE = 0x200,
	NOTE_CHANGED = 0x400,
};

/* In the order in which they are sent. hb-act itself carries out ORDER_CLOSE,
 * after all others. The rules give none of the last three.
 */
enum order {
	ORDER_PAUSE_CHECK, ORDER_PAUSE_AGENT, ORDER_DOWN, ORDER_MAINT,
	ORDER_CLOSE, ORDER_RESUME_CHECK, ORDER_RESUME_AGENT, ORDER_UP,
	ORDER_READY, ORDER_DRAIN, ORDER_LOOK, ORDER_COUNT, ORDER_SHUTDOWN,
	ORDERS,
};

#define ORDER(name)	(1U << ORDER_##name)

/* The orders that are missing; none if the server is as it should be */
unsigned int server_orders(const struct haproxy_server *server,
			   unsigned int wish, unsigned int note);
/* The note that has to be saved before the orders are sent */
unsigned int server_note_before(const struct haproxy_server *server,
				unsigned int wish, unsigned int note,
				unsigned int orders);
/* The note that stays when no orders are missing */
unsigned int server_note_after(unsigned int wish, unsigned int note);

#endif
