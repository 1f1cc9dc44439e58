// SPDX-License-Identifier: GPL-2.0
/* Each kind of message has an ID, to find it with journalctl. */
#include <stdarg.h>

#include "base/array.h"
#include "integrations/act/act.h"
#include "print/event.h"
#include "print/fmt.h"
#include "runtime/log.h"

#define ID_STATE	"c6f0d3d1ac2f4b0e8a40a1f8b1a7d0e1"
#define ID_SERVICE	"5d28e0b7f4a14c6e9b03c7a1d86f52e9"
#define ID_GROUP	"e4b96a1c07d84f35a2c8f1d07b5e63a9"
#define ID_OTHER	"8b47d2e90c6a4f1d95e3a7b02f68c4d1"
#define ID_ACTION	"3f1c1de2f1a24a8a9b7d5f6c0e9b42d7"
#define ID_WITHHELD	"9a5e7c33d2f94c0fb3a8e6d4157f20bc"
#define ID_FAILED	"71b0c4a8e6534f2f8d19c5a27b3e90f4"

static const struct log_entry kinds[] = {
	[JOURNAL_ACTION] = { ID_ACTION, LOG_NOTICE },
	[JOURNAL_WITHHELD] = { ID_WITHHELD, LOG_WARNING },
	[JOURNAL_FAILED] = { ID_FAILED, LOG_ERR },
};

void journal_say(enum journal_kind kind, const char *name, const char *fmt, ...)
{
	char text[2 * HB_FMT_SIZE], safe[sizeof(text)];
	struct log_entry entry = { kinds[kind].id, kinds[kind].priority,
				   .fields = { { "HB_PEER", name } } };
	va_list args;

	va_start(args, fmt);
	vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	hb_fmt_text(text, safe, sizeof(safe));
	log_write(&entry, "%s", safe);
}

static const char *number(__u64 value, char *buf, size_t size)
{
	snprintf(buf, size, "%llu", value);
	return buf;
}

#define TEXT(attr)	HB_ATTR(event, HB_A_EVENT_##attr)
#define NUMBER(attr)	HB_FMT(number, hb_uint(event, HB_A_EVENT_##attr))

/* The fields for which journalctl can search */
#define ENTRY(id, priority, ...)					  \
	((struct log_entry){ id, priority, .fields = {			  \
		{ "HB_EVENT", TEXT(TYPE) }, { "HB_PEER", TEXT(PEER) },	  \
		{ "HB_SEQ", NUMBER(SEQ) }, __VA_ARGS__			  \
	} })

/* Printing takes attributes out of the event, so it has to work on a copy. */
static const char *line_text(const struct hb_rec *event, char *buf, size_t size)
{
	struct hb_out out = { .fp = hb_need(fmemopen(buf, size, "w")) };
	struct hb_event *copy = hb_need(hb_event_copy((const void *)event));

	hb_event_print(&out, false, hb_event_rec(copy));
	hb_event_free(copy);
	fclose(out.fp);
	return buf;
}

void journal_event(const struct hb_rec *event)
{
	bool down = hb_uint(event, HB_A_EVENT_TO) == HB_STATE_DOWN;
	char line[2 * HB_FMT_SIZE];

	line_text(event, line, sizeof(line));
	if (event->tb[HB_A_EVENT_GROUP])
		log_write(&ENTRY(ID_GROUP, LOG_NOTICE,
				 { "HB_GROUP", TEXT(GROUP) },
				 { "HB_LEASE", NUMBER(LEASE) },
				 { "HB_REASON", TEXT(MOVE_REASON) }),
			  "%s", line);
	else if (event->tb[HB_A_EVENT_SERVICE])
		log_write(&ENTRY(ID_SERVICE, LOG_NOTICE,
				 { "HB_SERVICE", TEXT(SERVICE) },
				 { "HB_SERVICE_STATE", TEXT(SERVICE_TO) },
				 { "HB_REASON", TEXT(SERVICE_REASON) }),
			  "%s", line);
	else if (hb_uint(event, HB_A_EVENT_TYPE) == HB_EVENT_TYPE_STATE)
		log_write(&ENTRY(ID_STATE, down ? LOG_WARNING : LOG_NOTICE,
				 { "HB_STATE", TEXT(TO) },
				 { "HB_REASON", TEXT(REASON) },
				 { "HB_SILENCE_NS", NUMBER(SILENCE_NS) }),
			  "%s", line);
	else
		log_write(&ENTRY(ID_OTHER, LOG_NOTICE), "%s", line);
}
