// SPDX-License-Identifier: GPL-2.0
/* Copies what ASan and UBSan print to the kernel's log. "BUG:" there fails the
 * guest, also if the test ignores the output and the exit code of the daemon.
 */
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* The sanitizers call this function by its name. */
void __sanitizer_on_print(const char *text);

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
