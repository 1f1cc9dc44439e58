// SPDX-License-Identifier: GPL-2.0
/* hbctl top: the screen. */
#include <curses.h>
#include <langinfo.h>
#include <locale.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <sys/param.h>

#include "base/clock.h"
#include "base/parse.h"
#include "cli/top/top.h"
#include "print/event.h"
#include "print/fmt.h"
#include "state/peers.h"

/* Hearts beat at most this often, and are large for a part of the time. */
#define BEAT_NS		(NS_PER_SEC / 2)

enum { GREEN = 1, RED, YELLOW };

struct glyphs {
	const char *beat;
	const char *rest;
	const char *full;
	const char *empty;
};

static const struct glyphs ascii = { "<3", " .", "#", "." };
static const struct glyphs utf8 = { "♥ ", "· ", "■", "·" };
static const struct glyphs *glyphs = &ascii;

static const char *const ranks[] = {
	[HB_TOP_DOWN] = "down",
	[HB_TOP_INIT] = "init",
	[HB_TOP_IMPAIRED] = "partly up",
	[HB_TOP_LEFT] = "left",
	[HB_TOP_ADMIN_DOWN] = "admin-down",
	[HB_TOP_UP] = "up",
};

static const char *const sorts[] = {
	[HB_TOP_BY_PROBLEM] = "problems first",
	[HB_TOP_BY_NAME] = "name",
	[HB_TOP_BY_CHANGE] = "last change",
	[HB_TOP_BY_RTT] = "RTT",
	[HB_TOP_BY_LOSS] = "loss",
};

/* The line that is drawn. The cursor leaves it at the edge of the screen. */
static int line;

static void line_start(int y)
{
	line = y;
	move(y, 0);
}

static void __printf(2, 3) print(chtype attr, const char *fmt, ...)
{
	char text[1024];
	va_list args;

	va_start(args, fmt);
	vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	if (getcury(stdscr) != line)
		return;
	attrset(attr);
	addnstr(text, COLS - getcurx(stdscr));
	attrset(0);
}

/* One character, of any number of bytes */
static void print_glyph(chtype attr, const char *glyph)
{
	if (getcury(stdscr) != line)
		return;
	attrset(attr);
	addstr(glyph);
	attrset(0);
}

static bool colored;

static chtype color(short pair)
{
	return colored ? COLOR_PAIR(pair) : 0;
}

static chtype rank_attr(const struct hb_top_row *row)
{
	switch (row->rank) {
	case HB_TOP_DOWN:
		return color(RED) | A_BOLD;
	case HB_TOP_UP:
		return row->missed ? color(YELLOW) | A_BOLD : color(GREEN);
	default:
		return color(YELLOW);
	}
}

/* Two digits are enough for the eye. */
static const char *put_duration(__u64 ns, char *buf, size_t size)
{
	__u64 unit = 1;

	while (unit < NS_PER_SEC && ns / unit >= 100)
		unit *= 10;
	return hb_fmt_duration(ns / unit * unit, buf, size);
}

static const struct hb_field paths = { HB_A_PEER_PATH, "" };

/* The state, and what explains it */
static void put_state(const struct hb_top_row *row, char *buf, size_t size)
{
	const struct hb_rec *path = hb_nested(row->peer, HB_A_PEER_PATH, NULL);
	char why[128] = "";
	const char *ignored;

	if (row->missed)
		snprintf(why, sizeof(why), "missed %llu", row->missed);
	else if (row->rank == HB_TOP_IMPAIRED && path && path->next)
		hb_text_field(row->peer, &paths, why, sizeof(why), &ignored);
	else if (row->rank == HB_TOP_IMPAIRED)
		strcpy(why, "one-way");
	else if (row->rank == HB_TOP_INIT && path)
		hb_fmt_attr(path, HB_A_PATH_OBSTACLE, why, sizeof(why));
	else if (row->rank == HB_TOP_DOWN || row->rank == HB_TOP_LEFT)
		hb_fmt_attr(row->peer, HB_A_PEER_REASON, why, sizeof(why));
	snprintf(buf, size, *why ? "%s, %s" : "%s",
		 hb_peer_is_withdrawn(row->peer) ?
		 "withdrawn" : HB_ATTR(row->peer, HB_A_PEER_STATE), why);
}

enum { NAME, STATE, BAR, AGE, LIMIT, RTT, LOSS, SINCE, DOWNS, ADDRESS, CELLS };

/* Columns that a narrow screen has no room for need some number of columns. A
 * negative width is flush left. The bar has no text, and takes what is left.
 */
static const struct {
	const char *head;
	int width;
	int cols;
} columns[CELLS] = {
	[NAME] = { "PEER", -14 },
	[STATE] = { "STATE", -19 },
	[BAR] = { "LAST HEARTBEAT" },
	[AGE] = { "AGE", 6 },
	[LIMIT] = { "LIMIT", 6, 100 },
	[RTT] = { "RTT", 6 },
	[LOSS] = { "LOSS", 5 },
	[SINCE] = { "FOR", 7 },
	[DOWNS] = { "DOWNS", 5, 110 },
	[ADDRESS] = { "ADDRESS", -20, 120 },
};

/* @buf stays as it is if the value is unknown. */
static void put_cell(const struct hb_top_row *row, int cell, char *buf,
		     size_t size)
{
	double all = row->recent_lost + row->recent_rx;
	double percent = all > 0 ? 100 * row->recent_lost / all : 0;
	const struct hb_rec *peer = row->peer;
	__u64 limit = hb_uint(peer, HB_A_PEER_DETECT_US) * NS_PER_US;
	const char *ignored;

	if (cell == NAME)
		hb_fmt_attr(peer, HB_A_PEER_NAME, buf, size);
	else if (cell == STATE)
		put_state(row, buf, size);
	else if (cell == AGE && peer->tb[HB_A_PEER_SILENCE_NS])
		put_duration(hb_uint(peer, HB_A_PEER_SILENCE_NS), buf, size);
	else if (cell == LIMIT)
		put_duration(limit, buf, size);
	else if (cell == RTT && row->rtt_ns)
		put_duration(row->rtt_ns, buf, size);
	/* BFD does not number its packets, so nobody knows of a loss. */
	else if (cell == LOSS && all > 0 && !hb_peer_is_bfd(row->peer))
		snprintf(buf, size, "%.*f%%", percent > 0.05 && percent < 9.95,
			 percent);
	else if (cell == SINCE)
		put_duration(hb_uint(peer, HB_A_PEER_SINCE_NS), buf, size);
	else if (cell == DOWNS)
		hb_fmt_attr(peer, HB_A_PEER_DOWNS, buf, size);
	else if (cell == ADDRESS)
		hb_text_field(peer, &paths, buf, size, &ignored);
}

/* Wide screens have room for long names, and the bar takes what is left. */
static int column_width(int cell)
{
	int rest = COLS - 3, width, i;

	if (columns[cell].cols > COLS)
		return 0;
	if (cell == NAME && COLS > 119)
		return -24;
	if (cell != BAR)
		return columns[cell].width;
	for (i = 0; i < CELLS; i++) {
		width = i == BAR ? 0 : column_width(i);
		rest -= width ? abs(width) + 1 : 0;
	}
	return rest > 4 ? -rest : -4;
}

/* A heart is large after each heartbeat. If those are fast, it beats with every
 * second or tenth, as the eye can follow.
 */
static void draw_heart(const struct hb_top_row *row)
{
	__u64 silence = hb_uint(row->peer, HB_A_PEER_SILENCE_NS);
	__u64 n = row->interval_ns ? BEAT_NS / row->interval_ns + 1 : 1;
	__u64 age = row->rx % n * row->interval_ns + silence;
	const char *heart = glyphs->rest;

	if (row->rank == HB_TOP_DOWN)
		heart = "x ";
	else if (row->rank != HB_TOP_UP && row->rank != HB_TOP_IMPAIRED)
		heart = "  ";
	else if (age < n * row->interval_ns * 2 / 5)
		heart = glyphs->beat;
	print_glyph(rank_attr(row) | A_BOLD, heart);
}

/* Whether a heartbeat was due at this place of the bar. False if there is no
 * room to show this
 */
static bool is_due(__u64 interval, __u64 limit, int place, int width)
{
	double each = limit ? (double)interval * width / limit : 0;

	return each >= 3 && (int)((place + 1) / each) > (int)(place / each);
}

/* The age of the last heartbeat. At the end of the bar, the peer is down. */
static void draw_bar(const struct hb_top_row *row, int width)
{
	__u64 silence = hb_uint(row->peer, HB_A_PEER_SILENCE_NS);
	__u64 limit = hb_uint(row->peer, HB_A_PEER_DETECT_US) * 1000;
	int i, full = width;

	if (row->rank != HB_TOP_DOWN && silence < limit)
		full = (double)silence / limit * width;
	for (i = 0; i < width; i++)
		if (row->rank == HB_TOP_LEFT || row->rank == HB_TOP_INIT ||
		    row->rank == HB_TOP_ADMIN_DOWN)
			print(0, " ");
		else if (i >= full)
			print_glyph(A_DIM, glyphs->empty);
		else if (is_due(row->interval_ns, limit, i, width))
			print(A_BOLD, "x");
		else
			print_glyph(rank_attr(row), glyphs->full);
}

static void draw_row(const struct hb_top_row *row)
{
	draw_heart(row);
	for (int cell = 0; cell < CELLS; cell++) {
		int width = column_width(cell);
		char text[HB_FMT_SIZE] = "";

		if (cell == BAR) {
			draw_bar(row, -width);
			print(0, " ");
		} else if (width) {
			put_cell(row, cell, text, sizeof(text));
			print(cell == STATE ? rank_attr(row) : 0, "%*.*s ",
			      width, abs(width), *text ? text : "-");
		}
	}
}

static void draw_head(void)
{
	print(A_BOLD, "  ");
	for (int cell = 0; cell < CELLS; cell++) {
		int width = column_width(cell);

		if (width)
			print(A_BOLD, "%*.*s ", width, abs(width),
			      columns[cell].head);
	}
}

static void draw_clock(void)
{
	time_t now = time(NULL);
	char text[16];

	strftime(text, sizeof(text), " %H:%M:%S ", localtime(&now));
	if (getcury(stdscr) || getcurx(stdscr) > COLS - (int)strlen(text))
		return;
	move(0, COLS - strlen(text));
	print(A_REVERSE, "%s", text);
}

static void draw_summary(const struct hb_top *top)
{
	const char *node = HB_TEXT(top->node);
	unsigned int i;

	line_start(0);
	hline(' ' | A_REVERSE, COLS);
	print(A_REVERSE, " %s: %zu peers", *node ? node : "node without a name",
	      top->peers.n);
	for (i = 0; i < HB_TOP_RANKS; i++) {
		if (!top->count[i])
			continue;
		print(A_REVERSE, ", ");
		print(A_REVERSE | (i == HB_TOP_DOWN ? color(RED) | A_BOLD : 0),
		      "%zu %s", top->count[i], ranks[i]);
	}
	draw_clock();
}

static chtype event_attr(const struct hb_rec *event)
{
	switch (hb_uint(event, HB_A_EVENT_TO)) {
	case HB_STATE_DOWN:
		return color(RED) | A_BOLD;
	case HB_STATE_UP:
		return color(GREEN);
	}
	return color(YELLOW);
}

static void draw_event(struct hb_rec *event)
{
	__u64 ns = hb_uint(event, HB_A_EVENT_REALTIME_NS);
	time_t sec = ns / NS_PER_SEC;
	char stamp[16] = "", *text = NULL;
	size_t size;
	struct hb_out out = { .fp = open_memstream(&text, &size) };
	int word;

	if (!out.fp)
		return;
	hb_event_brief(&out, false, event);
	fclose(out.fp);
	strftime(stamp, sizeof(stamp), "%H:%M:%S", localtime(&sec));
	word = strcspn(text, " ");
	print(0, "%s.%03llu ", stamp, ns / 1000000 % 1000);
	print(event_attr(event), "%-10.*s", word, text);
	print(0, "%s", text + word + strspn(text + word, " ") - 1);
	free(text);
}

/* The latest event comes first. */
static void draw_events(const struct hb_top *top, int y)
{
	struct hb_rec *last[64], *event = NULL;
	size_t n = 0, i;

	line_start(y++);
	print(A_BOLD, "EVENTS");
	for (i = 0; i < top->events.n; i++)
		while ((event = hb_nested(top->events.v[i], HB_A_EVENTS_EVENT,
					  event)))
			last[n++ % ARRAY_SIZE(last)] = event;
	for (i = 0; i < n && i < ARRAY_SIZE(last) && y < LINES - 1; i++) {
		line_start(y++);
		draw_event(last[(n - 1 - i) % ARRAY_SIZE(last)]);
	}
}

static void draw_help(const struct hb_top *top)
{
	const char *hint = *top->filter ? NULL : getenv("HBCTL_TOP_HINT");
	const char *filter = HB_TEXT(top->filter);

	line_start(LINES - 1);
	if (top->typing)
		print(A_BOLD, "Filter by name or state: %s_", filter);
	else if (hint)
		print(A_BOLD, "%s", hint);
	else
		print(0, "q quit  s sort: %s  / filter%s%s", sorts[top->sort],
		      *filter ? ": " : "", filter);
	if (!top->typing && !hint && top->n_shown > (size_t)top->page)
		print(0, "  arrows scroll: %zu to %zu of %zu", top->first + 1,
		      top->first + (size_t)top->page, top->n_shown);
}

/* Returns the line below the last peer. */
static int draw_rows(struct hb_top *top, int y)
{
	long last = (long)top->n_shown - top->page, i;

	if (last < 0)
		last = 0;
	if (top->first > (size_t)last)
		top->first = last;
	for (i = 0; i < top->page && top->first + i < top->n_shown; i++) {
		line_start(y++);
		draw_row(top->shown[top->first + i]);
	}
	if (!top->n_shown) {
		line_start(y++);
		print(0, "  %s", top->peers.n ? "No peer matches the filter." :
						"This node has no peers.");
	}
	return y;
}

static void draw_service(const struct hb_rec *service)
{
	bool up = hb_uint(service, HB_A_SERVICE_STATE) == HB_SERVICE_STATE_UP;
	bool down = hb_service_is_down(service);
	chtype attr = down ? color(RED) | A_BOLD : color(up ? GREEN : YELLOW);
	int width = -column_width(NAME);

	print(attr, down ? "x " : "  ");
	print(0, "%-*.*s ", width, width, HB_ATTR(service, HB_A_SERVICE_NAME));
	print(attr, "%-19s ", HB_ATTR(service, HB_A_SERVICE_STATE));
	print(0, "on %s for %s", HB_ATTR(service, HB_A_SERVICE_NODE),
	      HB_FMT(put_duration, hb_uint(service, HB_A_SERVICE_SINCE_NS)));
	if (hb_uint(service, HB_A_SERVICE_REASON))
		print(0, " (%s)", HB_ATTR(service, HB_A_SERVICE_REASON));
}

/* Returns the line below the last service, which is at most @end. */
static int draw_services(const struct hb_top *top, int y, int end)
{
	size_t i, up = 0, hidden = 0;
	const struct hb_rec *service;
	int head = y++;

	for (i = 0; i < top->services.n; i++) {
		service = top->services.v[i];
		up += hb_uint(service, HB_A_SERVICE_STATE) ==
		      HB_SERVICE_STATE_UP;
		if (y < end && hb_top_shows_service(top, service)) {
			line_start(y++);
			draw_service(service);
		} else {
			hidden++;
		}
	}
	line_start(head);
	print(A_BOLD, "SERVICES");
	print(0, "  %zu of %zu up", up, top->services.n);
	if (hidden)
		print(0, ", %zu not shown", hidden);
	return y;
}

static void draw_listed(const struct hb_listed *node, __u64 now)
{
	bool down = node->state == HB_ROSTER_DOWN;
	chtype attr = down ? color(RED) | A_BOLD :
		      color(node->state == HB_ROSTER_UP ? GREEN : YELLOW);

	print(attr, down ? "x " : "  ");
	print(0, "%-*s ", -column_width(NAME), node->name);
	print(attr, "%-19s ", hb_roster_states[node->state]);
	print(0, "at %s for %s", node->address,
	      HB_FMT(put_duration, now - node->since_ns));
}

/* Without a filter, only the problems. Returns the next line, at most @end. */
static int draw_roster(const struct hb_top *top, int y, int end)
{
	__u64 now = hb_clock_ns(CLOCK_MONOTONIC);
	const struct hb_listed *node;
	char text[HB_FMT_SIZE];
	size_t i, hidden = 0;
	int head = y++;

	for (i = 0; i < top->roster.n; i++) {
		node = &top->roster.v[i];
		if (*top->filter ? !hb_roster_matches(node, top->filter) :
				   node->state == HB_ROSTER_UP)
			continue;
		hidden += y >= end;
		if (y < end) {
			line_start(y++);
			draw_listed(node, now);
		}
	}
	hb_roster_summary(&top->roster, text, sizeof(text));
	line_start(head);
	print(A_BOLD, "CLUSTER");
	print(0, "  %s", text);
	if (hidden)
		print(0, "; %zu not shown", hidden);
	return y;
}

static void draw_holders(const struct hb_top *top, int y, int n)
{
	const struct hb_top_holder *holder;

	for (int i = 0; i < n; i++) {
		holder = &top->holders[i];
		line_start(y + i);
		print(A_BOLD, "ADDRESS");
		print(color(!holder->held ? RED :
			    holder->has_successor ? GREEN : YELLOW), "  %s",
		      holder->text);
	}
}

/* The last of the @n lines counts the symptoms that have no room. */
static void draw_symptoms(const struct hb_top *top, int y, int n)
{
	const struct hb_top_symptom *symptom;
	size_t more = top->n_symptoms - n;

	for (int i = 0; i < n; i++) {
		symptom = &top->symptoms[i];
		line_start(y + i);
		if (more && i == n - 1)
			print(A_BOLD, "(%zu more in 'hbctl') ", more);
		print(color(symptom->level == HB_CRITICAL ? RED : YELLOW) |
		      (symptom->level > HB_NOTE ? A_BOLD : 0), "%s",
		      symptom->text);
	}
}

/* Events get a third of the lines. Services and a ring get a quarter each. All
 * also get the lines that the peers do not need.
 */
void hb_top_draw(struct hb_top *top)
{
	int events = LINES < 12 ? 0 : LINES / 3, y;
	int services = events && top->services.n ? LINES / 4 : 0;
	int roster = events && top->roster.n ? LINES / 4 : 0;
	int symptoms = MIN((int)top->n_symptoms,
			   MIN(LINES / 8 ?: LINES > 4, HB_TOP_SYMPTOMS));
	int holders;

	if (roster)
		events = LINES / 6;
	top->page = LINES - 3 - events - services - roster;
	holders = MIN(top->n_holders, MAX(top->page - 1, 0));
	top->page -= holders;
	symptoms = MIN(symptoms, MAX(top->page - 1, 0));
	top->page -= symptoms;
	erase();
	if (*top->trouble) {
		line_start(0);
		print(A_BOLD, "%s", top->trouble);
	} else {
		draw_summary(top);
		draw_holders(top, 1, holders);
		draw_symptoms(top, 1 + holders, symptoms);
		line_start(1 + holders + symptoms);
		draw_head();
		y = draw_rows(top, 2 + holders + symptoms);
		if (roster)
			y = draw_roster(top, y + 1,
					LINES - 1 - events - services);
		if (services)
			y = draw_services(top, y + 1, LINES - 1 - events);
		if (events)
			draw_events(top, y + 1);
	}
	draw_help(top);
	refresh();
}

/* Many machines do not know the terminals of the users who log in. */
int hb_top_screen(const struct hb *hb)
{
	setlocale(LC_CTYPE, "");
	if (!strcmp(nl_langinfo(CODESET), "UTF-8"))
		glyphs = &utf8;
	if (!newterm(NULL, stdout, stdin) && !newterm("xterm", stdout, stdin))
		return hb_fail(HB_EXIT_USAGE,
			       "the type of this terminal is unknown; set TERM");
	colored = hb->out.color && has_colors();
	if (colored) {
		start_color();
		use_default_colors();
		init_pair(GREEN, COLOR_GREEN, -1);
		init_pair(RED, COLOR_RED, -1);
		init_pair(YELLOW, COLOR_YELLOW, -1);
	}
	cbreak();
	noecho();
	curs_set(0);
	keypad(stdscr, TRUE);
	nodelay(stdscr, TRUE);
	set_escdelay(50);
	return 0;
}
