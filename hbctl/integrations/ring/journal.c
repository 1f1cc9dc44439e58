// SPDX-License-Identifier: GPL-2.0
/* A lost rack is one line: "38 nodes down: r7-1 r7-2 ...; 1 suspect: r7-5" */
#include <stdlib.h>

#include "base/array.h"
#include "integrations/ring/nodes.h"
#include "runtime/log.h"

/* The nodes that have changed to a state since their last line */
static size_t changes_take(struct nodes *nodes, enum hb_roster_state state,
			   char **names)
{
	size_t size, n = 0;
	FILE *fp = hb_need(open_memstream(names, &size));

	hb_for_each(node, nodes->v, nodes->n) {
		if (node->listed.state != state || node->logged == state)
			continue;
		node->logged = state;
		fprintf(fp, n++ ? " %s" : "%s", node->listed.name);
	}
	fclose(fp);
	return n;
}

void journal_log(struct nodes *nodes, enum hb_roster_state state)
{
	int priority = state < HB_ROSTER_LEFT ? LOG_WARNING : LOG_NOTICE;
	char *names, *suspects = NULL, middle[64] = "";
	size_t more = 0, n = changes_take(nodes, state, &names);
	const char *word = hb_roster_states[state];

	if (n && state == HB_ROSTER_DOWN)
		more = changes_take(nodes, HB_ROSTER_SUSPECT, &suspects);
	if (more)
		snprintf(middle, sizeof(middle), "; %zu suspect: ", more);
	if (n)
		log_write(&(struct log_entry){
			.id = "b83d5f0e9c2a4617ad41f6c7e0952b3c",
			.priority = priority, .output = true,
			.fields = { { "HB_STATE", word }, { "HB_NODES", names },
				    { "HB_SUSPECTS", suspects ?: "" } },
		}, "%zu node%s %s: %s%s%s", n, n > 1 ? "s" : "", word, names,
		middle, suspects ?: "");
	free(suspects);
	free(names);
}

void journal_log_all(struct nodes *nodes)
{
	enum hb_roster_state state;

	for (state = 0; state < HB_ROSTER_STATES; state++)
		journal_log(nodes, state);
	nodes->backlog.first_ns = 0;
}
