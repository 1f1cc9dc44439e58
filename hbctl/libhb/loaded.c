// SPDX-License-Identifier: LGPL-2.1-or-later
/* Whether the module is there. A container may hide /sys/module, and a question
 * for one netlink family loads its module. So this reads the list of all.
 */
#include <errno.h>
#include <netlink/genl/ctrl.h>
#include <netlink/genl/family.h>
#include <netlink/genl/genl.h>

#include "private.h"

bool hb_module_is_loaded(void)
{
	struct nl_sock *sk = nl_socket_alloc();
	struct genl_family *family = NULL;
	struct nl_cache *families;

	if (sk && !genl_connect(sk) && !genl_ctrl_alloc_cache(sk, &families)) {
		family = genl_ctrl_search_by_name(families, HB_FAMILY_NAME);
		genl_family_put(family);
		nl_cache_free(families);
	}
	nl_socket_free(sk);
	return family;
}

int hb_module_rejoin(struct hb_conn *conn)
{
	return hb_module_is_loaded() ? hb_reconnect(conn) :
				       hb_fault(conn, ENOPKG, "");
}
