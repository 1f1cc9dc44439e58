// SPDX-License-Identifier: GPL-2.0
/* hbctl members, and the roster in other commands */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/clock.h"
#include "base/text.h"
#include "cli/cmd.h"
#include "cluster/roster.h"

/* Without a text, only the first @most problems */
static void table_print(const struct hb_roster *roster, const char *text,
			size_t most)
{
	const struct hb_listed *v, *end = roster->v + roster->n;
	__u64 now = hb_clock_ns(CLOCK_MONOTONIC);
	size_t width = 0, n = 0;
	char buf[HB_FMT_SIZE];

	hb_roster_summary(roster, buf, sizeof(buf));
	printf("cluster: %s\n", buf);
	for (v = roster->v; v < end; v++)
		width = MAX(width, strlen(v->name));
	for (v = roster->v; v < end; v++) {
		if (text ? !hb_roster_matches(v, text) :
			   v->state == HB_ROSTER_UP || ++n > most)
			continue;
		hb_fmt_duration((now - v->since_ns) / NS_PER_SEC * NS_PER_SEC +
				NS_PER_SEC, buf, sizeof(buf));
		printf("  %-*s  %-7s  for %-7s  %s\n", (int)width, v->name,
		       hb_roster_states[v->state], buf, v->address);
	}
	if (n > most)
		printf("  and %zu more; see 'hbctl members'\n", n - most);
}

void hb_roster_brief(void)
{
	struct hb_roster roster;

	if (!hb_roster_read(&roster))
		return;
	hb_roster_rank(&roster);
	putchar('\n');
	table_print(&roster, NULL, 10);
	free(roster.v);
}

static void json_print(struct hb_out *out, const struct hb_roster *roster,
		       const char *text)
{
	__u64 now = hb_clock_ns(CLOCK_MONOTONIC);
	const struct hb_listed *v;

	hb_out_array(out, NULL);
	for (v = roster->v; v < roster->v + roster->n; v++) {
		if (!hb_roster_matches(v, text))
			continue;
		hb_out_obj(out, NULL);
		hb_out_str(out, "name", NULL, v->name);
		hb_out_str(out, "state", NULL, hb_roster_states[v->state]);
		hb_out_uint(out, "since_ns", NULL, now - v->since_ns);
		hb_out_str(out, "addr", NULL, v->address);
		hb_out_obj_end(out);
	}
	hb_out_array_end(out);
}

/* [TEXT] */
int hb_members(struct hb *hb, int argc, char **argv)
{
	struct hb_roster roster;

	if (!hb_roster_read(&roster))
		return hb_fail(HB_EXIT_NOSUCH,
			       "no members are known; this needs Members= in the cluster file, and hb-ring; for the members of a group, run 'hbctl group'");
	hb_roster_rank(&roster);
	if (hb->out.json)
		json_print(&hb->out, &roster, argc ? argv[0] : "");
	else
		table_print(&roster, argc ? argv[0] : NULL, roster.n);
	free(roster.v);
	if (hb_roster_is_stale(&roster))
		return hb_fail(HB_EXIT_FOUND,
			       "this list is outdated; see 'systemctl status hb-ring'");
	return 0;
}
