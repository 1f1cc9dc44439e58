// SPDX-License-Identifier: GPL-2.0
/* Run one test, and leave none of its processes behind.
 *
 * A child can leave the process group of the test, as timeout(1) and sudo do.
 * So this process adopts all orphans, and kills them one generation after the
 * other. It never waits for one without a limit, because a disk may hang.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "daemons/check/test.h"
#include "state/process.h"

/* The exit code of a shell for a program that it cannot run */
#define EXIT_NOT_RUN	127
/* The most that a pipe of an ordinary user holds */
#define PIPE_MAX	(1024UL * 1024)

int test_prepare(struct tester *tester)
{
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, SIGCHLD);
	signal(SIGCHLD, SIG_DFL);
	sigprocmask(SIG_BLOCK, &set, NULL);
	tester->children = signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
	if (tester->children < 0 || prctl(PR_SET_CHILD_SUBREAPER, 1))
		return errno;
	return 0;
}

/* Returns at @until_ns, after the end of a child, or if @output is readable. */
static void await(const struct tester *tester, int output, __u64 until_ns)
{
	struct pollfd fds[] = {
		{ tester->children, POLLIN }, { output, POLLIN },
	};
	struct signalfd_siginfo info;

	poll(fds, 2, hb_time_left(until_ns));
	while (read(tester->children, &info, sizeof(info)) > 0)
		;
}

/* Returns whether any child is left. */
static bool children_reap(void)
{
	pid_t pid;

	do
		pid = waitpid(-1, NULL, WNOHANG);
	while (pid > 0);
	return !pid;
}

/* Returns whether all have ended by this time. */
static bool children_end(const struct tester *tester, __u64 until_ns)
{
	while (children_reap()) {
		hb_process_kill_children();
		if (!hb_time_left(until_ns))
			return false;
		await(tester, -1, until_ns);
	}
	return true;
}

void test_rest(struct tester *tester, __u64 until_ns)
{
	children_end(tester, until_ns);
	while (hb_time_left(until_ns))
		await(tester, -1, until_ns);
}

static void __attribute__((noreturn)) child_fail(const char *what)
{
	dprintf(STDERR_FILENO, "%s: %s", what, strerror(errno));
	_exit(EXIT_NOT_RUN);
}

/* systemd lets its services ignore SIGPIPE, which breaks pipes in scripts. */
static void __attribute__((noreturn)) child_run(const struct tester *tester,
						int output)
{
	int input = open("/dev/null", O_RDONLY | O_CLOEXEC);
	sigset_t none;

	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	signal(SIGPIPE, SIG_DFL);
	setsid();
	if (dup2(output, STDOUT_FILENO) < 0 ||
	    dup2(output, STDERR_FILENO) < 0 ||
	    input < 0 || dup2(input, STDIN_FILENO) < 0)
		child_fail("/dev/null");
	sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){ });
	if (user_become(&tester->user))
		child_fail(tester->user.name);
	execvp(*tester->words, tester->words);
	child_fail(*tester->words);
}

/* Keep the end of what has come, as one line. Returns the result of read(). */
static ssize_t output_read(int fd, char *kept)
{
	char text[OUTPUT_MAX + 4096];
	size_t len = stpcpy(text, kept) - text, from;
	ssize_t n = read(fd, text + len, sizeof(text) - len);

	if (n <= 0)
		return n;
	len += n;
	from = len > OUTPUT_MAX ? len - OUTPUT_MAX : 0;
	for (size_t i = from; i < len; i++)
		*kept++ = strchr("\n\r\t", text[i]) ? ' ' : text[i];
	*kept = 0;
	return n;
}

/* The end of the test comes first, because this process may have been late. */
static void test_follow(const struct tester *tester, pid_t pid, int output,
			__u64 until_ns, struct result *result)
{
	int status;

	while (waitpid(pid, &status, WNOHANG) != pid) {
		if (!hb_time_left(until_ns)) {
			result->ending = ENDING_TIMEOUT;
			kill(-pid, SIGKILL);
			return;
		}
		await(tester, output, until_ns);
		if (output >= 0 && !output_read(output, result->output))
			output = -1;
	}
	result->ending = WIFEXITED(status) ? ENDING_EXIT : ENDING_SIGNAL;
	result->number = WIFEXITED(status) ? WEXITSTATUS(status) :
					     WTERMSIG(status);
}

/* A process that the test has left behind may write for ever. */
static void output_drain(int fd, char *kept)
{
	ssize_t n = 1;

	for (size_t all = 0; n > 0 && all < PIPE_MAX; all += n)
		n = output_read(fd, kept);
}

static void unstarted(struct result *result, const char *what, const char *why)
{
	result->ending = ENDING_UNSTARTED;
	snprintf(result->output, sizeof(result->output), "%s: %s", what, why);
}

static void test_fork(const struct tester *tester, __u64 until_ns,
		      struct result *result)
{
	int fds[2];
	pid_t pid;

	if (pipe2(fds, O_CLOEXEC)) {
		unstarted(result, "pipe", strerror(errno));
		return;
	}
	fcntl(fds[0], F_SETFL, O_NONBLOCK);
	pid = fork();
	if (!pid)
		child_run(tester, fds[1]);
	if (pid < 0)
		unstarted(result, "fork", strerror(errno));
	close(fds[1]);
	if (pid > 0)
		test_follow(tester, pid, fds[0], until_ns, result);
	output_drain(fds[0], result->output);
	close(fds[0]);
}

/* Tests that hang on a disk would pile up, so only one runs at a time. */
void test_run(struct tester *tester, struct result *result)
{
	__u64 until_ns = hb_deadline(tester->timeout_ns);

	*result = (struct result){ };
	if (!children_end(tester, until_ns))
		result->ending = ENDING_STUCK;
	else if (!user_find(&tester->user))
		unstarted(result, tester->user.name,
			  "this machine has no such user");
	else
		test_fork(tester, until_ns, result);
}
