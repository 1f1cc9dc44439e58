/* SPDX-License-Identifier: GPL-2.0 */
/* When a release ends a promise, after Documentation/networking/hb-leases.rst. This is
 * what backing.pml takes for granted. It has one candidate and one backer, with their
 * stamps and lives.
 *
 * An attacker decides when the candidate claims, releases and restarts, and when the
 * backer backs and restarts. Each ballot that was ever sent can arrive at any time, in
 * any order, any number of times, on both paths, and in a heartbeat or in a question.
 * That is more than sessions let pass, so only a bug relies on the order of a path.
 *
 * The ballots of each node are numbered in the order in which they leave. A time is
 * the number of the candidate's last ballot: the promise that lasts until n outlasts the
 * backings for the ballots up to n.
 *
 * MUTANT_...: bugs. The checks find each.
 */
#ifndef BALLOTS
#define BALLOTS	4
#endif
#ifndef ANSWERS
#define ANSWERS	2
#endif
#ifndef LIVES
#define LIVES	2
#endif

typedef ballot {
	byte life;	/* 0 in the entry 0, which stands for no ballot */
	bit claims;
	byte echo
};

/* The candidate */
ballot sent[BALLOTS + 1];
byte last;		/* its last ballot */
byte life = 1;
byte claim;		/* the first ballot of its claim, or 0 without a claim */
byte echo;

/* The backer */
byte answers;		/* its last ballot */
byte started;		/* its last ballot of an earlier life */
byte newest[2];		/* heartbeat on each path, for MUTANT_PATH_ORDER */
byte says;		/* the ballot that it has taken last */
byte heard;		/* when a heartbeat brought one last */
byte promised, former, former_stamp;
byte waits;		/* after its start, it backs nobody until then */

byte counts;		/* the last ballot whose backing the candidate would count */

#define raise(x, y)	x = (x > (y) -> x : (y))
#define same_life(n)	(sent[n].life == sent[says].life)
#define is_old(n)	(same_life(n) && n <= says)

inline check()
{
	assert(counts <= promised || counts <= waits)
}

/* hb_backing_hear(), without the time of the arrival */
inline take(n)
{
	if
	:: !same_life(n) -> former = promised; former_stamp = answers
	:: else
	fi;
	if
	:: !sent[n].claims ->
		former = (sent[n].echo > started && sent[n].echo > former_stamp -> 0 : former);
		promised = former
	:: else
	fi;
	says = n
}

inline heartbeat(n, path)
{
	printf("ballot %d arrives in a heartbeat on path %d\n", n, path);
#ifdef MUTANT_PATH_ORDER
	raise(newest[path], n);
#endif
	if
	:: !is_old(n) -> take(n); heard = last
	:: else
	fi;
	check()
}

/* hb_backing_hear_question() */
#if defined(MUTANT_CLAIM)
#define passes(n, path)	(same_life(n) && n > says)
#elif defined(MUTANT_PATH_ORDER)
#define passes(n, path)	(!sent[n].claims && same_life(n) && n > newest[path])
#elif defined(MUTANT_ANY_LIFE)
#define passes(n, path)	(!sent[n].claims && !is_old(n))
#else
#define passes(n, path)	(!sent[n].claims && same_life(n) && n > says)
#endif

inline question(n, path)
{
	printf("ballot %d arrives in a question on path %d\n", n, path);
#ifdef MUTANT_ANY_LIFE
	says = n;
#endif
	take(n);
	check()
}

#define arrive_on(n, path) \
	:: d_step { n <= last -> heartbeat(n, path) } \
	:: d_step { n <= last && passes(n, path) -> question(n, path) }

/* One process for each ballot of the candidate */
active [BALLOTS] proctype network()
{
	do
	arrive_on((_pid + 1), 0)
	arrive_on((_pid + 1), 1)
	od
}

active proctype candidate()
{
	do
	:: d_step {
			last < BALLOTS ->
			last++;
			sent[last].life = life;
			sent[last].claims = (claim > 0);
			sent[last].echo = echo;
			printf("ballot %d of life %d leaves, claims %d\n", last, life, claim > 0)
		}
	:: d_step { !claim -> printf("the candidate claims\n"); claim = last + 1 }
	:: d_step { claim -> printf("the candidate releases\n"); claim = 0; counts = 0 }
	:: d_step { echo < answers -> echo++; printf("the candidate hears ballot %d\n", echo) }
	:: d_step {
			life < LIVES ->
			printf("the candidate restarts\n");
			life++;
			claim = 0;
			counts = 0;
			echo = 0
		}
	od
}

/* A backing counts from the moment in which it leaves, which is the worst case. */
active proctype backer()
{
	do
	:: d_step {
			answers < ANSWERS && says ->
			printf("the backer backs ballot %d\n", says);
			answers++;
			raise(promised, heard);
			raise(counts, (claim && says >= claim -> says : 0));
			check()
		}
	:: d_step { answers < ANSWERS -> printf("the backer only answers\n"); answers++ }
	:: d_step {
			printf("the backer restarts\n");
			started = answers;
			waits = last;
			says = 0;
			heard = 0;
			promised = 0;
			former = 0;
			former_stamp = 0;
			newest[0] = 0;
			newest[1] = 0
		}
	od
}
