/* SPDX-License-Identifier: GPL-2.0 */
/* Who holds a floating address, after Documentation/networking/hb-leases.rst. The
 * nodes 0 and 1 are candidates, and the others only back them.
 *
 * An attacker makes every choice: who claims, who releases, whom a member backs, and
 * who restarts. A ballot arrives at once, never, or at any later time and any number
 * of times. One is late at a time. No step has to come in time, so each node may pause
 * while its clock runs. A release can also come in a question. release.pml checks that
 * the stamps tell which releases are old. Time and drift are as in lease.pml.
 *
 * With FENCE, a holder may also run a program, which works until its fence has acted.
 * The fence takes up to FENCE intervals on node 0, and OTHER_FENCE on node 1, whose
 * file may differ. A node whose file lacks Run is one that never begins. A suspend, an
 * unloaded module and a removed group are restarts, which wait for the fence.
 *
 * MUTANT_...: bugs, and a machine that the rules can't bear. The checks find each.
 */
#ifndef NODES
#define NODES	3
#endif
#ifndef LEASE
#define LEASE	2
#endif
#ifndef DRIFT
#define DRIFT	1
#endif
#ifndef LATE
#define LATE	1
#endif
#ifndef FENCE
#define FENCE	0
#endif
#ifndef OTHER_FENCE
#define OTHER_FENCE	FENCE
#endif

#define QUORUM	(NODES / 2 + 1)
#ifdef MUTANT_DRIFT
#define SILENCE	LEASE
#else
#define SILENCE	(LEASE + DRIFT)
#endif
#define STEADY	(LEASE + DRIFT)

/* The arrays are by candidate. */
typedef member {
	byte heard[2];		/* how long a backing would count, on its clock */
	byte silent[2];		/* until S has passed since its last ballot */
	byte promised[2];	/* until the member is free of it */
	byte backs[2]		/* how long its backing counts there, on its clock */
};

mtype = { NONE, CLAIM, RELEASE, BACKING };

/* @old: it is of a former life, or a later ballot has overtaken it */
typedef packet {
	mtype kind;
	bit candidate;
	byte backer;
	byte left;
	bit old
};

member node[NODES];
packet late;
bit claims[2];
byte lease[2];
bit leads[2];	/* the program has its lease */
byte fence[2];	/* that lease has ended, and the program can work for so long */
byte steady;
byte i, n, who;	/* 0 between steps */

#define less(x)		x = (x > 0 -> x - 1 : 0)
#define raise(x, y)	x = (x > (y) -> x : (y))

#define works(x)	(leads[x] || fence[x] > 0)
#define fence_time(x)	(x == 0 -> FENCE : OTHER_FENCE)
#if defined(MUTANT_LATE_FENCE)
#define may_lead(x)	(lease[x] > 0)
#elif defined(MUTANT_ANY_CLAIM)
#define may_lead(x)	(claims[x])
#else
#define may_lead(x)	(lease[x] > fence_time(x))
#endif
#ifdef MUTANT_EARLY_RELEASE
#define may_release(x)	(!leads[x])
#else
#define may_release(x)	(!works(x))
#endif

inline end_lease(x)
{
	printf("the fence of %d begins\n", x);
	leads[x] = 0;
	fence[x] = fence_time(x)
}

inline tick(x)
{
	for (i : 0 .. 1) {
		less(node[x].silent[i]);
		less(node[x].promised[i])
	}
	if
	:: x < 2 ->
		less(lease[x]);
		less(fence[x]);
		if
		:: leads[x] && !may_lead(x) -> end_lease(x)
		:: else
		fi;
		for (i : 0 .. NODES - 1) {
			less(node[i].heard[x]);
			less(node[i].backs[x])
		}
		late.left = (late.candidate == x && late.left > 0 -> late.left - 1 : late.left)
	:: else
	fi
}

/* No backing for an earlier stamp counts any more. */
inline release(x)
{
	claims[x] = 0;
#ifndef MUTANT_OPEN_GATE
	lease[x] = 0;
#endif
	for (i : 0 .. NODES - 1) {
#ifndef MUTANT_OLD_BACKING
		node[i].heard[x] = 0;
#endif
		node[i].backs[x] = 0
	}
#ifndef MUTANT_OLD_BACKING
	late.left = (late.candidate == x -> 0 : late.left)
#endif
}

inline restart(x)
{
	printf("%d restarts\n", x);
	for (i : 0 .. 1) {
		node[x].heard[i] = 0;
		node[x].silent[i] = 0;
#ifdef MUTANT_FORGETS
		node[x].promised[i] = 0
#else
		node[x].promised[i] = (i == x -> 0 : SILENCE)
#endif
	}
	if
#ifdef MUTANT_OUTLIVES
	:: x < 2 -> release(x); lease[x] = 0
#else
	:: x < 2 -> release(x); lease[x] = 0; leads[x] = 0; fence[x] = 0
#endif
	:: else
	fi;
	late.old = (late.kind == RELEASE && (late.candidate == x || late.backer == x) ->
		    1 : late.old)
}

inline hear(x, from, what, time)
{
	printf("%d hears the %e of %d\n", x, what, from);
	node[x].heard[from] = time;
	node[x].silent[from] = SILENCE;
	node[x].promised[from] = (what == RELEASE -> 0 : node[x].promised[from])
}

/* A question is no sign of life, so the silence goes on. */
inline hear_question(x, from)
{
	printf("%d hears the release of %d in a question\n", x, from);
	node[x].heard[from] = 0;
	node[x].promised[from] = 0
}

inline hear_now(x, from)
{
	if
	:: claims[from] -> hear(x, from, CLAIM, LEASE)
	:: else -> hear(x, from, RELEASE, 0)
	fi;
	late.old = (late.kind == RELEASE && late.candidate == from && late.backer == x ->
		    1 : late.old)
}

#ifdef MUTANT_TWO_AT_ONCE
#define is_free(x, to)	true
#else
#define is_free(x, to)	(node[x].promised[1 - to] == 0)
#endif
#ifdef MUTANT_BACKS_AND_CLAIMS
#define may_back(x, to)	(x != to && is_free(x, to))
#else
#define may_back(x, to)	(x != to && is_free(x, to) && (x > 1 || !claims[x % 2]))
#endif

inline hear_backing(x, to, time)
{
	printf("%d hears the backing of %d\n", to, x);
#ifdef MUTANT_ARRIVAL
	raise(node[x].backs[to], LEASE * claims[to])
#else
	raise(node[x].backs[to], time * claims[to])
#endif
}

inline delay(what, from, x, time)
{
	printf("a %e between %d and %d will be late\n", what, from, x);
	late.kind = what;
	late.candidate = from;
	late.backer = x;
	late.left = time;
	late.old = 0
}

/* The lease lasts as long as a quorum backs it. */
inline renew(x)
{
	for (who : 1 .. LEASE) {
		n = 1;
		for (i : 0 .. NODES - 1) {
			n = n + (node[i].backs[x] >= who -> 1 : 0)
		}
		if
		:: n >= QUORUM -> raise(lease[x], who)
		:: else
		fi
	}
	printf("%d has a lease for %d\n", x, lease[x])
}

inline check()
{
	assert(lease[0] == 0 || lease[1] == 0);
	assert(!works(0) || !works(1));
	i = 0;
	n = 0;
	who = 0
}

#define pass(condition) \
	printf("an interval passes\n"); \
	for (who : 0 .. NODES - 1) { \
		if \
		:: condition -> tick(who) \
		:: else -> printf("but not for %d\n", who) \
		fi \
	}; \
	check()

#define exchange(c) \
	:: d_step { _pid != c -> hear_now(_pid, c); check() } \
	:: d_step { _pid != c && !claims[c] -> hear_question(_pid, c); check() } \
	:: d_step { LATE && _pid != c && claims[c] -> delay(CLAIM, c, _pid, LEASE) } \
	:: d_step { LATE && _pid != c && !claims[c] -> delay(RELEASE, c, _pid, 0) } \
	:: d_step { \
			may_back(_pid, c) -> \
			raise(node[_pid].promised[c], node[_pid].silent[c]); \
			hear_backing(_pid, c, node[_pid].heard[c]); \
			check() \
		} \
	:: d_step { \
			LATE && may_back(_pid, c) -> \
			raise(node[_pid].promised[c], node[_pid].silent[c]); \
			delay(BACKING, c, _pid, node[_pid].heard[c]) \
		}

#ifdef MUTANT_OLD_RELEASE
#define counts	true
#else
#define counts	(!late.old)
#endif

active [NODES] proctype nodes()
{
	do
	exchange(0)
	exchange(1)
	:: d_step {
			late.backer == _pid && late.kind == BACKING ->
			hear_backing(_pid, late.candidate, late.left);
			check()
		}
	:: d_step {
			late.backer == _pid &&
			(late.kind == CLAIM || (late.kind == RELEASE && counts)) ->
			hear(_pid, late.candidate, late.kind, late.left);
			check()
		}
	:: d_step {
			late.backer == _pid && late.kind == RELEASE && counts ->
			hear_question(_pid, late.candidate);
			check()
		}
	:: d_step { _pid < 2 -> printf("%d claims\n", _pid); claims[_pid] = 1 }
	:: d_step {
			_pid < 2 && may_release(_pid % 2) ->
			printf("%d releases\n", _pid);
			release(_pid);
			check()
		}
#if FENCE
	:: d_step {
			_pid < 2 && !works(_pid % 2) && may_lead(_pid % 2) ->
			printf("%d starts the program\n", _pid);
			leads[_pid] = 1;
			check()
		}
	:: d_step { _pid < 2 && leads[_pid % 2] -> end_lease(_pid) }
	:: d_step { _pid < 2 && fence[_pid % 2] -> printf("%d is fenced\n", _pid); fence[_pid] = 0 }
#endif
	:: d_step { _pid < 2 && claims[_pid % 2] && is_free(_pid, _pid % 2) -> renew(_pid); check() }
	:: d_step { restart(_pid); check() }
	:: d_step { DRIFT && steady == STEADY -> steady = 0; pass(who != _pid) }
	:: d_step { DRIFT && steady == STEADY -> steady = 0; pass(who == _pid) }
	:: d_step {
			_pid == 0 ->
			steady = (DRIFT && steady < STEADY -> steady + 1 : steady);
			pass(true)
		}
#ifdef MUTANT_STOPS
	:: d_step { _pid == 0 -> pass(who != 0) }
#endif
	od
}
