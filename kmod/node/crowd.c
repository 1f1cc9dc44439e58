// SPDX-License-Identifier: GPL-2.0
/* Threads that multicast to crowds. */
#include <linux/rtnetlink.h>
#include <linux/workqueue.h>
#include <net/sock.h>

#include "cpu/share.h"
#include "cpu/thread.h"
#include "node/crowd.h"

/* If all these sockets listen, a multicast takes a tenth of a millisecond. */
#define HB_CROWD_SOCKETS	256
/* The same for sockets of all namespaces, which a multicast has to skip */
#define HB_CROWD_EVERYWHERE	4096
/* Part of a CPU for the thread of root's namespaces */
#define HB_CROWD_PERCENT	5

/* One for the namespaces of root, and one for user namespaces */
static struct kthread_worker *hb_crowd_trusted, *hb_crowd_limited;

static bool hb_crowd_is_everywhere;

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
	hb_crowd_trusted = kthread_create_worker(0, "hb-events");
	if (IS_ERR(hb_crowd_trusted))
		return PTR_ERR(hb_crowd_trusted);
	hb_crowd_limited = kthread_create_worker(0, "hb-events/user");
	if (IS_ERR(hb_crowd_limited)) {
		kthread_destroy_worker(hb_crowd_trusted);
		return PTR_ERR(hb_crowd_limited);
	}
	/* Whatever priority lets a listener run, its events come. The limit
	 * spares heartbeats that run in threads.
	 */
	if (hb_thread_reserve(hb_crowd_trusted->task, HB_CROWD_PERCENT, false))
		sched_set_fifo_low(hb_crowd_trusted->task);
	schedule_delayed_work(&hb_crowd_census, 0);
	wake_up_process(hb_crowd_trusted->task);
	wake_up_process(hb_crowd_limited->task);
	return 0;
}

void hb_crowd_exit(void)
{
	cancel_delayed_work_sync(&hb_crowd_census);
	kthread_destroy_worker(hb_crowd_limited);
	hb_thread_destroy_worker(hb_crowd_trusted);
}

/* A user could make a new namespace for each event, and avoid any measure. */
bool hb_crowd_is_possible(const struct hb_net *hn)
{
	return hb_share_is_limited(hn->share) ||
	       READ_ONCE(hb_crowd_is_everywhere) ||
	       hb_crowd_sockets(hn->net) > HB_CROWD_SOCKETS;
}

void hb_crowd_queue(const struct hb_net *hn, struct kthread_work *work)
{
	kthread_queue_work(hb_share_is_limited(hn->share) ? hb_crowd_limited :
							    hb_crowd_trusted,
			   work);
}
