/* SPDX-License-Identifier: GPL-2.0 */
/* What programs need around hb_protect() of libhb */
#ifndef HB_BASE_PROTECT_H
#define HB_BASE_PROTECT_H

#include "libhb/libhb.h"

/* Whether HB_PROTECT allows it. This warns about a wrong value. */
bool hb_protection_is_wanted(void);
/* For a subscriber, which also works as an ordinary process */
void hb_protect_if_allowed(struct hb_conn *conn);
/* In a child: become a shell command, with the nice value of before. */
void __attribute__((__noreturn__)) hb_shell_exec(const char *command);

#endif
