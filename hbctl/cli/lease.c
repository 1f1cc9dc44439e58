// SPDX-License-Identifier: GPL-2.0
/* hbctl lease: show, request and release the lease of this node. */
#include <errno.h>
#include <string.h>

#include "base/file.h"
#include "base/systemctl.h"
#include "base/text.h"
#include "cli/cmd.h"
#include "plan/daemons.h"
#include "state/runs.h"
#include "state/unit.h"

static const struct hb_field lease_line[] = {
	{ HB_A_GROUP_NAME, "group" },
	{ HB_A_GROUP_LEASE_STATE, "lease" },
	{ HB_A_GROUP_LEASE_LEFT_NS, "for" },
	{ HB_A_GROUP_LEASE, "number" },
	{ }
};

static int lease_show(struct hb *hb, const struct hb_rec *group)
{
	hb->out.style = HB_STYLE_LINE;
	hb_out_array(&hb->out, NULL);
	hb_out_rec(&hb->out, NULL, group, lease_line);
	hb_out_array_end(&hb->out);
	hb_out_line_end(&hb->out);
	return hb_uint(group, HB_A_GROUP_LEASE_STATE) == HB_LEASE_STATE_VALID ?
	       0 : HB_EXIT_FOUND;
}

/* Only a cgroup shows whether the application has stopped. */
static bool guards_application(const struct hb_rec *group)
{
	char path[HB_FMT_SIZE];

	if (!hb_group_fences(group) || group->tb[HB_A_GROUP_RUN] ||
	    hb_uint(group, HB_A_GROUP_LEASE_STATE) != HB_LEASE_STATE_VALID)
		return false;
	snprintf(path, sizeof(path), "/sys/fs/cgroup/%s/cgroup.events",
		 hb_str(group, HB_A_GROUP_FENCE_TARGET));
	return hb_uint(group, HB_A_GROUP_FENCE) != HB_FENCE_CGROUP ||
	       strcmp(HB_FMT(hb_file_line, path), "populated 0") != 0;
}

/* The release ends the ban on new programs, and hb-units may be away. Since
 * version 254, systemd does not ask the guard before an automatic restart.
 */
static int unit_stop(const struct hb_rec *group)
{
	const char *unit = hb_str(group, HB_A_GROUP_RUN);

	if (!*unit || !hb_uint(group, HB_A_GROUP_LEASE_STATE) ||
	    !hb_units_are_usable() || !hb_unit_is_installed(unit))
		return 0;
	hb_permit_withdraw(unit);
	return hb_systemctl("stop", unit);
}

/* [request N | release] */
static int lease_do(struct hb *hb, const struct hb_rec *group, int argc,
		    char **argv)
{
	static const struct hb_param words[] = {
		{ "release", .flags = HB_PARAM_LAST },
		{ "request", hb_param_uint },
		{ }
	};
	const char *name = hb_str(group, HB_A_GROUP_NAME);
	char why[HB_FMT_SIZE];
	__u64 number;
	int err;

	if (argc == 1 && !strcasecmp(argv[0], "request"))
		return hb_fail(HB_EXIT_USAGE,
			       "'request' needs the number of the lease");
	if (hb_params_parse(words, argc, argv, &number, NULL))
		return HB_EXIT_USAGE;
	if (!argc)
		return lease_show(hb, group);
	if (argc == 1 && unit_stop(group))
		return HB_EXIT_KERNEL;
	err = argc == 2 ? hb_request_lease(hb->conn, name, number) :
			  hb_release_lease(hb->conn, name);
	if (!err && argc == 1 && guards_application(group))
		hb_warn("lease %llu has ended without its fence; if the application still runs here, stop it, because another member may now take over",
			hb_uint(group, HB_A_GROUP_LEASE));
	if (!err)
		hb_print_done(hb);
	if (err != -ESTALE && err != -EBADF)
		return hb_request_result(hb->conn, err, "lease", name);
	hb_fmt_text(hb_strerror(hb->conn), why, sizeof(why));
	return hb_fail(HB_EXIT_KERNEL, "%s", why);
}

int hb_lease(struct hb *hb, int argc, char **argv)
{
	int code = hb_read(hb, HB_GROUPS, "lease", NULL);
	const struct hb_rec *group;

	if (code)
		return code;
	group = hb_group_need(&hb->groups, argv[0]);
	return group ? lease_do(hb, group, argc - 1, argv + 1) : HB_EXIT_NOSUCH;
}
