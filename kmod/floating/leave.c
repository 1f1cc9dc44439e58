// SPDX-License-Identifier: GPL-2.0
/* A node that has left the cluster leaves the floating addresses alone, so that
 * another program or an operator can set them. It keeps its promises.
 */
#include "floating/leave.h"

/* NAT answers for an address that no device has. So the gate stays until the
 * next holder has announced itself, even if the release was lost.
 */
#define HB_LEAVE_HANDOVER_NS \
	((u64)HB_ADDRESS_LEASE_MAX_US * NSEC_PER_USEC + NSEC_PER_SEC)

/* ORDER: the gate stays unless the addresses are gone. */
static void hb_floating_leave(struct hb_floating *f)
{
	struct hb_installer *in = &f->installer;

	mutex_lock(&in->lock);
	if (!in->left && hb_install_remove_all(in)) {
		in->left = true;
		atomic64_set(&f->gate.lifted_ns,
			     ktime_get_raw_ns() + HB_LEAVE_HANDOVER_NS);
	}
	mutex_unlock(&in->lock);
}

void hb_floating_leave_all(struct hb_net *hn)
{
	struct hb_floating *f;
	bool stopped;

	list_for_each_entry(f, &hn->floating, list) {
		spin_lock_bh(&f->lock);
		stopped = f->stopped;
		spin_unlock_bh(&f->lock);
		if (stopped)
			hb_floating_leave(f);
	}
}

/* While no gate was in force, any machine may have got the addresses. */
static void hb_floating_probe_again(struct hb_floating *f)
{
	spin_lock_bh(&f->lock);
	f->b.joined = false;
	clear_bit(HB_INSTALL_JOINED, &f->installer.flags);
	spin_unlock_bh(&f->lock);
	f->installer.probed_ns = 0;
}

void hb_floating_return(struct hb_floating *f)
{
	struct hb_installer *in = &f->installer;
	bool left;

	mutex_lock(&in->lock);
	left = in->left;
	in->left = false;
	if (hb_gate_is_lifted(&f->gate))
		hb_floating_probe_again(f);
	atomic64_set(&f->gate.lifted_ns, 0);
	mutex_unlock(&in->lock);
	if (!left)
		return;
	set_bit(HB_INSTALL_SEARCH, &in->flags);
	hb_install_look(in);
	hb_install_wake(in, HB_INSTALL_LOOK);
}
