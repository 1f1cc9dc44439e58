/* SPDX-License-Identifier: GPL-2.0 */
/* How far the clocks of two members may drift apart. hbctl reads this too. */
#ifndef _HB_DRIFT_H
#define _HB_DRIFT_H

/* r: while a clock shows 1 us, no other clock shows more ns than this */
#define HB_QUORUM_DRIFT		1020ULL

#endif /* _HB_DRIFT_H */
