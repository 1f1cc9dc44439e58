// SPDX-License-Identifier: LGPL-2.1-or-later
/* Keep the list of who is alive in step with the kernel
 *
 * An ordinary run: the watch replays the kernel's ring, because that tells who
 * was alive before hb was stopped somewhere, and then it reads all nodes. A
 * peer dies, and its event alone changes its entry. The peer returns, and the
 * watch reads its addresses and its services again. Then the module is
 * reloaded. All entries stay as unknown, until the new module hears their
 * nodes, or has shown for some seconds that it does not have them.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>

#include "entry.h"

/* Commands add the peers of a new module one by one, and a node tells its
 * services only after it is up.
 */
#define GRACE_NS	3000000000ULL
#define NAME_BYTES \
	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-:@"
#define NO_MODULE	"module hb is not loaded"
#define NO_NODE \
	"this network namespace has no node; hb may not have started, and a container needs the socket of hb-watch.socket"

/**
 * struct hb_watch - a list, and how it is kept
 * @conn: the caller's connection
 * @service: the name of the service, or ""
 * @trouble: why the kernel tells nothing now, or ""
 * @fd: epoll, with the events and @timer
 * @timer: ticks each second, for what causes no event: the first module, the
 *	name of this node, and the end of a grace
 * @all: the entries, in the order of their names
 * @n: their number
 * @listed: those that the caller sees
 * @n_listed: their number
 * @settles_ns: the first list waits until then for a living peer; 0 after that
 * @joined: @conn is subscribed to a module
 * @has_node: the kernel has a node
 * @stale: all nodes have to be read
 * @unread: some entries have to be read
 * @ready: all nodes have been read once
 * @partial: this node is in a ring
 * @changed: the caller has not seen the list as it is now
 */
struct hb_watch {
	struct hb_conn *conn;
	char service[HB_NAME_MAX + 1];
	char trouble[sizeof(((struct hb_error *)0)->text)];
	int fd, timer;
	struct hb_entry **all;
	size_t n;
	struct hb_entry **listed;
	size_t n_listed;
	__u64 settles_ns;
	bool joined, has_node, stale, unread, ready, partial, changed;
};

static int no_memory(struct hb_watch *w)
{
	return hb_fault(w->conn, ENOMEM, "out of memory");
}

static __u64 now_ns(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000000000ULL + now.tv_nsec;
}

/* The number of the entry, or where it belongs */
static size_t entry_place(const struct hb_watch *w, const char *name)
{
	size_t low = 0, high = w->n, middle;

	while (low < high) {
		middle = low + (high - low) / 2;
		if (strverscmp(w->all[middle]->name, name) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* Returns NULL without memory. */
static struct hb_entry *entry_need(struct hb_watch *w, const char *name)
{
	size_t at = entry_place(w, name);
	struct hb_entry **all, *entry;

	if (at < w->n && !strcmp(w->all[at]->name, name))
		return w->all[at];
	all = reallocarray(w->all, w->n + 1, sizeof(void *));
	if (!all)
		return NULL;
	w->all = all;
	entry = calloc(1, sizeof(*entry));
	if (!entry)
		return NULL;
	snprintf(entry->name, sizeof(entry->name), "%s", name);
	hb_entry_lose_node(entry, "init");
	entry->shown = entry->node;
	entry->unread = true;
	w->unread = true;
	memmove(all + at + 1, all + at, (w->n++ - at) * sizeof(void *));
	all[at] = entry;
	return entry;
}

static bool is_missing(const struct hb_entry *entry)
{
	return entry->lacks_node ||
	       (entry->has_service && entry->lacks_service &&
		entry->node.life == HB_LIFE_UP);
}

static void entry_judge(struct hb_watch *w, struct hb_entry *entry)
{
	hb_entry_judge(entry, *w->service);
	if (!is_missing(entry))
		entry->expires_ns = 0;
	w->changed |= entry->changed;
	entry->changed = false;
}

static void entry_remove(struct hb_watch *w, struct hb_entry *entry)
{
	size_t at = entry_place(w, entry->name);

	memmove(w->all + at, w->all + at + 1, (--w->n - at) * sizeof(void *));
	w->changed |= entry->listed;
	hb_entry_free(entry);
}

static void trouble_begin(struct hb_watch *w, const char *reason,
			  const char *text)
{
	snprintf(w->trouble, sizeof(w->trouble), "%s", text);
	w->has_node = false;
	for (size_t i = 0; i < w->n; i++) {
		hb_entry_lose_node(w->all[i], reason);
		w->all[i]->expires_ns = 0;
		entry_judge(w, w->all[i]);
	}
}

static bool is_edit(enum hb_reason reason)
{
	return reason == HB_REASON_ADDED || reason == HB_REASON_MOVED ||
	       reason == HB_REASON_REMOVED;
}

static bool concerns(const struct hb_watch *w, const struct hb_event *event)
{
	switch (hb_event_type_id(event)) {
	case HB_EVENT_TYPE_STATE:
		return true;
	case HB_EVENT_TYPE_PATH:
		return is_edit(hb_event_reason_id(event));
	case HB_EVENT_TYPE_SERVICE:
		return !strcmp(hb_event_service(event), w->service);
	default:
		return false;
	}
}

/* A death needs no request, so many deaths cost no more each than a few. */
static int event_take(struct hb_watch *w, const struct hb_event *event)
{
	enum hb_reason reason = hb_event_reason_id(event);
	int state = hb_event_state_id(event);
	struct hb_entry *entry;

	if (!concerns(w, event))
		return 0;
	entry = entry_need(w, hb_event_peer(event));
	if (!entry)
		return no_memory(w);
	if (state >= 0)
		hb_entry_take_node(entry, hb_event_rec(event));
	else if (*hb_event_service(event))
		hb_entry_take_service(entry, hb_event_rec(event));
	/* The services of a removed peer end after the peer. */
	if ((state >= 0 && reason == HB_REASON_REMOVED) ||
	    (entry->lacks_node && !entry->has_service)) {
		entry_remove(w, entry);
		return 0;
	}
	entry->unread |= state == HB_STATE_UP || is_edit(reason);
	w->unread |= entry->unread;
	entry_judge(w, entry);
	return 0;
}

static int events_take(struct hb_watch *w)
{
	const struct hb_event *event;
	int ret;

	while ((ret = hb_next_event(w->conn, &event)) > 0) {
		w->stale |= ret == HB_READ_PEERS;
		ret = ret == HB_EVENT ? event_take(w, event) : 0;
		if (ret)
			break;
	}
	return ret;
}

static int self_take(struct hb_watch *w, const struct hb_rec *node)
{
	struct hb_entry *self = entry_need(w, hb_str(node, HB_A_NODE_NAME));

	if (!self)
		return no_memory(w);
	w->stale |= !w->has_node || !self->is_self || self->lacks_node;
	w->has_node = true;
	*w->trouble = 0;
	hb_entry_take_self(self, node);
	entry_judge(w, self);
	return 0;
}

static int self_read(struct hb_watch *w)
{
	struct hb_list node = { };
	int err;

	hb_request(w->conn, HB_CMD_NODE_GET);
	err = hb_send(w->conn, &node);
	if (!err && *hb_str(node.v[0], HB_A_NODE_NAME))
		err = self_take(w, node.v[0]);
	else if (!err)
		trouble_begin(w, "no-node", NO_NODE);
	hb_list_free(&node);
	return err;
}

static int peer_take(struct hb_watch *w, const struct hb_rec *peer)
{
	struct hb_entry *entry = entry_need(w, hb_str(peer, HB_A_PEER_NAME));

	if (!w->ready && hb_uint(peer, HB_A_PEER_SINCE_NS) < GRACE_NS)
		w->settles_ns = now_ns() + GRACE_NS;
	if (!entry || hb_entry_take_paths(entry, peer))
		return no_memory(w);
	hb_entry_take_node(entry, peer);
	entry->is_router = hb_uint(peer, HB_A_PEER_PROTOCOL) == HB_PROTOCOL_BFD;
	entry->detect_ns = hb_uint(peer, HB_A_PEER_DETECT_US) * 1000;
	return 0;
}

static int service_take(struct hb_watch *w, const struct hb_rec *service)
{
	struct hb_entry *entry;

	if (strcmp(hb_str(service, HB_A_SERVICE_NAME), w->service) != 0)
		return 0;
	entry = entry_need(w, hb_str(service, HB_A_SERVICE_NODE));
	if (!entry)
		return no_memory(w);
	hb_entry_take_service(entry, service);
	return 0;
}

/* Read the objects of the node @name, or those of all nodes. */
static int objects_read(struct hb_watch *w, unsigned int cmd, unsigned int attr,
			const char *name, struct hb_list *list)
{
	int err;

	hb_request(w->conn, cmd);
	if (name)
		hb_put_str(w->conn, attr, name);
	err = hb_send_whole(w->conn, list);
	return name && err == -ENOENT ? 0 : err;
}

/* Replace what @one says, or what all entries say if that is NULL. */
static int entries_read(struct hb_watch *w, struct hb_entry *one)
{
	const char *name = one ? one->name : NULL;
	struct hb_list peers = { }, services = { };
	int err = objects_read(w, HB_CMD_PEER_GET, HB_A_PEER_NAME, name,
			       &peers);

	if (!err && *w->service)
		err = objects_read(w, HB_CMD_SERVICE_GET, HB_A_SERVICE_OF_NODE,
				   name, &services);
	for (size_t i = 0; !err && i < (one ? 1 : w->n); i++) {
		struct hb_entry *entry = one ?: w->all[i];

		hb_entry_lose_service(entry);
		entry->lacks_node = !one || !entry->is_self;
	}
	for (size_t i = 0; !err && i < peers.n; i++)
		err = peer_take(w, peers.v[i]);
	for (size_t i = 0; !err && i < services.n; i++)
		err = service_take(w, services.v[i]);
	hb_list_free(&peers);
	hb_list_free(&services);
	return err;
}

/* A node whose members come from an engine has its name long before a peer. */
static bool has_peers(const struct hb_watch *w)
{
	for (size_t i = 0; i < w->n; i++)
		if (!w->all[i]->lacks_node && !w->all[i]->is_self &&
		    !w->all[i]->is_router)
			return true;
	return false;
}

/* Only the groups of a ring have a subject. */
static int ring_read(struct hb_watch *w)
{
	struct hb_list groups = { };
	int err = hb_dump(w->conn, HB_CMD_GROUP_GET, &groups);
	bool partial = false;

	for (size_t i = 0; i < groups.n; i++)
		partial |= !!groups.v[i]->tb[HB_A_GROUP_SUBJECT];
	hb_list_free(&groups);
	/* A ring with no neighbour at the moment is still a ring. */
	if (err || (!partial && !has_peers(w)))
		return err;
	w->changed |= partial != w->partial;
	w->partial = partial;
	return 0;
}

static void entry_settle(struct hb_watch *w, struct hb_entry *entry)
{
	if (entry->lacks_node)
		hb_entry_lose_node(entry, "removed");
	entry->was_read |= !entry->lacks_node;
	entry->unread = false;
	entry_judge(w, entry);
}

static int all_read(struct hb_watch *w)
{
	int err = entries_read(w, NULL) ?: self_read(w);

	if (err || !w->has_node)
		return err;
	for (size_t i = 0; i < w->n; i++)
		entry_settle(w, w->all[i]);
	w->stale = false;
	w->changed |= !w->ready;
	w->ready = true;
	return 0;
}

static int some_read(struct hb_watch *w)
{
	int err = 0;

	for (size_t i = 0; !err && i < w->n; i++) {
		if (!w->all[i]->unread)
			continue;
		err = entries_read(w, w->all[i]);
		if (!err)
			entry_settle(w, w->all[i]);
	}
	return err;
}

static int kernel_read(struct hb_watch *w)
{
	int err = (w->stale ? all_read(w) : some_read(w)) ?: ring_read(w);

	for (size_t i = 0; !err && i < w->n; i++) {
		if (!w->all[i]->is_self || w->all[i]->lacks_node)
			continue;
		if (hb_entry_take_sources(w->all[i], w->all, w->n))
			err = no_memory(w);
		entry_judge(w, w->all[i]);
	}
	w->unread = err;
	return err;
}

/* What is missing after its grace was removed while nobody could tell us. */
static void entry_expire(struct hb_watch *w, struct hb_entry *entry, __u64 now)
{
	if (!is_missing(entry))
		return;
	if (!entry->expires_ns)
		entry->expires_ns = now + GRACE_NS + entry->detect_ns;
	if (now < entry->expires_ns)
		return;
	if (entry->lacks_node) {
		entry_remove(w, entry);
		return;
	}
	entry->has_service = false;
	entry->expires_ns = 0;
	entry_judge(w, entry);
}

static void entries_expire(struct hb_watch *w)
{
	bool is_set_up = has_peers(w);
	__u64 now = now_ns();

	for (size_t i = w->n; i--; )
		if (is_set_up || w->all[i]->is_self)
			entry_expire(w, w->all[i], now);
}

/* A request would load the module, while somebody perhaps replaces it. */
static int module_join(struct hb_watch *w)
{
	int err;

	hb_events_drop(w->conn);
	err = hb_module_rejoin(w->conn) ?: hb_subscribe(w->conn, 1);
	w->joined = !err;
	return err;
}

static int kernel_follow(struct hb_watch *w)
{
	__u64 ticks;
	bool tick = read(w->timer, &ticks, sizeof(ticks)) > 0;
	int err = w->joined ? 0 : module_join(w);

	if (!err && !w->has_node)
		err = self_read(w);
	/* A request fails after an unload, but earlier events still count. */
	err = err ?: events_take(w);
	if (!err && (tick || !w->has_node))
		err = self_read(w);
	if (!err && w->has_node && (w->stale || w->unread))
		err = kernel_read(w);
	if (!err && w->has_node && tick)
		entries_expire(w);
	return err;
}

/* Just after hb's start, a list without a living peer would only say that hb
 * has not heard one yet. The client's own list is better until then.
 */
static bool has_settled(struct hb_watch *w)
{
	for (size_t i = 0; w->settles_ns && i < w->n; i++)
		if (w->all[i]->listed && w->all[i]->alive &&
		    !w->all[i]->is_self)
			w->settles_ns = 0;
	if (w->settles_ns && now_ns() >= w->settles_ns)
		w->settles_ns = 0;
	return !w->settles_ns;
}

static int list_publish(struct hb_watch *w)
{
	struct hb_entry **listed = reallocarray(w->listed, w->n + 1,
						sizeof(void *));

	w->n_listed = 0;
	if (!listed)
		return no_memory(w);
	w->listed = listed;
	for (size_t i = 0; i < w->n; i++)
		if (w->all[i]->listed)
			listed[w->n_listed++] = w->all[i];
	w->changed = false;
	return 1;
}

int hb_watch_update(struct hb_watch *w)
{
	int err = kernel_follow(w), ret = 0;

	if (err == -ENOPKG) {
		trouble_begin(w, "unload", w->joined ? NO_MODULE :
						       hb_strerror(w->conn));
		w->joined = false;
	}
	w->stale |= err && err != -EAGAIN;
	if (w->ready && w->changed && has_settled(w))
		ret = list_publish(w);
	/* The next tick repeats a reading that changes have disturbed. */
	return err && err != -ENOPKG && err != -EAGAIN ? err : ret;
}

static int fd_add(const struct hb_watch *w, int fd)
{
	return epoll_ctl(w->fd, EPOLL_CTL_ADD, fd,
			 &(struct epoll_event){ EPOLLIN });
}

/* The first tick comes at once, so the caller may begin with a wait. */
static int fds_open(struct hb_watch *w)
{
	const struct itimerspec ticks = {
		.it_interval.tv_sec = 1, .it_value.tv_nsec = 1,
	};

	w->fd = epoll_create1(EPOLL_CLOEXEC);
	w->timer = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC);
	if (w->fd < 0 || w->timer < 0 ||
	    timerfd_settime(w->timer, 0, &ticks, NULL) ||
	    fd_add(w, w->timer) || fd_add(w, hb_fd(w->conn)))
		return hb_fault(w->conn, errno, "");
	return 0;
}

int hb_watch_open(struct hb_conn *conn, const char *service,
		  struct hb_watch **watch)
{
	struct hb_watch *w;
	int err;

	*watch = NULL;
	service = service ?: "";
	if (strlen(service) > HB_NAME_MAX ||
	    service[strspn(service, NAME_BYTES)])
		return hb_fault(conn, EINVAL,
				"the name of a service has up to 63 letters, digits and ._-:@");
	if (conn->failure)
		return hb_connect(conn);
	w = calloc(1, sizeof(*w));
	if (!w)
		return hb_fault(conn, ENOMEM, "out of memory");
	w->conn = conn;
	snprintf(w->service, sizeof(w->service), "%s", service);
	err = fds_open(w);
	if (err)
		hb_watch_close(w);
	else
		*watch = w;
	return err;
}

void hb_watch_close(struct hb_watch *w)
{
	if (!w)
		return;
	while (w->n)
		hb_entry_free(w->all[--w->n]);
	free(w->all);
	free(w->listed);
	if (w->timer >= 0)
		close(w->timer);
	if (w->fd >= 0)
		close(w->fd);
	free(w);
}

int hb_watch_fd(const struct hb_watch *w)
{
	return w->fd;
}

const struct hb_entry *hb_watch_at(const struct hb_watch *w, size_t index)
{
	return index < w->n_listed ? w->listed[index] : NULL;
}

bool hb_watch_is_partial(const struct hb_watch *w)
{
	return w->partial;
}

const char *hb_watch_trouble(const struct hb_watch *w)
{
	return *w->trouble ? w->trouble : NULL;
}
