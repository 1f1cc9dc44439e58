// SPDX-License-Identifier: GPL-2.0
//
// The netlink specification has a title for each set of attributes, such as "group", and a man page has
// the name of its program. The search prefers titles, so it would list these before the guides.

Scorer.score = ([page, , , , score]) =>
	page == "Documentation/netlink/specs/hb" ? score / 100 : page.startsWith("hbctl/man/") ? score / 10 : score;
