/* SPDX-License-Identifier: GPL-2.0 */
/* The only file that knows kernels older than the newest. Force-included; every
 * shim names the version that brought what it stands in for.
 */
#ifndef _HB_COMPAT_H
#define _HB_COMPAT_H

/* 6.13: hrtimer_setup() */
#ifndef HB_HAVE_HRTIMER_SETUP
#include <linux/hrtimer.h>

static inline void
compat_hrtimer_setup(struct hrtimer *timer,
		     enum hrtimer_restart (*function)(struct hrtimer *),
		     clockid_t clock, enum hrtimer_mode mode)
{
	hrtimer_init(timer, clock, mode);
	timer->function = function;
}

#define hrtimer_setup compat_hrtimer_setup
#endif

/* 6.19: struct blake2s_ctx, before that blake2s_state */
#ifndef HB_HAVE_BLAKE2S_CTX
#define blake2s_ctx blake2s_state
#endif

/* 6.2: split ops of generic netlink; with one mode each, plain ones do */
#ifndef HB_HAVE_SPLIT_OPS
#define genl_split_ops	genl_ops
#define split_ops	ops
#define n_split_ops	n_ops
#endif

/* 6.4: softnet_data.in_net_rx_action */
#ifdef HB_HAVE_IN_NET_RX
#define compat_in_net_rx_action(sd)	READ_ONCE((sd)->in_net_rx_action)
#else
#define compat_in_net_rx_action(sd)	((void)(sd), false)
#endif

/* 6.6: genl_info_dump() */
#ifndef HB_HAVE_INFO_DUMP
#define genl_info_dump	genl_dumpit_info
#endif

/* 6.7, and late stable kernels: udp_tunnel_encap_enable() takes the sock */
#ifdef HB_HAVE_ENCAP_SOCKET
#include <net/udp_tunnel.h>
#define udp_tunnel_encap_enable(sk) udp_tunnel_encap_enable((sk)->sk_socket)
#endif

/* 6.7: min() and max() take different types, and check only their signs. The
 * older warning is an error with CONFIG_WERROR.
 */
#ifdef HB_HAVE_STRICT_MINMAX
#include <linux/minmax.h>
#undef __typecheck
#define __typecheck(...) 1
#endif

/* 6.7: integers of 4 or 8 bytes */
#ifndef HB_HAVE_NLA_UINT
#include <net/netlink.h>

static inline int compat_nla_check_uint(const struct nlattr *attr,
					struct netlink_ext_ack *extack)
{
	if (nla_len(attr) == sizeof(u32) || nla_len(attr) == sizeof(u64))
		return 0;
	NL_SET_ERR_MSG_ATTR(extack, attr, "invalid attribute length");
	return -EINVAL;
}

static inline u64 nla_get_uint(const struct nlattr *attr)
{
	return nla_len(attr) == sizeof(u32) ? nla_get_u32(attr) :
					      nla_get_u64(attr);
}

static inline int nla_put_uint(struct sk_buff *skb, int type, u64 value)
{
	u32 small = value;

	return small == value ? nla_put(skb, type, sizeof(small), &small) :
				nla_put(skb, type, sizeof(value), &value);
}

#define NLA_UINT NLA_BINARY, .validation_type = NLA_VALIDATE_FUNCTION, \
	.validate = compat_nla_check_uint
#endif

/* 6.8: the range of a policy is const */
#ifndef HB_HAVE_CONST_RANGE
#include <net/netlink.h>
#undef NLA_POLICY_FULL_RANGE
#define NLA_POLICY_FULL_RANGE(tp, _range) {			\
	.type = NLA_ENSURE_UINT_OR_BINARY_TYPE(tp),		\
	.validation_type = NLA_VALIDATE_RANGE_PTR,		\
	.range = (struct netlink_range_validation *)(_range),	\
}
#endif

/* 6.13: NLA_POLICY_MAX_LEN() */
#ifndef HB_HAVE_POLICY_MAX_LEN
#define NLA_POLICY_MAX_LEN(_len)	NLA_POLICY_MAX(NLA_BINARY, _len)
#endif

/* 6.10: __uninitialized */
#ifndef __uninitialized
#define __uninitialized
#endif

/* 6.11: the tracepoint kfree_skb also passes a socket, which later is const. */
#if defined(HB_HAVE_DROP_CONST_SOCKET)
#define HB_DROP_SOCKET	, const struct sock *rx_sk
#elif defined(HB_HAVE_DROP_SOCKET)
#define HB_DROP_SOCKET	, struct sock *rx_sk
#else
#define HB_DROP_SOCKET
#endif

/* A kernel without MMU notifiers: registration fails. */
#ifndef CONFIG_MMU_NOTIFIER
#include <linux/errno.h>
#include <linux/mmu_notifier.h>

static inline int mmu_notifier_register(struct mmu_notifier *mn,
					struct mm_struct *mm)
{
	return -EOPNOTSUPP;
}

static inline void mmu_notifier_unregister(struct mmu_notifier *mn,
					   struct mm_struct *mm)
{
}
#endif

#endif /* _HB_COMPAT_H */
