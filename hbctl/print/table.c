// SPDX-License-Identifier: GPL-2.0
/* Aligned tables of the out layer: one pass measures, the next one prints. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/ioctl.h>

#include "print/fmt.h"
#include "print/out.h"

#define COLUMNS	16
#define GAP	2

struct table {
	struct hb_out *out;
	unsigned int width[COLUMNS];
	unsigned int pad;	/* blanks owed before the next cell */
	bool measure;
	__u64 omitted;		/* a bit for each field */
};

/* Columns, not bytes, as far as every character is one column wide. */
static unsigned int text_width(const char *s)
{
	unsigned int width = 0;

	for (; *s; s++)
		width += (*s & 0xc0) != 0x80;
	return width;
}

static bool is_amount(const struct hb_rec *rec, const struct hb_field *field)
{
	enum hb_kind kind;

	if (field->flags & HB_FIELD_PATH)
		return true;
	kind = hb_field_rec(rec, field)->set->attrs[field->attr].kind;
	return kind == HB_KIND_UINT || kind == HB_KIND_NS ||
	       kind == HB_KIND_US;
}

static void table_cell(struct table *t, unsigned int col, const char *text,
		       bool right, const char *color)
{
	unsigned int width = text_width(text);

	if (t->measure) {
		if (t->width[col] < width)
			t->width[col] = width;
		return;
	}
	if (right)
		t->pad += t->width[col] - width;
	if (*text) {
		fprintf(t->out->fp, "%*s", (int)t->pad, "");
		t->pad = 0;
		hb_text_put(t->out, text, color);
	}
	if (!right)
		t->pad += t->width[col] - width;
	t->pad += GAP;
}

/* A record, or the @head above it */
static void table_row(struct table *t, const struct hb_rec *rec,
		      const struct hb_field *field, bool head)
{
	char text[HB_FMT_SIZE + 2];
	const char *color = NULL;
	unsigned int col = 0;

	for (__u64 bit = 1; field->attr && col < COLUMNS; field++, bit <<= 1) {
		if (!field->label || t->omitted & bit)
			continue;
		if (!head &&
		    !hb_text_field(rec, field, text, sizeof(text), &color) &&
		    !(field->flags & HB_FIELD_NOTE))
			snprintf(text, sizeof(text), "-");
		table_cell(t, col++, head ? field->label : text,
			   is_amount(rec, field), color);
	}
	if (!t->measure)
		putc('\n', t->out->fp);
	t->pad = 0;
}

static void table_pass(struct table *t, const struct hb_list *list,
		       const struct hb_field *fields)
{
	table_row(t, list->v[0], fields, true);
	for (size_t i = 0; i < list->n; i++)
		table_row(t, list->v[i], fields, false);
}

static bool is_used(const struct hb_list *list, unsigned int attr)
{
	for (size_t i = 0; i < list->n; i++)
		if (list->v[i]->set->attrs[attr].kind == HB_KIND_STRING ?
		    *hb_str(list->v[i], attr) != 0 :
		    hb_uint(list->v[i], attr) != 0)
			return true;
	return false;
}

unsigned int hb_terminal_width(void)
{
	long columns = strtol(getenv("COLUMNS") ?: "", NULL, 10);
	struct winsize size;

	if (!isatty(STDOUT_FILENO))
		return 0;
	if (columns > 0)
		return columns;
	return ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) ? 0 : size.ws_col;
}

static bool table_fits(const struct table *t)
{
	unsigned int width = 0;

	for (unsigned int col = 0; col < COLUMNS; col++)
		if (t->width[col])
			width += t->width[col] + GAP;
	return !t->out->width || width <= t->out->width + GAP;
}

/* Returns whether there is such a column. */
static bool omit_spare(struct table *t, const struct hb_field *fields,
		       unsigned int spare)
{
	__u64 before = t->omitted;

	for (unsigned int i = 0; fields[i].attr; i++)
		if (fields[i].spare == spare)
			t->omitted |= 1ULL << i;
	return t->omitted != before;
}

void hb_table(struct hb_out *out, const struct hb_list *list,
	      const struct hb_field *fields)
{
	struct table t = { .out = out, .measure = true };
	unsigned int spare = 0;

	if (!list->n)
		return;
	for (unsigned int i = 0; fields[i].attr; i++)
		if (fields[i].flags & HB_FIELD_RARE &&
		    !is_used(list, fields[i].attr))
			t.omitted |= 1ULL << i;
	do {
		memset(t.width, 0, sizeof(t.width));
		table_pass(&t, list, fields);
	} while (!table_fits(&t) && omit_spare(&t, fields, ++spare));
	t.measure = false;
	table_pass(&t, list, fields);
}
