# SPDX-License-Identifier: GPL-2.0
# Features of the kernel that compat.h can't see for itself, by a word in one of
# its headers.
hb-has = $(if $(shell grep -s '$(2)' $(srctree)/include/$(1)),-DHB_HAVE_$(3))

ccflags-y += $(call hb-has,linux/hrtimer.h,void hrtimer_setup[^_],HRTIMER_SETUP)
ccflags-y += $(call hb-has,crypto/blake2s.h,struct blake2s_ctx,BLAKE2S_CTX)
ccflags-y += $(call hb-has,net/netlink.h,const struct netlink_range_validation .range,CONST_RANGE)
ccflags-y += $(call hb-has,linux/minmax.h,define __safe_cmp,STRICT_MINMAX)
ccflags-y += $(call hb-has,net/udp_tunnel.h,udp_tunnel_encap_enable.struct socket,ENCAP_SOCKET)
ccflags-y += $(call hb-has,linux/netdevice.h,in_net_rx_action,IN_NET_RX)
ccflags-y += $(call hb-has,net/genetlink.h,struct genl_split_ops,SPLIT_OPS)
ccflags-y += $(call hb-has,net/genetlink.h,genl_info_dump.struct,INFO_DUMP)
ccflags-y += $(call hb-has,net/netlink.h,nla_put_uint,NLA_UINT)
ccflags-y += $(call hb-has,net/netlink.h,NLA_POLICY_MAX_LEN,POLICY_MAX_LEN)
ccflags-y += $(call hb-has,trace/events/skb.h,struct sock .rx_sk,DROP_SOCKET)
ccflags-y += $(call hb-has,trace/events/skb.h,const struct sock .rx_sk,DROP_CONST_SOCKET)

# For MODULE_VERSION() in main.c
ccflags-y += $(if $(shell grep -s '^0[.]2[.]' $(src)/../VERSION),-DHB_VERSION_IS_0_2)
