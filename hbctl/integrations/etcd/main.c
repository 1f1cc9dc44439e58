// SPDX-License-Identifier: GPL-2.0
/* hb-etcd: tie a leader key in etcd to the leases of a group.
 *
 * The leader's lease has the revision of the key as its number. A key is
 * removed only when the lease with this number has ended, and its fence has
 * acted. So safety does not depend on this process. Without this process, the
 * key expires by its TTL as before.
 *
 * A pass reads the key, reads the group, decides, changes the key, and changes
 * the lease, in this order. No pass begins before the last one has ended.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/guess.h"
#include "base/text.h"
#include "integrations/etcd/fence.h"
#include "integrations/etcd/key.h"
#include "integrations/etcd/status.h"
#include "runtime/daemon.h"
#include "runtime/environment.h"
#include "runtime/log.h"

/* How soon a new leader gets its lease, and how soon a failed step repeats */
#define POLL_NS		(500 * NS_PER_MS)
#define RETRY_NS	(50 * NS_PER_MS)
/* The first endpoint is local. Another endpoint can die with the leader. */
#define REWIND_NS	(60 * NS_PER_SEC)
/* Only the leader must notice a pause soon. */
#define PATRONI_NS	(5 * NS_PER_SEC)
#define PATIENCE_MAX_NS	(300 * NS_PER_SEC)
/* A replica or a witness that only restarts must not cost the lease. */
#define CANDIDATE_NS	(10 * NS_PER_SEC)
/* How often to try whether etcd would take a change. The shorter time applies
 * if it did not, after a timeout, and under a lease, because disarming the
 * fence is a change.
 */
#define TRIAL_NS	(300 * NS_PER_SEC)
#define RETRIAL_NS	(5 * NS_PER_SEC)
/* Each try to disarm the fence at the end goes to the next endpoint. */
#define STOP_TRIES	5
/* An election in etcd can cost fewer timeouts, even with one endpoint. */
#define SLOW_TIMEOUTS	3

/**
 * struct keeper - the daemon
 * @daemon: its runtime
 * @etcd: its client
 * @name: the name of the group
 * @key: the leader key
 * @node: this node
 * @groups: all groups, as the pass has read them last
 * @group: the one called @name
 * @facts: what the pass has found
 * @decision: what the pass has decided
 * @fenced: the member whose key the pass removes
 * @done: for each member, the ended lease whose key is gone
 * @doing: the entry of @fenced
 * @status: the status for hbctl
 * @said: the last obstacle that was printed
 * @patroni: the application, if it is Patroni
 * @patroni_ns: when to ask for it again
 * @patience_ns: the pause after the last question, which has failed, or 0
 * @candidate_ns: when a failover was last possible, or may have been
 * @fence: the application in the cgroup of the fence
 * @proof: whether this node could take over
 * @busy: a pass waits for etcd
 * @missed: a round has come while a pass was waiting
 * @urgent: the next pass must not wait for @next_ns
 * @stopping: a signal has come
 * @tries: passes that have failed since then
 * @next_ns: when to read the key again
 * @tried_ns: when a change was last tried, or 0
 * @refused: etcd did not take that change
 * @rewind_ns: when to return to the first endpoint
 * @timeouts: how many there were since etcd has answered a change promptly
 */
struct keeper {
	struct daemon *daemon;
	struct etcd etcd;
	const char *name, *key;
	struct hb_node *node;
	struct hb_group_list *groups;
	const struct hb_group *group;
	struct facts facts;
	struct decision decision;
	const struct hb_member *fenced;
	uint64_t done[HB_MEMBERS_MAX], *doing;
	struct status status;
	const char *said;
	struct patroni patroni;
	__u64 patroni_ns, patience_ns, candidate_ns;
	struct fence fence;
	struct proof proof;
	bool busy, missed, urgent, stopping;
	unsigned int tries;
	__u64 next_ns, tried_ns;
	bool refused;
	__u64 rewind_ns;
	size_t timeouts;
};

static void pass_end(struct keeper *me, bool ok)
{
	me->busy = false;
	me->next_ns = hb_deadline(ok ? POLL_NS : RETRY_NS);
	if (!me->stopping)
		me->next_ns = MAX(me->next_ns, me->etcd.resume_ns);
	daemon_wake_at(me->daemon, me->missed ? 0 : me->next_ns);
	status_write(&me->status, &me->facts, &me->patroni);
	if (!me->facts.stopping || (!ok && ++me->tries < STOP_TRIES))
		return;
	if (!ok && me->facts.state != HB_LEASE_STATE_NONE)
		hb_warn("a lease of this node stays armed");
	else if (!ok)
		hb_warn("ends without a lease, but its last pass has failed");
	daemon_exit(me->daemon, ok ? 0 : HB_EXIT_KERNEL);
}

static void say_removed(const struct keeper *me, const char *node, __u64 lease)
{
	log_write(NULL, "removed %s: %s is fenced, and lease %llu has ended",
		  me->key, node, lease);
}

static void lease_change(struct keeper *me, __u64 revision)
{
	struct hb_conn *conn = me->daemon->conn;
	char verb[HB_FMT_SIZE];
	int err = 0;

	if (me->decision.lease == LEASE_RELEASE) {
		err = hb_release_lease(conn, me->name);
	} else if (me->decision.lease == LEASE_REQUEST && revision) {
		err = hb_request_lease(conn, me->name, revision);
		if (!err) {
			me->facts.unused = 0;
			fence_armed(&me->fence, revision);
			log_write(NULL, "this node leads, with lease %llu",
				  revision);
		}
	}
	hb_fmt_text(err ? hb_strerror(conn) : "", me->status.refusal,
		    sizeof(me->status.refusal));
	snprintf(verb, sizeof(verb), "lease %s", me->name);
	if (err == -ESTALE || err == -EBADF)
		hb_warn("%s", hb_strerror(conn));
	else if (err && daemon_fail(me->daemon, err, verb) == HB_EXIT_AGAIN)
		hb_warn("%s: %s", verb, hb_strerror(conn));
	/* A refused request can wait for a poll, but a release cannot. */
	pass_end(me, !err || me->decision.lease == LEASE_REQUEST);
}

/* Whether etcd has refused the call that has just failed */
static bool is_denied(const struct keeper *me)
{
	return *me->etcd.trouble && me->etcd.told == OUTCOME_DENIED;
}

/* A short limit gets past a dead endpoint soon, but a slow etcd never meets it.
 * So the limit is longer from when all endpoints could have timed out, until
 * etcd is prompt again. A read cannot show that, because it needs no disk.
 */
static void pace_note(struct keeper *me, const json_t *reply, bool change)
{
	struct etcd *etcd = &me->etcd;
	bool prompt = hb_time_left(etcd->sent_ns + KEY_TIMEOUT_MS * NS_PER_MS);

	if (etcd->call.failure == HTTP_LATE)
		me->timeouts++;
	else if (change && prompt && (reply || is_denied(me)))
		me->timeouts = 0;
	etcd->slow = me->timeouts >= MAX(etcd->settings.n, SLOW_TIMEOUTS);
	/* A stop that has no fence to disarm is not worth the wait. */
	if (me->stopping && me->facts.state == HB_LEASE_STATE_NONE)
		etcd->slow = false;
}

/* A full etcd can refuse the question about Patroni too, so ask again soon. */
static void change_note(struct keeper *me, const json_t *reply)
{
	if (reply && *me->status.denial) {
		me->patroni.denials = 0;
		me->patroni_ns = 0;
	}
	if (reply || is_denied(me))
		memcpy(me->status.denial, me->etcd.trouble,
		       sizeof(me->status.denial));
	me->tried_ns = hb_clock_ns(CLOCK_MONOTONIC);
	me->refused = !reply;
}

/* A takeover matches the key for as long as its revision is the number of the
 * lease. After a restore of etcd, even a new revision can be this number.
 */
static void on_changed(void *data, const json_t *reply)
{
	__u64 revision = key_changed(reply);
	struct keeper *me = data;
	bool renews = me->decision.key == KEY_RENEW;

	pace_note(me, reply, true);
	if (renews) {
		change_note(me, reply);
		me->facts.unused = revision;
	} else if (revision) {
		say_removed(me, hb_node_name(me->node), me->facts.revision);
	}
	if (!reply)
		pass_end(me, me->decision.lease == LEASE_REQUEST);
	else if (renews && (!revision || revision == me->facts.lease))
		pass_end(me, false);
	else
		lease_change(me, revision);
}

/* A node that does not lead writes nothing until a takeover. That would be too
 * late to learn that it may not, or that etcd is full.
 */
static void on_tried(void *data, const json_t *reply)
{
	struct keeper *me = data;

	pace_note(me, reply, true);
	change_note(me, reply);
	if (is_denied(me))
		etcd_forgive(&me->etcd);
	pass_end(me, true);
}

static bool trial_is_due(const struct keeper *me)
{
	bool often = me->refused || me->timeouts ||
		     me->facts.state == HB_LEASE_STATE_VALID;
	__u64 due_ns = me->tried_ns + (often ? RETRIAL_NS : TRIAL_NS);

	return me->decision.lease == LEASE_STAYS && !me->stopping &&
	       !me->missed && (!me->tried_ns || me->daemon->now_ns >= due_ns);
}

static void facts_read(struct facts *facts, const struct hb_group *group)
{
	facts->state = hb_group_lease_state_id(group);
	facts->lease = hb_group_lease(group);
	facts->quorum = hb_group_state_id(group) == HB_GROUP_STATE_QUORUM;
	facts->changing = hb_group_changing(group);
	facts->fence_acts = hb_group_fence_acts(group);
	facts->cgroup = hb_group_fence_id(group) == HB_FENCE_CGROUP;
}

/* A postmaster can appear at any time after the fence, so keep looking. */
static void fence_watch(struct keeper *me, const struct hb_group *group)
{
	const char *before = me->facts.survival;

	fence_look(&me->fence, group, &me->patroni, &me->facts);
	if (me->fence.patroni && is_fenced(&me->facts))
		daemon_wake_at(me->daemon, hb_deadline(RETRY_NS));
	if (me->facts.survival == before)
		return;
	if (me->facts.survival && me->fence.patroni && !me->facts.dying)
		hb_warn("PostgreSQL may run on after the fence: %s",
			me->facts.survival);
	status_write(&me->status, &me->facts, &me->patroni);
}

/* A node that is cut off waits for etcd nearly all the time. The pass that is
 * waiting still needs its own copy of the group.
 */
static void fence_watch_meanwhile(struct keeper *me)
{
	struct hb_group *group;

	if (me->facts.state == HB_LEASE_STATE_NONE ||
	    hb_get_group(me->daemon->conn, me->name, &group))
		return;
	facts_read(&me->facts, group);
	fence_watch(me, group);
	hb_group_free(group);
}

static int group_read(struct keeper *me)
{
	struct hb_guess guess;
	size_t i;
	int err;

	hb_group_list_free(me->groups);
	err = hb_get_groups(me->daemon->conn, &me->groups);
	if (err)
		return daemon_fail(me->daemon, err, "groups");
	me->group = hb_group_list_find(me->groups, me->name);
	if (me->group) {
		facts_read(&me->facts, me->group);
		return 0;
	}
	hb_guess_start(&guess, me->name);
	for (i = 0; i < hb_group_list_size(me->groups); i++)
		hb_guess_try(&guess,
			     hb_group_name(hb_group_list_at(me->groups, i)));
	if (i)
		hb_guess_fail(&guess, "group");
	else
		hb_warn("this node is in no group; see 'man hb.conf'");
	return me->stopping ? HB_EXIT_KERNEL : HB_EXIT_NOSUCH;
}

/* Only another leader takes the addresses away. So they stay while etcd does
 * not answer or has lost the key, while Patroni is paused, and without hb-etcd.
 */
static void leadership_tell(struct keeper *me)
{
	struct hb_conn *conn = me->daemon->conn;

	if (hb_group_follows_leader(me->group) && *me->status.leader &&
	    me->facts.revision != hb_group_leadership(me->group) &&
	    hb_set_leadership(conn, me->name, me->facts.revision))
		hb_warn("addresses of %s: %s", me->name, hb_strerror(conn));
}

/* A member that only this node does not hear can still vote with the others. */
static bool others_are_quorum(const struct hb_group *group)
{
	unsigned int others = hb_group_present(group) - 1;
	const struct hb_member *member = NULL;

	while ((member = hb_group_next_member(group, member)))
		if (hb_member_state_id(member) == HB_MEMBER_STATE_DISPUTED)
			others++;
	return others >= hb_group_quorum(group);
}

/* Only Patroni tells who could take over, so only it has these obstacles. */
static void patroni_facts(struct keeper *me)
{
	struct facts *facts = &me->facts;
	__u64 now = me->daemon->now_ns;

	facts->paused = me->patroni.found && me->patroni.paused;
	facts->no_candidate = me->patroni.no_candidate;
	facts->no_takeover = me->patroni.found && !others_are_quorum(me->group);
	if (!facts->no_candidate && !facts->no_takeover)
		me->candidate_ns = now;
	/* A replica that only restarts has no mark, so a mark gets no time. */
	facts->candidate_overdue = now >= me->candidate_ns + CANDIDATE_NS ||
				   (facts->no_candidate && me->patroni.marked);
}

/* The group must not be older than the key. Otherwise a machine that was cut
 * off and replaced would count on its old quorum, and take over the key of its
 * successor. The next round reports an error.
 */
static void act(struct keeper *me)
{
	struct decision *decision = &me->decision;
	struct facts *facts = &me->facts;

	if (group_read(me)) {
		pass_end(me, false);
		return;
	}
	leadership_tell(me);
	fence_watch(me, me->group);
	patroni_facts(me);
	*decision = decide(facts);
	if (decision->obstacle && decision->obstacle != me->said)
		hb_warn("this node leads without a lease: %s",
			decision->obstacle);
	if (decision->obstacle || decision->lease == LEASE_REQUEST)
		me->said = decision->obstacle;
	me->status.obstacle = decision->obstacle;
	if (decision->again)
		pass_end(me, false);
	else if (decision->key == KEY_STAYS && trial_is_due(me))
		key_try(&me->etcd, me->key, on_tried);
	else if (decision->key == KEY_STAYS)
		lease_change(me, facts->revision);
	else
		key_change(&me->etcd, me->key, hb_node_name(me->node),
			   facts->revision, decision->key == KEY_REMOVE,
			   on_changed);
}

/* The user of etcd may be allowed to read only some of Patroni's keys, or only
 * the leader key. That must not cost the lease, or the local endpoint.
 */
static void on_patroni(void *data, const json_t *reply)
{
	struct keeper *me = data;
	struct patroni *patroni = &me->patroni;
	bool denied = !reply && is_denied(me);

	if (reply) {
		patroni_take(patroni, reply, me->group, hb_node_name(me->node),
			     me->daemon->now_ns);
		me->patience_ns = 0;
		proof_run(&me->proof, patroni, &me->fence.database);
	} else {
		etcd_rewind(&me->etcd);
		etcd_forgive(&me->etcd);
	}
	if (denied && patroni_narrow(patroni)) {
		patroni_ask(patroni, &me->etcd, me->key, on_patroni);
		return;
	}
	if (denied)
		patroni->no_candidate = false;
	if (!reply)
		me->patience_ns = MIN(2 * me->patience_ns ?: POLL_NS,
				      PATIENCE_MAX_NS);
	me->patroni_ns = hb_deadline(me->patience_ns ?: PATRONI_NS);
	act(me);
}

static bool patroni_is_due(const struct keeper *me)
{
	if (!patroni_fits(me->key) || me->stopping || is_fenced(&me->facts))
		return false;
	return (me->facts.revision && !me->patience_ns) ||
	       me->daemon->now_ns >= me->patroni_ns;
}

static void on_read(void *data, const json_t *reply)
{
	const json_t *pair = json_array_get(json_object_get(reply, "kvs"), 0);
	char text[HB_FMT_SIZE], leader[HB_FMT_SIZE];
	struct keeper *me = data;

	pace_note(me, reply, false);
	me->status.answers = reply;
	if (!reply) {
		pass_end(me, false);
		return;
	}
	me->facts.permanent = pair && !json_object_get(pair, "lease");
	me->facts.etcd_revision = etcd_number(json_object_get(reply, "header"),
					      "revision");
	etcd_decode(json_object_get(pair, "value"), text, sizeof(text));
	me->facts.revision = strcmp(text, hb_node_name(me->node)) != 0 ? 0 :
			     etcd_number(pair, "mod_revision");
	hb_fmt_text(text, leader, sizeof(leader));
	me->status.stranger = *leader &&
			      !hb_group_find_member(me->group, leader);
	if (!*leader && *me->status.leader)
		hb_warn("etcd has no key %s", me->key);
	else if (strcmp(leader, me->status.leader) != 0 && me->status.stranger)
		hb_warn("the leader '%s' is not a member of group %s", leader,
			me->name);
	memcpy(me->status.leader, leader, sizeof(leader));
	if (patroni_is_due(me))
		patroni_ask(&me->patroni, &me->etcd, me->key, on_patroni);
	else
		act(me);
}

static void follow(struct keeper *me)
{
	me->facts.stopping = me->stopping;
	me->urgent = false;
	/* Such a node is usually cut off, and must not wait for etcd. */
	if (me->facts.state == HB_LEASE_STATE_FENCING) {
		pass_end(me, false);
		return;
	}
	me->busy = true;
	key_read(&me->etcd, me->key, on_read);
}

static void on_taken_over(void *data, const json_t *reply)
{
	struct keeper *me = data;

	pace_note(me, reply, true);
	if (!reply) {
		pass_end(me, false);
		return;
	}
	*me->doing = hb_member_ended_lease(me->fenced);
	if (key_changed(reply))
		say_removed(me, hb_member_name(me->fenced), *me->doing);
	me->busy = false;
	daemon_wake(me->daemon);
}

/* The kernel keeps the numbers, so a lost event does no harm. After a restore,
 * an old number can match the key of a member that holds a lease again. That
 * lease can even have the old number, and then needs a takeover of its own.
 */
static void take_over(struct keeper *me)
{
	uint64_t ended, held;

	me->fenced = NULL;
	for (me->doing = me->done; me->doing < me->done + HB_MEMBERS_MAX &&
	     (me->fenced = hb_group_next_member(me->group, me->fenced));
	     me->doing++) {
		ended = hb_member_ended_lease(me->fenced);
		held = hb_member_lease(me->fenced);
		if (ended && ended != *me->doing && !held) {
			me->busy = true;
			key_change(&me->etcd, me->key,
				   hb_member_name(me->fenced), ended, true,
				   on_taken_over);
			return;
		}
		*me->doing = held == ended ? 0 : ended;
	}
}

/* A death causes other events first. A request to etcd for each of these events
 * could delay the takeover.
 */
static int pass_begin(struct daemon *daemon)
{
	struct keeper *me = daemon->data;
	int code;

	me->missed = me->busy;
	if (me->busy) {
		fence_watch_meanwhile(me);
		return 0;
	}
	if (!me->stopping && daemon->now_ns >= me->rewind_ns) {
		etcd_rewind(&me->etcd);
		/* The user may have got more rights in etcd by now. */
		me->patroni.denials = 0;
		me->rewind_ns = daemon->now_ns + REWIND_NS;
	}
	code = group_read(me);
	if (code)
		return code;
	if (me->facts.state != HB_LEASE_STATE_NONE || me->urgent)
		fence_watch(me, me->group);
	if (!me->stopping && daemon->now_ns >= me->etcd.resume_ns)
		take_over(me);
	if (me->busy)
		return 0;
	if (daemon->now_ns >= me->next_ns || me->urgent)
		follow(me);
	else
		daemon_wake_at(daemon, me->next_ns);
	return 0;
}

/* A planned end disarms the fence. */
static void stop(struct daemon *daemon)
{
	struct keeper *me = daemon->data;

	me->stopping = true;
	me->urgent = true;
	daemon_wake(daemon);
}

/* The reload of another member waits for the lease. */
static void event_take(struct daemon *daemon, const struct hb_event *event)
{
	struct keeper *me = daemon->data;
	enum hb_event_type type;

	if (!event || strcmp(hb_event_group(event), me->name) != 0)
		return;
	type = hb_event_type_id(event);
	if (type == HB_EVENT_TYPE_RECALL || type == HB_EVENT_TYPE_DIFFERS)
		me->urgent = true;
	if (type == HB_EVENT_TYPE_EXPIRED)
		me->fence.acts_ns = hb_event_monotonic_ns(event);
}

static int on_database_end(sd_event_source *, int, uint32_t, void *data)
{
	struct keeper *me = data;

	me->urgent = true;
	daemon_wake(me->daemon);
	return 0;
}

/* The unit passes the variable as a word, but systemd can have misread it. */
static const char *key_of(const char *word)
{
	static const char *const variables[] = { "LEADER_KEY", NULL };
	bool passed = !strcmp(word, getenv("LEADER_KEY") ?: "");

	environment_load(variables);
	return passed ? environment_get("LEADER_KEY") ?: "" : word;
}

static int start(struct daemon *daemon)
{
	struct keeper *me = daemon->data;
	int err;

	me->daemon = daemon;
	me->name = daemon->words[0];
	me->key = key_of(daemon->words[1]);
	me->candidate_ns = daemon->now_ns;
	me->fence.key = me->key;
	me->fence.database.loop = daemon->loop;
	me->fence.database.on_end = on_database_end;
	me->fence.database.data = me;
	me->status.key = me->key;
	me->status.trouble = me->etcd.trouble;
	me->status.proof = &me->proof;
	if (!*me->key)
		hb_warn("the key is empty; the unit takes it from LEADER_KEY in /etc/hb/etcd-%s.env",
			HB_TEXT(me->name));
	if (!*me->key || strlen(me->key) > KEY_MAX)
		return daemon_usage(daemon);
	etcd_init(&me->etcd, http_new(daemon->loop), me);
	err = hb_get_node(daemon->conn, &me->node);
	if (err)
		return daemon_fail(daemon, err, "node");
	proof_init(&me->proof, daemon, &me->etcd, me->name, me->key,
		   hb_node_name(me->node));
	return 0;
}

int main(int argc, char **argv)
{
	static const struct daemon_ops ops = {
		.name = "hb-etcd",
		.usage = "GROUP KEY; a key has 1 to 1024 bytes",
		.least = 2, .most = 2,
		.start = start, .event = event_take, .round = pass_begin,
		.stop = stop,
	};
	static struct keeper keeper = {
		.status.leader = "?", .fence.database = DATABASE_NONE,
	};

	return daemon_main(&ops, &keeper, argc, argv);
}
