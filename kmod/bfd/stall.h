/* SPDX-License-Identifier: GPL-2.0 */
/* A session that a stall of this node has cost. Callers hold the peer's lock in
 * softirq.
 */
#ifndef _HB_BFD_STALL_H
#define _HB_BFD_STALL_H

#include "peer/step.h"

/**
 * hb_bfd_stall_excuses() - may a stall of this node have ended the session?
 * @path: its session was up until now
 * @fx: noted here
 * @fact: what has ended it
 *
 * If so, only the path is reported as down. It stays watched, so the peer
 * fails unless there is a new session soon.
 *
 * Return: true if so.
 */
bool hb_bfd_stall_excuses(struct hb_path *path, struct hb_effects *fx,
			  const struct hb_fact *fact);

/* The operation of this name, see &struct hb_protocol_ops */
bool hb_bfd_spare(struct hb_path *path, struct hb_effects *fx,
		  const struct hb_fact *fact);

#endif /* _HB_BFD_STALL_H */
