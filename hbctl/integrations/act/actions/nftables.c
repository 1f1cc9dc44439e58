// SPDX-License-Identifier: GPL-2.0
/* Keep the addresses of dead nodes in a set of nftables. What the set contains
 * afterwards decides about success, and not what a command has returned.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <nftables/libnftables.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "integrations/act/actions/action.h"
#include "integrations/act/actions/nftables-sets.h"

#define for_each_address(addr, task) \
	hb_for_each(addr, (task)->sel.addresses.v, (task)->sel.addresses.n)

static struct nft_ctx *context(void)
{
	static struct nft_ctx *nft;

	if (!nft) {
		nft = hb_need(nft_ctx_new(NFT_CTX_DEFAULT));
		nft_ctx_buffer_error(nft);
	}
	return nft;
}

static const char *bare(const struct hb_addr *addr, char *buf, size_t size)
{
	return inet_ntop(addr->len == 4 ? AF_INET : AF_INET6, addr->bytes, buf,
			 size);
}

/* Add or delete an element, or an interval. An error goes into the task. */
static bool set_change(struct task *task, const char *verb,
		       const struct hb_addr *first, const struct hb_addr *last)
{
	char rest[INET6_ADDRSTRLEN + 1] = "-", *command;
	const char *const *set = task->arg;
	const char *error;
	bool failed;

	if (task->sel.port)
		snprintf(rest, sizeof(rest), " . %u", task->sel.port);
	else if (hb_addr_same(first, last))
		*rest = 0;
	else
		bare(last, rest + 1, sizeof(rest) - 1);
	if (asprintf(&command, "%s element %s %s %s { %s%s }", verb, set[0],
		     set[1], set[2], HB_FMT(bare, first), rest) < 0)
		command = NULL;
	failed = nft_run_cmd_from_buffer(context(), hb_need(command));
	free(command);
	if (!failed)
		return true;
	/* Reading empties the buffer. */
	error = nft_ctx_get_error_buffer(context());
	(void)task_fail(task, "nftables: %.*s", (int)strcspn(error, "\n"),
			error);
	return false;
}

static enum outcome set_fail(struct task *task, int err)
{
	const char *const *set = task->arg;

	if (err == -ENOENT)
		return task_fail(task, "the set %s %s %s is missing", set[0],
				 set[1], set[2]);
	if (err == -EAFNOSUPPORT)
		return task_fail(task,
				 "'%s' is not an nftables family; write the family, the table and the set",
				 set[0]);
	return task_fail(task, "nftables: %s", strerror(-err));
}

/* A set has addresses of one kind, and a node can have both. */
static enum outcome set_open(struct task *task, struct set *set)
{
	int err = set_read(task->arg, set);

	if (err)
		return set_fail(task, err);
	for_each_address(addr, task)
		if (set_takes(set, addr, task->sel.port))
			return OUTCOME_NONE;
	return task_fail(task,
			 "the set cannot hold %s; that needs a set of the type ipv%c_addr%s that is not constant",
			 task->name,
			 task->sel.addresses.v->len == 4 ? '4' : '6',
			 task->sel.port ? " . inet_service" : "");
}

static enum outcome table_try(struct task *task)
{
	struct table table;
	int err = set_table_read(task->arg, &table);

	if (err)
		return set_fail(task, err);
	if (table.is_owned)
		return task_fail(task,
				 "another program owns the table %s, as firewalld does; give the set a table of its own",
				 task->arg[1]);
	if (table.is_dormant)
		return task_fail(task,
				 "the table %s is dormant, so its rules see no packet",
				 task->arg[1]);
	return OUTCOME_NONE;
}

/* The element of a living node stays, because it can be the operator's. */
static enum outcome set_try(struct task *task)
{
	struct set set = { };

	context();
	if (set_open(task, &set) == OUTCOME_FAILED ||
	    table_try(task) == OUTCOME_FAILED)
		return OUTCOME_FAILED;
	for_each_address(addr, task)
		if (!task->down && set_takes(&set, addr, task->sel.port) &&
		    !set_find(task->arg, addr, task->sel.port))
			return task_fail(task,
					 "the set covers %s although %s does not count as dead; delete the element, also from saved rules",
					 HB_ADDR(addr), task->name);
	return OUTCOME_NONE;
}

static enum outcome set_add(struct task *task)
{
	struct set set = { };
	enum outcome outcome = set_open(task, &set);
	unsigned int port = task->sel.port;

	for_each_address(addr, task) {
		if (!set_takes(&set, addr, port) ||
		    !set_find(task->arg, addr, port))
			continue;
		if (!set_change(task, "add", addr, addr))
			outcome = OUTCOME_FAILED;
		else if (set_find(task->arg, addr, port))
			outcome = task_fail(task, "the set has not kept %s",
					    HB_ADDR(addr));
		else if (outcome == OUTCOME_NONE)
			outcome = OUTCOME_DONE;
	}
	return outcome;
}

/* nftables 1.0.6 merges neighbours, but cannot part them again. */
static void interval_split(struct task *task, const struct hb_addr *addr)
{
	struct hb_addr before = addr_step(addr, -1), after = addr_step(addr, 1);
	struct hb_addr first, last;

	if (set_interval(task->arg, addr, &first, &last) ||
	    !set_change(task, "delete", &first, &last))
		return;
	if (!hb_addr_same(&first, addr))
		set_change(task, "add", &first, &before);
	if (!hb_addr_same(&last, addr))
		set_change(task, "add", &after, &last);
}

static enum outcome set_remove(struct task *task)
{
	enum outcome outcome = OUTCOME_NONE;
	unsigned int port = task->sel.port;
	struct set set;
	int err = set_read(task->arg, &set);

	/* No set covers the node, and the trial reports why. */
	if (err == -ENOENT || err == -EAFNOSUPPORT)
		return OUTCOME_NONE;
	if (err)
		return task->was_down ? set_fail(task, err) : OUTCOME_NONE;
	for_each_address(addr, task) {
		if (!set_takes(&set, addr, port) ||
		    set_find(task->arg, addr, port) == -ENOENT)
			continue;
		if (!set_change(task, "delete", addr, addr) && set.merges &&
		    !port)
			interval_split(task, addr);
		if (set_find(task->arg, addr, port) != -ENOENT)
			outcome = task_fail(task,
					    "the set still covers %s, probably by a wider element",
					    HB_ADDR(addr));
		else if (outcome == OUTCOME_NONE)
			outcome = OUTCOME_DONE;
	}
	return outcome;
}

/* The rules of hb_patroni end by themselves, ten seconds after a death. */
static enum outcome set_keep(struct task *task)
{
	enum outcome outcome = OUTCOME_NONE;
	const char *const *set = task->arg;
	struct task theirs = *task;

	if (task->sel.addresses.n)
		outcome = set_add(task);
	theirs.sel.addresses = task->sel.workers;
	if (theirs.sel.addresses.n && set_remove(&theirs) == OUTCOME_FAILED)
		return task_fail(task, "%s", theirs.why);
	if (outcome != OUTCOME_FAILED && task->sel.addresses.n &&
	    strcmp(set[1], "hb_patroni") != 0)
		task_hold(task,
			  "delete its address with 'nft delete element %s %s %s'",
			  set[0], set[1], set[2]);
	return outcome;
}

static enum outcome set_update(struct task *task)
{
	if (!task->down)
		return set_remove(task);
	return set_add(task) == OUTCOME_FAILED ? OUTCOME_FAILED : OUTCOME_DONE;
}

/* An address can have come into a set before the file gave it to a second node,
 * so a return removes all addresses.
 */
const struct action_ops nftables_action = {
	.run = {
		[PURPOSE_ACT] = set_update,
		[PURPOSE_KEEP] = set_keep,
		[PURPOSE_TRY] = set_try,
	},
	.down = SCOPE_LASTING,
};
