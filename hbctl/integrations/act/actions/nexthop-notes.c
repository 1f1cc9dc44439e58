// SPDX-License-Identifier: GPL-2.0
/* Each line of the file is "GROUP ID WEIGHT PLACE NAME". Other versions of
 * hb-act continue from it.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/param.h>

#include "base/array.h"
#include "base/file.h"
#include "integrations/act/actions/nexthop-notes.h"

#define NOTES	"/run/hb/nexthops"

void absences_load(struct absences *all)
{
	FILE *fp = fopen(NOTES, "re");
	struct absence one = { };
	unsigned int weight;

	if (!fp)
		return;
	/* NOLINTNEXTLINE(*-to-number-*): the kernel judges the numbers */
	while (fscanf(fp, "%u %u %u %zu %127s", &one.group, &one.member.id,
		      &weight, &one.place, one.name) == 5) {
		one.member.weight = weight - 1;
		one.member.weight_high = (weight - 1) >> 8;
		*hb_append(all->v, all->n) = one;
	}
	fclose(fp);
}

int absences_save(struct absences *all)
{
	struct absences kept = { };
	struct hb_draft draft;
	FILE *fp;

	hb_for_each(one, all->v, all->n)
		if (!one->over)
			*hb_append(kept.v, kept.n) = *one;
	free(all->v);
	*all = kept;
	if (!all->n)
		return unlink(NOTES) && errno != ENOENT ? errno : 0;
	fp = hb_draft_open(&draft);
	hb_for_each(one, all->v, all->n)
		fprintf(fp, "%u %u %d %zu %s\n", one->group, one->member.id,
			1 + (one->member.weight_high << 8 | one->member.weight),
			one->place, one->name);
	return hb_file_replace(NOTES, &draft, NULL);
}

struct member *absences_room(const struct absences *all,
			     const struct nexthop *group)
{
	return hb_need(calloc(group->n + all->n, sizeof(struct member)));
}

/* The missing member with the lowest place, or NULL */
static const struct absence *missing_find(const struct absences *all,
					  __u32 group,
					  const struct member *members,
					  size_t n)
{
	const struct absence *found = NULL;

	hb_for_each(one, all->v, all->n)
		if (one->group == group &&
		    !members_have(members, n, one->member.id) &&
		    (!found || one->place < found->place))
			found = one;
	return found;
}

/* The order decides which flows a member gets. */
size_t absences_undo(const struct absences *all, const struct nexthop *group,
		     struct member *members)
{
	const struct absence *one;
	size_t n = group->n, at;

	if (n)
		memcpy(members, group->members, n * sizeof(*members));
	while ((one = missing_find(all, group->id, members, n))) {
		at = MIN(one->place, n);
		memmove(members + at + 1, members + at,
			(n++ - at) * sizeof(*members));
		members[at] = one->member;
	}
	return n;
}

static bool is_out(const struct absences *all, __u32 group, __u32 id)
{
	hb_for_each(one, all->v, all->n)
		if (one->group == group && one->member.id == id && !one->over)
			return true;
	return false;
}

size_t absences_apply(const struct absences *all, const struct nexthop *group,
		      struct member *members)
{
	size_t i, kept = 0, n = absences_undo(all, group, members);

	for (i = 0; i < n; i++)
		if (!is_out(all, group->id, members[i].id))
			members[kept++] = members[i];
	return kept;
}
