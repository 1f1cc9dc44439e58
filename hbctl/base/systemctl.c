// SPDX-License-Identifier: GPL-2.0
/* hbctl links no library of systemd. */
#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/wait.h>

#include "base/message.h"
#include "base/systemctl.h"

/* Returns its exit status, or a negative errno. A question about a unit that
 * does not exist needs no complaint.
 */
static int systemctl(const char *option, const char *verb, const char *unit)
{
	const char *const argv[] = {
		"systemctl", option, verb, "--", unit, NULL
	};
	posix_spawn_file_actions_t files;
	int status, err;
	pid_t pid;

	fflush(stdout);
	posix_spawn_file_actions_init(&files);
	if (!strncmp(verb, "is-", 3))
		posix_spawn_file_actions_addopen(&files, STDERR_FILENO,
						 "/dev/null", O_WRONLY, 0);
	err = posix_spawnp(&pid, *argv, &files, NULL, (char **)argv, environ);
	posix_spawn_file_actions_destroy(&files);
	if (err)
		return -err;
	if (waitpid(pid, &status, 0) < 0)
		return -errno;
	return WIFEXITED(status) ? WEXITSTATUS(status) : -EINTR;
}

bool hb_unit_is_active(const char *unit)
{
	return !systemctl("--quiet", "is-active", unit);
}

static int command(const char *option, const char *verb, const char *unit)
{
	const char *space = unit ? " " : "";
	int status;

	printf("systemctl %s%s%s\n", verb, space, unit ?: "");
	status = systemctl(option, verb, unit);
	if (!status)
		return 0;
	return hb_fail(HB_EXIT_KERNEL, "systemctl %s%s%s: %s", verb, space,
		       unit ?: "", status < 0 ? strerror(-status) : "failed");
}

int hb_systemctl(const char *verb, const char *unit)
{
	return command("--quiet", verb, unit);
}

int hb_unit_start(const char *unit)
{
	return command(getenv("INVOCATION_ID") ? "--no-block" : "--quiet",
		       "start", unit);
}
