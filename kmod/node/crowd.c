// SPDX-License-Identifier: GPL-2.0
/* A thread that multicasts to crowds. */
#include <linux/delay.h>
#include <linux/rtnetlink.h>
#include <linux/workqueue.h>
#include <net/sock.h>

#include "cpu/thread.h"
#include "node/crowd.h"

/* If all these sockets listen, a multicast takes a tenth of a millisecond. */
#define HB_CROWD_SOCKETS	256
/* The same for sockets of all namespaces, which a multicast has to skip */
#define HB_CROWD_EVERYWHERE	4096
/* The thread gets one part in so many of a CPU, */
#define HB_CROWD_SHARE		20
/* and may work for this long without a rest. */
#define HB_CROWD_BURST_NS	(500 * NSEC_PER_USEC)
/* The rest of a longer time counts as a pause of the machine. */
#define HB_CROWD_COST_MAX_NS	(10 * NSEC_PER_MSEC)

static struct kthread_worker *hb_crowd_worker;

static bool hb_crowd_is_everywhere;
/* When the thread has rested for all its work; only it uses this. */
static u64 hb_crowd_rested_ns;

/* The kernel does not count the listeners of a group. */
static unsigned int hb_crowd_sockets(struct net *net)
{
#ifdef CONFIG_PROC_FS
	return sock_prot_inuse_get(net, init_net.genl_sock->sk_prot);
#else
	return HB_CROWD_SOCKETS + 1;
#endif
}

static void hb_crowd_count(struct work_struct *work)
{
	unsigned int sockets = 0;
	struct net *net;

	down_read(&net_rwsem);
	for_each_net(net)
		sockets += hb_crowd_sockets(net);
	up_read(&net_rwsem);
	WRITE_ONCE(hb_crowd_is_everywhere, sockets > HB_CROWD_EVERYWHERE);
	schedule_delayed_work(to_delayed_work(work), HZ);
}

static DECLARE_DEFERRABLE_WORK(hb_crowd_census, hb_crowd_count);

int hb_crowd_init(void)
{
	hb_crowd_worker = kthread_create_worker(0, "hb-events");
	if (IS_ERR(hb_crowd_worker))
		return PTR_ERR(hb_crowd_worker);
	/* Whatever priority lets a listener run, its events come. */
	hb_thread_raise(hb_crowd_worker->task);
	schedule_delayed_work(&hb_crowd_census, 0);
	wake_up_process(hb_crowd_worker->task);
	return 0;
}

void hb_crowd_exit(void)
{
	cancel_delayed_work_sync(&hb_crowd_census);
	kthread_destroy_worker(hb_crowd_worker);
}

bool hb_crowd_is_possible(const struct hb_net *hn)
{
	return READ_ONCE(hb_crowd_is_everywhere) ||
	       hb_crowd_sockets(hn->net) > HB_CROWD_SOCKETS;
}

void hb_crowd_queue(struct kthread_work *work)
{
	kthread_queue_work(hb_crowd_worker, work);
}

/* The limit spares heartbeats that run in threads of a lower priority. */
void hb_crowd_rest(u64 start_ns)
{
	u64 now = ktime_get_ns(), cost;
	unsigned long us;
	s64 debt;

	cost = min_t(u64, now - start_ns, HB_CROWD_COST_MAX_NS);
	hb_crowd_rested_ns = max(hb_crowd_rested_ns, now - cost) +
			     HB_CROWD_SHARE * cost;
	debt = hb_crowd_rested_ns - now - HB_CROWD_SHARE * HB_CROWD_BURST_NS;
	if (debt <= 0)
		return;
	us = div_u64(debt, NSEC_PER_USEC);
	usleep_range(us, us + 100);
}
