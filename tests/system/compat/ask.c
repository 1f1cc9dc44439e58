// SPDX-License-Identifier: GPL-2.0
/* ask operation|attribute [unchecked]: name the node "asked", with the
 * operation or the attribute that later.py appends. Prints the errno and the
 * text of libhb. With "unchecked", libhb does not look at the features first.
 */
#include <stdio.h>
#include <string.h>

#include "private.h"

int main(int argc, char **argv)
{
	const struct hb_set *node = hb_operations[HB_CMD_NODE_SET].set;
	struct hb_conn *conn = argc > 1 ? hb_open() : NULL;
	bool operation;
	int err;

	if (!conn)
		return 2;
	operation = !strcmp(argv[1], "operation");
	hb_request(conn, operation ? HB_CMD_MAX : HB_CMD_NODE_SET);
	hb_put_str(conn, HB_A_NODE_NAME, "asked");
	if (!operation)
		hb_put_uint(conn, node->max, 1);
	if (argc > 2)
		conn->needs = 0;
	err = hb_send(conn, NULL);
	printf("%d %s\n", -err, hb_strerror(conn));
	hb_close(conn);
	return 0;
}
