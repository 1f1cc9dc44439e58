// SPDX-License-Identifier: GPL-2.0
/* Can hb.service read the cluster file and the keys? It runs as root, but
 * without the capabilities that override permissions, and systemd hides some
 * folders from it. The sandboxes of the daemons hide no more than that.
 */
#include <dirent.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include "base/text.h"
#include "base/typed.h"
#include "plan/reviewer.h"
#include "state/unit.h"

#define UNIT		"hb.service"
#define WHY_SIZE	(2 * HB_FMT_SIZE + 128)

/* Each with the setting of the unit that hides it */
static const struct {
	const char *folder, *key;
} hidden[] = {
	{ "/root", "ProtectHome" }, { "/home", "ProtectHome" },
	{ "/run/user", "ProtectHome" }, { "/tmp", "PrivateTmp" },
	{ "/var/tmp", "PrivateTmp" },
};

bool hb_path_is_below(const char *path, const char *folder)
{
	size_t len = strlen(folder);

	return !strncmp(path, folder, len) && (!path[len] || path[len] == '/');
}

bool hb_path_is_at_home(const char *path)
{
	for (size_t i = 0; i < ARRAY_SIZE(hidden); i++)
		if (hb_path_is_below(path, hidden[i].folder))
			return !strcmp(hidden[i].key, "ProtectHome");
	return false;
}

static bool is_hidden(const char *path, char why[WHY_SIZE])
{
	for (size_t i = 0; i < ARRAY_SIZE(hidden); i++) {
		if (!hb_path_is_below(path, hidden[i].folder) ||
		    hb_unit_is_changed(UNIT, hidden[i].key) ||
		    hb_unit_is_changed(UNIT, "Bind"))
			continue;
		snprintf(why, WHY_SIZE,
			 "systemd hides %s from it; move the file to /etc/hb",
			 hidden[i].folder);
		return true;
	}
	return false;
}

/* The three bits of the mode that apply to root without its capabilities */
static unsigned int rights_of_root(const struct stat *st)
{
	if (!st->st_uid)
		return st->st_mode >> 6 & 7;
	if (!st->st_gid)
		return st->st_mode >> 3 & 7;
	return st->st_mode & 7;
}

/* @want: R_OK or X_OK, as in a mode */
static bool is_denied(const char *path, unsigned int want, char why[WHY_SIZE])
{
	struct stat st;

	if (stat(path, &st) || rights_of_root(&st) & want)
		return false;
	/* An ACL or another capability can allow what the mode forbids. */
	if (getxattr(path, "system.posix_acl_access", NULL, 0) > 0 ||
	    hb_unit_is_changed(UNIT, "CapabilityBoundingSet"))
		return false;
	snprintf(why, WHY_SIZE,
		 "it has only the rights that the owner %u and the mode %04o of %s give to root; run '%s %s'",
		 st.st_uid, st.st_mode & 07777, HB_TEXT(path),
		 st.st_uid ? "chown root" : "chmod u+rX", HB_TEXT(path));
	return true;
}

/* Any folder on the way can be a link into a hidden one. */
static bool is_way_barred(const char *path, char why[WHY_SIZE])
{
	char folder[PATH_MAX], real[PATH_MAX];

	for (const char *end = path; (end = strchr(end + 1, '/'));) {
		snprintf(folder, sizeof(folder), "%.*s", (int)(end - path),
			 path);
		if (is_hidden(realpath(folder, real) ?: folder, why) ||
		    is_denied(folder, X_OK, why))
			return true;
	}
	return false;
}

static bool is_barred(const char *path, char why[WHY_SIZE])
{
	char real[PATH_MAX];

	if (*path != '/') {
		snprintf(why, WHY_SIZE,
			 "it has no standard input, and starts in another folder; write the whole path of a file");
		return true;
	}
	return is_way_barred(path, why) ||
	       (realpath(path, real) && is_way_barred(real, why)) ||
	       is_denied(path, R_OK, why);
}

bool hb_plan_is_barred(const char *path, char *buf, size_t size)
{
	char why[WHY_SIZE];

	if (!is_barred(path, why) || !hb_unit_is_installed(UNIT))
		return false;
	snprintf(buf, size, UNIT " cannot read %s, because %s", HB_TEXT(path),
		 why);
	return true;
}

/* The service reads only the default file. Any other one is on trial. */
static void path_review(const struct hb_place *at, const char *path, bool trial)
{
	char why[WHY_SIZE];

	if (!is_barred(path, why))
		return;
	if (trial)
		hb_warn_at(at, UNIT " could not read %s, because %s",
			   HB_TEXT(path), why);
	else
		hb_fail_at(at, HB_EXIT_PERM, UNIT " cannot read %s, because %s",
			   HB_TEXT(path), why);
}

/* A message must not repeat a key that stands in the place of its file. */
static void keys_review(const struct hb_cluster *cluster,
			const struct hb_key_files *keys)
{
	for (unsigned int i = 0; i < keys->n; i++)
		if (!hb_key_is_text(keys->path[i]))
			path_review(&keys->at[i], keys->path[i],
				    !hb_cluster_is_default(cluster->file));
}

static void router_review(const struct hb_cluster *cluster,
			  const struct hb_router_section *router)
{
	hb_for_each(key, router->keys.v, router->keys.n)
		path_review(&key->at, key->path,
			    !hb_cluster_is_default(cluster->file));
}

static void parts_review(const struct hb_cluster *cluster)
{
	char path[PATH_MAX];

	path_review(NULL, HB_CLUSTER_FILE, false);
	path_review(NULL, HB_CLUSTER_FILE ".d", false);
	for (size_t i = 1; i < cluster->n_parts; i++) {
		snprintf(path, sizeof(path), HB_CLUSTER_FILE ".d%s",
			 strrchr(cluster->parts[i].file, '/'));
		path_review(NULL, path, false);
	}
}

/* Editors and package managers add to the name of a file that they keep, but
 * Notepad and TextEdit add to the name of the file itself.
 */
static bool seems_meant(const char *name)
{
	static const char *const added[] = { ".txt", ".rtf", "ig" };
	const char *rest = strstr(name, ".conf");
	char plain[NAME_MAX + 1];

	if (!rest)
		return !strcasestr(name, "readme") && !strcasestr(name, "key");
	rest += strlen(".conf");
	for (size_t i = 0; i < ARRAY_SIZE(added); i++)
		if (!strcasecmp(rest, added[i]))
			return true;
	snprintf(plain, sizeof(plain), "%s", rest);
	return *rest && !*hb_typed_plain(plain);
}

static void ignored_review(const struct hb_cluster *cluster)
{
	const struct dirent *entry;
	char folder[PATH_MAX];
	DIR *dir;

	snprintf(folder, sizeof(folder), "%s.d", cluster->file);
	dir = opendir(folder);
	if (!dir)
		return;
	while ((entry = readdir(dir)))
		if (*entry->d_name != '.' && seems_meant(entry->d_name))
			hb_warn_at(HB_AT(folder),
				   "%s is ignored, because its name does not end with .conf",
				   HB_TEXT(entry->d_name));
	closedir(dir);
}

void hb_review_sandbox(struct hb_review *r)
{
	hb_review_topic(r, HB_CAUSE_DOUBT, HB_WARNING);
	ignored_review(r->cluster);
	hb_review_topic(r, HB_CAUSE_SANDBOX, hb_unit_is_installed(UNIT) ?
			HB_WARNING : HB_REMARK);
	if (hb_cluster_is_default(r->cluster->file))
		parts_review(r->cluster);
	keys_review(r->cluster, &r->cluster->keys);
	hb_for_each(peer, r->spec->peers, r->spec->n_peers) {
		if (peer->pair)
			keys_review(r->cluster, &peer->pair->keys);
		if (peer->router)
			router_review(r->cluster, peer->router);
	}
}
