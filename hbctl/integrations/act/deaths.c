// SPDX-License-Identifier: GPL-2.0
/* The deaths that outlast a boot. Their file has the name of a peer in each
 * line.
 *
 * An ordinary run: a peer dies, hb-act acts, and then records the peer. This
 * machine reboots, so the peer is init, and has no marks. The record makes it
 * count as down, and the judge waits until the peer would have been heard.
 * hb-act acts again. When the peer is heard, its line goes.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/file.h"
#include "integrations/act/act.h"

#define AGAIN_NS	NS_PER_SEC

/* Routes need no judge, and a ring has its own rules for old deaths. */
static bool is_recordable(const struct node *node)
{
	return node && !node->service && !node->router &&
	       !node->act->cluster.ring.val &&
	       !node->act->cluster.members.engine;
}

/* No mark says that the node was heard, or acted on, since the boot. */
static bool is_fresh(const struct node *node)
{
	return node->state == NODE_NEW || node->state == NODE_OPEN;
}

bool deaths_recall(const struct node *node, enum hb_state state)
{
	return node->recorded && state == HB_STATE_INIT && is_fresh(node);
}

static void death_set(struct node *node, bool recorded)
{
	node->act->deaths.unsent |= recorded != node->recorded;
	node->recorded = recorded;
	node->settled = true;
}

void deaths_see(struct node *node, enum hb_state state)
{
	if (!is_recordable(node))
		return;
	if (state == HB_STATE_UP || state == HB_STATE_LEFT)
		death_set(node, false);
	else if (state == HB_STATE_DOWN || (!node->settled && !is_fresh(node)))
		death_set(node, node->state == NODE_DEAD);
}

void deaths_parse(struct act *act, char *text)
{
	struct node *node;
	const char *name;

	while ((name = strsep(&text, "\n"))) {
		node = table_find(act, name);
		if (!is_recordable(node) || node->settled)
			continue;
		node->recorded = true;
		node->due = true;
	}
}

void deaths_save(struct act *act)
{
	struct deaths *deaths = &act->deaths;
	struct hb_draft draft;
	int err;

	if (!deaths->unsent || !deaths->loaded || act->dry_run)
		return;
	hb_draft_open(&draft);
	for_each_node(node, act)
		if (node->recorded)
			fprintf(draft.fp, "%s\n", node->name);
	fclose(draft.fp);
	err = writer_send(deaths->writer.sk, draft.text);
	free(draft.text);
	deaths->unsent = err == EAGAIN;
	if (deaths->unsent)
		daemon_wake_at(act->daemon, hb_deadline(AGAIN_NS));
	else if (err)
		hb_warn("%s: %s", DEATHS_FILE, strerror(err));
}

static int on_writer(sd_event_source *, int fd, uint32_t, void *data)
{
	char *text = writer_receive(fd);
	struct act *act = data;

	if (!text) {
		daemon_exit(act->daemon, hb_helper_fail(&act->deaths.writer));
		return 0;
	}
	/* The file may name nodes that are heard, or no longer exist. */
	act->deaths.unsent |= *text != 0;
	act->deaths.loaded = true;
	deaths_parse(act, text);
	free(text);
	if (act->deaths.unsent)
		daemon_wake(act->daemon);
	return 0;
}

void deaths_open(struct act *act)
{
	daemon_must(sd_event_add_io(act->daemon->loop, NULL,
				    act->deaths.writer.sk, EPOLLIN, on_writer,
				    act));
}
