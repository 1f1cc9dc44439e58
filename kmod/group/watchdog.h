/* SPDX-License-Identifier: GPL-2.0 */
/* Feed a watchdog while a lease is valid. All functions run in process context,
 * under the namespace's lock.
 */
#ifndef _HB_WATCHDOG_H
#define _HB_WATCHDOG_H

#include <linux/workqueue.h>

#include "group/fence.h"

struct file;
struct netlink_ext_ack;

/**
 * struct hb_watchdog - the watchdog of an armed fence
 * @fencer: the fence
 * @file: the open watchdog, or NULL
 * @feeder: thread that feeds it
 * @relief: feeds it from a release until it is closed
 */
struct hb_watchdog {
	const struct hb_fencer *fencer;
	struct file *file;
	struct hb_thread feeder;
	struct delayed_work relief;
};

/**
 * hb_watchdog_take() - check the caller's watchdog, and begin to feed it
 * @dog: filled; hb_watchdog_drop() must follow, also after an error
 * @fencer: the fence
 * @fd: the caller's open watchdog
 * @extack: says what is wrong
 *
 * Return: 0, -EBADF without a watchdog, -ETIME if its timeout is too long for
 * the fence time, or -ENOMEM.
 */
int hb_watchdog_take(struct hb_watchdog *dog, const struct hb_fencer *fencer,
		     int fd, struct netlink_ext_ack *extack);

/**
 * hb_watchdog_wind_down() - feed until hb_watchdog_drop(), after a release
 * @dog: the watchdog, if there is one; it gets nothing if the lease has expired
 */
void hb_watchdog_wind_down(struct hb_watchdog *dog);

/**
 * hb_watchdog_drop() - stop feeding and close the watchdog, if there is one
 * @dog: the watchdog; its last close stops it
 */
void hb_watchdog_drop(struct hb_watchdog *dog);

#endif /* _HB_WATCHDOG_H */
