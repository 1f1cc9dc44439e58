// SPDX-License-Identifier: GPL-2.0
/* The views of groups in a packet. Pure: no clock, no lock, no skb. */
#include <asm/byteorder.h>

#include "wire/services.h"
#include "wire/view.h"

/* The rest of a packet holds at least one service. */
static_assert(HB_WIRE_NEWS_MAX - HB_WIRE_TLV_HDR_LEN - HB_VIEWS_MAX >=
	      sizeof(__be64) + sizeof(struct hb_wire_service) + HB_NAME_MAX +
	      sizeof(struct hb_wire_program));

static size_t hb_view_size(unsigned int n, bool lease)
{
	return sizeof(struct hb_wire_view) + (n + 7) / 8 * 2 +
	       (lease ? sizeof(struct hb_wire_lease) : 0);
}

size_t hb_view_len(const struct hb_terms *terms)
{
	return hb_view_size(terms->n, terms->lease_us);
}

void hb_view_write(u32 group, const struct hb_view *view, u8 *buf)
{
	struct hb_wire_view *head = (struct hb_wire_view *)buf;
	struct hb_wire_lease *lease = (struct hb_wire_lease *)(head + 1);
	unsigned int i;

	head->group = cpu_to_be32(group);
	head->members = cpu_to_be64(view->terms.members);
	head->n = view->terms.n;
	head->quorum = view->terms.quorum;
	head->fence = view->terms.fence;
	head->flags = (view->terms.dry_run ? HB_WIRE_V_DRY_RUN : 0) |
		      (view->holds ? HB_WIRE_V_HOLDS : 0) |
		      (view->confirms ? HB_WIRE_V_CONFIRMS : 0) |
		      (view->recalls ? HB_WIRE_V_RECALLS : 0);
	buf += sizeof(*head);
	if (view->terms.lease_us) {
		head->flags |= HB_WIRE_V_LEASE;
		lease->lease_us = cpu_to_be32(view->terms.lease_us);
		lease->fence_us = cpu_to_be32(view->terms.fence_us);
		lease->stamp = cpu_to_be64(view->stamp);
		lease->echo = cpu_to_be64(view->echo);
		lease->lease = cpu_to_be64(view->lease);
		buf += sizeof(*lease);
	}
	for (i = 0; i < view->terms.n; i += 8) {
		*buf++ = (view->says.alive | view->says.votes) >> i;
		*buf++ = view->says.silent >> i;
	}
}

static void hb_view_read(const u8 *buf, struct hb_view *view)
{
	const struct hb_wire_view *head = (const struct hb_wire_view *)buf;
	static const struct hb_wire_lease none;
	const struct hb_wire_lease *lease = &none;
	u64 first = 0, second = 0;
	unsigned int i;

	buf += sizeof(*head);
	if (head->flags & HB_WIRE_V_LEASE) {
		lease = (const struct hb_wire_lease *)buf;
		buf += sizeof(*lease);
	}
	for (i = 0; i < head->n; i += 8) {
		first |= (u64)*buf++ << i;
		second |= (u64)*buf++ << i;
	}
	*view = (struct hb_view) {
		.terms.members = be64_to_cpu(head->members),
		.terms.lease_us = be32_to_cpu(lease->lease_us),
		.terms.fence_us = be32_to_cpu(lease->fence_us),
		.terms.n = head->n,
		.terms.quorum = head->quorum,
		.terms.fence = head->fence,
		.terms.dry_run = head->flags & HB_WIRE_V_DRY_RUN,
		.says.alive = first & ~second,
		.says.silent = second,
		.says.votes = first & second,
		.stamp = be64_to_cpu(lease->stamp),
		.echo = be64_to_cpu(lease->echo),
		.lease = be64_to_cpu(lease->lease),
		.holds = head->flags & HB_WIRE_V_HOLDS,
		.confirms = head->flags & HB_WIRE_V_CONFIRMS,
		.recalls = head->flags & HB_WIRE_V_RECALLS,
	};
}

bool hb_view_find(u32 group, const u8 *buf, size_t len, struct hb_view *view)
{
	const struct hb_wire_view *head;
	size_t size;

	for (; len >= sizeof(*head); buf += size, len -= size) {
		head = (const struct hb_wire_view *)buf;
		size = hb_view_size(head->n, head->flags & HB_WIRE_V_LEASE);
		if (head->n > HB_MEMBERS_MAX || size > len)
			return false;
		if (be32_to_cpu(head->group) == group) {
			hb_view_read(buf, view);
			return true;
		}
	}
	return false;
}
