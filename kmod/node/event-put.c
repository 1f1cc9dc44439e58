// SPDX-License-Identifier: GPL-2.0
/* The netlink attributes of an event. How long this takes is part of how soon a
 * death is known. So the room is checked once, and not for each of twenty
 * attributes as nla_put() does: that takes three times as long.
 */
#include <linux/skbuff.h>
#include <linux/string.h>
#include <net/netlink.h>

#include "node/event.h"

static __always_inline void *hb_event_put_head(u8 **pos, u16 type, u16 len)
{
	struct nlattr *nla = (struct nlattr *)*pos;

	nla->nla_type = type;
	nla->nla_len = nla_attr_size(len);
	*pos += nla_total_size(len);
	return nla_data(nla);
}

static __always_inline void hb_event_put_u32(u8 **pos, u16 type, u32 value)
{
	*(u32 *)hb_event_put_head(pos, type, sizeof(value)) = value;
}

/* As nla_put_uint(): 4 bytes if the value fits */
static __always_inline void hb_event_put_uint(u8 **pos, u16 type, u64 value)
{
	if (value == (u32)value)
		hb_event_put_u32(pos, type, value);
	else
		memcpy(hb_event_put_head(pos, type, sizeof(value)), &value,
		       sizeof(value));
}

/* @name has no 0 at its end, but the attribute has. */
static __always_inline void hb_event_put_name(u8 **pos, u16 type,
					      const char *name, size_t len)
{
	u8 *data = hb_event_put_head(pos, type, len + 1);

	memcpy(data, name, len);
	memset(data + len, 0, NLA_ALIGN(len + 1) - len);
}

/* Unknown values are omitted; 0 is a value. */
static void hb_event_put_evidence(u8 **pos, const struct hb_event *ev)
{
	if (ev->detect_ns) {
		hb_event_put_uint(pos, HB_A_EVENT_SILENCE_NS, ev->silence_ns);
		hb_event_put_uint(pos, HB_A_EVENT_DETECT_NS, ev->detect_ns);
		hb_event_put_uint(pos, HB_A_EVENT_LAST_SEQ, ev->last_seq);
		hb_event_put_uint(pos, HB_A_EVENT_MISSED, ev->missed);
	}
	if (ev->type == HB_EVENT_TYPE_STALL ||
	    ev->reason == HB_REASON_TIMEOUT ||
	    ev->reason == HB_REASON_REMOTE_DEFECT)
		hb_event_put_uint(pos, HB_A_EVENT_LATE_NS, ev->late_ns);
	if (ev->type == HB_EVENT_TYPE_MISTAKE)
		hb_event_put_uint(pos, HB_A_EVENT_DURATION_NS, ev->duration_ns);
	else if (ev->postponed_ns)
		hb_event_put_uint(pos, HB_A_EVENT_POSTPONED_NS,
				  ev->postponed_ns);
	if (ev->incarnation)
		hb_event_put_uint(pos, HB_A_EVENT_INCARNATION, ev->incarnation);
	if (ev->diagnostic)
		hb_event_put_u32(pos, HB_A_EVENT_REMOTE_DIAGNOSTIC,
				 ev->diagnostic - 1);
}

/* Who was to blame; of a death only the part of this node is known. */
static void hb_event_put_blame(u8 **pos, const struct hb_event *ev)
{
	const struct hb_parts *blame = &ev->blame;

	if (ev->cpu_known)
		hb_event_put_uint(pos, HB_A_EVENT_CPU, ev->cpu);
	if (ev->type != HB_EVENT_TYPE_MISTAKE &&
	    ev->reason != HB_REASON_TIMEOUT &&
	    ev->reason != HB_REASON_REMOTE_DEFECT &&
	    !(ev->type == HB_EVENT_TYPE_STATE && ev->to == HB_STATE_DOWN &&
	      blame->most == HB_BLAME_LOCAL))
		return;
	hb_event_put_u32(pos, HB_A_EVENT_BLAME, blame->most);
	hb_event_put_uint(pos, HB_A_EVENT_LATE_LOCAL_NS, blame->local_ns);
	if (ev->type != HB_EVENT_TYPE_MISTAKE)
		return;
	hb_event_put_uint(pos, HB_A_EVENT_LATE_PEER_NS, blame->peer_ns);
	hb_event_put_uint(pos, HB_A_EVENT_LATE_NETWORK_NS, blame->network_ns);
}

static void hb_event_put_path(u8 **pos, const struct hb_event *ev)
{
	const struct hb_addr *to = &ev->addr;

	hb_event_put_uint(pos, HB_A_EVENT_PATH, ev->path);
	if (to->family == AF_INET)
		hb_event_put_u32(pos, HB_A_EVENT_ADDR4, (__force u32)to->v4);
	else if (to->family == AF_INET6)
		memcpy(hb_event_put_head(pos, HB_A_EVENT_ADDR6, sizeof(to->v6)),
		       &to->v6, sizeof(to->v6));
	if (!to->ifindex)
		return;
	if (to->ifindex != HB_DEVICE_MISSING)
		hb_event_put_u32(pos, HB_A_EVENT_IFINDEX, to->ifindex);
	hb_event_put_name(pos, HB_A_EVENT_IFNAME, ev->dev, strlen(ev->dev));
}

static void hb_event_put_service(u8 **pos, const struct hb_event *ev)
{
	hb_event_put_name(pos, HB_A_EVENT_SERVICE, ev->service,
			  strlen(ev->service));
	hb_event_put_u32(pos, HB_A_EVENT_SERVICE_FROM, ev->from);
	hb_event_put_u32(pos, HB_A_EVENT_SERVICE_TO, ev->to);
	hb_event_put_u32(pos, HB_A_EVENT_SERVICE_REASON, ev->reason);
	hb_event_put_uint(pos, HB_A_EVENT_AGE_NS, ev->duration_ns);
	if (ev->to == HB_SERVICE_STATE_NONE)
		return;
	hb_event_put_uint(pos, HB_A_EVENT_CHANGE_NUMBER, ev->change);
	if (!ev->incarnation)
		return;
	hb_event_put_uint(pos, HB_A_EVENT_SERVICE_INCARNATION, ev->incarnation);
	hb_event_put_u32(pos, HB_A_EVENT_SERVICE_PHASE, ev->phase);
}

static void hb_event_put_group(u8 **pos, const struct hb_event *ev)
{
	const struct hb_group_event *group = &ev->group;

	hb_event_put_name(pos, HB_A_EVENT_GROUP, group->name,
			  strnlen(group->name, sizeof(group->name)));
	if (group->lease)
		hb_event_put_uint(pos, HB_A_EVENT_LEASE, group->lease);
	switch (ev->type) {
	case HB_EVENT_TYPE_CONFIRMED:
	case HB_EVENT_TYPE_DISPUTED:
	case HB_EVENT_TYPE_TAKEOVER:
		hb_event_put_u32(pos, HB_A_EVENT_VOTES, group->votes);
		hb_event_put_u32(pos, HB_A_EVENT_HEARD_BY, group->heard_by);
		hb_event_put_u32(pos, HB_A_EVENT_MEMBERS, group->members);
		hb_event_put_uint(pos, HB_A_EVENT_SILENCE_NS, ev->silence_ns);
		break;
	case HB_EVENT_TYPE_QUORUM:
		hb_event_put_u32(pos, HB_A_EVENT_QUORUM, group->detail);
		break;
	case HB_EVENT_TYPE_DIFFERS:
		hb_event_put_u32(pos, HB_A_EVENT_DIFFERENCE, group->detail);
		break;
	case HB_EVENT_TYPE_HOLDER:
	case HB_EVENT_TYPE_NO_HOLDER:
		if (group->detail)
			hb_event_put_u32(pos, HB_A_EVENT_CANDIDACY,
					 group->detail);
		if (ev->reason)
			hb_event_put_u32(pos, HB_A_EVENT_MOVE_REASON,
					 ev->reason);
		hb_event_put_u32(pos, HB_A_EVENT_DRY_RUN, group->dry_run);
		break;
	case HB_EVENT_TYPE_CONFLICT:
		memcpy_and_pad(hb_event_put_head(pos, HB_A_EVENT_RIVAL,
						 ETH_ALEN),
			       NLA_ALIGN(ETH_ALEN), group->rival, ETH_ALEN, 0);
		break;
	case HB_EVENT_TYPE_FENCED:
		hb_event_put_u32(pos, HB_A_EVENT_PROCESSES, group->processes);
		fallthrough;
	case HB_EVENT_TYPE_EXPIRED:
	case HB_EVENT_TYPE_FENCE_OVERRUN:
		hb_event_put_u32(pos, HB_A_EVENT_FENCE, group->detail);
		hb_event_put_u32(pos, HB_A_EVENT_DRY_RUN, group->dry_run);
		hb_event_put_uint(pos, HB_A_EVENT_LATE_NS, ev->late_ns);
		break;
	}
}

static void hb_event_put_change(u8 **pos, const struct hb_event *ev)
{
	hb_event_put_path(pos, ev);
	hb_event_put_u32(pos, HB_A_EVENT_FROM, ev->from);
	hb_event_put_u32(pos, HB_A_EVENT_TO, ev->to);
	hb_event_put_u32(pos, HB_A_EVENT_REASON, ev->reason);
	hb_event_put_evidence(pos, ev);
	hb_event_put_blame(pos, ev);
}

bool hb_event_put(struct sk_buff *skb, const struct hb_event *ev)
{
	u8 *nest = skb_tail_pointer(skb), *pos = nest;

	if (skb_tailroom(skb) < HB_EVENT_MAX_SIZE)
		return false;
	hb_event_put_head(&pos, HB_A_EVENTS_EVENT | NLA_F_NESTED, 0);
	hb_event_put_uint(&pos, HB_A_EVENT_SEQ, ev->seq);
	hb_event_put_u32(&pos, HB_A_EVENT_TYPE, ev->type);
	hb_event_put_uint(&pos, HB_A_EVENT_REALTIME_NS, ev->realtime_ns);
	hb_event_put_uint(&pos, HB_A_EVENT_MONOTONIC_NS, ev->monotonic_ns);
	hb_event_put_name(&pos, HB_A_EVENT_PEER, ev->peer, ev->peer_len);
	hb_event_put_uint(&pos, HB_A_EVENT_PEER_ID, ev->peer_id);
	if (ev->type == HB_EVENT_TYPE_SERVICE)
		hb_event_put_service(&pos, ev);
	else if (ev->type >= HB_EVENT_TYPE_CONFIRMED)
		hb_event_put_group(&pos, ev);
	else
		hb_event_put_change(&pos, ev);
	((struct nlattr *)nest)->nla_len = pos - nest;
	DEBUG_NET_WARN_ON_ONCE(pos - nest > HB_EVENT_MAX_SIZE);
	skb_put(skb, pos - nest);
	return true;
}
