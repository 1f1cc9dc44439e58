// SPDX-License-Identifier: GPL-2.0
/* The pulse shows the kernel that the processes of this machine run. It has its
 * own thread and socket, because a round can wait for other programs, and that
 * must not move an address.
 */
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <string.h>
#include <unistd.h>

#include "base/protect.h"
#include "integrations/act/act.h"

#define PERIOD_US	250000

/* The thread runs. */
static atomic_bool settled;

static int pulse_give(struct hb_conn *conn)
{
	hb_request(conn, HB_CMD_PULSE);
	return hb_send(conn, NULL);
}

/* After an error, the closed socket tells the kernel to expect no more. */
static void *pulse_run(void *conn)
{
	do
		usleep(PERIOD_US);
	while (!pulse_give(conn));
	hb_close(conn);
	settled = false;
	return NULL;
}

/* The loop takes all signals. No load may starve the thread, because the loss
 * of a CPU to a real-time program is no reason to move an address.
 */
static int thread_start(struct hb_conn *conn)
{
	const struct sched_param param = { .sched_priority = HB_PRIORITY };
	sigset_t all, old;
	pthread_t thread;
	int err;

	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	err = pthread_create(&thread, NULL, pulse_run, conn);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	if (err)
		return -err;
	if (hb_protection_is_wanted())
		pthread_setschedparam(thread, SCHED_FIFO, &param);
	pthread_detach(thread);
	return 0;
}

void pulse_start(void)
{
	struct hb_conn *conn;
	int err;

	if (atomic_exchange(&settled, true))
		return;
	conn = hb_need(hb_open());
	err = pulse_give(conn) ?: thread_start(conn);
	if (!err)
		return;
	hb_close(conn);
	hb_warn("cannot give the pulse, so a hang of this machine moves no address: %s",
		strerror(-err));
	settled = false;
}
