/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The part of libhb for hbctl only: any request, and any attribute of a reply.
 *
 *	struct hb_list peers = { };
 *
 *	hb_request(conn, HB_CMD_PEER_GET);
 *	hb_put_str(conn, HB_A_PEER_NAME, "db-1");
 *	if (!hb_send(conn, &peers))
 *		printf("%llu\n", hb_uint(peers.v[0], HB_A_PEER_STATE));
 *	hb_list_free(&peers);
 *
 * Documentation/netlink/specs/hb.yaml describes the requests and attributes.
 * Functions that return int return 0 or a negative errno unless they say more.
 */
#ifndef LIBHB_REQUEST_H
#define LIBHB_REQUEST_H

#include <stdbool.h>
#include <stddef.h>
#include <linux/hb.h>
#include <linux/netlink.h>
#include <linux/types.h>

#include "libhb.h"

/* The real-time priority of hb_protect(), below the threads of the module */
#define HB_PRIORITY	98

/* What an attribute contains */
enum hb_kind {
	HB_KIND_NONE,	/* nothing that the kernel returns: flags, secrets */
	HB_KIND_UINT,
	HB_KIND_HEX,	/* 64-bit identity */
	HB_KIND_NS,	/* nanoseconds */
	HB_KIND_US,	/* microseconds */
	HB_KIND_PPB,	/* parts per billion */
	HB_KIND_BOOL,
	HB_KIND_SLOTS,	/* bit mask of key slots */
	HB_KIND_DEV,	/* interface index */
	HB_KIND_ENUM,
	HB_KIND_STRING,
	HB_KIND_ADDR,	/* IPv4 or IPv6, told by the length */
	HB_KIND_NEST,	/* other attributes */
	HB_KIND_LIST,	/* the same, any number of times */
	HB_KIND_MAC,	/* six bytes */
};

/* @needs: by value, the feature that a request with it needs; or NULL */
struct hb_names {
	const char *name;
	unsigned int n;
	const char *const *v;
	const __u64 *needs;
};

/**
 * struct hb_attr - one attribute
 * @name: as in the specification
 * @kind: content
 * @size: bytes of an integer, 0 if the value decides (4 or 8)
 * @min: smallest integer that a request can contain
 * @max: largest one, or 0 if the specification has no limit
 * @names: names of the values of an enum
 * @nest: attributes in this attribute
 * @needs: HB_FEATURE_... that a request with this attribute needs, or 0
 */
struct hb_attr {
	const char *name;
	enum hb_kind kind;
	unsigned int size;
	__u64 min;
	__u64 max;
	const struct hb_names *names;
	const struct hb_set *nest;
	__u64 needs;
};

/**
 * struct hb_set - attributes of one object
 * @name: as in the specification
 * @max: largest attribute number
 * @attrs: attributes by number, from 1
 */
struct hb_set {
	const char *name;
	unsigned int max;
	const struct hb_attr *attrs;
};

/* Attributes of a request and its reply, whether the reply is a list, and the
 * feature that the request needs
 */
struct hb_operation {
	const struct hb_set *set;
	bool dump;
	__u64 needs;
};

/* By enum HB_CMD_... */
extern const struct hb_operation hb_operations[];

/**
 * struct hb_rec - one object in a reply
 * @set: meaning of the attributes
 * @parent: object that contains this object, or NULL
 * @type: number of this object's attribute in the parent
 * @next: next object in the same parent
 * @first: first object in this object
 * @stats: for the caller
 * @tb: attributes by number, NULL if absent; the last one of a list
 */
struct hb_rec {
	const struct hb_set *set;
	const struct hb_rec *parent;
	unsigned int type;
	struct hb_rec *next;
	struct hb_rec *first;
	const struct hb_rec *stats;
	const struct nlattr *tb[];
};

struct hb_list {
	struct hb_rec **v;
	size_t n;
};

/**
 * hb_uint() - read an integer of any size
 * @rec: the object
 * @attr: attribute number, HB_A_...
 *
 * Return: the integer, or 0 if the attribute is absent.
 */
__u64 hb_uint(const struct hb_rec *rec, unsigned int attr);

/**
 * hb_str() - read a string
 * @rec: the object
 * @attr: attribute number
 *
 * Return: the string, or "" if the attribute is absent.
 */
const char *hb_str(const struct hb_rec *rec, unsigned int attr);

/**
 * hb_data() - read an attribute of any type, such as an address
 * @rec: the object
 * @attr: attribute number
 * @len: becomes the length in bytes, or 0 if the attribute is absent
 *
 * Return: the content, or NULL if the attribute is absent.
 */
const void *hb_data(const struct hb_rec *rec, unsigned int attr, size_t *len);

/**
 * hb_nested() - go through the objects in an object, like the paths of a peer
 * @rec: the object
 * @attr: attribute number of the nested objects
 * @last: the result of the last call, or NULL for the first object
 *
 * Return: the next object, or NULL after the last one.
 */
struct hb_rec *hb_nested(const struct hb_rec *rec, unsigned int attr,
			 const struct hb_rec *last);

/* These loops declare the variable @name. */
#define hb_for_each_nested(name, rec, attr) \
	for (struct hb_rec *(name) = hb_nested(rec, attr, NULL); name; \
	     (name) = hb_nested(rec, attr, name))
#define hb_for_each_path(name, peer) \
	hb_for_each_nested(name, peer, HB_A_PEER_PATH)

/* The first object whose string @attr is @name, or NULL */
void *hb_list_find(const struct hb_list *list, unsigned int attr,
		   const char *name);

/**
 * hb_list_keep() - free all objects in a list that have another value
 * @list: the list
 * @attr: attribute number
 * @val: the integer to keep
 */
void hb_list_keep(struct hb_list *list, unsigned int attr, __u64 val);

/**
 * hb_list_free() - free all objects in a list; the list is then empty
 * @list: the list
 */
void hb_list_free(struct hb_list *list);

/**
 * struct hb_error - why the last request failed
 * @code: errno. ENOPKG: the module is not loaded, or is older than 0.9.0.
 *	EOPNOTSUPP: it lacks a feature, and has changed nothing.
 * @text: explanation, by the kernel or this library; may be empty
 * @path: attribute that is wrong or missing, like peer.path.port; may be empty
 * @attr: the same attribute, or NULL
 * @item: number of the outermost attribute that holds @attr, from 0
 * @missing: the attribute is missing
 * @limited: @min and @max are the limits of @attr
 * @min: smallest integer, or shortest length of a string
 * @max: largest integer, or longest length of a string
 */
struct hb_error {
	int code;
	char text[256];
	char path[64];
	const struct hb_attr *attr;
	unsigned int item;
	bool missing;
	bool limited;
	__u64 min;
	__u64 max;
};

/**
 * hb_error() - explain the last error of a connection
 * @conn: the connection
 *
 * Return: the error. It is valid until the next request.
 */
const struct hb_error *hb_error(const struct hb_conn *conn);

/**
 * hb_request() - begin a request
 * @conn: the connection
 * @cmd: operation, HB_CMD_...
 *
 * The functions below add attributes. hb_send() reports their errors.
 */
void hb_request(struct hb_conn *conn, unsigned int cmd);

/* Right after hb_request(): make room for @more bytes than usual. */
void hb_request_grow(struct hb_conn *conn, size_t more);
/* The request also needs these HB_FEATURE_..., which no attribute shows. */
void hb_request_need(struct hb_conn *conn, __u64 features);

void hb_put_uint(struct hb_conn *conn, unsigned int attr, __u64 val);
void hb_put_str(struct hb_conn *conn, unsigned int attr, const char *val);
void hb_put_data(struct hb_conn *conn, unsigned int attr, const void *data,
		 size_t len);
void hb_put_flag(struct hb_conn *conn, unsigned int attr);
/* Fill the first slots with @n keys, and empty the others. */
void hb_put_keys(struct hb_conn *conn, unsigned int attr, const void *keys,
		 size_t n);

/* The keys of a BFD peer */
struct hb_bfd_keys {
	struct hb_bfd_key {
		__u8 id, len;
		__u8 secret[HB_BFD_SECRET_MAX];
	} v[HB_BFD_KEYS_MAX];
	unsigned int n;
};

void hb_put_bfd_key(struct hb_conn *conn, unsigned int attr,
		    const struct hb_bfd_key *key);

/* The attributes between these calls belong to an object, such as a path. */
void hb_nest_begin(struct hb_conn *conn, unsigned int attr);
void hb_nest_end(struct hb_conn *conn);

/**
 * hb_send() - send the request, and wait for the answer
 * @conn: the connection
 * @reply: an empty list for the objects in the answer, or NULL. A get operation
 *	for many objects returns any number, and other operations return one.
 *	The list is empty after an error.
 *
 * Return: 0, or 1 if changes disturbed every try to read a list, so that it can
 * be incomplete, or a negative errno; see struct hb_error.
 */
[[nodiscard]] int hb_send(struct hb_conn *conn, struct hb_list *reply);

/**
 * struct hb_module - the loaded module
 * @version: its version
 * @features: its features, HB_FEATURE_...
 */
struct hb_module {
	char version[32];
	__u64 features;
};

/* This is a request. hb_send() tests the features that other requests need. */
[[nodiscard]] int hb_module_read(struct hb_conn *conn,
				 struct hb_module *module);

/* Unlike a request, this does not make the kernel load the module. */
bool hb_module_is_loaded(void);
/* Likewise for hb_reconnect(). Returns -ENOPKG while there is no module. */
int hb_module_rejoin(struct hb_conn *conn);

/* The names of the features that this program knows, with commas between */
void hb_features_text(__u64 features, char *buf, size_t size);

/* The timeout of a watchdog for a fence time, or 0 if that is too short */
int hb_watchdog_seconds(__u64 fence_us);

/* The attributes of an event; they are valid as long as the event */
struct hb_rec *hb_event_rec(const struct hb_event *event);

/* After hb_subscribe(): let hb_next_event() go on at @since, with the events
 * that the kernel has now. Unless @end is NULL, it gets the number after their
 * last. Returns 0 or a negative errno.
 */
[[nodiscard]] int hb_replay(struct hb_conn *conn, __u64 since, __u64 *end);

/**
 * hb_on_gap() - be told of events that the socket dropped
 * @conn: the connection
 * @gap: hb_next_event() calls this. @lost: the kernel no longer has these
 *	events. Otherwise, they come next.
 * @arg: first argument of @gap
 */
void hb_on_gap(struct hb_conn *conn,
	       void (*gap)(void *arg, __u64 from, __u64 to, bool lost),
	       void *arg);

#endif
