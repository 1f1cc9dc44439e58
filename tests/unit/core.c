// SPDX-License-Identifier: GPL-2.0
/* The code under test: files of hb.ko, unchanged */
#include <linux/module.h>

#include "wire/packet.c"
#include "wire/services.c"
#include "wire/view.c"
#include "wire/ballot.c"
#include "wire/auth.c"
#include "wire/terms.c"
#include "wire/session.c"
#include "wire/digest.c"
#include "wire/bfd-packet.c"
#include "wire/bfd-auth.c"
#include "wire/bfd-session.c"
#include "rules/fsm.c"
#include "rules/blame.c"
#include "rules/qos.c"
#include "rules/quorum.c"
#include "rules/backing.c"
#include "rules/pair.c"
#include "rules/program.c"
#include "rules/damping.c"
#include "rules/estimator.c"
#include "rules/patience.c"
#include "rules/silence.c"

MODULE_DESCRIPTION("KUnit tests of the heartbeat protocol");
MODULE_LICENSE("GPL");
