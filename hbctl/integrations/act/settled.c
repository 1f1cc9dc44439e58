// SPDX-License-Identifier: GPL-2.0
/* A change of a group's members settles after "hbctl apply" has ended. The next
 * start has to know that, also after a crash, so hb-act has it stored.
 */
#include <stdlib.h>
#include <string.h>

#include "integrations/act/act.h"
#include "plan/steps.h"

/* No event tells that the members have settled. */
#define LOOK_NS		NS_PER_SEC

/* The last message to the writer, or NULL */
static char *sent;

/* Without a majority, "hbctl apply" can take the record back. The return of a
 * member is an event.
 */
static void groups_look(struct act *act, const struct hb_groups *groups)
{
	hb_for_each(group, groups->list.v, groups->list.n) {
		if (2 * hb_uint(*group, HB_A_GROUP_PRESENT) <=
		    hb_uint(*group, HB_A_GROUP_MEMBERS)) {
			free(sent);
			sent = NULL;
		} else if (hb_uint(*group, HB_A_GROUP_UNSETTLED)) {
			daemon_wake_at(act->daemon, hb_deadline(LOOK_NS));
		}
	}
}

void settled_take(struct act *act, const struct hb_groups *groups)
{
	struct hb_list node = { };
	char *text = NULL;

	hb_request(act->daemon->conn, HB_CMD_NODE_GET);
	if (!hb_request_send(act->daemon->conn, &node, "node", NULL))
		text = hb_steps_settled(node.v[0], groups);
	hb_list_free(&node);
	if (text && (!sent || strcmp(text, sent) != 0) &&
	    writer_send(act->deaths.writer.sk, text)) {
		free(text);
		text = NULL;
		daemon_wake_at(act->daemon, hb_deadline(LOOK_NS));
	}
	free(sent);
	sent = text;
	groups_look(act, groups);
}
