/* SPDX-License-Identifier: GPL-2.0 */
/* Whether the module is there */
#ifndef HB_STATE_MODULE_H
#define HB_STATE_MODULE_H

#include <stdbool.h>

/* Unlike a request, this does not make the kernel load the module. */
bool hb_module_is_loaded(void);

#endif
