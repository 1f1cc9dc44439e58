/* SPDX-License-Identifier: GPL-2.0 */
/* Whether the module is there */
#ifndef HB_STATE_MODULE_H
#define HB_STATE_MODULE_H

#include "libhb/libhb.h"

/* Unlike a request, this does not make the kernel load the module. */
bool hb_module_is_loaded(void);
/* Likewise for hb_reconnect(). Returns 0 or a negative errno, which is -ENOPKG
 * while there is no module.
 */
int hb_module_rejoin(struct hb_conn *conn);

#endif
