// SPDX-License-Identifier: GPL-2.0
/* Heartbeats that may leave at the same time share one interrupt.
 *
 * The first heartbeat of a batch draws a random time in its window, and each
 * CPU remembers this time. Later heartbeats take it if it lies in their windows
 * too, until the batch is full. So a batch stays together from one interval to
 * the next, and wanders at random as a single path does. Batches that come
 * close to each other merge. Nothing that is received moves a batch, so the
 * nodes of a cluster do not fall into step.
 */
#include <linux/atomic.h>
#include <linux/percpu.h>

#include "cpu/batch.h"
#include "cpu/share.h"

/* A verdict or a received packet waits for so many heartbeats at most. */
#define HB_BATCH_MAX		16U
/* A batch has one heartbeat for so much grace. If each takes 5 us, the last one
 * leaves 4 % of the interval after the first.
 */
#define HB_BATCH_GRACE_NS	(32 * NSEC_PER_USEC)
/* Different intervals mostly have different batches, by a hash of this size. */
#define HB_BATCH_KIND_BITS	3
/* Each namespace is a node, with a step of its own. They share batches only on
 * a machine with so many paths that the interrupts count.
 */
#define HB_BATCH_CROWD		64

/**
 * struct hb_batch - the batch that was begun last
 * @at: when it leaves, CLOCK_MONOTONIC in ns
 * @room: how many more heartbeats it takes
 * @share: CPU share of the first heartbeat
 */
struct hb_batch {
	u64 at;
	s8 room;
	u8 share;
};

/* Only their CPU uses them, and without a lock. With PREEMPT_RT, disabling BH
 * need not keep other tasks away. That can make one batch too large, but must
 * not give a heartbeat a time outside of its window. So @at is read only once.
 */
static DEFINE_PER_CPU(struct hb_batch, hb_batches[1 << HB_BATCH_KIND_BITS]);
static atomic_t hb_batch_senders;

void hb_batch_count(int more)
{
	atomic_add(more, &hb_batch_senders);
}

static bool hb_batch_takes(const struct hb_batch *batch, u64 at,
			   const struct hb_timer *timer,
			   struct hb_window window)
{
	return batch->room > 0 && at >= window.from && at <= window.until &&
	       (batch->share == timer->share ||
		atomic_read(&hb_batch_senders) >= HB_BATCH_CROWD);
}

u64 hb_batch_time(const struct hb_timer *timer, struct hb_window window,
		  u64 seed)
{
	u32 kind = hash_64(timer->grace_ns, HB_BATCH_KIND_BITS);
	struct hb_batch *batch = this_cpu_ptr(&hb_batches[kind]);
	u64 at = READ_ONCE(batch->at);

	if (hb_batch_takes(batch, at, timer, window)) {
		batch->room--;
		return at;
	}
	at = hb_window_draw(window, seed);
	WRITE_ONCE(batch->at, at);
	batch->room = clamp_t(u64, div_u64(timer->grace_ns, HB_BATCH_GRACE_NS),
			      1, HB_BATCH_MAX) - 1;
	batch->share = timer->share;
	return at;
}
