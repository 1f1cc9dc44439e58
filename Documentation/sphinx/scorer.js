// SPDX-License-Identifier: GPL-2.0
//
// The netlink specification has a title for each attribute, such as "witness". The search prefers
// titles, so it would list this page before the guides.

Scorer.score = ([page, , , , score]) => page == "Documentation/netlink/hb" ? score / 100 : score;
