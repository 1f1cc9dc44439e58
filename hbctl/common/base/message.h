/* SPDX-License-Identifier: GPL-2.0 */
/* Warnings, errors and exit codes */
#ifndef HB_BASE_MESSAGE_H
#define HB_BASE_MESSAGE_H

#include <stdio.h>

#define __printf(...)	__attribute__((__format__(printf, __VA_ARGS__)))

enum hb_exit {
	HB_EXIT_OK = 0,
	HB_EXIT_KERNEL = 1,	/* the kernel, netlink or a file refused */
	HB_EXIT_USAGE = 2,
	HB_EXIT_FOUND = 3,	/* a difference, a problem, or no lease */
	HB_EXIT_ABSENT = 4,	/* no module, or one before 0.9.0 */
	HB_EXIT_PERM = 5,
	HB_EXIT_NOSUCH = 6,	/* peer, device or network namespace */
	HB_EXIT_AGAIN = 75,	/* no error yet, see state/request.h */
	HB_EXIT_TIMEOUT = 124,	/* as of timeout(1) */
};

/* A message about a file begins as in "hb.conf:3:9: ". 0 is unknown. */
struct hb_place {
	const char *file;
	unsigned int line;
	unsigned int col;
};

#define HB_AT(...)	(&(const struct hb_place){ __VA_ARGS__ })

/* @at can be NULL. Those that return int return an exit code, such as @code. */
void __printf(2, 3) hb_warn_at(const struct hb_place *at, const char *fmt, ...);
int __printf(3, 4) hb_fail_at(const struct hb_place *at, int code,
			      const char *fmt, ...);
int hb_value_fail_at(const struct hb_place *at, const char *word,
		     const char *val, const char *why);
int hb_extra_word(const char *word);
void hb_fail_as(const char *status);
/* The last error that was printed, without the name of the program */
const char *hb_last_failure(void);

/* Between hb_listen() and hb_unlisten(), messages go to @take, or nowhere if it
 * is NULL. @code is 0 for a warning. Listeners can nest.
 */
struct hb_listener {
	void (*take)(void *arg, int code, const struct hb_place *at,
		     const char *text);
	void *arg;
	struct hb_listener *outer;
};

void hb_listen(struct hb_listener *listener);
void hb_unlisten(struct hb_listener *listener);
/* As in "hb.conf:3:9: ", or "" for NULL. Returns @buf. */
const char *hb_place_text(const struct hb_place *at, char *buf, size_t size);

#define hb_warn(...)		hb_warn_at(NULL, __VA_ARGS__)
#define hb_fail(...)		hb_fail_at(NULL, __VA_ARGS__)
#define hb_value_fail(...)	hb_value_fail_at(NULL, __VA_ARGS__)

#endif
