/* SPDX-License-Identifier: GPL-2.0 */
/* The services of all nodes */
#ifndef HB_STATE_SERVICES_H
#define HB_STATE_SERVICES_H

#include "state/request.h"

int hb_service_order(const void *a, const void *b);
int hb_services_read(struct hb_conn *conn, const char *verb,
		     struct hb_list *list);
/* The same for the services of the @n @nodes */
int hb_services_read_of(struct hb_conn *conn, const char *verb,
			const char *const *nodes, size_t n,
			struct hb_list *list);
/* This prints nothing, and returns the result of hb_send(). */
int hb_services_get_of(struct hb_conn *conn, const char *const *nodes, size_t n,
		       struct hb_list *list);

/* As @nodes: only this node, which has the empty name there */
#define HB_OWN_NODE	((const char *const []){ "" })

/* The service @name of the node @node, or NULL */
const struct hb_rec *hb_service_find(const struct hb_list *services,
				     const char *node, const char *name);
/* The service @name of this node, if it has a Check; or NULL */
const struct hb_rec *hb_checked_service(const struct hb_list *services,
					const char *name);
/* Say that such a service is stopped. Returns 0 or a negative errno. */
int hb_service_set_stopped(struct hb_conn *conn, const char *name);
bool hb_service_is_down(const struct hb_rec *service);
bool hb_service_needs_help(const struct hb_rec *service);
int hb_service_user(const struct hb_place *at, const char *word, __u64 *number);

#endif
