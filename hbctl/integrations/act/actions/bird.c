// SPDX-License-Identifier: GPL-2.0
/* Restart a protocol of BIRD, which drops its routes at once. After a mere end
 * of the TCP connection, a graceful restart would keep them.
 */
#include <errno.h>
#include <stdlib.h>

#include "base/array.h"
#include "integrations/act/actions/action.h"
#include "integrations/clients/bird.h"
#include "integrations/clients/inquiry.h"

#define NAME_SIZE	(HB_BIRD_NAME_MAX + HB_NAME_MAX + 1)

struct request {
	struct request *next;
	struct task task;
};

/**
 * struct bird - a control socket. BIRD lets only 8 connections wait, so the
 *	tasks take turns.
 * @inquiry: the connection; it stands first, so that both have one address
 * @next: the next socket in the list of all
 * @path: its path, as in the file
 * @wrong: what is wrong with @path, or NULL
 * @requests: the first one is under way
 * @line: its command
 */
struct bird {
	struct inquiry inquiry;
	struct bird *next;
	const char *path, *wrong;
	struct request *requests;
	char line[NAME_SIZE + 32];
};

static const char *protocol_of(const struct task *task, char name[NAME_SIZE])
{
	return task_word(task, 1, name, NAME_SIZE);
}

#define PROTOCOL(task)	protocol_of(task, (char[NAME_SIZE]) { })

static void request_begin(struct bird *bird)
{
	const struct task *task = &bird->requests->task;

	snprintf(bird->line, sizeof(bird->line), "%s \"%s\"\n",
		 task->purpose == PURPOSE_TRY ? "show protocols" : "restart",
		 PROTOCOL(task));
	inquiry_ask(&bird->inquiry, bird->line);
}

static enum outcome error_judge(const struct bird *bird, struct task *task,
				int err)
{
	if (bird->wrong)
		return task_fail(task, "the socket %s", bird->wrong);
	if (err == ENOENT || err == ECONNREFUSED)
		return task_end(task, OUTCOME_IDLE,
				"no BIRD has the socket %s here", bird->path);
	/* BIRD forgets the command of a client that has left. */
	task->waited = err == ETIME;
	if (task->waited)
		return task_fail(task, "BIRD: no answer after %d s",
				 INQUIRY_PATIENCE_S);
	return task_fail(task, "%s: %s", bird->path, inquiry_strerror(err));
}

static enum outcome reply_judge(struct task *task, const char *reply)
{
	char text[HB_FMT_SIZE / 2];

	switch (bird_answer(reply, text, sizeof(text))) {
	case BIRD_OK:
		return task->purpose == PURPOSE_TRY ? OUTCOME_NONE :
						      OUTCOME_DONE;
	case BIRD_DISABLED:
		return OUTCOME_NONE;
	case BIRD_UNKNOWN:
		return task_fail(task,
				 "BIRD has no protocol %s; see 'birdc show protocols'",
				 PROTOCOL(task));
	case BIRD_REFUSED:
		return task_fail(task, "BIRD: %s", text);
	case BIRD_PARTIAL:
		return task_fail(task, "BIRD has closed the connection");
	default:
		return task_fail(task, "%s is not a socket of BIRD",
				 task->arg[0]);
	}
}

static void on_reply(struct inquiry *inquiry, char *reply, int err)
{
	struct bird *bird = (struct bird *)inquiry;
	struct request *request = bird->requests;
	struct task *task = &request->task;
	enum outcome outcome = reply ? reply_judge(task, reply) :
				       error_judge(bird, task, err);

	free(reply);
	bird->requests = request->next;
	if (bird->requests)
		request_begin(bird);
	task->report(task, outcome);
	free(request);
}

static bool is_whole(const char *reply, size_t)
{
	return bird_answer(reply, NULL, 0) != BIRD_PARTIAL;
}

static struct bird *bird_need(struct daemon *daemon, const char *path)
{
	static struct bird *birds;
	struct bird *bird;

	for (bird = birds; bird; bird = bird->next)
		if (!strcmp(bird->path, path))
			return bird;
	bird = hb_need(malloc(sizeof(*bird)));
	*bird = (struct bird){
		{ daemon, .answered = on_reply, .is_whole = is_whole },
		birds, path,
	};
	bird->wrong = hb_socket_parse(path, &bird->inquiry.socket);
	birds = bird;
	return bird;
}

/* A restart goes before the trials that wait. */
static void bird_submit(struct daemon *daemon, const struct task *task)
{
	struct bird *bird = bird_need(daemon, task->arg[0]);
	struct request *request = hb_need(malloc(sizeof(*request)));
	struct request **at = &bird->requests;

	while (*at && (at == &bird->requests || task->purpose == PURPOSE_TRY ||
		       (*at)->task.purpose != PURPOSE_TRY))
		at = &(*at)->next;
	*request = (struct request){ *at, *task };
	*at = request;
	if (request == bird->requests)
		request_begin(bird);
}

const struct action_ops bird_action = {
	.submit = bird_submit,
	.trigger = TRIGGER_SILENT,
	.once = true,
	.cuts = true,
};
