// SPDX-License-Identifier: GPL-2.0
/* For measurements: a bare hrtimer, which no detector can beat. It runs in the
 * hard interrupt, and does nothing but note how late it is. The file hb_bare in
 * debugfs has these nanoseconds, as 32-bit numbers of this machine.
 */
#include <linux/debugfs.h>
#include <linux/hrtimer.h>
#include <linux/minmax.h>
#include <linux/module.h>

/* A prime, so that it meets each phase of a load or of the heartbeats */
#define HB_BARE_PERIOD_US	7001

static u32 hb_bare_late_ns[8192];
/* Only the timer writes the size. A reader may miss the last samples. */
static struct debugfs_blob_wrapper hb_bare_blob = { .data = hb_bare_late_ns };
static struct dentry *hb_bare_file;
static struct hrtimer hb_bare_timer;

static enum hrtimer_restart hb_bare_expired(struct hrtimer *timer)
{
	ktime_t now = ktime_get();
	u64 late_ns = ktime_sub(now, hrtimer_get_expires(timer));
	size_t n = hb_bare_blob.size / sizeof(u32);

	if (n == ARRAY_SIZE(hb_bare_late_ns))
		return HRTIMER_NORESTART;
	hb_bare_late_ns[n] = min_t(u64, late_ns, U32_MAX);
	hb_bare_blob.size += sizeof(u32);
	hrtimer_forward(timer, now, HB_BARE_PERIOD_US * NSEC_PER_USEC);
	return HRTIMER_RESTART;
}

static int __init hb_bare_init(void)
{
	hb_bare_file = debugfs_create_blob("hb_bare", 0400, NULL,
					   &hb_bare_blob);
	hrtimer_setup(&hb_bare_timer, hb_bare_expired, CLOCK_MONOTONIC,
		      HRTIMER_MODE_REL_PINNED_HARD);
	hrtimer_start(&hb_bare_timer, HB_BARE_PERIOD_US * NSEC_PER_USEC,
		      HRTIMER_MODE_REL_PINNED_HARD);
	return 0;
}

static void __exit hb_bare_exit(void)
{
	hrtimer_cancel(&hb_bare_timer);
	debugfs_remove(hb_bare_file);
}

module_init(hb_bare_init);
module_exit(hb_bare_exit);

MODULE_DESCRIPTION("Measures how late a bare hrtimer is");
MODULE_LICENSE("GPL");
