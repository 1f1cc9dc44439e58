// SPDX-License-Identifier: GPL-2.0
/* Notes about the tables of the kernel that can become too small for the paths.
 * A path that has failed for this reason has its advice instead.
 */
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "cli/doctor/doctor.h"

#define UNTRACK \
	"Let the firewall accept UDP ports %u and %u in any state, then load %s."

static bool has_cause(const struct hb_exam *exam, enum hb_cause cause)
{
	hb_for_each_symptom(advice, &exam->found)
		if (advice->cause == cause)
			return true;
	return false;
}

static bool is_tracked(const struct hb_rec *peer)
{
	struct hb_way way;

	if (!hb_peer_is_bfd(peer))
		return false;
	hb_for_each_path(path, peer) {
		way = hb_way_of(path);
		if (hb_conntrack_has(&way))
			return true;
	}
	return false;
}

/* BFD sends from another port than it listens on, so its entries never see a
 * reply, and a full table drops them first. Those of nodes are safe.
 */
static void check_conntrack(struct hb_doctor *doc, const struct hb_list *peers)
{
	struct hb_conntrack table = hb_conntrack_read();

	/* A question would load connection tracking if the kernel has none. */
	for (size_t i = 0; table.used && i < peers->n; i++) {
		if (!is_tracked(peers->v[i]))
			continue;
		hb_doctor_note(doc, HB_PROBLEM_NETWORK,
			       HB_HOW(UNTRACK, HB_BFD_PORT,
				      HB_BFD_MULTIHOP_PORT, HB_NOTRACK),
			       "BFD needs room in the conntrack table, so its sessions end if connections fill it. %lu of %lu entries are in use",
			       table.used, table.limit);
		return;
	}
}

static bool uses_version(const struct hb_list *peers, unsigned int len)
{
	for (size_t i = 0; i < peers->n; i++)
		hb_for_each_path(path, peers->v[i])
			if (hb_path_to(path).len == len)
				return true;
	return false;
}

static void check_neighbours(struct hb_doctor *doc, const struct hb_list *peers,
			     unsigned int len)
{
	struct hb_neighbours table;

	if (!uses_version(peers, len))
		return;
	hb_neighbours_read(&table, len);
	free(table.v);
	if (!hb_table_is_crowded(table.used, table.limit))
		return;
	hb_doctor_note(doc, HB_PROBLEM_NETWORK,
		       HB_HOW("Raise the sysctl %s.", table.sysctl),
		       "The neighbour table has %zu entries and a limit of %zu, so a path may find no room there",
		       table.used, table.limit);
}

void hb_doctor_tables(struct hb_doctor *doc, const struct hb_health *health)
{
	if (!has_cause(&health->exam, HB_CAUSE_CONNTRACK))
		check_conntrack(doc, health->peers);
	if (has_cause(&health->exam, HB_CAUSE_NEIGHBOURS))
		return;
	check_neighbours(doc, health->peers, 4);
	check_neighbours(doc, health->peers, 16);
}
