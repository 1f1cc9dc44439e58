// SPDX-License-Identifier: GPL-2.0
/* hbctl events: the events that the kernel has kept */
#include <stdint.h>
#include <string.h>
#include <sys/param.h>

#include "base/clock.h"
#include "base/parse.h"
#include "base/text.h"
#include "cli/cmd.h"
#include "cli/moment.h"
#include "print/event.h"

/* A number from here on is a realtime_ns of JSON, because no node has so many
 * events. The kernel's times are signed.
 */
#define REALTIME_MIN_NS	1000000000000000ULL
#define REALTIME_MAX_NS	((__u64)INT64_MAX)

static void events_print(struct hb *hb, const struct hb_list *pages,
			 __u64 first)
{
	struct hb_rec *event = NULL;
	size_t i;

	hb_out_array(&hb->out, NULL);
	for (i = 0; i < pages->n; i++) {
		while ((event = hb_nested(pages->v[i], HB_A_EVENTS_EVENT,
					  event))) {
			if (hb_uint(event, HB_A_EVENT_SEQ) < first)
				continue;
			hb_event_print(&hb->out, !hb->opts.no_timestamp, event);
			if (!hb->out.json)
				hb_out_line_end(&hb->out);
		}
	}
	hb_out_array_end(&hb->out);
}

int hb_events_read(struct hb *hb, __u64 since, struct hb_list *pages)
{
	hb_request(hb->conn, HB_CMD_EVENT_GET);
	hb_put_uint(hb->conn, HB_A_EVENTS_SINCE, since);
	return hb_ask(hb, pages, "events", NULL);
}

/* The number that the next event will get */
static __u64 end_of(const struct hb_list *pages)
{
	return pages->n ? hb_uint(pages->v[pages->n - 1], HB_A_EVENTS_NEXT) : 1;
}

/* The number of the first event from the time @begin of CLOCK_REALTIME on */
static __u64 first_from(const struct hb_list *pages, __u64 begin)
{
	for (size_t i = 0; i < pages->n; i++)
		hb_for_each_nested(event, pages->v[i], HB_A_EVENTS_EVENT)
			if (hb_uint(event, HB_A_EVENT_REALTIME_NS) >= begin)
				return hb_uint(event, HB_A_EVENT_SEQ);
	return end_of(pages);
}

/* An event has its time in brackets, and people paste these too. */
static bool time_parse(const char *text, __u64 now, __u64 *begin)
{
	int len = (int)strlen(text);
	struct timespec moment;
	char bare[HB_FMT_SIZE];

	if (*text == '[' && text[len - 1] == ']') {
		snprintf(bare, sizeof(bare), "%.*s", len - 2, text + 1);
		text = bare;
	}
	if (!hb_moment_parse(text, (time_t)(now / NS_PER_SEC), &moment))
		return false;
	*begin = MIN((__u64)MAX(moment.tv_sec, 0),
		     REALTIME_MAX_NS / NS_PER_SEC);
	*begin = *begin * NS_PER_SEC + moment.tv_nsec;
	return true;
}

/* DUR or TIME. journalctl needs the word "ago", so people write it. */
static bool begin_parse(const char *text, __u64 *begin)
{
	__u64 now = hb_clock_ns(CLOCK_REALTIME), ns;
	size_t len = strlen(text);
	char age[HB_FMT_SIZE];

	if (time_parse(text, now, begin))
		return true;
	if (len > 4 && !strcasecmp(text + len - 4, " ago"))
		len -= 4;
	snprintf(age, sizeof(age), "%.*s", (int)len, text + (*text == '-'));
	if (hb_parse_duration(age, &ns))
		return false;
	*begin = now - MIN(ns, now);
	return true;
}

static int since_parse(struct hb *hb, const char *text, __u64 *seq)
{
	struct hb_list pages = { };
	__u64 begin;
	int code;

	if (!hb_parse_uint(text, seq)) {
		if (*seq < REALTIME_MIN_NS || *seq > REALTIME_MAX_NS)
			return 0;
		begin = *seq;
	} else if (!begin_parse(text, &begin)) {
		return hb_value_fail("since", text,
				     "is neither the number of an event, nor a duration such as 1h, nor a time such as 03:00 or yesterday");
	}
	code = hb_events_read(hb, 0, &pages);
	*seq = first_from(&pages, begin);
	if (pages.n && *seq == hb_uint(pages.v[0], HB_A_EVENTS_OLDEST) &&
	    end_of(&pages) - *seq >= HB_EVENTS_KEPT)
		hb_warn("the events before %llu are no longer kept, and some may belong to this time",
			*seq);
	hb_list_free(&pages);
	return code;
}

/* As in "yesterday 03:00" without quotes. Returns whether @both is valid. */
static bool words_join(const char *first, const char *second, char *both,
		       size_t size)
{
	__u64 begin;

	snprintf(both, size, "%s %s", first, second);
	return begin_parse(both, &begin);
}

int hb_since_find(struct hb *hb, int argc, char **argv, __u64 *seq)
{
	static const struct hb_param words[] = {
		{ "since", hb_param_text }, { }
	};
	const char *text = hb->opts.since;
	char both[HB_FMT_SIZE];
	int code;

	if (text && argc == 1 && words_join(text, *argv, both, sizeof(both)))
		return since_parse(hb, both, seq);
	if (argc == 3 && !words_join(argv[1], argv[2], both, sizeof(both)))
		return hb_extra_word(argv[2]);
	code = hb_params_parse(words, MIN(argc, 2), argv, &text, NULL);
	if (code || !text)
		return code;
	if (argc && hb->opts.since)
		return hb_fail(HB_EXIT_USAGE, "say either since or --since");
	return since_parse(hb, argc == 3 ? both : text, seq);
}

int hb_events(struct hb *hb, int argc, char **argv)
{
	__u64 since = 0, lines = hb->opts.lines, first, oldest;
	bool follow = hb->opts.given & HB_OPT_FOLLOW;
	struct hb_list pages = { };
	int code = hb_since_find(hb, argc, argv, &since) ?:
		   hb_events_read(hb, since, &pages);

	oldest = pages.n ? hb_uint(pages.v[0], HB_A_EVENTS_OLDEST) : 0;
	first = since > 1 ? since : oldest;
	if (lines && end_of(&pages) > lines && end_of(&pages) - lines > first)
		first = end_of(&pages) - lines;
	if (!code && !follow) {
		events_print(hb, &pages, first);
		if (first < oldest)
			hb_warn("events %llu to %llu are no longer kept", first,
				oldest - 1);
		else if (first > end_of(&pages))
			hb_warn("this module has no event %llu, because the numbers begin at random with each load; its next is %llu",
				first, end_of(&pages));
	}
	hb_list_free(&pages);
	return code || !follow ? code : hb_monitor_from(hb, first);
}
