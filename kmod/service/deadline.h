/* SPDX-License-Identifier: GPL-2.0 */
/* The deadline of a service whose state comes over netlink */
#ifndef _HB_SERVICE_DEADLINE_H
#define _HB_SERVICE_DEADLINE_H

#include "cpu/timer.h"

struct hb_net;

/**
 * struct hb_deadline - when a service fails, unless a process renews this
 * @hn: its node, or NULL if @timer has never been armed
 * @timer: judges the service
 * @renewed_ns: when the time began to run
 * @untold: number of the first peer that @timer has still to tell, or 0
 * @excused: a stall of this node has begun the time anew since the last renewal
 *
 * &hb_services.lock protects all fields.
 */
struct hb_deadline {
	struct hb_net *hn;
	struct hb_timer timer;
	u64 renewed_ns;
	unsigned long untold;
	bool excused;
};

/**
 * hb_deadline_renew() - give a service the whole time again
 * @hn: the node
 * @slot: number of the service, which has &hb_served.deadline_us
 *
 * Context: process, under the namespace's lock.
 */
void hb_deadline_renew(struct hb_net *hn, u8 slot);
/* The same under &hb_services.lock */
void hb_deadline_renew_locked(struct hb_net *hn, u8 slot);

/**
 * hb_deadline_stop_all() - the namespace ends
 * @hn: the node, which gets no more requests
 *
 * Context: process; waits for callbacks.
 */
void hb_deadline_stop_all(struct hb_net *hn);

#endif /* _HB_SERVICE_DEADLINE_H */
