// SPDX-License-Identifier: GPL-2.0
/* The services of all nodes */
#include <errno.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/parse.h"
#include "state/services.h"

/* By name, then by node; for qsort() */
int hb_service_order(const void *a, const void *b)
{
	const struct hb_rec *const *ra = a, *const *rb = b;

	return strverscmp(hb_str(*ra, HB_A_SERVICE_NAME),
			  hb_str(*rb, HB_A_SERVICE_NAME)) ?:
	       strverscmp(hb_str(*ra, HB_A_SERVICE_NODE),
			  hb_str(*rb, HB_A_SERVICE_NODE));
}

static int services_sort(struct hb_list *list, int err)
{
	hb_sort(list->v, list->n, sizeof(void *), hb_service_order);
	return err;
}

/* Read the services of all nodes, in the order of their names. */
int hb_services_read(struct hb_conn *conn, const char *verb,
		     struct hb_list *list)
{
	hb_request(conn, HB_CMD_SERVICE_GET);
	return hb_request_result(conn, services_sort(list, hb_send(conn, list)),
				 verb, NULL);
}

int hb_services_get_of(struct hb_conn *conn, const char *const *nodes, size_t n,
		       struct hb_list *list)
{
	struct hb_list some = { };
	int err = 0;

	hb_list_free(list);
	for (size_t i = 0; !err && i < n; i++) {
		if (strlen(nodes[i]) > HB_NAME_MAX)
			continue;
		hb_request(conn, HB_CMD_SERVICE_GET);
		hb_put_str(conn, HB_A_SERVICE_OF_NODE, nodes[i]);
		err = hb_send(conn, &some);
		hb_list_move(list, &some);
	}
	return services_sort(list, err);
}

int hb_services_read_of(struct hb_conn *conn, const char *verb,
			const char *const *nodes, size_t n,
			struct hb_list *list)
{
	return hb_request_result(conn, hb_services_get_of(conn, nodes, n, list),
				 verb, NULL);
}

const struct hb_rec *hb_service_find(const struct hb_list *services,
				     const char *node, const char *name)
{
	for (size_t i = 0; i < services->n; i++)
		if (!strcmp(hb_str(services->v[i], HB_A_SERVICE_NODE), node) &&
		    !strcmp(hb_str(services->v[i], HB_A_SERVICE_NAME), name))
			return services->v[i];
	return NULL;
}

/* Only its own node knows the deadline of a service. */
const struct hb_rec *hb_checked_service(const struct hb_list *services,
					const char *name)
{
	for (size_t i = 0; i < services->n; i++)
		if (services->v[i]->tb[HB_A_SERVICE_DEADLINE_US] &&
		    !strcmp(hb_str(services->v[i], HB_A_SERVICE_NAME), name))
			return services->v[i];
	return NULL;
}

int hb_service_set_stopped(struct hb_conn *conn, const char *name)
{
	hb_request(conn, HB_CMD_SERVICE_SET);
	hb_put_str(conn, HB_A_SERVICE_NAME, name);
	hb_put_flag(conn, HB_A_SERVICE_RENEW);
	hb_put_uint(conn, HB_A_SERVICE_STATE, HB_SERVICE_STATE_STOPPED);
	return hb_send(conn, NULL);
}

bool hb_service_is_down(const struct hb_rec *service)
{
	enum hb_service_state state = hb_uint(service, HB_A_SERVICE_STATE);

	return state == HB_SERVICE_STATE_FROZEN ||
	       state == HB_SERVICE_STATE_EXITED ||
	       state == HB_SERVICE_STATE_FAILED;
}

/* It is down, or hb cannot follow its unit. */
bool hb_service_needs_help(const struct hb_rec *service)
{
	return hb_service_is_down(service) ||
	       hb_uint(service, HB_A_SERVICE_REASON);
}

/* A name, or a number. */
int hb_service_user(const struct hb_place *at, const char *word, __u64 *number)
{
	const struct passwd *user = getpwnam(word);

	*number = user ? user->pw_uid : 0;
	if (user || (!hb_parse_uint(word, number) && *number < ~0U))
		return 0;
	return hb_value_fail_at(at, "user", word,
				"is not a user of this machine");
}
