// SPDX-License-Identifier: GPL-2.0
/* The forecast at its limits. Nothing is drawn here: the tests go through the
 * groups of two to six members, with each loss and each single change.
 */
#include "base/clock.h"

#include "../../daemons/check.h"
#include "answers.h"

#define count	__builtin_popcount

static struct hb_forecast f;

static bool is_majority(unsigned int some, unsigned int list)
{
	return 2 * count(some & list) > count(list);
}

static int settle(void)
{
	cluster_run(2 * LEASE_MS);
	return cluster_run(LEASE_MS / 5);
}

/* The nodes @lacking do not have node @one in their list. All ranks are equal,
 * so the names decide. Returns the holder.
 */
static int cluster_begin(int n, int one, unsigned int lacking)
{
	cluster_reset();
	for (int i = 0; i < n; i++) {
		machines[i].list = BIT(n) - 1;
		if (lacking & BIT(i))
			machines[i].list &= ~BIT(one);
		machines[i].rank = 1;
		cluster_boot(i);
	}
	cluster_skip_wait();
	return settle();
}

/* A rule that looks at one member too many finds the best of all candidates. */
static void stranger_add(void)
{
	f.v[f.n] = f.v[f.self];
	f.v[f.n].rank = 0;
	f.v[f.n].votes = true;
	f.v[f.n].replica = true;
	for (int i = 0; i <= f.n; i++) {
		f.v[i].list |= HB_MEMBER(f.n);
		f.v[i].backers |= HB_MEMBER(f.n);
	}
}

TEST(each_loss_leaves_the_first_member_of_a_majority)
{
	for (int n = 2; n <= NODES; n++) {
		unsigned int all = BIT(n) - 1;

		CHECK(cluster_begin(n, 0, 0) == 0);
		forecast_read(&f, n - 1);
		stranger_add();
		for (unsigned int left = 0; left <= all; left++) {
			int first = is_majority(left, all) ?
				    __builtin_ctz(left) : HB_NO_MEMBER;

			CHECK(hb_forecast_holder(&f, all & ~left) == first);
			CHECK((int)hb_forecast_votes(&f, all & ~left) ==
			      count(left));
		}
		CHECK(hb_forecast_critical(&f) == (n == 2 ? 0 : HB_NO_MEMBER));
	}
}

/* tests/unit/limits_backing_kunit.c demands the same of the module's rules. */
static bool may_hold(unsigned int left, unsigned int all, int one,
		     unsigned int lacking)
{
	unsigned int fewer = all & ~BIT(one);

	return is_majority(left & ~lacking, all) ||
	       is_majority(left & lacking, fewer) ||
	       (is_majority(left, all) && is_majority(left, fewer));
}

static void change_check(int n, int one, unsigned int lacking)
{
	int holder = cluster_begin(n, one, lacking), next = NO_NODE;
	unsigned int all = BIT(n) - 1;
	bool asked = false;

	CHECK(holder != NO_NODE);
	for (int node = 0; node < n; node++) {
		forecast_read(&f, node);
		/* The lists can keep a node from hearing the holder. */
		if (cluster_holder(node) != NO_NODE)
			CHECK(hb_forecast_holder(&f, 0) ==
			      hb_forecast_find(&f, names[holder]));
		/* Only the others exchange ballots with all nodes. */
		if (node == one || lacking & BIT(node))
			continue;
		for (unsigned int left = 0; left <= all; left++)
			CHECK((hb_forecast_holder(&f, all & ~left) !=
			       HB_NO_MEMBER) ==
			      may_hold(left, all, one, lacking));
		next = hb_forecast_successor(&f);
		asked = true;
	}
	machines[holder].list = 0;
	CHECK(!asked || settle() == next);
}

TEST(each_change_of_the_members_is_foreseen_with_each_loss)
{
	for (int n = 3; n <= NODES; n++)
		for (int one = 0; one < n; one++)
			for (unsigned int lacking = 0; lacking < BIT(n); lacking++)
				if (!(lacking & BIT(one)))
					change_check(n, one, lacking);
}

/* The tests below write the answers themselves. */

static struct hb_rec *member[HB_MEMBERS_MAX + 1];

static void forecast(void)
{
	hb_forecast_read(&f, answers.group, &answers.groups, &answers.peers,
			 names[0]);
}

/* A group without a holder, between the members of two with similar names */
static struct hb_rec *group_of(int n)
{
	struct hb_rec *group = group_add();
	char name[16];

	set(group, HB_A_GROUP_ADDRESS, 0);
	set(group, HB_A_GROUP_MEMBERS, n);
	set(group, HB_A_GROUP_QUORUM, n / 2 + 1);
	set(member_add("we", names[1]), HB_A_MEMBER_CANDIDACY,
	    HB_CANDIDACY_IN_USE);
	for (int i = 0; i < n; i++) {
		snprintf(name, sizeof(name), "x%02d", i);
		member[i] = member_add(GROUP, i < NODES ? names[i] : name);
		set(member[i], HB_A_MEMBER_CANDIDACY, HB_CANDIDACY_CANDIDATE);
	}
	member_add(GROUP "-1", names[0]);
	return group;
}

static bool is(char *text, const char *wanted)
{
	bool same = !strcmp(text, wanted);

	if (!same)
		printf("# %s\n", text);
	free(text);
	return same;
}

TEST(half_of_the_members_are_not_most)
{
	for (int n = 2; n <= NODES; n++) {
		struct hb_rec *group = group_of(n);

		for (int heard = n - 1; heard; heard--) {
			set(member[heard], HB_A_MEMBER_STATE,
			    HB_MEMBER_STATE_SILENT);
			CHECK(hb_group_lacks_most(group, &answers.groups) ==
			      (heard <= n - heard));
			CHECK(strstr(HB_FMT(hb_heard_text, group,
					    &answers.groups),
				     heard > 1 ? "web are" : "web is"));
		}
		/* A new member finds the holder on the network. */
		set(member[0], HB_A_MEMBER_CANDIDACY, HB_CANDIDACY_IN_USE);
		CHECK(!hb_group_lacks_most(group, &answers.groups));
	}
}

TEST(the_largest_group_needs_33_members)
{
	group_of(HB_MEMBERS_MAX);
	forecast();
	CHECK(hb_forecast_holder(&f, HB_MEMBER(31) - 1) == 31);
	CHECK(hb_forecast_holder(&f, HB_MEMBER(32) - 1) == HB_NO_MEMBER);
	/* A later module may allow more. */
	member_add(GROUP, "y");
	forecast();
	CHECK(f.n == HB_MEMBERS_MAX);
}

/* If the module does not tell of a confirmation, the age of the peer has to. */
TEST(a_member_waits_for_a_lease_time_after_it_appears)
{
	struct hb_rec *group = group_of(3), *peer;

	set(group, HB_A_GROUP_FENCE, HB_FENCE_CGROUP);
	set(group, HB_A_GROUP_LEASE_TIME_US, 100000);
	set(peer_add(names[2]), HB_A_PEER_SINCE_NS, NS_PER_SEC * 60);
	peer = peer_add(names[1]);
	for (int early = 0; early <= 1; early++) {
		set(peer, HB_A_PEER_SINCE_NS, 103 * NS_PER_MS - early);
		forecast();
		CHECK((int)hb_forecast_votes(&f, 0) == 3 - early);
	}
}

static bool needs_votes(void)
{
	forecast();
	return hb_group_needs_votes(&f);
}

TEST(a_group_with_addresses_needs_votes_only_for_leases)
{
	struct hb_rec *group = group_of(3);

	CHECK(!needs_votes());
	set(member[2], HB_A_MEMBER_LEASE, 1);
	CHECK(needs_votes());
	set(member[2], HB_A_MEMBER_LEASE, 0);
	set(group, HB_A_GROUP_FENCE, HB_FENCE_CGROUP);
	CHECK(needs_votes());
	set_name(member[0], HB_A_MEMBER_NAME, "We");
	CHECK(!needs_votes());
}

TEST(only_a_subject_that_the_others_can_outvote_needs_votes)
{
	for (int n = 2; n <= NODES; n++) {
		struct hb_rec *group = group_of(n);

		for (int subject = 0; subject < n; subject++) {
			set_name(group, HB_A_GROUP_SUBJECT, names[subject]);
			CHECK(needs_votes() == (!subject && n > 2));
		}
	}
}

TEST(a_successor_without_its_service_is_no_standby)
{
	set_name(group_of(3), HB_A_GROUP_HOLDER, names[0]);
	set(member[1], HB_A_MEMBER_DEMOTED, 1);
	forecast();
	CHECK(hb_forecast_standby(&f) == 2);
	set(member[2], HB_A_MEMBER_DEMOTED, 1);
	forecast();
	CHECK(hb_forecast_successor(&f) == 1);
	CHECK(hb_forecast_standby(&f) == HB_NO_MEMBER);
}

TEST(a_successor_that_ails_is_no_standby)
{
	set_name(group_of(3), HB_A_GROUP_HOLDER, names[0]);
	set(member[1], HB_A_MEMBER_DEMOTED, 1);
	set(member[1], HB_A_MEMBER_PATHS_DOWN, 1);
	set(member[2], HB_A_MEMBER_DEMOTED, 1);
	forecast();
	CHECK(hb_forecast_standby(&f) == 1);
	set(member[1], HB_A_MEMBER_NEIGHBOURS, HB_ASK_RESULT_SILENT);
	forecast();
	CHECK(hb_forecast_successor(&f) == 1);
	CHECK(hb_forecast_standby(&f) == HB_NO_MEMBER);
	set(member[1], HB_A_MEMBER_NEIGHBOURS, HB_ASK_RESULT_ANSWER);
	set(member[1], HB_A_MEMBER_HANGS, 1);
	forecast();
	CHECK(hb_forecast_standby(&f) == HB_NO_MEMBER);
}

TEST(each_replica_holds_only_after_a_change_of_the_leader)
{
	for (int n = 3; n <= NODES; n++) {
		set_name(group_of(n), HB_A_GROUP_HOLDER, names[0]);
		for (int i = 1; i < n; i++)
			set(member[i], HB_A_MEMBER_CANDIDACY,
			    HB_CANDIDACY_NOT_LEADER);
		forecast();
		CHECK(hb_forecast_successor(&f) == 1);
		hb_forecast_keep_leader(&f);
		CHECK(hb_forecast_successor(&f) == HB_NO_MEMBER);
	}
}

/* Of three members, node 1 has added a fourth, which this node cannot see. */
TEST(a_longer_list_counts_the_backer_that_only_it_knows)
{
	for (int backers = 3; backers <= 4; backers++) {
		set_name(group_of(3), HB_A_GROUP_HOLDER, names[0]);
		set(member[2], HB_A_MEMBER_CANDIDACY, HB_CANDIDACY_NOT_LISTED);
		set(member[1], HB_A_MEMBER_ITS_MEMBERS, 4);
		set(member[1], HB_A_MEMBER_ITS_QUORUM, 3);
		set(member[1], HB_A_MEMBER_BACKER_COUNT, backers);
		forecast();
		CHECK(hb_forecast_successor(&f) ==
		      (backers == 4 ? 1 : HB_NO_MEMBER));
	}
}

static bool says(enum hb_candidacy candidacy, const char *words)
{
	set(member[1], HB_A_MEMBER_CANDIDACY, candidacy);
	return strstr(HB_CANDIDACY(answers.group, member[1]), words);
}

TEST(each_candidacy_has_its_words)
{
	const struct hb_attr *attr;
	unsigned int known;

	group_of(3);
	attr = &member[1]->set->attrs[HB_A_MEMBER_CANDIDACY];
	known = attr->names->n;
	for (unsigned int i = 0; i <= known; i++)
		CHECK(says(i, "is not a candidate") == (i == known));
	CHECK(says(HB_CANDIDACY_UNHEARD, "has another hb.conf"));
	set(member[1], HB_A_MEMBER_STATE, HB_MEMBER_STATE_SILENT);
	CHECK(says(HB_CANDIDACY_UNHEARD, "is not heard"));
	set(member[1], HB_A_MEMBER_WAITS, 1);
	for (unsigned int i = 0; i < known; i++)
		CHECK(says(i, "is starting") == (i == HB_CANDIDACY_STARTING ||
						 i == HB_CANDIDACY_NOT_LISTED ||
						 i == HB_CANDIDACY_IN_USE));
}

TEST(the_last_rank_is_not_distant)
{
	group_of(3);
	set(member[1], HB_A_MEMBER_ITS_RANK, HB_MEMBERS_MAX);
	CHECK(says(HB_CANDIDACY_CANDIDATE, "is a candidate"));
	set(member[1], HB_A_MEMBER_ITS_RANK, HB_MEMBERS_MAX + 1);
	CHECK(says(HB_CANDIDACY_CANDIDATE, "round trips"));
}

#define FIVE								\
	"Web is not heard, and web has other settings, and "		\
	"web-1 is not heard, and web-1.a is not heard, and web-10 is not heard"

TEST(five_reasons_are_named)
{
	group_of(7);
	set(member[1], HB_A_MEMBER_DIFFERENCE, HB_DIFFERENCE_QUORUM);
	for (int i = 0; i < 7; i++) {
		if (i != 1)
			set(member[i], HB_A_MEMBER_STATE,
			    HB_MEMBER_STATE_SILENT);
		forecast();
		if (i >= 4)
			CHECK(is(hb_forecast_why_no_votes(&f, 0),
				 i == 4 ? FIVE : FIVE ", and so on"));
	}
}

TEST(two_members_with_different_lists_are_named_once)
{
	group_of(3);
	set(member[2], HB_A_MEMBER_ITS_MEMBERS, 4);
	for (int witness = 1; witness <= 2; witness++) {
		forecast();
		CHECK(is(hb_forecast_why(&f, HB_MEMBER(0), NULL), witness == 1 ?
			 "web and web-1 have different Nodes" :
			 "web-1 and web have different Nodes"));
		set(member[1], HB_A_MEMBER_CANDIDACY, HB_CANDIDACY_NOT_LISTED);
	}
}

TEST(each_reason_of_a_move_is_planned_or_not_and_has_its_words)
{
	const unsigned int planned =
		BIT(HB_MOVE_REASON_COMMAND) | BIT(HB_MOVE_REASON_REBOOT) |
		BIT(HB_MOVE_REASON_MAINTENANCE) | BIT(HB_MOVE_REASON_STOP) |
		BIT(HB_MOVE_REASON_SETTINGS);
	struct hb_rec *group = group_of(3);
	unsigned int known = group->set->attrs[HB_A_GROUP_MOVE_REASON].names->n;

	set(group, HB_A_GROUP_HOLDER_SINCE_NS, 0);
	set_name(group, HB_A_GROUP_HOLDER, "web-10");
	set_name(group, HB_A_GROUP_FORMER_HOLDER, "web-1");
	for (unsigned int i = 0; i <= known; i++) {
		set(group, HB_A_GROUP_MOVE_REASON, i);
		CHECK(hb_move_is_planned(i) == !!(planned & BIT(i)));
		CHECK(!!strstr(HB_FMT(hb_move_text, group), "because web-1 ") ==
		      (i >= HB_MOVE_REASON_DEATH && i < known));
	}
}
