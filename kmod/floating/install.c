// SPDX-License-Identifier: GPL-2.0
/* A thread keeps floating addresses on their devices while the gate is open,
 * and away from all devices otherwise. Each look compares with what the devices
 * have, so it also repairs what a network manager has done. Safety rests on the
 * gate alone, so the thread may be late.
 *
 * The thread has the highest priority. So it walks all devices only after a
 * change that concerns its addresses, and otherwise looks at the chosen ones.
 */
#include <linux/kthread.h>
#include <linux/rtnetlink.h>

#include "cpu/thread.h"
#include "floating/announce.h"
#include "floating/install.h"

/* The gap between announcements doubles from the first one to the last one. */
#define HB_INSTALL_FIRST_GAP_NS	(8 * NSEC_PER_MSEC)
#define HB_INSTALL_LAST_GAP_NS	(2ULL * NSEC_PER_SEC)
#define HB_INSTALL_PROBE_NS	(100 * NSEC_PER_MSEC)
#define HB_INSTALL_ANSWER_NS	(5 * NSEC_PER_MSEC)
#define HB_INSTALL_RETRY_NS	(10ULL * NSEC_PER_SEC)
/* Deleting fails for lack of memory, or if another program adds it again. */
#define HB_INSTALL_DELETIONS	100

/* Returns the device that has the address afterwards, or 0. */
static int hb_install_delete(struct hb_installer *in,
			     const struct hb_gate_address *address,
			     struct hb_link except)
{
	unsigned int tries = HB_INSTALL_DELETIONS;
	struct hb_link link;

	do {
		link = hb_link_find(in->net, address, in->scope);
		if (!link.ifindex || (link.ifindex == except.ifindex &&
				      link.prefix_len == except.prefix_len))
			return link.ifindex;
		hb_link_request(in->net, RTM_DELADDR, &address->addr, link);
	} while (--tries);
	set_bit(HB_INSTALL_SEARCH, &in->flags);
	return hb_link_find(in->net, address, in->scope).ifindex;
}

/* Returns false if a device still has the address. */
static bool hb_install_remove(struct hb_installer *in,
			      struct hb_gate_address *address)
{
	return in->dry_run ||
	       !hb_install_delete(in, address, (struct hb_link) {});
}

static enum hb_candidacy hb_install_add(struct hb_installer *in,
					struct hb_gate_address *address,
					struct hb_link link)
{
	if (hb_install_delete(in, address, link) != link.ifindex) {
		hb_link_request(in->net, RTM_NEWADDR, &address->addr, link);
		set_bit(HB_INSTALL_ANNOUNCE, &in->flags);
	}
	if (!hb_link_find(in->net, address, in->scope).ifindex)
		return HB_CANDIDACY_CANNOT_INSTALL;
	return HB_CANDIDACY_CANDIDATE;
}

static struct hb_link hb_install_choose(struct hb_installer *in,
					struct hb_gate_address *address)
{
	struct hb_link link;

	link = hb_link_choose(in->net, in->gate, address, in->scope);
	if (link.ifindex == address->ifindex)
		return link;
	/* The notifier of the chosen device may be yet to come, and will no
	 * longer know that device. That of the new one may have come too early.
	 */
	in->scope = HB_LINK_ALL;
	link = hb_link_choose(in->net, in->gate, address, in->scope);
	WRITE_ONCE(address->ifindex, link.ifindex);
	hb_install_wake(in, HB_INSTALL_LOOK);
	return link;
}

static enum hb_candidacy hb_install_one(struct hb_installer *in,
					struct hb_gate_address *address,
					struct hb_link link)
{
	if (in->holds && link.running)
		return hb_install_add(in, address, link);
	hb_install_remove(in, address);
	if (!link.ifindex)
		return HB_CANDIDACY_NO_DEVICE;
	return link.running ? HB_CANDIDACY_CANDIDATE : HB_CANDIDACY_NO_LINK;
}

/* The addresses move together, so the first one that cannot decides. */
static enum hb_candidacy hb_install_all(struct hb_installer *in, u64 now)
{
	enum hb_candidacy its, candidacy = HB_CANDIDACY_CANDIDATE;
	struct hb_gate_address *each;
	struct hb_link link;
	bool near = false;

	hb_for_each_address(each, in->gate) {
		if (each->handed_over)
			continue;
		link = hb_install_choose(in, each);
		near |= link.near;
		its = hb_install_one(in, each, link);
		if (its == HB_CANDIDACY_CANNOT_INSTALL)
			in->retry_ns = now + HB_INSTALL_RETRY_NS;
		if (candidacy == HB_CANDIDACY_CANDIDATE)
			candidacy = its;
	}
	assign_bit(HB_INSTALL_BARE, &in->flags, !near);
	/* A node that took the lease back at once would fail again. */
	if (candidacy == HB_CANDIDACY_CANDIDATE && now < in->retry_ns)
		return HB_CANDIDACY_CANNOT_INSTALL;
	return candidacy;
}

/* Until this node has known a holder, another machine may have an address. */
static bool hb_install_probes(const struct hb_installer *in)
{
	return !in->dry_run && !test_bit(HB_INSTALL_JOINED, &in->flags);
}

static enum hb_announce_kind hb_install_announce_kind(struct hb_installer *in)
{
	if (test_and_clear_bit(HB_INSTALL_ELSEWHERE, &in->flags))
		return HB_ANNOUNCE_TAKEOVER;
	return in->gap_ns == HB_INSTALL_FIRST_GAP_NS ? HB_ANNOUNCE_FIRST :
						       HB_ANNOUNCE_REPEAT;
}

/* One of a pair first waits for the answer of its silent partner. If it is to
 * give way, a repeat would only reset the connections.
 */
static void hb_install_begin_round(struct hb_installer *in, u64 now)
{
	in->announce_ns = hb_announce_pay(&in->paid_ns,
					  hb_install_announce_kind(in), now);
	in->hailed = now >= in->announce_ns && in->hail(in);
	if (in->hailed && in->gap_ns != HB_INSTALL_FIRST_GAP_NS)
		in->announce_ns = now + HB_INSTALL_ANSWER_NS;
}

static void hb_install_announce_one(struct hb_installer *in,
				    const struct hb_gate_address *address)
{
	bool settled = in->gap_ns == HB_INSTALL_LAST_GAP_NS;

	if (!in->holds) {
		if (hb_install_probes(in))
			hb_announce(in->net, in->gate, address, true);
		return;
	}
	if (settled && test_bit(HB_INSTALL_QUIET, &in->flags))
		return;
	hb_announce(in->net, in->gate, address, false);
	/* A machine that has the address too ignores announcements. */
	if (settled)
		hb_announce(in->net, in->gate, address, true);
}

static void hb_install_announce(struct hb_installer *in, u64 now)
{
	const struct hb_gate_address *each;

	if (test_and_clear_bit(HB_INSTALL_ANNOUNCE, &in->flags)) {
		in->announce_ns = now;
		in->gap_ns = HB_INSTALL_FIRST_GAP_NS;
	}
	if (in->holds && now >= in->announce_ns && !in->hailed)
		hb_install_begin_round(in, now);
	if (now < in->announce_ns)
		return;
	hb_for_each_address(each, in->gate)
		hb_install_announce_one(in, each);
	in->hailed = false;
	in->announce_ns = now + in->gap_ns;
	in->gap_ns = min(2 * in->gap_ns, HB_INSTALL_LAST_GAP_NS);
}

/* The probes begin when all devices work. */
static enum hb_candidacy hb_install_await_probes(struct hb_installer *in,
						 enum hb_candidacy candidacy,
						 u64 now)
{
	if (candidacy != HB_CANDIDACY_CANDIDATE || !hb_install_probes(in)) {
		in->probed_ns = 0;
		return candidacy;
	}
	if (!in->probed_ns) {
		in->probed_ns = now + HB_INSTALL_PROBE_NS;
		set_bit(HB_INSTALL_ANNOUNCE, &in->flags);
	}
	return now < in->probed_ns ? HB_CANDIDACY_STARTING : candidacy;
}

static u64 hb_install_look_locked(struct hb_installer *in, u64 now)
{
	enum hb_candidacy candidacy;
	u64 next;

	in->scope = test_and_clear_bit(HB_INSTALL_SEARCH, &in->flags) ?
		    HB_LINK_ALL : HB_LINK_CHOSEN;
	in->holds = !in->dry_run && hb_gate_is_open(in->gate);
	candidacy = hb_install_await_probes(in, hb_install_all(in, now), now);
	in->report(in, candidacy);
	hb_install_announce(in, now);
	next = min(in->announce_ns, in->survey(in));
	if (now < in->probed_ns)
		next = min(next, in->probed_ns);
	return next;
}

u64 hb_install_look(struct hb_installer *in)
{
	u64 next = KTIME_MAX;

	mutex_lock(&in->lock);
	if (!in->left)
		next = hb_install_look_locked(in, ktime_get_ns());
	mutex_unlock(&in->lock);
	return next;
}

static bool hb_install_is_woken(struct hb_installer *in)
{
	return test_and_clear_bit(HB_INSTALL_LOOK, &in->flags) ||
	       kthread_should_stop();
}

bool hb_install_remove_all(struct hb_installer *in)
{
	struct hb_gate_address *each;
	bool gone = true;

	lockdep_assert_held(&in->lock);
	in->scope = HB_LINK_ALL;
	hb_for_each_address(each, in->gate) {
		if (each->handed_over || hb_install_remove(in, each))
			continue;
		pr_err("the kernel does not delete the virtual IP %pI6c\n",
		       &each->addr);
		gone = false;
	}
	return gone;
}

static void hb_install_sleep(struct hb_installer *in, u64 until_ns)
{
	s64 left = max_t(s64, until_ns - ktime_get_ns(), 0);

	/* The macro reads what its timer writes without READ_ONCE(). */
	data_race(wait_event_interruptible_hrtimeout(in->wait,
						     hb_install_is_woken(in),
						     left));
}

static int hb_install_thread(void *arg)
{
	struct hb_installer *in = arg;

	complete(&in->runs);
	while (!kthread_should_stop())
		hb_install_sleep(in, hb_install_look(in));
	mutex_lock(&in->lock);
	if (!in->left)
		hb_install_remove_all(in);
	mutex_unlock(&in->lock);
	return 0;
}

int hb_install_init(struct hb_installer *in, const char *name)
{
	struct task_struct *thread;

	init_completion(&in->runs);
	init_waitqueue_head(&in->wait);
	mutex_init(&in->lock);
	in->gap_ns = HB_INSTALL_LAST_GAP_NS;
	set_bit(HB_INSTALL_SEARCH, &in->flags);
	thread = kthread_create(hb_install_thread, in, "hb/%s", name);
	if (IS_ERR(thread))
		return PTR_ERR(thread);
	hb_thread_raise(thread);
	in->thread = thread;
	return 0;
}

void hb_install_start(struct hb_installer *in)
{
	wake_up_process(in->thread);
	wait_for_completion(&in->runs);
}

void hb_install_exit(struct hb_installer *in)
{
	if (in->thread)
		kthread_stop(in->thread);
}

void hb_install_wake(struct hb_installer *in, enum hb_install_flag flag)
{
	set_bit(flag, &in->flags);
	/* Pairs with test_and_clear_bit() in the thread. */
	smp_mb__before_atomic();
	set_bit(HB_INSTALL_LOOK, &in->flags);
	wake_up(&in->wait);
}
