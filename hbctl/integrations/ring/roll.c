// SPDX-License-Identifier: GPL-2.0
/* The roll call. An engine tells news only once, and forgets dead nodes. So one
 * node names them all again and again, and any node that knows better answers.
 * A ring without such nodes is silent.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/array.h"
#include "base/text.h"
#include "integrations/ring/engine.h"

/* A node for the next call. @named_ns: when the last call has named it. */
struct due {
	struct node *node;
	__u64 named_ns;
};

static size_t rank_of(const struct nodes *nodes)
{
	const struct node *self = nodes_find(nodes, nodes->self), *node;
	size_t rank = 0;

	for (node = nodes->v; self && node < self; node++)
		rank += node->listed.state == HB_ROSTER_UP;
	return rank;
}

static int by_age(const void *va, const void *vb)
{
	const struct due *a = va, *b = vb;

	return (a->named_ns > b->named_ns) - (a->named_ns < b->named_ns);
}

/* Returns how many of the nodes fit into the text. */
static size_t text_make(const struct due *v, size_t n, char text[HB_FMT_SIZE])
{
	char line[HB_FMT_SIZE];
	struct absence known;
	size_t i, len = 0, more;

	for (i = 0; i < n; i++) {
		known = rule_absence(&v[i].node->said);
		more = snprintf(line, sizeof(line), "%s%s %llu %s %s",
				i ? " " : "", hb_roster_states[known.state],
				known.order, v[i].node->listed.name,
				v[i].node->listed.address);
		if (len + more >= HB_FMT_SIZE)
			break;
		memcpy(text + len, line, more + 1);
		len += more;
	}
	return i;
}

static void roll_call(struct engine *engine, struct due *v, size_t n)
{
	__u64 now = engine->daemon->now_ns;
	char text[HB_FMT_SIZE];

	qsort(v, n, sizeof(*v), by_age);
	n = text_make(v, n, text);
	if (!engine->ops->call_roll(engine, text))
		return;
	engine->nodes->roll_ns = now;
	hb_for_each(due, v, n)
		rule_roll_heard(&due->node->said,
				rule_absence(&due->node->said), now);
}

void roll_tend(struct engine *engine)
{
	const struct nodes *nodes = engine->nodes;
	size_t n = 0, rank = rank_of(nodes);
	__u64 at_ns, first_ns = NEVER;
	struct due *v = NULL;

	if (!engine->ops->call_roll)
		return;
	hb_for_each(node, nodes->v, nodes->n) {
		at_ns = rule_roll_at(&node->said, nodes->roll_ns, rank);
		if (at_ns == NEVER)
			continue;
		first_ns = MIN(first_ns, at_ns);
		*hb_append(v, n) = (struct due){
			node, node->said.disputed ? 0 : node->said.roll_ns,
		};
	}
	if (n && first_ns <= engine->daemon->now_ns)
		roll_call(engine, v, n);
	else
		daemon_wake_at(engine->daemon, first_ns);
	free(v);
}
