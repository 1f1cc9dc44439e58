// SPDX-License-Identifier: GPL-2.0
/* Copies what ASan and UBSan print to the kernel's log. "BUG:" there fails the
 * guest, also if the test ignores the output and the exit code of the daemon.
 */
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* The sanitizers call these functions by their names. */
void __sanitizer_on_print(const char *text);
const char *__asan_default_options(void);

/* In User-Mode Linux, each page can need a mapping of the host, which allows
 * 65,530 of them. With the usual 256 MiB of freed memory, a busy daemon reaches
 * that limit, and then repeats one page fault for ever.
 */
const char *__asan_default_options(void)
{
	return "quarantine_size_mb=32";
}

/* Before it looks for leaks, the LeakSanitizer of GCC 16 tries ptrace() in a
 * child. It prints a false warning if a signal ends that child, and can do so if
 * waitpid() fails, as it does in a program that ignores SIGCHLD.
 */
static void signals_calm(void)
{
	sigset_t all;

	sigfillset(&all);
	sigprocmask(SIG_BLOCK, &all, NULL);
	signal(SIGCHLD, SIG_DFL);
}

/* The sanitizer has registered its own function earlier, so that runs later. */
__attribute__((constructor)) static void signals_calm_at_exit(void)
{
	if (atexit(signals_calm))
		abort();
}

/* A line can come in several parts. */
void __sanitizer_on_print(const char *text)
{
	static char line[512] = "<3>BUG: sanitizer: ";
	static size_t start, len;
	int kmsg;

	if (!start)
		start = len = strlen(line);
	for (; *text; text++) {
		line[len++] = *text;
		if (*text != '\n' && len < sizeof(line))
			continue;
		kmsg = open("/dev/kmsg", O_WRONLY | O_CLOEXEC);
		if (write(kmsg, line, len) < 0)
			perror("/dev/kmsg");
		close(kmsg);
		len = start;
	}
}
