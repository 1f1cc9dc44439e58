// SPDX-License-Identifier: GPL-2.0
/* The states, Polls and intervals of a BFD session: RFC 5880, section 6.8. */
#include <kunit/test.h>

#include "wire/bfd-session.h"

#define ADMIN	HB_BFD_STATE_ADMIN_DOWN
#define DOWN	HB_BFD_STATE_DOWN
#define INIT	HB_BFD_STATE_INIT
#define UP	HB_BFD_STATE_UP
#define P	HB_BFD_F_POLL
#define F	HB_BFD_F_FINAL
#define MS	1000U

static bool hb_bfd_set(struct hb_bfd_session *s, u32 tx_ms, u32 rx_ms)
{
	return hb_bfd_session_set(s, &(struct hb_bfd_terms) {
		.times = { tx_ms * MS, rx_ms * MS }, .multiplier = 3,
	});
}

/* The peer would send and receive every millisecond. */
static bool hb_bfd_hears(struct hb_bfd_session *s, u8 state, u8 flags)
{
	return hb_bfd_session_hear(s, &(struct hb_bfd_pdu) {
		.state = state, .flags = flags, .multiplier = 5, .mine = 2,
		.yours = 1, .tx_us = MS, .rx_us = MS,
	});
}

/* With 100 ms in both directions, and without a Poll */
static struct hb_bfd_session hb_bfd_in(u8 state)
{
	struct hb_bfd_session s;

	hb_bfd_session_init(&s, 1);
	hb_bfd_set(&s, 100, 100);
	if (state == ADMIN)
		hb_bfd_session_force(&s, ADMIN, HB_BFD_DIAGNOSTIC_ADMIN_DOWN,
				     true);
	if (state >= INIT)
		hb_bfd_hears(&s, DOWN, 0);
	if (state == UP) {
		hb_bfd_hears(&s, UP, 0);
		hb_bfd_hears(&s, UP, F);
		hb_bfd_hears(&s, UP, 0);
	}
	return s;
}

static struct hb_bfd_pdu hb_bfd_says(const struct hb_bfd_session *s, bool final)
{
	struct hb_bfd_pdu pdu;

	hb_bfd_session_say(s, final, &pdu);
	return pdu;
}

/* What packets say, and what is in force */
#define EXPECT_TIMES(_s, _flags, _told_tx, _told_rx, _tx, _rx) do {	\
	const struct hb_bfd_session *__s = (_s);			\
	struct hb_bfd_pdu __pdu = hb_bfd_says(__s, false);		\
									\
	KUNIT_EXPECT_EQ(test, __pdu.flags, _flags);			\
	KUNIT_EXPECT_EQ(test, __pdu.tx_us, (_told_tx) * MS);		\
	KUNIT_EXPECT_EQ(test, __pdu.rx_us, (_told_rx) * MS);		\
	KUNIT_EXPECT_EQ(test, hb_bfd_session_tx_us(__s), (_tx) * MS);	\
	KUNIT_EXPECT_EQ(test, hb_bfd_session_rx_us(__s), (_rx) * MS);	\
} while (0)

static void hb_bfd_begins_down_and_slow(struct kunit *test)
{
	const struct hb_bfd_pdu want = {
		.state = DOWN, .multiplier = 3, .mine = 1,
		.tx_us = 1000 * MS, .rx_us = 100 * MS,
	};
	struct hb_bfd_session s = hb_bfd_in(DOWN);
	struct hb_bfd_pdu pdu = hb_bfd_says(&s, false);

	KUNIT_EXPECT_MEMEQ(test, &pdu, &want, sizeof(pdu));
	KUNIT_EXPECT_EQ(test, s.remote.rx_us, 1);
	KUNIT_EXPECT_TRUE(test, hb_bfd_set(&s, 2000, 10));
	EXPECT_TIMES(&s, P, 2000, 10, 2000, 10);
}

static void hb_bfd_state_table(struct kunit *test)
{
	/* A row for our state, and a column for the peer's */
	static const u8 next[4][4] = {
		[ADMIN] = { ADMIN, ADMIN, ADMIN, ADMIN },
		[DOWN]	= { DOWN, INIT, UP, DOWN },
		[INIT]	= { DOWN, INIT, UP, UP },
		[UP]	= { DOWN, DOWN, UP, UP },
	};
	static const u8 diag[4][4] = {
		[ADMIN] = { 7, 7, 7, 7 },
		[INIT]	= { 3, 0, 0, 0 },
		[UP]	= { 3, 3, 0, 0 },
	};
	struct hb_bfd_session s;
	int ours, theirs;

	for (ours = ADMIN; ours <= UP; ours++) {
		for (theirs = ADMIN; theirs <= UP; theirs++) {
			s = hb_bfd_in(ours);
			KUNIT_EXPECT_EQ(test, hb_bfd_hears(&s, theirs, 0),
					next[ours][theirs] != ours);
			KUNIT_EXPECT_EQ(test, s.state, next[ours][theirs]);
			KUNIT_EXPECT_EQ(test, s.diag, diag[ours][theirs]);
			KUNIT_EXPECT_EQ(test, hb_bfd_says(&s, false).yours, 2);
		}
	}
}

static void hb_bfd_silence_in_each_state(struct kunit *test)
{
	static const u8 diag[] = { [ADMIN] = 7, [INIT] = 1, [UP] = 1 };
	struct hb_bfd_session s;
	int state;

	for (state = ADMIN; state <= UP; state++) {
		s = hb_bfd_in(state);
		hb_bfd_hears(&s, state == INIT ? DOWN : UP, HB_BFD_F_DEMAND);
		KUNIT_EXPECT_EQ(test, hb_bfd_session_expire(&s), state >= INIT);
		KUNIT_EXPECT_EQ(test, s.state, state == ADMIN ? ADMIN : DOWN);
		KUNIT_EXPECT_EQ(test, s.diag, diag[state]);
		KUNIT_EXPECT_EQ(test, hb_bfd_says(&s, false).yours, 0);
		KUNIT_EXPECT_EQ(test, s.remote.rx_us, 1);
		KUNIT_EXPECT_EQ(test, hb_bfd_session_tx_us(&s), 1000 * MS);
		KUNIT_EXPECT_TRUE(test, hb_bfd_session_is_periodic(&s));
	}
}

static void hb_bfd_up_is_fast_at_once(struct kunit *test)
{
	struct hb_bfd_session s = hb_bfd_in(INIT);

	EXPECT_TIMES(&s, 0, 1000, 100, 1000, 100);
	hb_bfd_hears(&s, UP, 0);
	EXPECT_TIMES(&s, P, 100, 100, 100, 100);
	KUNIT_EXPECT_EQ(test, hb_bfd_says(&s, true).flags, F);
}

static void hb_bfd_risky_changes_wait(struct kunit *test)
{
	struct hb_bfd_session s = hb_bfd_in(UP);

	KUNIT_EXPECT_FALSE(test, hb_bfd_set(&s, 100, 100));
	KUNIT_EXPECT_TRUE(test, hb_bfd_set(&s, 200, 50));
	hb_bfd_hears(&s, UP, P);
	EXPECT_TIMES(&s, P, 200, 50, 100, 100);
	hb_bfd_hears(&s, UP, F);
	EXPECT_TIMES(&s, 0, 200, 50, 200, 50);
}

static void hb_bfd_safe_changes_do_not_wait(struct kunit *test)
{
	struct hb_bfd_session s = hb_bfd_in(UP);

	KUNIT_EXPECT_TRUE(test, hb_bfd_set(&s, 50, 200));
	EXPECT_TIMES(&s, P, 50, 200, 50, 200);
}

/* The second Final answers the first Poll too. */
static void hb_bfd_one_poll_at_a_time(struct kunit *test)
{
	struct hb_bfd_session s = hb_bfd_in(UP);

	hb_bfd_set(&s, 200, 100);
	KUNIT_EXPECT_FALSE(test, hb_bfd_set(&s, 400, 100));
	EXPECT_TIMES(&s, P, 200, 100, 100, 100);
	hb_bfd_hears(&s, UP, F);
	hb_bfd_hears(&s, UP, F);
	EXPECT_TIMES(&s, 0, 200, 100, 200, 100);
	KUNIT_EXPECT_TRUE(test, hb_bfd_hears(&s, UP, 0));
	EXPECT_TIMES(&s, P, 400, 100, 200, 100);
}

static void hb_bfd_down_waits_for_no_final(struct kunit *test)
{
	struct hb_bfd_session s = hb_bfd_in(UP);

	hb_bfd_set(&s, 200, 50);
	hb_bfd_set(&s, 3000, 20);
	hb_bfd_hears(&s, DOWN, 0);
	EXPECT_TIMES(&s, P, 3000, 20, 3000, 20);
}

static void hb_bfd_held_down(struct kunit *test)
{
	struct hb_bfd_session s = hb_bfd_in(UP);
	int theirs;

	KUNIT_EXPECT_TRUE(test, hb_bfd_session_force(&s, DOWN, 5, true));
	KUNIT_EXPECT_FALSE(test, hb_bfd_session_force(&s, DOWN, 5, true));
	for (theirs = ADMIN; theirs <= UP; theirs++)
		KUNIT_EXPECT_FALSE(test, hb_bfd_hears(&s, theirs, F));
	KUNIT_EXPECT_EQ(test, s.diag, 5);
	EXPECT_TIMES(&s, 0, 1000, 100, 1000, 100);
	KUNIT_EXPECT_TRUE(test, hb_bfd_session_force(&s, DOWN, 0, false));
	EXPECT_TIMES(&s, P, 1000, 100, 1000, 100);
	hb_bfd_hears(&s, INIT, F);
	KUNIT_EXPECT_EQ(test, s.state, UP);
}

static void hb_bfd_when_nothing_is_sent(struct kunit *test)
{
	struct hb_bfd_session s = hb_bfd_in(UP);

	hb_bfd_hears(&s, INIT, HB_BFD_F_DEMAND);
	KUNIT_EXPECT_TRUE(test, hb_bfd_session_is_periodic(&s));
	hb_bfd_hears(&s, UP, HB_BFD_F_DEMAND);
	KUNIT_EXPECT_FALSE(test, hb_bfd_session_is_periodic(&s));
	hb_bfd_set(&s, 50, 100);
	KUNIT_EXPECT_TRUE(test, hb_bfd_session_is_periodic(&s));
	s.remote.rx_us = 0;
	KUNIT_EXPECT_FALSE(test, hb_bfd_session_is_periodic(&s));
	s.terms.passive = true;
	KUNIT_EXPECT_TRUE(test, hb_bfd_session_may_send(&s));
	hb_bfd_session_expire(&s);
	KUNIT_EXPECT_FALSE(test, hb_bfd_session_may_send(&s));
}

static struct kunit_case hb_bfd_session_cases[] = {
	KUNIT_CASE(hb_bfd_begins_down_and_slow),
	KUNIT_CASE(hb_bfd_state_table),
	KUNIT_CASE(hb_bfd_silence_in_each_state),
	KUNIT_CASE(hb_bfd_up_is_fast_at_once),
	KUNIT_CASE(hb_bfd_risky_changes_wait),
	KUNIT_CASE(hb_bfd_safe_changes_do_not_wait),
	KUNIT_CASE(hb_bfd_one_poll_at_a_time),
	KUNIT_CASE(hb_bfd_down_waits_for_no_final),
	KUNIT_CASE(hb_bfd_held_down),
	KUNIT_CASE(hb_bfd_when_nothing_is_sent),
	{}
};

static struct kunit_suite hb_bfd_session_suite = {
	.name = "hb_bfd_session",
	.test_cases = hb_bfd_session_cases,
};

kunit_test_suite(hb_bfd_session_suite);
