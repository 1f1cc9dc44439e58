// SPDX-License-Identifier: GPL-2.0
/* Sessions by script: each step of each handshake is lost, late or doubled, or
 * a node restarts meanwhile. After each step the attacker replays all packets.
 */
#include <kunit/test.h>
#include <linux/prandom.h>
#include <linux/string.h>

#include "world.h"

/* A script is a row of steps, see hb_world_step(); blanks are for the eye. Its
 * outcome is one letter for each packet heard, see HB_WORLD_LETTERS.
 */
#define HB_UP	"a > < a > "	/* A heard "N", B heard "AN" */

static const struct hb_session_script {
	const char *name;
	const char *script;
	const char *a;
	const char *b;
} hb_session_scripts[] = {
	{ "cold start from one side", "a > < a >", "N", "AN" },
	{ "cold start from both at once", "a b > < > <", "AN", "AN" },
	{ "a beat is life", HB_UP "a > b <", "NL", "ANL" },
	{ "lost question", "a ) a > < a >", "N", "AN" },
	{ "lost answer", "a > ( a > < a >", "N", "AAN" },
	{ "lost completion", "a > < a ) a >", "N", "AN" },
	{ "doubled question", "a + > < < a >", "NL", "AAN" },
	{ "doubled answer", "a > - < a >", "Np", "AN" },
	{ "doubled completion", "a > < a + >", "N", "ANp" },
	{ "reordered beats", HB_UP "a a } >", "N", "ANLp" },
	{ "questions cross, the second answer comes first",
	  "a b < } > b < < a >", "ANL", "NAL" },
	{ "questions cross, the beat overtakes the second answer",
	  "a b < } > b { <", "ANp", "NA" },
	{ "question after its answer, from within the session",
	  "a > < b < > a >", "NA", "ANL" },
	{ "restart", HB_UP "B b < > b <", "NAN", "ANN" },
	{ "restart, lost question", HB_UP "B b ( b < > b <", "NAN", "ANN" },
	{ "restart, lost answer", HB_UP "B b < ) b < > b <", "NAAN", "ANN" },
	{ "restart, lost completion", HB_UP "B b < > b ( b <", "NAN", "ANN" },
	{ "restart, old beats go on", HB_UP "B a > b < a > > b < a >",
	  "NAN", "ANeNeL" },
	{ "restart, an old beat comes last", HB_UP "b B b { > b { <",
	  "NANE", "ANN" },
	{ "restart, the other side asks first", HB_UP "B x a > < a >",
	  "NN", "ANAN" },
	{ "double restart", HB_UP "B b < B b < > > b <", "NAAN", "ANeN" },
	{ "double restart, the first life is heard last, and found dead",
	  HB_UP "B b < > b B b { > { b < x a > < a >", "NAANeN", "ANNNAN" },
	{ "restart before the question is answered", "a B > < a >", "N", "AN" },
	{ "restart before the answer is heard", "a > B < a > b < > b <",
	  "NAN", "AeN" },
	{ "restart of the asker", "a > A < a > < a >", "eN", "AAN" },
	{ "restart of both", HB_UP "A B a b > < > <", "NAN", "ANAN" },
	{ "restart of both, old beats come first",
	  HB_UP "a b A B > < a > < a >", "NeN", "ANeAN" },
	{ "declared down, but alive", HB_UP "x b < a > < a >", "NEN", "ANAN" },
	{ "declared down, the new session comes first",
	  HB_UP "b x a > { < a >", "NNE", "ANAN" },
	{ "declared down, lost completion", HB_UP "x a > < a ) a >",
	  "NN", "ANAN" },
	{ "declared down, and restarted", HB_UP "x B a > < a >",
	  "NN", "ANAN" },
	{ "declared down by both", HB_UP "x y a > < a >", "NN", "ANAN" },
	{ "declared down by both, who ask at once", HB_UP "x y a b > < > <",
	  "NAN", "ANAN" },
	{ "declared down twice", HB_UP "x a > < a > x b < a > < a >",
	  "NNEN", "ANANAN" },
	{ "renewed, beats of the session before the last",
	  HB_UP "b x a > { a > x a > { a > <", "NNNe", "ANANAN" },
};

KUNIT_ARRAY_PARAM_DESC(hb_session_script, hb_session_scripts, name);

static struct hb_world hb_session_world;

static struct hb_world *hb_session_play(const char *script)
{
	struct hb_world *w = &hb_session_world;

	hb_world_init(w);
	for (; *script; script++) {
		hb_world_step(w, *script);
		hb_world_replay_all(w);
	}
	return w;
}

static void hb_session_script_ends_as_written(struct kunit *test)
{
	const struct hb_session_script *script = test->param_value;
	struct hb_world *w = hb_session_play(script->script);

	KUNIT_EXPECT_STREQ(test, w->wrong, "");
	KUNIT_EXPECT_STREQ(test, w->node[0].log, script->a);
	KUNIT_EXPECT_STREQ(test, w->node[1].log, script->b);
	KUNIT_EXPECT_TRUE(test, hb_world_matched(w));
	KUNIT_EXPECT_EQ(test, w->node[0].flying, 0);
	KUNIT_EXPECT_EQ(test, w->node[1].flying, 0);
}

/* Both nodes find each other after any part of a script. */
static void hb_session_script_cut_short_settles(struct kunit *test)
{
	const struct hb_session_script *script = test->param_value;
	size_t len = strlen(script->script);
	struct hb_world *w;
	char cut[64];

	KUNIT_ASSERT_LT(test, len, sizeof(cut));
	for (; len; len--) {
		strscpy(cut, script->script, len + 1);
		w = hb_session_play(cut);
		hb_world_step(w, 's');
		hb_world_replay_all(w);
		KUNIT_EXPECT_STREQ(test, w->wrong, "");
	}
}

/* Packets that B sent before its death do not start a session with A. */
static void hb_session_expect_dead(struct kunit *test, struct hb_world *w)
{
	unsigned int i;

	for (i = 0; i < 10; i++) {
		hb_world_step(w, 'x');
		hb_world_replay_all(w);
		hb_world_step(w, 'a');
		KUNIT_EXPECT_FALSE(test, hb_session_live(&w->node[0].session));
	}
	KUNIT_EXPECT_STREQ(test, w->wrong, "");
}

static void hb_session_replay_wakes_no_dead_peer(struct kunit *test)
{
	const struct hb_session_script *script = test->param_value;

	hb_session_expect_dead(test, hb_session_play(script->script));
}

static u8 hb_session_random_step(struct rnd_state *rnd)
{
	static const char rare[] = "ABxys", often[] = "tu<><><><>{}()-+";
	u32 dice = prandom_u32_state(rnd) % 100, which = prandom_u32_state(rnd);

	if (dice < 3)
		return rare[which % strlen(rare)];
	return dice < 20 ? which | 128 : often[which % strlen(often)];
}

static void hb_session_random_steps_settle(struct kunit *test)
{
	struct hb_world *w = &hb_session_world;
	unsigned int heard[ARRAY_SIZE(w->heard)] = {};
	unsigned int walk, i;
	struct rnd_state rnd;

	prandom_seed_state(&rnd, 2);
	for (walk = 0; walk < 100; walk++) {
		hb_world_init(w);
		for (i = 0; i < 1000; i++)
			hb_world_step(w, hb_session_random_step(&rnd));
		hb_world_step(w, 's');
		hb_session_expect_dead(test, w);
		for (i = 0; i < ARRAY_SIZE(heard); i++)
			heard[i] += w->heard[i];
	}
	/* A walk that meets only some verdicts proves little. */
	for (i = 0; i < ARRAY_SIZE(heard); i++)
		KUNIT_EXPECT_GT(test, heard[i], 50);
}

static void hb_session_replayed_completion_moves_nothing(struct kunit *test)
{
	struct hb_world *w = hb_session_play(HB_UP);

	hb_session_end(&w->node[1].session);
	hb_world_hear(w, w->sent - 1, 1);
	KUNIT_EXPECT_STREQ(test, w->wrong, "");
	KUNIT_EXPECT_STREQ(test, w->node[1].log, "ANp");
}

/* The answer to a replayed question is refused by the one who asked once. */
static void hb_session_replayed_question_moves_nothing(struct kunit *test)
{
	struct hb_world *w = hb_session_play(HB_UP "x a > < a >");

	hb_world_hear(w, 0, 1);
	hb_world_step(w, '<');
	KUNIT_EXPECT_STREQ(test, w->node[0].log, "NNs");
	KUNIT_EXPECT_TRUE(test, hb_world_matched(w));
}

static void hb_session_answer_to_one_asker_serves_no_other(struct kunit *test)
{
	struct hb_session *s = &hb_session_play(HB_UP)->node[1].session;

	KUNIT_EXPECT_EQ(test, hb_session_answer(s, 5), hb_session_answer(s, 5));
	KUNIT_EXPECT_NE(test, hb_session_answer(s, 5), hb_session_answer(s, 6));
	KUNIT_EXPECT_NE(test, hb_session_answer(s, 5), s->mine);
	KUNIT_EXPECT_EQ(test, hb_session_answer(s, s->theirs), s->mine);
}

/* The asker has accepted the first answer, and lives on those that follow. */
static void hb_session_answer_outlives_the_session(struct kunit *test)
{
	struct hb_session *s = &hb_session_play(HB_UP)->node[1].session;
	u64 answer = hb_session_answer(s, 5);

	hb_session_end(s);
	KUNIT_EXPECT_EQ(test, hb_session_answer(s, 5), answer);
	hb_session_forget(s);
	KUNIT_EXPECT_NE(test, hb_session_answer(s, 5), answer);
}

/* An attacker who knows the key can take over a session. */
static void hb_session_draws_the_whole_answer_key_anew(struct kunit *test)
{
	siphash_key_t first, next;
	unsigned int i;

	first = hb_session_play("")->node[0].session.answer_key;
	next = hb_session_play(HB_UP)->node[0].session.answer_key;
	for (i = 0; i < ARRAY_SIZE(first.key); i++) {
		KUNIT_EXPECT_NE(test, first.key[i], 0);
		KUNIT_EXPECT_NE(test, first.key[i], next.key[i]);
	}
}

static u64 hb_session_zero(void)
{
	return 0;
}

static void hb_session_discriminator_is_never_zero(struct kunit *test)
{
	struct hb_session s = {};

	hb_session_init(&s, hb_session_zero);
	KUNIT_EXPECT_NE(test, s.mine, 0);
	s.theirs = 1;
	hb_session_end(&s);
	KUNIT_EXPECT_NE(test, s.mine, 0);
	KUNIT_EXPECT_FALSE(test, hb_session_live(&s));
}

static void hb_session_ended_twice_ends_once(struct kunit *test)
{
	struct hb_session *s = &hb_session_play(HB_UP "x")->node[0].session;
	struct hb_session before = *s;

	hb_session_end(s);
	KUNIT_EXPECT_MEMEQ(test, s, &before, sizeof(before));
}

#define HB_SCRIPT_CASE(_name) \
	KUNIT_CASE_PARAM(_name, hb_session_script_gen_params)

static struct kunit_case hb_session_cases[] = {
	HB_SCRIPT_CASE(hb_session_script_ends_as_written),
	HB_SCRIPT_CASE(hb_session_script_cut_short_settles),
	HB_SCRIPT_CASE(hb_session_replay_wakes_no_dead_peer),
	KUNIT_CASE(hb_session_random_steps_settle),
	KUNIT_CASE(hb_session_replayed_completion_moves_nothing),
	KUNIT_CASE(hb_session_replayed_question_moves_nothing),
	KUNIT_CASE(hb_session_answer_to_one_asker_serves_no_other),
	KUNIT_CASE(hb_session_answer_outlives_the_session),
	KUNIT_CASE(hb_session_draws_the_whole_answer_key_anew),
	KUNIT_CASE(hb_session_discriminator_is_never_zero),
	KUNIT_CASE(hb_session_ended_twice_ends_once),
	{}
};

static struct kunit_suite hb_session_suite = {
	.name = "hb_session",
	.test_cases = hb_session_cases,
};

kunit_test_suite(hb_session_suite);
