// SPDX-License-Identifier: GPL-2.0
/* The record of accepted members. It has a line "group NAME MEMBER..." for each
 * group, and the last line is "end". A reader ignores other lines.
 *
 * A group stays in the record when it leaves the cluster file, because the
 * other members may go on with it.
 */
#include <errno.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../../kmod/rules/step.h"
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

char *hb_accepted_path(const char *folder, const char *node)
{
	return hb_printed("%s/groups.%s", folder, node);
}

static bool is_whole(const char *text, size_t size)
{
	return strlen(text) == size && size >= strlen(END) &&
	       !strcmp(text + size - strlen(END), END) &&
	       (size == strlen(END) || text[size - strlen(END) - 1] == '\n');
}

static void line_take(struct hb_accepted *a, const char *line)
{
	const char *name, *members;

	if (strncmp(line, GROUP, strlen(GROUP)) != 0)
		return;
	name = line + strlen(GROUP);
	members = strchrnul(name, ' ');
	*hb_append(a->v, a->n) = (struct hb_accepted_group){
		hb_printed("%.*s", (int)(members - name), name),
		hb_printed("%s ", members),
	};
}

void hb_accepted_read(struct hb_accepted *a, const char *folder,
		      const char *node)
{
	char *text, *rest;
	size_t size;

	*a = (struct hb_accepted){ hb_accepted_path(folder, node) };
	a->exists = !access(a->path, F_OK);
	if (!a->exists && (errno == ENOENT || errno == ENOTDIR ||
			   errno == EACCES))
		return;
	text = hb_file_read(a->path, RECORD_MAX, &size);
	a->damaged = !text || !is_whole(text, size);
	for (rest = text; rest && !a->damaged;)
		line_take(a, strsep(&rest, "\n"));
	free(text);
}

void hb_accepted_free(struct hb_accepted *a)
{
	for (size_t i = 0; i < a->n; i++) {
		free(a->v[i].name);
		free(a->v[i].members);
	}
	free(a->v);
	free(a->path);
}

static struct hb_accepted_group *group_find(const struct hb_accepted *a,
					    const char *name)
{
	struct hb_accepted_group *group;

	hb_for_each(group, a->v, a->n)
		if (!strcmp(group->name, name))
			return group;
	return NULL;
}

static size_t count(const struct hb_accepted_group *group)
{
	size_t blanks = 0;

	for (const char *c = group->members; *c; c++)
		blanks += *c == ' ';
	return blanks - 1;
}

static size_t count_kept(const struct hb_accepted_group *group,
			 const char *const *members, size_t n)
{
	size_t kept = 0;

	for (size_t i = 0; i < n; i++)
		kept += !!strstr(group->members, HB_PRINTF(" %s ", members[i]));
	return kept;
}

/* Returns false for a group in which no node can hold anything. */
static bool names_of(const struct hb_group_spec *spec, const char **members)
{
	for (size_t i = 0; i < spec->n; i++)
		members[i] = spec->member[i]->name;
	return spec->floats && !spec->val[HB_A_GROUP_ADDRESS_DRY_RUN];
}

char *hb_accepted_refusal(struct hb_accepted *a,
			  const struct hb_group_spec *spec, const char *force)
{
	const struct hb_accepted_group *last = group_find(a, spec->name);
	const char *members[HB_MEMBERS_MAX];

	if (!names_of(spec, members))
		return NULL;
	if (!last && a->damaged) {
		a->blocks = true;
		return hb_printed(DAMAGED, HB_TEXT(a->path), force);
	}
	if (!last || hb_step_is_safe(count(last), spec->n,
				     count_kept(last, members, spec->n)))
		return NULL;
	return hb_printed(TOO_LARGE, HB_TEXT(last->members), spec->floats->run ?
			  "run the unit" : "hold the addresses", force);
}

void hb_accepted_set(struct hb_accepted *a, const char *group,
		     const char *const *members, size_t n)
{
	struct hb_accepted_group *last = group_find(a, group);
	char *before;

	if (!a->path ||
	    (last && count(last) == n && count_kept(last, members, n) == n))
		return;
	if (!last) {
		last = hb_append(a->v, a->n);
		last->name = hb_printed("%s", group);
	}
	free(last->members);
	last->members = hb_printed(" ");
	for (size_t i = 0; i < n; i++) {
		before = last->members;
		last->members = hb_printed("%s%s ", before, members[i]);
		free(before);
	}
	a->changed = true;
}

void hb_accepted_take(struct hb_accepted *a, const struct hb_group_spec *spec)
{
	const char *members[HB_MEMBERS_MAX];

	if (names_of(spec, members))
		hb_accepted_set(a, spec->name, members, spec->n);
}

int hb_accepted_write(const struct hb_accepted *a)
{
	const struct hb_accepted_group *group;
	struct hb_draft draft;
	FILE *fp;

	if (!a->changed || a->blocks)
		return 0;
	fp = hb_draft_open(&draft);
	hb_for_each(group, a->v, a->n)
		fprintf(fp, GROUP "%s%.*s\n", group->name,
			(int)strlen(group->members) - 1, group->members);
	fputs(END, fp);
	return hb_file_store(a->path, &draft);
}
