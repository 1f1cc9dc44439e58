// SPDX-License-Identifier: GPL-2.0
/* A handler runs below a process of its own, its guard. The guard outlives a
 * crash of the command, and inherits the handler's orphans. So when the guard
 * of a failed handler has ended, nothing of that handler is left to overtake
 * the next one.
 */
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "base/protect.h"
#include "base/text.h"
#include "cli/workers/workers.h"
#include "state/process.h"

#define KILL_PAUSE_US	50000

static void environment_set(const struct workers *ws, const struct hb_entry *e)
{
	const struct worker_verdict *v = &STAILQ_FIRST(&e->notices)->verdict;
	char incarnation[32] = "";

	if (v->incarnation)
		snprintf(incarnation, sizeof(incarnation), "0x%016llx",
			 v->incarnation);
	setenv("HB_WORKER", e->name, 1);
	setenv("HB_STATE", worker_state_name(v->state), 1);
	setenv("HB_REASON", v->reason, 1);
	setenv("HB_INCARNATION", incarnation, 1);
	setenv("HB_SERVICE", ws->settings.service ?: "", 1);
}

/* A policy that the operator gave to the command would be inherited. */
static void priority_drop(void)
{
	const struct sched_param none = { };
	int policy = sched_getscheduler(0);

	if (policy == SCHED_FIFO || policy == SCHED_RR)
		sched_setscheduler(0, SCHED_OTHER, &none);
}

static pid_t shell_start(const struct workers *ws)
{
	pid_t pid = fork();
	int null;

	/* Both do this, because either can run first. */
	if (pid >= 0)
		setpgid(pid, pid);
	if (pid)
		return pid;
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	sigprocmask(SIG_SETMASK, &ws->mask, NULL);
	null = open("/dev/null", O_RDONLY | O_CLOEXEC);
	if (null >= 0)
		dup2(null, STDIN_FILENO);
	/* The standard output has the command's own lines. */
	dup2(STDERR_FILENO, STDOUT_FILENO);
	hb_shell_exec(ws->settings.handler);
}

/* Returns why the shell has failed, or NULL. */
static const char *status_text(int status, char *buf, size_t size)
{
	if (WIFSIGNALED(status))
		return hb_fmt_printf(buf, size, "was killed by signal %d",
				     WTERMSIG(status));
	return status ? hb_fmt_printf(buf, size, "has failed with exit code %d",
				      WEXITSTATUS(status)) : NULL;
}

/* Likewise. Any of the @signals but SIGCHLD means that the command ends. */
static const char *shell_await(pid_t shell, const sigset_t *signals,
			       __u64 timeout_ns, char *buf, size_t size)
{
	__u64 deadline = hb_deadline(timeout_ns);
	int status, left, number = 0;
	struct timespec wait;

	while (waitpid(shell, &status, WNOHANG) != shell) {
		left = hb_time_left(deadline);
		if (!left)
			return hb_fmt_printf(buf, size,
					     "has not ended within %s",
					     HB_DURATION(timeout_ns));
		if (number > 0 && number != SIGCHLD)
			return "was interrupted";
		wait.tv_sec = left / 1000;
		wait.tv_nsec = (long)(left % 1000 * NS_PER_MS);
		number = sigtimedwait(signals, NULL, &wait);
	}
	return status_text(status, buf, size);
}

/* Programs such as timeout(1) leave the handler's process group. */
static void descendants_end(pid_t shell)
{
	pid_t pid;

	kill(-shell, SIGKILL);
	while ((pid = waitpid(-1, NULL, WNOHANG)) >= 0) {
		if (pid)
			continue;
		usleep(KILL_PAUSE_US);
		hb_process_kill_children();
	}
}

static int guard_run(const struct workers *ws, const struct hb_entry *e,
		     pid_t command)
{
	enum worker_state state = STAILQ_FIRST(&e->notices)->verdict.state;
	char buf[HB_FMT_SIZE];
	const char *failure;
	sigset_t signals;
	pid_t shell;

	/* The reader of the log may have died with the command. */
	workers_signals(&signals);
	sigaddset(&signals, SIGPIPE);
	sigprocmask(SIG_BLOCK, &signals, NULL);
	setsid();
	prctl(PR_SET_CHILD_SUBREAPER, 1);
	prctl(PR_SET_PDEATHSIG, SIGTERM);
	if (getppid() != command)
		return EXIT_FAILURE;
	priority_drop();
	environment_set(ws, e);
	shell = shell_start(ws);
	if (shell < 0)
		failure = hb_fmt_printf(buf, sizeof(buf), "cannot start: %s",
					strerror(errno));
	else
		failure = shell_await(shell, &signals,
				      ws->settings.handler_timeout_ns, buf,
				      sizeof(buf));
	if (!failure)
		return EXIT_SUCCESS;
	hb_warn("the handler for '%s %s' %s", e->name, worker_state_name(state),
		failure);
	if (shell > 0)
		descendants_end(shell);
	return EXIT_FAILURE;
}

pid_t guard_start(const struct workers *ws, const struct hb_entry *e)
{
	pid_t command = getpid(), pid = fork();

	if (!pid)
		_exit(guard_run(ws, e, command));
	return pid;
}
