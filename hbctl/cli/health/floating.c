// SPDX-License-Identifier: GPL-2.0
/* Does exactly one node answer for the floating addresses, and do the members
 * agree on them? forecast.c asks whether another one could take over.
 */
#include <stdlib.h>
#include <string.h>

#include "cli/health/groups.h"
#include "cli/health/symptom.h"
#include "plan/subnet.h"
#include "state/way.h"

#define SEE		"See 'hbctl group'."
#define LOST \
	"Bring the other members back. If they are off for good, see " \
	HB_LOST_MEMBERS "."
#define UNTIL_THEN	" Until then, it cannot take over."
#define FILE_AND_MODULE \
	"Give all members the same file and a module that knows virtual IPs"
#define SAME_FILE	FILE_AND_MODULE ", and " HB_APPLY_ON_EACH

void hb_holder_print(FILE *fp, const char *indent, const struct hb_forecast *f)
{
	const char *release = HB_FMT(hb_release_text, f->group);
	const char *move = HB_FMT(hb_move_text, f->group);
	struct hb_addr addr;

	if (f->group->tb[HB_A_GROUP_RUN])
		fprintf(fp, "%sunit %s %s\n", indent,
			HB_ATTR(f->group, HB_A_GROUP_RUN),
			HB_FMT(hb_forecast_text, f));
	hb_for_each_nested(address, f->group, HB_A_GROUP_ADDRESS) {
		addr = hb_floating_of(address);
		fprintf(fp, "%saddress %s %s\n", indent, HB_FLOATING(&addr),
			HB_FMT(hb_forecast_text, f));
	}
	if (move)
		fprintf(fp, "%sgroup %s has been on %s %s\n", indent,
			HB_ATTR(f->group, HB_A_GROUP_NAME),
			HB_ATTR(f->group, HB_A_GROUP_HOLDER), move);
	if (release)
		fprintf(fp, "%s%s %s\n", indent,
			HB_ATTR(f->group, HB_A_GROUP_HOLDER), release);
}

static const char *vacancy_remedy(const struct hb_groups *groups,
				  const struct hb_rec *group, char *buf,
				  size_t size)
{
	const struct hb_rec *vetoed = NULL;

	if (hb_group_lacks_most(group, groups))
		return LOST;
	/* A node that hears no quorum may only have found the real holder. */
	if (hb_group_heard(group, groups) < hb_uint(group, HB_A_GROUP_QUORUM) &&
	    !hb_uint(group, HB_A_GROUP_ALLOW_SPLIT_BRAIN))
		return SEE;
	hb_for_each(member, groups->members.v, groups->members.n) {
		if (!hb_member_is_in(*member, hb_str(group, HB_A_GROUP_NAME)) ||
		    hb_uint(*member, HB_A_MEMBER_CANDIDACY) !=
		    HB_CANDIDACY_IN_USE || hb_uint(*member, HB_A_MEMBER_WAITS))
			continue;
		/* This node comes first, because it can name the card. */
		if (!vetoed || (*member)->tb[HB_A_MEMBER_IN_USE_BY])
			vetoed = *member;
	}
	return vetoed ? hb_in_use_text(vetoed, buf, size) : SEE;
}

/* The unit, or else the first address */
static const char *vacant_text(const struct hb_rec *group, char *buf,
			       size_t size)
{
	struct hb_addr addr;

	if (group->tb[HB_A_GROUP_RUN])
		return hb_fmt_attr(group, HB_A_GROUP_RUN, buf, size);
	addr = hb_floating_of(hb_nested(group, HB_A_GROUP_ADDRESS, NULL));
	return hb_fmt_printf(buf, size, "%s", HB_FLOATING(&addr));
}

static void vacancy_add(struct hb_health *health, const struct hb_rec *group)
{
	const struct hb_list *members = &health->groups->members;
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME), *before = ":";
	char *text = NULL;
	size_t size;
	FILE *fp = hb_need(open_memstream(&text, &size));

	hb_for_each(member, members->v, members->n) {
		if (!hb_member_is_in(*member, hb_str(group, HB_A_GROUP_NAME)) ||
		    hb_uint(*member, HB_A_MEMBER_CANDIDACY) ==
		    HB_CANDIDACY_NOT_LISTED)
			continue;
		fprintf(fp, "%s %s %s", before,
			HB_ATTR(*member, HB_A_MEMBER_NAME),
			HB_CANDIDACY(group, *member));
		before = ",";
	}
	fclose(fp);
	hb_symptom_add(health, hb_uint(group, HB_A_GROUP_ADDRESS_DRY_RUN) ?
		       HB_WARNING : HB_CRITICAL, HB_PROBLEM_FLOATING, name,
		       HB_FMT(vacancy_remedy, health->groups, group),
		       "nobody %ss %s of group %s, as far as this node knows%s",
		       hb_hold_verb(group), HB_FMT(vacant_text, group), name,
		       (char *)hb_need(text));
	free(text);
}

/* The remedy if nobody has meant a member to be no candidate, or else NULL. A
 * member that is down, or was rolled back, has a symptom already.
 */
static const char *remedy_of(const struct hb_rec *member)
{
	switch (hb_uint(member, HB_A_MEMBER_CANDIDACY)) {
	case HB_CANDIDACY_NO_DEVICE:
	case HB_CANDIDACY_NO_LINK:
	case HB_CANDIDACY_CANNOT_INSTALL:
		return "See 'ip address' there." UNTIL_THEN;
	case HB_CANDIDACY_CUT_OFF:
		return "Check its cable, its switch port and its VLAN."
		       UNTIL_THEN;
	case HB_CANDIDACY_SERVICE:
		return "See 'hbctl service'." UNTIL_THEN;
	case HB_CANDIDACY_NO_FOLLOWER:
	case HB_CANDIDACY_NO_UNIT:
	case HB_CANDIDACY_UNIT_FAILED:
		return "See 'journalctl -u hb-units' there." UNTIL_THEN;
	case HB_CANDIDACY_UNHEARD:
		if (hb_uint(member, HB_A_MEMBER_STATE) != HB_MEMBER_STATE_UP ||
		    hb_uint(member, HB_A_MEMBER_ROLLED_BACK))
			break;
		return SAME_FILE;
	case HB_CANDIDACY_OTHER_MEMBERS:
		return SAME_FILE;
	}
	return NULL;
}

static void settings_examine(struct hb_health *health,
			     const struct hb_rec *group,
			     const struct hb_rec *member)
{
	static const struct {
		unsigned int attr;
		const char *words;
	} settings[] = {
		{ HB_A_MEMBER_OTHER_HOLDERS, "other Holders" },
		{ HB_A_MEMBER_OTHER_SERVICE,
		  "another Service or ServiceOptional" },
		{ HB_A_MEMBER_OTHER_PREEMPT, "another Preempt" },
	};
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);

	for (size_t i = 0; i < ARRAY_SIZE(settings); i++)
		if (hb_uint(member, settings[i].attr))
			hb_symptom_add(health, HB_WARNING, HB_PROBLEM_FLOATING,
				       name, HB_SAME_FILE,
				       "group %s: %s has %s than this node",
				       name, HB_ATTR(member, HB_A_MEMBER_NAME),
				       settings[i].words);
}

/* Would the holder normally reach this member on the device of an address? A
 * witness may be in another network, but then has no paths there to be down.
 */
static bool should_be_reached(const struct hb_health *health,
			      const struct hb_rec *member)
{
	switch (hb_uint(member, HB_A_MEMBER_CANDIDACY)) {
	case HB_CANDIDACY_NO_DEVICE:
	case HB_CANDIDACY_NO_LINK:
	case HB_CANDIDACY_UNHEARD:
		return false;
	default:
		return !hb_member_is_excused(health, member) &&
		       (hb_uint(member, HB_A_MEMBER_RANK) ||
			hb_uint(member, HB_A_MEMBER_PATHS_DOWN));
	}
}

static bool misses_a_member(const struct hb_health *health,
			    const struct hb_rec *holder)
{
	const struct hb_list *members = &health->groups->members;
	const char *group = hb_str(holder, HB_A_MEMBER_GROUP);

	hb_for_each(member, members->v, members->n)
		if (*member != holder && hb_member_is_in(*member, group) &&
		    should_be_reached(health, *member))
			return hb_uint(holder, HB_A_MEMBER_PATHS_DOWN) &&
			       hb_uint(holder, HB_A_MEMBER_NEIGHBOURS) !=
			       HB_ASK_RESULT_ANSWER;
	return false;
}

static bool waits_for_a_cut(const struct hb_rec *group)
{
	__u64 reason = hb_uint(group, HB_A_GROUP_RELEASE_REASON);

	return reason == HB_RELEASE_REASON_CUT_OFF ||
	       reason == HB_RELEASE_REASON_OVERLOAD;
}

/* A holder that waits for a better rank still serves, so that is a note. */
static void release_examine(struct hb_health *health,
			    const struct hb_rec *group)
{
	const char *release = HB_FMT(hb_release_text, group);
	const char *holder = HB_ATTR(group, HB_A_GROUP_HOLDER);
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);

	if (!release || !hb_group_floats(group) ||
	    hb_uint(group, HB_A_GROUP_RECALLED))
		return;
	if (waits_for_a_cut(group))
		hb_symptom_add(health, HB_CRITICAL, HB_PROBLEM_UNREACHABLE,
			       name,
			       "Check its switch port, its VLAN and its load. 'hbctl move' does not wait.",
			       "group %s: the holder %s %s", name, holder,
			       release);
	else
		hb_symptom_add(health, HB_NOTE, HB_PROBLEM_FLOATING, name,
			       "'hbctl move' does not wait.",
			       "group %s: the holder %s %s", name, holder,
			       release);
}

/* If another candidate shows that the network works, the holder lets go. Only
 * the holder knows whether one does.
 */
static void reach_examine(struct hb_health *health, const struct hb_rec *group,
			  const struct hb_rec *member)
{
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);
	const char *why = "and its own check says whether it lets go";

	if (hb_uint(group, HB_A_GROUP_HOLDS))
		why = "and hb cannot tell who is cut off";
	if (hb_group_floats(group) && !waits_for_a_cut(group) &&
	    !strcmp(hb_str(group, HB_A_GROUP_HOLDER),
		    hb_str(member, HB_A_MEMBER_NAME)) &&
	    misses_a_member(health, member))
		hb_symptom_add(health, HB_CRITICAL, HB_PROBLEM_UNREACHABLE,
			       name,
			       "Check the switch ports and the VLAN. If it is the holder that is cut off, run 'hbctl move'.",
			       "group %s: the holder %s reaches no member in the network of an address, %s",
			       name, HB_ATTR(member, HB_A_MEMBER_NAME), why);
}

static void member_examine(struct hb_health *health, const struct hb_rec *group,
			   const struct hb_rec *member)
{
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);
	const char *node = HB_ATTR(member, HB_A_MEMBER_NAME);

	settings_examine(health, group, member);
	reach_examine(health, group, member);
	if (hb_uint(member, HB_A_MEMBER_HANGS) &&
	    !strcmp(HB_ATTR(group, HB_A_GROUP_HOLDER), node))
		hb_symptom_add(health, HB_CRITICAL, HB_PROBLEM_FLOATING, name,
			       HB_SEE_HANG,
			       "group %s: the processes of the holder %s hang",
			       name, node);
	if (remedy_of(member) && group->tb[HB_A_GROUP_HOLDER] &&
	    !hb_member_is_excused(health, member) &&
	    !hb_member_is_serviced(health, group, member))
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_FLOATING, name,
			       remedy_of(member), "group %s: %s %s", name, node,
			       HB_CANDIDACY(group, member));
	/* Clients then look in vain for the addresses that this node knows. */
	if (hb_uint(member, HB_A_MEMBER_OTHER_ADDRESSES))
		hb_symptom_add(health,
			       strcmp(HB_ATTR(group, HB_A_GROUP_HOLDER), node) ?
			       HB_WARNING : HB_CRITICAL, HB_PROBLEM_FLOATING,
			       name, SAME_FILE,
			       "group %s: %s %s, but has another %s", name,
			       node, HB_CANDIDACY(group, member),
			       hb_held_settings(group));
}

static bool carries_heartbeats(struct hb_health *health,
			       const struct hb_rec *group, unsigned int ifindex)
{
	hb_for_each(peer, health->peers->v, health->peers->n) {
		if (!hb_member_find(&health->groups->members,
				    hb_str(group, HB_A_GROUP_NAME),
				    hb_str(*peer, HB_A_PEER_NAME)))
			continue;
		hb_for_each_path(path, *peer)
			if (hb_way_of(path).out == ifindex &&
			    !hb_path_is_spare(&health->exam, path))
				return true;
	}
	return false;
}

bool hb_is_among_holders(const struct hb_health *health,
			 const struct hb_rec *group)
{
	const struct hb_rec *self = NULL;

	if (health->node)
		self = hb_member_find(&health->groups->members,
				      hb_str(group, HB_A_GROUP_NAME),
				      hb_str(health->node, HB_A_NODE_NAME));
	return self && hb_uint(self, HB_A_MEMBER_RANK);
}

/* A cloud routes an address on the loopback, whatever the cables do. */
static bool is_watched(struct hb_health *health, const struct hb_rec *group,
		       const struct hb_rec *address)
{
	unsigned int ifindex = hb_uint(address, HB_A_ADDRESS_IFINDEX);

	return !hb_is_among_holders(health, group) ||
	       ifindex <= HB_LOOPBACK_IFINDEX ||
	       carries_heartbeats(health, group, ifindex);
}

static void addresses_examine(struct hb_health *health,
			      const struct hb_rec *group)
{
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);
	__u64 ifindex, last = 0;
	struct hb_addr addr;

	hb_for_each_nested(address, group, HB_A_GROUP_ADDRESS) {
		addr = hb_floating_of(address);
		ifindex = hb_uint(address, HB_A_ADDRESS_IFINDEX);
		if (address->tb[HB_A_ADDRESS_RIVAL])
			hb_symptom_add(health, HB_CRITICAL, HB_PROBLEM_CONFLICT,
				       name,
				       "Remove the address from that machine. If it runs hb, give it the same file.",
				       "another machine, with the MAC address %s, also answers for %s of group %s",
				       HB_ATTR(address, HB_A_ADDRESS_RIVAL),
				       HB_FLOATING(&addr), name);
		if (ifindex != last && hb_uint(group, HB_A_GROUP_HOLDS))
			hb_lossy_examine(health, group, address);
		if (ifindex != last && !is_watched(health, group, address))
			hb_symptom_add(health, HB_NOTE, HB_PROBLEM_CARRIER_ONLY,
				       name,
				       "Give each member an Address in that network.",
				       HB_CARRIER_ONLY, HB_FLOATING(&addr),
				       HB_ATTR(address, HB_A_ADDRESS_IFINDEX));
		last = ifindex;
	}
}

static void others_find(const struct hb_health *health, const char *group,
			struct hb_subnet_users *users)
{
	const struct hb_rec *member;
	struct hb_addr to;

	hb_for_each(peer, health->peers->v, health->peers->n) {
		member = hb_member_find(&health->groups->members, group,
					hb_str(*peer, HB_A_PEER_NAME));
		if (!member || !hb_uint(member, HB_A_MEMBER_RANK))
			continue;
		hb_for_each_path(path, *peer) {
			to = hb_path_to(path);
			hb_subnet_users_add(users, &to,
					    hb_str(*peer, HB_A_PEER_NAME));
		}
	}
}

/* The module trusts the name of a device. */
static void devices_examine(struct hb_health *health,
			    const struct hb_rec *group)
{
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);
	struct hb_subnet_users users = { };
	char doubt[HB_FMT_SIZE];
	struct hb_addr addr;

	if (!hb_is_among_holders(health, group))
		return;
	others_find(health, hb_str(group, HB_A_GROUP_NAME), &users);
	hb_subnet_users_add_floating(&users, health->groups);
	hb_for_each_nested(address, group, HB_A_GROUP_ADDRESS) {
		addr = hb_floating_of(address);
		if (hb_subnet_doubt(&health->exam.net, &users, &addr, doubt,
				    sizeof(doubt)))
			hb_symptom_add(health, HB_WARNING, HB_PROBLEM_FLOATING,
				       name,
				       "Correct the device, or take this node out of the Holders.",
				       "group %s: %s", name, doubt);
	}
	free(users.v);
}

/* Returns true if the addresses are on the silent partner in a pair. A node
 * that has just started may only lack its session.
 */
static bool partner_examine(struct hb_health *health,
			    const struct hb_rec *group)
{
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);
	struct hb_forecast f;
	bool holds;

	hb_health_forecast(health, group, &f);
	if (!hb_partner_lives(&f) || f.v[f.self].waits)
		return false;
	holds = hb_unheard_holder(&f) != HB_NO_MEMBER;
	hb_symptom_add(health, HB_CRITICAL, HB_PROBLEM_FLOATING, name,
		       "Compare the keys and the files of both, and look for a firewall that drops hb's UDP port, by default 7694.",
		       "group %s: %s lives%s, but is not heard", name,
		       HB_NAME_OF(&f, !f.self), holds ? " and holds" : "");
	return holds;
}

/* Each of them has a quorum of its own list, or they are a pair. */
static void holders_examine(struct hb_health *health,
			    const struct hb_rec *group)
{
	const struct hb_list *members = &health->groups->members;
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);
	const struct hb_rec *first = NULL;

	hb_for_each(member, members->v, members->n) {
		if (!hb_member_is_in(*member, hb_str(group, HB_A_GROUP_NAME)) ||
		    !hb_uint(*member, HB_A_MEMBER_HOLDS))
			continue;
		if (first)
			hb_symptom_add(health, HB_CRITICAL, HB_PROBLEM_FLOATING,
				       name,
				       "Stop hb on one of them. " HB_SAME_FILE,
				       "both %s and %s %s %s of group %s",
				       HB_ATTR(first, HB_A_MEMBER_NAME),
				       HB_ATTR(*member, HB_A_MEMBER_NAME),
				       hb_hold_verb(group),
				       HB_FMT(vacant_text, group), name);
		first = first ?: *member;
	}
}

static void group_examine(struct hb_health *health, const struct hb_rec *group)
{
	const struct hb_list *members = &health->groups->members;
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);

	if (!partner_examine(health, group) && !group->tb[HB_A_GROUP_HOLDER])
		vacancy_add(health, group);
	holders_examine(health, group);
	release_examine(health, group);
	addresses_examine(health, group);
	devices_examine(health, group);
	hb_for_each(member, members->v, members->n)
		if (hb_member_is_in(*member, hb_str(group, HB_A_GROUP_NAME)))
			member_examine(health, group, *member);
	if (hb_uint(group, HB_A_GROUP_ADDRESS_DRY_RUN))
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_DRY_RUN, name,
			       "After the trial, remove AddressDryRun.",
			       "group %s has AddressDryRun=yes, so no node gets its addresses",
			       name);
}

void hb_floating_examine(struct hb_health *health)
{
	hb_for_each(group, health->groups->list.v, health->groups->list.n)
		if (hb_group_elects(*group))
			group_examine(health, *group);
}
