// SPDX-License-Identifier: GPL-2.0
/* Choose for each path the own address on the same network.
 *
 * A wrong choice is worse than none: a peer with reverse path filtering drops a
 * packet that comes from the address of another network. Without a choice,
 * routing picks the source. An address or a device can come after hbctl has
 * ended, so the file decides wherever this machine does not tell.
 */
#include <string.h>
#include <sys/param.h>

#include "source.h"

/**
 * struct pairing - the addresses at both ends
 * @net: this machine
 * @own: addresses of this node
 * @n_own: number of @own
 * @far: addresses of the peer
 * @n_far: number of @far
 */
struct pairing {
	const struct hb_net *net;
	const struct hb_addr *own;
	unsigned int n_own;
	const struct hb_addr *far;
	unsigned int n_far;
};

static bool is_same_kind(const struct hb_addr *a, const struct hb_addr *b)
{
	return a->len == b->len &&
	       hb_addr_is_link_local(a) == hb_addr_is_link_local(b) &&
	       hb_addr_is_loopback(a) == hb_addr_is_loopback(b);
}

/* How many addresses before @end are of the same kind as @addr */
static unsigned int count_kind(const struct hb_addr *v,
			       const struct hb_addr *end,
			       const struct hb_addr *addr)
{
	unsigned int n = 0;

	for (; v < end; v++)
		n += is_same_kind(v, addr);
	return n;
}

static bool is_same_place(const struct pairing *p, const struct hb_addr *own,
			  const struct hb_addr *far)
{
	return count_kind(p->own, own, own) == count_kind(p->far, far, far);
}

/* How much the file suggests one network. A short common prefix is chance, and
 * the last bits only number the machines of a network.
 */
static unsigned int likeness(const struct hb_addr *own,
			     const struct hb_addr *far)
{
	unsigned int bits = hb_addr_common(own, far);

	bits = MIN(bits, own->len == 4 ? 24U : 64U);
	if (bits < (own->len == 4 ? 16U : 32U))
		bits = 0;
	return bits + (*far->dev && !strcmp(own->dev, far->dev) ? 100 : 0);
}

/* Whether @own looks more like the partner of another address of the peer */
static bool has_better(const struct pairing *p, const struct hb_addr *own,
		       const struct hb_addr *far)
{
	const struct hb_addr *other;

	for (other = p->far; other < p->far + p->n_far; other++)
		if (is_same_kind(other, far) &&
		    likeness(own, other) > likeness(own, far))
			return true;
	return false;
}

static bool has_near(const struct pairing *p, const struct hb_own *here)
{
	unsigned int i;

	for (i = 0; i < p->n_far; i++)
		if (hb_own_is_near(here, &p->far[i]))
			return true;
	return false;
}

static bool is_only(const struct pairing *p, const struct hb_addr *far)
{
	return count_kind(p->far, p->far + p->n_far, far) == 1;
}

/* A loopback or dummy device holds an address for all networks. */
static bool is_for_all(const struct hb_link *link)
{
	return link->flags & IFF_LOOPBACK || !strcmp(link->kind, "dummy") ||
	       !strcmp(link->kind, "vrf");
}

/* Only the file tells whether these two addresses belong together. */
static bool fits_by_file(const struct pairing *p, const struct hb_addr *own,
			 const struct hb_addr *far)
{
	return !has_better(p, own, far) &&
	       (likeness(own, far) || is_only(p, far) ||
		is_same_place(p, own, far));
}

enum rank {
	RANK_NEVER,
	RANK_ABSENT,	/* this machine does not have the address now */
	RANK_PRESENT,
	RANK_NEAR,	/* in the subnet of the peer's address */
};

static enum rank rank_absent(const struct pairing *p, const struct hb_addr *own,
			     const struct hb_addr *far)
{
	const struct hb_own *near = hb_net_near(p->net, far, 0);

	if (hb_addr_is_link_local(far))
		return strcmp(own->dev, far->dev) ? RANK_NEVER : RANK_ABSENT;
	if (near)
		return hb_own_is_near(near, own) ? RANK_ABSENT : RANK_NEVER;
	return fits_by_file(p, own, far) ? RANK_ABSENT : RANK_NEVER;
}

static enum rank rank_of(const struct pairing *p, const struct hb_addr *own,
			 const struct hb_addr *far)
{
	const struct hb_own *here = hb_net_own(p->net, own, far->ifindex);
	unsigned int out;
	bool fits;

	if (here && hb_own_is_near(here, far) && (far->ifindex || !*far->dev))
		return RANK_NEAR;
	here = here ?: hb_net_own(p->net, own, 0);
	if (!here || hb_addr_is_link_local(far))
		return rank_absent(p, own, far);
	if (is_for_all(hb_net_link(p->net, here->addr.ifindex))) {
		fits = is_only(p, far) || (!has_better(p, own, far) &&
					   !hb_net_near(p->net, far, 0));
	} else if (*far->dev) {
		fits = here->addr.ifindex == far->ifindex;
	} else {
		/* With the source, so that "ip rule from" counts */
		out = hb_net_route(far, own);
		fits = !has_near(p, here) && (out ? out == here->addr.ifindex :
						    fits_by_file(p, own, far));
	}
	return fits ? RANK_PRESENT : RANK_NEVER;
}

/* An address that comes late must win against one on another network, to which
 * only the default route leads now. 0 means that @own is no choice.
 */
static unsigned int score(const struct pairing *p, const struct hb_addr *own,
			  const struct hb_addr *far)
{
	enum rank rank = RANK_NEVER;

	if (is_same_kind(own, far))
		rank = rank_of(p, own, far);
	if (rank == RANK_NEVER)
		return 0;
	return (rank == RANK_NEAR) << 12 | likeness(own, far) << 3 |
	       (rank != RANK_ABSENT) << 2 | is_same_place(p, own, far) << 1 | 1;
}

static const struct hb_addr *choose(const struct pairing *p,
				    const struct hb_addr *far)
{
	const struct hb_addr *own, *best = NULL;
	unsigned int most = 0, points;

	for (own = p->own; own < p->own + p->n_own; own++) {
		points = score(p, own, far);
		if (points > most) {
			most = points;
			best = own;
		}
	}
	return best;
}

/* The peer expects the address by which it knows this node. If that is not on
 * this machine, NAT makes it out of an address for the own site.
 */
void hb_source_choose(const struct hb_cluster *cluster,
		      const struct hb_net *net, const struct hb_member *self,
		      const struct hb_member *peer, struct hb_cfg *cfg)
{
	struct hb_contact known = hb_site_contact(cluster, peer, self);
	const struct pairing direct = {
		net, known.v, known.n, cfg->paths, cfg->n_paths,
	}, translated = {
		net, self->cfg.paths, self->cfg.n_paths, cfg->paths,
		cfg->n_paths,
	};
	const struct hb_addr *own;
	unsigned int i;

	for (i = 0; i < cfg->n_paths; i++) {
		own = choose(&direct, &cfg->paths[i]);
		if (known.v != self->cfg.paths &&
		    (!own || !hb_net_own(net, own, 0)))
			own = choose(&translated, &cfg->paths[i]);
		cfg->local[i] = own ? *own : (struct hb_addr){ };
		cfg->local[i].dev[0] = 0;
	}
}
