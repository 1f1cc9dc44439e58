/* SPDX-License-Identifier: GPL-2.0 */
/* The switch that run puts around each comparison. One build then holds all
 * flips, and the variable FLIP names the one that is on. Without it, the
 * program notes in the file FLIP_LOG what it has seen of each comparison.
 */
#ifndef HB_TESTS_FLIP_H
#define HB_TESTS_FLIP_H

#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include <sys/mman.h>

/* As in run */
#define FLIP_REACHED	1
#define FLIP_DIFFERS	2

static long flip_chosen = -1;
static unsigned char *flip_log;

static void __attribute__((__constructor__)) flip_begin(void)
{
	const char *chosen = getenv("FLIP"), *log = getenv("FLIP_LOG");
	int fd;

	/* run stops a program at the first line that tells of a failure. */
	setvbuf(stdout, NULL, _IOLBF, 0);
	if (chosen)
		flip_chosen = strtol(chosen, NULL, 10);
	if (!log)
		return;
	/* The mapping is shared, because some tests fork. */
	fd = open(log, O_RDWR);
	if (fd < 0)
		abort();
	flip_log = mmap(NULL, lseek(fd, 0, SEEK_END), PROT_READ | PROT_WRITE,
			MAP_SHARED, fd, 0);
	if (flip_log == MAP_FAILED)
		abort();
	close(fd);
}

static inline bool flip(long number, bool written, bool flipped)
{
	if (flip_log)
		flip_log[number] |= written == flipped ? FLIP_REACHED :
							 FLIP_DIFFERS;
	return number == flip_chosen ? flipped : written;
}

/* An operand can be a null pointer constant, which a variable cannot keep. */
#define FLIP_EQUAL(_number, _comparison) ({				\
	bool flip_is = (_comparison);					\
	flip(_number, flip_is, !flip_is); })

#define FLIP_ORDER(_number, _left, _written, _flipped, _right) ({	\
	__auto_type flip_left##_number = (_left);			\
	__auto_type flip_right##_number = (_right);			\
	flip(_number, flip_left##_number _written flip_right##_number,	\
	     flip_left##_number _flipped flip_right##_number); })

#endif
