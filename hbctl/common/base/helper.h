/* SPDX-License-Identifier: GPL-2.0 */
/* A helper is a process that does slow work, such as waiting for a disk. */
#ifndef HB_BASE_HELPER_H
#define HB_BASE_HELPER_H

#include "base/clock.h"

/**
 * struct hb_helper - a process that works for this program
 * @name: its name in the list of processes
 * @run: its work, with its end of the socket
 * @sk: the program's end, or -1
 * @outlives: it does not die with the program
 */
struct hb_helper {
	const char *name;
	void (*run)(void *data, int sk);
	int sk;
	bool outlives;
};

/* Start it early, while the program has little memory and few files. */
int hb_helper_start(struct hb_helper *h, void *data);
int hb_helper_fail(const struct hb_helper *h);
void hb_helper_send(int sk, const void *message, size_t size);
/* Returns 1, or 0 at @until_ns, or -1 if the other side has ended. */
int hb_helper_receive(int sk, void *message, size_t size, __u64 until_ns);

#endif
