// SPDX-License-Identifier: GPL-2.0
/* For tests/unit/traces/record.py: from its load on, notes each heartbeat that
 * arrives over IPv4, and how late each CPU runs a timer. The notes are in the
 * file hb_record of debugfs.
 */
#include <linux/debugfs.h>
#include <linux/hrtimer.h>
#include <linux/ip.h>
#include <linux/module.h>
#include <linux/netdevice.h>
#include <linux/udp.h>
#include <linux/vmalloc.h>

#include "wire/proto.h"

#define HB_RECORD_NOTES		1000000
#define HB_RECORD_PORT		7694
#define HB_RECORD_TICK_NS	(2 * NSEC_PER_MSEC)
#define HB_RECORD_MODE		HRTIMER_MODE_REL_PINNED_SOFT

/* All times are in microseconds. Only a timer has a @late. */
struct hb_record_note {
	u32 at;
	u32 cpu;
	u32 late;
	u32 sent;
	u32 stalled;
};

struct hb_record_packet {
	struct iphdr ip;
	struct udphdr udp;
	struct hb_wire_hdr hb;
};

static DEFINE_PER_CPU(struct hrtimer, hb_record_timer);
static DEFINE_SPINLOCK(hb_record_lock);
static struct debugfs_blob_wrapper hb_record_blob;
static struct dentry *hb_record_file;
static u64 hb_record_start_ns;

static void hb_record_add(struct hb_record_note note, u64 now)
{
	note.at = div_u64(now - hb_record_start_ns, NSEC_PER_USEC);
	note.cpu = smp_processor_id();
	spin_lock(&hb_record_lock);
	if (hb_record_blob.size < HB_RECORD_NOTES * sizeof(note)) {
		memcpy(hb_record_blob.data + hb_record_blob.size, &note,
		       sizeof(note));
		hb_record_blob.size += sizeof(note);
	}
	spin_unlock(&hb_record_lock);
}

static int hb_record_hear(struct sk_buff *skb, struct net_device *dev,
			  struct packet_type *type, struct net_device *first)
{
	struct hb_record_packet p;

	if (!skb_copy_bits(skb, 0, &p, sizeof(p)) &&
	    p.ip.protocol == IPPROTO_UDP &&
	    p.udp.dest == htons(HB_RECORD_PORT) && p.hb.echo)
		hb_record_add((struct hb_record_note) {
			.sent = be32_to_cpu(p.hb.sent_us),
			.stalled = be32_to_cpu(p.hb.stalled_us),
		}, ktime_get_ns());
	consume_skb(skb);
	return NET_RX_SUCCESS;
}

static struct packet_type hb_record_type = {
	.type = htons(ETH_P_IP),
	.func = hb_record_hear,
};

static enum hrtimer_restart hb_record_tick(struct hrtimer *timer)
{
	u64 now = ktime_get_ns();
	s64 late = now - hrtimer_get_expires(timer);

	if (late > NSEC_PER_MSEC)
		hb_record_add((struct hb_record_note) {
			.late = div_u64(late, NSEC_PER_USEC),
		}, now);
	hrtimer_set_expires(timer, now + HB_RECORD_TICK_NS);
	return HRTIMER_RESTART;
}

static void hb_record_start(void *unused)
{
	struct hrtimer *timer = this_cpu_ptr(&hb_record_timer);

	hrtimer_init(timer, CLOCK_MONOTONIC, HB_RECORD_MODE);
	timer->function = hb_record_tick;
	hrtimer_start(timer, HB_RECORD_TICK_NS, HB_RECORD_MODE);
}

static int __init hb_record_init(void)
{
	hb_record_blob.data = vzalloc(HB_RECORD_NOTES *
				      sizeof(struct hb_record_note));
	if (!hb_record_blob.data)
		return -ENOMEM;
	hb_record_file = debugfs_create_blob("hb_record", 0400, NULL,
					     &hb_record_blob);
	hb_record_start_ns = ktime_get_ns();
	on_each_cpu(hb_record_start, NULL, 1);
	dev_add_pack(&hb_record_type);
	return 0;
}

static void __exit hb_record_exit(void)
{
	int cpu;

	dev_remove_pack(&hb_record_type);
	for_each_online_cpu(cpu)
		hrtimer_cancel(per_cpu_ptr(&hb_record_timer, cpu));
	debugfs_remove(hb_record_file);
	vfree(hb_record_blob.data);
}

module_init(hb_record_init);
module_exit(hb_record_exit);
MODULE_DESCRIPTION("Records heartbeats and stalls");
MODULE_LICENSE("GPL");
