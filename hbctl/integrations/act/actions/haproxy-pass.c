// SPDX-License-Identifier: GPL-2.0
/* A pass ends only with a list that needs no commands, so all is read back.
 *
 * The time for that list grows with HAProxy's configuration. So a new action
 * first takes its servers from the last list, asks whether each still has its
 * address and is up, and sets those down whose backend has another server now.
 *
 * An ordinary pass, after the node of the server web/s1 has died:
 *
 *  1. Fast path: "show stat" for s1 says that it is up, and that its backend
 *     has another usable server. So hb-act saves a note, and sends
 *     "set server web/s1 health down".
 *  2. HAProxy has answered, so hb-act aborts HAProxy's sockets with s1.
 *  3. The list of all servers shows s1 down, as wanted. hb-act asks how many
 *     sessions s1 still has, and ends those that are left.
 *  4. A list needs no more commands. The pass ends, and reports to the tasks.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/clock.h"
#include "base/text.h"
#include "integrations/act/actions/haproxy-pass.h"

/* A server with "track" needs three, and a check that is under way one more. */
#define STEPS_MAX	5

struct pass_cmd {
	enum cmd cmd;
	const struct haproxy_server *server;
	struct note *note;
};

/* The words before and after the server */
static const char *const cmd_words[CMDS][2] = {
	[CMD_PAUSE_CHECK] = { "disable health", "" },
	[CMD_PAUSE_AGENT] = { "disable agent", "" },
	[CMD_DOWN] = { "set server", " health down" },
	[CMD_MAINT] = { "set server", " state maint" },
	[CMD_RESUME_CHECK] = { "enable health", "" },
	[CMD_RESUME_AGENT] = { "enable agent", "" },
	[CMD_UP] = { "set server", " health up" },
	[CMD_READY] = { "set server", " state ready" },
	[CMD_DRAIN] = { "set server", " state drain" },
	[CMD_SHUTDOWN] = { "shutdown sessions server", "" },
};

/* Without its notes, hb-act still acts. Only its successor would lack them. */
static void notes_keep(struct pass *pass)
{
	int err = pass->dry_run ? 0 : notes_save(&pass->notes);

	if (err)
		hb_warn("cannot save what was done to HAProxy: %s",
			strerror(err));
}

/* The note of a server that HAProxy no longer has ends too. */
static void notes_settle(struct pass *pass)
{
	struct note *note;
	size_t i;

	for (note = pass->notes.first; note; note = note->next)
		note->flags |= NOTE_GONE;
	for (i = 0; i < pass->servers.n; i++) {
		if (!notes_get(&pass->notes, pass->servers.v[i].name))
			continue;
		note = notes_need(&pass->notes, pass->servers.v[i].name);
		note->flags = server_note_after(pass->wants[i].flags,
						note->flags);
	}
	for (note = pass->notes.first; note; note = note->next)
		if (note->flags & NOTE_GONE)
			note->flags = 0;
	notes_keep(pass);
}

static void list_free(struct pass *pass)
{
	free(pass->servers.v);
	free(pass->wants);
	free(pass->backends);
	free(pass->list);
	pass->servers = (struct haproxy_servers){ };
	pass->wants = NULL;
	pass->backends = NULL;
	pass->list = NULL;
	pass->spares = false;
}

static void pass_end(struct pass *pass, const char *why)
{
	struct note *note;

	pass->runs = false;
	pass->ended(pass, why);
	if (!why)
		notes_settle(pass);
	for (note = pass->notes.first; note; note = note->next)
		note->flags &= NOTES_KEPT;
	if (why)
		list_free(pass);
}

static void socket_fail(struct pass *pass, int err)
{
	char why[HB_FMT_SIZE];

	if (err == ETIME)
		snprintf(why, sizeof(why), "HAProxy: no end after %d s",
			 INQUIRY_PATIENCE_S);
	else
		snprintf(why, sizeof(why), "%s: %s", pass->notes.socket,
			 inquiry_strerror(err));
	pass->err = err;
	pass_end(pass, why);
}

/* DNS or a controller can give a server to a machine that no action knows. */
static bool has_moved(struct pass *pass, const struct haproxy_server *server)
{
	const struct hb_addr *was;

	if (!notes_get(&pass->notes, server->name))
		return false;
	was = &notes_need(&pass->notes, server->name)->addr;
	return was->len && server->addr.len &&
	       !hb_addr_same(was, &server->addr);
}

static struct pass_want *want_for(const struct pass *pass,
				  const struct haproxy_server *server)
{
	return &pass->wants[server - pass->servers.v];
}

static bool is_free(struct pass *pass, const struct haproxy_server *server)
{
	return (notes_get(&pass->notes, server->name) & NOTE_FREE) &&
	       !has_moved(pass, server);
}

static bool has_risen(struct pass *pass, const struct haproxy_server *server)
{
	struct note *note = notes_need(&pass->notes, server->name);

	return server_has_risen(server, note->flags, &note->down_ns,
				hb_clock_ns(CLOCK_MONOTONIC));
}

static bool is_of_a_dead_node(const struct pass *pass,
			      const struct haproxy_server *server)
{
	return (want_for(pass, server)->flags & (WANT_DOWN | WANT_HOLD)) ==
	       WANT_DOWN;
}

static void server_free(struct pass *pass, const struct haproxy_server *server)
{
	struct note *note = notes_need(&pass->notes, server->name);

	*want_for(pass, server) = (struct pass_want){ WANT_FREE | WANT_BACK };
	note->flags = (note->flags & ~NOTE_CLOSE) | NOTE_FREE;
	note_place(note, &server->addr);
}

/* The node lives, so checks that cannot prove that may decide again too. A
 * server without any check stays down, because nothing shows that it works,
 * unless it has the same port. An abort would then end the connections of both.
 */
static void neighbours_free(struct pass *pass,
			    const struct haproxy_server *of)
{
	struct haproxy_server *server = NULL;

	while ((server = haproxy_server_at(&pass->servers, &of->addr, server)))
		if (is_of_a_dead_node(pass, server) &&
		    ((of->up && server->port == of->port) ||
		     (notes_get(&pass->notes, server->name) &
		      (NOTE_CHECK | NOTE_AGENT | NOTE_FOLLOWS))))
			server_free(pass, server);
}

/* A node can return without hb, as with a new kernel that lacks the module. */
static void lives_find(struct pass *pass)
{
	hb_for_each(server, pass->servers.v, pass->servers.n) {
		if (!is_of_a_dead_node(pass, server))
			continue;
		if (!is_free(pass, server)) {
			if (pass->fast || pass->dry_run ||
			    !has_risen(pass, server))
				continue;
			hb_warn("%s passes its check, so HAProxy alone decides about it until hb hears its node",
				server->name);
		}
		server_free(pass, server);
		neighbours_free(pass, server);
	}
}

/* On the fast path, a new action's server can have come up since the list. */
static void backends_count(struct pass *pass)
{
	struct pass_backend *backend;
	unsigned int want;

	memset(pass->backends, 0, pass->servers.backends * sizeof(*backend));
	hb_for_each(server, pass->servers.v, pass->servers.n) {
		backend = &pass->backends[server->backend];
		want = want_for(pass, server)->flags;
		if (want & WANT_DOWN)
			backend->covered++;
		else if (want & WANT_EARLIER)
			backend->covered += server->usable;
		else
			backend->others += server->usable;
	}
}

static void cmd_add(struct pass *pass, enum cmd cmd,
		    const struct haproxy_server *server)
{
	*hb_append(pass->cmds, pass->n_cmds) = (struct pass_cmd){
		cmd, server, notes_need(&pass->notes, server->name),
	};
}

static void cmds_clear(struct pass *pass)
{
	free(pass->cmds);
	pass->cmds = NULL;
	pass->n_cmds = 0;
	pass->sent = 0;
	pass->answered = 0;
}

static void spared_tell(struct pass *pass, const struct haproxy_server *server,
			unsigned int before)
{
	pass->spares = true;
	if (!(before & NOTE_SPARED))
		hb_warn("%s stays up in HAProxy until its backend has another usable server",
			server->name);
}

/* Returns whether the state of the server has to change. */
static bool server_tend(struct pass *pass, const struct haproxy_server *server)
{
	unsigned int flags = notes_get(&pass->notes, server->name);
	unsigned int want, cmds, i;
	struct note *note;

	if (has_moved(pass, server))
		want_for(pass, server)->flags |= WANT_BACK;
	if (!pass->backends[server->backend].others)
		want_for(pass, server)->flags |= WANT_LAST;
	want = want_for(pass, server)->flags;
	cmds = server_cmds(server, want, flags);
	if (pass->dry_run || (!cmds && !(want & WANT_DOWN)))
		return false;
	note = notes_need(&pass->notes, server->name);
	note->flags = server_note_before(server, want, flags, cmds);
	if (want & WANT_DOWN) {
		note_place(note, &server->addr);
		cmds = close_cmds(server, note, want, cmds);
	}
	if ((want & WANT_LAST) && (note->flags & NOTE_SPARED) && server->up)
		spared_tell(pass, server, flags);
	for (i = 0; i < CMDS; i++)
		if (cmds >> i & 1)
			cmd_add(pass, i, server);
	return cmds & ~(CMD(CLOSE) | CMD(COUNT));
}

/* Returns a server whose state has to change, or NULL. */
static const struct haproxy_server *cmds_make(struct pass *pass)
{
	const struct haproxy_server *wrong = NULL;

	backends_count(pass);
	hb_for_each(server, pass->servers.v, pass->servers.n)
		if (server_tend(pass, server) && !wrong)
			wrong = server;
	notes_keep(pass);
	return wrong;
}

static void looks_make(struct pass *pass)
{
	if (!pass->servers.n)
		return;
	memset(pass->wants, 0, pass->servers.n * sizeof(*pass->wants));
	pass->fast = pass->fast_want(pass);
	if (!pass->fast)
		return;
	lives_find(pass);
	backends_count(pass);
	hb_for_each(server, pass->servers.v, pass->servers.n)
		if (want_for(pass, server)->sel)
			cmd_add(pass, CMD_LOOK, server);
}

/* On the fast path, the connections that the judge has found are enough. The
 * others end after the next list.
 */
static void closes_run(struct pass *pass)
{
	if (pass->n_cmds && !pass->fast)
		tcp_forget();
	hb_for_each(cmd, pass->cmds, pass->n_cmds)
		if (cmd->cmd == CMD_CLOSE)
			close_abort(cmd->server, cmd->note,
				    want_for(pass, cmd->server),
				    pass->haproxy.user);
}

static size_t cmd_print(const struct pass_cmd *cmd, char *at, size_t size)
{
	const struct haproxy_server *server = cmd->server;

	if (cmd->cmd == CMD_CLOSE)
		return 0;
	if (cmd->cmd == CMD_LOOK || cmd->cmd == CMD_COUNT)
		return snprintf(at, size, HAPROXY_STAT ";", server->backend_id,
				server->id);
	return snprintf(at, size, "%s %s%s;", cmd_words[cmd->cmd][0],
			server->name, cmd_words[cmd->cmd][1]);
}

/* Returns false if no command is left. */
static bool line_fill(struct pass *pass)
{
	size_t len = 0;

	while (pass->sent < pass->n_cmds &&
	       len + HAPROXY_NAME_MAX + 64 < sizeof(pass->line))
		len += cmd_print(&pass->cmds[pass->sent++],
				 pass->line + len, sizeof(pass->line) - len);
	if (len)
		pass->line[len - 1] = '\n';
	return len;
}

static void on_list(struct inquiry *haproxy, char *reply, int err);
static void on_answers(struct inquiry *haproxy, char *reply, int err);

/* Send the next commands, or else ask for the list. */
static void next_ask(struct pass *pass)
{
	bool cmds = line_fill(pass);

	if (!cmds) {
		closes_run(pass);
		cmds_clear(pass);
		looks_make(pass);
		cmds = line_fill(pass);
	}
	pass->haproxy.answered = cmds ? on_answers : on_list;
	inquiry_ask(&pass->haproxy, cmds ? pass->line : HAPROXY_LIST);
}

static void on_list(struct inquiry *haproxy, char *reply, int err)
{
	struct pass *pass = (struct pass *)haproxy;
	const struct haproxy_server *differs;
	const char *wrong;
	char why[HB_FMT_SIZE];

	if (err) {
		socket_fail(pass, err);
		return;
	}
	list_free(pass);
	pass->list = reply;
	wrong = haproxy_servers_read(reply, &pass->servers);
	if (wrong) {
		snprintf(why, sizeof(why), "HAProxy: %s", wrong);
		pass_end(pass, why);
		return;
	}
	pass->wants = hb_need(calloc(pass->servers.n + 1,
				     sizeof(*pass->wants)));
	pass->backends = hb_need(calloc(pass->servers.backends + 1,
					sizeof(*pass->backends)));
	pass->fast = false;
	pass->want(pass);
	lives_find(pass);
	differs = cmds_make(pass);
	if (differs && ++pass->steps >= STEPS_MAX) {
		snprintf(why, sizeof(why),
			 "HAProxy does not keep the state of %s",
			 differs->name);
		pass_end(pass, why);
	} else if (pass->n_cmds) {
		next_ask(pass);
	} else {
		pass_end(pass, NULL);
	}
}

/* If the backend may have no other server, the next list decides. */
static void look_take(struct pass *pass, struct pass_cmd cmd, char **rest)
{
	struct haproxy_stat stat = haproxy_stat_next(rest, cmd.server);
	struct pass_want *want = want_for(pass, cmd.server);

	if (!stat.up)
		return;
	if (stat.usable <= pass->backends[cmd.server->backend].covered) {
		want->flags |= WANT_LAST;
		if (want->flags & WANT_CUT)
			cmd_add(pass, CMD_CLOSE, cmd.server);
		return;
	}
	cmd.note->flags = server_note_before(cmd.server, WANT_DOWN,
					     cmd.note->flags, CMD(DOWN));
	note_place(cmd.note, &cmd.server->addr);
	cmd_add(pass, CMD_DOWN, cmd.server);
}

static void count_take(struct pass *pass, struct pass_cmd cmd, char **rest)
{
	if (close_counted(cmd.server, cmd.note,
			  want_for(pass, cmd.server), pass->haproxy.user,
			  !haproxy_stat_next(rest, cmd.server).idle))
		cmd_add(pass, CMD_SHUTDOWN, cmd.server);
}

/* Returns NULL, or the text of a refusal. */
static const char *answer_take(struct pass *pass, struct pass_cmd cmd,
			       char **rest)
{
	static const unsigned int learned[] = {
		[HAPROXY_DONE] = NOTE_CHANGED,
		[HAPROXY_TRACKS] = NOTE_TRACKS | NOTE_FOLLOWS,
		[HAPROXY_GONE] = NOTE_GONE,
	};
	const char *text;
	enum haproxy_answer answer = haproxy_answer_next(rest, &text);

	if (answer == HAPROXY_REFUSED)
		return text;
	if (cmd.cmd == CMD_SHUTDOWN)
		cmd.note->flags &= ~NOTE_CLOSE;
	else
		cmd.note->flags |= learned[answer];
	if (pass->fast && answer == HAPROXY_DONE &&
	    want_for(pass, cmd.server)->flags & WANT_CUT)
		cmd_add(pass, CMD_CLOSE, cmd.server);
	return NULL;
}

/* An answer can cause another command. Returns NULL, or a refusal's text. */
static const char *answers_take(struct pass *pass, char *rest)
{
	const char *refusal = NULL;
	struct pass_cmd cmd;

	if (!pass->fast)
		tcp_forget();
	while (!refusal && pass->answered < pass->sent) {
		cmd = pass->cmds[pass->answered++];
		if (cmd.cmd == CMD_LOOK)
			look_take(pass, cmd, &rest);
		else if (cmd.cmd == CMD_COUNT)
			count_take(pass, cmd, &rest);
		else if (cmd.cmd != CMD_CLOSE)
			refusal = answer_take(pass, cmd, &rest);
	}
	if (pass->fast && pass->sent < pass->n_cmds)
		notes_keep(pass);
	return refusal;
}

static void on_answers(struct inquiry *haproxy, char *reply, int err)
{
	struct pass *pass = (struct pass *)haproxy;
	const char *refusal = err ? NULL : answers_take(pass, reply);
	char why[HB_FMT_SIZE];

	snprintf(why, sizeof(why), "HAProxy: %s", refusal ?: "");
	free(reply);
	if (err)
		socket_fail(pass, err);
	else if (refusal)
		pass_end(pass, why);
	else
		next_ask(pass);
}

void pass_begin(struct pass *pass)
{
	if (pass->runs)
		return;
	pass->runs = true;
	pass->err = 0;
	pass->steps = 0;
	cmds_clear(pass);
	next_ask(pass);
}
