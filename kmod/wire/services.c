// SPDX-License-Identifier: GPL-2.0
/* News about services in a packet. Pure: no clock, no lock, no skb. */
#include <linux/math64.h>
#include <linux/minmax.h>
#include <linux/string.h>
#include <linux/time64.h>
#include <asm/byteorder.h>

#include "wire/services.h"

static void hb_news_append(struct hb_letter *letter, const void *bytes,
			   size_t len)
{
	memcpy(letter->value + letter->len, bytes, len);
	letter->len += len;
}

void hb_news_begin(struct hb_letter *letter, u64 after)
{
	__be64 wire = cpu_to_be64(after);

	letter->len = 0;
	hb_news_append(letter, &wire, sizeof(wire));
}

bool hb_news_add(struct hb_letter *letter, size_t room,
		 const struct hb_service *service, u64 now)
{
	/* Another CPU may have changed the service after @now. */
	u64 age = max(now, service->since_ns) - service->since_ns;
	struct hb_wire_service wire = {
		.change = cpu_to_be64(service->change),
		.age_us = cpu_to_be64(div_u64(age, NSEC_PER_USEC)),
		.slot = service->slot,
		.state = service->state,
		.reason = service->reason,
		.name_len = service->name_len,
	};
	struct hb_wire_program program = {
		.incarnation = cpu_to_be64(service->incarnation),
		.phase = service->phase,
	};
	size_t size = sizeof(wire) + service->name_len + sizeof(program);

	if (letter->len + size > room)
		return false;
	hb_news_append(letter, &wire, sizeof(wire));
	hb_news_append(letter, service->name, service->name_len);
	hb_news_append(letter, &program, sizeof(program));
	return true;
}

/* As hb_nl_parse_name() allows */
static bool hb_news_name_ok(const u8 *name, size_t len)
{
	for (; len--; name++) {
		if (!((*name | 0x20) >= 'a' && (*name | 0x20) <= 'z') &&
		    !(*name >= '0' && *name <= '9') &&
		    (!*name || !strchr("._-:@", *name)))
			return false;
	}
	return true;
}

/* An empty slot has neither a state nor a name. */
static bool hb_news_change_ok(const struct hb_wire_service *wire,
			      const u8 *name, size_t left)
{
	return wire->slot < HB_SERVICES_MAX && wire->name_len <= HB_NAME_MAX &&
	       wire->name_len <= left && !wire->state == !wire->name_len &&
	       hb_news_name_ok(name, wire->name_len);
}

bool hb_news_read(const u8 *buf, size_t len, struct hb_news *news)
{
	size_t tail = sizeof(struct hb_wire_program);
	struct hb_wire_service wire;
	u64 last, change;
	__be64 after;

	if (len < sizeof(after))
		return false;
	memcpy(&after, buf, sizeof(after));
	buf += sizeof(after);
	len -= sizeof(after);
	last = be64_to_cpu(after);
	*news = (struct hb_news) { .after = last, .pos = buf, .left = len };
	for (; len; last = change) {
		if (len < sizeof(wire) + tail)
			return false;
		memcpy(&wire, buf, sizeof(wire));
		buf += sizeof(wire);
		len -= sizeof(wire) + tail;
		change = be64_to_cpu(wire.change);
		if (change <= last || !hb_news_change_ok(&wire, buf, len))
			return false;
		buf += wire.name_len + tail;
		len -= wire.name_len;
	}
	return true;
}

/* A change cannot be older than the clock of this node. */
static u64 hb_news_since_ns(u64 age_us, u64 now)
{
	return age_us < div_u64(now, NSEC_PER_USEC) ?
	       now - age_us * NSEC_PER_USEC : 0;
}

bool hb_news_next(struct hb_news *news, u64 now, struct hb_service *service)
{
	size_t size, tail = sizeof(struct hb_wire_program);
	struct hb_wire_program program;
	struct hb_wire_service wire;

	if (!news->left)
		return false;
	memcpy(&wire, news->pos, sizeof(wire));
	size = sizeof(wire) + wire.name_len;
	memcpy(&program, news->pos + size, tail);
	*service = (struct hb_service) {
		.change = be64_to_cpu(wire.change),
		.since_ns = hb_news_since_ns(be64_to_cpu(wire.age_us), now),
		.incarnation = be64_to_cpu(program.incarnation),
		.phase = program.phase,
		.slot = wire.slot,
		.state = wire.state,
		.reason = wire.reason,
		.name_len = wire.name_len,
	};
	memcpy(service->name, news->pos + sizeof(wire), wire.name_len);
	news->pos += size + tail;
	news->left -= size + tail;
	return true;
}
