// SPDX-License-Identifier: GPL-2.0
/* The kernel refuses parts of its own descriptions, such as the gateways of a
 * route that uses a group. So a recipe takes only what a user can set.
 */
#include <errno.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <net/if.h>
#include <linux/nexthop.h>
#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>

#include "base/array.h"
#include "base/file.h"
#include "integrations/act/actions/nexthop-recipes.h"
#include "libhb/uapi.h"

#define RECIPES		"/run/hb/nexthop-recipes"
#define REQUEST_MAX	4096
#define SIZE(len)	(offsetof(struct recipe, request) + (len))
#define SIZE_OF(recipe)	SIZE((recipe)->request.nlmsg_len)

static struct nl_msg *request_new(int type, int flags, void *head, size_t size)
{
	struct nl_msg *msg = hb_need(nlmsg_alloc_size(REQUEST_MAX));

	nlmsg_put(msg, 0, 0, type, 0, flags);
	nlmsg_append(msg, head, size, NLMSG_ALIGNTO);
	return msg;
}

static bool attr_copy(struct nl_msg *msg, const struct nlattr *attr, int flags)
{
	return !attr || !nla_put(msg, attr->nla_type | flags, nla_len(attr),
				 nla_data(attr));
}

static struct recipe *recipe_new(struct nl_msg *msg, bool whole)
{
	const struct nlmsghdr *request = nlmsg_hdr(msg);
	struct recipe *recipe = NULL;

	if (whole) {
		recipe = hb_need(calloc(1, SIZE(request->nlmsg_len)));
		memcpy((char *)recipe + SIZE(0), request, request->nlmsg_len);
	}
	nlmsg_free(msg);
	return recipe;
}

static void carrier_take(struct nlmsghdr *nlh, void *arg)
{
	const struct ifinfomsg *head = nlmsg_data(nlh);
	struct nlattr *tb[IFLA_CARRIER_CHANGES + 1];
	struct carrier *carrier = arg;

	if (nlmsg_parse(nlh, sizeof(*head), tb, IFLA_CARRIER_CHANGES, NULL) ||
	    !tb[IFLA_IFNAME] || !tb[IFLA_CARRIER] || !tb[IFLA_CARRIER_CHANGES])
		return;
	nla_strlcpy(carrier->dev, tb[IFLA_IFNAME], sizeof(carrier->dev));
	carrier->index = head->ifi_index;
	carrier->changes = nla_get_u32(tb[IFLA_CARRIER_CHANGES]);
	carrier->on = head->ifi_flags & IFF_UP && nla_get_u8(tb[IFLA_CARRIER]);
}

static struct carrier carrier_read(__u32 index)
{
	struct ifinfomsg head = { .ifi_index = (int)index };
	struct nl_msg *msg = request_new(RTM_GETLINK, 0, &head, sizeof(head));
	struct carrier carrier = { };

	hb_rtnl_ask(msg, carrier_take, &carrier);
	nlmsg_free(msg);
	return carrier;
}

/* A device that is made again keeps its name, and a renamed one its number. */
struct carrier recipe_carrier(const struct recipe *recipe)
{
	return carrier_read(if_nametoindex(recipe->carrier.dev) ?:
			    recipe->carrier.index);
}

static bool buckets_copy(struct nl_msg *msg, struct nlattr *buckets)
{
	struct nlattr *tb[NHA_RES_GROUP_UNBALANCED_TIMER + 1], *nest;

	if (!buckets)
		return true;
	nest = nla_nest_start(msg, NHA_RES_GROUP | NLA_F_NESTED);
	return nest &&
	       !nla_parse_nested(tb, ARRAY_SIZE(tb) - 1, buckets, NULL) &&
	       attr_copy(msg, tb[NHA_RES_GROUP_BUCKETS], 0) &&
	       attr_copy(msg, tb[NHA_RES_GROUP_IDLE_TIMER], 0) &&
	       attr_copy(msg, tb[NHA_RES_GROUP_UNBALANCED_TIMER], 0) &&
	       !nla_nest_end(msg, nest);
}

static void nexthop_take(struct nlmsghdr *nlh, void *arg)
{
	static const int kept[] = {
		NHA_ID, NHA_GROUP_TYPE, NHA_GATEWAY, NHA_ENCAP_TYPE, NHA_FDB,
		NHA_COUNTED,
	};
	struct nhmsg head = *(struct nhmsg *)nlmsg_data(nlh);
	struct nlattr *tb[NHA_COUNTED + 1];
	struct recipe **recipe = arg;
	struct nl_msg *msg;
	bool whole;

	if (nlmsg_parse(nlh, sizeof(head), tb, NHA_COUNTED, NULL))
		return;
	head.nh_scope = 0;
	head.nh_flags &= RTNH_F_ONLINK;
	msg = request_new(RTM_NEWNEXTHOP, 0, &head, sizeof(head));
	whole = attr_copy(msg, tb[NHA_ENCAP], NLA_F_NESTED) &&
		buckets_copy(msg, tb[NHA_RES_GROUP]);
	for (size_t i = 0; i < ARRAY_SIZE(kept); i++)
		whole &= attr_copy(msg, tb[kept[i]], 0);
	*recipe = recipe_new(msg, whole);
	if (*recipe && tb[NHA_OIF])
		(*recipe)->carrier = carrier_read(nla_get_u32(tb[NHA_OIF]));
}

struct recipe *recipe_of_nexthop(__u32 group, __u32 id)
{
	struct recipe *recipe = NULL;

	nexthop_ask(id, nexthop_take, (void *)&recipe);
	if (recipe) {
		recipe->group = group;
		recipe->member.id = id;
	}
	return recipe;
}

struct recipe *recipe_of_route(__u32 group, struct nlmsghdr *route)
{
	static const int kept[] = {
		RTA_TABLE, RTA_DST, RTA_SRC, RTA_PRIORITY, RTA_PREFSRC,
		RTA_METRICS, RTA_PREF, RTA_NH_ID,
	};
	struct nlattr *tb[RTA_NH_ID + 1];
	struct recipe *recipe;
	struct nl_msg *msg;
	struct rtmsg head;
	bool whole = true;

	if (nlmsg_parse(route, sizeof(head), tb, RTA_NH_ID, NULL) ||
	    !tb[RTA_NH_ID] || nla_get_u32(tb[RTA_NH_ID]) != group)
		return NULL;
	head = *(struct rtmsg *)nlmsg_data(route);
	if (head.rtm_flags & RTM_F_CLONED)
		return NULL;
	head.rtm_flags = 0;
	msg = request_new(RTM_NEWROUTE, 0, &head, sizeof(head));
	for (size_t i = 0; i < ARRAY_SIZE(kept); i++)
		whole &= attr_copy(msg, tb[kept[i]], 0);
	recipe = recipe_new(msg, whole);
	if (recipe)
		recipe->group = group;
	return recipe;
}

struct hb_addr recipe_gateway(struct recipe *recipe)
{
	const struct nlattr *attr = nlmsg_find_attr(&recipe->request,
						    sizeof(struct nhmsg),
						    NHA_GATEWAY);
	struct hb_addr gateway = { };

	if (attr)
		gateway.len = nla_memcpy(gateway.bytes, attr,
					 sizeof(gateway.bytes));
	return gateway;
}

static void ignore(struct nlmsghdr *, void *)
{
}

int recipe_follow(struct recipe *recipe, const struct member *members, size_t n)
{
	struct nlmsghdr *request = &recipe->request;
	size_t size = n * sizeof(*members);
	struct nl_msg *msg = request_new(request->nlmsg_type,
					 NLM_F_CREATE | NLM_F_EXCL | NLM_F_ACK,
					 nlmsg_data(request),
					 nlmsg_datalen(request));
	int err = -ENOMEM;

	if (!nlmsg_expand(msg, 2UL * REQUEST_MAX + size)) {
		if (n)
			nla_put(msg, NHA_GROUP, (int)size, members);
		if (recipe->carrier.index)
			nla_put_u32(msg, NHA_OIF, recipe_carrier(recipe).index);
		err = hb_rtnl_ask(msg, ignore, NULL);
	}
	nlmsg_free(msg);
	return err;
}

static size_t index_of(const struct recipes *all, __u32 group, __u32 id)
{
	size_t i = id ? 0 : all->n;

	while (i < all->n &&
	       (all->v[i]->group != group || all->v[i]->member.id != id))
		i++;
	return i;
}

struct recipe *recipes_find(const struct recipes *all, __u32 group, __u32 id)
{
	size_t i = index_of(all, group, id);

	return i < all->n ? all->v[i] : NULL;
}

void recipes_put(struct recipes *all, struct recipe *recipe)
{
	size_t i = index_of(all, recipe->group, recipe->member.id);

	if (i == all->n)
		/* NOLINTNEXTLINE(bugprone-sizeof-expression): of pointers */
		*hb_append(all->v, all->n) = NULL;
	all->changed |= !all->v[i] || SIZE_OF(all->v[i]) != SIZE_OF(recipe) ||
			memcmp(all->v[i], recipe, SIZE_OF(recipe)) != 0;
	free(all->v[i]);
	all->v[i] = recipe;
}

void recipes_drop(struct recipes *all, size_t index)
{
	free(all->v[index]);
	all->v[index] = all->v[--all->n];
	all->changed = true;
}

void recipes_load(struct recipes *all)
{
	FILE *fp = fopen(RECIPES, "re");
	struct recipe head, *recipe;

	if (!fp)
		return;
	while (fread(&head, sizeof(head), 1, fp) == 1 &&
	       head.request.nlmsg_len > NLMSG_HDRLEN &&
	       head.request.nlmsg_len <= REQUEST_MAX) {
		recipe = hb_need(malloc(SIZE_OF(&head)));
		*recipe = head;
		recipe->carrier.dev[IF_NAMESIZE - 1] = 0;
		if (fread(recipe + 1, SIZE_OF(&head) - sizeof(head), 1,
			  fp) != 1) {
			free(recipe);
			break;
		}
		recipes_put(all, recipe);
	}
	fclose(fp);
}

static int recipes_write(const struct recipes *all)
{
	struct hb_draft draft;
	FILE *fp;

	if (!all->n)
		return unlink(RECIPES) && errno != ENOENT ? errno : 0;
	fp = hb_draft_open(&draft);
	for (size_t i = 0; i < all->n; i++)
		fwrite(all->v[i], SIZE_OF(all->v[i]), 1, fp);
	return hb_file_replace(RECIPES, &draft, NULL);
}

int recipes_save(struct recipes *all)
{
	int err = all->changed ? recipes_write(all) : 0;

	all->changed = err;
	return err;
}
