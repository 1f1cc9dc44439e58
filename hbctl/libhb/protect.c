// SPDX-License-Identifier: LGPL-2.1-or-later
/* A verdict comes in time under any load, so its consequences must too. */
#include <errno.h>

#include "private.h"

int hb_protect_as(struct hb_conn *conn, enum hb_role role)
{
	const char *memory = hb_memory_lock();
	const char *priority = hb_priority_take(role);

	if (!memory && !priority)
		return 0;
	return hb_faultf(conn, EPERM, "%s%s%s", priority ?: "",
			 priority && memory ? "; " : "", memory ?: "");
}

int hb_protect(struct hb_conn *conn)
{
	return hb_protect_as(conn, HB_ROLE_SUBSCRIBER);
}
