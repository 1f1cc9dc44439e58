// SPDX-License-Identifier: LGPL-2.1-or-later
/* This node */
#include "private.h"

static const struct hb_rec *rec_of(const struct hb_node *node)
{
	return (const struct hb_rec *)node;
}

int hb_get_node(struct hb_conn *conn, struct hb_node **node)
{
	hb_request(conn, HB_CMD_NODE_GET);
	*node = hb_object_get(conn);
	return -conn->error.code;
}

void hb_node_free(struct hb_node *node)
{
	hb_rec_free((struct hb_rec *)node);
}

const char *hb_node_name(const struct hb_node *node)
{
	return hb_str(rec_of(node), HB_A_NODE_NAME);
}

unsigned int hb_node_port(const struct hb_node *node)
{
	return hb_uint(rec_of(node), HB_A_NODE_PORT);
}

uint64_t hb_node_incarnation(const struct hb_node *node)
{
	return hb_uint(rec_of(node), HB_A_NODE_INCARNATION);
}

uint64_t hb_node_maintenance_us(const struct hb_node *node)
{
	return hb_uint(rec_of(node), HB_A_NODE_MAINTENANCE_US);
}

bool hb_node_reports_absent(const struct hb_node *node)
{
	return hb_uint(rec_of(node), HB_A_NODE_REPORT_ABSENT);
}

bool hb_node_is_strict(const struct hb_node *node)
{
	return hb_uint(rec_of(node), HB_A_NODE_STRICT);
}

int hb_set_node_maintenance(struct hb_conn *conn, uint64_t duration_us)
{
	hb_request(conn, HB_CMD_NODE_SET);
	hb_put_uint(conn, HB_A_NODE_MAINTENANCE_US, duration_us);
	return hb_send(conn, NULL);
}

int hb_leave_cluster(struct hb_conn *conn, enum hb_reason reason)
{
	hb_request(conn, HB_CMD_NODE_SET);
	hb_put_uint(conn, HB_A_NODE_LEAVE_REASON, reason);
	return hb_send(conn, NULL);
}
