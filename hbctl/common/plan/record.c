// SPDX-License-Identifier: GPL-2.0
/* The record as a file. Its first line is "KERNEL WORK WORK DIGEST...", in the
 * order of the table of daemons. The first two daemons have 1 as WORK if they
 * have work, and the others a DIGEST that is not "0". "-" is an unknown one.
 * Each other line is "KIND STAMP PATH". KIND is c for the cluster file, and k
 * for a key. A line "!" says that a command has set a key since.
 */
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "base/file.h"
#include "libhb/uapi.h"
#include "plan/plan.h"
#include "plan/record.h"
#include "plan/review.h"
#include "state/cookie.h"
#include "state/peers.h"

#define FOLDER		"/run/hb"
#define PREFIX		FOLDER "/applied."
#define DROP_INS	HB_CLUSTER_FILE ".d"
#define END		0
#define KEY_SET		"!\n"
/* So many daemons have a WORK. */
#define FLAGGED		2

static __u64 mix(__u64 hash, __u64 number)
{
	hash = (hash + number + 1) * 0xbf58476d1ce4e5b9;
	return hash ^ hash >> 29;
}

static __u64 rec_digest(__u64 hash, const struct hb_rec *rec,
			const unsigned int *attr)
{
	const unsigned char *data;
	size_t len;

	for (; *attr != END; attr++) {
		data = hb_data(rec, *attr, &len);
		hash = mix(hash, len);
		while (len--)
			hash = mix(hash, *data++);
	}
	return hash;
}

#define DIGEST(hash, rec, ...) \
	rec_digest(hash, rec, (const unsigned int[]){ __VA_ARGS__, END })

static __u64 path_digest(__u64 hash, const struct hb_rec *path)
{
	if (hb_path_roams(path))
		return DIGEST(hash, path, HB_A_PATH_ANY_ADDRESS);
	return DIGEST(hash, path, HB_A_PATH_ADDR4, HB_A_PATH_ADDR6,
		      HB_A_PATH_PORT, HB_A_PATH_LOCAL4, HB_A_PATH_LOCAL6,
		      HB_A_PATH_IFNAME);
}

static __u64 peer_digest(const struct hb_rec *peer, bool optional)
{
	__u64 own = DIGEST(0, peer, HB_A_PEER_NAME, HB_A_PEER_SERVICE,
			   HB_A_PEER_KEYS_SET, HB_A_PEER_KEY_SEND);
	__u64 sum = 0;

	if (hb_peer_is_owned(peer))
		return 0;
	hb_for_each_tunable(t)
		if (optional || !t->optional)
			own = DIGEST(own, peer, t->attr);
	hb_for_each_nested(key, peer, HB_A_PEER_BFD_KEY)
		sum += DIGEST(own, key, HB_A_BFD_KEY_ID);
	hb_for_each_path(path, peer)
		sum += path_digest(own, path);
	return sum;
}

/* What a release did not know adds nothing, so that its record stays valid.
 * @kind: HB_OF_ADDRESSES, or 0 for the other settings
 */
static __u64 settings_digest(__u64 hash, const struct hb_rec *group,
			     unsigned int kind)
{
	hb_for_each_group_setting(s)
		if ((s->flags & HB_OF_ADDRESSES) == kind &&
		    (s->flags & HB_ALWAYS_RECORDED || group->tb[s->attr]))
			hash = DIGEST(hash, group, s->attr);
	return hash;
}

static __u64 floating_digest(const struct hb_rec *group,
			     const struct hb_list *members)
{
	__u64 own = settings_digest(DIGEST(0, group, HB_A_GROUP_NAME), group,
				    HB_OF_ADDRESSES), sum = 0;

	hb_for_each_nested(address, group, HB_A_GROUP_ADDRESS)
		sum += DIGEST(own, address, HB_A_ADDRESS_ADDR4,
			      HB_A_ADDRESS_ADDR6, HB_A_ADDRESS_PREFIX_LEN,
			      HB_A_ADDRESS_IFNAME);
	hb_for_each(member, members->v, members->n)
		if ((*member)->tb[HB_A_MEMBER_RANK] &&
		    hb_member_is_in(*member, hb_str(group, HB_A_GROUP_NAME)))
			sum += DIGEST(own, *member, HB_A_MEMBER_NAME,
				      HB_A_MEMBER_RANK);
	return sum;
}

static __u64 service_digest(const struct hb_rec *service)
{
	__u64 hash = DIGEST(0, service, HB_A_SERVICE_NAME, HB_A_SERVICE_USER,
			    HB_A_SERVICE_DETECT_US, HB_A_SERVICE_UNIT);

	return service->tb[HB_A_SERVICE_DEADLINE_US] ?
	       DIGEST(hash, service, HB_A_SERVICE_DEADLINE_US) : hash;
}

/* A sum does not depend on the order of the lists. The @optional settings count
 * only if the file names one, because a command may change them otherwise.
 */
static __u64 digest_of(const struct hb_rec *node, const struct hb_list *peers,
		       const struct hb_list *services,
		       const struct hb_groups *groups, bool optional)
{
	__u64 sum = DIGEST(0, node, HB_A_NODE_NAME, HB_A_NODE_PORT,
			   HB_A_NODE_KEYS_SET, HB_A_NODE_KEY_SEND);

	if (node->tb[HB_A_NODE_REPORT_ABSENT])
		sum = DIGEST(sum, node, HB_A_NODE_REPORT_ABSENT);
	if (node->tb[HB_A_NODE_STRICT])
		sum = mix(sum, HB_A_NODE_STRICT);
	hb_for_each(rec, peers->v, peers->n)
		sum += peer_digest(*rec, optional);
	hb_for_each(rec, services->v, services->n)
		if (hb_uint(*rec, HB_A_SERVICE_LISTED))
			sum += service_digest(*rec);
	hb_for_each(rec, groups->list.v, groups->list.n)
		sum += settings_digest(DIGEST(0, *rec, HB_A_GROUP_NAME,
					      HB_A_GROUP_MEMBERS,
					      HB_A_GROUP_FENCE_TARGET),
				       *rec, 0) +
		       floating_digest(*rec, &groups->members);
	hb_for_each(rec, groups->members.v, groups->members.n)
		sum += DIGEST(0, *rec, HB_A_MEMBER_GROUP, HB_A_MEMBER_NAME,
			      HB_A_MEMBER_TOKEN);
	return sum;
}

bool hb_record_fits(const struct hb_record *record, const struct hb_rec *node,
		    const struct hb_list *peers, const struct hb_list *services,
		    const struct hb_groups *groups)
{
	__u64 had = record->kernel;

	return had == digest_of(node, peers, services, groups, false) ||
	       had == digest_of(node, peers, services, groups, true);
}

static bool names_optional(const struct hb_cluster *cluster)
{
	hb_for_each_router(router, cluster)
		hb_for_each_tunable(t)
			if (t->optional &&
			    hb_tuned(&router->node.own.tuning, t)->set)
				return true;
	return false;
}

static bool dump(struct hb_conn *conn, unsigned int cmd, struct hb_list *list)
{
	hb_request(conn, cmd);
	return !hb_send(conn, list);
}

static bool kernel_digest(struct hb_conn *conn, bool optional, __u64 *digest)
{
	struct hb_list node = { }, peers = { }, services = { };
	struct hb_groups groups = { };
	bool ok = dump(conn, HB_CMD_NODE_GET, &node) && node.n &&
		  dump(conn, HB_CMD_PEER_GET, &peers) &&
		  dump(conn, HB_CMD_SERVICE_GET, &services) &&
		  dump(conn, HB_CMD_GROUP_GET, &groups.list) &&
		  dump(conn, HB_CMD_MEMBER_GET, &groups.members);

	if (ok)
		*digest = digest_of(node.v[0], &peers, &services, &groups,
				    optional);
	hb_groups_free(&groups);
	hb_list_free(&services);
	hb_list_free(&peers);
	hb_list_free(&node);
	return ok;
}

/* Whether all that the plan has changed in the kernel are its peers */
static bool is_only_of_peers(const struct hb_plan *plan)
{
	return plan->now && !plan->node && !plan->services && !plan->groups;
}

/* The same digest, for which only the changed peers have to be read again */
static bool plan_digest(struct hb_conn *conn, const struct hb_plan *plan,
			bool optional, __u64 *digest)
{
	const struct hb_present *now = plan->now;
	struct hb_list peer = { };

	*digest = digest_of(now->node.v[0], &now->peers, &now->services,
			    &now->groups, optional);
	hb_for_each(change, plan->peers, plan->n_peers) {
		if (change->from)
			*digest -= peer_digest(change->from, optional);
		if (!change->to)
			continue;
		hb_request(conn, HB_CMD_PEER_GET);
		hb_put_str(conn, HB_A_PEER_NAME, change->to->node->name);
		if (hb_send(conn, &peer) < 0)
			return false;
		if (peer.n)
			*digest += peer_digest(peer.v[0], optional);
		hb_list_free(&peer);
	}
	return true;
}

static void record_path(char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, PREFIX "%llu", hb_netns_cookie());
}

static __u64 ns_of(const struct timespec *time)
{
	return time->tv_sec * NS_PER_SEC + time->tv_nsec;
}

/* The ctime is no part of it, because backups and relabeling change that. */
static __u64 stamp_of(const struct stat *st)
{
	__u64 hash = mix(mix(mix(0, st->st_mode), st->st_uid), st->st_gid);

	return mix(mix(mix(hash, st->st_ino), st->st_size),
		   ns_of(&st->st_mtim));
}

/* A file that is missing, or has changed while it was read, gets the stamp 0 or
 * 1. No later look gives 1.
 */
static void file_note(FILE *fp, char kind, const char *path, __u64 begin_ns)
{
	struct stat st;
	__u64 stamp = 0;

	if (!stat(path, &st))
		stamp = ns_of(&st.st_ctim) > begin_ns &&
			ns_of(&st.st_ctim) <= hb_clock_ns(CLOCK_REALTIME) ?
			1 : stamp_of(&st);
	if (!strchr(path, '\n'))
		fprintf(fp, "%c %llx %s\n", kind, stamp, path);
}

static void parts_note(FILE *fp, __u64 begin_ns)
{
	glob_t found = { };

	file_note(fp, 'c', HB_CLUSTER_FILE, begin_ns);
	glob(DROP_INS "/*.conf", 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++)
		file_note(fp, 'c', found.gl_pathv[i], begin_ns);
	globfree(&found);
	file_note(fp, 'c', DROP_INS, begin_ns);
}

static void keys_note(FILE *fp, const struct hb_cluster *cluster,
		      __u64 begin_ns)
{
	hb_for_each_router(router, cluster)
		for (unsigned int i = 0; i < router->keys.n; i++)
			file_note(fp, 'k', router->keys.v[i].path, begin_ns);
	for (unsigned int i = 0; i < cluster->keys.n; i++)
		file_note(fp, 'k', cluster->keys.path[i], begin_ns);
	/* Only the keys of this node's pairs have been looked for. */
	hb_for_each(pair, cluster->pairs, cluster->n_pairs)
		for (unsigned int i = 0; pair->keys.located && i < pair->keys.n;
		     i++)
			file_note(fp, 'k', pair->keys.path[i], begin_ns);
}

void hb_needs_of_file(struct hb_needs *needs, const struct hb_cluster *cluster)
{
	struct hb_loaded loaded;
	struct hb_need *need;

	*needs = (struct hb_needs){ };
	hb_needs_of_node(needs, cluster, &(struct hb_node_spec){ });
	hb_for_each_daemon(kind) {
		need = &needs->of[kind - hb_daemon_kinds];
		if (!kind->settings || !hb_cluster_is_default(cluster->file) ||
		    (kind->flags & HB_ON_DEMAND && !need->work))
			continue;
		loaded = hb_loaded_make(cluster, kind->settings);
		memcpy(need->digest, loaded.digest, sizeof(need->digest));
		free(loaded.text);
	}
}

void hb_needs_of_node(struct hb_needs *needs, const struct hb_cluster *cluster,
		      const struct hb_node_spec *spec)
{
	for (size_t i = 0; i < HB_DAEMON_KINDS; i++)
		needs->of[i].work = hb_daemon_kinds[i].has_work &&
				    hb_daemon_kinds[i].has_work(cluster, spec);
}

static void needs_print(FILE *fp, const struct hb_need *of)
{
	size_t n = HB_DAEMON_KINDS, i;

	while (n > FLAGGED && !of[n - 1].work)
		n--;
	for (i = 0; i < FLAGGED; i++)
		fprintf(fp, " %d", of[i].work);
	for (i = 0; i < n; i++) {
		if (i >= FLAGGED && !of[i].work)
			fputs(" 0", fp);
		else
			fprintf(fp, " %s", *of[i].digest ? of[i].digest : "-");
	}
	fputc('\n', fp);
}

/* Returns whether @text has all that is necessary. */
static bool needs_parse(struct hb_need *of, char *text)
{
	const char *word;
	size_t i;

	for (i = 0; i < FLAGGED; i++)
		of[i].work = strtoul(text, &text, 10);
	for (i = 0; i < HB_DAEMON_KINDS; i++) {
		word = strtok_r(text, "\n ", &text);
		if (!word)
			break;
		of[i].work |= i >= FLAGGED && strcmp(word, "0") != 0;
		if (word[1])
			snprintf(of[i].digest, sizeof(of[i].digest), "%s",
				 word);
	}
	return i >= FLAGGED;
}

/* A failure does no harm: an old record only makes the readers look closer. */
static void record_write(const struct hb_cluster *cluster, __u64 kernel,
			 const struct hb_needs *needs, __u64 begin_ns)
{
	struct hb_draft draft;
	char path[PATH_MAX];
	FILE *fp;

	if (!mkdir(FOLDER, 0755))
		chmod(FOLDER, 0755);
	fp = hb_draft_open(&draft);
	fprintf(fp, "%llx", kernel);
	needs_print(fp, needs->of);
	parts_note(fp, begin_ns);
	keys_note(fp, cluster, begin_ns);
	record_path(path);
	hb_file_replace(path, &draft, NULL);
}

void hb_record_write(struct hb_conn *conn, const struct hb_cluster *cluster,
		     const struct hb_plan *plan, const struct hb_needs *needs,
		     __u64 begin_ns)
{
	bool optional = names_optional(cluster);
	__u64 kernel;

	if (!hb_cluster_is_default(cluster->file))
		return;
	if (is_only_of_peers(plan) ?
	    plan_digest(conn, plan, optional, &kernel) :
	    kernel_digest(conn, optional, &kernel))
		record_write(cluster, kernel, needs, begin_ns);
}

void hb_record_write_partial(const struct hb_cluster *cluster,
			     const struct hb_needs *needs, __u64 begin_ns)
{
	record_write(cluster, 0, needs, begin_ns);
}

static bool has_owner(struct hb_conn *conn, const char *name)
{
	struct hb_peer *peer;
	bool has = !hb_get_peer(conn, name, &peer) && *hb_peer_owner(peer);

	hb_peer_free(peer);
	return has;
}

void hb_record_key_set(struct hb_conn *conn, const char *peer)
{
	char path[PATH_MAX];
	int fd;

	record_path(path);
	fd = open(path, O_WRONLY | O_APPEND | O_CLOEXEC);
	if (fd < 0)
		return;
	if (!peer || !has_owner(conn, peer))
		dprintf(fd, KEY_SET);
	close(fd);
}

/* A file that is hidden from this user counts as unchanged. */
static void file_compare(struct hb_record *record, char *line)
{
	char *changed = *line == 'k' ? record->changed_key : record->changed;
	char *path;
	__u64 was = strtoull(line + 1, &path, 16), is = 0;
	struct stat st;

	if (*path++ != ' ')
		return;
	path[strcspn(path, "\n")] = 0;
	if (!stat(path, &st))
		is = stamp_of(&st);
	else if (errno == EACCES)
		return;
	if (is && !*record->barred)
		hb_plan_is_barred(path, record->barred, sizeof(record->barred));
	if (is != was && !*changed)
		hb_fmt_text(path, changed, HB_FMT_SIZE);
}

void hb_record_read(struct hb_record *record)
{
	char line[PATH_MAX + 32], *rest;
	FILE *fp;

	*record = (struct hb_record){ };
	record_path(line);
	fp = fopen(line, "re");
	if (!fp)
		return;
	record->exists = fgets(line, sizeof(line), fp);
	if (record->exists) {
		record->kernel = strtoull(line, &rest, 16);
		record->exists = needs_parse(record->needs.of, rest);
	}
	/* NOLINTNEXTLINE(*unix.Stream): after a failure, this only fails too */
	while (fgets(line, sizeof(line), fp))
		if (!strcmp(line, KEY_SET))
			record->key_set = true;
		else if (*line)
			file_compare(record, line);
	fclose(fp);
}

bool hb_record_exists(void)
{
	glob_t found = { };
	bool exists = !glob(PREFIX "*", GLOB_NOSORT, NULL, &found);

	globfree(&found);
	return exists;
}
