// SPDX-License-Identifier: GPL-2.0
/* Publish the actions that fail or cannot work. Many nodes can share an action,
 * so only its worst fault counts. Also publish those that keep a node out.
 */
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "integrations/act/act.h"
#include "runtime/status.h"

#define HOLDS \
	"Action=%s keeps %s out until hb hears it (if %s runs without hb, take the action or the node out of the file, %s%s)"

/* The worst fault of an action. @name: the name of a node that has it */
struct item {
	enum hb_fault_kind kind;
	char *action, *why;
	const char *name;
};

/*
 * @v: the items in the order of the file.
 * @tree: the items by action, for tsearch()
 */
struct faults {
	struct item **v;
	size_t n;
	void *tree;
};

static int compare(const void *va, const void *vb)
{
	const struct item *a = va, *b = vb;

	return strcmp(a->action, b->action);
}

static void item_free(void *data)
{
	struct item *item = data;

	free(item->action);
	free(item->why);
	free(item);
}

static struct item *item_find(const struct faults *all, const char *action)
{
	const struct item key = { .action = (char *)action };
	struct item **found = tfind(&key, &all->tree, compare);

	return found ? *found : NULL;
}

static struct item *item_add(struct faults *all, const char *action)
{
	struct item *item = hb_need(calloc(1, sizeof(*item)));

	item->action = hb_need(strdup(action));
	hb_need(tsearch(item, &all->tree, compare));
	/* NOLINTNEXTLINE(bugprone-sizeof-expression): of pointers */
	*hb_append(all->v, all->n) = item;
	return item;
}

const char *job_text(const struct job *job, char *buf, size_t size)
{
	hb_action_text(job->action, buf, size);
	return buf;
}

/* Several targets can want one unit. */
static void unit_collect(struct faults *all, const char *unit)
{
	struct item *item;

	if (item_find(all, unit))
		return;
	item = item_add(all, unit);
	item->kind = HB_FAULT_UNLOADABLE;
	item->why = hb_printed("systemd cannot load it or a unit it needs");
	item->name = "";
}

static void job_collect(struct faults *all, const struct job *job)
{
	char action[HB_FMT_SIZE];
	enum hb_fault_kind kind = HB_FAULT_FAILED;
	struct item *item;

	while (!job->faults[kind])
		if (++kind == HB_FAULT_KINDS)
			return;
	hb_action_text(job->action, action, sizeof(action));
	item = item_find(all, action);
	if (item && item->kind <= kind)
		return;
	if (!item)
		item = item_add(all, action);
	free(item->why);
	item->kind = kind;
	item->why = hb_need(strdup(job->faults[kind]));
	item->name = job->node->name;
}

/* A failure is in the journal already, and an idle action does no harm. */
static void changes_say(const struct faults *before, const struct faults *now)
{
	const struct item *item, *other;
	size_t i;

	for (i = 0; i < now->n; i++) {
		item = now->v[i];
		other = item_find(before, item->action);
		if ((item->kind == HB_FAULT_UNFIT ||
		     item->kind == HB_FAULT_UNLOADABLE) &&
		    (!other || strcmp(other->why, item->why) != 0))
			journal_say(JOURNAL_FAILED, item->name,
				    "%s cannot work: %s", item->action,
				    item->why);
	}
}

static int on_touched(sd_event_source *, uint64_t, void *data)
{
	static struct faults before;
	struct faults now = { };
	struct act *act = data;
	size_t i;

	act->touched = sd_event_source_unref(act->touched);
	for_each_node(node, act)
		for_each_job(job, node)
			job_collect(&now, job);
	for (i = 0; i < act->n_unloadable; i++)
		unit_collect(&now, act->unloadable[i]);
	for (i = 0; i < now.n; i++)
		status_fault(now.v[i]->kind, now.v[i]->action, now.v[i]->why);
	for_each_node(node, act)
		for_each_job(job, node)
			status_hold(node->name, job->hold);
	status_faults_publish();
	if (!act->trials && act->try_ns)
		status_trying(false);
	changes_say(&before, &now);
	tdestroy(before.tree, item_free);
	free(before.v);
	before = now;
	return 0;
}

void faults_touch(struct act *act)
{
	if (!act->touched)
		daemon_timer(act->daemon, &act->touched, 0, on_touched, act);
}

void fault_set(struct job *job, enum hb_fault_kind kind, const char *why)
{
	if (!why && !job->faults[kind])
		return;
	free(job->faults[kind]);
	job->faults[kind] = why ? hb_need(strdup(why)) : NULL;
	faults_touch(job->node->act);
}

void hold_set(struct job *job, const char *rest)
{
	const char *host = job->node->host->name;
	char *text = NULL;

	if (rest)
		text = hb_printed(HOLDS, HB_FMT(job_text, job),
				  job->node->name, host,
				  *rest ? "apply that, and " : "and apply that",
				  rest);
	if (strcmp(text ?: "", job->hold ?: "") != 0)
		faults_touch(job->node->act);
	free(job->hold);
	job->hold = text;
}

void faults_of_units(struct act *act, char **units, size_t n)
{
	while (act->n_unloadable)
		free(act->unloadable[--act->n_unloadable]);
	free(act->unloadable);
	act->unloadable = units;
	act->n_unloadable = n;
	faults_touch(act);
}
