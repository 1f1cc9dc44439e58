// SPDX-License-Identifier: GPL-2.0
/* The settings and the sessions of a BFD peer in a reply. */
#include "netlink/netlink.h"

static int hb_nl_put_bfd_keys(struct sk_buff *skb,
			      const struct hb_bfd_keyring *keys)
{
	struct nlattr *nest;
	unsigned int i;

	if (nla_put_u32(skb, HB_A_PEER_AUTH,
			keys ? HB_AUTH_PEER_KEY : HB_AUTH_NONE) ||
	    nla_put_u32(skb, HB_A_PEER_BFD_AUTH,
			keys ? keys->type : HB_BFD_AUTH_NONE))
		return -EMSGSIZE;
	if (!keys)
		return 0;
	for (i = 0; i < keys->n; i++) {
		nest = nla_nest_start(skb, HB_A_PEER_BFD_KEY);
		if (!nest || nla_put_u32(skb, HB_A_BFD_KEY_ID, keys->key[i].id))
			return -EMSGSIZE;
		nla_nest_end(skb, nest);
	}
	return nla_put_u32(skb, HB_A_PEER_BFD_KEY_SEND,
			   keys->key[keys->send].id);
}

int hb_nl_put_bfd_cfg(struct sk_buff *skb, const struct hb_bfd_cfg *cfg)
{
	if ((cfg->rx_interval_us &&
	     nla_put_u32(skb, HB_A_PEER_RX_INTERVAL_US, cfg->rx_interval_us)) ||
	    nla_put_u32(skb, HB_A_PEER_MULTIHOP, cfg->multihop) ||
	    (cfg->min_ttl &&
	     nla_put_u32(skb, HB_A_PEER_MIN_TTL, cfg->min_ttl)) ||
	    nla_put_u32(skb, HB_A_PEER_PASSIVE, cfg->passive) ||
	    nla_put_u32(skb, HB_A_PEER_C_BIT, cfg->independent) ||
	    (cfg->service &&
	     nla_put_string(skb, HB_A_PEER_SERVICE, cfg->service)) ||
	    nla_put_u32(skb, HB_A_PEER_WITHDRAW, cfg->withdraw))
		return -EMSGSIZE;
	return hb_nl_put_bfd_keys(skb, cfg->keys);
}

static int hb_nl_put_bfd_remote(struct sk_buff *skb,
				const struct hb_bfd_pdu *remote, bool admin)
{
	if (!remote->mine)
		return 0;
	if ((admin &&
	     nla_put_uint(skb, HB_A_PATH_REMOTE_SESSION, remote->mine)) ||
	    nla_put_u32(skb, HB_A_PATH_REMOTE_BFD_STATE, remote->state) ||
	    nla_put_u32(skb, HB_A_PATH_REMOTE_DIAGNOSTIC,
			hb_bfd_diagnostic(remote->diag)) ||
	    nla_put_uint(skb, HB_A_PATH_REMOTE_RX_INTERVAL_US, remote->rx_us) ||
	    nla_put_uint(skb, HB_A_PATH_REMOTE_ECHO_US, remote->echo_us) ||
	    nla_put_uint(skb, HB_A_PATH_REMOTE_DEMAND,
			 !!(remote->flags & HB_BFD_F_DEMAND)) ||
	    nla_put_uint(skb, HB_A_PATH_REMOTE_C_BIT,
			 !!(remote->flags & HB_BFD_F_INDEPENDENT)))
		return -EMSGSIZE;
	return 0;
}

/* Whoever knows the discriminators can speak for a peer without a key. */
int hb_nl_put_bfd_path(struct sk_buff *skb, const struct hb_path *path,
		       bool admin, u64 now)
{
	const struct hb_bfd_session *s = &path->bfd.session;

	if ((admin && nla_put_uint(skb, HB_A_PATH_SESSION, s->mine)) ||
	    nla_put_u32(skb, HB_A_PATH_BFD_STATE, s->state) ||
	    nla_put_u32(skb, HB_A_PATH_DIAGNOSTIC, s->diag) ||
	    nla_put_uint(skb, HB_A_PATH_POLLING, s->polling) ||
	    nla_put_u16(skb, HB_A_PATH_SOURCE_PORT, ntohs(path->route.sport)))
		return -EMSGSIZE;
	/* Nothing was ever heard. */
	if (!path->bfd.heard_ns)
		return 0;
	if (nla_put_uint(skb, HB_A_PATH_REMOTE_INTERVAL_US, s->remote.tx_us) ||
	    nla_put_uint(skb, HB_A_PATH_REMOTE_MULTIPLIER,
			 s->remote.multiplier) ||
	    nla_put_uint(skb, HB_A_PATH_SILENCE_NS, now - path->bfd.heard_ns) ||
	    nla_put_uint(skb, HB_A_PATH_RX_BEATS, path->stats.rx))
		return -EMSGSIZE;
	return hb_nl_put_bfd_remote(skb, &s->remote, admin);
}
