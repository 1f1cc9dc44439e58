// SPDX-License-Identifier: GPL-2.0
/* What hb-ring and hb-kube will make of the kubeconfig */
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <unistd.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/kubeconfig.h"
#include "plan/reviewer.h"
#include "state/unit.h"

static bool is_hidden(const char *path)
{
	char real[PATH_MAX];

	return (hb_path_is_at_home(path) ||
		(realpath(path, real) && hb_path_is_at_home(real))) &&
	       hb_unit_is_installed("hb-ring.service") &&
	       !hb_unit_is_changed("hb-ring.service", "ProtectHome");
}

#ifdef HB_WITHOUT_YAML
/* This build has no daemon that reads a kubeconfig. */
static void content_review(struct hb_review *, const char *)
{
}
#else
static void file_review(const char *kubeconfig, const char *path)
{
	if (path && is_hidden(path))
		hb_warn_at(HB_AT(kubeconfig),
			   "systemd hides %s from hb-ring and hb-kube; put it into /etc/hb",
			   HB_TEXT(path));
	else if (path && access(path, F_OK) && errno == ENOENT)
		hb_warn_at(HB_AT(kubeconfig), "there is no file %s",
			   HB_TEXT(path));
}

static void content_review(struct hb_review *r, const char *path)
{
	struct kubeconfig config;
	char why[KUBE_WHY_SIZE];

	if (!kubeconfig_read(&config, path, why)) {
		hb_warn("hb-ring and hb-kube refuse %s", why);
		return;
	}
	hb_review_topic(r, HB_CAUSE_DOUBT, HB_WARNING);
	file_review(path, config.tls.ca);
	file_review(path, config.tls.cert);
	file_review(path, config.tls.key);
	file_review(path, config.token_file);
	if (config.doubt)
		hb_warn_at(HB_AT(path), "%s", config.doubt);
	kubeconfig_free(&config);
}
#endif

void hb_review_kubeconfig(struct hb_review *r)
{
	const char *path = r->cluster->members.place;
	struct stat st;
	int err;

	if (r->cluster->members.engine != HB_ENGINE_KUBERNETES)
		return;
	hb_review_topic(r, HB_CAUSE_KUBECONFIG, HB_WARNING);
	err = stat(path, &st) ? errno : 0;
	if (is_hidden(path))
		hb_warn("systemd hides the kubeconfig %s from hb-ring and hb-kube; put it into /etc/hb",
			HB_TEXT(path));
	else if (err == ENOENT || err == ENOTDIR)
		hb_warn("there is no kubeconfig %s; copy it from another node, or write it with %s/kubernetes/kubeconfig",
			HB_TEXT(path), HB_TEXT(hb_data_folder()));
	else if (!err && st.st_mode & 077)
		hb_warn("mode %04o gives other users the kubeconfig %s, and so power over all pods; chmod 600",
			st.st_mode & 07777, HB_TEXT(path));
	if (!err && S_ISREG(st.st_mode) && !access(path, R_OK))
		content_review(r, path);
}
