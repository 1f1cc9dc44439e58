/* SPDX-License-Identifier: GPL-2.0 */
/* A process that reports for a service. The service ends with this process. */
#ifndef _HB_OWNER_H
#define _HB_OWNER_H

#include <linux/types.h>

struct file;
struct hb_net;
struct hb_owner;

/**
 * hb_owner_new() - begin to watch this process
 * @hn: its node
 * @file: whoever opened it has to own the service
 * @name: name of a service of the node
 *
 * Context: process.
 * Return: the owner, to be freed by hb_owner_free(), or an error: -ENOENT if
 * there is no such service, -EACCES if it belongs to another user, -EBUSY if
 * another process reports for it, -EAGAIN if processes come and go too often.
 */
struct hb_owner *hb_owner_new(struct hb_net *hn, const struct file *file,
			      const char *name);

/**
 * hb_owner_free() - the last descriptor was closed
 * @owner: the owner
 *
 * If the process still lives, the service has failed.
 *
 * Context: process; waits for callbacks.
 */
void hb_owner_free(struct hb_owner *owner);

/**
 * hb_owner_report() - the process reports that it works
 * @owner: the owner
 * @stop: this is the last report, and the service stops on purpose
 *
 * Context: process.
 * Return: 0, or -EPERM if this is another process, or -ENOENT if the service
 * was removed or stopped.
 */
int hb_owner_report(struct hb_owner *owner, bool stop);

/**
 * hb_owner_dismiss() - a service is being removed
 * @hn: the node
 * @slot: number of the service; its process, if any, no longer reports for it
 *
 * Context: process, under the namespace's lock.
 */
void hb_owner_dismiss(struct hb_net *hn, u8 slot);

/**
 * hb_owner_retime_locked() - the detection time of the service has changed
 * @owner: the owner; it gets the whole new time for its next report
 *
 * Follow up with hb_news_spread().
 *
 * Context: under &hb_services.lock.
 */
void hb_owner_retime_locked(struct hb_owner *owner);

/**
 * hb_owner_incarnation() - the incarnation with which the process registered
 * @owner: the owner
 *
 * Context: any.
 * Return: the number, which is not 0.
 */
u64 hb_owner_incarnation(const struct hb_owner *owner);

/**
 * hb_owner_pid() - number of the process
 * @owner: the owner
 *
 * Context: under &hb_services.lock, in a process that wants to know.
 * Return: the number as this process sees it, or 0.
 */
pid_t hb_owner_pid(const struct hb_owner *owner);

#endif /* _HB_OWNER_H */
