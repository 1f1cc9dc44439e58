// SPDX-License-Identifier: GPL-2.0
/* For LD_PRELOAD in User-Mode Linux, which needs a mapping of the host for each
 * run of adjacent pages. A process that exceeds the host's vm.max_map_count
 * faults on one address forever, and an API server of Kubernetes is large
 * enough for that. So this library takes all memory in whole blocks, and gives
 * none of it back.
 */
#include <err.h>
#include <stddef.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <linux/filter.h>
#include <linux/seccomp.h>

static void __attribute__((constructor)) stay_resident(void)
{
	struct sock_filter no_advice[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS,
			 offsetof(struct seccomp_data, nr)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_madvise, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
	};
	struct sock_fprog filter = {
		sizeof(no_advice) / sizeof(*no_advice), no_advice
	};

	if (mlockall(MCL_CURRENT | MCL_FUTURE) ||
	    prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter))
		err(1, "resident.so");
}
