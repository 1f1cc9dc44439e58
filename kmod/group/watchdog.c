// SPDX-License-Identifier: GPL-2.0
/* Feed a watchdog while a lease is valid. */
#include <linux/file.h>
#include <linux/fs.h>
#include <linux/kthread.h>
#include <linux/mm.h>
#include <linux/mman.h>
#include <linux/netlink.h>
#include <linux/uaccess.h>
#include <linux/watchdog.h>

#include "cpu/thread.h"
#include "group/watchdog.h"

/* The shortest timeout of a watchdog is 1 s. */
#define HB_WATCHDOG_FEED	(HZ / 4)

static bool hb_watchdog_ask(struct file *file, unsigned int cmd,
			    unsigned long arg)
{
	return S_ISCHR(file_inode(file)->i_mode) &&
	       file->f_op->unlocked_ioctl &&
	       !file->f_op->unlocked_ioctl(file, cmd, arg);
}

/* The driver answers only into user memory, so the caller lends a page.
 * Returns seconds, 0 if the watchdog does not tell, or -ENOMEM.
 */
static int hb_watchdog_timeout(struct file *file)
{
	unsigned long page;
	int seconds;

	if (!current->mm)
		return 0;
	page = vm_mmap(NULL, 0, PAGE_SIZE, PROT_READ | PROT_WRITE,
		       MAP_PRIVATE | MAP_ANONYMOUS, 0);
	if (IS_ERR_VALUE(page))
		return -ENOMEM;
	if (!hb_watchdog_ask(file, WDIOC_GETTIMEOUT, page) ||
	    get_user(seconds, (int __user *)page) || seconds < 0)
		seconds = 0;
	vm_munmap(page, PAGE_SIZE);
	return seconds;
}

/* A pause between the check and the feeding is shorter than the timeout, or the
 * watchdog fires. So the machine resets within two timeouts.
 */
static int hb_watchdog_feed(void *data)
{
	struct hb_watchdog *dog = data;

	while (!kthread_should_stop()) {
		if (!hb_fence_is_due(dog->fencer))
			hb_watchdog_ask(dog->file, WDIOC_KEEPALIVE, 0);
		schedule_timeout_idle(HB_WATCHDOG_FEED);
	}
	return 0;
}

static void hb_watchdog_relieve(struct work_struct *work)
{
	struct hb_watchdog *dog;

	dog = container_of(to_delayed_work(work), struct hb_watchdog, relief);
	hb_watchdog_ask(dog->file, WDIOC_KEEPALIVE, 0);
	queue_delayed_work(system_highpri_wq, &dog->relief, HB_WATCHDOG_FEED);
}

int hb_watchdog_take(struct hb_watchdog *dog, const struct hb_fencer *fencer,
		     int fd, struct netlink_ext_ack *extack)
{
	int seconds, err;

	dog->fencer = fencer;
	INIT_DELAYED_WORK(&dog->relief, hb_watchdog_relieve);
	dog->file = fget(fd);
	if (!dog->file || !hb_watchdog_ask(dog->file, WDIOC_KEEPALIVE, 0)) {
		NL_SET_ERR_MSG(extack, "the fence needs an open watchdog");
		return -EBADF;
	}
	seconds = hb_watchdog_timeout(dog->file);
	if (seconds < 0)
		return seconds;
	if (!seconds ||
	    2ULL * seconds * USEC_PER_SEC > fencer->terms->fence_us) {
		NL_SET_ERR_MSG(extack,
			       "the timeout of the watchdog must be at most half of the fence time");
		return -ETIME;
	}
	err = hb_thread_create(&dog->feeder, hb_watchdog_feed, dog, "hb-feed",
			       fencer->name);
	if (err)
		return err;
	/* A feeder that cannot run would reset a healthy leader. */
	if (hb_thread_reserve(&dog->feeder, 1))
		hb_thread_raise(dog->feeder.task);
	wake_up_process(dog->feeder.task);
	return 0;
}

/* After a pause of its CPU, a thread of SCHED_DEADLINE needs up to a hundred
 * times as long to end. Neither the feeder nor the caller, which waits for it,
 * can feed in that time, so a work item does.
 *
 * A lease that has expired keeps its end, and its watchdog must fire.
 */
void hb_watchdog_wind_down(struct hb_watchdog *dog)
{
	if (dog->feeder.task && !atomic64_read(&dog->fencer->end_ns))
		queue_delayed_work(system_highpri_wq, &dog->relief, 0);
}

void hb_watchdog_drop(struct hb_watchdog *dog)
{
	hb_thread_stop(&dog->feeder);
	if (dog->file) {
		cancel_delayed_work_sync(&dog->relief);
		fput(dog->file);
	}
	*dog = (struct hb_watchdog) {};
}
