// SPDX-License-Identifier: GPL-2.0
/* What shows of a kubeconfig without opening it. Its daemons report the rest,
 * but only after they have started.
 */
#include <errno.h>
#include <sys/stat.h>

#include "base/text.h"
#include "plan/reviewer.h"
#include "state/unit.h"

static bool is_hidden(const char *path)
{
	return (hb_path_is_below(path, "/root") ||
		hb_path_is_below(path, "/home")) &&
	       hb_unit_is_installed("hb-ring.service") &&
	       !hb_unit_is_changed("hb-ring.service", "ProtectHome");
}

void hb_review_kubeconfig(struct hb_review *r)
{
	const char *path = r->cluster->members.place;
	struct stat st;
	int err;

	if (r->cluster->members.engine != HB_ENGINE_KUBERNETES)
		return;
	hb_review_topic(r, "kubeconfig", HB_WARNING);
	err = stat(path, &st) ? errno : 0;
	if (is_hidden(path))
		hb_warn("systemd hides the kubeconfig %s from hb-ring and hb-kube; put it into /etc/hb",
			HB_TEXT(path));
	else if (err == ENOENT || err == ENOTDIR)
		hb_warn("there is no kubeconfig %s; copy it from another node, or write it with /usr/share/hb/kubernetes/kubeconfig",
			HB_TEXT(path));
	else if (!err && st.st_mode & 077)
		hb_warn("mode %04o gives other users the kubeconfig %s, and so power over all pods; chmod 600",
			st.st_mode & 07777, HB_TEXT(path));
}
