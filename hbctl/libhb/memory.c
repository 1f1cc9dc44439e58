// SPDX-License-Identifier: LGPL-2.1-or-later
/* Never wait for a disk. The code that handles a death has often never run when
 * a node dies, so all that is mapped is loaded now.
 */
#include <malloc.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>

#include "private.h"

/* Free memory that the process keeps, so that an event needs no new pages */
#define SPARE		(256 << 10)

/* Under a limit, an allocation would fail later. Only a trial tells whether
 * CAP_IPC_LOCK lifts the limit, because it does not in a user namespace.
 */
static bool is_unlimited(void)
{
	struct rlimit limit;
	void *trial;

	if (getrlimit(RLIMIT_MEMLOCK, &limit))
		return false;
	if (limit.rlim_cur == RLIM_INFINITY || limit.rlim_cur > SIZE_MAX / 2)
		return true;
	trial = mmap(NULL, limit.rlim_cur + 1, PROT_NONE,
		     MAP_PRIVATE | MAP_ANONYMOUS | MAP_LOCKED, -1, 0);
	if (trial == MAP_FAILED)
		return false;
	munmap(trial, limit.rlim_cur + 1);
	return true;
}

/* Later mappings, such as the stack of a thread, are locked only where they are
 * used.
 */
const char *hb_memory_lock(void)
{
	void *volatile spare;

	if (!is_unlimited())
		return "its locked memory is limited, so swapping can delay it";
	mallopt(M_MMAP_THRESHOLD, 2 * SPARE);
	mallopt(M_TRIM_THRESHOLD, 8 * SPARE);
	spare = malloc(SPARE);
	free(spare);
	if (mlockall(MCL_CURRENT) || mlockall(MCL_FUTURE | MCL_ONFAULT))
		return "its memory is not locked, so swapping can delay it";
	return NULL;
}
