// SPDX-License-Identifier: GPL-2.0
/* What programs need around hb_protect() of libhb */
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/message.h"
#include "base/parse.h"
#include "base/protect.h"
#include "base/text.h"

bool hb_protection_is_wanted(void)
{
	const char *wish = getenv("HB_PROTECT");
	bool wanted = true;

	if (wish && hb_parse_bool(wish, &wanted))
		hb_warn("HB_PROTECT '%s' is neither yes nor no", HB_TEXT(wish));
	return wanted;
}

/* posix_spawn() returns only when the child has run. The child is an ordinary
 * process, so real-time load would then delay the parent too.
 */
int hb_shell_start(const char *command)
{
	const struct sigaction reap = { .sa_flags = SA_NOCLDWAIT };
	pid_t pid;

	sigaction(SIGCHLD, &reap, NULL);
	pid = fork();
	if (pid)
		return pid < 0 ? errno : 0;
	execl("/bin/sh", "sh", "-c", command, NULL);
	dprintf(STDERR_FILENO, "%s: /bin/sh: %s\n",
		program_invocation_short_name, strerror(errno));
	_exit(EXIT_FAILURE);
}
