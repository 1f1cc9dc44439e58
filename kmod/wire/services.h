/* SPDX-License-Identifier: GPL-2.0 */
/* News about services in a packet. Pure: no clock, no lock, no skb. */
#ifndef _HB_WIRE_SERVICES_H
#define _HB_WIRE_SERVICES_H

#include <linux/types.h>
#include <uapi/linux/hb.h>

#include "wire/proto.h"

/* Room for the value of the extension, next to a tag */
#define HB_WIRE_NEWS_MAX	(HB_WIRE_MAX_LEN - HB_WIRE_SENT_LEN - \
				 HB_WIRE_TLV_HDR_LEN)

/**
 * struct hb_service - a service, as it was after a change
 * @change: number of the change, consecutive in the life of a node
 * @since_ns: when the change happened, CLOCK_MONOTONIC of whoever keeps this
 * @incarnation: number of its program, or 0
 * @phase: enum hb_service_phase of that program
 * @slot: number of the service on its node, below HB_SERVICES_MAX
 * @state: enum hb_service_state; HB_SERVICE_STATE_NONE for an empty slot
 * @reason: enum hb_service_reason
 * @name_len: length of @name, 0 for an empty slot
 * @name: without a 0 at its end
 */
struct hb_service {
	u64 change;
	u64 since_ns;
	u64 incarnation;
	u8 phase;
	u8 slot;
	u8 state;
	u8 reason;
	u8 name_len;
	char name[HB_NAME_MAX];
};

/**
 * struct hb_news - news about services, as a packet has them
 * @after: the receiver has to know all changes up to this one
 * @pos: the first change that was not read yet
 * @left: bytes from there on
 */
struct hb_news {
	u64 after;
	const u8 *pos;
	size_t left;
};

/**
 * struct hb_letter - news about services, for a packet
 * @len: length of @value
 * @value: value of the extension
 */
struct hb_letter {
	size_t len;
	u8 value[HB_WIRE_NEWS_MAX];
};

/**
 * hb_news_begin() - write the beginning of the news
 * @letter: filled
 * @after: number of the last change that the receiver knows
 *
 * Context: any.
 */
void hb_news_begin(struct hb_letter *letter, u64 after);

/**
 * hb_news_add() - write one change
 * @letter: begun by hb_news_begin()
 * @room: the length that it may reach, at most HB_WIRE_NEWS_MAX
 * @service: the service after the change
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: any.
 * Return: false if there is no room left.
 */
bool hb_news_add(struct hb_letter *letter, size_t room,
		 const struct hb_service *service, u64 now);

/**
 * hb_news_read() - check the news in a packet
 * @buf: value of the extension
 * @len: its length in bytes
 * @news: filled
 *
 * Context: any.
 * Return: false if the bytes make no sense, or contradict each other.
 */
bool hb_news_read(const u8 *buf, size_t len, struct hb_news *news);

/**
 * hb_news_next() - read the next change
 * @news: filled by hb_news_read()
 * @now: CLOCK_MONOTONIC in ns
 * @service: filled
 *
 * Context: any.
 * Return: false after the last change.
 */
bool hb_news_next(struct hb_news *news, u64 now, struct hb_service *service);

#endif /* _HB_WIRE_SERVICES_H */
