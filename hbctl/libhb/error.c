// SPDX-License-Identifier: LGPL-2.1-or-later
/* Extended acknowledgments, which libnl does not parse: the kernel explains an
 * error, names the attribute that is wrong or missing, and gives its limits.
 */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <linux/genetlink.h>
#include <netlink/genl/genl.h>

#include "private.h"
#include "uapi.h"

/* Append an attribute to the path. Returns the set in this attribute. */
static const struct hb_set *path_append(struct hb_error *error,
					const struct hb_set *set,
					unsigned int type)
{
	size_t len = strlen(error->path);

	error->attr = set && type <= set->max ? &set->attrs[type] : NULL;
	if (error->attr && error->attr->name)
		snprintf(error->path + len, sizeof(error->path) - len, ".%s",
			 error->attr->name);
	else
		snprintf(error->path + len, sizeof(error->path) - len, ".%u",
			 type);
	return error->attr ? error->attr->nest : NULL;
}

/* Append the attribute that holds the byte @target, and the nests around it. */
static const struct hb_set *path_find(struct hb_error *error,
				      const struct hb_set *set,
				      struct nlattr *head, int len,
				      const char *target)
{
	struct nlattr *nla;
	int rem;

	nla_for_each_attr(nla, head, len, rem) {
		if (target >= (char *)nla + nla_total_size(nla_len(nla))) {
			error->item += !error->attr;
			continue;
		}
		set = path_append(error, set, nla_type(nla));
		if (target == (char *)nla || !set)
			return set;
		return path_find(error, set, nla_data(nla), nla_len(nla),
				 target);
	}
	return set;
}

/* Start the path at the attributes of the request. */
static const struct hb_set *path_start(struct hb_error *error,
				       const struct nlmsghdr *req,
				       const struct nlattr *offset)
{
	struct genlmsghdr *genl = nlmsg_data(req);
	const struct hb_set *set = hb_operations[genl->cmd].set;
	__u64 at = hb_nla_uint(offset);

	snprintf(error->path, sizeof(error->path), "%s", set->name);
	if (!offset || at >= req->nlmsg_len)
		return set;
	return path_find(error, set, genlmsg_attrdata(genl, 0),
			 genlmsg_attrlen(genl, 0), (const char *)req + at);
}

static void read_attr(struct hb_error *error, const struct nlmsghdr *req,
		      struct nlattr *const *tb)
{
	const struct hb_set *set;

	if (tb[NLMSGERR_ATTR_MISS_TYPE]) {
		set = path_start(error, req, tb[NLMSGERR_ATTR_MISS_NEST]);
		path_append(error, set,
			    hb_nla_uint(tb[NLMSGERR_ATTR_MISS_TYPE]));
		error->missing = true;
	} else if (tb[NLMSGERR_ATTR_OFFS]) {
		path_start(error, req, tb[NLMSGERR_ATTR_OFFS]);
	}
}

static void read_limits(struct hb_error *error, struct nlattr *policy)
{
	struct nlattr *tb[NL_POLICY_TYPE_ATTR_MAX + 1], *min, *max;

	if (!policy || nla_parse_nested(tb, NL_POLICY_TYPE_ATTR_MAX, policy,
					NULL) < 0)
		return;
	min = tb[NL_POLICY_TYPE_ATTR_MIN_VALUE_U];
	max = tb[NL_POLICY_TYPE_ATTR_MAX_VALUE_U];
	if (!max) {
		min = tb[NL_POLICY_TYPE_ATTR_MIN_LENGTH];
		max = tb[NL_POLICY_TYPE_ATTR_MAX_LENGTH];
	}
	error->limited = max;
	error->min = hb_nla_uint(min);
	error->max = hb_nla_uint(max);
}

static void read_tlvs(struct hb_error *error, const struct nlmsghdr *req,
		      const void *head, int len)
{
	struct nlattr *tb[NLMSGERR_ATTR_MISS_NEST + 1];

	if (len <= 0 || nla_parse(tb, NLMSGERR_ATTR_MISS_NEST,
				  (struct nlattr *)head, len, NULL) < 0)
		return;
	snprintf(error->text, sizeof(error->text), "%s",
		 hb_nla_str(tb[NLMSGERR_ATTR_MSG]));
	read_attr(error, req, tb);
	read_limits(error, tb[NLMSGERR_ATTR_POLICY]);
}

/* Errors are negative in messages; the smallest int has no opposite. */
static int err_code(int error)
{
	return error < -INT_MAX ? EBADMSG : -error;
}

static void read_ack(struct hb_error *error, const struct nlmsghdr *req,
		     const struct nlmsgerr *e)
{
	const struct nlmsghdr *nlh = (const struct nlmsghdr *)e - 1;
	size_t len = nlmsg_datalen(nlh), skip = sizeof(e->error);

	*error = (struct hb_error){ .code = err_code(e->error) };
	if (!(nlh->nlmsg_flags & NLM_F_ACK_TLVS))
		return;
	/* without NETLINK_CAP_ACK the request comes back whole */
	if (nlh->nlmsg_flags & NLM_F_CAPPED)
		skip += sizeof(e->msg);
	else
		skip += NLMSG_ALIGN((size_t)e->msg.nlmsg_len);
	if (skip < len)
		read_tlvs(error, req, (const char *)e + skip, len - skip);
}

/* The kernel refused the request @req. The module explains each error, so
 * ENOENT without a text means that the module is gone. Netlink answers a dump
 * with EPROTONOSUPPORT while the module is being unloaded.
 */
void hb_error_read(struct hb_error *error, const struct nlmsghdr *req,
		   const struct nlmsgerr *e)
{
	read_ack(error, req, e);
	if ((error->code != ENOENT && error->code != EPROTONOSUPPORT) ||
	    *error->text)
		return;
	error->code = ENOPKG;
	strcpy(error->text, "module hb was unloaded");
}

/* The end of a dump contains an error that happened during the dump. */
void hb_error_read_done(struct hb_error *error, const struct nlmsghdr *req,
			const struct nlmsghdr *done)
{
	int code;

	if (nlmsg_datalen(done) < (int)sizeof(code))
		return;
	memcpy(&code, nlmsg_data(done), sizeof(code));
	if (code >= 0)
		return;
	*error = (struct hb_error){ .code = err_code(code) };
	if (done->nlmsg_flags & NLM_F_ACK_TLVS)
		read_tlvs(error, req, (char *)nlmsg_data(done) + sizeof(code),
			  nlmsg_datalen(done) - (int)sizeof(code));
}
