/* SPDX-License-Identifier: GPL-2.0 */
/* The only file that knows kernels older than the newest. Force-included; every
 * shim names the version that brought what it stands in for.
 */
#ifndef _HB_COMPAT_H
#define _HB_COMPAT_H

/* 7.4: each namespace has its own neighbour tables. nd_tbl is still declared
 * there, but has no entries, so only the functions show the change.
 */
#ifndef HB_HAVE_ARP_TABLE
#define arp_table(net)	((void)(net), &arp_tbl)
#endif
#ifndef HB_HAVE_ND_TABLE
#define nd_table(net)	((void)(net), &nd_tbl)
#endif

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

/* 6.7: split ops of generic netlink that work. From 6.2 on, and in RHEL 9.4,
 * the kernel takes a dump for a part of the command before it, and then refuses
 * the family. No header shows that. With one mode each, plain ops always do.
 */
#include <linux/version.h>
#if LINUX_VERSION_CODE < KERNEL_VERSION(6, 7, 0)
#include <net/genetlink.h>
#define genl_split_ops	genl_ops
#define split_ops	ops
#define n_split_ops	n_ops
#endif

/* 6.4: softnet_data.in_net_rx_action, which only PREEMPT_RT needs. Before, a
 * lock keeps a verdict from overtaking its own CPU, but nothing shows that
 * another CPU was preempted while it polled a card.
 */
#ifdef HB_HAVE_IN_NET_RX
#define compat_in_net_rx_action(sd)	READ_ONCE((sd)->in_net_rx_action)
#else
#define compat_in_net_rx_action(sd)	((void)(sd), false)
#endif
#if defined(CONFIG_PREEMPT_RT) && !defined(HB_HAVE_IN_NET_RX)
#define COMPAT_LACKS_IN_NET_RX		" preempted-polls"
#else
#define COMPAT_LACKS_IN_NET_RX		""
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

/* 6.1: NLA_BE32, and the name of a missing attribute in an error */
#include <net/netlink.h>
#ifndef HB_HAVE_NLA_BE32
#define NLA_BE32 NLA_U32
#endif
#ifndef NL_SET_ERR_ATTR_MISS
#define NL_SET_ERR_ATTR_MISS(extack, nest, type) \
	((void)(extack), (void)(nest), (void)(type))
#endif

/* 6.0: dma_opt_mapping_size(). Before, each IOMMU shows in get_dma_ops(). */
#ifndef HB_HAVE_DMA_OPT_SIZE
#define dma_opt_mapping_size dma_max_mapping_size
#endif

/* 6.0: netdev_hold() */
#include <linux/netdevice.h>
#ifndef HB_HAVE_NETDEV_HOLD
#define netdev_hold(dev, ...)	dev_hold(dev)
#define netdev_put(dev, ...)	dev_put(dev)
#endif

/* 5.19: DEBUG_NET_WARN_ON_ONCE() */
#ifndef DEBUG_NET_WARN_ON_ONCE
#define DEBUG_NET_WARN_ON_ONCE BUILD_BUG_ON_INVALID
#endif

/* 5.19: skb->alloc_cpu, the CPU that took a packet from the card. Without it,
 * each CPU can be this one if the machine steers packets.
 */
#ifdef HB_HAVE_ALLOC_CPU
#define compat_alloc_cpu(skb)		((skb)->alloc_cpu)
#define compat_is_alloc_cpu(cpu, noted)	((cpu) == (noted))
#define COMPAT_LACKS_ALLOC_CPU		""
#else
#ifdef HB_HAVE_RPS_H
#include <net/rps.h>
#endif
#ifdef CONFIG_RPS
#define compat_steers()			static_branch_unlikely(&rps_needed)
#else
#define compat_steers()			false
#endif
#define compat_alloc_cpu(skb)		((void)(skb), raw_smp_processor_id())
#define compat_is_alloc_cpu(cpu, noted)	((cpu) == (noted) || compat_steers())
#define COMPAT_LACKS_ALLOC_CPU		" packet-cpu"
#endif

/* 5.19: the lookup of a route keeps flowi4_scope. Before, it took the scope
 * from a flag in the TOS, which works for as long as the headers have it.
 */
#ifdef HB_HAVE_RTO_ONLINK
#include <net/route.h>

static inline void compat_keep_scope(struct flowi4 *fl4)
{
	if (fl4->flowi4_scope == RT_SCOPE_LINK)
		fl4->flowi4_tos |= RTO_ONLINK;
}
#else
#define compat_keep_scope(fl4)	((void)(fl4))
#endif

/* 5.18: the tracepoint kfree_skb says that netfilter has dropped a packet.
 * Without that, its probe is never registered.
 */
#ifdef HB_HAVE_DROP_NETFILTER
#define COMPAT_LACKS_DROP_REASON	""
#else
#include <trace/events/skb.h>
#define SKB_DROP_REASON_NETFILTER_DROP	0
#define register_trace_kfree_skb(probe, ...)	((void)(probe), -EOPNOTSUPP)
#define unregister_trace_kfree_skb(probe, ...)	((void)(probe))
#define COMPAT_LACKS_DROP_REASON	" drop-reasons"
#endif

/* 7.0: an isolated cpuset changes the housekeeping CPUs. */
#ifdef HB_HAVE_DOMAIN_BOOT
#define COMPAT_ISOLATES_AT_RUN_TIME	true
#else
#define COMPAT_ISOLATES_AT_RUN_TIME	false
#endif

/* 5.18: HK_TYPE_* */
#ifndef HB_HAVE_HK_TYPE
#define HK_TYPE_TIMER	HK_FLAG_TIMER
#define HK_TYPE_DOMAIN	HK_FLAG_DOMAIN
#endif

/* 5.17: enum skb_drop_reason */
#ifndef HB_HAVE_DROP_ENUM
enum skb_drop_reason { SKB_DROP_REASON_NOT_SPECIFIED };
#endif

/* 5.17: netdevice_tracker */
#ifndef HB_HAVE_NETDEV_TRACKER
#define netdevice_tracker char
#endif

/* 5.14: inet_sdif() takes a const packet. */
#ifndef HB_HAVE_CONST_SDIF
#include <net/ip.h>
#define inet_sdif(skb) inet_sdif((struct sk_buff *)(skb))
#endif

/* 5.14: a header for the notifiers of a panic, before that linux/kernel.h */
#ifdef HB_HAVE_PANIC_NOTIFIER_H
#include <linux/panic_notifier.h>
#endif

/* 5.14: task_struct.__state, and task_is_running() */
#ifndef HB_HAVE_TASK_STATE
#define __state state
#endif
#ifndef task_is_running
#define task_is_running(task)	(READ_ONCE((task)->__state) == TASK_RUNNING)
#endif

/* 5.14: modules can choose the policy of a thread. Before, there is only one
 * real-time priority in the middle.
 */
#ifdef HB_LACKS_SCHED_SETATTR
#ifdef CONFIG_PREEMPT_RT
#error "With PREEMPT_RT, hb needs SCHED_DEADLINE for modules (Linux 5.14)."
#endif
#include <uapi/linux/sched/types.h>

static inline int compat_sched_setattr(struct task_struct *thread,
				       const struct sched_attr *attr)
{
	if (attr->sched_policy != SCHED_FIFO)
		return -EOPNOTSUPP;
	sched_set_fifo(thread);
	return 0;
}

#define sched_setattr_nocheck		compat_sched_setattr
#define COMPAT_LACKS_SCHED_SETATTR	" deadline-threads"
#else
#define COMPAT_LACKS_SCHED_SETATTR	""
#endif

/* 5.14: modules can name the cgroup that pays for memory in softirq. */
#ifdef HB_LACKS_SOFTIRQ_MEMCG
#include <linux/sched/mm.h>

static inline struct mem_cgroup *compat_set_active_memcg(struct mem_cgroup *new)
{
	if (!in_interrupt())
		swap(current->active_memcg, new);
	return new;
}

#define set_active_memcg		compat_set_active_memcg
#define COMPAT_LACKS_SOFTIRQ_MEMCG	" softirq-memcg"
#else
#define COMPAT_LACKS_SOFTIRQ_MEMCG	""
#endif

/* 5.12: napi_build_skb() */
#ifndef HB_HAVE_NAPI_BUILD_SKB
#define napi_build_skb build_skb
#endif

/* 5.12: threads that poll cards */
#ifdef HB_HAVE_NAPI_THREADS
#define compat_napi_thread(napi)	READ_ONCE((napi)->thread)
#else
#define compat_napi_thread(napi)	((void)(napi), NULL)
#define NAPI_STATE_THREADED		0
#endif

/* 5.11: encap_err_lookup() also gets the ICMP errors about packets from the
 * socket's own port. Before, they go to its queue of errors. No header shows
 * that, but this shim is idle on later kernels, so it is left out only for
 * those with encap_err_rcv (6.1).
 */
#ifdef HB_HAVE_ENCAP_ERR_RCV
#define compat_udp_pass_errors(sk)	((void)(sk))
#else
#include <linux/errqueue.h>
#include <linux/udp.h>
#include <net/ip.h>
#include <net/ipv6.h>

/* The callback expects the IP header that the error quotes at skb->data. */
static inline void compat_udp_pass_error(struct sock *sk, struct sk_buff *skb)
{
	const struct sock_exterr_skb *err = SKB_EXT_ERR(skb);
	const u8 *quoted = skb_network_header(skb) + err->addr_offset;

	if (err->ee.ee_origin == SO_EE_ORIGIN_ICMP)
		quoted -= offsetof(struct iphdr, daddr);
	else if (err->ee.ee_origin == SO_EE_ORIGIN_ICMP6)
		quoted -= offsetof(struct ipv6hdr, daddr);
	else
		return;
	skb_push(skb, skb->data - quoted);
	udp_sk(sk)->encap_err_lookup(sk, skb);
}

static inline void compat_udp_error_report(struct sock *sk)
{
	struct sk_buff *skb;

	local_bh_disable();
	rcu_read_lock();
	while ((skb = skb_dequeue(&sk->sk_error_queue))) {
		compat_udp_pass_error(sk, skb);
		consume_skb(skb);
	}
	WRITE_ONCE(sk->sk_err, 0);
	rcu_read_unlock();
	local_bh_enable();
}

static inline void compat_udp_pass_errors(struct sock *sk)
{
	WRITE_ONCE(sk->sk_error_report, compat_udp_error_report);
	if (sk->sk_family == AF_INET)
		ip_sock_set_recverr(sk);
	else
		ip6_sock_set_recverr(sk);
}
#endif

/* 5.11: INIT_CSD() */
#include <linux/smp.h>
#ifndef INIT_CSD
#define INIT_CSD(csd, f, i) \
	(*(csd) = (call_single_data_t) { .func = (f), .info = (i) })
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

#define COMPAT_LACKS_MMU_NOTIFIER	" mmu-notifiers"
#else
#define COMPAT_LACKS_MMU_NOTIFIER	""
#endif

/* A kernel without netfilter: registration fails. */
#ifndef CONFIG_NETFILTER
#define nf_register_net_hooks(...)	(-EOPNOTSUPP)
#define nf_unregister_net_hooks(...)	do { } while (0)
#endif

/* What no shim can replace; a blank comes before each word. */
#define COMPAT_LACKS	(COMPAT_LACKS_ALLOC_CPU COMPAT_LACKS_DROP_REASON \
			 COMPAT_LACKS_SCHED_SETATTR COMPAT_LACKS_SOFTIRQ_MEMCG \
			 COMPAT_LACKS_MMU_NOTIFIER COMPAT_LACKS_IN_NET_RX)

#endif /* _HB_COMPAT_H */
