// SPDX-License-Identifier: GPL-2.0
/* The records of accepted and of settled members. Each has a line
 * "group NAME MEMBER..." for each group, and the last line is "end". A reader
 * ignores other lines.
 *
 * A group stays in the records when it leaves the cluster file, because the
 * other members may go on with it.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../../../kmod/rules/step.h"
#include "base/array.h"
#include "base/file.h"
#include "base/text.h"
#include "cluster/accepted.h"

#define RECORD_MAX	(1024UL * 1024)
#define GROUP		"group "
#define END		"end\n"
#define DAMAGED \
	"the record of its last Nodes, %s, is damaged or unreadable. If the other members run with the Nodes of this file, %s"
#define TOO_LARGE \
	"its last Nodes here were%sand after so large a step, two nodes could %s: add or remove one member, on all members, and then the next one. If no other member runs with the last Nodes, %s"
#define TOO_SOON \
	"its last Nodes here were%sand they have not settled, so after another step, two nodes could %s: run with them until more than half of the members have had them for 6 seconds. If no other member runs with earlier Nodes, %s"

/* One record */

static bool is_whole(const char *text, size_t size)
{
	return strlen(text) == size && size >= strlen(END) &&
	       !strcmp(text + size - strlen(END), END) &&
	       (size == strlen(END) || text[size - strlen(END) - 1] == '\n');
}

static void line_take(struct hb_lists *lists, const char *line)
{
	const char *name, *members;

	if (strncmp(line, GROUP, strlen(GROUP)) != 0)
		return;
	name = line + strlen(GROUP);
	members = strchrnul(name, ' ');
	*hb_append(lists->v, lists->n) = (struct hb_accepted_group){
		hb_printed("%.*s", (int)(members - name), name),
		hb_printed("%s ", members),
	};
}

static void lines_take(struct hb_lists *lists, const char *lines)
{
	char *text = hb_printed("%s", lines);

	for (char *rest = text; rest;)
		line_take(lists, strsep(&rest, "\n"));
	free(text);
}

static void lists_read(struct hb_lists *lists)
{
	size_t size;
	char *text;

	lists->exists = !access(lists->path, F_OK);
	if (!lists->exists && (errno == ENOENT || errno == ENOTDIR ||
			       errno == EACCES))
		return;
	text = hb_file_read(lists->path, RECORD_MAX, &size);
	lists->damaged = !text || !is_whole(text, size);
	if (!lists->damaged)
		lines_take(lists, text);
	free(text);
}

static int lists_write(const struct hb_lists *lists)
{
	struct hb_draft draft;
	FILE *fp;

	if (!lists->changed)
		return 0;
	fp = hb_draft_open(&draft);
	hb_for_each(group, lists->v, lists->n)
		fprintf(fp, GROUP "%s%.*s\n", group->name,
			(int)strlen(group->members) - 1, group->members);
	fputs(END, fp);
	return hb_file_store(lists->path, &draft);
}

static void lists_free(struct hb_lists *lists)
{
	for (size_t i = 0; i < lists->n; i++) {
		free(lists->v[i].name);
		free(lists->v[i].members);
	}
	free(lists->v);
	free(lists->path);
}

static struct hb_accepted_group *group_find(const struct hb_lists *lists,
					    const char *name)
{
	hb_for_each(group, lists->v, lists->n)
		if (!strcmp(group->name, name))
			return group;
	return NULL;
}

/* The members of both texts */
static size_t count_kept(const char *members, const char *others)
{
	const char *end;
	size_t kept = 0;

	for (; (end = strchr(members + 1, ' ')); members = end)
		kept += !!memmem(others, strlen(others), members,
				 end + 1 - members);
	return kept;
}

static size_t count(const char *members)
{
	return count_kept(members, members);
}

static bool lists_have(const struct hb_lists *lists, const char *name,
		       const char *members)
{
	const struct hb_accepted_group *group = group_find(lists, name);

	return group && count(group->members) == count(members) &&
	       count_kept(group->members, members) == count(members);
}

static void lists_put(struct hb_lists *lists, const char *name,
		      const char *members)
{
	struct hb_accepted_group *group = group_find(lists, name);

	if (!lists->path || lists_have(lists, name, members))
		return;
	if (!group) {
		group = hb_append(lists->v, lists->n);
		group->name = hb_printed("%s", name);
	}
	free(group->members);
	group->members = hb_printed("%s", members);
	lists->changed = true;
}

/* The result needs free(). */
static char *members_text(const char *const *members, size_t n)
{
	char *before, *text = hb_printed(" ");

	for (size_t i = 0; i < n; i++) {
		before = text;
		text = hb_printed("%s%s ", before, members[i]);
		free(before);
	}
	return text;
}

void hb_lists_set(struct hb_lists *lists, const char *group,
		  const char *const *members, size_t n)
{
	char *text = members_text(members, n);

	lists_put(lists, group, text);
	free(text);
}

void hb_list_print(FILE *fp, const char *group, const char *const *members,
		   size_t n)
{
	fprintf(fp, GROUP "%s", group);
	for (size_t i = 0; i < n; i++)
		fprintf(fp, " %s", members[i]);
	fputc('\n', fp);
}

/* Both records */

char *hb_accepted_path(const char *folder, const char *node)
{
	return hb_printed("%s/groups.%s", folder, node);
}

void hb_accepted_read(struct hb_accepted *a, const char *folder,
		      const char *node)
{
	*a = (struct hb_accepted){
		.last.path = hb_accepted_path(folder, node),
		.settled.path = hb_printed("%s/settled.%s", folder, node),
	};
	lists_read(&a->last);
	lists_read(&a->settled);
}

void hb_accepted_free(struct hb_accepted *a)
{
	lists_free(&a->last);
	lists_free(&a->settled);
}

/* Returns NULL for a group in which no node can hold anything. */
static char *members_of(const struct hb_group_spec *spec)
{
	const char *members[HB_MEMBERS_MAX];

	if (!spec->floats || spec->val[HB_A_GROUP_ADDRESS_DRY_RUN])
		return NULL;
	for (size_t i = 0; i < spec->n; i++)
		members[i] = spec->member[i]->name;
	return members_text(members, spec->n);
}

bool hb_accepted_is_settled(const struct hb_accepted *a, const char *group)
{
	const struct hb_accepted_group *last = group_find(&a->last, group);

	return last && lists_have(&a->settled, group, last->members);
}

/* Until a step has settled, a node can only keep it, or take it back. */
static bool is_too_soon(const struct hb_accepted *a, const char *group,
			const char *members)
{
	return !hb_accepted_is_settled(a, group) &&
	       !lists_have(&a->last, group, members) &&
	       !lists_have(&a->settled, group, members);
}

char *hb_accepted_refusal(struct hb_accepted *a,
			  const struct hb_group_spec *spec, const char *force,
			  bool runs)
{
	const struct hb_accepted_group *last = group_find(&a->last, spec->name);
	char *why = NULL, *members = members_of(spec);
	const char *harm;

	if (!members)
		return NULL;
	harm = spec->floats->run ? "run the unit" : "hold the addresses";
	if (!last && a->last.damaged) {
		a->blocks = true;
		why = hb_printed(DAMAGED, HB_TEXT(a->last.path), force);
	} else if (last && !hb_step_is_safe(count(last->members), spec->n,
					    count_kept(members,
						       last->members))) {
		why = hb_printed(TOO_LARGE, HB_TEXT(last->members), harm,
				 force);
	} else if (last && !runs && is_too_soon(a, spec->name, members)) {
		why = hb_printed(TOO_SOON, HB_TEXT(last->members), harm, force);
	}
	free(members);
	return why;
}

void hb_accepted_settle(struct hb_accepted *a, const char *group)
{
	const struct hb_accepted_group *last = group_find(&a->last, group);

	if (last)
		lists_put(&a->settled, group, last->members);
}

/* A new machine could have begun with the next list just as well, so its first
 * list counts as settled.
 */
void hb_accepted_take(struct hb_accepted *a, const struct hb_group_spec *spec)
{
	bool first = !group_find(&a->last, spec->name) && !a->last.damaged;
	char *members = members_of(spec);

	if (members)
		lists_put(&a->last, spec->name, members);
	if (first)
		hb_accepted_settle(a, spec->name);
	free(members);
}

void hb_accepted_refuse(struct hb_accepted *a, const struct hb_group_spec *spec)
{
	char *members = members_of(spec);

	if (members && !lists_have(&a->last, spec->name, members) &&
	    hb_accepted_is_settled(a, spec->name))
		lists_put(&a->settled, spec->name, " ");
	free(members);
}

int hb_accepted_write(const struct hb_accepted *a)
{
	if (a->blocks)
		return 0;
	return lists_write(&a->last) ?: lists_write(&a->settled);
}

int hb_settled_store(const char *folder, const char *node, const char *lines)
{
	struct hb_lists seen = { };
	struct hb_accepted a;
	int err;

	lines_take(&seen, lines);
	hb_accepted_read(&a, folder, node);
	hb_for_each(group, seen.v, seen.n)
		if (group_find(&a.last, group->name))
			lists_put(&a.settled, group->name, group->members);
	err = lists_write(&a.settled);
	hb_accepted_free(&a);
	lists_free(&seen);
	return err;
}
