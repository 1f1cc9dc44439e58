/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What the files of libhb share */
#ifndef LIBHB_PRIVATE_H
#define LIBHB_PRIVATE_H

#include <netlink/msg.h>
#include <netlink/socket.h>

#include "request.h"

/* Nests of the deepest request: change, peer, path */
#define NESTS_MAX	3

/**
 * struct hb_conn - a connection
 * @sk: socket for requests
 * @events: socket for events
 * @failure: libnl's error if the sockets are not connected
 * @family: number of the netlink family, or 0 before the first request
 * @unloaded: the controller says that the family is gone
 * @ignores_absence: see hb_ignore_absence()
 * @msg: the request, or NULL
 * @needs: features that the request needs
 * @set: attributes of the innermost nest
 * @depth: number of open nests
 * @nests: open nests, and the sets around them
 * @error: of the last request
 * @peers: result of hb_read_peers()
 * @n_taken: number of @peers that hb_next_peer() has returned
 * @services: result of hb_read_services()
 * @services_taken: number of @services that hb_next_service() has returned
 * @pages: messages with events
 * @page: number of the present message
 * @event: last event that was taken from this message, or NULL
 * @ring_end: @pages hold the kernel's ring, which ends before this number; 0 if
 *	they come from the socket
 * @next: number of the next event
 * @overrun: the socket dropped something
 * @stale: the caller has to read the peers
 * @gap: see hb_on_gap()
 * @gap_arg: first argument of @gap
 */
struct hb_conn {
	struct nl_sock *sk;
	struct nl_sock *events;
	int failure;
	int family;
	bool unloaded;
	bool ignores_absence;
	struct nl_msg *msg;
	__u64 needs;
	const struct hb_set *set;
	unsigned int depth;
	struct {
		struct nlattr *nla;
		const struct hb_set *outer;
	} nests[NESTS_MAX];
	struct hb_error error;
	struct hb_list peers;
	size_t n_taken;
	struct hb_list services;
	size_t services_taken;
	struct hb_list pages;
	size_t page;
	struct hb_rec *event;
	__u64 ring_end;
	__u64 next;
	bool overrun;
	bool stale;
	void (*gap)(void *arg, __u64 from, __u64 to, bool lost);
	void *gap_arg;
};

int hb_connect(struct hb_conn *conn);
/* Forget the events that have arrived. */
void hb_events_drop(struct hb_conn *conn);
int hb_send_whole(struct hb_conn *conn, struct hb_list *list);
int hb_dump(struct hb_conn *conn, unsigned int cmd, struct hb_list *list);
int hb_fault(struct hb_conn *conn, int code, const char *text);
int __attribute__((format(printf, 3, 4)))
hb_faultf(struct hb_conn *conn, int code, const char *fmt, ...);

void *hb_list_get(struct hb_conn *conn);
void *hb_object_get(struct hb_conn *conn);
void hb_list_delete(struct hb_list *list);
void *hb_list_at(const struct hb_list *list, size_t index);
void *hb_list_reduce(struct hb_list *list, struct hb_rec *keep);
struct hb_rec *hb_rec_copy(const struct hb_rec *rec);
void hb_rec_free(struct hb_rec *rec);

/* These return NULL, or else what the process lacks. */
const char *hb_memory_lock(void);
const char *hb_priority_take(void);

int hb_check_module(struct hb_conn *conn);
int hb_check_needs(struct hb_conn *conn);

int hb_list_push(struct hb_list *list, const struct hb_set *set,
		 struct nlmsghdr *nlh);
__u64 hb_nla_uint(const struct nlattr *nla);
const char *hb_nla_str(const struct nlattr *nla);
const char *hb_enum(const struct hb_rec *rec, unsigned int attr);

void hb_error_read(struct hb_error *error, const struct nlmsghdr *req,
		   const struct nlmsgerr *e);
void hb_error_read_done(struct hb_error *error, const struct nlmsghdr *req,
			const struct nlmsghdr *done);

#endif
