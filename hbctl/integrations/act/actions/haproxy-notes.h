/* SPDX-License-Identifier: GPL-2.0 */
/* What hb-act has done to the servers of one HAProxy. A file in /run/hb keeps
 * it for the next hb-act.
 */
#ifndef HB_ACT_HAPROXY_NOTES_H
#define HB_ACT_HAPROXY_NOTES_H

#include <stddef.h>

#include "base/address.h"

/**
 * struct note - about one server
 * @server: BACKEND/SERVER
 * @addr: that it had when an action last covered it
 * @flags: the bits of enum server_note
 * @saved: the flags as in the file
 * @aborts: with NOTE_CLOSE, how often its connections have been aborted
 * @reached: since the last count, an abort has found sockets of HAProxy's user
 * @close_ns: with NOTE_CLOSE, when the next step is due
 * @down_ns: when hb-act last saw it down under an action, or 0
 * @next: a list of all
 */
struct note {
	char *server;
	struct hb_addr addr;
	unsigned int flags, saved, aborts;
	bool reached;
	__u64 close_ns, down_ns;
	struct note *next;
};

/*
 * @socket: its path, as in the action.
 * @tree: the notes by name, for tsearch()
 */
struct notes {
	char *socket;
	struct note *first;
	void *tree;
};

void notes_load(struct notes *notes, const char *socket);
/* Returns 0 or an errno. */
int notes_save(struct notes *notes);
/* 0 for a server without a note */
unsigned int notes_get(const struct notes *notes, const char *server);
/* Notes last as long as the process. */
struct note *notes_need(struct notes *notes, const char *server);
void note_place(struct note *note, const struct hb_addr *addr);
/* Call @take for each socket that has a file. */
void notes_list(void (*take)(const char *socket, void *data), void *data);

#endif
