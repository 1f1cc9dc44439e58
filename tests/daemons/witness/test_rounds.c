// SPDX-License-Identifier: GPL-2.0
/* When hb-witness wakes, judges and logs, and in which order it reads its clock
 * and its socket. The test is the machine and the servers.
 */
// Links: daemons/witness/groups.c daemons/witness/hear.c daemons/witness/report.c
// Links: daemons/witness/send.c daemons/witness/witness.c daemons/witness/module/pure.c
// Links: common/base/array.c common/base/message.c common/base/text.c common/base/typed.c -lb2
// Links: -lsodium
#include "base/message.h"
#include "daemons/witness/witness.h"
#include "tests/daemons/check.h"
#include "wire/ballot.h"

#define MS	((u64)NSEC_PER_MSEC)
#define PEER(name) \
	{ name, .n_addresses = 1, .port = 1, .n_keys = 1, .interval_us = 100000, .multiplier = 10 }

static struct config_peer peers[] = { PEER("a"), PEER("b"), PEER("c"), PEER("d") };

static struct config_group web = {
	"web", .member = { { "a", "", 1 }, { "b", "", 2 }, { "w", "", 0 } },
	.val = { [HB_A_GROUP_QUORUM] = 2, [HB_A_GROUP_LEASE_TIME_US] = 300000 },
	.n_members = 3, .n_addresses = 1,
};

static const struct config config = {
	"w", .peers = peers, .n_peers = ARRAY_SIZE(peers), .groups = &web, .n_groups = 1,
};

/* @pdu: its next header. @got: the last packet for it. */
static struct server {
	struct hb_pdu pdu, got;
	struct hb_keyring keys;
	struct peer *peer;
	u64 got_ns;
} servers[ARRAY_SIZE(peers)], *const a = servers;

static struct witness w;

/* @copies: how often @packet waits. @stop_ns: a stop inside the next receive. */
static struct {
	u64 now, next, dice, stop_ns;
	u8 packet[HB_WIRE_MAX_LEN], sender;
	size_t len;
	int copies, lines;
	const char *awaited;
} t = { 1000 * MS };

u64 system_now(void)
{
	return t.now;
}

u64 system_random(void)
{
	return t.dice += 0x9e3779b97f4a7c15ULL;
}

unsigned int system_backlog(void)
{
	return 0;
}

ssize_t system_receive(u8 *buf, size_t size, struct route *from)
{
	t.now += t.stop_ns;
	t.stop_ns = 0;
	if (!t.copies || t.len > size)
		return -1;
	t.copies--;
	*from = (struct route){ .remote.sin6_port = htons(1) };
	from->remote.sin6_addr.s6_addr[0] = t.sender;
	memcpy(buf, t.packet, t.len);
	return t.len;
}

/* NOLINTBEGIN(misc-unused-parameters) */

int system_send(const u8 *buf, size_t len, const struct route *to)
{
	struct hb_pdu pdu;

	CHECK(!hb_wire_decode(buf, len, &pdu));
	hb_for_each(s, servers, ARRAY_SIZE(servers)) {
		if (s->pdu.src == pdu.dst) {
			s->got = pdu;
			s->got_ns = t.now;
		}
	}
	return 0;
}

static void line_take(void *arg, int code, const struct hb_place *at, const char *text)
{
	t.lines += t.awaited && strstr(text, t.awaited);
}

/* NOLINTEND(misc-unused-parameters) */

static void round_take(void)
{
	t.next = witness_round(&w);
}

static void start(void)
{
	static struct hb_listener log = { line_take };
	struct server *s;

	hb_listen(&log);
	witness_start(&w, &config);
	for_each_peer(p, &w) {
		s = &servers[p->config - peers];
		s->peer = p;
		s->pdu = (struct hb_pdu){
			.type = HB_WIRE_BEAT, .flags = HB_WIRE_F_TAG, .src = p->id,
			.dst = w.id, .session = 1, .interval_us = 100000,
			.min_rx_us = 100000, .multiplier = 10,
		};
		hb_auth_set_key(&s->keys, 0, p->config->key[0], p->id, w.id);
	}
	round_take();
}

/* Only the rounds that the witness asks for */
static void pass(u64 ms)
{
	u64 until_ns = t.now + ms * MS;

	while (t.next <= until_ns) {
		t.now = max(t.now, t.next);
		round_take();
	}
	t.now = until_ns;
}

/* The nanoseconds until a condition holds, which must be within a minute */
#define NS_UNTIL(condition) ({				\
	u64 from_ns = t.now;				\
							\
	while (!(condition)) {				\
		CHECK(t.next < from_ns + 60000 * MS);	\
		t.now = max(t.now, t.next);		\
		round_take();				\
	}						\
	t.now - from_ns;				\
})

static void packet_put(struct server *s, const struct hb_wire_ballot *ballot)
{
	struct hb_pdu pdu;

	s->pdu.seq++;
	s->pdu.sent_us = t.now / NSEC_PER_USEC;
	pdu = s->pdu;
	hb_wire_encode(&pdu, t.packet);
	if (ballot)
		hb_wire_extend(&pdu, t.packet, HB_WIRE_TLV_BALLOTS, (u8 *)ballot, sizeof(*ballot));
	hb_auth_sign(&s->keys, t.packet, pdu.length);
	t.len = pdu.length;
	t.copies = 1;
}

static void say(struct server *s)
{
	packet_put(s, NULL);
	round_take();
}

static void beat(struct server *s)
{
	s->pdu.echo = s->got.session;
	say(s);
}

static void claim(struct server *s)
{
	const struct group *g = w.groups;
	struct hb_ballot ballot = g->backer[g->q.self].says;
	struct hb_wire_ballot wire;

	ballot.stamp = t.now;
	ballot.rank = 1 + (s - servers);
	ballot.candidacy = HB_CANDIDACY_CANDIDATE;
	ballot.claims = true;
	hb_ballot_write(g->id, &ballot, &wire);
	s->pdu.echo = s->got.session;
	packet_put(s, &wire);
	round_take();
}

static bool is_live(const struct server *s)
{
	return hb_session_live(&s->peer->session);
}

static u64 silence_ns(void)
{
	CHECK(is_live(a));
	return NS_UNTIL(!is_live(a));
}

TEST(each_peer_is_found_and_gets_a_heartbeat_when_its_session_begins)
{
	start();
	hb_for_each(s, servers, ARRAY_SIZE(servers)) {
		CHECK(s->got_ns);
		pass(1);
		beat(s);
		CHECK(is_live(s) && s->got_ns == t.now);
	}
	CHECK(NS_UNTIL(a->got_ns == t.now) < 100 * MS);
}

TEST(the_longer_interval_and_the_own_multiplier_give_the_detection_time)
{
	start();
	a->pdu.interval_us = 50000;
	a->pdu.multiplier = 3;
	beat(a);
	CHECK(silence_ns() == 1000 * MS);
	pass(100);
	a->pdu.session++;
	a->pdu.interval_us = 250000;
	beat(a);
	CHECK(silence_ns() == 2500 * MS);
}

TEST(a_peer_that_tells_of_stalls_gets_up_to_twice_the_time)
{
	start();
	a->pdu.stalled_us = 300000;
	beat(a);
	CHECK(silence_ns() == 1300 * MS);
	pass(100);
	a->pdu.session++;
	a->pdu.stalled_us = 5000000;
	beat(a);
	CHECK(silence_ns() == 2000 * MS);
}

static void beats(int n)
{
	while (n--) {
		pass(100);
		beat(a);
	}
}

TEST(an_adaptive_time_stays_between_its_bounds_and_grows_after_a_false_verdict)
{
	peers[0].floor_us = 700000;
	peers[0].ceiling_us = 1500000;
	start();
	beats(1000);
	CHECK(silence_ns() == 700 * MS);
	pass(700);
	say(a);
	pass(100);
	a->pdu.session++;
	beat(a);
	CHECK(silence_ns() == 1500 * MS);
}

TEST(a_stop_before_a_packet_counts_for_its_time_and_a_stop_after_it_for_no_verdict)
{
	start();
	beat(a);
	t.stop_ns = 400 * MS;
	beat(a);
	CHECK(silence_ns() == 1000 * MS);
	pass(100);
	a->pdu.session++;
	beat(a);
	/* A heartbeat can have come since the socket was empty. */
	t.stop_ns = 5000 * MS;
	round_take();
	CHECK(is_live(a));
	beat(a);
	CHECK(is_live(a));
}

TEST(a_flood_does_not_keep_a_round_from_ending)
{
	start();
	t.copies = 2000;
	round_take();
	CHECK(t.copies == 2000 - 1024);
}

TEST(the_last_eight_askers_cannot_repeat_a_question)
{
	start();
	for (int i = 1; i <= 9; i++) {
		a->pdu.session = i;
		say(a);
	}
	pass(1);
	for (int i = 9; i > 0; i--) {
		a->pdu.session = i;
		a->pdu.seq = i - 1;
		say(a);
		CHECK((a->peer->asked_ns == t.now) == (i == 1));
	}
}

TEST(a_changed_vote_goes_at_once_and_only_to_the_group)
{
	start();
	pass(6000);
	say(a);
	say(servers + 1);
	say(servers + 2);
	hb_for_each(s, servers, 3)
		beat(s);
	pass(1);
	claim(a);
	CHECK(w.groups->b.backs != HB_NOBODY && a->got_ns == t.now);
	CHECK(servers[1].got_ns == t.now && servers[2].got_ns < t.now);
	/* The lease is too short to wait for the next heartbeat. */
	for (int i = 0; i < 4; i++) {
		pass(60);
		claim(a);
		CHECK(a->got_ns == t.now);
	}
}

TEST(a_sign_of_life_ends_the_slow_questions)
{
	start();
	pass(20000);
	NS_UNTIL(a->got_ns == t.now);
	pass(10);
	say(a);
	pass(1);
	CHECK(NS_UNTIL(a->got_ns == t.now) < 100 * MS);
}

TEST(the_witness_wakes_for_the_rules_of_its_quorum)
{
	web.n_addresses = 0;
	start();
	for (int i = 0; i < 1000; i++) {
		CHECK(t.next <= hb_quorum_step(&w.groups->q, t.now));
		if (i == 2)
			beat(a);
		t.now = t.next;
		round_take();
	}
}

TEST(the_witness_wakes_when_its_first_wait_ends)
{
	start();
	CHECK(w.groups->b.started_ns > t.now + 5000 * MS);
	NS_UNTIL(t.now >= w.groups->b.started_ns);
	CHECK(t.now == w.groups->b.started_ns);
	t.awaited = "votes for nobody";
	CHECK(NS_UNTIL(t.lines) == 3000 * MS);
}

TEST(a_start_has_time_to_settle_but_a_silence_is_logged_at_once)
{
	t.awaited = "a is not heard";
	start();
	CHECK(NS_UNTIL(t.lines) == 4000 * MS);
	t.awaited = "a is up";
	beat(a);
	CHECK(t.lines == 2);
	t.awaited = "a has fallen silent";
	CHECK(NS_UNTIL(t.lines == 3) == 1000 * MS);
}

TEST(only_questions_that_go_on_show_that_answers_are_lost)
{
	t.awaited = "does not hear this witness";
	start();
	say(a);
	pass(10000);
	for (int i = 0; i < 2; i++) {
		say(a);
		pass(1999);
	}
	CHECK(!t.lines && NS_UNTIL(t.lines) == 2 * MS);
}

TEST(one_packet_with_another_key_is_soon_forgotten)
{
	t.awaited = "lacks the key";
	start();
	packet_put(a, NULL);
	t.packet[t.len - 1] ^= 1;
	round_take();
	pass(10000);
	CHECK(a->peer->refused_ns && !t.lines);
}

TEST(other_settings_get_three_seconds)
{
	t.awaited = "give all nodes the same hb.conf";
	start();
	beats(30);
	CHECK(!t.lines && NS_UNTIL(t.lines) == 100 * MS);
}

static void garbage_send(u8 sender)
{
	t.sender = sender;
	t.len = 1;
	t.copies = 1;
	round_take();
}

TEST(strangers_get_eight_lines_and_more_after_a_pause_of_ten_minutes)
{
	t.awaited = "drops ";
	start();
	for (int i = 0; i < 20; i++)
		garbage_send(i / 2);
	CHECK(t.lines == 8);
	packet_put(a, NULL);
	t.packet[t.len - 1] ^= 1;
	round_take();
	CHECK(t.lines == 9);
	for (int i = 0; i < 3; i++) {
		t.now += 600000 * MS + i / 2;
		garbage_send(0);
		CHECK(t.lines == 9 + i / 2);
	}
}
