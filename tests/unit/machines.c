// SPDX-License-Identifier: GPL-2.0
/* Machines on a bad network, see machines.h. */
#include <linux/bitops.h>
#include <linux/string.h>

#include "machines.h"
#include "wire/view.h"

#define INTERVAL	(10 * HB_MS)
#define GROUP		7

struct hb_site hb_site;

u32 hb_site_below(u32 n)
{
	return prandom_u32_state(&hb_site.rnd) % n;
}

bool hb_machine_is_member(const struct hb_machine *m)
{
	return m->file.names & BIT(m->name);
}

/* The number of another member in the group of @m, or -1 */
static int hb_machine_member(const struct hb_machine *m, u8 name)
{
	if (name == m->name || !hb_machine_is_member(m) ||
	    !(m->file.names & BIT(name)))
		return -1;
	return hweight8(m->file.names & (BIT(name) - 1));
}

u64 hb_machine_ended(const struct hb_machine *m, u8 name)
{
	int member = hb_machine_member(m, name);

	return member < 0 ? 0 : m->voter[member].ended;
}

bool hb_file_equal(const struct hb_file *a, const struct hb_file *b)
{
	return !memcmp(a, b, sizeof(*a));
}

static struct hb_terms hb_file_terms(const struct hb_file *file)
{
	struct hb_terms terms = {
		.lease_us = file->lease_us, .fence_us = file->fence_us,
		.fence = HB_FENCE_CGROUP, .n = hweight8(file->names),
	};
	unsigned int name;

	terms.quorum = terms.n / 2 + 1;
	for (name = 0; name < HB_NAMES; name++) {
		if (file->names & BIT(name))
			terms.members |= (1ULL + file->token[name]) << 8 * name;
	}
	return terms;
}

static void hb_machine_report(struct hb_quorum *q, u8 type, u8 member, u64 now)
{
	struct hb_machine *m = hb_site.machine;

	(void)member;
	(void)now;
	while (&m->q != q)
		m++;
	m->news = true;
	hb_site.expiries += type == HB_EVENT_TYPE_EXPIRED;
}

static void hb_machine_start(struct hb_machine *m, const struct hb_file *file)
{
	int member;
	u64 life;
	unsigned int name;

	m->file = *file;
	m->q = (struct hb_quorum) {
		.terms = hb_file_terms(file), .voter = m->voter,
		.self = hweight8(file->names & (BIT(m->name) - 1)),
		.state = HB_GROUP_STATE_NO_QUORUM, .report = hb_machine_report,
	};
	prandom_bytes_state(&hb_site.rnd, &life, sizeof(life));
	hb_quorum_start(&m->q, life, m->clock);
	for (name = 0; name < HB_NAMES; name++) {
		member = hb_machine_member(m, name);
		if (member >= 0)
			hb_quorum_contact(&m->q, member, HB_CONTACT_AWAITED,
					  m->clock);
		m->heard[name] = 0;
	}
	m->next = 0;
}

void hb_machine_boot(struct hb_machine *m, const struct hb_file *file)
{
	m->on = true;
	m->clock = 1000 * HB_MS;
	m->speed = HB_MS + hb_site_below(2) * (HB_MS / 50);
	memset(m->beat, 0, sizeof(m->beat));
	hb_machine_start(m, file);
}

bool hb_machine_apply(struct hb_machine *m, const struct hb_file *file)
{
	if (hb_file_equal(&m->file, file))
		return true;
	if (m->q.lease_state != HB_LEASE_STATE_NONE ||
	    hb_quorum_holders(&m->q, m->clock))
		return false;
	hb_machine_start(m, file);
	return true;
}

static void hb_machine_send(struct hb_machine *m, u8 name)
{
	struct hb_flight flight = { .from = m->name };
	int member = hb_machine_member(m, name);
	const struct hb_machine *to;
	struct hb_view view;

	m->beat[name] = m->clock + INTERVAL - HB_MS * (1 + hb_site_below(2));
	if (member >= 0) {
		hb_quorum_tell(&m->q, member, m->clock, &view);
		hb_view_write(GROUP, &view, flight.bytes);
		flight.len = hb_view_len(&view.terms);
	}
	for (; flight.to < (u8)HB_MACHINES; flight.to++) {
		to = &hb_site.machine[flight.to];
		if (!to->on || to->name != name || to->away || m->away ||
		    m->cut & BIT(flight.to) || hb_site.flights == HB_FLIGHTS ||
		    hb_site_below(100) < hb_site.loss)
			continue;
		flight.at = hb_site.now;
		if (hb_site_below(100) < hb_site.late)
			flight.at += hb_site_below(200) * HB_MS;
		hb_site.flight[hb_site.flights++] = flight;
	}
}

static void hb_machine_hear(struct hb_machine *m,
			    const struct hb_flight *flight)
{
	int member = hb_machine_member(m, flight->from);
	struct hb_view view;
	bool found;

	if (!m->on || member < 0)
		return;
	found = hb_view_find(GROUP, flight->bytes, flight->len, &view);
	if (hb_quorum_hear(&m->q, member, found ? &view : NULL, m->clock))
		m->next = 0;
	m->heard[flight->from] = m->clock;
}

/* The fence takes all of its time. */
static void hb_machine_step(struct hb_machine *m)
{
	struct hb_quorum *q = &m->q;
	unsigned int name;

	for (name = 0; name < HB_NAMES; name++) {
		if (!m->heard[name] ||
		    m->clock <= m->heard[name] + 3 * INTERVAL)
			continue;
		hb_quorum_contact(q, hb_machine_member(m, name),
				  HB_CONTACT_SILENT, m->clock);
		m->heard[name] = 0;
		m->next = 0;
	}
	if (m->clock >= m->next)
		m->next = hb_quorum_step(q, m->clock);
	if (q->lease_state == HB_LEASE_STATE_FENCING &&
	    m->clock >= q->lease_ns + q->terms.fence_us * 1000ULL) {
		q->lease_state = HB_LEASE_STATE_EXPIRED;
		m->news = true;
	}
}

static void hb_machine_run(struct hb_machine *m)
{
	unsigned int name;

	if (hb_machine_is_member(m))
		hb_machine_step(m);
	for (name = 0; name < HB_NAMES; name++) {
		if (name != m->name && m->clock >= m->beat[name])
			hb_machine_send(m, name);
	}
}

void hb_site_tick(void)
{
	struct hb_flight *flight;
	unsigned int i;

	hb_site.now += HB_MS;
	for (i = 0; i < HB_MACHINES; i++)
		hb_site.machine[i].clock += hb_site.machine[i].speed;
	for (i = hb_site.flights; i--; ) {
		flight = &hb_site.flight[i];
		if (flight->at > hb_site.now)
			continue;
		hb_machine_hear(&hb_site.machine[flight->to], flight);
		*flight = hb_site.flight[--hb_site.flights];
	}
	for (i = 0; i < HB_MACHINES; i++) {
		if (hb_site.machine[i].on)
			hb_machine_run(&hb_site.machine[i]);
	}
}
